//! Follows a wait to its root: from a write to the follower that it waits for, to that follower's fault, and to the
//! missing controller that keeps it in the ISR. The deciding node knows none of this.

use super::slowest;
use crate::capital;
use crate::words::Words;
use kraftscope_core::account;
pub use kraftscope_core::account::are_connected;
use kraftscope_core::config::Settings;
use kraftscope_core::decision::{Conclusion, Decision, Question, RuleKind, Status, Value};
use kraftscope_core::id::{NodeId, NodeList};
use kraftscope_core::quorum::majority;
use kraftscope_core::sim::Sim;
use kraftscope_core::view::Health;
use kraftscope_core::world::net::Link;

/// The sentences that lead from a decision to its cause. `sim` is the cluster at about the time of the decision.
pub fn cause(words: &Words<'_>, sim: &Sim, decision: &Decision) -> Vec<String> {
    let mut chain = Chain { words, sim, node: decision.node, sentences: Vec::new() };
    if !decision.by_student && decision.rule_override.is_none() {
        chain.follow(decision);
    }
    chain.sentences
}

fn is_cut(sim: &Sim, a: NodeId, b: NodeId) -> bool {
    a != b && (sim.net().is_cut(Link { from: a, to: b }) || sim.net().is_cut(Link { from: b, to: a }))
}

struct Chain<'a> {
    words: &'a Words<'a>,
    sim: &'a Sim,
    /// The deciding node.
    node: NodeId,
    sentences: Vec<String>,
}

