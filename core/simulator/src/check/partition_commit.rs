//! Invariants for committing records and for the committed records of a partition.
//!
//! S1 WeakIsr: every member of the leader's own ISR has the records that the leader has committed. Source: Kip320.tla.
//! S2 StrongIsr: every member of the controller's ISR has them. Source: Kip320.tla.
//! S3 PairLogMatching: replicas agree below their high watermarks. Each is compared with the committed records.
//! S4 CandidateCompleteness: every electable replica has all committed records. Checked when the ISR or ELR changes and
//! when a record is committed (where S2 covers the ISR). Source: kip-966 TLA+.
//! S7 HwRule: the high watermark waits for the maximal ISR and does not advance below min.insync.replicas. A leader's
//! state for a follower comes from a fetch in the current leader epoch. Each clause is checked only for releases that
//! implement it (KIP-966, KIP-320).
//! S14 AppliedHwMonotone: a leader's high watermark never decreases during its term.
//! S15 AckDurability: a committed record is on at least min.insync.replicas replicas.
//! S18 SiteDurability: it is in two sites if no site has that many replicas.

use super::findings::{Findings, Subject, VoidReason};
use super::seen::partition::PartitionGhost;
use super::seen::replica::{ReplicaStep, replica_log};
use super::seen::truth::PartitionDelta;
use super::table::InvariantId;
use super::{producers, raft_groups};
use crate::world::World;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, Offset};
use kraftscope_protocol::replication::{FollowerState, Partition};

/// Checks a leader whose high watermark or ISR may have changed.
pub(super) fn check_leader(
    ghost: &mut PartitionGhost,
    place: usize,
    look: &ReplicaStep<'_>,
    findings: &mut Findings,
) {
    let subject = Subject::copy(ghost.id, look.id);
    let hw = look.now.hw;
    if look.still_leads() {
        findings.check(InvariantId::S14, hw >= look.before.hw, subject.at(hw));
    }
    check_positions(look, subject, findings);
    let moved = hw > look.before.hw || look.became_leader();
    if moved {
        note_stale_min_isr(ghost, look, findings);
        ghost.note_forgotten_leadership(look, findings.event());
        if hw > ghost.committed.end() {
            ghost.note_lost_before(look, hw, findings.event());
        }
        commit(ghost, look, hw, findings);
        check_own_prefix(ghost, place, look, findings);
    }
    if findings.has_groups() {
        if hw > look.before.hw {
            raft_groups::check_commit(ghost, look, findings);
        }
        return;
    }
    if look.still_leads() && hw > look.before.hw {
        ghost.note_late_fetches(look, findings.event());
        check_rule(ghost, look, subject, findings);
        check_members(ghost, look, look.before.hw, findings);
    } else if look.before.isr.map(|isr| isr.committed()) != look.now.isr.map(|isr| isr.committed()) {
        check_members(ghost, look, Offset(0), findings);
    }
}

/// Checks S7: no follower position comes from another leader's term.
fn check_positions(look: &ReplicaStep<'_>, subject: Subject, findings: &mut Findings) {
    let Some(leader) = look.partition.as_leader() else { return };
    if look.world.genesis.settings.features.fetch_checks_leader_epoch {
        let own = |follower: &FollowerState| {
            follower.leo.is_none() || follower.leader_epoch == look.now.leader_epoch
        };
        findings.check(InvariantId::S7, leader.followers.iter().all(own), subject);
    }
}

/// Detects a commit with an ISR below a minimum that the controller has raised, when the ELR or a leader since elected
/// from it relies on that minimum. A leader from an earlier epoch may commit late.
fn note_stale_min_isr(ghost: &mut PartitionGhost, look: &ReplicaStep<'_>, findings: &Findings) {
    let Some(truth) = look.truth.image.partitions.get(&ghost.id) else { return };
    let is_later =
        |&(epoch, leader): &(LeaderEpoch, NodeId)| epoch > look.now.leader_epoch && leader != look.id;
    if truth.elr.without(look.id).is_empty() && !ghost.eligible_leader.as_ref().is_some_and(is_later) {
        return;
    }
    let raised = look.world.genesis.effective_min_isr(&look.truth.image, ghost.id);
    let isr = look.now.isr.map_or(0, |isr| isr.committed().len());
    if isr < raised && look.world.genesis.effective_min_isr(&look.broker.image, ghost.id) < raised {
        let event = findings.event();
        let leader = look.id;
        ghost.void.get_or_insert(VoidReason::MinIsrUnheardOf { event, leader });
    }
}

/// Adds the records that this leader has committed to the ghost log.
fn commit(ghost: &mut PartitionGhost, look: &ReplicaStep<'_>, hw: Offset, findings: &mut Findings) {
    let from = ghost.committed.end();
    if from < hw.min(look.replica.leo()) {
        ghost.note_committed(from, look.now.leader_epoch);
    }
    for (offset, entry) in look.replica.log.series(from, hw) {
        producers::check_committed(ghost, offset, &entry, findings);
        ghost.committed.append_series(entry);
    }
    if findings.has_groups() && ghost.committed.end() > from {
        ghost.commits.push((look.world.now, ghost.committed.end()));
    }
}

/// Checks S3 for the records that a replica has just learned are committed.
pub(super) fn check_own_prefix(
    ghost: &mut PartitionGhost,
    place: usize,
    look: &ReplicaStep<'_>,
    findings: &mut Findings,
) {
    if ghost.void.is_some() {
        return;
    }
    let from = ghost.copies.at(place).log.matches_up_to;
    let to = look.now.hw.min(look.replica.leo());
    let parts = ghost.committed.diverges_at(&look.replica.log, from, to);
    let unheard_of = (to > ghost.committed.end()).then_some(ghost.committed.end());
    findings.compare(InvariantId::S3, parts.or(unheard_of), Subject::copy(ghost.id, look.id));
    ghost.copies.at(place).log.matches_up_to = from.max(to);
}

