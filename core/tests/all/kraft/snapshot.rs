//! Snapshots and the log: which snapshots can be created, what is deleted when the log start advances, and how fetches
//! are answered.
use super::replica::{Replica, count, disk, elected, epoch, offer, settings, snapshot_id};
use kraftscope_core::config::Settings;
use kraftscope_core::id::Offset;
use kraftscope_core::kraft::{Quorum, QuorumDisk, Snapshots, Validity};
use kraftscope_core::node::Loss;
use kraftscope_core::note::Note;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::release::Release;
use std::sync::Arc;

/// A leader of epoch 5 with these runs of records, all committed.
fn committed_leader(runs: &[(u32, u64)]) -> Replica {
    let mut leader = Replica::leader(3, 5, runs);
    let end = leader.leo();
    leader.fetch(2, end, 5);
    assert_eq!(leader.hw(), Some(end));
    leader.sent.clear();
    leader.told();
    leader
}

fn ids(snapshots: &Snapshots) -> Vec<(u64, u32)> {
    snapshots.iter().map(|snapshot| (snapshot.id.end.0, snapshot.id.epoch.0)).collect()
}

/// A disk with these runs of records, cleaned so that the log starts at the snapshot `(end, epoch)`.
fn disk_from(end: u64, runs: &[(u32, u64)]) -> QuorumDisk {
    let mut leader = committed_leader(runs);
    leader.snapshot(end, true).expect("the snapshot covers only committed records");
    leader.quorum.disk.clone()
}

/// Source: `KafkaMetadataLogTest.testCreateSnapshot`, `SnapshotWriterReaderTest`: header, data, footer.
#[test]
fn a_snapshot_id_is_its_end_offset_and_the_epoch_of_its_last_record() {
    let mut leader = committed_leader(&[(2, 3), (4, 3)]);
    assert_eq!(leader.snapshot_of(4, 2, false), Some((4, 4)));
    assert_eq!(leader.snapshot(3, false), Some((3, 2)));
    assert_eq!(ids(leader.quorum.snapshots()), [(3, 2), (4, 4)]);
    let frozen = leader.quorum.snapshots().latest().expect("a snapshot exists");
    let header = MetadataRecord::SnapshotHeader;
    let footer = MetadataRecord::SnapshotFooter;
    assert_eq!(frozen.records, [header, MetadataRecord::NoOp, MetadataRecord::NoOp, footer]);
    let created = |end: u64, e, records| Note::SnapshotCreated { end: Offset(end), epoch: epoch(e), records };
    assert_eq!(leader.told(), [created(4, 4, 4), created(3, 2, 2)]);
}

/// Source: `KafkaMetadataLogTest.testCreateSnapshotLaterThanHighWatermark`, `testCreateSnapshotBeforeLogStartOffset`,
/// `testCreateExistingSnapshot`.
#[test]
fn a_snapshot_lies_between_log_start_and_high_watermark_and_is_made_once() {
    let mut leader = committed_leader(&[(2, 3), (4, 3)]);
    leader.append(2);
    assert_eq!(leader.snapshot(8, false), None);
    assert_eq!(leader.snapshot(0, false), None);
    assert_eq!(leader.snapshot(5, true), Some((5, 4)));
    assert_eq!(leader.snapshot(5, false), None);
    assert_eq!(leader.snapshot(4, false), None);
    assert_eq!(leader.snapshot(7, false), Some((7, 5)));
}

/// Source: `KafkaMetadataLogTest.testUpdateLogStartOffset`, `testUpdateLogStartOffsetWillRemoveOlderSnapshot`.
#[test]
fn cleaning_moves_the_log_start_to_the_snapshot_and_deletes_older_snapshots() {
    let mut leader = committed_leader(&[(2, 3), (4, 3)]);
    leader.snapshot(3, false);
    assert_eq!(leader.snapshot(5, true), Some((5, 4)));
    assert_eq!(ids(leader.quorum.snapshots()), [(5, 4)]);
    let log = leader.quorum.log();
    assert_eq!((log.start(), log.end(), log.get(Offset(4))), (Offset(5), Offset(7), None));
    let lines: Vec<_> = leader.quorum.disk.epochs.entries().iter().map(|l| (l.epoch.0, l.start.0)).collect();
    assert_eq!(lines, [(4, 5), (5, 6)]);
    assert_eq!(leader.told().last(), Some(&Note::MetadataLogCleaned { from: Offset(0), to: Offset(5) }));
    assert_eq!(leader.hw(), Some(7));
}

