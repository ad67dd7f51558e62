//! The event queue: messages in flight and armed timers, each ordered by due time.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use kraftscope_protocol::id::{Correlation, NodeId, PacketId, StepId};
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::Message;
use serde::Serialize;

/// A message between two nodes, or a notification that a connection broke.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
pub enum Parcel {
    /// A message.
    Message(Correlation, Message),
    /// The connection to `from` broke (TCP reset), so its pending requests have failed.
    Disconnect,
}

/// A packet in flight.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
pub struct InFlight {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// When it was sent.
    pub sent_at: Time,
    /// The event that sent it.
    pub cause: StepId,
    /// Whether it has been randomly chosen to be lost.
    pub lost: bool,
    /// The payload.
    pub parcel: Parcel,
}

/// An armed timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
pub struct Armed {
    /// The kind of timer.
    pub timer: Timer,
    /// The expiry time.
    pub due: Time,
    /// When it was armed.
    pub armed_at: Time,
    /// The earliest expiry time in its random range.
    pub earliest: Time,
    /// The latest expiry time in its random range.
    pub latest: Time,
    /// The event that armed it.
    pub cause: StepId,
}

/// Messages in flight and due timers.
#[derive(Clone, Debug, Default)]
pub struct Queue {
    /// Ordered by arrival time. Most are inserted near the back and removed from the front, so a deque is faster than a
    /// tree.
    packets: VecDeque<(Time, PacketId, InFlight)>,
    /// The timers of each node, which has only a few.
    armed: ShortMap<NodeId, Vec<Armed>>,
    /// The earliest timer of each node that has any. Most inputs change only other timers.
    first: Vec<(Time, NodeId, Timer)>,
    next_packet: PacketId,
}

impl PartialEq for Queue {
    fn eq(&self, other: &Queue) -> bool {
        (&self.packets, &self.armed, self.next_packet) == (&other.packets, &other.armed, other.next_packet)
    }
}

impl Eq for Queue {}

impl Hash for Queue {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.packets, &self.armed, self.next_packet).hash(state);
    }
}

/// The next due packet or timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Due {
    /// A message arrives.
    Packet(Time, PacketId),
    /// A timer fires.
    Timer(Time, NodeId, Timer),
}

impl Due {
    /// The due time.
    pub const fn time(self) -> Time {
        match self {
            Due::Packet(time, _) | Due::Timer(time, ..) => time,
        }
    }
}

impl Queue {
    /// Enqueues a packet and returns its id.
    pub fn send(&mut self, deliver_at: Time, packet: InFlight) -> PacketId {
        let id = self.next_packet;
        self.next_packet = id.next();
        self.put_back(deliver_at, id, packet);
        id
    }

    /// Removes a packet.
    pub fn take(&mut self, id: PacketId) -> Option<(Time, InFlight)> {
        let at = self.packets.iter().position(|packet| packet.1 == id)?;
        self.packets.remove(at).map(|(time, _, packet)| (time, packet))
    }

    /// The packet with this id and its arrival time.
    pub fn packet(&self, id: PacketId) -> Option<(Time, &InFlight)> {
        self.packets.iter().find(|packet| packet.1 == id).map(|(time, _, packet)| (*time, packet))
    }

    /// Re-enqueues a packet that was removed.
    pub fn put_back(&mut self, deliver_at: Time, id: PacketId, packet: InFlight) {
        let at = self.packets.partition_point(|&(time, other, _)| (time, other) < (deliver_at, id));
        self.packets.insert(at, (deliver_at, id, packet));
    }

