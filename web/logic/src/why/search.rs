//! Finds decisions: past ones through their notes, and open ones by asking the nodes.

use super::clue;
use crate::run::session::Session;
use kraftscope_core::decision::{Conclusion, Decision, RuleKind};
use kraftscope_core::explain::{Clue, DecisionFinder};
use kraftscope_core::history::NoteLog;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::view::Health;
use kraftscope_scenes::Query;
use std::collections::BTreeSet;

/// Some notes have no decision, such as a coordinator's appends. Each costs a replay, so a search stops after this many.
const MAX_NOTES_WITHOUT_DECISION: usize = 4;

/// A search in the run up to its cursor.
pub(super) struct Search<'a> {
    session: &'a Session,
    pub(super) decisions: DecisionFinder<'a>,
}

impl<'a> Search<'a> {
    pub(super) fn new(session: &'a Session) -> Search<'a> {
        Search { session, decisions: DecisionFinder::new(session.history()) }
    }

    /// The latest decision that answers a question.
    pub(super) fn latest(&mut self, query: Query) -> Option<Decision> {
        self.latest_where(query, |_| true)
    }

    /// The same, among the decisions whose notes are `wanted`.
    pub(super) fn latest_where(
        &mut self,
        query: Query,
        wanted: impl Fn(&NoteLog) -> bool,
    ) -> Option<Decision> {
        let query = self.in_this_mode(query);
        let history = self.session.history();
        let fits = |log: &&NoteLog| {
            let Some(clue) = Clue::of(&log.note) else { return false };
            let has_record = |offset| clue.offsets.as_ref().is_some_and(|range| range.contains(&offset));
            query.offset.is_none_or(has_record)
                && covers(query, clue::of_note(&clue, log.node))
                && wanted(log)
        };
        let notes = history.notes(0..history.first_note(history.event().next())).rev().filter(fits);
        notes.take(MAX_NOTES_WITHOUT_DECISION).find_map(|log| self.decisions.behind(log.event, &log.note))
    }

    /// What the nodes would decide now about a partition, or else about the quorum and the brokers. The decisions of a
    /// stale leader come last.
    pub(super) fn reviews(&self, partition: Option<TopicPartition>) -> Vec<Decision> {
        let view = self.session.view();
        let row = view.partitions.iter().find(|row| Some(row.partition) == partition);
        let newest = view.controllers.iter().filter(|it| it.active).max_by_key(|it| it.epoch);
        let acting =
            view.brokers.iter().filter(|it| it.controller_epoch.is_some() && it.health == Health::Up);
        let mut nodes = Vec::from_iter(row.and_then(|row| row.leader));
        nodes.extend(row.iter().flat_map(|row| row.replicas.iter()));
        nodes.extend(newest.into_iter().chain(&view.controllers).map(|it| it.id));
        nodes.extend(view.zookeepers.iter().map(|it| it.id));
        nodes.extend(acting.map(|it| it.id));
        let sim = self.session.history().sim();
        let mut seen = BTreeSet::new();
        nodes.retain(|node| seen.insert(*node));
        nodes.into_iter().flat_map(|node| sim.review(node, partition)).collect()
    }

    /// The same question with the rule that makes this decision in the run's mode.
    pub(super) fn in_this_mode(&self, mut query: Query) -> Query {
        let view = self.session.view();
        let is_raft = query.partition.is_none() || view.mode.replication() == ReplicationPlane::Raft;
        let is_race = query.partition.is_none() && !view.zookeepers.is_empty();
        query.rule = query.rule.map(|rule| match rule {
            RuleKind::HighWatermark if is_raft => RuleKind::Commit,
            RuleKind::Commit if !is_raft => RuleKind::HighWatermark,
            RuleKind::Leader if is_race => RuleKind::Controller,
            RuleKind::Leader if is_raft => RuleKind::Election,
            _ => rule,
        });
        query
    }
}

/// Whether a decision answers a question.
pub(super) fn answers(decision: &Decision, query: Query) -> bool {
    let mut own = Query::of(decision);
    // With acks=1, accepting a write also acknowledges it.
    let is_immediate =
        matches!(decision.conclusion, Conclusion::AppendedAndAcknowledged | Conclusion::AppendedWithoutReply);
    if is_immediate && query.rule == Some(RuleKind::Acknowledgement) {
        own.rule = query.rule;
    }
    let has_record = |offset| decision.offsets.as_ref().is_some_and(|range| range.contains(&offset));
    covers(query, own) && query.offset.is_none_or(has_record)
}

/// Whether a question includes a narrower one. Only a question without a rule reaches across partitions.
fn covers(query: Query, other: Query) -> bool {
    let family = |rule: Option<RuleKind>| match rule {
        Some(RuleKind::PreVote) => Some(RuleKind::Vote),
        Some(RuleKind::IsrRemoval) => Some(RuleKind::Isr),
        _ => rule,
    };
    let is_anywhere = query.rule.is_none() && query.partition.is_none();
    (query.rule.is_none() || family(query.rule) == family(other.rule))
        && (is_anywhere || query.partition == other.partition)
        && (query.node.is_none() || query.node == other.node)
}

/// Whether a decision says that something has not happened yet.
pub(super) const fn is_open(decision: &Decision) -> bool {
    matches!(
        decision.conclusion,
        Conclusion::ElectionOpen
            | Conclusion::CommitWaits
            | Conclusion::StaysFenced
            | Conclusion::ShutdownWaits
            | Conclusion::NoLeader
            | Conclusion::StaysOut
            | Conclusion::IsrChangePending
            | Conclusion::WatermarkHeld
            | Conclusion::WatermarkFrozen
            | Conclusion::AcknowledgementWaits
    )
}
