//! A topic's log config: its own overrides, or else the broker defaults.
//!
//! Invariant: if neither the topic nor the brokers configure anything, the log has one segment and no maintenance task
//! runs. A run that uses none of these settings is therefore unaffected by them.
//! Source: `LogConfig`, `TopicConfig`, `ServerTopicConfigSynonyms`; KIP-58, KIP-354.
//!
//! Left out: `segment.jitter.ms`, `file.delete.delay.ms`.

use crate::config::{
    CleanupPolicy, ConfigError, MAX_LONG, SAME_AS_TOTAL, Settings, TimestampType, UNLIMITED, Value, find,
    long_limit,
};
use crate::record::TopicConfig;
use crate::segments::RollParams;
use crate::time::Span;
use alloc::string::{String, ToString};
use serde::Serialize;

/// The number of topic-level log settings.
const COUNT: usize = 16;

/// A topic's log config overrides. Unset values fall back to the broker defaults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LogOverrides([Option<u64>; COUNT]);

impl LogOverrides {
    /// The topic's override for `key`.
    #[inline(always)]
    pub fn get(&self, key: TopicConfig) -> Option<u64> {
        self.0.get(key.place()?).copied().flatten()
    }

    /// Sets or clears an override. Keys that are not log settings are ignored.
    pub fn set(&mut self, key: TopicConfig, value: Option<u64>) {
        if let Some(place) = key.place() {
            self.0[place] = value;
        }
    }

    /// The overrides, in the order of [`TopicConfig::LOG_SETTINGS`].
    pub fn iter(&self) -> impl Iterator<Item = (TopicConfig, u64)> + '_ {
        TopicConfig::LOG_SETTINGS.into_iter().filter_map(|key| Some((key, self.get(key)?)))
    }
}

const _: () = {
    let mut index = 0;
    while index < COUNT {
        assert!(matches!(TopicConfig::LOG_SETTINGS[index].place(), Some(place) if place == index));
        index += 1;
    }
};

impl TopicConfig {
    /// The log settings.
    pub const LOG_SETTINGS: [TopicConfig; COUNT] = [
        TopicConfig::SegmentBytes,
        TopicConfig::SegmentMs,
        TopicConfig::RetentionBytes,
        TopicConfig::RetentionMs,
        TopicConfig::CleanupPolicy,
        TopicConfig::MinCleanableDirtyRatio,
        TopicConfig::MinCompactionLagMs,
        TopicConfig::MaxCompactionLagMs,
        TopicConfig::DeleteRetentionMs,
        TopicConfig::MaxMessageBytes,
        TopicConfig::MessageTimestampType,
        TopicConfig::MessageTimestampBeforeMaxMs,
        TopicConfig::MessageTimestampAfterMaxMs,
        TopicConfig::LocalRetentionBytes,
        TopicConfig::LocalRetentionMs,
        TopicConfig::RemoteStorageEnable,
    ];

    /// The value that removes a topic's override, restoring the broker default.
    pub const UNSET: u64 = u64::MAX;

    /// Whether this value removes the override.
    pub const fn is_unset(self, value: u64) -> bool {
        value == TopicConfig::UNSET
    }

    /// The index in [`TopicConfig::LOG_SETTINGS`], which has the order of the variants.
    #[inline(always)]
    const fn place(self) -> Option<usize> {
        (self as usize).checked_sub(TopicConfig::LOG_SETTINGS[0] as usize)
    }

