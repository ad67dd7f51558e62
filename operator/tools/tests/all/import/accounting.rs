//! No line that looks like a setting vanishes: wherever it is in any format, it is imported or reported.

use super::{has_lines, import, read, remarked};
use kraftscope_core::config::{key_use, settings};

const DESCRIBE: &str = "Topic: t TopicId: a PartitionCount: 1 ReplicationFactor: 1 Configs:\n Topic: t Partition: 0 Leader: 1 Replicas: 1 Isr: 1";

/// One sample of each format that is read line by line.
const TEXTS: [&str; 15] = [
    DESCRIBE,
    " broker 1 at a:9092\n topic \"t\" with 1 partitions:\n  partition 0, leader 1, replicas: 1, isrs: 1",
    "CurrentVoters: [1]\nCurrentObservers: []",
    "NodeId LogEndOffset LastFetchTimestamp Status\n1 5 100 Leader",
    "Feature: metadata.version FinalizedVersionLevel: 4.0-IV3",
    "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG\ng t 0 1 1 0",
    "{\"partitions\": [\n{\"topic\": \"t\", \"partition\": 0, \"replicas\": [1]}]}",
    "a:9092 (id: 1 rack: null) -> (\n Produce(0): 0 to 11 [usable: 11]\n)",
    "node.id=1\nprocess.roles=broker\nnode.id=2\nprocess.roles=controller",
    "KAFKA_BROKER_ID=1\nKAFKA_ZOOKEEPER_CONNECT=z:2181",
    "num.partitions=1",
    "All configs for broker 1 are:\nAll configs for topic t are:\nQuota configs for user-principal 'u' are",
    "Default configs for brokers in the cluster are:\n  log.roll.ms=5 sensitive=false synonyms={}",
    "```\nbroker.id=1\n```\nclientPort=2181",
    "```\nbroker.id=1\n```\nbootstrap.servers=a:9092",
];

const COMPOSE: &str = "x-unused: &unused
  a: b
services:
  k:
    image: apache/kafka:3.9.0
    environment:
      KAFKA_ZOOKEEPER_CONNECT: z:2181
    command: |
      kafka-server-start.sh s.properties
  z:
    image: zookeeper
    environment:
      - ZOO_MY_ID=1
  app:
    environment:
      A: b";

const KUBERNETES: &str = "kind: ConfigMap
metadata: {name: m}
data:
  server.properties: |
    broker.id=1
  other.properties: |
    a=b
---
kind: Pod
spec:
  volumes: [{configMap: {name: m}}]
  initContainers:
    - env:
        - {name: A, value: b}
  containers:
    - image: kafka
      env:
        - {name: A, value: b}";

const STRIMZI: &str = "kind: Kafka
spec:
  kafka:
    replicas: 1
    config:
      num.partitions: 1
  zookeeper:
    config:
      tickTime: 2000
---
kind: KafkaTopic
metadata:
  name: t
spec:
  config:
    segment.ms: 5";

const HELM: &str = "controller:
  replicaCount: 1
broker:
  extraConfig: |
    num.partitions=1
overrideConfiguration:
  num.partitions: 1
provisioning:
  topics:
    - config:
        segment.ms: 5";

/// A broker setting, a controller setting, a rack, a topic config, a client setting and one that is not simulated.
const KEYS: [&str; 6] = [
    "replica.lag.time.max.ms",
    "broker.session.timeout.ms",
    "broker.rack",
    "retention.ms",
    "max.block.ms",
    "num.io.threads",
];
const VALUE: &str = "43210";

fn variable(key: &str) -> String {
    format!("KAFKA_{}", key.to_uppercase().replace('.', "_"))
}

/// Inserts a line for each key after each line of the sample, with that line's indentation.
fn check(sample: &str, keys: &[&str], write: impl Fn(&str) -> String) {
    read(sample);
    let lines: Vec<&str> = sample.lines().collect();
    for (at, line) in lines.iter().enumerate() {
        let indent = &line[..line.len() - line.trim_start().len()];
        for key in keys {
            let added = format!("{indent}{}", write(key));
            let text = [&lines[..=at], &[added.as_str()], &lines[at + 1..]].concat().join("\n");
            match import([("", text.as_bytes())]) {
                Ok(imported) => {
                    let output = format!("{imported:?}");
                    let is_named = output.contains(key) || output.contains(&variable(key));
                    assert!(is_named, "{key} vanished from:\n{text}\n{output}");
                }
                Err(why) => assert!(["no_yaml", "no_json"].contains(&why.key), "{text}\n{why}"),
            }
        }
    }
}

