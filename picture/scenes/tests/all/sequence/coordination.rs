//! What a sequence tells of sessions, elections, metadata changes and groups.

use super::{BUSY, PARTITION, TWO_REPLICAS, WRITE, assert_run_tells, assert_tells, current, run};
use crate::runs::{SMALL, cluster, story, told};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::sequence::Options;

#[test]
fn a_failover_has_no_gap_between_the_controller_and_the_producer() {
    for seed in test_support::sample(1..=12, 3) {
        let sequence = current(&run(Mode::KRaft, seed, BUSY, "crash broker-1"), PARTITION);
        let decision =
            ["crashes", "fences broker 1", "elects broker 2", "fetched record", "have it: committed"];
        assert_tells(&sequence, &[&decision[..], &["who leads?", "broker 2 leads", "acknowledged"]].concat());
        let ending = sequence.rows[sequence.rows.len() - 1].caption.sentence();
        assert!(ending.contains("acknowledg"), "seed {seed}: {ending}");
        let lines = sequence.rows.iter().flat_map(|row| &row.lines);
        let mut copies = lines
            .filter(|line| line.label(false).starts_with("fetched record"))
            .flat_map(|line| line.messages());
        assert!(copies.any(|copy| copy.route()[1] == NodeId::broker(2)), "seed {seed}");
    }
}

#[test]
fn the_other_modes_and_a_group_tell_their_own_stories() {
    let history = run(Mode::ZooKeeper, 1, BUSY, "crash broker-1");
    assert_tells(
        &current(&history, "quorum"),
        &["session expires", "/controller is gone", "Create /controller", "NODEEXISTS"],
    );
    assert_tells(
        &current(&history, PARTITION),
        &["Write: broker 2 leads", "LeaderAndIsr", "UpdateMetadata", "who leads?"],
    );
    let history = run(Mode::KafkaRaft, 1, BUSY, "crash broker-3");
    assert_tells(
        &current(&history, PARTITION),
        &["timer runs out", "Vote for me", "AppendEntries", "acknowledged"],
    );
    let group = format!("{SMALL} group billing; consumer topics orders group billing");
    let history = run(Mode::KRaft, 1, &group, "run 8s; shutdown consumer-1");
    assert_tells(
        &current(&history, "group billing"),
        &["of: consumer 1", "LeaveGroup", "had P0", "JoinGroup", "SyncGroup", "your partitions: P0"],
    );
}

#[test]
fn a_single_controller_needs_no_fetch_before_its_decision() {
    let history =
        run(Mode::KRaft, 1, &format!("controllers 1; {TWO_REPLICAS}"), &format!("crash broker-1; {WRITE}"));
    let sequence = current(&history, PARTITION);
    assert_tells(&sequence, &["waits to send tea", "elects broker 2", "committed", "fetched record"]);
    assert!(!sequence.markdown(Options::default()).contains("Fetch metadata"));
}

/// Source: `QuorumState.transitionToFollower` of 3.7.1.
#[test]
fn a_broker_that_exits_over_its_voter_list_is_shown_to_halt() {
    let genesis = format!("release 3.7; controllers 5; voters broker-1 1,2,3; {TWO_REPLICAS}");
    let mut history = cluster(Mode::KRaft, 1, &genesis);
    let beats = story(&mut history, PARTITION, "fire controller-5 QuorumFetch; run 12s");
    let captions = told(&history, &beats);
    assert!(captions.contains("not in its voter list"), "{captions}");
    assert_tells(&current(&history, PARTITION), &["halts", "fences broker 1"]);
}

/// Source: KIP-814, `GroupCoordinator.updateStaticMemberAndRebalance`.
#[test]
fn a_returning_static_leader_assigns_nothing() {
    for (release, response) in [("4.4", "skip the assignment"), ("3.1", "consumer 1 leads")] {
        let group = format!("release {release}; {SMALL} group billing group.instance.id shop");
        let script = "run 8s; shutdown consumer-1; run 2s; start consumer-1; run 2s";
        let sequence = current(&run(Mode::KRaft, 1, &group, script), "group billing");
        assert_tells(&sequence, &["static member returns", response, "your partitions: P0"]);
        let text = sequence.markdown(Options::default());
        assert!(!text.contains("assigns") && !text.contains("with the assignment"), "{text}");
    }
}

/// Source: KIP-966.
#[test]
fn the_elr_explains_which_returning_broker_is_elected() {
    let genesis = "controllers 1; topic orders replicas 3 min.insync.replicas 2 first-broker 1";
    let script =
        "shutdown b3; run 15s; shutdown b2; run 15s; crash b1; run 15s; start b3; run 5s; start b2; run 5s";
    let text = assert_run_tells(
        &run(Mode::KRaft, 1, genesis, script),
        PARTITION,
        &[
            "broker 3’s old session ends",
            "writes ELR 2",
            "cannot elect broker 3: not in the ISR or ELR",
            "elects broker 2 from the ELR",
            "Broker 3 believes that broker 2 leads",
        ],
    );
    assert_eq!(text.matches("no heartbeat").count(), 1, "{text}");
}

