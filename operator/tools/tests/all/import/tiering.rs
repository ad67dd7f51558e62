//! Tiered topics, with and without the brokers' configs.

use super::{end, has_lines, read, remarked, trouble};
use kraftscope_core::history::History;
use kraftscope_tools::Imported;
use kraftscope_tools::commands::commands;
use kraftscope_tools::print::{self, Query};

fn topic(configs: &str) -> String {
    format!(
        "Topic: events\tTopicId: a\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: {configs}\n\
         \tTopic: events\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\tElr: \tLastKnownElr: \n"
    )
}

fn is_tiered(imported: &Imported) -> bool {
    end(imported).partitions[0].remote.is_some()
}

#[test]
fn a_tiered_topic_enables_tiered_storage_and_is_described_as_it_was_imported() {
    let configs = "remote.storage.enable=true,local.retention.ms=-2,retention.ms=-1,local.retention.bytes=-1";
    let imported = read(&topic(configs));
    assert_eq!(trouble(&imported), [""; 0], "{}", imported.text);
    has_lines(&imported, &["set remote.log.storage.system.enable true"]);
    assert!(is_tiered(&imported));
    let history = History::from_text(&imported.text).expect("a scenario");
    let described = print::known(history.sim(), &Query::Topics(Vec::new())).expect("an answer").printed;
    assert!(configs.split(',').all(|config| described.contains(config)), "{described}");
    assert!(!is_tiered(&read(&topic("remote.storage.enable=false,local.retention.ms=-2"))));
}

#[test]
fn a_topic_that_cannot_be_tiered_is_imported_as_an_ordinary_one() {
    for (configs, broker) in [
        (",cleanup.policy=compact", ""),
        (",local.retention.ms=2000,retention.ms=1000", ""),
        (",local.retention.ms=7200000", "log.retention.hours=1\n"),
        ("", "remote.log.storage.system.enable=false\n"),
    ] {
        let topic = topic(&format!("remote.storage.enable=true{configs}"));
        let broker = format!("node.id=1\n{broker}");
        let files = [("topics.txt", topic.as_bytes()), ("server.properties", broker.as_bytes())];
        let imported = kraftscope_tools::import(files).expect("a cluster");
        assert_eq!(
            (is_tiered(&imported), remarked(&imported, "untiered")),
            (false, "events".into()),
            "{configs}"
        );
    }
}

#[test]
fn tiering_configs_become_commands_and_faults_of_sites_and_the_store_do_not() {
    let text = "controllers 1\nbrokers 2\nsite east broker-1 controller-1\nsite west broker-2\n\
        set remote.log.storage.system.enable true\ntopic events replicas 2\n----\nuntil ready\n\
        config events remote.storage.enable true\nrun 1s\nconfig events local.retention.ms -2\nrun 1s\n\
        object-store hang\ncrash site:west unflushed\n";
    let script = commands(&History::from_text(text).expect("a scenario"));
    let (comments, run): (Vec<&str>, Vec<&str>) = script.lines().partition(|line| line.starts_with('#'));
    for config in ["remote.storage.enable=true", "local.retention.ms=-2"] {
        assert!(run.iter().any(|line| line.contains(config)), "{script}");
    }
    for fault in ["object-store hang", "crash broker-2 unflushed"] {
        assert!(comments.iter().any(|line| line.contains(fault)), "{script}");
    }
}
