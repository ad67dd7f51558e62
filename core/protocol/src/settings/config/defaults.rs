//! Defaults that depend on more than the release: on the kind of client, the size of the cluster or the run's age.
//!
//! For these settings it matters whether the default value was set by name, which [`ExplicitDefaults`] records.
//! Source: `ConsumerConfig` of 1.1 (KIP-266), `KafkaProducer.configureAcks` and `configureRetries` of 2.0,
//! `config/server.properties`.

use super::{Acks, EnableIdempotence, OffsetReset, Semantics, Settings, find};
use crate::release::Release;
use crate::time::Span;
use alloc::sync::Arc;
use serde::{Deserialize, Serialize};

const ACKS: &str = "acks";
const AUTO_OFFSET_RESET: &str = "auto.offset.reset";
const DEFAULT_REPLICATION_FACTOR: &str = "default.replication.factor";
const REQUEST_TIMEOUT: &str = "request.timeout.ms";
const TRANSACTION_LOG_MIN_ISR: &str = "transaction.state.log.min.isr";

/// The settings whose default applies only while they are unset.
const KEYS: [&str; 7] = [
    ACKS,
    AUTO_OFFSET_RESET,
    DEFAULT_REPLICATION_FACTOR,
    REQUEST_TIMEOUT,
    TRANSACTION_LOG_MIN_ISR,
    "offsets.topic.replication.factor",
    "transaction.state.log.replication.factor",
];

/// Before 2.0 a consumer's requests had to outlast `max.poll.interval.ms`.
const OLD_CONSUMER_REQUEST_TIMEOUT: Span = Span::secs(305);

/// Records which of a few settings were set by name to their default value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ExplicitDefaults([bool; KEYS.len()]);

impl ExplicitDefaults {
    /// None of them.
    pub(crate) const NONE: ExplicitDefaults = ExplicitDefaults([false; KEYS.len()]);

    pub(super) fn contains(self, key: &str) -> bool {
        KEYS.iter().zip(self.0).any(|(known, is_set)| is_set && *known == key)
    }

    /// Records that `key` was set, to its default or to another value.
    pub(super) fn record(&mut self, key: &str, is_default: bool) {
        if let Some(index) = KEYS.iter().position(|known| *known == key) {
            self.0[index] = is_default;
        }
    }
}

impl Settings {
    /// The defaults of a release in a run with these semantics.
    pub const fn defaults(release: Release, semantics: Semantics) -> Settings {
        let mut settings = Settings { semantics, ..Settings::of(release) };
        if semantics.is_old() {
            settings.commit_leader_epoch = false;
        }
        settings
    }

    /// Changes the semantics, and with them the settings that are at their default.
    pub fn set_semantics(&mut self, semantics: Semantics) {
        let default = |semantics| Settings::defaults(self.release, semantics).commit_leader_epoch;
        if self.commit_leader_epoch == default(self.semantics) {
            self.commit_leader_epoch = default(semantics);
        }
        self.semantics = semantics;
    }

    /// Whether this setting differs from its default, or is one of [`ExplicitDefaults`].
    pub fn is_set(&self, key: &str) -> bool {
        self.explicit_defaults.contains(key)
            || find(key).is_some_and(|setting| (setting.read)(self) != self.default_of(setting))
    }

    /// `min.insync.replicas` of a `__transaction_state` that has this many replicas. A cluster too small for the default
    /// replication factor is assumed to use Kafka's sample configuration, which sets 1.
    pub fn transaction_log_min_isr(&self, replicas: u32) -> u32 {
        let is_small = replicas < self.transaction_state_log_replication_factor;
        if is_small && !self.is_set(TRANSACTION_LOG_MIN_ISR) { 1 } else { self.transaction_state_log_min_isr }
    }

    /// Sets `transaction.state.log.min.isr` to its value for a `__transaction_state` that is created with this many
    /// replicas, so that a reassignment does not change it.
    pub fn pin_transaction_log_min_isr(&mut self, replicas: u32) {
        self.transaction_state_log_min_isr = self.transaction_log_min_isr(replicas);
        self.explicit_defaults.record(TRANSACTION_LOG_MIN_ISR, true);
    }

