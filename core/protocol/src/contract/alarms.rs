//! Tracks which of a client's timers are armed, and when they are due.
//!
//! After every input, a client computes when it must next wake up. This module turns that into the minimum number of
//! effects. Invariant: `armed` matches the timers armed in the driver, unless the process has been restarted.

use crate::node::{Out, Timer};
use crate::time::Time;
use alloc::vec::Vec;
use serde::Serialize;

/// The armed timers and their due times.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Alarms {
    /// Sorted by timer. There are only a few, and they are looked up on every input.
    armed: Vec<(Timer, Time)>,
}

impl Alarms {
    /// Arms `timer` for `due`, or disarms it if `due` is `None`. A time in the past fires immediately.
    #[inline]
    pub(crate) fn set(&mut self, timer: Timer, due: Option<Time>, now: Time, out: &mut Out) {
        // Few calls change anything. Inlining the check lets the compiler search for a known kind of timer, which saves
        // a quarter of its cost.
        if self.due(timer) != due {
            self.change(timer, due, now, out);
        }
    }

    /// Like [`Alarms::set`], for one of many timers that are set in ascending order. The search continues at `cursor`,
    /// which starts at 0, so a client with many connections makes one pass instead of one per connection.
    #[inline]
    pub(crate) fn set_next(
        &mut self,
        cursor: &mut usize,
        (timer, due): (Timer, Option<Time>),
        now: Time,
        out: &mut Out,
    ) {
        *cursor += self.armed[*cursor..].iter().take_while(|&&(armed, _)| armed < timer).count();
        let armed = self.armed.get(*cursor).filter(|(armed, _)| armed.is(timer));
        if armed.map(|&(_, due)| due) != due {
            self.change(timer, due, now, out);
        }
    }

    fn change(&mut self, timer: Timer, due: Option<Time>, now: Time, out: &mut Out) {
        match (self.position(timer), due) {
            (Some(at), Some(due)) => self.armed[at].1 = due,
            (None, Some(due)) => {
                let at = self.armed.partition_point(|&(armed, _)| armed < timer);
                self.armed.insert(at, (timer, due));
            }
            (Some(at), None) => drop(self.armed.remove(at)),
            (None, None) => {}
        }
        match due {
            Some(due) => out.arm(timer, due.since(now)),
            None => out.disarm(timer),
        }
    }

    /// Records that `timer` has fired.
    pub(crate) fn fired(&mut self, timer: Timer) {
        if let Some(at) = self.position(timer) {
            self.armed.remove(at);
        }
    }

    /// When `timer` is due.
    #[inline]
    pub(crate) fn due(&self, timer: Timer) -> Option<Time> {
        self.armed.iter().find(|(armed, _)| armed.is(timer)).map(|&(_, due)| due)
    }

    /// The armed timers.
    pub(crate) fn timers(&self) -> impl Iterator<Item = Timer> + '_ {
        self.armed.iter().map(|&(timer, _)| timer)
    }

    fn position(&self, timer: Timer) -> Option<usize> {
        self.armed.iter().position(|(armed, _)| armed.is(timer))
    }
}
