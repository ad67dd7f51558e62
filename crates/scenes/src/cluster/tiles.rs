//! Brokers as tiles with one square per replica, for a cluster that has too many brokers or partitions for a matrix.
//!
//! A summary of all partitions is above the tiles, and the current partition is below them with its records.

use super::legend::{self, Entry};
use super::state::{Condition, Row, State};
use super::{Frame, LINE, Phrase, broker, clients, control, matrix, rack, row, sites, summary};
use crate::canvas::Canvas;
use crate::geometry::{Point, Rect};
use crate::picture::{Form, Hit, Layer, Paint, Shape};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::sort;
use kraftscope_core::view::{BrokerView, Health};

/// The greatest size of a tile.
const TILE: (f64, f64) = (270.0, 150.0);
/// The least height of a tile that has room for its name.
const LEAST_HEIGHT: f64 = 22.0;
/// The greatest distance between squares, and the least at which each can be clicked.
const PITCH: f64 = 20.0;
const CLICKABLE_PITCH: f64 = 8.0;
/// The least and the greatest width of a replica of the open row.
const CELL: (f64, f64) = (106.0, 200.0);
/// The height of the lane below the control plane.
const LANE: f64 = 34.0;

/// A replica as a square. The order puts problems first, and leaders before followers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Square {
    broker: NodeId,
    condition: Condition,
    follows: bool,
    partition: TopicPartition,
}

/// How racks and their tiles divide an area.
#[derive(Clone, Copy, Debug, Default)]
struct Tiling {
    /// The racks side by side, and the columns and rows of tiles in each.
    racks: usize,
    columns: usize,
    rows: usize,
    tile: (f64, f64),
    gap: f64,
    /// The space around the tiles of a rack, and above them for its name.
    pad: f64,
    title: f64,
}

impl Tiling {
    /// The tiling with the most readable tiles. With sites, each site is tiled separately.
    fn best(state: &State<'_, '_, '_>, (width, height): (f64, f64)) -> Tiling {
        let most = state.racks.iter().map(|(_, brokers)| brokers.len()).max().unwrap_or(1);
        let gap = if state.view.brokers.len() > 24 || width < 500.0 { 3.0 } else { 8.0 };
        let (pad, title) = if state.has_racks() { (gap + 1.0, rack::TITLE) } else { (0.0, 0.0) };
        let count = if state.has_sites() { 1 } else { state.racks.len() };
        let tiling = |(racks, columns): (usize, usize)| {
            let (rows, lines) = (most.div_ceil(columns), count.div_ceil(racks).max(1));
            let share = |room: f64, count: usize| (room + gap) / count as f64 - gap;
            let w = share(share(width, racks) - 2.0 * pad, columns);
            let h = share(share(height, lines) - pad - title, rows);
            Tiling {
                racks,
                columns,
                rows,
                tile: (w.min(TILE.0).floor(), h.min(TILE.1).floor()),
                gap,
                pad,
                title,
            }
        };
        let all = (1..=count.max(1)).flat_map(|racks| (1..=most).map(move |columns| (racks, columns)));
        let score =
            |it: &Tiling| (it.tile.0 / 1.5).min(it.tile.1) + (it.tile.0 * it.tile.1).max(0.0).sqrt() / 4.0;
        all.map(tiling).max_by(|a, b| score(a).total_cmp(&score(b))).unwrap_or_default()
    }

    /// The size of a rack.
    fn rack(&self) -> (f64, f64) {
        let span = |count: usize, size: f64| count as f64 * (size + self.gap) - self.gap;
        (
            span(self.columns, self.tile.0) + 2.0 * self.pad,
            span(self.rows, self.tile.1) + self.pad + self.title,
        )
    }

    fn is_legible(&self) -> bool {
        self.tile.1 >= LEAST_HEIGHT && self.tile.0 >= 26.0
    }
}

