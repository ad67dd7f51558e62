//! An idempotent producer's id, epoch and per-partition sequence numbers.
//!
//! This module knows nothing about records, brokers or clocks; [`super::idempotence`] applies its decisions.
//! Invariants: within a producer epoch, each sequence number of a partition is assigned to only one record; a batch
//! keeps its sequence number as long as a broker may have appended it; sequence numbers restart only in a new epoch.
//! Source: `TransactionManager` without a transactional id, `TxnPartitionMap`, `TxnPartitionEntry`; KIP-98, KIP-360.
//!
//! See [`super::transactional`] for producers with a transactional id. Left out: fatal errors (there are no
//! authorization failures here); before KIP-360 (2.5), a gap made the producer request a new id instead of a new epoch.

use super::batch::Batch;
use crate::id::{Correlation, NodeId, Offset, TopicPartition};
use crate::sequence::{ProducerEpoch, ProducerIdAndEpoch, Sequence};
use crate::short::ShortMap;
use crate::sort::Order;
use crate::time::Time;
use crate::wire::ErrorCode;
use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use serde::Serialize;

/// The progress of obtaining a producer id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum InitProducerId {
    /// No id is needed at the moment.
    #[default]
    Idle,
    /// An id must be requested (`INITIALIZING`).
    Wanted {
        /// The broker the producer is connecting to.
        target: Option<NodeId>,
        /// The end of the backoff after an error.
        not_before: Time,
    },
    /// The request is in flight.
    InFlight(Correlation),
}

/// The sort key of an incomplete batch that has a sequence number (`PRODUCER_BATCH_COMPARATOR`).
type BatchKey = (ProducerIdAndEpoch, Sequence);

/// The sequence state of one partition.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TxnPartitionEntry {
    /// The producer id and epoch that the sequence numbers belong to.
    pub producer: ProducerIdAndEpoch,
    /// The sequence number of the next record.
    pub next_sequence: Sequence,
    /// The highest acknowledged sequence number.
    pub last_acked_sequence: Option<Sequence>,
    /// The offset of the last acknowledged record.
    last_acked_offset: Option<Offset>,
    /// The incomplete batches that have a sequence number, in order. They are in flight or waiting for a retry.
    in_flight: Vec<BatchKey>,
}

impl Default for TxnPartitionEntry {
    fn default() -> TxnPartitionEntry {
        TxnPartitionEntry {
            producer: ProducerIdAndEpoch::NONE,
            next_sequence: Sequence::FIRST,
            last_acked_sequence: None,
            last_acked_offset: None,
            in_flight: Vec::new(),
        }
    }
}

impl TxnPartitionEntry {
    /// The number of incomplete batches that have a sequence number.
    pub fn in_flight(&self) -> u32 {
        self.in_flight.len() as u32
    }

    fn is_next(&self, sequence: Sequence) -> bool {
        self.last_acked_sequence.map_or(sequence == Sequence::FIRST, |last| last.0 + 1 == sequence.0)
    }
}

/// The id, epoch and sequence state of one producer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct TransactionManager {
    /// The id and epoch for new batches.
    pub producer: ProducerIdAndEpoch,
    /// The progress of obtaining an id.
    pub init: InitProducerId,
    partitions: ShortMap<TopicPartition, TxnPartitionEntry>,
    /// Partitions in which a batch expired after being sent, with the sequence number that follows that batch. No new
    /// sequence numbers are assigned there until it is known whether the batch was appended.
    unresolved: ShortMap<TopicPartition, Sequence>,
    /// Partitions whose batches will be renumbered in the next epoch.
    to_rewrite: BTreeSet<TopicPartition>,
    epoch_bump_required: bool,
}

impl TransactionManager {
    /// Whether the producer has an id.
    pub const fn has_producer_id(&self) -> bool {
        self.producer.is_some()
    }

    /// The sequence state of every partition that has been written to.
    pub const fn partitions(&self) -> &ShortMap<TopicPartition, TxnPartitionEntry> {
        &self.partitions
    }

