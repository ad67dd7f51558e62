//! Reads the true state of a cluster: who leads, and who can reach whom.

use crate::sim::Sim;
use crate::world::Health;
use crate::world::reach::Reach;
use kraftscope_protocol::client::Producer;
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList, TopicPartition};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::Record;

/// A broker's log of a partition, whether or not the broker is running.
pub fn log_of(sim: &Sim, broker: NodeId, partition: TopicPartition) -> Option<&Log<Record>> {
    Some(&sim.world().slot(broker)?.logs().replicas.get(&partition)?.log)
}

/// The partition's leader, if it is running and knows that it leads.
pub fn leader(sim: &Sim, partition: TopicPartition) -> Option<NodeId> {
    let leader = sim.world().leader_of(partition)?.0?;
    let replica = sim.world().process(leader)?.broker()?.replicas.partition(partition)?;
    (sim.world().health(leader) == Health::Up && replica.is_leader()).then_some(leader)
}

/// The servers of which the metadata needs a majority.
pub fn voters(sim: &Sim) -> NodeList {
    reach(sim).voters()
}

/// Whether both nodes are running, and messages pass in both directions.
pub fn are_connected(sim: &Sim, a: NodeId, b: NodeId) -> bool {
    reach(sim).connects(a, b)
}

/// Those of `nodes` that a node reaches, which may include itself.
pub fn reached(sim: &Sim, node: NodeId, nodes: NodeList) -> NodeList {
    reach(sim).reached(node, nodes)
}

/// The most of these nodes that one of them reaches, if that is no majority.
pub fn minority(sim: &Sim, nodes: NodeList) -> Option<u32> {
    let largest = nodes.iter().map(|node| reached(sim, node, nodes).len()).max()?;
    (2 * largest <= nodes.len()).then_some(largest)
}

/// The active controller, if it can change the metadata.
pub fn working_controller(sim: &Sim) -> Option<NodeId> {
    reach(sim).working_controller()
}

/// Whether a KRaft controller has a successor. Until it learns that, it makes decisions that it cannot commit.
pub(crate) fn is_deposed(sim: &Sim, node: NodeId) -> bool {
    node.kind() == NodeKind::Controller
        && sim.world().active_controller().is_some_and(|active| active != node)
}

pub(super) fn is_up(sim: &Sim, node: NodeId) -> bool {
    sim.world().health(node) == Health::Up
}

pub(super) fn reach(sim: &Sim) -> Reach<'_> {
    Reach { world: sim.world(), net: sim.net() }
}

pub(super) fn producer(sim: &Sim, id: NodeId) -> Option<&Producer> {
    match sim.world().process(id)? {
        Process::Producer(producer) => Some(producer),
        _ => None,
    }
}
