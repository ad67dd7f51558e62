//! What a note says about the decision that it reports.

use super::partition_of;
use core::ops::Range;
use kraftscope_protocol::decision::{Conclusion, Decision, RuleKind};
use kraftscope_protocol::id::{NodeId, Offset, TopicPartition};
use kraftscope_protocol::note::{ChangeReason, Note};
use kraftscope_protocol::wire::ErrorCode;

/// Identifies a note's decision among the decisions of one event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clue {
    /// The rule. A vote includes a pre-vote.
    pub rule: RuleKind,
    /// The partition, or `None` for the quorum, the ensemble or a broker as a whole.
    pub partition: Option<TopicPartition>,
    /// The decision's subject, if the note names it.
    pub subject: Option<NodeId>,
    /// The records that were appended, committed or acknowledged.
    pub offsets: Option<Range<Offset>>,
    conclusion: Option<Conclusion>,
    error: Option<ErrorCode>,
}

impl Clue {
    /// `None` if no rule reports a decision for such a note, or if the note is only news of an election.
    pub fn of(note: &Note) -> Option<Clue> {
        let (rule, subject) = in_election(note).or_else(|| in_replication(note))?;
        Some(Clue {
            rule,
            partition: partition_of(note),
            subject,
            offsets: offsets(note),
            conclusion: conclusion(note),
            error: error(note),
        })
    }

    /// The note's decision among those of its event. If the rule ran several times, it is the one that had an effect.
    pub fn find<'d>(&self, decisions: &'d [Decision]) -> Option<&'d Decision> {
        decisions.iter().filter(|decision| self.fits(decision)).max_by_key(|decision| decision.changed)
    }

    /// Whether a decision agrees with everything that the note says.
    pub fn fits(&self, decision: &Decision) -> bool {
        let has_record = |offset| decision.offsets.as_ref().is_some_and(|range| range.contains(&offset));
        self.has_rule_of(decision)
            && self.partition == decision.partition
            && self.subject.is_none_or(|subject| decision.subject == Some(subject))
            && self.offsets.as_ref().is_none_or(|offsets| has_record(offsets.start))
            && self.conclusion.is_none_or(|conclusion| decision.conclusion == conclusion)
            && self.error.is_none_or(|error| decision.error == Some(error))
    }

    fn has_rule_of(&self, decision: &Decision) -> bool {
        match (self.rule, decision.rule) {
            // In kafkaraft, the high watermark is the commit index.
            (RuleKind::Vote, RuleKind::PreVote) | (RuleKind::HighWatermark, RuleKind::Commit) => true,
            // With acks=1, accepting a write also acknowledges it.
            (RuleKind::Acknowledgement, RuleKind::Write) => {
                decision.conclusion == Conclusion::AppendedAndAcknowledged
            }
            (own, other) => own == other,
        }
    }
}

fn in_election(note: &Note) -> Option<(RuleKind, Option<NodeId>)> {
    Some(match *note {
        Note::VoteGranted { candidate, .. }
        | Note::VoteRefused { candidate, .. }
        | Note::RaftVoteGranted { candidate, .. }
        | Note::RaftVoteRefused { candidate, .. } => (RuleKind::Vote, Some(candidate)),
        Note::BecameCandidate { .. }
        | Note::BecameQuorumLeader { .. }
        | Note::ElectionLost { .. }
        | Note::RaftElectionStarted { pre_vote: false, .. }
        | Note::RaftLeaderElected { .. }
        | Note::EnsembleLeaderElected { .. } => (RuleKind::Election, None),
        Note::FetchTimedOut { .. }
        | Note::ElectionTimedOut { .. }
        | Note::BecameResigned { .. }
        | Note::RaftElectionStarted { .. }
        | Note::RaftLeaderResigned { .. }
        | Note::EnsembleMajorityLost { .. } => (RuleKind::Timeout, None),
        Note::ControllerElected { .. } | Note::ControllerElectionLost { .. } => (RuleKind::Controller, None),
        Note::MetadataCommitted { .. } | Note::ControllerActivated { .. } => (RuleKind::Commit, None),
        Note::MetadataLogTruncated { .. } => (RuleKind::Truncation, None),
        Note::MetadataLogDiverged { .. } | Note::QuorumRequestRefused { .. } => (RuleKind::Request, None),
        _ => return None,
    })
}

