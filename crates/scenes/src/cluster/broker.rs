//! A broker as the header of a column or as a tile: its session, its name, its status and its limits.

use super::legend::{self, Entry};
use super::state::State;
use super::{LINE, NAME, Phrase, SMALL, describe, links, seconds};
use crate::canvas::{Anchor, Canvas, Outline};
use crate::geometry::{Point, Rect};
use crate::picture::{GAUGE_KEY, Hit, Layer, Paint, Shape};
use crate::{gauges, parts};
use kraftscope_core::view::{BrokerPhase, BrokerView, Health};

/// The height of a header, and what a gauge adds to it.
const HEADER: f64 = 50.0;
const GAUGE: f64 = 42.0;
/// From this width a header has a large ring beside its two lines.
const WIDE: f64 = 168.0;

pub(super) fn header_height(state: &State<'_, '_, '_>) -> f64 {
    let has_gauges = state.view.brokers.iter().any(|it| state.scene.has_gauges(it.id));
    HEADER + if has_gauges { GAUGE } else { 0.0 }
}

/// What is wrong with a broker, if anything is.
fn problem(state: &State<'_, '_, '_>, canvas: &Canvas<'_>, broker: &BrokerView) -> Option<Phrase> {
    let is_recovering = state.scene.machine(broker.id).is_some_and(|it| it.task.is_some());
    let cause = match (broker.health, broker.phase) {
        _ if is_recovering => return Some(Phrase::new([canvas.say("recovering")], Paint::Lead)),
        (Health::Down, BrokerPhase::Starting) => {
            return Some(Phrase::new([canvas.say("cluster.starting")], Paint::Lead));
        }
        (Health::Down, _) => Some(canvas.say("down")),
        (Health::Paused, _) => Some(canvas.say("frozen")),
        _ if state.is_isolated(broker.id) => Some(canvas.say("no-network")),
        _ if state.is_cut_from_control(broker.id) => Some(canvas.say("cluster.link.cut")),
        _ => None,
    };
    let effect = match broker.session {
        _ if broker.fenced && state.view.ensemble.is_some() => Some(canvas.say("cluster.no-session")),
        _ if broker.fenced => Some(canvas.say("fenced")),
        Some(session) if cause.is_some() => {
            Some(canvas.count("cluster.silent", seconds(state.scene.time.since(session.last_contact))))
        }
        _ => None,
    };
    let mut texts = match (cause, effect) {
        (Some(cause), Some(effect)) => {
            let both = canvas.tell("cluster.both", &[("a", cause.clone()), ("b", effect.clone())]);
            // "Fenced" can be shown alone, but readers mistake a lone time for the time since the crash.
            let fenced = (broker.fenced && broker.health != Health::Up).then_some(effect);
            [both].into_iter().chain(fenced).chain([cause]).collect()
        }
        (Some(text), None) | (None, Some(text)) => vec![text],
        _ if broker.in_controlled_shutdown || broker.phase == BrokerPhase::PendingControlledShutdown => {
            return Some(Phrase::new(
                [canvas.say("cluster.stopping"), canvas.say("cluster.stopping.short")],
                Paint::Lead,
            ));
        }
        _ if broker.slowed.0 > 0 => vec![canvas.say("slow")],
        _ => return links::fault_of(state, canvas, broker.id),
    };
    texts.extend(state.is_isolated(broker.id).then(|| canvas.say("row.cut-off")));
    Some(Phrase::new(texts, Paint::Bad))
}

fn status(state: &State<'_, '_, '_>, canvas: &Canvas<'_>, broker: &BrokerView) -> Phrase {
    let mut phrase = problem(state, canvas, broker).unwrap_or_else(|| {
        let leads = state.leaderships(broker.id);
        Phrase::new(
            [canvas.count("cluster.leads.long", leads), canvas.count("cluster.leads", leads)],
            Paint::Quiet,
        )
    });
    if broker.controller_epoch.is_some() {
        let is_stale = parts::controller_broker(state.view) != Some(broker.id);
        let role = canvas.say(if is_stale { "stale-controller" } else { "controller" });
        let both = |text: &String| canvas.tell("cluster.both", &[("a", role.clone()), ("b", text.clone())]);
        // "Controller, leads 0" would read as a partition's number.
        let kept = if phrase.paint == Paint::Quiet { 1 } else { usize::MAX };
        let mut texts: Vec<String> = phrase.texts.iter().take(kept).map(both).collect();
        if phrase.paint == Paint::Quiet || is_stale {
            texts.push(role.clone());
            phrase.paint = if is_stale { Paint::Bad } else { Paint::Heart };
        }
        phrase.texts.splice(0..0, texts);
    }
    phrase
}

/// Draws the frame and the ring, and makes the broker a target.
fn body(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    (broker, status): (&BrokerView, &Phrase),
    area: Rect,
    ring: (Point, f64),
) -> Vec<Shape> {
    let frame = parts::body(area, broker.health);
    let frame = match broker.health {
        _ if broker.fenced => frame.edged(Paint::Bad, 1.5).dashed(),
        _ if state.is_isolated(broker.id) => frame.edged(Paint::Bad, 1.5),
        Health::Up if broker.controller_epoch.is_some() => frame.edged(Paint::Heart, 2.5),
        _ => frame,
    };
    if broker.fenced {
        let key = match state.view.ensemble {
            Some(_) => "legend.no-session",
            // A Raft group elects its leader whatever the controller thinks.
            None if state.is_raft() => "fenced.mark",
            None => "legend.fenced",
        };
        legend::note(canvas, Entry::Dashed(key));
    }
    canvas.anchors.push(Anchor { place: broker.id.into(), area, outline: Outline::Card });
    let gauges = gauges::describe(state.scene, canvas, (None, broker.id));
    canvas.target(Hit::Node(broker.id), area, describe::broker(canvas, broker, &[status.whole(), &gauges]));
    let left = parts::session_left(state.scene, broker.id).unwrap_or(0.0);
    let mut shapes = vec![frame];
    shapes.extend(parts::vitals(canvas, (broker.id, broker.health), ring, Some(left)));
    shapes
}

