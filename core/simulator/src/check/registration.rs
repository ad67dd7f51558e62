//! Invariants for a partition's registration, checked for every committed record.
//!
//! P1 EpochsRise: every change increments the partition epoch, and every leader change increments the leader epoch.
//! P2 SetShapes: the ISR and ELR are disjoint subsets of the replicas, without duplicates.
//! P3 LeaderInIsr: the leader is in the ISR and unfenced. Source: LeaderInIsr of Kip320.tla, with "or none".
//! P4 ElrEmptyWhenEnough: the ELR is empty while the ISR is large enough or ELR is disabled. Source: KIP-966.
//! P5 LastIsrKept: without ELR, the ISR is never empty; with ELR, it contains no fenced broker. Source:
//! PartitionChangeBuilder, KIP-966.
//! S16 UncleanMarked: a leader elected from outside the ISR becomes its only member and is marked as recovering.
//! Source: KIP-704.
//! S17 ReassignSafe: a completed reassignment leaves a safe ISR. Source: KIP-455, KAFKA-15665, KAFKA-19975.
//! S8 ExpandRule, controller side: a replica that joins the ISR is unfenced and not shutting down. Source: KIP-841. A
//! late heartbeat may unfence a broker that was shutting down, and that decision alone may elect it
//! (`brokerToAdd` in `ReplicationControlManager.generateLeaderAndIsrUpdates`).

use super::findings::{Findings, Subject};
use super::seen::truth::PartitionDelta;
use super::table::InvariantId;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{NodeId, NodeList};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::record::{LeaderRecoveryState, PartitionRegistration};

/// Context that cannot be derived from the change alone.
#[derive(Clone, Copy, Debug)]
pub(super) struct ChangeContext {
    /// The minimum ISR size that the controller used. Changing the replicas may change it.
    pub(super) min_isr: u32,
    /// See [`PartitionDelta::goes_back`].
    pub(super) goes_back: bool,
    /// The broker that the same decision has unfenced.
    pub(super) unfenced: Option<NodeId>,
}

pub(super) fn check(
    change: &PartitionDelta,
    image: &Image,
    settings: &Settings,
    known: ChangeContext,
    findings: &mut Findings,
) {
    let subject = Subject::partition(change.partition);
    let after = &change.after;
    if let Some(before) = &change.before {
        findings.check(InvariantId::P1, epochs_rise(before, after), subject);
    }
    findings.check(InvariantId::P2, has_shape(after, settings), subject);
    findings.check(InvariantId::P3, leader_is_eligible(after, image), subject);
    findings.check(InvariantId::P4, elr_is_needed(change, known.min_isr, settings), subject);
    let kept = if settings.features.elr {
        after.isr.iter().all(|id| image.brokers.get(&id).is_some_and(|broker| !broker.fenced))
    } else {
        !after.isr.is_empty()
    };
    findings.check(InvariantId::P5, kept || known.goes_back, subject);
    // Reverting a reassignment can also be unclean, but Kafka does not mark it as such.
    if let Some(leader) = change.unclean_leader().filter(|&leader| change.unclean_revert() != Some(leader)) {
        let alone = after.isr.as_slice() == [leader];
        let marked = after.recovery == LeaderRecoveryState::Recovering;
        let marks = settings.features.leader_recovery_state;
        findings.check(InvariantId::S16, alone && (marked || !marks), subject);
    }
    if let Some(before) = change.before.as_ref().filter(|before| reassigns(before, after)) {
        let min_isr = image.effective_min_isr(change.partition, settings);
        findings.check(InvariantId::S17, is_safe_reassignment(before, after, min_isr), subject);
    }
    if settings.features.ineligible_replicas_refused {
        let elected = change.joining_leader().filter(|&leader| known.unfenced != Some(leader));
        for id in change.joining().iter().chain(elected) {
            findings.check(InvariantId::S8, image.is_active(id), Subject::copy(change.partition, id));
        }
    }
}

/// Checks a change in ZooKeeper mode, which has no ELR. The controller bumps the leader epoch with every decision. A
/// reassignment stores the replicas and the ISR in different znodes, so the ISR may contain non-replicas (KAFKA-9672).
/// A broker's znode can disappear at any time, even between a decision and its write, so a new leader or ISR member may
/// be unregistered when the write commits.
pub(super) fn check_in_zookeeper(change: &PartitionDelta, settings: &Settings, findings: &mut Findings) {
    let subject = Subject::partition(change.partition);
    let after = &change.after;
    let state = change.before.filter(|before| before.partition_epoch != after.partition_epoch);
    if let Some(before) = state {
        findings.check(InvariantId::P1, epochs_rise(&before, after), subject);
    }
    let moves = !after.adding.is_empty() || !after.removing.is_empty() || state.is_none();
    findings.check(
        InvariantId::P2,
        is_set(&after.isr) && (moves || after.isr.is_subset_of(&after.replicas)),
        subject,
    );
    findings.check(InvariantId::P3, after.leader.is_none_or(|leader| after.isr.contains(leader)), subject);
    findings.check(InvariantId::P5, !after.isr.is_empty(), subject);
    if let Some(leader) = change.unclean_leader() {
        let alone = after.isr.as_slice() == [leader];
        let marked = after.recovery == LeaderRecoveryState::Recovering;
        findings.check(
            InvariantId::S16,
            alone && (marked || !settings.features.leader_recovery_state),
            subject,
        );
    }
}

