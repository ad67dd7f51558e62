//! Elections: granting votes, counting responses and handling a lost election.
//!
//! A pre-vote in the current epoch changes nothing on the voter (K14). A binding vote is persisted before it is sent
//! (K3, K10). An observer may vote, because the receiver does not check whether it is a voter (KIP-853).
//!
//! Source: `KafkaRaftClient.handleVoteRequest`, `handleVoteResponse`, `EpochState.canGrantVote`, KIP-996; backoff:
//! `binaryExponentialElectionBackoffMs` (3.9), `RaftUtil.binaryExponentialElectionBackoffMs` (4.0).

use super::Quorum;
use super::role::Role;
use super::transition::ElectionTimer;
use crate::decision::{LogPosition, check, imposed, inputs, is_up_to_date, report};
use crate::id::{Correlation, LeaderEpoch, NodeId, ReplicaKey};
use crate::node::{Out, Timer};
use crate::note::{Note, VoteRefusal};
use crate::quorum::Tally;
use crate::rule::{Answer, Case, Point, Value};
use crate::switches::CandidateBackoff;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, Message, VoteRequest, VoteResponse};
use alloc::vec::Vec;

impl Quorum {
    pub(super) fn on_vote_request(
        &mut self,
        from: NodeId,
        correlation: Correlation,
        request: &VoteRequest,
        out: &mut Out,
    ) {
        report!(
            begin(if request.pre_vote { Procedure::PreVote } else { Procedure::Vote }, None)
                .subject(Some(request.replica.id))
                .inputs(self.vote_inputs(request, self.voted()))
        );
        let candidate = request.replica.id;
        let pre_vote = request.pre_vote;
        let verdict = self.decide_vote(request, out);
        let case = if pre_vote { Case::PreVote(candidate) } else { Case::Vote(candidate) };
        let answer = imposed(self.settings.what_if(), case, &mut out.rule_calls);
        let (error, refusal) = match (answer, verdict) {
            (Some(Answer::Yes), _) | (None, Ok(())) => (ErrorCode::None, None),
            (Some(_), Ok(())) => (ErrorCode::None, Some(VoteRefusal::ByRule)),
            (_, Err((error, refusal))) => (error, Some(refusal)),
        };
        // A what-if can also grant a vote in an epoch or a role that has no place to store it.
        let is_storable = matches!(verdict, Ok(()) | Err((_, VoteRefusal::LogBehind | VoteRefusal::ByRule)));
        if refusal.is_none() && is_storable && !pre_vote && self.voted().is_none() {
            self.vote_for(request.replica, out);
        }
        report!(finish_vote(refusal.is_none()));
        let epoch = request.replica_epoch;
        out.note(match refusal {
            None => Note::VoteGranted { candidate, epoch, pre_vote },
            Some(reason) => Note::VoteRefused { candidate, epoch, pre_vote, reason },
        });
        let mut response = VoteResponse {
            error,
            leader: self.leader(),
            epoch: self.epoch(),
            vote_granted: refusal.is_none(),
        };
        if answer == Some(Answer::Yes) && verdict.is_err() {
            // A candidate that hears of a leader or a later epoch gives up without counting the vote.
            response.leader = None;
            response.epoch = epoch;
        }
        out.respond(from, correlation, Message::VoteResponse(response));
    }

    /// The checks are in Kafka's order: the epoch is adopted before the voter key is checked.
    fn decide_vote(&mut self, request: &VoteRequest, out: &mut Out) -> Result<(), (ErrorCode, VoteRefusal)> {
        if request.pre_vote && !self.settings.features.pre_vote {
            report!(failed(Question::ValidRequest, &[]));
            return Err((ErrorCode::UnsupportedVersion, VoteRefusal::Invalid));
        }
        let last_epoch = request.last_offset_epoch.unwrap_or_default();
        let impossible = if request.pre_vote {
            last_epoch > request.replica_epoch
        } else {
            last_epoch >= request.replica_epoch
        };
        if !check!(ValidRequest, !impossible) {
            return Err((ErrorCode::InvalidRequest, VoteRefusal::Invalid));
        }
        let epoch = request.replica_epoch;
        if !check!(
            EpochCurrent,
            epoch >= self.epoch(),
            Epoch.is(epoch).in_field("ReplicaEpoch"),
            Epoch.is(self.epoch())
        ) {
            return Err((ErrorCode::FencedLeaderEpoch, VoteRefusal::OldEpoch));
        }
        if request.replica_epoch > self.epoch() {
            let timer = self.election_timer_of_unattached();
            self.become_unattached(request.replica_epoch, timer, out);
        }
        if !check!(RightVoter, request.voter == self.me) {
            return Err((ErrorCode::InvalidVoterKey, VoteRefusal::Invalid));
        }
        self.can_grant(request, out).map_err(|refusal| (ErrorCode::None, refusal))
    }

