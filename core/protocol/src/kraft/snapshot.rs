//! Metadata log snapshots, and trimming the log that they cover (KIP-630).
//!
//! A snapshot is a compact form of all records below its end offset. The layer that replays the log creates it; here it
//! is just a list of records with an id. Invariant K15: a log that starts after offset 0 has a snapshot that ends
//! exactly at its start, and no snapshot extends past the high watermark.
//!
//! A snapshot is durable as soon as it is frozen, but the unflushed part of the log is not. A replica that starts with
//! a snapshot past its log end therefore resets its log to the snapshot.
//!
//! Source: `KafkaRaftLog` (`createNewSnapshot`, `validateOffsetAndEpoch`, `endOffsetForEpoch`, `lastFetchedEpoch`,
//! `truncateToLatestSnapshot`, `deleteBeforeSnapshot`, `cleanSnapshots`), `Snapshots`.
//!
//! Left out: the cleaner's once-a-minute run (cleaning happens before each snapshot, so a record is deleted at the
//! earliest one snapshot after it was covered) and `metadata.max.retention.ms`; segments (the log is trimmed to the
//! exact record); the records of the bootstrap snapshot.

use super::{Quorum, QuorumDisk};
use crate::epochs::EpochEnd;
use crate::id::{LeaderEpoch, Offset, SnapshotId};
use crate::node::Out;
use crate::note::Note;
use crate::record::MetadataRecord;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// One frozen snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Snapshot {
    /// The snapshot id.
    pub id: SnapshotId,
    /// The header, kraft.version and voters (if the log has them), the data and the footer.
    pub records: Vec<MetadataRecord>,
}

/// The snapshots of a log, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Snapshots(Vec<Arc<Snapshot>>);

impl Snapshots {
    /// Iterates over the snapshots, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &Snapshot> + '_ {
        self.0.iter().map(Arc::as_ref)
    }

    /// The id of the oldest snapshot.
    pub fn earliest_id(&self) -> Option<SnapshotId> {
        self.0.first().map(|snapshot| snapshot.id)
    }

    /// The newest snapshot.
    pub fn latest(&self) -> Option<&Snapshot> {
        self.0.last().map(Arc::as_ref)
    }

    /// The id of the newest snapshot.
    pub fn latest_id(&self) -> Option<SnapshotId> {
        self.latest().map(|snapshot| snapshot.id)
    }

    /// The snapshot with this id.
    pub(crate) fn get(&self, id: SnapshotId) -> Option<&Snapshot> {
        let place = self.0.binary_search_by_key(&id, |snapshot| snapshot.id).ok()?;
        self.0.get(place).map(Arc::as_ref)
    }

    /// Stores a complete, immutable snapshot. An existing snapshot with the same id is kept.
    pub fn freeze(&mut self, snapshot: Snapshot) {
        if let Err(place) = self.0.binary_search_by_key(&snapshot.id, |known| known.id) {
            self.0.insert(place, Arc::new(snapshot));
        }
    }

    fn forget_before(&mut self, id: SnapshotId) {
        self.0.retain(|snapshot| snapshot.id >= id);
    }

    fn records(&self) -> u64 {
        self.0.iter().map(|snapshot| snapshot.records.len() as u64).sum()
    }
}

/// Whether a remote log, given by its end offset and last epoch, is a prefix of the local log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Validity {
    /// The remote log is a prefix.
    Valid,
    /// The logs diverge at or before this point.
    Diverging(EpochEnd),
    /// The local log does not go back that far, but this snapshot does.
    Snapshot(SnapshotId),
}

impl QuorumDisk {
    /// The latest epoch of the log, or of the snapshot that it starts from; `None` if there is none
    /// (`lastFetchedEpoch`). It comes from the epoch cache, where even a leader that never wrote leaves an entry that
    /// only a diverging-epoch response removes.
    pub fn last_epoch(&self) -> Option<LeaderEpoch> {
        let of_log = self.epochs.latest().map(|line| line.epoch);
        of_log.or_else(|| self.snapshots.latest_id().filter(|id| id.end == self.log.end()).map(|id| id.epoch))
    }

    /// The epoch of the record before `offset`, if the log or a snapshot has it.
    pub fn epoch_before(&self, offset: Offset) -> Option<LeaderEpoch> {
        let last = offset.0.checked_sub(1).map(Offset)?;
        let of_log = self.log.get(last).map(|entry| entry.epoch);
        of_log.or_else(|| {
            self.snapshots.iter().find(|snapshot| snapshot.id.end == offset).map(|snapshot| snapshot.id.epoch)
        })
    }

    /// The largest epoch in this log that is at most `epoch`, and its end offset. For an epoch older than the whole
    /// log, this comes from the oldest snapshot.
    pub fn end_offset_for_epoch(&self, epoch: LeaderEpoch) -> EpochEnd {
        self.epoch_end_after(self.snapshots.earliest_id(), epoch)
    }

    fn epoch_end_after(&self, oldest: Option<SnapshotId>, epoch: LeaderEpoch) -> EpochEnd {
        let end = self.log.end();
        let Some(found) = self.epochs.end_offset_for(Some(epoch), end) else {
            return EpochEnd { epoch: self.last_epoch().unwrap_or_default(), end };
        };
        match oldest {
            Some(oldest) if oldest.end == found.end && found.epoch == epoch => {
                EpochEnd { epoch: oldest.epoch, end: oldest.end }
            }
            _ => found,
        }
    }

