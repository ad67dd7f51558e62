//! The checker's view of one data partition: its committed records, the last observed state of its replicas, and
//! whether its guarantees still hold.
//!
//! A record is committed when any leader's high watermark passes it. A replica that lost records in a crash is marked,
//! and not relied on, until a leader finds that it has caught up. Electing a marked replica, or one from outside the
//! ISR, voids the guarantees by design.

use super::findings::{Findings, Subject, VoidReason};
use super::logs::LogGhost;
use super::partition_loss;
use super::seen::partition::{PartitionGhost, ReplicaGhost};
use super::seen::replica::{ReplicaStep, ReplicaSummary, replica_log};
use super::seen::truth::{Incarnations, PartitionDelta};
use super::table::InvariantId;
use crate::world::{Slot, World};
use kraftscope_protocol::id::{Incarnation, NodeId, NodeList, Offset, StepId};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::PartitionRegistration;
use kraftscope_protocol::replication::{IsrState, ReplicaLog};

/// Whether `proposal` proposes this ISR.
fn is_of(proposal: Option<IsrState>, isr: &NodeList) -> bool {
    proposal.is_some_and(|proposal| proposal.proposed().same_members(isr))
}

/// Whether `registration` can be the result of a proposal from `leader`. A proposal that completes a reassignment may
/// raise the leader epoch (`PartitionChangeBuilder.triggerLeaderEpochBumpForReplicaReassignmentIfNeeded`).
fn can_result_from(registration: &PartitionRegistration, leader: NodeId, summary: &ReplicaSummary) -> bool {
    let is_next_change = registration.partition_epoch == summary.partition_epoch.next();
    registration.leader_epoch == summary.leader_epoch
        || (is_next_change && registration.leader == Some(leader))
}

impl PartitionGhost {
    /// Remembers a proposal that the leader abandoned without a response. A rejected proposal is remembered too if
    /// connections duplicate or delay messages, which TCP never does, because a duplicate may be accepted later. A
    /// proposal that is made again no longer counts as forgotten.
    pub(super) fn note_forgotten(&mut self, place: usize, look: &ReplicaStep<'_>, findings: &Findings) {
        let copy = self.copies.at(place);
        if !look.still_leads() || look.before.partition_epoch != look.now.partition_epoch {
            copy.forgotten = None;
            return;
        }
        if look.now.isr.is_some_and(|isr| isr.is_in_flight() && is_of(copy.forgotten, &isr.proposed())) {
            copy.forgotten = None;
        }
        let rejected =
            |note: &Note| matches!(note, Note::IsrChangeRejected { partition, .. } if *partition == self.id);
        let given_up = look.before.isr.filter(|isr| isr.is_in_flight() && look.now.isr != Some(*isr));
        if given_up.is_none() {
            return;
        }
        if look.world.ensemble().is_some() && !look.world.genesis.settings.features.alter_isr {
            self.note_written(look, given_up, findings.event());
        } else if findings.is_orderly() && look.notes.iter().any(rejected) {
            return;
        }
        let copy = self.copies.at(place);
        copy.forgotten = given_up;
        let truth = look.truth.image.partitions.get(&self.id);
        if truth
            .is_some_and(|truth| can_result_from(truth, look.id, &look.now) && is_of(given_up, &truth.isr))
        {
            self.void
                .get_or_insert(VoidReason::ForgottenProposal { event: findings.event(), leader: look.id });
        }
    }

    /// Handles a proposal abandoned by a leader that writes the ISR to ZooKeeper itself. The write may still succeed.
    fn note_written(&mut self, look: &ReplicaStep<'_>, given_up: Option<IsrState>, event: StepId) {
        let epoch = look.now.leader_epoch;
        let written = self.isrs.binary_search_by_key(&epoch, |&(epoch, _)| epoch);
        if written.is_ok_and(|at| is_of(given_up, &self.isrs[at].1)) {
            self.void.get_or_insert(VoidReason::ForgottenProposal { event, leader: look.id });
        }
    }

