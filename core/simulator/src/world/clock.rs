//! Faulty clocks that run slow, run fast, or stop as in a suspended virtual machine (F13).
//!
//! A process sees only its own clock, which also drives its timers. Everything else uses virtual time, which is always
//! correct. Invariant: no clock ever goes backwards.
//! Source: Ongaro's thesis, section 6.4.1 (leases assume a bound on clock drift); `clock_gettime`, `CLOCK_MONOTONIC`,
//! which "does not count time that the system is suspended".
//!
//! Left out: displayed times that come from a process's own clock, such as its last contact with a peer, are not
//! corrected.

use super::World;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::time::{Span, Time};
use serde::Serialize;

/// The speed of an accurate clock, in percent.
pub const NORMAL_CLOCK_PERCENT: u32 = 100;
/// The maximum clock speed, in percent.
pub(crate) const MAX_CLOCK_PERCENT: u32 = 1000;

/// A clock that is or was inaccurate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Clock {
    /// The virtual time at which it started running at its current speed.
    pub since: Time,
    /// Its reading at that time.
    pub shown: Time,
    /// Its speed as a percentage of normal. At 0 it is stopped.
    pub percent: u32,
}

impl Clock {
    pub(crate) const fn show(self, now: Time) -> Time {
        Time(self.shown.0 + now.since(self.since).0 * self.percent as u64 / NORMAL_CLOCK_PERCENT as u64)
    }

    /// The virtual time that this clock takes to count `span`. A stopped clock is treated as accurate, and its timers
    /// are postponed when it resumes.
    pub(crate) fn takes(self, span: Span) -> Span {
        match u64::from(self.percent) {
            0 => span,
            percent => Span(span.0.saturating_mul(u64::from(NORMAL_CLOCK_PERCENT)).div_ceil(percent)),
        }
    }

    /// The clock time remaining on a timer that was armed at `armed` and is due at `due`.
    pub(crate) fn left(self, armed: Time, due: Time, now: Time) -> Span {
        match self.percent {
            0 => due.since(armed.max(self.since)),
            percent => {
                Span((due.since(now).0 * u64::from(percent)).div_ceil(u64::from(NORMAL_CLOCK_PERCENT)))
            }
        }
    }
}

impl World {
    /// The reading of this node's clock.
    pub fn time_at(&self, node: NodeId) -> Time {
        self.clocks.get(&node).map_or(self.now, |clock| clock.show(self.now))
    }

    /// The earliest virtual time at which this node's clock could have shown `time`.
    pub(crate) fn true_time(&self, node: NodeId, time: Time) -> Time {
        let Some(clock) = self.clocks.get(&node) else { return time };
        if time <= clock.shown {
            return Time(clock.since.0.saturating_sub(clock.shown.since(time).0));
        }
        (clock.since + clock.takes(time.since(clock.shown))).min(self.now)
    }

    pub(crate) fn stands_still(&self, node: NodeId) -> bool {
        self.clocks.get(&node).is_some_and(|clock| clock.percent == 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(secs: u64) -> Time {
        Time(secs * 1_000_000)
    }

    #[test]
    fn a_slow_clock_falls_behind_and_its_timers_take_longer() {
        let clock = Clock { since: at(10), shown: at(10), percent: 50 };
        assert_eq!(clock.show(at(14)), at(12));
        assert_eq!(clock.takes(Span::secs(2)), Span::secs(4));
        assert_eq!(clock.left(at(10), at(14), at(12)), Span::secs(1));
    }

    #[test]
    fn a_timer_keeps_its_remaining_time_while_its_clock_is_stopped() {
        let clock = Clock { since: at(10), shown: at(10), percent: 0 };
        assert_eq!(clock.show(at(14)), at(10));
        assert_eq!(clock.left(at(9), at(13), at(20)), Span::secs(3), "armed before");
        assert_eq!(clock.left(at(12), at(13), at(20)), Span::secs(1), "armed meanwhile");
    }
}
