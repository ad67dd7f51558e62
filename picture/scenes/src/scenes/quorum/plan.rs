//! Divides the stage between the ring and the rows of logs.

use super::{logs, rows, sides};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::ring::{Seating, Wish, Words};
use crate::parts::tally;
use crate::picture::layout::{Viewport, extent, line_height, space};
use kraftscope_words::Sign;

/// The greatest height of the scene, and the greatest width of a ring that has it to itself.
const MAX_HEIGHT: f64 = 560.0;
const MAX_LONE_WIDTH: f64 = 900.0;
/// The ring's part of a wide stage: usually, and beside the whole logs of a drawing.
const RING_SHARE: f64 = 0.48;
const DRAWN_RING_SHARE: f64 = 0.36;
/// The logs of more than three voters get no more width than this.
const AMPLE_LOG_WIDTH: f64 = 430.0;
/// The ring names its voters from this width, and this much more for each.
const NAMED_FROM: f64 = 460.0;
const NAMED_STEP: f64 = 50.0;
/// The heights of a ring on a wide stage and in a single column.
const MIN_WIDE_RING: f64 = 200.0;
const MIN_RING: f64 = 60.0;
/// More voters than this need this much height for each, or a token would cover their figures.
const FEW_VOTERS: usize = 5;
const HEIGHT_PER_VOTER: f64 = 18.0;
const MAX_RING: f64 = 230.0;
const MAX_DIAL: f64 = 104.0;
const MAX_NARROW_DIAL: f64 = 58.0;

pub(super) struct Plan {
    pub(super) phases: Option<Rect>,
    pub(super) seating: Seating,
    /// The line for the tallies, unless each is at its voter.
    pub(super) tallies: Option<Rect>,
    /// The line for the sides of a split network, or else for the size of a majority.
    pub(super) sides: Rect,
    pub(super) legend: Rect,
    pub(super) ruler: Rect,
    pub(super) rows: Vec<Rect>,
    /// Without an area of its own, a note takes the place of the legend.
    pub(super) note: Option<Rect>,
}

/// What both columns are measured for.
struct Measure<'s> {
    scene: &'s Scene<'s, 's>,
    viewport: Viewport,
    count: usize,
    has_log: bool,
}

pub(super) fn arrange<'a>(scene: &Scene<'a, '_>, count: usize) -> (Canvas<'a>, Plan) {
    let viewport = Viewport::of(scene.stage);
    let measure = Measure { scene, viewport, count, has_log: scene.shows(Sign::MetadataLog) };
    let room = viewport.content_height().min(MAX_HEIGHT);
    if !measure.has_log {
        let canvas = Canvas::new(scene, room);
        let area = Rect::around(canvas.area.middle(), canvas.area.w.min(MAX_LONE_WIDTH), room);
        let plan = measure.ring(area, true);
        if plan.seating.words >= Words::Slot {
            return (canvas, plan);
        }
    }
    let canvas = Canvas::new(scene, room.max(measure.min_height()));
    let plan =
        if viewport.is_narrow { measure.column(canvas.area) } else { measure.side_by_side(canvas.area) };
    (canvas, plan)
}

