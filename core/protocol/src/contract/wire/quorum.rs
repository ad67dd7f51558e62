//! Messages of the metadata quorum.

use super::{ErrorCode, Fetched};
use crate::id::{LeaderEpoch, NodeId, NodeList, Offset, ReplicaKey, SnapshotId};
use crate::record::MetadataRecord;
use crate::time::Span;
use crate::voters::Voter;
use alloc::vec::Vec;
use serde::Serialize;

/// The `Vote` v2 request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct VoteRequest {
    /// `ReplicaEpoch`: the current epoch for a pre-vote, or the next epoch for a vote.
    pub replica_epoch: LeaderEpoch,
    /// `ReplicaId`, `ReplicaDirectoryId`: the candidate.
    pub replica: ReplicaKey,
    /// `VoterId`, `VoterDirectoryId`: the intended recipient.
    pub voter: ReplicaKey,
    /// `LastOffsetEpoch`: the epoch of the last batch in the candidate's log; `None` if the log is empty.
    pub last_offset_epoch: Option<LeaderEpoch>,
    /// `LastOffset`: the candidate's log end offset.
    pub last_offset: Offset,
    /// Whether this is a pre-vote.
    pub pre_vote: bool,
}

/// The `Vote` v2 response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct VoteResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The leader known to the responding replica.
    pub leader: Option<NodeId>,
    /// The responding replica's epoch.
    pub epoch: LeaderEpoch,
    /// Whether the vote was granted.
    pub vote_granted: bool,
}

/// The `BeginQuorumEpoch` v1 request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BeginQuorumEpochRequest {
    /// The new leader.
    pub leader: NodeId,
    /// The new leader's epoch.
    pub leader_epoch: LeaderEpoch,
    /// The intended recipient.
    pub voter: ReplicaKey,
}

/// The `EndQuorumEpoch` v1 request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct EndQuorumEpochRequest {
    /// The leader that is stepping down.
    pub leader: NodeId,
    /// The epoch that is ending.
    pub leader_epoch: LeaderEpoch,
    /// `PreferredCandidates`: the other voters, most up-to-date first.
    pub preferred_candidates: NodeList,
}

/// The response to `BeginQuorumEpoch` and `EndQuorumEpoch`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct QuorumResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The leader known to the responding replica.
    pub leader: Option<NodeId>,
    /// The responding replica's epoch.
    pub epoch: LeaderEpoch,
}

/// The `Fetch` request for `__cluster_metadata-0`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct MetadataFetchRequest {
    /// `ReplicaId`, `ReplicaDirectoryId`.
    pub replica: ReplicaKey,
    /// `CurrentLeaderEpoch`: the sender's epoch.
    pub current_leader_epoch: LeaderEpoch,
    /// `FetchOffset`: the sender's log end offset.
    pub fetch_offset: Offset,
    /// `LastFetchedEpoch`: the epoch of the sender's last entry; `None` if the log is empty.
    pub last_fetched_epoch: Option<LeaderEpoch>,
    /// `MaxWaitMs`.
    pub max_wait: Span,
    /// `HighWatermark` (v18, KIP-1166); `None` if not sent.
    pub high_watermark: Option<Offset>,
}

/// The `Fetch` response for `__cluster_metadata-0`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct MetadataFetchResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The leader known to the responding replica.
    pub leader: Option<NodeId>,
    /// The responding replica's epoch.
    pub epoch: LeaderEpoch,
    /// The leader's high watermark; `None` while unknown.
    pub high_watermark: Option<Offset>,
    /// The records, or the point where the logs diverge.
    pub data: Fetched<MetadataRecord>,
    /// `SnapshotId`: the snapshot to fetch instead, because the log does not go back far enough.
    pub snapshot: Option<SnapshotId>,
}

/// The `FetchSnapshot` request (KIP-630).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchSnapshotRequest {
    /// `ReplicaId`, `ReplicaDirectoryId`.
    pub replica: ReplicaKey,
    /// `CurrentLeaderEpoch`: the sender's epoch.
    pub current_leader_epoch: LeaderEpoch,
    /// `SnapshotId`: the snapshot to fetch.
    pub snapshot: SnapshotId,
    /// `Position`: the number of records that the sender already has.
    pub position: i64,
    /// `MaxBytes`, counted in records.
    pub max_records: u32,
}

/// The `FetchSnapshot` response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchSnapshotResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The leader known to the responding replica.
    pub leader: Option<NodeId>,
    /// The responding replica's epoch.
    pub epoch: LeaderEpoch,
    /// `SnapshotId`: the requested snapshot.
    pub snapshot: SnapshotId,
    /// `Size`: the number of records in the whole snapshot.
    pub size: u32,
    /// `Position`: where this chunk starts.
    pub position: i64,
    /// `UnalignedRecords`: the records in this chunk.
    pub records: Vec<MetadataRecord>,
}

/// The `AddRaftVoter` v1 request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AddRaftVoterRequest {
    /// `VoterId`, `VoterDirectoryId`, `Listeners`: the voter to add.
    pub voter: Voter,
    /// `AckWhenCommitted` (KIP-1186): whether the response waits until the new voter set is committed.
    pub ack_when_committed: bool,
}

/// The `RemoveRaftVoter` v0 request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RemoveRaftVoterRequest {
    /// `VoterId`, `VoterDirectoryId`: the voter to remove.
    pub voter: ReplicaKey,
}

/// The `UpdateRaftVoter` v0 request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct UpdateRaftVoterRequest {
    /// `CurrentLeaderEpoch`: the sender's epoch.
    pub current_leader_epoch: LeaderEpoch,
    /// `VoterId`, `VoterDirectoryId`, `Listeners`: the sender's current details.
    pub voter: Voter,
}

/// The response to `AddRaftVoter` and `RemoveRaftVoter`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RaftVoterResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
}

/// The `ApiVersions` response, reduced to the fields that a leader needs from a new voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ApiVersionsResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// `SupportedFeatures`: the minimum and maximum supported `kraft.version`.
    pub kraft_version: (u16, u16),
}
