//! The transaction APIs: InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn, TxnOffsetCommit and EndTxn.
//!
//! The simulated coordinator decides the outcome and has the partition leaders write the markers. With
//! `transaction.version` 2, the epoch is bumped for each transaction and leaders add partitions implicitly. Older
//! clients keep their epoch and add partitions explicitly. The request version determines which protocol applies.
//! Source: `KafkaApis.handleInitProducerIdRequest`, `handleAddPartitionsToTransactionRequest`,
//! `handleAddOffsetsToTxnRequest`, `handleTxnOffsetCommitRequest`, `handleEndTxnRequest`; KIP-98, KIP-360, KIP-447,
//! KIP-890.
//!
//! Left out: two-phase commit (KIP-939).

use super::classic_groups::MemberIds;
use super::find_coordinator::no_transactions;
use super::offset_commit::{self, commit_entries, commit_results};
use super::{Answer, Call, Caller, code, partition, read, write};
use crate::frame::Disconnect;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::add_partitions_to_txn_response::{
    AddPartitionsToTxnPartitionResult, AddPartitionsToTxnTopicResult,
};
use kafka_protocol::messages::txn_offset_commit_response::{
    TxnOffsetCommitResponsePartition, TxnOffsetCommitResponseTopic,
};
use kafka_protocol::messages::{
    AddOffsetsToTxnRequest, AddOffsetsToTxnResponse, AddPartitionsToTxnRequest, AddPartitionsToTxnResponse,
    EndTxnRequest, EndTxnResponse, InitProducerIdRequest, InitProducerIdResponse, ProducerId as Id,
    TxnOffsetCommitRequest, TxnOffsetCommitResponse,
};
use kraftscope_core::id::Text;
use kraftscope_core::sequence::{ProducerEpoch, ProducerId, ProducerIdAndEpoch};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{
    self, ErrorCode, GroupMessage, InitProducerIdResponse as Given, Message, TransactionMessage,
};

/// The first versions of EndTxn, TxnOffsetCommit and Produce that imply `transaction.version` 2.
const VERSION_2: i16 = 5;
pub(super) const PRODUCE_VERSION_2: i16 = 12;

/// Converts a producer id and epoch to the simulation's types. Out-of-range values become `NONE`.
pub(super) fn producer(id: i64, epoch: i16) -> ProducerIdAndEpoch {
    match (u32::try_from(id), u16::try_from(epoch)) {
        (Ok(id), Ok(epoch)) => {
            ProducerIdAndEpoch { producer_id: ProducerId(id), epoch: ProducerEpoch(epoch) }
        }
        _ => ProducerIdAndEpoch::NONE,
    }
}

impl Caller<'_> {
    /// Sends a request to the coordinator of a transactional id. Returns `None` if the id is invalid.
    fn ask_transaction(
        &self,
        call: &Call,
        id: &str,
        compose: impl FnOnce(Text) -> TransactionMessage,
    ) -> Result<Option<TransactionMessage>, Disconnect> {
        let mut answers =
            self.ask(call.guest, |state| state.name(id).map(|id| compose(id).into()).into_iter().collect())?;
        match answers.pop() {
            None => Ok(None),
            Some(Message::Transaction(message)) => Ok(Some(*message)),
            Some(_) => Err(Disconnect::Gone),
        }
    }
}

pub(super) fn init_producer_id(caller: &Caller<'_>, call: Call) -> Answer {
    let request: InitProducerIdRequest = read(&call)?;
    if let Some(id) = &request.transactional_id {
        return init_transactional(caller, &call, id.as_str(), &request);
    }
    let Message::InitProducerIdResponse(given) =
        caller.ask_one(call.guest, Message::InitProducerIdRequest)?
    else {
        return Err(Disconnect::Gone);
    };
    init_response(&call, "idempotent", &given)
}

