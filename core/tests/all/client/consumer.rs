//! Consuming, following leader changes and resetting positions.

use super::harness::{Harness, broker, cluster, entry, hint, orders, steady, text};
use expect_test::expect;
use kraftscope_core::client::{Consumer, ConsumerSpec};
use kraftscope_core::config::{OffsetReset, Settings};
use kraftscope_core::id::{NodeId, NodeList, Offset};
use kraftscope_core::node::{Command, Input, Timer};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, MetadataResponse};
use std::sync::Arc;

pub(crate) fn consumer(settings: Settings) -> Consumer {
    let spec = ConsumerSpec { topics: vec![text("orders")], ..ConsumerSpec::default() };
    Consumer::new(NodeId::consumer(1), Arc::new(settings), spec, NodeList::brokers(&[1, 2, 3]))
}

fn booted(settings: Settings, cluster: MetadataResponse) -> Harness<Consumer> {
    let mut harness = Harness::new(consumer(settings), cluster);
    harness.boot();
    harness
}

/// A consumer of orders-0 (leader broker 1, epoch 0) that has read two records and has a fetch pending at offset 2.
fn reading() -> Harness<Consumer> {
    reading_with(OffsetReset::Latest)
}

/// Like `reading`, with this `auto.offset.reset`.
pub(crate) fn reading_with(auto_offset_reset: OffsetReset) -> Harness<Consumer> {
    reading_of(Settings { auto_offset_reset, ..steady() })
}

/// Like `reading`, with these settings.
pub(crate) fn reading_of(settings: Settings) -> Harness<Consumer> {
    let mut harness = booted(settings, cluster(&[(1, 0)]));
    if settings.auto_offset_reset == OffsetReset::None {
        // The application answers `NoOffsetForPartitionException` with `seekToBeginning`.
        for position in harness.client.positions.values_mut() {
            position.paused = false;
        }
        harness.input(Input::Fire(Timer::ConsumerPoll));
    }
    harness.looked_up(ErrorCode::None, 0);
    harness.fetched(ErrorCode::None, None, &[entry(0, 0), entry(0, 1)]).wait_ms(1000).quiet();
    harness
}

