//! Shortcuts for the tests of this screen and of its view.

use crate::screens::assign::AssignMsg;
use crate::screens::test_page::TestPage;
use kraftscope_grading::Task;
use kraftscope_tutorials::Item;

pub fn item(text: &str) -> Item {
    Item::read(text).expect("an item")
}

pub fn publish(page: &mut TestPage) -> Task {
    page.send(AssignMsg::Publish);
    let assign = &page.screens.assign;
    Task::read(&assign.published.as_ref().expect(&assign.page.error).text).expect("a task")
}

/// A form whose task has just been published, and that task.
pub fn published() -> (TestPage, Task) {
    let mut page = TestPage::open("assign");
    page.send(AssignMsg::Toggle(item("lab vote")));
    page.send(AssignMsg::AddQuestion(
        "Who elcts?".into(),
        "The controller\nA brokr\nA client\nNobody".into(),
    ));
    let task = publish(&mut page);
    (page, task)
}
