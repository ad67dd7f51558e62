//! The premises that have been chosen at one moment of a run.
//!
//! Invariant: the what-if's run depends on the set of choices, and not on their order.

use super::casting;
use super::performance::{IMPOSSIBLE, Performance};
use super::premise::{Change, Premise};
use super::script::Script;
use super::variation::Variation;
use crate::i18n::outcome::fork;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::sim::genesis::Genesis;
use std::mem::discriminant;
use std::rc::Rc;

#[derive(Clone, Debug)]
pub(super) struct Choices {
    /// The lesson's own cluster.
    genesis: Genesis,
    /// The run in which they were chosen: the lesson's, or a what-if that has been stepped through.
    base: Rc<Performance>,
    cursor: Position,
    pub(super) subject: Subject,
    /// The premises that happen, with the positions and names of `base`.
    pub(super) events: Vec<Premise>,
    pub(super) variations: Vec<Variation>,
    /// The seed of the cluster with those variations. It does not depend on `events`.
    seed: u64,
}

/// A script with the premises in it.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) script: Script,
    /// The first line that the base run lacks.
    pub(super) first_new: Option<usize>,
}

impl Choices {
    pub(super) fn new(history: History, script: Script, cursor: Position, subject: Subject) -> Choices {
        let genesis = history.genesis().clone();
        let base = Rc::new(Performance::new(history, script, Vec::new()));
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
    pub(super) fn continued(&self, base: Rc<Performance>, cursor: Position, subject: Subject) -> Choices {
        Choices { base, cursor, subject, events: Vec::new(), ..self.clone() }
    }

    pub(super) fn add(&mut self, premise: Premise) {
        let Change::Setup(variation) = premise.change else { return self.events.push(premise) };
        self.subject = premise.scene.unwrap_or(self.subject);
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
                casting::seed(&self.varied(&self.variations), &self.variations, &script, self.subject);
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
        if let Some(scene) =
            self.events.iter().filter_map(|premise| premise.scene).find(|scene| *scene != Subject::Quorum)
        {
            return scene;
        }
        let first = self.events.first().and_then(|premise| premise.scene);
        first.filter(|_| self.events.iter().all(|premise| premise.scene == first)).unwrap_or(self.subject)
    }

    /// With `stops_at_cursor`, the plan ends at the moment of the choices even if nothing happens there.
    pub(super) fn plan(&self, stops_at_cursor: bool) -> Plan {
        let position = |premise: &Premise| premise.at.unwrap_or(self.cursor);
        let positions = self.events.iter().map(position).chain(stops_at_cursor.then_some(self.cursor));
        let mut plan = Plan { script: self.base.script.clone(), first_new: None };
        let mut previous = None;
        while let Some(at) = positions.clone().filter(|at| Some(*at) > previous).min() {
            let premises = self.events.iter().filter(|premise| position(premise) == at).cloned().collect();
            let index = plan.script.insert(&self.base.history, at, premises);
            plan.first_new.get_or_insert(index);
            previous = Some(at);
        }
        plan.script.end_with_premises();
        plan
    }

    /// Whether a run with these variations is the base run up to the first new premise.
    pub(super) fn shares_cluster(&self, variations: &[Variation]) -> bool {
        self.base.variations == variations
    }

    /// Plays a plan on the lesson's cluster with these variations. The error is the key of a text.
    pub(super) fn perform(&self, plan: &Plan, variations: &[Variation]) -> Result<Performance, &'static str> {
        let mut run = match plan.first_new.filter(|_| self.shares_cluster(variations)) {
            Some(index) => {
                let script = Script { lines: plan.script.lines[..index].to_vec() };
                let history = fork(&self.base.history, script.end().event);
                Performance {
                    skipped: self.base.skipped.clone(),
                    keeps_names: true,
                    ..Performance::new(history, script, variations.to_vec())
                }
            }
            None => {
                let history = History::new(self.varied(variations)).map_err(|_| IMPOSSIBLE)?;
                Performance::new(history, Script::default(), variations.to_vec())
            }
        };
        run.complete(&plan.script, self.subject)?;
        Ok(run)
    }
}
