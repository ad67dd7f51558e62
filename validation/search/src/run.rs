//! One run: a fault phase (the storm) under the checker, followed by a healed core that must converge.
//!
//! After setup, faults come either from a driver, for the planned number of events, or from a script, until it ends. A
//! core is then healed, and every goal in `converge` must be reached by its deadline. Next a probe record is
//! written to every partition, and all goals must be reached again. Finally, the client history is checked. Every
//! action is recorded so that the run can be replayed without the driver.

use crate::converge::{self, MatchedLogs};
use crate::deadlines::LivenessDeadlines;
use crate::driver::Driver;
use crate::heal::Core;
use crate::history::{self, History};
use crate::plan::FaultPlan;
use crate::refine::{self, Mismatch, Refinement};
use crate::rng::SearchRng;
use crate::script::{Act, ScriptedAction};
use crate::tally::Tally;
use crate::violation::{Excuse, Violation};
use kraftscope_core::history::{Intervention, write};
use kraftscope_core::id::{NodeKind, Text};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::node::Command;
use kraftscope_core::scenario::moment::Moment;
use kraftscope_core::scenario::truth;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::{Genesis, GenesisError};
use kraftscope_core::world::message_description::MessageDescription;

/// The interval between checks of a healed cluster.
const CHECK_INTERVAL: Span = Span::millis(250);

/// When a storm ended, and which nodes were healed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ending {
    /// The time at which the storm ended.
    pub time: Time,
    /// The number of events that had already occurred at that instant.
    pub nth: u32,
    /// The healed nodes. With `None`, the run ends when the storm does.
    pub core: Option<Core>,
}

/// The source of a run's faults.
#[derive(Clone, Debug)]
enum Source {
    Chance(Driver),
    Script { actions: Vec<ScriptedAction>, next: usize, ending: Ending },
}

/// The phase of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Phase {
    Storm,
    Calm { looked: Time, probed: bool },
    Over,
}

/// A run in progress.
#[derive(Clone, Debug)]
pub struct Run {
    sim: Sim,
    source: Source,
    phase: Phase,
    core: Core,
    deadlines: LivenessDeadlines,
    matched_logs: MatchedLogs,
    rng: SearchRng,
    /// The actions performed during the storm.
    script: Vec<ScriptedAction>,
    /// Every action performed, with its event.
    done: Vec<Intervention>,
    ending: Option<Ending>,
    /// The current instant, and the number of events so far at that instant.
    instant: (Time, u32),
    acts: Vec<Act>,
    step: Step,
    broken: u64,
    counts_losses: bool,
    /// The invariants to check; empty means all.
    sought: &'static [&'static str],
    violation: Option<Violation>,
    tally: Tally,
    /// The client history.
    history: History,
    /// Whether all goals were reached after healing.
    settled: bool,
    judged: bool,
    /// The refinement checker, if enabled.
    refinement: Option<Refinement>,
    mismatch: Option<Mismatch>,
}

impl Run {
    /// Creates a run of this cluster with this fault plan.
    ///
    /// # Errors
    /// If the genesis does not describe a valid cluster.
    pub fn new(genesis: Genesis, plan: FaultPlan) -> Result<Run, GenesisError> {
        let rng = SearchRng::stream(plan.seed, 103);
        let refines = plan.refines;
        Run::from(genesis, rng, Source::Chance(Driver::new(plan))).map(|run| run.refining(refines))
    }

    /// Creates a run of this cluster that follows a script.
    ///
    /// # Errors
    /// If the genesis does not describe a valid cluster.
    pub fn replay(
        genesis: Genesis,
        actions: Vec<ScriptedAction>,
        ending: Ending,
    ) -> Result<Run, GenesisError> {
        Run::from(genesis, SearchRng::stream(0, 103), Source::Script { actions, next: 0, ending })
    }

    /// Runs a generated cluster and fault plan to completion.
    ///
    /// # Errors
    /// If the genesis does not describe a valid cluster.
    pub fn play((genesis, plan): (Genesis, FaultPlan)) -> Result<Run, GenesisError> {
        Run::new(genesis, plan).map(Run::finished)
    }

