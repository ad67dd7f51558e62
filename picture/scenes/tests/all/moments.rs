//! A heartbeat, a commit, a crash, an election, a change of the ISR and a truncation each have their own motion.

use crate::runs::{SMALL, cluster, play, story};
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::geometry::{Point, Rect};
use kraftscope_scenes::guess::{Guess, GuessStatus, Spot};
use kraftscope_scenes::{Form, Item, Marks, Paint, Picture, Shape, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const ROOM: (f64, f64) = (1366.0, 558.0);
const FRAMES: u32 = 100;
const WRITE: &str = "send producer-1 orders-0; run 1s";
/// Broker 1 acknowledges a record that only it has, and then crashes.
const LOSS: &str = "acks producer-1 1; cut broker-1 broker-2; cut broker-1 broker-3; send producer-1 orders-0; \
    run 1s; crash broker-1; run 15s; heal all";

fn after(script: &str) -> History {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, script);
    history
}

/// The frames of the first beat of this kind in a script.
fn film(mut history: History, script: &str, kind: Kind) -> Vec<Picture> {
    let beats = story(&mut history, "partition orders-0", script);
    let beat = beats.iter().find(|beat| beat.kind == kind).expect("a beat of this kind");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let progress = (0..=FRAMES).map(|frame| f64::from(frame) / f64::from(FRAMES));
    Stage::new(words, beat.subject, ROOM).sample(&mut history, beat, progress)
}

fn still(history: &History, guesses: &[Guess]) -> Picture {
    let subject = Subject::Partition(TopicPartition::default());
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, subject, ROOM);
    Stage { marks: Marks { guesses, ..Marks::default() }, ..stage }
        .still(&Snapshot::of(history.sim(), subject), history.now())
}

/// The visible shapes of the items whose keys contain `key`.
fn shapes<'p>(frame: &'p Picture, key: &str) -> Vec<&'p Shape> {
    let items = frame.painted().into_iter().filter(|item| item.key.contains(key));
    items.flat_map(|item| &item.shapes).filter(|shape| shape.opacity > 0.0).collect()
}

fn has(frame: &Picture, key: &str, fill: Paint) -> bool {
    shapes(frame, key).iter().any(|shape| shape.fill == fill)
}

#[track_caller]
fn first(frames: &[Picture], is_reached: impl Fn(&Picture) -> bool) -> usize {
    frames.iter().position(is_reached).expect("a frame that shows it")
}

#[track_caller]
fn assert_in_order(steps: &[usize]) {
    assert!(steps[0] > 0 && steps.windows(2).all(|pair| pair[0] < pair[1]), "{steps:?}");
}

fn area(frame: &Picture, key: &str) -> Rect {
    let item: &Item = frame.items.iter().find(|item| item.key == key).expect("an item");
    let Form::Box(area, _) = item.shapes[0].form else { panic!("{key} is not a box") };
    area
}

fn icon(frame: &Picture, key: &str) -> Option<(Point, f64)> {
    shapes(frame, key).into_iter().find_map(|shape| match shape.form {
        Form::Icon(_, at, scale, _) => Some((at, scale)),
        _ => None,
    })
}

#[test]
fn a_heart_swells_as_it_leaves_and_its_ring_refills_when_it_arrives() {
    let frames = film(after(WRITE), "crash broker-3; run 12s", Kind::Wait);
    let swelling = first(&frames, |frame| icon(frame, "heart broker-2").is_some());
    let (_, resting) = icon(&frames[0], "session broker-2").expect("a heart");
    assert!(icon(&frames[swelling], "heart broker-2").is_some_and(|(_, scale)| scale > resting));
    assert!(frames[swelling..].iter().any(|frame| !shapes(frame, "refill broker-2").is_empty()));
    assert!(frames.iter().all(|frame| icon(frame, "heart broker-3").is_none()));
}

#[test]
fn a_commit_fills_the_last_seat_moves_the_line_and_then_makes_the_record_solid() {
    let frames = film(after(WRITE), WRITE, Kind::Commit);
    let line = |frame: &Picture| shapes(frame, "hw")[0].form.clone();
    assert_in_order(&[
        first(&frames, |frame| has(frame, "seat broker-3", Paint::Ok)),
        first(&frames, |frame| line(frame) != line(&frames[0])),
        first(&frames, |frame| !has(frame, "record 0-0 broker-1 1", Paint::Hatch)),
    ]);
}

