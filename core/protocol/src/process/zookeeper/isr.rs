//! ISR changes that leaders write to ZooKeeper, and how the controller is notified of them.
//!
//! Source: `ReplicationUtils.updateLeaderAndIsr`, `checkLeaderAndIsrZkData`, `ReplicaManager.recordIsrChange`,
//! `maybePropagateIsrChanges` (2.3).

use super::ZooKeeperPlane;
use super::pending::{PendingRequest, ZkResult};
use crate::id::{PartitionEpoch, TopicPartition};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::process::broker::{Broker, Plane};
use crate::replication::IsrWrite;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, ZkReply, ZkRequest};
use crate::znode::{CreateMode, Data, Op, Path, Stat, ZooKeeperError};
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use serde::Serialize;

/// The interval between checks for changes to publish.
const CHECK_INTERVAL: Span = Span::millis(2500);
/// `IsrChangePropagationBlackOut`: pending changes are published after this long without a new change.
const QUIET_PERIOD: Span = Span::millis(5000);
/// `IsrChangePropagationInterval`: pending changes are published anyway after this long without a publication.
const MAX_PUBLISH_DELAY: Span = Span::millis(60_000);

/// The ISR changes that have been written but not yet published.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct IsrChanges {
    partitions: BTreeSet<TopicPartition>,
    booted: Time,
    last_change: Time,
    last_published: Time,
}

impl IsrChanges {
    pub(super) const fn boot(&mut self, now: Time) {
        self.booted = now;
        self.last_published = now;
    }

    fn record(&mut self, now: Time, partition: TopicPartition, out: &mut Out) {
        self.last_change = now;
        if self.partitions.is_empty() {
            self.schedule_check(now, out);
        }
        self.partitions.insert(partition);
    }

    /// Schedules the next check. Checks are aligned to the broker's start time.
    fn schedule_check(&self, now: Time, out: &mut Out) {
        let since_beat = now.since(self.booted).0 % CHECK_INTERVAL.0;
        out.arm(Timer::IsrChangePropagation, Span(CHECK_INTERVAL.0 - since_beat));
    }

    fn is_due(&self, now: Time) -> bool {
        now.since(self.last_change) > QUIET_PERIOD || now.since(self.last_published) > MAX_PUBLISH_DELAY
    }
}

/// The znode version after a write, or the error if nothing was written.
fn version_of(stat: &Stat) -> Result<PartitionEpoch, ErrorCode> {
    Ok(PartitionEpoch(stat.version))
}

impl ZooKeeperPlane {
    pub(super) fn write_isrs(&mut self, now: Time, writes: Vec<IsrWrite>, out: &mut Out) {
        if writes.is_empty() {
            return;
        }
        let write = |write: &IsrWrite| {
            let path = Path::PartitionState(write.partition);
            ZkRequest::Write(Op::SetData(path, Data::State(write.state), Some(write.version.0)))
        };
        let requests = writes.iter().map(write).collect();
        self.ask(now, PendingRequest::IsrWrites(writes), requests, out);
    }

    pub(super) fn publish_isr_changes(&mut self, now: Time, out: &mut Out) {
        if !self.isr.is_due(now) {
            return self.isr.schedule_check(now, out);
        }
        let partitions: Vec<TopicPartition> = core::mem::take(&mut self.isr.partitions).into_iter().collect();
        self.isr.last_published = now;
        out.note(Note::IsrChangesPublished { partitions: partitions.len() as u32 });
        let data = Data::Partitions(Arc::new(partitions));
        let create = Op::Create(Path::IsrChange(0), data, CreateMode::PersistentSequential);
        self.ask(now, PendingRequest::IsrPublication, vec![ZkRequest::Write(create)], out);
    }
}

impl Broker {
    pub(super) fn on_isr_writes(
        &mut self,
        now: Time,
        writes: &[IsrWrite],
        answers: &[ZkResult],
        out: &mut Out,
    ) {
        for (write, answer) in writes.iter().zip(answers) {
            let version = match answer {
                Ok(ZkReply::Done(_, stat)) => version_of(stat),
                // The write may have succeeded, with only its response lost.
                Err(ZooKeeperError::BadVersion) => {
                    let Plane::ZooKeeper(plane) = &mut self.plane else { return };
                    let read = ZkRequest::GetData(Path::PartitionState(write.partition), false);
                    plane.ask(now, PendingRequest::IsrCheck(*write), vec![read], out);
                    continue;
                }
                _ => Err(ErrorCode::UnknownServerError),
            };
            self.on_isr_outcome(now, write, version, out);
        }
    }

    pub(super) fn on_isr_check_answer(
        &mut self,
        now: Time,
        write: &IsrWrite,
        answer: Option<&ZkResult>,
        out: &mut Out,
    ) {
        let version = match answer {
            Some(Ok(ZkReply::Data(Data::State(state), stat))) if *state == write.state => version_of(stat),
            Some(Ok(_)) => Err(ErrorCode::InvalidUpdateVersion),
            _ => Err(ErrorCode::UnknownServerError),
        };
        self.on_isr_outcome(now, write, version, out);
    }

    fn on_isr_outcome(
        &mut self,
        now: Time,
        write: &IsrWrite,
        version: Result<PartitionEpoch, ErrorCode>,
        out: &mut Out,
    ) {
        let changed = self.replicas.on_isr_written(now, &self.image, write, version, out);
        if let Plane::ZooKeeper(plane) = &mut self.plane
            && changed
        {
            plane.isr.record(now, write.partition, out);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether changes are published at `now`, given the times of the last change and the last publication, in seconds.
    fn is_due(now: u64, last_change: u64, last_published: u64) -> bool {
        let at = |seconds: u64| Time(seconds * 1_000_000);
        let last_change = at(last_change);
        let last_published = at(last_published);
        IsrChanges { last_change, last_published, ..IsrChanges::default() }.is_due(at(now))
    }

    /// Source: `ReplicaManager.maybePropagateIsrChanges`: more than `IsrChangePropagationBlackOut`.
    #[test]
    fn isr_changes_are_published_after_five_seconds_without_a_change() {
        assert!(!is_due(105, 100, 90));
        assert!(is_due(106, 100, 90));
    }

    /// Source: `ReplicaManager.maybePropagateIsrChanges`: more than `IsrChangePropagationInterval`.
    #[test]
    fn continuous_isr_changes_are_published_after_a_minute() {
        assert!(!is_due(160, 159, 100));
        assert!(is_due(161, 160, 100));
    }
}
