//! The offsets whose records the log cleaner has removed.
//!
//! Invariant: runs are in ascending order and neither touch nor overlap. An offset is never reassigned, so a gap
//! remains until it is truncated away or the log start passes it.
//! Source: KIP-58, the documentation of log compaction: "the offset for a message never changes".

use crate::id::Offset;
use alloc::vec::Vec;
use serde::Serialize;

/// A set of offsets whose records were removed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Gaps {
    runs: Vec<Gap>,
}

/// A run of removed offsets: `from .. to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Gap {
    /// The first removed offset.
    pub from: Offset,
    /// The first offset after the run.
    pub to: Offset,
}

impl Gaps {
    /// Whether there are no gaps.
    pub const fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// All runs, in ascending order.
    pub fn runs(&self) -> &[Gap] {
        &self.runs
    }

    /// Whether the record at `offset` was removed.
    pub fn contains(&self, offset: Offset) -> bool {
        let after = self.runs.partition_point(|run| run.from <= offset);
        self.runs[..after].last().is_some_and(|run| offset < run.to)
    }

    /// Marks the record at `offset` as removed.
    pub fn insert(&mut self, offset: Offset) {
        self.insert_range(offset, offset.next());
    }

    /// Marks the records in `from .. to` as removed.
    pub fn insert_range(&mut self, from: Offset, to: Offset) {
        let first = self.runs.partition_point(|run| run.to < from);
        let end = self.runs.partition_point(|run| run.from <= to);
        let join = |all: Gap, run: &Gap| Gap { from: all.from.min(run.from), to: all.to.max(run.to) };
        let joined = self.runs[first..end].iter().fold(Gap { from, to }, join);
        self.runs.splice(first..end, [joined]);
    }

    /// Whether the record at `offset` was removed, and the first later offset where that changes.
    pub(crate) fn extent(&self, offset: Offset) -> (bool, Offset) {
        match self.runs.get(self.runs.partition_point(|run| run.to <= offset)) {
            Some(run) if run.from <= offset => (true, run.to),
            Some(run) => (false, run.from),
            None => (false, Offset(u64::MAX)),
        }
    }

    /// The number of removed offsets in `from .. to`.
    pub fn count(&self, from: Offset, to: Offset) -> u64 {
        let after = self.runs.partition_point(|run| run.to <= from);
        let within = self.runs[after..].iter().take_while(|run| run.from < to);
        within.map(|run| run.to.min(to).saturating_sub(run.from.max(from))).sum()
    }

    /// Drops the gaps at or after the new log end offset.
    pub(crate) fn truncate_to(&mut self, end: Offset) {
        let kept = self.runs.partition_point(|run| run.from < end);
        self.runs.truncate(kept);
        if let Some(last) = self.runs.last_mut() {
            last.to = last.to.min(end);
        }
    }

    /// Drops the gaps before the new log start offset.
    pub(crate) fn drop_before(&mut self, start: Offset) {
        let gone = self.runs.partition_point(|run| run.to <= start);
        self.runs.drain(..gone);
        if let Some(first) = self.runs.first_mut() {
            first.from = first.from.max(start);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gaps(offsets: &[u64]) -> Gaps {
        let mut gaps = Gaps::default();
        offsets.iter().for_each(|&offset| gaps.insert(Offset(offset)));
        gaps
    }

    fn runs(gaps: &Gaps) -> Vec<(u64, u64)> {
        gaps.runs().iter().map(|run| (run.from.0, run.to.0)).collect()
    }

    #[test]
    fn adjacent_gaps_merge_in_any_order() {
        assert_eq!(runs(&gaps(&[5, 3, 4, 9, 3, 10, 0])), [(0, 1), (3, 6), (9, 11)]);
        let found: Vec<u64> = (0..12).filter(|&at| gaps(&[5, 3, 4, 9]).contains(Offset(at))).collect();
        assert_eq!(found, [3, 4, 5, 9]);
    }

    #[test]
    fn a_read_counts_existing_records_and_skips_gaps() {
        let gaps = gaps(&[2, 3, 4, 7]);
        assert_eq!(gaps.count(Offset(3), Offset(8)), 3);
    }

    #[test]
    fn truncation_at_either_end_removes_gaps() {
        let mut gaps = gaps(&[1, 2, 5, 6, 7]);
        gaps.truncate_to(Offset(6));
        gaps.drop_before(Offset(2));
        assert_eq!(runs(&gaps), [(2, 3), (5, 6)]);
        gaps.truncate_to(Offset(5));
        assert_eq!(runs(&gaps), [(2, 3)]);
    }
}
