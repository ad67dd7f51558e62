//! A partition's row: its name and status, and its replicas in their brokers' columns.

use super::frame::{Flexible, Frame};
use super::legend::Entry;
use super::phrase::{Phrase, advance, align_right};
use super::replica::{self, ALERT};
use super::spacious;
use super::state::{Condition, Row, State};
use super::{Drawing, FONTS, LINE, NAME, describe, slot};
use crate::controls::CARET_WIDTH;
use crate::geometry::{Curve, Rect};
use crate::parts::canvas::{Anchor, Canvas};
use crate::parts::slots::Align;
use crate::picture::icons::CROSS;
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape, idle_key};
use crate::text::fit_partition;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::ReplicaView;
use kraftscope_words::Sign;

/// The usual width of a row's name and status, and the space before them.
pub(super) const NAME_WIDTH: f64 = 150.0;
pub(super) const NAME_PADDING: f64 = space::TIGHT;
/// The line with the name and the status, on a phone.
const TITLE: Flexible = Flexible { min: 22.0, max: 30.0 };
/// The share of that line that the name may take.
const NAME_SHARE: f64 = 0.55;
/// The space above a gutter.
const SPARE: Flexible = Flexible { min: 0.0, max: 14.0 };
const REPLICA: Flexible = Flexible { min: 36.0, max: 46.0 };
/// The width of the count or the sign after a thin row's name, and the sign's scale.
const COUNT_WIDTH: f64 = 30.0;
const SIGN_SCALE: f64 = 0.7;
const HIGHLIGHT_OPACITY: f64 = 0.5;

/// The heights within an open row, from the top.
#[derive(Clone, Copy, Debug)]
pub(super) struct Heights {
    spare: f64,
    title: f64,
    gutter: f64,
    replica: f64,
    slot: Option<f64>,
}

impl Heights {
    pub(super) fn of(frame: Frame, stretch: f64, slot: Option<f64>) -> Heights {
        Heights {
            spare: SPARE.at(stretch),
            title: if frame.is_narrow { TITLE.at(stretch) } else { 0.0 },
            gutter: if frame.is_spacious { spacious::GUTTER.at(stretch) } else { frame.spacing.gutter },
            replica: if frame.is_spacious { spacious::HEIGHT.at(stretch) } else { REPLICA.at(stretch) },
            slot,
        }
    }

    pub(super) fn total(self) -> f64 {
        self.above_replicas() + self.replica + slot::overhang(self.slot)
    }

    pub(super) fn above_replicas(self) -> f64 {
        self.spare + self.title + self.gutter
    }
}

/// The widths within a row.
#[derive(Debug)]
pub(super) struct Columns {
    /// On a phone, the name is above the row and takes no width.
    pub(super) name_width: f64,
    pub(super) brokers: Vec<(NodeId, Rect)>,
    /// The end of a replica that names its broker, where no header does.
    pub(super) host_width: f64,
}

impl Columns {
    /// The replicas of a row with their areas on this line.
    fn replicas<'v>(&self, row: &Row<'v>, line: Rect) -> impl Iterator<Item = (&'v ReplicaView, Rect)> {
        self.brokers.iter().filter_map(move |(broker, column)| {
            let copy = row.view.copies.iter().find(|copy| copy.broker == *broker)?;
            Some((copy, Rect { y: line.y, h: line.h, ..*column }))
        })
    }
}

/// A header or a replica in a column with its share of the gaps on both sides, which its labels may use.
pub(super) fn with_gaps(frame: Frame, card: Rect) -> Rect {
    card.inset((space::HAIR - frame.spacing.column_gap) / 2.0, 0.0)
}

/// How a partition is, in words.
fn status(canvas: &Canvas<'_>, row: &Row<'_>) -> Phrase {
    let n = if row.status == "replica-silent" { row.silent } else { row.sound };
    let args = [("n", n.to_string()), ("of", row.view.replicas.len().to_string())];
    let text = |form: &str| canvas.stage.fill(&format!("row.{}{form}", row.status), &args);
    Phrase::new([text(""), text(".short")], row.condition.paint())
}

