//! A run that can be paused and rewound: genesis, script, snapshots, cursor and branches.
//!
//! Everything is based on replay. The script lists the interventions by event number, and the simulator determines all
//! other events. Seeking restores the nearest snapshot and replays from there. Acting in the past forks the run and
//! keeps the old future as a branch.
//!
//! The cursor is an event and a time, which can be anywhere from that event to the next.
//!
//! Invariant: event n of a branch is the same on every replay.
//!
//! Up to 96 MB of snapshots are kept, which share unchanged data and are densest near the cursor and the end. For the
//! distant past the page keeps only an outline, and recomputes the details on demand.

mod branch;
mod caveats;
mod chunk;
mod effective;
mod event_log;
mod inactive;
mod migrate;
mod mismatch;
mod play;
mod position;
mod postponed;
mod recheck;
mod recording;
mod replay;
mod retention;
mod snapshots;

pub use crate::world::gaps::Gap;
pub use branch::{Intervention, NoteLog, StepLog};
pub use inactive::InactiveBranch;
pub use play::{MAX_EVENTS_PER_LINE, ScriptRunner, ScriptTiming, play_line, read};
pub use position::Position;
pub use recheck::Recheck;
pub use recording::{is_whole, lacks_checksum, read_recorded, seal, write};
pub use replay::{EventReport, Replay};
pub use retention::Retention;
pub(crate) use retention::is_routine;

use crate::scenario::moment::Moment;
use crate::scenario::{Condition, ScenarioError};
use crate::sim::Sim;
use crate::world::action::Action;
use crate::world::genesis::{Genesis, GenesisError};
use crate::world::message_description::MessageDescription;
use crate::world::step::{NotEnabled, Step};
use crate::world::words::Names;
use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use branch::Branch;
use core::ops::Range;
use kraftscope_protocol::id::{CallId, StepId};
use kraftscope_protocol::node::{Command, CommandResult, RequestHandle};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::release::StandIn;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::Message;
use serde::Serialize;
use snapshots::{Distance, SnapshotStage};

/// Seeking forward by more than this many events starts from a snapshot.
const NEAR_EVENTS: u64 = 1000;
/// The number of chunks to restore before a cursor in the past, so that the current state can be explained.
const CONTEXT_CHUNKS: usize = 6;
/// The result of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ActionResult {
    /// The resulting event.
    pub event: StepId,
}

/// The result of replaying interventions.
#[derive(Debug)]
struct Rewrite {
    /// The number of interventions that were no longer possible.
    impossible: u32,
    /// The resulting event of each intervention.
    done: Vec<Option<StepId>>,
}

/// A run with its history, cursor and branches.
#[derive(Clone, Debug)]
pub struct History {
    live: Sim,
    branch: Branch,
    /// The futures that were cut off, until the owner takes them.
    inactive: Vec<InactiveBranch>,
    /// The last intervention that was moved, if nothing else has been done since.
    moved: Option<StepId>,
    /// Scenario lines that could not be replayed, and why.
    unplayed: Vec<ScenarioError>,
    scratch: Step,
    /// The requests of external clients in all branches. Owning them keeps their handles valid.
    requests: BTreeMap<RequestHandle, Arc<Message>>,
    /// The next stage of a snapshot that was postponed.
    postponed: Option<SnapshotStage>,
    /// The release that the scenario asked for, if a neighbour is simulated instead.
    stand_in: Option<StandIn>,
    script_timing: ScriptTiming,
}

impl History {
    /// Creates a run of this cluster, before its first event.
    pub fn new(genesis: Genesis) -> Result<History, GenesisError> {
        Sim::new(genesis).map(History::of)
    }

    /// Like [`History::new`], but also measures the figures used to compare runs.
    pub fn measured(genesis: Genesis) -> Result<History, GenesisError> {
        let mut live = Sim::new(genesis)?;
        live.measure();
        Ok(History::of(live))
    }

    fn of(live: Sim) -> History {
        let branch = Branch::of(&live);
        let unplayed = Vec::new();
        let scratch = Step::default();
        let requests = BTreeMap::new();
        History {
            live,
            branch,
            inactive: Vec::new(),
            moved: None,
            unplayed,
            scratch,
            requests,
            postponed: None,
            stand_in: None,
            script_timing: ScriptTiming::Exact,
        }
    }

    /// Bounds memory use from now on. Only an outline of old events is kept, and the details are replayed when the
    /// cursor returns to them.
    pub fn stay_small(&mut self) {
        self.set_retention(Retention::Outline);
    }

    /// The initial configuration of the cluster.
    pub fn genesis(&self) -> &Genesis {
        &self.live.world().genesis
    }

