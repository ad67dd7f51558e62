//! Advice must agree with what clients experience after the same fault.

use kraftscope_core::history::History;
use kraftscope_tools::advice::{Advisor, Impact, outlooks};

fn cluster(genesis: &str, script: &str) -> String {
    format!("{genesis}\n----\nuntil ready\nrun 2s\n{script}\n")
}

const CARTS: &str = "brokers 3\ntopic carts partitions 3 replicas 3 min.insync.replicas 1 first-broker 1";

fn names(names: &str) -> Vec<String> {
    names.split_whitespace().map(str::to_owned).collect()
}

/// Before 3.7 the quorum leader stays active without a majority.
#[test]
fn the_crash_of_a_second_combined_node_loses_the_quorum() {
    for release in ["3.5", "4.2"] {
        let text = cluster(
            &format!("release {release}\ncontrollers 3 combined\n{CARTS}"),
            "crash broker-3\nrun 20s",
        );
        let advisor = Advisor::new(&text).expect("a scenario");
        assert_eq!(advisor.unavailable(), ["broker-3"]);
        let found = advisor.outlooks().expect("advice for each broker");
        let leaders = names("carts-0 carts-2");
        let writes = names("carts-1");
        assert_eq!(found[0].death, Impact { leaders, writes, controller: true, heirs: vec![] }, "{release}");
        assert!(
            found.iter().all(|one| one.restart.controller && one.death.controller),
            "{release}: {found:?}"
        );
    }
}

#[test]
fn a_partition_is_named_exactly_if_a_write_to_it_is_not_acknowledged() {
    for (genesis, script) in [
        ("controllers 3 combined", ""),
        ("controllers 3 combined", "crash broker-3\nrun 20s"),
        ("controllers 1 combined", ""),
        ("controllers 3", "crash controller-1\ncrash controller-2\nrun 5s"),
        ("controllers 1", "min-isr carts 2\nrun 1s\ncrash broker-3"),
        ("controllers 1\nset broker.session.timeout.ms 60000", ""),
        ("release 3.9\nmode zookeeper", "min-isr carts 2\nrun 1s\ncrash broker-3\nrun 30s"),
    ] {
        let text = cluster(&format!("{genesis}\n{CARTS}\nproducer topics carts acks all"), script);
        let outlook = &outlooks(&text).expect("a scenario")[0];
        assert_eq!(outlook.broker, 1);
        for partition in names("carts-0 carts-1 carts-2") {
            let probe = format!("{text}crash broker-1\nrun 110s\nsend producer-1 {partition} - 1\nrun 10s\n");
            let is_acknowledged = History::from_text(&format!("{probe}expect acked >= 1\n")).is_ok();
            assert!(History::from_text(&probe).is_ok());
            let is_named =
                outlook.death.leaders.contains(&partition) || outlook.death.writes.contains(&partition);
            assert_eq!(is_named, !is_acknowledged, "{partition}: {outlook:?}\n{text}");
        }
    }
}

#[test]
fn stopping_the_only_node_stops_everything() {
    for genesis in ["controllers 1 combined", "release 3.9\nmode zookeeper"] {
        let text = cluster(&format!("{genesis}\nbrokers 1\ntopic carts partitions 1 replicas 1"), "");
        let advisor = Advisor::new(&text).expect("a scenario");
        let all = Impact { leaders: names("carts-0"), controller: true, ..Impact::default() };
        let outlook = advisor.outlooks().expect("advice for each broker").remove(0);
        assert_eq!((outlook.restart, outlook.death), (all.clone(), all), "{genesis}");
        assert!(advisor.unavailable().is_empty());
    }
}

#[test]
fn no_restart_is_safe_without_a_quorum() {
    let text = cluster(&format!("controllers 3\n{CARTS}"), "crash controller-1\ncrash controller-2\nrun 5s");
    let advisor = Advisor::new(&text).expect("a scenario");
    assert_eq!(advisor.unavailable(), ["controller-1", "controller-2"]);
    let restart = advisor.outlooks().expect("advice for each broker").remove(0).restart;
    assert!(restart.controller && restart.leaders == ["carts-0"], "{restart:?}");
}

#[test]
fn a_restart_is_not_safe_while_the_previous_broker_is_still_coming_back() {
    let script = "min-isr carts 2\nshutdown broker-3\nrun 20s\nstart broker-3\nuntil running broker-3\npause broker-3 8s";
    let found = outlooks(&cluster(&format!("controllers 1\n{CARTS}"), script)).expect("a scenario");
    assert_eq!(found[0].restart.writes, ["carts-0", "carts-1", "carts-2"]);
}

#[test]
fn a_healthy_cluster_is_safe_in_every_mode() {
    for genesis in ["controllers 3 combined", "release 2.0\nmode zookeeper", "mode kafkaraft\ncontrollers 3"]
    {
        let found = outlooks(&cluster(&format!("{genesis}\n{CARTS}"), "")).expect("a scenario");
        let is_safe = found.iter().all(|one| one.restart.is_nothing() && one.death.is_nothing());
        assert!(found.len() == 3 && is_safe, "{genesis}: {found:?}");
    }
}
