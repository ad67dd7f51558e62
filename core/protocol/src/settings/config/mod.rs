//! The settings that the core supports, with Kafka's keys, defaults, units and bounds.
//!
//! Protocol modules read [`Settings`]. Users, scenarios and the web page read and write them by key through the
//! [`settings`] table. [`Settings::validate`] rejects what Kafka rejects, and [`Settings::warnings`] lists choices that
//! Kafka accepts but that are probably mistakes.
//!
//! Invariant: settings that pass [`Settings::validate`] never make a node panic or loop without advancing time.
//!
//! Sources: `QuorumConfig`, `MetadataLogConfig`, `KRaftConfigs`, `ReplicationConfigs`, `ServerConfigs`,
//! `ServerLogConfigs`, `ProducerConfig`, `ConsumerConfig`, `ConfigDef`, and `KafkaConfig.validateValues`.
//!
//! Sizes are in bytes. Unless `kraftscope.record.bytes` is set, every record takes one byte; see
//! [`Settings::has_record_sizes`].
//!
//! Left out: files, security, client quotas.

mod choices;
mod defaults;
mod error;
mod known_keys;
mod racks;
mod rules;
mod setting;
mod sizes;
mod table;
mod value;

pub use super::semantics::Semantics;
pub use choices::{
    Acks, CleanupPolicy, EnableIdempotence, GroupProtocol, IsolationLevel, OffsetReset, ReadMode,
    ReplicaSelector, Strategy, ThrottledRate, TimestampType,
};
pub use defaults::ExplicitDefaults;
pub use error::{ConfigConstraint, ConfigError};
pub use known_keys::{KeyUse, is_vendor_key, key_use};
pub use racks::{MAX_RACK_ENTRIES, Rack, Racks};
pub use rules::Warning;
pub use setting::{Bound, Group, Kind, Scope, Setting, Type};
pub use sizes::RECORD_BYTES;
pub use table::{MAX_LONG, SAME_AS_TOTAL, Settings, UNLIMITED, find, long_limit, settings};
pub use value::{Value, parse_ratio, unit_factor};

use crate::release::Release;
use crate::rule::{self, Point};
use crate::time::Span;

/// Work that takes no longer than a network hop completes instantly.
const MIN_WORK_DURATION: Span = Span::millis(1);

impl Settings {
    /// The student's rule, if it replaces Kafka's at this point.
    pub(crate) fn rule_for(&self, point: Point) -> Option<rule::Rule> {
        self.rule.as_ref().filter(|rule| rule.replaces(point)).copied()
    }

    /// The override that applies to the input being handled.
    #[inline]
    pub(crate) fn rule_override(&self) -> Option<rule::Override> {
        self.rule.as_ref()?.rule_override
    }

    /// Whether the brokers have a remote tier. Raft groups never use one.
    pub const fn has_tiered_storage(&self) -> bool {
        self.remote_log_storage_system_enable
            && self.features.tiered_storage
            && matches!(self.replication, crate::mode::ReplicationPlane::Isr)
    }

    /// How long a KRaft controller takes to process an event that changes this many partitions; zero for small counts.
    pub(crate) fn controller_work(&self, partitions: u64) -> Span {
        work(self.controller_partition, partitions)
    }

    /// How long a broker takes to apply changes to this many partitions; zero for small counts.
    pub(crate) fn broker_work(&self, partitions: u64) -> Span {
        work(self.broker_partition, partitions)
    }

    /// Downgrades these settings and switches to release `last` if they are for a later one. Unset values take that
    /// release's defaults.
    #[must_use]
    pub fn up_to(&self, last: Release) -> Settings {
        if last.is_before(self.release) { self.in_release(last) } else { *self }
    }

    /// These settings and switches in another release. Unset values take that release's defaults.
    #[must_use]
    pub fn in_release(&self, release: Release) -> Settings {
        let mut settings = Settings { rule: self.rule, ..Settings::defaults(release, self.semantics) };
        for (key, value) in self.changed() {
            // A value that was legal stays legal: bounds do not depend on the release.
            let _ = settings.set(key, &value);
        }
        for (name, value) in self.features.changed_from(self.release) {
            let _ = settings.features.set(name, &value);
        }
        settings
    }
}

impl Default for Settings {
    fn default() -> Settings {
        Settings::of(Release::default())
    }
}

fn work(each: Span, partitions: u64) -> Span {
    let all = Span(each.0.saturating_mul(partitions));
    if all > MIN_WORK_DURATION { all } else { Span::ZERO }
}
