//! Symbolic targets that mean the same in every mode: `crash controller`, `slow follower:orders-0 2s`.
//!
//! | target | meaning |
//! |---|---|
//! | `controller` | the active controller, which is a broker in ZooKeeper mode |
//! | `leader:orders` | the leader of the topic's first partition that is not led by the controller |
//! | `leader:orders-0`, `follower:orders-0` | the partition's leader; the first of its other replicas |
//! | `majority:orders-0` | the smallest majority of its replicas, including the leader |
//! | `majority:metadata` | the smallest majority of the controllers or ZooKeeper servers |
//! | `down` | every node that has been started and is now down |
//! | `rack:a` | every server and consumer in that rack; `isolate` and `rejoin` treat the rack as a unit |
//! | `site:east` | every node in that site, treated like a rack |
//! | `client:shop` | the real client with that `client.id`; only `kraftscope live` can resolve it |
//!
//! A line has one target, but a link can have one at each end: `cut site:east site:west`.
//!
//! A message in flight can be identified by number or by description: `drop Fetch request broker-2 -> broker-1 sent
//! 3.1s`.
//!
//! This module also detects actions that do not apply because the mode lacks the node or the operation.

use crate::sim::{Sim, talks};
use crate::world::Health;
use crate::world::action::Action;
use crate::world::adapt::adapt;
use crate::world::genesis::Genesis;
use crate::world::message_description;
use crate::world::words::Names;
use crate::world::{Slot, World};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use core::fmt;
use kraftscope_protocol::id::{NodeId, NodeKind, PacketId, TopicPartition};
use kraftscope_protocol::mode::{MetadataPlane, Mode, ReplicationPlane};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::process::{Broker, Process};
use kraftscope_protocol::sort::Order;
use serde::Serialize;

/// The reason why an action does not apply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum Inapplicable {
    /// In ZooKeeper mode, a broker acts as the controller.
    NoControllers,
    /// The mode has no ZooKeeper.
    NoZooKeeper,
    /// The operation requires a controller quorum.
    NoQuorum,
    /// A Raft group elects its own leader and has no ISR.
    GroupsElect,
    /// Kafka supports the operation in this mode, but the simulator does not.
    NotPlayed,
    /// No node currently matches the target, or the action is not possible now.
    NotNow(String),
}

impl Inapplicable {
    /// The key in the language files.
    pub const fn key(&self) -> &'static str {
        match self {
            Inapplicable::NoControllers => "no-controllers",
            Inapplicable::NoZooKeeper => "no-zookeeper",
            Inapplicable::NoQuorum => "no-quorum",
            Inapplicable::GroupsElect => "groups-elect",
            Inapplicable::NotPlayed => "not-played",
            Inapplicable::NotNow(_) => "not-now",
        }
    }
}

impl fmt::Display for Inapplicable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Inapplicable::NoControllers => {
                "this mode has no dedicated controllers: a broker acts as the controller"
            }
            Inapplicable::NoZooKeeper => "this mode has no ZooKeeper: the controllers store the metadata",
            Inapplicable::NoQuorum => "this mode has no controller quorum to handle the request",
            Inapplicable::GroupsElect => {
                "this mode has no ISR: each partition's Raft group elects its own leader"
            }
            Inapplicable::NotPlayed => "this is not simulated in ZooKeeper mode",
            Inapplicable::NotNow(why) => why,
        })
    }
}

impl core::error::Error for Inapplicable {}

/// Checks that an action applies in this mode.
fn meaning(action: &Action, mode: Mode) -> Result<(), Inapplicable> {
    let with_zookeeper = mode.metadata() == MetadataPlane::ZooKeeper;
    let by_groups = mode.replication() == ReplicationPlane::Raft;
    for node in action.nodes() {
        match node.kind() {
            NodeKind::Controller if with_zookeeper => return Err(Inapplicable::NoControllers),
            NodeKind::ZooKeeper if !with_zookeeper => return Err(Inapplicable::NoZooKeeper),
            _ => {}
        }
    }
    match action {
        Action::Call(
            _,
            Command::Resign
            | Command::FailController
            | Command::Append(_)
            | Command::Snapshot { .. }
            | Command::FenceBroker(_)
            | Command::UnregisterBroker(_)
            | Command::AddVoter(_)
            | Command::RemoveVoter(_),
        ) if with_zookeeper => Err(Inapplicable::NoQuorum),
        Action::Call(
            _,
            Command::CreateTopicOn { .. } | Command::AddPartitions { .. } | Command::DeleteTopic(_),
        ) if with_zookeeper => Err(Inapplicable::NotPlayed),
        Action::Call(
            _,
            Command::ElectLeader { .. } | Command::ConfigureTopic { .. } | Command::Reassign { .. },
        ) if by_groups => Err(Inapplicable::GroupsElect),
        _ => Ok(()),
    }
}

