//! DescribeTransactions: the state and partitions of transactions.
//!
//! Administrators use it to find hanging transactions (KIP-664). It reads the current state and is not recorded in the
//! run.
//! Source: `KafkaApis.handleDescribeTransactionsRequest`.

use super::{Answer, Call, Caller, read, text, topics, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_transactions_response::{TopicData, TransactionState as Described};
use kafka_protocol::messages::{
    DescribeTransactionsRequest, DescribeTransactionsResponse, ProducerId, TransactionalId,
};
use kraftscope_core::id::TopicPartition;
use kraftscope_core::time::Time;
use kraftscope_core::transaction::partition_of;
use std::time::SystemTime;

/// Converts a simulated time to a Unix timestamp in milliseconds.
pub(super) fn unix_millis(state: &State, at: Time) -> i64 {
    let now = SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_millis() as i64);
    now - (state.time().since(at).0 / 1000) as i64
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeTransactionsRequest = read(&call)?;
    let found: Vec<Described> = caller
        .cluster
        .with(|state| request.transactional_ids.iter().map(|id| describe_one(caller, state, id)).collect());
    let show = |description: &Described| match description.error_code {
        0 => format!("{}: {}", description.transactional_id.as_str(), description.transaction_state),
        error => format!("{}: error {error}", description.transactional_id.as_str()),
    };
    let about = found.iter().map(show).collect::<Vec<_>>().join(", ");
    write(&DescribeTransactionsResponse::default().with_transaction_states(found), call.version, about)
}

fn describe_one(caller: &Caller<'_>, state: &mut State, id: &TransactionalId) -> Described {
    let answer = Described::default().with_transactional_id(id.clone());
    let Some(name) = state.name(id.as_str()) else {
        return answer.with_error_code(ResponseError::TransactionalIdNotFound.code());
    };
    let settings = &state.history.genesis().settings;
    let shard = state
        .broker(caller.broker)
        .and_then(|process| process.transactions.shards.get(&partition_of(&process.image, settings, name)?));
    let metadata = match shard {
        None => return answer.with_error_code(ResponseError::NotCoordinator.code()),
        Some(shard) if shard.loading.is_some() => {
            return answer.with_error_code(ResponseError::CoordinatorLoadInProgress.code());
        }
        Some(shard) => shard.transactions.get(&name).map(|transaction| &transaction.metadata),
    };
    let Some(metadata) = metadata else {
        return answer.with_error_code(ResponseError::TransactionalIdNotFound.code());
    };
    let partitions: Vec<TopicPartition> = metadata.partitions.iter().copied().collect();
    let topics = partitions.chunk_by(|one, next| one.topic == next.topic).filter_map(|run| {
        let numbers = run.iter().map(|partition| i32::from(partition.partition)).collect();
        let name = topics::name(state, caller.broker, run[0].topic)?;
        Some(TopicData::default().with_topic(name).with_partitions(numbers))
    });
    answer
        .with_transaction_state(text(metadata.state.name()))
        .with_transaction_timeout_ms((metadata.timeout.0 / 1000) as i32)
        .with_transaction_start_time_ms(metadata.started.map_or(-1, |at| unix_millis(state, at)))
        .with_producer_id(ProducerId(i64::from(metadata.producer.producer_id.0)))
        .with_producer_epoch(metadata.producer.epoch.0 as i16)
        .with_topics(topics.collect())
}
