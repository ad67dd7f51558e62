use super::*;
use crate::address::Place;
use crate::screens::test_page::TestPage;
use kraftscope_tutorials::task::{Answer, Item, Reply as Written, Work};

fn task() -> Task {
    Task::read("task 3\ntitle Week 1\nenter name\n? Why?\nitem challenge 02-another-leader\n")
        .expect("a task")
}

fn file(name: &str, text: &str) -> File {
    File { name: name.into(), bytes: text.into() }
}

fn answer(who: &str) -> File {
    let work = Work::new(Item::read("challenge 02-another-leader").expect("an item"));
    let answer = Answer::of_work(&task(), who, vec![Written::Wrote("Because.".into())], vec![work]);
    file(&format!("{who}.txt"), &format!("https://kafka.example/#{}", Place::Answer(answer.text())))
}

fn graded() -> TestPage {
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(vec![answer("Anna"), answer("Ben"), file("task.txt", &task().text())]));
    page
}

#[test]
fn a_score_reaches_the_gradebook_and_survives_a_reload() {
    let mut page = graded();
    page.send(GradingMsg::Score(0, 0, Some(100)));
    page.send(GradingMsg::Gradebook(vec![file("class.csv", "Name,Week 1\nAnna,\nBen,\n")]));
    page.send(GradingMsg::OutOf("60".into()));
    let mut later = TestPage::open("grade");
    later.send(GradingMsg::Save(true));
    let (name, sheet) = later.download();
    assert!(
        name == "class-graded.csv" && sheet.contains("Anna,10") && sheet.contains("Ben,0"),
        "{name}: {sheet}"
    );
}

#[test]
fn clearing_keeps_the_task_and_a_file_counts_once() {
    let mut page = graded();
    page.send(GradingMsg::Clear);
    assert!(page.screens.grading.marks.is_none());
    (0..2).for_each(|_| page.send(GradingMsg::Add(vec![answer("Chen")])));
    assert_eq!(page.screens.grading.status, "Week 1: 0 of 1 finished");
}

#[test]
fn answers_without_their_task_say_what_is_missing() {
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(vec![answer("Anna")]));
    assert_eq!(page.screens.grading.status, tr(page.model.lang, "answers.unknown"));
}
