//! S18 and O1 to O5: sites and tiered storage.

use super::harness::{Harness, ORDERS, broker};
use kraftscope_core::check::{InvariantId, State};
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::replication::IsrState;
use kraftscope_core::scenario::Scenario;

/// A cluster in which all but the last few records of [`ORDERS`] are only in the remote tier.
fn tiered() -> Harness {
    let text = "topic orders replicas 3 first-broker 1 segment.bytes 3 remote.storage.enable true \
        local.retention.bytes 3\nproducer topics orders interval 400ms\nset remote.log.storage.system.enable true\n\
        set remote.log.manager.task.interval.ms 500\nset log.retention.check.interval.ms 500\n----\n";
    let mut harness = Harness::of(Scenario::parse(text).unwrap().genesis);
    assert!(harness.log(2).log.start() > Offset(6) && harness.log(2).log_start() == Offset(0));
    harness
}

/// Source: `min.insync.replicas`; KIP-1290.
#[test]
fn s18_detects_a_commit_within_one_site() {
    let text = "brokers 4\nsite east b1 b2 c1\nsite west b3 b4 c2 c3\n\
        topic orders replicas 4 min.insync.replicas 3 first-broker 1\nproducer topics orders interval 400ms\n----\n";
    let mut harness = Harness::of(Scenario::parse(text).unwrap().genesis);
    assert!(matches!(harness.checker.state(InvariantId::S18 as u32), Some(State::Holds { checked: 1.. })));
    harness.append(2, 900);
    let offset = harness.append(1, 900);
    harness.leader().isr = IsrState::Committed { isr: NodeList::brokers(&[1, 2]) };
    harness.copy(1).hw = offset.next();
    assert!(harness.look(broker(1), vec![]).contains(&"S18"));
}

/// Source: `RemoteLogManager.candidateLogSegments`.
#[test]
fn o1_detects_the_upload_of_an_uncommitted_record() {
    let mut harness = tiered();
    let from = harness.append(1, 900);
    let started = |to| vec![Note::SegmentUploadStarted { partition: ORDERS, from: Offset(0), to }];
    assert!(harness.look(broker(1), started(from)).is_empty());
    assert_eq!(harness.look(broker(1), started(from.next())), ["O1"]);
}

/// Source: `UnifiedLog.deletableSegments`; KAFKA-15241.
#[test]
fn o2_detects_the_deletion_of_a_segment_that_was_not_uploaded() {
    let mut harness = tiered();
    let start = harness.log(2).log.start();
    let end = harness.log(2).leo();
    let deleted =
        |to| vec![Note::LocalSegmentsDeleted { partition: ORDERS, from: Offset(0), to, segments: 1 }];
    assert!(harness.look(broker(2), deleted(start)).is_empty());
    assert_eq!(harness.look(broker(2), deleted(end)), ["O2"]);
}

/// Source: `RemoteLogManager.read`.
#[test]
fn o3_detects_a_remote_read_from_another_epoch() {
    let mut harness = tiered();
    let consumer = NodeId::consumer(1);
    let from = Offset(1);
    let to = Offset(3);
    let read = |epoch| vec![Note::RemoteSegmentRead { partition: ORDERS, consumer, from, to, epoch }];
    assert!(harness.look(broker(1), read(LeaderEpoch(0))).is_empty());
    assert_eq!(harness.look(broker(1), read(LeaderEpoch(1))), ["O3"]);
}

/// Source: KAFKA-15351.
#[test]
fn o4_detects_remote_segments_that_were_deleted_above_the_log_start() {
    let mut harness = tiered();
    harness.world.remote = Some(Box::default());
    let deleted =
        Note::RemoteSegmentsDeleted { partition: ORDERS, from: Offset(0), to: Offset(3), segments: 1 };
    assert_eq!(harness.look(broker(1), vec![deleted]), ["O4"]);
}

/// Source: `TierStateMachine.buildRemoteLogAuxState`.
#[test]
fn o5_detects_a_bootstrap_without_the_producers_or_the_epochs() {
    for forgets_epochs in [false, true] {
        let mut harness = tiered();
        let offset = harness.log(2).log.start();
        let done = Note::FollowerBootstrapped {
            partition: ORDERS,
            start: Offset(0),
            offset,
            epochs: 1,
            producers: 1,
        };
        assert!(harness.look(broker(2), vec![done]).is_empty());
        match forgets_epochs {
            true => harness.log(2).epochs.truncate_from_start(offset),
            false => harness.log(2).producers = Default::default(),
        }
        assert_eq!(harness.look(broker(2), vec![done]), ["O5"]);
    }
}