    /// The cluster at the cursor.
    pub const fn sim(&self) -> &Sim {
        &self.live
    }

    /// The number of events up to the cursor.
    pub const fn event(&self) -> StepId {
        self.live.event()
    }

    /// The last simulated event of this branch.
    pub const fn end(&self) -> StepId {
        self.branch.end()
    }

    /// The time at the cursor: that of the last event, or later if the run has waited since.
    pub fn now(&self) -> Time {
        self.live.now()
    }

    /// The cursor's position as a moment.
    pub fn moment(&self) -> Moment {
        self.moment_after(self.event(), self.now())
    }

    /// The moment at `time`, when `event` is the last one that has happened.
    pub fn moment_after(&self, event: StepId, time: Time) -> Moment {
        Moment { time, nth: event.0.saturating_sub(self.branch.event_log.events_before(time, false).0) }
    }

    /// Takes a snapshot at the cursor, so that a replay of the following events need not start earlier.
    pub fn keep_snapshot(&mut self) {
        self.branch.snapshots.keep(&self.live, self.live.weight());
    }

    /// The recorded lines that could not be replayed, with line numbers and reasons. An action can become impossible if
    /// the simulation has changed since the run was recorded.
    pub fn unplayed(&self) -> &[ScenarioError] {
        &self.unplayed
    }

    /// The time of the next event.
    pub fn next_due(&self) -> Option<Time> {
        let next = self.event().next();
        let known = self.branch.event_log.step(next).map(|step| step.time);
        known.or_else(|| Some(self.branch.scripted(next)?.time)).or_else(|| self.live.next_due())
    }

    /// Topic names by id: the genesis topics, followed by topics created later.
    pub fn names(&self) -> Names {
        self.live.world().names()
    }

    /// Moves forward by one event. Returns `None` if there are no more events.
    pub fn step(&mut self) -> Option<StepId> {
        let happened = self.advance();
        self.stepped(happened)
    }

    /// The result of a step, after restoring the details of an old event.
    fn stepped(&mut self, happened: bool) -> Option<StepId> {
        if happened && self.event() < self.end() {
            self.branch.recall(self.event(), 0);
        }
        happened.then(|| self.event())
    }

    fn advance(&mut self) -> bool {
        self.advance_at(Distance::Near)
    }

    fn advance_at(&mut self, distance: Distance) -> bool {
        let happened = self.advance_without_snapshot();
        if happened {
            self.branch.pass(&mut self.live, distance);
        }
        happened
    }

    fn advance_without_snapshot(&mut self) -> bool {
        let known = self.event() < self.end();
        if !self.branch.advance(&mut self.live, &mut self.scratch) {
            return false;
        }
        if !known {
            self.branch.record(&self.scratch);
        }
        true
    }

    /// Moves back by one event. Returns whether there was one.
    pub fn back(&mut self) -> bool {
        let Some(before) = self.event().0.checked_sub(1) else { return false };
        self.seek(StepId(before));
        true
    }

    /// Moves the cursor to this event and its time, simulating new events if it is past the end.
    pub fn seek(&mut self, event: StepId) {
        self.live.undo_wait();
        let reachable = self.event() <= event && event.0 - self.event().0 <= NEAR_EVENTS;
        if !reachable {
            let nearest = self.branch.snapshots.nearest(event);
            if self.event() > event || nearest.event() > self.event() {
                self.live = nearest.clone();
            }
        }
        while self.event() < event && self.advance() {}
        self.branch.recall(self.event(), CONTEXT_CHUNKS);
    }

    /// The number of events in this branch before `time` (inclusive if `at_it`).
    fn events_before(&mut self, time: Time, at_it: bool) -> u64 {
        let (events, exact) = self.branch.event_log.events_before(time, at_it);
        if exact {
            return events;
        }
        self.branch.recall(StepId(events), 0);
        self.branch.event_log.events_before(time, at_it).0
    }

    /// Moves the cursor past the last event at or before `time`, simulating at most `limit` new events. Returns whether
    /// it reached that time. The clock does not advance beyond that event while another is due; see
    /// [`History::run_to`].
    pub fn seek_time(&mut self, time: Time, limit: u64) -> bool {
        let known = self.events_before(time, true);
        let now = self.now();
        self.seek(StepId(known));
        if now <= time {
            self.wait(now);
        }
        if known < self.end().0 {
            return true;
        }
        let mut left = limit;
        while self.next_due().is_some_and(|due| due <= time) {
            let distance = if self.now().0 < time.0 - time.0 / 16 { Distance::Far } else { Distance::Near };
            if left == 0 || !self.advance_at(distance) {
                return false;
            }
            left -= 1;
        }
        if self.live.next_due().is_none() {
            self.live.wait(time);
        }
        true
    }

