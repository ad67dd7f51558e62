//! Sends ISR changes to the controller, or to ZooKeeper (`isr_write`).
//!
//! Invariants: a broker has one request in flight for all partitions, with one item per partition; an item is removed
//! only when the controller answers it, and request-level errors are retried forever. A response counts only if its
//! state is still the pending one.
//! Source: `DefaultAlterPartitionManager`, `Partition.submitAlterPartition`, `handleAlterPartitionError`,
//! `handleAlterPartitionUpdate` (KIP-497).

use super::isr::IsrState;
use super::leader::LeaderState;
use super::manager::{Ctx, ReplicaManager};
use super::partition::{Partition, Role};
use crate::id::{BrokerEpoch, Correlation, NodeId, TopicPartition};
use crate::metadata::image::Image;
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::record::LeaderRecoveryState;
use crate::short::ShortMap;
use crate::switches::Features;
use crate::time::{Span, Time};
use crate::wire::{
    AlterPartitionRequest, AlterPartitionResponse, ErrorCode, IsrAnswer, IsrProposal, Message,
};
use alloc::vec::Vec;
use serde::Serialize;

/// The backoff before retrying after a request-level error.
pub(crate) const RETRY_BACKOFF: Span = Span::millis(50);
/// `controller.socket.timeout.ms`: how long a broker waits for the controller's response.
pub(crate) const REQUEST_TIMEOUT: Span = Span::millis(30_000);

/// The ISR proposals that are queued or in flight.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct AlterPartitionManager {
    pub(super) items: ShortMap<TopicPartition, Item>,
    in_flight: Option<(NodeId, Correlation)>,
    /// The destination of requests until it disconnects or denies being the controller, regardless of newer metadata (a
    /// separate `NodeToControllerChannelManager`).
    controller: Option<NodeId>,
}

/// One partition's proposal.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Item {
    /// The pending state that the proposal was made for.
    pub(super) state: IsrState,
    pub(super) proposal: IsrProposal,
    /// Whether it is part of the request in flight.
    pub(super) sent: bool,
}

impl AlterPartitionManager {
    /// The proposals that the controller has not answered.
    pub fn proposals(&self) -> impl Iterator<Item = &IsrProposal> + '_ {
        self.items.values().map(|item| &item.proposal)
    }

    /// The controller that a request is in flight to.
    pub fn in_flight_to(&self) -> Option<NodeId> {
        self.in_flight.map(|(controller, _)| controller)
    }

    pub(super) fn waits_for(&self, node: NodeId) -> bool {
        self.in_flight_to() == Some(node)
    }

    /// Handles a broken connection to `node`.
    pub(super) fn forget_controller(&mut self, node: NodeId) {
        self.controller.take_if(|controller| *controller == node);
    }
}

impl ReplicaManager {
    /// Proposes adding `joining` to the ISR.
    pub(super) fn propose_expand(
        &mut self,
        id: TopicPartition,
        joining: NodeId,
        ctx: Ctx,
        out: &mut Out,
    ) -> bool {
        let Some(partition) = self.partitions.get_mut(&id) else { return false };
        let hw = partition.hw;
        let Role::Leader(leader) = &mut partition.role else { return false };
        let isr = leader.isr.committed();
        let leo = leader.follower(joining).and_then(|follower| follower.leo).unwrap_or_default();
        leader.isr = IsrState::PendingExpand { isr, joining };
        out.note(Note::IsrExpandProposed { partition: id, joining, isr, leo, hw });
        self.submit(id, ctx);
        true
    }

    /// Checks every partition that this broker leads for lagging ISR members.
    pub(super) fn on_isr_check(&mut self, now: Time, image: &Image, ctx: Ctx, out: &mut Out) {
        let limit = self.settings.replica_lag_time_max;
        let ids: Vec<TopicPartition> = self.partitions.keys().copied().collect();
        let queued = self.alter.items.len();
        for id in ids {
            self.maybe_shrink(now, id, limit, ctx, out);
            if !self.settings.features.shrink_waits_for_answer {
                self.reconsider_hw(now, image, id, out);
            }
        }
        // Only a new proposal cuts short the backoff after a controller's error.
        if self.alter.items.len() > queued || self.alter.controller.is_none() {
            self.propagate_isr_changes(ctx, out);
        }
        out.arm(Timer::IsrCheck, limit / 2);
    }

