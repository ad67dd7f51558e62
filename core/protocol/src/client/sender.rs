//! The producer's sender, which sends batches and reports the results to the application.
//!
//! Invariants: a request carries at most one batch per partition; a batch is either queued or in one request, never
//! both; a partition's batches stay in order if idempotence is on or only one request can be in flight per connection.
//! Sources: `Sender`, `ProducerBatch`, KIP-91 (delivery timeout), KIP-126 (splitting), KIP-580 (backoff), KIP-951
//! (leader hints).

use super::batch::Batch;
use super::producer::Producer;
use super::retriable::is_invalid_metadata;
use crate::config::{Acks, Settings};
use crate::id::{Correlation, NodeId, Offset, TopicPartition};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::sequence::Sequence;
use crate::time::{Span, Time};
use crate::wire::{Envelope, ErrorCode, GroupMessage, LeaderHint, Message, ProduceBatch, ProduceRequest};
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The number of batch outcomes that a producer keeps.
const MAX_HISTORY_BATCHES: usize = 16;

/// A produce request that is awaiting its response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProduceInFlight {
    /// The correlation id.
    pub correlation: Correlation,
    /// The broker the request was sent to.
    pub node: NodeId,
    /// The batches in the request.
    pub batches: Vec<SentBatch>,
}

/// One batch of an in-flight request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct SentBatch {
    /// The partition, which stays muted until the response arrives even if the batch has expired.
    pub partition: TopicPartition,
    /// The batch; `None` once it has been reported to the application as expired or aborted.
    pub batch: Option<Batch>,
    /// The last sequence number of an expired batch, if it had one. A late response still shows whether the batch was
    /// appended.
    pub expired: Option<Sequence>,
}

/// The outcome of a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Delivery {
    /// When the outcome was reported to the application.
    pub at: Time,
    /// The destination partition.
    pub partition: TopicPartition,
    /// The serial number of the first record.
    pub first: u32,
    /// The number of records.
    pub count: u32,
    /// The result.
    pub fate: Fate,
}

/// The result of a send, as reported to the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Fate {
    /// Acknowledged at this offset.
    Acknowledged(Offset),
    /// Sent with acks=0, so there is no response.
    Unanswered,
    /// Failed permanently. The batch may still be in the log if the error occurred after the append.
    Failed(ErrorCode),
    /// `delivery.timeout.ms` expired, and the outcome is unknown.
    TimedOut,
}

/// The response for one partition, or a synthetic one after a disconnection.
struct PartitionResponse {
    error: ErrorCode,
    base: Option<Offset>,
    hint: Option<LeaderHint>,
    log_start: Option<Offset>,
}

impl Producer {
    /// Runs the sender loop (`runOnce`) until nothing more can be sent.
    pub(super) fn run_sender(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let failed = self.network.maybe_begin_anew(now, out);
        self.fail_requests(&failed, ErrorCode::NetworkException, now, out);
        self.maybe_abort_batches(now, out);
        // Nothing below adds a batch to a queue.
        let waiting = self.accumulator.waiting_partitions();
        // Expiring a batch may require an epoch bump.
        if !self.obtain_producer_id(now, out)
            || (self.expire(&waiting, settings, now, out) && !self.obtain_producer_id(now, out))
        {
            self.network.maybe_update(settings, now, out);
            return self.arm_while_waiting(settings, now, out);
        }
        let flushing =
            (self.flushes() || self.waits_for_memory()).then(|| Producer::without_linger(settings));
        let settings = flushing.as_ref().unwrap_or(settings);
        loop {
            let muted = self.muted();
            let (ready, expiry) =
                self.accumulator.ready_and_expiry(&waiting, &self.network.metadata, &muted, settings, now);
            if ready.unknown_leader {
                self.network.metadata.request_update();
            }
            self.network.maybe_update(settings, now, out);
            let mut sent_any = false;
            for &node in &ready.nodes {
                sent_any |= self.maybe_send_to(node, &waiting, &muted, settings, now, out);
            }
            if !sent_any {
                let has_delivery_timeout = settings.features.delivery_timeout;
                let expiry = if has_delivery_timeout { expiry } else { self.next_unmuted_expiry(&waiting) };
                return self.arm((ready.next, expiry), settings, now, out);
            }
        }
    }

    /// The partitions that must wait for a response to preserve ordering (`guaranteeMessageOrder`).
    fn muted(&self) -> BTreeSet<TopicPartition> {
        let mut muted = self.not_in_transaction();
        if self.settings.max_in_flight_requests_per_connection == 1 {
            let on_wire = self.in_flight.iter().flat_map(|request| &request.batches);
            muted.extend(on_wire.map(|sent| sent.partition));
        }
        muted
    }

