//! Plain data that describes the cluster for display.
//!
//! A view is built from the simulator's state once per step, and a frame is a pure function of the view and the time.
//! Everything that moves has start and end times, so slow motion, pause and reverse need no other state. This module
//! does not deal with rendering or text.

mod build;
mod ensemble;
mod flights;
mod group_flights;
mod groups;
mod logs;
mod mode_flights;
mod partitions;
mod rafts;
pub mod records;
mod remote;
mod segments;
mod sites;
mod transactions;
mod values;

pub use crate::world::Health;
pub(crate) use build::Detail;
pub use ensemble::{EnsembleView, ZnodeView, ZooKeeperView, ZooSessionView};
pub use groups::{GroupMemberView, GroupView, MembershipView, member_node};
pub use kraftscope_protocol::replication::tiered::{SegmentState, StoreCondition};
pub use kraftscope_protocol::replication::transactions::TransactionFate;
pub use mode_flights::show_path;
pub use rafts::{ProgressView, RaftRoleView, RaftView};
pub use remote::{RemoteSegmentView, TieringView};
pub use segments::{CellView, SegmentView};
pub use sites::SiteView;
pub use transactions::{ProducerTransactionView, TransactionView};

use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::epochs::EpochEntry;
use kraftscope_protocol::id::{
    BrokerEpoch, LeaderEpoch, NodeId, NodeList, Offset, PacketId, PartitionEpoch, StepId, Text,
    TopicPartition,
};
use kraftscope_protocol::mode::Mode;
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::release::Release;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{ErrorCode, Family};
use serde::Serialize;

/// The whole cluster at one event.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ClusterView {
    /// Virtual time of the last event.
    pub now: Time,
    /// Number of the last event; 0 before the first.
    pub event: StepId,
    /// The simulated Kafka release.
    pub release: Release,
    /// The simulated mode.
    pub mode: Mode,
    /// Controllers, ordered by id.
    pub controllers: Vec<ControllerView>,
    /// ZooKeeper servers, ordered by id.
    pub zookeepers: Vec<ZooKeeperView>,
    /// The ensemble's state, in ZooKeeper mode.
    pub ensemble: Option<EnsembleView>,
    /// Brokers, ordered by id.
    pub brokers: Vec<BrokerView>,
    /// Partitions, ordered by topic and index.
    pub partitions: Vec<PartitionView>,
    /// The producers.
    pub producers: Vec<ProducerView>,
    /// The consumers.
    pub consumers: Vec<ConsumerView>,
    /// Consumer groups, by name.
    pub groups: Vec<GroupView>,
    /// Transactional ids, by name.
    pub transactions: Vec<TransactionView>,
    /// Messages in flight, ordered by arrival time.
    pub flights: Vec<FlightView>,
    /// Armed timers, which are drawn as rings.
    pub timers: Vec<TimerView>,
    /// Links that are cut, slow or lossy.
    pub links: Vec<LinkView>,
    /// The sites, in the order of their lines; empty unless the cluster is stretched.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub sites: Vec<SiteView>,
    /// The health of the object store, if the brokers have tiered storage.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub object_store: Option<StoreCondition>,
}

impl ClusterView {
    /// The log of a controller or ZooKeeper server.
    pub fn log_of(&self, server: NodeId) -> Option<&LogView> {
        let controllers = self.controllers.iter().map(|found| (found.id, &found.log));
        let mut all = controllers.chain(self.zookeepers.iter().map(|found| (found.id, &found.log)));
        all.find(|(id, _)| *id == server).map(|(_, log)| log)
    }
}

/// A role in the metadata quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[allow(missing_docs, reason = "the names are Kafka's own")]
pub enum QuorumRole {
    Unattached,
    Prospective,
    Candidate,
    Leader,
    Follower,
    Resigned,
    /// Follows without a vote.
    Observer,
    /// It stopped because it would have had to truncate committed records.
    Halted,
}

