//! The voters' logs, aligned by offset. A record shows its epoch, because that is what an election compares, and a
//! metadata record also says what it decides.

use super::columns::{self, Column};
use super::notes::Focus;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::landmarks::Landmark;
use crate::parts::voter::{self, Voter};
use crate::parts::{self, Look, second_hand};
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::{Hit, Item, Layer, Paint, Shape};
use crate::state::metadata;
use crate::text::{bold_width_of, fit_number, width_of};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::sort::Order;
use kraftscope_core::view::Health;
use kraftscope_words::caption::distinct;

/// The width of a record's column, in small font sizes.
const RECORD_WIDTH: f64 = 3.5;
/// Records get narrower for this many to fit. On a wide stage, they leave room for a range of offsets such as `0–33`.
const MIN_COLUMNS: f64 = 7.0;
const RANGE_WIDTH: f64 = 2.55;
/// The width of a run of no-ops, which leaves room for a range such as `12–21`.
const FOLD_WIDTH: f64 = 3.4;
/// Three dots, and their width.
const DOTS: &str = "M-6-1h2v2h-2zM-1-1h2v2h-2zM4-1h2v2h-2z";
const DOTS_WIDTH: f64 = 12.0;

/// The widths that columns are chosen for.
#[derive(Clone, Copy)]
struct Widths {
    total: f64,
    record: f64,
    min_record: f64,
}

pub(super) struct Logs<'l> {
    pub(super) scene: &'l Scene<'l, 'l>,
    pub(super) voters: &'l [Voter<'l>],
    pub(super) focus: &'l Focus,
}

