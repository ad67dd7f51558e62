//! ISR changes that the leader writes directly to ZooKeeper, without the controller (up to 2.6).
//!
//! This module prepares the writes and handles their results; the broker performs them. Invariant: a write is
//! conditional on the znode version that the leader knows. A different version means that another node changed the
//! partition. The leader then skips the change, keeps its ISR and retries at the next opportunity, until a LeaderAndIsr
//! corrects it. A deposed leader therefore cannot change an ISR.
//! Source: `Partition.expandIsr`, `shrinkIsr`, `maybeUpdateIsrAndVersion` (2.3), `ReplicationUtils.updateLeaderAndIsr`.
//!
//! Left out: Kafka locks the partition until ZooKeeper responds, which blocks produces and fetches. Here they continue,
//! using every replica that could be in the ISR under either outcome.

use super::alter::is_still_pending;
use super::manager::ReplicaManager;
use crate::decision::report;
use crate::id::{PartitionEpoch, TopicPartition};
use crate::metadata::image::Image;
use crate::mode::MetadataPlane;
use crate::node::Out;
use crate::note::Note;
use crate::record::LeaderRecoveryState;
use crate::time::Time;
use crate::wire::{ErrorCode, IsrAnswer};
use crate::znode::PartitionState;
use alloc::vec::Vec;
use serde::Serialize;

/// A state znode that a leader wants to write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct IsrWrite {
    /// The partition.
    pub partition: TopicPartition,
    /// The new content: the current leader and leader epoch, the epoch of the controller that chose them, and the ISR.
    pub state: PartitionState,
    /// The expected znode version.
    pub version: PartitionEpoch,
}

impl ReplicaManager {
    /// Whether leaders write ISR changes themselves (`ZkIsrManager`) instead of asking the controller.
    pub(super) fn writes_isr(&self) -> bool {
        matches!(self.plane, MetadataPlane::ZooKeeper) && !self.settings.features.alter_isr
    }

    /// Takes the writes that are due. Each must be completed with [`ReplicaManager::on_isr_written`].
    pub fn take_isr_writes(&mut self) -> Vec<IsrWrite> {
        let mut writes = Vec::new();
        if !self.writes_isr() {
            return writes;
        }
        for (id, item) in self.alter.items.iter_mut().filter(|(_, item)| !item.sent) {
            item.sent = true;
            let controller_epoch = self.partitions.get(id).map_or(0, |partition| partition.controller_epoch);
            let state = PartitionState {
                leader: Some(self.me),
                leader_epoch: item.proposal.leader_epoch,
                isr: item.state.proposed_in(&self.settings.features),
                controller_epoch,
                recovery: LeaderRecoveryState::Recovered,
            };
            writes.push(IsrWrite { partition: *id, state, version: item.proposal.partition_epoch });
        }
        writes
    }

    /// Handles ZooKeeper's response: the new znode version, or an error. Returns whether the ISR changed.
    pub fn on_isr_written(
        &mut self,
        now: Time,
        image: &Image,
        write: &IsrWrite,
        version: Result<PartitionEpoch, ErrorCode>,
        out: &mut Out,
    ) -> bool {
        let id = write.partition;
        report!(begin(Procedure::IsrWrite, Some(id)).subject(Some(self.me)));
        report!(check(
            Question::ZnodeWritten,
            None,
            Some(version.is_ok()),
            &[PartitionEpoch.is(write.version.0)]
        ));
        match version {
            Ok(_) => report!(finish(Conclusion::IsrAccepted)),
            Err(error) => report!(refuse(Conclusion::IsrRefused, error)),
        }
        let Some(item) = self.alter.items.get(&id).filter(|item| item.sent).cloned() else {
            return version.is_ok();
        };
        self.alter.items.remove(&id);
        let Some(partition) =
            self.partitions.get_mut(&id).filter(|partition| is_still_pending(partition, &item))
        else {
            return version.is_ok();
        };
        let partition_epoch = match version {
            Ok(partition_epoch) => partition_epoch,
            Err(error) => {
                out.note(Note::IsrChangeRejected { partition: id, error });
                partition.roll_back_isr();
                return false;
            }
        };
        let PartitionState { leader, leader_epoch, isr, recovery: leader_recovery_state, .. } = write.state;
        let error = ErrorCode::None;
        let answer = IsrAnswer {
            partition: id,
            error,
            leader,
            leader_epoch,
            isr,
            leader_recovery_state,
            partition_epoch,
        };
        if partition.accept_isr(&answer, out) {
            self.reconsider_hw(now, image, id, out);
            self.serve_held_back(now, image, out);
        }
        true
    }
}
