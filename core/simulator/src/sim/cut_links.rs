//! What a cut link does with its messages.
//!
//! Invariant: a connection delivers everything in order, or it breaks. A cut link holds its messages until it heals,
//! and they arrive before any later ones. A connection is [closed](super::closed_connections) if one of its ends dies,
//! if a request or a Raft peer times out, or if the link is full.
//!
//! Source: RFC 9293, sections 3.8.1 (retransmission) and 3.5.2 (reset).
//!
//! Left out, because a cut holds messages like a proxy: the retransmission timer, so held messages arrive as soon as the
//! link heals; flow control, so a sender gives up a full connection at once, where Kafka would first block for
//! `request.timeout.ms`; acknowledgements, so a cut in one direction does not stall the other.

use super::{Held, Sim};
use crate::world::net::Link;
use crate::world::queue::{InFlight, Parcel};
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::config::Semantics;
use kraftscope_protocol::id::{NodeId, NodeKind, PacketId};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{Message, ZooKeeperMessage};
use kraftscope_protocol::zookeeper::SYNC_LIMIT;

/// The most messages that a cut link holds in each direction. About that many small requests fit into a producer's
/// default `send.buffer.bytes`.
pub const MAX_HELD_MESSAGES: usize = 1000;

impl Sim {
    /// Whether a cut link stops this packet.
    #[inline(always)]
    pub(super) fn is_blocked(&self, packet: &InFlight) -> bool {
        self.net.is_cut(packet.link()) && !self.reports_full_link(packet)
    }

    /// A sender notices by itself that its connection is full, so that disconnection does not cross the network.
    #[cold]
    fn reports_full_link(&self, packet: &InFlight) -> bool {
        is_disconnect(packet) && self.is_full(packet.link().reversed())
    }

    fn is_full(&self, link: Link) -> bool {
        self.held.len() >= MAX_HELD_MESSAGES
            && !self.has_old_cut_links()
            && self.held_at(link).count() >= MAX_HELD_MESSAGES
    }

    fn has_old_cut_links(&self) -> bool {
        self.world.genesis.settings.semantics == Semantics::OldCutLinks
    }

    fn held_at(&self, link: Link) -> impl Iterator<Item = &InFlight> {
        self.held.iter().map(|held| &held.packet).filter(move |packet| packet.link() == link)
    }

    /// Holds a packet that has reached a cut link, or loses it if the link is full.
    pub(super) fn hold(&mut self, held: Held, step: &mut Step) {
        let link @ Link { from, to } = held.packet.link();
        if self.has_old_cut_links() || is_disconnect(&held.packet) {
            step.notes.push(Note::MessageBlocked { from, to });
            return self.hold_latest(held);
        }
        self.maybe_reconnect_peer(link);
        if self.is_full(link) {
            step.notes.push(Note::MessageDropped { from, to });
        } else {
            step.notes.push(Note::MessageBlocked { from, to });
            self.held.push(held);
            self.close_if_abandoned();
        }
        if self.is_full(link) {
            self.disconnect(to, from, step.event);
        }
    }

    /// Holds a packet in place of an earlier one of its API. A ZooKeeper session keeps all of its messages.
    fn hold_latest(&mut self, held: Held) {
        let kind = |packet: &InFlight| match &packet.parcel {
            Parcel::Message(_, message) => Some((message.api(), message.is_request())),
            Parcel::Disconnect => None,
        };
        let packet = &held.packet;
        let is_in_session = matches!(&packet.parcel, Parcel::Message(_, Message::ZooKeeper(message))
            if !matches!(**message, ZooKeeperMessage::Peer(_)));
        if !is_in_session {
            self.held.retain(|old| old.packet.link() != packet.link() || kind(&old.packet) != kind(packet));
        }
        self.held.push(held);
    }

