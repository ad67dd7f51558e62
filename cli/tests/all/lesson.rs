//! Tests how `kraftscope lesson` finds a lesson's place in the course, which determines what has been taught.

use crate::calls::{call, file};
use kraftscope_tutorials::Chapter;
use kraftscope_words::Lang;
use std::path::Path;

/// Outside the course, actions from later lessons would also reach this lesson's goal.
const CHAPTER: &str = "03-leader-dies";

fn source(language: Lang) -> &'static str {
    Chapter::named(CHAPTER).expect("a chapter").source(language)
}

#[test]
fn a_copy_of_a_built_in_lesson_passes_under_any_name() {
    let copy = file("lesson-copy.md", &source(Lang::Chinese).replacen("# ", "#\u{a0}", 1));
    let (problems, errors, passed) = call(&format!("lesson {copy}"));
    assert!(passed, "{problems}{errors}");
}

#[test]
fn a_renamed_lesson_passes_from_inside_its_folder() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(CHAPTER);
    std::fs::create_dir_all(&folder).expect("a folder");
    std::fs::write(folder.join("en.md"), source(Lang::English).replacen("# ", "# Draft: ", 1))
        .expect("a file");
    let output =
        crate::kraftscope().current_dir(folder).args(["lesson", "en.md"]).output().expect("it starts");
    assert!(output.status.success(), "{output:?}");
}

/// The lessons are copies from that release, and the lists are the first columns of its output. Never edit them.
#[test]
fn lessons_that_were_written_with_0_1_2_show_the_same_beats() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../tutorials/tests/release-0.1.2");
    for number in ["02", "05", "18"] {
        let lesson = format!("{folder}/lesson-{number}.txt");
        let output = crate::kraftscope().args(["lesson", "--beats", &lesson]).output().expect("it starts");
        let printed = String::from_utf8(output.stdout).expect("text");
        let lines = printed.lines().filter(|line| line.starts_with("card ") || line.starts_with("  "));
        let names = lines.map(|line| String::from_iter(line.chars().take(36)).trim_end().to_owned());
        let expected = std::fs::read_to_string(format!("{folder}/beats-{number}.txt")).expect("a list");
        assert_eq!(Vec::from_iter(names), Vec::from_iter(expected.lines()), "lesson {number}");
    }
}
