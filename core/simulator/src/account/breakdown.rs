//! Where the time goes in a run's longest wait, and in its controller's failover.

use super::Account;
use super::phases::{self, Phase};
use super::waits::{Ending, Wait};
use crate::history::{History, Position};
use alloc::vec::Vec;
use kraftscope_protocol::time::{Span, Time};

/// A period of waiting, divided into phases.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Breakdown {
    /// Its start.
    pub start: Time,
    /// Its end, or the cursor if it is open.
    pub end: Position,
    /// Consecutive phases that cover it.
    pub phases: Vec<Phase>,
    /// Whether it still lasts at the cursor.
    pub is_open: bool,
    /// The write that waited. `None` for a controller's failover.
    pub write: Option<Wait>,
}

impl Breakdown {
    /// Its length.
    pub fn span(&self) -> Span {
        self.end.time.since(self.start)
    }
}

impl Account<'_> {
    /// The longest wait of any write, however it ends.
    pub fn slowest_write(&self) -> Option<Breakdown> {
        let wait = self.waits().iter().max_by_key(|wait| wait.span())?;
        let phases = if wait.start.time < self.start.time {
            wait.phases(self.history)
        } else {
            phases::of(wait, self.timeline(), self.history.genesis())
        };
        Some(Breakdown {
            start: wait.start.time,
            end: wait.end,
            phases,
            is_open: wait.ending == Ending::Open,
            write: Some(wait.clone()),
        })
    }

    /// The longest time without a controller.
    pub fn controller_failover(&self) -> Option<Breakdown> {
        let history = self.history;
        let vacancy = self.vacancies().iter().max_by_key(|vacancy| vacancy.span(history.now()))?;
        let end = vacancy.end.map_or(Position::of(history), |time| position_after(history, time));
        let phases = phases::of_controller(self.timeline(), history.genesis(), vacancy.start, end.time);
        Some(Breakdown { start: vacancy.start, end, phases, is_open: vacancy.end.is_none(), write: None })
    }
}

/// The position at this time, after all of its events.
pub fn position_after(history: &History, time: Time) -> Position {
    Position { event: history.last_event_until(time), time }
}
