//! Where the release of an imported cluster comes from.

use super::{has_lines, read, remarked};

const HEADER: &str = "Topic: t PartitionCount: 1 ReplicationFactor: 1\n";
const ROW: &str = "Partition: 0 Leader: 1 Replicas: 1 Isr: 1";

#[test]
fn a_guess_from_the_layout_names_its_reason_and_yields_to_better_evidence() {
    for (text, release, reason) in [
        (format!("{HEADER}Topic: t {ROW}"), "2.6", "no TopicId column"),
        (format!("Topic: t {ROW}"), "3.7", "no Elr column"),
        (format!("{HEADER}{ROW}"), "4.4", "shortened"),
        (format!("{HEADER}Topic: t {ROW} Elr:"), "4.4", "not known"),
        (
            format!("$ kafka_2.13-4.2.0/bin/kafka-topics.sh --describe\n{HEADER}Topic: t {ROW}"),
            "4.2",
            "Kafka 4.2.0",
        ),
        (format!("{HEADER}Topic: t {ROW}\nkafka_2.13-3.8.1"), "3.7", "3.8.1 is simulated as 3.7"),
    ] {
        let imported = read(&text);
        has_lines(&imported, &[&format!("release {release}")]);
        assert_eq!(imported.text.contains("mode zookeeper"), release == "2.6", "{text}");
        assert!(imported.remarks.iter().any(|remark| remark.to_string().contains(reason)), "{text}");
        assert_eq!(remarked(&imported, "lines"), "", "{text}");
    }
}

#[test]
fn the_version_of_a_tool_is_ignored_if_the_cluster_contradicts_it() {
    for (tool, cluster) in [
        ("4.1.0", "Feature: metadata.version FinalizedVersionLevel: 3.6-IV2 Epoch: 4"),
        ("4.1.0", "broker.id=1\nzookeeper.connect=z:2181"),
        ("2.7.0", "CurrentVoters: [1]"),
    ] {
        let imported = read(&format!("$ kafka_2.13-{tool}/bin/kafka-topics.sh --list\n{cluster}"));
        assert_eq!(remarked(&imported, "installed_release"), "", "{cluster}");
    }
}

#[test]
fn a_strimzi_cluster_without_a_version_runs_the_release_of_its_image() {
    for (fields, release) in [
        ("image: 'mirror/brokers:0.38.0-oauth-kafka-3.5.1'", "3.5"),
        ("image: 'mirror/kafka:0.38.0-3.5.1'", "3.5"),
        ("image: 'amq-streams/kafka-36-rhel8:2.6.0'", "3.6"),
        ("image: 'strimzi/kafka:latest-kafka-3.5.1', version: 3.4.0", "3.4"),
        ("image: 'strimzi/kafka:1.1.0', metadataVersion: 4.2-IV1", "4.2"),
    ] {
        let imported =
            read(&format!("kind: Kafka\nmetadata: {{name: a}}\nspec:\n  kafka: {{replicas: 1, {fields}}}\n"));
        has_lines(&imported, &[&format!("release {release}")]);
    }
}

#[test]
fn a_chart_with_a_mirrored_image_runs_its_release() {
    let imported = read(
        "image: {repository: mirror/kafka, tag: 3.6-debian-11}\ncontroller:\n  replicaCount: 1\n\
         broker: {replicaCount: 0}\nkraft: {enabled: true}\n",
    );
    has_lines(&imported, &["release 3.6"]);
}

#[test]
fn a_setting_that_is_newer_than_the_release_is_left_out() {
    let imported = read(
        "kafka_2.13-3.5.1\nnode.id=1\nprocess.roles=broker,controller\ngroup.consumer.session.timeout.ms=50000\n\
         group.max.size=7\n",
    );
    assert_eq!(remarked(&imported, "newer_settings"), "group.consumer.session.timeout.ms");
    assert!(
        imported.text.contains("group.max.size 7") && !imported.text.contains("50000"),
        "{}",
        imported.text
    );
}
