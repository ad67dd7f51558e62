//! Observes a broker's data partition replicas after each of its steps.
//!
//! Only replicas whose state summary or log has changed are checked in detail. The invariants are in [`super::logs`],
//! [`super::copies`], [`super::cleaning`], [`super::isr`], [`super::partition_commit`] and [`super::partition_leader`].

use super::findings::{Findings, Subject, VoidReason};
use super::logs::{LogDelta, check_append_only, check_order, check_same};
use super::seen::hosted::{HostedReplica, compaction};
use super::seen::partition::{PartitionGhost, Partitions, ReplicaGhost};
use super::seen::replica::{ObservedRole, ReplicaStep, ReplicaSummary, replica_log};
use super::seen::truth::Truth;
use super::table::InvariantId;
use super::{
    cleaning, copies, disks, isr, partition_commit, partition_leader, raft_groups, tiers, transactions,
};
use crate::world::{Slot, World};
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeKind, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::replication::{IsrState, Partition, ReplicaLog};

/// A broker that has just taken a step.
pub(super) struct BrokerStep<'a> {
    pub(super) world: &'a World,
    pub(super) truth: &'a Truth,
    pub(super) slot: &'a Slot,
    pub(super) broker: &'a Broker,
    pub(super) notes: &'a [Note],
}

impl Partitions {
    /// Handles the end of the process in `slot`.
    pub(super) fn on_down(&mut self, world: &World, place: usize, slot: &Slot, findings: &mut Findings) {
        if let Some(hosted) = self.hosted.get_mut(place) {
            *hosted = None;
        }
        for ghost in self.ghosts.iter_mut().filter(|ghost| ghost.copies.get(place).is_some()) {
            Arc::make_mut(ghost).on_down(world, place, slot, findings);
        }
    }

    /// Checks the replicas that have changed on this broker. If `touched` is given, no others have.
    pub(super) fn observe(
        &mut self,
        step: &BrokerStep<'_>,
        touched: Option<&[TopicPartition]>,
        findings: &mut Findings,
    ) {
        let place = step.world.place(step.slot.id);
        if self.hosted.len() <= place {
            self.hosted.resize(place + 1, None);
        }
        let partitions = step.broker.replicas.partitions();
        let logs = &step.broker.replicas.disk.replicas;
        let hosts_all = partitions.len() == logs.len();
        if let Some(mut hosted) =
            self.hosted[place].take().filter(|partitions| hosts_all && partitions.len() == logs.len())
            && self.observe_known(step, &mut hosted, touched, findings)
        {
            self.hosted[place] = Some(hosted);
            return;
        }
        self.observe_all(step, findings);
        if hosts_all && partitions.keys().eq(logs.keys()) {
            let mut hosted = Vec::with_capacity(logs.len());
            for ((&id, partition), (_, replica)) in partitions.iter().zip(logs) {
                hosted.push(HostedReplica::new(id, summarize(step.slot, partition, replica), replica));
            }
            self.hosted[place] = Some(hosted);
        }
    }

    /// Compares the broker with its `hosted` replicas. Returns false if one has been added or deleted.
    fn observe_known(
        &mut self,
        step: &BrokerStep<'_>,
        hosted: &mut [HostedReplica],
        touched: Option<&[TopicPartition]>,
        findings: &mut Findings,
    ) -> bool {
        let partitions = step.broker.replicas.partitions();
        let logs = &step.broker.replicas.disk.replicas;
        let Some(touched) = touched else {
            for (seen, ((&id, partition), (&log_id, replica))) in
                hosted.iter_mut().zip(partitions.iter().zip(logs))
            {
                if id != seen.id || id != log_id {
                    return false;
                }
                self.observe_one(step, seen, (partition, replica), findings);
            }
            return true;
        };
        for id in touched {
            if let Ok(at) = hosted.binary_search_by_key(id, |seen| seen.id)
                && let Some(now) = partitions.get(id).zip(logs.get(id))
            {
                self.observe_one(step, &mut hosted[at], now, findings);
            }
        }
        debug_assert!(
            hosted.iter().zip(partitions.iter().zip(logs)).all(
                |(seen, ((&id, partition), (&log_id, replica)))| {
                    id == seen.id && id == log_id && seen.is_current(step.slot, partition, replica)
                }
            ),
            "{} changed a replica without marking it as touched",
            step.slot.id
        );
        true
    }

