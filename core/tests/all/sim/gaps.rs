//! What is not simulated is refused in a handwritten scenario, and reported in a recorded run.

use kraftscope_core::history::{Gap, History};

/// The gaps of a run that kraftscope 0.1 recorded.
fn gaps(cluster: &str) -> Vec<Gap> {
    History::from_text(&format!("format 4\n{cluster}\n----\n")).expect("a recorded run opens").gaps()
}

fn refusal(text: &str) -> String {
    History::from_text(text).map_or_else(|error| error.to_string(), |_| String::from("accepted"))
}

/// Source: KIP-91 (2.1), KIP-354 (2.3), KIP-937 (3.6).
#[test]
fn a_setting_that_the_release_lacks_is_reported_once_wherever_it_is_set() {
    let run = "topic a max.compaction.lag.ms 5000\ntopic b max.compaction.lag.ms 5000\nset \
               delivery.timeout.ms 90000\n----\nuntil ready\nconfig a message.timestamp.after.max.ms 1000\n";
    let caveats =
        |cluster| History::from_text(&format!("format 4\n{cluster}\n{run}")).expect("a run").caveats();
    let old = caveats("release 2.0\nmode zookeeper");
    let keys = ["delivery.timeout.ms", "max.compaction.lag.ms", "message.timestamp.after.max.ms"];
    assert_eq!(old.len(), keys.len(), "{old:?}");
    for (caveat, key) in old.iter().zip(keys) {
        assert!(caveat.starts_with(&format!("Kafka 2.0 has no setting {key},")), "{caveat}");
    }
    assert_eq!(caveats("release 3.5").len(), 1);
    assert_eq!(caveats("release 3.6"), [""; 0]);
}

/// Source: KIP-112, KIP-848, `Heartbeat`, `AdminUtils.assignReplicasToBrokers`.
#[test]
fn a_handwritten_scenario_is_refused_at_the_line_that_is_not_simulated() {
    let member = "topic a\nconsumer topics a group g";
    for (text, start) in [
        (
            "release 3.5\nset group.protocol consumer\n----\n",
            "line 2: Kafka 3.5 has no setting group.protocol",
        ),
        ("mode zookeeper\nlimit brokers log-dirs 2\n----\n", "line 2: log-dirs: "),
        ("mode zookeeper\nset broker.rack a,-,b\ntopic a replicas 2\n----\n", "line 2: broker.rack: "),
        (&format!("{member}\nset heartbeat.interval.ms 45000\n----\n"), "line 3: heartbeat.interval.ms ("),
        (
            &format!(
                "{member}\n----\nrun 5s\ncrash consumer-1\nset consumer-1 session.timeout.ms 3000\nstart consumer-1\n"
            ),
            "line 7: 'start consumer-1': heartbeat.interval.ms (",
        ),
        (
            "mode kafkaraft\nset remote.log.storage.system.enable true\n----\n",
            "line 2: remote.log.storage.system.enable has no effect",
        ),
        (
            "mode kafkaraft\n----\nuntil ready\nset brokers leader.replication.throttled.rate 10\n",
            "line 4: 'set brokers leader.replication.throttled.rate 10': leader.replication.throttled.rate has no effect",
        ),
        (
            "topic a\nproducer topics a\n----\nuntil ready\nsend producer-1 a - 12000\n",
            "line 5: 'send producer-1 a - 12000': one line can send at most 10000 records",
        ),
    ] {
        assert!(refusal(text).starts_with(start), "{}", refusal(text));
        assert_eq!(refusal(&format!("format 4\n{text}")), "accepted");
    }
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
fn only_zookeeper_mode_objects_to_partial_racks() {
    let cluster = "set broker.rack a,-,b\ntopic orders replicas 2";
    assert_eq!(gaps(&format!("mode zookeeper\n{cluster}")), [Gap::PartialRacks]);
    assert_eq!(gaps(cluster), []);
}

/// Source: KIP-631, in which only a heartbeat renews a session.
#[test]
fn a_broker_heartbeat_that_outlasts_the_session_is_reported_and_simulated() {
    assert_eq!(gaps("set broker.heartbeat.interval.ms 9000"), [Gap::SlowHeartbeat]);
    assert_eq!(gaps("set broker.heartbeat.interval.ms 4000"), []);
    assert_eq!(refusal("set broker.heartbeat.interval.ms 9000\n----\n"), "accepted");
}

/// Source: `LogManager.handleLogDirFailure` halts only when no directory is left; KIP-112 (1.0), KIP-858 (3.7).
#[test]
fn several_log_directories_are_a_gap_only_where_kafka_survives_a_failure_and_the_simulator_does_not() {
    assert_eq!(gaps("mode zookeeper\nlimit brokers log-dirs 2"), [Gap::LogDirs]);
    assert_eq!(gaps("mode zookeeper\nrelease 0.10.2\nlimit brokers log-dirs 2"), []);
    assert_eq!(gaps("limit brokers log-dirs 2"), []);
}
