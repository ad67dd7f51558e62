//! The beats around a change of leader say whose records are appended, committed and discarded.

use crate::runs::{SMALL, cluster, story, told};
use kraftscope_core::decision::{Conclusion, RuleKind};
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, decision};

fn assert_tells(mode: Mode, genesis: &str, scene: &str, script: &str, parts: &[&str]) {
    let mut history = cluster(mode, 1, genesis);
    let beats = story(&mut history, scene, script);
    let text = told(&history, &beats);
    let rest = parts.iter().try_fold(text.as_str(), |rest, part| Some(rest.split_once(part)?.1));
    assert!(rest.is_some(), "{parts:?} in\n{text}");
}

#[test]
fn the_append_of_a_woken_leader_has_a_beat_even_under_a_workload() {
    assert_tells(
        Mode::KRaft,
        "topic orders replicas 3 first-broker 1; producer topics orders interval 400ms",
        "partition orders-0",
        "pause broker-1; run 15s; resume broker-1; run 2s",
        &[
            "Broker 1 still believes that it leads",
            "only up to its registration",
            "no longer the leader",
            "truncates",
        ],
    );
}

/// Source: KIP-966.
#[test]
fn an_append_below_the_minimum_isr_is_reported() {
    assert_tells(
        Mode::KRaft,
        "topic orders replicas 3 min.insync.replicas 2 first-broker 1; producer topics orders acks 1",
        "partition orders-0",
        "crash b2; crash b3; run 12s; send producer-1 orders-0; run 1s",
        &["Broker 1 appends offset 0, but cannot commit it."],
    );
}

/// Source: Raft paper, section 8.
#[test]
fn the_first_commit_of_a_raft_leader_is_its_empty_record() {
    let script = "crash leader:orders-0; run 5s";
    assert_tells(Mode::KafkaRaft, SMALL, "partition orders-0", script, &["empty first record"]);
}

#[test]
fn a_deposed_leader_is_named_among_those_that_truncate() {
    let script = "cut c1 c3; cut c1 c4; cut c1 c5; cut c2 c3; cut c2 c4; cut c2 c5; run 8s; heal all; run 2s";
    assert_tells(
        Mode::KRaft,
        "controllers 5; brokers 1",
        "quorum",
        script,
        &["Controllers 1 and 2 truncate"],
    );
}

#[test]
fn the_timers_of_a_split_vote_are_set_in_one_beat() {
    let script = "crash c1; set-timer c2 QuorumFetch 1900ms; set-timer c3 QuorumFetch 1900ms; run 1s";
    assert_tells(
        Mode::KRaft,
        SMALL,
        "quorum",
        script,
        &["Controllers 2 and 3 are set to time out at the same"],
    );
}

#[test]
fn only_a_pre_vote_in_zookeeper_is_called_a_substitute() {
    for mode in [Mode::ZooKeeper, Mode::KRaft] {
        let history = cluster(mode, 1, SMALL);
        let words = Words { lang: Lang::English, mode, topics: &history.names() };
        let decisions = history.decisions(StepId(1)..history.end());
        let pre_votes =
            decisions.filter(|it| it.rule == RuleKind::PreVote || it.conclusion == Conclusion::PreVoteWon);
        let texts: Vec<String> = pre_votes.map(|it| decision::card(&words, &it).conclusion).collect();
        let is_right =
            |text: &String| text.contains("Real ZooKeeper has no trial vote") == (mode == Mode::ZooKeeper);
        assert!(!texts.is_empty() && texts.iter().all(is_right), "{texts:?}");
    }
}