/// Source: `KafkaMetadataLogTest.testDeleteSnapshots`, `testSoftRetentionLimit`: the oldest snapshots are deleted first
/// and the latest is kept.
#[test]
fn the_retention_limit_is_soft_and_the_latest_snapshot_stays() {
    let limits = Settings { metadata_max_retention_records: 12, ..settings(Release::V4_2) };
    let mut leader = Replica::leader_with(1, 1, &[], limits);
    let mut starts = vec![];
    for _ in 0..4 {
        leader.append(5);
        let end = leader.leo();
        leader.snapshot(end, false);
        leader.clean();
        starts.push((leader.quorum.log().start().0, ids(leader.quorum.snapshots()).len()));
    }
    // The total is 8, 15, 9 and 16 records before each cleaning.
    assert_eq!(starts, [(0, 1), (11, 1), (11, 2), (16, 2)]);
}

/// Source: `KafkaMetadataLogTest.testCreateReplicatedLogTruncatesFully`: the replica downloaded a snapshot and crashed
/// before it could reset its log.
#[test]
fn a_log_that_ends_before_its_snapshot_is_reset_to_it_at_startup() {
    let later = disk_from(5, &[(2, 3), (4, 3)]);
    let disk = QuorumDisk { snapshots: later.snapshots, ..disk(elected(5, 2), &[(2, 3)]) };
    let replica = Replica::boot(3, disk);
    let log = replica.quorum.log();
    assert_eq!((log.start(), log.end()), (Offset(5), Offset(5)));
    assert_eq!(replica.quorum.committed(), Offset(5));
    assert!(replica.quorum.disk.epochs.is_empty());
    let fetch = replica.asked_to_fetch(2);
    assert_eq!((fetch.fetch_offset, fetch.last_fetched_epoch), (Offset(5), Some(epoch(4))));
}

/// Source: `KafkaMetadataLogTest.testDoesntTruncateFully`; `LogLoader.load` drops an epoch cache entry that starts at
/// the end of an empty log, so the last epoch is the snapshot's.
#[test]
fn a_log_that_reaches_its_snapshot_is_unchanged() {
    for (end, clean) in [(5, false), (5, true), (7, true)] {
        let mut leader = committed_leader(&[(2, 3), (4, 3)]);
        leader.snapshot(end, clean);
        let before = leader.quorum.disk.clone();
        let replica = Replica::boot(3, leader.quorum.disk.clone());
        let lines = if end == 7 { &[] } else { before.epochs.entries() };
        assert_eq!((&replica.quorum.disk.log, replica.quorum.disk.epochs.entries()), (&before.log, lines));
        assert_eq!(replica.quorum.disk.last_epoch(), before.last_epoch());
    }
}

/// Source: a broker's metadata log is never flushed (`followersAlwaysFlush`), but its snapshots are durable once
/// frozen.
#[test]
fn a_power_loss_leaves_the_snapshot_and_a_log_that_starts_at_its_end() {
    let mut lost = committed_leader(&[(2, 3), (4, 3)]);
    lost.snapshot(5, false);
    let mut disk = QuorumDisk { log: Default::default(), ..lost.quorum.disk.clone() };
    lost.quorum.disk.log.iter(Offset(0), Offset(7)).for_each(|(_, entry)| {
        disk.log.append(*entry);
    });
    assert_eq!(disk.crash(Loss::Unflushed), 2);
    assert_eq!((disk.log.start(), disk.log.end(), disk.last_epoch()), (Offset(5), Offset(5), Some(epoch(4))));
    assert_eq!(ids(&disk.snapshots), [(5, 4)]);
}

/// Source: `KafkaMetadataLogTest.testValidateOffsetLessThanOldestSnapshotOffset`,
/// `testValidateOffsetEqualToOldestSnapshotOffset`, `testValidateOffsetAndEpochLessThanOldestSnapshotAndEpoch`,
/// `testValidateEpochLessThanFirstEpochInLog`, `testValidateOffsetGreatThanEndOffset`, `testValidateValidEpochAndOffset`.
#[test]
fn a_log_is_valid_diverges_or_needs_a_snapshot() {
    let disk = disk_from(5, &[(2, 3), (4, 3)]);
    let validate = |offset, e| disk.validate(Offset(offset), epoch(e));
    let snapshot = Validity::Snapshot(snapshot_id(5, 4));
    assert_eq!(validate(4, 4), snapshot);
    assert_eq!(validate(5, 5), snapshot);
    assert_eq!(validate(6, 3), snapshot);
    assert_eq!(validate(0, 0), snapshot);
    for valid in [(5, 4), (6, 4), (7, 5)] {
        assert_eq!(validate(valid.0, valid.1), Validity::Valid);
    }
    let diverging =
        |e, end| Validity::Diverging(kraftscope_core::epochs::EpochEnd { epoch: epoch(e), end: Offset(end) });
    assert_eq!(validate(7, 4), diverging(4, 6));
    assert_eq!(validate(8, 5), diverging(5, 7));
    assert_eq!(validate(7, 9), diverging(5, 7));
}