#[test]
fn a_setting_anywhere_in_tool_output_or_properties_is_named() {
    for sample in TEXTS {
        check(sample, &[KEYS.as_slice(), &["no.such.key"]].concat(), |key| format!("{key}={VALUE}"));
        check(sample, &KEYS[1..3], |key| format!("{key}: {VALUE}"));
        check(sample, &KEYS[1..3], |key| format!("{}={VALUE}", variable(key)));
    }
}

#[test]
fn a_setting_anywhere_in_a_deployment_is_named() {
    for sample in [COMPOSE, KUBERNETES, STRIMZI, HELM] {
        check(sample, &KEYS, |key| format!("{key}: {VALUE}"));
        check(sample, &KEYS, |key| format!("{key}={VALUE}"));
        check(sample, &KEYS[1..3], |key| format!("{}: '{VALUE}'", variable(key)));
        check(sample, &KEYS[1..3], |key| format!("- {}={VALUE}", variable(key)));
        check(sample, &KEYS[1..3], |key| format!("- {{name: {}, value: {VALUE}}}", variable(key)));
    }
}

#[test]
fn every_simulated_setting_is_named_on_either_kind_of_node() {
    for setting in settings().iter().filter(|setting| key_use(setting.key).is_some_and(|uses| uses.broker)) {
        let value = match setting.key {
            "broker.rack" => "east".to_owned(),
            "log.segment.bytes" => "1073741824".to_owned(),
            _ => setting.show(setting.default_of(Default::default())),
        };
        for [own, other] in [["broker", "controller"], ["controller", "broker"]] {
            let key = setting.key;
            let text = format!(
                "node.id=1\nprocess.roles={own}\n{key}={value}\nnode.id=2\nprocess.roles={other}\n{DESCRIBE}"
            );
            let imported = read(&text);
            let is_reported = imported.remarks.iter().any(|remark| remark.to_string().contains(key));
            assert!(imported.text.contains(key) || is_reported, "{key} on a {own}");
        }
    }
}

#[test]
fn an_unused_value_is_reported_even_if_its_key_is_used() {
    let compose = "services:\n  k:\n    image: apache/kafka\n    environment:\n      KAFKA_GROUP_MAX_SIZE: 3\n      \
                   KAFKA_GROUP_MAX_SIZE: 4 # not group.max.size=5\n      KAFKA_LOG_ROLL_MS: ${KAFKA_LOG_ROLL_MS:-7}\n";
    let variables = "KAFKA_LOG_ROLL_MS=8\nKAFKA_NUM_PARTITIONS=6\nKAFKA_SSL_KEY_PASSWORD=hunter2\n";
    let imported =
        import([("c.yml", compose.as_bytes()), (".env", variables.as_bytes())]).expect("a cluster");
    has_lines(&imported, &["set group.max.size 4", "set log.roll.ms 8"]);
    assert_eq!(
        remarked(&imported, "unused_settings"),
        "KAFKA_GROUP_MAX_SIZE=3, KAFKA_NUM_PARTITIONS=6, KAFKA_SSL_KEY_PASSWORD"
    );
    let twice = read("Configs for topic 't' are segment.ms=5\nConfigs for topic 't' are segment.ms=6");
    assert_eq!(remarked(&twice, "overridden"), "segment.ms");
}

#[test]
fn a_rack_without_a_heading_belongs_to_the_broker_in_the_command_or_to_none() {
    let rack = "  broker.rack=east sensitive=false synonyms={}\n";
    let command = "$ kafka-configs.sh --describe --all --entity-type brokers --entity-name 3 | grep rack\n";
    has_lines(&read(&format!("{command}{rack}")), &["brokers 3-3", "set broker.rack east"]);
    let imported = import([("a", "broker.id=1".as_bytes()), ("b", rack.as_bytes())]).expect("a cluster");
    assert_eq!(remarked(&imported, "ownerless"), "broker.rack");
    assert!(!imported.text.contains("east"), "{}", imported.text);
}

#[test]
fn settings_that_change_the_zookeeper_quorum_are_a_difference() {
    let compose = read(&COMPOSE.replace("ZOO_MY_ID=1", "ZOOKEEPER_GROUPS=1:2;3:4"));
    assert_eq!(remarked(&compose, "zookeeper_quorum"), "ZOOKEEPER_GROUPS");
    let file = read(&format!("{DESCRIBE}\ntickTime=9\nserver.1=a:1:2\nserver.2=b:1:2:observer\nweight.1=2"));
    assert_eq!(remarked(&file, "zookeeper_quorum"), "server.2, weight.1");
    assert_eq!(remarked(&file, "zookeeper_settings"), "tickTime");
}