    fn from(genesis: Genesis, rng: SearchRng, source: Source) -> Result<Run, GenesisError> {
        let groups = genesis.mode.replication() == ReplicationPlane::Raft;
        let validates = genesis.settings.features.consumer_detects_truncation;
        Ok(Run {
            sim: Sim::new(genesis)?,
            source,
            phase: Phase::Storm,
            core: Core::default(),
            deadlines: LivenessDeadlines::default(),
            matched_logs: MatchedLogs::default(),
            rng,
            script: Vec::new(),
            done: Vec::new(),
            ending: None,
            instant: (Time::ZERO, 0),
            acts: Vec::new(),
            step: Step::default(),
            broken: 0,
            counts_losses: false,
            sought: &[],
            violation: None,
            tally: Tally::default(),
            history: History::of_clients(validates).with_groups(groups),
            settled: false,
            judged: false,
            refinement: None,
            mismatch: None,
        })
    }

    /// Sets whether losing an acknowledged record is a violation even if the configuration allows it.
    #[must_use]
    pub const fn counting_losses(mut self, on: bool) -> Run {
        self.counts_losses = on;
        self
    }

    /// Sets whether every step is checked against the abstract model of KIP-320.
    #[must_use]
    pub fn refining(mut self, on: bool) -> Run {
        self.refinement = on.then(Refinement::default);
        self
    }

    /// Whether every step is checked against the abstract model.
    pub(crate) const fn refines(&self) -> bool {
        self.refinement.is_some()
    }

    /// The refinement checker, if enabled.
    pub const fn refinement(&self) -> Option<&Refinement> {
        self.refinement.as_ref()
    }

    /// Where the run diverged from the abstract model, if it did.
    pub const fn mismatch(&self) -> Option<&Mismatch> {
        self.mismatch.as_ref()
    }

    /// Whether losses that the configuration allows count as violations.
    pub(crate) const fn counts_losses(&self) -> bool {
        self.counts_losses
    }

