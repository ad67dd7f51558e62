//! Which record a partition has at each offset, including the offsets that have been deleted on purpose.

use super::HarmCause;
use super::ranges::RangeMap;
use super::status::{Delivery, Origin, Status, ids_of};
use crate::account::state::producer;
use crate::history::Position;
use crate::sim::Sim;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, Offset};
use kraftscope_protocol::record::{Entry, Record, RecordAttributes};
use kraftscope_protocol::replication::ReplicaLog;
use kraftscope_protocol::sequence::ProducerId;
use kraftscope_protocol::short::ShortMap;

/// The records of one partition.
#[derive(Clone, Debug, Default)]
pub(super) struct Contents {
    /// Every record that was sent to the partition, by id.
    pub(super) records: RangeMap<Status>,
    /// The log, by offset.
    pub(super) log: RangeMap<Placement>,
    /// The log end offset.
    pub(super) end: u64,
    /// Everything before this offset has been removed.
    start: u64,
    /// The offset of each transaction marker, in order.
    markers: Vec<(u64, ProducerId)>,
    /// For each producer, the id after the highest that was ever in the log.
    highest: ShortMap<NodeId, u64>,
}

/// Consecutive records at consecutive offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Placement {
    /// A record's id minus its offset. `None` for a marker or a no-op.
    pub(super) shift: Option<u64>,
    pub(super) removal: Option<Removal>,
    epoch: LeaderEpoch,
    transaction: Option<ProducerId>,
}

/// A deletion on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Removal {
    pub(super) at: Position,
    pub(super) is_compaction: bool,
}

/// The [`Placement::shift`] of a series at this offset.
pub(super) fn shift_of(offset: Offset, series: &Record) -> Option<u64> {
    ids_of(series).next().map(|id| id.wrapping_sub(offset.0))
}

impl Placement {
    /// The ids of the records at these offsets.
    pub(super) fn ids(&self, offsets: &Range<u64>) -> Range<u64> {
        self.shift.map_or(0..0, |shift| offsets.start.wrapping_add(shift)..offsets.end.wrapping_add(shift))
    }
}

impl Contents {
    /// The offset up to which a replica has the same log, given that it has up to `from`.
    pub(super) fn common_end(&self, replica: &ReplicaLog, from: u64) -> u64 {
        let start = replica.log.start();
        if from < start.0 {
            // A replica that starts later has deleted or uploaded the records before, unless they are newer than its log.
            let epoch = replica.log.get(start).map(|entry| entry.epoch).or(replica.latest_epoch());
            let is_newer = |own: &Placement| own.removal.is_none() && epoch.is_some_and(|it| it < own.epoch);
            if let Some((offsets, _)) = self.log.within(from..start.0).find(|(_, own)| is_newer(own)) {
                return offsets.start;
            }
        }
        for (offset, entry) in replica.log.series(Offset(from), Offset(self.end)) {
            let mut parts = self.log.within(offset.0..offset.0 + u64::from(entry.body.count));
            if let Some((offsets, _)) = parts.find(|(_, own)| own.shift != shift_of(offset, &entry.body)) {
                return offsets.start;
            }
        }
        self.end.min(replica.leo().0)
    }

    /// Appends what this log has beyond the end.
    pub(super) fn extend(&mut self, sim: &Sim, replica: &ReplicaLog, at: Position) {
        for (offset, entry) in replica.log.series(Offset(self.end), replica.leo()) {
            self.append(sim, offset, &entry, at);
        }
        self.end = self.end.max(replica.leo().0);
    }

    fn append(&mut self, sim: &Sim, offset: Offset, entry: &Entry<Record>, at: Position) {
        let series = &entry.body;
        let placement = Placement {
            shift: shift_of(offset, series),
            removal: None,
            epoch: entry.epoch,
            transaction: series.is_transactional().then_some(series.stamp.producer_id),
        };
        self.log.set(offset.0..offset.0 + u64::from(series.count), placement);
        if series.is_control() {
            return self.end_transaction(offset.0, series);
        }
        self.discover(sim, series);
        let ids = ids_of(series);
        let highest = self.highest.entry(series.producer).or_default();
        let is_overtaken = self.records.within(ids.end..*highest).any(|(_, later)| later.copies > 0);
        *highest = ids.end.max(*highest);
        self.records.update(ids, &|status| {
            let is_plain_retry = status.was_resent && !series.stamp.sequence.is_some();
            let cause =
                is_plain_retry.then_some(HarmCause::RetryWithoutIdempotence { producer: series.producer });
            if status.copies > 0 {
                status.duplication.get_or_insert(Origin { at, cause });
            } else if is_overtaken {
                status.reordering = Some(Origin { at, cause });
            }
            status.copies += 1;
            status.live_copies += 1;
            status.absence = None;
        });
    }

    /// Adds a series from a log, if its send was not observed.
    pub(super) fn discover(&mut self, sim: &Sim, series: &Record) {
        let acks = producer(sim, series.producer).map_or(Acks::All, |producer| producer.acks);
        let delivery = match acks {
            _ if sim.promises().holds(series.producer, series.value) => Delivery::Acknowledged,
            Acks::Zero => Delivery::Unanswered,
            Acks::One | Acks::All => Delivery::Unknown,
        };
        let status = Status { delivery, awaits_replicas: acks == Acks::All, ..Status::default() };
        self.records.fill(ids_of(series), status);
    }

    fn end_transaction(&mut self, offset: u64, marker: &Record) {
        let id = marker.stamp.producer_id;
        let first = self.markers.iter().rfind(|(_, other)| *other == id).map_or(0, |(offset, _)| *offset);
        self.markers.push((offset, id));
        let is_aborted = marker.marks.has(RecordAttributes::ABORT);
        for (offsets, own) in self.log.within(first..offset).filter(|(_, own)| own.transaction == Some(id)) {
            self.records.update(own.ids(&offsets), &|status| status.is_aborted = is_aborted);
        }
    }

    /// Takes the records from this offset on out of the partition.
    pub(super) fn truncate(&mut self, end: u64, origin: Origin) {
        for (offsets, own) in self.log.within(end..self.end) {
            self.records.update(own.ids(&offsets), &|status| {
                status.copies -= 1;
                status.live_copies -= u32::from(own.removal.is_none());
                if status.copies < 2 {
                    status.duplication = None;
                }
                status.set_absent(origin);
            });
        }
        self.log.clear(end..u64::MAX);
        self.markers.truncate(self.markers.partition_point(|(offset, _)| *offset < end));
        self.start = self.start.min(end);
        self.end = end;
    }

    /// Removes the records before this offset.
    pub(super) fn delete_before(&mut self, start: u64, at: Position) {
        if start > self.start {
            self.remove(self.start..start, Removal { at, is_compaction: false });
            self.start = start;
        }
    }

    /// Removes the records that this replica's cleaner has removed.
    pub(super) fn compact(&mut self, replica: &ReplicaLog, at: Position) {
        for gap in replica.segments.iter().flat_map(|segments| segments.gaps().runs()) {
            self.remove(gap.from.0..gap.to.0, Removal { at, is_compaction: true });
        }
    }

    fn remove(&mut self, offsets: Range<u64>, removal: Removal) {
        let live: Vec<_> = self.log.within(offsets).filter(|(_, own)| own.removal.is_none()).collect();
        for (offsets, own) in live {
            self.records.update(own.ids(&offsets), &|status| {
                status.live_copies -= 1;
                status.was_removed = true;
            });
            self.log.set(offsets, Placement { removal: Some(removal), ..own });
        }
    }
}