    /// Checks one replica if it has changed since it was `seen`.
    fn observe_one(
        &mut self,
        &BrokerStep { world, truth, slot, broker, notes }: &BrokerStep<'_>,
        seen: &mut HostedReplica,
        (partition, replica): (&Partition, &ReplicaLog),
        findings: &mut Findings,
    ) {
        if seen.is_current(slot, partition, replica) {
            return;
        }
        let before = seen.summary;
        let now = summarize(slot, partition, replica);
        *seen = HostedReplica::new(seen.id, now, replica);
        let ghost = self.ghost(seen.id);
        let place = world.place(slot.id);
        ghost.copies.at(place).summary = now;
        let look = ReplicaStep { world, truth, id: slot.id, broker, partition, replica, notes, before, now };
        ghost.look_at(place, &look, findings);
    }

    /// Compares the broker with the ghost state of every partition, which also finds new and deleted replicas.
    fn observe_all(
        &mut self,
        &BrokerStep { world, truth, slot, broker, notes }: &BrokerStep<'_>,
        findings: &mut Findings,
    ) {
        let place = world.place(slot.id);
        let mut logs = broker.replicas.disk.replicas.iter();
        let mut at = 0;
        for (&id, partition) in broker.replicas.partitions() {
            let Some((_, replica)) = logs.find(|(log, _)| **log == id) else { continue };
            while self.ghosts.get(at).is_some_and(|ghost| ghost.id < id) {
                maybe_deleted(&mut self.ghosts[at], world, place, slot, findings);
                at += 1;
            }
            if self.ghosts.get(at).is_none_or(|ghost| ghost.id != id) {
                self.ghosts.insert(at, Arc::new(PartitionGhost::new(id)));
            }
            let ghost = &mut self.ghosts[at];
            at += 1;
            let now = summarize(slot, partition, replica);
            let is_same = |copy: &ReplicaGhost| copy.summary == now && copy.log.is(&replica.log);
            if ghost.copies.get(place).is_some_and(is_same) {
                continue;
            }
            let ghost = Arc::make_mut(ghost);
            let copy = ghost.copies.at(place);
            let before = core::mem::replace(&mut copy.summary, now);
            let look =
                ReplicaStep { world, truth, id: slot.id, broker, partition, replica, notes, before, now };
            ghost.look_at(place, &look, findings);
        }
        for ghost in self.ghosts.iter_mut().skip(at) {
            maybe_deleted(ghost, world, place, slot, findings);
        }
    }
}

fn summarize(slot: &Slot, partition: &Partition, replica: &ReplicaLog) -> ReplicaSummary {
    let leader = partition.as_leader();
    let (clean, removed) = compaction(replica);
    ReplicaSummary {
        incarnation: slot.incarnation,
        role: if leader.is_some() { ObservedRole::Leader } else { ObservedRole::Follower },
        hw: partition.hw,
        leader_epoch: partition.leader_epoch,
        partition_epoch: partition.partition_epoch,
        isr: leader.map(|leader| leader.isr),
        vote: replica.vote,
        clean,
        removed,
    }
}

/// Handles a partition that the broker does not currently host. The replica was deleted if the broker hosted it when
/// last observed, or lost its log while catching up on metadata.
fn maybe_deleted(
    ghost: &mut Arc<PartitionGhost>,
    world: &World,
    place: usize,
    slot: &Slot,
    findings: &mut Findings,
) {
    let Some(copy) = ghost.copies.get(place) else { return };
    // A log in an offline directory keeps its records, like the log of a broker that is down.
    if slot.logs().is_offline(ghost.id) {
        if copy.summary.role != ObservedRole::Idle {
            Arc::make_mut(ghost).on_down(world, place, slot, findings);
        }
        return;
    }
    let is_gone = || copy.log.end > Offset(0) && replica_log(slot, ghost.id).is_none();
    if copy.summary.role != ObservedRole::Idle || is_gone() {
        Arc::make_mut(ghost).on_deleted(world, place, slot.id, findings);
    }
}

