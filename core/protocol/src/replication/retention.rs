//! Retention. Each replica splits its log into segments and deletes the oldest ones by age and size.
//!
//! Invariants: nothing at or above the high watermark is deleted. The active segment is deleted only once all of it has
//! expired, and an empty one then starts at the log end. Followers apply retention to their own logs too, and learn the
//! leader's log start offset from fetch responses.
//! Source: `UnifiedLog.maybeRoll`, `deleteOldSegments`, `deletableSegments`, `deleteSegments`;
//! `LogManager.cleanupLogs`.
//!
//! A segment's age counts from its largest record timestamp. One record dated in the future therefore keeps its segment
//! and all later ones, and a record dated in the past can be deleted right after it is written.
//!
//! **Without record sizes, `segment.bytes` and `segment.ms`** a log has one segment for the whole run, like a Kafka log
//! that receives less than 1 GiB a week. `retention.ms` deletes it when its latest record is old enough.
//! `retention.bytes` deletes it only when the limit is 0.
//!
//! Logs are checked after 30 s (`log.initial.task.delay.ms`), and then once per check interval. With an interval below
//! 30 s, the initial delay is that interval too. The task starts when a config first needs it; in Kafka it always runs.
//!
//! Left out: Kafka deletes a segment's file a minute later. A follower decides whether to roll once per fetch, or once
//! per batch if the fetch is larger than a segment; in Kafka a segment is a thousand times larger than a fetch.

use super::disk::ReplicaLog;
use super::manager::ReplicaManager;
use super::partition::Partition;
use crate::config::long_limit;
use crate::id::{Offset, TopicPartition};
use crate::log_config::{LogConfig, LogOverrides};
use crate::metadata::image::{Image, TopicImage};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::record::{Entry, Record};
use crate::segments::{Contents, Segment, Segments};
use crate::sizes::BATCH_HEADER_BYTES;
use crate::time::{Span, Time, Timestamp};
use alloc::sync::Arc;
use core::ops::Range;
use serde::Serialize;

/// `log.initial.task.delay.ms`.
const INITIAL_TASK_DELAY: Span = Span::secs(30);
/// A timestamp this far from the broker's time can affect a log even with the default of a week for its limits.
const LARGE_CLOCK_DIFFERENCE: Span = Span::secs(24 * 3600);

/// The log maintenance tasks that a broker has started. Each starts only once a config needs it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Housekeeping {
    retention: bool,
    cleaner: bool,
}

impl ReplicaLog {
    /// The segments, initialized on first use.
    pub(super) fn segments_mut(&mut self, now: Time) -> &mut Segments {
        let start = self.log.start();
        let end = self.log.end();
        if self.segments.is_none() {
            self.segments = Some(Arc::new(Segments::of(start, end, now)));
            self.summarize_segments(0..1);
        }
        Arc::make_mut(self.segments.get_or_insert_with(|| Arc::new(Segments::of(start, end, now))))
    }

    /// Recomputes the sizes and timestamps of these segments from their records. A record that was deleted from the
    /// start of the log counts as one byte.
    pub(super) fn summarize_segments(&mut self, indexes: Range<usize>) {
        for index in indexes {
            let Some(segments) = self.segments.as_deref() else { return };
            let segment = segments.list()[index];
            let end = segments.end_of(index, self.leo());
            let bytes = self.log.start().min(end).saturating_sub(segment.base);
            let mut contents = Contents { bytes, ..Contents::default() };
            let mut last_batch = None;
            for (offset, record) in self.remaining(segment.base, end) {
                // A batch keeps its header when its first record is removed.
                let batch = Some(offset.0.saturating_sub(u64::from(record.stamp.index)));
                if core::mem::replace(&mut last_batch, batch) != batch
                    && record.stamp.index > 0
                    && record.size.is_some()
                {
                    contents.bytes += u64::from(BATCH_HEADER_BYTES);
                }
                contents.add(&record, offset.saturating_sub(segment.base), segment.largest_timestamp);
            }
            if let Some(segments) = self.segments.as_mut() {
                Arc::make_mut(segments).set_contents(index, contents);
            }
        }
    }

