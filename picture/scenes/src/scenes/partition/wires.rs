//! The wires that stay: from each follower and client to the broker that it takes for the leader, and from each broker
//! to the keeper of its session.

use super::wiring::Wiring;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::token::ICON;
use crate::parts::wires::{self, Current};
use crate::parts::{self, clients, links};
use crate::picture::icons::CLOCK;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::{Track, Trip};
use crate::state::{network, servers};
use crate::wire;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::{Health, PartitionView, ReplicaRole};

/// The length of the end of a heartbeat's wire that can be clicked.
const OWN_PART: f64 = 100.0;

/// Each follower and client with the broker that it sends its requests to.
pub(super) fn believed_leaders(scene: &Scene<'_, '_>, row: &PartitionView) -> Vec<(NodeId, NodeId)> {
    let mut pairs = Vec::new();
    for copy in
        row.copies.iter().filter(|copy| copy.role != ReplicaRole::Leader && copy.health != Health::Down)
    {
        pairs.extend(copy.leader.map(|leader| (copy.broker, leader)));
    }
    if let Some(belief) = scene.belief {
        pairs.retain(|pair| pair.0 == belief.node || pair.1 == belief.node);
        if belief.node.is_client() {
            pairs.extend(row.leader.map(|leader| (belief.node, leader)));
        }
        return pairs;
    }
    for producer in &scene.view.producers {
        pairs.extend(clients::cached_leader(scene, producer.id).map(|leader| (producer.id, leader)));
    }
    for consumer in &scene.view.consumers {
        let source = consumer.read_replicas.iter().find(|source| source.0 == row.partition);
        pairs.extend(source.map(|source| (consumer.id, source.1)));
    }
    pairs
}

/// The candidates of the beat, and then the brokers that lead or are taken for the leader.
pub(super) fn hubs(scene: &Scene<'_, '_>, row: &PartitionView) -> Vec<NodeId> {
    let mut hubs = scene.script.candidates.clone();
    hubs.extend(scene.script.ballots.iter().map(|ballot| ballot.candidate));
    hubs.extend(row.leader);
    hubs.extend(row.copies.iter().filter_map(|copy| copy.leader));
    hubs
}

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &PartitionView, wiring: &Wiring) {
    for &(node, leader) in &wiring.leaders {
        draw_wire(scene, canvas, wiring, node, leader.into());
    }
    let Some(keeper) = wiring.session_keeper else { return };
    for broker in super::brokers(scene, row) {
        if scene.belief.is_none_or(|belief| belief.has_sessions || belief.node == broker) {
            draw_wire(scene, canvas, wiring, broker, keeper);
        }
    }
}

fn draw_wire(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, wiring: &Wiring, node: NodeId, to: Place) {
    let view = scene.view;
    let trip = Trip { from: node.into(), to, track: Track::Link };
    let Some((route, handle)) = canvas.route(trip).zip(wiring.handle(canvas, trip)) else { return };
    let is_cut = |peer: NodeId| network::is_broken(view, node, peer);
    let (peer, is_served) = match to {
        // Any server will do, so the wire stands for the best link.
        Place::ZooKeeper => {
            let best =
                view.zookeepers.iter().min_by_key(|server| (server.health != Health::Up, is_cut(server.id)));
            (best.map(|server| server.id), servers::has_majority(view))
        }
        _ => {
            let peer = to.node().or_else(|| servers::active_controller(view));
            (peer, peer.is_some_and(|peer| !wire::has_failed(view, peer)))
        }
    };
    let ends = peer.map(|peer| [node.min(peer), node.max(peer)]);
    let is_working = is_served && !wire::has_failed(view, node) && !peer.is_some_and(is_cut);
    let is_slow = |ends: &[NodeId; 2]| {
        view.links.iter().any(|link| link.delay.0 > 0 && ends.contains(&link.from) && ends.contains(&link.to))
    };
    let slow_ends = ends.filter(is_slow);
    let current = match slow_ends {
        Some(_) => Current::Slow,
        None if !is_working => Current::Dead,
        None if node.is_client() => Current::Directed(parts::tone(node)),
        None => Current::Plain,
    };
    // Records flow to a consumer, although it sends the requests.
    let is_reader = node.kind() == NodeKind::Consumer;
    let mut shapes = wires::shapes(if is_reader { route.path.reversed() } else { route.path }, current);
    if let Some(ends) = slow_ends {
        shapes.push(Shape::icon(CLOCK, links::fault_point(canvas, route, ends), ICON, Paint::Warning));
    }
    canvas.add(format!("link {node} {to}"), Layer::Wire, None, shapes);
    canvas.explain(node, |canvas| {
        let stage = canvas.stage;
        let name = match to {
            Place::ZooKeeper => "ZooKeeper".to_owned(),
            _ => peer.map_or_else(|| stage.text("controllers"), |peer| stage.words.node(peer)),
        };
        let key = if Some(to) == wiring.session_keeper { "say.heartbeat-wire" } else { "say.wire" };
        let mut facts = vec![stage.count(key, name)];
        if !is_working {
            facts.push(stage.text("say.wire.idle"));
        }
        if slow_ends.is_some() {
            facts.push(stage.text("cluster.link.slow"));
        }
        stage.listed(facts)
    });
    canvas.wires.push(route.path);
    let Some([a, b]) = ends else { return };
    let mut label = canvas.stage.fill("wire", &[("a", canvas.name(a)), ("b", canvas.name(b))]);
    if peer.is_some_and(is_cut) {
        links::draw_cut(canvas, route, [a, b]);
        // The gap is its button.
        label.clear();
    }
    canvas.target(Hit::Link(a, b), handle, label);
    // Heartbeats run close together until they turn towards their brokers.
    let own = if Some(to) == wiring.session_keeper {
        route.path.until(OWN_PART.min(route.path.length()) / route.path.length())
    } else {
        route.path
    };
    for (from, to) in own.legs() {
        canvas.target(Hit::Link(a, b), Rect::spanning(from, to).grow(space::TIGHT), String::new());
    }
}
