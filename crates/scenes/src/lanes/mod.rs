//! The Partition scene, with one lane for each replica, and the Logs scene, with one lane for each partition.

mod edges;
mod logs;
mod replicas;

pub(crate) use replicas::crowned;

use crate::canvas::{Canvas, Cell, Scene, TEXT};
use crate::geometry::{Point, Rect};
use crate::parts::{self, Look};
use crate::picture::{BOLD, Layer, Paint, Shape};
use crate::text::{fit_number, width_of};
use crate::tier;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::Offset;
use kraftscope_core::view::{CellView, ClusterView, Health, PartitionView, ReplicaRole, ReplicaView};
use kraftscope_tutorials::Sign;

/// The most partitions that the Logs scene shows.
const MAX_LANES: usize = 6;
/// Below this width in CSS pixels the wide layout has smaller records.
const TIGHT_BELOW: f64 = 1180.0;

/// The sizes of one layout.
#[derive(Clone, Copy, Debug)]
struct Sizes {
    /// Above the first lane.
    top: f64,
    lane: f64,
    gap: f64,
    /// Extra space between the ISR and the replicas outside it.
    outside: f64,
    /// Below the last lane.
    bottom: f64,
    /// The left edge of the first record, and its top edge, within a lane.
    inset: (f64, f64),
    cell: (f64, f64),
}

/// The height of the strip of gauges at the bottom of a lane, on a phone and otherwise.
const STRIP: (f64, f64) = (20.0, 24.0);

impl Sizes {
    /// The sizes for this many lanes, which are the replicas of one partition or else one log of each.
    fn of(scene: &Scene<'_, '_>, lanes: usize, are_replicas: bool) -> Sizes {
        if scene.is_narrow() {
            let (top, gap) = if are_replicas { (122.0, 6.0) } else { (76.0, 36.0) };
            let top = if scene.is_bare() { 44.0 } else { top };
            let bottom = if scene.view.consumers.is_empty() || scene.is_bare() {
                8.0
            } else if are_replicas {
                58.0
            } else {
                66.0
            };
            return Sizes {
                top,
                lane: 68.0,
                gap,
                outside: 8.0,
                bottom,
                inset: (5.0, 25.0),
                cell: (53.0, 39.0),
            };
        }
        let is_tight = scene.stage.room.0 < TIGHT_BELOW;
        let (lane, gap, cell) = match lanes {
            1 if !is_tight => (100.0, 36.0, (86.0, 80.0)),
            ..=3 => (76.0, 34.0, (if is_tight { 62.0 } else { 72.0 }, 58.0)),
            _ => (54.0, if are_replicas { 21.0 } else { 34.0 }, (62.0, 44.0)),
        };
        let (top, left) =
            if are_replicas { (92.0, if is_tight { 196.0 } else { 204.0 }) } else { (36.0, 150.0) };
        Sizes { top, lane, gap, outside: 18.0, bottom: 12.0, inset: (left, (lane - cell.1) / 2.0), cell }
    }

    /// The same with room for gauges. Records and gaps give way, so that three lanes still fit at full size.
    fn with_gauges(self, narrow: bool, lanes: usize, are_replicas: bool) -> Sizes {
        if narrow {
            return Sizes { lane: 76.0, gap: self.gap.min(32.0), cell: (self.cell.0, 26.0), ..self };
        }
        let height = if lanes < 3 { self.cell.1 } else { self.cell.1.min(47.0) };
        let gap = if are_replicas && lanes >= 3 { self.gap.min(22.0) } else { self.gap };
        Sizes {
            lane: height + STRIP.1 + 17.0,
            gap,
            inset: (self.inset.0, 7.0),
            cell: (self.cell.0, height),
            ..self
        }
    }

    /// The width of the part of a lane that is left of its records. A phone has the name above them.
    fn head(self) -> f64 {
        (self.inset.0 - 9.0).max(4.0)
    }

    /// The strip of a lane that has its gauges, below its records.
    fn strip(self, lane: Rect, narrow: bool) -> Rect {
        let (height, margin) = if narrow { (STRIP.0, 3.0) } else { (STRIP.1, 5.0) };
        Rect::new(lane.x + self.inset.0, lane.bottom() - height - margin, lane.w - self.inset.0 - 5.0, height)
    }
}

const CELL_GAP: f64 = 6.0;
/// The space between the lanes and the remote tier.
const TIER_GAP: f64 = 6.0;
/// Records get narrower down to this width before a log scrolls.
const NARROWEST: f64 = 56.0;

