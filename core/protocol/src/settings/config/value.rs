//! Setting values: parsing, printing, and access by key.

use super::error::ConfigError;
use super::setting::{Kind, Setting, Type};
use super::table::{find, settings};
use super::{
    Acks, CleanupPolicy, EnableIdempotence, GroupProtocol, IsolationLevel, MAX_LONG, OffsetReset,
    RECORD_BYTES, Racks, ReadMode, ReplicaSelector, SAME_AS_TOTAL, Settings, Strategy, ThrottledRate,
    TimestampType, UNLIMITED,
};
use crate::time::Span;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

/// The only setting whose value tracks whether it was set explicitly.
const IDEMPOTENCE: &str = "enable.idempotence";

/// One value, in the unit of its setting's [`Kind`].
#[allow(clippy::large_enum_variant, reason = "only racks are large, and values are short-lived")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// A duration or a count.
    Number(u64),
    /// `true` or `false`.
    Bool(bool),
    /// `all`, `1` or `0`.
    Acks(Acks),
    /// `earliest`, `latest` or `none`.
    OffsetReset(OffsetReset),
    /// `none` or `RackAwareReplicaSelector`.
    ReplicaSelector(ReplicaSelector),
    /// `a,b,-`.
    Racks(Racks),
    /// `classic` or `consumer`.
    GroupProtocol(GroupProtocol),
    /// A strategy's name.
    Strategy(Strategy),
    /// `leader-local`, `read-index`, `lease` or `ask-followers`.
    ReadMode(ReadMode),
    /// `read_uncommitted` or `read_committed`.
    IsolationLevel(IsolationLevel),
    /// `delete`, `compact` or `compact,delete`.
    CleanupPolicy(CleanupPolicy),
    /// Hundredths, written as `0.5`.
    Ratio(u32),
    /// `CreateTime` or `LogAppendTime`.
    TimestampType(TimestampType),
}

/// The accepted spellings for each non-numeric kind.
const ACKS: &[(&str, Acks)] = &[("all", Acks::All), ("-1", Acks::All), ("0", Acks::Zero), ("1", Acks::One)];
const RESETS: &[(&str, OffsetReset)] =
    &[("latest", OffsetReset::Latest), ("earliest", OffsetReset::Earliest), ("none", OffsetReset::None)];
const SELECTORS: &[(&str, ReplicaSelector)] = &[
    ("none", ReplicaSelector::None),
    ("RackAwareReplicaSelector", ReplicaSelector::RackAware),
    ("org.apache.kafka.common.replica.RackAwareReplicaSelector", ReplicaSelector::RackAware),
];

const PROTOCOLS: &[(&str, GroupProtocol)] =
    &[("classic", GroupProtocol::Classic), ("consumer", GroupProtocol::Consumer)];
const STRATEGIES: &[(&str, Strategy)] = &[
    ("range", Strategy::Range),
    ("roundrobin", Strategy::RoundRobin),
    ("sticky", Strategy::Sticky),
    ("cooperative-sticky", Strategy::CooperativeSticky),
];
const READ_MODES: &[(&str, ReadMode)] = &[
    ("leader-local", ReadMode::LeaderLocal),
    ("read-index", ReadMode::ReadIndex),
    ("lease", ReadMode::Lease),
    ("ask-followers", ReadMode::AskFollowers),
];

const POLICIES: &[(&str, CleanupPolicy)] = &[
    ("delete", CleanupPolicy::Delete),
    ("compact", CleanupPolicy::Compact),
    ("compact,delete", CleanupPolicy::Both),
    ("delete,compact", CleanupPolicy::Both),
];

const TIMESTAMP_TYPES: &[(&str, TimestampType)] =
    &[("CreateTime", TimestampType::CreateTime), ("LogAppendTime", TimestampType::LogAppendTime)];

/// Kafka's synonyms for a key: topic-level names and larger units.
const SYNONYMS: &[(&str, &str, u64)] = &[
    ("log.retention.minutes", "log.retention.ms", 60_000),
    ("log.retention.hours", "log.retention.ms", 3_600_000),
    ("log.roll.hours", "log.roll.ms", 3_600_000),
    ("segment.bytes", "log.segment.bytes", 1),
    ("segment.ms", "log.roll.ms", 1),
    ("retention.bytes", "log.retention.bytes", 1),
    ("retention.ms", "log.retention.ms", 1),
    ("local.retention.bytes", "log.local.retention.bytes", 1),
    ("local.retention.ms", "log.local.retention.ms", 1),
    ("cleanup.policy", "log.cleanup.policy", 1),
    ("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio", 1),
    ("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", 1),
    ("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", 1),
    ("delete.retention.ms", "log.cleaner.delete.retention.ms", 1),
    ("max.message.bytes", "message.max.bytes", 1),
    ("message.timestamp.type", "log.message.timestamp.type", 1),
    ("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms", 1),
    ("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms", 1),
];

