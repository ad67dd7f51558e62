use super::view;
use crate::screens::assign::testing::{item, publish, published};
use crate::screens::assign::{AssignMsg, remember, remembered};
use crate::screens::test_page::TestPage;
use crate::view::screens::test_page::markup::Markup;
use kraftscope_tutorials::ItemKind;

fn screen(page: &TestPage, link: &crate::view::screens::Link) -> yew::Html {
    view(&page.screens, &page.model, link)
}

#[test]
fn the_form_and_its_link_look_the_same_after_a_reload() {
    crate::browser::TEST_RNG.set(Some(kraftscope_core::rng::Rng::new(1)));
    let mut page = TestPage::open("assign");
    for msg in [
        AssignMsg::Publish,
        AssignMsg::Kind(ItemKind::Challenge),
        AssignMsg::Toggle(item("challenge 02-another-leader")),
        AssignMsg::Lesson("04-isr".into()),
        AssignMsg::Title(String::new()),
        AssignMsg::Title("Week 2".into()),
        AssignMsg::Publish,
        AssignMsg::Change,
        AssignMsg::Toggle(item("lab vote")),
        AssignMsg::Publish,
    ] {
        page.send(msg);
        page.assert_restarts(screen);
    }
}

#[test]
fn students_see_the_asterisks_of_a_question() {
    const QUESTION: &str = "Is 2*3*4 bytes enough?";
    let mut page = TestPage::open("assign");
    page.send(AssignMsg::Toggle(item("lab vote")));
    page.send(AssignMsg::AddQuestion(QUESTION.into(), "Yes: 1*2*3\nNo".into()));
    let student = TestPage::open(&crate::address::Place::Task(publish(&mut page).text()).to_string());
    let shown = student
        .markup(|page, link| crate::view::screens::homework::view(&page.screens.homework, &page.model, link));
    assert!(shown.contains(QUESTION) && shown.contains("Yes: 1*2*3"));
}

#[test]
fn no_task_is_forgotten_to_make_room_for_another() {
    let tasks = Vec::from_iter((0..50).map(|week| format!("task 3\ntitle Week {week}\nitem lab vote\n")));
    tasks.iter().for_each(|task| remember(task));
    remember(&"#".repeat(300_000));
    let (page, _) = published();
    assert!(tasks.iter().all(|task| remembered().contains(task)));
    assert!(page.markup(screen).contains("no room to remember"));
}
