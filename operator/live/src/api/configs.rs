//! AlterConfigs and IncrementalAlterConfigs.
//!
//! Invariant: a change either takes effect or is refused; see [`support`].
//!
//! Source: `ConfigAdminManager.preprocess`, `ConfigurationControlManager.incrementalAlterConfigs` and
//! `legacyAlterConfigs`.

use super::admin::settings::{
    self, BROKER, BROKER_LOGGER, ConfigEntry, ConfigSource, OTHER_RESOURCE_TYPES, TOPIC,
};
use super::admin::{ApiError, Resource, deadline, error_fields, support, throttles, tiering, topic_configs};
use super::{Answer, Call, Caller, read, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::incremental_alter_configs_request::AlterableConfig;
use kafka_protocol::messages::{
    AlterConfigsRequest, AlterConfigsResponse, IncrementalAlterConfigsRequest,
    IncrementalAlterConfigsResponse, alter_configs_response, incremental_alter_configs_response,
};
use kafka_protocol::protocol::StrBytes;
use kraftscope_core::id::NodeId;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::world::action::Action;
use std::collections::{BTreeMap, BTreeSet};

/// `AlterConfigOp.OpType`.
const SET: i8 = 0;
const DELETE: i8 = 1;
const APPEND: i8 = 2;
const SUBTRACT: i8 = 3;
/// The maximum time to wait for the broker to see a change, in milliseconds.
const PROPAGATION_TIMEOUT_MS: i32 = 5000;
/// The longest key or value, which must fit a string in the oldest versions of DescribeConfigs.
const MAX_CONFIG_BYTES: usize = i16::MAX as usize;

/// The changes that a request makes to one resource.
struct Alteration {
    kind: i8,
    name: StrBytes,
    operations: Vec<AlterableConfig>,
    /// Whether the configs that are not named are removed, as in AlterConfigs.
    replaces: bool,
}

/// The configs to set. A value of `None` removes the config.
type Changes = BTreeMap<String, Option<String>>;

pub(super) fn alter(caller: &Caller<'_>, call: Call) -> Answer {
    let request: AlterConfigsRequest = read(&call)?;
    let alterations = request.resources.into_iter().map(|resource| {
        let configs = resource.configs.into_iter();
        let set =
            configs.map(|config| AlterableConfig::default().with_name(config.name).with_value(config.value));
        let kind = resource.resource_type;
        let name = resource.resource_name;
        Alteration { kind, name, operations: set.collect(), replaces: true }
    });
    let (responses, about) =
        alter_all(caller, alterations.collect(), request.validate_only, |resource, code, why| {
            alter_configs_response::AlterConfigsResourceResponse::default()
                .with_error_code(code)
                .with_error_message(why)
                .with_resource_type(resource.kind)
                .with_resource_name(resource.name.clone())
        });
    write(&AlterConfigsResponse::default().with_responses(responses), call.version, about)
}

pub(super) fn alter_incrementally(caller: &Caller<'_>, call: Call) -> Answer {
    let request: IncrementalAlterConfigsRequest = read(&call)?;
    let alterations = request.resources.into_iter().map(|resource| {
        let kind = resource.resource_type;
        let name = resource.resource_name;
        Alteration { kind, name, operations: resource.configs, replaces: false }
    });
    let (responses, about) =
        alter_all(caller, alterations.collect(), request.validate_only, |resource, code, why| {
            incremental_alter_configs_response::AlterConfigsResourceResponse::default()
                .with_error_code(code)
                .with_error_message(why)
                .with_resource_type(resource.kind)
                .with_resource_name(resource.name.clone())
        });
    write(&IncrementalAlterConfigsResponse::default().with_responses(responses), call.version, about)
}

/// Alters each resource, and returns the responses that `respond` builds and a summary for the request log.
fn alter_all<R>(
    caller: &Caller<'_>,
    alterations: Vec<Alteration>,
    validate_only: bool,
    respond: impl Fn(&Alteration, i16, Option<StrBytes>) -> R,
) -> (Vec<R>, String) {
    let mut seen = BTreeSet::new();
    let all = alterations.iter().map(|alteration| (alteration.kind, alteration.name.as_str()));
    let repeated: BTreeSet<Resource<'_>> = all.filter(|&resource| !seen.insert(resource)).collect();
    let mut responses = Vec::new();
    let mut about = Vec::new();
    for alteration in &alterations {
        let name = alteration.name.as_str();
        let (code, why) = error_fields(if repeated.contains(&(alteration.kind, name)) {
            Err(ApiError::new(ResponseError::InvalidRequest, "Each resource must appear at most once."))
        } else {
            alter_one(caller, alteration, validate_only)
        });
        about.push(format!("{name}: {} settings, error {code}", alteration.operations.len()));
        responses.push(respond(alteration, code, why));
    }
    (responses, about.join(", "))
}

/// Applies all changes to a resource or none, and waits until this broker sees them.
fn alter_one(caller: &Caller<'_>, alteration: &Alteration, validate_only: bool) -> Result<(), ApiError> {
    check_operations(&alteration.operations)?;
    let kind = alteration.kind;
    let name = alteration.name.as_str();
    let changes = caller.cluster.with(|state| {
        let changes = match kind {
            TOPIC => of_topic(state, caller.broker, alteration)?,
            BROKER => of_broker(state, caller.broker, alteration)?,
            _ if OTHER_RESOURCE_TYPES.contains(&kind) && !(alteration.replaces && kind == BROKER_LOGGER) => {
                if alteration.operations.iter().any(|operation| operation.config_operation != DELETE) {
                    let what = "the configs of groups, loggers and client metrics";
                    return Err(support::refusal(what, "Only topics and brokers have configs here."));
                }
                Changes::new()
            }
            _ => {
                return Err(ApiError::new(
                    ResponseError::InvalidRequest,
                    format!("Unknown resource type {kind}"),
                ));
            }
        };
        let mut ordered = changes.iter().map(|(key, value)| (key.as_str(), value.as_deref())).collect();
        if kind == TOPIC {
            let image = state.broker(caller.broker).map(|broker| &broker.image);
            let topic = image.and_then(|image| image.topics.get(&image.topic_named(name)?));
            let logs = topic.map(|topic| topic.logs).unwrap_or_default();
            ordered = tiering::checked_order(&state.history.genesis().settings, logs, ordered)?;
        }
        let throttling = check_support(state, (kind, name), &ordered)?;
        if !validate_only {
            apply(state, (kind, name), &ordered, throttling)?;
        }
        Ok(changes)
    })?;
    if kind == TOPIC && !validate_only {
        let are_known = |state: &mut State| {
            let mut changes = changes.iter();
            changes
                .all(|(key, value)| is_known(state, caller.broker, name, (key, value.as_deref())))
                .then_some(())
        };
        caller
            .cluster
            .wait(deadline(PROPAGATION_TIMEOUT_MS), are_known)
            .ok_or(ResponseError::RequestTimedOut)?;
    }
    Ok(())
}

/// The checks that apply to every type of resource.
fn check_operations(operations: &[AlterableConfig]) -> Result<(), ApiError> {
    let mut keys = BTreeSet::new();
    if !operations.iter().all(|operation| keys.insert(operation.name.as_str())) {
        return Err(ApiError::new(ResponseError::InvalidRequest, "Error due to duplicate config keys"));
    }
    let nulls = operations
        .iter()
        .filter(|operation| operation.config_operation != DELETE && operation.value.is_none());
    let nulls: Vec<&str> = nulls.map(|operation| operation.name.as_str()).collect();
    if !nulls.is_empty() {
        return Err(ApiError::new(
            ResponseError::InvalidRequest,
            format!("Null value not supported for : {}", nulls.join(", ")),
        ));
    }
    if let Some(unknown) =
        operations.iter().find(|operation| !(SET..=SUBTRACT).contains(&operation.config_operation))
    {
        let why = format!("Unknown operations type {}", unknown.config_operation);
        return Err(ApiError::new(ResponseError::InvalidRequest, why));
    }
    let mut texts = operations.iter().flat_map(|operation| operation.value.iter().chain([&operation.name]));
    texts.try_for_each(|text| check_length(text))
}

/// Rejects a key or value that is too long.
pub(super) fn check_length(text: &str) -> Result<(), ApiError> {
    if text.len() <= MAX_CONFIG_BYTES {
        return Ok(());
    }
    let why = format!(
        "The configuration value cannot be added because it exceeds the maximum value size of {MAX_CONFIG_BYTES} bytes."
    );
    Err(ApiError::new(ResponseError::InvalidConfig, why))
}

/// Checks that valid changes would take effect. Returns the actions for the throttles among them.
pub(super) fn check_support(
    state: &State,
    resource: Resource<'_>,
    changes: &[tiering::Change<'_>],
) -> Result<Vec<Action>, ApiError> {
    if resource.0 == TOPIC {
        for &(key, value) in changes {
            value.map_or(Ok(()), |value| support::check_topic(key, value))?;
        }
    }
    throttles::actions(state, resource, changes)
}

/// Applies changes that [`check_support`] has accepted, with the actions that it has returned.
pub(super) fn apply(
    state: &mut State,
    resource: Resource<'_>,
    changes: &[tiering::Change<'_>],
    throttling: Vec<Action>,
) -> Result<(), ApiError> {
    let unavailable = |why| ApiError::new(ResponseError::BrokerNotAvailable, why);
    for &(key, value) in changes {
        if resource.0 == TOPIC && settings::simulated(key).is_some() {
            configure(state, resource.1, key, value).map_err(unavailable)?;
        } else {
            state.stored_configs.set(resource, key, value);
        }
    }
    throttling.into_iter().try_for_each(|action| state.act(action)).map_err(unavailable)
}

/// Sets a simulated topic config, or removes it if `value` is `None`.
fn configure(state: &mut State, topic: &str, key: &str, value: Option<&str>) -> Result<(), String> {
    state.act_line(&support::script_line(topic, key, value))?;
    let is_rounded = |value: &str| {
        let held = settings::simulated(key).and_then(|config| {
            Some(config.show(config.read(&settings::to_simulated_value(key, value)).ok()?))
        });
        let is_same = |held: String| {
            held == value.trim() || (held.contains('.') && held.parse::<f64>() == value.trim().parse())
        };
        value.trim().parse::<f64>().is_ok() && !held.is_some_and(is_same)
    };
    let written = match value {
        // A client reads back the number that it set, even if the simulation holds only the nearest one.
        Some(value) if is_rounded(value) => Some(value.trim().to_owned()),
        // The same goes for the order of a list.
        Some(value) if topic_configs::is_list(key) && !topic_configs::items(value).is_sorted() => {
            Some(topic_configs::items(value).join(","))
        }
        _ => None,
    };
    state.stored_configs.set((TOPIC, topic), key, written.as_deref());
    Ok(())
}

/// Whether this broker's metadata has the topic config's new value. Always true for configs that are not simulated.
pub(super) fn is_known(
    state: &State,
    asked: NodeId,
    topic: &str,
    (key, value): (&str, Option<&str>),
) -> bool {
    let image = state.broker(asked).map(|broker| &broker.image);
    let found = image.and_then(|image| image.topics.get(&image.topic_named(topic)?));
    settings::simulated(key).zip(found).is_none_or(|(key, found)| {
        let Some(value) = value else { return found.config(key).is_none() };
        let wanted = key.read(&settings::to_simulated_value(key.names().0, value)).ok();
        wanted.is_none() || found.config(key) == wanted
    })
}

/// Validates the changes to a topic and computes the resulting values.
fn of_topic(state: &State, asked: NodeId, alteration: &Alteration) -> Result<Changes, ApiError> {
    let name = alteration.name.as_str();
    let image = state.broker(asked).map(|broker| &broker.image);
    let found = image.and_then(|image| Some((image, image.topic_named(name)?)));
    let Some((image, topic)) = found else {
        return Err(ApiError::new(
            ResponseError::UnknownTopicOrPartition,
            format!("The topic '{name}' does not exist."),
        ));
    };
    let present = settings::of_topic(state, image, topic);
    let entry = |key: &str| present.iter().find(|entry| entry.name == key);
    let replaced = present.iter().filter(|entry| alteration.replaces && entry.source == ConfigSource::Topic);
    let mut changes: Changes =
        replaced.map(|entry| (entry.name.clone(), value_after_delete(entry))).collect();
    for operation in &alteration.operations {
        let key = operation.name.as_str();
        let value = match entry(key) {
            Some(now) if operation.config_operation == DELETE => value_after_delete(now),
            None if operation.config_operation == DELETE => continue,
            now => Some(combined(operation, now)?),
        };
        if let Some(value) = &value {
            check_length(value)?;
            topic_configs::check(state.history.genesis().settings.release, key, value)?;
        }
        changes.insert(key.to_owned(), value);
    }
    topic_configs::check_together(|key| {
        changes.get(key).cloned().unwrap_or_else(|| entry(key)?.value.clone())
    })?;
    Ok(changes)
}

/// The value to set when a topic override is deleted. Usually `None`, which removes it; two configs cannot be removed
/// in the simulation and get their inherited value instead.
fn value_after_delete(now: &ConfigEntry) -> Option<String> {
    settings::simulated(&now.name).filter(|key| !TopicConfig::LOG_SETTINGS.contains(key))?;
    let inherited = now.synonyms.iter().find(|(_, _, source)| *source != ConfigSource::Topic);
    inherited.map(|(_, value, _)| value.clone()).or_else(|| topic_configs::usual(&now.name))
}

/// The value that results from a SET, APPEND or SUBTRACT operation.
fn combined(operation: &AlterableConfig, now: Option<&ConfigEntry>) -> Result<String, ApiError> {
    let key = operation.name.as_str();
    let value = operation.value.as_deref().unwrap_or_default();
    if operation.config_operation == SET {
        return Ok(value.into());
    }
    let Some(now) = now else { return Ok(value.into()) };
    let appends = operation.config_operation == APPEND;
    if !topic_configs::is_list(key) {
        let verb = if appends { "APPEND" } else { "SUBTRACT" };
        let why = format!("Can't {verb} to key {key} because its type is not LIST.");
        return Err(ApiError::new(ResponseError::InvalidConfig, why));
    }
    let named: BTreeSet<&str> = value.split(',').collect();
    let now = now.value.as_deref().unwrap_or_default().split(',');
    let left = now.filter(|word| !word.is_empty() && !named.contains(word));
    Ok(left.chain(appends.then_some(value)).collect::<Vec<_>>().join(","))
}

/// Validates the changes to a broker, or to all brokers if the name is empty. Only dynamic configs can be updated.
fn of_broker(state: &State, asked: NodeId, alteration: &Alteration) -> Result<Changes, ApiError> {
    let name = alteration.name.as_str();
    let own = asked.number().to_string();
    if !name.is_empty() && name != own {
        let why = match name.parse::<i32>() {
            Ok(_) => format!("Unexpected broker id, expected {own}, but received {name}"),
            Err(_) => format!("Node id must be an integer, but it is: {name}"),
        };
        return Err(ApiError::new(ResponseError::InvalidRequest, why));
    }
    let stored: BTreeSet<&String> = state.stored_configs.of((BROKER, name)).map(|(key, _)| key).collect();
    let mut changes = Changes::new();
    if alteration.replaces {
        changes.extend(stored.iter().map(|&key| (key.clone(), None)));
    }
    changes.extend(alteration.operations.iter().map(plain_change));
    let image = state.broker(asked).map(|broker| &broker.image);
    let present = image.map(|image| settings::of_broker(state, image, asked)).unwrap_or_default();
    if let Some(fixed) = present.iter().find(|entry| entry.is_fixed && changes.contains_key(&entry.name)) {
        let why = format!("Cannot update these configs dynamically: Set({})", fixed.name);
        return Err(ApiError::new(ResponseError::InvalidRequest, why));
    }
    for (key, value) in &changes {
        let entry = present.iter().find(|entry| entry.name == *key);
        // Removing a key from one broker leaves the default for all brokers as it is.
        let is_own = stored.contains(key) || !name.is_empty();
        support::check_broker((key, value.as_deref()), entry, is_own)?;
    }
    Ok(changes)
}

/// The change that an operation makes to a config whose type is unknown.
fn plain_change(operation: &AlterableConfig) -> (String, Option<String>) {
    let value = if operation.config_operation == DELETE { None } else { operation.value.as_ref() };
    (operation.name.to_string(), value.map(|value| value.to_string()))
}
