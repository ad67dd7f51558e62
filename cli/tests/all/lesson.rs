//! Tests how `kraftscope lesson` finds a lesson's place in the course, which determines what has been taught.

use crate::calls::{call, file};
use kraftscope_tutorials::{Chapter, Language};
use std::path::Path;

/// Outside the course, actions from later lessons would also reach this lesson's goal.
const CHAPTER: &str = "03-leader-dies";

fn source(language: Language) -> &'static str {
    Chapter::named(CHAPTER).expect("a chapter").source(language)
}

#[test]
fn a_copy_of_a_built_in_lesson_passes_under_any_name() {
    let copy = file("lesson-copy.md", &source(Language::Chinese).replacen("# ", "#\u{a0}", 1));
    let (problems, errors, passed) = call(&format!("lesson {copy}"));
    assert!(passed, "{problems}{errors}");
}

#[test]
fn a_renamed_lesson_passes_from_inside_its_folder() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(CHAPTER);
    std::fs::create_dir_all(&folder).expect("a folder");
    std::fs::write(folder.join("en.md"), source(Language::English).replacen("# ", "# Draft: ", 1))
        .expect("a file");
    let output =
        crate::kraftscope().current_dir(folder).args(["lesson", "en.md"]).output().expect("it starts");
    assert!(output.status.success(), "{output:?}");
}
