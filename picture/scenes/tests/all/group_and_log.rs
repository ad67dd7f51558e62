//! What travels in the Group and Log scenes, and between which things.

use crate::checks::{STAGE_SIZES, texts};
use crate::runs::{SMALL, cluster, play, story};
use kraftscope_core::beats::{Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_scenes::geometry::{Curve, Rect};
use kraftscope_scenes::{Form, Item, Paint, Picture, Snapshot, Stage};
use kraftscope_tutorials::{CardRun, Chapter};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const GROUP: &str = "group billing";

fn group() -> History {
    let mut history = cluster(Mode::KRaft, 1, &format!("{SMALL} {GROUP}"));
    play(&mut history, "run 10s");
    history
}

/// The frame of a beat at this progress, on each stage.
fn frames(history: &mut History, beat: &Beat, progress: f64) -> [Picture; 3] {
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    STAGE_SIZES.map(|size| {
        Stage::new(words, beat.subject, size).sample(history, beat, [progress].into_iter()).remove(0)
    })
}

/// The area, with its edge, of the target whose description starts like this.
fn target(picture: &Picture, name: &str) -> Rect {
    picture.targets.iter().find(|target| target.label.starts_with(name)).expect(name).area.grow(1.0)
}

fn has_arrow(picture: &Picture, from: Rect, to: Rect) -> bool {
    let connects = |path: Curve| from.contains(path.at(0.0)) && to.contains(path.end());
    let mut trails = picture.items.iter().filter(|item| item.key.ends_with("trail"));
    trails.any(|trail| matches!(trail.shapes[0].form, Form::Curve(path) if connects(path)))
}

fn is_parcel_at(picture: &Picture, name: &str) -> bool {
    let parcel = picture.items.iter().find(|item| item.key.starts_with("parcel")).expect("a parcel");
    crate::checks::touches(parcel, target(picture, name))
}

/// The item whose key starts like this.
fn item<'p>(picture: &'p Picture, key: &str) -> &'p Item {
    picture.items.iter().find(|item| item.key.starts_with(key)).expect(key)
}

/// The area of that item's first shape.
fn area(picture: &Picture, key: &str) -> Rect {
    let Form::Box(area, _) = item(picture, key).shapes[0].form else { panic!("{key} has no box") };
    area
}

/// Whether a wire runs between the edges of these areas, with an arrowhead at the second.
fn is_directed(wire: &Item, from: Rect, to: Rect) -> bool {
    let Form::Curve(path @ Curve::Smooth(_)) = wire.shapes[0].form else { return false };
    from.grow(2.0).contains(path.at(0.0)) && to.grow(2.0).contains(path.end()) && wire.shapes[1].opacity > 0.0
}

/// The picture of the present moment, on each stage.
fn stills(history: &History, scene: &str) -> [Picture; 3] {
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let subject = Subject::parse(scene, words.topics).expect("a scene");
    let snapshot = Snapshot::of(history.sim(), subject);
    STAGE_SIZES.map(|size| Stage::new(words, subject, size).still(&snapshot, history.now()))
}

#[test]
fn an_assignment_points_from_the_shelf_to_the_disc_only_while_its_owner_reads() {
    let mut history = group();
    for (script, is_read) in [("run 1s", true), ("crash consumer-1; run 1s", false)] {
        play(&mut history, script);
        for picture in stills(&history, GROUP) {
            let [shelf, disc] = ["row", "figure consumer-1"].map(|key| area(&picture, key));
            assert_eq!(is_directed(item(&picture, "assignment"), shelf, disc), is_read);
        }
    }
}

#[test]
fn only_a_member_is_inside_the_area_of_its_group() {
    let mut history = group();
    for (script, is_member) in [("run 1s", true), ("shutdown consumer-1; run 2s", false)] {
        play(&mut history, script);
        for picture in stills(&history, GROUP) {
            let [group, disc] = ["group", "figure consumer-1"].map(|key| area(&picture, key));
            assert_eq!([group.encloses(&disc), group.overlaps(&disc)], [is_member; 2]);
        }
    }
}

