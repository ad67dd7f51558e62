//! Log directories: placing logs in them, and what happens when one fills up or fails.
//!
//! Invariants: no append makes a directory exceed its size. After a failed append, the log accepts no more appends
//! (KAFKA-10778); without this, records appended before the failure is handled follow a partial batch and are lost when
//! the log is reloaded. A broker survives the loss of any directory but its first, which holds the metadata log.
//! Source: `LogManager.nextLogDirs`, `LocalLog.maybeHandleIOException`, `LogDirFailureChannel`,
//! `ReplicaManager.handleLogDirFailure`, KIP-858.
//!
//! Left out: moving a replica between directories (KIP-113). With ZooKeeper (KIP-112) and in kafkaraft mode, the loss
//! of any directory stops the broker, so scenarios cannot give it several.

use super::disk::{DiskFault, LogDir, ReplicaDisk, ReplicaLog};
use super::manager::{Ctx, ReplicaManager};
use crate::directories::{LogDirSet, MAX_LOG_DIRS};
use crate::id::{CallId, TopicPartition};
use crate::metadata::image::Image;
use crate::mode::MetadataPlane;
use crate::node::{CommandResult, Effect, Out, Timer};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::ErrorCode;
use alloc::vec::Vec;

/// The delay before the failure of a single append is handled. It is long enough to show what can happen in between.
const FAILURE_HANDLED_AFTER: Span = Span::millis(500);
/// The delay before an offline directory is handled. Source: 3 ms from the first error on Kafka 4.4.0.
const OFFLINE_HANDLED_AFTER: Span = Span::millis(3);

impl ReplicaLog {
    /// The space that the log takes on its disk, in bytes.
    pub fn disk_bytes(&self) -> u64 {
        let has_sizes = || self.log.get(self.log.start()).is_some_and(|entry| entry.body.size.is_some());
        if self.segments.is_some() || has_sizes() {
            self.bytes()
        } else {
            self.leo().saturating_sub(self.log.start())
        }
    }
}

impl ReplicaDisk {
    /// Gives the broker at least `count` log directories, and each of them this size.
    pub fn set_dirs(&mut self, count: u8, size: Option<u64>) {
        if count > 1 || size.is_some() {
            let count = usize::from(count.clamp(1, MAX_LOG_DIRS)).max(self.dirs.len());
            self.dirs.resize(count, LogDir::default());
        }
        self.dirs.iter_mut().for_each(|dir| dir.size = size);
    }

    /// Breaks the disk under a directory.
    pub fn break_dir(&mut self, dir: u8) {
        self.dirs.resize(self.dirs.len().max(usize::from(dir) + 1), LogDir::default());
        self.dirs[usize::from(dir)].broken = true;
    }

    /// Replaces the disk under a directory with an empty one.
    pub fn replace_dir(&mut self, dir: u8) {
        self.replicas.retain(|_, log| log.dir != dir);
        if let Some(found) = self.dirs.get_mut(usize::from(dir)) {
            *found = LogDir { size: found.size, ..LogDir::default() };
        }
    }

    /// The logs in a directory.
    pub fn logs_in(&self, dir: u8) -> impl Iterator<Item = (TopicPartition, &ReplicaLog)> {
        self.replicas.iter().filter(move |(_, log)| log.dir == dir).map(|(&id, log)| (id, log))
    }

    /// The bytes in use in a directory.
    pub fn used(&self, dir: u8) -> u64 {
        let logs = self.logs_in(dir).map(|(_, log)| log.disk_bytes()).sum();
        self.dirs.get(usize::from(dir)).and_then(|dir| dir.filled).unwrap_or(0).max(logs)
    }

    /// The directories that the broker has stopped using.
    pub fn offline_dirs(&self) -> LogDirSet {
        let offline = (0..).zip(&self.dirs).filter(|(_, dir)| dir.offline);
        offline.fold(LogDirSet::EMPTY, |set, (index, _)| set.with(index))
    }

    /// Whether this replica's log is in an offline directory.
    pub fn is_offline(&self, id: TopicPartition) -> bool {
        let dir = |log: &ReplicaLog| self.dirs.get(usize::from(log.dir));
        !self.dirs.is_empty() && self.replicas.get(&id).and_then(dir).is_some_and(|dir| dir.offline)
    }

    /// The bytes to check after an unclean stop: the active segment of every log.
    pub fn bytes_to_recover(&self) -> u64 {
        let active = |log: &ReplicaLog| Some(log.segments.as_deref()?.list().last()?.contents.bytes);
        self.replicas.values().map(|log| active(log).unwrap_or_else(|| log.disk_bytes())).sum()
    }

