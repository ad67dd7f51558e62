//! DescribeProducers: the active producers of a partition.
//!
//! Administrators use it to find hanging transactions (KIP-664). It reads the current state and is not recorded in the
//! run.
//! Source: `KafkaApis.handleDescribeProducersRequest`.

use super::describe_transactions::unix_millis;
use super::{Answer, Call, Caller, partition, read, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_producers_response::{
    PartitionResponse, ProducerState, TopicResponse,
};
use kafka_protocol::messages::{DescribeProducersRequest, DescribeProducersResponse, ProducerId};
use kraftscope_core::id::{NodeId, TopicPartition};

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeProducersRequest = read(&call)?;
    let mut about = Vec::new();
    let topics: Vec<TopicResponse> = caller.cluster.with(|state| {
        let topics = request.topics.iter().map(|topic| {
            let partitions = topic.partition_indexes.iter().map(|&index| {
                let id = partition(state, caller.broker, topic.name.as_str(), index);
                let answer = PartitionResponse::default().with_partition_index(index);
                let found = id.ok_or(ResponseError::UnknownTopicOrPartition).and_then(|id| {
                    active(state, caller.broker, id).ok_or(ResponseError::NotLeaderOrFollower)
                });
                let count = found.as_ref().map_or(0, Vec::len);
                about.push(format!("{}-{index}: {count} producers", topic.name.as_str()));
                match found {
                    Ok(found) => answer.with_active_producers(found),
                    Err(error) => answer.with_error_code(error.code()),
                }
            });
            TopicResponse::default().with_name(topic.name.clone()).with_partitions(partitions.collect())
        });
        topics.collect()
    });
    write(&DescribeProducersResponse::default().with_topics(topics), call.version, about.join(", "))
}

/// The active producers of a partition according to this broker's replica, or `None` if it has no replica.
fn active(state: &State, broker: NodeId, id: TopicPartition) -> Option<Vec<ProducerState>> {
    let known = &state.broker(broker)?.replicas.disk.replicas.get(&id)?.producers;
    let producers = known.producers().iter().map(|(producer, entry)| {
        let marker = known.transactions().last_marker(*producer);
        let open = known.transactions().open().get(producer);
        let last = entry.last_sequence();
        ProducerState::default()
            .with_producer_id(ProducerId(i64::from(producer.0)))
            .with_producer_epoch(i32::from(entry.epoch.0))
            .with_last_sequence(if last.is_some() { last.0 as i32 } else { -1 })
            .with_last_timestamp(unix_millis(state, entry.last_timestamp))
            .with_coordinator_epoch(marker.map_or(-1, |marker| marker.coordinator_epoch.0 as i32))
            .with_current_txn_start_offset(open.map_or(-1, |offset| offset.0 as i64))
    });
    Some(producers.collect())
}
