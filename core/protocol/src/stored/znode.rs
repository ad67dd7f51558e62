//! The contents of Kafka's ZooKeeper tree: paths, data and versions.
//!
//! Paths and data are typed values rather than the text and JSON of a real ensemble. [`Path`] prints as the path that
//! an administrator would type.
//! Source: `ZkData.scala`, `zookeeper/.../DataTree.java`, `StatPersisted`.
//!
//! Left out: access control, delegation tokens, SCRAM, reserved broker ids.

use crate::id::{LeaderEpoch, NodeId, NodeKind, NodeList, Offset, Text, TopicId, TopicPartition};
use crate::record::{LeaderRecoveryState, TopicConfig};
use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use serde::Serialize;

/// A ZooKeeper session's 64-bit id; 0 means none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct SessionId(pub u64);

/// A ZooKeeper transaction id: a position in the ensemble's total order of writes. A broker's epoch is the zxid that
/// created its znode (KIP-380).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Zxid(pub u64);

impl fmt::Display for SessionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The path of a znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Path {
    /// `/controller`: ephemeral; identifies the controller.
    Controller,
    /// `/controller_epoch`.
    ControllerEpoch,
    /// `/brokers/ids`.
    BrokerIds,
    /// `/brokers/ids/<id>`: ephemeral; a live broker.
    Broker(NodeId),
    /// `/brokers/topics`.
    Topics,
    /// `/brokers/topics/<name>`: the assignment of all partitions of a topic.
    Topic(TopicId),
    /// `/brokers/topics/<name>/partitions/<p>/state`: leader and ISR of a partition.
    PartitionState(TopicPartition),
    /// `/config/topics/<name>`.
    TopicConfig(TopicId),
    /// `/config/changes`.
    ConfigChanges,
    /// `/config/changes/config_change_<seq>`: sequential; notifies brokers of a topic config change.
    ConfigChange(u32),
    /// `/isr_change_notification`.
    IsrChanges,
    /// `/isr_change_notification/isr_change_<seq>`: sequential; partitions whose leader has changed the ISR.
    IsrChange(u32),
    /// `/admin/reassign_partitions`.
    Reassignment,
    /// `/admin/preferred_replica_election`.
    PreferredElection,
    /// `/admin/delete_topics`.
    DeleteTopics,
    /// `/log_dir_event_notification`.
    LogDirEvents,
    /// `/log_dir_event_notification/log_dir_event_<seq>`: sequential; a broker with a failed log directory.
    LogDirEvent(u32),
    /// `/latest_producer_id_block`.
    ProducerIdBlock,
    /// `/admin/delete_topics/<name>`: a topic marked for deletion. The simulator treats it as a child of
    /// `/brokers/topics`, so that one listing and one watch cover both.
    DeleteTopic(TopicId),
}

