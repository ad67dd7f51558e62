//! The subject of a sequence of beats and of the scene that shows them.

use crate::view::{ClusterView, PartitionView};
use crate::world::words::{self, Names};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::{Text, TopicId, TopicPartition};
use kraftscope_protocol::metadata::internal::{OFFSETS_TOPIC, TRANSACTIONS_TOPIC};
use kraftscope_protocol::mode::{Mode, ReplicationPlane};

/// `__cluster_metadata-0`. As in Kafka (`Uuid.METADATA_TOPIC_ID`), it has a reserved topic id and is not among the
/// cluster's partitions.
pub const METADATA_PARTITION: TopicPartition = TopicPartition { topic: TopicId(u16::MAX), partition: 0 };

/// The part of a cluster that is being watched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    /// Everything.
    #[default]
    Cluster,
    /// The replicas of one partition.
    Partition(TopicPartition),
    /// The election of the controller: the KRaft quorum, or ZooKeeper and the brokers.
    Quorum,
    /// The metadata log or ZooKeeper's tree, and each broker's copy of it.
    Metadata,
    /// The Raft group of one partition, in kafkaraft mode.
    Voters(TopicPartition),
    /// The leader's log of one partition.
    Log(TopicPartition),
    /// The leader's log of every partition of the user's topics.
    Logs,
    /// One consumer group.
    Group(Text),
}

impl Subject {
    /// Parses `cluster`, `partition orders-0`, `quorum`, `quorum orders-0`, `log orders-0`, `logs`, `group billing`
    /// or `metadata`. A colon may replace the space.
    ///
    /// # Errors
    /// Fails if the text is none of these or names an unknown topic.
    pub fn parse(text: &str, names: &Names) -> Result<Subject, String> {
        let folded = words::fold_line(text.trim());
        // A group's name may contain spaces of any kind.
        let text =
            if text.starts_with("group ") || text.starts_with("group:") { text.trim() } else { &*folded };
        let (scene, of) = text.split_once([' ', ':']).map_or((text, ""), |(scene, of)| (scene, of.trim()));
        match (scene, of.is_empty()) {
            ("cluster", true) => Ok(Subject::Cluster),
            ("quorum", true) => Ok(Subject::Quorum),
            ("metadata", true) => Ok(Subject::Metadata),
            ("logs", true) => Ok(Subject::Logs),
            ("partition", false) => names.partition(of).map(Subject::Partition),
            ("quorum", false) => names.partition(of).map(Subject::Voters),
            ("log", false) => names.partition(of).map(Subject::Log),
            ("group", false) => words::short(of).map(Subject::Group),
            _ => Err(format!(
                "'{text}' is not a scene; expected cluster, partition orders-0, quorum, metadata, log orders-0, \
                 logs or group billing"
            )),
        }
    }

    /// Formats the subject for [`Subject::parse`].
    pub fn show(self, names: &Names) -> String {
        match self {
            Subject::Cluster => "cluster".into(),
            Subject::Quorum => "quorum".into(),
            Subject::Logs => "logs".into(),
            Subject::Metadata => "metadata".into(),
            Subject::Partition(partition) => format!("partition {}", names.show(partition)),
            Subject::Voters(partition) => format!("quorum {}", names.show(partition)),
            Subject::Log(partition) => format!("log {}", names.show(partition)),
            Subject::Group(group) => format!("group {group}"),
        }
    }

    /// The subject's partition, if it has exactly one.
    pub const fn partition(self) -> Option<TopicPartition> {
        match self {
            Subject::Partition(partition) | Subject::Voters(partition) | Subject::Log(partition) => {
                Some(partition)
            }
            Subject::Cluster | Subject::Quorum | Subject::Metadata | Subject::Logs | Subject::Group(_) => {
                None
            }
        }
    }

    /// Whether it is one partition's Raft group in this mode. The controller and its sessions then take no part.
    pub fn is_raft_group(self, mode: Mode) -> bool {
        matches!(self, Subject::Partition(_) | Subject::Voters(_))
            && mode.replication() == ReplicationPlane::Raft
    }

    /// The partitions that the subject covers in this cluster.
    pub fn partitions(self, view: &ClusterView) -> impl Iterator<Item = &PartitionView> + Clone {
        view.partitions.iter().filter(move |row| match self.partition() {
            Some(partition) => row.partition == partition,
            None => {
                self != Subject::Quorum && ![OFFSETS_TOPIC, TRANSACTIONS_TOPIC].contains(&row.topic.as_str())
            }
        })
    }

    /// Whether the subject exists in this cluster.
    pub fn exists(self, view: &ClusterView) -> bool {
        match self {
            Subject::Cluster | Subject::Quorum | Subject::Metadata => true,
            Subject::Voters(_) if view.mode.replication() != ReplicationPlane::Raft => false,
            Subject::Group(group) => {
                view.consumers.iter().any(|consumer| consumer.group == Some(group))
                    || view.groups.iter().any(|known| known.group == group)
            }
            _ => self.partitions(view).next().is_some(),
        }
    }

    /// The scenes that a user can choose from: [`Subject::all`] and [`Subject::Metadata`].
    pub fn choices(view: &ClusterView, max: usize) -> Vec<Subject> {
        let mut all = Subject::all(view, max);
        all.insert(2, Subject::Metadata);
        all
    }

    /// Every subject of this cluster except [`Subject::Metadata`], with at most `max` of its partitions.
    pub fn all(view: &ClusterView, max: usize) -> Vec<Subject> {
        let partitions = || Subject::Logs.partitions(view).take(max).map(|row| row.partition);
        let mut all = Vec::from([Subject::Cluster, Subject::Quorum]);
        all.extend(partitions().map(Subject::Partition));
        all.extend(partitions().map(Subject::Voters));
        all.extend(partitions().map(Subject::Log));
        all.push(Subject::Logs);
        let groups = view.consumers.iter().filter_map(|consumer| consumer.group);
        for group in groups.chain(view.groups.iter().map(|known| known.group)).map(Subject::Group) {
            if !all.contains(&group) {
                all.push(group);
            }
        }
        all.retain(|subject| subject.exists(view));
        all
    }
}
