//! A setting counts only on the kind of node that reads it. Source: `ControllerServer`, `SharedServer`, `BrokerServer`.

use super::{Imported, has_lines, import, read, remarked, trouble};

const BROKER: &str = "node.id=1\nprocess.roles=broker\ncontroller.quorum.voters=9@c:9093\n";
const CONTROLLER: &str = "node.id=9\nprocess.roles=controller\ncontroller.quorum.voters=9@c:9093\n";
const KAFKA_4_0: &str = "Feature: metadata.version FinalizedVersionLevel: 4.0-IV3";

/// Imports a broker and a dedicated controller with these settings, and some tool output.
fn cluster(broker: &str, controller: &str, output: &str) -> Imported {
    let files = [format!("{BROKER}{broker}"), format!("{CONTROLLER}{controller}"), output.to_owned()];
    import(files.iter().map(|text| ("", text.as_bytes()))).expect("a cluster")
}

fn is_simulated(imported: &Imported, entry: &str) -> bool {
    imported.text.contains(&format!("set {}\n", entry.replace('=', " ")))
}

#[test]
fn a_controller_setting_on_a_broker_is_a_problem_and_has_no_effect() {
    for entry in [
        "broker.session.timeout.ms=20000",
        "unclean.leader.election.enable=true",
        "auto.leader.rebalance.enable=false",
        "controller.quorum.election.timeout.ms=3000",
    ] {
        let wrong = cluster(entry, "", "");
        assert_eq!(remarked(&wrong, "set_on_brokers"), entry);
        assert!(!is_simulated(&wrong, entry), "{entry}");
        for right in [cluster("", entry, ""), cluster(entry, entry, "")] {
            assert!(is_simulated(&right, entry) && trouble(&right).is_empty(), "{entry}");
        }
    }
}

#[test]
fn a_broker_setting_on_a_controller_is_a_problem_and_has_no_effect() {
    for entry in [
        "replica.lag.time.max.ms=9000",
        "broker.heartbeat.interval.ms=500",
        "log.retention.ms=9000",
        "group.max.size=3",
    ] {
        let wrong = cluster("", entry, "");
        assert_eq!(remarked(&wrong, "set_on_controllers"), entry);
        assert!(!is_simulated(&wrong, entry), "{entry}");
        assert!(is_simulated(&cluster(entry, "", ""), entry), "{entry}");
    }
}

#[test]
fn a_default_or_a_superseded_value_on_a_controller_is_only_listed() {
    let imported = cluster("group.max.size=5", "group.max.size=3\nlog.segment.bytes=1073741824", "");
    assert_eq!(trouble(&imported), [""; 0]);
    assert_eq!(remarked(&imported, "other_kind"), "group.max.size=3, log.segment.bytes=1073741824");
}

#[test]
fn a_setting_of_every_node_is_a_difference_and_one_of_the_other_mode_is_dropped() {
    let imported =
        cluster("controller.quorum.fetch.timeout.ms=5000\nzookeeper.session.timeout.ms=7000", "", "");
    assert_eq!(remarked(&imported, "conflict"), "controller.quorum.fetch.timeout.ms=2000");
    assert_eq!(remarked(&imported, "other_mode"), "zookeeper.session.timeout.ms");
    let old = read(
        "broker.id=1\nzookeeper.connect=z\nunclean.leader.election.enable=true\nbroker.session.timeout.ms=7000",
    );
    has_lines(&old, &["set unclean.leader.election.enable true"]);
    assert_eq!(remarked(&old, "other_mode"), "broker.session.timeout.ms");
}

/// Source: `ActivationRecordsGenerator`.
#[test]
fn with_elr_the_minimum_isr_comes_from_the_controller_or_the_cluster_default() {
    let entry = "min.insync.replicas=2";
    let hidden = cluster(entry, "", "");
    has_lines(&hidden, &["set min.insync.replicas 1"]);
    assert_eq!(remarked(&hidden, "min_isr_on_brokers"), entry);
    assert!(is_simulated(&cluster(entry, "", KAFKA_4_0), entry));
    assert!(!is_simulated(&cluster("", entry, KAFKA_4_0), entry));
    for heading in ["Default configs for brokers in the cluster are:", "All configs for broker 1 are:"] {
        let output = format!(
            "{heading}\n  {entry} sensitive=false synonyms={{DYNAMIC_DEFAULT_BROKER_CONFIG:{entry}}}"
        );
        assert!(is_simulated(&cluster("", "", &output), entry), "{heading}");
        assert_eq!(remarked(&read(&output), "assumed_readers"), "");
    }
}

#[test]
fn a_controller_whose_value_is_unknown_is_assumed_to_match_the_brokers() {
    let entry = "min.insync.replicas=2";
    for imported in [read(&format!("{BROKER}{entry}")), cluster(entry, "min.insync.replicas=${MIN}", "")] {
        assert!(is_simulated(&imported, entry));
        assert_eq!(remarked(&imported, "assumed_readers"), "min.insync.replicas");
    }
}

/// Source: `ControllerConfigurationValidator`.
#[test]
fn tiered_storage_needs_both_kinds_of_node() {
    let entry = "remote.log.storage.system.enable=true";
    let create = "kafka-topics --create --topic t --config remote.storage.enable=true";
    for half in [cluster(entry, "", create), cluster("", entry, create)] {
        assert_eq!(remarked(&half, "set_on_one_kind"), "remote.log.storage.system.enable");
        assert_eq!(remarked(&half, "untiered"), "t");
    }
    assert_eq!(trouble(&cluster(entry, entry, create)), [""; 0]);
    assert!(is_simulated(&read("kind: Kafka\nspec: {kafka: {tieredStorage: {type: custom}}}"), entry));
}

/// Source: `ReplicationControlManager.createTopic`, KIP-1211.
#[test]
fn a_created_topic_gets_the_defaults_of_the_controller() {
    let create = "kafka-topics --create --topic t";
    let wrong = cluster("num.partitions=4", "", create);
    has_lines(&wrong, &["topic t partitions 1 replicas 1"]);
    assert_eq!(remarked(&wrong, "split_topic_default"), "num.partitions / 4 / 1");
    let right = cluster("", "num.partitions=4", create);
    has_lines(&right, &["topic t partitions 4 replicas 1"]);
    assert_eq!(trouble(&right), [""; 0]);
    let old = cluster("", "num.partitions=4", KAFKA_4_0);
    assert_eq!(remarked(&old, "split_topic_default"), "num.partitions / 1 / 4");
}
