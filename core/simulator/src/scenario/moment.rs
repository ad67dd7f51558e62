//! Positions in a run, as written in scenarios.

use crate::world::words;
use alloc::string::String;
use core::fmt;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::time::{Span, Time};
use serde::Serialize;

/// A moment between two events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Moment {
    /// The virtual time.
    pub time: Time,
    /// The number of earlier events at the same instant.
    pub nth: u64,
}

impl fmt::Display for Moment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&words::show_span(Span(self.time.0)))?;
        if self.nth > 0 { write!(f, "+{}", self.nth) } else { Ok(()) }
    }
}

/// A position in a run, as written in a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ScriptPosition {
    /// A moment, such as `12500ms+3`.
    Moment(Moment),
    /// An event number in format 1 (`seek 572`), with the time if it is an action (`@572 4007691us`).
    Event(StepId, Option<Time>),
}

impl ScriptPosition {
    /// The time, if the text specifies one.
    pub const fn time(self) -> Option<Time> {
        match self {
            ScriptPosition::Moment(moment) => Some(moment.time),
            ScriptPosition::Event(_, time) => time,
        }
    }

    /// Parses `12500ms` or `12500ms+3`.
    pub(crate) fn moment(text: &str) -> Result<ScriptPosition, String> {
        let (time, nth) = text.split_once('+').unwrap_or((text, "0"));
        Ok(ScriptPosition::Moment(Moment { time: words::time(time)?, nth: words::number(nth)? }))
    }
}
