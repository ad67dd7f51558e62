//! The quorum leader's view of the other replicas: their progress, and which of them still fetch.
//!
//! This module has no messages or timers. Invariants: the high watermark never decreases, and it advances only to an
//! offset that a majority of voters has reached and that is past the start of the leader's epoch, so a record of that
//! epoch commits first. A leader that is no longer a voter does not count towards any majority.
//!
//! Source: `LeaderState`.
//!
//! Left out: expiring observers that have not fetched for five minutes. An observer is dropped only when its disk was
//! replaced and it fetches with the new directory id.

use super::reconfig::VoterChange;
use super::seam;
use super::send::MAX_FETCH_WAIT;
use crate::decision::check;
use crate::id::{Correlation, NodeId, NodeList, Offset, ReplicaKey};
use crate::quorum::{majority, offset_of_majority};
use crate::record::MetadataRecord;
use crate::sort::Order;
use crate::time::{Span, Time};
use crate::voters::VoterSet;
use alloc::vec::Vec;
use serde::Serialize;

/// State of the leader of one epoch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LeaderState {
    /// Log end offset at the moment of election: the offset of the LeaderChange record.
    pub epoch_start: Offset,
    /// The voters that elected this leader.
    pub granting: NodeList,
    /// The voters in voter set order, then the observers in order of their first fetch.
    replicas: Vec<ReplicaState>,
    /// How many of `replicas` are voters.
    voters: u32,
    /// The leader's own index in `replicas`; past the voters once it has been removed.
    pub(super) me: u32,
    /// Whether the leader counts towards the high watermark even when it is not a voter (before KAFKA-16530).
    pub(super) counts_itself: bool,
    /// Voters (by position) that fetched since the check-quorum timer started.
    fetched: u32,
    /// When the check-quorum timer started.
    pub check_quorum_since: Time,
    /// Fetches that are waiting for records, in arrival order.
    pub(super) parked: Vec<ParkedFetch>,
    /// The replicas whose connection closed while their fetch was parked, with its arrival time, in arrival order.
    abandoned: Vec<(Time, ReplicaKey)>,
    /// When this leader was elected. Its announcements are due at fixed intervals from then.
    pub(super) elected_at: Time,
    /// Records that are waiting for the append linger to expire.
    pub(super) pending: Vec<MetadataRecord>,
    /// The voter set change in progress.
    pub(super) change: Option<VoterChange>,
    /// Set when a voter set without this leader commits. The leader steps down after handling the current input.
    pub(super) resign_requested: bool,
}

/// The leader's view of one replica (`LeaderState.ReplicaState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ReplicaState {
    /// The replica's id and directory id.
    pub key: ReplicaKey,
    /// Its log end offset, as of its last valid fetch; `None` before the first.
    pub end: Option<Offset>,
    /// When it last fetched.
    pub last_fetch: Option<Time>,
    /// When it was last caught up to the leader's log end offset as of that fetch or the previous one.
    pub last_caught_up: Option<Time>,
    /// The leader's log end offset at the replica's last fetch.
    leader_end: Offset,
    /// Whether it has responded to BeginQuorumEpoch or fetched.
    pub has_acknowledged: bool,
}

/// A fetch that the leader delays until there is something to return.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ParkedFetch {
    /// The fetching node.
    pub from: NodeId,
    /// Its index among the replicas.
    pub(super) position: u32,
    /// The correlation id of the request.
    pub correlation: Correlation,
    /// The requested offset.
    pub fetch_offset: Offset,
    /// The leader's high watermark when the fetch was parked, which is returned if it times out.
    pub high_watermark: Option<Offset>,
}

/// A replica that has not fetched for an hour is not caught up, regardless of its offset.
const CAUGHT_UP_WITHIN: Span = Span::secs(3600);

impl ReplicaState {
    const fn unknown(key: ReplicaKey, has_acknowledged: bool) -> ReplicaState {
        ReplicaState {
            key,
            end: None,
            last_fetch: None,
            last_caught_up: None,
            leader_end: Offset(0),
            has_acknowledged,
        }
    }
}