/// The settings for which -1 means "no limit".
const MAY_BE_UNLIMITED: [&str; 4] =
    ["log.retention.ms", "log.retention.bytes", LOCAL_LIMITS[0], LOCAL_LIMITS[1]];
/// The settings for which -2 means "the same as the total limit".
const LOCAL_LIMITS: [&str; 2] = ["log.local.retention.ms", "log.local.retention.bytes"];

const TOTAL_LIMIT: Value = Value::Number(SAME_AS_TOTAL);
const NO_LIMIT: Value = Value::Number(UNLIMITED);

/// How many units of its setting one unit of this key is: 60,000 for `log.retention.minutes`, 1 for most keys. When a
/// setting is given in several units, Kafka uses the smallest (`KafkaConfig.logRetentionTimeMillis`).
pub fn unit_factor(key: &str) -> u64 {
    SYNONYMS.iter().find(|(other, ..)| *other == key).map_or(1, |&(.., factor)| factor)
}

fn name_of<T: Copy + PartialEq>(all: &'static [(&'static str, T)], value: T) -> &'static str {
    all.iter().find(|(_, one)| *one == value).map_or("", |(name, _)| name)
}

/// Formats the value as in a properties file.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Value::Number(number) => number.fmt(f),
            Value::Bool(yes) => yes.fmt(f),
            Value::Acks(acks) => f.write_str(name_of(ACKS, acks)),
            Value::OffsetReset(reset) => f.write_str(name_of(RESETS, reset)),
            Value::ReplicaSelector(selector) => f.write_str(name_of(SELECTORS, selector)),
            Value::Racks(racks) => racks.fmt(f),
            Value::GroupProtocol(protocol) => f.write_str(name_of(PROTOCOLS, protocol)),
            Value::Strategy(strategy) => f.write_str(name_of(STRATEGIES, strategy)),
            Value::IsolationLevel(level) => f.write_str(level.name()),
            Value::ReadMode(mode) => f.write_str(name_of(READ_MODES, mode)),
            Value::CleanupPolicy(policy) => f.write_str(name_of(POLICIES, policy)),
            Value::TimestampType(kind) => f.write_str(name_of(TIMESTAMP_TYPES, kind)),
            Value::Ratio(hundredths) if hundredths % 10 == 0 => {
                write!(f, "{}.{}", hundredths / 100, hundredths / 10 % 10)
            }
            Value::Ratio(hundredths) => write!(f, "{}.{:02}", hundredths / 100, hundredths % 100),
        }
    }
}

/// Parses a ratio from 0 to 1, such as `0.5` or `.5`, into hundredths. Further digits are ignored.
pub fn parse_ratio(text: &str) -> Option<u32> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    if ["", "."].contains(&text) || !fraction.bytes().all(|digit| digit.is_ascii_digit()) {
        return None;
    }
    let digits = fraction.bytes().chain(*b"00").take(2);
    match whole {
        "" | "0" => Some(digits.fold(0, |sum, digit| 10 * sum + u32::from(digit - b'0'))),
        "1" if fraction.bytes().all(|digit| digit == b'0') => Some(100),
        _ => None,
    }
}

impl Settings {
    /// The value of the setting with this key; `None` when there is no such key.
    pub fn get(&self, key: &str) -> Option<Value> {
        find(key).map(|setting| (setting.read)(self))
    }

