//! Measures the lanes and the cards, and chooses a density.

use super::cards::Cards;
use super::corners::{self, Columns};
use super::density::{self, Density};
use super::lane::LaneStyle;
use super::{brokers, confirmations, fan, heading, majority, names_epochs, shows_election, shows_isr};
use crate::parts::canvas::Scene;
use crate::parts::{gauges, tier};
use crate::picture::layout::{Viewport, extent, fitting_or_last, space};
use kraftscope_core::view::PartitionView;
use kraftscope_words::Sign;

/// The sizes of a scene.
pub(super) struct Plan<'v> {
    pub(super) density: Density,
    pub(super) lane: LaneStyle,
    lane_count: usize,
    /// The height of everything above, between and below the lanes, except for cards.
    overhead: f64,
    /// The part of that which is below the last lane, and has no wire beside it.
    pub(super) below_lanes: f64,
    pub(super) cards: Cards<'v>,
}

impl<'v> Plan<'v> {
    /// The most generous plan that fits the stage, or else the tightest. `partition` is set in the Partition scene.
    pub(super) fn choose(
        scene: &Scene<'_, 'v>,
        rows: &[&PartitionView],
        partition: Option<&'v PartitionView>,
    ) -> Plan<'v> {
        let room = Viewport::of(scene.stage).content_height();
        let densities = if scene.is_narrow() { density::NARROW } else { density::WIDE };
        // The offsets go only if that keeps the picture from scrolling, so the last resort has them.
        let last_resort = densities.iter().rfind(|density| density.ruler > 0.0);
        let plans = densities
            .iter()
            .chain(last_resort)
            .map(|density| Plan::measure(scene, rows, partition, *density));
        let mut plan = fitting_or_last(plans, room, |plan| plan.height(scene));
        plan.lane.stretch((room - plan.column_height(scene)).max(0.0) / plan.lane_count.max(1) as f64);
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
        if !confirmations::are_taught(scene) || shows_election(scene) {
            density.tally_line = 0.0;
        }
        if !shows_election(scene) {
            density.steps = 0.0;
        }
        if viewport.is_narrow && !scene.shows(Sign::HighWatermark) {
            density.pill = 0.0;
        }
        let cards = Cards::new(scene, partition, density);
        let width = if partition.is_some() {
            Columns::measure(scene, &cards).lanes
        } else {
            viewport.content_width()
        };
        let has_gauges = rows.iter().flat_map(|row| &row.copies).any(|copy| scene.has_gauges(copy.broker));
        let gauges = if has_gauges { gauges::height(viewport.fonts) + space::HAIR } else { 0.0 };
        if has_gauges {
            // Their texts need the width of five records.
            density.min_records = 5;
        }
        let lane_count = partition.map_or(rows.len(), |row| brokers(scene, row).len());
        let majority = (density.gap - space::HAIR).max(space::HAIR) + majority::height(viewport, lane_count);
        let below_lanes = if shows_election(scene) { majority } else { 0.0 };
        let surroundings = match partition {
            Some(row) => around_replicas(scene, row, density) + below_lanes,
            None => lane_count as f64 * density.ruler,
        };
        let overhead = surroundings + extent(lane_count, 0.0, density.gap);
        Plan {
            density,
            lane: LaneStyle::new(scene, width, density, gauges),
            lane_count,
            overhead,
            below_lanes,
            cards,
        }
    }

    pub(super) fn lanes_height(&self) -> f64 {
        self.overhead + self.lane_count as f64 * self.lane.height
    }

    /// The height of all cards, one below the other.
    pub(super) fn cards_height(&self) -> f64 {
        self.cards.block_height
            + self.cards.control.outer_height()
            + self.cards.producers.outer_height()
            + self.cards.consumers.outer_height()
    }

    /// The height of the column that has the lanes.
    fn column_height(&self, scene: &Scene<'_, '_>) -> f64 {
        let cards = match scene.partition {
            _ if scene.is_narrow() => self.cards_height(),
            Some(_) => corners::margins(scene, self).iter().sum(),
            None => 0.0,
        };
        self.lanes_height() + cards
    }

    pub(super) fn height(&self, scene: &Scene<'_, '_>) -> f64 {
        if scene.partition.is_some() || scene.is_narrow() {
            return self.column_height(scene);
        }
        let spread = fan::spread(Viewport::of(scene.stage).content_height());
        self.column_height(scene).max(self.cards_height()).max(spread)
    }
}

/// The height of what the Partition scene has around its lanes, except for a Raft group's votes.
fn around_replicas(scene: &Scene<'_, '_>, row: &PartitionView, density: Density) -> f64 {
    let isr = if shows_isr(scene) { density.frame + density.outside_heading } else { 0.0 };
    let tier = if row.remote.is_some() { tier::height(scene.is_narrow()) + density.gap } else { 0.0 };
    heading::height(scene, density) + isr + density.tally_line + tier + density.steps
}
