//! A batch of records for one partition, from creation to completion (`ProducerBatch`).
//!
//! Left out: before 2.1, a full batch does not get its linger time on top of `request.timeout.ms`.

use super::backoff::backoff;
use crate::config::Settings;
use crate::id::{LeaderEpoch, TopicPartition};
use crate::node::Out;
use crate::record::Record;
use crate::sequence::{BatchHeader, ProducerIdAndEpoch, Sequence};
use crate::sizes::{BATCH_HEADER_BYTES, offset_delta};
use crate::time::{Span, Time};
use alloc::vec;
use alloc::vec::Vec;
use serde::Serialize;

/// The most records in a batch, because the index of a record within its batch is 16 bits wide.
pub const MAX_BATCH_RECORDS: u32 = 1 << 16;

/// Records that are sent together and appended to the log together.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Batch {
    /// The destination partition.
    pub partition: TopicPartition,
    /// The records and series; never empty.
    pub records: Vec<Record>,
    /// The part of `buffer.memory` that the batch holds until it completes.
    pub memory: u32,
    /// Whether the batch is part of one that was too large (`isSplitBatch`).
    pub was_split: bool,
    /// The number of records and the size of the batch.
    totals: (u32, u64),
    /// When the first record was appended. `delivery.timeout.ms` is measured from this time.
    pub created: Time,
    /// The number of failed send attempts.
    pub attempts: u32,
    /// The time of the last failure, or the creation time if there has been none.
    pub last_attempt: Time,
    /// The delay between the last failure and the next attempt.
    pub backoff: Span,
    /// Whether the batch has been sent, after which no records can be added.
    pub closed: bool,
    /// The producer id and epoch that the sequence number belongs to.
    pub producer: ProducerIdAndEpoch,
    /// The sequence number of the first record, once assigned.
    pub base_sequence: Sequence,
    /// Whether the sequence number was reassigned since the batch was last sent (`sequenceHasBeenReset`).
    pub was_renumbered: bool,
    /// The latest leader epoch seen for the partition.
    leader_epoch: Option<LeaderEpoch>,
    /// The value of `attempts` when that epoch was first seen.
    attempts_at_leader_change: Option<u32>,
}

impl Batch {
    /// Creates a batch with one record or series.
    pub fn new(partition: TopicPartition, record: Record, now: Time) -> Batch {
        Batch {
            partition,
            records: vec![record],
            memory: 0,
            was_split: false,
            totals: (record.count, record.bytes()),
            created: now,
            attempts: 0,
            last_attempt: now,
            backoff: Span::ZERO,
            closed: false,
            producer: ProducerIdAndEpoch::NONE,
            base_sequence: Sequence::NONE,
            was_renumbered: false,
            leader_epoch: None,
            attempts_at_leader_change: None,
        }
    }

    /// The serial number of the first record.
    pub fn first(&self) -> u32 {
        self.records.first().map_or(0, |record| record.value)
    }

    /// The number of records.
    pub(crate) fn count(&self) -> u32 {
        self.totals.0
    }

