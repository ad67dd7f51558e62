//! OffsetFetch: returns a group's committed offsets, each with its leader epoch and metadata.
//!
//! A member of a KIP-848 group includes its epoch, and a stale epoch is rejected.
//! Source: `KafkaApis.handleOffsetFetchRequest`, `OffsetMetadataManager.fetchOffsets`.

use super::classic_groups::MemberIds;
use super::{Answer, Call, Caller, code, partition, read, text, write};
use crate::cluster::State;
use crate::frame::Disconnect;
use kafka_protocol::messages::offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopics};
use kafka_protocol::messages::offset_fetch_response::{
    OffsetFetchResponseGroup, OffsetFetchResponsePartition, OffsetFetchResponsePartitions,
    OffsetFetchResponseTopic, OffsetFetchResponseTopics,
};
use kafka_protocol::messages::{OffsetFetchRequest, OffsetFetchResponse, TopicName};
use kraftscope_core::id::TopicPartition;
use kraftscope_core::wire::{self, ErrorCode, GroupMessage};

/// The first version in which a request can query several groups, each with its own error code.
const BATCHED_VERSION: i16 = 8;

/// The result for one group: its error code and the committed offset of each partition.
struct GroupOffsets {
    error: i16,
    partitions: Vec<(TopicName, OffsetFetchResponsePartitions)>,
    about: String,
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: OffsetFetchRequest = read(&call)?;
    let one = || {
        let topics = request.topics.as_ref().map(|topics| {
            let same = topics.iter().map(|topic| {
                OffsetFetchRequestTopics::default()
                    .with_name(topic.name.clone())
                    .with_partition_indexes(topic.partition_indexes.clone())
            });
            same.collect()
        });
        OffsetFetchRequestGroup::default().with_group_id(request.group_id.clone()).with_topics(topics)
    };
    let many = call.version >= BATCHED_VERSION;
    let groups = if many { request.groups.clone() } else { vec![one()] };
    let mut found = Vec::new();
    for group in &groups {
        found.push(fetch_one(caller, &call, group)?);
    }
    let about = found.iter().map(|found| found.about.as_str()).collect::<Vec<_>>().join("; ");
    let answer = OffsetFetchResponse::default();
    let answer = if many {
        let each = groups.iter().zip(found).map(|(group, found)| {
            let answer = OffsetFetchResponseGroup::default().with_group_id(group.group_id.clone());
            answer.with_error_code(found.error).with_topics(by_topic(found))
        });
        answer.with_groups(each.collect())
    } else {
        match found.pop() {
            Some(found) => answer.with_error_code(found.error).with_topics(to_legacy_topics(by_topic(found))),
            None => answer,
        }
    };
    write(&answer, call.version, about)
}

fn fetch_one(
    caller: &Caller<'_>,
    call: &Call,
    group: &OffsetFetchRequestGroup,
) -> Result<GroupOffsets, Disconnect> {
    let name = group.group_id.as_str();
    let member = group.member_id.as_ref().map_or("", |member| member.as_str());
    let epoch = if member.is_empty() { None } else { u32::try_from(group.member_epoch).ok() };
    let mut asked: Vec<(TopicName, i32, Option<TopicPartition>)> = Vec::new();
    let answer = caller.ask_group(call, MemberIds(name, member, None), |state, sender| {
        asked = match &group.topics {
            Some(topics) => asked_for(caller, state, topics),
            None => all_partitions(caller, state),
        };
        GroupMessage::OffsetFetchRequest(wire::OffsetFetchRequest {
            group: sender.group,
            member: epoch.map(|epoch| (sender.member, epoch)),
            partitions: asked.iter().filter_map(|(_, _, partition)| *partition).collect(),
        })
    })?;
    let found = match answer {
        Some(GroupMessage::OffsetFetchResponse(found)) => found,
        _ => wire::OffsetFetchResponse { error: ErrorCode::NotCoordinator, ..Default::default() },
    };
    let error = found.error;
    let partitions: Vec<_> = caller.cluster.look(|state| {
        let all = asked
            .into_iter()
            .map(|(topic, index, id)| (topic, committed(state, &found, id).with_partition_index(index)));
        all.filter(|(_, candidate)| candidate.committed_offset >= 0 || group.topics.is_some()).collect()
    });
    let shown = partitions.iter().filter(|(_, partition)| partition.committed_offset >= 0);
    let shown = shown.map(|(topic, entry)| {
        format!("{}-{}: {}", topic.as_str(), entry.partition_index, entry.committed_offset)
    });
    let about = format!("{name}: {} {}", error.name(), shown.collect::<Vec<_>>().join(", "));
    Ok(GroupOffsets { error: code(error), partitions, about })
}