    /// Kafka's topic-level key and the key of the broker default (`ServerTopicConfigSynonyms`). `remote.storage.enable`
    /// has no broker default, so both are the topic's key.
    pub const fn names(self) -> (&'static str, &'static str) {
        match self {
            TopicConfig::MinInsyncReplicas => ("min.insync.replicas", "min.insync.replicas"),
            TopicConfig::UncleanLeaderElectionEnable => {
                ("unclean.leader.election.enable", "unclean.leader.election.enable")
            }
            TopicConfig::SegmentBytes => ("segment.bytes", "log.segment.bytes"),
            TopicConfig::SegmentMs => ("segment.ms", "log.roll.ms"),
            TopicConfig::RetentionBytes => ("retention.bytes", "log.retention.bytes"),
            TopicConfig::RetentionMs => ("retention.ms", "log.retention.ms"),
            TopicConfig::CleanupPolicy => ("cleanup.policy", "log.cleanup.policy"),
            TopicConfig::MinCleanableDirtyRatio => {
                ("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio")
            }
            TopicConfig::MinCompactionLagMs => ("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
            TopicConfig::MaxCompactionLagMs => ("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
            TopicConfig::DeleteRetentionMs => ("delete.retention.ms", "log.cleaner.delete.retention.ms"),
            TopicConfig::MaxMessageBytes => ("max.message.bytes", "message.max.bytes"),
            TopicConfig::MessageTimestampType => ("message.timestamp.type", "log.message.timestamp.type"),
            TopicConfig::MessageTimestampBeforeMaxMs => {
                ("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms")
            }
            TopicConfig::MessageTimestampAfterMaxMs => {
                ("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms")
            }
            TopicConfig::LocalRetentionBytes => ("local.retention.bytes", "log.local.retention.bytes"),
            TopicConfig::LocalRetentionMs => ("local.retention.ms", "log.local.retention.ms"),
            TopicConfig::RemoteStorageEnable => ("remote.storage.enable", "remote.storage.enable"),
        }
    }

    /// The log setting with this key, under either name.
    pub fn of_log(key: &str) -> Option<TopicConfig> {
        TopicConfig::LOG_SETTINGS.into_iter().find(|one| one.names().0 == key || one.names().1 == key)
    }

    /// Parses a value into a number: bytes or milliseconds, hundredths, or the index of a choice.
    ///
    /// # Errors
    /// The same as for the corresponding broker setting.
    pub fn read(self, text: &str) -> Result<u64, ConfigError> {
        if self == TopicConfig::RemoteStorageEnable {
            let value = ["false", "true"].iter().position(|word| text.trim().eq_ignore_ascii_case(word));
            let error = || ConfigError::NotABool { key: self.names().0, text: text.to_string() };
            return value.map(|value| value as u64).ok_or_else(error);
        }
        let setting = find(self.names().1)
            .ok_or_else(|| ConfigError::Unknown { key: self.names().0.to_string(), nearest: None })?;
        Ok(match setting.parse(text)? {
            Value::Number(number) => number,
            Value::TimestampType(kind) => kind as u64,
            Value::Ratio(hundredths) => u64::from(hundredths),
            Value::CleanupPolicy(policy) => policy as u64,
            Value::Bool(yes) => u64::from(yes),
            _ => 0,
        })
    }

    /// Formats a value for [`TopicConfig::read`].
    pub fn show(self, value: u64) -> String {
        match self {
            _ if self.is_unset(value) => String::from("-"),
            TopicConfig::UncleanLeaderElectionEnable | TopicConfig::RemoteStorageEnable => {
                (value != 0).to_string()
            }
            TopicConfig::MinCleanableDirtyRatio => Value::Ratio(value as u32).to_string(),
            TopicConfig::CleanupPolicy => Value::CleanupPolicy(CleanupPolicy::of(value)).to_string(),
            TopicConfig::LocalRetentionBytes | TopicConfig::LocalRetentionMs if value == SAME_AS_TOTAL => {
                String::from("-2")
            }
            TopicConfig::RetentionBytes
            | TopicConfig::RetentionMs
            | TopicConfig::LocalRetentionBytes
            | TopicConfig::LocalRetentionMs
                if value == UNLIMITED =>
            {
                String::from("-1")
            }
            TopicConfig::MessageTimestampType => Value::TimestampType(TimestampType::of(value)).to_string(),
            TopicConfig::MaxCompactionLagMs
            | TopicConfig::MessageTimestampBeforeMaxMs
            | TopicConfig::MessageTimestampAfterMaxMs
                if value == UNLIMITED =>
            {
                i64::MAX.to_string()
            }
            _ => value.to_string(),
        }
    }

    /// Whether this value is valid for a topic.
    pub fn allows(self, value: u64) -> bool {
        match self {
            TopicConfig::MinInsyncReplicas => (1..=u64::from(u32::MAX)).contains(&value),
            TopicConfig::SegmentMs | TopicConfig::MaxCompactionLagMs => value >= 1,
            TopicConfig::UncleanLeaderElectionEnable
            | TopicConfig::MessageTimestampType
            | TopicConfig::RemoteStorageEnable => value <= 1,
            TopicConfig::CleanupPolicy => value <= CleanupPolicy::Both as u64,
            TopicConfig::MinCleanableDirtyRatio => value <= 100,
            TopicConfig::SegmentBytes | TopicConfig::MaxMessageBytes => value <= i32::MAX as u64,
            _ => value <= MAX_LONG,
        }
    }
}

/// The effective log config of one topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogConfig {
    /// `segment.bytes` and `segment.ms`; in a compacted log the latter is at most `max.compaction.lag.ms`.
    pub roll: RollParams,
    /// `retention.bytes`; see [`long_limit`].
    pub retention_records: u64,
    /// `retention.ms`.
    pub retention: Span,
    /// `cleanup.policy`.
    pub policy: CleanupPolicy,
    /// `min.cleanable.dirty.ratio`, in hundredths.
    pub min_cleanable_ratio: u32,
    /// `min.compaction.lag.ms`.
    pub min_compaction_lag: Span,
    /// `max.compaction.lag.ms`.
    pub max_compaction_lag: Span,
    /// `delete.retention.ms`.
    pub delete_retention: Span,
    /// `max.message.bytes`.
    pub max_message_bytes: u32,
    /// `message.timestamp.type`.
    pub timestamp_type: TimestampType,
    /// `message.timestamp.before.max.ms`.
    pub timestamp_before_max: Span,
    /// `message.timestamp.after.max.ms`.
    pub timestamp_after_max: Span,
    /// The limits on the broker's own disk, if the topic is tiered. The other retention limits then cover both tiers.
    pub local: Option<LocalRetention>,
}

/// How much of a tiered log a broker keeps on its own disk, once it is uploaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LocalRetention {
    /// `local.retention.bytes`; see [`long_limit`].
    pub bytes: u64,
    /// `local.retention.ms`.
    pub time: Span,
}

