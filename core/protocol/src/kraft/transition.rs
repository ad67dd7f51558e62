//! Role transitions. This is the only writer of `Quorum::role` and of the election state on disk.
//!
//! Invariants: the epoch never decreases; a replica votes once per epoch; the disk is written before memory. Resigned
//! and Prospective exist only in memory. Entering any role drops all in-flight requests. The election timer keeps
//! running wherever Kafka preserves its remaining time, so a flood of higher epochs cannot postpone an election
//! forever.
//!
//! Source: `QuorumState`, `KafkaRaftClient.transitionTo*`, `KafkaRaftClient.maybeTransition`.
//!
//! Left out: an unattached replica that knows its leader's id but not its address.

use super::Quorum;
use super::leader::LeaderState;
use super::role::{Ballots, Role, UpdatePeriod};
use crate::id::{LeaderEpoch, NodeId, NodeList, Offset, ReplicaKey};
use crate::node::{ElectionState, Out, Timer};
use crate::note::{HaltReason, Note, ResignReason};
use crate::quorum::Tally;
use crate::record::{Entry, MetadataRecord};
use crate::time::{Span, Time};
use crate::wire::ErrorCode;
use core::mem;

/// What happens to the election timer when a voter becomes unattached.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ElectionTimer {
    /// The timer keeps running.
    Keep,
    /// The timer has already expired.
    Expired,
    /// The timer restarts with a new random timeout.
    Redraw,
}

impl Quorum {
    /// Initializes the replica at process start (`QuorumState.initialize`).
    pub fn boot(&mut self, now: Time, out: &mut Out) {
        self.connections.start_incarnation(now);
        let ElectionState { leader_epoch, leader, voted } = self.disk.election;
        let log_epoch = self.disk.last_epoch().unwrap_or_default();
        let known = leader.filter(|&id| self.voters().voter(id).is_some());
        // Since KIP-996 a follower keeps its vote; earlier, following a leader cleared it.
        let vote_is_kept = self.settings.features.pre_vote;
        if leader_epoch < log_epoch {
            self.become_unattached(log_epoch, ElectionTimer::Redraw, out);
        } else if leader == Some(self.me.id) {
            self.become_resigned(NodeList::EMPTY, ResignReason::Restarted, out);
        } else if voted == Some(self.me) && (leader.is_none() || vote_is_kept) && !self.is_observer() {
            self.disk.election.leader = None;
            self.stand_as_candidate(1, out);
            self.maybe_win(now, out);
        } else if let Some(leader) = known {
            self.become_follower(leader_epoch, leader, out);
        } else {
            self.become_unattached(leader_epoch, ElectionTimer::Redraw, out);
        }
        if self.voters().is_only(self.me) && !self.is_leader() {
            self.start_election(1, now, out);
        }
        self.send_due_requests(out);
    }

    /// Transitions if the `leader` and `epoch` in a message are new. Returns false, and halts, if they contradict what
    /// this replica knows.
    pub(super) fn maybe_transition(
        &mut self,
        leader: Option<NodeId>,
        epoch: LeaderEpoch,
        out: &mut Out,
    ) -> bool {
        let news = epoch > self.epoch();
        let me_without_leading = leader == Some(self.me.id) && (news || self.leader() != leader);
        let other = leader.is_some() && self.leader().is_some() && leader != self.leader();
        let is_unlisted = leader.is_some_and(|leader| self.rejects_as_voter(leader));
        if me_without_leading || is_unlisted || (epoch == self.epoch() && other) {
            self.halt(HaltReason::InconsistentLeader, self.disk.log.end(), out);
            return false;
        }
        match leader {
            Some(leader) if news || (epoch == self.epoch() && self.leader().is_none()) => {
                self.become_follower(epoch, leader, out);
            }
            None if news => {
                let timer = self.election_timer_of_unattached();
                self.become_unattached(epoch, timer, out);
            }
            Some(_) | None => {}
        }
        true
    }

    /// Whether `node` is missing from this replica's static voter list, in a release that insists on that list. Its
    /// requests are refused (`KafkaRaftClient.validateVoterOnlyRequest`), and learning that it leads is fatal
    /// (`QuorumState.transitionToFollower`). `INVALID_REQUEST` stands in for Kafka's `INCONSISTENT_VOTER_SET`.
    pub(super) fn rejects_as_voter(&self, node: NodeId) -> bool {
        !self.settings.features.unlisted_voters_accepted
            && self.kraft_version() == 0
            && self.voters().voter(node).is_none()
    }

    /// What Kafka does with the election timer of this role when it becomes unattached.
    pub(super) fn election_timer_of_unattached(&self) -> ElectionTimer {
        match &self.role {
            Role::Candidate { timed_out: true, .. } => ElectionTimer::Expired,
            Role::Unattached {} | Role::Candidate { .. } | Role::Resigned { .. } => ElectionTimer::Keep,
            Role::Prospective { ballots, .. } if ballots.tally(self.voters()) == Tally::Lost => {
                ElectionTimer::Redraw
            }
            Role::Prospective { .. } => ElectionTimer::Keep,
            Role::Follower { .. } | Role::Leader(_) => ElectionTimer::Redraw,
        }
    }

