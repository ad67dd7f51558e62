//! One reader's progress in one partition: the records that it has received, and the offsets that it has passed over.

use super::HarmCause;
use super::contents::{Contents, Removal, shift_of};
use super::ranges::{ALL, RangeMap};
use super::status::{Origin, ids_of};
use crate::history::Position;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::client::subscription::Consumed;
use kraftscope_protocol::id::NodeId;

/// What a reader has done in a partition.
#[derive(Clone, Debug, Default)]
pub(super) struct Progress {
    /// The records that it has received, by id.
    pub(super) receipts: RangeMap<Receipt>,
    /// The member that last took a position.
    pub(super) owner: Option<NodeId>,
    /// The last offset that an administrator or the application chose to commit.
    pub(super) chosen: Option<(u64, HarmCause)>,
    /// Earlier offsets were written before the reader joined, and it has not asked for them.
    first: u64,
    /// The next offset that it needs.
    position: u64,
    /// Where it was when the log was last truncated below that.
    stale_position: u64,
    /// The offsets that it has passed without receiving the partition's records there.
    jumps: RangeMap<Origin>,
}

/// The latest delivery of a record to a reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Receipt {
    /// Set unless it was the first.
    pub(super) repetition: Option<Origin>,
    /// The number of deliveries.
    pub(super) count: u32,
    consumer: NodeId,
    /// The record's id minus the offset at which it was read.
    shift: Option<u64>,
}

impl Progress {
    /// Makes the reader responsible for the records from this offset on.
    pub(super) const fn begin_at(&mut self, offset: u64) {
        self.first = offset;
        self.position = offset;
    }

    /// Notes that a consumer has received the last `count` records before its position.
    pub(super) fn seed(&mut self, contents: &Contents, consumer: NodeId, mut count: u64) {
        for (offsets, own) in contents.log.within(0..self.position).rev() {
            let ids = own.ids(&offsets);
            let taken = count.min(ids.end - ids.start);
            self.receipts.set(
                ids.end - taken..ids.end,
                Receipt { repetition: None, count: 1, consumer, shift: own.shift },
            );
            count -= taken;
        }
    }

    /// Moves the reader without reading.
    pub(super) fn seek(&mut self, offset: u64, mut origin: Origin) {
        if origin.cause.is_none() && offset <= self.stale_position {
            origin.cause = Some(HarmCause::PositionPastTruncation);
        }
        self.jumps.clear(offset..u64::MAX);
        self.jumps.set(self.position..offset, origin);
        self.first = self.first.min(offset);
        self.position = offset;
    }

    /// Moves the reader past offsets that a member has fetched.
    pub(super) fn advance(&mut self, offsets: Range<u64>, at: Position) {
        if offsets.start > self.position {
            self.seek(offsets.start, Origin { at, cause: None });
        }
        self.position = self.position.max(offsets.end);
    }

    /// Notes that the offsets from `end` on will have other records. The reader skips those only once it reads on.
    pub(super) fn truncate(&mut self, end: u64) {
        if end < self.position {
            self.stale_position = self.stale_position.max(self.position);
            self.seek(end, Origin { at: Position::default(), cause: None });
        }
    }

    /// Delivers a series. The cause in `origin` says how the consumer got its position; `None` is a committed offset.
    pub(super) fn receive(
        &mut self,
        contents: &Contents,
        consumer: NodeId,
        series: &Consumed,
        origin: Origin,
    ) {
        let shift = shift_of(series.offset, &series.record);
        let is_replaced = contents.log.get(series.offset.0).is_none_or(|own| own.shift != shift);
        if is_replaced && series.offset.0 < contents.end {
            let origin = Origin::new(origin.at, HarmCause::PositionPastTruncation);
            self.jumps.set(series.offset.0..series.end().0, origin);
        }
        for (ids, earlier) in self.receipts.parts(ids_of(&series.record)) {
            let repetition = earlier.map(|earlier| {
                let cause = if earlier.shift != shift && earlier.repetition.is_none() {
                    let duplication = contents.records.get(ids.start).and_then(|status| status.duplication);
                    duplication.and(Some(HarmCause::StoredTwice))
                } else if let Some(owner) = self.owner.filter(|owner| *owner != consumer) {
                    Some(HarmCause::StaleOwner { consumer, owner })
                } else if earlier.shift > shift {
                    // This is yet another copy, further on in the log.
                    earlier.repetition.and_then(|repetition| repetition.cause)
                } else {
                    origin.cause.or(Some(HarmCause::Uncommitted { previous: earlier.consumer, consumer }))
                };
                Origin { cause, ..origin }
            });
            let count = earlier.map_or(1, |earlier| earlier.count + 1);
            self.receipts.set(ids, Receipt { repetition, count, consumer, shift });
        }
    }

    /// The number of records before the first that the reader is responsible for.
    pub(super) fn prior(&self, contents: &Contents) -> u64 {
        contents
            .log
            .within(0..self.first)
            .map(|(offsets, own)| own.ids(&offsets))
            .map(|ids| ids.end - ids.start)
            .sum()
    }

    /// The ids of the partition's records that the reader has not received. Those that it has skipped have an origin.
    pub(super) fn missing(&self, contents: &Contents) -> Vec<(Range<u64>, Option<Origin>)> {
        let mut skipped = RangeMap::default();
        let mut ahead = RangeMap::default();
        for (offsets, own) in contents.log.within(self.first..u64::MAX) {
            for (offsets, jump) in self.jumps.parts(offsets) {
                let skip = skip(jump, own.removal);
                for (ids, receipt) in self.receipts.parts(own.ids(&offsets)) {
                    match (receipt, skip) {
                        (None, Some(origin)) => skipped.set(ids, origin),
                        (None, None) if own.removal.is_none() => {
                            skipped.clear(ids.clone());
                            ahead.set(ids, own);
                        }
                        _ => {}
                    }
                }
            }
        }
        let ahead = ahead.within(ALL).map(|(ids, _)| (ids, None));
        skipped.within(ALL).map(|(ids, origin)| (ids, Some(origin))).chain(ahead).collect()
    }
}

/// Why a record was skipped: whichever came first, the reader's jump or the record's deletion.
fn skip(jump: Option<Origin>, removal: Option<Removal>) -> Option<Origin> {
    match removal.filter(|removal| jump.is_none_or(|jump| removal.at < jump.at)) {
        Some(removal) if removal.is_compaction => None,
        Some(removal) => Some(Origin::new(removal.at, HarmCause::DeletedUnread)),
        None => jump,
    }
}