#[test]
fn a_crash_puts_out_the_light_and_drains_the_broker_and_then_its_log() {
    let frames = film(after(&[WRITE; 3].join("; ")), "crash broker-2", Kind::Crash);
    assert_in_order(&[
        first(&frames, |frame| !has(frame, "figure broker-2", Paint::Light)),
        first(&frames, |frame| !has(frame, "figure broker-2", Paint::Broker)),
        first(&frames, |frame| !has(frame, "record 0-0 broker-2 0", Paint::Record(0))),
        first(&frames, |frame| !has(frame, "record 0-0 broker-2 2", Paint::Record(0))),
    ]);
}

#[test]
fn the_crown_travels_to_a_new_leader_which_then_turns_gold() {
    let frames = film(after(WRITE), "crash broker-1; run 12s", Kind::Leader);
    let places: Vec<Point> =
        frames.iter().filter_map(|frame| Some(icon(frame, "crown broker-2")?.0)).collect();
    assert!(places[0].distance(places[places.len() - 1]) > 40.0);
    assert!(places.windows(2).all(|pair| pair[0].distance(pair[1]) < 20.0), "{places:?}");
    assert_in_order(&[
        first(&frames, |frame| has(frame, "token", Paint::Gold)),
        first(&frames, |frame| has(frame, "crown broker-2", Paint::Gold)),
        first(&frames, |frame| has(frame, "figure broker-2", Paint::Gold)),
    ]);
}

#[test]
fn the_isr_contracts_as_one_shape_while_a_replica_moves_out() {
    let frames = film(after(WRITE), "crash broker-3; run 12s", Kind::Fence);
    let heights: Vec<f64> = frames.iter().map(|frame| area(frame, "isr").h).collect();
    assert!(heights.windows(2).all(|pair| (0.0..15.0).contains(&(pair[0] - pair[1]))), "{heights:?}");
    let is_inside = |frame: &Picture| area(frame, "isr").overlaps(&area(frame, "lane broker-3"));
    assert!(is_inside(&frames[0]) && !is_inside(&frames[FRAMES as usize]));
}

#[test]
fn a_truncation_compares_the_logs_marks_the_cut_and_then_drops_the_records() {
    let frames = film(after(&format!("{WRITE}; {LOSS}")), "start broker-1; run 15s", Kind::Truncate);
    let shown = |key: &str| first(&frames, |frame| !shapes(frame, key).is_empty());
    assert_in_order(&[shown("broker-1 compared"), shown("broker-1 cut"), shown("broker-1 drop")]);
    assert!(shapes(&frames[FRAMES as usize], "removal").is_empty());
}

#[test]
fn a_lost_record_leaves_its_outline_in_the_new_leaders_log() {
    let mut history = after(&format!("{WRITE}; {LOSS}"));
    let outlines = |history: &History| -> Vec<_> {
        let items = still(history, &[]).items.into_iter().filter(|item| item.key.starts_with("record lost"));
        items.map(|item| (item.owner, Vec::from_iter(item.texts().map(|(text, _)| text)).join(" "))).collect()
    };
    assert_eq!(outlines(&history), [(Some(NodeId::broker(2)), "jam lost".to_owned())]);
    play(&mut history, WRITE);
    assert_eq!(outlines(&history), []);
}

#[test]
fn neither_a_wrong_guess_nor_a_cut_looks_like_a_crash() {
    let icons_of = |picture: &Picture| -> Vec<&'static str> {
        let paths = shapes(picture, "").into_iter().filter_map(|shape| match shape.form {
            Form::Icon(path, ..) => Some(path),
            _ => None,
        });
        paths.collect()
    };
    let healthy = icons_of(&still(&after(WRITE), &[]));
    let mut crashed = icons_of(&still(&after(&format!("{WRITE}; crash broker-2")), &[]));
    crashed.retain(|path| !healthy.contains(path));
    let wrong = Guess { option: 1, spots: vec![Spot::Node(NodeId::broker(1))], status: GuessStatus::Wrong };
    let picture = still(&after(&format!("{WRITE}; cut broker-1 broker-3")), &[wrong]);
    assert!(!crashed.is_empty() && icons_of(&picture).iter().all(|path| !crashed.contains(path)));
    let mark = shapes(&picture, "guess");
    assert!(
        !mark.is_empty() && mark.iter().all(|shape| shape.fill != Paint::Bad && shape.stroke.0 != Paint::Bad)
    );
}
