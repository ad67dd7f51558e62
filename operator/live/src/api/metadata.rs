//! Metadata: brokers, topics and partition leaders, according to the broker that received the request.
//!
//! Source: `KafkaApis.handleTopicMetadataRequest`, `AutoTopicCreationManager`.

use super::acls::{CLUSTER_OPERATIONS, TOPIC_OPERATIONS, authorized};
use super::describe_cluster::{cluster_id, rack};
use super::{Answer, Call, Caller, read, text, topics, write};
use crate::cluster::State;
use crate::frame::Disconnect;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::metadata_response::{
    MetadataResponseBroker, MetadataResponsePartition, MetadataResponseTopic,
};
use kafka_protocol::messages::{BrokerId, MetadataRequest, MetadataResponse, TopicName};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, TopicId};
use kraftscope_core::wire::{Message, MetadataResponse as Known};
use std::collections::BTreeSet;

/// The number of topics that one request creates, so that it cannot stall the cluster. The client's retries create the
/// others.
const MAX_AUTO_CREATED_TOPICS: u32 = 100;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: MetadataRequest = read(&call)?;
    let known = fetch(caller, &call)?;
    // Version 0 has no null list, and asks for all topics with an empty one.
    let wanted = request.topics.as_ref().filter(|topics| call.version > 0 || !topics.is_empty());
    let wanted = wanted.map(|topics| requested(topics));
    let mut creations = if request.allow_auto_topic_creation { MAX_AUTO_CREATED_TOPICS } else { 0 };
    let mut answer = caller.cluster.with(|state| {
        let topics = match wanted {
            None => {
                let visible = |name: &str| !name.is_empty() && (name != OFFSETS_TOPIC || state.has_groups);
                let all = known.topics.iter().filter(|(_, name)| visible(name.as_str()));
                all.map(|&(id, name)| describe(state, caller.broker, &known, id, name.as_str())).collect()
            }
            Some(topics) => topics
                .into_iter()
                .map(|asked| {
                    let found = known.topics.iter().find(|(id, own)| match &asked.name {
                        Some(name) => own.as_str() == name.as_str(),
                        None => topics::topic(asked.topic_id) == Some(*id),
                    });
                    match found {
                        Some(&(id, name)) => describe(state, caller.broker, &known, id, name.as_str()),
                        None => missing(state, &asked, &mut creations),
                    }
                })
                .collect(),
        };
        let brokers = known.brokers.iter().map(|broker| {
            let (host, port) = caller.address(broker);
            let told = MetadataResponseBroker::default().with_node_id(number(broker));
            told.with_host(host).with_port(port).with_rack(rack(state, caller.broker, broker))
        });
        MetadataResponse::default()
            .with_brokers(brokers.collect())
            .with_cluster_id(Some(cluster_id(state)))
            .with_controller_id(controller(&known))
            .with_topics(topics)
    });
    answer.cluster_authorized_operations =
        authorized(CLUSTER_OPERATIONS, request.include_cluster_authorized_operations);
    for topic in
        answer.topics.iter_mut().filter(|topic| topic.error_code != ResponseError::UnknownTopicId.code())
    {
        topic.topic_authorized_operations =
            authorized(TOPIC_OPERATIONS, request.include_topic_authorized_operations);
        if call.version == 0 {
            topic.partitions.iter_mut().for_each(hide_offline_replicas);
        }
    }
    write(&answer, call.version, format!("{} brokers, {} topics", answer.brokers.len(), answer.topics.len()))
}

/// The distinct topics of a request. If any of them has an id, only ids count: the Java client sends an empty name with
/// each.
fn requested(topics: &[MetadataRequestTopic]) -> Vec<MetadataRequestTopic> {
    let by_id = topics.iter().any(|topic| !topic.topic_id.is_nil());
    let topics = topics.iter().filter(|topic| !by_id || !topic.topic_id.is_nil()).cloned();
    let mut seen = BTreeSet::new();
    topics
        .map(|topic| if by_id { topic.with_name(None) } else { topic })
        .filter(|topic| seen.insert((topic.name.clone(), topic.topic_id)))
        .collect()
}

