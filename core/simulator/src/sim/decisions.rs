//! Runs single events with reporting on, asks nodes what they would decide now, and sets up overrides.

use super::{NotEnabled, Sim, Step};
use crate::world::action::Action;
use alloc::vec::Vec;
use kraftscope_protocol::decision::{Decision, collect};
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::rule::Override;

impl Sim {
    /// Like [`Sim::apply`], and also returns the decisions of the event. Reporting does not affect the run.
    pub fn apply_reporting(&mut self, action: Action) -> Result<(Step, Vec<Decision>), NotEnabled> {
        let (step, decisions) = collect(|| self.apply(action));
        let step = step?;
        let decisions = self.attribute(decisions, step.node);
        Ok((step, decisions))
    }

    /// Like [`Sim::step`], and also returns the decisions of the event.
    pub fn step_reporting(&mut self) -> Option<(Step, Vec<Decision>)> {
        let (step, decisions) = collect(|| self.step());
        let step = step?;
        let decisions = self.attribute(decisions, step.node);
        Some((step, decisions))
    }

    /// What `node` would decide if it applied its rules now, which explains why something has not happened. Empty if the
    /// node is down.
    ///
    /// For a partition, its leader reviews the high watermark, the ISR and the waiting writes, and the active controller
    /// reviews the leader. Without one, a candidate reviews its tally, and a leader its commit and the brokers' sessions.
    pub fn review(&self, node: NodeId, partition: Option<TopicPartition>) -> Vec<Decision> {
        let Some(process) = self.world.process(node) else { return Vec::new() };
        self.attribute(process.review(self.world.time_at(node), partition), Some(node))
    }

    /// The overrides whose cases have not come up yet.
    pub fn pending_overrides(&self) -> &[Override] {
        &self.overrides
    }

    /// Replaces the node's pending override.
    pub(super) fn impose(&mut self, rule_override: Override, step: &mut Step) -> Result<(), NotEnabled> {
        self.must_exist(rule_override.node)?;
        self.overrides.retain(|other| other.node != rule_override.node);
        self.overrides.push(rule_override);
        step.node = Some(rule_override.node);
        Ok(())
    }

    /// Attributes decisions to the last event, in which only `node` ran.
    pub(crate) fn attribute(&self, mut decisions: Vec<Decision>, node: Option<NodeId>) -> Vec<Decision> {
        for decision in &mut decisions {
            decision.node = node.unwrap_or_default();
            decision.time = self.now();
            decision.event = self.event();
        }
        decisions
    }
}
