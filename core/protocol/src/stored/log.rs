//! A replica's log, with appends, truncation and a flushed offset.
//!
//! An entry takes one offset, or several if it is a series of records. Entries are stored in chunks behind `Arc`, so a
//! snapshot of a whole cluster shares them instead of copying: cloning a log costs one pointer per 64 entries or so.
//! Invariants: offsets are dense, and `start <= flushed <= end`. The caller is responsible for epochs (checked as
//! invariant L2).
//!
//! Segment boundaries and cleaned records are tracked in [`crate::segments`].

use crate::id::{LeaderEpoch, Offset};
use crate::record::Entry;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;
use serde::Serialize;

/// The number of entries in a chunk if each takes one offset.
const CHUNK: u64 = 64;
/// The most that a chunk grows by at once. Every snapshot keeps a log's last chunk, including its unused capacity.
const MAX_SPARE_ENTRIES: usize = 16;

/// A log of entries with body `R`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Log<R> {
    /// Contiguous and never empty. The first chunk may begin before `start`.
    chunks: Vec<Arc<Chunk<R>>>,
    start: Offset,
    end: Offset,
    flushed: Offset,
    truncations: u32,
}

/// Consecutive entries.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Chunk<R> {
    base: Offset,
    entries: Vec<Entry<R>>,
    /// The offset after each entry; empty while every entry takes one offset.
    ends: Vec<Offset>,
}

impl<R> Chunk<R> {
    /// The index of the entry that holds `offset`.
    fn index_of(&self, offset: Offset) -> usize {
        if self.ends.is_empty() {
            offset.saturating_sub(self.base) as usize
        } else {
            // Most lookups are for the last entry.
            let last = self.ends.len() - 1;
            if self.offset_of(last) <= offset {
                last + usize::from(self.ends[last] <= offset)
            } else {
                self.ends.partition_point(|&end| end <= offset)
            }
        }
    }

    /// The first offset of the entry at `index`.
    fn offset_of(&self, index: usize) -> Offset {
        let before = index.checked_sub(1).and_then(|before| self.ends.get(before));
        before.copied().unwrap_or(self.base.plus(index as u64))
    }
}

/// Whether an entry begins a chunk. This depends only on its offsets, so that all replicas of a log have the same
/// chunks and can share them. Wide entries begin a chunk about as rarely as narrow ones.
const fn begins_chunk(offset: Offset, width: u64) -> bool {
    offset.0.wrapping_neg() & (CHUNK * width.next_power_of_two() - 1) < width
}

impl<R> Default for Log<R> {
    fn default() -> Log<R> {
        Log { chunks: Vec::new(), start: Offset(0), end: Offset(0), flushed: Offset(0), truncations: 0 }
    }
}

impl<R: Clone> Log<R> {
    /// An empty log.
    pub fn new() -> Log<R> {
        Log::default()
    }

    /// The log start offset: the first retained entry.
    pub const fn start(&self) -> Offset {
        self.start
    }

    /// Log end offset (LEO): where the next entry goes.
    pub const fn end(&self) -> Offset {
        self.end
    }

    /// Everything below this offset is on disk and survives a power loss.
    pub const fn flushed(&self) -> Offset {
        self.flushed
    }

    /// The number of truncations, which distinguishes a truncated and refilled log from an untouched one.
    pub const fn truncations(&self) -> u32 {
        self.truncations
    }

    /// The memory that its entries take. It visits every chunk.
    pub fn entry_bytes(&self) -> u64 {
        self.chunks.iter().map(|chunk| size_of_val(&chunk.entries[..]) as u64).sum()
    }

    /// The entry that holds `offset`, if the log has it. It may be a series that begins earlier.
    pub fn get(&self, offset: Offset) -> Option<&Entry<R>> {
        if offset < self.start || offset >= self.end {
            return None;
        }
        let chunk = self.chunks.get(self.chunk_of(offset))?;
        chunk.entries.get(chunk.index_of(offset))
    }

    /// The index of the chunk that holds `offset`. Most lookups are near the end of the log.
    fn chunk_of(&self, offset: Offset) -> usize {
        match self.chunks.last() {
            Some(last) if last.base <= offset => self.chunks.len() - 1,
            _ => self.chunks.partition_point(|chunk| chunk.base <= offset).saturating_sub(1),
        }
    }

    /// Epoch of the last entry; `None` when the log is empty.
    pub fn last_epoch(&self) -> Option<LeaderEpoch> {
        if self.start >= self.end {
            return None;
        }
        self.chunks.last()?.entries.last().map(|entry| entry.epoch)
    }

    /// Appends an entry that takes one offset, and returns that offset.
    pub fn append(&mut self, entry: Entry<R>) -> Offset {
        self.append_wide(entry, 1)
    }