    /// Updates the current leader and the state of the guarantees after the controller changes the registration.
    pub(super) fn on_change(
        &mut self,
        world: &World,
        incarnations: &Incarnations,
        change: &PartitionDelta,
        findings: &mut Findings,
    ) {
        let event = findings.event();
        let after = &change.after;
        let before = change.before;
        self.isr = after.isr;
        self.elr = after.elr;
        match self.isrs.binary_search_by_key(&after.leader_epoch, |&(epoch, _)| epoch) {
            Ok(at) => self.isrs[at].1 = after.isr,
            Err(at) => self.isrs.insert(at, (after.leader_epoch, after.isr)),
        }
        self.note_dropped(world, change, event);
        self.note_joined(world, change);
        if let Some(leader) = after.leader
            && let Some(copy) = self.copies.get(world.place(leader))
            && can_result_from(after, leader, &copy.summary)
            && is_of(copy.forgotten, &after.isr)
        {
            self.void.get_or_insert(VoidReason::ForgottenProposal { event, leader });
        }
        if before.is_some_and(|b| b.leader_epoch == after.leader_epoch) {
            return;
        }
        let Some(leader) = after.leader else { return };
        if let Err(place) = self.leaders.binary_search_by_key(&after.leader_epoch, |&(epoch, _)| epoch) {
            self.leaders.insert(place, (after.leader_epoch, leader));
        }
        if before.is_some_and(|before| before.elr.contains(leader)) {
            self.eligible_leader = Some((after.leader_epoch, leader));
        }
        if change.unclean_leader().is_some() {
            self.void.get_or_insert(VoidReason::UncleanElection { event, leader });
        } else if self.lost_records(world, leader) && !self.note_caught_up(world, leader) {
            if !world.genesis.settings.features.elr {
                self.void.get_or_insert(VoidReason::LeaderLostRecords { event, leader });
            } else if self.came_back(world, incarnations, leader) && self.void.is_none() {
                findings.check(InvariantId::S9, false, Subject::copy(self.id, leader));
            }
        }
    }

    /// Records whether the leader's new proposal lacks the broker epoch of `joining`, in a release that sends epochs.
    pub(super) fn note_proposed(&mut self, look: &ReplicaStep<'_>, joining: NodeId, findings: &Findings) {
        let mut proposals = look.broker.replicas.alter_partition().proposals();
        let lacks_epoch = look.world.genesis.settings.features.broker_epoch_checked
            && proposals
                .any(|proposal| proposal.partition == self.id && proposal.new_isr.contains(&(joining, None)));
        let Some(copy) = self.copies.get_mut(look.world.place(joining)) else { return };
        let epoch = Some(look.now.partition_epoch);
        if lacks_epoch {
            copy.proposed_without_epoch = copy.proposed_without_epoch.max(epoch);
        } else if findings.is_orderly() && copy.proposed_without_epoch == epoch {
            // Only a duplicate of the earlier request could still be accepted.
            copy.proposed_without_epoch = None;
        }
    }

    /// Handles replicas that lost records after they were proposed without a broker epoch. KIP-903 does not reject such
    /// a proposal, and it does no harm if the replica has caught up again. Any other outdated proposal violates S9, even
    /// if it happens to be harmless.
    fn note_joined(&mut self, world: &World, change: &PartitionDelta) {
        let Some(before) = &change.before else { return };
        for broker in change.joining().iter() {
            let copy = self.copies.get(world.place(broker));
            if copy.is_some_and(|copy| {
                copy.lost_records && copy.proposed_without_epoch == Some(before.partition_epoch)
            }) {
                self.note_caught_up(world, broker);
            }
        }
    }

