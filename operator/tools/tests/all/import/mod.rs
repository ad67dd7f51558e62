//! Imports cluster descriptions and checks the resulting runs. The inputs use the layouts of the real tools:
//! `TopicCommand`, `MetadataQuorumCommand`, `ConsumerGroupCommand`, `ReassignPartitionsCommand`, `ConfigCommand`.

mod accounting;
mod assumptions;
mod deployments;
mod elr;
mod faults;
mod helm;
mod limits;
mod output;
mod proof;
mod readers;
mod releases;
mod settings;
mod sites;
mod tiering;
mod waiting;

use kraftscope_core::history::History;
use kraftscope_core::view::ClusterView;
use kraftscope_tools::remark::{Kind, Remark};
use kraftscope_tools::{Imported, import};

fn read(text: &str) -> Imported {
    import([("pasted", text.as_bytes())]).expect("a cluster")
}

fn end(imported: &Imported) -> ClusterView {
    History::from_text(&imported.text).expect("a valid scenario").sim().view(1)
}

/// The remarks that report an error or a difference from the input.
fn trouble(imported: &Imported) -> Vec<String> {
    let is_serious = |remark: &&Remark| matches!(remark.kind, Kind::Wrong | Kind::Differs);
    imported.remarks.iter().filter(is_serious).map(Remark::to_string).collect()
}

/// Asserts that the scenario has each of these lines.
#[track_caller]
fn has_lines(imported: &Imported, lines: &[&str]) {
    for line in lines {
        assert!(imported.text.lines().any(|found| found == *line), "{line}:\n{}", imported.text);
    }
}

/// The placeholder values of the remarks with this key.
fn remarked(imported: &Imported, key: &str) -> String {
    let remarks = imported.remarks.iter().filter(|remark| remark.key == key);
    remarks.flat_map(|remark| &remark.args).map(|(_, value)| value.as_str()).collect::<Vec<_>>().join(" / ")
}

fn leaders(view: &ClusterView) -> Vec<Option<u16>> {
    view.partitions.iter().map(|partition| partition.leader.map(|leader| leader.number())).collect()
}

const ONE_DOWN: &str = "[2026-11-02 09:15:01,125] WARN [AdminClient clientId=adminclient-1] Connection to node -1 (/10.0.0.1:9092) could not be established. Node may not be available. (org.apache.kafka.clients.NetworkClient)
Topic: carts\tTopicId: aaaaaaaaaaaaaaaaaaaaaa\tPartitionCount: 3\tReplicationFactor: 3\tConfigs: min.insync.replicas=2,segment.bytes=1073741824
\tTopic: carts\tPartition: 0\tLeader: 2\tReplicas: 1,2,3\tIsr: 2,3\tElr: \tLastKnownElr: 
\tTopic: carts\tPartition: 1\tLeader: 2\tReplicas: 2,3,1\tIsr: 2,3\tElr: \tLastKnownElr: 
\tTopic: carts\tPartition: 2\tLeader: 3\tReplicas: 3,1,2\tIsr: 3,2\tElr: \tLastKnownElr: 
";

#[test]
fn a_cluster_with_a_dead_broker_is_reproduced() {
    let imported = read(ONE_DOWN);
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    let view = end(&imported);
    assert_eq!(leaders(&view), [Some(2), Some(2), Some(3)]);
    assert!(view.brokers[0].fenced && !view.brokers[1].fenced);
    assert!(imported.text.contains("min.insync.replicas 2"), "{}", imported.text);
}

#[test]
fn the_order_of_crashes_is_found_by_simulation() {
    let imported = read(
        "Topic: carts\tTopicId: a\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2
\tTopic: carts\tPartition: 0\tLeader: 3\tReplicas: 1,2,3\tIsr: 3\tElr: 1\tLastKnownElr: 
",
    );
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    let first = imported.text.find("crash broker-2");
    let second = imported.text.find("crash broker-1");
    assert!(first.is_some() && first < second, "{}", imported.text);
}

#[test]
fn a_non_preferred_leader_is_reproduced() {
    let imported = read(
        "Topic:carts\tPartitionCount:2\tReplicationFactor:3\tConfigs:
\tTopic: carts\tPartition: 0\tLeader: 1003\tReplicas: 1001,1002,1003\tIsr: 1003,1001,1002
\tTopic: carts\tPartition: 1\tLeader: 1001\tReplicas: 1003,1001,1002\tIsr: 1001,1002,1003
",
    );
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    let view = end(&imported);
    assert_eq!(leaders(&view), [Some(1003), Some(1001)]);
    let first: Vec<u16> = view.partitions[1].replicas.iter().map(|broker| broker.number()).collect();
    assert_eq!(first, [1003, 1001, 1002]);
}

#[test]
fn a_running_follower_outside_the_isr_is_reproduced() {
    let imported = read(
        "\tTopic: carts\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,3
\tTopic: carts\tPartition: 1\tLeader: 3\tReplicas: 3,2\tIsr: 3,2
",
    );
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    assert!(end(&imported).brokers.iter().all(|broker| !broker.fenced));
}

