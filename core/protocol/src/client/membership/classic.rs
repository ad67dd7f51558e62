//! The member's side of the classic protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.
//!
//! With an eager strategy, a member revokes all its partitions before rejoining. With the cooperative strategy it keeps
//! them, and rejoins a second time if it had to revoke any (KIP-429). A member is cooperative only if all its
//! strategies are.
//! Source: `AbstractCoordinator`, `ConsumerCoordinator.onJoinPrepare`, `onJoinComplete`.

use super::{Consumer, GroupRequest, Membership, Phase};
use crate::config::Settings;
use crate::group::assign::{MemberSubscription, by_leader};
use crate::id::{Text, TopicId, TopicPartition};
use crate::node::Out;
use crate::time::{Span, Time};
use crate::wire::{
    ErrorCode, GroupMessage, HeartbeatRequest, JoinGroupRequest, JoinGroupResponse, LeaveGroupRequest,
    Strategy, Subscription, SyncGroupRequest, SyncGroupResponse,
};
use alloc::vec::Vec;

/// The extra time allowed for a JoinGroup beyond the rebalance timeout (`JOIN_GROUP_TIMEOUT_LAPSE`).
const JOIN_TIMEOUT_LAPSE: Span = Span::secs(5);

impl Consumer {
    pub(super) fn poll_classic(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        let exclusive = |question: &GroupRequest| {
            matches!(
                question,
                GroupRequest::Join | GroupRequest::Sync | GroupRequest::Leave | GroupRequest::Commit(_)
            )
        };
        if membership.leaving && !membership.waits_for(exclusive) {
            return self.leave_classic(membership, settings, now, out);
        }
        match membership.phase {
            Phase::Unjoined if !membership.waits_for(exclusive) => {
                self.prepare_to_join(membership, settings, now, out)
            }
            Phase::Stable if now >= membership.heartbeat_at => {
                self.send_classic_heartbeat(membership, settings, now, out);
            }
            Phase::Unjoined | Phase::Joining | Phase::Syncing | Phase::Stable => {}
        }
    }

    /// Sends a heartbeat, unless the previous one is still in flight.
    pub(super) fn send_classic_heartbeat(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        membership.heartbeat_at = now + settings.heartbeat_interval;
        if membership.waits_for(|question| *question == GroupRequest::Heartbeat) {
            return;
        }
        let request = HeartbeatRequest {
            group: membership.group,
            generation: membership.epoch,
            member: membership.member,
            instance: self.spec.instance,
        };
        let message = GroupMessage::HeartbeatRequest(request);
        self.ask_group(membership, (GroupRequest::Heartbeat, message), settings.request_timeout, now, out);
    }

    fn strategies<'s>(&'s self, settings: &'s Settings) -> &'s [Strategy] {
        match self.spec.strategies.as_slice() {
            [] => core::slice::from_ref(&settings.partition_assignment_strategy),
            own => own,
        }
    }

    pub(super) fn is_cooperative(&self, settings: &Settings) -> bool {
        self.strategies(settings).iter().all(|strategy| strategy.is_cooperative())
    }

    /// Commits offsets, revokes partitions as required, and joins (`onJoinPrepare`, `sendJoinGroupRequest`).
    fn prepare_to_join(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        if !membership.has_committed && self.commit_before_revoking(membership, settings, now, out) {
            return;
        }
        let strategies = self.strategies(settings).to_vec();
        let is_cooperative = self.is_cooperative(settings);
        if !is_cooperative {
            self.revoke(membership, |_| true, out);
        }
        let protocol = |strategy: Strategy| {
            // The sticky assignor gets the previous assignment; the cooperative one gets the current one.
            let tells = strategy == Strategy::Sticky || is_cooperative;
            let subscription = Subscription {
                topics: self.subscribed(),
                owned: if tells { membership.target.clone() } else { Vec::new() },
                generation: if tells { membership.epoch } else { 0 },
            };
            (strategy, subscription)
        };
        let protocols = strategies.into_iter().map(protocol).collect();
        let request = JoinGroupRequest {
            group: membership.group,
            member: membership.member,
            instance: self.spec.instance,
            session_timeout: settings.session_timeout,
            rebalance_timeout: settings.max_poll_interval,
            protocols,
            requires_known_member: true,
        };
        membership.phase = Phase::Joining;
        let within = settings.request_timeout.max(settings.max_poll_interval + JOIN_TIMEOUT_LAPSE);
        self.ask_group(
            membership,
            (GroupRequest::Join, GroupMessage::JoinGroupRequest(request)),
            within,
            now,
            out,
        );
    }