/// The visible part of a log: the last few entries.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct LogView {
    /// Log start offset.
    pub start: Offset,
    /// Log end offset: the offset of the next entry.
    pub end: Offset,
    /// High watermark as known to this replica (exclusive), or `None` if unknown.
    pub hw: Option<Offset>,
    /// Entries below this offset survive a power loss.
    pub flushed: Offset,
    /// The visible cells, which are contiguous and end at `end`.
    pub cells: Vec<CellView>,
    /// The leader-epoch cache.
    pub epochs: Vec<EpochEntry>,
    /// The first offset that differs from the current leader's log. Entries from here on will be truncated.
    pub diverges_at: Option<Offset>,
    /// The end offsets of its snapshots, oldest first. Only the metadata log has snapshots.
    pub snapshots: Vec<Offset>,
    /// Its segments, oldest first. Empty unless retention or compaction is configured.
    pub segments: Vec<SegmentView>,
    /// The offset up to which the log has been compacted, or `None` if it is not a compacted log.
    pub clean_until: Option<Offset>,
    /// `LastStableOffset`: the limit for a consumer with `isolation.level=read_committed`. `None` in a log without
    /// transactions.
    pub last_stable: Option<Offset>,
    /// In a tiered log, where the whole log starts and how much is uploaded. `start` is then the local start.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tiering: Option<TieringView>,
}

impl LogView {
    /// The start of the whole log, including the records that are only in the remote tier.
    pub fn log_start(&self) -> Offset {
        self.tiering.map_or(self.start, |tiering| tiering.start)
    }
}

/// One controller.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ControllerView {
    /// The controller's id.
    pub id: NodeId,
    /// Whether it is up, paused or down.
    pub health: Health,
    /// Its role in the quorum.
    pub role: QuorumRole,
    /// Its epoch.
    pub epoch: LeaderEpoch,
    /// The leader that it currently recognises.
    pub leader: Option<NodeId>,
    /// The candidate that it voted for in this epoch.
    pub voted: Option<NodeId>,
    /// Candidate or prospective only: the votes granted so far, including its own.
    pub granted: NodeList,
    /// Candidate or prospective only: the voters that rejected it.
    pub refused: NodeList,
    /// Whether it is in its own voter set or, if it is down, in the leader's.
    pub voter: bool,
    /// Whether it is the active controller.
    pub active: bool,
    /// The broker in the same process (`process.roles=broker,controller`).
    pub broker: Option<NodeId>,
    /// The metadata log.
    pub log: LogView,
    /// Leader only: the last known log end offset of each other voter.
    pub follower_ends: Vec<(NodeId, Option<Offset>)>,
    /// Leader only: the first offset of its epoch.
    pub epoch_start: Option<Offset>,
    /// Active controller only: the session of each broker.
    pub sessions: Vec<SessionView>,
}

/// One broker's session at the active controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct SessionView {
    /// The broker that owns the session.
    pub broker: NodeId,
    /// The arrival time of the last heartbeat.
    pub last_contact: Time,
    /// The time at which the session expires without another heartbeat.
    pub expires: Time,
}

/// A broker's lifecycle phase (`BrokerState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[allow(missing_docs, reason = "the names are Kafka's own")]
pub enum BrokerPhase {
    NotRunning,
    Starting,
    Recovery,
    Running,
    PendingControlledShutdown,
    ShuttingDown,
}

/// One broker.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct BrokerView {
    /// The broker's id.
    pub id: NodeId,
    /// Whether it is up, paused or down.
    pub health: Health,
    /// Its lifecycle phase, according to the broker itself.
    pub phase: BrokerPhase,
    /// Identifies its `broker.rack`; it is the name only if that has one character.
    pub rack: Option<char>,
    /// Its `broker.rack`.
    pub rack_name: Option<Text>,
    /// Whether the controller considers it fenced or unregistered.
    pub fenced: bool,
    /// Whether the controller considers it to be in controlled shutdown.
    pub in_controlled_shutdown: bool,
    /// The broker epoch of its registration.
    pub broker_epoch: Option<BrokerEpoch>,
    /// Its last known active controller.
    pub controller: Option<NodeId>,
    /// ZooKeeper mode: the epoch in which it believes it is the controller. Several brokers may believe this at once.
    pub controller_epoch: Option<u32>,
    /// The offset up to which it has applied metadata (exclusive).
    pub metadata_offset: Offset,
    /// The number of partitions that it leads, according to the controller.
    pub leads: u32,
    /// The number of replicas that it hosts.
    pub replicas: u32,
    /// Its session at the active controller.
    pub session: Option<SessionView>,
    /// The extra delay with which it handles every message.
    pub slowed: Span,
}

