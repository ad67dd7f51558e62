//! Estimates the length of a class from its presses. The rates are model-labelled, not measured in a room.

use super::*;
use crate::screens::plan::testing::{NEXT, class, plan, settle};
use kraftscope_tutorials::plan::StepKind;

const VOTE_MINUTES: f64 = 14.0 / 11.0;
const DISCUSSION_MINUTES: f64 = 2.0;
/// It applies to a headline too, because the speaker then says the paragraph.
const PARAGRAPH_MINUTES: f64 = 16.0 / 28.0;
const BEAT_MINUTES: f64 = 0.2;
const OVERVIEW_MINUTES: f64 = 1.0;
const QUESTIONS_MINUTES: f64 = 5.0;

/// The minutes of the screen that is shown.
fn minutes(page: &TestPage, step: &PlanStep, part: Part) -> f64 {
    match (part, stops::stop(&page.model)) {
        (Part::Question(_), _) if step.name == "questions" => QUESTIONS_MINUTES,
        (Part::Sign, _) if step.kind != StepKind::Homework => step.minutes.into(),
        _ if matches!(step.kind, StepKind::Incident(_)) => 0.0,
        (Part::Question(_), _) => DISCUSSION_MINUTES,
        (_, Some(Stop::Asked)) => VOTE_MINUTES,
        (_, Some(Stop::Opening | Stop::Seen | Stop::Goal)) => PARAGRAPH_MINUTES,
        // A sequence is one overview, however many presses it takes.
        (_, Some(Stop::Sequence)) if page.model.summary_row() > Some(0) => 0.0,
        (_, Some(Stop::Watched | Stop::Answered)) => BEAT_MINUTES,
        (Part::Material, None)
            if !["# show result", "# show scale"].iter().any(|it| page.model.text().contains(it)) =>
        {
            BEAT_MINUTES
        }
        _ => OVERVIEW_MINUTES,
    }
}

/// The presses of a class, and the estimated minutes of each step.
fn walk(page: &mut TestPage) -> (usize, Vec<f64>) {
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    let mut estimates = vec![0.0; plan(page).steps.len()];
    for presses in 0..500 {
        let cue = page.model.cue_index().expect("a cue");
        let (step, part) = class(page).parts[cue];
        estimates[step] += minutes(page, &plan(page).steps[step], part);
        if cue + 1 == class(page).parts.len() {
            return (presses, estimates);
        }
        settle(page, NEXT);
    }
    panic!("the remote does not reach the end");
}

#[test]
fn every_class_fits_its_length_with_five_minutes_for_questions() {
    for name in PLANS {
        let mut page = TestPage::open(&format!("plan={name}"));
        let (presses, estimates) = walk(&mut page);
        let total: f64 = estimates.iter().sum();
        println!("{name}: {presses} presses, {total:.1} minutes: {estimates:.1?}");
        let plan = plan(&page);
        assert!(total <= plan.minutes().into());
        assert!(plan.steps.iter().any(|step| step.name == "questions" && !step.skipped));
        for (step, estimate) in plan.steps.iter().zip(&estimates) {
            assert!(*estimate < f64::from(step.minutes + 1), "{}", step.name);
        }
        if let Some(comparison) = plan.steps.iter().position(|step| step.name.starts_with("compare-")) {
            assert!(2 * minutes_before(plan, comparison + 1) <= plan.minutes());
        }
    }
}

#[test]
fn a_link_with_the_longer_steps_still_teaches_all_of_them() {
    for (name, steps, least) in [
        ("replication", "opening replicas failover election review", 50.0),
        ("designs", "opening zookeeper log takeover kafkaraft compare-leader-crash-all", 55.0),
        (
            "elections",
            "opening replicas election votes two-controllers break failover isr unclean review",
            100.0,
        ),
    ] {
        let lines: String = steps.split(' ').flat_map(|step| ["step ", step, " 5\n"]).collect();
        let mut page = TestPage::open(&Page::Plan(format!("plan 1\nfrom {name}\n{lines}")).to_string());
        let (presses, estimates) = walk(&mut page);
        let total: f64 = estimates.iter().sum();
        println!("{name} in full: {presses} presses, {total:.1} minutes");
        assert!(total > least);
    }
}