    fn maybe_shrink(&mut self, now: Time, id: TopicPartition, limit: Span, ctx: Ctx, out: &mut Out) {
        let Some((lagging, silent)) = self.out_of_sync(now, id, out) else { return };
        let Some(Partition { role: Role::Leader(leader), .. }) = self.partitions.get_mut(&id) else { return };
        let isr = leader.isr.committed();
        leader.isr = IsrState::PendingShrink { isr, out: lagging };
        out.note(Note::IsrShrinkProposed { partition: id, out: lagging, isr, silent, limit });
        self.submit(id, ctx);
    }

    /// Advances the high watermark if possible and completes the requests that waited for it.
    pub(super) fn reconsider_hw(&mut self, now: Time, image: &Image, id: TopicPartition, out: &mut Out) {
        let Some(leo) = self.disk.replicas.get(&id).map(|log| log.leo()) else { return };
        let Some(partition) = self.partitions.get_mut(&id) else { return };
        if partition.maybe_increment_hw(id, leo, now, image, &self.settings, out) {
            self.complete_delayed_requests(image, id, out);
        }
    }

    /// Queues the pending state of a partition.
    fn submit(&mut self, id: TopicPartition, ctx: Ctx) {
        let Some(partition) = self.partitions.get(&id) else { return };
        let Role::Leader(leader) = &partition.role else { return };
        let isr = leader.isr.proposed_in(&self.settings.features);
        let mut proposal = IsrProposal {
            partition: id,
            leader_epoch: partition.leader_epoch,
            new_isr: isr.iter().map(|member| (member, None)).collect(),
            // A leader from an unclean election considers itself recovered from the start.
            leader_recovery_state: LeaderRecoveryState::Recovered,
            partition_epoch: partition.partition_epoch,
        };
        read_epochs(&mut proposal, (self.me, ctx.broker_epoch), leader, &self.settings.features);
        self.alter.items.insert(id, Item { state: leader.isr, proposal, sent: false });
    }

    /// Sends all queued proposals, unless a request is in flight or no controller is known.
    pub(super) fn propagate_isr_changes(&mut self, ctx: Ctx, out: &mut Out) {
        let controller = self.alter.controller.or(ctx.controller);
        let (Some(controller), Some(broker_epoch)) = (controller, ctx.broker_epoch) else { return };
        let waits = self.alter.items.is_empty() || self.alter.in_flight.is_some();
        if waits || self.writes_isr() {
            return;
        }
        self.alter.controller = Some(controller);
        let correlation = self.take_correlation();
        let mut partitions = Vec::with_capacity(self.alter.items.len());
        for (id, item) in &mut self.alter.items {
            item.sent = true;
            if !self.settings.features.broker_epoch_read_once
                && let Some(leader) = self.partitions.get(id).and_then(Partition::as_leader)
            {
                let me = (self.me, ctx.broker_epoch);
                read_epochs(&mut item.proposal, me, leader, &self.settings.features);
            }
            partitions.push(item.proposal.clone());
        }
        self.alter.in_flight = Some((controller, correlation));
        let request = AlterPartitionRequest { broker: self.me, broker_epoch, partitions };
        out.send(controller, correlation, Message::AlterPartitionRequest(request));
        out.disarm(Timer::AlterPartitionRetry);
        out.arm(Timer::AlterPartitionRequest, REQUEST_TIMEOUT);
    }

    /// Schedules a retry to the current controller after a timeout or a response from an inactive controller.
    pub(super) fn on_alter_partition_failed(&mut self, out: &mut Out) {
        self.alter.controller = None;
        self.send_again_later(out);
    }

    fn send_again_later(&mut self, out: &mut Out) {
        if self.alter.in_flight.take().is_none() {
            return;
        }
        for item in self.alter.items.values_mut() {
            item.sent = false;
        }
        out.disarm(Timer::AlterPartitionRequest);
        out.arm(Timer::AlterPartitionRetry, RETRY_BACKOFF);
    }

