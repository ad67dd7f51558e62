//! Invariants for the responses that clients receive and the records that they read.
//!
//! P10 AckImpliesAppend: acknowledged records are in the log of the leader that responded. Source: Jepsen.
//! P11 NeverAckAndNack: a batch has exactly one outcome. Source: Jepsen.
//! C2 NoAbortedRead: no consumer reads a record whose write definitely failed. Source: Jepsen, G1a.
//! C3 OneValuePerOffset, C7 NoReadAboveHw: a record read at an offset is the record committed there. Source: Jepsen.
//! C5 ConsumerOrder: a consumer reads consecutive offsets, except for compacted records, and moves back only on a reset
//! that it reports.
//! C15 SeesLastValues: every compacted record that a consumer skips has a later record with the same key, or the key is
//! deleted. A replica that missed a tombstone can still serve the deleted value. Source: KIP-58.
//! S14 AppliedHwMonotone, consumer side: no consumer is forced to rewind. One exception is a member that resumes at a
//! deposed leader from an offset that was committed without its leader epoch. Only that epoch would tell it that its
//! metadata is stale (KIP-320, `ConsumerCoordinator.refreshCommittedOffsetsIfNeeded`). The other is a position that was
//! deleted, because the next leader may have an older log start offset.

use super::findings::{Findings, Subject};
use super::partition_loss;
use super::seen::partition::{Acknowledged, PartitionGhost, Partitions, holds};
use super::seen::replica::replica_log;
use super::seen::truth::Truth;
use super::table::InvariantId;
use crate::world::step::Step;
use crate::world::{Slot, World};
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use kraftscope_protocol::client::Consumer;
use kraftscope_protocol::client::subscription::Consumed;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{Incarnation, LeaderEpoch, NodeId, Offset, TopicPartition};
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::{Entry, Record};
use kraftscope_protocol::short::{ShortMap, ShortSet};
use kraftscope_protocol::wire::ErrorCode;

/// The number of acknowledged batches to remember in order to detect a second outcome.
const MAX_ACKED_BATCHES: usize = 64;

/// Identifies a batch by its producer and first record.
type BatchKey = (NodeId, u32);

/// A batch with no outcome yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PendingBatch {
    acks: Acks,
    /// The leadership term of the broker that the producer last sent the batch to, believing it to be the leader.
    term: Option<LeaderTerm>,
    /// An earlier attempt may have been appended.
    tried: bool,
}

/// A term in which one incarnation of a broker leads a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LeaderTerm {
    leader: NodeId,
    incarnation: Incarnation,
    epoch: LeaderEpoch,
}

impl LeaderTerm {
    /// The broker's current term as leader of the partition, if it is the leader.
    fn of(world: &World, leader: NodeId, partition: TopicPartition) -> Option<LeaderTerm> {
        let slot = world.slot(leader)?;
        let broker = slot.process.as_ref()?.broker()?;
        let partition = broker.replicas.partition(partition).filter(|partition| partition.is_leader())?;
        Some(LeaderTerm { leader, incarnation: slot.incarnation, epoch: partition.leader_epoch })
    }
}

/// The position of a consumer that has just been assigned a partition.
const UNKNOWN_OFFSET: Offset = Offset(u64::MAX);

/// A consumer's position in one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ConsumerPosition {
    incarnation: Incarnation,
    next: Offset,
    /// The epoch of the leader that made a member discard its position.
    refused_in: Option<LeaderEpoch>,
}

/// Ghost state for clients.
#[derive(Clone, Debug, Default)]
pub(super) struct ClientGhost {
    /// Batches with no outcome yet.
    sent: ShortMap<BatchKey, PendingBatch>,
    /// The most recently acknowledged batches.
    acknowledged: VecDeque<BatchKey>,
    /// Batches that were rejected on their only attempt, before anything was appended. If the network duplicates
    /// messages, a duplicate may still be appended later.
    unwritten: ShortSet<BatchKey>,
    positions: ShortMap<NodeId, ShortMap<TopicPartition, ConsumerPosition>>,
    pub(super) any_acks_all: bool,
}

