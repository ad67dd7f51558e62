//! One data partition replica, as seen by the invariant checks.

use super::truth::Truth;
use crate::world::{Slot, World};
use kraftscope_protocol::id::{Incarnation, LeaderEpoch, NodeId, Offset, PartitionEpoch, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::replication::rafts::RaftVote;
use kraftscope_protocol::replication::{IsrState, Partition, ReplicaLog};

/// A replica's current role.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ObservedRole {
    /// Not hosted by this incarnation, or the process is down.
    #[default]
    Idle,
    Follower,
    Leader,
}

/// A replica's state without its log, compared after every step of its broker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ReplicaSummary {
    pub(crate) incarnation: Incarnation,
    pub(crate) role: ObservedRole,
    pub(crate) hw: Offset,
    pub(crate) leader_epoch: LeaderEpoch,
    pub(crate) partition_epoch: PartitionEpoch,
    pub(crate) isr: Option<IsrState>,
    pub(crate) vote: RaftVote,
    /// The offset up to which the log has been compacted.
    pub(crate) clean: Offset,
    /// The end offset of the last gap left by compaction.
    pub(crate) removed: Offset,
}

/// An observation of one replica in one step.
#[derive(Clone, Copy)]
pub(crate) struct ReplicaStep<'a> {
    pub(crate) world: &'a World,
    pub(crate) truth: &'a Truth,
    pub(crate) id: NodeId,
    pub(crate) broker: &'a Broker,
    pub(crate) partition: &'a Partition,
    pub(crate) replica: &'a ReplicaLog,
    pub(crate) notes: &'a [Note],
    pub(crate) before: ReplicaSummary,
    pub(crate) now: ReplicaSummary,
}

impl ReplicaStep<'_> {
    /// Whether the replica is the leader in the controller's current leader epoch.
    pub(crate) fn leads_newest(&self, id: TopicPartition) -> bool {
        let truth = self.truth.image.partitions.get(&id);
        self.now.role == ObservedRole::Leader
            && truth.is_some_and(|truth| truth.leader_epoch == self.now.leader_epoch)
    }

    /// Whether the replica has become the leader of this epoch, in this incarnation, since it was last observed.
    pub(crate) fn became_leader(&self) -> bool {
        self.now.role == ObservedRole::Leader && !self.still_leads()
    }

    /// Whether the replica led this epoch when last observed and still does.
    pub(crate) fn still_leads(&self) -> bool {
        let before = &self.before;
        let now = &self.now;
        let leads = before.role == ObservedRole::Leader && now.role == ObservedRole::Leader;
        leads && before.incarnation == now.incarnation && before.leader_epoch == now.leader_epoch
    }
}

/// The partition's log on a broker, whether or not the broker is running.
pub(crate) fn replica_log(slot: &Slot, partition: TopicPartition) -> Option<&ReplicaLog> {
    let broker = slot.process.as_ref().and_then(|process| process.broker());
    let disk = broker.map_or(&slot.disk.replicas, |broker| &broker.replicas.disk);
    disk.replicas.get(&partition)
}
