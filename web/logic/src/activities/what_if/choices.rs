//! The assumptions that have been chosen at one moment of a run.
//!
//! Invariant: the what-if's run depends on the set of choices, and not on their order.

use super::assumption::{Assumption, Change};
use super::script::{Instruction, Script};
use super::script_run::{IMPOSSIBLE, ScriptRun};
use super::seed_search;
use super::variation::Variation;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::{History, read};
use kraftscope_core::world::genesis::Genesis;
use std::mem::discriminant;
use std::rc::Rc;

#[derive(Clone, Debug)]
pub(super) struct Choices {
    /// The lesson's own cluster.
    genesis: Genesis,
    /// The run in which they were chosen: the lesson's, or a what-if that has been stepped through.
    base: Rc<ScriptRun>,
    cursor: Position,
    pub(super) subject: Subject,
    /// The assumptions that happen, with the positions and names of `base`.
    pub(super) events: Vec<Assumption>,
    pub(super) variations: Vec<Variation>,
    /// The seed of the cluster with those variations. It does not depend on `events`.
    seed: u64,
}

/// A script with the assumptions in it.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) script: Script,
    /// The first line that the base run lacks.
    pub(super) first_new: Option<usize>,
}

impl Choices {
    pub(super) fn new(history: History, script: Script, cursor: Position, subject: Subject) -> Choices {
        let genesis = history.genesis().clone();
        let base = Rc::new(ScriptRun::new(history, script, Vec::new()));
        Choices {
            seed: genesis.seed,
            genesis,
            base,
            cursor,
            subject,
            events: Vec::new(),
            variations: Vec::new(),
        }
    }

    /// Starts on the choices at a later moment of their own run.
    pub(super) fn continued(&self, base: Rc<ScriptRun>, cursor: Position, subject: Subject) -> Choices {
        Choices { base, cursor, subject, events: Vec::new(), ..self.clone() }
    }

    pub(super) fn add(&mut self, assumption: Assumption) {
        let Change::Setup(variation) = assumption.change else { return self.events.push(assumption) };
        self.subject = assumption.scene.unwrap_or(self.subject);
        self.variations.retain(|other| discriminant(other) != discriminant(&variation));
        let index = self.variations.partition_point(|other| other.name() < variation.name());
        self.variations.insert(index, variation);
        self.seed = self.base.history.genesis().seed;
        if self.variations.iter().any(|variation| variation.changes_elections()) {
            let mut script = self.base.script.clone();
            let index = script.insert(&self.base.history, self.cursor, Vec::new());
            // The line after the cursor names the winner of an election that is under way.
            script.lines.truncate(index + 2);
            self.seed =
                seed_search::seed(&self.varied(&self.variations), &self.variations, &script, self.subject);
        }
    }

    fn varied(&self, variations: &[Variation]) -> Genesis {
        let mut genesis = self.genesis.clone();
        for variation in variations {
            genesis = variation.apply(&genesis).unwrap_or(genesis);
            genesis.seed = self.seed;
        }
        genesis
    }

    /// The scene that shows the effect of all of them.
    pub(super) fn scene(&self) -> Subject {
        if let Some(scene) = self
            .events
            .iter()
            .filter_map(|assumption| assumption.scene)
            .find(|scene| *scene != Subject::Quorum)
        {
            return scene;
        }
        let first = self.events.first().and_then(|assumption| assumption.scene);
        let is_shared = self.events.iter().all(|assumption| assumption.scene == first);
        match first {
            Some(scene) if is_shared => scene,
            _ => self.subject,
        }
    }

    /// With `stops_at_cursor`, the plan ends at the moment of the choices even if nothing happens there.
    pub(super) fn plan(&self, stops_at_cursor: bool) -> Plan {
        let position = |assumption: &Assumption| assumption.at.unwrap_or(self.cursor);
        let positions = self.events.iter().map(position).chain(stops_at_cursor.then_some(self.cursor));
        let mut plan = Plan { script: self.base.script.clone(), first_new: None };
        let mut previous = None;
        while let Some(at) = positions.clone().filter(|at| Some(*at) > previous).min() {
            let assumptions =
                self.events.iter().filter(|assumption| position(assumption) == at).cloned().collect();
            let index = plan.script.insert(&self.base.history, at, assumptions);
            plan.first_new.get_or_insert(index);
            previous = Some(at);
        }
        plan.script.end_with_assumptions();
        plan
    }

    /// Whether a run with these variations is the base run up to the first new assumption.
    pub(super) fn shares_cluster(&self, variations: &[Variation]) -> bool {
        self.base.variations == variations
    }

    /// Plays a plan with the settings that the user had when choosing, even if the card would go on to change them.
    /// A line that does by hand what a changed setting controls is left out here too.
    pub(super) fn baseline(&self, plan: &Plan) -> Result<ScriptRun, &'static str> {
        // A script that the base run has already played to its end need not be repeated.
        let played = &self.base.script;
        let is_played = played.first_assumption().is_none() && played.end().event <= self.cursor.event;
        let first_new = plan.first_new.or(is_played.then_some(played.lines.len()));
        let mut plan = Plan { script: plan.script.clone(), first_new };
        for line in &mut plan.script.lines {
            let Instruction::Text(text) = &line.instruction else { continue };
            let actions = read(&self.base.history, text).unwrap_or_default();
            let is_ahead = line.end.event > self.cursor.event;
            let is_left_out = |variation: &Variation| {
                let is_setting = !matches!(variation, Variation::Replicas(_));
                variation.is_bypassed_by(&actions)
                    || (is_ahead && is_setting && variation.overrides(&actions))
            };
            if self.variations.iter().any(is_left_out) {
                line.instruction = Instruction::Wait(None);
                plan.first_new = None;
            }
        }
        self.perform(&plan, &[])
    }

    /// Plays a plan on the lesson's cluster with these variations. The error is the key of a text.
    pub(super) fn perform(&self, plan: &Plan, variations: &[Variation]) -> Result<ScriptRun, &'static str> {
        let mut run = match plan.first_new {
            Some(index) if self.shares_cluster(variations) => {
                let script = Script { lines: plan.script.lines[..index].to_vec() };
                let history = self.base.history.fork(script.end().event);
                ScriptRun {
                    skipped: self.base.skipped.clone(),
                    keeps_names: true,
                    ..ScriptRun::new(history, script, variations.to_vec())
                }
            }
            _ => {
                let history = History::new(self.varied(variations)).map_err(|_| IMPOSSIBLE)?;
                ScriptRun::new(history, Script::default(), variations.to_vec())
            }
        };
        run.complete(&plan.script, self.subject)?;
        Ok(run)
    }
}
