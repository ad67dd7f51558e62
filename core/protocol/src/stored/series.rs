//! Series of records, and reading them from a log. A batch costs the same however many records it has.
//!
//! Invariants: a series is never longer than its batch. Two replicas may split the same records into different series,
//! for example after compaction, so data logs are compared with [`Log::diverges_at`] and not entry by entry.

use crate::id::Offset;
use crate::log::Log;
use crate::record::{Entry, Record};
use crate::sequence::BatchHeader;
use crate::sizes::BATCH_HEADER_BYTES;

impl Record {
    /// The bytes that the series takes in a log. The first record of a batch also counts the batch header.
    pub fn bytes(&self) -> u64 {
        let header = if self.size.is_some() && self.stamp.index == 0 { BATCH_HEADER_BYTES } else { 0 };
        u64::from(header) + u64::from(self.size.unwrap_or(1)) * u64::from(self.count)
    }

    /// The `count` records of the series that follow the first `skipped`.
    #[must_use]
    pub fn slice(&self, skipped: u32, count: u32) -> Record {
        let BatchHeader { sequence, index, .. } = self.stamp;
        let sequence = if sequence.is_some() { sequence.plus(skipped) } else { sequence };
        let stamp = BatchHeader { sequence, index: index.wrapping_add(skipped as u16), ..self.stamp };
        Record { value: self.value.wrapping_add(skipped), stamp, count, ..*self }
    }

    /// The records of the series, one at a time.
    pub fn each(self) -> impl DoubleEndedIterator<Item = Record> {
        (0..self.count).map(move |skipped| self.slice(skipped, 1))
    }

    /// The position in the series of the record with this serial number.
    pub fn position_of(&self, serial: u32) -> Option<u32> {
        Some(serial.wrapping_sub(self.value)).filter(|&position| position < self.count)
    }

    /// The total number of records in these series.
    pub fn count_of<'a>(series: impl IntoIterator<Item = &'a Record>) -> u32 {
        series.into_iter().map(|record| record.count).sum()
    }

    /// The records of one batch, each with its index in that batch.
    pub(crate) fn indexed(batch: &[Record]) -> impl Iterator<Item = Record> + '_ {
        batch.iter().scan(0_u16, |next, record| {
            let index = core::mem::replace(next, next.wrapping_add(record.count as u16));
            Some(Record { stamp: BatchHeader { index, ..record.stamp }, ..*record })
        })
    }
}

impl Log<Record> {
    /// Appends a record or a series, and returns its first offset.
    pub fn append_series(&mut self, entry: Entry<Record>) -> Offset {
        self.append_wide(entry, u64::from(entry.body.count))
    }

    /// The single record at `offset`.
    pub fn record(&self, offset: Offset) -> Option<Entry<Record>> {
        self.series(offset, offset.next()).next().map(|(_, entry)| entry)
    }

