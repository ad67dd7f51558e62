//! The records of a replica that are in view, and its high watermark.

use super::frame::Frame;
use super::legend::Entry;
use super::phrase::Phrase;
use super::state::{Row, State};
use super::{Drawing, SMALL};
use crate::geometry::{Curve, Rect};
use crate::parts;
use crate::parts::canvas::{Canvas, Cell};
use crate::parts::landmarks::Landmark;
use crate::parts::strip::{self, Strip};
use crate::picture::layout::{space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Layer, Paint, Shape};
use crate::state::partitions::{crowned, framed, high_watermark};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{CellView, PartitionView, ReplicaView};
use kraftscope_words::Sign;

const RECORD_GAP: f64 = 3.0;
/// The least width of a record in a log.
const MIN_RECORD_WIDTH: f64 = 26.0;
/// The usual width of a record with its name, and of one with a longer word such as `aborted`.
const NAMED_WIDTH: f64 = 45.0;
const LONG_NAMED_WIDTH: f64 = 58.0;
/// A log squeezes records of the usual width to show this many.
const MIN_NAMED_COUNT: u64 = 4;
/// The height of the offsets below named records.
pub(super) const RULER: f64 = 20.0;
/// A greater offset shows only its last digits.
const MAX_WHOLE_OFFSET: u64 = 999_999;

/// The number of records in a log of this width that show their offsets, and the width that they take.
fn numbered_count(end: u64, width: f64) -> (u64, f64) {
    let text_width = bold_width_of(&end.min(MAX_WHOLE_OFFSET).to_string(), SMALL);
    let record_width = (text_width + space::NORMAL).max(MIN_RECORD_WIDTH).round();
    let count = fitting(width, record_width);
    (count, count as f64 * (record_width + RECORD_GAP))
}

/// The number of records with their names, which fill the width.
fn named_count(row: &PartitionView, width: f64) -> u64 {
    let is_long = |cell: &CellView| {
        cell.marker.is_some()
            || cell.transaction.is_some()
            || cell.tombstone
            || width_of(cell.value.as_str(), SMALL) > NAMED_WIDTH
    };
    if row.shown().is_some_and(|copy| copy.log.cells.iter().any(is_long)) {
        fitting(width, LONG_NAMED_WIDTH).max(MIN_NAMED_COUNT - 1)
    } else {
        fitting(width, NAMED_WIDTH).max(MIN_NAMED_COUNT)
    }
}

fn fitting(width: f64, record_width: f64) -> u64 {
    ((width / (record_width + RECORD_GAP)) as u64).clamp(1, crate::CELLS.into())
}

/// The offsets that a row shows. Its replicas have them in the same places, except for a deposed leader whose log is so
/// long that it would push the leader's records out of view.
struct Window<'v> {
    /// The partition in the view for which logs are scrolled.
    framed: &'v PartitionView,
    /// The least start and the greatest end of its logs.
    start: u64,
    end: u64,
    strip: Strip,
    /// The newest record of a backlog that will replace all records in view. It lands in the last column.
    arriving: Option<Offset>,
}

impl<'v> Window<'v> {
    fn of(state: &State<'v>, row: &Row<'v>, broker: NodeId, log: Rect, frame: Frame) -> Window<'v> {
        let framed = framed(state.scene.framing, row.view);
        let end = framed.copies.iter().map(|copy| copy.log.end.0).max().unwrap_or(0);
        let start = framed.copies.iter().map(|copy| copy.log.start.0).min().unwrap_or(0);
        let (count, width) = if frame.is_spacious {
            (named_count(framed, log.w + RECORD_GAP), log.w + RECORD_GAP)
        } else {
            numbered_count(end, log.w)
        };
        let leader_end = match framed.shown() {
            Some(leader) if state.scene.belief.is_none() => leader.log.end.0,
            _ => end,
        };
        let sharing =
            framed.copies.iter().filter(|copy| copy.broker == broker || copy.log.end.0 < leader_end + count);
        let end = sharing.map(|copy| copy.log.end.0).max().unwrap_or(end);
        // A point of view has a question mark after the records that it knows of.
        let spare = u64::from(state.scene.belief.is_some() && count > 1);
        let usual = (end + spare).saturating_sub(count);
        let mut first =
            state.scene.script.first_in_view(row.view.partition, usual, count).max(start.min(end));
        let mut arriving = None;
        // To make room for a long backlog, all logs would first be emptied, as if they were lost.
        let own_end = row.view.copies.iter().map(|copy| copy.log.end.0).max().unwrap_or(0);
        if !state.scene.is_after && count > 1 && start < own_end && own_end <= first {
            arriving = Some(Offset(end.min(first + count) - 1));
            first = (own_end + 1).saturating_sub(count).max(start);
        }
        let strip = Strip::new(first, count, Rect { w: width, ..log }, RECORD_GAP);
        Window { framed, start, end, strip: strip.with_pin(state.scene, row.view.partition), arriving }
    }

    /// What a log says if none of its records is in the window.
    fn note(&self, canvas: &Canvas<'_>, row: &Row<'_>, copy: &ReplicaView) -> Option<Phrase> {
        // The note disappears before a record arrives in its place.
        let framed = self.framed.copies.iter().find(|other| other.broker == copy.broker);
        let own_end = copy.log.end.max(framed.unwrap_or(copy).log.end).0;
        // A log must not claim to be behind the record that is travelling to the leader.
        let is_behind =
            own_end <= self.strip.first && row.view.copies.iter().any(|other| other.log.end > copy.log.end);
        let distance =
            self.framed.shown().map_or(0, |leader| leader.log.end.0.saturating_sub(copy.log.end.0));
        if is_behind && self.strip.first > 0 && distance > 0 {
            let texts = [canvas.stage.count("row.behind", distance), canvas.stage.text("row.behind.short")];
            return Some(Phrase::new(texts, if copy.in_isr { Paint::Warning } else { Paint::Bad }));
        }
        let is_empty = own_end + self.strip.first == 0 || self.end == self.start;
        is_empty.then(|| Phrase::new([canvas.stage.text("row.empty")], Paint::Quiet))
    }
}

