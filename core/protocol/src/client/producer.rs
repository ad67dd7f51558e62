//! A producer: its workload, the application's sends, and the results reported to the application.
//!
//! The producer cannot see broker state; it relies on metadata and responses. Batches are sent by [`super::sender`].
//! Invariants: every record has a unique serial number; every accepted record completes exactly once, as acknowledged,
//! failed or (with acks=0) unanswered.
//! Sources: `KafkaProducer`, `ProducerConfig`.
//!
//! See [`super::transactional`] for transactions and `close` for shutdown. Left out: serializers, interceptors,
//! flush.

use super::Spread;
use super::accumulator::RecordAccumulator;
use super::consumer::ConsumerSpec;
use super::network::{Answer, NetworkClient};
use super::processor::Processor;
use super::sender::{Delivery, ProduceInFlight};
use super::transaction::TransactionManager;
use super::transactional::{Transactional, TransactionalSpec};
use crate::config::{Acks, Settings};
use crate::id::{CallId, NodeId, NodeList, Text, TopicId, TopicPartition};
use crate::node::{Command, CommandResult, Input, Out, SendOptions, Timer};
use crate::note::Note;
use crate::record::RecordAttributes;
use crate::time::{Span, Time};
use crate::wire::ErrorCode;
use alloc::boxed::Box;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The maximum number of records in one [`Command::Send`].
pub const MAX_RECORDS_PER_SEND: u32 = 10_000;

/// A producer's workload and configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ProducerSpec {
    /// The names of the workload's topics, used round-robin.
    pub topics: Vec<Text>,
    /// The time between workload records. If zero, the producer sends only on command.
    pub interval: Span,
    /// The number of distinct keys, starting at `key-0`. If zero, records have no key.
    pub keys: u32,
    /// `acks`; `None` uses the cluster-wide setting.
    pub acks: Option<Acks>,
    /// The transactional configuration, if the producer has a `transactional.id`.
    pub transactional: Option<TransactionalSpec>,
    /// The input of a consume-transform-produce application, which produces one record per consumed record and commits
    /// the output and the offsets together.
    pub reads: Option<ConsumerSpec>,
    /// Whether the node runs an [`ExternalClient`](super::ExternalClient) instead of a [`Producer`].
    pub outside: bool,
    /// The number of workload records per interval, all with the same key; `None` means one.
    pub burst: Option<u32>,
    /// The size of a record's value in bytes; `None` uses `kraftscope.record.bytes`.
    pub size: Option<u32>,
    /// The size of a compressed record, in hundredths of its original size; `None` means no compression.
    pub compression: Option<u32>,
    /// The partitions that get the workload's records in each interval.
    #[serde(skip_serializing_if = "Spread::is_one")]
    pub spread: Spread,
}

impl ProducerSpec {
    /// The effective `acks` in a cluster with these settings.
    pub fn acks_with(&self, settings: &Settings) -> Acks {
        self.acks.unwrap_or_else(|| settings.default_acks(self.transactional.is_some()))
    }
}

/// The destination topic of a send.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Target {
    /// By id.
    Id(TopicId),
    /// By name.
    Name(Text),
}

/// A send that is waiting for metadata or for memory (`KafkaProducer.waitOnMetadata`, `BufferPool.allocate`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BlockedSend {
    /// The destination topic.
    pub target: Target,
    /// The partition, if the application chose it.
    pub partition: Option<u16>,
    /// The key; empty for none.
    pub key: Text,
    /// The number of records.
    pub count: u32,
    /// When the send started waiting.
    pub since: Time,
    /// The command that requested the send; `None` for the workload.
    pub call: Option<CallId>,
    /// The attributes of the records.
    pub marks: RecordAttributes,
    /// The value supplied by the application; empty if there is none.
    pub value: Text,
    /// The size and timestamp of the records.
    pub options: SendOptions,
}