/// Source: `KafkaMetadataLogTest.testValidateEpochLessThanFirstEpochInLog`: a divergence before the log start is
/// reported at the offset and epoch of the oldest snapshot.
#[test]
fn an_epoch_below_the_log_ends_at_the_oldest_snapshot() {
    let mut full = disk(elected(5, 2), &[]);
    full.snapshots = disk_from(5, &[(1, 6)]).snapshots;
    let mut replica = Replica::boot(3, full);
    replica.answer(2, replica.fetched(&[(3, 2)], None));
    let end = replica.quorum.disk.end_offset_for_epoch(epoch(2));
    assert_eq!((end.epoch, end.end), (epoch(1), Offset(5)));
}

/// Source: `KafkaRaftClient.tryCompleteFetchRequest`, `testFetchRequestOffsetAtZero`: the snapshot is always cheaper
/// than the log.
#[test]
fn an_empty_replica_gets_the_snapshot_even_if_the_log_is_complete() {
    let mut leader = committed_leader(&[(4, 6)]);
    leader.snapshot(5, false);
    let answer = leader.fetch(2, 0, 0).expect("not parked");
    assert_eq!(offer(&answer), Some((5, 4)));
    assert_eq!(leader.quorum.log().start(), Offset(0));
}

/// Source: `KafkaRaftClientSnapshotTest.testFetchRequestAtLogStartOffsetWithValidEpoch`, `…WithInvalidEpoch`.
#[test]
fn a_fetch_at_the_log_start_is_valid_only_with_the_epoch_of_the_snapshot() {
    let mut leader = committed_leader(&[(2, 3), (4, 3)]);
    leader.snapshot(4, true);
    assert_eq!(offer(&leader.fetch(2, 4, 3).expect("not parked")), Some((4, 4)));
    let answer = leader.fetch(2, 4, 4).expect("not parked");
    assert_eq!((offer(&answer), count(&answer)), (None, 3));
}

/// Source: `KafkaRaftClientTest`, `LeaderState.updateReplicaState`: only valid fetches count.
#[test]
fn a_fetch_that_needs_a_snapshot_counts_neither_as_progress_nor_for_check_quorum() {
    let mut leader = committed_leader(&[(4, 6)]);
    leader.snapshot(7, true);
    let before = (leader.state().voters().to_vec(), leader.state().fetched_voters());
    leader.fetch(3, 5, 4);
    assert_eq!((leader.state().voters().to_vec(), leader.state().fetched_voters()), before);
}

/// Source: `KafkaMetadataLog.lastFetchedEpoch`: an empty log has the epoch of its snapshot.
#[test]
fn a_replica_with_only_a_snapshot_votes_with_the_snapshots_epoch() {
    let disk = disk_from(7, &[(4, 6)]);
    let mut replica = Replica::boot(3, QuorumDisk { election: elected(6, 2), ..disk });
    replica.fire(kraftscope_core::node::Timer::QuorumFetch);
    let vote = replica.asked_for_vote(2);
    assert_eq!((vote.last_offset, vote.last_offset_epoch), (Offset(7), Some(epoch(5))));
    assert!(!replica.vote(super::replica::vote_request(3, 7, 4, 9, true)).vote_granted);
    assert!(replica.vote(super::replica::vote_request(3, 7, 5, 7, true)).vote_granted);
}

/// Source: `UnifiedLog`: when a log is opened, its high watermark is its start offset.
#[test]
fn a_starting_replica_treats_its_log_start_as_committed() {
    let me = super::replica::key(1);
    let voters = super::replica::keys(3);
    let quorum = Quorum::new(me, voters, Arc::new(settings(Release::V4_2)), disk_from(5, &[(2, 3), (4, 3)]));
    assert_eq!((quorum.committed(), quorum.high_watermark()), (Offset(5), None));
}
