//! Reports the parts of a run that a real cluster of its release and mode would treat differently.
//!
//! They are warnings and not errors, so that every saved run opens.

use super::History;
use crate::scenario::{FORMAT, OLD_CUT_LINKS};
use crate::world::action::{Action, Change};
use crate::world::genesis::Genesis;
use crate::world::limits::Limit;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;
use kraftscope_protocol::config::{CleanupPolicy, Settings};
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::log_config::LogOverrides;
use kraftscope_protocol::mode::Mode;
use kraftscope_protocol::node::Command;
use kraftscope_protocol::record::TopicConfig;
use kraftscope_protocol::release::{Fix, Release, StandIn};
use kraftscope_protocol::rule::WhatIf;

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
#[non_exhaustive]
pub enum Gap {
    /// A setting, the run's release, and the first release that has the setting.
    Setting(String, Release, Release),
    /// A setting for replication throttles, in kafkaraft mode.
    Throttle(String),
    /// Several log directories, where a broker cannot survive the failure of one.
    LogDirs,
    /// An answer that replaces Kafka's.
    WhatIf(WhatIf),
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
    /// The run was recorded when a cut link kept only the latest message of each API.
    OldCutLinks,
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
            Gap::Throttle(key) => {
                write!(f, "{key} has no effect in mode kafkaraft; remove it, or use mode kraft")
            }
            Gap::WhatIf(WhatIf { node, case, answer, .. }) => write!(
                f,
                "this run is not Kafka's behaviour: {node} is made to answer '{answer}' at one {} decision; \
                 remove the what-if line to see what Kafka does",
                case.name()
            ),
            Gap::Release(stand_in) => write!(f, "{stand_in}"),
            Gap::OldCutLinks => write!(
                f,
                "in this run, as up to kraftscope 0.1.1, a cut link loses messages that TCP would deliver; \
                 for the current rule, use 'format {FORMAT}' without the line '{OLD_CUT_LINKS}'"
            ),
            Gap::LogDirs => f.write_str(
                "log-dirs: in this mode and release, a broker stops when any of its directories fails, \
                 whereas Kafka has kept running since 1.0 (KIP-112); use mode kraft with release 3.7 or \
                 later to simulate that",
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
                 rack, whereas this run ignores the racks; give every broker a rack, or none",
            ),
            Gap::SlowHeartbeat => f.write_str(
                "broker.heartbeat.interval.ms is not below broker.session.timeout.ms, so brokers are fenced \
                 repeatedly; use at most half the session timeout",
            ),
        }
    }
}

impl History {
    /// A sentence for each of the run's [`History::gaps`].
    pub fn caveats(&self) -> Vec<String> {
        self.gaps().iter().map(Gap::to_string).collect()
    }

    /// The first override of this branch, with the event that sets it up.
    pub fn what_if(&self) -> Option<(StepId, WhatIf)> {
        self.interventions().iter().find_map(|done| Some((done.event, done.action.what_if()?)))
    }

    /// The gaps that this run depends on, each once.
    pub fn gaps(&self) -> Vec<Gap> {
        let genesis = self.genesis();
        let mut found = Vec::from_iter(self.stand_in.clone().map(Gap::Release));
        found.extend(genesis.gaps());
        for done in self.interventions() {
            let caveat = match done.action {
                _ if let Some(what_if) = done.action.what_if() => Some(Gap::WhatIf(what_if)),
                Action::Configure(Change::Setting(_, key, _)) => of_setting(genesis, key.as_str()),
                Action::Configure(Change::Limit(_, limit, value)) => of_limit(genesis, limit, value),
                Action::Call(_, Command::ConfigureTopic { key, .. })
                | Action::Ask(Command::ConfigureTopic { key, .. }) => of_setting(genesis, key.names().0),
                _ => None,
            };
            add(&mut found, caveat);
        }
        found
    }
}

impl Genesis {
    /// Like [`History::caveats`], for a run without actions.
    pub fn caveats(&self) -> Vec<String> {
        self.gaps().iter().map(Gap::to_string).collect()
    }

    fn gaps(&self) -> Vec<Gap> {
        let mut found = Vec::new();
        for (key, _) in self.settings.changed() {
            add(&mut found, of_setting(self, key));
        }
        add(&mut found, self.has_old_cut_links().then_some(Gap::OldCutLinks));
        add(&mut found, self.ignores_racks().then_some(Gap::PartialRacks));
        for broker in self.broker_ids() {
            let settings = self.nodes.applied(broker, self.process_settings());
            add(&mut found, of_retention(&settings));
            add(&mut found, of_heartbeat(self, &settings));
        }
        for topic in &self.topics {
            topic.logs.iter().for_each(|(key, _)| add(&mut found, of_setting(self, key.names().0)));
        }
        for node in self.nodes.nodes() {
            self.nodes.settings_of(node).for_each(|(key, _)| add(&mut found, of_setting(self, key.as_str())));
            self.nodes
                .limits_of(node)
                .for_each(|(limit, value)| add(&mut found, of_limit(self, limit, value)));
        }
        found
    }
}

