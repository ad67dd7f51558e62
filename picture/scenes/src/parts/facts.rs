//! The short statements about a process, such as `down` or `3 waiting`, and how they fill its lines.

use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Shape, idle_key};
use crate::text::width_of;

/// The space between two facts on one line.
const GAP: f64 = space::LOOSE;

/// One statement.
#[derive(Clone, Debug)]
pub(crate) struct Fact {
    pub(crate) text: String,
    /// The wording for a line that is too short for `text`.
    brief: Option<String>,
    pub(crate) paint: Paint,
}

impl Fact {
    pub(crate) fn new(text: impl Into<String>, paint: Paint) -> Fact {
        Fact { text: text.into(), brief: None, paint }
    }

    pub(crate) fn or_brief(self, brief: String) -> Fact {
        Fact { brief: Some(brief), ..self }
    }

    fn shortest(&self) -> &str {
        self.brief.as_ref().unwrap_or(&self.text)
    }

    /// The full text if it fits this width, or else the brief one.
    pub(crate) fn wording(&self, width: f64, size: f64) -> &str {
        if width_of(&self.text, size) <= width { &self.text } else { self.shortest() }
    }
}

impl From<(String, Paint)> for Fact {
    fn from((text, paint): (String, Paint)) -> Fact {
        Fact::new(text, paint)
    }
}

/// As many facts as fit side by side. Later ones are abbreviated first.
pub(crate) fn in_line(facts: &[Fact], line: Rect, size: f64) -> Vec<Shape> {
    in_shared_line(facts, line, size, 0.0)
}

/// The same, but abbreviated as far as possible to leave the last `label_width` of the line free.
pub(crate) fn in_shared_line(facts: &[Fact], mut line: Rect, size: f64, label_width: f64) -> Vec<Shape> {
    let mut spare = line.w + GAP;
    let mut shown = Vec::new();
    for fact in facts {
        let width = width_of(fact.shortest(), size);
        if width + GAP > spare {
            break;
        }
        spare -= width + GAP;
        shown.push((fact, width));
    }
    spare -= label_width;
    let mut shapes = Vec::new();
    for (fact, least_width) in shown {
        let text = fact.wording(least_width + spare, size);
        let width = width_of(text, size);
        spare -= width - least_width;
        shapes.push(Shape::text(line.cut_left(width + GAP).at(0.0, 0.5), text, size, fact.paint));
    }
    shapes
}

/// As many facts as fit one below the other.
pub(crate) fn in_column(facts: &[Fact], mut area: Rect, size: f64, pitch: f64) -> Vec<Shape> {
    let count = (area.h / pitch) as usize;
    let lines = facts.iter().take(count).map(|fact| {
        let start = area.cut_top(pitch).at(0.0, 0.5);
        Shape::text(start, fact.wording(area.w, size), size, fact.paint).fitted(area.w)
    });
    lines.collect()
}

/// The first fact at the end of `beside` if it fits there, and the others on the lines of `area`. They are abbreviated
/// if that leaves room for more of them.
pub(crate) fn in_flow(mut facts: &[Fact], beside: Rect, mut area: Rect, size: f64, pitch: f64) -> Vec<Shape> {
    let mut shapes = Vec::new();
    if let [first, rest @ ..] = facts
        && width_of(&first.text, size) <= beside.w
        && !rest.is_empty()
    {
        // It is anchored at its start, like its key, so that a longer successor does not reach into the name.
        let start = beside.at(1.0, 0.5).by(-width_of(&first.text, size), 0.0);
        shapes.push(Shape::text(start, &first.text, size, first.paint));
        facts = rest;
    }
    let count = (area.h / pitch) as usize;
    let mut lines = break_lines(facts, area.w, |fact| width_of(fact.wording(area.w, size), size));
    if lines.len() > count {
        lines = break_lines(facts, area.w, |fact| width_of(fact.shortest(), size));
    }
    for line in lines.into_iter().take(count) {
        shapes.extend(in_line(line, area.cut_top(pitch), size));
    }
    shapes
}

/// Whether these texts are all of the facts, unabbreviated.
pub(crate) fn are_whole(facts: &[Fact], texts: &[Shape]) -> bool {
    let is_whole =
        |(fact, shape): (&Fact, &Shape)| matches!(&shape.form, Form::Text { text, .. } if *text == fact.text);
    facts.len() == texts.len() && facts.iter().zip(texts).all(is_whole)
}

/// Moves the lines of facts in `area` to its right edge.
pub(crate) fn align_right(texts: &mut [Shape], area: Rect) {
    let extent = |text: &Shape| text.text_area().unwrap_or_default();
    for line in
        texts.chunk_by_mut(|a, b| extent(a).y == extent(b).y).filter(|line| extent(&line[0]).y >= area.y)
    {
        let spare = area.right() - extent(&line[line.len() - 1]).right();
        for text in line {
            if let Form::Text { at, .. } = &mut text.form {
                at.x += spare;
            }
        }
    }
}

fn break_lines(mut facts: &[Fact], max_width: f64, width: impl Fn(&Fact) -> f64) -> Vec<&[Fact]> {
    let mut lines = Vec::new();
    while !facts.is_empty() {
        let fits = |count: &usize| {
            facts[..*count].iter().map(|fact| width(fact) + GAP).sum::<f64>() <= max_width + GAP
        };
        let (line, rest) = facts.split_at((2..=facts.len()).take_while(fits).last().unwrap_or(1));
        lines.push(line);
        facts = rest;
    }
    lines
}

/// Adds the facts of a place. One that reaches into its slot disappears while a label needs that part of it.
pub(crate) fn add(canvas: &mut Canvas<'_>, place: Place, slot: Rect, texts: Vec<Shape>) {
    for text in texts {
        let Some(area) = text.text_area() else { continue };
        let prefix = if area.overlaps(&slot) { idle_key(place) } else { format!("fact {place}") };
        // A fact that starts elsewhere is another item, because it would slide over its neighbour.
        let key = format!("{prefix} {:.0} {:.0}", slot.x - area.x, slot.y - area.y);
        canvas.add(key, Layer::Front, place.node(), vec![text]);
        canvas.attribute(place);
    }
}
