//! What moves outside the choreography of a beat: the routine messages and the countdown of a wait, and the single
//! messages that are in flight between two events.

use super::grid::Grid;
use super::{Phrase, SMALL, describe};
use crate::canvas::Canvas;
use crate::countdown::Reading;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::{self, HEART};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::{bold_width_of, width_of};
use crate::timing::time_at;
use kraftscope_core::beats::{Beat, Cargo, Pulse};
use kraftscope_core::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_core::time::Time;
use kraftscope_core::view::{ClusterView, FlightView};
use kraftscope_core::wire::Api;
use kraftscope_words::caption::rounded;

/// The most messages in flight that are drawn, and the most that are labelled while the run is paused.
const MAX_FLIGHTS: usize = 48;
const MAX_FLIGHT_LABELS: usize = 4;
/// The width from which a thin cell has room for a heart behind its role.
const THIN_WITH_HEART: f64 = 124.0;
/// The scale of a message's icon.
const ICON: f64 = 0.8;

/// The lane of a routine message outside the rows. Records are left out: a pulse does not say which row they belong to.
fn lane(grid: &Grid, pulse: &Pulse) -> Option<Curve> {
    match (pulse.cargo, pulse.from.kind(), pulse.to.kind()) {
        // One Fetch is about all rows, so it takes the lane above the brokers.
        (Cargo::Fetch, NodeKind::Broker, NodeKind::Broker) => grid.route((pulse.from, pulse.to), None),
        (Cargo::Heartbeat, NodeKind::Broker, NodeKind::Controller | NodeKind::ZooKeeper) => {
            grid.heartbeat(pulse.from)
        }
        _ => None,
    }
}

/// A frame of a beat in which only time passes.
pub(crate) fn lapse(canvas: &mut Canvas<'_>, view: &ClusterView, beat: &Beat, progress: f64) {
    let Some(grid) = canvas.grid.clone() else { return };
    thin_heartbeats(canvas, &grid, view, beat, progress);
}

/// A thin row has no gutter, so a Raft follower's heartbeats show as a beating heart in its cell.
fn thin_heartbeats(canvas: &mut Canvas<'_>, grid: &Grid, view: &ClusterView, beat: &Beat, progress: f64) {
    let hears = |(partition, follower): (TopicPartition, NodeId)| {
        let leader = view.partitions.iter().find(|row| row.partition == partition).and_then(|row| row.leader);
        beat.pulses
            .iter()
            .any(|it| it.cargo == Cargo::Heartbeat && (Some(it.from), it.to) == (leader, follower))
    };
    let scale = 0.45 + 0.2 * (progress * 8.0).fract();
    let cells = grid.thin_cells.iter().filter(|(replica, area)| area.w >= THIN_WITH_HEART && hears(*replica));
    let hearts: Vec<Shape> = cells
        .map(|(_, area)| Shape::icon(HEART, area.at(1.0, 0.5).by(-13.0, 0.0), scale, Paint::Heart))
        .collect();
    canvas.add("raft heartbeats", Layer::Cargo, None, hearts);
}

fn way(grid: &Grid, flight: &FlightView) -> Option<Curve> {
    let ends = (flight.from, flight.to);
    let is_session = matches!(Api::from_name(flight.api), Some(Api::BrokerHeartbeat | Api::ZkPing));
    let rows = flight.partitions.iter().filter(|_| parts::is_about_records(flight.api));
    match flight.request {
        true if is_session => grid.heartbeat(flight.from),
        false if is_session => grid.heartbeat(flight.to).map(Curve::reversed),
        _ => rows.map(|row| Some(*row)).chain([None]).find_map(|row| grid.route(ends, row)),
    }
}

/// The messages that are in flight at `now`, each of which can be picked.
pub(crate) fn flights(canvas: &mut Canvas<'_>, view: &ClusterView, now: Time) {
    let Some(grid) = canvas.grid.clone() else { return };
    let viewer = canvas.stage.viewer;
    let is_notable = |it: &&FlightView| !it.routine || viewer.selected == Some(Hit::Flight(it.id));
    let all = view.flights.iter().filter(is_notable).chain(view.flights.iter().filter(|it| !is_notable(it)));
    let shown: Vec<(&FlightView, Curve)> =
        all.filter_map(|it| Some((it, way(&grid, it)?))).take(MAX_FLIGHTS).collect();
    for (flight, way) in &shown {
        let along = 1.0 - parts::remaining(flight.sent_at, flight.deliver_at, now);
        // The icon stays clear of the processes at both ends.
        let margin = (11.0 / way.length().max(1.0)).min(0.5);
        let at =
            way.at(
                margin + (1.0 - 2.0 * margin) * along * if flight.blocked || flight.lost { 0.4 } else { 1.0 }
            );
        let (icon, tone, _) = parts::payload(flight.api, flight.request);
        let tone = if flight.blocked || flight.lost { Paint::Bad } else { tone };
        let shapes = vec![
            Shape::curve(*way, tone, 1.5).dotted().faded(if is_notable(flight) { 0.9 } else { 0.3 }),
            Shape::icon(icon, at, ICON, tone).faded(if is_notable(flight) { 1.0 } else { 0.55 }),
        ];
        canvas.add(format!("message {}", flight.id), Layer::Cargo, None, shapes);
        canvas.target(Hit::Flight(flight.id), Rect::around(at, 22.0, 22.0), describe::flight(canvas, flight));
    }
}
