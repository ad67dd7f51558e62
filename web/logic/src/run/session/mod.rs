//! The run that the page shows, and its cursor.
//!
//! A session drives the core's history, and keeps the cluster view, the topic names and the timeline's index in sync
//! with it. Invariant: after every public call the view matches the cursor, except for the calls that document
//! otherwise.

mod actions;
mod branches;
mod counterpart;
mod drawn;
mod extras;
mod feed;
mod future;
mod grouping;
mod key_records;
mod labels;
mod notable;
mod opening;
mod plan;
mod recheck;
mod sites;
mod story;
mod view;

pub use branches::{BranchReplay, MAX_BRANCHES};
pub use extras::SessionExtras;
pub use feed::{Feed, FeedUpdate};
pub use labels::{BranchInfo, is_external};
pub(crate) use opening::COMMIT_SPAN;
pub use opening::has_actions;
pub use plan::Plan;

use super::conditions;
use super::marks::Marks;
use super::player::Outlook;
use super::same::Same;
use kraftscope_core::beats::Subject;
use kraftscope_core::explain;
use kraftscope_core::history::{self, History, MAX_EVENTS_PER_LINE, NoteLog, ScriptRunner, StepLog};
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::{Condition, ScenarioError};
use kraftscope_core::time::Time;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::words::Names;
use kraftscope_messages::demonstration::Moment;
use kraftscope_scenes::Snapshot;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The maximum number of events that one button press may compute.
pub(crate) const MAX_STEP_EVENTS: u64 = 20_000;

/// The result of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ActOutcome {
    /// The branch that preserves the old future, if the action was in the past.
    pub kept: Option<u32>,
}

/// A run and a cursor in it.
#[derive(Debug)]
pub struct Session {
    history: History,
    branches: branches::Branches,
    view: RefCell<Same<ClusterView>>,
    /// Whether a beat has moved the cursor since `view` was built.
    is_view_stale: Cell<bool>,
    /// The latest result of [`Session::recent_snapshot`] for a large cluster.
    recent: RefCell<Option<(Subject, Snapshot)>>,
    names: Rc<Names>,
    marks: Marks,
    /// For each user action, the event of its last intervention and its number of interventions.
    user_actions: Vec<(StepId, u32)>,
    by_role: Vec<plan::FaultByRole>,
    /// Incremented whenever the past changes.
    past: u64,
    /// The event up to which the last change left the past intact.
    same_until: StepId,
    /// The source of events, for a live cluster.
    feed: Option<Box<Feed>>,
    /// The checks that were deferred, once they have begun.
    recheck: Option<Box<recheck::MarkedRecheck>>,
    /// `None` unless playback follows the records of the latest actions.
    key_records: Option<key_records::Known>,
    told: RefCell<story::Told>,
}

impl Session {
    /// Creates a run of this cluster with no events yet, or returns an error message.
    pub fn new(genesis: Genesis) -> Result<Session, String> {
        History::new(genesis).map(Session::of).map_err(|error| error.to_string())
    }

    /// Loads a run from scenario text, or returns an error message.
    pub fn load(text: &str) -> Result<Session, String> {
        History::from_text(text).map(Session::of).map_err(|error| error.to_string())
    }

    /// Starts loading a run from scenario text. Returns the initial session and the remainder to replay.
    pub fn begin(text: &str) -> Result<(Session, ScriptRunner), String> {
        let (history, reading) = ScriptRunner::begin(text).map_err(|error| error.to_string())?;
        Ok((Session::of(history), reading))
    }

    /// Replays about `events` more events. Returns whether the end of the text was reached.
    pub(crate) fn continue_reading(
        &mut self,
        reading: &mut ScriptRunner,
        events: u64,
    ) -> Result<bool, String> {
        // A line that the user types is exact, even in a lesson that needs the old timing.
        let timing = self.history.set_script_timing(history::ScriptTiming::Exact);
        let result = reading.go_on(&mut self.history, events);
        self.history.set_script_timing(timing);
        self.keep_branches();
        result.map_err(|error| error.to_string())
    }

