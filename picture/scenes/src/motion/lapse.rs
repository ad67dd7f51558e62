//! The frames of a beat in which only time passes: the countdown and the routine traffic.

use super::words::{LitWire, WireLabels};
use crate::arrow::{Arrow, ArrowId};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::handles::{self, Handles};
use crate::parts::slots::{Label, Slot};
use crate::parts::stranded::resting_point;
use crate::parts::token::{ARROWHEAD, ICON};
use crate::parts::tracks::{Route, SIGN};
use crate::parts::{countdown, links, slots};
use crate::picture::icons::{self, ARROW, HEART, RECORD};
use crate::picture::layout::stroke;
use crate::picture::place::Place;
use crate::picture::strobe::Strobe;
use crate::picture::timing::{ease, within};
use crate::picture::{Form, Item, Layer, Paint, Shape, idle_key};
use crate::script::{Callout, Track, Trip};
use kraftscope_core::beats::{Beat, Cargo, Pulse, Timeout};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::sort::Order;
use kraftscope_core::time::Time;
use kraftscope_core::wire::Api;
use kraftscope_words::caption::rounded;
use std::f64::consts::{PI, TAU};

/// The part of a wait that one routine message is on its way for.
const TRAVEL: f64 = 0.2;
/// The part of a wait for which a session ring glows after a heartbeat has refilled it.
const GLOW: f64 = 0.14;
/// How much a travelling heart grows when it beats.
const THROB: f64 = 0.3;
/// The width of the pipe of records at its wide end.
const PIPE_WIDTH: f64 = 9.0;
/// The most messages that are named while the run is paused.
const MAX_MESSAGE_NAMES: usize = 4;

/// Routine messages of one kind between two places.
pub(crate) struct Stream {
    pub(crate) route: Route,
    pub(crate) first: Pulse,
    pub(crate) id: ArrowId,
    /// The progress at which each arrives.
    arrivals: Vec<f64>,
    /// Whether it has a label beside its wire.
    is_named: bool,
}

impl Stream {
    /// Adds its button, which holds still where its messages start. A leader's heartbeats differ only in their ends.
    pub(crate) fn add_button(&self, canvas: &Canvas<'_>, handles: &mut Handles) {
        let is_fanned = canvas.is_raft_group() && self.first.is_raft_heartbeat();
        let along = if is_fanned { resting_point(self.route) } else { self.route.entry };
        handles.sign(self.id, self.route.path.at(along));
        handles.name(self.id, &handles::name(canvas.stage, &Arrow::of_pulse(self.first)));
    }

    /// How far along its way a message is, if one is travelling. The last frame shows one at its sender.
    pub(crate) fn along(&self, progress: f64) -> Option<f64> {
        let mut positions = self.arrivals.iter().map(|at| 1.0 - (at - progress) / TRAVEL);
        if progress >= 1.0 { Some(0.0) } else { positions.find(|position| (0.0..1.0).contains(position)) }
    }

    /// How much of the glow after an arrival has passed, while there is one.
    pub(crate) fn since_arrival(&self, progress: f64) -> Option<f64> {
        let mut ages = self.arrivals.iter().map(|at| (progress - at) / GLOW);
        ages.find(|age| (0.0..1.0).contains(age) && progress < 1.0)
    }
}

/// Draws the countdown of a wait, or else the time that has passed.
pub(crate) fn draw_clock(canvas: &mut Canvas<'_>, beat: &Beat, now: Time) {
    let passed = canvas.stage.count("later", canvas.stage.words.span(rounded(now.since(beat.from.time))));
    let Some(timer) = beat.countdown else {
        let text = Shape::text(canvas.footer.middle(), passed, canvas.fonts.text, Paint::Quiet);
        return canvas.add_to_footer("later", vec![text.bold().centred()]);
    };
    let mut reading = countdown::read(canvas, timer, now);
    // A timer can start in the middle of a wait, and until then only the clock moves.
    let is_early = now <= timer.since && timer.timeout != Timeout::Cleaner;
    let is_over = timer.timeout == Timeout::RaftElection
        && !canvas.conventions.shows_failed_elections
        && now > timer.due();
    if is_early || is_over {
        reading.title = passed;
    }
    countdown::show(canvas, timer, reading, now);
}

