//! The transactional producer: which requests it sends to its coordinator, and when.

use super::harness::{Harness, broker, cluster, orders, producer_id, steady, text};
use super::producer::producer;
use kraftscope_core::client::transactional::Phase;
use kraftscope_core::client::{Producer, ProducerSpec, TransactionalSpec};
use kraftscope_core::config::{EnableIdempotence, Settings};
use kraftscope_core::id::TopicId;
use kraftscope_core::node::{Command, TransactionCommand};
use kraftscope_core::release::Release;
use kraftscope_core::sequence::{ProducerEpoch, ProducerIdAndEpoch};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{
    ErrorCode, FindCoordinatorResponse, InitProducerIdResponse, Message, TransactionMessage,
};

/// A producer of this release with manually controlled transactions. It already has a producer id, and broker 3 is its
/// coordinator.
fn harness(release: Release) -> Harness<Producer> {
    let settings = Settings {
        features: release.features(),
        enable_idempotence: EnableIdempotence::Explicit(true),
        linger: Span::ZERO,
        ..steady()
    };
    let transactional = Some(TransactionalSpec { id: text("billing"), records: 0 });
    let spec = ProducerSpec { transactional, ..ProducerSpec::default() };
    let mut harness = Harness::new(producer(settings, spec), cluster(&[(1, 0), (2, 0)]));
    harness.boot();
    assert_eq!(asks(&harness), ["FindCoordinator"]);
    let found = FindCoordinatorResponse { error: ErrorCode::None, coordinator: Some(broker(3)) };
    respond(&mut harness, TransactionMessage::FindCoordinatorResponse(found));
    assert_eq!(asks(&harness), ["InitProducerId"]);
    respond(&mut harness, TransactionMessage::InitProducerIdResponse(epoch(0)));
    assert_eq!(phase(&harness), Phase::Ready);
    harness
}

fn epoch(number: u16) -> InitProducerIdResponse {
    let producer = ProducerIdAndEpoch { epoch: ProducerEpoch(number), ..producer_id(7) };
    InitProducerIdResponse { error: ErrorCode::None, producer }
}

fn refused(error: ErrorCode) -> InitProducerIdResponse {
    InitProducerIdResponse { error, producer: ProducerIdAndEpoch::NONE }
}

fn respond(harness: &mut Harness<Producer>, message: TransactionMessage) {
    harness.answer(Message::Transaction(message.into()));
}

/// The API names of the pending requests.
fn asks(harness: &Harness<Producer>) -> Vec<&'static str> {
    harness.outbox.iter().map(|waiting| waiting.message.api()).collect()
}

fn phase(harness: &Harness<Producer>) -> Phase {
    harness.client.transaction.as_ref().expect("the producer has a transactional id").phase
}

fn call(harness: &mut Harness<Producer>, command: TransactionCommand) {
    harness.call(Command::Transaction(command));
}

fn send(harness: &mut Harness<Producer>) {
    harness.call(Command::Send { topic: TopicId(0), partition: Some(0), key: text(""), count: 1 });
}

/// Source: TransactionManagerTest.testBasicTransaction: before version 2, the partition is added first, and EndTxn is
/// sent once every record has a response.
#[test]
fn a_record_is_sent_when_its_partition_is_in_the_transaction() {
    let mut harness = harness(Release::V3_5);
    call(&mut harness, TransactionCommand::Begin);
    send(&mut harness);
    assert_eq!(asks(&harness), ["AddPartitionsToTxn"]);
    respond(&mut harness, TransactionMessage::AddPartitionsToTxnResponse(ErrorCode::None));
    call(&mut harness, TransactionCommand::Commit);
    assert_eq!(asks(&harness), ["Produce"]);
    harness.acknowledge(0);
    assert_eq!(asks(&harness), ["EndTxn"]);
    respond(&mut harness, TransactionMessage::EndTxnResponse(epoch(0)));
    assert_eq!((phase(&harness), asks(&harness).len()), (Phase::Ready, 0));
}

/// Source: KIP-890, TransactionManagerTest.testTransactionManagerEnablesV2: leaders add the partitions, and the EndTxn
/// response carries the next epoch.
#[test]
fn in_version_2_a_producer_sends_immediately_and_bumps_its_epoch_per_transaction() {
    let mut harness = harness(Release::V4_2);
    call(&mut harness, TransactionCommand::Begin);
    send(&mut harness);
    assert_eq!(asks(&harness), ["Produce"]);
    harness.acknowledge(0);
    call(&mut harness, TransactionCommand::Commit);
    respond(&mut harness, TransactionMessage::EndTxnResponse(epoch(1)));
    let numbers = harness.client.transactions.as_ref().expect("the producer is idempotent");
    assert_eq!(numbers.producer, epoch(1).producer);
    assert!(numbers.partitions().get(&orders(0)).is_none(), "sequence numbers restart");
}