impl BlockedSend {
    /// One plain record that no command is waiting for.
    pub(super) fn one(target: Target, key: Text, since: Time) -> BlockedSend {
        let marks = RecordAttributes::PLAIN;
        let options = SendOptions::default();
        BlockedSend {
            target,
            partition: None,
            key,
            count: 1,
            since,
            call: None,
            marks,
            value: Text::EMPTY,
            options,
        }
    }
}

/// A summary of a batch for display.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BatchState {
    /// The destination partition.
    pub partition: TopicPartition,
    /// The serial number of the first record.
    pub first: u32,
    /// The number of records.
    pub count: u32,
    /// The number of times the batch was sent.
    pub sent: u32,
    /// The broker the batch is in flight to; `None` while it is queued.
    pub leader: Option<NodeId>,
    /// The end of the retry backoff, if one is in progress.
    pub retry_at: Option<Time>,
    /// When `delivery.timeout.ms` expires. Before 2.1, when the wait in the queue or for the response times out.
    pub deadline: Time,
}

/// A producer client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Producer {
    /// The producer's node id.
    pub id: NodeId,
    /// The workload and configuration.
    pub spec: ProducerSpec,
    /// The current value of `acks`.
    pub acks: Acks,
    /// Connections and metadata.
    pub network: NetworkClient,
    /// The producer id and sequence numbers. `None` if idempotence is off, in which case retries can reorder and
    /// duplicate records.
    pub transactions: Option<TransactionManager>,
    /// The transaction state, if the producer has a transactional id.
    pub transaction: Option<Transactional>,
    /// The consuming side, if the application also consumes.
    pub processor: Option<Box<Processor>>,
    /// Queued batches.
    pub accumulator: RecordAccumulator,
    /// In-flight produce requests.
    pub in_flight: Vec<ProduceInFlight>,
    /// Sends that are waiting for metadata or for memory.
    pub blocked: Vec<BlockedSend>,
    /// The serial number of the next record.
    pub next_value: u32,
    /// The values supplied by the application, in ascending order of serial number, for looking up a record that a note
    /// names. Like the numbering, they survive a restart.
    pub values: Vec<(u32, Text)>,
    /// How far the machine's clock is ahead of the true time, in milliseconds. It survives a restart.
    pub clock_offset: i64,
    /// When the workload's next record is due.
    pub next_record: Option<Time>,
    /// The number of workload records so far.
    pub turn: u32,
    /// The number of acknowledged records.
    pub acknowledged: u32,
    /// The number of records reported to the application as failed.
    pub failed: u32,
    /// The number of records sent with acks=0, whose outcome is never known.
    pub unanswered: u32,
    /// The number of batch retries.
    pub retried: u32,
    /// The error code of the last response; `None` on success.
    pub last_error: ErrorCode,
    /// The most recent batch outcomes, newest last.
    pub history: Vec<Delivery>,
    /// Whether the application has called `close`.
    pub(super) closing: bool,
    pub(super) settings: Arc<Settings>,
    bootstrap: NodeList,
}

impl Producer {
    /// Creates a producer with the given bootstrap servers.
    pub fn new(id: NodeId, settings: Arc<Settings>, spec: ProducerSpec, bootstrap: NodeList) -> Producer {
        let transactional = spec.transactional.is_some();
        let settings = if transactional { settings.of_transactional_producer() } else { settings };
        let acks = spec.acks_with(&settings);
        Producer {
            id,
            acks,
            transactions: (transactional || settings.is_idempotent(acks)).then(TransactionManager::default),
            transaction: spec.transactional.map(Transactional::new),
            processor: spec
                .reads
                .clone()
                .map(|reads| Box::new(Processor::new(id, &settings, reads, bootstrap))),
            spec,
            network: NetworkClient::new(bootstrap, Vec::new()),
            accumulator: RecordAccumulator::default(),
            in_flight: Vec::new(),
            blocked: Vec::new(),
            next_value: 0,
            values: Vec::new(),
            clock_offset: 0,
            next_record: None,
            turn: 0,
            acknowledged: 0,
            failed: 0,
            unanswered: 0,
            retried: 0,
            last_error: ErrorCode::None,
            history: Vec::new(),
            closing: false,
            settings,
            bootstrap,
        }
    }

