//! Injects faults according to a plan. The driver observes every step and responds with actions.
//!
//! Time is divided into periods. Some are quiet, and each of the others uses its own subset of the plan's faults. The
//! plan sets how often faults occur, how many messages are affected, and how likely a fault is to follow a critical
//! moment (the high watermark has just advanced, an election has just started, or an ISR change is pending). The
//! recovery from each fault is scheduled when the fault is injected.
//!
//! Invariant: decisions depend only on the plan's seed and on the run itself.

mod links;
mod messages;
mod moments;
mod nodes;
mod operator;
mod sites;
mod tolerance;
mod voters;

use crate::fault::Fault;
use crate::plan::FaultPlan;
use crate::rng::SearchRng;
use crate::script::Act;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use tolerance::Tolerance;

/// The extra delay, on top of 50%, that a faulty clock may add to a timer.
pub(crate) const MAX_TIMER_LAG: Span = Span::secs(1);

/// How long a timer set for `span` takes on a slow clock.
pub(crate) const fn slowed(span: Span) -> Span {
    Span(span.0 + span.0 / 2)
}

/// The kind of node from which brokers get their metadata.
pub(crate) fn metadata_node_kind(sim: &Sim) -> NodeKind {
    match sim.world().genesis.mode.metadata() {
        MetadataPlane::ZooKeeper => NodeKind::ZooKeeper,
        MetadataPlane::KRaft => NodeKind::Controller,
    }
}

/// Decides which faults to inject and when to recover from them.
#[derive(Clone, Debug)]
pub struct Driver {
    plan: FaultPlan,
    rng: SearchRng,
    started: bool,
    faults_active: bool,
    period_end: Time,
    next_fault: Time,
    /// The faults enabled in the current period, with their weights.
    present: Vec<(Fault, u32)>,
    /// Scheduled recoveries, sorted by time.
    recoveries: Vec<(Time, Act)>,
    /// The time of the next period, fault or recovery, whichever comes first.
    next: Time,
    /// The message count at which the next message fault is injected.
    next_message: u64,
    tolerance: Tolerance,
}

impl Driver {
    /// Creates a driver that follows `plan`.
    pub fn new(plan: FaultPlan) -> Driver {
        Driver {
            rng: SearchRng::stream(plan.seed, 102),
            started: false,
            faults_active: false,
            period_end: Time::ZERO,
            next_fault: Time::ZERO,
            present: Vec::new(),
            recoveries: Vec::new(),
            next: Time::ZERO,
            next_message: u64::MAX,
            tolerance: Tolerance::new(plan.demand),
            plan,
        }
    }

    /// The plan.
    pub const fn plan(&self) -> &FaultPlan {
        &self.plan
    }

    /// Appends the actions to perform after `step` to `acts`.
    pub fn after(&mut self, sim: &Sim, step: &Step, acts: &mut Vec<Act>) {
        if !self.started {
            self.started = self.plan.from_start || sim.is_set_up();
            if !self.started {
                return;
            }
        }
        if sim.now() >= self.next {
            self.on_time(sim, acts);
        }
        if sim.messages() >= self.next_message {
            self.disturb_message(sim, step, acts);
        }
        if self.faults_active && self.plan.moments > 0 && !step.notes.is_empty() {
            self.on_moment(sim, step, acts);
        }
    }

    fn on_time(&mut self, sim: &Sim, acts: &mut Vec<Act>) {
        let now = sim.now();
        let due = self.recoveries.partition_point(|(time, _)| *time <= now);
        acts.extend(self.recoveries.drain(..due).map(|(_, act)| act));
        if now >= self.period_end {
            self.begin_period(sim);
        }
        if self.faults_active && now >= self.next_fault {
            let (low, high) = self.plan.pace;
            self.next_fault = now + self.rng.span(low, high);
            if let Some(fault) = self.rng.weighted(&self.present) {
                self.fault(fault, None, sim, acts);
            }
        }
        self.schedule();
    }

    fn begin_period(&mut self, sim: &Sim) {
        let (low, high) = self.plan.period;
        self.period_end = sim.now() + self.rng.span(low, high);
        self.next_fault = sim.now();
        self.faults_active = !self.rng.percent(self.plan.quiet);
        self.present.clear();
        for &fault in &self.plan.faults {
            if self.rng.percent(60) {
                self.present.push(fault);
            }
        }
        self.revive(sim);
        self.plan_message(sim);
    }

    /// Schedules `act` to undo a fault after a random outage.
    fn recover(&mut self, sim: &Sim, act: Act) {
        let at = sim.now() + self.rng.outage();
        let place = self.recoveries.partition_point(|(time, _)| *time <= at);
        self.recoveries.insert(place, (at, act));
    }

    fn schedule(&mut self) {
        let recovery = self.recoveries.first().map_or(self.period_end, |(time, _)| *time);
        let fault = if self.faults_active { self.next_fault } else { self.period_end };
        self.next = recovery.min(fault).min(self.period_end);
    }

    /// Injects `fault`, at `near` if possible.
    fn fault(&mut self, fault: Fault, near: Option<NodeId>, sim: &Sim, acts: &mut Vec<Act>) {
        match fault {
            Fault::Cut | Fault::Blackout if !sim.world().genesis.sites.is_empty() && self.rng.percent(60) => {
                self.site_fault(fault, sim, acts);
            }
            Fault::Slow | Fault::DiskError if sim.world().remote.is_some() && self.rng.percent(50) => {
                self.object_store_fault(sim, acts);
            }
            Fault::Crash
            | Fault::PowerLoss
            | Fault::Blackout
            | Fault::ReplaceDisk
            | Fault::DiskError
            | Fault::Shutdown
            | Fault::Pause => self.node_fault(fault, near, sim, acts),
            Fault::Voters => self.voter_fault(sim, acts),
            Fault::Cut | Fault::Slow | Fault::Zombie => self.link_fault(fault, near, sim, acts),
            Fault::Loss | Fault::ResponseLoss | Fault::Duplicate | Fault::Delay | Fault::StaleControl => {
                self.message_fault(fault, near, sim, acts)
            }
            Fault::Reorder
            | Fault::Clock
            | Fault::Resign
            | Fault::Fence
            | Fault::Operator
            | Fault::Reassign
            | Fault::Unclean => {
                self.operator_fault(fault, near, sim, acts);
            }
            Fault::Client => self.client_fault(sim, acts),
        }
    }
}