    /// Appends an entry that takes `width` offsets, and returns the first.
    pub(crate) fn append_wide(&mut self, entry: Entry<R>, width: u64) -> Offset {
        let offset = self.end;
        self.end = offset.plus(width);
        if begins_chunk(offset, width) || self.chunks.is_empty() {
            // Most logs never outgrow their first chunk, and those that do usually fill the next.
            let capacity = if self.chunks.is_empty() { 4 } else { CHUNK };
            let entries = Vec::with_capacity(capacity as usize);
            self.chunks.push(Arc::new(Chunk { base: offset, entries, ends: Vec::new() }));
        }
        if let Some(tail) = self.chunks.last_mut().map(Arc::make_mut) {
            if width > 1 || !tail.ends.is_empty() {
                let narrow = tail.ends.len()..tail.entries.len();
                tail.ends.extend(narrow.map(|index| tail.base.plus(index as u64 + 1)));
                tail.ends.push(self.end);
            }
            if tail.entries.len() == tail.entries.capacity() {
                tail.entries.reserve_exact(tail.entries.len().clamp(4, MAX_SPARE_ENTRIES));
            }
            tail.entries.push(entry);
        }
        offset
    }

    /// Truncates the log to end at `to`. Returns whether any entry was removed.
    pub fn truncate_to(&mut self, to: Offset) -> bool {
        if to >= self.end {
            return false;
        }
        assert!(
            to >= self.start,
            "cannot truncate to {to}, which is below the log start offset {}",
            self.start
        );
        self.chunks.truncate(self.chunks.partition_point(|chunk| chunk.base < to));
        if let Some(tail) = self.chunks.last_mut().map(Arc::make_mut) {
            let kept = tail.index_of(Offset(to.0 - 1)) + 1;
            tail.entries.truncate(kept);
            tail.ends.truncate(kept);
            if let Some(end) = tail.ends.last_mut() {
                *end = to;
            }
        }
        self.end = to;
        self.flushed = self.flushed.min(to);
        self.truncations += 1;
        true
    }

    /// Reuses the chunks of `other` that equal its own, so that replicas of one log share memory.
    pub fn share_with(&mut self, other: &Log<R>)
    where
        R: PartialEq,
    {
        self.share_chunks(other, 0);
    }

    /// Like [`Log::share_with`], but keeps the last chunk, which the next append would have to copy.
    pub fn share_full_chunks_with(&mut self, other: &Log<R>)
    where
        R: PartialEq,
    {
        self.share_chunks(other, 1);
    }

    /// Shares all but the last `kept` chunks.
    fn share_chunks(&mut self, other: &Log<R>, kept: usize)
    where
        R: PartialEq,
    {
        for mine in self.chunks.iter_mut().rev().skip(kept) {
            let Some(theirs) = other.chunks.get(other.chunk_of(mine.base)) else { return };
            if Arc::ptr_eq(mine, theirs) {
                return;
            }
            if *mine == *theirs {
                *mine = Arc::clone(theirs);
            }
        }
    }

    /// Drops everything and restarts the log at `start` (a follower's out-of-range handling).
    pub(crate) fn reset_to(&mut self, start: Offset) {
        self.truncate_to(self.start);
        self.chunks.clear();
        self.start = start;
        self.end = start;
        self.flushed = start;
    }

    /// Drops the entries before `start`, which must be within the log. Returns whether the log start offset moved.
    ///
    /// # Panics
    /// If the log ends before `start`.
    pub fn drop_before(&mut self, start: Offset) -> bool {
        if start <= self.start {
            return false;
        }
        assert!(start <= self.end, "cannot drop entries before {start} from a log that ends at {}", self.end);
        self.chunks.drain(..self.chunk_of(start));
        self.start = start;
        self.flushed = self.flushed.max(start);
        true
    }

    /// Marks everything appended so far as flushed.
    pub fn flush(&mut self) {
        self.flushed = self.end;
    }

    /// Marks everything before `offset` as flushed.
    pub(crate) fn flush_to(&mut self, offset: Offset) {
        self.flushed = self.flushed.max(offset.min(self.end));
    }

    /// Reads the entries that hold the first `max` offsets of `from .. until`.
    pub fn read(&self, from: Offset, until: Offset, max: u64) -> Vec<Entry<R>> {
        let until = until.min(self.end).min(from.plus(max));
        let mut entries = Vec::new();
        let mut at = from.max(self.start);
        while at < until {
            let chunk = &self.chunks[self.chunk_of(at)];
            let end = chunk.entries.len().min(chunk.index_of(Offset(until.0 - 1)) + 1);
            let part = &chunk.entries[chunk.index_of(at)..end];
            if entries.is_empty() {
                entries = part.to_vec();
            } else {
                entries.extend_from_slice(part);
            }
            at = chunk.offset_of(end);
        }
        entries
    }

