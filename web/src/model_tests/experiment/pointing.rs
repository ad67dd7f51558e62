//! Experiments by pointing, in a new sandbox and under steady traffic.

use super::*;
use crate::model::experiment;
use crate::run::sending::{is_send, is_steady};
use crate::run::session::{Session, has_actions};
use kraftscope_scenes::Hit;

/// The most presses of → from an action to its result.
const MAX_PRESSES: usize = 20;

/// A new sandbox that has played its first write.
fn quiet_sandbox() -> Model {
    let mut model = Model::idle();
    step_to(&mut model, Kind::Idle);
    model
}

fn perform_all(model: &mut Model, lines: &str) {
    lines.split("; ").for_each(|line| perform(model, line).expect(line));
}

fn sends(model: &Model) -> usize {
    model.session.shown_interventions().iter().filter(|done| is_send(done.action)).count()
}

/// Performs one line of `textbook.txt`.
fn perform(model: &mut Model, line: &str) -> Result<(), String> {
    let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
    match verb {
        "break" => choose_fault(model, rest),
        "press" => press(model, rest),
        "append" if is_steady(&model.session.view()) => drop(step_to(model, Kind::Append)),
        "send" if is_steady(&model.session.view()) => {}
        "append" | "send" => perform(model, "menu send-one")?,
        "menu" => {
            let items = menu::sending::items(NodeId::producer(1), model);
            let item = items.iter().find(|item| item.name == rest || item.label(model.lang).contains(rest));
            model.send(item.ok_or(format!("no entry '{line}'"))?.msg());
            model.complete_step();
        }
        "stop" => {
            model.send(TimeMsg::Play);
            next_stop(model);
        }
        "result" => {
            let seen = step_to_result(model);
            let (steady, quiet) = rest.split_once(" / ").unwrap_or((rest, rest));
            let rest = if is_steady(&model.session.view()) { steady } else { quiet };
            let is_told =
                rest.split(" … ").all(|part| whole_result(model).contains(part)) && seen.len() <= MAX_PRESSES;
            return if is_told {
                Ok(())
            } else {
                Err(format!("no '{rest}' in '{}' after {seen:#?}", whole_result(model)))
            };
        }
        _ => {
            let node = model.session.genesis().nodes_named(verb)?[0];
            let items = menu::of(Selection::Node(node), model).first;
            let item = items.iter().find(|item| item.name == rest || item.label(model.lang).contains(rest));
            model.send(item.ok_or(format!("no menu starts with '{line}'"))?.msg());
        }
    }
    Ok(())
}

#[test]
fn a_student_who_points_and_steps_is_told_the_result_of_each_textbook_experiment() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/model_tests/experiment/textbook.txt");
    let mut problems = String::new();
    let text = std::fs::read_to_string(path).unwrap();
    for (experiment, mut model) in text.split("\n\n").flat_map(|it| [(it, quiet_sandbox()), (it, sandbox())])
    {
        for line in experiment.lines().filter(|line| !line.starts_with('#')) {
            if let Err(problem) = perform(&mut model, line) {
                problems += &format!("{}: {problem}\n", experiment.lines().next().unwrap());
            }
        }
    }
    assert!(problems.is_empty(), "{problems}");
}

#[test]
fn the_isr_is_credited_for_a_record_that_survives_only_with_acks_all() {
    for (lines, is_credited) in
        [("break crash-leader", true), ("producer-1 acks=1; break crash-leader", false)]
    {
        let mut model = quiet_sandbox();
        perform_all(&mut model, lines);
        step_to_result(&mut model);
        let result = whole_result(&model);
        assert!(result.contains("Nothing was lost") && result.contains("[Leader: broker 2]"), "{result}");
        assert_eq!(result.contains("was in sync"), is_credited, "{result}");
    }
}

#[test]
fn the_retry_after_a_lost_acknowledgement_and_the_wait_after_a_slow_link_are_shown() {
    for (lines, expected) in [
        (&["producer-1 idempotence-off", "break lose-ack"][..], "retries"),
        (&["break slow-follower", "result ISR", "broker-2 unslow"], "still delayed"),
    ] {
        let mut model = sandbox();
        lines.iter().for_each(|line| perform(&mut model, line).unwrap());
        let seen = step_to_result(&mut model).join("\n");
        assert!(seen.contains(expected), "{seen}");
    }
}

#[test]
fn a_new_sandbox_plays_one_write_that_is_not_an_action_of_the_user() {
    let mut model = Model::idle();
    let seen = watch(&mut model, 60).join("\n");
    assert!(seen.contains("at offset 0") && seen.ends_with("or break something."), "{seen}");
    assert!(model.session.holds("acked = 1") && !has_actions(&model.text()) && !model.session.undo());
    perform_all(&mut model, "menu send-several; menu keep-sending");
    assert!(has_actions(&model.text()) && is_steady(&Session::load(&model.text()).unwrap().view()));
}

