//! Invariants for replicas that lose records or restart without them.
//!
//! S9 UncleanExclusion: a broker that restarts after losing records is not in any ISR or ELR until a leader finds that
//! it has caught up. Source: KIP-966. A crashed broker that has not registered again may still be listed, because it
//! cannot be elected and its registration removes it.
//! S11 NoGlobalLoss: every record acknowledged with acks=all is in at least one log. Source: kip-966 TLA+. This applies
//! as long as fewer replicas have lost records at the same time than held the record when it was committed.

use super::findings::{Findings, Subject, VoidReason};
use super::seen::partition::{Acknowledged, PartitionGhost, holds};
use super::seen::replica::replica_log;
use super::seen::truth::Incarnations;
use super::table::InvariantId;
use crate::world::World;
use alloc::sync::Arc;
use kraftscope_protocol::id::{NodeId, Offset, StepId};
use kraftscope_protocol::record::PartitionRegistration;

/// Checks S9 for the members of the ISR and ELR after a change.
pub(super) fn check_members(
    ghost: &PartitionGhost,
    world: &World,
    incarnations: &Incarnations,
    after: &PartitionRegistration,
    findings: &mut Findings,
) {
    if ghost.void.is_some() {
        return;
    }
    for id in after.isr.iter().chain(after.elr.iter()) {
        findings.check(
            InvariantId::S9,
            !ghost.came_back(world, incarnations, id),
            Subject::copy(ghost.id, id),
        );
    }
}

/// Checks S9 after this broker has registered: its previous incarnation must not be in any ISR or ELR.
pub(super) fn check_registered(
    ghosts: &[Arc<PartitionGhost>],
    world: &World,
    incarnations: &Incarnations,
    broker: NodeId,
    findings: &mut Findings,
) {
    for ghost in ghosts.iter().filter(|ghost| ghost.void.is_none()) {
        let relied_on = ghost.isr.contains(broker) || ghost.elr.contains(broker);
        let holds = !relied_on || !ghost.came_back(world, incarnations, broker);
        findings.check(InvariantId::S9, holds, Subject::copy(ghost.id, broker));
    }
}

/// Records whether more replicas have lost records than the partition can tolerate.
pub(super) fn note_losses(ghost: &mut PartitionGhost, event: StepId) {
    let lost = ghost.copies.iter().filter(|copy| copy.lost_records).count() as u32;
    if lost >= ghost.promised {
        ghost.losses.get_or_insert(VoidReason::TooManyLosses { event });
    }
}

/// Checks S11 for the records that a replica no longer has.
pub(super) fn check_range(
    ghost: &PartitionGhost,
    world: &World,
    copy: NodeId,
    (from, to): (Offset, Offset),
    findings: &mut Findings,
) {
    if ghost.void.is_some() || ghost.losses.is_some() {
        return;
    }
    let acknowledged = ghost.acknowledged.iter(Offset(0), ghost.acknowledged.end());
    let gone = acknowledged.map(|(_, entry)| entry.body).find(|record| {
        record.by_all && from <= record.offset && record.offset < to && !is_somewhere(ghost, world, record)
    });
    findings.compare(InvariantId::S11, gone.map(|record| record.offset), Subject::copy(ghost.id, copy));
}

/// Checks S11 for a record whose acknowledgement has just arrived.
pub(super) fn check_acknowledged(
    ghost: &PartitionGhost,
    world: &World,
    acknowledged: &Acknowledged,
    findings: &mut Findings,
) {
    if acknowledged.by_all && ghost.void.is_none() && ghost.losses.is_none() {
        let subject = Subject::partition(ghost.id).at(acknowledged.offset);
        findings.check(InvariantId::S11, is_somewhere(ghost, world, acknowledged), subject);
    }
}

/// Whether any replica, online or offline, has this record.
pub(super) fn is_somewhere(ghost: &PartitionGhost, world: &World, acknowledged: &Acknowledged) -> bool {
    let logs = world.slots.iter().filter_map(|slot| replica_log(slot, ghost.id));
    logs.into_iter().any(|replica| holds(&replica.log, acknowledged))
}

/// The same, without the replicas on broken disks. The protocol cannot prevent those losses, so no invariant uses this.
pub(super) fn survives(ghost: &PartitionGhost, world: &World, acknowledged: &Acknowledged) -> bool {
    world
        .slots
        .iter()
        .filter_map(|slot| slot.surviving_log(ghost.id))
        .any(|replica| holds(&replica.log, acknowledged))
}

/// Whether the partition has not been deleted. While no node has the metadata, only the disks tell.
pub(super) fn exists(ghost: &PartitionGhost, world: &World) -> bool {
    if world.is_topic_deleted(ghost.id.topic) {
        return false;
    }
    world.registration(ghost.id).is_some()
        || (world.active_controller().is_none()
            && world.slots.iter().any(|slot| replica_log(slot, ghost.id).is_some()))
}
