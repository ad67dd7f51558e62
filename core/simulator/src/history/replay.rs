//! Replays part of a run without moving its cursor, so that callers can inspect the cluster between any two events,
//! even where only an outline is kept.

use super::{History, NEAR_EVENTS};
use crate::sim::Sim;
use crate::world::queue::{Due, InFlight};
use crate::world::step::Step;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::decision::{Decision, collect};
use kraftscope_protocol::id::{PacketId, StepId};

/// A copy of the cluster that follows a run, one event at a time.
///
/// It starts from the nearest snapshot or from the run's own cursor. It does not borrow the run, so a job can keep it
/// between frames, but every call must get the same branch.
#[derive(Clone, Debug)]
pub struct Replay {
    sim: Sim,
    step: Step,
}

/// The details of an event that a run does not store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventReport {
    /// The message that the event delivered, lost, held, delayed or duplicated.
    pub message: Option<(PacketId, InFlight)>,
    /// Whether the receiver handled that message.
    pub is_received: bool,
    /// The messages that the event sent, including those that will be lost, in order of arrival.
    pub sent: Vec<(PacketId, InFlight)>,
    /// The decisions, in the order in which they finished.
    pub decisions: Vec<Decision>,
}

impl Replay {
    /// Starts from a state of the run.
    pub fn new(sim: Sim) -> Replay {
        Replay { sim, step: Step::default() }
    }

    /// Starts from the latest stored state at or before `event`, without replaying anything.
    pub fn near(history: &History, event: StepId) -> Replay {
        Replay::new(history.nearest_state(event).at_last_event())
    }

    /// Starts just after `event`, or at the end of the run if that is earlier.
    pub fn after(history: &History, event: StepId) -> Replay {
        let mut replay = Replay::near(history, event);
        replay.seek(history, event);
        replay
    }

    /// Starts just before `event`, or at the end of the run if that is earlier.
    pub fn before(history: &History, event: StepId) -> Replay {
        Replay::after(history, StepId(event.0.saturating_sub(1)))
    }

    /// The cluster after the last event.
    pub const fn sim(&self) -> &Sim {
        &self.sim
    }

    /// Ends the replay, and returns its cluster.
    pub fn into_sim(self) -> Sim {
        self.sim
    }

    /// The number of the last event.
    pub const fn event(&self) -> StepId {
        self.sim.event()
    }

    /// The last event, with its notes. Valid only after advancing, because a stored state has no step.
    pub const fn step(&self) -> &Step {
        &self.step
    }

    /// Moves to just after `event` in either direction, but not past the end of the run.
    pub fn seek(&mut self, history: &History, event: StepId) {
        let stored = history.nearest_state(event);
        if self.event() > event || self.event().0 + NEAR_EVENTS < stored.event().0 {
            *self = Replay::new(stored.at_last_event());
        }
        while self.event() < event && self.advance(history) {}
    }

    /// Applies the next event. Returns `false` at the end of the run.
    pub fn advance(&mut self, history: &History) -> bool {
        history.again(&mut self.sim, &mut self.step)
    }

    /// Like [`Replay::advance`], but simulates new events past the end of the run, which stays unchanged.
    pub fn advance_or_simulate(&mut self, history: &History) -> bool {
        history.again_or_simulate(&mut self.sim, &mut self.step)
    }

    /// Like [`Replay::advance_or_simulate`], and returns the event's messages and decisions.
    pub fn advance_reporting(&mut self, history: &History) -> Option<EventReport> {
        let (report, decisions) = collect(|| self.advance_with_message(history));
        let mut report = report?;
        report.sent = self.sent().map(|(id, packet)| (id, packet.clone())).collect();
        report.decisions = self.sim.attribute(decisions, self.step.node);
        Some(report)
    }

    /// A faster [`Replay::advance_reporting`], which leaves the sent messages and the decisions empty.
    pub fn advance_with_message(&mut self, history: &History) -> Option<EventReport> {
        let upcoming = self.upcoming_message(history);
        let handled = self.sim.handled();
        if !self.advance_or_simulate(history) {
            return None;
        }
        let target = self.step.action.and_then(|action| action.message());
        let message = upcoming.filter(|(id, _)| Some(*id) == target);
        Some(EventReport {
            is_received: message.is_some() && self.sim.handled() > handled,
            message,
            sent: Vec::new(),
            decisions: Vec::new(),
        })
    }

    /// The messages that the last event sent.
    pub fn sent(&self) -> impl Iterator<Item = (PacketId, &InFlight)> {
        self.sim.packets().filter(|(_, packet)| packet.cause == self.event())
    }

    /// Applies the next event with reporting on, if the run has it and it comes before `end`.
    pub(crate) fn next_decisions_before(&mut self, history: &History, end: StepId) -> Option<Vec<Decision>> {
        if self.event() < history.end() && self.event().next() < end {
            self.next_decisions(history)
        } else {
            None
        }
    }

    fn next_decisions(&mut self, history: &History) -> Option<Vec<Decision>> {
        let (happened, decisions) = collect(|| self.advance_or_simulate(history));
        happened.then(|| self.sim.attribute(decisions, self.step.node))
    }

    /// The only message that the next event can act on. Its delivery consumes it, so it is copied first.
    fn upcoming_message(&self, history: &History) -> Option<(PacketId, InFlight)> {
        let id = match (history.branch.scripted(self.event().next()), self.sim.due()) {
            (Some(intervention), _) => intervention.action.message()?,
            (None, Some(Due::Packet(_, id))) => id,
            (None, _) => return None,
        };
        self.sim.packets().find(|(other, _)| *other == id).map(|(_, packet)| (id, packet.clone()))
    }
}

impl History {
    /// The last snapshot for which `early` holds, or the initial state if there is none. Once `early` is false, it must
    /// stay false for the rest of the run.
    pub fn kept(&self, early: impl Fn(&Sim) -> bool) -> Sim {
        self.branch.snapshots.last(early).clone()
    }

    /// The decisions of these events, as far as they have been simulated. The iterator repeats the events on a copy of the
    /// cluster, starting from the nearest snapshot or the cursor.
    pub fn decisions(&self, events: Range<StepId>) -> impl Iterator<Item = Decision> + '_ {
        let mut replay = Replay::before(self, events.start);
        core::iter::from_fn(move || replay.next_decisions_before(self, events.end)).flatten()
    }

    /// Applies the next event of this run to `copy`. Returns `false` if that event has not been simulated yet.
    pub fn again(&self, copy: &mut Sim, step: &mut Step) -> bool {
        copy.event() < self.end() && self.branch.advance(copy, step)
    }

    /// Like [`History::again`], but simulates a new event past the end of the run.
    pub(crate) fn again_or_simulate(&self, copy: &mut Sim, step: &mut Step) -> bool {
        if copy.event() < self.end() { self.branch.advance(copy, step) } else { copy.step_into(step) }
    }

    /// The last snapshot at or before `event`, or the cursor if that is nearer.
    fn nearest_state(&self, event: StepId) -> &Sim {
        let snapshot = self.branch.snapshots.nearest(event);
        if (snapshot.event()..=event).contains(&self.event()) { &self.live } else { snapshot }
    }
}
