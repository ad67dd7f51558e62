mod titles;
mod truth;

use super::*;
use crate::activities::lesson::LessonMsg;
use crate::activities::lesson::stops::{self, Stop};
use crate::activities::visit::Visit;
use crate::i18n::outcome::RunReport;
use crate::model::TimeMsg;
use crate::model::navigation::sandbox_genesis;
use crate::run::report::Form;
use kraftscope_core::account::HarmKind;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::NodeKind;
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::print_genesis;
use kraftscope_core::time::Span;
use kraftscope_core::view::ReplicaView;
use std::collections::BTreeSet;
use std::mem::discriminant;

/// The lessons of the 45-minute plan.
const PLANNED: [&str; 4] = ["01-partition", "02-election", "03-leader-dies", "04-isr"];

fn lesson(name: &str) -> Model {
    Model::after(LessonMsg::Open(name.into()))
}

fn lecture(name: &str) -> Model {
    let mut model = lesson(name);
    model.send(PresentMsg::Toggle);
    model
}

fn press(model: &mut Model) {
    model.send(PresentMsg::Advance(TimeMsg::Forward));
    model.complete_step();
}

fn lecture_at(name: &str, kind: Kind) -> Model {
    let mut model = lecture(name);
    while model.reel.shot().is_none_or(|shot| shot.beat.kind != kind) {
        assert_ne!(stops::stop(&model), Some(Stop::Summary), "{name} has no {kind:?}");
        press(&mut model);
    }
    model
}

fn lecture_at_card(name: &str, card: &str) -> Model {
    let mut model = lecture(name);
    while model.activity.lesson().is_some_and(|lesson| (lesson.index + 1).to_string() != card) {
        assert_ne!(stops::stop(&model), Some(Stop::Summary), "{name} has no card {card}");
        press(&mut model);
    }
    model
}

/// Everything that a what-if must leave as it was.
fn state(model: &Model) -> impl PartialEq + use<> {
    let run = (
        model.session.history().digest(),
        model.position(),
        model.playback.end(),
        model.reel.shot().cloned(),
    );
    (
        run,
        model.subject(),
        stops::stop(model),
        model.presentation.lecture.clone(),
        model.activity.lesson().cloned(),
    )
}

fn label(model: &Model, assumption: &Assumption) -> String {
    model.words(|words| assumption.label(words))
}

fn choose(model: &mut Model, text: &str) {
    let assumption =
        what_if_offers(model).all.into_iter().find(|assumption| label(model, assumption).contains(text));
    model.send(WhatIfMsg::Suppose(Box::new(assumption.expect(text))));
    model.complete_step();
}

/// The number of steps until the remote is back.
fn walk(model: &mut Model) -> usize {
    let mut steps = 0;
    model.complete_step();
    while let Some(what_if) = model.activity.what_if() {
        if model.shows_ending() {
            let shown = format!("{:?}", what_if.comparison(model));
            assert!(!["utcome.", "etour."].iter().any(|key| shown.contains(key)), "{shown}");
        }
        steps += 1;
        let caption = what_if_text(model).sentence();
        assert!(steps < 60, "no end: {caption}");
        press(model);
    }
    steps
}

/// The last step as one line. The what-if is left.
fn outcome(model: &mut Model) -> String {
    let report = Rc::clone(&model.activity.what_if().expect("a what-if").comparison(model).report);
    model.send(PageMsg::Return);
    let names = Vec::from_iter(report.runs.iter().map(|run| run.name.as_str()));
    let mut parts = vec![report.verdict.clone(), report.reason.clone(), format!("[{}]", names.join(" / "))];
    let lost = |sheet: &RunReport| {
        sheet.harms.iter().find(|it| it.kind == HarmKind::Lost).map_or(0, |it| it.count).to_string()
    };
    parts.push(format!(
        "[lost: {}]",
        Vec::from_iter(report.runs.iter().map(|run| lost(&run.sheet))).join(" / ")
    ));
    let own = &report.runs.last().expect("a run").sheet;
    for lane in &own.lanes {
        let labels = Vec::from_iter(lane.segments.iter().map(|it| it.labels[0].as_str()));
        parts.push(format!("[{}: {}]", lane.name, labels.join(" → ")));
    }
    parts.extend(own.notes.iter().chain(&report.remarks).cloned());
    let line = parts.join(" ");
    println!("{line}");
    line
}

