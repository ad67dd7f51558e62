//! ListOffsets: the earliest offset, the latest offset, or the offset for a timestamp.
//!
//! Source: `KafkaApis.handleListOffsetRequest`, `UnifiedLog.fetchOffsetByTimestamp`.

use super::{Answer, Call, Caller, code, partition, read, write};
use crate::clock::Calendar;
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::list_offsets_response::{
    ListOffsetsPartitionResponse, ListOffsetsTopicResponse,
};
use kafka_protocol::messages::{ListOffsetsRequest, ListOffsetsResponse, TopicName};
use kraftscope_core::id::{LeaderEpoch, NodeId, Offset, TopicPartition};
use kraftscope_core::replication::ReplicaLog;
use kraftscope_core::wire::{self, Fetcher, Message, OffsetSpec};

/// The special timestamp values of `ListOffsetsRequest`.
const LATEST: i64 = -1;
const EARLIEST: i64 = -2;
/// The record with the largest timestamp (KIP-734).
const MAX_TIMESTAMP: i64 = -3;
/// The first offset on the leader's disk (KIP-405).
const EARLIEST_LOCAL: i64 = -4;
/// The last offset in the remote tier (KIP-1005).
const LATEST_TIERED: i64 = -5;
/// The first offset that is not in the remote tier yet (KIP-1023).
const EARLIEST_PENDING_UPLOAD: i64 = -6;
/// The first version that supports each of the special values from [`MAX_TIMESTAMP`] downwards.
const SPECIAL_VERSIONS: [i16; 4] = [7, 8, 9, 11];
/// The first version whose response includes the leader epoch.
const LEADER_EPOCH_VERSION: i16 = 4;

/// The request and response fields of one partition.
struct PartitionLookup {
    topic: TopicName,
    index: i32,
    partition: Option<TopicPartition>,
    wanted: i64,
    /// `CurrentLeaderEpoch`.
    current_epoch: Option<LeaderEpoch>,
    error: i16,
    offset: i64,
    time: i64,
    epoch: i32,
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: ListOffsetsRequest = read(&call)?;
    let calendar = caller.cluster.look(|state| state.calendar);
    let mut parts: Vec<PartitionLookup> = caller.cluster.with(|state| {
        let parts = request.topics.iter().flat_map(|topic| {
            topic.partitions.iter().map(|asked| {
                let partition = partition(state, caller.broker, topic.name.as_str(), asked.partition_index);
                let special = SPECIAL_VERSIONS.iter().filter(|&&since| since <= call.version).count();
                let is_known = asked.timestamp >= EARLIEST - special as i64;
                let current_epoch = u32::try_from(asked.current_leader_epoch).ok().map(LeaderEpoch);
                let error = match partition {
                    _ if !is_known => ResponseError::UnsupportedVersion.code(),
                    None => ResponseError::UnknownTopicOrPartition.code(),
                    Some(_) => 0,
                };
                let topic = topic.name.clone();
                let index = asked.partition_index;
                let wanted = asked.timestamp;
                PartitionLookup {
                    topic,
                    index,
                    partition,
                    wanted,
                    current_epoch,
                    error,
                    offset: -1,
                    time: -1,
                    epoch: -1,
                }
            })
        });
        parts.collect()
    });
    let answers = caller.ask(call.guest, |_| {
        let asked = parts.iter().filter(|part| part.error == 0);
        let fetcher = if request.isolation_level == 1 { Fetcher::ReadCommitted } else { Fetcher::Consumer };
        let request = |part: &PartitionLookup| {
            Some(Message::ListOffsetsRequest(wire::ListOffsetsRequest {
                fetcher,
                partition: part.partition?,
                current_leader_epoch: part.current_epoch,
                offset: part.spec(calendar),
            }))
        };
        asked.filter_map(request).collect()
    })?;
    // Responses arrive in request order.
    for (part, answer) in parts.iter_mut().filter(|part| part.error == 0).zip(answers) {
        let Message::ListOffsetsResponse(answer) = answer else { continue };
        part.error = code(answer.error);
        if part.error != 0 {
            continue;
        }
        caller.cluster.with(|state| part.resolve(state, caller.broker, &answer));
    }
    let about = parts.iter().map(PartitionLookup::show).collect::<Vec<_>>().join(", ");
    write(&build_response(parts, call.version), call.version, about)
}

