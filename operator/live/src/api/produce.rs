//! Produce: appends batches through the simulated leader.
//!
//! The simulation receives each record's size and timestamp and a name for its key, and its leader validates them. The
//! bytes are kept in [`crate::batch_store`], with the topic's codec.
//! Source: `KafkaApis.handleProduceRequest`, `ReplicaManager.appendToLocalLog`.
//!
//! Records from a transactional producer are part of its transaction; see [`super::transactions`].

use super::admin::settings::TOPIC;
use super::admin::support::COMPRESSION_TYPE;
use super::metadata::number;
use super::{
    Answer, Call, Caller, Reply, code, partition, read, record_errors, text, topics, transactions, write,
};
use crate::batch::{self, Header};
use crate::batch_store::BatchKey;
use crate::cluster::State;
use crate::codec::Codec;
use crate::frame::Disconnect;
use bytes::Bytes;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::produce_response::{
    BatchIndexAndErrorMessage, LeaderIdAndEpoch, NodeEndpoint, PartitionProduceResponse, TopicProduceResponse,
};
use kafka_protocol::messages::{ProduceRequest, ProduceResponse};
use kraftscope_core::client::external::MAX_REQUEST_RECORDS;
use kraftscope_core::config::Acks;
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_core::process::Process;
use kraftscope_core::record::{Record, RecordAttributes};
use kraftscope_core::sim::MAX_HELD_MESSAGES;
use kraftscope_core::time::Span;
use kraftscope_core::transaction::TRANSACTIONS_TOPIC;
use kraftscope_core::wire::{self, ErrorCode, LeaderHint, Message, ProduceBatch, ProduceResult};
use kraftscope_core::world::net::Link;
use std::time::{Duration, Instant};

/// The first version whose response includes per-record errors (KIP-467).
const RECORD_ERRORS_VERSION: i16 = 8;
/// The first version whose response includes the current leader (KIP-951).
const LEADER_HINT_VERSION: i16 = 10;
/// The first version that identifies topics by id.
const TOPIC_ID_VERSION: i16 = 13;
/// The rest of a cut link is left to the other connections that share it.
const MAX_TRAVELLING_REQUESTS: usize = MAX_HELD_MESSAGES / 2;

/// A validated batch.
struct Parsed {
    header: Header,
    records: Vec<Record>,
    bytes: Bytes,
}

/// The request and response fields of one partition.
struct PartitionWrite {
    /// The index of the partition's topic in the request.
    topic: usize,
    name: String,
    index: i32,
    partition: Option<TopicPartition>,
    key: Option<BatchKey>,
    count: u32,
    error: i16,
    base: i64,
    /// The log end offset when the batch arrived, and the batch's max timestamp, which is returned if the batch is a
    /// duplicate.
    before: (Offset, i64),
    /// `LogAppendTimeMs`.
    time: i64,
    /// `LogStartOffset`.
    start: i64,
    records: Vec<Record>,
    /// The errors of single records, and their summary.
    record_errors: (Vec<BatchIndexAndErrorMessage>, String),
    leader: Option<LeaderHint>,
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: ProduceRequest = read(&call)?;
    let acks = match request.acks {
        0 => Some(Acks::Zero),
        1 => Some(Acks::One),
        -1 => Some(Acks::All),
        _ => None,
    };
    if acks == Some(Acks::Zero) {
        wait_for_room(caller, call.guest)?;
    }
    let mut parsed = parse(caller, &request, call.guest, call.version).into_iter();
    let mut parts = Vec::new();
    let response = caller.cluster.with(|state| {
        let mut batches = Vec::new();
        let id = request.transactional_id.as_ref().and_then(|id| state.name(id.as_str()));
        let mut is_transactional = false;
        for (place, topic) in request.topic_data.iter().enumerate() {
            for (data, batch) in topic.partition_data.iter().zip(parsed.by_ref()) {
                let mut part = PartitionWrite::new(caller, state, call.version, (place, topic), data);
                let kept = part.check(acks, id, batch, call.version).and_then(|(at, batch)| {
                    part.count = batch.header.count;
                    part.before.1 = batch.header.latest;
                    is_transactional |= batch.header.transactional;
                    keep(state, (call.guest, at), batch, &batches)
                });
                match kept {
                    Ok((key, batch)) => {
                        part.key = Some(key);
                        part.records = batch.records.clone();
                        batches.push(batch);
                    }
                    Err(error) => part.error = error.code(),
                }
                parts.push(part);
            }
        }
        if batches.is_empty() {
            return None;
        }
        let acks = acks?;
        let id = if is_transactional { id } else { None };
        if id.is_some() {
            let marks = RecordAttributes::in_transaction(call.version < transactions::PRODUCE_VERSION_2);
            batches
                .iter_mut()
                .flat_map(|batch| &mut batch.records)
                .for_each(|record| record.marks = record.marks.with(marks));
        }
        let timeout = Span::millis(request.timeout_ms.max(0) as u64);
        let request = Message::ProduceRequest(wire::ProduceRequest::external(acks, timeout, id, batches));
        let response = state.submit(call.guest, caller.broker, request);
        if acks == Acks::Zero { None } else { Some(response) }
    });
    let response = response.map(|response| caller.await_response(&response)).transpose()?;
    if let Some(Message::ProduceResponse(response)) = response {
        response.results.iter().for_each(|result| apply_result(caller, call.version, &mut parts, result));
    }
    let about = parts.iter().map(show).collect::<Vec<_>>().join(", ");
    if acks == Some(Acks::Zero) {
        // Closing the connection is the only way to make this producer refresh its metadata.
        if caller.cluster.look(|state| parts.iter().any(|part| part.is_refused_by(state, caller.broker))) {
            return Err(Disconnect::Gone);
        }
        return Ok(Reply { body: None, about });
    }
    write(&build_response(caller, &request, &parts, call.version), call.version, about)
}

