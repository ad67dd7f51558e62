//! Controller-to-broker requests in ZooKeeper mode, and a broker's request for a controlled shutdown.
//!
//! Source: `LeaderAndIsrRequest.json`, `UpdateMetadataRequest.json`, `StopReplicaRequest.json`,
//! `ControlledShutdownRequest.json`.

use super::{Api, ErrorCode};
use crate::id::{BrokerEpoch, LeaderEpoch, NodeId, PartitionEpoch, Text, TopicId, TopicPartition};
use crate::znode::{PartitionState, ReplicaAssignment};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The sender and epochs included in every controller request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ControllerStamp {
    /// The sending controller.
    pub controller: NodeId,
    /// The controller's epoch.
    pub controller_epoch: u32,
    /// The broker epoch of the intended recipient (KIP-380); `None` before 2.2.
    pub broker_epoch: Option<BrokerEpoch>,
}

/// A partition's state, as sent by the controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PartitionInfo {
    /// The partition.
    pub partition: TopicPartition,
    /// The leader, leader epoch and ISR.
    pub state: PartitionState,
    /// The znode's version ("zkVersion").
    pub partition_epoch: PartitionEpoch,
    /// The replica assignment.
    pub assignment: ReplicaAssignment,
    /// `IsNew`: whether the partition was just created.
    pub is_new: bool,
}

/// `LeaderAndIsr`: tells a broker which partitions to lead and which to follow.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LeaderAndIsrRequest {
    /// The sender and epochs.
    pub stamp: ControllerStamp,
    /// `Type` FULL: the first request to a newly started broker lists all its partitions, so any others are strays.
    pub full: bool,
    /// The state of each partition.
    pub partitions: Vec<PartitionInfo>,
}

/// `UpdateMetadata`: the metadata that a broker should serve to clients.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct UpdateMetadataRequest {
    /// The sender and epochs.
    pub stamp: ControllerStamp,
    /// The changed partitions, or all partitions for a newly started broker. A partition that is being deleted has no
    /// leader and is listed in [`UpdateMetadataRequest::deleted`].
    pub partitions: Arc<Vec<PartitionInfo>>,
    /// Partitions that are being deleted (`LEADER_DURING_DELETE`).
    pub deleted: Vec<TopicPartition>,
    /// Topic names by id.
    pub topics: Vec<(TopicId, Text)>,
    /// All live brokers, with their racks and epochs.
    pub live_brokers: Vec<(NodeId, Option<char>, BrokerEpoch)>,
}

/// `StopReplica`: tells a broker to stop replicating partitions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct StopReplicaRequest {
    /// The sender and epochs.
    pub stamp: ControllerStamp,
    /// Each partition, its leader epoch (KIP-570, `None` before 2.6), and whether to delete its log.
    pub partitions: Vec<(TopicPartition, Option<LeaderEpoch>, bool)>,
}

/// `ControlledShutdown`: a broker asks to shut down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ControlledShutdownRequest {
    /// The broker that is shutting down.
    pub broker: NodeId,
    /// Its broker epoch; `None` before 2.2.
    pub broker_epoch: Option<BrokerEpoch>,
}

/// A message between a broker and the controller in ZooKeeper mode.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ControlMessage {
    /// See [`LeaderAndIsrRequest`].
    LeaderAndIsrRequest(LeaderAndIsrRequest),
    /// The top-level error and the error for each partition.
    LeaderAndIsrResponse(ErrorCode, Vec<(TopicPartition, ErrorCode)>),
    /// See [`UpdateMetadataRequest`].
    UpdateMetadataRequest(UpdateMetadataRequest),
    /// The response to `UpdateMetadata`.
    UpdateMetadataResponse(ErrorCode),
    /// See [`StopReplicaRequest`].
    StopReplicaRequest(StopReplicaRequest),
    /// The top-level error and the error for each partition.
    StopReplicaResponse(ErrorCode, Vec<(TopicPartition, ErrorCode)>),
    /// See [`ControlledShutdownRequest`].
    ControlledShutdownRequest(ControlledShutdownRequest),
    /// The partitions that the broker still leads. It may stop once there are none.
    ControlledShutdownResponse(ErrorCode, Vec<TopicPartition>),
}

impl ControlMessage {
    /// Kafka's API name.
    pub(crate) const fn api(&self) -> &'static str {
        let api = match self {
            ControlMessage::LeaderAndIsrRequest(_) | ControlMessage::LeaderAndIsrResponse(..) => {
                Api::LeaderAndIsr
            }
            ControlMessage::UpdateMetadataRequest(_) | ControlMessage::UpdateMetadataResponse(_) => {
                Api::UpdateMetadata
            }
            ControlMessage::StopReplicaRequest(_) | ControlMessage::StopReplicaResponse(..) => {
                Api::StopReplica
            }
            ControlMessage::ControlledShutdownRequest(_) | ControlMessage::ControlledShutdownResponse(..) => {
                Api::ControlledShutdown
            }
        };
        api.name()
    }

    /// Whether it is a request.
    pub const fn is_request(&self) -> bool {
        matches!(
            self,
            ControlMessage::LeaderAndIsrRequest(_)
                | ControlMessage::UpdateMetadataRequest(_)
                | ControlMessage::StopReplicaRequest(_)
                | ControlMessage::ControlledShutdownRequest(_)
        )
    }
}