impl PartitionGhost {
    fn look_at(&mut self, place: usize, look: &ReplicaStep<'_>, findings: &mut Findings) {
        let subject = Subject::copy(self.id, look.id);
        if findings.has_groups() {
            raft_groups::check_member(self, look, findings);
        }
        if !self.copies.at(place).log.is(&look.replica.log) {
            self.follow_log(place, look, subject, findings);
        }
        if look.still_leads() {
            self.deleted_before = self.deleted_before.max(look.replica.log_start());
        }
        self.copies.at(place).log.check_cache(&tiers::local_epochs(look.replica), subject, findings);
        check_order(&look.replica.log, Some(look.now.hw), subject, findings);
        copies::check(look, subject, findings);
        self.note_forgotten(place, look, findings);
        if !findings.has_groups() {
            isr::check(self.id, self.void.is_some(), look, findings);
        }
        if let Some(IsrState::PendingExpand { joining, .. }) = look.now.isr
            && look.before.isr != look.now.isr
        {
            self.note_proposed(look, joining, findings);
            if self.lost_records(look.world, joining) {
                self.note_fetched(look, joining);
            }
        }
        if look.became_leader() {
            self.note_leads_again(place, look, findings);
            partition_leader::check_new_leader(self, look, findings);
        }
        if look.now.role == ObservedRole::Leader {
            partition_commit::check_leader(self, place, look, findings);
        } else if look.before.hw < look.now.hw || self.copies.at(place).log.matches_up_to < look.now.hw {
            partition_commit::check_own_prefix(self, place, look, findings);
        }
        // The committed records are up to date at this point.
        cleaning::check(self, look, subject, findings);
        transactions::check(self, look, subject, findings);
    }

    /// With ZooKeeper, a broker that lost records may keep leading in the same epoch if no controller noticed its
    /// failure and held an election. It then writes different records at the same offsets and epoch, which voids the
    /// guarantees.
    fn note_leads_again(&mut self, place: usize, look: &ReplicaStep<'_>, findings: &Findings) {
        let led = self.copies.at(place).led.replace(look.now.leader_epoch);
        let again = look.world.ensemble().is_some() && led == Some(look.now.leader_epoch);
        if again && self.lost_records(look.world, look.id) {
            self.led_after_loss = true;
            let event = findings.event();
            self.void.get_or_insert(VoidReason::LeaderLostRecords { event, leader: look.id });
        }
    }

    fn follow_log(
        &mut self,
        place: usize,
        look: &ReplicaStep<'_>,
        subject: Subject,
        findings: &mut Findings,
    ) {
        let log = &look.replica.log;
        let seen = &self.copies.at(place).log;
        if look.still_leads() {
            check_append_only(seen, (log.end(), log.truncations()), subject, findings);
        }
        let has_grown = seen.end < log.end() && look.before.role != ObservedRole::Idle;
        if seen.truncations != log.truncations() {
            partition_leader::check_cut(self, place, look, findings);
        }
        if has_grown {
            disks::check_size(look, subject, findings);
        }
        let growth = self.copies.at(place).log.follow(log, subject, findings);
        self.check_owners(look, growth, subject, findings);
        for other in
            look.world.of_kind(NodeKind::Broker).filter(|other| other.id != look.id && !self.led_after_loss)
        {
            if let Some(theirs) = replica_log(other, self.id) {
                let prefixes = findings.has_groups().then_some(InvariantId::R3);
                check_same(
                    (log, &theirs.log),
                    |offset| log.record(offset) == theirs.log.record(offset),
                    growth,
                    prefixes,
                    subject,
                    findings,
                );
            }
        }
    }

    /// Checks L5: a leader writes in its own epoch, and a follower copies entries written by that epoch's leader.
    fn check_owners(
        &self,
        look: &ReplicaStep<'_>,
        growth: LogDelta,
        subject: Subject,
        findings: &mut Findings,
    ) {
        let mut last = None;
        for (offset, entry) in look.replica.log.iter(growth.from, growth.to) {
            if last == Some(entry.epoch) {
                continue;
            }
            last = Some(entry.epoch);
            let leader = self.leaders.binary_search_by_key(&entry.epoch, |&(epoch, _)| epoch);
            let wrote = look.still_leads() && !growth.cut;
            let owned = match leader {
                Ok(place) => {
                    !wrote || (self.leaders[place].1 == look.id && entry.epoch == look.now.leader_epoch)
                }
                Err(_) => false,
            };
            findings.check(InvariantId::L5, owned, subject.at(offset));
        }
    }
}