/// Draws the routine messages of a close-up.
pub(crate) fn draw_traffic(canvas: &mut Canvas<'_>, beat: &Beat, progress: f64) {
    let mut streams = streams(beat, |pulse| route_of(canvas, pulse));
    let mut handles = Handles::default();
    for (index, stream) in streams.iter().enumerate() {
        let pulse = stream.first;
        let Route { path, entry, .. } = stream.route;
        if pulse.cargo == Cargo::Blocked && canvas.isolated.contains(&pulse.from) {
            // Nothing leaves it, and its label says so.
            continue;
        }
        let (_, tone) = look(pulse);
        stream.add_button(canvas, &mut handles);
        let reach = reach(canvas, pulse, stream.route);
        if pulse.cargo != Cargo::Blocked {
            canvas.add(format!("route {index}"), Layer::Wire, None, wire(canvas, pulse, path, tone));
            // A click on a standing wire is about its link.
            if !is_standing(canvas, path) {
                handles.line(stream.id, path);
            }
        }
        if let Some(along) = stream.along(progress) {
            let at = path.at(match pulse.cargo {
                _ if progress < 1.0 => entry + along * reach,
                _ if pulse.is_raft_heartbeat() => resting_point(stream.route),
                // At their sender, the records for all followers would be one heap.
                Cargo::Records => entry + reach / 3.0,
                Cargo::Heartbeat | Cargo::Fetch | Cargo::Blocked => entry,
            });
            handles.sign(stream.id, at);
            canvas.add(format!("pulse {index}"), Layer::Cargo, None, vec![icon(look(pulse), at, along)]);
        }
        draw_effect(canvas, pulse, stream.along(progress), stream.since_arrival(progress));
    }
    handles.add_to(&mut canvas.picture);
    let timer = beat.countdown.and_then(|timer| canvas.tracks.timer_area(canvas, timer));
    label_wires(canvas, &mut streams, timer);
    label(canvas, &streams);
}

/// The fraction of its route that a routine message covers. A blocked one stops before the cut.
pub(super) fn reach(canvas: &Canvas<'_>, pulse: Pulse, route: Route) -> f64 {
    let Route { path, entry, exit } = route;
    if pulse.cargo != Cargo::Blocked {
        return exit - entry;
    }
    let cross = links::fault_point(canvas, route, [pulse.from, pulse.to]);
    (path.nearest(cross) - SIGN / path.length().max(1.0) - entry).max(0.0)
}