    /// Handles replicas removed by a reassignment, whose logs are deleted. A replica that is added back while still in
    /// the ELR is eligible regardless of its log.
    fn note_dropped(&mut self, world: &World, change: &PartitionDelta, event: StepId) {
        let (Some(before), after) = (&change.before, &change.after) else { return };
        let back = |id: &NodeId| after.replicas.contains(*id) && !before.replicas.contains(*id);
        if let Some(replica) = after.elr.iter().find(back)
            && world.genesis.settings.features.dropped_replicas_stay_in_elr
        {
            self.void.get_or_insert(VoidReason::DroppedReplicaEligible { event, replica });
        }
        if !before.replicas.is_subset_of(&after.replicas) {
            self.promised = self.promised.min(after.isr.len().max(1));
            // The controller still counts a replica that has lost records until its broker registers again.
            if !after.isr.is_empty() && after.isr.iter().all(|id| self.lost_records(world, id)) {
                self.losses.get_or_insert(VoidReason::TooManyLosses { event });
            }
        }
        for id in before.replicas.iter().filter(|&id| !after.replicas.contains(id)) {
            if world.slot(id).is_some() {
                self.copies.at(world.place(id)).dropped = after.partition_epoch;
            }
        }
        if let Some(leader) = change.unclean_revert() {
            self.void.get_or_insert(VoidReason::UncleanElection { event, leader });
        }
    }

    /// Whether a replica that lost records now has all committed records. If so, clears its mark, unless a leader still
    /// believes that it has more than it does.
    pub(super) fn note_caught_up(&mut self, world: &World, broker: NodeId) -> bool {
        // Even if retention has deleted every record, a shorter log would reuse their offsets.
        let end = world.slot(broker).and_then(|slot| replica_log(slot, self.id)).map(ReplicaLog::leo);
        let complete = end.unwrap_or_default() >= self.committed.end()
            && self.missing(world, broker, Offset(0), self.committed.end()).is_none();
        let relied_on = complete && self.is_relied_on(world, broker);
        if complete
            && !relied_on
            && let Some(copy) = self.copies.get_mut(world.place(broker))
        {
            copy.lost_records = false;
        }
        complete
    }

    /// Whether any leader, possibly from an earlier epoch, could count this replica towards committing records that the
    /// replica has lost.
    fn is_relied_on(&self, world: &World, broker: NodeId) -> bool {
        let end = world.slot(broker).and_then(|slot| replica_log(slot, self.id)).map(ReplicaLog::leo);
        let claimed = |slot: &Slot| {
            let partition = slot.process.as_ref()?.broker()?.replicas.partition(self.id)?;
            partition.as_leader()?.follower(broker)?.leo
        };
        world.slots.iter().filter_map(claimed).any(|claimed| claimed > end.unwrap_or_default())
    }

    /// Handles a commit after the controller has elected another leader that has lost the committed records. Without an
    /// ELR, the election does not consider whether a replica has lost its disk.
    pub(super) fn note_lost_before(&mut self, look: &ReplicaStep<'_>, hw: Offset, event: StepId) {
        let Some(&(_, leader)) = self.leaders.last().filter(|&&(_, leader)| leader != look.id) else {
            return;
        };
        if look.world.genesis.settings.features.elr || !self.lost_records(look.world, leader) {
            return;
        }
        let log = look.world.slot(leader).and_then(|slot| replica_log(slot, self.id));
        if log.is_none_or(|replica| replica.leo() < hw) {
            self.void.get_or_insert(VoidReason::LeaderLostRecords { event, leader });
        }
    }

    /// Handles a commit by a deposed leader whose successor has lost its log and follows it again. A starting broker
    /// acts on a metadata snapshot before it has fetched the later records (`MetadataLoader.stillNeedToCatchUp`).
    pub(super) fn note_forgotten_leadership(&mut self, look: &ReplicaStep<'_>, event: StepId) {
        let epoch = look.now.leader_epoch;
        for &(_, leader) in self.leaders.iter().rev().take_while(|&&(later, _)| later > epoch) {
            let Some(copy) = self.copies.get(look.world.place(leader)) else { continue };
            let has_forgotten = copy.lost_records && copy.led > Some(epoch);
            let broker = look.world.process(leader).and_then(|process| process.broker());
            let partition = broker.and_then(|broker| broker.replicas.partition(self.id));
            let follows =
                partition.is_some_and(|partition| !partition.is_leader() && partition.leader_epoch == epoch);
            if has_forgotten && follows {
                self.void.get_or_insert(VoidReason::LeaderLostRecords { event, leader });
            }
        }
    }

