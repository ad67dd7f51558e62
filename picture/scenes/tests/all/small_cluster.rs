//! A small cluster fills the Cluster scene, and looks as it does in the Partition scene.

use crate::checks::texts;
use crate::runs::{SMALL, cluster, play, story};
use kraftscope_core::beats::{Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::geometry::Curve;
use kraftscope_scenes::{Form, Hit, Item, Picture, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const LAPTOP: (f64, f64) = (1366.0, 558.0);
const PHONE: (f64, f64) = (390.0, 456.0);

fn still(history: &History, subject: Subject, size: (f64, f64)) -> Picture {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    Stage::new(words, subject, size).still(&Snapshot::of(history.sim(), subject), history.now())
}

fn frame(history: &mut History, beat: &Beat, size: (f64, f64), progress: f64) -> Picture {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    Stage::new(words, beat.subject, size).sample(history, beat, std::iter::once(progress)).remove(0)
}

/// The texts of the visible items whose keys have this prefix.
fn texts_of<'p>(picture: &'p Picture, prefix: &str) -> Vec<&'p str> {
    let items = picture.painted().into_iter().filter(|item| item.key.starts_with(prefix));
    items.flat_map(Item::texts).map(|(text, _)| text).collect()
}

/// The keys of the items that have this prefix, without it.
fn keys<'p>(picture: &'p Picture, prefix: &str) -> Vec<&'p str> {
    picture.items.iter().filter_map(|item| item.key.strip_prefix(prefix)).collect()
}

#[test]
fn the_crown_is_on_the_broker_with_one_partition_and_on_the_replica_with_more() {
    for (partitions, crowns) in [(1, &["broker-1"][..]), (2, &["broker-1/0-0", "broker-2/0-1"])] {
        let genesis = SMALL.replace("partitions 1", &format!("partitions {partitions}"));
        let picture = still(&cluster(Mode::KRaft, 1, &genesis), Subject::Cluster, LAPTOP);
        assert_eq!(keys(&picture, "crown "), crowns);
    }
}

#[test]
fn the_wires_of_records_move_to_a_new_leader() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0 - 1; run 1s");
    assert_eq!(
        keys(&still(&history, Subject::Cluster, LAPTOP), "flow "),
        [
            "broker-1/0-0 broker-2/0-0",
            "broker-1/0-0 broker-3/0-0",
            "producer-1 broker-1/0-0",
            "broker-1/0-0 consumer-1"
        ]
    );
    play(&mut history, "crash broker-1; send producer-1 orders-0 - 1; run 20s");
    assert_eq!(
        keys(&still(&history, Subject::Cluster, LAPTOP), "flow "),
        ["broker-2/0-0 broker-3/0-0", "producer-1 broker-2/0-0", "broker-2/0-0 consumer-1"]
    );
}

#[test]
fn a_heartbeat_wire_is_a_curve_from_a_ring_to_the_active_controller() {
    let history = cluster(Mode::KRaft, 1, SMALL);
    let active = history.sim().view(0).controllers.iter().find(|server| server.active).unwrap().id;
    for size in [LAPTOP, (924.0, 424.0), PHONE] {
        let picture = still(&history, Subject::Cluster, size);
        let wires = Vec::from_iter(picture.items.iter().filter(|item| item.key.starts_with("lane ")));
        assert_eq!(wires.len(), 3);
        for wire in wires {
            let Form::Curve(Curve::Smooth([start, .., end])) = wire.shapes[0].form else {
                panic!("{wire:?}")
            };
            let hits = |at| picture.targets.iter().filter(move |target| target.area.grow(2.0).contains(at));
            assert!(hits(start).any(|it| matches!(it.hit, Hit::Timer(node, _) if Some(node) == wire.owner)));
            assert!(hits(end).any(|it| it.hit == Hit::Node(active)), "{size:?}");
        }
    }
}

