//! SyncGroup, Heartbeat and LeaveGroup: how members get their partitions, stay in the group and leave it.

use super::{Awaiting, ClassicGroup, Member, State};
use crate::config::Settings;
use crate::group::Requester;
use crate::id::TopicPartition;
use crate::node::Out;
use crate::time::Time;
use crate::wire::{
    ErrorCode, GroupMessage, HeartbeatRequest, JoinGroupResponse, LeaveGroupRequest, SyncGroupRequest,
    SyncGroupResponse,
};
use alloc::vec::Vec;
use core::mem;

impl ClassicGroup {
    /// Handles a SyncGroup request (`classicGroupSyncToClassicGroup`). Returns whether it carried this generation's
    /// assignment. If so, the caller must persist the group, and [`Self::on_stored`] responds to all members.
    pub fn on_sync(&mut self, now: Time, asker: Requester, request: SyncGroupRequest, out: &mut Out) -> bool {
        match self.sync(now, asker, request, out) {
            Ok(brought) => brought,
            Err(error) => {
                answer_sync(asker, error, Vec::new(), out);
                false
            }
        }
    }

    fn sync(
        &mut self,
        now: Time,
        asker: Requester,
        request: SyncGroupRequest,
        out: &mut Out,
    ) -> Result<bool, ErrorCode> {
        let id = request.member;
        self.check_member(id, request.instance)?;
        if request.generation != self.generation {
            return Err(ErrorCode::IllegalGeneration);
        }
        let is_leader = self.leader == Some(id);
        let Some(member) = self.members.get_mut(&id) else { return Err(ErrorCode::UnknownMemberId) };
        match self.state {
            State::Empty => Err(ErrorCode::UnknownMemberId),
            State::PreparingRebalance(_) => Err(ErrorCode::RebalanceInProgress),
            State::Stable => {
                member.pending_sync = false;
                member.touch(now);
                answer_sync(asker, ErrorCode::None, member.assignment.clone(), out);
                self.forget_sync_deadline();
                Ok(false)
            }
            State::CompletingRebalance => {
                member.awaiting = Some(Awaiting::Sync(asker));
                member.pending_sync = false;
                member.session_ends = None;
                if !is_leader {
                    self.forget_sync_deadline();
                    return Ok(false);
                }
                // Members that the leader omitted get an empty assignment (`setAndPropagateAssignment`).
                self.members.values_mut().for_each(|member| member.assignment.clear());
                for (member, partitions) in request.assignments {
                    if let Some(member) = self.members.get_mut(&member) {
                        member.assignment = partitions;
                    }
                }
                self.storing = true;
                self.forget_sync_deadline();
                Ok(true)
            }
        }
    }

    /// Called when the leader's assignment is committed or the write fails; on failure all members must rejoin. Does
    /// nothing if another rebalance has started (the `appendFuture` in `classicGroupSyncToClassicGroup`).
    pub fn on_stored(&mut self, now: Time, error: ErrorCode, settings: &Settings, out: &mut Out) {
        if !mem::take(&mut self.storing) {
            return;
        }
        if error.is_none() {
            self.state = State::Stable;
        } else {
            self.members.values_mut().for_each(|member| member.assignment.clear());
        }
        for member in self.members.values_mut() {
            member.finish_sync(now, error, out);
        }
        if !error.is_none() {
            self.prepare_or_complete(now, settings, out);
        }
    }

    fn forget_sync_deadline(&mut self) {
        if self.members.values().all(|member| !member.pending_sync) {
            self.sync_deadline = None;
        }
    }

    /// Handles a Heartbeat request (`classicGroupHeartbeatToClassicGroup`).
    pub fn on_heartbeat(&mut self, now: Time, asker: Requester, request: HeartbeatRequest, out: &mut Out) {
        let error = self.heartbeat(now, request);
        asker.answer(GroupMessage::HeartbeatResponse(error), out);
    }

    fn heartbeat(&mut self, now: Time, request: HeartbeatRequest) -> ErrorCode {
        if let Err(error) = self.check_member(request.member, request.instance) {
            return error;
        }
        if request.generation != self.generation {
            return ErrorCode::IllegalGeneration;
        }
        let error = match self.state {
            State::Empty => return ErrorCode::UnknownMemberId,
            State::PreparingRebalance(_) => ErrorCode::RebalanceInProgress,
            State::CompletingRebalance | State::Stable => ErrorCode::None,
        };
        // A member that is waiting for a response counts as alive, unless it is new (`hasSatisfiedHeartbeat`).
        if let Some(member) = self.members.get_mut(&request.member)
            && (member.is_new || member.awaiting.is_none())
        {
            member.touch(now);
        }
        error
    }

    /// Handles a LeaveGroup request (`classicGroupLeaveToClassicGroup`).
    pub fn on_leave(
        &mut self,
        now: Time,
        asker: Requester,
        request: LeaveGroupRequest,
        settings: &Settings,
        out: &mut Out,
    ) {
        let error = self.leave(now, request, settings, out);
        asker.answer(GroupMessage::LeaveGroupResponse(error), out);
    }