    /// Handles a leader's proposal to add a replica that lost records back to the ISR. Clears the mark if the replica
    /// has the records that the leader believes it has. A fetch from before the crash may overstate the log, whereas a
    /// fetch from an empty log stays accurate even if the disk is replaced again.
    pub(super) fn note_fetched(&mut self, look: &ReplicaStep<'_>, joining: NodeId) {
        let leader = look.partition.as_leader();
        let follower = leader.and_then(|leader| leader.follower(joining));
        let Some(claimed) = follower.and_then(|follower| follower.leo) else { return };
        let log = look.world.slot(joining).and_then(|slot| replica_log(slot, self.id));
        let holds = log.map_or(claimed == Offset(0), |replica| {
            look.replica.log.diverges_at(&replica.log, Offset(0), claimed).is_none()
                && replica.leo() >= claimed
        });
        if holds && let Some(copy) = self.copies.get_mut(look.world.place(joining)) {
            copy.lost_records = false;
        }
    }

    /// Marks a follower again if the leader counts a fetch that it sent before it lost its records. The leader can reject
    /// that fetch only once the broker has registered again (`Replica.updateFetchStateOrThrow`).
    pub(super) fn note_late_fetches(&mut self, look: &ReplicaStep<'_>, event: StepId) {
        let Some(leader) = look.partition.as_leader() else { return };
        for follower in leader.followers.iter() {
            let Some(copy) = self.copies.get_mut(look.world.place(follower.id)) else { continue };
            if copy.lost_records || follower.leo <= Some(copy.log.end) {
                continue;
            }
            let is_late = look.broker.image.brokers.get(&follower.id).is_some_and(|registered| {
                registered.incarnation == copy.lost_in
                    && follower.broker_epoch == Some(registered.broker_epoch)
            });
            // The default incarnation means that nothing was lost; ZooKeeper registrations have it too.
            if is_late && copy.lost_in != Incarnation::default() {
                copy.lost_records = true;
                partition_loss::note_losses(self, event);
            }
        }
    }

    /// Handles the end of a broker's process. A log that has become shorter has lost records.
    pub(super) fn on_down(&mut self, world: &World, place: usize, slot: &Slot, findings: &mut Findings) {
        let Some(copy) = self.copies.get_mut(place) else { return };
        let replica = slot.logs().replicas.get(&self.id);
        let vote = replica.map(|replica| replica.vote).unwrap_or_default();
        copy.summary = ReplicaSummary { incarnation: slot.incarnation, vote, ..ReplicaSummary::default() };
        let before = copy.log.end;
        // A missing log means that the disk was replaced.
        let after = match slot.logs().replicas.get(&self.id) {
            Some(replica) => {
                copy.log.follow(&replica.log, Subject::copy(self.id, slot.id), findings);
                replica.log.end()
            }
            None => {
                copy.log = LogGhost::default();
                Offset(0)
            }
        };
        if after < before {
            if findings.has_groups() {
                self.void
                    .get_or_insert(VoidReason::MemberForgot { event: findings.event(), replica: slot.id });
            }
            copy.lost_records = true;
            copy.lost_in = slot.incarnation;
            partition_loss::note_losses(self, findings.event());
            partition_loss::check_range(self, world, slot.id, (after, before), findings);
        }
    }

    /// Handles the deletion of a replica that the broker no longer hosts.
    pub(super) fn on_deleted(
        &mut self,
        world: &World,
        place: usize,
        broker: NodeId,
        findings: &mut Findings,
    ) {
        let copy = self.copies.at(place);
        let end = copy.log.end;
        let dropped = copy.dropped;
        *copy = ReplicaGhost { dropped, ..ReplicaGhost::default() };
        partition_loss::check_range(self, world, broker, (Offset(0), end), findings);
    }
}
