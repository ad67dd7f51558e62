//! Invariants for log compaction on a data partition replica.
//!
//! L8 LastValueKept: the last committed record for each key is retained. An expired tombstone is removed along with its
//! key. Aborted records may be removed, as may the marker of a transaction with no remaining records. Not checked after
//! a late commit or once the partition's guarantees are void. Source: KIP-58, `Cleaner.shouldRetainRecord`.
//! L9 CleanedInBounds: the cleaner stops at the high watermark and at the active segment. Source:
//! `LogCleanerManager.cleanableOffsets`.
//!
//! A replica may inherit gaps from the leader it fetched from, so every gap is checked regardless of where it was
//! created.

use super::findings::{Findings, Subject};
use super::seen::partition::PartitionGhost;
use super::seen::replica::ReplicaStep;
use super::table::InvariantId;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::id::{Offset, Text};
use kraftscope_protocol::replication::cleaner::CompactionKey;
use kraftscope_protocol::sequence::ProducerId;

pub(super) fn check(
    ghost: &mut PartitionGhost,
    look: &ReplicaStep<'_>,
    subject: Subject,
    findings: &mut Findings,
) {
    let Some(segments) = look.replica.segments.as_deref() else { return };
    let before = &look.before;
    let now = &look.now;
    if before.incarnation == now.incarnation && now.clean > before.clean {
        let bound = now.hw.min(segments.active_base()).max(look.replica.log.start());
        findings.check(InvariantId::L9, now.clean <= bound, subject.at(now.clean));
    }
    // The cleaner resumes where it stopped, and replicated records are appended at the end.
    let is_same = (now.removed, now.clean) == (before.removed, before.clean);
    if is_same || segments.gaps().is_empty() {
        return;
    }
    ghost.of_groups = CompactionKey::is_of_groups(&look.truth.image, ghost.id.topic);
    let newest = ghost.newest_of_keys();
    for run in segments.gaps().runs() {
        let lasts: Vec<Offset> = ghost.last_offsets(run.from, run.to).collect();
        let mut from = run.from;
        for offset in lasts {
            let is_new = !ghost.removed.contains(offset);
            ghost.removed.insert_range(core::mem::replace(&mut from, offset.next()), offset.next());
            if is_new && ghost.void.is_none() {
                findings.check(InvariantId::L8, ghost.may_be_removed(offset, &newest), subject.at(offset));
            }
        }
        if ghost.void.is_none() && run.to > ghost.committed.end() {
            findings.check(InvariantId::L8, false, subject.at(ghost.committed.end()));
        }
        ghost.removed.insert_range(run.from, run.to);
    }
}

impl PartitionGhost {
    /// The last offset of each committed record or series in `from .. to`. What holds for the last record of a series
    /// holds for the others, which it supersedes.
    pub(super) fn last_offsets(&self, from: Offset, to: Offset) -> impl Iterator<Item = Offset> + '_ {
        self.committed.series(from, to).map(|(first, entry)| first.plus(u64::from(entry.body.count) - 1))
    }

    /// The offset of the last committed record for each key.
    fn newest_of_keys(&self) -> BTreeMap<Text, Offset> {
        let mut newest = BTreeMap::new();
        for (offset, entry) in self.committed.series(self.committed.start(), self.committed.end()) {
            if let CompactionKey::By { key, replaces: true, .. } =
                CompactionKey::of(&entry.body, self.of_groups)
                && !self.is_aborted(offset)
            {
                newest.insert(key, offset.plus(u64::from(entry.body.count) - 1));
            }
        }
        newest
    }

    /// Whether the committed record at `offset` may be removed.
    fn may_be_removed(&self, offset: Offset, newest: &BTreeMap<Text, Offset>) -> bool {
        let Some(entry) = self.committed.get(offset) else { return offset < self.committed.start() };
        match CompactionKey::of(&entry.body, self.of_groups) {
            _ if entry.body.is_control() => self.transaction_is_gone(offset, entry.body.stamp.producer_id),
            _ if self.is_aborted(offset) => true,
            CompactionKey::Stays => false,
            CompactionKey::Without => true,
            CompactionKey::By { key, tombstone, .. } => {
                tombstone || newest.get(&key).is_some_and(|&newest| newest > offset)
            }
        }
    }

    /// Whether every record of the transaction that the marker at `offset` ends has been removed.
    fn transaction_is_gone(&self, marker: Offset, producer: ProducerId) -> bool {
        let earlier = (self.log_start().max(self.committed.start()).0..marker.0).rev().map(Offset);
        earlier
            .filter_map(|offset| Some((offset, self.committed.get(offset)?.body)))
            .filter(|(_, record)| record.stamp.producer_id == producer)
            .take_while(|(_, record)| !record.is_control())
            .all(|(offset, _)| self.removed.contains(offset))
    }

    /// Whether the record at `offset` is superseded by a later record with the same key, or its key is deleted.
    pub(super) fn is_replaced(&self, offset: Offset) -> bool {
        let Some(entry) = self.committed.get(offset) else { return true };
        match CompactionKey::of(&entry.body, self.of_groups) {
            _ if entry.body.is_control() || self.is_aborted(offset) => true,
            CompactionKey::Stays => false,
            CompactionKey::Without => true,
            CompactionKey::By { key, tombstone, .. } => {
                let replaces = |(_, later): (Offset, &kraftscope_protocol::record::Entry<_>)| {
                    let found = CompactionKey::of(&later.body, self.of_groups);
                    matches!(found, CompactionKey::By { key: other, replaces: true, .. } if other == key)
                };
                tombstone || self.committed.iter(offset.next(), self.committed.end()).any(replaces)
            }
        }
    }
}
