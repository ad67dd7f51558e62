//! Which decision a note or a running timer points to.

use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::decision::RuleKind;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::note::{ChangeReason, Note, Value};
use kraftscope_tutorials::Query;
use std::ops::Range;

/// The question that explains a note of this node, if the note follows from a reported decision.
pub(super) fn of_note(note: &Note, node: Option<NodeId>) -> Option<Query> {
    let (rule, about) = in_election(note, node).or_else(|| in_replication(note, node))?;
    Some(Query::new(rule).within(partition(note)).about(about).at(offsets(note).map(|range| range.start)))
}

fn in_election(note: &Note, node: Option<NodeId>) -> Option<(RuleKind, Option<NodeId>)> {
    Some(match *note {
        Note::VoteGranted { .. }
        | Note::VoteRefused { .. }
        | Note::RaftVoteGranted { .. }
        | Note::RaftVoteRefused { .. } => (RuleKind::Vote, node),
        Note::BecameCandidate { .. }
        | Note::BecameQuorumLeader { .. }
        | Note::ElectionLost { .. }
        | Note::RaftElectionStarted { pre_vote: false, .. }
        | Note::RaftLeaderElected { .. }
        | Note::EnsembleLeaderElected { .. } => (RuleKind::Election, node),
        Note::BecameQuorumFollower { leader, .. } => (RuleKind::Election, Some(leader)),
        Note::FetchTimedOut { .. }
        | Note::ElectionTimedOut { .. }
        | Note::BecameResigned { .. }
        | Note::RaftElectionStarted { .. }
        | Note::RaftLeaderResigned { .. }
        | Note::EnsembleMajorityLost { .. } => (RuleKind::Timeout, node),
        Note::ControllerElected { .. } | Note::ControllerElectionLost { .. } => (RuleKind::Controller, node),
        Note::MetadataCommitted { .. } | Note::ControllerActivated { .. } => (RuleKind::Commit, node),
        Note::MetadataLogTruncated { .. } => (RuleKind::Truncation, node),
        Note::MetadataLogDiverged { .. } | Note::QuorumRequestRefused { .. } => (RuleKind::Request, node),
        _ => return None,
    })
}

fn in_replication(note: &Note, node: Option<NodeId>) -> Option<(RuleKind, Option<NodeId>)> {
    Some(match *note {
        Note::BrokerFenced { broker, .. }
        | Note::BrokerUnfenced { broker }
        | Note::BrokerFailed { broker }
        | Note::ControlledShutdownBegan { broker }
        | Note::ShutdownAllowed { broker }
        | Note::HeartbeatRefused { broker, .. }
        | Note::SessionExpired { client: broker, .. } => (RuleKind::Fencing, Some(broker)),
        Note::LeaderElected { leader, .. } => (RuleKind::Leader, Some(leader)),
        Note::BecameLeader { .. } => (RuleKind::Leader, node),
        Note::PartitionLeaderless { .. } | Note::BecameFollower { .. } | Note::ElectionRefused { .. } => {
            (RuleKind::Leader, None)
        }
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
            (RuleKind::HighWatermark, node)
        }
        Note::RaftCommitted { .. } => (RuleKind::Commit, node),
        Note::RecordsAppended { .. } | Note::ProduceRefused { .. } => (RuleKind::Write, node),
        Note::ProduceAcknowledged { .. } => (RuleKind::Acknowledgement, None),
        Note::ProduceTimedOut { .. } => (RuleKind::Acknowledgement, node),
        Note::DuplicateBatch { .. } | Note::OutOfOrderSequence { .. } | Note::ProducerEpochRefused { .. } => {
            (RuleKind::Duplicate, node)
        }
        Note::LogTruncated { .. } | Note::ReplicaHalted { .. } => (RuleKind::Truncation, node),
        Note::LogDiverged { .. } | Note::FetchRefused { .. } => (RuleKind::Request, node),
        _ => return None,
    })
}

/// Whether a note only reports that a node has heard of a decision, which may be long past and has its own note.
pub(super) const fn is_hearsay(note: &Note) -> bool {
    matches!(
        note,
        Note::BecameLeader { .. } | Note::BecameFollower { .. } | Note::BecameQuorumFollower { .. }
    )
}

/// The decision that is still open after a note which is not a decision itself.
pub(super) fn awaited_after(note: &Note) -> Option<Query> {
    let rule = match *note {
        Note::RecordsReplicated { .. } | Note::RecordsConsumed { .. } => RuleKind::HighWatermark,
        Note::ProduceRetried { .. } | Note::DeliveryTimedOut { .. } => RuleKind::Acknowledgement,
        Note::Crashed { node, .. } | Note::Paused { node } => {
            return Some(Query::new(RuleKind::Fencing).about(node));
        }
        _ => return None,
    };
    Some(Query::new(rule).within(partition(note)))
}

/// The decision that waits for a timer.
pub(super) fn of_countdown(countdown: &Countdown, partition: Option<TopicPartition>) -> Option<Query> {
    let node = countdown.node;
    Some(match countdown.timeout {
        Timeout::BrokerSession | Timeout::ZooKeeperSession => Query::new(RuleKind::Fencing).about(node),
        Timeout::ReplicaLag => Query::new(RuleKind::Isr).within(partition).about(node),
        Timeout::Election | Timeout::RaftElection => {
            Query::new(RuleKind::Election).within(partition).about(node)
        }
        Timeout::Request | Timeout::Delivery => Query::new(RuleKind::Acknowledgement).within(partition),
        _ => return None,
    })
}

/// The records that a note is about.
pub(super) fn offsets(note: &Note) -> Option<Range<Offset>> {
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

pub(super) fn partition(note: &Note) -> Option<TopicPartition> {
    note.fields().into_iter().find_map(|(_, value)| match value {
        Value::Partition(partition) => Some(partition),
        _ => None,
    })
}
