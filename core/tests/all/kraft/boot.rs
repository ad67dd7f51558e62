//! Which role a replica starts in.

use super::replica::*;
use kraftscope_core::config::Settings;
use kraftscope_core::id::{NodeId, Offset, ReplicaKey};
use kraftscope_core::kraft::{Quorum, QuorumDisk, Role};
use kraftscope_core::node::{ElectionState, Loss, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, MetadataRecord};
use kraftscope_core::release::Release;
use std::sync::Arc;

/// Source: `QuorumState.initialize` checks for a self-vote before it checks for a leader. Before KIP-996, a follower
/// did not store a vote along with its leader, so this case could not occur.
#[test]
fn a_follower_that_had_voted_for_itself_boots_as_candidate_since_4_0() {
    let lost = ElectionState { voted: Some(key(L)), ..elected(5, 2) };
    let replica = Replica::boot(3, disk(lost, &[]));
    assert_eq!(replica.election(), ("Candidate", 5, None, Some(1)));
    let v3_9 = Settings::of(Release::V3_9);
    let replica = Replica::boot_as(L, 3, disk(lost, &[]), v3_9);
    assert_eq!(replica.election().0, "Follower");
}

/// Source: `QuorumState.initialize`: the stored vote is a self-vote only if the directory id also matches (KIP-853).
#[test]
fn a_stored_vote_for_the_same_id_on_another_disk_is_not_a_self_vote() {
    let other_disk = ReplicaKey { directory: kraftscope_core::id::DirectoryId(99), ..key(L) };
    let election = ElectionState { voted: Some(other_disk), ..unknown_leader(5) };
    let replica = Replica::boot(3, disk(election, &[]));
    assert_eq!(replica.election(), ("Unattached", 5, None, Some(1)));
}

/// Source: `KafkaRaftClient.initialize` (`isOnlyVoter`), `KafkaRaftClientTest.testBecomeLeaderImmediatelyWithSingleVoter`.
#[test]
fn a_lone_voter_leads_at_boot_without_a_message() {
    let mut fresh = Replica::boot(1, QuorumDisk::default());
    assert_eq!(fresh.election(), ("Leader", 1, Some(1), None));
    assert_eq!(fresh.sent, []);
    assert_eq!(fresh.hw(), Some(1));
    assert_eq!(
        fresh.told(),
        [
            Note::BecameUnattached { epoch: epoch(0) },
            Note::BecameProspective { epoch: epoch(0) },
            Note::BecameCandidate { epoch: epoch(1) },
            Note::BecameQuorumLeader { epoch: epoch(1), epoch_start: Offset(0), granting: nodes(&[1]) },
            Note::MetadataCommitted { epoch: epoch(1), from: Offset(0), to: Offset(1) },
        ]
    );
    let restarted = Replica::boot(1, disk(elected(4, L), &[(4, 3)]));
    assert_eq!(restarted.election(), ("Leader", 5, Some(1), None));
    let v3_9 = Replica::boot_as(1, 1, QuorumDisk::default(), settings(Release::V3_9));
    assert_eq!(v3_9.election(), ("Leader", 1, Some(1), None));
}

/// Source: KRaft observers only alternate between Unattached and Follower (`QuorumState`).
#[test]
fn a_broker_boots_as_an_observer_without_any_election_timer() {
    let broker = ReplicaKey { id: NodeId::broker(1), directory: kraftscope_core::id::DirectoryId(11) };
    let settings = Arc::new(settings(Release::V4_2));
    let mut observer = Quorum::new(broker, keys(3), settings, QuorumDisk::default());
    let mut out = Out::new(1);
    observer.boot(kraftscope_core::time::Time(0), &mut out);
    assert!(observer.is_observer());
    assert!(matches!(observer.role(), Role::Unattached {}));
    assert!(!out.effects.iter().any(|e| matches!(e, kraftscope_core::node::Effect::Arm(Timer::Election, _))));
    assert!(out.effects.iter().any(|e| matches!(e, kraftscope_core::node::Effect::Send { .. })));
}

/// Source: invariant K10, `KafkaMetadataLog` epoch checkpoint; a crash truncates both the log and the cache.
#[test]
fn a_lossy_crash_truncates_the_log_and_the_epoch_cache_together() {
    let mut disk = disk(elected(3, 2), &[(1, 2)]);
    disk.epochs.assign(epoch(3), Offset(2));
    disk.log.append(Entry { epoch: epoch(3), body: MetadataRecord::NoOp });
    assert_eq!(disk.clone().crash(Loss::Nothing), 0);
    assert_eq!(disk.crash(Loss::Unflushed), 1);
    assert_eq!(disk.log.end(), Offset(2));
    assert_eq!(disk.epochs.latest().map(|line| line.epoch), Some(epoch(1)));
    assert_eq!(disk.election, elected(3, 2));
}
