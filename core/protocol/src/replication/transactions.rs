//! The transactions in one replica's log: which are open, how the others ended, and how far a read-committed consumer
//! may read.
//!
//! This module knows nothing about coordinators: a transactional record opens a transaction and a control record ends
//! it, wherever they came from. Invariants: the state equals a replay of the log, on leaders, on followers and after
//! truncation; a marker takes effect for readers only once it is below the high watermark, because until then it may be
//! lost.
//! Source: `ProducerStateManager` (`ongoingTxns`, `unreplicatedTxns`, `firstUnstableOffset`), `ProducerAppendInfo`,
//! `TransactionIndex`, `UnifiedLog.lastStableOffset`, `collectAbortedTransactions` (KIP-98).
//!
//! Left out: the index of aborted transactions is one list, not a file for each segment.

use super::disk::ReplicaLog;
use super::manager::ReplicaManager;
use super::purgatory::CommitStatus;
use super::validation;
use crate::config::Acks;
use crate::id::{Correlation, LeaderEpoch, NodeId, Offset, TopicPartition};
use crate::log::Log;
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::record::{Record, RecordAttributes};
use crate::segments::Segments;
use crate::sequence::ProducerId;
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{
    AbortedTransaction, ErrorCode, Message, ProduceBatch, TransactionMessage, WriteTxnMarkersRequest,
};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The transactions of one replica's log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Transactions {
    /// The first offset of each open transaction (`currentTxnFirstOffset`).
    open: ShortMap<ProducerId, Offset>,
    /// The completed transactions, in marker order.
    ended: Arc<Vec<EndedTransaction>>,
    /// The last control record of each producer.
    markers: ShortMap<ProducerId, LastMarker>,
}

/// A transaction that has ended (`CompletedTxn`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct EndedTransaction {
    /// The producer id.
    pub producer_id: ProducerId,
    /// The offset of its first record.
    pub first_offset: Offset,
    /// The offset of the control record that ended it.
    pub last_offset: Offset,
    /// Whether it was aborted.
    pub aborted: bool,
}

/// The last control record of a producer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LastMarker {
    /// The offset of the marker.
    pub offset: Offset,
    /// The epoch of the coordinator that sent it.
    pub coordinator_epoch: LeaderEpoch,
}

/// The outcome of a record's transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum TransactionFate {
    /// The transaction has no committed marker yet.
    Open,
    /// Committed.
    Committed,
    /// Aborted.
    Aborted,
}

impl Transactions {
    /// Tracks a record appended at `offset`.
    pub(super) fn append(&mut self, record: &Record, offset: Offset) {
        let producer_id = record.stamp.producer_id;
        if record.is_transactional() {
            self.open.entry(producer_id).or_insert(offset);
        } else if record.is_control() {
            let coordinator_epoch = LeaderEpoch(record.value);
            self.markers.insert(producer_id, LastMarker { offset, coordinator_epoch });
            if let Some(first_offset) = self.open.remove(&producer_id) {
                let aborted = record.marks.has(RecordAttributes::ABORT);
                let ended = EndedTransaction { producer_id, first_offset, last_offset: offset, aborted };
                Arc::make_mut(&mut self.ended).push(ended);
            }
        }
    }

    /// Rebuilds the state from a log.
    pub(super) fn of(log: &Log<Record>) -> Transactions {
        let mut found = Transactions::default();
        for (offset, entry) in log.series(log.start(), log.end()) {
            found.append(&entry.body, offset);
        }
        found
    }

    /// Drops the transactions that ended before the new log start offset.
    pub(super) fn forget_before(&mut self, start: Offset) {
        if self.ended.iter().any(|ended| ended.last_offset < start) {
            Arc::make_mut(&mut self.ended).retain(|ended| ended.last_offset >= start);
        }
    }

    /// The first offset of each open transaction, by producer id.
    pub const fn open(&self) -> &ShortMap<ProducerId, Offset> {
        &self.open
    }

    /// The completed transactions, in marker order.
    pub(crate) fn ended(&self) -> &[EndedTransaction] {
        &self.ended
    }

    /// The last control record of this producer.
    pub fn last_marker(&self, producer_id: ProducerId) -> Option<LastMarker> {
        self.markers.get(&producer_id).copied()
    }

    /// The first record whose transaction is not decided below this high watermark (`firstUnstableOffset`).
    pub(crate) fn first_unstable_offset(&self, hw: Offset) -> Option<Offset> {
        let undecided = self.ended.iter().rev().take_while(|ended| ended.last_offset >= hw);
        self.open.values().copied().chain(undecided.map(|ended| ended.first_offset)).min()
    }

    /// The aborted transactions that a reader of `from .. until` must skip (`collectAbortedTransactions`).
    pub(crate) fn aborted_within(&self, from: Offset, until: Offset) -> Vec<AbortedTransaction> {
        let meets = |ended: &&EndedTransaction| {
            ended.aborted && ended.last_offset >= from && ended.first_offset < until
        };
        let told = |ended: &EndedTransaction| AbortedTransaction {
            first_offset: ended.first_offset,
            producer_id: ended.producer_id,
        };
        self.ended.iter().filter(meets).map(told).collect()
    }

