//! Views of transactions, from the perspective of the coordinator, the producer and the logs.

use super::groups::{MembershipView, membership};
use super::{FlightView, LogView};
use crate::sim::Sim;
use crate::world::words::Names;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::client::transactional::Phase;
use kraftscope_protocol::client::{Consumer, Producer};
use kraftscope_protocol::config::GroupProtocol;
use kraftscope_protocol::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_protocol::record::RecordAttributes;
use kraftscope_protocol::replication::ReplicaLog;
use kraftscope_protocol::replication::transactions::{TransactionFate, Transactions};
use kraftscope_protocol::sequence::{ProducerEpoch, ProducerId};
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::transaction::TransactionState;
use kraftscope_protocol::transaction::coordinator::Transaction;
use kraftscope_protocol::wire::TransactionMessage;
use serde::Serialize;

/// The maximum number of partitions listed for a message.
const MAX_LISTED: usize = 4;

/// A transactional id, as seen by its coordinator.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct TransactionView {
    /// `transactional.id`.
    pub id: Text,
    /// The partition of `__transaction_state` that stores it.
    pub partition: TopicPartition,
    /// The coordinating broker.
    pub coordinator: NodeId,
    /// The id of its producer.
    pub producer_id: ProducerId,
    /// Its epoch.
    pub epoch: ProducerEpoch,
    /// The state of its transaction.
    pub state: TransactionState,
    /// The pending state that has been written to the coordinator's log but not committed.
    pub next: Option<TransactionState>,
    /// The partitions in the transaction.
    pub partitions: Vec<TopicPartition>,
    /// The partitions whose leaders have not written a marker yet.
    pub unmarked: Vec<TopicPartition>,
    /// The start time of the transaction.
    pub started: Option<Time>,
    /// The time at which the transaction times out. The coordinator aborts it at its next check.
    pub times_out: Option<Time>,
}

/// A transactional producer's own view of its transaction.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ProducerTransactionView {
    /// `transactional.id`.
    pub id: Text,
    /// The phase of the transaction.
    pub phase: Phase,
    /// The number of workload records in this transaction.
    pub records: u32,
    /// The number of records after which it commits, or 0 for manual commits.
    pub commits_after: u32,
    /// The partitions in the transaction.
    pub partitions: Vec<TopicPartition>,
    /// Its last known coordinator.
    pub coordinator: Option<NodeId>,
    /// The positions of its embedded consumer, if any. They are committed together with the records that it sends.
    pub reads: Vec<(TopicPartition, Offset)>,
    /// The group membership of its embedded consumer.
    pub membership: Option<MembershipView>,
}

/// The transactional ids of all running coordinators, ordered by name.
pub(super) fn all(sim: &Sim) -> Vec<TransactionView> {
    let brokers =
        sim.world().slots.iter().filter_map(|slot| Some((slot.id, slot.process.as_ref()?.broker()?)));
    let mut found = Vec::new();
    for (coordinator, broker) in brokers {
        for (&partition, shard) in &broker.transactions.shards {
            found.extend(
                shard.transactions.iter().map(|(&id, known)| view(id, partition, coordinator, known)),
            );
        }
    }
    found.order_by(|view| (view.id, view.coordinator));
    found
}

fn view(id: Text, partition: TopicPartition, coordinator: NodeId, known: &Transaction) -> TransactionView {
    let metadata = &known.metadata;
    TransactionView {
        id,
        partition,
        coordinator,
        producer_id: metadata.producer.producer_id,
        epoch: metadata.producer.epoch,
        state: metadata.state,
        next: known.pending.as_ref().map(|pending| pending.next.state),
        partitions: metadata.partitions.iter().copied().collect(),
        unmarked: known.unmarked.iter().copied().collect(),
        started: metadata.started,
        times_out: metadata.times_out_at(),
    }
}

