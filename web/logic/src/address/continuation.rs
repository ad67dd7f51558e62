//! The runs that continue a drawing, and their names in links.

use std::fmt;

/// A run that starts at a drawn state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Continuation {
    /// The user takes over.
    Start,
    /// The same, with the Why card for the high watermark.
    Why,
    /// Nobody intervenes.
    Next,
    /// The leader crashes.
    Crash,
    /// A new leader removes the first record that is not safe.
    Loss,
    /// The broker in this 0-based row has the first chance in an election.
    Candidate(usize),
}

impl Continuation {
    pub(super) fn parse(name: &str) -> Option<Continuation> {
        if let Some(number) = name.strip_prefix("broker-") {
            return number.parse::<usize>().ok()?.checked_sub(1).map(Continuation::Candidate);
        }
        let all = [
            Continuation::Start,
            Continuation::Why,
            Continuation::Next,
            Continuation::Crash,
            Continuation::Loss,
        ];
        all.into_iter().find(|continuation| continuation.to_string() == name)
    }

    /// Whether it replays an answer, and so can only be watched.
    pub const fn is_answer(self) -> bool {
        !matches!(self, Continuation::Start | Continuation::Why)
    }
}

impl fmt::Display for Continuation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Continuation::Start => "start",
            Continuation::Why => "why",
            Continuation::Next => "next",
            Continuation::Crash => "crash",
            Continuation::Loss => "loss",
            Continuation::Candidate(row) => return write!(f, "broker-{}", row + 1),
        })
    }
}
