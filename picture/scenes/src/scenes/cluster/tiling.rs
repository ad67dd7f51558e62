//! How racks and their tiles divide an area.

use super::rack;
use super::state::State;
use crate::geometry::Rect;
use crate::picture::layout::{extent, space};

const MAX_WIDTH: f64 = 270.0;
const MAX_HEIGHT: f64 = 150.0;
/// The least size of a tile that shows its broker's number.
const MIN_WIDTH: f64 = 30.0;
const MIN_HEIGHT: f64 = 22.0;
/// The best ratio of a tile's width to its height, and how much its area counts beside that.
const ASPECT: f64 = 1.5;
const AREA_WEIGHT: f64 = 0.25;
/// Tiles are closer together with more brokers than this, or in less width.
const MANY_BROKERS: usize = 24;
const TIGHT_WIDTH: f64 = 500.0;

/// A grid of racks, each with a grid of tiles. With sites, each site is tiled like a single rack.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Tiling {
    rack_columns: usize,
    rack_rows: usize,
    columns: usize,
    rows: usize,
    /// The size of a tile.
    pub(super) width: f64,
    pub(super) height: f64,
    gap: f64,
    /// The space around the tiles of a rack, and above them for its name.
    padding: f64,
    title: f64,
}

impl Tiling {
    /// The tiling with the most readable tiles.
    pub(super) fn best(state: &State<'_>, width: f64, height: f64) -> Tiling {
        let brokers = state.racks.iter().map(|(_, brokers)| brokers.len()).max().unwrap_or(1);
        let is_tight = state.view.brokers.len() > MANY_BROKERS || width < TIGHT_WIDTH;
        let gap = if is_tight { space::TIGHT } else { space::SNUG };
        let padding = if state.has_racks() { gap } else { 0.0 };
        let title = if state.has_racks() { rack::TITLE } else { 0.0 };
        let racks = if state.has_sites() { 1 } else { state.racks.len().max(1) };
        let share = |length: f64, count: usize| (length + gap) / count as f64 - gap;
        let tiling = |rack_columns: usize, columns: usize| {
            let rack_rows = racks.div_ceil(rack_columns);
            let rows = brokers.div_ceil(columns);
            let width = share(share(width, rack_columns) - 2.0 * padding, columns).min(MAX_WIDTH).floor();
            let height = share(share(height, rack_rows) - padding - title, rows).min(MAX_HEIGHT).floor();
            Tiling { rack_columns, rack_rows, columns, rows, width, height, gap, padding, title }
        };
        let all = (1..=racks)
            .flat_map(|rack_columns| (1..=brokers).map(move |columns| tiling(rack_columns, columns)));
        all.max_by(|a, b| a.is_legible().cmp(&b.is_legible()).then(a.score().total_cmp(&b.score())))
            .unwrap_or_default()
    }

    fn score(&self) -> f64 {
        (self.width / ASPECT).min(self.height) + AREA_WEIGHT * (self.width * self.height).max(0.0).sqrt()
    }

    pub(super) fn is_legible(&self) -> bool {
        self.columns == 0 || (self.height >= MIN_HEIGHT && self.width >= MIN_WIDTH)
    }

    /// Whether nothing is above any tile, so that each can have a port on the lane.
    pub(super) fn is_single_row(&self) -> bool {
        self.rows == 1 && self.rack_rows == 1 && self.title == 0.0
    }

    /// The racks, centred in `area`.
    pub(super) fn racks(self, area: Rect) -> impl Iterator<Item = Rect> {
        let width = extent(self.columns, self.width, self.gap) + 2.0 * self.padding;
        let height = extent(self.rows, self.height, self.gap) + self.padding + self.title;
        let area = Rect::around(area.middle(), extent(self.rack_columns, width, self.gap), area.h);
        area.rows(self.rack_rows, height, self.gap)
            .flat_map(move |row| row.columns(self.rack_columns, self.gap))
    }

    pub(super) fn tiles(self, rack: Rect) -> impl Iterator<Item = Rect> {
        let mut area = rack.inset(self.padding, 0.0);
        area.cut_top(self.title);
        area.cut_bottom(self.padding);
        area.rows(self.rows, self.height, self.gap).flat_map(move |row| row.columns(self.columns, self.gap))
    }
}
