//! Creating, expanding, configuring and deleting topics.
//!
//! Source: `ReplicationControlManager` (`createTopic`, `createPartitions`, `deleteTopic`),
//! `ConfigurationControlManager`. Reads the image and returns a decision. Invariants: a new partition has its active
//! replicas as the ISR, the first of them as leader, and both epochs at 0; a partition is never created without an
//! active replica.
//!
//! Left out: policies, quotas, `delete.topic.enable`.

use crate::directories::Directories;
use crate::id::{NODE_LIST_CAPACITY, NodeId, NodeList, Text, TopicId, TopicPartition};
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::heartbeat::HeartbeatTable;
use crate::metadata::image::Image;
use crate::metadata::placement::StripedReplicaPlacer;
use crate::metadata::reassign::validate;
use crate::metadata::topic_name;
use crate::node::Out;
use crate::note::Note;
use crate::record::{MetadataRecord, PartitionRegistration, TopicConfig};
use crate::switches::Features;
use crate::wire::ErrorCode;
use alloc::vec::Vec;

/// The maximum number of records per request (`MAX_RECORDS_PER_USER_OP`).
const MAX_PARTITIONS_PER_REQUEST: u16 = 10_000;

/// A request to create a topic.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NewTopic {
    /// The topic name.
    pub name: Text,
    /// The number of partitions.
    pub partitions: u16,
    /// The number of replicas per partition.
    pub replication_factor: u16,
    /// `None` uses the striped placer. `Some(b)` assigns manually: partition `p` starts `p` positions after `b` in the
    /// ring of registered brokers.
    pub first_broker: Option<NodeId>,
}

/// Creates a topic.
///
/// # Errors
/// In Kafka's order: `TOPIC_ALREADY_EXISTS`; for a manual assignment, `INVALID_REPLICA_ASSIGNMENT` (unknown or repeated
/// broker, no active replica); otherwise `INVALID_REPLICATION_FACTOR` and `INVALID_PARTITIONS`.
/// `INVALID_TOPIC_EXCEPTION` for an illegal name, `INVALID_REQUEST` if every topic id is taken.
pub(crate) fn create_topic(
    image: &Image,
    heartbeats: &HeartbeatTable,
    new: NewTopic,
    out: &mut Out,
) -> Result<ControllerResult, ErrorCode> {
    let topic = new_id(image, new.name)?;
    let (assignments, error) = match new.first_broker {
        Some(first) => (manual_assignment(image, new, first)?, ErrorCode::InvalidReplicaAssignment),
        None => (placed(image, heartbeats, new, out)?, ErrorCode::InvalidReplicationFactor),
    };
    created(image, (topic, new.name), assignments, error)
}

/// Creates a topic with one partition on these replicas.
///
/// # Errors
/// `TOPIC_ALREADY_EXISTS`; `INVALID_REPLICA_ASSIGNMENT` if the list is empty, has an unknown or repeated broker, or has
/// no active broker.
pub(crate) fn create_topic_on(
    image: &Image,
    name: Text,
    replicas: NodeList,
) -> Result<ControllerResult, ErrorCode> {
    let topic = new_id(image, name)?;
    validate(image, &replicas)?;
    created(image, (topic, name), Vec::from([replicas]), ErrorCode::InvalidReplicaAssignment)
}

/// The id for a new topic with this name.
fn new_id(image: &Image, name: Text) -> Result<TopicId, ErrorCode> {
    if image.topic_named(name.as_str()).is_some() {
        return Err(ErrorCode::TopicAlreadyExists);
    }
    topic_name::validate(name.as_str()).map_err(|_| ErrorCode::InvalidTopicException)?;
    let known = image.topics.keys().next_back();
    let deleted = image.deleted_topics().next_back();
    let last = known.max(deleted.map(|(id, _)| id));
    let next = last.map_or(Some(0), |last| last.0.checked_add(1)).ok_or(ErrorCode::InvalidRequest)?;
    Ok(TopicId(next))
}

fn created(
    image: &Image,
    (topic, name): (TopicId, Text),
    assignments: Vec<NodeList>,
    error: ErrorCode,
) -> Result<ControllerResult, ErrorCode> {
    let replication_factor = assignments.first().map_or(0, NodeList::len);
    let mut decision = ControllerResult::new();
    decision.record(MetadataRecord::Topic { topic, name });
    let partitions = assignments.len() as u32;
    place(image, (topic, 0), assignments, error, &mut decision)?;
    decision.note(Note::TopicCreated { topic, partitions, replication_factor });
    Ok(decision)
}

/// Adds one partition per replica list, starting at index `first`.
fn place(
    image: &Image,
    (topic, first): (TopicId, u16),
    assignments: Vec<NodeList>,
    error: ErrorCode,
    decision: &mut ControllerResult,
) -> Result<(), ErrorCode> {
    for (partition, replicas) in (first..).zip(assignments) {
        let isr: NodeList = replicas.iter().filter(|&id| image.is_active(id)).collect();
        if isr.is_empty() {
            return Err(error);
        }
        let directories = Directories::of(&replicas, |id| image.disk_of(id));
        let registration = PartitionRegistration { directories, ..PartitionRegistration::new(replicas, isr) };
        let partition = TopicPartition { topic, partition };
        decision.record(MetadataRecord::Partition { partition, registration });
    }
    Ok(())
}