fn name(canvas: &Canvas<'_>, row: &Row<'_>, line: Rect) -> Shape {
    let words = &canvas.stage.words;
    let partition = row.view.partition;
    let name =
        if canvas.stage.is_plain() { words.tell("welcome.orders", &[]) } else { words.partition(partition) };
    let name = fit_partition(&name, line.w, NAME);
    Shape::text(line.at(0.0, 0.5), name, NAME, Paint::Ink).bold()
}

fn add_target(drawing: &mut Drawing<'_>, row: &Row<'_>, area: Rect) {
    let description = describe::partition(&drawing.canvas, row.view, status(&drawing.canvas, row).whole());
    drawing.canvas.target(Hit::Partition(row.view.partition), area, description);
}

/// Only the name of a row glows, because its line can be as wide as the scene.
fn anchor(canvas: &mut Canvas<'_>, row: &Row<'_>, name: &Shape) {
    canvas.anchors.extend(name.text_area().map(|area| Anchor { place: row.place(), area }));
}

/// A row with records.
pub(super) fn open(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    columns: &Columns,
    mut area: Rect,
    heights: Heights,
) {
    area.cut_top(heights.spare);
    let title = area.cut_top(heights.title).cut_bottom(LINE);
    area.cut_top(heights.gutter);
    drawing.grid.gutter = heights.gutter;
    let line = area.cut_top(heights.replica);
    if drawing.frame.is_narrow {
        title_above(drawing, row, title, minimum(state, row));
    } else {
        title_beside(
            drawing,
            row,
            Rect { w: columns.name_width - space::NORMAL, ..line },
            heights.slot.and(minimum(state, row)),
        );
    }
    for (copy, card) in columns.replicas(row, line) {
        if drawing.frame.is_spacious {
            spacious::replica(state, drawing, row, copy, card);
        } else {
            replica::open(state, drawing, row, copy, card, columns.host_width);
        }
        let place = Place::replica(row.view.partition, copy.broker);
        slot::hang(drawing, place, with_gaps(drawing.frame, card), heights.slot);
    }
}

/// The minimum ISR of a cluster's only partition. With more rows, it would be repeated in each.
fn minimum(state: &State<'_>, row: &Row<'_>) -> Option<Phrase> {
    let scene = state.scene;
    let is_known = scene.belief.is_none() && scene.shows(Sign::Isr) && scene.shows(Sign::Acks);
    let is_shown = is_known && state.rows.len() == 1 && row.view.replicas.len() > 1 && !state.is_raft();
    is_shown
        .then(|| Phrase::new([scene.stage.count("row.minimum", row.view.min_isr)], Paint::Quiet).optional())
}

/// The `minimum` is below the status, level with the slots of the replicas.
fn title_beside(drawing: &mut Drawing<'_>, row: &Row<'_>, area: Rect, minimum: Option<Phrase>) {
    let mut lines = Rect::around(area.middle(), area.w, 2.0 * LINE);
    // The name is level with a spacious shelf, which is above its words.
    if drawing.frame.is_spacious {
        lines.y = area.y + space::HAIR;
    }
    add_target(drawing, row, lines.grow(space::HAIR));
    lines.cut_right(space::TIGHT);
    let canvas = &mut drawing.canvas;
    let first = lines.cut_top(LINE);
    let name = align_right(name(canvas, row, first), first);
    anchor(canvas, row, &name);
    canvas.add(format!("row {}", row.place()), Layer::Body, None, vec![name]);
    canvas.attribute(row.place());
    lines.cut_top(space::HAIR);
    status_slot(canvas, row, lines, Align::Right);
    if let Some(minimum) = minimum {
        let line = Rect { y: lines.bottom() + space::TIGHT, h: LINE, w: lines.w - CARET_WIDTH, ..lines };
        canvas.add("minimum", Layer::Body, None, vec![align_right(minimum.regular(line), line)]);
    }
}

