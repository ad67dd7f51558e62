//! The event queue: messages in flight and armed timers, each ordered by due time.

use super::net::Link;
use super::timers::Timers;
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use kraftscope_protocol::id::{Correlation, NodeId, PacketId, StepId};
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::Message;
use serde::Serialize;

/// The number of slots that an empty queue keeps. Every snapshot copies them.
const MAX_IDLE_SLOTS: usize = 64;

/// A message between two nodes, or a notification that a connection broke.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Parcel {
    /// A message.
    Message(Correlation, Message),
    /// The connection to `from` broke (TCP reset), so its pending requests have failed.
    Disconnect,
}

/// A packet in flight.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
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

impl InFlight {
    /// The link that the packet travels on.
    pub const fn link(&self) -> Link {
        Link { from: self.from, to: self.to }
    }
}

/// An armed timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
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
    /// Ordered by time and id. Most are inserted near the back and removed from the front, so a deque is faster than a
    /// tree.
    arrivals: VecDeque<Arrival>,
    /// The packets are too large to move around cheaply, so each stays in one slot while it is in flight. That
    /// saves 5 % of a quorum's work.
    slots: Vec<InFlight>,
    /// The slots whose contents are left over from earlier packets.
    free: Vec<u32>,
    timers: Timers,
    next_packet: PacketId,
}

#[derive(Clone, Copy, Debug)]
struct Arrival {
    time: Time,
    id: PacketId,
    to: NodeId,
    slot: u32,
}

impl PartialEq for Queue {
    fn eq(&self, other: &Queue) -> bool {
        self.packets().eq(other.packets())
            && (&self.timers, self.next_packet) == (&other.timers, other.next_packet)
    }
}

impl Eq for Queue {}

impl Hash for Queue {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.arrivals.len().hash(state);
        self.packets().for_each(|packet| packet.hash(state));
        (&self.timers, self.next_packet).hash(state);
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
    #[inline(always)]
    pub(crate) fn send(&mut self, deliver_at: Time, packet: InFlight) -> PacketId {
        let id = self.next_packet;
        self.next_packet = id.next();
        self.put_back(deliver_at, id, packet);
        id
    }

    /// Removes a packet.
    pub(crate) fn take(&mut self, id: PacketId) -> Option<(Time, InFlight)> {
        let (time, packet) = self.remove(id)?;
        let parcel = core::mem::replace(&mut packet.parcel, Parcel::Disconnect);
        Some((time, InFlight { parcel, ..*packet }))
    }

    /// Removes a packet and returns its slot, from which the caller takes the parcel.
    #[inline(always)]
    pub(crate) fn remove(&mut self, id: PacketId) -> Option<(Time, &mut InFlight)> {
        let arrival = match self.arrivals.pop_front_if(|arrival| arrival.id == id) {
            Some(first) => first,
            None => self.arrivals.remove(self.arrivals.iter().position(|arrival| arrival.id == id)?)?,
        };
        self.free.push(arrival.slot);
        Some((arrival.time, &mut self.slots[arrival.slot as usize]))
    }

    /// The packet with this id and its arrival time.
    #[inline]
    pub fn packet(&self, id: PacketId) -> Option<(Time, &InFlight)> {
        let has_id = |arrival: &&Arrival| arrival.id == id;
        let arrival = self.arrivals.front().filter(has_id).or_else(|| self.arrivals.iter().find(has_id))?;
        Some((arrival.time, &self.slots[arrival.slot as usize]))
    }

    /// Re-enqueues a packet that was removed.
    #[inline(always)]
    pub(crate) fn put_back(&mut self, deliver_at: Time, id: PacketId, packet: InFlight) {
        let slot = self.reserve(deliver_at, id, packet.to);
        self.slots[slot] = packet;
    }