    /// Replaces the connection between two Raft peers if it is full or has been stuck for too long. Their messages have
    /// no timeouts of their own, and Raft resends whatever is lost.
    fn maybe_reconnect_peer(&mut self, link: Link) {
        let is_of_peers = |packet: &InFlight| packet.link() == link && is_between_peers(packet);
        let Some(oldest) = self.held.iter().find(|held| held.is_open() && is_of_peers(&held.packet)) else {
            return;
        };
        let timeout = if link.from.kind() == NodeKind::ZooKeeper {
            SYNC_LIMIT
        } else {
            self.world.genesis.settings.controller_quorum_request_timeout
        };
        if self.is_full(link) {
            self.held.retain(|held| !is_of_peers(&held.packet));
        } else if self.world.now >= oldest.packet.sent_at + timeout {
            self.close_connections(is_of_peers);
        }
    }

    /// Releases the messages held at links that have healed.
    pub(super) fn release(&mut self) {
        let is_old = self.has_old_cut_links();
        if !is_old {
            self.discard_requests_of_closed_connections();
        }
        self.give_up_expired();
        let net = &self.net;
        self.closed.retain(|connection| net.is_cut(connection.link));
        let mut last_arrivals: Vec<(Link, Time)> = Vec::new();
        let mut released = Vec::new();
        for held in core::mem::take(&mut self.held) {
            let link = held.packet.link();
            if self.net.is_cut(link) {
                self.held.push(held);
                continue;
            }
            let due = self.arrival(link, Span::ZERO);
            last_arrivals.retain(|(other, _)| *other != link);
            last_arrivals.push((link, due));
            released.push(Held { due, ..held });
        }
        if !is_old {
            for (link, arrival) in last_arrivals {
                self.postpone_packets(link, arrival);
            }
        }
        for held in released {
            self.queue.put_back(held.due, held.id, held.packet);
        }
    }

    /// A client keeps writing to a connection until it hears that the broker has closed it. Those requests never arrive.
    /// The server for real clients closes their sockets itself.
    fn discard_requests_of_closed_connections(&mut self) {
        let is_simulated_client = |node: NodeId| {
            node.is_client() && !matches!(self.world.process(node), Some(Process::External(_)))
        };
        let disconnects = self.held.iter().map(|held| &held.packet).filter(|packet| is_disconnect(packet));
        let closed: Vec<Link> = disconnects
            .map(|packet| packet.link().reversed())
            .filter(|link| is_simulated_client(link.from))
            .collect();
        self.held.retain(|held| !closed.contains(&held.packet.link()));
    }

    /// Lets no packet on this link arrive before `time`. At one instant, packets arrive in the order they were sent.
    fn postpone_packets(&mut self, link: Link, time: Time) {
        for id in self.packets_on(link) {
            if let Some((due, packet)) = self.queue.take(id) {
                self.queue.put_back(due.max(time), id, packet);
            }
        }
    }

    fn packets_on(&self, link: Link) -> Vec<PacketId> {
        self.queue.packets().filter(|(.., packet)| packet.link() == link).map(|(_, id, _)| id).collect()
    }

    /// Discards the held messages of a machine without power, and those that follow them: nobody will fill the gap.
    pub(super) fn stop_retransmitting(&mut self, node: NodeId) {
        if self.has_old_cut_links() {
            return;
        }
        while let Some(first) = self.held.iter().find(|held| held.packet.from == node) {
            let link = first.packet.link();
            self.held.retain(|held| held.packet.link() != link);
            for id in self.packets_on(link) {
                self.queue.take(id);
            }
        }
    }
}

pub(super) const fn is_disconnect(packet: &InFlight) -> bool {
    matches!(packet.parcel, Parcel::Disconnect)
}

/// Whether the packet is a message between two ZooKeeper servers, or between two replicas in kafkaraft.
fn is_between_peers(packet: &InFlight) -> bool {
    match packet.parcel {
        Parcel::Message(_, Message::PartitionRaft(_)) => true,
        Parcel::Message(_, Message::ZooKeeper(_)) => packet.from.kind() == packet.to.kind(),
        Parcel::Message(..) | Parcel::Disconnect => false,
    }
}
