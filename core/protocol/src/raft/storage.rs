//! The state that a Raft member persists before it responds: epoch, vote and entries.
//!
//! Invariant: epochs never decrease along a log, so binary search finds the start of an epoch.

use crate::id::{LeaderEpoch, NodeId, Offset};
use crate::log::Log;
use crate::node::Loss;
use crate::record::{Entry, Record};
use alloc::vec::Vec;
use serde::Serialize;

/// A record type that a Raft log can hold.
pub trait RaftRecord: Clone {
    /// Every leader's first entry. It has no content, but lets entries of earlier epochs commit (section 8).
    const NO_OP: Self;

    /// The number of offsets that the entry takes.
    fn width(&self) -> u64 {
        1
    }
}

impl RaftRecord for Record {
    const NO_OP: Record = Record::NO_OP;

    fn width(&self) -> u64 {
        u64::from(self.count)
    }
}

/// The number of offsets that these entries take.
pub fn width_of<R: RaftRecord>(entries: &[Entry<R>]) -> u64 {
    entries.iter().map(|entry| entry.body.width()).sum()
}

/// A member's durable storage. Changes must be on disk before any message is sent.
pub trait RaftStorage<R: RaftRecord> {
    /// Raft's `currentTerm`.
    fn epoch(&self) -> LeaderEpoch;
    /// Raft's `votedFor`, in this epoch.
    fn voted(&self) -> Option<NodeId>;
    /// Persists the epoch and the vote.
    fn set_vote(&mut self, epoch: LeaderEpoch, voted: Option<NodeId>);
    /// The log.
    fn log(&self) -> &Log<R>;
    /// Reads about `max` entries starting at `from`, for one AppendEntries.
    fn read(&self, from: Offset, max: u32) -> Vec<Entry<R>> {
        self.log().read(from, self.log().end(), u64::from(max))
    }
    /// Appends one entry.
    fn append(&mut self, entry: Entry<R>);
    /// Truncates the log to end at `to`.
    fn truncate_to(&mut self, to: Offset);
    /// Makes everything that was appended durable.
    fn flush(&mut self);

    /// Epoch of the entry at `offset`.
    fn epoch_at(&self, offset: Offset) -> Option<LeaderEpoch> {
        self.log().get(offset).map(|entry| entry.epoch)
    }

    /// Epoch of the entry before `offset`; `None` at the beginning of the log.
    fn epoch_before(&self, offset: Offset) -> Option<LeaderEpoch> {
        offset.0.checked_sub(1).and_then(|before| self.epoch_at(Offset(before)))
    }

    /// The first offset whose epoch is `epoch` or later; the log end when there is none.
    fn start_of(&self, epoch: LeaderEpoch) -> Offset {
        let mut low = self.log().start();
        let mut high = self.log().end();
        while low < high {
            let middle = Offset(low.0 + (high.0 - low.0) / 2);
            if self.epoch_at(middle) < Some(epoch) {
                low = middle.next();
            } else {
                high = middle;
            }
        }
        low
    }
}

/// A log together with the epoch and vote.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RaftDisk<R> {
    /// Raft's `currentTerm`.
    pub epoch: LeaderEpoch,
    /// Raft's `votedFor`, in this epoch.
    pub voted: Option<NodeId>,
    /// The log.
    pub log: Log<R>,
}

impl<R> Default for RaftDisk<R> {
    fn default() -> RaftDisk<R> {
        RaftDisk { epoch: LeaderEpoch(0), voted: None, log: Log::default() }
    }
}

impl<R: Clone> RaftDisk<R> {
    /// Applies the data loss of a crash. Returns the number of entries lost.
    pub fn crash(&mut self, loss: Loss) -> u64 {
        let end = self.log.end();
        self.log.truncate_to(loss.new_end(self.log.flushed(), end));
        end.saturating_sub(self.log.end())
    }
}

impl<R: RaftRecord> RaftStorage<R> for RaftDisk<R> {
    fn epoch(&self) -> LeaderEpoch {
        self.epoch
    }

    fn voted(&self) -> Option<NodeId> {
        self.voted
    }

    fn set_vote(&mut self, epoch: LeaderEpoch, voted: Option<NodeId>) {
        self.epoch = epoch;
        self.voted = voted;
    }

    fn log(&self) -> &Log<R> {
        &self.log
    }

    fn append(&mut self, entry: Entry<R>) {
        let width = entry.body.width();
        self.log.append_wide(entry, width);
    }

    fn truncate_to(&mut self, to: Offset) {
        self.log.truncate_to(to.max(self.log.start()));
    }

    fn flush(&mut self) {
        self.log.flush();
    }
}
