//! The Partition scene draws the facts that decide, on a laptop and on a phone.

use crate::checks::texts;
use crate::runs::{SMALL, cluster, play, story};
use crate::stages;
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::guess::{Guess, GuessStatus, Spot};
use kraftscope_scenes::{Form, Hit, Item, Marks, Picture, Snapshot, Stage, Target, Viewer};
use kraftscope_tutorials::{Chapter, Lesson};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const LAPTOP: (f64, f64) = (1020.0, 719.0);
const PHONE: (f64, f64) = (390.0, 456.0);
const PRODUCER: NodeId = NodeId::producer(1);

fn still(history: &History, size: (f64, f64)) -> Picture {
    still_for(history, size, Viewer::default(), &[])
}

fn still_for(history: &History, size: (f64, f64), viewer: Viewer<'_>, guesses: &[Guess]) -> Picture {
    let subject = Subject::Partition(TopicPartition::default());
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    Stage { viewer, marks: Marks { guesses, ..Marks::default() }, ..Stage::new(words, subject, size) }
        .still(&Snapshot::of(history.sim(), subject), history.now())
}

fn lesson(name: &str) -> Lesson {
    Chapter::named(name).expect("a lesson").lesson(Lang::English).expect("a lesson")
}

/// The run at the end of a card, counted from 1.
fn after_card(name: &str, card: usize) -> History {
    let lesson = lesson(name);
    let mut history = lesson.history(card - 1).expect("a valid card");
    Lesson::play(&mut history, &lesson.cards[card - 1].script).expect("a valid card");
    history
}

fn texts_of(picture: &Picture, owner: Option<NodeId>) -> Vec<&str> {
    let items = picture.items.iter().filter(|item| item.owner == owner);
    items.flat_map(Item::texts).map(|(text, _)| text).collect()
}

/// Asserts that one text of this owner has all of these parts, on both stages.
#[track_caller]
fn assert_says(history: &History, owner: impl Into<Option<NodeId>> + Copy, parts: &[&str]) {
    for size in [LAPTOP, PHONE] {
        let picture = still(history, size);
        let texts = texts_of(&picture, owner.into());
        assert!(texts.iter().any(|text| parts.iter().all(|part| text.contains(part))), "{size:?}: {texts:?}");
    }
}

fn area(picture: &Picture, hit: Hit) -> Rect {
    picture.targets.iter().find(|target| target.hit == hit).expect("a target").area
}

#[test]
fn the_usual_lesson_scrolls_only_on_the_lowest_stages() {
    let history = cluster(Mode::KRaft, 1, SMALL);
    for screen in stages::SCREENS.iter() {
        let picture =
            still_for(&history, screen.size, Viewer { is_pane: screen.is_pane(), ..Viewer::default() }, &[]);
        let is_low = screen.size.1 / picture.scale < if screen.is_pane() { 275.0 } else { 300.0 };
        assert!(is_low || picture.height * picture.scale < screen.size.1 + 1.0, "{}", screen.name);
    }
}

/// The seats of the tally on the waiting record.
fn seats(picture: &Picture) -> Vec<&str> {
    let tallies = picture.items.iter().filter(|item| item.key.starts_with("tally"));
    tallies.flat_map(Item::texts).skip(1).map(|(text, _)| text).collect()
}

#[test]
fn a_followers_seat_stays_empty_until_it_fetches_again() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "crash broker-3; send producer-1 orders-0; until leo orders-0 broker-2 = 1");
    for size in [LAPTOP, PHONE] {
        assert_eq!(seats(&still(&history, size)), ["1✓", "2", "3"]);
    }
    play(&mut history, "run 1s");
    assert_eq!(seats(&still(&history, LAPTOP)), ["1✓", "2✓", "3"]);
    let commit = frames(&mut history, "until acked > 0", Kind::Commit);
    for frame in &commit {
        assert!(frame.items.iter().any(|item| item.key.ends_with("seat broker-2") && item.opacity == 1.0));
    }
    assert_eq!(seats(&commit[2]), ["1✓", "2✓"]);
    play(&mut history, "run 1s");
    assert!(seats(&still(&history, LAPTOP)).is_empty());
}

/// Three frames of the first beat of this kind in a script.
fn frames(history: &mut History, script: &str, kind: Kind) -> Vec<Picture> {
    let beats = story(history, "partition orders-0", script);
    let beat = beats.iter().find(|beat| beat.kind == kind).expect("a beat of this kind");
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    Stage::new(words, beat.subject, LAPTOP).sample(history, beat, [0.2, 0.6, 1.0].into_iter())
}

