//! Tracks where controller decisions start in the metadata log.
//!
//! A controller bases a decision on its state before the decision's first record, and appends all of its records
//! atomically (`QuorumController.ControllerWriteEvent`). Replicas neither see nor store these boundaries, so the
//! checker records them while the leader accumulates records. Two decisions in the same step count as one.

use alloc::vec::Vec;
use kraftscope_protocol::id::{LeaderEpoch, Offset};
use kraftscope_protocol::kraft::Quorum;

/// The start positions of uncommitted decisions.
#[derive(Clone, Debug, Default)]
pub(super) struct Batches(Vec<(LeaderEpoch, Offset)>);

impl Batches {
    /// Records, after a step of this replica, that its next decision starts after all records accumulated so far.
    pub(super) fn follow(&mut self, quorum: &Quorum) {
        if quorum.is_leader() {
            self.begins(quorum.epoch(), quorum.next_append_offset());
        }
    }

    pub(super) fn begins(&mut self, epoch: LeaderEpoch, offset: Offset) {
        if self.0.last() != Some(&(epoch, offset)) {
            self.0.push((epoch, offset));
        }
    }

    /// Whether a decision starts at the entry with this epoch and offset.
    pub(super) fn begin_at(&self, epoch: LeaderEpoch, offset: Offset) -> bool {
        self.0.contains(&(epoch, offset))
    }

    /// Drops the decisions below `end`, which are committed and replayed, and the uncommitted decisions from epochs
    /// before `epoch`.
    pub(super) fn forget(&mut self, end: Offset, epoch: LeaderEpoch) {
        self.0.retain(|&(of, offset)| offset >= end && of >= epoch);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batch_boundaries_are_tracked_per_leader_epoch() {
        let mut batches = Batches::default();
        batches.begins(LeaderEpoch(1), Offset(5));
        batches.begins(LeaderEpoch(1), Offset(5));
        batches.begins(LeaderEpoch(1), Offset(8));
        batches.begins(LeaderEpoch(2), Offset(6));
        assert!(batches.begin_at(LeaderEpoch(1), Offset(5)));
        assert!(!batches.begin_at(LeaderEpoch(1), Offset(6)), "another leader wrote at that offset");
        batches.forget(Offset(6), LeaderEpoch(2));
        assert_eq!(batches.0, [(LeaderEpoch(2), Offset(6))]);
    }
}
