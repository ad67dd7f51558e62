//! Kafka's topic configs, and the validation of their values. It applies whether or not a config is simulated.
//!
//! Source: `LogConfig`, `ConfigDef`, `CompressionType`, `ThrottledReplicaListValidator`,
//! `ControllerConfigurationValidator`.

use super::ApiError;
use super::settings::ConfigType;
use kafka_protocol::error::ResponseError;
use kraftscope_core::release::Release;

/// The minimum of `segment.bytes` before 4.1 (`LegacyRecord.RECORD_OVERHEAD_V0`; KIP-1030, KAFKA-19080).
const OLD_MIN_SEGMENT_BYTES: i64 = 14;

/// A topic config: its name, type, minimum, default and broker-level synonym.
pub(super) struct TopicConfigDef(
    pub(super) &'static str,
    pub(super) ConfigType,
    pub(super) Option<i64>,
    pub(super) &'static str,
    pub(super) &'static str,
);

pub(super) const TOPIC_CONFIGS: [TopicConfigDef; 33] = [
    TopicConfigDef("cleanup.policy", ConfigType::List, None, "delete", "log.cleanup.policy"),
    TopicConfigDef("compression.gzip.level", ConfigType::Int, None, "-1", "compression.gzip.level"),
    TopicConfigDef("compression.lz4.level", ConfigType::Int, Some(1), "9", "compression.lz4.level"),
    TopicConfigDef("compression.type", ConfigType::String, None, "producer", "compression.type"),
    TopicConfigDef("compression.zstd.level", ConfigType::Int, Some(-131_072), "3", "compression.zstd.level"),
    TopicConfigDef(
        "delete.retention.ms",
        ConfigType::Long,
        Some(0),
        "86400000",
        "log.cleaner.delete.retention.ms",
    ),
    TopicConfigDef("file.delete.delay.ms", ConfigType::Long, Some(0), "60000", "log.segment.delete.delay.ms"),
    TopicConfigDef(
        "flush.messages",
        ConfigType::Long,
        Some(1),
        "9223372036854775807",
        "log.flush.interval.messages",
    ),
    TopicConfigDef("flush.ms", ConfigType::Long, Some(0), "9223372036854775807", ""),
    TopicConfigDef("follower.replication.throttled.replicas", ConfigType::List, None, "", ""),
    TopicConfigDef("index.interval.bytes", ConfigType::Int, Some(0), "4096", "log.index.interval.bytes"),
    TopicConfigDef("leader.replication.throttled.replicas", ConfigType::List, None, "", ""),
    TopicConfigDef("local.retention.bytes", ConfigType::Long, Some(-2), "-2", "log.local.retention.bytes"),
    TopicConfigDef("local.retention.ms", ConfigType::Long, Some(-2), "-2", "log.local.retention.ms"),
    TopicConfigDef(
        "max.compaction.lag.ms",
        ConfigType::Long,
        Some(1),
        "9223372036854775807",
        "log.cleaner.max.compaction.lag.ms",
    ),
    TopicConfigDef("max.message.bytes", ConfigType::Int, Some(0), "1048588", "message.max.bytes"),
    TopicConfigDef(
        "message.timestamp.after.max.ms",
        ConfigType::Long,
        Some(0),
        "3600000",
        "log.message.timestamp.after.max.ms",
    ),
    TopicConfigDef(
        "message.timestamp.before.max.ms",
        ConfigType::Long,
        Some(0),
        "9223372036854775807",
        "log.message.timestamp.before.max.ms",
    ),
    TopicConfigDef(
        "message.timestamp.type",
        ConfigType::String,
        None,
        "CreateTime",
        "log.message.timestamp.type",
    ),
    TopicConfigDef(
        "min.cleanable.dirty.ratio",
        ConfigType::Double,
        Some(0),
        "0.5",
        "log.cleaner.min.cleanable.ratio",
    ),
    TopicConfigDef(
        "min.compaction.lag.ms",
        ConfigType::Long,
        Some(0),
        "0",
        "log.cleaner.min.compaction.lag.ms",
    ),
    TopicConfigDef("min.insync.replicas", ConfigType::Int, Some(1), "1", "min.insync.replicas"),
    TopicConfigDef("preallocate", ConfigType::Boolean, None, "false", "log.preallocate"),
    TopicConfigDef("remote.log.copy.disable", ConfigType::Boolean, None, "false", ""),
    TopicConfigDef("remote.log.delete.on.disable", ConfigType::Boolean, None, "false", ""),
    TopicConfigDef("remote.storage.enable", ConfigType::Boolean, None, "false", ""),
    TopicConfigDef("retention.bytes", ConfigType::Long, None, "-1", "log.retention.bytes"),
    TopicConfigDef("retention.ms", ConfigType::Long, Some(-1), "604800000", ""),
    TopicConfigDef("segment.bytes", ConfigType::Int, Some(1 << 20), "1073741824", "log.segment.bytes"),
    TopicConfigDef("segment.index.bytes", ConfigType::Int, Some(4), "10485760", "log.index.size.max.bytes"),
    TopicConfigDef("segment.jitter.ms", ConfigType::Long, Some(0), "0", ""),
    TopicConfigDef("segment.ms", ConfigType::Long, Some(1), "604800000", ""),
    TopicConfigDef(
        "unclean.leader.election.enable",
        ConfigType::Boolean,
        None,
        "false",
        "unclean.leader.election.enable",
    ),
];

