//! The user's own experiment: playback stops where they have a choice, and when there is a result.
//!
//! A result belongs to the run. `moves` reads the user's actions from the run's script, `aftermath` finds the event at
//! which the cluster has settled after one of them, and `results` says which moves that result covers. It is shown
//! whenever the cursor rests on that event, however it has got there. `arrival` lets playback stop there.
//!
//! A stop for a choice belongs to playback. It is between two beats, and changes neither the run nor its beats. To add a
//! kind, add a variant of [`Prompt`] with its caption and its buttons in `prompt`, and its condition to
//! `conditions::due_choice`. `stops` has the stops so far, and `saved` keeps them for a reload.
//!
//! The model calls this module at three moments: `on_move` when the user has acted, `maybe_stop` when the next beat
//! has been found, and `on_report` for each of playback's reports. These take the whole model, but only this module can
//! see the fields of [`Experiment`].
//!
//! `follow_up` plans the second half of an action, and `forecast` finds out whether a goal needs another action.

mod aftermath;
mod arrival;
mod conditions;
mod follow_up;
mod forecast;
mod moves;
mod overview;
mod prompt;
mod results;
mod saved;
mod stops;

pub(super) use arrival::{after_step_back, end_before_rest, leave_rest, maybe_show_short_lapse};
pub(super) use follow_up::{follow_with_plan, follow_with_record, plan_fault, withdraw_follow_up};
pub(super) use forecast::time_to_goal;
pub use forecast::{advances_by_waiting, goal_event};
pub use prompt::{Prompt, PromptButton, is_between_beats, prompt, prompt_buttons, prompt_caption};
pub(super) use prompt::{records_at_stake, report, report_at_cursor, result_caption};
pub(super) use results::{
    awaits_result, continue_search, folds_workload, is_recovering, is_searching, last_result, latest_rest,
    look_ahead, next_result, unsettled,
};
pub use saved::SavedExperiment;

use super::stage::Stage;
use super::{Model, Overlay, Popup};
use crate::run::playback::Report;
use crate::run::reel::{Next, Timing};
use aftermath::Aftermaths;
use forecast::Forecast;
use kraftscope_core::beats::{Kind, Position, Subject};
use kraftscope_core::id::StepId;
use kraftscope_core::time::{Span, Time};
use moves::last_move;
use std::cell::{Cell, RefCell};
use stops::{Choice, Stop, Stops};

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

