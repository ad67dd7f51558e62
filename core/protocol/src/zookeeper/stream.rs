//! The TCP guarantees that ZooKeeper relies on: a connection's messages arrive once and in order, or not at all.
//!
//! The simulated network has no connections and may drop, duplicate and (if enabled) reorder messages. Both ends
//! therefore number their messages, with the connection number in the upper bits. A lost message blocks everything
//! after it until one side times out.
//!
//! Left out: retransmission. A dropped message stalls the connection.

use crate::id::{Correlation, NodeId};
use crate::node::Out;
use crate::short::ShortMap;
use crate::wire::{Message, ZooKeeperMessage};
use alloc::boxed::Box;
use serde::Serialize;

/// The number of low bits of a correlation id that hold the sequence number. The rest identify the connection.
const BITS: u32 = 16;
const MASK: u32 = (1 << BITS) - 1;

/// One end of a connection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Stream {
    number: u32,
    sent: u32,
    received: u32,
    /// Messages that arrived out of order or have not been taken yet.
    early: ShortMap<u32, ZooKeeperMessage>,
}

impl Stream {
    /// Creates this end of connection `number`. Only the low 16 bits of the number are used.
    pub const fn new(number: u32) -> Stream {
        Stream { number: number & (u32::MAX >> BITS), sent: 0, received: 0, early: ShortMap::new() }
    }

    /// Creates the receiving end if this correlation id belongs to a connection's first message. The caller must still
    /// deliver that message to it.
    pub const fn opened_by(correlation: Correlation) -> Option<Stream> {
        if correlation.0 & MASK == 0 { Some(Stream::new(correlation.0 >> BITS)) } else { None }
    }

    /// The connection number.
    pub(crate) const fn number(&self) -> u32 {
        self.number
    }

    /// Responds to a message on an unknown connection by closing that connection.
    pub(crate) fn refuse(to: NodeId, correlation: Correlation, out: &mut Out) {
        out.send(to, correlation, Message::ZooKeeper(Box::new(ZooKeeperMessage::Closed)));
    }

    /// Whether a message with this correlation id belongs to this connection.
    pub(crate) const fn is_of(&self, correlation: Correlation) -> bool {
        correlation.0 >> BITS == self.number
    }

    /// Sends the next message.
    pub fn send(&mut self, to: NodeId, message: ZooKeeperMessage, out: &mut Out) {
        let correlation = Correlation(self.number << BITS | self.sent);
        self.sent = (self.sent + 1) & MASK;
        out.send(to, correlation, Message::ZooKeeper(Box::new(message)));
    }

    /// Notifies the peer that the connection is closed. The notification bypasses message ordering.
    pub(crate) fn close(&self, to: NodeId, out: &mut Out) {
        let correlation = Correlation(self.number << BITS | self.sent);
        out.send(to, correlation, Message::ZooKeeper(Box::new(ZooKeeperMessage::Closed)));
    }

    /// Buffers a message on this connection. Duplicates are dropped.
    pub(crate) fn arrived(&mut self, correlation: Correlation, message: ZooKeeperMessage) {
        let place = correlation.0 & MASK;
        if place.wrapping_sub(self.received) & MASK <= MASK / 2 {
            self.early.entry(place).or_insert(message);
        }
    }

    /// Takes the next message in sequence, if it has arrived.
    pub(crate) fn take(&mut self) -> Option<ZooKeeperMessage> {
        let message = self.early.remove(&self.received)?;
        self.received = (self.received + 1) & MASK;
        Some(message)
    }

    /// The number of messages stuck behind a missing one.
    pub(crate) fn stalled(&self) -> u32 {
        self.early.len() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(n: u32) -> Correlation {
        Correlation(3 << BITS | n)
    }

    #[test]
    fn messages_are_delivered_once_and_in_order() {
        let mut stream = Stream::new(3);
        stream.arrived(place(1), ZooKeeperMessage::SessionClosed);
        assert_eq!(stream.take(), None);
        assert_eq!(stream.stalled(), 1);
        stream.arrived(place(0), ZooKeeperMessage::Pong);
        stream.arrived(place(0), ZooKeeperMessage::Closed);
        assert_eq!(stream.take(), Some(ZooKeeperMessage::Pong));
        assert_eq!(stream.take(), Some(ZooKeeperMessage::SessionClosed));
        stream.arrived(place(0), ZooKeeperMessage::Pong);
        assert_eq!((stream.take(), stream.stalled()), (None, 0));
    }

    #[test]
    fn only_the_first_message_opens_a_connection() {
        assert_eq!(Stream::opened_by(place(0)), Some(Stream::new(3)));
        assert_eq!(Stream::opened_by(place(1)), None);
        assert!(Stream::new(3).is_of(place(7)));
        assert!(!Stream::new(4).is_of(place(7)));
    }
}
