//! The leader's view of the in-sync replicas, and the change that it has proposed to the controller.
//!
//! Invariants (KIP-497): at most one change is in flight. A joining replica already counts for the high watermark and a
//! leaving one still does (`maximal ISR`), so the leader is never less strict than the controller, whatever the outcome
//! of the request.
//! Source: `PartitionState`, `PendingExpandIsr`, `PendingShrinkIsr`, `Partition.isReplicaIsrEligible` (KIP-841,
//! KIP-903), `Partition.getOutOfSyncReplicas`.
//!
//! Left out: before 4.2, an ISR of more than four members is in the order of Scala's `HashSet`. Here it keeps its order.

use super::leader::FollowerState;
use crate::decision::check;
use crate::id::{BrokerEpoch, NodeId, NodeList};
use crate::metadata::image::Image;
use crate::switches::Features;
use serde::Serialize;

/// The committed ISR and any pending change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum IsrState {
    /// No change is in flight.
    Committed {
        /// The ISR on the controller.
        isr: NodeList,
    },
    /// A replica is about to join.
    PendingExpand {
        /// The last committed ISR.
        isr: NodeList,
        /// The replica being added.
        joining: NodeId,
    },
    /// Replicas are about to leave.
    PendingShrink {
        /// The last committed ISR.
        isr: NodeList,
        /// The replicas being removed.
        out: NodeList,
    },
}

impl IsrState {
    /// The last ISR that the controller confirmed.
    pub const fn committed(&self) -> NodeList {
        match *self {
            IsrState::Committed { isr }
            | IsrState::PendingExpand { isr, .. }
            | IsrState::PendingShrink { isr, .. } => isr,
        }
    }

    /// The replicas that the high watermark must wait for: the committed ISR plus any joining replica.
    pub fn maximal(&self) -> NodeList {
        match *self {
            IsrState::Committed { isr } | IsrState::PendingShrink { isr, .. } => isr,
            IsrState::PendingExpand { isr, joining } => isr.with(joining),
        }
    }

    /// Whether `id` is in the maximal ISR.
    pub fn maximal_contains(&self, id: NodeId) -> bool {
        match *self {
            IsrState::Committed { isr } | IsrState::PendingShrink { isr, .. } => isr.contains(id),
            IsrState::PendingExpand { isr, joining } => joining == id || isr.contains(id),
        }
    }

    /// Whether the high watermark waits for `id`, normally because it is in the maximal ISR. Two switches model the two
    /// possible bugs: ignoring a joining replica, and ignoring a leaving one.
    pub(super) fn holds_hw(&self, id: NodeId, features: &Features) -> bool {
        match *self {
            IsrState::Committed { isr } => isr.contains(id),
            IsrState::PendingExpand { isr, joining } => {
                isr.contains(id) || (joining == id && features.maximal_isr)
            }
            IsrState::PendingShrink { isr, out } => {
                isr.contains(id) && (features.shrink_waits_for_answer || !out.contains(id))
            }
        }
    }

    /// The proposed ISR, sorted by id, or the committed one if no change is pending.
    pub fn proposed(&self) -> NodeList {
        if self.is_in_flight() { self.members().sorted() } else { self.committed() }
    }

    /// The proposed ISR in the order in which the leader sends it. Since 4.2 Kafka builds the list from a hash set, so
    /// lower ids come first; earlier releases use a Scala `Set` (`Partition.prepareIsrExpand`, `prepareIsrShrink`).
    pub fn proposed_in(&self, features: &Features) -> NodeList {
        if features.proposed_isr_sorted { self.proposed() } else { self.members() }
    }

    fn members(&self) -> NodeList {
        match *self {
            IsrState::PendingShrink { isr, out } => isr.iter().filter(|&id| !out.contains(id)).collect(),
            IsrState::Committed { .. } | IsrState::PendingExpand { .. } => self.maximal(),
        }
    }

    /// Whether a change is in flight.
    pub const fn is_in_flight(&self) -> bool {
        matches!(self, IsrState::PendingExpand { .. } | IsrState::PendingShrink { .. })
    }
}

/// A broker's ISR eligibility according to the leader's image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct IsrEligibility {
    /// Its epoch, if it is registered and unfenced (`getAliveBrokerEpoch`).
    alive_epoch: Option<BrokerEpoch>,
    shutting_down: bool,
}

impl IsrEligibility {
    pub(super) fn of(image: &Image, broker: NodeId) -> IsrEligibility {
        let registration = image.brokers.get(&broker);
        IsrEligibility {
            alive_epoch: registration.filter(|r| !r.fenced).map(|r| r.broker_epoch),
            shutting_down: registration.is_some_and(|r| r.in_controlled_shutdown),
        }
    }

    /// Whether a fetch with this broker epoch comes from an earlier incarnation of the broker (KAFKA-15221).
    pub(super) fn outdates(&self, fetch_epoch: Option<BrokerEpoch>) -> bool {
        fetch_epoch.is_some_and(|epoch| self.alive_epoch.is_some_and(|alive| alive > epoch))
    }

    /// Whether the follower is eligible for the ISR: not fenced, not shutting down (KIP-841), and its last fetch came
    /// from the registered incarnation of the broker (KIP-903).
    pub(super) fn allows(&self, follower: &FollowerState, features: &Features) -> bool {
        let active = self.alive_epoch.is_some() && !self.shutting_down;
        let same_life = follower.leo.is_some()
            && follower.broker_epoch.is_none_or(|epoch| self.alive_epoch.is_none_or(|alive| epoch == alive));
        (!features.ineligible_replicas_refused
            || check!(BrokerActive, active, Liveness.is(active).of(follower.id)))
            && (!features.broker_epoch_checked
                || check!(
                    FetchedSinceStart,
                    same_life,
                    BrokerEpoch.is(follower.broker_epoch.map(|epoch| epoch.0)).of(follower.id),
                    Registration.is(self.alive_epoch.map(|epoch| epoch.0)).of(follower.id)
                ))
    }
}
