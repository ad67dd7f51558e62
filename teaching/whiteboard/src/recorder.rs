//! Drives a simulator, and writes the script that repeats what it did.
//!
//! It only stops after all events of an instant, as a `run` line does. A method returns `None` if the cluster does not
//! do what was expected, which abandons the attempt.

use crate::drawing::Epoch;
use crate::handover::Handover;
use crate::message_filter::MessageFilter;
use crate::observe::{ORDERS, is_serving, log_end, node, observe};
use crate::step::{Change, Step};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::scenario::Scenario;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::message_description::MessageDescription;
use kraftscope_core::world::words::{Names, show_span};
use kraftscope_scenes::DRAWING_CLIENT_ID;

const PRODUCER: NodeId = NodeId::producer(1);
/// The longest wait for a condition. It covers the start of a cluster, a heartbeat interval and a fetcher's backoff.
const MAX_WAIT: Span = Span::secs(4);
/// Enough time for a request and its response.
pub(crate) const ROUND_TRIP: Span = Span::millis(3);
/// How often a write is tried. A producer may be sent to a stale leader.
const MAX_WRITE_ATTEMPTS: usize = 8;

/// Returns whether to give up.
pub(crate) type Stop<'a> = &'a dyn Fn() -> bool;

pub(crate) struct Recorder<'a> {
    pub(crate) sim: Sim,
    pub(crate) filter: MessageFilter,
    /// The epoch of the next steps.
    pub(crate) epoch: Epoch,
    pub(crate) steps: Vec<Step>,
    /// The notes of all scheduled events, each with its node.
    pub(crate) notes: Vec<(NodeId, Note)>,
    script: String,
    /// The event and the time at which the script ends.
    script_end: (StepId, Time),
    names: Names,
    stop: Stop<'a>,
}