/// InitProducerId with a transactional id.
fn init_transactional(caller: &Caller<'_>, call: &Call, id: &str, request: &InitProducerIdRequest) -> Answer {
    let refused = |error: i16, why: &str| {
        let answer = InitProducerIdResponse::default().with_error_code(error);
        write(&answer, call.version, format!("{id}: {why}"))
    };
    if let Some(why) = caller.cluster.with(|state| no_transactions(state)) {
        return refused(ResponseError::InvalidRequest.code(), why);
    }
    let timeout = request.transaction_timeout_ms;
    // The coordinator checks the upper limit.
    if timeout < 1 {
        return refused(ResponseError::InvalidTransactionTimeout.code(), "INVALID_TRANSACTION_TIMEOUT");
    }
    let producer =
        Some(producer(request.producer_id.0, request.producer_epoch)).filter(|value| value.is_some());
    let timeout = Span::millis(timeout as u64);
    let init = |id| {
        TransactionMessage::InitProducerIdRequest(wire::InitTransactionsRequest { id, timeout, producer })
    };
    let Some(TransactionMessage::InitProducerIdResponse(given)) = caller.ask_transaction(call, id, init)?
    else {
        return refused(ResponseError::InvalidRequest.code(), "invalid transactional id");
    };
    init_response(call, id, &given)
}

/// Builds the InitProducerId response.
fn init_response(call: &Call, who: &str, given: &Given) -> Answer {
    let mut answer = InitProducerIdResponse::default().with_error_code(fenced(given.error, call.version, 4));
    let ProducerIdAndEpoch { producer_id, epoch } = given.producer;
    if !given.error.is_none() {
        return write(&answer, call.version, format!("{who}: {}", given.error.name()));
    }
    answer.producer_id = Id(i64::from(producer_id.0));
    answer.producer_epoch = epoch.0 as i16;
    write(&answer, call.version, format!("{who}: producer id {producer_id}, epoch {epoch}"))
}

pub(super) fn add_partitions(caller: &Caller<'_>, call: Call) -> Answer {
    let request: AddPartitionsToTxnRequest = read(&call)?;
    let id = request.v3_and_below_transactional_id.as_str();
    let producer = producer(request.v3_and_below_producer_id.0, request.v3_and_below_producer_epoch);
    let known: Vec<Vec<_>> = caller.cluster.with(|state| {
        let topics = request.v3_and_below_topics.iter().map(|topic| {
            let known = |&index: &i32| partition(state, caller.broker, topic.name.as_str(), index);
            topic.partitions.iter().map(known).collect()
        });
        topics.collect()
    });
    // If any partition is unknown, none is added.
    let all: Option<Vec<_>> = known.iter().flatten().copied().collect();
    let error = match all {
        None => ResponseError::OperationNotAttempted.code(),
        Some(partitions) => {
            let add = |id| {
                let request =
                    wire::AddPartitionsToTxnRequest { id, producer, verify_only: false, partitions };
                TransactionMessage::AddPartitionsToTxnRequest(request)
            };
            match caller.ask_transaction(&call, id, add)? {
                Some(TransactionMessage::AddPartitionsToTxnResponse(error)) => fenced(error, call.version, 2),
                _ => ResponseError::InvalidRequest.code(),
            }
        }
    };
    let mut about = Vec::new();
    let topics = request.v3_and_below_topics.iter().zip(&known).map(|(topic, known)| {
        let partitions = topic.partitions.iter().zip(known).map(|(&index, known)| {
            about.push(format!("{}-{index}", topic.name.as_str()));
            let error = if known.is_some() { error } else { ResponseError::UnknownTopicOrPartition.code() };
            AddPartitionsToTxnPartitionResult::default()
                .with_partition_index(index)
                .with_partition_error_code(error)
        });
        AddPartitionsToTxnTopicResult::default()
            .with_name(topic.name.clone())
            .with_results_by_partition(partitions.collect())
    });
    let answer = AddPartitionsToTxnResponse::default().with_results_by_topic_v3_and_below(topics.collect());
    write(&answer, call.version, format!("{id}: {} {}", add_outcome(error), about.join(", ")))
}

fn add_outcome(error: i16) -> String {
    if error == 0 { "added".into() } else { format!("error {error}") }
}

