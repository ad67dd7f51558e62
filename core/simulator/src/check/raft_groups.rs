//! Raft invariants for a partition that is replicated by its own Raft group (kafkaraft).
//!
//! R1 ElectionSafety, R7 VoteOnce: checked when a replica becomes leader and when its vote changes.
//! R2 LeaderAppendOnly, R3 LogMatching, R4 LeaderCompleteness, R5 StateMachineSafety: checked where the other modes
//! check L7, metadata log prefixes, S5 and S3 ([`super::table::InvariantId::of_groups`]).
//! R6 MajorityHolds: checked when a leader's high watermark advances.
//! R8 LinearizableRead: checked when a consumer is served.
//! Source: the Raft paper, figures 2 and 3, section 8.

use super::findings::{Findings, Subject};
use super::seen::partition::{PartitionGhost, Partitions};
use super::seen::replica::{ObservedRole, ReplicaStep, replica_log};
use super::table::InvariantId;
use crate::world::World;
use alloc::sync::Arc;
use kraftscope_protocol::id::{NodeId, Offset};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::quorum::majority;

/// Checks R1 and R7 for a replica that has changed.
pub(super) fn check_member(ghost: &mut PartitionGhost, look: &ReplicaStep<'_>, findings: &mut Findings) {
    let subject = Subject::copy(ghost.id, look.id);
    let before = look.before.vote;
    let now = look.now.vote;
    if before != now && ghost.void.is_none() {
        let once = before.epoch < now.epoch || (before.epoch == now.epoch && before.voted.is_none());
        findings.check(InvariantId::R7, once, subject);
    }
    if !look.became_leader() || look.now.role != ObservedRole::Leader {
        return;
    }
    let epoch = look.now.leader_epoch;
    match ghost.leaders.binary_search_by_key(&epoch, |&(epoch, _)| epoch) {
        Ok(place) => {
            let same = ghost.leaders[place].1 == look.id || ghost.void.is_some();
            findings.check(InvariantId::R1, same, subject);
        }
        Err(place) => {
            ghost.leaders.insert(place, (epoch, look.id));
            findings.check(InvariantId::R1, true, subject);
        }
    }
}

/// Checks R6 after the leader's high watermark has advanced.
pub(super) fn check_commit(ghost: &mut PartitionGhost, look: &ReplicaStep<'_>, findings: &mut Findings) {
    let Some(registration) = look.truth.image.partitions.get(&ghost.id) else { return };
    let from = look.before.hw;
    let hw = look.now.hw;
    let needed = majority(registration.replicas.len());
    ghost.promised = ghost.promised.min(needed);
    if ghost.void.is_some() {
        return;
    }
    let holds = |id: &NodeId| {
        let log = look.world.slot(*id).and_then(|slot| replica_log(slot, ghost.id));
        log.is_some_and(|replica| {
            replica.log.flushed() >= hw && look.replica.log.diverges_at(&replica.log, from, hw).is_none()
        })
    };
    let holders = registration.replicas.iter().filter(holds).count() as u32;
    let last = hw.0.checked_sub(1).and_then(|last| look.replica.log.get(Offset(last)));
    let own = last.is_some_and(|entry| entry.epoch == look.now.leader_epoch);
    findings.check(InvariantId::R6, holders >= needed && own, Subject::copy(ghost.id, look.id).at(hw));
}

/// Checks R8 for the responses just sent to consumers.
pub(super) fn check_reads(
    world: &World,
    partitions: &mut Partitions,
    leader: NodeId,
    broker: &Broker,
    findings: &mut Findings,
) {
    let Some(rafts) = broker.replicas.rafts() else { return };
    let now = world.time_at(leader);
    for answer in rafts.answered().iter().filter(|answer| answer.at == now) {
        let found = partitions.ghosts.binary_search_by_key(&answer.partition, |ghost| ghost.id);
        let Some(ghost) = found.ok().map(|place| Arc::make_mut(&mut partitions.ghosts[place])) else {
            continue;
        };
        let asked = world.true_time(leader, answer.asked);
        let before = ghost.commits.partition_point(|&(time, _)| time < asked);
        let committed = ghost.commits[..before].last().map_or(Offset(0), |&(_, end)| end);
        let stale = answer.hw < committed && ghost.void.is_none();
        if stale && ghost.stale != Some((answer.reader, answer.hw)) {
            ghost.stale = Some((answer.reader, answer.hw));
            let partition = answer.partition;
            let reader = answer.reader;
            let hw = answer.hw;
            findings.tell(Note::StaleRead { partition, reader, hw, committed });
        }
        if findings.confirms_reads() {
            findings.check(InvariantId::R8, !stale, Subject::copy(answer.partition, leader).at(answer.hw));
        }
    }
}
