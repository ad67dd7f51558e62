//! Newtypes for numbers that are easy to confuse.
//!
//! The code uses Kafka's terms rather than Raft's. Raft's *term* is Kafka's *epoch*, and Raft's *commit index* + 1 is
//! Kafka's *high watermark* (exclusive). Raft's *log index* starts at 1, whereas Kafka's *offset* starts at 0.

mod list;
mod node;
mod text;

pub use list::{NODE_LIST_CAPACITY, NodeList, NodeVec};
pub use node::{NodeId, NodeKind};
pub use text::{LONGEST_NAME, TEXT_CAPACITY, Text};

use core::cmp::Ordering;
use core::fmt;
use serde::{Deserialize, Serialize};

/// A topic id, assigned in order of creation. Kafka uses a UUID, but a small number is easier to read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TopicId(pub u16);

/// One partition of one topic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TopicPartition {
    /// The topic.
    pub topic: TopicId,
    /// The partition's index within its topic, from 0.
    pub partition: u16,
}

/// Orders by topic, then by partition. This takes one comparison, because most maps in the simulator have this key.
impl Ord for TopicPartition {
    #[inline]
    fn cmp(&self, other: &TopicPartition) -> Ordering {
        let key = |id: &TopicPartition| u32::from(id.topic.0) << 16 | u32::from(id.partition);
        key(self).cmp(&key(other))
    }
}

impl PartialOrd for TopicPartition {
    #[inline]
    fn partial_cmp(&self, other: &TopicPartition) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

macro_rules! number {
    ($(#[$doc:meta])* $name:ident, $inner:ty) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
        )]
        pub struct $name(pub $inner);

        impl $name {
            /// The next value.
            pub const fn next(self) -> $name {
                $name(self.0 + 1)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

number! {
    /// The zero-based position of a record in a log. The log end offset and the high watermark are exclusive.
    Offset, u64
}
number! {
    /// One leader's tenure over a partition or the metadata quorum. Raft calls this a term.
    LeaderEpoch, u32
}
number! {
    /// The version of a partition's registration, incremented by every `PartitionChangeRecord`.
    PartitionEpoch, u32
}
number! {
    /// Identifies a broker's registration by the offset of its `RegisterBrokerRecord`.
    BrokerEpoch, u64
}
number! {
    /// Represents the random UUID that a broker process generates at startup (`IncarnationId`).
    Incarnation, u32
}
number! {
    /// Represents the UUID of a log directory (KIP-853). A replacement disk gets a new one.
    DirectoryId, u32
}
number! {
    /// Represents a controller's listener endpoints. It is incremented when the controller moves.
    Address, u8
}
number! {
    /// A correlation id, which matches a response to its request on one connection.
    Correlation, u32
}
number! {
    /// Identifies a message in flight.
    PacketId, u64
}
number! {
    /// Identifies an event in a run, starting at 1.
    StepId, u64
}
number! {
    /// Identifies an external call to a node, such as a user's command.
    CallId, u64
}

impl DirectoryId {
    /// Marks the ids of nodes with large numbers, which hold the node followed by `DISK_BITS` bits for the disk.
    const FAR: u32 = 1 << 31;
    const DISK_BITS: u32 = 12;

    /// The directory of a node's first disk.
    pub const fn first_of(node: NodeId) -> DirectoryId {
        let node = node.0 as u32;
        DirectoryId(if node < 256 { node } else { DirectoryId::FAR | node << DirectoryId::DISK_BITS })
    }

    const fn is_far(self) -> bool {
        self.0 & DirectoryId::FAR != 0
    }

    /// The directory of the disk that replaces this one.
    pub const fn of_replacement(self) -> DirectoryId {
        DirectoryId(self.0 + if self.is_far() { 1 } else { 256 })
    }

    /// The disk's ordinal on its node, starting at 1.
    pub const fn number(self) -> u32 {
        if self.is_far() { self.0 % (1 << DirectoryId::DISK_BITS) + 1 } else { self.0 / 256 + 1 }
    }
}

impl Offset {
    /// `self - other`, or zero if that would be negative.
    pub const fn saturating_sub(self, other: Offset) -> u64 {
        self.0.saturating_sub(other.0)
    }

    /// The offset `n` records later.
    pub const fn plus(self, n: u64) -> Offset {
        Offset(self.0 + n)
    }
}

/// Identifies a metadata snapshot by its exclusive end offset and the epoch of its last record (`OffsetAndEpoch`).
/// Ordered by epoch first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SnapshotId {
    /// The epoch of the last record in the snapshot.
    pub epoch: LeaderEpoch,
    /// The first offset that is not in the snapshot.
    pub end: Offset,
}

/// A replica of the metadata log: its node and the directory that holds the log (KIP-853 `ReplicaKey`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ReplicaKey {
    /// The node.
    pub id: NodeId,
    /// The directory that holds its log.
    pub directory: DirectoryId,
}
