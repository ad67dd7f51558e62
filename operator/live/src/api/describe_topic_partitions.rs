//! DescribeTopicPartitions: paginated topic metadata that includes the eligible leader replicas.
//!
//! Source: `DescribeTopicPartitionsRequestHandler`, `KRaftMetadataCache.describeTopicResponse`; KIP-966.

use super::acls::TOPIC_OPERATIONS;
use super::metadata::number;
use super::{Answer, Call, Caller, read, text, topics, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_topic_partitions_response::{
    Cursor, DescribeTopicPartitionsResponsePartition, DescribeTopicPartitionsResponseTopic,
};
use kafka_protocol::messages::{
    BrokerId, DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse, TopicName,
};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeList, TopicPartition};
use kraftscope_core::metadata::image::Image;
use std::collections::BTreeSet;

/// `max.request.partition.size.limit`.
const MAX_PAGE_PARTITIONS: i32 = 2000;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeTopicPartitionsRequest = read(&call)?;
    let from = request.cursor.as_ref().map(|cursor| (cursor.topic_name.to_string(), cursor.partition_index));
    let (first, index) = from.unwrap_or_default();
    let mut left = request.response_partition_limit.clamp(1, MAX_PAGE_PARTITIONS) as usize;
    let mut answer = DescribeTopicPartitionsResponse::default();
    caller.cluster.with(|state| {
        let Some(image) = state.broker(caller.broker).map(|broker| &broker.image) else { return };
        let names: BTreeSet<String> = match request.topics.is_empty() {
            false => request.topics.iter().map(|topic| topic.name.to_string()).collect(),
            true => visible(state, image),
        };
        for name in names.into_iter().filter(|name| *name >= first) {
            let begin = if name == first { index } else { 0 };
            let (topic, next) = describe(image, &name, begin, left);
            left -= topic.partitions.len();
            answer.topics.push(topic);
            if let Some(next) = next {
                let name = TopicName(text(&name));
                answer.next_cursor = Some(Cursor::default().with_topic_name(name).with_partition_index(next));
                return;
            }
        }
    });
    let about = format!("{} topics", answer.topics.len());
    write(&answer, call.version, about)
}

/// The topics that are visible to clients.
fn visible(state: &State, image: &Image) -> BTreeSet<String> {
    let names = image.topics.values().map(|topic| topic.name.to_string());
    names.filter(|name| name != OFFSETS_TOPIC || state.has_groups).collect()
}

/// Describes a topic starting at partition `begin`. Also returns where to continue if the rest does not fit on the
/// page.
fn describe(
    image: &Image,
    name: &str,
    begin: i32,
    remaining: usize,
) -> (DescribeTopicPartitionsResponseTopic, Option<i32>) {
    let answer = DescribeTopicPartitionsResponseTopic::default().with_name(Some(TopicName(text(name))));
    let answer = answer.with_topic_authorized_operations(TOPIC_OPERATIONS);
    let Some(id) = image.topic_named(name) else {
        return (answer.with_error_code(ResponseError::UnknownTopicOrPartition.code()), None);
    };
    let partitions = image.partitions_of(id);
    let mut wanted = partitions.into_iter().skip_while(|at| i32::from(at.partition) < begin);
    let told = wanted.by_ref().take(remaining).map(|at| partition(image, at)).collect();
    let next = wanted.next().map(|at| i32::from(at.partition));
    let answer = answer.with_topic_id(topics::uuid(id)).with_is_internal(topics::is_internal(name));
    (answer.with_partitions(told), next)
}

fn partition(image: &Image, at: TopicPartition) -> DescribeTopicPartitionsResponsePartition {
    let known = &image.partitions[&at];
    let alive = image.alive_brokers();
    let numbers = |nodes: NodeList| nodes.iter().map(number).collect::<Vec<BrokerId>>();
    let offline = known.replicas.iter().filter(|&replica| !alive.contains(replica)).map(number);
    DescribeTopicPartitionsResponsePartition::default()
        .with_error_code(if known.leader.is_some() { 0 } else { ResponseError::LeaderNotAvailable.code() })
        .with_partition_index(i32::from(at.partition))
        .with_leader_id(known.leader.map_or(BrokerId(-1), number))
        .with_leader_epoch(known.leader_epoch.0 as i32)
        .with_replica_nodes(numbers(known.replicas))
        .with_isr_nodes(numbers(known.isr))
        .with_eligible_leader_replicas(Some(numbers(known.elr)))
        .with_last_known_elr(Some(numbers(known.last_known_elr)))
        .with_offline_replicas(offline.collect())
}
