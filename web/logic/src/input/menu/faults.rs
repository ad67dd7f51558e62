//! *Break something*: the few faults that teach most on the displayed cluster, and the ways to repair it.

use super::{Item, active, clients, harm, item, page, rack, replica, site, split, store, task};
use crate::activities::compare::CompareMsg;
use crate::model::elections::{self, Election};
use crate::model::{ActMsg, Model, Msg, RunMsg};
use crate::run::roles::{Roles, plain_brokers_first};
use crate::run::select::Selection;
use crate::run::sending;
use kraftscope_core::config::EnableIdempotence;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::node::Loss;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{ClusterView, Health, PartitionView};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;

/// What a fault teaches. The menu has a heading for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// What becomes of a record.
    Writes,
    /// Followers that fall behind.
    Isr,
    /// Members of a group.
    Consumers,
    /// The network, racks, sites and the object store.
    Sites,
    /// Votes among the controllers, or in a Raft group.
    Elections,
    /// Everything that does no harm.
    Repairs,
}

impl Topic {
    /// The topic of an item of [`faults`].
    pub fn of(item: &Item) -> Topic {
        match (item.name, &item.msg) {
            _ if !item.harm => Topic::Repairs,
            ("crash-leader" | "lose-write" | "lose-ack", _) => Topic::Writes,
            ("cut-follower" | "slow-follower", _) => Topic::Isr,
            ("crash-member" | "crash-new-member", _) => Topic::Consumers,
            (_, Some(Msg::Act(ActMsg::Stage(_))))
            | (
                "crash-controller"
                | "split-vote"
                | "split-partition-vote"
                | "lose-quorum"
                | "lose-ensemble"
                | "lose-majority",
                _,
            ) => Topic::Elections,
            ("elect-unclean", _) => Topic::Repairs,
            _ => Topic::Sites,
        }
    }

    /// The key of its heading.
    pub const fn key(self) -> &'static str {
        match self {
            Topic::Writes => "menu.topic.writes",
            Topic::Isr => "menu.topic.isr",
            Topic::Consumers => "menu.topic.consumers",
            Topic::Sites => "menu.topic.sites",
            Topic::Elections => "menu.topic.elections",
            Topic::Repairs => "menu.topic.repairs",
        }
    }
}

/// The menu's items.
pub fn faults(model: &Model) -> Vec<Item> {
    let session = &model.session;
    let is_own = model.is_private_run();
    let mut items = if model.is_comparing() {
        in_comparison(model)
    } else {
        let view = session.view();
        let mut items = of_partition(model, &view);
        items.extend(
            of_replicas(model, &view, &["slow-replica"]).map(|it| Item { name: "slow-follower", ..it }),
        );
        items.extend(lose_write(model, &view));
        let of_client = |node| clients::items(node, model).into_iter().find(|item| item.harm);
        items.extend(view.producers.first().and_then(|it| of_client(it.id)));
        items.extend(view.consumers.iter().find_map(|it| of_client(it.id)));
        items.extend(controller(model, &view));
        items.extend(lose_quorum(&view));
        if view.sites.is_empty() && view.links.iter().all(|link| !link.cut) {
            items.extend(split::split(model, &view));
        }
        items.extend(split_vote(model));
        items.extend(staged_elections(model, &view));
        let new_racks = || is_own.then(|| Item { harm: true, ..page("lose-new-rack", RunMsg::LoseRack) });
        if view.sites.is_empty() {
            items.extend(lose_rack(&view).or_else(new_racks));
        }
        items.extend(site::faults(&view));
        items.extend(store::items(&view));
        if let Some(partition) = demonstrated_partition(model) {
            items.iter_mut().filter(|item| item.harm).for_each(|item| add_record(item, partition));
        }
        if is_own && let Some(row) = partition(model, &view) {
            items.iter_mut().for_each(|item| add_roles(item, row.partition));
        }
        items.extend(repairs(&view));
        items.extend(of_replicas(model, &view, &["elect", "elect-unclean"]));
        items.retain(|item| task::fits_challenge(item, model));
        items.order_by(|item| (Topic::of(item), item.name.starts_with("lose-")));
        items
    };
    items.extend(
        (!session.is_fed() && !session.shown_interventions().is_empty()).then(|| page("undo", ActMsg::Undo)),
    );
    items.extend(is_own.then(|| page("healthy", RunMsg::StartOver)));
    items
}

/// The partition to which a record is sent after a fault, if the run is the user's own and nothing else writes.
pub fn demonstrated_partition(model: &Model) -> Option<TopicPartition> {
    let view = model.session.view();
    if !model.is_private_run() || sending::is_steady(&view) {
        return None;
    }
    sending::producer(&view)?;
    Some(partition(model, &view)?.partition)
}

fn add_record(item: &mut Item, partition: TopicPartition) {
    if let Msg::Act(fault @ (ActMsg::Do(_) | ActMsg::StartElection(_) | ActMsg::SplitVote)) = item.msg() {
        item.msg = Some(ActMsg::Demonstrate(Box::new(fault), partition).into());
    }
}

