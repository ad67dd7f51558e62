//! Allows one outstanding request per destination and backs off after each failure.
//!
//! This module does not inspect requests. Invariants: a response is accepted only if it matches the outstanding
//! request; a role change drops all outstanding requests, so late responses to an earlier role are ignored.
//!
//! There are three kinds of backoff. After an error, the wait is `controller.quorum.retry.backoff.ms`. An unreachable
//! node is retried after 50 ms, doubling up to 500 ms with 20% jitter; meanwhile the `NetworkClient` under Kafka's raft
//! client fails requests without sending them, and a role change does not shorten the wait. After a response with no
//! new information, the wait is [`NO_PROGRESS_BACKOFF`].
//!
//! Source: `RequestManager`; `KafkaRaftManager.buildNetworkClient` and `ClusterConnectionStates` for the second kind.
//!
//! Left out: separate connections to the bootstrap servers; only [`ConnectionState::AwaitingBootstrap`] tells them
//! apart. Kafka retries immediately after a response with no new information, thousands of times a second while there
//! is no leader.

use crate::id::{Correlation, NodeId};
use crate::node::{Out, Timer};
use crate::time::{Span, Time};
use crate::wire::Message;
use alloc::vec::Vec;
use serde::Serialize;

/// The backoff after a response that contained no new information.
pub const NO_PROGRESS_BACKOFF: Span = Span::millis(100);

const RECONNECT_BACKOFF: Span = Span::millis(50);
const RECONNECT_BACKOFF_MAX: Span = Span::millis(500);

/// State of the connection to one node. A node that is not listed is ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ConnectionState {
    /// A request may be sent.
    Ready,
    /// A request is in flight; the response must carry this correlation id.
    AwaitingResponse(Correlation),
    /// The last request failed or returned nothing new; the `QuorumBackoff` timer is running.
    BackingOff,
    /// The node was unreachable; the `QuorumBackoff` timer is running and survives role changes.
    Disconnected,
    /// A request is in flight to the leader in its role as a bootstrap server, which Kafka takes for another node.
    AwaitingBootstrap(Correlation),
}

impl ConnectionState {
    /// The correlation id of the request in flight, if any.
    const fn in_flight(self) -> Option<Correlation> {
        match self {
            Self::AwaitingResponse(correlation) | Self::AwaitingBootstrap(correlation) => Some(correlation),
            Self::Ready | Self::BackingOff | Self::Disconnected => None,
        }
    }
}

/// The connections of one replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Connections {
    connections: Vec<Connection>,
    last: Correlation,
}

/// One connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
struct Connection {
    node: NodeId,
    state: ConnectionState,
    /// The number of consecutive connection failures.
    failures: u32,
    /// Whether the current backoff follows a response with no new information, rather than an error.
    is_paused: bool,
}

impl Connections {
    /// State of the connection to `node`.
    pub fn state(&self, node: NodeId) -> ConnectionState {
        self.connections.iter().find(|c| c.node == node).map_or(ConnectionState::Ready, |c| c.state)
    }

    /// Whether a request may be sent to `node` now.
    pub(crate) fn is_ready(&self, node: NodeId) -> bool {
        self.state(node) == ConnectionState::Ready
    }

    /// Whether a request to `node` is in flight.
    pub fn awaits(&self, node: NodeId) -> bool {
        self.state(node).in_flight().is_some()
    }

    /// Whether a response with this correlation id is expected from `node`.
    pub fn expects(&self, node: NodeId, correlation: Correlation) -> bool {
        self.state(node).in_flight() == Some(correlation)
    }

    /// Whether any request is in flight.
    pub(crate) fn has_request_in_flight(&self) -> bool {
        self.connections.iter().any(|c| c.state.in_flight().is_some())
    }

    /// Whether `node` has just responded with no new information. It is reachable, although not ready.
    pub fn is_paused(&self, node: NodeId) -> bool {
        self.paused().any(|paused| paused == node)
    }

    /// Whether any connection except the one to `leader` is paused.
    pub(crate) fn has_pause(&self, leader: Option<NodeId>) -> bool {
        self.paused().any(|paused| Some(paused) != leader)
    }

