//! Voter set changes on the leader (KIP-853): one voter at a time, each change committed by the new set.
//!
//! Invariant K11: a change is accepted only if no other is in progress, the leader has committed a record in its own
//! epoch, and the previous set is committed. A new set takes effect as soon as it is appended, and the change completes
//! when the new set commits it. Until then, a removed leader keeps leading without counting itself.
//!
//! Source: `AddVoterHandler`, `RemoveVoterHandler`, `UpdateVoterHandler`, `KafkaRaftClient.handleAddVoterRequest`,
//! `LeaderState.maybeExpirePendingOperation`, `appendStartOfEpochControlRecords`; KIP-1186 for the early response. As
//! in Kafka, a leader does not step down if its removal timed out before it committed.
//!
//! Left out: raising `kraft.version` on a running cluster; voters on different releases.

use super::Quorum;
use super::role::Role;
use crate::id::{CallId, Correlation, DirectoryId, NodeId, NodeKind, Offset, ReplicaKey};
use crate::node::{CommandResult, Out, Timer};
use crate::note::{Note, ResignReason};
use crate::record::{Entry, MetadataRecord};
use crate::time::{Span, Time};
use crate::voters::{Voter, VoterSet};
use crate::wire::{
    AddRaftVoterRequest, ApiVersionsResponse, ErrorCode, Message, QuorumResponse, RaftVoterResponse,
    RemoveRaftVoterRequest, UpdateRaftVoterRequest,
};
use serde::Serialize;

/// The requester of a voter change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) enum VoterChangeRequester {
    /// A user's command.
    Call(CallId),
    /// A node's request, with its correlation id.
    Node(NodeId, Correlation),
}

/// A change in progress (`AddVoterHandlerState`, `RemoveVoterHandlerState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct VoterChange {
    /// The voter being added or removed.
    pub voter: Voter,
    /// True for an addition, false for a removal.
    pub adds: bool,
    /// The log offset of the new set; `None` while the leader is waiting for the new voter's API versions.
    pub offset: Option<Offset>,
    /// Whether the response waits until the new set is committed.
    ack_when_committed: bool,
    /// The requester, until it has been answered.
    asker: Option<VoterChangeRequester>,
}

impl VoterChange {
    /// Responds to the requester, if it is still waiting.
    pub(super) fn answer(&self, error: ErrorCode, out: &mut Out) {
        if let Some(asker) = self.asker {
            answer(asker, self.adds, error, out);
        }
    }

    /// Whether the leader is waiting for this node's API versions.
    fn expects_versions_of(&self, node: NodeId) -> bool {
        self.adds && self.offset.is_none() && self.voter.key.id == node
    }
}

fn answer(asker: VoterChangeRequester, adds: bool, error: ErrorCode, out: &mut Out) {
    let response = RaftVoterResponse { error };
    match asker {
        VoterChangeRequester::Call(call) if error.is_none() => out.reply(call, CommandResult::Done),
        VoterChangeRequester::Call(call) => out.reply(call, CommandResult::Refused(error)),
        VoterChangeRequester::Node(to, correlation) if adds => {
            out.respond(to, correlation, Message::AddRaftVoterResponse(response));
        }
        VoterChangeRequester::Node(to, correlation) => {
            out.respond(to, correlation, Message::RemoveRaftVoterResponse(response));
        }
    }
}

impl Quorum {
    /// Handles a user's command to add the controller with this id and directory as a voter.
    pub fn add_voter(&mut self, call: CallId, key: ReplicaKey, out: &mut Out) {
        let request =
            AddRaftVoterRequest { voter: Voter { key, ..Voter::default() }, ack_when_committed: true };
        self.on_add_voter(VoterChangeRequester::Call(call), &request, out);
    }

    /// Handles a user's command to remove the controller with this id from the voters.
    pub fn remove_voter(&mut self, now: Time, call: CallId, id: NodeId, out: &mut Out) {
        let known = self.voters().voter(id).map(|voter| voter.key);
        let voter = known.unwrap_or(ReplicaKey { id, directory: DirectoryId(0) });
        self.on_remove_voter(now, VoterChangeRequester::Call(call), &RemoveRaftVoterRequest { voter }, out);
        self.send_due_requests(out);
    }

    pub(super) fn on_add_voter(
        &mut self,
        asker: VoterChangeRequester,
        request: &AddRaftVoterRequest,
        out: &mut Out,
    ) {
        let voter = request.voter;
        let error = self.add_voter_error(voter.key);
        if !error.is_none() {
            return self.refuse_change(asker, voter.key.id, true, error, out);
        }
        let timeout = self.settings.controller_quorum_request_timeout;
        self.connections.send(voter.key.id, timeout, Message::ApiVersionsRequest, out);
        let ack_when_committed = request.ack_when_committed;
        self.begin_change(
            VoterChange { voter, adds: true, offset: None, ack_when_committed, asker: Some(asker) },
            out,
        );
    }