/// Where playback has stopped in this run, and what is known of the run's future.
#[derive(Debug, Default)]
pub struct Experiment {
    driver: Driver,
    /// Whether the user has opened or closed the form of the result on the screen.
    wants_form: Option<bool>,
    /// Whether the page has paused after the user's last move.
    was_paused: bool,
    /// Whether the beat on the screen tells a loss. It ends at the same position as the beat of its cause.
    shows_loss: bool,
    stops: Stops,
    follow_up: Option<follow_up::FollowUp>,
    /// The last event of a move, and the time by which waiting brings the goal no nearer. A solved challenge has no goal
    /// to find that from.
    advances: Cell<Option<(StepId, Time)>>,
    aftermaths: RefCell<Aftermaths>,
    forecast: Option<Forecast>,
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

/// Stops if the actions that the user has just taken at `before` leave messages on the wire.
pub(super) fn on_move(model: &mut Model, before: Position) {
    if !model.playback.is_playing() {
        model.experiment.take_control();
    }
    model.playback.answer_stop(before);
    model.experiment.stops.on_move(before);
    model.experiment.was_paused = false;
    if may_stop_for_choice(model)
        && prompt::wire_prompt(model).is_some()
        && !forecast::is_task_finishing(model)
    {
        model.context.stage.playback.stop(model.position());
        pause_after_move(model);
    }
}

/// Decides whether to stop before the beat that has just started, or within it. A
/// chance to act comes before a result, which it could still change.
pub(super) fn maybe_stop(model: &mut Model) -> Next {
    let position = model.position();
    model.experiment.stops.on_beat(position);
    if !model.plays_beats() || !is_experimenting(model) {
        return Next::Started;
    }
    // This is how the next press gets past a stop.
    let has_stopped_here =
        model.experiment.stops.latest_at(position).is_some() || results::rest_at_cursor(model).is_some();
    if !has_stopped_here && let Some(choice) = conditions::due_choice(model) {
        model.reel.retract();
        model.playback.jump();
        show_stop(model, choice);
        model.playback.stop(position);
        model.reel.hold(f64::MAX);
        return Next::Stopped;
    }
    arrival::maybe_arrive(model).unwrap_or_else(|| {
        hurry_to_goal(model);
        Next::Started
    })
}

/// Reacts to what has happened to playback.
pub(super) fn on_report(model: &mut Model, report: Report) {
    match report {
        // The picture of a result has the same records, however the cursor has got there.
        Report::Jumped if results::rest_at_cursor(model).is_some() => model.find_key_records(),
        Report::Moved => on_moved(model),
        Report::BeatStarted
        | Report::BeatEnded
        | Report::SteppedBack
        | Report::BeatFound
        | Report::Held
        | Report::Recalled
        | Report::PlaylistEnded
        | Report::Jumped
        | Report::Stopped
        | Report::Finished
        | Report::Interrupted => {}
    }
}

/// Whether playback or a step would stop for a choice.
pub(super) fn may_stop_for_choice(model: &Model) -> bool {
    let Stage { playback, player, .. } = &model.stage;
    let plays_beats = playback.is_playing() && player.pace.has_beats() && !model.has_continuous_pace();
    // The timers of an election are its story, so stepping through one takes no extra press.
    let is_election = matches!(model.subject(), Subject::Quorum | Subject::Voters(_));
    let steps = playback.is_stepping()
        && !playback.is_playing()
        && !(is_election && scope(model) == Some(Scope::Free));
    (plays_beats || steps) && player.has_stops && is_experimenting(model)
}

/// Whether playback will stop when the cluster has settled.
pub fn stops_at_result(model: &Model) -> bool {
    may_stop_for_choice(model) && awaits_result(model)
}

/// Whether the next beat waits for an open menu, whose action is meant for the picture on the screen.
pub(super) fn waits_for_menu(model: &Model) -> bool {
    has_menu(model) && model.player.has_stops && !model.playback.is_stepping() && scope(model).is_some()
}

/// Whether a menu of actions is open.
pub(super) fn has_menu(model: &Model) -> bool {
    match model.overlay {
        Some(Overlay::Popup(popup, _)) => !matches!(popup, Popup::Speed | Popup::Lang | Popup::More),
        ref other => matches!(other, Some(Overlay::Menu(..))),
    }
}

/// Tells the user that a task has paused because it needs another action.
pub fn prompt_for_move(model: &mut Model) {
    if matches!(scope(model), Some(Scope::Task(_))) {
        show_stop(model, Choice::Turn(None));
    }
}

/// Pauses after the user's last move, which is then the only stop before its result.
pub(super) fn pause_after_move(model: &mut Model) {
    model.playback.pause();
    model.experiment.was_paused = true;
}

/// Returns to the latest earlier position at which the user had a choice, and undoes the moves since.
pub(super) fn return_to_last_stop(model: &mut Model) {
    let Some(target) = moves::last_choice(model) else { return };
    withdraw_follow_up(model);
    while last_move(model).is_some_and(|it| it.event > target.event) && model.session.undo() {}
    model.hold(|model| {
        model.session.seek(target.event);
        model.session.wait(target.time);
    });
    model.dismiss_notice();
    let position = model.position();
    model.experiment.wants_form = None;
    model.context.stage.experiment.stops.on_return(position, model.context.stage.session.past());
    model.playback.return_to_stop(position);
}

fn on_moved(model: &mut Model) {
    model.experiment.shows_loss = model.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Loss);
    if model.experiment.wants_form.is_some() && scope(model).is_some() && prompt::shown_rest(model).is_none()
    {
        model.experiment.wants_form = None;
    }
}

fn is_experimenting(model: &Model) -> bool {
    scope(model)
        .is_some_and(|scope| scope != Scope::Free || last_move(model).is_some_and(|it| it.is_experiment))
}

/// Shortens the idle beats before a goal that needs only more time, of which there can be hundreds.
fn hurry_to_goal(model: &mut Model) {
    let Some(shot) = model.reel.shot().filter(|shot| shot.beat.kind == Kind::Idle) else { return };
    if time_to_goal(model).is_some_and(|span| span > NEAR_GOAL) {
        model.reel.timing = Some(Timing { motion: HURRIED_MS, hold: 0.0, ..Timing::of(&shot.beat) });
    }
}

fn show_stop(model: &mut Model, choice: Choice) {
    model
        .context
        .stage
        .experiment
        .stops
        .on_stop(Stop::new(model.position(), choice), model.context.stage.session.past());
}