    /// Whether `partition` has an expired batch that may or may not have been appended.
    pub fn has_unresolved_sequence(&self, partition: TopicPartition) -> bool {
        self.unresolved.contains_key(&partition)
    }

    /// Whether `first`, the batch at the head of its queue, can be drained (`shouldStopDrainBatchesForPartition`). If
    /// so, assigns its sequence number. An existing number is kept, because the batch may already have been appended
    /// with it.
    pub(crate) fn admit(&mut self, first: &mut Batch) -> bool {
        if !self.has_producer_id() {
            return false;
        }
        let producer = self.producer;
        let unresolved = self.has_unresolved_sequence(first.partition);
        let entry = self.partitions.entry(first.partition).or_default();
        if first.has_sequence() {
            // A retried batch waits for the batches before it.
            return entry.in_flight.first().is_none_or(|&(_, sequence)| sequence == first.base_sequence);
        }
        // The next sequence number is unknown until the expired batch is resolved.
        if unresolved {
            return false;
        }
        if entry.producer != producer {
            // A batch from the new epoch must not overtake batches from the old one.
            if !entry.in_flight.is_empty() {
                return false;
            }
            entry.producer = producer;
            entry.next_sequence = Sequence::FIRST;
            entry.last_acked_sequence = None;
        }
        first.set_producer_state(producer, entry.next_sequence);
        entry.next_sequence = entry.next_sequence.plus(first.count());
        insert(&mut entry.in_flight, first.key());
        true
    }

    /// Completes a batch that was acknowledged or found in the log, so there are no gaps up to `last`
    /// (`handleCompletedBatch`).
    pub(crate) fn on_completed(&mut self, partition: TopicPartition, last: Sequence, key: BatchKey) {
        if let Some(entry) = self.partitions.get_mut(&partition) {
            entry.last_acked_sequence = entry.last_acked_sequence.max(Some(last));
            entry.in_flight.retain(|other| *other != key);
        }
    }

    /// The record at `offset` was acknowledged (`updateLastAckedOffset`).
    pub(super) fn on_acked_offset(&mut self, partition: TopicPartition, offset: Offset) {
        if let Some(entry) = self.partitions.get_mut(&partition) {
            entry.last_acked_offset = entry.last_acked_offset.max(Some(offset));
        }
    }

    /// Whether a log that starts at `log_start` has none of this producer's acknowledged records left.
    pub(super) fn is_deleted(&self, partition: TopicPartition, log_start: Offset) -> bool {
        self.partitions.get(&partition).and_then(|entry| entry.last_acked_offset) < Some(log_start)
    }

    /// Everything up to `last` was appended (`maybeUpdateLastAckedSequence`).
    pub(crate) fn on_acked(&mut self, partition: TopicPartition, last: Sequence) {
        if let Some(entry) = self.partitions.get_mut(&partition) {
            entry.last_acked_sequence = entry.last_acked_sequence.max(Some(last));
        }
    }

    /// Handles a batch that was reported to the application as failed (`handleFailedBatch`). `renumber` means that its
    /// sequence numbers were not used, so later batches would leave a gap. Kafka assumes this unless the retries were
    /// exhausted.
    pub(crate) fn on_failed(&mut self, batch: &Batch, renumber: bool) {
        if let Some(entry) = self.partitions.get_mut(&batch.partition) {
            entry.in_flight.retain(|other| *other != batch.key());
        }
        if renumber && batch.has_sequence() {
            self.request_epoch_bump(batch.partition);
        }
    }

    /// Tracks the parts of a batch that was split. The first keeps the key of the whole.
    pub(super) fn on_split(&mut self, parts: &[Batch]) {
        for part in parts.iter().skip(1).filter(|part| part.has_sequence()) {
            insert(&mut self.partitions.entry(part.partition).or_default().in_flight, part.key());
        }
    }

    /// Marks a batch that expired after being retried. It may or may not have been appended.
    pub(crate) fn mark_unresolved(&mut self, batch: &Batch) {
        let next = Sequence(batch.last_sequence().0 + 1);
        let known = self.unresolved.entry(batch.partition).or_insert(next);
        *known = next.max(*known);
    }