    /// `default.replication.factor` in a cluster with this many brokers. While it is unset, a small cluster uses all of
    /// its brokers.
    pub fn topic_replication_factor(&self, brokers: u32) -> u32 {
        let factor = self.default_replication_factor;
        if self.is_set(DEFAULT_REPLICATION_FACTOR) { factor } else { factor.min(brokers) }
    }

    /// The `acks` of a producer that does not set its own. A transactional id or `enable.idempotence=true` changes the
    /// default to `all`.
    pub(crate) fn default_acks(&self, transactional: bool) -> Acks {
        let needs_all = transactional || self.enable_idempotence == EnableIdempotence::Explicit(true);
        if needs_all && !self.is_set(ACKS) { Acks::All } else { self.acks }
    }

    /// Where a consumer starts in a partition that has no committed offset. Without a group, its application seeks to
    /// the beginning unless `auto.offset.reset` is set, because it could otherwise miss the first records of a run.
    pub(crate) fn first_offset_reset(&self, has_group: bool) -> OffsetReset {
        let seeks = if self.semantics.is_old() {
            !has_group || self.auto_offset_reset == OffsetReset::None
        } else {
            !has_group && !self.is_set(AUTO_OFFSET_RESET)
        };
        if seeks { OffsetReset::Earliest } else { self.auto_offset_reset }
    }

    /// The settings of a producer with a transactional id, which retries without limit by default in every release.
    pub(crate) fn of_transactional_producer(self: Arc<Settings>) -> Arc<Settings> {
        match self.retries {
            0 if !self.is_set("retries") => Arc::new(Settings { retries: i32::MAX as u32, ..*self }),
            _ => self,
        }
    }

    /// The settings of a consumer. Before 2.0 its default `request.timeout.ms` was 305 s.
    pub(crate) fn of_consumer(self: Arc<Settings>) -> Arc<Settings> {
        if self.release.is_before(Release::V2_0) && !self.is_set(REQUEST_TIMEOUT) {
            Arc::new(Settings { request_timeout: OLD_CONSUMER_REQUEST_TIMEOUT, ..*self })
        } else {
            self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `ConsumerConfig` of 1.1 and 2.0 (KIP-266).
    #[test]
    fn a_consumer_before_2_0_waits_305_seconds_unless_the_timeout_is_set() {
        let timeout = |settings: Settings| Arc::new(settings).of_consumer().request_timeout;
        let mut old = Settings::of(Release::V1_1);
        assert_eq!((timeout(old), timeout(Settings::of(Release::V2_0))), (Span::secs(305), Span::secs(30)));
        assert_eq!(old.set(REQUEST_TIMEOUT, "30000"), Ok(()));
        assert_eq!(timeout(old), Span::secs(30));
        assert_eq!(old.changed(), [(REQUEST_TIMEOUT, "30000".into())], "a saved run keeps the line");
    }

    /// Source: `KafkaProducer.configureAcks`, `configureRetries` of 2.0.
    #[test]
    fn a_transactional_id_changes_the_defaults_of_acks_and_retries() {
        let mut old = Settings::of(Release::V2_0);
        assert_eq!((old.default_acks(false), old.default_acks(true)), (Acks::One, Acks::All));
        assert_eq!(Arc::new(old).of_transactional_producer().retries, i32::MAX as u32);
        assert_eq!((old.set("acks", "0"), old.set("retries", "2")), (Ok(()), Ok(())));
        assert_eq!(
            (old.default_acks(true), Arc::new(old).of_transactional_producer().retries),
            (Acks::Zero, 2)
        );
    }

    /// Source: `KafkaConfig` and `ProducerConfig` of the release branches 0.10.2 to 3.4.
    #[test]
    fn old_releases_have_their_own_defaults() {
        use Release::*;
        for (key, last, old, next, new) in [
            ("group.initial.rebalance.delay.ms", V0_10, "0", V1_1, "3000"),
            ("reconnect.backoff.max.ms", V0_10, "50", V1_1, "1000"),
            ("group.max.session.timeout.ms", V2_0, "300000", V2_3, "1800000"),
            ("transaction.abort.timed.out.transaction.cleanup.interval.ms", V2_4, "60000", V2_5, "10000"),
            ("producer.id.expiration.ms", V3_3, "604800000", V3_4, "86400000"),
        ] {
            let default = |release| alloc::format!("{}", find(key).expect("a setting").default_of(release));
            assert_eq!((default(last).as_str(), default(next).as_str()), (old, new), "{key}");
        }
    }
}
