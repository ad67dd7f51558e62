//! The look of a wire that stays, whether or not a message uses it.

use crate::geometry::Curve;
use crate::picture::icons::ARROW;
use crate::picture::layout::stroke;
use crate::picture::{Form, Paint, Shape};

const HEAD_SCALE: f64 = 0.85;

/// What a wire is at the moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Current {
    /// It joins two servers.
    Plain,
    /// It belongs to a client with this colour, and records flow towards its end.
    Directed(Paint),
    /// Its messages are delayed.
    Slow,
    /// One of its ends does not run.
    Dead,
}

/// The line and the arrowhead. Every wire has both shapes, so that it can turn into any other.
pub(crate) fn shapes(path: Curve, current: Current) -> Vec<Shape> {
    let line = match current {
        Current::Plain => Shape::curve(path, Paint::Faint, stroke::THIN),
        Current::Directed(tone) => Shape::curve(path, tone, stroke::THIN),
        Current::Slow => Shape::curve(path, Paint::Warning, stroke::MEDIUM),
        Current::Dead => Shape { dashes: "2 6", ..Shape::curve(path, Paint::Faint, stroke::THIN) },
    };
    let head = Shape::new(Form::Icon(ARROW, path.end(), HEAD_SCALE, path.heading()), line.stroke.0);
    vec![line, head.faded(f64::from(u8::from(matches!(current, Current::Directed(_)))))]
}
