//! The logs that a node has, and the parts of other logs that it knows of.

use super::Witness;
use crate::CELLS;
use kraftscope_core::client::sender::Fate;
use kraftscope_core::config::Acks;
use kraftscope_core::epochs::LeaderEpochCache;
use kraftscope_core::id::{LeaderEpoch, Offset, Text, TopicPartition};
use kraftscope_core::log::Log;
use kraftscope_core::process::Process;
use kraftscope_core::record::{Record, RecordAttributes};
use kraftscope_core::replication::ReplicaLog;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{CellView, LogView, TransactionFate};

/// The end of a node's own log, without the contents of its records.
pub(super) fn tail<R: Clone>(log: &Log<R>, epochs: &LeaderEpochCache, hw: Offset) -> LogView {
    let offsets = (log.end().0.saturating_sub(CELLS.into())..log.end().0).map(Offset);
    LogView {
        start: log.start(),
        end: log.end(),
        hw: Some(hw),
        flushed: log.flushed(),
        cells: offsets.filter_map(|offset| Some(cell(offset, log.get(offset)?.epoch, offset < hw))).collect(),
        epochs: epochs.entries().to_vec(),
        ..LogView::default()
    }
}

/// Another node's log, which is known to match `own` up to `end`. A log that is wholly unknown has no high watermark.
pub(super) fn prefix(own: &LogView, end: Option<Offset>) -> LogView {
    let Some(end) = end else { return LogView::default() };
    let mut log = LogView { end, flushed: end, ..own.clone() };
    log.cells.retain(|cell| cell.offset < end);
    log
}

/// How much of a follower's log its leader is certain to have: all of it once it has a record of the leader's epoch,
/// and otherwise the committed part.
pub(super) fn shared_with_leader(own: &LogView, epoch: LeaderEpoch) -> Option<Offset> {
    if own.cells.last().is_some_and(|cell| cell.epoch == epoch) { Some(own.end) } else { own.hw }
}

const fn cell(offset: Offset, epoch: LeaderEpoch, is_committed: bool) -> CellView {
    CellView {
        offset,
        epoch,
        committed: is_committed,
        ever_committed: is_committed,
        record: None,
        value: Text::EMPTY,
        metadata: None,
        acknowledged: false,
        tombstone: false,
        stays_until: None,
        removed: false,
        replaced_by: None,
        transaction: None,
        marker: None,
    }
}

impl Witness<'_> {
    pub(super) fn replica_log(&self, replica: &ReplicaLog, hw: Offset) -> LogView {
        let mut log = tail(&replica.log, &replica.epochs, hw);
        for cell in &mut log.cells {
            let Some(entry) = replica.log.record(cell.offset) else { continue };
            self.fill(cell, entry.body);
            cell.transaction = replica.producers.transactions().fate(&entry.body, cell.offset, hw);
            cell.removed = replica.segments.as_deref().is_some_and(|all| all.gaps().contains(cell.offset));
        }
        log
    }

    /// What a client remembers of a partition: the latest records that it read, or that were acknowledged to it.
    pub(super) fn client_log(&self, partition: TopicPartition) -> LogView {
        let mut log = LogView::default();
        match self.process() {
            Some(Process::Consumer(consumer)) => {
                log.hw = consumer.positions.get(&partition).and_then(|position| position.high_watermark);
                let series = consumer.last_records.iter().rev().filter(|read| read.partition == partition);
                for read in series.flat_map(|read| read.each().rev()).take(CELLS as usize) {
                    let mut known = cell(read.offset, read.epoch, true);
                    self.fill(&mut known, read.record);
                    log.cells.push(known);
                }
            }
            Some(Process::Producer(producer)) => {
                for batch in producer.history.iter().rev().filter(|batch| batch.partition == partition) {
                    let Fate::Acknowledged(base) = batch.fate else { continue };
                    for index in batch.count.saturating_sub(CELLS)..batch.count {
                        let offset = Offset(base.0.saturating_add(index.into()));
                        let mut known = cell(offset, LeaderEpoch(0), producer.acks == Acks::All);
                        known.value = (self.value_of)(producer.id, batch.first.saturating_add(index));
                        if log.cells.iter().all(|newer| newer.offset != offset) {
                            log.cells.push(known);
                        }
                    }
                }
            }
            _ => {}
        }
        log.cells.order_by(|cell| (cell.offset, u32::MAX - cell.epoch.0));
        log.cells.dedup_by_key(|cell| cell.offset);
        log.end = log.cells.last().map(|cell| cell.offset.next()).max(log.hw).unwrap_or_default();
        log.flushed = log.end;
        log
    }

    fn fill(&self, cell: &mut CellView, record: Record) {
        let aborts = record.marks.has(RecordAttributes::ABORT);
        let outcome = if aborts { TransactionFate::Aborted } else { TransactionFate::Committed };
        cell.record = Some(record);
        cell.value = self.value(record);
        cell.tombstone = record.is_tombstone();
        cell.marker = record.is_control().then_some(outcome);
    }

    pub(super) fn value(&self, record: Record) -> Text {
        if record.is_no_op() || record.is_tombstone() {
            Text::EMPTY
        } else if record.payload.is_empty() {
            (self.value_of)(record.producer, record.value)
        } else {
            record.payload
        }
    }
}
