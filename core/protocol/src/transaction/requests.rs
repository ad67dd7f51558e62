//! Requests to the coordinator from producers, and from leaders on their behalf.
//!
//! Source: `KafkaApis.handleFindCoordinatorRequest`, `TransactionCoordinator.handleInitProducerId`,
//! `handleAddPartitionsToTransaction`, `handleVerifyPartitionsInTransaction`, `handleEndTransaction`.

use super::coordinator::{Host, OnCommit, Transaction, TransactionCoordinator};
use super::metadata::{End, Init, TransactionMetadata};
use super::partition_of;
use crate::group::Requester;
use crate::group::coordinator::partition_of as group_partition;
use crate::id::{Text, TopicPartition};
use crate::node::Out;
use crate::sequence::ProducerIdAndEpoch;
use crate::time::Time;
use crate::wire::{
    AddOffsetsToTxnRequest, AddPartitionsToTxnRequest, EndTxnRequest, Envelope, ErrorCode,
    FindCoordinatorResponse, InitTransactionsRequest, Message, TransactionMessage,
};

impl TransactionCoordinator {
    /// Handles a transaction message.
    pub(crate) fn on_message(&mut self, now: Time, host: &mut Host<'_>, envelope: Envelope, out: &mut Out) {
        let Message::Transaction(message) = envelope.message else { return };
        let asker = Requester { node: envelope.from, correlation: envelope.correlation };
        match *message {
            TransactionMessage::FindCoordinatorRequest(id) => {
                let message = TransactionMessage::FindCoordinatorResponse(find(host, id));
                out.respond(asker.node, asker.correlation, Message::Transaction(message.into()));
            }
            TransactionMessage::InitProducerIdRequest(request) => {
                self.refuse(OnCommit::Begun(asker), out, |coordinator, out| {
                    coordinator.init(now, host, asker, &request, out)
                });
            }
            TransactionMessage::AddPartitionsToTxnRequest(request) => {
                self.refuse(OnCommit::Added(asker), out, |coordinator, out| {
                    coordinator.add(now, host, OnCommit::Added(asker), &request, out)
                });
            }
            TransactionMessage::AddOffsetsToTxnRequest(AddOffsetsToTxnRequest { id, producer, group }) => {
                let partitions = group_partition(host.image, group).into_iter().collect();
                let request = AddPartitionsToTxnRequest { id, producer, verify_only: false, partitions };
                self.refuse(OnCommit::OffsetsAdded(asker), out, |coordinator, out| {
                    coordinator.add(now, host, OnCommit::OffsetsAdded(asker), &request, out)
                });
            }
            TransactionMessage::EndTxnRequest(request) => {
                self.refuse(OnCommit::Ended(asker), out, |coordinator, out| {
                    coordinator.end(now, host, asker, request, out)
                });
            }
            TransactionMessage::WriteTxnMarkersRequest(request) => {
                let asker = (asker.node, asker.correlation);
                host.replicas.on_write_markers(now, host.image, asker, &request, out);
            }
            TransactionMessage::WriteTxnMarkersResponse(answers) => {
                self.on_markers_written(now, asker, &answers);
            }
            TransactionMessage::AddPartitionsToTxnResponse(error) => {
                self.on_verified(now, host, asker, error, out);
            }
            TransactionMessage::FindCoordinatorResponse(_)
            | TransactionMessage::InitProducerIdResponse(_)
            | TransactionMessage::AddOffsetsToTxnResponse(_)
            | TransactionMessage::EndTxnResponse(_) => {}
        }
    }

    fn refuse(
        &mut self,
        answer: OnCommit,
        out: &mut Out,
        handle: impl FnOnce(&mut TransactionCoordinator, &mut Out) -> Result<(), ErrorCode>,
    ) {
        if let Err(error) = handle(self, out) {
            answer.answer(error, None, out);
        }
    }

    /// The partition that stores this id, if this broker is its coordinator.
    fn shard_of(&self, host: &Host<'_>, id: Text) -> Result<TopicPartition, ErrorCode> {
        let shard =
            partition_of(host.image, host.replicas.settings(), id).ok_or(ErrorCode::NotCoordinator)?;
        match self.shards.get(&shard) {
            None => Err(ErrorCode::NotCoordinator),
            Some(found) if found.loading.is_some() => Err(ErrorCode::CoordinatorLoadInProgress),
            Some(_) => Ok(shard),
        }
    }

    /// The partition that stores this id, and the id's state.
    fn known(&self, host: &Host<'_>, id: Text) -> Result<(TopicPartition, &Transaction), ErrorCode> {
        let shard = self.shard_of(host, id)?;
        let found = self.shards.get(&shard).and_then(|found| found.transactions.get(&id));
        found.map(|found| (shard, found)).ok_or(ErrorCode::InvalidProducerIdMapping)
    }

