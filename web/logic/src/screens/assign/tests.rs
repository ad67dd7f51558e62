use super::*;
use crate::activities::challenge::task::TaskMsg;
use crate::screens::assign::testing::{item, publish, published};
use crate::screens::test_page::TestPage;

#[test]
fn homework_has_the_chosen_items_in_order_and_survives_a_reload() {
    let mut page = TestPage::open("lesson=04-isr");
    page.send(TaskMsg::Set);
    page.send(AssignMsg::Toggle(item("lab vote")));
    page.send(AssignMsg::Move(1, Some(0)));
    page.send(AssignMsg::AddQuestion("Who?".into(), "The controller\nA broker\nA client".into()));
    let task = publish(&mut TestPage::open("assign"));
    assert_eq!(
        (&*task.title, &task.items),
        ("Whom do you vote for?", &vec![item("lab vote"), item("lesson 04-isr")])
    );
    let right: Vec<_> = task.questions[0].choices.iter().filter(|it| it.right).map(|it| &*it.text).collect();
    assert_eq!((right, remembered()), (vec!["The controller"], vec![task.text()]));
}

#[test]
fn nothing_is_published_without_an_item() {
    let mut page = TestPage::open("assign");
    page.send(AssignMsg::Publish);
    assert!(page.screens.assign.published.is_none() && !page.screens.assign.page.error.is_empty());
}

#[test]
fn an_open_task_is_published_unchanged_in_its_own_format() {
    let level = "level 1\ngoal leader orders-0 = broker-2\npar 1\nbrokers 3\ntopic orders partitions 1 replicas 3\n----\nuntil ready\n";
    let question = "title T\nenter number\n? Q\n- [ ] b :: no\n- [ ] c\n- [x] a\n";
    for text in [
        format!("task 1\n{question}{level}"),
        format!("task 2\n{question}incident 09-flapping\n"),
        format!("task 3\n{question}item lab vote\n"),
        format!("task 4\n{question}item drill vote-2\n"),
    ] {
        let task = Task::read(&text).expect("a task");
        let mut page = TestPage::open(&crate::address::Place::Task(task.text()).to_string());
        page.send(TaskMsg::Set);
        assert_eq!(publish(&mut page).text(), task.text());
    }
}

fn choices(task: &Task) -> Vec<(String, bool)> {
    task.questions[0].choices.iter().map(|choice| (choice.text.clone(), choice.right)).collect()
}

#[test]
fn a_correction_keeps_the_id_and_the_place_of_every_choice_even_after_a_reload() {
    let (_, first) = published();
    let mut page = TestPage::open("assign");
    page.send(AssignMsg::Asked(0, "Who elects?".into()));
    page.send(AssignMsg::Answers(0, "The controller\nA broker\nA client\nNobody".into()));
    let second = publish(&mut page);
    let mut expected = choices(&first);
    expected.iter_mut().for_each(|(text, _)| *text = text.replace("brokr", "broker"));
    assert_eq!((second.id(), choices(&second)), (first.id(), expected.clone()));

    page.send(AssignMsg::Answers(0, "A client\nThe controller\nA broker\nNobody".into()));
    let third = publish(&mut page);
    expected.iter_mut().for_each(|(text, right)| *right = text == "A client");
    assert_eq!((third.id(), choices(&third)), (first.id(), expected));
}

#[test]
fn a_task_of_an_earlier_release_keeps_its_id_when_it_is_corrected() {
    for work in ["item lab vote", "item incident 09-flapping", "incident 09-flapping"] {
        let task = Task::read(&format!("task 3\ntitle T\n? Wy?\n{work}\n")).expect("a task");
        let mut page = TestPage::open(&crate::address::Place::Task(task.text()).to_string());
        page.send(TaskMsg::Set);
        page.send(AssignMsg::Asked(0, "Why?".into()));
        assert_eq!(publish(&mut page).id(), task.id(), "{work}");
    }
}

#[test]
fn a_resit_or_another_question_accepts_no_earlier_answers_unless_the_instructor_says_so() {
    crate::browser::TEST_RNG.set(Some(kraftscope_core::rng::Rng::new(1)));
    let keeps_id = |edits: Vec<AssignMsg>| {
        crate::storage::testing::clear();
        let (mut page, first) = published();
        edits.into_iter().for_each(|edit| page.send(edit));
        publish(&mut page).id() == first.id()
    };
    let title = || AssignMsg::Title("Resit".into());
    let other = || "a\nb\nc\nd".to_owned();
    assert!(keeps_id(Vec::new()));
    assert!(keeps_id(vec![title(), AssignMsg::KeepAnswers(true)]));
    assert!(!keeps_id(vec![title()]));
    assert!(!keeps_id(vec![AssignMsg::KeepAnswers(false)]));
    assert!(!keeps_id(vec![AssignMsg::Asked(0, "Why?".into()), AssignMsg::Answers(0, other())]));
    assert!(!keeps_id(vec![
        AssignMsg::DropQuestion(0),
        AssignMsg::AddQuestion("Who elcts?".into(), other())
    ]));
    assert!(!keeps_id(vec![AssignMsg::KeepAnswers(true), AssignMsg::Answers(0, "a\nb".into())]));
}

#[test]
fn the_form_outlives_its_tab_and_someones_task_does_not_replace_it() {
    let mut page = TestPage::open("assign");
    page.send(AssignMsg::AddQuestion("Mine?".into(), String::new()));
    let mine = page.screens.assign.draft.clone();
    let mut tab = crate::storage::testing::Tab::default();
    assert_eq!(tab.enter(|| TestPage::open("assign").screens.assign.draft), mine);
    page.go(&crate::address::Place::Task("task 3\ntitle Theirs\nitem lab vote\n".into()).to_string());
    page.send(TaskMsg::Set);
    page.send(AssignMsg::Title("Adapted".into()));
    let [_, first] = &Kind::Homework.drafts()[..] else { panic!("expected two drafts") };
    page.send(AssignMsg::Drafts(DraftMsg::Open(first.clone())));
    assert_eq!(page.screens.assign.draft, mine);
}

#[test]
fn an_error_names_no_line_of_the_tasks_text() {
    let mut page = TestPage::open("assign");
    page.send(AssignMsg::Toggle(item("lab vote")));
    page.send(AssignMsg::AddQuestion("Who?".into(), "Only one".into()));
    page.send(AssignMsg::Publish);
    let error = &page.screens.assign.page.error;
    assert!(error.starts_with("'Who?' needs at least two answers"), "{error}");
}
