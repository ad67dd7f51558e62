//! The second half of an action: the record that follows a fault, or the fault that waits for a record.
//!
//! It is performed when playback reaches it. If it were in the run's future from the start, any action in between would
//! fork the run.

use super::Driver;
use crate::model::Model;
use crate::model::clients::TimedFault;
use crate::run::reel::Next;
use crate::run::sending;
use kraftscope_core::beats::Position;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::sim::action::Action;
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

impl Model {
    /// Sends one record after the fault on the screen, unless another record shows the effect anyway.
    pub(in crate::model) fn follow_with_record(&mut self, partition: TopicPartition) {
        if self.wire_prompt().is_none()
            && let Some(send) = self.missing_record(partition)
        {
            self.plan_follow_up(self.after_actions(), vec![send]);
        }
    }

    /// The action that sends a record to this partition, if no other is waiting or due.
    pub(super) fn missing_record(&self, partition: TopicPartition) -> Option<Action> {
        let view = self.session.view();
        let has_open_write = view.producers.iter().any(|it| it.queued > 0 || !it.in_flight.is_empty());
        if has_open_write || sending::is_steady(&view) {
            return None;
        }
        let row = view.partitions.iter().find(|row| row.partition == partition)?;
        Some(sending::record(sending::producer(&view)?, row))
    }

    /// Ends the first screen's steady writes with one last record, if its visitor has just broken something.
    pub(in crate::model) fn end_steady_writes(&mut self) {
        let is_fault = self.session.log().is_some_and(|log| log.action.is_fault());
        if is_fault && self.experiment.driver == Driver::User {
            self.plan_follow_up(self.after_actions(), welcome::after_fault(&self.session.view()));
        }
    }

    /// Lets playback reach a fault. Returns whether its moment will come.
    pub(in crate::model) fn plan_fault(&mut self, fault: TimedFault) -> bool {
        let Some((at, action)) = self.rehearse(fault) else { return false };
        self.plan_follow_up(at, vec![action]);
        if let Some(planned) = &mut self.experiment.follow_up {
            planned.fault = Some(fault);
        }
        true
    }

    /// Keeps a fault that was waiting before the user's latest action.
    pub(super) fn renew_fault(&mut self) {
        let planned = self.experiment.follow_up.take().filter(|it| it.past + 1 == self.session.past());
        if let Some(fault) = planned.and_then(|it| it.fault) {
            self.plan_fault(fault);
        }
    }

    pub(in crate::model) fn cancel_follow_up(&mut self) {
        self.experiment.follow_up = None;
    }

    /// The cursor can be between the interventions of one action.
    fn after_actions(&self) -> Position {
        Position { event: self.session.end(), time: self.position().time }
    }

    /// Adds these actions to the user's last one when playback gets to `at`. Without beats, it skips there.
    fn plan_follow_up(&mut self, at: Position, actions: Vec<Action>) {
        self.experiment.follow_up = Some(FollowUp { past: self.session.past(), at, actions, fault: None });
        if !self.moves_by_beats() || self.shows_sequence() {
            self.follow_up();
        }
    }

    /// Where the next follow-up is due, unless the run has changed or the cursor has passed it.
    pub(in crate::model) fn follow_up_position(&self) -> Option<Position> {
        let planned = self.experiment.follow_up.as_ref()?;
        (planned.past == self.session.past() && self.session.event() <= planned.at.event)
            .then_some(planned.at)
    }

    /// Performs the follow-up. Returns [`Next::End`] if the scene has no beat for it.
    pub(in crate::model) fn follow_up(&mut self) -> Next {
        let Some(FollowUp { at, actions, .. }) = self.experiment.follow_up.take() else { return Next::End };
        self.session.seek(at.event);
        let mut before = None;
        for action in actions {
            let sim = self.session.history().sim().clone();
            if self.session.act(at.time, &[action]).is_ok() {
                self.session.join_last_actions();
                // The first screen goes straight on to the failover.
                before = (!self.welcome).then_some(sim);
                if let Some(last) = self.experiment.moves.last_mut() {
                    last.disturbs |= action.is_fault();
                    last.needs_result = true;
                }
            }
        }
        let Some(before) = before else { return Next::End };
        self.player.jump(self.session.now());
        let was_stepping = self.reel.stepping;
        self.show_action(before);
        self.reel.stepping = was_stepping;
        if self.reel.is_moving() { Next::Started } else { Next::End }
    }
}
