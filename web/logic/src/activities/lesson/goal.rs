//! The student's attempt at a card's goal: its progress, its mistakes and its result.

use super::{Attempt, LessonState, PartProgress};
use crate::model::coursework::homework::Work;
use crate::model::{Context, Model};
use crate::run::session::Session;
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, ReplicaRole};
use kraftscope_grading::Answer;
use kraftscope_tutorials::{Beginning, Goal, Part, actions_since};
use std::rc::Rc;

/// How long the run continues after a goal is reached. Conditions read the controller's metadata, and the picture
/// changes only once the brokers have heard of it.
pub(super) const PAYOFF: Span = Span::millis(500);

impl LessonState {
    /// Checks whether the card's goal has been reached or missed.
    pub(super) fn check_goal(&mut self, cx: &mut Context) {
        let Some(goal) = &self.now().goal else { return };
        let progress = self.progress();
        let now = self.now();
        let open = (progress.ran || now.script.is_empty()) && !progress.reached;
        if !open {
            return;
        }
        if cx.stage.playback.end().is_some_and(|end| cx.stage.session.event() < end) {
            // The checklist follows the picture of a solution, but the verdict waits for its end.
            if progress.shown && !cx.reel.is_moving() {
                self.parts = parts(Some(goal), &cx.session);
            }
            return;
        }
        let history = cx.session.history();
        let before = progress.attempt;
        let start = if now.script.is_empty() { self.start.event } else { self.ends };
        let actions = actions_since(history, start);
        let attempt = match before {
            _ if progress.shown => Attempt::Started,
            // Only rewinding undoes a mistake.
            Attempt::Failed { event, .. } if event <= history.event() => before,
            _ => match goal.mistake(history, &actions) {
                Some(mistake) => Attempt::Failed { mistake, event: history.event() },
                None if actions.is_empty() => Attempt::Untouched,
                None if actions.last().is_some_and(|line| goal.is_detour(line)) => Attempt::Unneeded,
                None => Attempt::Started,
            },
        };
        let is_on_course = goal.is_begun_by(&actions);
        let parts = parts(Some(goal), &cx.session);
        let is_met = !matches!(attempt, Attempt::Failed { .. }) && parts.iter().all(|part| part.is_met());
        if is_met && !progress.shown && has_unaware_leader(&cx.session) {
            let now = cx.session.now();
            if now < *self.met_since.get_or_insert(now) + PAYOFF {
                self.progress_mut().attempt = attempt;
                self.progress_mut().is_stalled = false;
                self.pending_result = Some(history.event());
                return;
            }
        }
        self.met_since = None;
        self.parts = parts;
        self.progress_mut().attempt = attempt;
        if matches!(attempt, Attempt::Failed { .. }) {
            if attempt != before {
                stop_after_beat(cx);
            }
        } else if is_met {
            let progress = self.progress_mut();
            progress.reached = true;
            progress.solved = true;
            let is_watched = cx.playback.is_playing() && cx.player.pace.has_beats() && !cx.presentation.is_on;
            if !is_watched {
                stop_after_beat(cx);
            } else if cx.playback.end().is_none() {
                self.payoff_until = Some(cx.session.now() + PAYOFF);
            }
            self.report_goal(cx);
        }
        self.look_ahead(cx, is_on_course);
    }

    /// Returns to where the student began the goal. Their hints stay.
    pub(super) fn retry(&mut self, cx: &mut Context) {
        let hints = self.progress().hints;
        self.turn_page(cx, 0);
        if !self.now().script.is_empty() {
            self.run_script(cx);
            cx.request(Model::skip);
        }
        self.progress_mut().hints = hints;
    }

    /// Reports the run that has reached the open card's goal, unless the student watched the solution or changed the
    /// card's script.
    fn report_goal(&self, cx: &mut Context) {
        if self.progress().shown {
            return;
        }
        let lesson = Rc::clone(&self.lesson);
        let card = self.index;
        let label = self.card_label();
        cx.request(move |model| {
            if model.homework_item().is_none() {
                return;
            }
            let history = model.session.history();
            let Ok(start) = lesson.goal_start_before(card, history) else { return };
            let begins = Beginning::of(&start);
            if begins.is_kept(history) {
                let goals = vec![(label, Answer::script_of(&begins, history).join("\n"))];
                model.report_work(Work { goals, ..Work::default() });
            }
        });
    }
}

/// Whether the controller has chosen a leader that the picture still shows as a follower.
fn has_unaware_leader(session: &Session) -> bool {
    session.view().partitions.iter().any(|row| {
        let leader = row.copies.iter().find(|copy| Some(copy.broker) == row.leader);
        leader.is_some_and(|copy| copy.health == Health::Up && copy.role != ReplicaRole::Leader)
    })
}

/// Pauses, but lets the beat on the screen play to its end.
fn stop_after_beat(cx: &mut Context) {
    if cx.reel.is_moving() { cx.playback.step() } else { cx.playback.interrupt() }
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
