//! Enumerated settings, with the same choices as in Kafka.

use serde::{Deserialize, Serialize};

/// Producer acknowledgement mode (`acks`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Acks {
    /// `0`: no response at all.
    Zero,
    /// `1`: after the leader's append.
    One,
    /// `all` (-1): after the high watermark has passed the record.
    #[default]
    All,
}

/// `leader.replication.throttled.rate`, `follower.replication.throttled.rate`: records per second (Kafka counts bytes).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ThrottledRate(pub(super) u32);

impl ThrottledRate {
    /// No limit, represented by the maximum value.
    pub(crate) const NONE: ThrottledRate = ThrottledRate(i32::MAX as u32);

    /// The limit, if there is one.
    pub fn limit(self) -> Option<u32> {
        (self != ThrottledRate::NONE).then_some(self.0)
    }
}

/// `enable.idempotence`. On a conflict, Kafka silently disables the default but rejects an explicit value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum EnableIdempotence {
    /// Unset; this is the release's default.
    Default(bool),
    /// Set explicitly.
    Explicit(bool),
}

impl EnableIdempotence {
    /// Whether the value is `true`.
    pub const fn is_on(self) -> bool {
        matches!(self, EnableIdempotence::Default(true) | EnableIdempotence::Explicit(true))
    }

    /// Whether it was explicitly set to `false`.
    pub const fn is_explicitly_off(self) -> bool {
        matches!(self, EnableIdempotence::Explicit(false))
    }

    /// Whether it was set explicitly.
    pub(crate) const fn is_explicit(self) -> bool {
        matches!(self, EnableIdempotence::Explicit(_))
    }
}

/// `auto.offset.reset`: where a consumer resumes when its position is not in the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum OffsetReset {
    /// `earliest`: at the log start offset.
    Earliest,
    /// `latest`: at the high watermark, skipping the records in between.
    #[default]
    Latest,
    /// `none`: the application gets an exception.
    None,
}

/// `isolation.level`: which transactional records a consumer reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum IsolationLevel {
    /// `read_uncommitted`: everything.
    #[default]
    ReadUncommitted,
    /// `read_committed`: no records from open or aborted transactions.
    ReadCommitted,
}

impl IsolationLevel {
    /// Both levels, with their Kafka names.
    pub const ALL: &[(&str, IsolationLevel)] = &[
        ("read_uncommitted", IsolationLevel::ReadUncommitted),
        ("read_committed", IsolationLevel::ReadCommitted),
    ];

    /// The name that Kafka uses.
    pub const fn name(self) -> &'static str {
        match self {
            IsolationLevel::ReadUncommitted => "read_uncommitted",
            IsolationLevel::ReadCommitted => "read_committed",
        }
    }
}

/// `replica.selector.class`: how a consumer's read replica is chosen (KIP-392).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReplicaSelector {
    /// No selector; consumers read from the leader.
    #[default]
    None,
    /// `RackAwareReplicaSelector`: a replica in the consumer's rack.
    RackAware,
}

/// `group.protocol`: the protocol between a consumer and its group coordinator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum GroupProtocol {
    /// `classic`: members join, and one of them assigns the partitions.
    #[default]
    Classic,
    /// `consumer`: the coordinator assigns the partitions (KIP-848).
    Consumer,
}

/// `kafkaraft.read.mode`: what the leader of a partition's Raft group does before it answers a consumer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReadMode {
    /// `leader-local`: nothing.
    LeaderLocal,
    /// `read-index`: a majority confirms that it leads.
    #[default]
    ReadIndex,
    /// `lease`: nothing while its lease is valid, otherwise like `read-index`.
    Lease,
    /// `ask-followers`: it asks every follower for records that it does not have.
    AskFollowers,
}

/// `cleanup.policy`: how old records are removed from a log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CleanupPolicy {
    /// `delete`: removes the oldest segments by age and size.
    #[default]
    Delete,
    /// `compact`: removes records that are superseded by a later one with the same key.
    Compact,
    /// `compact,delete`: both.
    Both,
}

impl CleanupPolicy {
    /// The policy with this index.
    pub(crate) const fn of(place: u64) -> CleanupPolicy {
        match place {
            0 => CleanupPolicy::Delete,
            1 => CleanupPolicy::Compact,
            _ => CleanupPolicy::Both,
        }
    }

    /// Whether the cleaner compacts these logs.
    pub const fn compacts(self) -> bool {
        matches!(self, CleanupPolicy::Compact | CleanupPolicy::Both)
    }

    /// Whether old segments are deleted.
    pub const fn deletes(self) -> bool {
        matches!(self, CleanupPolicy::Delete | CleanupPolicy::Both)
    }
}

/// `message.timestamp.type`: whose clock dates a record (KIP-32).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum TimestampType {
    /// `CreateTime`: the producer's.
    #[default]
    CreateTime,
    /// `LogAppendTime`: the leader's.
    LogAppendTime,
}

impl TimestampType {
    /// The type with this index.
    pub(crate) const fn of(place: u64) -> TimestampType {
        if place == 0 { TimestampType::CreateTime } else { TimestampType::LogAppendTime }
    }
}

/// How the leader of a classic group assigns partitions (`partition.assignment.strategy`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Strategy {
    /// `RangeAssignor`.
    #[default]
    Range,
    /// `RoundRobinAssignor`.
    RoundRobin,
    /// `StickyAssignor`.
    Sticky,
    /// `CooperativeStickyAssignor`.
    CooperativeSticky,
}

impl Strategy {
    /// All strategies.
    pub const ALL: [Strategy; 4] =
        [Strategy::Range, Strategy::RoundRobin, Strategy::Sticky, Strategy::CooperativeSticky];

    /// Kafka's name for the protocol: `range`, `roundrobin`, `sticky`, `cooperative-sticky`.
    pub const fn name(self) -> &'static str {
        match self {
            Strategy::Range => "range",
            Strategy::RoundRobin => "roundrobin",
            Strategy::Sticky => "sticky",
            Strategy::CooperativeSticky => "cooperative-sticky",
        }
    }

    /// Whether members keep their partitions while they rejoin (KIP-429).
    pub const fn is_cooperative(self) -> bool {
        matches!(self, Strategy::CooperativeSticky)
    }
}
