//! The chart of a result: a verdict, bars on a common time axis below their actions, a ledger and a table.
//!
//! The caller supplies every word. The layout depends only on the whole bars, so nothing moves while one grows.

mod bars;
mod ledger;
mod marks;
mod table;
#[cfg(test)]
mod tests;

use crate::geometry::{Point, Rect};
use crate::picture::{Item, Layer, Paint, Picture, Shape};
use crate::text::{bold_width_of, width_of, wrap_bold};
use kraftscope_core::time::Span;

/// A narrower chart has smaller text, and each of its table's labels on a line of its own.
const NARROW_WIDTH: f64 = 700.0;

/// What to draw.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chart {
    /// The verdict or the title of a slide, or empty.
    pub title: String,
    /// The reason for the verdict, or empty.
    pub reason: String,
    /// The question that the bars answer.
    pub heading: String,
    /// The assumptions behind the figures.
    pub note: String,
    /// The bars, from the top.
    pub bars: Vec<Bar>,
    /// The least time that the axis covers.
    pub axis: Span,
    /// Whether it has the stage to itself. It then has more space, and a legend for the labels that do not fit.
    pub is_slide: bool,
    /// What became of the records of each variant.
    pub ledger: Vec<LedgerLine>,
    /// The sentences below the ledger.
    pub remarks: Vec<String>,
    /// Rows of cells. The first row and the first column are labels.
    pub table: Vec<Vec<String>>,
}

/// One variant's wait, or one lane of its timeline.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Bar {
    /// What is above it, if it is the first of a group.
    pub header: Option<Header>,
    /// The variant or the lane.
    pub name: String,
    /// Its consecutive parts.
    pub segments: Vec<Segment>,
    /// The text at its end.
    pub total: String,
    /// How much has been played, unless all of it has.
    pub progress: Option<Span>,
    /// Whether the scene shows this variant.
    pub is_current: bool,
}

/// The top of a group of bars.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Header {
    /// What its bars show, unless their names say that.
    pub title: String,
    /// The actions, in order of their distance from the start of the axis.
    pub marks: Vec<(Span, String)>,
}

/// The records of one variant.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LedgerLine {
    /// The variant, or just "Records".
    pub name: String,
    /// Its parts, from the left.
    pub entries: Vec<(Entry, String)>,
}

/// The role of a text in the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    /// The ordinary counts.
    Counts,
    /// The absence of losses.
    Intact,
    /// The count of a harm.
    Harm,
    /// A harmed record, which can be clicked.
    Record,
    /// A link to the story of the first one.
    Link,
}

/// A part of a bar.
#[derive(Clone, Debug, PartialEq)]
pub struct Segment {
    /// Its length.
    pub span: Span,
    /// Its colour. A segment in [`MARKER`] is visible however short it is.
    pub paint: Paint,
    /// Its labels, from the longest. The first that fits is drawn. The last of several is only a short form.
    pub labels: Vec<String>,
}

/// The colour of an election, which is drawn as a ring.
pub const MARKER: Paint = Paint::Ink;

/// A part of a chart, by the index of its bar or ledger line, and its index within that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    /// A bar's name.
    Name(usize),
    /// A segment.
    Segment(usize, usize),
    /// An action in a bar's header.
    Mark(usize, usize),
    /// An entry of the ledger.
    Entry(usize, usize),
}

/// A part that can be clicked.
#[derive(Clone, Debug, PartialEq)]
pub struct Spot {
    /// What it is.
    pub part: Part,
    /// Its whole text, however little of that is drawn.
    pub label: String,
    /// Where it is.
    pub area: Rect,
}

/// A chart that is being drawn from the top down.
struct Plot {
    left: f64,
    right: f64,
    /// Where the bars and the counts start, to the right of their names.
    origin: f64,
    /// The top of the free space.
    y: f64,
    /// The font size.
    size: f64,
    is_narrow: bool,
    shapes: Vec<Shape>,
    spots: Vec<Spot>,
}

/// A duration with a tenth of a second's precision, or in milliseconds if it is shorter than a second.
pub fn duration(span: Span) -> String {
    match span.0 {
        ..999_000 => format!("{} ms", span.0.div_ceil(1000)),
        micros => format!("{:.1} s", micros as f64 / 1e6),
    }
}

