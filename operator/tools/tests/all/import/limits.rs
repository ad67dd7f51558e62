//! Inputs beyond the limits of the importer are refused, and clusters beyond those of the simulator are cut.

use super::{has_lines, import, read, remarked};
use kraftscope_tools::read::MAX_INPUT_BYTES;

fn refusal(text: &str) -> &'static str {
    import([("", text.as_bytes())]).expect_err("beyond the limits").key
}

fn repeat(count: usize, item: impl Fn(usize) -> String) -> String {
    (1..=count).map(item).collect()
}

#[test]
fn too_many_bytes_lines_or_files_are_refused() {
    assert_eq!(refusal(&"x".repeat(MAX_INPUT_BYTES + 1)), "too_large");
    assert_eq!(refusal(&"\r".repeat(150_001)), "too_large");
    assert_eq!(refusal(&"x".repeat(100_001)), "long_line");
    assert_eq!(import([("", "broker.id=1".as_bytes()); 201]).expect_err("201 files").key, "too_large");
}

#[test]
fn too_many_servers_are_refused_in_every_format() {
    for text in [
        "services: {k: {image: cp-kafka, scale: 4000000000}}",
        "kind: StatefulSet\nspec: {replicas: 4000000000, template: {spec: {containers: [{image: cp-kafka}]}}}",
        "kind: KafkaNodePool\nspec: {replicas: 4000000000, roles: [broker]}",
        "controller: {replicaCount: 3}\nbroker:\n  replicaCount: 4000000000",
        &repeat(1001, |id| format!("broker.id={id}\n")),
        &repeat(1001, |id| format!("All configs for broker {id} are:\n")),
    ] {
        assert_eq!(refusal(text), "too_complex", "{text:.80}");
    }
}

#[test]
fn copies_of_a_configuration_count_toward_the_limit() {
    let service = |value: &str| {
        format!("services: {{k: {{image: cp-kafka, scale: 1000, environment: [KAFKA_LOG_DIRS={value}]}}}}")
    };
    assert_eq!(remarked(&read(&service("x")), "too_many"), "brokers / 1000 / 64");
    assert_eq!(refusal(&service(&"x".repeat(30_000))), "too_complex");
}

#[test]
fn partitions_on_brokers_that_were_cut_are_not_called_missing() {
    let rows =
        repeat(66, |id| format!("Topic: t Partition: {} Leader: {id} Replicas: {id} Isr: {id}\n", id - 1));
    let imported = read(&format!("Topic: t TopicId: a PartitionCount: 66 ReplicationFactor: 1\n{rows}"));
    has_lines(&imported, &["brokers 64"]);
    assert_eq!(remarked(&imported, "cut_replicas"), "t");
    assert_eq!(remarked(&imported, "missing_partitions"), "");
}

#[test]
fn only_the_largest_lags_are_reproduced() {
    let rows = repeat(201, |group| format!("g{group} t 0 0 2 {}\n", group.min(2)));
    let imported = read(&format!("GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG\n{rows}"));
    assert_eq!(remarked(&imported, "skipped_lags"), "t-0");
    assert_eq!(remarked(&imported, "skipped_groups"), "g1");
}
