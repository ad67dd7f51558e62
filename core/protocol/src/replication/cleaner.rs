//! Log compaction, which keeps only the last record for each key.
//!
//! A log has a clean section followed by a dirty one. The cleaner scans the dirty section for the last offset of each
//! key, then removes every superseded record up to the end of that section, leaving gaps in the offsets. A tombstone (a
//! key without a value) is removed too, but only after readers have had `delete.retention.ms` to see it.
//!
//! Invariants: the cleaner never touches the active segment, anything at or above the high watermark, or anything
//! younger than `min.compaction.lag.ms`. The last value of each key is retained.
//! Source: `LogCleaner.CleanerThread`, `LogCleanerManager.grabFilthiestCompactedLog`, `cleanableOffsets`,
//! `Cleaner.doClean`, `shouldRetainRecord`; KIP-58, KIP-354, KIP-534.
//!
//! **Each replica cleans its own log**, so two logs of a partition may differ where only one has been cleaned. Removed
//! records are tracked by offset ([`crate::gaps`]) and stay in the simulator's memory for display, but no reader
//! receives them. A follower that replicates a cleaned log gets the same gaps.
//!
//! The records of an aborted transaction are removed by the first cleaning. The marker of a transaction is treated like
//! a tombstone once a cleaning finds no record of that transaction (`CleanedTransactionMetadata`).
//!
//! Left out: the deduplication buffer and I/O throttles; before 3.1, a tombstone's retention was measured from the
//! segment before the dirty section (KIP-534). A follower does not replicate a tombstone's delete horizon, and an epoch
//! whose records are all removed keeps its entry in the follower's epoch cache. A follower learns how a transaction
//! ended even if its marker has been removed.

use super::disk::ReplicaLog;
use super::manager::ReplicaManager;
use super::transactions::TransactionFate;
use crate::id::{Offset, Text, TopicId, TopicPartition};
use crate::log_config::LogConfig;
use crate::metadata::image::Image;
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::record::Record;
use crate::short::ShortSet;
use crate::time::{Span, Time, Timestamp};
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::vec::Vec;

pub use crate::metadata::internal::OFFSETS_TOPIC;

/// How the cleaner treats a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompactionKey {
    /// The record is never superseded.
    Stays,
    /// The record lacks a required key and is removed.
    Without,
    /// The record is removed if a later one has the same key.
    By {
        /// The key.
        key: Text,
        /// Whether the record deletes the key.
        tombstone: bool,
        /// Whether the record supersedes earlier ones with this key. Otherwise it only supplements the preceding one.
        replaces: bool,
    },
}

impl CompactionKey {
    /// Classifies a record. `of_groups` is true for a topic that group coordinators write.
    ///
    /// Kafka's single record for a group or member is several records here. The cleaner must not split them, so they
    /// are all retained. A committed offset is one record, with others for its epoch, metadata and expiration.
    pub fn of(record: &Record, of_groups: bool) -> CompactionKey {
        if record.is_control() {
            return CompactionKey::Stays;
        }
        if !of_groups {
            let key = record.key;
            let tombstone = record.is_tombstone();
            return if key.is_empty() {
                CompactionKey::Without
            } else {
                CompactionKey::By { key, tombstone, replaces: true }
            };
        }
        let Some((group, fact)) = record.key.as_str().rsplit_once(':') else { return CompactionKey::Stays };
        let Some(at) = fact.strip_prefix(['o', 'O', 'E', 'M']) else { return CompactionKey::Stays };
        match Text::new(&format!("{group}:o{at}")) {
            Some(key) => CompactionKey::By {
                key,
                tombstone: fact.starts_with('O'),
                replaces: !fact.starts_with(['E', 'M']),
            },
            None => CompactionKey::Stays,
        }
    }

    /// Whether group coordinators write this topic.
    pub fn is_of_groups(image: &Image, topic: TopicId) -> bool {
        image.topics.get(&topic).is_some_and(|topic| topic.name.as_str() == OFFSETS_TOPIC)
    }
}

/// The range of a log that could be cleaned now (`LogToClean`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LogToClean {
    first_dirty: Offset,
    /// The end of the range, always at a segment boundary.
    end: Offset,
    /// The dirty bytes before `end`.
    cleanable: u64,
    /// The clean and dirty bytes before `end`.
    total: u64,
    /// Whether a closed dirty segment is older than `max.compaction.lag.ms` (`needCompactionNow`).
    is_overdue: bool,
}

