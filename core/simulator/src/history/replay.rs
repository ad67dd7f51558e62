//! Replays part of a run without moving the cursor, so that callers can inspect the cluster between any two events,
//! even where only an outline is kept.

use super::History;
use crate::sim::Sim;
use crate::world::step::Step;
use core::ops::Range;
use kraftscope_protocol::decision::{Decision, collect};
use kraftscope_protocol::id::StepId;

impl History {
    /// The last snapshot for which `early` holds, or the initial state if there is none. Once `early` is false, it must
    /// stay false for the rest of the run.
    pub fn kept(&self, early: impl Fn(&Sim) -> bool) -> Sim {
        self.branch.snapshots.last(early).clone()
    }

    /// The decisions of these events, as far as they have been simulated. The iterator repeats the events on a copy of the
    /// cluster, starting from the nearest snapshot or the cursor.
    pub fn decisions(&self, events: Range<StepId>) -> impl Iterator<Item = Decision> + '_ {
        let snapshot = self.branch.snapshots.last(|sim| sim.event() < events.start);
        let is_cursor_nearer = (snapshot.event()..events.start).contains(&self.event());
        let mut copy = if is_cursor_nearer { self.live.clone() } else { snapshot.clone() };
        let mut step = Step::default();
        while copy.event().next() < events.start && self.again(&mut copy, &mut step) {}
        let next_event = move || {
            let (happened, decisions) =
                collect(|| copy.event().next() < events.end && self.again(&mut copy, &mut step));
            happened.then(|| copy.attribute(decisions, step.node))
        };
        core::iter::from_fn(next_event).flatten()
    }

    /// Applies the next event of this run to `copy`. Returns `false` if that event has not been simulated yet.
    pub fn again(&self, copy: &mut Sim, step: &mut Step) -> bool {
        copy.event() < self.end() && self.branch.advance(copy, step)
    }
}
