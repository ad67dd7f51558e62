//! A replica's state for idempotent producers: the last batches of each producer id, used to detect duplicates and
//! reject sequence gaps.
//!
//! Invariants: the state equals a replay of the log from the latest snapshot; only the leader validates batches, with
//! [`ProducerStateManager::check`], and a follower accepts whatever its leader appended.
//! Source: `ProducerStateManager`, `ProducerStateEntry`, `ProducerAppendInfo`, `BatchMetadata` (KIP-98, KAFKA-5494).
//!
//! Transaction state is in [`super::transactions`]. Left out: snapshots on segment roll, so the only snapshot is from
//! the latest clean shutdown, or from the start of a tiered log's local part; a batch's timestamp is the time this
//! replica appended it.

use super::transactions::Transactions;
use crate::decision::{check, report};
use crate::id::{LeaderEpoch, Offset};
use crate::log::Log;
use crate::record::{Record, RecordAttributes};
use crate::sequence::{BatchHeader, ProducerEpoch, ProducerId, ProducerIdAndEpoch, Sequence};
use crate::short::ShortMap;
use crate::switches::Features;
use crate::time::{Span, Time};
use crate::wire::ErrorCode;
use alloc::vec::Vec;
use serde::Serialize;

/// `ProducerStateEntry.NUM_BATCHES_TO_RETAIN`: how many requests an idempotent producer may have in flight.
pub(crate) const BATCHES_TO_RETAIN: usize = 5;

/// The producers of one partition, as one replica knows them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ProducerStateManager {
    producers: ShortMap<ProducerId, ProducerStateEntry>,
    /// The log end offset of the latest snapshot. A snapshot holds one batch per producer, so after a reload only each
    /// producer's last batch before this offset is known.
    snapshot: Option<Offset>,
    /// The transactions in the log, if any.
    transactions: Transactions,
    /// The unknown producers whose transaction the leader has begun to verify. This is not derived from the log, and
    /// does not survive a restart.
    #[serde(skip_serializing_if = "ShortMap::is_empty")]
    verifications: ShortMap<ProducerId, VerificationStateEntry>,
}

/// The earliest batch that a producer has offered in its latest epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
struct VerificationStateEntry {
    epoch: ProducerEpoch,
    lowest_sequence: Sequence,
    created: Time,
}

/// The state of one producer id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProducerStateEntry {
    /// Its latest epoch.
    pub epoch: ProducerEpoch,
    batches: LastBatches,
    /// When it last appended.
    pub last_timestamp: Time,
    /// The offset of its first batch. The log has nothing from this producer before it.
    first_offset: Offset,
}

/// The last batches of one epoch, oldest first. Stored inline because every append updates it; unused slots are empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct LastBatches {
    places: [BatchMetadata; BATCHES_TO_RETAIN],
    used: u8,
}

/// One appended batch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct BatchMetadata {
    /// Sequence number of its last record.
    pub last_sequence: Sequence,
    /// Offset of its last record.
    pub last_offset: Offset,
    /// The number of records minus one.
    pub offset_delta: u32,
}

/// The result of validating a produced batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The batch is new and should be appended.
    New,
    /// The batch is already in the log.
    Duplicate(BatchMetadata),
    /// The batch is rejected, with [`ErrorCode::OutOfOrderSequenceNumber`] if `expected` had to come first, or with
    /// [`ErrorCode::InvalidProducerEpoch`].
    Refused {
        /// The error to return.
        error: ErrorCode,
        /// The expected sequence number; 0 in a new epoch.
        expected: Sequence,
        /// The producer epoch known to this replica.
        epoch: ProducerEpoch,
    },
}

impl BatchMetadata {
    /// Sequence number of its first record.
    pub const fn first_sequence(&self) -> Sequence {
        self.last_sequence.minus(self.offset_delta)
    }

    /// Offset of its first record.
    pub const fn first_offset(&self) -> Offset {
        Offset(self.last_offset.0 - self.offset_delta as u64)
    }
}

impl LastBatches {
    fn as_slice(&self) -> &[BatchMetadata] {
        &self.places[..usize::from(self.used)]
    }

    fn last_mut(&mut self) -> Option<&mut BatchMetadata> {
        self.places[..usize::from(self.used)].last_mut()
    }