    /// Creates a missing log in the online directory that has the fewest. Returns whether the log is online.
    pub(super) fn open_log(&mut self, id: TopicPartition) -> bool {
        if self.dirs.len() > 1 && !self.replicas.contains_key(&id) {
            let online = (0..).zip(&self.dirs).filter(|(_, dir)| !dir.offline).map(|(index, _)| index);
            let dir = online.min_by_key(|&index| self.logs_in(index).count()).unwrap_or(0);
            self.replicas.insert(id, ReplicaLog { dir, ..ReplicaLog::default() });
        }
        !self.is_offline(id)
    }

    /// Takes a directory offline if it cannot take this many more bytes. Returns whether it is offline.
    fn check_dir(&mut self, index: u8, bytes: u64, out: &mut Out) -> bool {
        let Some(&dir) = self.dirs.get(usize::from(index)) else { return false };
        let filled = || dir.filled.or(dir.size.filter(|&size| self.used(index) + bytes > size));
        let Some(filled) = (!dir.offline).then(filled).filter(|filled| filled.is_some() || dir.broken) else {
            return dir.offline;
        };
        self.dirs[usize::from(index)] = LogDir { filled, offline: true, ..dir };
        let replicas = self.logs_in(index).count() as u32;
        out.note(Note::LogDirOffline { dir: index + 1, full: !dir.broken, replicas });
        out.arm(Timer::LogDirFailure, OFFLINE_HANDLED_AFTER);
        true
    }

    /// Checks every directory, as loading the logs and writing a checkpoint do.
    pub(super) fn check_dirs(&mut self, out: &mut Out) {
        for index in 0..self.dirs.len() as u8 {
            self.check_dir(index, 0, out);
        }
    }
}

impl ReplicaManager {
    /// Makes the next append to this log fail (F8).
    pub fn fail_append(&mut self, call: CallId, id: TopicPartition, out: &mut Out) {
        let outcome = match self.disk.replicas.get_mut(&id) {
            Some(replica) => {
                replica.fault = DiskFault::FailsNext;
                CommandResult::Done
            }
            None => CommandResult::Refused(ErrorCode::UnknownTopicOrPartition),
        };
        out.reply(call, outcome);
    }

    /// Whether an append of `bytes` to this log fails now. The first failure is handled after a delay.
    pub(super) fn append_fails(
        &mut self,
        id: TopicPartition,
        bytes: impl FnOnce() -> u64,
        out: &mut Out,
    ) -> bool {
        if !self.disk.dirs.is_empty()
            && let Some(dir) = self.disk.replicas.get(&id).map(|log| log.dir)
            && self.disk.check_dir(dir, bytes(), out)
        {
            return true;
        }
        let fences = self.settings.features.io_error_fences_log;
        let Some(replica) = self.disk.replicas.get_mut(&id) else { return false };
        let Some(first) = replica.fails_to_append(fences) else { return false };
        if first {
            self.report_append_failure(id, out);
        }
        true
    }

    /// Reports a failed append and schedules the handling of its directory.
    pub(super) fn report_append_failure(&self, id: TopicPartition, out: &mut Out) {
        let Some(replica) = self.disk.replicas.get(&id) else { return };
        out.note(Note::AppendFailed { partition: id, offset: replica.leo() });
        out.arm(Timer::LogDirFailure, FAILURE_HANDLED_AFTER);
    }

    /// Stops the replicas in the directories that have failed, or the whole broker if it cannot continue without them.
    pub(super) fn on_log_dir_failure(&mut self, now: Time, image: &Image, ctx: Ctx, out: &mut Out) {
        let ReplicaDisk { replicas, dirs } = &mut self.disk;
        for log in replicas.values().filter(|log| matches!(log.fault, DiskFault::Torn(_))) {
            dirs.get_mut(usize::from(log.dir)).into_iter().for_each(|dir| dir.offline = true);
        }
        let offline = self.disk.offline_dirs();
        let has_jbod = self.plane == MetadataPlane::KRaft
            && self.rafts.is_none()
            && self.settings.features.directory_assignment;
        if !has_jbod || offline.is_empty() || offline.contains(0) {
            out.note(Note::LogDirFailed);
            return out.effects.push(Effect::Exit { clean: false });
        }
        let stopped: Vec<TopicPartition> =
            self.partitions.keys().copied().filter(|&id| self.disk.is_offline(id)).collect();
        for id in stopped {
            self.leave_fetcher(id);
            self.stop_uploading(image, id, out);
            self.partitions.remove(&id);
            self.complete_delayed_requests(image, id, out);
        }
        self.complete_deletes(image, out);
        self.settle_fetchers(now, ctx, out);
    }
}
