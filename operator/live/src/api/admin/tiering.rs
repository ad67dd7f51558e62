//! The rules for the configs of tiered topics.
//!
//! Source: `LogConfig.validateTopicLogConfigValues`; KIP-405, KIP-950.
//!
//! Left out: turning tiering off again, which Kafka allows from 3.9 with `remote.log.delete.on.disable`.

use super::ApiError;
use super::settings::{simulated, to_simulated_value};
use kafka_protocol::error::ResponseError;
use kraftscope_core::config::{Settings, find};
use kraftscope_core::log_config::{LogConfig, LogOverrides};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::release::Release;

/// Each local retention limit, with the total limit that it must not exceed.
const LIMITS: [(TopicConfig, TopicConfig); 2] = [
    (TopicConfig::LocalRetentionBytes, TopicConfig::RetentionBytes),
    (TopicConfig::LocalRetentionMs, TopicConfig::RetentionMs),
];

/// A config's name and its new value. `None` removes the config.
pub(in crate::api) type Change<'a> = (&'a str, Option<&'a str>);

fn changed(mut logs: LogOverrides, (name, value): Change<'_>) -> LogOverrides {
    if let Some(key) = simulated(name) {
        logs.set(key, value.and_then(|value| key.read(&to_simulated_value(name, value)).ok()));
    }
    logs
}

/// Validates the result of these changes to a topic. The simulated controller takes one change at a time, so they are
/// returned in an order in which every step is valid too.
///
/// # Errors
/// Returns the error that Kafka would return.
pub(in crate::api) fn checked_order<'a>(
    settings: &Settings,
    mut logs: LogOverrides,
    mut changes: Vec<Change<'a>>,
) -> Result<Vec<Change<'a>>, ApiError> {
    let result = changes.iter().fold(logs, |logs, &change| changed(logs, change));
    let checked = match logs.is_tiered() && !result.is_tiered() {
        true => Err(why_not_disabled(settings.release, &changes).to_owned()),
        false => check(settings, &result),
    };
    checked.map_err(|why| ApiError::new(ResponseError::InvalidConfig, why))?;
    let mut ordered = Vec::new();
    while !changes.is_empty() {
        let is_valid = |&change: &Change<'_>| changed(logs, change).check_tiering(settings).is_ok();
        let next = changes.remove(changes.iter().position(is_valid).unwrap_or(0));
        logs = changed(logs, next);
        ordered.push(next);
    }
    Ok(ordered)
}

fn why_not_disabled(release: Release, changes: &[Change<'_>]) -> &'static str {
    let deletes = |&(name, value): &Change<'_>| {
        name == "remote.log.delete.on.disable"
            && value.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
    };
    if release.is_before(Release::V3_9) {
        "Disabling remote storage feature on the topic level is not supported."
    } else if changes.iter().any(deletes) {
        "Disabling remote storage is not simulated. Delete the topic instead."
    } else {
        "It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and \
         turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to \
         disable remote storage and delete all remote data, please set \
         `remote.storage.enable=false,remote.log.delete.on.disable=true`."
    }
}

fn check(settings: &Settings, logs: &LogOverrides) -> Result<(), String> {
    if !logs.is_tiered() {
        return Ok(());
    }
    if !settings.has_tiered_storage() {
        let why = "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log \
            storage.";
        return Err(why.into());
    }
    if LogConfig::of(settings, logs).policy.compacts() {
        let why = match settings.release.is_before(Release::V4_2) {
            true => "Remote log storage is unsupported for the compacted topics",
            false => {
                "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an \
                empty list."
            }
        };
        return Err(why.into());
    }
    let number = |key: TopicConfig| {
        let default = || Some(find(key.names().1)?.show(settings.get(key.names().1)?));
        logs.get(key).map(|value| key.show(value)).or_else(default)?.parse::<i64>().ok()
    };
    for (local_key, total_key) in LIMITS {
        let local_name = local_key.names().0;
        let total_name = total_key.names().0;
        let (local, why) = match number(local_key).zip(number(total_key)) {
            Some((-1, total @ 0..)) => {
                (-1, format!("Value must not be -1 as {total_name} value is set as {total}."))
            }
            Some((local, total @ 0..)) if local > total => {
                (local, format!("Value must not be more than {total_name} property value: {total}"))
            }
            _ => continue,
        };
        return Err(format!("Invalid value {local} for configuration {local_name}: {why}"));
    }
    Ok(())
}
