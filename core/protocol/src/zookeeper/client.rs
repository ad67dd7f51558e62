//! A ZooKeeper client: one session and one connection at a time, to any member that accepts it.
//!
//! The client has two callers that do not block each other: the broker and its controller. Each caller's requests are
//! sent in order, with at most `zookeeper.max.in.flight.requests` in flight, and are queued while there is no
//! connection. Requests left unanswered by a broken connection are resent on the next one, as in
//! `KafkaZkClient.retryRequestsUntilConnected`. A retried create may therefore find its own znode (`NODEEXISTS`, owned
//! by this session), and a retried conditional write its own new version (`BADVERSION`).
//!
//! The client learns that its session has expired only when it reaches a member again. It then fails all outstanding
//! requests with `SESSIONEXPIRED` and immediately requests a new session, as Kafka does.
//!
//! Source: ZooKeeper's `ClientCnxn.SendThread`, `StaticHostProvider`; Kafka's `ZooKeeperClient`, `KafkaZkClient`.
//!
//! Left out: read-only mode, authentication, chroot.

use super::pending::{PendingRequests, WatchSet};
use super::stream::Stream;
use crate::alarms::Alarms;
use crate::config::Settings;
use crate::id::{NodeId, NodeList};
use crate::node::{Out, Subsystem, Timer};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::{Envelope, Message, WatchKind, ZkReply, ZkRequest, ZooKeeperMessage};
use crate::znode::{EventType, Path, SessionId, ZooKeeperError, Zxid};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The maximum delay before a previously connected client reconnects (`ClientCnxn.startConnect`).
const RECONNECT_PAUSE: Span = Span::secs(1);
/// The extra delay after every member has been tried without success (`HostProvider.next`).
const ROUND_PAUSE: Span = Span::secs(1);

/// The caller that a request is sent for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Caller {
    /// The broker.
    Broker,
    /// The broker's controller.
    Controller,
}

/// An event that the client reports to its owner.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ClientEvent {
    /// A member has accepted the session.
    Connected {
        /// The session id.
        session: SessionId,
        /// Whether the session is new, so ephemeral znodes and watches must be created.
        is_new: bool,
    },
    /// The connection broke. The session may still be alive.
    Disconnected,
    /// The session expired, along with its ephemeral znodes and watches. This event precedes the `SessionExpired`
    /// responses to outstanding requests and the next session's `Connected`.
    Expired,
    /// A watch fired and has been removed.
    Watch(Path, EventType),
    /// Every request of one [`ZooKeeperClient::ask`] call has been answered.
    Answer(Caller, u32, Vec<Result<ZkReply, ZooKeeperError>>),
    /// The session was closed gracefully, or no member could be notified.
    Closed,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
enum Connection {
    /// The client has not started or has been closed.
    None,
    /// Backing off before the next attempt.
    Pausing,
    /// Waiting for a member to accept the connection.
    Connecting { to: NodeId, since: Time, stream: Stream },
    /// A member has accepted the session.
    Connected { to: NodeId, heard: Time, said: Time, stream: Stream },
}

/// A broker's ZooKeeper client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ZooKeeperClient {
    /// The ensemble members, in the order they are tried.
    members: NodeList,
    /// The index of the next member to try.
    next: u32,
    /// The number of members tried since the last connection, including the member it was connected to.
    tried: u32,
    settings: Arc<Settings>,
    connection: Connection,
    connections: u32,
    was_connected: bool,
    closing: bool,
    session: Option<SessionId>,
    /// The negotiated session timeout.
    timeout: Span,
    last_zxid: Zxid,
    pending: PendingRequests,
    watches: WatchSet,
    alarms: Alarms,
}

impl ZooKeeperClient {
    /// Creates a client that has not started yet.
    pub fn new(members: NodeList, settings: Arc<Settings>) -> ZooKeeperClient {
        ZooKeeperClient {
            members,
            next: 0,
            tried: 0,
            timeout: settings.zookeeper_session_timeout,
            settings,
            connection: Connection::None,
            connections: 0,
            was_connected: false,
            closing: false,
            session: None,
            last_zxid: Zxid(0),
            pending: PendingRequests::default(),
            watches: WatchSet::default(),
            alarms: Alarms::default(),
        }
    }

