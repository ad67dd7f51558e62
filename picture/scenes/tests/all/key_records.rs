//! The record that an action sends, holds up or harms keeps its beats and stays in view under steady traffic.

use crate::checks::{Findings, texts};
use crate::runs::{play, told};
use kraftscope_core::account::lost_records;
use kraftscope_core::beats::{Beat, Finder, KeyRecords, Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::sim::Sim;
use kraftscope_scenes::{Hit, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const WAITS: &str = "cut broker-1 broker-2; run 50s";
const IS_LOST: &str = "acks producer-1 1; run 1s; cut broker-1 broker-2; cut broker-1 broker-3; run 1s; crash broker-1; run 30s";
const IS_REREAD: &str =
    "until note OffsetCommitted; until note RecordsConsumed; crash consumer-1; start consumer-1; run 55s";

/// The cluster as the sandbox shows it.
pub(crate) fn snapshot(sim: &Sim, subject: Subject, records: KeyRecords) -> Snapshot {
    let mut snapshot = Snapshot::of(sim, subject);
    snapshot.add_send_button(NodeId::producer(1));
    if let Some((partition, offset)) = records.offset(sim) {
        snapshot.pin(sim, partition, offset);
    }
    snapshot
}

fn steady(script: &str) -> (History, (Position, Position)) {
    let cluster = "topic orders replicas 3 min.insync.replicas 2 first-broker 1\nproducer topics orders interval 700ms\n\
        consumer topics orders group billing\n----\nuntil ready\nrun 9s\nuntil note RecordsConsumed\nrun 100ms";
    let mut history = History::from_text(cluster).expect("a run");
    let stretch = play(&mut history, script);
    (history, stretch)
}

fn traffic(history: &History, stretch: (Position, Position)) -> Vec<Beat> {
    let records = KeyRecords::of(history, history.interventions());
    let finder = Finder::new(Subject::Partition(TopicPartition::default())).with_key_records(records);
    finder.between(history, stretch, false).into_iter().filter(|beat| beat.kind.is_traffic()).collect()
}

#[test]
fn a_record_that_is_sent_or_has_to_wait_has_every_step_and_the_others_have_none() {
    for script in ["send producer-1 orders; run 9s", WAITS] {
        let (history, stretch) = steady(script);
        let beats = traffic(&history, stretch);
        let mut kinds = Vec::from_iter(beats.iter().map(|beat| beat.kind));
        kinds.retain(|kind| *kind != Kind::Retry);
        kinds.sort();
        let steps = [Kind::Read, Kind::Acknowledge, Kind::Commit, Kind::Replicate, Kind::Append];
        assert_eq!(kinds, steps, "{}", told(&history, &beats));
    }
}

#[test]
fn a_record_that_is_read_twice_has_a_beat_that_says_so() {
    let (history, stretch) = steady(IS_REREAD);
    let story = told(&history, &traffic(&history, stretch));
    assert_eq!(story.matches("of orders-0 again").count(), 1, "{story}");
}

#[test]
fn a_lost_record_stays_in_view_beside_the_end_of_the_log() {
    let (history, _) = steady(IS_LOST);
    let sim = history.sim();
    let (partition, lost) = lost_records(sim).next().expect("a lost record");
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    for subject in [Subject::Cluster, Subject::Partition(partition)] {
        let snapshot = snapshot(sim, subject, KeyRecords::of(&history, history.interventions()));
        let leader = snapshot.view.partitions[0].shown().expect("a leader");
        let newest = leader.log.cells.last().expect("a record").offset;
        assert!(newest.0 > lost.offset.0 + 30);
        for size in [(1366.0, 558.0), (390.0, 456.0)] {
            let picture = Stage::new(words, subject, size).still(&snapshot, history.now());
            for (broker, offset) in [(NodeId::broker(1), lost.offset), (leader.broker, newest)] {
                let is_shown =
                    picture.targets.iter().any(|it| it.hit == Hit::Record(partition, broker, offset));
                assert!(is_shown, "{subject:?} {size:?} {offset}: {:?}", texts(&picture));
            }
        }
    }
}

#[test]
fn pinned_records_and_the_send_button_follow_the_rules() {
    let mut findings = Findings::of_sandbox();
    for (name, script) in [("waits", WAITS), ("is lost", IS_LOST), ("is reread", IS_REREAD)] {
        let (mut history, stretch) = steady(script);
        for scene in ["cluster", "partition orders-0", "logs", "log orders-0", "group billing"] {
            let subject = Subject::parse(scene, &history.names()).expect("a scene");
            findings.check_frames(name, &mut history, subject, &[], stretch);
        }
    }
    findings.assert_none();
}
