//! Fetch: waits until there is data to read, then forwards the request to the simulated leader.
//!
//! Invariant: only fetches that return data or an error are recorded in the run, so idle polling does not fill the
//! session. The simulated leader applies the size limits, and [`super::fetched_batches`] encodes the records. A `read_committed` consumer stops at the first open transaction and receives the list of aborted
//! transactions.
//! Source: `KafkaApis.handleFetchRequest`, `DelayedFetch`.
//!
//! Left out: fetch sessions (every response reports that there is no session).

use super::fetched_batches::FetchedBatches;
use super::metadata::number;
use super::{Answer, Call, Caller, code, partition, read, topics, write};
use crate::cluster::State;
use crate::frame::Disconnect;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::fetch_response::{
    AbortedTransaction, FetchableTopicResponse, LeaderIdAndEpoch, NodeEndpoint, PartitionData,
};
use kafka_protocol::messages::{BrokerId, FetchRequest, FetchResponse, ProducerId};
use kraftscope_core::id::{LeaderEpoch, NodeId, Offset, TopicPartition};
use kraftscope_core::wire::{self, FetchPartition, Fetched, FetchedPartition, LeaderHint, Message};
use std::time::{Duration, Instant};

/// The maximum number of record bytes across all partitions. The first batch may exceed it.
pub(super) const MAX_RESPONSE_BYTES: usize = 50 << 20;
/// The upper bound on `fetch.max.wait.ms`.
const MAX_WAIT_MS: i32 = 60_000;
/// The delay before retrying when the leader unexpectedly returns no data.
const RETRY_DELAY: Duration = Duration::from_millis(50);

/// The first version that identifies topics by id.
const TOPIC_ID_VERSION: i16 = 13;
/// The first version whose response includes the current leader (KIP-951).
const LEADER_HINT_VERSION: i16 = 16;

/// The request and response fields of one partition.
struct PartitionFetch {
    /// The index of the partition's topic in the request.
    topic: usize,
    name: String,
    index: i32,
    partition: Option<TopicPartition>,
    offset: i64,
    epoch: i32,
    max_bytes: usize,
    error: i16,
    high_watermark: i64,
    last_stable: i64,
    start: i64,
    preferred: i32,
    aborted: Option<Vec<AbortedTransaction>>,
    leader: Option<LeaderHint>,
    records: Vec<u8>,
}

/// The fetch parameters that apply to all partitions.
struct FetchParams {
    /// `isolation.level=read_committed`.
    committed: bool,
    /// `fetch.min.bytes`.
    min_bytes: usize,
    /// `fetch.max.bytes`.
    max_bytes: usize,
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: FetchRequest = read(&call)?;
    // A fetch with no minimum size returns immediately.
    let longest = if request.min_bytes <= 0 { 0 } else { request.max_wait_ms.clamp(0, MAX_WAIT_MS) };
    let until = Instant::now() + Duration::from_millis(longest as u64);
    let bytes = |bytes: i32| bytes.max(0) as usize;
    let min_bytes = bytes(request.min_bytes);
    let max_bytes = bytes(request.max_bytes).min(MAX_RESPONSE_BYTES);
    let min_bytes = min_bytes.min(max_bytes);
    let params = FetchParams { committed: request.isolation_level == 1, min_bytes, max_bytes };
    let mut parts = caller.cluster.with(|state| asked(state, caller.broker, &request, call.version));
    let mut silent = parts.iter().all(|part| part.error == 0);
    while silent {
        let mut sizes = SizeCache::default();
        let ready = caller
            .cluster
            .wait(until, |state| ready_partitions(state, caller.broker, &parts, &params, &mut sizes));
        let (is_paused, few) = caller.cluster.with(|state| {
            // After the timeout, return whatever is available.
            let any = FetchParams { min_bytes: 1, ..params };
            (state.is_paused(caller.broker), ready_partitions(state, caller.broker, &parts, &any, &mut sizes))
        });
        let places = match ready.or(few) {
            Some(places) => places,
            // A paused broker does not respond until it resumes, regardless of the timeout.
            None if is_paused => (0..parts.len()).collect(),
            None => break,
        };
        fetch_from_leader(caller, call.guest, &params, &mut parts, &places)?;
        silent = parts.iter().all(|part| part.error == 0 && part.records.is_empty() && part.preferred < 0);
        if silent && Instant::now() >= until {
            break;
        }
        if silent {
            std::thread::sleep(RETRY_DELAY);
        }
    }
    caller.cluster.with(|state| {
        parts
            .iter_mut()
            .filter(|part| part.error == 0)
            .for_each(|part| part.fill_offsets(state, caller.broker));
    });
    let about =
        parts.iter().filter(|part| part.error != 0 || !part.records.is_empty()).map(PartitionFetch::show);
    let about = about.collect::<Vec<_>>().join(", ");
    let about = if about.is_empty() { "no new records".into() } else { about };
    write(&build_response(caller, &request, parts, call.version), call.version, about)
}

