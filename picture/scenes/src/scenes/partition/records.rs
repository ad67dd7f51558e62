//! The records of a lane, and the ruler above them.

use super::lane::LaneAreas;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Cell, Scene};
use crate::parts::columns::{self, Columns};
use crate::parts::{self, ground, second_hand, tier};
use crate::picture::layout::{radius, space};
use crate::picture::place::{Place, Replica};
use crate::picture::{Layer, Paint, Shape};
use crate::script::Target;
use crate::state::partitions::{crowned, high_watermark};
use crate::text::{fit_number, width_of};
use crate::{CELLS, RecordLabel};
use kraftscope_core::id::Offset;
use kraftscope_core::view::{CellView, PartitionView, ReplicaView};
use kraftscope_words::Sign;

const GAP: f64 = space::SNUG;
/// The distance from one record to the next, in ems of small print. Records get narrower before a log scrolls.
const USUAL_PITCH: f64 = 4.9;
const MIN_PITCH: f64 = 3.5;
/// The same in a lane that would otherwise show fewer than [`AMPLE_COUNT`].
const MIN_SHORT_PITCH: f64 = 3.3;
const AMPLE_COUNT: u64 = 7;
/// The same for the records of a drawing, which show only their epochs.
const MIN_DRAWN_PITCH: f64 = 1.86;
const MIN_NARROW_DRAWN_PITCH: f64 = 2.25;
/// A lane has narrow records from the start if it would otherwise show fewer than these.
const USUAL_COUNT: u64 = 6;
/// The narrowest lanes squeeze their records to show this many.
const MIN_COUNT: u64 = 5;
/// On a wide stage, whose text is larger, they are no closer than this.
pub(super) const SQUEEZED_PITCH: f64 = 47.0;
/// The lanes of a drawing gain this many cells at a time, so that the records rarely move.
const DRAWN_GROWTH: u64 = 5;

/// The offsets that a lane shows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Window {
    columns: Columns,
    x: f64,
    pitch: f64,
}

impl Window {
    /// The window across `area` that ends one free cell after `end`.
    pub(super) fn new(canvas: &Canvas<'_>, area: Rect, start: Offset, end: Offset) -> Window {
        let em = canvas.fonts.small;
        let fitting = |pitch: f64| ((area.w / (pitch * em)) as u64).clamp(2, u64::from(CELLS));
        let usual = fitting(USUAL_PITCH);
        let needed = (end.0 + 1).saturating_sub(start.0).max(USUAL_COUNT);
        let most = fitting(MIN_PITCH).max(fitting(MIN_SHORT_PITCH).min(AMPLE_COUNT));
        let least = if canvas.narrow { MIN_COUNT } else { MIN_COUNT.min((area.w / SQUEEZED_PITCH) as u64) };
        let mut count = if needed > usual { most.max(least) } else { usual };
        // A phone's low records have their number beside their name.
        if canvas.narrow && canvas.stage.marks.record_label.is_some_and(|it| it != RecordLabel::LogEnds) {
            count = count.min(MIN_COUNT);
        }
        if canvas.is_drawn && needed > count {
            let pitch = if canvas.narrow { MIN_NARROW_DRAWN_PITCH } else { MIN_DRAWN_PITCH };
            let most = ((area.w / (pitch * em)) as u64).min(u64::from(CELLS) + 1);
            count = most.min(needed.next_multiple_of(DRAWN_GROWTH)).max(count);
        }
        let first = (end.0 + 1).saturating_sub(count).max(start.0.min(end.0));
        Window { columns: Columns::new(first, count), x: area.x, pitch: area.w / count as f64 }
    }

    /// The left edge of the first record.
    pub(super) const fn left(self) -> f64 {
        self.x
    }

    /// The middle of the gap before an offset, or before the nearest one that is shown.
    pub(super) fn boundary(self, offset: Offset) -> f64 {
        let column = self.x + self.columns.index(offset) as f64 * self.pitch;
        (column - self.columns.outdent(offset) - GAP / 2.0).floor()
    }

