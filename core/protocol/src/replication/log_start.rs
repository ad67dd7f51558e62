//! The log start offset, as advanced by retention, DeleteRecords and the leader.
//!
//! Invariant L1: the log start offset never passes the high watermark. It decreases only when the log is truncated
//! below it, to match a leader that has lost records (`UnifiedLog.truncateTo`). The epoch cache starts where the log
//! starts. A deletion completes once the low watermark reaches it: the smallest log start offset of the leader and all
//! live followers.
//! Source: `UnifiedLog.maybeIncrementLogStartOffset`, `Partition.deleteRecordsOnLeader`,
//! `Partition.lowWatermarkIfLeader`, `DelayedDeleteRecords` (KIP-107), `LogManager.cleanupLogs`.
//!
//! A waiting deletion is checked again only when a follower's log start or the high watermark moves. If a follower dies
//! instead, the request times out on an idle partition, although the records are gone. Whole segments are deleted in
//! `retention`.
//!
//! Left out: the log-start-offset checkpoint (the start survives every crash).

use super::disk::ReplicaLog;
use super::fetch::not_hosted;
use super::manager::ReplicaManager;
use super::partition::{Partition, Role};
use crate::id::{CallId, Offset, TopicPartition};
use crate::metadata::image::{Image, TopicImage};
use crate::node::{CommandResult, Out, Timer};
use crate::note::Note;
use crate::time::Span;
use crate::wire::ErrorCode;
use serde::Serialize;

/// A DeleteRecords that waits for the followers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct DelayedDelete {
    /// The call to answer.
    pub call: CallId,
    /// The partition.
    pub partition: TopicPartition,
    /// The low watermark that it waits for.
    pub offset: Offset,
    /// [`Partition::progress`] at its last check.
    checked: Option<u64>,
}

/// How long a DeleteRecords waits: the admin client sends its `default.api.timeout.ms`.
const DELETE_TIMEOUT: Span = Span::secs(60);

impl Partition {
    /// A number that changes whenever the high watermark or a follower's log start advances.
    fn progress(&self) -> u64 {
        let Role::Leader(leader) = &self.role else { return 0 };
        let starts = leader.followers.iter().filter_map(|follower| follower.log_start);
        self.hw.0 + starts.map(|start| start.0 + 1).sum::<u64>()
    }

    /// Moves the start of the log to `to`, at most to the high watermark. Returns whether it moved.
    pub(super) fn advance_log_start(
        &self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        to: Offset,
        out: &mut Out,
    ) -> bool {
        let from = replica.log_start();
        let to = to.min(self.hw);
        let moved = replica.advance_start(to);
        if moved {
            out.note(Note::LogStartMoved { partition: id, from, to });
        }
        moved
    }
}

impl ReplicaManager {
    /// `DeleteRecords` up to `offset`, or up to the high watermark (`None`, Kafka's -1).
    pub fn delete_records(
        &mut self,
        image: &Image,
        call: CallId,
        id: TopicPartition,
        offset: Option<Offset>,
        out: &mut Out,
    ) {
        match self.delete_on_leader(image, id, offset, out) {
            Err(error) => out.reply(call, CommandResult::Refused(error)),
            Ok(offset) => {
                let key = self.deletes.park(DelayedDelete { call, partition: id, offset, checked: None });
                out.arm(Timer::DelayedDelete(key), DELETE_TIMEOUT);
                self.complete_fetches(image, id, out);
                self.complete_deletes(image, out);
            }
        }
    }

    fn delete_on_leader(
        &mut self,
        image: &Image,
        id: TopicPartition,
        offset: Option<Offset>,
        out: &mut Out,
    ) -> Result<Offset, ErrorCode> {
        if self.rafts.is_some() {
            return Err(ErrorCode::InvalidRequest);
        }
        if image.topics.get(&id.topic).is_some_and(TopicImage::is_internal) {
            return Err(ErrorCode::InvalidTopicException);
        }
        let (Some(partition), Some(replica)) =
            (self.partitions.get_mut(&id), self.disk.replicas.get_mut(&id))
        else {
            return Err(not_hosted(image, id));
        };
        if !partition.is_leader() {
            return Err(ErrorCode::NotLeaderOrFollower);
        }
        if !image.log_config(id.topic, &self.settings).policy.deletes() {
            return Err(ErrorCode::PolicyViolation);
        }
        let offset = offset.unwrap_or(partition.hw);
        if offset > partition.hw {
            return Err(ErrorCode::OffsetOutOfRange);
        }
        partition.advance_log_start(id, replica, offset, out);
        Ok(offset)
    }

    /// The smallest log start offset of the leader and its live followers; `None` while any of them is unknown.
    fn low_watermark(&self, image: &Image, id: TopicPartition) -> Result<Option<Offset>, ErrorCode> {
        let (Some(partition), Some(replica)) = (self.partitions.get(&id), self.disk.replicas.get(&id)) else {
            return Err(not_hosted(image, id));
        };
        let Role::Leader(leader) = &partition.role else { return Err(ErrorCode::NotLeaderOrFollower) };
        let alive = |id| image.brokers.get(&id).is_some_and(|broker| !broker.fenced);
        let starts = leader.followers.iter().filter(|follower| alive(follower.id));
        let lowest = starts.map(|follower| follower.log_start).min().unwrap_or(Some(replica.log_start()));
        Ok(lowest.map(|lowest| lowest.min(replica.log_start())))
    }

    /// Completes the deletions that have finished or can no longer succeed.
    pub(super) fn complete_deletes(&mut self, image: &Image, out: &mut Out) {
        for key in 0..self.deletes.keys_end() {
            let Some(waiting) = self.deletes.get_mut(key) else { continue };
            let DelayedDelete { call, partition, offset, checked } = *waiting;
            waiting.checked = self.partitions.get(&partition).map(Partition::progress);
            let has_moved = waiting.checked != checked;
            let outcome = match self.low_watermark(image, partition) {
                Err(error) => CommandResult::Refused(error),
                Ok(Some(low)) if has_moved && low >= offset => CommandResult::Done,
                Ok(_) => continue,
            };
            self.deletes.take(key);
            out.disarm(Timer::DelayedDelete(key));
            out.reply(call, outcome);
        }
    }

    /// Times out a deletion that a follower did not apply in time. The leader's records stay deleted.
    pub(super) fn expire_delete(&mut self, key: u32, out: &mut Out) {
        if let Some(waiting) = self.deletes.take(key) {
            out.reply(waiting.call, CommandResult::Refused(ErrorCode::RequestTimedOut));
        }
    }
}
