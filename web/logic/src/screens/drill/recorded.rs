//! Keeps the open round equal to the stored one, which another tab or a backup may have continued.

use super::active_round::ActiveRound;
use super::{Assignment, Drills};
use crate::address::round::RoundKind;

impl Drills {
    /// Reads the stored progress again.
    pub(in crate::screens) fn reload(&mut self) {
        self.store.load();
    }

    /// Shows the answer that counts on a question that was first answered elsewhere.
    pub(super) fn show_recorded_answers(&mut self, assignment: Option<Assignment>) {
        let Some(active_round) = &mut self.active_round else { return };
        let open = &active_round.round;
        let recorded = if active_round.is_kept() {
            self.store.progress.round(open.kind, open.seed).filter(|it| it.sources == open.sources).cloned()
        } else if active_round.is_homework {
            assignment.map(|assignment| assignment.round())
        } else {
            None
        };
        let Some(mut recorded) = recorded else { return };
        if recorded.seed == open.seed {
            recorded.position = open.position.min(recorded.answers.len());
            recorded.answers.truncate(recorded.position + 1);
        }
        if recorded != *open {
            *active_round = ActiveRound::new(recorded, active_round.is_homework);
        }
    }
}

impl ActiveRound {
    /// Whether the student's progress stores this round. A class may vote on a single question again.
    pub(super) const fn is_kept(&self) -> bool {
        !self.is_homework && !matches!(self.round.kind, RoundKind::Single(..))
    }
}

#[cfg(test)]
impl Drills {
    /// The round's seed, the question's position and the choice whose verdict is on the screen.
    pub(in crate::screens) fn shown_choice(&self) -> Option<(u64, usize, super::Choice)> {
        let round = &self.opened.and(self.active_round.as_ref())?.round;
        let super::Reply::Choice(choice) = round.answer()?.reply else { return None };
        Some((round.seed, round.position, choice))
    }
}
