//! Divides the stage among the ring, the table, the tally and the phase strip.
//!
//! The result depends on the stage, the number of voters and their sides, so it holds still through an election.

use crate::canvas::{Canvas, Scene};
use crate::geometry::Rect;
use crate::layout::{Viewport, extent, line_height, space};
use crate::tally;
use crate::tracks::Gutter;
use kraftscope_tutorials::Sign;

/// The least and the greatest value of a length.
#[derive(Clone, Copy)]
struct Limits {
    min: f64,
    max: f64,
}

/// The part of a wide stage that the ring takes.
const RING_SHARE: f64 = 0.35;
const RING_WIDTH: Limits = Limits { min: 340.0, max: 480.0 };
const WIDE_HEIGHT: Limits = Limits { min: 330.0, max: 540.0 };
/// A ring needs this much height for each voter, or its chords graze the circles.
const HEIGHT_PER_VOTER: f64 = 52.0;
const NARROW_RING_HEIGHT: Limits = Limits { min: 240.0, max: 420.0 };
/// The most voters whose slots fit around a ring.
const MAX_RING_SLOTS_WIDE: usize = 5;
const MAX_RING_SLOTS_NARROW: usize = 3;
/// The same on one side of a split ring.
const MAX_SIDE_SLOTS: usize = 3;
const INLINE_ROW: Limits = Limits { min: 40.0, max: 76.0 };
const STACKED_ROW_WIDE: Limits = Limits { min: 64.0, max: 96.0 };
const STACKED_ROW_NARROW: Limits = Limits { min: 55.0, max: 84.0 };
/// The widths of a table from which a log fits between a name and a slot, and from which it does so comfortably.
const INLINE_TABLE: Limits = Limits { min: 600.0, max: 760.0 };
/// The height of the phase strip and the tally beside a table.
const RING_TRIM: f64 = 100.0;
/// The part that the phase strip takes of a line that it shares with the tally.
const PHASES_SHARE: f64 = 0.46;

pub(super) struct Plan {
    pub(super) phases: Option<Rect>,
    pub(super) ring: Option<Rect>,
    pub(super) table: Option<Table>,
    pub(super) tally: Rect,
}

pub(super) struct Table {
    /// The track for messages, if there is no ring.
    pub(super) gutter: Option<Rect>,
    pub(super) ruler: Rect,
    pub(super) rows: Vec<Rect>,
    /// Whether a row has its log on a line of its own.
    pub(super) is_stacked: bool,
    /// The lines of text below the rows.
    pub(super) notes: Vec<Rect>,
}

/// The measurements of a table.
struct Density {
    count: usize,
    is_stacked: bool,
    row: f64,
    gap: f64,
    /// The height of the ruler and of a note.
    line: f64,
    notes: usize,
    /// The number of rows above the tear of a split network, which takes a line.
    split: Option<usize>,
}

impl Limits {
    const fn clamp(self, length: f64) -> f64 {
        length.clamp(self.min, self.max)
    }
}

impl Density {
    fn height(&self) -> f64 {
        (1 + self.notes) as f64 * self.line + self.rows_height() + self.gap
    }

    fn rows_height(&self) -> f64 {
        extent(self.count, self.row, self.gap) + self.split.map_or(0.0, |_| self.line)
    }

    fn rows(&self, mut area: Rect) -> Vec<Rect> {
        let row = |index| {
            if self.split == Some(index) {
                area.cut_top(self.line);
            }
            area.cut_top(self.row + self.gap).cut_top(self.row)
        };
        (0..self.count).map(row).collect()
    }

    /// The height of a row with which the table is this high.
    fn row_for(&self, height: f64) -> f64 {
        (self.row + (height - self.height()) / self.count.max(1) as f64).floor()
    }

    fn arrange(&self, mut area: Rect, has_gutter: bool) -> Table {
        let mut body = area.cut_top(self.line + self.rows_height());
        area.cut_top(self.gap);
        Table {
            gutter: has_gutter.then(|| body.cut_left(Gutter::MIN_WIDTH)),
            ruler: body.cut_top(self.line),
            rows: self.rows(body),
            is_stacked: self.is_stacked,
            notes: (0..self.notes).map(|_| area.cut_top(self.line)).collect(),
        }
    }
}

