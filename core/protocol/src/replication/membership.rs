//! A leader's decision whether one follower should join or leave the ISR.
//!
//! Invariant: nothing changes while the partition has an unanswered proposal. Kafka rejects a second one with
//! `OPERATION_NOT_ATTEMPTED` and rolls back immediately.
//! Source: `Partition.maybeExpandIsr`, `maybeShrinkIsr`, `getOutOfSyncReplicas`.

use super::isr::IsrEligibility;
use super::leader::{FollowerState, LeaderState};
use super::manager::ReplicaManager;
use super::rule_hooks;
use crate::decision::{Conclusion, check, imposed, report};
use crate::id::{NodeId, NodeList, TopicPartition};
use crate::node::Out;
use crate::rule::{Answer, Case};
use crate::time::{Span, Time};

impl ReplicaManager {
    /// Whether to propose this follower, which is not in the ISR, as a member.
    pub(super) fn should_expand(
        &self,
        now: Time,
        id: TopicPartition,
        joining: NodeId,
        eligibility: IsrEligibility,
        out: &mut Out,
    ) -> bool {
        let Some((partition, log)) = self.hosted(id) else { return false };
        let Some(leader) = partition.as_leader() else { return false };
        let Some(follower) = leader.follower(joining) else { return false };
        let offsets = (partition.hw, log.leo());
        report!(
            begin(Procedure::IsrExpansion, Some(id)).subject(Some(joining)).inputs(rule_hooks::isr_inputs(
                &self.settings,
                (leader, follower),
                offsets,
                now
            ))
        );
        let by_rule = || rule_hooks::is_in_sync(&self.settings, (leader, follower), offsets, now, out);
        let features = &self.settings.features;
        let conclusion = if !is_settled(leader) {
            Conclusion::IsrChangePending
        } else if leader.may_join(
            follower,
            (partition.leader_epoch, partition.hw),
            eligibility,
            features,
            by_rule,
        ) {
            self.unless_unanswered(id, Conclusion::Joins)
        } else {
            Conclusion::StaysOut
        };
        let conclusion = match self.imposed_membership(id, joining, conclusion, out) {
            Some(Answer::Yes) => Conclusion::Joins,
            Some(_) => Conclusion::StaysOut,
            None => conclusion,
        };
        report!(finish(conclusion));
        conclusion == Conclusion::Joins
    }

    /// The ISR members to propose for removal, and the longest lag among them. A member that is not an assigned replica
    /// counts as lagging.
    pub(super) fn out_of_sync(
        &self,
        now: Time,
        id: TopicPartition,
        out: &mut Out,
    ) -> Option<(NodeList, Span)> {
        let (partition, log) = self.hosted(id)?;
        let leader = partition.as_leader()?;
        let offsets = (partition.hw, log.leo());
        let mut lagging = NodeList::EMPTY;
        let mut longest_lag = Span::ZERO;
        for member in leader.isr.committed().iter().filter(|&member| member != self.me) {
            let assigned = leader.follower(member);
            let follower = assigned.copied().unwrap_or_else(|| FollowerState::unknown(member));
            report!(
                begin(Procedure::IsrShrink, Some(id)).subject(Some(member)).inputs(rule_hooks::isr_inputs(
                    &self.settings,
                    (leader, &follower),
                    offsets,
                    now
                ))
            );
            let mut is_in_sync = || {
                rule_hooks::is_in_sync(&self.settings, (leader, &follower), offsets, now, out).unwrap_or_else(
                    || follower.is_caught_up(log.leo(), now, self.settings.replica_lag_time_max),
                )
            };
            let conclusion = if !is_settled(leader) {
                Conclusion::IsrChangePending
            } else if check!(Assigned, assigned.is_some()) && is_in_sync() {
                Conclusion::StaysIn
            } else {
                self.unless_unanswered(id, Conclusion::Leaves)
            };
            let conclusion = match self.imposed_membership(id, member, conclusion, out) {
                Some(Answer::Yes) => Conclusion::StaysIn,
                Some(_) => Conclusion::Leaves,
                None => conclusion,
            };
            report!(result((conclusion != Conclusion::Leaves).into()).finish(conclusion));
            if conclusion == Conclusion::Leaves {
                lagging.push(member);
                longest_lag = longest_lag.max(now.since(follower.last_caught_up.unwrap_or_default()));
            }
        }
        (!lagging.is_empty()).then_some((lagging, longest_lag))
    }

    /// A what-if's answer for this follower. It waits while another change is under way.
    #[inline]
    fn imposed_membership(
        &self,
        id: TopicPartition,
        follower: NodeId,
        by_rule: Conclusion,
        out: &mut Out,
    ) -> Option<Answer> {
        let what_if = self.settings.what_if()?;
        if by_rule == Conclusion::IsrChangePending || self.alter.items.contains_key(&id) {
            return None;
        }
        imposed(Some(what_if), Case::Isr(id, follower), &mut out.rule_calls)
    }

    /// New metadata ends a pending change, but its request may still be unanswered.
    fn unless_unanswered(&self, id: TopicPartition, change: Conclusion) -> Conclusion {
        let Some(item) = self.alter.items.get(&id) else { return change };
        report!(failed(Question::IsrSettled, &[ProposedIsr.is(item.state.proposed())]));
        Conclusion::IsrChangePending
    }
}

fn is_settled(leader: &LeaderState) -> bool {
    check!(IsrSettled, !leader.isr.is_in_flight(), ProposedIsr.is(leader.isr.proposed()))
}