impl Logs<'_> {
    /// Draws each voter's log on its shelf, and their offsets on the `ruler`.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, shelves: &[Rect], ruler: Rect) {
        let Some(first_line) = shelves.first().copied().map(on_shelf) else { return };
        // After a truncation, the framing still has the records that it removed.
        let framing = if self.scene.is_after { self.scene.framing } else { self.scene.view };
        let earlier = voter::all(framing, self.scene.stage.subject.partition());
        let size = canvas.fonts.small;
        let newest = self.voters.iter().map(|voter| voter.epoch).max().unwrap_or_default();
        let padding = if is_drawn(self.scene) { space::SNUG } else { space::LOOSE };
        let min_record = bold_width_of(&format!("e{newest}"), size).ceil() + padding;
        let unknown_width = if self.scene.belief.is_some() { space::WIDE } else { 0.0 };
        let range_width = if canvas.narrow { 0.0 } else { RANGE_WIDTH * size };
        let widths = Widths {
            total: first_line.w - unknown_width,
            record: (first_line.w / MIN_COLUMNS).clamp(range_width, RECORD_WIDTH * size).max(min_record),
            min_record,
        };
        let required = self.required_offsets(&earlier);
        let columns = match self.scene.partition {
            Some(_) => numbered_columns(required, widths),
            None => self.named_columns(canvas, required, widths, first_line.h),
        };
        draw_ruler(canvas, &columns, Rect { x: first_line.x, ..ruler });
        for (voter, shelf) in self.voters.iter().zip(shelves) {
            let line = on_shelf(*shelf);
            self.draw_watermark(canvas, voter, &columns, line);
            let former = earlier.iter().find(|former| former.id == voter.id).unwrap_or(voter);
            for column in &columns {
                self.draw_column(canvas, voter, former, column, column.within(line));
            }
            if self.scene.is_peer(voter.id) {
                let last = columns.iter().rfind(|column| column.offsets.start < voter.log.end.0);
                let x = last.map_or(line.x, |column| column.within(line).right());
                second_hand::unknown_records(canvas, voter.id, Rect { x, w: unknown_width, ..line });
            } else if voter.log.end.0 == 0 && former.log.end.0 == 0 {
                let text = Shape::text(line.middle(), canvas.stage.text("quorum.empty"), size, Paint::Quiet)
                    .centred();
                canvas.add(format!("empty {}", voter.id), Layer::Note, Some(voter.id), vec![text]);
            }
        }
    }

    /// What a controller's record at this offset decides, unless it is a no-op.
    fn decision(&self, id: NodeId, offset: u64) -> Option<String> {
        let offsets = Offset(offset)..Offset(offset + 1);
        Some(metadata::changes(self.scene.stage, self.scene.machines, id, offsets).next()?.text)
    }

    /// The columns of the metadata log: the required records, and then the latest decisions. No-ops and bookkeeping are folded.
    fn named_columns(
        &self,
        canvas: &Canvas<'_>,
        mut offsets: Vec<u64>,
        widths: Widths,
        height: f64,
    ) -> Vec<Column> {
        let size = canvas.fonts.small;
        let all = Offset(0)..Offset(u64::MAX);
        let of_voter =
            |voter: &Voter<'_>| metadata::changes(canvas.stage, self.scene.machines, voter.id, all.clone());
        let decisions: Vec<_> = self.voters.iter().flat_map(of_voter).collect();
        let mut latest =
            distinct(decisions.iter().filter(|record| !record.is_minor).map(|record| record.offset.0));
        latest.order();
        let required = offsets.len();
        offsets.extend(latest.into_iter().rev());
        let width = |offset: u64| {
            let texts =
                distinct(decisions.iter().filter(|it| it.offset.0 == offset).map(|it| it.text.as_str()));
            let lines = texts.into_iter().flat_map(|text| decision_lines(text, size, height));
            lines.map(|line| bold_width_of(&line, size).ceil() + space::NORMAL).fold(0.0, f64::max)
                + widths.min_record
        };
        let fold = if canvas.narrow { space::WIDE } else { FOLD_WIDTH * size };
        let mut wanted: Vec<(u64, f64)> = offsets.into_iter().map(|offset| (offset, width(offset))).collect();
        let columns = columns::choose(&wanted, widths.total, fold);
        let is_shown =
            |offset: u64| columns.iter().any(|column| !column.is_fold && column.offsets.start == offset);
        if wanted[..required].iter().all(|(offset, _)| is_shown(*offset)) {
            return columns;
        }
        // The ends of the logs matter more than their words, except for the first record.
        wanted.truncate(required);
        wanted.iter_mut().skip(1).for_each(|record| record.1 = widths.min_record);
        wanted[0].1 = wanted[0].1.min(widths.total / 2.0);
        columns::choose(&wanted, widths.total, space::LOOSE)
    }

    /// The high watermark that a voter knows, unless it is among folded records.
    fn draw_watermark(&self, canvas: &mut Canvas<'_>, voter: &Voter<'_>, columns: &[Column], line: Rect) {
        let Some(hw) = voter.log.hw else { return };
        if !shows_watermarks(self.scene) || voter.health == Health::Down {
            return;
        }
        let Some(column) = columns.iter().find(|column| column.offsets.end == hw.0) else { return };
        let edge = column.within(line).inset(0.0, -space::TIGHT);
        let shapes = vec![watermark(edge.at(1.0, 0.0), edge.h)];
        canvas.add(format!("hw {}", voter.id), Layer::Marker, Some(voter.id), shapes);
        canvas.explain(voter.id, |canvas| canvas.stage.count("say.own-hw", hw));
    }

    /// The framed records, each log's last record and each point of divergence, and then the rest of a drawing.
    fn required_offsets(&self, earlier: &[Voter<'_>]) -> Vec<u64> {
        let mut offsets = Vec::new();
        for voters in [self.voters, earlier] {
            offsets.extend(voters.iter().filter_map(|voter| voter.log.end.0.checked_sub(1)));
            for (index, voter) in voters.iter().enumerate() {
                offsets.extend(voters[..index].iter().filter_map(|other| voter.divergence_from(other)));
            }
        }
        offsets.extend(self.focus.records.iter().map(|(_, offset)| *offset));
        if is_drawn(self.scene) {
            let end = self.voters.iter().map(|voter| voter.log.end.0).max().unwrap_or_default();
            offsets.extend((0..end).rev().take(crate::CELLS as usize + 1));
        }
        distinct(offsets)
    }

    fn draw_column(
        &self,
        canvas: &mut Canvas<'_>,
        voter: &Voter<'_>,
        former: &Voter<'_>,
        column: &Column,
        area: Rect,
    ) {
        let id = voter.id;
        let offset = column.offsets.start;
        let is_removed = offset >= voter.log.end.0;
        let holder = if is_removed && !self.scene.is_peer(id) { former } else { voter };
        if offset >= holder.log.end.0 {
            return;
        }
        // Records that a snapshot has replaced look like folded ones.
        let epoch = if column.is_fold { None } else { holder.epoch_at(offset) };
        let Some(epoch) = epoch else {
            let paint = if is_removed { Paint::Bad } else { Paint::Quiet };
            let dots = Shape::icon(DOTS, area.middle(), (area.w / DOTS_WIDTH).min(1.0), paint);
            let last = column.offsets.end.min(holder.log.end.0) - 1;
            // A run within one epoch has its colour.
            let epoch = holder.epoch_at(offset).filter(|epoch| holder.epoch_at(last) == Some(*epoch));
            let is_coloured = !is_removed && voter.health != Health::Down && area.w >= space::WIDE;
            let fill = if is_coloured {
                epoch.map(|epoch| Paint::Record(canvas.palette.colour(epoch)))
            } else {
                None
            };
            let ground =
                Shape::rect(area.inset(space::HAIR, 0.0), radius::RECORD, fill.unwrap_or(Paint::None));
            let shapes = vec![ground.faded(0.55), dots];
            canvas.add(format!("record {id} fold {offset}"), Layer::Record, Some(id), shapes);
            let key = if is_removed { "removed" } else { "say.folded" };
            return canvas.explain_at(id, Offset(offset), |canvas| {
                canvas.stage.at_offsets(offset, last, canvas.stage.text(key))
            });
        };
        let area = area.inset(space::HAIR, 0.0);
        let is_committed = !is_removed && voter.has_committed(offset, self.voters);
        let mut shapes =
            Vec::from(parts::record_body(area, Paint::Record(canvas.palette.colour(epoch)), is_committed));
        if voter.health == Health::Down && !canvas.is_drawn {
            shapes[0].fill = Paint::Line;
        }
        if is_removed {
            shapes = vec![parts::empty_outline(area)];
        } else if is_committed && self.scene.belief.is_none() && voter.is_overruled(offset, self.voters) {
            shapes[0].stroke = (Paint::Bad, stroke::MEDIUM);
        }
        let ink = if is_removed { Paint::Bad } else { Paint::Ink };
        let cell = voter.cell(offset);
        let decision = if is_removed { None } else { self.decision(id, offset) };
        shapes.extend(record_texts(canvas, area, epoch, decision.as_deref(), ink));
        canvas.landmark(Landmark::Record(self.scene.stage.subject.partition(), id, Offset(offset)), area);
        canvas.picture.items.push(Item {
            title: cell.and_then(|cell| cell.metadata).unwrap_or_default(),
            ..Item::new(format!("record {id} {offset} {epoch}"), Layer::Record, Some(id), shapes)
        });
        canvas.explain_at(id, Offset(offset), |canvas| {
            let stage = canvas.stage;
            let state = if is_removed { stage.text("removed") } else { stage.commit_state(is_committed) };
            stage
                .at_offset(Offset(offset), [decision.unwrap_or_default(), stage.count("epoch", epoch), state])
        });
        if let Some((partition, cell)) = self.scene.stage.subject.partition().zip(cell) {
            let label =
                parts::record_label(canvas, cell, Look { committed: is_committed, ..Look::default() });
            canvas.target(Hit::Record(partition, id, cell.offset), area, label);
        }
        if self.focus.records.contains(&(id, offset)) {
            let frame = Shape::rect(area, radius::RECORD, Paint::None).edged(self.focus.tone, stroke::THICK);
            canvas.add(format!("focus {id} {offset}"), Layer::Marker, Some(id), vec![frame]);
        }
    }
}

