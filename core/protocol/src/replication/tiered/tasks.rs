//! The periodic work on tiered logs: the leader uploads closed segments and applies retention to the remote tier, and
//! every replica checks how much is uploaded.
//!
//! Invariants: a partition has one upload at a time, of a segment that is wholly below the last stable offset. The log
//! start offset advances before a remote segment is deleted.
//! Source: `RemoteLogManager` (`RLMCopyTask`, `RLMExpirationTask`, `RLMFollowerTask`, `findLogStartOffset`).
//!
//! Left out: Kafka has one task per partition, and looks for the log start offset only once per leadership. Here one
//! task serves all partitions, and looks on every run. Deleting a segment takes no time.

use super::store::{RemoteSegment, RemoteTier, SegmentState, StoreCondition, Summary};
use crate::config::long_limit;
use crate::id::{Offset, TopicPartition};
use crate::log_config::LogConfig;
use crate::metadata::image::Image;
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::replication::{Partition, ReplicaLog, ReplicaManager};
use crate::time::{Span, Time, Timestamp};
use alloc::sync::Arc;
use alloc::vec::Vec;

impl ReplicaManager {
    /// Runs the task after `delay`, if this broker has a remote tier.
    pub(in crate::replication) fn schedule_remote_task(&self, delay: Span, out: &mut Out) {
        if self.settings.has_tiered_storage() {
            out.arm(Timer::RemoteLogTask, delay);
        }
    }

    /// Abandons the upload of a partition that this broker no longer leads. If the topic was deleted, so are its
    /// remote segments.
    pub(in crate::replication) fn stop_uploading(
        &mut self,
        image: &Image,
        id: TopicPartition,
        out: &mut Out,
    ) {
        if let Some(segment) = self.remote.uploads.remove(&id) {
            out.disarm(Timer::RemoteUpload(segment));
        }
        if let Some(tier) = self.remote.tier.as_mut()
            && image.is_deleted(id.topic)
        {
            tier.remove(id);
        }
    }

    pub(in crate::replication) fn on_remote_task(&mut self, now: Time, image: &Image, out: &mut Out) {
        self.partitions.touch_all();
        let hosted: Vec<TopicPartition> = self.partitions.keys().copied().collect();
        for id in hosted {
            let config = image.log_config(id.topic, &self.settings);
            if config.local.is_none() {
                continue;
            }
            let Some(tier) = &mut self.remote.tier else { continue };
            let Some(partition) = self.partitions.get(&id) else { continue };
            let Some(replica) = self.disk.replicas.get_mut(&id) else { continue };
            replica.update_uploaded(id, tier, &self.settings.features);
            if partition.is_leader() && partition.adopt_remote_start(id, replica, tier, out) {
                let uploading = self.remote.uploads.get(&id).copied();
                let all = tier.segments(id);
                let excess = excess_bytes(replica, all, tier.summary(id), &config);
                let start = partition.retained_from(replica, all, uploading, excess, now, &config);
                partition.advance_log_start(id, replica, start, out);
                tier.delete_obsolete_segments(id, replica, uploading, out);
                self.upload_next(now, id, out);
            }
        }
        self.complete_deletes(image, out);
        self.schedule_remote_task(self.settings.remote_log_manager_task_interval, out);
    }

    /// Starts uploading the first closed segment that is not uploaded yet, unless an upload is in progress.
    fn upload_next(&mut self, now: Time, id: TopicPartition, out: &mut Out) {
        if self.remote.uploads.contains_key(&id) {
            return;
        }
        let Some(tier) = &mut self.remote.tier else { return };
        let Some(partition) = self.partitions.get(&id) else { return };
        let Some(replica) = self.disk.replicas.get(&id) else { return };
        let Some(tiering) = replica.tiering.as_ref() else { return };
        let Some(segments) = replica.segments.as_ref() else { return };
        let pending = segments.list().windows(2).find(|pair| pair[1].base > tiering.uploaded);
        let Some([closed, next]) = pending else { return };
        let from = closed.base.max(replica.log.start());
        let to = next.base;
        if to > replica.last_stable_offset(partition.hw) {
            return;
        }
        let mut files = ReplicaLog {
            log: replica.log.clone(),
            epochs: replica.epochs.clone(),
            producers: tiering.snapshot.clone(),
            // A topic that was compacted before it was tiered has gaps.
            segments: Some(segments.clone()).filter(|segments| !segments.gaps().is_empty()),
            ..ReplicaLog::default()
        };
        files.producers.replay(&replica.log, to, now);
        files.producers.take_snapshot(to);
        files.producers.load();
        files.epochs.truncate_from_end(to);
        files.log.truncate_to(to);
        files.log.drop_before(from);
        tier.next_id += 1;
        let segment = RemoteSegment {
            id: tier.next_id,
            state: SegmentState::CopyStarted,
            uploader: self.me,
            bytes: closed.contents.bytes,
            newest: closed.newest(),
            files: Arc::new(files),
        };
        self.remote.uploads.insert(id, segment.id);
        if tier.condition != StoreCondition::Hanging {
            out.arm(Timer::RemoteUpload(segment.id), tier.condition.latency());
        }
        let log = tier.log_mut(id);
        log.summary.0 = log.summary.0.with(&segment);
        let list = &mut log.segments;
        list.insert(list.partition_point(|other| other.offsets().start <= from), segment);
        out.note(Note::SegmentUploadStarted { partition: id, from, to });
    }

