//! The [gaps](Gap) that a run depends on.

use super::History;
use crate::world::action::{Action, Change, Rate};
use crate::world::gaps::Gap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::Semantics;
use kraftscope_protocol::id::{NodeKind, StepId};
use kraftscope_protocol::node::Loss;
use kraftscope_protocol::rule::Override;

impl History {
    /// A sentence for each of the run's [`History::gaps`].
    pub fn caveats(&self) -> Vec<String> {
        self.gaps().iter().map(Gap::to_string).collect()
    }

    /// The first override of this branch, with the event that sets it up.
    pub fn rule_override(&self) -> Option<(StepId, Override)> {
        self.interventions().iter().find_map(|done| match done.action {
            Action::Override(rule_override) => Some((done.event, rule_override)),
            _ => None,
        })
    }

    /// The gaps that this run depends on, each once.
    pub fn gaps(&self) -> Vec<Gap> {
        let genesis = self.genesis();
        let stand_in = self.stand_in.clone().map(Gap::Release);
        let of_actions = self.interventions().iter().filter_map(|done| genesis.gap_of(done.action));
        let semantics = self.depends_on_old_semantics().then_some(Gap::OldSemantics);
        let mut found = Vec::new();
        for gap in stand_in.into_iter().chain(genesis.gaps()).chain(of_actions).chain(semantics) {
            if !found.contains(&gap) {
                found.push(gap);
            }
        }
        found
    }

    /// Whether the run has old semantics, and a fault that they treat differently.
    pub fn depends_on_old_semantics(&self) -> bool {
        let genesis = self.genesis();
        match genesis.settings.semantics {
            Semantics::OldCutLinks => true,
            Semantics::V0_1 => {
                let has_random_cuts = genesis.rates.get(&Rate::Cut).is_some();
                has_random_cuts || self.interventions().iter().any(|done| has_changed(done.action))
            }
            Semantics::Current => false,
        }
    }

    /// Why a user cannot perform this action at the cursor, if it asks for something that is not simulated.
    pub fn refusal(&self, action: Action) -> Option<Gap> {
        let genesis = self.genesis();
        let gap = match action {
            Action::Start(node) if node.kind() == NodeKind::Consumer => {
                genesis.gap_of_consumer(node, &self.sim().settings_of(node))
            }
            _ => genesis.gap_of(action),
        };
        gap.filter(|gap| genesis.refuses(gap))
    }
}

/// Whether this is a fault whose effect has changed since kraftscope 0.1.
fn has_changed(action: Action) -> bool {
    match action {
        Action::Cut(_) | Action::Isolate(_) | Action::Configure(Change::Rate(Rate::Cut, _)) => true,
        Action::Crash(_, loss) => loss != Loss::Nothing,
        Action::Pause(node) | Action::PauseFor(node, _) => node.kind() == NodeKind::Controller,
        _ => false,
    }
}