/// The offsets that a lane has room for.
#[derive(Clone, Copy, Debug)]
struct Window {
    first: u64,
    count: u64,
    x: f64,
    pitch: f64,
}

impl Window {
    /// Ends one free slot after `end`.
    fn new(lane: Rect, sizes: Sizes, start: Offset, end: Offset) -> Window {
        let room = lane.w - sizes.inset.0 - 2.0;
        let fitting = |width: f64| ((room / (width + CELL_GAP)) as u64).clamp(2, u64::from(crate::CELLS));
        let (usual, most) = (fitting(sizes.cell.0), fitting(sizes.cell.0.min(NARROWEST)));
        let count = if (end.0 + 1).saturating_sub(start.0) > usual { most } else { usual };
        let pitch = (room / count as f64).min(sizes.cell.0 + CELL_GAP);
        let first = (end.0 + 1).saturating_sub(count).max(start.0.min(end.0));
        Window { first, count, x: lane.x + sizes.inset.0, pitch }
    }

    /// The left edge of an offset, or of the nearest one that is shown.
    fn edge(self, offset: Offset) -> f64 {
        self.x + offset.0.saturating_sub(self.first).min(self.count) as f64 * self.pitch
    }

    fn offsets(self) -> impl Iterator<Item = Offset> {
        (self.first..self.first + self.count).map(Offset)
    }
}

/// The high watermark of a partition: the leader's, or the last one that any leader had while there is none.
pub(crate) fn high_watermark(row: &PartitionView) -> Offset {
    let leader = row.copies.iter().find(|copy| copy.is_true_leader && copy.role == ReplicaRole::Leader);
    let committed = row.copies.iter().flat_map(|copy| &copy.log.cells).filter(|cell| cell.ever_committed);
    let known =
        row.copies.iter().filter_map(|copy| copy.log.hw).chain(committed.map(|cell| cell.offset.next()));
    leader.and_then(|copy| copy.log.hw).or_else(|| known.max()).unwrap_or_default()
}

/// How a record of a replica is drawn.
pub(crate) fn look(scene: &Scene<'_, '_>, row: &PartitionView, copy: &ReplicaView, cell: &CellView) -> Look {
    let diverged = copy.log.diverges_at.is_some_and(|at| cell.offset >= at);
    let committed = cell.ever_committed || cell.committed || (cell.offset < high_watermark(row) && !diverged);
    Look { committed, diverged, offline: scene.health(row.partition, copy) == Health::Down }
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let rows: Vec<&PartitionView> = scene.stage.subject.partitions(scene.view).take(MAX_LANES).collect();
    let single = rows.first().filter(|_| matches!(scene.stage.subject, Subject::Partition(_)));
    let count = single.map_or(rows.len(), |row| row.copies.len());
    let (narrow, is_tiered) = (scene.is_narrow(), single.is_some_and(|row| row.remote.is_some()));
    // The remote tier takes the room of one more lane.
    let mut sizes = Sizes::of(scene, count + usize::from(is_tiered), single.is_some());
    if is_tiered {
        sizes.bottom += tier::height(narrow) + TIER_GAP;
        (sizes.lane, sizes.cell.1) = if narrow { (54.0, 26.0) } else { (sizes.lane, sizes.cell.1) };
    }
    if rows.iter().flat_map(|row| &row.copies).any(|copy| scene.has_gauges(copy.broker)) {
        sizes = sizes.with_gauges(narrow, count, single.is_some());
    }
    let stack = count as f64 * (sizes.lane + sizes.gap) - sizes.gap
        + if single.is_some() { sizes.outside } else { 0.0 };
    let height = (sizes.top + stack + sizes.bottom).max(if scene.is_bare() { 0.0 } else { 300.0 });
    let mut canvas = Canvas::new(scene, height);
    canvas.by_key = single.is_none();
    let middle = edges::draw(scene, &mut canvas, single.copied());
    let top = middle.y + sizes.top + (height - sizes.top - stack - sizes.bottom) / 2.0;
    let first = Rect::new(middle.x, top, middle.w, sizes.lane);
    match single {
        Some(row) => {
            replicas::draw(scene, &mut canvas, row, first, sizes);
            tier::draw(scene, &mut canvas, row, Rect { y: top + stack + TIER_GAP, ..first });
        }
        None => logs::draw(scene, &mut canvas, &rows, first, sizes),
    }
    canvas
}

