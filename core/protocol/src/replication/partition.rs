//! The state of one partition that a broker hosts, as leader or follower.
//!
//! Invariants: leader-only state is inside the leader variant; a metadata change is applied only if its partition epoch
//! is not older than the known one, so a record that repeats an AlterPartition response is harmless.
//! Source: `Partition.makeLeader`, `Partition.makeFollower`.

use super::disk::ReplicaLog;
use super::isr::IsrState;
use super::leader::LeaderState;
use crate::id::{LeaderEpoch, NodeId, NodeList, Offset, PartitionEpoch};
use crate::record::PartitionRegistration;
use crate::switches::Features;
use crate::time::Time;
use serde::Serialize;

/// One hosted partition.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Partition {
    /// The leader epoch of the latest applied registration.
    pub leader_epoch: LeaderEpoch,
    /// The partition epoch of the latest applied registration or AlterPartition response.
    pub partition_epoch: PartitionEpoch,
    /// The epoch of the ZooKeeper-based controller that issued that registration; 0 in KRaft.
    pub controller_epoch: u32,
    /// The high watermark. On a follower, this is the leader's last reported value, capped at the local log end offset.
    pub hw: Offset,
    /// Leader or follower.
    pub role: Role,
}

/// A replica's role.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Role {
    /// Accepts produced records and serves fetches.
    Leader(LeaderState),
    /// Fetches from the leader, if there is one.
    Follower(Following),
}

/// State held only by a follower (`PartitionFetchState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Following {
    /// The leader; `None` while the partition has none.
    pub leader: Option<NodeId>,
    /// The fetch state.
    pub fetch: FetchState,
    /// The leader epoch and fetch offset of the in-flight request. Any other response is ignored.
    pub asked: Option<(LeaderEpoch, Offset)>,
}

/// A follower partition's fetch state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum FetchState {
    /// Not in any fetcher, because there is no leader or the broker is shutting down.
    Idle,
    /// Included in the next request.
    Fetching,
    /// From this time on, asks where its last epoch ends in the leader's log, then truncates before fetching (releases
    /// before 2.7).
    Truncating(Time),
    /// Excluded from requests until this time.
    Delayed(Time),
    /// The fetch offset was out of range, so ListOffsets must locate the leader's log.
    OutOfRange {
        /// The leader's log end offset, once received.
        leader_end: Option<Offset>,
    },
    /// Stopped until new metadata arrives (`failedPartitions`).
    Failed,
    /// The fetch offset is only in the remote tier, so the follower skips to the leader's local log.
    Bootstrapping {
        /// The leader's log start offset.
        leader_start: Offset,
    },
}

impl FetchState {
    /// Whether it asks for the end of its last epoch now.
    pub(super) fn asks_at(&self, now: Time) -> bool {
        matches!(*self, FetchState::Truncating(from) if from <= now)
    }

    /// When the partition may send its next request, if that is in the future.
    pub(super) fn waits_until(&self, now: Time) -> Option<Time> {
        match *self {
            FetchState::Delayed(until) | FetchState::Truncating(until) => {
                Some(until).filter(|&value| value > now)
            }
            FetchState::Idle
            | FetchState::Fetching
            | FetchState::OutOfRange { .. }
            | FetchState::Failed
            | FetchState::Bootstrapping { .. } => None,
        }
    }
}

impl Partition {
    /// Creates a newly hosted partition with nothing applied yet. The high watermark starts at the checkpointed value.
    pub(super) fn hosted(
        registration: &PartitionRegistration,
        replica: &ReplicaLog,
        features: &Features,
    ) -> Partition {
        let hw = if features.hw_checkpoint_is_read { replica.checkpointed_hw } else { Offset(0) };
        Partition {
            leader_epoch: registration.leader_epoch,
            partition_epoch: registration.partition_epoch,
            controller_epoch: 0,
            hw: hw.clamp(replica.log.start(), replica.leo()),
            role: Role::Follower(Following { leader: None, fetch: FetchState::Idle, asked: None }),
        }
    }

    /// The leader's state, if this replica leads.
    pub const fn as_leader(&self) -> Option<&LeaderState> {
        match &self.role {
            Role::Leader(leader) => Some(leader),
            Role::Follower(_) => None,
        }
    }

    /// The follower's state, if this replica follows.
    pub const fn as_follower(&self) -> Option<&Following> {
        match &self.role {
            Role::Leader(_) => None,
            Role::Follower(following) => Some(following),
        }
    }

    /// Whether this replica leads.
    pub const fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// The committed ISR that the leader knows; empty on a follower, which keeps none.
    pub fn isr(&self) -> NodeList {
        self.as_leader().map_or(NodeList::EMPTY, |leader| leader.isr.committed())
    }

    /// The committed ISR plus a pending expansion (KIP-497); empty on a follower.
    pub fn maximal_isr(&self) -> NodeList {
        self.as_leader().map_or(NodeList::EMPTY, |leader| leader.isr.maximal())
    }

    /// Becomes the leader according to `registration`. A new leader epoch starts at the log end offset and enters the
    /// epoch cache before it has any records. A pending ISR change is dropped, unless the registration contains nothing
    /// new and `features` allow keeping it.
    pub(super) fn make_leader(
        &mut self,
        registration: &PartitionRegistration,
        new_epoch: bool,
        features: &Features,
        me: NodeId,
        replica: &mut ReplicaLog,
        now: Time,
    ) {
        let repeats = registration.partition_epoch == self.partition_epoch
            && registration.isr == self.isr()
            && !new_epoch;
        self.partition_epoch = registration.partition_epoch;
        let next_epoch = registration.leader_epoch <= self.leader_epoch.next();
        let was_leader = self.is_leader() && (next_epoch || features.leader_across_epochs_keeps_log_ends);
        if !self.is_leader() {
            self.role = Role::Leader(LeaderState::new(replica.leo()));
        }
        let Role::Leader(leader) = &mut self.role else { return };
        if !repeats || features.repeated_metadata_ends_proposal {
            leader.isr = IsrState::Committed { isr: registration.isr };
        }
        leader.assign(&registration.replicas, me);
        if new_epoch {
            self.leader_epoch = registration.leader_epoch;
            if features.leader_stores_epoch_start {
                replica.epochs.assign(registration.leader_epoch, replica.leo());
            }
            leader.begin_epoch(registration.leader_epoch, replica.leo(), !was_leader, now);
        }
    }

    /// Becomes a follower according to `registration`. The ISR is dropped, since only the leader tracks it. The fetcher
    /// continues unless the leader epoch is new.
    pub(super) fn make_follower(&mut self, registration: &PartitionRegistration) {
        self.leader_epoch = registration.leader_epoch;
        self.partition_epoch = registration.partition_epoch;
        match &mut self.role {
            Role::Leader(_) => {
                let leader = registration.leader;
                self.role = Role::Follower(Following { leader, fetch: FetchState::Idle, asked: None });
            }
            Role::Follower(following) => following.leader = registration.leader,
        }
    }
}