    pub(super) fn become_unattached(&mut self, epoch: LeaderEpoch, timer: ElectionTimer, out: &mut Out) {
        self.strand_parked_fetches();
        let resigned = matches!(self.role, Role::Resigned { .. });
        let voted = if epoch == self.epoch() { self.voted() } else { None };
        self.persist(ElectionState { leader_epoch: epoch, leader: None, voted });
        let was_due = self.is_election_due && timer == ElectionTimer::Keep;
        self.enter(Role::Unattached {}, out);
        self.is_election_due = was_due || (timer == ElectionTimer::Expired && !self.is_observer());
        out.note(Note::BecameUnattached { epoch });
        if !self.is_observer() {
            match timer {
                ElectionTimer::Keep => {}
                ElectionTimer::Expired => out.arm(Timer::Election, Span::ZERO),
                ElectionTimer::Redraw => self.draw_election_timer(out),
            }
        } else if resigned && timer == ElectionTimer::Keep {
            out.disarm(Timer::Election);
        }
    }

    pub(super) fn become_follower(&mut self, epoch: LeaderEpoch, leader: NodeId, out: &mut Out) {
        let voted = if epoch == self.epoch() { self.voted() } else { None };
        self.persist(ElectionState { leader_epoch: epoch, leader: Some(leader), voted });
        let has_fetched_from_leader = false;
        let succeeds_after = None;
        let fetching_snapshot = None;
        let update = UpdatePeriod::Idle;
        self.enter(
            Role::Follower { leader, has_fetched_from_leader, succeeds_after, fetching_snapshot, update },
            out,
        );
        self.fail_stranded_fetches(ErrorCode::NotLeaderOrFollower, out);
        out.note(Note::BecameQuorumFollower { epoch, leader });
        if !self.is_observer() {
            out.arm(Timer::QuorumFetch, self.settings.controller_quorum_fetch_timeout);
        }
        self.await_update_period(out);
    }

    /// Starts an election: with a pre-vote round if PreVote is enabled, otherwise directly in a new epoch. `retries`
    /// counts consecutive elections.
    pub(super) fn start_election(&mut self, retries: u32, now: Time, out: &mut Out) {
        if self.settings.features.pre_vote {
            self.become_prospective(retries, now, out);
        } else {
            self.become_candidate(retries, now, out);
        }
    }

    fn become_prospective(&mut self, retries: u32, now: Time, out: &mut Out) {
        self.enter(Role::Prospective { retries, ballots: Ballots::of(self.me.id) }, out);
        out.note(Note::BecameProspective { epoch: self.epoch() });
        self.draw_election_timer(out);
        self.maybe_win(now, out);
    }

    /// Bumps the epoch, votes for itself and requests votes.
    pub(super) fn become_candidate(&mut self, retries: u32, now: Time, out: &mut Out) {
        let leader_epoch = self.epoch().next();
        self.persist(ElectionState { leader_epoch, leader: None, voted: Some(self.me) });
        self.stand_as_candidate(retries, out);
        self.maybe_win(now, out);
    }

    fn stand_as_candidate(&mut self, retries: u32, out: &mut Out) {
        let ballots = Ballots::of(self.me.id);
        self.enter(Role::Candidate { retries, ballots, backing_off: false, timed_out: false }, out);
        out.note(Note::BecameCandidate { epoch: self.epoch() });
        self.draw_election_timer(out);
    }

    /// Advances from prospective to candidate, or from candidate to leader, once a majority has granted its vote.
    pub(super) fn maybe_win(&mut self, now: Time, out: &mut Out) -> bool {
        if self.count_votes() != Some(Tally::Won) {
            return false;
        }
        match self.role {
            Role::Prospective { retries, .. } => {
                self.become_candidate(retries, now, out);
                true
            }
            Role::Candidate { ballots, .. } => {
                self.become_leader(ballots.granted, now, out);
                true
            }
            _ => false,
        }
    }

