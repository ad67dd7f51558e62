//! The seam of the leader's high watermark.

use super::replicas;
use crate::decision::{imposed, is_reporting, is_seam_active, report};
use crate::id::Offset;
use crate::node::Out;
use crate::replication::watermark::{LeaderView, Watermark};
use crate::rule::{Answer, Case, Point, Value};
use alloc::vec;
use alloc::vec::Vec;

/// A student's rule replaces the lowest log end offset. An override can name any offset up to the log end.
#[inline(always)]
pub(in crate::replication) fn high_watermark(
    view: LeaderView<'_>,
    verdict: Watermark,
    out: &mut Out,
) -> Watermark {
    if is_seam_active(view.settings) { reconsider(view, verdict, out) } else { verdict }
}

#[cold]
fn reconsider(view: LeaderView<'_>, mut verdict: Watermark, out: &mut Out) -> Watermark {
    let hw = view.partition.hw;
    let mut found = None;
    if let Some(rule) = view.settings.rule_for(Point::HighWatermark) {
        found =
            rule_inputs(&view).and_then(|inputs| rule.offset(inputs, (hw, view.leo), &mut out.rule_calls));
        verdict = match found.filter(|&offset| offset > hw) {
            None => Watermark::Stays,
            Some(_) if view.is_under_min_isr() => Watermark::Frozen,
            Some(offset) => Watermark::Advances(offset),
        };
        report!(begin(Procedure::HighWatermark, Some(view.id)).by_student(found.is_some()));
    } else if is_reporting() {
        found = begin_with_log_ends(&view);
    }
    let answer = imposed(view.settings.rule_override(), Case::HighWatermark(view.id), &mut out.rule_calls);
    if let Some(Answer::Offset(offset)) = answer {
        verdict = Watermark::Imposed(offset.min(view.leo));
    }
    if is_reporting() {
        finish_report(&view, found, verdict);
    }
    verdict
}

fn rule_inputs(view: &LeaderView<'_>) -> Option<Vec<Value>> {
    let [leader, replicas, isr] = replicas(view.partition, view.leo)?;
    Some(vec![leader, replicas, isr, view.partition.hw.into()])
}

/// Begins the report with the log end offsets that count, and returns the lowest.
fn begin_with_log_ends(view: &LeaderView<'_>) -> Option<Offset> {
    let LeaderView { leader, leo, .. } = *view;
    // This comes first, so that its checks do not become part of this decision.
    let awaited: Vec<_> =
        leader.followers.iter().filter(|follower| view.is_in_isr_or_about_to_join(follower)).collect();
    report!(begin(Procedure::HighWatermark, Some(view.id)).term(Question::OwnEnd, LogEnd.is(leo), leo));
    let mut lowest = Some(leo);
    for follower in awaited {
        let log_end = view.log_end_of(follower);
        let in_isr = leader.isr.committed().contains(follower.id);
        report!(term(
            if in_isr { Question::FollowerEnd } else { Question::OutsiderEnd },
            FetchOffset.is(log_end).of(follower.id),
            leo
        ));
        lowest = lowest.min(log_end);
    }
    report!(chosen(lowest));
    lowest
}

fn finish_report(view: &LeaderView<'_>, found: Option<Offset>, verdict: Watermark) {
    let hw = view.partition.hw;
    report!(inputs(rule_inputs(view).unwrap_or_default()).result(hw.into()).offsets(hw..view.leo));
    if matches!(verdict, Watermark::Frozen | Watermark::Advances(_)) {
        // Repeating the check records it.
        view.is_under_min_isr();
        report!(compared_isr(view.leader.isr.committed(), view.min_isr()));
    }
    match verdict {
        Watermark::Stays => {
            if found.is_some_and(|offset| offset < hw) {
                report!(failed(Question::NotBackwards, &[FetchOffset.is(found), HighWatermark.is(hw)]));
            }
            report!(finish(if hw < view.leo { Conclusion::WatermarkHeld } else { Conclusion::AllCommitted }));
        }
        Watermark::Frozen => report!(finish(Conclusion::WatermarkFrozen)),
        Watermark::Imposed(to) if to <= hw => report!(result(to.into()).finish(Conclusion::WatermarkHeld)),
        Watermark::Advances(to) | Watermark::Imposed(to) => {
            report!(result(to.into()).offsets(hw..to).finish(Conclusion::WatermarkAdvanced));
        }
    }
}