/// The coordinator's result for one partition, which is `None` if it does not exist.
fn committed(
    state: &State,
    found: &wire::OffsetFetchResponse,
    id: Option<TopicPartition>,
) -> OffsetFetchResponsePartitions {
    let offset = found.offsets.iter().find(|(partition, _)| Some(*partition) == id).and_then(|(_, at)| *at);
    let epoch = id.and_then(|id| found.epochs.get(&id));
    let metadata = id.and_then(|id| found.metadata.get(&id));
    OffsetFetchResponsePartitions::default()
        .with_committed_offset(offset.map_or(-1, |offset| offset.0 as i64))
        .with_committed_leader_epoch(epoch.map_or(-1, |epoch| epoch.0 as i32))
        .with_metadata(Some(text(metadata.map_or("", |&id| state.group_data.commit_metadata.get(id)))))
        .with_error_code(code(found.error))
}

fn asked_for(
    caller: &Caller<'_>,
    state: &State,
    topics: &[OffsetFetchRequestTopics],
) -> Vec<(TopicName, i32, Option<TopicPartition>)> {
    let each = topics.iter().flat_map(|topic| {
        topic.partition_indexes.iter().map(|&index| {
            let known = partition(state, caller.broker, topic.name.as_str(), index);
            (topic.name.clone(), index, known)
        })
    });
    each.collect()
}

/// All partitions in the cluster, which include every partition that the group has committed an offset for.
fn all_partitions(caller: &Caller<'_>, state: &State) -> Vec<(TopicName, i32, Option<TopicPartition>)> {
    let names = state.history.names();
    let image = state.broker(caller.broker).map(|broker| &broker.image);
    let all = image.iter().flat_map(|image| image.partitions.keys());
    all.map(|&id| (TopicName(text(&names.name(id.topic))), i32::from(id.partition), Some(id))).collect()
}

fn by_topic(found: GroupOffsets) -> Vec<OffsetFetchResponseTopics> {
    let mut topics: Vec<OffsetFetchResponseTopics> = Vec::new();
    for (name, answer) in found.partitions {
        match topics.last_mut().filter(|last| last.name == name) {
            Some(last) => last.partitions.push(answer),
            None => topics
                .push(OffsetFetchResponseTopics::default().with_name(name).with_partitions(vec![answer])),
        }
    }
    topics
}

/// Converts the topics to the response format of older versions.
fn to_legacy_topics(topics: Vec<OffsetFetchResponseTopics>) -> Vec<OffsetFetchResponseTopic> {
    let topic = |topic: OffsetFetchResponseTopics| {
        let partitions = topic.partitions.into_iter().map(|partition| {
            OffsetFetchResponsePartition::default()
                .with_partition_index(partition.partition_index)
                .with_committed_offset(partition.committed_offset)
                .with_committed_leader_epoch(partition.committed_leader_epoch)
                .with_metadata(partition.metadata)
                .with_error_code(partition.error_code)
        });
        OffsetFetchResponseTopic::default().with_name(topic.name).with_partitions(partitions.collect())
    };
    topics.into_iter().map(topic).collect()
}