/// The members that the leader waits for. With ZooKeeper, the leader learns its new replicas before the replicas
/// removed by a reassignment leave the ISR (`KafkaController.onPartitionReassignment`, B3 and B4). It waits only for
/// assigned replicas (`Partition.maybeIncrementLeaderHW`), and only they can be elected (`Election.leaderForOffline`).
fn counted(world: &World, leader: (NodeId, &Partition), members: &NodeList) -> NodeList {
    match leader.1.as_leader() {
        Some(state) if world.ensemble().is_some() => {
            members.iter().filter(|&id| id == leader.0 || state.follower(id).is_some()).collect()
        }
        _ => *members,
    }
}

/// Checks S7, S15 and S18.
fn check_rule(ghost: &mut PartitionGhost, look: &ReplicaStep<'_>, subject: Subject, findings: &mut Findings) {
    let Some(leader) = look.partition.as_leader() else { return };
    let hw = look.now.hw;
    let settings = &look.world.genesis.settings;
    let others = counted(look.world, (look.id, look.partition), &leader.isr.maximal()).without(look.id);
    let any_epoch = !settings.features.hw_counts_current_epoch_only;
    let waited = others.iter().all(|id| {
        leader.follower(id).is_some_and(|follower| {
            let counts = any_epoch || follower.leader_epoch == look.now.leader_epoch;
            counts && follower.leo.is_some_and(|leo| leo >= hw)
        })
    });
    let min_isr = look.world.genesis.effective_min_isr(&look.broker.image, ghost.id);
    let enough = !settings.features.strict_min_isr || leader.isr.committed().len() >= min_isr;
    findings.check(InvariantId::S7, waited && enough, subject.at(hw));
    let isr = counted(look.world, (look.id, look.partition), &leader.isr.committed());
    let all_count = isr.len() == leader.isr.committed().len();
    let is_strict = settings.features.strict_min_isr && all_count;
    ghost.promised = ghost.promised.min(if is_strict { min_isr } else { 1 });
    if !is_strict || ghost.void.is_some() {
        return;
    }
    let holds = |id: &NodeId| {
        if *id == look.id {
            return look.replica.leo() >= hw;
        }
        let log = look.world.slot(*id).and_then(|slot| replica_log(slot, ghost.id));
        log.is_some_and(|replica| {
            look.replica.log.diverges_at(&replica.log, look.before.hw, hw).is_none() && replica.leo() >= hw
        })
    };
    let lost = |id: &NodeId| {
        ghost.lost_records(look.world, *id) || ghost.is_dropped(look.world, *id, look.now.partition_epoch)
    };
    let holders: NodeList = isr.iter().filter(|id| holds(id) || lost(id)).collect();
    findings.check(InvariantId::S15, holders.len() >= min_isr, subject.at(hw));
    let sites = &look.world.genesis.sites;
    let replicas = || leader.followers.iter().map(|follower| follower.id).chain([look.id]).collect();
    if !sites.is_empty() && sites.most_in_one(&replicas()) < min_isr {
        findings.check(InvariantId::S18, sites.most_in_one(&holders) < holders.len(), subject.at(hw));
    }
}

/// Checks S1 for the leader's ISR and S2 for the controller's ISR, between `from` and the leader's high watermark.
fn check_members(ghost: &PartitionGhost, look: &ReplicaStep<'_>, from: Offset, findings: &mut Findings) {
    if ghost.void.is_some() {
        return;
    }
    let by_leader = |members| counted(look.world, (look.id, look.partition), members);
    let mine = look.now.isr.map_or(NodeList::EMPTY, |isr| isr.committed());
    // The two ISRs are usually equal, so a replica that has the records is compared only once.
    let mut holders = NodeList::EMPTY;
    let mut check_holders = |rule, members: &NodeList| {
        let known = look.now.partition_epoch;
        let has_log = |id| !ghost.lost_records(look.world, id) && !ghost.is_dropped(look.world, id, known);
        for id in members.iter().filter(|&id| id != look.id && has_log(id)) {
            let missing =
                if holders.contains(id) { None } else { ghost.missing(look.world, id, from, look.now.hw) };
            if missing.is_none() && rule == InvariantId::S1 {
                holders.push(id);
            }
            findings.compare(rule, missing, Subject::copy(ghost.id, id));
        }
    };
    check_holders(InvariantId::S1, &by_leader(&mine));
    if let Some(truth) = look.truth.image.partitions.get(&ghost.id) {
        check_holders(InvariantId::S2, &by_leader(&truth.isr));
        check_holders(InvariantId::S4, &truth.elr.iter().filter(|&id| truth.replicas.contains(id)).collect());
    }
}

/// Checks S4 after the controller's ISR has changed.
pub(super) fn check_candidates(
    ghost: &PartitionGhost,
    world: &World,
    change: &PartitionDelta,
    findings: &mut Findings,
) {
    if ghost.void.is_some() {
        return;
    }
    let after = &change.after;
    let eligible = after.elr.iter().filter(|&id| after.replicas.contains(id));
    let leader = after.leader.and_then(|id| {
        let broker = world.process(id)?.broker()?;
        Some((id, broker.replicas.partitions().get(&ghost.id)?))
    });
    let isr = leader.map_or(after.isr, |leader| counted(world, leader, &after.isr));
    for id in isr.iter().chain(eligible).filter(|&id| !ghost.lost_records(world, id)) {
        let missing = ghost.missing(world, id, Offset(0), ghost.committed.end());
        findings.compare(InvariantId::S4, missing, Subject::copy(ghost.id, id));
    }
}
