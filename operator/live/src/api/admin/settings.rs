//! The topic and broker configs that DescribeConfigs reports, with Kafka's names, types, defaults and sources.
//!
//! Invariant: an unchanged config reports Kafka's default.
//! Source: `LogConfig`, `ServerTopicConfigSynonyms`, `ConfigHelper`, `DescribeConfigsResponse.ConfigSource`.
//!
//! Left out: topic overrides of `min.insync.replicas` and `unclean.leader.election.enable` cannot be removed. An
//! override that equals the broker's value is reported as not set.

use super::topic_configs::{TOPIC_CONFIGS, TopicConfigDef, items};
use crate::cluster::State;
use kraftscope_core::config::{SAME_AS_TOTAL, Scope, Setting, Type, UNLIMITED, find, settings};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, TopicId};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::transaction::TRANSACTIONS_TOPIC;
use std::collections::BTreeSet;

/// The origin of a config value, numbered as in Kafka.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::api) enum ConfigSource {
    Topic = 1,
    /// A dynamic config of one broker.
    Broker = 2,
    /// A dynamic default for all brokers.
    AllBrokers = 3,
    /// The broker's properties file.
    File = 4,
    Default = 5,
}

/// The type of a config, numbered as in Kafka.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::api) enum ConfigType {
    Boolean = 1,
    String = 2,
    Int = 3,
    Long = 5,
    Double = 6,
    List = 7,
}

/// One config as reported by DescribeConfigs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::api) struct ConfigEntry {
    pub(in crate::api) name: String,
    pub(in crate::api) value: Option<String>,
    pub(in crate::api) source: ConfigSource,
    pub(in crate::api) form: ConfigType,
    pub(in crate::api) is_fixed: bool,
    /// The effective value and its fallbacks in order of precedence, each as name, value and source.
    pub(in crate::api) synonyms: Vec<Synonym>,
}

pub(in crate::api) type Synonym = (String, String, ConfigSource);

/// `ConfigResource.Type`.
pub(in crate::api) const TOPIC: i8 = 2;
pub(in crate::api) const BROKER: i8 = 4;
pub(in crate::api) const BROKER_LOGGER: i8 = 8;
/// Loggers, client metrics and groups.
pub(in crate::api) const OTHER_RESOURCE_TYPES: [i8; 3] = [BROKER_LOGGER, 16, 32];

/// Configs of internal topics that are reported but not simulated (`GroupCoordinator.groupMetadataTopicConfigs`,
/// `TransactionStateManager.transactionTopicConfigs`).
const INTERNAL_TOPIC_CONFIGS: [(&str, &str, &str); 4] = [
    (OFFSETS_TOPIC, "compression.type", "producer"),
    (OFFSETS_TOPIC, "segment.bytes", "104857600"),
    (TRANSACTIONS_TOPIC, "compression.type", "uncompressed"),
    (TRANSACTIONS_TOPIC, "segment.bytes", "104857600"),
];

/// The simulated topic config with this name, if any.
pub(in crate::api) fn simulated(name: &str) -> Option<TopicConfig> {
    let others = [TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable];
    TopicConfig::LOG_SETTINGS.into_iter().chain(others).find(|key| key.names().0 == name)
}

/// The nearest value that the simulation can hold. A large limit must not become "no limit", or a session's script would
/// set -1 on a real cluster.
pub(in crate::api) fn to_simulated_value(name: &str, value: &str) -> String {
    let is_local =
        matches!(simulated(name), Some(TopicConfig::LocalRetentionBytes | TopicConfig::LocalRetentionMs));
    match value.trim().parse::<i64>() {
        Ok(-2) if is_local => "-2".into(),
        Ok(number) if is_local && (SAME_AS_TOTAL as i64..=UNLIMITED as i64).contains(&number) => {
            (SAME_AS_TOTAL - 1).to_string()
        }
        Ok(..0) => UNLIMITED.to_string(),
        Ok(number) if number == UNLIMITED as i64 => (UNLIMITED - 1).to_string(),
        _ if simulated(name) == Some(TopicConfig::MinCleanableDirtyRatio) => {
            value.trim().parse::<f64>().map_or_else(|_| value.into(), |ratio| ratio.to_string())
        }
        _ if simulated(name) == Some(TopicConfig::CleanupPolicy) => {
            let policies: BTreeSet<&str> = items(value).into_iter().collect();
            Vec::from_iter(policies).join(",")
        }
        _ => value.trim().into(),
    }
}

