//! Batches waiting to be sent, in one queue per partition.
//!
//! The accumulator does not send anything itself. It reports which brokers have data ready, drains the batches for a
//! broker, and requeues failed batches. Invariants: a request holds at most one batch per partition; a retried batch
//! returns to the front of its queue, after any batches with lower sequence numbers; a queue is never removed.
//!
//! Each batch holds `batch.size` bytes of `buffer.memory` however few records it has, or more if its first record is
//! larger.
//! Source: `RecordAccumulator`, `BufferPool`.
//!
//! Left out: flush; the estimate of the compression ratio, because the ratio is known.

use super::batch::Batch;
use super::metadata::Metadata;
use super::murmur2::partition_for_key;
use super::partitioner::{BuiltInPartitioner, LoadStats, PartitionerContext};
use super::transaction::TransactionManager;
use crate::config::Settings;
use crate::id::{NodeId, TopicId, TopicPartition};
use crate::node::Out;
use crate::partition_map::PartitionMap;
use crate::record::Record;
use crate::short::{ShortMap, ShortSet};
use crate::time::Time;
use alloc::collections::{BTreeSet, VecDeque};
use alloc::vec::Vec;
use serde::Serialize;

/// The batch queues, and the sticky partitioner of each topic.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct RecordAccumulator {
    /// The batches of each partition, in send order.
    pub queues: PartitionMap<VecDeque<Batch>>,
    /// The sticky partitioner of each topic.
    pub partitioners: ShortMap<TopicId, BuiltInPartitioner>,
    /// For each broker, the last partition with a batch that a drain visited. The next drain starts there
    /// (`nodesDrainIndex`).
    drained_last: ShortMap<NodeId, TopicPartition>,
    /// The bytes of `buffer.memory` that incomplete batches hold.
    memory: u64,
}

/// A record to be appended to a partition's queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProducerRecord {
    /// The destination topic.
    pub topic: TopicId,
    /// The partition, if the application chose it.
    pub partition: Option<u16>,
    /// The record or series to send.
    pub record: Record,
}

/// The result of checking which batches are ready to send (`ReadyCheckResult`).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ready {
    /// The brokers that have a batch ready.
    pub nodes: ShortSet<NodeId>,
    /// When the next batch becomes ready, if any batch is waiting on a timer.
    pub next: Option<Time>,
    /// Whether any batch is for a partition with no known leader.
    pub unknown_leader: bool,
}

