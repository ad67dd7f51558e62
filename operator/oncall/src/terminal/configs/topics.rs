//! The configs of topics.
//!
//! Source: `LogConfig`, `ServerTopicConfigSynonyms`.
//! Left out: checks that involve two configs, except for tiered storage, and the validation of most configs that are not simulated.

use super::throttles::{self, REPLICAS};
use super::{Changes, ConfigStore, config_line, put};
use crate::shift::Shift;
use crate::terminal::Printed;
use kraftscope_core::config::{find, key_use};
use kraftscope_core::id::TopicId;
use kraftscope_core::log_config::LogOverrides;
use kraftscope_core::node::Command;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::release::Release;
use kraftscope_core::world::words;
use std::collections::BTreeMap;

const COMPRESSION_TYPES: [&str; 6] = ["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"];

/// The topic configs that have an effect in this cluster.
pub(super) fn simulated(shift: &Shift) -> impl Iterator<Item = TopicConfig> + use<> {
    use TopicConfig::{LocalRetentionBytes, LocalRetentionMs, RemoteStorageEnable};
    let is_tiered = shift.history.genesis().settings.has_tiered_storage();
    [TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable]
        .into_iter()
        .chain(TopicConfig::LOG_SETTINGS)
        .filter(move |key| {
            is_tiered || !matches!(key, LocalRetentionBytes | LocalRetentionMs | RemoteStorageEnable)
        })
}

/// Those of them that have a default on the brokers.
pub(super) fn inheritable(shift: &Shift) -> impl Iterator<Item = TopicConfig> + use<> {
    simulated(shift).filter(|key| *key != TopicConfig::RemoteStorageEnable)
}

/// Checks the result of a topic's changes against the rules of tiered storage. The controller takes one change at a
/// time, so they are returned in an order in which every step is valid too.
fn checked_order(shift: &Shift, topic: TopicId, mut commands: Vec<Command>) -> Result<Vec<Command>, String> {
    let settings = &shift.history.genesis().settings;
    let changed = |mut logs: LogOverrides, command: &Command| {
        if let Command::ConfigureTopic { key, value, .. } = *command {
            logs.set(key, Some(value).filter(|&value| !key.is_unset(value)));
        }
        logs
    };
    let mut logs = shift.metadata()?.topics.get(&topic).map(|topic| topic.logs).unwrap_or_default();
    let result = commands.iter().fold(logs, changed);
    if logs.is_tiered() && !result.is_tiered() {
        return Err(invalid(
            "It is invalid to disable remote storage without deleting remote data.\n\
             # Disabling it with remote.log.delete.on.disable is not simulated.",
        ));
    }
    result.check_tiering(settings).map_err(invalid)?;
    let mut ordered = Vec::new();
    while !commands.is_empty() {
        let is_valid = |command: &Command| changed(logs, command).check_tiering(settings).is_ok();
        let next = commands.remove(commands.iter().position(is_valid).unwrap_or(0));
        logs = changed(logs, &next);
        ordered.push(next);
    }
    Ok(ordered)
}

fn invalid(why: &str) -> String {
    format!("InvalidConfigurationException: {why}")
}

/// Validates a value as this release does. `name` is the key as typed, for a topic or for the brokers.
pub(super) fn parse_value(shift: &Shift, key: TopicConfig, name: &str, text: &str) -> Result<u64, String> {
    // KIP-1030 raised the minimum, and KAFKA-19080 began to enforce it for topics.
    let is_old = shift.history.genesis().settings.release.is_before(Release::V4_1);
    let min_segment_bytes = if is_old { 14 } else { 1 << 20 };
    if key == TopicConfig::SegmentBytes && text.parse::<i32>().is_ok_and(|bytes| bytes < min_segment_bytes) {
        return Err(invalid(&format!(
            "Invalid value {text} for configuration {name}: Value must be at least {min_segment_bytes}"
        )));
    }
    words::log_setting(key, text).map_err(|why| invalid(&why.replace(key.names().1, name)))
}