#[test]
fn the_bookmark_hangs_from_the_shelf_after_the_last_record_that_was_read() {
    let mut history = group();
    play(&mut history, "send producer-1 orders-0 - value tea; run 6s");
    for picture in stills(&history, GROUP) {
        let Form::Icon(_, at, ..) = item(&picture, "committed").shapes[1].form else { panic!("no bookmark") };
        assert!(at.y > area(&picture, "row").bottom());
        assert!((area(&picture, "record 0-0 0").right()..area(&picture, "record 0-0 1").x).contains(&at.x));
    }
}

#[test]
fn the_clients_of_a_wide_log_are_wired_to_their_next_offsets() {
    let mut history = group();
    play(&mut history, "send producer-1 orders-0 - value tea; run 1s");
    for picture in &stills(&history, "log orders-0")[..2] {
        let [shelf, next, producer, consumer] =
            ["log", "end 1", "figure producer-1", "figure consumer-1"].map(|key| area(picture, key));
        let column = Rect { x: next.x, w: next.w, ..shelf };
        assert!(is_directed(item(picture, "link producer-1"), producer, column));
        assert!(is_directed(item(picture, "link consumer-1"), column, consumer));
    }
}

#[test]
fn a_partition_travels_from_and_to_its_member() {
    let mut history = group();
    let beats = story(&mut history, GROUP, "shutdown consumer-1; run 2s; start consumer-1; run 10s");
    for kind in [Kind::Revoke, Kind::Assign] {
        let beat = beats.iter().find(|beat| beat.parts.iter().any(|part| part.kind == Some(kind))).unwrap();
        for frame in frames(&mut history, beat, 0.081) {
            assert_eq!(is_parcel_at(&frame, "Consumer 1"), kind == Kind::Revoke);
        }
        for frame in frames(&mut history, beat, 0.7) {
            assert_eq!(is_parcel_at(&frame, "Consumer 1"), kind == Kind::Assign);
        }
    }
}

#[test]
fn a_record_keeps_its_name_on_its_way_and_in_the_log() {
    for (scene, stages) in [(GROUP, 2), ("log orders-0", 3)] {
        let mut history = group();
        let beats = story(&mut history, scene, "send producer-1 orders-0 - value tea; run 1s");
        let beat = beats.iter().find(|beat| beat.kind == Kind::Append).unwrap();
        for (progress, key) in [(0.4, "parcel"), (1.0, "record")] {
            for frame in &frames(&mut history, beat, progress)[..stages] {
                let mut texts =
                    frame.items.iter().filter(|item| item.key.starts_with(key)).flat_map(Item::texts);
                assert!(texts.any(|(text, _)| text == "tea"), "{key} in {scene}");
            }
        }
    }
}

#[test]
fn a_groups_record_is_hatched_until_it_is_committed() {
    let genesis = "brokers 3; topic orders partitions 1 replicas 3 first-broker 1; \
                   producer topics orders interval 0ms; consumer topics orders group billing";
    let mut history = cluster(Mode::KRaft, 1, genesis);
    let script =
        "run 5s; cut broker-1 broker-2; send producer-1 orders-0 - value tea; run 1s; heal all; run 40s";
    let beats = story(&mut history, GROUP, script);
    for (kind, opacity) in [(Kind::Append, 1.0), (Kind::Read, 0.0)] {
        let beat = beats.iter().find(|beat| beat.kind == kind).unwrap();
        let frame = frames(&mut history, beat, 1.0).into_iter().next().unwrap();
        let record = frame.items.iter().find(|item| item.texts().any(|(text, _)| text == "tea")).unwrap();
        assert!(
            record.shapes.iter().any(|shape| shape.fill == Paint::Hatch && shape.opacity == opacity),
            "{kind:?}"
        );
    }
}

#[test]
fn a_wide_log_has_a_writes_words_beside_its_wire() {
    let mut history = group();
    let beats = story(&mut history, "log orders-0", "send producer-1 orders-0 - 1; run 1s");
    let beat = beats.iter().find(|beat| beat.kind == Kind::Append).unwrap();
    for frame in &frames(&mut history, beat, 1.0)[..2] {
        assert!(frame.items.iter().any(|item| item.key == "wire 0 label"));
    }
}

#[test]
fn an_offset_commit_goes_to_the_coordinator() {
    let mut history = group();
    let beats = story(&mut history, GROUP, "send producer-1 orders-0 - 1; run 6s");
    let beat = beats.iter().find(|beat| beat.kind == Kind::OffsetCommit).unwrap();
    for frame in frames(&mut history, beat, 1.0) {
        assert!(has_arrow(&frame, target(&frame, "Consumer 1"), target(&frame, "Broker")));
    }
}

