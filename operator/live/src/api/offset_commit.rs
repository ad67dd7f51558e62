//! OffsetCommit: stores a group's offsets, each with its leader epoch and metadata.
//!
//! A member of a KIP-848 group includes its epoch, and a stale epoch is rejected.
//! Source: `KafkaApis.handleOffsetCommitRequest`, `OffsetMetadataManager.commitOffset`.

use super::classic_groups::{MemberIds, Sender};
use super::{Answer, Call, Caller, code, partition, read, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::offset_commit_response::{
    OffsetCommitResponsePartition, OffsetCommitResponseTopic,
};
use kafka_protocol::messages::{OffsetCommitRequest, OffsetCommitResponse, TopicName};
use kafka_protocol::protocol::StrBytes;
use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::wire::{self, GroupMessage};

/// One partition of a commit.
pub(super) struct CommitEntry<'a> {
    topic: &'a TopicName,
    index: i32,
    /// The next offset to read.
    offset: i64,
    leader_epoch: i32,
    metadata: &'a str,
    /// The reason why the entry was not passed to the coordinator, or 0.
    error: i16,
}

impl<'a> CommitEntry<'a> {
    pub(super) fn new(
        (topic, index): (&'a TopicName, i32),
        offset: i64,
        leader_epoch: i32,
        metadata: Option<&'a StrBytes>,
    ) -> CommitEntry<'a> {
        let metadata = metadata.map_or("", StrBytes::as_str);
        CommitEntry { topic, index, offset, leader_epoch, metadata, error: 0 }
    }

    /// The entry's error code if the coordinator returned `error` for the whole request.
    pub(super) const fn error(&self, error: i16) -> i16 {
        if error == 0 || self.error == ResponseError::UnknownTopicOrPartition.code() {
            self.error
        } else {
            error
        }
    }
}

// OffsetCommit and TxnOffsetCommit have the same topics and partitions, but `kafka-protocol` generates unrelated types
// for them, so the code that they share is in two macros.

/// The entries of a request, in order.
macro_rules! commit_entries {
    ($request:ident) => {{
        let entries = $request.topics.iter().flat_map(|topic| {
            topic.partitions.iter().map(|it| {
                $crate::api::offset_commit::CommitEntry::new(
                    (&topic.name, it.partition_index),
                    it.committed_offset,
                    it.committed_leader_epoch,
                    it.committed_metadata.as_ref(),
                )
            })
        });
        entries.collect::<Vec<_>>()
    }};
}

/// The topics of the response to a request, given its entries and the coordinator's error code.
macro_rules! commit_results {
    ($request:ident, $entries:ident, $error:ident, $topic:ty, $partition:ty) => {{
        let mut errors = $entries.iter().map(|entry| entry.error($error));
        let topics = $request.topics.iter().map(|topic| {
            let partitions = topic.partitions.iter().map(|it| {
                <$partition>::default()
                    .with_partition_index(it.partition_index)
                    .with_error_code(errors.next().unwrap_or($error))
            });
            <$topic>::default().with_name(topic.name.clone()).with_partitions(partitions.collect())
        });
        topics.collect::<Vec<_>>()
    }};
}

pub(super) use {commit_entries, commit_results};

/// Builds the simulation's request from the valid entries, and marks the others.
pub(super) fn convert(
    caller: &Caller<'_>,
    state: &mut State,
    (Sender { group, member, instance }, generation): (Sender, i32),
    entries: &mut [CommitEntry<'_>],
) -> wire::OffsetCommitRequest {
    let generation = u32::try_from(generation).ok();
    let mut commit = wire::OffsetCommitRequest { group, generation, member, instance, ..Default::default() };
    for entry in entries {
        let Some(at) = partition(state, caller.broker, entry.topic.as_str(), entry.index) else {
            entry.error = ResponseError::UnknownTopicOrPartition.code();
            continue;
        };
        let metadata = Some(entry.metadata).filter(|metadata| !metadata.is_empty());
        match metadata.map(|metadata| state.group_data.commit_metadata.insert(metadata)) {
            Some(None) => {
                entry.error = ResponseError::OffsetMetadataTooLarge.code();
                continue;
            }
            Some(Some(id)) => commit.metadata.insert(at, id),
            // If a partition is repeated, its last entry wins.
            None => commit.metadata.remove(&at),
        };
        match u32::try_from(entry.leader_epoch) {
            Ok(epoch) => commit.epochs.insert(at, LeaderEpoch(epoch)),
            Err(_) => commit.epochs.remove(&at),
        };
        commit.offsets.push((at, Offset(entry.offset.max(0) as u64)));
    }
    commit
}

/// Formats a commit for the request log.
pub(super) fn show(entries: &[CommitEntry<'_>]) -> String {
    let each =
        entries.iter().map(|entry| format!("{}-{}: {}", entry.topic.as_str(), entry.index, entry.offset));
    each.collect::<Vec<_>>().join(", ")
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: OffsetCommitRequest = read(&call)?;
    let instance = request.group_instance_id.as_ref();
    let ids = MemberIds(request.group_id.as_str(), request.member_id.as_str(), instance);
    let mut entries = commit_entries!(request);
    let answer = caller.ask_group(&call, ids, |state, sender| {
        let sender = (sender, request.generation_id_or_member_epoch);
        GroupMessage::OffsetCommitRequest(convert(caller, state, sender, &mut entries))
    })?;
    let (error, word) = match answer {
        Some(GroupMessage::OffsetCommitResponse(error)) => (code(error), error.name()),
        _ => (ResponseError::InvalidGroupId.code(), "INVALID_GROUP_ID"),
    };
    let topics =
        commit_results!(request, entries, error, OffsetCommitResponseTopic, OffsetCommitResponsePartition);
    let about = format!("{}: {word} {}", ids.0, show(&entries));
    write(&OffsetCommitResponse::default().with_topics(topics), call.version, about)
}
