//! A partition's row: its latest records on a shelf, the bookmark of the group's committed offset,
//! and the lag up to the high watermark.

use super::layout::{RowAreas, SlotPosition};
use super::record::{Record, Status};
use super::state::Row;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Cell, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::slots::Align;
use crate::parts::strip::{self, Strip};
use crate::parts::{self, Look, card, ground};
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::{network, partitions};
use crate::text::{bold_width_of, fit_partition, width_of};
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::view::{Health, ReplicaView};
use kraftscope_words::Sign;

/// The least distance from one record to the next.
const WIDE_PITCH: f64 = 58.0;
const NARROW_PITCH: f64 = 34.0;
const MAX_RECORDS: u64 = 12;
/// A ribbon with a notch at its lower end.
const BOOKMARK: &str = "M-7-11H7V13L0 7-7 13Z";
/// The space that a bookmark needs on either side of its middle.
const BOOKMARK_REACH: f64 = 12.0;

/// The strip of a row, with the areas of its records and its shelf.
#[derive(Clone, Copy)]
struct Ruler {
    strip: Strip,
    line: Rect,
    shelf: Rect,
}

impl Ruler {
    /// Whether an offset has scrolled out of view.
    fn is_past(self, offset: Offset) -> bool {
        offset.0 < self.strip.first && !self.strip.shows(offset)
    }

    /// A line before an offset, between these fractions of the shelf's height.
    fn marker(self, offset: Offset, top: f64, bottom: f64, paint: Paint) -> Shape {
        let line = Rect { x: self.strip.boundary(offset), ..self.shelf };
        Shape::curve(Curve::line(line.at(0.0, top), line.at(0.0, bottom)), paint, stroke::THICK)
    }
}

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &Row<'_>, areas: RowAreas) {
    let partition = row.view.partition;
    let place = Place::Partition(partition);
    let health = row.view.shown().map_or(Health::Up, |copy| scene.health(partition, copy));
    canvas.add(format!("row {place}"), Layer::Body, None, vec![ground::shelf(areas.shelf, health)]);
    card::anchor(canvas, place, areas.shelf, &[]);
    ground::band(canvas, place, areas.body.inset(-space::SNUG, -1.0), false);
    canvas.reserve_slot(place, areas.slot, Align::Right);
    for copy in &row.view.copies {
        canvas.alias(Place::replica(partition, copy.broker), place);
    }
    title(scene, canvas, row, areas);
    let Some(copy) = row.view.shown() else { return };
    let end = partitions::framed(scene.framing, row.view).shown().unwrap_or(copy).log.end;
    let (min_pitch, gap) =
        if canvas.narrow { (NARROW_PITCH, space::TIGHT) } else { (WIDE_PITCH, space::SNUG) };
    let line = areas.records.inset(-space::HAIR, 0.0);
    let count = ((line.w / min_pitch) as u64).clamp(2, MAX_RECORDS);
    let strip = Strip::new(end.0.saturating_sub(count), count, Rect { x: line.x + gap / 2.0, ..line }, gap);
    let ruler = Ruler { strip: strip.with_pin(scene, partition), line, shelf: areas.shelf };
    records(scene, canvas, row, copy, ruler, areas.ruler);
    markers(scene, canvas, row, ruler);

    let texts = progress(canvas, row, ruler, areas.progress);
    if areas.slot_position == SlotPosition::OverProgress {
        return canvas.add_idle(place, texts);
    }
    // The skipped records take the place of the high watermark only if the line below has no room for them.
    let mut skipped = None;
    if !row.skipped.is_empty() {
        let key = if row.skipped.start == copy.log.start { "group.skipped" } else { "group.skipped.later" };
        let text = canvas.stage.count(key, row.skipped.end.0 - row.skipped.start.0);
        let text =
            Shape::text(areas.progress.at(1.0, 0.5), text, canvas.fonts.small, Paint::Warning).aligned(1.0);
        let needed = text.text_area().unwrap_or_default().grow(space::WIDE);
        if texts.iter().filter_map(Shape::text_area).all(|other| other.right() <= needed.x) {
            canvas.add(format!("skipped {place}"), Layer::Front, None, vec![text]);
            canvas.attribute(place);
        } else {
            skipped = Some(text.moved_to(areas.slot.inset(space::TIGHT, 0.0).at(1.0, 0.5)));
        }
    }
    canvas.add(format!("progress {place}"), Layer::Front, None, texts);
    canvas.attribute(place);
    if let Some(text) = skipped {
        canvas.add_idle(place, vec![text]);
    } else if scene.shows(Sign::HighWatermark) {
        let hw = partitions::high_watermark(row.view);
        let is_above = areas.slot_position == SlotPosition::BesideTitle && areas.ruler.is_some();
        let shapes =
            if is_above { flag(canvas, hw, ruler, areas.slot) } else { legend(canvas, hw, areas.slot) };
        canvas.add_idle(place, shapes);
    }
}

