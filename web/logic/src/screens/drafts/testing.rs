//! Shortcuts for the tests of this screen and of its view.

use crate::model::{ActMsg, Overlay, PageMsg, TimeMsg};
use crate::screens::drafts::{Kind, OpenDraft};
use crate::screens::files::FilesMsg;
use crate::screens::test_page::TestPage;
use kraftscope_messages::files::File;

pub const GOAL: &str = "leader orders-0 = broker-2";

pub fn edited(text: &str) -> OpenDraft {
    let mut draft = OpenDraft::default();
    draft.edit(Kind::Lesson, text.into());
    draft
}

pub fn making() -> TestPage {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-1".into()));
    page.send(TimeMsg::Until(GOAL.into()));
    page.send(PageMsg::Open(Overlay::Make));
    page
}

pub fn load_backup(text: &str) -> TestPage {
    let mut page = TestPage::open("teach");
    page.send(FilesMsg::Read(Ok(vec![File { name: "a.txt".into(), bytes: text.into() }])));
    page
}
