//! The Quorum scene: every size of quorum and ensemble, and the facts that decide an election.

use crate::checks::{DESKTOP, Findings, STAGE_SIZES, texts};
use crate::runs::{cluster, play, story};
use kraftscope_core::beats::{Beat, Kind, Subject, Timeout, countdowns};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::{Item, Paint, Picture, Snapshot, Stage};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};

const ORDERS: &str = "brokers 3; topic orders partitions 1 replicas 3 first-broker 1";

pub(crate) fn controller(history: &History) -> NodeId {
    let view = history.sim().view(0);
    let active = view.controllers.iter().filter(|node| node.active).max_by_key(|node| node.epoch);
    active.map(|node| node.id).or_else(|| view.ensemble.as_ref()?.controller()).expect("a controller")
}

/// The last frame of each beat of this kind that a script causes.
fn endings(history: &mut History, script: &str, kind: Kind) -> Vec<Picture> {
    let beats = story(history, "quorum", script);
    let end = history.event();
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage::new(words, Subject::Quorum, DESKTOP);
    let sample = |beat: &Beat| stage.sample(history, beat, [1.0].into_iter());
    let pictures = beats.iter().filter(|beat| beat.kind == kind).flat_map(sample).collect();
    history.seek(end);
    pictures
}

pub(crate) fn shows(picture: &Picture, words: &str) -> bool {
    texts(picture).iter().any(|(text, _)| text.contains(words))
}

fn showing<'p>(pictures: &'p [Picture], words: &str) -> &'p Picture {
    pictures
        .iter()
        .find(|picture| shows(picture, words))
        .unwrap_or_else(|| panic!("no picture says '{words}'"))
}

pub(crate) fn items<'p>(picture: &'p Picture, prefix: &str) -> Vec<&'p Item> {
    picture.painted().into_iter().filter(|item| item.key.starts_with(prefix)).collect()
}

/// The title and the chips of a voter's tally.
pub(crate) fn tally(picture: &Picture, voter: NodeId) -> String {
    let texts = items(picture, &format!("tally {voter}")).into_iter().flat_map(Item::texts);
    texts.map(|(text, _)| text.replace(' ', "")).collect::<Vec<_>>().join(" ")
}

#[test]
fn one_to_nine_controllers_render_valid_beats() {
    let mut findings = Findings::default();
    for count in test_support::sample(1..=9, 2) {
        let mut history = cluster(Mode::KRaft, count, &format!("controllers {count}; brokers 2"));
        let leader = controller(&history);
        let stretch = play(&mut history, &format!("isolate {leader}; run 4s; rejoin {leader}; run 2s"));
        for hidden in [&[][..], &[Sign::MetadataLog]] {
            let name = format!("{count} voters without {hidden:?}");
            findings.check_frames(&name, &mut history, Subject::Quorum, hidden, stretch);
        }
    }
    findings.assert_none();
}

#[test]
fn one_to_nine_raft_replicas_render_valid_beats() {
    let mut findings = Findings::default();
    for count in 1..=9 {
        let genesis = format!(
            "brokers {count}; topic orders partitions 1 replicas {count}; producer topics orders interval 1s"
        );
        let mut history = cluster(Mode::KafkaRaft, count, &genesis);
        let partition = history.names().partition("orders-0").unwrap();
        let (leader, _) = history.sim().world().raft_leader(partition).expect("a leader");
        let stretch = play(&mut history, &format!("crash {leader}; run 4s; start {leader}; run 2s"));
        findings.check_frames(
            &format!("{count} replicas"),
            &mut history,
            Subject::Voters(partition),
            &[],
            stretch,
        );
    }
    findings.assert_none();
}

