//! An override: an answer that replaces Kafka's at one decision.

use super::{Point, RuleCall, Value};
use crate::id::{NodeId, NodeKind, Offset, TopicPartition};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::str::FromStr;
use serde::{Deserialize, Serialize};

/// An answer that a node gives once, whatever Kafka's rule says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Override {
    /// The deciding node.
    pub node: NodeId,
    /// What it decides.
    pub case: Case,
    /// What it answers. Invariant: the answer fits the case.
    pub answer: Answer,
}

/// A rule, and what it is applied to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Case {
    /// Whether this candidate gets the vote.
    Vote(NodeId),
    /// Whether this candidate gets the pre-vote.
    PreVote(NodeId),
    /// Which replica leads the partition.
    Leader(TopicPartition),
    /// Where the leader puts the high watermark.
    HighWatermark(TopicPartition),
    /// Whether this follower belongs in the ISR.
    Isr(TopicPartition, NodeId),
    /// Whether the batch that starts at this offset is acknowledged.
    Acknowledgement(TopicPartition, Offset),
    /// Where a follower truncates.
    Truncation(TopicPartition),
}

/// The outcome of a [`Case`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// Grant the vote, have the follower in the ISR, or acknowledge the batch.
    Yes,
    /// Refuse the vote, have the follower outside the ISR, or let the batch wait.
    No,
    /// Fail the batch with `NOT_ENOUGH_REPLICAS_AFTER_APPEND`.
    Fail,
    /// This offset, or the nearest one within the node's log.
    Offset(Offset),
    /// Elect this replica.
    Broker(NodeId),
    /// Leave the partition without a leader.
    Nobody,
}

impl Override {
    /// Combines a node, a case and an answer.
    ///
    /// # Errors
    /// If such a node never decides this case, or the rule has no such answer.
    pub fn new(node: NodeId, case: Case, answer: Answer) -> Result<Override, String> {
        let rule = case.name();
        let (kind, example) = match case {
            Case::Vote(_) | Case::PreVote(_) | Case::Leader(_) => (NodeKind::Controller, "controller"),
            _ => (NodeKind::Broker, "broker"),
        };
        if node.kind() != kind {
            return Err(format!("{node} does not apply the {rule} rule; name a {example}"));
        }
        if case.peer().is_some_and(|peer| peer == node || peer.kind() != kind) {
            return Err(format!("{node} applies the {rule} rule only to another {example}"));
        }
        let (fits, expected) = match case {
            Case::Vote(_) | Case::PreVote(_) | Case::Isr(..) => {
                (matches!(answer, Answer::Yes | Answer::No), "yes or no")
            }
            Case::Acknowledgement(..) => {
                (matches!(answer, Answer::Yes | Answer::No | Answer::Fail), "yes, no or fail")
            }
            Case::Leader(_) => (matches!(answer, Answer::Broker(_) | Answer::Nobody), "a broker or nobody"),
            Case::HighWatermark(_) | Case::Truncation(_) => (answer.offset().is_some(), "an offset"),
        };
        if !fits {
            return Err(format!("'{answer}' is not an answer of the {rule} rule; expected {expected}"));
        }
        Ok(Override { node, case, answer })
    }

    /// The call that a node records when it gives the answer. No call of a student's rule is without inputs.
    pub(crate) const fn call() -> RuleCall {
        RuleCall { inputs: Vec::new(), answer: Ok(Value::Null), range: 0..=0 }
    }
}

impl Case {
    /// The point of the protocol at which it is decided.
    pub const fn point(self) -> Point {
        match self {
            Case::Vote(_) | Case::PreVote(_) => Point::Vote,
            Case::Leader(_) => Point::Leader,
            Case::HighWatermark(_) => Point::HighWatermark,
            Case::Isr(..) => Point::Isr,
            Case::Acknowledgement(..) => Point::Acknowledgement,
            Case::Truncation(_) => Point::Truncation,
        }
    }

    /// The rule's name in scenarios and text keys.
    pub const fn name(self) -> &'static str {
        if matches!(self, Case::PreVote(_)) { "pre-vote" } else { self.point().name() }
    }

    /// The partition; `None` for the metadata quorum.
    pub const fn partition(self) -> Option<TopicPartition> {
        match self {
            Case::Vote(_) | Case::PreVote(_) => None,
            Case::Leader(partition)
            | Case::HighWatermark(partition)
            | Case::Isr(partition, _)
            | Case::Acknowledgement(partition, _)
            | Case::Truncation(partition) => Some(partition),
        }
    }

    /// The candidate or the follower.
    pub const fn peer(self) -> Option<NodeId> {
        match self {
            Case::Vote(peer) | Case::PreVote(peer) | Case::Isr(_, peer) => Some(peer),
            _ => None,
        }
    }
}

impl Answer {
    /// The offset, if the answer is one.
    pub const fn offset(self) -> Option<Offset> {
        if let Answer::Offset(offset) = self { Some(offset) } else { None }
    }

    /// The broker, if the answer is one.
    pub const fn broker(self) -> Option<NodeId> {
        if let Answer::Broker(broker) = self { Some(broker) } else { None }
    }
}

/// One word: `yes`, `no`, `fail`, `4`, `broker-2` or `nobody`.
impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Yes => f.write_str("yes"),
            Answer::No => f.write_str("no"),
            Answer::Fail => f.write_str("fail"),
            Answer::Offset(offset) => write!(f, "{}", offset.0),
            Answer::Broker(broker) => write!(f, "{broker}"),
            Answer::Nobody => f.write_str("nobody"),
        }
    }
}

impl FromStr for Answer {
    type Err = String;

    fn from_str(word: &str) -> Result<Answer, String> {
        match (word, word.parse(), NodeId::parse(word)) {
            ("yes", ..) => Ok(Answer::Yes),
            ("no", ..) => Ok(Answer::No),
            ("fail", ..) => Ok(Answer::Fail),
            ("nobody", ..) => Ok(Answer::Nobody),
            (_, Ok(offset), _) => Ok(Answer::Offset(Offset(offset))),
            (.., Ok(node)) if node.kind() == NodeKind::Broker => Ok(Answer::Broker(node)),
            _ => Err(format!(
                "'{word}' is not an answer; expected yes, no, fail, an offset, a broker or nobody"
            )),
        }
    }
}
