//! The values that a sequence follows, read from the nodes' own state.

use super::scope::Scope;
use kraftscope_core::beats::Subject;
use kraftscope_core::group::coordinator::groups::Members;
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, Text, TopicPartition};
use kraftscope_core::process::{Broker, Process};
use kraftscope_core::raft::RaftRole;
use kraftscope_core::view::{Health, QuorumRole};
use kraftscope_core::world::{Slot, World};
use kraftscope_core::znode::{Data, Path};

/// Something that a node knows about the subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Quantity {
    /// Whether it is running.
    Health,
    /// A voter's epoch, role and vote.
    Role,
    /// The partition's leader.
    Leader,
    /// The leader that a broker reports to clients.
    AdvertisedLeader,
    /// The in-sync replicas.
    Isr,
    /// A replica's log end offset.
    LogEnd,
    /// This follower's log end offset, as the leader knows it.
    FollowerEnd(NodeId),
    /// A replica's own high watermark.
    HighWatermark,
    /// The controller in ZooKeeper mode.
    Controller,
    /// The group's coordinator.
    Coordinator,
    /// Kafka's name for the group's state.
    GroupState,
    /// A classic group's generation.
    Generation,
    /// The epoch of a group with the consumer protocol.
    GroupEpoch,
    /// The partitions that a member owns.
    Partitions,
}

/// A quantity as one node knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Variable {
    /// `None` for whichever node has the authority: the active controller, ZooKeeper or the group's coordinator.
    pub node: Option<NodeId>,
    /// What it knows.
    pub quantity: Quantity,
}

/// The value of a [`Variable`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after what it holds")]
pub enum Value {
    /// The node is down, or has no such value in its role.
    Absent,
    Number(u64),
    Node(Option<NodeId>),
    Nodes(NodeList),
    Health(Health),
    Role(Role),
    State(&'static str),
    Partitions(Vec<TopicPartition>),
}

/// A voter's part in an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Role {
    /// Its epoch.
    pub epoch: LeaderEpoch,
    /// Its role.
    pub kind: QuorumRole,
    /// The leader that a follower follows, or the candidate that an unattached voter voted for.
    pub supports: Option<NodeId>,
    /// Whether it is the active controller.
    pub is_active: bool,
}

/// The values at one moment, ordered by variable.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Values(Vec<(Variable, Value)>);

/// Follows the values through a replay.
#[derive(Debug, Default)]
pub(super) struct ValueTracker {
    pub(super) values: Values,
    /// Each node's last readings. Most events change nothing, which one comparison with these shows.
    latest: Vec<(Option<NodeId>, Readings)>,
}

type Readings = Vec<(Quantity, Value)>;

impl Variable {
    /// A node's own value.
    pub const fn of(node: NodeId, quantity: Quantity) -> Variable {
        Variable { node: Some(node), quantity }
    }

    /// The authoritative value.
    pub(crate) const fn official(quantity: Quantity) -> Variable {
        Variable { node: None, quantity }
    }

    pub(super) const fn is_offset(self) -> bool {
        matches!(self.quantity, Quantity::LogEnd | Quantity::FollowerEnd(_) | Quantity::HighWatermark)
    }
}

impl Role {
    fn new(epoch: LeaderEpoch, kind: QuorumRole, leader: Option<NodeId>, voted: Option<NodeId>) -> Role {
        let supports = match kind {
            QuorumRole::Follower => leader,
            QuorumRole::Unattached => voted,
            _ => None,
        };
        Role { epoch, kind, supports, is_active: false }
    }

    pub(super) fn is_leader(self) -> bool {
        self.kind == QuorumRole::Leader
    }
}

impl Values {
    /// The value of a variable.
    pub fn get(&self, variable: Variable) -> &Value {
        self.index_of(variable).map_or(&Value::Absent, |index| &self.0[index].1)
    }

