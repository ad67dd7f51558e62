//! Crashed brokers, refused connections and unresponsive links.

use super::harness::{broker, cluster, orders, plain, steady};
use super::producer::{harness, send};
use expect_test::expect;
use kraftscope_core::client::connection::ConnectionState;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::ErrorCode;

/// Source: `Sender.handleProduceResponse`, `wasDisconnected`: requests fail immediately with NETWORK_EXCEPTION. The
/// oldest fails first and each batch is requeued at the front, so without idempotence the batches are reordered
/// (`RecordAccumulator.reenqueue`).
#[test]
fn a_broken_connection_immediately_fails_in_flight_requests() {
    let mut harness = harness(Settings { batch_records: 1, ..steady() });
    harness.call(send(0, 2)).quiet();
    harness.cluster = cluster(&[(2, 1), (2, 0)]);
    harness.crash(1);
    harness.check(expect![[r#"
        1.000 s   ProduceRetried, partition:orders-0, error:NETWORK_EXCEPTION, attempt:1, backoff:100000
        1.000 s   ProduceRetried, partition:orders-0, error:NETWORK_EXCEPTION, attempt:1, backoff:100000
        1.000 s Metadata to broker-2
        1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
        1.000 s   BatchSent, partition:orders-0, first:1, count:1, leader:2, attempt:2, acks:All
        1.000 s Produce acks=All orders-0=[1] to broker-2
        1.000 s   BatchSent, partition:orders-0, first:0, count:1, leader:2, attempt:2, acks:All
        1.000 s Produce acks=All orders-0=[0] to broker-2
    "#]]);
}

/// Source: `NetworkClient.ready`: requests are sent only over an established connection, so a refused connection does
/// not use up an attempt; `ClusterConnectionStates`: the client reconnects after 50 ms.
#[test]
fn a_refused_connection_does_not_count_as_an_attempt() {
    let mut harness = harness(steady());
    harness.dead.insert(broker(1));
    harness.call(send(0, 1)).wait_ms(60);
    harness.check(expect![[r#"
        1.000 s reply 1: Done
        1.005 s Metadata to broker-1
        1.005 s Metadata to broker-2
        1.055 s Metadata to broker-1
    "#]]);
    let [batch] = harness.client.batches()[..] else { panic!("one batch") };
    assert_eq!((batch.sent, batch.retry_at), (0, None));
    harness.dead.clear();
    harness.wait_ms(50).acknowledge(0);
    assert_eq!(harness.client.acknowledged, 1);
}

/// Source: `ClusterConnectionStates.updateReconnectBackoff`: 50, 100, 200, 400, 800, 1000 ms, 20 % jitter.
#[test]
fn the_reconnect_backoff_doubles_up_to_its_maximum() {
    let mut harness = harness(plain());
    harness.dead.insert(broker(1));
    harness.call(send(0, 1)).wait_ms(5);
    let waits: Vec<u64> = (0..7)
        .map(|_| {
            let ConnectionState::Disconnected { until } =
                harness.client.network.connections[&broker(1)].state
            else {
                panic!("broker 1 is dead")
            };
            let wait = until.since(harness.now);
            harness.wait(wait);
            wait.as_millis()
        })
        .collect();
    let bounds = [40..=60, 80..=120, 160..=240, 320..=480, 640..=960, 800..=1000, 800..=1000];
    assert!(waits.iter().zip(&bounds).all(|(wait, bound)| bound.contains(wait)), "{waits:?}");
}

/// Source: `ClusterConnectionStates.ready` resets the failure count.
#[test]
fn a_successful_connection_resets_the_reconnect_backoff() {
    let mut harness = harness(plain());
    harness.dead.insert(broker(1));
    harness.call(send(0, 1)).wait_ms(1000);
    harness.dead.clear();
    harness.wait_ms(1000).acknowledge(0).crash(1);
    assert_eq!(harness.client.network.connections[&broker(1)].failures, 1);
}

/// Source: `NetworkClient.handleTimedOutRequests`, `Sender.handleProduceResponse`, `wasTimedOut`: a cut link is
/// detected after request.timeout.ms, which fails every request on the connection.
#[test]
fn an_unresponsive_link_is_detected_after_the_request_timeout() {
    let mut harness = harness(Settings { batch_records: 1, ..steady() });
    harness.call(send(0, 1)).wait_ms(5).acknowledge(0);
    harness.cut.insert(broker(1));
    harness.call(send(0, 1)).wait_ms(10_000).call(send(0, 1)).wait_ms(19_999).quiet();
    assert_eq!(harness.client.in_flight.len(), 2);
    harness.wait_ms(1);
    harness.check(expect![[r#"
        31.005 s   ProduceRetried, partition:orders-0, error:REQUEST_TIMED_OUT, attempt:1, backoff:100000
        31.005 s   ProduceRetried, partition:orders-0, error:REQUEST_TIMED_OUT, attempt:1, backoff:100000
        31.005 s Metadata to broker-2
    "#]]);
    assert_eq!(harness.client.last_error, ErrorCode::RequestTimedOut);
}

/// Source: `ClusterConnectionStates.connectionSetupTimeoutMs`, `socket.connection.setup.timeout.ms`.
#[test]
fn a_connection_attempt_is_abandoned_after_the_setup_timeout() {
    let mut harness = harness(steady());
    harness.cut.insert(broker(1));
    harness.call(send(0, 1)).wait_ms(10_004).quiet();
    assert_eq!(harness.client.network.connections[&broker(1)].state, ConnectionState::Connecting);
    harness.wait_ms(1);
    let until = harness.now + Span::millis(50);
    assert_eq!(harness.client.network.connections[&broker(1)].state, ConnectionState::Disconnected { until });
}

/// Losing an idle connection has no effect, and a broken connection cannot break again.
#[test]
fn a_disconnect_without_in_flight_requests_loses_nothing() {
    let mut harness = harness(steady());
    harness.crash(3);
    harness.check(expect![[""]]);
    harness.crash(1).crash(1).crash(2);
    assert_eq!(harness.client.failed, 0);
}

/// Source: `NetworkClient.send`: with acks=0, only records on the wire are lost; records waiting for the connection are
/// kept.
#[test]
fn with_acks_0_records_wait_for_a_connection() {
    let mut harness = harness(Settings { acks: Acks::Zero, ..steady() });
    harness.call(send(0, 1)).wait_ms(5).crash(1).call(send(0, 1)).wait_ms(30);
    assert_eq!((harness.client.unanswered, harness.client.accumulator.queued()), (1, 1));
    harness.cluster = cluster(&[(2, 1), (2, 0)]);
    harness.wait_ms(200);
    assert_eq!((harness.client.unanswered, harness.client.accumulator.queued()), (2, 0));
}

/// Source: `NetworkClient.processDisconnection`, `Metadata.requestUpdate`: the producer is disconnected immediately and
/// finds the new leader within a second of the election.
#[test]
fn a_producer_finds_the_new_leader_within_a_second_of_the_election() {
    let mut harness = harness(plain());
    harness.call(send(0, 1)).wait_ms(5).acknowledge(0).call(send(0, 1)).wait_ms(5);
    harness.cluster = cluster(&[(0, 1), (2, 0)]);
    harness.crash(1).wait_ms(8000).quiet();
    harness.cluster = cluster(&[(2, 2), (2, 0)]);
    let elected = harness.now;
    harness.wait_ms(1000);
    let [sent] = &harness.client.in_flight[..] else { panic!("sent to the new leader: {}", harness.log()) };
    assert_eq!(sent.node, broker(2));
    harness.acknowledge(1);
    let [.., last] = harness.client.history[..] else { panic!("acknowledged") };
    assert_eq!((last.partition, last.first), (orders(0), 1));
    assert!(last.at <= elected + Span::secs(1) && last.at > Time::ZERO);
}

/// A duplicate or late response matches no pending request.
#[test]
fn an_unexpected_response_is_ignored() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(5);
    let waiting = harness.outbox[0].clone();
    harness.acknowledge(0).quiet();
    harness.outbox.push_back(waiting);
    harness.acknowledge(5);
    harness.check(expect![[""]]);
    assert_eq!(harness.client.acknowledged, 1);
}
