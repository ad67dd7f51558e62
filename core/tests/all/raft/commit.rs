//! When an entry is committed.

use super::harness::{Harness, n};
use kraftscope_core::raft::RaftEvent;

/// Figure 8 (b), just before server 1 is re-elected. It led epoch 2 and replicated to server 2; server 5 led epoch 3
/// and replicated to no other server; servers 4 and 5 are down.
fn figure_8() -> Harness {
    let mut harness = Harness::new(5);
    for number in 1..=5 {
        harness.log(number, &[1]);
    }
    harness.log(1, &[2]);
    harness.log(2, &[2]);
    harness.log(5, &[3]);
    harness.down(&[4, 5]);
    harness.member(1).disk.epoch.0 = 3;
    harness
}

/// Source: the paper, figure 8 (a) to (d): an entry from epoch 2 is stored on a majority and is still overwritten.
#[test]
fn an_entry_from_an_earlier_epoch_is_not_committed_by_counting_replicas() {
    let mut harness = figure_8();
    // (c): server 1 leads epoch 4 and replicates its epoch 2 entry to server 3, but no entry from epoch 4.
    harness.fire(1);
    while !harness.is_leader(1) {
        harness.deliver();
    }
    harness.member(1).disk.log.truncate_to(kraftscope_core::id::Offset(2));
    harness.in_flight.clear();
    harness.heartbeat(1);
    assert_eq!(harness.epochs(3), [1, 2], "the entry is on three of five members");
    assert_eq!(harness.hw(1), 0, "the entry is not committed");
    // (d): server 5 leads and overwrites it.
    harness.down(&[1]);
    harness.fire(5);
    harness.settle();
    harness.elect(5);
    assert_eq!(harness.epochs(3)[..2], [1, 3]);
    assert_eq!(harness.epochs(2)[..2], [1, 3]);
}

/// Source: the paper, figure 8 (e): committing an entry from the leader's own epoch also commits all earlier entries.
#[test]
fn an_entry_of_the_leaders_own_epoch_commits_all_before_it() {
    let mut harness = figure_8();
    harness.elect(1);
    assert_eq!(harness.epochs(3), [1, 2, 4]);
    assert_eq!(harness.hw(1), 3);
    harness.down(&[1]);
    harness.fire(5);
    harness.settle();
    harness.fire(5);
    harness.settle();
    assert!(!harness.is_leader(5), "its last epoch is 3");
}

/// Source: the paper, section 5.1: a group of five tolerates the failure of a minority.
#[test]
fn a_group_of_five_tolerates_two_failures() {
    let mut harness = Harness::new(5);
    harness.down(&[4, 5]);
    harness.elect(1);
    harness.append(1, &[7]);
    harness.settle();
    assert_eq!(harness.hw(1), 2);
    harness.down(&[3, 4, 5]);
    harness.append(1, &[8]);
    harness.settle();
    assert_eq!(harness.hw(1), 2, "three failures prevent a commit");
}

/// Source: the paper, figure 2: a single-member group commits each entry once it is written.
#[test]
fn a_single_member_is_its_own_majority() {
    let mut harness = Harness::new(1);
    harness.elect(1);
    harness.append(1, &[7]);
    assert_eq!(harness.hw(1), 2);
}

/// Source: the paper, section 5.3: a follower's commit index never passes the entries that it knows match the leader's.
#[test]
fn a_follower_commits_no_further_than_the_entries_that_it_was_sent() {
    let mut harness = Harness::new(3);
    harness.elect(1);
    harness.down(&[3]);
    harness.append(1, &[7, 8]);
    harness.settle();
    harness.down(&[]);
    harness.fire(1);
    let to_3 = harness.in_flight.iter().position(|packet| packet.to == n(3)).unwrap();
    harness.in_flight.swap(0, to_3);
    harness.in_flight.truncate(1);
    harness.deliver();
    let commits = harness
        .events
        .iter()
        .filter(|(who, event)| *who == 3 && matches!(event, RaftEvent::Committed { .. }));
    assert!(commits.count() <= 2);
    assert!(harness.hw(3) <= harness.epochs(3).len() as u64);
}
