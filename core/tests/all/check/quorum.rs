//! K1 to K17.

use super::harness::{Harness, broker};
use kraftscope_core::id::{DirectoryId, LeaderEpoch, NodeId, Offset, ReplicaKey, SnapshotId};
use kraftscope_core::kraft::corruption::Corruption;
use kraftscope_core::kraft::snapshot::Snapshot;
use kraftscope_core::node::{Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, MetadataRecord};
use kraftscope_core::voters::{Voter, VoterSet};

/// A follower that believes it is the leader.
fn usurper(harness: &mut Harness) -> NodeId {
    let active = harness.active();
    let node = harness.follower(0);
    *harness.quorum(node) = harness.quorum(active).clone();
    node
}

/// Source: Raft, Election Safety.
#[test]
fn k1_detects_two_leaders_in_one_epoch() {
    let mut harness = Harness::new();
    let node = usurper(&mut harness);
    let broken = harness.look(node, vec![]);
    assert!(broken.contains(&"K1"), "{broken:?}");
}

/// Source: pull-raft.tla.
#[test]
fn k2_detects_voters_that_recognize_different_leaders_for_one_epoch() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let other = harness.follower(1);
    harness.quorum(node).disk.election.leader = Some(other);
    assert_eq!(harness.look(node, vec![]), ["K2"]);
}

/// Source: Raft, KIP-595.
#[test]
fn k3_detects_two_votes_in_one_epoch() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let epoch = LeaderEpoch(99);
    let vote = |candidate| Note::VoteGranted { candidate, epoch, pre_vote: false };
    let first = vote(harness.active());
    let second = vote(harness.follower(1));
    assert!(harness.look(node, vec![first]).is_empty());
    assert!(harness.look(node, vec![first]).is_empty());
    assert_eq!(harness.look(node, vec![second]), ["K3"]);
}

/// Source: Raft, Log Matching.
#[test]
fn k4_detects_logs_that_match_again_after_diverging() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let disk = &mut harness.quorum(node).disk;
    let end = disk.log.end();
    let last = *disk.log.get(Offset(end.0 - 1)).expect("the last entry");
    disk.log.truncate_to(Offset(end.0 - 2));
    let topic = MetadataRecord::Topic { topic: Default::default(), name: Default::default() };
    disk.log.append(Entry { epoch: last.epoch, body: topic });
    disk.log.append(last);
    disk.log.flush();
    let broken = harness.look(node, vec![]);
    assert!(broken.contains(&"K4") && broken.contains(&"L4"), "{broken:?}");
}

/// Source: Raft, Leader Completeness.
#[test]
fn k5_detects_a_new_leader_that_lacks_committed_records() {
    let mut harness = Harness::new();
    let node = usurper(&mut harness);
    let disk = &mut harness.quorum(node).disk;
    disk.election.leader_epoch = LeaderEpoch(99);
    disk.log.truncate_to(Offset(2));
    let broken = harness.look(node, vec![]);
    assert!(broken.contains(&"K5"), "{broken:?}");
}

/// Source: RaftEventSimulationTest, ConsistentCommittedData.
#[test]
fn k6_detects_a_changed_committed_record() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let disk = &mut harness.quorum(node).disk;
    let end = disk.log.end();
    let epoch = disk.log.last_epoch().expect("there are entries");
    disk.log.truncate_to(Offset(3));
    for _ in 3..end.0 {
        disk.log.append(Entry { epoch, body: MetadataRecord::NoOp });
    }
    disk.log.flush();
    let broken = harness.look(node, vec![]);
    assert!(broken.contains(&"K6"), "{broken:?}");
}

/// Source: RaftEventSimulationTest, MajorityReachedHighWatermark.
#[test]
fn k7_detects_a_commit_without_a_majority() {
    let mut harness = Harness::new();
    let active = harness.active();
    let follower = harness.follower(0);
    let now = harness.world.now;
    let mut out = Out::default();
    harness.quorum(active).append(now, &[MetadataRecord::NoOp], &mut out).expect("the node is the leader");
    harness.quorum(active).on_timer(now, Timer::AppendLinger, &mut out);
    harness.fake_fetch(follower);
    assert_eq!(harness.look(active, vec![]), ["K7"]);
}