    /// The entries that hold `from .. until`, each with its first offset. A series may begin before `from`.
    pub fn iter(&self, from: Offset, until: Offset) -> impl Iterator<Item = (Offset, &Entry<R>)> + '_ {
        self.ranges(from, until).map(|(offsets, entry)| (offsets.start, entry))
    }

    /// The entries that hold `from .. until`, each with all of its offsets.
    #[inline]
    pub(crate) fn ranges(
        &self,
        from: Offset,
        until: Offset,
    ) -> impl Iterator<Item = (Range<Offset>, &Entry<R>)> + '_ {
        let mut next = from.max(self.start);
        let until = until.min(self.end);
        let mut chunks = if next < until { &self.chunks[self.chunk_of(next)..] } else { &[] }.iter();
        let mut place = chunks.next().map(|chunk| (chunk, chunk.index_of(next)));
        core::iter::from_fn(move || {
            if next >= until {
                return None;
            }
            let (chunk, index) = place?;
            next = chunk.offset_of(index + 1);
            let is_last = index + 1 == chunk.entries.len();
            place = if is_last { chunks.next().map(|chunk| (chunk, 0)) } else { Some((chunk, index + 1)) };
            Some((chunk.offset_of(index)..next, chunk.entries.get(index)?))
        })
    }
}

impl<R: Clone + PartialEq> Log<R> {
    /// The first offset in `from .. to` at which this log has an entry that differs from `other`.
    pub fn parts_at(&self, other: &Log<R>, from: Offset, to: Offset) -> Option<Offset> {
        let mut at = from.max(self.start).max(other.start);
        let to = to.min(self.end);
        while at < to {
            if at >= other.end {
                return Some(at);
            }
            let mine = &self.chunks[self.chunk_of(at)];
            let theirs = &other.chunks[other.chunk_of(at)];
            if Arc::ptr_eq(mine, theirs) {
                at = mine.offset_of(mine.entries.len());
                continue;
            }
            let mut index = mine.index_of(at);
            let mut their_index = theirs.index_of(at);
            if mine.offset_of(index) != theirs.offset_of(their_index) {
                return Some(at);
            }
            while at < to
                && let (Some(entry), Some(their_entry)) =
                    (mine.entries.get(index), theirs.entries.get(their_index))
            {
                index += 1;
                their_index += 1;
                let end = mine.offset_of(index);
                if end != theirs.offset_of(their_index) || entry != their_entry {
                    return Some(at);
                }
                at = end;
            }
        }
        None
    }

