//! The log start offset: DeleteRecords, retention, and how followers keep up with it.

use super::harness::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::node::{Loss, Outcome, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::release::Release;
use kraftscope_core::replication::ReplicaDisk;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Fetcher};

/// Two replicas with five records that both know are committed.
fn five() -> Lab {
    let mut lab = Lab::new(&[1, 2], &[1, 2]);
    lab.produce(B1, Acks::All, 5);
    lab.advance(Span::secs(1));
    assert_eq!((lab.hw(B1), lab.hw(B2)), (5, 5));
    lab
}

/// Source: Partition.deleteRecordsOnLeader, DelayedDeleteRecords: the request completes once every live follower has
/// advanced its log start.
#[test]
fn a_deletion_completes_when_the_followers_reach_the_new_log_start() {
    let mut lab = five();
    assert_eq!(lab.delete_records(B1, Some(3)), []);
    lab.assert_note(B1, Note::LogStartMoved { partition: TP, from: Offset(0), to: Offset(3) });
    assert_eq!((lab.start_of(B1), lab.start_of(B2)), (3, 0));
    assert_eq!(lab.timer(B1, Timer::DelayedDelete(0)), Some(Span::secs(60)));
    lab.advance(Span::secs(1));
    assert_eq!(lab.start_of(B2), 3);
    assert_eq!(lab.replies, [Outcome::Done]);
    assert_eq!(lab.timer(B1, Timer::DelayedDelete(0)), None);
}

/// Source: Partition.lowWatermarkIfLeader: brokers that are not alive do not count.
#[test]
fn a_fenced_follower_does_not_block_a_deletion() {
    let mut lab = five();
    lab.crash(B2, Loss::Nothing);
    assert_eq!(lab.delete_records(B1, Some(3)), []);
    lab.image.brokers.get_mut(&B2).unwrap().fenced = true;
    lab.publish();
    assert_eq!(lab.replies, [], "fencing does not check a waiting request again");
    assert_eq!(lab.delete_records(B1, Some(4)), [Outcome::Done]);
}

/// Source: DelayedDeleteRecords.onExpiration.
#[test]
fn a_deletion_times_out_if_a_follower_does_not_apply_it() {
    let mut lab = five();
    lab.crash(B2, Loss::Nothing);
    lab.delete_records(B1, Some(3));
    lab.advance(Span::secs(60));
    assert_eq!(lab.replies, [Outcome::Refused(ErrorCode::RequestTimedOut)]);
    assert_eq!(lab.start_of(B1), 3);
}

/// Source: UnifiedLog.maybeIncrementLogStartOffset; DeleteRecordsRequest.HIGH_WATERMARK.
#[test]
fn only_committed_records_can_be_deleted() {
    let mut lab = five();
    lab.crash(B2, Loss::Nothing);
    lab.produce(B1, Acks::One, 1);
    let refused = Outcome::Refused(ErrorCode::OffsetOutOfRange);
    assert_eq!(lab.delete_records(B1, Some(6)), [refused]);
    assert_eq!(lab.start_of(B1), 0);
    lab.delete_records(B1, None);
    assert_eq!(lab.start_of(B1), 5);
}

/// Source: Partition.deleteRecordsOnLeader, DelayedDeleteRecords.tryComplete.
#[test]
fn only_a_leader_deletes() {
    let mut lab = five();
    let refused = Outcome::Refused(ErrorCode::NotLeaderOrFollower);
    assert_eq!(lab.delete_records(B2, Some(3)), [refused]);
    assert_eq!(lab.delete_records(B1, Some(3)), []);
    lab.elect(Some(B2), &[1, 2]);
    assert_eq!(lab.replies, [refused]);
}

/// Source: UnifiedLog.maybeIncrementLogStartOffset: deleted records stay deleted, and a smaller offset is not an error.
#[test]
fn the_log_start_never_decreases() {
    let mut lab = five();
    lab.delete_records(B1, Some(3));
    lab.advance(Span::secs(1));
    lab.replies.clear();
    assert_eq!(lab.delete_records(B1, Some(2)), [Outcome::Done]);
    assert_eq!(lab.start_of(B1), 3);
    lab.crash(B1, Loss::Nothing);
    lab.restart(B1);
    assert_eq!((lab.start_of(B1), lab.leo(B1)), (3, 5));
}

/// Source: LeaderEpochFileCache.truncateFromStart; Partition.readRecords.
#[test]
fn the_epoch_cache_follows_the_log_start_and_reads_below_it_are_rejected() {
    let mut lab = Lab::new(&[1, 2], &[]);
    lab.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(5);
    lab.start(B1, disk_with(&[(0, 3), (2, 3)], 6));
    lab.publish();
    assert_eq!(lab.delete_records(B1, Some(4)), []);
    assert_eq!(lab.cache(B1), [(2, 4), (5, 6)]);
    let below = lab.ask(TP, 3, None);
    lab.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![below]);
    assert_eq!(lab.answers(), [Answer::Error(ErrorCode::OffsetOutOfRange)]);
    let at = lab.ask(TP, 4, None);
    lab.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![at]);
    assert_eq!(lab.answers(), [Answer::Records(vec![4, 5], 6)]);
}

/// Source: AbstractFetcherThread.fetchOffsetAndTruncate (3.11): the whole log is deleted.
#[test]
fn a_follower_that_ends_before_the_leaders_log_start_resets_its_log_to_it() {
    let mut lab = five();
    lab.crash(B2, Loss::Nothing);
    lab.elect(Some(B1), &[1]);
    lab.produce(B1, Acks::All, 5);
    lab.delete_records(B1, Some(8));
    lab.restart(B2);
    lab.advance(Span::secs(3));
    assert_eq!((lab.start_of(B2), lab.leo(B2)), (8, 10));
    assert_eq!(lab.log(B2), lab.log(B1));
    assert_eq!(lab.cache(B2), [(1, 8)]);
}

/// Source: UnifiedLog.truncateTo, which calls truncateFullyAndStartAt for an offset before the first segment.
#[test]
fn a_follower_that_starts_after_the_leaders_log_end_resets_its_log() {
    let mut lab = five();
    lab.delete_records(B1, None);
    lab.advance(Span::secs(1));
    assert_eq!((lab.start_of(B2), lab.leo(B2)), (5, 5));
    lab.crash(B1, Loss::Nothing);
    lab.start(B1, ReplicaDisk::default());
    lab.publish();
    lab.elect(Some(B1), &[1]);
    lab.produce(B1, Acks::All, 2);
    lab.advance(Span::secs(3));
    assert_eq!((lab.start_of(B2), lab.leo(B2)), (0, 2));
    assert_eq!(lab.log(B2), lab.log(B1));
}

/// Source: UnifiedLog.deletableSegments: only segments below the high watermark.
#[test]
fn a_size_limit_deletes_no_uncommitted_record() {
    let mut settings = Settings::of(Release::V4_2);
    (settings.log_retention_records, settings.log_retention_check_interval.0) = (0, 1000);
    let mut lab = Lab::with(settings, &[1, 2], &[1, 2], &[1, 2]);
    lab.produce(B1, Acks::All, 5);
    lab.advance(Span::secs(6));
    assert_eq!((lab.start_of(B1), lab.start_of(B2)), (5, 5));
    lab.crash(B2, Loss::Nothing);
    lab.produce(B1, Acks::One, 9);
    lab.advance(Span::secs(6));
    assert_eq!((lab.start_of(B1), lab.leo(B1)), (5, 14));
}
