//! Segment rolling and retention.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{Offset, TopicId};
use kraftscope_core::node::{Loss, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Fetcher};

pub(super) fn settings(pairs: &[(&str, &str)]) -> Settings {
    let mut settings = Settings::default();
    for (key, value) in pairs {
        settings.set(key, value).expect(key);
    }
    settings
}

/// Two in-sync replicas with these settings that check for expired segments every second.
fn harness(pairs: &[(&str, &str)]) -> Network {
    let mut settings = settings(pairs);
    settings.log_retention_check_interval = Span::millis(1000);
    Network::with(settings, &[1, 2], &[1, 2], &[1, 2])
}

/// The base offsets of a replica's segments.
pub(super) fn bases(network: &Network, broker: kraftscope_core::id::NodeId) -> Vec<u64> {
    let segments = network.disk(broker).segments.as_deref();
    segments.map(|segments| segments.list().iter().map(|one| one.base.0).collect()).unwrap_or_default()
}

fn produce(network: &mut Network, batches: &[u32]) {
    for &count in batches {
        network.produce(B1, Acks::One, count);
        network.settle();
    }
}

/// Source: UnifiedLog.maybeRoll in appendAsLeader and appendAsFollower: a follower decides based on all the records of
/// a fetch.
#[test]
fn each_replica_rolls_segments_independently() {
    let mut network = harness(&[("log.segment.bytes", "6")]);
    produce(&mut network, &[3]);
    network.advance(Span::secs(1));
    network.crash(B2, Loss::Nothing);
    produce(&mut network, &[2, 3]);
    network.restart(B2);
    network.advance(Span::secs(3));
    assert_eq!((network.leo(B1), network.leo(B2)), (8, 8));
    assert_eq!((bases(&network, B1), bases(&network, B2)), (vec![0, 5], vec![0, 3]));
    network.assert_note(B1, Note::SegmentRolled { partition: TP, base: Offset(5), records: 5, full: true });
}

/// Source: LogSegment.shouldRoll: a segment's age is measured from its first record and checked only on append.
#[test]
fn a_segment_that_is_old_enough_is_rolled_with_the_next_record() {
    let mut network = harness(&[("log.roll.ms", "5000")]);
    produce(&mut network, &[1]);
    network.advance(Span::secs(9));
    assert_eq!(bases(&network, B1), [0]);
    produce(&mut network, &[1]);
    assert_eq!(bases(&network, B1), [0, 1]);
}

/// Source: UnifiedLog.roll, which flushes everything before the new segment.
#[test]
fn a_power_loss_affects_only_the_active_segment() {
    let mut network = harness(&[("log.segment.bytes", "2")]);
    produce(&mut network, &[2, 2, 1]);
    assert_eq!(network.crash(B1, Loss::Unflushed), 1);
    assert_eq!((network.leo(B1), bases(&network, B1)), (4, vec![0, 2, 4]));
}

/// Source: UnifiedLogTest.shouldDeleteTimeBasedSegmentsReadyToBeDeleted; deleteRetentionMsBreachedSegments.
#[test]
fn a_segment_is_deleted_when_its_latest_record_expires() {
    let mut network = harness(&[("log.segment.bytes", "2"), ("log.retention.ms", "10000")]);
    produce(&mut network, &[1]);
    network.advance(Span::secs(5));
    produce(&mut network, &[1, 1]);
    network.advance(Span::secs(9));
    assert_eq!(network.start_of(B1), 0, "record 0 is 14 s old, but the other record in its segment is newer");
    network.advance(Span::secs(3));
    let retention = Span::secs(10);
    let from = Offset(0);
    let to = Offset(3);
    network.assert_note(B1, Note::SegmentsExpired { partition: TP, from, to, segments: 2, retention });
    assert_eq!((network.start_of(B1), network.start_of(B2)), (3, 3));
}

/// Source: UnifiedLog.deleteSegments: if every segment would be deleted, a new one is created first.
#[test]
fn the_active_segment_is_deleted_when_all_its_records_have_expired() {
    let mut network = harness(&[("log.retention.ms", "5000")]);
    produce(&mut network, &[2, 2]);
    network.advance(Span::secs(8));
    assert_eq!((network.start_of(B1), network.leo(B1), bases(&network, B1)), (4, 4, vec![4]));
    produce(&mut network, &[1]);
    network.advance(Span::secs(1));
    assert_eq!((network.start_of(B1), network.leo(B1), network.hw(B1)), (4, 5, 5));
}