    fn paused(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.connections
            .iter()
            .filter(|c| c.state == ConnectionState::BackingOff && c.is_paused)
            .map(|c| c.node)
    }

    /// Starts a new incarnation. Correlation ids count up from the start time, so a response to an earlier incarnation
    /// never matches a new request.
    pub(super) fn start_incarnation(&mut self, now: Time) {
        self.last = Correlation(now.0 as u32);
    }

    /// Sends a request on a ready connection and starts its timer.
    #[inline]
    pub(super) fn send(&mut self, to: NodeId, timeout: Span, message: Message, out: &mut Out) {
        self.last = Correlation(self.last.0.wrapping_add(1));
        let correlation = self.last;
        self.of(to).state = ConnectionState::AwaitingResponse(correlation);
        out.send(to, correlation, message);
        out.arm(Timer::QuorumRequest(to), timeout);
    }

    /// Records that the request in flight to `node`, if any, was sent to it as a bootstrap server.
    pub(super) fn mark_as_bootstrap(&mut self, node: NodeId) {
        if let Some(correlation) = self.state(node).in_flight() {
            self.of(node).state = ConnectionState::AwaitingBootstrap(correlation);
        }
    }

    /// Records a response from `node`. The request timer keeps running; see [`Connections::settle`].
    pub(super) fn succeed(&mut self, node: NodeId) {
        let connection = self.of(node);
        connection.state = ConnectionState::Ready;
        connection.failures = 0;
    }

    /// Stops the timer of an answered request, unless a newer request has already reset it.
    pub(super) fn settle(&self, node: NodeId, out: &mut Out) {
        if !self.awaits(node) {
            out.disarm(Timer::QuorumRequest(node));
        }
    }

    /// Records a response from `node` with no new information, and waits for `pause`.
    pub(super) fn pause(&mut self, node: NodeId, pause: Span, out: &mut Out) {
        if pause == Span::ZERO {
            return self.succeed(node);
        }
        self.back_off(node, pause, out);
        self.of(node).is_paused = true;
    }

    /// Records an error response from `node`, and waits for `backoff`.
    pub(super) fn back_off(&mut self, node: NodeId, backoff: Span, out: &mut Out) {
        *self.of(node) =
            Connection { node, state: ConnectionState::BackingOff, failures: 0, is_paused: false };
        out.arm(Timer::QuorumBackoff(node), backoff);
    }

    /// Records that the request failed because `node` was unreachable.
    pub(super) fn disconnect(&mut self, node: NodeId, at_least: Span, out: &mut Out) {
        let connection = self.of(node);
        connection.state = ConnectionState::Disconnected;
        connection.failures += 1;
        let factor = 1 << (connection.failures - 1).min(10);
        let wait = (RECONNECT_BACKOFF * factor).min(RECONNECT_BACKOFF_MAX).max(at_least);
        out.disarm(Timer::QuorumRequest(node));
        out.arm_within(Timer::QuorumBackoff(node), wait - wait / 5..=wait + wait / 5);
    }

    /// Marks the connection as ready after a request timeout or a backoff.
    pub(super) fn make_ready(&mut self, node: NodeId) {
        self.of(node).state = ConnectionState::Ready;
    }

    /// Clears all outstanding requests and pauses.
    pub(super) fn reset(&mut self, out: &mut Out) {
        for connection in &mut self.connections {
            match connection.state {
                ConnectionState::Ready | ConnectionState::Disconnected => continue,
                ConnectionState::AwaitingResponse(_) | ConnectionState::AwaitingBootstrap(_) => {
                    out.disarm(Timer::QuorumRequest(connection.node));
                }
                ConnectionState::BackingOff => out.disarm(Timer::QuorumBackoff(connection.node)),
            }
            connection.state = ConnectionState::Ready;
        }
    }

    fn of(&mut self, node: NodeId) -> &mut Connection {
        let known = self.connections.iter().position(|c| c.node == node);
        let index = known.unwrap_or_else(|| {
            self.connections.push(Connection {
                node,
                state: ConnectionState::Ready,
                failures: 0,
                is_paused: false,
            });
            self.connections.len() - 1
        });
        &mut self.connections[index]
    }
}
