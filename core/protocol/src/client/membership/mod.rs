//! A consumer's group membership: finding the coordinator, staying in the group and committing offsets.
//!
//! This module does not fetch. It decides which partitions the consumer reads and from which offsets. Invariants:
//! nothing is read without a generation (or member epoch); with auto-commit and a responsive coordinator, a partition
//! is revoked only after its position has been committed.
//!
//! Reading order: this file, for the code that both protocols share; `classic`; `heartbeat` (KIP-848); `offsets`
//! and `manual`; `busy`; `exit`.
//! Source: `AbstractCoordinator`, `ConsumerCoordinator`, `ConsumerMembershipManager`, `CommitRequestManager`.
//!
//! Left out: subscription by regular expression. A consumer joins once it has metadata for its topics.

mod busy;
mod classic;
mod exit;
mod heartbeat;
mod manual;
mod offsets;

pub use busy::Work;

use super::backoff::backoff;
use super::consumer::Consumer;
use crate::config::{GroupProtocol, Settings};
use crate::group::assign::Catalogue;
use crate::id::{Correlation, NodeId, Offset, Text, TopicId, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::sort::Order;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, GroupMessage, Message};
use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// A member's progress in joining its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum Phase {
    /// The member needs to join or rejoin.
    #[default]
    Unjoined,
    /// A JoinGroup request is in flight.
    Joining,
    /// A SyncGroup request is in flight.
    Syncing,
    /// The member has joined.
    Stable,
}

/// The kind of an in-flight group request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
enum GroupRequest {
    Find,
    Join,
    Sync,
    Heartbeat,
    /// Commits these offsets.
    Commit(Vec<(TopicPartition, Offset)>),
    /// Fetches the committed offsets of these partitions.
    Offsets(Vec<TopicPartition>),
    Leave,
}

/// A consumer's state as a group member.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Membership {
    /// `group.id`.
    pub group: Text,
    /// The member id; empty until one is assigned.
    pub member: Text,
    /// The generation (classic) or member epoch (KIP-848).
    pub epoch: u32,
    /// The progress in joining the group.
    pub phase: Phase,
    /// The coordinator, if known.
    pub coordinator: Option<NodeId>,
    /// The coordinator most recently reported in a note.
    noted_coordinator: Option<NodeId>,
    /// The partitions that the member currently owns.
    pub owned: Vec<TopicPartition>,
    /// The offsets known to be committed.
    pub committed: BTreeMap<TopicPartition, Offset>,
    /// The target assignment.
    pub target: Vec<TopicPartition>,
    /// KIP-848: whether the next heartbeat includes all fields.
    sends_all_fields: bool,
    /// KIP-848: whether the next heartbeat includes the owned partitions.
    sends_owned_partitions: bool,
    /// In-flight requests.
    in_flight: Vec<(Correlation, GroupRequest)>,
    /// Whether the commit that precedes a revocation has been made.
    has_committed: bool,
    /// The number of failed attempts since the last success.
    failures: u32,
    retry_at: Time,
    heartbeat_at: Time,
    commit_at: Time,
    /// Whether the consumer is closing.
    leaving: bool,
    /// When a closing consumer stops waiting for its coordinator.
    #[serde(skip_serializing_if = "Option::is_none")]
    close_deadline: Option<Time>,
    /// Commits requested by the application, oldest first.
    manual: Vec<manual::ManualCommit>,
    leads: bool,
    /// Whether partition counts have changed since this member, as the leader, computed the assignment.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    is_assignment_stale: bool,
}

impl Membership {
    /// Creates a member that has not joined yet.
    pub const fn new(group: Text) -> Membership {
        Membership {
            group,
            member: Text::EMPTY,
            epoch: 0,
            phase: Phase::Unjoined,
            coordinator: None,
            noted_coordinator: None,
            owned: Vec::new(),
            committed: BTreeMap::new(),
            target: Vec::new(),
            sends_all_fields: true,
            sends_owned_partitions: true,
            in_flight: Vec::new(),
            has_committed: false,
            failures: 0,
            retry_at: Time::ZERO,
            heartbeat_at: Time::ZERO,
            commit_at: Time::ZERO,
            leaving: false,
            close_deadline: None,
            manual: Vec::new(),
            leads: false,
            is_assignment_stale: false,
        }
    }

    /// Whether the consumer is closing.
    pub(crate) const fn is_leaving(&self) -> bool {
        self.leaving
    }

    fn waits_for(&self, is: impl Fn(&GroupRequest) -> bool) -> bool {
        self.in_flight.iter().any(|(_, question)| is(question))
    }