/// Source: Raft paper, section 5.4.2.
#[test]
fn k8_detects_a_commit_before_the_start_of_the_leaders_epoch() {
    let mut harness = Harness::new();
    let active = harness.active();
    let quorum = harness.quorum(active);
    let hw = quorum.high_watermark().expect("the high watermark is known");
    quorum.corrupt(Corruption::HighWatermark(Some(Offset(hw.0 - 1))));
    quorum.corrupt(Corruption::EpochStart(Offset(hw.0 + 10)));
    assert_eq!(harness.look(active, vec![]), ["K9", "K8"]);
}

/// Source: KAFKA-12460.
#[test]
fn k9_detects_truncation_below_the_high_watermark() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let disk = &mut harness.quorum(node).disk;
    disk.log.truncate_to(Offset(3));
    disk.epochs.truncate_from_end(Offset(3));
    let broken = harness.look(node, vec![]);
    assert!(broken.contains(&"K9"), "{broken:?}");
}

/// Source: RaftFsync.tla, KAFKA-10533.
#[test]
fn k10_detects_a_voter_that_does_not_flush() {
    let mut harness = Harness::new();
    let active = harness.active();
    let node = harness.follower(0);
    let epoch = harness.quorum(active).epoch();
    harness.quorum(node).disk.log.append(Entry { epoch, body: MetadataRecord::NoOp });
    assert_eq!(harness.look(node, vec![]), ["K10"]);
}

/// Writes a voter set to the leader's log as if it had been requested. Returns the violated invariants.
fn write_voters(harness: &mut Harness, change: impl FnOnce(&VoterSet) -> VoterSet) -> Vec<&'static str> {
    let active = harness.active();
    let quorum = harness.quorum(active);
    let voters = change(quorum.voters());
    let epoch = quorum.epoch();
    quorum.disk.log.append(Entry { epoch, body: MetadataRecord::Voters { voters } });
    quorum.disk.log.flush();
    quorum.corrupt(Corruption::UncheckedVoters);
    harness.look(active, vec![])
}

fn another(number: u16) -> Voter {
    let id = NodeId::controller(number);
    Voter { key: ReplicaKey { id, directory: DirectoryId::first_of(id) }, ..Voter::default() }
}

/// Source: KIP-853, hasOverlappingMajority.
#[test]
fn k11_detects_two_voters_added_at_once() {
    let mut harness = Harness::new();
    let two = |voters: &VoterSet| {
        voters.with(another(4)).and_then(|voters| voters.with(another(5))).expect("new ids")
    };
    assert_eq!(write_voters(&mut harness, two), ["K11"]);
}

/// Source: KIP-853: a change cannot start until the previous one is committed.
#[test]
fn k11_detects_a_voter_change_while_another_is_uncommitted() {
    let mut harness = Harness::new();
    let one = |number| move |voters: &VoterSet| voters.with(another(number)).expect("a new id");
    assert!(write_voters(&mut harness, one(4)).is_empty());
    assert_eq!(write_voters(&mut harness, one(5)), ["K11"]);
}

/// Source: KIP-853.
#[test]
fn k12_detects_a_voter_set_that_differs_from_the_log() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let quorum = harness.quorum(node);
    let epoch = quorum.epoch();
    let voters = quorum.voters().with(another(4)).expect("a new id");
    quorum.disk.log.append(Entry { epoch, body: MetadataRecord::Voters { voters } });
    quorum.disk.log.flush();
    assert_eq!(harness.look(node, vec![]), ["K12"]);
}

/// Source: KIP-853: a voter is identified by its id and its disk.
#[test]
fn k3_treats_the_same_id_on_another_disk_as_a_different_voter() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let epoch = LeaderEpoch(99);
    let vote = |candidate| Note::VoteGranted { candidate, epoch, pre_vote: false };
    let first = vote(harness.active());
    let second = vote(harness.follower(1));
    assert!(harness.look(node, vec![first]).is_empty());
    harness.world.slot_mut(node).expect("the node exists").directory = DirectoryId(999);
    assert!(!harness.look(node, vec![second]).contains(&"K3"));
}

