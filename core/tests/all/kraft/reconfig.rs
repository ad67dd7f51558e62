//! Adding and removing voters on the leader: Kafka's validation, responses and timing.
use super::replica::*;
use kraftscope_core::id::{Address, CallId, Correlation, DirectoryId, NodeId, Offset, ReplicaKey};
use kraftscope_core::node::{CommandResult, Timer};
use kraftscope_core::note::{Note, ResignReason};
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::release::Release;
use kraftscope_core::voters::{Voter, VoterSet};
use kraftscope_core::wire::{
    AddRaftVoterRequest, ApiVersionsResponse, ErrorCode, Message, RaftVoterResponse, RemoveRaftVoterRequest,
    UpdateRaftVoterRequest,
};

/// A leader of `voters` voters whose log holds LeaderChange, KRaftVersion and Voters, and so ends at offset 3.
pub fn leader(voters: u16) -> Replica {
    Replica::leader_with(voters, 5, &[], dynamic(Release::V4_2))
}

/// Like `leader`, after a majority and the observers in `caught_up` have fetched the whole log.
pub fn committed(voters: u16, caught_up: &[u16]) -> Replica {
    let mut leader = leader(voters);
    for n in (2..=voters).chain(caught_up.iter().copied()) {
        leader.fetch(n, 3, 5);
    }
    leader.sent.clear();
    leader.told();
    leader
}

pub fn add(replica: ReplicaKey, ack_when_committed: bool) -> Message {
    let voter = Voter { key: replica, address: Address(0) };
    Message::AddRaftVoterRequest(AddRaftVoterRequest { voter, ack_when_committed })
}

pub fn remove(voter: ReplicaKey) -> Message {
    Message::RemoveRaftVoterRequest(RemoveRaftVoterRequest { voter })
}

fn added(error: ErrorCode) -> Option<Message> {
    Some(Message::AddRaftVoterResponse(RaftVoterResponse { error }))
}

fn removed(error: ErrorCode) -> Option<Message> {
    Some(Message::RemoveRaftVoterResponse(RaftVoterResponse { error }))
}

pub fn versions(error: ErrorCode, highest: u16) -> Message {
    Message::ApiVersionsResponse(ApiVersionsResponse { error, kraft_version: (0, highest) })
}

const ADMIN: u16 = 30;

fn other_disk(n: u16) -> ReplicaKey {
    ReplicaKey { directory: DirectoryId(999), ..key(n) }
}

impl Replica {
    fn ask_to_add(&mut self, n: u16) -> Correlation {
        self.ask(c(ADMIN), add(key(n), true))
    }

    /// Requests a new voter, which then reports that it supports kraft.version 1.
    fn add_with_versions(&mut self, n: u16) -> Correlation {
        let asked = self.ask_to_add(n);
        self.answer(n, versions(ErrorCode::None, 1));
        asked
    }
}

fn bodies(leader: &Replica) -> Vec<MetadataRecord> {
    leader.quorum.log().iter(Offset(0), leader.quorum.log().end()).map(|(_, entry)| entry.body).collect()
}

/// Source: `KafkaRaftClientReconfigTest.testLeaderWritesBootstrapRecords`.
#[test]
fn the_first_leader_writes_kraft_version_and_voters_after_its_leader_change() {
    let leader = leader(2);
    let change =
        MetadataRecord::LeaderChange { leader: c(1), voters: nodes(&[1, 2]), granting: nodes(&[1, 2]) };
    let version = MetadataRecord::KRaftVersion { level: 1 };
    assert_eq!(bodies(&leader), [change, version, MetadataRecord::Voters { voters: keys(2) }]);
    assert_eq!((leader.quorum.voters(), leader.quorum.voters_offset()), (&keys(2), Some(Offset(2))));
}

/// Source: `LeaderState.appendStartOfEpochControlRecords`.
#[test]
fn a_later_leader_writes_only_its_leader_change() {
    let first = leader(2);
    let mut disk = first.quorum.disk.clone();
    disk.election = unknown_leader(7);
    let mut second = Replica::boot_as(1, 2, disk, dynamic(Release::V4_2));
    second.win();
    assert_eq!((second.leo(), second.quorum.voters_offset()), (4, Some(Offset(2))));
}

