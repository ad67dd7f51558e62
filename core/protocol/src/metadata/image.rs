//! The state of the metadata log replayed up to some offset (`MetadataImage`).
//!
//! Brokers use it to replay committed records, and the active controller to replay everything it appended. It makes no
//! decisions.

use crate::config::{Rack, Settings};
use crate::directories::{DiskNumber, LogDirSet};
use crate::id::{BrokerEpoch, Incarnation, NodeId, NodeList, NodeVec, Text, TopicId, TopicPartition};
use crate::log_config::{LogConfig, LogOverrides};
use crate::record::{MetadataRecord, PartitionChange, PartitionRegistration, TopicConfig};
use crate::sequence::ProducerId;
use crate::short::ShortMap;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use serde::Serialize;

/// A registered broker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct BrokerRegistration {
    /// The process's own random id.
    pub incarnation: Incarnation,
    /// The offset of the registration.
    pub broker_epoch: BrokerEpoch,
    /// Fenced brokers lead nothing and join no ISR.
    pub fenced: bool,
    /// Whether its controlled shutdown has started.
    pub in_controlled_shutdown: bool,
    /// Its `broker.rack`; only KRaft registrations have it.
    pub rack: Option<Rack>,
    /// Its first log directory.
    pub directory: DiskNumber,
    /// The log directories that it has reported as failed.
    #[serde(skip_serializing_if = "LogDirSet::is_empty")]
    pub offline: LogDirSet,
}

impl BrokerRegistration {
    /// Unfenced and not shutting down: may lead and may be in an ISR.
    pub const fn is_active(&self) -> bool {
        !self.fenced && !self.in_controlled_shutdown
    }
}

/// A topic.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TopicImage {
    /// The topic name.
    pub name: Text,
    /// `min.insync.replicas`, when the topic sets it.
    pub min_insync_replicas: Option<u32>,
    /// `unclean.leader.election.enable`, when the topic sets it.
    pub unclean_leader_election_enable: Option<bool>,
    /// The topic's log config overrides.
    pub logs: LogOverrides,
}

impl TopicImage {
    /// A topic with this name and no overrides.
    pub fn named(name: Text) -> TopicImage {
        TopicImage {
            name,
            min_insync_replicas: None,
            unclean_leader_election_enable: None,
            logs: Default::default(),
        }
    }

    /// Sets a topic-level config.
    pub fn configure(&mut self, key: TopicConfig, value: u64) {
        let value = Some(value).filter(|&value| !key.is_unset(value));
        match key {
            TopicConfig::MinInsyncReplicas => self.min_insync_replicas = value.map(|value| value as u32),
            TopicConfig::UncleanLeaderElectionEnable => {
                self.unclean_leader_election_enable = value.map(|value| value != 0)
            }
            key => self.logs.set(key, value),
        }
    }

    /// The value of a setting, if the topic sets it.
    pub fn config(&self, key: TopicConfig) -> Option<u64> {
        match key {
            TopicConfig::MinInsyncReplicas => self.min_insync_replicas.map(u64::from),
            TopicConfig::UncleanLeaderElectionEnable => self.unclean_leader_election_enable.map(u64::from),
            key => self.logs.get(key),
        }
    }

    /// Clears all topic-level configs.
    pub fn forget_configs(&mut self) {
        *self = TopicImage::named(self.name);
    }
}

/// The ids and names of deleted topics. Kafka gives each topic a random id; here ids are numbers that are never reused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Deleted(ShortMap<TopicId, Text>);

/// The full cluster metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Image {
    /// Registered brokers.
    pub brokers: ShortMap<NodeId, BrokerRegistration>,
    /// Topics.
    pub topics: ShortMap<TopicId, TopicImage>,
    /// Partitions.
    pub partitions: BTreeMap<TopicPartition, PartitionRegistration>,
    /// Where the next block of producer ids begins (KIP-730).
    pub next_producer_id: ProducerId,
    /// Cluster-wide `min.insync.replicas`, when it was set dynamically.
    pub min_insync_replicas: Option<u32>,
    /// Cluster-wide `unclean.leader.election.enable`, when it was set dynamically.
    pub unclean_leader_election_enable: Option<bool>,
    /// Deleted topics.
    pub deleted: Deleted,
}

/// The entity that a record changed, so that a publisher can skip everything else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImageChange {
    /// Nothing that brokers act on.
    Nothing,
    /// This partition's registration.
    Partition(TopicPartition),
    /// This broker's registration.
    Broker(NodeId),
    /// A topic or a setting.
    Topics,
}

