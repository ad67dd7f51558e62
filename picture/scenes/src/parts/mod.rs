//! What several scenes draw: icons, records, pills and session rings.

pub(crate) mod beside;
pub(crate) mod canvas;
pub(crate) mod card;
pub(crate) mod clients;
pub mod controls;
pub(crate) mod conventions;
pub(crate) mod countdown;
pub(crate) mod election;
pub mod emblem;
pub(crate) mod facts;
pub(crate) mod figure;
pub(crate) mod gauges;
pub(crate) mod ground;
pub(crate) mod guesses;
pub(crate) mod handles;
pub(crate) mod landmarks;
pub(crate) mod links;
pub(crate) mod meaning;
mod numbered;
pub(crate) mod phases;
pub(crate) mod portrait;
pub(crate) mod ring;
pub(crate) mod second_hand;
pub(crate) mod sites;
pub(crate) mod slots;
pub(crate) mod small_record;
pub(crate) mod split;
pub(crate) mod stranded;
pub(crate) mod strip;
pub(crate) mod tally;
pub(crate) mod tier;
pub(crate) mod token;
pub(crate) mod tracks;
pub(crate) mod voter;
pub(crate) mod wires;

use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::picture::icons::{CORNER, CORNER_INSET, HEART, POWER};
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Shape};
use crate::state::committed::is_committed;
use crate::state::partitions::record_lines;
use crate::text::{bold_width_of, fit_number, width_of};
use kraftscope_core::client::transactional::Phase;
use kraftscope_core::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_core::time::Time;
use kraftscope_core::view::{CellView, Health, PartitionView, ProducerView, ReplicaView, TransactionFate};
use kraftscope_words::Sign;
use std::ops::RangeInclusive;

/// The width of a session ring's line, as a part of its radius.
const RIM_SHARE: f64 = 0.34;

/// The colour of a process, which its name also has in captions.
pub(crate) const fn tone(node: NodeId) -> Paint {
    figure::Kind::of(node).tone()
}

/// `down` or `frozen`, for a process that does not run.
pub(crate) fn fault_label(canvas: &Canvas<'_>, health: Health) -> Option<(String, Paint)> {
    match health {
        Health::Up => None,
        Health::Paused => Some((canvas.stage.text("frozen"), Paint::Quiet)),
        Health::Down => Some((canvas.stage.text("down"), Paint::Bad)),
    }
}

/// A broker's [`fault_label`], or `shutting down`.
pub(crate) fn broker_label(canvas: &Canvas<'_>, broker: NodeId, health: Health) -> Option<(String, Paint)> {
    if canvas.stopping.contains(&broker) {
        return Some((canvas.stage.text("cluster.stopping"), Paint::Warning));
    }
    fault_label(canvas, health)
}

/// How a process is drawn, and what ails it. In an incident, an application that is not running is idle, not broken.
pub(crate) fn condition(
    canvas: &Canvas<'_>,
    node: Option<NodeId>,
    health: Health,
) -> (Health, Option<(String, Paint)>) {
    let is_application = canvas.stage.viewer.applications.iter().any(|(client, _)| Some(*client) == node);
    match health {
        Health::Down if is_application => {
            (Health::Paused, Some((canvas.stage.text("not-running"), Paint::Quiet)))
        }
        _ => (health, fault_label(canvas, health)),
    }
}

/// A ring around a heart, which shows how much of a session is left. Without a session, it is invisible.
pub(crate) fn vitals(
    canvas: &mut Canvas<'_>,
    node: NodeId,
    health: Health,
    centre: Point,
    radius: f64,
    left: Option<f64>,
) -> Vec<Shape> {
    if let Some(belief) = &canvas.belief
        && !belief.has_sessions
        && health == Health::Up
    {
        let icon = if node == belief.node { HEART } else { crate::picture::icons::QUESTION };
        return vec![Shape::icon(icon, centre, radius.min(12.0) / 14.0, Paint::Heart)];
    }
    canvas.rings.extend(left.map(|_| (node, centre, radius)));
    if let Some(left) = left {
        canvas.mention(node, |canvas| canvas.stage.count("say.session", (left.min(1.0) * 100.0).round()));
    }
    let width = (radius * RIM_SHARE).max(stroke::MEDIUM);
    let is_stopping = canvas.stopping.contains(&node);
    let (icon, paint) = match health {
        Health::Up if is_stopping => (POWER, Paint::Warning),
        Health::Up if left != Some(0.0) => (HEART, Paint::Heart),
        Health::Up | Health::Paused | Health::Down => (HEART, Paint::Faint),
    };
    let ring = match left {
        Some(..0.4) => Paint::Bad,
        _ if is_stopping => Paint::Amber,
        _ => Paint::Heart,
    };
    let shapes = [
        Shape::new(Form::Arc(centre, radius, 1.0), Paint::Paper).edged(Paint::Line, width),
        Shape::arc(centre, radius, left.unwrap_or(0.0), ring, width),
        Shape::icon(icon, centre.by(0.0, 0.5), radius / 20.0, paint),
    ];
    shapes.map(|shape| shape.faded(f64::from(u8::from(left.is_some())))).into()
}

