//! The actions available for the selection, shared by the context menu, the sheet and the search dialog.
//!
//! This module is pure and offers only actions that are currently possible (a crashed process can be started, but not
//! stopped). The labels are in the language files under `do.<name>`.

mod card;
mod clients;
#[cfg(test)]
mod experiment_tests;
mod faults;
mod lesson;
mod limits;
mod links;
mod message;
mod metadata;
mod producer;
mod rack;
mod replica;
pub mod sending;
pub mod setting;
mod site;
#[cfg(test)]
mod solution_tests;
mod split;
mod store;
mod target;
pub(crate) mod task;
mod timeout;
#[cfg(test)]
mod touch_tests;

pub use crate::run::roles::active_controller as active;
pub use card::of_card;
pub(crate) use faults::split_vote;
pub use faults::{Topic, demonstrated_partition, faults};
pub use message::of_message;
pub(crate) use split::network_commands;
pub use target::{Menu, of};

use crate::i18n::words::Words;
use crate::i18n::{Lang, has, t};
use crate::model::{ActMsg, Msg, PageMsg};
use crate::run::select::{Ask, Selection};
use kraftscope_core::account::journey::Track;
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, NodeKind, Offset, ReplicaKey, Text, TopicId, TopicPartition};
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::node::{Command, Loss, Timer};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::time::Span;
use kraftscope_core::view::{BrokerPhase, ClusterView, Health, LogView, QuorumRole};
use kraftscope_core::wire::OffsetSpec;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::net::Latency;
use kraftscope_core::znode::Path;
use kraftscope_scenes::is_shutting_down;

/// A menu item.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    /// The label's translation key is `do.<name>`.
    pub name: &'static str,
    /// The values for the label's placeholders.
    pub args: Vec<(&'static str, String)>,
    /// The actions to perform.
    pub actions: Vec<Action>,
    /// Whether the item injects a fault.
    pub harm: bool,
    /// A request to the stage, sent instead of `actions`.
    pub ask: Option<Ask>,
    /// A message to the page, sent instead of `actions`.
    pub msg: Option<Msg>,
    /// Whether the label is `do.<name>.plain`, which has no technical detail, if there is such a text.
    pub is_plain: bool,
}

fn item(name: &'static str, actions: Vec<Action>) -> Item {
    Item { name, args: Vec::new(), actions, harm: false, ask: None, msg: None, is_plain: false }
}

fn ask(name: &'static str, ask: Ask) -> Item {
    Item { ask: Some(ask), ..item(name, Vec::new()) }
}

fn page(name: &'static str, msg: impl Into<Msg>) -> Item {
    Item { msg: Some(msg.into()), ..item(name, Vec::new()) }
}

fn harm(name: &'static str, actions: Vec<Action>) -> Item {
    Item { harm: true, ..item(name, actions) }
}

impl Item {
    fn with(mut self, arg: &'static str, value: impl ToString) -> Item {
        self.args.push((arg, value.to_string()));
        self
    }

    /// The value of a placeholder.
    fn arg(&self, name: &str) -> Option<&str> {
        self.args.iter().find(|arg| arg.0 == name).map(|arg| arg.1.as_str())
    }

    /// The item's text.
    pub fn label(&self, lang: Lang) -> String {
        let plain = Some(format!("do.{}.plain", self.name)).filter(|key| self.is_plain && has(lang, key));
        t(lang, &plain.unwrap_or_else(|| format!("do.{}", self.name)), &self.args)
    }

    /// The quiet line that says what the item teaches, if it has one.
    pub fn note(&self, lang: Lang) -> Option<String> {
        let key = format!("do.{}.note", self.name);
        has(lang, &key).then(|| t(lang, &key, &self.args))
    }

    /// The message that a click on this item sends.
    pub fn msg(&self) -> Msg {
        let asked = || self.ask.map(|ask| PageMsg::Ask(ask).into());
        self.msg.clone().or_else(asked).unwrap_or_else(|| ActMsg::Do(self.actions.clone()).into())
    }
}

/// Longer than the session timeouts and lag limits, like a stop-the-world collection of a large heap.
const LONG: Span = Span::secs(40);

/// Longer than the default `max.poll.interval.ms`, like one slow batch.
const BUSY: Span = Span::secs(330);

