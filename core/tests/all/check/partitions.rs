//! P1 to P9, S1 to S16. P1 is tested next to its implementation, because no metadata record can violate it.

use super::harness::{Harness, ORDERS, broker};
use kraftscope_core::check::{InvariantId, State, VoidReason};
use kraftscope_core::id::{BrokerEpoch, Incarnation, LeaderEpoch, NodeList, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::record::{MetadataRecord, PartitionChange};
use kraftscope_core::replication::{IsrState, Role};
use kraftscope_core::world::genesis::Genesis;

fn isr(brokers: &[u16]) -> PartitionChange {
    PartitionChange { isr: Some(NodeList::brokers(brokers)), ..PartitionChange::default() }
}

/// Source: ValidControllerIsrAndElr.
#[test]
fn p2_detects_an_isr_member_that_is_not_a_replica() {
    let broken = Harness::new().change(isr(&[1, 2, 9]));
    assert!(broken.contains(&"P2"), "{broken:?}");
}

/// Source: Kip320.tla, LeaderInIsr.
#[test]
fn p3_detects_a_leader_outside_the_isr() {
    assert_eq!(Harness::new().change(isr(&[2, 3])), ["P3"]);
}

/// Source: KIP-966.
#[test]
fn p4_detects_an_eligible_replica_while_the_isr_is_large_enough() {
    let elr = Some(NodeList::brokers(&[3]));
    assert_eq!(Harness::new().change(PartitionChange { elr, ..isr(&[1, 2]) }), ["P4"]);
}

/// Source: PartitionChangeBuilder.
#[test]
fn p5_detects_an_empty_isr() {
    let empty = PartitionChange { leader: Some(None), ..isr(&[]) };
    assert_eq!(Harness::without_elr().change(empty), ["P5"]);
    assert_eq!(Harness::new().change(empty), Vec::<&str>::new());
}

/// Source: kip-966 TLA+, ValidControllerState.
#[test]
fn p5_detects_a_fenced_broker_in_an_isr() {
    let mut harness = Harness::new();
    let broker_epoch = harness.broker(3).broker_epoch().unwrap();
    let fenced = MetadataRecord::BrokerRegistrationChange {
        broker: broker(3),
        broker_epoch,
        fenced: Some(true),
        in_controlled_shutdown: false,
    };
    harness.commit(fenced);
    assert!(harness.change(isr(&[1, 2, 3])).contains(&"P5"));
}

/// A harness in which the partition is being reassigned from 1, 2, 3 to 4, no other broker is in the ISR, and broker 1
/// is fenced.
fn moving(unclean_elections: bool) -> Harness {
    let mut genesis = Genesis::default();
    genesis.settings.unclean_leader_election_enable = unclean_elections;
    let mut harness = Harness::of(genesis);
    let list = |brokers: &[u16]| Some(NodeList::brokers(brokers));
    let begin = PartitionChange {
        replicas: list(&[4, 1, 2, 3]),
        adding: list(&[4]),
        removing: list(&[1, 2, 3]),
        leader: Some(None),
        elr: list(&[2]),
        ..isr(&[])
    };
    assert_eq!(harness.change(begin), Vec::<&str>::new());
    let broker_epoch = harness.broker(1).broker_epoch().expect("registered");
    let fenced = Some(true);
    let in_controlled_shutdown = false;
    harness.commit(MetadataRecord::BrokerRegistrationChange {
        broker: broker(1),
        broker_epoch,
        fenced,
        in_controlled_shutdown,
    });
    harness
}

fn back(in_sync: &[u16], replicas: &[u16]) -> PartitionChange {
    let adding = Some(NodeList::EMPTY);
    let removing = Some(NodeList::EMPTY);
    PartitionChange { replicas: Some(NodeList::brokers(replicas)), adding, removing, ..isr(in_sync) }
}

/// Source: `PartitionReassignmentRevert`, `ReplicationControlManager.cancelPartitionReassignment`.
#[test]
fn p5_lets_a_cancelled_reassignment_revert_to_a_fenced_first_replica() {
    let mut harness = moving(true);
    assert_eq!(harness.change(back(&[1], &[1, 2, 3])), Vec::<&str>::new());
    let stays = PartitionChange { elr: Some(NodeList::EMPTY), ..PartitionChange::default() };
    assert_eq!(harness.change(stays), Vec::<&str>::new());
}

/// Source: as above: this applies only to the first of the old replicas, only if unclean elections are enabled, and
/// only when a reassignment is cancelled.
#[test]
fn p5_detects_a_fenced_broker_that_no_cancelled_reassignment_explains() {
    assert!(moving(false).change(back(&[1], &[1, 2, 3])).contains(&"P5"), "no unclean elections");
    assert!(moving(true).change(back(&[1], &[2, 1, 3])).contains(&"P5"), "other replicas");
    assert!(
        moving(true).change(back(&[1, 2], &[1, 2, 3])).contains(&"P5"),
        "the elected replica is not alone in the ISR"
    );
    assert!(moving(true).change(isr(&[1])).contains(&"P5"), "the reassignment is still in progress");
}

/// Source: `ReplicationControlManager.handleBrokerFenced`: a broker leaves the ISR before it is fenced, even if the
/// partition has no leader. Only a cancelled reassignment leaves it in the ISR.
#[test]
fn p5_lets_the_last_member_of_a_leaderless_isr_stay_when_fenced() {
    let mut harness = Harness::new();
    let leaderless = PartitionChange { leader: Some(None), ..isr(&[1]) };
    assert_eq!(harness.change(leaderless), Vec::<&str>::new());
    let broker_epoch = harness.broker(1).broker_epoch().expect("registered");
    let fenced = Some(true);
    let in_controlled_shutdown = false;
    harness.commit(MetadataRecord::BrokerRegistrationChange {
        broker: broker(1),
        broker_epoch,
        fenced,
        in_controlled_shutdown,
    });
    let stays = PartitionChange { elr: Some(NodeList::EMPTY), ..PartitionChange::default() };
    assert_eq!(harness.change(stays), ["P5"]);
}

/// Source: KIP-497.
#[test]
fn p6_detects_a_leader_whose_isr_differs_from_the_controllers() {
    let mut harness = Harness::new();
    harness.leader().isr = IsrState::Committed { isr: NodeList::brokers(&[1, 2]) };
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"P6"), "{broken:?}");
}