    /// Whether a rejected batch can be retried (`canRetry`). This may also request an epoch bump. A transactional
    /// producer cannot bump its own epoch and has to abort instead.
    pub(crate) fn can_retry(&mut self, batch: &Batch, error: ErrorCode, transactional: bool) -> bool {
        if error != ErrorCode::OutOfOrderSequenceNumber {
            return super::retriable::is_retriable(error);
        }
        let partition = batch.partition;
        let entry = self.partitions.get(&partition);
        let is_next =
            entry.map_or(batch.base_sequence == Sequence::FIRST, |e| e.is_next(batch.base_sequence));
        match self.unresolved.get(&partition) {
            // Another batch has to come first.
            None if batch.was_renumbered || !is_next => {}
            _ if transactional => return false,
            // This is the next expected batch, or the first after an expired one, so the log has a gap.
            None => self.request_epoch_bump(partition),
            Some(&next) if next == batch.base_sequence => self.request_epoch_bump(partition),
            Some(_) => {}
        }
        true
    }

    fn request_epoch_bump(&mut self, partition: TopicPartition) {
        self.epoch_bump_required = true;
        self.to_rewrite.insert(partition);
    }

    /// Resolves the outcome of expired batches in partitions that have nothing left in flight
    /// (`maybeResolveSequences`).
    pub(crate) fn maybe_resolve_sequences(&mut self) {
        if self.unresolved.is_empty() {
            return;
        }
        let mut lost = Vec::new();
        self.unresolved.retain(|&partition, _| {
            let Some(entry) = self.partitions.get(&partition) else { return false };
            if !entry.in_flight.is_empty() {
                return true;
            }
            if !entry.is_next(entry.next_sequence) {
                lost.push(partition);
            }
            false
        });
        lost.into_iter().for_each(|partition| self.request_epoch_bump(partition));
    }

    /// Bumps the epoch if required, discarding the id if its epochs are exhausted (`bumpIdempotentProducerEpoch`).
    /// Returns the partitions whose batches must be renumbered.
    pub(crate) fn maybe_bump_epoch(&mut self) -> Option<BTreeSet<TopicPartition>> {
        if !core::mem::take(&mut self.epoch_bump_required) {
            return None;
        }
        self.producer = match self.producer {
            ProducerIdAndEpoch { epoch: ProducerEpoch::MAX, .. } => ProducerIdAndEpoch::NONE,
            ProducerIdAndEpoch { producer_id, epoch } => {
                ProducerIdAndEpoch { producer_id, epoch: epoch.next() }
            }
        };
        Some(core::mem::take(&mut self.to_rewrite))
    }

    /// Renumbers, in order, all incomplete batches of `partition` that have a sequence number
    /// (`startSequencesAtBeginning`).
    pub(crate) fn start_at_beginning(&mut self, partition: TopicPartition, batches: &mut [&mut Batch]) {
        batches.order_by(|batch| batch.key());
        let entry = self.partitions.entry(partition).or_default();
        entry.in_flight.clear();
        let mut next = Sequence::FIRST;
        for batch in batches {
            batch.renumber(self.producer, next);
            next = next.plus(batch.count());
            entry.in_flight.push(batch.key());
        }
        entry.producer = self.producer;
        entry.next_sequence = next;
        entry.last_acked_sequence = None;
        self.unresolved.remove(&partition);
    }
}

impl TransactionManager {
    /// Adopts a new epoch from the transaction coordinator and resets all sequence numbers (`resetSequenceNumbers`).
    pub(crate) fn begin_with(&mut self, producer: ProducerIdAndEpoch) {
        *self = TransactionManager { producer, ..TransactionManager::default() };
    }

    /// Sets a partition's next sequence number. Used only by tests of sequence wraparound.
    pub fn set_next_sequence(&mut self, partition: TopicPartition, next: Sequence) {
        if let Some(entry) = self.partitions.get_mut(&partition) {
            entry.next_sequence = next;
        }
    }
}

fn insert(sorted: &mut Vec<BatchKey>, key: BatchKey) {
    let place = sorted.partition_point(|other| *other < key);
    sorted.insert(place, key);
}