    /// Treats the loaded interventions as user actions, grouping simultaneous ones into one action.
    pub fn adopt(&mut self) {
        let moments = self.shown_interventions().chunk_by(|one, next| one.time == next.time);
        self.user_actions = moments.map(|done| (done[done.len() - 1].event, done.len() as u32)).collect();
    }

    /// The number of events that take about ten milliseconds to compute. It is lower for a large cluster.
    pub fn slice_events(&self) -> u64 {
        match self.history.sim().weight() {
            ..500_000 => 800,
            500_000..2_000_000 => 300,
            _ => 60,
        }
    }

    /// How many of `events` new events may be computed. For a live cluster, none may.
    const fn allowed(&self, events: u64) -> u64 {
        if self.feed.is_some() { 0 } else { events }
    }

    /// Wraps this history.
    pub fn of(mut history: History) -> Session {
        history.stay_small();
        let mut session = Session {
            view: RefCell::new(Same::new(view::picture(&history))),
            is_view_stale: Cell::new(false),
            recent: RefCell::default(),
            told: RefCell::default(),
            names: Rc::new(history.names()),
            history,
            branches: branches::Branches::default(),
            marks: Marks::default(),
            user_actions: Vec::new(),
            by_role: Vec::new(),
            past: 0,
            same_until: StepId(0),
            feed: None,
            recheck: None,
            key_records: None,
        };
        session.keep_branches();
        session.marks.extend(&session.history);
        session
    }

    /// The lines of the run's text that could not be replayed.
    pub(crate) fn unplayed(&self) -> &[ScenarioError] {
        self.history.unplayed()
    }

    /// The run as scenario text: genesis, interventions and cursor.
    pub fn text(&self) -> String {
        self.history.to_text()
    }

    /// Topic names.
    pub fn names(&self) -> Rc<Names> {
        Rc::clone(&self.names)
    }

    /// The timeline's marks.
    pub const fn marks(&self) -> &Marks {
        &self.marks
    }

    /// Read-only access to the history.
    pub const fn history(&self) -> &History {
        &self.history
    }

    /// A version number that changes whenever the past does.
    pub const fn past(&self) -> u64 {
        self.past
    }

    /// The event up to which the last change left the past intact.
    pub(crate) const fn same_until(&self) -> StepId {
        self.same_until
    }

    /// The run's initial configuration.
    pub fn genesis(&self) -> &Genesis {
        self.history.genesis()
    }

    /// The number of events applied up to the cursor.
    pub const fn event(&self) -> StepId {
        self.history.event()
    }

    /// The furthest event computed so far.
    pub const fn end(&self) -> StepId {
        self.history.end()
    }

    /// The time at the cursor.
    pub fn now(&self) -> Time {
        self.history.now()
    }

    /// The time of the furthest event.
    pub fn end_time(&self) -> Time {
        self.history.step_log(self.end()).map_or(Time::ZERO, |step| step.time)
    }

    /// The time of the next event. For a live cluster this is not known in advance.
    pub fn next_due(&self) -> Option<Time> {
        if self.feed.is_some() && self.event() >= self.end() { None } else { self.history.next_due() }
    }

    /// The upcoming events, for the clock.
    pub(crate) fn outlook(&self) -> Outlook {
        Outlook { now: self.now(), next: self.next_due() }
    }

    /// Steps forward one event without updating the view. Call [`Session::arrive`] afterwards.
    pub fn roll(&mut self) -> bool {
        self.next_due().is_some() && self.history.step().is_some()
    }

    /// Rolls through the events up to `time` and `limit` while `go_on` allows, and arrives. Returns whether none is left.
    /// A large cluster leaves its snapshots to [`Session::continue_snapshot`].
    pub fn roll_until(&mut self, limit: StepId, time: Time, go_on: impl Fn() -> bool) -> bool {
        let is_due = |it: &Session| it.event() < limit && it.next_due().is_some_and(|due| due <= time);
        let step = if self.is_large() { History::step_postponing_snapshot } else { History::step };
        while is_due(self) && step(&mut self.history).is_some() && go_on() {}
        if self.view.get_mut().event != self.history.event() {
            self.is_view_stale.set(true);
            self.refresh_names_and_marks();
        }
        !is_due(self)
    }