    /// Sets one value and checks it against the setting's own bounds. Constraints between settings are left to
    /// [`Settings::validate`], so that two related settings can be changed one at a time.
    ///
    /// # Errors
    /// The key is unknown, or the value is malformed or out of range. The settings are then unchanged.
    pub fn set(&mut self, key: &str, value: &str) -> Result<(), ConfigError> {
        let synonym = SYNONYMS.iter().find(|(other, ..)| *other == key);
        let (key, factor) = synonym.map_or((key, 1), |&(_, key, factor)| (key, factor));
        let setting = find(key).ok_or_else(|| ConfigError::unknown(key))?;
        let value = match setting.parse(value)? {
            NO_LIMIT => NO_LIMIT,
            Value::Number(number) if number.saturating_mul(factor) > setting.max => NO_LIMIT,
            Value::Number(number) => Value::Number(number * factor),
            value => value,
        };
        match value {
            Value::Number(bytes) if key == RECORD_BYTES => self.set_record_bytes(bytes as u32),
            value => (setting.write)(self, value),
        }
        self.explicit_defaults.record(key, value == setting.default_of(self.release));
        Ok(())
    }

    /// The key and printed value of every setting that differs from the release's default, or was explicitly set to it
    /// where that matters. The record size comes first, because other defaults depend on it.
    pub fn changed(&self) -> Vec<(&'static str, String)> {
        let usual = Settings::defaults(self.release, self.semantics);
        let others = settings().iter().filter(|setting| setting.key != RECORD_BYTES);
        find(RECORD_BYTES)
            .into_iter()
            .chain(others)
            .filter(|setting| {
                let set = setting.key == IDEMPOTENCE && self.enable_idempotence.is_explicit();
                set || self.explicit_defaults.contains(setting.key)
                    || (setting.read)(self) != self.real_default(setting).unwrap_or((setting.read)(&usual))
            })
            .map(|setting| (setting.key, setting.show((setting.read)(self))))
            .collect()
    }
}

impl Setting {
    /// Formats a value for [`Setting::parse`], with -1 where that means "no limit".
    pub fn show(&self, value: Value) -> String {
        match value {
            NO_LIMIT if MAY_BE_UNLIMITED.contains(&self.key) => String::from("-1"),
            TOTAL_LIMIT if LOCAL_LIMITS.contains(&self.key) => String::from("-2"),
            value => value.to_string(),
        }
    }

    /// Parses `text` (`ConfigDef.parseType`, then the validator).
    ///
    /// # Errors
    /// The text is not a value of this type, or is out of range.
    pub fn parse(&self, text: &str) -> Result<Value, ConfigError> {
        let text = text.trim();
        match self.kind {
            Kind::Millis | Kind::Seconds | Kind::Minutes | Kind::Micros | Kind::Count | Kind::Records => {
                self.parse_number(text)
            }
            Kind::Bool => match () {
                () if text.eq_ignore_ascii_case("true") => Ok(Value::Bool(true)),
                () if text.eq_ignore_ascii_case("false") => Ok(Value::Bool(false)),
                () => Err(ConfigError::NotABool { key: self.key, text: text.to_string() }),
            },
            Kind::Acks => self.choose(ACKS, text).map(Value::Acks),
            Kind::OffsetReset => self.choose(RESETS, text).map(Value::OffsetReset),
            Kind::ReplicaSelector => self.choose(SELECTORS, text).map(Value::ReplicaSelector),
            Kind::Racks => match Racks::parse(text) {
                Some(racks) => Ok(Value::Racks(racks)),
                None => Err(ConfigError::NotRacks { key: self.key, text: text.to_string() }),
            },
            Kind::GroupProtocol => self.choose(PROTOCOLS, text).map(Value::GroupProtocol),
            Kind::Strategy => self.choose(STRATEGIES, text).map(Value::Strategy),
            Kind::IsolationLevel => self.choose(IsolationLevel::ALL, text).map(Value::IsolationLevel),
            Kind::ReadMode => self.choose(READ_MODES, text).map(Value::ReadMode),
            Kind::CleanupPolicy => self.choose(POLICIES, text).map(Value::CleanupPolicy),
            Kind::Ratio => parse_ratio(text).map(Value::Ratio).ok_or_else(|| ConfigError::NotANumber {
                key: self.key,
                text: text.to_string(),
                kafka_type: "DOUBLE between 0 and 1",
            }),
            Kind::TimestampType => self.choose(TIMESTAMP_TYPES, text).map(Value::TimestampType),
        }
    }