impl Chain<'_> {
    fn follow(&mut self, decision: &Decision) {
        use Conclusion::*;
        let subject = decision.subject.as_slice();
        let failed = |question| {
            decision.checks.iter().any(|it| it.question == question && it.status == Status::Failed)
        };
        if self.sim.world().health(self.node) == Health::Paused {
            return self.say("frozen", &[self.node]);
        }
        if let Some(leader) = self.successor(decision) {
            return self.say("stale", &[leader]);
        }
        match decision.conclusion {
            AcknowledgementWaits => self.commit(decision),
            WriteFailed if failed(Question::TimeLeft) => self.commit(decision),
            WatermarkHeld => self.followers(&slowest(decision)),
            WatermarkFrozen => self.missing_replicas(decision),
            WriteRefused if failed(Question::EnoughInSync) => self.missing_replicas(decision),
            IsrChangePending => self.controller(),
            Leaves => self.followers(subject),
            StaysOut if subject.iter().all(|&it| are_connected(self.sim, it, self.node)) => {
                self.outsider(subject, failed(Question::BrokerActive));
            }
            CommitWaits | ElectionOpen | ElectionAbandoned | Resigned => self.minority(decision),
            NoLeader | LeaderLost => {
                let is_down = |it: &NodeId| self.sim.world().health(*it) != Health::Up;
                self.faults(&self.members(decision).iter().filter(is_down).collect::<Vec<_>>());
            }
            ElectionStarted | Fenced | StaysFenced | StaysUnfenced | SessionAlive | SessionExpired
            | LeaderKept | StaysIn | StaysOut | Removed => self.faults(subject),
            VoteRefused if failed(Question::LeaderSilent) => {
                let check = decision.checks.iter().find(|it| it.question == Question::LeaderSilent);
                if let Some(Value::Node(leader)) = check.and_then(|it| Some(it.operands.first()?.value)) {
                    self.faults(&[leader]);
                }
            }
            _ => {}
        }
    }

    /// The broker that has replaced a leader without its knowledge.
    fn successor(&self, decision: &Decision) -> Option<NodeId> {
        let world = self.sim.world();
        let own = world.process(self.node)?.broker()?.replicas.partition(decision.partition?)?;
        let (leader, epoch) = world.leader_of(decision.partition?)?;
        let is_stale = own.is_leader() && own.leader_epoch < epoch;
        let is_as_controller = matches!(decision.rule, RuleKind::Leader | RuleKind::IsrRemoval);
        leader.filter(|leader| is_stale && !is_as_controller && *leader != self.node)
    }

    /// A write waits for its commit.
    fn commit(&mut self, write: &Decision) {
        for decision in self.sim.review(self.node, write.partition).iter().filter(|it| !it.by_student) {
            match decision.conclusion {
                Conclusion::WatermarkHeld => self.say("waits-for", &slowest(decision)),
                Conclusion::WatermarkFrozen => self.say("small-isr", &[self.node]),
                Conclusion::CommitWaits => {}
                _ => continue,
            }
            self.follow(decision);
        }
    }

    /// The wait for a failed follower ends only when it leaves the ISR.
    fn followers(&mut self, followers: &[NodeId]) {
        self.faults(followers);
        if followers.iter().any(|&it| !are_connected(self.sim, it, self.node)) {
            self.controller();
        }
    }

    fn missing_replicas(&mut self, decision: &Decision) {
        self.faults(self.members(decision).sorted().as_slice());
    }

    /// A follower that is running and connected, but stays out of the ISR.
    fn outsider(&mut self, follower: &[NodeId], is_listed_as_unavailable: bool) {
        let (&[follower], Some(truth)) = (follower, self.sim.world().truth()) else { return };
        let unlimited = Settings::default().leader_replication_throttled_rate;
        if is_listed_as_unavailable {
            let own = self.sim.world().process(self.node).and_then(|process| process.broker());
            if truth.is_active(follower) && own.is_some_and(|own| !own.image.is_active(follower)) {
                self.say("readmitted", &[follower]);
            }
        } else if self.sim.settings_of(self.node).leader_replication_throttled_rate != unlimited {
            self.say("throttle", &[self.node]);
        } else if self.sim.settings_of(follower).follower_replication_throttled_rate != unlimited {
            self.say("throttle", &[follower]);
        }
    }

    /// The faults of other voters matter only if they leave the node without a majority.
    fn minority(&mut self, decision: &Decision) {
        let voters = self.members(decision).sorted();
        if account::reached(self.sim, self.node, voters).len() < majority(voters.len()) {
            self.faults(voters.as_slice());
        }
    }

    /// What keeps a change of the ISR from being confirmed.
    fn controller(&mut self) {
        let world = self.sim.world();
        let voters = account::voters(self.sim);
        if account::minority(self.sim, voters).is_some() && voters.len() > 1 {
            return self.say("no-majority", &[self.node]);
        }
        if world.ensemble().is_some() && !world.genesis.settings.features.alter_isr {
            if !voters.iter().any(|server| are_connected(self.sim, server, self.node)) {
                self.say("cannot-confirm", voters.as_slice());
            }
            return;
        }
        match world.active_controller().filter(|it| world.health(*it) == Health::Up) {
            None => self.say("no-controller", &[self.node]),
            Some(active) if is_cut(self.sim, active, self.node) => self.say("cannot-confirm", &[active]),
            Some(_) => {}
        }
    }

    fn faults(&mut self, nodes: &[NodeId]) {
        for (key, health) in [("down", Health::Down), ("frozen", Health::Paused), ("cut", Health::Up)] {
            let has_fault = |it: &NodeId| {
                self.sim.world().health(*it) == health
                    && (health != Health::Up || is_cut(self.sim, *it, self.node))
            };
            let faulty: Vec<NodeId> = nodes.iter().copied().filter(has_fault).collect();
            self.say(key, &faulty);
        }
    }

    /// The nodes that have a copy of the decision's log.
    fn members(&self, decision: &Decision) -> NodeList {
        match decision.partition {
            Some(partition) => {
                self.sim.world().registration(partition).map_or(NodeList::EMPTY, |it| it.replicas)
            }
            None => account::voters(self.sim),
        }
    }

    /// Adds a sentence about these nodes, if there are any.
    fn say(&mut self, key: &str, others: &[NodeId]) {
        if !others.is_empty() {
            let words = self.words;
            let args = [
                ("node", words.node(self.node)),
                ("other", words.list(others)),
                ("n", others.len().to_string()),
            ];
            self.sentences.push(capital(&words.tell(&format!("why-card.context.{key}"), &args)));
        }
    }
}
