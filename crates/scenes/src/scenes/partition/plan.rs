//! Measures the lanes and the cards, chooses a density, and divides the stage.

use super::cards::Stack;
use super::density::{self, Density};
use super::lane::LaneStyle;
use super::{heading, majority, marks, names_epochs, shows_election, shows_isr};
use crate::canvas::Scene;
use crate::card::TALL_WIDTH;
use crate::geometry::Rect;
use crate::layout::{THREE_COLUMNS, Viewport, extent, space};
use crate::tracks::Gutter;
use crate::{gauges, tier};
use kraftscope_core::view::PartitionView;
use kraftscope_tutorials::Sign;

/// The part of a wide stage that each gutter takes. It is enough for a record.
const GUTTER_SHARE: f64 = 0.053;
const COMPACT_GUTTER: f64 = 48.0;
const MAX_LANE_WIDTH: f64 = 960.0;
/// A single column that is wider than this gets a right margin to balance its gutter.
const USUAL_COLUMN_WIDTH: f64 = 420.0;

/// The sizes of a scene.
pub(super) struct Plan<'v> {
    viewport: Viewport,
    pub(super) density: Density,
    pub(super) lane: LaneStyle,
    lane_count: usize,
    /// The height of everything above, between and below the lanes, except for cards.
    overhead: f64,
    /// The control plane and the producers: left of the lanes, or above them.
    pub(super) writers: Stack<'v>,
    /// The consumers: right of the lanes, or below them.
    pub(super) readers: Stack<'v>,
}

/// The parts of the stage.
pub(super) struct Areas {
    pub(super) writers: Rect,
    pub(super) left_gutter: Rect,
    pub(super) lanes: Rect,
    pub(super) right_gutter: Option<Rect>,
    pub(super) readers: Rect,
}