/// Asks the simulated broker for its metadata.
pub(super) fn fetch(caller: &Caller<'_>, call: &Call) -> Result<Known, Disconnect> {
    match caller.ask_one(call.guest, Message::MetadataRequest)? {
        Message::MetadataResponse(known) => Ok(known),
        _ => Err(Disconnect::Gone),
    }
}

/// The broker that clients send admin requests to. Any live broker will do, because they all forward to the controller.
pub(super) fn controller(known: &Known) -> BrokerId {
    known.brokers.iter().next().map_or(BrokerId(-1), number)
}

/// The response for an unknown topic. A topic requested by name is created automatically while `creations` lasts.
fn missing(state: &mut State, asked: &MetadataRequestTopic, creations: &mut u32) -> MetadataResponseTopic {
    let answer = MetadataResponseTopic::default().with_name(asked.name.clone());
    match &asked.name {
        None => answer.with_topic_id(asked.topic_id).with_error_code(ResponseError::UnknownTopicId.code()),
        Some(name) if super::admin::check_name(name.as_str()).is_err() => {
            answer.with_error_code(ResponseError::InvalidTopicException.code())
        }
        Some(name) => {
            if *creations > 0 {
                *creations -= 1;
                state.auto_create_topic(name.as_str());
            }
            answer.with_error_code(ResponseError::UnknownTopicOrPartition.code())
        }
    }
}

/// Version 0 lists only replicas on live brokers, and reports an error if any is missing
/// (`errorUnavailableEndpoints` in `KRaftMetadataCache`).
fn hide_offline_replicas(partition: &mut MetadataResponsePartition) {
    let offline = std::mem::take(&mut partition.offline_replicas);
    partition.replica_nodes.retain(|replica| !offline.contains(replica));
    partition.isr_nodes.retain(|replica| !offline.contains(replica));
    if partition.error_code == 0 && !offline.is_empty() {
        partition.error_code = ResponseError::ReplicaNotAvailable.code();
    }
}

/// `node.id`.
pub(super) fn number(broker: NodeId) -> BrokerId {
    BrokerId(i32::from(broker.number()))
}

fn describe(state: &State, broker: NodeId, known: &Known, id: TopicId, name: &str) -> MetadataResponseTopic {
    let numbers = |nodes: &mut dyn Iterator<Item = NodeId>| nodes.map(number).collect::<Vec<BrokerId>>();
    let image = state.broker(broker).map(|broker| &broker.image);
    let partitions = known.partitions.iter().filter(|told| told.partition.topic == id).map(|told| {
        let registered = image.and_then(|image| image.partitions.get(&told.partition));
        let replicas = registered.map(|registration| registration.replicas).unwrap_or_default();
        let isr = registered.map(|registration| registration.isr).unwrap_or_default();
        MetadataResponsePartition::default()
            .with_error_code(if told.leader.is_some() { 0 } else { ResponseError::LeaderNotAvailable.code() })
            .with_partition_index(i32::from(told.partition.partition))
            .with_leader_id(told.leader.map_or(BrokerId(-1), number))
            .with_leader_epoch(told.leader_epoch.map_or(-1, |epoch| epoch.0 as i32))
            .with_replica_nodes(numbers(&mut replicas.iter()))
            .with_isr_nodes(numbers(&mut isr.iter()))
            .with_offline_replicas(numbers(
                &mut replicas.iter().filter(|&replica| !known.brokers.contains(replica)),
            ))
    });
    MetadataResponseTopic::default()
        .with_name(Some(TopicName(text(name))))
        .with_topic_id(topics::uuid(id))
        .with_is_internal(topics::is_internal(name))
        .with_partitions(partitions.collect())
}
