//! Batching, acknowledgements, retries, timeouts, commands and the workload.

use super::harness::{Harness, ORDERS, broker, cluster, hint, orders, plain, steady, text};
use expect_test::expect;
use kraftscope_core::client::batch::Batch;
use kraftscope_core::client::sender::Fate;
use kraftscope_core::client::{Producer, ProducerSpec};
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{NodeId, NodeList, Offset, TopicId};
use kraftscope_core::node::{Command, Input, Timer};
use kraftscope_core::record::Record;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::ErrorCode;
use std::sync::Arc;

pub(crate) fn producer(settings: Settings, spec: ProducerSpec) -> Producer {
    Producer::new(NodeId::producer(1), Arc::new(settings), spec, NodeList::brokers(&[1, 2, 3]))
}

/// A started producer without a workload. Broker 1 leads orders-0 and broker 2 leads orders-1.
pub(crate) fn harness(settings: Settings) -> Harness<Producer> {
    let mut harness = Harness::new(producer(settings, ProducerSpec::default()), cluster(&[(1, 0), (2, 0)]));
    harness.boot().wait_ms(1000).quiet();
    harness
}

/// A command to send `count` records to this partition of orders.
pub(crate) fn send(partition: u16, count: u32) -> Command {
    Command::Send { topic: ORDERS, partition: Some(partition), key: text(""), count }
}