impl ClientGhost {
    /// Checks a producer after it has handled an input.
    pub(super) fn observe_producer(
        &mut self,
        world: &World,
        truth: &Truth,
        partitions: &mut Partitions,
        producer: NodeId,
        step: &Step,
        findings: &mut Findings,
    ) {
        for note in &step.notes {
            match *note {
                Note::BatchSent { partition, first, acks, attempt, leader, .. } if acks != Acks::Zero => {
                    let term = LeaderTerm::of(world, leader, partition);
                    self.sent.insert((producer, first), PendingBatch { acks, term, tried: attempt > 1 });
                }
                Note::ProduceAcknowledged { partition, base, first, count } => {
                    let from = step.delivered.map(|delivered| delivered.from);
                    let batch = Batch { producer, partition, base, first, count, from };
                    let ghost = partitions.ghost(partition);
                    self.on_acknowledged(world, truth, ghost, &batch, findings);
                }
                Note::ProduceFailed { error, first, .. } => {
                    self.on_failed(producer, first, Some(error), findings)
                }
                Note::DeliveryTimedOut { first, .. } => self.on_failed(producer, first, None, findings),
                _ => {}
            }
        }
    }

    fn on_acknowledged(
        &mut self,
        world: &World,
        truth: &Truth,
        ghost: &mut PartitionGhost,
        batch: &Batch,
        findings: &mut Findings,
    ) {
        let key = (batch.producer, batch.first);
        let sent = self.sent.remove(&key);
        let subject =
            Subject { partition: Some(ghost.id), node: Some(batch.producer), offset: Some(batch.base) };
        findings.check(InvariantId::P11, sent.is_some(), subject);
        if self.acknowledged.len() == MAX_ACKED_BATCHES {
            self.acknowledged.pop_front();
        }
        self.acknowledged.push_back(key);
        let by_all = sent.is_some_and(|sent| sent.acks == Acks::All);
        self.any_acks_all |= by_all;
        let entries = batch.entries(world, ghost, by_all);
        // An acks=1 acknowledgement may arrive after the leader's term has ended and it has truncated its log.
        let term = sent.and_then(|sent| sent.term);
        let still_leads = term.is_some_and(|term| LeaderTerm::of(world, term.leader, ghost.id) == Some(term));
        let answered = term.map(|term| term.leader) == batch.from;
        if (by_all && ghost.void.is_none()) || (still_leads && answered) {
            // A retried batch is still recognised by its sequence number after its records have been deleted.
            let deleted = batch.base < ghost.log_start();
            let found = Record::count_of(entries.iter().map(|(_, entry)| &entry.body));
            findings.check(InvariantId::P10, deleted || found == batch.count, subject);
        }
        // A batch that was acknowledged before it was committed can still be lost.
        let entries = if entries.is_empty() { batch.entries(world, ghost, false) } else { entries };
        if entries.is_empty() && !by_all && batch.has_vanished(world, ghost) {
            // Only the producer's numbers are left of it.
            let record =
                Record { count: batch.count, ..Record::new(Default::default(), batch.producer, batch.first) };
            ghost.lost.push(Acknowledged { offset: batch.base, record, by_all });
        }
        for (offset, entry) in entries {
            let acknowledged = Acknowledged { offset, record: entry.body, by_all };
            ghost.acknowledged.append(Entry { epoch: entry.epoch, body: acknowledged });
            ghost.note_if_lost(world, truth, acknowledged);
            partition_loss::check_acknowledged(ghost, world, &acknowledged, findings);
        }
    }

    fn on_failed(&mut self, producer: NodeId, first: u32, error: Option<ErrorCode>, findings: &mut Findings) {
        let key = (producer, first);
        let sent = self.sent.remove(&key);
        findings.check(InvariantId::P11, !self.acknowledged.contains(&key), Subject::node(producer));
        let once = sent.is_some_and(|sent| !sent.tried) && findings.is_orderly();
        if error == Some(ErrorCode::NotEnoughReplicas) && once {
            self.unwritten.insert(key);
        }
    }

