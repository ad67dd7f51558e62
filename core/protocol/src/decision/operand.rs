//! The values that checks read, and where each comes from.

use crate::id::{LeaderEpoch, NodeId, NodeList, Offset};
use crate::time::Span;

/// A value that a check reads, as the deciding node knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operand {
    /// The value.
    pub value: Value,
    /// What it describes.
    pub origin: Origin,
    /// The node that it describes; `None` for the deciding node or the partition.
    pub node: Option<NodeId>,
    /// Its field, if it comes from the message being handled.
    pub field: Option<&'static str>,
}

/// An operand's value or a decision's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Value {
    /// The node has no such value.
    Unknown,
    /// Yes or no.
    Boolean(bool),
    /// A count, a version or a sequence number.
    Number(u64),
    /// An offset.
    Offset(Offset),
    /// A leader epoch.
    Epoch(LeaderEpoch),
    /// A duration.
    Span(Span),
    /// A node.
    Node(NodeId),
    /// A set of nodes.
    Nodes(NodeList),
}

/// What an operand describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A log end offset.
    LogEnd,
    /// The epoch of a log's last record, or of the record being compared.
    LastEpoch,
    /// A follower's log end offset as its leader knows it; in Raft, its match index.
    FetchOffset,
    /// A high watermark.
    HighWatermark,
    /// The first offset of the leader's epoch.
    EpochStart,
    /// The offset at which an epoch ends in a log.
    EpochEnd,
    /// The offset after a batch.
    BatchEnd,
    /// The highest offset that a majority has reached.
    MajorityOffset,
    /// The size of the ISR, or whether a node is in it.
    Isr,
    /// The ISR that the leader has proposed.
    ProposedIsr,
    /// Whether a node is in the ELR.
    Elr,
    /// The known leader or controller.
    Leader,
    /// A leader epoch.
    Epoch,
    /// A partition epoch, or the version of its znode.
    PartitionEpoch,
    /// The epoch of a broker's registration.
    BrokerEpoch,
    /// A producer's epoch.
    ProducerEpoch,
    /// A batch's first sequence number.
    Sequence,
    /// Whom the deciding node voted for, or whether a voter granted its vote.
    Vote,
    /// The number of granted votes.
    Votes,
    /// The number of voters that have not refused.
    PossibleVotes,
    /// The size of a majority.
    Majority,
    /// Whether the metadata lists a broker as available.
    Liveness,
    /// The number of voters that the leader is in contact with, including itself.
    Reachable,
    /// The time since the last contact.
    LastContact,
    /// The time since a follower last had the leader's whole log.
    LastCaughtUp,
    /// The last metadata offset that a broker has applied.
    MetadataOffset,
    /// The offset of a broker's registration in the metadata log.
    Registration,
    /// The effective value of the setting with this name.
    Setting(&'static str),
}

impl Origin {
    /// The name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Origin::LogEnd => "logEnd",
            Origin::LastEpoch => "lastEpoch",
            Origin::FetchOffset => "fetchOffset",
            Origin::HighWatermark => "highWatermark",
            Origin::EpochStart => "epochStart",
            Origin::EpochEnd => "epochEnd",
            Origin::BatchEnd => "batchEnd",
            Origin::MajorityOffset => "majorityOffset",
            Origin::Isr => "isr",
            Origin::ProposedIsr => "proposedIsr",
            Origin::Elr => "elr",
            Origin::Leader => "leader",
            Origin::Epoch => "epoch",
            Origin::PartitionEpoch => "partitionEpoch",
            Origin::BrokerEpoch => "brokerEpoch",
            Origin::ProducerEpoch => "producerEpoch",
            Origin::Sequence => "sequence",
            Origin::Vote => "vote",
            Origin::Votes => "votes",
            Origin::PossibleVotes => "possibleVotes",
            Origin::Majority => "majority",
            Origin::Liveness => "liveness",
            Origin::Reachable => "reachable",
            Origin::LastContact => "lastContact",
            Origin::LastCaughtUp => "lastCaughtUp",
            Origin::MetadataOffset => "metadataOffset",
            Origin::Registration => "registration",
            Origin::Setting(name) => name,
        }
    }

    #[inline(never)]
    pub(crate) fn is(self, value: impl Into<Value>) -> Operand {
        Operand { value: value.into(), origin: self, node: None, field: None }
    }
}

impl Operand {
    pub(crate) fn of(self, node: NodeId) -> Operand {
        Operand { node: Some(node), ..self }
    }

    /// Marks a value from the message being handled. By default it describes the decision's subject.
    pub(crate) fn in_field(self, field: &'static str) -> Operand {
        Operand { field: Some(field), ..self }
    }
}

macro_rules! conversions {
    ($($type:ty => $variant:ident),+) => {
        $(impl From<$type> for Value {
            fn from(value: $type) -> Value {
                Value::$variant(value.into())
            }
        })+
    };
}

conversions!(bool => Boolean, u16 => Number, u32 => Number, u64 => Number, Offset => Offset);
conversions!(LeaderEpoch => Epoch, Span => Span, NodeId => Node, NodeList => Nodes);

impl<T: Into<Value>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Value {
        value.map_or(Value::Unknown, Into::into)
    }
}
