//! The contents of logs. Everything is `Copy`, so appends, snapshots and fetch responses move plain values.
//!
//! A batch is a sequence of records appended together, each carrying a copy of Kafka's batch header ([`BatchHeader`]).
//! One [`Record`] can represent a *series* of consecutive, similar records in a batch, so that a bulk workload costs one
//! value per batch instead of one per record.
//!
//! Left out: headers. A record has a size, but no bytes beyond a short value for display.

use crate::config::Rack;
use crate::directories::{Directories, DiskNumber, LogDirSet};
use crate::id::{
    BrokerEpoch, Incarnation, LeaderEpoch, NodeId, NodeList, PartitionEpoch, Text, TopicId, TopicPartition,
};
use crate::sequence::{BatchHeader, ProducerId, ProducerIdAndEpoch, Sequence};
use crate::time::Timestamp;
use crate::voters::VoterSet;
use serde::Serialize;

/// A log entry: a record and the epoch of the leader that wrote it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Entry<R> {
    /// Epoch of the leader that appended it first.
    pub epoch: LeaderEpoch,
    /// The record.
    pub body: R,
}

/// A record of a data partition, or a series of records that differ only in their serial and sequence numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Record {
    /// The key; empty means none.
    pub key: Text,
    /// The node that produced it.
    pub producer: NodeId,
    /// The record's serial number for its producer, starting at 0, which makes every record unique.
    pub value: u32,
    /// The fields from its batch header.
    pub stamp: BatchHeader,
    /// The record's attribute flags.
    #[serde(skip_serializing_if = "RecordAttributes::is_plain")]
    pub marks: RecordAttributes,
    /// The length of the series, at least 1. `value` and `stamp` describe its first record.
    #[serde(skip_serializing_if = "is_one")]
    pub count: u32,
    /// The bytes that each record takes in its batch, after compression. `None` in a run without record sizes, where a
    /// record takes one byte and a batch has no header. See [`Record::bytes`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub size: Option<u32>,
    /// Set by the producer, or by the leader with `message.timestamp.type=LogAppendTime`.
    #[serde(skip_serializing_if = "Timestamp::is_none")]
    pub timestamp: Timestamp,
    /// The value that the application sent, if it is a short word. It has no effect on the protocol.
    #[serde(skip_serializing_if = "Text::is_empty")]
    pub payload: Text,
}

const fn is_one(count: &u32) -> bool {
    *count == 1
}

/// A record's attribute flags.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct RecordAttributes(u8);

impl RecordAttributes {
    /// No flags.
    pub const PLAIN: RecordAttributes = RecordAttributes(0);
    /// The record has a key and no value, and deletes that key.
    pub const TOMBSTONE: RecordAttributes = RecordAttributes(1);
    /// Only in transit: a placeholder for a record that the cleaner removed.
    pub const REMOVED: RecordAttributes = RecordAttributes(2);
    /// The record belongs to a transaction.
    pub const TRANSACTIONAL: RecordAttributes = RecordAttributes(4);
    /// A control record that ends this producer's transaction.
    pub(crate) const CONTROL: RecordAttributes = RecordAttributes(8);
    /// The control record is an abort marker.
    pub const ABORT: RecordAttributes = RecordAttributes(16);
    /// The producer keeps its epoch across transactions, although leaders support version 2.
    pub const SAME_EPOCH: RecordAttributes = RecordAttributes(32);
    /// The leader replaced the producer's timestamp with its own time.
    pub const LOG_APPEND_TIME: RecordAttributes = RecordAttributes(64);

    /// The flags of a data record in a transaction, optionally with [`RecordAttributes::SAME_EPOCH`].
    pub const fn in_transaction(same_epoch: bool) -> RecordAttributes {
        if same_epoch { Self::TRANSACTIONAL.with(Self::SAME_EPOCH) } else { Self::TRANSACTIONAL }
    }

    /// Whether no flag is set.
    pub(crate) const fn is_plain(&self) -> bool {
        self.0 == 0
    }

    /// Whether all flags in `other` are set.
    pub const fn has(self, other: RecordAttributes) -> bool {
        self.0 & other.0 == other.0
    }

    /// These flags with `other` added.
    #[must_use]
    pub const fn with(self, other: RecordAttributes) -> RecordAttributes {
        RecordAttributes(self.0 | other.0)
    }

