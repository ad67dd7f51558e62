//! Follows a copy of a run from an action to the event at which the cluster has settled.
//!
//! Invariant: that event depends only on the run up to it, and not on the cursor or on a scene. So every replay of a run
//! finds the same one.
//!
//! Unlike [`settle`](super::settle), it waits neither for writes that cannot succeed nor for an unclean election. So a
//! cluster that is stuck has settled too. It gives up on a recovery after [`HORIZON`].

use super::aftermath::is_change;
use super::pending::Pending;
use super::settling::{MAX_WAIT, end_of};
use super::{Countdown, Position, Subject};
use crate::account::{self, HORIZON};
use crate::history::{History, Replay};
use crate::sim::Sim;
use crate::view::{ClusterView, Health};
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};

/// An action's effects, such as a lagging follower, show within this time.
pub const ONSET: Span = Span::millis(2500);
/// A cluster has settled when nothing has been pending for this long. That is longer than any backoff.
const CALM: Span = Span::secs(2);
/// A healthy cluster answers a write within this time.
const MAX_WRITE_SPAN: Span = Span::millis(200);
/// A consumer that can reach its former leader finds the new one within this time.
const MAX_DISCOVERY_SPAN: Span = Span::secs(6);
/// A write that is still waiting after this time has a longer `delivery.timeout.ms` than the default.
const MAX_DELIVERY_SPAN: Span = Span::secs(130);
/// How often it looks at the cluster.
const SAMPLE_INTERVAL: Span = Span::millis(500);

/// Why a cluster has not settled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unsettled {
    /// This timeout is about to detect a failure.
    Timeout(Countdown),
    /// An action still has its effect, such as a timed pause or the delay of a message.
    Action,
    /// A process is starting.
    Start,
    /// A group is rebalancing.
    Rebalance,
    /// A replica is about to lead, or to rejoin an ISR.
    Replica,
    /// A write that can succeed is waiting.
    Write,
    /// A consumer has yet to catch up.
    Read,
}

/// A cluster on its way from an action to a settled state.
#[derive(Clone, Debug)]
pub struct Recovery {
    replay: Replay,
    /// The position before the latest event.
    previous: Position,
    /// When the last action stops acting.
    acted: Time,
    /// When a group first lost a member, which is when it begins to recover.
    departure: Option<Time>,
    /// The latest change of a leader, an ISR or a group.
    changed: Time,
    /// The latest time at which anything changed or was pending.
    busy: Time,
    next_sample: Time,
    unsettled: Option<Unsettled>,
}

impl Recovery {
    /// Starts after the action at this event.
    pub fn after(history: &History, event: StepId) -> Recovery {
        let replay = Replay::after(history, event);
        let now = replay.sim().now();
        let actions = history.interventions().iter().take_while(|done| done.event <= event);
        let acted = actions.map(end_of).fold(now, Time::max);
        Recovery {
            previous: Position { event: replay.event(), time: now },
            replay,
            acted,
            departure: None,
            changed: acted,
            busy: now,
            next_sample: now,
            unsettled: None,
        }
    }

    /// Applies the next event. Returns whether the cluster has settled with it, or the run has no more events.
    pub fn advance(&mut self, history: &History) -> bool {
        let before = self.position();
        if !self.replay.advance_or_simulate(history) {
            return true;
        }
        self.previous = before;
        self.observe_notes();
        let now = self.position().time;
        if now < self.next_sample {
            return false;
        }
        self.next_sample = now + SAMPLE_INTERVAL;
        self.unsettled = self.sample();
        if self.unsettled.is_some() {
            self.busy = now;
        }
        now >= self.acted + MAX_WAIT || (now >= self.acted + ONSET && now >= self.busy + CALM)
    }

    /// Treats the latest event as an action, whose effects have yet to show.
    pub fn restart(&mut self) {
        self.acted = self.position().time;
        self.changed = self.acted;
        self.departure = None;
    }

    /// The latest event.
    pub fn position(&self) -> Position {
        Position { event: self.replay.event(), time: self.replay.sim().now() }
    }

    /// The event before it.
    pub const fn previous(&self) -> Position {
        self.previous
    }

    /// The cluster after the latest event.
    pub const fn sim(&self) -> &Sim {
        self.replay.sim()
    }

    /// What was pending when it last looked.
    pub const fn unsettled(&self) -> Option<Unsettled> {
        self.unsettled
    }

    fn horizon(&self) -> Time {
        self.departure.unwrap_or(self.acted) + HORIZON
    }

    fn observe_notes(&mut self) {
        let step = self.replay.step();
        for note in &step.notes {
            if matches!(note, Note::GroupMemberExpired { .. } | Note::PollTimedOut { .. }) {
                self.departure.get_or_insert(step.time.max(self.acted));
            }
            if is_change(note) || matches!(note, Note::IsrShrinkProposed { .. }) {
                self.changed = step.time.max(self.acted);
                if step.time < self.horizon() {
                    self.busy = step.time;
                }
            }
        }
    }

    fn sample(&self) -> Option<Unsettled> {
        let sim = self.replay.sim();
        let view = &sim.view(0);
        let quiet = sim.now().since(self.changed);
        let pending = Pending { sim, view, quiet };
        if let Some(countdown) = pending.timeout(self.horizon()) {
            Some(Unsettled::Timeout(countdown))
        } else if sim.now() < self.acted {
            Some(Unsettled::Action)
        } else if pending.has_starting_process() {
            Some(Unsettled::Start)
        } else if sim.now() >= self.horizon() {
            // A steady producer has new writes waiting for ever, but a single one ends with its timeout.
            let is_steady = view.producers.iter().any(|it| it.interval > Span::ZERO || it.outside.is_some());
            let is_due = !is_steady && sim.now() < self.acted + MAX_DELIVERY_SPAN;
            (is_due && is_writing(sim, view)).then_some(Unsettled::Write)
        } else if pending.is_rebalancing() {
            Some(Unsettled::Rebalance)
        } else if pending.has_returning_replica() {
            Some(Unsettled::Replica)
        } else if is_writing(sim, view) {
            Some(Unsettled::Write)
        } else {
            let is_reading = (quiet < ONSET && pending.is_group_catching_up())
                || (quiet < MAX_DISCOVERY_SPAN && pending.has_stale_reader());
            is_reading.then_some(Unsettled::Read)
        }
    }
}

/// Whether a write that can succeed is still waiting.
fn is_writing(sim: &Sim, view: &ClusterView) -> bool {
    // A steady producer can have a new write open at any time.
    let is_recent =
        account::oldest_open_batch(sim).is_some_and(|created| sim.now().since(created) < MAX_WRITE_SPAN);
    let mut running = view.producers.iter().filter(|producer| producer.health == Health::Up);
    let mut rows = Subject::Cluster.partitions(view);
    !is_recent
        && running.any(|producer| producer.queued > 0 || !producer.in_flight.is_empty())
        && rows.any(|row| row.accepts_acks_all && account::leader(sim, row.partition).is_some())
}
