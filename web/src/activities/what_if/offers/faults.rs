//! What-ifs that break or repair the running cluster.

use super::{Situation, partition, send};
use crate::activities::what_if::premise::{Change, Premise};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::net::Link;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::scenario;
use kraftscope_core::sim::action::{self, Action};
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, PartitionView, QuorumRole};

/// Longer than a broker's session and the quorum's timeouts.
const FREEZE: Span = Span::secs(12);
/// The delay of a slow follower, which stays in sync.
const SLOWNESS: Span = Span::secs(2);

fn crashes(nodes: &[NodeId]) -> Vec<Action> {
    nodes.iter().map(|node| Action::Crash(*node, Loss::Nothing)).collect()
}

fn cuts(node: NodeId, others: &[NodeId]) -> Vec<Action> {
    let links =
        others.iter().flat_map(|&other| [Link { from: node, to: other }, Link { from: other, to: node }]);
    links.map(Action::Cut).collect()
}

fn single(action: Action) -> Premise {
    Premise::of_actions(&[action])
}

impl Situation<'_> {
    fn is_linked(&self, from: NodeId, to: NodeId) -> bool {
        !self.history.sim().net().is_cut(Link { from, to })
    }

    pub(super) fn quorum_faults(&self) -> Vec<Premise> {
        let mut voters = self.running_voters();
        // The leader comes first, or else the one that wants to be.
        let roles = [QuorumRole::Leader, QuorumRole::Candidate, QuorumRole::Prospective];
        let has_role = |node: &NodeId, role| {
            self.view.controllers.iter().any(|voter| voter.id == *node && voter.role == role)
        };
        if let Some(index) =
            roles.into_iter().find_map(|role| voters.iter().position(|node| has_role(node, role)))
        {
            voters.swap(0, index);
        }
        let mut premises: Vec<Premise> = crashes(&voters).into_iter().map(single).collect();
        let [first, second, ..] = voters[..] else { return premises };
        premises.push(Premise::named("crash-two", &[first, second], crashes(&[first, second])));
        if voters.len() > 3 {
            premises.push(Premise::named("crash-three", &[], crashes(&voters[..3])));
            let split = [cuts(first, &voters[2..]), cuts(second, &voters[2..])].concat();
            premises.push(Premise::named("isolate-two", &[first, second], split));
        }
        premises.push(single(Action::PauseFor(first, FREEZE)));
        if self.is_linked(first, second) {
            premises.extend([first, second].map(Action::Isolate).map(single));
            premises.push(Premise::of_actions(&cuts(first, &[second])));
        }
        premises
    }

    /// Shows what the state of the quorum means for a partition.
    pub(super) fn partition_leader_crash(&self) -> Option<Premise> {
        let row = partition(self.view, Subject::Logs)?;
        let leader = row.leader.filter(|node| self.is_up(*node))?;
        let premise = Premise::named("crash-partition-leader", &[], crashes(&[leader]));
        Some(Premise { scene: Some(Subject::Partition(row.partition)), ..premise })
    }

    /// A fault that only shows when there is something to replicate.
    fn during_write(
        &self,
        name: &'static str,
        nodes: &[NodeId],
        mut actions: Vec<Action>,
    ) -> Option<Premise> {
        actions.push(send(self.view, self.subject)?);
        Some(Premise::named(name, nodes, actions))
    }

    pub(super) fn replica_faults(&self, row: &PartitionView) -> Vec<Premise> {
        let running: Vec<NodeId> = row.replicas.iter().filter(|node| self.is_up(*node)).collect();
        let leader = row.leader.filter(|node| self.is_up(*node));
        let followers: Vec<NodeId> = running.iter().copied().filter(|node| Some(*node) != leader).collect();
        let in_sync: Vec<NodeId> = row.isr.iter().filter(|node| self.is_up(*node)).collect();
        let mut premises =
            Vec::from_iter(leader.map(|node| Premise::named("crash-leader", &[], crashes(&[node]))));
        premises.extend(crashes(&followers).into_iter().take(2).map(single));
        if in_sync.len() > 1 {
            premises.push(Premise::named("crash-isr", &[], crashes(&in_sync)));
        }
        for node in row
            .replicas
            .iter()
            .filter(|node| self.history.sim().world().health(*node) == Health::Down)
            .take(1)
        {
            premises.push(Premise::named(
                "empty-disk",
                &[node],
                vec![Action::ReplaceDisk(node), Action::Start(node)],
            ));
        }
        let Some(leader) = leader else { return premises };
        premises.extend(self.crash_before_copy(leader, &followers));
        if in_sync.len() == running.len() {
            premises.extend(self.stale_survivor(leader, &followers));
        }
        if followers.len() > 1 {
            let pair = [leader, followers[0]];
            premises.push(Premise::named("crash-two", &pair, crashes(&pair)));
            premises.extend(self.during_write("crash-followers", &[], crashes(&followers)));
        }
        premises.push(single(Action::PauseFor(leader, FREEZE)));
        premises.push(single(Action::Call(leader, Command::ShutDown)));
        let outage = running.iter().map(|node| Action::Crash(*node, Loss::Unflushed));
        premises.push(Premise::named(
            "outage",
            &[],
            outage.chain(running.iter().copied().map(Action::Start)).collect(),
        ));
        premises.push(single(Action::Isolate(leader)));
        let nodes = self.history.sim().world().slots.iter().map(|slot| slot.id);
        let servers: Vec<NodeId> = nodes.filter(|node| !node.is_client() && *node != leader).collect();
        if !followers.is_empty() {
            premises.extend(self.during_write("zombie", &[], cuts(leader, &servers)));
        }
        if let Some(&follower) = followers.iter().rfind(|node| self.is_linked(**node, leader)) {
            let slow = Action::Configure(action::Change::Slow(follower, SLOWNESS));
            premises.extend(self.during_write("slow", &[follower], vec![slow]));
            premises.extend(self.during_write("cut-follower", &[follower], cuts(leader, &[follower])));
        }
        premises
    }

    /// Followers have a Fetch waiting, so a copy leaves with the append unless their links fail first.
    fn crash_before_copy(&self, leader: NodeId, followers: &[NodeId]) -> Option<Premise> {
        let linked = followers.iter().filter(|follower| self.is_linked(leader, **follower));
        linked.clone().next()?;
        let links =
            |verb: &str| Vec::from_iter(linked.clone().map(|follower| format!("{verb} {leader} {follower}")));
        let write = scenario::actions::show(&send(self.view, self.subject)?, &self.history.names());
        let lines =
            [links("cut"), vec![write, "run 300ms".to_owned(), format!("crash {leader}")], links("heal")];
        Some(Premise::new("crash-uncopied", &[], Change::Lines(lines.concat())))
    }

    /// A follower misses a write and leaves the ISR, and then all other replicas crash.
    fn stale_survivor(&self, leader: NodeId, followers: &[NodeId]) -> Option<Premise> {
        let controller = self.history.sim().world().active_controller()?;
        if self.view.mode.replication() == ReplicationPlane::Raft || !self.is_linked(leader, controller) {
            return None;
        }
        let survivor = *followers.iter().find(|node| !self.is_linked(**node, leader)).or(followers.last())?;
        let mut lines =
            Vec::from_iter(self.is_linked(survivor, leader).then(|| format!("cut {leader} {survivor}")));
        lines.push(scenario::actions::show(&send(self.view, self.subject)?, &self.history.names()));
        lines.extend(["until note IsrShrinkProposed", "run 1s"].map(str::to_owned));
        let others = followers.iter().copied().filter(|node| *node != survivor).chain([leader]);
        lines.extend(others.map(|node| format!("crash {node}")));
        lines.push(format!("heal {leader} {survivor}"));
        Some(Premise::new("stale-survivor", &[], Change::Lines(lines)))
    }

    pub(super) fn controller_faults(&self, row: &PartitionView) -> Vec<Premise> {
        let voters = self.running_voters();
        let mut premises = Vec::new();
        if voters.len() > 1 && voters.len() >= self.majority() {
            let doomed = &voters[self.majority() - 1..];
            premises.extend(self.during_write("no-majority", &[], crashes(doomed)));
        }
        let Some(active) = self.history.sim().world().active_controller().filter(|node| self.is_up(*node))
        else {
            let another =
                voters.first().map(|voter| Premise::named("crash-another", &[], crashes(&[*voter])));
            premises.extend(another.map(|premise| Premise { scene: Some(Subject::Quorum), ..premise }));
            return premises;
        };
        let leader = row.leader.filter(|node| self.is_up(*node));
        if voters.len() != 1 {
            // During a failover, the question is what becomes of the partition.
            let scene = leader.map(|_| Subject::Quorum);
            premises.push(Premise { scene, ..Premise::named("crash-controller", &[], crashes(&[active])) });
        }
        if active.kind() == NodeKind::Controller {
            premises.extend(self.during_write("no-controller", &[], crashes(&voters)));
            if let Some(leader) = leader.filter(|leader| self.is_linked(*leader, active)) {
                premises.push(Premise::named("crash-both", &[], crashes(&[active, leader])));
                premises.push(Premise::named("cut-controller", &[], cuts(leader, &voters)));
            }
        }
        premises
    }

    pub(super) fn client_events(&self) -> Vec<Premise> {
        let mut premises = Vec::from_iter(send(self.view, self.subject).map(single));
        if self.shows_consumers
            && let Some(consumer) = self.view.consumers.iter().find(|consumer| consumer.health == Health::Up)
        {
            premises.push(Premise::named("crash-consumer", &[consumer.id], crashes(&[consumer.id])));
        }
        premises
    }

    pub(super) fn repairs(&self) -> Vec<Premise> {
        let brokers = self.view.brokers.iter().map(|broker| (broker.id, broker.health));
        let controllers = self.view.controllers.iter().map(|controller| (controller.id, controller.health));
        let consumers = self.view.consumers.iter().map(|consumer| (consumer.id, consumer.health));
        let shown = brokers
            .chain(controllers)
            .chain(consumers)
            .filter(|(node, _)| !self.is_election() || node.kind() == NodeKind::Controller);
        let returns = shown.filter_map(|(node, health)| match health {
            Health::Up => None,
            Health::Paused => Some(Action::Resume(node)),
            Health::Down => Some(Action::Start(node)),
        });
        let heal = self.view.links.iter().any(|link| link.cut).then_some(Action::HealAll);
        returns.chain(heal).map(single).collect()
    }
}
