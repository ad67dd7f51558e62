//! The type and the fields of a metadata record, as `kafka-dump-log.sh --cluster-metadata-decoder` names them.
//!
//! Where Kafka has a UUID, a topic has its name, a log directory its position in `log.dirs` from 1, and an incarnation
//! a number. As in Kafka, a tagged field is omitted while it has its default value.
//! Source: `metadata/src/main/resources/common/metadata/*.json`, and the control records in `common/message`.
//!
//! Left out: schema versions, endpoints, supported features, timestamps and the voters' directory IDs.

use super::field::{Field, array, field, ids, json_object, leader_id, nullable, string};
use super::formats::field_in;
use crate::sim::Sim;
use crate::world::limits::Limit;
use crate::world::words::Names;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use kraftscope_protocol::directories::{Directories, LogDirSet};
use kraftscope_protocol::id::{BrokerEpoch, NodeId, NodeList, TopicId, TopicPartition};
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::record::{
    LeaderRecoveryState, MetadataRecord, PartitionChange, PartitionRegistration, TopicConfig,
};

/// `ConfigResource.Type.TOPIC`.
const TOPIC_RESOURCE: u8 = 2;
/// `ConfigResource.Type.BROKER`. With an empty name, it is the cluster's default.
const BROKER_RESOURCE: u8 = 4;

/// Kafka's name for a metadata record type in the latest release.
pub const fn record_type(record: &MetadataRecord) -> &'static str {
    match record {
        MetadataRecord::LeaderChange { .. } => "LeaderChangeMessage",
        MetadataRecord::KRaftVersion { .. } => "KRaftVersionRecord",
        MetadataRecord::Voters { .. } => "VotersRecord",
        MetadataRecord::NoOp => "NoOpRecord",
        MetadataRecord::SnapshotHeader => "SnapshotHeaderRecord",
        MetadataRecord::SnapshotFooter => "SnapshotFooterRecord",
        MetadataRecord::RegisterBroker { .. } => "RegisterBrokerRecord",
        MetadataRecord::UnregisterBroker { .. } => "UnregisterBrokerRecord",
        MetadataRecord::BrokerRegistrationChange { .. } | MetadataRecord::OfflineLogDirs { .. } => {
            "BrokerRegistrationChangeRecord"
        }
        MetadataRecord::Topic { .. } => "TopicRecord",
        MetadataRecord::Partition { .. } => "PartitionRecord",
        MetadataRecord::PartitionChange { .. } => "PartitionChangeRecord",
        MetadataRecord::ClearElr { .. } => "ClearElrRecord",
        MetadataRecord::Config { .. } => "ConfigRecord",
        MetadataRecord::ProducerIds { .. } => "ProducerIdsRecord",
        MetadataRecord::RemoveTopic { .. } => "RemoveTopicRecord",
    }
}

/// The records that precede a record, newest first.
type Predecessors<'a, 'r> = &'a mut dyn Iterator<Item = &'r MetadataRecord>;

/// A record's fields, in the order of its release's schema. What the simulated record does not store follows from the
/// `earlier` records, which come newest first.
pub fn record_fields_after(
    sim: &Sim,
    names: &Names,
    record: &MetadataRecord,
    earlier: Predecessors<'_, '_>,
) -> Vec<Field> {
    let release = sim.world().genesis.settings.release;
    let fields = in_latest_schema(sim, names, record, earlier);
    fields.into_iter().filter_map(|field| field_in(release, record, field)).collect()
}

fn in_latest_schema(
    sim: &Sim,
    names: &Names,
    record: &MetadataRecord,
    earlier: Predecessors<'_, '_>,
) -> Vec<Field> {
    match *record {
        MetadataRecord::NoOp | MetadataRecord::SnapshotHeader | MetadataRecord::SnapshotFooter => Vec::new(),
        MetadataRecord::LeaderChange { leader, voters, granting } => vec![
            field("leaderId", leader.number()),
            field("voters", voter_list(voters)),
            field("grantingVoters", voter_list(granting)),
        ],
        MetadataRecord::KRaftVersion { level } => vec![field("kRaftVersion", level)],
        MetadataRecord::Voters { voters } => vec![field("voters", voter_list(voters.ids()))],
        MetadataRecord::RegisterBroker { broker, incarnation, broker_epoch, fenced, rack, .. } => vec![
            field("brokerId", broker.number()),
            field("incarnationId", incarnation.0),
            field("brokerEpoch", broker_epoch.0),
            field("rack", nullable(rack.map(|rack| sim.world().genesis.broker_racks().name(rack)))),
            field("fenced", fenced),
        ],
        MetadataRecord::UnregisterBroker { broker, broker_epoch } => of_broker(broker, broker_epoch),
        MetadataRecord::BrokerRegistrationChange { broker, broker_epoch, fenced, in_controlled_shutdown } => {
            let mut fields = of_broker(broker, broker_epoch);
            fields.extend(fenced.map(|fenced| field("fenced", if fenced { 1 } else { -1 })));
            fields.extend(in_controlled_shutdown.then(|| field("inControlledShutdown", 1)));
            fields
        }
        MetadataRecord::OfflineLogDirs { broker, offline } => {
            let mut fields = of_broker(broker, last_epoch(earlier, broker).unwrap_or_default());
            fields.push(field("logDirs", online_dirs(sim, broker, offline)));
            fields
        }
        MetadataRecord::Topic { name, .. } => {
            vec![field("name", string(name)), field("topicId", string(name))]
        }
        MetadataRecord::Partition { partition, registration } => {
            let state = match sim.world().genesis.mode.replication() {
                ReplicationPlane::Isr => of_registration(&registration),
                // A Raft group elects its own leader, and reads nothing but the replicas.
                ReplicationPlane::Raft => vec![field("replicas", ids(registration.replicas))],
            };
            [of_partition(names, partition), state].concat()
        }
        MetadataRecord::PartitionChange { partition, change } => {
            [of_partition(names, partition), of_change(partition, &change, earlier)].concat()
        }
        MetadataRecord::ClearElr { topic } => vec![field("topicName", topic_name(names, topic))],
        MetadataRecord::Config { topic, key, value } => of_config(names, topic, key, value),
        MetadataRecord::ProducerIds { broker, broker_epoch, next_producer_id } => {
            let mut fields = of_broker(broker, broker_epoch);
            fields.push(field("nextProducerId", next_producer_id.0));
            fields
        }
        MetadataRecord::RemoveTopic { topic } => vec![field("topicId", topic_name(names, Some(topic)))],
    }
}

