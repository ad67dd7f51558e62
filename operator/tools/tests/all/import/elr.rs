//! What the ELR column shows about a cluster. Source: `PartitionChangeBuilder.maybePopulateTargetElr`.

use super::{end, has_lines, import, read, remarked, trouble};

const HEADER: &str =
    "Topic: t TopicId: a PartitionCount: 1 ReplicationFactor: 3 Configs: min.insync.replicas=2\n";

fn row(leader: &str, isr: &str, elr: &str) -> String {
    format!("Topic: t Partition: 0 Leader: {leader} Replicas: 1,2,3 Isr: {isr} Elr: {elr} LastKnownElr:\n")
}

#[test]
fn eligible_replicas_show_the_minimum_of_a_topic_without_its_header() {
    for (leader, isr, elr, inferred) in [
        ("3", "3", "1", "t=2"),
        ("2", "2,3", "1", "t=3"),
        ("2", "2", "1,3", "t=3"),
        ("none", "", "1,2", "t=2"),
        ("none", "", "2", ""),
        ("2", "2", "", ""),
    ] {
        let imported = read(&row(leader, isr, elr));
        assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
        assert_eq!(remarked(&imported, "inferred_min_isr"), inferred, "{}", imported.text);
    }
}

#[test]
fn a_stated_minimum_is_kept() {
    let imported = read(&format!("{HEADER}{}", row("2", "2", "1,3")));
    assert_eq!(end(&imported).partitions[0].min_isr, 2);
}

#[test]
fn the_filter_in_a_command_shows_the_minimum_without_an_elr() {
    let imported = read(
        "$ kafka-topics.sh --describe --under-min-isr-partitions\nTopic: t Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1\n\
         $ kafka-topics.sh --describe --under-replicated-partitions\nTopic: u Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1\n",
    );
    assert_eq!(remarked(&imported, "inferred_min_isr"), "t=2");
    assert_eq!(remarked(&imported, "assumed_min_isr"), "u");
}

#[test]
fn the_state_of_a_partition_overrides_whether_the_release_uses_elr() {
    for (text, switch) in [
        (format!("{HEADER}{}", row("3", "3", "")), "off"),
        (row("none", "1", ""), "off"),
        (format!("kafka_2.13-4.0.1\n{}", row("3", "3", "2")), "on"),
    ] {
        let imported = read(&text);
        assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
        has_lines(&imported, &[&format!("switch elr {switch}")]);
        assert_eq!(remarked(&imported, &format!("elr_{switch}")), "t-0");
    }
}

#[test]
fn without_the_elr_feature_the_minimum_of_the_brokers_applies() {
    let files = [
        ("features", "Feature: eligible.leader.replicas.version FinalizedVersionLevel: 0 Epoch: 9"),
        ("broker", "node.id=1\nprocess.roles=broker\nmin.insync.replicas=2"),
        ("controller", "node.id=9\nprocess.roles=controller"),
    ];
    let imported = import(files.map(|(name, text)| (name, text.as_bytes()))).expect("a cluster");
    assert_eq!(trouble(&imported), [""; 0]);
    has_lines(&imported, &["switch elr off", "set min.insync.replicas 2"]);
}

#[test]
fn a_running_eligible_replica_leaves_the_isr_after_the_crashes() {
    let running = "Topic: u Partition: 0 Leader: 2 Replicas: 2 Isr: 2 Elr:\n";
    let imported = read(&format!("{HEADER}{}{running}", row("1", "1", "2")));
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
}

#[test]
fn the_eligible_replica_of_an_offline_partition_was_its_last_leader() {
    let client = "bootstrap.servers=a:1\nenable.idempotence=true\n";
    let running = "Topic: u Partition: 0 Leader: 1 Replicas: 1 Isr: 1 Elr:\n";
    let imported = read(&format!("{client}{}{running}", row("none", "", "2")));
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
}
