//! One member of a Raft group: its role and its timeouts.
//!
//! Invariants: the epoch never decreases; a member votes at most once per epoch; a leader never truncates its own log.

use super::lead::RaftLeader;
use super::out::{RaftEvent, RaftOut};
use super::storage::{RaftRecord, RaftStorage};
use crate::id::{LeaderEpoch, NodeId, NodeList, Offset};
use crate::quorum::majority;
use crate::time::{Span, Time};
use crate::wire::{AppendEntriesRequest, RaftMessage};
use alloc::vec::Vec;
use serde::Serialize;

/// A group's configuration, shared by all of its members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RaftOptions {
    /// The inclusive range from which each election timeout is drawn at random.
    pub election: (Span, Span),
    /// How long a leader may be silent before its followers give up on it, plus jitter as wide as the `election` range.
    /// `None` means the minimum election timeout, as in the paper.
    pub silence: Option<Span>,
    /// The maximum interval between a leader's messages.
    pub heartbeat: Span,
    /// The maximum number of entries in one AppendEntries.
    pub max_entries: u32,
    /// Whether a member runs a pre-vote before an election.
    pub pre_vote: bool,
    /// Whether a leader resigns when no majority responds, and members withhold votes for the minimum election timeout
    /// after hearing from a leader. Leases require this.
    pub check_quorum: bool,
    /// Whether only entries of the leader's own epoch are committed by counting replicas. Without this, committed
    /// entries may be overwritten (figure 8).
    pub counts_own_epoch_only: bool,
    /// How much shorter a lease is than an election timeout, to allow for clock drift.
    pub clock_drift: Span,
}

impl RaftOptions {
    /// How long a leader may be silent.
    pub(crate) fn silence(&self) -> Span {
        self.silence.unwrap_or(self.election.0)
    }
}

impl Default for RaftOptions {
    fn default() -> RaftOptions {
        RaftOptions {
            election: (Span::millis(1000), Span::millis(2000)),
            silence: None,
            heartbeat: Span::millis(200),
            max_entries: 64,
            pre_vote: false,
            check_quorum: false,
            counts_own_epoch_only: true,
            clock_drift: Span::millis(200),
        }
    }
}

/// A member's role in its epoch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RaftRole {
    /// Waits for a leader.
    Follower,
    /// Runs a pre-vote; holds the members that granted it.
    Prospective(NodeList),
    /// Runs for election; holds the members that voted for it.
    Candidate(NodeList),
    /// Leads the group.
    Leader(RaftLeader),
}

/// The volatile state of one group member. Durable state is in its [`RaftStorage`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RaftGroup {
    pub(super) me: NodeId,
    pub(super) members: NodeList,
    pub(super) options: RaftOptions,
    pub(super) role: RaftRole,
    /// The leader of this epoch, if it is known.
    pub(super) leader: Option<NodeId>,
    /// When the leader was last heard from.
    pub(super) last_leader_contact: Option<Time>,
    pub(super) hw: Offset,
    /// The end of the election timeout, or a leader's next heartbeat.
    pub(super) deadline: Time,
}

impl RaftGroup {
    /// A member that has not started yet.
    pub const fn new(me: NodeId, members: NodeList, options: RaftOptions) -> RaftGroup {
        RaftGroup {
            me,
            members,
            options,
            role: RaftRole::Follower,
            leader: None,
            last_leader_contact: None,
            hw: Offset(0),
            deadline: Time(u64::MAX),
        }
    }

    /// Starts the member as a follower with no leader.
    pub fn boot<R: RaftRecord>(&mut self, disk: &impl RaftStorage<R>, now: Time, out: &mut RaftOut<R>) {
        self.hw = disk.log().start();
        self.wait_for_election(now, out);
    }

    /// Handles a message from another member.
    pub fn on_message<R: RaftRecord>(
        &mut self,
        disk: &mut impl RaftStorage<R>,
        now: Time,
        from: NodeId,
        message: RaftMessage<R>,
        out: &mut RaftOut<R>,
    ) {
        match message {
            RaftMessage::RequestVote { epoch, last_offset, last_epoch, pre_vote: true } => {
                self.on_pre_vote_request(disk, now, (from, epoch), (last_epoch, last_offset), out);
            }
            RaftMessage::RequestVote { epoch, last_offset, last_epoch, pre_vote: false } => {
                self.on_vote_request(disk, now, (from, epoch), (last_epoch, last_offset), out);
            }
            RaftMessage::Vote { epoch, granted, pre_vote } => {
                self.maybe_follow_epoch(disk, now, epoch, out);
                self.on_vote(disk, now, from, (epoch, granted, pre_vote), out);
            }
            RaftMessage::Append(request) => self.on_append(disk, now, from, request, out),
            RaftMessage::Appended(response) => {
                self.maybe_follow_epoch(disk, now, response.epoch, out);
                self.on_appended(disk, now, from, response, out);
            }
        }
    }

    /// Starts an election or sends heartbeats when the deadline passes. A fast clock calls this early.
    pub fn on_deadline<R: RaftRecord>(
        &mut self,
        disk: &mut impl RaftStorage<R>,
        now: Time,
        out: &mut RaftOut<R>,
    ) {
        match self.role {
            RaftRole::Leader(_) => self.on_heartbeat_due(disk, now, out),
            RaftRole::Follower | RaftRole::Prospective(_) | RaftRole::Candidate(_) => {
                self.on_election_timeout(disk, now, out);
            }
        }
    }