    /// Returns this producer as it is after a crash and restart. Its state is lost, but serial numbers continue so that
    /// every record in a run stays unique.
    #[must_use]
    pub fn restarted(&self) -> Producer {
        self.restarted_with(Arc::clone(&self.settings))
    }

    pub(crate) fn restarted_with(&self, settings: Arc<Settings>) -> Producer {
        let spec = ProducerSpec { acks: Some(self.acks), ..self.spec.clone() };
        let fresh = Producer::new(self.id, settings, spec, self.bootstrap);
        Producer {
            next_value: self.next_value,
            values: self.values.clone(),
            turn: self.turn,
            clock_offset: self.clock_offset,
            ..fresh
        }
    }

    /// Handles one input.
    pub fn on(&mut self, now: Time, input: Input, out: &mut Out) {
        let settings = Arc::clone(&self.settings);
        match input {
            Input::Boot => {
                self.network.open(now);
                self.set_interval(self.spec.interval, now);
                self.read(now, Input::Boot, out);
            }
            Input::Deliver(envelope)
                if self.processor.as_ref().is_some_and(|processor| processor.waits_for(&envelope)) =>
            {
                self.read(now, Input::Deliver(envelope), out);
            }
            Input::Deliver(envelope) => {
                let from = envelope.from;
                let overtakes = self.network.overtakes(&envelope);
                if self.network.on_response(&envelope, &settings, now, out) == Answer::Data {
                    self.on_answer(envelope, now, out);
                }
                if overtakes {
                    let failed = self.network.disconnect(from, &settings, now, out);
                    self.fail_requests(&failed, ErrorCode::NetworkException, now, out);
                }
            }
            Input::Disconnected(node) => {
                self.read(now, Input::Disconnected(node), out);
                let failed = self.network.disconnect(node, &settings, now, out);
                self.fail_requests(&failed, ErrorCode::NetworkException, now, out);
            }
            Input::Fire(Timer::ClientRequest(node)) => {
                if self.last_error == ErrorCode::RequestTimedOut
                    && self.network.sleep_through_timeout(node, now, out)
                {
                    return;
                }
                let failed = self.network.on_request_timeout(node, &settings, now, out);
                self.fail_requests(&failed, ErrorCode::RequestTimedOut, now, out);
            }
            Input::Fire(Timer::ConsumerPoll) => self.wake_reader(now, out),
            Input::Fire(timer) => self.network.alarms.fired(timer),
            Input::Call(call, command) => self.on_command(call, command, now, out),
        }
        if self.network.has_overdue_requests() {
            let failed = self.network.expire_overdue_requests(&settings, now, out);
            self.fail_requests(&failed, ErrorCode::RequestTimedOut, now, out);
        }
        if self.closing {
            return self.continue_closing(&settings, now, out);
        }
        self.process(now, out);
        self.maybe_produce(&settings, now, out);
        self.unblock_and_send(&settings, now, out);
    }

