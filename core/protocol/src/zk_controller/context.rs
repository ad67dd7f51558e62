//! The controller's view of the cluster: its cache of ZooKeeper's data and the states of its state machines.
//!
//! The cache can be stale: a leader may have written a new ISR, or a broker may have died, before a watch notifies the
//! controller. Every decision therefore starts by rereading the partition's znode.
//!
//! Invariant: a partition has replica states only for replicas in its assignment.
//! Source: `ControllerContext`.
//!
//! Left out: replicas on failed log directories (a simulated broker has one directory and stops if it fails), metrics.

use super::deletion::Deletion;
use crate::id::{BrokerEpoch, NodeId, NodeList, PartitionEpoch, Text, TopicId, TopicPartition};
use crate::short::{ShortMap, ShortSet};
use crate::wire::PartitionInfo;
use crate::znode::{PartitionState, ReplicaAssignment};
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use serde::Serialize;

/// A broker whose znode exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LiveBroker {
    /// The id of the transaction that created the broker's znode.
    pub epoch: BrokerEpoch,
    /// `broker.rack`.
    pub rack: Option<char>,
}

/// A partition's state in the partition state machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum PartitionStatus {
    /// The partition is unknown or has been deleted.
    #[default]
    NonExistent,
    /// The partition has replicas but has never had a leader.
    New,
    /// The partition has a leader.
    Online,
    /// The partition has lost its leader.
    Offline,
}

/// The contents of a partition's znode, as last read or written by the controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Leadership {
    /// The znode's data.
    pub state: PartitionState,
    /// The znode's version.
    pub version: PartitionEpoch,
}

/// The controller's view of one partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ControlledPartition {
    /// The replica assignment.
    pub assignment: ReplicaAssignment,
    /// The leader and ISR, once the partition has a znode.
    pub leadership: Option<Leadership>,
    /// The state in the partition state machine.
    pub status: PartitionStatus,
    /// Replicas that start with an empty log (`NewReplica`).
    pub new: NodeList,
    /// Replicas that have been sent their leader (`OnlineReplica`).
    pub online: NodeList,
    /// Replicas that are down (`OfflineReplica`).
    pub offline: NodeList,
}

/// The controller's cached view of brokers, topics and partitions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ControllerContext {
    /// The epoch this controller was elected in, or 0 before its election.
    pub epoch: u32,
    /// The version of `/controller_epoch` as of that election.
    pub epoch_version: u32,
    /// Brokers whose znode exists, including those that are shutting down.
    pub live_brokers: ShortMap<NodeId, LiveBroker>,
    /// Brokers in controlled shutdown.
    pub shutting_down: ShortSet<NodeId>,
    /// Topic names by id.
    pub topics: ShortMap<TopicId, Text>,
    /// All partitions.
    pub partitions: BTreeMap<TopicPartition, ControlledPartition>,
    /// Partitions being reassigned.
    pub reassigning: BTreeSet<TopicPartition>,
    /// Topics marked for deletion.
    pub deleting: ShortMap<TopicId, Deletion>,
}

impl ReplicaAssignment {
    /// An assignment to these replicas with no reassignment in progress.
    pub const fn of(replicas: NodeList) -> ReplicaAssignment {
        ReplicaAssignment { replicas, adding: NodeList::EMPTY, removing: NodeList::EMPTY }
    }

    /// Whether a reassignment is in progress.
    pub const fn is_being_reassigned(&self) -> bool {
        !self.adding.is_empty() || !self.removing.is_empty()
    }

    /// The replicas once the reassignment completes.
    pub fn target(&self) -> NodeList {
        self.replicas.iter().filter(|&id| !self.removing.contains(id)).collect()
    }

    /// The replicas before the reassignment started.
    pub fn origin(&self) -> NodeList {
        self.replicas.iter().filter(|&id| !self.adding.contains(id)).collect()
    }

    /// The assignment during a move to `target`: the target replicas first, then the replicas being removed.
    #[must_use]
    pub fn reassign_to(&self, target: NodeList) -> ReplicaAssignment {
        let origin = self.origin();
        let removing: NodeList = origin.iter().filter(|&id| !target.contains(id)).collect();
        ReplicaAssignment {
            replicas: target.iter().chain(removing.iter()).collect(),
            adding: target.iter().filter(|&id| !origin.contains(id)).collect(),
            removing,
        }
    }

    /// This assignment without replica `id`.
    #[must_use]
    pub(crate) fn without(&self, id: NodeId) -> ReplicaAssignment {
        ReplicaAssignment {
            replicas: self.replicas.without(id),
            adding: self.adding.without(id),
            removing: self.removing.without(id),
        }
    }
}

impl ControlledPartition {
    /// Creates a partition with this assignment and no other state.
    pub fn new(assignment: ReplicaAssignment) -> ControlledPartition {
        ControlledPartition { assignment, ..ControlledPartition::default() }
    }

    /// The cached leader, if any.
    pub fn leader(&self) -> Option<NodeId> {
        self.leadership.and_then(|known| known.state.leader)
    }