/// Waits while too many of the client's requests are on their way to the broker. Its socket is not read meanwhile, so
/// TCP slows the client down. A request with a response needs no such wait, because it blocks its connection anyway.
fn wait_for_room(caller: &Caller<'_>, client: NodeId) -> Result<(), Disconnect> {
    let link = Link { from: client, to: caller.broker };
    let listener = caller.cluster.look(|state| state.listener_state(caller.broker));
    let check = |state: &mut State| {
        if state.over || state.listener_state(caller.broker) != listener {
            return Some(Err(Disconnect::Gone));
        }
        let travelling = state.history.sim().packets().filter(|(_, packet)| packet.link() == link);
        (travelling.count() < MAX_TRAVELLING_REQUESTS).then_some(Ok(()))
    };
    loop {
        if let Some(result) = caller.cluster.wait(Instant::now() + Duration::from_secs(60), check) {
            return result;
        }
    }
}

/// Validates and unpacks every batch of a request. This runs without the lock on the cluster, so that a batch that is
/// slow to unpack delays only its own connection.
fn parse(
    caller: &Caller<'_>,
    request: &ProduceRequest,
    client: NodeId,
    version: i16,
) -> Vec<Result<Parsed, ResponseError>> {
    let calendar = caller.cluster.look(|state| state.calendar);
    let mut bytes_left = batch::MAX_UNPACKED_BYTES;
    let mut records_left = MAX_REQUEST_RECORDS;
    let read = |bytes: Bytes, budget: &mut usize| {
        let header = batch::header(&bytes)?;
        let records = batch::read(&bytes, &header, client, |unix| calendar.timestamp(unix), budget)?;
        Ok(Parsed { header, records, bytes })
    };
    let mut parse = |data: &PartitionProduceData, compression: Option<(Codec, u32)>| {
        let bytes = data.records.clone().unwrap_or_default();
        let count = batch::header(&bytes)?.count;
        records_left = records_left.checked_sub(count).ok_or(ResponseError::MessageTooLarge)?;
        let sent = read(bytes, &mut bytes_left)?;
        // As in `UnifiedLog.append`, the size limit applies both before and after the codec changes.
        let codec = compression.filter(|(_, max_bytes)| sent.bytes.len() <= *max_bytes as usize);
        match codec.and_then(|(codec, _)| batch::recompress(&sent.bytes, &sent.header, codec)) {
            Some(bytes) => read(bytes.into(), &mut { batch::MAX_UNPACKED_BYTES }),
            None => Ok(sent),
        }
    };
    let mut parsed = Vec::new();
    for topic in &request.topic_data {
        let compression = caller.cluster.look(|state| compression(state, caller.broker, topic, version));
        parsed.extend(topic.partition_data.iter().map(|data| parse(data, compression)));
    }
    parsed
}