/// The fraction of the time from `since` to `due` that is left at `now`.
pub(crate) fn remaining(since: Time, due: Time, now: Time) -> f64 {
    due.since(now.max(since)).0 as f64 / due.since(since).0.max(1) as f64
}

/// The fraction of a broker's session that is left, while it has one.
pub(crate) fn session_left(scene: &Scene<'_, '_>, id: NodeId) -> Option<f64> {
    let broker = scene.view.brokers.iter().find(|broker| broker.id == id)?;
    if broker.fenced && broker.health != Health::Up {
        return None;
    }
    let session = broker.session?;
    Some(remaining(session.last_contact, session.expires, scene.time))
}

/// How a record is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Look {
    pub(crate) committed: bool,
    /// The leader's log has something else at its offset.
    pub(crate) diverged: bool,
    /// Its broker is down, or its log directory is offline.
    pub(crate) offline: bool,
}

/// The pale colour of a key.
pub(crate) fn key_paint(key: Text) -> Paint {
    Paint::Record((key.as_str().bytes().map(u32::from).sum::<u32>() % 6) as u8)
}

/// The pale colour of a leader epoch. A lesson that hides epochs has not explained a second colour.
pub(crate) fn epoch_paint(canvas: &Canvas<'_>, epoch: u32) -> Paint {
    Paint::Record(if canvas.stage.hidden.contains(&Sign::Epochs) { 0 } else { canvas.palette.colour(epoch) })
}

/// A record has two lines of text from this height, in ems.
const TWO_LINE_EMS: f64 = 2.2;
/// A record that is taller than this has larger text: a part of its width, within these sizes.
const LARGE_HEIGHT: f64 = 70.0;
const LARGE_TEXT_SHARE: f64 = 0.2;
const LARGE_TEXT: RangeInclusive<f64> = 18.0..=24.0;
/// The greatest share of a record's width that a corner takes.
const MAX_ROUNDNESS: f64 = 0.22;
/// The scale of a record's blue corner, for each unit of the record's size and at most.
const CORNER_SHARE: f64 = 0.04;
const MAX_CORNER_SCALE: f64 = 1.6;

/// The edge of a record that the leader's log does not have.
pub(crate) const DIVERGED_EDGE: (Paint, f64) = (Paint::Bad, stroke::THICK);

/// One record. It always has the same number of shapes, so that it can turn from hatched to solid.
pub(crate) fn record(canvas: &Canvas<'_>, area: Rect, cell: &CellView, look: Look) -> Vec<Shape> {
    let key = cell.record.map(|record| record.key).unwrap_or_default();
    let colour =
        if canvas.by_key && !key.is_empty() { key_paint(key) } else { epoch_paint(canvas, cell.epoch.0) };
    let [_, hatch, edge] = record_body(area, colour, look.committed || cell.removed);
    let (fill, ink, edge) = match (cell.marker, cell.transaction) {
        _ if cell.removed => (Paint::None, Paint::Quiet, edge.edged(Paint::Faint, stroke::MEDIUM).dotted()),
        _ if look.diverged => (colour, Paint::Ink, Shape { stroke: DIVERGED_EDGE, ..edge }),
        (Some(_), _) if !look.committed => (colour, Paint::Ink, edge),
        (Some(TransactionFate::Committed), _) => (Paint::Ok, Paint::Panel, edge),
        (Some(_), _) => (Paint::Bad, Paint::Panel, edge),
        (None, Some(TransactionFate::Open)) => {
            (Paint::WarningBed, Paint::Ink, edge.edged(Paint::Warning, stroke::THIN).dashed())
        }
        (None, Some(TransactionFate::Aborted)) => {
            (Paint::BadBed, Paint::Ink, edge.edged(Paint::Bad, stroke::THIN))
        }
        _ if canvas.has_small_records && small_record::is_no_op(cell) => (Paint::Bed, Paint::Quiet, edge),
        _ if look.offline && !canvas.is_drawn => {
            let outline = if look.committed { Paint::None } else { Paint::Faint };
            (Paint::Line, Paint::Ink, edge.edged(outline, stroke::THIN))
        }
        _ if canvas.has_workload && cell.record.is_some_and(|record| !record.payload.is_empty()) => {
            (colour, Paint::Ink, edge.edged(Paint::Producer, stroke::THICK))
        }
        _ => (colour, Paint::Ink, edge),
    };
    let is_hatched = !look.committed && !cell.removed;
    let texts = if canvas.has_small_records {
        vec![small_record::text(area, cell, ink)]
    } else {
        numbered::texts(canvas, area, cell, ink)
            .unwrap_or_else(|| record_texts(canvas, area, cell, ink))
            .into()
    };
    // The stripes are faint, so a blue corner repeats them where the edge shows a divergence or a transaction.
    let has_corner = is_hatched && !matches!(edge.stroke.0, Paint::Blue | Paint::Faint);
    let scale = (area.w.min(area.h) * CORNER_SHARE).min(MAX_CORNER_SCALE);
    let inset = CORNER_INSET * scale;
    let corner = Shape::icon(CORNER, area.at(1.0, 0.0).by(-inset, inset), scale, Paint::Blue);
    let mut shapes = vec![record_box(area, fill), hatch, edge];
    shapes.extend(texts);
    shapes.push(corner.faded(f64::from(u8::from(has_corner))));
    shapes
}

