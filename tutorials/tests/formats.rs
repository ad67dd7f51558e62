//! Checks that Markdown files read the same however an editor saved them, and that errors are standard errors.

use kraftscope_tutorials::{CHAPTERS, Language, Lesson, read_challenges, read_claims, read_glossary};
use std::fmt::Debug;

/// Checks that a BOM, CRLF line endings and trailing whitespace do not change what `read` returns.
fn assert_reads_like_clean<T: Debug + PartialEq>(clean: &str, read: fn(&str) -> T) {
    let all = format!("\u{feff}{}", clean.replace('\n', " \t\r\n"));
    for variant in [format!("\u{feff}{clean}"), clean.replace('\n', "\r\n"), clean.replace('\n', "  \n"), all]
    {
        assert_eq!(read(&variant), read(clean));
    }
}

#[test]
fn a_bom_crlf_and_trailing_spaces_are_ignored() {
    for language in Language::WRITTEN {
        CHAPTERS.iter().for_each(|chapter| assert_reads_like_clean(chapter.source(language), Lesson::read));
    }
    assert_reads_like_clean("# A\n\n## B\n\n```scenario\nfly away\n```\n", Lesson::read);
    assert_reads_like_clean(include_str!("../levels/en.md"), read_challenges);
    assert_reads_like_clean(include_str!("../claims/en.md"), read_claims);
    assert_reads_like_clean(include_str!("../glossary/en.md"), read_glossary);
}

#[test]
fn an_answer_may_have_an_empty_explanation() {
    let lesson = Lesson::read("# A\n## B\n```predict\n? Why\n- [x] Because :: \n```\n").expect("a lesson");
    assert_eq!(lesson.correct_options(), [(0, 0)]);
}

#[test]
fn an_error_in_a_claim_is_reported_at_its_heading() {
    let error = read_claims("# Claims\n\n## 1. One\n\nNo verdict.\n").expect_err("the verdict is missing");
    assert_eq!(error.line, 3);
}