    /// Compares a remote log that ends at `offset` in `last_epoch` with this log.
    pub fn validate(&self, offset: Offset, last_epoch: LeaderEpoch) -> Validity {
        self.validate_after(self.snapshots.earliest_id(), offset, last_epoch)
    }

    /// Like [`Self::validate`], with `oldest` as the oldest snapshot.
    #[inline(always)]
    pub(super) fn validate_after(
        &self,
        oldest: Option<SnapshotId>,
        offset: Offset,
        last_epoch: LeaderEpoch,
    ) -> Validity {
        let start = self.log.start();
        if offset == Offset(0) && start == Offset(0) {
            return Validity::Valid;
        }
        if let Some((oldest, latest)) = oldest.zip(self.snapshots.latest_id()) {
            let before_start = offset < start || (offset == start && last_epoch != oldest.epoch);
            if before_start || last_epoch < oldest.epoch {
                return Validity::Snapshot(latest);
            }
        }
        let mine = self.epoch_end_after(oldest, last_epoch);
        if mine.epoch != last_epoch || mine.end < offset {
            Validity::Diverging(mine)
        } else {
            Validity::Valid
        }
    }

    /// Resets the log to the latest snapshot if the log does not reach it, and deletes older snapshots. Returns whether
    /// it did.
    pub(super) fn truncate_to_latest_snapshot(&mut self) -> bool {
        let Some(latest) = self.snapshots.latest_id() else { return false };
        let epoch = self.epochs.latest().map(|line| line.epoch).unwrap_or_default();
        let mine = SnapshotId { epoch, end: self.log.end() };
        let begins_there = self.log.start() == latest.end && self.log.end() == latest.end;
        if latest <= mine || begins_there {
            return false;
        }
        self.log.reset_to(latest.end);
        self.epochs.clear();
        self.snapshots.forget_before(latest);
        true
    }

    /// Moves the log start offset to this snapshot's end and deletes older snapshots. Returns whether the start moved.
    fn delete_before(&mut self, id: SnapshotId) -> bool {
        if self.snapshots.get(id).is_none() || id.end > self.log.end() || !self.log.drop_before(id.end) {
            return false;
        }
        self.epochs.truncate_from_start(id.end);
        self.snapshots.forget_before(id);
        true
    }
}

impl Quorum {
    /// The snapshots of the log.
    pub const fn snapshots(&self) -> &Snapshots {
        &self.disk.snapshots
    }

    /// With kraft.version 1, a log that was never trimmed still starts from the bootstrap snapshot.
    pub(super) fn oldest_snapshot_id(&self) -> Option<SnapshotId> {
        if self.kraft_version() >= 1 && self.disk.log.start() == Offset(0) {
            return Some(SnapshotId { epoch: LeaderEpoch(0), end: Offset(0) });
        }
        self.disk.snapshots.earliest_id()
    }

    /// Freezes a snapshot of `state`, the caller's replay of everything below `end`, adding a header, the voters at
    /// that offset and a footer. Returns `None` if `end` is past the high watermark or before the log start. An
    /// existing snapshot with the same id is kept (`RaftClient.createSnapshot`).
    pub fn create_snapshot(
        &mut self,
        end: Offset,
        state: Vec<MetadataRecord>,
        out: &mut Out,
    ) -> Option<SnapshotId> {
        if end < self.disk.log.start() || end > self.committed() {
            return None;
        }
        let id = SnapshotId { epoch: self.disk.epoch_before(end)?, end };
        if self.disk.snapshots.get(id).is_some() {
            return None;
        }
        let mut records = Vec::with_capacity(state.len() + 4);
        records.push(MetadataRecord::SnapshotHeader);
        if let Some(voters) = self.voters.at(end) {
            records.push(MetadataRecord::KRaftVersion { level: self.kraft_version() });
            records.push(MetadataRecord::Voters { voters });
        }
        records.extend(state);
        records.push(MetadataRecord::SnapshotFooter);
        out.note(Note::SnapshotCreated { end, epoch: id.epoch, records: records.len() as u32 });
        self.disk.snapshots.freeze(Snapshot { id, records });
        Some(id)
    }

    /// While the log and snapshots together exceed `metadata.max.retention.bytes`, deletes the oldest snapshot and the
    /// log before the next one. The latest snapshot is always kept.
    pub fn clean_log(&mut self, out: &mut Out) {
        let retained =
            u64::from(self.settings.metadata_records(self.settings.metadata_max_retention_records));
        while self.disk.log.end().saturating_sub(self.disk.log.start()) + self.disk.snapshots.records()
            > retained
        {
            let Some(next) = self.disk.snapshots.iter().nth(1).map(|snapshot| snapshot.id) else { return };
            if !self.delete_before(next, out) {
                return;
            }
        }
    }

    /// Deletes everything that the latest snapshot covers. Returns whether the log start offset moved.
    pub fn delete_before_latest_snapshot(&mut self, out: &mut Out) -> bool {
        self.disk.snapshots.latest_id().is_some_and(|latest| self.delete_before(latest, out))
    }

    fn delete_before(&mut self, id: SnapshotId, out: &mut Out) -> bool {
        let from = self.disk.log.start();
        if id.end > self.committed() || !self.disk.delete_before(id) {
            return false;
        }
        out.note(Note::MetadataLogCleaned { from, to: id.end });
        true
    }
}
