//! CreatePartitions: adds partitions to existing topics.
//!
//! Source: `ReplicationControlManager.createPartitions`.

use super::admin::{ApiError, check_assignment, deadline, error_fields, leader_and_replicas};
use super::{Answer, Call, Caller, read, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::create_partitions_request::{
    CreatePartitionsAssignment, CreatePartitionsTopic,
};
use kafka_protocol::messages::create_partitions_response::CreatePartitionsTopicResult;
use kafka_protocol::messages::{CreatePartitionsRequest, CreatePartitionsResponse};
use kraftscope_core::id::{NodeList, TopicId, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::world::genesis::MAX_PARTITIONS;
use std::time::Instant;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: CreatePartitionsRequest = read(&call)?;
    let until = deadline(request.timeout_ms);
    let mut about = Vec::new();
    let mut results = Vec::new();
    for topic in request.topics {
        let (error, why) = error_fields(extend(caller, &topic, until, request.validate_only));
        about.push(format!("{}: {} partitions, error {error}", topic.name.as_str(), topic.count));
        let result = CreatePartitionsTopicResult::default().with_name(topic.name).with_error_code(error);
        results.push(result.with_error_message(why));
    }
    write(&CreatePartitionsResponse::default().with_results(results), call.version, about.join(", "))
}

fn extend(
    caller: &Caller<'_>,
    topic: &CreatePartitionsTopic,
    until: Instant,
    validate_only: bool,
) -> Result<(), ApiError> {
    let name = topic.name.as_str();
    let count = |state: &State| {
        let image = &state.broker(caller.broker)?.image;
        let id = image.topic_named(name)?;
        Some((id, image.partitions_of(id).len() as u16))
    };
    let found = caller.cluster.with(|state| count(state));
    let (id, before) = found.ok_or(ResponseError::UnknownTopicOrPartition)?;
    let refuse = |why: String| ApiError::new(ResponseError::InvalidPartitions, why);
    let wanted = match topic.count {
        count if count == i32::from(before) => {
            return Err(refuse(format!("Topic already has {before} partition(s).")));
        }
        count if count < i32::from(before) => {
            let why = format!("currently has {before} partition(s); {count} would not be an increase.");
            return Err(refuse(format!("The topic {name} {why}")));
        }
        count => u16::try_from(count).ok().filter(|&count| u32::from(count) <= MAX_PARTITIONS),
    };
    let wanted = wanted
        .ok_or_else(|| refuse(format!("A simulated topic can have at most {MAX_PARTITIONS} partitions.")))?;
    let chosen =
        topic.assignments.as_ref().map(|lists| chosen(caller, id, wanted - before, lists)).transpose()?;
    if validate_only {
        return Ok(());
    }
    let has = |wanted: u16| move |state: &State| count(state).is_some_and(|(_, there)| there >= wanted);
    let Some(chosen) = chosen else {
        let command = Command::AddPartitions { topic: id, count: wanted, replicas: None };
        return Ok(caller.decide(command, until, has(wanted))?);
    };
    for (replicas, count) in chosen.into_iter().zip(before + 1..) {
        let command = Command::AddPartitions { topic: id, count, replicas: Some(replicas) };
        caller.decide(command, until, has(count))?;
    }
    Ok(())
}

/// Validates the manual assignment for `more` new partitions.
fn chosen(
    caller: &Caller<'_>,
    topic: TopicId,
    more: u16,
    lists: &[CreatePartitionsAssignment],
) -> Result<Vec<NodeList>, ApiError> {
    if lists.len() != usize::from(more) {
        let why = format!(
            "Attempted to add {more} additional partition(s), but only {} assignment(s) were specified.",
            lists.len()
        );
        return Err(ApiError::new(ResponseError::InvalidReplicaAssignment, why));
    }
    caller.cluster.with(|state| {
        let first = leader_and_replicas(state, caller.broker, TopicPartition { topic, partition: 0 });
        let factor = first.map(|(_, replicas)| replicas.len() as usize);
        lists.iter().map(|list| check_assignment(state, caller.broker, &list.broker_ids, factor)).collect()
    })
}
