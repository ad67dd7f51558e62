//! What a real cluster of a run's release and mode would treat differently.
//!
//! A new run [refuses](Gap::is_refused) whatever would give a wrong result. A recorded run only warns, so that it opens.

use super::action::{Action, Change};
use super::genesis::Genesis;
use super::limits::Limit;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use kraftscope_protocol::config::{CleanupPolicy, GroupProtocol, Settings};
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::log_config::LogOverrides;
use kraftscope_protocol::mode::Mode;
use kraftscope_protocol::node::Command;
use kraftscope_protocol::record::TopicConfig;
use kraftscope_protocol::release::{Release, StandIn};
use kraftscope_protocol::rule::Override;
use kraftscope_protocol::time::Span;

/// The settings that some releases lack, by the first release that has them. Topic configs are under their broker key.
const ADDED: [(Release, &str); 14] = [
    // KIP-98, KIP-134, KIP-144, KIP-214.
    (
        Release::V1_1,
        "enable.idempotence isolation.level transaction.timeout.ms group.initial.rebalance.delay.ms \
         reconnect.backoff.max.ms zookeeper.max.in.flight.requests",
    ),
    // KIP-91, KIP-354, KIP-389, KIP-392, KIP-402.
    (
        Release::V2_3,
        "delivery.timeout.ms log.cleaner.max.compaction.lag.ms group.max.size client.rack max.connections",
    ),
    // KIP-392.
    (Release::V2_4, "replica.selector.class"),
    // KIP-601.
    (Release::V2_8, "socket.connection.setup.timeout.ms socket.connection.setup.timeout.max.ms"),
    // KIP-794.
    (Release::V3_3, "partitioner.adaptive.partitioning.enable partitioner.ignore.keys"),
    // KIP-854.
    (Release::V3_4, "producer.id.expiration.ms producer.id.expiration.check.interval.ms"),
    // KIP-937.
    (Release::V3_6, "log.message.timestamp.before.max.ms log.message.timestamp.after.max.ms"),
    // KIP-405.
    (Release::V3_6, "remote.log.storage.system.enable"),
    // KIP-580.
    (Release::V3_7, "retry.backoff.max.ms"),
    // KIP-848.
    (Release::V3_7, "group.protocol group.consumer.session.timeout.ms group.consumer.heartbeat.interval.ms"),
    // KAFKA-12670, KAFKA-15776.
    (Release::V3_9, "unclean.leader.election.interval.ms remote.fetch.max.wait.ms"),
    // KIP-853.
    (Release::V4_2, "controller.quorum.auto.join.enable"),
    // KIP-1263.
    (Release::V4_3, "group.consumer.assignment.interval.ms"),
    // KIP-1123.
    (Release::V4_4, "partitioner.rack.aware"),
];

/// A setting or a limit that a run's release lacks or objects to, or that its mode does not simulate; or an override.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Gap {
    /// A setting, the run's release, and the first release that has the setting.
    Setting(String, Release, Release),
    /// A setting for replication throttles or tiered storage, which kafkaraft mode lacks.
    KafkaRaft(String),
    /// Several log directories, where a broker cannot survive the failure of one.
    LogDirs,
    /// An answer that replaces Kafka's.
    Override(Override),
    /// Several log directories together with tiered storage, in a release that refuses to start with both.
    TieredLogDirs,
    /// The brokers' local retention exceeds their total retention, with which Kafka refuses to start.
    LocalRetention,
    /// Only some brokers have a rack, so Kafka with ZooKeeper could not create the cluster's own topics.
    PartialRacks,
    /// A broker's session expires between two of its heartbeats.
    SlowHeartbeat,
    /// The scenario names a release that a neighbour stands in for.
    Release(StandIn),
    /// A consumer's heartbeat interval is not below its session timeout, with which Kafka's consumer does not start.
    ConsumerHeartbeat {
        /// `heartbeat.interval.ms`.
        heartbeat: Span,
        /// `session.timeout.ms`.
        session: Span,
    },
    /// The run has the semantics of kraftscope 0.1, and a fault that they treat differently.
    OldSemantics,
}

