//! FetchSnapshot: how a leader serves snapshots and how a follower handles them.
use super::replica::{Replica, c, epoch, ms, offer};
use kraftscope_core::id::Offset;
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::wire::{ErrorCode, FetchSnapshotResponse, Message};

/// A leader of epoch 5 with a snapshot `(3, 2)` of four records.
fn leader() -> Replica {
    let mut leader = Replica::leader(3, 5, &[(2, 3), (4, 3)]);
    leader.fetch(2, 7, 5);
    assert_eq!(leader.snapshot_of(3, 2, false), Some((3, 2)));
    leader.sent.clear();
    leader.told();
    leader
}

/// A follower in epoch 5 that has been directed to fetch the snapshot `(9, 4)`.
fn downloading() -> Replica {
    let mut follower = Replica::follower(3, 5, 2, &[(2, 3)]);
    follower.answer(2, follower.offered(9, 4));
    follower.told();
    follower
}

/// Source: `KafkaRaftClientSnapshotTest.testFetchSnapshotRequestAsLeader`, `testPartialFetchSnapshotRequestAsLeader`.
#[test]
fn a_leader_serves_a_snapshot_in_chunks() {
    let mut leader = leader();
    let part = |r: &FetchSnapshotResponse| (r.error, r.size, r.position, r.records.len());
    assert_eq!(part(&leader.fetch_snapshot(2, 3, 2, 0)), (ErrorCode::None, 4, 0, 2));
    assert_eq!(part(&leader.fetch_snapshot(2, 3, 2, 2)), (ErrorCode::None, 4, 2, 2));
    assert_eq!(part(&leader.fetch_snapshot(2, 3, 2, 3)), (ErrorCode::None, 4, 3, 1));
}

/// Source: `KafkaRaftClientSnapshotTest.testFetchSnapshotRequestMissingSnapshot`.
#[test]
fn an_unknown_snapshot_is_not_found() {
    let mut leader = leader();
    assert_eq!(leader.fetch_snapshot(2, 3, 1, 0).error, ErrorCode::SnapshotNotFound);
    assert_eq!(leader.fetch_snapshot(2, 4, 4, 0).error, ErrorCode::SnapshotNotFound);
    let refused = leader.told();
    let error = ErrorCode::SnapshotNotFound;
    assert_eq!(refused, [Note::QuorumRequestRefused { from: c(2), error, epoch: epoch(5) }; 2]);
}

/// Source: `KafkaRaftClientSnapshotTest.testFetchResponseWithSnapshotId`.
#[test]
fn a_follower_fetches_the_snapshot_and_resets_its_log_to_it() {
    let mut follower = downloading();
    assert_eq!(follower.asked_for_part(2), (9, 4, 0));
    follower.receive_part(follower.part(9, 4, 0, 3, 3));
    let log = follower.quorum.log();
    assert_eq!((log.start(), log.end(), log.flushed()), (Offset(9), Offset(9), Offset(9)));
    assert_eq!((follower.hw(), follower.quorum.committed()), (Some(9), Offset(9)));
    assert!(follower.quorum.disk.epochs.is_empty());
    assert_eq!(follower.quorum.snapshots().latest_id(), Some(super::replica::snapshot_id(9, 4)));
    let leader = c(2);
    let from = Offset(3);
    let end = Offset(9);
    let done = Note::SnapshotDownloaded { leader, from, end, epoch: epoch(4), records: 3 };
    assert_eq!(follower.told(), [done]);
    let fetch = follower.asked_to_fetch(2);
    assert_eq!((fetch.fetch_offset, fetch.last_fetched_epoch), (Offset(9), Some(epoch(4))));
    follower.answer(2, follower.fetched(&[(4, 1), (5, 1)], Some(10)));
    assert_eq!((follower.leo(), follower.hw()), (11, Some(10)));
}

