//! Replication throttling: a limit in records per second for out-of-sync replicas.
//!
//! Invariant: an ISR member is never throttled, but its traffic counts against the quota and leaves less for the
//! others. A partition that is not in the broker's [`ThrottledPartitions`] is neither throttled nor counted.
//! Source: `ReplicationQuotaManager`, `ReplicaManager.shouldLeaderThrottle`,
//! `RemoteLeaderEndPoint.shouldFollowerThrottle` (KIP-73).
//!
//! Unlike in Kafka, a broker that has no list throttles every partition, as with `*` in every topic. Left out: the
//! size of each partition's own fields in a response.

use super::manager::ReplicaManager;
use super::throttled::ThrottledPartitions;
use crate::config::ThrottledRate;
use crate::id::{NodeId, TopicId, TopicPartition};
use crate::metadata::image::Image;
use crate::release::Release;
use crate::short::ShortSet;
use crate::time::{Span, Time};
use crate::wire::{FetchedPartition, Fetcher};
use alloc::vec::Vec;
use serde::Serialize;

/// `replication.quota.window.size.seconds`.
const WINDOW: Span = Span::secs(1);
/// `replication.quota.window.num`.
const WINDOWS: u64 = 11;
/// The size of a fetch response without partitions (`FetchResponse.sizeOf`).
const EMPTY_RESPONSE_BYTES: u64 = 16;

/// The throughput in one window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
struct Sample {
    start: Time,
    /// When the sample stops counting (`SampledStat.purgeObsoleteSamples`).
    expiry: Time,
    bytes: u64,
}

/// Recent throughput, oldest first (`SimpleRate`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct WindowedRate(Vec<Sample>);

impl WindowedRate {
    fn record(&mut self, now: Time, bytes: u64, release: Release) {
        self.0.retain(|sample| now < sample.expiry);
        let expiry = now + WINDOW * WINDOWS;
        match self.0.last_mut() {
            Some(sample) if now.since(sample.start) < WINDOW => {
                sample.bytes += bytes;
                if release.features().sample_age_from_last_use {
                    sample.expiry = expiry;
                }
            }
            _ => self.0.push(Sample { start: now, expiry, bytes }),
        }
    }

    fn exceeds(&self, now: Time, limit: u32) -> bool {
        let counts = |sample: &&Sample| now < sample.expiry;
        let Some(oldest) = self.0.iter().find(counts) else { return false };
        let bytes: u64 = self.0.iter().filter(counts).map(|sample| sample.bytes).sum();
        bytes * WINDOW.0 > u64::from(limit) * now.since(oldest.start).max(WINDOW).0
    }
}

/// The partitions that the leader's or the follower's quota applies to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct Coverage {
    /// `None` covers every partition.
    list: Option<ThrottledPartitions>,
    /// The items of the list whose topics exist.
    items: Vec<(TopicId, Option<u16>)>,
}

impl Coverage {
    fn resolve(&mut self, image: &Image) {
        self.items.clear();
        for (name, partition) in self.list.iter().flat_map(ThrottledPartitions::items) {
            self.items.extend(image.topic_named(name).map(|topic| (topic, partition)));
        }
    }

    fn contains(&self, id: TopicPartition) -> bool {
        let fits = |&(topic, number): &(TopicId, Option<u16>)| {
            topic == id.topic && number.is_none_or(|number| number == id.partition)
        };
        self.list.is_none() || self.items.iter().any(fits)
    }
}

/// A broker's throttle state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Throttle {
    now: Time,
    leader: Coverage,
    follower: Coverage,
    sent: WindowedRate,
    fetched: WindowedRate,
    /// The partitions that were caught up in the leader's last response.
    in_sync: ShortSet<TopicPartition>,
}

impl Throttle {
    /// Whether a follower leaves this partition out of its next fetch.
    pub(super) fn leaves_out(&self, id: TopicPartition, rate: ThrottledRate) -> bool {
        rate.limit().is_some_and(|limit| {
            self.follower.contains(id) && !self.in_sync.contains(&id) && self.fetched.exceeds(self.now, limit)
        })
    }

