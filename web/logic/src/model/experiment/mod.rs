//! The user's own experiment: playback stops where they have a choice, and when there is a result.
//!
//! A stop is between two beats. It changes neither the run nor its beats, so links and scripts do not know of it.
//!
//! The model calls this module at three moments: `on_move` when the user has acted, `maybe_stop` when the next beat
//! has been found, and `on_report` for each of playback's reports. Like an activity's hooks, these take the whole
//! model, but only this module can see the fields of [`Experiment`].
//!
//! To add a kind of stop, add a variant of [`Prompt`] with its caption and its buttons in `prompt`, and its condition
//! to `conditions::due_prompt`. Playback then stops before the beat. `conclude_step` and [`prompt_for_move`] show a
//! prompt too, but only in a run that has already paused, so they do not stop playback.
//!
//! `moves` has the user's actions, `stops` the stops so far, and `forecast` finds out whether a goal needs another
//! action.

mod conditions;
mod follow_up;
mod forecast;
mod moves;
mod overview;
mod prompt;
mod stops;

pub(super) use follow_up::{
    cancel_follow_up, end_steady_writes, follow_up, follow_up_position, follow_with_record, plan_fault,
};
pub(super) use forecast::time_to_goal;
pub use forecast::{advances_by_waiting, goal_event};
pub(super) use moves::{adopt_moves, awaits_result, folds_workload, is_recovering, unreported_start};
pub use prompt::{Prompt, PromptButton, is_between_beats, prompt, prompt_buttons, prompt_caption};
pub(super) use prompt::{records_at_stake, report};

use super::beats::UNEVENTFUL_SPAN;
use super::stage::Stage;
use super::{Model, Overlay, Popup};
use crate::run::playback::Report;
use crate::run::player::Pace;
use crate::run::reel::{Shot, Timing};
use crate::run::sending::is_send;
use forecast::Forecast;
use kraftscope_core::beats::{Kind, Position, Subject};
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use moves::{Move, moves};
use stops::{Stop, Stops};

/// How long a result is shown if playback does not stop for it, in milliseconds.
const RESULT_HOLD_MS: f64 = 6000.0;
/// The duration of an idle beat while the goal is further away than [`NEAR_GOAL`], in milliseconds.
const HURRIED_MS: f64 = 200.0;
const NEAR_GOAL: Span = Span::secs(8);

/// The kind of experiment that an activity is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Free play, which has stops from the user's first fault on.
    Free,
    /// An unsolved challenge, with the conditions of its goal.
    Challenge(Vec<String>),
    /// A solved challenge, which stops only at its result.
    Solved,
    /// A lesson's open task, with its conditions. It has stops only while it needs another action. Its card explains a success.
    Task(Vec<String>),
}

/// Who controls playback. It never stops for a program.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Driver {
    #[default]
    User,
    /// A call of the JavaScript API is being handled.
    Call,
    /// A program, until the user takes over.
    Program,
}

/// What the user has done in this run, and where playback has stopped.
#[derive(Debug, Default)]
pub struct Experiment {
    driver: Driver,
    /// Whether the user has opened or closed the form of the latest result.
    wants_form: Option<bool>,
    /// In the order of the run. Undone moves remain until the next move.
    moves: Vec<Move>,
    stops: Stops,
    forecast: Option<Forecast>,
    follow_up: Option<follow_up::FollowUp>,
}

impl Experiment {
    /// A call of the JavaScript API begins. The messages that it sends do not count as the user's.
    pub const fn begin_call(&mut self) {
        self.driver = Driver::Call;
    }

    /// The call has ended, and playback has no stops until the user takes over.
    pub const fn end_call(&mut self) {
        self.driver = Driver::Program;
    }

    /// Ends a program's control of playback, unless the message is part of its call.
    pub(super) fn take_control(&mut self) {
        if self.driver == Driver::Program {
            self.driver = Driver::User;
        }
    }

    /// Continues after an excursion, which only the user can have taken.
    pub(super) const fn resume(&mut self) {
        self.driver = Driver::User;
    }

    /// Whether the user has opened or closed the form of the latest result; `None` if they have done neither.
    pub(super) const fn wants_form(&self) -> Option<bool> {
        self.wants_form
    }

    /// The user opens or closes that form.
    pub(super) const fn choose_form(&mut self, is_open: bool) {
        self.wants_form = Some(is_open);
    }
}

/// The kind of experiment in progress, if the user is free to make one.
pub(super) fn scope(model: &Model) -> Option<Scope> {
    let is_watched = model.welcome || model.session.is_fed() || model.playback.end().is_some();
    if is_watched || model.experiment.driver != Driver::User { None } else { model.activity.scope() }
}

/// Records the actions that the user has just taken at `before`, and stops if they leave messages on the wire.
pub(super) fn on_move(model: &mut Model, before: Position, actions: &[Action]) {
    if !model.playback.is_playing() {
        model.experiment.take_control();
    }
    let is_plain_write = actions.iter().all(|action| is_send(*action))
        && scope(model) == Some(Scope::Free)
        && conditions::impaired_partition(model).is_none();
    model.playback.answer_stop(before);
    let experiment = &mut model.stage.experiment;
    experiment.stops.on_move(before);
    experiment.moves.retain(|earlier| earlier.event <= before.event);
    experiment.moves.push(Move {
        before,
        event: model.stage.session.event(),
        disturbs: actions.iter().any(moves::starts_experiment),
        was_paused: false,
        needs_result: !is_plain_write,
    });
    follow_up::renew_fault(model);
    if may_stop_for_choice(model)
        && prompt::wire_prompt(model).is_some()
        && !forecast::is_task_finishing(model)
    {
        model.stage.playback.stop(model.position());
        pause_after_move(model);
    }
}

