//! A broker's channel to the active controller. It sends one request at a time and retries until the active controller
//! responds.
//!
//! Source: `NodeToControllerChannelManager`, `NodeToControllerRequestThread`. The channel does not inspect requests.
//! Invariants: at most one request is in flight; the controller's address is looked up only when none is cached, and is
//! dropped on a disconnect or `NOT_CONTROLLER`. The caller never sees those two failures, only a response from the
//! active controller or a timeout. If the controller is cut off without a disconnect, the request waits for the full
//! request timeout.
//!
//! Left out: Kafka polls for a controller every 100 ms while it knows none; here the channel finds out immediately.

use crate::id::{Correlation, NodeId};
use crate::node::{Out, Timer};
use crate::time::{Span, Time};
use crate::wire::{Envelope, Message};
use serde::Serialize;

/// `controller.socket.timeout.ms`, 30000.
const CONTROLLER_SOCKET_TIMEOUT: Span = Span::secs(30);

/// This channel's `reconnect.backoff.ms`: a constant 50.
const RECONNECT_BACKOFF: Span = Span::millis(50);

/// A channel from a broker to the active controller.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct ControllerChannel {
    timer: Timer,
    retry_timeout: Span,
    /// How long one attempt waits for its response.
    request_timeout: Span,
    /// `activeControllerAddress`: the destination of requests.
    controller: Option<NodeId>,
    request: Option<Request>,
    next_correlation: Correlation,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Request {
    created: Time,
    message: Message,
    state: RequestState,
}

/// The state of the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
enum RequestState {
    /// Waiting for a controller. The node that just failed is skipped until the backoff ends.
    Queued { failed: Option<NodeId> },
    /// Waiting for the response.
    InFlight { to: NodeId, correlation: Correlation },
}

impl ControllerChannel {
    /// Creates a channel that uses `timer` and abandons a request `retry_timeout` after it was created.
    pub(crate) const fn new(timer: Timer, retry_timeout: Span) -> ControllerChannel {
        ControllerChannel {
            timer,
            retry_timeout,
            request_timeout: retry_timeout,
            controller: None,
            request: None,
            next_correlation: Correlation(0),
        }
    }

    /// The same channel, except that an attempt always waits for the whole socket timeout.
    pub(super) const fn with_socket_timeout(mut self) -> ControllerChannel {
        self.request_timeout = CONTROLLER_SOCKET_TIMEOUT;
        self
    }

    /// Called at process start. Correlation ids count up from the current microsecond, so a response to an earlier
    /// incarnation of this broker never matches a new request. TCP would have dropped it with the connection.
    pub(crate) const fn open(&mut self, now: Time) {
        self.next_correlation = Correlation(now.0 as u32);
    }

    /// Whether a request is queued or in flight.
    pub(crate) const fn is_busy(&self) -> bool {
        self.request.is_some()
    }

    /// Whether a request has been sent and awaits its response.
    pub(super) const fn is_in_flight(&self) -> bool {
        matches!(self.request, Some(Request { state: RequestState::InFlight { .. }, .. }))
    }

    /// Caches `known` as the destination of the next request, however much later that is sent.
    pub(super) const fn cache_controller(&mut self, known: Option<NodeId>) {
        self.controller = known;
    }

    /// The controller that this channel currently sends to.
    pub(crate) const fn controller(&self) -> Option<NodeId> {
        self.controller
    }

    /// Sends `message` to the controller as soon as there is one. `known` is the quorum leader known to this broker.
    ///
    /// # Panics
    /// If the channel is busy.
    pub(crate) fn send(&mut self, now: Time, known: Option<NodeId>, message: Message, out: &mut Out) {
        assert!(!self.is_busy(), "the previous request is still pending: {:?}", self.request);
        self.request = Some(Request { created: now, message, state: RequestState::Queued { failed: None } });
        self.maybe_send(now, known, out);
    }

    /// Called when the broker learns of a new quorum leader or loses the current one.
    pub(crate) fn on_controller(&mut self, now: Time, known: Option<NodeId>, out: &mut Out) {
        self.maybe_send(now, known, out);
    }

    /// Handles the channel's timer. Returns whether the request was abandoned.
    pub(crate) fn on_timer(&mut self, now: Time, known: Option<NodeId>, out: &mut Out) -> bool {
        let Some(request) = &mut self.request else {
            return false;
        };
        if matches!(request.state, RequestState::InFlight { .. }) {
            self.controller = None;
        }
        if now.since(request.created) >= self.retry_timeout {
            self.request = None;
            return true;
        }
        request.state = RequestState::Queued { failed: None };
        self.maybe_send(now, known, out);
        false
    }

    /// Handles a response. Returns whether it matches the request and came from the active controller.
    pub(crate) fn on_response(
        &mut self,
        now: Time,
        envelope: &Envelope,
        not_controller: bool,
        out: &mut Out,
    ) -> bool {
        let answered = RequestState::InFlight { to: envelope.from, correlation: envelope.correlation };
        if self.request.as_ref().is_none_or(|request| request.state != answered) {
            return false;
        }
        if not_controller {
            self.requeue(now, envelope.from, out);
            return false;
        }
        self.request = None;
        out.disarm(self.timer);
        true
    }

    /// Handles a broken connection to `node`.
    pub(crate) fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        let in_flight = self.request.as_ref().map(|request| request.state);
        if matches!(in_flight, Some(RequestState::InFlight { to, .. }) if to == node) {
            self.requeue(now, node, out);
        }
    }

    /// Drops the request.
    pub(crate) fn close(&mut self, out: &mut Out) {
        if self.request.take().is_some() {
            out.disarm(self.timer);
        }
    }

    fn requeue(&mut self, now: Time, failed: NodeId, out: &mut Out) {
        self.controller = None;
        if let Some(request) = &mut self.request {
            request.state = RequestState::Queued { failed: Some(failed) };
            let left = self.retry_timeout - now.since(request.created);
            out.arm(self.timer, left.min(RECONNECT_BACKOFF));
        }
    }

    fn maybe_send(&mut self, now: Time, known: Option<NodeId>, out: &mut Out) {
        let Some(request) = &mut self.request else {
            return;
        };
        let RequestState::Queued { failed } = request.state else {
            return;
        };
        let Some(to) = self.controller.or(known) else {
            if failed.is_none() {
                out.arm(self.timer, self.retry_timeout - now.since(request.created));
            }
            return;
        };
        if failed == Some(to) {
            return;
        }
        let correlation = self.next_correlation;
        self.next_correlation = Correlation(correlation.0.wrapping_add(1));
        self.controller = Some(to);
        request.state = RequestState::InFlight { to, correlation };
        out.send(to, correlation, request.message.clone());
        out.arm(self.timer, self.request_timeout.min(CONTROLLER_SOCKET_TIMEOUT));
    }
}
