//! The answers to an exam's questions, and the runs that show them.

use crate::{answers, replay, solution, state_of};

#[test]
fn the_slowest_isr_member_decides_what_is_committed_and_the_first_takes_over() {
    let answers = answers("partition / 1 1 1 1 1 / 1 1 1 / 1 1 1 1");
    assert_eq!((answers.commitment.high_watermark, answers.commitment.safe), (3, 3));
    assert!(answers.candidates.iter().all(|candidate| candidate.wins));
    let crash = answers.leader_crash.expect("a leader");
    assert_eq!((crash.state.leader, crash.lost, crash.lost_committed), (Some(1), 2, 0));
    assert_eq!((crash.repairs[0].row, crash.repairs[0].cuts.as_slice()), (2, [3].as_slice()));
    assert_eq!(answers.continuation.repairs.iter().map(|repair| repair.copied).collect::<Vec<_>>(), [2, 1]);
}

#[test]
fn a_majority_commits_more_of_the_same_logs() {
    let answers = answers("raft / 1 1 1 1 1 leader / 1 1 1 / 1 1 1 1");
    assert_eq!((answers.commitment.high_watermark, answers.commitment.safe), (4, 4));
    assert_eq!(answers.leader_crash.expect("a leader").state.leader, Some(2));
}

/// Source: KIP-966.
#[test]
fn a_replica_outside_the_isr_wins_only_as_an_eligible_leader() {
    assert!(!answers("partition / 1 1 / 1 out").candidates[0].wins);
    let frozen = answers("partition / 1 1 / 1 out / min.insync.replicas 2");
    assert!(frozen.candidates[0].wins && frozen.commitment.is_frozen);
}

#[test]
fn a_record_that_every_possible_winner_has_is_safe_before_it_is_committed() {
    let commitment = answers("raft / 1 2 4 6 / 1 2 4 / 1 2 5 / 1 3 / 1").commitment;
    assert_eq!((commitment.high_watermark, commitment.safe), (1, 2));
}

#[test]
fn watching_an_answer_ends_in_its_state() {
    for text in
        ["partition / 1 1 3 / 1 1 2 / 1 out", "partition / 1 1 down / 1", "raft / 1 1 / 1 2 leader / 1"]
    {
        let solution = solution(text);
        let answers = solution.answers().expect(text);
        let elections = answers.candidates.into_iter().map(|candidate| candidate.outcome);
        for outcome in elections.chain(answers.leader_crash).chain([answers.continuation]) {
            assert_eq!(state_of(&replay(&solution, &outcome.watch.script())), outcome.state, "{text}");
        }
    }
}

#[test]
fn a_record_is_not_safe_while_a_replica_can_become_eligible_without_it() {
    for (text, safe, threat) in [
        ("partition / 1 1 1 / 1 down", 1, Some(1)),
        ("partition / 1 1 1 / 1 out down / min-isr 2", 1, Some(1)),
        ("partition / 1 1 1 / 1 1 1 / 1 out / hw 2", 2, Some(2)),
        ("partition / 1 1 2 / 1 1 2 / 1 out / hw 1", 2, Some(2)),
        ("partition / 1 1 1 / 1 out down", 3, None),
    ] {
        let commitment = answers(text).commitment;
        assert_eq!((commitment.safe, commitment.threat.map(|threat| threat.row)), (safe, threat), "{text}");
    }
}

#[test]
fn a_stopped_isr_member_can_take_over_with_its_short_log() {
    let script = "crash b1\nfence b1\nfence b2\nstart b2\nrun 3s\nstart b1\nrun 3s\n";
    let state = state_of(&replay(&solution("partition / 1 1 1 / 1 down"), script));
    assert_eq!((state.leader, state.rows[0].log()), (Some(1), vec![1]));
}

#[test]
fn an_election_is_followed_until_a_follower_that_backs_off_has_caught_up() {
    for candidate in
        answers("partition / 3 3 7 9 10 / 3 3 7 9 9 / 3 3 7 9 10 / 3 3 7 8 8 / 3 3 7 9 10").candidates
    {
        let state = candidate.outcome.state;
        assert!(state.rows[1..].iter().all(|row| *row == state.rows[candidate.row]), "{state}");
    }
}

#[test]
fn beside_a_stale_leader_the_most_recent_log_is_safe() {
    let commitment = answers("raft / 1 2 leader / 1 3 3 / 1 3 3").commitment;
    assert_eq!((commitment.log, commitment.safe, commitment.threat), (vec![1, 3, 3], 3, None));
}

#[test]
fn a_majority_keeps_four_of_five_records_without_a_leader_too() {
    let commitment = answers("raft / 1 1 1 1 1 / 1 1 1 / 1 1 1 1").commitment;
    assert_eq!((commitment.high_watermark, commitment.replicated, commitment.safe), (4, 4, 4));
}

#[test]
fn the_watermark_is_reported_beside_what_is_replicated() {
    for (text, expected) in [
        ("partition / 1 1 leader down / 1 1 / hw 1", (1, 2)),
        ("partition / 1 1 down / 1 1 / min-isr 3", (2, 2)),
        ("partition / 1 1 1 / 1 1 leader / 1", (1, 1)),
        ("raft / 4 5 5 / 4 6 6 6 leader / -", (1, 1)),
    ] {
        let commitment = answers(text).commitment;
        assert_eq!((commitment.high_watermark, commitment.replicated), expected, "{text}");
    }
}
