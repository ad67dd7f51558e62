//! The client history of a run: what was sent, acknowledged and read, and whether that satisfies the client invariants.
//!
//! As in Jepsen, a history is a flat, ordered list, so an entry's position is its time and "before" needs no clock.
//! [`judge()`] reads only the history and the final logs of the healed partitions. It shares no code with the core's
//! checker, so a bug has to slip past both independently. The only input from that checker is the point at which a
//! partition's guarantees became void, since the invariants stop applying there.
//!
//! Source: `jepsen.tests.kafka`; Kafka's `replication_test.py` (acked is a subset of consumed).
//! Left out: transactions, groups; records sent with acks=0, which have no guarantees.

mod final_state;
mod invariants;
mod judge;
mod partition;
mod position;
mod recorder;

pub(crate) use final_state::is_internal;
pub use final_state::{FinalLog, PartitionEnd, Reader, ends, readers};
pub use invariants::ClientInvariant;
pub use judge::{Broken, judge};

use kraftscope_core::config::Acks;
use kraftscope_core::id::{LeaderEpoch, NodeId, Offset, StepId, TopicPartition};
use kraftscope_core::wire::ErrorCode;
use std::collections::BTreeMap;
use std::ops::Range;

/// Identifies a batch by its producer and the serial number of its first record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BatchKey {
    /// The producer.
    pub producer: NodeId,
    /// The serial number of the first record.
    pub first: u32,
}

/// A record as it was written, without its offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WrittenRecord {
    /// The epoch of the leader that wrote it.
    pub epoch: LeaderEpoch,
    /// The producer.
    pub producer: NodeId,
    /// The record's serial number.
    pub value: u32,
}

/// An event in a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HistoryEvent {
    /// A batch was sent for the first time, which is the earliest it can take effect.
    Invoked {
        /// The batch.
        batch: BatchKey,
        /// The target partition.
        partition: TopicPartition,
        /// The `acks` setting; never zero.
        acks: Acks,
        /// Whether the producer is idempotent.
        idempotent: bool,
        /// The records' serial numbers, as a range of `History::values`.
        values: Range<u32>,
    },
    /// A batch was sent again.
    SentAgain(BatchKey),
    /// The network duplicated a message from this producer, so its in-flight batches may arrive twice.
    Doubled(NodeId),
    /// A single message from or to this producer was lost, duplicated or delayed, which TCP never does.
    Disordered(NodeId),
    /// An idempotent producer renumbered a partition's batches. In-flight batches may already have been written.
    Renumbered(NodeId, TopicPartition),
    /// This producer uses acks=0, so it is unknown which of its records were written.
    Unanswered(NodeId),
    /// A batch was acknowledged.
    Acknowledged {
        /// The batch.
        batch: BatchKey,
        /// The offset of the first record.
        base: Offset,
    },
    /// A batch was reported to the application as failed.
    Failed {
        /// The batch.
        batch: BatchKey,
        /// The error in the last response, or `None` if the batch timed out.
        error: Option<ErrorCode>,
    },
    /// A consumer read a record.
    Read {
        /// The consumer.
        consumer: NodeId,
        /// The partition.
        partition: TopicPartition,
        /// The record's offset.
        offset: Offset,
        /// The record.
        record: WrittenRecord,
    },
    /// A group assigned this partition to a consumer, which starts from the group's committed offset.
    Assigned {
        /// The consumer.
        consumer: NodeId,
        /// The partition.
        partition: TopicPartition,
    },
    /// A consumer's position was not in the log and has been reset.
    Reset {
        /// The consumer.
        consumer: NodeId,
        /// The partition.
        partition: TopicPartition,
        /// The old position.
        from: Offset,
        /// The new position.
        to: Offset,
    },
    /// A client started a new incarnation. A consumer reads from the beginning again.
    Began(NodeId),
    /// A leader has committed every record below this offset.
    Committed(TopicPartition, Offset),
    /// Records below this offset may have been deleted.
    Deleted(TopicPartition, Offset),
    /// A cleaner removed the records from the first offset up to, but not including, the second.
    Removed(TopicPartition, Offset, Offset),
    /// A replica became the leader of an epoch that starts at this offset.
    Led(TopicPartition, LeaderEpoch, Offset),
    /// A broker finished its controlled shutdown.
    ShutDown,
    /// A broker crashed or lost its disk.
    Crashed,
    /// A broker read records up to this offset from the remote tier.
    ReadRemotely(TopicPartition, Offset),
}

/// An entry in a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The simulator event that produced it.
    pub event: StepId,
    /// What happened.
    pub what: HistoryEvent,
}

/// Everything that clients observed, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    entries: Vec<Entry>,
    values: Vec<u32>,
    /// Whether consumers validate their positions with a new leader to detect truncation (KIP-320).
    validates: bool,
    /// Whether partitions are Raft groups (kafkaraft), in which a leader's first entry is not a client record.
    groups: bool,
    /// The leader epoch of the broker that last answered each fetcher with `OFFSET_OUT_OF_RANGE`.
    refusals: BTreeMap<(NodeId, TopicPartition), LeaderEpoch>,
}

impl History {
    /// Creates an empty history. `validates` is whether consumers detect truncation (KIP-320).
    pub fn of_clients(validates: bool) -> History {
        History { validates, ..History::default() }
    }

    /// Sets whether partitions are Raft groups.
    #[must_use]
    pub(crate) fn with_groups(self, groups: bool) -> History {
        History { groups, ..self }
    }

    /// The entries, in order.
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// The serial numbers of a batch.
    pub(crate) fn values(&self, range: &Range<u32>) -> &[u32] {
        self.values.get(range.start as usize..range.end as usize).unwrap_or_default()
    }

    /// Adds an entry.
    pub fn push(&mut self, event: StepId, what: HistoryEvent) {
        self.entries.push(Entry { event, what });
    }

    /// Records the first send of a batch with these serial numbers.
    pub fn invoke(
        &mut self,
        event: StepId,
        batch: BatchKey,
        partition: TopicPartition,
        (acks, idempotent): (Acks, bool),
        values: impl IntoIterator<Item = u32>,
    ) {
        let start = self.values.len() as u32;
        self.values.extend(values);
        let values = start..self.values.len() as u32;
        self.push(event, HistoryEvent::Invoked { batch, partition, acks, idempotent, values });
    }
}
