//! L1 to L7.

use super::harness::{Lab, broker};
use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::record::{Entry, MetadataRecord};
use kraftscope_core::time::Time;

/// Source: KafkaReplication.tla, TypeOk.
#[test]
fn l1_detects_a_high_watermark_beyond_the_log_end() {
    let mut lab = Lab::new();
    let leo = lab.log(2).leo();
    lab.copy(2).hw = leo.plus(5);
    assert_eq!(lab.look(broker(2), vec![]), ["L1"]);
}

/// Source: KIP-101.
#[test]
fn l2_detects_a_decreasing_epoch() {
    let mut lab = Lab::new();
    let (node, body) = (lab.follower(0), MetadataRecord::NoOp);
    let disk = &mut lab.quorum(node).disk;
    disk.log.append(Entry { epoch: LeaderEpoch(0), body });
    disk.log.flush();
    assert!(lab.look(node, vec![]).contains(&"L2"));
}

/// Source: KAFKA-18723.
#[test]
fn l2_detects_a_record_from_an_epoch_that_the_replica_does_not_know_yet() {
    let mut lab = Lab::new();
    let entry = Entry { epoch: LeaderEpoch(3), body: Lab::record(0) };
    lab.log(2).append(entry, Time::ZERO);
    assert_eq!(lab.look(broker(2), vec![]), ["L5", "L2"]);
}

/// Source: KAFKA-7415.
#[test]
fn l3_detects_a_leader_that_did_not_store_its_epoch_start_offset() {
    let mut lab = Lab::new();
    lab.copy(1).leader_epoch = LeaderEpoch(1);
    let broken = lab.look(broker(1), vec![]);
    assert!(broken.contains(&"L3"), "{broken:?}");
}

/// Source: Partition.makeFollower.
#[test]
fn l6_detects_a_decreasing_partition_epoch() {
    let mut lab = Lab::new();
    let known = lab.copy(3).partition_epoch;
    lab.copy(3).partition_epoch = known.next();
    assert_eq!(lab.look(broker(3), vec![]), Vec::<&str>::new());
    lab.copy(3).partition_epoch = known;
    assert_eq!(lab.look(broker(3), vec![]), ["L6"]);
}

/// Source: LeaderEpochFileCache.
#[test]
fn l3_detects_a_missing_epoch_cache_entry() {
    let mut lab = Lab::new();
    let entry = Entry { epoch: LeaderEpoch(3), body: Lab::record(0) };
    lab.log(2).log.append(entry);
    assert_eq!(lab.look(broker(2), vec![]), ["L5", "L3", "L2"]);
}

/// Source: Raft, Log Matching.
#[test]
fn l4_detects_different_records_with_the_same_offset_and_epoch() {
    let mut lab = Lab::new();
    lab.append(1, 0);
    lab.append(2, 1);
    assert!(lab.look(broker(1), vec![]).contains(&"L4"));
}

/// Source: raft.tla.
#[test]
fn l5_detects_an_entry_from_an_epoch_without_a_leader() {
    let mut lab = Lab::new();
    lab.log(3).append(Entry { epoch: LeaderEpoch(8), body: Lab::record(0) }, Time::ZERO);
    assert_eq!(lab.look(broker(3), vec![]), ["L5", "L2"]);
}

/// Source: raft.tla.
#[test]
fn l5_detects_a_metadata_record_that_a_leader_writes_in_another_epoch() {
    let mut lab = Lab::new();
    let node = lab.active();
    let disk = &mut lab.quorum(node).disk;
    let epoch = LeaderEpoch(99);
    disk.epochs.assign(epoch, disk.log.end());
    disk.log.append(Entry { epoch, body: MetadataRecord::NoOp });
    disk.log.flush();
    assert_eq!(lab.look(node, vec![]), ["L5"]);
}

/// Source: RaftEventSimulationTest, MonotonicEpoch.
#[test]
fn l6_detects_a_decreasing_stored_epoch() {
    let mut lab = Lab::new();
    let node = lab.follower(0);
    lab.quorum(node).disk.election.leader_epoch = LeaderEpoch(0);
    assert!(lab.look(node, vec![]).contains(&"L6"));
}

/// Source: Raft, Leader Append-Only.
#[test]
fn l7_detects_a_leader_that_truncates_its_log() {
    let mut lab = Lab::new();
    let leo = lab.log(1).leo();
    lab.log(1).truncate_to(Offset(leo.0 - 1));
    assert!(lab.look(broker(1), vec![]).contains(&"L7"));
}

/// Source: `UnifiedLog`: the high watermark is never below the log start offset.
#[test]
fn l1_detects_a_log_start_above_the_high_watermark() {
    let mut lab = Lab::new();
    let end = lab.log(3).leo();
    lab.log(3).log.drop_before(end);
    lab.copy(3).hw = Offset(1);
    let broken = lab.look(broker(3), vec![]);
    assert!(broken.contains(&"L1"), "{broken:?}");
}

/// Source: LeaderEpochFileCache: one entry per epoch, plus at most one more at the end.
#[test]
fn l3_detects_a_stray_entry_in_the_middle_of_the_epoch_cache() {
    let mut lab = Lab::new();
    lab.log(2).epochs.assign(LeaderEpoch(4), Offset(2));
    lab.append(2, 0);
    let broken = lab.look(broker(2), vec![]);
    assert!(broken.contains(&"L3"), "{broken:?}");
}
