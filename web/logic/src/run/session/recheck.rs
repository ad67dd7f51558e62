//! Checks the invariants of a run that was loaded without them.

use super::Session;
use crate::run::marks::Marks;
use kraftscope_core::history::Recheck;

/// A recheck and the timeline's marks for it, which must be collected while its notes are in memory.
#[derive(Debug)]
pub(super) struct MarkedRecheck {
    recheck: Recheck,
    marks: Marks,
}

impl Session {
    /// Simulates new events without the checker, until [`Session::continue_checks`] has caught up.
    pub(crate) fn defer_checks(&mut self) {
        self.history.defer_checks();
    }

    /// Whether the current branch has events that are yet to be checked.
    pub const fn has_deferred_checks(&self) -> bool {
        self.history.checked_until().is_some()
    }

    /// How many of the events have been checked, in percent, while checks are deferred.
    pub fn checked_percent(&self) -> Option<u32> {
        let before = self.history.checked_until()?;
        let checked = self.recheck.as_ref().map_or(before, |it| it.recheck.checked().end());
        Some((checked.0 * 100 / self.end().0.max(1)).min(99) as u32)
    }

    /// Checks at most `events` more events. Returns whether any are left.
    pub(crate) fn continue_checks(&mut self, events: u64) -> bool {
        let begun = self.recheck.take().filter(|it| it.recheck.follows(&self.history));
        let Some(mut current) = begun.or_else(|| self.begin_checks()) else { return false };
        let is_done = current.recheck.go_on(&self.history, events);
        current.marks.extend(current.recheck.checked());
        if !is_done {
            self.recheck = Some(current);
            return true;
        }
        let MarkedRecheck { recheck, marks } = *current;
        recheck.finish(&mut self.history);
        self.marks = marks;
        // The events are the same, but violations have added notes to them.
        self.past += 1;
        self.same_until = self.end();
        self.refresh();
        false
    }

    fn begin_checks(&self) -> Option<Box<MarkedRecheck>> {
        let recheck = Recheck::begin(&self.history)?;
        let mut marks = self.marks.clone();
        marks.truncate(recheck.checked().end(), recheck.checked().note_count());
        Some(Box::new(MarkedRecheck { recheck, marks }))
    }
}
