//! The value of a znode, as `zookeeper-shell.sh` prints it.
//!
//! Source: `ZkData.scala`.
//!
//! Left out: the version of each JSON format, timestamps, endpoints, supported features and topic IDs.

use super::field::{Field, array, field, ids, json_object, leader_id, object, string};
use crate::sim::Sim;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};
use kraftscope_protocol::id::{NodeList, TopicPartition};
use kraftscope_protocol::metadata::producer_ids::PRODUCER_ID_BLOCK_SIZE;
use kraftscope_protocol::record::{LeaderRecoveryState, TopicConfig};
use kraftscope_protocol::release::Release;
use kraftscope_protocol::znode::{Data, PartitionState, Path, ReplicaAssignment, TopicAssignment};

/// The text that a znode stores, which is empty for a mere parent or marker.
pub fn znode_value(sim: &Sim, path: Path, data: &Data) -> String {
    match data {
        Data::Empty => String::new(),
        Data::Epoch(epoch) => epoch.to_string(),
        _ => json_object(&znode_fields(sim, path, data)),
    }
}

/// The fields of a znode whose value is a JSON object.
pub fn znode_fields(sim: &Sim, path: Path, data: &Data) -> Vec<Field> {
    match data {
        Data::Empty | Data::Epoch(_) => Vec::new(),
        Data::Node(broker) if path == Path::Controller => vec![field("brokerid", broker.number())],
        Data::Node(broker) => vec![field("broker", broker.number())],
        Data::Broker { rack } => {
            let Path::Broker(broker) = path else { return Vec::new() };
            let name = rack.and_then(|_| sim.world().genesis.rack_name(broker));
            name.map(|name| field("rack", string(name))).into_iter().collect()
        }
        // The other two lists came with KIP-455.
        Data::Topic(topic) if sim.world().genesis.settings.release.is_before(Release::V2_4) => {
            vec![field("partitions", by_partition(topic, |partition| partition.replicas))]
        }
        Data::Topic(topic) => vec![
            field("partitions", by_partition(topic, |partition| partition.replicas)),
            field("adding_replicas", by_partition(topic, |partition| partition.adding)),
            field("removing_replicas", by_partition(topic, |partition| partition.removing)),
        ],
        Data::State(state) => of_state(state),
        Data::Config(settings) => {
            let settings = with_internal_settings(sim, path, settings);
            let overrides = settings.iter().filter(|(key, value)| !key.is_unset(*value));
            vec![field(
                "config",
                object(overrides.map(|(key, value)| (key.names().0, string(key.show(*value))))),
            )]
        }
        Data::Partitions(list) => {
            vec![field("partitions", array(list.iter().map(|id| partition(sim, *id, None))))]
        }
        Data::Reassignment(list) => {
            vec![field(
                "partitions",
                array(list.iter().map(|(id, target)| partition(sim, *id, Some(*target)))),
            )]
        }
        Data::ChangedTopic(topic) => {
            vec![field("entity_path", string(format!("topics/{}", sim.world().names().name(*topic))))]
        }
        Data::ProducerIds { broker, end } => vec![
            field("broker", broker.number()),
            field("block_start", string(end.0.saturating_sub(PRODUCER_ID_BLOCK_SIZE.into()))),
            field("block_end", string(end.0.saturating_sub(1))),
        ],
    }
}

/// Adds the settings that brokers create an internal topic with, which simulated nodes derive from its name.
fn with_internal_settings(sim: &Sim, path: Path, stored: &[(TopicConfig, u64)]) -> Vec<(TopicConfig, u64)> {
    let mut settings = stored.to_vec();
    let (Path::TopicConfig(topic), Some(image)) = (path, sim.world().truth()) else { return settings };
    for key in
        [TopicConfig::CleanupPolicy, TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable]
    {
        let is_derived = image.topics.get(&topic).is_some_and(|found| found.config(key).is_none());
        if is_derived && stored.iter().all(|&(other, _)| other != key) {
            settings.extend(
                image.topic_config(topic, key, &sim.world().genesis.settings).map(|value| (key, value)),
            );
        }
    }
    settings
}

/// Maps each partition's number to one of its lists, unless that list is empty.
fn by_partition(topic: &TopicAssignment, list: fn(&ReplicaAssignment) -> NodeList) -> String {
    let lists = topic.partitions.iter().map(list).enumerate();
    object(lists.filter(|(_, nodes)| !nodes.is_empty()).map(|(number, nodes)| (number, ids(nodes))))
}

fn of_state(state: &PartitionState) -> Vec<Field> {
    let mut fields = vec![
        field("controller_epoch", state.controller_epoch),
        field("leader", leader_id(state.leader)),
        field("leader_epoch", state.leader_epoch.0),
        field("isr", ids(state.isr)),
    ];
    if state.recovery == LeaderRecoveryState::Recovering {
        fields.push(field("leader_recovery_state", state.recovery as u8));
    }
    fields
}

fn partition(sim: &Sim, id: TopicPartition, replicas: Option<NodeList>) -> String {
    let mut fields =
        vec![field("topic", string(sim.world().names().name(id.topic))), field("partition", id.partition)];
    fields.extend(replicas.map(|replicas| field("replicas", ids(replicas))));
    json_object(&fields)
}
