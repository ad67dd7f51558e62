//! Voter sets on followers: reading them from the log, reverting them on truncation, and auto-joining.
use super::reconfig::{add, remove};
use super::replica::*;
use kraftscope_core::config::Settings;
use kraftscope_core::id::{Address, DirectoryId, Offset, ReplicaKey};
use kraftscope_core::kraft::{Quorum, QuorumDisk};
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::release::Release;
use kraftscope_core::voters::VoterSet;
use kraftscope_core::wire::{ErrorCode, Message, RaftVoterResponse};

fn set(numbers: &[u16]) -> VoterSet {
    numbers.iter().map(|&n| key(n)).collect()
}

fn voters(e: u32, numbers: &[u16]) -> kraftscope_core::record::Entry<MetadataRecord> {
    entry(e, MetadataRecord::Voters { voters: set(numbers) })
}

/// Controller 1 as a follower of controller 2 in epoch 5, with `among` as its initial voters.
fn follower(among: &[u16], settings: Settings) -> Replica {
    let mut replica = Replica::boot_as(1, 3, disk(elected(5, 2), &[]), settings);
    let election = elected(5, 2);
    let quorum = Quorum::new(key(1), set(among), settings.into(), disk(election, &[]));
    replica.clock.armed.clear();
    replica.sent.clear();
    replica.notes.clear();
    replica.quorum = quorum;
    replica.input(|q, now, out| q.boot(now, out));
    replica
}

fn joining() -> Settings {
    Settings { controller_quorum_auto_join_enable: true, ..dynamic(Release::V4_2) }
}

/// Source: `KafkaRaftClientReconfigTest.testFollowerReadsKRaftBootstrapRecords`; KIP-853: effective when appended.
#[test]
fn a_follower_applies_a_voter_set_before_it_is_committed() {
    let mut observer = follower(&[2, 3], dynamic(Release::V4_2));
    assert!(observer.quorum.is_observer() && observer.remaining(Timer::QuorumFetch).is_none());
    observer.told();
    observer.answer(2, observer.fetched_entries(&[voters(5, &[1, 2, 3])], Some(0)));
    assert_eq!((observer.quorum.is_observer(), observer.hw()), (false, Some(0)));
    assert_eq!(observer.told(), [Note::BecameVoter { epoch: epoch(5) }]);
    assert_eq!(observer.remaining(Timer::QuorumFetch), Some(ms(2000)));
    observer.answer(2, observer.fetched_entries(&[voters(5, &[2, 3])], Some(0)));
    assert_eq!((observer.quorum.is_observer(), observer.remaining(Timer::QuorumFetch)), (true, None));
}

/// Source: `KRaftControlRecordStateMachineTest.testTruncateEntriesWithVoterSet` (invariant K12).
#[test]
fn truncation_restores_the_previous_voter_set() {
    let mut replica = follower(&[1, 2, 3], dynamic(Release::V4_2));
    replica.answer(2, replica.fetched_entries(&[voters(4, &[1, 2, 3]), voters(4, &[2, 3])], None));
    assert!(replica.quorum.is_observer());
    replica.answer(2, replica.diverging(4, 1, None));
    assert_eq!((replica.quorum.voters_offset(), replica.quorum.is_observer()), (Some(Offset(0)), false));
    assert_eq!(replica.remaining(Timer::QuorumFetch), Some(ms(2000)));
    replica.answer(2, replica.diverging(3, 0, None));
    assert_eq!((replica.quorum.voters_offset(), replica.quorum.voters()), (None, &set(&[1, 2, 3])));
}

/// Source: `KRaftControlRecordStateMachine.updateState` at start.
#[test]
fn after_a_restart_the_voter_set_is_read_from_the_log() {
    let mut replica = follower(&[1, 2, 3], dynamic(Release::V4_2));
    replica.answer(2, replica.fetched_entries(&[voters(5, &[1, 2])], None));
    let settings = dynamic(Release::V4_2).into();
    let restarted = Quorum::new(key(1), set(&[1, 2, 3]), settings, replica.quorum.disk.clone());
    assert_eq!((restarted.voters(), restarted.voters_offset()), (&set(&[1, 2]), Some(Offset(0))));
}

/// Source: KIP-853: identity is (id, directory id).
#[test]
fn a_voters_id_on_an_empty_disk_is_only_an_observer() {
    let me = ReplicaKey { directory: DirectoryId(999), ..key(1) };
    let mut replica = Replica::boot_as(1, 3, QuorumDisk::default(), dynamic(Release::V4_2));
    replica.quorum = Quorum::new(me, keys(3), dynamic(Release::V4_2).into(), QuorumDisk::default());
    assert!(replica.quorum.is_observer());
    let answer = replica.vote(vote_request(2, 6, 5, 9, false));
    assert_eq!((answer.error, answer.vote_granted), (ErrorCode::InvalidVoterKey, false));
}

