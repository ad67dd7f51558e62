//! The transactional producer: which requests it sends to its coordinator, and when.

use super::harness::{Desk, broker, cluster, orders, producer_id, steady, text};
use super::producer::producer;
use kraftscope_core::client::transactional::Phase;
use kraftscope_core::client::{Producer, ProducerSpec, TransactionalSpec};
use kraftscope_core::config::{EnableIdempotence, Settings};
use kraftscope_core::id::TopicId;
use kraftscope_core::node::{Command, TransactionCommand};
use kraftscope_core::rare::Rare;
use kraftscope_core::release::Release;
use kraftscope_core::sequence::{ProducerEpoch, ProducerIdAndEpoch};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{
    ErrorCode, FindCoordinatorResponse, InitProducerIdResponse, Message, TransactionMessage,
};

/// A producer of this release with manually controlled transactions. It already has a producer id, and broker 3 is its
/// coordinator.
fn desk(release: Release) -> Desk<Producer> {
    let settings = Settings {
        features: release.features(),
        enable_idempotence: EnableIdempotence::Explicit(true),
        linger: Span::ZERO,
        ..steady()
    };
    let transactional = Rare(Some(TransactionalSpec { id: text("billing"), records: 0 }));
    let spec = ProducerSpec { transactional, ..ProducerSpec::default() };
    let mut desk = Desk::new(producer(settings, spec), cluster(&[(1, 0), (2, 0)]));
    desk.boot();
    assert_eq!(asks(&desk), ["FindCoordinator"]);
    let found = FindCoordinatorResponse { error: ErrorCode::None, coordinator: Some(broker(3)) };
    say(&mut desk, TransactionMessage::FindCoordinatorResponse(found));
    assert_eq!(asks(&desk), ["InitProducerId"]);
    say(&mut desk, TransactionMessage::InitProducerIdResponse(epoch(0)));
    assert_eq!(phase(&desk), Phase::Ready);
    desk
}

fn epoch(number: u16) -> InitProducerIdResponse {
    let producer = ProducerIdAndEpoch { epoch: ProducerEpoch(number), ..producer_id(7) };
    InitProducerIdResponse { error: ErrorCode::None, producer }
}

fn refused(error: ErrorCode) -> InitProducerIdResponse {
    InitProducerIdResponse { error, producer: ProducerIdAndEpoch::NONE }
}

fn say(desk: &mut Desk<Producer>, message: TransactionMessage) {
    desk.answer(Message::Transaction(message.into()));
}

/// The API names of the pending requests.
fn asks(desk: &Desk<Producer>) -> Vec<&'static str> {
    desk.outbox.iter().map(|waiting| waiting.message.api()).collect()
}

fn phase(desk: &Desk<Producer>) -> Phase {
    desk.client.transaction.as_ref().expect("the producer has a transactional id").phase
}

fn call(desk: &mut Desk<Producer>, command: TransactionCommand) {
    desk.call(Command::Transaction(command));
}

fn send(desk: &mut Desk<Producer>) {
    desk.call(Command::Send { topic: TopicId(0), partition: Some(0), key: text(""), count: 1 });
}

/// Source: TransactionManagerTest.testBasicTransaction: before version 2, the partition is added first, and EndTxn is
/// sent once every record has a response.
#[test]
fn a_record_is_sent_when_its_partition_is_in_the_transaction() {
    let mut desk = desk(Release::V3_5);
    call(&mut desk, TransactionCommand::Begin);
    send(&mut desk);
    assert_eq!(asks(&desk), ["AddPartitionsToTxn"]);
    say(&mut desk, TransactionMessage::AddPartitionsToTxnResponse(ErrorCode::None));
    call(&mut desk, TransactionCommand::Commit);
    assert_eq!(asks(&desk), ["Produce"]);
    desk.acknowledge(0);
    assert_eq!(asks(&desk), ["EndTxn"]);
    say(&mut desk, TransactionMessage::EndTxnResponse(epoch(0)));
    assert_eq!((phase(&desk), asks(&desk).len()), (Phase::Ready, 0));
}