    fn leave(
        &mut self,
        now: Time,
        request: LeaveGroupRequest,
        settings: &Settings,
        out: &mut Out,
    ) -> ErrorCode {
        if self.pending.remove(&request.member).is_none() {
            // An admin client identifies a static member by instance id only (`removeMembersFromConsumerGroup`).
            let named = if request.member.is_empty() { request.instance } else { None };
            let member = named.and_then(|name| self.static_member(name)).unwrap_or(request.member);
            if let Err(error) = self.check_member(member, request.instance) {
                return error;
            }
            self.remove_member(member, now, out);
        }
        if self.state != State::Empty {
            self.prepare_or_complete(now, settings, out);
        }
        ErrorCode::None
    }
}

impl Member {
    /// Completes the member's JoinGroup and returns the waiting requester. The member must then fetch its assignment.
    pub(super) fn finish_join(&mut self, now: Time) -> Option<Requester> {
        self.is_new = false;
        self.pending_sync = true;
        self.touch(now);
        match self.awaiting.take() {
            Some(Awaiting::Join(asker)) => Some(asker),
            other => {
                self.awaiting = other;
                None
            }
        }
    }

    /// Responds to the pending SyncGroup, if any.
    pub(super) fn finish_sync(&mut self, now: Time, error: ErrorCode, out: &mut Out) {
        if let Some(Awaiting::Sync(asker)) = self.awaiting {
            self.awaiting = None;
            self.touch(now);
            let assignment = if error.is_none() { self.assignment.clone() } else { Vec::new() };
            answer_sync(asker, error, assignment, out);
        }
    }
}

fn answer_sync(asker: Requester, error: ErrorCode, assignment: Vec<TopicPartition>, out: &mut Out) {
    asker.answer(GroupMessage::SyncGroupResponse(SyncGroupResponse { error, assignment }), out);
}

impl Member {
    /// Fails the member's pending request with `error`.
    pub(in crate::group) fn refuse(&mut self, error: ErrorCode, out: &mut Out) {
        match self.awaiting.take() {
            Some(Awaiting::Join(asker)) => {
                let response = JoinGroupResponse { error, ..JoinGroupResponse::default() };
                asker.answer(GroupMessage::JoinGroupResponse(response), out);
            }
            Some(Awaiting::Sync(asker)) => answer_sync(asker, error, Vec::new(), out),
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{Correlation, NodeId, Text, TopicId};
    use crate::short::ShortMap;
    use crate::time::Span;
    use crate::wire::{Strategy, Subscription};
    use alloc::vec;

    const ORDERS: TopicPartition = TopicPartition { topic: TopicId(1), partition: 0 };

    fn leader() -> Text {
        Text::new("m1").expect("a short name")
    }

    /// A group whose only member has sent the assignment for generation 1.
    fn syncing(out: &mut Out) -> ClassicGroup {
        let member = Member {
            instance: None,
            session_timeout: Span::secs(10),
            rebalance_timeout: Span::secs(60),
            protocols: vec![(Strategy::default(), Subscription::default())],
            assignment: Vec::new(),
            awaiting: None,
            is_new: false,
            pending_sync: true,
            session_ends: None,
        };
        let mut group = ClassicGroup {
            state: State::CompletingRebalance,
            generation: 1,
            leader: Some(leader()),
            members: ShortMap::from([(leader(), member)]),
            ..ClassicGroup::default()
        };
        let request = SyncGroupRequest {
            group: group.id,
            generation: 1,
            member: leader(),
            instance: None,
            assignments: vec![(leader(), vec![ORDERS])],
        };
        let asker = Requester { node: NodeId::consumer(1), correlation: Correlation(1) };
        assert!(group.on_sync(Time(1), asker, request, out));
        assert_eq!(group.state, State::CompletingRebalance);
        assert_eq!(out.effects.len(), 0, "no member has a response yet");
        group
    }

    /// Source: `GroupMetadataManager.classicGroupSyncToClassicGroup`, `setAndPropagateAssignment` in its
    /// `appendFuture`; `GroupCoordinator.doSyncGroup` before 4.0.
    #[test]
    fn a_group_becomes_stable_only_when_its_assignment_is_committed() {
        let mut out = Out::default();
        let mut group = syncing(&mut out);
        group.on_stored(Time(2), ErrorCode::None, &Settings::default(), &mut out);
        assert_eq!(group.state, State::Stable);
        assert_eq!(group.members[&leader()].assignment, [ORDERS]);
        assert_eq!(out.effects.len(), 1);
    }

    /// Source: `GroupMetadataManager.classicGroupSyncToClassicGroup`, `resetAndPropagateAssignmentWithError` in its
    /// `appendFuture`.
    #[test]
    fn members_rejoin_if_their_assignment_could_not_be_committed() {
        let mut out = Out::default();
        let mut group = syncing(&mut out);
        let error = ErrorCode::CoordinatorNotAvailable;
        group.on_stored(Time(2), error, &Settings::default(), &mut out);
        assert!(group.is_preparing());
        assert!(group.members[&leader()].assignment.is_empty());
        assert_eq!(out.effects.len(), 1);
        group.on_stored(Time(3), ErrorCode::None, &Settings::default(), &mut out);
        assert!(group.is_preparing(), "a late event has no effect");
    }
}
