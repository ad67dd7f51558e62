//! Explanations of incidents recorded on a real Kafka cluster: the first few reasons must name the fault.

use kraftscope_core::explain;
use kraftscope_core::history::History;
use std::path::Path;

/// The number of reasons visible without scrolling.
const SEEN: usize = 6;

/// The recording, the text of the note that the user clicks (its last occurrence), and the fault that the explanation
/// must name.
const ASKED: &[(&str, &str, &str)] = &[
    ("a-follower-stands-still", "BrokerFenced", "Paused { node: broker-3"),
    ("a-follower-stands-still", "IsrChanged", "Resumed { node: broker-3"),
    ("a-leader-is-killed", "LeaderElected", "Crashed { node: broker-1"),
    ("a-leader-stands-still", "LeaderElected", "Paused { node: broker-1"),
    ("a-leader-stands-still", "LogTruncated", "Paused { node: broker-1"),
    ("a-member-of-a-group-is-killed", "GroupMemberExpired", "Crashed { node: consumer-2"),
    ("a-move-that-cannot-end", "BrokerFenced", "Crashed { node: broker-3"),
    ("a-node-is-stopped-in-order", "BrokerStopped", "ShutDown"),
    ("elections-that-are-refused", "ElectionRefused PreferredLeaderNotAvailable", "Crashed { node: broker-3"),
    ("eligible-replicas", "PartitionLeaderless", "Crashed { node: broker-2"),
    ("most-controllers-are-lost", "DeliveryTimedOut", "Crashed { node: broker-"),
    ("the-active-controller-is-killed", "ControllerActivated", "Crashed { node: controller-3"),
    ("topics-while-a-broker-is-down", "CommandRefused", "CreateTopic"),
    ("voters-come-and-go", "VoterChangeRefused", "AddVoter"),
];

/// Runs the first part of a case file, up to its expected output.
fn played(name: &str) -> History {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/scenarios/recorded/{name}.txt"));
    let text = std::fs::read_to_string(path).expect("the recording exists");
    let body =
        |line: &&str| !line.starts_with("scenario:") && !line.starts_with("component:") && !line.is_empty();
    let mut parts = text.split("----\n");
    let genesis: Vec<&str> = parts.next().expect("a cluster").lines().filter(body).collect();
    let script =
        parts.next().expect("a script").lines().filter(body).filter(|line| !line.starts_with("show"));
    let text = format!("{}\n----\n{}\n", genesis.join("\n"), script.collect::<Vec<_>>().join("\n"));
    History::from_text(&text).expect(name)
}

#[test]
fn the_first_reasons_name_the_fault_of_each_recorded_incident() {
    let mut missing = String::new();
    for (name, asked, fault) in ASKED {
        let history = played(name);
        let is_asked = |text: &str| asked.split(' ').all(|word| text.contains(word));
        let found = history.notes(0..u64::MAX).rev().find(|log| is_asked(&format!("{:?}", log.note)));
        let Some(log) = found else {
            missing += &format!("{name}: no {asked}\n");
            continue;
        };
        let number =
            history.notes_of(log.event).position(|note| *note == log.note).map(|number| number as u32);
        let links = explain::why(&history, log.event, number);
        let told = |link: &explain::Link| format!("{:?} {:?}", link.note, link.action);
        let seen: Vec<String> = links.iter().take(SEEN).map(told).map(|text| readable(&text)).collect();
        if !seen.iter().any(|text| text.contains(fault)) {
            missing += &format!("{name}, {asked}: no {fault} in\n  {}\n", seen.join("\n  "));
        }
    }
    assert!(missing.is_empty(), "{missing}");
}

/// Rewrites `NodeId(1)` as `broker-1`.
fn readable(text: &str) -> String {
    let mut parts = text.split("NodeId(");
    let mut all = parts.next().unwrap_or_default().to_string();
    for part in parts {
        let (number, rest) = part.split_once(')').expect("a number in brackets");
        all += &format!("{}{rest}", kraftscope_core::id::NodeId(number.parse().expect("a number")));
    }
    all
}
