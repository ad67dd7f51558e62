//! What moves outside the choreography of a beat: the routine messages and the countdown of a wait, and the single
//! messages that are in flight between two events.

use super::grid::Grid;
use super::labels::{Obstacles, tag};
use super::{Phrase, SMALL, describe};
use crate::canvas::Canvas;
use crate::countdown::Reading;
use crate::geometry::{Curve, Point, Rect};
use crate::lapse::{Route, look, refill, routes};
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

/// The timer that everything is waiting for, in the strip. One that `is_overdue` says why, if there is room.
pub(crate) fn countdown(canvas: &Canvas<'_>, text: &Reading, setting: &str, is_overdue: bool) -> Vec<Shape> {
    let strip = canvas.countdown_area();
    let title = Phrase::new([text.title.clone()], text.paint);
    let (limit, setting_width) = (bold_width_of(&text.limit, SMALL), width_of(setting, SMALL));
    // The title's width is rounded up, so that the bar holds still while the time counts.
    let title_width = ((bold_width_of(&text.title, SMALL) + 14.0) / 60.0).ceil() * 60.0;
    let (start, bar, setting_at) = if canvas.narrow {
        let at = strip.at(0.0, 0.0).by(2.0, 11.0);
        (at, Rect::new(at.x, at.y + 13.0, strip.w - limit - 12.0, 8.0), at.by(0.0, 33.0))
    } else {
        let width = (strip.w - title_width - limit - setting_width - 30.0).clamp(0.0, 260.0);
        let x = strip.middle().x - (title_width + width + limit + setting_width + 26.0) / 2.0;
        let bar = Rect::new(x.max(strip.x) + title_width, strip.middle().y - 5.0, width, 10.0);
        (bar.at(0.0, 0.5).by(-title_width, 0.0), bar, bar.at(1.0, 0.5).by(limit + 24.0, 0.0))
    };
    let (remark, remark_at) = (canvas.say("cluster.next-check"), setting_at.by(setting_width + 12.0, 0.0));
    let has_remark = is_overdue && remark_at.x + width_of(&remark, SMALL) <= strip.right();
    vec![
        title.shape(start, strip.w - 4.0, SMALL, true),
        Shape::rect(bar, 4.0, Paint::Bed).edged(Paint::Line, 1.0),
        Shape::rect(Rect { w: bar.w * text.used, ..bar }, 4.0, text.paint),
        Shape::text(bar.at(1.0, 0.5).by(8.0, 0.0), text.limit.clone(), SMALL, Paint::Ink).bold(),
        Shape::text(setting_at, setting, SMALL, Paint::Quiet).fitted(strip.right() - setting_at.x),
        Shape::text(remark_at, if has_remark { remark } else { String::new() }, SMALL, Paint::Ink),
    ]
}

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
    let (now, Some(grid)) = (time_at(beat, progress), canvas.grid.clone()) else { return };
    let mut obstacles = Obstacles::of(&[&canvas.picture], grid.strip);
    crate::countdown::draw(canvas, beat.countdown, now);
    if beat.countdown.is_none() {
        let passed = canvas.count("later", canvas.stage.words.span(rounded(now.since(beat.from.time))));
        canvas.add(
            "later",
            Layer::Label,
            None,
            tag(grid.strip.at(0.5, 0.0).by(0.0, 15.0), &passed, Paint::Quiet, false),
        );
    }
    // Tiles have no lanes, so a heartbeat shows only in its broker's ring.
    let ring = |pulse: &Pulse| canvas.own(pulse.from).map(|it| Curve::bends(&[it.area.middle()]));
    let is_session = |pulse: &Pulse| pulse.cargo == Cargo::Heartbeat && pulse.to.kind() != NodeKind::Broker;
    let mut all =
        routes(beat, |pulse| lane(&grid, pulse).or_else(|| ring(pulse).filter(|_| is_session(pulse))));
    // A pulse does not say which Raft group it belongs to, but every group that its sender leads has the same ones.
    for row in view.partitions.iter().filter(|row| grid.rows.iter().any(|it| it.partition == row.partition)) {
        let is_own = |it: &Pulse| {
            it.cargo == Cargo::Heartbeat && Some(it.from) == row.leader && row.replicas.contains(it.to)
        };
        all.extend(routes(beat, |it| {
            grid.route((it.from, it.to), Some(row.partition)).filter(|_| is_own(it))
        }));
    }
    let routes = all;
    routes.iter().for_each(|route| obstacles.add_way(route.way, 10.0));
    let mut named = Vec::new();
    for (place, route @ Route { way, first, .. }) in routes.iter().enumerate() {
        if let Some(since) = route.since_arrival(progress).filter(|_| is_session(first)) {
            refill(canvas, first.from, since);
        }
        if way.at(0.0) == way.end() {
            continue;
        }
        let (along, (icon, tone, text)) = (route.along(progress), look(canvas, *first));
        // The icon stays clear of the processes at both ends.
        let margin = (10.0 / way.length()).min(0.5);
        // Halfway between two brokers, it would seem to have stopped at a third.
        let has_arrived = progress >= 1.0 && first.to.kind() == NodeKind::Broker;
        let at = way.at(if has_arrived { 1.0 } else { along.unwrap_or(0.0) }.clamp(margin, 1.0 - margin));
        let mut shapes = vec![Shape::icon(icon, at, ICON, tone).faded(f64::from(u8::from(along.is_some())))];
        if first.to.kind() == NodeKind::Broker {
            shapes.insert(0, Shape::curve(*way, tone, 2.0).dotted().faded(0.5));
        }
        canvas.add(format!("pulse {place}"), Layer::Cargo, None, shapes);
        let is_explained = is_session(first) && grid.legend.is_some();
        let wants_name =
            !named.contains(&text) && !is_explained && (is_session(first) || first.cargo == Cargo::Fetch);
        if let Some(at) = wants_name.then(|| obstacles.beside_way(&text, *way, 10.0)).flatten() {
            let label = Shape::text(at, text.clone(), SMALL, tone).bold().centred();
            canvas.add(format!("pulse {} label", named.len()), Layer::Label, None, vec![label]);
            named.push(text);
        }
    }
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
    let mut obstacles =
        (viewer.is_paused && viewer.details).then(|| Obstacles::of(&[&canvas.picture], grid.strip));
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
        obstacles.iter_mut().for_each(|it| it.add_way(Curve::bends(&[at]), 11.0));
    }
    for (flight, way) in shown.iter().filter(|(it, _)| is_notable(it)).take(MAX_FLIGHT_LABELS) {
        let text =
            if flight.request { flight.api.to_owned() } else { canvas.count("cluster.response", flight.api) };
        let at: Option<Point> = obstacles.as_mut().and_then(|it| it.beside_way(&text, *way, 10.0));
        if let Some(at) = at {
            let tone = parts::payload(flight.api, flight.request).1;
            canvas.add(
                format!("message {} label", flight.id),
                Layer::Label,
                None,
                tag(at, &text, tone, false),
            );
        }
    }
}