    fn on_command(&mut self, call: CallId, command: Command, now: Time, out: &mut Out) {
        match command {
            _ if self.closing => out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest)),
            Command::ShutDown => self.begin_closing(call, out),
            Command::Send { .. }
            | Command::SendValue { .. }
            | Command::SendWith { .. }
            | Command::SendTombstone { .. } => self.on_send(call, command, now, out),
            Command::SetClockOffset(millis) => {
                self.clock_offset = millis;
                out.note(Note::ClockOffsetSet {
                    offset: Span::millis(millis.unsigned_abs()),
                    ahead: millis >= 0,
                });
                out.reply(call, CommandResult::Done);
            }
            Command::SetRate { interval } => {
                self.spec.interval = interval;
                self.set_interval(interval, now);
                out.reply(call, CommandResult::Done);
            }
            Command::Transaction(what) => self.on_transaction_command(call, what, now, out),
            // A transactional producer needs acks=all.
            Command::SetAcks(_) if self.transaction.is_some() => {
                out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest));
            }
            Command::SetAcks(acks) => {
                self.acks = acks;
                self.set_idempotence(self.settings.is_idempotent(acks));
                out.reply(call, CommandResult::Done);
            }
            Command::Resign
            | Command::CreateTopic { .. }
            | Command::ConfigureTopic { .. }
            | Command::ElectLeader { .. }
            | Command::FenceBroker(_)
            | Command::ExpireSession(_)
            | Command::Snapshot { .. }
            | Command::FailController
            | Command::AddVoter(_)
            | Command::RemoveVoter(_)
            | Command::UnregisterBroker(_)
            | Command::Reassign { .. }
            | Command::FailAppend(_)
            | Command::AbortTransaction { .. }
            | Command::DeleteRecords { .. }
            | Command::DeleteTopic(_)
            | Command::AddPartitions { .. }
            | Command::CreateTopicOn { .. }
            | Command::DeleteGroup(_)
            | Command::Busy(_)
            | Command::CommitOffset { .. }
            | Command::ResetOffsets { .. }
            | Command::ListOffsets { .. }
            | Command::Request(..)
            | Command::SetClientId(_)
            | Command::Append(_) => out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest)),
        }
    }

    pub(super) fn set_interval(&mut self, interval: Span, now: Time) {
        let runs = interval > Span::ZERO && !self.spec.topics.is_empty();
        self.next_record = runs.then_some(now + interval);
    }

    /// Sends the workload's next record if it is due. The application waits while its previous send is blocked.
    fn maybe_produce(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        if self.next_record.is_none_or(|due| due > now) {
            return;
        }
        self.next_record = None;
        if !self.may_produce(now, out) {
            return;
        }
        if self.blocked.iter().any(|send| send.call.is_none()) {
            return;
        }
        let topics = self.spec.topics.len() as u32;
        let Some(&name) = self.spec.topics.get((self.turn % topics.max(1)) as usize) else { return };
        let key =
            self.turn.checked_rem(self.spec.keys).and_then(|number| Text::new(&format!("key-{number}")));
        let key = key.unwrap_or_default();
        self.turn = self.turn.wrapping_add(1);
        let count = self.spec.burst.unwrap_or(1);
        for partition in self.workload_partitions(name) {
            self.send(BlockedSend { count, partition, ..BlockedSend::one(Target::Name(name), key, now) });
        }
        self.unblock(settings, now, out);
    }

    /// The partitions of the workload's next sends. The partitioner chooses until the topic's metadata is known.
    fn workload_partitions(&self, name: Text) -> Vec<Option<u16>> {
        let metadata = &self.network.metadata;
        match metadata.topic_named(name).map(|topic| metadata.partition_count(topic)) {
            Some(count @ 1..) if self.spec.spread == Spread::All => (0..count).map(Some).collect(),
            _ => alloc::vec![None],
        }
    }

    /// Every incomplete batch: in-flight batches first, then queued batches in order.
    pub fn batches(&self) -> Vec<BatchState> {
        let state = |batch: &super::batch::Batch, leader: Option<NodeId>| BatchState {
            partition: batch.partition,
            first: batch.first(),
            count: batch.count(),
            sent: batch.attempts + u32::from(leader.is_some()),
            leader,
            retry_at: (leader.is_none() && batch.attempts > 0 && !batch.has_new_leader())
                .then_some(batch.last_attempt + batch.backoff),
            deadline: batch
                .delivery_deadline(&self.settings)
                .or_else(|| self.network.connections.get(&leader?)?.deadline())
                .unwrap_or_else(|| batch.deadline(&self.settings)),
        };
        let in_flight = self.in_flight.iter().flat_map(|request| {
            request.batches.iter().filter_map(|sent| Some((sent.batch.as_ref()?, Some(request.node))))
        });
        let queued = self.accumulator.queues.values().flatten().map(|batch| (batch, None));
        in_flight.chain(queued).map(|(batch, leader)| state(batch, leader)).collect()
    }
}
