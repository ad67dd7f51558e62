//! An import runs until the described state is reached, however long the cluster needs.

use super::{end, read, trouble};

/// Imports the text, and checks the size of every ISR when the scenario is replayed.
#[track_caller]
fn check(text: &str, in_sync: u32) {
    let imported = read(text);
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    assert!(end(&imported).partitions.iter().all(|partition| partition.isr.len() == in_sync));
}

#[test]
fn a_crash_waits_for_the_reassignments_of_a_zookeeper_controller() {
    let row = |number| format!("Topic: t Partition: {number} Leader: 1 Replicas: 4,2,1 Isr: 1,2\n");
    let rows: String = (0..200).map(row).collect();
    check(&format!("broker.id=3\nzookeeper.connect=a,b,c\n{rows}"), 2);
}

#[test]
fn a_follower_lags_in_topics_that_the_sample_producer_does_not_write_to() {
    let row = |number| format!("Topic: t{number} Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1\n");
    let rows: String = (0..20).map(row).collect();
    check(
        &format!("replica.lag.time.max.ms=90000\n{rows}Topic: u Partition: 0 Leader: 2 Replicas: 2 Isr: 2"),
        1,
    );
}

#[test]
fn the_order_of_many_crashes_is_read_from_the_partitions() {
    let row = |last| {
        format!("Topic: t{last} Partition: 0 Leader: none Replicas: {last},{} Isr: {last}\n", last + 1)
    };
    check(&(1..7).map(row).collect::<String>(), 1);
}

#[test]
fn a_non_preferred_leader_survives_the_crash_of_any_broker_in_zookeeper_mode() {
    for (dead, preferred, leader) in [(1, 2, 3), (2, 3, 1), (3, 1, 2)] {
        let replicas = format!("Replicas: {preferred},{dead},{leader} Isr: {preferred},{leader}");
        check(&format!("kafka_2.13-2.6.0\nTopic: t Partition: 0 Leader: {leader} {replicas}"), 2);
    }
}
