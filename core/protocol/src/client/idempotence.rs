//! Drives an idempotent producer: obtains a producer id and applies the sequencing rules of [`super::transaction`].
//!
//! Invariants: nothing is sent without a producer id; a partition's batches are appended exactly once and in order
//! despite message loss, as long as none of them exceeds `delivery.timeout.ms`.
//! Source: `Sender.runOnce`, `maybeSendAndPollTransactionalRequest`, `TransactionManager.InitProducerIdHandler`.

use super::batch::Batch;
use super::producer::Producer;
use super::retriable::is_retriable;
use super::transaction::{InitProducerId, TransactionManager};
use crate::id::{Correlation, NodeId, Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::sequence::{ProducerIdAndEpoch, Sequence};
use crate::time::Time;
use crate::wire::{ErrorCode, InitProducerIdResponse, Message};
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;

impl Producer {
    /// Ensures that the producer has a valid id and epoch. Returns false while the sender must wait for them.
    pub(super) fn obtain_producer_id(&mut self, now: Time, out: &mut Out) -> bool {
        if self.transaction.is_some() {
            return self.drive_transaction(now, out);
        }
        let Some(transactions) = &mut self.transactions else { return true };
        transactions.maybe_resolve_sequences();
        if let Some(partitions) = transactions.maybe_bump_epoch() {
            self.begin_epoch(partitions, out);
        }
        let Some(transactions) = &mut self.transactions else { return true };
        if !transactions.has_producer_id() && transactions.init == InitProducerId::Idle {
            transactions.init = InitProducerId::Wanted { target: None, not_before: now };
        }
        match transactions.init {
            InitProducerId::Idle => return true,
            InitProducerId::InFlight(_) => {}
            InitProducerId::Wanted { not_before, .. } if now < not_before => {}
            InitProducerId::Wanted { target, .. } => self.request_producer_id(target, now, out),
        }
        false
    }

    /// Requests a producer id from the chosen broker once it is connected. Any broker can serve the request.
    fn request_producer_id(&mut self, target: Option<NodeId>, now: Time, out: &mut Out) {
        let settings = Arc::clone(&self.settings);
        let again = InitProducerId::Wanted { target: None, not_before: now + settings.retry_backoff };
        let target = target.or_else(|| self.network.least_loaded_node(&settings, now, out));
        let init = match target {
            Some(node) if self.network.ready(node, &settings, now, out) => {
                let request = Message::InitProducerIdRequest;
                InitProducerId::InFlight(self.network.send(node, request, &settings, now, out))
            }
            // The connection failed, but another broker may be reachable.
            Some(node) if self.network.backs_off(node, now) => {
                self.network.metadata.request_update();
                again
            }
            Some(_) => InitProducerId::Wanted { target, not_before: now },
            None => again,
        };
        self.set_init(init);
    }

    fn set_init(&mut self, init: InitProducerId) {
        if let Some(transactions) = &mut self.transactions {
            transactions.init = init;
        }
    }

    /// When the next producer id request is due, if one is needed.
    pub(super) fn producer_id_retry_at(&self) -> Option<Time> {
        match self.transactions.as_ref()?.init {
            InitProducerId::Wanted { not_before, .. } => Some(not_before),
            InitProducerId::Idle | InitProducerId::InFlight(_) => None,
        }
    }

    /// Handles an `InitProducerId` response.
    pub(super) fn on_producer_id(
        &mut self,
        broker: NodeId,
        correlation: Correlation,
        response: InitProducerIdResponse,
        now: Time,
        out: &mut Out,
    ) {
        if !self.waits_for_producer_id(correlation) {
            return;
        }
        self.last_error = response.error;
        if !response.error.is_none() {
            return self.fail_producer_id_request(correlation, now);
        }
        let ProducerIdAndEpoch { producer_id, epoch } = response.producer;
        out.note(Note::ProducerIdAssigned { broker, producer_id, epoch });
        if let Some(transactions) = &mut self.transactions {
            transactions.producer = response.producer;
            transactions.init = InitProducerId::Idle;
        }
    }

    /// Handles a failed `InitProducerId` request by retrying after `retry.backoff.ms`.
    pub(super) fn fail_producer_id_request(&mut self, correlation: Correlation, now: Time) {
        if self.waits_for_producer_id(correlation) {
            let not_before = now + self.settings.retry_backoff;
            self.set_init(InitProducerId::Wanted { target: None, not_before });
        }
    }

    fn waits_for_producer_id(&self, correlation: Correlation) -> bool {
        let waits_for = InitProducerId::InFlight(correlation);
        self.transactions.as_ref().is_some_and(|transactions| transactions.init == waits_for)
    }

    /// Reassigns the sequence numbers in these partitions after an epoch bump.
    fn begin_epoch(&mut self, partitions: BTreeSet<TopicPartition>, out: &mut Out) {
        let Some(producer) = self.transactions.as_ref().map(|transaction| transaction.producer) else {
            return;
        };
        let ProducerIdAndEpoch { producer_id, epoch } = producer;
        for partition in partitions {
            self.restart_sequences(partition, None);
            if producer.is_some() {
                out.note(Note::ProducerEpochBumped { partition, producer_id, epoch });
            }
        }
    }

    /// Renumbers the unacknowledged batches of `partition` from 0, including a batch that was just rejected.
    fn restart_sequences(&mut self, partition: TopicPartition, refused: Option<&mut Batch>) {
        let Some(transactions) = &mut self.transactions else { return };
        let on_wire = self.in_flight.iter_mut().flat_map(|request| &mut request.batches);
        let on_wire = on_wire.filter_map(|sent| sent.batch.as_mut());
        let queued = self.accumulator.queues.get_mut(&partition).into_iter().flatten();
        let mut batches: Vec<&mut Batch> = on_wire
            .chain(queued)
            .chain(refused)
            .filter(|batch| batch.partition == partition && batch.has_sequence())
            .collect();
        transactions.start_at_beginning(partition, &mut batches);
    }

    /// Whether a batch rejected with UNKNOWN_PRODUCER_ID can be retried. It can if the leader lost the producer's state
    /// because its records were deleted; the sequence numbers then restart at 0 (`TransactionManager.canRetry` in 2.3).
    pub(super) fn recover_unknown_id(&mut self, batch: &mut Batch, log_start: Option<Offset>) -> bool {
        if batch.was_renumbered {
            return true;
        }
        let Some(log_start) = log_start else { return true };
        let is_deleted = self
            .transactions
            .as_ref()
            .is_some_and(|transaction| transaction.is_deleted(batch.partition, log_start));
        if is_deleted {
            self.restart_sequences(batch.partition, Some(batch));
        }
        is_deleted
    }

    /// Whether a rejected batch can be retried (`Sender.canRetry`).
    pub(super) fn can_retry(&mut self, batch: &Batch, error: ErrorCode) -> bool {
        match &mut self.transactions {
            Some(transactions) if batch.has_sequence() => {
                transactions.can_retry(batch, error, self.transaction.is_some())
            }
            _ => is_retriable(error),
        }
    }

    /// Updates the sequence state after a batch was reported to the application as expired.
    pub(super) fn on_batch_expired(&mut self, batch: &Batch) {
        if !batch.has_sequence() {
            return;
        }
        let Some(transactions) = &mut self.transactions else { return };
        transactions.on_failed(batch, false);
        if batch.attempts > 0 {
            transactions.mark_unresolved(batch);
        }
    }

    /// Handles a response for an expired batch. If the batch was appended, its sequence numbers count as used.
    pub(super) fn on_late_answer(
        &mut self,
        partition: TopicPartition,
        last: Option<Sequence>,
        error: Option<ErrorCode>,
    ) {
        if let (Some(transactions), Some(last), Some(ErrorCode::None)) = (&mut self.transactions, last, error)
        {
            transactions.on_acked(partition, last);
        }
    }

    /// Turns idempotence on or off, starting from the state of a new producer.
    pub(super) fn set_idempotence(&mut self, idempotent: bool) {
        if idempotent == self.transactions.is_some() {
            return;
        }
        self.transactions = idempotent.then(TransactionManager::default);
        let on_wire = self.in_flight.iter_mut().flat_map(|request| &mut request.batches);
        let on_wire = on_wire.filter_map(|sent| sent.batch.as_mut());
        for batch in on_wire.chain(self.accumulator.queues.values_mut().flatten()) {
            batch.set_producer_state(ProducerIdAndEpoch::NONE, Sequence::NONE);
        }
    }
}