/// The partition's name, its broker, and what keeps it from being read.
fn title(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &Row<'_>, areas: RowAreas) {
    let partition = row.view.partition;
    let place = Place::Partition(partition);
    let mut line = areas.title;
    let mut room = line.w;
    if areas.slot_position == SlotPosition::BesideTitle {
        room -= areas.slot.w;
        line = line.cut_top(areas.slot.h);
        // While the slot is empty, it has the legend or the number of skipped records.
        if scene.shows(Sign::HighWatermark) || !row.skipped.is_empty() {
            line.cut_right(areas.slot.w);
        }
    }
    let size = if canvas.narrow { canvas.fonts.text } else { canvas.fonts.name };
    let name = canvas.stage.words.partition(partition);
    let text = fit_partition(&name, room, size);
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

fn records(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    ruler: Ruler,
    numbers: Option<Rect>,
) {
    let replica = Replica { partition: row.view.partition, broker: copy.broker };
    let place = Place::Partition(replica.partition);
    ruler.strip.mark_ends(canvas, replica, copy.log.start..copy.log.end, ruler.line);
    let high_watermark = partitions::high_watermark(row.view);
    for offset in ruler.strip.offsets() {
        let area = ruler.strip.cell(offset, ruler.line);
        canvas.cells.push(Cell { replica, offset, area });
        if let Some(line) = numbers
            && offset <= copy.log.end
        {
            strip::draw_offset(canvas, place, offset, Rect { y: line.y - 1.0, h: line.h, ..area });
        }
        if canvas.removed.contains(&(replica, offset)) {
            continue;
        }
        let key = format!("record {place} {offset}");
        if (copy.log.start..copy.log.end).contains(&offset) {
            let cell = strip::record(scene, row.view, copy, offset).map(|(cell, _)| cell);
            let look = Look {
                committed: offset < high_watermark,
                offline: copy.health == Health::Down,
                diverged: false,
            };
            let record = Record { offset, cell, look, status: Status::of(row, offset) };
            canvas.add(key, Layer::Record, Some(copy.broker), record.shapes(canvas, area, numbers.is_some()));
            canvas.explain_at(place, offset, |canvas| record.describe(canvas));
        } else if offset <= copy.log.end {
            let outline =
                Shape::rect(area, radius::RECORD, Paint::None).edged(Paint::Line, stroke::THIN).dashed();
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

/// The line of the high watermark, the bookmark of the committed offset, and the lag between them.
fn markers(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &Row<'_>, ruler: Ruler) {
    let place = Place::Partition(row.view.partition);
    let hw = partitions::high_watermark(row.view);
    let shows_hw = scene.shows(Sign::HighWatermark);
    if shows_hw {
        // Where the two meet, the line ends above the bookmark.
        let bottom = if row.committed == Some(hw) { 0.6 } else { 1.0 };
        canvas.add(
            format!("hw {place}"),
            Layer::Trail,
            None,
            vec![ruler.marker(hw, 0.0, bottom, Paint::Ink)],
        );
        canvas.explain(place, |canvas| canvas.stage.count("hw", hw));
    }
    if let Some(committed) = row.committed {
        let opacity = if ruler.is_past(committed) { 0.0 } else { 1.0 };
        let (scale, drop) = if canvas.narrow { (0.55, space::HAIR) } else { (1.0, space::NORMAL) };
        let at = Point::new(ruler.strip.boundary(committed), ruler.shelf.bottom() + drop);
        let shapes = [
            ruler.marker(committed, 0.0, 1.0, Paint::Consumer),
            Shape::icon(BOOKMARK, at, scale, Paint::Consumer),
        ];
        canvas.add(
            format!("committed {place}"),
            Layer::Marker,
            None,
            shapes.map(|shape| shape.faded(opacity)).into(),
        );
    }
    let from = row.committed.unwrap_or(row.position);
    if row.lag > 0 && hw.0 > ruler.strip.first {
        let y = ruler.shelf.bottom();
        let span =
            Curve::line(Point::new(ruler.strip.boundary(from), y), Point::new(ruler.strip.boundary(hw), y));
        canvas.add(
            format!("lag {place}"),
            Layer::Note,
            None,
            vec![Shape::curve(span, Paint::Bad, stroke::THICK)],
        );
    }
}

/// The committed offset in words next to its bookmark, and the lag below the records that it counts.
fn progress(canvas: &Canvas<'_>, row: &Row<'_>, ruler: Ruler, mut area: Rect) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let mut after = area.cut_bottom(line_height(size) + if canvas.narrow { 0.0 } else { space::HAIR });
    let from = ruler.strip.boundary(row.committed.unwrap_or(row.position));
    let lag = if row.lag > 0 { canvas.stage.count("lag", row.lag) } else { String::new() };
    let lag_width = if row.lag > 0 { bold_width_of(&lag, size) } else { -space::NORMAL };
    let (end, gap) = if canvas.narrow {
        // A travelling partition is wider than the gap beside the shelves.
        after.cut_right(space::TIGHT);
        // The bookmark is small there, and the words can pass below it.
        let room = after.w - lag_width - space::NORMAL;
        let text = row.committed.and_then(|offset| committed_text(canvas, offset, ruler, room));
        ((from - after.x).min(room).max(bold_width_of(&text.unwrap_or_default(), size)), space::NORMAL)
    } else if row.committed.is_some_and(|offset| ruler.is_past(offset)) {
        (0.0, 0.0)
    } else {
        (from - BOOKMARK_REACH - after.x, 2.0 * BOOKMARK_REACH)
    };
    let mut before = after.cut_left(end);
    after.cut_left(gap);
    let lag_area =
        (lag_width > after.w + 1.0).then(|| before.cut_right(lag_width + space::NORMAL).cut_right(lag_width));
    let available = before.w.max(after.w - lag_width - space::NORMAL);
    let mut texts = Vec::new();
    if let Some(text) = row.committed.and_then(|offset| committed_text(canvas, offset, ruler, available)) {
        let width = bold_width_of(&text, size);
        let area =
            if width <= before.w { before.cut_right(width) } else { after.cut_left(width + space::NORMAL) };
        texts.push(Shape::text(area.at(0.0, 0.5), text, size, Paint::Consumer).bold());
    }
    if row.lag > 0 {
        let centre = f64::midpoint(from, ruler.strip.boundary(partitions::high_watermark(row.view)));
        let at = lag_area
            .unwrap_or(after)
            .inset(lag_width / 2.0, 0.0)
            .nearest(Point::new(centre, after.middle().y));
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

/// The high watermark's name, at the top of its line if that is below the slot. Above a ruler, a sample of the line
/// would seem to mark an offset.
fn flag(canvas: &Canvas<'_>, hw: Offset, ruler: Ruler, slot: Rect) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let text = canvas.stage.count("hw", hw);
    let x = ruler.strip.boundary(hw);
    let is_attached = x - space::SNUG - width_of(&text, size) >= slot.x;
    let end = Point::new(if is_attached { x - space::SNUG } else { slot.right() }, slot.middle().y);
    let pole = Curve::line(Point::new(x, ruler.shelf.y), Point::new(x, slot.y + space::TIGHT));
    vec![
        Shape::curve(pole, Paint::Ink, stroke::THIN).faded(f64::from(u8::from(is_attached))),
        Shape::text(end, text, size, Paint::Ink).aligned(1.0),
    ]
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
