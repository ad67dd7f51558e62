//! A transactional producer, which begins transactions, registers their partitions with the coordinator, and commits or
//! aborts.
//!
//! Sequence numbers are managed by [`super::transaction`] and batches by [`super::sender`]. Invariants: records are
//! sent only within a transaction; before version 2, a record is sent only after its partition has been added; a
//! transaction ends only when all its records have completed; after a record fails, the transaction can only be
//! aborted; after a fatal error, every incomplete batch fails.
//! Source: `TransactionManager` with a transactional id, `Sender.maybeSendAndPollTransactionalRequest`; KIP-98,
//! KIP-360, KIP-890.
//!
//! The application commits after a configured number of records and aborts when required. If no number is configured,
//! the user does both.
//!
//! Left out: before 2.5, a failed record was fatal to the producer; an aborted batch that was never sent fails with
//! OPERATION_NOT_ATTEMPTED here, whereas Kafka's client throws a TransactionAbortedException.

mod responses;

use super::processor::OffsetsProgress;
use super::producer::Producer;
use super::retriable::is_retriable;
use super::sender::SentBatch;
use crate::config::Settings;
use crate::id::{CallId, Correlation, NodeId, Text, TopicPartition};
use crate::node::{CommandResult, Out, TransactionCommand};
use crate::note::Note;
use crate::sequence::ProducerIdAndEpoch;
use crate::short::ShortSet;
use crate::time::{Span, Time};
use crate::wire::{
    AddOffsetsToTxnRequest, AddPartitionsToTxnRequest, EndTxnRequest, ErrorCode, GroupMessage,
    InitProducerIdResponse, InitTransactionsRequest, Message, OffsetCommitRequest, TransactionMessage,
    TxnOffsetCommitRequest,
};
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// `ADD_PARTITIONS_RETRY_BACKOFF_MS`: a short backoff, because the previous transaction is about to complete.
const ADD_PARTITIONS_BACKOFF: Span = Span::millis(20);

/// The configuration of a transactional producer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct TransactionalSpec {
    /// `transactional.id`.
    pub id: Text,
    /// The number of records after which the application commits; 0 leaves commits to the user.
    pub records: u32,
}

/// The state of a transactional producer (`TransactionManager.State`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Phase {
    /// The producer has no id yet, or needs a new epoch.
    #[default]
    Initializing,
    /// No transaction is open.
    Ready,
    /// A transaction is open.
    InTransaction,
    /// The transaction is being committed.
    Committing,
    /// The transaction is being aborted.
    Aborting,
    /// A record has failed, so the transaction must be aborted.
    AbortableError,
    /// The producer cannot continue, usually because another producer has its transactional id.
    FatalError,
}

/// The transaction state of one producer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Transactional {
    /// The `transactional.id` and the commit policy.
    pub spec: TransactionalSpec,
    /// The current state.
    pub phase: Phase,
    /// The number of workload records in this transaction.
    pub records: u32,
    /// The partitions added to the transaction, either directly or through their leaders.
    pub partitions: ShortSet<TopicPartition>,
    /// The transaction coordinator, if known.
    pub coordinator: Option<NodeId>,
    /// Partitions that were sent to the coordinator but have not been acknowledged.
    unanswered: ShortSet<TopicPartition>,
    /// The in-flight request, and whether it adds partitions.
    asked: Option<(Correlation, bool)>,
    /// The earliest time for the next request.
    not_before: Time,
    /// The call that is waiting for the transaction to end.
    caller: Option<CallId>,
    /// Whether a record has failed, so that a new epoch is needed after the abort.
    needs_epoch: bool,
    /// The error that batches fail with in [`Phase::FatalError`] (`lastError`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) fatal_error: Option<ErrorCode>,
}

/// The next request to send.
enum TxnRequest {
    Coordinator,
    ProducerId,
    Partitions(Vec<TopicPartition>),
    /// Adds this group's offsets partition to the transaction.
    Offsets(Text),
    /// Sends the group's offsets to the group coordinator.
    Group(OffsetCommitRequest),
    End,
}