    /// The variables that have a value.
    pub fn iter(&self) -> impl Iterator<Item = &(Variable, Value)> {
        self.0.iter()
    }

    fn index_of(&self, variable: Variable) -> Result<usize, usize> {
        self.0.binary_search_by_key(&variable, |entry| entry.0)
    }

    pub(super) fn apply(&mut self, changes: &[(Variable, Value)]) {
        for (variable, value) in changes {
            match (self.index_of(*variable), value) {
                (Ok(index), Value::Absent) => drop(self.0.remove(index)),
                (Err(_), Value::Absent) => {}
                (Ok(index), _) => self.0[index].1 = value.clone(),
                (Err(index), _) => self.0.insert(index, (*variable, value.clone())),
            }
        }
    }
}

impl ValueTracker {
    /// Reads the authority and one node again, or every node, and returns the changes.
    pub(super) fn update(
        &mut self,
        scope: &Scope,
        world: &World,
        only: Option<NodeId>,
    ) -> Vec<(Variable, Value)> {
        let mut changes = Vec::new();
        self.compare(None, of_authority(scope, world), &mut changes);
        let slots = only.and_then(|node| world.slot(node)).map_or(&world.slots[..], std::slice::from_ref);
        for slot in slots {
            self.compare(Some(slot.id), of_node(scope, slot), &mut changes);
        }
        self.values.apply(&changes);
        changes
    }

    fn compare(&mut self, node: Option<NodeId>, readings: Readings, changes: &mut Vec<(Variable, Value)>) {
        match self.latest.iter_mut().find(|latest| latest.0 == node) {
            Some((_, latest)) if *latest == readings => return,
            Some((_, latest)) => latest.clone_from(&readings),
            None => self.latest.push((node, readings.clone())),
        }
        for (variable, _) in self.values.iter().filter(|entry| entry.0.node == node) {
            if readings.iter().all(|(quantity, _)| *quantity != variable.quantity) {
                changes.push((*variable, Value::Absent));
            }
        }
        for (quantity, value) in readings {
            let variable = Variable { node, quantity };
            if *self.values.get(variable) != value {
                changes.push((variable, value));
            }
        }
    }
}

fn of_authority(scope: &Scope, world: &World) -> Readings {
    let readings = match scope.subject {
        Subject::Partition(partition) if scope.is_controlled() => {
            world.registration(partition).map(|state| {
                vec![
                    (Quantity::Leader, Value::Node(state.leader)),
                    (Quantity::Isr, Value::Nodes(state.isr.sorted())),
                ]
            })
        }
        Subject::Group(group) => of_coordinator(world, group),
        Subject::Quorum => of_ensemble(world),
        _ => None,
    };
    readings.unwrap_or_default()
}

fn of_ensemble(world: &World) -> Option<Readings> {
    let znode = world.zookeeper_database()?.tree().get(Path::Controller);
    let controller =
        znode.and_then(|znode| if let Data::Node(node) = znode.data { Some(node) } else { None });
    Some(vec![(Quantity::Controller, Value::Node(controller))])
}

fn of_coordinator(world: &World, name: Text) -> Option<Readings> {
    let copies = world.slots.iter().filter_map(|slot| {
        let mut shards = slot.process.as_ref()?.broker()?.groups.shards.values();
        shards.find_map(|shard| Some((shard.epoch, slot.id, shard.groups.get(&name)?)))
    });
    let (_, coordinator, group) = copies.max_by_key(|copy| copy.0)?;
    let (state, counter, count) = match &group.members {
        Members::Nobody => return None,
        Members::Classic(group) => (group.state.name(), Quantity::Generation, group.generation),
        Members::Consumer(group) => (group.state().name(), Quantity::GroupEpoch, group.epoch),
    };
    Some(vec![
        (Quantity::Coordinator, Value::Node(Some(coordinator))),
        (Quantity::GroupState, Value::State(state)),
        (counter, Value::Number(count.into())),
    ])
}

