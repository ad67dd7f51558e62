//! The member's side of KIP-848, in which a single heartbeat API carries the whole protocol.
//!
//! Source: `AbstractHeartbeatRequestManager`, `ConsumerMembershipManager`, `AbstractMembershipManager.reconcile`.

use super::{Consumer, GroupRequest, Membership, Phase};
use crate::config::Settings;
use crate::group::record::member_id;
use crate::node::Out;
use crate::time::Time;
use crate::wire::{ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, GroupMessage, MemberEpoch};

impl Consumer {
    pub(super) fn poll_consumer(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        if membership.member.is_empty() {
            membership.member = member_id(self.id, out.pick(100_000));
        }
        if membership.waits_for(|question| !matches!(question, GroupRequest::Offsets(_) | GroupRequest::Find))
        {
            return;
        }
        if membership.leaving {
            if membership.has_committed || !self.commit_before_revoking(membership, settings, now, out) {
                self.send_heartbeat(membership, self.leave_epoch(), settings, now, out);
            }
            return;
        }
        self.move_to_target(membership, settings, now, out);
        let due = membership.phase == Phase::Unjoined || now >= membership.heartbeat_at;
        if due && !membership.waits_for(|question| matches!(question, GroupRequest::Commit(_))) {
            let epoch = MemberEpoch::At(membership.epoch);
            self.send_heartbeat(membership, epoch, settings, now, out);
        }
    }

    /// The epoch to send in the final heartbeat. A static member signals that it will return (`leaveGroupEpoch`).
    pub(super) const fn leave_epoch(&self) -> MemberEpoch {
        if self.spec.instance.is_some() { MemberEpoch::LeaveStatic } else { MemberEpoch::Leave }
    }

    /// Reconciles with the target assignment: commits, revokes the removed partitions, adds the new ones, and
    /// acknowledges immediately.
    fn move_to_target(&mut self, membership: &mut Membership, settings: &Settings, now: Time, out: &mut Out) {
        if membership.phase != Phase::Stable || membership.owned == membership.target {
            return;
        }
        let target = membership.target.clone();
        let revokes = membership.owned.iter().any(|at| !target.contains(at));
        if revokes && !membership.has_committed && self.commit_before_revoking(membership, settings, now, out)
        {
            return;
        }
        membership.has_committed = false;
        self.revoke(membership, |at| !target.contains(&at), out);
        self.add_partitions(membership, &target, out);
        membership.sends_owned_partitions = true;
        membership.heartbeat_at = now;
    }

    pub(super) fn send_heartbeat(
        &mut self,
        membership: &mut Membership,
        epoch: MemberEpoch,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        let all = membership.sends_all_fields;
        let request = ConsumerGroupHeartbeatRequest {
            group: membership.group,
            member: membership.member,
            epoch,
            instance: self.spec.instance,
            rebalance_timeout: all.then_some(settings.max_poll_interval),
            topics: all.then(|| self.subscribed()),
            assignor: if all { self.spec.remote_assignor } else { None },
            owned: (all || membership.sends_owned_partitions).then(|| membership.owned.clone()),
        };
        membership.sends_all_fields = false;
        membership.sends_owned_partitions = false;
        membership.heartbeat_at = now + settings.group_consumer_heartbeat_interval;
        let leaves = !matches!(epoch, MemberEpoch::At(_));
        let question = if leaves { GroupRequest::Leave } else { GroupRequest::Heartbeat };
        let message = GroupMessage::ConsumerGroupHeartbeatRequest(request);
        self.ask_group(membership, (question, message), settings.request_timeout, now, out);
    }

    pub(super) fn on_heartbeat_response(
        &mut self,
        membership: &mut Membership,
        response: ConsumerGroupHeartbeatResponse,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        if !response.error.is_none() {
            membership.sends_all_fields = true;
            return self.on_group_error(membership, response.error, settings, now, out);
        }
        let MemberEpoch::At(epoch) = response.epoch else { return };
        if membership.phase == Phase::Unjoined {
            membership.commit_at = now + settings.auto_commit_interval;
        }
        membership.phase = Phase::Stable;
        membership.epoch = epoch;
        membership.failures = 0;
        membership.heartbeat_at = now + response.heartbeat_interval;
        if let Some(assignment) = response.assignment {
            membership.target = assignment;
        }
    }
}