fn name(canvas: &Canvas<'_>, broker: &BrokerView, at: Point, room: f64) -> Shape {
    let paint = if broker.health == Health::Up { Paint::Ink } else { Paint::Quiet };
    Phrase::new([canvas.name(broker.id), broker.id.number().to_string()], paint).shape(at, room, NAME, true)
}

/// The header of a column. Returns the centre of its ring.
pub(super) fn header(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    broker: &BrokerView,
    area: Rect,
) -> Point {
    let (corner, status) = (area.at(0.0, 0.0), status(state, canvas, broker));
    let (ring, name_x, status_x) = if area.w >= WIDE {
        ((corner.by(27.0, 25.0), 16.0), 53.0, 53.0)
    } else {
        ((corner.by(17.0, 16.0), 8.5), 32.0, 8.0)
    };
    let mut shapes = body(state, canvas, (broker, &status), area, ring);
    let name = name(canvas, broker, corner.by(name_x, 16.0), area.w - name_x - 3.0);
    let room = area.right() - name.text_area().unwrap_or_default().right() - 16.0;
    shapes.push(name);
    if let Some(rack) = crate::sites::other_rack(state.view, broker.id) {
        let texts =
            [rack.to_string(), crate::sites::short(state.view, rack)].map(|it| canvas.count("site.rack", it));
        let phrase = Phrase::new(texts.into_iter().chain([String::new()]), Paint::Lead);
        shapes.push(phrase.small(corner.by(area.w - 8.0, 16.0), room).aligned(1.0));
    }
    shapes.push(status.small(corner.by(status_x, 37.0), area.w - status_x - 6.0));
    canvas.add(format!("broker {}", broker.id), Layer::Body, Some(broker.id), shapes);
    if let Some(gauge) = gauges::most_urgent(state.scene, canvas, broker.id) {
        let (left, room) = (corner.by(8.0, HEADER + 10.0), area.w - 16.0);
        let name = Phrase::new([gauge.key.clone()], Paint::Quiet).small(left, room);
        let x = name.text_area().unwrap_or_default().right() + 6.0;
        let dial = Rect::new(x, left.y - 6.0, (area.right() - 8.0 - x).min(96.0), 12.0);
        let paint = if gauge.paint == Paint::Bad { Paint::Bad } else { Paint::Ink };
        let mut shapes = if dial.w >= 28.0 { gauge.dial(dial) } else { Vec::new() };
        shapes.extend([name, Phrase::new(gauge.values.clone(), paint).small(left.by(0.0, LINE), room)]);
        canvas.add(
            format!("{GAUGE_KEY} {} {}", broker.id, gauge.key),
            Layer::Record,
            Some(broker.id),
            shapes,
        );
    }
    ring.0
}

/// A tile with as much of the name and the status as fits. Returns the area that is left for its replicas.
pub(super) fn tile(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    broker: &BrokerView,
    area: Rect,
) -> Rect {
    let mut status = status(state, canvas, broker);
    let gauge = gauges::most_urgent(state.scene, canvas, broker.id)
        .filter(|it| matches!(it.paint, Paint::Bad | Paint::Lead));
    if let Some(gauge) = gauge.filter(|_| status.paint != Paint::Bad) {
        status = Phrase::new(gauge.texts, gauge.paint);
    }
    let is_large = area.w >= 116.0 && area.h >= 84.0;
    let (radius, line) = if is_large { (10.5, 20.0) } else { (7.0, (area.h / 2.0).min(13.0)) };
    let has_ring = area.w >= 34.0 + crate::text::bold_width_of(&broker.id.number().to_string(), NAME) - 6.0;
    let ring = (area.at(0.0, 0.0).by(radius + if is_large { 10.0 } else { 6.0 }, line), radius);
    let mut shapes = body(state, canvas, (broker, &status), area, ring);
    shapes.truncate(if has_ring { shapes.len() } else { 1 });
    let x = if has_ring { ring.0.x + radius + if is_large { 8.0 } else { 4.0 } } else { area.x + 3.0 };
    let name = name(canvas, broker, Point::new(x, ring.0.y), area.right() - x - 1.0);
    let (end, mut top) = (name.text_area().unwrap_or_default().right(), area.y + 2.0 * line - 2.0);
    shapes.push(name);
    if area.right() - end >= 104.0 {
        let at = Point::new(area.right() - 9.0, ring.0.y);
        shapes.push(status.shape(at, at.x - end - 8.0, SMALL, status.paint == Paint::Bad).aligned(1.0));
    } else if area.w >= 92.0 && area.bottom() - top >= LINE + 12.0 {
        shapes.push(status.small(Point::new(area.x + 8.0, top + 8.0), area.w - 11.0));
        top += LINE + 2.0;
    }
    canvas.add(format!("broker {}", broker.id), Layer::Body, Some(broker.id), shapes);
    let pad = if is_large { 9.0 } else { 5.0 };
    Rect::new(area.x + pad, top, area.w - 2.0 * pad, area.bottom() - top - pad + 1.0)
}
