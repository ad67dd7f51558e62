//! A client's byte rate quota on one broker.
//!
//! The broker measures the rate over eleven windows of a second, and never over less than ten seconds. A new client can
//! therefore send ten seconds' worth at full speed. Above the quota, the broker responds at once but does not read the
//! client's next request until the rate would be back at the quota.
//! Source: `ClientQuotaManager`, `Rate.windowSize`, `QuotaUtils.throttleTime`, KIP-13, KIP-219.
//!
//! Left out: request rate quotas. The response that exceeds a fetch quota still carries its records. A client does not
//! extend its request timeout by the throttle time.

use alloc::vec::Vec;
use kraftscope_protocol::time::{Span, Time};

/// `quota.window.size.seconds`.
const WINDOW: Span = Span::secs(1);
/// `quota.window.num`.
const WINDOWS: u64 = 11;

/// A client's recent usage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Quota {
    /// The start and the bytes of each window, oldest first.
    samples: Vec<(Time, u64)>,
    muted_until: Time,
}

impl Quota {
    /// How long the broker still ignores the client.
    pub(super) fn muted_for(&self, now: Time) -> Span {
        self.muted_until.max(now).since(now)
    }

    /// Adds `bytes` to the usage without muting the client. Returns the time at which they were counted.
    pub(super) fn count(&mut self, now: Time, bytes: u64) -> Time {
        let now = self.samples.last().map_or(now, |last| last.0.max(now));
        self.samples.retain(|(start, _)| now.since(*start).0 < WINDOWS * WINDOW.0);
        match self.samples.last_mut() {
            Some((start, sum)) if now.since(*start) < WINDOW => *sum += bytes,
            _ => self.samples.push((now, bytes)),
        }
        now
    }

    /// Records `bytes` against a quota of `rate` bytes per second. Returns the throttle time, which is at most `most`.
    pub(super) fn record(&mut self, now: Time, bytes: u64, rate: u64, most: Span) -> Span {
        let now = self.count(now, bytes);
        let elapsed = now.since(self.samples[0].0).0;
        let window = elapsed + (WINDOWS - 1).saturating_sub(elapsed / WINDOW.0) * WINDOW.0;
        let total: u64 = self.samples.iter().map(|sample| sample.1).sum();
        let throttle = Span((total.saturating_mul(WINDOW.0) / rate).saturating_sub(window)).min(most);
        self.muted_until = now + throttle;
        throttle
    }
}
