//! DescribeGroups: the state and members of classic groups.
//!
//! It reads the current state and is not recorded in the run.
//! Source: `KafkaApis.handleDescribeGroupsRequest`, `GroupMetadataManager.describeGroups`.
//!
//! Left out: client hosts. Every member is reported as connecting from this machine.

use super::{Answer, Call, Caller, code, read, text, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_groups_response::{DescribedGroup, DescribedGroupMember};
use kafka_protocol::messages::{DescribeGroupsRequest, DescribeGroupsResponse, GroupId};
use kraftscope_core::group::coordinator::groups::Members;
use kraftscope_core::id::NodeId;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeGroupsRequest = read(&call)?;
    let groups: Vec<DescribedGroup> = caller.cluster.with(|state| {
        request.groups.iter().map(|group| describe_one(state, caller.broker, (group, call.version))).collect()
    });
    let show = |group: &DescribedGroup| format!("{}: {}", group.group_id.as_str(), group.group_state);
    let about = groups.iter().map(show).collect::<Vec<_>>().join(", ");
    write(&DescribeGroupsResponse::default().with_groups(groups), call.version, about)
}

fn describe_one(state: &mut State, broker: NodeId, (id, version): (&GroupId, i16)) -> DescribedGroup {
    let answer = DescribedGroup::default().with_group_id(id.clone());
    let Some(name) = state.name(id.as_str()) else {
        return answer.with_error_code(ResponseError::InvalidGroupId.code());
    };
    let group = match state.group(broker, name) {
        Err(error) => return answer.with_error_code(code(error)),
        Ok(None) => return dead(answer, version, "not found"),
        Ok(Some(group)) => group,
    };
    let group = match &group.members {
        Members::Nobody => {
            return answer.with_protocol_type(text("consumer")).with_group_state(text("Empty"));
        }
        Members::Consumer(_) => return dead(answer, version, "is not a classic group"),
        Members::Classic(group) => group,
    };
    let members = group.members.keys().map(|&member| {
        let (metadata, assignment) = state.group_data.of((name, member), group.protocol);
        DescribedGroupMember::default()
            .with_member_id(text(member.as_str()))
            .with_client_id(state.group_data.client((name, member)))
            .with_client_host(text("/127.0.0.1"))
            .with_member_metadata(metadata.map(|(_, metadata)| metadata.clone()).unwrap_or_default())
            .with_member_assignment(assignment)
    });
    let leader = group.leader.and_then(|leader| state.group_data.of((name, leader), group.protocol).0);
    answer
        .with_protocol_type(text("consumer"))
        .with_group_state(text(group.state.name()))
        .with_protocol_data(leader.map(|(name, _)| name.clone()).unwrap_or_default())
        .with_members(members.collect())
}

/// The answer if there is no classic group with this id. Versions before 6 report no error.
fn dead(answer: DescribedGroup, version: i16, reason: &str) -> DescribedGroup {
    let message = format!("Group {} {reason}.", answer.group_id.as_str());
    let answer = answer.with_group_state(text("Dead"));
    match version {
        ..6 => answer,
        _ => answer
            .with_error_code(ResponseError::GroupIdNotFound.code())
            .with_error_message(Some(text(&message))),
    }
}
