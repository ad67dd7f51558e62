//! Validation of topic names and manual replica assignments.
//!
//! Source: `Topic.validate`, `Topic.hasCollision`, `ReplicationControlManager.validateManualPartitionAssignment`.

use super::ApiError;
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::BrokerId;
use kraftscope_core::id::{NODE_LIST_CAPACITY, NodeId, NodeList};
use kraftscope_core::metadata::topic_name;

/// Checks that a topic name is valid.
pub(in crate::api) fn check_name(name: &str) -> Result<(), ApiError> {
    topic_name::validate(name).map_err(|why| {
        ApiError::new(ResponseError::InvalidTopicException, format!("Topic name is invalid: {why}"))
    })
}

/// Rejects names that differ only in dots and underscores, because they collide in metric names.
pub(in crate::api) fn check_collision<'a>(
    name: &str,
    others: impl Iterator<Item = &'a str>,
) -> Result<(), ApiError> {
    match topic_name::collision(name, others) {
        Some(other) => {
            let why = format!("Topic '{name}' collides with existing topic: {other}");
            Err(ApiError::new(ResponseError::InvalidTopicException, why))
        }
        None => Ok(()),
    }
}

/// Validates the manually assigned replicas of a partition. `factor` is the replication factor of the topic's other
/// partitions, if any.
pub(in crate::api) fn check_assignment(
    state: &State,
    asked: NodeId,
    ids: &[BrokerId],
    factor: Option<usize>,
) -> Result<NodeList, ApiError> {
    let refuse = |what: String| {
        Err(ApiError::new(
            ResponseError::InvalidReplicaAssignment,
            format!("The manual partition assignment includes {what}"),
        ))
    };
    if ids.is_empty() {
        return refuse("an empty replica list.".into());
    }
    let image = state.broker(asked).map(|broker| &broker.image);
    let mut sorted: Vec<i32> = ids.iter().map(|id| id.0).collect();
    sorted.sort_unstable();
    let mut nodes = Vec::new();
    for (place, &id) in sorted.iter().enumerate() {
        let mut known = image.iter().flat_map(|image| image.brokers.keys());
        let Some(&node) = known.find(|node| i32::from(node.number()) == id) else {
            return refuse(format!("broker {id}, but no such broker is registered."));
        };
        if place > 0 && sorted[place - 1] == id {
            return refuse(format!("the broker {id} more than once."));
        }
        nodes.push((ids.iter().position(|other| other.0 == id), node));
    }
    if let Some(factor) = factor.filter(|&factor| factor != ids.len()) {
        return refuse(format!(
            "a partition with {} replica(s), but this is not consistent with previous partitions, which have {factor} replica(s).",
            ids.len()
        ));
    }
    if ids.len() > NODE_LIST_CAPACITY as usize {
        return refuse(format!(
            "more than the {NODE_LIST_CAPACITY} replicas that a simulated partition may have."
        ));
    }
    nodes.sort_unstable_by_key(|(place, _)| *place);
    Ok(NodeList::of(&nodes.into_iter().map(|(_, node)| node).collect::<Vec<_>>()))
}
