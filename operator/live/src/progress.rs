//! Progress updates for observers: the current position of the run, new actions, and responses to clients.
//!
//! The initial configuration and the action lines reproduce the run exactly up to [`Progress::event`], but no further,
//! because the next event may be a client request.

use crate::cluster::State;
use crate::request_log::{ClientRequest, CompletedRequest};
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::print_genesis;
use kraftscope_core::time::Time;

/// The amount of the session that an observer has already received.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cursor {
    /// The number of action lines received.
    pub lines: usize,
    /// The number of responses received.
    pub answers: u64,
}

/// The current state of the run, omitting what the observer has already received.
#[derive(Clone, Debug, PartialEq)]
pub struct Progress {
    /// The number of events so far.
    pub event: StepId,
    /// The current simulated time.
    pub time: Time,
    /// Simulated seconds per real second while the cluster is running.
    pub pace: f64,
    /// Whether the cluster is paused.
    pub is_held: bool,
    /// The new actions, each with its event, formatted as in a saved session.
    pub lines: Vec<(StepId, String)>,
    /// The requests that are waiting for a response.
    pub waiting: Vec<ClientRequest>,
    /// The requests that have completed since the last update.
    pub answers: Vec<CompletedRequest>,
    /// The position to pass when requesting the next update.
    pub known: Cursor,
}

impl State {
    /// The initial cluster configuration as scenario text.
    pub(crate) fn beginning(&self) -> String {
        print_genesis(self.history.genesis())
    }

    pub(crate) fn look(&self, known: Cursor) -> Progress {
        let lines: Vec<(StepId, String)> = self.history.written_since(known.lines).collect();
        let (answers, new) = self.request_log.since(known.answers);
        Progress {
            event: self.history.event(),
            time: self.time(),
            pace: self.clock.pace(),
            is_held: self.clock.is_held(),
            waiting: self.request_log.waiting().cloned().collect(),
            answers: new.cloned().collect(),
            known: Cursor { lines: known.lines + lines.len(), answers },
            lines,
        }
    }
}