/// The numeric configs that have a maximum.
const MAXIMUMS: [(&str, i64); 3] =
    [("compression.lz4.level", 17), ("compression.zstd.level", 22), ("min.cleanable.dirty.ratio", 1)];

/// The configs whose value, or each item of whose list, is one of a few words.
const CHOICES: [(&str, &[&str]); 3] = [
    ("cleanup.policy", &["compact", "delete"]),
    ("compression.type", &["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"]),
    ("message.timestamp.type", &["CreateTime", "LogAppendTime"]),
];

/// Whether this topic config is a list.
pub(in crate::api) fn is_list(name: &str) -> bool {
    TOPIC_CONFIGS.iter().any(|row| row.0 == name && row.1 == ConfigType::List)
}

/// Kafka's default for a topic config.
pub(in crate::api) fn usual(name: &str) -> Option<String> {
    TOPIC_CONFIGS.iter().find(|row| row.0 == name).map(|row| row.3.to_owned())
}

/// The topic config for which this broker config is the default.
pub(super) fn of_broker_default(name: &str) -> Option<&'static str> {
    TOPIC_CONFIGS.iter().find(|row| row.4 == name).map(|row| row.0)
}

/// The items of a list config.
pub(in crate::api) fn items(value: &str) -> Vec<&str> {
    if value.trim().is_empty() { Vec::new() } else { value.split(',').map(str::trim).collect() }
}

