//! The replica state that survives when a broker process dies.
//!
//! Kafka does not `fsync` on append (`log.flush.interval.messages` is unlimited). A produced record stays in the page
//! cache until the operating system [writes it back](super::page_cache), a segment rolls or the broker shuts down
//! cleanly, so durability comes from replication, not from the disk. A power loss can therefore drop acknowledged
//! records from a replica, or from all replicas if they lose power together.
//!
//! Invariant: once a log is loaded, its leader epoch cache never refers to offsets past the log end.
//! Source: `LogManager`, `LogLoader`, `UnifiedLog`, `LeaderEpochFileCache`.

use super::page_cache::PageCache;
use super::producer_state::ProducerStateManager;
use super::rafts::RaftVote;
use super::tiered::Tiering;
use crate::epochs::{EpochEnd, LeaderEpochCache};
use crate::id::{LeaderEpoch, Offset, TopicPartition};
use crate::log::Log;
use crate::node::Loss;
use crate::partition_map::PartitionMap;
use crate::record::{Entry, Record, RecordAttributes};
use crate::segments::Segments;
use crate::time::Time;
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// All logs of a broker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ReplicaDisk {
    /// One log per hosted replica.
    pub replicas: PartitionMap<ReplicaLog>,
    /// The directories in `log.dirs`. Empty means a single directory that is healthy and has no size limit.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dirs: Vec<LogDir>,
}

/// One directory in `log.dirs`, on a disk of its own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LogDir {
    /// The capacity in bytes, if it is limited.
    pub size: Option<u64>,
    /// Whether the disk is broken. The broker notices at its next write.
    pub broken: bool,
    /// The capacity at the time when a write filled the disk. It stays full until it is given more.
    pub filled: Option<u64>,
    /// Whether the running broker has stopped using it. Only a restart brings it back.
    pub offline: bool,
}

/// One replica's log and its associated files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ReplicaLog {
    /// The records on this broker's disk.
    pub log: Log<Record>,
    /// The ages of the records, which decide when they reach the disk.
    pub page_cache: PageCache,
    /// `leader-epoch-checkpoint`.
    pub epochs: LeaderEpochCache,
    /// The state of idempotent producers.
    pub producers: ProducerStateManager,
    /// The partition's entry in `replication-offset-checkpoint`: a lower bound on the true high watermark.
    pub checkpointed_hw: Offset,
    /// The epoch and vote in the partition's Raft group (kafkaraft).
    pub vote: RaftVote,
    /// The fault on the underlying disk.
    pub fault: DiskFault,
    /// The segments and cleaner state. `None` until they are needed, which means a single segment.
    pub segments: Option<Arc<Segments>>,
    /// The index in `log.dirs` of the directory that holds the log.
    pub dir: u8,
    /// The log start offset and the uploads, if the topic is tiered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tiering: Option<Box<Tiering>>,
}

/// A disk write fault.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum DiskFault {
    /// No fault.
    #[default]
    None,
    /// The next append fails.
    FailsNext,
    /// An append failed at this offset and left a partial batch. Anything written after it is unreadable when the log
    /// is loaded.
    Torn(Offset),
}

impl ReplicaDisk {
    /// Flushes the records that the operating system has written back by `now`.
    pub fn write_back(&mut self, now: Time) {
        for replica in self.replicas.values_mut() {
            replica.page_cache.advance(now, replica.log.end());
            replica.log.flush_to(replica.page_cache.written());
        }
    }

    /// Drops the unflushed log tails according to `loss`. Returns the total number of records lost.
    pub fn crash(&mut self, loss: Loss) -> u64 {
        self.replicas.values_mut().map(|replica| replica.crash(loss)).sum()
    }

    /// Flushes all logs and writes the high watermarks for a clean shutdown.
    pub fn shut_down_cleanly(&mut self, hws: impl IntoIterator<Item = (TopicPartition, Offset)>) {
        for (partition, hw) in hws {
            if let Some(replica) = self.replicas.get_mut(&partition) {
                replica.checkpoint(hw);
                replica.producers.take_snapshot(replica.leo());
            }
        }
    }

    /// Recovers the logs at broker startup.
    pub fn load(&mut self) {
        for dir in &mut self.dirs {
            dir.offline = false;
            dir.filled = dir.filled.filter(|&filled| dir.size.is_some_and(|size| size <= filled));
        }
        for replica in self.replicas.values_mut() {
            replica.load();
        }
    }
}

impl ReplicaLog {
    /// Log end offset (LEO).
    pub const fn leo(&self) -> Offset {
        self.log.end()
    }

    /// The latest epoch in the cache, which exists even if its leader has written no records. A follower sends this,
    /// not the epoch of the last record, as `LastFetchedEpoch`.
    pub fn latest_epoch(&self) -> Option<LeaderEpoch> {
        self.epochs.latest().map(|line| line.epoch)
    }

