//! A restart is safe only if the input has every fact that the verdict needs.
//!
//! The files in `inputs` that are named after a Kafka release were recorded from a real cluster.

use super::assumptions::{DESCRIBE, caveats, header, healthy, quorum, row, safe};
use super::{has_lines, read, remarked};
use kraftscope_core::history::History;
use kraftscope_core::rng::Rng;
use kraftscope_tools::advice::Advisor;
use kraftscope_tools::import;
use std::collections::BTreeSet;
use test_support::{parallel, sample};

const TOPICS: &str = include_str!("inputs/topics-4.4.txt");
const DEDICATED: &str = include_str!("inputs/quorum-dedicated-4.4.txt");
const ON_ZOOKEEPER: &str = include_str!("inputs/topics-zookeeper-3.9.txt");

/// The commands that the advice asks for.
fn requested(scenario: &str) -> String {
    let advisor = Advisor::new(scenario).expect("a scenario");
    let found = advisor.brokers().into_iter().map(|broker| advisor.assess(broker).expect("a running broker"));
    let found = Vec::from_iter(found);
    assert!(found.iter().all(|one| !one.is_restart_safe()), "{scenario}");
    advisor.next_step(&found).map(|remark| remark.args[0].1.clone()).unwrap_or_default()
}

/// The output of `kafka-configs --describe --all` for brokers 1, 2, 3, reduced to their minimum.
fn broker_configs(minimums: [u32; 3]) -> String {
    let section = |(broker, minimum)| {
        format!(
            "All configs for broker {broker} are:\n  min.insync.replicas={minimum} sensitive=false \
             synonyms={{STATIC_BROKER_CONFIG:min.insync.replicas={minimum}}}\n"
        )
    };
    (1..).zip(minimums).map(section).collect()
}

/// A topic on three brokers that has no minimum of its own.
fn inheriting() -> String {
    let header =
        "Topic: t TopicId: a PartitionCount: 1 ReplicationFactor: 3 Configs: segment.bytes=1073741824\n";
    format!("{DESCRIBE}{header}{}{DEDICATED}", row("t", 0, &[1, 2, 3], &[1, 2, 3]))
}

/// Complete inputs, each with the brokers that are safe to restart. Each has another reason why one is not.
fn complete_inputs() -> Vec<(String, Vec<u16>)> {
    let offsets_on_one = header("__consumer_offsets", 2, 1, 1)
        + &row("__consumer_offsets", 0, &[1], &[1])
        + &row("__consumer_offsets", 1, &[2], &[2]);
    let two_of_five_down = "NodeId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status\n\
        1 500 0 90000 90000 Leader\n2 500 0 89900 89900 Follower\n3 500 0 89900 89900 Follower\n\
        8 100 400 20000 20000 Follower\n9 100 400 20000 20000 Follower\n";
    let lagging_status = quorum(&[1, 2, 3, 8, 9], &[4]).replace("TimeMs: 0", "TimeMs: 70000");
    let one_down = DESCRIBE.to_owned() + &header("t", 1, 3, 1) + &row("t", 0, &[1, 2, 3], &[2, 3]);
    let lone_replica = header("lone", 1, 1, 1) + &row("lone", 0, &[3], &[3]);
    vec![
        (format!("{DESCRIBE}{}{DEDICATED}", include_str!("inputs/topics-4.2.txt")), vec![3]),
        (format!("{TOPICS}{}", include_str!("inputs/quorum-two-voters-4.2.txt")), vec![2]),
        (
            TOPICS.replace(
                "Factor: 2\tConfigs: min.insync.replicas=1",
                "Factor: 2\tConfigs: min.insync.replicas=2",
            ) + DEDICATED,
            vec![1],
        ),
        (healthy(&[1, 2, 3]) + &offsets_on_one + DEDICATED, vec![3]),
        (one_down + include_str!("inputs/quorum-one-dead-4.2.txt"), vec![]),
        (healthy(&[1, 2, 3, 4]) + &lagging_status + two_of_five_down, vec![4]),
        (inheriting() + &broker_configs([3, 3, 3]), vec![]),
        (inheriting() + &broker_configs([1, 3, 1]), vec![]),
        (
            format!("{DESCRIBE}{ON_ZOOKEEPER}{lone_replica}broker.id=1\nzookeeper.connect=z:2181\n"),
            vec![1, 2],
        ),
    ]
}