    /// Whether this role grants that vote (`canGrantVote` of each state).
    fn can_grant(&self, request: &VoteRequest, out: &mut Out) -> Result<(), VoteRefusal> {
        if !check!(NotLeading, !self.is_leader()) {
            return Err(VoteRefusal::IsLeader);
        }
        if request.pre_vote {
            let trusts_leader = match self.role {
                Role::Follower { has_fetched_from_leader, .. } => {
                    has_fetched_from_leader || !self.settings.features.pre_vote_until_fetched
                }
                _ => false,
            };
            if !check!(LeaderSilent, !trusts_leader, Leader.is(self.leader())) {
                return Err(VoteRefusal::LeaderAlive);
            }
            return self.judge_candidate(request, None, out);
        }
        if !check!(NotCampaigning, !matches!(self.role, Role::Candidate { .. } | Role::Resigned { .. })) {
            return Err(VoteRefusal::OwnCandidacy);
        }
        let follows = matches!(self.role, Role::Follower { .. });
        let knows_leader = follows || (self.voted().is_none() && self.leader().is_some());
        if !check!(EpochLeaderless, !knows_leader, Leader.is(self.leader())) {
            return Err(VoteRefusal::LeaderKnown);
        }
        self.judge_candidate(request, self.voted(), out)
    }

    /// A voter keeps to the vote that it has cast. Otherwise it votes for a candidate whose log is at least as up to
    /// date as its own. A student's rule replaces this test.
    fn judge_candidate(
        &self,
        request: &VoteRequest,
        voted: Option<ReplicaKey>,
        out: &mut Out,
    ) -> Result<(), VoteRefusal> {
        report!(inputs(self.vote_inputs(request, voted)));
        let is_available = request.pre_vote
            || check!(
                VoteAvailable,
                voted.is_none_or(|voted| voted == request.replica),
                Vote.is(voted.map(|voted| voted.id))
            );
        let verdict = if !is_available {
            Err(VoteRefusal::VotedForOther)
        } else if voted.is_some() || is_up_to_date(candidate_position(request), self.log_position()) {
            Ok(())
        } else {
            Err(VoteRefusal::LogBehind)
        };
        let Some(rule) = self.settings.rule_for(Point::Vote) else { return verdict };
        let granted = rule.decide(self.vote_inputs(request, voted), &mut out.rule_calls);
        report!(by_student(granted));
        if granted { Ok(()) } else { verdict.and(Err(VoteRefusal::ByRule)) }
    }

    fn vote_inputs(&self, request: &VoteRequest, voted: Option<ReplicaKey>) -> Vec<Value> {
        inputs::vote(candidate_position(request), self.log_position(), voted.map(|voted| voted.id))
    }

    fn log_position(&self) -> LogPosition {
        LogPosition {
            node: self.me.id,
            last_epoch: self.disk.last_epoch().unwrap_or_default(),
            end: self.disk.log.end(),
        }
    }

    /// The state of the election that this replica is running in.
    pub(super) fn count_votes(&self) -> Option<Tally> {
        let ballots = self.role.ballots()?;
        let tally = ballots.tally(self.voters());
        let pre_vote = matches!(self.role, Role::Prospective { .. });
        report!(begin(Procedure::Election, None).subject(Some(self.me.id)));
        report!(finish_tally(self.voters().ids(), ballots.granted, ballots.refused, tally, pre_vote));
        Some(tally)
    }

    pub(super) fn on_vote_response(
        &mut self,
        now: Time,
        from: NodeId,
        response: &VoteResponse,
        out: &mut Out,
    ) -> ErrorCode {
        if let (ErrorCode::UnsupportedVersion, Role::Prospective { retries, .. }) =
            (response.error, &self.role)
        {
            self.become_candidate(*retries, now, out);
            return response.error;
        }
        if let Some(error) = self.reconcile(response.error, response.leader, response.epoch, out) {
            return error;
        }
        if let Role::Prospective { ballots, .. } | Role::Candidate { ballots, .. } = &mut self.role {
            let voters = self.voters.last();
            let was_open = ballots.tally(voters) == Tally::Open;
            ballots.record(from, response.vote_granted);
            let is_lost = ballots.tally(voters) == Tally::Lost;
            if !self.maybe_win(now, out) && was_open && is_lost {
                self.on_election_lost(out);
            }
        }
        ErrorCode::None
    }

    /// Called when a majority is no longer possible.
    fn on_election_lost(&mut self, out: &mut Out) {
        let pre_vote = matches!(self.role, Role::Prospective { .. });
        out.note(Note::ElectionLost { epoch: self.epoch(), pre_vote });
        if pre_vote {
            self.leave_prospective(ElectionTimer::Redraw, out);
        } else {
            self.back_off_candidate(out);
        }
    }

    /// After a lost or timed-out pre-vote, returns to the last known leader, if any.
    fn leave_prospective(&mut self, timer: ElectionTimer, out: &mut Out) {
        match self.leader() {
            Some(leader) => self.become_follower(self.epoch(), leader, out),
            None => self.become_unattached(self.epoch(), timer, out),
        }
    }

