//! The nodes that have a role, so that a fault such as *Crash the leader* can be repeated in another mode.

use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{ClusterView, EnsembleView, Health, PartitionView, QuorumRole};
use kraftscope_core::world::action::{Action, Change};

/// The roles by which a menu has named the nodes of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Roles {
    /// The active controller, which is a broker in ZooKeeper mode.
    Controller,
    /// The leader and the followers of this partition, and the members of the quorum that stores the metadata.
    Replicas(TopicPartition),
}

/// The nodes with those roles, in groups. The same index in two clusters means the same role.
pub type Cast = [Vec<NodeId>; 2];

impl Roles {
    /// The nodes that have these roles now.
    pub(crate) fn cast(self, view: &ClusterView) -> Cast {
        let Roles::Replicas(partition) = self else {
            return [Vec::from_iter(active_controller(view)), Vec::new()];
        };
        let row = view.partitions.iter().find(|row| row.partition == partition);
        let mut replicas = row.map(|row| plain_brokers_first(row, view)).unwrap_or_default();
        replicas.order_by(|node| Some(*node) != row.and_then(|row| row.leader));
        let controllers = view.controllers.iter().filter(|it| it.voter).map(|it| (it.role, it.id));
        let mut voters = Vec::from_iter(controllers.chain(view.zookeepers.iter().map(|it| (it.role, it.id))));
        voters.order_by(|(role, _)| *role != QuorumRole::Leader);
        [replicas, voters.into_iter().map(|(_, node)| node).collect()]
    }
}

/// The active controller. In ZooKeeper mode, any running broker takes its place while there is none.
pub fn active_controller(view: &ClusterView) -> Option<NodeId> {
    if view.mode.metadata() == MetadataPlane::ZooKeeper {
        let named = view.ensemble.as_ref().and_then(EnsembleView::controller);
        let mut up = view.brokers.iter().filter(|broker| broker.health == Health::Up).map(|broker| broker.id);
        return up.clone().find(|id| Some(*id) == named).or_else(|| up.next());
    }
    view.controllers.iter().find(|it| it.active && it.health == Health::Up).map(|it| it.id)
}

/// A partition's brokers, with the one that is also the controller last. A fault of its link would block ISR changes too.
pub fn plain_brokers_first(row: &PartitionView, view: &ClusterView) -> Vec<NodeId> {
    let mut brokers = Vec::from_iter(row.replicas.iter());
    brokers.order_by(|broker| Some(*broker) == active_controller(view));
    brokers
}

/// The processes that an action is aimed at, for replacing them.
pub fn targets(action: &mut Action) -> Vec<&mut NodeId> {
    use Action::*;
    use Change::{Clock, LinkDelay, LinkLoss, Slow};
    match action {
        Fire(node, _) | SetTimer(node, ..) | Call(node, _) | Configure(Slow(node, _) | Clock(node, _)) => {
            vec![node]
        }
        Crash(node, _) | Start(node) | ReplaceDisk(node) | Isolate(node) | Rejoin(node) => vec![node],
        Pause(node) | PauseFor(node, _) | Resume(node) => vec![node],
        Cut(link) | Heal(link) | Configure(LinkDelay(link, _) | LinkLoss(link, _)) => {
            vec![&mut link.from, &mut link.to]
        }
        _ => Vec::new(),
    }
}