    /// Delays the next attempt after a failure.
    fn back_off(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let wait = backoff(settings.retry_backoff, settings.retry_backoff_max, self.failures, out);
        self.failures = self.failures.saturating_add(1);
        self.retry_at = now + wait;
    }

    /// Marks the coordinator as unknown. A classic member also disconnects from it, which fails its in-flight requests
    /// (`AbstractCoordinator.markCoordinatorUnknown`).
    fn lose_coordinator(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        self.coordinator = None;
        if settings.group_protocol == GroupProtocol::Classic {
            let gone = self.in_flight.extract_if(.., |(_, question)| *question != GroupRequest::Find);
            self.has_committed |=
                gone.filter(|(_, question)| matches!(question, GroupRequest::Commit(_))).count() > 0;
        }
        if self.leaving {
            // The final commit is retried at the next coordinator (`ConsumerCoordinator.commitOffsetsSync`).
            self.has_committed = false;
        }
        self.sends_all_fields = true;
        if self.phase != Phase::Stable {
            self.phase = Phase::Unjoined;
        }
        self.back_off(settings, now, out);
    }

    /// When the next action is due.
    fn next_deadline(&self, now: Time, settings: &Settings) -> Option<Time> {
        let heartbeat = (self.phase == Phase::Stable).then_some(self.heartbeat_at);
        let commit = (settings.enable_auto_commit && !self.owned.is_empty()).then_some(self.commit_at);
        let manual = self.manual.first().map(|commit| commit.deadline);
        let deadlines = [Some(self.retry_at), heartbeat, commit, manual, self.close_deadline];
        deadlines.into_iter().flatten().filter(|&at| at > now).min()
    }
}

impl Consumer {
    /// Whether a partition will be revoked once its position is committed. Records that were read in the meantime would
    /// be read again by its next owner (`SubscriptionState.markPendingRevocation`, KAFKA-14196).
    pub fn is_revoking(&self, partition: TopicPartition) -> bool {
        let Some(membership) = self.membership.as_ref().filter(|membership| membership.has_committed) else {
            return false;
        };
        match self.settings.group_protocol {
            GroupProtocol::Classic => {
                membership.phase == Phase::Unjoined && !self.is_cooperative(&self.settings)
            }
            GroupProtocol::Consumer => !membership.target.contains(&partition),
        }
    }

    /// Whether `poll` returns no records: the consumer is closing, or an eager rebalance has paused all its partitions.
    /// That begins only once the coordinator is known (`ConsumerCoordinator.poll`). Any other member keeps reading,
    /// because `KafkaConsumer.poll` does not wait for the join.
    pub(super) fn withholds_records(&self, settings: &Settings) -> bool {
        let Some(membership) = &self.membership else { return false };
        let is_eager = settings.group_protocol == GroupProtocol::Classic && !self.is_cooperative(settings);
        let is_rejoining = membership.phase != Phase::Stable && membership.coordinator.is_some();
        membership.is_leaving() || (is_eager && is_rejoining)
    }

    /// Runs the group's part of the poll loop and sends any requests that are due.
    pub(super) fn poll_group(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let Some(mut membership) = self.membership.take() else { return };
        membership.expire_manual_commits(now, out);
        let has_exited = membership.leaving && self.maybe_abandon_group(&mut membership, settings, now, out);
        if !has_exited && self.group_is_ready(&mut membership, settings, now, out) {
            match settings.group_protocol {
                GroupProtocol::Classic => self.poll_classic(&mut membership, settings, now, out),
                GroupProtocol::Consumer => self.poll_consumer(&mut membership, settings, now, out),
            }
            self.poll_manual_commits(&mut membership, settings, now, out);
            self.poll_offsets(&mut membership, settings, now, out);
        }
        self.membership = Some(membership);
    }

    /// When the group next needs a poll.
    pub(super) fn next_group_deadline(&self, now: Time) -> Option<Time> {
        self.membership.as_ref()?.next_deadline(now, &self.settings)
    }

