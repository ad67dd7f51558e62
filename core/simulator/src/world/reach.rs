//! Who can reach whom, and whether that is enough for the active controller.

use super::net::{Link, Net};
use super::{Health, World};
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList};
use kraftscope_protocol::mode::MetadataPlane;

/// A cluster with its network.
#[derive(Clone, Copy)]
pub(crate) struct Reach<'a> {
    pub(crate) world: &'a World,
    pub(crate) net: &'a Net,
}

impl Reach<'_> {
    pub(crate) fn voters(self) -> NodeList {
        match self.world.genesis.mode.metadata() {
            MetadataPlane::KRaft => self.world.voters().ids(),
            MetadataPlane::ZooKeeper => self.world.of_kind(NodeKind::ZooKeeper).map(|slot| slot.id).collect(),
        }
    }

    pub(crate) fn connects(self, a: NodeId, b: NodeId) -> bool {
        [(a, b), (b, a)].into_iter().all(|(from, to)| {
            self.world.health(from) == Health::Up && (from == to || !self.net.is_cut(Link { from, to }))
        })
    }

    pub(crate) fn reached(self, node: NodeId, nodes: NodeList) -> NodeList {
        nodes.iter().filter(|other| self.connects(node, *other)).collect()
    }

    pub(crate) fn working_controller(self) -> Option<NodeId> {
        let active = self.world.active_controller()?;
        let voters = self.voters();
        let has_majority = |node: NodeId| 2 * self.reached(node, voters).len() > voters.len();
        let works = match active.kind() {
            NodeKind::Broker => {
                let has_znode =
                    self.world.ensemble().and_then(|ensemble| ensemble.controller()) == Some(active);
                has_znode && self.reached(active, voters).iter().any(has_majority)
            }
            _ => has_majority(active),
        };
        works.then_some(active)
    }
}