/// All configs of a topic, according to a broker's metadata image.
pub(in crate::api) fn of_topic(state: &State, image: &Image, topic: TopicId) -> Vec<ConfigEntry> {
    let Some(found) = image.topics.get(&topic) else { return Vec::new() };
    let brokers = &state.history.genesis().process_settings();
    let id = topic;
    let topic = found.name.as_str();
    let describe = |&TopicConfigDef(name, form, _, default, synonym): &TopicConfigDef| {
        let key = simulated(name);
        let mut chain: Vec<Synonym> = Vec::new();
        if let Some(key) = key {
            let file = if brokers.is_set(key.names().1) { brokers.get(key.names().1) } else { None };
            let of_all =
                of_cluster(image, key).map(|value| (name.to_owned(), value, ConfigSource::AllBrokers));
            let file = file.zip(find(key.names().1));
            let file = file.map(|(value, row)| (row.key.into(), row.show(value), ConfigSource::File));
            chain.extend(of_all.into_iter().chain(file));
        }
        let inherited = chain.first().map_or(default, |(_, value, _)| value).to_owned();
        let is_final = key.is_some_and(|key| TopicConfig::LOG_SETTINGS.contains(&key));
        let set = key.and_then(|key| Some(key.show(image.topic_config(id, key, brokers)?)));
        let set = set.filter(|own| is_final || found.is_internal() || *own != inherited);
        let fixed =
            INTERNAL_TOPIC_CONFIGS.iter().find(|(internal, key, _)| (*internal, *key) == (topic, name));
        let stored = state.stored_configs.of((TOPIC, topic)).find(|(key, _)| *key == name);
        let own = stored
            .map(|(_, value)| value.clone())
            .or(set)
            .or_else(|| fixed.map(|(.., value)| (*value).to_owned()));
        chain.splice(0..0, own.map(|own| (name.to_owned(), own, ConfigSource::Topic)));
        let (value, source) =
            chain.first().map_or((default.to_owned(), ConfigSource::Default), |(_, value, source)| {
                (value.clone(), *source)
            });
        chain.extend((!synonym.is_empty()).then(|| (synonym.into(), default.into(), ConfigSource::Default)));
        ConfigEntry { name: name.into(), value: Some(value), source, form, is_fixed: false, synonyms: chain }
    };
    TOPIC_CONFIGS.iter().map(describe).collect()
}

/// The cluster-wide default from the metadata log.
fn of_cluster(image: &Image, key: TopicConfig) -> Option<String> {
    match key {
        TopicConfig::MinInsyncReplicas => image.min_insync_replicas.map(|set| set.to_string()),
        TopicConfig::UncleanLeaderElectionEnable => {
            image.unclean_leader_election_enable.map(|set| set.to_string())
        }
        _ => None,
    }
}

/// The dynamic defaults for all brokers.
pub(in crate::api) fn of_all_brokers(state: &State, image: &Image) -> Vec<ConfigEntry> {
    let keys = [TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable];
    let simulated =
        keys.into_iter().filter_map(|key| Some((key.names().0.to_owned(), of_cluster(image, key)?)));
    let others = state.stored_configs.of((BROKER, "")).map(|(name, set)| (name.clone(), set.clone()));
    simulated.chain(others).map(|(name, value)| set(name, value, ConfigSource::AllBrokers)).collect()
}

fn set(name: String, value: String, source: ConfigSource) -> ConfigEntry {
    let form = TOPIC_CONFIGS
        .iter()
        .find(|row| row.0 == name || row.4 == name)
        .map_or(ConfigType::String, |row| row.1);
    let synonyms = vec![(name.clone(), value.clone(), source)];
    ConfigEntry { name, value: Some(value), source, form, is_fixed: false, synonyms }
}

/// These are null by default, because the broker's default is given in hours.
const DEFAULT_IN_HOURS: [&str; 2] = ["log.retention.ms", "log.roll.ms"];
/// The configs that can be updated dynamically, in addition to the topic defaults.
const DYNAMIC: [&str; 4] =
    ["log.cleaner.backoff.ms", "log.retention.bytes", "max.connections", "producer.id.expiration.ms"];
/// Prefixes of configs that Kafka either does not have or does not read from a properties file.
const NOT_IN_FILES: [&str; 5] =
    ["kraftscope.", "kafkaraft.", "zookeeper.", "leader.replication.", "follower.replication."];

