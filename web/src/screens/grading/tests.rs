use super::*;
use crate::address::Place;
use crate::screens::test_page::TestPage;
use kraftscope_tutorials::task::{Answer, Item, MAX_FILE_BYTES, Reply as Written, Work};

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

#[test]
fn unreadable_files_are_not_blamed_on_a_missing_task() {
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(vec![file("notes.md", "Sorry, I was ill.")]));
    assert_eq!(page.screens.grading.status, "No answers were found.");
    let mut cut = answer("Anna");
    cut.bytes.truncate(60);
    page.send(GradingMsg::Add(vec![cut]));
    assert!(page.screens.grading.status.contains("“Anna.txt” is incomplete"));
    page.send(GradingMsg::Add(vec![File { name: "Ben.pdf".into(), bytes: vec![0; MAX_FILE_BYTES + 1] }]));
    assert_eq!(page.screens.grading.refusal, "“Ben.pdf” is too large to open. The limit is 20 MB.");
}

#[test]
fn files_above_the_limits_are_reported_and_the_other_answers_keep_their_grades() {
    let mut page = graded();
    let zeros = |name: &str, size| GradingMsg::Add(vec![File { name: name.into(), bytes: vec![0; size] }]);
    page.send(zeros("Chen.pdf", MAX_FILE_BYTES + 1));
    page.send(zeros("more.zip", MAX_ARCHIVE_BYTES - MAX_FILE_BYTES));
    assert!(page.screens.grading.refusal.contains("501 MB in total, and the limit is 500 MB"));
    page.send(GradingMsg::Save(false));
    let (_, csv) = page.download();
    let rows: Vec<&str> = csv.lines().collect();
    assert!(rows.len() == 4 && rows[3].contains("too large to read"), "{csv}");
    assert!(rows[0].ends_with(",Remark,From,Maximum points") && rows[1].ends_with(",Anna.txt,5"), "{csv}");
}

#[test]
fn a_wrong_option_in_a_lesson_is_a_common_mistake_and_only_the_best_answer_counts() {
    let task = Task::read("task 3\nitem lesson 01-partition\n").expect("a task");
    let lesson = task.items[0].lesson().expect("a lesson");
    let (card, right) = lesson.correct_options()[0];
    let wrong = usize::from(right == 0);
    let answer = |(who, option): (&str, usize)| {
        let mut work = Work::new(task.items[0].clone());
        work.choose(card, option);
        file(who, &Answer::of_work(&task, who, Vec::new(), vec![work]).text())
    };
    let mut files = vec![file("task.txt", &task.text())];
    files.extend([("Anna", wrong), ("Anna", right), ("Ben", wrong), ("Chen", wrong)].map(answer));
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(files));
    let option = &lesson.steps[card].predict.as_ref().expect("a question").answers[wrong];
    let option: String = option.text.iter().map(|run| run.text()).collect();
    let report = page.screens.grading.marks.and_then(|marks| marks.report).expect("a report");
    assert_eq!(report.missed[1][3], format!("2 × {option}"));
}
