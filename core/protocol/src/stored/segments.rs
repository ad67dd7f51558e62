//! A log's segments and the cleaner's progress through them.
//!
//! Invariants: the last segment always exists and is active: it receives the appends, and the cleaner never touches it.
//! Segments are contiguous; the first may start before the log start offset if records were deleted. Cleaned records
//! are tracked by offset ([`Gaps`]) and never returned to readers.
//! Source: `LocalLog`, `LogSegment` (`shouldRoll`, `timeWaitedForRoll`), `LogSegments`, `UnifiedLog.maybeRoll`,
//! `cleaner-offset-checkpoint`, KIP-534 (`deleteHorizonMs`).
//!
//! Rolling and retention use the records' timestamps, not the time of the append. A record without a timestamp counts
//! as written when it was appended.
//!
//! Left out: indexes and the rolls that they cause; `segment.jitter.ms`.

use crate::gaps::Gaps;
use crate::id::Offset;
use crate::record::Record;
use crate::time::{Span, Time, Timestamp};
use alloc::vec;
use alloc::vec::Vec;
use serde::Serialize;

/// One file of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Segment {
    /// Its first offset, which is also its file name.
    pub base: Offset,
    /// When its first records were appended; `None` while it is empty.
    pub first_timestamp: Option<Time>,
    /// When its last records were appended.
    pub largest_timestamp: Time,
    /// Its size and the timestamps of its records.
    pub contents: Contents,
}

/// A summary of the records in a segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Contents {
    /// The size of the file.
    pub bytes: u64,
    /// The largest timestamp in the first batch, from which `segment.ms` counts (`rollingBasedTimestamp`).
    pub first: Timestamp,
    /// The largest timestamp, from which `retention.ms` counts.
    pub largest: Timestamp,
}

impl Contents {
    /// Adds a record or a series that follows `position` offsets of its segment.
    pub(crate) fn add(&mut self, record: &Record, position: u64, appended: Time) {
        let timestamp = record.timestamp.or(Timestamp::of(appended));
        if self.first.is_none() || position <= u64::from(record.stamp.index) {
            self.first = self.first.max(timestamp);
        }
        self.largest = self.largest.max(timestamp);
        self.bytes += record.bytes();
    }
}

impl Segment {
    fn new(base: Offset, now: Time) -> Segment {
        Segment { base, first_timestamp: None, largest_timestamp: now, contents: Contents::default() }
    }

    /// The largest timestamp of its records, or the time of its last append if it has none
    /// (`LogSegment.largestTimestamp`).
    pub const fn newest(&self) -> Timestamp {
        self.contents.largest.or(Timestamp::of(self.largest_timestamp))
    }
}

/// The segments of one replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Segments {
    list: Vec<Segment>,
    gaps: Gaps,
    /// The cleaner checkpoint. Everything before it is clean, apart from records that may still expire.
    clean: Offset,
    /// The tombstones in the clean section, each with its delete horizon.
    horizons: Vec<(Offset, Time)>,
}

/// The size and age limits at which the next batch starts a new segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RollParams {
    /// `segment.bytes`; 0 means unlimited.
    pub most: u32,
    /// `segment.ms`.
    pub longest: Span,
}

/// The result of rolling a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rolled {
    /// The base offset of the new segment.
    pub base: Offset,
    /// The number of records in the previous segment.
    pub size: u64,
    /// True if the previous segment was full, false if it was too old.
    pub full: bool,
}

impl Segments {
    /// A single segment for an existing log of `start .. end`. The records' append times are unknown, so `now` is used.
    pub fn of(start: Offset, end: Offset, now: Time) -> Segments {
        let first_timestamp = (start < end).then_some(now);
        let only = Segment { first_timestamp, ..Segment::new(start, now) };
        Segments { list: vec![only], gaps: Gaps::default(), clean: start, horizons: Vec::new() }
    }

    /// All segments in order. The last is active.
    pub fn list(&self) -> &[Segment] {
        &self.list
    }

    /// The base offset of the active segment.
    pub fn active_base(&self) -> Offset {
        self.list.last().map(|active| active.base).unwrap_or_default()
    }

    /// The offsets that the cleaner removed.
    pub const fn gaps(&self) -> &Gaps {
        &self.gaps
    }

    /// The first dirty offset.
    pub const fn clean(&self) -> Offset {
        self.clean
    }

    /// The delete horizon of the tombstone at `offset`, if the cleaner has seen it.
    pub fn horizon(&self, offset: Offset) -> Option<Time> {
        let place = self.horizons.binary_search_by_key(&offset, |&(at, _)| at).ok()?;
        self.horizons.get(place).map(|&(_, horizon)| horizon)
    }