    /// Adds a batch, evicting the oldest if full.
    fn push(&mut self, batch: BatchMetadata) {
        if usize::from(self.used) == BATCHES_TO_RETAIN {
            self.places.copy_within(1.., 0);
        } else {
            self.used += 1;
        }
        if let Some(last) = self.last_mut() {
            *last = batch;
        }
    }

    /// Collects batches given oldest first.
    fn of(batches: impl Iterator<Item = BatchMetadata>) -> LastBatches {
        let mut last = LastBatches::default();
        batches.for_each(|batch| last.push(batch));
        last
    }
}

impl ProducerStateEntry {
    /// The last batches in the current epoch, oldest first.
    pub fn batches(&self) -> &[BatchMetadata] {
        self.batches.as_slice()
    }

    /// Sequence number of its last record.
    pub fn last_sequence(&self) -> Sequence {
        self.batches().last().map_or(Sequence::NONE, |batch| batch.last_sequence)
    }

    /// Offset of its last record.
    fn last_offset(&self) -> Offset {
        self.batches().last().map_or(Offset(0), |batch| batch.last_offset)
    }

    /// Keeps only the batches that survive loading a snapshot taken at `snapshot` and replaying the rest of the log.
    fn forget_before(&mut self, snapshot: Offset) {
        let before = self.batches().iter().filter(|batch| batch.last_offset < snapshot).count();
        self.batches = LastBatches::of(self.batches.as_slice()[before.saturating_sub(1)..].iter().copied());
    }
}

impl ProducerStateManager {
    /// The producers by id (`activeProducers`).
    pub const fn producers(&self) -> &ShortMap<ProducerId, ProducerStateEntry> {
        &self.producers
    }

    /// The transactions in the log.
    pub const fn transactions(&self) -> &Transactions {
        &self.transactions
    }

    /// Whether this producer has an open transaction in this log in this epoch.
    pub(crate) fn is_in_transaction(&self, producer: ProducerIdAndEpoch) -> bool {
        let known = self.producers.get(&producer.producer_id);
        self.transactions.open().contains_key(&producer.producer_id)
            && known.is_some_and(|known| known.epoch == producer.epoch)
    }

    /// Remembers a batch that awaits verification, so that no later batch overtakes it if it has to be retried
    /// (`maybeUpdateLowestSequenceAndEpoch`). For a known producer, its last sequence number ensures that.
    pub(super) fn on_verification(&mut self, stamp: BatchHeader, now: Time) {
        if self.producers.contains_key(&stamp.producer_id) {
            return;
        }
        let offered =
            VerificationStateEntry { epoch: stamp.epoch, lowest_sequence: stamp.sequence, created: now };
        let entry = self.verifications.entry(stamp.producer_id).or_insert(offered);
        if stamp.epoch > entry.epoch || (stamp.epoch == entry.epoch && stamp.sequence < entry.lowest_sequence)
        {
            *entry = VerificationStateEntry { created: entry.created, ..offered };
        }
    }

    /// The lowest sequence number that this unknown producer has offered for verification.
    pub(super) fn lowest_sequence(&self, producer: ProducerId) -> Option<Sequence> {
        self.verifications.get(&producer).map(|entry| entry.lowest_sequence)
    }

    /// Validates a transaction marker (`checkProducerEpoch`, `checkCoordinatorEpoch`). With `strict`, each transaction
    /// has its own epoch, so a marker with the epoch of an open transaction is stale (KIP-1228).
    ///
    /// # Errors
    /// [`ErrorCode::InvalidProducerEpoch`], [`ErrorCode::TransactionCoordinatorFenced`].
    pub(crate) fn check_end(&self, end: &Record, strict: bool) -> Result<(), ErrorCode> {
        let producer = end.stamp.producer();
        let known = self.producers.get(&producer.producer_id).map(|known| known.epoch);
        let is_late = known > Some(producer.epoch) || (strict && self.is_in_transaction(producer));
        let last = self.transactions.last_marker(producer.producer_id);
        match () {
            () if known.is_some() && is_late => Err(ErrorCode::InvalidProducerEpoch),
            () if last.is_some_and(|last| last.coordinator_epoch > LeaderEpoch(end.value)) => {
                Err(ErrorCode::TransactionCoordinatorFenced)
            }
            () => Ok(()),
        }
    }