    pub(super) fn on_alter_partition_response(
        &mut self,
        now: Time,
        image: &Image,
        ctx: Ctx,
        (from, correlation): (NodeId, Correlation),
        response: AlterPartitionResponse,
        out: &mut Out,
    ) {
        if self.alter.in_flight != Some((from, correlation)) {
            return;
        }
        // One partition with NOT_CONTROLLER is enough for the channel to look for another controller.
        let astray = |answer: &IsrAnswer| answer.error == ErrorCode::NotController;
        if response.error == ErrorCode::NotController || response.partitions.iter().any(astray) {
            return self.on_alter_partition_failed(out);
        }
        if !response.error.is_none() {
            return self.send_again_later(out);
        }
        self.alter.in_flight = None;
        out.disarm(Timer::AlterPartitionRequest);
        for answer in &response.partitions {
            if self.alter.items.get(&answer.partition).is_some_and(|item| item.sent)
                && let Some(item) = self.alter.items.remove(&answer.partition)
            {
                self.on_isr_answer(now, image, item, answer, out);
            }
        }
        // A partition that is missing from the response stays queued and is sent again.
        for item in self.alter.items.values_mut() {
            item.sent = false;
        }
        self.propagate_isr_changes(ctx, out);
    }

    /// Handles the controller's response to one proposal.
    fn on_isr_answer(&mut self, now: Time, image: &Image, item: Item, answer: &IsrAnswer, out: &mut Out) {
        let id = answer.partition;
        let Some(partition) = self.partitions.get_mut(&id) else { return };
        if !is_still_pending(partition, &item) {
            return;
        }
        if answer.error.is_none() {
            if partition.accept_isr(answer, out) && self.settings.features.hw_after_isr_change {
                self.reconsider_hw(now, image, id, out);
            }
            return;
        }
        out.note(Note::IsrChangeRejected { partition: id, error: answer.error });
        match Rejection::of(answer.error) {
            Rejection::RollBack => partition.roll_back_isr(),
            Rejection::AwaitMetadata => {}
            Rejection::Retry => {
                self.alter.items.insert(id, Item { sent: false, ..item });
            }
        }
    }
}

/// Fills in each member's broker epoch as known to the leader, if the request carries them (KIP-903). If this happens
/// twice, a fetch in between can make a stale decision look current (KAFKA-15221).
fn read_epochs(
    proposal: &mut IsrProposal,
    (me, mine): (NodeId, Option<BrokerEpoch>),
    leader: &LeaderState,
    features: &Features,
) {
    if features.broker_epoch_checked {
        for (member, epoch) in &mut proposal.new_isr {
            let known = leader.follower(*member).and_then(|follower| follower.broker_epoch);
            *epoch = if *member == me { mine } else { known };
        }
    }
}

/// How a leader reacts to a rejected proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rejection {
    /// Nothing was changed and the partition epoch was correct.
    RollBack,
    /// The leader's view is stale, or the change may have been applied, so wait for metadata.
    AwaitMetadata,
    /// The outcome is unknown.
    Retry,
}

impl Rejection {
    const fn of(error: ErrorCode) -> Rejection {
        match error {
            ErrorCode::OperationNotAttempted | ErrorCode::IneligibleReplica => Rejection::RollBack,
            ErrorCode::UnknownTopicOrPartition
            | ErrorCode::UnknownTopicId
            | ErrorCode::FencedLeaderEpoch
            | ErrorCode::InvalidUpdateVersion
            | ErrorCode::InvalidRequest
            | ErrorCode::NewLeaderElected => Rejection::AwaitMetadata,
            _ => Rejection::Retry,
        }
    }
}

pub(super) fn is_still_pending(partition: &Partition, item: &Item) -> bool {
    let pending = partition.as_leader().is_some_and(|leader| leader.isr == item.state);
    pending
        && partition.leader_epoch == item.proposal.leader_epoch
        && partition.partition_epoch == item.proposal.partition_epoch
}

impl Partition {
    /// Adopts the ISR from a successful response, unless this replica has newer state.
    pub(super) fn accept_isr(&mut self, answer: &IsrAnswer, out: &mut Out) -> bool {
        if answer.leader_epoch != self.leader_epoch || answer.partition_epoch < self.partition_epoch {
            return false;
        }
        let Role::Leader(leader) = &mut self.role else { return false };
        leader.isr = IsrState::Committed { isr: answer.isr };
        self.partition_epoch = answer.partition_epoch;
        out.note(Note::IsrChangeAccepted {
            partition: answer.partition,
            isr: answer.isr,
            partition_epoch: answer.partition_epoch,
        });
        true
    }

    pub(super) fn roll_back_isr(&mut self) {
        if let Role::Leader(leader) = &mut self.role {
            leader.isr = IsrState::Committed { isr: leader.isr.committed() };
        }
    }
}