    /// Handles the election timeout.
    pub(super) fn on_election_timeout(&mut self, now: Time, out: &mut Out) {
        let epoch = self.epoch();
        match &mut self.role {
            Role::Leader(_) | Role::Follower { .. } => {}
            _ if self.shutting_down => {}
            Role::Unattached {} => {
                self.note_election_timeout(out);
                self.start_election(1, now, out);
            }
            Role::Prospective { .. } => {
                self.note_election_timeout(out);
                self.leave_prospective(ElectionTimer::Expired, out);
            }
            Role::Candidate { backing_off: true, timed_out, .. } => *timed_out = true,
            Role::Candidate { timed_out, .. } => {
                *timed_out = true;
                self.note_election_timeout(out);
                self.on_candidate_timeout(now, out);
            }
            Role::Resigned { .. } if self.votes && self.settings.features.resigned_becomes_candidate => {
                self.become_candidate(1, now, out);
            }
            Role::Resigned { .. } => self.become_unattached(epoch.next(), ElectionTimer::Expired, out),
        }
    }

    fn note_election_timeout(&self, out: &mut Out) {
        out.note(Note::ElectionTimedOut { epoch: self.epoch() });
        report!(begin(Procedure::Timeout, None));
        match self.role.ballots() {
            Some(ballots) => report!(abandon_election(self.voters().ids(), ballots.granted, ballots.refused)),
            None => report!(failed(Question::LeaderHeard, &[]).finish(Conclusion::ElectionStarted)),
        }
    }

    /// Up to 3.9, a candidate that times out backs off as if it had lost. Later releases start another pre-vote.
    fn on_candidate_timeout(&mut self, now: Time, out: &mut Out) {
        match self.settings.features.candidate_backoff {
            CandidateBackoff::Base100 => self.back_off_candidate(out),
            CandidateBackoff::Base50 | CandidateBackoff::None => {
                self.start_election(self.next_retry(), now, out)
            }
        }
    }

    /// The retry count for the next election. Not tracked from 4.1 on.
    fn next_retry(&self) -> u32 {
        match (&self.role, self.settings.features.candidate_backoff) {
            (Role::Candidate { retries, .. }, CandidateBackoff::Base100 | CandidateBackoff::Base50) => {
                retries.saturating_add(1)
            }
            _ => 1,
        }
    }

    /// A candidate that lost waits a random time (3.9, 4.0) or the rest of its election timeout (4.1).
    fn back_off_candidate(&mut self, out: &mut Out) {
        let Role::Candidate { retries, backing_off, .. } = &mut self.role else { return };
        let max = self.settings.controller_quorum_election_backoff_max;
        let wait = match self.settings.features.candidate_backoff {
            CandidateBackoff::None => return,
            CandidateBackoff::Base100 => {
                let slots = 1 << (*retries).min(21);
                (Span::millis(100) * u64::from(out.pick(slots))).min(max)
            }
            CandidateBackoff::Base50 => {
                let slots = 1 << (*retries).min(11);
                let wait = Span::millis(50) * (1 + u64::from(out.pick(slots)));
                wait.min(max + Span::millis(u64::from(out.pick(50))))
            }
        };
        *backing_off = true;
        out.arm(Timer::CandidateBackoff, wait);
    }

    /// The candidate tries again.
    pub(super) fn on_candidate_backoff_over(&mut self, now: Time, out: &mut Out) {
        if matches!(self.role, Role::Candidate { backing_off: true, .. }) && !self.shutting_down {
            self.start_election(self.next_retry(), now, out);
        }
    }

    /// Handles the fields common to all responses (`maybeHandleCommonResponse`). Returns `Some` if the response needs
    /// no further handling, with the error to complete the request with ("none" if the response was merely stale).
    pub(super) fn reconcile(
        &mut self,
        error: ErrorCode,
        leader: Option<NodeId>,
        epoch: LeaderEpoch,
        out: &mut Out,
    ) -> Option<ErrorCode> {
        let stale = matches!(error, ErrorCode::FencedLeaderEpoch | ErrorCode::NotLeaderOrFollower);
        if epoch < self.epoch() || error == ErrorCode::UnknownLeaderEpoch {
            return Some(error);
        }
        let learned = leader.is_some() && self.leader().is_none() && leader != Some(self.me.id);
        if epoch > self.epoch() || stale || learned {
            let epoch_was = self.epoch();
            self.maybe_transition(leader, epoch, out);
            let payload_counts = error.is_none() && epoch == epoch_was && self.halted.is_none();
            return if payload_counts { None } else { Some(error) };
        }
        if error.is_none() { None } else { Some(error) }
    }
}

fn candidate_position(request: &VoteRequest) -> LogPosition {
    LogPosition {
        node: request.replica.id,
        last_epoch: request.last_offset_epoch.unwrap_or_default(),
        end: request.last_offset,
    }
}
