//! Where a node's knowledge differs from the real cluster.

use super::Witness;
use kraftscope_core::beats::Subject;
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset, Text, TopicPartition};
use kraftscope_core::kraft::ReplicaState;
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::sort::Order;
use kraftscope_core::transaction::TRANSACTIONS_TOPIC;
use kraftscope_core::view::{Health, LogView, PartitionView};
use kraftscope_core::world::World;
use kraftscope_words::capital;
use kraftscope_words::words::Words;

/// Something that a node can be wrong about, starting with the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Aspect {
    /// A partition's leader.
    Leader,
    /// Its leader epoch.
    LeaderEpoch,
    /// Its in-sync replicas.
    Isr,
    /// The active controller.
    Controller,
    /// That controller's epoch.
    ControllerEpoch,
    /// Whether a server is alive.
    Status(NodeId),
    /// The first record that the leader does not have.
    Record(Offset),
    /// The high watermark of a partition, or else of the metadata log.
    HighWatermark,
    /// The end of another replica's log.
    LogEnd(NodeId),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Value {
    None,
    Node(NodeId),
    Nodes(NodeList),
    Number(u64),
    Record(Text),
    /// A key under `belief.value.`.
    Word(&'static str),
}

/// One belief that is not true.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Difference {
    /// What it is about.
    pub aspect: Aspect,
    partition: Option<TopicPartition>,
    believed: Value,
    actual: Value,
}

struct Comparison<'c> {
    witness: Witness<'c>,
    world: &'c World,
    /// The partition that is being compared.
    partition: Option<TopicPartition>,
    /// Everything that was compared, including the beliefs that are true.
    found: Vec<Difference>,
}

/// Where `node` is out of date about this scene's subject, the most serious first. A node that is down believes nothing.
pub fn differences(sim: &Sim, node: NodeId, subject: Subject) -> Vec<Difference> {
    let Some(witness) = Witness::of(sim, node).filter(|witness| witness.process().is_some()) else {
        return Vec::new();
    };
    let mut rows = witness.partitions(subject);
    rows.retain(|row| match subject.partition() {
        Some(partition) => row.partition == partition,
        None => {
            subject == Subject::Cluster && ![OFFSETS_TOPIC, TRANSACTIONS_TOPIC].contains(&row.topic.as_str())
        }
    });
    let brokers: Vec<NodeId> = match subject {
        Subject::Cluster => witness.nodes(NodeKind::Broker).collect(),
        Subject::Quorum if witness.broker().is_some_and(|broker| broker.zookeeper().is_some()) => {
            witness.nodes(NodeKind::Broker).collect()
        }
        _ => rows.iter().flat_map(|row| row.replicas.iter()).collect(),
    };
    let mut comparison = Comparison { witness, world: sim.world(), partition: None, found: Vec::new() };
    if !node.is_client() && !matches!(subject, Subject::Voters(_)) {
        comparison.controller(subject);
    }
    for broker in brokers {
        comparison.broker(broker);
    }
    for row in &rows {
        comparison.row(row);
    }
    comparison.found.retain(|compared| compared.believed != compared.actual);
    comparison.found.order_by(|difference| (difference.aspect, difference.partition));
    comparison.found
}

impl Difference {
    /// Whether `node` has given up this belief for a newer one. Forgetting it in a crash does not count.
    pub fn is_corrected(&self, sim: &Sim, node: NodeId) -> bool {
        let Some(witness) = Witness::of(sim, node).filter(|witness| witness.process().is_some()) else {
            return false;
        };
        let rows = self.partition.map(|partition| witness.partitions(Subject::Partition(partition)));
        let mut comparison = Comparison { witness, world: sim.world(), partition: None, found: Vec::new() };
        match (rows, self.aspect) {
            (Some(rows), _) => {
                let Some(row) = rows.iter().find(|row| Some(row.partition) == self.partition) else {
                    return false;
                };
                comparison.row(row);
            }
            (None, Aspect::Status(server)) if server.kind() == NodeKind::Broker => comparison.broker(server),
            (None, _) => comparison.controller(Subject::Quorum),
        }
        let current = comparison.found.iter().find(|other| other.aspect == self.aspect);
        match (self.believed, current.map(|current| current.believed)) {
            // A broker truncates a lost record, whereas a client merely forgets it.
            (Value::Record(_), None) => !node.is_client(),
            (_, None) => false,
            (Value::Number(old), Some(Value::Number(new))) => new > old,
            (old, Some(Value::None)) => {
                old != Value::None && current.is_some_and(|current| current.actual == Value::None)
            }
            (old, Some(new)) => new != old,
        }
    }

