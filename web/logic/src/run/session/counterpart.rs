//! Finds the message that takes the place of another run's, so that dropping or delaying it can be repeated.

use super::Session;
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, PacketId, StepId};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::message_description::MessageDescription;

/// How much earlier or later than in the other run the message may be in flight.
pub(super) const LEEWAY: Span = Span::millis(500);
/// The most events that are searched.
const MAX_EVENTS: u32 = 5000;

impl Session {
    /// Moves forward to where a message like this one is in flight, as near to `time` as possible. Returns the action on
    /// that message.
    pub(super) fn seek_counterpart(
        &mut self,
        action: Action,
        message: &MessageDescription<'_>,
        time: Time,
    ) -> Option<Action> {
        let (event, id) = self.find_counterpart(message, time)?;
        self.history.seek(event);
        match action {
            Action::Deliver(_) => Some(Action::Deliver(id)),
            Action::Drop(_) => Some(Action::Drop(id)),
            Action::Duplicate(_) => Some(Action::Duplicate(id)),
            Action::Delay(_, by) => Some(Action::Delay(id, by)),
            _ => None,
        }
    }

    /// The message that was sent nearest in time, and the event after which to act on it.
    fn find_counterpart(&self, message: &MessageDescription<'_>, time: Time) -> Option<(StepId, PacketId)> {
        let mut future = Replay::new(self.history.sim().clone());
        let mut best: Option<(u64, StepId, PacketId)> = None;
        for _ in 0..MAX_EVENTS {
            let sim = future.sim();
            for (id, packet) in sim.packets().filter(|(_, packet)| !packet.lost) {
                let other = MessageDescription::of(packet);
                let distance = other.sent_at.0.abs_diff(message.sent_at.0);
                let is_better =
                    best.is_none_or(
                        |(least, _, known)| {
                            if known == id { sim.now() <= time } else { distance < least }
                        },
                    );
                if is_better && is_alike(message, &other) {
                    best = Some((distance, future.event(), id));
                }
            }
            if sim.now() > time + LEEWAY || !future.advance_or_simulate(&self.history) {
                break;
            }
        }
        best.map(|(_, event, id)| (event, id))
    }
}

/// Whether two messages have the same purpose. A client talks to whichever server has the role that it needs.
fn is_alike(one: &MessageDescription<'_>, other: &MessageDescription<'_>) -> bool {
    let has_client = one.from.is_client() || one.to.is_client();
    let is_same =
        |one: NodeId, other: NodeId| one == other || (has_client && !one.is_client() && !other.is_client());
    (one.api, one.request) == (other.api, other.request)
        && is_same(one.from, other.from)
        && is_same(one.to, other.to)
}
