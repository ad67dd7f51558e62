//! The state of the cluster just before an earlier action, without moving the cursor of the run.

use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::StepId;
use kraftscope_core::sim::Sim;

/// A replay that starts on demand, because most actions need none. It is fastest when queried in event order.
#[derive(Debug)]
pub(crate) struct LazyReplay<'h> {
    history: &'h History,
    replay: Option<Replay>,
}

impl<'h> LazyReplay<'h> {
    pub(crate) const fn new(history: &'h History) -> Self {
        LazyReplay { history, replay: None }
    }

    pub(crate) const fn history(&self) -> &'h History {
        self.history
    }

    pub(crate) fn before(&mut self, event: StepId) -> &Sim {
        let previous = StepId(event.0.saturating_sub(1));
        let replay = self.replay.get_or_insert_with(|| Replay::near(self.history, previous));
        replay.seek(self.history, previous);
        replay.sim()
    }
}