fn of_node(scope: &Scope, slot: &Slot) -> Readings {
    let mut readings = vec![(Quantity::Health, Value::Health(slot.health))];
    if let Some(replica) = scope.subject.partition().and_then(|id| slot.logs().replicas.get(&id)) {
        readings.push((Quantity::LogEnd, Value::Number(replica.log.end().0)));
    }
    match (scope.subject, &slot.process) {
        (Subject::Partition(partition), Some(Process::Broker(broker))) => {
            if scope.is_controlled()
                && let Some(state) = broker.image.partitions.get(&partition)
            {
                readings.push((Quantity::AdvertisedLeader, Value::Node(state.leader)));
            }
            let replica =
                of_raft_replica(broker, partition).or_else(|| of_replica(slot.id, broker, partition));
            readings.extend(replica.unwrap_or_default());
        }
        (Subject::Partition(partition), Some(Process::Producer(producer))) => {
            readings.push((Quantity::Leader, Value::Node(producer.network.metadata.leader(partition))));
        }
        (Subject::Quorum, Some(Process::Controller(controller))) => {
            let quorum = &controller.quorum;
            let voted = quorum.voted().map(|key| key.id);
            let role = Role::new(quorum.epoch(), QuorumRole::of(quorum), quorum.leader(), voted);
            readings.push((
                Quantity::Role,
                Value::Role(Role { is_active: controller.control.is_active(), ..role }),
            ));
        }
        (Subject::Quorum, Some(Process::Broker(broker))) => {
            let known = broker.zookeeper().map(|plane| plane.controller.controller());
            readings.extend(known.map(|controller| (Quantity::Controller, Value::Node(controller))));
        }
        (Subject::Group(group), Some(Process::Consumer(consumer))) => {
            let membership = consumer.membership.as_ref().filter(|membership| membership.group == group);
            readings
                .extend(membership.map(|own| (Quantity::Partitions, Value::Partitions(own.owned.clone()))));
        }
        _ => {}
    }
    readings
}

fn of_replica(id: NodeId, broker: &Broker, partition: TopicPartition) -> Option<Readings> {
    let state = broker.replicas.partition(partition)?;
    let leader = state.as_follower().map_or(Some(id), |following| following.leader);
    let mut readings =
        vec![(Quantity::Leader, Value::Node(leader)), (Quantity::HighWatermark, Value::Number(state.hw.0))];
    if let Some(leader) = state.as_leader() {
        readings.push((Quantity::Isr, Value::Nodes(leader.isr.committed().sorted())));
        for follower in &leader.followers {
            readings
                .extend(follower.leo.map(|end| (Quantity::FollowerEnd(follower.id), Value::Number(end.0))));
        }
    }
    Some(readings)
}

fn of_raft_replica(broker: &Broker, partition: TopicPartition) -> Option<Readings> {
    let group = broker.replicas.rafts()?.group(partition)?;
    let vote = &broker.replicas.disk.replicas.get(&partition)?.vote;
    let kind = match group.role() {
        RaftRole::Leader(_) => QuorumRole::Leader,
        RaftRole::Candidate(_) => QuorumRole::Candidate,
        RaftRole::Prospective(_) => QuorumRole::Prospective,
        RaftRole::Follower if group.leader().is_some() => QuorumRole::Follower,
        RaftRole::Follower => QuorumRole::Unattached,
    };
    let mut readings = vec![
        (Quantity::Role, Value::Role(Role::new(vote.epoch, kind, group.leader(), vote.voted))),
        (Quantity::HighWatermark, Value::Number(group.high_watermark().0)),
    ];
    for follower in group.as_leader().into_iter().flat_map(|leader| &leader.progress) {
        readings.extend(
            follower.acked.map(|_| (Quantity::FollowerEnd(follower.id), Value::Number(follower.matched.0))),
        );
    }
    Some(readings)
}