impl LogOverrides {
    /// Whether the topic sets `remote.storage.enable`.
    pub fn is_tiered(&self) -> bool {
        self.get(TopicConfig::RemoteStorageEnable) == Some(1)
    }

    /// Checks the configs of a tiered topic (`LogConfig.validateTopicLogConfigValues`).
    ///
    /// # Errors
    /// The reason why Kafka would reject them, with the remedy.
    pub fn check_tiering(&self, settings: &Settings) -> Result<(), &'static str> {
        let config = LogConfig::of(settings, self);
        let exceeds = |local: LocalRetention| {
            long_limit(local.bytes) > long_limit(config.retention_records) || local.time > config.retention
        };
        match () {
            () if !self.is_tiered() => Ok(()),
            () if !settings.remote_log_storage_system_enable => {
                Err("remote.storage.enable needs 'set remote.log.storage.system.enable true'")
            }
            () if config.policy.compacts() => {
                Err("a compacted topic cannot be tiered; use cleanup.policy delete")
            }
            () if config.local.is_some_and(exceeds) => Err(
                "local retention must not exceed total retention; lower local.retention.ms or local.retention.bytes",
            ),
            () => Ok(()),
        }
    }

    /// Whether Kafka accepts this change as far as tiering is concerned. Tiering cannot be turned off again.
    pub(crate) fn accepts(&self, settings: &Settings, key: TopicConfig, value: u64) -> bool {
        let mut changed = *self;
        changed.set(key, Some(value).filter(|&value| !key.is_unset(value)));
        changed.is_tiered() >= self.is_tiered() && changed.check_tiering(settings).is_ok()
    }
}

