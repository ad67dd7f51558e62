//! Replays one run's actions in another run, with a different configuration, release, mode or seed.

use super::Session;
use super::counterpart::LEEWAY;
use crate::run::roles::{Cast, Roles, targets};
use kraftscope_core::account::is_repair;
use kraftscope_core::compare::Inapplicable;
use kraftscope_core::compare::target::here;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::time::Time;
use kraftscope_core::world::action::{self, Action};
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::message_description::MessageDescription;
use std::collections::VecDeque;

/// Another run's actions, to be applied to this run.
#[derive(Debug)]
pub struct Plan {
    left: VecDeque<Planned>,
    /// The other run's cursor time.
    pub until: Time,
    /// The time of the fault before which playback resumes, if it does not resume at `until`.
    pub resume_time: Option<Time>,
    /// The actions come from another mode and have to be adapted.
    adapts: bool,
    /// The clusters differ in their topics, so a command may name one that is missing.
    has_other_topics: bool,
    /// The nodes of the faults that were chosen by role, each with the node that has taken its place. The latest is last.
    substitutes: Vec<(NodeId, NodeId)>,
    /// Those nodes for the latest such fault, including the ones that it has not hit.
    cast: Vec<(NodeId, NodeId)>,
    /// The event of the last intervention and the number of interventions of each user action so far.
    user_actions: Vec<(StepId, u32)>,
    /// The actions that did not apply or were impossible here, with the reasons.
    pub impossible: Vec<(Action, Inapplicable)>,
}

#[derive(Debug)]
struct Planned {
    time: Time,
    action: Action,
    /// The message that it acts on, which has another id in this run.
    message: Option<MessageDescription<'static>>,
    /// Whether it belongs to the same user action as the previous one.
    is_joined: bool,
    /// The fault by role that it belongs to.
    by_role: Option<FaultByRole>,
}

/// A user action whose nodes were chosen by their roles. A run's text has only the nodes.
#[derive(Clone, Debug)]
pub(super) struct FaultByRole {
    /// Its first intervention. The entry is void if the run no longer has that.
    pub(super) first: (StepId, Action),
    pub(super) roles: Roles,
    /// The nodes that had those roles.
    pub(super) cast: Cast,
}

impl Session {
    /// Records that the latest user action has chosen its nodes by these roles, which `cast` had before it.
    pub(crate) fn mark_by_role(&mut self, roles: Roles, cast: Cast) {
        let first = self.user_actions.last().and_then(|(end, _)| self.first_of_user_action(*end));
        let first = first.map(|done| (done.event, done.action));
        self.by_role.extend(first.map(|first| FaultByRole { first, roles, cast }));
    }

    /// Whether any fault was chosen by role.
    pub(crate) fn has_faults_by_role(&self) -> bool {
        self.interventions().iter().any(|done| self.fault_by_role(done).is_some())
    }

    /// The roles by which a menu has chosen the nodes of this intervention, if it has.
    pub(crate) fn chosen_roles(&self, done: &Intervention) -> Option<Roles> {
        Some(self.fault_by_role(self.first_of_user_action(done.event)?)?.roles)
    }

    /// When the latest user action with a fault began, up to the cursor.
    pub(crate) fn latest_fault_time(&self) -> Option<Time> {
        let mut past = self.shown_interventions().iter().filter(|done| done.event <= self.event());
        let fault = past.rfind(|done| done.action.is_fault())?;
        Some(self.first_of_user_action(fault.event).unwrap_or(fault).time)
    }

    fn fault_by_role(&self, first: &Intervention) -> Option<&FaultByRole> {
        self.by_role.iter().find(|fault| fault.first == (first.event, first.action))
    }

    /// The first intervention of the user action that has an intervention at this event.
    fn first_of_user_action(&self, event: StepId) -> Option<&Intervention> {
        let all = self.interventions();
        self.user_actions.iter().rev().find_map(|&(end, count)| {
            let last = all.binary_search_by_key(&end, |done| done.event).ok()?;
            let first = &all[(last + 1).checked_sub(count as usize)?.min(last)];
            (first.event..=end).contains(&event).then_some(first)
        })
    }