/// Source: PartitionTest, SingleInFlightAlterIsr.
#[test]
fn p7_detects_a_second_proposal_while_the_first_is_pending() {
    let mut harness = Harness::new();
    let isr = NodeList::brokers(&[1, 2, 3]);
    harness.leader().isr = IsrState::PendingShrink { isr, out: NodeList::brokers(&[2]) };
    assert!(harness.look(broker(1), vec![]).is_empty());
    harness.leader().isr = IsrState::PendingShrink { isr, out: NodeList::brokers(&[3]) };
    assert_eq!(harness.look(broker(1), vec![]), ["P7"]);
}

/// Source: v3.5 TLA+, ValidFetcherState.
#[test]
fn p8_detects_a_leader_that_still_fetches() {
    let mut harness = Harness::new();
    let role = Role::Leader(harness.leader().clone());
    let copy = harness.copy(2);
    copy.role = role;
    copy.leader_epoch = LeaderEpoch(1);
    let broken = harness.look(broker(2), vec![]);
    assert!(broken.contains(&"P8"), "{broken:?}");
}

/// Source: v3.5 TLA+, ValidFetcherState.
#[test]
fn p8_detects_a_follower_without_a_fetcher() {
    let mut harness = Harness::new();
    let copy = harness.copy(2);
    copy.leader_epoch = LeaderEpoch(1);
    let Role::Follower(following) = &mut copy.role else { panic!("broker 2 follows") };
    following.leader = Some(broker(3));
    assert_eq!(harness.look(broker(2), vec![]), ["P8"]);
}

/// Source: KIP-631.
#[test]
fn p9_detects_a_new_incarnation_with_an_old_broker_epoch() {
    let incarnation = Incarnation(9);
    let broker_epoch = BrokerEpoch(1);
    let record = MetadataRecord::RegisterBroker {
        broker: broker(1),
        incarnation,
        broker_epoch,
        fenced: true,
        rack: None,
        directory: Default::default(),
    };
    assert_eq!(Harness::new().commit(record), ["P9"]);
}

/// The leader advances its high watermark past a record that no other replica has.
fn hasty(harness: &mut Harness) -> Vec<&'static str> {
    let offset = harness.append(1, 0);
    harness.copy(1).hw = offset.next();
    harness.look(broker(1), vec![])
}

/// Source: Kip320.tla, WeakIsr and StrongIsr; Partition.maybeIncrementLeaderHW; KIP-966.
#[test]
fn s1_s2_s7_s15_detect_a_premature_commit() {
    assert_eq!(hasty(&mut Harness::new()), ["S7", "S15", "S1", "S2"]);
}