impl Transactional {
    /// The state of a producer that has just started.
    pub fn new(spec: TransactionalSpec) -> Transactional {
        Transactional {
            spec,
            phase: Phase::Initializing,
            records: 0,
            partitions: ShortSet::new(),
            coordinator: None,
            unanswered: ShortSet::new(),
            asked: None,
            not_before: Time::ZERO,
            caller: None,
            needs_epoch: false,
            fatal_error: None,
        }
    }

    /// Whether the application commits and aborts automatically.
    const fn is_automatic(&self) -> bool {
        self.spec.records > 0
    }

    const fn is_completing(&self) -> bool {
        matches!(self.phase, Phase::Committing | Phase::Aborting)
    }

    fn answer(&mut self, outcome: CommandResult, out: &mut Out) {
        if let Some(call) = self.caller.take() {
            out.reply(call, outcome);
        }
    }
}

impl Producer {
    /// Handles the application's call to begin, commit or abort.
    pub(super) fn on_transaction_command(
        &mut self,
        call: CallId,
        command: TransactionCommand,
        now: Time,
        out: &mut Out,
    ) {
        let Some(transaction) = self.transaction.as_mut() else {
            return out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest));
        };
        match (command, transaction.phase) {
            (TransactionCommand::Begin, Phase::Ready) => {
                self.begin(out);
                out.reply(call, CommandResult::Done);
            }
            (TransactionCommand::Commit, Phase::InTransaction) => {
                transaction.phase = Phase::Committing;
                transaction.caller = Some(call);
            }
            (TransactionCommand::Abort, Phase::InTransaction | Phase::AbortableError) => {
                transaction.caller = Some(call);
                self.abort(now, out);
            }
            _ => out.reply(call, CommandResult::Refused(ErrorCode::InvalidTxnState)),
        }
    }

    /// Begins a transaction for the consumed records, if none is open.
    pub(super) fn begin_for_reader(&mut self, out: &mut Out) -> bool {
        let is_ready = self.transaction.as_ref().is_some_and(|transaction| transaction.phase == Phase::Ready);
        if is_ready {
            self.begin(out);
        }
        is_ready
    }

    fn begin(&mut self, out: &mut Out) {
        if let Some(transaction) = self.transaction.as_mut() {
            transaction.phase = Phase::InTransaction;
            transaction.records = 0;
            out.note(Note::TransactionBegan { id: transaction.spec.id });
        }
    }

    /// Starts an abort. Unsent batches are dropped (`abortUndrainedBatches`), and the others must complete first.
    pub(super) fn abort(&mut self, now: Time, out: &mut Out) {
        let Some(transaction) = self.transaction.as_mut() else { return };
        transaction.phase = Phase::Aborting;
        let unsent = self.accumulator.take_unsent();
        for batch in unsent {
            self.drop_unsent(&batch, now, out);
        }
    }

    /// Whether a send is allowed now. A transactional producer can send only within a transaction.
    pub(super) fn is_send_allowed(&self) -> bool {
        self.transaction.as_ref().is_none_or(|transaction| transaction.phase == Phase::InTransaction)
    }

    /// Whether the workload can send its next record. It cannot while the application waits for a transaction to end.
    pub(super) fn may_produce(&mut self, now: Time, out: &mut Out) -> bool {
        let Some(transaction) = self.transaction.as_mut() else { return true };
        if self.processor.is_some() {
            return false;
        }
        if transaction.phase == Phase::Ready && transaction.is_automatic() {
            self.begin(out);
        }
        let Some(transaction) = self.transaction.as_mut() else { return true };
        if transaction.phase == Phase::InTransaction {
            transaction.records = transaction.records.saturating_add(self.spec.burst.unwrap_or(1));
            if transaction.is_automatic() && transaction.records >= transaction.spec.records {
                transaction.phase = Phase::Committing;
            }
            return true;
        }
        if !transaction.is_automatic() && transaction.phase != Phase::FatalError {
            self.set_interval(self.spec.interval, now);
        }
        false
    }

    /// Handles a permanent record failure, after which the transaction can only be aborted.
    pub(super) fn fail_transaction(&mut self, error: ErrorCode, now: Time, out: &mut Out) {
        if self.is_fatal(error) {
            return self.fail_fatally(error, out);
        }
        let version_2 = self.settings.features.transaction_version_2;
        let Some(transaction) = self.transaction.as_mut() else { return };
        if !matches!(transaction.phase, Phase::InTransaction | Phase::Committing) {
            return;
        }
        transaction.phase = Phase::AbortableError;
        transaction.needs_epoch = !version_2;
        out.note(Note::TransactionFailed { id: transaction.spec.id, error });
        transaction.answer(CommandResult::Refused(error), out);
        if transaction.is_automatic() {
            self.abort(now, out);
        }
    }

    /// The partitions that have queued batches but are not in the transaction yet. Before version 2, nothing can be
    /// sent to them (`isSendToPartitionAllowed`).
    pub(super) fn not_in_transaction(&self) -> BTreeSet<TopicPartition> {
        let Some(transaction) = self.transaction.as_ref() else { return BTreeSet::new() };
        if self.settings.features.transaction_version_2 {
            return BTreeSet::new();
        }
        let queues = self.accumulator.queues.iter().filter(|(_, queue)| !queue.is_empty());
        queues
            .map(|(&partition, _)| partition)
            .filter(|partition| !transaction.partitions.contains(partition))
            .collect()
    }

    /// Records partitions that their leaders will add to the transaction (version 2).
    pub(super) fn joins_transaction(&mut self, partitions: impl Iterator<Item = TopicPartition>) {
        if let Some(transaction) = self.transaction.as_mut() {
            transaction.partitions.extend(partitions);
        }
    }

    /// Whether lingering is disabled because the application is ending its transaction or closing the producer
    /// (`beginFlush`).
    pub(super) fn flushes(&self) -> bool {
        self.closing || self.transaction.as_ref().is_some_and(Transactional::is_completing)
    }

    /// Sends the next transaction request, if any. Returns whether batches can be sent.
    pub(super) fn drive_transaction(&mut self, now: Time, out: &mut Out) -> bool {
        let outstanding = self.not_in_transaction();
        let version_2 = self.settings.features.transaction_version_2;
        let offsets = self
            .processor
            .as_ref()
            .and_then(|processor| Some((processor.offsets()?, processor.offsets_progress)));
        // An expired batch counts as complete, although its request may still arrive.
        let is_told = |sent: &SentBatch| sent.batch.is_none();
        let is_flushed = self.in_flight.iter().flat_map(|request| &request.batches).all(is_told)
            && self.blocked.is_empty()
            && self.accumulator.queued() == 0;
        let Some(transaction) = self.transaction.as_mut() else { return true };
        let may_send = !matches!(transaction.phase, Phase::Initializing | Phase::FatalError);
        if transaction.asked.is_some() || transaction.not_before > now {
            return may_send;
        }
        let question = match transaction.phase {
            Phase::Initializing => TxnRequest::ProducerId,
            Phase::InTransaction | Phase::Committing if !outstanding.is_empty() => {
                TxnRequest::Partitions(outstanding.into_iter().collect())
            }
            // The coordinator may have started the transaction even though it did not respond.
            Phase::Committing | Phase::Aborting if is_flushed && !transaction.unanswered.is_empty() => {
                TxnRequest::Partitions(transaction.unanswered.iter().copied().collect())
            }
            Phase::Committing
                if is_flushed
                    && offsets.as_ref().is_some_and(|(_, told)| *told != OffsetsProgress::Group) =>
            {
                match offsets {
                    Some((offsets, OffsetsProgress::Nobody)) if !version_2 => {
                        TxnRequest::Offsets(offsets.group)
                    }
                    Some((offsets, _)) => TxnRequest::Group(offsets),
                    None => return may_send,
                }
            }
            Phase::Committing | Phase::Aborting if is_flushed => {
                if transaction.partitions.is_empty() {
                    // The coordinator never learned of this transaction.
                    self.complete_transaction(None, now, out);
                    return may_send;
                }
                TxnRequest::End
            }
            _ => return may_send,
        };
        let is_known = transaction.coordinator.is_some() || matches!(question, TxnRequest::Group(_));
        let question = if is_known { question } else { TxnRequest::Coordinator };
        self.ask_coordinator(question, now, out);
        may_send
    }

    fn ask_coordinator(&mut self, question: TxnRequest, now: Time, out: &mut Out) {
        let settings = Arc::clone(&self.settings);
        let producer = self.transactions.as_ref().map(|numbers| numbers.producer).unwrap_or_default();
        let Some(transaction) = self.transaction.as_mut() else { return };
        let id = transaction.spec.id;
        let mut to = transaction.coordinator;
        if matches!(question, TxnRequest::Group(_)) {
            to = self.processor.as_ref().and_then(|processor| processor.group_coordinator());
            if to.is_none() {
                transaction.not_before = now + settings.retry_backoff;
                return;
            }
        }
        let Some(to) = to.or_else(|| self.network.least_loaded_node(&settings, now, out)) else {
            transaction.not_before = now + settings.retry_backoff;
            return;
        };
        if !self.network.ready(to, &settings, now, out) {
            if self.network.backs_off(to, now) {
                self.network.metadata.request_update();
                transaction.coordinator = None;
                transaction.not_before = now + settings.retry_backoff;
            }
            return;
        }
        let adds = matches!(question, TxnRequest::Partitions(_));
        let message = match question {
            TxnRequest::Coordinator => TransactionMessage::FindCoordinatorRequest(id),
            TxnRequest::Offsets(group) => {
                TransactionMessage::AddOffsetsToTxnRequest(AddOffsetsToTxnRequest { id, producer, group })
            }
            TxnRequest::Group(commit) => {
                let request = TxnOffsetCommitRequest { commit, id, producer, same_epoch: false };
                let message = Message::Group(GroupMessage::TxnOffsetCommitRequest(request).into());
                let correlation = self.network.send(to, message, &settings, now, out);
                transaction.asked = Some((correlation, adds));
                return;
            }
            TxnRequest::ProducerId => {
                let timeout = settings.transaction_timeout;
                let producer = transaction.needs_epoch.then_some(producer);
                TransactionMessage::InitProducerIdRequest(InitTransactionsRequest { id, timeout, producer })
            }
            TxnRequest::Partitions(partitions) => {
                transaction.unanswered.extend(partitions.iter().copied());
                let request = AddPartitionsToTxnRequest { id, producer, verify_only: false, partitions };
                TransactionMessage::AddPartitionsToTxnRequest(request)
            }
            TxnRequest::End => {
                let commit = transaction.phase == Phase::Committing;
                TransactionMessage::EndTxnRequest(EndTxnRequest { id, producer, commit, same_epoch: false })
            }
        };
        let message = Message::Transaction(message.into());
        let correlation = self.network.send(to, message, &settings, now, out);
        transaction.asked = Some((correlation, adds));
    }

    /// The time of the next retry, if the producer is backing off.
    pub(super) fn coordinator_retry_at(&self, now: Time) -> Option<Time> {
        let transaction = self.transaction.as_ref().filter(|transaction| transaction.asked.is_none())?;
        Some(transaction.not_before).filter(|&at| at > now)
    }

    /// Handles a failed request by looking up the coordinator again.
    pub(super) fn fail_transaction_request(&mut self, correlation: Correlation, now: Time) {
        let backoff = self.settings.retry_backoff;
        if let Some(transaction) = self.transaction.as_mut()
            && transaction.asked.take_if(|(asked, _)| *asked == correlation).is_some()
        {
            transaction.coordinator = None;
            transaction.not_before = now + backoff;
        }
    }

    /// A copy of `settings` with `linger.ms` set to zero.
    pub(super) fn without_linger(settings: &Settings) -> Settings {
        Settings { linger: Span::ZERO, ..*settings }
    }
}
