//! How a transactional producer handles errors and responses from the transaction and group coordinators.
//!
//! Source: `TransactionManager.TxnRequestHandler` and its subclasses.

use super::*;

impl Producer {
    /// Handles the response to the in-flight transaction request.
    pub(in crate::client) fn on_transaction_answer(
        &mut self,
        correlation: Correlation,
        message: TransactionMessage,
        now: Time,
        out: &mut Out,
    ) {
        let Some(transaction) = self.transaction.as_mut() else { return };
        let Some((_, adds)) = transaction.asked.take_if(|(asked, _)| *asked == correlation) else { return };
        let error = match &message {
            TransactionMessage::FindCoordinatorResponse(found) => found.error,
            TransactionMessage::InitProducerIdResponse(answer)
            | TransactionMessage::EndTxnResponse(answer) => answer.error,
            TransactionMessage::AddPartitionsToTxnResponse(error)
            | TransactionMessage::AddOffsetsToTxnResponse(error) => *error,
            _ => return,
        };
        self.last_error = error;
        if !error.is_none() {
            return self.on_transaction_error(error, adds, now, out);
        }
        match message {
            TransactionMessage::FindCoordinatorResponse(found) => transaction.coordinator = found.coordinator,
            TransactionMessage::InitProducerIdResponse(InitProducerIdResponse { producer, .. }) => {
                transaction.phase = Phase::Ready;
                transaction.needs_epoch = false;
                transaction.answer(CommandResult::Done, out);
                self.take_producer(producer);
                self.resume_workload(now);
            }
            TransactionMessage::AddOffsetsToTxnResponse(_) => {
                self.set_offsets_progress(OffsetsProgress::Transaction)
            }
            TransactionMessage::AddPartitionsToTxnResponse(_) => {
                transaction.partitions.extend(core::mem::take(&mut transaction.unanswered));
            }
            TransactionMessage::EndTxnResponse(InitProducerIdResponse { producer, .. }) => {
                self.complete_transaction(Some(producer), now, out);
            }
            _ => {}
        }
    }

    fn set_offsets_progress(&mut self, told: OffsetsProgress) {
        if let Some(processor) = self.processor.as_mut() {
            processor.offsets_progress = told;
        }
    }

    /// Handles the group coordinator's `TxnOffsetCommit` response.
    pub(in crate::client) fn on_offsets_answer(
        &mut self,
        correlation: Correlation,
        error: ErrorCode,
        now: Time,
        out: &mut Out,
    ) {
        let backoff = self.settings.retry_backoff;
        let Some(transaction) = self.transaction.as_mut() else { return };
        if transaction.asked.take_if(|(asked, _)| *asked == correlation).is_none() {
            return;
        }
        match error {
            ErrorCode::None => self.set_offsets_progress(OffsetsProgress::Group),
            ErrorCode::NotCoordinator | ErrorCode::CoordinatorNotAvailable => {
                transaction.not_before = now + backoff;
            }
            error if is_retriable(error) => transaction.not_before = now + backoff,
            // Another member owns the partitions now.
            error => self.fail_transaction(error, now, out),
        }
    }

    fn on_transaction_error(&mut self, error: ErrorCode, adds: bool, now: Time, out: &mut Out) {
        if self.is_fatal(error) {
            return self.fail_fatally(error, out);
        }
        let backoff = self.settings.retry_backoff;
        let Some(transaction) = self.transaction.as_mut() else { return };
        match error {
            ErrorCode::NotCoordinator | ErrorCode::CoordinatorNotAvailable => {
                transaction.coordinator = None;
                transaction.not_before = now + backoff;
            }
            ErrorCode::ConcurrentTransactions if adds => {
                transaction.not_before = now + ADD_PARTITIONS_BACKOFF.min(backoff);
            }
            ErrorCode::ConcurrentTransactions => transaction.not_before = now + backoff,
            error if is_retriable(error) => transaction.not_before = now + backoff,
            // The coordinator does not know this producer id, so it has nothing to abort
            // (`InvalidPidMappingException`).
            ErrorCode::InvalidProducerIdMapping if transaction.phase == Phase::Aborting => {
                transaction.needs_epoch = false;
                self.complete_transaction(None, now, out);
                if let Some(transaction) = self.transaction.as_mut() {
                    transaction.phase = Phase::Initializing;
                }
            }
            ErrorCode::TransactionAbortable | ErrorCode::InvalidProducerIdMapping => {
                self.fail_transaction(error, now, out);
            }
            _ => self.fail_fatally(error, out),
        }
    }

    /// Whether this error is fatal for a reason other than fencing.
    pub(super) fn is_fatal(&self, error: ErrorCode) -> bool {
        error == ErrorCode::InvalidTransactionTimeout
            || (error == ErrorCode::InvalidProducerIdMapping
                && self.settings.features.unknown_transactional_id_is_fatal)
    }

    /// The producer cannot continue, and its application has to close it (`transitionToFatalError`).
    pub(super) fn fail_fatally(&mut self, error: ErrorCode, out: &mut Out) {
        let is_fenced = !self.is_fatal(error);
        let Some(transaction) =
            self.transaction.as_mut().filter(|transaction| transaction.phase != Phase::FatalError)
        else {
            return;
        };
        let id = transaction.spec.id;
        transaction.phase = Phase::FatalError;
        // From a coordinator, both errors mean that the producer is fenced.
        transaction.fatal_error =
            Some(if error == ErrorCode::InvalidProducerEpoch { ErrorCode::ProducerFenced } else { error });
        out.note(if is_fenced {
            Note::ProducerFenced { id, error }
        } else {
            Note::ProducerFailed { id, error }
        });
        transaction.answer(CommandResult::Refused(error), out);
    }

    /// Completes the transaction after the coordinator has decided it, or when the coordinator never knew about it.
    pub(super) fn complete_transaction(
        &mut self,
        producer: Option<ProducerIdAndEpoch>,
        now: Time,
        out: &mut Out,
    ) {
        let Some(transaction) = self.transaction.as_mut() else { return };
        let id = transaction.spec.id;
        let commit = transaction.phase == Phase::Committing;
        transaction.partitions.clear();
        transaction.unanswered.clear();
        out.note(Note::TransactionEnded { id, commit });
        self.finish_reading(commit, now, out);
        let Some(transaction) = self.transaction.as_mut() else { return };
        if transaction.needs_epoch {
            // The caller waits until the new epoch arrives.
            transaction.phase = Phase::Initializing;
            return;
        }
        transaction.phase = Phase::Ready;
        transaction.answer(CommandResult::Done, out);
        if let Some(producer) = producer {
            self.take_producer(producer);
        }
        self.resume_workload(now);
    }

    /// Adopts the id and epoch, and resets the sequence numbers if they changed.
    fn take_producer(&mut self, producer: ProducerIdAndEpoch) {
        if let Some(numbers) = self.transactions.as_mut().filter(|numbers| numbers.producer != producer) {
            numbers.begin_with(producer);
        }
    }

    /// Resumes the application's workload.
    fn resume_workload(&mut self, now: Time) {
        if self.next_record.is_none() && !self.blocked.iter().any(|send| send.call.is_none()) {
            self.set_interval(self.spec.interval, now);
        }
    }
}