/// Adapts an action from any run to this world.
///
/// # Errors
/// Fails if the action does not apply here.
pub fn here(action: Action, world: &World) -> Result<Action, Inapplicable> {
    let adapted = adapt(action, world).ok_or_else(|| {
        let nobody = || Inapplicable::NotNow(String::from("the target does not exist in this cluster"));
        meaning(&action, world.genesis.mode).err().unwrap_or_else(nobody)
    })?;
    meaning(&adapted, world.genesis.mode).map(|()| adapted)
}

/// A symbolic target that resolves to nodes.
#[derive(Clone, Copy)]
enum Target<'a> {
    Controller,
    Leader(&'a str),
    Follower(&'a str),
    Majority(&'a str),
    MetadataMajority,
    Down,
    Rack(&'a str),
    Site(&'a str),
    All(NodeKind),
}

impl Target<'_> {
    fn of(word: &str) -> Option<Target<'_>> {
        match word {
            "controller" => return Some(Target::Controller),
            "down" => return Some(Target::Down),
            "majority:metadata" => return Some(Target::MetadataMajority),
            _ => {}
        }
        match word.split_once(':')? {
            ("leader", partition) => Some(Target::Leader(partition)),
            ("follower", partition) => Some(Target::Follower(partition)),
            ("majority", partition) => Some(Target::Majority(partition)),
            ("rack", name) => Some(Target::Rack(name)),
            ("site", name) => Some(Target::Site(name)),
            _ => None,
        }
    }
}

/// The symbolic target in a line, if any. The verb is never a target.
fn symbolic(line: &str) -> Option<(&str, Target<'_>)> {
    let mut words = line.split_whitespace();
    let verb = words.next()?;
    // In a condition, `controller` is a subject, and a topic or key may have any name.
    if matches!(verb, "send" | "call" | "create-topic") {
        return None;
    }
    if matches!(verb, "limit" | "set" | "start" | "shutdown" | "crash") {
        let kinds = [
            ("brokers", NodeKind::Broker),
            ("producers", NodeKind::Producer),
            ("consumers", NodeKind::Consumer),
        ];
        if let Some((word, kind)) = kinds.into_iter().find(|(word, _)| words.clone().next() == Some(word)) {
            return Some((word, Target::All(kind)));
        }
    }
    // A key or a group may look like a rack or a site, and `down` is also a state of the object store.
    let names_nodes = |word: &&str| match word.split_once(':') {
        Some(("rack", name)) if name.len() == 1 => true,
        Some(("rack" | "site", _)) => {
            !matches!(verb, "tombstone" | "set" | "ask" | "delete-group" | "reset-offsets")
        }
        _ => verb != "object-store",
    };
    let first = words.clone().next();
    words.find_map(|word| {
        let target = Target::of(word)?;
        let is_target = names_nodes(&word) || (verb == "set" && Some(word) == first);
        is_target.then_some((word, target))
    })
}

/// The verb, the two ends and the text around the second end of an action on a link.
fn link_ends(line: &str) -> Option<(&str, [&str; 2], [&str; 2])> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let (verb, ends, amount) = match words[..] {
        [verb @ ("cut" | "heal"), ref ends @ ..] => (verb, ends, ""),
        [verb @ ("link-delay" | "link-loss"), ref ends @ .., amount] => (verb, ends, amount),
        _ => return None,
    };
    match *ends {
        [from, to] => Some((verb, [from, to], ["", amount])),
        [from, arrow @ "->", to] => Some((verb, [from, to], [arrow, amount])),
        _ => None,
    }
}

/// The prefix of a real client's `client.id`.
pub const CLIENT_PREFIX: &str = "client:";

/// The actions that can name a real client. In other actions, the same word could be a key or a group.
const CLIENT_FAULTS: [&str; 18] = [
    "limit",
    "crash",
    "shutdown",
    "start",
    "pause",
    "resume",
    "slow",
    "clock",
    "cut",
    "heal",
    "isolate",
    "rejoin",
    "link-delay",
    "link-loss",
    "deliver",
    "drop",
    "duplicate",
    "delay",
];

/// Replaces each `client:ID` in a fault with the node that `node_of` returns for the ID.
///
/// # Errors
/// Returns the first error from `node_of`.
pub fn with_clients(
    line: &str,
    mut node_of: impl FnMut(&str) -> Result<NodeId, String>,
) -> Result<String, String> {
    if !line.contains(CLIENT_PREFIX) || !can_name_clients(line) {
        return Ok(line.to_string());
    }
    let words = line.split_whitespace().map(|word| match word.strip_prefix(CLIENT_PREFIX) {
        Some(id) => node_of(id).map(|node| node.to_string()),
        None => Ok(word.to_string()),
    });
    Ok(words.collect::<Result<Vec<_>, _>>()?.join(" "))
}

/// Whether this line is a fault that accepts `client:ID` in place of a node.
pub fn can_name_clients(line: &str) -> bool {
    line.split_whitespace().next().is_some_and(|verb| CLIENT_FAULTS.contains(&verb))
}

/// Replaces the symbolic target with an arbitrary node, so that the line can be validated before it is executed.
///
/// # Errors
/// Fails if the target does not name a valid partition.
pub fn placeholder(line: &str, names: &Names) -> Result<String, String> {
    if let Some(line) = line.strip_suffix(" latest").filter(|line| line.starts_with("reset-offsets ")) {
        return Ok(format!("{line} 0"));
    }
    let line = &with_clients(line, |_| Ok(NodeId::producer(1)))?;
    let line = &message_description::with_number(line, |_| Some(PacketId(0)))?;
    let Some((word, place)) = symbolic(line) else { return Ok(line.to_string()) };
    match place {
        Target::Leader(topic) if names.topic(topic).is_ok() => {}
        Target::Leader(partition) | Target::Follower(partition) | Target::Majority(partition) => {
            names.partition(partition)?;
        }
        Target::All(NodeKind::Producer) => return Ok(replaced(line, word, NodeId::producer(1))),
        Target::All(NodeKind::Consumer) => return Ok(replaced(line, word, NodeId::consumer(1))),
        Target::Controller
        | Target::MetadataMajority
        | Target::Down
        | Target::Rack(_)
        | Target::Site(_)
        | Target::All(_) => {}
    }
    let line = replaced(line, word, NodeId::broker(1));
    if link_ends(&line).is_some() { placeholder(&line, names) } else { Ok(line) }
}

fn replaced(line: &str, word: &str, node: NodeId) -> String {
    let node = node.to_string();
    let words: Vec<&str> =
        line.split_whitespace().map(|one| if one == word { node.as_str() } else { one }).collect();
    words.join(" ")
}

/// Expands the symbolic target into one line for each matching node.
///
/// # Errors
/// [`Inapplicable::NotNow`] if no node currently matches.
pub fn resolve(line: &str, sim: &Sim, names: &Names) -> Result<Vec<String>, Inapplicable> {
    let only_live = |id: &str| {
        Err(format!("'{CLIENT_PREFIX}{id}' names a real client; run this scenario with 'kraftscope live'"))
    };
    let line = &with_clients(line, only_live).map_err(Inapplicable::NotNow)?;
    let line = &message_description::with_number(line, |sent| sent.find(sim.queue()))
        .map_err(Inapplicable::NotNow)?;
    let Some((word, place)) = symbolic(line) else { return Ok(vec![line.to_string()]) };
    let is_group = matches!(place, Target::Rack(_) | Target::Site(_));
    let mut nodes = matching(word, sim, names).unwrap_or_else(|| nodes_of(place, sim, names))?;
    if let Some((verb, ends, [arrow, amount])) = link_ends(line)
        && (is_group || ends.iter().all(|end| Target::of(end).is_some()))
    {
        let [from, to] = ends.map(|end| {
            matching(end, sim, names)
                .unwrap_or_else(|| Ok(vec![NodeId::parse(end).map_err(Inapplicable::NotNow)?]))
        });
        let from = from?;
        let to = to?;
        let links = from.iter().flat_map(|&one| to.iter().map(move |&other| (one, other)));
        let links = links.filter(|&(one, other)| one != other && talks(one, other));
        let lines =
            links.map(|(one, other)| [verb, &one.to_string(), arrow, &other.to_string(), amount].join(" "));
        return Ok(lines.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect());
    }
    let verb = line.split_whitespace().next().unwrap_or_default();
    // A rack or a site can lose power although some of its processes are down already.
    let is_affected = |node: &NodeId| match verb {
        "crash" => sim.world().health(*node) != Health::Down || sim.is_starting(*node),
        "shutdown" | "pause" => sim.world().health(*node) == Health::Up,
        "start" => sim.world().health(*node) == Health::Down,
        "replace-disk" => !node.is_client(),
        "limit" | "set" | "fail-disk" => node.kind() == NodeKind::Broker || matches!(place, Target::Rack(_)),
        _ => true,
    };
    if is_group && nodes.iter().any(is_affected) {
        nodes.retain(is_affected);
    }
    if nodes.is_empty() {
        return Err(Inapplicable::NotNow(format!("no node currently matches '{word}'")));
    }
    if is_group && matches!(verb, "isolate" | "rejoin") {
        let cut = if verb == "isolate" { "cut" } else { "heal" };
        let outside = |node: &NodeId| !nodes.contains(node);
        let others: Vec<NodeId> = sim.world().slots.iter().map(|slot| slot.id).filter(outside).collect();
        let links = nodes.iter().flat_map(|&one| others.iter().map(move |&other| (one, other)));
        let links = links.filter(|&(one, other)| talks(one, other));
        return Ok(links.map(|(one, other)| format!("{cut} {one} {other}")).collect());
    }
    Ok(nodes.into_iter().map(|node| replaced(line, word, node)).collect())
}

/// The nodes that a word selects, of which there must be some; `None` if the word is not a target.
fn matching(word: &str, sim: &Sim, names: &Names) -> Option<Result<Vec<NodeId>, Inapplicable>> {
    let target = Target::of(word)?;
    let sites = &sim.world().genesis.sites;
    Some(nodes_of(target, sim, names).and_then(|nodes| match target {
        _ if !nodes.is_empty() => Ok(nodes),
        Target::Site(name) => Err(Inapplicable::NotNow(sites.unknown(name))),
        _ => Err(Inapplicable::NotNow(format!("no node currently matches '{word}'"))),
    }))
}

fn nodes_of(place: Target<'_>, sim: &Sim, names: &Names) -> Result<Vec<NodeId>, Inapplicable> {
    let world = sim.world();
    let partition = |text: &str| names.partition(text).map_err(Inapplicable::NotNow);
    Ok(match place {
        Target::Controller => world.active_controller().into_iter().collect(),
        Target::Leader(text) => match names.topic(text) {
            Ok(topic) => {
                let controller = world.active_controller();
                let partitions = (0..=u16::MAX).map(|partition| TopicPartition { topic, partition });
                let known = partitions.take_while(|&partition| !replicas(sim, partition).is_empty());
                let mut leaders = known.filter_map(|partition| leader(sim, partition));
                leaders.find(|&leader| Some(leader) != controller).into_iter().collect()
            }
            Err(_) => leader(sim, partition(text)?).into_iter().collect(),
        },
        Target::Follower(text) => {
            let partition = partition(text)?;
            let leader = leader(sim, partition);
            let up = |node: &NodeId| Some(*node) != leader && world.health(*node) == Health::Up;
            replicas(sim, partition).into_iter().find(up).into_iter().collect()
        }
        Target::Majority(text) => {
            let partition = partition(text)?;
            let mut members = replicas(sim, partition);
            let leader = leader(sim, partition);
            members.order_by(|node| Some(*node) != leader);
            smallest_majority(sim, members)
        }
        Target::MetadataMajority => {
            let genesis = &world.genesis;
            let members = match genesis.mode.metadata() {
                MetadataPlane::ZooKeeper => genesis.zookeeper_ids().collect(),
                MetadataPlane::KRaft => world.voters().ids().iter().collect(),
            };
            smallest_majority(sim, members)
        }
        Target::Rack(name) | Target::Site(name) => {
            let of = if matches!(place, Target::Rack(_)) { Genesis::rack_name } else { Genesis::site_name };
            let is_there = |node: &NodeId| of(&world.genesis, *node).is_some_and(|own| own.as_str() == name);
            world.slots.iter().map(|slot| slot.id).filter(is_there).collect()
        }
        Target::All(kind) => world.of_kind(kind).map(|slot| slot.id).collect(),
        Target::Down => {
            let ran = |slot: &&Slot| slot.health == Health::Down && slot.incarnation.0 > 0;
            world.slots.iter().filter(ran).map(|slot| slot.id).collect()
        }
    })
}

/// The first members that are up, just enough of them to form a majority.
fn smallest_majority(sim: &Sim, mut members: Vec<NodeId>) -> Vec<NodeId> {
    let enough = members.len() / 2 + 1;
    members.retain(|&node| sim.world().health(node) == Health::Up);
    members.truncate(enough);
    members
}

fn brokers(sim: &Sim) -> impl Iterator<Item = (NodeId, &Broker)> {
    let slots = sim.world().slots.iter();
    slots.filter_map(|slot| Some((slot.id, slot.process.as_ref().and_then(Process::broker)?)))
}

/// The running broker that believes it leads the partition in the highest epoch.
fn leader(sim: &Sim, partition: TopicPartition) -> Option<NodeId> {
    if sim.world().genesis.mode.replication() == ReplicationPlane::Raft {
        return sim.world().raft_leader(partition).map(|(leader, _)| leader);
    }
    let leading = brokers(sim).filter_map(|(id, broker)| {
        let found = broker.replicas.partition(partition)?;
        found.is_leader().then_some((found.leader_epoch, id))
    });
    leading.max().map(|(_, id)| id)
}

fn replicas(sim: &Sim, partition: TopicPartition) -> Vec<NodeId> {
    let known = brokers(sim).filter_map(|(_, broker)| broker.image.partitions.get(&partition));
    let latest = known.max_by_key(|registration| registration.partition_epoch);
    latest.map_or_else(Vec::new, |registration| registration.replicas.iter().collect())
}