impl LeaderState {
    /// Creates the state of a new leader, keeping the order of `voters`. For `counts_itself`, see the field.
    ///
    /// # Panics
    /// If `me` is not a voter: observers never win elections.
    pub(super) fn new(
        me: ReplicaKey,
        voters: &VoterSet,
        epoch_start: Offset,
        granting: NodeList,
        counts_itself: bool,
        now: Time,
    ) -> LeaderState {
        let position = voters.keys().position(|key| key == me);
        let position = position.expect("only a voter becomes a candidate");
        LeaderState {
            epoch_start,
            granting,
            replicas: voters.keys().map(|key| ReplicaState::unknown(key, key == me)).collect(),
            voters: voters.len(),
            me: position as u32,
            counts_itself,
            fetched: 0,
            check_quorum_since: now,
            parked: Vec::new(),
            abandoned: Vec::new(),
            elected_at: now,
            pending: Vec::new(),
            change: None,
            resign_requested: false,
        }
    }

    /// Switches to a new voter set (`updateVoterAndObserverStates`). Replicas keep their state when they move between
    /// voters and observers.
    pub(super) fn set_voters(&mut self, voters: &VoterSet) {
        let old = core::mem::take(&mut self.replicas);
        let known = |key: ReplicaKey| old.iter().find(|replica| replica.key == key).copied();
        let voter = |key| known(key).unwrap_or(ReplicaState::unknown(key, false));
        self.replicas = voters.keys().map(voter).collect();
        self.replicas.extend(old.iter().filter(|replica| !voters.contains(replica.key)));
        let place = |position: u32| {
            let key = old[position as usize].key;
            self.replicas.iter().position(|replica| replica.key == key).map_or(position, |at| at as u32)
        };
        self.voters = voters.len();
        let fetched = (0..old.len() as u32).filter(|position| self.fetched & bit(*position) != 0);
        self.fetched = fetched.fold(0, |fetched, position| fetched | bit(place(position)));
        self.me = place(self.me);
        for parked in &mut self.parked {
            parked.position = place(parked.position);
        }
    }

    /// Whether this observer is caught up to the leader's log, or was in its recent fetches (`isReplicaCaughtUp`).
    pub(super) fn is_caught_up(&self, key: ReplicaKey, now: Time) -> bool {
        let Some(replica) = self.observers().iter().find(|replica| replica.key == key) else { return false };
        let recent = replica.last_fetch.is_some_and(|last| now.since(last) < CAUGHT_UP_WITHIN);
        recent && replica.last_caught_up.is_some()
    }

    /// The voters in voter set order, including the leader.
    pub fn voters(&self) -> &[ReplicaState] {
        &self.replicas[..self.voters as usize]
    }

    /// The non-voting replicas that have fetched.
    pub fn observers(&self) -> &[ReplicaState] {
        &self.replicas[self.voters as usize..]
    }

    /// Voters first, then observers.
    pub fn replicas(&self) -> &[ReplicaState] {
        &self.replicas
    }

    /// The voters that fetched since the check-quorum timer started.
    pub fn fetched_voters(&self) -> NodeList {
        let fetched = self.voters().iter().enumerate().filter(|(i, _)| self.fetched & bit(*i as u32) != 0);
        fetched.map(|(_, replica)| replica.key.id).collect()
    }

    /// Records that were passed to `append` and are waiting for the linger to expire.
    pub fn pending(&self) -> &[MetadataRecord] {
        &self.pending
    }

    /// The voter set change in progress.
    pub const fn change(&self) -> Option<&VoterChange> {
        self.change.as_ref()
    }

    /// Whether this leader is among the voters.
    pub(crate) const fn is_voter(&self) -> bool {
        self.me < self.voters
    }

    /// The index of `key` among the replicas. An unknown replica is added as an observer. A voter's id with a different
    /// directory id is not that voter (KIP-853).
    pub(super) fn position(&mut self, key: ReplicaKey) -> u32 {
        let known = self.replicas.iter().position(|replica| replica.key == key);
        known.unwrap_or_else(|| self.observe(key)) as u32
    }

