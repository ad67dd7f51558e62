//! Consumer group messages: coordinator discovery, the classic protocol, KIP-848 and committed offsets.
//!
//! The coordinator of a classic group never inspects the metadata that members exchange; here that metadata is a
//! [`Subscription`] rather than bytes. Topics and partitions are identified by id.
//!
//! Left out: protocol types other than `consumer`, subscriptions by regular expression, racks, batched versions
//! (several groups, several leaving members), and the timestamps of offsets.

use super::ErrorCode;
pub use crate::config::Strategy;
use crate::id::{LeaderEpoch, NodeId, Offset, Text, TopicId, TopicPartition};
use crate::sequence::ProducerIdAndEpoch;
use crate::short::ShortMap;
use crate::time::Span;
use alloc::vec::Vec;
use serde::Serialize;

apis! {
    /// A consumer group message.
    GroupMessage;
    /// Asks any broker for the coordinator of this group.
    FindCoordinator: FindCoordinatorRequest(Text), FindCoordinatorResponse(FindCoordinatorResponse);
    /// Classic: a member joins or rejoins.
    JoinGroup: JoinGroupRequest(JoinGroupRequest), JoinGroupResponse(JoinGroupResponse);
    /// Classic: a member requests its assignment. The leader's request carries the whole group's assignment.
    SyncGroup: SyncGroupRequest(SyncGroupRequest), SyncGroupResponse(SyncGroupResponse);
    /// Classic: a member reports that it is alive.
    Heartbeat: HeartbeatRequest(HeartbeatRequest), HeartbeatResponse(ErrorCode);
    /// Classic: a member leaves.
    LeaveGroup: LeaveGroupRequest(LeaveGroupRequest), LeaveGroupResponse(ErrorCode);
    /// KIP-848: a member reports its state and receives its assignment.
    ConsumerGroupHeartbeat: ConsumerGroupHeartbeatRequest(ConsumerGroupHeartbeatRequest),
        ConsumerGroupHeartbeatResponse(ConsumerGroupHeartbeatResponse);
    /// A member commits its offsets.
    OffsetCommit: OffsetCommitRequest(OffsetCommitRequest), OffsetCommitResponse(ErrorCode);
    /// A member fetches the group's committed offsets.
    OffsetFetch: OffsetFetchRequest(OffsetFetchRequest), OffsetFetchResponse(OffsetFetchResponse);
    /// A member commits its offsets as part of a transaction (KIP-447).
    TxnOffsetCommit: TxnOffsetCommitRequest(TxnOffsetCommitRequest), TxnOffsetCommitResponse(ErrorCode);
    /// An administrator deletes some of a group's committed offsets (KIP-496).
    OffsetDelete: OffsetDeleteRequest(OffsetDeleteRequest), OffsetDeleteResponse(OffsetDeleteResponse);
}

/// How the coordinator assigns partitions (`group.consumer.assignors`, `group.remote.assignor`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum ServerAssignor {
    /// `UniformAssignor`: spreads partitions evenly while moving as few as possible.
    #[default]
    Uniform,
    /// `RangeAssignor`: assigns a contiguous range of each topic.
    Range,
}

impl ServerAssignor {
    /// All assignors.
    pub const ALL: [ServerAssignor; 2] = [ServerAssignor::Uniform, ServerAssignor::Range];

    /// The assignor's name in `group.remote.assignor`.
    pub const fn name(self) -> &'static str {
        match self {
            ServerAssignor::Uniform => "uniform",
            ServerAssignor::Range => "range",
        }
    }
}

/// The metadata that a classic member sends to the group leader (`ConsumerProtocolSubscription`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Subscription {
    /// `Topics`.
    pub topics: Vec<TopicId>,
    /// `OwnedPartitions`, sent with the cooperative and sticky strategies.
    pub owned: Vec<TopicPartition>,
    /// `GenerationId`: the generation in which those partitions were assigned.
    pub generation: u32,
}

/// The `FindCoordinator` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FindCoordinatorResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The leader of the group's partition of `__consumer_offsets`.
    pub coordinator: Option<NodeId>,
}

/// The `JoinGroup` request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct JoinGroupRequest {
    /// `GroupId`.
    pub group: Text,
    /// `MemberId`; empty the first time.
    pub member: Text,
    /// `GroupInstanceId` of a static member.
    pub instance: Option<Text>,
    /// `SessionTimeoutMs`.
    pub session_timeout: Span,
    /// `RebalanceTimeoutMs`.
    pub rebalance_timeout: Span,
    /// `Protocols`: the supported strategies in order of preference, each with its metadata.
    pub protocols: Vec<(Strategy, Subscription)>,
    /// Whether the response may be `MEMBER_ID_REQUIRED` (version 4 and later, KIP-394).
    pub requires_known_member: bool,
}

/// The `JoinGroup` response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct JoinGroupResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// `GenerationId`.
    pub generation: u32,
    /// `ProtocolName`.
    pub protocol: Option<Strategy>,
    /// `Leader`.
    pub leader: Text,
    /// `MemberId`.
    pub member: Text,
    /// `SkipAssignment` (KIP-814): the member leads the group, but the current assignment stays.
    pub skip_assignment: bool,
    /// `Members` with their instance ids and metadata; only the leader gets them.
    pub members: Vec<(Text, Option<Text>, Subscription)>,
}

/// The `SyncGroup` request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct SyncGroupRequest {
    /// `GroupId`.
    pub group: Text,
    /// `GenerationId`.
    pub generation: u32,
    /// `MemberId`.
    pub member: Text,
    /// `GroupInstanceId`.
    pub instance: Option<Text>,
    /// `Assignments`: each member's partitions; sent only by the leader.
    pub assignments: Vec<(Text, Vec<TopicPartition>)>,
}