/// Builds the response, grouped by topic in request order.
fn build_response(parts: Vec<PartitionLookup>, version: i16) -> ListOffsetsResponse {
    let mut topics: Vec<ListOffsetsTopicResponse> = Vec::new();
    for part in parts {
        let answer = ListOffsetsPartitionResponse::default()
            .with_partition_index(part.index)
            .with_error_code(part.error)
            .with_timestamp(part.time)
            .with_offset(part.offset);
        let answer =
            if version < LEADER_EPOCH_VERSION { answer } else { answer.with_leader_epoch(part.epoch) };
        match topics.last_mut().filter(|last| last.name == part.topic) {
            Some(last) => last.partitions.push(answer),
            None => topics.push(
                ListOffsetsTopicResponse::default().with_name(part.topic).with_partitions(vec![answer]),
            ),
        }
    }
    ListOffsetsResponse::default().with_topics(topics)
}

impl PartitionLookup {
    fn spec(&self, calendar: Calendar) -> OffsetSpec {
        match self.wanted {
            LATEST => OffsetSpec::Latest,
            MAX_TIMESTAMP => OffsetSpec::MaxTimestamp,
            EARLIEST_LOCAL => OffsetSpec::EarliestLocal,
            ..0 => OffsetSpec::Earliest,
            time => OffsetSpec::At(calendar.timestamp(time)),
        }
    }

    /// Applies the leader's response, and adds the leader epoch of the offset.
    fn resolve(&mut self, state: &State, broker: NodeId, response: &wire::ListOffsetsResponse) {
        let leader = state.broker(broker).zip(self.partition);
        let replica = leader.and_then(|(process, id)| process.replicas.disk.replicas.get(&id));
        let tiered = || {
            let (process, id) = leader?;
            process.image.log_config(id.topic, &state.history.genesis().settings).local.and(replica)
        };
        let found = match self.wanted {
            LATEST_TIERED => tiered().and_then(|log| uploaded(log).0.checked_sub(1)).map(Offset),
            EARLIEST_PENDING_UPLOAD => tiered().and_then(first_pending_upload),
            _ => response.found(),
        };
        let Some(offset) = found else { return };
        self.offset = offset.0 as i64;
        self.time = state.calendar.unix(response.timestamp);
        // The epoch cache also covers the records that are only in the remote tier.
        let written = replica.and_then(|replica| match replica.log.get(offset) {
            None if offset < replica.log.start() => replica.epochs.epoch_at(offset),
            entry => entry.map(|entry| entry.epoch),
        });
        let present = leader.and_then(|(process, id)| process.replicas.partition(id));
        let present =
            if self.wanted == LATEST_TIERED { None } else { present.map(|known| known.leader_epoch) };
        self.epoch = written.or(present).map_or(-1, |epoch| epoch.0 as i32);
    }

    fn show(&self) -> String {
        let what = match self.error {
            0 => format!("offset {}", self.offset),
            error => format!("error {error}"),
        };
        format!("{}-{}: {what}", self.topic.as_str(), self.index)
    }
}

/// The offset before which the leader knows its log to be uploaded.
fn uploaded(log: &ReplicaLog) -> Offset {
    log.tiering.as_ref().map(|tiering| tiering.uploaded).unwrap_or_default()
}

/// `None` while a restarted leader has remote segments, but has not yet found out how many.
fn first_pending_upload(log: &ReplicaLog) -> Option<Offset> {
    (uploaded(log) > Offset(0) || log.log_start() == log.log.start())
        .then(|| uploaded(log).max(log.log_start()))
}