/// Source: KAFKA-16530: a voter with a different disk is a different voter.
#[test]
fn k7_detects_a_commit_that_relies_on_a_replaced_disk() {
    let mut harness = Harness::new();
    let follower = harness.follower(0);
    harness.world.slot_mut(follower).expect("the node exists").directory = DirectoryId(999);
    assert!(harness.commit(MetadataRecord::NoOp).contains(&"K7"));
}

/// Source: QuorumState.
#[test]
fn k13_detects_a_follower_that_leads_without_an_election() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let epoch = LeaderEpoch(99);
    let granting = Default::default();
    let broken =
        harness.look(node, vec![Note::BecameQuorumLeader { epoch, epoch_start: Offset(0), granting }]);
    assert_eq!(broken, ["K13"]);
}

/// Source: QuorumState.
#[test]
fn k13_detects_a_role_change_without_a_note() {
    let mut harness = Harness::new();
    let node = usurper(&mut harness);
    assert!(harness.look(node, vec![]).contains(&"K13"));
}

/// Source: KIP-996.
#[test]
fn k14_detects_a_persisted_pre_vote() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let other = harness.follower(1);
    let candidate = harness.quorum(other).me();
    let epoch = harness.quorum(node).epoch();
    harness.quorum(node).disk.election.voted = Some(candidate);
    let note = Note::VoteGranted { candidate: other, epoch, pre_vote: true };
    assert_eq!(harness.look(node, vec![note]), ["K14"]);
}

/// Source: KIP-996.
#[test]
fn k14_detects_a_prospective_voter_that_raises_its_epoch() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let epoch = LeaderEpoch(99);
    let broken = harness.look(node, vec![Note::BecameProspective { epoch }]);
    assert!(broken.contains(&"K14"), "{broken:?}");
}

/// Source: RaftEventSimulationTest, SnapshotAtLogStart.
#[test]
fn k15_detects_a_log_prefix_deleted_without_a_snapshot() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    let disk = &mut harness.quorum(node).disk;
    disk.log.drop_before(Offset(5));
    disk.epochs.truncate_from_start(Offset(5));
    assert_eq!(harness.look(node, vec![]), ["K15"]);
}

/// Source: KIP-630: a snapshot is the state of the state machine at the snapshot's end offset.
#[test]
fn k15_detects_a_snapshot_that_differs_from_the_log() {
    let mut harness = Harness::new();
    let active = harness.active();
    let node = harness.follower(0);
    let image = harness.controller(node).control.stable().image().clone();
    let end = harness.controller(node).control.stable().next();
    assert!(harness.quorum(node).create_snapshot(end, image.records(), &mut Out::default()).is_some());
    assert!(harness.look(node, vec![]).is_empty());
    let mut wrong = image;
    wrong.brokers.clear();
    assert!(harness.quorum(active).create_snapshot(end, wrong.records(), &mut Out::default()).is_some());
    assert_eq!(harness.look(active, vec![]), ["K15"]);
}

/// Source: `RaftLog.createNewSnapshot`: a snapshot never ends beyond the high watermark or has the wrong epoch.
#[test]
fn k15_detects_a_snapshot_of_uncommitted_records() {
    for (epoch, end) in [(1, 99_999), (99, 5)] {
        let mut harness = Harness::new();
        let node = harness.follower(0);
        let id = SnapshotId { epoch: LeaderEpoch(epoch), end: Offset(end) };
        harness.quorum(node).disk.snapshots.freeze(Snapshot { id, records: Vec::new() });
        assert_eq!(harness.look(node, vec![]), ["K15"]);
    }
}