    /// Its name in this scene, what the node believes, and what is true.
    pub fn describe(&self, words: &Words<'_>, subject: Subject) -> [String; 3] {
        let (key, detail) = match self.aspect {
            Aspect::Leader => ("leader", String::new()),
            Aspect::LeaderEpoch => ("leader-epoch", String::new()),
            Aspect::Isr => ("isr", String::new()),
            Aspect::Controller => ("controller", String::new()),
            Aspect::ControllerEpoch => ("controller-epoch", String::new()),
            Aspect::Status(node) => ("status", words.node(node)),
            Aspect::Record(offset) => ("record", offset.to_string()),
            Aspect::HighWatermark => ("hw", String::new()),
            Aspect::LogEnd(node) => ("log-end", words.node(node)),
        };
        let name = words.tell(&format!("belief.aspect.{key}"), &[("n", detail)]);
        let name = match self.partition {
            Some(partition) if subject == Subject::Cluster => {
                words.tell("scene.named", &[("node", words.partition(partition)), ("label", name)])
            }
            _ => capital(&name),
        };
        [name, self.believed.describe(words), self.actual.describe(words)]
    }
}

impl Value {
    fn describe(self, words: &Words<'_>) -> String {
        match self {
            Value::None => words.tell("belief.value.none", &[]),
            Value::Node(node) => words.node(node),
            Value::Nodes(nodes) => words.nodes(&nodes),
            Value::Number(number) => number.to_string(),
            Value::Record(value) if value.is_empty() => words.tell("belief.value.empty", &[]),
            Value::Record(value) => words.record(value),
            Value::Word(key) => words.tell(&format!("belief.value.{key}"), &[]),
        }
    }
}

