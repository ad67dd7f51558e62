//! Reads a replica's log by offset, within a size limit, or by timestamp.
//!
//! Invariants: a read returns whole batches, except that it may begin within one. Records that the cleaner removed are
//! returned as placeholders, so that the reader can advance past them.
//! Source: `LocalLog.read`, `UnifiedLog.fetchOffsetByTimestamp`, `FileRecords.searchForTimestamp`; KIP-74, KIP-734.
//!
//! Left out: the offset and time indexes. A lookup by timestamp scans the log. Kafka finds the largest timestamp per
//! segment, so it can return a record below the log start offset; here only the remaining records count.

use super::disk::ReplicaLog;
use crate::id::Offset;
use crate::record::{Entry, Record, RecordAttributes};
use crate::segments::Segments;
use crate::time::Timestamp;
use alloc::vec::Vec;

/// The number of entries that a read has room for before it must grow.
const USUAL_ENTRIES: u64 = 4;

impl ReplicaLog {
    /// The series in `from .. until`. Records that the cleaner removed are split off and marked.
    fn pieces(&self, from: Offset, until: Offset) -> impl Iterator<Item = (Offset, Entry<Record>)> + '_ {
        let gaps = self.segments.as_deref().map(Segments::gaps).filter(|gaps| !gaps.is_empty());
        let mut series = self.log.series(from, until);
        let mut rest = None;
        core::iter::from_fn(move || {
            let Some(gaps) = gaps else { return series.next() };
            let (offset, mut entry) = rest.take().or_else(|| series.next())?;
            let (is_removed, end) = gaps.extent(offset);
            let count = end.saturating_sub(offset).min(u64::from(entry.body.count)) as u32;
            if count < entry.body.count {
                rest =
                    Some((end, Entry { body: entry.body.slice(count, entry.body.count - count), ..entry }));
                entry.body.count = count;
            }
            if is_removed {
                entry.body.marks = entry.body.marks.with(RecordAttributes::REMOVED);
            }
            Some((offset, entry))
        })
    }

    /// The series in `from .. until` that the cleaner has not removed.
    pub fn remaining(&self, from: Offset, until: Offset) -> impl Iterator<Item = (Offset, Record)> + '_ {
        let pieces = self.pieces(from, until).map(|(offset, entry)| (offset, entry.body));
        pieces.filter(|(_, record)| !record.marks.has(RecordAttributes::REMOVED))
    }

    /// Reads up to `max` bytes from `from .. until` in whole batches. The first batch is returned even if it is larger.
    pub(crate) fn read(&self, from: Offset, until: Offset, max: u64) -> Vec<Entry<Record>> {
        self.read_weighed(from, until, max, Record::bytes)
    }

    /// Like [`ReplicaLog::read`], with another measure than bytes. Placeholders do not count towards the limit.
    pub(super) fn read_weighed(
        &self,
        from: Offset,
        until: Offset,
        max: u64,
        weight: impl Fn(&Record) -> u64,
    ) -> Vec<Entry<Record>> {
        let until = until.min(self.leo());
        let mut entries = Vec::with_capacity(until.saturating_sub(from).min(USUAL_ENTRIES) as usize);
        let mut reach = from;
        let mut total = 0;
        // The number of entries before the batch that is being read.
        let mut complete = 0;
        for (offset, entry) in self.pieces(from, until) {
            if entry.body.stamp.index == 0 {
                complete = entries.len();
                if total >= max {
                    return entries;
                }
            }
            total += if entry.body.marks.has(RecordAttributes::REMOVED) { 0 } else { weight(&entry.body) };
            if total > max && complete > 0 {
                entries.truncate(complete);
                return entries;
            }
            entries.push(entry);
            reach = offset.plus(u64::from(entry.body.count));
        }
        if complete > 0 && self.batch_boundary(reach) < reach {
            entries.truncate(complete);
        }
        entries
    }

    /// The size of `from .. until`, counted only as far as needed to reach `enough`. A removed record counts as one
    /// byte, because a reader must be able to advance past it.
    pub fn bytes_between(&self, from: Offset, until: Offset, enough: u64) -> u64 {
        let mut total = 0;
        for (_, Entry { body, .. }) in self.pieces(from, until) {
            total += if body.marks.has(RecordAttributes::REMOVED) {
                u64::from(body.count)
            } else {
                body.bytes().max(1)
            };
            if total >= enough {
                break;
            }
        }
        total
    }

    /// The size of the log's files, in bytes.
    pub fn bytes(&self) -> u64 {
        match self.segments.as_deref() {
            Some(segments) => segments.list().iter().map(|segment| segment.contents.bytes).sum(),
            None => self.bytes_between(self.log.start(), self.leo(), u64::MAX),
        }
    }

    /// The last batch boundary at or before `offset`, or the end of the log.
    pub(super) fn batch_boundary(&self, offset: Offset) -> Offset {
        let index = self.log.record(offset).map_or(0, |entry| entry.body.stamp.index);
        Offset(offset.0.saturating_sub(u64::from(index))).max(self.log.start())
    }

    /// The first record before `end` whose timestamp is at least `wanted`.
    pub(super) fn first_since(&self, wanted: Timestamp, end: Offset) -> Option<(Offset, Timestamp)> {
        self.timestamps()
            .find(|&(offset, timestamp)| offset >= end || timestamp >= wanted)
            .filter(|&(at, _)| at < end)
    }

    /// The first record with the largest timestamp, if it is before `end`.
    pub(super) fn newest(&self, end: Offset) -> Option<(Offset, Timestamp)> {
        self.timestamps()
            .min_by_key(|&(_, timestamp)| core::cmp::Reverse(timestamp))
            .filter(|&(at, _)| at < end)
    }

    fn timestamps(&self) -> impl Iterator<Item = (Offset, Timestamp)> + '_ {
        let all =
            self.remaining(self.log.start(), self.leo()).map(|(offset, record)| (offset, record.timestamp));
        all.filter(|(_, timestamp)| !timestamp.is_none())
    }
}
