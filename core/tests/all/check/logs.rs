//! L1 to L7.

use super::harness::{Harness, broker};
use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::record::{Entry, MetadataRecord};
use kraftscope_core::time::Time;

/// Source: KafkaReplication.tla, TypeOk.
#[test]
fn l1_detects_a_high_watermark_beyond_the_log_end() {
    let mut harness = Harness::new();
    let leo = harness.log(2).leo();
    harness.copy(2).hw = leo.plus(5);
    assert_eq!(harness.look(broker(2), vec![]), ["L1"]);
}

/// Source: KIP-101.
#[test]
fn l2_detects_a_decreasing_epoch() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let body = MetadataRecord::NoOp;
    let disk = &mut harness.quorum(node).disk;
    disk.log.append(Entry { epoch: LeaderEpoch(0), body });
    disk.log.flush();
    assert!(harness.look(node, vec![]).contains(&"L2"));
}

/// Source: KAFKA-18723.
#[test]
fn l2_detects_a_record_from_an_epoch_that_the_replica_does_not_know_yet() {
    let mut harness = Harness::new();
    let entry = Entry { epoch: LeaderEpoch(3), body: Harness::record(0) };
    harness.log(2).append(entry, Time::ZERO);
    assert_eq!(harness.look(broker(2), vec![]), ["L5", "L2"]);
}

/// Source: KAFKA-7415.
#[test]
fn l3_detects_a_leader_that_did_not_store_its_epoch_start_offset() {
    let mut harness = Harness::new();
    harness.copy(1).leader_epoch = LeaderEpoch(1);
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"L3"), "{broken:?}");
}

/// Source: Partition.makeFollower.
#[test]
fn l6_detects_a_decreasing_partition_epoch() {
    let mut harness = Harness::new();
    let known = harness.copy(3).partition_epoch;
    harness.copy(3).partition_epoch = known.next();
    assert_eq!(harness.look(broker(3), vec![]), Vec::<&str>::new());
    harness.copy(3).partition_epoch = known;
    assert_eq!(harness.look(broker(3), vec![]), ["L6"]);
}

/// Source: LeaderEpochFileCache.
#[test]
fn l3_detects_a_missing_epoch_cache_entry() {
    let mut harness = Harness::new();
    let entry = Entry { epoch: LeaderEpoch(3), body: Harness::record(0) };
    harness.log(2).log.append(entry);
    assert_eq!(harness.look(broker(2), vec![]), ["L5", "L3", "L2"]);
}

/// Source: Raft, Log Matching.
#[test]
fn l4_detects_different_records_with_the_same_offset_and_epoch() {
    let mut harness = Harness::new();
    harness.append(1, 0);
    harness.append(2, 1);
    assert!(harness.look(broker(1), vec![]).contains(&"L4"));
}

/// Source: raft.tla.
#[test]
fn l5_detects_an_entry_from_an_epoch_without_a_leader() {
    let mut harness = Harness::new();
    harness.log(3).append(Entry { epoch: LeaderEpoch(8), body: Harness::record(0) }, Time::ZERO);
    assert_eq!(harness.look(broker(3), vec![]), ["L5", "L2"]);
}

/// Source: raft.tla.
#[test]
fn l5_detects_a_metadata_record_that_a_leader_writes_in_another_epoch() {
    let mut harness = Harness::new();
    let node = harness.active();
    let disk = &mut harness.quorum(node).disk;
    let epoch = LeaderEpoch(99);
    disk.epochs.assign(epoch, disk.log.end());
    disk.log.append(Entry { epoch, body: MetadataRecord::NoOp });
    disk.log.flush();
    assert_eq!(harness.look(node, vec![]), ["L5"]);
}

/// Source: RaftEventSimulationTest, MonotonicEpoch.
#[test]
fn l6_detects_a_decreasing_stored_epoch() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    harness.quorum(node).disk.election.leader_epoch = LeaderEpoch(0);
    assert!(harness.look(node, vec![]).contains(&"L6"));
}

/// Source: Raft, Leader Append-Only.
#[test]
fn l7_detects_a_leader_that_truncates_its_log() {
    let mut harness = Harness::new();
    let leo = harness.log(1).leo();
    harness.log(1).truncate_to(Offset(leo.0 - 1));
    assert!(harness.look(broker(1), vec![]).contains(&"L7"));
}

/// Source: `UnifiedLog`: the high watermark is never below the log start offset.
#[test]
fn l1_detects_a_log_start_above_the_high_watermark() {
    let mut harness = Harness::new();
    let end = harness.log(3).leo();
    harness.log(3).log.drop_before(end);
    harness.copy(3).hw = Offset(1);
    let broken = harness.look(broker(3), vec![]);
    assert!(broken.contains(&"L1"), "{broken:?}");
}

/// Source: LeaderEpochFileCache: one entry per epoch, plus at most one more at the end.
#[test]
fn l3_detects_a_stray_entry_in_the_middle_of_the_epoch_cache() {
    let mut harness = Harness::new();
    harness.log(2).epochs.assign(LeaderEpoch(4), Offset(2));
    harness.append(2, 0);
    let broken = harness.look(broker(2), vec![]);
    assert!(broken.contains(&"L3"), "{broken:?}");
}
