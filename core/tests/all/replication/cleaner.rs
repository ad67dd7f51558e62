//! Compaction: which records the cleaner removes and keeps, and how consumers and followers handle the gaps.

use super::network::*;
use super::retention::{bases, settings};
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, Offset, Text};
use kraftscope_core::node::Loss;
use kraftscope_core::note::Note;
use kraftscope_core::record::RecordAttributes;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Fetched, Fetcher, Message, ProduceRequest};

/// Two replicas of a compacted topic with two records per segment. Their cleaners run every second.
fn harness(pairs: &[(&str, &str)]) -> Network {
    let usual = [
        ("log.cleanup.policy", "compact"),
        ("log.segment.bytes", "2"),
        ("log.cleaner.backoff.ms", "1000"),
        ("log.cleaner.delete.retention.ms", "5000"),
    ];
    let pairs: Vec<(&str, &str)> = usual.iter().chain(pairs).copied().collect();
    Network::with(settings(&pairs), &[1, 2], &[1, 2], &[1, 2])
}

/// Produces a record for each of these keys; `-a` deletes the key `a`.
fn write(network: &mut Network, keys: &str) {
    for key in keys.split(' ') {
        let mut batch = network.batch(TP, 1);
        let record = &mut batch.records[0];
        record.key = Text::new(key.trim_start_matches('-')).unwrap();
        if key.starts_with('-') {
            record.marks = RecordAttributes::TOMBSTONE;
        }
        let request = ProduceRequest {
            acks: Acks::One,
            timeout: Span::secs(30),
            batches: vec![batch],
            transactional_id: Default::default(),
            from_many: Default::default(),
        };
        network.send(PRODUCER, B1, Message::ProduceRequest(request));
        network.settle();
    }
}

/// The records that remain on a replica, as offset and key: `0a 3b`.
fn left(network: &Network, broker: NodeId) -> String {
    let replica = network.disk(broker);
    let records = replica.records(replica.log.start(), replica.leo());
    records.map(|(offset, record)| format!("{offset}{}", record.key)).collect::<Vec<_>>().join(" ")
}

fn clean(network: &Network, broker: NodeId) -> u64 {
    network.disk(broker).segments.as_deref().map_or(0, |segments| segments.clean().0)
}

/// Source: LogCleanerTest.testCleanSegments, testCleaningWithUncleanableSection; "the offset for a message never changes".
#[test]
fn the_last_record_of_each_key_stays_at_its_offset() {
    let mut network = harness(&[]);
    write(&mut network, "a b a c a");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B1), "1b 2a 3c 4a", "the active segment is not even read");
    assert_eq!(left(&network, B2), left(&network, B1));
    let from = Offset(0);
    let to = Offset(4);
    network.assert_note(B1, Note::LogCleaned { partition: TP, from, to, removed: 1, tombstones: 0 });
    assert_eq!((network.leo(B1), clean(&network, B1)), (5, 4));
}

/// Source: LogCleanerManagerTest.testGrabFilthiestCompactedLog..., LogToClean.cleanableRatio > min.cleanable.dirty.ratio.
#[test]
fn a_log_is_cleaned_when_enough_of_it_is_dirty() {
    let mut network = harness(&[]);
    write(&mut network, "a b c d e");
    network.advance(Span::secs(3));
    assert_eq!(clean(&network, B1), 4);
    write(&mut network, "a a");
    network.advance(Span::secs(3));
    assert_eq!(clean(&network, B1), 4, "two of six are dirty");
    write(&mut network, "a a a a a");
    network.advance(Span::secs(3));
    assert_eq!((clean(&network, B1), left(&network, B1).as_str()), (10, "1b 2c 3d 4e 9a 10a 11a"));
}

/// Source: LogCleanerManagerTest.testCleanableOffsetsForTime, LogCleanerLagIntegrationTest.
#[test]
fn records_younger_than_the_compaction_lag_are_kept() {
    let mut network = harness(&[("log.cleaner.min.compaction.lag.ms", "6000")]);
    write(&mut network, "a a a");
    network.advance(Span::secs(4));
    assert_eq!(left(&network, B1), "0a 1a 2a");
    network.advance(Span::secs(4));
    assert_eq!(left(&network, B1), "1a 2a");
}

/// Source: LogCleanerManager.cleanableOffsets: cleaning stops at the last stable offset, which is the high watermark
/// here.
#[test]
fn nothing_beyond_the_high_watermark_is_cleaned() {
    let mut network = harness(&[]);
    write(&mut network, "a");
    network.advance(Span::secs(1));
    network.crash(B2, Loss::Nothing);
    write(&mut network, "a a a a");
    network.advance(Span::secs(4));
    assert_eq!((network.hw(B1), left(&network, B1).as_str()), (1, "0a 1a 2a 3a 4a"));
}