/// The `SyncGroup` response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct SyncGroupResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// `Assignment`.
    pub assignment: Vec<TopicPartition>,
}

/// The `Heartbeat` request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct HeartbeatRequest {
    /// `GroupId`.
    pub group: Text,
    /// `GenerationId`.
    pub generation: u32,
    /// `MemberId`.
    pub member: Text,
    /// `GroupInstanceId`.
    pub instance: Option<Text>,
}

/// The `LeaveGroup` request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LeaveGroupRequest {
    /// `GroupId`.
    pub group: Text,
    /// `MemberId`.
    pub member: Text,
    /// `GroupInstanceId`.
    pub instance: Option<Text>,
}

/// The member epoch of a KIP-848 group, as sent on the wire.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum MemberEpoch {
    /// 0 to join, otherwise the epoch assigned to the member.
    At(u32),
    /// -1: the member is leaving.
    Leave,
    /// -2: a static member is leaving temporarily.
    LeaveStatic,
}

/// The `ConsumerGroupHeartbeat` request. `None` fields are unchanged since the previous heartbeat.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ConsumerGroupHeartbeatRequest {
    /// `GroupId`.
    pub group: Text,
    /// `MemberId`, chosen by the member.
    pub member: Text,
    /// `MemberEpoch`.
    pub epoch: MemberEpoch,
    /// `InstanceId` of a static member.
    pub instance: Option<Text>,
    /// `RebalanceTimeoutMs`.
    pub rebalance_timeout: Option<Span>,
    /// `SubscribedTopicNames`.
    pub topics: Option<Vec<TopicId>>,
    /// `ServerAssignor`.
    pub assignor: Option<ServerAssignor>,
    /// `TopicPartitions`: the partitions that the member owns.
    pub owned: Option<Vec<TopicPartition>>,
}

/// The `ConsumerGroupHeartbeat` response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ConsumerGroupHeartbeatResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// `MemberId`.
    pub member: Text,
    /// `MemberEpoch`.
    pub epoch: MemberEpoch,
    /// `HeartbeatIntervalMs`.
    pub heartbeat_interval: Span,
    /// `Assignment`, included if it changed or if the request was a full heartbeat.
    pub assignment: Option<Vec<TopicPartition>>,
}

/// The leader epoch that was committed with an offset, by partition.
pub type CommittedEpochs = ShortMap<TopicPartition, LeaderEpoch>;

/// Identifies the metadata string of a committed offset. The coordinator never reads the string, so only the server for
/// real clients stores it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct MetadataId(pub u32);

/// The metadata that was committed with an offset, by partition.
pub type CommittedMetadata = ShortMap<TopicPartition, MetadataId>;

/// The `OffsetCommit` request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetCommitRequest {
    /// `GroupId`.
    pub group: Text,
    /// `GenerationIdOrMemberEpoch`; `None` (-1) for a client that is not a group member.
    pub generation: Option<u32>,
    /// `MemberId`.
    pub member: Text,
    /// `GroupInstanceId`.
    pub instance: Option<Text>,
    /// Partitions and the next offset to read in each.
    pub offsets: Vec<(TopicPartition, Offset)>,
    /// `CommittedLeaderEpoch`: the epoch of the last consumed record, if the client provides it (KIP-320).
    #[serde(serialize_with = "pairs::serialize")]
    pub epochs: CommittedEpochs,
    /// `CommittedMetadata`, for the partitions where it is not empty.
    #[serde(serialize_with = "pairs::serialize")]
    pub metadata: CommittedMetadata,
}

/// The `TxnOffsetCommit` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TxnOffsetCommitRequest {
    /// The fields shared with `OffsetCommit`.
    pub commit: OffsetCommitRequest,
    /// `TransactionalId`.
    pub id: Text,
    /// `ProducerId` and `ProducerEpoch`.
    pub producer: ProducerIdAndEpoch,
    /// Whether the request version is below 5; see [`EndTxnRequest`](super::EndTxnRequest).
    pub same_epoch: bool,
}

/// The `OffsetFetch` request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetFetchRequest {
    /// `GroupId`.
    pub group: Text,
    /// `MemberId` and `MemberEpoch`; checked in KIP-848 groups only.
    pub member: Option<(Text, u32)>,
    /// The partitions to fetch offsets for.
    pub partitions: Vec<TopicPartition>,
}

/// The `OffsetFetch` response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetFetchResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The committed offset of each partition; `None` is -1.
    pub offsets: Vec<(TopicPartition, Option<Offset>)>,
    /// `CommittedLeaderEpoch`, for the partitions that have one.
    pub epochs: CommittedEpochs,
    /// `Metadata`, for the partitions where it is not empty.
    pub metadata: CommittedMetadata,
}

/// The `OffsetDelete` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetDeleteRequest {
    /// `GroupId`.
    pub group: Text,
    /// The partitions whose offsets should be deleted.
    pub partitions: Vec<TopicPartition>,
}

/// The `OffsetDelete` response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetDeleteResponse {
    /// The error code for the whole request, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The partitions that failed with `GROUP_SUBSCRIBED_TO_TOPIC`. The others no longer have an offset.
    pub subscribed: Vec<TopicPartition>,
}

/// Serializes a map as a list of pairs. Actions contain requests, and JSON cannot have partitions as keys.
mod pairs {
    use super::{ShortMap, TopicPartition};
    use serde::{Serialize, Serializer};

    type Map<V> = ShortMap<TopicPartition, V>;

    pub(super) fn serialize<V: Serialize, S: Serializer>(map: &Map<V>, to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(map.iter())
    }
}
