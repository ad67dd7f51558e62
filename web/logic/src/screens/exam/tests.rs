use super::*;
use crate::screens::Input;
use crate::screens::exam::testing::typed;
use crate::screens::test_page::TestPage;
use std::collections::BTreeSet;

fn create(edits: impl IntoIterator<Item = ExamMsg>) -> Exam {
    crate::storage::testing::clear();
    let mut page = TestPage::open("exam");
    edits.into_iter().chain([ExamMsg::Create]).for_each(|msg| page.send(msg));
    page.screens.exam
}

#[test]
fn versions_ask_different_questions_on_the_same_rules() {
    let questions = create([]).paper.expect("an exam").questions;
    let mut rules: Vec<_> = questions.iter().map(|it| it.situation.rule()).collect();
    rules.chunks_mut(12).for_each(<[Rule]>::sort);
    let distinct: BTreeSet<_> = questions.iter().map(|it| it.situation.to_string()).collect();
    assert_eq!((rules, distinct.len()), (Rule::ALL.map(|rule| [rule; 2]).concat().repeat(2), 24));
    assert_ne!(paper::check_code(&questions[..12]), paper::check_code(&questions[12..]));
}

#[test]
fn the_seed_determines_the_exam_and_another_version_keeps_the_earlier_ones() {
    let questions = |exam: Exam| exam.paper.expect("an exam").questions;
    let first = questions(create([]));
    assert_eq!(questions(create([Rule::Vote; 2].map(ExamMsg::Toggle))), first);
    assert_eq!(questions(create(typed(Field::Versions, "3")))[..24], first);
    assert_ne!(questions(create(typed(Field::Seed, "2"))), first);
}

#[test]
fn a_reprint_has_the_key_that_was_printed_before_check_codes() {
    let exam = create([ExamMsg::Type(Field::Seed, "791200790".into()), ExamMsg::ToggleReprint]);
    let key: Vec<_> = exam.paper.expect("an exam").questions.iter().map(|it| it.key.to_string()).collect();
    assert_eq!(key[12..].join(" "), "no nobody 5 yes yes 12 yes nobody 2 no yes 7");
}

#[test]
fn an_error_names_the_field_and_its_limits() {
    for (field, text, error) in [
        (Field::Questions, "41", "Questions per version: enter a whole number from 1 to 40."),
        (Field::Questions, "5", "Ask at least 6 questions, one for each rule, or choose fewer rules."),
        (Field::Versions, "0", "Versions: enter a whole number from 1 to 8."),
        (Field::Seed, "1.5", "Seed: enter a whole number from 1 to 999999999."),
    ] {
        let exam = create(typed(field, text));
        assert_eq!((exam.page.error.as_str(), exam.paper.is_none()), (error, true));
    }
    assert_eq!(create(Rule::ALL.map(ExamMsg::Toggle)).page.error, "Choose at least one rule.");
}

#[test]
fn each_tick_generates_one_question_and_an_edit_discards_them() {
    let mut page = TestPage::open("exam");
    let steps =
        [ExamMsg::Create, ExamMsg::Create, ExamMsg::Advance, ExamMsg::Toggle(Rule::Isr), ExamMsg::Advance];
    let states = steps.map(|msg| {
        let commands = page.screens.update(&mut page.model, Input::Message(msg.into()));
        let ticks = commands.iter().filter(|command| matches!(command, Command::After(..))).count();
        (ticks, page.screens.exam.paper.as_ref().map(|paper| paper.questions.len()))
    });
    assert_eq!(states, [(1, Some(0)), (0, Some(0)), (1, Some(1)), (0, None), (0, None)]);
}