/// The error code to return. Versions before `since` get INVALID_PRODUCER_EPOCH instead of PRODUCER_FENCED.
fn fenced(error: ErrorCode, version: i16, since: i16) -> i16 {
    let is_old = error == ErrorCode::ProducerFenced && version < since;
    code(if is_old { ErrorCode::InvalidProducerEpoch } else { error })
}

pub(super) fn add_offsets(caller: &Caller<'_>, call: Call) -> Answer {
    let request: AddOffsetsToTxnRequest = read(&call)?;
    let id = request.transactional_id.as_str();
    let group = request.group_id.as_str();
    let producer = producer(request.producer_id.0, request.producer_epoch);
    let error = match caller.cluster.with(|state| state.name(group)) {
        None => ResponseError::InvalidGroupId.code(),
        Some(group) => {
            let add = |id| {
                TransactionMessage::AddOffsetsToTxnRequest(wire::AddOffsetsToTxnRequest {
                    id,
                    producer,
                    group,
                })
            };
            match caller.ask_transaction(&call, id, add)? {
                Some(TransactionMessage::AddOffsetsToTxnResponse(error)) => fenced(error, call.version, 2),
                _ => ResponseError::InvalidRequest.code(),
            }
        }
    };
    let answer = AddOffsetsToTxnResponse::default().with_error_code(error);
    write(&answer, call.version, format!("{id}: {} group {group}", add_outcome(error)))
}

pub(super) fn commit_offsets(caller: &Caller<'_>, call: Call) -> Answer {
    let request: TxnOffsetCommitRequest = read(&call)?;
    let id = request.transactional_id.as_str();
    let producer = producer(request.producer_id.0, request.producer_epoch);
    let instance = request.group_instance_id.as_ref();
    let ids = MemberIds(request.group_id.as_str(), request.member_id.as_str(), instance);
    let mut entries = commit_entries!(request);
    let answer = match caller.cluster.with(|state| state.name(id)) {
        None => None,
        Some(id) => caller.ask_group(&call, ids, |state, sender| {
            let commit = offset_commit::convert(
                caller,
                state,
                (sender, request.generation_id_or_member_epoch),
                &mut entries,
            );
            let same_epoch = call.version < VERSION_2;
            GroupMessage::TxnOffsetCommitRequest(wire::TxnOffsetCommitRequest {
                commit,
                id,
                producer,
                same_epoch,
            })
        })?,
    };
    let error = match answer {
        Some(GroupMessage::TxnOffsetCommitResponse(error)) => code(error),
        _ => ResponseError::InvalidRequest.code(),
    };
    let topics = commit_results!(
        request,
        entries,
        error,
        TxnOffsetCommitResponseTopic,
        TxnOffsetCommitResponsePartition
    );
    let answer = TxnOffsetCommitResponse::default().with_topics(topics);
    let word = if error == 0 { "accepted".into() } else { format!("error {error}") };
    write(&answer, call.version, format!("{id}: {word} {}: {}", ids.0, offset_commit::show(&entries)))
}

pub(super) fn end(caller: &Caller<'_>, call: Call) -> Answer {
    let request: EndTxnRequest = read(&call)?;
    let id = request.transactional_id.as_str();
    let producer = producer(request.producer_id.0, request.producer_epoch);
    let commit = request.committed;
    let same_epoch = call.version < VERSION_2;
    let end =
        |id| TransactionMessage::EndTxnRequest(wire::EndTxnRequest { id, producer, commit, same_epoch });
    let mut answer = EndTxnResponse::default();
    let error = match caller.ask_transaction(&call, id, end)? {
        Some(TransactionMessage::EndTxnResponse(given)) => {
            if given.error.is_none() && !same_epoch {
                answer.producer_id = Id(i64::from(given.producer.producer_id.0));
                answer.producer_epoch = given.producer.epoch.0 as i16;
            }
            fenced(given.error, call.version, 2)
        }
        _ => ResponseError::InvalidRequest.code(),
    };
    let what = if request.committed { "commit" } else { "abort" };
    let word = if error == 0 { "accepted".into() } else { format!("error {error}") };
    write(&answer.with_error_code(error), call.version, format!("{id}: {what} {word}"))
}
