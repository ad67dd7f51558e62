//! Shows a long series of Raft heartbeats as a few of them in slow motion.
//!
//! Every heartbeat gives a follower's timer a new random length, so at an even pace the rings would flicker. Like a
//! stroboscope, the clock instead skips whole intervals between heartbeats. Each frame still shows a real moment.

use kraftscope_core::beats::{Beat, Timeout};
use kraftscope_core::time::{Span, Time};
use std::ops::Range;

const WINDOWS: usize = 4;
/// A heartbeat reaches the followers at slightly different times. A window omits one part in this many at each end.
const MARGIN: u64 = 16;

/// The spans of time that a beat shows, in order. Each takes the same part of it, and a heartbeat arrives between two.
pub(crate) struct Strobe([Range<Time>; WINDOWS]);

impl Strobe {
    /// `None` if the beat's time runs evenly, as it does while election timers race.
    pub(crate) fn of(beat: &Beat) -> Option<Strobe> {
        let is_race = beat.countdown.is_some_and(|timer| timer.timeout == Timeout::RaftElection);
        if !beat.is_lapse() || is_race || beat.subject.partition().is_none() {
            return None;
        }
        let heartbeats = beat.pulses.iter().filter(|pulse| pulse.is_raft_heartbeat());
        let follower = heartbeats.clone().next()?.to;
        let times: Vec<Time> =
            heartbeats.filter(|pulse| pulse.to == follower).map(|pulse| pulse.time).collect();
        let last = times.len() - 1;
        if last < WINDOWS {
            return None;
        }
        let after = |index: usize| {
            let margin = Span(times[index + 1].since(times[index]).0 / MARGIN);
            times[index] + margin..Time(times[index + 1].0 - margin.0)
        };
        Some(Strobe([
            beat.from.time..times[0],
            after(last / 3),
            after(2 * last / 3),
            times[last]..beat.to.time,
        ]))
    }

    /// The time at a progress from 0 to 1.
    pub(crate) fn time_at(&self, progress: f64) -> Time {
        let position = progress.clamp(0.0, 1.0) * WINDOWS as f64;
        let index = (position as usize).min(WINDOWS - 1);
        let Range { start, end } = self.0[index];
        start + Span((end.since(start).0 as f64 * (position - index as f64)) as u64)
    }

    /// The progress at the skip that is nearest to this time.
    pub(crate) fn arrival(&self, time: Time) -> f64 {
        let passed = self.0.iter().filter(|window| window.start.0.midpoint(window.end.0) <= time.0).count();
        passed.clamp(1, WINDOWS - 1) as f64 / WINDOWS as f64
    }
}
