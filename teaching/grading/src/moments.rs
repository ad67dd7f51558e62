//! Tells the actions whose timestamps are a student's own from those that everyone gets while the clock is paused.

use kraftscope_core::history::{History, Intervention, Replay};
use kraftscope_core::time::Time;
use std::collections::HashSet;

/// A beat that leads to no event lasts a multiple of this many microseconds, counted from an earlier event.
const IDLE_UNIT_MICROS: u64 = 500_000;

/// How many of these actions were taken while the clock was running. It is paused at an event, at the end of a beat, and
/// at a time that was typed: a whole number of milliseconds into the run, or after `start`. `origin` is the run before
/// the actions.
pub(crate) fn count(history: &History, origin: &History, start: Time, actions: &[Intervention]) -> u32 {
    let is_round = |time: Time| [0, start.0 % 1000].contains(&(time.0 % 1000));
    let phase = |time: Time| time.0 % IDLE_UNIT_MICROS;
    let mut replay = Replay::new(origin.sim().clone());
    let mut phases = HashSet::from([phase(replay.sim().now())]);
    let mut count = 0;
    for done in actions.iter().filter(|done| done.nth == 0 && !is_round(done.time)) {
        while replay.event().next() < done.event && replay.advance(history) {
            phases.insert(phase(replay.sim().now()));
        }
        // A wait ends at the time of the event that it leads to.
        let is_paused = replay.sim().next_due() == Some(done.time) || phases.contains(&phase(done.time));
        count += u32::from(!is_paused);
    }
    count
}