pub(super) fn draw<'a>(state: &State<'_, 'a, '_>, frame: Frame) -> Canvas<'a> {
    let mut canvas = frame.canvas(state.scene);
    let margin = if frame.narrow { 5.0 } else { 14.0 };
    let whole = Rect::new(margin, 6.0, frame.width - 2.0 * margin, frame.strip().y - 8.0);
    let (has_sites, named) = (state.has_sites(), matrix::title(state));
    let title = match has_sites {
        _ if frame.narrow => 0.0,
        true => sites::TRIPS,
        false => 134.0,
    };
    // The summary is about all sites, so it goes above them.
    let bar = summary::height(frame) + 6.0;
    let corner = Point::new(whole.x + title, whole.y + if has_sites { bar + named } else { 0.0 });
    let band = control::Band::new(state, corner, whole.w - title, title);
    let sizes = row::Sizes::of(frame, 0.0);
    let are_beside = frame.width >= 960.0;
    let open =
        sizes.height() + LINE + 10.0 + if are_beside { 0.0 } else { clients::height_below(state, frame) };
    let lane = if whole.h >= 480.0 { LANE } else { 6.0 };
    let top = band.area.bottom() + lane + if has_sites { 0.0 } else { bar };
    let area = Rect::new(whole.x, top, whole.w, whole.bottom() - open - top);
    let ((narrowest, gap, _), count) = (sites::sizes(frame), state.racks.len() as f64);
    let spare = band.area.w - gap * (count - 1.0) - narrowest * sites::brokerless(state);
    let width = if has_sites { spare / (count - sites::brokerless(state)).max(1.0) } else { area.w };
    let across = Rect { y: corner.y - named, h: area.bottom() - corner.y + named, ..band.area };
    let spans = sites::spans(state, frame, across, (width, 0.0));
    let tiling = Tiling::best(state, (width, area.h - named));
    if !tiling.is_legible() && frame.scale > 0.3 {
        return draw(
            state,
            Frame { width: frame.width / 0.9, height: frame.height / 0.9, scale: frame.scale * 0.9, ..frame },
        );
    }
    control::draw(state, &mut canvas, band, &spans);
    sites::draw(state, &mut canvas, frame, &spans, 0.0);
    canvas.grid_mut().lane = (lane >= LANE).then(|| band.area.bottom() + 14.0);
    summary::draw(
        state,
        &mut canvas,
        frame,
        Rect {
            y: if has_sites { whole.y } else { band.area.bottom() + lane },
            h: summary::height(frame),
            ..whole
        },
    );
    racks(state, &mut canvas, Rect { h: area.h - named, ..area }, tiling, &spans);
    for leads in [true, false] {
        legend::note(&mut canvas, Entry::Square { leads });
    }
    let (left, right) = clients::margins(state, frame, are_beside);
    let rows = Rect::new(left, area.bottom() + 4.0, frame.width - left - right, sizes.height() + LINE + 4.0);
    if let Some(open) = state.open() {
        open_row(state, &mut canvas, open, rows, sizes);
    }
    clients::draw(state, &mut canvas, (frame, are_beside), rows, &[]);
    canvas
}

fn racks(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, area: Rect, tiling: Tiling, sites: &[Rect]) {
    let mut squares: Vec<Square> = Vec::new();
    for Row { view, condition, .. } in &state.rows {
        // Waiting and degraded partitions have one colour.
        let condition = if *condition == Condition::Waiting { Condition::Degraded } else { *condition };
        let square = |broker| Square {
            broker,
            condition,
            follows: view.leader != Some(broker),
            partition: view.partition,
        };
        squares.extend(view.copies.iter().map(|copy| square(copy.broker)));
    }
    sort::by_key(&mut squares, |square| *square);
    let most = squares.chunk_by(|a, b| a.broker == b.broker).map(<[Square]>::len).max().unwrap_or(1);
    let ((width, height), gap) = (tiling.rack(), tiling.gap);
    let lines = state.racks.len().div_ceil(tiling.racks.max(1)) as f64;
    let left = area.middle().x - (tiling.racks as f64 * (width + gap) - gap) / 2.0;
    let top = area.middle().y - (lines * (height + gap) - gap) / 2.0;
    for (number, (name, brokers)) in state.racks.iter().enumerate() {
        let (column, line) = ((number % tiling.racks) as f64, (number / tiling.racks) as f64);
        let rack = Rect::new(left + column * (width + gap), top + line * (height + gap), width, height);
        let rack = sites
            .get(number)
            .map_or(rack, |site| Rect::around(Point { x: site.middle().x, ..area.middle() }, width, height));
        if let Some(name) = name {
            rack::draw(
                state,
                canvas,
                (*name, brokers),
                rack,
                Rect::new(rack.x + 10.0, rack.y + 1.0, width - 14.0, rack::TITLE),
            );
        }
        for (place, broker) in brokers.iter().enumerate() {
            let (column, line) = ((place % tiling.columns) as f64, (place / tiling.columns) as f64);
            let (w, h) = tiling.tile;
            let tile = Rect::new(
                rack.x + tiling.pad + column * (w + gap),
                rack.y + tiling.title + line * (h + gap),
                w,
                h,
            );
            let free = broker::tile(state, canvas, broker, tile);
            let first = squares.partition_point(|it| it.broker < broker.id);
            let own = &squares[first..squares.partition_point(|it| it.broker <= broker.id)];
            replicas(canvas, broker, (own, most), free);
        }
    }
}

