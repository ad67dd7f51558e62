//! Brokers as columns and partitions as rows.
//!
//! Either every row shows its records, or the rows are thin and the current one is repeated above them with its
//! records. It has a place of its own there, so that the other rows hold still from one beat to the next.

use super::clients::Placement;
use super::control::Band;
use super::frame::{Flexible, Frame, Slots};
use super::phrase::Phrase;
use super::row::{self, Columns, Heights};
use super::spacious;
use super::state::State;
use super::{Drawing, LINE, NAME, broker, clients, grid, header, rack, sites, slot, tear};
use crate::geometry::Rect;
use crate::parts::canvas::Scene;
use crate::parts::ground::{self, Membership};
use crate::picture::layout::{extent, radius, space};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::view::Health;
use std::ops::Range;

/// With more brokers or partitions, tiles show more at a glance.
const MAX_COLUMNS: usize = 8;
const MAX_ROWS: usize = 64;
const COLUMN_WIDTH: Flexible = Flexible { min: 108.0, max: 400.0 };
/// Clients are beside the rows only if that leaves this much for each column.
const WIDE_COLUMN: f64 = 132.0;
/// The producer leaves its corner only if that leaves this much for each column.
const LEVEL_COLUMN: f64 = 215.0;
const NAME_WIDTH: Flexible = Flexible { min: row::NAME_WIDTH, max: 200.0 };
const LANE: Flexible = Flexible { min: grid::LANE, max: 72.0 };
/// The height of a corner in which a producer has its large disc and all its lines.
const CORNER_HEIGHT: f64 = 218.0;
/// The distance between thin rows.
const THIN_PITCH: Flexible = Flexible { min: 25.0, max: 34.0 };
/// The space above the thin rows, which has their title.
const THIN_TITLE: f64 = LINE + space::SNUG;
/// The space in a column below its last row.
const COLUMN_END: Flexible = Flexible { min: 2.0, max: 10.0 };
/// The column of a broker that is down is paler than its grey shelves.
const DOWN_OPACITY: f64 = 0.55;

/// The choices that decide how much space a matrix needs.
#[derive(Clone, Copy, Debug)]
struct Density {
    frame: Frame,
    is_thin: bool,
    clients: Placement,
}

/// A layout that fits. Its rectangles have their final x and width.
#[derive(Debug)]
pub(super) struct Matrix {
    density: Density,
    /// The rows, from their names to the last column.
    table: Rect,
    columns: Columns,
    /// The columns of each rack or site.
    groups: Vec<Rect>,
    band: Band,
}

impl Matrix {
    /// The layout of a small cluster, if it fits. Sites need its free space for their panels and round trips.
    pub(super) fn spacious(state: &State<'_>) -> Option<Matrix> {
        if state.has_sites() || !(1..=spacious::MAX_ROWS).contains(&state.rows.len()) {
            return None;
        }
        let beside = if state.view.producers.len() == 1 { Placement::Corner } else { Placement::Beside };
        let densities = Frame::spacious(state.scene.stage).flat_map(|frame| {
            let level = (beside == Placement::Corner && state.rows.len() == 1).then_some(Placement::Level);
            let placements = level.into_iter().chain([beside, Placement::Below]);
            placements.map(move |clients| Density { frame, is_thin: false, clients })
        });
        Matrix::first_of(state, densities)
    }

    /// The first matrix that fits with one of these kinds of slots. The legend is left out before rows become thin.
    pub(super) fn fitting(state: &State<'_>, slots: &[Slots]) -> Option<Matrix> {
        let stage = state.scene.stage;

        let mut densities = Vec::new();
        for is_thin in [false, true] {
            for has_legend in [true, false] {
                for frame in slots.iter().flat_map(|slots| Frame::all(stage, *slots, has_legend)) {
                    densities.extend([Placement::Beside, Placement::Below].map(|clients| Density {
                        frame,
                        is_thin,
                        clients,
                    }));
                }
            }
        }
        Matrix::first_of(state, densities.into_iter())
    }

