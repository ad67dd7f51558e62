//! What lets a reader follow the Cluster scene without its captions.

use crate::checks::{DESKTOP, texts};
use crate::runs::{SMALL, cluster, story, with_partitions};
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::{Form, HEART, Paint, Picture, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

/// Plays a script and returns the last beat of this kind halfway and at its end.
fn frames(history: &mut History, script: &str, kind: Kind) -> Vec<Picture> {
    let beats = story(history, "cluster", script);
    let beat =
        beats.iter().rfind(|beat| beat.kind == kind).unwrap_or_else(|| panic!("no {kind:?} in {beats:?}"));
    let names = history.names();
    let end = history.event();
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &names };
    let frames = Stage::new(words, Subject::Cluster, DESKTOP).sample(history, beat, [0.5, 1.0].into_iter());
    history.seek(end);
    frames
}

fn shows(picture: &Picture, wanted: &str) -> bool {
    texts(picture).iter().any(|(text, _)| text.contains(wanted))
}

#[test]
fn the_legend_explains_a_sign_only_while_the_picture_has_it() {
    let mut history = cluster(Mode::KRaft, 1, &with_partitions(6));
    let cut = frames(&mut history, "isolate broker-1; run 1s", Kind::Cut);
    assert!(shows(&cut[1], "leader cut off") && !shows(&cut[1], "fenced: may not lead"));
    let elected = frames(&mut history, "run 12s", Kind::Leader);
    assert!(shows(&elected[1], "fenced: may not lead") && !shows(&elected[1], "leader cut off"));
}

#[test]
fn a_follower_joins_the_isr_when_the_decision_has_arrived() {
    let mut history = cluster(Mode::KRaft, 1, &with_partitions(2));
    let frames = frames(&mut history, "crash broker-2; run 12s; start broker-2; run 5s", Kind::Isr);
    assert!(shows(&frames[0], "2 of 3 in sync") && shows(&frames[1], "3 of 3 in sync"));
}

#[test]
fn a_message_has_its_label_at_the_replica_that_sends_it() {
    let mut history = cluster(Mode::KRaft, 1, &SMALL.replace("partitions 1", "partitions 4"));
    let last = frames(&mut history, "send producer-1 orders-0 - 1; run 1s", Kind::Replicate).remove(1);
    let (_, label) = texts(&last).into_iter().find(|(text, _)| *text == "Here is offset 0").unwrap();
    let places =
        last.targets.iter().filter(|target| !matches!(target.hit, kraftscope_scenes::Hit::Flight(_)));
    let touched: Vec<_> = places.filter(|target| target.area.overlaps(&label.grow(2.0))).collect();
    assert!(touched.len() == 1 && touched[0].label.starts_with("orders-0 on broker 1"), "{touched:?}");
}

#[test]
fn a_wait_shows_the_heartbeats_of_the_running_brokers() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    let last = frames(&mut history, "crash broker-1; run 12s", Kind::Wait).remove(1);
    let pulses = last.items.iter().filter(|item| item.key.starts_with("pulse")).flat_map(|item| &item.shapes);
    assert_eq!(pulses.filter(|shape| matches!(shape.form, Form::Icon(HEART, ..))).count(), 2);
}

#[test]
fn a_heart_fades_when_its_session_expires_but_not_when_the_controllers_fail() {
    let full_hearts = |partitions, script, kind| {
        let last = frames(&mut cluster(Mode::KRaft, 1, &with_partitions(partitions)), script, kind).remove(1);
        let rings = last
            .items
            .iter()
            .filter(|item| item.key.starts_with("broker ") || item.key.starts_with("session "));
        let shapes = rings.flat_map(|item| &item.shapes).filter(|shape| shape.opacity > 0.0);
        shapes
            .filter(|shape| matches!(shape.form, Form::Icon(HEART, ..)) && shape.fill == Paint::Heart)
            .count()
    };
    for partitions in [1, 2] {
        assert_eq!(full_hearts(partitions, "isolate broker-1; run 12s", Kind::Fence), 2);
        let script = "crash controller-1; crash controller-2; crash controller-3";
        assert_eq!(full_hearts(partitions, script, Kind::Crash), 3);
    }
}

#[test]
fn a_changed_limit_shows_its_old_value() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    for (speed, label) in [("9MB/s", "9MB/s (before: no limit)"), ("1MB/s", "1MB/s (before: 9MB/s)")] {
        let script = format!("limit broker-1 disk-speed {speed}; run 1s");
        let last = frames(&mut history, &script, Kind::Action).remove(1);
        let lines: Vec<&str> = texts(&last).into_iter().map(|(text, _)| text).collect();
        assert!(lines.join(" ").contains(label), "{lines:?}");
    }
}

#[test]
fn a_scene_that_does_not_know_the_old_limit_states_none() {
    let mut history = cluster(Mode::KRaft, 1, &format!("{SMALL}; limit broker-1 disk-speed 9MB/s"));
    let beats = story(&mut history, "quorum", "limit broker-1 disk-speed 1MB/s; run 1s");
    let beat = beats.iter().find(|beat| beat.kind == Kind::Action).unwrap();
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let last = Stage::new(words, Subject::Quorum, DESKTOP).sample(&mut history, beat, [1.0].into_iter());
    assert!(shows(&last[0], "1MB/s") && !shows(&last[0], "before"));
}

#[test]
fn a_label_on_a_tile_names_its_partitions() {
    let mut history = cluster(Mode::KRaft, 1, &with_partitions(20));
    let last = frames(&mut history, "crash broker-1; run 12s", Kind::Fence).remove(1);
    assert!(shows(&last, "orders-1: leaves the ISR (+18)"), "{:?}", texts(&last));
}