/// Source: `KafkaRaftClientSnapshotTest.testFetchSnapshotResponseMissingSnapshot`.
#[test]
fn a_download_is_abandoned_if_the_leader_has_deleted_the_snapshot() {
    let mut follower = downloading();
    follower.receive_part(follower.part(9, 4, 0, 2, 5));
    follower.advance(ms(1500));
    let error = ErrorCode::SnapshotNotFound;
    follower.receive_part(FetchSnapshotResponse { error, ..follower.part(9, 4, 2, 0, 0) });
    assert_eq!(follower.remaining(Timer::QuorumFetch), Some(ms(2000)));
    assert_eq!(follower.asked_to_fetch(2).fetch_offset, Offset(3));
    let abandoned = Note::SnapshotAbandoned { end: Offset(9), epoch: epoch(4), records: 2 };
    assert_eq!(follower.told(), [abandoned]);
}

/// Source: `KafkaRaftClient.handleUnexpectedError`, `RequestManager`: the connection backs off.
#[test]
fn a_rejected_position_is_a_failure_and_does_not_restart_the_fetch_timer() {
    let mut follower = downloading();
    follower.advance(ms(1500));
    let error = ErrorCode::PositionOutOfRange;
    follower.receive_part(FetchSnapshotResponse { error, ..follower.part(9, 4, 0, 0, 0) });
    assert_eq!(follower.remaining(Timer::QuorumFetch), Some(ms(500)));
    assert_eq!(follower.remaining(Timer::QuorumBackoff(c(2))), Some(ms(20)));
}

/// Source: `KafkaRaftClientSnapshotTest.testFetchSnapshotResponseWithInvalidId`.
#[test]
fn a_chunk_with_the_wrong_snapshot_or_position_is_ignored() {
    for wrong in [(8, 4, 0), (9, 3, 0), (9, 4, 1)] {
        let mut follower = downloading();
        follower.receive_part(follower.part(wrong.0, wrong.1, wrong.2, 2, 2));
        assert_eq!((follower.leo(), follower.quorum.download().map(|d| d.records.len())), (3, Some(0)));
    }
}

/// Source: `RaftLog.createNewSnapshotUnchecked`: a snapshot that is already stored is not fetched again.
#[test]
fn an_existing_snapshot_is_not_fetched_again() {
    let mut follower = Replica::follower(3, 5, 2, &[(2, 3)]);
    follower.answer(2, follower.fetched(&[(4, 3)], Some(6)));
    assert_eq!(follower.snapshot(4, false), Some((4, 4)));
    follower.answer(2, follower.offered(4, 4));
    assert_eq!(follower.asked_to_fetch(2).fetch_offset, Offset(6));
}

/// Source: `KafkaRaftClient.handleFetchSnapshotResponse` ("Full log truncation expected but didn't happen").
#[test]
fn a_snapshot_that_does_not_replace_the_log_halts_the_replica() {
    let mut follower = Replica::follower(3, 7, 2, &[(2, 3), (6, 1)]);
    follower.answer(2, follower.offered(9, 4));
    follower.receive_part(follower.part(9, 4, 0, 3, 3));
    assert!(follower.has_exited && follower.quorum.halted().is_some());
}

/// Source: KIP-630: the whole exchange, from the snapshot id to the last record.
#[test]
fn a_replica_that_was_down_for_a_long_time_catches_up_from_a_snapshot() {
    let mut leader = leader();
    leader.append(4);
    leader.fetch(2, 11, 5);
    leader.snapshot_of(10, 3, true);
    let mut follower = Replica::boot_as(
        3,
        3,
        super::replica::disk(super::replica::elected(5, 1), &[(2, 2)]),
        super::replica::settings(kraftscope_core::release::Release::V4_2),
    );
    let mut parts = 0;
    while follower.leo() < leader.leo() {
        let request = follower.asked(1).cloned().expect("the follower has sent a fetch");
        parts += u32::from(matches!(request, Message::FetchSnapshotRequest(_)));
        let response = leader.request(c(3), request).expect("an immediate response");
        follower.answer(1, response);
    }
    assert_eq!((parts, follower.quorum.log().start(), follower.leo()), (1, Offset(10), leader.leo()));
    assert_eq!(follower.quorum.snapshots().latest(), leader.quorum.snapshots().latest());
    assert_eq!(offer(&leader.fetch(3, 1, 2).expect("not parked")), Some((10, 5)));
}
