//! A client's connections and metadata updates, shared by producers and consumers.
//!
//! This module knows nothing about batches or positions. It sends requests and reports which ones failed. Invariants: a
//! request is in flight on exactly one connection until it gets a response, times out or is disconnected; any other
//! response is ignored; a request timeout closes the connection.
//! Sources: `NetworkClient` and its `DefaultMetadataUpdater`, KIP-899 and KIP-1102 (rebootstrap).
//!
//! Left out: separate bootstrap addresses (they are broker ids here, although Kafka uses separate connections for
//! them); `metadata.recovery.strategy` is `rebootstrap` in every release. A client notices a timeout at once, where
//! Kafka can sleep through it; that is simulated only for a producer whose previous write has timed out.

use super::backoff::backoff;
use super::connection::{Connection, ConnectionState, InFlightRequest, Purpose};
use super::metadata::Metadata;
use crate::alarms::Alarms;
use crate::config::Settings;
use crate::id::{Correlation, NodeId, NodeList, NodeVec, Text};
use crate::node::{Out, Timer};
use crate::short::ShortMap;
use crate::time::{Span, Time};
use crate::wire::{Envelope, Message};
use alloc::vec::Vec;
use serde::Serialize;

/// How a response was classified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// No request matches: the response is late, duplicated, or from a closed connection.
    Unexpected,
    /// The response completed a connection attempt.
    Connected,
    /// The pending metadata update.
    Metadata,
    /// A response for the producer or consumer itself.
    Data,
}

/// A client's network layer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct NetworkClient {
    /// The cached cluster metadata.
    pub metadata: Metadata,
    /// One connection for each broker that the client has contacted.
    pub connections: ShortMap<NodeId, Connection>,
    /// The armed timers.
    pub alarms: Alarms,
    bootstrap: NodeList,
    next_correlation: Correlation,
    /// When the current attempt to fetch metadata began.
    update_since: Option<Time>,
    /// Whether the client has rebootstrapped and knows only the bootstrap servers.
    has_rebootstrapped: bool,
    /// Whether the latest metadata came from a broker that knew no topic yet, and may not have known every broker.
    has_early_metadata: bool,
    /// The end of each broker's latest throttle.
    throttles: ShortMap<NodeId, Time>,
    /// The requests whose timeout has passed while the client sleeps, at most one per broker.
    overdue: ShortMap<NodeId, Correlation>,
}

/// `metadata.recovery.rebootstrap.trigger.ms`: how long the client tries the known brokers for metadata before it falls
/// back to the bootstrap servers (KIP-1102).
const REBOOTSTRAP_TRIGGER: Span = Span::secs(300);

impl NetworkClient {
    /// Called at process start. Correlation ids start from the current time in microseconds, so a response to a
    /// previous incarnation cannot match a new request. With TCP, such a response would be lost with its connection.
    pub(crate) const fn open(&mut self, now: Time) {
        let apart = self.next_correlation.0 & (1 << 31);
        self.next_correlation = Correlation((now.0 as u32).wrapping_add(1).wrapping_add(apart));
    }

    /// Uses a separate range of correlation ids, for a second client in the same process.
    pub(crate) const fn set_apart(&mut self) {
        self.next_correlation = Correlation(1 << 31);
    }

    /// Whether `envelope` is the response to an in-flight request.
    pub(crate) fn waits_for(&self, envelope: &Envelope) -> bool {
        let connection = self.connections.get(&envelope.from);
        connection.is_some_and(|connection| {
            connection.in_flight.iter().any(|asked| asked.correlation == envelope.correlation)
        })
    }

    /// Creates a client with the given bootstrap servers and topics of interest.
    pub fn new(bootstrap: NodeList, wanted: Vec<Text>) -> NetworkClient {
        NetworkClient {
            metadata: Metadata::new(bootstrap, wanted),
            connections: ShortMap::new(),
            alarms: Alarms::default(),
            bootstrap,
            next_correlation: Correlation(1),
            update_since: None,
            has_rebootstrapped: false,
            has_early_metadata: false,
            throttles: ShortMap::new(),
            overdue: ShortMap::new(),
        }
    }

    /// Whether a request can be sent to `node` now. If `node` is disconnected, connects as soon as the backoff allows
    /// (`ready`).
    pub(crate) fn ready(&mut self, node: NodeId, settings: &Settings, now: Time, out: &mut Out) -> bool {
        if self.can_send(node, settings) {
            return true;
        }
        if self.connection(node).can_connect(now) {
            self.connect(node, false, settings, now, out);
        }
        false
    }