/// Decides whether to stop before the beat that has just started. If so, the previous one returns to the screen.
pub(super) fn maybe_stop(model: &mut Model) -> bool {
    let position = model.position();
    model.experiment.stops.on_beat(position);
    // This is how the next press gets past a stop.
    let has_stopped_here = model.experiment.stops.latest_at(position).is_some();
    if has_stopped_here || !model.plays_beats() || !is_experimenting(model) {
        return false;
    }
    let Some(prompt) = conditions::due_prompt(model) else {
        hurry_to_goal(model);
        return false;
    };
    model.reel.retract();
    model.playback.jump();
    show_stop(model, prompt);
    if model.player.has_stops {
        model.playback.stop(position);
        model.reel.hold(f64::MAX);
    } else {
        model.reel.prolong(RESULT_HOLD_MS);
    }
    true
}

/// Reacts to what has happened to playback.
pub(super) fn on_report(model: &mut Model, report: Report) {
    match report {
        Report::BeatEnded => conclude_step(model),
        Report::SteppedBack => {
            model.stage.experiment.stops.on_step_back(model.position(), model.stage.session.past())
        }
        Report::BeatFound
        | Report::BeatStarted
        | Report::Held
        | Report::Recalled
        | Report::PlaylistEnded
        | Report::Jumped
        | Report::Moved
        | Report::Stopped
        | Report::Finished
        | Report::Interrupted => {}
    }
}

/// Whether playback or a step would stop for a choice.
pub(super) fn may_stop_for_choice(model: &Model) -> bool {
    let Stage { playback, player, .. } = &model.stage;
    let plays_beats = playback.is_playing() && matches!(player.pace, Pace::Beats(_));
    // The timers of an election are its story, so stepping through one takes no extra press.
    let is_election = matches!(model.subject(), Subject::Quorum | Subject::Voters(_));
    let steps = playback.is_stepping()
        && !playback.is_playing()
        && !(is_election && scope(model) == Some(Scope::Free));
    (plays_beats || steps) && player.has_stops && is_experimenting(model)
}

/// Whether playback will stop when the cluster has settled.
pub fn stops_at_result(model: &Model) -> bool {
    may_stop_for_choice(model) && unreported_start(model).is_some()
}

/// Whether the next beat waits for an open menu, whose action is meant for the picture on the screen.
pub(super) fn waits_for_menu(model: &Model) -> bool {
    let has_menu = match model.overlay {
        Some(Overlay::Popup(popup, _)) => !matches!(popup, Popup::Speed | Popup::Lang | Popup::More),
        ref other => matches!(other, Some(Overlay::Menu(..))),
    };
    has_menu && model.player.has_stops && !model.playback.is_stepping() && scope(model).is_some()
}

/// Tells the user that a task has paused because it needs another action.
pub fn prompt_for_move(model: &mut Model) {
    if matches!(scope(model), Some(Scope::Task(_))) {
        show_stop(model, Prompt::Turn(None));
    }
}

/// Pauses after the user's last move, which is then the only stop before its result.
pub(super) fn pause_after_move(model: &mut Model) {
    model.playback.pause();
    if let Some(last) = model.experiment.moves.last_mut() {
        last.was_paused = true;
    }
}

/// Returns to the latest earlier position at which the user had a choice, and undoes the moves since.
pub(super) fn return_to_last_stop(model: &mut Model) {
    let Some(target) = moves::last_choice(model) else { return };
    while moves(model).any(|it| it.event > target.event) && model.session.undo() {}
    model.hold(|model| {
        model.session.seek(target.event);
        model.session.wait(target.time);
    });
    model.dismiss_notice();
    let position = model.position();
    model.experiment.wants_form = None;
    model.stage.experiment.stops.on_return(position, model.stage.session.past());
    model.playback.return_to_stop(position);
}

fn is_experimenting(model: &Model) -> bool {
    scope(model).is_some_and(|scope| scope != Scope::Free || moves(model).any(|it| it.disturbs))
}

/// Ends a step through an uneventful wait with the result, which saves a press.
fn conclude_step(model: &mut Model) {
    let Some(Shot { beat, progress: 1.0, .. }) = model.reel.shot() else { return };
    let is_uneventful = beat.kind == Kind::Idle && beat.to.time.since(beat.from.time) >= UNEVENTFUL_SPAN;
    let is_own_step =
        !model.playback.is_playing() && model.player.has_stops && scope(model) == Some(Scope::Free);
    if is_uneventful
        && is_own_step
        && prompt(model).is_none()
        && let Some(prompt) = conditions::result(model)
    {
        show_stop(model, prompt);
    }
}

/// Shortens the idle beats before a goal that needs only more time, of which there can be hundreds.
fn hurry_to_goal(model: &mut Model) {
    let Some(shot) = model.reel.shot().filter(|shot| shot.beat.kind == Kind::Idle) else { return };
    if time_to_goal(model).is_some_and(|span| span > NEAR_GOAL) {
        model.reel.timing = Some(Timing { motion: HURRIED_MS, hold: 0.0, ..Timing::of(&shot.beat) });
    }
}

fn show_stop(model: &mut Model, prompt: Prompt) {
    model.experiment.wants_form = None;
    model.stage.experiment.stops.on_stop(Stop { at: model.position(), prompt }, model.stage.session.past());
}