impl<'a> Recorder<'a> {
    /// Starts a cluster, and runs until its `rows` replicas and its producer are up.
    pub(crate) fn start(cluster: &str, rows: usize, stop: Stop<'a>) -> Option<Recorder<'a>> {
        let script = format!(
            "{cluster}\nproducer topics orders\nset {PRODUCER} client.id {DRAWING_CLIENT_ID}\n----\n"
        );
        let mut genesis = Scenario::parse(&script).ok()?.genesis;
        // The replay checks the invariants.
        genesis.checks = false;
        let mut run = Recorder { script, ..Recorder::resume(Sim::new(genesis).ok()?, rows, stop) };
        run.act("latency fixed")?;
        run.until(&|sim| sim.is_set_up_for_good() && (0..rows).all(|row| is_serving(sim, row)))?;
        Some(run)
    }

    /// Continues a run with an empty script.
    pub(crate) fn resume(sim: Sim, rows: usize, stop: Stop<'a>) -> Recorder<'a> {
        Recorder {
            filter: MessageFilter::closed(rows),
            epoch: 0,
            steps: Vec::new(),
            notes: Vec::new(),
            script: String::new(),
            script_end: (sim.event(), sim.now()),
            names: sim.world().names(),
            sim,
            stop,
        }
    }

    /// The script up to now.
    pub(crate) fn script(&mut self) -> &str {
        let (event, time) = self.script_end;
        if event != self.sim.event() {
            self.script += &format!("run {}\n", show_span(self.sim.now().since(time)));
            self.script_end = (self.sim.event(), self.sim.now());
        }
        &self.script
    }

    /// Performs a line of the scenario language.
    pub(crate) fn act(&mut self, line: &str) -> Option<()> {
        let controller = self.sim.world().active_controller().unwrap_or(NodeId::controller(1));
        self.record(line, &action::parse(line, &self.names, controller).ok()?)
    }

    /// Performs an action. The script describes its message, because packet numbers differ between releases.
    pub(crate) fn apply(&mut self, action: Action) -> Option<()> {
        let mut line = action::show(&action, &self.names);
        if let Some(id) = action.message() {
            let description = MessageDescription::numbered(id, self.sim.queue())?;
            line = line.replacen(&id.to_string(), &description.to_string(), 1);
        }
        self.record(&line, &[action])
    }

    fn record(&mut self, line: &str, actions: &[Action]) -> Option<()> {
        self.script();
        for &action in actions {
            self.sim.apply(action).ok()?;
        }
        self.script.push_str(line);
        self.script.push('\n');
        self.script_end = (self.sim.event(), self.sim.now());
        Some(())
    }

    /// Runs the events of the next instant, without the filter.
    pub(crate) fn tick(&mut self) -> Option<()> {
        let instant = self.sim.next_due()?;
        while self.sim.next_due() == Some(instant) {
            let step = self.sim.step()?;
            self.notes.extend(step.notes.into_iter().map(|note| (step.node.unwrap_or_default(), note)));
        }
        Some(())
    }

    /// Runs behind the filter until the condition holds.
    pub(crate) fn until(&mut self, condition: &dyn Fn(&Sim) -> bool) -> Option<()> {
        if (self.stop)() {
            return None;
        }
        let deadline = self.sim.now() + MAX_WAIT;
        while self.sim.now() < deadline {
            for action in self.filter.interventions(&self.sim) {
                self.apply(action)?;
            }
            if condition(&self.sim) {
                return Some(());
            }
            self.tick()?;
        }
        None
    }

    /// Runs the events of the next `span` behind the filter.
    pub(crate) fn wait(&mut self, span: Span) -> Option<()> {
        let end = self.sim.now() + span;
        self.until(&|sim| sim.next_due().is_none_or(|due| due > end))
    }

    pub(crate) fn begin_epoch(&mut self, epoch: Epoch, leader: usize) -> Option<()> {
        self.stop_producer()?;
        self.epoch = epoch;
        self.record(&format!("# Epoch {epoch}: {} leads.", node(leader)), &[])
    }

    /// Adds a step to the history, with the current state.
    pub(crate) fn add_step(&mut self, change: Change) -> Option<()> {
        let state = observe(&self.sim, ORDERS)?;
        self.steps.push(Step { epoch: self.epoch, change, state, event: self.sim.event() });
        if let Some(handover) = Handover::at_end_of(&self.steps) {
            self.script.extend(handover.to_string().lines().map(|line| format!("# {line}\n")));
        }
        Some(())
    }

    /// Makes the leader's log grow to `end`, in one batch. Each batch comes from a new life of the producer, so none is
    /// retried, and with `acks=all` none is acknowledged unless it is committed.
    pub(crate) fn write(&mut self, leader: usize, end: usize, acks: &str) -> Option<()> {
        let start = log_end(&self.sim, leader);
        if start >= end {
            return Some(());
        }
        (0..MAX_WRITE_ATTEMPTS).find_map(|_| {
            self.restart_producer()?;
            if acks != "all" {
                self.act(&format!("acks {PRODUCER} {acks}"))?;
            }
            self.act(&format!("send {PRODUCER} orders-0 - {}", end - start))?;
            self.until(&|sim| log_end(sim, leader) == end)
        })?;
        if acks != "all" {
            self.act(&format!("acks {PRODUCER} all"))?;
        }
        let earlier = self.steps.pop_if(|step| matches!(step.change, Change::Wrote { .. }));
        match earlier.map(|step| step.change) {
            Some(Change::Wrote { start, .. }) => self.add_step(Change::Wrote { leader, start, end }),
            _ => self.add_step(Change::Wrote { leader, start, end }),
        }
    }

    pub(crate) fn restart_producer(&mut self) -> Option<()> {
        self.stop_producer()?;
        self.apply(Action::Start(PRODUCER))
    }

    fn stop_producer(&mut self) -> Option<()> {
        if self.sim.world().process(PRODUCER).is_none() {
            return Some(());
        }
        self.act(&format!("crash {PRODUCER}"))?;
        self.wait(ROUND_TRIP)
    }

    /// Crashes a broker, whose disk then shows the high watermark that it knew.
    pub(crate) fn crash(&mut self, row: usize) -> Option<()> {
        self.act(&format!("fire {} HwCheckpoint", node(row)))?;
        self.act(&format!("crash {}", node(row)))
    }

    /// Crashes brokers in one step of the history.
    pub(crate) fn take_down(&mut self, rows: Vec<usize>) -> Option<()> {
        if rows.is_empty() {
            return Some(());
        }
        rows.iter().try_for_each(|&row| self.crash(row))?;
        self.add_step(Change::WentDown { rows })
    }

    /// Starts stopped brokers. Fencing them first ends their old sessions, so they can register at once.
    pub(crate) fn bring_up(&mut self, rows: &[usize]) -> Option<()> {
        for &row in rows {
            self.act(&format!("fence {}", node(row)))?;
            self.apply(Action::Start(node(row)))?;
        }
        self.until(&|sim| rows.iter().all(|&row| is_serving(sim, row)))
    }

    /// Marks the end of the preparation.
    pub(crate) fn finish(mut self) -> Option<Recorder<'a>> {
        self.act(&format!("latency {}", self.sim.world().genesis.latency.name()))?;
        self.apply(Action::Baseline)?;
        Some(self)
    }
}