/// One partition: its state according to the controller, and its replicas.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct PartitionView {
    /// The partition's id.
    pub partition: TopicPartition,
    /// Its topic's name.
    pub topic: Text,
    /// Assigned replicas, preferred leader first.
    pub replicas: NodeList,
    /// In-sync replicas, according to the controller.
    pub isr: NodeList,
    /// Eligible leader replicas (KIP-966): no longer in sync, but known to have all committed records.
    pub elr: NodeList,
    /// Replicas being added by a reassignment (KIP-455).
    pub adding: NodeList,
    /// Replicas being removed by a reassignment.
    pub removing: NodeList,
    /// Whether the leader has yet to report recovery from an unclean election (KIP-704).
    pub recovering: bool,
    /// The leader, according to the controller.
    pub leader: Option<NodeId>,
    /// The leader epoch.
    pub leader_epoch: LeaderEpoch,
    /// The registration's version.
    pub partition_epoch: PartitionEpoch,
    /// `min(min.insync.replicas, replication factor)`.
    pub min_isr: u32,
    /// Whether acks=all writes currently succeed: the leader is alive and the ISR has at least `min_isr` members.
    pub accepts_acks_all: bool,
    /// Whether unclean leader election is enabled.
    pub unclean_election: bool,
    /// One entry per assigned replica, ordered by broker id.
    pub copies: Vec<ReplicaView>,
    /// Its remote segments by first offset; `None` unless the topic is tiered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remote: Option<Vec<RemoteSegmentView>>,
}

/// A replica's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum ReplicaRole {
    /// It believes that it is the leader.
    Leader,
    /// It follows a leader.
    Follower,
    /// It has no known leader, or this incarnation has not learned of the partition.
    Offline,
}

/// An ISR change that a leader has proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct PendingIsrView {
    /// The proposed ISR.
    pub proposed: NodeList,
    /// True for an expansion, false for a shrink.
    pub expands: bool,
}

/// One replica, from its own perspective.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ReplicaView {
    /// The hosting broker.
    pub broker: NodeId,
    /// Whether that broker is up, paused or down.
    pub health: Health,
    /// The role that it believes it has.
    pub role: ReplicaRole,
    /// Whether it is the leader according to the controller.
    pub is_true_leader: bool,
    /// Whether it is in the ISR according to the controller.
    pub in_isr: bool,
    /// Its last known leader epoch.
    pub leader_epoch: LeaderEpoch,
    /// Its last known partition epoch.
    pub partition_epoch: PartitionEpoch,
    /// The leader it fetches from.
    pub leader: Option<NodeId>,
    /// Its log.
    pub log: LogView,
    /// Leader only: the state of its followers.
    pub followers: Vec<FollowerView>,
    /// Leader only: first offset of its epoch.
    pub epoch_start: Option<Offset>,
    /// Leader only: its committed ISR.
    pub isr: NodeList,
    /// Leader only: an ISR change in flight.
    pub pending_isr: Option<PendingIsrView>,
    /// Leader only: the number of produce requests waiting for the ISR.
    pub waiting_produces: u32,
    /// Whether its fetcher has failed and stopped until the metadata changes.
    pub failed: bool,
    /// Its state in the partition's Raft group. Present only in kafkaraft mode while the broker is running.
    pub raft: Option<RaftView>,
}

/// A leader's state for one follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct FollowerView {
    /// The follower's broker.
    pub broker: NodeId,
    /// The log end offset known to the leader, which lags by one fetch.
    pub leo: Option<Offset>,
    /// When it was last caught up.
    pub last_caught_up: Time,
    /// Whether the high watermark currently waits for it.
    pub counts: bool,
}

