//! Computes a partition's next leader, ISR and ELR as one `PartitionChangeRecord`.
//!
//! Source: `PartitionChangeBuilder`, KIP-966, KIP-455. The builder sees one registration and the replicas that may
//! lead, but not the brokers or the reason for the change. Invariants: the leader is always an acceptable replica;
//! barring an unclean election, it is in the target ISR, or in the ELR if that ISR is empty; without ELR the ISR never
//! becomes empty, so the last in-sync replica stays in it when the partition loses its leader. The leader field is set
//! only if the leader changes or the leader epoch must be bumped, either because replicas are removed or, before
//! metadata.version 3.6-IV0 (KAFKA-15021), because the ISR shrinks.
//!
//! Left out: 4.0 and 4.1 record the last leader when the ISR becomes empty rather than when the leader is lost, which
//! differs only if an ISR outlives its leader; the last known leader -1 (none), which Kafka writes when it bumps the
//! leader epoch of a partition that has had no leader since its ELR was cleared.

use crate::decision::check;
use crate::directories::{Directories, DiskNumber};
use crate::id::{NodeId, NodeList};
use crate::metadata::leader_choice::{Candidates, Elected};
use crate::metadata::reassignment::{Completed, Reassignment};
use crate::metadata::seam::{self, ElectionHooks};
use crate::note::LeaderChoice;
use crate::record::{LeaderRecoveryState, PartitionChange, PartitionRegistration};
use crate::rule::RuleCall;
use crate::switches::Features;
use alloc::vec::Vec;

/// The kind of election that a change may perform (`PartitionChangeBuilder.Election`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Election {
    /// Moves leadership to the first replica if it is in sync.
    Preferred,
    /// Keeps a valid leader, or elects the first valid replica in assignment order.
    Online,
    /// Like `Online`, but falls back to the first acceptable replica outside the ISR, which may lose records.
    Unclean,
}

/// The target state of a partition. Fields are initialized from the registration.
#[derive(Clone, Copy, Debug)]
pub struct PartitionChangeBuilder<'a> {
    registration: PartitionRegistration,
    acceptable: NodeList,
    /// The effective `min.insync.replicas`.
    pub(super) min_isr: u32,
    features: &'a Features,
    /// The kind of election.
    pub election: Election,
    /// The target ISR.
    pub target_isr: NodeList,
    /// The target replica list.
    pub target_replicas: NodeList,
    /// The replicas that a reassignment removes.
    pub target_removing: NodeList,
    /// The replicas that a reassignment adds.
    pub target_adding: NodeList,
    /// The target leader recovery state.
    pub target_recovery: LeaderRecoveryState,
    /// Replicas that returned after an unclean shutdown. They may have lost records, so they leave the ELR.
    pub unclean_shutdown: NodeList,
    /// Whether the last known ELR holds only the last leader, which may be elected when both ISR and ELR are empty
    /// (`useLastKnownLeaderInBalancedRecovery`). Kafka disables this only in tests.
    pub use_last_known_leader: bool,
    pub(super) hooks: ElectionHooks,
    /// Replicas whose log directory is set by this change, and their directories.
    moved: (NodeList, Directories),
    target_elr: NodeList,
    target_last_known_elr: NodeList,
}

/// A non-empty change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionChangeResult {
    /// The record's fields.
    pub change: PartitionChange,
    /// How the new leader was chosen; `None` when the record names no new leader.
    pub choice: Option<LeaderChoice>,
}

