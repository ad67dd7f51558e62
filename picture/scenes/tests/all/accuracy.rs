//! Captions and pictures that are easy to get wrong.

use crate::checks::{DESKTOP, texts};
use crate::runs::{SMALL, cluster, play, story, told};
use kraftscope_core::beats::{Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::geometry::Curve;
use kraftscope_scenes::{Form, Hit, Picture, Stage, Target, Viewer};
use kraftscope_tutorials::Chapter;
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const PARTITION: &str = "partition orders-0";

fn narrate(mode: Mode, genesis: &str, scene: &str, script: &str) -> String {
    let mut history = cluster(mode, 1, genesis);
    let beats = story(&mut history, scene, script);
    told(&history, &beats)
}

fn frame(history: &mut History, scene: &str, beat: &Beat, progress: f64) -> Picture {
    let names = history.names();
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &names };
    let stage = Stage {
        marks: Default::default(),
        words,
        subject: Subject::parse(scene, &names).expect("a scene"),
        room: DESKTOP,
        hidden: &[],
        viewer: Viewer::default(),
    };
    stage.sample(history, beat, [progress].into_iter()).remove(0)
}

fn arrows(picture: &Picture) -> Vec<Curve> {
    let shapes =
        picture.items.iter().filter(|item| item.key.ends_with("trail")).flat_map(|item| &item.shapes);
    shapes.filter_map(|shape| if let Form::Curve(curve) = shape.form { Some(curve) } else { None }).collect()
}

fn shows_text(picture: &Picture, wanted: &str) -> bool {
    texts(picture).iter().any(|(text, _)| text.contains(wanted))
}

#[test]
fn a_zookeeper_session_has_the_length_of_its_setting() {
    for scene in [PARTITION, "quorum", "cluster"] {
        let text = narrate(Mode::ZooKeeper, SMALL, scene, "crash broker-1; until note SessionExpired");
        assert!(text.contains("18 s (zookeeper.session.timeout.ms)"), "{text}");
    }
}

#[test]
fn a_write_outside_the_scene_is_not_reported_as_stalled() {
    let genesis = SMALL.replace("partitions 1", "partitions 2");
    for scene in [PARTITION, "quorum", "log orders-0"] {
        let script = "send producer-1 orders-1 - 1; run 1s; send producer-1 orders a; run 1s; send producer-1 orders b; run 1s";
        let text = narrate(Mode::KRaft, &genesis, scene, script);
        assert!(!text.contains("yet"), "{text}");
    }
}

#[test]
fn a_transactional_write_is_an_append() {
    let genesis = SMALL.replace("interval 0ms", "transactional.id shop commit-every 0");
    let text = narrate(Mode::KRaft, &genesis, "logs", "begin producer-1; send producer-1 orders-0; run 1s");
    assert!(text.contains("appended to orders-0") && !text.contains("yet"), "{text}");
}

#[test]
fn only_scenes_that_show_heartbeats_mention_them() {
    for (scene, mentions) in [(PARTITION, true), ("log orders-0", false), ("logs", false), ("quorum", false)]
    {
        assert_eq!(narrate(Mode::KRaft, SMALL, scene, "run 5s").contains("heartbeats"), mentions, "{scene}");
    }
}

#[test]
fn a_broker_that_restarts_does_not_win_the_race_again() {
    let text = narrate(Mode::ZooKeeper, SMALL, "quorum", "shutdown broker-3; run 3s; start broker-3; run 3s");
    assert!(!text.contains("becomes the controller"), "{text}");
}

#[test]
fn acks_0_has_no_acknowledgement() {
    let text = narrate(
        Mode::KRaft,
        &SMALL.replace("0ms", "0ms acks 0"),
        PARTITION,
        "send producer-1 orders-0; run 1s",
    );
    assert!(text.contains("committed") && !text.contains("acknowledgement"), "{text}");
}

#[test]
fn a_power_loss_shows_the_lost_records() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0 - 2; run 100ms");
    let beats = story(&mut history, PARTITION, "crash broker-2 unflushed");
    assert!(shows_text(&frame(&mut history, PARTITION, &beats[0], 0.4), "not flushed"));
    let last = frame(&mut history, PARTITION, &beats[0], 1.0);
    assert!(shows_text(&last, "lost"));
    assert_eq!(texts(&last).iter().filter(|(text, _)| *text == "jam").count(), 3);
}

#[test]
fn every_replica_is_cleaned_in_a_beat_of_its_own_and_each_removed_record_points_at_a_survivor() {
    let genesis = SMALL.replace("first-broker 1", "first-broker 1 cleanup.policy compact segment.bytes 4");
    let mut history = cluster(Mode::KRaft, 1, &genesis);
    let sends =
        ["a", "a", "a", "b", "c"].map(|key| format!("send producer-1 orders-0 {key}; run 100ms;")).concat();
    let beats = story(&mut history, PARTITION, &format!("{sends} run 40s"));
    let cleanings: Vec<&Beat> = beats.iter().filter(|beat| beat.kind == Kind::Clean).collect();
    assert_eq!(cleanings.len(), 3);
    let last = frame(&mut history, PARTITION, cleanings[0], 1.0);
    let cleaner = cleanings[0].parts[0].node.expect("a broker");
    let is_survivor =
        |target: &&Target| matches!(target.hit, Hit::Record(_, broker, Offset(2)) if broker == cleaner);
    let survivor =
        last.targets.iter().find(is_survivor).expect("the last record with key a is shown").area.grow(1.0);
    assert_eq!(
        arrows(&last).iter().map(|curve| survivor.contains(curve.at(1.0))).collect::<Vec<_>>(),
        [true; 2]
    );
}

