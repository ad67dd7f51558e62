//! The seam of a follower's ISR membership.

use super::ask;
use crate::decision::{Origin, imposed, is_seam_active, report};
use crate::node::Out;
use crate::replication::membership::{FollowerView, IsrChange};
use crate::rule::{Answer, Case, Point, Value};
use crate::time::Time;
use alloc::vec;
use alloc::vec::Vec;

/// A student's rule decides whether an eligible follower is in sync. An override ignores eligibility too, but waits while
/// another change is under way.
#[inline(always)]
pub(in crate::replication) fn membership(
    view: &FollowerView<'_>,
    verdict: IsrChange,
    out: &mut Out,
) -> IsrChange {
    if is_seam_active(&view.manager.settings) { reconsider(view, out) } else { verdict }
}

#[cold]
fn reconsider(view: &FollowerView<'_>, out: &mut Out) -> IsrChange {
    let settings = &view.manager.settings;
    report!(begin(
        if view.is_member() { Procedure::IsrShrink } else { Procedure::IsrExpansion },
        Some(view.id)
    ));
    let mut verdict = view.change_for(|view| match settings.rule_for(Point::Isr) {
        Some(rule) => view.is_eligible() && ask(rule, rule_inputs(view), out),
        None => view.belongs_in_isr(),
    });
    let case = Case::Isr(view.id, view.follower.id);
    if verdict != IsrChange::Blocked
        && view.unanswered_proposal().is_none()
        && let Some(answer) = imposed(settings.rule_override(), case, &mut out.rule_calls)
    {
        let belongs = answer == Answer::Yes;
        verdict = if belongs == view.is_member() { IsrChange::None } else { IsrChange::Propose };
    }
    finish_report(view, verdict);
    verdict
}

fn rule_inputs(view: &FollowerView<'_>) -> Vec<Value> {
    let FollowerView { leader, follower, now, .. } = *view;
    let since = |then: Option<Time>| {
        then.map_or(Value::Number(f64::INFINITY), |then| (now.since(then).0 / 1000).into())
    };
    vec![
        Value::object(&[
            follower.id.into(),
            leader.isr.committed().contains(follower.id).into(),
            follower.leo.unwrap_or_default().into(),
            since(follower.last_fetch.or(follower.last_caught_up)),
            since(follower.last_caught_up),
        ]),
        Value::object(&[view.leader_leo.into(), leader.epoch_start.into()]),
        view.partition.hw.into(),
        (view.manager.settings.replica_lag_time_max.0 / 1000).into(),
    ]
}

fn finish_report(view: &FollowerView<'_>, verdict: IsrChange) {
    let FollowerView { leader, follower, .. } = *view;
    let position = || Origin::FetchOffset.is(follower.leo).of(follower.id);
    report!(
        subject(Some(follower.id))
            .inputs(rule_inputs(view))
            .operands(Question::IsrSettled, &[ProposedIsr.is(leader.isr.proposed())])
            .operands(Question::ReachedWatermark, &[position(), HighWatermark.is(view.partition.hw)])
            .operands(Question::ReachedEpochStart, &[position(), EpochStart.is(leader.epoch_start)])
    );
    if verdict == IsrChange::Blocked && !leader.isr.is_in_flight() {
        report!(failed(Question::IsrSettled, &[ProposedIsr.is(view.unanswered_proposal())]));
    }
    if view.is_member() {
        report!(result((verdict != IsrChange::Propose).into()));
    }
    report!(finish(match verdict {
        IsrChange::Blocked => Conclusion::IsrChangePending,
        IsrChange::None if view.is_member() => Conclusion::StaysIn,
        IsrChange::None => Conclusion::StaysOut,
        IsrChange::Propose if view.is_member() => Conclusion::Leaves,
        IsrChange::Propose => Conclusion::Joins,
    }));
}
