//! What a beat points at, what it dims or folds, and how it counts empty records.

use super::{CLUSTER, FAILOVER, assert_shows, last_frame, shown, wording};
use crate::checks::{DESKTOP, STAGE_SIZES};
use crate::runs::{cluster, play, story};
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::view::records::MetadataLog;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Form, Paint, Picture, Snapshot, Stage, Target, Viewer};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

fn row<'p>(picture: &'p Picture, name: &str) -> &'p Target {
    picture.targets.iter().find(|target| target.label.contains(name)).expect(name)
}

/// The areas of the store's texts that are not dimmed.
fn emphasised(picture: &Picture) -> Vec<Rect> {
    let rows = picture.items.iter().filter(|item| item.key.starts_with("record") && item.owner.is_none());
    let shapes = rows.flat_map(|item| &item.shapes).filter(|shape| shape.fill == Paint::Ink);
    shapes.filter_map(|shape| shape.text_area()).collect()
}

#[test]
fn a_wire_ends_at_the_only_row_that_is_not_dimmed() {
    for (mode, script, kind, name) in [
        (Mode::ZooKeeper, FAILOVER, Kind::Watch, "/brokers/ids"),
        (Mode::ZooKeeper, FAILOVER, Kind::ZnodeWrite, "/0/state"),
        (Mode::ZooKeeper, "crash controller; run 22s", Kind::ZnodeRefusal, "/controller,"),
        (
            Mode::KRaft,
            "config orders retention.ms 60000; run 2s",
            Kind::Apply,
            "retention.ms=60000, committed",
        ),
    ] {
        let mut history = cluster(mode, 10, CLUSTER);
        let beats = story(&mut history, "metadata", script);
        for size in STAGE_SIZES {
            let picture = last_frame(&mut history, &beats, kind, size, Viewer::default());
            let area = row(&picture, name).area;
            let is_challenge = |y: f64| (y - area.middle().y).abs() < 1.0;
            let trail = picture.items.iter().find(|item| item.key.ends_with("trail")).unwrap();
            let Form::Curve(wire) = trail.shapes[0].form else { panic!("no wire") };
            assert!(is_challenge(wire.at(0.0).y) || is_challenge(wire.end().y), "{kind:?} at {size:?}");
            let texts = emphasised(&picture);
            assert!(
                !texts.is_empty() && texts.iter().all(|text| is_challenge(text.middle().y)),
                "{kind:?} at {size:?}"
            );
        }
    }
}

#[test]
fn class_names_and_start_up_records_appear_on_request() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let beats = story(&mut history, "metadata", FAILOVER);
    let mut draw = |viewer| last_frame(&mut history, &beats, Kind::Apply, (1020.0, 719.0), viewer);
    let plain = draw(Viewer::default());
    assert!(!wording(&plain).contains("Record") && !wording(&plain).contains("registered"));
    let select = |name| Viewer { selected: Some(row(&plain, name).hit), ..Viewer::default() };
    assert_shows(&wording(&draw(select("Topic orders"))), &["TopicRecord"]);
    assert_shows(&wording(&draw(select("start-up records"))), &["registered", "unfenced"]);
    assert_shows(&wording(&draw(Viewer { details: true, ..Viewer::default() })), &["RegisterBrokerRecord"]);
}

#[test]
fn a_response_starts_at_the_offset_that_was_asked_for() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    play(&mut history, "isolate broker-1; run 1s; create-topic bills on 2,3; run 2s");
    let end = MetadataLog::of(history.sim(), NodeId::broker(1)).unwrap().disk.log.end();
    let beats = story(&mut history, "metadata", "rejoin broker-1; run 5s");
    assert_shows(&shown(&mut history, &beats, Kind::Heal), &[&format!("has not fetched {end}–")]);
    assert_shows(
        &shown(&mut history, &beats, Kind::Apply),
        &[&format!("Fetch from {end}"), &format!("offsets from {end}")],
    );
}

#[test]
fn a_partition_stays_on_the_cards_after_a_snapshot() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    play(&mut history, "create-topic bills on 2,3; run 1s; snapshot controller; run 1s");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::Metadata, DESKTOP);
    let picture = stage.still(&Snapshot::of(history.sim(), stage.subject), history.now());
    assert_shows(&wording(&picture), &["Snapshot", "bills-0 leader 2", "orders-0 leader 2"]);
}

#[test]
fn a_snapshot_marks_rows_only_if_it_replaces_them() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let active = history.sim().world().active_controller().unwrap();
    let standby = NodeId::controller(active.number() % 3 + 1);
    for node in [standby, active] {
        let beats = story(&mut history, "metadata", &format!("snapshot {node}; run 1s"));
        let picture = last_frame(&mut history, &beats, beats[0].kind, DESKTOP, Viewer::default());
        assert_eq!(picture.items.iter().any(|item| item.key.starts_with("focus")), node == active);
    }
}

#[test]
fn a_brokers_wire_ends_where_its_log_does() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    play(&mut history, "run 1s; isolate broker-1; run 1s; create-topic bills on 2,3; run 2s");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::Metadata, DESKTOP);
    let picture = stage.still(&Snapshot::of(history.sim(), stage.subject), history.now());
    let end = |prefix: &str| {
        let wire = picture.items.iter().find(|item| item.key.starts_with(prefix)).expect(prefix);
        let Form::Curve(path) = wire.shapes[0].form else { panic!("no wire") };
        if path.end().x < path.at(0.0).x { path.end().y } else { path.at(0.0).y }
    };
    let missed = row(&picture, "Topic bills").area;
    assert!((row(&picture, "orders-0: ").area.bottom()..missed.y).contains(&end("cut ")));
    assert!(end("link broker-2") > missed.bottom());
}

#[test]
fn only_the_active_controller_wears_a_crown() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let beats = story(&mut history, "metadata", FAILOVER);
    let picture = last_frame(&mut history, &beats, Kind::Apply, DESKTOP, Viewer::default());
    let crowns = picture.items.iter().filter(|item| item.key.starts_with("crown "));
    assert!(crowns.map(|item| item.owner).eq([history.sim().world().active_controller()]));
}
