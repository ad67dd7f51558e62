//! The cards of the control plane. Each shows what its own process believes about the partition.

use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::Card;
use crate::parts::facts::Fact;
use crate::picture::Paint;
use crate::picture::place::Place;
use crate::state::insight::Leadership;
use crate::state::partitions::crowned;
use crate::state::servers;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::{NodeId, NodeKind, NodeList};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::view::{ClusterView, Health, PartitionView};
use kraftscope_words::Sign;
use kraftscope_words::caption::distinct;

/// The longest list of replicas that fits a card. A larger Raft group goes without, because its order decides nothing.
const MAX_LISTED_REPLICAS: u32 = 6;

/// A part of the control plane that has a card.
#[derive(Clone, Copy, Debug)]
pub(super) enum Control {
    ZooKeeper,
    Active(NodeId),
    /// No controller is active. The card shows the controller in the beat, if there is one.
    Vacant(Option<NodeId>),
    /// A controller that has a successor, but still acts or has a message in flight.
    Former(NodeId),
}

/// The cards of a scene, from the top.
pub(super) fn all(scene: &Scene<'_, '_>) -> Vec<Control> {
    let view = scene.view;
    let active = servers::active_controller(view).or_else(|| servers::controller_broker(view));
    let ends = scene.script.messages.iter().flat_map(|message| [message.trip.from, message.trip.to]);
    let own = scene.belief.and_then(|belief| controller_at(belief.node.into()));
    let mut acting = distinct(own.into_iter().chain(ends.filter_map(controller_at)).chain(claimants(view)));
    let mut labelled = scene.script.labels().into_iter().filter_map(|callout| controller_at(callout.subject));
    let main = active.or(acting.first().copied()).or_else(|| labelled.next());
    acting.retain(|node| Some(*node) != main);

    let mut cards = Vec::new();
    if view.ensemble.is_some() {
        cards.push(Control::ZooKeeper);
    }
    cards.push(active.map_or(Control::Vacant(main), Control::Active));
    cards.extend(acting.into_iter().map(Control::Former));
    cards
}

/// The process of a place that is a controller.
fn controller_at(place: Place) -> Option<NodeId> {
    place.node().filter(|node| node.kind() == NodeKind::Controller || place == Place::ControllerRole(*node))
}

/// The processes that believe that they are the active controller.
fn claimants(view: &ClusterView) -> impl Iterator<Item = NodeId> {
    let controllers = view.controllers.iter().filter(|node| node.active).map(|node| node.id);
    controllers.chain(view.brokers.iter().filter(|node| node.controller_epoch.is_some()).map(|node| node.id))
}

impl Control {
    pub(super) fn card(self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView) -> Card {
        let mut card = self.own_card(scene, canvas, row);
        if scene.belief.is_none() {
            return card;
        }
        if let Control::Vacant(_) = self {
            card.facts = vec![Fact::new(canvas.stage.text("belief.no-controller"), Paint::Heart)];
        } else if card.place.node().is_none_or(|node| scene.is_peer(node)) {
            // The first fact of a ZooKeeper-mode controller names its broker.
            let names_broker = matches!(self, Control::Active(node) if node.kind() == NodeKind::Broker);
            card.facts.truncate(usize::from(names_broker));
            card.facts.push(scene.contact(card.place));
        }
        card
    }

    /// The card with what its own process believes.
    fn own_card(self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView) -> Card {
        match self {
            Control::ZooKeeper => zookeeper(scene, canvas, row),
            Control::Active(node) => active(scene, canvas, row, node),
            Control::Vacant(None) => {
                let title = canvas.stage.text(if scene.view.ensemble.is_some() {
                    "controller.title"
                } else {
                    "controllers"
                });
                let facts = vec![Fact::new(canvas.stage.text("none-active"), Paint::Bad)];
                Card { facts, ..Card::new(Place::Controllers, Health::Up, title, Paint::Heart) }
            }
            Control::Vacant(Some(node)) => {
                let facts = vec![Fact::new(canvas.stage.text("no-controller"), Paint::Bad)];
                Card { facts, ..process(scene, canvas, row, node) }
            }
            Control::Former(node) => {
                let is_stale = claimants(scene.view).any(|claimant| claimant == node);
                let role = canvas.stage.text(if is_stale { "stale-controller" } else { "not-active" });
                let mut facts = vec![Fact::new(role, Paint::Bad)];
                facts.extend(belief(scene, node).map(|belief| leader(canvas, belief.leader)));
                Card { facts, ..process(scene, canvas, row, node) }
            }
        }
    }
}

