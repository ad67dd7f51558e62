//! JoinGroup: admitting members and triggering rebalances (`classicGroupJoinToClassicGroup`).

use super::{Awaiting, ClassicGroup, Member, NEW_MEMBER_JOIN_TIMEOUT, State};
use crate::config::Settings;
use crate::group::Requester;
use crate::id::Text;
use crate::node::Out;
use crate::time::Time;
use crate::wire::{ErrorCode, GroupMessage, JoinGroupRequest, JoinGroupResponse};
use alloc::vec::Vec;

impl ClassicGroup {
    /// Handles a JoinGroup request. `fresh` is the id for a member that has none yet.
    pub fn on_join(
        &mut self,
        now: Time,
        asker: Requester,
        request: JoinGroupRequest,
        fresh: Text,
        settings: &Settings,
        out: &mut Out,
    ) {
        let member = request.member;
        if let Err(error) = self.join(now, asker, request, fresh, settings, out) {
            let response = JoinGroupResponse { error, member, ..JoinGroupResponse::default() };
            asker.answer(GroupMessage::JoinGroupResponse(response), out);
        }
    }

    fn join(
        &mut self,
        now: Time,
        asker: Requester,
        request: JoinGroupRequest,
        fresh: Text,
        settings: &Settings,
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let allowed = settings.group_min_session_timeout..=settings.group_max_session_timeout;
        if !allowed.contains(&request.session_timeout) {
            return Err(ErrorCode::InvalidSessionTimeout);
        }
        if !self.accepts(request.member, settings) {
            self.members.remove(&request.member);
            self.pending.remove(&request.member);
            return Err(ErrorCode::GroupMaxSizeReached);
        }
        if !self.supports(&request.protocols) {
            return Err(ErrorCode::InconsistentGroupProtocol);
        }
        if request.member.is_empty() {
            return self.join_new(now, asker, request, fresh, settings, out);
        }
        if self.pending.contains_key(&request.member) {
            if request.instance.is_some() {
                return Err(ErrorCode::UnknownMemberId);
            }
            self.add(now, asker, request.member, request, settings, out);
            return Ok(());
        }
        self.check_member(request.member, request.instance)?;
        self.join_known(now, asker, request, settings, out)
    }

    /// Handles a member without an id. It is given one and must rejoin with it if it supports that (KIP-394); otherwise
    /// it is added immediately.
    fn join_new(
        &mut self,
        now: Time,
        asker: Requester,
        request: JoinGroupRequest,
        fresh: Text,
        settings: &Settings,
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        if let Some(instance) = request.instance {
            if let Some(old) = self.static_member(instance) {
                self.replace_static(now, asker, (old, fresh), request, settings, out);
                return Ok(());
            }
        } else if request.requires_known_member {
            self.pending.insert(fresh, now + request.session_timeout);
            let error = ErrorCode::MemberIdRequired;
            let response = JoinGroupResponse { error, member: fresh, ..JoinGroupResponse::default() };
            asker.answer(GroupMessage::JoinGroupResponse(response), out);
            return Ok(());
        }
        self.add(now, asker, fresh, request, settings, out);
        Ok(())
    }

    /// Adds a new member and triggers a rebalance (`addMemberThenRebalanceOrCompleteJoin`).
    fn add(
        &mut self,
        now: Time,
        asker: Requester,
        id: Text,
        request: JoinGroupRequest,
        settings: &Settings,
        out: &mut Out,
    ) {
        self.pending.remove(&id);
        if let State::PreparingRebalance(preparing) = &mut self.state
            && let Some(initial) = &mut preparing.initial
        {
            initial.new_member = true;
        }
        let member = Member {
            instance: request.instance,
            session_timeout: request.session_timeout,
            rebalance_timeout: request.rebalance_timeout,
            protocols: request.protocols,
            assignment: Vec::new(),
            awaiting: Some(Awaiting::Join(asker)),
            is_new: true,
            pending_sync: false,
            session_ends: Some(now + NEW_MEMBER_JOIN_TIMEOUT),
        };
        self.members.insert(id, member);
        self.leader = self.leader.or(Some(id));
        self.prepare_or_complete(now, settings, out);
    }

