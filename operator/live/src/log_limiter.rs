//! Limits how often a recurring problem is reported, because a client that is turned away retries in a loop.
//!
//! Invariant: after an initial burst, at most one line is reported per [`INTERVAL`].

use std::time::{Duration, Instant};

/// The time that it takes to earn the right to another line.
const INTERVAL: Duration = Duration::from_secs(10);

/// A token bucket for the reports of one kind of problem.
#[derive(Debug)]
pub(crate) struct LogLimiter {
    /// The number of lines that may be reported in a row.
    burst: u32,
    /// When the bucket is full again; `None` before the first line.
    full_at: Option<Instant>,
    /// The number of lines dropped since the last report.
    dropped: u64,
}

impl LogLimiter {
    pub(crate) const fn new(burst: u32) -> LogLimiter {
        LogLimiter { burst, full_at: None, dropped: 0 }
    }

    /// The line to report, with the number of lines dropped before it, or `None` if this one is dropped too.
    pub(crate) fn admit(&mut self, now: Instant, line: String) -> Option<String> {
        let full_at = self.full_at.map_or(now, |full_at| full_at.max(now)) + INTERVAL;
        if full_at > now + INTERVAL * self.burst {
            self.dropped += 1;
            return None;
        }
        self.full_at = Some(full_at);
        Some(match std::mem::take(&mut self.dropped) {
            0 => line,
            dropped => format!("{line} ({dropped} more since the last report)"),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_is_followed_by_one_line_per_interval_that_counts_the_dropped_ones() {
        let mut limiter = LogLimiter::new(2);
        let start = Instant::now();
        let mut at = |seconds| limiter.admit(start + Duration::from_secs(seconds), "full".into());
        assert_eq!([at(0), at(0), at(0), at(9)], [Some("full".into()), Some("full".into()), None, None]);
        assert_eq!([at(10), at(11)], [Some("full (2 more since the last report)".into()), None]);
        assert_eq!([at(900), at(900), at(900)].map(|line| line.is_some()), [true, true, false]);
    }
}