    /// The outcome of the transaction of the record at `offset`, considering only markers below this high watermark;
    /// `None` for a non-transactional record.
    pub fn fate(&self, record: &Record, offset: Offset, hw: Offset) -> Option<TransactionFate> {
        if !record.is_transactional() {
            return None;
        }
        let producer_id = record.stamp.producer_id;
        let holds = |ended: &&EndedTransaction| {
            ended.producer_id == producer_id && (ended.first_offset..ended.last_offset).contains(&offset)
        };
        let ended = self.ended.iter().find(holds).filter(|ended| ended.last_offset < hw);
        Some(match ended {
            None => TransactionFate::Open,
            Some(ended) if ended.aborted => TransactionFate::Aborted,
            Some(_) => TransactionFate::Committed,
        })
    }
}

impl ReplicaLog {
    /// The aborted transactions that a reader of `from .. until` has to skip. A transaction whose marker was cleaned is
    /// not among them, because the reader would never see it end (`CleanedTransactionMetadata.cleanedIndex`).
    pub(crate) fn aborted_within(&self, from: Offset, until: Offset) -> Vec<AbortedTransaction> {
        let transactions = self.producers.transactions();
        let mut aborted = transactions.aborted_within(from, until);
        if let Some(gaps) = self.segments.as_deref().map(Segments::gaps).filter(|gaps| !gaps.is_empty()) {
            let cleaned = || transactions.ended().iter().filter(|ended| gaps.contains(ended.last_offset));
            aborted.retain(|one| cleaned().all(|ended| ended.first_offset != one.first_offset));
        }
        aborted
    }

    /// The offset up to which a read-committed consumer may read (`lastStableOffset`).
    pub fn last_stable_offset(&self, hw: Offset) -> Offset {
        let first = self.producers.transactions().first_unstable_offset(hw);
        first.map_or(hw, |first| first.max(self.log_start()).min(hw))
    }
}

/// Control records that wait for the high watermark.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct DelayedMarkers {
    to: NodeId,
    correlation: Correlation,
    partitions: Vec<(TopicPartition, CommitStatus)>,
}

impl ReplicaManager {
    /// Aborts the open transaction that starts at `first`, whatever its coordinator knows.
    ///
    /// Source: `TransactionsCommand.AbortTransactionCommand`, KIP-664.
    ///
    /// # Errors
    /// `INVALID_TXN_STATE` if no open transaction starts there, and the errors of a produce.
    pub(crate) fn abort_transaction(
        &mut self,
        now: Time,
        image: &Image,
        (partition, first): (TopicPartition, Offset),
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let producers = &self.disk.replicas.get(&partition).ok_or(ErrorCode::NotLeaderOrFollower)?.producers;
        let open = producers.transactions().open().iter().find(|(_, start)| **start == first);
        let (&producer_id, _) = open.ok_or(ErrorCode::InvalidTxnState)?;
        let epoch = producers.producers().get(&producer_id).ok_or(ErrorCode::InvalidTxnState)?.epoch;
        let last = producers.transactions().last_marker(producer_id);
        let coordinator = (self.me, last.map(|last| last.coordinator_epoch).unwrap_or_default());
        let producer = crate::sequence::ProducerIdAndEpoch { producer_id, epoch };
        let mut marker = Record::end_of_transaction(producer, false, coordinator);
        marker.marks = marker.marks.with(RecordAttributes::SAME_EPOCH);
        self.append_as_leader(now, image, partition, Vec::from([marker]), out)?;
        out.note(Note::TransactionForceAborted { partition, producer_id, first });
        Ok(())
    }

    /// Writes transaction markers at a coordinator's request (`KafkaApis.handleWriteTxnMarkersRequest`).
    pub(crate) fn on_write_markers(
        &mut self,
        now: Time,
        image: &Image,
        (to, correlation): (NodeId, Correlation),
        request: &WriteTxnMarkersRequest,
        out: &mut Out,
    ) {
        let WriteTxnMarkersRequest { producer, commit, coordinator_epoch, ref partitions, same_epoch } =
            *request;
        let mut record = Record::end_of_transaction(producer, commit, (to, coordinator_epoch));
        if same_epoch {
            record.marks = record.marks.with(RecordAttributes::SAME_EPOCH);
        }
        validation::complete(&mut record, self.settings.has_record_sizes(), now);
        let mut waiting = Vec::with_capacity(partitions.len());
        for &partition in partitions {
            let batch = ProduceBatch { partition, records: Vec::from([record]) };
            let appended = self.append_to_leader(now, image, &batch, Acks::All, out);
            if let Err(error) = appended {
                let producer_id = producer.producer_id;
                let epoch = producer.epoch;
                out.note(Note::TransactionMarkerRefused { partition, producer_id, epoch, error });
            }
            waiting.push((
                partition,
                appended.map_or_else(CommitStatus::Decided, |(_, end)| CommitStatus::For(end)),
            ));
        }
        self.markers.push(DelayedMarkers { to, correlation, partitions: waiting });
        for &partition in partitions {
            self.complete_delayed_requests(image, partition, out);
        }
    }

