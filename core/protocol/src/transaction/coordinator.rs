//! A broker's transaction coordinator, which serves the transactional ids whose `__transaction_state` partition the
//! broker leads.
//!
//! Invariants: a state takes effect, and its requester gets a response, only once it is committed in the partition's
//! log; until then the id accepts no other transition. Markers are sent after the decision commits, so the partition's
//! next leader loads the decision and sends them again.
//! Source: `TransactionStateManager.appendTransactionToLog`, `loadTransactionsForTxnTopicPartition`,
//! `timedOutTransactions`, `TransactionCoordinator.abortTimedOutTransactions`. A write that does not commit in time is
//! abandoned: the previous state stays in effect, and the next state is appended after it.
//!
//! Left out: the time of an id's last update is not in the log, so its expiration starts again with each coordinator.

use super::markers::{MarkersInFlight, REQUEST_TIMEOUT};
use super::metadata::{TransactionMetadata, TransactionState};
use super::{TRANSACTIONS_TOPIC, record, verify::HeldProduce};
use crate::alarms::Alarms;
use crate::config::Settings;
use crate::group::Requester;
use crate::id::{Correlation, LeaderEpoch, NodeId, Offset, Text, TopicPartition};
use crate::metadata::image::Image;
use crate::metadata::producer_id_manager::{Controller, ProducerIdManager};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::replication::ReplicaManager;
use crate::short::{ShortMap, ShortSet};
use crate::time::{Span, Time};
use crate::wire::{Envelope, ErrorCode, InitProducerIdResponse, Message, TransactionMessage};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The simulated time that a new coordinator takes to load the log.
const LOAD_TIME: Span = Span::millis(10);
/// The backoff before retrying a write that a leader or the local log rejected.
pub(super) const RETRY_BACKOFF: Span = Span::millis(100);

/// One broker's coordinator, and its partition leaders' verification requests to other coordinators.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct TransactionCoordinator {
    /// The loaded state, by `__transaction_state` partition.
    pub shards: ShortMap<TopicPartition, Shard>,
    /// Outstanding marker requests to leaders.
    pub(super) in_flight: Vec<MarkersInFlight>,
    /// Produce requests that are waiting for a coordinator to verify their transaction.
    pub(super) held: Vec<HeldProduce>,
    /// Verified transactional offset commits that are ready to be handled.
    pub(super) released: Vec<Envelope>,
    next_correlation: u32,
    alarms: Alarms,
}

/// The transactional ids of one partition that this broker leads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Shard {
    /// The leader epoch: `CoordinatorEpoch`.
    pub epoch: LeaderEpoch,
    /// When loading finishes; `None` once the log is loaded.
    pub loading: Option<Time>,
    /// When the log was loaded. The periodic checks for timed-out transactions start from here.
    pub loaded: Time,
    /// By transactional id.
    pub transactions: ShortMap<Text, Transaction>,
}

/// One transactional id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Transaction {
    /// The committed state.
    pub metadata: TransactionMetadata,
    /// The state that is written but not yet committed.
    pub pending: Option<Pending>,
    /// The partitions that still need a marker.
    pub unmarked: ShortSet<TopicPartition>,
    /// The earliest time for a retry.
    pub(super) not_before: Time,
    /// When its state last changed, or was loaded (`txnLastUpdateTimestamp`).
    updated: Time,
}

/// A state that is waiting to commit (`pendingState`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Pending {
    /// The state.
    pub next: TransactionMetadata,
    /// The high watermark that it waits for.
    pub required: Offset,
    /// When the write times out.
    deadline: Time,
    then: OnCommit,
}

/// What happens once a state is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum OnCommit {
    /// Nothing; no request is waiting.
    Nothing,
    /// The transactional id is removed.
    Expired,
    /// `InitProducerId` is answered.
    Begun(Requester),
    /// `InitProducerId` gets a retriable error, because the open transaction is being aborted.
    Fenced(Requester),
    /// `AddPartitionsToTxn` is answered.
    Added(Requester),
    /// `AddOffsetsToTxn` is answered.
    OffsetsAdded(Requester),
    /// `EndTxn` is answered, and then the markers are sent.
    Ended(Requester),
}

