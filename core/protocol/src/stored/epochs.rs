//! The leader epoch cache: the start offset of each leader epoch.
//!
//! Source: `LeaderEpochFileCache`. Entries are strictly increasing in both epoch and start offset. Truncation by epoch,
//! diverging fetches and KIP-101/279/320 all use this table.

use crate::id::{LeaderEpoch, Offset};
use alloc::vec::Vec;
use core::ops::Range;
use serde::Serialize;

/// Epochs and their start offsets, in ascending order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LeaderEpochCache {
    entries: Vec<EpochEntry>,
}

/// One entry in the cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct EpochEntry {
    /// The epoch.
    pub epoch: LeaderEpoch,
    /// Its first offset.
    pub start: Offset,
}

/// An epoch and the (exclusive) offset where it ends in some log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct EpochEnd {
    /// The largest epoch that is at most the requested one.
    pub epoch: LeaderEpoch,
    /// Its end offset.
    pub end: Offset,
}

impl LeaderEpochCache {
    /// The entries in ascending order.
    pub fn entries(&self) -> &[EpochEntry] {
        &self.entries
    }

    /// The latest epoch.
    pub fn latest(&self) -> Option<EpochEntry> {
        self.entries.last().copied()
    }

    /// Whether the cache has no entries.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Records that `epoch` starts at `start`, removing conflicting entries (a later epoch, or a start at or after
    /// `start`). Does nothing if `epoch` is already the latest and started no later. Returns whether the cache changed.
    pub fn assign(&mut self, epoch: LeaderEpoch, start: Offset) -> bool {
        if let Some(last) = self.latest()
            && last.epoch == epoch
            && last.start <= start
        {
            return false;
        }
        while self.latest().is_some_and(|last| last.epoch >= epoch || last.start >= start) {
            self.entries.pop();
        }
        self.entries.push(EpochEntry { epoch, start });
        true
    }

    /// Finds where `epoch` ends in a log that ends at `leo`: the largest known epoch that is at most `epoch`, and the
    /// start of the next one. For an epoch before the first entry, returns `(epoch, start of the first entry)`. `None`
    /// is Kafka's undefined (-1, -1): no epoch was given, the cache is empty, or the epoch is later than the latest.
    pub fn end_offset_for(&self, epoch: Option<LeaderEpoch>, leo: Offset) -> Option<EpochEnd> {
        let epoch = epoch?;
        let latest = self.latest()?;
        if epoch == latest.epoch {
            return Some(EpochEnd { epoch, end: leo });
        }
        if epoch > latest.epoch {
            return None;
        }
        let above = self.entries.iter().position(|line| line.epoch > epoch)?;
        let end = self.entries[above].start;
        let epoch = if above == 0 { epoch } else { self.entries[above - 1].epoch };
        Some(EpochEnd { epoch, end })
    }

    /// The epoch of the record at `offset` (`epochForOffset`).
    pub fn epoch_at(&self, offset: Offset) -> Option<LeaderEpoch> {
        self.entries.iter().take_while(|line| line.start <= offset).last().map(|line| line.epoch)
    }

