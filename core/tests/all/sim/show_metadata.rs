//! `show metadata`. The twin's tests compare its records and znodes with Kafka's.

use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::{check, parts};

fn run(mode: &str, script: &str) -> History {
    let start = "brokers 3\n----\nuntil ready\ncreate-topic orders on 2,3,1\nrun 2s";
    History::from_text(&format!("mode {mode}\n{start}\n{script}")).unwrap()
}

fn show(history: &History, node: &str) -> Result<String, String> {
    parts::show(history, &format!("metadata {node}"), &mut 0)
}

#[test]
fn a_broker_that_is_cut_off_shows_its_stale_copy() {
    for (mode, old, new) in
        [("kraft", r#""leader":2"#, r#""leader":3"#), ("zookeeper", "leader=2", "leader=3")]
    {
        let history = run(mode, "isolate broker-2\nrun 30s");
        let stale = show(&history, "broker-2").unwrap();
        assert!(stale.contains(old) && !stale.contains(new), "{stale}");
        assert!(show(&history, "broker-3").unwrap().contains(new));
        assert!(show(&history, "").unwrap().contains(r#""leader":3"#));
    }
}

#[test]
fn a_failover_adds_no_leader_to_the_log_of_kafkaraft() {
    let log = show(&run("kafkaraft", "crash broker-2\nrun 30s"), "").unwrap();
    assert!(log.contains("PartitionRecord") && !log.contains("PartitionChangeRecord"), "{log}");
    assert!(!log.contains("NoOpRecord") && !log.contains(r#""leader""#), "{log}");
}

#[test]
fn a_snapshot_precedes_the_rest_of_the_log_even_on_a_stopped_node() {
    let log = show(&run("kraft", "snapshot controller-1\ncrash controller-1"), "controller-1").unwrap();
    assert!(log.starts_with("controller-1 down") && log.contains("hw=unknown"), "{log}");
    assert!(log.contains(r#"snapshot TopicRecord {"name":"orders""#), "{log}");
}

#[test]
fn an_uncommitted_topic_is_marked_and_has_its_name() {
    let log =
        show(&run("kraft", "isolate controller\ncreate-topic late on 1\nrun 100ms"), "controller").unwrap();
    assert!(log.contains(r#"above-hw PartitionRecord {"partitionId":0,"topicId":"late""#), "{log}");
}

#[test]
fn an_unknown_node_is_an_error_that_lists_the_servers() {
    for (mode, node) in
        [("kraft", "broker-9"), ("kraft", "zookeeper-1"), ("zookeeper", "controller-1"), ("kraft", "x")]
    {
        let error = show(&run(mode, ""), node).unwrap_err();
        assert!(
            error.starts_with(&format!("unknown node '{node}'")) && error.contains("broker-3"),
            "{error}"
        );
    }
}

/// Source: `MetadataVersion.isBrokerRegistrationChangeRecordSupported`, `isDirectoryAssignmentSupported`; KIP-112,
/// KIP-455.
#[test]
fn each_release_has_its_own_formats() {
    for (mode, with, without, text) in [
        ("kraft", "3.1", "3.3", r#" FenceBrokerRecord {"id":2,"epoch":"#),
        ("kraft", "3.1", "3.3", r#" UnfenceBrokerRecord {"id":2,"epoch":"#),
        ("kraft", "3.3", "3.1", "BrokerRegistrationChangeRecord"),
        ("kraft", "3.0", "2.8", "fenced"),
        ("kraft", "3.7", "3.6", "directories"),
        ("zookeeper", "2.4", "2.3", "adding_replicas"),
        ("zookeeper", "1.1", "0.10.2", "/log_dir_event_notification"),
    ] {
        let stored = |release| {
            show(&run(&format!("{mode}\nrelease {release}"), "crash broker-2\nrun 15s"), "").unwrap()
        };
        assert!(stored(with).contains(text), "{with} lacks {text}");
        assert!(!stored(without).contains(text), "{without} has {text}");
    }
}

#[test]
fn later_changes_leave_a_record_as_it_was() {
    let log = |script| show(&run("kraft\nlimit brokers log-dirs 2", script), "").unwrap();
    let before = log("");
    let (_, records) = before.split_once('\n').unwrap();
    assert!(records.contains(r#""topicId":"orders","directories":[1,1,1]}"#), "{records}");
    for script in ["reassign orders-0 1,2\nrun 2s", "delete-topic orders\nrun 2s"] {
        assert!(log(script).contains(records), "{script}");
    }
}

/// Source: `ReplicationControlManager.handleDirectoriesOffline`.
#[test]
fn a_failed_directory_is_recorded_with_the_broker_epoch() {
    let failure = "fail-disk broker-2 dir 2\nrun 5s";
    let snapshot = "snapshot controller-1";
    for script in [failure.to_owned(), format!("{snapshot}\n{failure}"), format!("{failure}\n{snapshot}")] {
        let history = run("kraft\nlimit brokers log-dirs 2", &script);
        let epoch = history.sim().world().truth().unwrap().brokers[&NodeId::broker(2)].broker_epoch.0;
        let log = show(&history, "controller-1").unwrap();
        assert!(log.contains(&format!(r#"{{"brokerId":2,"brokerEpoch":{epoch},"logDirs":[1]}}"#)), "{log}");
    }
}

/// Source: `GroupCoordinator.offsetsTopicConfigs`, `TransactionStateManager.transactionTopicConfigs`.
#[test]
fn the_znode_of_an_internal_topic_has_its_settings() {
    let cluster = "zookeeper\ntopic a\nproducer topics a transactional.id shop\nconsumer topics a group g";
    let tree = show(&run(cluster, ""), "").unwrap();
    for line in [
        r#"/a version=0 {"config":{}}"#,
        r#"/__consumer_offsets version=0 {"config":{"cleanup.policy":"compact"}}"#,
        r#"{"cleanup.policy":"compact","min.insync.replicas":"2","unclean.leader.election.enable":"false"}"#,
    ] {
        assert!(tree.contains(line), "{line}\n{tree}");
    }
}

#[test]
fn the_largest_cluster_is_shortened_and_can_be_shown_by_partition() {
    let case = "topic orders partitions 1000 replicas 3\n----\nuntil ready\nrun 2s\nshow metadata\n----\nok\n\n\
                show metadata orders-500\n----\nok\n";
    let report = check(case).unwrap();
    let all = report.blocks[0].actual.join("\n");
    for text in [r#""partitionId":0,"#, "lines omitted", r#""partitionId":999,"#] {
        assert!(all.contains(text), "{text}");
    }
    let one = report.blocks[1].actual.join("\n");
    assert!(one.contains(r#""partitionId":500,"#) && one.matches("partitionId").count() == 1, "{one}");
}

#[test]
fn naming_a_partition_hides_the_others_in_the_tree_and_in_a_cache() {
    let history = run("zookeeper\ntopic a partitions 2", "");
    let tree = show(&history, "a-1").unwrap();
    assert!(tree.contains("/a/partitions/1/state") && !tree.contains("/0/state"), "{tree}");
    let cache = show(&history, "broker-1 a-1").unwrap();
    assert!(cache.contains("a-1 ") && !cache.contains("a-0 "), "{cache}");
}
