//! Captions give the reason that applies in their run.

use super::of;
use crate::words::Words;
use crate::{Lang, sentence};
use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::history::History;

const CLUSTER: &str = "controllers 1
brokers 3
topic orders partitions 1 replicas 3 first-broker 1
producer topics orders
----
until ready
run 1s
send producer-1 orders-0 - 3
run 8s";

/// The captions of a script, and the explanations of its notes, one per line. Semicolons separate the script's lines.
fn narration(script: &str) -> String {
    narration_in(CLUSTER, "partition orders-0", script)
}

/// The same for any cluster and scene.
fn narration_in(cluster: &str, scene: &str, script: &str) -> String {
    let mut history = History::from_text(cluster).expect("a cluster");
    let from = Position::of(&history);
    crate::tests::play(&mut history, script.split("; ")).expect("the script runs");
    let until = Position::of(&history);
    let names = history.names();
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &names };
    let subject = Subject::parse(scene, &names).expect("a scene");
    let mut texts = Vec::new();
    for beat in beats::between(&history, subject, (from, until), false) {
        let caption = of(&words, &beat);
        texts.push(format!("{} {}", caption.sentence(), caption.why));
        texts.extend(beat.notes().map(|(node, note)| sentence::why(&words, Some(node), &note)));
    }
    texts.join("\n")
}

/// Source: KIP-595, truncation on fetch.
#[test]
fn a_truncation_after_a_fetch_is_explained_by_epochs() {
    let text = narration(
        "cut broker-1 broker-2; cut broker-1 broker-3; send producer-1 orders-0; run 1s; crash broker-1; run 12s; \
         heal all; start broker-1; until note LogTruncated",
    );
    assert!(text.contains("In the leader's log, epoch 0 ends before offset 3."), "{text}");
}

/// Source: `PartitionChangeBuilder.electAnyLeader`.
#[test]
fn the_last_known_leader_is_not_explained_as_a_permitted_unclean_election() {
    let text = narration(
        "shutdown broker-2; shutdown broker-3; run 5s; crash broker-1; until fenced broker-1; start broker-1; run 5s",
    );
    assert!(
        text.contains("Broker 1, the last known leader, leads orders-0 again. The ISR and ELR"),
        "{text}"
    );
    assert!(text.contains("elects the last known leader, even with unclean election disabled"), "{text}");
}

#[test]
fn a_proposed_isr_change_names_its_partition() {
    let text = narration(
        "cut broker-1 broker-3; send producer-1 orders-0; until isr orders-0 = 1,2; heal all; \
         until isr orders-0 size = 3",
    );
    assert!(text.contains("Broker 3 is behind on orders-0,"), "{text}");
    assert!(text.contains("Broker 3 has caught up on orders-0,"), "{text}");
}

#[test]
fn a_commit_is_attributed_to_the_next_fetch_only_if_that_caused_it() {
    let text = narration("send producer-1 orders-0; run 1s");
    assert!(
        text.contains(
            "Every in-sync replica has confirmed offset 3, so it is committed. Followers confirm with"
        ),
        "{text}"
    );
    let text = narration("crash broker-3; send producer-1 orders-0; run 12s");
    assert!(text.contains("Every in-sync replica has offset 3, so it is committed."), "{text}");
}

/// Source: KIP-966, `ReplicationControlManager.handleBrokerShutdown`.
#[test]
fn only_a_restart_after_a_crash_has_a_beat_for_leaving_the_elr() {
    let text = narration(
        "min-isr orders 2; shutdown broker-3; run 5s; shutdown broker-2; run 5s; crash broker-1 unflushed; \
         until fenced broker-1; start broker-1; run 5s; start broker-2; run 5s",
    );
    assert!(
        text.contains("Broker 1 restarted after a crash, so it leaves the ELR of orders-0. It may"),
        "{text}"
    );
    assert_eq!(text.matches("leaves the ELR").count(), 1, "{text}");
}

#[test]
fn an_answer_to_a_request_that_a_cut_link_held_back_is_called_late() {
    let cluster = "release 4.2\nseed 7\ncontrollers 3\nbrokers 3\ntopic orders\n----\nuntil ready\nrun 5s";
    let text = narration_in(cluster, "quorum", "isolate controller-3; run 3800ms; heal all; run 1s");
    let (election, later) = text.split_once("works again").expect("the network heals");
    assert!(
        election.contains("Controller 2 votes for controller 1.") && !election.contains("late request"),
        "{text}"
    );
    assert!(later.contains("Controller 3 answers a late request from controller"), "{text}");
}

#[test]
fn a_pre_vote_without_a_majority_is_not_described_by_its_one_yes() {
    let cluster = "controllers 5\nbrokers 1\n----\nuntil ready\nrun 2s";
    let script = "crash controller-1; crash controller-2; crash controller-3; run 15s";
    let text = narration_in(cluster, "quorum", script);
    assert!(text.contains("says yes, which is not enough"), "{text}");
    assert!(text.contains("gets no majority and gives up for now."), "{text}");
    assert!(!text.contains("makes a majority") && !text.contains("follows controller"), "{text}");
}

#[test]
fn the_cluster_scene_names_the_partition_of_an_election_and_of_a_lagging_follower() {
    let cluster = "brokers 3\ntopic orders partitions 6 replicas 3\nproducer topics orders interval 400ms\n\
        ----\nuntil ready\nrun 3s";
    let text = narration_in(&format!("mode kafkaraft\n{cluster}"), "cluster", "crash broker-1; run 6s")
        + &narration_in(cluster, "cluster", "cut broker-1 broker-2; run 50s");
    for phrase in
        ["has a majority and becomes", "waits for its election timer", " for broker ", "is not catching up"]
    {
        let lines: Vec<&str> = text.lines().filter(|line| line.contains(phrase)).collect();
        assert!(
            !lines.is_empty() && lines.iter().all(|line| line.starts_with("In orders-")),
            "{phrase}: {text}"
        );
    }
}

#[test]
fn an_idle_caption_names_what_is_in_the_way() {
    for (acks, script, phrase) in [
        ("1", "run 5s", "while more records arrive"),
        ("1", "crash b2; crash b3; run 30s", "while reads of orders-0 are blocked"),
        ("all", "shutdown b2; run 5s; shutdown b3; run 30s", "while orders-0 rejects writes"),
        ("0", "isolate b1; run 30s", "while writes to orders-0 are blocked"),
    ] {
        let cluster = format!(
            "topic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 1\n\
             producer topics orders acks {acks} interval 1s\nconsumer topics orders\n----\nuntil ready\nrun 5s"
        );
        let text = narration_in(&cluster, "cluster", script);
        assert!(text.lines().last().is_some_and(|line| line.contains(phrase)), "{script}: {text}");
    }
}

#[test]
fn a_broker_that_hears_late_of_its_election_is_not_elected_then() {
    let text = narration("crash b1; run 6s; cut b2 c1; until fenced b1; run 2s; heal all; run 3s");
    assert!(text.contains("Broker 2 learns only now") && !text.contains("controller makes"), "{text}");
}
