//! Properties files and the output of `kafka-configs`.

use super::{end, has_lines, import, read, remarked, trouble};

#[test]
fn properties_are_parsed_as_in_java() {
    let imported = read(
        "broker.id: 5\nzookeeper.connect zk:2181\nlog.dirs=D:\\\\data\\\\\nmin.insync.replicas=2\n# off \\\n\
         replica.lag.time.max.ms = 12\\\n  000\nlog.cleanup.policy=delete, compact\n",
    );
    let lines = [
        "set min.insync.replicas 2",
        "set replica.lag.time.max.ms 12000",
        "set log.cleanup.policy compact,delete",
    ];
    has_lines(&imported, &lines);
    has_lines(&imported, &["release 3.9", "mode zookeeper", "brokers 5,6"]);
    assert_eq!(remarked(&imported, "lines"), "");
}

#[test]
fn a_file_in_latin_1_is_read() {
    let imported = import([("a", b"# caf\xe9\nbroker.id=1\n".as_slice())]).expect("a cluster");
    has_lines(&imported, &["brokers 1"]);
    assert_eq!(import([("a", b"\x89PNG\x00\x01".as_slice())]).expect_err("binary").key, "no_text");
}

#[test]
fn every_key_is_simulated_or_reported_for_the_right_reason() {
    let imported = read(
        "node.id=1\nprocess.roles=broker\nsocket.send.buffer.bytes=1\nshare.coordinator.state.topic.min.isr=1\nport=1\n\
         listener.name.in.ssl.client.auth=none\nconfluent.tier.enable=true\nretention.ms=5\nmin.isr=2\n\
         replica.selector.class=com.example.Near\nbroker.session.timeout.ms=${SESSION}\nrequest.timeout.ms=5\n\
         zookeeper.connect=old:2181\n",
    );
    for (reason, keys) in [
        (
            "unplayed",
            "listener.name.in.ssl.client.auth, port, request.timeout.ms, share.coordinator.state.topic.min.isr, socket.send.buffer.bytes",
        ),
        ("vendor", "confluent.tier.enable"),
        ("misplaced", "retention.ms"),
        ("unknown", "min.isr"),
        ("unsupported_values", "replica.selector.class"),
        ("unfilled", "broker.session.timeout.ms"),
        ("other_mode", "zookeeper.connect"),
    ] {
        assert_eq!(remarked(&imported, reason), keys, "{reason}");
    }
    let set: Vec<&str> = imported.text.lines().filter(|line| line.starts_with("set ")).collect();
    assert_eq!(set, ["set kraftscope.record.bytes 100", "set min.insync.replicas 1"]);
}

#[test]
fn valid_values_become_the_nearest_that_the_simulator_supports() {
    let imported = read(
        "broker.id=1\nlog.retention.ms=2592000000\nlog.retention.hours=1\nlog.roll.hours=2\nlog.retention.bytes=-1\n\
         log.segment.bytes=10485760\nlog.cleaner.min.cleanable.ratio=0.333\nlog.cleaner.backoff.ms=2592000000\n",
    );
    assert_eq!(remarked(&imported, "bad_setting"), "");
    has_lines(
        &imported,
        &["set log.retention.ms 2592000000", "set log.roll.ms 7200000", "set log.retention.bytes -1"],
    );
    has_lines(&imported, &["set log.segment.bytes 10485760", "set log.cleaner.min.cleanable.ratio 0.33"]);
    assert_eq!(remarked(&imported, "long_durations"), "log.cleaner.backoff.ms");
    assert_eq!(remarked(&imported, "overridden"), "log.retention.hours");
    assert_eq!(remarked(&imported, "sizes"), "log.segment.bytes");
    has_lines(&read("broker.id=1\nlog.retention.hours=-1\n"), &["set log.retention.ms -1"]);
    assert!(remarked(&read("broker.id=1\nmin.insync.replicas=0\n"), "bad_setting").contains("at least 1"));
}

#[test]
fn one_file_that_lists_three_combined_nodes_imports_all_three() {
    for quorum in ["voters=1@a:9093,2@b:9093,3@c:9093", "bootstrap.servers=a:9093,b:9093,c:9093"] {
        let imported =
            read(&format!("process.roles=broker,controller\nnode.id=1\ncontroller.quorum.{quorum}\n"));
        has_lines(&imported, &["controllers 3 combined", "brokers 3"]);
        assert_eq!(remarked(&imported, "assumed_roles"), "2,3 / broker,controller");
    }
}

#[test]
fn settings_alone_get_a_cluster_that_fits_them() {
    let imported =
        read("default.replication.factor=4\nnum.partitions=2\nauto.leader.rebalance.enable=FALSE\n");
    has_lines(&imported, &["brokers 4", "topic orders partitions 2 replicas 4"]);
    has_lines(&imported, &["set auto.leader.rebalance.enable false"]);
}