#[test]
fn a_dead_broker_is_fenced_even_if_it_was_the_controller_or_has_a_long_session() {
    let combined =
        "process.roles=broker,controller\nnode.id=2\ncontroller.quorum.voters=1@a:9093,2@b:9093,3@c:9093\n";
    for (dead, leader, other) in [(1, 2, 3), (2, 3, 1), (3, 1, 2)] {
        let topics = format!(
            "Topic: carts\tPartition: 0\tLeader: {leader}\tReplicas: {dead},{leader},{other}\tIsr: {leader},{other}\tElr: \tLastKnownElr: \n"
        );
        for session in ["", "broker.session.timeout.ms=20000\n"] {
            let properties = format!("{combined}{session}");
            let imported =
                import([("topics.txt", topics.as_bytes()), ("server.properties", properties.as_bytes())])
                    .expect("a cluster");
            assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
            assert_eq!(leaders(&end(&imported)), [Some(leader)], "{}", imported.text);
        }
    }
}

#[test]
fn combined_nodes_that_took_the_majority_with_them_were_shut_down() {
    let node =
        "node.id=1\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@a:9093,2@b:9093,3@c:9093\n";
    for (leader, last) in [(1, 2), (1, 3), (2, 1), (2, 3), (3, 1), (3, 2)] {
        let imported = read(&format!(
            "{node}\nTopic: t Partition: 0 Leader: {leader} Replicas: 1,2,3 Isr: {leader} Elr: {last}"
        ));
        assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    }
}

#[test]
fn an_ongoing_reassignment_is_started() {
    let imported = read(
        "\tTopic: carts\tPartition: 0\tLeader: 2\tReplicas: 3,1,2\tIsr: 2,1\tAdding Replicas: 3\tRemoving Replicas: 2
Status of partition reassignment:
Reassignment of partition carts-0 is still in progress.
",
    );
    assert!(imported.text.trim_end().ends_with("reassign carts-0 3,1\nbaseline"), "{}", imported.text);
}