/// The actions currently available for `target`.
pub fn items(target: Selection, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    match target {
        Selection::Node(node) => of_node(node, view, words),
        Selection::MetadataRecord { .. } => Vec::new(),
        Selection::Timer(node, timer) => of_timer(node, timer),
        Selection::Flight(_) => Vec::new(),
        Selection::Group(name) => of_group(name, view, words),
        Selection::Rack(rack) => rack::items(rack, view),
        Selection::Site(name) => site::items(name, view),
        Selection::Store => store::items(view),
        Selection::Znode(path) => of_znode(path, view, words),
        Selection::Link { from, to } => links::between(from, to, view, words),
        Selection::Partition(partition) => {
            let mut items = of_partition(partition, view);
            items.extend(of_moves(partition, None, view, words));
            items.extend(of_topic(partition.topic, view));
            items
        }
        Selection::Replica { partition, broker } | Selection::Record { partition, broker, .. } => {
            let mut items: Vec<Item> = of_record(target, view).into_iter().collect();
            items.extend(producer::delete_key(target, view, words));
            items.extend(replica::items(partition, broker, view, words));
            items.extend(of_moves(partition, Some(broker), view, words));
            items.extend(of_node(broker, view, words));
            items
        }
    }
}

/// The actions for the cluster as a whole.
pub(crate) fn of_world(view: &ClusterView) -> Vec<Item> {
    let mut items = vec![item("heal-all", vec![Action::HealAll])];
    items.extend(Latency::ALL.map(|latency| {
        item("latency", vec![Action::Configure(Change::Latency(latency))]).with("latency", latency.name())
    }));
    items.push(harm("reorder", vec![Action::Configure(Change::Reorder(true))]));
    let known: Vec<&str> = view.partitions.iter().map(|found| found.topic.as_str()).collect();
    let free = (1..100).map(|n| format!("topic-{n}")).find(|name| !known.contains(&name.as_str()));
    if let (Some(controller), Some(name)) = (active(view), free.as_deref().and_then(Text::new)) {
        let replication_factor = view.brokers.len().min(3) as u16;
        let create = Command::CreateTopic { name, partitions: 3, replication_factor, first_broker: None };
        items.push(
            item("create-topic", vec![Action::Call(controller, create)])
                .with("topic", name)
                .with("replicas", replication_factor),
        );
    }
    items
}

/// The health of a process.
pub(crate) fn health(node: NodeId, view: &ClusterView) -> Health {
    let controllers = view.controllers.iter().map(|c| (c.id, c.health));
    let brokers = view.brokers.iter().map(|b| (b.id, b.health));
    let producers = view.producers.iter().map(|p| (p.id, p.health));
    let consumers = view.consumers.iter().map(|c| (c.id, c.health));
    let zookeepers = view.zookeepers.iter().map(|z| (z.id, z.health));
    let mut all = controllers.chain(zookeepers).chain(brokers).chain(producers).chain(consumers);
    all.find(|(id, _)| *id == node).map_or(Health::Down, |(_, health)| health)
}

/// Whether the node's process was launched but is not up yet.
fn is_starting(node: NodeId, view: &ClusterView) -> bool {
    view.brokers.iter().any(|broker| broker.id == node && broker.phase == BrokerPhase::Starting)
}

/// The other end of each of the node's cut links.
fn cut_peers(node: NodeId, view: &ClusterView) -> impl Iterator<Item = NodeId> {
    let cut = view.links.iter().filter(move |link| link.cut && (link.from == node || link.to == node));
    cut.map(move |link| if link.from == node { link.to } else { link.from })
}

/// Whether the node has a cut link. A link to a node that has lost more links is that node's fault.
fn is_cut_off(node: NodeId, view: &ClusterView) -> bool {
    cut_peers(node, view).any(|peer| cut_peers(peer, view).count() <= cut_peers(node, view).count())
}