    /// Adds an observer, replacing any observer with the same id, whose disk must be gone.
    fn observe(&mut self, key: ReplicaKey) -> usize {
        let observer = ReplicaState::unknown(key, true);
        let gone = |(position, replica): (usize, &ReplicaState)| {
            let is_observer = position as u32 >= self.voters && position as u32 != self.me;
            (is_observer && replica.key.id == key.id).then_some(position)
        };
        if let Some(position) = self.replicas.iter().enumerate().find_map(gone) {
            self.replicas[position] = observer;
            return position;
        }
        self.replicas.push(observer);
        self.replicas.len() - 1
    }

    /// Fetches that are waiting for records, in arrival order.
    pub fn parked(&self) -> &[ParkedFetch] {
        &self.parked
    }

    /// Removes and returns the parked fetches that are `due`.
    pub(super) fn unpark(&mut self, due: impl Fn(&ParkedFetch) -> bool) -> Vec<ParkedFetch> {
        if self.parked.iter().all(&due) {
            return core::mem::take(&mut self.parked);
        }
        self.parked.extract_if(.., |parked| due(parked)).collect()
    }

    /// Remembers a parked fetch whose connection has closed. Kafka's purgatory does not notice that.
    pub(super) fn abandon(&mut self, parked: &ParkedFetch, now: Time) {
        let replica = self.replicas[parked.position as usize];
        self.abandoned.retain(|&(arrival, _)| now.since(arrival) < MAX_FETCH_WAIT);
        self.abandoned.push((replica.last_fetch.unwrap_or(now), replica.key));
        self.abandoned.order();
    }

    /// Removes the oldest abandoned fetch that has not timed out, unless `next` arrived before it. Returns the position
    /// of its replica.
    pub(super) fn take_abandoned(&mut self, next: Option<&ParkedFetch>, now: Time) -> Option<u32> {
        while let Some(&(arrival, key)) = self.abandoned.first() {
            if next.is_some_and(|next| self.replicas[next.position as usize].last_fetch < Some(arrival)) {
                break;
            }
            self.abandoned.remove(0);
            if now.since(arrival) < MAX_FETCH_WAIT
                && let Some(position) = self.replicas.iter().position(|replica| replica.key == key)
            {
                return Some(position as u32);
            }
        }
        None
    }

    /// Counts the completion of a parked fetch as a new fetch, because Kafka re-evaluates the request at that point.
    pub(super) fn touch(&mut self, position: u32, now: Time) {
        if let Some(offset) = self.replicas[position as usize].end {
            self.record_fetch(position, now, offset);
        }
    }

    /// Records a fetch from `offset` (`updateFollowerState`). Returns whether the replica's end offset changed.
    fn record_fetch(&mut self, position: u32, now: Time, offset: Offset) -> bool {
        let leader_end = self.replicas[self.me as usize].end.unwrap_or_default();
        let replica = &mut self.replicas[position as usize];
        if offset >= leader_end {
            replica.last_caught_up = Some(now);
        } else if replica.leader_end > Offset(0) && offset >= replica.leader_end {
            replica.last_caught_up = replica.last_fetch;
        }
        let moved = replica.end != Some(offset);
        replica.leader_end = leader_end;
        replica.end = Some(offset);
        replica.last_fetch = Some(now);
        replica.has_acknowledged = true;
        moved
    }

    pub(super) fn acknowledge(&mut self, node: NodeId) {
        if let Some(replica) = self.replicas.iter_mut().find(|replica| replica.key.id == node) {
            replica.has_acknowledged = true;
        }
    }

    /// Updates the leader's own log end offset. Returns the new high watermark if it advances.
    ///
    /// # Panics
    /// If the log end offset decreases: a leader's log only grows.
    pub(super) fn update_local_end(
        &mut self,
        end: Offset,
        hw: Option<Offset>,
        committed: Offset,
    ) -> Option<Offset> {
        let mine = &mut self.replicas[self.me as usize];
        assert!(mine.end.is_none_or(|old| old <= end), "leader's log end moved from {:?} to {end}", mine.end);
        mine.end = Some(end);
        self.new_high_watermark(hw, committed)
    }