/// Source: Kip320.tla, WeakIsr: the followers report a record that they do not have.
#[test]
fn s1_detects_a_follower_that_misreports_its_log_end() {
    let mut harness = Harness::new();
    let end = harness.log(1).leo().next();
    for follower in &mut harness.leader().followers {
        follower.leo = Some(end);
    }
    let broken = hasty(&mut harness);
    assert!(!broken.contains(&"S7") && broken.contains(&"S1"), "{broken:?}");
}

/// Source: KIP-966: strict min ISR.
#[test]
fn s7_detects_a_commit_below_min_insync_replicas() {
    let mut harness = Harness::new();
    harness.leader().isr = IsrState::Committed { isr: NodeList::brokers(&[1]) };
    assert!(hasty(&mut harness).contains(&"S7"));
}

/// Source: KIP-320: a position reported by a fetch in another leader epoch does not count.
#[test]
fn s7_detects_a_commit_based_on_a_fetch_from_another_epoch() {
    let mut harness = Harness::new();
    for follower in &mut harness.leader().followers {
        follower.leader_epoch = LeaderEpoch(7);
    }
    harness.append(1, 0);
    assert_eq!(harness.look(broker(1), vec![]), ["S7"]);
}

/// Source: KAFKA-14704: the follower adopted the high watermark and then truncated its log below it.
#[test]
fn s3_detects_a_record_that_was_exposed_and_then_truncated() {
    let mut harness = Harness::new();
    let to = harness.log(3).leo();
    let from = harness.append(3, 0).next();
    harness.look(broker(3), vec![]);
    harness.log(3).truncate_to(to);
    let cut = Note::LogTruncated { partition: ORDERS, from, to, leader_epoch: LeaderEpoch(0), hw: from };
    assert_eq!(harness.look(broker(3), vec![cut]), ["S3"]);
}

/// Source: kip-966 TLA+, LogMatching.
#[test]
fn s3_detects_a_replica_that_diverges_below_its_high_watermark() {
    let mut harness = Harness::new();
    let leo = harness.log(3).leo();
    harness.log(3).truncate_to(Offset(leo.0 - 1));
    harness.append(3, 0);
    let broken = harness.look(broker(3), vec![]);
    assert!(broken.contains(&"S3") && broken.contains(&"L4"), "{broken:?}");
}

/// Source: kip-966 TLA+, LeaderCandidateCompleteness.
#[test]
fn s4_detects_a_candidate_that_lacks_a_committed_record() {
    let mut harness = Harness::new();
    assert_eq!(harness.change(isr(&[1, 2])), Vec::<&str>::new());
    harness.append(1, 0);
    let offset = harness.append(2, 0);
    harness.copy(1).hw = offset.next();
    harness.look(broker(1), vec![]);
    let broken = harness.change(isr(&[1, 2, 3]));
    assert!(broken.contains(&"S4"), "{broken:?}");
}

/// The controller elects broker 2, which starts leading with an empty log.
fn empty_leader(harness: &mut Harness) -> Vec<&'static str> {
    let elected = PartitionChange { leader: Some(Some(broker(2))), ..PartitionChange::default() };
    assert_eq!(harness.change(elected), Vec::<&str>::new());
    let role = Role::Leader(harness.leader().clone());
    harness.broker(2).replicas.disk.replicas.insert(ORDERS, Default::default());
    let copy = harness.copy(2);
    copy.role = role;
    copy.leader_epoch = LeaderEpoch(1);
    copy.hw = Offset(0);
    harness.look(broker(2), vec![])
}

/// Source: kip-966 TLA+, LeaderCompleteness; v3.5 TLA+, ConsistentRead; Jepsen, lost-write.
#[test]
fn s5_s13_c1_detect_a_new_leader_with_an_empty_log() {
    let broken = empty_leader(&mut Harness::new());
    for id in ["S5", "S13", "C1"] {
        assert!(broken.contains(&id), "{id} in {broken:?}");
    }
}

/// Source: KIP-497, ReplicationQuorumSuperset.
#[test]
fn s6_detects_a_leader_that_does_not_wait_for_an_isr_member() {
    let mut harness = Harness::new();
    let leader = harness.leader();
    leader.isr = IsrState::Committed { isr: NodeList::brokers(&[1, 2]) };
    for follower in leader.followers.iter_mut().filter(|follower| follower.id == broker(3)) {
        follower.leo = Some(Offset(0));
        follower.last_caught_up = None;
    }
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"S6"), "{broken:?}");
}