fn of_node(node: NodeId, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let name = words.node(node);
    let mut items = match health(node, view) {
        Health::Down => {
            vec![item(if is_starting(node, view) { "start-now" } else { "start" }, vec![Action::Start(node)])]
        }
        Health::Paused => vec![item("resume", vec![Action::Resume(node)])],
        Health::Up => while_up(node, view, words),
    };
    if health(node, view) != Health::Down {
        let is_cut_off = is_cut_off(node, view);
        if is_cut_off || (!node.is_client() && cut_peers(node, view).next().is_some()) {
            items.push(item("rejoin", vec![Action::Rejoin(node)]));
        }
        if !is_cut_off {
            let name = if node.is_client() { "disconnect" } else { "isolate" };
            items.push(harm(name, vec![Action::Isolate(node)]));
        }
    }
    match node.kind() {
        NodeKind::Broker => {
            items.extend(of_broker(node, view));
            items.extend(links::of_broker(node, view, words));
        }
        NodeKind::Producer => {
            items.extend(producer::of(node, view, words));
            items.extend(links::of_producer(node, view, words));
        }
        NodeKind::Controller => items.extend(of_controller(node, view)),
        NodeKind::ZooKeeper | NodeKind::Consumer => {}
    }
    if health(node, view) != Health::Down {
        items.extend(limits::of(node, view));
    }
    if matches!(node.kind(), NodeKind::Broker | NodeKind::Controller | NodeKind::ZooKeeper) {
        // Of a server that is down, the next question is whether it still has its data.
        let place = if health(node, view) == Health::Down { 1 } else { items.len() };
        items.insert(place, harm("replace-disk", vec![Action::ReplaceDisk(node)]));
    }
    items.into_iter().map(|item| item.with("node", &name)).collect()
}

fn while_up(node: NodeId, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let call = |command| vec![Action::Call(node, command)];
    // A client has no page cache.
    let crash =
        Item { is_plain: node.is_client(), ..harm("crash", vec![Action::Crash(node, Loss::Nothing)]) };
    let power_loss = harm("crash-unflushed", vec![Action::Crash(node, Loss::Unflushed)]);
    let pause = harm("pause", vec![Action::Pause(node)]);
    let pause_for = harm("pause-for", vec![Action::PauseFor(node, LONG)]).with("span", words.span(LONG));
    let snapshot = item("snapshot", call(Command::Snapshot { clean: true }));
    match node.kind() {
        NodeKind::Broker => {
            let mut items = vec![crash, power_loss, pause, pause_for];
            if !view.brokers.iter().any(|broker| broker.id == node && is_shutting_down(broker)) {
                items.push(item("shutdown", call(Command::ShutDown)));
            }
            if view.mode.metadata() == MetadataPlane::KRaft {
                items.push(snapshot);
            }
            items
        }
        NodeKind::Controller => {
            let mut items = vec![crash, power_loss, pause, pause_for, snapshot];
            if view.controllers.iter().any(|it| it.id == node && it.role == QuorumRole::Leader) {
                items.push(item("resign", call(Command::Resign)));
            }
            items
        }
        NodeKind::ZooKeeper => vec![crash, power_loss, pause],
        NodeKind::Producer => vec![crash, pause],
        NodeKind::Consumer => {
            let busy = harm("busy", call(Command::Busy(BUSY))).with("span", words.span(BUSY));
            vec![crash, pause, busy, item("close", call(Command::ShutDown))]
        }
    }
}

fn of_controller(node: NodeId, view: &ClusterView) -> Vec<Item> {
    let Some(controller) = view.controllers.iter().find(|controller| controller.id == node) else {
        return Vec::new();
    };
    let Some(leader) = active(view) else { return Vec::new() };
    let call = |command| vec![Action::Call(leader, command)];
    if controller.voter {
        vec![harm("remove-voter", call(Command::RemoveVoter(node)))]
    } else if controller.health == Health::Up {
        vec![item("add-voter", call(Command::AddVoter(ReplicaKey { id: node, ..ReplicaKey::default() })))]
    } else {
        Vec::new()
    }
}

fn of_broker(node: NodeId, view: &ClusterView) -> Vec<Item> {
    let Some(broker) = view.brokers.iter().find(|broker| broker.id == node) else { return Vec::new() };
    let slow = |by: Span| vec![Action::Configure(Change::Slow(node, by))];
    let mut repairs = links::remove_delays(node, view);
    if broker.slowed > Span::ZERO {
        repairs.extend(slow(Span::ZERO));
    }
    let mut items = Vec::new();
    if !repairs.is_empty() {
        items.push(item("unslow", repairs));
    } else if broker.health != Health::Down {
        items.push(harm("slow", slow(Span::millis(500))).with("by", "500 ms"));
    }
    if view.mode.metadata() == MetadataPlane::ZooKeeper {
        items.extend(expire(node, view));
        return items;
    }
    if let (Some(controller), false) = (active(view), broker.fenced) {
        items.push(harm("fence", vec![Action::Call(controller, Command::FenceBroker(node))]));
    }
    if let (Some(controller), true) = (active(view), broker.health == Health::Down) {
        items.push(harm("unregister", vec![Action::Call(controller, Command::UnregisterBroker(node))]));
    }
    items
}