    /// Records a fetch response that this follower received.
    pub(super) fn on_fetched(
        &mut self,
        id: TopicPartition,
        bytes: u64,
        lacks_nothing: bool,
        release: Release,
    ) {
        if self.follower.contains(id) {
            self.fetched.record(self.now, bytes, release);
        }
        if lacks_nothing {
            self.in_sync.insert(id);
        } else {
            self.in_sync.remove(&id);
        }
    }
}

impl ReplicaManager {
    /// Limits the leader's and the follower's throttle to these partitions. `None` means all partitions.
    pub fn set_throttled_partitions(&mut self, [leader, follower]: [Option<ThrottledPartitions>; 2]) {
        self.throttle.leader.list = leader;
        self.throttle.follower.list = follower;
    }

    /// Updates the throttle's clock and topic ids for a new input.
    pub(super) fn update_throttle(&mut self, now: Time, image: &Image) {
        let rates = [
            self.settings.leader_replication_throttled_rate,
            self.settings.follower_replication_throttled_rate,
        ];
        if rates.iter().any(|rate| rate.limit().is_some()) {
            self.throttle.now = now;
            self.throttle.leader.resolve(image);
            self.throttle.follower.resolve(image);
        }
    }

    /// Whether this leader is currently throttling the follower on this partition.
    #[inline]
    pub(super) fn holds_back(&self, id: TopicPartition, follower: NodeId) -> bool {
        let limit = self.settings.leader_replication_throttled_rate.limit();
        limit.is_some_and(|limit| self.is_over_leader_rate(id, follower, limit))
    }

    /// Whether the leader's throttle applies to this follower, and the leader has sent more than `limit` allows.
    #[cold]
    fn is_over_leader_rate(&self, id: TopicPartition, follower: NodeId, limit: u32) -> bool {
        let in_sync = || self.partitions.get(&id).is_some_and(|partition| partition.isr().contains(follower));
        self.throttle.leader.contains(id)
            && self.throttle.sent.exceeds(self.throttle.now, limit)
            && !in_sync()
    }

    /// Counts a fetch response against the leader's quota. With real record sizes, even an empty one counts
    /// (`KafkaApis.sizeOfThrottledPartitions`), so the ISR's fetches alone keep a tiny quota exceeded.
    pub(super) fn count_sent(&mut self, fetcher: Fetcher, answers: &[FetchedPartition]) {
        let throttled = self.settings.leader_replication_throttled_rate.limit().is_some();
        if !throttled || !matches!(fetcher, Fetcher::Replica(..)) {
            return;
        }
        let covered = answers.iter().filter(|answer| self.throttle.leader.contains(answer.partition));
        let records: u64 = covered.map(FetchedPartition::bytes).sum();
        let header = if self.settings.has_record_sizes() { EMPTY_RESPONSE_BYTES } else { 0 };
        let now = self.throttle.now;
        self.throttle.sent.record(now, header + records, self.settings.release);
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
        passed.record(at(0), 1, Release::V4_4);
        passed.record(at(0), 300, Release::V4_4);
        assert!(passed.exceeds(at(0), 100), "301 in one second exceeds the quota");
        assert!(passed.exceeds(at(3000), 100), "301 in three seconds is within the quota");
        assert!(!passed.exceeds(at(3500), 100));
        assert!(!passed.exceeds(at(11_000), 0), "old samples have expired");
    }

    /// Source: `SampledStat.purgeObsoleteSamples` in 3.7.2 and 3.9.1.
    #[test]
    fn a_sample_ages_from_its_last_use_after_3_7() {
        for (release, still_counts) in [(Release::V3_7, false), (Release::V3_9, true)] {
            let mut passed = WindowedRate::default();
            passed.record(Time::ZERO, 1, release);
            passed.record(Time::ZERO + Span::millis(800), 5000, release);
            assert_eq!(passed.exceeds(Time::ZERO + Span::millis(11_500), 100), still_counts, "{release}");
        }
    }
}