/// Source: KIP-890, TransactionManagerTest.testTransactionManagerEnablesV2: leaders add the partitions, and the EndTxn
/// response carries the next epoch.
#[test]
fn in_version_2_a_producer_sends_immediately_and_bumps_its_epoch_per_transaction() {
    let mut desk = desk(Release::V4_2);
    call(&mut desk, TransactionCommand::Begin);
    send(&mut desk);
    assert_eq!(asks(&desk), ["Produce"]);
    desk.acknowledge(0);
    call(&mut desk, TransactionCommand::Commit);
    say(&mut desk, TransactionMessage::EndTxnResponse(epoch(1)));
    let numbers = desk.client.transactions.as_ref().expect("the producer is idempotent");
    assert_eq!(numbers.producer, epoch(1).producer);
    assert!(numbers.partitions().get(&orders(0)).is_none(), "sequence numbers restart");
}

/// Source: TransactionManagerTest.testRaiseErrorWhenNoPartitionsPendingOnDrain, KafkaProducer.send: "Cannot call send in state READY".
#[test]
fn nothing_is_sent_outside_of_a_transaction() {
    let mut desk = desk(Release::V4_2);
    send(&mut desk);
    assert!(asks(&desk).is_empty());
    call(&mut desk, TransactionCommand::Commit);
    assert!(asks(&desk).is_empty());
}

/// Source: TransactionManagerTest.testCommitTransactionWithNoProducerIdOrEpoch…, "Not sending EndTxn for completed transaction since no
/// partitions or offsets were successfully added".
#[test]
fn an_empty_transaction_ends_without_a_request() {
    let mut desk = desk(Release::V4_2);
    call(&mut desk, TransactionCommand::Begin);
    call(&mut desk, TransactionCommand::Commit);
    assert_eq!((phase(&desk), asks(&desk).len()), (Phase::Ready, 0));
}

/// Source: TransactionManagerTest.testAbortableErrorWhileAbortInProgress, testBumpTransactionalEpochOnAbortableError (KIP-360).
#[test]
fn a_failed_record_forces_an_abort_and_an_epoch_bump() {
    let mut desk = desk(Release::V3_5);
    call(&mut desk, TransactionCommand::Begin);
    send(&mut desk);
    say(&mut desk, TransactionMessage::AddPartitionsToTxnResponse(ErrorCode::None));
    desk.refuse(ErrorCode::InvalidRecord, None);
    assert_eq!(phase(&desk), Phase::AbortableError);
    call(&mut desk, TransactionCommand::Commit);
    assert!(asks(&desk).is_empty(), "a commit is refused");
    call(&mut desk, TransactionCommand::Abort);
    say(&mut desk, TransactionMessage::EndTxnResponse(epoch(0)));
    assert_eq!(asks(&desk), ["InitProducerId"]);
    say(&mut desk, TransactionMessage::InitProducerIdResponse(epoch(1)));
    assert_eq!(phase(&desk), Phase::Ready);
}

/// Source: TransactionManagerTest.testProducerFencedExceptionInInitProducerId, testProducerFencedInEndTxn.
#[test]
fn a_fenced_producer_fails_permanently() {
    let mut desk = desk(Release::V4_2);
    call(&mut desk, TransactionCommand::Begin);
    send(&mut desk);
    desk.acknowledge(0);
    call(&mut desk, TransactionCommand::Commit);
    say(&mut desk, TransactionMessage::EndTxnResponse(refused(ErrorCode::ProducerFenced)));
    assert_eq!(phase(&desk), Phase::FatalError);
    call(&mut desk, TransactionCommand::Begin);
    assert_eq!(phase(&desk), Phase::FatalError);
}

/// Source: TransactionManagerTest.testLookupCoordinatorOnNotCoordinatorError, testRetryInitTransactions.
#[test]
fn a_coordinator_that_has_moved_is_looked_up_again() {
    let mut desk = desk(Release::V4_2);
    call(&mut desk, TransactionCommand::Begin);
    send(&mut desk);
    desk.acknowledge(0);
    call(&mut desk, TransactionCommand::Commit);
    say(&mut desk, TransactionMessage::EndTxnResponse(refused(ErrorCode::NotCoordinator)));
    assert!(asks(&desk).is_empty(), "not before retry.backoff.ms has elapsed");
    desk.wait_ms(100);
    assert_eq!(asks(&desk), ["FindCoordinator"]);
}
