//! The cluster at one moment, with the facts that all paths share.

use super::{State, Status};
use crate::sim::Sim;
use crate::world::net::{Link, Net};
use crate::world::queue::{Parcel, Queue};
use crate::world::reach::Reach;
use crate::world::{Health, World};
use alloc::vec::Vec;
use core::cell::OnceCell;
use kraftscope_protocol::client::network::NetworkClient;
use kraftscope_protocol::id::{Correlation, NodeId, Offset, Text, TopicPartition};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::record::PartitionRegistration;
use kraftscope_protocol::replication::{Partition, ReplicaLog};
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::Message;

/// A link counts as slow if it adds this much to the usual latency.
pub(crate) const SLOW: Span = Span::millis(100);
/// The loss rate of a link that loses everything.
pub(crate) const TOTAL_LOSS: u32 = 1_000_000;

pub(crate) struct Probe<'a> {
    pub(super) world: &'a World,
    pub(super) net: &'a Net,
    pub(crate) truth: Option<&'a Image>,
    /// Without it, a probe assumes that no single message is lost or late.
    queue: Option<&'a Queue>,
    /// The links that have a message in flight, sorted, and whether that message is late.
    traffic: Vec<(Link, bool)>,
    /// The slot indexes of each group's running consumers, once a read has asked for them.
    pub(super) group_slots: OnceCell<ShortMap<Text, Vec<usize>>>,
    /// When the active KRaft controller took over, if that is known.
    pub(crate) activation: Option<Time>,
    /// Whether a ZooKeeper controller is known to be still reading the cluster's state.
    pub(crate) is_controller_loading: bool,
}

/// What a probe finds on one path.
#[derive(Clone, Copy)]
pub(crate) struct Sample {
    pub(crate) status: Status,
    /// The client; for a group, the member that has the partition.
    pub(crate) client: Option<NodeId>,
    pub(crate) backlog: Option<Backlog>,
}

/// A client's unfinished work, which is normal unless it stays the same for long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Backlog {
    /// The serial number or the offset of its first record.
    pub(crate) first: u64,
    /// The state if it stays.
    pub(crate) suspect: State,
}