    /// The size of the batch, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.totals.1
    }

    /// Adds a record or a series that [`Batch::capacity_for`] allows.
    pub(super) fn push(&mut self, mut record: Record) {
        record.size = record.size.map(|size| size + offset_delta(self.count()).0);
        self.totals.0 += record.count;
        self.totals.1 += u64::from(record.count) * u64::from(record.size.unwrap_or(1));
        self.records.push(record);
    }

    /// Whether the batch accepts no more records, given `batch.size` (`isFull`). A larger record gets a buffer of its
    /// estimated size, which it does not quite fill.
    pub(crate) fn is_full(&self, batch_size: u32) -> bool {
        self.capacity_for(1, batch_size.max(self.memory)) == 0
    }

    /// How many more records of `size` bytes fit within `limit` (`hasRoomFor`), as one series of equal sizes.
    pub(super) fn capacity_for(&self, size: u32, limit: u32) -> u32 {
        if self.closed {
            return 0;
        }
        let left = u64::from(limit).saturating_sub(self.bytes()) as u32;
        let has_sizes = self.records.first().is_some_and(|record| record.size.is_some());
        let (extra, end) = if has_sizes { offset_delta(self.count()) } else { (0, MAX_BATCH_RECORDS) };
        (left / (size.max(1) + extra)).min(end.min(MAX_BATCH_RECORDS) - self.count())
    }

    /// How many records like this one fit into a new batch of `limit` bytes. The first always does.
    pub(super) fn capacity(record: &Record, limit: u32) -> u32 {
        let (header, max) =
            record.size.map_or((0, MAX_BATCH_RECORDS), |_| (BATCH_HEADER_BYTES, offset_delta(0).1));
        (limit.saturating_sub(header) / record.size.unwrap_or(1).max(1)).clamp(1, max)
    }

    /// Splits a batch that was too large into batches of `batch.size`, or into halves if it was split before. The parts
    /// keep their sequence numbers and their deadline (`RecordAccumulator.splitAndReenqueue`, KAFKA-8350).
    pub(super) fn split(&self, settings: &Settings) -> Vec<Batch> {
        let halves = self.was_split && settings.features.split_batches_halved;
        let limit = if halves { (self.bytes() / 2) as u32 } else { settings.batch_records };
        let mut parts = Vec::<Batch>::new();
        let mut before = 0;
        for series in &self.records {
            let series = &Record { size: series.size.map(|size| size - offset_delta(before).0), ..*series };
            let mut skipped = 0;
            while skipped < series.count {
                let remaining =
                    parts.last().map_or(0, |part| part.capacity_for(series.size.unwrap_or(1), limit));
                let count = if remaining > 0 { remaining } else { Batch::capacity(series, limit) }
                    .min(series.count - skipped);
                let records = Record { stamp: BatchHeader::NONE, ..series.slice(skipped, count) };
                match parts.last_mut() {
                    Some(part) if remaining > 0 => part.push(records),
                    _ => {
                        let base = if self.has_sequence() {
                            self.base_sequence.plus(before)
                        } else {
                            Sequence::NONE
                        };
                        let mut part = Batch::new(self.partition, records, self.created);
                        part.set_producer_state(self.producer, base);
                        parts.push(part);
                    }
                }
                skipped += count;
                before += count;
            }
        }
        for part in &mut parts {
            part.closed = true;
            part.was_split = true;
        }
        parts
    }

    /// Whether a sequence number has been assigned (`hasSequence`).
    pub(crate) const fn has_sequence(&self) -> bool {
        self.base_sequence.is_some()
    }

    /// The sequence number of the last record.
    pub(crate) fn last_sequence(&self) -> Sequence {
        self.base_sequence.plus(self.count().saturating_sub(1))
    }

    /// Assigns the producer id, epoch and base sequence (`setProducerState`).
    pub(crate) fn set_producer_state(&mut self, producer: ProducerIdAndEpoch, base: Sequence) {
        self.producer = producer;
        self.base_sequence = base;
    }

    /// Reassigns the producer id, epoch and base sequence (`resetProducerState`).
    pub(super) fn renumber(&mut self, producer: ProducerIdAndEpoch, base: Sequence) {
        self.set_producer_state(producer, base);
        self.was_renumbered = true;
    }

    /// The sort key among the partition's batches that have a sequence number.
    pub(super) fn key(&self) -> (ProducerIdAndEpoch, Sequence) {
        (self.producer, self.base_sequence)
    }

    /// The records as they are sent, each stamped with the fields of the batch header.
    pub(super) fn stamped(&self) -> Vec<Record> {
        let stamp = |index| BatchHeader::of(self.producer, self.base_sequence, index);
        Record::indexed(&self.records)
            .map(|record| Record { stamp: stamp(record.stamp.index), ..record })
            .collect()
    }

    /// When the batch expires in its queue: after `delivery.timeout.ms` or, before 2.1, `request.timeout.ms` after its
    /// linger time or backoff (`maybeExpire`).
    pub(crate) fn deadline(&self, settings: &Settings) -> Time {
        self.delivery_deadline(settings).unwrap_or_else(|| {
            let delay = if self.attempts == 0 { settings.linger } else { self.backoff };
            self.last_attempt + delay + settings.request_timeout
        })
    }

    /// When `delivery.timeout.ms` expires, even in flight. Before 2.1, nothing limits the total time.
    pub(super) fn delivery_deadline(&self, settings: &Settings) -> Option<Time> {
        settings.features.delivery_timeout.then(|| self.created + settings.delivery_timeout)
    }

    /// Whether `delivery.timeout.ms` has expired (`hasReachedDeliveryTimeout`).
    pub(super) fn is_overdue(&self, settings: &Settings, now: Time) -> bool {
        self.delivery_deadline(settings).is_some_and(|deadline| deadline <= now)
    }

    /// Records the leader epoch if it is newer (`maybeUpdateLeaderEpoch`).
    pub(crate) fn maybe_update_leader_epoch(&mut self, latest: Option<LeaderEpoch>) {
        if latest.is_some() && self.leader_epoch < latest {
            self.leader_epoch = latest;
            self.attempts_at_leader_change = Some(self.attempts);
        }
    }

    /// Whether the leader has changed since the last failure, in which case the backoff is skipped (KIP-951).
    pub(crate) fn has_new_leader(&self) -> bool {
        self.attempts > 0 && self.attempts_at_leader_change == Some(self.attempts)
    }

    /// The end of the retry backoff, or `None` if it has elapsed or can be skipped (`shouldBackoff`).
    pub fn backs_off_until(&self, now: Time) -> Option<Time> {
        let until = self.last_attempt + self.backoff;
        (self.attempts > 0 && !self.has_new_leader() && now < until).then_some(until)
    }

    /// Records a failed attempt and picks the backoff before the retry (`reenqueued`).
    pub(crate) fn reenqueued(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        self.backoff = backoff(settings.retry_backoff, settings.retry_backoff_max, self.attempts, out);
        self.attempts += 1;
        self.last_attempt = now;
    }
}