pub(crate) fn framed<'v>(framing: &'v ClusterView, row: &'v PartitionView) -> &'v PartitionView {
    framing.partitions.iter().find(|other| other.partition == row.partition).unwrap_or(row)
}

/// The numbers of the offsets.
fn ruler(canvas: &mut Canvas<'_>, key: &str, window: Window, y: f64, named: bool) {
    for offset in window.offsets() {
        let at = Point::new(window.edge(offset) + (window.pitch - CELL_GAP) / 2.0, y);
        let number = fit_number(&offset.to_string(), (window.pitch - CELL_GAP) / BOLD, TEXT);
        canvas.add(
            format!("offset {key} {offset}"),
            Layer::Note,
            None,
            vec![Shape::text(at, number, TEXT, Paint::Quiet).centred()],
        );
    }
    if named {
        let name = Shape::text(Point::new(window.x - 14.0, y), canvas.say("offset"), TEXT, Paint::Quiet)
            .aligned(1.0);
        canvas.annotate(format!("offset {key}"), None, name);
    }
}

/// A triangle on the ruler at `y`, in front of the next offset that each consumer will read.
fn readers(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &PartitionView, window: Window, y: f64) {
    for consumer in scene.view.consumers.iter().filter(|_| scene.shows(Sign::Readers)) {
        let Some((partition, offset)) = consumer.positions.iter().find(|it| it.0 == row.partition) else {
            continue;
        };
        let at = Point::new(window.edge(*offset) - CELL_GAP / 2.0, y + 2.0);
        parts::reader_mark(canvas, consumer.id, (*partition, *offset), at);
    }
}

/// The records of one lane.
fn records(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (row, copy): (&PartitionView, &ReplicaView),
    lane: Rect,
    (sizes, window): (Sizes, Window),
) {
    let (partition, broker) = (row.partition, copy.broker);
    let name = format!("{}-{} {broker}", partition.topic.0, partition.partition);
    let has_epochs = scene.shows(Sign::Epochs)
        && !canvas.by_key
        && !canvas.narrow
        && row.copies.iter().flat_map(|copy| &copy.log.cells).any(|cell| cell.epoch.0 > 0);
    let mut epoch = None;
    for offset in window.offsets() {
        let area =
            Rect::new(window.edge(offset), lane.y + sizes.inset.1, window.pitch - CELL_GAP, sizes.cell.1);
        canvas.cells.push(Cell { replica: crate::place::Replica { partition, broker }, offset, area });
        if let Some(cell) = copy.log.cells.iter().find(|cell| cell.offset == offset) {
            parts::stored(canvas, (partition, broker), area, cell, look(scene, row, copy, cell));
            if has_epochs && epoch.replace(cell.epoch) != Some(cell.epoch) {
                let name_in_full = canvas.count("epoch", cell.epoch);
                let fits = width_of(&name_in_full, TEXT) < window.pitch + 4.0;
                let label = Shape::text(
                    Point::new(area.x + 4.0, lane.y - 10.0),
                    if fits { name_in_full } else { format!("e{}", cell.epoch) },
                    TEXT,
                    Paint::Quiet,
                );
                canvas.annotate(format!("epoch {name} {}", cell.epoch), Some(broker), label);
            }
        } else if !tier::placeholder(canvas, &name, &copy.log, offset, area) && offset == copy.log.end {
            canvas.add(
                format!("end {name}"),
                Layer::Record,
                Some(broker),
                vec![Shape::rect(area, 7.0, Paint::None).edged(Paint::Faint, 1.5).dashed()],
            );
        }
    }
    if window.first > copy.log.start.0 && copy.log.end > copy.log.start {
        // The edge of a record shows that the log continues to the left.
        let width = if canvas.narrow { 3.0 } else { 6.0 };
        let edge = Rect::new(window.x - 1.6 * width, lane.y + sizes.inset.1, width, sizes.cell.1);
        canvas.add(
            format!("earlier {name}"),
            Layer::Body,
            Some(broker),
            vec![Shape::rect(edge, 2.0, Paint::Faint)],
        );
    }
    if copy.log.end.0 < window.first {
        let at = Point::new(window.x + 8.0, lane.y + sizes.inset.1 + sizes.cell.1 / 2.0);
        canvas.add(
            format!("behind {name}"),
            Layer::Note,
            Some(broker),
            vec![Shape::text(at, canvas.count("behind", copy.log.end), TEXT, Paint::Bad)],
        );
    }
}
