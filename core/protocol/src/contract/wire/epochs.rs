//! `OffsetForLeaderEpoch`: finds where an epoch ends in the leader's log.
//!
//! Before 2.8, followers send it before fetching from a new leader (KIP-101, KIP-279, KIP-320). Consumers send it to
//! detect truncation below their position (KIP-320).

use super::{ErrorCode, Fetcher};
use crate::id::{LeaderEpoch, Offset, TopicPartition};
use alloc::vec::Vec;
use serde::Serialize;

/// The `OffsetForLeaderEpoch` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetForLeaderEpochRequest {
    /// Whether the sender is a follower or a consumer.
    pub fetcher: Fetcher,
    /// The partitions and epochs to look up.
    pub partitions: Vec<OffsetForLeaderPartition>,
}

/// One partition of an `OffsetForLeaderEpoch` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetForLeaderPartition {
    /// The partition.
    pub partition: TopicPartition,
    /// The sender's leader epoch (KIP-320); `None` is -1 (not checked).
    pub current_leader_epoch: Option<LeaderEpoch>,
    /// The epoch whose end offset is requested.
    pub leader_epoch: LeaderEpoch,
}

/// The `OffsetForLeaderEpoch` response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetForLeaderEpochResponse {
    /// One result per requested partition.
    pub partitions: Vec<EpochEndAnswer>,
}

/// One partition of an `OffsetForLeaderEpoch` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct EpochEndAnswer {
    /// The partition.
    pub partition: TopicPartition,
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The largest epoch in the leader's log that does not exceed the requested epoch. `None` (-1) if it is undefined,
    /// or before 2.0, when the response had no epoch.
    pub leader_epoch: Option<LeaderEpoch>,
    /// The end offset of that epoch; `None` (-1) if the leader does not know it.
    pub end_offset: Option<Offset>,
}