#[test]
fn a_tally_counts_a_vote_when_it_arrives() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    let active = history
        .sim()
        .view(0)
        .controllers
        .iter()
        .find(|controller| controller.active)
        .expect("a controller")
        .id;
    let beats = story(&mut history, "quorum", &format!("crash {active}; until note BecameQuorumLeader"));
    let [.., ballot, elected] = beats.as_slice() else { panic!("no election") };
    let counted = [(ballot, 0.5), (ballot, 1.0), (elected, 0.0), (elected, 1.0)].map(|(beat, progress)| {
        let picture = frame(&mut history, "quorum", beat, progress);
        let tally = picture
            .items
            .iter()
            .find(|item| item.owner == elected.parts[0].node && item.key.starts_with("tally"));
        tally.expect("a tally").texts().filter(|(text, _)| text.ends_with('✓')).count()
    });
    assert_eq!(counted, [1, 2, 2, 2]);
}

#[test]
fn a_broker_that_has_shut_down_is_fenced_once() {
    let genesis = format!("release 3.9; controllers 3; {SMALL}");
    let text = narrate(Mode::KRaft, &genesis, PARTITION, "shutdown broker-3; run 30s");
    assert_eq!(text.matches("fences").count(), 1, "{text}");
}

#[test]
fn a_new_zookeeper_leader_starts_no_race() {
    let script = "crash zookeeper-1; crash zookeeper-2; run 3s; start zookeeper-1; run 5s";
    let text = narrate(Mode::ZooKeeper, SMALL, "quorum", script);
    assert!(text.contains("has a majority") && !text.contains("race"), "{text}");
}

#[test]
fn a_violation_is_explained_by_its_cause() {
    let safe =
        SMALL.replace("first-broker", "min.insync.replicas 2 first-broker").replace("0ms", "0ms acks all");
    let genesis = format!("release 0.10.2; controllers 3; set unclean.leader.election.enable false; {safe}");
    let mut history = cluster(Mode::KRaft, 1, &genesis);
    play(
        &mut history,
        "send producer-1 orders-0; run 6s; send producer-1 orders-0; until note ProduceAcknowledged",
    );
    let beats = story(&mut history, PARTITION, "crash broker-1; run 12s");
    let text = told(&history, &beats);
    assert!(
        text.contains("to its own high watermark") && text.contains("As a result, committed data is deleted"),
        "{text}"
    );
    assert!(shows_text(&frame(&mut history, PARTITION, &beats[0], 1.0), "own high watermark 1"));
}

#[test]
fn only_a_repeated_write_is_a_retry() {
    let script = "cut broker-1 broker-2; cut broker-1 broker-3; send producer-1 orders-0; run 100ms; \
        crash broker-1; until acked > 0";
    let text = narrate(Mode::KRaft, SMALL, PARTITION, script);
    let writes: Vec<bool> =
        text.lines().filter(|line| line.contains("appends")).map(|line| line.contains("retries")).collect();
    assert_eq!(writes, [false, true], "{text}");
}

#[test]
fn the_crown_moves_to_the_new_leaders_final_position() {
    for mode in [Mode::KRaft, Mode::ZooKeeper] {
        let mut history = cluster(mode, 1, SMALL);
        let beats = story(&mut history, PARTITION, "crash broker-1; until note BecameLeader");
        let last = frame(&mut history, PARTITION, beats.last().expect("a beat"), 1.0);
        let leader =
            last.targets.iter().find(|target| target.hit == Hit::Node(NodeId::broker(2))).expect("a lane");
        assert!(leader.area.grow(1.0).contains(arrows(&last)[0].at(1.0)), "{mode:?}");
    }
}

#[test]
fn a_timer_is_drawn_only_in_beats_that_wait_for_it() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    for beat in story(&mut history, PARTITION, "crash broker-3; send producer-1 orders-0; until acked > 0") {
        let last = frame(&mut history, PARTITION, &beat, 1.0);
        assert_eq!(shows_text(&last, "limit"), beat.kind == Kind::Wait, "{:?}", beat.kind);
    }
}

#[test]
fn the_lag_curve_rises_while_a_consumer_is_paused_and_ends_at_the_lag_that_kafka_reports() {
    let genesis = "topic orders partitions 2 replicas 3; producer topics orders interval 500ms; \
        consumer topics orders group billing";
    let mut history = cluster(Mode::KRaft, 1, genesis);
    let Ok(Subject::Group(group)) = Subject::parse("group billing", &history.names()) else {
        panic!("no group")
    };
    play(&mut history, "run 12s; pause consumer-1; run 20s");
    let last = |history: &History| {
        kraftscope_scenes::lag_history(history, group).last().map_or(0, |sample| sample.1)
    };
    let lag = last(&history);
    assert!(lag >= 38, "{lag}");
    play(&mut history, &format!("expect lag billing = {lag}; resume consumer-1; run 12s"));
    let lag = last(&history);
    assert!(lag <= 12, "{lag}");
    play(&mut history, &format!("expect lag billing = {lag}"));
}

#[test]
fn a_lost_record_is_named() {
    let lesson = Chapter::named("05-acknowledged-and-lost").unwrap().lesson(Lang::English).unwrap();
    let mut said = String::new();
    for card in 1..4 {
        let mut run = lesson.card_run(card).unwrap();
        for beat in run.beats.iter().filter(|beat| beat.kind == Kind::Violation) {
            let picture = frame(&mut run.history, PARTITION, beat, 1.0);
            said.extend(texts(&picture).into_iter().map(|(text, _)| format!("{text}\n")));
        }
    }
    assert!(
        said.contains("acknowledged records from “rice” on are lost") && !said.contains("violated"),
        "{said}"
    );
}
