//! The roles of a cluster's servers, by which a recorded fault finds its target in another variant.
//!
//! | Role | Server |
//! |---|---|
//! | `victim-N` | The Nth that a fault has hit and that has not been repaired, so that a repair follows its fault |
//! | `leader:P`, `follower-N:P` | A partition's replicas. A broker that is also the controller is the last follower. |
//! | `controller` | The active controller, which is a broker in ZooKeeper mode |
//! | `voter-N` | A controller or ZooKeeper server, counted from the leader of their quorum |
//! | `server-N` | The controller or ZooKeeper server with that number |
//! | `beside-ROLE` | The controller in the same process as the broker with that role |
//! | A node's name | That node |

use super::Step;
use crate::account::{is_lasting, is_repair, undoes};
use crate::history::Intervention;
use crate::sim::Sim;
use crate::view::{ClusterView, QuorumRole};
use crate::world::action::Action;
use crate::world::genesis::Genesis;
use crate::world::words::Names;
use crate::world::{Health, action};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_protocol::sort::Order;

/// The servers that have each role at one instant.
#[derive(Clone, Debug)]
pub struct Cast {
    /// A server's first entry is its main role.
    entries: Vec<(Role, NodeId)>,
    names: Names,
    /// The servers of each site and rack.
    places: Vec<Vec<NodeId>>,
    /// The broker and the controller of each combined node.
    pairs: Vec<(NodeId, NodeId)>,
}

/// What a fault was aimed at, if that is known. It decides between the roles of a server that has several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus {
    /// The active controller.
    Controller,
    /// The replicas of this partition, or the members of the quorum.
    Replicas(TopicPartition),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Victim(usize),
    Leader(TopicPartition),
    Controller,
    Follower(TopicPartition, usize),
    Voter(usize),
    Server(u16),
    Named(NodeId),
}

impl Cast {
    /// The roles in a cluster after these interventions.
    pub fn of(sim: &Sim, done: &[Intervention]) -> Cast {
        let world = sim.world();
        let servers: Vec<NodeId> =
            world.slots.iter().map(|slot| slot.id).filter(|id| !id.is_client()).collect();
        let brokers = servers.iter().filter(|node| node.kind() == NodeKind::Broker);
        let pairs = brokers.filter_map(|&broker| Some((broker, world.genesis.other_role(broker)?))).collect();
        Cast {
            entries: entries(sim, &servers, &victims(sim, done)),
            names: world.names(),
            places: places(&world.genesis, &servers),
            pairs,
        }
    }

    /// Gives the nodes of simultaneous faults and repairs their roles, unless a step already has roles.
    pub fn assign(&self, steps: &mut [Step], focus: Option<Focus>) {
        let hit: Vec<NodeId> = steps.iter().flat_map(|step| targets(step, &self.names)).collect();
        for step in steps.iter_mut().filter(|step| step.roles.is_empty()) {
            let nodes = targets(step, &self.names).into_iter();
            step.roles = nodes.filter_map(|node| Some((node, self.role_of(node, &hit, focus)?))).collect();
        }
    }

    /// The action of a step, with each node replaced by the one that has its role here.
    ///
    /// # Errors
    /// Fails if no server has one of the roles.
    pub(super) fn aim(&self, action: &str, roles: &[(NodeId, String)]) -> Result<String, String> {
        let replace = |word: &str| match roles.iter().find(|(node, _)| node.to_string() == word) {
            Some((_, role)) => match self.holder(role) {
                Some(node) => Ok(node.to_string()),
                None => Err(format!("no node has the role '{role}' at that time")),
            },
            None => Ok(word.to_string()),
        };
        Ok(action.split_whitespace().map(replace).collect::<Result<Vec<_>, _>>()?.join(" "))
    }

    /// The role of one of the servers that are `hit` together.
    fn role_of(&self, node: NodeId, hit: &[NodeId], focus: Option<Focus>) -> Option<String> {
        if let Some((broker, _)) =
            self.pairs.iter().find(|(broker, own)| *own == node && hit.contains(broker))
        {
            return Some(format!("beside-{}", self.role_of(*broker, hit, focus)?));
        }
        // The failure of a site or a rack is about a place, whichever roles are there.
        let is_by_place = self.places.iter().any(|place| place.iter().all(|server| hit.contains(server)));
        let hits_quorum = node.kind() != NodeKind::Broker
            && hit.iter().any(|other| *other != node && other.kind() == node.kind());
        let rank = |role: &Role| match (*role, focus) {
            (Role::Server(_) | Role::Named(_), _) if is_by_place => 0,
            (Role::Controller, Some(Focus::Controller)) => 1,
            (Role::Victim(_), _) => 2,
            (Role::Leader(own) | Role::Follower(own, _), Some(Focus::Replicas(aim))) if own == aim => 3,
            (Role::Voter(_), Some(Focus::Replicas(_))) => 3,
            (Role::Voter(_), _) if hits_quorum => 3,
            _ => 4,
        };
        let own = self.entries.iter().filter(|(_, holder)| *holder == node).map(|(role, _)| *role);
        own.min_by_key(rank).map(|role| self.show(role))
    }