/// The result of a cleaning.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Cleaned {
    removed: u32,
    /// How many of the removed records were expired tombstones.
    tombstones: u32,
}

impl ReplicaLog {
    /// The cleanable range (`cleanableOffsets`, `calculateCleanableBytes`).
    fn to_clean(&self, hw: Offset, now: Time, config: &LogConfig) -> Option<LogToClean> {
        let segments = self.segments.as_deref()?;
        let list = segments.list();
        let log_end = self.leo();
        let first_dirty = segments.clean().clamp(self.log.start(), log_end);
        let holds = |offset: Offset| list.partition_point(|segment| segment.base <= offset).saturating_sub(1);
        let dirty = holds(first_dirty);
        let lag = config.min_compaction_lag;
        let clock = Timestamp::of(now);
        let is_young = |index: &usize| clock.since(list[*index].newest()) < lag;
        let young = (dirty..list.len() - 1).find(is_young).map(|index| list[index].base);
        let end = hw.min(segments.active_base()).min(young.unwrap_or(log_end));
        let end = holds(end);
        let size = |from: usize, to: usize| (from..to).map(|index| list[index].contents.bytes).sum();
        let before = list.partition_point(|segment| segment.base < first_dirty);
        let cleanable: u64 = size(dirty.min(end), end);
        let clean: u64 = size(0, before);
        let end = list[end].base.max(first_dirty);
        let is_overdue = list[dirty..list.len() - 1]
            .iter()
            .any(|segment| clock.since(segment.contents.first.or(clock)) > config.max_compaction_lag);
        Some(LogToClean { first_dirty, end, cleanable, total: clean + cleanable, is_overdue })
    }

    /// Cleans everything before `todo.end` (`Cleaner.doClean`).
    fn clean(&mut self, todo: &LogToClean, of_groups: bool, now: Time, config: &LogConfig) -> Cleaned {
        let mut newest: BTreeMap<Text, Offset> = BTreeMap::new();
        let transactions = self.producers.transactions();
        let is_aborted = |offset, record: &Record| {
            transactions.fate(record, offset, self.leo()) == Some(TransactionFate::Aborted)
        };
        let last_of = |first: Offset, record: &Record| first.plus(u64::from(record.count) - 1);
        for (first, record) in self.remaining(todo.first_dirty, todo.end) {
            // An aborted record supersedes nothing.
            if let CompactionKey::By { key, replaces: true, .. } = CompactionKey::of(&record, of_groups)
                && !is_aborted(first, &record)
            {
                newest.insert(key, last_of(first, &record));
            }
        }
        let mut removed = Vec::new();
        let mut met = Vec::new();
        let mut tombstones = 0;
        // Producers with a record since their last marker.
        let mut in_transaction = ShortSet::new();
        for (first, record) in self.remaining(self.log.start(), todo.end) {
            let offset = last_of(first, &record);
            if record.is_transactional() {
                in_transaction.insert(record.stamp.producer_id);
            }
            let (is_obsolete, expires) = match CompactionKey::of(&record, of_groups) {
                _ if record.is_control() => (false, !in_transaction.remove(&record.stamp.producer_id)),
                _ if is_aborted(offset, &record) => (true, false),
                CompactionKey::Stays => (false, false),
                CompactionKey::Without => (true, false),
                CompactionKey::By { key, .. } if newest.get(&key).is_some_and(|&newest| offset < newest) => {
                    (true, false)
                }
                CompactionKey::By { tombstone, .. } => (false, tombstone),
            };
            let horizon = self.segments.as_deref().and_then(|segments| segments.horizon(offset));
            let is_expired = expires && horizon.is_some_and(|horizon| now >= horizon);
            met.extend((expires && horizon.is_none()).then_some(offset));
            tombstones += u32::from(is_expired && !record.is_control());
            // The records of a series have the same key, so at most the last one stays.
            let end = if is_obsolete || is_expired { offset.next() } else { offset };
            removed.extend((first < end).then_some((first, end)));
        }
        let segments = self.segments_mut(now);
        let inactive = &segments.list()[..segments.list().len() - 1];
        let to_merge = inactive.iter().take_while(|segment| segment.base < todo.end);
        let sizes: Vec<u64> = to_merge.map(|segment| segment.contents.bytes).collect();
        removed.iter().for_each(|&(from, to)| segments.remove_range(from, to));
        met.iter().for_each(|&offset| segments.keep_until(offset, now + config.delete_retention));
        segments.cleaned(todo.end, &sizes, config.roll.most);
        let cleaned = segments.list().partition_point(|segment| segment.base < todo.end);
        self.summarize_segments(0..cleaned);
        let removed = removed.iter().map(|(from, to)| to.saturating_sub(*from) as u32).sum();
        Cleaned { removed, tombstones }
    }