/// Source: `RecordAccumulatorTest.testLinger`, `SenderTest.testSimple`.
#[test]
fn a_record_lingers_and_is_then_sent_and_acknowledged() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(4).wait_ms(1).wait_ms(2).acknowledge(41);
    harness.check(expect![[r#"
            1.000 s reply 1: Done
            1.005 s Metadata to broker-1
            1.005 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:1, acks:All
            1.005 s Produce acks=All orders-0=[0] to broker-1
            1.007 s   ProduceAcknowledged, partition:orders-0, base:41, first:0, count:1
        "#]]);
    assert_eq!(
        (harness.client.acknowledged, harness.client.failed, harness.client.last_error),
        (1, 0, ErrorCode::None)
    );
    assert_eq!(harness.client.history.last().map(|d| d.fate), Some(Fate::Acknowledged(Offset(41))));
}

/// Source: `RecordAccumulatorTest.testFull`.
#[test]
fn a_full_batch_does_not_linger() {
    let mut harness = harness(Settings { batch_records: 2, linger: Span::secs(1), ..steady() });
    harness.call(send(0, 5));
    harness.check(expect![[r#"
            1.000 s reply 1: Done
            1.000 s Metadata to broker-1
            1.000 s   BatchSent, partition:orders-0, first:0, count:2, leader:1, attempt:1, acks:All
            1.000 s Produce acks=All orders-0=[0 1] to broker-1
            1.000 s   BatchSent, partition:orders-0, first:2, count:2, leader:1, attempt:1, acks:All
            1.000 s Produce acks=All orders-0=[2 3] to broker-1
        "#]]);
    harness.wait(Span::secs(1));
    harness.check(expect![[r#"
            2.000 s   BatchSent, partition:orders-0, first:4, count:1, leader:1, attempt:1, acks:All
            2.000 s Produce acks=All orders-0=[4] to broker-1
        "#]]);
}

/// Source: `RecordAccumulator.drainBatchesForOneNode`: a request to a broker also drains the batches that are still
/// lingering for it.
#[test]
fn one_request_carries_one_batch_for_each_partition_of_a_leader() {
    let mut harness = harness(steady());
    harness.cluster = cluster(&[(1, 0), (1, 0)]);
    harness.wait(Span::secs(300)).quiet();
    harness.call(send(0, 1)).wait_ms(3).call(send(1, 2)).wait_ms(2);
    harness.check(expect![[r#"
            301.000 s reply 1: Done
            301.003 s reply 2: Done
            301.005 s Metadata to broker-1
            301.005 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:1, acks:All
            301.005 s   BatchSent, partition:orders-1, first:1, count:2, leader:1, attempt:1, acks:All
            301.005 s Produce acks=All orders-0=[0] orders-1=[1 2] to broker-1
        "#]]);
}

/// Source: `InFlightRequests.canSendMore`, `max.in.flight.requests.per.connection`.
#[test]
fn a_connection_has_at_most_max_in_flight_requests() {
    let mut harness = harness(Settings { batch_records: 1, ..steady() });
    harness.call(send(0, 8));
    assert_eq!(harness.outbox.len(), 5);
    harness.acknowledge(0);
    assert_eq!(harness.outbox.len(), 5, "a response makes room for one more request");
    assert_eq!(harness.client.accumulator.queued(), 2);
}

/// Source: `Sender.handleProduceResponse`, as in `SenderTest.testAcks0`: no response is expected.
#[test]
fn with_acks_0_nothing_is_in_flight_or_acknowledged() {
    let mut harness = harness(Settings { acks: Acks::Zero, ..steady() });
    harness.call(send(0, 2)).wait_ms(5);
    harness.check(expect![[r#"
            1.000 s reply 1: Done
            1.005 s Metadata to broker-1
            1.005 s   BatchSent, partition:orders-0, first:0, count:2, leader:1, attempt:1, acks:Zero
            1.005 s Produce acks=Zero orders-0=[0 1] to broker-1
        "#]]);
    let producer = &harness.client;
    assert_eq!((producer.unanswered, producer.acknowledged, producer.in_flight.len()), (2, 0, 0));
    assert_eq!(producer.history.last().map(|d| d.fate), Some(Fate::Unanswered));
}

/// Source: `RetriableException` and its subclasses, `Sender.canRetry`.
#[test]
fn every_retriable_error_is_retried() {
    let errors = [
        ErrorCode::NotLeaderOrFollower,
        ErrorCode::FencedLeaderEpoch,
        ErrorCode::UnknownLeaderEpoch,
        ErrorCode::LeaderNotAvailable,
        ErrorCode::UnknownTopicOrPartition,
        ErrorCode::UnknownTopicId,
        ErrorCode::NotEnoughReplicas,
        ErrorCode::NotEnoughReplicasAfterAppend,
        ErrorCode::RequestTimedOut,
        ErrorCode::NetworkException,
    ];
    for error in errors {
        let mut harness = harness(steady());
        harness.call(send(0, 1)).wait_ms(5).quiet().refuse(error, None);
        let expected = format!(
            "1.005 s   ProduceRetried, partition:orders-0, error:{}, attempt:1, backoff:100000\n",
            error.name()
        );
        assert!(harness.log().starts_with(&expected), "{error:?}");
        harness.wait_ms(99);
        assert_eq!(harness.outbox.len(), 0, "{error:?} waits for the backoff");
        harness.wait_ms(1).acknowledge(0);
        assert_eq!(harness.client.acknowledged, 1, "{error:?}");
    }
}

/// Source: `Errors`: none of these is a `RetriableException`.
#[test]
fn every_fatal_error_reaches_the_application_at_once() {
    let errors = [
        ErrorCode::UnknownServerError,
        ErrorCode::InvalidRequiredAcks,
        ErrorCode::InvalidRequest,
        ErrorCode::UnsupportedVersion,
        ErrorCode::OffsetOutOfRange,
        ErrorCode::StaleBrokerEpoch,
    ];
    for error in errors {
        let mut harness = harness(steady());
        harness.call(send(0, 3)).wait_ms(5).quiet().refuse(error, None);
        let expected = format!(
            "1.005 s   ProduceFailed, partition:orders-0, error:{}, first:0, count:3\n",
            error.name()
        );
        assert_eq!(harness.log(), expected);
        assert_eq!((harness.client.failed, harness.client.last_error), (3, error));
        assert_eq!(harness.client.batches(), []);
    }
}

/// Source: `Sender.completeBatch`: `InvalidMetadataException` triggers a metadata refresh; NOT_ENOUGH_REPLICAS does
/// not.
#[test]
fn only_stale_metadata_errors_trigger_a_metadata_refresh() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(5).quiet().refuse(ErrorCode::NotEnoughReplicas, None).wait_ms(50);
    harness.check(expect![[r#"
            1.005 s   ProduceRetried, partition:orders-0, error:NOT_ENOUGH_REPLICAS, attempt:1, backoff:100000
        "#]]);
    harness.wait_ms(50).quiet().refuse(ErrorCode::NotLeaderOrFollower, None);
    harness.check(expect![[r#"
            1.105 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:2, backoff:100000
            1.105 s Metadata to broker-1
        "#]]);
}

/// Source: `SenderTest.testWhenProduceResponseReturnsWithALeaderShipChangeErrorAndNewLeaderInfo` (KIP-951).
#[test]
fn a_newer_leader_hint_is_used_immediately_without_backoff() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(5).quiet().refuse(ErrorCode::NotLeaderOrFollower, hint(3, 1));
    harness.check(expect![[r#"
            1.005 s   MetadataUpdated, partition:orders-0, leader:3, leader_epoch:1
            1.005 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:1, backoff:0
            1.005 s Metadata to broker-1
            1.005 s Metadata to broker-3
            1.005 s   BatchSent, partition:orders-0, first:0, count:1, leader:3, attempt:2, acks:All
            1.005 s Produce acks=All orders-0=[0] to broker-3
        "#]]);
}

/// Source: `Metadata.updatePartitionLeadership`: a hint with an epoch that is not newer is ignored.
#[test]
fn an_old_hint_is_ignored() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(5).quiet().refuse(ErrorCode::NotLeaderOrFollower, hint(3, 0));
    harness.check(expect![[r#"
            1.005 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:1, backoff:100000
            1.005 s Metadata to broker-1
        "#]]);
    assert_eq!(harness.client.batches()[0].retry_at, Some(Time(1_105_000)));
}

/// Source: `ProducerBatch.hasLeaderChangedForTheOngoingRetry`: newer metadata also ends the backoff.
#[test]
fn metadata_with_a_new_leader_ends_the_backoff() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(5).quiet();
    harness.cluster = cluster(&[(2, 1), (2, 0)]);
    harness.refuse(ErrorCode::NotLeaderOrFollower, None);
    harness.check(expect![[r#"
            1.005 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:1, backoff:100000
            1.005 s Metadata to broker-1
            1.005 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
            1.005 s   BatchSent, partition:orders-0, first:0, count:1, leader:2, attempt:2, acks:All
            1.005 s Produce acks=All orders-0=[0] to broker-2
        "#]]);
}

/// Source: `ExponentialBackoff`, KIP-580: 100, 200, 400, 800 ms with 20 % jitter, never above 1000 ms.
#[test]
fn the_retry_backoff_doubles_up_to_its_maximum() {
    let mut harness = harness(plain());
    harness.call(send(0, 1)).wait_ms(5);
    let waits: Vec<u64> = (0..6)
        .map(|_| {
            harness.refuse(ErrorCode::NotEnoughReplicas, None);
            let wait = harness.client.accumulator.queues[&orders(0)][0].backoff;
            harness.wait(wait);
            wait.as_millis()
        })
        .collect();
    let bounds = [80..=120, 160..=240, 320..=480, 640..=960, 800..=1000, 800..=1000];
    assert!(waits.iter().zip(&bounds).all(|(wait, bound)| bound.contains(wait)), "{waits:?}");
}

/// Source: `Sender.canRetry`, `retries`.
#[test]
fn the_application_gets_the_error_when_retries_are_exhausted() {
    let mut harness = harness(Settings { retries: 1, ..steady() });
    harness.call(send(0, 1)).wait_ms(5).quiet().refuse(ErrorCode::NotEnoughReplicas, None).wait_ms(100);
    harness.refuse(ErrorCode::NotEnoughReplicas, None);
    harness.check(expect![[r#"
            1.005 s   ProduceRetried, partition:orders-0, error:NOT_ENOUGH_REPLICAS, attempt:1, backoff:100000
            1.105 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:2, acks:All
            1.105 s Produce acks=All orders-0=[0] to broker-1
            1.105 s   ProduceFailed, partition:orders-0, error:NOT_ENOUGH_REPLICAS, first:0, count:1
        "#]]);
}

/// Source: KIP-91, `SenderTest.testInflightBatchesExpireOnDeliveryTimeout`.
#[test]
fn an_in_flight_batch_expires_and_its_late_response_is_ignored() {
    let settings =
        Settings { delivery_timeout: Span::millis(1000), request_timeout: Span::millis(900), ..steady() };
    let mut harness = harness(Settings { request_timeout: Span::secs(30), ..settings });
    harness.call(send(0, 2)).wait_ms(999).quiet().wait_ms(1).acknowledge(7);
    harness.check(expect![[r#"
            2.000 s   DeliveryTimedOut, partition:orders-0, first:0, count:2, timeout:1000000
        "#]]);
    assert_eq!((harness.client.acknowledged, harness.client.failed), (0, 2));
    assert_eq!(harness.client.history.last().map(|d| d.fate), Some(Fate::TimedOut));
}

/// Source: `SenderTest.testExpiryOfUnsentBatchesShouldNotCauseUnresolvedSequences`: no leader, nothing sent.
#[test]
fn a_batch_without_a_leader_expires_in_its_queue() {
    let mut harness = harness(steady());
    harness.cluster = cluster(&[(0, 1), (2, 0)]);
    harness.wait(Span::secs(300)).call(send(0, 1)).wait_ms(119_999).quiet().wait_ms(1);
    let log = harness.log();
    assert!(
        log.contains("DeliveryTimedOut, partition:orders-0, first:0, count:1, timeout:120000000"),
        "{log}"
    );
    assert_eq!((harness.client.failed, harness.client.last_error), (1, ErrorCode::RequestTimedOut));
}

/// Source: `Sender.canRetry`: an error after the delivery timeout is final.
#[test]
fn an_error_at_the_delivery_timeout_is_not_retried() {
    let mut harness = harness(Settings { delivery_timeout: Span::millis(30_005), ..steady() });
    harness.call(send(0, 1)).wait_ms(29_000).quiet();
    harness.now = Time(1_000_000) + Span::millis(30_005);
    harness.refuse(ErrorCode::NotEnoughReplicas, None);
    harness.check(expect![[r#"
            31.005 s   ProduceFailed, partition:orders-0, error:NOT_ENOUGH_REPLICAS, first:0, count:1
        "#]]);
}

/// Source: `Sender.guaranteeMessageOrder`: a partition with a batch in flight is muted.
#[test]
fn with_one_request_in_flight_a_retry_keeps_the_order() {
    let mut harness =
        harness(Settings { max_in_flight_requests_per_connection: 1, batch_records: 1, ..steady() });
    harness.call(send(0, 2)).quiet().refuse(ErrorCode::NotLeaderOrFollower, hint(3, 1));
    harness.acknowledge(0).acknowledge(1);
    harness.check(expect![[r#"
            1.000 s   MetadataUpdated, partition:orders-0, leader:3, leader_epoch:1
            1.000 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:1, backoff:0
            1.000 s Metadata to broker-1
            1.000 s Metadata to broker-3
            1.000 s   BatchSent, partition:orders-0, first:0, count:1, leader:3, attempt:2, acks:All
            1.000 s Produce acks=All orders-0=[0] to broker-3
            1.000 s   ProduceAcknowledged, partition:orders-0, base:0, first:0, count:1
            1.000 s   BatchSent, partition:orders-0, first:1, count:1, leader:3, attempt:1, acks:All
            1.000 s Produce acks=All orders-0=[1] to broker-3
            1.000 s   ProduceAcknowledged, partition:orders-0, base:1, first:1, count:1
        "#]]);
}

/// Source: `ProducerConfig`, `retries`: without idempotence, several requests in flight can be reordered.
#[test]
fn with_more_requests_in_flight_a_retry_may_reorder_batches() {
    let mut harness = harness(Settings { batch_records: 1, ..steady() });
    harness.call(send(0, 2)).quiet().refuse(ErrorCode::NotEnoughReplicas, None).acknowledge(0);
    harness.wait_ms(100).acknowledge(1);
    harness.check(expect![[r#"
            1.000 s   ProduceRetried, partition:orders-0, error:NOT_ENOUGH_REPLICAS, attempt:1, backoff:100000
            1.000 s   ProduceAcknowledged, partition:orders-0, base:0, first:1, count:1
            1.100 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:2, acks:All
            1.100 s Produce acks=All orders-0=[0] to broker-1
            1.100 s   ProduceAcknowledged, partition:orders-0, base:1, first:0, count:1
        "#]]);
}

/// Source: `RecordAccumulator.append`: a batch accepts no more records once it has been sent.
#[test]
fn a_retried_batch_takes_no_new_records() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(5).refuse(ErrorCode::NotEnoughReplicas, None).call(send(0, 1));
    let counts: Vec<_> = harness.client.batches().iter().map(|batch| (batch.first, batch.count)).collect();
    assert_eq!(counts, [(0, 1), (1, 1)]);
}

/// The batches as the UI lists them: in-flight batches first, with their deadlines.
#[test]
fn batches_report_their_attempts_and_destination() {
    let mut harness = harness(Settings { batch_records: 1, ..steady() });
    harness.call(send(0, 2)).refuse(ErrorCode::NotEnoughReplicas, None);
    let [in_flight, queued] = harness.client.batches()[..] else { panic!("two batches") };
    let deadline = Time(1_000_000) + Span::secs(120);
    assert_eq!((in_flight.first, in_flight.sent, in_flight.leader), (1, 1, Some(broker(1))));
    assert_eq!((queued.first, queued.sent, queued.leader), (0, 1, None));
    assert_eq!((queued.retry_at, queued.deadline), (Some(Time(1_100_000)), deadline));
}

/// Source: `ProduceResponse` includes every partition of its request; a missing partition is treated as a fatal error.
#[test]
fn a_batch_missing_from_the_response_fails() {
    let mut harness = harness(steady());
    harness.call(send(0, 1)).wait_ms(5).quiet();
    let empty = kraftscope_core::wire::ProduceResponse { results: Vec::new() };
    harness.answer(kraftscope_core::wire::Message::ProduceResponse(empty));
    harness.check(expect![[r#"
            1.005 s   ProduceFailed, partition:orders-0, error:UNKNOWN_SERVER_ERROR, first:0, count:1
        "#]]);
}

/// Source: `KafkaProducer.waitOnMetadata`, `max.block.ms`.
#[test]
fn a_send_to_an_unknown_topic_blocks_and_fails_after_max_block() {
    let mut harness = harness(steady());
    harness.call(Command::Send { topic: TopicId(9), partition: None, key: text(""), count: 2 });
    harness.wait_ms(59_999).quiet().wait_ms(1);
    let log = harness.log();
    assert!(log.contains("61.000 s reply 1: Refused(RequestTimedOut)"), "{log}");
    assert_eq!((harness.client.failed, harness.client.blocked.len()), (2, 0));
}

/// Source: `KafkaProducer.waitOnMetadata`: the producer waits for a partition that does not exist yet.
#[test]
fn a_send_to_a_partition_that_is_created_later_succeeds() {
    let mut harness = harness(steady());
    harness.call(send(2, 1)).wait_ms(1000);
    assert_eq!(harness.client.blocked.len(), 1);
    harness.cluster = cluster(&[(1, 0), (2, 0), (3, 0)]);
    harness.wait_ms(200).acknowledge(0);
    assert_eq!((harness.client.acknowledged, harness.client.blocked.len()), (1, 0));
}

/// A user can send many records, but not enough to freeze the page.
#[test]
fn a_send_of_too_many_records_is_rejected() {
    let mut harness = harness(steady());
    harness.call(send(0, 10_001));
    harness.check(expect![["1.000 s reply 1: Refused(InvalidRequest)\n"]]);
}

/// A producer cannot resign, fail as a controller or fence brokers.
#[test]
fn a_command_for_another_kind_of_node_is_rejected() {
    let mut harness = harness(steady());
    harness.call(Command::Resign).call(Command::FailController).call(Command::FenceBroker(broker(1)));
    harness.check(expect![[r#"
            1.000 s reply 1: Refused(InvalidRequest)
            1.000 s reply 2: Refused(InvalidRequest)
            1.000 s reply 3: Refused(InvalidRequest)
        "#]]);
}

/// The next request uses the new `acks`; requests already sent are unaffected.
#[test]
fn acks_can_be_changed_at_run_time() {
    let mut harness = harness(steady());
    harness.call(Command::SetAcks(Acks::One)).call(send(0, 1)).wait_ms(5).acknowledge(0);
    harness.check(expect![[r#"
            1.000 s reply 1: Done
            1.000 s reply 2: Done
            1.005 s Metadata to broker-1
            1.005 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:1, acks:One
            1.005 s Produce acks=One orders-0=[0] to broker-1
            1.005 s   ProduceAcknowledged, partition:orders-0, base:0, first:0, count:1
        "#]]);
}

fn workload(interval: u64, keys: u32) -> ProducerSpec {
    ProducerSpec {
        topics: vec![text("orders")],
        interval: Span::millis(interval),
        keys,
        ..ProducerSpec::default()
    }
}

/// Source: `BuiltInPartitioner.partitionForKey`: key-0 and key-1 with two partitions.
#[test]
fn the_workload_sends_one_record_per_interval_and_cycles_through_its_keys() {
    let mut harness = Harness::new(producer(steady(), workload(200, 2)), cluster(&[(1, 0), (2, 0)]));
    harness.boot().quiet().wait_ms(410);
    harness.check(expect![[r#"
            0.205 s   BatchSent, partition:orders-1, first:0, count:1, leader:2, attempt:1, acks:All
            0.205 s Produce acks=All orders-1=[0] to broker-2
            0.405 s Metadata to broker-1
            0.405 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:1, acks:All
            0.405 s Produce acks=All orders-0=[1] to broker-1
        "#]]);
}

/// An interval of zero stops the workload; any other interval restarts it.
#[test]
fn the_rate_of_the_workload_can_be_changed() {
    let mut harness = Harness::new(producer(steady(), workload(200, 0)), cluster(&[(1, 0), (2, 0)]));
    harness.boot().wait_ms(250).call(Command::SetRate { interval: Span::ZERO }).wait_ms(1000);
    assert_eq!(harness.client.next_value, 1);
    harness.call(Command::SetRate { interval: Span::millis(10) }).wait_ms(100);
    assert_eq!(harness.client.next_value, 11);
}

/// Source: `KafkaProducer.send` blocks its caller: records do not pile up while the topic is unknown.
#[test]
fn the_workload_waits_while_its_topic_is_unknown() {
    let mut harness = Harness::new(producer(steady(), workload(200, 0)), cluster(&[]));
    harness.cluster.topics.clear();
    harness.boot().wait_ms(5000);
    assert_eq!((harness.client.blocked.len(), harness.client.next_value), (1, 0));
    harness.cluster = cluster(&[(1, 0)]);
    harness.wait_ms(105);
    assert_eq!((harness.client.blocked.len(), harness.client.next_value), (0, 1));
}

/// A second rate command while a record is blocked must not start a second workload.
#[test]
fn changing_the_rate_of_a_blocked_workload_does_not_start_a_second_one() {
    let mut harness = Harness::new(producer(steady(), workload(200, 0)), cluster(&[]));
    harness.cluster.topics.clear();
    harness.boot().wait_ms(300).call(Command::SetRate { interval: Span::millis(50) }).wait_ms(1000);
    assert_eq!(harness.client.blocked.len(), 1);
    harness.cluster = cluster(&[(1, 0)]);
    harness.wait_ms(100);
    assert!(harness.client.next_record.is_some(), "the workload continues");
}

/// Records stay unique within a run, even across a crash.
#[test]
fn serial_numbers_continue_after_a_restart() {
    let mut harness = harness(steady());
    harness.call(send(0, 3)).call(Command::SetAcks(Acks::One));
    let restarted = harness.client.restarted();
    assert_eq!((restarted.next_value, restarted.acks), (3, Acks::One));
    assert_eq!((restarted.accumulator.queued(), restarted.acknowledged), (0, 0));
}

/// All state in a snapshot can be serialized and deserialized.
#[test]
fn the_state_is_plain_data() {
    fn plain<T>(_: &T)
    where
        T: Clone + std::fmt::Debug + PartialEq + Eq + std::hash::Hash + serde::Serialize,
    {
    }
    plain(&harness(steady()).client);
}

/// Adds a batch directly to the accumulator, and wakes the sender.
fn push_batch(harness: &mut Harness<Producer>, created: Time) {
    let batch = Batch::new(orders(0), Record::new(text(""), NodeId::producer(1), 0), created);
    harness.client.accumulator.queues.get_or_insert_with(orders(0), Default::default).push_back(batch);
    harness.input(Input::Fire(Timer::ProducerSend));
}

#[test]
fn a_batch_pushed_into_the_queues_is_sent() {
    let mut harness = harness(steady());
    let now = harness.now;
    push_batch(&mut harness, now);
    harness.wait_ms(5).acknowledge(0);
    assert_eq!(harness.client.acknowledged, 1);
}

#[test]
fn a_batch_pushed_into_the_queues_expires_by_its_creation_time() {
    let mut harness = harness(steady());
    harness.wait(Span::secs(200)).crash(1);
    let created = Time::ZERO + Span::secs(100);
    push_batch(&mut harness, created);
    harness.wait(Span::secs(30));
    let outcome = harness.client.history.last().map(|delivery| (delivery.at, delivery.fate));
    assert_eq!(outcome, Some((created + steady().delivery_timeout, Fate::TimedOut)));
}
