//! The wires that records follow in a spacious layout, each to the broker that its owner takes for the leader.

use super::Drawing;
use super::state::{Row, State};
use crate::parts::clients::cached_leader;
use crate::parts::tracks::Tracks;
use crate::parts::wires::{self, Current};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint};
use crate::script::{Track, Trip};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::view::{Health, ReplicaRole};

pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>) {
    // The wires of several rows would share the buses, and a point of view does not know who fetches from whom.
    let standing = match &state.rows[..] {
        [row] if state.scene.belief.is_none() => standing(state, row),
        _ => Vec::new(),
    };
    let Drawing { canvas, grid, .. } = drawing;
    for &(trip, current) in &standing {
        if let Some(route) = grid.route(canvas, trip) {
            let key = format!("flow {} {}", trip.from, trip.to);
            canvas.add(key, Layer::Wire, None, wires::shapes(route.path, current));
        }
    }
    // A label has its wire before the token gets there.
    for (index, message) in state.scene.script.messages.iter().enumerate() {
        let ends = [message.trip.from, message.trip.to];
        if !message.is_lost
            && !message.is_delayed
            && (state.scene.is_after || !message.phase.is_outgoing())
            && !standing.iter().any(|(trip, _)| ends.contains(&trip.from) && ends.contains(&trip.to))
            && let Some(route) = grid.route(canvas, message.trip)
        {
            canvas.add(
                format!("unlit {index}"),
                Layer::Wire,
                None,
                wires::shapes(route.path, Current::Plain),
            );
        }
    }
}

/// The wires of the followers, and of a producer or a consumer that has its side to itself.
fn standing(state: &State<'_>, row: &Row<'_>) -> Vec<(Trip, Current)> {
    let partition = row.view.partition;
    let place = |node: NodeId| if node.is_client() { node.into() } else { Place::replica(partition, node) };
    let is_up = |node: NodeId| {
        row.view
            .copies
            .iter()
            .all(|copy| copy.broker != node || state.scene.health(partition, copy) == Health::Up)
    };
    let mut wires = Vec::new();
    let mut join = |from: NodeId, to: NodeId, current| {
        let is_alive = is_up(from) && is_up(to) && !state.is_cut(from, to);
        let trip = Trip { from: place(from), to: place(to), track: Track::Response };
        wires.push((trip, if is_alive { current } else { Current::Dead }));
    };
    for copy in row.view.copies.iter().filter(|copy| copy.role == ReplicaRole::Follower && is_up(copy.broker))
    {
        if let Some(leader) = copy.leader {
            join(leader, copy.broker, Current::Directed(Paint::Faint));
        }
    }
    if let [producer] = &state.view.producers[..]
        && producer.health == Health::Up
        && partition == TopicPartition::default()
        && let Some(leader) = cached_leader(state.scene, producer.id)
    {
        // An idle producer keeps its old metadata, and a live wire would show a follower that takes writes.
        let leads =
            row.view.copies.iter().any(|copy| copy.broker == leader && copy.role == ReplicaRole::Leader);
        join(producer.id, leader, if leads { Current::Directed(Paint::Producer) } else { Current::Dead });
    }
    if let [consumer] = &state.view.consumers[..]
        && consumer.health == Health::Up
        && let Some(&(_, source)) = consumer.read_replicas.iter().find(|source| source.0 == partition)
    {
        join(source, consumer.id, Current::Directed(Paint::Consumer));
    }
    wires
}
