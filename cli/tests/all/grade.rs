//! Tests `kraftscope grade` on stored tasks and answers of every format, and on a gradebook.
//!
//! The files in `tests/tasks` were saved from the page when their format was the latest. Never regenerate them.

use kraftscope_grading::{Answer, Found, Mark, Task, Work};

/// Grades the stored answer in this format. Returns whether that succeeded, the output, and the standard error.
fn grade(format: u8, options: &[&str]) -> (bool, String, String) {
    let files = ["task", "answer"].map(|kind| format!("tests/tasks/{kind}-{format}.txt"));
    let mut command = crate::kraftscope();
    let output = command.arg("grade").args(files).args(options).output().expect("it starts");
    let [out, error] = [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("text"));
    (output.status.success(), out, error)
}

#[test]
fn stored_answers_of_every_format_are_still_solved() {
    for format in 1..=4 {
        let (_, table, error) = grade(format, &[]);
        assert!(table.contains("Anna") && table.ends_with("1 of 1 solved\n"), "{format}: {table}{error}");
    }
}

/// The seed of the last drill was changed afterwards, which has the same effect as a release that simulates differently.
#[test]
fn stored_drills_keep_their_points_and_the_missed_rules_follow_the_usual_output() {
    let marks: Vec<Mark> = serde_json::from_str(&grade(4, &["--json"]).1).expect("JSON");
    let points: Vec<u32> = marks[0].items.iter().map(|item| item.points).collect();
    assert_eq!(points, [5, 4, 3, 2, 1, 4]);
    let (_, table, _) = grade(4, &[]);
    assert!(table.contains("not confirmed by replay in drill truncation-3"), "{table}");
    let (_, longer, _) = grade(4, &["--missed"]);
    let missed: Vec<&str> = longer.strip_prefix(&table).expect("the same start").trim().lines().collect();
    assert_eq!(missed.len(), 6, "{longer}");
    assert!(
        missed[1].starts_with("80% (4 of 5)") && missed[1].contains("Acknowledging (Advanced)"),
        "{longer}"
    );
}

#[test]
fn a_gradebook_is_filled_in_only_where_the_column_and_the_student_are_certain() {
    let [sheet, out] = ["sheet", "out"].map(|name| format!("{}/{name}.csv", env!("CARGO_TARGET_TMPDIR")));
    let text = "Name;Week 1;Week 2\r\nAnna Schmidt;1,5;\r\nBen Ito;2;\r\n";
    std::fs::write(&sheet, text).expect("it can be written");
    let fill = |options: &[&str]| {
        let (is_done, _, error) = grade(1, &[&["--sheet", &sheet, "--out", &out], options].concat());
        (is_done.then(|| std::fs::read_to_string(&out).expect("it is written")), error)
    };
    let (filled, error) = fill(&[]);
    assert!(filled.is_none() && error.contains("--column") && error.contains("\n  Week 2"), "{error}");
    let (filled, error) = fill(&["--column", "2"]);
    assert!(filled.is_none() && error.contains("--out-of"), "{error}");
    let (filled, error) = fill(&["--column", "2", "--out-of", "3"]);
    assert!(filled.as_deref() == Some(text) && error.contains("“Anna” could not be matched"), "{error}");
    let (filled, error) = fill(&["--column", "2", "--out-of", "7.5", "--assign", "Anna=Anna Schmidt"]);
    assert_eq!(filled, Some(text.replace("1,5;", "1,5;7,5")), "{error}");
    assert!(error.contains("Anna Schmidt submitted as “Anna”"), "{error}");
    assert_eq!(fill(&["--column", "2", "--out-of", "3", "--assign", "Anna=Nobody"]).0, None);
    let (filled, error) =
        fill(&["--column=2", "--out-of=3", "--assign=Anna=Anna Schmidt", "--assign=Anna=Ben Ito"]);
    assert_eq!(filled, Some(text.replace(";\r", ";3\r")), "{error}");
    assert!(error.contains("The grades go into the column “Week 2”"), "{error}");
}

