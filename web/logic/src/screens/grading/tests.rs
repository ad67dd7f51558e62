use super::*;
use crate::address::Place;
use crate::screens::test_page::TestPage;
use crate::storage;
use kraftscope_grading::{Answer, MAX_FILE_BYTES, Reply as Written, Task, Work};
use kraftscope_tutorials::Item;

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
    page.send(GradingMsg::Score(1, 0, Some(0)));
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

/// Fills in this sheet out of 60, which makes a point worth 10.
fn saved(page: &mut TestPage, sheet: &str) -> String {
    page.send(GradingMsg::Gradebook(vec![file("class.csv", sheet)]));
    page.send(GradingMsg::OutOf("60".into()));
    page.send(GradingMsg::Save(true));
    page.download().1
}

const SHEET: &str = "Name,Week 1\nAnna,\nBen,\n";

fn scores(page: &TestPage) -> Vec<Option<u8>> {
    page.screens
        .grading
        .marks
        .iter()
        .flat_map(|marks| &marks.all)
        .map(|mark| mark.replies[0].percent)
        .collect()
}

#[test]
fn an_unscored_reply_leaves_the_grade_and_the_total_empty_unless_free_text_is_omitted() {
    let mut page = graded();
    page.send(GradingMsg::Score(0, 0, Some(50)));
    assert_eq!(saved(&mut page, SHEET), "Name,Week 1\nAnna,5\nBen,\n");
    page.send(GradingMsg::Save(false));
    let (_, csv) = page.download();
    assert!(csv.contains("Anna,no,0.5,") && csv.contains("Ben,no,,"), "{csv}");
    page.send(GradingMsg::ToggleFreeText);
    assert_eq!(saved(&mut page, SHEET), "Name,Week 1\nAnna,0\nBen,0\n");
}

#[test]
fn a_higher_grade_stays_until_the_instructor_allows_lowering_for_that_sheet() {
    let mut page = graded();
    page.send(GradingMsg::Score(0, 0, Some(100)));
    let sheet = "Name,Week 1\nAnna,55\n";
    assert_eq!(saved(&mut page, sheet), sheet);
    page.send(GradingMsg::ToggleLowering);
    page.send(GradingMsg::Save(true));
    assert_eq!(page.download().1, "Name,Week 1\nAnna,10\n");
    assert_eq!(saved(&mut page, sheet), sheet);
}

#[test]
fn a_score_stays_with_its_answer_under_any_name_and_a_copy_can_get_another() {
    let upload =
        |folder: &str| File { name: format!("{folder}_assignsubmission_file/a.txt"), ..answer("Anna") };
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(vec![upload("Anna Schmidt_1"), file("task.txt", &task().text())]));
    page.send(GradingMsg::Score(0, 0, Some(100)));
    page.send(GradingMsg::Add(vec![upload("Anna Schmidt_7"), upload("Schmidt, A._1"), upload("Ben_2")]));
    assert_eq!(scores(&page), [Some(100); 4]);
    page.send(GradingMsg::Score(3, 0, Some(0)));
    assert_eq!(scores(&page), [Some(100), Some(100), Some(100), Some(0)]);
    page.send(GradingMsg::Score(1, 0, None));
    assert_eq!(scores(&page), [Some(100), None, Some(100), Some(0)]);
}

#[test]
fn scores_and_names_from_an_earlier_release_still_apply() {
    let decisions = r#"{"[\"Anna\",0,\"Because.\"]":50,"[\"Anna\",\"Anna.txt\"]":"Dora"}"#;
    let stored = format!(r#"{{"format":1,"decisions":{decisions}}}"#);
    storage::testing::plant(&format!("grades.{}", task().id()), &stored);
    let mut page = graded();
    assert_eq!(saved(&mut page, "Name,Week 1\nDora,\n"), "Name,Week 1\nDora,5\n");
    page.send(GradingMsg::Add(vec![File {
        name: "A. S._1_assignsubmission_file/a".into(),
        ..answer("Anna")
    }]));
    assert_eq!(scores(&page), [Some(50), None, Some(50)]);
}

#[test]
fn answers_under_one_name_are_assigned_separately() {
    let link = |who| String::from_utf8(answer(who).bytes).expect("a link");
    let table = format!("Name,Answer\n??,{}\n??,{}\n", link("1"), link("2"));
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(vec![file("answers.csv", &table), file("task.txt", &task().text())]));
    page.send(GradingMsg::Score(0, 0, Some(100)));
    page.send(GradingMsg::Score(1, 0, Some(0)));
    page.send(GradingMsg::Assign(0, vec!["Anna".into()]));
    page.send(GradingMsg::Assign(1, vec!["Ben".into()]));
    assert_eq!(saved(&mut page, SHEET), "Name,Week 1\nAnna,10\nBen,0\n");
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
fn answers_are_graded_once_their_task_has_been_added_on_another_page() {
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(vec![answer("Anna")]));
    page.go("learn");
    assign::remember(&task().text());
    page.go("grade");
    assert_eq!(page.screens.grading.marks.as_ref().map(|marks| marks.all.len()), Some(1));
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
    assert_eq!(page.screens.grading.layout.refusal, "“Ben.pdf” is too large to open. The limit is 20 MB.");
}

