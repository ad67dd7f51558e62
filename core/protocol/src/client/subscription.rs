//! A consumer's position in each partition, and whether the partition is fetchable.
//!
//! This module sends no requests. Invariants: a partition is not fetched while its position is being reset or
//! validated; a position moves only past consumed records, by a reset, or back to the offset where the logs diverge.
//! Source: `SubscriptionState` (`TopicPartitionState`, `FetchPosition`, `FetchStates`), KIP-320.
//!
//! Left out: manual pausing.

use super::metadata::LeaderAndEpoch;
use crate::config::OffsetReset;
use crate::id::{LeaderEpoch, NodeId, Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::record::{Record, RecordAttributes};
use crate::sequence::ProducerId;
use crate::short::ShortSet;
use crate::sort::Order;
use crate::time::Time;
use crate::wire::{AbortedTransaction, ErrorCode};
use alloc::vec::Vec;
use serde::Serialize;

/// A consumer's position in one partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Position {
    /// The next offset to read; `None` while it is being looked up.
    pub offset: Option<Offset>,
    /// The epoch of the last consumed record. `None` after a lookup, when there is nothing to validate.
    pub offset_epoch: Option<LeaderEpoch>,
    /// The leader to fetch from, for which the position is valid.
    pub current_leader: Option<LeaderAndEpoch>,
    /// A new leader may have truncated the log, so fetching waits until it reports the end of `offset_epoch`
    /// (`AWAIT_VALIDATION`).
    pub awaits_validation: bool,
    /// The reset strategy for the lookup. `None` means the beginning of the log, which the application requests at
    /// startup.
    pub reset_to: Option<OffsetReset>,
    /// The out-of-range position, kept while a new one is looked up.
    pub reset_from: Option<Offset>,
    /// Whether it began at an offset that was committed without a leader epoch, which it could not validate.
    pub resumed_without_epoch: bool,
    /// Whether the application paused the partition after an exception.
    pub paused: bool,
    /// A response showed that the metadata is stale, so fetching waits for the next update.
    pub awaits_update: bool,
    /// The earliest time for another lookup or validation.
    pub retry_at: Time,
    /// The preferred read replica chosen by the leader, and when that choice expires (KIP-392).
    pub preferred: Option<(NodeId, Time)>,
    /// The leader's high watermark as of the last fetch.
    pub high_watermark: Option<Offset>,
    /// The number of records consumed.
    pub consumed: u64,
}

/// The result of validating a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Validated {
    /// The position has moved since the request, or is waiting for a different response.
    Outdated,
    /// The leader's log contains the consumed records.
    Valid,
    /// The log was truncated below this position. The second field is the divergent offset, if the leader knows it.
    Truncated(Offset, Option<Offset>),
}

impl Position {
    /// The offset to fetch from; `None` if the partition is not fetchable (`isFetchable`).
    pub fn fetchable(&self) -> Option<Offset> {
        if self.awaits_update || self.awaits_validation || self.paused { None } else { self.offset }
    }

    /// Whether the position is waiting to be reset (`AWAIT_RESET`).
    pub const fn awaits_reset(&self) -> bool {
        self.offset.is_none() && !self.paused
    }

    /// Applies the leader from the metadata. After a change of leader or epoch, the position must be validated before
    /// the next fetch if `detects` is set, a consumed record could have been truncated, and the epoch is known
    /// (`maybeValidatePosition`, `validatePosition`). If the metadata has no leader, the old one is still used.
    pub(crate) fn maybe_validate(&mut self, known: LeaderAndEpoch, detects: bool) {
        if self.offset.is_none() || known.leader.is_none() || self.current_leader == Some(known) {
            return;
        }
        self.current_leader = Some(known);
        self.preferred = None;
        self.awaits_validation = detects && self.offset_epoch.is_some() && known.epoch.is_some();
        self.retry_at = Time::ZERO;
    }

    /// The broker to fetch from: the preferred replica until it expires, otherwise the leader (`preferredReadReplica`).
    pub fn read_replica(&self, now: Time) -> Option<NodeId> {
        let preferred = self.preferred.filter(|&(_, until)| now <= until).map(|(replica, _)| replica);
        preferred.or_else(|| self.current_leader?.leader)
    }

    /// Switches to the read replica chosen by the leader (`updatePreferredReadReplica`).
    pub(crate) fn prefer(&mut self, partition: TopicPartition, replica: NodeId, until: Time, out: &mut Out) {
        if self.preferred.is_none_or(|(known, _)| known != replica) {
            out.note(Note::ReadReplicaChosen { partition, replica });
        }
        self.preferred = Some((replica, until));
    }