/// Source: RaftEventSimulationTest, LeaderNeverLoadSnapshot.
#[test]
fn k15_detects_an_active_controller_loading_a_snapshot() {
    let mut harness = Harness::new();
    let active = harness.active();
    let end = Offset(5);
    let epoch = LeaderEpoch(1);
    assert_eq!(harness.look(active, vec![Note::SnapshotLoaded { end, epoch }]), ["K15"]);
    let active = Note::ControllerActivated { epoch, offset: end };
    let mut harness = Harness::new();
    let node = harness.active();
    assert!(harness.look(node, vec![Note::SnapshotLoaded { end, epoch }, active]).is_empty());
}

/// Source: KIP-631.
#[test]
fn k16_detects_two_active_controllers_in_one_epoch() {
    let mut harness = Harness::new();
    let active = harness.active();
    let node = usurper(&mut harness);
    harness.controller(node).control = harness.controller(active).control.clone();
    assert!(harness.look(node, vec![]).contains(&"K16"));
}

/// Source: kip-966 TLA+, MetadataLogMatching.
#[test]
fn k16_detects_a_broker_that_applies_uncommitted_records() {
    let mut harness = Harness::new();
    harness.broker(2).kraft_mut().expect("in KRaft").applied = Offset(99_999);
    assert_eq!(harness.look(broker(2), vec![]), ["K16"]);
}

/// Source: kip-966 TLA+, MetadataLogMatching.
#[test]
fn k16_detects_a_broker_with_a_wrong_metadata_image() {
    let mut harness = Harness::new();
    assert!(harness.commit(MetadataRecord::NoOp).is_empty());
    let active = harness.active();
    let next = harness.quorum(active).log().end();
    let broker_2 = harness.broker(2);
    broker_2.kraft_mut().expect("in KRaft").applied = next;
    std::sync::Arc::make_mut(&mut broker_2.image).brokers.clear();
    assert_eq!(harness.look(broker(2), vec![]), ["K16"]);
}

/// The checker does not compare an image again that it has found equal, so it must notice a change in place.
#[test]
fn k16_detects_a_change_to_an_image_that_was_correct() {
    let mut harness = Harness::new();
    for is_changed in [false, true] {
        assert!(harness.commit(MetadataRecord::NoOp).is_empty());
        let next = Offset(harness.checker_end());
        let broker_2 = harness.broker(2);
        broker_2.kraft_mut().expect("in KRaft").applied = next;
        // The first call detaches the image from its other owners, so that the second does not copy it.
        let image = std::sync::Arc::make_mut(&mut broker_2.image);
        if is_changed {
            image.brokers.clear();
        }
        assert_eq!(harness.look(broker(2), vec![]).contains(&"K16"), is_changed);
    }
}

/// Source: KIP-595, ResignedState.
#[test]
fn k17_detects_a_leader_that_keeps_leading_after_a_restart() {
    let mut harness = Harness::new();
    let active = harness.active();
    let quorum = harness.quorum(active).clone();
    let slot = harness.world.slot_mut(active).expect("the node exists");
    let process = slot.process.take();
    harness.look(active, vec![]);
    let slot = harness.world.slot_mut(active).expect("the node exists");
    slot.incarnation = slot.incarnation.next();
    slot.process = process;
    *harness.quorum(active) = quorum;
    let broken = harness.look(active, vec![]);
    assert!(broken.contains(&"K17"), "{broken:?}");
}

/// Source: KIP-853: no change is allowed until the leader has committed in its own epoch (the bug in the Raft thesis).
#[test]
fn k11_detects_a_voter_change_before_the_first_commit_of_the_epoch() {
    let mut harness = Harness::new();
    let active = harness.active();
    harness.quorum(active).corrupt(Corruption::HighWatermark(None));
    harness.look(active, vec![]);
    let one = |voters: &VoterSet| voters.with(another(4)).expect("a new id");
    let broken = write_voters(&mut harness, one);
    assert!(broken.contains(&"K11"), "{broken:?}");
}

/// Source: RaftEventSimulationTest, MonotonicHighWatermark.
#[test]
fn k9_detects_a_decreasing_high_watermark() {
    let mut harness = Harness::new();
    let node = harness.follower(0);
    harness.quorum(node).corrupt(Corruption::HighWatermark(Some(Offset(1))));
    assert_eq!(harness.look(node, vec![]), ["K9"]);
}