/// Source: KIP-320.
#[test]
fn s8_detects_a_proposal_to_add_a_lagging_replica() {
    let mut harness = Harness::new();
    assert_eq!(harness.change(isr(&[1, 2])), Vec::<&str>::new());
    let leader = harness.leader();
    leader.isr = IsrState::PendingExpand { isr: NodeList::brokers(&[1, 2]), joining: broker(3) };
    for follower in leader.followers.iter_mut().filter(|follower| follower.id == broker(3)) {
        follower.leo = Some(Offset(0));
    }
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"S8"), "{broken:?}");
}

/// Source: KIP-320.
#[test]
fn s8_detects_a_proposal_to_add_a_replica_that_fetched_in_another_epoch() {
    let mut harness = Harness::new();
    assert_eq!(harness.change(isr(&[1, 2])), Vec::<&str>::new());
    let leader = harness.leader();
    leader.isr = IsrState::PendingExpand { isr: NodeList::brokers(&[1, 2]), joining: broker(3) };
    for follower in leader.followers.iter_mut().filter(|follower| follower.id == broker(3)) {
        follower.leader_epoch = LeaderEpoch(7);
    }
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"S8"), "{broken:?}");
}

/// Source: KIP-841.
#[test]
fn s8_detects_a_fenced_broker_joining_the_isr() {
    let mut harness = Harness::without_elr();
    assert_eq!(harness.change(isr(&[1, 2])), Vec::<&str>::new());
    let broker_epoch = harness.broker(3).broker_epoch().expect("registered");
    let fenced = MetadataRecord::BrokerRegistrationChange {
        broker: broker(3),
        broker_epoch,
        fenced: Some(true),
        in_controlled_shutdown: false,
    };
    let others = harness.commit(fenced);
    assert_eq!(others, Vec::<&str>::new());
    assert_eq!(harness.change(isr(&[1, 2, 3])), ["S8"]);
}

/// Source: KIP-101, KIP-279.
#[test]
fn s10_detects_truncation_of_a_committed_record() {
    let mut harness = Harness::new();
    let leo = harness.log(3).leo();
    let to = Offset(leo.0 - 2);
    harness.log(3).truncate_to(to);
    harness.copy(3).hw = to;
    assert_eq!(harness.look(broker(3), vec![]), ["S10"]);
}

/// A harness in which every replica has written a record in leader epoch 0 that broker 1 commits in leader epoch 1.
fn committed_an_epoch_later() -> Harness {
    let mut harness = Harness::new();
    for number in [1, 2, 3] {
        harness.append(number, 777);
        assert_eq!(harness.look(broker(number), vec![]), Vec::<&str>::new());
    }
    let elected = PartitionChange { leader: Some(Some(broker(1))), ..isr(&[1, 2]) };
    assert_eq!(harness.change(elected), Vec::<&str>::new());
    for follower in &mut harness.leader().followers {
        follower.leader_epoch = LeaderEpoch(1);
    }
    let leo = harness.log(1).leo();
    harness.log(1).epochs.assign(LeaderEpoch(1), leo);
    harness.leader().epoch_start = leo;
    let copy = harness.copy(1);
    copy.leader_epoch = LeaderEpoch(1);
    copy.hw = leo;
    assert_eq!(harness.look(broker(1), vec![]), Vec::<&str>::new());
    let last = Offset(leo.0 - 1);
    harness.log(3).truncate_to(last);
    harness
}

/// Source: `Partition.readRecords`: a follower in an older leader epoch can fetch only from the leader of that epoch,
/// which may lack records that a later leader commits.
#[test]
fn s10_exempts_a_replica_that_has_not_seen_the_committing_epoch() {
    let mut harness = committed_an_epoch_later();
    assert_eq!(harness.look(broker(3), vec![]), Vec::<&str>::new());
}

/// Source: Kip320.tla, StrongIsr: an ISR member must still have every committed record.
#[test]
fn s10_applies_to_an_isr_member_regardless_of_its_epoch() {
    let mut harness = committed_an_epoch_later();
    assert_eq!(harness.change(isr(&[1, 2, 3])), ["S4"]);
    assert_eq!(harness.look(broker(3), vec![]), ["S10"]);
}

/// Source: KIP-320: a leader has every record committed up to its own leader epoch, and its followers may be outside
/// the ISR.
#[test]
fn s10_detects_truncation_of_records_committed_in_the_replicas_own_epoch() {
    let mut harness = committed_an_epoch_later();
    harness.copy(3).leader_epoch = LeaderEpoch(1);
    assert_eq!(harness.look(broker(3), vec![]), ["S10"]);
}