/// Grades the answers in `tests/moodle` into one of its sheets. Returns that sheet before and after, the output, and the
/// standard error.
fn moodle(sheet: &str, arguments: &[&str]) -> (String, Option<String>, String, String) {
    let out = format!("{}/moodle-{sheet}", env!("CARGO_TARGET_TMPDIR"));
    std::fs::remove_file(&out).ok();
    let mut command = crate::kraftscope();
    command.current_dir("tests/moodle").args(["grade", "task.txt", "--sheet", sheet, "--out", &out]);
    let output = command.args(arguments).output().expect("it starts");
    let filled = std::fs::read_to_string(&out).ok();
    assert_eq!(output.status.success(), filled.is_some());
    let [table, error] = [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("text"));
    (std::fs::read_to_string(format!("tests/moodle/{sheet}")).expect("a sheet"), filled, table, error)
}

#[test]
fn moodles_worksheet_is_scaled_to_its_maximum_and_lists_each_student_once() {
    let (sheet, filled, table, error) = moodle("worksheet.csv", &["submissions.zip", "worksheet.csv"]);
    let expected = sheet.replacen(",,100.00", ",90.48,100.00", 1).replace(",,100.00", ",23.81,100.00");
    assert_eq!(filled, Some(expected), "{error}");
    assert!(table.ends_with("1 of 3 solved\n") && !table.contains("twice"), "{table}");
}

#[test]
fn moodles_export_needs_a_maximum() {
    let (_, filled, _, error) = moodle("grade-export.csv", &["submissions.zip"]);
    assert!(filled.is_none() && error.contains("does not state") && error.contains("--out-of"), "{error}");
    let (sheet, filled, _, error) = moodle("grade-export.csv", &["submissions.zip", "--out-of", "100"]);
    let expected =
        sheet.replace("anna@example.com,-", "anna@example.com,90.48").replace("com,-", "com,23.81");
    assert_eq!(filled, Some(expected), "{error}");
}

#[test]
fn grades_that_moodle_has_locked_are_reported_and_not_counted() {
    let (sheet, filled, _, error) = moodle("worksheet-files-only.csv", &["submissions-flat.zip"]);
    assert_eq!((filled, error.matches("locked or overridden").count()), (Some(sheet), 2), "{error}");
    assert!(error.contains("0 of 3 students graded"), "{error}");
}

#[test]
fn every_member_of_a_moodle_group_is_graded_and_the_output_stays_json() {
    let (sheet, filled, json, error) = moodle("worksheet-groups.csv", &["submissions-groups.zip", "--json"]);
    let expected = sheet.replace("Team A\",", "Team A\",90.48").replace("Team B\",", "Team B\",23.81");
    assert_eq!(filled, Some(expected), "{error}");
    for line in ["column “Grade”", "“Team A” counts for Anna Schmidt; Member A2", "4 of 6 students graded"]
    {
        assert!(error.contains(line), "{error}");
    }
    assert_eq!(serde_json::from_str::<Vec<serde_json::Value>>(&json).expect("JSON").len(), 2);
}

#[test]
fn an_answer_from_the_package_of_a_single_item_is_graded_with_the_tasks_link() {
    let path = "tests/tasks/task-2.txt";
    let mut found = Found::default();
    found.search(path, &std::fs::read(path).expect("a file"));
    let packaged = Task::read(&found.tasks[0]).expect("a task").as_homework().expect("a built-in item");
    let work = packaged.items.iter().cloned().map(Work::new).collect();
    let answer = format!("{}/packaged.txt", env!("CARGO_TARGET_TMPDIR"));
    std::fs::write(&answer, Answer::of_work(&packaged, "Anna", Vec::new(), work).text())
        .expect("it can be written");
    let output = crate::kraftscope().args(["grade", path, &answer]).output();
    let table = String::from_utf8(output.expect("it starts").stdout).expect("text");
    assert!(table.contains("unfinished: incident"), "{table}");
}

