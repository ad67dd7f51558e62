//! Every way of arriving at a result shows it, and what has yet to happen is part of the run.

use super::copies::{linked, picture, press_key, reloaded, rest};
use super::survival::{crashed, quiet_sandbox};
use super::*;
use crate::model::WhyMsg;
use crate::model::navigation::idle_genesis;
use kraftscope_core::world::genesis::Genesis;

fn new_run(mode: Mode) -> Model {
    let mut model = quiet_sandbox(mode);
    model.send(RunMsg::StartOver);
    press_key(&mut model, TimeMsg::ToEnd);
    model
}

fn after_fault(mode: Mode, name: &str) -> Model {
    let mut model = new_run(mode);
    press_key(&mut model, TimeMsg::Forward);
    choose_fault(&mut model, name);
    model.complete_step();
    model
}

fn at_result(mode: Mode, name: &str) -> Model {
    let mut model = after_fault(mode, name);
    press_key(&mut model, TimeMsg::ToEnd);
    assert!(text(&model).starts_with("Result:"), "{name} in {mode}: {}", text(&model));
    model
}

#[test]
fn a_result_is_in_its_link_its_file_and_its_branch() {
    let mut model = at_result(Mode::KRaft, "crash-leader");
    let expected = (whole_result(&model), picture(&model));
    let file = Model::after(RunMsg::Load(model.text()));
    assert_eq!(whole_result(&linked(&model)), expected.0);
    assert!(file.report().is_some_and(|it| it.verdict == model.report().unwrap().verdict));
    for _ in 0..3 {
        press_key(&mut model, TimeMsg::Back);
    }
    act(&mut model, "crash broker-3");
    let (_, back) = model.notice().and_then(|notice| notice.back.clone()).expect("the old branch");
    model.send(*back);
    assert!((whole_result(&model), picture(&model)) == expected, "{}", text(&model));
}

#[test]
fn stepping_playing_and_end_reach_the_same_result_in_every_scene() {
    for mode in Mode::ALL {
        let expected = at_result(mode, "crash-leader").position();
        for scene in ["cluster", "quorum", "partition orders-0"] {
            let mut model = after_fault(mode, "crash-leader");
            model.send(PageMsg::Scene(scene.into()));
            if scene == "cluster" {
                result(&mut model);
            } else {
                step_to_result(&mut model);
            }
            assert_eq!(model.position(), expected, "{mode}, {scene}");
        }
    }
}

#[test]
fn a_result_is_one_step_in_both_directions_also_in_a_link() {
    let original = at_result(Mode::KRaft, "crash-leader");
    let expected = text(&original);
    for mut model in [linked(&original), original] {
        for keys in [[TimeMsg::Back, TimeMsg::Forward], [TimeMsg::Forward, TimeMsg::Back]] {
            let [away, back] = keys;
            press_key(&mut model, away.clone());
            assert!(model.report().is_none(), "{away:?}");
            press_key(&mut model, back);
            assert_eq!(text(&model), expected, "{away:?}");
        }
        press_key(&mut model, TimeMsg::ToStart);
        assert_eq!(step_to_result(&mut model).pop(), Some(expected.clone()));
    }
}

#[test]
fn the_exported_picture_of_a_choice_or_a_result_has_no_beat() {
    let mut model = sandbox();
    act(&mut model, "crash broker-1");
    next_stop(&mut model);
    assert!(model.reel.shot().is_some() && model.still().shot.is_none());
    step_to_result(&mut model);
    assert!(model.still().shot.is_none());
    assert_eq!(model.still().now, model.session.snapshot(model.subject()));
}

#[test]
fn a_crash_that_has_yet_to_happen_also_happens_in_a_link() {
    let mut model = after_fault(Mode::KRaft, "lose-write");
    press_key(&mut model, TimeMsg::Forward);
    assert!(model.session.holds("running broker-1"));
    let mut other = linked(&model);
    assert_eq!(step_to_result(&mut other).pop(), step_to_result(&mut model).pop());
    assert!(other.session.holds("lost = 1"));
}

#[test]
fn an_action_before_a_planned_crash_keeps_it_and_starts_no_branch() {
    let original = after_fault(Mode::KRaft, "lose-write");
    for mut model in [reloaded(&original), original] {
        let planned = model.text();
        model.send(ActMsg::Do(model.session.read("start broker-2").unwrap()));
        assert!(model.refusal().is_some() && model.text() == planned);
        model.dismiss_notice();
        act(&mut model, "crash consumer-1");
        assert_eq!(model.notice().map(|notice| notice.key), Some("notice.done"));
        assert_eq!(crashed(&model), [NodeId::consumer(1), NodeId::broker(1)]);
    }
}

#[test]
fn undo_takes_back_an_action_with_what_it_has_planned() {
    for steps in [0, 4] {
        let mut model = after_fault(Mode::KRaft, "lose-write");
        (0..steps).for_each(|_| press_key(&mut model, TimeMsg::Forward));
        model.send(ActMsg::Undo);
        assert_eq!(model.session.shown_interventions(), [], "{steps}");
    }
}

#[test]
fn a_result_waits_for_the_session_that_decides_it() {
    let mut model = new_run(Mode::ZooKeeper);
    choose_fault(&mut model, "lose-write");
    press_key(&mut model, TimeMsg::ToEnd);
    assert!(text(&model).contains("acknowledged records were lost"), "{}", text(&model));
    assert!(model.session.holds("lost = 2"));
}

