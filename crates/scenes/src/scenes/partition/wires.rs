//! The wires that stay: from each follower and client to the broker that it takes for the leader, and from each broker
//! to the keeper of its session.

use super::wiring::Wiring;
use crate::geometry::{Curve, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::token::ICON;
use crate::parts::tracks::Route;
use crate::parts::{clients, links};
use crate::picture::icons::CLOCK;
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::{Track, Trip};
use crate::state::{network, servers};
use crate::wire;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::{Health, PartitionView, ReplicaRole};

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
    for copy in &row.copies {
        if scene.belief.is_none_or(|belief| belief.has_sessions || belief.node == copy.broker) {
            draw_wire(scene, canvas, wiring, copy.broker, keeper);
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
        _ => (to.node(), to.node().is_some_and(|peer| !wire::has_failed(view, peer))),
    };
    let ends = peer.map(|peer| [node.min(peer), node.max(peer)]);
    let line = Shape::curve(route.path, Paint::Faint, stroke::THIN);
    let is_working = is_served && !wire::has_failed(view, node) && !peer.is_some_and(is_cut);
    let mut shapes = vec![if is_working { line } else { line.dashed() }];
    let is_slow = |ends: &[NodeId; 2]| {
        view.links.iter().any(|link| link.delay.0 > 0 && ends.contains(&link.from) && ends.contains(&link.to))
    };
    if let Some(ends) = ends.filter(is_slow) {
        shapes[0].stroke = (Paint::Lead, stroke::MEDIUM);
        shapes.push(Shape::icon(CLOCK, links::fault_point(canvas, route, ends), ICON, Paint::Lead));
    }
    canvas.add(format!("link {node} {to}"), Layer::Wire, None, shapes);
    canvas.explain(node, |canvas| {
        let stage = canvas.stage;
        let name = match to {
            Place::ZooKeeper => "ZooKeeper".to_owned(),
            _ => to.node().map_or_else(|| stage.text("controllers"), |peer| stage.words.node(peer)),
        };
        let key = if Some(to) == wiring.session_keeper { "say.heartbeat-wire" } else { "say.wire" };
        let mut facts = vec![stage.count(key, name)];
        if !is_working {
            facts.push(stage.text("say.wire.idle"));
        }
        if ends.as_ref().is_some_and(is_slow) {
            facts.push(stage.text("cluster.link.slow"));
        }
        stage.listed(facts)
    });
    canvas.wires.push(route.path);
    let Some([a, b]) = ends else { return };
    let mut label = canvas.stage.fill("wire", &[("a", canvas.name(a)), ("b", canvas.name(b))]);
    if peer.is_some_and(is_cut) {
        // The vertical leg of the heartbeats still works for the other brokers.
        let path = match route.path.legs().next() {
            Some((port, corner)) if Some(to) == wiring.session_keeper => Curve::bends(&[port, corner]),
            _ => route.path,
        };
        links::draw_cut(canvas, Route { path, ..route }, [a, b]);
        // The cross is its button.
        label.clear();
    }
    canvas.target(Hit::Link(a, b), handle, label);
    // Heartbeats share their vertical leg.
    if Some(to) != wiring.session_keeper {
        for (from, to) in route.path.legs() {
            canvas.target(Hit::Link(a, b), Rect::spanning(from, to).grow(space::TIGHT), String::new());
        }
    }
}
