//! A partition's row: its latest offsets, the group's committed offset, and the lag up to the high watermark.

use super::layout::{RowAreas, SlotPosition};
use super::record::{Record, Status};
use super::state::Row;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Cell, Scene};
use crate::parts::columns::{self, Columns};
use crate::parts::facts::{self, Fact};
use crate::parts::slots::Align;
use crate::parts::{self, Look, card};
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::{network, partitions};
use crate::text::{bold_width_of, fit_partition, width_of};
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::view::{Health, ReplicaView};
use kraftscope_tutorials::Sign;

/// The least distance from one record to the next.
const WIDE_PITCH: f64 = 52.0;
const NARROW_PITCH: f64 = 34.0;

/// The offsets that a row shows.
#[derive(Clone, Copy)]
struct Ruler {
    area: Rect,
    columns: Columns,
}

impl Ruler {
    fn ending_at(end: Offset, records: Rect, min_pitch: f64) -> Ruler {
        let area = records.inset(-space::HAIR, 0.0);
        let count = ((area.w / min_pitch) as u64).clamp(2, crate::CELLS.into());
        Ruler { area, columns: Columns::new(end.0.saturating_sub(count), count) }
    }

    /// Whether an offset has scrolled out of view.
    fn is_past(self, offset: Offset) -> bool {
        offset.0 < self.columns.first && !self.columns.shows(offset)
    }

    /// The middle of the gap before an offset, or the nearest end of the row.
    fn x(self, offset: Offset) -> f64 {
        let index = self.columns.index(offset);
        self.area.x + self.area.w * index as f64 / self.columns.count() as f64 - self.columns.outdent(offset)
    }

    fn cell(self, offset: Offset) -> Rect {
        Rect { x: self.x(offset), w: self.area.w / self.columns.count() as f64, ..self.area }
            .inset(stroke::MEDIUM, 0.0)
    }

    /// A line before an offset, from this fraction of the row's height down.
    fn marker(self, offset: Offset, top: f64, paint: Paint) -> Shape {
        let line = Rect { x: self.x(offset), ..self.area };
        Shape::curve(
            Curve::line(line.at(0.0, top), line.at(0.0, 1.0).by(0.0, space::HAIR)),
            paint,
            stroke::THICK,
        )
    }
}

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &Row<'_>, areas: RowAreas) {
    let partition = row.view.partition;
    let place = Place::Partition(partition);
    let health = row.view.shown().map_or(Health::Up, |copy| scene.health(partition, copy));
    canvas.add(format!("row {place}"), Layer::Body, None, vec![parts::body(areas.body, health)]);
    card::anchor(canvas, place, areas.body, &[]);
    canvas.reserve_slot(place, areas.slot, Align::Right);
    for copy in &row.view.copies {
        canvas.alias(Place::replica(partition, copy.broker), place);
    }
    title(scene, canvas, row, areas);
    let Some(copy) = row.view.shown() else { return };
    let end = partitions::framed(scene.framing, row.view).shown().unwrap_or(copy).log.end;
    let mut ruler =
        Ruler::ending_at(end, areas.records, if canvas.narrow { NARROW_PITCH } else { WIDE_PITCH });
    ruler.columns = ruler.columns.with_pin(scene, partition);
    records(scene, canvas, row, copy, ruler);
    markers(scene, canvas, row, ruler);

    let texts = progress(canvas, row, ruler, areas.progress);
    if areas.slot_position == SlotPosition::OverProgress {
        return canvas.add_idle(place, texts);
    }
    canvas.add(format!("progress {place}"), Layer::Front, None, texts);
    canvas.attribute(place);
    if !row.skipped.is_empty() {
        let end = areas.slot.inset(space::TIGHT, 0.0).at(1.0, 0.5);
        let wording =
            if row.skipped.start == copy.log.start { "group.skipped" } else { "group.skipped.later" };
        let key = Shape::text(
            end,
            canvas.stage.count(wording, row.skipped.end.0 - row.skipped.start.0),
            canvas.fonts.small,
            Paint::Lead,
        );
        canvas.add_idle(place, vec![key.aligned(1.0)]);
    } else if scene.shows(Sign::HighWatermark) {
        canvas.add_idle(place, legend(canvas, partitions::high_watermark(row.view), areas.slot));
    }
}