/// Whether P4 holds. Kafka computes the ELR before the election that adds the leader to the empty ISR, and does not
/// recompute it afterwards (`PartitionChangeBuilder.build`). If the minimum has dropped to one, the rest of the ELR
/// therefore remains until the next change. The last known leader is kept until a leader is elected
/// (`maybeUpdateRecordElr`).
fn elr_is_needed(change: &PartitionDelta, min_isr: u32, settings: &Settings) -> bool {
    let PartitionRegistration { isr, elr, last_known_elr, leader, .. } = &change.after;
    if !settings.features.elr {
        return elr.is_empty() && last_known_elr.is_empty();
    }
    let last_leader = leader.is_none() && last_known_elr.len() == 1;
    isr.len() < min_isr
        || ((elr.is_empty() || change.elects_from_elr()) && (last_known_elr.is_empty() || last_leader))
}

/// Whether P1 holds.
pub(super) fn epochs_rise(before: &PartitionRegistration, after: &PartitionRegistration) -> bool {
    let leader_epoch_rises = after.leader_epoch == before.leader_epoch.next();
    after.partition_epoch == before.partition_epoch.next()
        && (leader_epoch_rises
            || (after.leader_epoch == before.leader_epoch && after.leader == before.leader))
}

/// Whether this change completes a reassignment. A cancellation removes only the replicas that were being added.
fn reassigns(before: &PartitionRegistration, after: &PartitionRegistration) -> bool {
    let mut dropped = before.replicas.iter().filter(|&id| !after.replicas.contains(id));
    let drops = dropped.any(|id| !before.adding.contains(id));
    let arrived = !before.adding.is_empty() && after.adding.is_empty();
    drops || (arrived && before.adding.is_subset_of(&after.replicas))
}

/// Whether S17 holds. `min_isr` is the minimum for the new replica list. Another reassignment may have replaced this
/// one, so an adding replica that is no longer assigned need not have caught up.
fn is_safe_reassignment(before: &PartitionRegistration, after: &PartitionRegistration, min_isr: u32) -> bool {
    let old = before.isr.iter().filter(|&id| !before.adding.contains(id)).count() as u32;
    let arrived = |id: NodeId| !after.replicas.contains(id) || after.isr.contains(id);
    before.adding.iter().all(arrived) && after.isr.len() >= old.min(min_isr)
}

fn has_shape(registration: &PartitionRegistration, settings: &Settings) -> bool {
    let PartitionRegistration { replicas, isr, elr, .. } = registration;
    is_set(isr)
        && is_set(elr)
        && isr.is_subset_of(replicas)
        && (elr.is_subset_of(replicas) || settings.features.dropped_replicas_stay_in_elr)
        && isr.iter().all(|id| !elr.contains(id))
}

fn is_set(list: &NodeList) -> bool {
    list.as_slice().iter().enumerate().all(|(i, id)| !list.as_slice()[..i].contains(id))
}

fn leader_is_eligible(registration: &PartitionRegistration, image: &Image) -> bool {
    let Some(leader) = registration.leader else { return true };
    registration.isr.contains(leader) && image.brokers.get(&leader).is_some_and(|broker| !broker.fenced)
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_protocol::id::{LeaderEpoch, NodeId, PartitionEpoch};

    /// Source: `PartitionRegistration.merge`.
    #[test]
    fn p1_a_change_raises_the_partition_epoch_and_a_new_leader_the_leader_epoch() {
        let isr = NodeList::brokers(&[1, 2]);
        let before = PartitionRegistration::new(isr, isr);
        let shrunk = PartitionRegistration { partition_epoch: PartitionEpoch(1), ..before };
        let leader = Some(NodeId::broker(2));
        assert!(epochs_rise(&before, &shrunk));
        assert!(!epochs_rise(&before, &before));
        assert!(!epochs_rise(&before, &PartitionRegistration { leader, ..shrunk }));
        let elected = PartitionRegistration { leader, leader_epoch: LeaderEpoch(1), ..shrunk };
        assert!(epochs_rise(&before, &elected));
        assert!(!epochs_rise(
            &elected,
            &PartitionRegistration { partition_epoch: PartitionEpoch(2), ..before }
        ));
    }
}