/// The title, the run and the outcome after two choices, or the refusal of the second. `None` if the first cannot be
/// made, or the second is then not on offer.
fn result_of(model: &mut Model, [first, second]: [&str; 2]) -> Option<(String, u64, String)> {
    let offer =
        |model: &Model, text: &str| what_if_offers(model).all.into_iter().find(|it| label(model, it) == text);
    let assumption = offer(model, first)?;
    start_what_if(model, assumption).ok()?;
    model.complete_step();
    let result = offer(model, second).map(|assumption| start_what_if(model, assumption));
    if result != Some(Ok(())) {
        model.send(PageMsg::Return);
        return result?.err().map(|refusal| (String::new(), 0, refusal.to_owned()));
    }
    let what_if = model.activity.what_if()?;
    Some((what_if_title(model, what_if), what_if.route.run.history.digest(), outcome(model)))
}

#[test]
fn the_order_of_two_choices_does_not_change_the_result() {
    let mut compared = 0;
    let mut faults = Vec::new();
    for seed in test_support::sample(0..40, 4) {
        let mut rng = Rng::stream(seed, 0);
        let mut model = lecture(PLANNED[seed as usize % PLANNED.len()]);
        for _ in 0..rng.below(18) {
            press(&mut model);
        }
        let offers = what_if_offers(&model).all;
        // A knob has no what-ifs.
        if offers.is_empty() {
            continue;
        }
        for _ in 0..6 {
            let pair = [(); 2].map(|()| &offers[rng.below(offers.len() as u32) as usize]);
            // A second value of a setting replaces the first.
            if let Change::Setup(a) = &pair[0].change
                && let Change::Setup(b) = &pair[1].change
                && discriminant(a) == discriminant(b)
            {
                continue;
            }
            let [first, second] = pair.map(|assumption| label(&model, assumption));
            let results =
                result_of(&mut model, [&first, &second]).zip(result_of(&mut model, [&second, &first]));
            if let Some((one, other)) = results {
                compared += 1;
                faults.extend((one != other).then_some((seed, one, other)));
            }
        }
    }
    assert!(faults.is_empty() && compared >= 8, "{compared}: {faults:#?}");
}

#[test]
fn a_numbered_controller_is_the_same_before_and_after_the_quorum_is_changed() {
    let mut compared = 0;
    let mut faults = Vec::new();
    for mut model in [lecture_at("02-election", Kind::Ballot), lecture_at_card("02-election", "8")] {
        let (setups, mut events): (Vec<_>, Vec<_>) =
            what_if_offers(&model).all.into_iter().partition(|it| it.group() == "setup");
        events.retain(|it| it.nodes.iter().any(|node| node.kind() == NodeKind::Controller));
        let pairs = setups.iter().flat_map(|setup| events.iter().map(move |event| [setup, event]));
        for pair in test_support::sample(pairs, 6) {
            let [setup, event] = pair.map(|assumption| label(&model, assumption));
            // A smaller quorum does not offer every event.
            let Some(one) = result_of(&mut model, [&setup, &event]) else { continue };
            let other = result_of(&mut model, [&event, &setup]);
            compared += 1;
            if other.as_ref() != Some(&one) {
                faults.push((setup, event, one, other));
            }
        }
    }
    assert!(faults.is_empty() && compared >= 5, "{compared}: {faults:#?}");
}

#[test]
fn the_same_controller_leads_a_changed_quorum() {
    let mut model = lecture_at_card("02-election", "4");
    let leader = model.session.history().sim().world().active_controller().expect("a leader");
    let crash = format!("controller {} crashes", leader.number());
    for setup in ["there are 5 controllers", "there are 4 controllers", "there is no pre-vote"] {
        choose(&mut model, setup);
        choose(&mut model, &crash);
        let run = &model.activity.what_if().expect("a what-if").route.run;
        assert_eq!(run.script.lines.last().and_then(|line| line.controller), Some(leader), "{setup}");
        model.send(PageMsg::Return);
    }
}

