//! A log as a strip of equal cells: consecutive offsets, after an older one that may be pinned.
//!
//! A scene chooses how many cells a strip has, and where it starts. The strip places them, and draws the records, their
//! offsets and the signs that the log continues.

use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Cell, Scene};
use crate::parts::{self, Look, meaning, second_hand};
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::pin::Pin;
use crate::text::fit_number;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::view::{CellView, PartitionView, ReplicaView};
use std::ops::Range;

/// The fewest cells of which one can be pinned.
const MIN_COUNT: u64 = 3;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Strip {
    pinned: Option<Offset>,
    /// The first of the consecutive offsets, and the one after the last.
    pub(crate) first: u64,
    pub(crate) end: u64,
    /// The left edge of the first cell.
    pub(crate) left: f64,
    /// The distance from one cell to the next, and the part of it that is between them.
    pitch: f64,
    gap: f64,
}

impl Strip {
    /// Divides the width of `area` into `count` cells, each with a gap after it.
    pub(crate) fn new(first: u64, count: u64, area: Rect, gap: f64) -> Strip {
        Strip { pinned: None, first, end: first + count, left: area.x, pitch: area.w / count as f64, gap }
    }

    /// Gives the first cell to the partition's pinned record, if that has scrolled out of view.
    pub(crate) fn with_pin(self, scene: &Scene<'_, '_>, partition: TopicPartition) -> Strip {
        let mut pins = scene.machines.iter().filter_map(|machine| machine.insight.pin.as_deref());
        match pins.find(|pin| pin.partition == partition && pin.cell.is_some()) {
            Some(pin) if pin.offset.0 < self.first && self.end - self.first >= MIN_COUNT => {
                Strip { pinned: Some(pin.offset), first: self.first + 1, ..self }
            }
            _ => self,
        }
    }

    /// The same, scrolled back as far as is needed to show an offset.
    pub(crate) fn including(self, offset: Offset) -> Strip {
        let first = self.first.min(offset.0);
        Strip { pinned: None, first, end: first + self.index(Offset(self.end)), ..self }
    }

    /// The number of cells before an offset.
    fn index(self, offset: Offset) -> u64 {
        offset.0.clamp(self.first, self.end) - self.first
            + u64::from(self.pinned.is_some_and(|pinned| pinned < offset))
    }

    /// The middle of the gap before an offset, or before the nearest one that is shown.
    pub(crate) fn boundary(self, offset: Offset) -> f64 {
        // A pinned record makes room for the dots that follow it.
        let outdent = if self.pinned.is_some_and(|pinned| offset <= pinned) { space::TIGHT } else { 0.0 };
        (self.left + self.index(offset) as f64 * self.pitch - outdent - self.gap / 2.0).floor()
    }

    /// The part of `line` that belongs to an offset. Whole pixels keep its edges sharp and its markup short.
    pub(crate) fn cell(self, offset: Offset, line: Rect) -> Rect {
        Rect { x: self.boundary(offset) + self.gap / 2.0, w: (self.pitch - self.gap).ceil(), ..line }
    }

    pub(crate) fn shows(self, offset: Offset) -> bool {
        self.pinned == Some(offset) || (self.first..self.end).contains(&offset.0)
    }

    pub(crate) fn offsets(self) -> impl Iterator<Item = Offset> {
        self.pinned.into_iter().chain((self.first..self.end).map(Offset))
    }

    /// Draws a replica's log on `line`, and returns the cells that are empty.
    pub(crate) fn draw(
        self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        (row, copy): (&PartitionView, &ReplicaView),
        line: Rect,
    ) -> Vec<Cell> {
        let replica = Replica { partition: row.partition, broker: copy.broker };
        let mut empty = Vec::new();
        for offset in self.offsets() {
            let cell = Cell { replica, offset, area: self.cell(offset, line) };
            if draw_cell(scene, canvas, (row, copy), cell).is_some() {
                continue;
            }
            if !scene.is_peer(copy.broker) {
                empty.push(cell);
            } else if offset.0 <= copy.log.end.0.max(self.first)
                && !canvas.removed.contains(&(replica, offset))
            {
                second_hand::unknown_records(canvas, replica, cell.area);
            }
        }
        self.mark_ends(canvas, replica, copy.log.log_start()..copy.log.end, line);
        empty
    }