#[test]
fn a_file_above_the_limit_is_refused_for_its_size_or_listed_if_it_is_in_a_folder() {
    let folder = format!("{}/oversized", env!("CARGO_TARGET_TMPDIR"));
    let path = format!("{folder}/class.zip");
    std::fs::create_dir_all(&folder).expect("a folder");
    std::fs::File::create(&path).and_then(|file| file.set_len(500_000_001)).expect("a sparse file");
    let (is_done, _, error) = grade(1, &[&path]);
    let (_, table, _) = grade(1, &[&folder]);
    std::fs::remove_file(&path).expect("it can be removed");
    assert!(!is_done && error.contains("class.zip (501 MB) is too large: the limit is 500 MB"), "{error}");
    assert!(table.contains("too large to read") && table.ends_with("1 of 2 solved\n"), "{table}");
}

#[test]
fn the_csv_ends_with_the_maximum_only_on_request() {
    let path = format!("{}/maximum.csv", env!("CARGO_TARGET_TMPDIR"));
    grade(4, &["--csv", &path]);
    assert!(std::fs::read_to_string(&path).expect("it is written").contains(",Remark,From\r\n"));
    grade(4, &["--csv", &path, "--with-maximum"]);
    let csv = std::fs::read_to_string(path).expect("it is written");
    assert!(csv.contains(",Remark,From,Maximum points\r\n") && csv.ends_with("answer-4.txt,30\r\n"), "{csv}");
}

/// Grades an answer with 17 points and a free-text reply into a sheet that has the grade `old`. Returns the new grade
/// unless the command fails, and the standard error.
fn regrade(name: &str, task: &str, old: &str, options: &[&str]) -> (Option<String>, String) {
    let [task_file, sheet, out] = ["task.txt", "sheet.csv", "out.csv"]
        .map(|file| format!("{}/{name}-{file}", env!("CARGO_TARGET_TMPDIR")));
    std::fs::write(&task_file, task).expect("it can be written");
    std::fs::write(&sheet, format!("Name,Replication\nAnna,{old}\n")).expect("it can be written");
    let mut command = crate::kraftscope();
    command.args(["grade", &task_file, "tests/tasks/answer-free-text.txt", "--out-of", "100"]);
    let output = command.args(["--sheet", &sheet, "--out", &out]).args(options).output().expect("it starts");
    let filled = output.status.success().then(|| std::fs::read_to_string(&out).expect("it is written"));
    let grade = filled.map(|text| text.trim().rsplit(',').next().unwrap_or_default().to_owned());
    (grade, String::from_utf8(output.stderr).expect("text"))
}

const FREE_TEXT_TASK: &str = include_str!("../tasks/task-free-text.txt");

#[test]
fn a_higher_grade_stays_unless_lowering_is_allowed() {
    let (grade, error) = regrade("lower", FREE_TEXT_TASK, "100", &["--omit-free-text"]);
    assert!(grade.as_deref() == Some("100") && error.contains("--allow-lower"), "{error}");
    let (grade, error) = regrade("lower", FREE_TEXT_TASK, "100", &["--omit-free-text", "--allow-lower"]);
    assert_eq!(grade.as_deref(), Some("85"), "{error}");
}

#[test]
fn an_answer_with_free_text_gets_its_grade_once_it_is_scored() {
    let (grade, error) = regrade("score", FREE_TEXT_TASK, "", &[]);
    assert!(grade.as_deref() == Some("") && error.contains("--score"), "{error}");
    let (grade, error) = regrade("score", FREE_TEXT_TASK, "", &["--score", "Anna:1=0.5"]);
    assert_eq!(grade.as_deref(), Some("83.33"), "{error}");
    for score in ["Anna:2=1", "Ben:1=1", "Anna:0=1", "Anna:1=2", "Anna=1"] {
        assert_eq!(regrade("score", FREE_TEXT_TASK, "", &["--score", score]).0, None, "{score}");
    }
}

#[test]
fn an_old_task_file_that_was_corrected_keeps_its_answers_with_the_suggested_origin() {
    let corrected = FREE_TEXT_TASK.replace("the leader wait", "a leader wait");
    let (_, error) = regrade("origin", &corrected, "", &["--omit-free-text"]);
    let origin = error.split('\'').find(|part| part.starts_with("origin ")).expect(&error);
    let (grade, error) = regrade("origin", &format!("{corrected}{origin}\n"), "", &["--omit-free-text"]);
    assert_eq!(grade.as_deref(), Some("85"), "{error}");
}
