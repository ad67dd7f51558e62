//! How a leader resigns, and which voter succeeds it.
use super::replica::*;
use kraftscope_core::kraft::successor_backoff;
use kraftscope_core::node::Timer;
use kraftscope_core::note::{HaltReason, Note};
use kraftscope_core::release::Release;
use kraftscope_core::scenario::harness::Clock;
use kraftscope_core::wire::{BeginQuorumEpochRequest, ErrorCode, Message, QuorumResponse};

fn acknowledged(replica: &Replica) -> Message {
    Message::EndQuorumEpochResponse(replica.quorum_response(ErrorCode::None))
}

/// Source: `KafkaRaftClient.pollResigned` in 3.9.
#[test]
fn before_4_0_a_resigned_leader_becomes_a_candidate_in_the_next_epoch() {
    let mut leader = Replica::leader_with(2, 5, &[], settings(Release::V3_9));
    leader.resign();
    leader.fire(Timer::Election);
    assert_eq!(leader.election(), ("Candidate", 6, None, Some(1)));
}

/// Source: `KafkaRaftClient.maybeSendRequests` in `pollResigned`: an unanswered EndQuorumEpoch is sent again.
#[test]
fn a_resigned_leader_resends_end_quorum_epoch_to_unresponsive_voters() {
    let mut leader = Replica::leader(3, 5, &[]);
    leader.jitter = Clock::LATEST;
    leader.resign();
    let first = leader.correlation(2);
    leader.answer(3, acknowledged(&leader));
    leader.clock.armed.remove(&Timer::Election);
    leader.fire(Timer::QuorumRequest(c(2)));
    assert!(leader.correlation(2) > first);
    assert_eq!(leader.asked(3), None);
}

/// Source: `KafkaRaftClient.transitionToResigned`.
#[test]
fn parked_fetches_fail_when_the_leader_resigns() {
    let mut leader = Replica::leader(3, 5, &[]);
    leader.fetch(2, 1, 5);
    assert_eq!(leader.fetch(2, 1, 5), None);
    leader.sent.clear();
    leader.resign();
    assert!(matches!(
        &leader.sent[0],
        (to, _, Message::MetadataFetchResponse(r)) if *to == c(2) && r.error == ErrorCode::NotLeaderOrFollower
            && r.leader == Some(c(1)) && r.epoch == epoch(5)
    ));
    assert_eq!(leader.remaining(Timer::ParkedFetch(c(2))), None);
}

/// Source: `KafkaRaftClientTest.testHandleEndQuorumEpochRequest`, `strictExponentialElectionBackoffMs`.
#[test]
fn the_first_successor_starts_an_election_immediately_and_the_others_in_turn() {
    let backoff = |successors: &[u16]| {
        let mut follower = Replica::follower(3, 5, 3, &[]);
        assert_eq!(follower.end_quorum_epoch(3, 5, successors).error, ErrorCode::None);
        (follower.remaining(Timer::QuorumFetch), follower.told().pop())
    };
    let chosen = |position, after| {
        let leader = c(3);
        let epoch = epoch(5);
        let backoff = ms(after);
        (Some(backoff), Some(Note::SuccessorChosen { leader, epoch, position, backoff }))
    };
    assert_eq!(backoff(&[1, 2]), chosen(0, 0));
    assert_eq!(backoff(&[2, 1]), chosen(1, 500));
    assert_eq!(backoff(&[2, 4, 1]), chosen(2, 500));
    assert_eq!(backoff(&[2, 1, 4]), chosen(1, 250));
    assert_eq!(backoff(&[2, 4]), chosen(2, 1000));
    assert_eq!(backoff(&[]), chosen(0, 0));
}

/// Source: `KafkaRaftClient.strictExponentialElectionBackoffMs`, max 1000.
#[test]
fn successor_backoffs_double_with_each_position() {
    let of = |n: u32| (0..=n).map(|p| successor_backoff(p, n, ms(1000)).as_millis()).collect::<Vec<_>>();
    assert_eq!(of(0), [0]);
    assert_eq!(of(1), [0, 1000]);
    assert_eq!(of(2), [0, 500, 1000]);
    assert_eq!(of(3), [0, 250, 500, 1000]);
    assert_eq!(of(4), [0, 125, 250, 500, 1000]);
}

/// Source: `FollowerState.overrideFetchTimeout`; the wait does not end because of the fetch timeout.
#[test]
fn a_successor_starts_an_election_after_its_backoff_without_a_fetch_timeout() {
    let mut follower = Replica::follower(3, 5, 3, &[]);
    follower.end_quorum_epoch(3, 5, &[1, 2]);
    follower.told();
    follower.fire(Timer::QuorumFetch);
    assert_eq!(follower.told(), [Note::BecameProspective { epoch: epoch(5) }]);
    assert_eq!(follower.election(), ("Prospective", 5, Some(3), None));
}

/// Source: tests related to `KafkaRaftClientTest.testEndQuorumEpochRetriesWhileResigned`; old epochs are fenced.
#[test]
fn an_end_quorum_epoch_request_from_an_older_epoch_is_fenced() {
    let mut follower = Replica::follower(3, 5, 3, &[]);
    follower.told();
    let answer = follower.end_quorum_epoch(2, 4, &[1]);
    assert_eq!(
        answer,
        QuorumResponse { error: ErrorCode::FencedLeaderEpoch, leader: Some(c(3)), epoch: epoch(5) }
    );
    assert_eq!(follower.remaining(Timer::QuorumFetch), Some(ms(2000)));
    assert_eq!(
        follower.told(),
        [Note::QuorumRequestRefused { from: c(2), error: ErrorCode::FencedLeaderEpoch, epoch: epoch(5) }]
    );
}

