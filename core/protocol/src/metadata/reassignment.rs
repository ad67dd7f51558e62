//! The set arithmetic of a reassignment: added and removed replicas, completion and reverting.
//!
//! Source: KIP-455, `PartitionReassignmentReplicas`, `PartitionReassignmentRevert`. Works only on replica lists.
//! Invariant: completing a reassignment never shrinks the ISR, as defined by the selected release.
//!
//! Left out: throttles, log directories.

use crate::id::NodeList;
use crate::record::PartitionRegistration;
use crate::switches::Features;

/// A reassignment that is in progress or about to start (`PartitionReassignmentReplicas`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reassignment {
    /// The replicas being removed, in ascending order.
    pub removing: NodeList,
    /// The replicas being added, in ascending order.
    pub adding: NodeList,
    /// The interim replica list: the target, followed by the replicas being removed.
    pub replicas: NodeList,
}

/// The result of a completed reassignment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Completed {
    /// The target replicas.
    pub replicas: NodeList,
    /// The ISR without the removed replicas.
    pub isr: NodeList,
}

/// The result of reverting a reassignment (`PartitionReassignmentRevert`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Revert {
    /// The original replicas.
    pub replicas: NodeList,
    /// The ISR without the replicas being added, or the first replica if that leaves none.
    pub isr: NodeList,
    /// Whether the ISR was left empty, so the first replica may lack committed records.
    pub unclean: bool,
}

impl Reassignment {
    /// From `current` replicas to `target`.
    pub fn between(current: &NodeList, target: &NodeList) -> Reassignment {
        let removing = minus(current, target).sorted();
        let adding = minus(target, current).sorted();
        let replicas = target.iter().chain(removing.iter()).collect();
        Reassignment { removing, adding, replicas }
    }

    /// The reassignment of this registration. Both lists are empty if there is none.
    pub const fn of(registration: &PartitionRegistration) -> Reassignment {
        let PartitionRegistration { removing, adding, replicas, .. } = *registration;
        Reassignment { removing, adding, replicas }
    }

    /// Whether any replica is being added or removed.
    pub const fn is_in_progress(&self) -> bool {
        !self.removing.is_empty() || !self.adding.is_empty()
    }

    /// The result of completing with this ISR; `None` if the reassignment cannot complete yet.
    pub fn maybe_complete(&self, isr: &NodeList, features: &Features) -> Option<Completed> {
        if !self.is_in_progress() {
            return None;
        }
        let isr = minus(isr, &self.removing);
        let replicas = minus(&self.replicas, &self.removing);
        if !self.removing.is_empty() && (isr.is_empty() || replicas.is_empty()) {
            return None;
        }
        let shrinks = self.adding.len() < self.removing.len();
        let has_all = replicas.is_subset_of(&isr);
        let is_complete = if features.reassignment_waits_for_all {
            has_all
        } else {
            // A second reassignment may remove a replica that the first is still adding. It then never completes.
            self.adding.is_subset_of(&isr) && (has_all || !shrinks || !features.reassignment_keeps_isr)
        };
        is_complete.then_some(Completed { replicas, isr })
    }

    /// The replicas before the reassignment.
    pub(crate) fn original_replicas(&self) -> NodeList {
        minus(&self.replicas, &self.adding)
    }
}

impl Revert {
    /// Reverts this registration's reassignment; `None` if all of its replicas are being added.
    pub fn of(registration: &PartitionRegistration) -> Option<Revert> {
        let replicas = Reassignment::of(registration).original_replicas();
        let isr = minus(&registration.isr, &registration.adding);
        let unclean = isr.is_empty();
        let isr = if unclean { NodeList::of(&[replicas.first()?]) } else { isr };
        Some(Revert { replicas, isr, unclean })
    }
}

/// `list` without the members of `other`, preserving order.
fn minus(list: &NodeList, other: &NodeList) -> NodeList {
    list.iter().filter(|&id| !other.contains(id)).collect()
}
