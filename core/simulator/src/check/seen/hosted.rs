//! A compact list of each broker's replicas as last observed, to find the changed ones quickly.
//!
//! The list repeats what the partitions' ghost states know, but is contiguous in memory. It is compared with the broker
//! after each of its steps.

use super::replica::{ObservedRole, ReplicaSummary};
use crate::world::Slot;
use kraftscope_protocol::id::{Offset, TopicPartition};
use kraftscope_protocol::replication::{Partition, ReplicaLog};

/// One replica as last observed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct HostedReplica {
    pub(crate) id: TopicPartition,
    pub(crate) summary: ReplicaSummary,
    /// The log's start offset, end offset and number of truncations.
    log: (Offset, Offset, u32),
}

const fn bounds(replica: &ReplicaLog) -> (Offset, Offset, u32) {
    (replica.log.start(), replica.log.end(), replica.log.truncations())
}

impl HostedReplica {
    pub(crate) const fn new(
        id: TopicPartition,
        summary: ReplicaSummary,
        replica: &ReplicaLog,
    ) -> HostedReplica {
        HostedReplica { id, summary, log: bounds(replica) }
    }

    /// Whether the replica's summary and log are unchanged. It builds no new summary, which would be slower.
    pub(crate) fn is_current(&self, slot: &Slot, partition: &Partition, replica: &ReplicaLog) -> bool {
        let ReplicaSummary {
            incarnation,
            role,
            hw,
            leader_epoch,
            partition_epoch,
            isr,
            vote,
            clean,
            removed,
        } = &self.summary;
        let same_role = match partition.as_leader() {
            Some(leader) => *role == ObservedRole::Leader && isr.as_ref() == Some(&leader.isr),
            None => *role == ObservedRole::Follower && isr.is_none(),
        };
        same_role
            && self.log == bounds(replica)
            && *hw == partition.hw
            && *incarnation == slot.incarnation
            && *leader_epoch == partition.leader_epoch
            && *partition_epoch == partition.partition_epoch
            && *vote == replica.vote
            && (*clean, *removed) == compaction(replica)
    }
}

/// The offset up to which the log has been compacted, and the end of the last gap that compaction has left.
pub(crate) fn compaction(replica: &ReplicaLog) -> (Offset, Offset) {
    let Some(segments) = replica.segments.as_deref() else { return (Offset(0), Offset(0)) };
    (segments.clean(), segments.gaps().runs().last().map_or(Offset(0), |gap| gap.to))
}