    /// These flags with `other` removed.
    #[must_use]
    pub(crate) const fn without(self, other: RecordAttributes) -> RecordAttributes {
        RecordAttributes(self.0 & !other.0)
    }
}

impl Record {
    /// A new Raft group leader's first entry (kafkaraft). It has no content but takes an offset.
    pub const NO_OP: Record = Record::new(Text::EMPTY, NodeId(0), 0);

    /// A transaction marker (`EndTransactionMarker`). Its value is the coordinator epoch.
    pub const fn end_of_transaction(
        producer: ProducerIdAndEpoch,
        commit: bool,
        (coordinator, epoch): (NodeId, LeaderEpoch),
    ) -> Record {
        let marks = RecordAttributes::TRANSACTIONAL.with(RecordAttributes::CONTROL);
        let marks = if commit { marks } else { marks.with(RecordAttributes::ABORT) };
        let stamp = BatchHeader::of(producer, Sequence::NONE, 0);
        Record { stamp, marks, ..Record::new(Text::EMPTY, coordinator, epoch.0) }
    }

    /// Whether it ends a transaction.
    pub const fn is_control(&self) -> bool {
        self.marks.has(RecordAttributes::CONTROL)
    }

    /// Whether it is a data record in a transaction.
    pub const fn is_transactional(&self) -> bool {
        self.marks.has(RecordAttributes::TRANSACTIONAL) && !self.is_control()
    }

    /// Whether clients skip this record: [`Record::NO_OP`], a transaction marker, or a placeholder for a cleaned
    /// record. Records that broker 0 writes as a coordinator differ from the no-op by having a key.
    pub const fn is_no_op(&self) -> bool {
        (self.producer.0 == 0 && self.key.is_empty())
            || self.marks.has(RecordAttributes::REMOVED)
            || self.is_control()
    }

    /// Whether it has a key and no value.
    pub const fn is_tombstone(&self) -> bool {
        self.marks.has(RecordAttributes::TOMBSTONE)
    }

    /// A single-record batch from a non-idempotent producer.
    pub const fn new(key: Text, producer: NodeId, value: u32) -> Record {
        Record {
            key,
            producer,
            value,
            stamp: BatchHeader::NONE,
            marks: RecordAttributes::PLAIN,
            count: 1,
            size: None,
            timestamp: Timestamp::NONE,
            payload: Text::EMPTY,
        }
    }
}

/// Whether a partition's leader was elected with data known to be complete (KIP-704).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum LeaderRecoveryState {
    /// Normal.
    #[default]
    Recovered,
    /// The leader came from an unclean election and has not confirmed yet.
    Recovering,
}

/// A topic-level setting that can change while the cluster runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum TopicConfig {
    /// `min.insync.replicas`; the value is a count.
    MinInsyncReplicas,
    /// `unclean.leader.election.enable`; 0 or 1.
    UncleanLeaderElectionEnable,
    /// `segment.bytes`.
    SegmentBytes,
    /// `segment.ms`.
    SegmentMs,
    /// `retention.bytes`, or [`UNLIMITED`](crate::config::UNLIMITED).
    RetentionBytes,
    /// `retention.ms`.
    RetentionMs,
    /// `cleanup.policy`; the index of the policy.
    CleanupPolicy,
    /// `min.cleanable.dirty.ratio`; hundredths.
    MinCleanableDirtyRatio,
    /// `min.compaction.lag.ms`.
    MinCompactionLagMs,
    /// `max.compaction.lag.ms`.
    MaxCompactionLagMs,
    /// `delete.retention.ms`.
    DeleteRetentionMs,
    /// `max.message.bytes`.
    MaxMessageBytes,
    /// `message.timestamp.type`; 1 for `LogAppendTime`.
    MessageTimestampType,
    /// `message.timestamp.before.max.ms`.
    MessageTimestampBeforeMaxMs,
    /// `message.timestamp.after.max.ms`.
    MessageTimestampAfterMaxMs,
    /// `local.retention.bytes`, or [`SAME_AS_TOTAL`](crate::config::SAME_AS_TOTAL).
    LocalRetentionBytes,
    /// `local.retention.ms`, or [`SAME_AS_TOTAL`](crate::config::SAME_AS_TOTAL).
    LocalRetentionMs,
    /// `remote.storage.enable`; 0 or 1.
    RemoteStorageEnable,
}

