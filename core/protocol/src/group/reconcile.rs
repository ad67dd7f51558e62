//! Reconciles the current assignment of a KIP-848 member with its target.
//!
//! Invariants: a partition is never assigned to two members; a member that must revoke partitions stays at its old
//! epoch until it reports that it no longer owns them; a member waits only for the owners of its own target partitions.
//!
//! Source: `CurrentAssignmentBuilder`, KIP-848.

use crate::id::{Text, TopicId, TopicPartition};
use crate::sort::Order;
use crate::time::{Span, Time};
use crate::wire::ServerAssignor;
use alloc::vec::Vec;
use serde::Serialize;

/// A member's reconciliation state (`MemberState`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum MemberState {
    /// The member has its full target assignment.
    #[default]
    Stable,
    /// The member must revoke partitions first.
    UnrevokedPartitions,
    /// Other members still own some of its target partitions.
    UnreleasedPartitions,
}

impl MemberState {
    /// The name that Kafka uses.
    pub const fn name(self) -> &'static str {
        match self {
            MemberState::Stable => "STABLE",
            MemberState::UnrevokedPartitions => "UNREVOKED_PARTITIONS",
            MemberState::UnreleasedPartitions => "UNRELEASED_PARTITIONS",
        }
    }
}

/// A member (`ConsumerGroupMember`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Member {
    /// The last epoch sent to the member; 0 initially.
    pub epoch: u32,
    /// The previous epoch. A heartbeat that carries it is accepted if the response with the newer epoch may have been
    /// lost.
    pub previous_epoch: u32,
    /// See [`MemberState`].
    pub state: MemberState,
    /// The `group.instance.id` of a static member.
    pub instance: Option<Text>,
    /// Whether this is a static member that has left temporarily (epoch -2).
    pub away: bool,
    /// The member's `max.poll.interval.ms`, which limits how long it may take to revoke partitions.
    pub rebalance_timeout: Span,
    /// The subscribed topics.
    pub topics: Vec<TopicId>,
    /// The preferred assignor.
    pub assignor: Option<ServerAssignor>,
    /// The assigned partitions, sorted.
    pub assigned: Vec<TopicPartition>,
    /// The partitions pending revocation, sorted.
    pub revoking: Vec<TopicPartition>,
    /// When the session expires.
    pub session_ends: Time,
    /// The deadline for the pending revocation.
    pub revoke_by: Option<Time>,
}

impl Member {
    /// Whether the member owns this partition, including one that is pending revocation.
    pub(crate) fn holds(&self, partition: TopicPartition) -> bool {
        self.assigned.contains(&partition) || self.revoking.contains(&partition)
    }

    /// Whether the member has reached this target epoch (`isReconciledTo`). An absent static member is at epoch -2, so
    /// it never has.
    pub(crate) fn is_reconciled_to(&self, target_epoch: u32) -> bool {
        self.state == MemberState::Stable && self.epoch == target_epoch && !self.away
    }

    /// Takes one step towards `target`. `owned` lists the partitions that the member reports owning, if it sent any
    /// list. `is_held` returns whether another member holds a partition.
    pub(crate) fn reconcile(
        &mut self,
        (target_epoch, target): (u32, &[TopicPartition]),
        owned: Option<&[TopicPartition]>,
        is_held: impl Fn(TopicPartition) -> bool,
    ) {
        match self.state {
            MemberState::Stable if self.epoch == target_epoch => {}
            MemberState::UnrevokedPartitions if still_owns(owned, &self.revoking) => {}
            MemberState::Stable | MemberState::UnrevokedPartitions | MemberState::UnreleasedPartitions => {
                self.next_assignment((target_epoch, target), owned, is_held);
            }
        }
    }

    fn next_assignment(
        &mut self,
        (target_epoch, target): (u32, &[TopicPartition]),
        owned: Option<&[TopicPartition]>,
        is_held: impl Fn(TopicPartition) -> bool,
    ) {
        let kept = |partition: &TopicPartition| target.contains(partition);
        let (keeps, revokes): (Vec<_>, Vec<_>) = self.assigned.iter().copied().partition(kept);
        if !revokes.is_empty() && still_owns(owned, &revokes) {
            self.state = MemberState::UnrevokedPartitions;
            self.assigned = keeps;
            self.revoking = revokes;
            self.previous_epoch = self.epoch;
            return;
        }
        let missing = target.iter().copied().filter(|partition| !keeps.contains(partition));
        let (unreleased, free): (Vec<_>, Vec<_>) = missing.partition(|&partition| is_held(partition));
        let waits = !unreleased.is_empty();
        self.state = if waits { MemberState::UnreleasedPartitions } else { MemberState::Stable };
        self.assigned = keeps;
        self.assigned.extend(free);
        self.assigned.order();
        self.revoking.clear();
        self.previous_epoch = self.epoch;
        self.epoch = target_epoch;
    }
}

/// Whether the member may still own a revoked partition: it either reports one or sent no list.
fn still_owns(owned: Option<&[TopicPartition]>, revoked: &[TopicPartition]) -> bool {
    owned.is_none_or(|owned| owned.iter().any(|partition| revoked.contains(partition)))
}
