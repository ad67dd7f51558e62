//! The stops at which playback has offered a choice, and the state of the latest one. `conditions` decides where to stop.

use crate::run::deadline::Deadline;
use kraftscope_core::beats::{Position, Timeout};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use serde::{Deserialize, Serialize};

/// How many of the latest stops outlast a reload.
const MAX_SAVED_STOPS: usize = 20;

/// The reason for such a stop. See [`Prompt`](super::Prompt).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Choice {
    Deadline(Deadline),
    Turn(Option<Timeout>),
}

/// A position between two beats at which the user has a choice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Stop {
    event: StepId,
    time: Time,
    pub(super) choice: Choice,
}

/// The stops so far.
#[derive(Debug, Default)]
pub(super) struct Stops {
    /// In the order of the run.
    all: Vec<Stop>,
    /// The session's `past()` when the latest stop was reached, unless a beat has started since. The stop is on the screen
    /// while the cursor is at its position, until the run is edited.
    reached_in: Option<u64>,
    /// Whether the user has gone back to that stop, and may go further back.
    is_revisited: bool,
}

/// The same without the session's version, which a reload changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SavedStops {
    all: Vec<Stop>,
    is_reached: bool,
    is_revisited: bool,
}

impl Stop {
    pub(super) const fn new(at: Position, choice: Choice) -> Stop {
        Stop { event: at.event, time: at.time, choice }
    }

    pub(super) const fn at(&self) -> Position {
        Position { event: self.event, time: self.time }
    }
}

impl Stops {
    /// A beat starts at this position.
    pub(super) fn on_beat(&mut self, at: Position) {
        self.forget_after(at);
        self.reached_in = None;
        self.is_revisited = false;
    }

    /// The run reaches a stop.
    pub(super) fn on_stop(&mut self, stop: Stop, version: u64) {
        self.all.push(stop);
        self.reached_in = Some(version);
    }

    /// The user acts at this position.
    pub(super) fn on_move(&mut self, at: Position) {
        self.forget_after(at);
        self.is_revisited = false;
    }

    /// The user goes back to an earlier stop, or to the position of an earlier move.
    pub(super) fn on_return(&mut self, at: Position, version: u64) {
        self.forget_after(at);
        if self.latest_at(at).is_none() {
            self.all.push(Stop::new(at, Choice::Turn(None)));
        }
        self.reached_in = Some(version);
        self.is_revisited = true;
    }

    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &Stop> {
        self.all.iter()
    }

    /// The latest stop, if it is at this position.
    pub(super) fn latest_at(&self, at: Position) -> Option<&Stop> {
        self.all.last().filter(|stop| stop.at() == at)
    }

    /// The latest stop, unless playback has passed it or the run has been edited.
    pub(super) fn reached(&self, version: u64) -> Option<&Stop> {
        if self.reached_in == Some(version) { self.all.last() } else { None }
    }

    pub(super) const fn is_revisited(&self) -> bool {
        self.is_revisited
    }

    pub(super) fn save(&self, version: u64) -> SavedStops {
        let Stops { all, reached_in, is_revisited } = self;
        SavedStops {
            all: all[all.len().saturating_sub(MAX_SAVED_STOPS)..].to_vec(),
            is_reached: *reached_in == Some(version),
            is_revisited: *is_revisited,
        }
    }

    pub(super) fn restore(saved: SavedStops, version: u64) -> Stops {
        let SavedStops { all, is_reached, is_revisited } = saved;
        Stops { all, reached_in: is_reached.then_some(version), is_revisited }
    }

    fn forget_after(&mut self, at: Position) {
        self.all.retain(|stop| stop.at() <= at);
    }
}