/// The requested partitions.
fn asked(state: &State, broker: NodeId, request: &FetchRequest, version: i16) -> Vec<PartitionFetch> {
    let parts = request.topics.iter().enumerate().flat_map(|(place, topic)| {
        topic.partitions.iter().map(move |asked| {
            let by_id = version >= TOPIC_ID_VERSION;
            let partition = match by_id {
                true => topics::partition_of(state, broker, topic.topic_id, asked.partition),
                false => partition(state, broker, topic.topic.as_str(), asked.partition),
            };
            let error = match partition {
                None if by_id => ResponseError::UnknownTopicId.code(),
                None => ResponseError::UnknownTopicOrPartition.code(),
                Some(_) if asked.fetch_offset < 0 => ResponseError::OffsetOutOfRange.code(),
                Some(_) => 0,
            };
            let name = partition.and_then(|at| topics::name(state, broker, at.topic));
            PartitionFetch {
                topic: place,
                name: name.as_ref().unwrap_or(&topic.topic).to_string(),
                index: asked.partition,
                partition,
                offset: asked.fetch_offset,
                epoch: asked.current_leader_epoch,
                max_bytes: asked.partition_max_bytes.max(0) as usize,
                error,
                high_watermark: -1,
                last_stable: -1,
                start: -1,
                preferred: -1,
                aborted: (partition.is_none() || (error == 0 && request.isolation_level == 1)).then(Vec::new),
                leader: None,
                records: Vec::new(),
            }
        })
    });
    parts.collect()
}

/// Builds the response, grouped by topic in request order.
fn build_response(
    caller: &Caller<'_>,
    request: &FetchRequest,
    parts: Vec<PartitionFetch>,
    version: i16,
) -> FetchResponse {
    let topic = |topic: &kafka_protocol::messages::fetch_request::FetchTopic| {
        FetchableTopicResponse::default().with_topic(topic.topic.clone()).with_topic_id(topic.topic_id)
    };
    let mut topics: Vec<FetchableTopicResponse> = request.topics.iter().map(topic).collect();
    let mut leaders: Vec<NodeId> = Vec::new();
    for part in parts {
        let place = part.topic;
        let leader = if version >= LEADER_HINT_VERSION { part.leader } else { None };
        let mut answer = part.into_answer();
        if answer.error_code == ResponseError::UnknownTopicId.code() && version < TOPIC_ID_VERSION {
            answer.error_code = ResponseError::UnknownTopicOrPartition.code();
        }
        if let Some(LeaderHint { leader, leader_epoch }) = leader {
            answer.current_leader = LeaderIdAndEpoch::default()
                .with_leader_id(number(leader))
                .with_leader_epoch(leader_epoch.0 as i32);
            leaders.push(leader);
        }
        topics[place].partitions.push(answer);
    }
    leaders.sort_unstable();
    leaders.dedup();
    let endpoints = leaders.into_iter().map(|leader| {
        let (host, port) = caller.address(leader);
        NodeEndpoint::default().with_node_id(number(leader)).with_host(host).with_port(port)
    });
    FetchResponse::default().with_responses(topics).with_node_endpoints(endpoints.collect())
}

/// A cache of readable bytes by partition index, with the end offset that each count was computed for.
type SizeCache = std::collections::BTreeMap<usize, (Offset, usize)>;

/// The indexes of the partitions that have data or an error, or `None` if the minimum size has not been reached.
fn ready_partitions(
    state: &mut State,
    broker: NodeId,
    parts: &[PartitionFetch],
    params: &FetchParams,
    sizes: &mut SizeCache,
) -> Option<Vec<usize>> {
    if state.is_paused(broker) {
        return None;
    }
    let mut found = Vec::new();
    let mut weight = 0;
    for (place, part) in parts.iter().enumerate() {
        match part.readable(state, broker, params.committed) {
            Some(end) if end.0 as i64 == part.offset => continue,
            Some(end) if params.min_bytes > 1 && end.0 as i64 > part.offset && part.offset >= 0 => {
                let known = sizes.get(&place).filter(|(until, _)| *until == end).map(|(_, bytes)| *bytes);
                let bytes =
                    known.unwrap_or_else(|| part.readable_bytes(state, broker, end, params.min_bytes));
                sizes.insert(place, (end, bytes));
                weight += bytes.min(part.max_bytes);
            }
            // An error, or a consumer that accepts any amount of data.
            _ => weight = params.min_bytes.max(weight),
        }
        found.push(place);
    }
    (!found.is_empty() && weight >= params.min_bytes).then_some(found)
}