/// Lets another mode repeat a fault that names its nodes by role.
fn add_roles(item: &mut Item, partition: TopicPartition) {
    let roles = match item.name {
        "crash-controller" => Roles::Controller,
        "crash-leader" | "cut-follower" | "slow-follower" | "lose-write" | "split-network" => {
            Roles::Replicas(partition)
        }
        "lose-quorum" | "lose-ensemble" => Roles::Replicas(partition),
        _ => return,
    };
    if let Msg::Act(fault) = item.msg() {
        item.msg = Some(ActMsg::ByRole(Box::new(fault), roles).into());
    }
}

/// The loss of an acknowledged write. It needs a leader, a follower that can take over, and a producer that may use `acks=1`.
fn lose_write(model: &Model, view: &ClusterView) -> Option<Item> {
    let row = partition(model, view)?;
    let is_up = |node| super::health(node, view) == Health::Up;
    let leader = row.leader.filter(|leader| is_up(*leader))?;
    let has_successor = row
        .replicas
        .without(leader)
        .iter()
        .any(|node| is_up(node) && (row.isr.is_empty() || row.isr.contains(node)));
    sending::producer(view)?;
    let allows_acks =
        model.session.genesis().settings.enable_idempotence != EnableIdempotence::Explicit(true);
    let is_possible =
        model.is_private_run() && has_successor && allows_acks && view.links.iter().all(|link| !link.cut);
    is_possible.then(|| Item { harm: true, ..page("lose-write", ActMsg::LoseWrite(row.partition)) })
}

/// The partition that is selected or shown, or else the first one.
fn partition<'v>(model: &Model, view: &'v ClusterView) -> Option<&'v PartitionView> {
    let selected = model
        .selected
        .and_then(Selection::partition)
        .and_then(|id| view.partitions.iter().find(|row| row.partition == id));
    selected.or_else(|| model.subject().partitions(view).next()).or(view.partitions.first())
}

/// The first item with one of these names that a replica of that partition offers.
fn of_replicas(model: &Model, view: &ClusterView, names: &[&str]) -> Option<Item> {
    let row = partition(model, view)?;
    let items = |broker| model.words(|words| replica::items(row.partition, broker, view, words));
    plain_brokers_first(row, view).into_iter().flat_map(items).find(|item| names.contains(&item.name))
}

/// Crashes as many voters as it takes to leave less than a majority, if that is more than one.
fn lose_quorum(view: &ClusterView) -> Option<Item> {
    let controllers = view.controllers.iter().filter(|it| it.voter).map(|it| it.id);
    let voters: Vec<NodeId> = controllers.chain(view.zookeepers.iter().map(|it| it.id)).collect();
    let running = voters.iter().filter(|node| super::health(**node, view) != Health::Down);
    let crashes: Vec<Action> =
        running.skip(voters.len() / 2).map(|node| Action::Crash(*node, Loss::Nothing)).collect();
    let name = if view.zookeepers.is_empty() { "lose-quorum" } else { "lose-ensemble" };
    let count = crashes.len();
    (count > 1).then(|| harm(name, crashes).with("n", count).with("of", voters.len()))
}

fn of_partition(model: &Model, view: &ClusterView) -> Vec<Item> {
    let row = partition(model, view);
    let Some((row, leader)) = row.and_then(|row| Some((row, row.leader?))) else { return Vec::new() };
    let is_up = |node| super::health(node, view) == Health::Up;
    let crash =
        is_up(leader).then(|| (harm("crash-leader", vec![Action::Crash(leader, Loss::Nothing)]), leader));
    let is_linked = |from| !view.links.iter().any(|link| link.cut && (link.from, link.to) == (from, leader));
    // A Raft group has no ISR.
    let mut followers = plain_brokers_first(row, view)
        .into_iter()
        .filter(|node| row.isr.is_empty() || row.isr.contains(*node));
    let cut = followers
        .find(|node| *node != leader && is_up(*node) && is_linked(*node) && is_up(leader))
        .map(|follower| {
            let links = [Link { from: follower, to: leader }, Link { from: leader, to: follower }];
            (harm("cut-follower", links.map(Action::Cut).into()), follower)
        });
    let named = |(item, node): (Item, _)| {
        model.words(|words| {
            item.with("node", words.node(node)).with("partition", words.partition(row.partition))
        })
    };
    crash.into_iter().chain(cut).map(named).collect()
}

/// The message that crashes this node and shows the election, if it is the active controller.
pub(super) fn election(node: NodeId, model: &Model) -> Option<Msg> {
    let view = model.session.view();
    let has_election = view.mode.metadata() == MetadataPlane::ZooKeeper || view.controllers.len() > 1;
    let is_free = model.welcome || model.may_zoom() && !model.is_guided();
    (has_election && is_free && active(&view) == Some(node)).then(|| ActMsg::StartElection(node).into())
}

fn controller(model: &Model, view: &ClusterView) -> Option<Item> {
    let node = active(view)?;
    let crash = harm("crash-controller", vec![Action::Crash(node, Loss::Nothing)]);
    Some(Item { msg: election(node, model), ..crash }.with("node", model.words(|words| words.node(node))))
}

