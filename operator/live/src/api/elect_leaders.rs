//! ElectLeaders: triggers preferred and unclean leader elections.
//!
//! Source: `ReplicationControlManager.electLeaders`.

use super::admin::{ApiError, deadline, error_fields, leader_and_replicas};
use super::{Answer, Call, Caller, partition, read, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::elect_leaders_response::{PartitionResult, ReplicaElectionResult};
use kafka_protocol::messages::{ElectLeadersRequest, ElectLeadersResponse, TopicName};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, TopicId, TopicPartition};
use kraftscope_core::node::Command;
use std::time::Instant;

/// `ElectionType.UNCLEAN`.
const UNCLEAN: i8 = 1;

/// Whether a partition needs an election: it has no leader or, in a preferred election, is not led by its preferred
/// replica.
fn needs_election(state: &State, asked: NodeId, id: TopicPartition, unclean: bool) -> bool {
    let known = leader_and_replicas(state, asked, id);
    known.is_some_and(|(leader, replicas)| leader.is_none() || (!unclean && leader != replicas.first()))
}

/// The requested partitions by topic, or all partitions that need an election if the request specifies none.
fn asked(state: &State, broker: NodeId, request: &ElectLeadersRequest) -> Vec<(TopicName, Vec<i32>)> {
    if let Some(topics) = &request.topic_partitions {
        return topics.iter().map(|topic| (topic.topic.clone(), topic.partitions.clone())).collect();
    }
    let Some(image) = state.broker(broker).map(|process| &process.image) else { return Vec::new() };
    let visible =
        image.topics.iter().filter(|(_, topic)| state.has_groups || topic.name.as_str() != OFFSETS_TOPIC);
    let needing = |topic: TopicId| {
        let ids = image.partitions.keys().filter(move |id| id.topic == topic);
        let needing = ids.filter(|&&id| needs_election(state, broker, id, request.election_type == UNCLEAN));
        needing.map(|id| i32::from(id.partition)).collect()
    };
    visible.map(|(&id, topic)| (TopicName(super::text(topic.name.as_str())), needing(id))).collect()
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: ElectLeadersRequest = read(&call)?;
    let unclean = request.election_type == UNCLEAN;
    let until = deadline(request.timeout_ms);
    let mut about = Vec::new();
    let topics = caller.cluster.with(|state| asked(state, caller.broker, &request));
    let results = topics.into_iter().map(|(name, partitions)| {
        let partitions = partitions.into_iter().map(|index| {
            let (error, why) = error_fields(elect_one(caller, name.as_str(), index, unclean, until));
            about.push(format!("{}-{index}: {error}", name.as_str()));
            PartitionResult::default().with_partition_id(index).with_error_code(error).with_error_message(why)
        });
        let partitions = partitions.collect();
        ReplicaElectionResult::default().with_topic(name).with_partition_result(partitions)
    });
    let answer = ElectLeadersResponse::default().with_replica_election_results(results.collect());
    write(&answer, call.version, about.join(", "))
}

fn elect_one(
    caller: &Caller<'_>,
    topic: &str,
    index: i32,
    unclean: bool,
    until: Instant,
) -> Result<(), ApiError> {
    let found = caller.cluster.with(|state| {
        let id = partition(state, caller.broker, topic, index);
        let is_there =
            state.broker(caller.broker).is_some_and(|broker| broker.image.topic_named(topic).is_some());
        let what =
            if is_there { format!("partition as {topic}-{index}") } else { format!("topic as {topic}") };
        let id = id.ok_or_else(|| {
            ApiError::new(ResponseError::UnknownTopicOrPartition, format!("No such {what}"))
        })?;
        Ok::<_, ApiError>((id, needs_election(state, caller.broker, id, unclean)))
    });
    let (partition, is_needed) = found?;
    if !is_needed {
        return Err(ApiError::new(
            ResponseError::ElectionNotNeeded,
            "Leader election not needed for topic partition.",
        ));
    }
    let command = Command::ElectLeader { partition, unclean };
    Ok(caller.decide(command, until, |state| !needs_election(state, caller.broker, partition, unclean))?)
}
