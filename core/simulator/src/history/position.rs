//! A point in a run, which can be between two events.

use super::History;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::time::Time;

/// A point in a run: after an event, and no later than the time of the next event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The last event that has happened.
    pub event: StepId,
    /// The simulated time.
    pub time: Time,
}

impl Position {
    /// The cursor of a history.
    pub fn of(history: &History) -> Position {
        Position { event: history.event(), time: history.now() }
    }
}

impl History {
    /// Moves the cursor to a position, which can be between two events.
    pub fn seek_position(&mut self, position: Position) {
        self.seek(position.event);
        self.wait(position.time);
    }
}
