//! Tracks the current voter set: the last one in the log, effective as soon as it is appended (KIP-853).
//!
//! This module has no roles or messages. Invariant K12: a replica's voter set is the last `VotersRecord` in its log,
//! committed or not, and reverts to the previous one if that record is truncated.
//!
//! Source: `KRaftControlRecordStateMachine`, `VoterSetHistory`.
//!
//! Left out: the history of `kraft.version`; a cluster keeps the level it was formatted with.

use super::QuorumDisk;
use crate::id::Offset;
use crate::record::MetadataRecord;
use crate::voters::VoterSet;
use alloc::vec::Vec;
use serde::Serialize;

/// The voter sets that a replica may still need.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct VoterHistory {
    /// The initial set, from the bootstrap checkpoint or `controller.quorum.voters`.
    bootstrap: VoterSet,
    /// The sets in the log with their offsets, in ascending order.
    records: Vec<(Offset, VoterSet)>,
}

impl VoterHistory {
    /// Reads the history from disk: the set in the latest snapshot, then the sets in the log.
    pub fn read(bootstrap: VoterSet, disk: &QuorumDisk) -> VoterHistory {
        let in_snapshot = disk.snapshots.latest().and_then(|snapshot| {
            let voters = snapshot.records.iter().rev().find_map(named);
            voters.map(|voters| (Offset(snapshot.id.end.0.saturating_sub(1)), voters))
        });
        let from = in_snapshot.map_or(disk.log.start(), |(last, _)| last.next());
        let in_log = disk.log.iter(from, disk.log.end());
        let in_log = in_log.filter_map(|(offset, entry)| Some((offset, named(&entry.body)?)));
        VoterHistory { bootstrap, records: in_snapshot.into_iter().chain(in_log).collect() }
    }

    /// Rereads the history from `disk`, keeping the bootstrap set.
    #[must_use]
    pub(crate) fn reread(&self, disk: &QuorumDisk) -> VoterHistory {
        VoterHistory::read(self.bootstrap, disk)
    }

    /// The set in effect for the record before `end`, which a snapshot ending there must contain. `None` if the log had
    /// no set by then.
    pub(crate) fn at(&self, end: Offset) -> Option<VoterSet> {
        self.records.iter().rev().find(|(offset, _)| *offset < end).map(|&(_, voters)| voters)
    }

    /// The current voter set.
    pub fn last(&self) -> &VoterSet {
        self.records.last().map_or(&self.bootstrap, |(_, voters)| voters)
    }

    /// The log offset of the current set; `None` for the bootstrap set.
    pub(crate) fn last_offset(&self) -> Option<Offset> {
        self.records.last().map(|&(offset, _)| offset)
    }

    /// Adds the `VotersRecord` at `offset`. Only the last set below the log start is kept, because earlier ones can no
    /// longer be needed for a truncation or a snapshot.
    pub(crate) fn append(&mut self, offset: Offset, voters: VoterSet, log_start: Offset) {
        let below = self.records.iter().take_while(|&&(offset, _)| offset < log_start).count();
        self.records.drain(..below.saturating_sub(1));
        self.records.push((offset, voters));
    }

    /// Drops the sets at or after `end`. Returns whether the current set changed.
    pub(crate) fn truncate(&mut self, end: Offset) -> bool {
        let before = self.records.len();
        self.records.truncate(self.records.partition_point(|&(offset, _)| offset < end));
        self.records.len() < before
    }
}

fn named(record: &MetadataRecord) -> Option<VoterSet> {
    match *record {
        MetadataRecord::Voters { voters } => Some(voters),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{DirectoryId, NodeId, ReplicaKey};

    fn set(numbers: &[u16]) -> VoterSet {
        let key = |&n: &u16| ReplicaKey { id: NodeId::controller(n), directory: DirectoryId(u32::from(n)) };
        numbers.iter().map(key).collect()
    }

    /// Source: `VoterSetHistoryTest.testAddAt`, `testTruncateTo`.
    #[test]
    fn the_latest_voter_set_applies_and_truncation_restores_the_previous_one() {
        let mut history = VoterHistory::read(set(&[1, 2, 3]), &QuorumDisk::default());
        assert_eq!((history.last(), history.last_offset()), (&set(&[1, 2, 3]), None));
        history.append(Offset(10), set(&[1, 2, 3, 4]), Offset(5));
        history.append(Offset(20), set(&[2, 3, 4]), Offset(12));
        assert_eq!((history.last(), history.last_offset()), (&set(&[2, 3, 4]), Some(Offset(20))));
        assert!(!history.truncate(Offset(21)));
        assert!(history.truncate(Offset(20)));
        assert_eq!(history.last_offset(), Some(Offset(10)));
        assert!(history.truncate(Offset(0)));
        assert_eq!((history.last(), history.last_offset()), (&set(&[1, 2, 3]), None));
    }

    /// Source: `VoterSetHistoryTest.testTruncateOldEntries`.
    #[test]
    fn only_the_latest_voter_set_below_the_log_start_is_kept() {
        let mut history = VoterHistory::read(set(&[1]), &QuorumDisk::default());
        for (offset, numbers) in [(10, &[1, 2][..]), (20, &[1, 2, 3]), (30, &[1, 2, 3, 4])] {
            history.append(Offset(offset), set(numbers), Offset(offset - 5));
        }
        assert!(history.truncate(Offset(25)));
        assert_eq!((history.last(), history.records.len()), (&set(&[1, 2, 3]), 1));
    }
}