impl Measure<'_> {
    fn line(&self) -> f64 {
        line_height(self.viewport.fonts.small) + space::HAIR
    }

    /// The height of the legend and the ruler.
    fn log_lines(&self) -> f64 {
        if self.has_log { 2.0 * self.line() } else { 0.0 }
    }

    fn rows_height(&self, has_slots: bool) -> f64 {
        let row = rows::heights(self.viewport.fonts, has_slots, self.has_log).start;
        extent(self.count, row, space::HAIR) + self.log_lines()
    }

    /// The height below a ring that has no room for tallies.
    fn tallies_height(&self, width: f64) -> f64 {
        tally::height(self.viewport.fonts, width, self.count)
    }

    fn min_ring(&self) -> f64 {
        if self.count > FEW_VOTERS { self.count as f64 * HEIGHT_PER_VOTER } else { MIN_RING }
    }

    fn min_height(&self) -> f64 {
        let rows = self.rows_height(false);
        if self.viewport.is_narrow {
            rows + self.min_ring() + self.tallies_height(self.viewport.content_width())
        } else {
            rows.max(MIN_WIDE_RING)
        }
    }

    fn column(&self, mut area: Rect) -> Plan {
        let rows = self.rows_height(false);
        let chrome = self.tallies_height(area.w) + self.viewport.fonts.label_height(1);
        // The rows get a third of what is left over.
        let spare = (area.h - rows - self.min_ring() - chrome).max(0.0);
        let ring = area.cut_top((area.h - rows - spare / 3.0).min(MAX_RING + chrome).floor());
        self.with_rows(self.ring(ring, false), area)
    }

    fn side_by_side(&self, mut area: Rect) -> Plan {
        let width = match logs::is_drawn(self.scene) {
            true => area.w * DRAWN_RING_SHARE,
            false if self.count <= 3 => area.w * RING_SHARE,
            false => (area.w * RING_SHARE).max(area.w - AMPLE_LOG_WIDTH),
        };
        let ring = area.cut_left(width.floor());
        area.cut_left(space::WIDE);
        self.with_rows(self.ring(ring, ring.w >= NAMED_FROM + self.count as f64 * NAMED_STEP), area)
    }

    /// The plan for the ring with the steps above it. A low area does without the steps.
    fn ring(&self, mut area: Rect, has_names: bool) -> Plan {
        let fonts = self.viewport.fonts;
        let is_narrow = self.viewport.is_narrow;
        let tallies_height = self.tallies_height(area.w);
        let strip = fonts.label_height(1);
        let has_phases = area.h >= self.min_ring() + tallies_height + strip;
        let phases = has_phases
            .then(|| area.cut_top(strip + if has_names { space::LOOSE } else { space::HAIR }).cut_top(strip));
        // In a single column the rows have the slots, because a ring with slots would leave no room for logs.
        let words = if is_narrow && !has_names { Words::Status } else { Words::Vote };
        let max_dial = if is_narrow { MAX_NARROW_DIAL } else { MAX_DIAL };
        let wish = Wish { count: self.count, fonts, words, max_dial, has_names };
        let is_split = sides::among(self.scene).is_some();
        let has_line = has_names || !is_narrow || is_split;
        let sides = area.cut_bottom(if has_line { self.line() } else { 0.0 });
        let mut seating = Seating::fit(area, wish);
        let mut tallies = None;
        if seating.words < Words::Vote {
            tallies = Some(area.cut_bottom(tallies_height));
            seating = Seating::fit(area, Wish { words: words.min(Words::Slot), ..wish });
        }
        let none = Rect::default();
        Plan { phases, seating, tallies, sides, legend: none, ruler: none, rows: Vec::new(), note: None }
    }

    fn with_rows(&self, plan: Plan, mut area: Rect) -> Plan {
        let has_slots = plan.seating.words >= Words::Slot;
        let heights = rows::heights(self.viewport.fonts, has_slots, self.has_log);
        let mut spare = area.h - self.rows_height(has_slots);
        let note_lines = if self.viewport.is_narrow { 1.0 } else { 2.0 };
        let has_note = self.has_log && spare >= note_lines * self.line();
        let note_height = if has_note { note_lines * self.line() } else { 0.0 };
        spare -= note_height;
        let count = self.count.max(1) as f64;
        let pitch = (heights.start + space::HAIR + spare / count).min(heights.end + space::LOOSE).floor();
        let height = pitch.min(heights.end + space::HAIR) - space::HAIR;
        area =
            Rect::around(area.middle(), area.w, self.log_lines() + count * pitch - space::HAIR + note_height);
        let legend = area.cut_top(self.log_lines() / 2.0);
        let ruler = area.cut_top(self.log_lines() / 2.0);
        let note = has_note.then(|| area.cut_bottom(note_height));
        let rows = (0..self.count).map(|_| area.cut_top(pitch).cut_top(height)).collect();
        Plan { legend, ruler, rows, note, ..plan }
    }
}