#[test]
fn a_timer_is_beside_the_wire_that_it_watches() {
    for (mode, fault, title, peer) in [
        (Mode::KRaft, "crash broker-3", "no heartbeat", NodeKind::Controller),
        (Mode::ZooKeeper, "crash broker-3", "no heartbeat", NodeKind::ZooKeeper),
        (Mode::KRaft, "cut broker-1 broker-3", "not caught up", NodeKind::Broker),
    ] {
        let script = format!("{fault}; send producer-1 orders-0; until acked > 0");
        let last = frames(&mut cluster(mode, 1, SMALL), &script, Kind::Wait).remove(2);
        let (_, text) = texts(&last).into_iter().find(|(text, _)| *text == title).expect("a timer");
        let bar = text.middle().by(0.0, 14.0);
        let wires = last.targets.iter().filter(|target| matches!(target.hit, Hit::Link(..)));
        let distance = |target: &&Target| target.area.nearest(bar).distance(bar);
        let nearest = wires.min_by(|a, b| distance(a).total_cmp(&distance(b))).expect("a wire");
        assert!(distance(&nearest) < 45.0, "{mode:?}: no wire beside '{title}'");
        let Hit::Link(a, b) = nearest.hit else { unreachable!() };
        assert!([(a, b.kind()), (b, a.kind())].contains(&(NodeId::broker(3), peer)), "{a} {b}");
    }
}

#[test]
fn the_new_leader_is_not_named_before_its_beat_and_the_producer_learns_of_it() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0; run 1s");
    let script = "crash broker-1; send producer-1 orders-0; until acked > 1";
    let fence = frames(&mut history.clone(), script, Kind::Fence);
    assert!(texts(&fence[2]).iter().all(|(text, _)| !text.contains("elected") && !text.contains("leader: ")));
    let write = frames(&mut history, script, Kind::Append);
    assert!(texts_of(&write[0], Some(PRODUCER)).contains(&"new metadata: #2 leads"));
}

#[test]
fn the_logs_are_not_emptied_for_a_backlog() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0 - 3; run 1s");
    for frame in frames(&mut history, "send producer-1 orders-0 - 12; run 1s", Kind::Append) {
        assert!(frame.painted().iter().any(|item| item.key.starts_with("record")));
    }
}

#[test]
fn the_last_replica_standing_shows_the_minimum_its_unflushed_records_and_the_elr() {
    let name = "07-last-replica-standing";
    assert_says(&after_card(name, 1), None, &["min 2"]);
    assert_says(&after_card(name, 2), NodeId::broker(1), &["5 not flushed"]);
    let with_elr = after_card(name, 6);
    assert_says(&with_elr, NodeId::broker(2), &["ELR"]);
    assert_says(&with_elr, NodeId::controller(1), &["ELR: 2"]);
}

#[test]
fn a_producer_shows_an_outdated_leader_and_keeps_its_losses() {
    assert_says(&after_card("09-zombie-leader", 3), PRODUCER, &["lead", "1"]);
    let mut history = after_card("09-zombie-leader", 5);
    play(&mut history, &["send producer-1 orders-0; run 200ms"; 20].join(";"));
    assert_says(&history, PRODUCER, &["3 ", "lost"]);
    assert!(texts_of(&still(&history, LAPTOP), Some(PRODUCER)).concat().contains("(rice, milk, eggs)"));
    assert!(!texts_of(&still(&history, LAPTOP), Some(NodeId::producer(2))).concat().contains("lost"));
}

#[test]
fn no_wire_points_at_a_zombie_while_a_question_offers_it() {
    let history = after_card("09-zombie-leader", 2);
    for (status, is_shown) in [(GuessStatus::Open, false), (GuessStatus::Chosen, true)] {
        let guesses = [Guess { option: 0, spots: vec![Spot::Node(NodeId::broker(1))], status }];
        let picture = still_for(&history, LAPTOP, Viewer::default(), &guesses);
        assert_eq!(picture.items.iter().any(|item| item.key.starts_with("link producer")), is_shown);
        assert_eq!(texts_of(&picture, Some(PRODUCER)).contains(&"thinks broker 1 leads"), is_shown);
    }
}

#[test]
fn records_that_are_removed_on_purpose_are_not_lost() {
    for policy in ["cleanup.policy compact", "retention.bytes 2"] {
        let genesis = SMALL.replace("first-broker 1", &format!("first-broker 1 segment.bytes 2 {policy}"));
        let mut history =
            cluster(Mode::KRaft, 1, &format!("{genesis}; set log.retention.check.interval.ms 2000"));
        play(&mut history, &format!("{} run 40s", "send producer-1 orders-0 a; run 100ms;".repeat(7)));
        let view = history.sim().view(8);
        let log = &view.partitions[0].copies[0].log;
        assert!(log.start > Offset(0) || log.cells[0].removed, "{policy}");
        assert!(!texts_of(&still(&history, LAPTOP), Some(PRODUCER)).concat().contains("lost"), "{policy}");
    }
}

#[test]
fn counts_that_include_other_partitions_are_called_totals() {
    let history = cluster(Mode::KRaft, 1, &SMALL.replace("partitions 1", "partitions 2"));
    assert_says(&history, PRODUCER, &["in total"]);
    assert_says(&history, NodeId::consumer(1), &["in total"]);
}