    /// Where the segment at `index` ends in a log that ends at `end`.
    pub fn end_of(&self, index: usize, end: Offset) -> Offset {
        self.list.get(index + 1).map_or(end, |next| next.base)
    }

    /// How many records the segment at `index` has.
    pub fn size(&self, index: usize, end: Offset) -> u64 {
        let base = self.list[index].base;
        let to = self.end_of(index, end);
        to.saturating_sub(base) - self.gaps.count(base, to)
    }

    /// Rolls a new segment at `end` if the active one cannot fit a batch of `bytes`, or if the batch's largest
    /// `timestamp` is too long after the timestamp of the segment's first batch.
    pub(crate) fn roll_for(
        &mut self,
        end: Offset,
        (bytes, timestamp): (u64, Timestamp),
        now: Time,
        params: RollParams,
    ) -> Option<Rolled> {
        let size = self.size(self.list.len() - 1, end);
        let active = self.list.last()?.contents;
        let full = params.most > 0 && active.bytes + bytes > u64::from(params.most);
        let timestamp = timestamp.or(Timestamp::of(now));
        let old = timestamp.since(active.first.or(timestamp)) > params.longest;
        // Rolling an empty segment would change nothing.
        if size == 0 || !(full || old) {
            return None;
        }
        self.roll(end, now);
        Some(Rolled { base: end, size, full })
    }

    /// Rolls a new segment at `end`, unless the active one is empty.
    pub fn roll(&mut self, end: Offset, now: Time) {
        if self.active_base() < end {
            self.list.push(Segment::new(end, now));
        }
    }

    /// Updates the active segment's append times.
    pub(crate) fn appended(&mut self, now: Time) {
        if let Some(active) = self.list.last_mut() {
            active.first_timestamp.get_or_insert(now);
            active.largest_timestamp = active.largest_timestamp.max(now);
        }
    }

    /// Adds a record or a series at `offset` to the active segment.
    pub(crate) fn add(&mut self, offset: Offset, record: &Record, now: Time) {
        self.appended(now);
        if let Some(active) = self.list.last_mut() {
            active.contents.add(record, offset.saturating_sub(active.base), now);
        }
    }

    /// Replaces the summary of the segment at `index`, after records were removed from it.
    pub(crate) fn set_contents(&mut self, index: usize, contents: Contents) {
        self.list[index].contents = contents;
    }

    /// Marks the record at `offset` as removed by a cleaner, either here or on the replica it was fetched from.
    pub fn remove(&mut self, offset: Offset) {
        self.remove_range(offset, offset.next());
    }

    /// Marks the records in `from .. to` as removed.
    pub(crate) fn remove_range(&mut self, from: Offset, to: Offset) {
        self.gaps.insert_range(from, to);
        self.horizons.retain(|(at, _)| !(from..to).contains(at));
    }

    /// Sets a tombstone's delete horizon when the cleaner first sees it.
    pub(crate) fn keep_until(&mut self, offset: Offset, horizon: Time) {
        if let Err(place) = self.horizons.binary_search_by_key(&offset, |&(at, _)| at) {
            self.horizons.insert(place, (offset, horizon));
        }
    }

    /// Marks everything before `to` as clean, and merges adjacent segments whose `sizes` before cleaning fit into one
    /// (`Cleaner.groupSegmentsBySize`).
    pub fn cleaned(&mut self, to: Offset, sizes: &[u64], max: u32) {
        self.clean = self.clean.max(to);
        let mut merged: Vec<Segment> = Vec::with_capacity(self.list.len());
        let mut size = 0;
        for (at, &segment) in self.list.iter().enumerate() {
            let own = sizes.get(at).copied();
            let fits = own.filter(|own| max == 0 || size + own <= u64::from(max));
            match (merged.last_mut(), fits) {
                (Some(last), Some(own)) if segment.base < to => {
                    last.first_timestamp = last.first_timestamp.or(segment.first_timestamp);
                    last.largest_timestamp = last.largest_timestamp.max(segment.largest_timestamp);
                    size += own;
                }
                _ => {
                    merged.push(segment);
                    size = own.unwrap_or(0);
                }
            }
        }
        self.list = merged;
    }

    /// Truncates the segments to the new log end offset.
    pub(crate) fn truncate_to(&mut self, end: Offset) {
        let kept = self.list.partition_point(|segment| segment.base <= end).max(1);
        self.list.truncate(kept);
        if let Some(active) = self.list.last_mut()
            && active.base >= end
        {
            active.base = end;
            active.first_timestamp = None;
        }
        self.gaps.truncate_to(end);
        self.horizons.retain(|&(at, _)| at < end);
        self.clean = self.clean.min(end);
    }

