//! Replaced disks that take committed transactions with them.

use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::process::Process;

/// Plays the script, and checks that the ensemble's state is the first server's. Returns the number of violations;
/// a new tree causes some, because it reuses epochs.
fn check(servers: u8, script: &str) -> u64 {
    let start = "topic orders replicas 3\nproducer topics orders interval 1s\n----\nuntil ready\ncreate-topic late on 2\nrun 5s";
    let history =
        History::from_text(&format!("mode zookeeper\nzookeepers {servers}\n{start}\n{script}")).unwrap();
    let world = history.sim().world();
    let Some(Process::ZooKeeper(server)) = world.process(NodeId::zookeeper(1)) else {
        panic!("the server is down")
    };
    assert_eq!(world.ensemble().unwrap().database(), server.database());
    assert_eq!(world.zookeeper_database(), Some(server.database()));
    assert_eq!(history.sim().view(0).ensemble.unwrap().zxid, server.zxid());
    assert!(history.names().partition("late-0").is_ok());
    history.sim().checker().unwrap().broken_count()
}

#[test]
fn running_brokers_lose_their_registration_and_keep_their_partitions() {
    let violations = check(
        1,
        "replace-disk zookeeper-1\nexpect fenced broker-1\nstart zookeeper-1\nrun 30s\nexpect leader late-0 = broker-2",
    );
    assert_eq!(violations, 0);
}

#[test]
fn a_restarted_broker_begins_a_new_tree() {
    check(
        1,
        "crash brokers\nreplace-disk zookeeper-1\nstart zookeeper-1\nstart broker-2\nrun 30s\n\
              expect controller = broker-2 and fenced broker-1 and unfenced broker-2",
    );
}

#[test]
fn an_empty_majority_replaces_the_tree_of_a_stopped_server() {
    check(
        3,
        "crash zookeeper-3\nreplace-disk zookeeper-1\nreplace-disk zookeeper-2\nstart zookeeper-1\n\
              start zookeeper-2\nrun 30s\nexpect fenced broker-1",
    );
}

#[test]
fn one_empty_disk_of_three_loses_nothing() {
    let violations = check(
        3,
        "replace-disk zookeeper-1\nstart zookeeper-1\ncrash broker-1\nrun 60s\nexpect fenced broker-1 and unfenced broker-2",
    );
    assert_eq!(violations, 0);
}

#[test]
fn a_topic_can_be_created_again_in_the_new_tree() {
    check(
        1,
        "crash brokers\nreplace-disk zookeeper-1\nstart zookeeper-1\nstart brokers\nrun 10s\n\
              create-topic orders on 3,2,1\nrun 30s\nexpect leader orders-0 = broker-3",
    );
}