    /// Like [`History::seek_time`], but leaves the clock at exactly `time`, as the script line `run` does.
    pub fn run_to(&mut self, time: Time, limit: u64) -> bool {
        let is_there = self.seek_time(time, limit);
        if is_there {
            self.wait(time);
        }
        is_there
    }

    /// Advances the clock to `time` or to the next event, whichever is earlier. No event happens.
    pub fn wait(&mut self, time: Time) {
        self.live.wait(self.next_due().map_or(time, |due| due.min(time)));
    }

    /// Steps forward until `condition` holds, by at most `limit` events. Returns whether it holds.
    pub fn until(&mut self, condition: &Condition, limit: u64) -> bool {
        for _ in 0..limit {
            if self.step().is_none() {
                return false;
            }
            let notes = self.notes_of(self.event());
            if condition.holds(&self.live, notes) {
                return true;
            }
        }
        false
    }

    /// Whether `condition` holds at the cursor.
    pub fn holds(&self, condition: &Condition) -> bool {
        condition.holds(&self.live, self.notes_of(self.event()))
    }

    /// Performs an action at the cursor, at time `at`, which must be between the last event and the next. Acting in the
    /// past forks the run and keeps the old future as a branch.
    pub fn act(&mut self, at: Time, action: Action) -> Result<ActionResult, NotEnabled> {
        let message = action.message().and_then(|id| MessageDescription::numbered(id, self.live.queue()));
        let nth = self.event().0.saturating_sub(self.events_before(at, false));
        let request = match action {
            Action::Call(_, Command::Request(_, handle)) => handle.message().map(|message| (handle, message)),
            _ => None,
        };
        self.branch.limit_checks(&mut self.live);
        // A rejected action changes nothing, so only a fork needs a copy of the cluster.
        let step = if self.event() == self.end() {
            self.live.apply_at(at, action)?
        } else {
            let mut trial = self.live.clone();
            let step = trial.apply_at(at, action)?;
            self.branch_off();
            self.live = trial;
            step
        };
        self.requests.extend(request);
        self.moved = None;
        self.branch.script.push(Intervention { event: step.event, time: at, nth, action, message });
        self.branch.names = self.names();
        self.branch.record(&step);
        self.branch.pass(&mut self.live, Distance::Near);
        self.scratch = step;
        Ok(ActionResult { event: self.scratch.event })
    }

    /// The event that [`History::step`] or [`History::act`] has just run.
    pub const fn latest_step(&self) -> &Step {
        &self.scratch
    }

    /// The evaluations of a student's rule in the event that has just run. Like replies, they are not stored.
    pub fn rule_calls(&self) -> &[kraftscope_protocol::rule::RuleCall] {
        &self.scratch.rule_calls
    }

    /// The replies to calls in the event that [`History::step`] or [`History::act`] has just run. Unlike notes, replies
    /// are not stored.
    pub fn replies(&self) -> &[(CallId, CommandResult)] {
        if self.scratch.event == self.event() { &self.scratch.replies } else { &[] }
    }

    /// A copy of the run with its cursor at this event, without its later actions and its other branches.
    #[must_use]
    pub fn fork(&self, event: StepId) -> History {
        let mut copy = self.clone();
        copy.inactive.clear();
        copy.branch.forked_at = StepId(0);
        copy.moved = None;
        copy.seek(event);
        if self.interventions().last().is_some_and(|done| done.event > event) {
            copy.branch.truncate(event);
        }
        copy
    }

    /// Ends the current branch at the cursor, and keeps any later events as another branch.
    fn branch_off(&mut self) {
        if self.event() == self.end() {
            return;
        }
        self.inactive.push(InactiveBranch::new(self.branch.clone()));
        self.branch.truncate(self.event());
        self.branch.forked_at = self.event();
    }

    /// Undoes the last intervention before the cursor and moves there. The events that followed are kept as a branch.
    pub fn undo(&mut self) -> bool {
        let cursor = self.event();
        let Some(last) = self.branch.script.iter().rev().find(|done| done.event <= cursor).copied() else {
            return false;
        };
        self.seek(StepId(last.event.0 - 1));
        self.branch_off();
        self.wait(last.time);
        self.moved = None;
        true
    }

    /// The interventions in this branch.
    pub fn interventions(&self) -> &[Intervention] {
        &self.branch.script
    }

    /// Ends this branch at the cursor, without keeping its later events and interventions.
    pub fn discard_future(&mut self) {
        self.branch.truncate(self.event());
    }