fn check_unsimulated(shift: &Shift, name: &str, value: Option<&str>) -> Result<(), String> {
    if !key_use(name).is_some_and(|uses| uses.topic) {
        let known: Vec<&str> = simulated(shift).map(|key| key.names().0).chain(REPLICAS).collect();
        return Err(invalid(&format!(
            "Unknown topic config name: {name}\nSimulated here: {}",
            known.join(", ")
        )));
    }
    match value.filter(|value| name == "compression.type" && !COMPRESSION_TYPES.contains(value)) {
        Some(value) => Err(invalid(&format!(
            "Invalid value {value} for configuration {name}: String must be one of: {}",
            COMPRESSION_TYPES.join(", ")
        ))),
        None => Ok(()),
    }
}

impl ConfigStore {
    /// The command that makes a topic follow the brokers' default for this key.
    pub(super) fn inherit(&mut self, topic: TopicId, key: TopicConfig) -> Command {
        let (name, broker_key) = key.names();
        let default = self.brokers.get(&(None, broker_key.to_owned())).and_then(|text| key.read(text).ok());
        if default.is_some() {
            self.inherited.insert((topic, name));
        } else {
            self.inherited.remove(&(topic, name));
        }
        Command::ConfigureTopic { topic, key, value: default.unwrap_or(TopicConfig::UNSET) }
    }
}

/// Applies all changes or none. Returns remarks on those that have no effect.
pub(super) fn alter(shift: &mut Shift, topic: TopicId, changes: &Changes<'_>) -> Printed {
    let mut store = shift.workstation.configs.clone();
    let mut commands = Vec::new();
    let mut remarks = String::new();
    for &(name, value) in changes {
        match (simulated(shift).find(|key| key.names().0 == name), value) {
            (Some(key), None) => commands.push(store.inherit(topic, key)),
            (Some(key), Some(text)) => {
                commands.push(Command::ConfigureTopic {
                    topic,
                    key,
                    value: parse_value(shift, key, name, text)?,
                });
                store.inherited.remove(&(topic, key.names().0));
            }
            (None, _) => {
                if REPLICAS.contains(&name) {
                    throttles::check_replicas(name, value.unwrap_or_default())
                        .map_err(|why| invalid(&why))?;
                } else {
                    check_unsimulated(shift, name, value)?;
                    remarks.extend(value.map(|_| format!("# {name} is stored, but is not simulated.\n")));
                }
                put(&mut store.topics, (topic, name.to_owned()), value.map(str::to_owned));
            }
        }
    }
    let commands = checked_order(shift, topic, commands)?;
    let changes_throttles = changes.iter().any(|(name, _)| REPLICAS.contains(name));
    if changes_throttles {
        throttles::commit(shift, store)?;
    } else {
        shift.workstation.configs = store;
    }
    shift.request(commands).map(|()| remarks)
}

/// Describes the named topic, or all of them.
pub(super) fn describe(shift: &mut Shift, name: Option<&str>, with_defaults: bool) -> Printed {
    let only = name.map(|name| shift.topic(name)).transpose()?;
    shift.look();
    let store = &shift.workstation.configs;
    let settings = &shift.history.genesis().settings;
    let mut text = String::new();
    for (&id, topic) in shift.metadata()?.topics.iter().filter(|(id, _)| only.is_none_or(|only| only == **id))
    {
        let own = |name: &str, value: &str| config_line(name, value, Some(("DYNAMIC_TOPIC_CONFIG", name)));
        let stored = store.topics.iter().filter(|((of, _), _)| *of == id);
        let mut lines: BTreeMap<&str, String> =
            stored.map(|((_, name), value)| (name.as_str(), own(name, value))).collect();
        for key in simulated(shift) {
            let (name, broker_key) = key.names();
            let line = match topic.config(key).map(|value| key.show(value)) {
                Some(value) if !store.inherited.contains(&(id, name)) => Some(own(name, &value)),
                _ if !with_defaults => None,
                Some(value) => {
                    Some(config_line(name, &value, Some(("DYNAMIC_DEFAULT_BROKER_CONFIG", broker_key))))
                }
                None if key == TopicConfig::RemoteStorageEnable => Some(config_line(name, "false", None)),
                None => find(broker_key)
                    .zip(settings.get(broker_key))
                    .map(|(setting, value)| config_line(name, &setting.show(value), None)),
            };
            put(&mut lines, name, line);
        }
        let scope = if with_defaults { "All" } else { "Dynamic" };
        text += &format!("{scope} configs for topic {} are:\n", topic.name);
        text.extend(lines.into_values());
    }
    Ok(text)
}