    /// Does a frame's share of a snapshot that playback has postponed. Returns whether there was one.
    pub fn continue_snapshot(&mut self) -> bool {
        self.history.continue_snapshot()
    }

    /// Updates the timeline's marks but not the view, while the notes of recent events are still in memory.
    pub(crate) fn extend_marks(&mut self) {
        self.marks.extend(&self.history);
    }

    /// Steps forward one event.
    pub fn step(&mut self) -> bool {
        let stepped = self.roll();
        self.arrive();
        stepped
    }

    /// Steps to the next event for which `stop` holds. Returns whether one was found within the event limit.
    fn step_until(&mut self, stop: impl Fn(&Session) -> bool) -> bool {
        for _ in 0..MAX_STEP_EVENTS {
            if !self.roll() {
                break;
            }
            if stop(self) {
                self.arrive();
                return true;
            }
        }
        self.arrive();
        false
    }

    /// Steps to the next message delivery.
    pub(crate) fn step_message(&mut self) -> bool {
        self.step_until(|session| session.log().is_some_and(|log| log.delivered.is_some()))
    }

    /// Steps to the next notable note.
    pub(crate) fn step_notable(&mut self) -> bool {
        self.step_until(|session| session.history.notes_of(session.event()).any(explain::is_notable))
    }

    /// Steps back one event.
    pub fn back(&mut self) -> bool {
        let moved = self.history.back();
        self.arrive();
        moved
    }

    /// Seeks to the latest event before the cursor that has a notable note, or to the start if there is none.
    pub(crate) fn back_notable(&mut self) {
        let before = self.history.first_note(self.event());
        let event = self
            .history
            .notes(0..before)
            .rev()
            .find(|log| explain::is_notable(&log.note))
            .map_or(StepId(0), |log| log.event);
        self.seek(event.max(self.first_event()));
    }

    /// Moves the cursor to this event, but computes at most [`MAX_EVENTS_PER_LINE`] new ones.
    pub fn seek(&mut self, event: StepId) {
        let max = StepId(self.end().0.saturating_add(self.allowed(MAX_EVENTS_PER_LINE)));
        self.history.seek(event.min(max));
        self.arrive();
    }

    /// Moves the cursor to a stored moment.
    pub(crate) fn seek_moment(&mut self, moment: Moment) {
        moment.seek(&mut self.history);
        self.arrive();
    }

    /// Moves the cursor to the last event at or before `time`.
    pub fn seek_time(&mut self, time: Time) {
        self.history.seek_time(time, self.allowed(MAX_EVENTS_PER_LINE));
        self.arrive();
    }

    /// Advances the clock to `time` or to the next event, whichever is earlier. A live cluster keeps its own clock.
    pub fn wait(&mut self, time: Time) {
        if self.feed.is_none() {
            self.history.wait(time);
            self.arrive();
        }
    }

    /// Steps forward until the condition holds. Returns an error if the condition is invalid.
    pub fn until(&mut self, condition: &str, limit: u64) -> Result<bool, String> {
        let condition = self.condition(condition)?;
        let known = if self.feed.is_some() { self.end().0 - self.event().0 } else { limit };
        let found = self.history.until(&condition, known.min(limit));
        self.arrive();
        Ok(found)
    }

    /// Parses a condition, or the name of a common one.
    pub fn condition(&self, text: &str) -> Result<Condition, String> {
        let text = text.trim();
        let known = conditions::of(self.genesis().mode).into_iter().find(|(name, _)| *name == text);
        Condition::parse(known.map_or(text, |(_, condition)| condition), &self.names)
    }

    /// Whether a condition holds now. An invalid condition gives `false`.
    pub fn holds(&self, condition: &str) -> bool {
        self.condition(condition).is_ok_and(|condition| self.history.holds(&condition))
    }

    /// The log entry of the event at the cursor.
    pub fn log(&self) -> Option<&StepLog> {
        self.history.step_log(self.event())
    }

    /// The notes with numbers in this range.
    pub(crate) fn notes(
        &self,
        range: std::ops::Range<u64>,
    ) -> impl DoubleEndedIterator<Item = &NoteLog> + '_ {
        self.history.notes(range)
    }
}
