//! The messages, named after Kafka's APIs, and Kafka's error codes.
//!
//! A request and its response are separate variants of one enum, and fields follow the names in Kafka's schemas. Fields
//! that cannot be wrong in a simulated cluster (cluster id, endpoints, throttle time) are left out.

#[macro_use]
mod apis;
mod broker;
mod control;
mod epochs;
mod error;
mod external;
mod group;
mod message;
mod producer_id;
mod quorum;
mod raft;
mod transaction;
mod zookeeper;

pub use apis::Api;
pub use broker::{
    AssignReplicasToDirsRequest, BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest,
    BrokerRegistrationResponse,
};
pub use control::*;

pub use epochs::{
    EpochEndAnswer, OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse, OffsetForLeaderPartition,
};
pub use error::ErrorCode;
pub use group::*;
pub use message::{Family, Message};
pub use producer_id::{AllocateProducerIdsRequest, AllocateProducerIdsResponse, InitProducerIdResponse};
pub use raft::*;
pub use transaction::*;
pub use zookeeper::*;

pub use quorum::{
    AddRaftVoterRequest, ApiVersionsResponse, BeginQuorumEpochRequest, EndQuorumEpochRequest,
    FetchSnapshotRequest, FetchSnapshotResponse, MetadataFetchRequest, MetadataFetchResponse, QuorumResponse,
    RaftVoterResponse, RemoveRaftVoterRequest, UpdateRaftVoterRequest, VoteRequest, VoteResponse,
};

use crate::config::{Acks, Rack};
use crate::epochs::EpochEnd;
use crate::id::{
    BrokerEpoch, Correlation, LeaderEpoch, NodeId, NodeList, NodeVec, Offset, PartitionEpoch, Text, TopicId,
    TopicPartition,
};
use crate::record::{Entry, LeaderRecoveryState, Record, RecordAttributes};
use crate::time::{Span, Timestamp};
use alloc::boxed::Box;
use alloc::vec::Vec;
use serde::Serialize;

/// A message with its sender and recipient. The sender of a request chooses `correlation`, and the response echoes it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Envelope {
    /// The sender.
    pub from: NodeId,
    /// The recipient.
    pub to: NodeId,
    /// Matches a response to its request.
    pub correlation: Correlation,
    /// The payload.
    pub message: Message,
}

/// The data returned by a fetch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Fetched<R> {
    /// The entries starting at the fetch offset; may be empty.
    Records(Vec<Entry<R>>),
    /// `DivergingEpoch`: the logs diverge, so the fetcher must truncate and fetch again.
    Diverging(EpochEnd),
}

/// The `AlterPartition` v3 request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AlterPartitionRequest {
    /// The leader that sends the request.
    pub broker: NodeId,
    /// The sender's broker epoch.
    pub broker_epoch: BrokerEpoch,
    /// One proposal per partition.
    pub partitions: Vec<IsrProposal>,
}

/// One partition of an `AlterPartition` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct IsrProposal {
    /// The partition.
    pub partition: TopicPartition,
    /// The leader's epoch.
    pub leader_epoch: LeaderEpoch,
    /// `NewIsrWithEpochs`: the proposed ISR with each member's broker epoch (`None` is -1).
    pub new_isr: Vec<(NodeId, Option<BrokerEpoch>)>,
    /// See [`LeaderRecoveryState`].
    pub leader_recovery_state: LeaderRecoveryState,
    /// The partition epoch that the proposal is based on.
    pub partition_epoch: PartitionEpoch,
}

/// The `AlterPartition` v3 response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AlterPartitionResponse {
    /// The top-level error.
    pub error: ErrorCode,
    /// One result per partition.
    pub partitions: Vec<IsrAnswer>,
}

/// One partition of an `AlterPartition` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct IsrAnswer {
    /// The partition.
    pub partition: TopicPartition,
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The leader after the change.
    pub leader: Option<NodeId>,
    /// The leader epoch after the change.
    pub leader_epoch: LeaderEpoch,
    /// The ISR after the change.
    pub isr: NodeList,
    /// See [`LeaderRecoveryState`].
    pub leader_recovery_state: LeaderRecoveryState,
    /// The partition epoch after the change.
    pub partition_epoch: PartitionEpoch,
}

/// The kind of sender of a fetch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Fetcher {
    /// A follower: `ReplicaState{replicaId, replicaEpoch}`; epoch `None` is -1.
    Replica(NodeId, Option<BrokerEpoch>),
    /// A consumer.
    Consumer,
    /// A consumer with `isolation.level=read_committed`.
    ReadCommitted,
}

/// The `Fetch` request for data partitions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchRequest {
    /// Whether the sender is a follower or a consumer.
    pub fetcher: Fetcher,
    /// `MaxWaitMs`.
    pub max_wait: Span,
    /// `MinBytes`.
    pub min_records: u32,
    /// `MaxBytes`, for all partitions together. The first batch of the response may exceed it (KIP-74).
    pub max_bytes: u32,
    /// `RackId` of a consumer (KIP-392).
    pub rack: Option<Rack>,
    /// The partitions to fetch.
    pub partitions: Vec<FetchPartition>,
}

impl FetchRequest {
    /// Starts the list of partitions at a random one, so that none is starved by the size limits. Kafka instead moves a
    /// partition to the end of the list whenever it has returned data (KIP-74).
    pub(crate) fn rotate(&mut self, out: &mut crate::node::Out) {
        let first = out.pick(self.partitions.len() as u32);
        self.partitions.rotate_left(first as usize);
    }
}