#[test]
fn a_crashed_coordinator_stays_in_the_picture_and_so_do_its_members() {
    let mut history = group();
    let coordinator = history.sim().view(0).groups[0].coordinator;
    let beats = story(&mut history, GROUP, &format!("crash {coordinator}; run 1ms"));
    for frame in frames(&mut history, &beats[0], 1.0) {
        let shown: Vec<&str> = texts(&frame).into_iter().map(|(text, _)| text).collect();
        for text in ["crashes", "no coordinator", "reads orders-0"] {
            assert!(shown.contains(&text), "no '{text}' in {shown:?}");
        }
    }
}

#[test]
fn an_isolated_member_has_no_network_and_reads_nothing() {
    let mut history = group();
    let beats = story(&mut history, GROUP, "isolate consumer-1; run 1ms");
    for frame in frames(&mut history, &beats[0], 1.0) {
        let shown: Vec<&str> = texts(&frame).into_iter().map(|(text, _)| text).collect();
        assert!(shown.contains(&"cut off") && shown.contains(&"nobody reads"), "{shown:?}");
    }
}

#[test]
fn a_compacted_record_points_at_the_newer_one_with_its_key() {
    let genesis = "topic orders partitions 1 replicas 1 cleanup.policy compact segment.ms 5000; \
        producer topics orders interval 0ms";
    let mut history = cluster(Mode::KRaft, 1, genesis);
    for key in ["ann", "bob", "eve", "joe", "ann"] {
        play(&mut history, &format!("send producer-1 orders-0 {key} 1; run 100ms"));
    }
    let beats = story(&mut history, "log orders-0", "run 6s; send producer-1 orders-0 kim 1; run 30s");
    let is_cleaning = |beat: &&Beat| beat.notes().any(|(_, note)| matches!(note, Note::LogCleaned { .. }));
    let beat = beats.iter().find(is_cleaning).unwrap();
    for (first, last) in frames(&mut history, beat, 0.2).iter().zip(frames(&mut history, beat, 1.0)) {
        assert!(has_arrow(&last, target(first, "offset 0: ann"), target(&last, "offset 4: ann")));
    }
}

/// The texts of the picture at the end of a card, which is counted from 1.
fn texts_after_card(lesson: &str, card: usize) -> Vec<String> {
    let lesson = Chapter::named(lesson).expect("a chapter").lesson(Lang::English).expect("a lesson");
    let CardRun { history, subject, hidden, .. } = lesson.card_run(card - 1).expect("a valid card");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage { hidden: &hidden, ..Stage::new(words, subject, (1020.0, 719.0)) };
    let picture = stage.still(&Snapshot::of(history.sim(), subject), history.now());
    picture.items.iter().flat_map(Item::texts).map(|(text, _)| text.to_owned()).collect()
}

#[test]
fn records_that_a_group_never_reads_are_marked_as_skipped() {
    assert!(texts_after_card("19-where-the-offset-is-committed", 5).contains(&"3 skipped".to_owned()));
    assert!(texts_after_card("26-where-a-new-group-starts", 5).contains(&"skipped the first 2".to_owned()));
}

#[test]
fn records_that_a_reset_brings_back_are_no_longer_marked_as_skipped() {
    let texts = texts_after_card("26-where-a-new-group-starts", 7);
    assert!(texts.iter().all(|text| !text.contains("skipped")), "{texts:?}");
}

#[test]
fn a_log_shows_its_size_limit_and_remote_segments_their_epochs() {
    assert!(texts_after_card("21-when-a-record-goes", 6).contains(&"limit 1.5 MB".to_owned()));
    let texts = texts_after_card("35-tiered-storage", 5);
    assert!(["3–5 · e0", "3–5 · e2"].iter().all(|name| texts.iter().any(|text| text == name)), "{texts:?}");
}

#[test]
fn a_limited_page_cache_holds_the_newest_records() {
    let mut places = texts_after_card("28-batching", 7);
    places.retain(|text| ["only on disk", "in memory"].contains(&text.as_str()));
    assert_eq!(places, [["only on disk"; 3], ["in memory"; 3]].concat());
}