    /// Validates a transaction marker as strictly as the release and the transaction's version require.
    ///
    /// # Errors
    /// See `Self::check_end`.
    pub fn check_marker(&self, end: &Record, features: &Features) -> Result<(), ErrorCode> {
        let counts_epochs = features.transaction_version_2 && !end.marks.has(RecordAttributes::SAME_EPOCH);
        let strict = counts_epochs && features.late_ends_refused;
        self.check_end(end, strict)
    }

    /// Validates a client's batch of `count` records (`ProducerStateEntry.findDuplicateBatch`,
    /// `ProducerAppendInfo.checkProducerEpoch`, `checkSequence`).
    pub fn check(&self, producer: ProducerIdAndEpoch, base: Sequence, count: u32) -> Verdict {
        let entry = if producer.is_some() { self.producers.get(&producer.producer_id) } else { None };
        let Some(entry) = entry else {
            report!(failed(Question::KnownProducer, &[]));
            // An unknown producer may start at any sequence number, because its records may have been deleted.
            return Verdict::New;
        };
        // Transactional offset commits have no sequence numbers, so only the epoch is checked
        // (`AppendOrigin.COORDINATOR`).
        if !base.is_some() {
            let epoch = entry.epoch;
            let expected = base;
            let is_late = producer.epoch < epoch;
            let error = ErrorCode::InvalidProducerEpoch;
            return if is_late { Verdict::Refused { error, expected, epoch } } else { Verdict::New };
        }
        let last = base.plus(count.saturating_sub(1));
        let same = |batch: &&BatchMetadata| batch.first_sequence() == base && batch.last_sequence == last;
        if producer.epoch == entry.epoch
            && let Some(&batch) = entry.batches().iter().find(same)
        {
            report!(failed(Question::UnseenSequence, &[Sequence.is(base.0).in_field("BaseSequence")]));
            return Verdict::Duplicate(batch);
        }
        report!(passed(Question::UnseenSequence, &[Sequence.is(base.0).in_field("BaseSequence")]));
        let epoch = entry.epoch;
        let expected = if producer.epoch > epoch { Sequence::FIRST } else { entry.last_sequence().plus(1) };
        let is_current = check!(
            ProducerEpochCurrent,
            producer.epoch >= epoch,
            ProducerEpoch.is(producer.epoch.0).in_field("ProducerEpoch"),
            ProducerEpoch.is(epoch.0)
        );
        if is_current
            && check!(
                NextSequence,
                base == expected,
                Sequence.is(base.0).in_field("BaseSequence"),
                Sequence.is(expected.0)
            )
        {
            return Verdict::New;
        }
        let error =
            if is_current { ErrorCode::OutOfOrderSequenceNumber } else { ErrorCode::InvalidProducerEpoch };
        Verdict::Refused { error, expected, epoch }
    }

    /// Tracks a record or a series appended at `offset`, which starts a batch or extends the last one. A transaction marker is not
    /// a batch, but updates the epoch.
    pub(super) fn append(&mut self, record: &Record, offset: Offset, now: Time) {
        let stamp = record.stamp;
        if !stamp.has_producer_id() {
            return;
        }
        if !record.marks.is_plain() {
            self.transactions.append(record, offset);
            self.verifications.remove(&stamp.producer_id);
        }
        let offset_delta = record.count - 1;
        let last_sequence = record.slice(offset_delta, 1).stamp.sequence;
        let single =
            BatchMetadata { last_sequence, last_offset: offset.plus(u64::from(offset_delta)), offset_delta };
        let entry = self.producers.entry(stamp.producer_id).or_insert_with(|| ProducerStateEntry {
            epoch: stamp.epoch,
            batches: LastBatches::default(),
            last_timestamp: now,
            first_offset: offset,
        });
        entry.last_timestamp = now;
        if entry.epoch != stamp.epoch {
            entry.epoch = stamp.epoch;
            entry.batches = LastBatches::default();
        }
        if record.is_control() {
            return;
        }
        match entry.batches.last_mut() {
            Some(last) if stamp.index > 0 => {
                *last = BatchMetadata { offset_delta: last.offset_delta + record.count, ..single };
            }
            _ => entry.batches.push(single),
        }
    }

