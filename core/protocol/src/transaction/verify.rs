//! Transaction verification: before accepting a transaction's first batch, a leader checks with the coordinator
//! (KIP-890).
//!
//! Without this check, a batch that arrives after its transaction has ended opens a hanging transaction that no
//! coordinator knows about. In version 2 the same request adds the partition to the transaction, so the producer does
//! not have to. Invariants: produce requests on one connection stay in order; a marker written between the request and
//! its response invalidates the verification (`VerificationGuard`).
//! Source: `AddPartitionsToTxnManager`, `ReplicaManager.maybeSendPartitionsToTransactionCoordinator`,
//! `handleProduceAppend`, `UnifiedLog.maybeStartTransactionVerification`, `batchMissingRequiredVerification`.

use super::coordinator::{Host, TransactionCoordinator};
use super::markers::REQUEST_TIMEOUT;
use super::requests::coordinator_of;
use crate::config::Acks;
use crate::group::Requester;
use crate::group::coordinator::partition_of as group_partition;
use crate::id::{Correlation, NodeId, Text, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::record::RecordAttributes;
use crate::replication::Ctx;
use crate::replication::verification::Verification;
use crate::sequence::ProducerIdAndEpoch;
use crate::time::{Span, Time};
use crate::wire::{
    AddPartitionsToTxnRequest, Envelope, ErrorCode, GroupMessage, Message, ProduceBatch, ProduceResponse,
    ProduceResult, TransactionMessage, TxnOffsetCommitRequest,
};
use alloc::vec::Vec;
use serde::Serialize;

/// `add.partitions.to.txn.retry.backoff.ms`: in version 2 a leader asks again while the producer's last transaction is
/// still being completed.
const RETRY_BACKOFF: Span = Span::millis(20);
/// `add.partitions.to.txn.retry.backoff.max.ms`: after this long the producer gets the error.
const RETRY_TIMEOUT: Span = Span::millis(100);

/// A produce request that is waiting for verification, or is queued behind one that is.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct HeldProduce {
    envelope: Envelope,
    /// The coordinator and correlation id of the verification request, once sent.
    asked: Option<(NodeId, Correlation)>,
    /// Empty until the coordinator is asked.
    verification: Verification,
    /// When the coordinator was first asked.
    since: Time,
    /// When to retry, while the leader is backing off.
    retry_at: Option<Time>,
}

impl HeldProduce {
    fn new(envelope: Envelope, now: Time) -> HeldProduce {
        HeldProduce {
            envelope,
            asked: None,
            verification: Verification::default(),
            since: now,
            retry_at: None,
        }
    }

    /// When to give up on the coordinator; `None` if it has not been asked.
    fn expires_at(&self) -> Option<Time> {
        self.asked.map(|_| self.since + REQUEST_TIMEOUT)
    }

    pub(super) fn next_deadline(&self) -> Option<Time> {
        self.retry_at.or(self.expires_at())
    }
}

/// The producer and partitions of a transactional write.
struct Writes {
    id: Text,
    producer: ProducerIdAndEpoch,
    partitions: Vec<TopicPartition>,
    /// Whether the producer predates version 2 and has added the partitions itself.
    same_epoch: bool,
}

/// Extracts the producer and partitions from a transactional produce or offset commit.
fn writes(image: &Image, message: &Message) -> Option<Writes> {
    match message {
        Message::ProduceRequest(request) => {
            let first = request.batches.first()?.records.first()?;
            let partitions = request.batches.iter().map(|batch| batch.partition).collect();
            let id = request.transactional_id?;
            let producer = first.stamp.producer();
            Some(Writes {
                id,
                producer,
                partitions,
                same_epoch: first.marks.has(RecordAttributes::SAME_EPOCH),
            })
        }
        Message::Group(message) => match &**message {
            GroupMessage::TxnOffsetCommitRequest(request) => {
                let partition = group_partition(image, request.commit.group);
                let TxnOffsetCommitRequest { id, producer, same_epoch, .. } = *request;
                let partitions = partition.into_iter().collect();
                Some(Writes { id, producer, partitions, same_epoch })
            }
            _ => None,
        },
        _ => None,
    }
}

/// Whether the message must stay in order with its sender's other writes.
fn is_write(message: &Message) -> bool {
    match message {
        Message::ProduceRequest(_) => true,
        Message::Group(message) => matches!(**message, GroupMessage::TxnOffsetCommitRequest(_)),
        _ => false,
    }
}