fn topics(text: &str) -> BTreeSet<&str> {
    text.split("Topic: ").skip(1).filter_map(|rest| rest.split_whitespace().next()).collect()
}

/// The text without each single line, without each tail, and without random sets of lines.
fn reductions(text: &str, dice: &mut Rng) -> BTreeSet<String> {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let mut all = BTreeSet::new();
    for at in 0..lines.len() {
        all.insert([&lines[..at], &lines[at + 1..]].concat().concat());
        all.insert(lines[..at].concat());
    }
    for odds in [2, 4, 8].repeat(10) {
        let mut kept = String::new();
        for line in &lines {
            if dice.below(odds) > 0 {
                kept.push_str(line);
            }
        }
        all.insert(kept);
    }
    // Without any line of a topic, the text is the complete output of another cluster.
    all.retain(|reduced| topics(reduced) == topics(text));
    all
}

#[test]
fn removing_lines_from_a_complete_input_never_makes_a_restart_safe() {
    let mut dice = Rng::stream(123, 0);
    let mut cases = Vec::new();
    for (complete, expected) in complete_inputs() {
        assert_eq!(safe(&complete), expected, "{complete}");
        cases.extend(
            sample(reductions(&complete, &mut dice), 8).into_iter().map(|text| (text, expected.clone())),
        );
    }
    assert!(cases.len() >= 70);
    parallel::map(&cases, |(reduced, safe_before)| {
        let imported = import([("pasted", reduced.as_bytes())]).expect("a cluster");
        let advisor = Advisor::new(&imported.text).expect("a scenario");
        for broker in advisor.brokers().into_iter().filter(|broker| !safe_before.contains(&broker.number())) {
            let found = advisor.assess(broker).expect("a running broker");
            assert!(!found.is_restart_safe(), "{broker}:\n{reduced}\n{}", imported.text);
        }
    });
}

#[test]
fn the_output_of_two_commands_proves_a_healthy_cluster_safe() {
    let input = format!("{TOPICS}{DEDICATED}");
    assert_eq!(safe(&input), [1, 2, 3]);
    assert_eq!(caveats(&read(&input).text), [""; 0]);
    assert_eq!(safe(&format!("{input}[kafka@host ~]$ \n")), [1, 2, 3]);
}

#[test]
fn the_advice_asks_for_the_output_that_is_missing() {
    let topics = "kafka-topics --describe";
    let status = "kafka-metadata-quorum describe --status";
    let replication = "kafka-metadata-quorum describe --replication";
    let configs = "kafka-configs --describe --all --entity-type brokers";
    let orders = header("orders", 1, 3, 2) + &row("orders", 0, &[1, 2, 3], &[1, 2, 3]);
    let without = |start: &str| -> String {
        format!("{TOPICS}{DEDICATED}").split_inclusive('\n').filter(|line| !line.starts_with(start)).collect()
    };
    for (input, command) in [
        (TOPICS.to_owned(), status),
        (without("CurrentObservers"), status),
        (without("LeaderId"), status),
        (without("MaxFollowerLagTimeMs"), replication),
        (without("Topic: audit"), topics),
        (without("\tTopic: orders\tPartition: 1"), topics),
        (format!("{orders}{DEDICATED}"), topics),
        (format!("$ kafka-topics.sh --describe --topic orders\n{orders}{DEDICATED}"), topics),
        (format!("$ kafka-topics.sh --describe --exclude-internal\n{orders}{DEDICATED}"), topics),
        (format!("$ kafka-topics.sh --describe | head\n{TOPICS}{DEDICATED}"), topics),
        (format!("{TOPICS}...\n{DEDICATED}"), topics),
        (format!("{TOPICS}# ... and 40 more\n{DEDICATED}"), topics),
        (format!("{TOPICS}{DEDICATED}$ kafka-cluster.sh unregister --id 2\n"), topics),
        (include_str!("inputs/kcat-one-down.txt").to_owned() + DEDICATED, topics),
        (inheriting(), configs),
        (format!("{TOPICS}{DEDICATED}{}", broker_configs([2, 2, 3])), configs),
        (format!("{DESCRIBE}{}", orders.replace("TopicId: a", "")), configs),
    ] {
        assert_eq!(requested(&read(&input).text), command, "{input}");
    }
}

