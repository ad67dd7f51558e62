//! The wires of the brokers' heartbeats, and links that are cut, slow or lossy.

use super::Drawing;
use super::phrase::Phrase;
use super::state::State;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::links::cut_sign;
use crate::parts::tracks::{Route, SIGN, Tracks};
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::{Track, Trip};
use crate::state::servers;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::{Health, LinkView};

const WIRE_WIDTH: f64 = 2.0;
const WIRE_OPACITY: f64 = 0.5;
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
        false => (if link.loss > 0 { "lossy" } else { "slow" }, Paint::Lead),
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

const fn standing_wire(path: Curve) -> Shape {
    Shape::curve(path, Paint::Faint, stroke::THIN)
}

pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>) {
    // Only the keeper of the sessions knows who sends heartbeats.
    if state.scene.belief.is_none_or(|belief| belief.has_sessions) && has_session_keeper(state, drawing) {
        draw_heartbeat_wires(state, drawing);
    }
    if drawing.frame.is_spacious {
        draw_unlit_wires(state, drawing);
    }
    if state.view.links.is_empty() {
        return;
    }
    let Drawing { canvas, grid, .. } = drawing;
    let brokers = state.view.brokers.iter().map(|broker| broker.id);
    let silenced: Vec<NodeId> = brokers.filter(|broker| state.is_cut_from_control(*broker)).collect();
    // The tear of a split network says the same as these crosses.
    if state.sides.is_none() {
        for &broker in &silenced {
            if let Some((server, path)) = grid.active.or(state.servers().next()).zip(grid.riser(broker)) {
                draw_fault(canvas, [broker, server], path, path.at(0.5), true);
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
        let has_broker = ends.iter().any(|end| end.kind() == NodeKind::Broker);
        // Only a link that carries heartbeats is drawn on their wire.
        let track = match state.servers().find(|server| ends.contains(server)) {
            None => Track::Link,
            Some(server) if has_broker && grid.active == Some(server) => Track::Request,
            Some(_) => Track::Response,
        };
        let [from, to] = if b.is_client() { [b, a] } else { ends };
        if let Some(Route { path, .. }) = grid.route(canvas, Trip { from: from.into(), to: to.into(), track })
        {
            // Halfway between two brokers, the sign would be on the wire of a third.
            let sign = match path.legs().last() {
                Some((corner, _)) if track == Track::Link => corner,
                _ => path.at(0.5),
            };
            draw_fault(canvas, ends, path, sign, state.is_cut(a, b));
        }
    }
}

/// The wires of the beat's messages, so that a label has its wire before the token gets there.
fn draw_unlit_wires(state: &State<'_>, drawing: &mut Drawing<'_>) {
    let Drawing { canvas, grid, .. } = drawing;
    for (index, message) in state.scene.script.messages.iter().enumerate() {
        if !message.is_lost
            && !message.is_delayed
            && (state.scene.is_after || !message.phase.is_outgoing())
            && let Some(route) = grid.route(canvas, message.trip)
        {
            canvas.add(format!("unlit {index}"), Layer::Wire, None, vec![standing_wire(route.path)]);
        }
    }
}

fn draw_fault(canvas: &mut Canvas<'_>, [a, b]: [NodeId; 2], path: Curve, sign: Point, is_cut: bool) {
    let mut shapes =
        vec![Shape::curve(path, if is_cut { Paint::Bad } else { Paint::Lead }, WIRE_WIDTH).dashed()];
    if is_cut {
        shapes.extend(cut_sign(sign, 0.0));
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
fn has_session_keeper(state: &State<'_>, drawing: &Drawing<'_>) -> bool {
    drawing.grid.active.is_some() || servers::has_majority(state.view)
}

/// A wire from each running broker, and the trunk that joins them and leads to the active controller.
fn draw_heartbeat_wires(state: &State<'_>, drawing: &mut Drawing<'_>) {
    let Drawing { canvas, grid, .. } = drawing;
    let mut joints = Vec::new();
    for broker in state.view.brokers.iter().filter(|broker| broker.health == Health::Up) {
        let lacks_session = broker.fenced && state.view.ensemble.is_some();
        let is_torn = grid.active.is_some_and(|active| state.is_torn(active, broker.id));
        if !lacks_session
            && !is_torn
            && let Some(riser) = grid.riser(broker.id)
        {
            joints.push(riser.end().x);
            canvas.wires.push(riser);
            canvas.add(
                format!("lane {}", broker.id),
                Layer::Wire,
                Some(broker.id),
                vec![standing_wire(riser)],
            );
        }
    }
    if !joints.is_empty()
        && let Some(riser) = grid.active.and_then(|active| grid.riser(active))
    {
        let Point { x, y } = riser.end();
        let left = Point::new(joints.iter().copied().fold(x, f64::min), y);
        let right = Point::new(joints.iter().copied().fold(x, f64::max), y);
        let shapes = [Curve::line(left, right), riser].map(standing_wire);
        canvas.add(format!("trunk {x}"), Layer::Wire, None, shapes.into());
    }
}