/// A producer.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ProducerView {
    /// The producer's id.
    pub id: NodeId,
    /// The `client.id` of the external client that it represents, empty until one has sent a request. `None` for a
    /// simulated producer.
    pub outside: Option<Text>,
    /// Whether it is up, paused or down.
    pub health: Health,
    /// Its `acks` setting.
    pub acks: Acks,
    /// Time between records of its workload; zero when it only sends on command.
    pub interval: Span,
    /// Records waiting to be sent, per partition.
    pub queued: u32,
    /// Batches that are awaiting a response.
    pub in_flight: Vec<BatchView>,
    /// Records whose acknowledgement arrived.
    pub acknowledged: u32,
    /// Records reported to the application as failed.
    pub failed: u32,
    /// The error in the last response, if any.
    pub last_error: ErrorCode,
    /// Its transaction, if it has a transactional id.
    pub transaction: Option<ProducerTransactionView>,
}

/// A batch in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct BatchView {
    /// The destination partition.
    pub partition: TopicPartition,
    /// Serial number of its first record.
    pub first: u32,
    /// The number of records.
    pub count: u32,
    /// The number of times it has been sent.
    pub attempts: u32,
    /// The broker that it was sent to, or `None` while it waits for a retry.
    pub leader: Option<NodeId>,
    /// The time at which delivery.timeout.ms expires.
    pub deadline: Time,
}

/// A consumer.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ConsumerView {
    /// The consumer's id.
    pub id: NodeId,
    /// Whether it is up, paused or down.
    pub health: Health,
    /// Identifies its `client.rack`; it is the name only if that has one character.
    pub rack: Option<char>,
    /// Its `client.rack`.
    pub rack_name: Option<Text>,
    /// Next offset to read, per partition.
    pub positions: Vec<(TopicPartition, Offset)>,
    /// The broker that it reads each partition from: the leader, or a replica in its rack.
    pub read_replicas: Vec<(TopicPartition, NodeId)>,
    /// Records read.
    pub consumed: u64,
    /// Its `group.id`, even while it is down.
    pub group: Option<Text>,
    /// Its group membership, if any.
    pub membership: Option<MembershipView>,
    /// `isolation.level=read_committed`.
    pub reads_committed: bool,
    /// The time since which its application has been busy and has not polled.
    pub busy_since: Option<Time>,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct FlightView {
    /// The packet id.
    pub id: PacketId,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// When it was sent.
    pub sent_at: Time,
    /// When it will arrive.
    pub deliver_at: Time,
    /// The message family.
    pub family: Family,
    /// Kafka's API name.
    pub api: &'static str,
    /// True for a request, false for a response.
    pub request: bool,
    /// A short, untranslated summary, such as `offset 7`, `orders-0 [1, 2]` or an error name.
    pub summary: String,
    /// Whether it is a heartbeat or an empty fetch, which may be drawn faded.
    pub routine: bool,
    /// The error that it carries, if any.
    pub error: ErrorCode,
    /// Whether it has been randomly chosen to be lost.
    pub lost: bool,
    /// Whether the link is cut, so that it will not arrive.
    pub blocked: bool,
    /// The first few data partitions that it refers to.
    pub partitions: Vec<TopicPartition>,
    /// The event that sent it.
    pub cause: StepId,
}

/// An armed timer.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct TimerView {
    /// The node that owns the timer.
    pub node: NodeId,
    /// The kind of timer.
    pub timer: Timer,
    /// When it was armed.
    pub armed_at: Time,
    /// The expiry time.
    pub due: Time,
    /// The earliest expiry time in its random range.
    pub earliest: Time,
    /// The latest expiry time in its random range.
    pub latest: Time,
}

/// A degraded one-way link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LinkView {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// Whether the link is cut.
    pub cut: bool,
    /// Additional delay.
    pub delay: Span,
    /// The loss rate, in parts per million.
    pub loss: u32,
}
