//! Divides the stage among the rows of voters, their gutter, the tallies and the phase strip.
//!
//! The result depends on the stage, the number of voters and their sides, so it holds still through an election.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tally;
use crate::parts::tracks::Gutter;
use crate::picture::layout::{Viewport, extent, line_height, space};
use kraftscope_words::Sign;
use std::ops::Range;

/// The heights of a row. On a narrow stage, its log has a line of its own.
const WIDE_ROW: Range<f64> = 42.0..78.0;
const NARROW_ROW: Range<f64> = 57.0..80.0;
const WIDE_GUTTER: f64 = 48.0;
/// The greatest width of rows without logs.
const BARE_WIDTH: f64 = 760.0;

pub(super) struct Plan {
    pub(super) phases: Option<Rect>,
    pub(super) gutter: Rect,
    pub(super) ruler: Rect,
    pub(super) rows: Vec<Rect>,
    /// The line of text below the rows.
    pub(super) note: Option<Rect>,
    pub(super) tally: Rect,
}

/// `split` is the number of rows above the tear of a split network, which takes a line.
///
/// A stage that is too low does without the phase strip, and then without the note if that avoids scrolling.
pub(super) fn arrange<'a>(scene: &Scene<'a, '_>, count: usize, split: Option<usize>) -> (Canvas<'a>, Plan) {
    let viewport = Viewport::of(scene.stage);
    let heights = if viewport.is_narrow { NARROW_ROW } else { WIDE_ROW };
    let gap = space::HAIR;
    let line = line_height(viewport.fonts.small) + space::HAIR;
    let log_line = if scene.shows(Sign::MetadataLog) { line } else { 0.0 };
    let tally_height = tally::height(viewport, count);
    let tear = if split.is_some() { line } else { 0.0 };
    let mut height = 2.0 * log_line + extent(count, heights.start, gap) + tear + gap + tally_height;
    let spare = viewport.content_height() - height;
    let strip = viewport.fonts.label_height(1);
    let has_phases = spare >= strip + gap;
    let has_note = !(-log_line..0.0).contains(&spare);
    if has_phases {
        height += strip + gap;
    } else if !has_note {
        height -= log_line;
    }
    let growth = ((viewport.content_height() - height) / count.max(1) as f64)
        .floor()
        .clamp(0.0, heights.end - heights.start);
    let canvas = Canvas::new(scene, height + count as f64 * growth);
    let mut area = canvas.area;
    let phases = has_phases.then(|| area.cut_top(strip + gap).cut_top(strip));
    let tally = area.cut_bottom(tally_height);
    let note = has_note.then(|| area.cut_bottom(log_line).inset(space::TIGHT, 0.0));
    if !scene.shows(Sign::MetadataLog) {
        area = Rect::around(area.middle(), area.w.min(BARE_WIDTH), area.h);
    }
    let gutter = area.cut_left(if viewport.is_narrow { Gutter::MIN_WIDTH } else { WIDE_GUTTER });
    let ruler = area.cut_top(log_line);
    let mut rows = Vec::new();
    for index in 0..count {
        if split == Some(index) {
            area.cut_top(tear);
        }
        rows.push(area.cut_top(heights.start + growth));
        area.cut_top(gap);
    }
    (canvas, Plan { phases, gutter, ruler, rows, note, tally })
}