impl TransactionCoordinator {
    /// Admits a produce request. Returns it if it can be handled immediately.
    pub(crate) fn admit(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        envelope: Envelope,
        out: &mut Out,
    ) -> Option<Envelope> {
        if !is_write(&envelope.message) {
            return Some(envelope);
        }
        let from_many = matches!(&envelope.message, Message::ProduceRequest(request) if request.from_many);
        if !from_many && self.held.iter().any(|held| held.envelope.from == envelope.from) {
            self.held.push(HeldProduce::new(envelope, now));
            return None;
        }
        let Some(Writes { id, producer, partitions, .. }) = writes(host.image, &envelope.message) else {
            return Some(envelope);
        };
        if !host.settings().features.transactions_verified {
            return Some(envelope);
        }
        let verification = Verification::start(host.replicas, producer, partitions);
        if verification.partitions().next().is_none() {
            return Some(envelope);
        }
        if let Message::ProduceRequest(request) = &envelope.message {
            verification.track_sequences(host.replicas, request, now);
        }
        let Some(coordinator) = coordinator_of(host, id) else {
            refuse(&envelope, ErrorCode::NotEnoughReplicas, out);
            return None;
        };
        self.held.push(HeldProduce { verification, ..HeldProduce::new(envelope, now) });
        self.ask(now, host, self.held.len() - 1, coordinator, out);
        None
    }

    /// Asks `coordinator` about the held write at `index`.
    fn ask(&mut self, now: Time, host: &Host<'_>, index: usize, coordinator: NodeId, out: &mut Out) {
        let correlation = self.take_correlation(now);
        let held = &mut self.held[index];
        let Some(Writes { id, producer, same_epoch, .. }) = writes(host.image, &held.envelope.message) else {
            return;
        };
        held.verification.renew(host.replicas);
        let partitions = held.verification.partitions().collect();
        held.asked = Some((coordinator, correlation));
        held.retry_at = None;
        let verify_only = same_epoch || !host.replicas.settings().features.transaction_version_2;
        let request = AddPartitionsToTxnRequest { id, producer, verify_only, partitions };
        let message = TransactionMessage::AddPartitionsToTxnRequest(request);
        out.send(coordinator, correlation, Message::Transaction(message.into()));
    }

    /// Retries verification for the requests whose backoff has ended (`maybeRetryOnConcurrentTransactions`).
    pub(super) fn retry_verifications(&mut self, now: Time, host: &Host<'_>, out: &mut Out) {
        for index in 0..self.held.len() {
            let held = &self.held[index];
            if let Some((coordinator, _)) = held.asked
                && held.retry_at.is_some_and(|at| at <= now)
            {
                self.ask(now, host, index, coordinator, out);
            }
        }
    }

    /// Handles the coordinator's verification response.
    pub(super) fn on_verified(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        from: Requester,
        error: ErrorCode,
        out: &mut Out,
    ) {
        let asked = Some((from.node, from.correlation));
        let Some(place) = self.held.iter().position(|held| held.asked == asked && held.retry_at.is_none())
        else {
            return;
        };
        let held = &mut self.held[place];
        let Some(Writes { producer, same_epoch, .. }) = writes(host.image, &held.envelope.message) else {
            return;
        };
        let version_2 = host.replicas.settings().features.transaction_version_2 && !same_epoch;
        let may_retry = version_2
            && matches!(held.envelope.message, Message::ProduceRequest(_))
            && now.since(held.since) < RETRY_TIMEOUT;
        if may_retry && error == ErrorCode::ConcurrentTransactions {
            held.retry_at = Some(now + RETRY_BACKOFF);
            return;
        }
        let HeldProduce { envelope, verification, .. } = self.held.remove(place);
        let client = envelope.from;
        let ProducerIdAndEpoch { producer_id, epoch } = producer;
        let error = match error {
            ErrorCode::None if verification.is_outdated(host.replicas) => ErrorCode::InvalidTxnState,
            // A version 2 producer waits for its previous transaction to end. Older producers do not expect this error.
            ErrorCode::ConcurrentTransactions if version_2 => error,
            ErrorCode::ConcurrentTransactions
            | ErrorCode::CoordinatorLoadInProgress
            | ErrorCode::CoordinatorNotAvailable
            | ErrorCode::NotCoordinator => ErrorCode::NotEnoughReplicas,
            ErrorCode::ProducerFenced => ErrorCode::InvalidProducerEpoch,
            other => other,
        };
        if error.is_none() {
            match envelope.message {
                Message::ProduceRequest(_) => {
                    host.replicas.on_verified_produce(now, host.image, envelope, verification, out)
                }
                _ => self.released.push(envelope),
            }
        } else {
            if !matches!(error, ErrorCode::NotEnoughReplicas | ErrorCode::ConcurrentTransactions) {
                for partition in verification.partitions() {
                    out.note(Note::NotInTransaction { partition, producer_id, epoch, error });
                }
            }
            refuse(&envelope, error, out);
            self.refuse_behind(client, out);
        }
        self.release(now, host, client, out);
    }

