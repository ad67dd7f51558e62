//! Producer outcomes: records sent, acknowledged and failed, and how long they waited.
//!
//! Errors that the client library retries internally are counted separately from errors that reach the application.
//! Records are counted on their first send, and their wait starts when their batch is created. With acks=0 there is no
//! wait.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::ErrorCode;

/// Counts of the responses that producers received.
#[derive(Clone, Debug, Default)]
pub struct ProducerStats {
    /// Records that were sent.
    pub sent: u64,
    /// Records whose acknowledgement arrived.
    pub acknowledged: u64,
    /// Records reported to the application as failed or timed out.
    pub failed: u64,
    /// Errors that a client retried.
    pub retried: ShortMap<ErrorCode, u64>,
    /// Errors reported to the application, counted per batch.
    pub errors: ShortMap<ErrorCode, u64>,
    /// Records acknowledged in each second of the run.
    pub per_second: Vec<u32>,
    /// The longest time from the first record of a batch to its acknowledgement.
    pub longest_wait: Span,
    /// Outstanding batches, by producer, partition and first record number.
    waiting: BTreeMap<(NodeId, TopicPartition, u32), Time>,
}

impl ProducerStats {
    pub(super) fn sent(
        &mut self,
        from: NodeId,
        partition: TopicPartition,
        batch: (u32, u32),
        awaits: bool,
        now: Time,
    ) {
        let (first, count) = batch;
        self.sent += u64::from(count);
        if awaits {
            self.waiting.entry((from, partition, first)).or_insert(now);
        }
    }

    /// Returns when the batch was sent.
    pub(super) fn acknowledged(
        &mut self,
        from: NodeId,
        partition: TopicPartition,
        batch: (u32, u32),
        now: Time,
    ) -> Option<Time> {
        let (first, count) = batch;
        self.acknowledged += u64::from(count);
        let second = (now.0 / 1_000_000) as usize;
        if self.per_second.len() <= second {
            self.per_second.resize(second + 1, 0);
        }
        self.per_second[second] += count;
        let sent = self.waiting.remove(&(from, partition, first))?;
        self.longest_wait = self.longest_wait.max(now.since(sent));
        Some(sent)
    }

    pub(super) fn failed(
        &mut self,
        from: NodeId,
        partition: TopicPartition,
        batch: (u32, u32),
        error: ErrorCode,
    ) {
        let (first, count) = batch;
        self.failed += u64::from(count);
        *self.errors.entry(error).or_default() += 1;
        self.waiting.remove(&(from, partition, first));
    }

    pub(super) fn retried(&mut self, error: ErrorCode) {
        *self.retried.entry(error).or_default() += 1;
    }

    /// Forgets the outstanding batches of a producer whose process has ended.
    pub(super) fn forget(&mut self, producer: NodeId) {
        self.waiting.retain(|(id, ..), _| *id != producer);
    }

    /// The longest wait so far, including batches that are still outstanding.
    pub(crate) fn longest_wait(&self, now: Time) -> Span {
        let oldest = self.waiting.values().min();
        self.longest_wait.max(oldest.map_or(Span::ZERO, |sent| now.since(*sent)))
    }
}