/// One partition of a `Fetch` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchPartition {
    /// The partition.
    pub partition: TopicPartition,
    /// The sender's leader epoch; `None` is -1 (not checked).
    pub current_leader_epoch: Option<LeaderEpoch>,
    /// The offset to read from. For a follower, this is its log end offset.
    pub fetch_offset: Offset,
    /// The epoch of the sender's last entry; `None` is -1 (not checked).
    pub last_fetched_epoch: Option<LeaderEpoch>,
    /// The follower's log start offset.
    pub log_start_offset: Offset,
    /// `PartitionMaxBytes`.
    pub max_records: u32,
}

/// The `Fetch` response for data partitions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchResponse {
    /// One result per requested partition.
    pub partitions: Vec<FetchedPartition>,
}

/// One partition of a `Fetch` response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchedPartition {
    /// The partition.
    pub partition: TopicPartition,
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The leader's high watermark, taken before the read.
    pub high_watermark: Offset,
    /// The leader's log start offset.
    pub log_start_offset: Offset,
    /// `CurrentLeader` hint (KIP-951), with `NOT_LEADER_OR_FOLLOWER` and `FENCED_LEADER_EPOCH`.
    pub current_leader: Option<LeaderHint>,
    /// `PreferredReadReplica`: the replica that the consumer should read from. If set, there are no records (KIP-392).
    pub preferred_read_replica: Option<NodeId>,
    /// The records, or the point where the logs diverge.
    pub data: Fetched<Record>,
    /// The last stable offset and the aborted transactions.
    pub stable: FetchedTransactions,
}

impl FetchedPartition {
    /// The size of the records, without those that the cleaner removed.
    pub(crate) fn bytes(&self) -> u64 {
        let Fetched::Records(entries) = &self.data else { return 0 };
        let present = entries.iter().filter(|entry| !entry.body.marks.has(RecordAttributes::REMOVED));
        present.map(|entry| entry.body.bytes()).sum()
    }
}

/// The current leader, as known to the responding broker (KIP-951).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LeaderHint {
    /// The leader.
    pub leader: NodeId,
    /// The leader epoch.
    pub leader_epoch: LeaderEpoch,
}

/// The `Produce` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProduceRequest {
    /// `Acks`: which replicas must have the batches before the leader responds.
    pub acks: Acks,
    /// `TimeoutMs`: how long the leader may wait for the ISR.
    pub timeout: Span,
    /// At most one batch per partition.
    pub batches: Vec<ProduceBatch>,
    /// `TransactionalId`, if the producer has one.
    pub transactional_id: Option<Text>,
    /// Whether the sender represents many connections, so that this request need not wait behind its earlier ones.
    pub from_many: bool,
}

/// One partition's batch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProduceBatch {
    /// The partition.
    pub partition: TopicPartition,
    /// The records, which are appended together. Each is stamped with the producer id, epoch and sequence number from
    /// the batch header.
    pub records: Vec<Record>,
}

/// The `Produce` response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProduceResponse {
    /// One result per batch.
    pub results: Vec<ProduceResult>,
}

/// The result for one batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProduceResult {
    /// The partition.
    pub partition: TopicPartition,
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The offset of the batch's first record, if it was appended.
    pub base_offset: Option<Offset>,
    /// The current leader, if it is another broker (KIP-951).
    pub current_leader: Option<LeaderHint>,
    /// The log start offset, if the broker has the log. It tells a producer whether its earlier records were deleted.
    pub log_start: Option<Offset>,
}

/// The `Metadata` response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct MetadataResponse {
    /// The live (unfenced) brokers.
    pub brokers: NodeVec,
    /// Topics by id, with their names.
    pub topics: Vec<(TopicId, Text)>,
    /// Every partition.
    pub partitions: Vec<PartitionMetadata>,
}

/// One partition as clients see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PartitionMetadata {
    /// The partition.
    pub partition: TopicPartition,
    /// The leader, if the partition has a live one.
    pub leader: Option<NodeId>,
    /// The leader epoch; `None` (-1) if unknown.
    pub leader_epoch: Option<LeaderEpoch>,
}

/// Selects an offset in a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum OffsetSpec {
    /// `EARLIEST`: the log start offset.
    Earliest,
    /// `LATEST`: the high watermark for a consumer, the log end offset for a follower.
    Latest,
    /// The first record, by offset, whose timestamp is at least this.
    At(Timestamp),
    /// `MAX_TIMESTAMP`: the first record with the largest timestamp (KIP-734).
    MaxTimestamp,
    /// `EARLIEST_LOCAL`: the first offset on the leader's own disk (KIP-405).
    EarliestLocal,
}

/// The `ListOffsets` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ListOffsetsRequest {
    /// Whether the sender is a follower or a consumer.
    pub fetcher: Fetcher,
    /// The partition.
    pub partition: TopicPartition,
    /// The sender's leader epoch; `None` is -1 (not checked).
    pub current_leader_epoch: Option<LeaderEpoch>,
    /// The offset to look up.
    pub offset: OffsetSpec,
}

/// The `ListOffsets` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ListOffsetsResponse {
    /// The partition.
    pub partition: TopicPartition,
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The requested offset.
    pub offset: Offset,
    /// The offset that was looked up.
    pub which: OffsetSpec,
    /// For a lookup by time, the timestamp of the record at `offset`; [`Timestamp::NONE`] if no record matches.
    pub timestamp: Timestamp,
    /// For `EARLIEST_LOCAL`, the leader epoch of `offset`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader_epoch: Option<LeaderEpoch>,
}

impl ListOffsetsResponse {
    /// The offset that was found; `None` if a lookup by time matched no record.
    pub const fn found(&self) -> Option<Offset> {
        match self.which {
            OffsetSpec::At(_) | OffsetSpec::MaxTimestamp if self.timestamp.is_none() => None,
            _ => Some(self.offset),
        }
    }
}
