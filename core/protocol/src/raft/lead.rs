//! The leader: pushing entries, committing them and confirming its leadership.
//!
//! Invariants: a leader never changes its own entries, and it commits by counting replicas only for entries of its own
//! epoch (figure 8). At most one AppendEntries with entries is in flight per follower; entries appended in the meantime
//! go in the next one. A heartbeat sent behind it refers to its end offset, so with ordered delivery the heartbeat's
//! commit index is valid up to there. A round is the leader's clock at send time, and a response proves that it was the
//! leader at that time.

use super::group::{RaftGroup, RaftRole};
use super::out::{RaftEvent, RaftOut};
use super::seam;
use super::storage::{RaftRecord, RaftStorage, width_of};
use crate::decision::{check, report};
use crate::id::{LeaderEpoch, NodeId, NodeList, Offset};
use crate::quorum::majority_offset;
use crate::record::Entry;
use crate::time::{Span, Time};
use crate::wire::{AppendEntriesResponse, AppendOutcome, RaftMessage};
use alloc::vec::Vec;
use serde::Serialize;

/// State held only by the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RaftLeader {
    /// One entry per follower.
    pub progress: Vec<Progress>,
    /// The offset of the leader's no-op. Nothing is known to be committed until the no-op is.
    pub epoch_start: Offset,
    /// When it was elected.
    pub since: Time,
}

/// What a leader knows of one follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Progress {
    /// The follower's id.
    pub id: NodeId,
    /// Raft's `nextIndex`: the first offset to send next.
    pub next: Offset,
    /// Raft's `matchIndex` + 1: the follower's log matches the leader's below this offset.
    pub matched: Offset,
    /// When the unacknowledged entries were sent.
    pub in_flight: Option<Time>,
    /// The end offset of those entries.
    pub sent: Offset,
    /// The latest round that the follower has acknowledged.
    pub acked: Option<Time>,
    /// Whether the connection has stayed up since then.
    pub connected: bool,
}

impl RaftGroup {
    pub(super) fn become_leader<R: RaftRecord>(
        &mut self,
        disk: &mut impl RaftStorage<R>,
        now: Time,
        votes: NodeList,
        out: &mut RaftOut<R>,
    ) {
        let epoch_start = disk.log().end();
        let progress = |id| Progress {
            id,
            next: epoch_start,
            matched: disk.log().start(),
            in_flight: None,
            sent: epoch_start,
            acked: None,
            connected: true,
        };
        let progress = self.others().iter().map(progress).collect();
        self.role = RaftRole::Leader(RaftLeader { progress, epoch_start, since: now });
        self.leader = Some(self.me);
        self.last_leader_contact = None;
        self.deadline = now + self.options.heartbeat;
        out.emit(RaftEvent::BecameLeader { epoch: disk.epoch(), votes, epoch_start });
        self.append(disk, now, [R::NO_OP], out);
    }

    /// Appends entries in the leader's epoch and pushes them. Returns the first offset, or `None` if this member is not
    /// the leader.
    pub fn append<R: RaftRecord>(
        &mut self,
        disk: &mut impl RaftStorage<R>,
        now: Time,
        bodies: impl IntoIterator<Item = R>,
        out: &mut RaftOut<R>,
    ) -> Option<Offset> {
        if !self.is_leader() {
            return None;
        }
        let epoch = disk.epoch();
        let base = disk.log().end();
        bodies.into_iter().for_each(|body| disk.append(Entry { epoch, body }));
        disk.flush();
        self.push_entries(disk, now, out);
        self.maybe_commit(disk, out);
        Some(base)
    }

    /// Asks all followers to confirm leadership. Once a majority has responded, [`RaftGroup::confirmed`] is `now` or
    /// later.
    pub fn begin_round<R: RaftRecord>(
        &mut self,
        disk: &impl RaftStorage<R>,
        now: Time,
        out: &mut RaftOut<R>,
    ) {
        for id in self.others().iter() {
            self.push_to(disk, now, id, true, out);
        }
    }