    /// Rolls a new segment if these records do not belong in the active one, flushing everything before it.
    pub(super) fn roll_if_needed<'a>(
        &mut self,
        id: TopicPartition,
        records: impl IntoIterator<Item = &'a Record>,
        now: Time,
        config: &LogConfig,
        out: &mut Out,
    ) {
        let add = |(bytes, largest): (u64, Timestamp), record: &Record| {
            (bytes + record.bytes(), largest.max(record.timestamp))
        };
        let (bytes, largest) = records.into_iter().fold((0, Timestamp::NONE), add);
        let clock = Timestamp::of(now);
        let is_far = clock.0.abs_diff(largest.or(clock).0) > LARGE_CLOCK_DIFFERENCE.as_millis();
        if bytes == 0 || !(config.needs_segments() || self.segments.is_some() || is_far) {
            return;
        }
        let end = self.leo();
        if let Some(rolled) = self.segments_mut(now).roll_for(end, (bytes, largest), now, config.roll) {
            self.log.flush_to(rolled.base);
            out.note(Note::SegmentRolled {
                partition: id,
                base: rolled.base,
                records: rolled.size,
                full: rolled.full,
            });
        }
    }

    /// Appends fetched records.
    pub(super) fn append_fetched(
        &mut self,
        id: TopicPartition,
        records: &[Entry<Record>],
        now: Time,
        config: &LogConfig,
        out: &mut Out,
    ) {
        let bytes = || records.iter().map(|entry| entry.body.bytes()).sum::<u64>();
        let fits = config.roll.most == 0 || bytes() <= u64::from(config.roll.most);
        for together in records.chunk_by(|_, next| fits || next.body.stamp.index > 0) {
            self.roll_if_needed(id, together.iter().map(|entry| &entry.body), now, config, out);
            for &entry in together {
                self.append(entry, now);
            }
        }
    }

    /// How many of the oldest segments can be deleted (`deletableSegments`).
    pub(super) fn deletable(&self, hw: Offset, mut breaches: impl FnMut(&Segment) -> bool) -> usize {
        let Some(segments) = self.segments.as_deref() else { return 0 };
        let end = self.leo();
        let list = segments.list();
        let is_deletable = |&(index, segment): &(usize, &Segment)| {
            let upper = segments.end_of(index, end);
            // Keep the last segment if it is empty, since its replacement would be identical.
            let stays = index + 1 == list.len() && upper == segment.base;
            !stays && hw >= upper && breaches(segment)
        };
        list.iter().enumerate().take_while(is_deletable).count()
    }

    /// How many of the oldest segments can be deleted while at least this many bytes, packed, remain.
    pub(super) fn over_size(&self, hw: Offset, limit: u64) -> usize {
        let Some(mut over) = self.bytes().checked_sub(long_limit(limit)) else { return 0 };
        self.deletable(hw, |segment| {
            let size = segment.contents.bytes;
            let is_deletable = size <= over;
            over -= if is_deletable { size } else { 0 };
            is_deletable
        })
    }
}

impl Partition {
    /// Deletes the segments that breach the size limit, then those that breach the time limit.
    pub(super) fn delete_old_segments(
        &self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        now: Time,
        config: &LogConfig,
        out: &mut Out,
    ) {
        replica.segments_mut(now);
        let retention = config.retention_records;
        let count = replica.over_size(self.hw, retention);
        let note =
            |from, to, segments| Note::SegmentsOverSize { partition: id, from, to, segments, retention };
        self.delete_segments(id, replica, now, count, note, out);
        let retention = config.retention;
        let clock = Timestamp::of(now);
        let mut kept = None;
        let is_old = |segment: &Segment| {
            kept = Some((segment.base, segment.newest().since(clock)));
            clock.since(segment.newest()) > retention
        };
        let count = replica.deletable(self.hw, is_old);
        let note =
            |from, to, segments| Note::SegmentsExpired { partition: id, from, to, segments, retention };
        self.delete_segments(id, replica, now, count, note, out);
        if let Some((base, ahead)) = kept.filter(|&(_, ahead)| ahead >= Span::secs(1)) {
            out.note(Note::SegmentInFuture { partition: id, base, ahead });
        }
    }

