//! Where an episode begins and ends, and which subject it has.

use super::{BUSY, PARTITION, assert_run_tells, assert_tells, build, current, recent, run};
use crate::runs::{cluster, play};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::sequence::{self, Cause, Horizon};
use kraftscope_words::Lang;

#[test]
fn the_writes_of_a_workload_are_one_line_between_faults() {
    let history = run(Mode::KRaft, 1, BUSY, "crash broker-1; run 20s");
    let causes: Vec<_> =
        recent(&history, PARTITION, Horizon::Future).iter().map(|episode| episode.cause).collect();
    assert!(
        matches!(causes[..], [Cause::Startup, Cause::Writes(5..), Cause::Action(_), Cause::Writes(5..)]),
        "{causes:?}"
    );
}

#[test]
fn nothing_after_the_horizon_affects_a_sequence() {
    let mut history = run(Mode::KRaft, 1, BUSY, "crash broker-1; run 3s");
    let horizon = Horizon::Event(history.event());
    let bounded = |history: &History| {
        build(history, recent(history, PARTITION, horizon).last().unwrap(), Lang::English)
    };
    let early = bounded(&history);
    assert_eq!(early.title, "Broker 1 crashes");
    play(&mut history, "run 10s; crash broker-2; run 1s");
    assert_eq!(bounded(&history), early);
}

#[test]
fn a_failover_lasts_until_a_producer_of_several_partitions_finds_out() {
    let genesis = "brokers 3; topic orders partitions 3 replicas 3; producer topics orders interval 400ms";
    for seed in test_support::sample(1..=6, 2) {
        let mut history = cluster(Mode::KafkaRaft, seed, genesis);
        let leader = history.sim().view(0).partitions[0].leader.unwrap();
        play(&mut history, &format!("crash {leader}"));
        assert_tells(
            &current(&history, PARTITION),
            &["according to: producer 1", "Vote for me", "→ Producer 1"],
        );
    }
}

#[test]
fn a_failover_with_a_backlog_ends_with_an_acknowledgement() {
    let history = run(Mode::KRaft, 1, BUSY, "crash broker-1 unflushed");
    assert_tells(&current(&history, PARTITION), &["will retry", "Broker 2: Produce", "acknowledged"]);
}

#[test]
fn the_default_subject_is_where_the_faults_had_their_effect() {
    let topic = "topic orders partitions 3 replicas 3; producer topics orders interval 500ms";
    let group = format!("{topic}; consumer topics orders group a; consumer topics orders group a");
    let history =
        run(Mode::KRaft, 1, &group, "run 6s; link-delay b2 b3 5ms; crash controller; crash u1; run 55s");
    assert_eq!(sequence::subject_for(&history, Subject::Cluster).show(&history.names()), "group a");

    let start = cluster(Mode::KafkaRaft, 1, topic);
    let rows = start.sim().view(0).partitions;
    for leader in rows.iter().map(|row| row.leader.unwrap()) {
        let mut history = start.clone();
        play(&mut history, &format!("crash {leader}; run 8s"));
        for choose in [sequence::subject_for, sequence::subject_at_cursor] {
            let chosen = choose(&history, Subject::Cluster).partition();
            assert!(
                rows.iter().any(|row| Some(row.partition) == chosen && row.leader == Some(leader)),
                "{leader}"
            );
        }
    }
}

#[test]
fn the_restart_of_a_raft_replica_is_followed_until_it_has_its_records() {
    let history =
        run(Mode::KafkaRaft, 1, BUSY, "replace-disk follower:orders-0; run 3s; start down; run 15s");
    assert_run_tells(
        &history,
        PARTITION,
        &["DUPLICATE_BROKER_REGISTRATION ×", "registered", " records · HW"],
    );
}
