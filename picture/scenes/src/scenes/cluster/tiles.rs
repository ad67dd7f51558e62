//! Brokers as tiles with one square per replica, for a cluster that has too many brokers or partitions for rows.
//!
//! Below the tiles are a summary of all partitions, and the current partition with its records.

use super::broker::{self, TileContent};
use super::clients::Placement;
use super::control::Band;
use super::frame::{Flexible, Frame, Slots};
use super::legend::Entry;
use super::phrase::Phrase;
use super::row::{self, Columns};
use super::squares::{self, Squares};
use super::state::{Condition, Row, State};
use super::tiling::Tiling;
use super::{Drawing, FONTS, LINE, clients, grid, rack, sites, slot, summary};
use crate::geometry::Rect;
use crate::parts::canvas::Scene;
use crate::picture::layout::{extent, space};
use crate::picture::{Layer, Paint};
use kraftscope_core::id::NodeId;
use kraftscope_core::sort::Order;
use std::rc::Rc;

/// The least height of a stage on which tiles leave space for the legend.
const MIN_HEIGHT_FOR_LEGEND: f64 = 500.0;
/// From this width, the clients are beside the open row.
const MIN_WIDTH_FOR_CLIENTS: f64 = 900.0;
/// The least height of a tile that shows both its name and its squares.
const USEFUL_HEIGHT: f64 = 40.0;
/// The step by which a picture that does not fit its stage grows, and its greatest height.
const GROWTH: f64 = 12.0;
const MAX_HEIGHT: f64 = 2400.0;
/// The width of a replica of the open row, and of its end with its broker's name.
const REPLICA_WIDTH: Flexible = Flexible { min: 96.0, max: 270.0 };
const HOST_WIDTH: f64 = 88.0;

/// A layout with tiles.
#[derive(Debug)]
pub(super) struct Tiles {
    frame: Frame,
    band: Band,
    levels: sites::Levels,
    /// The x and the width of each site.
    sites: Vec<Rect>,
    /// The area of all tiles.
    area: Rect,
    tiling: Tiling,
    content: TileContent,
    summary: Rect,
    open_row: Rect,
}

fn frames(state: &State<'_>, slots: Slots) -> [Frame; 3] {
    let stage = state.scene.stage;
    Frame::all(stage, slots, stage.room.1 >= MIN_HEIGHT_FOR_LEGEND)
}

fn has_clients_beside(frame: Frame) -> bool {
    frame.width >= MIN_WIDTH_FOR_CLIENTS
}

impl Tiles {
    /// A layout in which every tile has a slot, if there is one.
    pub(super) fn with_slots(state: &State<'_>) -> Option<Tiles> {
        let mut layouts =
            frames(state, Slots::Processes).into_iter().map(|frame| Tiles::measure(state, frame));
        layouts.find(|tiles| tiles.content.slot_height.is_some())
    }

    /// A layout for any cluster. It is taller than the stage if the tiles would otherwise be illegible.
    pub(super) fn small(state: &State<'_>) -> Tiles {
        let mut candidates = Vec::from(frames(state, Slots::Processes));
        // On a phone, only the smallest text leaves the servers wide enough for slots.
        if candidates[0].is_narrow {
            candidates.reverse();
        }
        let mut layouts = candidates.into_iter().map(|frame| Tiles::measure(state, frame));
        if let Some(tiles) =
            layouts.find(|tiles| tiles.tiling.is_legible() && tiles.tiling.height >= USEFUL_HEIGHT)
        {
            return tiles;
        }
        let [.., mut frame] = frames(state, Slots::None);
        loop {
            let tiles = Tiles::measure(state, frame);
            if tiles.tiling.is_legible() || frame.height >= MAX_HEIGHT {
                return tiles;
            }
            frame.height = frame.height.max(0.0) + GROWTH;
        }
    }

    fn measure(state: &State<'_>, frame: Frame) -> Tiles {
        let mut rest = frame.content().inset(space::HAIR, 0.0);
        let mut columns = rest;
        let title = columns.cut_left(if frame.is_narrow { 0.0 } else { row::NAME_WIDTH });
        if state.has_sites() && !frame.is_narrow {
            columns.cut_left(sites::INDENT);
            columns.cut_right(frame.spacing.site_padding);
        }
        let sites = sites::equal_columns(state, frame, columns);
        let band = Band::measure(state, frame, columns, title, &sites);
        rest.cut_top(sites::title_height(state));
        let band_area = rest.cut_top(band.height());
        rest.cut_top(if frame.slots == Slots::None { space::SNUG } else { grid::LANE });

        let placement = if has_clients_beside(frame) { Placement::Beside } else { Placement::Below };
        let between = clients::area_between(state, frame, placement);
        let mut row_height = row::height(frame) + LINE + space::HAIR;
        if has_clients_beside(frame) {
            row_height = row_height.max(clients::min_height_beside(state, frame));
        } else {
            rest.cut_bottom(clients::height_below(state, frame, between));
        }
        let open_row = Rect { x: between.x, w: between.w, ..rest.cut_bottom(row_height) };
        rest.cut_bottom(space::HAIR);
        let summary = rest.cut_bottom(summary::height(frame));
        rest.cut_bottom(space::SNUG);
        let levels = sites::Levels { band: band_area, brokers: rest, bottom: rest.bottom() };
        // Each site ends with a line as high as its title.
        rest.cut_bottom(sites::title_height(state));
        let site = sites.iter().zip(&state.racks).find(|(_, (_, brokers))| !brokers.is_empty());
        let tiling = Tiling::best(state, site.map_or(rest.w, |(site, _)| site.w), rest.h);
        let content = tile_content(state, frame, tiling);
        Tiles { frame, band, levels, sites, area: rest, tiling, content, summary, open_row }
    }