#[test]
fn it_fills_the_stage_with_named_records_and_has_no_legend() {
    for mode in Mode::ALL {
        let mut history = cluster(mode, 1, SMALL);
        play(&mut history, "send producer-1 orders-0 - 2; run 1s");
        for size in [LAPTOP, (1020.0, 719.0), (924.0, 424.0), (1920.0, 850.0)] {
            let picture = still(&history, Subject::Cluster, size);
            let areas = || picture.targets.iter().map(|target| target.area);
            let width = areas().map(|area| area.right()).fold(0.0, f64::max)
                - areas().map(|area| area.x).fold(f64::MAX, f64::min);
            let height = areas().map(|area| area.bottom()).fold(0.0, f64::max)
                - areas().map(|area| area.y).fold(f64::MAX, f64::min);
            assert!(width > 0.95 * picture.width && height > 0.7 * picture.height, "{mode:?} at {size:?}");
            assert!(texts_of(&picture, "record").contains(&"jam"), "{mode:?} at {size:?}");
            assert!(texts_of(&picture, "legend").is_empty(), "{mode:?} at {size:?}");
        }
    }
}

#[test]
fn each_replica_says_what_its_signs_mean() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0 - 1; run 1s; isolate broker-1; run 12s");
    let picture = still(&history, Subject::Cluster, LAPTOP);
    let facts = texts_of(&picture, "fact replica");
    for text in ["stale leader", "not in the ISR", "leader, epoch 1", "high watermark 1", "follower, in sync"]
    {
        assert!(facts.contains(&text), "no '{text}' in {facts:?}");
    }
}

#[test]
fn a_record_travels_with_its_name_and_has_its_words_beside_the_wire() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    let beats = story(&mut history, "cluster", "send producer-1 orders-0 - 1; run 1s");
    for (kind, words) in
        [(Kind::Append, "write"), (Kind::Replicate, "Here is offset 0"), (Kind::Read, "read")]
    {
        let beat = beats.iter().find(|beat| beat.kind == kind).unwrap();
        let picture = frame(&mut history, beat, LAPTOP, 0.55);
        assert!(texts_of(&picture, "parcel").contains(&"tea"), "{kind:?}");
        assert!(texts_of(&picture, "wire").contains(&words), "{kind:?}: {:?}", texts(&picture));
    }
}

#[test]
fn an_acknowledged_record_stays_in_view_behind_newer_ones() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    let script = "link-delay broker-2 broker-1 1s; send producer-1 orders-0 - 1; run 500ms; \
        send producer-1 orders-0 - 9; run 5s";
    let beats = story(&mut history, "cluster", script);
    let beat = beats.iter().find(|beat| beat.kind == Kind::Acknowledge).unwrap();
    let record = Hit::Record(TopicPartition::default(), NodeId::broker(1), Offset(0));
    for size in [LAPTOP, PHONE] {
        let picture = frame(&mut history, beat, size, 1.0);
        assert!(picture.targets.iter().any(|target| target.hit == record), "{size:?}");
        assert!(picture.items.iter().any(|item| item.key.starts_with("later")), "{size:?}");
    }
}

#[test]
fn a_larger_screen_shows_more_records() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0 - 20; run 1s");
    for subject in [Subject::Cluster, Subject::Partition(TopicPartition::default())] {
        let sizes = [LAPTOP, (1440.0, 690.0), (1920.0, 850.0), (2560.0, 1200.0)];
        let counts = sizes.map(|size| texts_of(&still(&history, subject, size), "record").len());
        assert!(counts.is_sorted() && counts[0] < counts[2], "{subject:?}: {counts:?}");
    }
}

#[test]
fn a_backlog_lands_beside_the_records_that_it_will_push_out_of_view() {
    for size in [LAPTOP, PHONE] {
        let mut history = cluster(Mode::KRaft, 1, SMALL);
        play(&mut history, "send producer-1 orders-0 - 9; run 1s");
        let beats = story(&mut history, "cluster", "send producer-1 orders-0 - 16; run 1s");
        let beat = beats.iter().find(|beat| beat.kind == Kind::Append).unwrap();
        for progress in [0.0, 0.2, 0.4, 0.6, 1.0] {
            let picture = frame(&mut history, beat, size, progress);
            assert!(!texts_of(&picture, "record").is_empty(), "{size:?} at {progress}");
        }
        let last = frame(&mut history, beat, size, 1.0);
        let parcel = last.items.iter().find(|item| item.key.starts_with("parcel")).unwrap();
        let target = last
            .targets
            .iter()
            .rfind(|target| matches!(target.hit, Hit::Record(..)) && target.area.contains(parcel.shift));
        let newest = Hit::Record(TopicPartition::default(), NodeId::broker(1), Offset(24));
        assert_eq!(target.map(|target| target.hit), Some(newest), "{size:?}");
    }
}