    /// Where `epoch` ends in this log (`UnifiedLog.endOffsetForEpoch`).
    pub fn end_offset_for(&self, epoch: LeaderEpoch) -> Option<EpochEnd> {
        self.epochs.end_offset_for(Some(epoch), self.log.end())
    }

    /// Returns `Some` if an append fails now, holding whether it is the first to hit the fault. Since KAFKA-10778
    /// (`fences`), all later appends also fail until the log is reloaded.
    pub(super) fn fails_to_append(&mut self, fences: bool) -> Option<bool> {
        match self.fault {
            DiskFault::None => None,
            DiskFault::FailsNext => {
                self.fault = DiskFault::Torn(self.leo());
                Some(true)
            }
            DiskFault::Torn(_) => fences.then_some(false),
        }
    }

    /// Whether the next append will hit the fault.
    pub(super) const fn is_about_to_fail(&self) -> bool {
        matches!(self.fault, DiskFault::FailsNext)
    }

    /// Whether the log rejects appends after a failure (KAFKA-10778).
    pub(super) const fn is_closed(&self, fences: bool) -> bool {
        fences && matches!(self.fault, DiskFault::Torn(_))
    }

    /// Appends a record or a series, and updates the epoch cache, producer state and segments.
    pub fn append(&mut self, mut entry: Entry<Record>, now: Time) -> Offset {
        let offset = self.log.end();
        self.page_cache.advance(now, offset);
        self.epochs.assign(entry.epoch, offset);
        self.producers.append(&entry.body, offset, now);
        if entry.body.marks.has(RecordAttributes::REMOVED) {
            let segments = self.segments_mut(now);
            segments.appended(now);
            segments.remove_range(offset, offset.plus(u64::from(entry.body.count)));
            entry.body.marks = entry.body.marks.without(RecordAttributes::REMOVED);
        } else if let Some(segments) = self.segments.as_mut() {
            Arc::make_mut(segments).add(offset, &entry.body, now);
        }
        self.log.append_series(entry)
    }

    /// Truncates the log and the epoch cache to end at `to`. Truncating at or past the end removes no records, but
    /// still removes epochs that start there, such as the epoch of a leader that never wrote. Truncating below the log
    /// start empties the log and restarts it at `to`.
    pub fn truncate_to(&mut self, to: Offset) -> bool {
        if to < self.log.start() {
            self.restart_at(to);
            return true;
        }
        self.epochs.truncate_from_end(to);
        self.page_cache.truncate_to(to);
        let cut = self.log.truncate_to(to);
        if cut {
            if let Some(segments) = self.segments.as_mut() {
                Arc::make_mut(segments).truncate_to(to);
                let active = segments.list().len() - 1;
                self.summarize_segments(active..active + 1);
            }
            match &mut self.tiering {
                None => self.producers.truncate(to, &self.log),
                Some(tiering) => {
                    let last_append = self.producers.last_append();
                    tiering.uploaded = tiering.uploaded.min(to);
                    self.producers = tiering.snapshot.clone();
                    self.producers.replay(&self.log, to, last_append);
                }
            }
        }
        cut
    }

    /// Advances the log start offset to `start`, which must be within the log. Returns whether it moved.
    pub(crate) fn advance_start(&mut self, start: Offset) -> bool {
        let moved = start > self.log_start();
        if moved {
            self.drop_local(start);
            if let Some(tiering) = &mut self.tiering {
                tiering.start = start;
                tiering.snapshot.forget_before(start);
            }
            self.epochs.truncate_from_start(start);
            self.producers.forget_before(start);
        }
        moved
    }

    /// Drops everything and restarts the log at `start` (`truncateFullyAndStartAt`).
    pub fn restart_at(&mut self, start: Offset) {
        self.epochs.clear();
        self.producers.clear();
        self.segments = None;
        self.tiering = None;
        self.page_cache.truncate_to(start);
        self.log.reset_to(start);
    }

    /// Writes the high-watermark checkpoint and flushes the log.
    pub(super) fn checkpoint(&mut self, hw: Offset) {
        self.checkpointed_hw = hw;
        self.log.flush();
    }

    fn crash(&mut self, loss: Loss) -> u64 {
        let end = self.log.end();
        // Log recovery drops a partially written batch entirely.
        let kept = loss.new_end(self.log.flushed(), end).max(self.log.start());
        let kept = self.batch_boundary(kept);
        if kept < end {
            self.truncate_to(kept);
        }
        end.saturating_sub(self.log.end())
    }

    fn load(&mut self) {
        // Recovery cannot read past a partial batch.
        if let DiskFault::Torn(at) = core::mem::take(&mut self.fault) {
            self.truncate_to(at.max(self.log.start()));
        }
        let end = self.log.end();
        self.epochs.truncate_from_end(end);
        self.producers.load();
        self.tiering.iter_mut().for_each(|tiering| tiering.uploaded = Offset(0));
        self.checkpointed_hw = self.checkpointed_hw.clamp(self.log.start(), end);
    }
}