/// Source: UnifiedLogTest.shouldDeleteSizeBasedSegments, shouldNotDeleteSizeBasedSegmentsWhenUnderRetentionSize.
#[test]
fn the_oldest_segments_are_deleted_while_the_rest_reach_the_size_limit() {
    let mut network = harness(&[("log.segment.bytes", "2"), ("log.retention.bytes", "3")]);
    produce(&mut network, &[2, 2]);
    network.advance(Span::secs(6));
    assert_eq!(network.start_of(B1), 0, "deleting the first segment would leave only 2 records");
    produce(&mut network, &[1]);
    network.advance(Span::secs(2));
    let from = Offset(0);
    let to = Offset(2);
    network.assert_note(B1, Note::SegmentsOverSize { partition: TP, from, to, segments: 1, retention: 3 });
    assert_eq!((network.start_of(B1), network.start_of(B2)), (2, 2));
}

/// Source: UnifiedLog.deletableSegments: a segment that extends beyond the high watermark is kept.
#[test]
fn nothing_beyond_the_high_watermark_is_deleted() {
    let mut network = harness(&[("log.segment.bytes", "2"), ("log.retention.ms", "3000")]);
    produce(&mut network, &[2, 1]);
    network.advance(Span::secs(1));
    network.crash(B2, Loss::Nothing);
    produce(&mut network, &[1, 2]);
    network.advance(Span::secs(9));
    assert_eq!((network.hw(B1), network.start_of(B1), network.leo(B1)), (3, 2, 6));
}

/// Source: UnifiedLog.maybeIncrementLogStartOffset with LeaderOffsetIncremented; ReplicaFetcherThread.processPartitionData.
#[test]
fn a_follower_learns_the_leaders_log_start_offset() {
    let mut network = harness(&[("log.segment.bytes", "2"), ("log.retention.ms", "6000")]);
    produce(&mut network, &[2, 2, 1]);
    network.advance(Span::secs(4));
    // The follower's segments are newer, so its own retention would keep them longer.
    network.crash(B2, Loss::Nothing);
    network.restart(B2);
    let replica = network.brokers.get_mut(&B2).unwrap().manager.disk.replicas.get_mut(&TP).unwrap();
    let now = network.now;
    replica.segments = None;
    replica.truncate_to(Offset(0));
    network.advance(Span::secs(4));
    assert_eq!(network.start_of(B1), 5);
    assert_eq!(network.start_of(B2), 5);
    assert!(network.now.since(now) < Span::secs(6));
}

/// Source: LogConfig, UnifiedLog.updateConfig: a topic override applies as soon as the broker learns of it.
#[test]
fn a_topic_keeps_its_records_for_its_own_retention_time() {
    let mut network = harness(&[("log.retention.ms", "3000")]);
    let topic = network.image.topics.get_mut(&TopicId(0)).unwrap();
    topic.configure(TopicConfig::RetentionMs, 3_600_000);
    network.publish();
    produce(&mut network, &[3]);
    network.advance(Span::secs(20));
    assert_eq!(network.start_of(B1), 0);
    network.image.topics.get_mut(&TopicId(0)).unwrap().configure(TopicConfig::RetentionMs, 3000);
    network.publish();
    network.advance(Span::secs(2));
    assert_eq!(network.start_of(B1), 3);
}

/// Source: LogManager.startup: retention is not checked while nothing can expire; a topic override is enough to start
/// the checks.
#[test]
fn retention_checks_start_only_when_a_setting_requires_them() {
    let mut network = harness(&[]);
    produce(&mut network, &[3]);
    network.advance(Span::secs(20));
    assert_eq!((network.timer(B1, Timer::LogRetention), bases(&network, B1)), (None, vec![]));
    network.image.topics.get_mut(&TopicId(0)).unwrap().configure(TopicConfig::RetentionMs, 3000);
    network.publish();
    network.advance(Span::secs(11));
    assert_eq!((network.start_of(B1), network.start_of(B2)), (3, 3));
}

/// Source: Partition.readRecords: OFFSET_OUT_OF_RANGE; the consumer's reaction depends on auto.offset.reset.
#[test]
fn a_fetch_of_deleted_records_gets_an_error() {
    let mut network = harness(&[("log.retention.ms", "3000")]);
    produce(&mut network, &[3]);
    network.advance(Span::secs(9));
    let asked = network.ask(TP, 1, None);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![asked]);
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::OffsetOutOfRange)]);
}