    /// Adds three dots wherever a log with these offsets has records that are left out. A line would look like an offset.
    pub(crate) fn mark_ends(self, canvas: &mut Canvas<'_>, replica: Replica, log: Range<Offset>, line: Rect) {
        let mut add = |key: &str, x: f64| {
            let shapes = ellipsis(Point::new(x, line.middle().y));
            canvas.add(
                format!("{key} {}", Place::from(replica)),
                Layer::Record,
                Some(replica.broker),
                shapes,
            );
            canvas.explain(replica, |canvas| canvas.stage.text(&format!("say.{key}")));
        };
        if self.skips(&log) {
            add("earlier", self.cell(Offset(self.first), line).x - space::TIGHT);
        }
        if log.end.0 > self.end {
            add("later", self.cell(Offset(self.end - 1), line).right() + space::TIGHT);
        }
        // A phone has no room for dots before a pinned record.
        if let Some(pinned) = self.pinned.filter(|pinned| log.start < log.end.min(*pinned))
            && !canvas.narrow
        {
            let dots = ellipsis(self.cell(pinned, line).at(0.0, 0.5).by(-space::HAIR, 0.0));
            canvas.add(
                format!("earliest {}", Place::from(replica)),
                Layer::Record,
                Some(replica.broker),
                dots,
            );
        }
    }

    /// Whether a log with these offsets has records that are left out before the consecutive ones.
    pub(crate) fn skips(self, log: &Range<Offset>) -> bool {
        log.start.0 < self.first.min(log.end.0) && self.pinned.is_none_or(|pinned| pinned.next() < log.end)
    }
}

/// Makes a cell reachable for messages. If it has a record, this draws and returns that, and makes it clickable.
pub(crate) fn draw_cell<'s>(
    scene: &'s Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (row, copy): (&PartitionView, &'s ReplicaView),
    place @ Cell { replica, offset, area }: Cell,
) -> Option<&'s CellView> {
    canvas.cells.push(place);
    let (cell, look) = record(scene, row, copy, offset)?;
    if !canvas.removed.contains(&(replica, offset)) {
        let Replica { partition, broker } = replica;
        let key =
            format!("record {}-{} {broker} {offset} {}", partition.topic.0, partition.partition, cell.epoch);
        canvas.add(key, Layer::Record, Some(broker), parts::record(canvas, area, cell, look));
        canvas.explain_at(replica, offset, |canvas| meaning::record(canvas, cell, look));
        let label = shared_label(canvas, cell, look);
        canvas.target(Hit::Record(partition, broker, offset), area, label);
    }
    Some(cell)
}

/// The label of a record, which is worded once for equal copies: it costs more than the record's shapes.
fn shared_label(canvas: &mut Canvas<'_>, cell: &CellView, look: Look) -> String {
    let mut recent = canvas.record_labels.iter().rev().take(crate::CELLS as usize);
    if let Some((.., label)) =
        recent.find(|(other, is_committed, _)| other == cell && *is_committed == look.committed)
    {
        return label.clone();
    }
    let label = parts::record_label(canvas, cell, look);
    canvas.record_labels.push((*cell, look.committed, label.clone()));
    label
}

/// Draws the number of an offset in `area`, for the ruler of a partition or a replica.
pub(crate) fn draw_offset(canvas: &mut Canvas<'_>, ruler: Place, offset: Offset, area: Rect) {
    let size = canvas.fonts.small;
    let number =
        Shape::text(area.middle(), fit_number(&offset.to_string(), area.w, size), size, Paint::Quiet);
    canvas.add(format!("offset {ruler} {offset}"), Layer::Note, ruler.node(), vec![number.centred()]);
    canvas.omit();
}

/// Three dots, one above the other.
pub(crate) fn ellipsis(centre: Point) -> Vec<Shape> {
    const DOT: f64 = 3.0;
    let dot = |row: f64| Rect::around(centre.by(0.0, row * 2.0 * DOT), DOT, DOT);
    [-1.0, 0.0, 1.0].map(|row| Shape::rect(dot(row), DOT / 2.0, Paint::Quiet)).into()
}

/// A replica's record at this offset and its look, if the snapshot has it.
pub(crate) fn record<'s>(
    scene: &'s Scene<'_, '_>,
    row: &PartitionView,
    copy: &'s ReplicaView,
    offset: Offset,
) -> Option<(&'s CellView, Look)> {
    if let Some(cell) = copy.log.cells.iter().find(|cell| cell.offset == offset) {
        return Some((cell, parts::look(scene, row, copy, cell)));
    }
    let machine = scene.machines.iter().find(|machine| machine.node == copy.broker)?;
    let is_here = |pin: &&Pin| pin.partition == row.partition && pin.offset == offset;
    let pin = machine.insight.pin.as_deref().filter(is_here)?;
    let cell = pin.cell.as_ref()?;
    let look = parts::look(scene, row, copy, cell);
    Some((cell, Look { committed: look.committed || cell.ever_committed, diverged: pin.is_diverged, ..look }))
}