    /// Replays the branch without this intervention. Returns the number of later interventions that were no longer
    /// possible.
    pub fn remove(&mut self, number: u32) -> u32 {
        let Some(removed) = self.branch.script.get(number as usize).copied() else { return 0 };
        let later = self.branch.script.iter().filter(|other| other.event > removed.event);
        let later = later.map(|other| (other.time, other.action)).collect();
        self.replay_from(removed.event, later).impossible
    }

    /// Replays the branch with this intervention at another time. Returns the number of interventions that were no
    /// longer possible.
    ///
    /// The original events are kept as a branch, unless they came from moving the same intervention. A user looking for
    /// the right moment moves it many times, and only the original is worth keeping.
    pub fn move_to(&mut self, number: u32, time: Time) -> u32 {
        let Some(moved) = self.branch.script.get(number as usize).copied() else { return 0 };
        let at_time = self.events_before(time, true) + 1;
        let from = moved.event.min(StepId(at_time));
        let others =
            self.branch.script.iter().filter(|other| other.event >= from && other.event != moved.event);
        let mut later: Vec<(Time, Action)> = others.map(|other| (other.time, other.action)).collect();
        let index = later.partition_point(|(other, _)| *other <= time);
        later.insert(index, (time, moved.action));
        let again = self.moved == Some(moved.event);
        let known = self.inactive.len();
        let replay = self.replay_from(from, later);
        if again {
            self.inactive.truncate(known);
        }
        self.moved = replay.done.get(index).copied().flatten();
        replay.impossible
    }

    /// Rewinds to just before event `from`, applies `later` at the given times, and runs to the previous end time.
    fn replay_from(&mut self, from: StepId, later: Vec<(Time, Action)>) -> Rewrite {
        let end = self.branch.end_moment().time;
        let cursor = self.now();
        let budget = self.end().0 * 2 + NEAR_EVENTS;
        self.seek(StepId(from.0 - 1));
        self.branch_off();
        self.moved = None;
        let mut done = Vec::new();
        for (time, action) in later {
            self.seek_time(time, budget);
            done.push(self.act(time.max(self.now()), action).ok().map(|acted| acted.event));
        }
        self.seek_time(end, budget);
        self.run_to(cursor, budget);
        Rewrite { impossible: done.iter().filter(|done| done.is_none()).count() as u32, done }
    }

    /// The log entry for this event, if retained.
    pub fn step_log(&self, event: StepId) -> Option<&StepLog> {
        self.branch.event_log.step(event)
    }

    /// The time of this event. Approximate where only an outline is kept.
    pub fn time_of(&self, event: StepId) -> Option<Time> {
        self.branch.event_log.time_of(event)
    }

    /// The last event at or before this time. Where only an outline is kept, the last one in that outline.
    pub(crate) fn last_event_until(&self, time: Time) -> StepId {
        let (events, exact) = self.branch.event_log.events_before(time, true);
        if exact {
            return StepId(events);
        }
        let last = self.steps(StepId(1)..self.end().next()).rfind(|(_, step)| step.time <= time);
        last.map_or(StepId(0), |(event, _)| event)
    }

    /// The retained events in this range, with their log entries.
    pub fn steps(&self, range: Range<StepId>) -> impl DoubleEndedIterator<Item = (StepId, &StepLog)> + '_ {
        self.branch.event_log.steps(range)
    }

    /// The number of notes in this branch.
    pub const fn note_count(&self) -> u64 {
        self.branch.event_log.notes
    }

    /// The notes in this range of note numbers.
    pub fn notes(&self, range: Range<u64>) -> impl DoubleEndedIterator<Item = &NoteLog> + '_ {
        self.numbered_notes(range).map(|(_, log)| log)
    }

    /// Like [`History::notes`], with each note's number. Some are missing where only an outline is kept.
    pub fn numbered_notes(&self, range: Range<u64>) -> impl DoubleEndedIterator<Item = (u64, &NoteLog)> + '_ {
        self.branch.event_log.notes(range)
    }

    /// The number of the first note at or after this event.
    pub fn first_note(&self, event: StepId) -> u64 {
        self.branch.event_log.first_note(event)
    }

    /// The notes of one event.
    pub fn notes_of(&self, event: StepId) -> impl Iterator<Item = &Note> + Clone + '_ {
        let numbers = if event.0 == 0 { 0..0 } else { self.first_note(event)..self.first_note(event.next()) };
        self.branch.event_log.notes(numbers).map(|(_, log)| &log.note)
    }

    /// The digest of the state after the last event before the cursor.
    pub fn digest(&self) -> u64 {
        self.live.digest()
    }
}