    pub(super) fn draw<'a>(&self, scene: &Scene<'a, '_>, state: &State<'_>) -> Drawing<'a> {
        let mut drawing = Drawing::new(scene, self.frame);
        if self.frame.slots != Slots::None {
            drawing.grid.lane_top = Some(self.levels.band.bottom());
        }
        sites::draw(state, &mut drawing, &self.sites, self.levels);
        self.band.draw(state, &mut drawing, self.levels.band.y);
        self.draw_racks(state, &mut drawing);
        summary::draw(state, &mut drawing, self.summary, self.tiling.height >= USEFUL_HEIGHT);
        if let Some(open) = state.open() {
            draw_open_row(state, &mut drawing, open, self.open_row);
        }
        if has_clients_beside(self.frame) {
            clients::draw_beside(state, &mut drawing, self.open_row);
        } else {
            clients::draw_below(state, &mut drawing, self.open_row);
        }
        drawing.canvas.tracks = Rc::new(drawing.grid.clone());
        drawing
    }

    fn draw_racks(&self, state: &State<'_>, drawing: &mut Drawing<'_>) {
        let squares = Squares::of(state);
        let spans = if state.has_sites() { &self.sites[..] } else { &[self.area] };
        let areas =
            spans.iter().flat_map(|span| self.tiling.racks(Rect { x: span.x, w: span.w, ..self.area }));
        for ((rack, brokers), area) in state.racks.iter().zip(areas) {
            if let Some(rack) = rack {
                let title = area.inset(space::NORMAL, 0.0).cut_top(rack::TITLE);
                rack::draw(state, &mut drawing.canvas, *rack, area, title);
            }
            for (broker, tile) in brokers.iter().zip(self.tiling.tiles(area)) {
                let free = broker::tile(state, drawing, broker, tile, self.content);
                squares.draw(&mut drawing.canvas, broker, free);
            }
        }
        for leads in [true, false] {
            drawing.legend.note(Entry::Square { leads });
        }
        // From the point of view of a client, a condition only says whether the leader is known.
        if !state.knows_only_leaders() {
            for entry in state.rows.iter().filter_map(problem) {
                drawing.legend.note(entry);
            }
        }
    }
}

/// The legend's entry for the squares of a partition that is not healthy.
const fn problem(row: &Row<'_>) -> Option<Entry> {
    match row.condition {
        Condition::Unwritable => Some(Entry::Problem(Paint::Bad, "legend.unwritable")),
        Condition::Waiting | Condition::Degraded => Some(Entry::Problem(Paint::Amber, "legend.degraded")),
        Condition::Healthy => None,
    }
}

/// A tile has a slot if that leaves enough for its squares, and if possible one for two labels.
fn tile_content(state: &State<'_>, frame: Frame, tiling: Tiling) -> TileContent {
    let squares_height = squares::wanted_height(state, tiling.width);
    let spare = tiling.height - broker::TILE_TITLE - squares_height - space::TIGHT;
    let slot_height = slot::height(frame, tiling.width - space::TIGHT)
        .and_then(|single| [slot::double_height(), single].into_iter().find(|height| *height <= spare));
    TileContent { squares_height, slot_height, has_port: tiling.is_single_row() }
}

/// The current partition. A wide replica names its broker inside and has a slot; a narrow one has the name below it.
fn draw_open_row(state: &State<'_>, drawing: &mut Drawing<'_>, open: &Row<'_>, area: Rect) {
    let frame = drawing.frame;
    let gap = frame.spacing.column_gap;
    let name_width = if frame.is_narrow { 0.0 } else { row::NAME_WIDTH + space::LOOSE };
    // The leader and the replicas in the beat matter most.
    let mut brokers: Vec<NodeId> = open.view.copies.iter().map(|copy| copy.broker).collect();
    brokers.order_by(|id| (!state.scene.script.cast.contains(id), open.view.leader != Some(*id), *id));
    brokers.truncate((((area.w - name_width + gap) / (REPLICA_WIDTH.min + gap)) as usize).max(1));
    brokers.order();
    let width = extent(brokers.len().max(1), REPLICA_WIDTH.max, gap).min(area.w - name_width);
    let area = Rect::around(area.middle(), name_width + width, area.h);
    let cards = Rect { x: area.x + name_width, w: width, ..area }.columns(brokers.len(), gap);
    let is_wide = width >= extent(brokers.len(), slot::ONE_LINE, gap);
    let host_width = if is_wide { HOST_WIDTH } else { 0.0 };
    let columns = Columns { name_width, brokers: brokers.into_iter().zip(cards).collect(), host_width };
    row::open(state, drawing, open, &columns, area, is_wide.then(|| FONTS.label_height(1)));
    if is_wide {
        return;
    }
    let canvas = &mut drawing.canvas;
    for (id, card) in columns.brokers {
        let line =
            Rect { y: area.y + row::height(frame) + space::HAIR, h: LINE, ..card.inset(space::SNUG, 0.0) };
        let name = Phrase::new(
            [canvas.stage.count("on", canvas.stage.words.node(id)), canvas.name(id)],
            Paint::Quiet,
        );
        canvas.add(format!("host {id}"), Layer::Body, Some(id), vec![name.regular(line)]);
    }
}
