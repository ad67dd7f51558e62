//! The leader's tracking of session activity and expiry.
//!
//! A session expires when the leader has not heard from it for its timeout. Instead of checking each session, the
//! leader groups them into one-tick buckets and expires a whole bucket when it is due. A session therefore expires up
//! to one tick late, but never early.
//! Source: `SessionTrackerImpl`, `ExpiryQueue`.
//!
//! Left out: local sessions. Buckets are aligned to time zero, not to the leader's start. A session is tracked from
//! when its creation is committed, not from when it is proposed.

use crate::id::NodeId;
use crate::short::{ShortMap, ShortSet};
use crate::time::{Span, Time};
use crate::znode::SessionId;
use alloc::vec::Vec;
use serde::Serialize;

/// `tickTime`, 3000 ms. Kafka's `zookeeper.properties` does not set it, so `ZooKeeperServer.DEFAULT_TICK_TIME` applies.
pub const TICK: Span = Span::secs(3);

/// Clamps a client's requested session timeout to `minSessionTimeout` and `maxSessionTimeout`.
pub(crate) fn negotiated(asked: Span) -> Span {
    asked.max(TICK * 2).min(TICK * 20)
}

/// The leader's state for one session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Tracked {
    /// The negotiated session timeout.
    pub timeout: Span,
    /// When the leader last heard from the session.
    pub heard: Time,
    /// When the session expires unless it is touched again.
    pub expires: Time,
    /// The member that the client is connected to. Unknown after a leader change.
    pub owner: Option<NodeId>,
}

/// Tracks the live sessions in expiry buckets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct SessionTracker {
    sessions: ShortMap<SessionId, Tracked>,
    buckets: ShortMap<Time, ShortSet<SessionId>>,
}

impl SessionTracker {
    /// Starts tracking `session`.
    pub fn add(&mut self, now: Time, session: SessionId, timeout: Span, owner: Option<NodeId>) {
        self.remove(session);
        let expires = bucket(now + timeout);
        self.sessions.insert(session, Tracked { timeout, heard: now, expires, owner });
        self.buckets.entry(expires).or_default().insert(session);
    }

    /// Records activity on the session. Returns whether it is alive.
    pub fn touch(&mut self, now: Time, session: SessionId) -> bool {
        let Some(tracked) = self.sessions.get_mut(&session) else { return false };
        tracked.heard = now;
        let old = tracked.expires;
        let new = bucket(now + tracked.timeout);
        if old != new {
            tracked.expires = new;
            self.leave(old, session);
            self.buckets.entry(new).or_default().insert(session);
        }
        true
    }

    /// Records that the session's client has connected to `owner`. Returns whether the session is alive.
    pub fn move_to(&mut self, now: Time, session: SessionId, owner: NodeId) -> bool {
        if let Some(tracked) = self.sessions.get_mut(&session) {
            tracked.owner = Some(owner);
        }
        self.touch(now, session)
    }

    /// Whether `member` may forward this session's writes. After a leader change, the first to ask becomes the owner.
    pub fn is_owned(&mut self, session: SessionId, member: NodeId) -> bool {
        let Some(tracked) = self.sessions.get_mut(&session) else { return true };
        *tracked.owner.get_or_insert(member) == member
    }

    /// Stops tracking the session.
    pub fn remove(&mut self, session: SessionId) {
        if let Some(tracked) = self.sessions.remove(&session) {
            self.leave(tracked.expires, session);
        }
    }

    /// When the next bucket expires.
    pub fn next(&self) -> Option<Time> {
        self.buckets.keys().next().copied()
    }

    /// Removes every bucket that is due and returns the expired sessions.
    pub fn take_expired(&mut self, now: Time) -> Vec<SessionId> {
        let mut over = Vec::new();
        while self.next().is_some_and(|due| due <= now) {
            over.extend(self.buckets.pop_first().into_iter().flat_map(|(_, bucket)| bucket));
        }
        for session in &over {
            self.sessions.remove(session);
        }
        over
    }

    /// Looks up a live session.
    pub fn get(&self, session: SessionId) -> Option<&Tracked> {
        self.sessions.get(&session)
    }

    fn leave(&mut self, bucket: Time, session: SessionId) {
        if let Some(sessions) = self.buckets.get_mut(&bucket) {
            sessions.remove(&session);
            if sessions.is_empty() {
                self.buckets.remove(&bucket);
            }
        }
    }
}

/// `ExpiryQueue.roundToNextInterval`.
const fn bucket(time: Time) -> Time {
    Time((time.0 / TICK.0 + 1) * TICK.0)
}
