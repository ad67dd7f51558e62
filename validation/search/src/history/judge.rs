//! Checks a history in two passes: one over its entries, then one over the final logs.
//!
//! Each response is compared with what clients saw earlier. The checks take linear time, because every record has a
//! unique number and every response has an offset (Jepsen has to search).
//!
//! Invariants are checked only while their preconditions hold. None applies once a partition's guarantees are void,
//! except C11 if consumers validate their positions (KIP-320). C1, C6, C8, C9, C12, C14 and the ordering in C10 need
//! acks=all. C2 needs a batch that was rejected on its only attempt, before anything was written.
//!
//! C4 needs an idempotent producer whose connections preserved message order. It exempts batches that were sent but
//! unacknowledged when the producer bumped its epoch. Those are renumbered and may be written twice
//! (`TransactionManager.bumpIdempotentProducerEpoch`), such as batches after a gap, or a retry whose sequence number a
//! restarted leader has forgotten (its snapshot keeps one batch per producer). Batches acknowledged earlier, or first
//! sent in the new epoch, appear exactly once.

use super::final_state::{FinalLog, PartitionEnd, Reader};
use super::invariants::is_before_append;
use super::partition::PartitionHistory;
use super::position::{ANY_OFFSET, Position};
use super::{BatchKey, ClientInvariant, Entry, History, HistoryEvent, WrittenRecord};
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, Offset, StepId, TopicPartition};
use kraftscope_core::wire::ErrorCode;
use std::ops::Range;

/// A violation found in a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Broken {
    /// The violated invariant.
    pub promise: ClientInvariant,
    /// The affected partition.
    pub partition: Option<TopicPartition>,
    /// The affected client.
    pub client: Option<NodeId>,
    /// The affected offset.
    pub offset: Option<Offset>,
}

/// Returns the first violation in this history.
pub fn judge(history: &History, ends: &[PartitionEnd], readers: &[Reader]) -> Option<Broken> {
    let mut judge = Judge { history, tables: Vec::new(), ..Judge::new(history) };
    for end in ends {
        judge.table(end.id).void = end.void;
    }
    judge.entries().and_then(|()| ends.iter().try_for_each(|end| judge.end(end, readers))).err()
}

/// A batch and its outcome.
#[derive(Clone, Debug)]
struct Operation {
    batch: BatchKey,
    partition: TopicPartition,
    acks: Acks,
    idempotent: bool,
    values: Range<u32>,
    sends: u32,
    /// Whether it may have been delivered twice.
    maybe_duplicated: bool,
    /// Whether its producer renumbered it after it may have been written.
    renumbered: bool,
    acked: Option<Offset>,
    /// Whether the producer knows for certain that it was not written.
    refused: bool,
    read: bool,
    /// The end offset of this producer's records that were acknowledged before this batch was sent.
    own_floor: Offset,
    /// Like `own_floor`, but for all records that any client had seen.
    floor: Offset,
}

/// The history of one producer.
#[derive(Clone, Debug)]
struct Sender {
    id: NodeId,
    /// The operation index for each serial number, or [`NONE`] if unknown.
    owners: Vec<u32>,
    unanswered: bool,
    /// Whether its connections failed to preserve message order.
    disordered: bool,
    /// The end offset of its acknowledged records in each partition.
    acked: Vec<(TopicPartition, Offset)>,
}

const NONE: u32 = u32::MAX;

struct Judge<'a> {
    history: &'a History,
    operations: Vec<Operation>,
    senders: Vec<Sender>,
    tables: Vec<PartitionHistory>,
    positions: Vec<Position>,
    shut_down: bool,
    crashed: bool,
}

type CheckResult = Result<(), Broken>;

fn slot<T: Copy>(row: &mut Vec<Option<T>>, offset: Offset) -> &mut Option<T> {
    let place = offset.0 as usize;
    if row.len() <= place {
        row.resize(place + 1, None);
    }
    &mut row[place]
}