/// The codec that a topic prescribes, with its `max.message.bytes`.
fn compression(
    state: &State,
    broker: NodeId,
    topic: &TopicProduceData,
    version: i16,
) -> Option<(Codec, u32)> {
    let image = &state.broker(broker)?.image;
    let id = match version >= TOPIC_ID_VERSION {
        true => topics::topic(topic.topic_id)?,
        false => image.topic_named(topic.name.as_str())?,
    };
    let name = image.topics.get(&id)?.name;
    let codec = Codec::of_topic(state.stored_configs.get((TOPIC, name.as_str()), COMPRESSION_TYPE)?)?;
    Some((codec, image.log_config(id, &state.history.genesis().settings).max_message_bytes))
}

impl PartitionWrite {
    fn new(
        caller: &Caller<'_>,
        state: &State,
        version: i16,
        (place, topic): (usize, &TopicProduceData),
        data: &PartitionProduceData,
    ) -> PartitionWrite {
        let partition = match version >= TOPIC_ID_VERSION {
            true => topics::partition_of(state, caller.broker, topic.topic_id, data.index),
            false => partition(state, caller.broker, topic.name.as_str(), data.index),
        };
        let name = partition.and_then(|at| topics::name(state, caller.broker, at.topic));
        let replicas = state.broker(caller.broker).map(|process| &process.replicas.disk.replicas);
        let end = replicas.zip(partition).and_then(|(all, at)| Some(all.get(&at)?.leo()));
        let name = name.as_ref().unwrap_or(&topic.name).to_string();
        PartitionWrite {
            topic: place,
            name,
            index: data.index,
            partition,
            key: None,
            count: 0,
            error: 0,
            base: -1,
            before: (end.unwrap_or_default(), -1),
            time: -1,
            start: -1,
            records: Vec::new(),
            record_errors: Default::default(),
            leader: None,
        }
    }

    /// Whether the batch is invalid or was sent to a broker that does not lead its partition.
    fn is_refused_by(&self, state: &State, broker: NodeId) -> bool {
        let replica = self.partition.and_then(|at| state.broker(broker)?.replicas.partition(at));
        self.error != 0 || !replica.is_some_and(|replica| replica.is_leader())
    }

    /// Validates the batch before it is stored.
    fn check(
        &self,
        acks: Option<Acks>,
        transactional_id: Option<Text>,
        batch: Result<Parsed, ResponseError>,
        version: i16,
    ) -> Result<(TopicPartition, Parsed), ResponseError> {
        acks.ok_or(ResponseError::InvalidRequiredAcks)?;
        let unknown = if version >= TOPIC_ID_VERSION {
            ResponseError::UnknownTopicId
        } else {
            ResponseError::UnknownTopicOrPartition
        };
        let at = self.partition.ok_or(unknown)?;
        // Only coordinators may write to the internal topics.
        if [OFFSETS_TOPIC, TRANSACTIONS_TOPIC].contains(&self.name.as_str()) {
            return Err(ResponseError::InvalidTopicException);
        }
        let batch = batch?;
        if batch.header.transactional && transactional_id.is_none() {
            return Err(ResponseError::TransactionalIdAuthorizationFailed);
        }
        Ok((at, batch))
    }
}

/// Builds the response, grouped by topic in request order.
fn build_response(
    caller: &Caller<'_>,
    request: &ProduceRequest,
    parts: &[PartitionWrite],
    version: i16,
) -> ProduceResponse {
    let mut leaders: Vec<NodeId> = Vec::new();
    let topics = request.topic_data.iter().enumerate().map(|(place, topic)| {
        let partitions = parts.iter().filter(|part| part.topic == place).map(|part| {
            let mut answer = PartitionProduceResponse::default()
                .with_index(part.index)
                .with_error_code(part.error)
                .with_base_offset(part.base)
                .with_log_append_time_ms(part.time)
                .with_log_start_offset(part.start);
            let (errors, message) = &part.record_errors;
            if !errors.is_empty() && version >= RECORD_ERRORS_VERSION {
                answer = answer.with_record_errors(errors.clone()).with_error_message(Some(text(message)));
            }
            if part.error == ResponseError::InvalidTxnState.code() && version >= RECORD_ERRORS_VERSION {
                answer.error_message = Some(text("Partition was not added to the transaction"));
            }
            if version >= LEADER_HINT_VERSION
                && let Some(hint) = part.leader
            {
                answer.current_leader = LeaderIdAndEpoch::default()
                    .with_leader_id(number(hint.leader))
                    .with_leader_epoch(hint.leader_epoch.0 as i32);
                leaders.push(hint.leader);
            }
            answer
        });
        TopicProduceResponse::default()
            .with_name(topic.name.clone())
            .with_topic_id(topic.topic_id)
            .with_partition_responses(partitions.collect())
    });
    let answer = ProduceResponse::default().with_responses(topics.collect());
    leaders.sort_unstable();
    leaders.dedup();
    let endpoints = leaders.into_iter().map(|leader| {
        let (host, port) = caller.address(leader);
        NodeEndpoint::default().with_node_id(number(leader)).with_host(host).with_port(port)
    });
    answer.with_node_endpoints(endpoints.collect())
}