impl Image {
    /// Replays one record.
    pub fn apply(&mut self, record: &MetadataRecord) -> ImageChange {
        match *record {
            MetadataRecord::LeaderChange { .. }
            | MetadataRecord::KRaftVersion { .. }
            | MetadataRecord::Voters { .. }
            | MetadataRecord::NoOp
            | MetadataRecord::SnapshotHeader
            | MetadataRecord::SnapshotFooter => ImageChange::Nothing,
            MetadataRecord::RegisterBroker { broker, incarnation, broker_epoch, fenced, rack, directory } => {
                let new = BrokerRegistration { incarnation, broker_epoch, fenced, ..Default::default() };
                self.brokers.insert(broker, BrokerRegistration { rack, directory, ..new });
                ImageChange::Broker(broker)
            }
            MetadataRecord::UnregisterBroker { broker, .. } => {
                self.brokers.remove(&broker);
                ImageChange::Broker(broker)
            }
            MetadataRecord::BrokerRegistrationChange { broker, fenced, in_controlled_shutdown, .. } => {
                if let Some(registration) = self.brokers.get_mut(&broker) {
                    registration.fenced = fenced.unwrap_or(registration.fenced);
                    registration.in_controlled_shutdown |= in_controlled_shutdown;
                }
                ImageChange::Broker(broker)
            }
            MetadataRecord::OfflineLogDirs { broker, offline } => {
                self.brokers.get_mut(&broker).into_iter().for_each(|found| found.offline = offline);
                ImageChange::Broker(broker)
            }
            MetadataRecord::Topic { topic, name } => {
                self.topics.insert(topic, TopicImage::named(name));
                ImageChange::Topics
            }
            MetadataRecord::Partition { partition, registration } => {
                self.partitions.insert(partition, registration);
                ImageChange::Partition(partition)
            }
            MetadataRecord::PartitionChange { partition, ref change } => {
                if let Some(registration) = self.partitions.get_mut(&partition) {
                    *registration = registration.merge(change);
                }
                ImageChange::Partition(partition)
            }
            MetadataRecord::ProducerIds { next_producer_id, .. } => {
                self.next_producer_id = next_producer_id;
                ImageChange::Nothing
            }
            MetadataRecord::ClearElr { topic } => {
                self.clear_elr(topic);
                ImageChange::Topics
            }
            MetadataRecord::Config { topic, key, value } => {
                self.configure(topic, key, value);
                ImageChange::Topics
            }
            MetadataRecord::RemoveTopic { topic } => {
                for partition in self.partitions_of(topic) {
                    self.partitions.remove(&partition);
                }
                if let Some(gone) = self.topics.remove(&topic) {
                    self.deleted.0.insert(topic, gone.name);
                }
                ImageChange::Topics
            }
        }
    }

    fn clear_elr(&mut self, topic: Option<TopicId>) {
        let nobody = Some(NodeList::EMPTY);
        let change = PartitionChange { elr: nobody, last_known_elr: nobody, ..Default::default() };
        for partition in self.partitions_with_elr(topic) {
            if let Some(registration) = self.partitions.get_mut(&partition) {
                *registration = registration.merge(&change);
            }
        }
    }

    /// The partitions of a topic, in order.
    pub fn partitions_of(&self, topic: TopicId) -> Vec<TopicPartition> {
        let first = TopicPartition { topic, partition: 0 };
        let last = TopicPartition { topic, partition: u16::MAX };
        self.partitions.range(first..=last).map(|(&id, _)| id).collect()
    }

    /// The ids and names of deleted topics.
    pub fn deleted_topics(&self) -> impl DoubleEndedIterator<Item = (&TopicId, &Text)> + ExactSizeIterator {
        self.deleted.0.iter()
    }

    /// Whether this topic was deleted.
    pub fn is_deleted(&self, topic: TopicId) -> bool {
        self.deleted.0.contains_key(&topic)
    }

    /// The partitions that this record changes without naming them.
    pub(crate) fn touched_by(&self, record: &MetadataRecord) -> Vec<TopicPartition> {
        match *record {
            MetadataRecord::ClearElr { topic } => self.partitions_with_elr(topic),
            MetadataRecord::RemoveTopic { topic } => self.partitions_of(topic),
            _ => Vec::new(),
        }
    }

    /// The partitions of this topic (or of all topics, for `None`) that have an ELR or a last known ELR. A
    /// `ClearElrRecord` changes exactly these.
    pub fn partitions_with_elr(&self, topic: Option<TopicId>) -> Vec<TopicPartition> {
        let has_elr = |p: &PartitionRegistration| !p.elr.is_empty() || !p.last_known_elr.is_empty();
        let of_topic = |id: &TopicPartition| topic.is_none_or(|topic| topic == id.topic);
        self.partitions.iter().filter(|(id, p)| of_topic(id) && has_elr(p)).map(|(&id, _)| id).collect()
    }

