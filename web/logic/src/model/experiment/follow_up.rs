//! The second half of an action: the record that follows a fault, or the fault that waits for a record.
//!
//! It is performed when playback reaches it. If it were in the run's future from the start, any action in between would
//! fork the run.

use super::Driver;
use super::prompt::wire_prompt;
use crate::model::Model;
use crate::model::clients::TimedFault;
use crate::run::reel::Next;
use crate::run::sending;
use kraftscope_core::beats::Position;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::welcome;

#[derive(Debug)]
pub(super) struct FollowUp {
    /// The version of the run that it belongs to.
    past: u64,
    at: Position,
    actions: Vec<Action>,
    /// The fault that they stand for, whose moment is found again after another action.
    fault: Option<TimedFault>,
}

/// Sends one record after the fault on the screen, unless another record shows the effect anyway.
pub(in crate::model) fn follow_with_record(model: &mut Model, partition: TopicPartition) {
    if wire_prompt(model).is_none()
        && let Some(send) = missing_record(model, partition)
    {
        plan_follow_up(model, after_actions(model), vec![send]);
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

/// Ends the first screen's steady writes with one last record, if its visitor has just broken something.
pub(in crate::model) fn end_steady_writes(model: &mut Model) {
    let is_fault = model.session.log().is_some_and(|log| log.action.is_fault());
    if is_fault && model.experiment.driver == Driver::User {
        plan_follow_up(model, after_actions(model), welcome::after_fault(&model.session.view()));
    }
}

/// Lets playback reach a fault. Returns whether its moment will come.
pub(in crate::model) fn plan_fault(model: &mut Model, fault: TimedFault) -> bool {
    let Some((at, actions)) = model.rehearse(fault) else { return false };
    plan_follow_up(model, at, actions);
    if let Some(planned) = &mut model.experiment.follow_up {
        planned.fault = Some(fault);
    }
    true
}

/// Keeps a fault that was waiting before the user's latest action.
pub(super) fn renew_fault(model: &mut Model) {
    let planned = model.experiment.follow_up.take().filter(|it| it.past + 1 == model.session.past());
    if let Some(fault) = planned.and_then(|it| it.fault) {
        plan_fault(model, fault);
    }
}

pub(in crate::model) fn cancel_follow_up(model: &mut Model) {
    model.experiment.follow_up = None;
}

/// The cursor can be between the interventions of one action.
fn after_actions(model: &Model) -> Position {
    Position { event: model.session.end(), time: model.position().time }
}

/// Adds these actions to the user's last one when playback gets to `at`. Without beats, it skips there.
fn plan_follow_up(model: &mut Model, at: Position, actions: Vec<Action>) {
    model.experiment.follow_up = Some(FollowUp { past: model.session.past(), at, actions, fault: None });
    if !model.moves_by_beats() || model.shows_sequence() {
        follow_up(model);
    }
}

/// Where the next follow-up is due, unless the run has changed or the cursor has passed it.
pub(in crate::model) fn follow_up_position(model: &Model) -> Option<Position> {
    let planned = model.experiment.follow_up.as_ref()?;
    (planned.past == model.session.past() && model.session.event() <= planned.at.event).then_some(planned.at)
}

/// Performs the follow-up. Returns [`Next::End`] if the scene has no beat for it.
pub(in crate::model) fn follow_up(model: &mut Model) -> Next {
    let Some(FollowUp { at, actions, fault, .. }) = model.experiment.follow_up.take() else {
        return Next::End;
    };
    model.session.seek(at.event);
    let mut before = None;
    let sim = model.session.history().sim().clone();
    for action in actions {
        if model.session.act(at.time, &[action]).is_ok() {
            model.session.join_last_actions();
            // The first screen goes straight on to the failover.
            before = (!model.welcome).then_some(&sim);
            if let Some(last) = model.experiment.moves.last_mut() {
                last.disturbs |= action.is_fault();
                last.needs_result = true;
            }
        }
    }
    let next = before.map_or(Next::End, |before| show(model, before));
    if let Some(sequel) = fault.and_then(TimedFault::sequel) {
        plan_fault(model, sequel);
    }
    next
}

/// Shows the follow-up that has led from `before` to the cursor.
fn show(model: &mut Model, before: &Sim) -> Next {
    model.stage.player.jump(model.stage.session.now());
    let was_stepping = model.playback.is_stepping();
    model.show_action(before.clone());
    // Unlike an action of the user, it does not change whether the user is stepping.
    if !was_stepping {
        model.playback.end_step();
    }
    if model.reel.is_moving() { Next::Started } else { Next::End }
}
