//! DescribeAcls, CreateAcls and DeleteAcls, as answered by a cluster without an authorizer. Such a cluster allows every
//! operation.
//!
//! Source: `AclApis`, `AuthHelper.authorizedOperations`, `AclEntry.supportedOperations`.

use super::{Answer, Call, Caller, read, text, write};
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::create_acls_response::AclCreationResult;
use kafka_protocol::messages::delete_acls_response::DeleteAclsFilterResult;
use kafka_protocol::messages::{
    CreateAclsRequest, CreateAclsResponse, DeleteAclsRequest, DeleteAclsResponse, DescribeAclsResponse,
};

const SUMMARY: &str = "SECURITY_DISABLED";
/// The broker answers DescribeAcls itself.
const BROKER_MESSAGE: &str = "No Authorizer is configured on the broker";
/// The other two requests are forwarded to the controller.
const CONTROLLER_MESSAGE: &str = "No Authorizer is configured.";

/// One bit per `AclOperation` on a topic: READ (3) to DESCRIBE (8), DESCRIBE_CONFIGS (10) and ALTER_CONFIGS (11).
pub(super) const TOPIC_OPERATIONS: i32 = 0b1101_1111_1000;
/// The same for the cluster: CREATE (5), and ALTER (7) to IDEMPOTENT_WRITE (12).
pub(super) const CLUSTER_OPERATIONS: i32 = 0b1_1111_1010_0000;

/// The value of an `authorized_operations` field, which is filled in only on request.
pub(super) const fn authorized(operations: i32, is_requested: bool) -> i32 {
    if is_requested { operations } else { i32::MIN }
}

pub(super) fn describe(_: &Caller<'_>, call: Call) -> Answer {
    let answer = DescribeAclsResponse::default()
        .with_error_code(ResponseError::SecurityDisabled.code())
        .with_error_message(Some(text(BROKER_MESSAGE)));
    write(&answer, call.version, SUMMARY.into())
}

pub(super) fn create(_: &Caller<'_>, call: Call) -> Answer {
    let request: CreateAclsRequest = read(&call)?;
    let result = AclCreationResult::default()
        .with_error_code(ResponseError::SecurityDisabled.code())
        .with_error_message(Some(text(CONTROLLER_MESSAGE)));
    let answer = CreateAclsResponse::default().with_results(vec![result; request.creations.len()]);
    write(&answer, call.version, SUMMARY.into())
}

pub(super) fn delete(_: &Caller<'_>, call: Call) -> Answer {
    let request: DeleteAclsRequest = read(&call)?;
    let result = DeleteAclsFilterResult::default()
        .with_error_code(ResponseError::SecurityDisabled.code())
        .with_error_message(Some(text(CONTROLLER_MESSAGE)));
    let answer = DeleteAclsResponse::default().with_filter_results(vec![result; request.filters.len()]);
    write(&answer, call.version, SUMMARY.into())
}