    /// Validates a new voter before anything is sent, in the same order as Kafka.
    fn add_voter_error(&self, key: ReplicaKey) -> ErrorCode {
        let error = self.leader_error();
        if !error.is_none() {
            error
        } else if key.id.kind() != NodeKind::Controller {
            ErrorCode::InvalidRequest
        } else {
            match self.change_error() {
                ErrorCode::None if self.voters().voter(key.id).is_some() => ErrorCode::DuplicateVoter,
                ErrorCode::None if !self.connections.is_ready(key.id) => ErrorCode::RequestTimedOut,
                error => error,
            }
        }
    }

    /// Handles the new voter's API versions, and adds the voter if it is caught up.
    pub(super) fn on_api_versions_response(
        &mut self,
        now: Time,
        from: NodeId,
        response: &ApiVersionsResponse,
        out: &mut Out,
    ) -> ErrorCode {
        let Role::Leader(leader) = &self.role else { return ErrorCode::None };
        let Some(change) = leader.change.filter(|change| change.expects_versions_of(from)) else {
            return ErrorCode::None;
        };
        let level = self.kraft_version();
        let (lowest, highest) = response.kraft_version;
        let error = if !response.error.is_none() {
            ErrorCode::RequestTimedOut
        } else if !(lowest..=highest).contains(&level) {
            ErrorCode::InvalidRequest
        } else if !leader.is_caught_up(change.voter.key, now) {
            ErrorCode::RequestTimedOut
        } else {
            ErrorCode::None
        };
        match self.voters().with(change.voter) {
            Some(voters) if error.is_none() => self.append_change(now, change, voters, out),
            _ => self.abort_change(error, out),
        }
        response.error
    }

    /// Aborts the change because the new voter is unreachable.
    pub(super) fn on_new_voter_unreachable(&mut self, node: NodeId, out: &mut Out) {
        let change = self.role.as_leader().and_then(|leader| leader.change);
        if change.is_some_and(|change| change.expects_versions_of(node)) {
            self.abort_change(ErrorCode::RequestTimedOut, out);
        }
    }

    pub(super) fn on_remove_voter(
        &mut self,
        now: Time,
        asker: VoterChangeRequester,
        request: &RemoveRaftVoterRequest,
        out: &mut Out,
    ) {
        let key = request.voter;
        let error = match self.leader_error() {
            ErrorCode::None => self.change_error(),
            error => error,
        };
        let voters = if error.is_none() { self.voters().without(key) } else { None };
        let Some(voters) = voters else {
            let error = if error.is_none() { ErrorCode::VoterNotFound } else { error };
            return self.refuse_change(asker, key.id, false, error, out);
        };
        let voter = self.voters().voter(key.id).unwrap_or_default();
        let change =
            VoterChange { voter, adds: false, offset: None, ack_when_committed: true, asker: Some(asker) };
        self.begin_change(change, out);
        self.append_change(now, change, voters, out);
    }

    /// Updates a voter's address. The response does not wait for the new set to commit.
    pub(super) fn on_update_voter(
        &mut self,
        now: Time,
        from: NodeId,
        correlation: Correlation,
        request: &UpdateRaftVoterRequest,
        out: &mut Out,
    ) {
        let voters = self.voters().updated(request.voter);
        let error = match self.leader_only_error(request.current_leader_epoch) {
            ErrorCode::None => match self.change_error() {
                ErrorCode::None if voters.is_none() => ErrorCode::VoterNotFound,
                error => error,
            },
            error => error,
        };
        if let (ErrorCode::None, Some(voters)) = (error, voters) {
            self.append_voters(now, voters, out);
            self.count_sign_of_life(now, request.voter.key, out);
        } else {
            self.note_refusal(from, error, out);
        }
        let response = QuorumResponse { error, leader: self.leader(), epoch: self.epoch() };
        out.respond(from, correlation, Message::UpdateRaftVoterResponse(response));
    }

    /// Checks the preconditions of every change: no other change in progress, a commit in the leader's epoch, and a
    /// committed previous set.
    fn change_error(&self) -> ErrorCode {
        let Role::Leader(leader) = &self.role else { return ErrorCode::NotLeaderOrFollower };
        let unguarded = !self.settings.features.reconfig_guard;
        let committed = self.hw.unwrap_or(self.log_hw);
        if leader.change.is_some() || (self.hw.is_none() && !unguarded) {
            ErrorCode::RequestTimedOut
        } else if self.kraft_version() < 1 {
            ErrorCode::UnsupportedVersion
        } else if self.voters.last_offset().is_none_or(|offset| offset >= committed) {
            ErrorCode::RequestTimedOut
        } else {
            ErrorCode::None
        }
    }