/// The start of the key of a [`lost_record`].
pub(crate) const LOST_KEY: &str = "record lost";

/// The outline that a lost record leaves, with its value struck through.
pub(crate) fn lost_record(canvas: &Canvas<'_>, area: Rect, value: &str) -> Vec<Shape> {
    let size =
        if width_of(value, canvas.fonts.text) < area.w { canvas.fonts.text } else { canvas.fonts.small };
    let small = canvas.fonts.small;
    // Without the word, an outline in a log looks like a stored record.
    let has_label = area.h >= line_height(size) + line_height(small);
    let middle = area.middle().by(0.0, if has_label { -line_height(small) / 2.0 } else { 0.0 });
    let text = Shape::text(middle, value, size, Paint::Bad).centred().fitted(area.w);
    let width = text.text_area().map_or(0.0, |text| text.w);
    let stroke = Shape::rect(Rect::around(middle.by(0.0, 1.0), width, 1.0), 0.0, Paint::Bad);
    let mut shapes = vec![empty_outline(area), text, stroke];
    if has_label {
        let below = area.middle().by(0.0, line_height(size) / 2.0);
        let label = Shape::text(below, canvas.stage.text("lost.label"), small, Paint::Bad);
        shapes.push(label.bold().centred().fitted(area.w));
    }
    shapes
}

/// The outline of a record that is gone.
pub(crate) fn empty_outline(area: Rect) -> Shape {
    Shape { dashes: "5 5", ..record_box(area, Paint::BadBed).edged(Paint::Bad, stroke::THIN) }
}

/// The ground, the stripes and the edge of a record without its text. Only an uncommitted one shows the last two.
pub(crate) fn record_body(area: Rect, fill: Paint, is_committed: bool) -> [Shape; 3] {
    let outline = if is_committed { Paint::None } else { Paint::Blue };
    [
        record_box(area, fill),
        record_box(area, Paint::Hatch).faded(f64::from(u8::from(!is_committed))),
        record_box(area, Paint::None).edged(outline, stroke::THIN),
    ]
}

/// The shape of a record.
pub(crate) fn record_box(area: Rect, fill: Paint) -> Shape {
    Shape::rect(area, record_radius(area), fill)
}

/// A tiny record has smaller corners, so that it does not look like a sign.
fn record_radius(area: Rect) -> f64 {
    radius::RECORD.min(area.w * MAX_ROUNDNESS)
}

/// The two lines of a record of this size. Either can be empty.
fn record_wording(canvas: &Canvas<'_>, area: Rect, cell: &CellView) -> [String; 2] {
    let size = canvas.fonts.text;
    if cell.removed {
        let text = canvas.stage.text("removed");
        let fits = width_of(&text, canvas.fonts.small) + space::TIGHT <= area.w;
        return [String::new(), if fits { text } else { "✕".to_owned() }];
    }
    if canvas.is_drawn {
        let name = format!("e{}", cell.epoch);
        let fits = width_of(&name, canvas.fonts.small) + space::HAIR <= area.w;
        return [if fits { name } else { cell.epoch.to_string() }, String::new()];
    }
    let (first, second) = record_lines(canvas.stage, cell);
    let has_two_lines = area.h >= TWO_LINE_EMS * size;
    if !second.is_empty() {
        // If there is space for one line only, the value says more than the key.
        let keeps_key = has_two_lines && (canvas.by_key || width_of(&first, size) <= area.w);
        return if keeps_key { [first, second] } else { [second, String::new()] };
    }
    match cell.transaction {
        _ if cell.marker.is_some() || !has_two_lines => [first, second],
        Some(TransactionFate::Open) => [first, canvas.stage.text("open")],
        Some(TransactionFate::Aborted) => [first, canvas.stage.text("aborted")],
        _ => [first, second],
    }
}

