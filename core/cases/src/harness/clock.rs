//! The clock of a test harness: the current time and the deadline of each armed timer.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::node::{Effect, Timer};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_simulator::world::words;

/// Maximum number of timers that may expire during one command.
const MAX_TIMERS_PER_COMMAND: u32 = 100_000;

/// A harness's time and timers.
#[derive(Debug)]
pub struct Clock {
    /// The current time.
    pub now: Time,
    /// The deadline of each armed timer.
    pub armed: BTreeMap<Timer, Time>,
}

/// A clock advance in progress: its end time and how many more timers may expire.
#[derive(Debug)]
pub struct Advance {
    until: Time,
    left: u32,
}

impl Clock {
    /// The jitter that makes every timer expire at the end of its range.
    pub const LATEST: Span = Span(u64::MAX);

    pub(crate) fn new(now: Time) -> Clock {
        Clock { now, armed: BTreeMap::new() }
    }

    pub(crate) fn arm(&mut self, timer: Timer, after: Span) {
        self.armed.insert(timer, self.now + after);
    }

    pub(crate) fn disarm(&mut self, timer: Timer) {
        self.armed.remove(&timer);
    }

    /// Arms or disarms a timer, if that is the effect. A timer with a range expires `jitter` after its start, or at its
    /// end if that is earlier.
    pub(super) fn apply(&mut self, effect: &Effect, jitter: Span) {
        match effect {
            Effect::Arm(timer, range) => {
                self.arm(*timer, *range.start() + jitter.min(*range.end() - *range.start()))
            }
            Effect::Disarm(timer) => self.disarm(*timer),
            _ => {}
        }
    }

    pub(crate) fn is_armed(&self, timer: Timer) -> bool {
        self.armed.contains_key(&timer)
    }

    /// The time left until this timer expires.
    pub fn remaining(&self, timer: Timer) -> Option<Span> {
        self.armed.get(&timer).map(|at| at.since(self.now))
    }

    /// Starts advancing the clock by `span`. Ask the harness for each timer that expires on the way.
    pub fn pass(&self, span: Span) -> Advance {
        Advance { until: self.now + span, left: MAX_TIMERS_PER_COMMAND }
    }

    /// Advances to the next timer that expires and returns it. If there is none, advances to the end and returns
    /// `None`.
    ///
    /// # Errors
    /// Fails if too many timers expire during one advance.
    pub(crate) fn next(&mut self, passing: &mut Advance) -> Result<Option<Timer>, String> {
        let due = self.armed.iter().filter(|(_, at)| **at <= passing.until);
        let Some((&timer, _)) = due.min_by_key(|(timer, at)| (**at, **timer)) else {
            self.now = passing.until;
            return Ok(None);
        };
        passing.left = passing.left.checked_sub(1).ok_or_else(|| {
            format!("more than {MAX_TIMERS_PER_COMMAND} timers expired: use a shorter duration")
        })?;
        self.run_out(timer);
        Ok(Some(timer))
    }

    /// Advances the clock to this timer's deadline.
    ///
    /// # Errors
    /// Fails if the timer is not armed. The error lists the armed timers.
    pub(crate) fn wait_for(&mut self, timer: Timer) -> Result<(), String> {
        if self.run_out(timer) {
            return Ok(());
        }
        let armed: Vec<String> = self.armed.keys().map(|timer| words::show_timer(*timer)).collect();
        Err(format!("this timer is not armed; armed timers: {}", armed.join(", ")))
    }

    fn run_out(&mut self, timer: Timer) -> bool {
        let due = self.armed.remove(&timer);
        self.now = due.map_or(self.now, |at| self.now.max(at));
        due.is_some()
    }

    /// Lists the armed timers and the time left on each.
    pub(crate) fn show(&self) -> String {
        let line = |(timer, at): (&Timer, &Time)| {
            format!("{} {}", words::show_timer(*timer), words::show_span(at.since(self.now)))
        };
        self.armed.iter().map(line).collect::<Vec<_>>().join("\n")
    }
}