/// A sentence with a remedy.
impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Gap::Setting(key, release, first) => write!(
                f,
                "Kafka {release} has no setting {key}, so a real cluster would ignore or reject it; remove \
                 it, or use release {first} or later"
            ),
            Gap::KafkaRaft(key) => {
                write!(f, "{key} has no effect in mode kafkaraft; remove it, or use mode kraft")
            }
            Gap::Override(Override { node, case, answer, .. }) => write!(
                f,
                "this run is not Kafka's behaviour: {node} is made to answer '{answer}' at one {} decision; \
                 remove the what-if line to see what Kafka does",
                case.name()
            ),
            Gap::Release(stand_in) => write!(f, "{stand_in}"),
            Gap::OldSemantics => f.write_str(
                "this run keeps the rules of kraftscope 0.1 for cut links, power losses and frozen controllers; \
                 for the current rules, remove its 'format' line, and any line 'semantics 0.1' or \
                 'cut-links-keep-latest'",
            ),
            Gap::ConsumerHeartbeat { heartbeat, session } => write!(
                f,
                "heartbeat.interval.ms ({heartbeat}) is not below session.timeout.ms ({session}), so Kafka's \
                 consumer does not start; use at most a third of the session timeout"
            ),
            Gap::LogDirs => f.write_str(
                "log-dirs: a broker that survives a failed directory (KIP-112) is not simulated in this mode \
                 and release; use one directory, or mode kraft with release 3.7 or later",
            ),
            Gap::TieredLogDirs => f.write_str(
                "log-dirs: before Kafka 3.8, a broker with tiered storage and several log directories does \
                 not start; use one directory, or release 3.9 or later",
            ),
            Gap::LocalRetention => f.write_str(
                "a real broker does not start if its local retention exceeds its total retention; lower \
                 log.local.retention.ms or log.local.retention.bytes",
            ),
            Gap::PartialRacks => f.write_str(
                "broker.rack: with ZooKeeper, Kafka refuses to place a topic if only some brokers have a \
                 rack; give every broker a rack, or none",
            ),
            Gap::SlowHeartbeat => f.write_str(
                "broker.heartbeat.interval.ms is not below broker.session.timeout.ms, so brokers are fenced \
                 repeatedly; use at most half the session timeout",
            ),
        }
    }
}

impl Gap {
    /// Whether Kafka would not run like this, or the simulator would give a wrong result.
    pub(crate) const fn is_refused(&self) -> bool {
        !matches!(self, Gap::Override(_) | Gap::SlowHeartbeat | Gap::Release(_) | Gap::OldSemantics)
    }

    /// The setting or limit that causes it, as a scenario names it. Empty if there is no single one.
    pub fn key(&self) -> &str {
        match self {
            Gap::Setting(key, ..) | Gap::KafkaRaft(key) => key,
            Gap::LogDirs | Gap::TieredLogDirs => "log-dirs",
            Gap::PartialRacks => "broker.rack",
            Gap::SlowHeartbeat => "broker.heartbeat.interval.ms",
            Gap::ConsumerHeartbeat { .. } => "heartbeat.interval.ms",
            Gap::LocalRetention | Gap::Override(_) | Gap::Release(_) | Gap::OldSemantics => "",
        }
    }
}

impl Genesis {
    /// Why a new run cannot have this cluster. `None` with old semantics, under which it could.
    pub fn refusal(&self) -> Option<Gap> {
        self.gaps().into_iter().find(|gap| self.refuses(gap))
    }

    pub(crate) const fn refuses(&self, gap: &Gap) -> bool {
        gap.is_refused() && !self.settings.semantics.is_old()
    }

    /// The gaps of the cluster before any action. One can appear several times.
    pub(crate) fn gaps(&self) -> Vec<Gap> {
        let mut found = Vec::new();
        found.extend(self.settings.changed().into_iter().filter_map(|(key, _)| of_setting(self, key)));
        found.extend(self.ignores_racks().then_some(Gap::PartialRacks));
        let shared = self.process_settings();
        for broker in self.broker_ids() {
            let settings = self.nodes.applied(broker, shared);
            found.extend(of_retention(&settings));
            found.extend(of_heartbeat(self, &settings));
        }
        for consumer in self.consumer_ids() {
            found.extend(self.gap_of_consumer(consumer, &self.nodes.applied(consumer, shared)));
        }
        for topic in &self.topics {
            found.extend(topic.logs.iter().filter_map(|(key, _)| of_setting(self, key.names().0)));
        }
        for node in self.nodes.nodes() {
            found.extend(self.nodes.settings_of(node).filter_map(|(key, _)| of_setting(self, key.as_str())));
            found
                .extend(self.nodes.limits_of(node).filter_map(|(limit, value)| of_limit(self, limit, value)));
        }
        found
    }

