//! The requests of external clients as older sessions record them: a series of `Copy` fragments, of which the last
//! names the API. The fields have the meanings of the same fields in [`crate::wire`].

#![allow(missing_docs, reason = "the messages document the fields")]

use crate::config::{Acks, Strategy};
use crate::id::{LeaderEpoch, Offset, Text, TopicId, TopicPartition};
use crate::sequence::{ProducerIdAndEpoch, Sequence};
use crate::time::Span;
use crate::wire::{MemberEpoch, OffsetSpec, ServerAssignor};
use serde::Serialize;

/// Consecutive records in a batch that have the same key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
#[deprecated(note = "send a `wire::Message` with `Command::Request`")]
pub struct GuestRecords {
    pub partition: TopicPartition,
    pub first: u32,
    pub count: u32,
    pub key: Text,
    pub producer: ProducerIdAndEpoch,
    pub sequence: Sequence,
}

/// The fields of a KIP-848 heartbeat, except for its lists. `None` and `false` mean unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
#[deprecated(note = "send a `wire::Message` with `Command::Request`")]
pub struct GuestHeartbeat {
    pub epoch: MemberEpoch,
    pub rebalance_timeout: Option<Span>,
    pub assignor: Option<ServerAssignor>,
    pub tells_topics: bool,
    pub tells_owned: bool,
}

/// A request, or a fragment of the next request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
#[deprecated(note = "send a `wire::Message` with `Command::Request`")]
pub enum GuestRequest {
    Records(GuestRecords),
    Produce { acks: Acks, timeout: Span },
    Position { partition: TopicPartition, offset: Offset, epoch: Option<LeaderEpoch>, most: u32 },
    Fetch { committed: bool },
    Metadata,
    InitProducerId,
    ListOffsets { partition: TopicPartition, offset: OffsetSpec },
    FindCoordinator(Text),
    Member { group: Text, member: Text },
    JoinGroup { session_timeout: Span, rebalance_timeout: Span, strategies: [Option<Strategy>; 4] },
    Assign { member: Text, partition: TopicPartition },
    SyncGroup { generation: u32 },
    Heartbeat { generation: u32 },
    LeaveGroup,
    Offset { partition: TopicPartition, offset: Offset },
    OffsetCommit { generation: Option<u32> },
    OffsetFetch,
    Instance(Text),
    Subscribe(TopicId),
    Owns(TopicPartition),
    ConsumerGroupHeartbeat(GuestHeartbeat),
    OffsetFetchAt { epoch: u32 },
    Transactional(GuestTransaction),
    Client(Text),
    EpochEnd { partition: TopicPartition, epoch: LeaderEpoch, current: Option<LeaderEpoch> },
}

/// A request from a transactional producer, or a fragment of one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
#[deprecated(note = "send a `wire::Message` with `Command::Request`")]
pub enum GuestTransaction {
    Of { id: Text, producer: ProducerIdAndEpoch },
    Partition(TopicPartition),
    FindCoordinator(Text),
    InitProducerId { timeout: Span },
    AddPartitionsToTxn,
    AddOffsetsToTxn(Text),
    TxnOffsetCommit { generation: Option<u32> },
    EndTxn { commit: bool },
    Version2,
}

impl GuestTransaction {
    const fn is_piece(&self) -> bool {
        let is_of = matches!(self, GuestTransaction::Of { .. } | GuestTransaction::Version2);
        is_of || matches!(self, GuestTransaction::Partition(_))
    }

    const fn api(&self) -> &'static str {
        match self {
            GuestTransaction::FindCoordinator(_) => "FindCoordinator",
            GuestTransaction::InitProducerId { .. } => "InitProducerId",
            GuestTransaction::Of { .. }
            | GuestTransaction::Partition(_)
            | GuestTransaction::Version2
            | GuestTransaction::AddPartitionsToTxn => "AddPartitionsToTxn",
            GuestTransaction::AddOffsetsToTxn(_) => "AddOffsetsToTxn",
            GuestTransaction::TxnOffsetCommit { .. } => "TxnOffsetCommit",
            GuestTransaction::EndTxn { .. } => "EndTxn",
        }
    }
}

impl GuestRequest {
    pub const fn is_piece(&self) -> bool {
        match self {
            GuestRequest::Records(_)
            | GuestRequest::Position { .. }
            | GuestRequest::Member { .. }
            | GuestRequest::Assign { .. }
            | GuestRequest::Offset { .. }
            | GuestRequest::Instance(_)
            | GuestRequest::Subscribe(_)
            | GuestRequest::Owns(_)
            | GuestRequest::Client(_) => true,
            GuestRequest::Transactional(said) => said.is_piece(),
            _ => false,
        }
    }

    pub const fn api(&self) -> &'static str {
        match self {
            GuestRequest::Records(_) | GuestRequest::Produce { .. } => "Produce",
            GuestRequest::Position { .. } | GuestRequest::Fetch { .. } => "Fetch",
            GuestRequest::Metadata | GuestRequest::Client(_) => "Metadata",
            GuestRequest::InitProducerId => "InitProducerId",
            GuestRequest::ListOffsets { .. } => "ListOffsets",
            GuestRequest::EpochEnd { .. } => "OffsetForLeaderEpoch",
            GuestRequest::FindCoordinator(_) => "FindCoordinator",
            GuestRequest::JoinGroup { .. } | GuestRequest::Subscribe(_) | GuestRequest::Owns(_) => {
                "JoinGroup"
            }
            GuestRequest::Assign { .. } | GuestRequest::SyncGroup { .. } => "SyncGroup",
            GuestRequest::Member { .. } | GuestRequest::Instance(_) | GuestRequest::Heartbeat { .. } => {
                "Heartbeat"
            }
            GuestRequest::ConsumerGroupHeartbeat(_) => "ConsumerGroupHeartbeat",
            GuestRequest::LeaveGroup => "LeaveGroup",
            GuestRequest::Offset { .. } | GuestRequest::OffsetCommit { .. } => "OffsetCommit",
            GuestRequest::OffsetFetch | GuestRequest::OffsetFetchAt { .. } => "OffsetFetch",
            GuestRequest::Transactional(said) => said.api(),
        }
    }
}