    fn leader_error(&self) -> ErrorCode {
        self.leader_only_error(self.epoch())
    }

    fn refuse_change(
        &self,
        asker: VoterChangeRequester,
        voter: NodeId,
        adds: bool,
        error: ErrorCode,
        out: &mut Out,
    ) {
        out.note(Note::VoterChangeRefused { voter, adds, error });
        answer(asker, adds, error, out);
    }

    fn begin_change(&mut self, change: VoterChange, out: &mut Out) {
        let Role::Leader(leader) = &mut self.role else { return };
        leader.change = Some(change);
        out.arm(Timer::VoterChange, self.settings.controller_quorum_request_timeout);
    }

    fn append_change(&mut self, now: Time, change: VoterChange, voters: VoterSet, out: &mut Out) {
        let offset = self.next_append_offset();
        let early = change.adds && !change.ack_when_committed;
        let asker = if early { None } else { change.asker };
        let Role::Leader(leader) = &mut self.role else { return };
        leader.change = Some(VoterChange { offset: Some(offset), asker, ..change });
        self.append_voters(now, voters, out);
        if early {
            change.answer(ErrorCode::None, out);
        }
    }

    /// Aborts the change. A record that was already appended stays and may still commit.
    fn abort_change(&mut self, error: ErrorCode, out: &mut Out) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(change) = leader.change.take() else { return };
        out.disarm(Timer::VoterChange);
        out.note(Note::VoterChangeRefused { voter: change.voter.key.id, adds: change.adds, error });
        change.answer(error, out);
    }

    pub(super) fn on_voter_change_timeout(&mut self, out: &mut Out) {
        self.abort_change(ErrorCode::RequestTimedOut, out);
    }

    /// Leader: called when the current voter set has committed everything below `hw`.
    pub(super) fn on_voters_committed(&mut self, hw: Offset, out: &mut Out) {
        let Role::Leader(leader) = &mut self.role else { return };
        let is_committed = |change: &mut VoterChange| change.offset.is_some_and(|offset| offset < hw);
        let Some(change) = leader.change.take_if(is_committed) else { return };
        let voters = self.voters.last().ids();
        let removed = !change.adds;
        leader.resign_requested |= removed && !leader.is_voter();
        out.disarm(Timer::VoterChange);
        out.note(Note::VotersCommitted { voters, epoch: self.epoch() });
        change.answer(ErrorCode::None, out);
    }

    /// Leader: resigns if a voter set without it has committed.
    pub(super) fn maybe_resign(&mut self, out: &mut Out) {
        if let Role::Leader(leader) = &self.role
            && leader.resign_requested
        {
            self.become_resigned(leader.successors(), ResignReason::Removed, out);
        }
    }

    /// New leader: appends the voter set if the log has none or the leader's address has changed.
    pub(super) fn begin_with_voters(&mut self, now: Time, out: &mut Out) {
        let me = self.described();
        let known = self.voters.last_offset().is_some() && !self.voters().needs_update(me);
        if known || self.kraft_version() < 1 {
            return;
        }
        let Some(voters) = self.voters().updated(me) else { return };
        let epoch = self.epoch();
        let level = self.kraft_version();
        self.disk.log.append(Entry { epoch, body: MetadataRecord::KRaftVersion { level } });
        let offset = self.disk.log.append(Entry { epoch, body: MetadataRecord::Voters { voters } });
        self.adopt_voters(offset, voters, now, out);
    }

    /// Leader: switches to the voter set in the record at `offset`.
    pub(super) fn adopt_voters(&mut self, offset: Offset, voters: VoterSet, now: Time, out: &mut Out) {
        let before = *self.voters();
        self.voters.append(offset, voters, self.disk.log.start());
        let Role::Leader(leader) = &mut self.role else { return };
        leader.set_voters(&voters);
        let tenure = now.since(leader.elected_at);
        let window = leader.check_quorum_since;
        if before != voters {
            out.note(Note::VotersChanged { voters: voters.ids(), old: before.ids(), offset });
        }
        match (before.len() > 1, voters.len() > 1) {
            (false, true) => {
                let left = self.check_quorum_timeout().0.saturating_sub(now.since(window).0);
                self.arm_check_quorum(Span(left), out);
            }
            (true, false) => out.disarm(Timer::CheckQuorum),
            (false, false) | (true, true) => {}
        }
        match (before.is_only(self.me), voters.is_only(self.me)) {
            (true, false) => {
                // Kafka's timer has kept running while there was nobody to notify.
                let period = self.settings.controller_quorum_fetch_timeout / 2;
                out.arm(Timer::BeginQuorumEpoch, period - Span(tenure.0.checked_rem(period.0).unwrap_or(0)));
            }
            (false, true) => out.disarm(Timer::BeginQuorumEpoch),
            (false, false) | (true, true) => {}
        }
        self.update_voter_status(out);
    }
}
