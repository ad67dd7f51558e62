//! KRaft's store: the records of the metadata log, and how far they are committed.

use super::lines::{self, Content, Heights, Line, Wishes};
use super::plan::Plan;
use super::ports::{Concern, Ports};
use super::{Context, bars, draw_title, emphasise, verdict};
use crate::Stage;
use crate::geometry::{Curve, Point, Rect};
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::parts::facts::{self, Fact};
use crate::parts::slots::Align;
use crate::picture::icons::SNAPSHOT;
use crate::picture::layout::{line_height, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::metadata::state::{LogReplica, LogStore, Store};
use crate::state::metadata::wording;
use crate::text::{bold_width_of, width_of};
use kraftscope_core::beats::{Beat, Kind, METADATA_PARTITION};
use kraftscope_core::id::Offset;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::view::records::record_type_in;
use kraftscope_words::capital;
use kraftscope_words::words::Words;
use std::ops::Range;

const TALL: Heights = Heights { record: 48.0, typed_record: 54.0, fold: 29.0, snapshot: 96.0 };
const WIDE: Heights = Heights { record: 34.0, typed_record: 46.0, fold: 21.0, snapshot: 82.0 };
const NARROW: Heights = Heights { record: 24.0, typed_record: 34.0, fold: 16.0, snapshot: 62.0 };
/// From this height of the store, its lines are [`TALL`].
const TALL_FROM: f64 = 520.0;
/// From this width, the header also names the column of offsets.
const RULER_TITLE_FROM: f64 = 310.0;
const TOPIC: &str = "__cluster_metadata";

struct Panel<'p> {
    context: &'p Context<'p>,
    log: &'p LogStore,
    /// The width of the column of offsets.
    ruler: f64,
}

/// What the box of a line shows.
struct Entry {
    title: String,
    /// Nothing, one line, or several for a snapshot.
    subtitle: String,
    is_committed: bool,
    edge: Paint,
    is_dimmed: bool,
}

/// Draws the log, and returns where wires end.
pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, log: &LogStore, plan: &Plan) -> Ports {
    let stage = &context.stage;
    let size = canvas.fonts.small;
    let (heights, padding) = match plan.store.h {
        _ if canvas.narrow => (NARROW, space::TIGHT),
        TALL_FROM.. => (TALL, space::LOOSE),
        _ => (WIDE, space::LOOSE),
    };
    let margin = padding / 2.0;
    let band = canvas.fonts.label_height(1);
    let mut inner = plan.store.inset(padding, 0.0);
    let mut columns = inner.cut_right(bars::width(log, inner.w));
    inner.cut_right(margin);
    let title = Rect { w: inner.w, x: inner.x, ..plan.store_title };
    let spare =
        draw_title(context, canvas, title, stage.text("metadata-log"), &Fact::new(TOPIC, Paint::Quiet));
    let legend = stage.text("meta.on-controller");
    if width_of(&legend, size) + space::WIDE <= spare {
        let legend = Shape::text(title.at(1.0, 0.5), legend, size, Paint::Quiet).aligned(1.0);
        canvas.add("bars title", Layer::Note, None, vec![legend]);
        canvas.omit();
    }

    let widest = log.replicas.iter().map(|replica| replica.end.0).fold(10, u64::max);
    let panel = Panel { context, log, ruler: width_of(&format!("{widest}–{widest}"), size) + padding };
    panel.draw_header(canvas, inner.cut_top(band));
    inner.cut_top(margin - space::HAIR);
    let top = inner.cut_top(margin).y;
    // The verdict follows the last line.
    inner.cut_bottom(band + margin + space::HAIR);
    let first_line = inner.y;

    // The controllers' wires are below the final shelf from the start, so that it does not grow across them.
    let final_height = match &context.outcome.store {
        Store::Log(outcome) if !std::ptr::eq(context.outcome, context.metadata) => {
            let lines = visible_lines(context, outcome, heights, inner.h);
            lines.iter().map(|line| heights.of(line)).sum::<f64>() + tail_height(outcome, heights)
        }
        _ => 0.0,
    };
    let mut rows = Vec::new();
    for line in visible_lines(context, log, heights, inner.h) {
        let row = inner.cut_top(heights.of(&line));
        panel.draw_line(canvas, &line, row);
        rows.push((line.offsets, row));
    }
    panel.draw_compaction(canvas, &rows);
    panel.draw_watermark(canvas, &rows, plan.store);
    let tail = divergent(log).map(|replica| {
        let row = inner.cut_top(heights.typed_record);
        panel.draw_tail(canvas, replica, row);
        (replica.node, row)
    });
    let shelf = Rect { y: top, h: inner.y + margin - top, ..plan.store };
    columns.y = plan.store_title.y;
    columns.h = shelf.bottom().max(first_line + final_height + margin) - columns.y;
    let width = if canvas.narrow { columns.right() } else { inner.right() } - shelf.x;
    verdict::draw(context, canvas, log, Rect::new(shelf.x, shelf.bottom() + space::HAIR, width, band));
    let rows = rows.into_iter().map(|(offsets, row)| (Concern::Records(offsets), row)).collect();
    let mut ports =
        Ports { shelf, rows, remainder: Rect { y: inner.y, h: 0.0, ..shelf }, voters: Vec::new() };
    ports.voters = bars::Bars { context, log, ports: &ports, tail }.draw(canvas, columns);
    ports
}

