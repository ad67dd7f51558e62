//! Invariants for a leader's view of its ISR and the changes that it proposes.
//!
//! P6 MaximalIsr: the leader and the controller have the same ISR for a given partition epoch, and the leader never
//! sees a change before it is committed. Source: KIP-497.
//! P7 OneInFlight: a leader makes a new proposal only after the previous one was decided. Source: PartitionTest.
//! P8 FetcherExclusive: a leader is in no fetcher, and a fetching follower is only in the fetcher for its leader.
//! S6 QuorumSuperset: the latest leader waits for every member of the controller's ISR, so each member is either in the
//! maximal ISR or caught up and eligible. Kafka has a gap here: a metadata record that repeats the leader's partition
//! epoch makes it forget a proposal that the controller may still accept ([`super::findings::VoidReason::ForgottenProposal`]).
//! S8 ExpandRule, leader side: a proposed replica has reached the high watermark and the epoch start offset with a
//! fetch in this leader epoch, and its broker is eligible according to the leader's metadata. Each clause is checked
//! only for releases that implement it. Source: KAFKA-7128, KIP-320, KIP-841, KIP-903.

use super::findings::{Findings, Subject};
use super::seen::replica::{ObservedRole, ReplicaStep};
use super::seen::truth::Truth;
use super::table::InvariantId;
use crate::world::World;
use kraftscope_protocol::id::{NodeId, NodeList, TopicPartition};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::replication::{FetchState, IsrState, LeaderState};
use kraftscope_protocol::switches::Features;

pub(super) fn check(id: TopicPartition, void: bool, look: &ReplicaStep<'_>, findings: &mut Findings) {
    let subject = Subject::copy(id, look.id);
    let moved = look.before.role != look.now.role || look.before.leader_epoch != look.now.leader_epoch;
    if moved {
        check_fetchers(id, look, subject, findings);
    }
    if let Some(leader) = look.partition.as_leader()
        && (look.before.isr != look.now.isr || look.before.partition_epoch != look.now.partition_epoch)
    {
        check_belief(id, void, look, leader, subject, findings);
        check_proposal(id, look, leader, subject, findings);
    }
}

fn check_fetchers(id: TopicPartition, look: &ReplicaStep<'_>, subject: Subject, findings: &mut Findings) {
    let leader = look.partition.as_follower().and_then(|following| following.leader);
    let mut fetchers = look.broker.replicas.fetchers().iter().filter(|(_, f)| f.partitions().contains(&id));
    let fetches = look
        .partition
        .as_follower()
        .is_some_and(|following| !matches!(following.fetch, FetchState::Idle | FetchState::Failed));
    let exclusive = match (fetchers.next(), look.now.role) {
        (None, _) => !fetches,
        (Some(_), ObservedRole::Leader | ObservedRole::Idle) => false,
        (Some((from, _)), ObservedRole::Follower) => {
            fetches && leader == Some(*from) && fetchers.next().is_none()
        }
    };
    findings.check(InvariantId::P8, exclusive, subject);
}

/// Checks P6 and S6.
fn check_belief(
    id: TopicPartition,
    void: bool,
    look: &ReplicaStep<'_>,
    leader: &LeaderState,
    subject: Subject,
    findings: &mut Findings,
) {
    let Some(truth) = look.truth.image.partitions.get(&id) else { return };
    let same =
        look.now.partition_epoch != truth.partition_epoch || leader.isr.committed().same_members(&truth.isr);
    findings.check(InvariantId::P6, same && look.now.partition_epoch <= truth.partition_epoch, subject);
    if look.leads_newest(id) && !void {
        check_superset(look.world, look.truth, id, (look.id, look.broker), findings);
    }
}

/// Checks S6 for `leader`, which must be the latest leader.
pub(super) fn check_superset(
    world: &World,
    truth: &Truth,
    id: TopicPartition,
    (me, broker): (NodeId, &Broker),
    findings: &mut Findings,
) {
    let Some(registration) = truth.image.partitions.get(&id) else { return };
    let Some(leader) = broker.replicas.partition(id).and_then(|partition| partition.as_leader()) else {
        return;
    };
    let Some(leo) = broker.replicas.disk.replicas.get(&id).map(|replica| replica.leo()) else { return };
    let max_lag = world.genesis.settings.replica_lag_time_max;
    let features = &world.genesis.settings.features;
    let waits_for = |member: NodeId| {
        let follower = leader.follower(member);
        leader.isr.maximal_contains(member)
            || (follower.is_some_and(|follower| follower.is_caught_up(leo, world.now, max_lag))
                && (!features.ineligible_replicas_ignored_by_hw
                    || is_isr_eligible(&broker.image, leader, member, features)))
    };
    // A leader unaware of a raised minimum may commit too early, which voids the invariant at that point.
    let genesis = &world.genesis;
    let min_isr =
        genesis.effective_min_isr(&broker.image, id).max(genesis.effective_min_isr(&truth.image, id));
    let suffices = leader.isr.committed().len() >= min_isr;
    let elr = if suffices { registration.elr } else { NodeList::EMPTY };
    let mut members =
        registration.isr.iter().chain(elr.iter().filter(|&member| registration.replicas.contains(member)));
    let all = members.all(waits_for);
    findings.check(InvariantId::S6, all, Subject::copy(id, me));
}

/// Checks P7 and S8.
fn check_proposal(
    id: TopicPartition,
    look: &ReplicaStep<'_>,
    leader: &LeaderState,
    subject: Subject,
    findings: &mut Findings,
) {
    if !leader.isr.is_in_flight() || look.before.isr == look.now.isr {
        return;
    }
    let undecided = look.still_leads()
        && look.before.isr.is_some_and(|isr| isr.is_in_flight())
        && look.before.partition_epoch == look.now.partition_epoch;
    let rejected =
        |note: &Note| matches!(note, Note::IsrChangeRejected { partition, .. } if *partition == id);
    findings.check(InvariantId::P7, !undecided || look.notes.iter().any(rejected), subject);
    if let IsrState::PendingExpand { joining, .. } = leader.isr {
        findings.check(InvariantId::S8, may_join(look, leader, joining), Subject::copy(id, joining));
    }
}

fn may_join(look: &ReplicaStep<'_>, leader: &LeaderState, joining: NodeId) -> bool {
    let leo = leader.follower(joining).and_then(|follower| follower.leo);
    // The proposal is made first and may then advance the high watermark.
    let hw = if look.still_leads() { look.before.hw } else { look.now.hw };
    let features = &look.world.genesis.settings.features;
    let from = if features.expansion_waits_for_epoch_start { hw.max(leader.epoch_start) } else { hw };
    let counts = !features.expansion_needs_current_epoch
        || leader.follower(joining).is_some_and(|follower| follower.leader_epoch == look.now.leader_epoch);
    counts
        && leo.is_some_and(|leo| leo >= from)
        && is_isr_eligible(&look.broker.image, leader, joining, features)
}

/// Whether, according to the leader's metadata, the broker is eligible for the ISR (KIP-841) and is the same
/// incarnation that fetched (KIP-903).
fn is_isr_eligible(image: &Image, leader: &LeaderState, member: NodeId, features: &Features) -> bool {
    let Some(follower) = leader.follower(member) else { return false };
    let registered = image.brokers.get(&member);
    let active = registered.is_some_and(|registered| registered.is_active());
    let same_incarnation = registered
        .is_none_or(|registered| follower.broker_epoch.is_none_or(|epoch| epoch == registered.broker_epoch));
    (active || !features.ineligible_replicas_refused) && (same_incarnation || !features.broker_epoch_checked)
}
