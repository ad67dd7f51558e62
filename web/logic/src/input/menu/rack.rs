//! The actions for a rack of brokers.

use super::{Item, harm, item};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Loss;
use kraftscope_core::view::{ClusterView, Health};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;

pub(crate) fn items(rack: char, view: &ClusterView) -> Vec<Item> {
    let brokers = || view.brokers.iter().filter(|broker| broker.rack == Some(rack));
    let is_inside = |node: NodeId| brokers().any(|broker| broker.id == node);
    let crash =
        brokers().filter(|it| it.health != Health::Down).map(|it| Action::Crash(it.id, Loss::Nothing));
    let start = brokers().filter(|it| it.health == Health::Down).map(|it| Action::Start(it.id));
    let cut = view.links.iter().filter(|link| link.cut && is_inside(link.from) != is_inside(link.to));
    let heal: Vec<Action> = cut.map(|link| Action::Heal(Link { from: link.from, to: link.to })).collect();
    let servers = view.controllers.iter().map(|it| it.id).chain(view.zookeepers.iter().map(|it| it.id));
    let clients = view.producers.iter().map(|it| it.id).chain(view.consumers.iter().map(|it| it.id));
    let others =
        servers.chain(view.brokers.iter().map(|it| it.id)).chain(clients).filter(|node| !is_inside(*node));
    let both_directions = |other: NodeId| brokers().flat_map(move |it| [(it.id, other), (other, it.id)]);
    let cuts = others.flat_map(both_directions).map(|(from, to)| Action::Cut(Link { from, to }));
    let isolate = if heal.is_empty() { cuts.collect() } else { Vec::new() };
    let all = [
        harm("crash-rack", crash.collect()),
        item("start-rack", start.collect()),
        harm("isolate-rack", isolate),
        item("rejoin-rack", heal.clone()),
    ];
    all.into_iter()
        .filter(|it| !it.actions.is_empty())
        .map(|it| it.with("rack", view.rack_name(rack)))
        .collect()
}