/// The lines that fit in this height, above a divergent tail.
fn visible_lines(context: &Context<'_>, log: &LogStore, heights: Heights, height: f64) -> Vec<Line> {
    let stage = &context.stage;
    let selected = match stage.viewer.selected {
        _ if context.scene.beat.is_some_and(|beat| beat.kind == Kind::Snapshot) && log.start > Offset(0) => {
            Some(Offset(0))
        }
        Some(Hit::Record(METADATA_PARTITION, _, offset)) => Some(offset),
        _ => None,
    };
    let focus = &context.focus.offsets;
    let wishes = Wishes {
        selected,
        focus: (!focus.is_empty()).then_some(focus.start),
        has_details: stage.viewer.details,
        is_lapse: context.scene.beat.is_some_and(Beat::is_lapse),
    };
    let mut lines = lines::choose(log, wishes, heights, height - tail_height(log, heights));
    lines.retain(|line| !line.offsets.is_empty());
    lines
}

/// The controller whose divergent tail is drawn.
fn divergent(log: &LogStore) -> Option<&LogReplica> {
    let replicas = log.replicas.iter().filter(|replica| replica.shared_end < replica.end);
    replicas.max_by_key(|replica| replica.orphan.is_some())
}

fn tail_height(log: &LogStore, heights: Heights) -> f64 {
    if divergent(log).is_some() { heights.typed_record } else { 0.0 }
}