#[test]
fn end_reaches_the_result_of_every_fault_with_one_press() {
    for mode in Mode::ALL {
        let items = menu::faults(&new_run(mode));
        for item in items.iter().filter(|item| item.harm) {
            at_result(mode, item.name);
        }
    }
}

#[test]
fn end_reaches_the_result_with_one_press_after_a_change_of_mode() {
    let mut model = at_result(Mode::ZooKeeper, "crash-leader");
    for mode in [Mode::KafkaRaft, Mode::KRaft, Mode::ZooKeeper] {
        model.send(RunMsg::Mode(mode));
        press_key(&mut model, TimeMsg::ToEnd);
        assert!(text(&model).starts_with("Result:"), "{mode}: {}", text(&model));
    }
}

#[test]
fn a_choice_and_an_open_form_outlast_a_reload() {
    let mut model = sandbox();
    act(&mut model, "crash broker-1");
    let choice = next_stop(&mut model);
    let mut other = reloaded(&model);
    assert!(choice.starts_with("Your move.") && text(&other) == choice, "{}", text(&other));
    assert!(step_to_result(&mut other).iter().all(|caption| !caption.starts_with("Your move.")));
    other.send(WhyMsg::Toggle);
    assert!(reloaded(&other).shows_form() && !linked(&other).shows_form());
}

#[test]
fn a_reload_tells_the_beat_of_a_loss_from_that_of_its_cause() {
    let mut model = after_fault(Mode::KRaft, "lose-write");
    for kind in [Kind::Leader, Kind::Loss] {
        step_to(&mut model, kind);
        assert_eq!(text(&reloaded(&model)), text(&model));
    }
}

#[test]
fn the_short_wait_before_a_result_tells_its_news_in_a_link_and_backwards() {
    let run = "topic orders replicas 3 first-broker 1\nconsumer topics orders\n\
        producer topics orders interval 500ms\n----\nuntil ready\nrun 12s\ncrash broker-1\n";
    let mut model = Model::after(RunMsg::Load(run.into()));
    let seen = step_to_result(&mut model);
    let wait = &seen[seen.len() - 2];
    assert!(wait.starts_with("Reads have resumed"), "{seen:#?}");
    press_key(&mut model, TimeMsg::Back);
    assert_eq!([&text(&model), &text(&linked(&model))], [wait, wait]);
}

#[test]
fn a_challenge_has_the_same_result_after_a_seek() {
    let mut model = Model::after(ChallengeMsg::Open("16-acknowledged-and-lost".into()));
    act(&mut model, "crash broker-2");
    let expected = result(&mut model);
    let event = model.session.event();
    model.send(TimeMsg::ToStart);
    model.experiment = Default::default();
    model.send(TimeMsg::Seek(event));
    assert_eq!(whole_result(&model), expected);
}

#[test]
fn the_result_of_a_large_cluster_is_found_over_several_frames() {
    let run = "brokers 3\ntopic orders partitions 210 replicas 2\n----\nuntil ready\ncrash broker-1\n";
    let mut model = Model::after(RunMsg::Load(run.into()));
    let expected = step_to_result(&mut model).pop().unwrap();
    let mut other = Model::after(RunMsg::Load(model.text()));
    other.work(|| false);
    assert!(other.report().is_none() && other.is_in_motion());
    rest(&mut other);
    assert_eq!(text(&other), expected);
}

#[test]
fn a_site_that_takes_the_leader_and_the_clients_with_it_stops_everything() {
    let mut genesis = Genesis { brokers: 4, ..idle_genesis() };
    genesis.topics[0].replicas = 4;
    let servers = (1..=4).map(NodeId::broker).chain((1..=3).map(NodeId::controller));
    for node in servers.chain([NodeId::producer(1), NodeId::consumer(1)]) {
        genesis.sites.add(if node.number() % 2 == 1 { "east" } else { "west" }, node).unwrap();
    }
    let mut model = Model::after(RunMsg::Begin(Box::new(genesis)));
    act(&mut model, "run 2s");
    choose_fault(&mut model, "crash-site");
    press_key(&mut model, TimeMsg::ToEnd);
    let result = whole_result(&model);
    assert!(
        text(&model).contains("Nothing can be written or read") && !result.contains("carry on"),
        "{result}"
    );
}

#[test]
fn a_long_wait_in_a_scene_without_its_timer_names_the_timeout() {
    let run = "topic orders replicas 3\nconsumer topics orders group shop\n----\nuntil ready\nrun 15s\n";
    let mut model = Model::after(RunMsg::Load(run.into()));
    model.send(PageMsg::Scene("quorum".into()));
    act(&mut model, "crash consumer-1");
    let seen = step_to_result(&mut model);
    let waits = Vec::from_iter(seen.iter().filter(|caption| caption.contains("settling")));
    let is_explained = |caption: &&String| caption.contains("consumer 1") && caption.contains("timeout.ms");
    assert!(!waits.is_empty() && waits.iter().all(is_explained), "{seen:#?}");
}

#[test]
fn writes_that_nobody_has_made_are_not_said_to_resume() {
    let mut model = new_run(Mode::KRaft);
    act(&mut model, "run 2s");
    act(&mut model, "crash broker-1");
    let seen = step_to_result(&mut model).join("\n");
    assert!(seen.contains("would have been blocked") && seen.contains("no longer blocked"), "{seen}");
    assert!(!seen.contains("Writes have resumed"), "{seen}");
}
