//! The records with their offsets, and the positions between them.

use super::Log;
use super::grid::Grid;
use super::segments::Age;
use crate::geometry::{Curve, Rect};
use crate::parts::canvas::{Canvas, Cell, Scene};
use crate::parts::{self, strip, tier};
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Layer, Paint, Shape};
use crate::text::width_of;
use kraftscope_core::id::Offset;
use kraftscope_core::time::Timestamp;
use kraftscope_core::view::CellView;
use kraftscope_core::world::limits::Limit;
use kraftscope_words::Sign;

/// The height that each line of a record's own text takes, in ems of small print.
const CONTENT_EMS: f64 = 1.85;

pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    log: Log<'_>,
    grid: Grid,
    has_details: bool,
) {
    let replica = log.replica();
    let view = &log.copy.log;
    for offset in grid.offsets() {
        let area = grid.cell(offset);
        let record = strip::draw_cell(scene, canvas, (log.row, log.copy), Cell { replica, offset, area });
        let is_removed = canvas.removed.contains(&(replica, offset));
        if offset <= view.end || is_removed {
            // A reader's mark can be on either side.
            let number = grid.number(offset).inset(space::LOOSE / 2.0, 0.0);
            strip::draw_offset(canvas, Place::Partition(replica.partition), offset, number);
        }
        if is_removed {
            continue;
        }
        if let Some(cell) = record {
            if has_details {
                age_and_size(scene, canvas, replica, area, cell, view.clean_until.is_none());
            } else {
                cache_state(scene, canvas, replica, area, cell);
            }
        } else if !tier::placeholder(canvas, replica, view, offset, area) {
            empty_cell(canvas, log, offset, area);
        }
    }
    if scene.shows(Sign::Readers) {
        readers(scene, canvas, log, grid);
    }
    if let Some(stable) = log.last_stable().filter(|stable| grid.contains(*stable)) {
        let line = Curve::line(grid.number(stable).at(0.0, 0.5), grid.column(stable).at(0.0, 1.0));
        canvas.add("lso", Layer::Marker, None, vec![Shape::curve(line, Paint::Warning, stroke::THICK)]);
        canvas.explain(Place::Scene, |canvas| format!("{} {stable}", canvas.stage.text("lso")));
    }
}

/// An offset that was deleted, or one that has not been written yet.
fn empty_cell(canvas: &mut Canvas<'_>, log: Log<'_>, offset: Offset, area: Rect) {
    let outline = Shape::rect(area, radius::RECORD, Paint::None).edged(Paint::Faint, stroke::THIN);
    if offset < log.copy.log.start {
        let text = small_print(canvas, area, [canvas.stage.text("deleted"), "✕".to_owned()], Paint::Quiet);
        canvas.add(format!("record {offset} deleted"), Layer::Record, None, vec![outline.dotted(), text]);
        canvas.attribute_to_record(log.replica(), offset);
    } else if offset == log.copy.log.end {
        canvas.add(format!("end {offset}"), Layer::Record, Some(log.copy.broker), vec![outline.dashed()]);
        canvas.explain(log.copy.broker, |canvas| canvas.stage.count("log-end", offset));
    }
}

/// A record's age along its top edge and its size along the bottom, where they fit around its key and value. The
/// sizes in a compacted log would not add up, because a batch's header outlasts its first record.
fn age_and_size(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    replica: Replica,
    mut area: Rect,
    cell: &CellView,
    has_size: bool,
) {
    let Some(record) = cell.record else { return };
    let lines = if record.key.is_empty() && cell.transaction.is_none() { 1.0 } else { 2.0 };
    let edge = line_height(canvas.fonts.small) + space::HAIR;
    let spare = area.h - 2.0 * edge - lines * CONTENT_EMS * canvas.fonts.small;
    if spare < 0.0 || cell.removed || record.is_no_op() || record.timestamp.is_none() {
        return;
    }
    area = area.inset(0.0, (spare / 2.0).min(space::TIGHT));
    let age = Age::of(scene, record.timestamp);
    let size = if has_size && record.size.is_some() {
        canvas.stage.words.bytes(record.bytes())
    } else {
        String::new()
    };
    let brief_size = size.replace(' ', "");
    let shapes = vec![
        small_print(
            canvas,
            area.cut_top(edge),
            [age.text, age.brief],
            if age.is_future { Paint::Bad } else { Paint::Ink },
        ),
        small_print(canvas, area.cut_bottom(edge), [size, brief_size], Paint::Ink),
    ];
    canvas.add(format!("record {} size", cell.offset), Layer::Note, None, shapes);
    canvas.attribute_to_record(replica, cell.offset);
}

/// Whether a record is still in a limited page cache, along its bottom edge.
fn cache_state(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    replica: Replica,
    mut area: Rect,
    cell: &CellView,
) {
    let broker = replica.broker;
    let is_limited = scene.machine(broker).is_some_and(|machine| machine.limit(Limit::PageCache).is_some());
    let edge = line_height(canvas.fonts.small) + space::HAIR;
    let has_space = area.h >= 2.0 * edge + CONTENT_EMS * canvas.fonts.small;
    let Some(record) = cell.record else { return };
    if !is_limited || !has_space || cell.removed || !record.key.is_empty() {
        return;
    }
    let evicted_until = scene.insight(broker).evicted_until;
    let is_evicted = evicted_until.is_some_and(|until| record.timestamp <= Timestamp::of(until));
    let (key, ink) = if is_evicted { ("on-disk", Paint::Bad) } else { ("in-memory", Paint::Ink) };
    let wordings = [canvas.stage.text(key), canvas.stage.text(&format!("{key}.brief"))];
    let text = small_print(canvas, area.cut_bottom(edge), wordings, ink);
    canvas.add(format!("record {} {key}", cell.offset), Layer::Note, None, vec![text]);
    canvas.attribute_to_record(replica, cell.offset);
}

/// The first of these wordings that fits into `area`.
fn small_print(canvas: &Canvas<'_>, area: Rect, wordings: [String; 2], ink: Paint) -> Shape {
    let size = canvas.fonts.small;
    let text = wordings.into_iter().find(|text| width_of(text, size) <= area.w - space::HAIR);
    Shape::text(area.middle(), text.unwrap_or_default(), size, ink).centred()
}

fn readers(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, log: Log<'_>, grid: Grid) {
    for consumer in &scene.view.consumers {
        for &(partition, offset) in &consumer.positions {
            if partition == log.row.partition && grid.contains(offset) {
                parts::reader_mark(canvas, consumer.id, partition, offset, grid.number(offset).at(0.0, 0.5));
            }
        }
    }
}