impl<'a> Judge<'a> {
    fn new(history: &'a History) -> Judge<'a> {
        Judge {
            history,
            operations: Vec::new(),
            senders: Vec::new(),
            tables: Vec::new(),
            positions: Vec::new(),
            shut_down: false,
            crashed: false,
        }
    }

    fn table(&mut self, id: TopicPartition) -> &mut PartitionHistory {
        let found = self.tables.iter().position(|table| table.id == id).unwrap_or_else(|| {
            self.tables.push(PartitionHistory { id, ..PartitionHistory::default() });
            self.tables.len() - 1
        });
        &mut self.tables[found]
    }

    fn sender(&mut self, id: NodeId) -> &mut Sender {
        let found = self.senders.iter().position(|sender| sender.id == id).unwrap_or_else(|| {
            let owners = Vec::new();
            let acked = Vec::new();
            self.senders.push(Sender { id, owners, unanswered: false, disordered: false, acked });
            self.senders.len() - 1
        });
        &mut self.senders[found]
    }

    fn owner(&self, producer: NodeId, value: u32) -> Option<usize> {
        let sender = self.senders.iter().find(|sender| sender.id == producer)?;
        sender.owners.get(value as usize).filter(|&&owner| owner != NONE).map(|&owner| owner as usize)
    }

    fn entries(&mut self) -> CheckResult {
        let history = self.history;
        history.entries().iter().try_for_each(|entry| self.entry(entry))
    }

    fn entry(&mut self, Entry { event, what }: &Entry) -> CheckResult {
        match what {
            HistoryEvent::Invoked { batch, partition, acks, idempotent, values } => {
                self.on_invoked(*batch, *partition, (*acks, *idempotent), values);
            }
            HistoryEvent::SentAgain(batch) => {
                if let Some(owner) = self.owner(batch.producer, batch.first) {
                    self.operations[owner].sends += 1;
                }
            }
            HistoryEvent::Doubled(producer) => {
                // An abandoned batch may still be in flight.
                let theirs = self.operations.iter_mut().filter(|op| op.batch.producer == *producer);
                theirs.filter(|op| op.acked.is_none()).for_each(|op| op.maybe_duplicated = true);
            }
            HistoryEvent::Renumbered(producer, partition) => {
                let theirs = self.operations.iter_mut().filter(|op| op.batch.producer == *producer);
                let open = theirs.filter(|op| op.partition == *partition && op.acked.is_none());
                open.for_each(|op| op.renumbered = true);
            }
            HistoryEvent::Disordered(producer) => self.sender(*producer).disordered = true,
            HistoryEvent::Unanswered(producer) => self.sender(*producer).unanswered = true,
            HistoryEvent::Acknowledged { batch, base } => return self.on_acknowledged(*event, *batch, *base),
            HistoryEvent::Failed { batch, error } => return self.on_failed(*event, *batch, *error),
            HistoryEvent::Read { consumer, partition, offset, record } => {
                return self.on_read(*event, *consumer, *partition, *offset, *record);
            }
            HistoryEvent::Assigned { consumer, partition } => {
                let place = self.place(*consumer, *partition);
                place.next = ANY_OFFSET;
                place.last = None;
            }
            HistoryEvent::Reset { consumer, partition, from, to } => {
                let void = self.is_void(*partition, *event);
                let place = self.place(*consumer, *partition);
                let next = place.next;
                place.next = *to;
                place.last = None;
                let table = self.table(*partition);
                // After its position was deleted, a new leader may still report an older log start offset.
                let may_move = to >= from || *from < table.deleted;
                // The consumer may have skipped removed offsets without reading anything.
                let stood = next == *from || next == ANY_OFFSET || table.is_empty(next, *from);
                return table.holds(void || (stood && may_move), ClientInvariant::C5, *consumer, *to);
            }
            HistoryEvent::Began(client) => {
                let mine = self.positions.iter_mut().filter(|place| place.consumer == *client);
                mine.for_each(|place| {
                    place.next = Offset(0);
                    place.last = None;
                });
            }
            HistoryEvent::Committed(partition, to) => {
                let table = self.table(*partition);
                table.committed = table.committed.max(*to);
            }
            HistoryEvent::Deleted(partition, to) => {
                let table = self.table(*partition);
                table.deleted = table.deleted.max(*to);
            }
            HistoryEvent::Removed(partition, from, to) => {
                let removed = &mut self.table(*partition).removed;
                (from.0..to.0).for_each(|offset| removed.insert(Offset(offset)));
            }
            HistoryEvent::Led(partition, epoch, start) => {
                self.table(*partition).starts.push((*epoch, *start))
            }
            HistoryEvent::ReadRemotely(partition, end) => self.table(*partition).remote_ends.push(*end),
            HistoryEvent::ShutDown => self.shut_down = true,
            HistoryEvent::Crashed => self.crashed = true,
        }
        Ok(())
    }

    fn is_void(&mut self, partition: TopicPartition, event: StepId) -> bool {
        self.table(partition).void.is_some_and(|void| event >= void)
    }

    fn place(&mut self, consumer: NodeId, partition: TopicPartition) -> &mut Position {
        let mine = |place: &Position| place.consumer == consumer && place.partition == partition;
        let found = self.positions.iter().position(mine).unwrap_or_else(|| {
            self.positions.push(Position { consumer, partition, next: Offset(0), last: None });
            self.positions.len() - 1
        });
        &mut self.positions[found]
    }

    fn on_invoked(
        &mut self,
        batch: BatchKey,
        partition: TopicPartition,
        (acks, idempotent): (Acks, bool),
        values: &Range<u32>,
    ) {
        let history = self.history;
        let number = self.operations.len() as u32;
        let floor = self.table(partition).known;
        let sender = self.sender(batch.producer);
        for &value in history.values(values) {
            let place = value as usize;
            if sender.owners.len() <= place {
                sender.owners.resize(place + 1, NONE);
            }
            sender.owners[place] = number;
        }
        let own = sender.acked.iter().find(|(id, _)| *id == partition);
        let own_floor = own.map_or(Offset(0), |&(_, end)| end);
        self.operations.push(Operation {
            batch,
            partition,
            acks,
            idempotent,
            values: values.clone(),
            sends: 1,
            maybe_duplicated: false,
            renumbered: false,
            acked: None,
            refused: false,
            read: false,
            own_floor,
            floor,
        });
    }

    /// Checks C6, C8 and C10.
    fn on_acknowledged(&mut self, event: StepId, batch: BatchKey, base: Offset) -> CheckResult {
        let Some(owner) = self.owner(batch.producer, batch.first) else { return Ok(()) };
        let operation = &mut self.operations[owner];
        let partition = operation.partition;
        let values = operation.values.clone();
        let own_floor = operation.own_floor;
        let floor = operation.floor;
        let by_all = operation.acks == Acks::All;
        if !by_all || self.is_void(partition, event) {
            return Ok(());
        }
        self.operations[owner].acked = Some(base);
        let producer = batch.producer;
        let history = self.history;
        let end = base.plus(values.len() as u64);
        let sender = self.sender(producer);
        match sender.acked.iter_mut().find(|(id, _)| *id == partition) {
            Some((_, acked)) => *acked = end.max(*acked),
            None => sender.acked.push((partition, end)),
        }
        let table = self.table(partition);
        table.holds(base >= own_floor, ClientInvariant::C6, producer, base)?;
        table.holds(base >= floor, ClientInvariant::C10, producer, base)?;
        table.known = table.known.max(end);
        for (offset, &value) in (base.0..).map(Offset).zip(history.values(&values)) {
            let read = table.read.get(offset.0 as usize).copied().flatten();
            let same = read.is_none_or(|read| (read.producer, read.value) == (producer, value));
            table.holds(same, ClientInvariant::C8, producer, offset)?;
            let other = slot(&mut table.acked, offset).replace((producer, value));
            table.holds(
                other.is_none_or(|other| other == (producer, value)),
                ClientInvariant::C10,
                producer,
                offset,
            )?;
        }
        Ok(())
    }

    /// Checks C2, in case the batch was already read.
    fn on_failed(&mut self, event: StepId, batch: BatchKey, error: Option<ErrorCode>) -> CheckResult {
        let Some(owner) = self.owner(batch.producer, batch.first) else { return Ok(()) };
        let operation = &mut self.operations[owner];
        let once = operation.sends == 1 && !operation.maybe_duplicated;
        operation.refused = once && error.is_some_and(is_before_append);
        let partition = operation.partition;
        let aborted = operation.refused && operation.read;
        let void = self.is_void(partition, event);
        if aborted && !void {
            let promise = ClientInvariant::C2;
            let client = Some(batch.producer);
            return Err(Broken { promise, partition: Some(partition), client, offset: None });
        }
        Ok(())
    }

    /// Checks C2, C3, C5, C7, C8, C10 and C11.
    fn on_read(
        &mut self,
        event: StepId,
        consumer: NodeId,
        partition: TopicPartition,
        offset: Offset,
        record: WrittenRecord,
    ) -> CheckResult {
        let place = self.place(consumer, partition);
        let expected = place.next;
        let last = place.last;
        place.next = offset.next();
        place.last = Some(record.epoch);
        let void = self.is_void(partition, event);
        let validates = self.history.validates;
        if let Some(last) = last
            && offset == expected
            && (validates || !void)
        {
            // A longer log from an older epoch passes: the response's epoch is ignored (`maybeCompleteValidation`).
            let table = self.table(partition);
            let passes = void && record.epoch < last;
            // A remote segment may end with records that an unclean leader has discarded, as on Kafka 4.4.0. Only the
            // epoch of the first offset is checked (`RemoteLogManager.read`).
            let follows = passes
                || table.follows(last, offset, record.epoch)
                || (void && table.remote_ends.contains(&offset));
            table.holds(follows, ClientInvariant::C11, consumer, offset)?;
        }
        if void {
            return Ok(());
        }
        let aborted = self.on_owner_read(consumer, partition, offset, record)?;
        let groups = self.history.groups;
        let table = self.table(partition);
        table.holds(!aborted, ClientInvariant::C2, consumer, offset)?;
        let skips_deleted = expected < offset && offset <= table.deleted;
        let begins = expected == ANY_OFFSET;
        let is_start = |skipped: u64| table.starts.iter().any(|&(_, start)| start.0 == skipped);
        let skips_starts = groups && expected < offset && (expected.0..offset.0).all(is_start);
        let skips_gaps = table.is_empty(expected, offset);
        let in_order = begins || offset == expected || skips_deleted || skips_starts || skips_gaps;
        table.holds(in_order, ClientInvariant::C5, consumer, offset)?;
        table.holds(offset < table.committed, ClientInvariant::C7, consumer, offset)?;
        let before = slot(&mut table.read, offset).replace(record);
        table.holds(before.is_none_or(|before| before == record), ClientInvariant::C3, consumer, offset)?;
        let acked = table.acked.get(offset.0 as usize).copied().flatten();
        let same = acked.is_none_or(|acked| acked == (record.producer, record.value));
        table.holds(same, ClientInvariant::C8, consumer, offset)?;
        table.known = table.known.max(offset.next());
        Ok(())
    }

    /// Whether the record that was read had definitely been rejected. Violates C10 if it was never sent there.
    fn on_owner_read(
        &mut self,
        consumer: NodeId,
        partition: TopicPartition,
        offset: Offset,
        record: WrittenRecord,
    ) -> Result<bool, Broken> {
        let owner = self.owner(record.producer, record.value);
        let known = owner.is_some_and(|owner| self.operations[owner].partition == partition);
        let unanswered = self.sender(record.producer).unanswered;
        self.table(partition).holds(known || unanswered, ClientInvariant::C10, consumer, offset)?;
        let Some(owner) = owner else { return Ok(false) };
        self.operations[owner].read = true;
        Ok(self.operations[owner].refused)
    }

    /// Checks the final log of a partition.
    fn end(&mut self, end: &PartitionEnd, readers: &[Reader]) -> CheckResult {
        let (Some(log), None) = (&end.log, end.void) else { return Ok(()) };
        let counts = self.count(end.id, log)?;
        self.end_of_reads(end.id, log)?;
        let mut acked_end = Offset(0);
        for number in 0..self.operations.len() {
            let operation = &self.operations[number];
            if operation.partition == end.id {
                acked_end = acked_end.max(self.end_of_operation(operation, &counts, log)?);
            }
        }
        let acked_end = acked_end.min(log.hw);
        for &(consumer, partition) in readers.iter().filter(|(_, partition)| *partition == end.id) {
            let next = self.place(consumer, partition).next;
            let table = self.table(partition);
            // `next` only follows delivered records, whereas a consumer also moves past markers and removed offsets.
            let is_readable = |offset| log.has_data_at(offset) && !table.is_gone(offset);
            let read_all = !(next.0..acked_end.0).map(Offset).any(is_readable);
            table.holds(read_all, ClientInvariant::C14, consumer, next)?;
        }
        Ok(())
    }

    /// Counts each record in the log, by sender and serial number. Violates C10 if one was never sent.
    fn count(&mut self, id: TopicPartition, log: &FinalLog) -> Result<Vec<Vec<u8>>, Broken> {
        let mut counts: Vec<Vec<u8>> =
            self.senders.iter().map(|sender| vec![0; sender.owners.len()]).collect();
        let nobodys = |written: &WrittenRecord| written.producer == NodeId(0);
        let sent: Vec<_> =
            (log.start.0..).map(Offset).zip(&log.records).filter(|entry| !nobodys(entry.1)).collect();
        for (offset, written) in sent {
            let sender = self.senders.iter().position(|sender| sender.id == written.producer);
            let count = sender.and_then(|sender| counts[sender].get_mut(written.value as usize));
            let owner = self.owner(written.producer, written.value);
            let known = owner.is_some_and(|owner| self.operations[owner].partition == id);
            let unanswered = sender.is_some_and(|sender| self.senders[sender].unanswered);
            let producer = written.producer;
            self.table(id).holds(known || unanswered, ClientInvariant::C10, producer, offset)?;
            if let Some(count) = count {
                *count = count.saturating_add(1);
            }
        }
        Ok(counts)
    }

    /// Checks C7: every record that was read is still in the log.
    fn end_of_reads(&mut self, id: TopicPartition, log: &FinalLog) -> CheckResult {
        let table = self.table(id);
        for (offset, read) in (0..).map(Offset).zip(&table.read).skip(log.start.0 as usize) {
            if let Some(read) = read {
                table.holds(log.get(offset) == Some(*read), ClientInvariant::C7, read.producer, offset)?;
            }
        }
        Ok(())
    }

    /// Checks C1, C2, C4, C9, C12 and C13. Returns the end offset of the acknowledged records.
    fn end_of_operation(
        &self,
        operation: &Operation,
        counts: &[Vec<u8>],
        log: &FinalLog,
    ) -> Result<Offset, Broken> {
        let producer = operation.batch.producer;
        let values = self.history.values(&operation.values);
        let place = self.senders.iter().position(|sender| sender.id == producer);
        let Some((sender, counts)) = place.map(|place| (&self.senders[place], &counts[place])) else {
            return Ok(Offset(0));
        };
        let table = PartitionHistory { id: operation.partition, ..PartitionHistory::default() };
        let numbered = operation.idempotent && !sender.disordered && !operation.renumbered;
        for (index, &value) in (0..).zip(values) {
            let count = counts[value as usize];
            let offset = operation.acked.map(|base| base.plus(index));
            let at = offset.unwrap_or_default();
            table.holds(!operation.refused || count == 0, ClientInvariant::C2, producer, at)?;
            let once = operation.sends == 1 && !operation.maybe_duplicated;
            table.holds(!once || count < 2, ClientInvariant::C13, producer, at)?;
            table.holds(!numbered || count < 2, ClientInvariant::C4, producer, at)?;
            let Some(offset) = offset.filter(|offset| *offset >= log.start) else { continue };
            let there = log.get(offset).is_some_and(|w| (w.producer, w.value) == (producer, value));
            let lost =
                if self.shut_down && !self.crashed { ClientInvariant::C12 } else { ClientInvariant::C1 };
            table.holds(there || count > 0, lost, producer, offset)?;
            table.holds(there, ClientInvariant::C9, producer, offset)?;
        }
        Ok(operation.acked.map_or(Offset(0), |base| base.plus(values.len() as u64)))
    }
}
