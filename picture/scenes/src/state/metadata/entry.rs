//! The values in a copy of the metadata, and which of them a record or a znode sets.

use kraftscope_core::id::{NodeId, NodeList, TopicId, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::record::{MetadataRecord, TopicConfig};
use kraftscope_core::znode::{Data, Path};
use kraftscope_core::zookeeper::Tree;

/// Names one value. A card lists its values in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Key {
    /// A partition's leader and ISR.
    State(TopicPartition),
    Replicas(TopicPartition),
    /// The leader that a replica knows from its Raft group, in kafkaraft mode. The store does not have it.
    RaftLeader(TopicPartition),
    Setting(TopicId, TopicConfig),
    Brokers,
    Controller,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Value {
    Unknown,
    State {
        leader: Option<NodeId>,
        isr: NodeList,
    },
    Replicas(NodeList),
    /// `None` if the topic has the default.
    Setting(TopicConfig, Option<u64>),
    Brokers {
        live: Vec<NodeId>,
        fenced: Vec<NodeId>,
    },
    Node(NodeId),
}

impl Key {
    pub(crate) const fn partition(self) -> Option<TopicPartition> {
        match self {
            Key::State(partition) | Key::Replicas(partition) | Key::RaftLeader(partition) => Some(partition),
            Key::Setting(..) | Key::Brokers | Key::Controller => None,
        }
    }

    pub(crate) fn read(self, image: &Image) -> Value {
        let registration = self.partition().and_then(|partition| image.partitions.get(&partition));
        let brokers = |is_fenced| {
            image.brokers.iter().filter(|(_, broker)| broker.fenced == is_fenced).map(|(id, _)| *id).collect()
        };
        match (self, registration) {
            (Key::State(_), Some(known)) => Value::State { leader: known.leader, isr: known.isr.sorted() },
            (Key::Replicas(_), Some(known)) => Value::Replicas(known.replicas),
            (Key::Setting(topic, key), _) => {
                Value::Setting(key, image.topics.get(&topic).and_then(|topic| topic.config(key)))
            }
            (Key::Brokers, _) => Value::Brokers { live: brokers(false), fenced: brokers(true) },
            _ => Value::Unknown,
        }
    }

    pub(crate) fn of_record(record: &MetadataRecord) -> Option<Key> {
        Some(match *record {
            MetadataRecord::PartitionChange { partition, change } if change.replicas.is_some() => {
                Key::Replicas(partition)
            }
            MetadataRecord::Partition { partition, .. }
            | MetadataRecord::PartitionChange { partition, .. } => Key::State(partition),
            MetadataRecord::RemoveTopic { topic } => Key::State(TopicPartition { topic, partition: 0 }),
            MetadataRecord::Config { topic, key, .. } => Key::Setting(topic?, key),
            MetadataRecord::RegisterBroker { .. }
            | MetadataRecord::UnregisterBroker { .. }
            | MetadataRecord::BrokerRegistrationChange { .. } => Key::Brokers,
            MetadataRecord::LeaderChange { .. } => Key::Controller,
            _ => return None,
        })
    }

    pub(crate) fn of_znode(tree: &Tree, path: Path) -> Option<Key> {
        Some(match (path, tree.get(path).map(|znode| &znode.data)) {
            (Path::PartitionState(partition), _) => Key::State(partition),
            (Path::Topic(topic), _) => Key::State(TopicPartition { topic, partition: 0 }),
            (Path::TopicConfig(topic), Some(Data::Config(settings))) => {
                Key::Setting(topic, settings.last()?.0)
            }
            (Path::Broker(_) | Path::BrokerIds, _) => Key::Brokers,
            (Path::Controller, _) => Key::Controller,
            _ => return None,
        })
    }
}

/// The values in which two images differ. Without `has_leaders`, a partition is only its replicas.
pub(crate) fn differences(one: &Image, other: &Image, has_leaders: bool) -> Vec<Key> {
    let mut keys = Vec::new();
    for (id, _) in one.topics.iter().filter(|(id, topic)| other.topics.get(*id) != Some(*topic)) {
        let general = [TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable];
        keys.extend(general.into_iter().chain(TopicConfig::LOG_SETTINGS).map(|key| Key::Setting(*id, key)));
    }
    keys.push(Key::Brokers);
    keys.retain(|key| key.read(one) != key.read(other));
    [partition_differences(one, other, has_leaders), keys].concat()
}

/// Walks both lists of partitions once, because this runs for every broker of a large cluster.
fn partition_differences(one: &Image, other: &Image, has_leaders: bool) -> Vec<Key> {
    let absence = if has_leaders { Key::State } else { Key::Replicas };
    let mut keys = Vec::new();
    let mut others = other.partitions.iter().peekable();
    for (&partition, own) in &one.partitions {
        while let Some((&extra, _)) = others.next_if(|(next, _)| **next < partition) {
            keys.push(absence(extra));
        }
        let Some((_, theirs)) = others.next_if(|(next, _)| **next == partition) else {
            keys.push(absence(partition));
            continue;
        };
        let has_other_isr = own.isr != theirs.isr && own.isr.sorted() != theirs.isr.sorted();
        if has_leaders && (own.leader != theirs.leader || has_other_isr) {
            keys.push(Key::State(partition));
        }
        if own.replicas != theirs.replicas {
            keys.push(Key::Replicas(partition));
        }
    }
    keys.extend(others.map(|(&extra, _)| absence(extra)));
    keys
}
