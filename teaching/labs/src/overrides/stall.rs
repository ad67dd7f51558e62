//! Finds stalls: progress that the control has made and the trial keeps failing to make.

use super::branch::{Branch, log_of, working_leader};
use super::{Finding, Search};
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::rule::{Answer, Case};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_words::consequence::{Harm, HarmKind};

/// The shortest delay that counts. The branches draw different latencies, which can shift progress by one Fetch wait.
const MIN_STALL: Span = Span::secs(1);
/// A stall is followed for about this long.
pub(super) const MAX_STALL: Span = Span::secs(5);
/// The interval at which the branches are compared.
const TICK: Span = Span::millis(100);

impl Search {
    /// The first stall under this plan.
    pub(super) fn stall(&mut self, plan: &[(Time, Action)]) -> Option<Finding> {
        let can_stall = match self.rule_override.case {
            // Any leader stalls its partition if a fault hits it.
            Case::Leader(_) => plan.is_empty(),
            Case::Isr(..) | Case::HighWatermark(_) => true,
            Case::Truncation(_) => false,
            // After an error, the producer would wait for the fault to end, not for the answer.
            _ if self.rule_override.answer == Answer::Fail => plan.is_empty(),
            Case::Acknowledgement(..) if plan.iter().any(|(_, fault)| matches!(fault, Action::Crash(..))) => {
                false
            }
            _ => self.rule_override.answer != Answer::Yes,
        };
        if !can_stall {
            return None;
        }
        let mut trial = self.trial.with(plan);
        let mut control = self.control.with(plan);
        let mut now = trial.sim.now();
        let mut since = now;
        let mut current = None;
        let mut finding: Option<Finding> = None;
        while now < self.deadline(plan) {
            now += TICK;
            trial.advance(now, &mut self.events_left)?;
            control.advance(now, &mut self.events_left)?;
            if trial.damage.is_some() || control.damage.is_some() {
                return None;
            }
            let lag = self.lag(&trial, &control);
            if finding.as_ref().is_some_and(|found| lag != current || found.harm.span >= MAX_STALL) {
                break;
            }
            if lag != current {
                current = lag;
                since = now;
            }
            // The recording ends with an event, so the stall is measured up to the last one.
            let span = Span(trial.sim.now().max(since).since(since).0 / TICK.0 * TICK.0);
            if let Some(mut harm) = lag
                && span >= MIN_STALL
            {
                harm.span = span;
                finding = Some(Finding { harm, plan: trial.applied.clone(), end: trial.sim.event() });
            }
        }
        finding
    }

    /// How the trial is behind the control, in a respect that the rule governs.
    fn lag(&self, trial: &Branch, control: &Branch) -> Option<Harm> {
        match self.rule_override.case {
            Case::Vote(candidate) | Case::PreVote(candidate) => self.no_controller(trial, control, candidate),
            Case::Leader(partition) => no_leader(trial, control, partition),
            Case::Isr(partition, _) if self.rule_override.answer == Answer::No => {
                no_leader(trial, control, partition)
            }
            Case::Isr(partition, _) | Case::HighWatermark(partition) => {
                self.no_commit(trial, control, partition)
            }
            Case::Acknowledgement(_, offset) => (control.is_acknowledged && !trial.is_acknowledged)
                .then_some(Harm::new(HarmKind::NoAcknowledgement, self.rule_override.node, offset)),
            _ => None,
        }
    }

    /// Whether the candidate has won this election in the control, while the trial has had no winner since.
    fn no_controller(&self, trial: &Branch, control: &Branch, candidate: NodeId) -> Option<Harm> {
        let asked = self.control.sim.world().process(self.rule_override.node)?.quorum()?.epoch();
        let epoch = if matches!(self.rule_override.case, Case::PreVote(_)) { asked.next() } else { asked };
        let winner = control.sim.world().process(candidate)?.quorum()?;
        let mut quorums = trial.sim.world().slots.iter().filter_map(|slot| slot.process.as_ref()?.quorum());
        let has_winner = quorums.any(|quorum| quorum.is_leader() && quorum.epoch() >= epoch);
        (winner.is_leader() && winner.epoch() == epoch && !has_winner).then_some(Harm::new(
            HarmKind::NoController,
            candidate,
            Offset(0),
        ))
    }

    fn no_commit(&self, trial: &Branch, control: &Branch, partition: TopicPartition) -> Option<Harm> {
        let (leader, hw) = working_leader(&trial.sim, partition)?;
        let (_, expected) = working_leader(&control.sim, partition)?;
        let is_behind = hw < expected.min(log_of(&trial.sim, leader, partition)?.end());
        (leader == self.rule_override.node && is_behind).then_some(Harm::new(HarmKind::NoCommit, leader, hw))
    }
}

fn no_leader(trial: &Branch, control: &Branch, partition: TopicPartition) -> Option<Harm> {
    let (leader, _) = working_leader(&control.sim, partition)?;
    working_leader(&trial.sim, partition).is_none().then_some(Harm::new(
        HarmKind::NoLeader,
        leader,
        Offset(0),
    ))
}
