//! Whether a controller can act, and what it waits for before it gives up on a broker.

use super::{Probe, Remedy};
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList};
use kraftscope_protocol::kraft::Role;

impl Probe<'_> {
    /// What the cluster lacks to have a controller that can act. `None` if it has one.
    pub(crate) fn vacancy(&self) -> Option<Remedy> {
        if self.reach().working_controller().is_some() {
            return self.is_controller_loading.then_some(Remedy::ControllerElection);
        }
        let voters = self.electorate(self.reach().voters());
        if voters.is_empty() {
            return Some(Remedy::Quorum);
        }
        if let Some(ensemble) = self.world.ensemble() {
            // No other broker can become the controller while the old one's session keeps the controller's znode.
            let silent = ensemble.controller().filter(|node| !self.keeps_session(*node));
            return Some(silent.map_or(Remedy::ControllerElection, Remedy::ControllerSession));
        }
        // A follower waits for its fetch timeout, unless a resigning leader has set `succeeds_after`. One voter that
        // has stopped waiting is enough to start an election.
        let mut quorums = voters.iter().filter_map(|node| self.world.process(node)?.quorum());
        let is_unnoticed =
            quorums.all(|quorum| matches!(quorum.role(), Role::Follower { succeeds_after: None, .. }));
        Some(if is_unnoticed { Remedy::ControllerTimeout } else { Remedy::ControllerElection })
    }

    /// Those of `voters` that reach a majority of them.
    pub(crate) fn electorate(&self, voters: NodeList) -> NodeList {
        let reached = |node: NodeId| voters.iter().filter(|other| self.connects(node, *other)).count() as u32;
        voters.iter().filter(|node| 2 * reached(*node) > voters.len()).collect()
    }

    /// Whether the registered process of this broker can still send heartbeats.
    pub(super) fn keeps_session(&self, node: NodeId) -> bool {
        // The health of the other end is ignored. Otherwise an outage of the controllers or of ZooKeeper would make
        // every broker look cut off.
        let is_linked = |other: NodeId| self.passes(node, other) && self.passes(other, node);
        let is_heard = match self.world.ensemble() {
            Some(_) => self.world.of_kind(NodeKind::ZooKeeper).any(|server| is_linked(server.id)),
            None => match self.reach().working_controller() {
                Some(controller) => is_linked(controller),
                None => self.reach().voters().iter().any(is_linked),
            },
        };
        // A restarted process has no epoch until it registers, and cannot renew the session of its predecessor.
        is_heard
            && self.is_up(node)
            && self.broker(node).is_some_and(|broker| broker.broker_epoch().is_some())
    }

    /// The next step towards the removal of a broker that has stopped sending heartbeats.
    pub(super) fn removal(&self, node: NodeId) -> Option<Remedy> {
        let vacancy = self.vacancy();
        // A broker that is already fenced has no timeout left to wait for.
        let has_session = self.truth.and_then(|image| image.brokers.get(&node)).is_some_and(|it| !it.fenced);
        // ZooKeeper expires a session without a controller, as long as it has a majority. In KRaft, only the active
        // controller tracks sessions, so the vacancy has to end first.
        let is_timed =
            vacancy.is_none() || (self.world.ensemble().is_some() && vacancy != Some(Remedy::Quorum));
        if !has_session || !is_timed {
            return vacancy;
        }
        let control = self.world.active_controller().and_then(|active| self.world.process(active)?.control());
        let session = control.and_then(|control| control.sessions().into_iter().find(|it| it.broker == node));
        // A new controller starts every session at its activation. Without a later heartbeat, the timeout counts from
        // then, and the wait is longer than `Remedy::Session` would suggest.
        let is_new = session.is_some_and(|session| Some(session.last_contact) <= self.activation);
        Some(if is_new { Remedy::NewSession(node) } else { Remedy::Session(node) })
    }
}
