//! Shortcuts for tests, in this crate and in the page's.

use super::navigation::idle_genesis;
use super::saved::SavedFrame;
use super::{Effect, Model, Msg, TextMsg, Theme};
use crate::i18n::Lang;

impl Model {
    /// A new visitor's sandbox.
    pub fn steady() -> Model {
        Model::for_newcomer(Lang::English, Theme::Auto)
    }

    /// The same with a producer that sends only what the user tells it to.
    pub fn idle() -> Model {
        Model::playing(idle_genesis(), Lang::English, Theme::Auto)
    }

    /// The default cluster, in English.
    pub fn sample() -> Model {
        Model::opening(Lang::English, Theme::Auto)
    }

    /// The same after a first message, such as one that opens an activity.
    pub fn after(msg: impl Into<Msg>) -> Model {
        let mut model = Model::sample();
        model.send(msg);
        model
    }

    /// The text of the user's own run, while another is shown.
    pub fn own_text(&self) -> Option<String> {
        (!self.suspended.is_empty()).then(|| self.own_stage().text())
    }

    /// What is stored of the lowest frame above the user's own run.
    pub fn first_frame(&self) -> Option<SavedFrame> {
        self.save_place().frames.into_iter().next()
    }

    /// Dispatches a message and completes every fetch immediately.
    pub fn send(&mut self, msg: impl Into<Msg>) {
        let mut effects = self.update(msg.into());
        while let Some(effect) = effects.pop() {
            if let Effect::Fetch(file) = effect {
                let path = format!("{}/../../tutorials/{file}", env!("CARGO_MANIFEST_DIR"));
                let text = std::fs::read_to_string(&path)
                    .map_or(TextMsg::Lost(file.clone()), |text| TextMsg::Loaded(file, text));
                effects.extend(self.update(text.into()));
            }
        }
    }
}
