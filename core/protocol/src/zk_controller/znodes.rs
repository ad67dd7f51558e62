//! How the controller writes to ZooKeeper and interprets the responses.
//!
//! Invariant: every write is wrapped in a multi that checks the `/controller_epoch` version this controller was elected
//! with. A deposed controller therefore cannot write, even before it learns of its successor (KAFKA-6082).
//! Source: `ZooKeeperClient.MultiRequest`, `KafkaZkClient.wrapRequestWithControllerEpochCheck`,
//! `unwrapResponseWithControllerEpochCheck`, `updateLeaderAndIsr`.

use super::KafkaController;
use super::context::Leadership;
use super::thread::Read;
use crate::id::{PartitionEpoch, TopicPartition};
use crate::wire::{ZkReply, ZkRequest};
use crate::znode::{Data, Op, PartitionState, Path, Stat, ZooKeeperError};

/// The result of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WriteStatus {
    /// The write succeeded.
    Done(Stat),
    /// ZooKeeper rejected the write.
    Refused(ZooKeeperError),
    /// Another controller was elected.
    Moved,
}

/// Interprets the response to one of the controller's writes.
pub(super) fn write_status(answer: &Result<ZkReply, ZooKeeperError>) -> WriteStatus {
    match answer {
        Ok(ZkReply::Done(_, stat)) => WriteStatus::Done(*stat),
        Ok(ZkReply::Multi(results)) => {
            WriteStatus::Done(results.last().map(|(_, stat)| *stat).unwrap_or_default())
        }
        Ok(ZkReply::MultiRefused(0, ZooKeeperError::BadVersion)) => WriteStatus::Moved,
        Ok(ZkReply::MultiRefused(_, error)) => WriteStatus::Refused(*error),
        Ok(ZkReply::Data(..) | ZkReply::Children(..)) => WriteStatus::Refused(ZooKeeperError::NoNode),
        Err(error) => WriteStatus::Refused(*error),
    }
}

/// Extracts a partition's state from a response, or returns `None` if it has no znode.
pub(super) fn state_of(partition: TopicPartition, answer: &Result<ZkReply, ZooKeeperError>) -> Option<Read> {
    let Ok(ZkReply::Data(Data::State(state), stat)) = answer else { return None };
    let known = Leadership { state: *state, version: PartitionEpoch(stat.version) };
    Some(Read { partition, known })
}

impl KafkaController {
    /// Builds the request for `op`, with the controller epoch check if the release has one.
    pub(super) fn guarded(&self, op: Op) -> ZkRequest {
        if self.settings.features.zk_multi {
            let check = Op::Check(Path::ControllerEpoch, self.context.epoch_version);
            ZkRequest::Multi([check, op].into())
        } else {
            ZkRequest::Write(op)
        }
    }

    /// Builds a write that replaces the state only if it has not changed since `read`.
    pub(super) fn write_state(&self, read: &Read, state: PartitionState) -> ZkRequest {
        let data = Data::State(PartitionState { controller_epoch: self.context.epoch, ..state });
        let version = Some(read.known.version.0);
        self.guarded(Op::SetData(Path::PartitionState(read.partition), data, version))
    }
}

/// Builds the requests that read these partitions' znodes.
pub(super) fn read_states(partitions: &[TopicPartition], watch: bool) -> alloc::vec::Vec<ZkRequest> {
    partitions.iter().map(|&id| ZkRequest::GetData(Path::PartitionState(id), watch)).collect()
}