/// The transaction of a producer, if it has a transactional id.
pub(super) fn of_producer(producer: &Producer, protocol: GroupProtocol) -> Option<ProducerTransactionView> {
    producer.transaction.as_ref().map(|transaction| ProducerTransactionView {
        id: transaction.spec.id,
        phase: transaction.phase,
        records: transaction.records,
        commits_after: transaction.spec.records,
        partitions: transaction.partitions.iter().copied().collect(),
        coordinator: transaction.coordinator,
        reads: producer.processor.iter().flat_map(|reader| positions(&reader.consumer)).collect(),
        membership: producer.processor.as_ref().and_then(|reader| membership(&reader.consumer, protocol)),
    })
}

fn positions(consumer: &Consumer) -> impl Iterator<Item = (TopicPartition, Offset)> + '_ {
    consumer.positions.iter().filter_map(|(&at, position)| Some((at, position.offset?)))
}

/// Adds the transactional records, their outcomes and the last stable offset to a log view.
pub(super) fn show(view: &mut LogView, replica: &ReplicaLog, hw: Offset) {
    let transactions = replica.producers.transactions();
    if *transactions == Transactions::default() {
        return;
    }
    view.last_stable = Some(replica.last_stable_offset(hw));
    for cell in &mut view.cells {
        let Some(record) = cell.record else { continue };
        cell.transaction = transactions.fate(&record, cell.offset, hw);
        let aborts = record.marks.has(RecordAttributes::ABORT);
        let ends = if aborts { TransactionFate::Aborted } else { TransactionFate::Committed };
        cell.marker = record.is_control().then_some(ends);
    }
}

/// Fills in the summary and error of a message.
pub(super) fn of_flight(view: &mut FlightView, message: &TransactionMessage, names: &Names) {
    match message {
        TransactionMessage::FindCoordinatorRequest(id) => view.summary = format!("{id}"),
        TransactionMessage::FindCoordinatorResponse(found) => {
            view.error = found.error;
            view.summary = found.coordinator.map(|id| format!("{id}")).unwrap_or_default();
        }
        TransactionMessage::InitProducerIdRequest(init) => view.summary = format!("{}", init.id),
        TransactionMessage::InitProducerIdResponse(answer) | TransactionMessage::EndTxnResponse(answer) => {
            view.error = answer.error;
            if answer.error.is_none() {
                let producer = answer.producer;
                view.summary = format!("producer id {} epoch {}", producer.producer_id, producer.epoch);
            }
        }
        TransactionMessage::AddPartitionsToTxnRequest(add) => {
            view.summary = format!("{} {}", add.id, partitions(&add.partitions, names));
            view.partitions = add.partitions.iter().take(MAX_LISTED).copied().collect();
        }
        TransactionMessage::AddOffsetsToTxnRequest(add) => view.summary = format!("{} {}", add.id, add.group),
        TransactionMessage::AddPartitionsToTxnResponse(error)
        | TransactionMessage::AddOffsetsToTxnResponse(error) => view.error = *error,
        TransactionMessage::EndTxnRequest(end) => {
            view.summary = format!("{} {}", end.id, result(end.commit));
        }
        TransactionMessage::WriteTxnMarkersRequest(end) => {
            view.summary = format!("{} {}", result(end.commit), partitions(&end.partitions, names));
            view.partitions = end.partitions.iter().take(MAX_LISTED).copied().collect();
        }
        TransactionMessage::WriteTxnMarkersResponse(answers) => {
            let errors = answers.iter().map(|&(_, error)| error);
            view.error = errors.filter(|error| !error.is_none()).max().unwrap_or_default();
        }
    }
}

/// Kafka's names (`TransactionResult`).
const fn result(commit: bool) -> &'static str {
    if commit { "COMMIT" } else { "ABORT" }
}

fn partitions(list: &[TopicPartition], names: &Names) -> String {
    let shown: Vec<String> = list.iter().take(MAX_LISTED).map(|at| names.show(*at)).collect();
    let more = if list.len() > MAX_LISTED { ", …" } else { "" };
    format!("{}{more}", shown.join(", "))
}