    /// Whether a request can be sent to the coordinator. If not, starts whichever step is missing.
    fn group_is_ready(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> bool {
        let metadata = &self.network.metadata;
        let known = |name: &Text| metadata.topic_named(*name).is_some() || metadata.knows_deleted();
        if !self.spec.topics.iter().all(known) || now < membership.retry_at {
            return false;
        }
        let Some(coordinator) = membership.coordinator else {
            self.find_coordinator(membership, settings, now, out);
            return false;
        };
        if self.network.ready(coordinator, settings, now, out) {
            return true;
        }
        if self.network.backs_off(coordinator, now) {
            membership.lose_coordinator(settings, now, out);
        }
        false
    }

    fn find_coordinator(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        if membership.waits_for(|question| *question == GroupRequest::Find) {
            return;
        }
        let Some(node) = self.network.least_loaded_node(settings, now, out) else { return };
        if self.network.ready(node, settings, now, out) {
            let request = Message::Group(GroupMessage::FindCoordinatorRequest(membership.group).into());
            let correlation = self.network.send(node, request, settings, now, out);
            membership.in_flight.push((correlation, GroupRequest::Find));
        }
    }

    /// Sends a request to the coordinator with a timeout of `within`.
    fn ask_group(
        &mut self,
        membership: &mut Membership,
        (question, message): (GroupRequest, GroupMessage),
        within: Span,
        now: Time,
        out: &mut Out,
    ) {
        let Some(coordinator) = membership.coordinator else { return };
        let correlation =
            self.network.send_within(coordinator, Message::Group(message.into()), within, now, out);
        membership.in_flight.push((correlation, question));
    }

    /// Handles a response from the coordinator.
    pub(super) fn on_group_answer(
        &mut self,
        correlation: Correlation,
        message: GroupMessage,
        now: Time,
        out: &mut Out,
    ) {
        let Some(mut membership) = self.membership.take() else { return };
        let place = membership.in_flight.iter().position(|(number, _)| *number == correlation);
        if let Some(place) = place {
            let (_, question) = membership.in_flight.remove(place);
            let settings = Arc::clone(&self.settings);
            self.on_group_response(&mut membership, question, message, &settings, now, out);
        }
        self.membership = Some(membership);
    }

    fn on_group_response(
        &mut self,
        membership: &mut Membership,
        question: GroupRequest,
        message: GroupMessage,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        match (question, message) {
            (GroupRequest::Find, GroupMessage::FindCoordinatorResponse(found)) => match found.coordinator {
                Some(coordinator) => {
                    membership.coordinator = Some(coordinator);
                    // Brokers keep returning a dead coordinator until the metadata changes, so report it only once.
                    if membership.noted_coordinator != Some(coordinator) {
                        membership.noted_coordinator = Some(coordinator);
                        out.note(Note::CoordinatorFound { group: membership.group, coordinator });
                    }
                }
                None => membership.back_off(settings, now, out),
            },
            (GroupRequest::Join, GroupMessage::JoinGroupResponse(joined)) => {
                self.on_joined(membership, joined, settings, now, out);
            }
            (GroupRequest::Sync, GroupMessage::SyncGroupResponse(synced)) => {
                self.on_synced(membership, synced, settings, now, out);
            }
            (GroupRequest::Heartbeat, GroupMessage::HeartbeatResponse(error)) => {
                if error.is_none() {
                    membership.failures = 0;
                } else {
                    self.on_group_error(membership, error, settings, now, out);
                }
            }
            (GroupRequest::Heartbeat, GroupMessage::ConsumerGroupHeartbeatResponse(response)) => {
                self.on_heartbeat_response(membership, response, settings, now, out);
            }
            (GroupRequest::Commit(offsets), GroupMessage::OffsetCommitResponse(error)) => {
                self.on_committed(membership, offsets, error, settings, now, out);
            }
            (GroupRequest::Offsets(_), GroupMessage::OffsetFetchResponse(fetched)) => {
                self.on_offsets(membership, fetched, settings, now, out);
            }
            (GroupRequest::Leave, _) => self.leave_done(membership, out),
            _ => {}
        }
    }

    /// Updates the membership after an error response.
    fn on_group_error(
        &mut self,
        membership: &mut Membership,
        error: ErrorCode,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        self.last_error = error;
        match error {
            ErrorCode::NotCoordinator | ErrorCode::CoordinatorNotAvailable => {
                membership.lose_coordinator(settings, now, out);
            }
            ErrorCode::FencedInstanceId
            | ErrorCode::UnreleasedInstanceId
            | ErrorCode::InconsistentGroupProtocol => {
                self.fail(membership, error, out);
            }
            ErrorCode::InvalidSessionTimeout | ErrorCode::GroupMaxSizeReached
                if !settings.semantics.is_old() =>
            {
                self.fail(membership, error, out);
            }
            ErrorCode::RebalanceInProgress => membership.phase = Phase::Unjoined,
            ErrorCode::UnknownMemberId
            | ErrorCode::IllegalGeneration
            | ErrorCode::FencedMemberEpoch
            | ErrorCode::GroupIdNotFound => {
                out.note(Note::MemberFenced { group: membership.group, member: membership.member, error });
                // Responses to other requests sent under the old identity no longer apply.
                membership.in_flight.retain(|(_, question)| *question == GroupRequest::Find);
                // An unknown classic member needs a new id; a KIP-848 member keeps its id.
                if error == ErrorCode::UnknownMemberId && settings.group_protocol == GroupProtocol::Classic {
                    membership.member = Text::EMPTY;
                }
                self.lose_membership(membership, out);
            }
            _ => {
                if membership.phase != Phase::Stable {
                    membership.phase = Phase::Unjoined;
                }
                membership.back_off(settings, now, out);
            }
        }
    }

    /// Resets the generation and drops all partitions.
    fn lose_membership(&mut self, membership: &mut Membership, out: &mut Out) {
        self.revoke(membership, |_| true, out);
        membership.epoch = 0;
        membership.phase = Phase::Unjoined;
        membership.sends_all_fields = true;
        membership.target.clear();
    }

    /// Handles group requests that failed because of a disconnection or timeout.
    pub(super) fn fail_group_requests(&mut self, failed: &[Correlation], now: Time, out: &mut Out) {
        if failed.is_empty() {
            return;
        }
        let settings = Arc::clone(&self.settings);
        let Some(membership) = &mut self.membership else { return };
        let mut lost = false;
        for (_, question) in membership.in_flight.extract_if(.., |(number, _)| failed.contains(number)) {
            lost = true;
            if matches!(question, GroupRequest::Commit(_)) {
                membership.has_committed = true;
            }
        }
        if lost {
            membership.lose_coordinator(&settings, now, out);
        }
    }

    /// Revokes the partitions selected by `which`.
    fn revoke(&mut self, membership: &mut Membership, which: impl Fn(TopicPartition) -> bool, out: &mut Out) {
        let group = membership.group;
        for partition in membership.owned.extract_if(.., |at| which(*at)) {
            self.positions.remove(&partition);
            out.note(Note::PartitionRevoked { group, partition });
        }
    }

    /// Adds partitions to the assignment. Their committed offsets are fetched before reading starts.
    fn add_partitions(&mut self, membership: &mut Membership, partitions: &[TopicPartition], out: &mut Out) {
        let group = membership.group;
        for &partition in partitions {
            if !membership.owned.contains(&partition) {
                membership.owned.push(partition);
                out.note(Note::PartitionAssigned { group, partition, epoch: membership.epoch });
            }
        }
        membership.owned.order();
    }

    fn subscribed(&self) -> Vec<TopicId> {
        let metadata = &self.network.metadata;
        self.spec.topics.iter().filter_map(|&name| metadata.topic_named(name)).collect()
    }

    fn catalogue(&self) -> Catalogue {
        let metadata = &self.network.metadata;
        let named = metadata.topics.iter().filter(|(_, name)| !name.is_empty());
        named.map(|(&id, &name)| (id, (name, metadata.partition_count(id)))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn joining() -> Membership {
        let in_flight = [GroupRequest::Join, GroupRequest::Commit(Vec::new()), GroupRequest::Find];
        let in_flight = (1..).map(Correlation).zip(in_flight).collect();
        Membership { phase: Phase::Joining, in_flight, ..Membership::new(Text::EMPTY) }
    }

    /// Source: `AbstractCoordinator.markCoordinatorUnknown`. Otherwise a late JoinGroup response would trigger a
    /// SyncGroup with no coordinator to send it to.
    #[test]
    fn a_classic_member_that_loses_its_coordinator_drops_its_pending_requests() {
        let mut membership = joining();
        membership.lose_coordinator(&Settings::default(), Time(1), &mut Out::default());
        assert_eq!(membership.in_flight, [(Correlation(3), GroupRequest::Find)]);
        assert_eq!((membership.phase, membership.has_committed), (Phase::Unjoined, true));
    }

    /// Source: `CoordinatorRequestManager.markCoordinatorUnknown`.
    #[test]
    fn a_kip_848_member_that_loses_its_coordinator_still_handles_its_responses() {
        let mut membership = joining();
        let settings = Settings { group_protocol: GroupProtocol::Consumer, ..Settings::default() };
        membership.lose_coordinator(&settings, Time(1), &mut Out::default());
        assert_eq!(membership.in_flight.len(), 3);
    }
}