    /// Handles a join from an existing member (`classicGroupJoinExistingMember`).
    fn join_known(
        &mut self,
        now: Time,
        asker: Requester,
        request: JoinGroupRequest,
        settings: &Settings,
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let id = request.member;
        let Some(member) = self.members.get(&id) else { return Err(ErrorCode::UnknownMemberId) };
        let same = member.protocols == request.protocols;
        match self.state {
            State::Empty => return Err(ErrorCode::UnknownMemberId),
            // The member has already joined, but the response was lost.
            State::CompletingRebalance if same => self.send_join_response(asker, id, out),
            // A follower that rejoins with unchanged metadata does not trigger a rebalance.
            State::Stable if same && self.leader != Some(id) => self.send_join_response(asker, id, out),
            State::PreparingRebalance(_) | State::CompletingRebalance | State::Stable => {
                self.update(asker, request, now);
                self.prepare_or_complete(now, settings, out);
            }
        }
        Ok(())
    }

    fn update(&mut self, asker: Requester, request: JoinGroupRequest, now: Time) {
        let Some(member) = self.members.get_mut(&request.member) else { return };
        member.protocols = request.protocols;
        member.session_timeout = request.session_timeout;
        member.rebalance_timeout = request.rebalance_timeout;
        member.awaiting = Some(Awaiting::Join(asker));
        // A waiting member needs no heartbeats; only a new member's wait has a time limit.
        member.session_ends = member.is_new.then_some(now + NEW_MEMBER_JOIN_TIMEOUT);
    }

    /// Replaces a static member that restarted with a new member id. No rebalance is needed if the group is stable and
    /// would select the same protocol (`updateStaticMemberThenRebalanceOrCompleteJoin`, KIP-345).
    fn replace_static(
        &mut self,
        now: Time,
        asker: Requester,
        (old, new): (Text, Text),
        request: JoinGroupRequest,
        settings: &Settings,
        out: &mut Out,
    ) {
        let Some(mut member) = self.members.remove(&old) else { return };
        member.refuse(ErrorCode::FencedInstanceId, out);
        self.members.insert(new, member);
        let previous_leader = self.leader.unwrap_or_default();
        if self.leader == Some(old) {
            self.leader = Some(new);
        }
        self.update(asker, JoinGroupRequest { member: new, ..request }, now);
        if self.state == State::Stable && self.select_protocol() == self.protocol {
            if let Some(member) = self.members.get_mut(&new) {
                member.awaiting = None;
                member.touch(now);
            }
            // A stable group would not distribute a new assignment, so a returning leader must not compute one.
            let mut response = self.join_response(new);
            if settings.features.static_leader_skips_assignment {
                response.skip_assignment = response.leader == new;
            } else {
                response.members.clear();
                response.leader = previous_leader;
            }
            asker.answer(GroupMessage::JoinGroupResponse(response), out);
            return;
        }
        self.prepare_or_complete(now, settings, out);
    }

    pub(super) fn send_join_response(&self, asker: Requester, id: Text, out: &mut Out) {
        asker.answer(GroupMessage::JoinGroupResponse(self.join_response(id)), out);
    }

    /// The JoinGroup response for the current generation. Only the leader receives the members' subscriptions.
    fn join_response(&self, id: Text) -> JoinGroupResponse {
        let is_leader = self.leader == Some(id);
        let told = |(&other, member): (&Text, &Member)| {
            let subscription = self.protocol.and_then(|one| member.subscription(one)).cloned();
            (other, member.instance, subscription.unwrap_or_default())
        };
        JoinGroupResponse {
            error: ErrorCode::None,
            generation: self.generation,
            protocol: self.protocol,
            leader: self.leader.unwrap_or_default(),
            member: id,
            skip_assignment: false,
            members: if is_leader { self.members.iter().map(told).collect() } else { Vec::new() },
        }
    }
}
