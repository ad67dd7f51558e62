//! The second half of an action: the record that follows a fault, or the fault that waits for a record.
//!
//! It is added to the run's future at once, so the run's text has it and every copy of the run plays it. Another action
//! before it does not fork the run: the follow-up is withdrawn, and a fault is planned again for its new moment.

use super::prompt::wire_prompt;
use crate::model::Model;
use crate::model::clients::TimedFault;
use crate::run::sending;
use kraftscope_core::beats::Position;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::{StepId, TopicPartition};
use kraftscope_core::world::action::Action;
use serde::{Deserialize, Serialize};

/// The part of the run's future that follows up the latest action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct FollowUp {
    /// The last event of the action itself.
    after: StepId,
    /// Its own last event, with which the run ends.
    end: StepId,
    /// The faults that it stands for, each with its last event.
    faults: Vec<(StepId, TimedFault)>,
}

/// A follow-up that has been taken out of the run.
pub(in crate::model) struct Withdrawn {
    follow_up: FollowUp,
    interventions: Vec<Intervention>,
}

/// Sends one record after the fault on the screen, unless another record shows the effect anyway.
pub(in crate::model) fn follow_with_record(model: &mut Model, partition: TopicPartition) {
    if wire_prompt(model).is_none()
        && let Some(send) = missing_record(model, partition)
    {
        follow_at_once(model, vec![send]);
    }
}

/// The action that sends a record to this partition, if no other is waiting or due.
pub(super) fn missing_record(model: &Model, partition: TopicPartition) -> Option<Action> {
    let view = model.session.view();
    let has_open_write = view.producers.iter().any(|it| it.queued > 0 || !it.in_flight.is_empty());
    if has_open_write || sending::is_steady(&view) {
        return None;
    }
    let row = view.partitions.iter().find(|row| row.partition == partition)?;
    Some(sending::record(sending::producer(&view)?, row))
}

/// Adds a fault to the run at its next moment, and then its sequel. Returns whether that moment will come.
pub(in crate::model) fn plan_fault(model: &mut Model, fault: TimedFault) -> bool {
    withdraw_follow_up(model);
    let cursor = Position::of(model.session.history());
    let mut faults = Vec::new();
    let mut next = Some(fault);
    while let Some(fault) = next
        && let Some((at, actions)) = model.rehearse(fault)
    {
        append(model, at, &actions);
        faults.push((model.session.event(), fault));
        next = fault.sequel();
    }
    if faults.is_empty() {
        return false;
    }
    return_to(model, cursor, FollowUp { after: cursor.event, end: model.session.event(), faults });
    true
}

/// Adds the later steps of a staged election to the run.
pub(in crate::model) fn follow_with_plan(model: &mut Model, plan: &[(Position, Vec<Action>)]) {
    let cursor = Position::of(model.session.history());
    for (at, actions) in plan {
        append(model, *at, actions);
    }
    if !plan.is_empty() {
        return_to(
            model,
            cursor,
            FollowUp { after: cursor.event, end: model.session.event(), faults: Vec::new() },
        );
    }
}

/// Takes the follow-up out of the run, unless it has happened or the user has gone back before its action.
pub(in crate::model) fn withdraw_follow_up(model: &mut Model) -> Option<Withdrawn> {
    let is_pending = has_follow_up(model);
    let follow_up = model.experiment.follow_up.take()?;
    if !is_pending {
        return None;
    }
    let cursor = model.session.event();
    let later = model.session.interventions().iter().filter(|done| done.event > cursor);
    let interventions = later.copied().collect();
    model.session.discard_future();
    Some(Withdrawn { follow_up, interventions })
}

impl Withdrawn {
    /// The next fault after this event that it stood for.
    pub(in crate::model) fn fault_after(&self, event: StepId) -> Option<TimedFault> {
        self.follow_up.faults.iter().find(|(own, _)| *own > event).map(|(_, fault)| *fault)
    }

    /// Puts it back, because the action that would have replaced it was refused.
    pub(in crate::model) fn put_back(self, model: &mut Model) {
        let cursor = Position::of(model.session.history());
        for done in self.interventions {
            append(model, Position { event: StepId(done.event.0 - 1), time: done.time }, &[done.action]);
        }
        return_to(model, cursor, self.follow_up);
    }
}

/// Whether the rest of the run is a follow-up that has yet to happen.
pub(super) fn has_follow_up(model: &Model) -> bool {
    model.experiment.follow_up.as_ref().is_some_and(|it| {
        let last = model.session.interventions().last().map(|done| done.event);
        (it.after..it.end).contains(&model.session.event())
            && it.end == model.session.end()
            && last == Some(it.end)
    })
}

/// Adds these actions to the user's last one, at the same instant.
fn follow_at_once(model: &mut Model, actions: Vec<Action>) {
    withdraw_follow_up(model);
    let cursor = Position::of(model.session.history());
    // The cursor can be between the interventions of one action.
    let after = model.session.end();
    append(model, Position { event: after, time: model.position().time }, &actions);
    return_to(model, cursor, FollowUp { after, end: model.session.event(), faults: Vec::new() });
}

/// Performs actions at this position, as a part of the user's last one.
fn append(model: &mut Model, at: Position, actions: &[Action]) {
    model.session.seek(at.event);
    for &action in actions {
        if model.session.act(at.time, &[action]).is_ok() {
            model.session.join_last_actions();
        }
    }
}

/// Leaves a follow-up for playback to reach from `cursor`. Without beats, it has happened at once.
fn return_to(model: &mut Model, cursor: Position, follow_up: FollowUp) {
    if !model.moves_by_beats() || model.shows_sequence() || model.session.is_fed() {
        return model.follow();
    }
    model.session.seek(cursor.event);
    model.session.wait(cursor.time);
    model.experiment.follow_up = Some(follow_up);
    model.find_key_records();
}