fn title_above(drawing: &mut Drawing<'_>, row: &Row<'_>, area: Rect, minimum: Option<Phrase>) {
    // The target grows into the gutter below, because a replica can be directly above.
    let target = area.grow(space::HAIR);
    add_target(drawing, row, Rect { h: drawing.canvas.picture.touchable(target).h, ..target });
    let canvas = &mut drawing.canvas;
    let mut line = area.inset(NAME_PADDING, 0.0);
    let name = name(canvas, row, Rect { w: line.w * NAME_SHARE, ..line });
    advance(&mut line, &name, space::LOOSE);
    // The title lies across the columns. A rule separates it from the row above, which is nearer than its own.
    let rule = Shape::curve(Curve::line(area.at(0.0, 0.0), area.at(1.0, 0.0)), Paint::Line, stroke::THIN);
    let ground = Shape::rect(area, 0.0, Paint::Paper);
    canvas.add(format!("rule {}", row.place()), Layer::Ground, None, vec![ground, rule]);
    anchor(canvas, row, &name);
    canvas.add(format!("row {}", row.place()), Layer::Body, None, vec![name]);
    canvas.attribute(row.place());
    status_slot(canvas, row, line, Align::Left);
    if let Some(minimum) = minimum {
        let status = status(canvas, row).bold(line);
        advance(&mut line, &status, space::LOOSE);
        line.cut_right(CARET_WIDTH);
        let text = align_right(minimum.regular(line), line);
        canvas.add(format!("{} minimum", idle_key(row.place())), Layer::Front, None, vec![text]);
        canvas.attribute(row.place());
    }
}

/// A partition's labels are news about its status, so they take its place.
fn status_slot(canvas: &mut Canvas<'_>, row: &Row<'_>, line: Rect, align: Align) {
    canvas.reserve_slot(row.place(), Rect::around(line.middle(), line.w, FONTS.label_height(1)), align);
    let text = status(canvas, row).bold(line);
    canvas.add_idle(row.place(), vec![if align == Align::Right { align_right(text, line) } else { text }]);
}

/// The band behind an open row that the beat is about. It has no edge, which would look like one more track.
pub(super) fn highlight(drawing: &mut Drawing<'_>, row: &Row<'_>, mut area: Rect, heights: Heights) {
    // A spacious gutter is level with the producer.
    area.cut_top(if drawing.frame.is_spacious {
        heights.above_replicas() - space::LOOSE
    } else {
        heights.spare + space::HAIR
    });
    area.y += if drawing.frame.is_narrow { 0.0 } else { space::TIGHT };
    let area = area.inset(-drawing.frame.spacing.padding, 0.0);
    let band = Shape::rect(area, radius::SHELF, Paint::Line).faded(HIGHLIGHT_OPACITY);
    drawing.canvas.add(format!("highlight {}", row.place()), Layer::Wire, None, vec![band]);
}

/// A row in which each replica has only its role.
pub(super) fn thin(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    columns: &Columns,
    area: Rect,
) {
    let line = area.inset(0.0, stroke::THIN);
    let title = Rect { w: columns.name_width - space::NORMAL, ..line };
    add_target(drawing, row, title);
    let mut title = title.inset(NAME_PADDING, 0.0);
    let end = title.cut_right(COUNT_WIDTH);
    let mut name = name(&drawing.canvas, row, title);
    anchor(&mut drawing.canvas, row, &name);
    let paint = row.condition.paint();
    let mut icon = |icon, meaning| {
        drawing.legend.note(Entry::Icon(icon, paint, meaning));
        Shape::icon(icon, end.middle(), SIGN_SCALE, paint)
    };
    let sign = match row.condition {
        _ if state.knows_only_leaders() => icon(crate::picture::icons::QUESTION, "belief.unknown"),
        Condition::Unwritable => {
            name.fill = paint;
            icon(CROSS, "legend.unwritable")
        }
        // The ISR still has all its members, which would look healthy as a number.
        Condition::Waiting => icon(ALERT, "legend.silent"),
        Condition::Degraded | Condition::Healthy => {
            let count = format!("{}/{}", row.sound, row.view.replicas.len());
            align_right(Phrase::new([count], paint).regular(end), end)
        }
    };
    let opacity = if state.is_lit(row.view.partition) { HIGHLIGHT_OPACITY } else { 0.0 };
    let ground = Shape::rect(area.inset(-space::SNUG, 0.0), radius::RECORD, Paint::Record(0)).faded(opacity);
    drawing.canvas.add(format!("thin {}", row.place()), Layer::Body, None, vec![ground, name, sign]);
    drawing.canvas.attribute(row.place());
    for (copy, card) in columns.replicas(row, line) {
        replica::thin(state, drawing, row, copy, card);
    }
}