    /// Responds to the coordinators whose markers have committed or can no longer commit here.
    pub(crate) fn answer_markers(&mut self, image: &Image, out: &mut Out) {
        if self.markers.is_empty() {
            return;
        }
        let mut waiting = core::mem::take(&mut self.markers);
        for delayed in &mut waiting {
            for (partition, state) in &mut delayed.partitions {
                if let CommitStatus::For(required) = *state
                    && let Some(error) = self.decide_acknowledgement(image, *partition, required).response()
                {
                    *state = CommitStatus::Decided(error);
                }
            }
        }
        let decided = |delayed: &mut DelayedMarkers| {
            delayed.partitions.iter().all(|(_, state)| matches!(state, CommitStatus::Decided(_)))
        };
        for delayed in waiting.extract_if(.., decided) {
            let error = |&(partition, state): &(TopicPartition, CommitStatus)| match state {
                CommitStatus::Decided(error) => (partition, error),
                CommitStatus::For(_) => (partition, ErrorCode::RequestTimedOut),
            };
            let answers = delayed.partitions.iter().map(error).collect();
            let message = TransactionMessage::WriteTxnMarkersResponse(answers);
            out.respond(delayed.to, delayed.correlation, Message::Transaction(message.into()));
        }
        self.markers = waiting;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::Text;
    use crate::sequence::{BatchHeader, ProducerEpoch, ProducerIdAndEpoch, Sequence};

    const HERE: (NodeId, LeaderEpoch) = (NodeId::broker(1), LeaderEpoch(0));

    fn of(id: u32) -> ProducerIdAndEpoch {
        ProducerIdAndEpoch { producer_id: ProducerId(id), epoch: ProducerEpoch(0) }
    }

    fn data(id: u32) -> Record {
        let record = Record::new(Text::EMPTY, NodeId::producer(1), 0);
        Record {
            stamp: BatchHeader::of(of(id), Sequence(0), 0),
            marks: RecordAttributes::TRANSACTIONAL,
            ..record
        }
    }

    fn end(id: u32, commit: bool) -> Record {
        Record::end_of_transaction(of(id), commit, HERE)
    }

    fn log(records: &[Record]) -> Transactions {
        let mut found = Transactions::default();
        (0..).zip(records).for_each(|(offset, record)| found.append(record, Offset(offset)));
        found
    }

    /// Source: ProducerStateManagerTest.testFirstUnstableOffset, testFirstUnstableOffsetAfterEviction.
    #[test]
    fn the_first_unstable_offset_is_the_start_of_the_oldest_open_transaction() {
        let found = log(&[data(1), data(2), data(1), end(1, true), data(2)]);
        assert_eq!(found.first_unstable_offset(Offset(5)), Some(Offset(1)));
        let found = log(&[data(1), data(2), data(1), end(1, true), end(2, false)]);
        assert_eq!(found.first_unstable_offset(Offset(5)), None);
    }

    /// Source: ProducerStateManagerTest.testOnHighWatermarkUpdated ("unreplicatedTxns"): a marker above the high
    /// watermark may still be lost.
    #[test]
    fn a_marker_takes_effect_when_it_is_committed() {
        let found = log(&[data(1), end(1, true)]);
        assert_eq!(found.first_unstable_offset(Offset(1)), Some(Offset(0)));
        assert_eq!(found.fate(&data(1), Offset(0), Offset(1)), Some(TransactionFate::Open));
        assert_eq!(found.fate(&data(1), Offset(0), Offset(2)), Some(TransactionFate::Committed));
    }

    /// Source: TransactionIndexTest.testCollectAbortedTransactions.
    #[test]
    fn a_fetch_lists_the_aborted_transactions_in_its_range() {
        let found = log(&[data(1), end(1, false), data(2), data(1), end(2, true), end(1, false)]);
        let first = |from, until| {
            let found = found.aborted_within(Offset(from), Offset(until));
            found.iter().map(|candidate| candidate.first_offset.0).collect::<Vec<_>>()
        };
        assert_eq!((first(0, 6), first(2, 6), first(2, 3)), (alloc::vec![0, 3], alloc::vec![3], Vec::new()));
    }

    /// Source: ProducerStateManagerTest.testNonTransactionalAppendWithOngoingTransaction, testAppendEmptyControlBatch:
    /// a marker without a transaction does not affect the last stable offset.
    #[test]
    fn a_marker_without_an_open_transaction_has_no_effect() {
        let found = log(&[end(1, true)]);
        assert_eq!((found.ended().len(), found.first_unstable_offset(Offset(1))), (0, None));
        assert_eq!(found.last_marker(ProducerId(1)).map(|marker| marker.offset), Some(Offset(0)));
    }
}