impl RecordAccumulator {
    /// Appends as much of a series as fits into one batch, and returns the partition and the number of records. That is
    /// 0 if they need a new batch and there is no room for its `memory`.
    ///
    /// The partition is the one that the application chose, the one that the key hashes to, or the sticky partition.
    /// The topic's partitions must be known.
    pub fn try_append(
        &mut self,
        (what, memory): (ProducerRecord, u32),
        metadata: &Metadata,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> (TopicPartition, u32) {
        let ProducerRecord { topic, partition, mut record } = what;
        let keyed = !record.key.is_empty() && !settings.partitioner_ignore_keys;
        let chosen = match partition {
            None if keyed => Some(partition_for_key(record.key.as_bytes(), metadata.partition_count(topic))),
            chosen => chosen,
        };
        if let Some(partition) = chosen {
            let partition = TopicPartition { topic, partition };
            return (partition, self.push(partition, (record, memory), settings, now).0);
        }
        let size = record.size.unwrap_or(1).max(1);
        let max = settings.batch_records;
        let choice = PartitionerContext { topic, metadata, settings, producer: record.producer };
        let sticky = self.partitioners.entry(topic).or_default();
        let mut partition = TopicPartition { topic, partition: sticky.current(choice, out) };
        // A switch that was deferred while the last batch had space happens once that batch is full
        // (`partitionChanged`).
        if all_full(self.queues.get(&partition), size, max) && sticky.maybe_switch(0, true, choice, out) {
            partition.partition = sticky.current(choice, out);
        }
        // The partitioner switches after twice `batch.size` at the latest.
        record.count =
            record.count.min(max.saturating_mul(2).saturating_sub(sticky.produced).div_ceil(size).max(1));
        let (count, bytes) = self.push(partition, (record, memory), settings, now);
        let may_switch = all_full(self.queues.get(&partition), 1, max);
        self.partitioners.entry(topic).or_default().maybe_switch(bytes, may_switch, choice, out);
        (partition, count)
    }

    /// Adds records to the last batch of a queue or to a new one. Returns their number and size.
    fn push(
        &mut self,
        partition: TopicPartition,
        (record, memory): (Record, u32),
        settings: &Settings,
        now: Time,
    ) -> (u32, u32) {
        let queue = self.queues.get_or_insert_with(partition, VecDeque::new);
        let size = record.size.unwrap_or(1);
        if let Some(batch) = queue.back_mut()
            && let count @ 1.. = batch.capacity_for(size, settings.batch_records).min(record.count)
        {
            let before = batch.bytes();
            batch.push(Record { count, ..record });
            return (count, (batch.bytes() - before) as u32);
        }
        if self.memory + u64::from(memory) > u64::from(settings.buffer_memory) {
            return (0, 0);
        }
        self.memory += u64::from(memory);
        let first =
            Record { count: Batch::capacity(&record, settings.batch_records).min(record.count), ..record };
        let mut batch = Batch::new(partition, first, now);
        batch.memory = memory;
        queue.push_back(batch);
        (first.count, first.bytes() as u32)
    }

    /// Frees the memory of a batch that is complete (`deallocate`).
    pub(super) fn release(&mut self, batch: &Batch) {
        self.memory -= u64::from(batch.memory);
    }

    /// The bytes of `buffer.memory` that are in use.
    pub const fn memory(&self) -> u64 {
        self.memory
    }

    /// The partitions that have a queued batch, in order. Most queues are empty, so the sender scans them once per input
    /// and then visits only these.
    pub(super) fn waiting_partitions(&self) -> Vec<TopicPartition> {
        let mut waiting = Vec::new();
        for (&partition, queue) in &self.queues {
            if !queue.is_empty() {
                waiting.push(partition);
            }
        }
        waiting
    }

    /// Finds the brokers that have a batch ready, skipping `muted` partitions, which are awaiting a response (`ready`).
    /// Also updates the load statistics for the sticky partitioner.
    pub fn ready(
        &mut self,
        metadata: &Metadata,
        muted: &BTreeSet<TopicPartition>,
        settings: &Settings,
        now: Time,
    ) -> Ready {
        self.ready_and_expiry(&self.waiting_partitions(), metadata, muted, settings, now).0
    }

    /// [`RecordAccumulator::ready`] and [`RecordAccumulator::next_expiry`] in one pass over the `waiting` partitions.
    pub(super) fn ready_and_expiry(
        &mut self,
        waiting: &[TopicPartition],
        metadata: &Metadata,
        muted: &BTreeSet<TopicPartition>,
        settings: &Settings,
        now: Time,
    ) -> (Ready, Option<Time>) {
        self.update_load_stats(metadata, settings);
        let mut ready = Ready::default();
        let mut expiry = None;
        for &partition in waiting {
            let Some(queue) = self.queues.get_mut(&partition) else { continue };
            let batches = queue.len();
            let Some(batch) = queue.front_mut() else { continue };
            let deadline = batch.deadline(settings);
            expiry = Some(expiry.map_or(deadline, |expiry| deadline.min(expiry)));
            let known = metadata.partitions.get(&partition);
            batch.maybe_update_leader_epoch(known.and_then(|known| known.epoch));
            let Some(leader) = known.and_then(|known| known.leader) else {
                ready.unknown_leader = true;
                continue;
            };
            if muted.contains(&partition) {
                continue;
            }
            let full = batches > 1 || batch.is_full(settings.batch_records);
            let due = batch.backs_off_until(now).or_else(|| {
                let lingers_until = batch.last_attempt + settings.linger;
                (!full && lingers_until > now).then_some(lingers_until)
            });
            match due {
                None => {
                    ready.nodes.insert(leader);
                }
                Some(due) => ready.next = Some(ready.next.map_or(due, |next| next.min(due))),
            }
        }
        (ready, expiry)
    }

    /// Updates the load statistics of each topic that has a queue for every partition (KIP-794).
    fn update_load_stats(&mut self, metadata: &Metadata, settings: &Settings) {
        for (&topic, sticky) in &mut self.partitioners {
            let queues = self.queues.of_topic(topic);
            let all = queues.len() as u32;
            let weighs = settings.partitioner_adaptive_partitioning_enable
                && all >= u32::from(metadata.partition_count(topic));
            sticky.load = None;
            if weighs {
                let led = queues.iter().filter(|(partition, _)| metadata.leader(*partition).is_some());
                let mut lengths = Vec::with_capacity(all as usize);
                lengths.extend(led.map(|(partition, queue)| (partition.partition, queue.len() as u32)));
                sticky.load = LoadStats::of(lengths.iter().copied(), all);
            }
        }
    }

    /// Takes the first batch of every partition that `node` leads, unless that batch is backing off. Batches that are
    /// still lingering are included. As in Kafka, the drain stops at the first batch that an idempotent producer must
    /// hold back, or that would take the request past `max_bytes` (`drainBatchesForOneNode`).
    pub fn drain_up_to(
        &mut self,
        (node, max_bytes): (NodeId, u32),
        metadata: &Metadata,
        muted: &BTreeSet<TopicPartition>,
        transactions: Option<&mut TransactionManager>,
        now: Time,
    ) -> Vec<Batch> {
        self.drain_among(&self.waiting_partitions(), (node, max_bytes), metadata, muted, transactions, now)
    }

    /// [`RecordAccumulator::drain_up_to`] for the `waiting` partitions.
    pub(super) fn drain_among(
        &mut self,
        waiting: &[TopicPartition],
        (node, max_bytes): (NodeId, u32),
        metadata: &Metadata,
        muted: &BTreeSet<TopicPartition>,
        mut transactions: Option<&mut TransactionManager>,
        now: Time,
    ) -> Vec<Batch> {
        let mut bytes = 0;
        let mut batches = Vec::new();
        let mut last = None;
        let start = self.drained_last.get(&node).copied().unwrap_or_default();
        let (before, after) = waiting.split_at(waiting.partition_point(|&partition| partition < start));
        for &partition in after.iter().chain(before) {
            if metadata.leader(partition) != Some(node) || muted.contains(&partition) {
                continue;
            }
            let Some(queue) = self.queues.get_mut(&partition) else { continue };
            let Some(first) = queue.front_mut() else { continue };
            last = Some(partition);
            if first.backs_off_until(now).is_some() {
                continue;
            }
            bytes += first.bytes();
            if bytes > u64::from(max_bytes) && !batches.is_empty() {
                break;
            }
            if transactions.as_deref_mut().is_some_and(|transactions| !transactions.admit(first)) {
                break;
            }
            let Some(mut batch) = queue.pop_front() else { continue };
            batch.closed = true;
            batch.was_renumbered = false;
            batches.push(batch);
        }
        if (transactions.is_some() || bytes > u64::from(max_bytes))
            && let Some(last) = last
        {
            self.drained_last.insert(node, last);
        }
        batches
    }

    /// Returns a failed batch to the front of its queue, after any batches with lower sequence numbers (`reenqueue`,
    /// `insertInSequenceOrder`).
    pub(crate) fn reenqueue(&mut self, batch: Batch) {
        let queue = self.queues.get_or_insert_with(batch.partition, VecDeque::new);
        let comes_before = |other: &&Batch| other.has_sequence() && other.base_sequence < batch.base_sequence;
        let place = if batch.has_sequence() { queue.iter().take_while(comes_before).count() } else { 0 };
        queue.insert(place, batch);
    }

    /// [`RecordAccumulator::take_expired`] for the `waiting` partitions.
    pub(super) fn take_expired_among(
        &mut self,
        waiting: &[TopicPartition],
        settings: &Settings,
        now: Time,
    ) -> Vec<Batch> {
        let mut expired = Vec::new();
        for partition in waiting {
            let Some(queue) = self.queues.get_mut(partition) else { continue };
            while queue.front().is_some_and(|batch| batch.deadline(settings) <= now) {
                expired.extend(queue.pop_front());
            }
        }
        expired
    }

    /// Removes and returns the batches that were never sent (`abortUndrainedBatches`).
    pub(crate) fn take_unsent(&mut self) -> Vec<Batch> {
        let mut unsent = Vec::new();
        for queue in self.queues.values_mut() {
            let (sent, never): (VecDeque<Batch>, VecDeque<Batch>) =
                core::mem::take(queue).into_iter().partition(|batch| batch.closed);
            *queue = sent;
            unsent.extend(never);
        }
        unsent
    }

    /// The number of queued records.
    pub fn queued(&self) -> u32 {
        self.queues.values().flatten().map(Batch::count).sum()
    }
}

/// Whether the last batch in `queue` has no room for a record of `size` bytes (`allBatchesFull`).
fn all_full(queue: Option<&VecDeque<Batch>>, size: u32, batch_size: u32) -> bool {
    queue.and_then(VecDeque::back).is_none_or(|batch| batch.capacity_for(size, batch_size) == 0)
}
