//! What a user does to the page from outside: open it, reload it, go back and forward, and close the browser.
//!
//! The page starts, saves and keeps its URL with the same code as in the store.

use super::TestPage;
use crate::i18n::Lang;
use crate::model::{Effect, Theme};
use crate::platform::history;
use crate::platform::storage::{self, RunSlot};
use crate::screens::{Command, Input};
use crate::store::router::Router;
use crate::store::saving;
use crate::store::startup::{self, Opening};

/// More frames than any beat or search needs.
const MAX_FRAMES: usize = 600;
const FRAME_MS: f64 = 100.0;

/// The parts of the store that outlast an input.
pub(super) struct Tab {
    router: Router,
    slot: RunSlot,
}

impl TestPage {
    /// Opens a new tab at this fragment.
    pub(in crate::screens) fn start(fragment: &str) -> TestPage {
        history::testing::open(fragment);
        storage::testing::close_tab();
        TestPage::load()
    }

    fn load() -> TestPage {
        let lang = Lang::of_tag(&storage::load("lang").unwrap_or_default());
        let theme = Theme::of(&storage::load("theme").unwrap_or_default());
        let (Opening { model, message_before_mount, message_at_mount }, screens, slot) =
            startup::open(lang, theme);
        let mut page = TestPage::of(model, screens);
        page.tab = Some(Tab { router: Router::at_start(&page.model), slot });
        for msg in [message_before_mount, message_at_mount].into_iter().flatten() {
            page.tab().router.begin();
            page.send(msg);
        }
        page.feed(Input::Storage);
        page
    }

    pub(in crate::screens) fn reload(&mut self) {
        self.unload();
        *self = TestPage::load();
    }

    /// Closes the browser, and opens the page again at this fragment.
    pub(in crate::screens) fn reopen(&mut self, fragment: &str) {
        self.unload();
        *self = TestPage::start(fragment);
    }

    /// Pastes a link into the address bar.
    pub(in crate::screens) fn visit(&mut self, fragment: &str) {
        self.save();
        history::testing::push(fragment, None);
        self.follow_url();
    }

    /// Presses the browser's Back button. Returns whether there is an earlier entry.
    pub(in crate::screens) fn back(&mut self) -> bool {
        self.travel(true)
    }

    pub(in crate::screens) fn forward(&mut self) -> bool {
        self.travel(false)
    }

    fn travel(&mut self, is_back: bool) -> bool {
        self.save();
        let has_moved = history::testing::go(is_back);
        if has_moved {
            self.follow_url();
        }
        has_moved
    }

    fn follow_url(&mut self) {
        let msg = self.tab().router.follow();
        self.send(msg);
        self.play(1);
    }

    /// Lets this many frames pass.
    pub(in crate::screens) fn play(&mut self, frames: usize) {
        for _ in 0..frames {
            if let Some(Effect::Progress(record)) = self.model.judge() {
                self.screens.records.save(record, &mut self.model);
            }
            self.model.work(|| true);
            self.model.pass(FRAME_MS, || true);
            self.feed(Input::Frame(0.0));
        }
    }

    /// Pauses, and waits until nothing moves.
    pub(in crate::screens) fn rest(&mut self) {
        self.model.playback.pause();
        for _ in 0..MAX_FRAMES {
            let known = self.commands.len();
            let was_moving = self.model.is_moving();
            self.play(1);
            self.model.playback.pause();
            if !was_moving && self.commands.len() == known {
                break;
            }
        }
    }

    /// What the store does shortly after a change.
    pub(in crate::screens) fn save(&mut self) {
        let tab = self.tab.as_mut().expect("a started page");
        tab.router.catch_up();
        if saving::keeps_run(&self.model) {
            tab.router.keep(&self.model.text(), self.model.view_name());
            saving::save(&mut self.model, &mut tab.slot);
        }
    }

    fn unload(&mut self) {
        self.save();
        self.feed(Input::Leave);
        storage::flush();
        let tab = self.tab.as_mut().expect("a started page");
        if saving::keeps_run(&self.model) {
            let result = saving::save(&mut self.model, &mut tab.slot);
            tab.router.leave(result.survives_reload);
        }
    }

    fn tab(&self) -> &Tab {
        self.tab.as_ref().expect("a started page")
    }

    /// Performs the commands that concern the tab.
    pub(super) fn follow_command(&self, command: &Command) {
        match (command, &self.tab) {
            (Command::Effect(Effect::Save), Some(tab)) => tab.router.turn(&self.model),
            (Command::Effect(Effect::ApplyAppearance), Some(_)) => startup::save_preferences(&self.model),
            _ => {}
        }
    }
}
