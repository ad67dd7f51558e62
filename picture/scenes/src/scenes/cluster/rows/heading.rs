//! The heading of a partition's column: its name, and how it is.

use crate::geometry::Rect;
use crate::parts::slots::Align;
use crate::picture::layout::{line_height, radius, space};
use crate::picture::{Layer, Paint, Shape};
use crate::scenes::cluster::state::{Row, State};
use crate::scenes::cluster::{Drawing, LINE, SMALL, row};
use crate::text::{bold_width_of, wrap_bold};

const HIGHLIGHT_OPACITY: f64 = 0.5;

/// `bottom` is the y at which its column ends.
pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>, row: &Row<'_>, area: Rect, bottom: f64) {
    row::add_target(drawing, row, area);
    let canvas = &mut drawing.canvas;
    let mut slot = area;
    let name = row::name(canvas, row, slot.cut_top(LINE));
    row::anchor(canvas, row, &name);
    canvas.add(format!("row {}", row.place()), Layer::Body, None, vec![name]);
    canvas.attribute(row.place());

    let status = row::status(canvas, row);
    let lines = fitting_lines(&status.texts, slot);
    let lines = lines.unwrap_or_else(|| vec![format!("{}/{}", row.sound, row.view.replicas.len())]);
    let mut rest = slot.inset(0.0, space::HAIR);
    let text = |text: String| {
        Shape::text(rest.cut_top(line_height(SMALL)).at(0.0, 0.5), text, SMALL, status.paint).bold()
    };
    let mut texts: Vec<Shape> = lines.into_iter().map(text).collect();
    texts.extend(row::minimum(state, row).map(|minimum| row::after(&texts[0], &minimum, slot)));
    canvas.reserve_slot(row.place(), slot, Align::TopLeft);
    canvas.add_idle(row.place(), texts);

    if state.rows.len() > 1 && state.is_lit(row.view.partition) {
        let column = Rect { x: area.x - space::TIGHT, h: bottom - area.y, ..area }.inset(0.0, -space::HAIR);
        let band = Shape::rect(column, radius::SHELF, Paint::Line).faded(HIGHLIGHT_OPACITY);
        canvas.add(format!("highlight {}", row.place()), Layer::Ground, None, vec![band]);
    }
}

/// The first of these wordings that fits on one line, or else the first that fits the area without breaking a word.
fn fitting_lines(texts: &[String], area: Rect) -> Option<Vec<String>> {
    if let Some(text) = texts.iter().find(|text| bold_width_of(text, SMALL) + space::SNUG <= area.w) {
        return Some(vec![text.clone()]);
    }
    texts.iter().find_map(|text| {
        let lines = wrap_bold(text, area.w, SMALL);
        let is_whole =
            lines.join(" ") == *text || !text.contains(|letter: char| letter.is_ascii_alphabetic());
        let is_inside = lines.len() as f64 * line_height(SMALL) <= area.h
            && lines.iter().all(|line| bold_width_of(line, SMALL) <= area.w);
        (is_whole && is_inside).then_some(lines)
    })
}
