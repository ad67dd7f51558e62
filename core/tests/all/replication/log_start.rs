//! The log start offset: DeleteRecords, retention, and how followers keep up with it.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::node::{CommandResult, Loss, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::release::Release;
use kraftscope_core::replication::ReplicaDisk;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Fetcher};

/// Two replicas with five records that both know are committed.
fn five() -> Network {
    let mut network = Network::new(&[1, 2], &[1, 2]);
    network.produce(B1, Acks::All, 5);
    network.advance(Span::secs(1));
    assert_eq!((network.hw(B1), network.hw(B2)), (5, 5));
    network
}

/// Source: Partition.deleteRecordsOnLeader, DelayedDeleteRecords: the request completes once every live follower has
/// advanced its log start.
#[test]
fn a_deletion_completes_when_the_followers_reach_the_new_log_start() {
    let mut network = five();
    assert_eq!(network.delete_records(B1, Some(3)), []);
    network.assert_note(B1, Note::LogStartMoved { partition: TP, from: Offset(0), to: Offset(3) });
    assert_eq!((network.start_of(B1), network.start_of(B2)), (3, 0));
    assert_eq!(network.timer(B1, Timer::DelayedDelete(0)), Some(Span::secs(60)));
    network.advance(Span::secs(1));
    assert_eq!(network.start_of(B2), 3);
    assert_eq!(network.replies, [CommandResult::Done]);
    assert_eq!(network.timer(B1, Timer::DelayedDelete(0)), None);
}

/// Source: Partition.lowWatermarkIfLeader: brokers that are not alive do not count.
#[test]
fn a_fenced_follower_does_not_block_a_deletion() {
    let mut network = five();
    network.crash(B2, Loss::Nothing);
    assert_eq!(network.delete_records(B1, Some(3)), []);
    network.image.brokers.get_mut(&B2).unwrap().fenced = true;
    network.publish();
    assert_eq!(network.replies, [], "fencing does not check a waiting request again");
    assert_eq!(network.delete_records(B1, Some(4)), [CommandResult::Done]);
}

/// Source: DelayedDeleteRecords.onExpiration.
#[test]
fn a_deletion_times_out_if_a_follower_does_not_apply_it() {
    let mut network = five();
    network.crash(B2, Loss::Nothing);
    network.delete_records(B1, Some(3));
    network.advance(Span::secs(60));
    assert_eq!(network.replies, [CommandResult::Refused(ErrorCode::RequestTimedOut)]);
    assert_eq!(network.start_of(B1), 3);
}

/// Source: UnifiedLog.maybeIncrementLogStartOffset; DeleteRecordsRequest.HIGH_WATERMARK.
#[test]
fn only_committed_records_can_be_deleted() {
    let mut network = five();
    network.crash(B2, Loss::Nothing);
    network.produce(B1, Acks::One, 1);
    let refused = CommandResult::Refused(ErrorCode::OffsetOutOfRange);
    assert_eq!(network.delete_records(B1, Some(6)), [refused]);
    assert_eq!(network.start_of(B1), 0);
    network.delete_records(B1, None);
    assert_eq!(network.start_of(B1), 5);
}

/// Source: Partition.deleteRecordsOnLeader, DelayedDeleteRecords.tryComplete.
#[test]
fn only_a_leader_deletes() {
    let mut network = five();
    let refused = CommandResult::Refused(ErrorCode::NotLeaderOrFollower);
    assert_eq!(network.delete_records(B2, Some(3)), [refused]);
    assert_eq!(network.delete_records(B1, Some(3)), []);
    network.elect(Some(B2), &[1, 2]);
    assert_eq!(network.replies, [refused]);
}

/// Source: UnifiedLog.maybeIncrementLogStartOffset: deleted records stay deleted, and a smaller offset is not an error.
#[test]
fn the_log_start_never_decreases() {
    let mut network = five();
    network.delete_records(B1, Some(3));
    network.advance(Span::secs(1));
    network.replies.clear();
    assert_eq!(network.delete_records(B1, Some(2)), [CommandResult::Done]);
    assert_eq!(network.start_of(B1), 3);
    network.crash(B1, Loss::Nothing);
    network.restart(B1);
    assert_eq!((network.start_of(B1), network.leo(B1)), (3, 5));
}

/// Source: LeaderEpochFileCache.truncateFromStart; Partition.readRecords.
#[test]
fn the_epoch_cache_follows_the_log_start_and_reads_below_it_are_rejected() {
    let mut network = Network::new(&[1, 2], &[]);
    network.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(5);
    network.start(B1, disk_with(&[(0, 3), (2, 3)], 6));
    network.publish();
    assert_eq!(network.delete_records(B1, Some(4)), []);
    assert_eq!(network.cache(B1), [(2, 4), (5, 6)]);
    let below = network.ask(TP, 3, None);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![below]);
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::OffsetOutOfRange)]);
    let at = network.ask(TP, 4, None);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![at]);
    assert_eq!(network.answers(), [Answer::Records(vec![4, 5], 6)]);
}

/// Source: AbstractFetcherThread.fetchOffsetAndTruncate (3.11): the whole log is deleted.
#[test]
fn a_follower_that_ends_before_the_leaders_log_start_resets_its_log_to_it() {
    let mut network = five();
    network.crash(B2, Loss::Nothing);
    network.elect(Some(B1), &[1]);
    network.produce(B1, Acks::All, 5);
    network.delete_records(B1, Some(8));
    network.restart(B2);
    network.advance(Span::secs(3));
    assert_eq!((network.start_of(B2), network.leo(B2)), (8, 10));
    assert_eq!(network.log(B2), network.log(B1));
    assert_eq!(network.cache(B2), [(1, 8)]);
}

/// Source: UnifiedLog.truncateTo, which calls truncateFullyAndStartAt for an offset before the first segment.
#[test]
fn a_follower_that_starts_after_the_leaders_log_end_resets_its_log() {
    let mut network = five();
    network.delete_records(B1, None);
    network.advance(Span::secs(1));
    assert_eq!((network.start_of(B2), network.leo(B2)), (5, 5));
    network.crash(B1, Loss::Nothing);
    network.start(B1, ReplicaDisk::default());
    network.publish();
    network.elect(Some(B1), &[1]);
    network.produce(B1, Acks::All, 2);
    network.advance(Span::secs(3));
    assert_eq!((network.start_of(B2), network.leo(B2)), (0, 2));
    assert_eq!(network.log(B2), network.log(B1));
}

/// Source: UnifiedLog.deletableSegments: only segments below the high watermark.
#[test]
fn a_size_limit_deletes_no_uncommitted_record() {
    let mut settings = Settings::of(Release::V4_2);
    settings.log_retention_records = 0;
    settings.log_retention_check_interval = Span::millis(1000);
    let mut network = Network::with(settings, &[1, 2], &[1, 2], &[1, 2]);
    network.produce(B1, Acks::All, 5);
    network.advance(Span::secs(6));
    assert_eq!((network.start_of(B1), network.start_of(B2)), (5, 5));
    network.crash(B2, Loss::Nothing);
    network.produce(B1, Acks::One, 9);
    network.advance(Span::secs(6));
    assert_eq!((network.start_of(B1), network.leo(B1)), (5, 14));
}