#[test]
fn the_active_controller_and_its_epoch_are_reproduced() {
    let imported = read(
        "ClusterId:              abcdefghijklmnopqrstuv
LeaderId:               12
LeaderEpoch:            4
HighWatermark:          900
CurrentVoters:          [{\"id\": 10, \"directoryId\": \"a\", \"endpoints\": [\"CONTROLLER://a:9093\"]}, {\"id\": 11}, {\"id\": 12}]
CurrentObservers:       [{\"id\": 1, \"directoryId\": \"b\"}, {\"id\": 2}]
",
    );
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    let view = end(&imported);
    let active = view.controllers.iter().find(|controller| controller.active).expect("an active controller");
    assert_eq!((active.id.number(), active.epoch.0, view.brokers.len()), (3, 4, 2));
}

#[test]
fn group_members_are_imported() {
    let imported = read(
        "Consumer group 'old' has no active members.

GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID      HOST            CLIENT-ID
mail            carts           0          10              14              4               web-1-aaaa-1     /10.0.0.7       web 1
mail            carts           1          3               3               0               web-2-bbbb-2     /10.0.0.8       web 2
",
    );
    assert_eq!(imported.text.matches("consumer topics carts group mail").count(), 2, "{}", imported.text);
    assert_eq!(end(&imported).consumers.len(), 2);
}

#[test]
fn secrets_never_appear_in_the_result() {
    let imported = read(
        "process.roles=broker,controller\nnode.id=7\ncontroller.quorum.voters=7@a:9093,8@b:9093,9@c:9093\n\
         replica.lag.time.max.ms = 20000\nssl.keystore.password=hunter2\n\
         sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\\n  username=\"admin\" password=\"hunter2\";\n\
         message.max.bytes=1000\nno.such.thing=1\n",
    );
    let all = format!("{}{:?}", imported.text, imported.remarks);
    assert!(!all.contains("hunter2") && !all.contains("admin"), "{all}");
    assert!(imported.text.contains("set replica.lag.time.max.ms 20000"), "{}", imported.text);
    assert!(imported.remarks.iter().any(|remark| remark.to_string().contains("ssl.keystore.password")));
    assert!(imported.remarks.iter().any(|remark| remark.to_string().contains("no.such.thing")));
}

#[test]
fn a_compose_file_is_imported_as_its_brokers() {
    let imported = read(
        "x-kafka: &kafka\n  image: apache/kafka:4.1.0\nservices:\n  one:\n    <<: *kafka\n    environment:\n      KAFKA_NODE_ID: 1\n\
         \x20     KAFKA_PROCESS_ROLES: broker,controller\n      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@one:9093,2@two:9093,3@three:9093\n\
         \x20     KAFKA_MIN_INSYNC_REPLICAS: ${MIN:-2}\n  two:\n    <<: *kafka\n    environment: [KAFKA_NODE_ID=2, 'KAFKA_PROCESS_ROLES=broker,controller']\n\
         \x20 three:\n    <<: *kafka\n    environment: [KAFKA_NODE_ID=3, 'KAFKA_PROCESS_ROLES=broker,controller']\n  ui:\n    image: provectuslabs/kafka-ui\n",
    );
    for line in ["release 4.1", "controllers 3 combined", "brokers 3", "set min.insync.replicas 2"] {
        assert!(imported.text.lines().any(|found| found == line), "{line}: {}", imported.text);
    }
    assert!(imported.remarks.iter().any(|remark| remark.to_string().contains("ui")));
}

#[test]
fn strimzi_resources_are_imported_as_a_cluster_with_topics() {
    let imported = read(
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: shop}\nspec:\n  kafka:\n    version: 3.9.0\n    replicas: 3\n\
         \x20   config: {min.insync.replicas: 2}\n  zookeeper: {replicas: 3}\n---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\n\
         metadata: {name: carts}\nspec: {partitions: 4, replicas: 3}\n",
    );
    for line in ["mode zookeeper", "zookeepers 3", "brokers 0,1,2"] {
        assert!(imported.text.lines().any(|found| found == line), "{line}: {}", imported.text);
    }
    assert_eq!(end(&imported).partitions.len(), 4);
}

#[test]
fn inconsistent_input_is_reported() {
    let imported = read(
        "\tTopic: carts\tPartition: 0\tLeader: 3\tReplicas: 1,2,2\tIsr: 1,2\n\tTopic: carts\tPartition: 1\tLeader: 1\tRepli",
    );
    let warnings = trouble(&imported).join("\n");
    for part in ["leader 3 is not in the ISR", "lists broker 2 twice", "Line 2 is incomplete"] {
        assert!(warnings.contains(part), "{part}: {warnings}");
    }
}

#[test]
fn unrelated_text_is_rejected_with_the_accepted_formats() {
    let why = import([("notes", "Dear all,\nsee you on Monday.\n".as_bytes())]).expect_err("no cluster");
    assert!(why.to_string().contains("kafka-topics --describe"), "{why}");
}

#[test]
fn other_encodings_and_line_endings_read_like_clean_files() {
    let clean = read(ONE_DOWN);
    let windows = ONE_DOWN.replace('\n', "\r\n");
    let marked = format!("\u{feff}{ONE_DOWN}");
    let spaces = ONE_DOWN.replace('\t', "    ");
    let collected: String = ONE_DOWN.lines().map(|line| format!("kafka-1  | {line}\n")).collect();
    let prompted = format!("$ bin/kafka-topics.sh --bootstrap-server a:9092 --describe\n{ONE_DOWN}$ \n");
    for text in [windows, marked, spaces, collected] {
        assert_eq!(read(&text).text, clean.text, "{text}");
    }
    // The command shows that the output is unfiltered.
    let complete = clean.text.replace("# kraftscope-import 2: unknown topic list\n", "");
    assert_eq!(read(&prompted).text, complete.replace("assumptions 2", "assumptions 1"));
    let utf16: Vec<u8> =
        [0xff, 0xfe].into_iter().chain(ONE_DOWN.encode_utf16().flat_map(u16::to_le_bytes)).collect();
    assert_eq!(import([("saved", utf16.as_slice())]).expect("a cluster").text, clean.text);
}

#[test]
fn consumer_lag_is_reproduced() {
    let imported = read(
        "
GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID
audit           carts           0          900             913             13              -               -               -
billing         carts           0          840             913             73              billing-1-x     /10.0.0.9       billing-1
",
    );
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    let history = History::from_text(&imported.text).expect("a valid scenario");
    let groups = kraftscope_tools::print::groups(history.sim(), None).expect("groups");
    let lag = |group: &str| {
        let table = groups.iter().find(|found| found.table.contains(group)).map(|found| found.table.clone());
        let line = table.unwrap_or_default().lines().nth(2).unwrap_or_default().to_owned();
        line.split_whitespace().nth(5).and_then(|lag| lag.parse::<u64>().ok())
    };
    let audit = lag("audit").expect("a lag");
    let billing = lag("billing").expect("a lag");
    // The producer keeps writing in the meantime.
    assert!((13..20).contains(&audit) && (73..92).contains(&billing), "{audit} {billing}\n{}", imported.text);
}

#[test]
fn retention_settings_are_imported_and_described() {
    let imported = read(
        "Topic: carts\tTopicId: a\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: min.insync.replicas=1,cleanup.policy=compact,segment.bytes=1073741824,retention.ms=-1,delete.retention.ms=3600000
\tTopic: carts\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: 
",
    );
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    assert!(
        imported.text.contains("cleanup.policy compact delete.retention.ms 3600000"),
        "{}",
        imported.text
    );
    let history = History::from_text(&imported.text).expect("a valid scenario");
    let printed = kraftscope_tools::print::topics(history.sim(), &[]).expect("topics");
    assert!(
        printed
            .contains("Configs: min.insync.replicas=1,cleanup.policy=compact,segment.bytes=1073741824,retention.ms=-1,delete.retention.ms=3600000\n"),
        "{printed}"
    );
}
