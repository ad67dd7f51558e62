//! No restart is safe while the input reports a fault that the scenario does not have.

use super::assumptions::{DESCRIBE, assess, caveats, header, healthy, quorum, row, safe};
use super::read;
use kraftscope_core::history::History;
use kraftscope_tools::advice::{Advisor, outlooks};

/// Three healthy brokers and a topic that tolerates any restart, followed by this text.
fn cluster(more: &str) -> String {
    format!("{}{}\n{more}\n", quorum(&[2, 1, 3], &[]), healthy(&[1, 2, 3]))
}

/// Source: `MetadataQuorumCommand.handleDescribeStatus`.
fn status(lag: u32, lag_time: i32) -> String {
    format!(
        "LeaderId: 2\nLeaderEpoch: 77\nHighWatermark: 500\nMaxFollowerLag: {lag}\nMaxFollowerLagTimeMs: {lag_time}\n\
         CurrentVoters: [1,2,3]\n"
    )
}

/// The output of `describe --replication` at the time 90000, in which nodes 1 and 2 are healthy.
fn replication(rows: &str) -> String {
    format!(
        "NodeId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status\n\
         2 500 0 90000 90000 Leader\n1 500 0 89900 89900 Follower\n{rows}\n"
    )
}

/// Checks the import, and the run that is saved from it.
#[track_caller]
fn check_refused(input: &str, caveat: &str) {
    let text = read(input).text;
    assert!(caveats(&text).contains(&caveat), "{input}\n{text}");
    let saved = History::from_text(&text).expect("a scenario").to_text();
    let found = assess(&saved);
    assert!(!found.is_empty(), "{text}");
    assert!(found.iter().all(|it| it.has_unreproduced_fault && !it.is_restart_safe()), "{input}\n{text}");
}

#[test]
fn a_voter_that_is_down_makes_no_restart_safe() {
    let without_time = "HighWatermark: 500\nMaxFollowerLag: 501\nCurrentVoters: [1,2,3]";
    for quorum in [&status(501, -1), &status(120, 60_000), &status(0, 60_000), without_time] {
        check_refused(&cluster(quorum), "lagging_voter");
    }
    let text = read(&cluster(&status(501, -1))).text;
    assert!(outlooks(&text).expect("a scenario").iter().all(|outlook| !outlook.restart.is_nothing()));
}

#[test]
fn a_faulty_node_that_is_still_in_sync_makes_no_restart_safe() {
    let unreachable = |client: &str, node: u32| {
        format!(
            "[2026-03-01 10:00:00,000] WARN [{client}] Connection to node {node} (c/10.0.0.3:9092) could not be established."
        )
    };
    for report in [
        replication("3 -1 501 -1 -1 Follower"),
        replication("3 100 400 89950 20000 Follower"),
        replication("3 100 400 50 ms ago 70000 ms ago Follower"),
        replication("3 480 20 70000 70000 Observer"),
        // After a disk was replaced, the node runs but cannot vote.
        replication("3 -1 501 -1 -1 Follower\n3 500 0 89900 89900 Observer"),
        unreachable("AdminClient clientId=a", 3),
        unreachable("Consumer clientId=a", 2_147_483_644),
        unreachable("RaftManager id=1", 3),
        "c:9092 (id: 3 rack: null) -> ERROR: org.apache.kafka.common.errors.DisconnectException".into(),
        "c:9092 (id: 3 rack: null isFenced: true) -> (".into(),
        "2 brokers:\n broker 1 at a:9092\n broker 2 at b:9092".into(),
    ] {
        check_refused(&cluster(&report), "faulty_nodes");
        assert!(read(&cluster(&report)).text.contains(": unreproduced node 3\n"), "{report}");
    }
}

#[test]
fn a_partition_whose_fault_is_not_reproduced_makes_no_restart_safe() {
    for partition in [
        "Leader: none Replicas: 1,2 Isr: 1",
        "Leader: 1 Replicas: 1,2 Isr: 1",
        "Leader: 1 Replicas: 1,2 Isr: 2",
        "Leader: 1 Replicas: 1,2 Isr: 1\nTopic: t Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1,2",
    ] {
        let topic = format!("{}Topic: t Partition: 0 {partition}", header("t", 1, 2, 1));
        check_refused(&cluster(&topic), "faulty_partitions");
    }
}

#[test]
fn an_outage_that_a_simulated_reassignment_would_end_makes_no_restart_safe() {
    let plan = r#"{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}"#;
    check_refused(
        &cluster(&(header("t", 1, 2, 2) + &row("t", 0, &[1, 4], &[1]) + plan)),
        "faulty_partitions",
    );
}

