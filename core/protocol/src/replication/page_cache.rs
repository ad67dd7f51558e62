//! When the operating system writes a log's records to the disk.
//!
//! Linux's flusher wakes every 5 s, and writes the data that has been dirty for 30 s. A record is therefore at risk for
//! 30 to 35 s, whether or not the broker's process still runs.
//!
//! Source: `vm.dirty_writeback_centisecs` and `vm.dirty_expire_centisecs` in Linux's `admin-guide/sysctl/vm`.
//! Left out: Linux writes a whole file at once, and starts early if much memory is dirty. Both can save newer records.

use crate::id::Offset;
use crate::time::{Span, Time};
use serde::Serialize;

/// The time between two runs of the flusher.
const WRITEBACK_INTERVAL: Span = Span::secs(5);
/// The age from which the flusher writes data.
const EXPIRY: Span = Span::secs(30);
/// The number of runs that pass before data has expired.
const RUNS_TO_EXPIRY: usize = (EXPIRY.0 / WRITEBACK_INTERVAL.0) as usize;

/// The ages of one log's records. It needs no timer, because it catches up with the flusher whenever it is used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct PageCache {
    /// When the flusher runs next.
    next_run: Time,
    /// The log end offset at each of its latest runs, newest first.
    ends: [Offset; RUNS_TO_EXPIRY + 1],
}

impl PageCache {
    /// Catches up with the flusher's runs until `now`. The log must have ended at `end` since the last call.
    #[inline]
    pub(super) fn advance(&mut self, now: Time, end: Offset) {
        if now < self.next_run {
            return;
        }
        let runs = now.since(self.next_run).0 / WRITEBACK_INTERVAL.0 + 1;
        self.next_run += WRITEBACK_INTERVAL * runs;
        let fresh = runs.min(self.ends.len() as u64) as usize;
        self.ends.rotate_right(fresh);
        self.ends[..fresh].fill(end);
    }

    /// The offset before which the flusher has written every record.
    pub(super) const fn written(&self) -> Offset {
        self.ends[RUNS_TO_EXPIRY]
    }

    /// Forgets the records from `end` on, so that their successors at the same offsets count as new.
    pub(super) fn truncate_to(&mut self, end: Offset) {
        for known in &mut self.ends {
            *known = end.min(*known);
        }
    }
}