impl<'a> PartitionChangeBuilder<'a> {
    /// Starts a change to `registration` in which only `acceptable` replicas may lead. By default it only ensures a
    /// valid leader.
    pub fn new(
        registration: PartitionRegistration,
        acceptable: NodeList,
        min_isr: u32,
        features: &'a Features,
    ) -> PartitionChangeBuilder<'a> {
        PartitionChangeBuilder {
            registration,
            acceptable,
            min_isr,
            features,
            election: Election::Online,
            target_isr: registration.isr,
            target_replicas: registration.replicas,
            target_removing: registration.removing,
            target_adding: registration.adding,
            target_recovery: registration.recovery,
            unclean_shutdown: NodeList::EMPTY,
            use_last_known_leader: true,
            hooks: ElectionHooks::default(),
            moved: (NodeList::EMPTY, Directories::default()),
            target_elr: registration.elr,
            target_last_known_elr: registration.last_known_elr,
        }
    }

    /// Assigns `replicas` to the disks that `disk_of` returns. All other replicas stay in their directories.
    pub(crate) fn set_directories(&mut self, replicas: NodeList, disk_of: impl Fn(NodeId) -> DiskNumber) {
        self.moved = (replicas, Directories::of(&replicas, disk_of));
    }

    /// The record to write; `None` when nothing would change.
    pub fn build(self) -> Option<PartitionChangeResult> {
        PartitionChangeBuilder { hooks: self.hooks.without_override(), ..self }
            .build_recording(&mut Vec::new())
    }

    /// Like [`Self::build`], and appends the evaluations of a student's rule to `calls`. It also obeys an override.
    pub(super) fn build_recording(mut self, calls: &mut Vec<RuleCall>) -> Option<PartitionChangeResult> {
        self.settle_targets();
        let mut change = PartitionChange::default();
        let candidates = self.candidates();
        let elected = candidates.choose_leader();
        let elected = seam::leader(&self.hooks, &candidates, elected, calls);
        let choice = self.write_leader(elected, &mut change);
        self.bump_for_dropped_replicas(&mut change);
        self.write_elr(&mut change);
        // An unclean election has already set the ISR. The ISR may become empty only with ELR, which tracks the other
        // replicas that have every committed record.
        if change.isr.is_none()
            && (!self.target_isr.is_empty() || self.features.elr)
            && self.target_isr != self.registration.isr
        {
            change.isr = Some(self.target_isr);
        }
        self.bump_for_shrunk_isr(&mut change);
        self.write_last_known_leader(&mut change);
        self.write_assignment(&mut change);
        if self.target_recovery != self.registration.recovery {
            change.recovery = Some(self.target_recovery);
        }
        (!change.is_empty()).then_some(PartitionChangeResult { change, choice })
    }

    /// Determines the replicas, ISR and ELR from which the leader is chosen.
    pub(super) fn settle_targets(&mut self) {
        self.maybe_complete_reassignment();
        self.populate_elr();
    }

    fn maybe_complete_reassignment(&mut self) {
        let ongoing = Reassignment {
            removing: self.target_removing,
            adding: self.target_adding,
            replicas: self.target_replicas,
        };
        let Some(Completed { replicas, isr }) = ongoing.maybe_complete(&self.target_isr, self.features)
        else {
            return;
        };
        self.target_isr = isr;
        self.target_replicas = replicas;
        self.target_removing = NodeList::EMPTY;
        self.target_adding = NodeList::EMPTY;
    }

    /// While the ISR is below min.insync.replicas the high watermark cannot advance, so any replica that leaves the ISR
    /// from then on has every committed record, unless it loses data.
    fn populate_elr(&mut self) {
        if !self.features.elr {
            return;
        }
        if check!(MinIsrMet, self.target_isr.len() >= self.min_isr) {
            self.target_elr = NodeList::EMPTY;
            self.target_last_known_elr = NodeList::EMPTY;
            return;
        }
        let candidates = self.registration.isr.iter().fold(self.target_elr, NodeList::with);
        let outside = |id: &NodeId| !self.target_isr.contains(*id);
        let intact = |id: &NodeId| !self.unclean_shutdown.contains(*id);
        let stays =
            |id: &NodeId| self.features.dropped_replicas_stay_in_elr || self.target_replicas.contains(*id);
        let eligible = candidates.iter().filter(outside).filter(intact).filter(stays);
        self.target_elr = eligible.collect::<NodeList>().sorted();
        let known = self.target_last_known_elr.iter().fold(candidates, NodeList::with);
        let lost = known.iter().filter(outside).filter(|id| !self.target_elr.contains(*id));
        self.target_last_known_elr = lost.collect::<NodeList>().sorted();
    }

    fn candidates(&self) -> Candidates<'_> {
        let recovers = self.features.elr && self.use_last_known_leader;
        Candidates {
            election: self.election,
            leader: self.registration.leader,
            replicas: &self.target_replicas,
            isr: &self.target_isr,
            elr: &self.target_elr,
            last_known_elr: if recovers { &self.registration.last_known_elr } else { &NodeList::EMPTY },
            available: &self.acceptable,
            features: self.features,
        }
    }

    /// Applies the result of the election. Returns how the leader was chosen, if there is a new one.
    fn write_leader(
        &mut self,
        elected: Option<Elected>,
        change: &mut PartitionChange,
    ) -> Option<LeaderChoice> {
        let leader = elected.map(|elected| elected.leader);
        if leader == self.registration.leader {
            return None;
        }
        change.leader = Some(leader);
        let Elected { leader, choice } = elected?;
        if self.target_elr.contains(leader) {
            self.target_isr = NodeList::of(&[leader]);
            self.target_elr = self.target_elr.without(leader);
        }
        if !matches!(choice, LeaderChoice::LastKnown | LeaderChoice::Unclean) {
            return Some(choice);
        }
        // The remaining replicas may all lack committed records, so the new leader's log becomes authoritative.
        change.isr = Some(NodeList::of(&[leader]));
        if self.features.leader_recovery_state && self.registration.recovery == LeaderRecoveryState::Recovered
        {
            change.recovery = Some(LeaderRecoveryState::Recovering);
        }
        Some(choice)
    }

    /// Bumps the leader epoch when a replica is removed, so that it stops fetching and cannot rejoin the ISR.
    fn bump_for_dropped_replicas(&self, change: &mut PartitionChange) {
        if change.leader.is_none() && !self.registration.replicas.is_subset_of(&self.target_replicas) {
            change.leader = Some(self.registration.leader);
        }
    }

    fn bump_for_shrunk_isr(&self, change: &mut PartitionChange) {
        let shrinks = change.isr.is_some_and(|isr| !self.registration.isr.is_subset_of(&isr));
        if self.features.leader_epoch_bump_on_shrink && change.leader.is_none() && shrinks {
            change.leader = Some(self.registration.leader);
        }
    }

    /// An unclean election clears the ELR, because the new leader's log defines what is committed.
    fn write_elr(&mut self, change: &mut PartitionChange) {
        if change.isr.is_some() || !self.features.elr {
            self.target_elr = NodeList::EMPTY;
            self.target_last_known_elr = NodeList::EMPTY;
        }
        if self.target_elr != self.registration.elr {
            change.elr = Some(self.target_elr);
        }
        if !self.use_last_known_leader && self.target_last_known_elr != self.registration.last_known_elr {
            change.last_known_elr = Some(self.target_last_known_elr);
        }
    }

    /// The last known ELR holds the last leader for as long as the partition is leaderless, whether or not the ISR is
    /// empty (`maybeUpdateLastKnownLeader`).
    fn write_last_known_leader(&self, change: &mut PartitionChange) {
        if !self.features.elr || !self.use_last_known_leader {
            return;
        }
        let before = &self.registration;
        match (change.leader, before.leader) {
            (Some(None), Some(last)) if before.last_known_elr.is_empty() => {
                change.last_known_elr = Some(NodeList::of(&[last]));
            }
            (Some(Some(_)), _) if !before.last_known_elr.is_empty() => {
                change.last_known_elr = Some(NodeList::EMPTY);
            }
            _ => {}
        }
    }

    fn write_assignment(&self, change: &mut PartitionChange) {
        let before = &self.registration;
        let differs = |target: NodeList, before: NodeList| (target != before).then_some(target);
        if !self.target_replicas.is_empty() {
            change.replicas = differs(self.target_replicas, before.replicas);
            let (moved, disks) = &self.moved;
            let disk_of = |id| disks.get(moved, id).or_else(|| before.disk_of(id)).unwrap_or_default();
            let directories = Directories::of(&self.target_replicas, disk_of);
            change.directories = (directories != before.directories).then_some(directories);
        }
        change.removing = differs(self.target_removing, before.removing);
        change.adding = differs(self.target_adding, before.adding);
    }
}