/// The prefix of a sequential path, and its constructor.
type Sequential = (&'static str, fn(u32) -> Path);

impl Path {
    /// The parent znode, if Kafka watches its children.
    pub const fn parent(self) -> Option<Path> {
        match self {
            Path::Broker(_) => Some(Path::BrokerIds),
            Path::Topic(_) | Path::DeleteTopic(_) => Some(Path::Topics),
            Path::PartitionState(at) => Some(Path::Topic(at.topic)),
            Path::ConfigChange(_) => Some(Path::ConfigChanges),
            Path::IsrChange(_) => Some(Path::IsrChanges),
            Path::LogDirEvent(_) => Some(Path::LogDirEvents),
            _ => None,
        }
    }

    /// This path with the sequence number that a sequential create assigns.
    #[must_use]
    pub const fn with_sequence(self, sequence: u32) -> Path {
        match self {
            Path::ConfigChange(_) => Path::ConfigChange(sequence),
            Path::IsrChange(_) => Path::IsrChange(sequence),
            Path::LogDirEvent(_) => Path::LogDirEvent(sequence),
            path => path,
        }
    }
}

impl Path {
    /// Parses a path in its printed form.
    pub fn parse(text: &str) -> Option<Path> {
        const PLAIN: [Path; 11] = [
            Path::Controller,
            Path::ControllerEpoch,
            Path::BrokerIds,
            Path::Topics,
            Path::ConfigChanges,
            Path::IsrChanges,
            Path::Reassignment,
            Path::PreferredElection,
            Path::DeleteTopics,
            Path::LogDirEvents,
            Path::ProducerIdBlock,
        ];
        if let Some(path) = PLAIN.into_iter().find(|path| path.to_string() == text) {
            return Some(path);
        }
        let after = |prefix: &str| text.strip_prefix(prefix);
        if let Some(id) = after("/brokers/ids/") {
            let broker = NodeId::parse(id).ok().filter(|id| id.kind() == NodeKind::Broker);
            return broker.map(Path::Broker);
        }
        if let Some(rest) = after("/brokers/topics/") {
            let Some((topic, rest)) = rest.split_once("/partitions/") else {
                return rest.parse().ok().map(|topic| Path::Topic(TopicId(topic)));
            };
            let topic = topic.parse().ok()?;
            let partition = rest.strip_suffix("/state")?.parse().ok()?;
            return Some(Path::PartitionState(TopicPartition { topic: TopicId(topic), partition }));
        }
        if let Some(topic) = after("/admin/delete_topics/") {
            return topic.parse().ok().map(|topic| Path::DeleteTopic(TopicId(topic)));
        }
        if let Some(topic) = after("/config/topics/") {
            return topic.parse().ok().map(|topic| Path::TopicConfig(TopicId(topic)));
        }
        let sequential: [Sequential; 3] = [
            ("/config/changes/config_change_", Path::ConfigChange),
            ("/isr_change_notification/isr_change_", Path::IsrChange),
            ("/log_dir_event_notification/log_dir_event_", Path::LogDirEvent),
        ];
        // A sequential create omits the number.
        let read = |number: &str| if number.is_empty() { Some(0) } else { number.parse().ok() };
        sequential.into_iter().find_map(|(prefix, path)| after(prefix).and_then(read).map(path))
    }
}

/// Prints the path as ZooKeeper's shell would, but with topic ids instead of names.
impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Path::Controller => f.write_str("/controller"),
            Path::ControllerEpoch => f.write_str("/controller_epoch"),
            Path::BrokerIds => f.write_str("/brokers/ids"),
            Path::Broker(id) => write!(f, "/brokers/ids/{}", id.number()),
            Path::Topics => f.write_str("/brokers/topics"),
            Path::Topic(topic) => write!(f, "/brokers/topics/{}", topic.0),
            Path::PartitionState(at) => {
                write!(f, "/brokers/topics/{}/partitions/{}/state", at.topic.0, at.partition)
            }
            Path::TopicConfig(topic) => write!(f, "/config/topics/{}", topic.0),
            Path::ConfigChanges => f.write_str("/config/changes"),
            Path::ConfigChange(n) => write!(f, "/config/changes/config_change_{n:010}"),
            Path::IsrChanges => f.write_str("/isr_change_notification"),
            Path::IsrChange(n) => write!(f, "/isr_change_notification/isr_change_{n:010}"),
            Path::Reassignment => f.write_str("/admin/reassign_partitions"),
            Path::PreferredElection => f.write_str("/admin/preferred_replica_election"),
            Path::DeleteTopics => f.write_str("/admin/delete_topics"),
            Path::LogDirEvents => f.write_str("/log_dir_event_notification"),
            Path::LogDirEvent(n) => write!(f, "/log_dir_event_notification/log_dir_event_{n:010}"),
            Path::ProducerIdBlock => f.write_str("/latest_producer_id_block"),
            Path::DeleteTopic(topic) => write!(f, "/admin/delete_topics/{}", topic.0),
        }
    }
}

/// A partition's leader and ISR, as stored in its `state` znode. The znode's version is the partition epoch
/// ("zkVersion").
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PartitionState {
    /// The leader; `None` is -1.
    pub leader: Option<NodeId>,
    /// Its epoch.
    pub leader_epoch: LeaderEpoch,
    /// In-sync replicas.
    pub isr: NodeList,
    /// The epoch of the controller that last wrote it, or the controller epoch known to the leader that did.
    pub controller_epoch: u32,
    /// See [`LeaderRecoveryState`].
    pub recovery: LeaderRecoveryState,
}

/// Replicas of one partition (`PartitionReplicaAssignment`, `ReplicaAssignment`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ReplicaAssignment {
    /// All replicas, with the preferred leader first. During a reassignment this includes the ones being added and
    /// removed.
    pub replicas: NodeList,
    /// The replicas that a reassignment is adding.
    pub adding: NodeList,
    /// The replicas that a reassignment will remove.
    pub removing: NodeList,
}

/// The content of a topic's znode.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TopicAssignment {
    /// The topic name, which is part of the path in a real ensemble.
    pub name: Text,
    /// The assignments, indexed by partition.
    pub partitions: Vec<ReplicaAssignment>,
}