impl Panel<'_> {
    /// Says whose log this is. The controllers' labels take its place.
    fn draw_header(&self, canvas: &mut Canvas<'_>, mut line: Rect) {
        let stage = &self.context.stage;
        if line.w >= RULER_TITLE_FROM {
            let at = line.cut_left(self.ruler + space::NORMAL).at(0.0, 0.5);
            canvas.add(
                "ruler",
                Layer::Note,
                None,
                vec![Shape::text(at, stage.text("offset"), canvas.fonts.small, Paint::Quiet)],
            );
            canvas.omit();
        }
        let owner = stage.words.node(self.log.owner);
        let mut controllers = self.context.scene.view.controllers.iter();
        let fact = if controllers.any(|controller| controller.id == self.log.owner && controller.active) {
            Fact::new(stage.count("meta.owner.active", &owner), Paint::Quiet)
        } else {
            Fact::new(stage.count("meta.owner.inactive", &owner), Paint::Bad)
        };
        let fact = fact.or_brief(stage.count("meta.owner", &owner));
        canvas.reserve_slot(Place::Controllers, line, Align::Right);
        facts::add(canvas, Place::Controllers, line, facts::in_line(&[fact], line, canvas.fonts.small));
    }

    fn draw_line(&self, canvas: &mut Canvas<'_>, line: &Line, row: Rect) {
        let stage = &self.context.stage;
        let Line { offsets, content } = line;
        let concern = Concern::Records(offsets.clone());
        let is_dimmed = self.context.focus.is_dimmed(&concern);
        let edge = if self.context.focus.has(&concern) { Paint::Heart } else { Paint::None };
        match content {
            Content::Fold => {
                self.draw_fold(canvas, offsets, row);
            }
            Content::Snapshot => {
                let records = self.log.disk.snapshots.latest().map_or(&[][..], |snapshot| &snapshot.records);
                let title = stage.count("meta.snapshot", wording::last(offsets.end));
                let entry = Entry {
                    title,
                    subtitle: wording::snapshot(stage, records),
                    is_committed: true,
                    edge,
                    is_dimmed,
                };
                let icon = Shape::icon(
                    SNAPSHOT,
                    row.at(1.0, 0.18).by(-space::LOOSE - space::HAIR, 0.0),
                    0.7,
                    Paint::Heart,
                );
                let (area, label) = self.draw_entry(canvas, "record snapshot", offsets, row, entry);
                canvas.add("record icon", Layer::Record, None, vec![icon]);
                canvas.target(Hit::Record(METADATA_PARTITION, self.log.owner, Offset(0)), area, label);
            }
            Content::Records | Content::TypedRecords => {
                let (title, class) = self.describe(offsets);
                let is_typed = *content == Content::TypedRecords;
                let subtitle = if is_typed { class.clone() } else { String::new() };
                let entry = Entry {
                    title,
                    subtitle,
                    is_committed: offsets.end <= self.log.committed,
                    edge,
                    is_dimmed,
                };
                let (area, mut label) = self.draw_entry(canvas, "record line", offsets, row, entry);
                if !is_typed {
                    label = format!("{label}{}{class}", canvas.stage.text("say.comma"));
                }
                canvas.target(Hit::Record(METADATA_PARTITION, self.log.owner, offsets.start), area, label);
            }
        }
    }

    /// What these records say, and their type.
    fn describe(&self, offsets: &Range<Offset>) -> (String, String) {
        let stage = &self.context.stage;
        let first = self.log.record(offsets.start);
        let kind = record_type_in(self.context.scene.view.release, first);
        let changes = self.log.changes_in(offsets);
        if changes.len() == 1 {
            return (wording::record(stage, first), kind.to_owned());
        }
        let brokers = changes.iter().map_while(|offset| match *self.log.record(*offset) {
            MetadataRecord::RegisterBroker { broker, .. }
            | MetadataRecord::BrokerRegistrationChange { broker, .. } => Some(broker),
            _ => None,
        });
        let brokers = wording::numbers(&kraftscope_words::caption::distinct(brokers));
        let title = match first {
            MetadataRecord::RegisterBroker { .. } => stage.count("meta.registered", brokers),
            MetadataRecord::BrokerRegistrationChange { .. } => stage.count("meta.unfenced", brokers),
            _ => stage.count("meta.more-partitions", changes.len()),
        };
        (title, format!("{kind} × {}", changes.len()))
    }

    /// A fold that hides records leads to the latest of them.
    fn draw_fold(&self, canvas: &mut Canvas<'_>, offsets: &Range<Offset>, row: Rect) {
        let stage = &self.context.stage;
        let hidden = self.log.changes_in(offsets);
        let text = match hidden.len() {
            _ if offsets.start < self.log.start => stage.text("meta.fold.snapshot"),
            0 => stage.text("meta.fold.empty"),
            _ if hidden.last() < lines::startup_ends(self.log).last() => stage.text("meta.fold.startup"),
            count => stage.count("meta.fold.records", count),
        };
        if let Some(latest) = hidden.last() {
            canvas.target(Hit::Record(METADATA_PARTITION, self.log.owner, *latest), row, text.clone());
        }
        let at = row.at(0.0, 0.45);
        let indent = self.ruler + space::NORMAL;
        let shapes = vec![
            self.offsets(canvas, offsets, at),
            Shape::text(at.by(indent, 0.0), text, canvas.fonts.small, Paint::Quiet).fitted(row.w - indent),
        ];
        canvas.add(format!("record fold {}", offsets.start), Layer::Record, None, shapes);
    }

    /// A line's offsets, flush right in the ruler that starts at this point.
    fn offsets(&self, canvas: &Canvas<'_>, offsets: &Range<Offset>, start: Point) -> Shape {
        let gap = if canvas.narrow { space::TIGHT } else { space::LOOSE };
        Shape::text(
            start.by(self.ruler - gap, 0.0),
            wording::offsets(offsets),
            canvas.fonts.small,
            Paint::Quiet,
        )
        .aligned(1.0)
    }

    /// The records that a controller has instead of those in the drawn log.
    fn draw_tail(&self, canvas: &mut Canvas<'_>, replica: &LogReplica, row: Rect) {
        let stage = &self.context.stage;
        let (offset, title) = match &replica.orphan {
            Some((offset, record, names)) => (
                *offset,
                wording::record(&Stage { words: Words { topics: names, ..stage.words }, ..*stage }, record),
            ),
            None => (replica.shared_end, stage.text("meta.fold.empty")),
        };
        let subtitle = capital(&stage.count("meta.diverged", stage.words.node(replica.node)));
        let entry = Entry { title, subtitle, is_committed: false, edge: Paint::Bad, is_dimmed: false };
        let (area, label) =
            self.draw_entry(canvas, "record tail", &(replica.shared_end..replica.end), row, entry);
        canvas.target(Hit::Record(METADATA_PARTITION, replica.node, offset), area, label);
    }

    /// Returns the area of the box, and what a screen reader says about it.
    fn draw_entry(
        &self,
        canvas: &mut Canvas<'_>,
        key: &str,
        offsets: &Range<Offset>,
        mut row: Rect,
        entry: Entry,
    ) -> (Rect, String) {
        let stage = &self.context.stage;
        let fonts = canvas.fonts;
        let Entry { title, subtitle, is_committed, edge, is_dimmed } = entry;
        let state = stage.text(if is_committed { "committed" } else { "uncommitted" });
        let spoken: Vec<&str> =
            [&title, &subtitle, &state].into_iter().flat_map(|text| text.lines()).collect();
        let label = format!(
            "{}: {}",
            stage.words.offsets(offsets.start, offsets.end),
            spoken.join(&stage.text("say.comma"))
        );
        let ruler = row.cut_left(self.ruler);
        let area = row.inset(0.0, (row.h / 13.0).min(space::TIGHT));
        let text = area.inset(if canvas.narrow { space::TIGHT } else { space::NORMAL }, 0.0);
        let pitch = line_height(fonts.small) - if canvas.narrow { space::HAIR } else { 0.0 };
        let top = text.at(0.0, 0.5).by(0.0, -pitch * subtitle.lines().count() as f64 / 2.0);
        let size = if bold_width_of(&title, fonts.text) <= text.w { fonts.text } else { fonts.small };
        let (body, ink) = if edge == Paint::Bad {
            (parts::record_box(area, Paint::BadBed), Paint::Bad)
        } else {
            (self.context.tile(area, is_dimmed), Paint::Quiet)
        };
        let [_, hatch, mut outline] = parts::record_body(area, Paint::None, is_committed);
        if edge != Paint::None {
            outline.stroke = (edge, if canvas.narrow { stroke::THIN } else { stroke::MEDIUM });
        }
        let mut shapes = vec![
            body,
            hatch,
            outline,
            self.offsets(canvas, offsets, ruler.at(0.0, 0.5)),
            emphasise(Shape::text(top, wording::abridged(title, text.w, size), size, Paint::Ink), is_dimmed)
                .fitted(text.w),
        ];
        for (index, line) in (1..).zip(subtitle.lines()) {
            let line = wording::abridged(line.to_owned(), text.w, fonts.small);
            shapes.push(
                Shape::text(top.by(0.0, f64::from(index) * pitch), line, fonts.small, ink).fitted(text.w),
            );
        }
        canvas.add(format!("{key} {}", offsets.start), Layer::Record, None, shapes);
        (area, label)
    }

    /// In the beat that takes a snapshot, a box around the lines that it replaces shrinks to the snapshot's own line.
    /// The log would otherwise be blank after those lines have faded out, until the snapshot fades in.
    fn draw_compaction(&self, canvas: &mut Canvas<'_>, rows: &[(Range<Offset>, Rect)]) {
        let Store::Log(outcome) = &self.context.outcome.store else { return };
        let mut replaced =
            rows.iter().filter(|(offsets, _)| offsets.start < outcome.start).map(|(_, row)| row);
        let Some(first) = replaced.next() else { return };
        let last = replaced.next_back().unwrap_or(first);
        let area =
            Rect::spanning(first.at(0.0, 0.0).by(self.ruler, 0.0), last.at(1.0, 1.0)).inset(0.0, space::HAIR);
        // It has to be in both pictures to move, but a snapshot that has been folded away has no box.
        let is_compacting = self.log.start < outcome.start;
        let opacity = if is_compacting {
            1.0
        } else if area.h > TALL.fold {
            0.2
        } else {
            0.0
        };
        let ground = parts::record_box(area, self.context.ground).faded(opacity);
        canvas.add("compaction", Layer::Body, None, vec![ground]);
    }

    /// The line below the committed records.
    fn draw_watermark(&self, canvas: &mut Canvas<'_>, rows: &[(Range<Offset>, Rect)], store: Rect) {
        let Some((_, row)) = rows.iter().rfind(|(offsets, _)| offsets.start < self.log.committed) else {
            return;
        };
        let line = Curve::line(Point::new(store.x, row.bottom()), Point::new(store.right(), row.bottom()));
        canvas.add("watermark", Layer::Body, None, vec![Shape::curve(line, Paint::Ink, stroke::MEDIUM)]);
    }
}