    /// The cached ISR, or an empty list if the partition has no znode.
    pub fn isr(&self) -> NodeList {
        self.leadership.map_or(NodeList::EMPTY, |known| known.state.isr)
    }

    /// Whether the replica state machine tracks this replica.
    pub(crate) fn knows(&self, replica: NodeId) -> bool {
        self.new.contains(replica) || self.online.contains(replica) || self.offline.contains(replica)
    }

    /// Moves the replica to `NewReplica`.
    pub(crate) fn set_new(&mut self, replica: NodeId) {
        self.forget(replica);
        self.new.push(replica);
    }

    /// Moves the replica to `OnlineReplica`.
    pub(crate) fn set_online(&mut self, replica: NodeId) {
        self.forget(replica);
        self.online.push(replica);
    }

    /// Moves the replica to `OfflineReplica`.
    pub(crate) fn set_offline(&mut self, replica: NodeId) {
        self.forget(replica);
        self.offline.push(replica);
    }

    /// Moves the replica to `NonExistentReplica`.
    pub(crate) fn forget(&mut self, replica: NodeId) {
        self.new = self.new.without(replica);
        self.online = self.online.without(replica);
        self.offline = self.offline.without(replica);
    }
}

impl ControllerContext {
    /// Whether this broker's znode exists and the broker is not shutting down.
    pub(crate) fn is_live(&self, broker: NodeId) -> bool {
        self.live_brokers.contains_key(&broker) && !self.shutting_down.contains(&broker)
    }

    /// Live brokers, including those that are shutting down.
    pub(crate) fn live_or_shutting_down(&self) -> Vec<NodeId> {
        self.live_brokers.keys().copied().collect()
    }

    /// The `replicas` that are live and not shutting down.
    pub(crate) fn live_of(&self, replicas: &NodeList) -> NodeList {
        replicas.iter().filter(|&id| self.is_live(id)).collect()
    }

    /// The partition state sent to brokers, or `None` if the partition has no znode.
    pub(crate) fn info(&self, partition: TopicPartition) -> Option<PartitionInfo> {
        let known = self.partitions.get(&partition)?;
        let Leadership { state, version } = known.leadership?;
        let assignment = known.assignment;
        Some(PartitionInfo { partition, state, partition_epoch: version, assignment, is_new: false })
    }

    /// Whether the topic is marked for deletion, and no reassignment delays that.
    pub(super) fn is_deleting(&self, topic: TopicId) -> bool {
        self.deleting.contains_key(&topic) && !self.reassigning.iter().any(|id| id.topic == topic)
    }

    /// Caches a state that was read from or written to ZooKeeper. The states of a topic that is being deleted are not
    /// cached, so brokers never hear of them.
    pub(crate) fn put_leadership(&mut self, partition: TopicPartition, state: PartitionState, version: u32) {
        if !self.is_deleting(partition.topic)
            && let Some(known) = self.partitions.get_mut(&partition)
        {
            known.leadership = Some(Leadership { state, version: PartitionEpoch(version) });
        }
    }

    /// For each of `brokers`, the partitions that have a replica on it.
    pub(crate) fn replicas_on(&self, brokers: &[NodeId]) -> Vec<(NodeId, Vec<TopicPartition>)> {
        let mut found: Vec<(NodeId, Vec<TopicPartition>)> =
            brokers.iter().map(|&broker| (broker, Vec::new())).collect();
        for (&id, partition) in &self.partitions {
            for (broker, partitions) in &mut found {
                if partition.assignment.replicas.contains(*broker) {
                    partitions.push(id);
                }
            }
        }
        found.retain(|(_, partitions)| !partitions.is_empty());
        found
    }

    /// Partitions that satisfy the predicate.
    pub(crate) fn partitions_where(
        &self,
        holds: impl Fn(&ControlledPartition) -> bool,
    ) -> Vec<TopicPartition> {
        self.partitions.iter().filter(|(_, partition)| holds(partition)).map(|(&id, _)| id).collect()
    }

    /// Partitions that have a znode but no live leader.
    pub(crate) fn with_offline_leader(&self) -> Vec<TopicPartition> {
        self.partitions_where(|partition| {
            partition.leadership.is_some() && !partition.leader().is_some_and(|leader| self.is_live(leader))
        })
    }

    /// Partitions that need a leader: new or offline, and not being deleted.
    pub(crate) fn without_leader(&self) -> Vec<TopicPartition> {
        let mut found = self.partitions_where(|partition| {
            matches!(partition.status, PartitionStatus::New | PartitionStatus::Offline)
        });
        found.retain(|id| !self.is_deleting(id.topic));
        found
    }

    /// Partitions that this broker leads and that have more than one replica.
    pub(crate) fn led_by(&self, broker: NodeId) -> Vec<TopicPartition> {
        self.partitions_where(|partition| {
            partition.leader() == Some(broker) && partition.assignment.replicas.len() > 1
        })
    }
}
