//! Loading a backup keeps the attempt that is further on, and first answers.

use super::tests::{drop_file, file_with, other_browser, saved};
use super::*;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::lesson::LessonMsg;
use crate::address::Place;
use crate::browser::TEST_RNG;
use crate::model::ActMsg;
use crate::screens::drill::{DrillMsg, Reply};
use crate::screens::incident::{IncidentMsg, Logbook};
use crate::screens::lab::{LabMsg, Notebook};
use crate::screens::test_page::TestPage;
use kraftscope_core::rng::Rng;
use kraftscope_tutorials::drill::Choice::{self, No, Yes};

const HOMEWORK: &str = "task 4\ntitle Week 1\nitem drill vote-1\nitem challenge 02-another-leader\n";

/// Loads a file, and returns the items that the notice names as left out.
fn load_all(page: &mut TestPage, text: &str) -> String {
    page.model.dismiss_notice();
    drop_file(page, text);
    if let Stage::Choosing(_) = page.screens.backup.stage {
        page.send(BackupMsg::Replace);
    }
    page.model.notice().iter().flat_map(|notice| &notice.args).map(|(_, items)| items.clone()).collect()
}

/// A student in a new browser, who gives these answers to the homework's drill. `seed` determines its questions.
fn drilled(seed: u64, choices: &[Choice]) -> TestPage {
    let mut page = other_browser(&Place::Task(HOMEWORK.into()).to_string());
    TEST_RNG.set(Some(Rng::new(seed)));
    page.send(TaskMsg::Item("drill vote-1".into()));
    for choice in choices {
        page.send(DrillMsg::Answer(Reply::Choice(*choice)));
        page.send(DrillMsg::Next);
    }
    page
}

fn choices(page: &TestPage) -> Vec<Choice> {
    let assignment = page.screens.homework.assignment(&page.model).expect("the drill is open");
    assignment.answers.into_iter().map(|(choice, _)| choice).collect()
}

#[test]
fn the_homework_drill_with_more_answers_stays_and_the_other_is_named() {
    let shorter = saved(&mut drilled(2, &[No]));
    let longer = saved(&mut drilled(1, &[Yes; 3]));
    for (mut page, file) in [(1, &[Yes; 3][..], &shorter), (2, &[No], &longer)]
        .into_iter()
        .map(|(seed, choices, file)| (drilled(seed, choices), file))
    {
        assert_eq!(load_all(&mut page, file), "Week 1 (Homework)");
        assert_eq!(choices(&page), [Yes; 3]);
    }
}

#[test]
fn a_drill_that_a_backup_has_replaced_returns_with_its_first_answers() {
    let other_questions = saved(&mut drilled(1, &[Yes; 2]));
    let second_try = saved(&mut drilled(2, &[Yes; 3]));
    let mut page = drilled(2, &[No]);
    load_all(&mut page, &other_questions);
    assert_eq!(load_all(&mut page, &second_try), "Week 1 (Homework)");
    assert_eq!(choices(&page), [No, Yes, Yes]);
}

#[test]
fn the_incident_with_more_commands_continues_and_the_other_is_set_aside() {
    let played = |seed: u32, commands: usize| {
        let mut page = other_browser(&format!("incident=09-flapping&seed={seed}"));
        (0..commands).for_each(|_| page.send(IncidentMsg::Run("help".into())));
        page.go("incidents");
        page
    };
    let files = [saved(&mut played(7, 2)), saved(&mut played(8, 1))];
    for (seed, commands, file) in [(8, 1, &files[0]), (7, 2, &files[1])] {
        assert_eq!(load_all(&mut played(seed, commands), file), "");
        let logbook = Logbook::load("09-flapping");
        let others: Vec<_> = logbook.unfinished().map(|(_, other)| other.seed).collect();
        assert_eq!((logbook.progress.map(|progress| progress.seed), others), (Some(7), vec![8]));
    }
}

