//! Experiments, played frame by frame at the pace of someone who reads every caption.

mod arrival;
mod copies;
mod pointing;
mod story;
mod survival;

use crate::activities::challenge::ChallengeMsg;
use crate::activities::lesson::LessonMsg;
use crate::i18n::Lang;
use crate::input::menu;
use crate::model::experiment;
use crate::model::experiment::Prompt;
use crate::model::{ActMsg, Model, PageMsg, RunMsg, StepSize, Theme, TimeMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use crate::view::app::narration;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;

const FRAME_MS: f64 = 100.0;

fn sandbox() -> Model {
    Model::steady()
}

fn act(model: &mut Model, line: &str) {
    model.send(ActMsg::Line(line.into()));
    assert_eq!(model.refusal(), None, "{line}");
}

fn text(model: &Model) -> String {
    let shown = narration(model, None);
    format!("{} {}", shown.sentence, shown.why)
}

/// The caption of a result, its notes, and the last state of each lane.
fn whole_result(model: &Model) -> String {
    let mut parts = vec![text(model)];
    for run in &model.report().expect("a result").runs {
        parts.extend(run.sheet.notes.iter().cloned());
        for lane in &run.sheet.lanes {
            parts.extend(
                lane.segments
                    .last()
                    .and_then(|it| it.labels.first())
                    .map(|last| format!("[{}: {last}]", lane.name)),
            );
        }
    }
    parts.join(" ")
}

/// Lets this many seconds of wall time pass. Returns the captions that were shown.
fn watch(model: &mut Model, seconds: u32) -> Vec<String> {
    let mut seen = vec![text(model)];
    for _ in 0..seconds * 10 {
        if model.pass(FRAME_MS, || true) | model.judge().is_some() {
            seen.push(text(model));
        }
    }
    seen.dedup();
    seen
}

/// Plays until the next stop, and returns its caption.
fn next_stop(model: &mut Model) -> String {
    let seen = watch(model, 60);
    assert!(
        !model.playback.is_playing() && experiment::prompt(model).is_some(),
        "no stop within a minute: {seen:#?}"
    );
    text(model)
}

fn press(model: &mut Model, id: &str) {
    let button = experiment::prompt_buttons(model).into_iter().find(|button| button.id == id);
    model.send(button.unwrap_or_else(|| panic!("no button {id} beside '{}'", text(model))).msg);
}

/// Waits at every stop, and returns the result.
fn result(model: &mut Model) -> String {
    for _ in 0..6 {
        model.send(TimeMsg::Play);
        next_stop(model);
        if matches!(experiment::prompt(model), Some(Prompt::Result(_))) {
            return whole_result(model);
        }
    }
    panic!("there is no result");
}

/// Steps to a beat of this kind. Returns the number of presses.
fn step_to(model: &mut Model, kind: Kind) -> usize {
    let arrives = |_: &usize| {
        model.send(TimeMsg::Forward);
        model.complete_step();
        model.reel.shot().is_some_and(|shot| shot.beat.kind == kind)
    };
    (1..20).find(arrives).expect("such a beat")
}

/// Presses → until the result appears. Returns the captions on the way.
fn step_to_result(model: &mut Model) -> Vec<String> {
    let mut seen = Vec::new();
    model.complete_step();
    for _ in 0..60 {
        model.send(TimeMsg::Forward);
        model.complete_step();
        seen.push(text(model));
        if matches!(experiment::prompt(model), Some(Prompt::Result(_))) {
            return seen;
        }
    }
    panic!("there is no result: {seen:#?}");
}

fn crashed_after_append(acks: &str) -> Model {
    let mut model = sandbox();
    act(&mut model, &format!("acks producer-1 {acks}"));
    step_to(&mut model, Kind::Append);
    act(&mut model, "crash broker-1");
    model
}

fn choose_fault(model: &mut Model, name: &str) {
    model.send(menu::faults(model).iter().find(|item| item.name == name).expect("an item").msg());
}

#[test]
fn losing_a_record_with_acks_1_takes_five_clicks_besides_the_steps() {
    let mut model = sandbox();
    act(&mut model, "acks producer-1 1");
    step_to(&mut model, Kind::Append);
    choose_fault(&mut model, "crash-leader");
    assert!(text(&model).starts_with("Broker 1 is down, but 2 copies of offset 3 have already left."));
    press(&mut model, "lose-copies");
    assert_eq!(text(&model).trim(), "The messages from broker 1 to brokers 2 and 3 are lost.");
    let result = step_to_result(&mut model).pop().unwrap();
    assert!(
        result.starts_with("Result:") && result.contains("lost") && result.contains("acks=1"),
        "{result}"
    );
    assert!(model.session.holds("lost = 1"));
}

#[test]
fn copies_that_have_left_are_seen_arriving_and_the_record_survives() {
    let mut model = crashed_after_append("1");
    press(&mut model, "let-arrive");
    let seen = watch(&mut model, 20).join("\n");
    assert!(seen.contains("still receive") && !seen.contains("from the leader"), "{seen}");
    assert!(result(&mut model).contains("Nothing was lost") && model.session.holds("lost = 0"));
}

#[test]
fn cutting_off_the_followers_at_reading_speed_also_loses_a_record() {
    let mut model = sandbox();
    act(&mut model, "acks producer-1 1");
    for fault in ["cut-follower", "cut-follower", "crash-leader"] {
        choose_fault(&mut model, fault);
        next_stop(&mut model);
    }
    assert!(result(&mut model).contains("acks=1") && model.session.holds("lost >= 1"));
}

#[test]
fn with_acks_all_losing_the_copies_loses_no_record() {
    let mut model = crashed_after_append("all");
    press(&mut model, "lose-copies");
    assert!(result(&mut model).starts_with("Result:") && model.session.holds("lost = 0"));
}

#[test]
fn an_open_menu_holds_the_picture_and_a_crash_stops_at_the_wire() {
    let mut model = sandbox();
    step_to(&mut model, Kind::Append);
    model.send(TimeMsg::Toggle);
    model.send(PageMsg::Ask(Ask::Click(Selection::Node(NodeId::broker(1)), WindowPoint::default())));
    watch(&mut model, 20);
    act(&mut model, "crash broker-1");
    assert!(next_stop(&mut model).contains("already left"));
    press(&mut model, "lose-copies");
    assert!(model.playback.is_playing());
}

#[test]
fn a_deadline_comes_true_at_the_time_that_its_stop_names() {
    for (mode, fault, effect) in [
        (Mode::KRaft, "crash broker-1", "note BrokerFenced"),
        (Mode::KRaft, "cut broker-1 broker-2", "note IsrChanged"),
        (Mode::KRaft, "crash controller", "note FetchTimedOut"),
        (Mode::ZooKeeper, "pause broker-2", "note SessionExpired"),
        (Mode::KafkaRaft, "crash leader:orders-0", "note RaftElectionStarted"),
    ] {
        let mut model = sandbox();
        model.send(RunMsg::Mode(mode));
        act(&mut model, "run 100ms");
        model.send(TimeMsg::Play);
        act(&mut model, fault);
        let caption = next_stop(&mut model);
        let Some(Prompt::Deadline(deadline)) = experiment::prompt(&model) else {
            panic!("{fault}: {caption}")
        };
        assert_eq!(model.session.end(), model.session.event(), "an action here would not fork the run");
        model.send(TimeMsg::Until(effect.into()));
        assert_eq!(model.session.now(), deadline.time, "{fault}");
    }
}

#[test]
fn each_stage_of_a_textbook_experiment_ends_with_its_result() {
    let experiments: [&[(&str, &str)]; 5] = [
        &[("cut broker-1 broker-2", "[ISR: 1, 3]"), ("heal all", "joined the ISR")],
        &[("crash broker-2; crash broker-3", "min.insync.replicas"), ("start broker-2", "[ISR: 1, 2]")],
        &[("crash controller", "controller"), ("crash controller", "No controller is active")],
        &[
            ("crash broker-3", "[ISR: 1, 2]"),
            ("crash broker-1; crash broker-2", "[Leader: none]"),
            ("start broker-3", "still stopped"),
            ("elect orders-0 unclean", "lost"),
        ],
        &[("pause broker-1", "roker 2")],
    ];
    let mut wrong = Vec::new();
    for stages in experiments {
        let mut model = sandbox();
        for (lines, expected) in stages {
            lines.split("; ").for_each(|line| act(&mut model, line));
            wrong.extend(Some(result(&mut model)).filter(|it| !it.contains(expected)).map(|it| (lines, it)));
        }
        model.send(TimeMsg::Toggle);
        let later = watch(&mut model, 15).split_off(1).join("\n");
        assert!(!later.contains("Result") && !later.contains("\n4 s go by"), "{later}");
    }
    assert_eq!(wrong, []);
}

#[test]
fn the_first_screen_a_program_and_the_switch_play_through() {
    let mut driven = sandbox();
    driven.experiment.end_call();
    let mut switched = sandbox();
    switched.send(TimeMsg::ToggleStops);
    for (mut model, results) in
        [(Model::welcoming(Lang::English, Theme::Auto), 0), (driven, 0), (switched, 1)]
    {
        act(&mut model, "crash broker-1");
        let seen = watch(&mut model, 90);
        assert!(model.playback.is_playing() && model.session.holds("leader orders-0 = broker-2"));
        assert_eq!(seen.iter().filter(|caption| caption.starts_with("Result")).count(), results);
    }
}

#[test]
fn stepping_through_an_election_takes_no_press_for_a_stop() {
    let presses = [false, true].map(|is_call| {
        let mut model = sandbox();
        if is_call {
            model.experiment.begin_call();
        }
        choose_fault(&mut model, "crash-controller");
        step_to(&mut model, Kind::Activate)
    });
    assert_eq!(presses[0], presses[1]);
}

#[test]
fn a_challenge_waits_for_its_reader_and_a_missed_goal_leads_back() {
    let mut model = Model::after(ChallengeMsg::Open("16-acknowledged-and-lost".into()));
    watch(&mut model, 20);
    act(&mut model, "cut broker-1 broker-2");
    assert!(next_stop(&mut model).starts_with("Your move."));
    act(&mut model, "send producer-1 orders");
    let stop = next_stop(&mut model);
    assert!(stop.contains("broker 2 leaves the ISR") && model.session.holds("acked = 5"), "{stop}");
    let missed = result(&mut model);
    assert!(missed.starts_with("Goal not reached yet.") && missed.contains("ISR"), "{missed}");
    act(&mut model, "crash broker-1");
    assert!(result(&mut model).contains("[Leader: none]"));
    while text(&model) != stop {
        press(&mut model, "last-stop");
    }
    act(&mut model, "crash broker-1");
    assert!(result(&mut model).contains("lost"));
    assert_eq!(model.activity.challenge().unwrap().solved, Some(3));
}

#[test]
fn a_lessons_task_stops_only_while_it_needs_another_action() {
    let mut model = Model::after(LessonMsg::OpenAt("03-leader-dies".into(), 7));
    act(&mut model, "crash broker-1");
    assert!(next_stop(&mut model).contains("declares broker 1 dead"));
    act(&mut model, "crash broker-2");
    watch(&mut model, 60);
    assert!(model.activity.lesson().unwrap().progress().reached);
}

#[test]
fn a_result_that_is_held_back_is_preceded_by_what_is_happening() {
    let mut model = Model::idle();
    let seen = watch(&mut model, 20);
    let commit = seen.iter().position(|caption| caption.contains("is committed")).expect("a commit");
    assert_eq!(seen[commit - 1].trim(), "Fetch request is on its way from broker 3 to broker 1…");
    assert!(seen.iter().all(|caption| !caption.trim().is_empty()));
}

#[test]
fn a_loaded_run_has_a_beats_caption_unless_the_user_steps_by_events() {
    let run = "brokers 3\ntopic orders replicas 3\n----\nuntil ready\ncrash broker-1\nrun 5s\n";
    let mut model = Model::after(RunMsg::Load(run.into()));
    watch(&mut model, 1);
    assert!(
        text(&model).starts_with("The controller waits for a heartbeat from broker 1."),
        "{}",
        text(&model)
    );
    assert!(narration(&model, None).routine.is_empty() && !model.lacks_latest_beat());
    model.send(TimeMsg::SetStep(StepSize::Action));
    assert!(!narration(&model, None).routine.is_empty());
}

#[test]
fn what_blocks_the_cluster_is_the_caption_of_an_idle_beat() {
    let run = "brokers 1\ntopic orders partitions 1 replicas 1\n----\nuntil ready\ncrash broker-1\nrun 15s\n";
    let mut model = Model::after(RunMsg::Load(run.into()));
    step_to(&mut model, Kind::Idle);
    let warning = model.words(|words| crate::why::stuck(&model.session, words)).into_iter().next();
    assert!(narration(&model, warning).sentence.contains("has no leader"));
}

#[test]
fn a_step_stops_before_a_deadline_and_the_next_one_continues() {
    let mut model = sandbox();
    act(&mut model, "crash broker-1");
    let seen = step_to_result(&mut model);
    let stops: Vec<_> = (0..seen.len()).filter(|index| seen[*index].starts_with("Your move")).collect();
    assert!(stops.len() == 1 && seen[stops[0] + 1].contains("waits for a heartbeat"), "{seen:#?}");
}

#[test]
fn new_acks_apply_to_the_next_write_on_the_screen_or_the_wait_is_explained() {
    for is_blocked in [false, true] {
        let mut model = sandbox();
        step_to(&mut model, Kind::Append);
        if is_blocked {
            choose_fault(&mut model, "cut-follower");
        }
        model.send(ActMsg::Do(model.session.read("acks producer-1 1").unwrap()));
        assert_eq!(model.session.view().producers[0].in_flight.len(), usize::from(is_blocked));
        if is_blocked {
            model.send(TimeMsg::Play);
            assert!(next_stop(&mut model).contains("still uses acks=all"), "{}", text(&model));
            result(&mut model);
        }
        assert_eq!(model.words(|words| crate::why::older_write(&model.session, words)), None);
    }
}

#[test]
fn losing_both_copies_is_one_action() {
    let mut model = crashed_after_append("1");
    let start = kraftscope_tutorials::Beginning::of(model.session.history());
    press(&mut model, "lose-copies");
    assert_eq!((start.own(model.session.history()).len(), start.actions(model.session.history())), (2, 1));
}

#[test]
fn a_task_that_settles_short_of_its_goal_says_what_happened_and_leads_back() {
    let mut model = Model::after(LessonMsg::OpenAt("03-leader-dies".into(), 7));
    let start = model.session.interventions().len();
    act(&mut model, "crash broker-1");
    let missed = result(&mut model);
    assert!(missed.starts_with("Goal not reached yet.") && missed.contains("roker 1"), "{missed}");
    while experiment::prompt_buttons(&model).iter().any(|button| button.id == "last-stop") {
        press(&mut model, "last-stop");
    }
    assert_eq!(model.session.interventions().len(), start);
}

#[test]
fn the_result_of_a_large_cluster_counts_its_partitions() {
    let run = "brokers 3\ntopic orders partitions 210 replicas 2 min.insync.replicas 2\n----\nuntil ready\n";
    let mut model = Model::after(RunMsg::Load(run.into()));
    act(&mut model, "crash broker-1");
    assert_eq!(
        step_to_result(&mut model).pop().unwrap(),
        "Result: Writes with acks=all are blocked in 140 of 210 partitions. 140 partitions are under-replicated. \
         No record is committed while fewer than 2 replicas are in sync (min.insync.replicas)."
    );
}

/// Source: `unclean.leader.election.interval.ms`.
#[test]
fn enabling_unclean_election_offers_the_wait_for_the_controllers_check() {
    let mut model = sandbox();
    for line in ["crash broker-3", "crash broker-2", "crash broker-1", "start broker-3"] {
        act(&mut model, line);
        step_to_result(&mut model);
    }
    let items = menu::of(Selection::Partition(Default::default()), &model).first;
    model.send(items.iter().find(|item| item.name == "unclean-on").unwrap().msg());
    model.send(TimeMsg::Play);
    assert!(next_stop(&mut model).contains("checks only every"), "{}", text(&model));
    press(&mut model, "next-check");
    assert!(model.playback.is_playing());
    let result = step_to_result(&mut model).pop().unwrap();
    assert!(result.contains("lost") && result.contains("not in sync"), "{result}");
}

#[test]
fn the_wait_for_the_check_is_offered_for_an_outage_from_a_link() {
    let run = "topic orders replicas 2 first-broker 1\n----\nuntil ready\n\
        crash broker-2\nrun 14s\ncrash broker-1\nrun 14s\nstart broker-2\nrun 4s";
    let mut model = Model::after(RunMsg::Load(run.into()));
    let items = menu::of(Selection::Partition(Default::default()), &model).first;
    model.send(items.iter().find(|item| item.name == "unclean-on").unwrap().msg());
    model.send(TimeMsg::Play);
    assert!(next_stop(&mut model).contains("checks only every"), "{}", text(&model));
    press(&mut model, "next-check");
}
