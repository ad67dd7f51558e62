//! AlterPartitionReassignments and ListPartitionReassignments.
//!
//! Source: `ReplicationControlManager.alterPartitionReassignments`, `listPartitionReassignments`.

use super::admin::{ApiError, check_assignment, deadline, error_fields};
use super::metadata::number;
use super::{Answer, Call, Caller, partition, read, text, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::alter_partition_reassignments_request::ReassignablePartition;
use kafka_protocol::messages::alter_partition_reassignments_response::{
    ReassignablePartitionResponse, ReassignableTopicResponse,
};
use kafka_protocol::messages::list_partition_reassignments_response::{
    OngoingPartitionReassignment, OngoingTopicReassignment,
};
use kafka_protocol::messages::{
    AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse, BrokerId,
    ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse, TopicName,
};
use kraftscope_core::id::{NodeId, NodeList, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::record::PartitionRegistration;
use std::time::Instant;

fn registered(state: &State, broker: NodeId, id: TopicPartition) -> Option<PartitionRegistration> {
    state.broker(broker)?.image.partitions.get(&id).copied()
}

const fn is_moving(partition: &PartitionRegistration) -> bool {
    !partition.adding.is_empty() || !partition.removing.is_empty()
}

pub(super) fn alter(caller: &Caller<'_>, call: Call) -> Answer {
    let request: AlterPartitionReassignmentsRequest = read(&call)?;
    let until = deadline(request.timeout_ms);
    let mut about = Vec::new();
    let mut responses = Vec::new();
    for topic in request.topics {
        let partitions = topic.partitions.iter().map(|asked| {
            let (error, why) = error_fields(reassign(caller, topic.name.as_str(), asked, until));
            about.push(format!("{}-{}: error {error}", topic.name.as_str(), asked.partition_index));
            ReassignablePartitionResponse::default()
                .with_partition_index(asked.partition_index)
                .with_error_code(error)
                .with_error_message(why)
        });
        let partitions = partitions.collect();
        responses
            .push(ReassignableTopicResponse::default().with_name(topic.name).with_partitions(partitions));
    }
    let answer =
        AlterPartitionReassignmentsResponse::default().with_error_message(None).with_responses(responses);
    write(&answer, call.version, about.join(", "))
}

fn reassign(
    caller: &Caller<'_>,
    topic: &str,
    asked: &ReassignablePartition,
    until: Instant,
) -> Result<(), ApiError> {
    let (partition, before, target) = caller.cluster.with(|state| {
        let id = partition(state, caller.broker, topic, asked.partition_index);
        let found = id.and_then(|id| Some((id, registered(state, caller.broker, id)?)));
        let (id, before) = found.ok_or_else(|| {
            let is_there =
                state.broker(caller.broker).is_some_and(|broker| broker.image.topic_named(topic).is_some());
            let what = format!("partition {topic}:{}.", asked.partition_index);
            let what = if is_there { what } else { format!("a topic named {topic}.") };
            ApiError::new(ResponseError::UnknownTopicOrPartition, format!("Unable to find {what}"))
        })?;
        let target = asked.replicas.as_deref().map(|ids| check_assignment(state, caller.broker, ids, None));
        Ok::<_, ApiError>((id, before, target.transpose()?))
    })?;
    if target.is_none() && !is_moving(&before) {
        return Err(ResponseError::NoReassignmentInProgress.into());
    }
    let done = |state: &State| {
        registered(state, caller.broker, partition).is_none_or(|now| match &target {
            Some(target) => target.is_subset_of(&now.replicas),
            None => !is_moving(&now),
        })
    };
    Ok(caller.decide(Command::Reassign { partition, target }, until, done)?)
}

pub(super) fn list(caller: &Caller<'_>, call: Call) -> Answer {
    let request: ListPartitionReassignmentsRequest = read(&call)?;
    let moving: Vec<(String, TopicPartition, PartitionRegistration)> = caller.cluster.with(|state| {
        let names = state.history.names();
        let image = state.broker(caller.broker).map(|process| &process.image);
        let all = image.iter().flat_map(|image| &image.partitions);
        let moving = all.filter(|(_, registered)| is_moving(registered));
        moving.map(|(&id, &registered)| (names.name(id.topic), id, registered)).collect()
    });
    let is_asked = |name: &str, index: i32| {
        request.topics.as_ref().is_none_or(|topics| {
            topics.iter().any(|topic| topic.name.as_str() == name && topic.partition_indexes.contains(&index))
        })
    };
    let numbers = |nodes: NodeList| nodes.iter().map(number).collect::<Vec<BrokerId>>();
    let mut topics: Vec<OngoingTopicReassignment> = Vec::new();
    for (name, id, registered) in &moving {
        if !is_asked(name, i32::from(id.partition)) {
            continue;
        }
        let ongoing = OngoingPartitionReassignment::default()
            .with_partition_index(i32::from(id.partition))
            .with_replicas(numbers(registered.replicas))
            .with_adding_replicas(numbers(registered.adding))
            .with_removing_replicas(numbers(registered.removing));
        match topics.last_mut().filter(|last| last.name.as_str() == name) {
            Some(last) => last.partitions.push(ongoing),
            None => topics.push(
                OngoingTopicReassignment::default()
                    .with_name(TopicName(text(name)))
                    .with_partitions(vec![ongoing]),
            ),
        }
    }
    let about = format!("{} ongoing reassignments", moving.len());
    let answer = ListPartitionReassignmentsResponse::default().with_error_message(None).with_topics(topics);
    write(&answer, call.version, about)
}
