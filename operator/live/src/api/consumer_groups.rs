//! The KIP-848 group protocol (`group.protocol=consumer`): ConsumerGroupHeartbeat and ConsumerGroupDescribe.
//!
//! A member subscribes by topic name or regular expression, but the simulation uses topic ids. When a matching topic is
//! created, the updated subscription is added to the member's next heartbeat.
//! Source: `KafkaApis.handleConsumerGroupHeartbeat`, `handleConsumerGroupDescribe`,
//! `GroupCoordinatorService.throwIfConsumerGroupHeartbeatRequestIsInvalid`.
//!
//! Left out: racks.

use super::classic_groups::{MemberIds, Sender, Subscription};
use super::pattern::Pattern;
use super::topics::{name, partition_of, uuid};
use super::{Answer, Call, Caller, code, read, text, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::consumer_group_describe_response::{
    Assignment as Described, DescribedGroup, Member as DescribedMember,
    TopicPartitions as DescribedPartitions,
};
use kafka_protocol::messages::consumer_group_heartbeat_response::{Assignment, TopicPartitions};
use kafka_protocol::messages::{
    ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse, ConsumerGroupHeartbeatRequest,
    ConsumerGroupHeartbeatResponse, GroupId,
};
use kafka_protocol::protocol::StrBytes;
use kraftscope_core::group::coordinator::groups::{Group, Members};
use kraftscope_core::group::reconcile::Member;
use kraftscope_core::id::{Text, TopicId, TopicPartition};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{self, GroupMessage, MemberEpoch, ServerAssignor};

/// Validates a heartbeat before it reaches the coordinator. Returns the error code and message if it is invalid.
fn refusal(request: &ConsumerGroupHeartbeatRequest, version: i16) -> Option<(i16, &'static str)> {
    let joins = request.member_epoch == 0;
    let known = |assignor: &StrBytes| matches!(assignor.as_str(), "uniform" | "range");
    Some(match () {
        () if request.member_id.is_empty() && (version > 0 || !joins) => {
            (ResponseError::InvalidRequest.code(), "MemberId can't be empty.")
        }
        () if request.member_epoch < -2 => (
            ResponseError::InvalidRequest.code(),
            "MemberEpoch must be -2, -1, 0 or the member's current epoch.",
        ),
        () if request.member_epoch == -2 && request.instance_id.is_none() => {
            (ResponseError::InvalidRequest.code(), "InstanceId can't be null.")
        }
        () if request
            .subscribed_topic_regex
            .as_ref()
            .is_some_and(|regex| Pattern::parse(regex).is_none()) =>
        {
            (
                ResponseError::InvalidRegularExpression.code(),
                "SubscribedTopicRegex is not a valid regular expression, or is not supported.",
            )
        }
        () if joins && request.rebalance_timeout_ms == -1 => {
            (ResponseError::InvalidRequest.code(), "RebalanceTimeoutMs must be provided in first request.")
        }
        () if joins && request.topic_partitions.as_ref().is_none_or(|owned| !owned.is_empty()) => {
            (ResponseError::InvalidRequest.code(), "TopicPartitions must be empty when (re-)joining.")
        }
        () if joins
            && request.subscribed_topic_names.is_none()
            && request.subscribed_topic_regex.is_none() =>
        {
            let why =
                "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.";
            (ResponseError::InvalidRequest.code(), why)
        }
        () if request.server_assignor.as_ref().is_some_and(|assignor| !known(assignor)) => (
            ResponseError::UnsupportedAssignor.code(),
            "ServerAssignor is not supported. Supported assignors: uniform, range.",
        ),
        () => return None,
    })
}

pub(super) fn heartbeat(caller: &Caller<'_>, call: Call) -> Answer {
    let mut request: ConsumerGroupHeartbeatRequest = read(&call)?;
    let answer = ConsumerGroupHeartbeatResponse::default();
    if let Some((error, why)) = refusal(&request, call.version) {
        let refused = answer.with_error_code(error).with_error_message(Some(text(why)));
        return write(&refused, call.version, format!("{}: {why}", request.group_id.as_str()));
    }
    if request.member_id.is_empty() {
        // In version 0, the coordinator generates the member id.
        let number = caller.cluster.with(|state| state.history.sim().next_call());
        request.member_id = text(&format!("member-{}", number.0));
    }
    let ids = MemberIds(request.group_id.as_str(), request.member_id.as_str(), request.instance_id.as_ref());
    let told = caller.ask_group(&call, ids, |state, sender| {
        state.group_data.set_client_id((sender.group, sender.member), &call.client);
        GroupMessage::ConsumerGroupHeartbeatRequest(convert(caller, state, sender, &request))
    })?;
    let Some(GroupMessage::ConsumerGroupHeartbeatResponse(told)) = told else {
        let refused = answer.with_error_code(ResponseError::InvalidGroupId.code());
        return write(&refused, call.version, "invalid group, member or instance id".into());
    };
    let epoch = match told.epoch {
        MemberEpoch::At(epoch) => epoch as i32,
        MemberEpoch::Leave => -1,
        MemberEpoch::LeaveStatic => -2,
    };
    let about = format!("{} {}: {} epoch {epoch}", ids.0, ids.1, told.error.name());
    let owns = told.assignment.as_ref().map(|owns| format!(", {} partitions", owns.len()));
    let answer = answer
        .with_error_code(code(told.error))
        .with_member_id(Some(request.member_id.clone()))
        .with_member_epoch(epoch)
        .with_heartbeat_interval_ms((told.heartbeat_interval.0 / 1000) as i32)
        .with_assignment(told.assignment.as_deref().map(assignment));
    write(&answer, call.version, about + &owns.unwrap_or_default())
}

/// Converts a heartbeat to the simulation's request.
fn convert(
    caller: &Caller<'_>,
    state: &mut State,
    Sender { group, member, instance }: Sender,
    request: &ConsumerGroupHeartbeatRequest,
) -> wire::ConsumerGroupHeartbeatRequest {
    let who = (group, member);
    let epoch = match request.member_epoch {
        -1 => MemberEpoch::Leave,
        -2 => MemberEpoch::LeaveStatic,
        epoch => MemberEpoch::At(epoch as u32),
    };
    let topics = match epoch {
        MemberEpoch::At(_) => subscribed(caller, state, who, request),
        MemberEpoch::Leave | MemberEpoch::LeaveStatic => {
            state.group_data.forget(who);
            None
        }
    };
    let owned = request.topic_partitions.as_ref().map(|owned| {
        let each = owned.iter().flat_map(|topic| {
            let known = |&index| partition_of(state, caller.broker, topic.topic_id, index);
            topic.partitions.iter().filter_map(known).collect::<Vec<_>>()
        });
        each.collect()
    });
    let assignor = request.server_assignor.as_ref().map(|assignor| match assignor.as_str() {
        "range" => ServerAssignor::Range,
        _ => ServerAssignor::Uniform,
    });
    let rebalance_timeout = u64::try_from(request.rebalance_timeout_ms).ok().map(Span::millis);
    wire::ConsumerGroupHeartbeatRequest {
        group,
        member,
        epoch,
        instance,
        rebalance_timeout,
        topics,
        assignor,
        owned,
    }
}

/// The member's subscribed topics, if the request includes a subscription or the matching topics have changed.
fn subscribed(
    caller: &Caller<'_>,
    state: &mut State,
    who: (Text, Text),
    request: &ConsumerGroupHeartbeatRequest,
) -> Option<Vec<TopicId>> {
    let before = state.group_data.subscribed.remove(&who);
    let names = &request.subscribed_topic_names;
    let pattern = &request.subscribed_topic_regex;
    let says = names.is_some() || pattern.is_some();
    if before.is_none() && !says {
        return None;
    }
    let before = before.unwrap_or_default();
    let names = match names {
        Some(names) => names.iter().map(|name| name.0.clone()).collect(),
        None => before.names,
    };
    let pattern = pattern.clone().unwrap_or(before.pattern);
    let covers = if pattern.is_empty() { None } else { Pattern::parse(&pattern) };
    let is_wanted = |name: &str| {
        names.iter().any(|one| one.as_str() == name)
            || covers.as_ref().is_some_and(|cover| cover.matches(name))
    };
    let image = state.broker(caller.broker).map(|broker| &broker.image);
    let all = image.into_iter().flat_map(|image| &image.topics);
    let wanted = all.filter(|(_, topic)| is_wanted(topic.name.as_str()));
    let topics: Vec<TopicId> = wanted.map(|(&id, _)| id).collect();
    let changed = topics != before.topics;
    state.group_data.subscribed.insert(who, Subscription { names, pattern, topics: topics.clone() });
    (says || changed).then_some(topics)
}

/// Groups partitions by topic.
fn by_topic(partitions: &[TopicPartition]) -> Vec<(TopicId, Vec<i32>)> {
    let each = partitions.chunk_by(|one, next| one.topic == next.topic).map(|run| {
        let numbers = run.iter().map(|partition| i32::from(partition.partition)).collect();
        (run[0].topic, numbers)
    });
    each.collect()
}

fn assignment(partitions: &[TopicPartition]) -> Assignment {
    let topics = by_topic(partitions).into_iter().map(|(topic, numbers)| {
        TopicPartitions::default().with_topic_id(uuid(topic)).with_partitions(numbers)
    });
    Assignment::default().with_topic_partitions(topics.collect())
}

pub(super) fn describe(caller: &Caller<'_>, call: Call) -> Answer {
    let request: ConsumerGroupDescribeRequest = read(&call)?;
    let groups: Vec<DescribedGroup> = caller
        .cluster
        .with(|state| request.group_ids.iter().map(|group| describe_one(caller, state, group)).collect());
    let show = |group: &DescribedGroup| match group.error_code {
        0 => format!("{}: {}", group.group_id.as_str(), group.group_state),
        error => format!("{}: error {error}", group.group_id.as_str()),
    };
    let about = groups.iter().map(show).collect::<Vec<_>>().join(", ");
    write(&ConsumerGroupDescribeResponse::default().with_groups(groups), call.version, about)
}

fn describe_one(caller: &Caller<'_>, state: &mut State, id: &GroupId) -> DescribedGroup {
    let answer = DescribedGroup::default().with_group_id(id.clone());
    let Some(named) = state.name(id.as_str()) else {
        return answer.with_error_code(ResponseError::InvalidGroupId.code());
    };
    let group = match state.group(caller.broker, named) {
        Err(error) => return answer.with_error_code(code(error)),
        Ok(Some(Group { members: Members::Consumer(group), .. })) => group,
        Ok(other) => {
            // For a classic group, this error makes the tools fall back to DescribeGroups.
            let what = if other.is_some() { "is not a consumer group" } else { "not found" };
            let why = format!("Group {} {what}.", id.as_str());
            return answer
                .with_error_code(ResponseError::GroupIdNotFound.code())
                .with_error_message(Some(text(&why)));
        }
    };
    let share = |partitions: &[TopicPartition]| {
        let topics = by_topic(partitions).into_iter().map(|(topic, numbers)| {
            DescribedPartitions::default()
                .with_topic_id(uuid(topic))
                .with_topic_name(name(state, caller.broker, topic).unwrap_or_default())
                .with_partitions(numbers)
        });
        Described::default().with_topic_partitions(topics.collect())
    };
    let pattern = |who: (Text, Text)| {
        let said = state.group_data.subscribed.get(&who).map(|said| said.pattern.clone());
        said.filter(|pattern| !pattern.is_empty())
    };
    let members = group.members.iter().map(|(id, member): (&Text, &Member)| {
        let topics = member.topics.iter().filter_map(|&topic| name(state, caller.broker, topic));
        DescribedMember::default()
            .with_member_id(text(id.as_str()))
            .with_instance_id(member.instance.map(|instance| text(instance.as_str())))
            .with_member_epoch(if member.away { -2 } else { member.epoch as i32 })
            .with_client_id(state.group_data.client((named, *id)))
            .with_client_host(text("/127.0.0.1"))
            .with_subscribed_topic_names(topics.collect())
            .with_subscribed_topic_regex(pattern((named, *id)))
            .with_assignment(share(&member.assigned))
            .with_target_assignment(share(group.target.get(id).map_or(&[], Vec::as_slice)))
            // 1 is the consumer protocol.
            .with_member_type(1)
    });
    let range = group.members.values().any(|member| member.assignor == Some(ServerAssignor::Range));
    answer
        .with_group_state(text(group.state().name()))
        .with_group_epoch(group.epoch as i32)
        .with_assignment_epoch(group.target_epoch as i32)
        .with_assignor_name(text(if range { "range" } else { "uniform" }))
        .with_members(members.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: GroupCoordinatorServiceTest.testConsumerHeartbeatRequestValidation.
    #[test]
    fn invalid_heartbeats_are_rejected_before_reaching_the_coordinator() {
        let joins = ConsumerGroupHeartbeatRequest::default()
            .with_member_id(text("3XkaQ"))
            .with_rebalance_timeout_ms(45_000)
            .with_subscribed_topic_names(Some(Vec::new()))
            .with_topic_partitions(Some(Vec::new()));
        let error = |request: &ConsumerGroupHeartbeatRequest, version| {
            refusal(request, version).map(|(error, _)| error)
        };
        assert_eq!(error(&joins, 1), None);
        let nameless = joins.clone().with_member_id(text(""));
        assert_eq!(
            (error(&nameless, 0), error(&nameless, 1)),
            (None, Some(ResponseError::InvalidRequest.code()))
        );
        assert_eq!(
            error(&joins.clone().with_topic_partitions(None), 1),
            Some(ResponseError::InvalidRequest.code())
        );
        assert_eq!(
            error(&joins.clone().with_member_epoch(-2), 1),
            Some(ResponseError::InvalidRequest.code())
        );
        let other = joins.with_server_assignor(Some(text("mine")));
        assert_eq!(error(&other, 1), Some(ResponseError::UnsupportedAssignor.code()));
    }
}
