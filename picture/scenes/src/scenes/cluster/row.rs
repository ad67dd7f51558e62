//! A partition's name and status, and the one open row of replicas below the tiles.

use super::frame::Frame;
use super::phrase::{Phrase, advance};
use super::state::{Row, State};
use super::{Drawing, FONTS, LINE, NAME, SMALL, describe};
use crate::controls::CARET_WIDTH;
use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas};
use crate::parts::slots::Align;
use crate::picture::layout::space;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::{bold_width_of, fit_partition};
use kraftscope_core::id::NodeId;
use kraftscope_words::Sign;

/// The space before a row's name.
pub(super) const NAME_PADDING: f64 = space::TIGHT;
/// The height of the line with the name and the status.
const TITLE: f64 = 22.0;
/// The share of that line that the name may take.
const NAME_SHARE: f64 = 0.55;
const REPLICA: f64 = 36.0;

/// The height of the open row without its slots.
pub(super) fn height(frame: Frame) -> f64 {
    REPLICA + frame.spacing.gutter + TITLE
}

/// How a partition is, in words.
pub(super) fn status(canvas: &Canvas<'_>, row: &Row<'_>) -> Phrase {
    let n = if row.status == "replica-silent" { row.silent } else { row.sound };
    let args = [("n", n.to_string()), ("of", row.view.replicas.len().to_string())];
    let text = |form: &str| canvas.stage.fill(&format!("row.{}{form}", row.status), &args);
    let awaited = (row.status == "commit-waits").then(|| awaited(canvas, row)).flatten();
    Phrase::new(awaited.into_iter().chain([text(""), text(".short")]), row.condition.paint())
}

/// `waits for broker 2`, if the leader knows which followers lack its last record.
fn awaited(canvas: &Canvas<'_>, row: &Row<'_>) -> Option<String> {
    let leader = row.view.shown()?;
    let behind =
        leader.followers.iter().filter(|follower| follower.counts && follower.leo < Some(leader.log.end));
    let brokers: Vec<NodeId> = behind.map(|follower| follower.broker).collect();
    (!brokers.is_empty()).then(|| canvas.stage.count("belief.waits-for", canvas.stage.words.list(&brokers)))
}

pub(super) fn name(canvas: &Canvas<'_>, row: &Row<'_>, line: Rect) -> Shape {
    let words = &canvas.stage.words;
    let partition = row.view.partition;
    let name =
        if canvas.stage.is_plain() { words.tell("welcome.orders", &[]) } else { words.partition(partition) };
    let size = if bold_width_of(&name, NAME) <= line.w { NAME } else { SMALL };
    Shape::text(line.at(0.0, 0.5), fit_partition(&name, line.w, size), size, Paint::Ink).bold()
}

pub(super) fn add_target(drawing: &mut Drawing<'_>, row: &Row<'_>, area: Rect) {
    let description = describe::partition(&drawing.canvas, row.view, status(&drawing.canvas, row).whole());
    drawing.canvas.target(Hit::Partition(row.view.partition), area, description);
}

/// Only the name of a row glows, because its line can be as wide as the scene.
pub(super) fn anchor(canvas: &mut Canvas<'_>, row: &Row<'_>, name: &Shape) {
    canvas.anchors.extend(name.text_area().map(|area| Anchor { place: row.place(), area }));
}

/// Draws the title of the open row, and returns the line of its replicas.
pub(super) fn open(drawing: &mut Drawing<'_>, row: &Row<'_>, mut area: Rect) -> Rect {
    let title = area.cut_top(TITLE).cut_bottom(LINE);
    // The target grows into the gutter below, because a replica can be directly above.
    let target = title.grow(space::HAIR);
    add_target(drawing, row, Rect { h: drawing.canvas.picture.touchable(target).h, ..target });
    let canvas = &mut drawing.canvas;
    let mut line = title.inset(NAME_PADDING, 0.0);
    let name = name(canvas, row, Rect { w: line.w * NAME_SHARE, ..line });
    advance(&mut line, &name, space::LOOSE);
    anchor(canvas, row, &name);
    canvas.add(format!("row {}", row.place()), Layer::Body, None, vec![name]);
    canvas.attribute(row.place());
    // A partition's labels are news about its status, so they take its place.
    canvas.reserve_slot(row.place(), Rect::around(line.middle(), line.w, FONTS.label_height(1)), Align::Left);
    canvas.add_idle(row.place(), vec![status(canvas, row).bold(line)]);
    area.cut_top(drawing.frame.spacing.gutter);
    area.cut_top(REPLICA)
}

/// The minimum ISR of a cluster's only partition. With more rows, it would be repeated in each.
pub(super) fn minimum(state: &State<'_>, row: &Row<'_>) -> Option<Phrase> {
    let scene = state.scene;
    let is_known = scene.belief.is_none() && scene.shows(Sign::Isr) && scene.shows(Sign::Acks);
    let is_shown = is_known && state.rows.len() == 1 && row.view.replicas.len() > 1 && !state.is_raft();
    is_shown
        .then(|| Phrase::new([scene.stage.count("row.minimum", row.view.min_isr)], Paint::Quiet).optional())
}

/// A phrase after a text, if `line` has room for it and for the caret of a setting.
pub(super) fn after(text: &Shape, phrase: &Phrase, line: Rect) -> Shape {
    let before = text.text_area().unwrap_or(line);
    let x = before.right() + space::LOOSE;
    phrase.regular(Rect { x, w: line.right() - CARET_WIDTH - x, ..before })
}