/// Source: `handleEndQuorumEpochRequest`: the replica first moves to the higher epoch, then applies the successor
/// backoff.
#[test]
fn an_end_quorum_epoch_request_from_a_higher_epoch_first_makes_the_replica_a_follower() {
    let mut replica = Replica::boot(3, disk(unknown_leader(4), &[]));
    replica.end_quorum_epoch(3, 5, &[2, 1]);
    assert_eq!(replica.election(), ("Follower", 5, Some(3), None));
    assert_eq!(replica.remaining(Timer::QuorumFetch), Some(ms(500)));
}

/// Source: `KafkaRaftClientTest.testHandleBeginQuorumRequest*`.
#[test]
fn a_begin_quorum_epoch_request_is_followed_fenced_or_rejected_as_misaddressed() {
    let mut replica = Replica::boot(3, disk(voted(5, 2), &[]));
    assert_eq!(replica.begin_quorum_epoch(2, 5).error, ErrorCode::None);
    assert_eq!(replica.election(), ("Follower", 5, Some(2), Some(2)));
    assert_eq!(replica.begin_quorum_epoch(3, 4).error, ErrorCode::FencedLeaderEpoch);
    let request = BeginQuorumEpochRequest { leader: c(3), leader_epoch: epoch(6), voter: key(2) };
    let answer = replica.request(c(3), Message::BeginQuorumEpochRequest(request));
    let expected = QuorumResponse { error: ErrorCode::InvalidVoterKey, leader: Some(c(3)), epoch: epoch(6) };
    assert_eq!(answer, Some(Message::BeginQuorumEpochResponse(expected)));
}

/// Source: `KafkaRaftClient.maybeTransition`: BeginQuorumEpoch does not restart the fetch timer.
#[test]
fn a_repeated_begin_quorum_epoch_request_does_not_reset_the_fetch_timer() {
    let mut follower = Replica::follower(3, 5, 3, &[]);
    follower.advance(ms(700));
    follower.begin_quorum_epoch(3, 5);
    assert_eq!(follower.remaining(Timer::QuorumFetch), Some(ms(1300)));
}

/// Source: `KafkaRaftClient.hasConsistentLeader`: its IllegalStateException terminates the process.
#[test]
fn two_leaders_in_one_epoch_halt_the_replica() {
    let mut follower = Replica::follower(3, 5, 3, &[]);
    follower.told();
    let request = BeginQuorumEpochRequest { leader: c(2), leader_epoch: epoch(5), voter: key(1) };
    assert_eq!(follower.request(c(2), Message::BeginQuorumEpochRequest(request)), None);
    assert!(follower.has_exited);
    assert_eq!(follower.quorum.halted(), Some(HaltReason::InconsistentLeader));
    assert!(matches!(
        follower.told()[..],
        [Note::QuorumHalted { reason: HaltReason::InconsistentLeader, .. }]
    ));
    follower.advance(ms(60_000));
    assert_eq!(follower.role(), "Follower", "a halted replica does nothing");
}

/// Source: `hasConsistentLeader`: a message wrongly names the receiver as the leader.
#[test]
fn being_wrongly_named_as_the_leader_halts_the_replica() {
    let mut replica = Replica::boot(3, disk(unknown_leader(4), &[]));
    let request = BeginQuorumEpochRequest { leader: c(1), leader_epoch: epoch(5), voter: key(1) };
    replica.request(c(2), Message::BeginQuorumEpochRequest(request));
    assert_eq!(replica.quorum.halted(), Some(HaltReason::InconsistentLeader));
}

/// Source: `KafkaRaftClientTest.testLeaderGracefulShutdown`.
#[test]
fn a_stopping_leader_resigns_and_finishes_when_a_successor_is_elected() {
    let mut leader = Replica::leader(3, 5, &[]);
    leader.shut_down();
    assert_eq!(leader.role(), "Resigned");
    assert!(!leader.quorum.is_shut_down());
    leader.fire(Timer::Election);
    assert_eq!(leader.role(), "Resigned", "the leader waits for a successor");
    leader.begin_quorum_epoch(2, 6);
    assert!(leader.quorum.is_shut_down());
}

/// Source: `KafkaRaftClientTest.testFollowerGracefulShutdown`, `pollFollowerAsVoter`.
#[test]
fn a_stopping_follower_finishes_immediately_and_starts_no_election() {
    let mut follower = Replica::follower(3, 5, 3, &[]);
    follower.shut_down();
    assert!(follower.quorum.is_shut_down());
    follower.fire(Timer::QuorumFetch);
    assert_eq!(follower.role(), "Follower");
}

/// Source: `validateLeaderOnlyRequest`; a candidate that wins while it shuts down resigns at the next poll.
#[test]
fn a_stopping_candidate_continues_and_resigns_if_it_wins() {
    let mut candidate = Replica::boot(3, disk(voted(5, 1), &[]));
    candidate.shut_down();
    assert_eq!(candidate.role(), "Candidate");
    candidate.answer(2, candidate.vote_response(true));
    assert_eq!(candidate.election(), ("Resigned", 5, Some(1), None));
}
