//! The log start offset: DeleteRecords, retention, and how followers keep up with it.

use super::harness::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::node::{CommandResult, Loss, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::release::Release;
use kraftscope_core::replication::ReplicaDisk;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Fetcher};

/// Two replicas with five records that both know are committed.
fn five() -> Harness {
    let mut harness = Harness::new(&[1, 2], &[1, 2]);
    harness.produce(B1, Acks::All, 5);
    harness.advance(Span::secs(1));
    assert_eq!((harness.hw(B1), harness.hw(B2)), (5, 5));
    harness
}

/// Source: Partition.deleteRecordsOnLeader, DelayedDeleteRecords: the request completes once every live follower has
/// advanced its log start.
#[test]
fn a_deletion_completes_when_the_followers_reach_the_new_log_start() {
    let mut harness = five();
    assert_eq!(harness.delete_records(B1, Some(3)), []);
    harness.assert_note(B1, Note::LogStartMoved { partition: TP, from: Offset(0), to: Offset(3) });
    assert_eq!((harness.start_of(B1), harness.start_of(B2)), (3, 0));
    assert_eq!(harness.timer(B1, Timer::DelayedDelete(0)), Some(Span::secs(60)));
    harness.advance(Span::secs(1));
    assert_eq!(harness.start_of(B2), 3);
    assert_eq!(harness.replies, [CommandResult::Done]);
    assert_eq!(harness.timer(B1, Timer::DelayedDelete(0)), None);
}

/// Source: Partition.lowWatermarkIfLeader: brokers that are not alive do not count.
#[test]
fn a_fenced_follower_does_not_block_a_deletion() {
    let mut harness = five();
    harness.crash(B2, Loss::Nothing);
    assert_eq!(harness.delete_records(B1, Some(3)), []);
    harness.image.brokers.get_mut(&B2).unwrap().fenced = true;
    harness.publish();
    assert_eq!(harness.replies, [], "fencing does not check a waiting request again");
    assert_eq!(harness.delete_records(B1, Some(4)), [CommandResult::Done]);
}

/// Source: DelayedDeleteRecords.onExpiration.
#[test]
fn a_deletion_times_out_if_a_follower_does_not_apply_it() {
    let mut harness = five();
    harness.crash(B2, Loss::Nothing);
    harness.delete_records(B1, Some(3));
    harness.advance(Span::secs(60));
    assert_eq!(harness.replies, [CommandResult::Refused(ErrorCode::RequestTimedOut)]);
    assert_eq!(harness.start_of(B1), 3);
}

/// Source: UnifiedLog.maybeIncrementLogStartOffset; DeleteRecordsRequest.HIGH_WATERMARK.
#[test]
fn only_committed_records_can_be_deleted() {
    let mut harness = five();
    harness.crash(B2, Loss::Nothing);
    harness.produce(B1, Acks::One, 1);
    let refused = CommandResult::Refused(ErrorCode::OffsetOutOfRange);
    assert_eq!(harness.delete_records(B1, Some(6)), [refused]);
    assert_eq!(harness.start_of(B1), 0);
    harness.delete_records(B1, None);
    assert_eq!(harness.start_of(B1), 5);
}

/// Source: Partition.deleteRecordsOnLeader, DelayedDeleteRecords.tryComplete.
#[test]
fn only_a_leader_deletes() {
    let mut harness = five();
    let refused = CommandResult::Refused(ErrorCode::NotLeaderOrFollower);
    assert_eq!(harness.delete_records(B2, Some(3)), [refused]);
    assert_eq!(harness.delete_records(B1, Some(3)), []);
    harness.elect(Some(B2), &[1, 2]);
    assert_eq!(harness.replies, [refused]);
}

/// Source: UnifiedLog.maybeIncrementLogStartOffset: deleted records stay deleted, and a smaller offset is not an error.
#[test]
fn the_log_start_never_decreases() {
    let mut harness = five();
    harness.delete_records(B1, Some(3));
    harness.advance(Span::secs(1));
    harness.replies.clear();
    assert_eq!(harness.delete_records(B1, Some(2)), [CommandResult::Done]);
    assert_eq!(harness.start_of(B1), 3);
    harness.crash(B1, Loss::Nothing);
    harness.restart(B1);
    assert_eq!((harness.start_of(B1), harness.leo(B1)), (3, 5));
}

/// Source: LeaderEpochFileCache.truncateFromStart; Partition.readRecords.
#[test]
fn the_epoch_cache_follows_the_log_start_and_reads_below_it_are_rejected() {
    let mut harness = Harness::new(&[1, 2], &[]);
    harness.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(5);
    harness.start(B1, disk_with(&[(0, 3), (2, 3)], 6));
    harness.publish();
    assert_eq!(harness.delete_records(B1, Some(4)), []);
    assert_eq!(harness.cache(B1), [(2, 4), (5, 6)]);
    let below = harness.ask(TP, 3, None);
    harness.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![below]);
    assert_eq!(harness.answers(), [Answer::Error(ErrorCode::OffsetOutOfRange)]);
    let at = harness.ask(TP, 4, None);
    harness.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![at]);
    assert_eq!(harness.answers(), [Answer::Records(vec![4, 5], 6)]);
}

/// Source: AbstractFetcherThread.fetchOffsetAndTruncate (3.11): the whole log is deleted.
#[test]
fn a_follower_that_ends_before_the_leaders_log_start_resets_its_log_to_it() {
    let mut harness = five();
    harness.crash(B2, Loss::Nothing);
    harness.elect(Some(B1), &[1]);
    harness.produce(B1, Acks::All, 5);
    harness.delete_records(B1, Some(8));
    harness.restart(B2);
    harness.advance(Span::secs(3));
    assert_eq!((harness.start_of(B2), harness.leo(B2)), (8, 10));
    assert_eq!(harness.log(B2), harness.log(B1));
    assert_eq!(harness.cache(B2), [(1, 8)]);
}

/// Source: UnifiedLog.truncateTo, which calls truncateFullyAndStartAt for an offset before the first segment.
#[test]
fn a_follower_that_starts_after_the_leaders_log_end_resets_its_log() {
    let mut harness = five();
    harness.delete_records(B1, None);
    harness.advance(Span::secs(1));
    assert_eq!((harness.start_of(B2), harness.leo(B2)), (5, 5));
    harness.crash(B1, Loss::Nothing);
    harness.start(B1, ReplicaDisk::default());
    harness.publish();
    harness.elect(Some(B1), &[1]);
    harness.produce(B1, Acks::All, 2);
    harness.advance(Span::secs(3));
    assert_eq!((harness.start_of(B2), harness.leo(B2)), (0, 2));
    assert_eq!(harness.log(B2), harness.log(B1));
}

/// Source: UnifiedLog.deletableSegments: only segments below the high watermark.
#[test]
fn a_size_limit_deletes_no_uncommitted_record() {
    let mut settings = Settings::of(Release::V4_2);
    settings.log_retention_records = 0;
    settings.log_retention_check_interval = Span::millis(1000);
    let mut harness = Harness::with(settings, &[1, 2], &[1, 2], &[1, 2]);
    harness.produce(B1, Acks::All, 5);
    harness.advance(Span::secs(6));
    assert_eq!((harness.start_of(B1), harness.start_of(B2)), (5, 5));
    harness.crash(B2, Loss::Nothing);
    harness.produce(B1, Acks::One, 9);
    harness.advance(Span::secs(6));
    assert_eq!((harness.start_of(B1), harness.leo(B1)), (5, 14));
}