    /// Ignores violations of any invariant not listed. An empty list means all invariants.
    #[must_use]
    pub const fn seeking(mut self, promises: &'static [&'static str]) -> Run {
        self.sought = promises;
        self
    }

    /// The invariants that are checked; empty means all.
    pub(crate) const fn sought(&self) -> &'static [&'static str] {
        self.sought
    }

    /// The cluster.
    pub const fn sim(&self) -> &Sim {
        &self.sim
    }

    /// The actions performed during the storm.
    pub(crate) fn script(&self) -> &[ScriptedAction] {
        &self.script
    }

    /// Every action performed, including the healing.
    pub fn done(&self) -> &[Intervention] {
        &self.done
    }

    /// When the storm ended and which nodes were healed, or the time of the violation if the storm never ended.
    pub(crate) fn ending(&self) -> Ending {
        let (time, nth) = self.instant;
        self.ending.clone().unwrap_or(Ending { time, nth, core: None })
    }

    /// A scenario that reproduces the run up to the current moment.
    pub fn text(&self) -> String {
        let (time, nth) = self.instant;
        let names = self.sim.world().names();
        write(&self.sim.world().genesis, &names, &self.done, Moment { time, nth: nth.into() })
    }

    /// The client history.
    pub const fn history(&self) -> &History {
        &self.history
    }

    /// The violation, if one was found.
    pub const fn violation(&self) -> Option<&Violation> {
        self.violation.as_ref()
    }

    /// Runs for at most `events` events. Returns whether the run has finished.
    pub fn advance(&mut self, events: u64) -> bool {
        let end = self.sim.event().0.saturating_add(events);
        while self.phase != Phase::Over && self.sim.event().0 < end {
            self.follow_script();
            if self.phase == Phase::Over {
                break;
            }
            if !self.sim.step_into(&mut self.step) {
                self.phase = Phase::Over;
                break;
            }
            self.look();
            match self.phase {
                Phase::Storm => self.storm(),
                Phase::Calm { looked, probed } => self.calm(looked, probed),
                Phase::Over => {}
            }
        }
        if self.phase == Phase::Over && !self.judged {
            self.judge();
        }
        self.phase == Phase::Over
    }

    /// Runs to completion.
    #[must_use]
    pub fn finished(mut self) -> Run {
        self.advance(u64::MAX);
        self
    }

    /// Checks the client history of a finished run.
    fn judge(&mut self) {
        self.judged = true;
        if self.violation.is_none() {
            let ends = history::ends(&self.sim, self.settled.then_some(&self.core));
            let mut readers = history::readers(&self.sim);
            readers.retain(|&(_, partition)| converge::must_be_read(&self.sim, &self.core, partition));
            let broken = history::judge(&self.history, &ends, &readers);
            self.violation = broken.map(|broken| Violation::of_history(&self.sim, &broken));
        }
    }

    /// The statistics of a finished run.
    pub fn tally(&self) -> Tally {
        let mut tally = self.tally;
        tally.finish(&self.sim);
        tally.violations += u64::from(self.violation.is_some());
        tally
    }

    /// Processes the step that was just taken.
    fn look(&mut self) {
        let now = self.sim.now();
        self.instant = if self.instant.0 == now { (now, self.instant.1 + 1) } else { (now, 1) };
        self.refine();
        if self.step.notes.is_empty() {
            return;
        }
        self.tally.note(&self.step.notes);
        self.deadlines.observe(&self.sim, &self.step);
        self.history.see(&self.sim, &self.step);
        let Some(checker) = self.sim.checker() else { return };
        if checker.broken_count() > self.broken {
            self.broken = checker.broken_count();
            let sought =
                |violation: &Violation| self.sought.is_empty() || self.sought.contains(&violation.rule);
            if let Some(violation) = Violation::all_of_step(&self.step).find(sought) {
                self.violation = self.violation.or(Some(violation));
                self.phase = Phase::Over;
            }
        } else if self.counts_losses
            && let Some((partition, lost)) = checker.lost().next()
        {
            let excuse = checker.void().find(|(id, _)| *id == partition).map(|(_, why)| Excuse::Void(why));
            let excuse = excuse.or((!lost.by_all).then_some(Excuse::AcksOne));
            self.violation =
                self.violation.or(Some(Violation::of_loss(&self.step, partition, lost.offset, excuse)));
            self.phase = Phase::Over;
        }
    }

    fn refine(&mut self) {
        let Some(refinement) = &mut self.refinement else { return };
        if let Err(mismatch) = refinement.see(&self.sim, &self.step)
            && self.violation.is_none()
        {
            self.violation = Some(Violation::of_mismatch(&self.step, &mismatch, refine::PARTITION));
            self.mismatch = Some(mismatch);
            self.phase = Phase::Over;
        }
    }

    /// Performs the script's actions that are due before the next event.
    fn follow_script(&mut self) {
        if self.phase != Phase::Storm {
            return;
        }
        loop {
            let Source::Script { actions, next, ending } = &mut self.source else { return };
            let scripted = actions.get(*next).copied();
            let moment = scripted.map_or((ending.time, ending.nth), |scripted| (scripted.time, scripted.nth));
            let here = moment <= self.instant;
            if !here && self.sim.next_due().is_some_and(|due| due <= moment.0) {
                return;
            }
            match scripted {
                Some(ScriptedAction { act, .. }) => {
                    *next += 1;
                    self.do_at(moment.0, act);
                }
                None => {
                    let core = ending.core.clone();
                    self.end_storm(core);
                }
            }
            if self.phase != Phase::Storm {
                return;
            }
        }
    }

    fn storm(&mut self) {
        let Source::Chance(driver) = &mut self.source else { return };
        driver.after(&self.sim, &self.step, &mut self.acts);
        let over = self.sim.event().0 >= driver.plan().events;
        self.perform();
        if over && self.phase == Phase::Storm {
            let core = Core::draw(&self.sim, &mut self.rng);
            self.end_storm(Some(core));
        }
    }

    fn end_storm(&mut self, core: Option<Core>) {
        let (time, nth) = self.instant;
        self.ending = Some(Ending { time, nth, core: core.clone() });
        let Some(core) = core else {
            self.phase = Phase::Over;
            return;
        };
        let core = if self.sim.is_set_up_for_good() { core } else { Core::whole(&self.sim) };
        core.heal(&self.sim, &mut self.acts);
        self.core = core;
        let now = self.sim.now();
        self.deadlines.begin(now);
        self.phase = Phase::Calm { looked: now, probed: false };
        self.perform();
    }

    fn calm(&mut self, looked: Time, probed: bool) {
        let now = self.sim.now();
        if now.since(looked) < CHECK_INTERVAL {
            return;
        }
        self.phase = Phase::Calm { looked: now, probed };
        // A broker exits on its own if it cannot register in time.
        self.core.raise(&self.sim, &mut self.acts);
        self.deadlines.look(&self.sim, &self.core);
        match converge::missing_with(&self.sim, &self.core, &self.deadlines, &mut self.matched_logs) {
            None if probed => {
                self.settled = true;
                self.phase = Phase::Over;
            }
            None => {
                self.probe();
                self.deadlines.begin(now);
                self.phase = Phase::Calm { looked: now, probed: true };
            }
            Some(missing) if self.deadlines.is_late(missing.goal, &self.sim) => {
                self.violation = self.violation.or(Some(Violation::of_goal(&self.sim, &missing)));
                self.phase = Phase::Over;
            }
            Some(_) => {}
        }
        self.perform();
    }

    /// Sends a probe record to every partition that clients write to.
    fn probe(&mut self) {
        let producers = self.sim.world().of_kind(NodeKind::Producer).find(|slot| slot.health == Health::Up);
        let (Some(producer), Some(image)) = (producers, truth(&self.sim)) else { return };
        for id in image.partitions.keys().filter(|id| !history::is_internal(image, **id)) {
            let topic = id.topic;
            let partition = Some(id.partition);
            // A compacted log rejects records without a key.
            let config = image.log_config(topic, &self.sim.world().genesis.settings);
            let key = if config.policy.compacts() { Text::new("probe") } else { None };
            let send = Command::Send { topic, partition, key: key.unwrap_or_default(), count: 1 };
            self.acts.push(Act::Do(Action::Call(producer.id, send)));
        }
    }

    fn perform(&mut self) {
        let mut acts = core::mem::take(&mut self.acts);
        for act in acts.drain(..) {
            if self.phase != Phase::Over {
                self.do_at(self.sim.now(), act);
            }
        }
        self.acts = acts;
    }

    fn do_at(&mut self, time: Time, act: Act) {
        let Some(action) = act.resolve(&self.sim) else { return };
        let (at, nth) = self.instant;
        let moment = if time > at { (time, 0) } else { (at, nth) };
        let message = action.message().and_then(|id| MessageDescription::numbered(id, self.sim.queue()));
        let Ok(step) = self.sim.apply_at(moment.0.max(self.sim.now()), action) else { return };
        self.step = step;
        if self.phase == Phase::Storm {
            self.script.push(ScriptedAction { time: moment.0, nth: moment.1, act });
        }
        let event = self.step.event;
        let time = self.step.time;
        let nth = moment.1.into();
        self.done.push(Intervention { event, time, nth, action, message });
        self.look();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::preset::PRESETS;
    use crate::swarm::draw;
    use kraftscope_core::history::History;

    /// Replaying a run from its script or its scenario text gives the same run.
    #[test]
    fn a_run_replays_from_its_script_and_from_its_text() {
        for preset in test_support::sample(PRESETS, 4) {
            let run = Run::play(draw(3, preset)).expect("a valid genesis");
            let genesis = run.sim().world().genesis.as_ref().clone();
            let again = Run::replay(genesis, run.script().to_vec(), run.ending()).expect("a valid genesis");
            let again = again.finished();
            assert_eq!(again.sim().digest(), run.sim().digest(), "{}", preset.name);
            let history = History::from_text(&run.text()).expect("valid scenario text");
            assert_eq!(history.digest(), run.sim().digest(), "{}", preset.name);
        }
    }

    #[test]
    fn the_slice_size_does_not_affect_the_run() {
        let (genesis, plan) = draw(5, &PRESETS[0]);
        let mut run = Run::new(genesis, plan).expect("a valid genesis");
        while !run.advance(7) {}
        let whole = Run::play(draw(5, &PRESETS[0])).expect("a valid genesis");
        assert_eq!(run.sim().digest(), whole.sim().digest());
    }
}