fn in_replication(note: &Note) -> Option<(RuleKind, Option<NodeId>)> {
    Some(match *note {
        Note::BrokerFenced { broker, .. }
        | Note::BrokerUnfenced { broker }
        | Note::BrokerFailed { broker }
        | Note::ControlledShutdownBegan { broker }
        | Note::ShutdownAllowed { broker }
        | Note::HeartbeatRefused { broker, .. }
        | Note::SessionExpired { client: broker, .. } => (RuleKind::Fencing, Some(broker)),
        Note::LeaderElected { leader, .. } => (RuleKind::Leader, Some(leader)),
        Note::PartitionLeaderless { .. } | Note::ElectionRefused { .. } => (RuleKind::Leader, None),
        Note::IsrShrinkProposed { out, .. } => (RuleKind::Isr, out.iter().next()),
        Note::IsrExpandProposed { joining, .. } => (RuleKind::Isr, Some(joining)),
        Note::IsrChanged { reason: ChangeReason::AlterPartition, .. }
        | Note::AlterPartitionRefused { .. }
        | Note::IsrChangeAccepted { .. }
        | Note::IsrChangeRejected { .. } => (RuleKind::AlterPartition, None),
        Note::IsrChanged { old, new, .. } | Note::ElrChanged { old, new, .. } => {
            (RuleKind::IsrRemoval, Some(old.iter().find(|member| !new.contains(*member))?))
        }
        Note::HighWatermarkAdvanced { .. } | Note::HighWatermarkFrozen { .. } => {
            (RuleKind::HighWatermark, None)
        }
        Note::RaftCommitted { .. } => (RuleKind::Commit, None),
        Note::RecordsAppended { .. } => (RuleKind::Write, None),
        Note::ProduceRefused { producer, .. } => (RuleKind::Write, Some(producer)),
        Note::ProduceAcknowledged { .. } => (RuleKind::Acknowledgement, None),
        Note::ProduceTimedOut { producer, .. } => (RuleKind::Acknowledgement, Some(producer)),
        Note::DuplicateBatch { .. } | Note::OutOfOrderSequence { .. } | Note::ProducerEpochRefused { .. } => {
            (RuleKind::Duplicate, None)
        }
        Note::LogTruncated { .. } | Note::ReplicaHalted { .. } => (RuleKind::Truncation, None),
        Note::LogDiverged { follower: from, .. } | Note::FetchRefused { from, .. } => {
            (RuleKind::Request, Some(from))
        }
        _ => return None,
    })
}

fn offsets(note: &Note) -> Option<Range<Offset>> {
    match *note {
        Note::RecordsAppended { base, count, .. } | Note::ProduceAcknowledged { base, count, .. } => {
            Some(base..Offset(base.0.saturating_add(count.into())))
        }
        Note::HighWatermarkAdvanced { from, to, .. }
        | Note::RaftCommitted { from, to, .. }
        | Note::MetadataCommitted { from, to, .. } => Some(from..to),
        _ => None,
    }
}

/// The conclusion, where one event can apply the same rule again with another result.
const fn conclusion(note: &Note) -> Option<Conclusion> {
    match note {
        Note::HighWatermarkFrozen { .. } => Some(Conclusion::WatermarkFrozen),
        Note::ProduceTimedOut { .. } => Some(Conclusion::WriteFailed),
        Note::DuplicateBatch { .. } => Some(Conclusion::DuplicateBatch),
        Note::OutOfOrderSequence { .. } | Note::ProducerEpochRefused { .. } => Some(Conclusion::BatchRefused),
        _ => None,
    }
}

const fn error(note: &Note) -> Option<ErrorCode> {
    match *note {
        Note::ProduceRefused { error, .. }
        | Note::FetchRefused { error, .. }
        | Note::AlterPartitionRefused { error, .. } => Some(error),
        _ => None,
    }
}