/// What a znode holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum Data {
    /// Nothing.
    #[default]
    Empty,
    /// The controller, or the broker whose log directory failed.
    Node(NodeId),
    /// The controller epoch.
    Epoch(u32),
    /// A broker's registration: its rack.
    Broker {
        /// The [code](crate::config::Rack) of its `broker.rack`.
        rack: Option<char>,
    },
    /// The assignment of a topic.
    Topic(Arc<TopicAssignment>),
    /// Leader and ISR of a partition.
    State(PartitionState),
    /// Settings of a topic.
    Config(Arc<Vec<(TopicConfig, u64)>>),
    /// The partitions of an ISR change or a preferred election.
    Partitions(Arc<Vec<TopicPartition>>),
    /// The target replicas of each partition.
    Reassignment(Arc<Vec<(TopicPartition, NodeList)>>),
    /// The topic whose settings have changed.
    ChangedTopic(TopicId),
    /// The last allocated block of producer ids.
    ProducerIds {
        /// The broker that received the block.
        broker: NodeId,
        /// The first id after the block.
        end: Offset,
    },
}

/// A znode's metadata (`Stat`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Stat {
    /// The transaction that created it.
    pub czxid: Zxid,
    /// The transaction that last changed its data.
    pub mzxid: Zxid,
    /// The number of changes to its data.
    pub version: u32,
    /// The number of changes to its children.
    pub cversion: u32,
    /// The transaction that last changed its children.
    pub pzxid: Zxid,
    /// The session that owns an ephemeral znode; 0 for a persistent one.
    pub ephemeral_owner: SessionId,
}

/// The kind of znode to create (`CreateMode`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum CreateMode {
    /// The znode exists until it is deleted.
    #[default]
    Persistent,
    /// The znode is deleted when its session ends.
    Ephemeral,
    /// The znode is persistent and gets the next sequence number under its parent.
    PersistentSequential,
}

/// An operation that changes or checks the tree (`Op`). A version of `None` is ZooKeeper's -1, which matches any
/// version.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Op {
    /// Creates a znode.
    Create(Path, Data, CreateMode),
    /// Deletes a znode.
    Delete(Path, Option<u32>),
    /// Replaces a znode's data.
    SetData(Path, Data, Option<u32>),
    /// Fails unless the znode has this version.
    Check(Path, u32),
}

impl Op {
    /// The path that the operation applies to.
    pub const fn path(&self) -> Path {
        match self {
            Op::Create(path, ..) | Op::Delete(path, _) | Op::SetData(path, ..) | Op::Check(path, _) => *path,
        }
    }
}

/// A ZooKeeper error code (`KeeperException.Code`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum ZooKeeperError {
    /// There is no such znode.
    NoNode,
    /// The znode already exists.
    NodeExists,
    /// The znode has a different version.
    BadVersion,
    /// The znode has children.
    NotEmpty,
    /// The session has expired.
    SessionExpired,
    /// The connection broke, so the request may or may not have been applied.
    ConnectionLoss,
}

impl ZooKeeperError {
    /// ZooKeeper's spelling: `NONODE`.
    pub const fn name(self) -> &'static str {
        match self {
            ZooKeeperError::NoNode => "NONODE",
            ZooKeeperError::NodeExists => "NODEEXISTS",
            ZooKeeperError::BadVersion => "BADVERSION",
            ZooKeeperError::NotEmpty => "NOTEMPTY",
            ZooKeeperError::SessionExpired => "SESSIONEXPIRED",
            ZooKeeperError::ConnectionLoss => "CONNECTIONLOSS",
        }
    }
}

impl fmt::Display for ZooKeeperError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl core::error::Error for ZooKeeperError {}

/// The type of a watch event (`Watcher.Event.EventType`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum EventType {
    /// The znode was created.
    NodeCreated,
    /// The znode was deleted.
    NodeDeleted,
    /// The znode's data changed.
    NodeDataChanged,
    /// The znode's children changed.
    NodeChildrenChanged,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_round_trips_through_text() {
        let at = TopicPartition { topic: TopicId(2), partition: 17 };
        for path in [
            Path::Controller,
            Path::Broker(NodeId::broker(3)),
            Path::Topic(TopicId(2)),
            Path::PartitionState(at),
            Path::TopicConfig(TopicId(2)),
            Path::IsrChange(4),
            Path::ConfigChange(0),
            Path::LogDirEvent(12),
            Path::DeleteTopic(TopicId(2)),
        ] {
            assert_eq!(Path::parse(&path.to_string()), Some(path));
        }
        assert_eq!(Path::parse("/isr_change_notification/isr_change_"), Some(Path::IsrChange(0)));
        assert_eq!(Path::parse("/brokers/ids/consumer-1"), None);
        assert_eq!(Path::parse("/zookeeper"), None);
    }
}