/// Expires a live client's ZooKeeper session, if it has one.
fn expire(client: NodeId, view: &ClusterView) -> Option<Item> {
    let has_session = view.ensemble.as_ref()?.sessions.iter().any(|session| session.client == client);
    let up = || view.zookeepers.iter().filter(|member| member.health == Health::Up);
    let leader = up().find(|member| member.role == QuorumRole::Leader)?;
    let ends = Action::Call(leader.id, Command::ExpireSession(client));
    has_session.then(|| harm("expire-session", vec![ends]))
}

/// The actions for a znode, which apply to the broker whose session owns it.
fn of_znode(path: Path, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let owner = view.ensemble.as_ref().and_then(|kept| kept.znode(path)?.owner);
    owner.map(|owner| of_node(owner, view, words)).unwrap_or_default()
}

/// The item for following this record, if a producer wrote it.
fn of_record(target: Selection, view: &ClusterView) -> Option<Item> {
    let Selection::Record { partition, broker, offset } = target else { return None };
    let found = view.partitions.iter().find(|found| found.partition == partition)?;
    let copy = found.copies.iter().find(|copy| copy.broker == broker)?;
    let record = copy.log.cells.iter().find(|cell| cell.offset == offset)?.record?;
    let track = Track { producer: record.producer, value: record.value, partition };
    (record.producer.kind() == NodeKind::Producer).then(|| ask("follow", Ask::Follow(track)))
}

fn of_partition(partition: TopicPartition, view: &ClusterView) -> Vec<Item> {
    // A Raft group elects its own leader, has no ISR, and has fixed membership.
    if view.mode.replication() == ReplicationPlane::Raft {
        return Vec::new();
    }
    let Some(found) = view.partitions.iter().find(|found| found.partition == partition) else {
        return Vec::new();
    };
    let Some(controller) = active(view) else { return Vec::new() };
    let call = |command| vec![Action::Call(controller, command)];
    let configure = |key, value| call(Command::ConfigureTopic { topic: partition.topic, key, value });
    let mut items = vec![
        item("elect", call(Command::ElectLeader { partition, unclean: false })),
        harm("elect-unclean", call(Command::ElectLeader { partition, unclean: true })),
    ];
    for value in 1..=found.replicas.len().min(5) {
        if value != found.min_isr {
            items.push(
                item("min-isr", configure(TopicConfig::MinInsyncReplicas, value.into())).with("n", value),
            );
        }
    }
    let unclean = configure(TopicConfig::UncleanLeaderElectionEnable, u64::from(!found.unclean_election));
    items.push(if found.unclean_election {
        item("unclean-off", unclean)
    } else {
        harm("unclean-on", unclean)
    });
    items.push(item(
        "list-offsets",
        vec![Action::Ask(Command::ListOffsets { partition, offset: OffsetSpec::Latest })],
    ));
    let name = format!("{}-{}", found.topic, partition.partition);
    items.into_iter().map(|item| item.with("partition", &name).with("topic", found.topic)).collect()
}

/// The admin actions for a whole topic.
fn of_topic(topic: TopicId, view: &ClusterView) -> Vec<Item> {
    let mut partitions = view.partitions.iter().filter(|found| found.partition.topic == topic).peekable();
    let named = partitions.peek().map(|found| found.topic).filter(|name| name.as_str() != OFFSETS_TOPIC);
    let Some((name, controller)) = named.zip(active(view)) else { return Vec::new() };
    let count = partitions.count() as u16 + 1;
    let call = |command| vec![Action::Call(controller, command)];
    let add = item("add-partition", call(Command::AddPartitions { topic, count, replicas: None }));
    let delete = harm("delete-topic", call(Command::DeleteTopic(topic)));
    let mut items = vec![add];
    let configure = |key, value| call(Command::ConfigureTopic { topic, key, value });
    let rows = || view.partitions.iter().filter(|row| row.partition.topic == topic);
    if rows().flat_map(|row| &row.copies).any(|copy| copy.log.clean_until.is_some()) {
        items.push(item("expire-tombstones", configure(TopicConfig::DeleteRetentionMs, 1000)));
    }
    if rows().any(|row| row.remote.is_some()) {
        items.push(item("free-disks", configure(TopicConfig::LocalRetentionBytes, 1)));
    }
    items.push(delete);
    items.into_iter().map(|item| item.with("topic", name)).collect()
}