impl LogConfig {
    /// Combines a topic's overrides with the broker defaults.
    pub fn of(settings: &Settings, topic: &LogOverrides) -> LogConfig {
        let own = |key, default: u64| topic.get(key).unwrap_or(default);
        let small = |key, default: u32| own(key, u64::from(default)) as u32;
        let span = |key, default| Span::millis(long_limit(own(key, default)));
        let policy = CleanupPolicy::of(own(TopicConfig::CleanupPolicy, settings.log_cleanup_policy as u64));
        let max_compaction_lag =
            span(TopicConfig::MaxCompactionLagMs, settings.log_cleaner_max_compaction_lag.as_millis());
        let segment_time = span(TopicConfig::SegmentMs, settings.log_roll);
        let retention_bytes = own(TopicConfig::RetentionBytes, settings.log_retention_records);
        let retention = own(TopicConfig::RetentionMs, settings.log_retention);
        let local = |key, default, total| {
            Some(own(key, default)).filter(|&value| value != SAME_AS_TOTAL).unwrap_or(total)
        };
        let is_tiered = settings.has_tiered_storage() && topic.is_tiered() && !policy.compacts();
        LogConfig {
            local: is_tiered.then(|| LocalRetention {
                bytes: local(
                    TopicConfig::LocalRetentionBytes,
                    settings.log_local_retention_bytes,
                    retention_bytes,
                ),
                time: Span::millis(long_limit(local(
                    TopicConfig::LocalRetentionMs,
                    settings.log_local_retention,
                    retention,
                ))),
            }),
            roll: RollParams {
                most: small(TopicConfig::SegmentBytes, settings.log_segment_records),
                longest: if policy.compacts() { segment_time.min(max_compaction_lag) } else { segment_time },
            },
            retention_records: retention_bytes,
            retention: Span::millis(long_limit(retention)),
            policy,
            max_compaction_lag,
            min_cleanable_ratio: small(
                TopicConfig::MinCleanableDirtyRatio,
                settings.log_cleaner_min_cleanable_ratio,
            ),
            min_compaction_lag: span(
                TopicConfig::MinCompactionLagMs,
                settings.log_cleaner_min_compaction_lag,
            ),
            delete_retention: span(TopicConfig::DeleteRetentionMs, settings.log_cleaner_delete_retention),
            max_message_bytes: small(TopicConfig::MaxMessageBytes, settings.message_max_bytes),
            timestamp_type: TimestampType::of(own(
                TopicConfig::MessageTimestampType,
                settings.log_message_timestamp_type as u64,
            )),
            timestamp_before_max: span(
                TopicConfig::MessageTimestampBeforeMaxMs,
                settings.log_message_timestamp_before_max,
            ),
            timestamp_after_max: span(
                TopicConfig::MessageTimestampAfterMaxMs,
                settings.log_message_timestamp_after_max,
            ),
        }
    }

    /// Whether segment rolling is configured.
    pub(crate) fn has_segments(&self) -> bool {
        self.roll.most > 0 || self.roll.longest != WEEK
    }

    /// Whether any setting requires these logs to track segments.
    pub(crate) fn needs_segments(&self) -> bool {
        self.has_segments()
            || self.retention != WEEK
            || self.retention_records != UNLIMITED
            || self.policy.compacts()
            || self.local.is_some()
    }
}

/// The default of `segment.ms` and `retention.ms`, which is longer than any run.
const WEEK: Span = Span::secs(7 * 24 * 3600);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::Release;

    /// Source: LogConfigTest, DynamicBrokerConfigTest: a topic's override takes precedence, under either name.
    #[test]
    fn a_topic_config_overrides_the_broker_default() {
        let mut settings = Settings::of(Release::V4_2);
        assert!(!LogConfig::of(&settings, &LogOverrides::default()).needs_segments());
        assert_eq!(settings.set("log.retention.ms", "5000"), Ok(()));
        assert_eq!(settings.set("log.segment.bytes", "7"), Ok(()));
        let mut topic = LogOverrides::default();
        for (key, text) in [("retention.ms", "9000"), ("log.cleanup.policy", "compact,delete")] {
            let key = TopicConfig::of_log(key).expect("known");
            topic.set(key, key.read(text).ok());
        }
        let config = LogConfig::of(&settings, &topic);
        assert_eq!((config.retention, config.roll.most), (Span::secs(9), 7));
        assert_eq!(config.policy, CleanupPolicy::Both);
    }

    #[test]
    fn a_value_round_trips_through_text() {
        for (key, text) in [
            (TopicConfig::CleanupPolicy, "compact"),
            (TopicConfig::MinCleanableDirtyRatio, "0.01"),
            (TopicConfig::MinCleanableDirtyRatio, "0.5"),
            (TopicConfig::RetentionMs, "60000"),
            (TopicConfig::RetentionMs, "-1"),
            (TopicConfig::RetentionMs, "2592000000"),
            (TopicConfig::RetentionBytes, "2199023255552"),
            (TopicConfig::MessageTimestampType, "LogAppendTime"),
            (TopicConfig::RetentionBytes, "-1"),
            (TopicConfig::RetentionBytes, "0"),
            (TopicConfig::MaxCompactionLagMs, "9223372036854775807"),
        ] {
            let value = key.read(text).expect("a valid value");
            assert_eq!((key.show(value).as_str(), key.allows(value)), (text, true));
        }
        assert!(TopicConfig::CleanupPolicy.read("shred").is_err());
        assert!(TopicConfig::MinCleanableDirtyRatio.read("1.5").is_err());
    }
}
