//! Which question a note or a running timer points to.

use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::decision::RuleKind;
use kraftscope_core::explain::{Clue, partition_of};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_scenes::Query;

/// The question that explains a note of this node.
pub(super) fn of_note(clue: &Clue, node: Option<NodeId>) -> Query {
    let about = match clue.rule {
        RuleKind::Isr | RuleKind::IsrRemoval | RuleKind::Fencing | RuleKind::Leader => clue.subject,
        RuleKind::AlterPartition => None,
        _ => node.filter(|node| !node.is_client()),
    };
    Query::new(clue.rule).within(clue.partition).about(about)
}

/// The decision that is still open after a note which is not a decision itself.
pub(super) fn awaited_after(note: &Note) -> Option<Query> {
    let rule = match *note {
        Note::RecordsReplicated { .. } | Note::RecordsConsumed { .. } => RuleKind::HighWatermark,
        // A follower only repeats its leader's decision.
        Note::HighWatermarkAdvanced { isr, .. } if isr.is_empty() => RuleKind::HighWatermark,
        Note::ProduceRetried { .. } | Note::DeliveryTimedOut { .. } => RuleKind::Acknowledgement,
        Note::Crashed { node, .. } | Note::Paused { node } => {
            return Some(Query::new(RuleKind::Fencing).about(node));
        }
        _ => return None,
    };
    Some(Query::new(rule).within(partition_of(note)))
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
        Timeout::Request | Timeout::Delivery | Timeout::QueuedBatch => {
            Query::new(RuleKind::Acknowledgement).within(partition)
        }
        _ => return None,
    })
}