fn record_texts(canvas: &Canvas<'_>, area: Rect, cell: &CellView, ink: Paint) -> [Shape; 2] {
    let fonts = canvas.fonts;
    let width = area.w - space::HAIR;
    let [first, second] = record_wording(canvas, area, cell).map(|text| fit_number(&text, width, fonts.text));
    let large = (area.w * LARGE_TEXT_SHARE).clamp(*LARGE_TEXT.start(), *LARGE_TEXT.end()).round();
    let size = if area.h > LARGE_HEIGHT && !cell.removed { large } else { fonts.text };
    let apart = if first.is_empty() || second.is_empty() {
        0.0
    } else {
        line_height(size).min(area.h / 2.0 - 1.0) / 2.0
    };
    let line = |text: &str, dy: f64| {
        let size = if width_of(text, size) <= width { size } else { fonts.small };
        Shape::text(area.middle().by(0.0, dy), text, size, ink).centred().fitted(area.w)
    };
    let title = line(&first, -apart);
    [if bold_width_of(&first, size) <= width { title.bold() } else { title }, line(&second, apart)]
}

/// A record in words.
pub(crate) fn record_label(canvas: &Canvas<'_>, cell: &CellView, look: Look) -> String {
    let (mut first, second) = record_lines(canvas.stage, cell);
    if canvas.is_drawn {
        first = canvas.stage.count("epoch", cell.epoch);
    }
    if let Some([number, _]) = numbered::wordings(canvas, cell) {
        first = canvas.stage.listed([number, first]);
    }
    let state = if cell.removed {
        "removed"
    } else if look.committed {
        "committed"
    } else {
        "uncommitted"
    };
    canvas.stage.at_offset(cell.offset, [format!("{first} {second}"), canvas.stage.text(state)])
}

/// The state of a producer's transaction.
pub(crate) fn transaction(canvas: &Canvas<'_>, producer: &ProducerView) -> Option<(String, Paint)> {
    let (key, paint) = match producer.transaction.as_ref()?.phase {
        Phase::InTransaction => ("transaction.open", Paint::Warning),
        Phase::Committing => ("transaction.committing", Paint::Ok),
        Phase::Aborting => ("transaction.aborting", Paint::Bad),
        Phase::AbortableError | Phase::FatalError => ("transaction.failed", Paint::Bad),
        Phase::Initializing | Phase::Ready => ("transaction.none", Paint::Quiet),
    };
    Some((canvas.stage.text(key), paint))
}

/// A small triangle around `at`, in front of the next offset that a consumer will read.
pub(crate) fn reader_mark(
    canvas: &mut Canvas<'_>,
    consumer: NodeId,
    partition: TopicPartition,
    offset: Offset,
    at: Point,
) {
    // The offset is part of the key, because a triangle that slid along the ruler would cover its numbers.
    let key = format!("reader {consumer} {}-{} {offset}", partition.topic.0, partition.partition);
    let mark = Shape::icon("M0 11-11-9H11Z", at, 0.6, Paint::Consumer).edged(Paint::Panel, 1.0);
    canvas.add(key, Layer::Front, Some(consumer), vec![mark]);
    canvas.explain(Place::Partition(partition), |canvas| {
        canvas.stage.fill("say.reader", &[("node", canvas.name(consumer)), ("n", offset.to_string())])
    });
}

/// The scene of something that does not exist yet, or not any more.
pub(crate) fn absent<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let mut canvas = Canvas::new(scene, 200.0);
    let text = Shape::text(canvas.area.middle(), canvas.stage.text("absent"), 18.0, Paint::Quiet).centred();
    canvas.add("absent", Layer::Body, None, vec![text]);
    canvas
}

/// How a record of a replica is drawn.
pub(crate) fn look(scene: &Scene<'_, '_>, row: &PartitionView, copy: &ReplicaView, cell: &CellView) -> Look {
    let diverged = copy.log.diverges_at.is_some_and(|at| cell.offset >= at);
    let committed = is_committed(&copy.log, cell.offset, row.copies.iter().map(|other| &other.log));
    // A follower also truncates records that it shares with the leader, if they come after a difference.
    let mut leader_cells =
        row.copies.iter().filter(|other| other.is_true_leader).flat_map(|leader| &leader.log.cells);
    let diverged = diverged && !leader_cells.any(|own| (own.offset, own.epoch) == (cell.offset, cell.epoch));
    Look { committed, diverged, offline: scene.health(row.partition, copy) == Health::Down }
}