    fn first_of(state: &State<'_>, densities: impl Iterator<Item = Density>) -> Option<Matrix> {
        if !(1..=MAX_COLUMNS).contains(&state.view.brokers.len()) || state.rows.len() > MAX_ROWS {
            return None;
        }
        let names = state.rows.iter().map(|row| state.scene.stage.words.partition(row.view.partition));
        let longest = names.map(|name| bold_width_of(&name, NAME)).fold(0.0, f64::max);
        let name_width = (longest + space::WIDE).clamp(NAME_WIDTH.min, NAME_WIDTH.max);
        let mut measured = densities.filter_map(|density| Matrix::measure(state, density, name_width));
        measured.find(|matrix| matrix.height(state, 0.0) <= matrix.table.h)
    }

    /// Divides the width, if it is enough for this density.
    fn measure(state: &State<'_>, density: Density, name_width: f64) -> Option<Matrix> {
        let Density { frame, is_thin, clients } = density;
        let has_clients_beside = clients != Placement::Below;
        if (frame.is_narrow && (is_thin || has_clients_beside))
            || (has_clients_beside && clients::have_sites(state))
        {
            return None;
        }
        let spacing = frame.spacing;
        let name_width = if frame.is_narrow { 0.0 } else { name_width };
        let indent = match clients {
            Placement::Corner => name_width + frame.spacing.bus - space::SNUG,
            _ if state.has_sites() && !frame.is_narrow => name_width + sites::INDENT,
            Placement::Level | Placement::Beside | Placement::Below => name_width,
        };
        let group_gap = if state.has_sites() { spacing.site_gap } else { spacing.rack_gap };
        let group_width = |count: usize, column: f64| match count {
            0 => spacing.small_site,
            _ => extent(count, column, spacing.column_gap),
        };
        let table_width = |column: f64| {
            let widths =
                state.racks.iter().map(|(_, brokers)| group_width(brokers.len(), column) + group_gap);
            indent + widths.sum::<f64>() - group_gap
        };
        let available = clients::area_between(state, frame, clients);
        let share = (available.w - table_width(0.0)) / state.view.brokers.len() as f64;
        let column = share.min(COLUMN_WIDTH.max).floor();
        let min_column = match frame.slots {
            _ if clients == Placement::Level => LEVEL_COLUMN,
            _ if frame.is_spacious => spacious::MIN_WIDTH,
            Slots::Replicas | Slots::Processes => slot::TWO_LINES - spacing.column_gap + space::HAIR,
            Slots::None => COLUMN_WIDTH.min,
        };
        if column < min_column || (has_clients_beside && column < WIDE_COLUMN) {
            return None;
        }
        let table = Rect::around(available.middle(), table_width(column), available.h);
        let mut rest = table;
        rest.cut_left(indent);
        let band = rest.inset(if frame.is_narrow { -space::LOOSE } else { -space::SNUG }, 0.0);
        let mut columns = Columns { name_width, brokers: Vec::new(), host_width: 0.0 };
        let mut groups = Vec::new();
        for (_, brokers) in &state.racks {
            let group = rest.cut_left(group_width(brokers.len(), column));
            rest.cut_left(group_gap);
            let areas = group.columns(brokers.len(), spacing.column_gap);
            columns.brokers.extend(brokers.iter().map(|broker| broker.id).zip(areas));
            groups.push(group);
        }
        let band = Band::measure(state, frame, band, Rect { w: name_width, ..table }, &groups);
        Some(Matrix { density, table, columns, groups, band })
    }

    fn lane_height(&self, stretch: f64) -> f64 {
        if self.density.frame.is_spacious { spacious::LANE.at(stretch) } else { LANE.at(stretch) }
    }

    fn replica_slot(&self) -> Option<f64> {
        let frame = self.density.frame;
        let (_, column) = self.columns.brokers.first()?;
        if frame.slots == Slots::Replicas {
            slot::height(frame, row::with_gaps(frame, *column).w.round())
        } else {
            None
        }
    }

    fn broker_slot(&self) -> Option<f64> {
        match self.density.frame.slots {
            Slots::Replicas if !self.density.is_thin => self.replica_slot(),
            Slots::Replicas | Slots::Processes => Some(slot::double_height()),
            Slots::None => None,
        }
    }

    fn header_height(&self, state: &State<'_>, stretch: f64) -> f64 {
        header::height(self.columns.brokers[0].1.w, stretch) + broker::gauge_height(state)
    }

