//! The remote tier: an object store and the metadata of its segments.
//!
//! Invariants: every upload has a new id, so segments can overlap. Only a finished segment is ever read. A segment is
//! found by leader epoch and offset, never by offset alone, because an unclean election gives offsets a second history.
//! Source: `RemoteLogSegmentMetadata`, `RemoteLogMetadataCache`, `RemoteLogLeaderEpochState`.

use crate::hint::Hint;
use crate::id::{LeaderEpoch, NodeId, Offset, TopicPartition};
use crate::replication::ReplicaLog;
use crate::short::ShortMap;
use crate::time::{Span, Timestamp};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;
use serde::Serialize;

/// How long a healthy object store takes for one request, whatever its size.
const USUAL_LATENCY: Span = Span::millis(100);

/// The health of the object store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum StoreCondition {
    /// Requests succeed quickly.
    #[default]
    Up,
    /// Each request takes this long.
    Slow(Span),
    /// Requests fail.
    Down,
    /// An upload that starts now never returns, even after the store has recovered. Other requests succeed.
    Hanging,
}

impl StoreCondition {
    /// How long a request takes to succeed or fail.
    pub const fn latency(self) -> Span {
        match self {
            StoreCondition::Slow(latency) => latency,
            StoreCondition::Up | StoreCondition::Down | StoreCondition::Hanging => USUAL_LATENCY,
        }
    }
}

/// `RemoteLogSegmentState`. A segment whose deletion has finished is forgotten.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum SegmentState {
    /// The upload is in progress, or was interrupted.
    CopyStarted,
    /// The segment can be read.
    CopyFinished,
    /// The segment is to be deleted as soon as the object store is up.
    DeleteStarted,
}

/// One upload.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RemoteSegment {
    /// Unique in the run, and higher for later uploads.
    pub id: u32,
    /// The stage of its upload or deletion.
    pub state: SegmentState,
    /// The leader that uploaded it.
    pub uploader: NodeId,
    /// The size of its records.
    pub bytes: u64,
    /// Its largest timestamp.
    pub newest: Timestamp,
    /// Its records, with the whole epoch history and the producer state as of its end.
    pub files: Arc<ReplicaLog>,
}

impl RemoteSegment {
    /// Its offsets.
    pub fn offsets(&self) -> Range<Offset> {
        self.files.log.start()..self.files.leo()
    }

    /// Whether its upload has finished and its deletion has not begun.
    pub fn is_readable(&self) -> bool {
        self.state == SegmentState::CopyFinished
    }

    /// The leader epochs of its records, each with its offsets.
    pub fn epochs(&self) -> impl Iterator<Item = (LeaderEpoch, Range<Offset>)> + '_ {
        self.files.epochs.ranges(self.files.log.start(), self.files.leo())
    }

    /// Whether it belongs to this replica's epoch history, as far as it is above the log start offset
    /// (`isRemoteSegmentWithinLeaderEpochs`).
    pub fn matches(&self, replica: &ReplicaLog) -> bool {
        let from = self.offsets().start.max(replica.log_start());
        let to = self.offsets().end;
        from < to
            && to <= replica.leo()
            && self.files.epochs.ranges(from, to).eq(replica.epochs.ranges(from, to))
    }
}

/// The remote segments of one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct RemoteLog {
    /// Ordered by first offset, then by id.
    pub(super) segments: Vec<RemoteSegment>,
    /// How far each leader epoch has been uploaded. Deleting segments does not lower it.
    pub(super) epoch_ends: ShortMap<LeaderEpoch, Offset>,
    pub(super) summary: Hint<Summary>,
}

/// What the periodic task needs to know about all segments of a partition. Without it, the time of a run would grow
/// with the square of its length.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Summary {
    /// The size of the segments in every state.
    pub(super) bytes: u64,
    /// The lowest epoch in which a segment ends, as [`ReplicaLog::latest_epoch`] gives it. `None` without segments.
    pub(super) lowest_last_epoch: Option<Option<LeaderEpoch>>,
    /// Whether any segment is in the state [`SegmentState::DeleteStarted`].
    pub(super) is_deleting: bool,
}

impl Summary {
    pub(super) fn with(self, segment: &RemoteSegment) -> Summary {
        let last_epoch = segment.files.latest_epoch();
        Summary {
            bytes: self.bytes + segment.bytes,
            lowest_last_epoch: Some(self.lowest_last_epoch.unwrap_or(last_epoch).min(last_epoch)),
            is_deleting: self.is_deleting || segment.state == SegmentState::DeleteStarted,
        }
    }
}

/// The object store that all brokers share, with its segments.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct RemoteTier {
    /// The health of the object store.
    pub condition: StoreCondition,
    logs: ShortMap<TopicPartition, Arc<RemoteLog>>,
    pub(super) next_id: u32,
}

impl RemoteTier {
    /// A partition's segments in every state, ordered by first offset.
    pub fn segments(&self, partition: TopicPartition) -> &[RemoteSegment] {
        self.logs.get(&partition).map_or(&[], |log| &log.segments)
    }

    /// The segments of a partition that start before `offset`.
    pub(super) fn segments_before(&self, partition: TopicPartition, offset: Offset) -> &[RemoteSegment] {
        let all = self.segments(partition);
        &all[..all.partition_point(|segment| segment.offsets().start < offset)]
    }

    pub(super) fn summary(&self, partition: TopicPartition) -> Summary {
        self.logs.get(&partition).map(|log| log.summary.0).unwrap_or_default()
    }

    /// The segments of all partitions.
    pub fn all_segments(&self) -> impl Iterator<Item = &RemoteSegment> + '_ {
        self.logs.values().flat_map(|log| &log.segments)
    }

    /// The finished segment that has `offset` in `epoch` (`remoteLogSegmentMetadata`).
    pub fn find(
        &self,
        partition: TopicPartition,
        epoch: LeaderEpoch,
        offset: Offset,
    ) -> Option<&RemoteSegment> {
        self.segments_before(partition, offset.next()).iter().rfind(|segment| {
            segment.is_readable()
                && segment.epochs().any(|(own, offsets)| own == epoch && offsets.contains(&offset))
        })
    }

    /// The offset after the last record of `epoch` that was ever uploaded (`highestOffsetForEpoch`).
    pub(super) fn epoch_end(&self, partition: TopicPartition, epoch: LeaderEpoch) -> Option<Offset> {
        self.logs.get(&partition)?.epoch_ends.get(&epoch).copied()
    }

    pub(super) fn log_mut(&mut self, partition: TopicPartition) -> &mut RemoteLog {
        Arc::make_mut(self.logs.entry(partition).or_default())
    }

    /// Deletes everything of a partition whose topic was deleted.
    pub(super) fn remove(&mut self, partition: TopicPartition) {
        self.logs.remove(&partition);
    }
}