    /// Handles the object store's answer to an upload, and continues with the next segment if it succeeded.
    pub(in crate::replication) fn on_uploaded(&mut self, now: Time, segment: u32, out: &mut Out) {
        let Some((&partition, _)) = self.remote.uploads.iter().find(|(_, own)| **own == segment) else {
            return;
        };
        self.remote.uploads.remove(&partition);
        let Some(tier) = &mut self.remote.tier else { return };
        let has_failed = tier.condition == StoreCondition::Down;
        let log = tier.log_mut(partition);
        // Another leader may have deleted the segment meanwhile, or have begun to.
        let Some(segment) = log.segments.iter_mut().rfind(|other| other.id == segment) else { return };
        if segment.state != SegmentState::CopyStarted {
            return;
        }
        let from = segment.offsets().start;
        let to = segment.offsets().end;
        if has_failed {
            segment.state = SegmentState::DeleteStarted;
            log.summary.0.is_deleting = true;
            out.note(Note::SegmentUploadFailed { partition, from, to });
            return;
        }
        segment.state = SegmentState::CopyFinished;
        for (epoch, offsets) in segment.epochs() {
            let end = log.epoch_ends.entry(epoch).or_default();
            *end = offsets.end.max(*end);
        }
        out.note(Note::SegmentUploaded { partition, from, to });
        let Some(replica) = self.disk.replicas.get_mut(&partition) else { return };
        let tiering = replica.tiering_mut();
        tiering.uploaded = tiering.uploaded.max(to);
        self.upload_next(now, partition, out);
    }
}

impl Partition {
    /// Moves the log start offset to the first remote segment in this leader's epochs, or else to its first local
    /// record, because an earlier leader may have deleted more than this one knows (KAFKA-15351). Returns false while
    /// that offset is above the high watermark.
    fn adopt_remote_start(
        &self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        tier: &RemoteTier,
        out: &mut Out,
    ) -> bool {
        let first = replica.epochs.entries().iter().find_map(|entry| {
            tier.segments(id).iter().find(|segment| segment.epochs().any(|(epoch, _)| epoch == entry.epoch))
        });
        let start = first.map_or(replica.log.start(), |segment| segment.offsets().start);
        if start <= self.hw {
            self.advance_log_start(id, replica, start, out);
        }
        start <= self.hw
    }

    /// The log start offset that the total retention allows, for a log that is `excess` bytes too large. Retention stops
    /// at the segment that this broker is `uploading` (`segmentIdsBeingCopied`).
    fn retained_from(
        &self,
        replica: &ReplicaLog,
        all: &[RemoteSegment],
        uploading: Option<u32>,
        mut excess: u64,
        now: Time,
        config: &LogConfig,
    ) -> Offset {
        let before_upload = all.iter().take_while(|segment| Some(segment.id) != uploading);
        let expired = before_upload.filter(|segment| is_own(segment, replica)).take_while(|segment| {
            let is_breached =
                Timestamp::of(now).since(segment.newest) >= config.retention || segment.bytes <= excess;
            excess = excess.saturating_sub(segment.bytes);
            is_breached && segment.offsets().end <= self.hw
        });
        expired.map(|segment| segment.offsets().end).max().unwrap_or_default()
    }
}

/// Whether a segment counts for this replica's retention. Unfinished uploads do not (KAFKA-17062).
fn is_own(segment: &RemoteSegment, replica: &ReplicaLog) -> bool {
    segment.is_readable() && segment.matches(replica)
}

/// The bytes by which both tiers together exceed `retention.bytes`.
fn excess_bytes(replica: &ReplicaLog, all: &[RemoteSegment], summary: Summary, config: &LogConfig) -> u64 {
    let uploaded = replica.tiering.as_ref().map_or(Offset(0), |tiering| tiering.uploaded);
    let local = replica.segments.iter().flat_map(|segments| segments.list());
    let only_local: u64 =
        local.filter(|segment| segment.base >= uploaded).map(|segment| segment.contents.bytes).sum();
    let limit = long_limit(config.retention_records);
    if only_local + summary.bytes <= limit {
        return 0;
    }
    let remote: u64 =
        all.iter().filter(|segment| is_own(segment, replica)).map(|segment| segment.bytes).sum();
    (only_local + remote).saturating_sub(limit)
}

impl RemoteTier {
    /// Deletes the segments that precede the leader's log, and those whose upload or deletion has failed.
    fn delete_obsolete_segments(
        &mut self,
        id: TopicPartition,
        replica: &ReplicaLog,
        uploading: Option<u32>,
        out: &mut Out,
    ) {
        let start = replica.log_start();
        let first_epoch = replica.epochs.entries().first().map(|entry| entry.epoch);
        let is_obsolete = |segment: &RemoteSegment| {
            let last_epoch = segment.files.latest_epoch();
            let precedes =
                last_epoch < first_epoch || (last_epoch == first_epoch && segment.offsets().end <= start);
            Some(segment.id) != uploading && (precedes || segment.state == SegmentState::DeleteStarted)
        };
        let summary = self.summary(id);
        let may_be_anywhere =
            summary.is_deleting || summary.lowest_last_epoch.is_some_and(|epoch| epoch < first_epoch);
        let candidates =
            if may_be_anywhere { self.segments(id) } else { self.segments_before(id, start.next()) };
        if !candidates.iter().any(is_obsolete) {
            return;
        }
        let is_down = self.condition == StoreCondition::Down;
        let mut from = Offset(u64::MAX);
        let mut to = Offset(0);
        let mut segments = 0;
        let log = self.log_mut(id);
        log.segments.retain_mut(|segment| {
            if !is_obsolete(segment) {
                return true;
            }
            if segment.is_readable() {
                from = from.min(segment.offsets().start);
                to = to.max(segment.offsets().end);
                segments += 1;
            }
            segment.state = SegmentState::DeleteStarted;
            is_down
        });
        log.summary.0 = log.segments.iter().fold(Summary::default(), Summary::with);
        if segments > 0 {
            out.note(Note::RemoteSegmentsDeleted { partition: id, from, to, segments });
        }
    }
}