    /// Whether a request can be sent to `node` now.
    pub fn can_send(&self, node: NodeId, settings: &Settings) -> bool {
        let max = settings.max_in_flight_requests_per_connection;
        self.connections.get(&node).is_some_and(|connection| connection.can_send(max))
    }

    /// Whether the connection to `node` is in its reconnect backoff.
    pub fn backs_off(&self, node: NodeId, now: Time) -> bool {
        self.connections.get(&node).is_some_and(|connection| connection.backs_off_until(now).is_some())
    }

    /// Holds back produce and fetch requests to `node` for `time`, and stops the timeouts of the requests in flight
    /// meanwhile (`maybeThrottle`). Group requests continue, because Kafka sends them on a connection of their own.
    pub(crate) fn throttle(&mut self, node: NodeId, now: Time, time: Span) {
        let previous_end = self.throttled_until(node, now).unwrap_or(now);
        let end = previous_end.max(now + time);
        self.throttles.insert(node, end);
        for request in &mut self.connection(node).in_flight {
            request.deadline += end.since(previous_end);
        }
    }

    /// The end of the throttle by `node`, if one is in progress.
    pub(super) fn throttled_until(&self, node: NodeId, now: Time) -> Option<Time> {
        self.throttles.get(&node).copied().filter(|&end| end > now)
    }

