//! A KIP-848 group: the coordinator assigns the partitions, and each member converges on its target through heartbeats.
//!
//! There are three epochs. The group epoch increases when members, subscriptions or topics change. The target
//! assignment carries the group epoch it was computed for. A member has the epoch of the last target it reached. There
//! is no barrier: a member with nothing to revoke or wait for is unaffected by a rebalance.
//!
//! Source: `ConsumerGroup`, `GroupMetadataManager.consumerGroupHeartbeat`, `TargetAssignmentBuilder`.
//!
//! Left out: `group.consumer.max.size`; classic-protocol members in such a group. The time of the last target
//! computation is not persisted, so a new coordinator does not delay the next one.

use super::Requester;
use super::assign::{Catalogue, GroupAssignment, MemberSubscription, by_coordinator};
use super::reconcile::{Member, MemberState};
use super::record::random_part;
use crate::config::Settings;
use crate::id::{Text, TopicId, TopicPartition};
use crate::node::Out;
use crate::short::ShortMap;
use crate::sort::Order;
use crate::time::Time;
use crate::wire::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, ErrorCode, GroupMessage, MemberEpoch,
    ServerAssignor, Subscription,
};
use alloc::vec::Vec;
use serde::Serialize;

/// The state of a group (`ConsumerGroupState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum GroupState {
    /// No members.
    Empty,
    /// The target assignment is behind the group epoch.
    Assigning,
    /// A member has not reached its target.
    Reconciling,
    /// Every member has reached its target.
    Stable,
}

impl GroupState {
    /// The name that Kafka uses.
    pub const fn name(self) -> &'static str {
        match self {
            GroupState::Empty => "Empty",
            GroupState::Assigning => "Assigning",
            GroupState::Reconciling => "Reconciling",
            GroupState::Stable => "Stable",
        }
    }
}

/// A KIP-848 consumer group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ConsumerGroup {
    /// The group id.
    pub id: Text,
    /// The group epoch.
    pub epoch: u32,
    /// The group epoch that the target assignment was computed for.
    pub target_epoch: u32,
    /// The target assignment.
    pub target: GroupAssignment,
    /// When the target assignment was computed.
    pub target_at: Option<Time>,
    /// The members by id.
    pub members: ShortMap<Text, Member>,
    /// The subscribed topics, with the partition counts known to the target assignment.
    pub topics: ShortMap<TopicId, u16>,
}

impl ConsumerGroup {
    /// An empty group.
    pub fn new(id: Text) -> ConsumerGroup {
        ConsumerGroup { id, ..ConsumerGroup::default() }
    }

    /// See [`GroupState`].
    pub fn state(&self) -> GroupState {
        if self.members.is_empty() {
            GroupState::Empty
        } else if self.epoch > self.target_epoch {
            GroupState::Assigning
        } else if self.members.values().all(|member| member.is_reconciled_to(self.target_epoch)) {
            GroupState::Stable
        } else {
            GroupState::Reconciling
        }
    }

    /// Handles a ConsumerGroupHeartbeat request.
    pub fn on_heartbeat(
        &mut self,
        now: Time,
        asker: Requester,
        request: &ConsumerGroupHeartbeatRequest,
        topics: &Catalogue,
        settings: &Settings,
        out: &mut Out,
    ) {
        let response = match self.admit(now, request, topics, settings) {
            Ok(true) => {
                let interval = settings.group_consumer_assignment_interval;
                let waits = self.target_at.is_some_and(|at| now.since(at) < interval);
                if self.epoch > self.target_epoch && !waits {
                    self.set_target(self.compute_target(topics));
                    self.target_at = Some(now);
                }
                self.reconcile(now, request, settings)
            }
            Ok(false) => response(ErrorCode::None, request, request.epoch),
            Err(error) => response(error, request, MemberEpoch::At(0)),
        };
        asker.answer(GroupMessage::ConsumerGroupHeartbeatResponse(response), out);
    }