/// Single-replica reassignments: add a replica, or move or remove the selected one.
fn of_moves(
    partition: TopicPartition,
    selected: Option<NodeId>,
    view: &ClusterView,
    words: &Words<'_>,
) -> Vec<Item> {
    if view.mode.replication() == ReplicationPlane::Raft {
        return Vec::new();
    }
    let found = view.partitions.iter().find(|found| found.partition == partition);
    let Some((found, controller)) = found.zip(active(view)) else { return Vec::new() };
    let call = |target| vec![Action::Call(controller, Command::Reassign { partition, target })];
    let name = format!("{}-{}", found.topic, partition.partition);
    if !found.adding.is_empty() || !found.removing.is_empty() {
        return vec![item("cancel-reassignment", call(None)).with("partition", name)];
    }
    let replicas = found.replicas;
    let up = view.brokers.iter().filter(|broker| broker.health == Health::Up && !broker.fenced);
    let free: Vec<NodeId> = up.map(|broker| broker.id).filter(|&id| !replicas.contains(id)).collect();
    let mut items = Vec::new();
    for &to in &free {
        let target = replicas.iter().chain([to]).collect();
        items.push(item("replica-add", call(Some(target))).with("broker", words.node(to)));
    }
    if let Some(from) = selected.filter(|&from| replicas.contains(from)) {
        for &to in &free {
            let target = replicas.iter().map(|id| if id == from { to } else { id }).collect();
            let moved = item("replica-move", call(Some(target))).with("from", words.node(from));
            items.push(moved.with("broker", words.node(to)));
        }
        if replicas.len() > 1 {
            let gone = item("replica-remove", call(Some(replicas.without(from))));
            items.push(gone.with("broker", words.node(from)));
        }
    }
    items.into_iter().map(|item| item.with("partition", &name)).collect()
}

fn of_timer(node: NodeId, timer: Timer) -> Vec<Item> {
    let set = |span: Span| vec![Action::SetTimer(node, timer, span)];
    vec![
        item("fire", vec![Action::Fire(node, timer)]),
        item("set-timer", set(Span::millis(100))).with("to", "100 ms"),
        item("set-timer", set(Span::secs(1))).with("to", "1 s"),
        item("set-timer", set(Span::secs(10))).with("to", "10 s"),
    ]
}

/// The actions for an empty group and for a group's coordinator.
fn of_group(name: Text, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let Some(found) = view.groups.iter().find(|group| group.group == name) else { return Vec::new() };
    let mut items = Vec::new();
    if found.members.is_empty() {
        let reset = |to: &dyn Fn(&LogView) -> Offset| {
            let set = |&(partition, _): &(TopicPartition, Offset)| {
                let known = view.partitions.iter().find(|known| known.partition == partition)?;
                let leader = known.copies.iter().find(|copy| Some(copy.broker) == known.leader)?;
                let offset = to(&leader.log);
                Some(Action::Call(
                    found.coordinator,
                    Command::ResetOffsets { group: name, partition, offset },
                ))
            };
            found.offsets.iter().filter_map(set).collect::<Vec<_>>()
        };
        let choices = [
            item("reset-earliest", reset(&|log| log.log_start())),
            item("reset-latest", reset(&|log| log.hw.unwrap_or(log.start))),
        ];
        items.extend(choices.into_iter().filter(|item| !item.actions.is_empty()));
        items.push(harm("delete-group", vec![Action::Call(found.coordinator, Command::DeleteGroup(name))]));
    }
    let items = items.into_iter().map(|item| item.with("group", name));
    items.chain(of_node(found.coordinator, view, words)).collect()
}