    /// Checks a consumer after it has handled an input.
    pub(super) fn observe_consumer(
        &mut self,
        partitions: &mut Partitions,
        slot: &Slot,
        consumer: &Consumer,
        notes: &[Note],
        findings: &mut Findings,
    ) {
        if consumer.membership.is_some() {
            for (&partition, position) in consumer.positions.iter().filter(|(_, at)| at.reset_from.is_some())
            {
                self.place(slot, partition).refused_in =
                    position.current_leader.and_then(|leader| leader.epoch);
            }
        }
        for note in notes {
            if let Note::PositionReset { partition, from, to } = *note {
                let refused_in = self.place(slot, partition).refused_in.take();
                let ghost = partitions.ghost(partition);
                // A leader deletes segments without waiting for its followers, so its successor may report an older log
                // start offset (`UnifiedLog.deletableSegments`, `RemoteLogManager.cleanupExpiredRemoteLogSegments`).
                let is_deleted = from < ghost.readable_from();
                if ghost.void.is_none() && !is_deleted {
                    let subject = Subject::copy(partition, slot.id).at(to);
                    let resumes_without_epoch = self.place(slot, partition).next == UNKNOWN_OFFSET
                        && consumer.positions.get(&partition).is_some_and(|at| at.resumed_without_epoch);
                    let is_excused =
                        resumes_without_epoch && refused_in.is_some_and(|epoch| ghost.predates(epoch, from));
                    findings.check(InvariantId::S14, to >= from || is_excused, subject);
                }
                self.place(slot, partition).next = to;
            }
            // A member starts at its group's offset, which the checker learns from the first record it reads.
            if let Note::PartitionAssigned { partition, .. } = *note {
                self.place(slot, partition).next = UNKNOWN_OFFSET;
            }
        }
        // `last_step` still holds the previous input's records if this step delivered none, as with a dropped message.
        let got_some = notes.iter().any(|note| matches!(note, Note::RecordsConsumed { .. }));
        if got_some {
            for consumed in consumer.last_step.iter() {
                let ghost = partitions.ghost(consumed.partition);
                self.on_consumed(ghost, (slot, consumer.reads_committed()), consumed, findings);
            }
        }
    }

    fn on_consumed(
        &mut self,
        ghost: &mut PartitionGhost,
        (slot, reads_committed): (&Slot, bool),
        consumed: &Consumed,
        findings: &mut Findings,
    ) {
        let subject = Subject::copy(ghost.id, slot.id).at(consumed.offset);
        let place = self.place(slot, ghost.id);
        let expected = core::mem::replace(&mut place.next, consumed.end());
        ghost.consumed = ghost.consumed.max(consumed.end());
        if ghost.void.is_some() {
            return;
        }
        // Records deleted from the start of the log can no longer be read.
        let deleted = || expected < consumed.offset && consumed.offset <= ghost.readable_from();
        let begins = expected == UNKNOWN_OFFSET;
        // Consumers never see a Raft leader's first entry or records removed by compaction.
        let start = expected.max(ghost.readable_from().min(consumed.offset));
        let is_nothing = |(offset, entry): (Offset, Entry<Record>)| {
            let count = u64::from(entry.body.count);
            entry.body.is_no_op()
                || ghost.removed.count(offset, offset.plus(count)) == count
                || (reads_committed && ghost.is_aborted(offset))
        };
        let passed =
            || expected < consumed.offset && ghost.committed.series(start, consumed.offset).all(is_nothing);
        let in_order = begins || consumed.offset == expected || deleted() || passed();
        findings.check(InvariantId::C5, in_order, subject);
        if !begins && !ghost.removed.is_empty() {
            for offset in ghost.last_offsets(start, consumed.offset).filter(|&at| ghost.removed.contains(at))
            {
                findings.check(InvariantId::C15, ghost.is_replaced(offset), subject.at(offset));
            }
        }
        if reads_committed {
            let from = if begins { consumed.offset } else { start };
            ghost.check_reader(from, consumed.offset, subject, findings);
        }
        let committed =
            if consumed.end() <= ghost.committed.end() { ghost.committed.get(consumed.offset) } else { None };
        findings.check(InvariantId::C7, committed.is_some(), subject);
        if let Some(committed) = committed {
            let same =
                committed.epoch == consumed.epoch && ghost.committed.holds(consumed.offset, &consumed.record);
            findings.check(InvariantId::C3, same, subject);
        }
        let key = (consumed.record.producer, consumed.record.value);
        findings.check(InvariantId::C2, !self.unwritten.contains(&key), subject);
    }