    /// Sets a replica's log end offset from a valid fetch at `offset`. Returns the new high watermark if it advances.
    pub(super) fn update_replica(
        &mut self,
        position: u32,
        now: Time,
        offset: Offset,
        hw: Option<Offset>,
        committed: Offset,
    ) -> Option<Offset> {
        let moved = self.record_fetch(position, now, offset);
        if moved && position < self.voters && hw.is_none_or(|hw| offset > hw) {
            return self.new_high_watermark(hw, committed);
        }
        None
    }

    /// Counts a voter's fetch towards check quorum. Returns true once enough distinct voters have fetched, and restarts
    /// the window at `now`. An observer's fetch adds nothing, but restarts the window if the leader is the only voter,
    /// or if a removal has made the earlier fetches enough.
    pub(super) fn count_fetch(&mut self, position: u32, now: Time) -> bool {
        let others = majority(self.voters) - u32::from(self.is_voter());
        if position == self.me {
            return false;
        }
        if position < self.voters {
            self.fetched |= bit(position);
        }
        if self.fetched.count_ones() < others {
            return false;
        }
        self.fetched = 0;
        self.check_quorum_since = now;
        true
    }

    /// The new high watermark, if it advances. `committed` is only reported, in place of the high watermark that a new
    /// leader lacks.
    pub(super) fn new_high_watermark(&self, hw: Option<Offset>, committed: Offset) -> Option<Offset> {
        let new_hw = self.decide_commit(hw);
        seam::commit(self, hw, committed);
        new_hw
    }

    /// The leader commits up to the highest offset that a majority of voters has reached, but only if that includes a
    /// record of its own epoch. The high watermark never moves back. Returns its new value if it advances.
    #[inline(always)]
    pub(super) fn decide_commit(&self, hw: Option<Offset>) -> Option<Offset> {
        let replicated = self.offset_reached_by_majority();
        // Until then, a voter without the older records could still win an election and overwrite them.
        let covers_own_epoch = check!(OwnEpochReplicated, replicated > Some(self.epoch_start));
        if covers_own_epoch && replicated > hw { replicated } else { None }
    }

    /// `None` until the log end offsets of a majority are known.
    #[inline(always)]
    pub(super) fn offset_reached_by_majority(&self) -> Option<Offset> {
        let mut ends = [None; crate::id::NODE_LIST_CAPACITY as usize + 1];
        for (end, replica) in ends.iter_mut().zip(self.voters()) {
            *end = replica.end;
        }
        let mut counted = self.voters as usize;
        if self.counts_itself && !self.is_voter() {
            ends[counted] = self.replicas[self.me as usize].end;
            counted += 1;
        }
        offset_of_majority(&mut ends[..counted], self.voters)
    }

    /// The other voters by descending log end offset. Unknown offsets come last, and ties are ordered by key.
    pub(super) fn successors(&self) -> NodeList {
        let mut others: Vec<&ReplicaState> =
            self.voters().iter().enumerate().filter(|(i, _)| *i as u32 != self.me).map(|(_, r)| r).collect();
        others.order_by(|other| (core::cmp::Reverse(other.end), other.key));
        others.iter().map(|replica| replica.key.id).collect()
    }

    /// The other voters to announce this leader to. With `silence`, only those that have not fetched for that long.
    pub(super) fn voters_to_notify(
        &self,
        now: Time,
        silence: Option<Span>,
    ) -> impl Iterator<Item = ReplicaKey> + '_ {
        let me = self.replicas[self.me as usize].key.id;
        let silent = move |replica: &&ReplicaState| match (silence, replica.last_fetch) {
            (Some(silence), Some(last)) => now.since(last) >= silence,
            (Some(_), None) | (None, _) => true,
        };
        self.voters().iter().filter(move |replica| replica.key.id != me).filter(silent).map(|r| r.key)
    }
}

/// The bit for a position, or 0 from position 32 on, where there are only observers.
const fn bit(position: u32) -> u32 {
    if position < u32::BITS { 1 << position } else { 0 }
}