/// The parts of the broker that the coordinator uses.
#[derive(Debug)]
pub struct Host<'a> {
    /// The broker.
    pub me: NodeId,
    /// The metadata.
    pub image: &'a Image,
    /// The logs.
    pub replicas: &'a mut ReplicaManager,
    /// The supply of producer ids.
    pub ids: &'a mut ProducerIdManager,
    /// The controller that allocates more ids.
    pub controller: Controller,
}

impl Host<'_> {
    pub(super) fn settings(&self) -> Arc<Settings> {
        Arc::clone(self.replicas.settings())
    }
}

impl OnCommit {
    /// Sends the response with this error code.
    pub(super) fn answer(self, error: ErrorCode, metadata: Option<&TransactionMetadata>, out: &mut Out) {
        let producer = match metadata {
            Some(metadata) if error.is_none() => metadata.producer,
            _ => Default::default(),
        };
        let response = InitProducerIdResponse { error, producer };
        let (asker, message) = match self {
            OnCommit::Nothing | OnCommit::Expired => return,
            OnCommit::Begun(asker) => (asker, TransactionMessage::InitProducerIdResponse(response)),
            OnCommit::Fenced(asker) => {
                let error = if error.is_none() { ErrorCode::ConcurrentTransactions } else { error };
                let response = InitProducerIdResponse {
                    error,
                    ..InitProducerIdResponse { error, producer: Default::default() }
                };
                (asker, TransactionMessage::InitProducerIdResponse(response))
            }
            OnCommit::Added(asker) => (asker, TransactionMessage::AddPartitionsToTxnResponse(error)),
            OnCommit::OffsetsAdded(asker) => (asker, TransactionMessage::AddOffsetsToTxnResponse(error)),
            OnCommit::Ended(asker) => (asker, TransactionMessage::EndTxnResponse(response)),
        };
        out.respond(asker.node, asker.correlation, Message::Transaction(message.into()));
    }
}

impl Transaction {
    pub(super) const fn new(metadata: TransactionMetadata, updated: Time) -> Transaction {
        Transaction { metadata, pending: None, unmarked: ShortSet::new(), not_before: Time::ZERO, updated }
    }

    /// Sets the partitions that need a marker, once the outcome is decided.
    fn decide(&mut self) {
        let is_decided = self.metadata.state.decision().is_some();
        self.unmarked = if is_decided { self.metadata.partitions.clone() } else { ShortSet::new() };
    }
}

impl TransactionCoordinator {
    /// Loads or unloads `__transaction_state` partitions after the replicas have applied new metadata (`onElection`,
    /// `onResignation`).
    pub(crate) fn on_metadata(
        &mut self,
        now: Time,
        image: &Image,
        replicas: &ReplicaManager,
        changed: &[TopicPartition],
        out: &mut Out,
    ) {
        for &id in changed {
            let topic = image.topics.get(&id.topic);
            let is_other = topic.is_none_or(|topic| topic.name.as_str() != TRANSACTIONS_TOPIC);
            if is_other && !self.shards.contains_key(&id) {
                continue;
            }
            let partition = replicas.partition(id).filter(|partition| partition.is_leader());
            let epoch = partition.map(|partition| partition.leader_epoch);
            if epoch == self.shards.get(&id).map(|shard| shard.epoch) {
                continue;
            }
            for transaction in
                self.shards.remove(&id).into_iter().flat_map(|shard| shard.transactions.into_values())
            {
                let then = transaction.pending.map_or(OnCommit::Nothing, |pending| pending.then);
                then.answer(ErrorCode::NotCoordinator, None, out);
            }
            self.in_flight.retain(|asked| asked.shard != id);
            if let Some(epoch) = epoch {
                let loading = Some(now + LOAD_TIME);
                self.shards.insert(id, Shard { epoch, loading, ..Shard::default() });
            }
        }
    }

    /// Replays the whole log. Markers are sent again for decided transactions.
    fn load(&mut self, now: Time, id: TopicPartition, host: &Host<'_>, out: &mut Out) {
        let Some(shard) = self.shards.get_mut(&id) else { return };
        let hw = host.replicas.partition(id).map(|partition| partition.hw);
        let end = host.replicas.disk.replicas.get(&id).map(|replica| replica.leo());
        // Kafka acts on everything it loads, even a decision above the high watermark that may still be lost.
        if !host.replicas.settings().features.coordinator_tells_uncommitted && hw < end {
            shard.loading = Some(now + LOAD_TIME);
            return;
        }
        shard.loading = None;
        shard.loaded = now;
        if let Some(replica) = host.replicas.disk.replicas.get(&id) {
            shard.transactions = record::read(&replica.log)
                .into_iter()
                .map(|(id, stored)| (id, Transaction::new(stored, now)))
                .collect();
        }
        shard.transactions.values_mut().for_each(Transaction::decide);
        let epoch = shard.epoch;
        let transactions = shard.transactions.len() as u32;
        out.note(Note::TransactionCoordinatorLoaded { partition: id, epoch, transactions });
    }

