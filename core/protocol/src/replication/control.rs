//! Direct commands from a ZooKeeper-based controller to replicas: lead, follow, stop.
//!
//! A broker in ZooKeeper mode has two views. Its replicas follow LeaderAndIsr, which this module handles. Its clients
//! see the last UpdateMetadata, which is in the image.
//!
//! Invariants: a request from an older controller is rejected entirely; a partition accepts only a leader epoch higher
//! than the one it knows. Delayed or duplicate requests are therefore harmless.
//! Source: `ReplicaManager.becomeLeaderOrFollower`, `makeLeaders`, `makeFollowers`, `stopReplicas` (3.9); KAFKA-1188,
//! KIP-570.
//!
//! Left out: topic ids in the request; `KAFKA_STORAGE_ERROR` for replicas in a failed log directory; stray replicas,
//! which 3.9 removes only on a full request from a KRaft controller.

use super::manager::{Ctx, ReplicaManager};
use super::partition::{FetchState, Role};
use crate::id::{LeaderEpoch, NodeId, NodeList, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::record::PartitionRegistration;
use crate::time::Time;
use crate::wire::{ControlMessage, ErrorCode, LeaderAndIsrRequest, PartitionInfo, StopReplicaRequest};
use alloc::vec::Vec;

impl PartitionInfo {
    /// Converts this to a registration. The znode version becomes the partition epoch, and there is no ELR.
    pub const fn registration(&self) -> PartitionRegistration {
        PartitionRegistration {
            directories: crate::directories::Directories::FIRST,
            replicas: self.assignment.replicas,
            isr: self.state.isr,
            removing: self.assignment.removing,
            adding: self.assignment.adding,
            elr: NodeList::EMPTY,
            last_known_elr: NodeList::EMPTY,
            leader: self.state.leader,
            recovery: self.state.recovery,
            leader_epoch: self.state.leader_epoch,
            partition_epoch: self.partition_epoch,
        }
    }
}

impl ReplicaManager {
    /// The highest controller epoch that this broker has accepted.
    pub const fn controller_epoch(&self) -> u32 {
        self.controller_epoch
    }

    /// Whether to accept a request with this controller epoch. It is rejected once a later epoch has been seen
    /// (KAFKA-1188).
    pub(crate) fn accepts_controller(&mut self, from: NodeId, epoch: u32, out: &mut Out) -> bool {
        if epoch < self.controller_epoch && self.settings.features.controller_epoch_in_requests {
            out.note(Note::ControllerRefused { controller: from, epoch, known: self.controller_epoch });
            return false;
        }
        self.controller_epoch = epoch;
        true
    }

    /// Becomes leader or follower as the controller directs. Returns the response and the changed partitions.
    pub fn become_leader_or_follower(
        &mut self,
        now: Time,
        image: &Image,
        ctx: Ctx,
        request: &LeaderAndIsrRequest,
        out: &mut Out,
    ) -> (ControlMessage, Vec<TopicPartition>) {
        let stamp = request.stamp;
        if !self.accepts_controller(stamp.controller, stamp.controller_epoch, out) {
            let refused = ControlMessage::LeaderAndIsrResponse(ErrorCode::StaleControllerEpoch, Vec::new());
            return (refused, Vec::new());
        }
        let mut answers = Vec::with_capacity(request.partitions.len());
        let mut lead = Vec::new();
        let mut follow = Vec::new();
        for info in &request.partitions {
            let error = self.refuses(info);
            answers.push((info.partition, error));
            match info.state.leader {
                _ if !error.is_none() => {}
                Some(leader) if leader == self.me => lead.push(info),
                _ => follow.push(info),
            }
        }
        for info in &lead {
            self.make_leader(now, image, info.partition, &info.registration(), out);
            self.remember_controller(info);
        }
        for info in &follow {
            // Follow only a leader that is known to be alive; otherwise the replica keeps its current role.
            if info.state.leader.is_some_and(|leader| image.brokers.contains_key(&leader)) {
                self.make_follower(image, info.partition, &info.registration(), out);
                self.remember_controller(info);
            } else {
                self.disk.replicas.get_or_insert_with(info.partition, Default::default);
            }
        }
        self.complete_deletes(image, out);
        self.settle_fetchers(now, ctx, out);
        self.serve_held_back(now, image, out);
        let changed = lead.into_iter().chain(follow).map(|info| info.partition).collect();
        (ControlMessage::LeaderAndIsrResponse(ErrorCode::None, answers), changed)
    }

    /// The error with which this partition's new state is rejected, if any.
    fn refuses(&self, info: &PartitionInfo) -> ErrorCode {
        let known = self.partitions.get(&info.partition).map(|partition| partition.leader_epoch);
        if known.is_some_and(|known| info.state.leader_epoch <= known) {
            ErrorCode::StaleControllerEpoch
        } else if !info.assignment.replicas.contains(self.me) {
            ErrorCode::UnknownTopicOrPartition
        } else {
            ErrorCode::None
        }
    }

    fn remember_controller(&mut self, info: &PartitionInfo) {
        if let Some(partition) = self.partitions.get_mut(&info.partition) {
            partition.controller_epoch = info.state.controller_epoch;
        }
    }

    /// Stops replicas, deleting their logs if the controller requests it. Returns the response and the stopped
    /// partitions.
    pub fn stop_replicas(
        &mut self,
        now: Time,
        image: &Image,
        ctx: Ctx,
        request: &StopReplicaRequest,
        out: &mut Out,
    ) -> (ControlMessage, Vec<TopicPartition>) {
        let stamp = request.stamp;
        if !self.accepts_controller(stamp.controller, stamp.controller_epoch, out) {
            let refused = ControlMessage::StopReplicaResponse(ErrorCode::StaleControllerEpoch, Vec::new());
            return (refused, Vec::new());
        }
        let mut answers = Vec::with_capacity(request.partitions.len());
        let mut stopped = Vec::new();
        for &(id, epoch, deletes) in &request.partitions {
            if self.knows_later_epoch(id, epoch) {
                answers.push((id, ErrorCode::FencedLeaderEpoch));
                continue;
            }
            answers.push((id, ErrorCode::None));
            stopped.push(id);
            let deleted = deletes && self.disk.replicas.contains_key(&id);
            if deleted || self.fetches(id) {
                out.note(Note::ReplicaStopped { partition: id, deleted });
            }
            self.leave_fetcher(id);
            if deletes {
                self.delete(image, id, out);
            }
        }
        self.complete_deletes(image, out);
        self.settle_fetchers(now, ctx, out);
        self.serve_held_back(now, image, out);
        (ControlMessage::StopReplicaResponse(ErrorCode::None, answers), stopped)
    }

    fn fetches(&self, id: TopicPartition) -> bool {
        let role = self.partitions.get(&id).map(|partition| &partition.role);
        matches!(role, Some(Role::Follower(following)) if following.fetch != FetchState::Idle)
    }

    /// Whether the request has a stale leader epoch (KIP-570). A request without an epoch is accepted.
    fn knows_later_epoch(&self, id: TopicPartition, epoch: Option<LeaderEpoch>) -> bool {
        let known = self.partitions.get(&id).map(|partition| partition.leader_epoch);
        epoch.is_some_and(|epoch| known.is_some_and(|known| epoch < known))
    }
}
