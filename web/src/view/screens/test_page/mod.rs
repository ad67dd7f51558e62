//! The logic's test page in a tab, with the store's history and storage, and the page's own components.

mod browser;
pub(super) mod markup;
pub(super) mod screen;

use crate::screens::{AppMsg, Input, test_page};
use std::ops::{Deref, DerefMut};

pub(super) struct TestPage {
    page: test_page::TestPage,
    tab: browser::Tab,
}

impl TestPage {
    /// Dispatches a message, and completes everything that follows from it.
    pub(super) fn send(&mut self, msg: impl Into<AppMsg>) {
        self.feed(Input::Message(msg.into()));
    }

    pub(super) fn feed(&mut self, input: Input) {
        self.page.feed_with(input, &|command, model| self.tab.follow_command(command, model));
    }
}

impl Deref for TestPage {
    type Target = test_page::TestPage;

    fn deref(&self) -> &Self::Target {
        &self.page
    }
}

impl DerefMut for TestPage {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.page
    }
}