    fn forward_write(&mut self, now: Time, host: &mut Host<'_>, envelope: Envelope, out: &mut Out) {
        if matches!(envelope.message, Message::ProduceRequest(_)) {
            host.replicas.on_message(now, host.image, Ctx::default(), envelope, out);
        } else {
            self.released.push(envelope);
        }
    }

    /// Releases this client's queued produce requests.
    fn release(&mut self, now: Time, host: &mut Host<'_>, client: NodeId, out: &mut Out) {
        while let Some(place) = self.held.iter().position(|held| held.envelope.from == client)
            && self.held[place].asked.is_none()
        {
            // Later requests must not overtake this one.
            let mut behind: Vec<HeldProduce> =
                self.held.extract_if(.., |held| held.envelope.from == client).collect();
            let next = behind.remove(0);
            let admitted = self.admit(now, host, next.envelope, out);
            self.held.extend(behind);
            match admitted {
                Some(envelope) => self.forward_write(now, host, envelope, out),
                None => return,
            }
        }
    }

    /// Handles a broken connection to `node`: drops its produce requests and fails the verifications sent to it.
    pub(super) fn fail_verifications(&mut self, node: NodeId, out: &mut Out) {
        self.held.retain(|held| held.envelope.from != node);
        self.refuse_held(|held| held.asked.is_some_and(|(coordinator, _)| coordinator == node), out);
    }

    /// Fails the verifications that got no response in time (`AddPartitionsToTxnHandler.onComplete`).
    pub(super) fn expire_verifications(&mut self, now: Time, out: &mut Out) {
        self.refuse_held(|held| held.expires_at().is_some_and(|at| at <= now), out);
    }

    /// Rejects the matching writes with a retriable error.
    fn refuse_held(&mut self, has_failed: impl Fn(&HeldProduce) -> bool, out: &mut Out) {
        let failed: Vec<HeldProduce> = self.held.extract_if(.., |held| has_failed(held)).collect();
        for held in failed {
            refuse(&held.envelope, ErrorCode::NotEnoughReplicas, out);
            self.refuse_behind(held.envelope.from, out);
        }
    }

    /// Rejects the requests queued behind a rejected one, which would leave a sequence gap. The producer retries them.
    fn refuse_behind(&mut self, client: NodeId, out: &mut Out) {
        let is_behind = |held: &mut HeldProduce| held.envelope.from == client && held.asked.is_none();
        for behind in self.held.extract_if(.., is_behind) {
            refuse(&behind.envelope, ErrorCode::NotEnoughReplicas, out);
        }
    }
}

/// Rejects a write with this error.
fn refuse(envelope: &Envelope, error: ErrorCode, out: &mut Out) {
    if let Message::Group(_) = &envelope.message {
        // For an offset commit, retriable log errors are reported as coordinator errors.
        let again = matches!(error, ErrorCode::NotEnoughReplicas | ErrorCode::ConcurrentTransactions);
        let error = if again { ErrorCode::CoordinatorNotAvailable } else { error };
        let message = GroupMessage::TxnOffsetCommitResponse(error);
        return out.respond(envelope.from, envelope.correlation, Message::Group(message.into()));
    }
    let Message::ProduceRequest(request) = &envelope.message else { return };
    if request.acks == Acks::Zero {
        return;
    }
    let refused = |batch: &ProduceBatch| ProduceResult {
        partition: batch.partition,
        error,
        base_offset: None,
        current_leader: None,
        log_start: None,
    };
    let results = request.batches.iter().map(refused).collect();
    out.respond(envelope.from, envelope.correlation, Message::ProduceResponse(ProduceResponse { results }));
}
