//! The user's own experiment: playback stops where they have a choice, and when there is a result.
//!
//! A stop is between two beats. It changes neither the run nor its beats, so links and scripts do not know of it.
//! `stops` has its state, `prompt` its caption and its buttons, and `forecast` finds out whether a goal needs another
//! action.

mod follow_up;
mod forecast;
mod overview;
mod prompt;
mod safeguard;
mod stops;
#[cfg(test)]
mod tests;
mod window;

pub use prompt::{Prompt, PromptButton};

use super::beats::UNEVENTFUL_SPAN;
use super::{Model, Overlay, Popup};
use crate::run::deadline::Expiry;
use crate::run::player::Pace;
use crate::run::reel::{Shot, Timing};
use crate::run::sending::{self, is_send};
use forecast::Forecast;
use kraftscope_core::account::{State, is_repair, partition_status, write_status};
use kraftscope_core::beats::{Kind, Position, Subject, has_settled};
use kraftscope_core::id::{NodeKind, StepId, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::sim::action::Action;
use kraftscope_core::time::Span;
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
pub enum Driver {
    /// The user.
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
    /// Who controls playback.
    pub driver: Driver,
    /// Whether the user has opened or closed the form of the latest result.
    pub(super) wants_form: Option<bool>,
    /// In the order of the run. Undone moves remain until the next move.
    moves: Vec<Move>,
    stops: Stops,
    forecast: Option<Forecast>,
    follow_up: Option<follow_up::FollowUp>,
}

/// One action of the user.
#[derive(Clone, Copy, Debug)]
struct Move {
    before: Position,
    /// The event of its last intervention.
    event: StepId,
    /// Whether it turns free play into an experiment.
    disturbs: bool,
    /// Whether the page has paused after it.
    was_paused: bool,
    /// Records that are sent to a cluster in good order need no verdict.
    needs_result: bool,
}

impl Model {
    /// The kind of experiment in progress, if the user is free to make one.
    pub(super) fn scope(&self) -> Option<Scope> {
        let is_watched = self.welcome || self.session.is_fed() || self.player.stop_at.is_some();
        if is_watched || self.experiment.driver != Driver::User { None } else { self.activity.scope() }
    }

    /// Ends a program's control of playback.
    pub(super) fn take_control(&mut self) {
        if self.experiment.driver == Driver::Program {
            self.experiment.driver = Driver::User;
        }
    }

    /// The moves that have led to the cursor.
    fn moves(&self) -> impl DoubleEndedIterator<Item = &Move> {
        let script = self.session.interventions();
        let is_kept = |event| script.binary_search_by_key(&event, |done| done.event).is_ok();
        let floor = self.permissions().floor.unwrap_or_default().event;
        let events = floor.next()..=self.session.event();
        self.experiment.moves.iter().filter(move |it| events.contains(&it.event) && is_kept(it.event))
    }

    /// Records the actions that the user has just taken at `before`, and stops if they leave messages on the wire.
    pub(super) fn record_move(&mut self, before: Position, actions: &[Action]) {
        if !self.player.playing {
            self.take_control();
        }
        let is_plain_write = actions.iter().all(|action| is_send(*action))
            && self.scope() == Some(Scope::Free)
            && self.impaired_partition().is_none();
        let experiment = &mut self.experiment;
        self.player.playing |= experiment.stops.is_interrupted_at(before);
        experiment.stops.on_move(before);
        experiment.moves.retain(|earlier| earlier.event <= before.event);
        let disturbs = actions.iter().any(starts_experiment);
        experiment.moves.push(Move {
            before,
            event: self.session.event(),
            disturbs,
            was_paused: false,
            needs_result: !is_plain_write,
        });
        self.renew_fault();
        if self.may_stop() && self.wire_prompt().is_some() && !self.is_task_finishing() {
            self.interrupt();
            self.pause_after_move();
        }
    }

    /// The first partition of the scene where something is in the way of the producer's writes.
    fn impaired_partition(&self) -> Option<TopicPartition> {
        let view = self.session.view();
        let sim = self.session.history().sim();
        let producer = sending::producer(&view)?.id;
        let mut partitions = self.subject().partitions(&view).map(|row| row.partition);
        partitions.find(|&it| {
            [partition_status(sim, it), write_status(sim, producer, it)]
                .iter()
                .any(|status| status.state != State::Works)
        })
    }

    /// Whether playback or a step would stop for a choice.
    pub(super) fn may_stop(&self) -> bool {
        let plays_beats = self.player.playing && matches!(self.player.pace, Pace::Beats(_));
        // The timers of an election are its story, so stepping through one takes no extra press.
        let is_election = matches!(self.subject(), Subject::Quorum | Subject::Voters(_));
        let steps =
            self.reel.stepping && !self.player.playing && !(is_election && self.scope() == Some(Scope::Free));
        (plays_beats || steps) && self.player.has_stops && self.is_experimenting()
    }

    /// Whether playback will stop when the cluster has settled.
    pub(crate) fn stops_at_result(&self) -> bool {
        self.may_stop() && self.untold_start().is_some()
    }

    fn is_experimenting(&self) -> bool {
        self.scope().is_some_and(|scope| scope != Scope::Free || self.moves().any(|it| it.disturbs))
    }

    /// Whether the next beat waits for an open menu, whose action is meant for the picture on the screen.
    pub(super) fn waits_for_menu(&self) -> bool {
        let has_menu = match self.overlay {
            Some(Overlay::Popup(popup, _)) => !matches!(popup, Popup::Speed | Popup::Language | Popup::More),
            ref other => matches!(other, Some(Overlay::Menu(..))),
        };
        has_menu && self.player.has_stops && !self.reel.stepping && self.scope().is_some()
    }

    /// Decides whether to stop before the beat that has just started. If so, `previous` returns to the screen.
    pub(super) fn maybe_stop(&mut self, previous: Option<Shot>) -> bool {
        let position = self.position();
        self.experiment.stops.on_beat(position);
        let has_stopped_here = self.experiment.stops.latest_at(position).is_some();
        if has_stopped_here || !self.plays_beats() || !self.is_experimenting() {
            return false;
        }
        let Some(prompt) = self.choice().or_else(|| self.closing_window()).or_else(|| self.result()) else {
            self.hurry_to_goal();
            return false;
        };
        self.reel.retract(previous);
        self.reel.stepping = false;
        self.show_stop(prompt);
        if self.player.has_stops {
            self.interrupt();
            self.reel.hold(f64::MAX);
        } else {
            self.reel.prolong(RESULT_HOLD_MS);
        }
        true
    }

    /// Ends a step through an uneventful wait with the result, which saves a press.
    pub(super) fn conclude_step(&mut self) {
        let Some(Shot { beat, progress: 1.0, .. }) = self.reel.shot() else { return };
        let is_uneventful = beat.kind == Kind::Idle && beat.to.time.since(beat.from.time) >= UNEVENTFUL_SPAN;
        let is_own_step = !self.player.playing && self.player.has_stops && self.scope() == Some(Scope::Free);
        if is_uneventful
            && is_own_step
            && self.prompt().is_none()
            && let Some(prompt) = self.result()
        {
            self.show_stop(prompt);
        }
    }

    /// Shortens the idle beats before a goal that needs only more time, of which there can be hundreds.
    fn hurry_to_goal(&mut self) {
        let Some(shot) = self.reel.shot().filter(|shot| shot.beat.kind == Kind::Idle) else { return };
        if self.time_to_goal().is_some_and(|span| span > NEAR_GOAL) {
            self.reel.timing = Some(Timing { motion: HURRIED_MS, hold: 0.0, ..Timing::of(&shot.beat) });
        }
    }

    fn show_stop(&mut self, prompt: Prompt) {
        self.experiment.wants_form = None;
        self.experiment.stops.on_stop(Stop { at: self.position(), prompt }, self.session.past());
    }

    /// Shows the latest result again, if a step back has led to it.
    pub(super) fn revisit_result(&mut self) {
        self.experiment.stops.on_step_back(self.position(), self.session.past());
    }

    /// Tells the user that a task has paused because it needs another action.
    pub(crate) fn prompt_for_move(&mut self) {
        if matches!(self.scope(), Some(Scope::Task(_))) {
            self.show_stop(Prompt::Turn(None));
        }
    }

    fn interrupt(&mut self) {
        self.experiment.stops.on_pause(self.position(), self.player.playing);
        self.player.playing = false;
    }

    /// The prompts since the user's last move.
    fn recent_prompts(&self) -> impl Iterator<Item = &Prompt> {
        let since = self.moves().next_back().map(|last| last.event).unwrap_or_default();
        self.experiment.stops.iter().filter(move |stop| stop.at.event >= since).map(|stop| &stop.prompt)
    }

    /// Whether playback has stopped since the user's last move, or they have pressed Play after it.
    fn has_had_choice(&self) -> bool {
        let is_resumed = self.player.playing && self.moves().next_back().is_some_and(|last| last.was_paused);
        is_resumed || self.recent_prompts().any(|prompt| matches!(prompt, Prompt::Deadline(_)))
    }

    /// Pauses after the user's last move, which is then the only stop before its result.
    pub(super) fn pause_after_move(&mut self) {
        self.player.playing = false;
        if let Some(last) = self.experiment.moves.last_mut() {
            last.was_paused = true;
        }
    }

    /// The choice that the new beat would take away by skipping time.
    fn choice(&mut self) -> Option<Prompt> {
        if !self.may_stop()
            || self.scope()? == Scope::Solved
            || !self.reel.shot()?.beat.is_lapse()
            || self.is_task_finishing()
        {
            return None;
        }
        if self.scope()? == Scope::Free && (self.is_recovering() || self.has_had_choice()) {
            return None;
        }
        if let Some(deadline) = self.reel.deadline() {
            // The next record comes long before the timeout, and raises the stakes.
            let wait = &self.reel.shot()?.beat;
            let is_early = wait.to.time + Span(deadline.countdown.limit.0 / 2) < deadline.time;
            if is_early && matches!(deadline.expiry, Expiry::Lag(_)) && self.scope()? == Scope::Free {
                return None;
            }
            let is_same =
                |prompt: &Prompt| matches!(prompt, Prompt::Deadline(it) if it.expiry == deadline.expiry);
            return (!self.recent_prompts().any(is_same)).then_some(Prompt::Deadline(deadline));
        }
        // A goal can depend on any timer, even on one that has no countdown.
        let timeout = self.reel.shot()?.beat.countdown.map(|countdown| countdown.timeout);
        let is_known =
            |prompt: &Prompt| timeout.is_none() || matches!(prompt, Prompt::Turn(it) if *it == timeout);
        let is_new = self.moves().next().is_some() && !self.recent_prompts().any(is_known);
        (is_new && self.scope()? != Scope::Free && !self.advances_by_waiting())
            .then_some(Prompt::Turn(timeout))
    }

    /// The start of the moves since the last result.
    pub(super) fn untold_start(&self) -> Option<Position> {
        let last = self.experiment.stops.iter().rfind(|stop| matches!(stop.prompt, Prompt::Result(_)));
        let first =
            self.moves().find(|it| it.needs_result && last.is_none_or(|last| it.before >= last.at))?;
        Some(first.before)
    }

    /// Whether the latest action is a repair whose result is yet to be told.
    pub(super) fn is_recovering(&self) -> bool {
        let last = self.session.interventions().iter().rfind(|done| done.event <= self.session.event());
        last.is_some_and(|done| is_repair(done.action)) && self.awaits_result()
    }

    /// Whether a stop has interrupted playback here.
    pub(super) fn was_stopped_here(&self) -> bool {
        self.experiment.stops.is_interrupted_at(self.position())
    }

    /// Whether a result is yet to be told.
    pub(super) fn awaits_result(&self) -> bool {
        self.is_experimenting() && self.untold_start().is_some()
    }

    /// Whether the key records stand for a steady workload, which would put dozens of beats before the result.
    pub(super) fn folds_workload(&self) -> bool {
        self.followed.is_none() && !matches!(self.scope(), Some(Scope::Task(_))) && self.awaits_result()
    }

    /// The result of those moves, if only routine follows.
    fn result(&mut self) -> Option<Prompt> {
        let next = &self.reel.shot()?.beat;
        let is_routine = next.is_lapse() || (next.kind.is_traffic() && !self.folds_workload());
        if !is_routine || !self.awaits_result() {
            return None;
        }
        let start = self.untold_start()?;
        let is_over = !self.advances_by_waiting() && has_settled(self.session.history(), start);
        if is_over && let Some(partition) = self.pending_unclean_election() {
            let is_new = !self.recent_prompts().any(|prompt| matches!(prompt, Prompt::UncleanElection(_)));
            return is_new.then_some(Prompt::UncleanElection(partition));
        }
        is_over.then(|| Prompt::result(start))
    }

    /// A partition that only waits for the controller's periodic check, which is minutes away.
    fn pending_unclean_election(&self) -> Option<TopicPartition> {
        let view = self.session.view();
        let row = view.partitions.iter().find(|row| row.leader.is_none() && row.unclean_election)?;
        let is_pending = crate::why::awaits_unclean_election(self.session.history().sim(), row.partition);
        (is_pending && self.scope()? == Scope::Free).then_some(row.partition)
    }

    /// The latest earlier position at which the user had a choice.
    fn last_choice(&self) -> Option<Position> {
        let stops = self.experiment.stops.iter().filter(|stop| !matches!(stop.prompt, Prompt::Result(_)));
        let positions = stops.map(|stop| stop.at).chain(self.moves().map(|it| it.before));
        let floor = self.permissions().floor.unwrap_or_default();
        positions.filter(|position| (floor..self.position()).contains(position)).max()
    }

    /// Returns to that position, and undoes the moves since.
    pub(super) fn return_to_last_stop(&mut self) {
        let Some(target) = self.last_choice() else { return };
        while self.moves().any(|it| it.event > target.event) && self.session.undo() {}
        self.hold(|model| {
            model.session.seek(target.event);
            model.session.wait(target.time);
        });
        self.notice = None;
        self.experiment.wants_form = None;
        self.experiment.stops.on_return(self.position(), self.session.past());
    }
}

/// Whether an action is a fault, starts a consumer, which makes its group rebalance, or enables unclean election.
fn starts_experiment(action: &Action) -> bool {
    action.is_fault()
        || matches!(action, Action::Start(node) if node.kind() == NodeKind::Consumer)
        || matches!(
            action,
            Action::Call(
                _,
                Command::ConfigureTopic { key: TopicConfig::UncleanLeaderElectionEnable, value: 1, .. }
            )
        )
}
