//! The Logs scene on a wide stage: the clients at the open end of the logs, with a curve to each.

use super::corners::CARD_WIDTH;
use super::logs;
use super::plan::Plan;
use super::ports::{self, Port, TOKEN_HEIGHT, TOKEN_WIDTH};
use crate::geometry::{Curve, Point, Rect};
use crate::parts;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tracks::{Delivery, LabelArea, Route, Shipment, Tracks};
use crate::parts::wires::{self, Current};
use crate::picture::Layer;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::{Replacement, Track, Trip};
use crate::state::network;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::{Health, PartitionView, ReplicaRole};
use std::rc::Rc;

/// The width of a lane at most, and of the space between the lanes and the clients.
const MAX_LOG_WIDTH: f64 = 860.0;
const FAN_WIDTH: f64 = 150.0;
/// The least height of the clients' column, which keeps a producer and a consumer apart.
const MIN_SPREAD: f64 = 340.0;
/// The most wires that stay. More would be a tangle.
const MAX_WIRES: usize = 8;

#[derive(Debug)]
struct Fan {
    /// The lanes, and then the clients.
    ports: Vec<Port>,
    lane_count: usize,
    /// The space between them.
    zone: Rect,
}

/// The producers are at the top, and the consumers at the bottom.
pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, plan: &Plan<'_>, rows: &[&PartitionView]) {
    let cards = &plan.cards;
    let width = canvas.area.w.min(MAX_LOG_WIDTH + FAN_WIDTH + CARD_WIDTH);
    let mut area = Rect::around(canvas.area.middle(), width, canvas.area.h);
    let mut column = area.cut_right(CARD_WIDTH);
    let zone = area.cut_right(FAN_WIDTH);
    let mut ports = Vec::new();
    logs::draw(
        scene,
        canvas,
        &mut ports,
        plan,
        rows,
        Rect::around(area.middle(), area.w, plan.lanes_height()),
    );
    let lane_count = ports.len();
    let mut placed = cards.producers.cut_from(&mut column);
    placed.extend(cards.consumers.cut_from(&mut column.cut_bottom(cards.consumers.height())));
    for client in super::cards::draw(scene, canvas, placed) {
        ports.push(Port { area: canvas.figure(client.place).unwrap_or(client.area), ..client });
    }
    canvas.tracks = Rc::new(Fan { ports, lane_count, zone });
    draw_wires(scene, canvas, rows);
}

/// The height that the clients' column takes of this much room.
pub(super) fn spread(room: f64) -> f64 {
    room.min(MIN_SPREAD)
}

/// Draws a wire from each log to the consumers that read it. A producer has one only if there is one log, because it
/// would otherwise seem to send each record to all of them.
fn draw_wires(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, rows: &[&PartitionView]) {
    let view = scene.view;
    let mut wires = Vec::new();
    for row in rows {
        let Some(copy) = row.shown() else { continue };
        let log = Place::replica(row.partition, copy.broker);
        let writers = view.producers.iter().filter(|producer| rows.len() == 1 && producer.outside.is_none());
        let readers =
            scene.consumers().filter(|consumer| consumer.positions.iter().any(|own| own.0 == row.partition));
        let clients = writers.map(|client| (client.id, client.health));
        for (client, health) in clients.chain(readers.map(|client| (client.id, client.health))) {
            let is_working = copy.role == ReplicaRole::Leader
                && [health, copy.health] == [Health::Up; 2]
                && !network::is_broken(view, client, copy.broker);
            wires.push((client, log, is_working));
        }
    }
    if wires.len() > MAX_WIRES || scene.belief.is_some() {
        return;
    }
    for (client, log, is_working) in wires {
        let [from, to] = if is_producer(client) { [client.into(), log] } else { [log, client.into()] };
        let Some(route) = canvas.route(Trip { from, to, track: Track::Link }) else { continue };
        let current = if is_working { Current::Directed(parts::tone(client)) } else { Current::Dead };
        canvas.add(format!("fan {client} {log}"), Layer::Wire, None, wires::shapes(route.path, current));
        canvas.wires.push(route.path);
    }
}

const fn is_producer(client: NodeId) -> bool {
    matches!(client.kind(), NodeKind::Producer)
}

impl Fan {
    /// The indexes of the ports at both ends of a trip.
    fn ends(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<[usize; 2]> {
        let [from, to] = [trip.from, trip.to].map(|place| ports::find(canvas, &self.ports, place));
        Some([from?, to?]).filter(|[from, to]| from != to)
    }

    /// Where a wire meets a port. A lane has one point for producers and one for consumers.
    fn point(&self, index: usize, other: usize) -> Point {
        let area = self.ports[index].area;
        if index >= self.lane_count {
            return area.at(0.0, 0.5);
        }
        let is_write = self.ports[other].place.node().is_some_and(is_producer);
        area.at(1.0, 0.5).by(0.0, (area.h / 5.0).min(space::LOOSE) * if is_write { -1.0 } else { 1.0 })
    }
}

impl Tracks for Fan {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let [from, to] = self.ends(canvas, trip)?;
        let start = self.point(from, to);
        let end = self.point(to, from);
        let path = match [from, to].map(|index| index < self.lane_count) {
            [true, true] => Curve::bow(start, end, TOKEN_WIDTH),
            [false, false] => Curve::bow(start, end, -TOKEN_WIDTH),
            _ => Curve::level(start, end),
        };
        let margin = (TOKEN_WIDTH / 2.0 + 1.0) / path.length();
        Some(Route { path, entry: margin, exit: 1.0 - margin })
    }

    /// Beyond the client's end of the wire, or else beyond the log's.
    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let Some([from, to]) = self.ends(canvas, trip) else { return Vec::new() };
        let [log, client] = [from.min(to), from.max(to)];
        let zone =
            Rect { y: 0.0, h: self.zone.bottom() + TOKEN_HEIGHT, ..self.zone.inset(space::TIGHT, 0.0) };
        let ends = [self.point(client, log), self.point(log, client)];
        ends.into_iter().flat_map(|end| [-1.0, 1.0].map(|side| ports::beside(zone, end, side))).collect()
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        ports::delivery(canvas, &self.ports, self.route(canvas, shipment.trip)?, shipment)
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        ports::replacement(canvas, replacement)
    }
}
