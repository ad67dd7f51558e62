//! Voter set handling on a non-leader: whether the replica votes, and how it asks to join.
//!
//! A voters record takes effect as soon as it is appended, and only while it remains in the log. An observing
//! controller asks to become a voter if `controller.quorum.auto.join.enable` is set; if its id is a voter with another
//! directory id, it has that voter removed first. A voter whose address has changed sends the leader the new one. Each
//! request is sent at most once per fetch timeout, on the connection otherwise used for fetches.
//!
//! Source: `KafkaRaftClient.pollFollowerAsObserver`, `pollFollowerAsVoter`, `handleAddVoterResponse`,
//! `handleRemoveVoterResponse`, `handleUpdateVoterResponse`, `FollowerState.updateVoterSetPeriodTimer`; KIP-853,
//! KIP-1186.
//!
//! Left out: with kraft.version 0, voters report themselves to every new leader, which has no effect until the level is
//! raised.

use super::Quorum;
use super::role::{Role, UpdatePeriod};
use crate::id::{NodeId, NodeKind, Offset};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::voters::{Voter, VoterSet};
use crate::wire::{
    AddRaftVoterRequest, ErrorCode, Message, QuorumResponse, RaftVoterResponse, RemoveRaftVoterRequest,
    UpdateRaftVoterRequest,
};

impl Quorum {
    /// This replica's entry as it should appear in the voter set.
    pub(super) const fn described(&self) -> Voter {
        Voter { key: self.me, address: self.address }
    }

    /// The level of the `kraft.version` feature. Level 1 allows adding and removing voters.
    pub(super) fn kraft_version(&self) -> u16 {
        u16::from(self.settings.features.kraft_version_1)
    }

    /// Follower: applies the voters record fetched at `offset`.
    pub(super) fn follow_voters(&mut self, offset: Offset, voters: VoterSet, out: &mut Out) {
        self.voters.append(offset, voters, self.disk.log.start());
        self.update_voter_status(out);
    }

    /// Follower: reverts the voter set after the log was truncated to `end`.
    pub(super) fn revert_voters(&mut self, end: Offset, out: &mut Out) {
        if self.voters.truncate(end) {
            self.update_voter_status(out);
        }
    }

    /// Follower: reloads the voter set after a snapshot has replaced the log.
    pub(super) fn read_voters(&mut self, out: &mut Out) {
        self.voters = self.voters.reread(&self.disk);
        self.update_voter_status(out);
    }

    /// Updates whether this replica is a voter after the voter set has changed.
    pub(super) fn update_voter_status(&mut self, out: &mut Out) {
        let votes = self.voters.last().contains(self.me);
        if votes != self.votes {
            self.votes = votes;
            let epoch = self.epoch();
            out.note(if votes { Note::BecameVoter { epoch } } else { Note::BecameObserver { epoch } });
            if let (Role::Follower { .. }, false) = (&self.role, votes) {
                out.disarm(Timer::QuorumFetch);
            }
        }
        self.await_update_period(out);
    }

    /// The voter change that this replica needs to request from the leader, if any.
    fn wanted_change(&self) -> Option<Message> {
        if self.kraft_version() < 1 || self.me.id.kind() != NodeKind::Controller {
            return None;
        }
        let voter = self.described();
        if self.votes {
            let request = UpdateRaftVoterRequest { current_leader_epoch: self.epoch(), voter };
            let moved = self.voters().needs_update(voter);
            return moved.then_some(Message::UpdateRaftVoterRequest(request));
        }
        if !self.settings.controller_quorum_auto_join_enable {
            return None;
        }
        Some(match self.voters().voter(self.me.id) {
            Some(old) => Message::RemoveRaftVoterRequest(RemoveRaftVoterRequest { voter: old.key }),
            None => {
                let ack_when_committed = !self.settings.features.add_voter_answers_early;
                Message::AddRaftVoterRequest(AddRaftVoterRequest { voter, ack_when_committed })
            }
        })
    }

    /// Follower: starts the update period if there is a change to request.
    pub(super) fn await_update_period(&mut self, out: &mut Out) {
        let wants = matches!(self.role, Role::Follower { update: UpdatePeriod::Idle, .. })
            && self.wanted_change().is_some();
        if wants {
            self.restart_update_period(out);
        }
    }

    fn restart_update_period(&mut self, out: &mut Out) {
        if let Role::Follower { update, .. } = &mut self.role {
            *update = UpdatePeriod::Running;
            out.arm(Timer::UpdateVoterSet, self.settings.controller_quorum_fetch_timeout);
        }
    }

    pub(super) fn on_update_period_over(&mut self) {
        if let Role::Follower { update, .. } = &mut self.role {
            *update = UpdatePeriod::Over;
        }
    }

    /// Follower: sends the voter change request once it is due and the connection is free. Returns true if that takes
    /// priority over fetching.
    pub(super) fn maybe_change_voters(&mut self, leader: NodeId, out: &mut Out) -> bool {
        let Role::Follower { update: update @ UpdatePeriod::Over, .. } = &mut self.role else { return false };
        *update = UpdatePeriod::Idle;
        let Some(request) = self.wanted_change() else { return false };
        if self.connections.is_ready(leader) {
            let timeout = self.settings.controller_quorum_request_timeout;
            self.connections.send(leader, timeout, request, out);
            self.restart_update_period(out);
        } else {
            self.on_update_period_over();
        }
        true
    }

    /// Handles the response to an add or remove request. `settled` is the error that means there was nothing to do.
    pub(super) fn on_voter_response(
        &mut self,
        response: &RaftVoterResponse,
        settled: ErrorCode,
        out: &mut Out,
    ) -> ErrorCode {
        let error = response.error;
        if error.is_none() || error == ErrorCode::RequestTimedOut || error == settled {
            self.restart_update_period(out);
            return ErrorCode::None;
        }
        error
    }

    pub(super) fn on_update_voter_response(&mut self, response: &QuorumResponse, out: &mut Out) -> ErrorCode {
        if matches!(response.error, ErrorCode::None | ErrorCode::UnsupportedVersion)
            && response.epoch == self.epoch()
        {
            if let Role::Follower { has_fetched_from_leader, succeeds_after, .. } = &mut self.role {
                *has_fetched_from_leader = true;
                *succeeds_after = None;
                out.arm(Timer::QuorumFetch, self.settings.controller_quorum_fetch_timeout);
            }
            return ErrorCode::None;
        }
        self.reconcile(response.error, response.leader, response.epoch, out).unwrap_or(response.error)
    }
}