    /// The consumer's position. Each incarnation starts at the beginning of the log.
    fn place(&mut self, slot: &Slot, partition: TopicPartition) -> &mut ConsumerPosition {
        let incarnation = slot.incarnation;
        let initial = ConsumerPosition { incarnation, next: Offset(0), refused_in: None };
        let position = self.positions.entry(slot.id).or_default().entry(partition).or_insert(initial);
        if position.incarnation != incarnation {
            *position = initial;
        }
        position
    }
}

/// A batch whose acknowledgement has arrived.
struct Batch {
    producer: NodeId,
    partition: TopicPartition,
    base: Offset,
    first: u32,
    count: u32,
    /// The broker that responded.
    from: Option<NodeId>,
}

impl Batch {
    /// Whether no replica has the batch any more, although nobody has deleted it.
    fn has_vanished(&self, world: &World, ghost: &PartitionGhost) -> bool {
        let is_own =
            |entry: Entry<Record>| entry.body.producer == self.producer && entry.body.value == self.first;
        let mut replicas = world.slots.iter().filter_map(|slot| replica_log(slot, self.partition));
        self.base >= ghost.log_start()
            && partition_loss::exists(ghost, world)
            && !replicas.any(|replica| replica.log.record(self.base).is_some_and(is_own))
    }

    /// The batch's records: from the committed log with acks=all, otherwise from the log of the broker that responded.
    /// Empty if they are missing.
    fn entries(&self, world: &World, ghost: &PartitionGhost, by_all: bool) -> Vec<(Offset, Entry<Record>)> {
        let answered =
            self.from.and_then(|from| world.slot(from)).and_then(|slot| replica_log(slot, self.partition));
        let log = if by_all && ghost.void.is_none() {
            &ghost.committed
        } else {
            match answered {
                Some(replica) => &replica.log,
                None => return Vec::new(),
            }
        };
        let first = log.record(self.base).map(|entry| entry.body);
        if first.is_none_or(|record| record.producer != self.producer || record.value != self.first) {
            return Vec::new();
        }
        log.series(self.base, self.base.plus(u64::from(self.count))).collect()
    }
}

impl PartitionGhost {
    /// Whether `epoch` is older than the committed record before `position`.
    fn predates(&self, epoch: LeaderEpoch, position: Offset) -> bool {
        let last = position.0.checked_sub(1).and_then(|last| self.committed.get(Offset(last)));
        last.is_some_and(|last| epoch < last.epoch)
    }

    /// Marks the record as lost if a leader without it has already taken over when the acknowledgement arrives.
    fn note_if_lost(&mut self, world: &World, truth: &Truth, acknowledged: Acknowledged) {
        let Some(registration) = truth.image.partitions.get(&self.id) else { return };
        let by_raft = world.genesis.mode.replication() == ReplicationPlane::Raft;
        let (leader, epoch) = match by_raft.then(|| world.raft_leader(self.id)).flatten() {
            Some((leader, epoch)) => (Some(leader), epoch),
            None => (registration.leader, registration.leader_epoch),
        };
        let Some(slot) = leader.and_then(|leader| world.slot(leader)) else { return };
        let broker = slot.process.as_ref().and_then(|process| process.broker());
        let partition = broker.and_then(|broker| broker.replicas.partition(self.id));
        let leads = partition.is_some_and(|p| p.is_leader() && p.leader_epoch == epoch);
        let log = replica_log(slot, self.id);
        if leads && log.is_some_and(|replica| !holds(&replica.log, &acknowledged)) {
            self.lost.push(acknowledged);
        }
    }
}