#[test]
fn the_member_that_times_out_after_a_restart_is_the_previous_one() {
    let genesis = format!("set group.protocol consumer; {SMALL} group billing");
    let mut history = run(Mode::KRaft, 1, &genesis, "run 6s");
    let beats = story(&mut history, "group billing", "crash consumer-1; run 2s; start consumer-1; run 60s");
    assert_run_tells(&history, "group billing", &["consumer 1’s previous member ID", "your partitions: P0"]);
    assert!(told(&history, &beats).contains("removes the old membership of consumer 1"));
}

/// Source: `BrokerHeartbeatTracker`, `ClusterControlManager.activate`.
#[test]
fn the_footnote_says_when_a_session_timer_started() {
    for (script, parts) in [
        ("crash broker-1", ["from its last heartbeat", "before the first row"]),
        ("crash controller; crash broker-1", ["restarts with the takeover", "after the first row"]),
    ] {
        assert_tells(&current(&run(Mode::KRaft, 1, SMALL, script), PARTITION), &parts);
    }
}

/// Source: `AdminZkClient.createTopicWithAssignment`.
#[test]
fn the_write_that_creates_a_topic_precedes_its_watch() {
    let history = cluster(Mode::ZooKeeper, 1, SMALL);
    assert_run_tells(
        &history,
        PARTITION,
        &["and /brokers/topics/orders", "Watch: /brokers/topics has changed"],
    );
}

#[test]
fn an_election_without_a_majority_of_controllers_is_not_presented_as_a_fact() {
    let script = "crash b1; until note BrokerFenced; crash c2; crash c3; run 10s";
    let parts = ["decided, but not yet committed: broker 2 leads", "elects broker 2", "is not committed yet"];
    assert_run_tells(&run(Mode::KRaft, 1, SMALL, script), PARTITION, &parts);
}

#[test]
fn overlapping_requests_to_zookeeper_are_told_apart() {
    let history = run(Mode::ZooKeeper, 1, SMALL, "min-isr orders 3; shutdown b3; run 3s");
    assert_run_tells(
        &history,
        PARTITION,
        &["ControlledShutdown", "Write: broker 1 leads · ISR 1, 2", "the ISR is 1, 2"],
    );
    let history = run(Mode::ZooKeeper, 1, SMALL, "crash b2; run 5s; start b2; run 3s");
    assert_run_tells(&history, PARTITION, &["crashes", "/brokers/ids/2", "its old znode still exists"]);
}

#[test]
fn a_late_vote_names_its_epoch() {
    let history = run(Mode::KafkaRaft, 1, BUSY, "slow follower:orders-0 2s; run 20s");
    assert_run_tells(&history, PARTITION, &["Vote for me in epoch 3", "(for epoch 2)"]);
}

/// Source: KIP-841, `ReplicationControlManager.alterPartition`.
#[test]
fn the_isr_change_that_completes_a_reassignment_is_not_called_rejected() {
    let genesis = "brokers 4; topic orders replicas 3 first-broker 1";
    let history = run(Mode::KRaft, 1, genesis, "reassign orders-0 2,3,4; run 5s");
    assert_run_tells(&history, PARTITION, &["NEW_LEADER_ELECTED", "its ISR change is applied"]);
}

#[test]
fn failures_repeats_and_sessions_are_labelled_with_their_own_reasons() {
    // With this seed, one request arrives in the 10 ms before the broker exits again.
    let scenario = "mode zookeeper; seed 20; topic orders replicas 3 min.insync.replicas 2 first-broker 1; \
        producer topics orders interval 1s; ----; until ready; run 2s; \
        crash b1 unflushed; crash b2 unflushed; crash b3 unflushed; run 3s; start down; run 25s";
    let history = History::from_text(&scenario.replace("; ", "\n")).unwrap();
    assert_run_tells(&history, PARTITION, &["not serving\n", "unreachable ×"]);

    let history = run(Mode::ZooKeeper, 1, BUSY, "min-isr orders 3; run 2s; pause b3 28s; run 35s");
    assert_run_tells(&history, PARTITION, &["last renewal at ZooKeeper’s leader", "resumes", "(as before)"]);

    let genesis = "topic orders replicas 3 first-broker 2; producer topics orders interval 1s";
    let history = run(Mode::ZooKeeper, 1, genesis, "cut b1 b2; run 50s");
    assert_run_tells(&history, PARTITION, &["has lagged", "AlterPartition: link is cut"]);
}
