//! Checks that Markdown files read the same however an editor saved them, and that errors are standard errors.

use kraftscope_tutorials::{CHAPTERS, Lesson, MAX_LESSON_BYTES, read_challenges, read_claims, read_glossary};
use kraftscope_words::Lang;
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
    for language in Lang::WRITTEN {
        CHAPTERS.iter().for_each(|chapter| assert_reads_like_clean(chapter.source(language), Lesson::read));
    }
    assert_reads_like_clean("# A\n\n## B\n\n```scenario\nfly away\n```\n", Lesson::read);
    assert_reads_like_clean(include_str!("../../challenges/en.md"), read_challenges);
    assert_reads_like_clean(include_str!("../../claims/en.md"), read_claims);
    assert_reads_like_clean(include_str!("../../glossary/en.md"), read_glossary);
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

#[test]
fn a_lesson_above_the_size_limit_is_rejected_with_the_limit_and_the_remedy() {
    let mut text = String::from("# A\n## B\n");
    text += &"x".repeat(MAX_LESSON_BYTES - text.len());
    assert!(Lesson::read(&text).is_ok());
    text.push('x');
    let expected = "line 1: this lesson has 1000001 bytes, but the limit is 1000000 (1 MB): split it into several lessons";
    assert_eq!(Lesson::read(&text).expect_err("too large").to_string(), expected);
    assert_eq!(Lesson::rehearse(&text, 1).expect_err("too large").to_string(), expected);
}

#[test]
fn continuing_from_the_previous_card_gives_the_same_run_as_replaying_it() {
    let lesson = CHAPTERS[4].lesson(Lang::English).expect("a lesson");
    let mut count = 0;
    let compare = |card, run: &kraftscope_tutorials::CardRun| {
        let replayed = lesson.card_run(card).expect("the card runs");
        assert_eq!(
            (&run.beats, &run.hidden, run.subject),
            (&replayed.beats, &replayed.hidden, replayed.subject)
        );
        assert_eq!(run.history.to_text(), replayed.history.to_text());
        count += 1;
    };
    lesson.for_each_card_run(compare).expect("the lesson runs");
    assert_eq!(count, lesson.cards.len());
}