    pub(super) fn on_joined(
        &mut self,
        membership: &mut Membership,
        joined: JoinGroupResponse,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        match joined.error {
            ErrorCode::None => {}
            ErrorCode::MemberIdRequired => {
                membership.member = joined.member;
                membership.phase = Phase::Unjoined;
                return;
            }
            error => {
                membership.phase = Phase::Unjoined;
                return self.on_group_error(membership, error, settings, now, out);
            }
        }
        membership.member = joined.member;
        membership.epoch = joined.generation;
        membership.failures = 0;
        membership.phase = Phase::Syncing;
        membership.leads = joined.leader == joined.member;
        membership.is_assignment_stale = false;
        let assignments = if membership.leads && !joined.skip_assignment {
            self.compute_assignment(joined.protocol.unwrap_or_default(), &joined.members)
        } else {
            Vec::new()
        };
        let request = SyncGroupRequest {
            group: membership.group,
            generation: membership.epoch,
            member: membership.member,
            instance: self.spec.instance,
            assignments,
        };
        let message = GroupMessage::SyncGroupRequest(request);
        self.ask_group(membership, (GroupRequest::Sync, message), settings.request_timeout, now, out);
    }

    /// Computes the group's assignment, as the group leader.
    fn compute_assignment(
        &self,
        strategy: Strategy,
        members: &[(Text, Option<Text>, Subscription)],
    ) -> Vec<(Text, Vec<TopicPartition>)> {
        let claim = |(member, instance, subscription): &(Text, Option<Text>, Subscription)| {
            MemberSubscription { member: *member, instance: *instance, subscription: subscription.clone() }
        };
        let claims: Vec<MemberSubscription> = members.iter().map(claim).collect();
        by_leader(strategy, &claims, &self.catalogue()).into_iter().collect()
    }

    /// The topics that the group leader assigned, with their partition counts. `None` for other members.
    pub(in super::super) fn assigned_topics(&self) -> Option<Vec<(TopicId, u16)>> {
        let membership = self.membership.as_ref()?;
        let metadata = &self.network.metadata;
        let leads = membership.leads && matches!(membership.phase, Phase::Syncing | Phase::Stable);
        let count = |topic| (topic, metadata.partition_count(topic));
        leads.then(|| self.subscribed().into_iter().map(count).collect())
    }

    /// Called after a metadata update. If the partition counts differ from `before`, the leader rejoins to compute a
    /// new assignment, after any SyncGroup in flight (`ConsumerCoordinator.rejoinNeededOrPending`).
    pub(in super::super) fn maybe_reassign(&mut self, before: Option<Vec<(TopicId, u16)>>) {
        if before.is_some()
            && before != self.assigned_topics()
            && let Some(membership) = &mut self.membership
        {
            membership.is_assignment_stale = true;
            if membership.phase == Phase::Stable {
                membership.phase = Phase::Unjoined;
            }
        }
    }

    pub(super) fn on_synced(
        &mut self,
        membership: &mut Membership,
        synced: SyncGroupResponse,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        if !synced.error.is_none() {
            membership.phase = Phase::Unjoined;
            return self.on_group_error(membership, synced.error, settings, now, out);
        }
        membership.phase = Phase::Stable;
        membership.has_committed = false;
        membership.heartbeat_at = now + settings.heartbeat_interval;
        membership.commit_at = now + settings.auto_commit_interval;
        let mine = synced.assignment;
        let before = membership.owned.len();
        self.revoke(membership, |at| !mine.contains(&at), out);
        // Revoked partitions can be reassigned only after this member has rejoined without them.
        if membership.owned.len() < before || membership.is_assignment_stale {
            membership.phase = Phase::Unjoined;
        }
        self.add_partitions(membership, &mine, out);
        membership.target = mine;
    }

    /// Commits, then sends LeaveGroup. A static member sends none, and keeps its partitions until its session expires
    /// (`maybeLeaveGroup`).
    fn leave_classic(&mut self, membership: &mut Membership, settings: &Settings, now: Time, out: &mut Out) {
        if !membership.has_committed && self.commit_before_revoking(membership, settings, now, out) {
            return;
        }
        if self.spec.instance.is_some() {
            return self.leave_done(membership, out);
        }
        let group = membership.group;
        let member = membership.member;
        let request = LeaveGroupRequest { group, member, instance: None };
        let message = GroupMessage::LeaveGroupRequest(request);
        self.ask_group(membership, (GroupRequest::Leave, message), settings.request_timeout, now, out);
    }
}