    /// Handles the membership part of a heartbeat: identifies the member, applies its changes and bumps the group epoch
    /// if needed. Returns whether the member is (still) in the group.
    ///
    /// # Errors
    /// As in Kafka, unknown, fenced and replaced members are rejected.
    pub fn admit(
        &mut self,
        now: Time,
        request: &ConsumerGroupHeartbeatRequest,
        topics: &Catalogue,
        settings: &Settings,
    ) -> Result<bool, ErrorCode> {
        let epoch = match request.epoch {
            MemberEpoch::At(epoch) => epoch,
            MemberEpoch::Leave | MemberEpoch::LeaveStatic => {
                self.leave(request)?;
                return Ok(false);
            }
        };
        let members = self.members.len();
        if epoch == 0 {
            self.join(request)?
        } else {
            self.check(request, epoch)?
        }
        let mut changed = self.members.len() > members;
        let Some(member) = self.members.get_mut(&request.member) else {
            return Err(ErrorCode::UnknownMemberId);
        };
        member.session_ends = now + settings.group_consumer_session_timeout;
        member.rebalance_timeout = request.rebalance_timeout.unwrap_or(member.rebalance_timeout);
        if let Some(topics) = &request.topics
            && *topics != member.topics
        {
            member.topics.clone_from(topics);
            changed = true;
        }
        // A new preferred assignor has no effect until the next target is computed (`hasMemberSubscriptionChanged`).
        member.assignor = request.assignor.or(member.assignor);
        if self.refresh(topics) || changed {
            self.epoch += 1;
        }
        Ok(true)
    }

    /// Refreshes the partition counts of the subscribed topics. Returns whether they changed.
    pub(super) fn refresh(&mut self, topics: &Catalogue) -> bool {
        let subscribed = |id: &TopicId| self.members.values().any(|member| member.topics.contains(id));
        let wanted = topics.iter().filter(|(id, _)| subscribed(id));
        let known: ShortMap<TopicId, u16> = wanted.map(|(&id, &(_, partitions))| (id, partitions)).collect();
        let changed = known != self.topics;
        self.topics = known;
        changed
    }

    /// Handles a join, or a rejoin with epoch 0 (KAFKA-19233). A static member can be replaced only after it has left
    /// temporarily.
    fn join(&mut self, request: &ConsumerGroupHeartbeatRequest) -> Result<(), ErrorCode> {
        let id = request.member;
        let Some(old) = request.instance.and_then(|instance| self.static_member(instance)) else {
            let instance = request.instance;
            self.members.entry(id).or_insert_with(|| Member { instance, ..Member::default() });
            return Ok(());
        };
        if !self.members.get(&old).is_some_and(|member| member.away) {
            return Err(ErrorCode::UnreleasedInstanceId);
        }
        if let Some(member) = self.members.remove(&old) {
            self.members.insert(id, Member { epoch: 0, previous_epoch: 0, away: false, ..member });
        }
        if let Some(share) = self.target.remove(&old) {
            self.target.insert(id, share);
        }
        Ok(())
    }

    fn static_member(&self, instance: Text) -> Option<Text> {
        let mut members = self.members.iter();
        members.find(|(_, member)| member.instance == Some(instance)).map(|(&id, _)| id)
    }

    /// Checks that the sender is a member of the group with this epoch (`throwIfConsumerGroupMemberEpochIsInvalid`).
    fn check(&self, request: &ConsumerGroupHeartbeatRequest, epoch: u32) -> Result<(), ErrorCode> {
        if let Some(instance) = request.instance {
            match self.static_member(instance) {
                None => return Err(ErrorCode::UnknownMemberId),
                Some(known) if known != request.member => return Err(ErrorCode::FencedInstanceId),
                Some(_) => {}
            }
        }
        let Some(member) = self.members.get(&request.member) else { return Err(ErrorCode::UnknownMemberId) };
        let lost_answer = epoch == member.previous_epoch
            && request
                .owned
                .as_ref()
                .is_some_and(|owned| owned.iter().all(|partition| member.assigned.contains(partition)));
        if !member.away && (epoch == member.epoch || (epoch < member.epoch && lost_answer)) {
            Ok(())
        } else {
            Err(ErrorCode::FencedMemberEpoch)
        }
    }

    fn leave(&mut self, request: &ConsumerGroupHeartbeatRequest) -> Result<(), ErrorCode> {
        let id = match request.instance {
            Some(instance) => self.static_member(instance).ok_or(ErrorCode::UnknownMemberId)?,
            None => request.member,
        };
        if id != request.member {
            return Err(ErrorCode::FencedInstanceId);
        }
        let Some(member) = self.members.get_mut(&id) else { return Err(ErrorCode::UnknownMemberId) };
        if request.epoch == MemberEpoch::LeaveStatic {
            member.away = true;
            member.revoking.clear();
        } else {
            self.remove(id);
        }
        Ok(())
    }

