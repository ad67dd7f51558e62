//! Gives a column to each node that takes part. Nodes that do exactly the same share one.

use super::recording::Recording;
use super::wording::Wording;
use super::{Column, Lifeline, Line, Row};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::sort::Order;
use kraftscope_words::capital;
use kraftscope_words::caption::distinct;

/// Up to this many nodes each keep their own column.
const FEW_NODES: usize = 4;
/// The most columns for nodes of one kind. The least active nodes share the last.
const MAX_OF_KIND: usize = 7;
const MAX_LISTED_NODES: usize = 3;

pub(super) fn choose(wording: Wording<'_>, recording: &Recording, rows: &[Row]) -> Vec<Column> {
    let lines: Vec<Vec<NodeId>> = rows.iter().flat_map(|row| &row.lines).map(Line::nodes).collect();
    let mut nodes = distinct(lines.iter().flatten().copied());
    // For each line, whether the node is absent, a sender or a receiver.
    let parts = |node: NodeId| {
        lines.iter().map(move |line| line.iter().position(|other| *other == node).map(|at| at % 2))
    };
    nodes.order_by(|&node| (parts(node).filter(Option::is_none).count(), node));
    let is_alike = |a: NodeId, b: NodeId| {
        parts(a).eq(parts(b))
            && rows.iter().all(|row| Lifeline::of(a, &row.values) == Lifeline::of(b, &row.values))
    };
    let mut groups: Vec<Vec<NodeId>> = Vec::new();
    for &node in &nodes {
        let is_peer = |group: &Vec<NodeId>| group[0].kind() == node.kind();
        let limit = if node.kind() == NodeKind::ZooKeeper { 1 } else { MAX_OF_KIND };
        let is_full = groups.iter().filter(|group| is_peer(group)).count() >= limit;
        let twin = groups
            .iter()
            .position(|group| nodes.len() > FEW_NODES && is_peer(group) && is_alike(group[0], node));
        let shared = if twin.is_none() && is_full { groups.iter().rposition(is_peer) } else { twin };
        match shared {
            Some(index) => groups[index].push(node),
            None => groups.push(vec![node]),
        }
    }
    groups.order_by(|group| (rank(recording, group[0]), group[0]));
    groups.into_iter().map(distinct).map(|nodes| Column { title: title(wording, &nodes), nodes }).collect()
}

/// Nodes that talk to each other are neighbours: clients, the leader, other brokers, the controller, its standbys.
fn rank(recording: &Recording, node: NodeId) -> u8 {
    let is_partition = recording.scope.subject.partition().is_some();
    match node.kind() {
        NodeKind::Consumer => 0,
        NodeKind::Producer => 1,
        NodeKind::Broker if is_partition && Lifeline::of(node, &recording.initial) == Lifeline::Leading => 2,
        NodeKind::Broker if recording.coordinator() == Some(node) => 2,
        NodeKind::Broker => 3,
        NodeKind::Controller if recording.scope.is_controlled() && recording.controller == Some(node) => 4,
        NodeKind::Controller | NodeKind::ZooKeeper => 5,
    }
}

fn title(wording: Wording<'_>, nodes: &[NodeId]) -> String {
    match nodes.len() {
        _ if nodes[0].kind() == NodeKind::ZooKeeper => "ZooKeeper".to_owned(),
        1 => wording.name(nodes[0]),
        ..=MAX_LISTED_NODES => capital(&wording.stage.words.list(nodes)),
        count => wording
            .fill("column.several", &[("node", wording.name(nodes[0])), ("n", (count - 1).to_string())]),
    }
}