    /// Switches back to the leader, and returns whether there was a preferred replica (`clearPreferredReadReplica`).
    pub(crate) fn drop_preferred(
        &mut self,
        partition: TopicPartition,
        error: ErrorCode,
        out: &mut Out,
    ) -> bool {
        let Some((replica, _)) = self.preferred.take() else { return false };
        out.note(Note::ReadReplicaDropped { partition, replica, error });
        true
    }

    /// Applies the leader's end offset for `offset_epoch` (`maybeCompleteValidation`). `asked` is the position at the
    /// time of the request, and `end` is `None` if the leader does not know the epoch.
    pub(crate) fn complete_validation(
        &mut self,
        asked: &FetchPosition,
        end: Option<(LeaderEpoch, Offset)>,
    ) -> Validated {
        let Some(position) = self.fetch_position().filter(|position| position == asked) else {
            return Validated::Outdated;
        };
        if !self.awaits_validation {
            return Validated::Outdated;
        }
        match end {
            Some((_, end)) if end >= position.offset => {
                self.awaits_validation = false;
                self.retry_at = Time::ZERO;
                Validated::Valid
            }
            _ => Validated::Truncated(position.offset, end.map(|(_, end)| end)),
        }
    }

    /// Moves to an offset that needs no validation (`seekValidated`).
    pub fn seek(&mut self, to: Offset, epoch: Option<LeaderEpoch>) {
        self.offset = Some(to);
        self.offset_epoch = epoch;
        self.awaits_validation = false;
        self.reset_to = None;
        self.retry_at = Time::ZERO;
    }

    /// Discards the position so that a new one is looked up (`requestOffsetReset`).
    pub(crate) fn reset(&mut self, to: OffsetReset) {
        self.reset_from = self.offset.take();
        self.offset_epoch = None;
        self.awaits_validation = false;
        self.reset_to = Some(to);
        self.retry_at = Time::ZERO;
    }

    /// The position to validate; `None` if no record has been consumed or there is no leader.
    pub(crate) fn fetch_position(&self) -> Option<FetchPosition> {
        let offset = self.offset?;
        let epoch = self.offset_epoch?;
        let leader = self.current_leader?;
        Some(FetchPosition { offset, epoch, leader })
    }
}

/// A position, the epoch of the preceding record, and the leader to validate them against.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchPosition {
    /// The next offset to read.
    pub offset: Offset,
    /// The epoch of the last consumed record.
    pub epoch: LeaderEpoch,
    /// The leader to validate against.
    pub leader: LeaderAndEpoch,
}

/// A record delivered to the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Consumed {
    /// The source partition.
    pub partition: TopicPartition,
    /// The record's offset.
    pub offset: Offset,
    /// The epoch of the leader that wrote the record.
    pub epoch: LeaderEpoch,
    /// The record itself.
    pub record: Record,
}

impl Consumed {
    /// The records of a series, one at a time.
    pub fn each(self) -> impl DoubleEndedIterator<Item = Consumed> {
        (0..self.record.count).map(move |skipped| self.slice(skipped, 1))
    }

    /// The `count` records of a series that follow the first `skipped`.
    #[must_use]
    pub(crate) fn slice(self, skipped: u32, count: u32) -> Consumed {
        Consumed {
            offset: self.offset.plus(u64::from(skipped)),
            record: self.record.slice(skipped, count),
            ..self
        }
    }

    /// The offset after the last record.
    pub const fn end(&self) -> Offset {
        self.offset.plus(self.record.count as u64)
    }
}

/// Identifies the records in a fetch response that belong to aborted transactions, from each transaction's first record
/// to its marker (`CompletedFetch.consumeAbortedTransactionsUpTo`, `isBatchAborted`).
pub(super) struct AbortedRecords {
    /// The aborted transactions not reached yet, with the nearest last.
    ahead: Vec<AbortedTransaction>,
    /// The producers whose records are currently being skipped.
    producers: ShortSet<ProducerId>,
}

impl AbortedRecords {
    /// Takes the aborted transactions from the leader's response, in any order.
    pub(super) fn new(told: &[AbortedTransaction]) -> AbortedRecords {
        let mut ahead = told.to_vec();
        ahead.order_by(|aborted| core::cmp::Reverse(*aborted));
        AbortedRecords { ahead, producers: ShortSet::new() }
    }

    /// Whether the record at `offset` was aborted. Must be called in ascending offset order.
    pub(super) fn is_aborted(&mut self, offset: Offset, record: &Record) -> bool {
        while let Some(next) = self.ahead.pop_if(|next| next.first_offset <= offset) {
            self.producers.insert(next.producer_id);
        }
        if record.is_control() && record.marks.has(RecordAttributes::ABORT) {
            self.producers.remove(&record.stamp.producer_id);
        }
        record.is_transactional() && self.producers.contains(&record.stamp.producer_id)
    }
}