#[test]
fn a_run_opens_in_the_scene_in_which_it_was_saved() {
    let mut page = other_browser("sandbox");
    page.send(ActMsg::Line("crash controller".into()));
    page.send(PageMsg::Scene("quorum".into()));
    let file = saved(&mut page);
    let mut other = other_browser("sandbox");
    load_all(&mut other, &file);
    assert_eq!((other.model.text(), other.model.view_name()), (page.model.text(), Some("quorum".into())));
    assert!(other.model.earlier_runs().is_empty());
}

#[test]
fn a_plan_that_is_a_copy_stays_marked() {
    let mut page = other_browser("plan=blank");
    page.send(plan::PlanEditorMsg::AddText);
    let (name, _) = plan::own_plans().into_iter().next().expect("a plan");
    plan::shelf::mark_as_copy(name.clone());
    let file = saved(&mut page);
    load_all(&mut other_browser("teach"), &file);
    assert!(plan::own_plans().contains_key(&name) && plan::shelf::is_copy(&name));
}

#[test]
fn an_older_backup_leaves_a_lesson_at_its_later_step() {
    let mut page = TestPage::open("lesson=04-isr&card=2");
    let text = saved(&mut page);
    page.go("lesson=04-isr&card=6");
    drop_file(&mut page, &text);
    assert_eq!(page.screens.backup.stage, Stage::NothingNew);
    assert_eq!(page.model.open_card_of("04-isr"), Some(5));
}

#[test]
fn a_further_lesson_is_loaded_without_its_second_answer() {
    let answered = |option| {
        let mut page = other_browser("lesson=04-isr");
        page.send(LessonMsg::Card(2));
        page.send(LessonMsg::Answer(option));
        page.go("learn");
        page
    };
    let mut further = answered(1);
    further.go("lesson=04-isr&card=6");
    let text = saved(&mut further);
    let mut page = answered(0);
    assert!(load_all(&mut page, &text).ends_with(" (Progress)"));
    page.go("lesson=04-isr");
    let lesson = page.model.activity.lesson().expect("a lesson");
    assert_eq!((page.model.open_card_of("04-isr"), lesson.cards[2].answer), (Some(5), Some(0)));
}

#[test]
fn a_lab_keeps_the_rule_that_is_further_on_in_its_editor() {
    let older = file_with(&[("lab.high-watermark", r#"{"format":1,"rule":"2"}"#)]);
    let passed = file_with(&[("lab.high-watermark", r#"{"format":1,"rule":"3","passed":true}"#)]);
    let mut page = TestPage::open("lab=high-watermark");
    page.send(LabMsg::Edit("1".into(), None));
    for (file, expected) in [(older, vec!["1", "2"]), (passed, vec!["3", "2", "1"])] {
        load_all(&mut page, &file);
        let Notebook { rule, attempts, .. } = Notebook::load("high-watermark");
        assert_eq!(Vec::from_iter(rule.into_iter().chain(attempts.into_iter().map(|it| it.rule))), expected);
    }
}

#[test]
fn a_backup_from_another_tab_has_the_unfinished_challenge_and_the_latest_progress() {
    let mut frozen = TestPage::open("learn");
    storage::testing::Tab::default().enter(|| {
        let mut page = TestPage::open("lesson=04-isr&card=3");
        page.send(TaskMsg::Open(HOMEWORK.into()));
        page.send(TaskMsg::Item("challenge 02-another-leader".into()));
        page.send(ActMsg::Line("crash broker-3".into()));
    });
    let text = saved(&mut frozen);
    let mut page = other_browser(&Place::Task(HOMEWORK.into()).to_string());
    load_all(&mut page, &text);
    page.send(TaskMsg::Item("challenge 02-another-leader".into()));
    assert_eq!(page.model.activity.challenge().map(|challenge| challenge.actions), Some(1));
    assert_eq!(page.model.open_card_of("04-isr"), Some(2));
}