    fn choose<T: Copy>(&self, all: &'static [(&'static str, T)], text: &str) -> Result<T, ConfigError> {
        all.iter().find(|(name, _)| *name == text).map(|&(_, value)| value).ok_or_else(|| {
            let choices = all.iter().map(|(name, _)| *name).collect();
            ConfigError::NotAChoice { key: self.key, text: text.to_string(), choices }
        })
    }

    fn parse_number(&self, text: &str) -> Result<Value, ConfigError> {
        let not_a_number = || ConfigError::NotANumber {
            key: self.key,
            text: text.to_string(),
            kafka_type: if self.kafka_type == Type::Long { "LONG" } else { "INT" },
        };
        let number: i64 = text.parse().map_err(|_| not_a_number())?;
        if self.kafka_type == Type::Int && i32::try_from(number).is_err() {
            return Err(not_a_number());
        }
        // `Long.MAX_VALUE` is Kafka's default for limits that have no -1.
        let is_beyond_any_run = self.max == MAX_LONG && number > MAX_LONG as i64;
        if number == i64::MAX || is_beyond_any_run || (number == -1 && MAY_BE_UNLIMITED.contains(&self.key)) {
            return Ok(NO_LIMIT);
        }
        if number == -2 && LOCAL_LIMITS.contains(&self.key) {
            return Ok(TOTAL_LIMIT);
        }
        let Ok(positive) = u64::try_from(number) else {
            return Err(ConfigError::TooSmall { key: self.key, value: i128::from(number), min: self.min });
        };
        self.check(Value::Number(positive))?;
        Ok(Value::Number(positive))
    }
}

/// Converts a field of [`Settings`] to and from a [`Value`].
pub(super) trait Field {
    fn read(&self, kind: Kind) -> Value;
    fn write(&mut self, kind: Kind, value: Value);
}

impl Field for Span {
    fn read(&self, kind: Kind) -> Value {
        Value::Number(match kind {
            Kind::Seconds => self.as_millis() / 1000,
            Kind::Minutes => self.as_millis() / 60_000,
            Kind::Micros => self.0,
            _ => self.as_millis(),
        })
    }

    fn write(&mut self, kind: Kind, value: Value) {
        if let Value::Number(number) = value {
            *self = match kind {
                Kind::Seconds => Span::secs(number),
                Kind::Minutes => Span::secs(60 * number),
                Kind::Micros => Span::micros(number),
                _ => Span::millis(number),
            };
        }
    }
}

impl Field for u32 {
    fn read(&self, kind: Kind) -> Value {
        if kind == Kind::Ratio { Value::Ratio(*self) } else { Value::Number(u64::from(*self)) }
    }

    fn write(&mut self, _: Kind, value: Value) {
        match value {
            Value::Number(number) => *self = u32::try_from(number).unwrap_or(u32::MAX),
            Value::Ratio(hundredths) => *self = hundredths,
            _ => {}
        }
    }
}

impl Field for u64 {
    fn read(&self, _: Kind) -> Value {
        Value::Number(*self)
    }

    fn write(&mut self, _: Kind, value: Value) {
        if let Value::Number(number) = value {
            *self = number;
        }
    }
}

impl Field for bool {
    fn read(&self, _: Kind) -> Value {
        Value::Bool(*self)
    }

    fn write(&mut self, _: Kind, value: Value) {
        if let Value::Bool(yes) = value {
            *self = yes;
        }
    }
}

impl Field for ThrottledRate {
    fn read(&self, kind: Kind) -> Value {
        self.0.read(kind)
    }

    fn write(&mut self, kind: Kind, value: Value) {
        self.0.write(kind, value);
    }
}

impl Field for EnableIdempotence {
    fn read(&self, _: Kind) -> Value {
        Value::Bool(self.is_on())
    }

    fn write(&mut self, _: Kind, value: Value) {
        if let Value::Bool(yes) = value {
            *self = EnableIdempotence::Explicit(yes);
        }
    }
}

impl Field for Acks {
    fn read(&self, _: Kind) -> Value {
        Value::Acks(*self)
    }

    fn write(&mut self, _: Kind, value: Value) {
        if let Value::Acks(acks) = value {
            *self = acks;
        }
    }
}

macro_rules! field {
    ($($type:ident)*) => {
        $(impl Field for $type {
            fn read(&self, _: Kind) -> Value {
                Value::$type(*self)
            }

            fn write(&mut self, _: Kind, value: Value) {
                if let Value::$type(value) = value {
                    *self = value;
                }
            }
        })*
    };
}

field! { OffsetReset ReplicaSelector Racks GroupProtocol Strategy ReadMode CleanupPolicy IsolationLevel TimestampType }