    fn configure(&mut self, topic: Option<TopicId>, key: TopicConfig, value: u64) {
        match (topic.map(|id| self.topics.get_mut(&id)), key) {
            (Some(Some(topic)), key) => topic.configure(key, value),
            (None, TopicConfig::MinInsyncReplicas) => self.min_insync_replicas = Some(value as u32),
            (None, TopicConfig::UncleanLeaderElectionEnable) => {
                self.unclean_leader_election_enable = Some(value != 0);
            }
            // The defaults of the other configs cannot change at runtime.
            (None | Some(None), _) => {}
        }
    }

    /// The effective log config of this topic.
    pub fn log_config(&self, topic: TopicId, settings: &Settings) -> LogConfig {
        let mut logs = self.topics.get(&topic).map(|topic| topic.logs).unwrap_or_default();
        let config = LogConfig::of(settings, &logs);
        // The policy of an internal topic has no effect on a log that never rolls and has no retention limit.
        if !config.needs_segments() {
            return config;
        }
        logs.set(TopicConfig::CleanupPolicy, self.topic_config(topic, TopicConfig::CleanupPolicy, settings));
        LogConfig::of(settings, &logs)
    }

    /// A partition's `min(min.insync.replicas, replication factor)`, as computed by its leader
    /// (`Partition.effectiveMinIsr`). Before 3.7, this is just min.insync.replicas.
    pub fn effective_min_isr(&self, partition: TopicPartition, settings: &Settings) -> u32 {
        let configured = self.min_isr(partition.topic, settings);
        match self.partitions.get(&partition) {
            Some(found) if settings.features.effective_min_isr => configured.min(found.replicas.len()).max(1),
            _ => configured,
        }
    }

    /// The effective minimum ISR as computed by the controller, which uses the first partition's replication factor for
    /// the whole topic (`ReplicationControlManager.getTopicEffectiveMinIsr`).
    pub fn topic_min_isr(&self, topic: TopicId, settings: &Settings) -> u32 {
        self.effective_min_isr(TopicPartition { topic, partition: 0 }, settings)
    }

    /// A topic's `min.insync.replicas`: the topic override, else the cluster-wide value, else the static setting.
    pub fn min_isr(&self, topic: TopicId, settings: &Settings) -> u32 {
        let own = self.topic_config(topic, TopicConfig::MinInsyncReplicas, settings);
        own.map(|own| own as u32).or(self.min_insync_replicas).unwrap_or(settings.min_insync_replicas).max(1)
    }

    /// Whether unclean leader election is on for a topic. `default` is the controller's static setting.
    pub fn unclean_election_enabled(&self, topic: TopicId, default: bool) -> bool {
        let of_topic = self.topics.get(&topic).and_then(|topic| {
            topic.unclean_leader_election_enable.or(topic.is_transaction_log().then_some(false))
        });
        of_topic.or(self.unclean_leader_election_enable).unwrap_or(default)
    }

    /// Whether a broker is registered, unfenced and not shutting down.
    pub fn is_active(&self, broker: NodeId) -> bool {
        self.brokers.get(&broker).is_some_and(BrokerRegistration::is_active)
    }

    /// The disk that a broker has registered, on which its new replicas are placed (`ClusterControlManager.defaultDir`).
    pub fn disk_of(&self, broker: NodeId) -> DiskNumber {
        self.brokers.get(&broker).map(|registration| registration.directory).unwrap_or_default()
    }

    /// Whether this replica is in a log directory that its broker still has (`BrokerRegistration.hasOnlineDir`).
    pub fn is_online(&self, registration: &PartitionRegistration, replica: NodeId) -> bool {
        let broker = self.brokers.get(&replica).copied().unwrap_or_default();
        let is_online =
            |disk: DiskNumber| disk.with_dir(0) == broker.directory && !broker.offline.contains(disk.dir());
        registration.disk_of(replica).is_some_and(is_online)
    }

    /// The registered, unfenced brokers, which are the ones that clients see.
    pub fn alive_brokers(&self) -> NodeVec {
        self.brokers.iter().filter(|(_, b)| !b.fenced).map(|(&id, _)| id).collect()
    }

    /// The topic with this name.
    pub fn topic_named(&self, name: &str) -> Option<TopicId> {
        self.topics.iter().find(|(_, topic)| topic.name.as_bytes() == name.as_bytes()).map(|(&id, _)| id)
    }
}
