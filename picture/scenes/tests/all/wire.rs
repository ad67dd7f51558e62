//! What a failed process has already sent is drawn on the wire, and arrives from there.

use crate::checks::{DESKTOP, Findings};
use crate::runs::{self, SMALL};
use kraftscope_core::beats::{Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::geometry::Point;
use kraftscope_scenes::wire::{Payload, Wire};
use kraftscope_scenes::{CELLS, Hit, Picture, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const COPIES: &str = "acks producer-1 1; send producer-1 orders-0; until note RecordsAppended";
const COMMIT: &str = "send producer-1 orders-0; until note HighWatermarkAdvanced";
const VOTES: &str = "crash controller; until note BecameCandidate";
const RAFT_REQUESTS: &str = "crash leader:orders-0; until note RaftElectionStarted";
const RAFT_VOTE: &str = "crash leader:orders-0; until note RaftVoteGranted";
const FENCING: &str = "crash broker-3; until note BrokerFenced";

/// Plays a script, and makes the process of its last event fail. Returns the position before that failure too.
fn failed(mode: Mode, script: &str, verb: &str) -> (History, Position) {
    let mut history = runs::cluster(mode, 20, SMALL);
    runs::play(&mut history, script);
    let node = history.step_log(history.event()).and_then(|step| step.node).expect("a process");
    // A controller collects records before it sends them.
    while history.sim().view(0).flights.iter().all(|flight| flight.from != node || flight.routine) {
        history.step();
    }
    let (before, _) = runs::play(&mut history, &format!("{verb} {node}"));
    (history, before)
}

fn positions(picture: &Picture, prefix: &str) -> Vec<Point> {
    picture.items.iter().filter(|item| item.key.starts_with(prefix)).map(|item| item.shift).collect()
}

#[test]
fn each_kind_of_message_is_drawn_and_its_arrival_and_its_loss_are_valid_beats() {
    let mut findings = Findings::default();
    for (mode, script, verb, scene, payload) in [
        (Mode::KRaft, COPIES, "crash", "partition orders-0", Payload::Copy),
        (Mode::KRaft, COPIES, "crash", "log orders-0", Payload::Copy),
        (Mode::ZooKeeper, COPIES, "pause", "cluster", Payload::Copy),
        (Mode::KafkaRaft, COPIES, "crash", "partition orders-0", Payload::Copy),
        (Mode::KRaft, COMMIT, "crash", "cluster", Payload::Acknowledgement),
        (Mode::KRaft, VOTES, "crash", "quorum", Payload::Ballot),
        (Mode::KafkaRaft, RAFT_REQUESTS, "crash", "partition orders-0", Payload::Ballot),
        (Mode::KafkaRaft, RAFT_REQUESTS, "pause", "quorum orders-0", Payload::Ballot),
        (Mode::KafkaRaft, RAFT_VOTE, "crash", "partition orders-0", Payload::Ballot),
        (Mode::KafkaRaft, RAFT_VOTE, "crash", "cluster", Payload::Ballot),
        (Mode::KRaft, FENCING, "crash", "cluster", Payload::Metadata),
        (Mode::KRaft, FENCING, "crash", "quorum", Payload::Metadata),
    ] {
        let (history, before) = failed(mode, script, verb);
        let words = Words { lang: Lang::English, mode, topics: &history.names() };
        let subject = Subject::parse(scene, words.topics).unwrap();
        let wire = Wire::of(&history.sim().view(CELLS), subject).expect(script);
        assert_eq!(wire.payload, payload);
        let still =
            Stage::new(words, subject, DESKTOP).still(&Snapshot::of(history.sim(), subject), history.now());
        assert!(
            still.targets.iter().any(|target| matches!(target.hit, Hit::Flight(_))),
            "{script} in {scene}"
        );
        for lost in [&[][..], &wire.packets] {
            let mut history = history.clone();
            for id in lost {
                history.act(history.now(), Action::Drop(*id)).unwrap();
            }
            let (_, end) = runs::play(&mut history, "run 10ms");
            findings.check_frames(script, &mut history, subject, &[], (before, end));
        }
    }
    findings.assert_none();
}

#[test]
fn a_copy_continues_from_the_wire_and_no_fetch_goes_to_the_dead_leader() {
    for scene in ["partition orders-0", "cluster"] {
        let (mut history, _) = failed(Mode::KRaft, COPIES, "crash");
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
        let stage = Stage::new(words, Subject::parse(scene, words.topics).unwrap(), DESKTOP);
        let resting =
            positions(&stage.still(&Snapshot::of(history.sim(), stage.subject), history.now()), "wire");
        assert_eq!(resting.len(), 3, "two copies and the acknowledgement");
        let beats = runs::story(&mut history, scene, "run 10ms");
        let beat = beats.iter().find(|beat| beat.kind == Kind::Replicate).unwrap();
        let frames = stage.sample(&mut history, beat, [0.001, 1.0].into_iter());
        let start = positions(&frames[0], "parcel")[0];
        assert!(resting.iter().any(|at| at.distance(start) < 1.0), "{scene}: {start:?} in {resting:?}");
        assert!(crate::checks::texts(&frames[1]).iter().all(|(text, _)| !text.contains("Fetch from")));
    }
}

#[test]
fn a_scene_without_followers_draws_each_copy_and_names_its_receiver() {
    let mut findings = Findings::default();
    for scene in ["log orders-0", "group billing"] {
        let mut history = runs::cluster(Mode::KRaft, 20, &format!("{SMALL} group billing"));
        runs::play(&mut history, COPIES);
        let stretch = runs::play(&mut history, "crash broker-1");
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
        let subject = Subject::parse(scene, words.topics).unwrap();
        let wire = Wire::of(&history.sim().view(CELLS), subject).unwrap();
        let beat = kraftscope_core::beats::between(&history, subject, stretch, false).remove(0);
        let picture =
            Stage::new(words, subject, DESKTOP).sample(&mut history, &beat, std::iter::once(1.0)).remove(0);
        assert!(
            wire.packets.iter().all(|id| picture.targets.iter().any(|target| target.hit == Hit::Flight(*id)))
        );
        assert!(crate::checks::texts(&picture).iter().any(|(text, _)| *text == "brokers 2 and 3"), "{scene}");
        findings.check_frames(scene, &mut history, subject, &[], stretch);
    }
    findings.assert_none();
}
