//! Incrementally shrinks a failing run to a short scenario.
//!
//! This is delta debugging (Zeller 2002): remove something, replay the rest, and keep the change if the same invariant
//! is still violated. It removes actions (halves, then quarters, down to single ones), nodes, clients, topics, settings
//! and idle time. Every action in a finding is explicit, so replay is deterministic. However, removing an action shifts
//! all later random choices, so each candidate may be tried with a few seeds.
//!
//! Invariant: a [`Finding`] reproduces a violation of the same rule.
//!
//! Left out: a proof that no shorter script exists.

mod edits;

use crate::hunt::Found;
use crate::run::{Ending, Run};
use crate::script::ScriptedAction;
use crate::violation::Violation;
use edits::Edits;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;
use serde::Serialize;

/// How much later than in the original run a candidate's violation may occur.
const SLACK: Span = Span::secs(2);

/// A run to try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Candidate {
    pub(crate) genesis: Genesis,
    pub(crate) actions: Vec<ScriptedAction>,
    pub(crate) ending: Ending,
}

/// A reproducible counterexample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// A scenario that reproduces the violation.
    pub scenario_text: String,
    /// The violation.
    pub violation: Violation,
    /// The number of interventions in the script.
    pub steps: u32,
    /// The number of candidates tried.
    pub tried: u64,
}

/// A shrinking process in progress.
#[derive(Clone, Debug)]
pub struct Shrink {
    rule: &'static str,
    counts_losses: bool,
    refines: bool,
    sought: &'static [&'static str],
    best: Candidate,
    finding: Finding,
    edits: Edits,
    trial: Option<Trial>,
    tried: u64,
    over: bool,
}

/// A candidate that is being run.
#[derive(Clone, Debug)]
struct Trial {
    candidate: Candidate,
    run: Run,
    /// The number of seeds left to try.
    seeds_left: u32,
    limit: u64,
}

impl Shrink {
    /// Starts shrinking a failing run.
    pub fn new(found: &Found) -> Shrink {
        let best = Candidate {
            genesis: found.genesis.clone(),
            actions: found.script.clone(),
            ending: found.ending.clone(),
        };
        let finding =
            Finding { scenario_text: String::new(), violation: found.violation, steps: 0, tried: 0 };
        let mut shrink = Shrink {
            rule: found.violation.rule,
            counts_losses: found.counts_losses,
            refines: found.refines,
            sought: found.sought,
            edits: Edits::new(),
            best,
            finding,
            trial: None,
            tried: 0,
            over: false,
        };
        shrink.trial = shrink.begin(shrink.best.clone(), 1, found.violation.event.0 + 1000);
        shrink
    }

    /// The shortest counterexample so far. Its text is empty until the original has been replayed once.
    pub const fn finding(&self) -> &Finding {
        &self.finding
    }

    /// Runs for about `budget` events. Returns `true` when there is nothing left to try.
    pub fn advance(&mut self, budget: u64) -> bool {
        let mut left = budget;
        while left > 0 && !self.over {
            let Some(mut trial) = self.trial.take().or_else(|| self.next_trial()) else {
                self.over = true;
                break;
            };
            let before = trial.run.sim().event().0;
            let done = trial.run.advance(left.min(trial.limit.saturating_sub(before)));
            let now = trial.run.sim().event().0;
            left = left.saturating_sub((now - before).max(1));
            if done || now >= trial.limit {
                self.judge(trial);
            } else {
                self.trial = Some(trial);
            }
        }
        self.over
    }

    fn begin(&self, candidate: Candidate, seeds_left: u32, limit: u64) -> Option<Trial> {
        let ending = candidate.ending.clone();
        let run = Run::replay(candidate.genesis.clone(), candidate.actions.clone(), ending).ok()?;
        let run = run.counting_losses(self.counts_losses).refining(self.refines).seeking(self.sought);
        Some(Trial { candidate, run, seeds_left, limit })
    }

    fn next_trial(&mut self) -> Option<Trial> {
        loop {
            let candidate = self.edits.next(&self.best)?;
            let seeds_left = if candidate.actions.len() < 40 { 4 } else { 1 };
            let limit = self.finding.violation.event.0 * 2 + 2000;
            if let Some(trial) = self.begin(candidate, seeds_left, limit) {
                return Some(trial);
            }
        }
    }

    fn judge(&mut self, trial: Trial) {
        self.tried += 1;
        let same = trial.run.violation().is_some_and(|violation| violation.rule == self.rule);
        if same {
            return self.accept(&trial);
        }
        if trial.seeds_left > 1 {
            let mut candidate = trial.candidate;
            candidate.genesis.seed = candidate.genesis.seed.wrapping_add(1);
            self.trial = self.begin(candidate, trial.seeds_left - 1, trial.limit);
        }
    }

    fn accept(&mut self, trial: &Trial) {
        let run = &trial.run;
        let Some(violation) = run.violation() else { return };
        let ending = match run.ending() {
            // The violation occurred during the storm.
            Ending { core: None, time, nth } => Ending { time: time + SLACK, nth, core: None },
            calm => calm,
        };
        self.best = Candidate {
            genesis: trial.candidate.genesis.clone(),
            // This omits actions that were impossible or came too late.
            actions: run.script().to_vec(),
            ending,
        };
        self.finding = Finding {
            scenario_text: heading(violation) + &run.text(),
            violation: *violation,
            steps: run.done().len() as u32,
            tried: self.tried,
        };
        self.edits.accepted();
    }
}

fn heading(violation: &Violation) -> String {
    format!("# {}: {}\n", violation.rule, violation.statement)
}
