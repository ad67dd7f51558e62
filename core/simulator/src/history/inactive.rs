//! The branches that a run has left. The run hands them to its owner, who decides which of them to keep.

use super::branch::Branch;
use super::{History, Intervention, recording};
use crate::scenario::moment::Moment;
use crate::world::words::Names;
use alloc::string::String;
use alloc::vec::Vec;

/// A branch of a run that is not the current one. Only that run can [switch](History::switch) to it.
#[derive(Clone, Debug)]
pub struct InactiveBranch(Branch);

impl InactiveBranch {
    pub(super) fn new(mut branch: Branch) -> InactiveBranch {
        branch.deactivate();
        InactiveBranch(branch)
    }

    /// Its interventions.
    pub fn interventions(&self) -> &[Intervention] {
        &self.0.script
    }

    /// The script line of each intervention.
    pub fn lines(&self) -> Vec<String> {
        self.0.script.iter().map(|done| recording::one(done, &self.0.names)).collect()
    }

    /// The topics that its interventions can refer to.
    pub const fn names(&self) -> &Names {
        &self.0.names
    }

    /// The moment after its last event.
    pub fn end(&self) -> Moment {
        self.0.end_moment()
    }
}

impl History {
    /// Removes and returns the futures that were cut off by acting in the past, oldest first.
    pub fn take_inactive_branches(&mut self) -> Vec<InactiveBranch> {
        core::mem::take(&mut self.inactive)
    }

    /// Switches to the end of another branch, and returns the one that was current.
    pub fn switch(&mut self, other: InactiveBranch) -> InactiveBranch {
        let old = core::mem::replace(&mut self.branch, other.0);
        self.moved = None;
        self.live = self.branch.snapshots.nearest(self.end()).clone();
        self.seek(self.end());
        InactiveBranch::new(old)
    }

    /// The current branch, for a [fork](History::fork) of this run that takes its place.
    pub fn into_branch(self) -> InactiveBranch {
        InactiveBranch::new(self.branch)
    }

    /// The moment after the last simulated event of this branch.
    pub fn end_moment(&self) -> Moment {
        self.branch.end_moment()
    }
}
