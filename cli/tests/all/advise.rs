//! Tests the conclusion and progress output of `kraftscope advise`.

use crate::calls::{call, file};
use std::path::Path;

const SETTLE: &str = "To settle this, import again with the complete, current output of: \
        kafka-topics --describe; kafka-metadata-quorum describe --status\n";

/// Runs the command and returns its standard output and standard error.
fn advise(name: &str, genesis: &str, script: &str) -> [String; 2] {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, format!("{genesis}\n----\nuntil ready\n{script}\n")).expect("a file");
    let output = crate::kraftscope().arg("advise").arg(path).output().expect("it starts");
    assert!(output.status.success(), "{output:?}");
    [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("text"))
}

#[test]
fn only_servers_that_are_unavailable_are_blamed() {
    let [advice, progress] = advise("advise-one.txt", "controllers 1\nbrokers 1\ntopic carts replicas 1", "");
    assert!(
        advice.ends_with("although all servers are running.\n") && progress.is_empty(),
        "{advice}{progress}"
    );
    let combined = "controllers 3 combined\nbrokers 3\ntopic carts partitions 3 replicas 3";
    let [advice, _] = advise("advise-combined.txt", combined, "crash broker-2\nrun 20s");
    assert!(advice.ends_with("Unavailable now: broker-2.\n"), "{advice}");
    assert!(!advice.contains("no impact") && !advice.contains("new leaders"), "{advice}");
}

#[test]
fn a_large_cluster_shows_progress_on_standard_error() {
    let [advice, progress] =
        advise("advise-large.txt", "controllers 1\nbrokers 10\ntopic carts replicas 3", "");
    let done: Vec<String> = (1..=10).map(|count| format!("{count} of 10 brokers done")).collect();
    assert_eq!(progress.lines().skip(1).collect::<Vec<_>>(), done);
    assert!(advice.ends_with("one at a time: 1, 2, 3, 4, 5, 6, 7, 8, 9, 10\n"), "{advice}");
}

#[test]
fn a_cluster_with_sites_gets_advice_on_each_site_and_link() {
    let genesis = "controllers 1\nbrokers 2\nsite east broker-1 controller-1\nsite west broker-2\n\
        topic carts replicas 2 min.insync.replicas 1 first-broker 1";
    let [advice, _] = advise("advise-sites.txt", genesis, "");
    let expected = "
The active controller is controller-1 in site east. The effect of a cut link depends on this.
site east loses power
  no reads or writes on carts-0
  no active controller: no leader elections or metadata changes
site west loses power
  acks=all writes reach only one site on carts-0
  active controller: controller-1 in site east
the link between east and west fails
  acks=all writes reach only one site on carts-0
  active controller: controller-1 in site east
";
    assert!(advice.ends_with(expected), "{advice}");
}

#[test]
fn advice_on_imported_files_reports_a_setting_on_the_wrong_kind_of_node() {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("advise-nodes.properties");
    let nodes =
        "node.id=1\nprocess.roles=broker\nmin.insync.replicas=2\nnode.id=9\nprocess.roles=controller\n";
    std::fs::write(&path, nodes).expect("a file");
    let output = crate::kraftscope().arg("advise").arg(path).output().expect("it starts");
    let warnings = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{warnings}");
    assert!(warnings.starts_with("min.insync.replicas=2 on the brokers has no effect"), "{warnings}");
}

#[test]
fn an_existing_outage_is_reported_and_no_restart_is_called_safe() {
    let genesis = "controllers 1\nbrokers 3\ntopic carts replicas 3 min.insync.replicas 3\n\
        topic mails replicas 1 first-broker 3";
    let [advice, _] = advise("advise-outage.txt", genesis, "run 2s\ncrash broker-3\nrun 15s");
    let outage =
        "The cluster already has an outage: no reads or writes on mails-0; acks=all is rejected on carts-0\n";
    assert!(advice.starts_with(outage) && advice.ends_with("no further outage: 1, 2\n"), "{advice}");
    assert!(!advice.contains("no impact") && !advice.contains("Safe"), "{advice}");
}

#[test]
fn no_restart_is_called_safe_because_of_an_assumed_placement() {
    let values = "kraft: {enabled: true}\ncontroller:\n  replicaCount: 3\nprovisioning: {enabled: true, topics: [{name: alerts}]}\n";
    let values = file("advise-values.yaml", values);
    let (advice, ..) = call(&format!("advise {values}"));
    assert!(advice.ends_with(&format!("may cause an outage: 0, 1, 2\n\n{SETTLE}")), "{advice}");
    assert!(!advice.contains("no impact"), "{advice}");

    let saved = file("advise-saved.txt", &call(&format!("import {values}")).0);
    assert_eq!(call(&format!("advise {saved}")).0, advice);
    assert!(call(&format!("describe {saved}")).1.contains("is assumed: alerts"));
    assert!(call(&format!("commands {saved}")).0.contains("is assumed: alerts"));

    let (sites, ..) = call(&format!("advise {values} --site a=broker-0 --site b=broker-1 --site c=broker-2"));
    assert!(
        sites.contains("only for the simulated placement") && !sites.contains("on partitions\n"),
        "{sites}"
    );
    assert!(sites.ends_with(SETTLE), "{sites}");
}

#[test]
fn a_fault_that_the_import_does_not_reproduce_is_part_of_the_advice_on_its_scenario() {
    let output = "LeaderId: 1\nHighWatermark: 70\nMaxFollowerLag: 71\nMaxFollowerLagTimeMs: -1\nCurrentVoters: [1,2,3]\n\
        $ kafka-topics.sh --describe\n\
        Topic: carts TopicId: a PartitionCount: 1 ReplicationFactor: 2 Configs: min.insync.replicas=1\n\
        Topic: carts Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1,2\n";
    let output = file("advise-voter.txt", output);
    let (advice, ..) = call(&format!("advise {output}"));
    assert!(advice.contains("may cause an outage: 1, 2, 3\n"), "{advice}");
    assert!(advice.ends_with("describe --replication\n"), "{advice}");
    assert!(!advice.contains("Safe") && !advice.contains("no impact"), "{advice}");
    let saved = file("advise-voter-saved.txt", &call(&format!("import {output}")).0);
    assert_eq!(call(&format!("advise {saved}")).0, advice);
}

#[test]
fn with_every_broker_down_the_advice_names_the_one_to_start() {
    let output =
        file("advise-offline.txt", "Topic: carts Partition: 0 Leader: none Replicas: 1,2 Isr: Elr: 2\n");
    let expected = "The cluster already has an outage: no reads or writes on carts-0\nStart broker 2: ";
    let (advice, ..) = call(&format!("advise {output}"));
    assert!(advice.starts_with(expected), "{advice}");
    assert!(advice.ends_with("Unavailable now: broker-1, broker-2.\n"), "{advice}");
    let unstarted = file("advise-unstarted.txt", "brokers 2\ntopic carts replicas 2\n");
    assert!(call(&format!("advise {unstarted}")).1.contains("add 'until ready'"));
}