/// `split` is the number of voters on the smaller side of a split network.
pub(super) fn arrange<'a>(scene: &Scene<'a, '_>, count: usize, split: Option<usize>) -> (Canvas<'a>, Plan) {
    let viewport = Viewport::of(scene.stage);
    let max_slots = if viewport.is_narrow { MAX_RING_SLOTS_NARROW } else { MAX_RING_SLOTS_WIDE };
    let has_room = count <= max_slots
        && split.is_none_or(|smaller| !viewport.is_narrow && count - smaller <= MAX_SIDE_SLOTS);
    if !scene.shows(Sign::MetadataLog) && has_room && scene.view.sites.is_empty() {
        let limits = if viewport.is_narrow { NARROW_RING_HEIGHT } else { WIDE_HEIGHT };
        let canvas = Canvas::new(scene, limits.clamp(viewport.content_height()));
        let plan = if viewport.is_compact {
            ring_below_header(viewport, canvas.area)
        } else {
            ring_column(viewport, canvas.area, count)
        };
        (canvas, plan)
    } else if viewport.is_narrow {
        table_only(scene, viewport, count, split)
    } else {
        side_by_side(scene, viewport, count, split)
    }
}

fn ring_column(viewport: Viewport, mut area: Rect, count: usize) -> Plan {
    let padding = if viewport.is_narrow { 0.0 } else { space::TIGHT };
    let phases = area.cut_top(viewport.fonts.label_height(1) + padding);
    let tally = area.cut_bottom(tally::height(viewport, count));
    Plan { phases: Some(phases), ring: Some(area.inset(0.0, padding)), table: None, tally }
}

/// The phase strip and the tally share a line, which leaves more height for the ring.
fn ring_below_header(viewport: Viewport, mut area: Rect) -> Plan {
    let mut header = area.cut_top(viewport.fonts.label_height(1) + space::TIGHT);
    let phases = header.cut_left(header.w * PHASES_SHARE);
    Plan { phases: Some(phases), ring: Some(area), table: None, tally: header }
}

fn side_by_side<'a>(
    scene: &Scene<'a, '_>,
    viewport: Viewport,
    count: usize,
    split: Option<usize>,
) -> (Canvas<'a>, Plan) {
    let height = WIDE_HEIGHT.clamp(viewport.content_height().max(count as f64 * HEIGHT_PER_VOTER));
    let ring_width = RING_WIDTH.clamp(viewport.content_width() * RING_SHARE);
    let table_width = viewport.content_width() - ring_width - space::WIDE;
    let line = viewport.fonts.label_height(1) + space::HAIR;
    let mut density =
        Density { count, is_stacked: false, row: 0.0, gap: space::NORMAL, line, notes: 2, split };
    if density.row_for(height) < STACKED_ROW_WIDE.min {
        density = Density { gap: space::TIGHT, line: line - space::TIGHT, notes: 1, ..density };
    }
    let tallest = density.row_for(height);
    density.is_stacked =
        table_width < INLINE_TABLE.min || (table_width < INLINE_TABLE.max && tallest >= STACKED_ROW_WIDE.min);
    let limits = if density.is_stacked { STACKED_ROW_WIDE } else { INLINE_ROW };
    density.row = limits.clamp(tallest);
    let canvas = Canvas::new(scene, height.max(density.height()));
    let mut area = canvas.area;
    let table = density.arrange(area.cut_right(table_width), false);
    let column = area.cut_left(ring_width).cut_top(height.min(ring_width + RING_TRIM));
    (canvas, Plan { table: Some(table), ..ring_column(viewport, column, count) })
}

/// A stage that is too low does without the phase strip, and then without the note if that avoids scrolling.
fn table_only<'a>(
    scene: &Scene<'a, '_>,
    viewport: Viewport,
    count: usize,
    split: Option<usize>,
) -> (Canvas<'a>, Plan) {
    let line = line_height(viewport.fonts.small) + space::HAIR;
    let mut density = Density {
        count,
        is_stacked: true,
        row: STACKED_ROW_NARROW.min,
        gap: space::TIGHT,
        line,
        notes: 1,
        split,
    };
    let tally_height = tally::height(viewport, count);
    let spare = viewport.content_height() - tally_height - density.height();
    let strip_height = viewport.fonts.label_height(1);
    let has_phases = spare >= strip_height + space::NORMAL;
    if (-line..0.0).contains(&spare) {
        density.notes = 0;
    }
    let header = if has_phases { strip_height + space::NORMAL } else { 0.0 };
    density.row =
        STACKED_ROW_NARROW.clamp(density.row_for(viewport.content_height() - header - tally_height));
    let canvas = Canvas::new(scene, header + density.height() + tally_height);
    let mut area = canvas.area;
    let phases = has_phases.then(|| area.cut_top(strip_height + space::TIGHT).cut_top(strip_height));
    let tally = area.cut_bottom(tally_height);
    (canvas, Plan { phases, ring: None, table: Some(density.arrange(area, true)), tally })
}