    /// Captures this run's actions and cursor time, to apply them to another run.
    pub(crate) fn plan(&self, other: &Genesis) -> Plan {
        let adapts = other.mode != self.genesis().mode;
        let planned = |done: &Intervention| {
            let first = self.first_of_user_action(done.event).unwrap_or(done);
            let by_role = if adapts { self.fault_by_role(first).cloned() } else { None };
            Planned {
                time: done.time,
                action: done.action,
                message: done.message,
                is_joined: first.event != done.event,
                by_role,
            }
        };
        Plan {
            left: self.interventions().iter().map(planned).collect(),
            until: self.now(),
            resume_time: None,
            adapts,
            has_other_topics: other.topics != self.genesis().topics,
            substitutes: Vec::new(),
            cast: Vec::new(),
            user_actions: Vec::new(),
            impossible: Vec::new(),
        }
    }

    /// Applies a plan for about `events` events, and returns whether it is complete. Actions from another mode are
    /// mapped to their equivalents.
    pub(crate) fn follow_plan(&mut self, plan: &mut Plan, events: u64) -> bool {
        while let Some(time) = plan.left.front().map(Planned::earliest_time) {
            if !self.history.seek_time(time.max(self.now()), events) {
                return false;
            }
            if let Some(planned) = plan.left.pop_front()
                && let Err(why) = self.repeat(&planned, plan)
            {
                plan.impossible.push((planned.action, why));
            }
        }
        let there = self.history.run_to(plan.until, events);
        if there {
            self.rebuild();
        }
        there
    }

    /// Makes the actions of a complete plan the user's, grouped as they were.
    pub(crate) fn adopt_plan(&mut self, plan: &Plan) {
        self.user_actions.clone_from(&plan.user_actions);
    }

    fn repeat(&mut self, planned: &Planned, plan: &mut Plan) -> Result<(), Inapplicable> {
        let opened = if planned.is_joined { None } else { planned.by_role.as_ref() };
        let opened = opened.map(|fault| (fault, fault.roles.cast(&self.history.sim().view(0))));
        if let Some((fault, cast)) = &opened {
            let pairs = fault.cast.iter().zip(cast).flat_map(|(old, new)| old.iter().zip(new));
            plan.cast = pairs.map(|(old, new)| (*old, *new)).collect();
        }
        let action = plan.recast(planned);
        let counterpart = planned.message.and_then(|it| self.seek_counterpart(action, &it, planned.time));
        let action = match counterpart {
            Some(action) => action,
            None if plan.adapts || planned.message.is_some() => here(action, self.history.sim().world())?,
            None => action,
        };
        if plan.has_other_topics && matches!(action, Action::Call(..)) {
            // The simulator would accept it, but the run's text could not be read again.
            self.read(&action::show(&action, &self.history.names())).map_err(Inapplicable::NotNow)?;
        }
        let time = self.next_due().map_or(planned.time, |due| due.min(planned.time)).max(self.now());
        if plan.resume_time == Some(planned.time) {
            plan.resume_time = Some(time.min(planned.time));
        }
        let done = self.history.act(time, action);
        let event = done.map_err(|refused| Inapplicable::NotNow(refused.to_string()))?.event;
        match plan.user_actions.last_mut() {
            Some(last) if planned.is_joined => *last = (event, last.1 + 1),
            _ => plan.user_actions.push((event, 1)),
        }
        let first = (event, action);
        self.by_role.extend(opened.map(|(fault, cast)| FaultByRole { first, roles: fault.roles, cast }));
        Ok(())
    }
}

impl Planned {
    const fn earliest_time(&self) -> Time {
        if self.message.is_some() { Time(self.time.0.saturating_sub(LEEWAY.0)) } else { self.time }
    }
}

impl Plan {
    /// The action on this run's nodes. A repair follows the fault that it repairs.
    fn recast(&mut self, planned: &Planned) -> Action {
        let mut action = planned.action;
        let is_repair = is_repair(action);
        for node in targets(&mut action) {
            let find = |pairs: &[(NodeId, NodeId)]| pairs.iter().rfind(|(old, _)| old == node).copied();
            let pair = match &planned.by_role {
                Some(_) => find(&self.cast),
                None if is_repair => find(&self.substitutes),
                None => None,
            };
            let (old, new) = pair.unwrap_or((*node, *node));
            if planned.action.is_fault() {
                self.substitutes.push((old, new));
            }
            *node = new;
        }
        action
    }
}
