//! What becomes of the messages behind a cut link when their sender closes the connection.
//!
//! The sender's kernel keeps retransmitting them, whether the request has timed out or the process has ended. They
//! arrive if the link heals within [`ORPHAN_LIFETIME`], unless the machine loses power. Such late writes are what
//! KIP-890 guards against. No new connection can be opened through the cut, so a retry that times out is simply gone.
//!
//! Source: `NetworkClient.handleTimedOutRequests`; Linux's `tcp_orphan_retries`, measured with plain sockets on 6.18.
//! Left out: the first message of a kind counts as written to an open connection, even if there was none before the cut.

use super::cut_links::is_disconnect;
use super::{Held, Sim};
use crate::world::Health;
use crate::world::net::Link;
use crate::world::queue::{InFlight, Parcel};
use alloc::vec::Vec;
use kraftscope_protocol::client::connection::ConnectionState;
use kraftscope_protocol::client::network::NetworkClient;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::node::{Subsystem, Timer};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::wire::Message;

/// The time from a closed connection's first unacknowledged message to its last retransmission.
const ORPHAN_LIFETIME: Span = Span::secs(54);

/// One of the connections on a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Connection {
    pub(super) link: Link,
    /// The timeout of a server's requests, which have a connection for each kind. `None` for all other messages.
    timeout: Option<Timer>,
}

impl Connection {
    fn of(packet: &InFlight) -> Connection {
        Connection { link: packet.link(), timeout: timeout_of(packet) }
    }
}

impl Held {
    /// Whether its sender has not closed the connection.
    pub(super) const fn is_open(&self) -> bool {
        self.expires.is_none()
    }
}

impl Sim {
    /// Closes the connection whose request `timer` times out, if a cut link holds that request.
    #[cold]
    pub(super) fn close_timed_out(&mut self, node: NodeId, timer: Timer) {
        self.give_up_expired();
        self.close_connections(|packet| packet.from == node && timeout_of(packet) == Some(timer));
    }

    /// Closes the connections that a simulated client has just given up. The server for real clients has sockets.
    #[cold]
    pub(super) fn close_with_client(&mut self, client: NodeId) {
        let network = match self.world.process(client) {
            _ if self.world.genesis.settings.semantics.is_old() => return,
            Some(Process::Producer(producer)) => &producer.network,
            Some(Process::Consumer(consumer)) => &consumer.network,
            _ => return,
        };
        let own = self.held.iter().filter(|held| held.packet.from == client && held.is_open());
        let mut given_up: Vec<Link> =
            own.filter(|held| has_given_up(network, &held.packet)).map(|held| held.packet.link()).collect();
        given_up.dedup();
        if !given_up.is_empty() {
            self.close_connections(|packet| given_up.contains(&packet.link()));
        }
    }

    /// Closes the connections of a process that has ended.
    pub(super) fn close_with_process(&mut self, node: NodeId, has_power: bool) {
        if has_power && !self.world.genesis.settings.semantics.is_old() {
            self.close_connections(|packet| packet.from == node);
        } else {
            self.stop_retransmitting(node);
        }
    }

    /// Closes the connection of the message that was held last, if its sender ended while it was travelling. A server's
    /// request whose timeout is not known here will also have timed out before it expires.
    pub(super) fn close_if_abandoned(&mut self) {
        if self.world.genesis.settings.semantics.is_old() {
            return;
        }
        let Some(held) = self.held.last_mut() else { return };
        let packet = &held.packet;
        let Some(sender) = self.world.slot(packet.from) else { return };
        let has_ended = sender.health == Health::Down || packet.sent_at < sender.started_at;
        if !sender.powered {
            self.held.pop();
        } else if has_ended || (is_between_brokers(packet) && timeout_of(packet).is_none()) {
            held.expires = Some(packet.sent_at + ORPHAN_LIFETIME);
        }
    }

    /// Closes the connections of the held messages that `is_closed` selects.
    pub(super) fn close_connections(&mut self, is_closed: impl Fn(&InFlight) -> bool) {
        if self.world.genesis.settings.semantics.is_old() {
            return self.held.retain(|held| !is_closed(&held.packet));
        }
        let now = self.world.now;
        let mut expiries = Vec::new();
        self.held.retain_mut(|held| {
            if !held.is_open() || is_disconnect(&held.packet) || !is_closed(&held.packet) {
                return true;
            }
            let connection = Connection::of(&held.packet);
            if self.closed.contains(&connection) {
                return false;
            }
            // The messages are in the order in which they were sent.
            let known = expiries.iter().find(|(other, _)| *other == connection).map(|(_, expiry)| *expiry);
            let expiry = known.unwrap_or(held.packet.sent_at + ORPHAN_LIFETIME);
            if known.is_none() {
                expiries.push((connection, expiry));
            }
            held.expires = Some(expiry);
            now < expiry
        });
        self.closed.extend(expiries.into_iter().map(|(connection, _)| connection));
    }

    /// Discards the messages that their sender's kernel no longer retransmits.
    pub(super) fn give_up_expired(&mut self) {
        let now = self.world.now;
        self.held.retain(|held| held.expires.is_none_or(|expiry| now < expiry));
    }
}

/// The sender's timeout for this packet, if it is a server's request.
fn timeout_of(packet: &InFlight) -> Option<Timer> {
    let Parcel::Message(_, message) = &packet.parcel else { return None };
    Some(match message {
        _ if !message.is_request() || packet.from.is_client() => return None,
        Message::BrokerRegistrationRequest(_) | Message::BrokerHeartbeatRequest(_) => Timer::HeartbeatRequest,
        Message::AssignReplicasToDirsRequest(_) => Timer::DirectoryAssignmentRequest,
        Message::AlterPartitionRequest(_) => Timer::AlterPartitionRequest,
        Message::AllocateProducerIdsRequest(_) => Timer::ProducerIdsRequest,
        Message::FetchRequest(_)
        | Message::ListOffsetsRequest(_)
        | Message::OffsetForLeaderEpochRequest(_) => Timer::ReplicaFetchRequest(packet.to),
        Message::Control(_) => Timer::ControlRequest(packet.to),
        _ if message.part() == Subsystem::Quorum => Timer::QuorumRequest(packet.to),
        _ => return None,
    })
}

/// Whether this is a request of Kafka's protocol from one broker to another, such as a transaction's marker.
fn is_between_brokers(packet: &InFlight) -> bool {
    let Parcel::Message(_, message) = &packet.parcel else { return false };
    let is_kafka = !matches!(message, Message::ZooKeeper(_) | Message::PartitionRaft(_));
    is_kafka && message.is_request() && !packet.from.is_client()
}

/// Whether the client no longer has the connection on which it sent this packet.
fn has_given_up(network: &NetworkClient, packet: &InFlight) -> bool {
    let Parcel::Message(correlation, _) = packet.parcel else { return false };
    network.connections.get(&packet.to).is_none_or(|connection| {
        let is_awaited = connection.in_flight.iter().any(|request| request.correlation == correlation);
        connection.state != ConnectionState::Ready && !is_awaited
    })
}
