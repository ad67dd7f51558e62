//! The checker's state for one log, and the invariants for all metadata and data logs (L1 to L4, L7).
//!
//! Only new entries are checked. After a truncation the whole log is checked again, because truncations are rare and
//! only the log itself knows how much was removed.

use super::findings::{Findings, Subject};
use super::table::InvariantId;
use alloc::vec::Vec;
use kraftscope_protocol::epochs::{EpochEntry, LeaderEpochCache};
use kraftscope_protocol::id::{LeaderEpoch, Offset};
use kraftscope_protocol::log::Log;

/// The last observed state of a log.
#[derive(Clone, Debug, Default)]
pub(super) struct LogGhost {
    pub(super) start: Offset,
    pub(super) end: Offset,
    pub(super) truncations: u32,
    /// The log is known to match the committed records below this offset.
    pub(super) matches_up_to: Offset,
    /// First offset of each epoch, derived from the entries.
    pub(super) runs: Vec<EpochEntry>,
}

/// The change in a log since it was last observed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct LogDelta {
    /// The first unchecked offset.
    pub(super) from: Offset,
    /// The end offset of the unchecked entries.
    pub(super) to: Offset,
    /// Whether the log was truncated.
    pub(super) cut: bool,
}

impl LogGhost {
    /// Whether the log is unchanged.
    pub(super) fn is<R: Copy>(&self, log: &Log<R>) -> bool {
        self.end == log.end() && self.truncations == log.truncations() && self.start == log.start()
    }

    /// The last observed epoch of the entry at `offset`.
    pub(super) fn epoch_at(&self, offset: Offset) -> Option<LeaderEpoch> {
        if offset >= self.end {
            return None;
        }
        let after = self.runs.partition_point(|run| run.start <= offset);
        self.runs[..after].last().map(|run| run.epoch)
    }

    /// Records the log's current state, checks the epoch order (L2) and updates `runs`.
    pub(super) fn follow<R: Copy>(
        &mut self,
        log: &Log<R>,
        subject: Subject,
        findings: &mut Findings,
    ) -> LogDelta {
        let start = log.start();
        let kept = self.start <= log.start() && log.start() <= self.end;
        let cut = self.truncations != log.truncations() || !kept;
        if cut {
            self.runs.clear();
            self.matches_up_to = start;
        } else if start != self.start {
            self.drop_before(start);
        }
        let from = if cut { start } else { self.end };
        let mut last = self.runs.last().map(|run| run.epoch);
        for (offset, entry) in log.iter(from, log.end()) {
            if last != Some(entry.epoch) {
                let offset = offset.max(from);
                findings.check(InvariantId::L2, last <= Some(entry.epoch), subject.at(offset));
                self.runs.push(EpochEntry { epoch: entry.epoch, start: offset });
                last = Some(entry.epoch);
            }
        }
        self.start = log.start();
        self.end = log.end();
        self.truncations = log.truncations();
        LogDelta { from, to: log.end(), cut }
    }

    /// Handles an advance of the log start offset. The remaining entries have already been checked.
    fn drop_before(&mut self, start: Offset) {
        let before = self.runs.iter().take_while(|run| run.start <= start).count();
        self.runs.drain(..before.saturating_sub(1));
        if let Some(first) = self.runs.first_mut() {
            first.start = first.start.max(start);
        }
        if start == self.end {
            self.runs.clear();
        }
        self.matches_up_to = self.matches_up_to.max(start);
    }

    /// Checks L3: the cache matches the log entries, with at most one extra entry at the log end for a leader that has
    /// not written anything.
    pub(super) fn check_cache(&self, cache: &LeaderEpochCache, subject: Subject, findings: &mut Findings) {
        let lines = cache.entries();
        let known = lines.len().min(self.runs.len());
        let exact = lines[..known] == self.runs && lines[known..].iter().all(|line| line.start == self.end);
        findings.check(InvariantId::L3, exact && lines.len() <= known + 1, subject);
    }
}

/// Checks L1 for one log. `hw` is `None` while the high watermark is unknown.
pub(super) fn check_order<R: Copy>(
    log: &Log<R>,
    hw: Option<Offset>,
    subject: Subject,
    findings: &mut Findings,
) {
    let ordered = log.start() <= log.end()
        && log.flushed() <= log.end()
        && hw.is_none_or(|hw| hw <= log.end() && (hw >= log.start() || hw == Offset(0)));
    findings.check(InvariantId::L1, ordered, subject);
}

/// Compares the entries `from .. to` of `log` with `other`. Checks L4 and, with `prefixes`, that whole prefixes are
/// equal. `agree` compares the single records at an offset, and a series is compared by its first record.
pub(super) fn check_same<R: Copy + PartialEq>(
    (log, other): (&Log<R>, &Log<R>),
    agree: impl Fn(Offset) -> bool,
    growth: LogDelta,
    prefixes: Option<InvariantId>,
    subject: Subject,
    findings: &mut Findings,
) {
    let mut differs = None;
    let mut prefix_differs = None;
    // Logs nearly always match entry by entry, which is three times faster to confirm.
    let to = growth.to.min(other.end());
    let from = Offset(growth.from.0.saturating_sub(prefixes.is_some().into()));
    let may_differ = growth.from < to && log.parts_at(other, from, to).is_some();
    for (offset, mine) in may_differ.then(|| log.iter(growth.from, to)).into_iter().flatten() {
        let offset = offset.max(growth.from);
        let Some(theirs) = other.get(offset) else { continue };
        if mine.epoch != theirs.epoch {
            continue;
        }
        if mine.body != theirs.body && !agree(offset) {
            differs.get_or_insert(offset);
        }
        // Either log may start here, after a snapshot.
        let before =
            offset.0.checked_sub(1).map(Offset).filter(|&last| last >= log.start().max(other.start()));
        if prefixes.is_some() && before.is_some_and(|before| !agree(before)) {
            prefix_differs.get_or_insert(offset);
        }
    }
    findings.compare(InvariantId::L4, differs, subject);
    if let Some(rule) = prefixes {
        findings.compare(rule, prefix_differs, subject);
    }
}

/// Checks L7: a leader only appends to its log between two observations in the same term.
pub(super) fn check_append_only(
    before: &LogGhost,
    now: (Offset, u32),
    subject: Subject,
    findings: &mut Findings,
) {
    let (end, truncations) = now;
    findings.check(InvariantId::L7, end >= before.end && truncations == before.truncations, subject);
}