/// Source: `OffsetFetcher.resetPositionsIfNeeded`, `AbstractFetch.prepareFetchRequests`.
#[test]
fn a_consumer_looks_up_the_earliest_offset_and_reads_from_there() {
    let mut harness = booted(steady(), cluster(&[(1, 0)]));
    harness.looked_up(ErrorCode::None, 3).fetched(ErrorCode::None, None, &[entry(0, 0), entry(0, 1)]);
    harness.check(expect![[r#"
        0.000 s Metadata to broker-2
        0.000 s Metadata to broker-1
        0.000 s ListOffsets Earliest orders-0 to broker-1
        0.000 s Fetch orders-0@3 epoch 0 to broker-1
        0.000 s   RecordsConsumed, partition:orders-0, from:3, to:5
        0.000 s Fetch orders-0@5 epoch 0 to broker-1
    "#]]);
    let consumer = &harness.client;
    assert_eq!((consumer.consumed, consumer.positions[&orders(0)].offset), (2, Some(Offset(5))));
    assert_eq!(consumer.positions[&orders(0)].high_watermark, Some(Offset(5)));
}

/// The checker compares the offset, epoch and contents of each consumed record with the committed log.
#[test]
fn the_records_read_in_the_last_step_are_exposed_to_the_checker() {
    let mut harness = booted(steady(), cluster(&[(1, 0)]));
    harness.looked_up(ErrorCode::None, 3).fetched(ErrorCode::None, None, &[entry(0, 7), entry(1, 8)]);
    let read: Vec<_> =
        harness.client.last_step.iter().map(|c| (c.offset.0, c.epoch.0, c.record.value)).collect();
    assert_eq!(read, [(3, 0, 7), (4, 1, 8)]);
    assert_eq!(harness.client.last_records, harness.client.last_step);
    harness.fetched(ErrorCode::None, None, &[]);
    assert_eq!((harness.client.last_step.len(), harness.client.last_records.len()), (0, 2));
}

/// Source: `nodesWithPendingFetchRequests`: one fetch in flight per broker, with all its partitions.
#[test]
fn a_consumer_keeps_one_long_poll_per_leader() {
    let mut harness = booted(steady(), cluster(&[(1, 0), (1, 4), (2, 0)]));
    (0..3).for_each(|_| {
        harness.looked_up(ErrorCode::None, 0);
    });
    harness.check(expect![[r#"
        0.000 s Metadata to broker-2
        0.000 s Metadata to broker-1
        0.000 s ListOffsets Earliest orders-2 to broker-2
        0.000 s ListOffsets Earliest orders-0 to broker-1
        0.000 s ListOffsets Earliest orders-1 to broker-1
        0.000 s Fetch orders-2@0 epoch 0 to broker-2
        0.000 s Fetch orders-0@0 epoch 0 to broker-1
    "#]]);
}

/// Source: `FetchConfig.maxPollRecords`.
#[test]
fn records_are_delivered_max_poll_records_at_a_time() {
    let mut harness = booted(Settings { max_poll_records: 2, ..steady() }, cluster(&[(1, 0)]));
    harness.looked_up(ErrorCode::None, 0).quiet();
    harness.fetched(ErrorCode::None, None, &[entry(0, 0), entry(0, 1), entry(0, 2)]);
    harness.check(expect![[r#"
        0.000 s   RecordsConsumed, partition:orders-0, from:0, to:2
        0.000 s   RecordsConsumed, partition:orders-0, from:2, to:3
        0.000 s Fetch orders-0@3 epoch 0 to broker-1
    "#]]);
}

/// Source: `FetcherTest.testFetchNotLeaderOrFollower...` and KIP-951: the hint is used at once.
#[test]
fn a_consumer_follows_the_leader_hint_in_an_error_response() {
    let mut harness = reading();
    harness.fetched(ErrorCode::NotLeaderOrFollower, hint(2, 1), &[]);
    harness.check(expect![[r#"
            1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
            1.000 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 1 to broker-2
            1.000 s Metadata to broker-1
        "#]]);
}

/// Source: `FetchCollector.handleInitializeErrors`: without a hint, the consumer waits for metadata.
#[test]
fn without_a_hint_a_consumer_waits_for_metadata() {
    let mut harness = reading();
    harness.cut.insert(broker(1));
    harness.fetched(ErrorCode::NotLeaderOrFollower, None, &[]);
    harness.check(expect![[r#"
        1.000 s Metadata to broker-1
    "#]]);
    assert!(harness.client.positions[&orders(0)].awaits_update);
    harness.cluster = cluster(&[(2, 1)]);
    harness.wait(Span::secs(31));
    assert!(!harness.client.positions[&orders(0)].awaits_update);
    assert_eq!(harness.outbox.back().map(|waiting| waiting.to), Some(broker(2)));
}

/// Source: `FetchCollector.handleInitializeErrors`: the consumer refreshes its metadata and fetches from the new
/// leader.
#[test]
fn a_fenced_epoch_makes_a_consumer_refresh_and_follow() {
    let mut harness = reading();
    harness.cluster = cluster(&[(2, 1)]);
    harness.fetched(ErrorCode::FencedLeaderEpoch, None, &[]);
    harness.check(expect![[r#"
            1.000 s Metadata to broker-1
            1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
            1.000 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 1 to broker-2
        "#]]);
}

/// Source: `FetchCollector.handleInitializeErrors`: the broker is behind, so the fetch is retried without a metadata
/// refresh.
#[test]
fn a_fetch_is_retried_after_unknown_leader_epoch() {
    let mut harness = reading();
    harness.fetched(ErrorCode::UnknownLeaderEpoch, None, &[]);
    harness.check(expect![[r#"
        1.000 s Fetch orders-0@2 epoch 0 to broker-1
    "#]]);
}

/// Source: `FetchCollector.handleInitializeErrors`, `OffsetFetcher`, `auto.offset.reset=earliest`.
#[test]
fn an_offset_out_of_range_is_reset_to_the_earliest() {
    let mut harness = reading_with(OffsetReset::Earliest);
    harness.fetched(ErrorCode::OffsetOutOfRange, None, &[]).wait_ms(2).looked_up(ErrorCode::None, 1);
    harness.check(expect![[r#"
        1.000 s ListOffsets Earliest orders-0 to broker-1
        1.002 s   PositionReset, partition:orders-0, from:2, to:1
        1.002 s Fetch orders-0@1 epoch 0 to broker-1
    "#]]);
    assert_eq!(harness.client.positions[&orders(0)].reset_from, None);
}

/// Source: `OffsetFetcherUtils`: a failed lookup is retried after retry.backoff.ms.
#[test]
fn a_failed_offset_lookup_is_retried_after_the_backoff() {
    let mut harness = booted(steady(), cluster(&[(1, 0)]));
    harness.wait_ms(500).quiet();
    harness.cluster = cluster(&[(2, 1)]);
    harness.looked_up(ErrorCode::NotLeaderOrFollower, 0).wait_ms(100).looked_up(ErrorCode::None, 0);
    harness.check(expect![[r#"
        0.500 s Metadata to broker-1
        0.500 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
        0.600 s ListOffsets Earliest orders-0 to broker-2
        0.600 s Fetch orders-0@0 epoch 1 to broker-2
    "#]]);
}

/// Source: `FetchCollector.handleInitializeSuccess`: a response for any offset other than the current position is
/// stale.
#[test]
fn a_response_that_does_not_match_the_position_is_dropped() {
    let mut harness = reading();
    harness.cluster = cluster(&[(2, 1)]);
    harness.client.network.metadata.request_update();
    harness.input(kraftscope_core::node::Input::Disconnected(broker(3)));
    harness.check(expect![[r#"
            1.000 s Metadata to broker-2
            1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
            1.000 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 1 to broker-2
        "#]]);
    harness.outbox.swap(0, 1);
    harness.epoch_ends(ErrorCode::None, Some((0, 2)));
    harness.outbox.swap(0, 1);
    harness.fetched(ErrorCode::None, None, &[entry(1, 2)]).quiet();
    harness.fetched(ErrorCode::None, None, &[entry(0, 2)]);
    assert_eq!(
        harness.client.positions[&orders(0)].offset,
        Some(Offset(3)),
        "read once, from the new leader"
    );
    assert_eq!(harness.client.consumed, 3);
}

/// Source: `NetworkClient.processDisconnection`: the fetch is lost with the connection and is sent again.
#[test]
fn a_consumer_switches_to_the_new_leader_after_a_crash() {
    let mut harness = reading();
    harness.cluster = cluster(&[(0, 1)]);
    harness.crash(1).wait_ms(300).quiet();
    harness.cluster = cluster(&[(3, 2)]);
    harness.wait_ms(100);
    harness.check(expect![[r#"
            1.350 s Metadata to broker-1
            1.400 s Metadata to broker-1
            1.400 s Metadata to broker-2
            1.400 s   MetadataUpdated, partition:orders-0, leader:3, leader_epoch:2
            1.400 s Metadata to broker-3
            1.400 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 2 to broker-3
        "#]]);
}

/// Source: `request.timeout.ms`: an unresponsive connection is detected after thirty seconds.
#[test]
fn an_unresponsive_leader_is_retried_after_the_request_timeout() {
    let mut harness = reading();
    harness.outbox.clear();
    harness.wait_ms(28_999);
    assert_eq!((harness.client.fetches.len(), harness.outbox.len()), (1, 0));
    harness.wait_ms(1);
    assert_eq!((harness.client.fetches.len(), harness.client.last_error), (0, ErrorCode::RequestTimedOut));
    harness.wait_ms(50);
    assert_eq!((harness.client.fetches.len(), harness.outbox.len()), (1, 1));
}

/// Source: `Metadata.requestUpdate(false)` for UNKNOWN_TOPIC_OR_PARTITION in a metadata response.
#[test]
fn a_topic_that_is_created_later_is_consumed() {
    let mut harness = booted(Settings::default(), cluster(&[]));
    harness.cluster.topics.clear();
    harness.wait_ms(3000);
    assert_eq!(harness.client.positions.len(), 0);
    harness.cluster = cluster(&[(1, 0), (2, 0)]);
    harness.wait_ms(1000);
    assert_eq!((harness.client.positions.len(), harness.outbox.len()), (2, 2));
}

/// Source: `SubscriptionState`: new partitions are also read from the earliest offset.
#[test]
fn an_added_partition_is_discovered_at_the_next_refresh() {
    let mut harness = reading();
    harness.cluster = cluster(&[(1, 0), (2, 0)]);
    harness.wait(Span::secs(300));
    assert_eq!(harness.client.positions.len(), 2);
}

/// A consumer cannot resign.
#[test]
fn a_command_for_another_kind_of_node_is_rejected() {
    let mut harness = reading();
    harness.call(Command::Resign);
    harness.check(expect![["1.000 s reply 1: Refused(InvalidRequest)\n"]]);
}

/// Without a group, the consumer's positions are not stored anywhere.
#[test]
fn after_a_restart_it_starts_from_the_earliest_offset_again() {
    let restarted = reading().client.restarted();
    assert_eq!((restarted.positions.len(), restarted.consumed), (0, 0));
}
