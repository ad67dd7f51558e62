//! Leader election.

use super::harness::{Harness, epoch, n};
use kraftscope_core::node::Loss;
use kraftscope_core::note::VoteRefusal;
use kraftscope_core::raft::{RaftEvent, RaftOptions, RaftRole};
use kraftscope_core::time::Span;

/// Source: the paper, section 5.2.
#[test]
fn the_first_member_to_time_out_wins_and_appends_a_no_op() {
    let mut harness = Harness::new(3);
    harness.elect(2);
    assert_eq!(harness.epochs(2), [1]);
    assert_eq!(harness.epochs(1), [1]);
    assert_eq!(harness.hw(2), 1, "its no-op is committed");
    assert_eq!(harness.member(1).group.leader(), Some(n(2)));
}

/// Source: the paper, figure 2, RequestVote, step 2; section 5.2.
#[test]
fn a_member_votes_once_in_an_epoch() {
    let mut harness = Harness::new(3);
    harness.fire(1);
    harness.fire(2);
    harness.settle();
    let voted_already = |candidate| RaftEvent::VoteRefused {
        epoch: epoch(1),
        candidate: n(candidate),
        why: VoteRefusal::VotedForOther,
    };
    assert!(harness.is_leader(1));
    assert!(harness.told(3, RaftEvent::Voted { epoch: epoch(1), candidate: n(1) }));
    assert!(harness.told(3, voted_already(2)));
    assert!(harness.told(2, voted_already(1)));
}

/// Source: the paper, figure 2, persistent state.
#[test]
fn a_vote_survives_a_power_loss() {
    let mut harness = Harness::new(3);
    harness.fire(1);
    harness.in_flight.remove(0);
    harness.deliver();
    harness.crash(3, Loss::Unflushed);
    harness.in_flight.clear();
    harness.fire(2);
    harness.settle();
    assert!(!harness.is_leader(2));
    assert_eq!(harness.member(3).disk.voted, Some(n(1)));
}

/// Source: the paper, section 5.4.1: the later last epoch wins, then the longer log.
#[test]
fn a_vote_is_granted_only_to_an_up_to_date_log() {
    let mut harness = Harness::new(3);
    harness.log(1, &[1, 1, 1]);
    harness.log(2, &[1, 2]);
    harness.log(3, &[1, 2]);
    harness.fire(1);
    harness.settle();
    harness.fire(1);
    harness.settle();
    assert!(!harness.is_leader(1), "the log is longer, but from an earlier epoch");
    harness.elect(3);
    assert_eq!(harness.epochs(1), [1, 2, 4]);
}

/// Source: the paper, section 5.2.
#[test]
fn a_split_vote_ends_with_the_next_timeout() {
    let mut harness = Harness::new(4);
    harness.fire(1);
    harness.fire(2);
    // Server 3 hears from 1 first, and server 4 hears from 2 first.
    harness.in_flight.swap(2, 5);
    harness.settle();
    assert!(!harness.is_leader(1) && !harness.is_leader(2));
    harness.elect(1);
    assert_eq!(harness.member(1).disk.epoch, epoch(2));
}

/// Source: the paper, section 5.2: "each candidate restarts its randomized election timeout".
#[test]
fn election_timeouts_are_redrawn_within_their_range() {
    let mut harness = Harness::new(3);
    harness.down(&[1]);
    let drawn: Vec<Span> = (0..50)
        .map(|_| {
            harness.fire(1);
            harness.member(1).group.deadline().since(harness.now)
        })
        .collect();
    assert!(drawn.iter().all(|span| (Span::millis(1000)..=Span::millis(2000)).contains(span)));
    assert!(drawn.windows(2).any(|pair| pair[0] != pair[1]));
}

/// Source: the paper, figure 2, all servers.
#[test]
fn a_leader_that_hears_of_a_later_epoch_steps_down() {
    let mut harness = Harness::new(3);
    harness.elect(1);
    harness.down(&[1]);
    harness.elect(2);
    assert!(harness.is_leader(1), "the old leader has not noticed yet");
    harness.down(&[]);
    harness.heartbeat(1);
    assert!(!harness.is_leader(1));
    assert!(harness.is_leader(2));
    harness.heartbeat(2);
    assert_eq!(harness.member(1).group.leader(), Some(n(2)));
}

/// Source: the paper, section 5.2: a candidate that hears from a leader of its epoch follows it.
#[test]
fn a_candidate_follows_the_leader_of_its_epoch() {
    let mut harness = Harness::new(3);
    harness.fire(1);
    harness.fire(2);
    harness.settle();
    assert!(harness.is_leader(1));
    assert_eq!(*harness.member(2).group.role(), RaftRole::Follower);
}

/// Source: the thesis, section 9.6.
#[test]
fn with_pre_vote_a_returning_member_does_not_disrupt_the_leader() {
    let options = RaftOptions { pre_vote: true, ..RaftOptions::default() };
    let mut harness = Harness::with(3, options);
    harness.elect(1);
    harness.down(&[3]);
    harness.fire(3);
    harness.settle();
    harness.fire(3);
    harness.settle();
    assert_eq!(harness.member(3).disk.epoch, epoch(1), "without responses the epoch is unchanged");
    harness.down(&[]);
    harness.fire(3);
    harness.settle();
    assert!(harness.is_leader(1), "a member in contact with the leader rejects the vote");
    assert_eq!(harness.member(1).disk.epoch, epoch(1));
}

/// Source: the paper, section 5.2; this is the problem that pre-vote solves.
#[test]
fn without_pre_vote_a_returning_member_deposes_the_leader() {
    let mut harness = Harness::new(3);
    harness.elect(1);
    harness.down(&[3]);
    harness.fire(3);
    harness.settle();
    harness.down(&[]);
    harness.heartbeat(1);
    assert!(!harness.is_leader(1));
    assert_eq!(harness.member(1).disk.epoch, epoch(2));
}

/// Source: the paper, section 6: servers disregard RequestVote when they believe that a leader exists.
#[test]
fn with_check_quorum_votes_are_rejected_while_the_leader_is_in_contact() {
    let options = RaftOptions { check_quorum: true, ..RaftOptions::default() };
    let mut harness = Harness::with(3, options);
    harness.elect(1);
    harness.fire(2);
    harness.settle();
    let why = VoteRefusal::LeaderAlive;
    assert!(harness.told(3, RaftEvent::VoteRefused { epoch: epoch(2), candidate: n(2), why }));
    assert!(!harness.is_leader(2));
    assert_eq!(harness.member(3).disk.epoch, epoch(1));
    harness.now += Span::millis(1000);
    harness.elect(2);
}

/// Source: the thesis, section 6.2.
#[test]
fn with_check_quorum_a_leader_without_responses_resigns() {
    let options = RaftOptions { check_quorum: true, ..RaftOptions::default() };
    let mut harness = Harness::with(3, options);
    harness.elect(1);
    harness.down(&[1]);
    harness.now += Span::millis(900);
    harness.heartbeat(1);
    assert!(harness.is_leader(1));
    harness.now += Span::millis(100);
    harness.heartbeat(1);
    assert!(harness.told(1, RaftEvent::Resigned { epoch: epoch(1) }));
    assert_eq!(harness.member(1).group.leader(), None);
}
