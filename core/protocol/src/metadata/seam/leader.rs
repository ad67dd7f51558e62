//! The seam of the choice of a partition's leader.

use crate::config::Settings;
use crate::decision::{Origin, imposed, inputs, is_reporting, report};
use crate::id::{NodeId, TopicPartition};
use crate::metadata::change::Election;
use crate::metadata::leader_choice::{Candidates, Elected};
use crate::note::LeaderChoice;
use crate::rule::{Case, Override, Point, Rule, RuleCall, Value};
use alloc::vec::Vec;

/// What the seam needs beyond the candidates.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ElectionHooks {
    /// A student's rule that decides which replicas may replace the leader.
    rule: Option<Rule>,
    /// An answer that may replace the result of the election.
    rule_override: Option<Override>,
    /// The partition that reported decisions name.
    partition: Option<TopicPartition>,
}

impl ElectionHooks {
    pub(crate) fn of(settings: &Settings, partition: TopicPartition) -> ElectionHooks {
        ElectionHooks {
            rule: settings.rule_for(Point::Leader),
            rule_override: settings.rule_override(),
            partition: Some(partition),
        }
    }

    pub(crate) const fn without_override(self) -> ElectionHooks {
        ElectionHooks { rule_override: None, ..self }
    }
}

/// A student's rule replaces the search for a successor. An override can name any replica, or nobody.
#[inline(always)]
pub(in crate::metadata) fn leader(
    hooks: &ElectionHooks,
    candidates: &Candidates<'_>,
    verdict: Option<Elected>,
    calls: &mut Vec<RuleCall>,
) -> Option<Elected> {
    let is_active = hooks.rule.is_some() || hooks.rule_override.is_some() || is_reporting();
    if is_active { reconsider(hooks, candidates, calls) } else { verdict }
}

#[cold]
fn reconsider(
    hooks: &ElectionHooks,
    candidates: &Candidates<'_>,
    calls: &mut Vec<RuleCall>,
) -> Option<Elected> {
    report!(begin(Procedure::Leader, hooks.partition));
    let mut elected = candidates.choose_leader();
    let is_clean =
        |elected: &Elected| !matches!(elected.choice, LeaderChoice::LastKnown | LeaderChoice::Unclean);
    let mut accepted = elected.filter(is_clean).map(|elected| elected.leader);
    let preferred =
        if candidates.election == Election::Preferred { candidates.replicas.first() } else { None };
    let needs_successor = accepted.is_none() || (accepted != candidates.leader && accepted != preferred);
    if needs_successor && let Some(rule) = hooks.rule {
        accepted = candidates.replicas.iter().find(|&replica| {
            let may_lead = rule.decide(rule_inputs(candidates, replica), calls);
            report!(by_student(may_lead));
            may_lead
        });
        elected = match accepted {
            Some(leader) => Some(appoint(candidates, leader)),
            None => candidates.last_known_leader().or_else(|| candidates.unclean_leader()),
        };
    }
    if let Some(leader) = imposed_leader(hooks, candidates, calls)
        && leader != elected.map(|elected| elected.leader)
    {
        elected = leader.map(|leader| appoint(candidates, leader));
    }
    if is_reporting() {
        let last_considered = accepted.or(candidates.replicas.as_slice().last().copied());
        add_operands(candidates);
        finish_report(candidates, last_considered.or(candidates.leader), elected);
    }
    elected
}

fn rule_inputs(candidates: &Candidates<'_>, replica: NodeId) -> Vec<Value> {
    inputs::leader(replica, *candidates.available, *candidates.isr, *candidates.elr)
}

/// Elects a replica that may be outside both the ISR and the ELR.
fn appoint(candidates: &Candidates<'_>, leader: NodeId) -> Elected {
    let choice = if candidates.isr.contains(leader) { LeaderChoice::InSync } else { LeaderChoice::Unclean };
    candidates.elect(leader, choice)
}

/// An override's answer, which is `Some(None)` for nobody.
fn imposed_leader(
    hooks: &ElectionHooks,
    candidates: &Candidates<'_>,
    calls: &mut Vec<RuleCall>,
) -> Option<Option<NodeId>> {
    let leader = hooks.rule_override?.answer.broker();
    if leader.is_some_and(|leader| !candidates.replicas.contains(leader)) {
        return None;
    }
    imposed(hooks.rule_override, Case::Leader(hooks.partition?), calls)?;
    Some(leader)
}

fn add_operands(candidates: &Candidates<'_>) {
    let Candidates { replicas, isr, elr, .. } = *candidates;
    let (origin, members) =
        if isr.is_empty() && !elr.is_empty() { (Origin::Elr, elr) } else { (Origin::Isr, isr) };
    for id in replicas.iter().chain(candidates.leader).chain(candidates.last_known_elr.first()) {
        let liveness = Origin::Liveness.is(candidates.available.contains(id)).of(id);
        report!(
            operands_of(Question::CanLead, Some(id), &[liveness, origin.is(members.contains(id)).of(id)])
                .operands_of(Question::LastLeaderBack, Some(id), &[Leader.is(id), liveness])
                .operands_of(Question::Available, Some(id), &[liveness])
        );
    }
    let unclean = candidates.election == Election::Unclean;
    report!(operands(Question::UncleanAllowed, &[Setting("unclean.leader.election.enable").is(unclean)]));
}

fn finish_report(candidates: &Candidates<'_>, last_considered: Option<NodeId>, elected: Option<Elected>) {
    let leader = elected.map(|elected| elected.leader);
    if let Some(replica) = leader.or(last_considered) {
        report!(inputs(rule_inputs(candidates, replica)));
    }
    report!(subject(leader).finish(match elected {
        Some(_) if leader == candidates.leader => Conclusion::LeaderKept,
        Some(elected) => elected.choice.into(),
        None if candidates.leader.is_some() => Conclusion::LeaderLost,
        None => Conclusion::NoLeader,
    }));
}