/// The simulated configs of this broker, plus its dynamic configs.
pub(in crate::api) fn of_broker(state: &State, image: &Image, broker: NodeId) -> Vec<ConfigEntry> {
    let number = broker.number().to_string();
    let fixed = |name: &str, value: &str, form, source| ConfigEntry {
        form,
        is_fixed: true,
        ..set(name.into(), value.into(), source)
    };
    let constants = [
        fixed("node.id", &number, ConfigType::Int, ConfigSource::File),
        fixed("delete.topic.enable", "true", ConfigType::Boolean, ConfigSource::Default),
    ];
    let rows = settings().iter().filter(|row| row.scope != Scope::Client);
    let mut entries: Vec<ConfigEntry> =
        constants.into_iter().chain(rows.filter_map(|row| of_file(state, row))).collect();
    let of_one = state.stored_configs.of((BROKER, &number));
    let of_one = of_one.map(|(name, value)| set(name.clone(), value.clone(), ConfigSource::Broker));
    for set in of_all_brokers(state, image).into_iter().chain(of_one) {
        match entries.iter_mut().find(|entry| entry.name == set.name) {
            Some(entry) => {
                entry.value = set.value;
                entry.source = set.source;
                entry.synonyms.splice(0..0, set.synonyms);
            }
            None => entries.push(set),
        }
    }
    entries
}

/// A config's value from the broker's properties file, or its default.
fn of_file(state: &State, row: &Setting) -> Option<ConfigEntry> {
    let brokers = &state.history.genesis().settings;
    let of_topic = TOPIC_CONFIGS.iter().find(|topic| topic.4 == row.key);
    let is_kafkas = !NOT_IN_FILES.iter().any(|begin| row.key.starts_with(begin));
    if !is_kafkas {
        return None;
    }
    let value = brokers.get(row.key)?;
    let is_usual = !brokers.is_set(row.key);
    let value = match of_topic {
        Some(topic) if is_usual => topic.3.to_owned(),
        _ if row.key == "default.replication.factor" => state.default_replication_factor().to_string(),
        _ => row.show(value),
    };
    let is_none =
        ["none", "", "-"].contains(&value.as_str()) || (is_usual && DEFAULT_IN_HOURS.contains(&row.key));
    let source = if is_usual { ConfigSource::Default } else { ConfigSource::File };
    let mut entry = set(row.key.into(), value, source);
    entry.form = of_topic.map_or_else(|| form(row.kafka_type), |topic| topic.1);
    entry.is_fixed = row.scope != Scope::Topic && !DYNAMIC.contains(&row.key);
    if is_none {
        entry.value = None;
        entry.synonyms = Vec::new();
    }
    Some(entry)
}

const fn form(of: Type) -> ConfigType {
    match of {
        Type::Boolean => ConfigType::Boolean,
        Type::Int => ConfigType::Int,
        Type::Long => ConfigType::Long,
        Type::String => ConfigType::String,
        Type::Double => ConfigType::Double,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `ConfigDef.parseType` uses `Double.parseDouble`.
    #[test]
    fn a_ratio_takes_effect_in_any_notation() {
        let key = TopicConfig::MinCleanableDirtyRatio;
        for value in [".5", "5e-1", "+0.50"] {
            assert_eq!(key.read(&to_simulated_value(key.names().0, value)), Ok(50), "{value}");
        }
        assert_eq!((key.read(".5"), key.read("1.")), (Ok(50), Ok(100)));
        assert!(key.read(".").is_err() && key.read("").is_err());
    }

    #[test]
    fn simulated_topic_configs_are_defined_and_large_limits_stay_finite() {
        let mut names = TopicConfig::LOG_SETTINGS.into_iter().map(|key| key.names().0);
        assert!(names.all(|name| TOPIC_CONFIGS.iter().any(|row| row.0 == name)));
        let read = |value| TopicConfig::RetentionMs.read(&to_simulated_value("retention.ms", value));
        assert_eq!((read("-1"), read("9223372036854775807")), (Ok(UNLIMITED), Ok(UNLIMITED)));
        assert_ne!(read("2147483647"), Ok(UNLIMITED));
        assert_eq!(TopicConfig::RetentionMs.show(UNLIMITED), "-1");
        assert_ne!(
            to_simulated_value("retention.ms", "2592000000"),
            to_simulated_value("retention.ms", "-1"),
            "30 days is a limit"
        );
    }
}