/// Source: `KafkaRaftClientAutoJoinTest.testAutoAddNewVoter`, `FollowerState.updateVoterPeriodMs`.
#[test]
fn an_observer_asks_to_join_after_a_fetch_timeout_and_retries_until_it_is_a_voter() {
    let mut observer = follower(&[2, 3], joining());
    assert_eq!(observer.remaining(Timer::UpdateVoterSet), Some(ms(2000)));
    observer.fire(Timer::UpdateVoterSet);
    assert!(observer.awaits(2, "Fetch"), "one request at a time");
    observer.answer(2, observer.fetched_entries(&[], Some(0)));
    assert_eq!(observer.asked(2), Some(&add(key(1), false)));
    let refused = Message::AddRaftVoterResponse(RaftVoterResponse { error: ErrorCode::RequestTimedOut });
    observer.answer(2, refused);
    assert!(observer.awaits(2, "Fetch"));
    assert_eq!(observer.remaining(Timer::UpdateVoterSet), Some(ms(2000)));
    observer.answer(2, observer.fetched_entries(&[voters(5, &[1, 2, 3])], Some(0)));
    observer.fire(Timer::UpdateVoterSet);
    observer.answer(2, observer.fetched_entries(&[], Some(1)));
    assert!(observer.awaits(2, "Fetch"), "the replica is now a voter");
    assert_eq!(observer.remaining(Timer::UpdateVoterSet), None);
}

/// Source: KIP-1186; with the switch `add_voter_answers_early` off, the response waits for the commit.
#[test]
fn before_kip_1186_a_joining_observer_waits_for_its_addition_to_commit() {
    let mut settings = joining();
    settings.features.add_voter_answers_early = false;
    let mut observer = follower(&[2], settings);
    observer.fire(Timer::UpdateVoterSet);
    observer.answer(2, observer.fetched_entries(&[], Some(0)));
    assert_eq!(observer.asked(2), Some(&add(key(1), true)));
}

/// Source: `KafkaRaftClientAutoJoinTest.testObserverRemovesOldVoterAndAutoJoins`.
#[test]
fn an_observer_first_removes_a_voter_with_the_same_id_on_another_disk() {
    let mut observer = follower(&[2, 3], joining());
    let old = ReplicaKey { directory: DirectoryId(999), ..key(1) };
    let with_old: VoterSet = [old, key(2), key(3)].into_iter().collect();
    let record = entry(5, MetadataRecord::Voters { voters: with_old });
    observer.answer(2, observer.fetched_entries(&[record], Some(0)));
    observer.fire(Timer::UpdateVoterSet);
    observer.answer(2, observer.fetched_entries(&[], Some(1)));
    assert_eq!(observer.asked(2), Some(&remove(old)));
    observer.answer(2, Message::RemoveRaftVoterResponse(RaftVoterResponse { error: ErrorCode::None }));
    observer.answer(2, observer.fetched_entries(&[voters(5, &[2, 3])], Some(1)));
    observer.fire(Timer::UpdateVoterSet);
    observer.answer(2, observer.fetched_entries(&[], Some(2)));
    assert_eq!(observer.asked(2), Some(&add(key(1), false)));
}

/// Source: `KafkaRaftClientAutoJoinTest.testObserverDoesNotAddItselfWhenAutoJoinDisabled`,
/// `testObserverDoesNotAutoJoinWithKRaftVersion0`.
#[test]
fn without_the_setting_or_with_kraft_version_0_an_observer_only_observes() {
    let version_0 =
        Settings { controller_quorum_auto_join_enable: true, ..super::replica::settings(Release::V4_2) };
    for settings in [dynamic(Release::V4_2), version_0] {
        let observer = follower(&[2, 3], settings);
        assert_eq!(observer.remaining(Timer::UpdateVoterSet), None);
    }
}

/// Source: `KafkaRaftClientReconfigTest.testFollowerSendsUpdateVoter`,
/// `testFollowerSendsUpdateVoterWhenDifferent`.
#[test]
fn a_voter_reports_its_new_address_to_the_leader() {
    let same = follower(&[1, 2, 3], dynamic(Release::V4_2));
    assert_eq!(same.remaining(Timer::UpdateVoterSet), None);
    let mut moved = follower(&[1, 2, 3], dynamic(Release::V4_2));
    moved.clock.armed.clear();
    moved.sent.clear();
    let disk = moved.quorum.disk.clone();
    moved.quorum = Quorum::new(key(1), keys(3), dynamic(Release::V4_2).into(), disk).at(Address(2));
    moved.input(|q, now, out| q.boot(now, out));
    moved.fire(Timer::UpdateVoterSet);
    moved.answer(2, moved.fetched_entries(&[], None));
    assert!(moved.awaits(2, "UpdateRaftVoter"));
    let done = Message::UpdateRaftVoterResponse(moved.quorum_response(ErrorCode::None));
    moved.answer(2, done);
    assert!(moved.awaits(2, "Fetch"));
}
