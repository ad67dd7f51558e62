//! Deferred checks. A long run reaches its cursor sooner without the checker, and a [`Recheck`] then repeats it with
//! the checker while the run is in use.
//!
//! The checker changes no state, so both runs have the same events and digests. They differ in the notes that report
//! violations, and in what views take from the checker.

use super::History;
use super::branch::Intervention;
use super::snapshots::Distance;
use alloc::vec::Vec;
use kraftscope_protocol::id::StepId;

/// A checked copy of a branch, on its way to that branch's end.
#[derive(Clone, Debug)]
pub struct Recheck {
    /// It has one branch, and its cursor is at the end.
    checked: History,
}

impl History {
    /// Simulates new events without the checker, until a [`Recheck`] has finished. Does nothing if the cursor is in the
    /// past or there is no checker.
    pub fn defer_checks(&mut self) {
        if self.event() == self.end() && self.live.checker().is_some() {
            self.branch.checked_until = Some(self.end());
        }
    }

    /// The last checked event, if later checks of this branch are deferred.
    pub const fn checked_until(&self) -> Option<StepId> {
        self.branch.checked_until
    }
}

impl Recheck {
    /// Starts after the last checked event of the current branch. Returns `None` unless its checks are deferred.
    pub fn begin(run: &History) -> Option<Recheck> {
        let until = run.checked_until()?;
        // The state after that event may have lost its checker already.
        let live = run.kept(|sim| sim.event() < until);
        let mut checked = History { branch: run.branch.clone(), ..History::of(live) };
        checked.branch.recall(checked.event(), 0);
        checked.branch.truncate(checked.event());
        checked.branch.checked_until = None;
        Some(Recheck { checked })
    }

    /// The part of the run that has been checked.
    pub const fn checked(&self) -> &History {
        &self.checked
    }

    /// Whether the checked part is still the start of the run's current branch, and that branch still needs checking.
    pub fn follows(&self, run: &History) -> bool {
        let end = self.checked.end();
        let is_checked = |done: &&Intervention| done.event <= end;
        run.checked_until().is_some()
            && end <= run.end()
            && run.interventions().iter().take_while(is_checked).eq(self.checked.interventions())
    }

    /// Checks at most `events` more events of a run that it [follows](Recheck::follows). Returns whether none is left.
    pub fn go_on(&mut self, run: &History, events: u64) -> bool {
        let end = run.end().0;
        let until = StepId(end.min(self.checked.end().0.saturating_add(events)));
        let unknown = run.interventions().iter().skip(self.checked.interventions().len());
        let due: Vec<Intervention> = unknown.take_while(|done| done.event <= until).copied().collect();
        self.checked.branch.script.extend(due);
        let distance = if until.0 < end - end / 16 { Distance::Far } else { Distance::Near };
        while self.checked.event() < until && self.checked.advance_at(distance) {}
        self.checked.end() == run.end()
    }

    /// Replaces the run's current branch with the checked copy, which must be complete. The cursor stays where it is.
    pub fn finish(self, run: &mut History) {
        let History { mut branch, live, .. } = self.checked;
        let cursor = run.event();
        let now = run.now();
        branch.forked_at = run.branch.forked_at;
        branch.names = core::mem::take(&mut run.branch.names);
        run.branch = branch;
        run.live = live;
        run.seek(cursor);
        run.wait(now);
    }
}