    /// Starts the client and requests a session from a random member.
    pub fn boot(&mut self, now: Time, out: &mut Out) {
        // Seed connection numbers from the clock, like TCP's initial sequence numbers, to distinguish this incarnation
        // from earlier ones. Otherwise a member that was paused could treat the first message as a duplicate, or
        // respond to the earlier incarnation.
        self.connections = now.as_millis() as u32;
        self.begin(now, out);
        self.set_alarms(now, out);
    }

    /// Whether this message is for the client.
    pub(crate) fn handles_message(message: &Message) -> bool {
        matches!(message.part(), Subsystem::ZooKeeperClient)
    }

    /// Whether this timer belongs to the client.
    pub(crate) const fn handles(timer: Timer) -> bool {
        matches!(timer.part(), Subsystem::ZooKeeperClient)
    }

    /// The session, from its first connection until the client knows that it has expired.
    pub const fn session(&self) -> Option<SessionId> {
        self.session
    }

    /// Whether the client is connected to a member that accepted its session.
    pub const fn is_connected(&self) -> bool {
        matches!(self.connection, Connection::Connected { .. })
    }

    /// The member that the client is connected or connecting to.
    pub(crate) const fn member(&self) -> Option<NodeId> {
        match self.connection {
            Connection::None | Connection::Pausing => None,
            Connection::Connecting { to, .. } | Connection::Connected { to, .. } => Some(to),
        }
    }

    /// Whether the client has an exists watch on this missing znode.
    pub fn awaits_creation(&self, path: Path) -> bool {
        self.watches.contains(path, WatchKind::Exists)
    }

    /// The number of unanswered requests.
    pub fn waiting(&self) -> u32 {
        self.pending.waiting()
    }

    /// Sends requests. Once all are answered, the responses are returned in one [`ClientEvent::Answer`] with this
    /// `tag`. Each caller's responses arrive in request order. An empty list completes at the next event.
    pub fn ask(&mut self, now: Time, asker: Caller, tag: u32, requests: Vec<ZkRequest>, out: &mut Out) {
        self.pending.push(asker, tag, requests);
        self.send_pending(now, out);
        self.set_alarms(now, out);
    }

    /// Closes the session gracefully, which deletes its ephemeral znodes immediately. [`ClientEvent::Closed`] follows.
    pub fn close(&mut self, now: Time, out: &mut Out) -> Vec<ClientEvent> {
        self.closing = true;
        let mut events = Vec::new();
        match (&mut self.connection, self.session) {
            (Connection::Connected { to, said, stream, .. }, Some(session)) => {
                *said = now;
                stream.send(*to, ZooKeeperMessage::CloseSession(session), out);
            }
            _ => self.end(&mut events),
        }
        self.set_alarms(now, out);
        events
    }

    /// Handles a message from a member.
    pub fn on_message(&mut self, now: Time, envelope: Envelope, out: &mut Out) -> Vec<ClientEvent> {
        let mut events = Vec::new();
        let Message::ZooKeeper(message) = envelope.message else { return events };
        let Some(stream) = self.stream_of(envelope.from) else { return events };
        if !stream.is_of(envelope.correlation) {
            return events;
        }
        if *message == ZooKeeperMessage::Closed {
            self.was_connected = true;
            self.on_connection_lost(now, false, out, &mut events);
        } else {
            stream.arrived(envelope.correlation, *message);
        }
        while let Some(message) = self.stream_of(envelope.from).and_then(Stream::take) {
            self.on_ordered(now, envelope.from, message, out, &mut events);
        }
        self.send_pending(now, out);
        self.pending.drain_empty(&mut events);
        self.set_alarms(now, out);
        events
    }