    /// The height of the brokers' headers with their slots.
    fn headers_height(&self, state: &State<'_>, stretch: f64) -> f64 {
        let height = self.header_height(state, stretch) + slot::overhang(self.broker_slot());
        height.max(sites::round_trips_height(state, self.density.frame))
    }

    fn columns_height(&self, state: &State<'_>, stretch: f64) -> f64 {
        let count = state.rows.len() as f64;
        let open = Heights::of(self.density.frame, stretch, self.replica_slot()).total();
        let rows = if self.density.is_thin {
            open + THIN_TITLE + count * THIN_PITCH.at(stretch)
        } else {
            count * open
        };
        let title = if state.has_racks() || state.has_sites() { rack::TITLE } else { 0.0 };
        self.headers_height(state, stretch) + rows + COLUMN_END.at(stretch) + title
    }

    fn height(&self, state: &State<'_>, stretch: f64) -> f64 {
        let above = sites::title_height(state) + self.band.height() + self.lane_height(stretch);
        let below = match self.density.clients {
            Placement::Level | Placement::Corner | Placement::Beside => space::TIGHT,
            Placement::Below => clients::height_below(state, self.density.frame, self.table, &self.groups),
        };
        above + self.columns_height(state, stretch) + below
    }

    pub(super) fn draw<'a>(&self, scene: &Scene<'a, '_>, state: &State<'_>) -> Drawing<'a> {
        let min_height = self.height(state, 0.0);
        let stretch = ((self.table.h - min_height) / (self.height(state, 1.0) - min_height)).min(1.0);
        let whole = Rect::around(self.table.middle(), self.table.w, self.height(state, stretch));
        let mut rest = whole;
        rest.cut_top(sites::title_height(state));
        let band = rest.cut_top(self.band.height());
        rest.cut_top(self.lane_height(stretch));
        let table = rest.cut_top(self.columns_height(state, stretch));

        let mut drawing = Drawing::new(scene, self.density.frame);
        drawing.grid.lane_top = Some(band.bottom());
        if drawing.frame.is_spacious {
            drawing.grid.lane_margin += ((self.lane_height(stretch) - spacious::LANE.min) / 3.0).floor();
        }
        drawing.grid.lane_bottom = table.y;
        drawing.grid.has_long_buses = true;
        drawing.grid.columns = self.label_span(state);
        let has_clients_inside = clients::fit_sites(state, drawing.frame, table, &self.groups);
        let bottom = if has_clients_inside { whole.bottom() } else { table.bottom() };
        sites::draw(state, &mut drawing, &self.groups, sites::Levels { band, brokers: table, bottom });
        self.band.draw(state, &mut drawing, band.y);
        self.draw_columns(state, &mut drawing, table, stretch);
        self.draw_rows(state, &mut drawing, table, stretch);
        if let Some(sides) = state.sorted_sides() {
            let columns = self
                .columns
                .brokers
                .iter()
                .map(|(id, column)| (*id, Rect { y: table.y, h: table.h, ..*column }));
            tear::draw(&mut drawing, sides, &self.band.cards(band.y), &columns.collect::<Vec<_>>());
        }
        let first_row = Heights::of(drawing.frame, stretch, None).above_replicas();
        let shelf_top = table.y + self.headers_height(state, stretch) + first_row;
        match self.density.clients {
            Placement::Level => {
                let level = drawing.grid.track_above(shelf_top);
                clients::draw_beside(state, &mut drawing, table, Some(level));
            }
            Placement::Corner => {
                // A low corner extends into the lane, up to ZooKeeper's slot.
                let top = (band.bottom() + space::LOOSE).max(shelf_top - CORNER_HEIGHT).min(table.y);
                let corner = Rect::new(table.x, top, self.columns.name_width - space::SNUG, shelf_top - top);
                clients::draw_sides(state, &mut drawing, [corner, table], None);
            }
            Placement::Beside => clients::draw_beside(state, &mut drawing, table, None),
            Placement::Below => clients::draw_below(state, &mut drawing, table, &self.groups),
        }
        drawing
    }

    /// From where to where a label beside a wire can be. Next to a single row, no wire runs down a bus.
    fn label_span(&self, state: &State<'_>) -> Range<f64> {
        let Density { frame, clients, .. } = self.density;
        let start = if clients == Placement::Level { self.table.x } else { self.groups[0].x };
        let is_bus_free =
            clients != Placement::Below && state.rows.len() == 1 && state.view.consumers.len() == 1;
        start..self.table.right() + if is_bus_free { frame.spacing.bus - space::TIGHT } else { 0.0 }
    }

    /// Draws the racks and the columns with their headers.
    fn draw_columns(&self, state: &State<'_>, drawing: &mut Drawing<'_>, table: Rect, stretch: f64) {
        let spacing = drawing.frame.spacing;
        let header_height = self.header_height(state, stretch);
        for ((rack, brokers), group) in state.racks.iter().zip(&self.groups) {
            let group = Rect { y: table.y, h: table.h, ..*group };
            if let Some(rack) = rack {
                let area = Rect { h: group.h + spacing.padding, ..group.grow(spacing.padding) };
                let title = group.inset(space::TIGHT, 0.0).cut_bottom(rack::TITLE);
                rack::draw(state, &mut drawing.canvas, *rack, area, title);
            }
            for (broker, column) in brokers.iter().zip(group.columns(brokers.len(), spacing.column_gap)) {
                if rack.is_none() && !state.has_sites() {
                    let ground = column_ground(drawing.frame, column, broker.health);
                    drawing.canvas.add(
                        format!("column {}", broker.id),
                        Layer::Ground,
                        Some(broker.id),
                        vec![ground],
                    );
                }
                let header = Rect { h: header_height, ..column };
                broker::header(state, drawing, broker, header);
                slot::hang(drawing, broker.id, row::with_gaps(drawing.frame, header), self.broker_slot());
            }
        }
        let canvas = &mut drawing.canvas;
        for pair in self.columns.brokers.windows(2) {
            let (left, left_column) = pair[0];
            let (right, right_column) = pair[1];
            let handle =
                Rect::new(left_column.right(), table.y, right_column.x - left_column.right(), header_height);
            let ends = [("a", canvas.name(left)), ("b", canvas.name(right))];
            canvas.target(Hit::Link(left, right), handle, canvas.stage.fill("cluster.link", &ends));
        }
    }

    fn draw_rows(&self, state: &State<'_>, drawing: &mut Drawing<'_>, mut area: Rect, stretch: f64) {
        area.cut_top(self.headers_height(state, stretch));
        let heights = Heights::of(drawing.frame, stretch, self.replica_slot());
        let open_rows =
            if self.density.is_thin { Vec::from_iter(state.open()) } else { Vec::from_iter(&state.rows) };
        for open in open_rows {
            let line = area.cut_top(heights.total());
            row::open(state, drawing, open, &self.columns, line, heights);
            if state.rows.len() > 1 && state.is_lit(open.view.partition) {
                row::highlight(drawing, open, line, heights);
            }
        }
        if !self.density.is_thin {
            return;
        }
        // This says why the open row appears twice.
        let line = area.cut_top(THIN_TITLE).cut_bottom(LINE).inset(row::NAME_PADDING, 0.0);
        let title = Phrase::new([drawing.canvas.stage.text("cluster.all")], Paint::Quiet).regular(line);
        drawing.canvas.add("all rows", Layer::Body, None, vec![title]);
        for thin in &state.rows {
            row::thin(state, drawing, thin, &self.columns, area.cut_top(THIN_PITCH.at(stretch)));
        }
    }
}

/// The tint behind a broker and its replicas. Its outline is faint, because every wire between replicas crosses it.
fn column_ground(frame: Frame, column: Rect, health: Health) -> Shape {
    let ground = if frame.is_spacious {
        ground::area(column, Membership::Location).edged(Paint::Line, 1.0)
    } else {
        // A dense shelf is as wide as its column, so the tint extends into the gaps.
        Shape::rect(
            column.grow(frame.spacing.column_gap / 2.0 - space::HAIR),
            radius::SHELF,
            Paint::BrokerBed,
        )
    };
    if health == Health::Down { Shape { fill: Paint::Bed, ..ground }.faded(DOWN_OPACITY) } else { ground }
}
