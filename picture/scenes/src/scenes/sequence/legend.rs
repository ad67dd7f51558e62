//! The symbols of a sequence, and the line that explains those that it uses.

use super::plan::{FONT, TEXT_HEIGHT};
use super::{Lifeline, Line, Sequence};
use crate::geometry::{Curve, Point, Rect};
use crate::picture::icons::ARROW;
use crate::picture::layout::{space, stroke};
use crate::text::width_of;
use crate::{Form, Paint, Shape};
use kraftscope_words::caption::distinct;
use kraftscope_words::tr;

const SHAFT: f64 = stroke::MEDIUM;
const LEADER_BAR: f64 = 7.0;
const DOT: f64 = 11.0;

/// The line of a message.
pub(super) fn shaft(points: &[Point], is_request: bool, paint: Paint) -> Shape {
    let line = Shape::curve(Curve::bends(points), paint, SHAFT);
    if is_request { line } else { line.dashed() }
}

/// The end of a delivered message. `direction` is 1 to the right, and -1 to the left.
pub(super) fn head(tip: Point, direction: f64, paint: Paint) -> Shape {
    Shape::new(Form::Icon(ARROW, tip, 0.85, 90.0 - 90.0 * direction), paint)
}

/// A sender on an arrow that stands for several messages.
pub(super) fn dot(centre: Point, paint: Paint) -> Shape {
    Shape::rect(Rect::around(centre, DOT, DOT), DOT / 2.0, paint)
}

/// The ground of a value that has changed.
pub(super) fn highlight(area: Rect) -> Shape {
    Shape::rect(area, area.h / 4.0, Paint::Blue)
}

/// A piece of a lifeline. The states also differ in black and white.
pub(super) const fn lifeline(curve: Curve, state: Lifeline) -> Shape {
    match state {
        Lifeline::Leading => Shape::curve(curve, Paint::Gold, LEADER_BAR),
        Lifeline::Up => Shape::curve(curve, Paint::Line, stroke::MEDIUM),
        Lifeline::Paused => Shape::curve(curve, Paint::Blue, stroke::THIN).dashed(),
        Lifeline::Down => Shape::curve(curve, Paint::Faint, stroke::MEDIUM).dotted(),
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Symbol {
    Request,
    Response,
    Sender,
    State(Lifeline),
    Change,
}

impl Symbol {
    fn used_in(sequence: &Sequence) -> Vec<Symbol> {
        let mut symbols = Vec::new();
        for row in &sequence.rows {
            for line in &row.lines {
                let Line::Arrow(arrow) = line else { continue };
                symbols.push(if arrow.is_request() { Symbol::Request } else { Symbol::Response });
                symbols.extend((sequence.legs(arrow).len() > 1).then_some(Symbol::Sender));
            }
            for column in &sequence.columns {
                symbols.extend(
                    [&sequence.initial, &row.values].map(|values| Symbol::State(column.lifeline(values))),
                );
            }
            symbols.extend(row.cells.iter().any(|cell| cell.is_changed).then_some(Symbol::Change));
        }
        distinct(symbols)
    }

    /// The key of its meaning and its width, if it needs explaining.
    const fn entry(self) -> Option<(&'static str, f64)> {
        Some(match self {
            Symbol::Request => ("sequence.legend.request", 36.0),
            Symbol::Response => ("sequence.legend.response", 36.0),
            Symbol::Sender => ("sequence.legend.sender", DOT),
            Symbol::State(Lifeline::Leading) => ("sequence.legend.leading", LEADER_BAR),
            Symbol::State(Lifeline::Paused) => ("sequence.legend.paused", LEADER_BAR),
            Symbol::State(Lifeline::Down) => ("sequence.legend.down", LEADER_BAR),
            Symbol::State(Lifeline::Up) => return None,
            Symbol::Change => ("sequence.legend.change", 14.0),
        })
    }

    fn shapes(self, area: Rect) -> Vec<Shape> {
        match self {
            Symbol::Request | Symbol::Response => {
                let ends = [area.at(0.0, 0.5), area.at(1.0, 0.5)];
                vec![shaft(&ends, self == Symbol::Request, Paint::Quiet), head(ends[1], 1.0, Paint::Quiet)]
            }
            Symbol::Sender => vec![dot(area.middle(), Paint::Quiet)],
            Symbol::State(state) => {
                let area = area.inset(0.0, if state == Lifeline::Leading { space::TIGHT } else { 0.5 });
                vec![lifeline(Curve::bends(&[area.at(0.5, 0.0), area.at(0.5, 1.0)]), state)]
            }
            Symbol::Change => vec![highlight(area.inset(0.0, space::HAIR))],
        }
    }
}

/// Symbols with their meanings, wrapped like text. Positions are relative to its top left corner.
#[derive(Debug, Default)]
pub(super) struct Legend {
    entries: Vec<(Symbol, Rect, String)>,
    /// Where the footnote starts: on the last line if it fits there, and otherwise below.
    pub(super) end: Point,
}

impl Legend {
    pub(super) fn new(sequence: &Sequence, width: f64) -> Legend {
        let mut next = Point::default();
        let mut place = |length: f64| {
            if next.x > 0.0 && next.x + length > width {
                next = Point::new(0.0, next.y + TEXT_HEIGHT + space::HAIR);
            }
            let corner = next;
            next.x += length + space::WIDE;
            corner
        };
        let mut entries = Vec::new();
        for symbol in Symbol::used_in(sequence) {
            let Some((key, size)) = symbol.entry() else { continue };
            let meaning = tr(sequence.lang, key);
            let corner = place(size + space::SNUG + width_of(&meaning, FONT));
            entries.push((symbol, Rect::new(corner.x, corner.y, size, TEXT_HEIGHT), meaning));
        }
        Legend { entries, end: place(width_of(&sequence.footnote, FONT)) }
    }

    pub(super) fn shapes(&self, corner: Point) -> Vec<Shape> {
        let mut shapes = Vec::new();
        for (symbol, area, meaning) in &self.entries {
            let area = Rect { x: corner.x + area.x, y: corner.y + area.y, ..*area };
            shapes.extend(symbol.shapes(area));
            shapes.push(Shape::text(area.at(1.0, 0.5).by(space::SNUG, 0.0), meaning, FONT, Paint::Quiet));
        }
        shapes
    }
}
