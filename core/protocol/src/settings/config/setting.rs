//! The description of a setting: its key, type, unit, bounds, group and defining Kafka class.
//!
//! Where Kafka has no bound (most broker timeouts have no validator), the simulator rejects values that would stop
//! virtual time from advancing. [`Setting::bound`] records which of the two imposes the bound.

use super::value::Value;
use super::{Settings, error::ConfigError};
use crate::release::Release;

/// The unit and format of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// A duration in milliseconds.
    Millis,
    /// A duration in seconds.
    Seconds,
    /// A duration in minutes.
    Minutes,
    /// A duration in microseconds.
    Micros,
    /// A plain count.
    Count,
    /// A size in bytes. That is a number of records in a run without record sizes.
    Records,
    /// `true` or `false`.
    Bool,
    /// `all` (or `-1`), `1`, `0`.
    Acks,
    /// `earliest`, `latest` or `none`.
    OffsetReset,
    /// `none` or `RackAwareReplicaSelector`.
    ReplicaSelector,
    /// A rack for each process of a kind, in order: `a,b,-`.
    Racks,
    /// `classic` or `consumer`.
    GroupProtocol,
    /// `range`, `roundrobin`, `sticky` or `cooperative-sticky`.
    Strategy,
    /// `leader-local`, `read-index`, `lease` or `ask-followers`.
    ReadMode,
    /// `read_uncommitted` or `read_committed`.
    IsolationLevel,
    /// `delete`, `compact` or `compact,delete`.
    CleanupPolicy,
    /// A fraction, such as `0.5`.
    Ratio,
    /// `CreateTime` or `LogAppendTime`.
    TimestampType,
}

/// Kafka's type for a setting (`ConfigDef.Type`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[allow(missing_docs, reason = "the names are Kafka's own")]
pub enum Type {
    Boolean,
    Int,
    Long,
    String,
    Double,
}

/// The origin of a setting's bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Bound {
    /// Kafka itself, through the type or a validator in the defining class.
    Kafka,
    /// The simulator. Kafka would start, but then spin or stall.
    Simulator,
}

/// Which part of the system reads a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Group {
    /// The metadata quorum.
    Quorum,
    /// The active controller.
    Controller,
    /// The broker lifecycle.
    Broker,
    /// Replication of partitions.
    Replication,
    /// Producers. `request.timeout.ms`, the backoffs and the metadata age also apply to consumers.
    Producer,
    /// Consumers.
    Consumer,
    /// Consumer groups and their coordinators.
    Coordinator,
    /// ZooKeeper and the brokers' connections to it.
    ZooKeeper,
}

/// Where and when a value applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Scope {
    /// Read once, when the process starts.
    Static,
    /// May change while the cluster runs, as the cluster's default or for one topic.
    Topic,
    /// Read once when the client is created. Each client may have its own value.
    Client,
}

/// One setting.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// Kafka's key.
    pub key: &'static str,
    /// The unit and format.
    pub kind: Kind,
    /// Kafka's type.
    pub kafka_type: Type,
    /// Smallest value, in the unit of [`Setting::kind`].
    pub min: u64,
    /// Largest value, in the unit of [`Setting::kind`].
    pub max: u64,
    /// The origin of the lower bound.
    pub bound: Bound,
    /// Which part reads it.
    pub group: Group,
    /// Where and when it applies.
    pub scope: Scope,
    /// The Kafka class that defines it.
    pub source: &'static str,
    pub(super) read: fn(&Settings) -> Value,
    pub(super) write: fn(&mut Settings, Value),
}

impl Setting {
    /// Its default in `release`, for a run without record sizes. See [`Settings::default_of`].
    pub fn default_of(&self, release: Release) -> Value {
        (self.read)(&Settings::of(release))
    }

    /// Whether it is a size, and so counts records in a run without record sizes.
    pub const fn is_stand_in(&self) -> bool {
        matches!(self.kind, Kind::Records)
    }

    /// Whether `value` lies within the bounds.
    ///
    /// # Errors
    /// [`ConfigError::TooSmall`] and [`ConfigError::TooLarge`].
    pub(crate) fn check(&self, value: Value) -> Result<(), ConfigError> {
        let Value::Number(number) = value else { return Ok(()) };
        if number < self.min {
            return Err(ConfigError::TooSmall { key: self.key, value: i128::from(number), min: self.min });
        }
        if number > self.max {
            return Err(ConfigError::TooLarge { key: self.key, value: i128::from(number), max: self.max });
        }
        Ok(())
    }
}