    /// Sends `node` one batch for each partition that it leads. Returns false if nothing could be sent.
    fn maybe_send_to(
        &mut self,
        node: NodeId,
        waiting: &[TopicPartition],
        muted: &BTreeSet<TopicPartition>,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> bool {
        if !self.network.ready(node, settings, now, out) || self.network.throttled_until(node, now).is_some()
        {
            return false;
        }
        let metadata = &self.network.metadata;
        let batches = self.accumulator.drain_among(
            waiting,
            (node, settings.max_request_size),
            metadata,
            muted,
            self.transactions.as_mut(),
            now,
        );
        if batches.is_empty() {
            return false;
        }
        for batch in &batches {
            out.note(Note::BatchSent {
                partition: batch.partition,
                first: batch.first(),
                count: batch.count(),
                leader: node,
                attempt: batch.attempts + 1,
                acks: self.acks,
            });
        }
        self.joins_transaction(batches.iter().map(|batch| batch.partition));
        let on_wire = batches
            .iter()
            .map(|batch| ProduceBatch { partition: batch.partition, records: batch.stamped() })
            .collect();
        let id = self.transaction.as_ref().map(|transaction| transaction.spec.id);
        let request = ProduceRequest {
            acks: self.acks,
            timeout: settings.request_timeout,
            batches: on_wire,
            transactional_id: id,
            from_many: false,
        };
        let message = Message::ProduceRequest(request);
        if self.acks == Acks::Zero {
            self.network.send_one_way(node, message, out);
            for batch in batches {
                self.unanswered = self.unanswered.saturating_add(batch.count());
                self.remember(&batch, Fate::Unanswered, now);
            }
        } else {
            let correlation = self.network.send(node, message, settings, now, out);
            let batches = batches
                .into_iter()
                .map(|batch| SentBatch { partition: batch.partition, batch: Some(batch), expired: None })
                .collect();
            self.in_flight.push(ProduceInFlight { correlation, node, batches });
        }
        true
    }

    /// Handles a produce response (`handleProduceResponse`).
    pub(super) fn on_answer(&mut self, envelope: Envelope, now: Time, out: &mut Out) {
        if let Message::InitProducerIdResponse(response) = envelope.message {
            return self.on_producer_id(envelope.from, envelope.correlation, response, now, out);
        }
        if let Message::Group(message) = &envelope.message
            && let GroupMessage::TxnOffsetCommitResponse(error) = **message
        {
            return self.on_offsets_answer(envelope.correlation, error, now, out);
        }
        if let Message::Transaction(message) = envelope.message {
            return self.on_transaction_answer(envelope.correlation, *message, now, out);
        }
        let Message::ProduceResponse(response) = envelope.message else { return };
        let Some(request) = self.take_in_flight(envelope.correlation) else { return };
        for sent in request.batches {
            let result = response.results.iter().find(|result| result.partition == sent.partition);
            let Some(batch) = sent.batch else {
                self.on_late_answer(sent.partition, sent.expired, result.map(|result| result.error));
                continue;
            };
            let answer = match result {
                Some(result) => PartitionResponse {
                    error: result.error,
                    base: result.base_offset,
                    hint: result.current_leader,
                    log_start: result.log_start,
                },
                None => PartitionResponse {
                    error: ErrorCode::UnknownServerError,
                    base: None,
                    hint: None,
                    log_start: None,
                },
            };
            self.complete(batch, &answer, now, out);
        }
    }

    /// Completes every batch in these requests with `error`, after a disconnection or timeout.
    pub(super) fn fail_requests(
        &mut self,
        failed: &[Correlation],
        error: ErrorCode,
        now: Time,
        out: &mut Out,
    ) {
        for &correlation in failed {
            self.fail_producer_id_request(correlation, now);
            self.fail_transaction_request(correlation, now);
            let Some(request) = self.take_in_flight(correlation) else { continue };
            for batch in request.batches.into_iter().filter_map(|sent| sent.batch) {
                self.complete(
                    batch,
                    &PartitionResponse { error, base: None, hint: None, log_start: None },
                    now,
                    out,
                );
            }
        }
    }

    fn take_in_flight(&mut self, correlation: Correlation) -> Option<ProduceInFlight> {
        let index = self.in_flight.iter().position(|request| request.correlation == correlation)?;
        Some(self.in_flight.remove(index))
    }

    /// Acknowledges, retries or fails a batch (`completeBatch`, `canRetry`).
    fn complete(&mut self, mut batch: Batch, answer: &PartitionResponse, now: Time, out: &mut Out) {
        let error = answer.error;
        self.last_error = error;
        if error.is_none() {
            return self.acknowledge(&batch, answer.base.unwrap_or_default(), now, out);
        }
        if error == ErrorCode::MessageTooLarge && batch.count() > 1 {
            return self.split(&batch, out);
        }
        if let Some(hint) = answer.hint {
            self.network.metadata.maybe_use_hint(batch.partition, hint, out);
        }
        if is_invalid_metadata(error) {
            self.network.metadata.request_update();
        }
        let left = batch.attempts < self.settings.retries;
        let retries = left
            && !batch.is_overdue(&self.settings, now)
            && match error {
                ErrorCode::UnknownProducerId => self.recover_unknown_id(&mut batch, answer.log_start),
                _ => self.can_retry(&batch, error),
            };
        if retries {
            self.retry(batch, error, now, out);
        } else {
            let renumber =
                left || matches!(error, ErrorCode::OutOfOrderSequenceNumber | ErrorCode::UnknownProducerId);
            let renumber = renumber && self.transaction.is_none();
            if let Some(transactions) = &mut self.transactions {
                transactions.on_failed(&batch, renumber);
            }
            self.fail_batch(&batch, error, now, out);
            self.fail_transaction(error, now, out);
        }
    }

    /// Replaces a batch that was too large with smaller ones. This does not count as a retry.
    fn split(&mut self, batch: &Batch, out: &mut Out) {
        let parts = batch.split(&self.settings);
        out.note(Note::BatchSplit {
            partition: batch.partition,
            count: batch.count(),
            batches: parts.len() as u32,
        });
        if let Some(transactions) = &mut self.transactions {
            transactions.on_split(&parts);
        }
        self.accumulator.release(batch);
        parts.into_iter().rev().for_each(|part| self.accumulator.reenqueue(part));
    }

    /// Fails a batch whose transaction was aborted before the batch was sent.
    pub(super) fn drop_unsent(&mut self, batch: &Batch, now: Time, out: &mut Out) {
        self.fail_batch(batch, ErrorCode::OperationNotAttempted, now, out);
    }

    /// Fails every incomplete batch after a fatal error, without waiting for responses (`maybeAbortBatches`). A batch
    /// that was sent may still be appended.
    fn maybe_abort_batches(&mut self, now: Time, out: &mut Out) {
        let Some(error) = self.transaction.as_ref().and_then(|transaction| transaction.fatal_error) else {
            return;
        };
        let in_flight = self.in_flight.iter_mut().flat_map(|request| &mut request.batches);
        let mut batches: Vec<Batch> = in_flight.filter_map(|sent| sent.batch.take()).collect();
        let unsent = self.accumulator.take_unsent();
        batches.extend(self.accumulator.queues.values_mut().flat_map(core::mem::take));
        for batch in batches {
            if let Some(transactions) = &mut self.transactions {
                transactions.on_failed(&batch, false);
            }
            self.fail_batch(&batch, error, now, out);
        }
        for batch in unsent {
            self.drop_unsent(&batch, now, out);
        }
    }

    /// Reports a batch to the application as failed.
    fn fail_batch(&mut self, batch: &Batch, error: ErrorCode, now: Time, out: &mut Out) {
        let partition = batch.partition;
        let first = batch.first();
        let count = batch.count();
        self.failed = self.failed.saturating_add(count);
        out.note(Note::ProduceFailed { partition, error, first, count });
        self.remember(batch, Fate::Failed(error), now);
    }

    fn acknowledge(&mut self, batch: &Batch, base: Offset, now: Time, out: &mut Out) {
        if let Some(transactions) = &mut self.transactions
            && batch.has_sequence()
        {
            transactions.on_completed(batch.partition, batch.last_sequence(), batch.key());
            transactions
                .on_acked_offset(batch.partition, base.plus(u64::from(batch.count().saturating_sub(1))));
        }
        let partition = batch.partition;
        let first = batch.first();
        let count = batch.count();
        self.acknowledged = self.acknowledged.saturating_add(count);
        out.note(Note::ProduceAcknowledged { partition, base, first, count });
        self.remember(batch, Fate::Acknowledged(base), now);
    }

    fn retry(&mut self, mut batch: Batch, error: ErrorCode, now: Time, out: &mut Out) {
        let settings = Arc::clone(&self.settings);
        batch.reenqueued(&settings, now, out);
        batch.maybe_update_leader_epoch(self.network.metadata.leader_epoch(batch.partition));
        let backoff = if batch.has_new_leader() { Span::ZERO } else { batch.backoff };
        let partition = batch.partition;
        let attempt = batch.attempts;
        out.note(Note::ProduceRetried { partition, error, attempt, backoff });
        self.retried = self.retried.saturating_add(1);
        self.accumulator.reenqueue(batch);
    }

    /// Fails the queued and in-flight batches that have expired. Returns whether there were any.
    fn expire(&mut self, waiting: &[TopicPartition], settings: &Settings, now: Time, out: &mut Out) -> bool {
        let mut expired = Vec::new();
        for sent in self.in_flight.iter_mut().flat_map(|request| &mut request.batches) {
            if let Some(batch) = sent.batch.take_if(|batch| batch.is_overdue(settings, now)) {
                sent.expired = batch.has_sequence().then(|| batch.last_sequence());
                expired.push(batch);
            }
        }
        let timeout = if settings.features.delivery_timeout {
            expired.extend(self.accumulator.take_expired_among(waiting, settings, now));
            settings.delivery_timeout
        } else {
            expired.extend(self.accumulator.take_expired_among(&self.unmuted(waiting), settings, now));
            settings.request_timeout
        };
        let any = !expired.is_empty();
        for batch in expired {
            self.on_batch_expired(&batch);
            let partition = batch.partition;
            let first = batch.first();
            let count = batch.count();
            self.failed = self.failed.saturating_add(count);
            self.last_error = ErrorCode::RequestTimedOut;
            out.note(Note::DeliveryTimedOut { partition, first, count, timeout });
            self.remember(&batch, Fate::TimedOut, now);
            self.fail_transaction(ErrorCode::RequestTimedOut, now, out);
        }
        any
    }

    /// The partitions whose batches can expire before 2.1. With one request per connection, a batch must not fail while
    /// its predecessor is in flight (`RecordAccumulator.expiredBatches`).
    fn unmuted(&self, waiting: &[TopicPartition]) -> Vec<TopicPartition> {
        let mut partitions = waiting.to_vec();
        if self.settings.max_in_flight_requests_per_connection == 1 {
            let on_wire = self.in_flight.iter().flat_map(|request| &request.batches);
            let muted: BTreeSet<TopicPartition> = on_wire.map(|sent| sent.partition).collect();
            partitions.retain(|partition| !muted.contains(partition));
        }
        partitions
    }

    fn next_unmuted_expiry(&self, waiting: &[TopicPartition]) -> Option<Time> {
        let oldest =
            self.unmuted(waiting).into_iter().filter_map(|id| self.accumulator.queues.get(&id)?.front());
        oldest.map(|batch| batch.deadline(&self.settings)).min()
    }

    /// Frees a batch and records its outcome.
    fn remember(&mut self, batch: &Batch, fate: Fate, at: Time) {
        self.accumulator.release(batch);
        if self.history.len() == MAX_HISTORY_BATCHES {
            self.history.remove(0);
        }
        let partition = batch.partition;
        let first = batch.first();
        let count = batch.count();
        self.history.push(Delivery { at, partition, first, count, fate });
    }

    /// Arms the timers needed while waiting for a producer id, when nothing is sent and nothing expires.
    fn arm_while_waiting(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        self.network.arm(settings, now, out);
        let unblocks = self.blocked.iter().map(|send| send.since + settings.max_block).min();
        let asks =
            self.producer_id_retry_at().filter(|&at| at > now).or_else(|| self.coordinator_retry_at(now));
        let alarms = &mut self.network.alarms;
        alarms.set(Timer::ProducerSend, asks, now, out);
        alarms.set(Timer::ProducerDelivery, unblocks, now, out);
        alarms.set(Timer::Workload, self.next_record, now, out);
    }

    /// Arms the timers, given when the next queued batch becomes ready and when the next one expires.
    fn arm(
        &mut self,
        (next_ready, next_expiry): (Option<Time>, Option<Time>),
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        self.network.arm(settings, now, out);
        let in_flight = self.in_flight.iter().flat_map(|request| &request.batches);
        let expiry = in_flight
            .filter_map(|sent| sent.batch.as_ref()?.delivery_deadline(settings))
            .chain(next_expiry)
            .chain(self.blocked.iter().map(|send| send.since + settings.max_block))
            .min();
        let next_ready = next_ready.into_iter().chain(self.coordinator_retry_at(now)).min();
        let alarms = &mut self.network.alarms;
        alarms.set(Timer::ProducerSend, next_ready, now, out);
        alarms.set(Timer::ProducerDelivery, expiry, now, out);
        alarms.set(Timer::Workload, self.next_record, now, out);
    }
}