    fn holder(&self, role: &str) -> Option<NodeId> {
        let of_broker = role.strip_prefix("beside-");
        let (_, node) = self.entries.iter().find(|(own, _)| self.show(*own) == of_broker.unwrap_or(role))?;
        match of_broker {
            Some(_) => {
                self.pairs.iter().find(|(broker, _)| broker == node).map(|(_, controller)| *controller)
            }
            None => Some(*node),
        }
    }

    fn show(&self, role: Role) -> String {
        match role {
            Role::Victim(rank) => format!("victim-{rank}"),
            Role::Leader(partition) => format!("leader:{}", self.names.show(partition)),
            Role::Controller => String::from("controller"),
            Role::Follower(partition, rank) => format!("follower-{rank}:{}", self.names.show(partition)),
            Role::Voter(rank) => format!("voter-{rank}"),
            Role::Server(number) => format!("server-{number}"),
            Role::Named(node) => node.to_string(),
        }
    }
}

/// The servers that a step names, if it is a fault or a repair.
pub(super) fn targets(step: &Step, names: &Names) -> Vec<NodeId> {
    let text = step.action().unwrap_or_default();
    let actions = action::parse(text, names, NodeId::controller(1)).unwrap_or_default();
    if !actions.iter().any(|action| action.is_fault() || is_repair(*action)) {
        return Vec::new();
    }
    // A bare number can be a broker too, but also an amount.
    let nodes = text
        .split_whitespace()
        .filter_map(|word| NodeId::parse(word).ok().filter(|node| node.to_string() == word));
    nodes.filter(|node| !node.is_client()).collect()
}

/// Every role with its server, from the most telling role to the least.
fn entries(sim: &Sim, servers: &[NodeId], victims: &[NodeId]) -> Vec<(Role, NodeId)> {
    let view = sim.view(0);
    let controller = sim.world().active_controller();
    let is_intact = |node: &NodeId| !victims.contains(node);
    let rows = view.partitions.iter().filter(|row| !row.topic.as_str().starts_with("__"));
    let mut entries: Vec<_> =
        victims.iter().zip(1..).map(|(node, rank)| (Role::Victim(rank), *node)).collect();
    entries.extend(rows.clone().filter_map(|row| Some((Role::Leader(row.partition), row.leader?))));
    entries.extend(controller.map(|node| (Role::Controller, node)));
    for row in rows {
        let others = row.replicas.iter().filter(|node| Some(*node) != row.leader);
        let mut followers: Vec<NodeId> = others.filter(is_intact).collect();
        followers.order_by(|node| Some(*node) == controller);
        entries.extend(
            followers.iter().zip(1..).map(|(node, rank)| (Role::Follower(row.partition, rank), *node)),
        );
    }
    let voters = voters(&view).into_iter().filter(is_intact);
    entries.extend(voters.zip(1..).map(|(node, rank)| (Role::Voter(rank), node)));
    entries.extend(servers.iter().map(|&node| match node.kind() {
        NodeKind::Broker => (Role::Named(node), node),
        _ => (Role::Server(node.number()), node),
    }));
    entries
}

/// The members of the quorum that stores the metadata, with its leader first.
fn voters(view: &ClusterView) -> Vec<NodeId> {
    let controllers = view.controllers.iter().filter(|it| it.voter).map(|it| (it.role, it.id));
    let mut voters: Vec<_> = controllers.chain(view.zookeepers.iter().map(|it| (it.role, it.id))).collect();
    voters.order_by(|(role, _)| *role != QuorumRole::Leader);
    voters.into_iter().map(|(_, node)| node).collect()
}

/// The servers of the faults that are still in effect, in the order in which they were hit. A combined node counts
/// once, as its broker.
fn victims(sim: &Sim, done: &[Intervention]) -> Vec<NodeId> {
    let world = sim.world();
    let mut faults: Vec<Action> = Vec::new();
    for &Intervention { action, .. } in done {
        faults.retain(|fault| !undoes(action, *fault));
        let has_resumed = matches!(action, Action::PauseFor(node, _) if world.health(node) != Health::Paused);
        if action.is_fault() && is_lasting(action) && !has_resumed {
            faults.push(action);
        }
    }
    let hit: Vec<NodeId> = faults.iter().flat_map(Action::nodes).collect();
    let mut victims = Vec::new();
    for &node in &hit {
        let is_second_half = node.kind() == NodeKind::Controller
            && world.genesis.other_role(node).is_some_and(|broker| hit.contains(&broker));
        if !node.is_client() && !is_second_half && !victims.contains(&node) {
            victims.push(node);
        }
    }
    victims
}

/// The servers of each site and rack that has several.
fn places(genesis: &Genesis, servers: &[NodeId]) -> Vec<Vec<NodeId>> {
    let mut places: Vec<Vec<NodeId>> = Vec::new();
    for name_of in [Genesis::site_name, Genesis::rack_name] {
        for name in servers.iter().filter_map(|&node| name_of(genesis, node)) {
            let place: Vec<NodeId> =
                servers.iter().copied().filter(|&node| name_of(genesis, node) == Some(name)).collect();
            if place.len() > 1 && !places.contains(&place) {
                places.push(place);
            }
        }
    }
    places
}
