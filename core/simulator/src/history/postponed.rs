//! Steps that leave their snapshots for later, so that playback can spread one over several frames.

use super::History;
use super::snapshots::{Distance, SnapshotStage};
use kraftscope_protocol::id::StepId;

impl History {
    /// Like [`History::step`], but leaves a snapshot that is due to [`History::continue_snapshot`], unless the previous
    /// one is unfinished.
    pub fn step_postponing_snapshot(&mut self) -> Option<StepId> {
        if self.postponed.is_some() {
            return self.step();
        }
        let happened = self.advance_without_snapshot();
        if happened && self.branch.is_snapshot_due(&self.live, Distance::Near) {
            self.postponed = Some(SnapshotStage::ShareRecords);
        }
        self.stepped(happened)
    }

    /// Does one stage of a postponed snapshot, at the cursor. Returns whether there was one.
    pub fn continue_snapshot(&mut self) -> bool {
        let Some(stage) = self.postponed.take() else { return false };
        // A replay would not reproduce a state in which the clock has moved on.
        if self.live.has_waited() {
            return false;
        }
        self.postponed = self.branch.continue_snapshot(&mut self.live, stage);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::genesis::Genesis;

    #[test]
    fn a_postponed_snapshot_is_taken_later_and_at_most_one_is_postponed() {
        let mut history = History::new(Genesis::default()).expect("the default genesis is valid");
        let step_to = |history: &mut History, event| {
            while history.step_postponing_snapshot() < Some(StepId(event)) {}
            history.kept(|_| true).event()
        };
        assert_eq!(step_to(&mut history, 1010), StepId(0));
        while history.continue_snapshot() {}
        assert_eq!(step_to(&mut history, 2500), StepId(1010));
        assert_eq!(step_to(&mut history, 3010), StepId(3000));
        let digest = history.digest();
        history.seek(StepId(1500));
        history.seek(StepId(3010));
        assert_eq!(history.digest(), digest);
    }
}
