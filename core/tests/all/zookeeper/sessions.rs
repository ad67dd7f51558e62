//! How the ensemble's leader tracks sessions.

use kraftscope_core::id::NodeId;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::znode::SessionId;
use kraftscope_core::zookeeper::sessions::{SessionTracker, TICK};

const S1: SessionId = SessionId(1);
const S2: SessionId = SessionId(2);
const M1: NodeId = NodeId::zookeeper(1);
const M2: NodeId = NodeId::zookeeper(2);

fn at(millis: u64) -> Time {
    Time(millis * 1000)
}

/// A tracker with one session that has this timeout and was last active at `millis`.
fn heard(millis: u64, timeout: u64) -> SessionTracker {
    let mut tracker = SessionTracker::default();
    tracker.add(at(millis), S1, Span::millis(timeout), Some(M1));
    tracker
}

fn expires(tracker: &SessionTracker) -> u64 {
    tracker.get(S1).unwrap().expires.as_millis()
}

/// Source: `ExpiryQueue.roundToNextInterval`: (time / interval + 1) * interval.
#[test]
fn a_session_ends_at_the_next_whole_tick_after_its_timeout() {
    assert_eq!(TICK, Span::secs(3));
    assert_eq!(expires(&heard(0, 18_000)), 21_000);
    assert_eq!(expires(&heard(1, 18_000)), 21_000);
    assert_eq!(expires(&heard(2_999, 18_000)), 21_000);
    assert_eq!(expires(&heard(3_000, 18_000)), 24_000);
    assert_eq!(expires(&heard(500, 6_300)), 9_000);
}

/// Source: `ExpiryQueue.poll`.
#[test]
fn the_sessions_in_a_bucket_expire_together_and_not_earlier() {
    let mut tracker = heard(0, 18_000);
    tracker.add(at(1_500), S2, Span::millis(17_000), Some(M2));
    assert_eq!(tracker.next(), Some(at(21_000)));
    assert!(tracker.take_expired(at(20_999)).is_empty());
    assert_eq!(tracker.take_expired(at(21_000)), [S1, S2]);
    assert_eq!((tracker.next(), tracker.get(S1)), (None, None));
}

/// Source: `ExpiryQueue.update`.
#[test]
fn a_touched_session_moves_to_a_later_bucket() {
    let mut tracker = heard(0, 18_000);
    assert!(tracker.touch(at(1_000), S1));
    assert_eq!(expires(&tracker), 21_000);
    assert!(tracker.touch(at(6_000), S1));
    assert_eq!(expires(&tracker), 27_000);
    assert_eq!(tracker.next(), Some(at(27_000)));
    assert!(tracker.take_expired(at(26_999)).is_empty());
}

/// Source: `SessionTrackerImpl.touchSession` on a session that is closing.
#[test]
fn an_expired_session_cannot_be_revived() {
    let mut tracker = heard(0, 18_000);
    tracker.take_expired(at(21_000));
    assert!(!tracker.touch(at(21_001), S1));
    assert!(!tracker.move_to(at(21_001), S1, M2));
    assert_eq!(tracker.next(), None);
}

/// Source: `LearnerHandler`, REVALIDATE: a client can resume its session on any member before it times out.
#[test]
fn a_client_that_reconnects_to_another_server_in_time_keeps_its_session() {
    let mut tracker = heard(0, 18_000);
    assert!(tracker.move_to(at(17_000), S1, M2));
    assert_eq!(expires(&tracker), 36_000);
    assert_eq!(tracker.get(S1).unwrap().owner, Some(M2));
}

/// Source: `SessionTrackerImpl.checkSession`: SESSIONMOVED.
#[test]
fn only_the_server_that_owns_a_session_may_write_for_it() {
    let mut tracker = heard(0, 18_000);
    assert!(tracker.is_owned(S1, M1));
    tracker.move_to(at(1_000), S1, M2);
    assert!(!tracker.is_owned(S1, M1));
    assert!(tracker.is_owned(S1, M2));
}

/// Source: `SessionTrackerImpl.checkSession`: if the owner is unknown, the first member to ask becomes the owner.
#[test]
fn after_a_leader_change_the_first_server_to_ask_owns_the_session() {
    let mut tracker = SessionTracker::default();
    tracker.add(at(0), S1, Span::secs(18), None);
    assert!(tracker.is_owned(S1, M2));
    assert!(!tracker.is_owned(S1, M1));
}

/// Source: `ExpiryQueue.remove`.
#[test]
fn a_closed_session_is_removed_from_its_bucket() {
    let mut tracker = heard(0, 18_000);
    tracker.remove(S1);
    assert_eq!(tracker.next(), None);
    assert!(tracker.take_expired(at(30_000)).is_empty());
}
