//! The student's attempt at a card's goal: its progress, its mistakes and its result.

use super::{Attempt, PartProgress};
use crate::model::Model;
use crate::run::player::Pace;
use crate::run::session::Session;
use kraftscope_core::time::Span;
use kraftscope_tutorials::{Goal, Part, actions_since};

/// How long the run continues after a goal is reached. Conditions read the controller's metadata, and the picture
/// changes only once the brokers have heard of it.
const PAYOFF: Span = Span::millis(500);

impl Model {
    /// Checks whether the card's goal has been reached or missed.
    pub(crate) fn check_goal(&mut self) {
        let Some(lesson_state) = self.activity.lesson_mut() else { return };
        let Some(goal) = &lesson_state.now().goal else { return };
        let progress = lesson_state.progress();
        let now = lesson_state.now();
        let open = (progress.ran || now.script.is_empty()) && !progress.reached;
        if !open {
            return;
        }
        if self.player.stop_at.is_some_and(|end| self.session.event() < end) {
            // The checklist follows the picture of a solution, but the verdict waits for its end.
            if progress.shown && !self.reel.is_moving() {
                lesson_state.parts = parts(Some(goal), &self.session);
            }
            return;
        }
        let history = self.session.history();
        let before = progress.attempt;
        let start = if now.script.is_empty() { lesson_state.start.event } else { lesson_state.ends };
        let actions = actions_since(history, start);
        let attempt = match before {
            _ if progress.shown => Attempt::Started,
            // Only rewinding undoes a mistake.
            Attempt::Failed { event, .. } if event <= history.event() => before,
            _ => match goal.mistake(history, &actions) {
                Some(mistake) => Attempt::Failed { mistake, event: history.event() },
                None if actions.is_empty() => Attempt::Untouched,
                None if actions.last().is_some_and(|line| goal.is_detour(line)) => Attempt::Detour,
                None => Attempt::Started,
            },
        };
        lesson_state.parts = parts(Some(goal), &self.session);
        lesson_state.progress_mut().attempt = attempt;
        if matches!(attempt, Attempt::Failed { .. }) {
            if attempt != before {
                self.stop_after_beat();
            }
        } else if lesson_state.parts.iter().all(|part| part.is_met()) {
            let progress = lesson_state.progress_mut();
            progress.reached = true;
            progress.solved = true;
            let is_watched =
                self.player.playing && matches!(self.player.pace, Pace::Beats(_)) && !self.presentation.is_on;
            if !is_watched {
                self.stop_after_beat();
            } else if self.player.stop_at.is_none() {
                lesson_state.payoff_until = Some(self.session.now() + PAYOFF);
            }
            self.report_goal();
        }
    }

    /// Pauses, but lets the beat on the screen play to its end.
    fn stop_after_beat(&mut self) {
        self.reel.stepping = self.reel.is_moving();
        self.player.playing = false;
    }

    /// Returns to where the student began the goal. Their hints stay.
    pub(super) fn retry(&mut self) {
        let hints = self.activity.lesson().map_or(0, |lesson_state| lesson_state.progress().hints);
        self.turn_page(0);
        if self.activity.lesson().is_some_and(|lesson_state| !lesson_state.now().script.is_empty()) {
            self.run_script();
            self.skip();
        }
        if let Some(lesson_state) = self.activity.lesson_mut() {
            lesson_state.progress_mut().hints = hints;
        }
    }
}

/// The progress of each part of a goal.
pub(super) fn parts(goal: Option<&Goal>, session: &Session) -> Vec<PartProgress> {
    let parts = goal.map(|goal| goal.parts.as_slice()).unwrap_or_default();
    let far = |part: &Part| {
        let Ok(condition) = session.condition(&part.condition) else { return PartProgress::Met(false) };
        match condition.count(session.history().sim()) {
            Some((now, to)) => PartProgress::Count(now, to),
            None => PartProgress::Met(session.history().holds(&condition)),
        }
    };
    parts.iter().map(far).collect()
}