#[test]
fn the_brokers_settle_a_minimum_that_a_topic_inherits() {
    assert_eq!(safe(&(inheriting() + &broker_configs([2, 2, 2]))), [1, 2, 3]);
    let wrapped = inheriting().replace("1073741824\n", "1073741824,min.insy\nnc.replicas=3\n");
    assert_eq!(safe(&(wrapped + &broker_configs([2, 2, 2]))), [0; 0]);
}

#[test]
fn deployment_files_alone_prove_no_restart_safe() {
    for input in [
        include_str!("inputs/brokers-differ.yaml"),
        include_str!("inputs/duplicate-node-id.yaml"),
        include_str!("inputs/topic-without-cluster.yaml"),
        include_str!("inputs/bitnami-21.yaml"),
    ] {
        assert!(requested(&read(input).text).starts_with("kafka-topics --describe"), "{input}");
    }
}

#[test]
fn a_script_can_raise_a_minimum_but_its_comments_create_no_topic() {
    let raised = read(include_str!("inputs/minimum-raised-later.yaml"));
    has_lines(&raised, &["topic tickets partitions 3 replicas 3 min.insync.replicas 3"]);
    let commented = include_str!("inputs/commented-command.yaml");
    let trailing = commented.replace("# kafka-topics", "sleep 5 # kafka-topics");
    let quoted = commented.replace("\n        kafka-topics", "\n        echo \"step #2\"; kafka-topics");
    for input in [commented, &trailing, &quoted] {
        let text = read(input).text;
        assert!(text.contains("topic tickets ") && !text.contains("drafts"), "{text}");
    }
}

/// Source: `values.yaml` of `bitnami/kafka` 21, and the image's `setup.sh`.
#[test]
fn bitnami_has_its_own_defaults_and_prefers_a_mounted_file() {
    let values = read(include_str!("inputs/bitnami-21.yaml"));
    has_lines(&values, &["set offsets.topic.replication.factor 1", "set transaction.state.log.min.isr 1"]);
    let compose = "services:\n  k:\n    image: bitnami/kafka:3.9\n\
        \x20   volumes: ['./server.properties:/bitnami/kafka/config/server.properties']\n\
        \x20   environment: {KAFKA_CFG_MIN_INSYNC_REPLICAS: 3, KAFKA_CFG_LOG_RETENTION_BYTES: 4096}\n";
    let properties = "broker.id=1\nzookeeper.connect=z:2181\nmin.insync.replicas=2\n";
    for name in ["server.properties", "renamed.txt"] {
        let imported = import([("compose.yaml", compose.as_bytes()), (name, properties.as_bytes())]);
        let imported = imported.expect("a cluster");
        has_lines(&imported, &["set min.insync.replicas 2"]);
        assert!(!imported.text.contains("4096"), "{}", imported.text);
        assert_eq!(
            remarked(&imported, "variables"),
            "KAFKA_CFG_LOG_RETENTION_BYTES, KAFKA_CFG_MIN_INSYNC_REPLICAS"
        );
    }
}

#[test]
fn an_import_of_an_earlier_release_opens_but_proves_nothing() {
    for text in [
        include_str!("inputs/imported-0.1.3-filtered.txt"),
        include_str!("inputs/imported-0.1.3-one-topic.txt"),
    ] {
        let saved = History::from_text(text).expect("a scenario").to_text();
        assert!(caveats(&saved).contains(&"old_import"), "{saved}");
        assert_eq!(requested(&saved), "kafka-topics --describe; kafka-metadata-quorum describe --status");
    }
}

#[test]
fn a_scenario_that_loses_its_comments_proves_nothing() {
    let text = read(TOPICS).text;
    let without =
        |part: &str| -> String { text.split_inclusive('\n').filter(|line| !line.contains(part)).collect() };
    let error = Advisor::new(&without("unknown quorum")).expect_err("a comment is missing");
    assert!(error.ends_with("import the cluster again"), "{error}");
    assert_eq!(caveats(&without("kraftscope-import")), ["old_import"]);
}