/// The columns of a partition's log: the `required` offsets, and then as many as fit before each of them.
fn numbered_columns(required: Vec<u64>, widths: Widths) -> Vec<Column> {
    let fold = if widths.total >= MIN_COLUMNS * widths.record { space::WIDE } else { space::NORMAL };
    let folds = required.iter().filter(|offset| **offset > 0 && !required.contains(&(**offset - 1))).count();
    let share = (widths.total - folds as f64 * fold) / required.len() as f64;
    let width = share.floor().clamp(widths.min_record, widths.record);
    let before = |distance| required.iter().filter_map(move |offset| offset.checked_sub(distance));
    let wanted = (0..=u64::from(crate::CELLS)).flat_map(before).map(|offset| (offset, width));
    columns::choose(&wanted.collect::<Vec<_>>(), widths.total, fold)
}

/// A lesson has its own words for a commit, and a point of view does not know the others' watermarks.
fn shows_watermarks(scene: &Scene<'_, '_>) -> bool {
    scene.stage.hidden.is_empty() && scene.belief.is_none() && scene.stage.subject.partition().is_none()
}

pub(super) fn watermark(top: Point, height: f64) -> Shape {
    Shape::curve(Curve::line(top, top.by(0.0, height)), Paint::Ink, stroke::MEDIUM)
}

