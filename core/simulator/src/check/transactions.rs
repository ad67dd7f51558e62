//! Transaction invariants (KIP-98, KIP-890).
//!
//! T1 AllOrNothing: a read_committed consumer gets every record of a committed transaction, and none from any other.
//! Source: KIP-98, "isolation.level".
//! T2 EndsAsDecided: a leader ends a transaction only as its coordinator decided, and only after that decision is
//! committed. Source: `TransactionCoordinator.endTransaction`: PrepareCommit or PrepareAbort comes first.
//! T3 StableOffset: the last stable offset never passes a record whose transaction has no committed marker. Source:
//! `UnifiedLog.lastStableOffset`.
//! T4 KnownTransaction: every open transaction in a log is known to a coordinator, which eventually ends it. Source:
//! KIP-890.
//!
//! A coordinator's decisions are read from the committed records in its log. Nothing is checked if the guarantees of
//! that log or of the partition are void.

use super::findings::{Findings, Subject};
use super::seen::partition::{PartitionGhost, Partitions};
use super::seen::replica::ReplicaStep;
use super::seen::truth::Truth;
use super::table::InvariantId;
use kraftscope_protocol::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::RecordAttributes;
use kraftscope_protocol::sequence::ProducerId;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::transaction::{TRANSACTIONS_TOPIC, TransactionMetadata, record};

/// The state committed by transaction coordinators.
#[derive(Clone, Debug, Default)]
pub(super) struct TransactionGhost {
    /// The offset up to which each coordinator log has been read.
    read: ShortMap<TopicPartition, Offset>,
    states: ShortMap<Text, TransactionMetadata>,
}

impl TransactionGhost {
    /// Checks a broker after it has handled an input.
    pub(super) fn observe(
        &mut self,
        truth: &Truth,
        partitions: &Partitions,
        (broker, notes): (NodeId, &[Note]),
        findings: &mut Findings,
    ) {
        let is_about = |note: &Note| {
            matches!(note, Note::TransactionOpened { .. } | Note::TransactionMarkerWritten { .. })
        };
        if !notes.iter().any(is_about) || !self.follow(truth, partitions) {
            return;
        }
        // Anything that a stale leader appends to its log will be truncated.
        let leads = |partition| {
            truth.image.partitions.get(&partition).is_some_and(|found| found.leader == Some(broker))
        };
        let is_forced = notes.iter().any(|note| matches!(note, Note::TransactionForceAborted { .. }));
        for note in notes {
            match *note {
                Note::TransactionOpened { partition, .. }
                | Note::TransactionMarkerWritten { partition, .. }
                    if !leads(partition) => {}
                Note::TransactionOpened { partition, producer_id, offset, .. } => {
                    let known = self.state_of(producer_id);
                    let known = known.is_some_and(|state| state.partitions.contains(&partition));
                    findings.check(InvariantId::T4, known, Subject::copy(partition, broker).at(offset));
                }
                Note::TransactionMarkerWritten { partition, producer_id, commit, first, offset, .. }
                    if first < offset && !is_forced =>
                {
                    let decided = self.state_of(producer_id).and_then(|state| state.state.decision());
                    findings.check(
                        InvariantId::T2,
                        decided == Some(commit),
                        Subject::copy(partition, broker).at(offset),
                    );
                }
                _ => {}
            }
        }
    }

    fn state_of(&self, producer: ProducerId) -> Option<&TransactionMetadata> {
        self.states.values().find(|state| state.producer.producer_id == producer)
    }

    /// Reads the coordinators' newly committed records. Returns whether their guarantees still hold.
    fn follow(&mut self, truth: &Truth, partitions: &Partitions) -> bool {
        let Some(topic) = truth.image.topic_named(TRANSACTIONS_TOPIC) else { return false };
        for ghost in partitions.ghosts.iter().filter(|ghost| ghost.id.topic == topic) {
            if ghost.void.is_some() {
                return false;
            }
            let from = self.read.insert(ghost.id, ghost.committed.end()).unwrap_or_default();
            for (_, entry) in ghost.committed.iter(from, ghost.committed.end()) {
                record::apply(&mut self.states, &entry.body);
            }
        }
        true
    }
}

/// Checks the records visible to read_committed consumers on a replica that has changed.
pub(super) fn check(
    ghost: &mut PartitionGhost,
    look: &ReplicaStep<'_>,
    subject: Subject,
    findings: &mut Findings,
) {
    let stable = look.replica.last_stable_offset(look.now.hw).min(ghost.committed.end());
    if ghost.void.is_some() || stable <= ghost.stable {
        return;
    }
    let from = ghost.stable.max(ghost.committed.start());
    for offset in ghost.last_offsets(from, stable) {
        let is_open = ghost.is_transactional(offset) && ghost.is_committed(offset).is_none();
        findings.check(InvariantId::T3, !is_open, subject.at(offset));
    }
    ghost.stable = stable;
}

impl PartitionGhost {
    /// Whether the committed record at `offset` belongs to a transaction.
    fn is_transactional(&self, offset: Offset) -> bool {
        self.committed.get(offset).is_some_and(|entry| entry.body.is_transactional())
    }

    /// Whether the transaction of the record at `offset` committed, or `None` if it has no committed marker.
    fn is_committed(&self, offset: Offset) -> Option<bool> {
        let producer = self.committed.get(offset)?.body.stamp.producer_id;
        let mut later = self.committed.iter(offset, self.committed.end()).map(|(_, entry)| &entry.body);
        let end = later.find(|record| record.is_control() && record.stamp.producer_id == producer)?;
        Some(!end.marks.has(RecordAttributes::ABORT))
    }

    /// Whether a read_committed consumer skips the record at `offset` as aborted.
    pub(super) fn is_aborted(&self, offset: Offset) -> bool {
        self.is_transactional(offset) && self.is_committed(offset) == Some(false)
    }

    /// The first committed record at or after `from` that every consumer must receive.
    pub(super) fn next_record(&self, from: Offset) -> Offset {
        let is_nothing = |&offset: &Offset| {
            self.is_aborted(offset)
                || self.removed.contains(offset)
                || self.committed.get(offset).is_some_and(|entry| entry.body.is_control())
        };
        (from.0..).map(Offset).find(|offset| !is_nothing(offset)).unwrap_or(from)
    }

    /// Checks a read_committed consumer that received the record at `offset` after the records before `expected`.
    pub(super) fn check_reader(
        &self,
        expected: Offset,
        offset: Offset,
        subject: Subject,
        findings: &mut Findings,
    ) {
        let counts = |at| !self.is_transactional(at) || self.is_committed(at) == Some(true);
        findings.check(InvariantId::T1, counts(offset), subject);
        let passed = self
            .last_offsets(expected, offset)
            .filter(|&at| !self.removed.contains(at))
            .find(|&at| self.is_transactional(at) && self.is_committed(at) != Some(false));
        findings.check(InvariantId::T1, passed.is_none(), subject);
    }
}