/// A controller's card without facts. It represents the whole process, unless that has a lane.
fn process(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, node: NodeId) -> Card {
    let controller = scene.view.controllers.iter().find(|other| other.id == node).map(|found| found.health);
    let broker = scene.view.brokers.iter().find(|other| other.id == node).map(|found| found.health);
    let place = if row.replicas.contains(node) { Place::ControllerRole(node) } else { Place::Node(node) };
    Card::new(place, controller.or(broker).unwrap_or(Health::Down), canvas.name(node), Paint::Heart)
}

fn belief(scene: &Scene<'_, '_>, controller: NodeId) -> Option<Leadership> {
    scene.insight(controller).leadership
}

fn active(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, node: NodeId) -> Card {
    let words = &canvas.stage.words;
    let mut card = process(scene, canvas, row, node);
    if scene.stage.is_plain() {
        card.title = canvas.stage.text("controller.title");
        card.facts.push(Fact::new(words.tell("welcome.controller.role", &[]), Paint::Quiet));
        return card;
    }
    if node.kind() == NodeKind::Broker {
        card.title = canvas.stage.text("controller.title");
        card.facts.push(Fact::new(canvas.stage.count("on", words.node(node)), Paint::Ink));
    }
    card.facts.extend(knowledge(scene, canvas, row, node));
    card
}

/// What a controller knows of the partition.
fn knowledge(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, node: NodeId) -> Vec<Fact> {
    let words = &canvas.stage.words;
    let mut facts = Vec::new();
    let list = |key, nodes, paint| members(canvas, key, nodes, paint);
    if scene.view.mode.replication() == ReplicationPlane::Isr {
        let belief = belief(scene, node).unwrap_or(Leadership { leader: row.leader, isr: row.isr });
        // The next beat says whom it has chosen.
        let is_choosing = scene.is_after
            && scene.beat.is_some_and(|beat| beat.kind == Kind::Fence)
            && belief.leader.is_some()
            && crowned(row).is_none();
        facts.push(if is_choosing {
            Fact::new(canvas.stage.text("replaces-leader"), Paint::Lead)
        } else {
            leader(canvas, belief.leader)
        });
        if row.isr.is_empty() && !row.elr.is_empty() && !scene.shows(Sign::Elr) {
            // This is how the controller knows whom to wait for, in a lesson that has not named the ELR.
            let awaited: Vec<NodeId> = row.elr.sorted().iter().collect();
            let fact = Fact::new(canvas.stage.count("last-in-sync", words.list(&awaited)), Paint::Lead);
            facts.push(fact.or_brief(canvas.stage.count("last-in-sync", words.nodes(&row.elr.sorted()))));
        } else if scene.shows(Sign::Isr) {
            let key = if belief.isr.sorted() == row.isr.sorted() { "isr-is" } else { "isr-believed" };
            facts.push(list(key, belief.isr.sorted(), Paint::Quiet));
        }
        if scene.shows(Sign::Elr) && !row.elr.is_empty() {
            facts.push(list("elr-is", row.elr.sorted(), Paint::Lead));
        }
    }
    if scene.view.mode.replication() == ReplicationPlane::Isr || row.replicas.len() <= MAX_LISTED_REPLICAS {
        facts.push(list("replicas-are", row.replicas, Paint::Quiet));
    }
    facts
}

/// The leader and the ISR that ZooKeeper stores. The leader is red if the controller believes in another.
fn stored(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView) -> Vec<Fact> {
    let believed = servers::controller_broker(scene.view).and_then(|controller| belief(scene, controller));
    let mut stored = leader(canvas, row.leader);
    if believed.is_some_and(|belief| belief.leader != row.leader) {
        stored.paint = Paint::Bad;
    }
    let isr = scene.shows(Sign::Isr).then(|| members(canvas, "isr-is", row.isr.sorted(), Paint::Quiet));
    [stored].into_iter().chain(isr).collect()
}

fn zookeeper(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView) -> Card {
    let mut facts = stored(scene, canvas, row);
    if !servers::has_majority(scene.view) {
        facts.insert(0, Fact::new(canvas.stage.text("no-majority"), Paint::Bad));
    }
    Card { facts, ..Card::new(Place::ZooKeeper, Health::Up, "ZooKeeper".to_owned(), Paint::ZooKeeper) }
}

fn leader(canvas: &Canvas<'_>, leader: Option<NodeId>) -> Fact {
    let Some(leader) = leader else { return Fact::new(canvas.stage.text("no-leader"), Paint::Bad) };
    Fact::new(canvas.stage.count("leader-is", canvas.stage.words.node(leader)), Paint::Quiet)
        .or_brief(canvas.stage.count("leader-is", leader.number()))
}

fn members(canvas: &Canvas<'_>, key: &str, nodes: NodeList, paint: Paint) -> Fact {
    let members = canvas.stage.words.nodes(&nodes);
    Fact::new(canvas.stage.count(key, &members), paint)
        .or_brief(canvas.stage.count(key, members.replace('、', ",").replace(' ', "")))
}
