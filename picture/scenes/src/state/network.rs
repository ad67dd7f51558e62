//! Which links are cut.

use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::ClusterView;

/// Whether messages from `from` cannot reach `to`.
pub(crate) fn is_cut(view: &ClusterView, from: NodeId, to: NodeId) -> bool {
    view.links.iter().any(|link| link.cut && link.from == from && link.to == to)
}

/// Whether a link is cut in either direction.
pub(crate) fn is_broken(view: &ClusterView, a: NodeId, b: NodeId) -> bool {
    is_cut(view, a, b) || is_cut(view, b, a)
}

/// The brokers, controllers and ZooKeeper servers.
pub(crate) fn servers(view: &ClusterView) -> impl Iterator<Item = NodeId> + Clone {
    let brokers = view.brokers.iter().map(|broker| broker.id);
    let controllers = view.controllers.iter().map(|controller| controller.id);
    brokers.chain(controllers).chain(view.zookeepers.iter().map(|server| server.id))
}

/// Whether a process is cut off from every other server, of which there are several.
pub(crate) fn is_isolated(view: &ClusterView, node: NodeId) -> bool {
    // A client has links to brokers only.
    let is_peer = |other: &NodeId| *other != node && (!node.is_client() || other.kind() == NodeKind::Broker);
    let mut others = servers(view).filter(is_peer);
    others.clone().count() > 1 && others.all(|other| is_cut(view, node, other) && is_cut(view, other, node))
}
