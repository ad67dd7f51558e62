//! Which faults a sequence names, and which of them its title gives as causes.

use super::{BUSY, PARTITION, TWO_REPLICAS, WRITE, assert_run_tells, current, run};
use crate::runs::SMALL;
use kraftscope_core::account::{Ledger, Position};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::sequence;

#[test]
fn the_title_says_when_the_quorum_needs_no_election() {
    let history = run(Mode::KRaft, 1, SMALL, "crash controller-2");
    assert_eq!(
        current(&history, "quorum").title,
        "Controller 2 crashes → no election, controller 1 still leads"
    );
}

#[test]
fn a_title_names_every_cause_and_the_whole_of_each() {
    let split = "cut c1 c3; cut c1 c4; cut c1 c5; cut c2 c3; cut c2 c4; cut c2 c5";
    for (scene, script, title) in [
        (PARTITION, "fence b2", "You asked controller 1 to fence broker 2 → ISR 1, 3, then ISR 1, 2, 3"),
        (PARTITION, "crash b2; crash b3", "Brokers 2 and 3 crash → ISR 1"),
        (
            PARTITION,
            "crash b3; run 4s; crash b1",
            "Broker 3 crashes, then broker 1 crashes → broker 2 leads · ISR 2",
        ),
        (
            PARTITION,
            "crash b3; run 6s; crash b1; run 5s; crash c5",
            "Broker 1 crashes (earlier) → broker 2 leads",
        ),
        (
            "quorum",
            split,
            "The network splits: controllers 1 and 2 cannot reach controllers 3, 4 and 5 → controller",
        ),
    ] {
        let actual = current(&run(Mode::KRaft, 1, &format!("controllers 5; {SMALL}"), script), scene).title;
        assert!(actual.starts_with(title), "{actual}");
    }
}

#[test]
fn the_faults_behind_a_joint_restart_and_a_silent_consumer_are_named() {
    let script = "shutdown b2; shutdown b3; run 5s; replace-disk b1; run 22s; start down; run 5s";
    let title = "Broker 1 gets a new, empty disk, then brokers 1, 2 and 3 start";
    assert_run_tells(&run(Mode::ZooKeeper, 1, SMALL, script), PARTITION, &[title]);
    let history = run(Mode::KRaft, 1, SMALL, &format!("cut consumer-1 b1; {WRITE}"));
    assert_run_tells(&history, PARTITION, &["consumer1: link to broker 1 is cut"]);
}

#[test]
fn a_simultaneous_fault_that_is_no_cause_follows_the_outcome() {
    for (other, text) in
        [("crash p1", "producer 1 crashes"), ("slow c3 5ms", "controller 3"), ("cut b2 c3", "broker 2")]
    {
        let title = current(&run(Mode::KRaft, 1, SMALL, &format!("crash b3; {other}")), PARTITION).title;
        assert!(title.starts_with(&format!("Broker 3 crashes → ISR 1, 2 · Also: {text}")), "{title}");
    }
}

#[test]
fn every_fault_has_a_row_or_is_listed_as_not_shown() {
    let history = run(Mode::KafkaRaft, 1, SMALL, "crash consumer-1; crash c1; run 5s");
    assert_run_tells(&history, PARTITION, &["consumer1: crashes", "faults of controller 1"]);
    let history = run(Mode::KRaft, 1, SMALL, "pause consumer-1 2s; run 5s");
    assert_run_tells(&history, PARTITION, &["consumer1: freezes", "consumer1: resumes"]);
}

#[test]
fn a_like_fault_of_a_bystander_is_no_cause() {
    let genesis = "brokers 4; topic orders replicas 3 first-broker 1";
    for (mode, script, start) in [
        (Mode::ZooKeeper, "crash b4; crash b2", "Broker 2 crashes → ISR 1, 3 · Also"),
        (Mode::KRaft, "cut b2 c1; cut b2 b3; cut b3 c2", "Broker 2 is cut off from controller"),
    ] {
        let title = current(&run(mode, 1, genesis, script), PARTITION).title;
        assert!(title.starts_with(start), "{title}");
    }
}

