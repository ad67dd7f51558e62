//! What moves outside the script of a beat: the routine messages of a wait, and the single messages that are in flight
//! between two events.

use super::{legend, links};
use crate::geometry::{Curve, Rect};
use crate::motion::Transit;
use crate::motion::lapse::{self, Stream};
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::parts::handles::Handles;
use crate::parts::stranded::{self, flight_route};
use crate::parts::token::ICON;
use crate::parts::tracks::{Route, SIGN};
use crate::picture::layout::stroke;
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape, icons};
use crate::script::{Callout, Track, Trip};
use kraftscope_core::beats::{Beat, Cargo, Pulse};
use kraftscope_core::id::NodeKind;
use kraftscope_core::short::ShortMap;
use kraftscope_core::time::Time;
use kraftscope_core::view::{ClusterView, FlightView, PartitionView};
use kraftscope_words::caption::distinct;

/// The most messages in flight that are drawn.
const MAX_FLIGHTS: usize = 48;
/// The part of its route that a message covers if it will not arrive.
const LOST_REACH: f64 = 0.4;
/// The opacity of a routine message in flight.
const ROUTINE_OPACITY: f64 = 0.45;

/// Whether a routine message keeps a broker's session alive.
fn is_session(pulse: &Pulse) -> bool {
    pulse.cargo == Cargo::Heartbeat
        && pulse.from.kind() == NodeKind::Broker
        && pulse.to.kind() != NodeKind::Broker
}

/// The route of a routine message. Records are left out: a pulse does not say which row they belong to.
fn lane_route(canvas: &Canvas<'_>, pulse: &Pulse) -> Option<Route> {
    let from = Place::Node(pulse.from);
    if is_session(pulse) {
        // A tile without a port has a route of no length, so that the heartbeat still shows in its ring.
        let ring = || canvas.own(pulse.from).map(|tile| Route::along(Curve::bends(&[tile.area.middle()])));
        return canvas.route(Trip { from, to: Place::Controllers, track: Track::Request }).or_else(ring);
    }
    match (pulse.cargo, pulse.from.kind(), pulse.to.kind()) {
        // One Fetch is about all partitions, so it takes the track that the heartbeats leave free.
        (Cargo::Fetch, NodeKind::Broker, NodeKind::Broker) => {
            canvas.route(Trip { from, to: Place::Node(pulse.to), track: Track::Response })
        }
        _ => None,
    }
}

/// The partitions whose logs are drawn.
fn open_rows<'v>(canvas: &Canvas<'_>, view: &'v ClusterView) -> Vec<&'v PartitionView> {
    let open = distinct(canvas.cells.iter().map(|cell| cell.replica.partition));
    view.partitions.iter().filter(|row| open.contains(&row.partition)).collect()
}

/// The route of a heartbeat in the gutter of a Raft group. A pulse does not say which group it belongs to, but every group
/// that its sender leads has the same ones.
fn raft_route(canvas: &Canvas<'_>, row: &PartitionView, pulse: &Pulse) -> Option<Route> {
    if pulse.cargo != Cargo::Heartbeat || Some(pulse.from) != row.leader {
        return None;
    }
    let from = Place::replica(row.partition, pulse.from);
    canvas.route(Trip { from, to: Place::replica(row.partition, pulse.to), track: Track::Request })
}

fn raft_streams(canvas: &Canvas<'_>, view: &ClusterView, beat: &Beat) -> Vec<Stream> {
    let mut streams = Vec::new();
    for row in open_rows(canvas, view) {
        let mut own = lapse::streams(beat, |pulse| raft_route(canvas, row, pulse));
        own.iter_mut().for_each(|stream| stream.id.row = Some(row.partition));
        streams.append(&mut own);
    }
    streams
}

/// All routes on which a routine message is drawn.
pub(crate) fn routes(canvas: &Canvas<'_>, view: &ClusterView, pulse: &Pulse) -> Vec<Route> {
    if pulse.is_raft_heartbeat() {
        return open_rows(canvas, view)
            .into_iter()
            .filter_map(|row| raft_route(canvas, row, pulse))
            .collect();
    }
    Vec::from_iter(lane_route(canvas, pulse))
}

/// Draws the routine messages of a beat in which only time passes.
pub(crate) fn lapse(canvas: &mut Canvas<'_>, view: &ClusterView, beat: &Beat, progress: f64) {
    let mut streams = lapse::streams(beat, |pulse| lane_route(canvas, pulse));
    for stream in streams.iter().filter(|stream| is_session(&stream.first)) {
        if let Some(since) = stream.since_arrival(progress) {
            lapse::refill(canvas, stream.first.from, since);
        }
    }
    streams.retain(|stream| stream.route.path.length() > 0.0 && !lacks_wire(canvas, stream));
    let mut handles = Handles::default();
    for (index, stream) in streams.iter().chain(&raft_streams(canvas, view, beat)).enumerate() {
        stream.add_button(canvas, &mut handles);
        canvas.add(
            format!("pulse {index}"),
            Layer::Cargo,
            None,
            pulse_shapes(stream, progress, &mut handles),
        );
    }
    handles.add_to(&mut canvas.picture);
    if legend::suits(canvas.stage) {
        streams.retain(|stream| !is_session(&stream.first));
    }
    lapse::label(canvas, &streams);
}