    /// The gap that this action opens in the cluster.
    pub(crate) fn gap_of(&self, action: Action) -> Option<Gap> {
        match action {
            Action::Override(rule_override) => Some(Gap::Override(rule_override)),
            Action::Configure(Change::Setting(_, key, _)) => of_setting(self, key.as_str()),
            Action::Configure(Change::Limit(_, limit, value)) => of_limit(self, limit, value),
            Action::Call(_, Command::ConfigureTopic { key, .. })
            | Action::Ask(Command::ConfigureTopic { key, .. }) => of_setting(self, key.names().0),
            _ => None,
        }
    }

    /// Source: the constructor of `Heartbeat`, which only members of a classic group have.
    pub(crate) fn gap_of_consumer(&self, node: NodeId, settings: &Settings) -> Option<Gap> {
        let (_, consumer) = self.consumer_ids().zip(&self.consumers).find(|(id, _)| *id == node)?;
        let is_classic = consumer.group.is_some() && settings.group_protocol == GroupProtocol::Classic;
        let heartbeat = settings.heartbeat_interval;
        let session = settings.session_timeout;
        (is_classic && heartbeat >= session).then_some(Gap::ConsumerHeartbeat { heartbeat, session })
    }
}

fn of_setting(genesis: &Genesis, key: &str) -> Option<Gap> {
    let needs_isr = key.contains(".replication.throttled.") || key == "remote.log.storage.system.enable";
    if genesis.mode == Mode::KafkaRaft && needs_isr {
        return Some(Gap::KafkaRaft(key.into()));
    }
    let broker_key = TopicConfig::of_log(key).map_or(key, |config| config.names().1);
    let (first, _) = ADDED.iter().find(|(_, keys)| keys.split(' ').any(|added| added == broker_key))?;
    let release = genesis.settings.release;
    release.is_before(*first).then(|| Gap::Setting(key.into(), release, *first))
}

/// Source: `LogConfig.validateBrokerLogConfigValues`, which checks the defaults like the configs of a tiered topic.
fn of_retention(broker: &Settings) -> Option<Gap> {
    let mut topic = LogOverrides::default();
    topic.set(TopicConfig::RemoteStorageEnable, Some(1));
    topic.set(TopicConfig::CleanupPolicy, Some(CleanupPolicy::Delete as u64));
    (broker.has_tiered_storage() && topic.check_tiering(broker).is_err()).then_some(Gap::LocalRetention)
}

fn of_heartbeat(genesis: &Genesis, broker: &Settings) -> Option<Gap> {
    let is_slow = broker.broker_heartbeat_interval >= genesis.settings.broker_session_timeout;
    (is_slow && genesis.mode != Mode::ZooKeeper).then_some(Gap::SlowHeartbeat)
}

fn of_limit(genesis: &Genesis, limit: Limit, value: u64) -> Option<Gap> {
    if limit != Limit::LogDirs || value <= 1 {
        return None;
    }
    let settings = &genesis.settings;
    if settings.has_tiered_storage() && !settings.features.tiering_with_log_dirs {
        return Some(Gap::TieredLogDirs);
    }
    let has_jbod = genesis.mode == Mode::KRaft && settings.features.directory_assignment;
    // Before 1.0, Kafka too stopped when any directory failed.
    (!has_jbod && settings.release != Release::V0_10).then_some(Gap::LogDirs)
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_protocol::config::find;

    #[test]
    fn every_listed_key_is_a_setting() {
        for key in ADDED.iter().flat_map(|(_, keys)| keys.split(' ')) {
            assert!(find(key).is_some(), "{key}");
        }
    }
}
