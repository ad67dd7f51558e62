//! The two stories that everybody watches are short.

use crate::runs::{SMALL, cluster, play, story, told};
use kraftscope_core::beats::{self, Kind, Subject};
use kraftscope_core::mode::Mode;
use std::collections::BTreeMap;

fn failovers(mode: Mode) {
    let mut counts = BTreeMap::new();
    let mut long = String::new();
    for seed in test_support::sample(1..=100, 10) {
        let mut history = cluster(mode, seed, &SMALL.replace("0ms", "500ms"));
        let view = history.sim().view(0);
        let broker =
            view.brokers.iter().find(|broker| broker.controller_epoch.is_some()).map(|broker| broker.id);
        let active = view
            .controllers
            .iter()
            .find(|controller| controller.active)
            .map(|controller| controller.id)
            .or(broker)
            .expect("a controller");
        let note = if mode == Mode::ZooKeeper { "ControllerContextLoaded" } else { "ControllerActivated" };
        let stretch = play(&mut history, &format!("crash {active}; until note {note}"));
        for subject in [Subject::Quorum, Subject::Cluster] {
            let beats = beats::between(&history, subject, stretch, false);
            assert_eq!((beats[0].kind, beats[beats.len() - 1].kind), (Kind::Crash, Kind::Activate));
            *counts.entry((subject.show(&history.names()), beats.len())).or_insert(0) += 1;
            if beats.len() > 14 {
                long += &format!("seed {seed}, {subject:?}:\n{}", told(&history, &beats));
            }
        }
    }
    println!("{}: seeds by scene and number of beats: {counts:?}", mode.name());
    assert!(long.is_empty(), "{long}");
}

#[test]
fn a_kraft_controller_failover_is_at_most_14_beats() {
    failovers(Mode::KRaft);
}

#[test]
fn a_zookeeper_controller_failover_is_at_most_14_beats() {
    failovers(Mode::ZooKeeper);
}

#[test]
fn a_record_reaches_the_consumer_in_at_most_10_beats() {
    let mut counts = BTreeMap::new();
    for (mode, seed) in Mode::ALL.iter().flat_map(|mode| (1..=10).map(move |seed| (*mode, seed))) {
        let mut history = cluster(mode, seed, SMALL);
        for (sent, scene) in ["partition orders-0", "cluster"].into_iter().enumerate() {
            let script = format!("send producer-1 orders-0 - 1; until consumed > {sent} and acked > {sent}");
            let beats = story(&mut history, scene, &script);
            let has = |kind| beats.iter().any(|beat| beat.kind == kind);
            let is_whole =
                [Kind::Append, Kind::Replicate, Kind::Commit, Kind::Acknowledge, Kind::Read].map(has);
            assert!(
                beats.len() <= 10 && is_whole == [true; 5],
                "{mode:?} {seed}:\n{}",
                told(&history, &beats)
            );
            *counts.entry((mode.name(), beats.len())).or_insert(0) += 1;
            play(&mut history, "run 1s");
        }
    }
    println!("runs by mode and number of beats: {counts:?}");
}
