//! Search profiles: the clusters, faults and settings that suit a bug.
//!
//! A bug that needs a broker to miss two elections cannot be found if no broker ever misses one. A profile is only a
//! hint, never a script: what happens, and when, is still random.

use crate::fault::Fault;
use crate::plan::FaultPlan;
use crate::preset::{SafetyRequirement, Size};
use kraftscope_core::config::Acks;
use kraftscope_core::mode::Mode;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;

/// The timeouts of a `hasty` profile.
const SHORT_TIMEOUTS: [(&str, &str); 4] = [
    ("broker.session.timeout.ms", "1000"),
    ("broker.heartbeat.interval.ms", "250"),
    ("replica.lag.time.max.ms", "1000"),
    ("replica.fetch.backoff.ms", "50"),
];

/// A search profile: constraints on the runs generated for a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchProfile {
    /// How metadata is stored and partitions are replicated.
    pub mode: Mode,
    /// The size of the clusters.
    pub size: Size,
    /// The faults to inject. All of them are enabled in every run.
    pub faults: &'static [Fault],
    /// Whether faults stay within what the configuration tolerates.
    pub demand: SafetyRequirement,
    /// The `acks` setting of all producers; random if `None`.
    pub acks: Option<Acks>,
    /// The `min.insync.replicas` setting; random if `None`.
    pub min_isr: Option<u32>,
    /// The number of brokers, each with a replica; random if `None`.
    pub brokers: Option<u8>,
    /// The number of controllers; random if `None`.
    pub controllers: Option<u8>,
    /// If set, there is one consumer and one producer, which sends at this interval in milliseconds. Otherwise the
    /// clients are random.
    pub interval: Option<u64>,
    /// Whether faults come in rapid succession and timeouts are short.
    pub hasty: bool,
    /// Additional settings, by their Kafka keys.
    pub settings: &'static [(&'static str, &'static str)],
    /// Whether losing an acknowledged record counts even after the guarantees are void.
    pub losses: bool,
}

impl SearchProfile {
    /// One partition, with these faults.
    pub(super) const fn partition(faults: &'static [Fault]) -> SearchProfile {
        SearchProfile {
            mode: Mode::KRaft,
            size: Size::OnePartition,
            faults,
            demand: SafetyRequirement::MustBeSafe,
            acks: None,
            min_isr: None,
            brokers: None,
            controllers: None,
            interval: None,
            hasty: false,
            settings: &[],
            losses: false,
        }
    }

    /// A quorum in which some controllers are not voters yet, with these faults.
    pub(super) const fn quorum(faults: &'static [Fault]) -> SearchProfile {
        SearchProfile { size: Size::Quorum, ..SearchProfile::partition(faults) }
    }

    /// Uses ZooKeeper mode.
    pub(super) const fn in_zookeeper(self) -> SearchProfile {
        SearchProfile { mode: Mode::ZooKeeper, ..self }
    }

    /// Uses acks=all and this `min.insync.replicas`.
    pub(super) const fn promising(self, min_isr: u32) -> SearchProfile {
        SearchProfile { acks: Some(Acks::All), min_isr: Some(min_isr), ..self }
    }

    /// Sets the number of brokers.
    pub(super) const fn brokers(self, brokers: u8) -> SearchProfile {
        SearchProfile { brokers: Some(brokers), ..self }
    }

    /// Sets the number of controllers.
    pub(super) const fn controllers(self, controllers: u8) -> SearchProfile {
        SearchProfile { controllers: Some(controllers), ..self }
    }

    /// Sends one record every `interval` milliseconds.
    pub(super) const fn slowly(self, interval: u64) -> SearchProfile {
        SearchProfile { interval: Some(interval), ..self }
    }

    /// Uses acks=1 and a `min.insync.replicas` of 1.
    pub(super) const fn leader_only(self) -> SearchProfile {
        SearchProfile { acks: Some(Acks::One), min_isr: Some(1), ..self }
    }

    /// Injects faults in rapid succession.
    pub(super) const fn hasty(self) -> SearchProfile {
        SearchProfile { hasty: true, ..self }
    }

    /// Applies these settings.
    pub(super) const fn with(self, settings: &'static [(&'static str, &'static str)]) -> SearchProfile {
        SearchProfile { settings, ..self }
    }

    /// Removes the limits on faults.
    pub(super) const fn anything(self) -> SearchProfile {
        SearchProfile { demand: SafetyRequirement::ShowMe, ..self }
    }

    /// Removes the limits on faults, and counts every lost record.
    pub(super) const fn losing(self) -> SearchProfile {
        SearchProfile { demand: SafetyRequirement::ShowMe, losses: true, ..self }
    }

    /// Constrains a generated cluster and fault plan to this profile.
    pub(super) fn shape(&self, genesis: &mut Genesis, plan: &mut FaultPlan) {
        // None of the historical bugs needs a limit.
        genesis.nodes = Default::default();
        let hasty: &[(&str, &str)] = if self.hasty { &SHORT_TIMEOUTS } else { &[] };
        for (key, value) in hasty.iter().chain(self.settings) {
            let known = genesis.settings.set(key, value);
            debug_assert!(known.is_ok(), "every profile setting should be valid");
        }
        if genesis.settings.has_tiered_storage() {
            genesis
                .topics
                .iter_mut()
                .for_each(|topic| topic.logs.set(TopicConfig::RemoteStorageEnable, Some(1)));
        }
        if self.hasty {
            plan.pace = (Span::millis(5), Span::millis(100));
            plan.quiet = 0;
            plan.moments = 30;
            plan.events = plan.events.min(6000);
        }
        if let Some(brokers) = self.brokers {
            genesis.brokers = brokers;
            for topic in &mut genesis.topics {
                topic.replicas = u16::from(brokers);
                topic.first_broker = topic.first_broker.map(|first| first.min(u16::from(brokers)));
            }
        }
        genesis.controllers = self.controllers.unwrap_or(genesis.controllers);
        if let Some(interval) = self.interval {
            genesis.producers.truncate(1);
            genesis.consumers.truncate(1);
            for producer in &mut genesis.producers {
                producer.interval = Span::millis(interval);
            }
        }
        for &fault in self.faults {
            if !plan.faults.iter().any(|(drawn, _)| *drawn == fault) {
                plan.faults.push((fault, 3));
            }
        }
    }
}
