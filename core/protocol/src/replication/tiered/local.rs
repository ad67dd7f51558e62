//! The local part of a tiered log: its two start offsets, and local retention.
//!
//! Invariants: log start offset <= local log start offset <= log end offset. The epoch cache and the producer state
//! cover the log from its log start offset, including the records that are only remote. A segment leaves the disk only
//! after it was uploaded.
//! Source: `UnifiedLog.deletableSegments`, `maybeIncrementLocalLogStartOffset`,
//! `RemoteLogManager.findHighestRemoteOffset`.

use super::store::RemoteTier;
use crate::id::{Offset, TopicPartition};
use crate::log_config::LocalRetention;
use crate::node::Out;
use crate::note::Note;
use crate::release::Release;
use crate::replication::ReplicaLog;
use crate::replication::producer_state::ProducerStateManager;
use crate::switches::Features;
use crate::time::{Time, Timestamp};
use alloc::boxed::Box;
use alloc::sync::Arc;
use serde::Serialize;

/// What a replica of a tiered topic knows beyond its local log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Tiering {
    /// The log start offset. The records from here to the start of the local log are only in the remote tier.
    pub start: Offset,
    /// The replica believes that everything before this offset is uploaded. It forgets this when it restarts.
    pub uploaded: Offset,
    /// The producer state at the start of the local log, which Kafka keeps as the first segment's snapshot.
    pub(in crate::replication) snapshot: ProducerStateManager,
    /// The previous log end offset, if a bootstrap has emptied the log and its download has not succeeded yet.
    pub(super) bootstrap_from: Option<Offset>,
}

impl ReplicaLog {
    /// The first offset that a consumer can read. In a tiered log it can be before the first local record.
    pub fn log_start(&self) -> Offset {
        self.tiering.as_ref().map_or(self.log.start(), |tiering| tiering.start)
    }

    /// The tiering state, initialized on first use.
    pub(super) fn tiering_mut(&mut self) -> &mut Tiering {
        let start = self.log.start();
        self.tiering.get_or_insert_with(|| Box::new(Tiering { start, ..Tiering::default() }))
    }

    /// Deletes the local records before `start`, which must be within the log. Returns whether there were any.
    pub(in crate::replication) fn drop_local(&mut self, start: Offset) -> bool {
        if let Some(tiering) = &mut self.tiering {
            tiering.snapshot.replay(&self.log, start, self.producers.last_append());
        }
        let moved = self.log.drop_before(start);
        if moved && let Some(segments) = self.segments.as_mut() {
            Arc::make_mut(segments).drop_before(start);
        }
        moved
    }

    /// Finds out how much of this log is uploaded. The latest epoch with remote data decides, and counts only up to its
    /// end in this log: any later records of that epoch were lost in an unclean election (KAFKA-15241).
    pub(super) fn update_uploaded(&mut self, id: TopicPartition, tier: &RemoteTier, features: &Features) {
        let found = self.epochs.entries().iter().rev().find_map(|entry| {
            let remote_end = tier.epoch_end(id, entry.epoch)?;
            let local = self.end_offset_for(entry.epoch)?;
            Some(if features.remote_offset_within_epoch { remote_end.min(local.end) } else { remote_end })
        });
        let tiering = self.tiering_mut();
        tiering.uploaded = tiering.uploaded.max(found.unwrap_or_default());
    }

    /// Deletes the uploaded segments that exceed the local retention. Since 3.7, an active segment that exceeds it is
    /// rolled, so that it can be uploaded.
    pub(in crate::replication) fn delete_local_segments(
        &mut self,
        partition: TopicPartition,
        hw: Offset,
        now: Time,
        retention: LocalRetention,
        release: Release,
        out: &mut Out,
    ) {
        let uploaded = self.tiering_mut().uploaded;
        let from = self.log.start();
        let end = self.leo();
        let too_old =
            self.deletable(hw, |segment| Timestamp::of(now).since(segment.newest()) > retention.time);
        let expired = too_old.max(self.over_size(hw, retention.bytes));
        let segments = self.segments_mut(now);
        let closed = segments.list().len() - 1;
        let count = (0..expired).take_while(|&index| segments.end_of(index, end) <= uploaded).count();
        let end_of_first =
            |count: usize| count.checked_sub(1).map_or(from, |last| segments.end_of(last, end));
        let to = end_of_first(count);
        let kept_until = end_of_first(expired.min(closed));
        if expired > closed && count >= closed && release.features().expired_segment_rolls {
            let records = segments.size(closed, end);
            segments.roll(end, now);
            self.log.flush();
            out.note(Note::SegmentRolled { partition, base: end, records, full: false });
        }
        if self.drop_local(to) {
            out.note(Note::LocalSegmentsDeleted { partition, from, to, segments: count as u32 });
        }
        if to < kept_until {
            let segments = (expired.min(closed) - count) as u32;
            out.note(Note::LocalSegmentsKept { partition, from: to, to: kept_until, segments });
        }
    }
}
