//! The ledger: what has become of every record, measured forwards from the clients and the logs.
//!
//! It never reads the checker, so it is the same with `checks off`. Each record is in the first class that applies:
//!
//! | Class | The record |
//! |---|---|
//! | Waiting | Its producer has no result yet, even if a log has it; or it was sent with `acks=0` and is on its way |
//! | Stored | Is in its partition, even if the producer reported a failure or has crashed |
//! | Removed | Was in its partition until retention, compaction or an administrator deleted it |
//! | Failed | Was reported to the application as failed |
//! | Lost | Is none of these: the application has no reason to send it again |
//!
//! A record is *in its partition* from when the latest leader has it, until a later leader lacks it or no replica and
//! no remote storage has it. A log on a broken disk does not count. A removed record stays removed, even if the next leader has not deleted it yet. A request
//! is *on its way* even at a cut link or a frozen broker, until that broker stops or is replaced as the leader.
//!
//! Left out: the records of internal topics; what real clients read, and their writes that wait or fail.

mod contents;
mod partition;
mod progress;
mod ranges;
mod reading;
mod sending;
mod status;
mod totals;
mod tracker;
mod transit;

pub use tracker::LedgerTracker;

use super::{Position, Track};
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, Text, TopicId, TopicPartition};
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::ErrorCode;
use serde::{Serialize, Serializer};

/// The numbers of records in a run. Invariant: `sent = waiting + failed + stored + removed + lost`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Ledger {
    /// `None` if the counts cover the whole run. Otherwise they leave out the records that had failed, were lost or
    /// were removed before this time, and the reads of consumers that no longer had the partition then.
    pub since: Option<Time>,
    /// Records that an application has passed to its producer.
    pub sent: u64,
    /// Records whose acknowledgement has reached the producer, in any class.
    pub acknowledged: u64,
    /// See [`RecordClass::Waiting`].
    pub waiting: u64,
    /// See [`RecordClass::Failed`].
    pub failed: u64,
    /// See [`RecordClass::Stored`].
    pub stored: u64,
    /// See [`RecordClass::Removed`].
    pub removed: u64,
    /// See [`RecordClass::Lost`].
    pub lost: u64,
    /// The lost records that were acknowledged.
    pub lost_acknowledged: u64,
    /// Stored or removed records that were reported to the application as failed.
    pub failed_but_written: u64,
    /// Records that their partition has, or had until their removal, at more than one offset.
    pub stored_twice: u64,
    /// Records whose first copy follows a record that their producer sent later.
    pub reordered: u64,
    /// Records that were written in a transaction that was then aborted.
    pub aborted: u64,
    /// Each group, and then each consumer without a group. Those that have never started are left out.
    pub readers: Vec<Reading>,
    /// The harm that came about after the account's start and has not been undone, by kind and then by time.
    #[serde(skip)]
    pub harms: Vec<Harm>,
    /// The same harms, with one entry for each event and cause.
    #[serde(skip)]
    moments: Vec<Harm>,
    /// Ordered by partition and record id.
    #[serde(skip)]
    fates: Vec<(TopicPartition, Range<u64>, RecordFate)>,
}

/// An application that should get each record once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Reader {
    /// All members of a group.
    Group(Text),
    /// A consumer without a group.
    Consumer(#[serde(serialize_with = "node_name")] NodeId),
}

/// What one reader has got of its topics. With `read_committed`, aborted records are neither skipped nor unread.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Reading {
    /// The group or consumer.
    #[serde(flatten)]
    pub reader: Reader,
    /// Records that it has received at least once.
    pub read: u64,
    /// Records that it has received more than once, also because they are stored twice. Always 0 for a
    /// transactional processor, whose aborts undo its reads.
    pub read_twice: u64,
    /// Records that it has not received, and that its position has passed or that were deleted ahead of it. Compaction
    /// skips nothing, and neither does starting at the end of a log that was written before the reader first joined.
    pub skipped: u64,
    /// Records in the logs that are still ahead of it.
    pub unread: u64,
    /// Records that were written before it first joined, and that it has not asked for. `None` with [`Ledger::since`].
    pub prior: Option<u64>,
}

/// The records of one partition that were harmed in the same way, for the same reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Harm {
    /// What happened to them.
    pub kind: HarmKind,
    /// The number of records, at least 1.
    pub count: u64,
    /// Their partition. `None` for sends that ended before the producer had chosen one.
    pub partition: Option<TopicPartition>,
    /// Their topic, if it exists.
    pub topic: Option<TopicId>,
    /// The reader that skipped them or read them twice.
    pub reader: Option<Reader>,
    /// The first three. Empty without a partition.
    pub records: Vec<Track>,
    /// When the first of them was harmed.
    pub at: Position,
    /// The reason, if the measurement establishes it.
    pub cause: Option<HarmCause>,
    /// How often the reader has received the one that it has read most often. 0 unless they were read again.
    pub reads: u32,
}

/// The kinds of harm, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HarmKind {
    /// Lost, although it was acknowledged.
    Lost,
    /// Lost without any result: sent with `acks=0`, or still in a producer that stopped.
    LostUnacknowledged,
    /// See [`Reading::skipped`].
    Skipped,
    /// See [`Ledger::stored_twice`].
    StoredTwice,
    /// See [`Ledger::reordered`].
    Reordered,
    /// See [`Reading::read_twice`].
    ReadTwice,
    /// See [`RecordClass::Failed`].
    Failed,
}

