//! Messages that allocate producer ids.

use super::ErrorCode;
use crate::id::{BrokerEpoch, NodeId};
use crate::sequence::{ProducerId, ProducerIdAndEpoch};
use serde::Serialize;

/// The `InitProducerId` response. An idempotent producer's request has no fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct InitProducerIdResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The new id, with epoch 0.
    pub producer: ProducerIdAndEpoch,
}

/// The `AllocateProducerIds` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AllocateProducerIdsRequest {
    /// The broker that needs ids.
    pub broker: NodeId,
    /// The sender's broker epoch.
    pub broker_epoch: BrokerEpoch,
}

/// The `AllocateProducerIds` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AllocateProducerIdsResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// `ProducerIdStart`: the block's first id.
    pub start: ProducerId,
    /// `ProducerIdLen`: the number of ids in the block.
    pub len: u32,
}