    /// Writes the next state of a transactional id.
    ///
    /// # Errors
    /// The error for the requester (`appendTransactionToLog`).
    pub(super) fn write(
        &mut self,
        host: &mut Host<'_>,
        (now, shard, id): (Time, TopicPartition, Text),
        next: TransactionMetadata,
        then: OnCommit,
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let records = match then {
            OnCommit::Expired => record::encode_expiry(id, host.me),
            _ => record::encode(id, &next, host.me),
        };
        let appended = host.replicas.append_as_leader(now, host.image, shard, records, out);
        let required = appended.map_err(|error| match error {
            ErrorCode::NotLeaderOrFollower | ErrorCode::KafkaStorageError => ErrorCode::NotCoordinator,
            _ => ErrorCode::CoordinatorNotAvailable,
        })?;
        if let Some(transaction) = self.transaction(shard, id) {
            transaction.pending = Some(Pending { next, required, deadline: now + REQUEST_TIMEOUT, then });
        }
        Ok(())
    }

    pub(super) fn transaction(&mut self, shard: TopicPartition, id: Text) -> Option<&mut Transaction> {
        self.shards.get_mut(&shard)?.transactions.get_mut(&id)
    }

    /// Takes the offset commits whose transaction has been verified.
    pub(crate) fn take_released(&mut self) -> Vec<Envelope> {
        core::mem::take(&mut self.released)
    }

    /// A correlation id that no earlier incarnation of this broker has used.
    pub(super) fn take_correlation(&mut self, now: Time) -> Correlation {
        self.next_correlation = self.next_correlation.wrapping_add(1).max(now.0 as u32);
        Correlation(self.next_correlation)
    }

    /// Handles the timer: finishes loading logs, aborts timed-out transactions and gives up on unresponsive leaders.
    pub(crate) fn on_timer(&mut self, now: Time, host: &mut Host<'_>, out: &mut Out) {
        self.alarms.fired(Timer::TransactionCoordinator);
        self.expire_marker_requests(now);
        self.expire_verifications(now, out);
        self.retry_verifications(now, host, out);
        let shards: Vec<TopicPartition> = self.shards.keys().copied().collect();
        for id in shards {
            if self.shards.get(&id).and_then(|shard| shard.loading).is_some_and(|until| until <= now) {
                self.load(now, id, host, out);
            }
            self.give_up_writes(now, id, out);
            self.clean_up(now, id, host, out);
        }
    }

    /// Abandons the writes that did not commit in time. If the high watermark is stuck for lack of writes, the next
    /// write advances it.
    fn give_up_writes(&mut self, now: Time, shard: TopicPartition, out: &mut Out) {
        let Some(found) = self.shards.get_mut(&shard) else { return };
        for transaction in found.transactions.values_mut() {
            if let Some(late) = transaction.pending.take_if(|pending| pending.deadline <= now) {
                late.then.answer(ErrorCode::CoordinatorNotAvailable, None, out);
                transaction.not_before = now + RETRY_BACKOFF;
            }
        }
    }

    /// Aborts the transactions that have timed out, and expires the ids that have been idle for too long.
    fn clean_up(&mut self, now: Time, shard: TopicPartition, host: &mut Host<'_>, out: &mut Out) {
        let settings = host.settings();
        let Some(found) = self.shards.get(&shard) else { return };
        let is_due = |(_, transaction): &(&Text, &Transaction)| {
            transaction.pending.is_none()
                && found.cleans_up_at(transaction, &settings).is_some_and(|at| at <= now)
        };
        let due: Vec<(Text, TransactionMetadata)> = found
            .transactions
            .iter()
            .filter(is_due)
            .map(|(&id, transaction)| (id, transaction.metadata.clone()))
            .collect();
        for (id, metadata) in due {
            let (next, then) = if metadata.is_idle() {
                (metadata, OnCommit::Expired)
            } else {
                out.note(Note::TransactionTimedOut { id, timeout: metadata.timeout });
                (metadata.fenced(), OnCommit::Nothing)
            };
            // A failed write is retried at the next check.
            if self.write(host, (now, shard, id), next, then, out).is_err()
                && let Some(transaction) = self.transaction(shard, id)
            {
                transaction.not_before = now + RETRY_BACKOFF;
            }
        }
    }

