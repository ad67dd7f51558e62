//! DescribeConfigs, which reads the broker's current state and is not recorded in the run.
//!
//! Source: `ConfigHelper.describeConfigs`.
//!
//! Left out: loggers, metrics and groups have no configs. `IncludeDocumentation` is ignored.

use super::admin::settings::{self, BROKER, ConfigEntry, OTHER_RESOURCE_TYPES, TOPIC};
use super::admin::{ApiError, check_name, error_fields};
use super::{Answer, Call, Caller, read, text, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::describe_configs_response::{
    DescribeConfigsResourceResult, DescribeConfigsResult, DescribeConfigsSynonym,
};
use kafka_protocol::messages::{DescribeConfigsRequest, DescribeConfigsResponse};
use kraftscope_core::id::NodeId;

/// `Errors.INVALID_REQUEST`.
const MALFORMED: &str = "This most likely occurs because of a request being malformed by the client library or the \
    message was sent to an incompatible broker. See the broker logs for more details.";

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeConfigsRequest = read(&call)?;
    let mut about = Vec::new();
    let results = request.resources.into_iter().map(|resource| {
        let found = caller.cluster.with(|state| find(state, caller.broker, &resource));
        let named = |entry: &ConfigEntry| {
            let keys = resource.configuration_keys.as_ref().filter(|keys| !keys.is_empty());
            keys.is_none_or(|keys| keys.iter().any(|key| key.as_str() == entry.name))
        };
        let configs: Vec<DescribeConfigsResourceResult> = found
            .iter()
            .flatten()
            .filter(|entry| named(entry))
            .map(|entry| to_result(entry, call.version, request.include_synonyms))
            .collect();
        about.push(format!("{}: {} settings", resource.resource_name.as_str(), configs.len()));
        let (code, why) = error_fields(found);
        DescribeConfigsResult::default()
            .with_error_code(code)
            .with_error_message(why.or(Some(text(""))))
            .with_resource_type(resource.resource_type)
            .with_resource_name(resource.resource_name)
            .with_configs(configs)
    });
    let answer = DescribeConfigsResponse::default().with_results(results.collect());
    write(&answer, call.version, about.join(", "))
}

fn to_result(entry: &ConfigEntry, version: i16, with_synonyms: bool) -> DescribeConfigsResourceResult {
    let synonym = |(name, value, source): &settings::Synonym| {
        DescribeConfigsSynonym::default()
            .with_name(text(name))
            .with_value(Some(text(value)))
            .with_source(*source as i8)
    };
    let synonyms = if with_synonyms { entry.synonyms.iter().map(synonym).collect() } else { Vec::new() };
    let answer = DescribeConfigsResourceResult::default()
        .with_name(text(&entry.name))
        .with_value(entry.value.as_deref().map(text))
        .with_read_only(entry.is_fixed)
        .with_config_source(entry.source as i8)
        .with_synonyms(synonyms);
    if version < 3 { answer } else { answer.with_config_type(entry.form as i8).with_documentation(None) }
}

fn find(
    state: &State,
    asked: NodeId,
    resource: &DescribeConfigsResource,
) -> Result<Vec<ConfigEntry>, ApiError> {
    let name = resource.resource_name.as_str();
    let Some(image) = state.broker(asked).map(|broker| &broker.image) else { return Ok(Vec::new()) };
    match resource.resource_type {
        TOPIC => {
            check_name(name)?;
            let topic = image.topic_named(name).ok_or(ResponseError::UnknownTopicOrPartition)?;
            Ok(settings::of_topic(state, image, topic))
        }
        BROKER if name.is_empty() => Ok(settings::of_all_brokers(state, image)),
        BROKER => {
            let refuse = |why: String| Err(ApiError::new(ResponseError::InvalidRequest, why));
            let own = i32::from(asked.number());
            match name.parse::<i32>() {
                Ok(id) if id == own => Ok(settings::of_broker(state, image, asked)),
                Ok(id) => {
                    refuse(format!("Unexpected broker id, expected {own} or empty string, but received {id}"))
                }
                Err(_) => refuse(format!("Broker id must be an integer, but it is: {name}")),
            }
        }
        kind if OTHER_RESOURCE_TYPES.contains(&kind) => Ok(Vec::new()),
        _ => Err(ApiError::new(ResponseError::InvalidRequest, MALFORMED)),
    }
}
