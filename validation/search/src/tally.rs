//! Statistics about runs.

use kraftscope_core::check::VoidReason;
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use serde::Serialize;

/// Totals over a set of runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Tally {
    /// The number of runs.
    pub seeds: u64,
    /// The number of events.
    pub steps: u64,
    /// Inputs handled by processes.
    pub handled: u64,
    /// Leaders elected, for partitions and for the metadata quorum.
    pub elections: u64,
    /// Records committed, excluding metadata.
    pub commits: u64,
    /// Process crashes.
    pub crashes: u64,
    /// Links cut, counting each direction separately.
    pub partitions: u64,
    /// Invariant violations.
    pub violations: u64,
    /// Partitions whose guarantees were voided by an unclean election.
    pub void_unclean: u64,
    /// Partitions whose guarantees were voided because the only electable replica had lost records.
    pub void_lost_records: u64,
    /// Partitions whose guarantees were voided because a leader forgot an ISR proposal.
    pub void_forgotten: u64,
    /// Partitions whose guarantees were voided because a leader had not seen an increase in min.insync.replicas.
    pub void_min_isr: u64,
}

impl Tally {
    /// Counts the notes of one step.
    pub(crate) fn note(&mut self, notes: &[Note]) {
        for note in notes {
            match note {
                Note::LeaderElected { .. } | Note::BecameQuorumLeader { .. } => self.elections += 1,
                Note::HighWatermarkAdvanced { from, to, .. } | Note::RaftCommitted { from, to, .. } => {
                    self.commits += to.0.saturating_sub(from.0);
                }
                Note::Crashed { .. } => self.crashes += 1,
                Note::LinkCut { .. } => self.partitions += 1,
                _ => {}
            }
        }
    }

    /// Adds the final counts of a finished run.
    pub(crate) fn finish(&mut self, sim: &Sim) {
        self.seeds += 1;
        self.steps += sim.event().0;
        self.handled += sim.handled();
        for (_, why) in sim.checker().into_iter().flat_map(|checker| checker.void()) {
            match why {
                VoidReason::UncleanElection { .. } => self.void_unclean += 1,
                VoidReason::LeaderLostRecords { .. } => self.void_lost_records += 1,
                VoidReason::ForgottenProposal { .. } => self.void_forgotten += 1,
                VoidReason::MinIsrUnheardOf { .. } => self.void_min_isr += 1,
                VoidReason::DroppedReplicaEligible { .. }
                | VoidReason::TopicDeleted { .. }
                | VoidReason::TooManyLosses { .. }
                | VoidReason::MemberForgot { .. } => {}
                VoidReason::NoAcksAll
                | VoidReason::NoIdempotence
                | VoidReason::Disordered { .. }
                | VoidReason::ElrOff
                | VoidReason::NoIsr
                | VoidReason::NoGroups
                | VoidReason::ReadsUnconfirmed
                | VoidReason::MinIsrNotEnforced => {}
            }
        }
    }

    /// Adds the totals of other runs.
    pub fn add(&mut self, other: &Tally) {
        self.seeds += other.seeds;
        self.steps += other.steps;
        self.handled += other.handled;
        self.elections += other.elections;
        self.commits += other.commits;
        self.crashes += other.crashes;
        self.partitions += other.partitions;
        self.violations += other.violations;
        self.void_unclean += other.void_unclean;
        self.void_lost_records += other.void_lost_records;
        self.void_forgotten += other.void_forgotten;
        self.void_min_isr += other.void_min_isr;
    }
}
