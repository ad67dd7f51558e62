//! Shortcuts for the tests of this screen and of its view.

use crate::model::RunMsg;
use crate::screens::test_page::TestPage;

pub fn editing() -> TestPage {
    let mut page = TestPage::open("lesson=04-isr");
    page.send(RunMsg::ExportAs("lesson.edit"));
    page
}
