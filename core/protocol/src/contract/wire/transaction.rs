//! Transaction messages, sent between a producer and its coordinator, and between the coordinator and the leaders of
//! the transaction's partitions.
//!
//! Left out: batched versions (several transactions in one request), topics by name, two-phase commit (KIP-939).

use super::{ErrorCode, FindCoordinatorResponse, InitProducerIdResponse};
use crate::id::{LeaderEpoch, Offset, Text, TopicPartition};
use crate::sequence::{ProducerId, ProducerIdAndEpoch};
use crate::time::Span;
use alloc::vec::Vec;
use serde::Serialize;

apis! {
    /// A transaction message.
    TransactionMessage;
    /// Asks any broker for the coordinator of this transactional id.
    FindCoordinator: FindCoordinatorRequest(Text), FindCoordinatorResponse(FindCoordinatorResponse);
    /// A transactional producer initializes, or requests a new epoch.
    InitProducerId: InitProducerIdRequest(InitTransactionsRequest), InitProducerIdResponse(InitProducerIdResponse);
    /// A producer, or a leader on its behalf, adds partitions to the transaction. A leader can also just verify that
    /// they were added.
    AddPartitionsToTxn: AddPartitionsToTxnRequest(AddPartitionsToTxnRequest), AddPartitionsToTxnResponse(ErrorCode);
    /// A producer adds a group's offsets partition to the transaction.
    AddOffsetsToTxn: AddOffsetsToTxnRequest(AddOffsetsToTxnRequest), AddOffsetsToTxnResponse(ErrorCode);
    /// A producer commits or aborts.
    EndTxn: EndTxnRequest(EndTxnRequest), EndTxnResponse(InitProducerIdResponse);
    /// A coordinator asks leaders to write commit or abort markers.
    WriteTxnMarkers: WriteTxnMarkersRequest(WriteTxnMarkersRequest),
        WriteTxnMarkersResponse(Vec<(TopicPartition, ErrorCode)>);
}

/// The `InitProducerId` request with a transactional id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct InitTransactionsRequest {
    /// `TransactionalId`.
    pub id: Text,
    /// `TransactionTimeoutMs`.
    pub timeout: Span,
    /// `ProducerId` and `ProducerEpoch`, if an existing producer is requesting an epoch bump (KIP-360).
    pub producer: Option<ProducerIdAndEpoch>,
}

/// The `AddPartitionsToTxn` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AddPartitionsToTxnRequest {
    /// `TransactionalId`.
    pub id: Text,
    /// `ProducerId` and `ProducerEpoch`.
    pub producer: ProducerIdAndEpoch,
    /// `VerifyOnly`: check the partitions without adding them (KIP-890).
    pub verify_only: bool,
    /// The partitions to add or verify.
    pub partitions: Vec<TopicPartition>,
}

/// The `AddOffsetsToTxn` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AddOffsetsToTxnRequest {
    /// `TransactionalId`.
    pub id: Text,
    /// `ProducerId` and `ProducerEpoch`.
    pub producer: ProducerIdAndEpoch,
    /// `GroupId`.
    pub group: Text,
}

/// The `EndTxn` request. The response carries the producer id and epoch for the next transaction (version 5, KIP-890).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct EndTxnRequest {
    /// `TransactionalId`.
    pub id: Text,
    /// `ProducerId` and `ProducerEpoch`.
    pub producer: ProducerIdAndEpoch,
    /// `Committed`: true to commit, false to abort.
    pub commit: bool,
    /// Whether the request version is below 5, so that the producer keeps its epoch between transactions even if the
    /// coordinator supports epoch bumps (`TransactionVersion.transactionVersionForEndTxn`).
    pub same_epoch: bool,
}

/// The `WriteTxnMarkers` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct WriteTxnMarkersRequest {
    /// `ProducerId` and `ProducerEpoch`.
    pub producer: ProducerIdAndEpoch,
    /// `TransactionResult`: true to commit, false to abort.
    pub commit: bool,
    /// `CoordinatorEpoch`: the leader epoch of the coordinator's partition.
    pub coordinator_epoch: LeaderEpoch,
    /// The leader's partitions that the transaction wrote to.
    pub partitions: Vec<TopicPartition>,
    /// Whether `TransactionVersion` is below 2, so that the marker has the same epoch as the transaction (KIP-1228).
    pub same_epoch: bool,
}

/// The transaction fields of a `Fetch` response, for consumers with `isolation.level=read_committed`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct FetchedTransactions {
    /// `LastStableOffset`: no open transaction has a record below this offset.
    pub last_stable_offset: Option<Offset>,
    /// `AbortedTransactions`: the transactions whose records must be skipped.
    pub aborted: Vec<AbortedTransaction>,
}

/// One entry of `AbortedTransactions`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct AbortedTransaction {
    /// `FirstOffset`: the offset of the transaction's first record.
    pub first_offset: Offset,
    /// `ProducerId`.
    pub producer_id: ProducerId,
}