    fn become_leader(&mut self, granting: NodeList, now: Time, out: &mut Out) {
        let epoch = self.epoch();
        let epoch_start = self.disk.log.end();
        self.persist(ElectionState { leader_epoch: epoch, leader: Some(self.me.id), voted: None });
        let counts_itself = !self.settings.features.removed_leader_not_counted;
        let state = LeaderState::new(self.me, self.voters(), epoch_start, granting, counts_itself, now);
        self.enter(Role::Leader(state), out);
        self.hw = None;
        self.fail_stranded_fetches(ErrorCode::FencedLeaderEpoch, out);
        out.note(Note::BecameQuorumLeader { epoch, epoch_start, granting });
        self.disk.epochs.assign(epoch, epoch_start);
        if self.shutting_down {
            return self.become_resigned(self.voters().ids().without(self.me.id), ResignReason::Asked, out);
        }
        if self.voters().len() > 1 {
            self.arm_check_quorum(self.check_quorum_timeout(), out);
        }
        let voters = self.voters().ids();
        let body = MetadataRecord::LeaderChange { leader: self.me.id, voters, granting };
        self.disk.log.append(Entry { epoch, body });
        self.begin_with_voters(now, out);
        self.after_append(now, out);
        self.announce_leadership(now, out);
    }

    /// Gives up leadership of this epoch. The other voters are notified afterwards.
    pub(super) fn become_resigned(&mut self, successors: NodeList, reason: ResignReason, out: &mut Out) {
        let unacknowledged = self.voters().ids().without(self.me.id);
        self.enter(Role::Resigned { unacknowledged, preferred_successors: successors }, out);
        self.hw = None;
        out.note(Note::BecameResigned { epoch: self.epoch(), reason });
        self.draw_election_timer(out);
    }

    /// Grants a binding vote, persists it immediately and resets the election timer. A prospective restarts its
    /// pre-vote round.
    pub(super) fn vote_for(&mut self, candidate: ReplicaKey, out: &mut Out) {
        self.disk.election.voted = Some(candidate);
        self.is_election_due = false;
        if let Role::Prospective { ballots, .. } = &mut self.role {
            *ballots = Ballots::of(self.me.id);
        }
        if !self.is_observer() {
            self.draw_election_timer(out);
        }
    }

    /// Gives a majority `left` to fetch. Without check quorum, a leader waits forever.
    pub(super) fn arm_check_quorum(&self, left: Span, out: &mut Out) {
        if self.settings.features.check_quorum {
            out.arm(Timer::CheckQuorum, left);
        }
    }

    /// 1.5 times the fetch timeout.
    pub(super) fn check_quorum_timeout(&self) -> Span {
        let fetch = self.settings.controller_quorum_fetch_timeout;
        fetch + fetch / 2
    }

    /// `base ..= 2 * base - 1 ms`; zero stays zero.
    pub(super) fn draw_election_timer(&self, out: &mut Out) {
        let base = self.settings.controller_quorum_election_timeout;
        let jitter = base - Span::millis(1);
        out.arm_within(Timer::Election, base..=base + jitter);
    }

    fn persist(&mut self, election: ElectionState) {
        let old = self.disk.election.leader_epoch;
        assert!(
            election.leader_epoch >= old,
            "the epoch would decrease from {old} to {}",
            election.leader_epoch
        );
        self.disk.election = election;
    }

    /// Enters the new role, drops in-flight requests and stops the old role's timers.
    fn enter(&mut self, role: Role, out: &mut Out) {
        self.connections.reset(out);
        self.is_election_due = false;
        let stands = |role: &Role| !matches!(role, Role::Leader(_) | Role::Follower { .. });
        // A leader that is no longer a voter still has an election timer after it resigns.
        let timed = !self.is_observer() || matches!(self.role, Role::Resigned { .. });
        if stands(&self.role) && !stands(&role) && timed {
            out.disarm(Timer::Election);
        }
        if matches!(self.role, Role::Follower { update: UpdatePeriod::Running, .. }) {
            out.disarm(Timer::UpdateVoterSet);
        }
        match mem::replace(&mut self.role, role) {
            Role::Leader(leader) => self.leave_leadership(leader, out),
            Role::Follower { .. } if !self.is_observer() => out.disarm(Timer::QuorumFetch),
            Role::Candidate { backing_off: true, .. } => out.disarm(Timer::CandidateBackoff),
            Role::Unattached {}
            | Role::Prospective { .. }
            | Role::Candidate { .. }
            | Role::Follower { .. }
            | Role::Resigned { .. } => {}
        }
    }

    /// Fails parked fetches and any voter change, and drops queued records.
    fn leave_leadership(&self, leader: LeaderState, out: &mut Out) {
        if !self.voters().is_only(self.me) {
            out.disarm(Timer::CheckQuorum);
            out.disarm(Timer::BeginQuorumEpoch);
        }
        if !leader.pending().is_empty() {
            out.disarm(Timer::AppendLinger);
        }
        for parked in leader.parked() {
            self.fail_parked_fetch(parked, ErrorCode::NotLeaderOrFollower, out);
        }
        if let Some(change) = leader.change {
            out.disarm(Timer::VoterChange);
            change.answer(ErrorCode::NotLeaderOrFollower, out);
        }
    }

    /// Updates the high watermark of a leader or follower.
    pub(super) fn set_high_watermark(&mut self, hw: Offset) {
        self.hw = Some(hw);
        self.log_hw = self.log_hw.max(hw);
    }
}