/// Source: TransactionManagerTest.testRaiseErrorWhenNoPartitionsPendingOnDrain, KafkaProducer.send: "Cannot call send in state READY".
#[test]
fn nothing_is_sent_outside_of_a_transaction() {
    let mut harness = harness(Release::V4_2);
    send(&mut harness);
    assert!(asks(&harness).is_empty());
    call(&mut harness, TransactionCommand::Commit);
    assert!(asks(&harness).is_empty());
}

/// Source: TransactionManagerTest.testCommitTransactionWithNoProducerIdOrEpoch…, "Not sending EndTxn for completed transaction since no
/// partitions or offsets were successfully added".
#[test]
fn an_empty_transaction_ends_without_a_request() {
    let mut harness = harness(Release::V4_2);
    call(&mut harness, TransactionCommand::Begin);
    call(&mut harness, TransactionCommand::Commit);
    assert_eq!((phase(&harness), asks(&harness).len()), (Phase::Ready, 0));
}

/// Source: TransactionManagerTest.testAbortableErrorWhileAbortInProgress, testBumpTransactionalEpochOnAbortableError (KIP-360).
#[test]
fn a_failed_record_forces_an_abort_and_an_epoch_bump() {
    let mut harness = harness(Release::V3_5);
    call(&mut harness, TransactionCommand::Begin);
    send(&mut harness);
    respond(&mut harness, TransactionMessage::AddPartitionsToTxnResponse(ErrorCode::None));
    harness.refuse(ErrorCode::InvalidRecord, None);
    assert_eq!(phase(&harness), Phase::AbortableError);
    call(&mut harness, TransactionCommand::Commit);
    assert!(asks(&harness).is_empty(), "a commit is refused");
    call(&mut harness, TransactionCommand::Abort);
    respond(&mut harness, TransactionMessage::EndTxnResponse(epoch(0)));
    assert_eq!(asks(&harness), ["InitProducerId"]);
    respond(&mut harness, TransactionMessage::InitProducerIdResponse(epoch(1)));
    assert_eq!(phase(&harness), Phase::Ready);
}

/// Source: TransactionManagerTest.testProducerFencedExceptionInInitProducerId, testProducerFencedInEndTxn.
#[test]
fn a_fenced_producer_fails_permanently() {
    let mut harness = harness(Release::V4_2);
    call(&mut harness, TransactionCommand::Begin);
    send(&mut harness);
    harness.acknowledge(0);
    call(&mut harness, TransactionCommand::Commit);
    respond(&mut harness, TransactionMessage::EndTxnResponse(refused(ErrorCode::ProducerFenced)));
    assert_eq!(phase(&harness), Phase::FatalError);
    call(&mut harness, TransactionCommand::Begin);
    assert_eq!(phase(&harness), Phase::FatalError);
}

/// Source: TransactionManagerTest.testLookupCoordinatorOnNotCoordinatorError, testRetryInitTransactions.
#[test]
fn a_coordinator_that_has_moved_is_looked_up_again() {
    let mut harness = harness(Release::V4_2);
    call(&mut harness, TransactionCommand::Begin);
    send(&mut harness);
    harness.acknowledge(0);
    call(&mut harness, TransactionCommand::Commit);
    respond(&mut harness, TransactionMessage::EndTxnResponse(refused(ErrorCode::NotCoordinator)));
    assert!(asks(&harness).is_empty(), "not before retry.backoff.ms has elapsed");
    harness.wait_ms(100);
    assert_eq!(asks(&harness), ["FindCoordinator"]);
}

/// Source: `Sender.maybeAbortBatches`, `RecordAccumulator.abortBatches`.
#[test]
fn a_fatal_error_fails_the_batches_that_are_in_flight_or_await_a_retry() {
    let mut harness = harness(Release::V4_2);
    call(&mut harness, TransactionCommand::Begin);
    for _ in 0..3 {
        send(&mut harness);
    }
    harness.refuse(ErrorCode::NotEnoughReplicas, None).refuse(ErrorCode::InvalidProducerIdMapping, None);
    assert_eq!(phase(&harness), Phase::FatalError);
    assert_eq!(harness.client.failed, 3);
    assert_eq!(harness.client.accumulator.memory(), 0);
    harness.acknowledge(0);
    assert_eq!(harness.client.acknowledged, 0, "a batch completes only once");
}