    /// The part of `line` that belongs to an offset. Whole pixels keep its edges sharp and its markup short.
    pub(super) fn cell(self, offset: Offset, line: Rect) -> Rect {
        Rect { x: self.boundary(offset) + GAP / 2.0, w: (self.pitch - GAP).ceil(), ..line }
    }

    /// The first free cell of a log that ends at `end`. For a log that has scrolled out of view, it is clear of the note
    /// that says so.
    pub(super) fn free_cell(self, end: Offset, line: Rect) -> Rect {
        self.cell(if end.0 < self.columns.first { Offset(self.columns.end - 2) } else { end }, line)
    }

    /// The same, scrolled back as far as is needed to show an offset.
    pub(super) fn including(self, offset: Offset) -> Window {
        Window { columns: Columns::new(self.columns.first.min(offset.0), self.columns.count()), ..self }
    }

    /// The same with the record that stays in view.
    pub(super) fn with_pin(self, scene: &Scene<'_, '_>, row: &PartitionView) -> Window {
        Window { columns: self.columns.with_pin(scene, row.partition), ..self }
    }

    /// The first of its consecutive offsets.
    pub(super) const fn first(self) -> Offset {
        Offset(self.columns.first)
    }

    pub(super) fn shows(self, offset: Offset) -> bool {
        self.columns.shows(offset)
    }
}

/// The numbers of the offsets, and a triangle in front of the next offset that each consumer will read. The ruler is
/// named if `line` starts far enough left of the records.
pub(super) fn ruler(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    window: Window,
    line: Rect,
) {
    if line.h <= 0.0
        || scene.stage.is_plain()
        || !row.copies.iter().any(|copy| second_hand::is_known(&copy.log))
    {
        return;
    }
    let place = Place::Partition(row.partition);
    let size = canvas.fonts.small;
    for offset in window.columns.offsets() {
        let cell = window.cell(offset, line);
        let number = fit_number(&offset.to_string(), cell.w - space::NORMAL, size);
        let text = Shape::text(cell.middle(), number, size, Paint::Quiet).centred();
        canvas.add(format!("offset {place} {offset}"), Layer::Note, None, vec![text]);
        canvas.omit();
    }
    let name = canvas.stage.text("offset");
    let start = Point::new(window.x - space::WIDE - width_of(&name, size), line.middle().y);
    if start.x >= line.x {
        canvas.add(
            format!("offset {place}"),
            Layer::Note,
            None,
            vec![Shape::text(start, name, size, Paint::Quiet)],
        );
        canvas.omit();
    }
    if !scene.shows(Sign::Readers) {
        return;
    }
    for consumer in &scene.view.consumers {
        if let Some(&(partition, offset)) =
            consumer.positions.iter().find(|position| position.0 == row.partition)
        {
            parts::reader_mark(
                canvas,
                consumer.id,
                partition,
                offset,
                Point::new(window.boundary(offset), line.middle().y),
            );
        }
    }
}

