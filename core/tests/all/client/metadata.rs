//! When a client requests metadata, which broker it asks, and which updates it accepts.

use super::harness::{Harness, broker, cluster, hint, orders, plain, steady, text};
use super::producer::{harness, producer, send};
use expect_test::expect;
use kraftscope_core::client::ProducerSpec;
use kraftscope_core::client::metadata::Metadata;
use kraftscope_core::config::Settings;
use kraftscope_core::history::History;
use kraftscope_core::id::{LeaderEpoch, NodeList};
use kraftscope_core::node::Out;
use kraftscope_core::time::{Span, Time};

/// Metadata with these `leaders`, updated at time zero.
fn knows(leaders: &[(u16, u32)], settings: &Settings) -> Metadata {
    let mut metadata = Metadata::new(NodeList::brokers(&[1, 2, 3]), vec![text("orders")]);
    metadata.update(&cluster(leaders), settings, Time::ZERO, &mut Out::new(1));
    metadata
}

/// Source: `Metadata.bootstrap`: a client starts by requesting metadata.
#[test]
fn a_client_asks_a_bootstrap_server_first() {
    let mut harness = Harness::new(producer(steady(), ProducerSpec::default()), cluster(&[(1, 0)]));
    harness.boot();
    harness.check(expect![[r#"
        0.000 s Metadata to broker-2
    "#]]);
}

/// Source: `metadata.max.age.ms`.
#[test]
fn metadata_is_refreshed_when_it_is_too_old() {
    let mut harness = harness(steady());
    harness.wait(Span::secs(298)).quiet().wait(Span::secs(300));
    harness.check(expect![[r#"
        300.000 s Metadata to broker-2
    "#]]);
}

/// Source: `Metadata.timeToAllowUpdate`, KIP-580: each response with no new information doubles the backoff.
#[test]
fn metadata_requests_back_off_while_a_leader_is_missing() {
    let mut harness = harness(plain());
    harness.call(send(0, 1)).wait_ms(5);
    harness.cluster = cluster(&[(0, 1), (2, 0)]);
    harness.crash(1).quiet().wait_ms(4000);
    harness.check(expect![[r#"
        1.098 s Metadata to broker-2
        1.194 s Metadata to broker-2
        1.424 s Metadata to broker-2
        1.885 s Metadata to broker-2
        2.767 s Metadata to broker-2
        3.705 s Metadata to broker-2
        4.705 s Metadata to broker-2
    "#]]);
}

/// Source: `NetworkClient.DefaultMetadataUpdater.handleSuccessfulResponse`: a broker that is still starting returns an
/// empty broker list.
#[test]
fn a_response_without_brokers_counts_as_a_failure() {
    let mut harness = Harness::new(producer(steady(), ProducerSpec::default()), cluster(&[(1, 0)]));
    harness.cluster.brokers = NodeList::EMPTY.into();
    harness.boot().wait_ms(250);
    harness.check(expect![[r#"
        0.000 s Metadata to broker-2
        0.100 s Metadata to broker-2
        0.200 s Metadata to broker-2
    "#]]);
    assert_eq!(harness.client.network.metadata.brokers, NodeList::brokers(&[1, 2, 3]).into());
}

/// Source: KIP-899: if no known broker is available, the client falls back to its bootstrap servers.
#[test]
fn a_client_falls_back_to_its_bootstrap_servers() {
    let mut harness = harness(steady());
    harness.cluster.brokers = NodeList::brokers(&[1]).into();
    harness.call(send(0, 1)).wait_ms(5).acknowledge(0).wait(Span::secs(300)).quiet();
    harness.dead.insert(broker(2));
    harness.crash(1).wait_ms(100);
    harness.check(expect![[r#"
        301.005 s Metadata to broker-2
        301.105 s Metadata to broker-1
    "#]]);
}

/// Source: `Metadata.updateLatestMetadata` (KIP-320).
#[test]
fn metadata_with_an_older_epoch_is_ignored() {
    let settings = steady();
    let mut metadata = knows(&[(1, 5)], &settings);
    metadata.update(&cluster(&[(2, 4)]), &settings, Time::ZERO, &mut Out::new(1));
    assert_eq!(metadata.leader(orders(0)), Some(broker(1)));
    assert_eq!(metadata.leader_epoch(orders(0)), Some(LeaderEpoch(5)));
}

/// Source: `Metadata.updateLatestMetadata`, `updatePartitionLeadership`: metadata without an epoch cannot be compared,
/// so it replaces the cached state. Any leader hint then counts as newer.
#[test]
fn metadata_without_an_epoch_is_accepted_and_any_hint_overrides_it() {
    let settings = steady();
    let mut metadata = knows(&[(1, 5)], &settings);
    let mut guess = cluster(&[(2, 0)]);
    guess.partitions[0].leader_epoch = None;
    metadata.update(&guess, &settings, Time::ZERO, &mut Out::new(1));
    assert_eq!(metadata.leader(orders(0)), Some(broker(2)));
    assert_eq!(metadata.leader_epoch(orders(0)), None);
    assert!(metadata.maybe_use_hint(orders(0), hint(3, 1).expect("a hint"), &mut Out::new(1)));
    assert_eq!(metadata.leader(orders(0)), Some(broker(3)));
    assert_eq!(metadata.leader_epoch(orders(0)), Some(LeaderEpoch(1)));
}

/// Source: `Metadata.updateLatestMetadata`: metadata with the same epoch may report that the leader is gone.
#[test]
fn metadata_with_the_same_epoch_is_accepted() {
    let settings = steady();
    let mut metadata = knows(&[(1, 5)], &settings);
    let mut out = Out::new(1);
    metadata.update(&cluster(&[(0, 5)]), &settings, Time::ZERO, &mut out);
    assert_eq!(metadata.leader(orders(0)), None);
    assert_eq!(out.effects.len(), 1, "MetadataUpdated");
}

/// The timeline shows leader changes, but not epoch-only changes or the initial leader.
#[test]
fn only_a_leader_change_emits_a_note() {
    let settings = steady();
    let mut out = Out::new(1);
    let mut metadata = Metadata::new(NodeList::brokers(&[1]), Vec::new());
    metadata.update(&cluster(&[(1, 0), (0, 0)]), &settings, Time::ZERO, &mut out);
    metadata.update(&cluster(&[(1, 1), (0, 1)]), &settings, Time::ZERO, &mut out);
    assert_eq!(out.effects, []);
}

/// Source: `Metadata.updatePartitionLeadership` (KIP-951).
#[test]
fn a_hint_is_accepted_only_for_a_known_partition_and_a_newer_epoch() {
    let settings = steady();
    let mut metadata = knows(&[(1, 5)], &settings);
    let mut out = Out::new(1);
    let mut believes = |partition, leader, epoch| {
        metadata.maybe_use_hint(orders(partition), hint(leader, epoch).expect("some"), &mut out)
    };
    assert!(!believes(0, 2, 4));
    assert!(!believes(0, 2, 5));
    assert!(believes(0, 2, 6));
    assert!(!believes(7, 2, 9), "an unknown partition");
}

/// Source: `Metadata.timeToNextUpdate`.
#[test]
fn a_request_waits_for_the_backoff_after_the_last_response() {
    let settings = steady();
    let mut metadata = knows(&[(1, 5)], &settings);
    assert_eq!(metadata.next_update(&settings), Time::ZERO + settings.metadata_max_age);
    metadata.request_update();
    assert_eq!(metadata.next_update(&settings), Time(100_000));
    metadata.request_update_now();
    assert_eq!(metadata.next_update(&settings), Time::ZERO);
}

/// Source: `Metadata.failedUpdate`.
#[test]
fn failures_double_the_backoff_and_a_success_resets_it() {
    let settings = Settings { retry_backoff_max: Span::millis(1000), ..steady() };
    let mut metadata = Metadata::new(NodeList::brokers(&[1]), Vec::new());
    let mut out = Out::new(1);
    let waits: Vec<u64> = (0..5)
        .map(|_| {
            metadata.failed_update(&settings, Time::ZERO, &mut out);
            metadata.next_update(&settings).as_millis()
        })
        .collect();
    let bounds = [80..=120, 160..=240, 320..=480, 640..=960, 800..=1000];
    assert!(waits.iter().zip(&bounds).all(|(wait, bound)| bound.contains(wait)), "{waits:?}");
    metadata.update(&cluster(&[(1, 0)]), &settings, Time::ZERO, &mut out);
    metadata.failed_update(&settings, Time::ZERO, &mut out);
    metadata.request_update();
    assert!((80..=120).contains(&metadata.next_update(&settings).as_millis()));
}

/// Source: `NetworkClient.leastLoadedNode`: the client prefers an established connection to opening a new one.
#[test]
fn an_established_connection_is_preferred() {
    let mut harness = harness(steady());
    harness.wait(Span::secs(300)).wait(Span::secs(300)).wait(Span::secs(300));
    assert_eq!(harness.client.network.connections.len(), 1);
}

/// Source: `NetworkClient.leastLoadedNode` tries every broker of the cluster before it returns to one that has failed.
#[test]
fn a_producer_that_has_been_idle_since_startup_finds_the_last_broker() {
    for seed in 1..=60 {
        let run = format!(
            "seed {seed}\ntopic orders replicas 3 first-broker 3\nproducer topics orders acks 1\n----\n\
             until running producer-1\nrun 10s\ncrash broker-1\ncrash broker-2\nrun 20s\n\
             send producer-1 orders\nrun 5s\nexpect acked = 1\n"
        );
        assert_eq!(History::from_text(&run).err(), None, "seed {seed}");
    }
}
