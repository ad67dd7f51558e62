//! One side of the fork: a cluster that follows a plan and watches for lasting damage.

use super::Plan;
use crate::harm;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::log::Log;
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::record::Record;
use kraftscope_core::rule::Case;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use kraftscope_words::consequence::{Harm, HarmKind};
use std::collections::VecDeque;

const INVARIANTS: [(&str, HarmKind); 3] =
    [("K1", HarmKind::TwoLeaders), ("K5", HarmKind::MetadataLoss), ("S3", HarmKind::Divergence)];

#[derive(Clone)]
pub(super) struct Branch {
    pub(super) sim: Sim,
    case: Case,
    upcoming: VecDeque<(Time, Action)>,
    /// The faults so far, without those that were impossible.
    pub(super) applied: Plan,
    /// The first damage, at which the branch stops.
    pub(super) damage: Option<Harm>,
    /// Whether Kafka's own rule has held an unclean election since the decision, which may lose records anyway.
    pub(super) is_excused: bool,
    /// Whether the batch that the case is about has been acknowledged to its producer.
    pub(super) is_acknowledged: bool,
    /// A log and the offset up to which it is committed. The checker stops comparing these after an unclean election.
    committed: Option<(Log<Record>, Offset)>,
    /// The number of acknowledged records that were lost before the fork.
    earlier_losses: usize,
}

impl Branch {
    pub(super) fn new(sim: &Sim, case: Case) -> Branch {
        Branch {
            sim: sim.clone(),
            case,
            upcoming: VecDeque::new(),
            applied: Vec::new(),
            damage: None,
            is_excused: false,
            is_acknowledged: false,
            committed: case.partition().and_then(|partition| committed(sim, partition)),
            earlier_losses: losses(sim, case).count(),
        }
    }

    /// Runs the event of the decision: this action, or else the simulator's next one.
    pub(super) fn decide(&mut self, time: Time, cause: Option<Action>) {
        let step = match cause {
            Some(action) => self.sim.apply_at(time, action).ok(),
            None => self.sim.step(),
        };
        self.observe(&step.unwrap_or_default());
        self.is_excused = false;
    }

    /// A copy that follows this plan.
    pub(super) fn with(&self, plan: &[(Time, Action)]) -> Branch {
        Branch { upcoming: plan.iter().copied().collect(), ..self.clone() }
    }

    /// Runs until `time` or the first damage. `None` if the budget runs out first.
    pub(super) fn advance(&mut self, time: Time, events_left: &mut u64) -> Option<()> {
        let mut step = Step::default();
        while self.damage.is_none() {
            let fault = self.upcoming.front().copied().filter(|(at, _)| *at <= time);
            let limit = fault.map_or(time, |(at, _)| at);
            if self.sim.next_due().is_some_and(|due| due <= limit) && self.sim.step_into(&mut step) {
                *events_left = events_left.checked_sub(1)?;
                self.observe(&step);
                continue;
            }
            let Some((at, action)) = fault else { break };
            self.upcoming.pop_front();
            if let Ok(step) = self.sim.apply_at(at, action) {
                self.applied.push((at, action));
                self.observe(&step);
            }
        }
        Some(())
    }

    fn observe(&mut self, step: &Step) {
        let Some(node) = step.node else { return };
        let own = self.case.partition();
        for note in &step.notes {
            match *note {
                Note::HighWatermarkAdvanced { partition, to, .. }
                    if own == Some(partition) && self.committed.as_ref().is_none_or(|(_, end)| to > *end) =>
                {
                    self.committed = log_of(&self.sim, node, partition).map(|log| (log.clone(), to));
                }
                Note::LeaderElected { partition, choice: LeaderChoice::Unclean, .. }
                    if own == Some(partition) =>
                {
                    self.is_excused = true;
                }
                Note::BecameLeader { partition, .. } if own == Some(partition) => {
                    self.damage = self.damage.or_else(|| self.loss(partition));
                }
                Note::ProduceAcknowledged { partition, base, .. } if own == Some(partition) => {
                    self.is_acknowledged |= self.case == Case::Acknowledgement(partition, base);
                    self.damage = self.damage.or_else(|| self.loss(partition));
                }
                Note::InvariantBroken { partition, .. } if own == partition => {
                    self.damage = self.damage.or_else(|| self.violation(node, note));
                }
                _ => {}
            }
        }
    }

    /// A record that the partition's leader should have, but lacks.
    fn loss(&self, partition: TopicPartition) -> Option<Harm> {
        let (leader, _) = working_leader(&self.sim, partition)?;
        if let Some(offset) = losses(&self.sim, self.case).nth(self.earlier_losses) {
            return Some(Harm::new(HarmKind::AcknowledgedLoss, leader, offset));
        }
        let (log, end) = self.committed.as_ref()?;
        let offset = log.diverges_at(log_of(&self.sim, leader, partition)?, Offset(0), *end)?;
        Some(Harm::new(HarmKind::CommittedLoss, leader, offset))
    }

    fn violation(&self, node: NodeId, note: &Note) -> Option<Harm> {
        let (code, culprit, offset) = harm::violation(note)?;
        let &(_, kind) = INVARIANTS.iter().find(|(known, _)| *known == code)?;
        // The leader of an epoch that already has a successor can overwrite nothing.
        if kind == HarmKind::MetadataLoss {
            let world = self.sim.world();
            let epoch = world.process(node)?.quorum()?.epoch();
            let mut quorums = world.slots.iter().filter_map(|slot| slot.process.as_ref()?.quorum());
            if quorums.any(|quorum| quorum.log().last_epoch() > Some(epoch)) {
                return None;
            }
        }
        Some(Harm::new(kind, culprit.unwrap_or(node), offset.unwrap_or_default()))
    }
}

/// The elected leader and its high watermark, if it is running and knows that it leads.
pub(super) fn working_leader(sim: &Sim, partition: TopicPartition) -> Option<(NodeId, Offset)> {
    let leader = sim.world().leader_of(partition)?.0?;
    let replica = sim.world().process(leader)?.broker()?.replicas.partition(partition)?;
    replica.is_leader().then_some((leader, replica.hw))
}

pub(super) fn log_of(sim: &Sim, broker: NodeId, partition: TopicPartition) -> Option<&Log<Record>> {
    Some(&sim.world().slot(broker)?.logs().replicas.get(&partition)?.log)
}

fn committed(sim: &Sim, partition: TopicPartition) -> Option<(Log<Record>, Offset)> {
    let checker = sim.checker().filter(|checker| checker.void().all(|(void, _)| void != partition));
    if let Some(log) = checker.and_then(|checker| checker.committed(partition)) {
        return Some((log.clone(), log.end()));
    }
    let (leader, hw) = working_leader(sim, partition)?;
    Some((log_of(sim, leader, partition)?.clone(), hw))
}

/// The offsets of the lost records that were acknowledged with `acks=all`, in the order of their loss.
fn losses(sim: &Sim, case: Case) -> impl Iterator<Item = Offset> + '_ {
    let all = sim.checker().into_iter().flat_map(|checker| checker.lost());
    all.filter(move |(partition, lost)| lost.by_all && Some(*partition) == case.partition())
        .map(|(_, lost)| lost.offset)
}
