//! Adds up the states of the records, and groups the harmed ones.

use super::partition::{Partition, Partitions};
use super::progress::Progress;
use super::ranges::ALL;
use super::reading::Subscription;
use super::sending::Sender;
use super::status::{Delivery, Origin, producer_of};
use super::{Harm, HarmKind, Ledger, Reader, Reading, RecordClass};
use crate::account::Track;
use crate::history::Position;
use crate::world::words::Names;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::TopicPartition;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::Time;

/// How many of its records a harm names.
const MAX_NAMED_RECORDS: usize = 3;

/// A ledger that is being added up.
pub(super) struct Totals {
    ledger: Ledger,
    start: Position,
}

impl Totals {
    pub(super) fn new(since: Option<Time>, start: Position) -> Totals {
        Totals { ledger: Ledger { since, ..Ledger::default() }, start }
    }

    /// Adds the records of a producer that have never been in a batch.
    pub(super) fn add_unbatched(&mut self, sender: &Sender) {
        for &(_, count) in &sender.blocked {
            self.count(RecordClass::Waiting, count.into());
        }
        for send in &sender.unbatched {
            let class = if send.kind == HarmKind::Failed { RecordClass::Failed } else { RecordClass::Lost };
            self.count(class, send.count.into());
            self.add_harm(Harm {
                kind: send.kind,
                count: send.count.into(),
                partition: None,
                topic: send.topic,
                reader: None,
                records: Vec::new(),
                at: send.origin.at,
                cause: send.origin.cause,
                reads: 0,
            });
        }
    }

    pub(super) fn add_records(&mut self, partition: &Partition) {
        for (ids, status) in partition.contents.records.within(ALL) {
            let Some(fate) = status.fate() else { continue };
            let count = ids.end - ids.start;
            let count_if = |applies: bool| if applies { count } else { 0 };
            self.count(fate.class, count);
            let has_failed = matches!(status.delivery, Delivery::Failed(_));
            let ledger = &mut self.ledger;
            ledger.acknowledged += count_if(fate.is_acknowledged);
            ledger.lost_acknowledged += count_if(fate.is_acknowledged && fate.class == RecordClass::Lost);
            ledger.failed_but_written += count_if(has_failed && fate.class != RecordClass::Failed);
            ledger.stored_twice += count_if(fate.is_stored_twice);
            ledger.reordered += count_if(status.reordering.is_some());
            ledger.aborted += count_if(status.is_aborted);
            ledger.fates.push((partition.id, ids.clone(), fate));
            let harms = [
                status.loss(),
                status.duplication.map(|origin| (HarmKind::StoredTwice, origin)),
                status.reordering.map(|origin| (HarmKind::Reordered, origin)),
            ];
            for (kind, origin) in harms.into_iter().flatten() {
                self.add_harm(harm(kind, partition.id, None, ids.clone(), origin));
            }
        }
    }

    pub(super) fn add_reader(
        &mut self,
        reader: Reader,
        subscription: &Subscription,
        partitions: &Partitions,
        names: &Names,
    ) {
        let mut reading = Reading {
            reader,
            read: 0,
            read_twice: 0,
            skipped: 0,
            unread: 0,
            prior: self.ledger.since.is_none().then_some(0),
        };
        let untouched = Progress::default();
        for partition in &partitions.0 {
            let progress = partition.readers.get(&reader).unwrap_or(&untouched);
            let name = names.0.get(usize::from(partition.id.topic.0));
            if progress.owner.is_none() && name.is_none_or(|name| !subscription.topics.contains(name)) {
                continue;
            }
            for (ids, receipt) in progress.receipts.within(ALL) {
                reading.read += ids.end - ids.start;
                if let Some(origin) = receipt.repetition
                    && !subscription.is_transactional
                {
                    reading.read_twice += ids.end - ids.start;
                    let harm = harm(HarmKind::ReadTwice, partition.id, Some(reader), ids, origin);
                    self.add_harm(Harm { reads: receipt.count, ..harm });
                }
            }
            reading.prior = reading.prior.map(|count| count + progress.prior(&partition.contents));
            for (ids, skip) in progress.missing(&partition.contents) {
                let all = partition.contents.records.within(ids);
                for (ids, _) in all.filter(|(_, status)| !(status.is_aborted && subscription.reads_committed))
                {
                    match skip {
                        None => reading.unread += ids.end - ids.start,
                        Some(_) if subscription.joined.is_none() => {}
                        Some(origin) => {
                            reading.skipped += ids.end - ids.start;
                            self.add_harm(harm(HarmKind::Skipped, partition.id, Some(reader), ids, origin));
                        }
                    }
                }
            }
        }
        self.ledger.readers.push(reading);
    }

    pub(super) fn finish(mut self) -> Ledger {
        self.ledger.harms.order_by(|harm| (harm.kind, harm.at));
        self.ledger
    }

    const fn count(&mut self, class: RecordClass, count: u64) {
        let ledger = &mut self.ledger;
        ledger.sent += count;
        match class {
            RecordClass::Waiting => ledger.waiting += count,
            RecordClass::Stored => ledger.stored += count,
            RecordClass::Removed => ledger.removed += count,
            RecordClass::Failed => ledger.failed += count,
            RecordClass::Lost => ledger.lost += count,
        }
    }

    fn add_harm(&mut self, new: Harm) {
        if new.at.event <= self.start.event {
            return;
        }
        let key = |harm: &Harm| (harm.kind, harm.partition, harm.topic, harm.reader, harm.cause);
        // Ranges are visited in order, so the records of one event are neighbours.
        match self.ledger.moments.last_mut().filter(|harm| (key(harm), harm.at) == (key(&new), new.at)) {
            Some(harm) => harm.absorb(&new),
            None => self.ledger.moments.push(new.clone()),
        }
        match self.ledger.harms.iter_mut().rfind(|harm| key(harm) == key(&new)) {
            Some(harm) => harm.absorb(&new),
            None => self.ledger.harms.push(new),
        }
    }
}

impl Harm {
    fn absorb(&mut self, other: &Harm) {
        self.count += other.count;
        self.at = self.at.min(other.at);
        self.reads = self.reads.max(other.reads);
        self.records.extend(&other.records);
        self.records.truncate(MAX_NAMED_RECORDS);
    }
}

fn harm(
    kind: HarmKind,
    partition: TopicPartition,
    reader: Option<Reader>,
    ids: Range<u64>,
    origin: Origin,
) -> Harm {
    let track = |id| Track { producer: producer_of(id), value: id as u32, partition };
    Harm {
        kind,
        count: ids.end - ids.start,
        partition: Some(partition),
        topic: Some(partition.topic),
        reader,
        records: ids.take(MAX_NAMED_RECORDS).map(track).collect(),
        at: origin.at,
        cause: origin.cause,
        reads: 0,
    }
}