#[test]
fn files_above_the_limits_are_reported_and_the_other_answers_keep_their_grades() {
    let mut page = graded();
    let zeros = |name: &str, size| GradingMsg::Add(vec![File { name: name.into(), bytes: vec![0; size] }]);
    page.send(zeros("Chen.pdf", MAX_FILE_BYTES + 1));
    page.send(zeros("more.zip", MAX_ARCHIVE_BYTES - MAX_FILE_BYTES));
    assert!(page.screens.grading.layout.refusal.contains("501 MB in total, and the limit is 500 MB"));
    page.send(GradingMsg::Save(false));
    let (_, csv) = page.download();
    let rows: Vec<&str> = csv.lines().collect();
    assert!(rows.len() == 4 && rows[3].contains("too large to read"), "{csv}");
    assert!(rows[0].ends_with(",Remark,From,Maximum points") && rows[1].ends_with(",Anna.txt,6"), "{csv}");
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
    let option = &lesson.cards[card].predict.as_ref().expect("a question").answers[wrong];
    let option: String = option.text.iter().map(|run| run.text()).collect();
    let report = page.screens.grading.marks.and_then(|marks| marks.report).expect("a report");
    assert_eq!(report.missed[1][3], format!("2 × {option}"));
}

fn csv(page: &mut TestPage) -> String {
    page.send(GradingMsg::Save(false));
    page.download().1
}

#[test]
fn a_second_spelling_of_a_name_changes_neither_the_score_nor_the_maximum() {
    let upload =
        |folder: &str| File { name: format!("{folder}_assignsubmission_file/a.txt"), ..answer("Anna") };
    let mut page = TestPage::open("grade");
    page.send(GradingMsg::Add(vec![upload("Anna Schmidt_1"), file("task.txt", &task().text())]));
    page.send(GradingMsg::Score(0, 0, Some(100)));
    page.send(GradingMsg::Add(vec![upload("Schmidt, Anna_1"), upload("Anna Schmidt_7")]));
    let csv = csv(&mut page);
    assert_eq!(csv.lines().filter(|row| row.contains(",no,1,") && row.ends_with(",6")).count(), 3, "{csv}");
}

#[test]
fn a_table_in_a_code_page_gives_each_student_their_own_grade() {
    let gbk: [&[u8]; 3] = [b"\xcd\xf5\xb7\xbc", b"\xd5\xc5\xce\xb0", b"\xc0\xee\xc4\xc8"];
    let western: [&[u8]; 3] = [b"Zo\xeb M\xfcller", b"Jo\xe3o Concei\xe7\xe3o", b"Ren\xe9e"];
    for (encoded, [first, second, third]) in
        [(gbk, ["王芳", "张伟", "李娜"]), (western, ["Zoë Müller", "João Conceição", "Renée"])]
    {
        let mut bytes = b"Name,Answer\n".to_vec();
        for (name, who) in encoded.into_iter().zip([first, second, third]) {
            bytes.extend([name, b",", &answer(who).bytes, b"\n"].concat());
        }
        storage::testing::clear();
        let mut page = TestPage::open("grade");
        page.send(GradingMsg::Add(vec![
            File { name: "answers.csv".into(), bytes },
            file("task.txt", &task().text()),
        ]));
        for (row, percent) in [0, 100, 50].into_iter().enumerate() {
            page.send(GradingMsg::Score(row, 0, Some(percent)));
        }
        let sheet = saved(&mut page, &format!("Name,Week 1\n{first},\n{second},\n{third},\n"));
        assert_eq!(sheet, format!("Name,Week 1\n{first},0\n{second},10\n{third},5\n"));
    }
}

#[test]
fn remarks_use_titles_and_an_answer_to_another_task_has_no_points() {
    let other = Task::read("task 3\ntitle Week 2\nitem lab vote\n").expect("a task");
    let stray = Answer::of_work(&other, "Chen", Vec::new(), Vec::new());
    let mut page = graded();
    page.send(GradingMsg::Add(vec![file("Chen.txt", &stray.text())]));
    let csv = csv(&mut page);
    let title = page.model.coursework.catalog.title(&task().items[0]);
    assert!(csv.contains(&format!("unfinished: {title}")) && !title.contains("02-"), "{csv}");
    assert!(csv.contains("\nChen,no,,,,,for another task: Week 2,Chen.txt,\r"), "{csv}");
}

#[test]
fn a_reload_keeps_the_layout_and_the_pasted_text() {
    let mut page = graded();
    let changes =
        [GradingMsg::Expand(1), GradingMsg::ShowReplies(true), GradingMsg::Type("https://kafka".into())];
    changes.into_iter().for_each(|msg| page.send(msg));
    let later = TestPage::open("grade").screens.grading;
    assert_eq!((&later.layout, later.lacks_files), (&page.screens.grading.layout, false));
    assert_eq!(later.layout.expanded, [1]);
}

#[test]
fn the_page_says_that_files_were_not_kept_until_some_are_added() {
    let lacks_files = || TestPage::open("grade").screens.grading.lacks_files;
    assert!(!lacks_files());
    graded().send(GradingMsg::Add(vec![File { name: "Chen.pdf".into(), bytes: vec![0; 1_200_000] }]));
    assert!(lacks_files() && lacks_files());
    assert!(!graded().screens.grading.lacks_files && !lacks_files());
    // Closing the tab leaves only the values that describe screens.
    let kept = storage::load("view.grading").expect("a trace");
    assert!(!kept.contains("Anna"));
    storage::testing::Tab::default().enter(|| {
        storage::save("view.grading", &kept);
        assert!(lacks_files());
    });
}

#[test]
fn the_files_that_an_earlier_release_kept_for_a_reload_are_read() {
    let book = r#"{"file":["class.csv","Name"],"target":{"Column":1},"outOf":60}"#;
    storage::save(
        "grading",
        &format!(r#"{{"pieces":[["a.txt","é"]],"opened":"","gradebook":{book},"isChosen":true}}"#),
    );
    let Inputs { files, gradebook: Some(book), is_chosen: true, .. } = Inputs::load() else {
        panic!("a gradebook")
    };
    assert_eq!(
        (&files[0].bytes[..], book.target, &*book.out_of),
        (&[0xe9][..], Some(Target::Column(1)), "60")
    );
}
