//! What-ifs that break or repair the running cluster.

use super::{Situation, partition, send};
use crate::activities::what_if::assumption::{Assumption, Change};
use kraftscope_core::account::{self, are_connected, working_controller};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, PartitionView, QuorumRole};
use kraftscope_core::world::action::{self, Action};
use kraftscope_core::world::net::Link;

/// Longer than a broker's session and the quorum's timeouts.
const FREEZE: Span = Span::secs(12);
/// The delay of a slow follower, which stays in sync.
const SLOWNESS: Span = Span::secs(2);
/// The time that a write gets to reach the leader's log.
const WRITE_TIME: Span = Span::millis(300);

fn crashes(nodes: &[NodeId]) -> Vec<Action> {
    nodes.iter().map(|node| Action::Crash(*node, Loss::Nothing)).collect()
}

fn cuts(node: NodeId, others: &[NodeId]) -> Vec<Action> {
    let links =
        others.iter().flat_map(|&other| [Link { from: node, to: other }, Link { from: other, to: node }]);
    links.map(Action::Cut).collect()
}

fn single(action: Action) -> Assumption {
    Assumption::of_actions(&[action])
}

impl Situation<'_> {
    fn is_linked(&self, from: NodeId, to: NodeId) -> bool {
        !self.history.sim().net().is_cut(Link { from, to })
    }

    /// Those of the nodes that can crash, which includes the frozen ones.
    fn alive(&self, nodes: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
        nodes.filter(|node| self.history.sim().world().health(*node) != Health::Down).collect()
    }

    /// The line that writes a record, if a rehearsal shows that the leader appends it in time without its followers.
    fn prompt_write(&self, row: &PartitionView, leader: NodeId) -> Option<String> {
        let action = send(self.view, self.subject)?;
        let mut sim = self.history.sim().clone();
        let end_of = |sim: &Sim| Some(account::log_of(sim, leader, row.partition)?.end());
        for follower in row.replicas.without(leader).iter() {
            sim.apply(Action::Cut(Link { from: leader, to: follower })).ok()?;
        }
        let deadline = sim.now() + WRITE_TIME;
        let mut step = sim.apply(action).ok()?;
        while sim.next_due().is_some_and(|due| due < deadline) && sim.step_into(&mut step) {}
        let is_appended =
            account::leader(&sim, row.partition) == Some(leader) && end_of(&sim) > end_of(self.history.sim());
        is_appended.then(|| kraftscope_core::world::action::show(&action, &self.history.names()))
    }

    pub(super) fn quorum_faults(&self) -> Vec<Assumption> {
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
        let mut assumptions: Vec<Assumption> = crashes(&voters).into_iter().map(single).collect();
        let [first, second, ..] = voters[..] else { return assumptions };
        assumptions.push(Assumption::named("crash-two", &[first, second], crashes(&[first, second])));
        if voters.len() > 3 {
            assumptions.push(Assumption::named("crash-three", &[], crashes(&voters[..3])));
            let split = [cuts(first, &voters[2..]), cuts(second, &voters[2..])].concat();
            assumptions.push(Assumption::named("isolate-two", &[first, second], split));
        }
        assumptions.push(single(Action::PauseFor(first, FREEZE)));
        if self.is_linked(first, second) {
            assumptions.extend([first, second].map(Action::Isolate).map(single));
            assumptions.push(Assumption::of_actions(&cuts(first, &[second])));
        }
        assumptions
    }

    /// Shows what the state of the quorum means for a partition.
    pub(super) fn partition_leader_crash(&self) -> Option<Assumption> {
        let row = partition(self.view, Subject::Logs)?;
        let leader = row.leader.filter(|node| self.is_up(*node))?;
        let assumption = Assumption::named("crash-partition-leader", &[], crashes(&[leader]));
        Some(Assumption { scene: Some(Subject::Partition(row.partition)), ..assumption })
    }

    /// A fault that only shows when there is something to replicate.
    fn during_write(
        &self,
        name: &'static str,
        nodes: &[NodeId],
        mut actions: Vec<Action>,
    ) -> Option<Assumption> {
        actions.push(send(self.view, self.subject)?);
        Some(Assumption::named(name, nodes, actions))
    }

    pub(super) fn replica_faults(&self, row: &PartitionView) -> Vec<Assumption> {
        let running: Vec<NodeId> = row.replicas.iter().filter(|node| self.is_up(*node)).collect();
        let leader = row.leader.filter(|node| self.is_up(*node));
        let followers: Vec<NodeId> = running.iter().copied().filter(|node| Some(*node) != leader).collect();
        let in_sync = self.alive(row.isr.iter());
        let mut assumptions =
            Vec::from_iter(leader.map(|node| Assumption::named("crash-leader", &[], crashes(&[node]))));
        assumptions.extend(crashes(&followers).into_iter().take(2).map(single));
        if in_sync.len() > 1 {
            assumptions.push(Assumption::named("crash-isr", &[], crashes(&in_sync)));
        }
        for node in row
            .replicas
            .iter()
            .filter(|node| self.history.sim().world().health(*node) == Health::Down)
            .take(1)
        {
            assumptions.push(Assumption::named(
                "empty-disk",
                &[node],
                vec![Action::ReplaceDisk(node), Action::Start(node)],
            ));
        }
        let Some(leader) = leader else { return assumptions };
        let write = self.prompt_write(row, leader);
        if let Some(write) = &write {
            assumptions.extend(self.crash_before_copy(row, &followers, write));
        }
        if running.iter().all(|node| row.isr.contains(*node)) {
            assumptions.extend(self.stale_survivor(row, &followers, write));
        }
        if followers.len() > 1 {
            let pair = [leader, followers[0]];
            assumptions.push(Assumption::named("crash-two", &pair, crashes(&pair)));
            let all = self.alive(row.replicas.without(leader).iter());
            assumptions.extend(self.during_write("crash-followers", &[], crashes(&all)));
        }
        let freeze = Action::PauseFor(leader, FREEZE);
        assumptions
            .push(self.during_write("freeze-leader", &[], vec![freeze]).unwrap_or_else(|| single(freeze)));
        assumptions.push(single(Action::Call(leader, Command::ShutDown)));
        let brokers = self.alive(self.view.brokers.iter().map(|broker| broker.id));
        let outage = brokers.iter().map(|node| Action::Crash(*node, Loss::Unflushed));
        assumptions.push(Assumption::named(
            "outage",
            &[],
            outage.chain(brokers.iter().copied().map(Action::Start)).collect(),
        ));
        assumptions.push(single(Action::Isolate(leader)));
        let nodes = self.history.sim().world().slots.iter().map(|slot| slot.id);
        let servers: Vec<NodeId> = nodes.filter(|node| !node.is_client() && *node != leader).collect();
        let has_client =
            self.view.producers.first().is_some_and(|it| are_connected(self.history.sim(), it.id, leader));
        if has_client && !followers.is_empty() {
            assumptions.extend(self.during_write("zombie", &[], cuts(leader, &servers)));
        }
        if let Some(&follower) = followers.iter().rfind(|node| self.is_linked(**node, leader)) {
            let slow = Action::Configure(action::Change::Slow(follower, SLOWNESS));
            assumptions.extend(self.during_write("slow", &[follower], vec![slow]));
            assumptions.extend(self.during_write("cut-follower", &[follower], cuts(leader, &[follower])));
        }
        assumptions
    }

    /// Followers have a Fetch waiting, so a copy leaves with the append unless their links fail first. The links hold
    /// that copy, so they heal only once the followers have a new leader.
    fn crash_before_copy(
        &self,
        row: &PartitionView,
        followers: &[NodeId],
        write: &str,
    ) -> Option<Assumption> {
        let leader = row.leader?;
        let linked = followers.iter().filter(|follower| self.is_linked(leader, **follower));
        linked.clone().next()?;
        let links =
            |verb: &str| Vec::from_iter(linked.clone().map(|follower| format!("{verb} {leader} {follower}")));
        let wait = format!("run {}ms", WRITE_TIME.as_millis());
        let mut lines = vec![links("cut"), vec![write.to_owned(), wait.clone(), format!("crash {leader}")]];
        let can_fail_over = match self.view.mode.replication() {
            ReplicationPlane::Raft => followers.iter().any(|candidate| {
                let votes = followers.iter().filter(|voter| {
                    *voter == candidate || are_connected(self.history.sim(), **voter, *candidate)
                });
                2 * votes.count() > row.replicas.len() as usize
            }),
            ReplicationPlane::Isr => {
                working_controller(self.history.sim()).is_some()
                    && followers.iter().any(|node| row.isr.contains(*node))
            }
        };
        if can_fail_over {
            let name = self.history.names().show(row.partition);
            let failover = format!("until leader {name} != {leader} and leader {name} exists");
            lines.extend([vec![failover, wait], links("heal")]);
        }
        Some(Assumption::new("crash-uncopied", &[], Change::Lines(lines.concat())))
    }

    /// A follower misses a write and leaves the ISR, and then all other replicas crash.
    fn stale_survivor(
        &self,
        row: &PartitionView,
        followers: &[NodeId],
        write: Option<String>,
    ) -> Option<Assumption> {
        let sim = self.history.sim();
        let leader = row.leader?;
        let controller = working_controller(sim)?;
        if self.view.mode.replication() == ReplicationPlane::Raft || !are_connected(sim, leader, controller) {
            return None;
        }
        // With ZooKeeper, the leader may need its link to the controller to shrink the ISR.
        let mut candidates = followers.iter().copied().filter(|node| *node != controller);
        let survivor =
            candidates.clone().find(|node| !are_connected(sim, *node, leader)).or(candidates.next_back())?;
        let end_of = |node| Some(account::log_of(sim, node, row.partition)?.end());
        if write.is_none() && end_of(survivor) >= end_of(leader) {
            return None;
        }
        let mut lines =
            Vec::from_iter(self.is_linked(leader, survivor).then(|| format!("cut {leader} {survivor}")));
        let name = self.history.names().show(row.partition);
        lines.extend(write);
        lines.extend([format!("until isr {name} lacks {survivor}"), "run 1s".to_owned()]);
        let others =
            self.alive(row.replicas.without(survivor).without(leader).iter()).into_iter().chain([leader]);
        lines.extend(others.map(|node| format!("crash {node}")));
        lines.push(format!("heal {leader} {survivor}"));
        Some(Assumption::new("stale-survivor", &[], Change::Lines(lines)))
    }

    pub(super) fn controller_faults(&self, row: &PartitionView) -> Vec<Assumption> {
        let voters = self.running_voters();
        let mut assumptions = Vec::new();
        if voters.len() > 1 && voters.len() >= self.majority() {
            let doomed = &voters[self.majority() - 1..];
            assumptions.extend(self.during_write("no-majority", &[], crashes(doomed)));
        }
        let Some(active) = self.history.sim().world().active_controller().filter(|node| self.is_up(*node))
        else {
            let another =
                voters.first().map(|voter| Assumption::named("crash-another", &[], crashes(&[*voter])));
            assumptions
                .extend(another.map(|assumption| Assumption { scene: Some(Subject::Quorum), ..assumption }));
            return assumptions;
        };
        let leader = row.leader.filter(|node| self.is_up(*node));
        if voters.len() != 1 {
            // During a failover, the question is what becomes of the partition.
            let scene = leader.map(|_| Subject::Quorum);
            assumptions
                .push(Assumption { scene, ..Assumption::named("crash-controller", &[], crashes(&[active])) });
        }
        if active.kind() == NodeKind::Controller {
            let all = self.alive(account::voters(self.history.sim()).iter());
            assumptions.extend(self.during_write("no-controller", &[], crashes(&all)));
            if let Some(leader) = leader.filter(|leader| self.is_linked(*leader, active)) {
                assumptions.push(Assumption::named("crash-both", &[], crashes(&[active, leader])));
                assumptions.push(Assumption::named("cut-controller", &[], cuts(leader, &all)));
            }
        }
        assumptions
    }

    /// The loss of one ZooKeeper server, and of its majority.
    pub(super) fn zookeeper_faults(&self) -> Vec<Assumption> {
        let servers = self.view.zookeepers.iter().map(|server| server.id);
        let running: Vec<NodeId> = servers.filter(|node| self.is_up(*node)).collect();
        let minority = self.view.zookeepers.len() / 2;
        if running.len() <= minority {
            return Vec::new();
        }
        let one =
            Assumption { scene: Some(Subject::Quorum), ..single(Action::Crash(running[0], Loss::Nothing)) };
        let outage = self.during_write("no-zookeeper", &[], crashes(&running[minority..]));
        outage.map(|it| Assumption { scene: Some(Subject::Cluster), ..it }).into_iter().chain([one]).collect()
    }

    pub(super) fn client_events(&self) -> Vec<Assumption> {
        let mut assumptions = Vec::from_iter(send(self.view, self.subject).map(single));
        if self.shows_consumers
            && let Some(consumer) = self.view.consumers.iter().find(|consumer| consumer.health == Health::Up)
        {
            assumptions.push(Assumption::named("crash-consumer", &[consumer.id], crashes(&[consumer.id])));
        }
        assumptions
    }

    pub(super) fn repairs(&self) -> Vec<Assumption> {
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