    /// The epochs that have records in `from .. to`, each with its part of that range.
    pub fn ranges(
        &self,
        from: Offset,
        to: Offset,
    ) -> impl Iterator<Item = (LeaderEpoch, Range<Offset>)> + '_ {
        let ends = self.entries.iter().skip(1).map(|next| next.start).chain([to]);
        let all = self.entries.iter().zip(ends);
        all.map(move |(line, end)| (line.epoch, line.start.max(from)..end.min(to)))
            .filter(|span| !span.1.is_empty())
    }

    /// Drops every entry that starts at or after `end`.
    pub fn truncate_from_end(&mut self, end: Offset) {
        while self.latest().is_some_and(|last| last.start >= end) {
            self.entries.pop();
        }
    }

    /// Drops the epochs entirely below `start`. The last entry that starts at or before it is kept and moved to
    /// `start`.
    pub fn truncate_from_start(&mut self, start: Offset) {
        let below = self.entries.iter().take_while(|line| line.start <= start).count();
        if below > 0 {
            self.entries.drain(..below - 1);
            self.entries[0].start = start;
        }
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.entries.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cache(lines: &[(u32, u64)]) -> LeaderEpochCache {
        let mut cache = LeaderEpochCache::default();
        for &(epoch, start) in lines {
            cache.assign(LeaderEpoch(epoch), Offset(start));
        }
        cache
    }

    fn lines(cache: &LeaderEpochCache) -> Vec<(u32, u64)> {
        cache.entries().iter().map(|line| (line.epoch.0, line.start.0)).collect()
    }

    fn end(cache: &LeaderEpochCache, epoch: u32, leo: u64) -> Option<(u32, u64)> {
        cache.end_offset_for(Some(LeaderEpoch(epoch)), Offset(leo)).map(|e| (e.epoch.0, e.end.0))
    }

    /// Source: LeaderEpochFileCacheTest (S-79, S-80, S-82, S-83, empty cache).
    #[test]
    fn the_end_of_an_epoch_is_the_start_of_the_next_or_the_log_end() {
        assert_eq!(end(&cache(&[(2, 11), (2, 12)]), 2, 14), Some((2, 14)));
        assert_eq!(end(&cache(&[(5, 11), (6, 12), (7, 13)]), 4, 20), Some((4, 11)));
        let gaps = cache(&[(0, 10), (2, 13), (4, 17)]);
        assert_eq!(end(&gaps, 1, 20), Some((0, 13)));
        assert_eq!(end(&gaps, 2, 20), Some((2, 17)));
        assert_eq!(end(&gaps, 3, 20), Some((2, 17)));
        assert_eq!(end(&cache(&[(2, 100)]), 3, 120), None);
        assert_eq!(end(&cache(&[]), 7, 0), None);
        assert_eq!(gaps.end_offset_for(None, Offset(20)), None);
    }

    /// Source: LeaderEpochFileCacheTest (S-85, S-86).
    #[test]
    fn a_new_epoch_entry_removes_conflicting_entries() {
        assert_eq!(lines(&cache(&[(2, 6), (3, 5)])), [(3, 5)]);
        assert_eq!(lines(&cache(&[(2, 9), (3, 9)])), [(3, 9)]);
        let mut empty_epoch = cache(&[(0, 0), (1, 0)]);
        assert_eq!(end(&empty_epoch, 0, 0), Some((0, 0)));
        assert_eq!(end(&empty_epoch, 1, 5), Some((1, 5)));
        empty_epoch.assign(LeaderEpoch(2), Offset(5));
        assert_eq!(end(&empty_epoch, 2, 10), Some((2, 10)));
        assert_eq!(end(&empty_epoch, 1, 10), Some((1, 5)));
        assert_eq!(end(&empty_epoch, 0, 10), Some((0, 0)));
    }

    /// Source: LeaderEpochFileCacheTest (S-78, S-87, S-88).
    #[test]
    fn truncation_drops_entries_at_either_end() {
        let mut cache_78 = cache(&[(2, 10), (4, 15), (10, 20)]);
        cache_78.truncate_from_end(Offset(18));
        assert_eq!(cache_78.latest().map(|l| l.epoch.0), Some(4));
        let three = cache(&[(2, 6), (3, 8), (4, 11)]);
        let from_end = |to| {
            let mut cut = three.clone();
            cut.truncate_from_end(Offset(to));
            lines(&cut)
        };
        assert_eq!(from_end(8), [(2, 6)]);
        assert_eq!(from_end(9), [(2, 6), (3, 8)]);
        let from_start = |to| {
            let mut cut = three.clone();
            cut.truncate_from_start(Offset(to));
            lines(&cut)
        };
        assert_eq!(from_start(8), [(3, 8), (4, 11)]);
        assert_eq!(from_start(9), [(3, 9), (4, 11)]);
        assert_eq!(from_start(1), [(2, 6), (3, 8), (4, 11)]);
        assert_eq!(from_start(6), [(2, 6), (3, 8), (4, 11)]);
        assert_eq!(from_start(11), [(4, 11)]);
        assert_eq!(from_start(15), [(4, 15)]);
        let mut cache_88 = cache(&[(0, 0), (1, 7), (2, 10)]);
        cache_88.truncate_from_start(Offset(5));
        assert_eq!(lines(&cache_88), [(0, 5), (1, 7), (2, 10)]);
    }
}
