//! A broker's membership: registration, heartbeats, and the log directory of its replicas.

use super::ErrorCode;
use crate::config::Rack;
use crate::directories::LogDirSet;
use crate::id::{BrokerEpoch, DirectoryId, Incarnation, NodeId, Offset, TopicPartition};
use alloc::vec::Vec;
use serde::Serialize;

/// The `BrokerRegistration` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BrokerRegistrationRequest {
    /// The broker that is registering.
    pub broker: NodeId,
    /// `IncarnationId`: identifies this run of the process.
    pub incarnation: Incarnation,
    /// `PreviousBrokerEpoch` (v3): from the clean-shutdown file, if there is one.
    pub previous_broker_epoch: Option<BrokerEpoch>,
    /// `Rack`: the broker's `broker.rack`.
    pub rack: Option<Rack>,
    /// `LogDirs`: the id of the broker's first log directory.
    pub directory: DirectoryId,
}

/// The `BrokerRegistration` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BrokerRegistrationResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// The broker's new epoch.
    pub broker_epoch: BrokerEpoch,
}

/// The `BrokerHeartbeat` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BrokerHeartbeatRequest {
    /// The sending broker.
    pub broker: NodeId,
    /// The sender's broker epoch.
    pub broker_epoch: BrokerEpoch,
    /// `CurrentMetadataOffset`: the last metadata offset that the broker has applied; `None` if it has applied none.
    pub current_metadata_offset: Option<Offset>,
    /// Whether the broker wants to become or stay fenced.
    pub want_fence: bool,
    /// Whether the broker wants to shut down.
    pub want_shut_down: bool,
    /// `OfflineLogDirs`: the log directories that have failed (KIP-858).
    #[serde(skip_serializing_if = "LogDirSet::is_empty")]
    pub offline_log_dirs: LogDirSet,
}

/// The `BrokerHeartbeat` response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BrokerHeartbeatResponse {
    /// The error code, or `ErrorCode::None` on success.
    pub error: ErrorCode,
    /// Whether the broker has replayed past its own registration.
    pub is_caught_up: bool,
    /// Whether the broker is fenced.
    pub is_fenced: bool,
    /// Whether the broker may shut down now.
    pub should_shut_down: bool,
}

/// The `AssignReplicasToDirs` request (KIP-858). The response is an error code.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AssignReplicasToDirsRequest {
    /// The broker that hosts the replicas.
    pub broker: NodeId,
    /// Its broker epoch.
    pub broker_epoch: BrokerEpoch,
    /// The log directory that holds them.
    pub directory: DirectoryId,
    /// The partitions whose metadata names a different directory.
    pub partitions: Vec<TopicPartition>,
    /// The index in `log.dirs` of the directory that holds them.
    pub dir: u8,
}
