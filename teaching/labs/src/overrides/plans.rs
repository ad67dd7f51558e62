//! The continuations that are worth trying. Each is generous, because shrinking removes the faults that it does not need.

use super::Plan;
use super::branch::log_of;
use kraftscope_core::id::{NodeId, NodeKind, Text, TopicPartition};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::rule::{Case, Override};
use kraftscope_core::sim::Sim;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;
use kraftscope_core::world::Health;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::net::Link;

/// How long the answer gets to reach the producer or the controller before brokers crash.
const DELAYS: [Span; 3] = [Span::millis(20), Span::millis(300), Span::millis(1500)];
/// The most voters, besides the two of the decision, that are tried on both sides of a split.
const MAX_SPLIT_VOTERS: usize = 5;

/// The plans for a cluster that has just given this answer, the most promising first.
pub(super) fn all(sim: &Sim, rule_override: Override) -> Vec<Plan> {
    let planner = Planner { sim, rule_override };
    let mut plans = match (rule_override.case.partition(), rule_override.case.peer()) {
        (Some(partition), _) => planner.of_partition(partition),
        (None, Some(candidate)) => planner.of_election(candidate),
        (None, None) => Vec::new(),
    };
    plans.push(planner.after(Span::ZERO, [Action::HealAll]));
    plans
}

struct Planner<'a> {
    sim: &'a Sim,
    rule_override: Override,
}

impl Planner<'_> {
    fn of_partition(&self, partition: TopicPartition) -> Vec<Plan> {
        let end = |broker: NodeId| log_of(self.sim, broker, partition).map(|log| log.end());
        let mut replicas: Vec<NodeId> =
            self.nodes(NodeKind::Broker).filter(|&id| end(id).is_some()).collect();
        replicas.order_by(|&id| end(id));
        let heirs: Vec<NodeId> = match self.rule_override.case {
            Case::Leader(_) => self.rule_override.answer.broker().into_iter().collect(),
            Case::Isr(_, follower) => vec![follower],
            Case::Truncation(_) => vec![self.rule_override.node],
            _ => replicas.iter().copied().filter(|&id| id != self.rule_override.node).collect(),
        };
        let mut plans = Vec::new();
        for delay in DELAYS {
            plans.extend(heirs.iter().map(|&heir| self.failover(heir, &replicas, delay)));
        }
        let send = Command::Send {
            topic: partition.topic,
            partition: Some(partition.partition),
            key: Text::EMPTY,
            count: 1,
        };
        for producer in self.nodes(NodeKind::Producer).take(2) {
            plans.push(self.after(DELAYS[0], [Action::Call(producer, send)]));
        }
        plans
    }

    /// Makes `heir` the only replica that can lead, with the log that it has now.
    fn failover(&self, heir: NodeId, replicas: &[NodeId], delay: Span) -> Plan {
        let others = || replicas.iter().copied().filter(|&id| id != heir);
        let mut first: Vec<Action> = others().map(|from| Action::Cut(Link { from, to: heir })).collect();
        let is_needed = |id: NodeId| id == heir || id == self.rule_override.node || !replicas.contains(&id);
        first.extend(self.repairs(|link| {
            let is_replication = replicas.contains(&link.from) && replicas.contains(&link.to);
            !is_replication && is_needed(link.from) && is_needed(link.to)
        }));
        first.extend(self.revival(heir));
        let mut plan = self.after(Span::ZERO, first);
        plan.extend(self.after(delay, others().map(|id| Action::Crash(id, Loss::Nothing))));
        plan
    }

    /// Every way to split the other voters into the candidate's side and a side that cannot reach it. The deciding voter
    /// reaches both, so its vote tips the balance.
    fn of_election(&self, candidate: NodeId) -> Vec<Plan> {
        let is_other = |id: &NodeId| ![candidate, self.rule_override.node].contains(id);
        let others: Vec<NodeId> = self.nodes(NodeKind::Controller).filter(is_other).collect();
        let mut plans = vec![self.after(Span::ZERO, others.iter().copied().map(Action::Isolate))];
        for mask in 0..1_usize << others.len().min(MAX_SPLIT_VOTERS) {
            let chosen =
                others.iter().take(MAX_SPLIT_VOTERS).enumerate().filter(|(bit, _)| mask >> bit & 1 == 1);
            let side: Vec<NodeId> = chosen.map(|(_, &id)| id).chain([candidate]).collect();
            let mut cuts = Vec::new();
            for &far in others.iter().filter(|id| !side.contains(id)) {
                cuts.extend(
                    side.iter()
                        .flat_map(|&near| [Link { from: far, to: near }, Link { from: near, to: far }]),
                );
            }
            let mut actions: Vec<Action> = cuts.iter().copied().map(Action::Cut).collect();
            actions.extend(self.repairs(|link| !cuts.contains(&link)));
            actions.extend(others.iter().chain([&candidate]).filter_map(|&id| self.revival(id)));
            plans.push(self.after(Span::ZERO, actions));
        }
        plans
    }

    /// Ends the cuts and delays on the links that are wanted.
    fn repairs(&self, is_wanted: impl Fn(Link) -> bool) -> Vec<Action> {
        let mut actions = Vec::new();
        for (&link, state) in self.sim.net().links.iter().filter(|(link, _)| is_wanted(**link)) {
            if state.delay > Span::ZERO {
                actions.push(Action::Configure(Change::LinkDelay(link, Span::ZERO)));
            }
            if state.cut {
                actions.push(Action::Heal(link));
            }
        }
        actions
    }

    fn revival(&self, node: NodeId) -> Option<Action> {
        match self.sim.world().health(node) {
            Health::Up => None,
            Health::Paused => Some(Action::Resume(node)),
            Health::Down => Some(Action::Start(node)),
        }
    }

    fn nodes(&self, kind: NodeKind) -> impl Iterator<Item = NodeId> + '_ {
        self.sim.world().of_kind(kind).map(|slot| slot.id)
    }

    fn after(&self, delay: Span, actions: impl IntoIterator<Item = Action>) -> Plan {
        actions.into_iter().map(|action| (self.sim.now() + delay, action)).collect()
    }
}