impl Comparison<'_> {
    fn add(&mut self, aspect: Aspect, believed: Value, actual: Value) {
        self.found.push(Difference { aspect, partition: self.partition, believed, actual });
    }

    fn add_nodes(&mut self, aspect: Aspect, believed: Option<NodeId>, actual: Option<NodeId>) {
        self.add(aspect, believed.map_or(Value::None, Value::Node), actual.map_or(Value::None, Value::Node));
    }

    /// Compares a number that only grows. A greater one, such as a candidate's epoch, is not out of date.
    fn add_counters(&mut self, aspect: Aspect, believed: u64, actual: u64) {
        self.add(aspect, Value::Number(believed), Value::Number(actual.max(believed)));
    }

    fn controller(&mut self, subject: Subject) {
        let world = self.world;
        let quorums = world.of_kind(NodeKind::Controller).filter_map(|slot| slot.process.as_ref()?.quorum());
        let leader = quorums.filter(|quorum| quorum.is_leader()).max_by_key(|quorum| quorum.epoch());
        let actual = match leader {
            Some(quorum) => Some((quorum.me().id, quorum.epoch())),
            None => world.controller_and_image().map(|(node, epoch, _)| (node, epoch)),
        };
        let epoch = self.witness.controller_epoch().unwrap_or_default();
        // A leader that has missed a newer epoch is itself out of date.
        let actual = actual.filter(|(_, actual)| actual.0 >= epoch);
        self.add_nodes(Aspect::Controller, self.witness.controller(), actual.map(|(node, _)| node));
        if let Some((_, actual)) = actual {
            self.add_counters(Aspect::ControllerEpoch, epoch.into(), actual.0.into());
        }
        let Some(own) = self.witness.process().and_then(Process::quorum) else { return };
        if subject == Subject::Quorum
            && let Some(leader) = leader
        {
            self.add_counters(Aspect::HighWatermark, own.committed().0, leader.committed().0);
        }
        if subject == Subject::Quorum
            && let Some(state) = own.role().as_leader()
        {
            for voter in
                state.voters().iter().filter(|voter| voter.key.id != own.me().id && voter.has_acknowledged)
            {
                self.voter(voter);
            }
        }
    }

    /// Compares what a quorum leader knows of a follower.
    fn voter(&mut self, known: &ReplicaState) {
        let id = known.key.id;
        match self.world.process(id).and_then(Process::quorum) {
            Some(actual) => {
                self.add_counters(Aspect::LogEnd(id), known.end.unwrap_or_default().0, actual.log().end().0)
            }
            None => self.add(Aspect::Status(id), Value::Word("alive"), Value::Word("down")),
        }
    }

    fn broker(&mut self, broker: NodeId) {
        let Some(truth) = self.world.truth() else { return };
        let has_zookeeper = self.world.genesis.mode.metadata() == MetadataPlane::ZooKeeper;
        let is_listed = truth.brokers.get(&broker).is_some_and(|registration| !registration.fenced);
        let actual = match self.world.health(broker) {
            Health::Down => "down",
            _ if !is_listed && has_zookeeper => "no-session",
            _ if !is_listed => "fenced",
            Health::Paused => "frozen",
            Health::Up => "alive",
        };
        if self.witness.lists(broker) {
            self.add(Aspect::Status(broker), Value::Word("alive"), Value::Word(actual));
        } else {
            let actual = if actual == "alive" { actual } else { "unavailable" };
            self.add(Aspect::Status(broker), Value::Word("unavailable"), Value::Word(actual));
        }
    }

    fn row(&mut self, row: &PartitionView) {
        self.partition = Some(row.partition);
        let me = self.witness.slot.id;
        let has_isr = self.world.genesis.mode.replication() == ReplicationPlane::Isr;
        let Some((leader, epoch)) = self.world.leader_of(row.partition) else { return };
        if has_isr || me.is_client() || row.replicas.contains(me) {
            self.add_nodes(Aspect::Leader, row.leader, leader);
            if self.witness.metadata().is_none_or(|metadata| metadata.leader_epoch(row.partition).is_some()) {
                self.add_counters(Aspect::LeaderEpoch, row.leader_epoch.0.into(), epoch.0.into());
            }
        }
        if has_isr
            && !me.is_client()
            && let Some(actual) = self.world.registration(row.partition)
        {
            self.add(Aspect::Isr, Value::Nodes(row.isr.sorted()), Value::Nodes(actual.isr.sorted()));
        }
        for copy in &row.copies {
            if copy.broker == me || (me.is_client() && copy.is_true_leader) {
                self.log(row.partition, &copy.log, leader);
            } else if copy.log.hw.is_some()
                && row.leader == leader
                && let Some(slot) = self.world.slot(copy.broker)
                && let Some(actual) = slot.logs().replicas.get(&row.partition)
            {
                self.add_counters(Aspect::LogEnd(copy.broker), copy.log.end.0, actual.leo().0);
            }
        }
    }

    /// Compares the records and the high watermark that it knows with the real leader's.
    fn log(&mut self, partition: TopicPartition, known: &LogView, leader: Option<NodeId>) {
        let Some(broker) = leader.and_then(|leader| self.world.process(leader)?.broker()) else { return };
        let Some(replica) = broker.replicas.disk.replicas.get(&partition) else { return };
        if let Some((hw, actual)) = known.hw.zip(broker.replicas.partition(partition)) {
            self.add_counters(Aspect::HighWatermark, hw.0, actual.hw.0);
        }
        for cell in known.cells.iter().filter(|cell| cell.offset >= replica.log.start() && !cell.removed) {
            let entry = replica.log.record(cell.offset);
            let actual = entry.map_or(Value::None, |entry| Value::Record(self.witness.value(entry.body)));
            // A producer does not remember which of its records were tombstones.
            let is_comparable = cell.record.is_some() || entry.is_none_or(|entry| !entry.body.is_tombstone());
            if is_comparable && actual != Value::Record(cell.value) {
                return self.add(Aspect::Record(cell.offset), Value::Record(cell.value), actual);
            }
        }
    }
}