#[test]
fn a_controller_without_zookeeper_is_not_said_to_lead() {
    let history = run(Mode::ZooKeeper, 1, BUSY, "crash majority:metadata; run 2s; crash b3; run 40s");
    assert!(!assert_run_tells(&history, "quorum", &["crash"]).contains("still leads"));
    let subjects = sequence::subjects_for(&history, Subject::Cluster);
    assert!(matches!(subjects[..], [Subject::Partition(_), Subject::Quorum]), "{subjects:?}");
}

#[test]
fn a_healed_or_slight_delay_is_no_cause() {
    for delay in ["slow b3 200ms; run 5s; heal all", "slow b3 10ms"] {
        let history = run(Mode::KRaft, 1, BUSY, &format!("{delay}; run 3s; link-loss b1 b3 999999; run 50s"));
        let text = assert_run_tells(&history, PARTITION, &["→ ISR 1, 2"]);
        assert!(!text.lines().any(|line| line.contains("→ ISR") && line.contains(" late")), "{text}");
    }
}

#[test]
fn the_fault_of_another_node_is_not_blamed_for_an_election() {
    let text = "mode kafkaraft; seed 1; topic orders partitions 1 replicas 3 first-broker 1; \
        producer topics orders interval 1s; consumer topics orders; ----; until ready; run 10s; \
        isolate broker-3; run 8s; crash broker-1; run 8s; rejoin broker-3; run 10s";
    let history = History::from_text(&text.replace("; ", "\n")).unwrap();
    assert_run_tells(&history, PARTITION, &["s · Broker 3 is reconnected to the network → broker 2 leads"]);
}

#[test]
fn a_title_states_the_harm_even_without_the_checker() {
    let script = format!("cut b1 b2; {WRITE}; crash b1");
    let shown =
        current(&run(Mode::KRaft, 1, &format!("checks off; {TWO_REPLICAS} acks 1"), &script), PARTITION);
    assert!(shown.title.ends_with("broker 2 leads · 1 acknowledged record lost"), "{}", shown.title);
    let masked = shown.markdown(sequence::Options { hidden_from: Some(0), ..Default::default() });
    assert!(!masked.contains("record lost"), "{masked}");
}

#[test]
fn losses_are_counted_to_the_end_of_the_run() {
    let history = run(Mode::ZooKeeper, 1, &format!("{BUSY} acks 0"), "isolate b1; run 40s");
    // The producer writes every 400 ms, including at the fault and at the end.
    let total = "lacks 101 records";
    assert_run_tells(&history, PARTITION, &["leads · ", "lost without an error", "writes · ", total]);
}

#[test]
fn a_group_that_skips_records_is_the_subject_and_its_title_counts_them() {
    let member = "consumer topics orders group billing";
    let text = format!(
        "topic orders partitions 3 replicas 3 first-broker 1; producer topics orders interval 1s; {member}; {member}; \
         ----; until ready; run 10s; crash consumer-1; run 10s; crash broker-1; run 50s"
    );
    let history = History::from_text(&text.replace("; ", "\n")).unwrap();
    let skipped = Ledger::of(&history, Position::default()).readers[0].skipped;
    assert_eq!(sequence::subject_for(&history, Subject::Cluster).show(&history.names()), "group billing");
    assert_run_tells(&history, "group billing", &[&format!("1 member · {skipped} records skipped")]);
}

#[test]
fn an_emptied_zookeeper_refuses_each_broker_in_one_row() {
    let history =
        run(Mode::ZooKeeper, 1, &format!("zookeepers 1; {BUSY}"), "replace-disk z1; start z1; run 20s");
    let text = assert_run_tells(&history, "quorum", &["disk replaced", "refuses broker"]);
    assert_eq!(text.matches("refuses broker").count(), 3, "{text}");
}