    /// Whether both logs end at the same offset and match wherever both still have entries.
    #[cfg(test)]
    pub(crate) fn is_same(&self, other: &Log<R>) -> bool {
        self.end == other.end && self.parts_at(other, Offset(0), self.end).is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(n: u32) -> Log<u32> {
        let mut log = Log::new();
        for body in 0..n {
            log.append(Entry { epoch: LeaderEpoch(body / 100), body });
        }
        log
    }

    #[test]
    fn appended_entries_are_read_back_across_chunks() {
        let log = log(200);
        assert_eq!(log.end(), Offset(200));
        assert_eq!(log.get(Offset(130)).map(|e| e.body), Some(130));
        assert_eq!(
            log.read(Offset(62), Offset(500), 4).iter().map(|e| e.body).collect::<Vec<_>>(),
            [62, 63, 64, 65]
        );
        assert_eq!(log.get(Offset(200)), None);
    }

    #[test]
    fn equal_full_chunks_are_shared_and_a_later_truncation_changes_only_one_log() {
        let mut mine = log(200);
        let theirs = log(200);
        mine.share_full_chunks_with(&theirs);
        let shared: Vec<bool> =
            mine.chunks.iter().zip(&theirs.chunks).map(|(a, b)| Arc::ptr_eq(a, b)).collect();
        assert_eq!(shared, [true, true, true, false]);
        mine.truncate_to(Offset(100));
        assert_eq!((mine.end(), theirs), (Offset(100), log(200)));
    }

    #[test]
    fn truncation_removes_the_suffix_and_appends_continue_from_there() {
        for cut in [0, 1, 63, 64, 65, 128, 199] {
            let mut log = log(200);
            assert!(log.truncate_to(Offset(cut)));
            assert_eq!(log.append(Entry { epoch: LeaderEpoch(9), body: 777 }), Offset(cut));
            assert_eq!(log.get(Offset(cut)).map(|e| e.body), Some(777));
            assert_eq!(log.end(), Offset(cut + 1));
            assert_eq!(log.truncations(), 1);
        }
    }

    #[test]
    fn truncation_at_the_log_end_removes_nothing() {
        let mut log = log(5);
        assert!(!log.truncate_to(Offset(5)));
        assert_eq!(log.truncations(), 0);
    }

    #[test]
    fn a_log_that_is_reset_to_any_offset_continues_from_there() {
        for start in [0, 5, 64, 70, 150, 1000] {
            let mut log = log(150);
            log.reset_to(Offset(start));
            assert_eq!(
                (log.start(), log.end(), log.flushed()),
                (Offset(start), Offset(start), Offset(start))
            );
            for body in 0..130 {
                assert_eq!(
                    log.append(Entry { epoch: LeaderEpoch(7), body }),
                    Offset(start + u64::from(body))
                );
            }
            assert_eq!(log.get(Offset(start + 129)).map(|e| e.body), Some(129));
            assert!(log.truncate_to(Offset(start + 3)));
            assert_eq!(log.append(Entry { epoch: LeaderEpoch(8), body: 777 }), Offset(start + 3));
            assert_eq!(
                log.read(Offset(start), Offset(start + 9), 9).iter().map(|e| e.body).collect::<Vec<_>>(),
                [0, 1, 2, 777]
            );
            assert!(log.truncate_to(Offset(start)));
            assert_eq!(log.append(Entry { epoch: LeaderEpoch(8), body: 778 }), Offset(start));
            assert_eq!(log.get(Offset(start)).map(|e| e.body), Some(778));
        }
    }

    #[test]
    fn dropping_the_oldest_entries_does_not_affect_the_rest() {
        for start in [1, 63, 64, 65, 127, 128, 150, 199, 200] {
            let mut log = log(200);
            assert!(log.drop_before(Offset(start)));
            assert!(!log.drop_before(Offset(start)));
            assert_eq!((log.start(), log.end(), log.truncations()), (Offset(start), Offset(200), 0));
            assert!(log.flushed() >= log.start());
            assert_eq!(log.get(Offset(start - 1)), None);
            assert_eq!(log.get(Offset(199)).map(|e| e.body), (start < 200).then_some(199));
            for body in 200..300 {
                assert_eq!(log.append(Entry { epoch: LeaderEpoch(7), body }), Offset(u64::from(body)));
            }
            assert_eq!(log.get(Offset(299)).map(|e| e.body), Some(299));
            assert!(log.drop_before(Offset(250)));
            assert!(log.truncate_to(Offset(250)));
            assert_eq!(log.append(Entry { epoch: LeaderEpoch(8), body: 777 }), Offset(250));
            assert_eq!(log.get(Offset(250)).map(|e| e.body), Some(777));
        }
    }

    #[test]
    fn a_clone_does_not_see_later_appends() {
        let mut original = log(70);
        let copy = original.clone();
        original.append(Entry { epoch: LeaderEpoch(1), body: 70 });
        assert_eq!(copy.end(), Offset(70));
        assert_eq!(copy.get(Offset(70)), None);
    }

    #[test]
    fn logs_part_at_the_first_offset_where_their_entries_differ() {
        let mut rng = crate::rng::Rng::new(5);
        for _ in 0..300 {
            let mine = log(rng.below(200));
            // A clone shares the chunks that it does not change.
            let mut theirs = if rng.below(2) == 0 { mine.clone() } else { log(rng.below(200)) };
            theirs.truncate_to(Offset(rng.below(250).into()));
            for _ in 0..rng.below(80) {
                let body = theirs.end().0 as u32 + u32::from(rng.below(40) == 0);
                theirs.append(Entry { epoch: LeaderEpoch(body / 100), body });
            }
            theirs.drop_before(theirs.end().min(Offset(rng.below(70).into())));
            let from = Offset(rng.below(100).into());
            let to = Offset(rng.below(250).into());
            let mut offsets = (from.max(theirs.start()).0..to.min(mine.end()).0).map(Offset);
            assert_eq!(mine.parts_at(&theirs, from, to), offsets.find(|&at| mine.get(at) != theirs.get(at)));
        }
    }

    #[test]
    fn logs_match_if_they_agree_where_they_overlap() {
        let mine = log(200);
        let mut theirs = log(200);
        theirs.drop_before(Offset(130));
        assert!(mine.is_same(&theirs) && theirs.is_same(&mine));
        assert!(!mine.is_same(&log(199)));
        theirs.truncate_to(Offset(199));
        theirs.append(Entry { epoch: LeaderEpoch(9), body: 7 });
        assert!(!mine.is_same(&theirs));
        let mut late = Log::new();
        late.reset_to(Offset(70));
        for body in 70..200 {
            late.append(Entry { epoch: LeaderEpoch(body / 100), body });
        }
        assert!(mine.is_same(&late) && late.is_same(&mine));
    }
}
