//! The lines about a group's turning points: who took over, and whether it can commit its offsets.

use super::finding::{Analysis, Finding, Notice};
use crate::story::causes;
use kraftscope_core::account::Turn;

/// A consumer that reads, but could not commit at its last read.
pub(super) fn commits(analysis: &Analysis<'_>) -> Option<Finding> {
    let (consumer, obstacle) = analysis.points.iter().rev().find_map(|point| match point.turn {
        Turn::Commits { consumer, obstacle, .. } => Some((consumer, obstacle)),
        _ => None,
    })?;
    let args = [analysis.node(consumer), ("cause", causes::of_commits(&analysis.words, obstacle?))];
    Some(
        analysis
            .finding("commits", &args)
            .because(analysis.say("commits.why", &args))
            .noticed(Notice::Stated),
    )
}

pub(super) fn coordinator(analysis: &Analysis<'_>) -> Option<Finding> {
    analysis.points.iter().rev().find_map(|point| {
        let Turn::Coordinator { group, coordinator } = point.turn else { return None };
        let args = [analysis.node(coordinator), ("group", group.to_string())];
        Some(analysis.finding("coordinator", &args).noticed(Notice::Stated))
    })
}

/// The first partition that a member has taken over from another.
pub(super) fn takeover(analysis: &Analysis<'_>) -> Option<Finding> {
    let before = analysis.account.before().view(0);
    analysis.points.iter().find_map(|point| {
        let Turn::Owner { group, partition, owner } = point.turn else { return None };
        let members = &before.groups.iter().find(|it| it.group == group)?.members;
        let previous = members.iter().find(|it| it.assigned.contains(&partition))?.node()?;
        let args = [
            analysis.node(owner),
            analysis.other(previous),
            ("partition", analysis.words.partition(partition)),
        ];
        (previous != owner).then(|| analysis.finding("takeover", &args).noticed(Notice::ShownInLane))
    })
}