    /// Schedules an arrival, and returns the slot for its packet.
    fn reserve(&mut self, time: Time, id: PacketId, to: NodeId) -> usize {
        if self.arrivals.is_empty() && self.slots.len() > MAX_IDLE_SLOTS {
            self.slots = Vec::new();
            self.free = Vec::new();
        }
        let slot = self.free.pop().unwrap_or_else(|| {
            let parcel = Parcel::Disconnect;
            self.slots.push(InFlight { from: to, to, sent_at: time, cause: StepId(0), lost: false, parcel });
            self.slots.len() as u32 - 1
        });
        let is_earlier = |other: &Arrival| (other.time, other.id) < (time, id);
        let arrival = Arrival { time, id, to, slot };
        if self.arrivals.back().is_none_or(is_earlier) {
            self.arrivals.push_back(arrival);
        } else {
            self.arrivals.insert(self.arrivals.partition_point(is_earlier), arrival);
        }
        slot as usize
    }

    /// All packets in order of arrival.
    pub fn packets(&self) -> impl Iterator<Item = (Time, PacketId, &InFlight)> + '_ {
        self.arrivals.iter().map(|arrival| (arrival.time, arrival.id, &self.slots[arrival.slot as usize]))
    }

    /// Arms a timer, or reschedules it if it is already armed.
    #[inline]
    pub(crate) fn arm(&mut self, node: NodeId, armed: Armed) {
        self.timers.arm(node, armed);
    }

    /// Cancels a timer and returns it.
    #[inline]
    pub(crate) fn disarm(&mut self, node: NodeId, timer: Timer) -> Option<Armed> {
        self.timers.disarm(node, timer)
    }

    /// Cancels all timers of a node.
    pub(crate) fn disarm_all(&mut self, node: NodeId) {
        self.timers.disarm_all(node);
    }

    /// Prepares for [`Queue::earliest`] after timers have changed. Calling it is optional.
    #[inline]
    pub(crate) fn refresh(&mut self, now: Time) {
        self.timers
            .refresh(now, self.arrivals.front().map(|arrival| arrival.time).filter(|&time| time >= now));
    }

    /// The armed timers of a node.
    pub fn armed(&self, node: NodeId) -> &[Armed] {
        self.timers.of(node)
    }

    /// Reschedules a node's timers. `to` receives the arming time and the time to convert.
    pub(crate) fn move_timers(&mut self, node: NodeId, to: impl Fn(Time, Time) -> Time) {
        let armed: Vec<Armed> = self.armed(node).to_vec();
        for armed in armed {
            let moved = |time| to(armed.armed_at, time);
            let due = moved(armed.due);
            let earliest = moved(armed.earliest);
            let latest = moved(armed.latest);
            self.arm(node, Armed { due, earliest, latest, ..armed });
        }
    }

    /// The next due packet or timer, skipping nodes for which `waits` holds and timers on stopped clocks. Ties go to
    /// packets before timers, and to lower packet ids.
    #[inline]
    pub(crate) fn earliest(
        &self,
        waits: impl Fn(NodeId) -> bool,
        stands_still: impl Fn(NodeId) -> bool,
    ) -> Option<Due> {
        match self.arrivals.front() {
            Some(first) if first.time <= self.timers.bound() && !waits(first.to) => {
                Some(Due::Packet(first.time, first.id))
            }
            _ => self.search(&waits, &stands_still),
        }
    }

    fn search(&self, waits: &impl Fn(NodeId) -> bool, stands_still: &impl Fn(NodeId) -> bool) -> Option<Due> {
        // Packets for a paused node pile up at the front, so check each run of packets for a node only once.
        let mut waiting = None;
        let first = self.arrivals.iter().find(|arrival| {
            let goes = waiting != Some(arrival.to) && !waits(arrival.to);
            waiting = Some(arrival.to);
            goes
        });
        let timer =
            self.timers.earliest(first.map(|first| first.time), |node| !waits(node) && !stands_still(node));
        let timer = timer.map(|(time, node, timer)| Due::Timer(time, node, timer));
        timer.or(first.map(|first| Due::Packet(first.time, first.id)))
    }
}
