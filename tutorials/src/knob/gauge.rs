//! The bars of a knob: a count at the end of a run, or a period on its timeline.

use crate::Moment;
use kraftscope_core::beats::Position;
use kraftscope_core::history::History;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::words::span;
use std::ops::Range;

/// How long after the end of a run a period may end. One that lasts longer is shown to end with the run.
const SEQUEL: Span = Span::secs(10);

/// A figure that changes with the position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gauge {
    /// Its name.
    pub label: String,
    /// Its placeholder, without the braces. On a timeline, it is a condition or a duration.
    pub figure: String,
}

/// A gauge at one position.
#[derive(Clone, Debug, PartialEq)]
pub struct Reading {
    /// Its value.
    pub text: String,
    /// Where its bar starts and ends. On a timeline, the unit is a second.
    pub bar: Range<f64>,
}

impl Reading {
    /// The value of a placeholder.
    pub(super) fn of_figure(figure: &str, moment: Moment<'_>) -> Result<Reading, String> {
        Ok(Reading { text: moment.figure(figure)?, bar: 0.0..moment.amount(figure)? })
    }

    /// A duration from `began`, or else the first period since then in which a condition holds.
    pub(super) fn of_period(figure: &str, history: &History, began: Position) -> Result<Reading, String> {
        let period = match span(figure) {
            Ok(length) => began.time..began.time + length,
            Err(_) => first_period(&Condition::parse(figure, &history.names())?, history.clone(), began),
        };
        let [start, end] = [period.start, period.end].map(|time| time.since(began.time).0 as f64 / 1e6);
        Ok(Reading { text: format!("{:.1} s", end - start), bar: start..end })
    }
}

/// It is empty if the condition does not hold before the cursor of `history`.
fn first_period(condition: &Condition, mut history: History, began: Position) -> Range<Time> {
    let end = history.now();
    history.seek_position(began);
    while !history.holds(condition) {
        if !step_before(&mut history, end) {
            return began.time..began.time;
        }
    }
    let start = history.now();
    while history.holds(condition) {
        if !step_before(&mut history, end + SEQUEL) {
            return start..end;
        }
    }
    start..history.now()
}

/// Moves to the next event, and returns whether that is not after `limit`.
fn step_before(history: &mut History, limit: Time) -> bool {
    history.step().is_some() && history.now() <= limit
}
