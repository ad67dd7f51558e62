//! The wires of the brokers' heartbeats, and links that are cut, slow or lossy.

use super::Drawing;
use super::phrase::Phrase;
use super::state::State;
use crate::geometry::{Curve, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::links::cut_sign;
use crate::parts::tracks::{Route, SIGN};
use crate::parts::wires::{self, Current};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::{Track, Trip};
use crate::state::servers;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::{Health, LinkView};

const WIRE_WIDTH: f64 = 2.0;
const WIRE_OPACITY: f64 = 0.5;
/// The fraction of a wire at which it is cut, if its middle is near other wires.
const SIGN_PLACE: f64 = 0.3;
/// More lines than this would hide each other, so the processes name their links in words alone.
const MAX_LINES: usize = 3;

/// The links with a fault that neither end's isolation explains, nor a cut between their sites.
fn faults<'s>(state: &'s State<'_>) -> impl Iterator<Item = &'s LinkView> {
    state.view.links.iter().filter(|link| {
        let sites = state.view.site_of(link.from).zip(state.view.site_of(link.to));
        let are_apart = sites.is_some_and(|(one, other)| one.cut_from.contains(&other.name));
        !are_apart
            && !state.is_torn(link.from, link.to)
            && !state.is_isolated(link.from)
            && !state.is_isolated(link.to)
    })
}

/// The fault of one of a process's links, in words.
pub(super) fn fault_of(state: &State<'_>, canvas: &Canvas<'_>, node: NodeId) -> Option<Phrase> {
    let other = |link: &LinkView| if link.from == node { link.to } else { link.from };
    let is_own = |link: &&LinkView| (link.from == node || link.to == node) && !other(link).is_client();
    let link = faults(state).filter(is_own).min_by_key(|link| !link.cut)?;
    let (kind, paint) = match state.is_cut(link.from, link.to) {
        true => ("cut", Paint::Bad),
        false => (if link.loss > 0 { "lossy" } else { "slow" }, Paint::Warning),
    };
    let brief = canvas.stage.text(&format!("cluster.link.{kind}"));
    let is_only = faults(state).filter(is_own).all(|fault| other(fault) == other(link));
    let named = is_only.then(|| {
        canvas.stage.count(&format!("cluster.link.{kind}.to"), canvas.stage.words.node(other(link)))
    });
    Some(Phrase::new(named.into_iter().chain([brief]), paint))
}

/// The dotted line that routine messages follow.
pub(super) fn wire(path: Curve, paint: Paint) -> Shape {
    Shape::curve(path, paint, WIRE_WIDTH).dotted().faded(WIRE_OPACITY)
}

fn heartbeat(broker: NodeId) -> Trip {
    Trip { from: broker.into(), to: Place::Controllers, track: Track::Request }
}

pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>) {
    // Only the keeper of the sessions knows who sends heartbeats.
    if state.scene.belief.is_none_or(|belief| belief.has_sessions) && has_session_keeper(state) {
        draw_heartbeat_wires(state, drawing);
    }
    if state.view.links.is_empty() {
        return;
    }
    let canvas = &mut drawing.canvas;
    let brokers = state.view.brokers.iter().map(|broker| broker.id);
    let silenced: Vec<NodeId> = brokers.filter(|broker| state.is_cut_from_control(*broker)).collect();
    // The tear of a split network says the same as these gaps.
    if state.sides.is_none() {
        for &broker in &silenced {
            let route = canvas.route(heartbeat(broker));
            if let Some((server, route)) =
                servers::active_controller(state.view).or(state.servers().next()).zip(route)
            {
                // Nearer to the controller, the wires of all brokers are close together.
                draw_fault(canvas, [broker, server], route.path, route.entry.max(SIGN_PLACE), true);
            }
        }
    }
    let is_drawn =
        |broker, other| silenced.contains(&broker) && state.servers().any(|server| server == other);
    let mut pairs = Vec::new();
    for link in faults(state).filter(|link| !is_drawn(link.from, link.to) && !is_drawn(link.to, link.from)) {
        let pair = (link.from.min(link.to), link.from.max(link.to));
        if !pairs.contains(&pair) {
            pairs.push(pair);
        }
        if pairs.len() > MAX_LINES {
            return;
        }
    }
    for (a, b) in pairs {
        let ends = [a, b];
        let [from, to] = if b.is_client() { [b, a] } else { ends };
        if let Some(Route { path, .. }) =
            canvas.route(Trip { from: from.into(), to: to.into(), track: Track::Link })
        {
            let sign = match path {
                Curve::Bends(_) => path.legs().last().map_or(0.5, |(corner, _)| path.nearest(corner)),
                Curve::Smooth(_) => 0.5,
            };
            draw_fault(canvas, ends, path, sign, state.is_cut(a, b));
        }
    }
}

/// `along` is the fraction of the path at which it has its sign.
fn draw_fault(canvas: &mut Canvas<'_>, [a, b]: [NodeId; 2], path: Curve, along: f64, is_cut: bool) {
    let before = path.until(along);
    let sign = before.end();
    let mut shapes =
        vec![Shape::curve(path, if is_cut { Paint::Bad } else { Paint::Warning }, WIRE_WIDTH).dashed()];
    if is_cut {
        shapes.extend(cut_sign(sign, before.heading()));
    }
    canvas.wires.push(path);
    canvas.add(format!("cut {a} {b}"), Layer::Marker, None, shapes);
    let ends = [("a", canvas.name(a)), ("b", canvas.name(b))];
    let description = canvas.stage.fill(if is_cut { "link" } else { "cluster.link" }, &ends);
    canvas.explain(Place::Scene, |canvas| {
        canvas.stage.fill(if is_cut { "link" } else { "say.impaired" }, &ends)
    });
    canvas.target(Hit::Link(a, b), Rect::around(sign, SIGN, SIGN).grow(space::HAIR), description);
}

/// Whether an active controller or ZooKeeper answers heartbeats. Otherwise a wire would pair a broker with any server.
fn has_session_keeper(state: &State<'_>) -> bool {
    servers::active_controller(state.view).is_some() || servers::has_majority(state.view)
}

/// A wire from each broker's ring to the keeper of its session. A crashed broker's wire lasts as long as the session.
fn draw_heartbeat_wires(state: &State<'_>, drawing: &mut Drawing<'_>) {
    let canvas = &mut drawing.canvas;
    for broker in &state.view.brokers {
        let is_up = broker.health == Health::Up;
        let lacks_session = broker.fenced && (!is_up || state.view.ensemble.is_some());
        let is_torn =
            servers::active_controller(state.view).is_some_and(|active| state.is_torn(active, broker.id));
        if !lacks_session
            && !is_torn
            && let Some(Route { path, .. }) = canvas.route(heartbeat(broker.id))
        {
            canvas.wires.push(path);
            // The gap in a cut wire is drawn with its fault.
            if state.sides.is_some() || !state.is_cut_from_control(broker.id) {
                let shapes = wires::shapes(path, if is_up { Current::Plain } else { Current::Dead });
                let key = format!("lane {} {:.0}", broker.id, path.end().x);
                canvas.add(key, Layer::Wire, Some(broker.id), shapes);
            }
        }
    }
}