/// Fetches these partitions from the simulated leader.
fn fetch_from_leader(
    caller: &Caller<'_>,
    guest: NodeId,
    params: &FetchParams,
    parts: &mut [PartitionFetch],
    places: &[usize],
) -> Result<(), Disconnect> {
    let answers = caller.ask(guest, |_| {
        let positions = places.iter().filter_map(|&place| {
            let part = &parts[place];
            let offset = Offset(part.offset.max(0) as u64);
            Some(FetchPartition {
                current_leader_epoch: u32::try_from(part.epoch).ok().map(LeaderEpoch),
                ..FetchPartition::of_consumer(part.partition?, offset, part.max_bytes as u32)
            })
        });
        let request = wire::FetchRequest::immediate(params.committed, positions.collect());
        vec![Message::FetchRequest(wire::FetchRequest { max_bytes: params.max_bytes as u32, ..request })]
    })?;
    let Some(Message::FetchResponse(response)) = answers.first() else { return Err(Disconnect::Gone) };
    for fetched in &response.partitions {
        let Some(part) = parts.iter_mut().find(|part| part.partition == Some(fetched.partition)) else {
            continue;
        };
        part.apply_result(fetched);
        if let Fetched::Records(entries) = &fetched.data {
            // Encoding may recompress batches, so it runs without the lock on the cluster.
            let batches = caller.cluster.look(|state| FetchedBatches::of(state, entries));
            part.records = batches.encode(part.offset.max(0) as u64);
        }
    }
    Ok(())
}

impl PartitionFetch {
    /// The offset up to which this broker serves the partition, or `None` if the fetch would fail.
    fn readable(&self, state: &State, broker: NodeId, committed: bool) -> Option<Offset> {
        let (process, id) = state.broker(broker).zip(self.partition)?;
        let known = process.replicas.partition(id).filter(|known| known.is_leader())?;
        if self.epoch >= 0 && self.epoch != known.leader_epoch.0 as i32 {
            return None;
        }
        let log = process.replicas.disk.replicas.get(&id)?;
        let is_gone = self.offset < log.log_start().0 as i64;
        let end = if committed { log.last_stable_offset(known.hw) } else { known.hw };
        (!is_gone).then_some(end)
    }

    /// The number of readable bytes, counted up to `enough`.
    fn readable_bytes(&self, state: &State, broker: NodeId, end: Offset, enough: usize) -> usize {
        let log = state.broker(broker).zip(self.partition);
        let log = log.and_then(|(process, id)| process.replicas.disk.replicas.get(&id));
        let from = Offset(self.offset.max(0) as u64);
        // `DelayedRemoteFetch` completes when the remote read does, whatever `fetch.min.bytes` is.
        log.map_or(0, |log| {
            if from < log.log.start() { enough } else { log.bytes_between(from, end, enough as u64) as usize }
        })
    }

    /// Applies the leader's response, except for its records.
    fn apply_result(&mut self, fetched: &FetchedPartition) {
        self.error = code(fetched.error);
        self.leader = fetched.current_leader;
        if self.error != 0 {
            self.aborted = None;
            return;
        }
        self.high_watermark = fetched.high_watermark.0 as i64;
        self.start = fetched.log_start_offset.0 as i64;
        self.preferred = fetched.preferred_read_replica.map_or(-1, |id| i32::from(id.number()));
        self.last_stable = fetched.stable.last_stable_offset.map_or(-1, |end| end.0 as i64);
        self.aborted = fetched.stable.last_stable_offset.map(|_| {
            let aborted = fetched.stable.aborted.iter().map(|transaction| {
                AbortedTransaction::default()
                    .with_producer_id(ProducerId(i64::from(transaction.producer_id.0)))
                    .with_first_offset(transaction.first_offset.0 as i64)
            });
            aborted.collect()
        });
    }

    /// Fills in the offsets missing from the leader's response: the last stable offset, and all offsets of a partition
    /// that was not fetched.
    fn fill_offsets(&mut self, state: &State, broker: NodeId) {
        let Some((process, id)) = state.broker(broker).zip(self.partition) else { return };
        let hw = process.replicas.partition(id).map(|known| known.hw);
        let log = process.replicas.disk.replicas.get(&id);
        let stable = hw.and_then(|hw| Some(log?.last_stable_offset(hw)));
        let number = |offset: Option<Offset>| offset.map_or(-1, |offset| offset.0 as i64);
        if self.high_watermark < 0 {
            self.high_watermark = number(hw);
            self.start = number(log.map(|log| log.log_start()));
        }
        if self.last_stable < 0 {
            self.last_stable = number(stable).min(self.high_watermark);
        }
    }

    fn show(&self) -> String {
        let what = match self.error {
            0 => format!("{} bytes from offset {}", self.records.len(), self.offset),
            error => format!("error {error}"),
        };
        format!("{}-{}: {what}", self.name, self.index)
    }

    fn into_answer(self) -> PartitionData {
        PartitionData::default()
            .with_partition_index(self.index)
            .with_error_code(self.error)
            .with_high_watermark(self.high_watermark)
            .with_last_stable_offset(self.last_stable)
            .with_log_start_offset(self.start)
            .with_aborted_transactions(self.aborted)
            .with_preferred_read_replica(BrokerId(self.preferred))
            .with_records(Some(self.records.into()))
    }
}