    /// The latest time at which a majority is known to have accepted this leader; `None` until there is one.
    pub fn confirmed(&self, now: Time) -> Option<Time> {
        let leader = self.as_leader()?;
        let acked = leader.progress.iter().map(|follower| follower.acked).chain([Some(now)]);
        let mut acked: Vec<Option<Offset>> = acked.map(|at| at.map(|at| Offset(at.0))).collect();
        majority_offset(&mut acked).map(|at| Time(at.0))
    }

    /// Until when the leader may serve reads without a confirmation round; `None` without a lease.
    pub fn lease_until(&self, now: Time) -> Option<Time> {
        let length = self.options.silence() - self.options.clock_drift;
        if self.options.check_quorum { self.confirmed(now).map(|at| at + length) } else { None }
    }

    /// Whether the leader has committed an entry of its own epoch. Until then it does not know what is committed
    /// (section 8).
    pub fn knows_commits(&self) -> bool {
        self.as_leader().is_some_and(|leader| self.hw > leader.epoch_start)
    }

    pub(super) fn on_heartbeat_due<R: RaftRecord>(
        &mut self,
        disk: &mut impl RaftStorage<R>,
        now: Time,
        out: &mut RaftOut<R>,
    ) {
        if self.has_lost_majority(now) {
            out.emit(RaftEvent::Resigned { epoch: disk.epoch() });
            return self.become_follower(now, disk.epoch(), None, out);
        }
        self.deadline = now + self.options.heartbeat;
        self.begin_round(disk, now, out);
    }

    /// Marks a follower as disconnected. It does not count as reachable until it responds again.
    pub(crate) fn lose_follower(&mut self, id: NodeId) {
        if let RaftRole::Leader(leader) = &mut self.role
            && let Some(follower) = leader.progress.iter_mut().find(|follower| follower.id == id)
        {
            follower.connected = false;
            follower.in_flight = None;
        }
    }

    /// Check quorum: whether no majority has responded for an election timeout, or too many followers are disconnected.
    fn has_lost_majority(&self, now: Time) -> bool {
        if !self.options.check_quorum {
            return false;
        }
        let Some(leader) = self.as_leader() else { return false };
        let connected = leader.progress.iter().filter(|follower| follower.connected).count() as u32;
        report!(begin_in_group(Procedure::RaftCheckQuorum));
        let has_majority = check!(
            MajorityReachable,
            connected + 1 >= self.majority(),
            Reachable.is(connected + 1),
            Majority.is(self.majority())
        ) && check!(
            MajorityHeard,
            !self.is_in_doubt(now),
            LastContact.is(self.confirmed(now).map(|then| now.since(then)))
        );
        if has_majority {
            report!(cancel());
        } else {
            report!(finish(Conclusion::Resigned));
        }
        !has_majority
    }

    /// Whether this leader has not heard from a majority within the allowed silence, so another leader may exist.
    pub(crate) fn is_in_doubt(&self, now: Time) -> bool {
        let Some(leader) = self.as_leader() else { return false };
        let last = self.confirmed(now).unwrap_or(leader.since).max(leader.since);
        now.since(last) >= self.options.silence().max(Span(1))
    }

    /// Sends new entries to every follower that has none in flight.
    fn push_entries<R: RaftRecord>(&mut self, disk: &impl RaftStorage<R>, now: Time, out: &mut RaftOut<R>) {
        for id in self.others().iter() {
            self.push_to(disk, now, id, false, out);
        }
    }

    /// Sends one follower its missing entries, unless some are in flight, or a heartbeat if there are none.
    fn push_to<R: RaftRecord>(
        &mut self,
        disk: &impl RaftStorage<R>,
        now: Time,
        id: NodeId,
        heartbeat: bool,
        out: &mut RaftOut<R>,
    ) {
        let max = self.options.max_entries;
        let RaftRole::Leader(leader) = &mut self.role else { return };
        let Some(follower) = leader.progress.iter_mut().find(|follower| follower.id == id) else { return };
        let sends = follower.in_flight.is_none() && follower.next < disk.log().end();
        if !sends && !heartbeat {
            return;
        }
        let from = if follower.in_flight.is_some() { follower.sent } else { follower.next };
        let request = self.append_request(disk, now, from, if sends { max } else { 0 });
        if sends && let RaftRole::Leader(leader) = &mut self.role {
            let end = from.plus(width_of(&request.entries));
            let follower = leader.progress.iter_mut().find(|follower| follower.id == id);
            follower.into_iter().for_each(|follower| (follower.in_flight, follower.sent) = (Some(now), end));
        }
        self.send(id, RaftMessage::Append(request), out);
    }