    /// Sends a request. It either gets a response or is returned as failed by [`NetworkClient::disconnect`].
    pub(crate) fn send(
        &mut self,
        node: NodeId,
        message: Message,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Correlation {
        self.request(node, message, Purpose::Data, settings.request_timeout, now, out)
    }

    /// Like `send`, for a request that may take longer than `request.timeout.ms`.
    pub(crate) fn send_within(
        &mut self,
        node: NodeId,
        message: Message,
        timeout: Span,
        now: Time,
        out: &mut Out,
    ) -> Correlation {
        self.request(node, message, Purpose::Data, timeout, now, out)
    }

    /// Sends a request that has no response (`acks=0`).
    pub(crate) fn send_one_way(&mut self, node: NodeId, message: Message, out: &mut Out) {
        let correlation = self.take_correlation();
        out.send(node, correlation, message);
    }

    fn request(
        &mut self,
        node: NodeId,
        message: Message,
        purpose: Purpose,
        timeout: Span,
        now: Time,
        out: &mut Out,
    ) -> Correlation {
        let correlation = self.take_correlation();
        let deadline = now + timeout;
        self.connection(node).in_flight.push(InFlightRequest { correlation, purpose, deadline });
        out.send(node, correlation, message);
        correlation
    }

    fn take_correlation(&mut self) -> Correlation {
        let correlation = self.next_correlation;
        self.next_correlation = Correlation(correlation.0.wrapping_add(1));
        correlation
    }

    fn connection(&mut self, node: NodeId) -> &mut Connection {
        self.connections.entry(node).or_insert(Connection::NEW)
    }

    fn connect(&mut self, node: NodeId, update: bool, settings: &Settings, now: Time, out: &mut Out) {
        let initial = settings.socket_connection_setup_timeout;
        let max = settings.socket_connection_setup_timeout_max;
        let timeout = backoff(initial, max, self.connection(node).setup_failures, out);
        let connection = self.connection(node);
        connection.state = ConnectionState::Connecting;
        connection.last_attempt = now;
        self.request(node, Message::MetadataRequest, Purpose::Connect { update }, timeout, now, out);
    }

    /// Whether an earlier data request on this connection is still unanswered. Responses arrive in request order, so
    /// the earlier response must have been lost, which TCP allows only when the connection fails.
    pub(crate) fn overtakes(&self, envelope: &Envelope) -> bool {
        let Some(connection) = self.connections.get(&envelope.from) else { return false };
        let mut data = connection.in_flight.iter().filter(|request| request.purpose == Purpose::Data);
        data.position(|request| request.correlation == envelope.correlation).is_some_and(|place| place > 0)
    }

    /// Classifies a response, and applies it if it contains metadata.
    pub(crate) fn on_response(
        &mut self,
        envelope: &Envelope,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Answer {
        let Some(connection) = self.connections.get_mut(&envelope.from) else { return Answer::Unexpected };
        let in_flight = &mut connection.in_flight;
        let Some(index) = in_flight.iter().position(|r| r.correlation == envelope.correlation) else {
            return Answer::Unexpected;
        };
        let request = in_flight.remove(index);
        let Message::MetadataResponse(response) = &envelope.message else {
            return if request.purpose == Purpose::Data { Answer::Data } else { Answer::Unexpected };
        };
        match request.purpose {
            Purpose::Connect { update: false } => {
                connection.become_ready();
                self.metadata.merge(response, out);
                return Answer::Connected;
            }
            Purpose::Connect { update: true } => connection.become_ready(),
            Purpose::Metadata | Purpose::Data => {}
        }
        self.metadata.update(response, settings, now, out);
        self.update_since = None;
        self.has_rebootstrapped = false;
        self.has_early_metadata = response.topics.is_empty();
        Answer::Metadata
    }

    /// Handles the loss of the connection to `node` (`processDisconnection`). Returns the data requests that failed.
    pub(crate) fn disconnect(
        &mut self,
        node: NodeId,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Vec<Correlation> {
        let Some(connection) = self.connections.get(&node) else { return Vec::new() };
        if matches!(connection.state, ConnectionState::Disconnected { .. }) {
            return Vec::new();
        }
        self.close(node, settings, now, out)
    }

    /// Fails every request to `node`, and starts the reconnect backoff. Returns the data requests that failed.
    fn close(&mut self, node: NodeId, settings: &Settings, now: Time, out: &mut Out) -> Vec<Correlation> {
        let failed = self.connection(node).become_disconnected(settings, now, out);
        let was_update =
            failed.iter().any(|r| matches!(r.purpose, Purpose::Metadata | Purpose::Connect { update: true }));
        let is_due = !self.is_updating() && self.metadata.next_update(settings) <= now;
        if was_update || is_due {
            self.metadata.failed_update(settings, now, out);
        }
        // The disconnection may have been caused by stale metadata.
        self.metadata.request_update();
        failed.iter().filter(|r| r.purpose == Purpose::Data).map(|r| r.correlation).collect()
    }

    /// Closes the connection to `node` after a request timeout (`handleTimedOutRequests`). Returns the data requests
    /// that failed.
    pub(crate) fn on_request_timeout(
        &mut self,
        node: NodeId,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Vec<Correlation> {
        self.alarms.fired(Timer::ClientRequest(node));
        let deadline = self.connections.get(&node).and_then(Connection::deadline);
        if deadline.is_some_and(|deadline| deadline <= now) {
            // Even a closed connection can have a request, because a member that leaves its group does not reconnect first.
            return self.close(node, settings, now, out);
        }
        Vec::new()
    }

    /// Postpones an expired timeout until the client wakes. `NetworkClient.poll` sleeps for `request.timeout.ms` after
    /// its latest request, and checks the older requests only then, or when something else wakes it.
    /// Returns whether there is a later request to wait for.
    pub(super) fn sleep_through_timeout(&mut self, node: NodeId, now: Time, out: &mut Out) -> bool {
        let in_flight = &mut self.connection(node).in_flight;
        let [oldest, .., newest] = in_flight[..] else { return false };
        if oldest.deadline > now || newest.deadline <= now {
            return false;
        }
        for request in in_flight {
            request.deadline = request.deadline.max(newest.deadline);
        }
        self.overdue.insert(node, oldest.correlation);
        self.alarms.fired(Timer::ClientRequest(node));
        self.alarms.set(Timer::ClientRequest(node), Some(newest.deadline), now, out);
        true
    }

    /// Whether the client has slept through a timeout.
    pub(super) fn has_overdue_requests(&self) -> bool {
        !self.overdue.is_empty()
    }

    /// Closes the connections whose overdue request is still unanswered. Returns the data requests that failed.
    #[cold]
    pub(super) fn expire_overdue_requests(
        &mut self,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Vec<Correlation> {
        let mut failed = Vec::new();
        for (&node, &correlation) in &core::mem::take(&mut self.overdue) {
            if self.connection(node).in_flight.iter().any(|request| request.correlation == correlation) {
                failed.extend(self.disconnect(node, settings, now, out));
            }
        }
        failed
    }

    /// Whether a metadata update is in flight.
    fn is_updating(&self) -> bool {
        self.connections.values().any(Connection::awaits_update)
    }

    /// Rebootstraps if no metadata has arrived for too long: closes every connection, forgets all leaders and falls
    /// back to the bootstrap servers (`handleRebootstrap`). This stops a consumer's repeated attempts to contact
    /// unreachable leaders from blocking requests to the bootstrap servers. Returns the data requests that failed.
    pub(crate) fn maybe_begin_anew(&mut self, now: Time, out: &mut Out) -> Vec<Correlation> {
        if self.update_since.is_none_or(|since| now.since(since) <= REBOOTSTRAP_TRIGGER) {
            return Vec::new();
        }
        self.update_since = Some(now);
        self.has_rebootstrapped = true;
        self.metadata.begin_anew(self.bootstrap);
        let closed = core::mem::take(&mut self.connections);
        for &node in closed.keys() {
            self.alarms.set(Timer::ClientRequest(node), None, now, out);
            self.alarms.set(Timer::Reconnect(node), None, now, out);
        }
        let failed = closed.into_values().flat_map(|connection| connection.in_flight);
        failed.filter(|request| request.purpose == Purpose::Data).map(|request| request.correlation).collect()
    }

    /// Requests metadata if an update is due and a broker is available (`maybeUpdate`).
    pub(crate) fn maybe_update(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        if self.is_updating() || self.metadata.next_update(settings) > now {
            return;
        }
        self.update_since.get_or_insert(now);
        let Some(node) = self.least_loaded_node(settings, now, out) else { return };
        if self.can_send(node, settings) {
            // The request may have to wait behind others that the broker is not reading yet.
            let throttle = self.throttled_until(node, now).map_or(Span::ZERO, |end| end.since(now));
            let timeout = throttle + settings.request_timeout;
            self.request(node, Message::MetadataRequest, Purpose::Metadata, timeout, now, out);
        } else if self.connection(node).can_connect(now) {
            self.connect(node, true, settings, now, out);
        }
    }

    /// Picks a broker from the latest metadata, or a bootstrap server if none of those brokers is available.
    pub(super) fn least_loaded_node(&self, settings: &Settings, now: Time, out: &mut Out) -> Option<NodeId> {
        let known = self.least_loaded_of(&self.metadata.brokers, settings, now, out);
        match known {
            Some(node) if !self.may_miss_better_broker(node) => Some(node),
            _ => self.least_loaded_of(&self.bootstrap.into(), settings, now, out).or(known),
        }
    }

    /// Whether `node` has failed, and the metadata lacks a broker only because the cluster was still forming. Simulated
    /// clients start a few milliseconds before the brokers know of each other. A real client starts later, knows every
    /// broker, and would try the others before it returns to `node`.
    fn may_miss_better_broker(&self, node: NodeId) -> bool {
        self.has_early_metadata
            && self.connections.get(&node).is_some_and(|connection| connection.failures > 0)
            && self.bootstrap.iter().any(|server| !self.metadata.brokers.contains(server))
    }

    /// Picks the ready node with the fewest in-flight requests, then a connecting node, then the least recently tried
    /// node. Ties go to the first match from a random starting index (`leastLoadedNode`).
    fn least_loaded_of(
        &self,
        nodes: &NodeVec,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Option<NodeId> {
        let offset = out.pick(nodes.len());
        let max = settings.max_in_flight_requests_per_connection;
        let never_used = Connection::NEW;
        let rank = |node: NodeId| {
            let connection = self.connections.get(&node).unwrap_or(&never_used);
            if connection.can_send(max) {
                return Some((0, connection.in_flight.len() as u64));
            }
            match connection.state {
                ConnectionState::Connecting if self.has_rebootstrapped && !connection.awaits_update() => None,
                ConnectionState::Connecting => Some((1, 0)),
                ConnectionState::Disconnected { until } if until <= now => {
                    Some((2, connection.last_attempt.0))
                }
                ConnectionState::Disconnected { .. } | ConnectionState::Ready => None,
            }
        };
        let turned = (0..nodes.len()).map(|i| (i + offset) % nodes.len());
        turned
            .filter_map(|i| nodes.get(i))
            .filter_map(|node| Some((rank(node)?, node)))
            .min_by_key(|&(rank, _)| rank)
            .map(|(_, node)| node)
    }

    /// Arms the network timers: request timeouts, reconnects and the next metadata update.
    pub(crate) fn arm(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let reconnects = self.alarms.timers().any(|timer| matches!(timer, Timer::Reconnect(_)));
        // Reconnect timers sort after request timers, so setting them does not move the cursor's place.
        let mut cursor = 0;
        for (&node, connection) in &self.connections {
            self.alarms.set_next(&mut cursor, (Timer::ClientRequest(node), connection.deadline()), now, out);
            let backoff = connection.backs_off_until(now).or_else(|| self.throttled_until(node, now));
            if reconnects || backoff.is_some() {
                self.alarms.set(Timer::Reconnect(node), backoff, now, out);
            }
        }
        // An overdue update is waiting for a connection, so it needs no timer.
        let due = self.metadata.next_update(settings);
        let next = (due > now && !self.is_updating()).then_some(due);
        self.alarms.set(Timer::MetadataRefresh, next, now, out);
    }
}