    /// Drops the segments that are entirely before the new log start offset.
    pub(crate) fn drop_before(&mut self, start: Offset) {
        let gone = self.list.partition_point(|segment| segment.base <= start).saturating_sub(1);
        self.list.drain(..gone);
        self.gaps.drop_before(self.list[0].base);
        self.horizons.retain(|&(at, _)| at >= start);
        self.clean = self.clean.max(start);
    }
}

impl Segments {}

#[cfg(test)]
mod tests {
    use super::*;

    const WEEK: Span = Span::secs(7 * 24 * 3600);
    const FOUR: RollParams = RollParams { most: 4, longest: WEEK };

    /// A log with batches of these sizes, appended a second apart.
    fn log(batches: &[u64], params: RollParams) -> (Segments, Offset) {
        let mut segments = Segments::of(Offset(0), Offset(0), Time::ZERO);
        let mut end = Offset(0);
        for (second, &count) in (1..).zip(batches) {
            let now = Time::ZERO + Span::secs(second);
            segments.roll_for(end, (count, Timestamp::NONE), now, params);
            segments.add(end, &Record { count: count as u32, ..Record::NO_OP }, now);
            end = end.plus(count);
        }
        (segments, end)
    }

    fn bases(segments: &Segments) -> Vec<u64> {
        segments.list().iter().map(|segment| segment.base.0).collect()
    }

    /// Source: UnifiedLogTest.testSizeBasedLogRoll; LogSegment.shouldRoll: a batch is never split.
    #[test]
    fn a_batch_that_does_not_fit_rolls_a_new_segment() {
        let (segments, end) = log(&[2, 2, 1, 2, 2, 9, 1], FOUR);
        assert_eq!((bases(&segments), end), (vec![0, 4, 7, 9, 18], Offset(19)));
        assert_eq!((segments.size(0, end), segments.size(4, end)), (4, 1));
    }

    /// Source: UnifiedLogTest.testTimeBasedLogRoll: an empty segment is never too old.
    #[test]
    fn a_segment_is_rolled_when_its_first_record_is_too_old() {
        let (segments, _) = log(&[1; 8], RollParams { most: 0, longest: Span::secs(2) });
        assert_eq!(bases(&segments), [0, 3, 6]);
        let mut idle = Segments::of(Offset(0), Offset(0), Time::ZERO);
        assert_eq!(idle.roll_for(Offset(0), (1, Timestamp::NONE), Time::ZERO + Span::secs(900), FOUR), None);
    }

    /// Source: LocalLog.truncateTo, LogCleanerManager.maybeTruncateCheckpoint.
    #[test]
    fn truncation_reactivates_the_segment_that_contains_the_offset() {
        let (mut segments, _) = log(&[2, 2, 2, 2, 2], FOUR);
        segments.cleaned(Offset(8), &[4, 4], 4);
        segments.remove(Offset(5));
        segments.truncate_to(Offset(6));
        assert_eq!((bases(&segments), segments.clean()), (vec![0, 4], Offset(6)));
        assert!(segments.gaps().contains(Offset(5)));
        segments.truncate_to(Offset(4));
        assert_eq!((bases(&segments), segments.list()[1].first_timestamp), (vec![0, 4], None));
        assert!(segments.gaps().is_empty());
    }

    /// Source: UnifiedLog.deleteLogStartOffsetBreachedSegments.
    #[test]
    fn a_segment_is_kept_while_it_contains_the_log_start() {
        let (mut segments, _) = log(&[4, 4, 4], FOUR);
        segments.drop_before(Offset(7));
        assert_eq!(bases(&segments), [4, 8]);
        segments.drop_before(Offset(8));
        assert_eq!(bases(&segments), [8]);
    }

    /// Source: LogCleanerTest.testSegmentGrouping.
    #[test]
    fn cleaned_segments_are_merged_if_they_fit_into_one() {
        let (mut segments, end) = log(&[4, 4, 4, 4], FOUR);
        segments.remove(Offset(0));
        segments.remove(Offset(1));
        segments.remove(Offset(5));
        segments.remove(Offset(6));
        let sizes: Vec<u64> = (0..3).map(|index| segments.size(index, end)).collect();
        segments.cleaned(Offset(12), &sizes, 4);
        assert_eq!((sizes, bases(&segments)), (vec![2, 2, 4], vec![0, 8, 12]));
    }
}