#[test]
fn every_entry_of_break_something_sends_one_record_and_stops_at_most_once_before_its_result() {
    for mode in Mode::ALL {
        let start = || {
            let mut model = quiet_sandbox();
            model.send(RunMsg::Mode(mode));
            model.send(TimeMsg::Play);
            model
        };
        for item in menu::faults(&start()).into_iter().filter(|item| item.harm) {
            let mut model = start();
            model.send(item.msg());
            let mut stops = 0;
            for _ in 0..3000 {
                model.pass(FRAME_MS, || true);
                if matches!(experiment::prompt(&model), Some(Prompt::Result(_))) {
                    break;
                } else if !model.playback.is_playing() {
                    stops += 1;
                    model.send(TimeMsg::Play);
                }
            }
            let place = format!("{mode} {}: {stops} stops, {}", item.name, text(&model));
            assert!(model.report().is_some() && stops <= 1 && sends(&model) == 1, "{place}");
            model.send(ActMsg::Undo);
            assert_eq!(model.session.shown_interventions(), [], "{place}");
        }
    }
}

#[test]
fn the_first_screen_keeps_writing_after_its_visitor_breaks_something() {
    let mut model = Model::welcoming(Lang::English, Theme::Auto);
    watch(&mut model, 30);
    assert!(is_steady(&model.session.view()));
    let before = model.session.view().producers[0].acknowledged;
    model.send(ActMsg::Do(model.session.read("crash broker-1").unwrap()));
    watch(&mut model, 90);
    assert!(model.session.view().producers[0].acknowledged > before + 5 && is_steady(&model.session.view()));
}

#[test]
fn after_a_repair_the_next_change_is_at_most_five_presses_away() {
    let faults = ["crash-leader", "cut-follower", "slow-follower", "lose-quorum", "split-network"];
    for (mode, fault) in Mode::ALL.into_iter().flat_map(|mode| faults.map(|fault| (mode, fault))) {
        for mut model in [quiet_sandbox(), sandbox()] {
            model.send(RunMsg::Mode(mode));
            let is_ensemble = mode == Mode::ZooKeeper && fault == "lose-quorum";
            choose_fault(&mut model, if is_ensemble { "lose-ensemble" } else { fault });
            step_to_result(&mut model);
            choose_fault(
                &mut model,
                if fault.contains("-follower") || fault == "split-network" {
                    "heal-network"
                } else {
                    "start-all"
                },
            );
            model.complete_step();
            let has_changed = (0..5).any(|_| {
                model.send(TimeMsg::Forward);
                model.complete_step();
                model.report().is_some()
                    || (Kind::Isr..Kind::Send).contains(&model.reel.shot().unwrap().beat.kind)
            });
            assert!(has_changed, "{mode} {fault}: {}", text(&model));
        }
    }
}

#[test]
fn the_record_that_has_waited_is_seen_being_committed_under_steady_traffic() {
    let mut model = sandbox();
    step_to(&mut model, Kind::Idle);
    choose_fault(&mut model, "slow-follower");
    let seen = step_to_result(&mut model);
    let left = seen.iter().position(|caption| caption.contains("Broker 2 leaves the ISR")).unwrap();
    assert!(seen[left + 1].contains("committed") && seen[left + 1].contains("offsets 3"), "{seen:#?}");
}

#[test]
fn a_result_frames_the_record_that_is_lost() {
    let mut model = quiet_sandbox();
    perform_all(
        &mut model,
        "producer-1 acks=1; append; break crash-leader; press lose-copies; result lost … “jam”",
    );
    assert_eq!(
        model.causes(),
        [Hit::Record(Default::default(), NodeId::broker(1), kraftscope_core::id::Offset(1))]
    );
}

#[test]
fn equal_keys_go_to_one_partition_and_the_caption_says_why() {
    let mut model = quiet_sandbox();
    perform_all(&mut model, "menu partitions");
    for (key, partition) in [("eve", 2), ("bob", 0), ("eve", 2), ("cy", 1)] {
        step_to(&mut model, Kind::Idle);
        perform_all(&mut model, &format!("menu key {key}"));
        let caption = text(&model);
        assert!(
            caption.contains(&format!("orders-{partition}"))
                && caption.contains(&format!("hash of the key {key}")),
            "{caption}"
        );
    }
}

#[test]
fn an_acknowledgement_is_lost_although_the_user_sends_another_record_first() {
    perform_all(&mut quiet_sandbox(), "break lose-ack; send; result stored once");
}

#[test]
fn records_stay_in_their_partitions_when_consumers_are_added() {
    let mut model = quiet_sandbox();
    for line in ["menu partitions", "menu send-several"] {
        perform_all(&mut model, line);
        step_to(&mut model, Kind::Idle);
    }
    let ends = |model: &Model| {
        let view = model.session.view();
        Vec::from_iter(
            view.partitions
                .iter()
                .filter(|row| row.topic.as_str() == "orders")
                .map(|row| row.copies[0].log.end),
        )
    };
    let before = ends(&model);
    for _ in 0..3 {
        perform_all(&mut model, "consumer-1 add-consumer");
        assert_eq!(ends(&model), before);
    }
}
