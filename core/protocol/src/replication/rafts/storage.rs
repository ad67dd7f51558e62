//! The durable storage of a partition's Raft group: the replica's log and its vote.
//!
//! Invariants: batches are replicated whole, so a log never ends mid-batch; nothing is written after a failed append.

use super::super::disk::ReplicaLog;
use crate::id::{LeaderEpoch, NodeId, Offset};
use crate::log::Log;
use crate::raft::RaftStorage;
use crate::record::{Entry, Record};
use crate::time::Time;
use alloc::vec::Vec;
use serde::Serialize;

/// Epoch and vote of a replica in its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct RaftVote {
    /// Raft's `currentTerm`.
    pub epoch: LeaderEpoch,
    /// Raft's `votedFor`, in this epoch.
    pub voted: Option<NodeId>,
}

/// A replica's log together with the current time, which timestamps appended batches.
pub(super) struct ReplicaStorage<'a> {
    pub(super) replica: &'a mut ReplicaLog,
    pub(super) now: Time,
    /// Whether nothing is appended after a failure (KAFKA-10778).
    pub(super) blocks_after_failure: bool,
}

impl RaftStorage<Record> for ReplicaStorage<'_> {
    fn epoch(&self) -> LeaderEpoch {
        self.replica.vote.epoch
    }

    fn voted(&self) -> Option<NodeId> {
        self.replica.vote.voted
    }

    fn set_vote(&mut self, epoch: LeaderEpoch, voted: Option<NodeId>) {
        self.replica.vote = RaftVote { epoch, voted };
    }

    fn log(&self) -> &Log<Record> {
        &self.replica.log
    }

    fn read(&self, from: Offset, max: u32) -> Vec<Entry<Record>> {
        self.replica.read_weighed(from, self.replica.leo(), u64::from(max), |_| 1)
    }

    fn append(&mut self, entry: Entry<Record>) {
        if self.replica.fails_to_append(self.blocks_after_failure).is_none() {
            self.replica.append(entry, self.now);
        }
    }

    fn truncate_to(&mut self, to: Offset) {
        self.replica.truncate_to(to);
    }

    fn flush(&mut self) {
        self.replica.log.flush();
    }
}