fn voter_list(voters: NodeList) -> String {
    array(voters.iter().map(|voter| json_object(&[field("voterId", voter.number())])))
}

fn of_broker(broker: NodeId, epoch: BrokerEpoch) -> Vec<Field> {
    vec![field("brokerId", broker.number()), field("brokerEpoch", epoch.0)]
}

fn last_epoch<'r>(mut earlier: impl Iterator<Item = &'r MetadataRecord>, id: NodeId) -> Option<BrokerEpoch> {
    earlier.find_map(|record| match *record {
        MetadataRecord::RegisterBroker { broker, broker_epoch, .. } if broker == id => Some(broker_epoch),
        _ => None,
    })
}

/// Kafka's record lists the directories that still work.
fn online_dirs(sim: &Sim, broker: NodeId, offline: LogDirSet) -> String {
    let count = sim.world().genesis.nodes.limit(broker, Limit::LogDirs).unwrap_or(1) as u8;
    array((0..count).filter(|dir| !offline.contains(*dir)).map(|dir| dir + 1))
}

/// An empty name means every topic.
fn topic_name(names: &Names, topic: Option<TopicId>) -> String {
    string(topic.map(|topic| names.name(topic)).unwrap_or_default())
}

fn of_partition(names: &Names, partition: TopicPartition) -> Vec<Field> {
    vec![
        field("partitionId", partition.partition),
        field("topicId", topic_name(names, Some(partition.topic))),
    ]
}

fn of_registration(partition: &PartitionRegistration) -> Vec<Field> {
    let mut fields = vec![
        field("replicas", ids(partition.replicas)),
        field("isr", ids(partition.isr)),
        field("removingReplicas", ids(partition.removing)),
        field("addingReplicas", ids(partition.adding)),
        field("leader", leader_id(partition.leader)),
    ];
    if partition.recovery == LeaderRecoveryState::Recovering {
        fields.push(field("leaderRecoveryState", partition.recovery as u8));
    }
    fields.push(field("leaderEpoch", partition.leader_epoch.0));
    fields.push(field("partitionEpoch", partition.partition_epoch.0));
    fields.push(directories(partition.directories, partition.replicas));
    for (name, list) in
        [("eligibleLeaderReplicas", partition.elr), ("lastKnownElr", partition.last_known_elr)]
    {
        if !list.is_empty() {
            fields.push(field(name, ids(list)));
        }
    }
    fields
}

fn of_change(
    partition: TopicPartition,
    change: &PartitionChange,
    earlier: Predecessors<'_, '_>,
) -> Vec<Field> {
    let list = |name, nodes: Option<NodeList>| nodes.map(|nodes| field(name, ids(nodes)));
    // There is a directory for each replica.
    let replicas = || change.replicas.or_else(|| last_replicas(earlier, partition)).unwrap_or_default();
    let fields = [
        list("isr", change.isr),
        change.leader.map(|leader| field("leader", leader_id(leader))),
        list("replicas", change.replicas),
        list("removingReplicas", change.removing),
        list("addingReplicas", change.adding),
        change.recovery.map(|state| field("leaderRecoveryState", state as u8)),
        change.directories.map(|assigned| directories(assigned, replicas())),
        list("eligibleLeaderReplicas", change.elr),
        list("lastKnownElr", change.last_known_elr),
    ];
    fields.into_iter().flatten().collect()
}

fn last_replicas<'r>(
    mut earlier: impl Iterator<Item = &'r MetadataRecord>,
    id: TopicPartition,
) -> Option<NodeList> {
    earlier.find_map(|record| match record {
        MetadataRecord::Partition { partition, registration } if *partition == id => {
            Some(registration.replicas)
        }
        MetadataRecord::PartitionChange { partition, change } if *partition == id => change.replicas,
        _ => None,
    })
}

fn directories(assigned: Directories, replicas: NodeList) -> Field {
    let disks = replicas.iter().filter_map(|replica| assigned.get(&replicas, replica));
    field("directories", array(disks.map(|disk| disk.dir() + 1)))
}

fn of_config(names: &Names, topic: Option<TopicId>, key: TopicConfig, value: u64) -> Vec<Field> {
    let (topic_key, broker_key) = key.names();
    let (resource, name) =
        if topic.is_some() { (TOPIC_RESOURCE, topic_key) } else { (BROKER_RESOURCE, broker_key) };
    vec![
        field("resourceType", resource),
        field("resourceName", topic_name(names, topic)),
        field("name", string(name)),
        field("value", nullable((!key.is_unset(value)).then(|| key.show(value)))),
    ]
}