impl Chart {
    /// The chart at this width, and as tall as it needs to be.
    pub fn draw(&self, width: f64) -> (Picture, Vec<Spot>) {
        let is_narrow = width < NARROW_WIDTH;
        let (margin, size) = if is_narrow { (10.0, 13.0) } else { (24.0, 18.0) };
        let names = self.bars.iter().map(|bar| &bar.name).chain(self.ledger.iter().map(|line| &line.name));
        let widest_name = names.map(|name| bold_width_of(name, size)).fold(0.0, f64::max);
        let mut plot = Plot {
            origin: margin + (widest_name + 1.0).min((width - 2.0 * margin) * 0.3) + size,
            left: margin,
            right: width - margin,
            y: 0.0,
            size,
            is_narrow,
            shapes: Vec::new(),
            spots: Vec::new(),
        };
        let gap = if self.is_slide { size * 0.4 } else { 0.0 };
        if !self.title.is_empty() {
            plot.y += gap;
            plot.paragraph(&self.title, size * 1.35, |line| Shape { fill: Paint::Ink, ..line.bold() });
        }
        plot.paragraph(&self.reason, size, |line| line);
        plot.heading(&self.heading, &self.note);
        plot.y += gap;
        let unlabelled = bars::draw(&mut plot, &self.bars, self.axis);
        if self.is_slide {
            bars::legend(&mut plot, &unlabelled);
        }
        plot.y += gap;
        ledger::draw(&mut plot, &self.ledger);
        for remark in &self.remarks {
            plot.paragraph(remark, size, |line| line);
        }
        table::draw(&mut plot, &self.table);
        let items = vec![Item::new("chart", Layer::Body, None, plot.shapes)];
        (Picture { width, height: plot.y + 4.0, scale: 1.0, items, targets: Vec::new() }, plot.spots)
    }
}

impl Plot {
    /// Draws the name of a row that is at least this tall, and returns the row.
    fn name(&mut self, name: &str, min_height: f64, ground: Paint) -> Rect {
        let size = self.size;
        let width = self.origin - size - self.left;
        let lines = wrap(name, width, size);
        let height = lines.len() as f64 * size * 1.2;
        let row = Rect::new(self.left - 6.0, self.y, self.right - self.left + 12.0, height.max(min_height));
        self.shapes.push(Shape::rect(row, 8.0, ground));
        for (number, line) in lines.into_iter().enumerate() {
            let at =
                Point::new(self.left, row.middle().y - height / 2.0 + (number as f64 + 0.5) * size * 1.2);
            self.shapes.push(Shape::text(at, line, size, Paint::Ink).bold().fitted(width));
        }
        row
    }

    fn heading(&mut self, heading: &str, note: &str) {
        let size = self.size;
        self.paragraph(heading, size, Shape::bold);
        if note.is_empty() {
            return;
        }
        if !heading.is_empty()
            && bold_width_of(heading, size) + 2.0 * size + width_of(note, size) < self.right - self.left
        {
            let at = Point::new(self.right, self.y - size * 0.7);
            self.shapes.push(Shape::text(at, note, size, Paint::Quiet).aligned(1.0));
        } else {
            self.paragraph(note, size, |line| line);
        }
    }

    fn paragraph(&mut self, text: &str, size: f64, style: fn(Shape) -> Shape) {
        if text.is_empty() {
            return;
        }
        for line in wrap_bold(text, self.right - self.left, size) {
            let at = Point::new(self.left, self.y + size * 0.7);
            self.shapes.push(style(Shape::text(at, line, size, Paint::Quiet)));
            self.y += size * 1.4;
        }
    }
}

/// The lines of a name or a cell. A remark in Chinese parentheses starts its own line if both do not fit.
fn wrap(text: &str, width: f64, size: f64) -> Vec<String> {
    match text.find('（') {
        Some(index) if bold_width_of(text, size) > width && text.matches('（').count() == 1 => {
            [wrap_bold(&text[..index], width, size), wrap_bold(&text[index..], width, size)].concat()
        }
        _ => wrap_bold(text, width, size),
    }
}
