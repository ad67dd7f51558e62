//! The state of the cluster just before an earlier action, without moving the cursor of the run.

use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::step::Step;

/// Up to this many events, replaying is cheaper than copying a snapshot.
const MAX_REPLAYED: u64 = 1000;

/// A copy of the simulation that replays the run on demand. It is fastest when queried in event order.
#[derive(Debug)]
pub(crate) struct Replay<'h> {
    history: &'h History,
    sim: Option<Sim>,
}

impl<'h> Replay<'h> {
    pub(crate) const fn new(history: &'h History) -> Self {
        Replay { history, sim: None }
    }

    pub(crate) const fn history(&self) -> &'h History {
        self.history
    }

    pub(crate) fn before(&mut self, event: StepId) -> &Sim {
        self.sim.take_if(|sim| sim.event() >= event || event.0 - sim.event().0 > MAX_REPLAYED);
        let sim = self.sim.get_or_insert_with(|| self.history.kept(|sim| sim.event() < event));
        let mut step = Step::default();
        while sim.event().next() < event && self.history.again(sim, &mut step) {}
        sim
    }
}
