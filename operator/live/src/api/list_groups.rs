//! ListGroups: the groups that a broker coordinates.
//!
//! It reads the current state and is not recorded in the run.
//! Source: `KafkaApis.handleListGroupsRequest`.

use super::{Answer, Call, Caller, read, text, write};
use kafka_protocol::messages::list_groups_response::ListedGroup;
use kafka_protocol::messages::{GroupId, ListGroupsRequest, ListGroupsResponse};
use kafka_protocol::protocol::StrBytes;
use kraftscope_core::group::coordinator::groups::{Group, Members};
use kraftscope_core::id::Text;

/// The state and type of a group.
fn state_and_type(group: &Group) -> (&'static str, &'static str) {
    match &group.members {
        Members::Nobody => ("Empty", "classic"),
        Members::Classic(group) => (group.state.name(), "classic"),
        Members::Consumer(group) => (group.state().name(), "consumer"),
    }
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: ListGroupsRequest = read(&call)?;
    let is_one =
        |of: &[StrBytes], name: &str| of.is_empty() || of.iter().any(|one| one.eq_ignore_ascii_case(name));
    let groups: Vec<ListedGroup> = caller.cluster.with(|state| {
        let process = state.broker(caller.broker);
        let shards = process.iter().flat_map(|process| process.groups.shards.values());
        let groups = shards.flat_map(|shard| &shard.groups);
        let group = |(name, group): (&Text, &Group)| {
            let (state, kind) = state_and_type(group);
            if !is_one(&request.states_filter, state) || !is_one(&request.types_filter, kind) {
                return None;
            }
            let listed = ListedGroup::default()
                .with_group_id(GroupId(text(name.as_str())))
                .with_protocol_type(text("consumer"));
            let listed = if call.version < 4 { listed } else { listed.with_group_state(text(state)) };
            Some(if call.version < 5 { listed } else { listed.with_group_type(text(kind)) })
        };
        groups.filter_map(group).collect()
    });
    let about = format!("{} groups", groups.len());
    write(&ListGroupsResponse::default().with_groups(groups), call.version, about)
}