    fn delete_segments(
        &self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        now: Time,
        count: usize,
        note: impl FnOnce(Offset, Offset, u32) -> Note,
        out: &mut Out,
    ) {
        if count == 0 {
            return;
        }
        let from = replica.log.start();
        let end = replica.leo();
        let segments = replica.segments_mut(now);
        let to = segments.end_of(count - 1, end);
        // There must always be an active segment.
        if count == segments.list().len() {
            segments.roll(end, now);
        }
        if from < to {
            out.note(note(from, to, count as u32));
        }
        self.advance_log_start(id, replica, to, out);
        // The log start offset may already have moved here, following the leader's.
        let start = replica.log.start();
        replica.segments_mut(now).drop_before(start);
    }
}

impl ReplicaManager {
    /// Starts the log maintenance tasks once a broker or topic config needs them.
    pub(super) fn start_log_tasks(&mut self, image: Option<&Image>, out: &mut Out) {
        if self.rafts.is_some() {
            return;
        }
        let nothing = LogOverrides::default();
        let topics = image.into_iter().flat_map(|image| image.topics.values()).map(|topic| &topic.logs);
        let own = topics.filter(|&logs| *logs != nothing);
        let mut wanted = self.housekeeping;
        for logs in own.chain([&nothing]) {
            let config = LogConfig::of(&self.settings, logs);
            wanted.retention |= config.needs_segments();
            wanted.cleaner |= config.policy.compacts();
        }
        // Internal topics are compacted whatever the brokers' policy is, once they have more than one segment.
        let has_internal = || image.is_some_and(|image| image.topics.values().any(TopicImage::is_internal));
        wanted.cleaner |= LogConfig::of(&self.settings, &nothing).has_segments() && has_internal();
        if wanted.retention && !self.housekeeping.retention {
            out.arm(Timer::LogRetention, self.retention_check_interval().min(INITIAL_TASK_DELAY));
        }
        if wanted.cleaner && !self.housekeeping.cleaner {
            // Brokers start at different times, and so do their cleaners.
            out.arm_within(Timer::LogCleaner, Span::millis(1)..=self.cleaner_backoff());
        }
        self.housekeeping = wanted;
    }

    /// Starts the retention task if this log tracks segments only because of a record's timestamp.
    pub(super) fn start_retention_for(&mut self, id: TopicPartition, out: &mut Out) {
        if !self.housekeeping.retention
            && self.disk.replicas.get(&id).is_some_and(|log| log.segments.is_some())
        {
            self.housekeeping.retention = true;
            out.arm(Timer::LogRetention, self.retention_check_interval().min(INITIAL_TASK_DELAY));
        }
    }

    fn retention_check_interval(&self) -> Span {
        self.settings.log_retention_check_interval
    }

    /// Deletes old segments from every non-compacted log. The cleaner handles the compacted ones.
    pub(super) fn on_log_retention(&mut self, now: Time, image: &Image, out: &mut Out) {
        self.partitions.touch_all();
        for (&id, partition) in self.partitions.all() {
            let config = image.log_config(id.topic, &self.settings);
            if let Some(replica) = self.disk.replicas.get_mut(&id)
                && (config.needs_segments() || replica.segments.is_some())
                && !config.policy.compacts()
            {
                if let Some(local) = config.local {
                    replica.segments_mut(now);
                    replica.delete_local_segments(id, partition.hw, now, local, self.settings.release, out);
                } else {
                    partition.delete_old_segments(id, replica, now, &config, out);
                }
            }
        }
        self.complete_deletes(image, out);
        out.arm(Timer::LogRetention, self.retention_check_interval());
    }
}
