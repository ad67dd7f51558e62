//! An application that takes time to process each record, or that cannot read one.
//!
//! Fetched records wait in a buffer. Each poll takes at most `max.poll.records` of them, and the application then does
//! not poll until it has processed them. Invariants: a position moves only when a poll returns records, so a commit
//! never covers records that are still in the buffer; a partition with buffered records is not fetched again.
//! Source: `FetchBuffer`, `FetchCollector.collectFetch`, `CompletedFetch.fetchRecords`, KIP-41, KIP-334.

use super::consumer::Consumer;
use super::subscription::AbortedRecords;
use crate::config::Settings;
use crate::id::{Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::record::{Entry, Record, RecordAttributes};
use crate::time::{Span, Time};
use crate::wire::AbortedTransaction;
use alloc::vec::Vec;
use serde::Serialize;

/// How long the application waits after `poll` has thrown before it polls again.
const RETRY_AFTER: Span = Span::secs(1);

/// The application's speed, and the records that are waiting for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Pace {
    /// The time that the application needs for each record.
    pub record_time: Span,
    /// Oldest first.
    buffer: Vec<Buffered>,
    /// The number of consecutive polls that have thrown.
    failures: u32,
}

/// The unread part of one partition's fetch response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Buffered {
    partition: TopicPartition,
    offset: Offset,
    entries: Vec<Entry<Record>>,
}

impl Pace {
    /// Whether records of this partition are waiting.
    pub fn has_buffered(&self, partition: TopicPartition) -> bool {
        self.buffer.iter().any(|buffered| buffered.partition == partition)
    }

    /// Whether the last poll failed on a record.
    pub const fn is_stuck(&self) -> bool {
        self.failures > 0
    }
}

impl Buffered {
    /// Removes up to `remaining` records, stopping before one that `is_poison`. Reduces `remaining` by their number.
    fn take(&mut self, remaining: &mut u32, is_poison: impl Fn(&Record) -> bool) -> Vec<Entry<Record>> {
        let mut taken = Vec::new();
        let mut whole = 0;
        for entry in &mut self.entries {
            let all = entry.body.count;
            let is_skipped = entry.body.is_no_op();
            if !is_skipped && (*remaining == 0 || is_poison(&entry.body)) {
                break;
            }
            let count = if is_skipped { all } else { all.min(*remaining) };
            *remaining -= if is_skipped { 0 } else { count };
            self.offset = self.offset.plus(u64::from(count));
            taken.push(Entry { body: entry.body.slice(0, count), ..*entry });
            if count < all {
                entry.body = entry.body.slice(count, all - count);
                break;
            }
            whole += 1;
        }
        self.entries.drain(..whole);
        taken
    }
}

impl Consumer {
    /// Whether fetched records wait for a poll instead of being consumed as they arrive.
    pub(super) fn is_paced(&self) -> bool {
        self.pace.record_time > Span::ZERO || self.spec.fails_on.is_some()
    }

    /// Buffers the records of a fetch response. Aborted records stay as placeholders.
    pub(super) fn buffer(
        &mut self,
        (partition, offset): (TopicPartition, Offset),
        mut entries: Vec<Entry<Record>>,
        aborted: &[AbortedTransaction],
    ) {
        // After a change of leader or read replica, two brokers can answer fetches for the same position. Kafka skips the
        // second response, because the first has moved the position by then (`FetchCollector.fetchRecords`).
        if self
            .pace
            .buffer
            .iter()
            .any(|buffered| (buffered.partition, buffered.offset) == (partition, offset))
        {
            return;
        }
        let mut aborted = AbortedRecords::new(aborted);
        let mut at = offset;
        for Entry { body, .. } in &mut entries {
            if aborted.is_aborted(at, body) {
                body.marks = body.marks.with(RecordAttributes::REMOVED);
            }
            at = at.plus(u64::from(body.count));
        }
        if !entries.is_empty() {
            self.pace.buffer.push(Buffered { partition, offset, entries });
        }
    }

    /// Drops the buffered records of partitions that have moved, or that are revoked or about to be.
    fn discard_unfetchable(&mut self) {
        let mut buffer = core::mem::take(&mut self.pace.buffer);
        buffer.retain(|buffered| {
            let position = self.positions.get(&buffered.partition).and_then(|position| position.fetchable());
            position == Some(buffered.offset) && !self.is_revoking(buffered.partition)
        });
        self.pace.buffer = buffer;
    }

    /// Returns buffered records to the application, which is then busy with them.
    pub(super) fn take_records(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        if !self.pace.buffer.is_empty() {
            self.discard_unfetchable();
        }
        if self.withholds_records(settings) {
            return;
        }
        let record_time = self.pace.record_time;
        let max = if record_time == Span::ZERO { u32::MAX } else { settings.max_poll_records.max(1) };
        let mut remaining = max;
        let fails_on = self.spec.fails_on;
        while let Some(first) = self.pace.buffer.first_mut() {
            let partition = first.partition;
            let offset = first.offset;
            let taken = first.take(&mut remaining, |record| Some(record.payload) == fails_on);
            let is_done = first.entries.is_empty();
            self.consume(partition, offset, (&taken, &[]), out);
            if !is_done {
                break;
            }
            self.pace.buffer.remove(0);
        }
        let takes = Span(record_time.0 * u64::from(max - remaining));
        match self.pace.buffer.first() {
            Some(&Buffered { partition, offset, .. }) if takes == Span::ZERO => {
                self.pace.failures += 1;
                out.note(Note::RecordUnreadable { partition, offset, attempt: self.pace.failures });
                self.work.begin(RETRY_AFTER, now);
            }
            _ => {
                self.pace.failures = 0;
                if takes > Span::ZERO {
                    self.work.begin(takes, now);
                }
            }
        }
    }
}
