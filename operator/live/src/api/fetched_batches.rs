//! Turns the records of a simulated fetch response into batches in wire format.
//!
//! A real producer's batch is returned from the store, without the records that compaction removed. Each record of a
//! simulated producer gets a batch of its own and a short value that identifies it, whatever its simulated size.
//! Source: `MemoryRecords.filterTo`, `EndTransactionMarker`.

use super::fetch::MAX_RESPONSE_BYTES;
use crate::batch;
use crate::batch_store::key_of;
use crate::clock::Calendar;
use crate::cluster::State;
use bytes::Bytes;
use kraftscope_core::record::{Entry, Record, RecordAttributes};
use kraftscope_core::sequence::ProducerIdAndEpoch;

/// The entries of each batch, with its stored bytes if a real producer sent it.
pub(super) struct FetchedBatches<'a> {
    batches: Vec<(&'a [Entry<Record>], Option<Bytes>)>,
    calendar: Calendar,
}

const fn is_removed(record: &Record) -> bool {
    record.marks.has(RecordAttributes::REMOVED)
}

impl<'a> FetchedBatches<'a> {
    pub(super) fn of(state: &State, entries: &'a [Entry<Record>]) -> FetchedBatches<'a> {
        let batches = entries.chunk_by(|_, next| next.body.stamp.index > 0);
        let batches = batches.map(|batch| (batch, state.batch_store.get(key_of(&batch[0].body)).cloned()));
        FetchedBatches { batches: batches.collect(), calendar: state.calendar }
    }

    /// Encodes the batches, given the offset of the first record.
    pub(super) fn encode(&self, mut offset: u64) -> Vec<u8> {
        let mut bytes = Vec::new();
        for (entries, stored) in &self.batches {
            let Entry { epoch, body: first } = entries[0];
            let count = Record::count_of(entries.iter().map(|entry| &entry.body));
            if entries.iter().all(|entry| is_removed(&entry.body)) {
                batch::place(&batch::empty(count), (offset, epoch.0), &mut bytes);
            } else if let Some(stored) = stored.as_deref().and_then(|stored| self.real(stored, entries)) {
                batch::place(&stored, (offset - u64::from(first.stamp.index), epoch.0), &mut bytes);
            } else {
                for (offset, record) in (offset..).zip(entries.iter().flat_map(|entry| entry.body.each())) {
                    batch::place(&self.simulated(&record), (offset, epoch.0), &mut bytes);
                }
            }
            offset += u64::from(count);
            if bytes.len() > MAX_RESPONSE_BYTES {
                break;
            }
        }
        bytes
    }

    /// A real producer's batch as it is in the log. Records before the fetch offset stay, because consumers skip them.
    fn real(&self, stored: &[u8], entries: &[Entry<Record>]) -> Option<Vec<u8>> {
        let is_kept = |index: u32| {
            let begun = entries.partition_point(|entry| u32::from(entry.body.stamp.index) <= index);
            entries[..begun].last().is_none_or(|entry| !is_removed(&entry.body))
        };
        let is_whole = !entries.iter().any(|entry| is_removed(&entry.body));
        let batch = if is_whole { stored.to_vec() } else { batch::filter(stored, is_kept)? };
        Some(self.dated(batch, &entries[0].body))
    }

    /// The batch for one record that the simulation wrote.
    fn simulated(&self, record: &Record) -> Vec<u8> {
        let time = self.calendar.unix(record.timestamp);
        if record.is_control() {
            let commit = !record.marks.has(RecordAttributes::ABORT);
            return batch::txn_marker(record.stamp.producer(), commit, record.value, time);
        }
        if record.is_no_op() {
            return batch::empty(1);
        }
        let text = format!("{} #{}", record.producer, record.value);
        let key = Some(record.key.as_bytes()).filter(|key| !key.is_empty());
        let value = if record.is_tombstone() { None } else { Some(text.as_bytes()) };
        let by = if record.is_transactional() { record.stamp.producer() } else { ProducerIdAndEpoch::NONE };
        self.dated(batch::single_record(key, value, time, by), record)
    }

    fn dated(&self, mut batch: Vec<u8>, record: &Record) -> Vec<u8> {
        if record.marks.has(RecordAttributes::LOG_APPEND_TIME) {
            batch::set_log_append_time(&mut batch, self.calendar.unix(record.timestamp));
        }
        batch
    }
}