    /// Removes a member that left or was fenced (`consumerGroupFenceMember`). Its partitions are released immediately.
    pub(crate) fn remove(&mut self, id: Text) {
        if self.members.remove(&id).is_some() {
            self.target.remove(&id);
            let members = &self.members;
            self.topics.retain(|topic, _| members.values().any(|member| member.topics.contains(topic)));
            self.epoch += 1;
        }
    }

    /// Computes the target assignment for the current members and topics (`TargetAssignmentBuilder`). The assignor
    /// treats a member's previous target as its owned partitions.
    fn compute_target(&self, topics: &Catalogue) -> GroupAssignment {
        let mut votes: ShortMap<ServerAssignor, u32> = ShortMap::new();
        for assignor in self.members.values().filter_map(|member| member.assignor) {
            *votes.entry(assignor).or_default() += 1;
        }
        let preferred = votes.iter().rev().max_by_key(|(_, count)| **count).map(|(&assignor, _)| assignor);
        let claim = |(&id, member): (&Text, &Member)| MemberSubscription {
            member: id,
            instance: member.instance,
            subscription: Subscription {
                topics: member.topics.clone(),
                owned: self.target.get(&id).cloned().unwrap_or_default(),
                generation: 1,
            },
        };
        let mut claims: Vec<MemberSubscription> = self.members.iter().map(claim).collect();
        // The uniform assignor breaks ties by this order. In Kafka it is the hash order of random UUIDs.
        claims.order_by(|claim| (random_part(claim.member), claim.member));
        by_coordinator(preferred.unwrap_or_default(), &claims, topics)
    }

    /// Sets the target assignment for the current group epoch.
    pub fn set_target(&mut self, target: GroupAssignment) {
        self.target = target;
        self.target_epoch = self.epoch;
    }

    /// Advances the heartbeating member by one reconciliation step and builds its response.
    pub fn reconcile(
        &mut self,
        now: Time,
        request: &ConsumerGroupHeartbeatRequest,
        settings: &Settings,
    ) -> ConsumerGroupHeartbeatResponse {
        let id = request.member;
        let Some(before) = self.members.get(&id).cloned() else {
            return response(ErrorCode::UnknownMemberId, request, MemberEpoch::At(0));
        };
        let mut after = before.clone();
        let nothing: &[TopicPartition] = &[];
        let target = self.target.get(&id).map_or(nothing, Vec::as_slice);
        let held =
            |partition| self.members.iter().any(|(&other, member)| other != id && member.holds(partition));
        after.reconcile((self.target_epoch, target), request.owned.as_deref(), held);
        if after != before {
            let revokes = after.state == MemberState::UnrevokedPartitions;
            after.revoke_by = revokes.then_some(now + after.rebalance_timeout);
        }
        let is_full =
            request.rebalance_timeout.is_some() && request.topics.is_some() && request.owned.is_some();
        let joins = request.epoch == MemberEpoch::At(0);
        let told = joins || is_full || after.assigned != before.assigned;
        let answer = ConsumerGroupHeartbeatResponse {
            heartbeat_interval: settings.group_consumer_heartbeat_interval,
            assignment: told.then(|| after.assigned.clone()),
            ..response(ErrorCode::None, request, MemberEpoch::At(after.epoch))
        };
        self.members.insert(id, after);
        answer
    }

    /// The group's earliest deadline.
    pub fn next_deadline(&self) -> Option<Time> {
        let sessions = self.members.values().map(|member| member.session_ends);
        sessions.chain(self.members.values().filter_map(|member| member.revoke_by)).min()
    }

    /// Removes and returns the members whose session or revocation deadline has passed.
    pub fn on_time(&mut self, now: Time) -> Vec<Text> {
        let late = |member: &Member| {
            member.session_ends <= now || member.revoke_by.is_some_and(|deadline| deadline <= now)
        };
        let out: Vec<Text> =
            self.members.iter().filter(|(_, member)| late(member)).map(|(&id, _)| id).collect();
        for &id in &out {
            self.remove(id);
        }
        out
    }
}

fn response(
    error: ErrorCode,
    request: &ConsumerGroupHeartbeatRequest,
    epoch: MemberEpoch,
) -> ConsumerGroupHeartbeatResponse {
    ConsumerGroupHeartbeatResponse {
        error,
        member: request.member,
        epoch,
        heartbeat_interval: crate::time::Span::ZERO,
        assignment: None,
    }
}