impl<'v> Plan<'v> {
    /// The most generous plan that fits the stage, or else the tightest. `partition` is set in the Partition scene.
    pub(super) fn choose(
        scene: &Scene<'_, 'v>,
        rows: &[&PartitionView],
        partition: Option<&'v PartitionView>,
    ) -> Plan<'v> {
        let densities = if scene.is_narrow() { density::NARROW } else { density::WIDE };
        let mut plan = Plan::measure(scene, rows, partition, densities[0]);
        for &density in &densities[1..] {
            if plan.spare_height() < 0.0 {
                plan = Plan::measure(scene, rows, partition, density);
            }
        }
        plan.lane.stretch(plan.spare_height().max(0.0) / plan.lane_count.max(1) as f64);
        plan
    }

    fn measure(
        scene: &Scene<'_, 'v>,
        rows: &[&PartitionView],
        partition: Option<&'v PartitionView>,
        mut density: Density,
    ) -> Plan<'v> {
        let viewport = Viewport::of(scene.stage);
        let has_transactions = scene.view.producers.iter().any(|producer| producer.transaction.is_some());
        let has_notes = if partition.is_some() { names_epochs(scene) } else { has_transactions };
        if !has_notes {
            density.notes = 0.0;
        }
        if !marks::are_positions_taught(scene) {
            density.key = 0.0;
        }
        if !shows_election(scene) {
            density.steps = 0.0;
        }
        if viewport.is_narrow && !scene.shows(Sign::HighWatermark) {
            density.pill = 0.0;
        }
        let writers = Stack::writers(scene, partition, density);
        let readers = Stack::readers(scene, density);
        let width = lane_width(viewport, density, &writers, &readers);
        let has_gauges = rows.iter().flat_map(|row| &row.copies).any(|copy| scene.has_gauges(copy.broker));
        let gauges = if has_gauges { gauges::height(viewport.fonts) + space::HAIR } else { 0.0 };
        let lane_count = partition.map_or(rows.len(), |row| row.copies.len());
        let surroundings = match partition {
            Some(row) => around_replicas(scene, row, density),
            None => lane_count as f64 * density.ruler,
        };
        let overhead = surroundings + extent(lane_count, 0.0, density.gap);
        Plan {
            viewport,
            density,
            lane: LaneStyle::new(scene, width, density, gauges),
            lane_count,
            overhead,
            writers,
            readers,
        }
    }

    fn lanes_height(&self) -> f64 {
        self.overhead + self.lane_count as f64 * self.lane.height
    }

    /// The height of the column that has the lanes.
    fn column_height(&self) -> f64 {
        let cards = if self.viewport.is_narrow {
            self.writers.outer_height() + self.readers.outer_height()
        } else {
            0.0
        };
        self.lanes_height() + cards
    }

    fn spare_height(&self) -> f64 {
        self.viewport.content_height() - self.column_height()
    }

    pub(super) fn height(&self) -> f64 {
        self.column_height().max(self.writers.height()).max(self.readers.height())
    }

    pub(super) fn arrange(&self, mut area: Rect) -> Areas {
        if self.viewport.is_narrow {
            let left_gutter = area.cut_left(Gutter::MIN_WIDTH);
            area.cut_right((area.w - USUAL_COLUMN_WIDTH).clamp(space::HAIR, Gutter::MIN_WIDTH));
            let writers = area.cut_top(self.writers.outer_height()).cut_top(self.writers.height());
            let readers = area.cut_bottom(self.readers.outer_height()).cut_bottom(self.readers.height());
            return Areas { writers, left_gutter, lanes: area, right_gutter: None, readers };
        }
        let gutter = gutter_width(self.viewport);
        let width = lane_width(self.viewport, self.density, &self.writers, &self.readers);
        area = Rect::around(
            area.middle(),
            width + sides_width(self.viewport, self.density, &self.writers, &self.readers),
            area.h,
        );
        let writers = area.cut_left(if self.writers.is_empty() { 0.0 } else { TALL_WIDTH });
        let left_gutter = area.cut_left(gutter);
        let lanes = Rect::around(area.cut_left(width).middle(), width, self.lanes_height());
        let right_gutter = Some(area.cut_left(gutter));
        Areas { writers, left_gutter, lanes, right_gutter, readers: area }
    }
}

/// The height of what the Partition scene has above and below its lanes.
fn around_replicas(scene: &Scene<'_, '_>, row: &PartitionView, density: Density) -> f64 {
    let isr = if shows_isr(scene) { density.frame + density.outside_heading } else { 0.0 };
    let tier = if row.remote.is_some() { tier::height(scene.is_narrow()) + density.gap } else { 0.0 };
    let tally = majority::height(Viewport::of(scene.stage), row.copies.len());
    let election = if shows_election(scene) {
        density.steps + (density.gap - space::HAIR).max(space::HAIR) + tally
    } else {
        0.0
    };
    heading::height(scene, density) + isr + density.key + tier + election
}

fn gutter_width(viewport: Viewport) -> f64 {
    let usual = (viewport.content_width() * GUTTER_SHARE).round();
    if viewport.is_compact { usual.min(COMPACT_GUTTER) } else { usual }
}

/// The width of the cards and gutters on both sides of the lanes.
fn sides_width(viewport: Viewport, density: Density, writers: &Stack<'_>, readers: &Stack<'_>) -> f64 {
    let gutter = gutter_width(viewport);
    let left = if writers.is_empty() { gutter } else { TALL_WIDTH + gutter };
    let margin = if density.is_flat && viewport.width < THREE_COLUMNS { 0.0 } else { space::LOOSE };
    let right = if readers.is_empty() { margin } else { TALL_WIDTH + gutter };
    left + right
}

fn lane_width(viewport: Viewport, density: Density, writers: &Stack<'_>, readers: &Stack<'_>) -> f64 {
    (viewport.content_width() - sides_width(viewport, density, writers, readers)).min(MAX_LANE_WIDTH)
}