    /// All packets in order of arrival.
    pub fn packets(&self) -> impl Iterator<Item = (Time, PacketId, &InFlight)> + '_ {
        self.packets.iter().map(|(time, id, packet)| (*time, *id, packet))
    }

    /// Arms a timer, or reschedules it if it is already armed.
    pub fn arm(&mut self, node: NodeId, armed: Armed) {
        let of_node = self.armed.entry(node).or_default();
        match of_node.iter_mut().find(|other| other.timer.is(armed.timer)) {
            Some(other) => *other = armed,
            None => of_node.push(armed),
        }
        let new = (armed.due, node, armed.timer);
        match self.first.iter_mut().find(|first| first.1 == node) {
            Some(first) if first.2.is(armed.timer) => self.look_for_first(node),
            Some(first) => *first = new.min(*first),
            None => self.first.push(new),
        }
    }

    /// Cancels a timer and returns it.
    pub fn disarm(&mut self, node: NodeId, timer: Timer) -> Option<Armed> {
        let of_node = self.armed.get_mut(&node)?;
        let at = of_node.iter().position(|armed| armed.timer.is(timer))?;
        let armed = of_node.swap_remove(at);
        if self.first.iter().any(|first| first.1 == node && first.2.is(timer)) {
            self.look_for_first(node);
        }
        Some(armed)
    }

    /// Cancels all timers of a node.
    pub fn disarm_all(&mut self, node: NodeId) {
        if let Some(of_node) = self.armed.get_mut(&node) {
            of_node.clear();
            self.look_for_first(node);
        }
    }

    fn look_for_first(&mut self, node: NodeId) {
        let sooner = |one: &Armed, other: &Armed| {
            one.due < other.due || (one.due == other.due && one.timer < other.timer)
        };
        let armed = self.armed(node).iter();
        let first = armed.reduce(|first, armed| if sooner(armed, first) { armed } else { first });
        let first = first.map(|armed| (armed.due, node, armed.timer));
        let place = self.first.iter().position(|first| first.1 == node);
        match (place, first) {
            (Some(at), Some(first)) => self.first[at] = first,
            (Some(at), None) => drop(self.first.swap_remove(at)),
            (None, Some(first)) => self.first.push(first),
            (None, None) => {}
        }
    }

    /// The armed timers of a node.
    pub fn armed(&self, node: NodeId) -> &[Armed] {
        self.armed.get(&node).map_or(&[], Vec::as_slice)
    }

    /// Reschedules a node's timers. `to` receives the arming time and the time to convert.
    pub fn move_timers(&mut self, node: NodeId, to: impl Fn(Time, Time) -> Time) {
        let armed: Vec<Armed> = self.armed(node).to_vec();
        for armed in armed {
            let moved = |time| to(armed.armed_at, time);
            let (due, earliest, latest) = (moved(armed.due), moved(armed.earliest), moved(armed.latest));
            self.arm(node, Armed { due, earliest, latest, ..armed });
        }
    }

    /// The next due packet or timer, skipping nodes for which `waits` holds and timers on stopped clocks. Ties go to
    /// packets before timers, and to lower packet ids.
    pub fn earliest(
        &self,
        waits: impl Fn(NodeId) -> bool,
        stands_still: impl Fn(NodeId) -> bool,
    ) -> Option<Due> {
        // Packets for a paused node pile up at the front, so check each run of packets for a node only once.
        let mut waiting = None;
        let packet = self.packets.iter().find(|(_, _, packet)| {
            let goes = waiting != Some(packet.to) && !waits(packet.to);
            waiting = Some(packet.to);
            goes
        });
        let packet = packet.map(|&(time, id, _)| Due::Packet(time, id));
        // Most timers expire after the next packet arrives, so comparing the time is enough to skip them.
        let (mut next, mut soonest) = (packet, packet.map_or(Time(u64::MAX), Due::time));
        for &(time, node, timer) in &self.first {
            let due = Due::Timer(time, node, timer);
            let sooner = time < soonest || (time == soonest && comes_before(due, next));
            if sooner && !waits(node) && !stands_still(node) {
                (next, soonest) = (Some(due), time);
            }
        }
        next
    }
}

/// Breaks ties: packets come first, then timers ordered by node and kind.
fn comes_before(due: Due, next: Option<Due>) -> bool {
    match (due, next) {
        (Due::Timer(_, node, timer), Some(Due::Timer(_, other, later))) => (node, timer) < (other, later),
        (_, next) => next.is_none(),
    }
}