/// Why records were harmed. Each comment begins with the kinds of harm that can have this cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "the comment of each cause covers its fields")]
pub enum HarmCause {
    /// Either loss: `leader` accepted them with `acks` 0 or 1, and `successor` took over without having copied them.
    Unreplicated { leader: NodeId, successor: NodeId },
    /// Either loss: `leader` accepted them with `acks` 0 or 1 when `successor` had already replaced it.
    StaleLeader { leader: NodeId, successor: NodeId },
    /// Either loss: `successor` was elected from outside the ISR.
    UncleanElection { successor: NodeId },
    /// Either loss: the next leader, or the last broker that had them, lost power before it had flushed them.
    PowerFailure { broker: NodeId },
    /// Either loss: the next leader, or the last broker that had them, got an empty disk.
    EmptyDisk { broker: NodeId },
    /// Either loss: the next leader had truncated them as a follower, as releases before 0.11 do.
    Truncation { broker: NodeId },
    /// Unacknowledged loss: they were sent with `acks=0`, and did not reach the broker while it was the leader.
    NotDelivered { broker: NodeId },
    /// Unacknowledged loss: they were sent with `acks=0`, and the broker rejected them.
    Rejected { broker: NodeId, error: ErrorCode },
    /// Unacknowledged loss: their producer stopped before it had a result.
    ProducerCrashed { producer: NodeId },
    /// Stored twice or reordered: the producer sent them again without idempotence.
    RetryWithoutIdempotence { producer: NodeId },
    /// Skipped or read twice: there was no committed offset, so the consumer followed `auto.offset.reset`.
    NoCommittedOffset { consumer: NodeId },
    /// Skipped: retention or an administrator deleted them before they were read.
    DeletedUnread,
    /// Skipped or read twice: the consumer's position was outside the log, so it followed `auto.offset.reset`.
    OutOfRange { consumer: NodeId },
    /// Skipped: their topic was created again, and the consumer did not start at its beginning.
    TopicRecreated { consumer: NodeId },
    /// Skipped: the log was truncated, and they took offsets that the reader had already passed.
    PositionPastTruncation,
    /// Read twice: `previous` had read them without committing, and `consumer`, which can be the same node, resumed at
    /// the committed offset.
    Uncommitted { previous: NodeId, consumer: NodeId },
    /// Read twice: `consumer` kept reading a partition that had been reassigned to `owner`.
    StaleOwner { consumer: NodeId, owner: NodeId },
    /// Read twice: a consumer without a group restarted at the beginning of the log.
    ConsumerRestarted { consumer: NodeId },
    /// Skipped or read twice: an administrator reset the group's offset.
    OffsetsReset,
    /// Skipped or read twice: the application committed an offset of its own choice.
    ManualCommit { consumer: NodeId },
    /// Read twice: the log has them twice.
    StoredTwice,
    /// Failed: `delivery.timeout.ms` expired, or `request.timeout.ms` before 2.1.
    DeliveryTimeout { producer: NodeId },
    /// Failed: the send waited `max.block.ms` for metadata or for memory.
    BlockTimeout { producer: NodeId },
    /// Failed: the producer reported this error.
    Error { producer: NodeId, error: ErrorCode },
    /// Either loss: the disk of the next leader, or of the last broker that had them, is broken.
    BrokenDisk { broker: NodeId },
}

/// The classes of the ledger, in their order of precedence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordClass {
    /// Its producer has no result yet, or it is on its way with `acks=0`.
    Waiting,
    /// It is in its partition.
    Stored,
    /// Retention, compaction or an administrator has deleted it.
    Removed,
    /// It was reported to the application as failed, and is not in its partition.
    Failed,
    /// It is not in its partition, and the application got no error.
    Lost,
}

/// What has become of one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordFate {
    /// Its class.
    pub class: RecordClass,
    /// Whether its acknowledgement has reached the producer.
    pub is_acknowledged: bool,
    /// Whether the producer has sent it more than once.
    pub was_resent: bool,
    /// See [`Ledger::stored_twice`].
    pub is_stored_twice: bool,
    /// Why it has failed or is lost, if that is established.
    pub cause: Option<HarmCause>,
}

impl Ledger {
    /// What has become of a record. `None` if it was not sent to that partition, or was gone before [`Ledger::since`].
    pub fn fate(&self, record: Track) -> Option<RecordFate> {
        let id = status::record_id(record.producer, record.value);
        let index =
            self.fates.partition_point(|(partition, ids, _)| (*partition, ids.end) <= (record.partition, id));
        let (partition, ids, fate) = self.fates.get(index)?;
        (*partition == record.partition && ids.contains(&id)).then_some(*fate)
    }

    pub(super) fn moments(&self) -> &[Harm] {
        &self.moments
    }

    /// The number of records in the [`Ledger::harms`] of one kind.
    pub fn harmed(&self, kind: HarmKind) -> u64 {
        self.harms.iter().filter(|harm| harm.kind == kind).map(|harm| harm.count).sum()
    }
}

fn node_name<S: Serializer>(node: &NodeId, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(node)
}
