//! The idempotent producer: its id, its sequence numbers, and how it handles lost or late responses.
//!
//! A logged request lists its records and, after `#`, the producer id, epoch and base sequence.

use super::harness::{Harness, Waiting, cluster, hint, orders, producer_id, steady};
use super::producer::{harness as harness_with, producer, send};
use expect_test::expect;
use kraftscope_core::client::transaction::InitProducerId;
use kraftscope_core::client::{Producer, ProducerSpec};
use kraftscope_core::config::{Acks, EnableIdempotence, Settings};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::node::{Command, Input};
use kraftscope_core::sequence::{ProducerEpoch, Sequence};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{
    Envelope, ErrorCode, InitProducerIdResponse, LeaderHint, Message, ProduceResponse, ProduceResult,
};

/// An idempotent producer with one record per batch and no linger. Broker 1 leads orders-0 and broker 2 leads orders-1.
fn settings() -> Settings {
    Settings {
        enable_idempotence: EnableIdempotence::Explicit(true),
        linger: Span::ZERO,
        batch_records: 1,
        ..steady()
    }
}

fn harness() -> Harness<Producer> {
    harness_with(settings())
}

/// Answers the pending request at `index`.
fn answer(harness: &mut Harness<Producer>, index: usize, error: ErrorCode, base: Option<u64>) {
    answer_with(harness, index, error, base, None);
}

fn answer_with(
    harness: &mut Harness<Producer>,
    index: usize,
    error: ErrorCode,
    base: Option<u64>,
    hint: Option<LeaderHint>,
) {
    let Some(Waiting { to, correlation, message: Message::ProduceRequest(request) }) =
        harness.outbox.remove(index)
    else {
        panic!("no produce request is pending on that broker")
    };
    let result = |partition| ProduceResult {
        partition,
        error,
        base_offset: base.map(Offset),
        current_leader: hint,
        log_start: None,
    };
    let results = request.batches.iter().map(|batch| result(batch.partition)).collect();
    let message = Message::ProduceResponse(ProduceResponse { results });
    harness.input(Input::Deliver(Envelope { from: to, to: NodeId::producer(1), correlation, message }));
}

/// The epoch, the next sequence, the last acknowledged sequence and the number of incomplete batches.
fn numbers(harness: &Harness<Producer>, partition: u16) -> (u16, u32, Option<u32>, u32) {
    let transactions = harness.client.transactions.as_ref().expect("the producer is idempotent");
    let entry = &transactions.partitions()[&orders(partition)];
    let last = entry.last_acked_sequence.map(|sequence| sequence.0);
    (entry.producer.epoch.0, entry.next_sequence.0, last, entry.in_flight())
}

fn unresolved(harness: &Harness<Producer>) -> bool {
    harness.client.transactions.as_ref().is_some_and(|t| t.has_unresolved_sequence(orders(0)))
}