/// Validates the name and value of a topic config.
///
/// # Errors
/// Returns the error that this release of Kafka would return.
pub(in crate::api) fn check(release: Release, name: &str, value: &str) -> Result<(), ApiError> {
    let Some(&TopicConfigDef(_, form, min, ..)) = TOPIC_CONFIGS.iter().find(|row| row.0 == name) else {
        return Err(ApiError::new(
            ResponseError::InvalidConfig,
            format!("Unknown topic config name: {name}"),
        ));
    };
    let min =
        if name == "segment.bytes" && release < Release::V4_1 { Some(OLD_MIN_SEGMENT_BYTES) } else { min };
    let value = value.trim();
    let invalid = |value: &str, why: &str| {
        ApiError::new(
            ResponseError::InvalidConfig,
            format!("Invalid value {value} for configuration {name}: {why}"),
        )
    };
    let checked = match form {
        ConfigType::Int => check_number(name, form, min, value.parse::<i32>().ok().map(f64::from)),
        ConfigType::Long => {
            check_number(name, form, min, value.parse::<i64>().ok().map(|number| number as f64))
        }
        ConfigType::Double => check_number(name, form, min, value.parse().ok()),
        ConfigType::Boolean if ["true", "false"].iter().any(|word| word.eq_ignore_ascii_case(value)) => {
            Ok(())
        }
        ConfigType::Boolean => Err("Expected value to be either true or false".into()),
        ConfigType::String => check_choice(name, value),
        ConfigType::List if name.ends_with(".throttled.replicas") => {
            let items = items(value);
            return check_replicas(name, &items)
                .map_err(|why| invalid(&format!("[{}]", items.join(", ")), &why));
        }
        ConfigType::List => {
            let check = |item| check_choice(name, item).map_err(|why| invalid(item, &why));
            return items(value).into_iter().try_for_each(check);
        }
    };
    checked.map_err(|why| invalid(value, &why))
}

fn check_number(name: &str, form: ConfigType, min: Option<i64>, number: Option<f64>) -> Result<(), String> {
    let Some(number) = number else {
        return Err(format!("Not a number of type {}", format!("{form:?}").to_uppercase()));
    };
    let max = MAXIMUMS.iter().find(|(key, _)| *key == name).map(|&(_, max)| max);
    match (min, max) {
        (Some(min), _) if number < min as f64 => Err(format!("Value must be at least {min}")),
        (_, Some(max)) if number > max as f64 => Err(format!("Value must be no more than {max}")),
        _ if name == "compression.gzip.level" && number != -1.0 && !(1.0..=9.0).contains(&number) => {
            Err("Value must be between 1 and 9 or equal to -1".into())
        }
        _ => Ok(()),
    }
}

fn check_choice(name: &str, word: &str) -> Result<(), String> {
    match CHOICES.iter().find(|(key, _)| *key == name) {
        Some((_, words)) if !words.contains(&word) => {
            Err(format!("String must be one of: {}", words.join(", ")))
        }
        _ => Ok(()),
    }
}

fn check_replicas(name: &str, items: &[&str]) -> Result<(), String> {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|digit| digit.is_ascii_digit());
    let is_replica = |item: &&str| {
        item.is_empty()
            || item.split_once(':').is_some_and(|(index, broker)| is_number(index) && is_number(broker))
    };
    if items == ["*"] || items.iter().all(is_replica) {
        return Ok(());
    }
    Err(format!(
        "{name} must be the literal '*' or a list of replicas in the following format: \
         [partitionId]:[brokerId],[partitionId]:[brokerId],..."
    ))
}

/// Validates the rules that involve more than one value, except those of `tiering`. `value_of` returns the value that a config would have.
///
/// # Errors
/// Returns the error that Kafka would return.
pub(in crate::api) fn check_together(value_of: impl Fn(&str) -> Option<String>) -> Result<(), ApiError> {
    let number = |name| value_of(name)?.trim().parse::<i64>().ok();
    if let (Some(min), Some(max)) = (number("min.compaction.lag.ms"), number("max.compaction.lag.ms"))
        && min > max
    {
        let why = format!(
            "conflict topic config setting min.compaction.lag.ms ({min}) > max.compaction.lag.ms ({max})"
        );
        return Err(ApiError::new(ResponseError::InvalidConfig, why));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `LogConfigTest`; KAFKA-19080. Kafka 4.2's messages are in `tests/all/answers`.
    #[test]
    fn the_minimum_segment_size_depends_on_the_release() {
        let is_valid = |release, bytes| check(release, "segment.bytes", bytes).is_ok();
        assert!(is_valid(Release::V3_9, "14") && !is_valid(Release::V3_9, "13"));
        assert!(is_valid(Release::V4_1, "1048576") && !is_valid(Release::V4_1, "1048575"));
    }
}