#[test]
fn an_error_about_the_cluster_makes_no_restart_safe() {
    for error in [
        "java.util.concurrent.ExecutionException: org.apache.kafka.common.errors.TimeoutException: password=hunter2",
        "[2026-03-01 10:00:00,000] ERROR Stopping serving logs in dir /data (kafka.log.LogManager)",
        "[2026-03-01 10:00:00,000] WARN [Producer clientId=p] Got error produce response. Error: NOT_ENOUGH_REPLICAS",
        "Topic: wide Partition: 1 Leader: none Replicas: 1,2",
        "topic \"t\" with 0 partitions: Broker: Leader not available",
    ] {
        check_refused(&cluster(error), "reported_error");
        assert!(!read(&cluster(error)).text.contains("hunter2"));
    }
    check_refused(&cluster("LeaderId: -1\nCurrentVoters: [1,2,3]"), "leaderless_quorum");
}

#[test]
fn servers_that_kubernetes_calls_unready_make_no_restart_safe() {
    let strimzi = |condition: &str| {
        format!(
            "kind: Kafka\nmetadata: {{name: k}}\nspec: {{kafka: {{replicas: 3}}}}\n\
             status: {{conditions: [{{type: {condition}, status: 'True'}}]}}\n{}",
            healthy(&[0, 1, 2])
        )
    };
    let pods = |ready: u32| {
        format!(
            "kind: StatefulSet\nmetadata: {{name: k}}\n\
             spec: {{replicas: 3, template: {{spec: {{containers: [{{image: confluentinc/cp-kafka}}]}}}}}}\n\
             status: {{replicas: 3, readyReplicas: {ready}}}\n{}",
            healthy(&[0, 1, 2])
        )
    };
    for (faulty, ready) in [(strimzi("NotReady"), strimzi("Ready")), (pods(2), pods(3))] {
        let status = quorum(&[9], &[0, 1, 2]);
        check_refused(&(faulty + &status), "unready_servers");
        assert_eq!(safe(&format!("{ready}{status}")), [0, 1, 2], "{ready}");
    }
}

#[test]
fn the_differences_of_a_healthy_cluster_leave_restarts_safe() {
    for harmless in [
        // The epoch is too high to reproduce.
        &status(2, 300),
        // Source: the example in Kafka's documentation of the tool.
        &status(0, -1),
        &replication("3 498 2 89900 89400 Follower"),
        &replication("3 500 0 89900 89900 Follower\n3 20 480 1000 1000 Observer"),
        &(header("t", 1, 3, 2) + &row("t", 0, &[1, 2, 3], &[3, 1, 2])),
        &(header("__consumer_offsets", 1, 3, 1)
            + &row("__consumer_offsets", 0, &[1, 2, 3], &[1, 2, 3])
            + "Warning: Consumer group 'g' is rebalancing."),
        "Error while executing topic command : Topic 'typo' does not exist as expected",
        "[2026-03-01 10:00:00,000] WARN [AdminClient clientId=a] Connection to node -1 (x/10.0.0.9:9092) could not be established.",
        "3 brokers:\n broker 1 at a:9092\n broker 2 at b:9092\n broker 3 at c:9092",
    ] {
        assert_eq!(safe(&cluster(harmless)), [1, 2, 3], "{harmless}");
    }
}

#[test]
fn the_requested_output_settles_a_lagging_voter() {
    let recovered = status(501, -1) + &replication("3 500 0 89900 89900 Follower");
    assert_eq!(safe(&cluster(&recovered)), [1, 2, 3]);
    let incomplete = status(501, -1) + &replication("");
    check_refused(&cluster(&incomplete), "lagging_voter");
    let dedicated = status(501, -1)
        + "CurrentObservers: [4,5]\n"
        + &replication("3 -1 501 -1 -1 Follower")
        + &healthy(&[4, 5]);
    assert_eq!(safe(&dedicated), [4, 5]);
}

#[test]
fn a_fault_that_is_reproduced_is_judged_by_the_simulation() {
    let input = quorum(&[9], &[1, 2])
        + DESCRIBE
        + &header("t", 1, 3, 1)
        + &row("t", 0, &[1, 2, 3], &[1, 2])
        + "c:9092 (id: 3 rack: null) -> ERROR";
    assert_eq!(safe(&input), [1, 2]);
}

/// Source: KIP-966. Only a replica in the ISR or the ELR can be elected without losing records.
#[test]
fn an_offline_partition_waits_for_its_eligible_replicas() {
    let remedies = |min_isr: usize, state: &str| {
        let input =
            format!("{}Topic: t Partition: 0 Leader: none Replicas: 4,5 {state}", header("t", 1, 2, min_isr));
        let advisor = Advisor::new(&read(&cluster(&input)).text).expect("a scenario");
        advisor.remedies().iter().map(|remedy| remedy.args[0].1.clone()).collect::<Vec<_>>()
    };
    assert_eq!(remedies(1, "Isr: Elr: 5"), ["5"]);
    assert_eq!(remedies(1, "Isr: 4"), ["4"]);
    assert_eq!(remedies(2, "Isr: Elr: 4,5"), ["4,5"]);
}
