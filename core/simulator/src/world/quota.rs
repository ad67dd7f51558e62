//! A client's byte rate quota on one broker.
//!
//! The broker measures the rate over eleven windows of a second, and never over less than ten seconds. A new client can
//! therefore send ten seconds' worth at full speed. Above the quota, the broker responds at once but does not read the
//! client's next request until the rate would be back at the quota.
//! Source: `ClientQuotaManager`, `Rate.windowSize`, `QuotaUtils.throttleTime`, KIP-13, KIP-219.
//!
//! A fetch response that would exceed the quota is sent without its records, which then do not count
//! (`KafkaApis.handleFetchRequest`).
//!
//! Left out: request rate quotas. Before 2.0, Kafka delays the response instead of the next request.

use alloc::vec::Vec;
use kraftscope_protocol::release::Release;
use kraftscope_protocol::time::{Span, Time};

/// `quota.window.size.seconds`.
const WINDOW: Span = Span::secs(1);
/// `quota.window.num`.
const WINDOWS: u64 = 11;

/// The usage in one window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Sample {
    start: Time,
    last_use: Time,
    bytes: u64,
}

/// A client's recent usage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Quota {
    /// Oldest first.
    samples: Vec<Sample>,
    muted_until: Time,
}

impl Quota {
    /// How long the broker still ignores the client.
    pub(super) fn muted_for(&self, now: Time) -> Span {
        self.muted_until.max(now).since(now)
    }

    /// The most that a client with no recent usage can fetch without being throttled (`getMaxValueInQuotaWindow`).
    pub(super) fn max_bytes(rate: u64) -> u32 {
        u32::try_from(rate.saturating_mul(WINDOWS - 1)).unwrap_or(u32::MAX)
    }

    /// Throttles the client if `bytes` would exceed the quota, without recording them (`unrecordQuotaSensor`). Returns
    /// the throttle time.
    pub(super) fn probe(&mut self, now: Time, bytes: u64, rate: u64, release: Release) -> Span {
        let throttle = self.record(now, bytes, rate, release);
        if let Some(sample) = self.samples.last_mut() {
            sample.bytes -= bytes;
        }
        throttle
    }

    /// Adds `bytes` to the usage without muting the client. Returns the time at which they were counted.
    pub(super) fn count(&mut self, now: Time, bytes: u64, release: Release) -> Time {
        let now = self.samples.last().map_or(now, |last| last.last_use.max(now));
        self.samples.retain(|sample| {
            let since =
                if release.features().sample_age_from_last_use { sample.last_use } else { sample.start };
            now.since(since) < WINDOW * WINDOWS
        });
        match self.samples.last_mut() {
            Some(sample) if now.since(sample.start) < WINDOW => {
                sample.bytes += bytes;
                sample.last_use = now;
            }
            _ => self.samples.push(Sample { start: now, last_use: now, bytes }),
        }
        now
    }

    /// Records `bytes` against a quota of `rate` bytes per second. Returns the throttle time, which has no upper bound.
    pub(super) fn record(&mut self, now: Time, bytes: u64, rate: u64, release: Release) -> Span {
        let now = self.count(now, bytes, release);
        let elapsed = now.since(self.samples[0].start).0;
        let window = elapsed + (WINDOWS - 1).saturating_sub(elapsed / WINDOW.0) * WINDOW.0;
        let total: u64 = self.samples.iter().map(|sample| sample.bytes).sum();
        let throttle = Span((total.saturating_mul(WINDOW.0) / rate).saturating_sub(window));
        self.muted_until = now + throttle;
        throttle
    }
}
