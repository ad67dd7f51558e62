//! A client's connection to one broker: its state, its reconnect backoff and its in-flight requests.
//!
//! Sources: `ClusterConnectionStates`, `InFlightRequests`.
//!
//! Left out: the TCP handshake and `ApiVersions` (a Metadata request replaces both), closing idle connections.

use super::backoff::backoff;
use crate::config::Settings;
use crate::id::Correlation;
use crate::node::Out;
use crate::time::Time;
use alloc::vec::Vec;
use serde::Serialize;

/// The state of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ConnectionState {
    /// Not connected.
    Disconnected {
        /// The end of the reconnect backoff.
        until: Time,
    },
    /// Opened, but no response has arrived yet.
    Connecting,
    /// The broker has responded.
    Ready,
}

/// The reason a request was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Purpose {
    /// Opens the connection, and may double as the pending metadata update.
    Connect {
        /// Whether this request is also the pending metadata update.
        update: bool,
    },
    /// The pending metadata update.
    Metadata,
    /// A request made by the producer or consumer itself.
    Data,
}

/// A request that is awaiting its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct InFlightRequest {
    /// The correlation id.
    pub correlation: Correlation,
    /// The reason the request was sent.
    pub purpose: Purpose,
    /// When the request times out, which also closes the connection.
    pub deadline: Time,
}

/// A connection to one broker.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Connection {
    /// The current state.
    pub state: ConnectionState,
    /// The requests awaiting a response, oldest first.
    pub in_flight: Vec<InFlightRequest>,
    /// The number of disconnections since the connection was last ready.
    pub failures: u32,
    /// The number of failed connection attempts since the connection was last ready.
    pub setup_failures: u32,
    /// The time of the last connection attempt or disconnection.
    pub last_attempt: Time,
}

impl Connection {
    /// A connection that has never been opened.
    pub(crate) const NEW: Connection = Connection {
        state: ConnectionState::Disconnected { until: Time::ZERO },
        in_flight: Vec::new(),
        failures: 0,
        setup_failures: 0,
        last_attempt: Time::ZERO,
    };

    /// Whether another request may be sent.
    pub fn can_send(&self, max_in_flight: u32) -> bool {
        self.state == ConnectionState::Ready && (self.in_flight.len() as u32) < max_in_flight
    }

    /// Whether a connection attempt is allowed now.
    pub(crate) fn can_connect(&self, now: Time) -> bool {
        matches!(self.state, ConnectionState::Disconnected { until } if until <= now)
    }

    /// The end of the reconnect backoff, if one is in progress.
    pub(crate) fn backs_off_until(&self, now: Time) -> Option<Time> {
        match self.state {
            ConnectionState::Disconnected { until } if until > now => Some(until),
            ConnectionState::Disconnected { .. } | ConnectionState::Connecting | ConnectionState::Ready => {
                None
            }
        }
    }

    /// Whether a metadata update is in flight on this connection.
    pub(crate) fn awaits_update(&self) -> bool {
        let is_update = |purpose| matches!(purpose, Purpose::Metadata | Purpose::Connect { update: true });
        self.in_flight.iter().any(|request| is_update(request.purpose))
    }

    /// The earliest deadline of any in-flight request.
    pub(crate) fn deadline(&self) -> Option<Time> {
        self.in_flight.iter().map(|request| request.deadline).min()
    }

    /// Marks the connection as ready and resets the failure counts.
    pub(crate) fn become_ready(&mut self) {
        self.state = ConnectionState::Ready;
        self.failures = 0;
        self.setup_failures = 0;
    }

    /// Marks the connection as lost and returns the requests that were in flight. The backoff starts at
    /// `reconnect.backoff.ms` and doubles with every failure.
    pub(crate) fn become_disconnected(
        &mut self,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Vec<InFlightRequest> {
        if self.state == ConnectionState::Connecting {
            self.setup_failures = self.setup_failures.saturating_add(1);
        }
        let wait = backoff(settings.reconnect_backoff, settings.reconnect_backoff_max, self.failures, out);
        self.failures = self.failures.saturating_add(1);
        self.last_attempt = now;
        self.state = ConnectionState::Disconnected { until: now + wait };
        core::mem::take(&mut self.in_flight)
    }
}