/// A record of the metadata log (`metadata/src/main/resources/common/metadata/*.json`), or one of the
/// quorum's own control records in the same log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum MetadataRecord {
    /// Control record: the first record of every epoch (`LeaderChangeMessage`).
    LeaderChange {
        /// The new leader.
        leader: NodeId,
        /// The voters at the time of the election.
        voters: NodeList,
        /// The voters that voted for the leader.
        granting: NodeList,
    },
    /// Control record: the level of the `kraft.version` feature (`KRaftVersionRecord`). From level 1 on, the log
    /// defines the voter set.
    KRaftVersion {
        /// The level.
        level: u16,
    },
    /// Control record: a new voter set, effective even before it commits (`VotersRecord`, KIP-853).
    Voters {
        /// The new voter set.
        voters: VoterSet,
    },
    /// Some of a broker's log directories have failed (a `BrokerRegistrationChangeRecord` with `LogDirs`, KIP-858).
    OfflineLogDirs {
        /// The broker id.
        broker: NodeId,
        /// All of its offline directories.
        offline: LogDirSet,
    },
    /// Written by an idle active controller, so that offsets keep moving.
    NoOp,
    /// Control record: the first record of every snapshot (`SnapshotHeaderRecord`).
    SnapshotHeader,
    /// Control record: the last record of every snapshot (`SnapshotFooterRecord`).
    SnapshotFooter,
    /// Registers a new incarnation of a broker.
    RegisterBroker {
        /// The broker id.
        broker: NodeId,
        /// The process's own random id.
        incarnation: Incarnation,
        /// The offset at which the registration's batch starts.
        broker_epoch: BrokerEpoch,
        /// New registrations start fenced.
        fenced: bool,
        /// Its `broker.rack`.
        #[serde(skip_serializing_if = "Option::is_none")]
        rack: Option<Rack>,
        /// The disk of its only log directory.
        #[serde(skip_serializing_if = "DiskNumber::is_first")]
        directory: DiskNumber,
    },
    /// Removes a broker permanently.
    UnregisterBroker {
        /// The broker id.
        broker: NodeId,
        /// Its epoch.
        broker_epoch: BrokerEpoch,
    },
    /// A broker is fenced, unfenced, or starts its controlled shutdown.
    BrokerRegistrationChange {
        /// The broker id.
        broker: NodeId,
        /// Its epoch.
        broker_epoch: BrokerEpoch,
        /// `Some(true)` fences, `Some(false)` unfences, and `None` changes nothing.
        fenced: Option<bool>,
        /// True when controlled shutdown begins (it never ends within one registration).
        in_controlled_shutdown: bool,
    },
    /// Creates a topic.
    Topic {
        /// Its id.
        topic: TopicId,
        /// Its name.
        name: Text,
    },
    /// Creates a partition.
    Partition {
        /// The new partition.
        partition: TopicPartition,
        /// Its initial registration.
        registration: PartitionRegistration,
    },
    /// A partition's registration changes (`PartitionChangeRecord`).
    PartitionChange {
        /// The changed partition.
        partition: TopicPartition,
        /// The changed fields.
        change: PartitionChange,
    },
    /// Clears the ELR and last known ELR (`ClearElrRecord`). It is written when min.insync.replicas changes, because
    /// replicas that left the ISR under the old minimum may lack committed records. It acts as an otherwise empty
    /// change to every partition with entries in these lists, bumping its partition epoch.
    ClearElr {
        /// The topic; `None` means all topics.
        topic: Option<TopicId>,
    },
    /// A topic's setting changes.
    Config {
        /// The topic; `None` means the cluster default.
        topic: Option<TopicId>,
        /// The setting.
        key: TopicConfig,
        /// The new value.
        value: u64,
    },
    /// Allocates a block of producer ids to a broker (KIP-730).
    ProducerIds {
        /// The broker id.
        broker: NodeId,
        /// Its epoch.
        broker_epoch: BrokerEpoch,
        /// Where the next block begins.
        next_producer_id: ProducerId,
    },
    /// Deletes a topic and all of its partitions (`RemoveTopicRecord`).
    RemoveTopic {
        /// The deleted topic.
        topic: TopicId,
    },
}