/// Stores a batch and returns its records for the simulation.
fn keep(
    state: &mut State,
    (guest, at): (NodeId, TopicPartition),
    Parsed { header, mut records, bytes }: Parsed,
    before: &[ProduceBatch],
) -> Result<(BatchKey, ProduceBatch), ResponseError> {
    if before.iter().any(|batch| batch.partition == at) {
        return Err(ResponseError::InvalidRequest);
    }
    // Earlier batches in this request have reserved serial numbers that the simulation has not seen yet.
    let taken = before.iter().filter_map(|batch| batch.records.last().map(|last| last.value + last.count));
    let next = match state.history.sim().world().process(guest) {
        Some(Process::External(client)) => client.next_value,
        _ => 0,
    };
    let next = taken.max().unwrap_or(0).max(next);
    let known = state.batch_store.known(&header, at).filter(|(node, _)| *node == guest);
    let key = known.unwrap_or((guest, next));
    if !state.batch_store.keep(state.history.sim().world(), key, (&header, at), &bytes) {
        return Err(ResponseError::PolicyViolation);
    }
    for record in &mut records {
        record.value += key.1;
        record.key = state.record_keys.name(record.key);
    }
    Ok((key, ProduceBatch { partition: at, records }))
}

/// Applies the leader's result for one partition.
fn apply_result(caller: &Caller<'_>, version: i16, parts: &mut [PartitionWrite], result: &ProduceResult) {
    let Some(part) = parts.iter_mut().find(|part| part.partition == Some(result.partition)) else { return };
    part.error = code(result.error);
    part.leader = result.current_leader;
    let base_offset = if result.error.is_none() { result.base_offset } else { None };
    part.base = base_offset.map_or(-1, |base| base.0 as i64);
    if base_offset.is_some_and(|base| base < part.before.0) {
        part.time = part.before.1;
    }
    if result.error == ErrorCode::TransactionAbortable && version < transactions::PRODUCE_VERSION_2 {
        // Older clients do not know this error code.
        part.error = ResponseError::InvalidTxnState.code();
    }
    // These errors occur before the log is accessed, so the response has no log start offset.
    let early = [
        ErrorCode::NotLeaderOrFollower,
        ErrorCode::UnknownTopicOrPartition,
        ErrorCode::KafkaStorageError,
        ErrorCode::TransactionAbortable,
    ];
    caller.cluster.with(|state| {
        part.key.into_iter().for_each(|key| state.batch_store.answered(key));
        if early.contains(&result.error) {
            return;
        }
        let Some(broker) = state.broker(caller.broker) else { return };
        let Some(replica) = broker.replicas.disk.replicas.get(&result.partition) else { return };
        part.start = replica.log_start().0 as i64;
        let first = base_offset.and_then(|base| replica.log.get(base));
        if let Some(entry) = first.filter(|entry| entry.body.marks.has(RecordAttributes::LOG_APPEND_TIME)) {
            part.time = state.calendar.unix(entry.body.timestamp);
        }
        if matches!(result.error, ErrorCode::InvalidRecord | ErrorCode::InvalidTimestamp) {
            let config = broker.image.log_config(result.partition.topic, &state.history.genesis().settings);
            part.record_errors =
                record_errors::of(state, &config, &format!("{}-{}", part.name, part.index), &part.records);
        }
    });
}

fn show(part: &PartitionWrite) -> String {
    let PartitionWrite { index, count, error, base, .. } = part;
    let came_to = if *error == 0 { format!("offset {base}") } else { format!("error {error}") };
    format!("{}-{index} {count} records: {came_to}", part.name)
}