#[test]
fn a_consumers_count_is_explained_when_it_differs_from_its_position() {
    let text = "controllers 1\nbrokers 1\ntopic orders partitions 2 replicas 1\nproducer topics orders interval 0ms\n\
        consumer topics orders group billing\n----\nuntil ready\nrun 500ms\nsend producer-1 orders-0 - 2\n\
        send producer-1 orders-1 - 1\nrun 20s";
    let mut history = History::from_text(text).unwrap();
    assert_says(&history, NodeId::consumer(1), &["2 skipped"]);
    play(&mut history, "crash consumer-1; start consumer-1; run 1s");
    assert_says(&history, NodeId::consumer(1), &["0 ", "since start"]);
}

#[test]
fn a_phone_has_the_replica_list_and_the_epochs() {
    let history = after_card("03-leader-dies", 6);
    assert_says(&history, history.sim().world().active_controller(), &["replicas: 1"]);
    assert_says(&history, NodeId::broker(2), &["epoch 1"]);
}

/// A lesson whose brokers do not check the controller epoch.
const OBEYED_ZOMBIE: &str = "# A zombie controller
```genesis
release 1.1
mode zookeeper
zookeepers 3
seed 6
brokers 4
switch controller_epoch_in_requests off
topic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 2
producer topics orders interval 4s acks all
----
until ready
until time >= 5s
crash broker-2
until leader orders-0 = broker-3
start broker-2
until isr orders-0 has broker-2
run 2s
elect orders-0
pause broker-1
until note ControllerElected
run 100ms
```
## It resumes
```scene
partition orders-0
```
```scenario
resume broker-1
until note BecameLeader
run 5ms
```
";

#[test]
fn a_stale_controller_gives_its_own_order_and_its_successor_does_not_know() {
    let name = "13-zombie-controllers";
    let mut run = Lesson::read(OBEYED_ZOMBIE).unwrap().card_run(0).unwrap();
    run.history.seek(run.history.end());
    for history in [&after_card(name, 2), &run.history] {
        assert_says(history, NodeId::broker(4), &["leader: ", "3"]);
        assert_says(history, None, &["leader: broker 2"]);
    }
    let beat = run
        .beats
        .iter()
        .rfind(|beat| matches!(beat.kind, Kind::Leader | Kind::Resign | Kind::Violation))
        .unwrap();
    let words = Words { lang: Lang::English, mode: Mode::ZooKeeper, topics: &run.history.names() };
    let last =
        Stage::new(words, run.subject, LAPTOP).sample(&mut run.history, beat, [1.0].into_iter()).remove(0);
    let order = last.items.iter().find(|item| item.key.ends_with("trail")).unwrap();
    let Form::Curve(path) = order.shapes[0].form else { panic!("no path") };
    assert!(area(&last, Hit::Node(NodeId::broker(1))).grow(1.0).contains(path.at(0.0)));
}

#[test]
fn the_cross_of_a_cut_is_not_beside_a_third_broker() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "cut broker-1 broker-3");
    for size in [LAPTOP, PHONE] {
        let picture = still(&history, size);
        let cross = area(&picture, Hit::Link(NodeId::broker(1), NodeId::broker(3))).middle();
        let bystander = area(&picture, Hit::Node(NodeId::broker(2)));
        assert!(cross.y > bystander.bottom() - 1.0, "{size:?}");
    }
}

#[test]
fn a_leader_names_its_epoch_after_a_failover() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "crash broker-1; run 15s");
    assert!(texts_of(&still(&history, LAPTOP), Some(NodeId::broker(2))).contains(&"leader · epoch 1"));
}

#[test]
fn a_truncated_record_keeps_its_epoch_until_the_beat_ends() {
    let mut run = lesson("06-epochs-all-the-way-down").card_run(7).unwrap();
    let words = Words { lang: Lang::English, mode: run.history.genesis().mode, topics: &run.history.names() };
    let beat = run.beats.iter().find(|beat| beat.kind == Kind::Truncate).unwrap();
    let frames =
        Stage::new(words, run.subject, LAPTOP).sample(&mut run.history, beat, [0.0, 1.0].into_iter());
    let epochs =
        |frame: &Picture| frame.painted().iter().filter(|item| item.key.starts_with("epoch")).count();
    assert!(epochs(&frames[0]) > 2);
    assert_eq!(epochs(&frames[1]), epochs(&frames[0]));
}

#[test]
fn seven_replicas_fit_a_small_projector() {
    let history =
        cluster(Mode::KRaft, 1, "brokers 7; topic orders partitions 1 replicas 7; producer topics orders");
    assert!(still(&history, (853.0, 530.0)).height <= 530.0);
}

#[test]
fn a_selected_client_is_drawn_although_others_are_left_out() {
    let producers = "producer topics orders\n".repeat(6);
    let text = format!("brokers 3\ntopic orders replicas 3\n{producers}----\nuntil ready");
    let history = History::from_text(&text).expect("a run");
    let last = Hit::Node(NodeId::producer(6));
    for size in [LAPTOP, PHONE] {
        let is_drawn = |selected| {
            let picture = still_for(&history, size, Viewer { selected, ..Viewer::default() }, &[]);
            picture.targets.iter().any(|target| target.hit == last)
        };
        assert_eq!([None, Some(last)].map(is_drawn), [false, true], "{size:?}");
    }
}
