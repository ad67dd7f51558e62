//! Tests `kraftscope grade` on stored tasks and answers of every format, and on a gradebook.
//!
//! The files in `tests/tasks` were saved from the page when their format was the latest. Never regenerate them.

use std::process::Command;

/// Grades the stored answer in this format. Returns whether that succeeded, the output, and the standard error.
fn grade(format: u8, options: &[&str]) -> (bool, String, String) {
    let files = ["task", "answer"].map(|kind| format!("tests/tasks/{kind}-{format}.txt"));
    let mut command = Command::new(env!("CARGO_BIN_EXE_kraftscope"));
    let output = command.arg("grade").args(files).args(options).output().expect("it starts");
    let [out, error] = [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("text"));
    (output.status.success(), out, error)
}

#[test]
fn stored_answers_of_every_format_are_still_solved() {
    for format in 1..=3 {
        let (_, table, error) = grade(format, &[]);
        assert!(table.contains("Anna") && table.ends_with("1 of 1 solved\n"), "{format}: {table}{error}");
    }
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
    assert!(filled.as_deref() == Some(text) && error.contains("“Anna” could not be matched"), "{error}");
    let (filled, error) = fill(&["--column", "2", "--out-of", "7.5", "--assign", "Anna=Anna Schmidt"]);
    assert_eq!(filled, Some(text.replace("1,5;", "1,5;7,5")), "{error}");
    assert!(error.contains("Anna Schmidt submitted as “Anna”"), "{error}");
    assert_eq!(fill(&["--column", "2", "--assign", "Anna=Nobody"]).0, None);
}