/// The partition's name, its broker, and what keeps it from being read.
fn title(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &Row<'_>, areas: RowAreas) {
    let partition = row.view.partition;
    let place = Place::Partition(partition);
    let mut line = areas.title;
    if areas.slot_position == SlotPosition::BesideTitle {
        line = line.cut_top(areas.slot.h);
        line.cut_right(areas.slot.w);
    }
    let size = if canvas.narrow { canvas.fonts.text } else { canvas.fonts.name };
    let name = canvas.stage.words.partition(partition);
    let text = fit_partition(&name, line.w, size);
    let area = line.cut_left(bold_width_of(&text, size) + space::NORMAL);
    canvas.target(Hit::Partition(partition), areas.body, name);
    canvas.add(
        format!("title {place}"),
        Layer::Front,
        None,
        vec![Shape::text(area.at(0.0, 0.5), text, size, Paint::Ink).bold()],
    );
    canvas.attribute(place);

    let mut facts = Vec::new();
    if !row.is_read {
        facts.push(Fact::new(canvas.stage.text("not-read"), Paint::Bad));
    }
    facts.extend(row.view.shown().map(|copy| location(scene, canvas, copy)));
    facts::add(canvas, place, areas.slot, facts::in_line(&facts, line, canvas.fonts.small));
}

fn location(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, copy: &ReplicaView) -> Fact {
    let broker = canvas.stage.words.node(copy.broker);
    let trouble = match parts::broker_label(canvas, copy.broker, copy.health) {
        Some((fault, _)) => fault,
        None if network::is_isolated(scene.view, copy.broker) => canvas.stage.text("no-network"),
        None => return Fact::new(canvas.stage.count("on", &broker), Paint::Quiet),
    };
    Fact::new(canvas.stage.fill("named", &[("node", broker.clone()), ("label", trouble)]), Paint::Bad)
        .or_brief(broker)
}

fn records(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &Row<'_>, copy: &ReplicaView, ruler: Ruler) {
    let replica = Replica { partition: row.view.partition, broker: copy.broker };
    let place = Place::Partition(replica.partition);
    if copy.log.start.0 < ruler.columns.first {
        parts::earlier_records(canvas, replica, ruler.cell(Offset(ruler.columns.first)));
    }
    let high_watermark = partitions::high_watermark(row.view);
    for offset in ruler.columns.offsets() {
        let area = ruler.cell(offset);
        canvas.cells.push(Cell { replica, offset, area });
        if canvas.removed.contains(&(replica, offset)) {
            continue;
        }
        let key = format!("record {place} {offset}");
        if (copy.log.start..copy.log.end).contains(&offset) {
            let cell = columns::record(scene, row.view, copy, offset).map(|(cell, _)| cell);
            let look = Look {
                committed: offset < high_watermark,
                offline: copy.health == Health::Down,
                diverged: false,
            };
            let record = Record { offset, cell, look, status: Status::of(row, offset) };
            canvas.add(key, Layer::Record, Some(copy.broker), record.shapes(canvas, area));
            canvas.explain_at(place, offset, |canvas| record.describe(canvas));
        } else {
            let outline = Shape::rect(area, radius::RECORD, Paint::None).edged(Paint::Line, 1.0).dashed();
            canvas.add(key, Layer::Record, Some(copy.broker), vec![outline]);
        }
    }
}

/// A partition on its way to or from a member. On a narrow track it has only its number.
pub(crate) fn partition_parcel(
    canvas: &Canvas<'_>,
    area: Rect,
    partition: TopicPartition,
    tone: Paint,
) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let mut text = canvas.stage.words.partition(partition);
    if bold_width_of(&text, size) + space::LOOSE > area.w {
        text = format!("P{}", partition.partition);
    }
    let area = Rect::around(area.middle(), bold_width_of(&text, size) + space::LOOSE, area.h);
    vec![
        Shape::rect(area, radius::RECORD, tone),
        Shape::text(area.middle(), text, size, Paint::Panel).bold().centred(),
    ]
}