    pub(super) fn on_appended<R: RaftRecord>(
        &mut self,
        disk: &mut impl RaftStorage<R>,
        now: Time,
        from: NodeId,
        response: AppendEntriesResponse,
        out: &mut RaftOut<R>,
    ) {
        if response.epoch != disk.epoch() {
            return;
        }
        let end = disk.log().end();
        let RaftRole::Leader(leader) = &mut self.role else { return };
        let Some(follower) = leader.progress.iter_mut().find(|follower| follower.id == from) else { return };
        let round = Time(response.round);
        // A response to an older request does not acknowledge the one in flight.
        let is_latest = follower.in_flight.is_none_or(|sent| round >= sent);
        follower.acked = follower.acked.max(Some(round));
        follower.connected = true;
        match response.outcome {
            AppendOutcome::Matched(to) if to <= end => {
                follower.matched = follower.matched.max(to);
                follower.next = follower.next.max(to);
            }
            AppendOutcome::Conflict { epoch, first } if is_latest => {
                if let Some(next) = back_up(disk, follower.next, epoch, first) {
                    follower.next = next;
                    // A follower whose disk was replaced has fewer entries than before.
                    follower.matched = follower.matched.min(next);
                }
            }
            AppendOutcome::Matched(_) | AppendOutcome::Conflict { .. } | AppendOutcome::Stale => {}
        }
        if is_latest {
            follower.in_flight = None;
        }
        self.maybe_commit(disk, out);
        self.push_to(disk, now, from, false, out);
    }

    fn maybe_commit<R: RaftRecord>(&mut self, disk: &impl RaftStorage<R>, out: &mut RaftOut<R>) {
        let new_hw = self.decide_commit(disk);
        seam::commit(self, disk);
        if let Some(to) = new_hw {
            self.maybe_advance_hw(to, out);
        }
    }

    /// The leader commits up to the offset that a majority has reached, if the last entry is from its own epoch
    /// (figure 8). Returns the new high watermark if it advances.
    pub(super) fn decide_commit<R: RaftRecord>(&self, disk: &impl RaftStorage<R>) -> Option<Offset> {
        let replicated = self.as_leader()?.offset_reached_by_majority(disk.log().flushed())?;
        let is_safe = !self.options.counts_own_epoch_only
            || check!(OwnEpochReplicated, disk.epoch_before(replicated) == Some(disk.epoch()));
        (is_safe && replicated > self.hw).then_some(replicated)
    }

    /// Reports a candidate's tally or a leader's commit as of now.
    pub(crate) fn review<R: RaftRecord>(&self, disk: &impl RaftStorage<R>) {
        if let RaftRole::Prospective(votes) | RaftRole::Candidate(votes) = self.role {
            self.has_won(votes);
        }
        seam::commit(self, disk);
    }
}

impl RaftLeader {
    /// The leader itself counts up to `flushed`.
    #[inline]
    pub(super) fn offset_reached_by_majority(&self, flushed: Offset) -> Option<Offset> {
        let mut ends: Vec<Option<Offset>> =
            self.progress.iter().map(|follower| Some(follower.matched)).collect();
        ends.push(Some(flushed));
        majority_offset(&mut ends)
    }
}

/// The next offset to try when a follower has an entry of `epoch` before `next`, or its log ends at `first`: the end of
/// that epoch on the leader, or its start on the follower. Takes one round per epoch (section 5.3). `None` for a
/// response to an earlier attempt.
fn back_up<R: RaftRecord>(
    disk: &impl RaftStorage<R>,
    next: Offset,
    epoch: Option<LeaderEpoch>,
    first: Offset,
) -> Option<Offset> {
    let end_here = epoch.filter(|&epoch| disk.epoch_at(disk.start_of(epoch)) == Some(epoch));
    let end_here = end_here.map(|epoch| disk.start_of(epoch.next()));
    end_here.into_iter().chain([first]).find(|&offset| offset < next)
}