/// The item for a split vote, if this cluster has an election that can have one.
pub(crate) fn split_vote(model: &Model) -> Option<Item> {
    let item = match model.election_scene()?.partition() {
        Some(partition) => page("split-partition-vote", ActMsg::SplitVote)
            .with("partition", model.words(|words| words.partition(partition))),
        None => page("split-vote", ActMsg::SplitVote),
    };
    Some(Item { harm: true, ..item })
}

/// The elections that need a healthy group of voters, and the loss of a Raft group's majority.
fn staged_elections(model: &Model, view: &ClusterView) -> Vec<Item> {
    let Some(scene) = model.election_scene().filter(|scene| elections::can_stage(view, *scene)) else {
        return Vec::new();
    };
    let staged = |election: Election| Item { harm: true, ..page(election.name(), ActMsg::Stage(election)) };
    let mut items = Vec::from(Election::ALL.map(staged));
    if let Some(row) = view.partitions.iter().find(|row| Some(row.partition) == scene.partition()) {
        let followers = row.replicas.iter().filter(|node| Some(*node) != row.leader);
        let victims = row.leader.into_iter().chain(followers).take(row.replicas.len().div_ceil(2) as usize);
        let crashes = Vec::from_iter(victims.map(|node| Action::Crash(node, Loss::Nothing)));
        let count = crashes.len();
        items.push(harm("lose-majority", crashes).with("n", count).with("of", row.replicas.len()));
    }
    items
}

fn lose_rack(view: &ClusterView) -> Option<Item> {
    let racks = view.brokers.iter().filter_map(|broker| broker.rack);
    let crash = racks.flat_map(|name| rack::items(name, view)).find(|item| item.name == "crash-rack")?;
    Some(Item { name: "lose-rack", ..crash })
}

fn repairs(view: &ClusterView) -> Vec<Item> {
    let servers = view
        .controllers
        .iter()
        .map(|it| it.id)
        .chain(view.zookeepers.iter().map(|it| it.id))
        .chain(view.brokers.iter().map(|it| it.id));
    let starts: Vec<Action> =
        servers.filter(|node| super::health(*node, view) == Health::Down).map(Action::Start).collect();
    let is_faulty = view.links.iter().any(|link| link.cut || link.loss > 0 || link.delay.0 > 0);
    let heal = is_faulty.then(|| item("heal-network", vec![Action::HealAll]));
    (!starts.is_empty()).then(|| item("start-all", starts)).into_iter().chain(heal).collect()
}

/// The variants differ in their servers, so these name them by role.
fn in_comparison(model: &Model) -> Vec<Item> {
    let partition =
        model.session.names().show(model.selected.and_then(Selection::partition).unwrap_or_default());
    let faults = [
        ("each-leader", format!("crash leader:{partition}")),
        ("each-controller", "crash controller".to_owned()),
        ("each-majority", format!("crash majority:{partition}")),
        ("each-metadata", "crash majority:metadata".to_owned()),
        ("each-slow", format!("slow follower:{partition} 2s")),
    ];
    let faults = faults.map(|(name, line)| {
        Item { harm: true, ..page(name, CompareMsg::Do(line)) }.with("partition", &partition)
    });
    let repairs = [("start-all", "start down"), ("heal-network", "heal all")]
        .map(|(name, line)| page(name, CompareMsg::Do(line.into())));
    let mut items = Vec::from(faults);
    for name in model.session.genesis().sites.names() {
        let crash = page("crash-site", CompareMsg::Do(format!("crash site:{name} unflushed")));
        items.push(Item { harm: true, ..crash }.with("site", name));
    }
    items.extend(repairs);
    items
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use kraftscope_core::mode::Mode;

    fn choose(model: &mut Model, name: &str) {
        model.send(faults(model).iter().find(|item| item.name == name).expect(name).msg());
    }

    #[test]
    fn every_offered_fault_works_in_every_mode_and_can_be_repaired() {
        for mode in Mode::ALL {
            let mut model = Model::sample();
            model.send(RunMsg::Mode(mode));
            for name in [
                "cut-follower",
                "crash-leader",
                "crash-controller",
                "start-all",
                "heal-network",
                "lose-new-rack",
                "lose-rack",
            ] {
                choose(&mut model, name);
                assert_eq!(model.refusal(), None, "{name} in {mode}");
                assert!(faults(&model).iter().all(|item| !item.label(Lang::English).contains(['{', '}'])
                    && !item.label(Lang::English).starts_with("do.")));
            }
        }
    }

    /// Source: KIP-36. With one replica in each of three racks, losing a rack leaves two in sync.
    #[test]
    fn a_cluster_without_racks_gets_three_and_survives_losing_one() {
        let mut model = Model::sample();
        choose(&mut model, "lose-new-rack");
        model.send(ActMsg::Line("run 40s".into()));
        let view = model.session.view();
        assert_eq!(view.brokers.iter().filter(|broker| broker.health == Health::Down).count(), 2);
        assert!(view.partitions.iter().all(|row| row.leader.is_some() && row.isr.len() == 2));
    }
}
