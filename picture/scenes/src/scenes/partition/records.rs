//! The records of a lane, and the ruler above them.

use super::lane::LaneAreas;
use super::names_log_ends;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Cell, Scene};
use crate::parts::strip::{self, Strip};
use crate::parts::{self, ground, second_hand, tier};
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Layer, Paint, Shape};
use crate::script::Target;
use crate::state::insight::Loss;
use crate::state::partitions::{crowned, high_watermark};
use crate::text::width_of;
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

/// The strip across `area` that ends one free cell after `end`.
pub(super) fn strip(canvas: &Canvas<'_>, area: Rect, start: Offset, end: Offset) -> Strip {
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
    Strip::new(first, count, area, GAP)
}

/// The first free cell of a log that ends at `end`. For a log that has scrolled out of view, it is clear of the note
/// that says so.
pub(super) fn free_cell(strip: Strip, end: Offset, line: Rect) -> Rect {
    strip.cell(if end.0 < strip.first { Offset(strip.end - 2) } else { end }, line)
}

/// The numbers of the offsets, and a triangle in front of the next offset that each consumer will read. The ruler is
/// named if `line` starts far enough left of the records.
pub(super) fn ruler(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    strip: Strip,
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
    for offset in strip.offsets() {
        strip::draw_offset(canvas, place, offset, strip.cell(offset, line).inset(space::NORMAL / 2.0, 0.0));
    }
    let name = canvas.stage.text("offset");
    let start = Point::new(strip.left - space::WIDE - width_of(&name, size), line.middle().y);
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
                Point::new(strip.boundary(offset), line.middle().y),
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
    strip: Strip,
) {
    let replica = Replica { partition: row.partition, broker: copy.broker };
    let name = Place::Replica(replica).to_string();
    let owner = Some(copy.broker);
    let log = &copy.log;
    // Once a new record has replaced one of them, the other outlines would understate the loss.
    let has_outlines = !losses(scene, row).any(|loss| loss.offset < log.end && strip.shows(loss.offset));
    for Cell { offset, area, .. } in strip.draw(scene, canvas, (row, copy), lane.records) {
        if has_outlines && let Some(value) = lost_value(scene, canvas, row, replica, offset) {
            let shapes = parts::lost_record(canvas, area, &value);
            canvas.add(format!("{} {name} {offset}", parts::LOST_KEY), Layer::Record, owner, shapes);
            canvas.explain_at(replica, offset, |canvas| {
                canvas.stage.at_offset(offset, [canvas.stage.count("lost", &value)])
            });
        } else if !tier::placeholder(canvas, replica, log, offset, area) && offset == log.end {
            canvas.add(format!("end {name}"), Layer::Record, owner, log_end(scene, canvas, offset, area));
        }
    }
    if log.end.0 < strip.first
        && !scene.is_peer(copy.broker)
        && canvas.removed.iter().all(|removed| removed.0 != replica)
    {
        let start = strip.cell(Offset(strip.first), lane.records).at(0.0, 0.5).by(space::NORMAL, 0.0);
        let text = Shape::text(start, canvas.stage.count("behind", log.end), canvas.fonts.small, Paint::Bad);
        let ground = ground::shelf(
            text.text_area().unwrap_or_default().grow(space::HAIR),
            scene.health(row.partition, copy),
        );
        canvas.add(format!("behind {name}"), Layer::Front, owner, vec![ground.edged(Paint::None, 0.0), text]);
        canvas.attribute(replica);
    }
}

/// The free cell at the end of a log. It has its offset if a lesson's card is about that.
fn log_end(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, offset: Offset, area: Rect) -> Vec<Shape> {
    let outline = |paint, width| Shape {
        dashes: "2 5",
        ..Shape::rect(area, radius::RECORD, Paint::None).edged(paint, width)
    };
    if !names_log_ends(scene) {
        return vec![outline(Paint::Faint, 1.0)];
    }
    let number = Shape::text(area.middle(), offset.to_string(), canvas.fonts.text, Paint::Blue);
    vec![outline(Paint::Blue, stroke::MEDIUM), number.bold().centred().fitted(area.w)]
}

fn losses(scene: &Scene<'_, '_>, row: &PartitionView) -> impl Iterator<Item = Loss> {
    let all = scene.machines.iter().flat_map(|machine| &machine.insight.losses);
    all.filter(|loss| loss.partition == row.partition).copied()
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
    let loss = losses(scene, row).find(|loss| loss.offset == offset)?;
    Some(scene.stage.words.record(loss.value)).filter(|value| !value.is_empty())
}

/// Names the epoch above the first visible record of each. A name ends before the next one and the high watermark.
pub(super) fn epochs(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    line: Rect,
    strip: Strip,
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
    firsts.retain(|cell| strip.shows(cell.offset));
    firsts.dedup_by_key(|cell| cell.epoch);
    for cell in &firsts {
        let area = strip.cell(cell.offset, line);
        let next = cell.offset.next();
        let is_confined = !strip.shows(next)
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