#[test]
fn ensembles_of_one_to_seven_servers_render_valid_beats() {
    let mut findings = Findings::default();
    for (servers, brokers) in [(1, 1), (3, 12), (5, 3), (7, 6)] {
        let genesis = format!("release 3.9; zookeepers {servers}; brokers {brokers}");
        let mut history = cluster(Mode::ZooKeeper, 1, &genesis);
        let old = controller(&history);
        let script = format!("pause {old}; run 22s; resume {old}; run 2s; crash zookeeper-1; run 1s");
        let stretch = play(&mut history, &script);
        findings.check_frames(&genesis, &mut history, Subject::Quorum, &[], stretch);
    }
    findings.assert_none();
}

#[test]
fn an_observer_has_a_figure_but_no_seat_in_the_tally() {
    let mut history = cluster(Mode::KRaft, 1, "controllers 4; brokers 1");
    play(&mut history, "remove-voter controller-4; run 5s");
    let script = format!("crash {}; run 5s", controller(&history));
    let pictures = endings(&mut history, &script, Kind::Candidate);
    let picture = showing(&pictures, "observer");
    assert_eq!(items(picture, "figure").len(), 4);
    assert!(shows(picture, "A majority is 2 of 3"));
}

#[test]
fn last_records_and_a_distant_divergence_are_visible() {
    let mut history = cluster(Mode::KRaft, 1, ORDERS);
    let zombie = controller(&history);
    play(&mut history, &format!("isolate {zombie}; run 30s"));
    let snapshot = Snapshot::of(history.sim(), Subject::Quorum);
    let controllers = &snapshot.view.controllers;
    let divergence = controllers.iter().find_map(|node| node.epoch_start).expect("a new leader");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    for size in STAGE_SIZES {
        let picture = Stage::new(words, Subject::Quorum, size).still(&snapshot, history.now());
        for node in controllers {
            assert_eq!(items(&picture, &format!("record {} {} ", node.id, node.log.end.0 - 1)).len(), 1);
            assert!(node.id == zombie || node.log.cells[0].offset > divergence);
            let record = items(&picture, &format!("record {} {divergence} ", node.id))[0];
            let is_hatched =
                record.shapes.iter().any(|shape| shape.fill == Paint::Hatch && shape.opacity > 0.0);
            assert_eq!(is_hatched, node.id == zombie);
        }
    }
}

#[test]
fn a_refusal_frames_both_last_records_and_replaces_its_question() {
    let mut history = cluster(Mode::KRaft, 1, ORDERS);
    let script = "crash controller-3; run 6s; crash controller-1; crash controller-2; start controller-3; \
        run 500ms; start controller-2; run 3s";
    let pictures = endings(&mut history, script, Kind::PreVote);
    let refusal = showing(&pictures, "my log is newer");
    assert!(shows(showing(&pictures, "I would"), "Newest log"));
    assert_eq!(items(refusal, "focus").len(), 2);
    assert_eq!(tally(refusal, NodeId::controller(3)), "pre-votes 1 2✕ 3✓");
    assert!(shows(refusal, "A majority is 2 of 3"));
    assert_eq!(items(refusal, "flight").iter().filter(|item| item.key.ends_with("trail")).count(), 1);
}

#[test]
fn a_voter_that_defends_a_committed_record_is_drawn_in_both_majorities() {
    for (count, members) in [(3, &["1", "2", "3"][..]), (5, &["1", "4", "5", "2", "3"][..])] {
        let mut history = cluster(Mode::KRaft, 1, &format!("controllers {count}; brokers 1"));
        play(&mut history, "crash controller-3; run 6s");
        for number in (1..=count).filter(|number| *number != 3) {
            play(&mut history, &format!("crash controller-{number}"));
        }
        let script = "start controller-3; run 500ms; start controller-2; run 3s";
        let pictures = endings(&mut history, script, Kind::PreVote);
        let mut drawn = showing(&pictures, "my log is newer").painted().into_iter();
        let sets = drawn.find(|item| item.texts().any(|(text, _)| text == "Enough to win")).unwrap();
        let within = |paint| {
            let area = sets.shapes.iter().find_map(|shape| match shape.form {
                kraftscope_scenes::Form::Box(area, _) if shape.fill == paint => Some(area),
                _ => None,
            });
            let numbers = sets.texts().filter(|(text, at)| text.len() == 1 && area.unwrap().encloses(at));
            numbers.map(|(text, _)| text).collect::<Vec<_>>()
        };
        assert_eq!(within(Paint::Ok), members[..count - 1]);
        assert_eq!(within(Paint::Blue), members[count / 2..]);
        assert!(!shows(showing(&pictures, "I would"), "Enough to win"));
    }
}