impl<'a> Probe<'a> {
    pub(crate) fn new(world: &'a World, net: &'a Net) -> Probe<'a> {
        Probe {
            world,
            net,
            truth: world.truth(),
            queue: None,
            traffic: Vec::new(),
            group_slots: OnceCell::new(),
            activation: None,
            is_controller_loading: false,
        }
    }

    pub(crate) fn of(sim: &'a Sim) -> Probe<'a> {
        let mut traffic = Vec::new();
        for (due, _, packet) in sim.queue().packets() {
            let link = packet.link();
            let usual = *sim.world().genesis.latency_range(link, sim.net().latency).end();
            // A message that was held at a cut link is old, but arrives at once.
            let is_late = due.since(packet.sent_at) >= usual + SLOW && due.since(sim.now()) > usual;
            traffic.push((link, is_late));
        }
        traffic.sort_unstable();
        Probe { queue: Some(sim.queue()), traffic, ..Probe::new(sim.world(), sim.net()) }
    }

    pub(crate) const fn reach(&self) -> Reach<'a> {
        Reach { world: self.world, net: self.net }
    }

    pub(crate) fn is_raft(&self) -> bool {
        self.world.genesis.mode.replication() == ReplicationPlane::Raft
    }

    pub(super) fn is_up(&self, node: NodeId) -> bool {
        self.world.health(node) == Health::Up
    }

    pub(crate) fn broker(&self, node: NodeId) -> Option<&'a Broker> {
        self.world.process(node)?.broker()
    }

    pub(crate) fn replica(&self, node: NodeId, partition: TopicPartition) -> Option<&'a Partition> {
        self.broker(node)?.replicas.partition(partition)
    }

    pub(super) fn leads(&self, node: NodeId, partition: TopicPartition) -> bool {
        self.replica(node, partition).is_some_and(Partition::is_leader)
    }

    pub(crate) fn registration(&self, partition: TopicPartition) -> Option<&'a PartitionRegistration> {
        self.truth?.partitions.get(&partition)
    }

    pub(super) fn log(&self, node: NodeId, partition: TopicPartition) -> Option<&'a ReplicaLog> {
        self.broker(node)?.replicas.disk.replicas.get(&partition)
    }

    pub(super) fn log_end(&self, node: NodeId, partition: TopicPartition) -> Option<Offset> {
        self.log(node, partition).map(ReplicaLog::leo)
    }

    pub(super) fn passes(&self, from: NodeId, to: NodeId) -> bool {
        let link = self.net.state(Link { from, to });
        !link.cut && link.loss < TOTAL_LOSS
    }

    /// Whether both nodes are running, and messages pass in both directions.
    pub(crate) fn connects(&self, a: NodeId, b: NodeId) -> bool {
        self.is_up(a) && self.is_up(b) && self.passes(a, b) && self.passes(b, a)
    }

    /// Whether the next message would be late, or an earlier one still is. The latter covers delays that no fault of
    /// the link or the node shows, such as a queue, a random delay, or a fault that has just been removed.
    pub(super) fn is_slow_towards(&self, from: NodeId, to: NodeId) -> bool {
        let link = Link { from, to };
        // A slow node delays only the messages that it receives.
        let delay = self.net.state(link).delay + self.net.slow.get(&to).copied().unwrap_or_default();
        delay >= SLOW || self.is_arriving(from, to)
    }

    /// Whether a delayed message is on its way, and will arrive.
    pub(super) fn is_arriving(&self, from: NodeId, to: NodeId) -> bool {
        self.passes(from, to) && self.traffic.binary_search(&(Link { from, to }, true)).is_ok()
    }

    pub(super) fn is_slow(&self, a: NodeId, b: NodeId) -> bool {
        self.is_slow_towards(a, b) || self.is_slow_towards(b, a)
    }

    /// `state`, which blames a link or a follower for a delay, unless the leader itself is slow. A slow leader makes
    /// all of its links look slow, so its healthy clients and followers would be blamed.
    pub(super) fn delay(&self, leader: NodeId, state: State) -> State {
        let has_queue = self.world.machines.loads.get(&leader).is_some_and(|load| {
            [load.inbound, load.outbound, load.disk, load.requests]
                .iter()
                .any(|it| it.backlog(self.world.now) > Span::ZERO)
        });
        let is_late = self.net.slow.get(&leader).is_some_and(|delay| *delay >= SLOW);
        if has_queue || is_late { State::SlowLeader(leader) } else { state }
    }

    /// Whether no message is travelling between two nodes. It is false without a queue, because callers take silence as
    /// evidence that a message was lost.
    pub(super) fn is_quiet(&self, a: NodeId, b: NodeId) -> bool {
        let is_used =
            |from, to| self.traffic.binary_search_by_key(&Link { from, to }, |entry| entry.0).is_ok();
        self.queue.is_some() && !is_used(a, b) && !is_used(b, a)
    }

    /// Whether a client's request, or the response to it, is in the network.
    pub(super) fn is_travelling(&self, client: NodeId, request: Correlation) -> bool {
        self.queue.into_iter().flat_map(Queue::packets).any(|(_, _, packet)| {
            (packet.from == client || packet.to == client)
                && matches!(packet.parcel, Parcel::Message(correlation, _) if correlation == request)
        })
    }

    /// Whether a successful response for this partition will reach a producer.
    pub(super) fn is_acknowledging(&self, producer: NodeId, partition: TopicPartition) -> bool {
        self.queue.into_iter().flat_map(Queue::packets).any(|(_, _, packet)| {
            let Parcel::Message(_, Message::ProduceResponse(response)) = &packet.parcel else {
                return false;
            };
            packet.to == producer
                && self.passes(packet.from, producer)
                && response
                    .results
                    .iter()
                    .any(|result| result.partition == partition && result.error.is_none())
        })
    }

    /// Whether a request to a former leader would hang or be accepted, so that the client learns nothing from it.
    pub(super) fn misleads(&self, client: NodeId, former: NodeId, partition: TopicPartition) -> bool {
        let Some(slot) = self.world.slot(former) else {
            return false;
        };
        // A crashed process on a machine with power refuses the connection, and a follower responds with an error. Both
        // make the client refresh its metadata at once, so neither misleads it.
        slot.health == Health::Paused
            || !slot.powered
            || !self.passes(client, former)
            || !self.passes(former, client)
            || self.leads(former, partition)
    }

    /// What holds up a client's connection to a broker that it can reach.
    pub(super) fn connection(&self, client: NodeId, network: &NetworkClient, broker: NodeId) -> State {
        let load = self.world.machines.loads.get(&broker);
        // Without a limit on requests, `can_send` only tests whether the connection is ready. Until then, its first
        // request is the handshake. If that is lost, the client waits for a timeout although the link works.
        let attempt = network.connections.get(&broker).filter(|connection| !connection.can_send(u32::MAX));
        let handshake = attempt.and_then(|connection| connection.in_flight.first());
        if load.is_some_and(|load| load.throttle(client, self.world.now) > Span::ZERO) {
            State::Throttled
        } else if network.backs_off(broker, self.world.time_at(client)) {
            State::Retry
        } else if handshake.is_some_and(|request| !self.is_travelling(client, request.correlation)) {
            State::NoResponse(broker)
        } else {
            State::Works
        }
    }
}

impl Sample {
    /// A path on which no client has anything to do.
    pub(super) fn idle(status: impl Into<Status>, client: Option<NodeId>) -> Sample {
        Sample { status: status.into(), client, backlog: None }
    }
}