/// Whether heartbeats have no wire to follow, as when no controller is active. They then show only in their ring.
fn lacks_wire(canvas: &Canvas<'_>, stream: &Stream) -> bool {
    let start = stream.route.path.at(0.0);
    is_session(&stream.first)
        && canvas.belief.is_none()
        && canvas.wires.iter().all(|wire| wire.at(0.0).distance(start) > ICON)
}

fn pulse_shapes(stream: &Stream, progress: f64, handles: &mut Handles) -> Vec<Shape> {
    let Route { path, entry, exit } = stream.route;
    let (icon, tone) = lapse::look(stream.first);
    let mut along = stream.along(progress);
    let mut shapes = Vec::new();
    if !is_session(&stream.first) {
        shapes.push(links::wire(path, tone));
        handles.line(stream.id, path);
        // Halfway between two brokers, it would seem to have stopped at a third.
        if progress >= 1.0 {
            along = Some(1.0);
        }
    }
    let at = path.at(entry + along.unwrap_or(0.0) * (exit - entry));
    handles.sign(stream.id, at);
    let icon = Shape::icon(icon, at, ICON, tone);
    shapes.push(icon.faded(if along.is_some() { 1.0 } else { 0.0 }));
    shapes
}

/// Draws the messages that are in flight at `now` and not `drawn` already. Each can be picked. Returns the names that a
/// paused run shows with details.
pub(crate) fn flights(
    canvas: &mut Canvas<'_>,
    view: &ClusterView,
    now: Time,
    drawn: &[Transit],
) -> Vec<Callout> {
    let viewer = canvas.stage.viewer;
    let is_notable =
        |flight: &&FlightView| !flight.routine || viewer.selected == Some(Hit::Flight(flight.id));
    // In a lesson's simplified picture, a routine or blocked message at rest would be one more thing to explain.
    let is_simplified = !canvas.stage.hidden.is_empty() && viewer.is_paused;
    let flights =
        view.flights.iter().filter(|flight| !is_simplified || (is_notable(flight) && !flight.blocked));
    let flights = flights.filter(|flight| !crate::wire::has_outlived_sender(view, flight));
    let flights = flights.filter(|flight| drawn.iter().all(|transit| transit.hop.id != flight.id));
    // The messages that a cut link holds are all in one place, so only the latest of each kind is drawn.
    let kind = |flight: &FlightView| (flight.from, flight.to, flight.api, flight.request);
    let is_held = |flight: &FlightView| flight.blocked && flight.deliver_at <= now;
    let held = view.flights.iter().filter(|flight| is_held(flight));
    let latest: ShortMap<_, _> = held.map(|flight| (kind(flight), flight.id)).collect();
    let flights = flights.filter(|flight| !is_held(flight) || latest.get(&kind(flight)) == Some(&flight.id));
    let all = flights.clone().filter(is_notable).chain(flights.filter(|flight| !is_notable(flight)));
    let shown: Vec<_> =
        all.filter_map(|flight| Some((flight, flight_route(canvas, flight)?))).take(MAX_FLIGHTS).collect();
    let mut callouts: Vec<Callout> = Vec::new();
    for (flight, (sender, Route { path, entry, exit })) in shown {
        let (icon, mut tone, _) = icons::payload(flight.api, flight.request);
        let mut along = 1.0 - parts::remaining(flight.sent_at, flight.deliver_at, now);
        if flight.blocked || flight.lost {
            along *= LOST_REACH;
            tone = Paint::Bad;
        }
        let at = path.at(entry + along * (exit - entry));
        let opacity = if is_notable(&flight) { 1.0 } else { ROUTINE_OPACITY };
        let shapes = [Shape::curve(path, tone, stroke::THIN).dotted(), Shape::icon(icon, at, ICON, tone)];
        canvas.add(
            format!("message {}", flight.id),
            Layer::Cargo,
            None,
            shapes.map(|shape| shape.faded(opacity)).into(),
        );
        canvas.target(
            Hit::Flight(flight.id),
            Rect::around(at, SIGN, SIGN).grow(1.0),
            stranded::describe(canvas, flight),
        );
        if viewer.is_paused && viewer.details && is_notable(&flight) {
            callouts.push(Callout::new(sender, stranded::flight_name(canvas, flight), tone).outlined());
        }
    }
    callouts
}