#[test]
fn a_request_that_outlives_its_election_is_late_and_not_counted() {
    let mut history = cluster(Mode::KRaft, 1, ORDERS);
    let old = controller(&history);
    let timely = endings(&mut history, &format!("pause {old}; until note ControllerActivated"), Kind::Ballot);
    assert!(!shows(showing(&timely, "You have my vote"), "late"));
    let late = endings(&mut history, &format!("resume {old}; run 1s"), Kind::Ballot);
    assert!(items(showing(&late, "arrives late"), "tally").is_empty());
}

#[test]
fn the_new_epoch_of_an_isolated_leader_is_explained() {
    let mut history = cluster(Mode::KRaft, 1, ORDERS);
    let old = controller(&history);
    let waits = endings(&mut history, &format!("isolate {old}; run 12s"), Kind::Wait);
    assert!(!shows(&waits[0], "raised its epoch"));
    assert!(shows(waits.last().unwrap(), &format!("Controller {} raised its epoch", old.number())));
}

#[test]
fn an_election_timer_that_was_waited_for_has_a_length() {
    for seed in 1..=10 {
        let mut history = cluster(Mode::KRaft, seed, "controllers 5; brokers 3");
        let script = format!("isolate {}; run 24s", controller(&history));
        let beats = story(&mut history, "quorum", &script);
        let shortest = beats.iter().filter_map(|beat| beat.countdown).map(|timer| timer.limit.0).min();
        assert!(shortest > Some(0), "seed {seed}");
    }
}

#[test]
fn a_new_metadata_record_says_what_it_is() {
    let mut history = cluster(Mode::KRaft, 1, ORDERS);
    let pictures = endings(&mut history, "crash broker-1; run 12s", Kind::Idle);
    let picture = showing(&pictures, "broker 1 fenced");
    assert_eq!(items(picture, "focus").len(), 1);
    assert!(picture.targets.iter().any(|target| target.label.contains("broker 1 fenced")));
}

#[test]
fn a_frozen_zookeeper_controller_loses_its_znode_and_becomes_stale() {
    let mut history = cluster(Mode::ZooKeeper, 1, ORDERS);
    let old = controller(&history);
    let expiry = endings(&mut history, &format!("pause {old}; run 25s"), Kind::Fence);
    let picture = showing(&expiry, "does not exist");
    assert!(shows(picture, "stale controller") && shows(picture, "/controller is gone"));
    assert_eq!(items(picture, "flight").len(), 3);
}

/// Source: `KafkaRaftClient.handleEndQuorumEpochRequest`.
#[test]
fn the_backoff_of_a_successor_is_not_shown_as_a_fetch_timeout() {
    let mut history = History::from_text("controllers 3\n----\nuntil ready\nrun 3s\n").unwrap();
    let leader = controller(&history);
    let fetch_timers = |history: &History| {
        let timers = countdowns(history.sim(), &history.sim().view(0), Subject::Quorum);
        timers.iter().filter(|timer| timer.timeout == Timeout::QuorumFetch).count()
    };
    for follower in history.sim().view(0).controllers.iter().filter(|node| node.id != leader) {
        play(&mut history, &format!("cut {} -> {leader}", follower.id));
    }
    assert_eq!(fetch_timers(&history), 2);
    play(&mut history, &format!("shutdown {leader}; until note SuccessorChosen"));
    assert_eq!(fetch_timers(&history), 1);
}
