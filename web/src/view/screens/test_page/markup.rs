//! The markup of a single screen, without the page around it.

use crate::screens::test_page::TestPage;
use crate::view::screens::Link;
use yew::{Callback, Html};

pub(in crate::view::screens) trait Markup {
    /// The debug text of what `view` renders.
    fn markup(&self, view: impl Fn(&TestPage, &Link) -> Html) -> String;

    /// Starts all screens again from storage, and requires `view` to render the same as before.
    fn assert_restarts(&mut self, view: impl Fn(&TestPage, &Link) -> Html);
}

impl Markup for TestPage {
    fn markup(&self, view: impl Fn(&TestPage, &Link) -> Html) -> String {
        format!("{:?}", view(self, &Link(Callback::noop())))
    }

    #[track_caller]
    fn assert_restarts(&mut self, view: impl Fn(&TestPage, &Link) -> Html) {
        let before = self.markup(&view);
        self.restart_screens();
        let after = self.markup(&view);
        let same = before.chars().zip(after.chars()).take_while(|(old, new)| old == new).count();
        let near = |text: &str| String::from_iter(text.chars().skip(same.saturating_sub(200)).take(400));
        assert_eq!(near(&after), near(&before));
    }
}
