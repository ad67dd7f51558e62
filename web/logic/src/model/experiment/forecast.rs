//! What becomes of a goal if the user only waits.

use super::moves::Move;
use super::{Scope, scope};
use crate::model::Model;
use crate::run::session::Session;
use kraftscope_core::beats::{ONSET, Position};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::{Span, Time};
use kraftscope_tutorials::Goal;
use std::ops::Range;

/// How many events after each advance are searched for the next: a few minutes of a small cluster.
const MAX_EVENTS_AHEAD: u64 = 20_000;
/// The beat of an advance ends within this time.
const ADVANCE_SPAN: Span = Span::millis(500);

/// The future of one version of a run.
#[derive(Debug)]
pub(super) struct Forecast {
    past: u64,
    /// The events that were examined.
    events: Range<StepId>,
    /// The last position at which a further part of the goal, or a milestone, is met.
    last_advance: Option<Position>,
    /// Whether all parts are met together at the last advance.
    is_reached: bool,
}

impl Forecast {
    /// Starts at the cursor of `history`, which is the session's or a fork of it. A lesson's `task` also advances at a
    /// milestone of its solution, and has no future after a mistake.
    fn of(session: &Session, history: &History, goal: &[String], task: Option<&Goal>) -> Forecast {
        let parts: Vec<Condition> = goal.iter().filter_map(|part| session.condition(part).ok()).collect();
        let mut unmet: Vec<&Condition> = parts.iter().filter(|part| !history.holds(part)).collect();
        let parse = |text: &str| session.condition(text).ok();
        let failures: Vec<Condition> = task.into_iter().flat_map(Goal::failures).filter_map(parse).collect();
        let mut milestones: Vec<Condition> =
            task.into_iter().flat_map(Goal::milestones).filter_map(parse).collect();
        milestones.retain(|milestone| !history.holds(milestone));
        let mut future = Replay::new(history.sim().clone());
        let mut last_advance = None;
        let mut is_reached = unmet.is_empty();
        let mut limit = future.event().0 + MAX_EVENTS_AHEAD;
        while !is_reached && future.event().0 < limit && future.advance_or_simulate(history) {
            let holds = |part: &Condition| part.holds(future.sim(), future.step().notes.iter());
            if failures.iter().any(holds) {
                break;
            }
            let count = unmet.len() + milestones.len();
            milestones.retain(|milestone| !holds(milestone));
            unmet.retain(|part| !holds(part));
            is_reached = unmet.is_empty() && parts.iter().all(holds);
            if is_reached || unmet.len() + milestones.len() < count {
                last_advance = Some(Position { event: future.event(), time: future.step().time });
                limit = future.event().0 + MAX_EVENTS_AHEAD;
            }
        }
        Forecast {
            past: session.past(),
            events: history.event()..future.event().next(),
            last_advance,
            is_reached,
        }
    }

    fn applies_to(&self, session: &Session) -> bool {
        self.past == session.past() && self.events.contains(&session.event())
    }
}

fn forecast(model: &mut Model) -> Option<&Forecast> {
    let (Scope::Challenge(goal) | Scope::Task(goal)) = model.activity.scope()? else { return None };
    if !model.experiment.forecast.as_ref().is_some_and(|known| known.applies_to(&model.session)) {
        let session = &model.session;
        model.experiment.forecast =
            Some(Forecast::of(session, session.history(), &goal, model.profile().goal));
    }
    model.experiment.forecast.as_ref()
}

/// The time by which waiting after a move has brought the goal as near as it can.
pub(super) fn end_of_advances(model: &Model, own: Move) -> Time {
    let Some(Scope::Challenge(goal) | Scope::Task(goal)) = model.activity.scope() else {
        let known = model.experiment.advances.get().filter(|(event, _)| *event == own.event);
        return known.map_or(Time::ZERO, |(_, time)| time);
    };
    let session = &model.session;
    let is_last = session.interventions().last().is_some_and(|done| done.event == own.event);
    // No result comes so soon that an advance before such a forecast could delay it.
    let is_usable = |known: &&Forecast| {
        let start = session.history().time_of(known.events.start);
        is_last
            && known.past == session.past()
            && known.events.start >= own.event
            && start.is_some_and(|start| start + ADVANCE_SPAN <= own.before.time + ONSET)
    };
    let last_advance = match model.experiment.forecast.as_ref().filter(is_usable) {
        Some(known) => known.last_advance,
        None => {
            let fork = session.history().fork(own.event);
            Forecast::of(session, &fork, &goal, model.profile().goal).last_advance
        }
    };
    let time = last_advance.map_or(Time::ZERO, |advance| advance.time + ADVANCE_SPAN);
    if is_last {
        model.experiment.advances.set(Some((own.event, time)));
    }
    time
}

/// The event at which the whole goal is met without a further action.
pub fn goal_event(model: &mut Model) -> Option<StepId> {
    Some(forecast(model).filter(|it| it.is_reached)?.last_advance?.event)
}

/// Whether another part of the goal will be met without a further action.
pub fn advances_by_waiting(model: &mut Model) -> bool {
    let cursor = model.session.event();
    forecast(model).and_then(|it| it.last_advance).is_some_and(|advance| advance.event > cursor)
}

/// The time from the start of the beat on the screen to the goal, if waiting is known to reach it.
pub(in crate::model) fn time_to_goal(model: &Model) -> Option<Span> {
    let forecast =
        model.experiment.forecast.as_ref().filter(|it| it.is_reached && it.applies_to(&model.session))?;
    Some(forecast.last_advance?.time.since(model.reel.shot()?.beat.from.time))
}

/// Whether a lesson's task needs no further action.
pub(super) fn is_task_finishing(model: &mut Model) -> bool {
    matches!(scope(model), Some(Scope::Task(_))) && forecast(model).is_some_and(|it| it.is_reached)
}