#[test]
fn going_back_after_skipping_to_the_outcome_shows_the_last_beat() {
    let mut model = lecture_at("03-leader-dies", Kind::Append);
    choose(&mut model, "the leader crashes now");
    model.send(TimeMsg::ToEnd);
    assert!(model.shows_ending());
    model.send(PresentMsg::Back(TimeMsg::Back));
    let (number, total) = what_if_progress(&model).expect("a beat");
    assert_eq!(number, total);
    assert!(!model.shows_ending());
    press(&mut model);
    assert!(model.shows_ending());
}

#[test]
fn a_crash_happens_at_the_lessons_moment_although_acks_1_has_rewound_the_run() {
    let mut model = lecture_at("03-leader-dies", Kind::Append);
    let labels = ["the producer uses acks=1", "the leader crashes now"];
    let result = result_of(&mut model, labels).expect("both apply");
    assert!(
        result.2.starts_with("With acks=1, 2 acknowledged records were lost.")
            && result.2.contains("acks=all / acks=1"),
        "{result:?}"
    );
    assert_eq!(result_of(&mut model, [labels[1], labels[0]]).as_ref(), Some(&result));
    choose(&mut model, labels[0]);
    while !model.shows_ending() {
        press(&mut model);
    }
    choose(&mut model, labels[1]);
    assert_eq!(outcome(&mut model), result.2);
}

