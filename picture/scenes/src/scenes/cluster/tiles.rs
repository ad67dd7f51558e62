//! Brokers as tiles with one square per replica, for a cluster that has too many brokers or partitions for rows.
//!
//! Below the tiles are a summary of all partitions, and the current partition with its records.

use super::broker::{self, TileContent};
use super::clients::Placement;
use super::frame::{Flexible, Frame, Slots};
use super::legend::Entry;
use super::phrase::Phrase;
use super::squares::{self, Squares};
use super::state::{Condition, Row, State};
use super::tiling::Tiling;
use super::{Drawing, FONTS, LINE, clients, grid, rack, replica, row, sites, slot, summary, tear};
use crate::geometry::{Point, Rect};
use crate::parts::canvas::Scene;
use crate::picture::layout::{extent, space};
use crate::picture::{Layer, Paint};
use crate::scenes::control::ControlPlane;
use kraftscope_core::sort::Order;
use std::rc::Rc;

/// The least height of a stage on which tiles leave space for the legend.
const MIN_HEIGHT_FOR_LEGEND: f64 = 500.0;
/// The space left of the ring, in which its wires reach the lane.
const TRUNK: f64 = 20.0;
/// From this width, the clients are beside the tiles.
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
    /// The ring with its heading.
    block: Rect,
    /// The tiles with the names and remarks of their sites.
    brokers: Rect,
    bus: f64,
    /// The x and the width of each site.
    sites: Vec<Rect>,
    /// The area of all tiles.
    area: Rect,
    tiling: Tiling,
    content: TileContent,
    summary: Rect,
    open_row: Rect,
}

fn frames(state: &State<'_>, slots: Slots) -> [Frame; Frame::SIZES] {
    let stage = state.scene.stage;
    std::array::from_fn(|size| Frame::of(stage, size, slots, stage.room.1 >= MIN_HEIGHT_FOR_LEGEND))
}

fn has_clients_beside(frame: Frame) -> bool {
    frame.width >= MIN_WIDTH_FOR_CLIENTS
}

/// Whether wires run from the ring to the tiles. They would cross the names of sites.
fn has_lane(state: &State<'_>, frame: Frame) -> bool {
    frame.slots != Slots::None && !state.has_sites()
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
        let mut layouts =
            frames(state, Slots::Processes).into_iter().map(|frame| Tiles::measure(state, frame));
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
        let placement = if has_clients_beside(frame) { Placement::Beside } else { Placement::Below };
        rest.cut_right(clients::width_right(state, placement));
        let bus = rest.right() - frame.spacing.bus / 2.0;
        if placement == Placement::Beside {
            rest.cut_right(frame.spacing.bus);
        } else {
            rest.cut_bottom(clients::height_below(state, frame));
        }
        let is_low = frame.is_narrow || frame.slots == Slots::None;
        let mut block = rest.cut_top(if is_low { ControlPlane::LOW_BLOCK } else { ControlPlane::BLOCK });
        block.cut_left(TRUNK);
        rest.cut_top(if has_lane(state, frame) { grid::LANE } else { space::SNUG });
        let mut open_row = rest.cut_bottom(row::height(frame) + LINE + space::HAIR);
        open_row.w = bus - frame.spacing.bus / 2.0 - open_row.x;
        rest.cut_bottom(space::HAIR);
        let summary = rest.cut_bottom(summary::height(frame));
        rest.cut_bottom(space::SNUG);
        let brokers = rest;
        let mut columns = rest;
        if state.has_sites() && !frame.is_narrow {
            columns.cut_left(sites::TRIPS_WIDTH + space::WIDE);
        }
        let sites = sites::equal_columns(state, frame, columns.inset(frame.spacing.site_padding, 0.0));
        // Each site starts with its name, and ends with a remark.
        rest = rest.inset(0.0, if state.has_sites() { rack::TITLE } else { 0.0 });
        let site = sites.iter().zip(&state.racks).find(|(_, (_, brokers))| !brokers.is_empty());
        let tiling = Tiling::best(state, site.map_or(rest.w, |(site, _)| site.w), rest.h);
        let content = tile_content(state, frame, tiling);
        Tiles { frame, block, brokers, bus, sites, area: rest, tiling, content, summary, open_row }
    }

    pub(super) fn draw<'a>(&self, scene: &Scene<'a, '_>, state: &State<'_>) -> Drawing<'a> {
        let mut drawing = Drawing::new(scene, self.frame);
        let ring = ControlPlane::of(scene)
            .map(|plane| plane.draw_block(scene, &mut drawing.canvas, self.block, 0.0));
        if let Some(ring) = &ring
            && has_lane(state, self.frame)
        {
            let corner = ring.port.by(-TRUNK / 2.0, 0.0);
            let lane = Point::new(corner.x, self.block.bottom() + grid::LANE / 2.0);
            drawing.grid.trunk = vec![ring.port, corner, lane];
        }
        sites::draw(state, &mut drawing, &self.sites, self.brokers);
        self.draw_racks(state, &mut drawing);
        if let Some(sides) = &state.sides {
            tear::draw_around(&mut drawing, &sides.smaller);
        }
        summary::draw(state, &mut drawing, self.summary, self.tiling.height >= USEFUL_HEIGHT);
        if let Some(open) = state.open() {
            draw_open_row(state, &mut drawing, open, self.open_row);
        }
        if has_clients_beside(self.frame) {
            clients::draw_right(state, &mut drawing, self.bus);
        } else {
            clients::draw_below(state, &mut drawing, self.open_row, self.bus);
        }
        drawing.canvas.tracks = Rc::new(drawing.grid.clone());
        if let Some(ring) = ring {
            ring.wires.join(&mut drawing.canvas);
        }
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
    let gap = drawing.frame.spacing.column_gap;
    // The leader and the replicas in the beat matter most.
    let mut copies = Vec::from_iter(&open.view.copies);
    copies.order_by(|copy| {
        (!state.scene.script.cast.contains(&copy.broker), open.view.leader != Some(copy.broker), copy.broker)
    });
    copies.truncate((((area.w + gap) / (REPLICA_WIDTH.min + gap)) as usize).max(1));
    copies.order_by(|copy| copy.broker);
    let count = copies.len().max(1);
    let line = row::open(drawing, open, area);
    let line = Rect { w: extent(count, REPLICA_WIDTH.max, gap).min(line.w), ..line };
    let is_wide = line.w >= extent(count, slot::ONE_LINE, gap);
    for (copy, card) in copies.into_iter().zip(line.columns(count, gap)) {
        let id = copy.broker;
        let replica = replica::open(state, drawing, open, copy, card, if is_wide { HOST_WIDTH } else { 0.0 });
        if is_wide {
            slot::hang(drawing, replica, card, Some(FONTS.label_height(1)));
        } else {
            let canvas = &mut drawing.canvas;
            let below = Rect { y: card.bottom() + space::HAIR, h: LINE, ..card.inset(space::SNUG, 0.0) };
            let name = Phrase::new(
                [canvas.stage.count("on", canvas.stage.words.node(id)), canvas.name(id)],
                Paint::Quiet,
            );
            canvas.add(format!("host {id}"), Layer::Body, Some(id), vec![name.regular(below)]);
        }
    }
}
