//! Loads the whole language file, if the page has started with only the texts of the first screen.
//!
//! Until it has arrived, messages that could show any other text wait, in their order.

use super::Store;
use crate::i18n;
use crate::model::{ActMsg, Msg, Notice, TextMsg, TimeMsg};
use crate::platform::texts;
use crate::screens::AppMsg;
use crate::screens::alerts::Alert;
use std::rc::Rc;

/// The state of a page that has only the first screen's texts.
#[derive(Debug, Default)]
pub(super) struct MissingWords {
    is_fetching: bool,
    waiting: Vec<AppMsg>,
}

impl Store {
    /// Keeps a message that has to wait for the language file, and returns any other.
    pub(super) fn defer_for_words(self: &Rc<Self>, msg: AppMsg) -> Option<AppMsg> {
        // Only *Teach* shows this report, and it must not hold up the messages after it.
        if matches!(msg, AppMsg::Alert(Alert::Offline(_))) {
            return Some(msg);
        }
        let stays_on_first_screen = matches!(
            msg,
            AppMsg::Model(Msg::Act(ActMsg::Do(_) | ActMsg::FollowSuggestion) | Msg::Time(TimeMsg::Toggle))
        );
        match &mut *self.missing_words.borrow_mut() {
            Some(missing) if !(stays_on_first_screen && missing.waiting.is_empty()) => {
                missing.waiting.push(msg)
            }
            _ => return Some(msg),
        }
        self.fetch_words(false);
        None
    }

    /// Fetches the language file if it is missing. With `is_sync`, it has arrived or failed when this returns.
    pub(crate) fn fetch_words(self: &Rc<Self>, is_sync: bool) {
        match &mut *self.missing_words.borrow_mut() {
            Some(missing) if is_sync || !missing.is_fetching => missing.is_fetching = true,
            _ => return,
        }
        let store = Rc::clone(self);
        let file = i18n::file(self.model().lang);
        texts::fetch(&file, is_sync, move |words| store.receive_words(words));
    }

    fn receive_words(self: &Rc<Self>, words: Result<String, String>) {
        let Some(MissingWords { waiting, .. }) = self.missing_words.take() else { return };
        let lang = self.model().lang;
        if let Ok(words) = words
            && i18n::learn(lang, &words).is_ok()
        {
            self.dispatch(TextMsg::Loaded(i18n::file(lang), words).into());
            waiting.into_iter().for_each(|msg| self.dispatch(msg));
            return;
        }
        // The next message tries again.
        self.missing_words.replace(Some(MissingWords::default()));
        if !waiting.is_empty() {
            self.with(|model| model.notify(Notice::bad("notice.not-fetched", Vec::new())));
        }
    }
}
