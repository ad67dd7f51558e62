//! The stops of an experiment, and the state of the latest one. `conditions` decides where to stop.

use super::Prompt;
use kraftscope_core::beats::Position;

/// A position between two beats at which the user has a choice or gets a result.
#[derive(Clone, Debug)]
pub(super) struct Stop {
    pub(super) at: Position,
    pub(super) prompt: Prompt,
}

/// The state of the latest stop. `version` is the session's `past()`: a stop is hidden once the run is edited.
#[derive(Clone, Copy, Debug, Default)]
enum StopState {
    /// A beat has started since, or there has been no stop.
    #[default]
    Passed,
    /// It is on the screen while the cursor is at its position.
    Reached { version: u64 },
    /// The same, but the user has gone back to it and may go further back.
    Revisited { version: u64 },
}

/// The stops so far.
#[derive(Debug, Default)]
pub(super) struct Stops {
    /// In the order of the run.
    all: Vec<Stop>,
    state: StopState,
    /// The version of the run at the latest stop.
    latest_version: u64,
}

impl Stops {
    /// A beat starts at this position.
    pub(super) fn on_beat(&mut self, at: Position) {
        self.forget_after(at);
        self.state = StopState::Passed;
    }

    /// The run reaches a stop.
    pub(super) fn on_stop(&mut self, stop: Stop, version: u64) {
        self.all.push(stop);
        self.latest_version = version;
        self.state = match self.state {
            StopState::Passed | StopState::Reached { .. } => StopState::Reached { version },
            StopState::Revisited { .. } => StopState::Revisited { version },
        };
    }

    /// The user steps back to this position. A result that is there appears again, unless the run has been edited.
    pub(super) fn on_step_back(&mut self, at: Position, version: u64) {
        let is_result = self.latest_at(at).is_some_and(|stop| matches!(stop.prompt, Prompt::Result(_)));
        if is_result && version == self.latest_version {
            self.state = StopState::Reached { version };
        }
    }

    /// The user acts at this position.
    pub(super) fn on_move(&mut self, at: Position) {
        self.forget_after(at);
        if let StopState::Revisited { version } = self.state {
            self.state = StopState::Reached { version };
        }
    }

    /// The user goes back to an earlier stop, or to the position of an earlier move.
    pub(super) fn on_return(&mut self, at: Position, version: u64) {
        self.forget_after(at);
        if self.latest_at(at).is_none() {
            self.all.push(Stop { at, prompt: Prompt::Turn(None) });
        }
        self.state = StopState::Revisited { version };
    }

    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &Stop> {
        self.all.iter()
    }

    /// The latest stop, if it is at this position.
    pub(super) fn latest_at(&self, at: Position) -> Option<&Stop> {
        self.all.last().filter(|stop| stop.at == at)
    }

    /// The stop on the screen.
    pub(super) fn shown(&self, cursor: Position, current_version: u64) -> Option<&Stop> {
        let version = match self.state {
            StopState::Passed => return None,
            StopState::Reached { version } | StopState::Revisited { version } => version,
        };
        if version == current_version { self.latest_at(cursor) } else { None }
    }

    pub(super) const fn is_revisited(&self) -> bool {
        matches!(self.state, StopState::Revisited { .. })
    }

    fn forget_after(&mut self, at: Position) {
        self.all.retain(|stop| stop.at <= at);
    }
}