    /// The entries in `from .. to` that the cleaner has not removed. For a log with series, use
    /// [`ReplicaLog::remaining`].
    pub fn records(&self, from: Offset, to: Offset) -> impl Iterator<Item = (Offset, &Record)> + '_ {
        let gaps = self.segments.as_deref().map(|segments| segments.gaps()).filter(|gaps| !gaps.is_empty());
        let is_there = move |offset| gaps.is_none_or(|gaps| !gaps.contains(offset));
        let entries = self.log.iter(from, to).filter(move |&(offset, _)| is_there(offset));
        entries.map(|(offset, entry)| (offset, &entry.body))
    }
}

impl ReplicaManager {
    pub(super) fn cleaner_backoff(&self) -> Span {
        self.settings.log_cleaner_backoff
    }

    /// Cleans the log with the highest dirty ratio and checks again, or backs off if no log is dirty enough.
    pub(super) fn on_log_cleaner(&mut self, now: Time, image: &Image, out: &mut Out) {
        self.partitions.touch_all();
        self.delete_old_of_compacted(now, image, out);
        let Some((id, todo)) = self.filthiest(now, image) else {
            return out.arm(Timer::LogCleaner, self.cleaner_backoff());
        };
        if let Some(replica) = self.disk.replicas.get_mut(&id) {
            let config = image.log_config(id.topic, &self.settings);
            let Cleaned { removed, tombstones } =
                replica.clean(&todo, CompactionKey::is_of_groups(image, id.topic), now, &config);
            let from = todo.first_dirty;
            let to = todo.end;
            out.note(Note::LogCleaned { partition: id, from, to, removed, tombstones });
        }
        out.arm(Timer::LogCleaner, Span::millis(1));
    }

    /// `grabFilthiestCompactedLog`.
    fn filthiest(&self, now: Time, image: &Image) -> Option<(TopicPartition, LogToClean)> {
        let mut filthiest: Option<(TopicPartition, LogToClean)> = None;
        for (&id, partition) in self.partitions.all() {
            let config = image.log_config(id.topic, &self.settings);
            if !config.policy.compacts() {
                continue;
            }
            let replica = self.disk.replicas.get(&id);
            let Some(todo) = replica
                .and_then(|replica| replica.to_clean(replica.last_stable_offset(partition.hw), now, &config))
            else {
                continue;
            };
            let is_dirty = 100 * todo.cleanable > u64::from(config.min_cleanable_ratio) * todo.total
                || (todo.is_overdue && todo.cleanable > 0);
            let is_worse = |other: &LogToClean| {
                u128::from(todo.cleanable) * u128::from(other.total)
                    > u128::from(other.cleanable) * u128::from(todo.total)
            };
            if is_dirty && filthiest.as_ref().is_none_or(|(_, other)| is_worse(other)) {
                filthiest = Some((id, todo));
            }
        }
        filthiest
    }

    /// With `cleanup.policy=compact,delete`, the cleaner also deletes old segments.
    fn delete_old_of_compacted(&mut self, now: Time, image: &Image, out: &mut Out) {
        for (&id, partition) in self.partitions.all() {
            let config = image.log_config(id.topic, &self.settings);
            if let Some(replica) = self.disk.replicas.get_mut(&id)
                && config.policy.compacts()
            {
                // A log that existed before compaction was enabled starts out as one segment.
                replica.segments_mut(now);
                if config.policy.deletes() {
                    partition.delete_old_segments(id, replica, now, &config, out);
                }
            }
        }
    }
}
