//! What a leader must know before it answers a read.

use super::harness::Harness;
use kraftscope_core::raft::RaftOptions;
use kraftscope_core::time::Span;

fn begin_round(harness: &mut Harness, number: u16) {
    harness.input(number, |member, now, out| member.group.begin_round(&member.disk, now, out));
}

/// Source: the paper, section 8; the thesis, section 6.4.
#[test]
fn a_round_that_a_majority_answers_confirms_the_leader() {
    let mut harness = Harness::new(3);
    harness.elect(1);
    harness.now += Span::millis(50);
    let asked = harness.now;
    let now = harness.now;
    assert!(harness.member(1).group.confirmed(now) < Some(asked));
    begin_round(&mut harness, 1);
    harness.settle();
    let now = harness.now;
    assert!(harness.member(1).group.confirmed(now) >= Some(asked));
}

/// Source: the thesis, section 6.4.
#[test]
fn a_deposed_leader_cannot_confirm_a_round() {
    let mut harness = Harness::new(3);
    harness.elect(1);
    harness.down(&[1]);
    harness.elect(2);
    harness.down(&[]);
    let asked = harness.now;
    begin_round(&mut harness, 1);
    harness.settle();
    let now = harness.now;
    assert!(!harness.is_leader(1));
    assert!(harness.member(1).group.confirmed(now) < Some(asked));
}

/// Source: the paper, section 8: a new leader does not know which entries are committed until its no-op is committed.
#[test]
fn a_new_leader_learns_the_commit_index_when_its_no_op_commits() {
    let mut harness = Harness::new(3);
    harness.fire(1);
    while !harness.is_leader(1) {
        harness.deliver();
    }
    assert!(!harness.member(1).group.knows_commits());
    harness.settle();
    assert!(harness.member(1).group.knows_commits());
}

/// Source: the thesis, section 6.4.1.
#[test]
fn a_lease_expires_before_another_leader_can_be_elected() {
    let options = RaftOptions { check_quorum: true, ..RaftOptions::default() };
    let mut harness = Harness::with(3, options);
    harness.elect(1);
    let asked = harness.now;
    begin_round(&mut harness, 1);
    harness.settle();
    let now = harness.now;
    assert_eq!(harness.member(1).group.lease_until(now), Some(asked + Span::millis(800)));
}

/// Source: the thesis, section 6.4.1: a lease is safe only if members withhold their votes.
#[test]
fn without_check_quorum_there_is_no_lease() {
    let mut harness = Harness::new(3);
    harness.elect(1);
    let now = harness.now;
    assert_eq!(harness.member(1).group.lease_until(now), None);
}