/// The line of the records on a shelf.
fn on_shelf(shelf: Rect) -> Rect {
    shelf.inset(space::HAIR + 1.0, space::TIGHT)
}

/// Whether the logs start from a drawing, and are shown whole.
pub(super) fn is_drawn(scene: &Scene<'_, '_>) -> bool {
    scene.is_drawn && scene.stage.subject.partition().is_some()
}

/// A decision on one line, or on two of similar length in a record of this height.
fn decision_lines(text: &str, size: f64, height: f64) -> Vec<String> {
    let has_two_lines = height >= 2.0 * line_height(size) - space::HAIR;
    // A number stays with its name.
    let is_break =
        |index: &usize| has_two_lines && !text[index + 1..].starts_with(|it: char| it.is_ascii_digit());
    let breaks = text.match_indices(' ').map(|(index, _)| index).filter(is_break);
    let halves = breaks.map(|index| vec![text[..index].to_owned(), text[index + 1..].to_owned()]);
    let width = |lines: &Vec<String>| lines.iter().map(|line| bold_width_of(line, size) as u32).max();
    halves.min_by_key(width).unwrap_or_else(|| vec![text.to_owned()])
}

/// The epoch of a record, followed by its decision if that fits.
fn record_texts(
    canvas: &Canvas<'_>,
    area: Rect,
    epoch: u32,
    decision: Option<&str>,
    ink: Paint,
) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let epoch = format!("e{epoch}");
    let mut rest = area;
    let start = rest.cut_left(width_of(&epoch, size) + space::NORMAL);
    let lines = decision.map(|text| decision_lines(text, size, area.h));
    let Some(lines) = lines.filter(|lines| lines.iter().all(|line| bold_width_of(line, size) <= rest.w))
    else {
        let text = Shape::text(area.middle(), epoch, size, ink).centred();
        return vec![if canvas.partition.is_some() || decision.is_some() { text.bold() } else { text }];
    };
    let pitch = line_height(size).min(area.h / lines.len() as f64);
    let rows = rest.rows(lines.len(), pitch, 0.0);
    let texts = lines
        .into_iter()
        .zip(rows)
        .map(|(text, row)| Shape::text(row.middle(), text, size, ink).bold().centred());
    [Shape::text(start.at(1.0, 0.5), epoch, size, ink).aligned(1.0)].into_iter().chain(texts).collect()
}

fn draw_ruler(canvas: &mut Canvas<'_>, columns: &[Column], line: Rect) {
    let size = canvas.fonts.small;
    for column in columns {
        let area = column.within(line).inset(1.0, 0.0);
        let first = column.offsets.start;
        let last = column.offsets.end - 1;
        let text = if first == last {
            fit_number(&first.to_string(), area.w, size)
        } else {
            format!("{first}–{last}")
        };
        // The range at the start of a log may reach beyond its shelf.
        let excess = (width_of(&text, size) + space::HAIR - area.w).max(0.0);
        let allowed =
            if column.offsets == columns[0].offsets && !canvas.narrow { space::LOOSE } else { space::HAIR };
        if excess <= allowed {
            let number =
                Shape::text(area.middle().by(-excess / 2.0, 0.0), text, size, Paint::Quiet).centred();
            canvas.add(format!("ruler {first} {last}"), Layer::Note, None, vec![number]);
            canvas.omit();
        }
    }
}