    /// Handles a broken connection to this node.
    pub fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) -> Vec<ClientEvent> {
        let mut events = Vec::new();
        if self.member() == Some(node) {
            self.on_connection_lost(now, false, out, &mut events);
            self.set_alarms(now, out);
        }
        events
    }

    /// Handles one of the client's timers.
    pub fn on_timer(&mut self, now: Time, timer: Timer, out: &mut Out) -> Vec<ClientEvent> {
        let mut events = Vec::new();
        self.alarms.fired(timer);
        match timer {
            Timer::ZooKeeperReconnect => self.connect(now, out),
            Timer::ZooKeeperPing => self.ping(now, out),
            _ => {
                if let Some(member) = self.member() {
                    out.note(Note::MemberSilent { member });
                }
                self.on_connection_lost(now, true, out, &mut events);
            }
        }
        self.set_alarms(now, out);
        events
    }

    fn stream_of(&mut self, from: NodeId) -> Option<&mut Stream> {
        match &mut self.connection {
            Connection::Connecting { to, stream, .. } | Connection::Connected { to, stream, .. } => {
                (*to == from).then_some(stream)
            }
            Connection::None | Connection::Pausing => None,
        }
    }

    fn on_ordered(
        &mut self,
        now: Time,
        from: NodeId,
        message: ZooKeeperMessage,
        out: &mut Out,
        events: &mut Vec<ClientEvent>,
    ) {
        self.was_connected = true;
        if let Connection::Connected { heard, .. } = &mut self.connection {
            *heard = now;
        }
        match message {
            ZooKeeperMessage::ConnectResponse { session, timeout } => {
                self.on_connect_response(now, from, session, timeout, out, events);
            }
            ZooKeeperMessage::Responses(answers, zxid) => {
                self.last_zxid = self.last_zxid.max(zxid);
                self.pending.answered(answers, &mut self.watches, events);
            }
            ZooKeeperMessage::WatchEvent(path, event) => {
                self.watches.fired(path, event);
                events.push(ClientEvent::Watch(path, event));
            }
            ZooKeeperMessage::SessionClosed => self.end(events),
            // A pong only shows that the member is alive. The other messages are never sent to a client.
            ZooKeeperMessage::Pong
            | ZooKeeperMessage::ConnectRequest { .. }
            | ZooKeeperMessage::Ping(_)
            | ZooKeeperMessage::Requests(..)
            | ZooKeeperMessage::SetWatches(..)
            | ZooKeeperMessage::CloseSession(_)
            | ZooKeeperMessage::Closed
            | ZooKeeperMessage::Peer(_)
            | ZooKeeperMessage::Forward(_)
            | ZooKeeperMessage::Touch(_)
            | ZooKeeperMessage::Revalidate(_)
            | ZooKeeperMessage::Revalidated(..) => {}
        }
    }

    fn on_connect_response(
        &mut self,
        now: Time,
        from: NodeId,
        session: SessionId,
        timeout: Span,
        out: &mut Out,
        events: &mut Vec<ClientEvent>,
    ) {
        let Connection::Connecting { stream, .. } = &mut self.connection else { return };
        if session == SessionId(0) {
            self.expire(now, out, events);
            return;
        }
        let mut stream = core::mem::take(stream);
        let is_new = self.session != Some(session);
        if !self.watches.is_empty() {
            let lost = ZooKeeperMessage::SetWatches(self.watches.all(), self.last_zxid);
            stream.send(from, lost, out);
        }
        self.session = Some(session);
        self.timeout = timeout;
        self.tried = 1;
        self.connection = Connection::Connected { to: from, heard: now, said: now, stream };
        events.push(ClientEvent::Connected { session, is_new });
    }

    /// Handles session expiry and immediately requests a new session (`ZooKeeperClient.reinitialize`).
    fn expire(&mut self, now: Time, out: &mut Out, events: &mut Vec<ClientEvent>) {
        if let Some(session) = self.session.take() {
            out.note(Note::SessionExpiryLearned { session });
        }
        self.watches = WatchSet::default();
        self.last_zxid = Zxid(0);
        events.push(ClientEvent::Expired);
        self.pending.fail_all(ZooKeeperError::SessionExpired, events);
        self.close_connection(out);
        if self.closing {
            self.end(events);
        } else {
            self.begin(now, out);
        }
    }

    /// Shuts the client down.
    fn end(&mut self, events: &mut Vec<ClientEvent>) {
        self.connection = Connection::None;
        self.session = None;
        self.closing = true;
        self.watches = WatchSet::default();
        self.pending.fail_all(ZooKeeperError::SessionExpired, events);
        events.push(ClientEvent::Closed);
    }

    /// Starts over like a new `ZooKeeper` object: shuffles the members and connects without delay.
    fn begin(&mut self, now: Time, out: &mut Out) {
        let mut rest = self.members;
        let mut shuffled = NodeList::EMPTY;
        while let Some(&id) = rest.as_slice().get(out.pick(rest.len()) as usize) {
            shuffled.push(id);
            rest = rest.without(id);
        }
        self.members = shuffled;
        self.next = 0;
        self.tried = 0;
        self.was_connected = false;
        self.timeout = self.settings.zookeeper_session_timeout;
        self.connect(now, out);
    }

    fn connect(&mut self, now: Time, out: &mut Out) {
        let Some(&to) = self.members.as_slice().get(self.next as usize) else { return };
        self.next = (self.next + 1) % self.members.len();
        self.tried += 1;
        self.connections = self.connections.wrapping_add(1);
        let mut stream = Stream::new(self.connections);
        let request = ZooKeeperMessage::ConnectRequest {
            session: self.session.unwrap_or_default(),
            timeout: self.settings.zookeeper_session_timeout,
            last_zxid: self.last_zxid,
        };
        stream.send(to, request, out);
        self.connection = Connection::Connecting { to, since: now, stream };
    }

    /// Handles a lost or abandoned connection. The session may still be alive.
    fn on_connection_lost(
        &mut self,
        now: Time,
        notify_member: bool,
        out: &mut Out,
        events: &mut Vec<ClientEvent>,
    ) {
        if notify_member {
            self.close_connection(out);
        }
        if self.is_connected() {
            events.push(ClientEvent::Disconnected);
        }
        self.pending.connection_lost();
        if self.closing {
            return self.end(events);
        }
        self.connection = Connection::Pausing;
        let max = if self.was_connected { RECONNECT_PAUSE } else { Span::ZERO };
        let round = self.tried > 0 && self.tried.is_multiple_of(self.members.len());
        let pause = if round { ROUND_PAUSE } else { Span::ZERO };
        if max == Span::ZERO && pause == Span::ZERO {
            return self.connect(now, out);
        }
        let drawn = Span::micros(u64::from(out.pick(max.0 as u32 + 1)));
        self.alarms.set(Timer::ZooKeeperReconnect, Some(now + pause + drawn), now, out);
    }

    fn close_connection(&mut self, out: &mut Out) {
        match &self.connection {
            Connection::Connecting { to, stream, .. } | Connection::Connected { to, stream, .. } => {
                stream.close(*to, out);
            }
            Connection::None | Connection::Pausing => {}
        }
    }

    fn ping(&mut self, now: Time, out: &mut Out) {
        let session = self.session.unwrap_or_default();
        if let Connection::Connected { to, said, stream, .. } = &mut self.connection {
            *said = now;
            stream.send(*to, ZooKeeperMessage::Ping(session), out);
        }
    }

    fn send_pending(&mut self, now: Time, out: &mut Out) {
        let max = self.settings.zookeeper_max_in_flight_requests;
        let session = self.session.unwrap_or_default();
        let Connection::Connected { to, said, stream, .. } = &mut self.connection else { return };
        if self.closing {
            return;
        }
        if let Some(requests) = self.pending.next_batch(max) {
            *said = now;
            stream.send(*to, ZooKeeperMessage::Requests(session, requests), out);
        }
    }

    /// Source: `ClientCnxn`. readTimeout is two thirds of the session timeout, a ping is due after half of that, and
    /// the connect timeout is the session timeout divided by the number of members.
    fn set_alarms(&mut self, now: Time, out: &mut Out) {
        let (timeout, ping) = match &self.connection {
            Connection::None | Connection::Pausing => (None, None),
            Connection::Connecting { since, .. } => {
                (Some(*since + self.timeout / u64::from(self.members.len())), None)
            }
            Connection::Connected { heard, said, .. } => {
                (Some(*heard + self.timeout * 2 / 3), Some(*said + self.timeout / 3))
            }
        };
        self.alarms.set(Timer::ZooKeeperTimeout, timeout, now, out);
        self.alarms.set(Timer::ZooKeeperPing, ping, now, out);
        if !matches!(self.connection, Connection::Pausing) {
            self.alarms.set(Timer::ZooKeeperReconnect, None, now, out);
        }
    }
}