/// Source: KIP-207.
#[test]
fn s14_detects_a_decreasing_high_watermark() {
    let mut harness = Harness::new();
    harness.copy(1).hw = Offset(1);
    assert_eq!(harness.look(broker(1), vec![]), ["S14"]);
}

/// Source: KIP-704.
#[test]
fn s16_detects_an_unmarked_unclean_election() {
    let mut harness = Harness::new();
    assert_eq!(harness.change(isr(&[1, 2])), Vec::<&str>::new());
    let elected = PartitionChange { leader: Some(Some(broker(3))), ..isr(&[1, 2, 3]) };
    let broken = harness.change(elected);
    assert!(broken.contains(&"S16"), "{broken:?}");
}

/// Source: KIP-966: the invariant does not apply without eligible leader replicas.
#[test]
fn s9_does_not_apply_without_eligible_leader_replicas() {
    let harness = Harness::without_elr();
    assert_eq!(
        harness.checker.state(InvariantId::S9 as u32),
        Some(State::NotApplicable { why: VoidReason::ElrOff })
    );
}

/// A persistent violation is reported only once.
#[test]
fn a_violation_is_reported_once() {
    let mut harness = Harness::new();
    hasty(&mut harness);
    let before = harness.checker.broken_count();
    assert_eq!(hasty(&mut harness), Vec::<&str>::new());
    assert_eq!(harness.checker.broken_count(), before);
    assert!(matches!(
        harness.checker.state(InvariantId::S7 as u32),
        Some(State::Broken { partition: Some(ORDERS), .. })
    ));
    let quiet = harness.look(broker(1), vec![Note::BrokerStopped]);
    assert_eq!(quiet, Vec::<&str>::new());
}

/// Source: ValidControllerIsrAndElr: the ISR and the ELR are disjoint and contain no duplicates.
#[test]
fn p2_detects_a_replica_in_both_the_isr_and_the_elr() {
    let elr = Some(NodeList::brokers(&[2]));
    let broken = Harness::new().change(PartitionChange { elr, ..isr(&[1, 2]) });
    assert!(broken.contains(&"P2"), "{broken:?}");
}

/// Source: KIP-497: a leader receives partition epochs from the controller and never creates them.
#[test]
fn p6_detects_a_partition_epoch_that_the_controller_never_wrote() {
    let mut harness = Harness::new();
    let known = harness.copy(1).partition_epoch;
    harness.copy(1).partition_epoch = known.next();
    assert_eq!(harness.look(broker(1), vec![]), ["P6"]);
}

/// Source: ClusterControlManager: the broker epoch is the offset of the registration.
#[test]
fn p9_detects_a_broker_epoch_beyond_the_metadata_log() {
    let incarnation = Incarnation(9);
    let broker_epoch = BrokerEpoch(1_000_000);
    let record = MetadataRecord::RegisterBroker {
        broker: broker(1),
        incarnation,
        broker_epoch,
        fenced: true,
        rack: None,
        directory: Default::default(),
    };
    assert_eq!(Harness::new().commit(record), ["P9"]);
}

/// Source: KAFKA-7128: a follower must reach the start of the leader epoch; reaching a stale high watermark is not
/// enough.
#[test]
fn s8_detects_a_proposal_to_add_a_replica_that_is_behind_the_epoch_start() {
    let mut harness = Harness::new();
    assert_eq!(harness.change(isr(&[1, 2])), Vec::<&str>::new());
    let end = harness.log(1).leo();
    let leader = harness.leader();
    leader.isr = IsrState::PendingExpand { isr: NodeList::brokers(&[1, 2]), joining: broker(3) };
    leader.epoch_start = end.plus(3);
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"S8"), "{broken:?}");
}

/// Source: KIP-841: a broker in controlled shutdown cannot join either.
#[test]
fn s8_detects_a_stopping_broker_joining_the_isr() {
    let mut harness = Harness::without_elr();
    assert_eq!(harness.change(isr(&[1, 2])), Vec::<&str>::new());
    let broker_epoch = harness.broker(3).broker_epoch().expect("registered");
    let stopping = MetadataRecord::BrokerRegistrationChange {
        broker: broker(3),
        broker_epoch,
        fenced: None,
        in_controlled_shutdown: true,
    };
    assert_eq!(harness.commit(stopping), Vec::<&str>::new());
    assert_eq!(harness.change(isr(&[1, 2, 3])), ["S8"]);
}
