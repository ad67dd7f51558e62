//! The student's attempt at a card's goal: its progress, its mistakes and its result.

use super::{Attempt, LessonState, PartProgress, run_script, turn_page};
use crate::model::Model;
use crate::model::coursework::homework::Work;
use crate::run::player::Pace;
use crate::run::session::Session;
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, ReplicaRole};
use kraftscope_grading::Answer;
use kraftscope_tutorials::{Beginning, Goal, Part, actions_since};

/// How long the run continues after a goal is reached. Conditions read the controller's metadata, and the picture
/// changes only once the brokers have heard of it.
pub(super) const PAYOFF: Span = Span::millis(500);

/// Checks whether the card's goal has been reached or missed.
pub(super) fn check_goal(model: &mut Model) {
    let Some(state) = model.activity.get_mut::<LessonState>() else { return };
    let Some(goal) = &state.now().goal else { return };
    let progress = state.progress();
    let now = state.now();
    let open = (progress.ran || now.script.is_empty()) && !progress.reached;
    if !open {
        return;
    }
    if model.stage.playback.end().is_some_and(|end| model.stage.session.event() < end) {
        // The checklist follows the picture of a solution, but the verdict waits for its end.
        if progress.shown && !model.stage.reel.is_moving() {
            state.parts = parts(Some(goal), &model.stage.session);
        }
        return;
    }
    let history = model.stage.session.history();
    let before = progress.attempt;
    let start = if now.script.is_empty() { state.start.event } else { state.ends };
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
    let parts = parts(Some(goal), &model.stage.session);
    let is_met = !matches!(attempt, Attempt::Failed { .. }) && parts.iter().all(|part| part.is_met());
    if is_met && !progress.shown && has_unaware_leader(&model.stage.session) {
        let now = model.stage.session.now();
        if now < *state.met_since.get_or_insert(now) + PAYOFF {
            state.progress_mut().attempt = attempt;
            state.progress_mut().is_stalled = false;
            state.pending_result = Some(history.event());
            return;
        }
    }
    state.met_since = None;
    state.parts = parts;
    state.progress_mut().attempt = attempt;
    if matches!(attempt, Attempt::Failed { .. }) {
        if attempt != before {
            stop_after_beat(model);
        }
    } else if is_met {
        let progress = state.progress_mut();
        progress.reached = true;
        progress.solved = true;
        let is_watched = model.stage.playback.is_playing()
            && matches!(model.stage.player.pace, Pace::Beats(_))
            && !model.presentation.is_on;
        if !is_watched {
            stop_after_beat(model);
        } else if model.stage.playback.end().is_none() {
            state.payoff_until = Some(model.stage.session.now() + PAYOFF);
        }
        report_goal(model);
    }
    super::result::look_ahead(model, is_on_course);
}

/// Whether the controller has chosen a leader that the picture still shows as a follower.
fn has_unaware_leader(session: &Session) -> bool {
    session.view().partitions.iter().any(|row| {
        let leader = row.copies.iter().find(|copy| Some(copy.broker) == row.leader);
        leader.is_some_and(|copy| copy.health == Health::Up && copy.role != ReplicaRole::Leader)
    })
}

/// Pauses, but lets the beat on the screen play to its end.
fn stop_after_beat(model: &mut Model) {
    if model.reel.is_moving() { model.playback.step() } else { model.playback.interrupt() }
}

/// Returns to where the student began the goal. Their hints stay.
pub(super) fn retry(model: &mut Model) {
    let hints = model.activity.get::<LessonState>().map_or(0, |state| state.progress().hints);
    turn_page(model, 0);
    if model.activity.get::<LessonState>().is_some_and(|state| !state.now().script.is_empty()) {
        run_script(model);
        model.skip();
    }
    if let Some(state) = model.activity.get_mut::<LessonState>() {
        state.progress_mut().hints = hints;
    }
}

/// Reports the run that has reached the open card's goal, unless the student watched the solution or changed the
/// card's script.
fn report_goal(model: &mut Model) {
    let state = model.activity.get::<LessonState>().filter(|state| !state.progress().shown);
    if model.homework_item().is_none() {
        return;
    }
    let Some(state) = state else { return };
    let Ok(start) = state.lesson.goal_start_before(state.index, model.session.history()) else { return };
    let begins = Beginning::of(&start);
    let history = model.session.history();
    if begins.is_kept(history) {
        let goals = vec![(state.card_label(), Answer::script_of(&begins, history).join("\n"))];
        model.report_work(Work { goals, ..Work::default() });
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
