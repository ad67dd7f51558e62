//! State held only by a partition leader: its epoch start offset, follower progress and the ISR.
//!
//! Invariants: a follower's log end offset is unknown until its first fetch from this leader, and an ISR member with an
//! unknown log end offset blocks the high watermark.
//! Source: `Replica.java` (`updateFetchStateOrThrow`, `resetReplicaState`), `ReplicaState.isCaughtUp`.

use super::isr::IsrState;
use crate::decision::check;
use crate::id::{BrokerEpoch, LeaderEpoch, NodeId, NodeList, Offset};
use crate::time::{Span, Time};
use alloc::vec::Vec;
use serde::Serialize;

/// A leader's own state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LeaderState {
    /// `leaderEpochStartOffset`: the log end offset when this epoch began. A replica must reach it to join the ISR.
    pub epoch_start: Offset,
    /// The other assigned replicas, in assignment order.
    pub followers: Vec<FollowerState>,
    /// The ISR and any pending change.
    pub isr: IsrState,
    /// Whether the high watermark is being held back because the ISR is below min.insync.replicas.
    pub frozen: bool,
}

/// The leader's view of one follower (`ReplicaState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FollowerState {
    /// The follower.
    pub id: NodeId,
    /// Its log end, as of the offset of its last fetch; `None` before the first.
    pub leo: Option<Offset>,
    /// The leader's log end offset at the follower's last fetch.
    pub last_fetch_leader_leo: Option<Offset>,
    /// When it last fetched.
    pub last_fetch: Option<Time>,
    /// When it was last fully caught up; `None` if never under this leader.
    pub last_caught_up: Option<Time>,
    /// The broker epoch in its last fetch (KIP-903). `None` means -1, or unknown while `leo` is unknown.
    pub broker_epoch: Option<BrokerEpoch>,
    /// Its log start offset as of its last fetch; `None` before the first.
    pub log_start: Option<Offset>,
    /// The leader epoch in which `leo` is valid: the epoch of the last fetch, or a later one of the same leader with no
    /// other leader in between.
    pub leader_epoch: LeaderEpoch,
}

impl LeaderState {
    /// Creates a leader state with no follower information.
    pub(super) fn new(epoch_start: Offset) -> LeaderState {
        LeaderState {
            epoch_start,
            followers: Vec::new(),
            isr: IsrState::Committed { isr: NodeList::EMPTY },
            frozen: false,
        }
    }

    /// Applies a new assignment. Remaining replicas keep their state.
    pub(super) fn assign(&mut self, replicas: &NodeList, me: NodeId) {
        let old = core::mem::take(&mut self.followers);
        let known = |id| old.iter().find(|follower| follower.id == id).copied();
        let others = replicas.iter().filter(|&id| id != me);
        self.followers = others.map(|id| known(id).unwrap_or_else(|| FollowerState::unknown(id))).collect();
    }

    /// Starts a leader epoch at `leo`. ISR members count as caught up as of now. A new leader does not know any
    /// follower's log end offset.
    pub(super) fn begin_epoch(&mut self, epoch: LeaderEpoch, leo: Offset, new_leader: bool, now: Time) {
        self.epoch_start = leo;
        self.frozen = false;
        let isr = self.isr.committed();
        for follower in &mut self.followers {
            let in_sync = isr.contains(follower.id).then_some(now);
            if new_leader {
                *follower = FollowerState { last_caught_up: in_sync, ..FollowerState::unknown(follower.id) };
            } else {
                follower.last_fetch_leader_leo = Some(leo);
                follower.last_fetch = in_sync;
                follower.last_caught_up = in_sync;
                follower.leader_epoch = epoch;
            }
        }
    }

    /// The state of one follower.
    pub fn follower(&self, id: NodeId) -> Option<&FollowerState> {
        self.followers.iter().find(|follower| follower.id == id)
    }

    pub(super) fn follower_mut(&mut self, id: NodeId) -> Option<&mut FollowerState> {
        self.followers.iter_mut().find(|follower| follower.id == id)
    }
}

impl FollowerState {
    pub(super) fn unknown(id: NodeId) -> FollowerState {
        FollowerState {
            id,
            leo: None,
            last_fetch_leader_leo: None,
            last_fetch: None,
            last_caught_up: None,
            broker_epoch: None,
            log_start: None,
            leader_epoch: LeaderEpoch(0),
        }
    }

    /// Records a fetch at `offset` while the leader's log ended at `leader_leo`. A follower that fetches from the
    /// leader's end is caught up now. One that fetches from where the end was at its previous fetch was caught up then,
    /// so always being one fetch behind counts as in sync. Returns whether its log end offset changed.
    pub(super) fn on_fetch(
        &mut self,
        offset: Offset,
        (broker_epoch, leader_epoch): (Option<BrokerEpoch>, LeaderEpoch),
        leader_leo: Offset,
        now: Time,
    ) -> bool {
        if offset >= leader_leo {
            self.last_caught_up = self.last_caught_up.max(Some(now));
        } else if self.last_fetch_leader_leo.is_none_or(|leo| offset >= leo) {
            self.last_caught_up = self.last_caught_up.max(self.last_fetch);
        }
        let moved = self.leo != Some(offset) || self.leader_epoch != leader_epoch;
        self.leo = Some(offset);
        self.last_fetch_leader_leo = self.last_fetch_leader_leo.max(Some(leader_leo));
        self.last_fetch = Some(now);
        self.broker_epoch = broker_epoch;
        self.leader_epoch = leader_epoch;
        moved
    }

    /// Whether the follower is caught up, or was within `max_lag`. A follower at the leader's log end never lags,
    /// however long it has been silent.
    pub fn is_caught_up(&self, leader_leo: Offset, now: Time, max_lag: Span) -> bool {
        let lag = self.last_caught_up.map(|then| now.since(then));
        check!(
            HasWholeLog,
            self.leo == Some(leader_leo),
            FetchOffset.is(self.leo).of(self.id),
            LogEnd.is(leader_leo)
        ) || check!(
            CaughtUpRecently,
            lag.is_some_and(|lag| lag <= max_lag),
            LastCaughtUp.is(lag).of(self.id),
            Setting("replica.lag.time.max.ms").is(max_lag)
        )
    }
}
