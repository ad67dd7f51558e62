//! Replays one run's actions in another run, with a different configuration, release, mode or seed.

use super::Session;
use kraftscope_core::compare::Inapplicable;
use kraftscope_core::compare::target::here;
use kraftscope_core::sim::action::Action;
use kraftscope_core::sim::genesis::Genesis;
use kraftscope_core::time::Time;
use std::collections::VecDeque;

/// Another run's actions, to be applied to this run.
#[derive(Debug)]
pub struct Plan {
    left: VecDeque<(Time, Action)>,
    /// The other run's cursor time.
    pub until: Time,
    /// The actions come from another mode and have to be adapted.
    adapts: bool,
    /// The actions that did not apply or were impossible here, with the reasons.
    pub impossible: Vec<(Action, Inapplicable)>,
}

impl Session {
    /// Captures this run's actions and cursor time, to apply them to another run.
    pub fn plan(&self, other: &Genesis) -> Plan {
        let done = self.interventions().iter();
        Plan {
            left: done.map(|done| (done.time, done.action)).collect(),
            until: self.now(),
            adapts: other.mode != self.genesis().mode,
            impossible: Vec::new(),
        }
    }

    /// Applies a plan for about `events` events, and returns whether it is complete. Actions from another mode are
    /// mapped to their equivalents.
    pub fn follow_plan(&mut self, plan: &mut Plan, events: u64) -> bool {
        while let Some(&(time, action)) = plan.left.front() {
            if !self.history.seek_time(time, events) {
                return false;
            }
            let world = self.history.sim().world();
            let meant = if plan.adapts { here(action, world) } else { Ok(action) };
            let at = time.max(self.now());
            let acted = meant.and_then(|action| {
                let done = self.history.act(at, action);
                done.map(drop).map_err(|refused| Inapplicable::NotNow(refused.to_string()))
            });
            if let Err(why) = acted {
                plan.impossible.push((action, why));
            }
            plan.left.pop_front();
        }
        let there = self.history.run_to(plan.until, events);
        if there {
            self.rebuild();
        }
        there
    }
}