/// Increases a topic's partition count to `count`. New partitions get the same replication factor as the first.
/// Existing records do not move, so a key may map to a different partition afterwards.
///
/// # Errors
/// `UNKNOWN_TOPIC_OR_PARTITION`; `INVALID_PARTITIONS` if the topic already has that many; for a manual assignment,
/// `INVALID_REPLICA_ASSIGNMENT` (wrong number of replicas or partitions, unknown or repeated brokers, no active
/// broker); otherwise `INVALID_REPLICATION_FACTOR`.
pub(crate) fn add_partitions(
    image: &Image,
    heartbeats: &HeartbeatTable,
    topic: TopicId,
    (count, replicas): (u16, Option<NodeList>),
    out: &mut Out,
) -> Result<ControllerResult, ErrorCode> {
    let known = image.partitions_of(topic);
    let first = known.first().and_then(|first| image.partitions.get(first));
    let factor = first.ok_or(ErrorCode::UnknownTopicOrPartition)?.replicas.len();
    let more = usize::from(count).saturating_sub(known.len());
    if more == 0 || count > MAX_PARTITIONS_PER_REQUEST {
        return Err(ErrorCode::InvalidPartitions);
    }
    let (assignments, error) = match replicas {
        Some(replicas) => {
            validate(image, &replicas)?;
            if more > 1 || replicas.len() != factor {
                return Err(ErrorCode::InvalidReplicaAssignment);
            }
            (Vec::from([replicas]), ErrorCode::InvalidReplicaAssignment)
        }
        None => {
            let placer = placer(image, heartbeats, out);
            (placer.place(more as u16, factor as u16, out)?, ErrorCode::InvalidReplicationFactor)
        }
    };
    let mut decision = ControllerResult::new();
    place(image, (topic, known.len() as u16), assignments, error, &mut decision)?;
    decision.note(Note::PartitionsAdded { topic, partitions: u32::from(count) });
    Ok(decision)
}

/// Deletes a topic.
///
/// # Errors
/// `UNKNOWN_TOPIC_OR_PARTITION`.
pub(crate) fn delete_topic(image: &Image, topic: TopicId) -> Result<ControllerResult, ErrorCode> {
    if !image.topics.contains_key(&topic) {
        return Err(ErrorCode::UnknownTopicOrPartition);
    }
    let partitions = image.partitions_of(topic).len() as u32;
    let records = Vec::from([MetadataRecord::RemoveTopic { topic }]);
    Ok(ControllerResult {
        records,
        notes: Vec::from([Note::TopicDeleted { topic, partitions }]),
        ..ControllerResult::new()
    })
}

fn placed(
    image: &Image,
    heartbeats: &HeartbeatTable,
    new: NewTopic,
    out: &mut Out,
) -> Result<Vec<NodeList>, ErrorCode> {
    if new.replication_factor == 0 {
        return Err(ErrorCode::InvalidReplicationFactor);
    }
    if new.partitions == 0 || new.partitions > MAX_PARTITIONS_PER_REQUEST {
        return Err(ErrorCode::InvalidPartitions);
    }
    placer(image, heartbeats, out).place(new.partitions, new.replication_factor, out)
}

fn placer(image: &Image, heartbeats: &HeartbeatTable, out: &mut Out) -> StripedReplicaPlacer {
    let (unfenced, fenced) = heartbeats.usable();
    StripedReplicaPlacer::with_racks(&unfenced, &fenced, |id| image.brokers.get(&id)?.rack, out)
}

fn manual_assignment(image: &Image, new: NewTopic, first: NodeId) -> Result<Vec<NodeList>, ErrorCode> {
    let ring: Vec<NodeId> = image.brokers.keys().copied().collect();
    let start = ring.iter().position(|&id| id == first).ok_or(ErrorCode::InvalidReplicaAssignment)?;
    let max = ring.len().min(NODE_LIST_CAPACITY as usize);
    let factor = usize::from(new.replication_factor);
    if factor == 0 || factor > max {
        return Err(ErrorCode::InvalidReplicaAssignment);
    }
    if new.partitions == 0 || new.partitions > MAX_PARTITIONS_PER_REQUEST {
        return Err(ErrorCode::InvalidPartitions);
    }
    let rotated = |from: usize| ring.iter().cycle().skip(from % ring.len()).take(factor).copied().collect();
    Ok((0..usize::from(new.partitions)).map(|partition| rotated(start + partition)).collect())
}

/// Changes a topic config. Booleans are 0 or 1. An unchanged value is not written again
/// (`ConfigurationControlManager.incrementalAlterConfigResource`). Changing min.insync.replicas clears the ELR of the
/// topic's partitions (`createClearElrRecordsAsNeeded`). Enabling unclean elections does not trigger one: a leaderless
/// partition waits for the periodic check or for a broker to return.
///
/// # Errors
/// `UNKNOWN_TOPIC_OR_PARTITION`; `INVALID_CONFIG` for an out-of-range value.
pub(crate) fn configure_topic(
    image: &Image,
    features: &Features,
    topic: TopicId,
    key: TopicConfig,
    value: u64,
) -> Result<ControllerResult, ErrorCode> {
    let known = image.topics.get(&topic).ok_or(ErrorCode::UnknownTopicOrPartition)?;
    if !key.allows(value) && !key.is_unset(value) {
        return Err(ErrorCode::InvalidConfig);
    }
    let mut decision = ControllerResult::new();
    if known.config(key) == Some(value).filter(|&value| !key.is_unset(value)) {
        return Ok(decision);
    }
    decision.record(MetadataRecord::Config { topic: Some(topic), key, value });
    decision.note(Note::TopicConfigured { topic, key, value });
    if features.elr && key == TopicConfig::MinInsyncReplicas {
        decision.record(MetadataRecord::ClearElr { topic: Some(topic) });
        for partition in image.partitions_with_elr(Some(topic)) {
            let PartitionRegistration { elr, isr, .. } = image.partitions[&partition];
            decision.note(Note::ElrChanged { partition, old: elr, new: NodeList::EMPTY, isr });
        }
    }
    Ok(decision)
}
