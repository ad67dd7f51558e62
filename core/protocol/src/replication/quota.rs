//! Replication throttling: a limit in records per second for out-of-sync replicas.
//!
//! Invariant: an ISR member is never throttled, but its traffic counts against the quota and leaves less for the
//! others.
//! Source: `ReplicationQuotaManager`, `ReplicaManager.shouldLeaderThrottle`,
//! `RemoteLeaderEndPoint.shouldFollowerThrottle` (KIP-73).
//!
//! Left out: `*.replication.throttled.replicas`; every replica is throttled, as with `*`.

use super::manager::ReplicaManager;
use crate::config::ThrottledRate;
use crate::id::{NodeId, TopicPartition};
use crate::short::ShortSet;
use crate::time::{Span, Time};
use crate::wire::{FetchedPartition, Fetcher};
use alloc::vec::Vec;
use serde::Serialize;

/// `replication.quota.window.size.seconds`.
const WINDOW: Span = Span::secs(1);
/// `replication.quota.window.num`.
const WINDOWS: u64 = 11;

/// Recent throughput: the start time and the bytes of each window (`SimpleRate`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
struct WindowedRate(Vec<(Time, u64)>);

impl WindowedRate {
    fn record(&mut self, now: Time, bytes: u64) {
        self.0.retain(|(began, _)| now.since(*began).0 < WINDOWS * WINDOW.0);
        match self.0.last_mut() {
            Some((began, sum)) if now.since(*began) < WINDOW => *sum += bytes,
            _ => self.0.push((now, bytes)),
        }
    }

    fn exceeds(&self, now: Time, limit: u32) -> bool {
        let counts = |(began, _): &&(Time, u64)| now.since(*began).0 < WINDOWS * WINDOW.0;
        let Some((oldest, _)) = self.0.iter().find(counts) else { return false };
        let bytes: u64 = self.0.iter().filter(counts).map(|&(_, bytes)| bytes).sum();
        bytes * WINDOW.0 > u64::from(limit) * now.since(*oldest).max(WINDOW).0
    }
}

/// A broker's throttle state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
pub(super) struct Throttle {
    now: Time,
    sent: WindowedRate,
    fetched: WindowedRate,
    /// The partitions that were caught up in the leader's last response.
    in_sync: ShortSet<TopicPartition>,
}

impl Throttle {
    /// Whether a follower leaves this partition out of its next fetch.
    pub(super) fn leaves_out(&self, id: TopicPartition, rate: ThrottledRate) -> bool {
        rate.limit().is_some_and(|limit| !self.in_sync.contains(&id) && self.fetched.exceeds(self.now, limit))
    }

    /// Records a fetch response that this follower received.
    pub(super) fn on_fetched(&mut self, id: TopicPartition, bytes: u64, lacks_nothing: bool) {
        self.fetched.record(self.now, bytes);
        if lacks_nothing {
            self.in_sync.insert(id);
        } else {
            self.in_sync.remove(&id);
        }
    }
}

impl ReplicaManager {
    /// Updates the throttle's clock for a new input.
    pub(super) fn update_throttle_clock(&mut self, now: Time) {
        let rates = [
            self.settings.leader_replication_throttled_rate,
            self.settings.follower_replication_throttled_rate,
        ];
        if rates.iter().any(|rate| rate.limit().is_some()) {
            self.throttle.now = now;
        }
    }

    /// Whether this leader is currently throttling the follower on this partition.
    pub(super) fn holds_back(&self, id: TopicPartition, follower: NodeId) -> bool {
        let limit = self.settings.leader_replication_throttled_rate.limit();
        let in_sync = || self.partitions.get(&id).is_some_and(|partition| partition.isr().contains(follower));
        limit.is_some_and(|limit| self.throttle.sent.exceeds(self.throttle.now, limit) && !in_sync())
    }

    /// Counts a fetch response against the leader's quota.
    pub(super) fn count_sent(&mut self, fetcher: Fetcher, answers: &[FetchedPartition]) {
        let throttled = self.settings.leader_replication_throttled_rate.limit().is_some();
        if !throttled || !matches!(fetcher, Fetcher::Replica(..)) {
            return;
        }
        let sum = answers.iter().map(FetchedPartition::bytes).sum();
        let now = self.throttle.now;
        self.throttle.sent.record(now, sum);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `ReplicationQuotaManagerTest.shouldExceedQuotaThenReturnBackBelowBoundAsTimePasses`, with its limit of
    /// 100 per second.
    #[test]
    fn an_exceeded_quota_recovers_over_time() {
        let at = |millis| Time::ZERO + Span::millis(millis);
        let mut passed = WindowedRate::default();
        assert!(!passed.exceeds(at(0), 100));
        passed.record(at(0), 1);
        passed.record(at(0), 300);
        assert!(passed.exceeds(at(0), 100), "301 in one second exceeds the quota");
        assert!(passed.exceeds(at(3000), 100), "301 in three seconds is within the quota");
        assert!(!passed.exceeds(at(3500), 100));
        assert!(!passed.exceeds(at(11_000), 0), "old samples have expired");
    }
}