/// Source: `KafkaRaftClientReconfigTest.testLeaderDoesNotBootstrapRecordsWithKraftVersion0`; switch
/// `kraft_version_1` (KIP-853).
#[test]
fn with_kraft_version_0_voters_are_not_in_the_log_and_cannot_change() {
    let mut leader = Replica::leader(2, 5, &[]);
    assert_eq!((leader.leo(), leader.quorum.voters_offset()), (1, None));
    leader.fetch(2, 1, 5);
    leader.fetch(3, 1, 5);
    assert_eq!(leader.request(c(ADMIN), add(key(3), true)), added(ErrorCode::UnsupportedVersion));
    assert_eq!(leader.request(c(ADMIN), remove(key(2))), removed(ErrorCode::UnsupportedVersion));
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoter`.
#[test]
fn an_added_voter_counts_from_the_append_and_the_response_waits_for_the_commit() {
    let mut leader = committed(2, &[3]);
    let asked = leader.add_with_versions(3);
    assert_eq!(leader.quorum.voters(), &keys(3));
    assert_eq!((leader.leo(), leader.hw(), leader.answered(asked)), (4, Some(3), None));
    let told = leader.told();
    assert!(told.contains(&Note::VotersChanged {
        old: nodes(&[1, 2]),
        voters: nodes(&[1, 2, 3]),
        offset: Offset(3)
    }));
    leader.fetch(2, 4, 5);
    assert_eq!((leader.hw(), leader.answered(asked)), (Some(4), added(ErrorCode::None)));
    assert!(leader.told().contains(&Note::VotersCommitted { voters: nodes(&[1, 2, 3]), epoch: epoch(5) }));
    assert_eq!(leader.remaining(Timer::VoterChange), None);
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoterCompletesEarlyWithAckWhenCommittedFalse` (KIP-1186).
#[test]
fn without_ack_when_committed_the_response_is_sent_at_the_append() {
    let mut leader = committed(2, &[3]);
    let asked = leader.ask(c(3), add(key(3), false));
    leader.answer(3, versions(ErrorCode::None, 1));
    assert_eq!((leader.hw(), leader.answered(asked)), (Some(3), added(ErrorCode::None)));
    assert_eq!(
        leader.request(c(ADMIN), add(key(4), true)),
        added(ErrorCode::RequestTimedOut),
        "still pending"
    );
    leader.fetch(2, 4, 5);
    assert!(leader.state().change().is_none());
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoterToNotLeader`, `testRemoveVoterToNotLeader`.
#[test]
fn only_the_leader_changes_voters() {
    let mut follower = Replica::boot_as(1, 2, disk(elected(5, 2), &[]), dynamic(Release::V4_2));
    assert_eq!(follower.request(c(ADMIN), add(key(3), true)), added(ErrorCode::NotLeaderOrFollower));
    assert_eq!(follower.request(c(ADMIN), remove(key(2))), removed(ErrorCode::NotLeaderOrFollower));
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoterWithMissingDefaultListener`: a broker has no listener for
/// controllers.
#[test]
fn a_broker_cannot_become_a_voter() {
    let mut leader = committed(2, &[]);
    let broker = ReplicaKey { id: NodeId::broker(1), directory: DirectoryId(1) };
    assert_eq!(leader.request(c(ADMIN), add(broker, true)), added(ErrorCode::InvalidRequest));
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoterWithPendingAddVoter`, `testRemoveVoterWithPendingAddVoter`,
/// `testAddVoterWithPendingRemoveVoter`, `testRemoveVoterWithPendingRemoveVoter`.
#[test]
fn only_one_voter_change_runs_at_a_time() {
    let mut leader = committed(3, &[4]);
    leader.ask_to_add(4);
    assert_eq!(leader.request(c(ADMIN), add(key(5), true)), added(ErrorCode::RequestTimedOut));
    assert_eq!(leader.request(c(ADMIN), remove(key(2))), removed(ErrorCode::RequestTimedOut));
    let mut leader = committed(3, &[4]);
    leader.ask(c(ADMIN), remove(key(3)));
    assert_eq!(leader.request(c(ADMIN), add(key(4), true)), added(ErrorCode::RequestTimedOut));
    assert_eq!(leader.request(c(ADMIN), remove(key(2))), removed(ErrorCode::RequestTimedOut));
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoterWithoutFencedPreviousLeaders`,
/// `testRemoveVoterWithoutFencedPreviousLeaders`.
#[test]
fn voters_cannot_change_until_the_leader_has_committed_in_its_epoch() {
    let mut leader = leader(3);
    leader.fetch(4, 3, 5);
    assert_eq!(leader.request(c(ADMIN), add(key(4), true)), added(ErrorCode::RequestTimedOut));
    assert_eq!(leader.request(c(ADMIN), remove(key(2))), removed(ErrorCode::RequestTimedOut));
}

/// Source: `AddVoterHandler`: the latest VotersRecord must be below the high watermark, even if no request is waiting
/// for it.
#[test]
fn a_change_that_timed_out_blocks_the_next_until_it_is_committed() {
    let mut leader = committed(3, &[4]);
    let asked = leader.add_with_versions(4);
    leader.advance(ms(2000));
    assert_eq!(leader.answered(asked), added(ErrorCode::RequestTimedOut));
    assert!(leader.quorum.voters().contains(key(4)), "the appended record is kept");
    assert_eq!(leader.request(c(ADMIN), remove(key(2))), removed(ErrorCode::RequestTimedOut));
    for n in [2, 3] {
        leader.fetch(n, 4, 5);
    }
    let asked = leader.ask(c(ADMIN), remove(key(2)));
    assert_eq!((leader.leo(), leader.answered(asked)), (5, None));
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoterWithApiVersionsFromIncorrectNode`,
/// `testAddVoterInvalidFeatureVersion`, `testAddVoterWithLaggingNewVoter`.
#[test]
fn a_new_voter_must_respond_support_kraft_version_1_and_be_caught_up() {
    let case = |caught_up: &[u16], answer: Message| {
        let mut leader = committed(2, caught_up);
        let asked = leader.ask_to_add(3);
        leader.answer(3, answer);
        assert_eq!((leader.leo(), leader.state().change()), (3, None));
        leader.answered(asked)
    };
    assert_eq!(case(&[3], versions(ErrorCode::InvalidRequest, 1)), added(ErrorCode::RequestTimedOut));
    assert_eq!(case(&[3], versions(ErrorCode::None, 0)), added(ErrorCode::InvalidRequest));
    assert_eq!(case(&[], versions(ErrorCode::None, 1)), added(ErrorCode::RequestTimedOut));
}

/// Source: `LeaderState.isReplicaCaughtUp`: within the last hour.
#[test]
fn an_observer_that_has_not_fetched_for_an_hour_is_not_caught_up() {
    let mut leader = committed(1, &[2]);
    leader.clock.now += ms(3_600_000);
    let asked = leader.add_with_versions(2);
    assert_eq!(leader.answered(asked), added(ErrorCode::RequestTimedOut));
}

/// Source: `DefaultRequestSender`, `RequestManager`: the request to the new voter fails.
#[test]
fn a_new_voter_that_cannot_be_reached_is_not_added() {
    let mut leader = committed(2, &[3]);
    let asked = leader.ask_to_add(3);
    leader.disconnect(3);
    assert_eq!(leader.answered(asked), added(ErrorCode::RequestTimedOut));
    assert_eq!(leader.request(c(ADMIN), add(key(3), true)), added(ErrorCode::RequestTimedOut), "backing off");
}

/// Source: `KafkaRaftClientReconfigTest.testAddVoterFailsWhenLosingLeadership`,
/// `testRemoveVoterFailsWhenLosingLeadership`.
#[test]
fn a_leader_that_resigns_fails_the_change() {
    let mut leader = committed(2, &[3]);
    let asked = leader.ask_to_add(3);
    leader.resign();
    assert_eq!(leader.answered(asked), added(ErrorCode::NotLeaderOrFollower));
    let mut leader = committed(3, &[]);
    let asked = leader.ask(c(ADMIN), remove(key(3)));
    leader.resign();
    assert_eq!(leader.answered(asked), removed(ErrorCode::NotLeaderOrFollower));
    assert!(!leader.quorum.voters().contains(key(3)));
}

/// Source: `KafkaRaftClientReconfigTest.testRemoveVoter`.
#[test]
fn a_removed_voter_stops_counting_at_the_append() {
    let mut leader = committed(3, &[]);
    let asked = leader.ask(c(ADMIN), remove(key(3)));
    assert_eq!((leader.quorum.voters(), leader.hw()), (&keys(2), Some(3)));
    assert_eq!(leader.state().observers().iter().map(|o| o.key).collect::<Vec<_>>(), [key(3)]);
    leader.fetch(3, 4, 5);
    assert_eq!((leader.hw(), leader.answered(asked)), (Some(3), None));
    leader.fetch(2, 4, 5);
    assert_eq!((leader.hw(), leader.answered(asked)), (Some(4), removed(ErrorCode::None)));
}

/// Source: `KafkaRaftClientReconfigTest.testRemoveVoterIsLeader`.
#[test]
fn a_removed_leader_leads_without_counting_itself_until_the_commit_and_then_resigns() {
    let mut leader = committed(3, &[]);
    let asked = leader.ask(c(ADMIN), remove(key(1)));
    assert!(leader.quorum.is_leader() && leader.quorum.is_observer());
    leader.fetch(2, 4, 5);
    assert_eq!((leader.hw(), leader.answered(asked)), (Some(3), None), "1 of the 2 voters");
    leader.fetch(3, 4, 5);
    assert_eq!(leader.answered(asked), removed(ErrorCode::None));
    assert!(leader.told().contains(&Note::BecameResigned { epoch: epoch(5), reason: ResignReason::Removed }));
    assert!(leader.awaits(2, "EndQuorumEpoch") && leader.awaits(3, "EndQuorumEpoch"));
    leader.fire(Timer::Election);
    assert_eq!(
        (leader.role(), leader.quorum.is_observer(), leader.quorum.epoch()),
        ("Unattached", true, epoch(6))
    );
    assert_eq!(leader.remaining(Timer::Election), None, "an observer never stands for election");
}

/// Source: `LeaderState.maybeExpirePendingOperation`, `RemoveVoterHandler.highWatermarkUpdated`.
#[test]
fn a_leader_whose_removal_timed_out_keeps_leading_as_in_kafka() {
    let mut leader = committed(3, &[]);
    leader.ask(c(ADMIN), remove(key(1)));
    leader.advance(ms(2000));
    leader.fetch(2, 4, 5);
    leader.fetch(3, 4, 5);
    assert_eq!((leader.hw(), leader.role()), (Some(4), "Leader"));
}

/// Source: `KafkaRaftClientReconfigTest.testRemoveVoterWithNoneVoter`, `testRemoveVoterWithNoneVoterId`,
/// `testRemoveVoterToEmptyVoterSet`.
#[test]
fn a_non_voter_or_the_last_voter_cannot_be_removed() {
    let mut leader = committed(3, &[]);
    assert_eq!(leader.request(c(ADMIN), remove(other_disk(3))), removed(ErrorCode::VoterNotFound));
    assert_eq!(leader.request(c(ADMIN), remove(key(4))), removed(ErrorCode::VoterNotFound));
    let mut lone = Replica::boot_as(1, 1, disk(unknown_leader(0), &[]), dynamic(Release::V4_2));
    assert_eq!(lone.request(c(ADMIN), remove(key(1))), removed(ErrorCode::VoterNotFound));
}

/// Source: `KafkaRaftClientReconfigTest.testUpdateVoter` and the related rejection tests.
#[test]
fn a_voters_new_address_is_appended_and_acknowledged_immediately() {
    let update = |e, replica| {
        let voter = Voter { key: replica, address: Address(1) };
        Message::UpdateRaftVoterRequest(UpdateRaftVoterRequest { current_leader_epoch: epoch(e), voter })
    };
    let error = |answer: Option<Message>| match answer {
        Some(Message::UpdateRaftVoterResponse(response)) => response.error,
        other => panic!("{other:?}"),
    };
    let mut leader = committed(2, &[]);
    assert_eq!(error(leader.request(c(2), update(4, key(2)))), ErrorCode::FencedLeaderEpoch);
    assert_eq!(error(leader.request(c(2), update(6, key(2)))), ErrorCode::UnknownLeaderEpoch);
    assert_eq!(error(leader.request(c(2), update(5, other_disk(2)))), ErrorCode::VoterNotFound);
    assert_eq!(error(leader.request(c(2), update(5, key(2)))), ErrorCode::None);
    assert_eq!((leader.leo(), leader.hw()), (4, Some(3)));
    assert_eq!(leader.quorum.voters().voter(c(2)).map(|voter| voter.address), Some(Address(1)));
    assert_eq!(error(leader.request(c(2), update(5, key(2)))), ErrorCode::RequestTimedOut, "not committed");
}

/// Source: `KafkaRaftClientReconfigTest.testLeaderUpdatesVoter`.
#[test]
fn a_leader_with_a_new_address_records_it_at_the_start_of_its_epoch() {
    let before = leader(2);
    let mut disk = before.quorum.disk.clone();
    disk.election = unknown_leader(7);
    let mut moved = Replica::boot_as(1, 2, disk, dynamic(Release::V4_2));
    moved.quorum = moved.quorum.clone().at(Address(4));
    moved.win();
    assert_eq!(moved.leo(), 6);
    assert_eq!(moved.quorum.voters().voter(c(1)).map(|voter| voter.address), Some(Address(4)));
}

/// A user command gets the same response as a request.
#[test]
fn a_command_adds_a_voter_with_its_directory_and_removes_it_by_id() {
    let mut leader = committed(2, &[]);
    for replica in [key(3), other_disk(3)] {
        let mut request = leader.fetch_request(3, 3, 5);
        request.replica = replica;
        leader.fetch_with(3, request);
    }
    leader.input(|q, _, out| q.add_voter(CallId(1), other_disk(3), out));
    leader.answer(3, versions(ErrorCode::None, 1));
    assert_eq!(leader.quorum.voters().voter(c(3)).map(|voter| voter.key), Some(other_disk(3)));
    leader.fetch(2, 4, 5);
    leader.input(|q, now, out| q.remove_voter(now, CallId(2), c(4), out));
    assert_eq!(leader.replies, [CommandResult::Done, CommandResult::Refused(ErrorCode::VoterNotFound)]);
    let set: VoterSet = [key(1), key(2), other_disk(3)].into_iter().collect();
    assert_eq!(leader.quorum.voters(), &set);
}
