//! What happens to a connection apart from its messages: a broker closes or throttles it, or two timeouts race.
//!
//! Source: `KafkaApis.handleProduceRequest`, `NetworkClient.maybeThrottle`, `handleTimedOutRequests`; KIP-219.
//!
//! Left out: requests that are still travelling when a broker closes the connection are not lost with it.

use super::Sim;
use crate::world::queue::Parcel;
use crate::world::step::Step;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::wire::Message;

/// The most by which Linux extends a wait for sockets (`select_estimate_accuracy`).
const MAX_TIMER_SLACK: Span = Span::millis(100);

/// By how much a timer of length `span` gets ahead of the same timeout at the other end of its connection.
///
/// A leader and a producer both give up on `acks=all` after `request.timeout.ms`. But the producer sleeps in
/// `epoll_wait`, which Linux extends by a thousandth, and then reads responses before it checks timeouts
/// (`NetworkClient.poll`). If the round trip is shorter than that slack, the leader's `REQUEST_TIMED_OUT` comes first,
/// and the producer keeps its connection and its metadata. The slack is taken off the leader's timer, so that client
/// timeouts without such a race stay exact.
pub(super) fn head_start(timer: Timer, span: Span) -> Option<Span> {
    matches!(timer, Timer::DelayedProduce(_)).then(|| (span / 1000).min(MAX_TIMER_SLACK))
}

/// Whether this is a write with `acks=0` on a simulated connection. The connections of real clients are sockets, which
/// their server closes.
pub(super) fn is_one_way_write(parcel: &Parcel) -> bool {
    let Parcel::Message(_, Message::ProduceRequest(request)) = parcel else { return false };
    request.acks == Acks::Zero && !request.from_many
}

impl Sim {
    /// Closes the producer's connection if the broker has refused its write in this step. With `acks=0`, nothing else
    /// tells the producer to refresh its metadata.
    pub(super) fn close_if_refused(&mut self, broker: NodeId, client: NodeId, step: &Step) {
        let is_refusal =
            |note: &Note| matches!(note, Note::ProduceRefused { producer, .. } if *producer == client);
        if step.notes.iter().any(is_refusal) {
            self.disconnect(broker, client, step.event);
        }
    }

    /// Gives a client the `throttle_time_ms` of the response that it is about to receive.
    pub(super) fn report_throttle(&mut self, broker: NodeId, client: NodeId) {
        let Some(load) = self.world.machines.loads.get(&broker) else { return };
        let throttle = load.throttle(client, self.world.now);
        if throttle == Span::ZERO || !self.world.genesis.settings.features.client_waits_out_throttle {
            return;
        }
        let now = self.world.time_at(client);
        let place = self.world.place(client);
        if let Some(process) = self.world.slots.get_mut(place).and_then(|slot| slot.process.as_mut()) {
            process.throttle(broker, now, throttle);
        }
    }
}