/// A broker's replicas as squares of a size at which `most` of them fill `area`.
fn replicas(canvas: &mut Canvas<'_>, broker: &BrokerView, (squares, most): (&[Square], usize), area: Rect) {
    let fits = |pitch: &f64| (area.w / pitch).floor() * (area.h / pitch).floor() >= most as f64;
    let Some(pitch) = (3..=2 * PITCH as u32).rev().map(|halves| f64::from(halves) / 2.0).find(fits) else {
        return;
    };
    let (columns, mut first, mut shapes) = ((area.w / pitch) as u32, 0, Vec::new());
    for condition in [Condition::Unwritable, Condition::Degraded, Condition::Healthy] {
        for follows in [false, true] {
            let count =
                squares.iter().filter(|it| (it.condition, it.follows) == (condition, follows)).count() as u32;
            let form = Form::Squares { corner: area.at(0.0, 0.0), pitch, columns, first, count };
            shapes.push(match condition {
                Condition::Unwritable => Shape::new(form, Paint::Bad),
                _ if broker.health != Health::Up => Shape::new(form, Paint::Faint).faded(0.5),
                Condition::Degraded => Shape::new(form, Paint::Amber).faded(if follows { 0.35 } else { 1.0 }),
                _ => Shape::new(form, condition.paint()).faded(if follows { 0.3 } else { 1.0 }),
            });
            first += count;
        }
    }
    canvas.add(format!("squares {}", broker.id), Layer::Record, Some(broker.id), shapes);
    for (place, square) in (0..).zip(squares).filter(|_| pitch >= CLICKABLE_PITCH) {
        let (x, y) = (f64::from(place % columns) * pitch, f64::from(place / columns) * pitch);
        canvas.target(
            Hit::Replica(square.partition, broker.id),
            Rect::new(area.x + x, area.y + y, pitch, pitch),
            String::new(),
        );
    }
}

/// The current partition, with the name of each replica's broker below it.
fn open_row(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    open: &Row<'_>,
    area: Rect,
    sizes: row::Sizes,
) {
    let (label, gap) = if canvas.narrow { (0.0, 5.0) } else { (160.0, 12.0) };
    let fitting = (((area.w - label + gap) / (CELL.0 + gap)) as usize).max(1);
    // The leader and the replicas in the beat matter most.
    let mut brokers: Vec<NodeId> = open.view.copies.iter().map(|copy| copy.broker).collect();
    sort::by_key(&mut brokers, |id| {
        (!state.scene.script.cast.contains(id), open.view.leader != Some(*id), *id)
    });
    brokers.truncate(fitting);
    sort::by_key(&mut brokers, |id| *id);
    let cell = ((area.w - label + gap) / brokers.len().max(1) as f64 - gap).min(CELL.1).floor();
    let width = label + brokers.len() as f64 * (cell + gap) - gap;
    let area = Rect { x: area.middle().x - width / 2.0, w: width, ..area };
    let left = |place: usize| area.x + label + place as f64 * (cell + gap);
    let cells: Vec<(NodeId, f64)> =
        brokers.into_iter().enumerate().map(|(place, id)| (id, left(place))).collect();
    row::open(state, canvas, open, (row::Place { area, label, cell }, sizes), &cells, false);
    for (id, x) in cells {
        let name =
            Phrase::new([canvas.count("on", canvas.stage.words.node(id)), canvas.name(id)], Paint::Quiet);
        let text = name.small(Point::new(x + 6.0, area.y + sizes.height() + LINE / 2.0 + 3.0), cell - 8.0);
        canvas.add(format!("host {id}"), Layer::Body, Some(id), vec![text]);
    }
}
