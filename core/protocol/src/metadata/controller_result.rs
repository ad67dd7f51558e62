//! The controller's result for one request: records to append as one atomic batch, and notes to emit.
//!
//! Source: `ControllerResult`. A result is computed from the image and has no side effects. Its records and notes
//! take effect together when the batch is appended.

use crate::id::TopicPartition;
use crate::metadata::change::PartitionChangeResult;
use crate::metadata::reassignment::Reassignment;
use crate::note::{ChangeReason, Note};
use crate::record::{MetadataRecord, PartitionRegistration};
use crate::rule::RuleCall;
use alloc::vec::Vec;

/// Records, and notes about them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ControllerResult {
    /// The records to append atomically, in this order.
    pub records: Vec<MetadataRecord>,
    /// The notes to emit once the records are appended.
    pub notes: Vec<Note>,
    /// The evaluations of a student's rule that led to the result.
    pub rule_calls: Vec<RuleCall>,
}

impl ControllerResult {
    /// An empty result.
    pub(crate) const fn new() -> ControllerResult {
        ControllerResult { records: Vec::new(), notes: Vec::new(), rule_calls: Vec::new() }
    }

    /// Adds a record.
    pub(crate) fn record(&mut self, record: MetadataRecord) {
        self.records.push(record);
    }

    /// Adds a note.
    pub(crate) fn note(&mut self, note: Note) {
        self.notes.push(note);
    }

    /// Adds a change to a partition whose state was `before`, with notes on its leader and ISR. Returns the new
    /// registration.
    pub(crate) fn change(
        &mut self,
        partition: TopicPartition,
        before: &PartitionRegistration,
        built: PartitionChangeResult,
        reason: ChangeReason,
    ) -> PartitionRegistration {
        let change = built.change;
        let after = before.merge(&change);
        self.record(MetadataRecord::PartitionChange { partition, change });
        if let (Some(leader), Some(choice)) = (after.leader, built.choice) {
            self.note(Note::LeaderElected {
                partition,
                leader,
                leader_epoch: after.leader_epoch,
                replicas: after.replicas,
                isr: after.isr,
                choice,
                reason,
            });
        }
        if change.leader == Some(None) && before.leader.is_some() {
            let leader_epoch = after.leader_epoch;
            let isr = after.isr;
            self.note(Note::PartitionLeaderless { partition, leader_epoch, isr, reason });
        }
        if before.isr != after.isr {
            let old = before.isr;
            let new = after.isr;
            let partition_epoch = after.partition_epoch;
            self.note(Note::IsrChanged { partition, old, new, partition_epoch, reason });
        }
        self.note_reassignment(partition, before, &after);
        if before.elr != after.elr {
            self.note(Note::ElrChanged { partition, old: before.elr, new: after.elr, isr: after.isr });
        }
        after
    }

    /// Adds notes on changes to the replica list.
    fn note_reassignment(
        &mut self,
        partition: TopicPartition,
        before: &PartitionRegistration,
        after: &PartitionRegistration,
    ) {
        let PartitionRegistration { replicas, isr, adding, removing, .. } = *after;
        let was = Reassignment::of(before);
        let is = Reassignment::of(after);
        if is == was {
            return;
        }
        if is.is_in_progress() {
            return self.note(Note::ReassignmentBegan { partition, replicas, adding, removing });
        }
        let kept = !was.removing.is_empty() && was.removing.is_subset_of(&replicas);
        if kept || !was.adding.is_subset_of(&replicas) {
            self.note(Note::ReassignmentCancelled { partition, replicas });
        } else {
            self.note(Note::ReassignmentCompleted { partition, replicas, isr });
        }
    }
}