impl MetadataRecord {
    /// Whether the record changes the cluster metadata. The quorum's control records and an idle controller's no-ops do
    /// not.
    pub const fn says_something(&self) -> bool {
        !matches!(
            self,
            MetadataRecord::LeaderChange { .. }
                | MetadataRecord::KRaftVersion { .. }
                | MetadataRecord::Voters { .. }
                | MetadataRecord::NoOp
                | MetadataRecord::SnapshotHeader
                | MetadataRecord::SnapshotFooter
        )
    }
}

/// The controller's state for a partition (`PartitionRegistration`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PartitionRegistration {
    /// Assigned replicas; the first is the preferred leader.
    pub replicas: NodeList,
    /// The log directory of each assigned replica.
    pub directories: Directories,
    /// In-sync replicas.
    pub isr: NodeList,
    /// Replicas that a reassignment will remove.
    pub removing: NodeList,
    /// Replicas that a reassignment is adding.
    pub adding: NodeList,
    /// Eligible leader replicas (KIP-966); empty while ELR is off.
    pub elr: NodeList,
    /// Last known eligible leader replicas (KIP-966).
    pub last_known_elr: NodeList,
    /// The leader; `None` is Kafka's -1.
    pub leader: Option<NodeId>,
    /// See [`LeaderRecoveryState`].
    pub recovery: LeaderRecoveryState,
    /// +1 whenever a change record sets the leader field.
    pub leader_epoch: LeaderEpoch,
    /// +1 with every change record.
    pub partition_epoch: PartitionEpoch,
}

impl PartitionRegistration {
    /// A new partition led by the first of its in-sync replicas, epochs 0.
    pub fn new(replicas: NodeList, isr: NodeList) -> PartitionRegistration {
        PartitionRegistration {
            replicas,
            directories: Directories::default(),
            isr,
            removing: NodeList::EMPTY,
            adding: NodeList::EMPTY,
            elr: NodeList::EMPTY,
            last_known_elr: NodeList::EMPTY,
            leader: isr.first(),
            recovery: LeaderRecoveryState::Recovered,
            leader_epoch: LeaderEpoch(0),
            partition_epoch: PartitionEpoch(0),
        }
    }

    /// The disk that `replica` is assigned to; `None` if the broker is not a replica.
    pub fn disk_of(&self, replica: NodeId) -> Option<DiskNumber> {
        self.directories.get(&self.replicas, replica)
    }

    /// This registration after `change` (`PartitionRegistration.merge`). The partition epoch always increases. The
    /// leader epoch increases only if the leader field is set, even to the same id or to none.
    #[must_use]
    pub fn merge(&self, change: &PartitionChange) -> PartitionRegistration {
        PartitionRegistration {
            replicas: change.replicas.unwrap_or(self.replicas),
            directories: change.directories.unwrap_or(self.directories),
            isr: change.isr.unwrap_or(self.isr),
            removing: change.removing.unwrap_or(self.removing),
            adding: change.adding.unwrap_or(self.adding),
            elr: change.elr.unwrap_or(self.elr),
            last_known_elr: change.last_known_elr.unwrap_or(self.last_known_elr),
            leader: change.leader.unwrap_or(self.leader),
            recovery: change.recovery.unwrap_or(self.recovery),
            leader_epoch: if change.leader.is_some() { self.leader_epoch.next() } else { self.leader_epoch },
            partition_epoch: self.partition_epoch.next(),
        }
    }
}

/// The optional fields of a `PartitionChangeRecord`; `None` leaves the field as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct PartitionChange {
    /// New ISR.
    pub isr: Option<NodeList>,
    /// `Some(None)` sets "no leader".
    pub leader: Option<Option<NodeId>>,
    /// New replica list.
    pub replicas: Option<NodeList>,
    /// New log directories, in the order of the replica list after the change.
    pub directories: Option<Directories>,
    /// New list of replicas being removed.
    pub removing: Option<NodeList>,
    /// New list of replicas being added.
    pub adding: Option<NodeList>,
    /// New eligible leader replicas.
    pub elr: Option<NodeList>,
    /// New last known eligible leader replicas.
    pub last_known_elr: Option<NodeList>,
    /// New recovery state.
    pub recovery: Option<LeaderRecoveryState>,
}

impl PartitionChange {
    /// Whether it changes nothing.
    pub(crate) fn is_empty(&self) -> bool {
        *self == PartitionChange::default()
    }
}