/// Source: LogCleanerTest.testDeletedBatchesWithNoMessagesRead, testTombstone...; KIP-534: the first pass over a
/// tombstone sets its delete horizon, and a later pass removes it.
#[test]
fn a_tombstone_is_kept_for_delete_retention_after_its_first_cleaning() {
    let mut network = harness(&[("log.cleaner.min.cleanable.ratio", "0")]);
    write(&mut network, "a -a b c");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B1), "1a 2b 3c");
    network.advance(Span::secs(9));
    assert_eq!(left(&network, B1), "1a 2b 3c", "the cleaner does not run without new dirty records");
    write(&mut network, "d");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B1), "2b 3c 4d");
}

/// Source: LogValidator.validateKey: "Compacted topic cannot accept message without key".
#[test]
fn a_compacted_topic_rejects_records_without_a_key() {
    let mut network = harness(&[]);
    network.produce(B1, Acks::All, 1);
    assert_eq!(network.acks(), [(ErrorCode::InvalidRecord, None)]);
    assert_eq!(network.leo(B1), 0);
}

/// Source: FileRecords.searchForOffsetWithSize: a fetch at a removed offset starts at the next remaining record.
#[test]
fn a_reader_skips_the_gaps() {
    let mut network = harness(&[]);
    write(&mut network, "a a a b a b b");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B1), "4a 5b 6b");
    let mut asked = network.ask(TP, 1, None);
    asked.max_records = 2;
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![asked]);
    let answer = network.fetched().remove(0);
    let Fetched::Records(entries) = answer.data else { panic!("no records") };
    let there: Vec<u64> =
        (1..).zip(&entries).filter(|(_, entry)| !entry.body.is_no_op()).map(|(offset, _)| offset).collect();
    assert_eq!(there, [4, 5], "removed records do not count");
}

/// Source: Cleaner preserves batch offsets, and a follower appends the batches unchanged.
#[test]
fn a_follower_copies_the_gaps_and_keeps_them_as_leader() {
    let mut network = harness(&[]);
    network.crash(B2, Loss::Nothing);
    network.elect(Some(B1), &[1]);
    write(&mut network, "a b a b c");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B1), "2a 3b 4c");
    network.restart(B2);
    network.advance(Span::secs(3));
    assert_eq!((left(&network, B2), network.leo(B2)), (left(&network, B1), 5));
    assert_eq!(network.cache(B2), network.cache(B1));
    network.elect(Some(B2), &[1, 2]);
    network.advance(Span::secs(1));
    assert_eq!((network.leo(B1), left(&network, B1).as_str()), (5, "2a 3b 4c"));
}

/// Source: UnifiedLog.truncateTo, LogCleanerManager.maybeTruncateCheckpoint: after a truncation, a new record is
/// visible even if its offset had been compacted away.
#[test]
fn truncation_drops_later_gaps() {
    let mut network = harness(&[]);
    write(&mut network, "a a a a a");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B2), "3a 4a");
    let replica = network.brokers.get_mut(&B2).unwrap().manager.disk.replicas.get_mut(&TP).unwrap();
    replica.truncate_to(Offset(1));
    let segments = replica.segments.as_deref().unwrap();
    assert_eq!((segments.clean(), segments.gaps().count(Offset(0), Offset(9))), (Offset(1), 1));
}

/// Source: KIP-58, the documentation of `delete.retention.ms`: a replica that is offline for longer misses the
/// tombstone.
#[test]
fn a_deleted_key_reappears_from_a_replica_that_was_down_too_long() {
    let mut network = harness(&[("log.cleaner.min.cleanable.ratio", "0")]);
    write(&mut network, "a b");
    network.advance(Span::secs(1));
    network.crash(B2, Loss::Nothing);
    network.elect(Some(B1), &[1]);
    write(&mut network, "-a c d");
    network.advance(Span::secs(9));
    write(&mut network, "e f");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B1), "1b 3c 4d 5e 6f");
    network.restart(B2);
    network.advance(Span::secs(9));
    assert_eq!(left(&network, B2), "0a 1b 3c 4d 5e 6f");
}

/// Source: LogCleaner.cleanFilthiestLog, LogCleanerManager.deletableLogs: the cleaner also deletes segments.
#[test]
fn the_compact_and_delete_policy_does_both() {
    let mut network = harness(&[("log.cleanup.policy", "compact,delete"), ("log.retention.ms", "6000")]);
    write(&mut network, "a a b");
    network.advance(Span::secs(3));
    assert_eq!(left(&network, B1), "1a 2b");
    network.advance(Span::secs(6));
    assert_eq!((network.start_of(B1), network.leo(B1), bases(&network, B1)), (3, 3, vec![3]));
}