    /// The series in `from .. until` with their first offsets, cut to fit that range.
    pub fn series(&self, from: Offset, until: Offset) -> impl Iterator<Item = (Offset, Entry<Record>)> + '_ {
        let from = from.max(self.start());
        self.ranges(from, until).map(move |(offsets, entry)| {
            let first = offsets.start.max(from);
            let end = offsets.end.min(until);
            let skipped = first.saturating_sub(offsets.start);
            let count = end.saturating_sub(first);
            (first, Entry { epoch: entry.epoch, body: entry.body.slice(skipped as u32, count as u32) })
        })
    }

    /// The single records in `from .. until` with their offsets.
    pub fn singles(&self, from: Offset, until: Offset) -> impl Iterator<Item = (Offset, Entry<Record>)> + '_ {
        self.series(from, until).flat_map(|(first, Entry { epoch, body })| {
            (first.0..).map(Offset).zip(body.each().map(move |body| Entry { epoch, body }))
        })
    }

    /// Whether the log has all of these records, starting at `offset`.
    pub fn holds(&self, offset: Offset, records: &Record) -> bool {
        let end = offset.plus(u64::from(records.count));
        if records.count == 1 && self.get(offset).is_some_and(|entry| entry.body == *records) {
            return true;
        }
        let is_same = |(first, entry): (Offset, Entry<Record>)| {
            entry.body == records.slice(first.saturating_sub(offset) as u32, entry.body.count)
        };
        self.start() <= offset && end <= self.end() && self.series(offset, end).all(is_same)
    }

    /// The first offset in `from .. to` at which this log has a record that `other` lacks or that differs there.
    pub fn diverges_at(&self, other: &Log<Record>, mut from: Offset, to: Offset) -> Option<Offset> {
        loop {
            let offset = self.parts_at(other, from, to)?;
            let first = |log: &Log<Record>, until| log.series(offset, until).next().map(|(_, entry)| entry);
            let Some(theirs) = first(other, to) else { return Some(offset) };
            let mine = first(self, offset.plus(u64::from(theirs.body.count)))?;
            if mine.epoch != theirs.epoch || mine.body != theirs.body.slice(0, mine.body.count) {
                return Some(offset);
            }
            from = offset.plus(u64::from(mine.body.count));
        }
    }

    /// Whether both logs end at the same offset and have the same records wherever both still have any.
    pub fn has_same_records(&self, other: &Log<Record>) -> bool {
        self.end() == other.end() && self.diverges_at(other, Offset(0), self.end()).is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{LeaderEpoch, NodeId, Text};
    use crate::rng::Rng;
    use alloc::vec::Vec;

    fn entry(value: u32, count: u32) -> Entry<Record> {
        let body = Record { count, size: Some(10), ..Record::new(Text::EMPTY, NodeId::producer(1), value) };
        Entry { epoch: LeaderEpoch(0), body }
    }

    #[test]
    fn a_log_of_series_behaves_like_a_log_of_their_records() {
        let mut rng = Rng::new(7);
        let mut wide = Log::<Record>::new();
        let mut plain = Log::<Record>::new();
        for round in 0..600 {
            let within =
                wide.start().plus(u64::from(rng.below(wide.end().saturating_sub(wide.start()) as u32)));
            match rng.below(12) {
                0 => assert_eq!(wide.truncate_to(within), plain.truncate_to(within)),
                1 => assert_eq!(wide.drop_before(within), plain.drop_before(within)),
                kind => {
                    let series = entry(round * 1000, 1 + rng.below(if kind < 6 { 3 } else { 200 }));
                    assert_eq!(wide.append_series(series), plain.end());
                    for body in series.body.each() {
                        plain.append(Entry { body, ..series });
                    }
                }
            }
            let all = |log: &Log<Record>| log.singles(within, log.end()).collect::<Vec<_>>();
            assert_eq!((all(&wide), wide.record(within)), (all(&plain), plain.get(within).copied()));
            assert!(wide.has_same_records(&plain) && plain.has_same_records(&wide));
        }
    }

    #[test]
    fn logs_diverge_at_the_first_different_record_within_a_series() {
        let mut mine = Log::new();
        let mut theirs = Log::new();
        mine.append_series(entry(0, 100));
        theirs.append_series(entry(0, 40));
        assert_eq!(mine.diverges_at(&theirs, Offset(0), Offset(100)), Some(Offset(40)));
        assert_eq!(theirs.diverges_at(&mine, Offset(0), Offset(100)), None);
        theirs.append_series(entry(500, 60));
        assert_eq!(mine.diverges_at(&theirs, Offset(0), Offset(100)), Some(Offset(40)));
        assert!(theirs.holds(Offset(10), &entry(0, 100).body.slice(10, 30)));
        assert!(!theirs.holds(Offset(0), &entry(0, 100).body));
    }

    #[test]
    fn only_the_first_record_of_a_batch_counts_the_header() {
        let series = entry(0, 5).body;
        assert_eq!((series.bytes(), series.slice(1, 4).bytes()), (61 + 50, 40));
        assert_eq!(Record { size: None, ..series }.bytes(), 5);
    }
}