/// Draws the records in `log`, and their offsets on a ruler that starts at `ruler_top`.
pub(super) fn draw(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    log: Rect,
    ruler_top: Option<f64>,
) {
    let Drawing { canvas, legend, frame, .. } = drawing;
    let broker = copy.broker;
    let replica = Replica { partition: row.view.partition, broker };
    let window = Window::of(state, row, broker, log, *frame);
    let strip = window.strip;
    strip.draw(state.scene, canvas, (row.view, copy), log);
    let mut has_removed = false;
    let mut previous_epoch = None;
    for offset in strip.offsets() {
        let is_removed = canvas.removed.contains(&(replica, offset));
        has_removed |= is_removed;
        if let Some(y) = ruler_top
            && (offset < copy.log.end || is_removed)
        {
            let area = strip.cell(offset, Rect { y: y + 1.0, h: RULER, ..log });
            strip::draw_offset(canvas, replica.into(), offset, area.inset(space::HAIR, 0.0));
        }
        let Some((cell, look)) = strip::record(state.scene, row.view, copy, offset) else { continue };
        let colour = parts::epoch_paint(canvas, cell.epoch.0);
        legend.note_record(cell, colour);
        if look.diverged {
            legend.note(Entry::Diverged(colour));
        }
        let starts_epoch = previous_epoch.replace(cell.epoch).is_some_and(|epoch| epoch != cell.epoch);
        if starts_epoch && !is_removed && state.scene.shows(Sign::Epochs) {
            let key = format!("epoch start {} {offset}", Place::from(replica));
            canvas.add(key, Layer::Note, Some(broker), vec![epoch_corner(strip.cell(offset, log))]);
        }
    }
    if strip.skips(&(copy.log.log_start()..copy.log.end)) {
        legend.note(Entry::Earlier);
    }
    let first = strip.cell(Offset(strip.first), log);
    if let Some(offset) = window.arriving {
        canvas.cells.push(Cell { replica, offset, area: strip.cell(Offset(strip.end - 1), log) });
    }
    if !has_removed
        && !state.scene.is_peer(broker)
        && let Some(note) = window.note(canvas, row, copy)
    {
        let text = note
            .optional()
            .regular(Rect::spanning(first.at(0.0, 0.0), log.at(1.0, 1.0)).inset(space::HAIR, 0.0));
        canvas.add(format!("note {} {broker}", row.place()), Layer::Record, Some(broker), vec![text]);
        canvas.attribute(replica);
    }
    let hw = high_watermark(row.view);
    let is_in_window = window.end > 0 && (strip.shows(hw) || hw.0 == strip.end);
    if state.scene.shows(Sign::HighWatermark) && is_in_window && has_watermark(row, copy) {
        legend.note(Entry::Watermark);
        let next = strip.cell(hw, log).grow(RECORD_GAP / 2.0);
        let top = next.at(0.0, 0.0);
        let bottom = ruler_top.map_or(next.bottom(), |y| y + RULER - space::TIGHT);
        let line = Shape::curve(Curve::line(top, top.by(0.0, bottom - top.y)), Paint::Ink, stroke::MEDIUM);
        canvas.landmark(Landmark::HighWatermark(replica.partition), Rect { w: 0.0, ..next });
        canvas.add(format!("hw {}", row.place()), Layer::Marker, Some(broker), vec![line]);
    }
}

/// The dark corner of the first record of a new epoch, so that its colour is not the only sign.
pub(super) fn epoch_corner(record: Rect) -> Shape {
    Shape::icon("M-12-12H12L-12 12Z", record.at(0.0, 0.0).by(1.0, 1.0), 0.3, Paint::Ink)
}

/// Whether this replica sets the partition's high watermark.
pub(super) fn has_watermark(row: &Row<'_>, copy: &ReplicaView) -> bool {
    crowned(row.view) == Some(copy.broker) && copy.log.hw.is_some()
}
