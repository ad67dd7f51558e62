//! OffsetDelete: removes a group's committed offsets for topics that it no longer subscribes to.
//!
//! The simulated coordinator decides, except about a group of another protocol type, such as Kafka Connect's: protocol
//! types are stored outside the simulation.
//! Source: `KafkaApis.handleOffsetDeleteRequest`, `ClassicGroup.validateOffsetDelete`; KIP-496.

use super::classic_groups::MemberIds;
use super::{Answer, Call, Caller, code, partition, read, write};
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::offset_delete_response::{
    OffsetDeleteResponsePartition, OffsetDeleteResponseTopic,
};
use kafka_protocol::messages::{OffsetDeleteRequest, OffsetDeleteResponse};
use kraftscope_core::id::TopicPartition;
use kraftscope_core::wire::{self, ErrorCode, GroupMessage};
use std::collections::BTreeSet;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: OffsetDeleteRequest = read(&call)?;
    let group = request.group_id.as_str();
    let refuse = |error: i16, name: &str| {
        write(
            &OffsetDeleteResponse::default().with_error_code(error),
            call.version,
            format!("{group}: {name}"),
        )
    };
    if caller.cluster.with(|state| state.has_other_protocol_type(caller.broker, group, "consumer")) {
        return refuse(code(ErrorCode::NonEmptyGroup), ErrorCode::NonEmptyGroup.name());
    }
    let mut known: Vec<Option<TopicPartition>> = Vec::new();
    let response = caller.ask_group(&call, MemberIds(group, "", None), |state, sender| {
        for topic in &request.topics {
            let indexes = topic.partitions.iter().map(|partition| partition.partition_index);
            known.extend(indexes.map(|index| partition(state, caller.broker, topic.name.as_str(), index)));
        }
        let partitions: BTreeSet<TopicPartition> = known.iter().flatten().copied().collect();
        let partitions = partitions.into_iter().collect();
        GroupMessage::OffsetDeleteRequest(wire::OffsetDeleteRequest { group: sender.group, partitions })
    })?;
    let Some(GroupMessage::OffsetDeleteResponse(response)) = response else {
        return refuse(ResponseError::InvalidGroupId.code(), "INVALID_GROUP_ID");
    };
    if !response.error.is_none() {
        return refuse(code(response.error), response.error.name());
    }
    let mut errors = known.iter().map(|partition| match partition {
        None => ResponseError::UnknownTopicOrPartition.code(),
        Some(partition) if response.subscribed.contains(partition) => {
            ResponseError::GroupSubscribedToTopic.code()
        }
        Some(_) => 0,
    });
    let mut about = Vec::new();
    let topics = request.topics.iter().map(|topic| {
        let partitions = topic.partitions.iter().zip(&mut errors).map(|(partition, error)| {
            about.push(format!(
                "{}-{} {}",
                topic.name.as_str(),
                partition.partition_index,
                super::admin::outcome(error)
            ));
            OffsetDeleteResponsePartition::default()
                .with_partition_index(partition.partition_index)
                .with_error_code(error)
        });
        OffsetDeleteResponseTopic::default()
            .with_name(topic.name.clone())
            .with_partitions(partitions.collect())
    });
    let answer = OffsetDeleteResponse::default().with_topics(topics.collect());
    write(&answer, call.version, format!("{group}: {}", about.join(", ")))
}
