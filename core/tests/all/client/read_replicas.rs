//! Fetching from the preferred read replica (KIP-392).

use super::consumer::reading_of;
use super::harness::{Harness, broker, cluster, entry, hint, orders, steady};
use expect_test::expect;
use kraftscope_core::client::Consumer;
use kraftscope_core::config::{Racks, Settings};
use kraftscope_core::id::NodeList;
use kraftscope_core::node::Input;
use kraftscope_core::time::Time;
use kraftscope_core::wire::{ErrorCode, Message};

/// A consumer in rack b at offset 2 of orders-0. The leader, broker 1, has just redirected it to broker 2.
fn sent_to_broker_2() -> Harness<Consumer> {
    let client_rack = Racks::parse("b").unwrap_or_default();
    let mut harness = reading_of(Settings { client_rack, ..steady() });
    harness.preferred = Some(broker(2));
    harness.fetched(ErrorCode::None, None, &[]);
    harness.preferred = None;
    harness
}

/// Source: `FetcherTest.testPreferredReadReplica`.
#[test]
fn a_consumer_switches_to_the_preferred_read_replica() {
    let mut harness = sent_to_broker_2();
    harness.fetched(ErrorCode::None, None, &[entry(0, 2)]);
    harness.check(expect![[r#"
        1.000 s   ReadReplicaChosen, partition:orders-0, replica:2
        1.000 s Fetch orders-0@2 epoch 0 to broker-2
        1.000 s   RecordsConsumed, partition:orders-0, from:2, to:3
        1.000 s Fetch orders-0@3 epoch 0 to broker-2
    "#]]);
}

/// Source: `FetchRequest.rackId`.
#[test]
fn a_fetch_includes_the_consumers_rack() {
    let harness = sent_to_broker_2();
    let racks = harness.outbox.iter().map(|waiting| match &waiting.message {
        Message::FetchRequest(request) => request.rack,
        _ => None,
    });
    assert_eq!(racks.collect::<Vec<_>>(), [Racks::parse("b").unwrap_or_default().get(1)]);
}

/// Source: `FetcherTest.testPreferredReadReplica`: the preference expires after `metadata.max.age.ms`.
#[test]
fn a_consumer_returns_to_the_leader_after_metadata_max_age() {
    let mut harness = sent_to_broker_2();
    harness.client.positions.values_mut().for_each(|position| {
        position.preferred = position.preferred.map(|(replica, _)| (replica, Time::ZERO));
    });
    harness.quiet().fetched(ErrorCode::None, None, &[]);
    harness.check(expect![[r#"
        1.000 s Fetch orders-0@2 epoch 0 to broker-1
    "#]]);
}

/// Source: `FetcherTest.testPreferredReadReplicaOffsetError`: the position does not change.
#[test]
fn an_offset_out_of_range_at_a_follower_sends_a_consumer_back_to_the_leader() {
    let mut harness = sent_to_broker_2();
    harness.quiet().fetched(ErrorCode::OffsetOutOfRange, None, &[]);
    harness.check(expect![[r#"
        1.000 s   ReadReplicaDropped, partition:orders-0, replica:2, error:OFFSET_OUT_OF_RANGE
        1.000 s Fetch orders-0@2 epoch 0 to broker-1
    "#]]);
}

/// Source: `FetcherTest.testFetchDisconnectedShouldClearPreferredReadReplica`.
#[test]
fn a_broken_connection_sends_a_consumer_back_to_the_leader() {
    let mut harness = sent_to_broker_2();
    harness.quiet().crash(2);
    harness.check(expect![[r#"
        1.000 s   ReadReplicaDropped, partition:orders-0, replica:2, error:NETWORK_EXCEPTION
        1.000 s Fetch orders-0@2 epoch 0 to broker-1
        1.000 s Metadata to broker-1
    "#]]);
}

/// Source: `FetcherTest.testFetchErrorShouldClearPreferredReadReplica`.
#[test]
fn an_error_sends_a_consumer_back_to_the_leader() {
    let mut harness = sent_to_broker_2();
    harness.quiet().fetched(ErrorCode::KafkaStorageError, None, &[]).wait_ms(200);
    harness.check(expect![[r#"
        1.000 s   ReadReplicaDropped, partition:orders-0, replica:2, error:KAFKA_STORAGE_ERROR
        1.000 s Metadata to broker-1
        1.000 s Fetch orders-0@2 epoch 0 to broker-1
    "#]]);
}

/// Source: `SubscriptionState.maybeValidatePosition`.
#[test]
fn a_new_leader_clears_the_preferred_read_replica() {
    let mut harness = sent_to_broker_2();
    harness.quiet().fetched(ErrorCode::FencedLeaderEpoch, hint(3, 1), &[]);
    harness.check(expect![[r#"
        1.000 s   MetadataUpdated, partition:orders-0, leader:3, leader_epoch:1
        1.000 s   ReadReplicaDropped, partition:orders-0, replica:2, error:FENCED_LEADER_EPOCH
        1.000 s Metadata to broker-3
        1.000 s Metadata to broker-1
        1.000 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 1 to broker-3
    "#]]);
    assert_eq!(harness.client.positions[&orders(0)].preferred, None);
}

/// Source: `AbstractFetch.selectReadReplica`.
#[test]
fn a_read_replica_missing_from_the_metadata_is_not_used() {
    let mut harness = sent_to_broker_2();
    harness.cluster = cluster(&[(1, 0)]);
    harness.cluster.brokers = NodeList::brokers(&[1, 3]).into();
    harness.client.network.metadata.request_update();
    harness.input(Input::Disconnected(broker(3)));
    harness.fetched(ErrorCode::None, None, &[]);
    harness.check(expect![[r#"
        1.000 s   ReadReplicaChosen, partition:orders-0, replica:2
        1.000 s Fetch orders-0@2 epoch 0 to broker-2
        1.000 s Metadata to broker-1
        1.000 s   ReadReplicaDropped, partition:orders-0, replica:2, error:BROKER_NOT_AVAILABLE
        1.000 s Fetch orders-0@2 epoch 0 to broker-1
    "#]]);
}