/// Source: `SenderTest.testInitProducerIdRequest`; `RPCProducerIdManager` before it has a block of ids.
#[test]
fn nothing_is_sent_before_there_is_a_producer_id() {
    let mut harness = Harness::new(producer(settings(), ProducerSpec::default()), cluster(&[(1, 0), (2, 0)]));
    harness.gives_ids = false;
    harness.boot().call(send(0, 1));
    assert_eq!(harness.outbox.len(), 1, "only the InitProducerId request was sent");
    let refusal = InitProducerIdResponse {
        error: ErrorCode::CoordinatorLoadInProgress,
        producer: kraftscope_core::sequence::ProducerIdAndEpoch::NONE,
    };
    harness.answer(Message::InitProducerIdResponse(refusal));
    harness.wait_ms(99);
    assert_eq!(harness.outbox.len(), 0);
    harness.quiet().wait_ms(1);
    let id = InitProducerIdResponse { error: ErrorCode::None, producer: producer_id(5) };
    harness.answer(Message::InitProducerIdResponse(id));
    harness.check(expect![[r#"
        0.100 s InitProducerId to broker-2
        0.100 s   ProducerIdAssigned, broker:2, producer_id:5, epoch:0
        0.100 s Metadata to broker-1
        0.100 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:1, acks:All
        0.100 s Produce acks=All orders-0=[0]#5:0:0 to broker-1
    "#]]);
}

/// Source: `TransactionManager.InitProducerIdHandler.handleResponse`: the request is retried after a disconnect.
#[test]
fn a_lost_init_producer_id_request_is_retried() {
    let mut harness = Harness::new(producer(settings(), ProducerSpec::default()), cluster(&[(1, 0), (2, 0)]));
    harness.gives_ids = false;
    harness.boot();
    let first = harness.outbox[0].to;
    harness.crash(first.number());
    harness.dead.clear();
    harness.gives_ids = true;
    harness.wait_ms(100);
    let transactions = harness.client.transactions.as_ref().expect("the producer is idempotent");
    assert_eq!((transactions.producer, transactions.init), (producer_id(1), InitProducerId::Idle));
}

/// Source: `SenderTest.testIdempotenceWithMultipleInflights`.
#[test]
fn up_to_five_batches_are_in_flight_with_increasing_sequence_numbers() {
    let mut harness = harness();
    harness.call(send(0, 6));
    harness.check(expect![[r#"
        1.000 s reply 1: Done
        1.000 s Metadata to broker-1
        1.000 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[0]#1:0:0 to broker-1
        1.000 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[1]#1:0:1 to broker-1
        1.000 s   BatchSent, partition:orders-0, first:2, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[2]#1:0:2 to broker-1
        1.000 s   BatchSent, partition:orders-0, first:3, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[3]#1:0:3 to broker-1
        1.000 s   BatchSent, partition:orders-0, first:4, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[4]#1:0:4 to broker-1
    "#]]);
    assert_eq!(numbers(&harness, 0), (0, 5, None, 5));
    harness.acknowledge(0).acknowledge(1);
    harness.check(expect![[r#"
        1.000 s   ProduceAcknowledged, partition:orders-0, base:0, first:0, count:1
        1.000 s   BatchSent, partition:orders-0, first:5, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[5]#1:0:5 to broker-1
        1.000 s   ProduceAcknowledged, partition:orders-0, base:1, first:1, count:1
    "#]]);
    assert_eq!(numbers(&harness, 0), (0, 6, Some(1), 4));
}

/// Source: `SenderTest.testIdempotenceWithMultipleInflightsRetriedInOrder`.
#[test]
fn after_a_disconnect_batches_are_resent_in_order_one_at_a_time() {
    let mut harness = harness();
    harness.call(send(0, 3)).quiet();
    harness.crash(1);
    harness.dead.clear();
    harness.wait_ms(150);
    harness.check(expect![[r#"
        1.000 s   ProduceRetried, partition:orders-0, error:NETWORK_EXCEPTION, attempt:1, backoff:100000
        1.000 s   ProduceRetried, partition:orders-0, error:NETWORK_EXCEPTION, attempt:1, backoff:100000
        1.000 s   ProduceRetried, partition:orders-0, error:NETWORK_EXCEPTION, attempt:1, backoff:100000
        1.000 s Metadata to broker-2
        1.100 s Metadata to broker-1
        1.100 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:2, acks:All
        1.100 s Produce acks=All orders-0=[0]#1:0:0 to broker-1
    "#]]);
    harness.acknowledge(0);
    harness.acknowledge(1);
    harness.acknowledge(2);
    harness.check(expect![[r#"
        1.150 s   ProduceAcknowledged, partition:orders-0, base:0, first:0, count:1
        1.150 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:2, acks:All
        1.150 s Produce acks=All orders-0=[1]#1:0:1 to broker-1
        1.150 s   ProduceAcknowledged, partition:orders-0, base:1, first:1, count:1
        1.150 s   BatchSent, partition:orders-0, first:2, count:1, leader:1, attempt:2, acks:All
        1.150 s Produce acks=All orders-0=[2]#1:0:2 to broker-1
        1.150 s   ProduceAcknowledged, partition:orders-0, base:2, first:2, count:1
    "#]]);
    assert_eq!(numbers(&harness, 0), (0, 3, Some(2), 0));
}

/// Source: `SenderTest.testCorrectHandlingOfOutOfOrderResponses`.
#[test]
fn a_later_batch_that_fails_first_waits_for_the_earlier_batch() {
    let mut harness = harness();
    harness.call(send(0, 2)).quiet();
    // The first batch goes to the new leader while the second is still in flight to the old leader.
    answer_with(&mut harness, 0, ErrorCode::NotLeaderOrFollower, None, hint(2, 1));
    answer(&mut harness, 0, ErrorCode::OutOfOrderSequenceNumber, None);
    harness.wait_ms(100);
    assert_eq!(harness.outbox.len(), 1, "the first is in flight, the second waits for it");
    answer(&mut harness, 0, ErrorCode::RequestTimedOut, None);
    harness.wait_ms(100);
    harness.acknowledge(0).acknowledge(1);
    harness.check(expect![[r#"
            1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
            1.000 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:1, backoff:0
            1.000 s Metadata to broker-2
            1.000 s   BatchSent, partition:orders-0, first:0, count:1, leader:2, attempt:2, acks:All
            1.000 s Produce acks=All orders-0=[0]#1:0:0 to broker-2
            1.000 s   ProduceRetried, partition:orders-0, error:OUT_OF_ORDER_SEQUENCE_NUMBER, attempt:1, backoff:0
            1.100 s   ProduceRetried, partition:orders-0, error:REQUEST_TIMED_OUT, attempt:2, backoff:100000
            1.200 s   BatchSent, partition:orders-0, first:0, count:1, leader:2, attempt:3, acks:All
            1.200 s Produce acks=All orders-0=[0]#1:0:0 to broker-2
            1.200 s   ProduceAcknowledged, partition:orders-0, base:0, first:0, count:1
            1.200 s   BatchSent, partition:orders-0, first:1, count:1, leader:2, attempt:2, acks:All
            1.200 s Produce acks=All orders-0=[1]#1:0:1 to broker-2
            1.200 s   ProduceAcknowledged, partition:orders-0, base:1, first:1, count:1
        "#]]);
    assert_eq!(numbers(&harness, 0), (0, 2, Some(1), 0));
}

/// Source: `SenderTest.testCorrectHandlingOfOutOfOrderResponsesWhenSecondSucceeds`.
#[test]
fn a_later_batch_may_be_acknowledged_first() {
    let mut harness = harness();
    harness.call(send(0, 2)).quiet();
    answer_with(&mut harness, 0, ErrorCode::NotLeaderOrFollower, None, hint(2, 1));
    answer(&mut harness, 0, ErrorCode::None, Some(1000));
    assert_eq!(numbers(&harness, 0), (0, 2, Some(1), 1));
    answer(&mut harness, 0, ErrorCode::RequestTimedOut, None);
    harness.wait_ms(200);
    // The leader finds the first batch in its log and returns its original offset.
    answer(&mut harness, 0, ErrorCode::None, Some(999));
    assert_eq!(numbers(&harness, 0), (0, 2, Some(1), 0));
    assert_eq!((harness.client.acknowledged, harness.client.failed), (2, 0));
}

/// Source: `SenderTest.testIdempotenceWithMultipleInflightsWhereFirstFailsFatallyAndSequenceOfFutureBatchesIsAdjusted`.
#[test]
fn after_a_fatal_error_later_batches_get_new_sequence_numbers() {
    let mut harness = harness();
    harness.call(send(0, 3)).quiet();
    answer(&mut harness, 0, ErrorCode::InvalidRequest, None);
    harness.check(expect![[r#"
        1.000 s   ProduceFailed, partition:orders-0, error:INVALID_REQUEST, first:0, count:1
        1.000 s   ProducerEpochBumped, partition:orders-0, producer_id:1, epoch:1
    "#]]);
    assert_eq!(numbers(&harness, 0), (1, 2, None, 2));
    answer(&mut harness, 0, ErrorCode::OutOfOrderSequenceNumber, None);
    answer(&mut harness, 0, ErrorCode::OutOfOrderSequenceNumber, None);
    harness.wait_ms(100);
    harness.acknowledge(7).acknowledge(8);
    harness.check(expect![[r#"
        1.000 s   ProduceRetried, partition:orders-0, error:OUT_OF_ORDER_SEQUENCE_NUMBER, attempt:1, backoff:100000
        1.000 s   ProduceRetried, partition:orders-0, error:OUT_OF_ORDER_SEQUENCE_NUMBER, attempt:1, backoff:100000
        1.100 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:2, acks:All
        1.100 s Produce acks=All orders-0=[1]#1:1:0 to broker-1
        1.100 s   ProduceAcknowledged, partition:orders-0, base:7, first:1, count:1
        1.100 s   BatchSent, partition:orders-0, first:2, count:1, leader:1, attempt:2, acks:All
        1.100 s Produce acks=All orders-0=[2]#1:1:1 to broker-1
        1.100 s   ProduceAcknowledged, partition:orders-0, base:8, first:2, count:1
    "#]]);
    assert_eq!(numbers(&harness, 0), (1, 2, Some(1), 0));
}

/// Source: `SenderTest.testEpochBumpOnOutOfOrderSequenceForNextBatch`.
#[test]
fn a_sequence_gap_in_the_log_bumps_the_epoch() {
    let mut harness = harness();
    harness.call(send(0, 1)).acknowledge(0).call(send(0, 2)).quiet();
    answer(&mut harness, 0, ErrorCode::OutOfOrderSequenceNumber, None);
    assert_eq!(numbers(&harness, 0), (1, 2, None, 2));
    answer(&mut harness, 0, ErrorCode::OutOfOrderSequenceNumber, None);
    harness.wait_ms(100);
    harness.acknowledge(1).acknowledge(2);
    harness.check(expect![[r#"
        1.000 s   ProduceRetried, partition:orders-0, error:OUT_OF_ORDER_SEQUENCE_NUMBER, attempt:1, backoff:100000
        1.000 s   ProducerEpochBumped, partition:orders-0, producer_id:1, epoch:1
        1.000 s   ProduceRetried, partition:orders-0, error:OUT_OF_ORDER_SEQUENCE_NUMBER, attempt:1, backoff:100000
        1.100 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:2, acks:All
        1.100 s Produce acks=All orders-0=[1]#1:1:0 to broker-1
        1.100 s   ProduceAcknowledged, partition:orders-0, base:1, first:1, count:1
        1.100 s   BatchSent, partition:orders-0, first:2, count:1, leader:1, attempt:2, acks:All
        1.100 s Produce acks=All orders-0=[2]#1:1:1 to broker-1
        1.100 s   ProduceAcknowledged, partition:orders-0, base:2, first:2, count:1
    "#]]);
    assert_eq!((harness.client.acknowledged, harness.client.failed), (3, 0));
}

/// Source: `SenderTest.testExpiryOfUnsentBatchesShouldNotCauseUnresolvedSequences`.
#[test]
fn unsent_batches_expire_without_affecting_the_sequence() {
    let mut harness = harness();
    harness.cluster = cluster(&[(0, 1), (2, 0)]);
    harness.wait(Span::secs(300));
    harness.call(send(0, 1)).wait(Span::secs(120));
    assert_eq!(harness.client.failed, 1);
    assert!(!unresolved(&harness));
}

/// Short timeouts: 1 s for requests and 1.5 s for delivery.
fn short() -> Harness<Producer> {
    let request_timeout = Span::secs(1);
    let delivery_timeout = Span::millis(1500);
    harness_with(Settings { request_timeout, delivery_timeout, ..settings() })
}

/// Source: `SenderTest.testExpiryOfFirstBatchShouldNotCauseUnresolvedSequencesIfFutureBatchesSucceed`.
#[test]
fn an_expired_batch_counts_as_appended_if_the_next_one_is_accepted() {
    let mut harness = short();
    harness.call(send(0, 1)).wait_ms(1000).call(send(0, 1)).wait_ms(500);
    assert_eq!(harness.client.failed, 1);
    assert!(unresolved(&harness));
    let second = harness.outbox.len() - 1;
    answer(&mut harness, second, ErrorCode::None, Some(1));
    harness.call(send(0, 1)).wait_ms(100);
    assert!(!unresolved(&harness));
    assert_eq!(numbers(&harness, 0), (0, 3, Some(1), 1));
}

/// Source: `SenderTest.testExpiryOfFirstBatchShouldCauseEpochBumpIfFutureBatchesFail`.
#[test]
fn an_expired_batch_counts_as_lost_if_the_next_one_is_out_of_order() {
    let mut harness = short();
    harness.call(send(0, 1)).wait_ms(1000).call(send(0, 1)).wait_ms(500);
    assert!(unresolved(&harness));
    harness.quiet();
    let second = harness.outbox.len() - 1;
    answer(&mut harness, second, ErrorCode::OutOfOrderSequenceNumber, None);
    harness.wait_ms(100);
    harness.check(expect![[r#"
            2.500 s   ProduceRetried, partition:orders-0, error:OUT_OF_ORDER_SEQUENCE_NUMBER, attempt:1, backoff:100000
            2.500 s   ProducerEpochBumped, partition:orders-0, producer_id:1, epoch:1
            2.500 s Metadata to broker-2
            2.600 s Metadata to broker-1
            2.600 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:2, acks:All
            2.600 s Produce acks=All orders-0=[1]#1:1:0 to broker-1
        "#]]);
    assert_eq!(numbers(&harness, 0), (1, 1, None, 1));
}

/// Source: `SenderTest.testExpiryOfAllSentBatchesShouldCauseUnresolvedSequences`.
#[test]
fn the_epoch_is_bumped_when_all_batches_have_expired() {
    let mut harness = short();
    harness.call(send(0, 1)).wait_ms(1500).quiet();
    assert_eq!(harness.client.failed, 1);
    harness.call(send(0, 1));
    harness.check(expect![[r#"
        2.500 s reply 2: Done
        2.500 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:1, acks:All
        2.500 s Produce acks=All orders-0=[1]#1:1:0 to broker-1
    "#]]);
    assert_eq!(numbers(&harness, 0), (1, 1, None, 1));
}

/// Source: `RecordAccumulator.shouldStopDrainBatchesForPartition`, `TransactionManager.hasStaleProducerIdAndEpoch`.
#[test]
fn other_partitions_keep_the_old_epoch_until_their_batches_complete() {
    let mut harness = harness();
    harness.call(send(0, 1)).call(send(1, 1)).quiet();
    answer(&mut harness, 0, ErrorCode::InvalidRequest, None);
    harness.call(send(1, 1));
    assert_eq!(numbers(&harness, 1), (0, 1, None, 1), "the new batch waits");
    harness.acknowledge(0);
    harness.check(expect![[r#"
        1.000 s   ProduceFailed, partition:orders-0, error:INVALID_REQUEST, first:0, count:1
        1.000 s   ProducerEpochBumped, partition:orders-0, producer_id:1, epoch:1
        1.000 s reply 3: Done
        1.000 s   ProduceAcknowledged, partition:orders-1, base:0, first:1, count:1
        1.000 s   BatchSent, partition:orders-1, first:2, count:1, leader:2, attempt:1, acks:All
        1.000 s Produce acks=All orders-1=[2]#1:1:0 to broker-2
    "#]]);
    assert_eq!(numbers(&harness, 1), (1, 1, None, 1));
}

/// Source: `TransactionManager.bumpIdempotentProducerEpoch`.
#[test]
fn a_producer_id_with_exhausted_epochs_is_replaced() {
    let mut harness = harness();
    let transactions = harness.client.transactions.as_mut().expect("the producer is idempotent");
    transactions.producer.epoch = ProducerEpoch::MAX;
    harness.call(send(0, 1)).quiet();
    answer(&mut harness, 0, ErrorCode::InvalidRequest, None);
    harness.call(send(0, 1));
    harness.check(expect![[r#"
        1.000 s   ProduceFailed, partition:orders-0, error:INVALID_REQUEST, first:0, count:1
        1.000 s InitProducerId to broker-2
        1.000 s   ProducerIdAssigned, broker:2, producer_id:2, epoch:0
        1.000 s reply 2: Done
        1.000 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[1]#2:0:0 to broker-1
    "#]]);
}

/// Source: KIP-951: batches are sent to the new leader immediately, in their original order.
#[test]
fn batches_are_sent_to_a_new_leader_in_order() {
    let mut harness = harness();
    harness.call(send(0, 2)).quiet();
    for _ in 0..2 {
        answer_with(&mut harness, 0, ErrorCode::NotLeaderOrFollower, None, hint(2, 1));
    }
    harness.acknowledge(0).acknowledge(1);
    harness.check(expect![[r#"
        1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
        1.000 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:1, backoff:0
        1.000 s Metadata to broker-2
        1.000 s   BatchSent, partition:orders-0, first:0, count:1, leader:2, attempt:2, acks:All
        1.000 s Produce acks=All orders-0=[0]#1:0:0 to broker-2
        1.000 s   ProduceRetried, partition:orders-0, error:NOT_LEADER_OR_FOLLOWER, attempt:1, backoff:0
        1.000 s   ProduceAcknowledged, partition:orders-0, base:0, first:0, count:1
        1.000 s   BatchSent, partition:orders-0, first:1, count:1, leader:2, attempt:2, acks:All
        1.000 s Produce acks=All orders-0=[1]#1:0:1 to broker-2
        1.000 s   ProduceAcknowledged, partition:orders-0, base:1, first:1, count:1
    "#]]);
}

/// Source: `DefaultRecordBatch.incrementSequence`.
#[test]
fn sequence_numbers_wrap_around() {
    let mut harness = harness();
    harness.call(send(0, 1)).acknowledge(0);
    let transactions = harness.client.transactions.as_mut().expect("the producer is idempotent");
    transactions.set_next_sequence(orders(0), Sequence::MAX);
    harness.call(send(0, 2));
    assert_eq!(numbers(&harness, 0).1, 1);
}

/// Source: `ProducerConfig`: idempotence that is only enabled by default is silently disabled if it conflicts with
/// `acks`.
#[test]
fn without_acks_all_there_is_no_producer_id() {
    let mut harness =
        harness_with(Settings { enable_idempotence: EnableIdempotence::Default(true), ..settings() });
    harness.call(Command::SetAcks(Acks::One)).call(send(0, 1)).quiet();
    assert_eq!(harness.client.transactions, None);
    harness.call(Command::SetAcks(Acks::All)).acknowledge(0).call(send(0, 1));
    harness.check(expect![[r#"
        1.000 s reply 3: Done
        1.000 s InitProducerId to broker-2
        1.000 s   ProducerIdAssigned, broker:2, producer_id:2, epoch:0
        1.000 s   ProduceAcknowledged, partition:orders-0, base:0, first:0, count:1
        1.000 s reply 4: Done
        1.000 s   BatchSent, partition:orders-0, first:1, count:1, leader:1, attempt:1, acks:All
        1.000 s Produce acks=All orders-0=[1]#2:0:0 to broker-1
    "#]]);
}

/// Source: `InFlightRequests.completeNext`: responses arrive in request order. A lost response breaks the connection;
/// otherwise more than five batches could overtake the unanswered one.
#[test]
fn a_lost_response_closes_the_connection() {
    let mut harness = harness();
    harness.call(send(0, 3)).quiet();
    answer(&mut harness, 1, ErrorCode::None, Some(1));
    harness.wait_ms(150);
    harness.check(expect![[r#"
        1.000 s   ProduceAcknowledged, partition:orders-0, base:1, first:1, count:1
        1.000 s   ProduceRetried, partition:orders-0, error:NETWORK_EXCEPTION, attempt:1, backoff:100000
        1.000 s   ProduceRetried, partition:orders-0, error:NETWORK_EXCEPTION, attempt:1, backoff:100000
        1.000 s Metadata to broker-2
        1.100 s Metadata to broker-1
        1.100 s   BatchSent, partition:orders-0, first:0, count:1, leader:1, attempt:2, acks:All
        1.100 s Produce acks=All orders-0=[0]#1:0:0 to broker-1
    "#]]);
}
