//! The controller's authoritative metadata and changes to it.

use alloc::collections::BTreeSet;
use alloc::sync::Weak;
use alloc::vec::Vec;
use kraftscope_protocol::id::{BrokerEpoch, Incarnation, NodeId, NodeList, Offset, TopicId, TopicPartition};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::metadata::reassignment::{Reassignment, Revert};
use kraftscope_protocol::record::{LeaderRecoveryState, PartitionRegistration};
use kraftscope_protocol::short::ShortMap;

/// A partition whose registration changed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PartitionDelta {
    pub(crate) partition: TopicPartition,
    pub(crate) before: Option<PartitionRegistration>,
    pub(crate) after: PartitionRegistration,
}

impl PartitionDelta {
    /// The leader that this change elects from outside the ISR.
    pub(crate) fn unclean_leader(&self) -> Option<NodeId> {
        let before = self.before?;
        let leader = self.after.leader.filter(|&leader| before.leader != Some(leader))?;
        let is_clean = before.isr.contains(leader) || before.elr.contains(leader) || self.hands_over();
        (!is_clean).then_some(leader)
    }

    /// Whether a reassignment completes and removes the leader. Its successor comes from the ISR that the old leader
    /// has just proposed, and may have joined it in this same record (`PartitionChangeBuilder.isValidNewLeader`).
    fn hands_over(&self) -> bool {
        let Some(before) = &self.before else { return false };
        let is_removed = |id| before.removing.contains(id) && !self.after.replicas.contains(id);
        before.leader.is_some_and(is_removed) && self.after.recovery != LeaderRecoveryState::Recovering
    }

    /// The out-of-sync replica that becomes the only ISR member when a reassignment is reverted. This is the first
    /// original replica, if no original replica is in the ISR (`PartitionReassignmentRevert`).
    pub(crate) fn unclean_revert(&self) -> Option<NodeId> {
        let before = self.before?;
        let after = &self.after;
        let reverts = Reassignment::of(&before).is_in_progress() && !Reassignment::of(after).is_in_progress();
        if !reverts {
            return None;
        }
        let Revert { replicas, isr, unclean } = Revert::of(&before)?;
        (unclean && replicas == after.replicas && isr == after.isr).then_some(isr.first()?)
    }

    /// Whether an exception to P5 applies. If unclean elections are allowed, cancelling a reassignment with no ISR
    /// member left reverts to the first original replica, even if it is offline. That replica stays in the ISR until a
    /// leader is elected. `had_gone_back` is true if the revert happened before this change.
    pub(crate) fn goes_back(&self, had_gone_back: bool, unclean_elections: bool) -> bool {
        let stays = had_gone_back && self.before.is_some_and(|before| before.isr == self.after.isr);
        self.after.leader.is_none() && (stays || (unclean_elections && self.unclean_revert().is_some()))
    }

    /// Whether this change elects the leader from the ELR: the ISR was empty and now contains only the leader.
    pub(crate) fn elects_from_elr(&self) -> bool {
        let after = &self.after;
        let (Some(before), Some(leader)) = (self.before, after.leader) else { return false };
        let was_eligible = |id: NodeId| before.elr.contains(id) || before.isr.contains(id);
        before.leader != Some(leader)
            && before.elr.contains(leader)
            && before.isr.len() <= 1
            && after.isr.as_slice() == [leader]
            && after.elr.iter().all(was_eligible)
    }

    /// The replica that joins the ISR by being elected in this change.
    pub(crate) fn joining_leader(&self) -> Option<NodeId> {
        let before = self.before?;
        self.after.leader.filter(|&leader| before.leader != Some(leader) && !before.isr.contains(leader))
    }

    /// The replicas that join the ISR in this change without being elected.
    pub(crate) fn joining(&self) -> NodeList {
        let Some(before) = self.before else { return NodeList::EMPTY };
        let elected = self.joining_leader();
        let reverted = self.unclean_revert();
        let joins = |&id: &NodeId| !before.isr.contains(id) && Some(id) != elected && Some(id) != reverted;
        self.after.isr.iter().filter(joins).collect()
    }
}

/// The last registered incarnation of each broker, as of the events handled so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Incarnations(Vec<(NodeId, Incarnation)>);

impl Incarnations {
    pub(crate) fn set(&mut self, broker: NodeId, incarnation: Incarnation) {
        match self.0.iter_mut().find(|(id, _)| *id == broker) {
            Some((_, known)) => *known = incarnation,
            None => self.0.push((broker, incarnation)),
        }
    }

    pub(crate) fn of(&self, broker: NodeId) -> Option<Incarnation> {
        self.0.iter().find(|(id, _)| *id == broker).map(|&(_, incarnation)| incarnation)
    }
}

/// Committed metadata.
#[derive(Clone, Debug, Default)]
pub(crate) struct Truth {
    pub(crate) image: Image,
    /// The next offset to replay.
    pub(crate) next: Offset,
    /// The highest epoch with which each broker has registered.
    pub(crate) epochs: Vec<(NodeId, BrokerEpoch)>,
    /// The minimum ISR sizes used by the decision being replayed. These are the values from before its first record,
    /// even if it reassigns partition 0.
    pub(crate) min_isrs: Vec<(TopicId, u32)>,
    /// The broker that the decision being replayed has unfenced.
    pub(crate) unfenced: Option<NodeId>,
    /// Leaderless partitions whose ISR is the single replica that a cancelled reassignment reverted to.
    pub(crate) reverted_partitions: BTreeSet<TopicPartition>,
    /// The brokers' images that were found equal to `image` since it last changed. An idle cluster commits a no-op
    /// twice a second, and comparing again would cost a step per partition. An image that a broker changes gets a new
    /// address, because `Arc::make_mut` detaches weak references.
    pub(crate) equal_images: ShortMap<NodeId, Weak<Image>>,
}
