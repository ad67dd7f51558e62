//! Cluster helpers shared by the integration tests and the unit tests.

use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

/// Runs until the first event that is at least `span` from now.
pub(crate) fn pass(sim: &mut Sim, span: Span) {
    let until = sim.now() + span;
    while sim.now() < until && sim.step().is_some() {}
}

pub(crate) fn act(sim: &mut Sim, action: Action) {
    sim.apply(action).expect("the action is enabled");
}

/// Creates a cluster and runs it for `span`.
pub(crate) fn aged(genesis: Genesis, span: Span) -> Sim {
    let mut sim = Sim::new(genesis).expect("the genesis is valid");
    pass(&mut sim, span);
    sim
}