    /// Rebuilds the state after the log was truncated to `to` (`truncateAndReload`, then a replay of the rest).
    pub(super) fn truncate(&mut self, to: Offset, log: &Log<Record>) {
        // A snapshot past the truncation point is invalid; without it, the log is replayed from the start.
        let lost_snapshot = self.snapshot.take_if(|snapshot| *snapshot > to).is_some();
        let snapshot = self.snapshot.unwrap_or(Offset(0));
        let has_transactions = self.transactions != Transactions::default();
        if has_transactions {
            self.transactions = Transactions::of(log);
        }
        self.producers.retain(|&id, entry| {
            if lost_snapshot || has_transactions || entry.last_offset() >= to {
                entry.reload(id, snapshot, log);
            }
            entry.epoch != ProducerEpoch::NONE
        });
    }

    /// Applies the records of `log` before `to`. The state must be a snapshot taken at the start of `log`.
    pub(super) fn replay(&mut self, log: &Log<Record>, to: Offset, now: Time) {
        for (offset, entry) in log.series(log.start(), to) {
            self.append(&entry.body, offset, now);
        }
    }

    /// When any producer last appended.
    pub(super) fn last_append(&self) -> Time {
        self.producers.values().map(|entry| entry.last_timestamp).max().unwrap_or(Time::ZERO)
    }

    /// Called when the log start offset moves to `start`.
    pub(super) fn forget_before(&mut self, start: Offset) {
        self.transactions.forget_before(start);
    }

    /// Before 2.4: drops the batches below `start`, and the producers that have no others (`truncateHead`).
    pub(super) fn forget_deleted(&mut self, start: Offset) {
        self.producers.retain(|_, entry| {
            let had_batches = !entry.batches().is_empty();
            let kept = entry.batches().iter().copied().filter(|batch| batch.last_offset >= start);
            entry.batches = LastBatches::of(kept);
            !had_batches || !entry.batches().is_empty()
        });
    }

    /// Drops all state (`truncateFullyAndStartAt`).
    pub(super) fn clear(&mut self) {
        *self = ProducerStateManager::default();
    }

    /// Writes a snapshot on clean shutdown (`takeSnapshot`).
    pub(super) fn take_snapshot(&mut self, end: Offset) {
        self.snapshot = Some(end);
    }

    /// Restores the state at startup from the snapshot and the log after it.
    pub(super) fn load(&mut self) {
        self.verifications.clear();
        let snapshot = self.snapshot.unwrap_or(Offset(0));
        self.producers.values_mut().for_each(|entry| entry.forget_before(snapshot));
    }

    /// Removes producers that have been idle for `limit` (`removeExpiredProducers`).
    pub fn remove_expired(&mut self, now: Time, limit: Span) {
        let open = self.transactions.open();
        self.producers.retain(|id, entry| now.since(entry.last_timestamp) < limit || open.contains_key(id));
        self.verifications.retain(|_, entry| now.since(entry.created) < limit);
    }
}

impl ProducerStateEntry {
    /// Scans the log backwards for the last batches of `id` within one epoch. If there are none, the epoch is unset.
    fn reload(&mut self, id: ProducerId, snapshot: Offset, log: &Log<Record>) {
        let mut newest_first: Vec<BatchMetadata> = Vec::new();
        let first = self.first_offset.max(log.start());
        let mut end = log.end();
        self.epoch = ProducerEpoch::NONE;
        while end > first && newest_first.len() < BATCHES_TO_RETAIN {
            let last_offset = Offset(end.0 - 1);
            let Some(record) = log.record(last_offset).map(|entry| entry.body) else { break };
            let stamp = record.stamp;
            let offset_delta = u32::from(stamp.index);
            end = Offset(last_offset.0.saturating_sub(u64::from(offset_delta)));
            if stamp.producer_id != id {
                continue;
            }
            if self.epoch == ProducerEpoch::NONE {
                self.epoch = stamp.epoch;
            } else if stamp.epoch != self.epoch {
                break;
            }
            if record.is_control() {
                continue;
            }
            newest_first.push(BatchMetadata { last_sequence: stamp.sequence, last_offset, offset_delta });
        }
        self.batches = LastBatches::of(newest_first.into_iter().rev());
        self.forget_before(snapshot);
    }
}
