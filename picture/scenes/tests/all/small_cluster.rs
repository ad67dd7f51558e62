//! The Cluster scene has a row for each broker, beside the ring of the controllers.

use crate::checks::texts;
use crate::runs::{SMALL, cluster, play, story, with_partitions};
use kraftscope_core::beats::{Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::geometry::Point;
use kraftscope_scenes::{Form, Hit, Item, Picture, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const LAPTOP: (f64, f64) = (1366.0, 558.0);
const PRESENT: (f64, f64) = (924.0, 424.0);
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
fn one_partition_looks_as_it_does_in_its_own_scene() {
    for mode in Mode::ALL {
        let mut history = cluster(mode, 1, SMALL);
        play(&mut history, "send producer-1 orders-0 - 2; run 1s; crash broker-1; run 20s");
        let [whole, close_up] = [Subject::Cluster, Subject::Partition(TopicPartition::default())]
            .map(|it| still(&history, it, LAPTOP));
        for prefix in ["lane ", "record ", "crown ", "link broker-3 broker-2", "hw"] {
            assert!(!keys(&whole, prefix).is_empty() || mode == Mode::KafkaRaft, "{mode:?} {prefix}");
            assert_eq!(keys(&whole, prefix), keys(&close_up, prefix), "{mode:?}");
        }
    }
}

/// The squares of the figures of this kind, in the order of their numbers.
fn figures(picture: &Picture, kind: &str) -> Vec<Point> {
    let mut items =
        Vec::from_iter(picture.items.iter().filter(|item| item.key.starts_with(&format!("figure {kind}"))));
    items.sort_by_key(|item| item.owner);
    let centre = |item: &Item| match item.shapes[0].form {
        Form::Box(area, _) => area.middle(),
        Form::Icon(_, at, ..) => at,
        _ => panic!("{item:?}"),
    };
    items.into_iter().filter(|item| !item.key.contains('/')).map(centre).collect()
}

#[test]
fn no_row_passes_another_while_the_isr_changes_and_the_ring_grows() {
    for (partitions, size) in [(1, LAPTOP), (3, LAPTOP), (1, PHONE), (3, PHONE), (1, PRESENT), (6, PRESENT)] {
        let mut history = cluster(Mode::KRaft, 1, &with_partitions(partitions));
        let script = "crash broker-2; run 12s; start broker-2; run 4s; crash broker-1; run 12s; crash controller; run 6s";
        let mut spans = Vec::new();
        for beat in story(&mut history, "cluster", script) {
            for progress in [0.0, 0.3, 0.5, 0.7, 1.0] {
                let picture = frame(&mut history, &beat, size, progress);
                let rows = figures(&picture, "broker");
                let is_column =
                    rows.windows(2).all(|pair| pair[0].y + 30.0 < pair[1].y && pair[0].x == pair[1].x);
                assert!(rows.len() == 3 && is_column, "{:?} at {size:?}: {rows:?}", beat.kind);
                let ring = figures(&picture, "controller");
                assert!(ring[0].y < ring[1].y && ring[1].x < ring[0].x && ring[0].x < ring[2].x, "{ring:?}");
                assert!(ring.iter().all(|at| if size == PHONE {
                    at.y < rows[0].y
                } else {
                    at.x < rows[0].x
                }));
                spans.push((beat.kind, ring[2].x - ring[1].x));
            }
        }
        let span = |kind| spans.iter().rfind(|span| span.0 == kind).expect("such a beat").1;
        assert!(span(Kind::Elected) > 1.5 * span(Kind::Fence), "{partitions} at {size:?}");
        assert_eq!(span(Kind::Activate), span(Kind::Fence), "{partitions} at {size:?}");
    }
}

#[test]
fn six_brokers_and_eight_partitions_have_named_columns_on_a_projector() {
    for mode in Mode::ALL {
        let history = cluster(mode, 1, &with_partitions(8).replace("brokers 3", "brokers 6"));
        for size in [(1280.0, 510.0), PRESENT] {
            let picture = still(&history, Subject::Cluster, size);
            assert!(picture.scale >= 1.0 && picture.height <= size.1, "{mode:?} at {size:?}");
            assert_eq!(
                texts_of(&picture, "row "),
                Vec::from_iter((0..8).map(|index| format!("orders-{index}")))
            );
            assert_eq!((keys(&picture, "replica ").len(), keys(&picture, "squares").len()), (24, 0));
        }
    }
}

#[test]
fn a_heartbeat_wire_runs_from_a_session_to_the_ring_and_its_spoke_to_the_active_controller() {
    for (partitions, prefix) in [(1, "link broker"), (2, "lane ")] {
        let history = cluster(Mode::KRaft, 1, &with_partitions(partitions));
        let active = history.sim().view(0).controllers.iter().find(|server| server.active).unwrap().id;
        for size in [LAPTOP, PRESENT] {
            let picture = still(&history, Subject::Cluster, size);
            let path = |item: &Item| match item.shapes[0].form {
                Form::Curve(path) => path,
                _ => panic!("{item:?}"),
            };
            let hits = |at| picture.targets.iter().filter(move |target| target.area.grow(2.0).contains(at));
            let spoke = path(picture.items.iter().find(|item| item.key.starts_with("spoke")).unwrap());
            assert!(hits(spoke.end()).any(|it| it.hit == Hit::Node(active)), "{size:?}");
            let wires = picture.items.iter().filter(|item| item.key.starts_with(prefix)).map(path);
            let wires = Vec::from_iter(wires.filter(|wire| wire.end() == spoke.at(0.0)));
            assert_eq!(wires.len(), 3);
            for wire in wires {
                assert!(hits(wire.at(0.0)).any(|it| matches!(it.hit, Hit::Timer(..))), "{size:?}");
            }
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
            let words = texts_of(&picture, "legend");
            assert!(words.iter().all(|text| text.ends_with("committed")), "{mode:?} at {size:?}");
        }
    }
}

#[test]
fn each_replica_says_what_its_signs_mean() {
    let mut history = cluster(Mode::KRaft, 1, &with_partitions(2));
    play(&mut history, "send producer-1 orders-0 - 1; run 1s; isolate broker-1; run 12s");
    let picture = still(&history, Subject::Cluster, LAPTOP);
    let facts = texts_of(&picture, "fact broker");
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
    let mut history = cluster(Mode::KRaft, 1, &with_partitions(2));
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
        let mut history = cluster(Mode::KRaft, 1, &with_partitions(2));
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
