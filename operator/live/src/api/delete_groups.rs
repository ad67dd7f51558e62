//! DeleteGroups: deletes groups on their coordinator.
//!
//! Source: `KafkaApis.handleDeleteGroupsRequest`.

use super::admin::deadline;
use super::{Answer, Call, Caller, read, response_error, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::delete_groups_response::DeletableGroupResult;
use kafka_protocol::messages::{DeleteGroupsRequest, DeleteGroupsResponse};
use kraftscope_core::node::Command;

/// The request has no timeout field, so the default `request.timeout.ms` applies.
const TIMEOUT_MS: i32 = 30_000;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DeleteGroupsRequest = read(&call)?;
    let until = deadline(TIMEOUT_MS);
    let results = request.groups_names.into_iter().map(|id| {
        let found = caller.cluster.with(|state| {
            let name = state.name(id.as_str()).ok_or(ResponseError::InvalidGroupId)?;
            let group = state.group(caller.broker, name).map_err(response_error)?;
            group.map(|_| name).ok_or(ResponseError::GroupIdNotFound)
        });
        let deleted = found.and_then(|name| {
            let gone = |state: &State| matches!(state.group(caller.broker, name), Ok(None));
            caller.decide(Command::DeleteGroup(name), until, gone)
        });
        DeletableGroupResult::default()
            .with_group_id(id)
            .with_error_code(deleted.err().map_or(0, |error| error.code()))
    });
    let results: Vec<DeletableGroupResult> = results.collect();
    let show = |result: &DeletableGroupResult| format!("{}: {}", result.group_id.as_str(), result.error_code);
    let about = results.iter().map(show).collect::<Vec<_>>().join(", ");
    write(&DeleteGroupsResponse::default().with_results(results), call.version, about)
}