    /// The longest timeout that a member waiting for a leader can draw.
    pub fn wait_max(&self) -> Span {
        let (shortest, longest) = self.options.election;
        longest.max(self.options.silence() + (longest - shortest))
    }

    /// When [`RaftGroup::on_deadline`] is due: the end of the election timeout, or the next heartbeat.
    pub const fn deadline(&self) -> Time {
        self.deadline
    }

    /// The leader of this epoch, as far as it knows.
    pub const fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// Whether this member is the leader.
    pub const fn is_leader(&self) -> bool {
        matches!(self.role, RaftRole::Leader(_))
    }

    /// The current role.
    pub const fn role(&self) -> &RaftRole {
        &self.role
    }

    /// The leader state, if this member is the leader.
    pub const fn as_leader(&self) -> Option<&RaftLeader> {
        match &self.role {
            RaftRole::Leader(leader) => Some(leader),
            RaftRole::Follower | RaftRole::Prospective(_) | RaftRole::Candidate(_) => None,
        }
    }

    /// The exclusive end of the entries known to be committed: Raft's commit index + 1.
    pub const fn high_watermark(&self) -> Offset {
        self.hw
    }

    /// All members.
    pub const fn members(&self) -> NodeList {
        self.members
    }

    /// Changes [`RaftOptions::max_entries`] for this member alone.
    pub(crate) const fn set_max_entries(&mut self, max: u32) {
        self.options.max_entries = max;
    }

    pub(super) const fn majority(&self) -> u32 {
        majority(self.members.len())
    }

    pub(super) fn others(&self) -> NodeList {
        self.members.without(self.me)
    }

    /// Becomes a follower on seeing a later epoch.
    pub(super) fn maybe_follow_epoch<R: RaftRecord>(
        &mut self,
        disk: &mut impl RaftStorage<R>,
        now: Time,
        epoch: LeaderEpoch,
        out: &mut RaftOut<R>,
    ) -> bool {
        if epoch <= disk.epoch() {
            return false;
        }
        disk.set_vote(epoch, None);
        self.become_follower(now, epoch, None, out);
        true
    }

    /// Becomes a follower of `leader`, if known. Only a former leader or candidate draws a new election timeout; a
    /// follower that merely sees a later epoch keeps its current one.
    pub(super) fn become_follower<R: RaftRecord>(
        &mut self,
        now: Time,
        epoch: LeaderEpoch,
        leader: Option<NodeId>,
        out: &mut RaftOut<R>,
    ) {
        let waits_already = matches!(self.role, RaftRole::Follower);
        self.role = RaftRole::Follower;
        self.leader = leader;
        self.last_leader_contact = None;
        if !waits_already {
            self.wait_for_election(now, out);
        }
        out.emit(RaftEvent::BecameFollower { epoch, leader });
    }

    /// Draws the next election timeout.
    pub(super) fn wait_for_election<R>(&mut self, now: Time, out: &mut RaftOut<R>) {
        let (shortest, longest) = self.options.election;
        self.deadline = now + out.draw(&(shortest..=longest));
    }

    /// Draws a new deadline after hearing from the leader.
    pub(super) fn wait_for_leader<R>(&mut self, now: Time, out: &mut RaftOut<R>) {
        let (shortest, longest) = self.options.election;
        let silence = self.options.silence();
        self.deadline = now + out.draw(&(silence..=silence + (longest - shortest)));
    }

    /// Drops the leader immediately after a disconnect, so that this member no longer withholds its vote.
    pub(crate) fn lose_leader<R>(&mut self, now: Time, out: &mut RaftOut<R>) {
        if matches!(self.role, RaftRole::Follower) {
            self.leader = None;
            self.last_leader_contact = None;
            self.wait_for_election(now, out);
        }
    }

    /// Whether this member has heard from a current leader, or as leader from a majority, within the allowed silence.
    pub(super) fn has_live_leader(&self, now: Time) -> bool {
        let last_leader_contact = match &self.role {
            RaftRole::Leader(_) => self.confirmed(now),
            RaftRole::Follower | RaftRole::Prospective(_) | RaftRole::Candidate(_) => {
                self.last_leader_contact
            }
        };
        last_leader_contact
            .is_some_and(|last_leader_contact| now < last_leader_contact + self.options.silence())
    }

    pub(super) fn send<R>(&self, to: NodeId, message: RaftMessage<R>, out: &mut RaftOut<R>) {
        debug_assert!(to != self.me, "a member must not send to itself");
        out.send.push((to, message));
    }

    /// Builds an AppendEntries request with the entries starting at `from`.
    pub(super) fn append_request<R: RaftRecord>(
        &self,
        disk: &impl RaftStorage<R>,
        now: Time,
        from: Offset,
        max: u32,
    ) -> AppendEntriesRequest<R> {
        AppendEntriesRequest {
            epoch: disk.epoch(),
            from,
            prev_epoch: disk.epoch_before(from),
            entries: if max == 0 { Vec::new() } else { disk.read(from, max) },
            high_watermark: self.hw,
            round: now.0,
        }
    }
}
