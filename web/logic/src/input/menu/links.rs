//! The actions for network links: cut them, heal them, or make them slow or lossy.

use super::{Item, harm, health, item};
use crate::i18n::caption::distinct;
use crate::i18n::words::Words;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health, LinkView};
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::net::Link;

/// The maximum number of peers for which a broker's links are listed. A longer list would be unreadable.
const MAX_LISTED_LINKS: usize = 8;
/// Longer than the default `replica.lag.time.max.ms` and `request.timeout.ms`.
pub(super) const LONG_DELAY: Span = Span::secs(50);

/// The items for the links from a broker to every other node, most of which are not drawn on the stage.
pub(super) fn of_broker(node: NodeId, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let brokers = view.brokers.iter().map(|broker| broker.id);
    let servers = view.controllers.iter().map(|server| server.id);
    let servers = servers.chain(view.zookeepers.iter().map(|member| member.id));
    let others = brokers.chain(servers).chain(view.producers.iter().map(|producer| producer.id));
    let others: Vec<NodeId> = others.filter(|other| *other != node).collect();
    let line = |other: NodeId| {
        let links = [Link { from: node, to: other }, Link { from: other, to: node }];
        let is_cut = |link: &Link| {
            view.links.iter().any(|known| known.from == link.from && known.to == link.to && known.cut)
        };
        let cut: Vec<Action> =
            links.iter().filter(|link| is_cut(link)).map(|link| Action::Heal(*link)).collect();
        let line =
            if cut.is_empty() { harm("cut-off", links.map(Action::Cut).to_vec()) } else { item("join", cut) };
        line.with("other", words.node(other))
    };
    let servers = others.iter().copied().filter(|other| !other.is_client());
    let mut items = vec![harm("isolate-servers", cuts(node, servers, view))];
    if others.len() <= MAX_LISTED_LINKS {
        items.extend(others.into_iter().map(line));
    }
    let is_down = health(node, view) == Health::Down;
    items.retain(|item| !(item.actions.is_empty() || (item.harm && is_down)));
    items
}

/// The faults of the links between a producer and the leaders that it writes to.
pub(super) fn of_producer(node: NodeId, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let leaders = distinct(Subject::Logs.partitions(view).filter_map(|row| row.leader));
    let mut items = vec![item("unslow", remove_delays(node, view))];
    items.retain(|item| !item.actions.is_empty());
    if 2 * leaders.len() > MAX_LISTED_LINKS || health(node, view) == Health::Down {
        return items;
    }
    for leader in leaders.into_iter().filter(|leader| !is_faulty(node, *leader, view)) {
        let cut = harm("cut-responses", vec![Action::Cut(Link { from: leader, to: node })]);
        let slow = harm("slow-requests", delays(node, leader)).with("by", words.span(LONG_DELAY));
        items.extend([cut, slow].map(|item| item.with("other", words.node(leader))));
    }
    items
}

/// Whether a link is cut or slow, in either direction.
pub(super) fn is_faulty(one: NodeId, other: NodeId, view: &ClusterView) -> bool {
    let mut faulty = view.links.iter().filter(|link| link.cut || link.delay > Span::ZERO);
    faulty.any(|link| [(one, other), (other, one)].contains(&(link.from, link.to)))
}

/// The actions that cut a node's working links to these peers.
pub(super) fn cuts(node: NodeId, peers: impl IntoIterator<Item = NodeId>, view: &ClusterView) -> Vec<Action> {
    let links =
        peers.into_iter().flat_map(|peer| [Link { from: node, to: peer }, Link { from: peer, to: node }]);
    let works = |link: &Link| !view.links.iter().any(|it| it.cut && (it.from, it.to) == (link.from, link.to));
    links.filter(works).map(Action::Cut).collect()
}

/// The actions that delay both directions of a link by [`LONG_DELAY`].
pub(super) fn delays(from: NodeId, to: NodeId) -> Vec<Action> {
    let links = [Link { from, to }, Link { from: to, to: from }];
    links.map(|link| Action::Configure(Change::LinkDelay(link, LONG_DELAY))).into()
}

/// The actions that restore the speed of a node's slow links.
pub(super) fn remove_delays(node: NodeId, view: &ClusterView) -> Vec<Action> {
    let slow =
        view.links.iter().filter(|link| link.delay > Span::ZERO && [link.from, link.to].contains(&node));
    slow.map(|it| Action::Configure(Change::LinkDelay(Link { from: it.from, to: it.to }, Span::ZERO)))
        .collect()
}

/// All actions for the link between two neighbours.
pub(super) fn between(from: NodeId, to: NodeId, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let links = [Link { from, to }, Link { from: to, to: from }];
    let state = |link: Link| -> Option<&LinkView> {
        view.links.iter().find(|known| known.from == link.from && known.to == link.to)
    };
    let cut = |link| state(link).is_some_and(|known| known.cut);
    let odd =
        links.iter().any(|link| state(*link).is_some_and(|known| known.loss > 0 || known.delay > Span::ZERO));
    let both = |change: &dyn Fn(Link) -> Change| links.map(|link| Action::Configure(change(link))).to_vec();
    let mut items = Vec::from_iter(to_ensemble(from, to, view, words));
    if links.iter().any(|link| cut(*link)) {
        items.push(item(
            "heal",
            links.iter().filter(|link| cut(**link)).map(|link| Action::Heal(*link)).collect(),
        ));
    } else {
        items.push(harm("cut", links.map(Action::Cut).to_vec()));
    }
    items.push(
        harm("link-slow", both(&|link| Change::LinkDelay(link, Span::millis(200)))).with("by", "200 ms"),
    );
    items.push(harm("link-lossy", both(&|link| Change::LinkLoss(link, 300_000))).with("n", 30));
    if odd {
        let mut usual = both(&|link| Change::LinkDelay(link, Span::ZERO));
        usual.extend(both(&|link| Change::LinkLoss(link, 0)));
        items.push(item("link-usual", usual));
    }
    if !links.into_iter().any(cut) {
        items.push(harm("cut-forth", vec![Action::Cut(links[0])]).with("from", from).with("to", to));
        items.push(harm("cut-back", vec![Action::Cut(links[1])]).with("from", to).with("to", from));
    }
    items
}

/// Cuts or heals a broker's links to all ZooKeeper servers. One wire stands for them, and any of them keeps its session.
fn to_ensemble(one: NodeId, other: NodeId, view: &ClusterView, words: &Words<'_>) -> Option<Item> {
    let of_kind = |kind| [one, other].into_iter().find(|node| node.kind() == kind);
    let broker = of_kind(NodeKind::ZooKeeper).and(of_kind(NodeKind::Broker))?;
    let servers = view.zookeepers.iter().map(|server| server.id);
    let working = cuts(broker, servers.clone(), view);
    let entry = if working.is_empty() {
        let links =
            servers.flat_map(|server| [Link { from: broker, to: server }, Link { from: server, to: broker }]);
        item("join", links.map(Action::Heal).collect())
    } else {
        harm("cut-off", working)
    };
    Some(entry.with("node", words.node(broker)).with("other", "ZooKeeper"))
}