    /// Called after every broker input. Applies committed states, sends markers and resets the timer.
    pub(crate) fn on_progress(&mut self, now: Time, host: &mut Host<'_>, out: &mut Out) {
        if self.shards.is_empty() && self.held.is_empty() {
            return self.alarms.set(Timer::TransactionCoordinator, None, now, out);
        }
        let settings = host.settings();
        for (id, shard) in &mut self.shards {
            let hw = host.replicas.partition(*id).map_or(Offset(0), |partition| partition.hw);
            shard.transactions.retain(|&name, transaction| {
                let Some(Pending { next, then, .. }) =
                    transaction.pending.take_if(|request| request.required <= hw)
                else {
                    return true;
                };
                if then == OnCommit::Expired {
                    let expiration = settings.transactional_id_expiration;
                    out.note(Note::TransactionalIdExpired { id: name, expiration });
                    return false;
                }
                report_transition(name, &next, then, out);
                then.answer(ErrorCode::None, Some(&next), out);
                transaction.metadata = next;
                transaction.not_before = Time::ZERO;
                transaction.updated = now;
                transaction.decide();
                true
            });
        }
        self.send_markers(now, host, out);
        let next = self.shards.values().filter_map(|shard| shard.next_deadline(now, &settings));
        let next = next.chain(self.in_flight.iter().map(|asked| asked.deadline));
        let next = next.chain(self.held.iter().filter_map(HeldProduce::next_deadline)).min();
        self.alarms.set(Timer::TransactionCoordinator, next, now, out);
    }
}

/// Emits the note for a newly committed state.
fn report_transition(id: Text, next: &TransactionMetadata, then: OnCommit, out: &mut Out) {
    let producer_id = next.producer.producer_id;
    let epoch = next.producer.epoch;
    let partitions = next.partitions.len() as u32;
    match next.state {
        TransactionState::Empty => out.note(Note::TransactionalIdTaken { id, producer_id, epoch }),
        TransactionState::Ongoing => out.note(Note::TransactionJoined { id, partitions }),
        TransactionState::PrepareCommit | TransactionState::PrepareAbort => {
            let commit = next.state == TransactionState::PrepareCommit;
            out.note(Note::TransactionDecided { id, commit, partitions });
            if matches!(then, OnCommit::Fenced(_)) {
                out.note(Note::TransactionTakenOver { id, epoch });
            }
        }
        TransactionState::CompleteCommit | TransactionState::CompleteAbort => {
            let commit = next.state == TransactionState::CompleteCommit;
            out.note(Note::TransactionCompleted { id, commit });
        }
    }
}

impl Shard {
    /// When an open transaction is aborted, or an idle id expires: at the first periodic check after its time is up.
    fn cleans_up_at(&self, transaction: &Transaction, settings: &Settings) -> Option<Time> {
        let (due, interval) = if transaction.metadata.is_idle() {
            (
                transaction.updated + settings.transactional_id_expiration,
                settings.transaction_remove_expired_interval,
            )
        } else {
            (transaction.metadata.times_out_at()?, settings.transaction_abort_interval)
        };
        let interval = interval.0.max(1000);
        let checks = due.max(transaction.not_before).since(self.loaded).0.div_ceil(interval).max(1);
        Some(self.loaded + Span(checks * interval))
    }

    fn next_deadline(&self, now: Time, settings: &Settings) -> Option<Time> {
        let of = |transaction: &Transaction| {
            let is_decided = transaction.metadata.state.decision().is_some();
            let again =
                Some(transaction.not_before).filter(|&at| is_decided && at > now && at != Time(u64::MAX));
            again.or_else(|| self.cleans_up_at(transaction, settings))
        };
        let waiting = self.transactions.values().filter(|transaction| transaction.pending.is_none());
        let written =
            self.transactions.values().filter_map(|transaction| Some(transaction.pending.as_ref()?.deadline));
        waiting.filter_map(of).chain(written).chain(self.loading).min()
    }
}