/// The sign of a routine message that has come this far. A heart beats twice on its way.
pub(super) fn icon((icon, tone): (&'static str, Paint), at: Point, along: f64) -> Shape {
    let throb = if icon == HEART { THROB * (along * TAU).sin().abs() } else { 0.0 };
    Shape::icon(icon, at, ICON + throb, tone)
}

/// Shows in a ring that a heartbeat has come this far, and how much of the glow after its arrival has passed.
pub(super) fn draw_effect(canvas: &mut Canvas<'_>, pulse: Pulse, along: Option<f64>, glow: Option<f64>) {
    if pulse.is_raft_heartbeat() {
        if let Some(since) = glow {
            restart(canvas, pulse.to, since);
        }
    } else if pulse.cargo == Cargo::Heartbeat {
        if let Some(along) = along {
            beat_at_ring(canvas, pulse.from, along);
        }
        if let Some(since) = glow {
            refill(canvas, pulse.from, since);
        }
    }
}

/// Names routine messages beside their wires, where the scene has room. Equal ones share a label.
pub(crate) fn label_wires(canvas: &mut Canvas<'_>, streams: &mut [Stream], timer: Option<Rect>) {
    let words = |stream: &Stream| {
        let mut callout = callout(canvas, stream.first)?;
        callout.arrow = Some(stream.id);
        if stream.first.cargo == Cargo::Heartbeat {
            callout.text = canvas.stage.text("heartbeat");
        }
        Some(callout)
    };
    let callouts: Vec<Option<Callout>> = streams.iter().map(words).collect();
    let mut wires = Vec::new();
    for (index, (stream, callout)) in streams.iter().zip(&callouts).enumerate() {
        let token = Rect::around(Point::default(), SIGN, SIGN);
        wires.push(LitWire {
            index,
            trip: trip_of(&stream.first),
            path: stream.route.path,
            token,
            label: callout.as_ref(),
            is_lost: stream.first.cargo == Cargo::Blocked,
            is_speech: stream.first.cargo != Cargo::Blocked,
        });
    }
    let beside = WireLabels::place(canvas, &wires, timer);
    for (stream, callout) in streams.iter_mut().zip(&callouts) {
        stream.is_named = callout.as_ref().is_some_and(|callout| beside.shows(callout));
    }
    let mut labels = beside.0;
    labels.order_by(|(callout, label)| (callout.subject, callout.text.as_str(), label.area.y as u32));
    labels.dedup_by_key(|(callout, _)| (callout.subject, callout.text.clone()));
    add_labels(canvas, labels.into_iter().map(|(_, label)| label));
}

/// Names the routine messages. A process has one such label, and a blocked message comes first, above all a vote.
pub(crate) fn label(canvas: &mut Canvas<'_>, streams: &[Stream]) {
    let mut pulses: Vec<(Pulse, ArrowId)> = streams.iter().map(|stream| (stream.first, stream.id)).collect();
    pulses.order_by(|(pulse, _)| (pulse.cargo != Cargo::Blocked, pulse.api != Api::Vote.name()));
    let mut callouts: Vec<Callout> = Vec::new();
    let unnamed =
        pulses.iter().filter(|(_, id)| streams.iter().any(|stream| stream.id == *id && !stream.is_named));
    let causes = unnamed.filter_map(|&(pulse, id)| Some((callout(canvas, pulse)?, id)));
    let effects = pulses.iter().filter_map(|&(pulse, id)| Some((restart_callout(canvas, pulse)?, id)));
    for (mut callout, id) in causes.chain(effects) {
        callout.arrow = Some(id);
        if canvas.slot(callout.subject).is_some()
            && callouts.iter().all(|other| other.subject != callout.subject)
        {
            callouts.push(callout);
        }
    }
    show_labels(canvas, &callouts);
}

/// Adds the first of these names of messages for each sender. None takes the place of a problem.
pub(crate) fn name_messages(canvas: &mut Canvas<'_>, mut names: Vec<Callout>) {
    let mut senders = Vec::new();
    let is_problem = |item: &Item, place| {
        item.key.starts_with(&idle_key(place)) && item.shapes.iter().any(|it| it.fill == Paint::Bad)
    };
    let is_free = |slot: &Slot| !canvas.picture.items.iter().any(|item| is_problem(item, slot.place));
    names.retain(|name| {
        let is_first = !senders.contains(&name.subject.node());
        senders.push(name.subject.node());
        is_first && canvas.slot(name.subject).is_some_and(is_free)
    });
    names.truncate(MAX_MESSAGE_NAMES);
    show_labels(canvas, &names);
}

/// Adds labels to a picture that has no script.
pub(crate) fn show_labels(canvas: &mut Canvas<'_>, callouts: &[Callout]) {
    // The clock has the footer, so a label that is too long for its slot goes below it.
    canvas.footer.cut_top(canvas.footer.h);
    add_labels(canvas, slots::fill(canvas, callouts.iter()));
}

fn add_labels(canvas: &mut Canvas<'_>, labels: impl IntoIterator<Item = Label>) {
    for label in labels {
        if let Some(place) = label.place {
            canvas.picture.vacate_slot(place, label.area, 1.0);
        }
        canvas.picture.height = canvas.picture.height.max(label.area.bottom());
        canvas.picture.items.push(label.item);
        if let Some(id) = label.arrow {
            canvas.target(id.hit(), label.area, String::new());
        }
    }
}

fn callout(canvas: &Canvas<'_>, pulse: Pulse) -> Option<Callout> {
    let (_, tone) = look(pulse);
    let callout = match (pulse.cargo, pulse.from.kind(), pulse.to.kind()) {
        (Cargo::Blocked, sender, _) => {
            let (_, _, name) = icons::payload(pulse.api, sender == NodeKind::Producer);
            Callout::new(pulse.from, canvas.stage.count("blocked", canvas.stage.text(name)), Paint::Bad)
        }
        // The sender cannot know that they arrive.
        (Cargo::Heartbeat, ..) if canvas.belief.as_ref().is_some_and(|belief| belief.node == pulse.from) => {
            Callout::new(pulse.from, canvas.stage.text("heartbeats.sends"), tone)
        }
        (Cargo::Heartbeat, NodeKind::Broker, NodeKind::Broker) => {
            Callout::new(pulse.from, canvas.stage.text("heartbeats.sends"), tone)
        }
        (Cargo::Heartbeat, _, NodeKind::ZooKeeper) => {
            Callout::new(Place::ZooKeeper, canvas.stage.text("heartbeats.receives"), tone)
        }
        (Cargo::Heartbeat, ..) => Callout::new(pulse.to, canvas.stage.text("heartbeats.receives"), tone),
        (Cargo::Fetch, ..) => Callout::new(pulse.from, canvas.stage.text("fetching"), tone),
        // The logs and the clients' counts show these.
        (Cargo::Records, ..) => return None,
    };
    Some(callout.outlined())
}

/// The label of a follower that receives its leader's heartbeats.
fn restart_callout(canvas: &Canvas<'_>, pulse: Pulse) -> Option<Callout> {
    let is_known = canvas.belief.as_ref().is_none_or(|belief| belief.node == pulse.to);
    (is_known && canvas.is_raft_group() && pulse.is_raft_heartbeat())
        .then(|| Callout::new(pulse.to, canvas.stage.text("raft.restarts"), Paint::Blue).outlined())
}

/// The line that routine messages follow. For records, it is a pipe that narrows towards a broker whose bandwidth is
/// limited.
fn wire(canvas: &Canvas<'_>, pulse: Pulse, path: Curve, tone: Paint) -> Vec<Shape> {
    if pulse.is_raft_heartbeat() {
        let head = Shape::new(Form::Icon(ARROW, path.end(), ARROWHEAD, path.heading()), tone);
        return vec![Shape::curve(path, tone, stroke::THIN), head];
    }
    let limited = [pulse.from, pulse.to].map(|end| canvas.bottlenecks.contains(&end));
    if pulse.cargo != Cargo::Records || limited == [false; 2] {
        // Among standing wires, a broken line means that nothing gets through.
        let line = Shape::curve(path, tone, stroke::MEDIUM);
        return vec![if is_standing(canvas, path) { line } else { line.dotted() }];
    }
    let from_free_end = if limited[1] { path } else { path.reversed() };
    let wide = Shape::curve(from_free_end.until(0.5), tone, PIPE_WIDTH);
    vec![Shape::curve(path, tone, stroke::THIN), wide.faded(if limited == [true; 2] { 0.0 } else { 0.5 })]
}

fn is_standing(canvas: &Canvas<'_>, path: Curve) -> bool {
    canvas.wires.iter().any(|wire| wire.has_ends_of(&path))
}

/// The icon and colour of a routine message.
pub(crate) fn look(pulse: Pulse) -> (&'static str, Paint) {
    match pulse.cargo {
        Cargo::Records => (RECORD, Paint::Producer),
        Cargo::Heartbeat if pulse.is_raft_heartbeat() => (HEART, Paint::Blue),
        Cargo::Heartbeat => (HEART, Paint::Heart),
        Cargo::Blocked | Cargo::Fetch => {
            let (icon, tone, _) = icons::payload(pulse.api, pulse.from.kind() == NodeKind::Producer);
            (icon, tone)
        }
    }
}

/// The heart in a session ring swells as a heartbeat leaves it.
pub(crate) fn beat_at_ring(canvas: &mut Canvas<'_>, node: NodeId, along: f64) {
    let Some(&(_, centre, radius)) = canvas.rings.iter().find(|ring| ring.0 == node) else { return };
    let swell = (within(along, (0.0, 0.5)) * PI).sin();
    if swell > 0.01 {
        let heart = Shape::icon(HEART, centre, radius / 20.0 * (1.0 + 0.45 * swell), Paint::Heart);
        canvas.add(format!("heart {node}"), Layer::Front, Some(node), vec![heart]);
    }
}

/// Refills the session ring of a process whose heartbeat has just arrived, with a ripple around it. `since` runs from 0 to 1.
pub(crate) fn refill(canvas: &mut Canvas<'_>, node: NodeId, since: f64) {
    let Some(&(_, centre, radius)) = canvas.rings.iter().find(|ring| ring.0 == node) else { return };
    let shapes = vec![
        Shape::arc(centre, radius, ease(2.0 * since), Paint::Heart, radius * 0.44).faded(1.0 - since * since),
        Shape::arc(centre, radius * (1.15 + 0.35 * since), 1.0, Paint::Heart, 2.0).faded(1.0 - since),
    ];
    canvas.add(format!("refill {node}"), Layer::Front, Some(node), shapes);
}

/// The same around an election timer. It leaves the timer's new length visible.
fn restart(canvas: &mut Canvas<'_>, node: NodeId, since: f64) {
    let Some(&(_, centre, radius)) = canvas.rings.iter().find(|ring| ring.0 == node) else { return };
    let ripple = Shape::arc(centre, radius * (1.05 + 0.2 * since), 1.0, Paint::Blue, stroke::THICK);
    canvas.add(format!("restart {node}"), Layer::Front, Some(node), vec![ripple.faded(1.0 - since)]);
}

/// The route of a routine message in a close-up, if the scene shows it.
pub(crate) fn route_of(canvas: &Canvas<'_>, pulse: &Pulse) -> Option<Route> {
    let is_misplaced = pulse.cargo == Cargo::Records && !canvas.conventions.shows_routine_records;
    // The rings of a Raft group's rows are election timers, and a session decides nothing there.
    let is_beside_point = canvas.is_raft_group() && pulse.to.kind() == NodeKind::Controller;
    // In a settled ring, the standbys' timers show that they keep fetching.
    let is_in_ring = [pulse.from, pulse.to].iter().all(|end| end.kind() == NodeKind::Controller)
        && canvas.partition.is_some();
    if is_misplaced || is_beside_point || is_in_ring || !canvas.stage.shows_pulse(pulse) {
        return None;
    }
    let route = canvas.route(trip_of(pulse))?;
    if pulse.cargo == Cargo::Blocked && canvas.isolated.contains(&pulse.to) {
        // The badge of the isolated process says so once for all senders.
        return None;
    }
    Some(route)
}

fn trip_of(pulse: &Pulse) -> Trip {
    let track = match pulse.cargo {
        Cargo::Records => Track::Response,
        Cargo::Blocked => Track::Link,
        Cargo::Heartbeat | Cargo::Fetch => Track::Request,
    };
    Trip { from: pulse.from.into(), to: pulse.to.into(), track }
}

/// Groups the routine messages of a beat by the route that `route_of` gives them.
pub(crate) fn streams(beat: &Beat, route_of: impl Fn(&Pulse) -> Option<Route>) -> Vec<Stream> {
    let length = beat.to.time.since(beat.from.time).0.max(1) as f64;
    let strobe = Strobe::of(beat);
    let mut streams: Vec<Stream> = Vec::new();
    for (index, pulse) in beat.pulses.iter().enumerate() {
        let Some(route) = route_of(pulse) else { continue };
        let arrival = match &strobe {
            Some(strobe) => strobe.arrival(pulse.time),
            None => pulse.time.since(beat.from.time).0 as f64 / length,
        };
        match streams.iter_mut().find(|stream| stream.route == route && stream.first.cargo == pulse.cargo) {
            Some(stream) if stream.arrivals.last().is_some_and(|last| arrival - last < TRAVEL) => {}
            Some(stream) => stream.arrivals.push(arrival),
            None => streams.push(Stream {
                route,
                first: *pulse,
                id: ArrowId::new(index),
                arrivals: vec![arrival],
                is_named: false,
            }),
        }
    }
    streams
}