    fn init(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        asker: Requester,
        request: &InitTransactionsRequest,
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let InitTransactionsRequest { id, timeout, producer } = *request;
        if timeout > host.replicas.settings().transaction_max_timeout {
            return Err(ErrorCode::InvalidTransactionTimeout);
        }
        let shard = self.shard_of(host, id)?;
        if self.transaction(shard, id).is_none() {
            let fresh = host.ids.generate(now, host.controller, out);
            let fresh = TransactionMetadata::new(fresh.ok_or(ErrorCode::CoordinatorLoadInProgress)?);
            if let Some(found) = self.shards.get_mut(&shard) {
                found.transactions.insert(id, Transaction::new(fresh, now));
            }
        }
        let (_, known) = self.known(host, id)?;
        if known.pending.is_some() {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        let (next, then) = match known.metadata.init(producer, timeout)? {
            Init::Next(next) => (next, OnCommit::Begun(asker)),
            Init::Abort => (known.metadata.fenced(), OnCommit::Fenced(asker)),
            Init::Exhausted => {
                let fresh = host.ids.generate(now, host.controller, out);
                let fresh = TransactionMetadata::new(fresh.ok_or(ErrorCode::CoordinatorLoadInProgress)?);
                match fresh.init(None, timeout)? {
                    Init::Next(next) => (next, OnCommit::Begun(asker)),
                    Init::Abort | Init::Exhausted => return Err(ErrorCode::UnknownServerError),
                }
            }
        };
        self.write(host, (now, shard, id), next, then, out)
    }

    fn add(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        then: OnCommit,
        request: &AddPartitionsToTxnRequest,
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let AddPartitionsToTxnRequest { id, producer, verify_only, ref partitions } = *request;
        let (shard, known) = self.known(host, id)?;
        let next = if verify_only {
            known.metadata.verify(producer, partitions)?;
            None
        } else {
            known.check_settled(producer, host.replicas.settings().features.transaction_version_2)?;
            known.metadata.add(producer, partitions, now)?
        };
        match next {
            Some(next) => self.write(host, (now, shard, id), next, then, out),
            None => {
                then.answer(ErrorCode::None, None, out);
                Ok(())
            }
        }
    }

    fn end(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        asker: Requester,
        request: EndTxnRequest,
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let EndTxnRequest { id, producer, commit, same_epoch } = request;
        let (shard, known) = self.known(host, id)?;
        let version_2 = host.replicas.settings().features.transaction_version_2;
        let bumps = version_2 && !same_epoch;
        known.check_settled(producer, bumps)?;
        match known.metadata.end(producer, commit, bumps)? {
            End::Done => {
                OnCommit::Ended(asker).answer(ErrorCode::None, Some(&known.metadata), out);
                Ok(())
            }
            End::Next(next) => {
                let next = TransactionMetadata { same_epoch: version_2 && same_epoch, ..next };
                self.write(host, (now, shard, id), next, OnCommit::Ended(asker), out)
            }
        }
    }
}

impl Transaction {
    /// Refuses a request while a state transition is in progress (`pendingTransitionInProgress`). That includes the
    /// whole time between a decision and its last marker, because Kafka prepares the completion as soon as the decision
    /// is written. Version 2 checks this before the producer's epoch, so a producer that has already begun its next
    /// transaction retries instead of being fenced.
    fn check_settled(&self, producer: ProducerIdAndEpoch, version_2: bool) -> Result<(), ErrorCode> {
        if self.pending.is_none() && self.metadata.state.decision().is_none() {
            return Ok(());
        }
        if !version_2 {
            self.metadata.check_producer(producer)?;
        }
        Err(ErrorCode::ConcurrentTransactions)
    }
}

/// Finds the id's coordinator: the leader of its partition, if that broker is alive.
fn find(host: &Host<'_>, id: Text) -> FindCoordinatorResponse {
    let leader = coordinator_of(host, id);
    let error = if leader.is_some() { ErrorCode::None } else { ErrorCode::CoordinatorNotAvailable };
    FindCoordinatorResponse { error, coordinator: leader }
}

/// The coordinator of this id, according to this broker's metadata.
pub(super) fn coordinator_of(host: &Host<'_>, id: Text) -> Option<crate::id::NodeId> {
    let shard = partition_of(host.image, host.replicas.settings(), id)?;
    let leader = host.image.partitions.get(&shard)?.leader?;
    host.image.alive_brokers().contains(leader).then_some(leader)
}
