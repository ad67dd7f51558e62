//! The controller's connection to each broker: a queue with one request in flight at a time.
//!
//! A failed request is retried after 100 ms until the broker responds or is removed. A slow broker therefore does not
//! block the others, but may receive stale requests for a long time.
//! Source: `ControllerChannelManager`, `RequestSendThread`.
//!
//! Left out: connection setup time, metrics.

use crate::id::{Correlation, NodeId};
use crate::node::{Out, Timer};
use crate::short::ShortMap;
use crate::time::Span;
use crate::wire::{ControlMessage, Message};
use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use serde::Serialize;

/// `RequestSendThread.backoff`.
const BACKOFF: Span = Span::millis(100);

/// `controller.socket.timeout.ms`.
const SOCKET_TIMEOUT: Span = Span::secs(30);

/// One broker's request queue. Only the first request can be in flight.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct Channel {
    queue: VecDeque<ControlMessage>,
    /// The correlation id of the in-flight request, or `None` during a backoff.
    in_flight: Option<Correlation>,
}

/// The controller's channels, one per broker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ControllerChannelManager {
    channels: ShortMap<NodeId, Channel>,
    /// The last correlation id. It is never reset, so a response on a closed channel matches no request.
    last: Correlation,
}

impl ControllerChannelManager {
    /// Opens a channel unless one already exists.
    pub(crate) fn add_broker(&mut self, broker: NodeId) {
        self.channels.entry(broker).or_default();
    }

    /// Closes a channel and discards its undelivered requests.
    pub(crate) fn remove_broker(&mut self, broker: NodeId, out: &mut Out) {
        if self.channels.remove(&broker).is_some() {
            out.disarm(Timer::ControlRequest(broker));
            out.disarm(Timer::ControlBackoff(broker));
        }
    }

    /// Closes all channels.
    pub(crate) fn shut_down(&mut self, out: &mut Out) {
        let brokers: Vec<NodeId> = self.channels.keys().copied().collect();
        for broker in brokers {
            self.remove_broker(broker, out);
        }
    }

    /// Queues a request, or drops it if the broker has no channel.
    pub(crate) fn send_request(&mut self, broker: NodeId, request: ControlMessage, out: &mut Out) {
        let Some(channel) = self.channels.get_mut(&broker) else { return };
        channel.queue.push_back(request);
        if channel.queue.len() == 1 {
            self.transmit(broker, out);
        }
    }

    /// Completes the in-flight request if this response matches it. Returns whether it matched.
    pub(crate) fn on_response(&mut self, from: NodeId, correlation: Correlation, out: &mut Out) -> bool {
        let Some(channel) = self.channels.get_mut(&from) else { return false };
        if channel.in_flight != Some(correlation) {
            return false;
        }
        channel.queue.pop_front();
        channel.in_flight = None;
        out.disarm(Timer::ControlRequest(from));
        self.transmit(from, out);
        true
    }

    /// Handles a broken connection or a timeout: the request is retried after a backoff.
    pub(crate) fn on_failure(&mut self, broker: NodeId, out: &mut Out) {
        let Some(channel) = self.channels.get_mut(&broker) else { return };
        if channel.in_flight.take().is_some() {
            out.disarm(Timer::ControlRequest(broker));
            out.arm(Timer::ControlBackoff(broker), BACKOFF);
        }
    }

    /// Retries the request once the backoff has elapsed.
    pub(crate) fn on_backoff_over(&mut self, broker: NodeId, out: &mut Out) {
        self.transmit(broker, out);
    }

    fn transmit(&mut self, broker: NodeId, out: &mut Out) {
        let Some(channel) = self.channels.get_mut(&broker) else { return };
        let Some(request) = channel.queue.front() else { return };
        self.last = self.last.next();
        channel.in_flight = Some(self.last);
        out.arm(Timer::ControlRequest(broker), SOCKET_TIMEOUT);
        out.send(broker, self.last, Message::Control(Box::new(request.clone())));
    }
}