#[test]
fn large_ids_are_renumbered_consistently_across_files() {
    let topics = "Topic: t\tPartition: 0\tLeader: 100002\tReplicas: 100002,1,40000\tIsr: 100002,1,40000\n";
    let server = "broker.id=100002\nbroker.rack=eu-1b\nzookeeper.connect=z:2181\n";
    let imported = import([("topics", topics.as_bytes()), ("server", server.as_bytes())]).expect("a cluster");
    assert_eq!(remarked(&imported, "renumbered"), "100002→3, 40000→2");
    assert_eq!(super::leaders(&end(&imported)), [Some(3)]);
    has_lines(&imported, &["brokers 3", "set broker.rack -,-,eu-1b"]);
    assert_eq!(remarked(&imported, "rack_names"), "");
}

#[test]
fn several_files_in_one_paste_are_several_servers() {
    let file = |id, lag| format!("broker.id={id}\nzookeeper.connect=z:2181\nreplica.lag.time.max.ms={lag}\n");
    let imported = read(&[file(1, 9000), file(2, 8000), file(3, 8000)].concat());
    has_lines(&imported, &["brokers 3", "set replica.lag.time.max.ms 8000"]);
    assert_eq!(remarked(&imported, "conflict"), "replica.lag.time.max.ms=8000");
}

#[test]
fn dynamic_settings_override_the_file_in_any_order() {
    let dynamic = "Dynamic configs for broker 1 are:\n  min.insync.replicas=1 sensitive=false synonyms={}\n  \
                   log.retention.ms=null sensitive=false synonyms={}\nConfigs for topic 'a' are cleanup.policy=delete,compact,segment.ms=7\n";
    let imported = import([("a", dynamic.as_bytes()), ("b", b"broker.id=1\nmin.insync.replicas=3\n")])
        .expect("a cluster");
    assert_eq!(trouble(&imported), [""; 0]);
    has_lines(&imported, &["set min.insync.replicas 1"]);
    assert!(imported.text.contains(" cleanup.policy compact,delete segment.ms 7\n"), "{}", imported.text);
}

#[test]
fn a_clients_file_configures_the_clients() {
    let client = "bootstrap.servers=a:9092\nacks=1\nrequest.timeout.ms=9000\n";
    let imported = import([("a", super::ONE_DOWN.as_bytes()), ("b", client.as_bytes())]).expect("a cluster");
    has_lines(
        &imported,
        &["set acks 1", "set request.timeout.ms 9000", "producer topics carts interval 500ms keys 12"],
    );
}

#[test]
fn a_line_that_is_not_understood_is_shown_without_its_secret() {
    let imported = read("broker.id=1\n  LoginModule required password \"hunter2\";\n");
    assert_eq!(remarked(&imported, "lines"), "1 / 2: LoginModule required …");
}

#[test]
fn a_rejected_file_is_identified_by_its_kind() {
    for (text, what) in [
        ("resource \"aws_msk_configuration\" \"a\" {\n  x = <<P\nnum.partitions=2\nP\n}\n", "Terraform"),
        (
            "[2026-01-05 10:00:00,001] INFO [BrokerServer id=1] Started (kafka.server.BrokerServer)\n",
            "Broker log lines",
        ),
        ("{\"version\":1,\"brokers\":[{\"broker\":1,\"logDirs\":[]}]}\n", "kafka-log-dirs"),
        ("Dumping a.log\nbaseOffset: 0 lastOffset: 0 count: 1\n", "kafka-dump-log"),
        ("bootstrap.servers=a:9092\nacks=all\n", "client configuration"),
        ("clientPort=2181\ndataDir=/z\n", "ZooKeeper configuration"),
        ("spring.datasource.url=a\n", "no broker settings"),
        ("apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .Values.name }}\n", "helm template"),
        ("#!/bin/sh\nexport KAFKA_NODE_ID=1\n", "script"),
        ("services:\n  web:\n    image: nginx\n", "No service in the compose file"),
        (
            "apiVersion: platform.confluent.io/v1beta1\nkind: Kafka\nspec: {replicas: 3}\n",
            "Kafka (platform.confluent.io",
        ),
        ("broker.id=1\nreplica.lag.time.max.ms=100\n", "replica.fetch.wait.max.ms should"),
    ] {
        let why = import([("file", text.as_bytes())]).expect_err(what).to_string();
        assert!(why.contains(what), "{what}: {why}");
    }
}

#[test]
fn a_cluster_that_rejects_every_write_is_still_imported() {
    let imported = read(
        "Topic:t PartitionCount:1 ReplicationFactor:1 Configs:min.insync.replicas=2\nTopic: t Partition: 0 Leader: 1 Replicas: 1 Isr: 1\n",
    );
    assert_eq!(remarked(&imported, "min_isr_above"), "t");
    assert_eq!(super::leaders(&end(&imported)), [Some(1)]);
}
