//! The cluster's clock, which runs in real time, runs slower, or is paused.
//!
//! Invariant: it never runs ahead of the wall clock and never goes backwards.

use kraftscope_core::time::{Span, Time, Timestamp};
use std::time::{Duration, Instant, SystemTime};

/// The minimum pace of a running clock.
const MIN_PACE: f64 = 1e-6;

#[derive(Debug)]
pub(crate) struct Clock {
    /// A wall-clock instant and the corresponding simulated time. `None` while the cluster is starting.
    origin: Option<(Instant, Time)>,
    /// Simulated seconds per real second.
    pace: f64,
    is_held: bool,
}

impl Default for Clock {
    fn default() -> Clock {
        Clock { origin: None, pace: 1.0, is_held: false }
    }
}

impl Clock {
    /// The current simulated time, given that the last event occurred at `last`.
    pub(crate) fn time(&self, last: Time) -> Time {
        match self.origin {
            Some((_, time)) if self.is_held => time.max(last),
            Some((then, time)) => {
                let passed = then.elapsed().as_secs_f64() * self.pace * 1e6;
                (time + Span::micros(passed as u64)).max(last)
            }
            None => last,
        }
    }

    /// Sets the current simulated time.
    pub(crate) fn set(&mut self, time: Time) {
        self.origin = Some((Instant::now(), time));
    }

    /// Pauses or resumes the clock at `time`.
    pub(crate) fn hold(&mut self, is_held: bool, time: Time) {
        self.set(time);
        self.is_held = is_held;
    }

    pub(crate) const fn is_held(&self) -> bool {
        self.is_held
    }

    /// Changes the pace, starting at `time`.
    pub(crate) fn run_at(&mut self, pace: f64, time: Time) {
        self.set(time);
        self.pace = pace.clamp(MIN_PACE, 1.0);
    }

    /// Simulated seconds per real second while the clock is running.
    pub(crate) const fn pace(&self) -> f64 {
        self.pace
    }

    /// Converts a simulated duration to wall-clock time, capped at `max`.
    pub(crate) fn wall_duration(&self, span: Span, max: Duration) -> Duration {
        if self.is_held {
            return max;
        }
        let seconds = span.0 as f64 / 1e6 / self.pace;
        Duration::try_from_secs_f64(seconds).map_or(max, |wall| wall.min(max))
    }
}

/// Converts between Unix times and the timestamps of the run. The offset is fixed when the cluster starts, so the
/// cluster's date falls behind the real one while it is paused or slowed down.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Calendar {
    /// The Unix time of the start of the run, in milliseconds.
    start: i64,
}

impl Calendar {
    /// The calendar in which the simulated time `now` is the present.
    pub(crate) fn at(now: Time) -> Calendar {
        let unix = SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_millis() as i64);
        Calendar { start: unix - Timestamp::of(now).0 }
    }

    /// The timestamp for a Unix time in milliseconds, where -1 means none.
    pub(crate) const fn timestamp(self, unix: i64) -> Timestamp {
        if unix == -1 { Timestamp::NONE } else { Timestamp(unix.saturating_sub(self.start)) }
    }

    /// The inverse of [`Calendar::timestamp`].
    pub(crate) const fn unix(self, timestamp: Timestamp) -> i64 {
        if timestamp.is_none() { -1 } else { timestamp.0.saturating_add(self.start) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_paused_clock_resumes_where_it_stopped() {
        let mut clock = Clock::default();
        assert_eq!(clock.time(Time(7)), Time(7), "nothing runs yet");
        clock.set(Time(1_000));
        clock.hold(true, Time(2_000));
        assert_eq!((clock.time(Time::ZERO), clock.is_held()), (Time(2_000), true));
        assert_eq!(clock.time(Time(2_001)), Time(2_001), "the clock is never before the last event");
        assert_eq!(clock.wall_duration(Span::ZERO, Duration::from_secs(1)), Duration::from_secs(1));
        clock.hold(false, Time(2_001));
        assert!(clock.time(Time::ZERO) >= Time(2_001));
    }

    #[test]
    fn a_slow_clock_takes_more_wall_time() {
        let mut clock = Clock::default();
        clock.run_at(0.01, Time::ZERO);
        let max = Duration::from_secs(9);
        assert_eq!(clock.wall_duration(Span::millis(1), max), Duration::from_millis(100));
        clock.run_at(50.0, Time::ZERO);
        assert_eq!(clock.pace(), 1.0, "no client could keep up with more");
        clock.run_at(f64::NAN, Time::ZERO);
        assert!(clock.wall_duration(Span::millis(1), max) <= max);
    }
}