/// The lines of the high watermark and the committed offset, and the bracket between them.
fn markers(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &Row<'_>, ruler: Ruler) {
    let place = Place::Partition(row.view.partition);
    let hw = partitions::high_watermark(row.view);
    let shows_hw = scene.shows(Sign::HighWatermark);
    if shows_hw {
        canvas.add(format!("hw {place}"), Layer::Note, None, vec![ruler.marker(hw, 0.0, Paint::Ink)]);
        canvas.explain(place, |canvas| canvas.stage.count("hw", hw));
    }
    if let Some(committed) = row.committed {
        // Where the two lines meet, each has one half.
        let top = if shows_hw && committed == hw { 0.5 } else { 0.0 };
        let opacity = if ruler.is_past(committed) { 0.0 } else { 1.0 };
        let line = ruler.marker(committed, top, Paint::Consumer).faded(opacity);
        canvas.add(format!("committed {place}"), Layer::Marker, None, vec![line]);
    }
    let from = row.committed.unwrap_or(row.position);
    if row.lag > 0 && hw.0 > ruler.columns.first {
        let y = ruler.area.bottom() + space::TIGHT;
        let left = Point::new(ruler.x(from) + space::TIGHT, y);
        let right = Point::new(ruler.x(hw) - space::TIGHT, y);
        // A bracket that starts out of view is open there.
        let start =
            if ruler.is_past(from) { left.by(-space::TIGHT, 0.0) } else { left.by(0.0, -space::TIGHT) };
        let bracket = Curve::bends(&[start, left, right, right.by(0.0, -space::TIGHT)]);
        canvas.add(
            format!("lag {place}"),
            Layer::Marker,
            None,
            vec![Shape::curve(bracket, Paint::Bad, stroke::THIN)],
        );
    }
}

/// The committed offset and the lag in words, each as near to its marker as the other allows.
fn progress(canvas: &Canvas<'_>, row: &Row<'_>, ruler: Ruler, mut area: Rect) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let mut line = area.cut_bottom(line_height(size));
    let from = ruler.x(row.committed.unwrap_or(row.position));
    let lag = if row.lag > 0 { canvas.stage.count("lag", row.lag) } else { String::new() };
    let lag_width = bold_width_of(&lag, size);
    let mut texts = Vec::new();
    let available = if row.lag > 0 { line.w - lag_width - space::NORMAL } else { line.w };
    if let Some(text) = row.committed.and_then(|offset| committed_text(canvas, offset, ruler, available)) {
        let width = bold_width_of(&text, size);
        line.cut_left((from - line.x).clamp(width, available) - width);
        texts.push(
            Shape::text(line.cut_left(width + space::NORMAL).at(0.0, 0.5), text, size, Paint::Consumer)
                .bold(),
        );
    }
    if row.lag > 0 {
        let centre = f64::midpoint(from, ruler.x(partitions::high_watermark(row.view)));
        let at = line.inset(lag_width / 2.0, 0.0).nearest(Point::new(centre, line.middle().y));
        texts.push(Shape::text(at, lag, size, Paint::Bad).bold().centred());
    }
    texts
}

/// The longest wording of a committed offset that fits this width.
fn committed_text(canvas: &Canvas<'_>, offset: Offset, ruler: Ruler, width: f64) -> Option<String> {
    let arrow = if ruler.is_past(offset) { "← " } else { "" };
    let wordings = [
        canvas.stage.count("committed-at", offset),
        canvas.stage.count("committed-at.brief", offset),
        offset.to_string(),
    ];
    let mut texts = wordings.into_iter().map(|wording| format!("{arrow}{wording}"));
    texts.find(|text| bold_width_of(text, canvas.fonts.small) <= width)
}

/// A sample of the high watermark's line, with its name.
fn legend(canvas: &Canvas<'_>, hw: Offset, slot: Rect) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let mut line = Rect::around(slot.middle(), slot.w - space::NORMAL, size);
    let name = Fact::new(canvas.stage.count("hw", hw), Paint::Quiet).or_brief(canvas.stage.text("hw.name"));
    let text = name.wording(line.w - space::NORMAL, size);
    let area = line.cut_right(width_of(text, size) + space::NORMAL);
    vec![
        Shape::curve(Curve::line(area.at(0.0, 0.0), area.at(0.0, 1.0)), Paint::Ink, stroke::THICK),
        Shape::text(area.at(1.0, 0.5), text, size, name.paint).aligned(1.0),
    ]
}
