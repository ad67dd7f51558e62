//! The true state of a cluster.

use kraftscope_core::config::Settings;
use kraftscope_core::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_core::log_config::LogConfig;
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::view::{
    BrokerView, CellView, ClusterView, ConsumerView, ControllerView, Health, LogView, PartitionView,
    ProducerView, ReplicaView,
};
use kraftscope_scenes::Snapshot;
use std::collections::BTreeMap;
use std::rc::Rc;

pub(super) struct Truth {
    pub(super) sim: Sim,
    pub(super) view: Rc<ClusterView>,
    /// The partition that a sentence is about.
    pub(super) partition: TopicPartition,
    pub(super) health: BTreeMap<NodeId, Health>,
    /// The owner of each session, once for each ZooKeeper server that stores it.
    sessions: Vec<NodeId>,
}

impl Truth {
    pub(super) fn of(sim: &Sim, snapshot: &Snapshot) -> Truth {
        let health = sim.world().slots.iter().map(|slot| (slot.id, sim.world().health(slot.id))).collect();
        let mut sessions = Vec::new();
        for slot in sim.world().slots.iter() {
            if let Some(Process::ZooKeeper(server)) = &slot.process {
                sessions.extend(server.database().sessions().iter().map(|(_, session)| session.client));
            }
        }
        Truth {
            sim: sim.clone(),
            view: Rc::clone(&snapshot.view),
            partition: TopicPartition::default(),
            health,
            sessions,
        }
    }

    pub(super) fn zookeeper_sessions(&self, broker: NodeId) -> usize {
        self.sessions.iter().filter(|owner| **owner == broker).count()
    }

    pub(super) fn row(&self) -> &PartitionView {
        self.view.partitions.iter().find(|row| row.partition == self.partition).expect("the partition exists")
    }

    pub(super) fn copy(&self, broker: NodeId) -> &ReplicaView {
        self.row().copies.iter().find(|copy| copy.broker == broker).expect("every broker has a replica")
    }

    pub(super) fn broker(&self, id: NodeId) -> &BrokerView {
        self.view.brokers.iter().find(|broker| broker.id == id).expect("a broker")
    }

    pub(super) fn controller(&self, id: NodeId) -> Option<&ControllerView> {
        self.view.controllers.iter().find(|controller| controller.id == id)
    }

    pub(super) fn log(&self, node: NodeId) -> &LogView {
        self.view.log_of(node).unwrap_or_else(|| &self.copy(node).log)
    }

    /// The role and the epoch of a server in the log that it holds. The roles of all kinds of server share their names.
    pub(super) fn office(&self, node: NodeId) -> (String, u32) {
        if let Some(controller) = self.controller(node) {
            return (format!("{:?}", controller.role), controller.epoch.0);
        }
        if let Some(server) = self.view.zookeepers.iter().find(|server| server.id == node) {
            return (format!("{:?}", server.role), server.epoch.0);
        }
        let copy = self.copy(node);
        match &copy.raft {
            Some(raft) => (format!("{:?}", raft.role), raft.epoch.0),
            None => (format!("{:?}", copy.role), copy.leader_epoch.0),
        }
    }

    pub(super) fn is(&self, node: NodeId, role: &str) -> bool {
        self.office(node).0 == role
    }

    pub(super) fn epoch(&self, node: NodeId) -> u32 {
        self.office(node).1
    }

    /// The leader that a controller or a replica follows.
    pub(super) fn leader_of(&self, node: NodeId) -> Option<NodeId> {
        self.controller(node).map_or_else(|| self.copy(node).leader, |controller| controller.leader)
    }

    /// The processes of the same kind, including this one.
    pub(super) fn peers(&self, node: NodeId) -> impl Iterator<Item = NodeId> {
        self.health.keys().copied().filter(move |other| other.kind() == node.kind())
    }

    pub(super) fn is_up(&self, node: NodeId) -> bool {
        self.health[&node] == Health::Up
    }

    pub(super) fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.view.links.iter().any(|link| link.cut && (link.from, link.to) == (from, to))
    }

    pub(super) fn talks(&self, a: NodeId, b: NodeId) -> bool {
        self.is_up(a) && self.is_up(b) && !self.is_cut(a, b) && !self.is_cut(b, a)
    }

    pub(super) fn has_majority(&self, node: NodeId) -> bool {
        2 * self.peers(node).filter(|peer| self.talks(node, *peer)).count() > self.peers(node).count()
    }

    pub(super) fn is_isolated(&self, node: NodeId) -> bool {
        let is_peer =
            |other: &NodeId| *other != node && (!node.is_client() || other.kind() == NodeKind::Broker);
        self.servers().filter(is_peer).all(|other| !self.talks(node, other))
    }

    /// Whether a voter is in touch with the leader that it knows of, and no other leader has replaced that one.
    pub(super) fn has_working_leader(&self, node: NodeId) -> bool {
        self.leader_of(node).is_some_and(|leader| {
            let is_replaced =
                self.peers(node).any(|it| self.is(it, "Leader") && self.epoch(it) > self.epoch(leader));
            self.talks(node, leader) && self.is(leader, "Leader") && !is_replaced
        })
    }

    pub(super) fn servers(&self) -> impl Iterator<Item = NodeId> {
        self.health.keys().copied().filter(|node| !node.is_client())
    }

    pub(super) fn producer(&self, id: NodeId) -> &ProducerView {
        self.view.producers.iter().find(|producer| producer.id == id).expect("a producer")
    }

    pub(super) fn consumer(&self, id: NodeId) -> &ConsumerView {
        self.view.consumers.iter().find(|consumer| consumer.id == id).expect("a consumer")
    }

    pub(super) fn cell(&self, broker: NodeId, offset: u64) -> Option<&CellView> {
        self.log(broker).cells.iter().find(|cell| cell.offset.0 == offset)
    }

    /// The latest records of every replica.
    pub(super) fn cells(&self) -> impl Iterator<Item = &CellView> {
        self.row().copies.iter().flat_map(|copy| &copy.log.cells)
    }

    /// The total length of a broker's logs of the topic.
    pub(super) fn length(&self, broker: NodeId) -> u64 {
        let rows = self.view.partitions.iter().filter(|row| row.partition.topic == self.partition.topic);
        rows.flat_map(|row| &row.copies).filter(|copy| copy.broker == broker).map(|copy| copy.log.end.0).sum()
    }

    pub(super) fn settings(&self) -> &Settings {
        &self.sim.world().genesis.settings
    }

    pub(super) fn config(&self) -> LogConfig {
        self.sim.world().truth().expect("there is metadata").log_config(self.partition.topic, self.settings())
    }
}
