//! A copy of the cluster on which actions are tried, and which keeps their moments.

use super::Plan;
use crate::model::split_vote::{Voter, voters};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::explain::partition_of;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::adapt::together;

/// Each method returns `None` if the rehearsal has failed.
pub(super) struct Rehearsal<'a> {
    sim: Sim,
    scene: Subject,
    plan: Plan,
    events_left: &'a mut u64,
}

impl<'a> Rehearsal<'a> {
    pub(super) const fn new(sim: Sim, scene: Subject, events_left: &'a mut u64) -> Rehearsal<'a> {
        Rehearsal { sim, scene, plan: Vec::new(), events_left }
    }

    pub(super) fn into_plan(self) -> Plan {
        self.plan
    }

    pub(super) fn view(&self) -> ClusterView {
        self.sim.view(0)
    }

    pub(super) fn voters(&self) -> Vec<Voter> {
        voters(&self.view(), self.scene)
    }

    pub(super) fn act(&mut self, actions: Vec<Action>) -> Option<()> {
        let at = Position { event: self.sim.event(), time: self.sim.now() };
        for action in together(actions.clone(), self.sim.world()) {
            self.sim.apply(action).ok()?;
        }
        self.plan.push((at, actions));
        Some(())
    }

    /// Runs until the voters are in this state.
    pub(super) fn until_voters(&mut self, limit: Span, is_reached: impl Fn(&[Voter]) -> bool) -> Option<()> {
        let scene = self.scene;
        let members = Vec::from_iter(self.voters().iter().map(|voter| voter.id));
        self.until(limit, |sim, step| {
            step.node.is_some_and(|node| members.contains(&node)) && is_reached(&voters(&sim.view(0), scene))
        })
    }

    /// Runs until a process reports such a note about the scene's group.
    pub(super) fn until_note(&mut self, limit: Span, is_wanted: impl Fn(NodeId, Note) -> bool) -> Option<()> {
        let group = self.scene.partition();
        self.until(limit, |_, step| {
            let mut own = step.notes.iter().filter(|note| partition_of(note) == group);
            step.node.is_some_and(|node| own.any(|note| is_wanted(node, *note)))
        })
    }

    fn until(&mut self, limit: Span, is_reached: impl Fn(&Sim, &Step) -> bool) -> Option<()> {
        let end = self.sim.now() + limit;
        let mut step = Step::default();
        while self.sim.now() < end && self.sim.step_into(&mut step) {
            *self.events_left = self.events_left.checked_sub(1)?;
            if is_reached(&self.sim, &step) {
                return Some(());
            }
        }
        None
    }
}