fn add(found: &mut Vec<Gap>, caveat: Option<Gap>) {
    let new = caveat.filter(|caveat| !found.contains(caveat));
    found.extend(new);
}

fn of_setting(genesis: &Genesis, key: &str) -> Option<Gap> {
    if genesis.mode == Mode::KafkaRaft && key.contains(".replication.throttled.") {
        return Some(Gap::Throttle(key.into()));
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
    topic.set(TopicConfig::CleanupPolicy, Some(CleanupPolicy::Delete as u32));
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
    if settings.has_tiered_storage() && !settings.release.has(Fix::TieringWithLogDirs) {
        return Some(Gap::TieredLogDirs);
    }
    let has_jbod = genesis.mode == Mode::KRaft && settings.features.directory_assignment;
    (!has_jbod).then_some(Gap::LogDirs)
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;
    use kraftscope_protocol::config::find;

    fn caveats(text: &str) -> Vec<String> {
        History::from_text(text).expect("a scenario").caveats()
    }

    #[test]
    fn every_listed_key_is_a_setting() {
        for key in ADDED.iter().flat_map(|(_, keys)| keys.split(' ')) {
            assert!(find(key).is_some(), "{key}");
        }
    }

    /// Source: KIP-91 (2.1), KIP-354 (2.3), KIP-937 (3.6).
    #[test]
    fn a_setting_that_the_release_lacks_is_reported_once_wherever_it_is_set() {
        let run = "topic a max.compaction.lag.ms 5000\ntopic b max.compaction.lag.ms 5000\nset \
                   delivery.timeout.ms 90000\n----\nuntil ready\nconfig a message.timestamp.after.max.ms \
                   1000\n";
        let old = caveats(&format!("release 2.0\nmode zookeeper\n{run}"));
        let keys = ["delivery.timeout.ms", "max.compaction.lag.ms", "message.timestamp.after.max.ms"];
        assert_eq!(old.len(), keys.len(), "{old:?}");
        for (caveat, key) in old.iter().zip(keys) {
            assert!(caveat.starts_with(&format!("Kafka 2.0 has no setting {key},")), "{caveat}");
        }
        assert_eq!(caveats(&format!("release 3.5\n{run}")).len(), 1);
        assert_eq!(caveats(&format!("release 3.6\n{run}")), [""; 0]);
    }

    fn gaps(cluster: &str) -> Vec<Gap> {
        History::from_text(&format!("{cluster}\n----\n")).expect("a scenario").gaps()
    }

    /// Source: `LogConfig.validateBrokerLogConfigValues`; `KafkaConfig.validateValues` in 3.7.2.
    #[test]
    fn tiering_that_a_real_broker_would_not_start_with_is_reported() {
        let tiered = "set remote.log.storage.system.enable true";
        let local = "set log.local.retention.ms 9000";
        assert_eq!(gaps(&format!("{tiered}\n{local}\nset log.retention.ms 8000")), [Gap::LocalRetention]);
        assert_eq!(gaps(&format!("{tiered}\n{local}\nset log.retention.ms 9000")), []);
        assert_eq!(gaps(&format!("{local}\nset log.retention.ms 8000")), []);
        assert_eq!(gaps(&format!("release 3.7\n{tiered}\nlimit broker-1 log-dirs 2")), [Gap::TieredLogDirs]);
        assert_eq!(gaps(&format!("release 3.9\n{tiered}\nlimit broker-1 log-dirs 2")), []);
    }

    /// Source: `AdminUtils.assignReplicasToBrokers`.
    #[test]
    fn a_cluster_whose_topics_kafka_could_not_place_starts_with_a_warning() {
        let run = "set broker.rack a,-,b\ntopic orders replicas 2\n----\nuntil ready\n";
        assert!(caveats(&format!("mode zookeeper\n{run}"))[0].starts_with("broker.rack:"));
        assert_eq!(caveats(run), [""; 0]);
    }

    /// Source: KIP-631, in which only a heartbeat renews a session.
    #[test]
    fn a_heartbeat_interval_that_outlasts_the_session_is_reported() {
        assert_eq!(gaps("set broker.heartbeat.interval.ms 9000"), [Gap::SlowHeartbeat]);
        assert_eq!(gaps("set broker.heartbeat.interval.ms 4000"), []);
    }

    /// Source: `LogManager.handleLogDirFailure` halts only when no directory is left.
    #[test]
    fn a_limit_that_the_mode_does_not_simulate_is_reported() {
        assert!(caveats("mode zookeeper\nlimit brokers log-dirs 2\n----\n")[0].contains("KIP-112"));
        assert_eq!(caveats("limit brokers log-dirs 2\n----\n"), [""; 0]);
        let throttled =
            "mode kafkaraft\n----\nuntil ready\nset brokers leader.replication.throttled.rate 10\n";
        assert!(caveats(throttled)[0].contains("has no effect in mode kafkaraft"));
    }
}