/// The records of one replica.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    lane: &LaneAreas,
    window: Window,
) {
    let replica = Replica { partition: row.partition, broker: copy.broker };
    let name = Place::Replica(replica).to_string();
    let owner = Some(copy.broker);
    let log = &copy.log;
    for offset in window.columns.offsets() {
        let area = window.cell(offset, lane.records);
        canvas.cells.push(Cell { replica, offset, area });
        if let Some((cell, look)) = columns::record(scene, row, copy, offset) {
            parts::stored(canvas, row.partition, copy.broker, area, cell, look);
        } else if scene.is_peer(copy.broker) {
            if offset.0 <= log.end.0.max(window.columns.first) && !canvas.removed.contains(&(replica, offset))
            {
                second_hand::unknown_records(canvas, replica, area);
            }
        } else if let Some(value) = lost_value(scene, canvas, row, replica, offset) {
            let shapes = parts::lost_record(canvas, area, &value);
            canvas.add(format!("{} {name} {offset}", parts::LOST_KEY), Layer::Record, owner, shapes);
            canvas.explain_at(replica, offset, |canvas| {
                canvas.stage.at_offset(offset, [canvas.stage.count("lost", &value)])
            });
        } else if !tier::placeholder(canvas, replica, log, offset, area) && offset == log.end {
            let outline = Shape::rect(area, radius::RECORD, Paint::None).edged(Paint::Faint, 1.0);
            canvas.add(format!("end {name}"), Layer::Record, owner, vec![Shape { dashes: "2 5", ..outline }]);
        }
    }
    window.columns.mark_start(canvas, replica, log);
    let start = log.log_start();
    let first = window.cell(Offset(window.columns.first), lane.records);
    if window.columns.first > start.0 && log.end > start && window.columns.skips_before(log.end) {
        parts::earlier_records(canvas, replica, first);
    }
    if log.end.0 > window.columns.end {
        canvas.add(
            format!("later {name}"),
            Layer::Record,
            owner,
            parts::ellipsis(lane.records.at(1.0, 0.5).by(-space::HAIR, 0.0)),
        );
        canvas.explain(replica, |canvas| canvas.stage.text("say.later"));
    }
    if log.end.0 < window.columns.first
        && !scene.is_peer(copy.broker)
        && canvas.removed.iter().all(|removed| removed.0 != replica)
    {
        let start = first.at(0.0, 0.5).by(space::NORMAL, 0.0);
        let text = Shape::text(start, canvas.stage.count("behind", log.end), canvas.fonts.small, Paint::Bad);
        let ground = ground::shelf(
            text.text_area().unwrap_or_default().grow(space::HAIR),
            scene.health(row.partition, copy),
        );
        canvas.add(format!("behind {name}"), Layer::Front, owner, vec![ground.edged(Paint::None, 0.0), text]);
        canvas.attribute(replica);
    }
}

/// The acknowledged record that the leader lacks at this offset, until another one takes its place.
fn lost_value(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    row: &PartitionView,
    replica: Replica,
    offset: Offset,
) -> Option<String> {
    // Beside a truncation, a second outline would look as if the leader had truncated too.
    let is_truncated = canvas.removed.iter().any(|(of, at)| of.partition == row.partition && *at == offset);
    if crowned(row) != Some(replica.broker) || scene.belief.is_some() || is_truncated {
        return None;
    }
    let mut losses = scene.machines.iter().flat_map(|machine| &machine.insight.losses);
    let loss = losses.find(|loss| loss.partition == row.partition && loss.offset == offset)?;
    Some(scene.stage.words.record(loss.value)).filter(|value| !value.is_empty())
}

/// Names the epoch above the first visible record of each. A name ends before the next one and the high watermark.
pub(super) fn epochs(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    line: Rect,
    window: Window,
) {
    let size = canvas.fonts.small;
    let mut firsts: Vec<&CellView> = copy.log.cells.iter().collect();
    // The epoch of a truncated record is the reason why it goes.
    for highlight in &scene.script.highlights {
        if let Target::Removed(replica, cell) = &highlight.target
            && *replica == (Replica { partition: row.partition, broker: copy.broker })
            && cell.offset >= copy.log.end
        {
            firsts.push(cell);
        }
    }
    firsts.retain(|cell| window.shows(cell.offset));
    firsts.dedup_by_key(|cell| cell.epoch);
    for cell in &firsts {
        let area = window.cell(cell.offset, line);
        let next = cell.offset.next();
        let is_confined = !window.shows(next)
            || next == high_watermark(row)
            || firsts.iter().any(|other| other.offset == next);
        let mut name = canvas.stage.count("epoch", cell.epoch);
        if is_confined && width_of(&name, size) > area.w {
            name = format!("e{}", cell.epoch);
        }
        let text = Shape::text(area.at(0.0, 0.5).by(1.0, -space::HAIR), name, size, Paint::Quiet);
        let key = format!("epoch {} {} {} {is_confined}", copy.broker, cell.epoch, cell.offset);
        canvas.add(key, Layer::Front, Some(copy.broker), vec![text]);
        canvas.omit();
    }
}
