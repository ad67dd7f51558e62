//! The twin, with and without Kafka. Only CI and a full run start real clusters.

use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::check;
use kraftscope_twin::{Kafka, Script, compare, random, record};
use std::io::Write;

/// It only waits for conditions, so a busy machine changes its times and not its states.
const FAILOVER: &str = "brokers 2
topic orders partitions 1 replicas 2 min.insync.replicas 2 first-broker 1
producer topics orders
----
until running producer-1
send producer-1 orders-0 - 3
until acked = 3
crash broker-1
until leads broker-2 orders-0
";

/// Kafka must agree with the simulator, and differ from it once `switch` is added.
fn agrees_until_a_switch_is_wrong(plane: &str, switch: &str, symptom: &str) {
    let text = format!("{plane}\n{FAILOVER}start broker-1\nuntil isr orders-0 size = 2\n");
    let script = Script::read(&text).expect("a script");
    assert!(script.remarks.is_empty() && script.unplayable.is_empty(), "{script:?}");
    if launch::is_quick() {
        return;
    }
    // Nothing can be installed to change this, so it is skipped in CI too.
    if !cfg!(target_os = "linux") {
        // The test harness would hide the output of `println!`.
        writeln!(std::io::stdout(), "\n{}the twin: it needs Linux", launch::SKIPPED)
            .expect("standard output");
        return;
    }
    let java = launch::Prerequisite::JAVA.check().map_err(anyhow::Error::msg);
    let kafka = match java.and_then(|()| Kafka::install(script.genesis.mode)) {
        Ok(kafka) => kafka,
        Err(error) => return launch::skip("the twin", &format!("{error:#}")).expect("Kafka"),
    };
    let recording = record(&kafka, &script, &format!("test-{}", kafka.version)).expect("a recording");
    let comparison = compare(&script.genesis, &recording, "a failover").expect("a comparison");
    assert_eq!(comparison.differences, [""; 0], "{}", comparison.case);
    assert!(comparison.case.contains("leo orders-0 broker-2 = 3"), "{}", comparison.case);
    let metadata = kafka.stored_metadata(&recording.logs).expect("the metadata");
    assert!(metadata.contains("orders") && metadata.contains(r#""isr":["#), "{metadata}");
    let wrong = Script::read(&format!("{switch}\n{text}")).expect("a script");
    let comparison = compare(&wrong.genesis, &recording, "a failover").expect("a comparison");
    assert!(comparison.differences.concat().contains(symptom), "{comparison}");
    assert!(!check(&comparison.case).is_ok_and(|report| report.passed()), "{}", comparison.case);
}

#[test]
fn interop_kafka_agrees_in_each_mode_unless_a_switch_is_wrong() {
    agrees_until_a_switch_is_wrong("controllers 1", "switch elr off", "elr=[1]");
    agrees_until_a_switch_is_wrong(
        "mode zookeeper\nzookeepers 1",
        "switch proposed_isr_sorted on",
        "isr=[2, 1]",
    );
}

#[test]
fn every_line_that_kafka_cannot_play_is_reported_and_ends_the_script() {
    let text =
        format!("{FAILOVER}crash broker-2 at-most 1\nrun 1s\nstart broker-2\nrun 1s\nclock broker-2 50%\n");
    let script = Script::read(&text).expect("a script");
    let lines: Vec<&str> = script.unplayable.iter().filter_map(|reason| reason.split(':').next()).collect();
    assert_eq!(lines, ["line 10", "line 14"]);
    assert!(script.unplayable[0].contains("power loss"), "{:?}", script.unplayable);
}

#[test]
fn a_wait_that_only_the_simulator_can_observe_is_reported() {
    let script =
        Script::read(&format!("{FAILOVER}start broker-1\nuntil note BecameFollower\n")).expect("a script");
    assert!(matches!(&script.remarks[..], [remark] if remark.starts_with("line 11: the twin waits")));
}

#[test]
fn a_cluster_that_kafka_cannot_be_is_an_error_with_the_reason() {
    for (line, reason) in [
        ("mode kafkaraft", "does not exist in Kafka"),
        ("release 3.3", "runs Kafka 4.4.0 in this mode, not 3.3"),
        ("set batch.size 4", "`batch.size` is a size"),
        ("limit brokers bandwidth 1MB/s", "`bandwidth` is not supported"),
    ] {
        let error = Script::read(&format!("{line}\n{FAILOVER}")).expect_err(line).to_string();
        assert!(error.contains(reason), "{line}: {error}");
    }
}

#[test]
fn sites_and_tiered_storage_can_be_played_and_observed() {
    let text = "controllers 1
brokers 2
site east broker-1 controller-1 producer-1
site west broker-2
distance east west 6ms
set remote.log.storage.system.enable true
topic orders replicas 2 first-broker 1 segment.bytes 4 remote.storage.enable true local.retention.bytes 4
producer topics orders interval 200ms
----
until uploaded orders-0 > 0
object-store down
cut site:east site:west
until in-one-site > 0
config orders retention.bytes 40
crash site:west unflushed
expect local-start orders-0 broker-2 = 0
";
    let script = Script::read(text).expect("a script");
    assert!(script.remarks.is_empty() && script.unplayable.is_empty(), "{script:?}");
    let error = Script::read(&format!("set batch.size 4\n{text}")).expect_err("a size").to_string();
    assert!(error.contains("`batch.size` is a size"), "{error}");
}

#[test]
fn random_scripts_differ_and_can_be_played_whole() {
    let scripts =
        [Mode::KRaft, Mode::ZooKeeper].map(|mode| (1..=6).map(move |seed| random::script(mode, seed)));
    let mut seen = std::collections::BTreeSet::new();
    for text in scripts.into_iter().flatten().map(|text| text.expect("a script")) {
        let script = Script::read(&text).expect(&text);
        assert!(script.has_actions() && script.unplayable.is_empty() && script.remarks.is_empty(), "{text}");
        seen.insert(text.split_once("----").map(|(_, lines)| lines.to_owned()));
    }
    assert!(seen.len() >= 6);
}

#[test]
fn shrinking_keeps_only_the_actions_that_a_difference_needs() {
    let head = "brokers 3\n----\nuntil ready\nrun 1s\n";
    let text = format!("{head}crash broker-1\nrun 11s\npause broker-2\nrun 11s\nstart broker-1\nrun 11s\n");
    let shrunk = random::shrink(&text, |text| text.contains("crash") && text.contains("start"));
    assert_eq!(shrunk, format!("{head}crash broker-1\nrun 11s\nstart broker-1\nrun 11s\n"));
}
