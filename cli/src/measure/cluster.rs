//! A simulated cluster for measuring the effect of faults.

use kraftscope_core::compare::Meter;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Loss;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

/// The maximum time a cluster may take to start.
const STARTUP_TIMEOUT: Span = Span::secs(300);

#[derive(Clone)]
pub(super) struct Cluster {
    pub(super) sim: Sim,
    /// The most recent step.
    pub(super) step: Step,
}

impl Cluster {
    pub(super) fn new(genesis: Genesis) -> Result<Cluster, String> {
        let mut sim = Sim::new(genesis).map_err(|error| error.0)?;
        sim.measure();
        Ok(Cluster { sim, step: Step::default() })
    }

    /// Starts a cluster and runs it until `partitions` partitions have leaders. `what` identifies it in the error if
    /// that times out.
    pub(super) fn set_up(genesis: Genesis, partitions: u32, what: &str) -> Result<Cluster, String> {
        let mut cluster = Cluster::new(genesis)?;
        while !cluster.sim.is_set_up_for_good() || cluster.meter().leaders.partitions() < partitions {
            if cluster.sim.now() > Time::ZERO + STARTUP_TIMEOUT || !cluster.advance() {
                return Err(format!("{what}: the cluster failed to start"));
            }
        }
        Ok(cluster)
    }

    pub(super) fn meter(&self) -> &Meter {
        self.sim.meter().expect("metering is enabled from the start")
    }

    /// The number of partitions without a leader.
    pub(super) fn missing(&self) -> u32 {
        self.meter().leaders.missing()
    }

    /// Processes the next event. Returns `false` if there is none.
    pub(super) fn advance(&mut self) -> bool {
        self.sim.step_into(&mut self.step)
    }

    /// Runs until the condition holds, or until the first event after the timeout. Returns the elapsed time, or `None`
    /// on timeout.
    pub(super) fn until(&mut self, max: Span, mut holds: impl FnMut(&Cluster) -> bool) -> Option<Span> {
        let begin = self.sim.now();
        while self.sim.now() < begin + max && self.advance() {
            if holds(self) {
                return Some(self.sim.now().since(begin));
            }
        }
        None
    }

    pub(super) fn pass(&mut self, span: Span) {
        self.until(span, |_| false);
    }

    pub(super) fn act(&mut self, action: Action) -> Result<(), String> {
        self.sim.apply_into(action, &mut self.step).map_err(|refusal| refusal.to_string())
    }

    pub(super) fn crash(&mut self, node: NodeId) -> Result<(), String> {
        self.act(Action::Crash(node, Loss::Nothing))
    }

    pub(super) fn controller(&self) -> Result<NodeId, String> {
        self.sim.world().active_controller().ok_or_else(|| "there is no active controller".into())
    }

    /// Kills the active controller and returns how long the cluster has no controller.
    pub(super) fn lose_controller(&mut self, timeout: Span) -> Result<Option<Span>, String> {
        let failovers = |cluster: &Cluster| cluster.meter().office.failovers().len();
        let before = failovers(self);
        self.crash(self.controller()?)?;
        Ok(self.until(timeout, |cluster| failovers(cluster) > before))
    }
}