/// `-- --nocapture` prints the outcomes.
#[test]
fn what_ifs_answer_their_questions() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/activities/what_if/answers.txt");
    let mut faults = Vec::new();
    for line in std::fs::read_to_string(path).expect("the cases").lines().skip(1) {
        let [name, card, choices, expected @ ..] = &line.split(" | ").collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let mut model = lecture_at_card(name, card);
        for choice in choices.split(" + ") {
            while choice.starts_with("then ") && !model.shows_ending() {
                press(&mut model);
            }
            choose(&mut model, choice.trim_start_matches("then "));
        }
        let result = outcome(&mut model);
        println!("{name} {card}, {choices}\n");
        if !expected.iter().all(|part| result.contains(part)) {
            faults.push(format!("{line}: {result}"));
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn every_beat_of_the_plan_offers_what_ifs_that_play_and_return() {
    let mut faults = Vec::new();
    let mut tried = BTreeSet::new();
    for name in test_support::sample(PLANNED, 1) {
        let mut model = lecture(name);
        while stops::stop(&model) != Some(Stop::Summary) {
            let before = state(&model);
            let Offers { suggested, all } = what_if_offers(&model);
            let card = model.activity.lesson().expect("a lesson").index + 1;
            let has_knob = model.activity.lesson().is_some_and(|lesson| lesson.now().knob.is_some());
            assert!(suggested.len() >= 2 || has_knob, "{name}, card {card}");
            for assumption in all {
                let text = label(&model, &assumption);
                // Suggestions are tried at every moment, and the others once.
                let moment = suggested.contains(&assumption).then(|| (name, card, model.position()));
                if !tried.insert((text.clone(), moment)) {
                    continue;
                }
                model.send(WhatIfMsg::Suppose(Box::new(assumption)));
                let refusal = model.refusal();
                let steps = walk(&mut model);
                if steps < 2 || state(&model) != before || text.contains("what-if.") {
                    faults.push(format!("{name}, card {card}, {text}: {refusal:?}, {steps} steps"));
                }
            }
            press(&mut model);
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn the_controller_that_times_out_first_wins() {
    let mut model = lecture_at("02-election", Kind::Ballot);
    choose(&mut model, "controller 3 times out first");
    assert!(outcome(&mut model).starts_with("Controller 3 became the active controller"));
}

#[test]
fn five_controllers_survive_two_crashes_and_three_do_not() {
    let mut model = lecture_at("02-election", Kind::Ballot);
    choose(&mut model, "both crash");
    assert!(outcome(&mut model).starts_with("No controller is active"));
    choose(&mut model, "both crash");
    choose(&mut model, "there are 5 controllers");
    let result = outcome(&mut model);
    assert!(
        result.starts_with("5 controllers survive 2 failures.")
            && result.contains("3 of 5")
            && result.contains("[Controller: none → controller"),
        "{result}"
    );
}

#[test]
fn a_crash_after_the_append_loses_an_acknowledged_record_only_with_acks_1() {
    let mut model = lecture_at("03-leader-dies", Kind::Crash);
    choose(&mut model, "acks=1");
    assert!(outcome(&mut model).starts_with("With acks=1, 2 acknowledged records were lost"));
    choose(&mut model, "min.insync.replicas is 2");
    let result = outcome(&mut model);
    assert!(result.contains("[lost: 0 / 0]"), "{result}");
}

#[test]
fn the_step_count_follows_the_remote() {
    let mut model = lecture_at("03-leader-dies", Kind::Append);
    choose(&mut model, "the leader crashes now");
    let mut counts = Vec::new();
    while !model.shows_ending() {
        counts.push(what_if_progress(&model).expect("a beat"));
        press(&mut model);
    }
    let total = counts.len();
    assert!(total > 2);
    assert_eq!(counts, Vec::from_iter((1..=total).map(|number| (number, total))));
}

#[test]
fn a_what_if_keeps_the_vote_the_address_and_the_stored_state() {
    let mut model = lecture("03-leader-dies");
    while stops::stop(&model) != Some(Stop::Asked) {
        press(&mut model);
    }
    model.send(PresentMsg::Vote(2));
    let before = state(&model);
    let stored = |model: &Model| (model.place(), model.first_frame(), model.own_text());
    let kept = stored(&model);
    for exit in [Msg::from(PageMsg::Return), PageMsg::Close.into(), ActMsg::Undo.into()] {
        let effects = model.update(ActMsg::Line("crash broker-2".into()).into());
        assert!(!effects.iter().any(|effect| matches!(effect, Effect::Progress(_))));
        model.send(PresentMsg::Vote(1));
        press(&mut model);
        assert!(model.activity.what_if().is_some());
        assert_eq!(stored(&model), kept);
        model.send(exit);
        assert!(state(&model) == before);
    }
}

#[test]
fn a_student_gets_no_what_if_before_answering() {
    let mut model = lesson("03-leader-dies");
    while model.may_explain() {
        model.send(LessonMsg::Next);
    }
    let before = state(&model);
    model.send(ActMsg::Do(model.session.read("crash broker-2").expect("an action")));
    assert!(what_if_offers(&model).all.is_empty() && state(&model) == before);
    model.send(LessonMsg::Answer(0));
    assert_eq!(what_if_offers(&model).suggested.len(), offers::SUGGESTIONS);
}

#[test]
fn a_script_line_changes_the_lessons_own_run() {
    let mut model = lesson("03-leader-dies");
    model.send(ActMsg::Line("crash broker-2".into()));
    assert!(model.activity.lesson().is_some() && model.text().contains("crash broker-2"));
}

#[test]
fn only_an_unclean_election_replaces_a_lost_isr() {
    let mut model = lecture_at_card("04-isr", "5");
    while model.session.view().partitions[0].isr.len() == 3 {
        press(&mut model);
    }
    choose(&mut model, "every in-sync replica crashes");
    assert!(outcome(&mut model).contains("[Leader: broker 1 → none]"));
    choose(&mut model, "every in-sync replica crashes");
    assert_eq!(what_if_offers(&model).suggested[0].name, "unclean");
    choose(&mut model, "unclean election is allowed");
    let result = outcome(&mut model);
    assert!(result.contains("Broker 3 took over, although"), "{result}");
}

#[test]
fn a_lost_acknowledgement_duplicates_a_record_only_without_idempotence() {
    let mut model = lecture_at("03-leader-dies", Kind::Acknowledge);
    choose(&mut model, "the reply to the producer is lost");
    assert!(outcome(&mut model).contains("arrived twice, but was stored once."));
    choose(&mut model, "the reply to the producer is lost");
    choose(&mut model, "the producer is not idempotent");
    assert!(outcome(&mut model).starts_with("2 records were stored twice."));
    choose(&mut model, "the producer is not idempotent");
    press(&mut model);
    while !what_if_offers(&model).all.iter().any(|assumption| assumption.name == "lose-ack") {
        press(&mut model);
    }
    choose(&mut model, "the reply to the producer is lost");
    let result = outcome(&mut model);
    assert!(result.starts_with("One record was stored twice."), "{result}");
}

#[test]
fn writes_continue_when_a_second_controller_fails() {
    let mut model = lecture_at_card("02-election", "3");
    choose(&mut model, "another controller crashes");
    let result = outcome(&mut model);
    assert!(result.starts_with("No controller is active") && result.contains("[Writes: work]"), "{result}");
}

#[test]
fn the_baseline_of_unclean_election_has_no_unclean_election() {
    let mut model = lecture_at_card("08-unclean-election", "3");
    choose(&mut model, "unclean election is allowed");
    let Route { choices, plan, run, .. } = &model.activity.what_if().expect("a what-if").route;
    let usual = choices.baseline(plan).expect("a run");
    let actions = |history: &History| Vec::from_iter(history.interventions().iter().map(|done| done.action));
    assert_eq!(actions(&usual.history), actions(&run.history));
}

#[test]
fn a_projected_result_with_many_bars_leaves_out_the_isr() {
    let mut model = lecture_at_card("08-unclean-election", "3");
    choose(&mut model, "unclean election is allowed");
    let report = Rc::clone(&model.activity.what_if().expect("a what-if").comparison(&model).report);
    let titles =
        |form: Form| Vec::from_iter(form.chart.bars.into_iter().filter_map(|bar| Some(bar.header?.title)));
    assert_eq!(titles(Form::of(&report, model.lang, Span::ZERO)), ["Writes", "Leader", "ISR"]);
    assert_eq!(titles(Form::projected(&report, model.lang)), ["Writes", "Leader"]);
}

/// The replicas in the picture beside the outcome of these choices in a new sandbox, and that outcome.
fn sandbox_ending(choices: &[&str]) -> (Vec<ReplicaView>, String) {
    let mut model = Model::sample();
    let cluster = print_genesis(&sandbox_genesis());
    model.send(RunMsg::Load(format!("{cluster}----\nuntil acked >= 12\n")));
    model.send(PresentMsg::Toggle);
    choices.iter().for_each(|choice| choose(&mut model, choice));
    for _ in 0..30 {
        if !model.shows_ending() {
            press(&mut model);
        }
    }
    assert!(model.shows_ending());
    (model.session.history().sim().view(5).partitions.remove(0).copies, outcome(&mut model))
}

#[test]
fn under_a_steady_workload_a_what_if_plays_until_its_effect_shows() {
    let (copies, result) =
        sandbox_ending(&["the reply to the producer is lost", "the producer is not idempotent"]);
    assert!(result.starts_with("One record was stored twice") && result.contains("no response"), "{result}");
    let cells = &copies[0].log.cells;
    assert!(BTreeSet::from_iter(cells.iter().map(|cell| cell.value)).len() < cells.len(), "{cells:?}");
    let (copies, result) = sandbox_ending(&["broker 3 is slow"]);
    assert!(result.contains("sets the pace") && copies[2].log.end < copies[1].log.end, "{result}");
}

#[test]
fn each_lane_of_the_form_leads_into_its_own_run_and_back() {
    let mut model = lecture_at("03-leader-dies", Kind::Crash);
    let before = state(&model);
    choose(&mut model, "acks=1");
    model.send(TimeMsg::ToEnd);
    let form = model.form().expect("a form");
    let mut seen = BTreeSet::new();
    for destination in form.destinations.values() {
        model.send(Visit(destination.clone()));
        model.send(TimeMsg::ToEnd);
        seen.insert((destination.run, model.session.holds("lost = 0")));
        press(&mut model);
        assert_eq!(model.form().as_ref(), Some(&form));
    }
    assert_eq!(Vec::from_iter(seen), [(0, true), (1, false)]);
    press(&mut model);
    assert!(state(&model) == before);
}
