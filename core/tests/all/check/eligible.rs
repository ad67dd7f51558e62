//! S4, S6, S9, S11, S15 and S17 with eligible leader replicas, lost disks and reassignments.

use super::harness::{Harness, ORDERS, broker};
use kraftscope_core::check::{InvariantId, State, VoidReason};
use kraftscope_core::id::{BrokerEpoch, Incarnation, NodeList, Offset, TopicPartition};
use kraftscope_core::record::{LeaderRecoveryState, MetadataRecord, PartitionChange};
use kraftscope_core::replication::IsrState;
use kraftscope_core::world::genesis::Genesis;

const NOTHING: [&str; 0] = [];

fn isr(brokers: &[u16]) -> PartitionChange {
    PartitionChange { isr: Some(NodeList::brokers(brokers)), ..PartitionChange::default() }
}

/// Broker 1 is the only ISR member; the others are in the ELR.
fn alone() -> PartitionChange {
    PartitionChange { elr: Some(NodeList::brokers(&[2, 3])), ..isr(&[1]) }
}

fn state(harness: &Harness, rule: InvariantId) -> State {
    harness.checker.state(rule as u32).expect("the invariant is in the table")
}

/// Registers a new incarnation of broker 3 without removing the old one from any replica set.
fn register_again(harness: &mut Harness) -> Vec<&'static str> {
    let incarnation = Incarnation(99);
    let broker_epoch = BrokerEpoch(harness.checker_end());
    harness.commit(MetadataRecord::RegisterBroker {
        broker: broker(3),
        incarnation,
        broker_epoch,
        fenced: true,
        rack: None,
        directory: Default::default(),
    })
}

/// Source: KIP-966: a replica that left an ISR below the minimum still has every committed record.
#[test]
fn an_eligible_replica_with_every_committed_record_is_valid() {
    assert_eq!(Harness::new().change(alone()), NOTHING);
}

/// Source: kip-966 TLA+, LeaderCandidateCompleteness.
#[test]
fn s4_detects_an_eligible_replica_that_lacks_a_committed_record() {
    let mut harness = Harness::new();
    harness.log(3).truncate_to(Offset(1));
    assert_eq!(harness.change(alone()), ["S4"]);
}

/// Source: kip-966 TLA+, ReplicationQuorumSuperset.
#[test]
fn s6_detects_a_leader_that_can_commit_without_an_eligible_replica() {
    let mut harness = Harness::new();
    assert_eq!(harness.change(alone()), NOTHING);
    let leader = harness.leader();
    for follower in &mut leader.followers {
        follower.leo = Some(Offset(0));
        follower.last_caught_up = None;
    }
    leader.isr = IsrState::Committed { isr: NodeList::brokers(&[1, 2]) };
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"S6"), "{broken:?}");
}

/// Source: `ReplicationControlManager.handleBrokerUnfenced`: a broker that is shutting down can be elected only by the
/// decision that unfences it. It cannot join through an ISR change.
#[test]
fn s8_detects_a_stopping_broker_that_is_elected_or_joins_the_isr() {
    let leave = |harness: &mut Harness| {
        let nobody =
            PartitionChange { leader: Some(None), elr: Some(NodeList::brokers(&[1, 2, 3])), ..isr(&[]) };
        assert_eq!(harness.change(nobody), NOTHING);
        let broker_epoch = harness.broker(3).broker_epoch().expect("registered");
        let fenced = None;
        let in_controlled_shutdown = true;
        harness.commit(MetadataRecord::BrokerRegistrationChange {
            broker: broker(3),
            broker_epoch,
            fenced,
            in_controlled_shutdown,
        })
    };
    let elected = |leader: u16, eligible: &[u16], brokers: &[u16]| PartitionChange {
        leader: Some(Some(broker(leader))),
        elr: Some(NodeList::brokers(eligible)),
        ..isr(brokers)
    };
    let mut harness = Harness::new();
    assert_eq!(leave(&mut harness), NOTHING);
    assert_eq!(harness.change(elected(3, &[1, 2], &[3])), ["S8"]);
    let mut harness = Harness::new();
    assert_eq!(leave(&mut harness), NOTHING);
    assert_eq!(harness.change(elected(1, &[], &[1, 3])), ["S8"]);
}

/// Source: KIP-966, PreviousBrokerEpoch.
#[test]
fn s9_detects_a_broker_that_returns_without_its_records_and_stays_in_the_isr() {
    let mut harness = Harness::new();
    assert_eq!(harness.power_loss(3, 1), NOTHING);
    assert_eq!(register_again(&mut harness), ["S9"]);
}

/// Source: KIP-966: the broker cannot be elected until it registers again.
#[test]
fn s9_allows_an_eligible_replica_that_lost_records_while_it_is_down() {
    let mut harness = Harness::new();
    assert_eq!(harness.power_loss(3, 1), NOTHING);
    assert_eq!(harness.change(alone()), NOTHING);
    assert_eq!(harness.change(PartitionChange { elr: Some(NodeList::brokers(&[2])), ..isr(&[1]) }), NOTHING);
    assert_eq!(register_again(&mut harness), NOTHING);
    assert_eq!(harness.change(alone()), ["S9"]);
}

/// Nothing is committed. Broker 3 loses the only record, leaves the ISR, and registers again with an empty log.
fn back_with_an_empty_log() -> Harness {
    let mut harness = Harness::of(Genesis { producers: vec![], ..Genesis::default() });
    for number in [1, 3] {
        let _ = harness.append(number, 0);
        assert_eq!(harness.look(broker(number), vec![]), NOTHING);
    }
    assert_eq!(harness.power_loss(3, 1), NOTHING);
    assert_eq!(harness.change(isr(&[1, 2])), NOTHING);
    assert_eq!(register_again(&mut harness), NOTHING);
    let broker_epoch = BrokerEpoch(harness.checker_end() - 1);
    let fenced = Some(false);
    let in_controlled_shutdown = false;
    let unfenced = MetadataRecord::BrokerRegistrationChange {
        broker: broker(3),
        broker_epoch,
        fenced,
        in_controlled_shutdown,
    };
    assert_eq!(harness.commit(unfenced), NOTHING);
    harness
}

/// Source: KIP-903: the controller rejects an outdated proposal, unless it has no broker epoch.
#[test]
fn s9_detects_an_outdated_proposal_even_if_the_replica_has_every_committed_record() {
    assert_eq!(back_with_an_empty_log().change(isr(&[1, 2, 3])), ["S9"]);
}

/// Broker 3 has its disk replaced once more. The leader adds it to the ISR because of a fetch at offset `fetched`.
/// Returns the violated invariants.
fn joins_without_a_disk(fetched: u64) -> Vec<&'static str> {
    let mut harness = back_with_an_empty_log();
    harness.world.slot_mut(broker(3)).expect("a broker").disk.replicas.replicas.remove(&ORDERS);
    assert_eq!(harness.look(broker(3), vec![]), NOTHING);
    harness.copy(1).partition_epoch = harness.copy(1).partition_epoch.next();
    let leader = harness.leader();
    for follower in leader.followers.iter_mut().filter(|follower| follower.id == broker(3)) {
        follower.leo = Some(Offset(fetched));
    }
    leader.isr = IsrState::PendingExpand { isr: NodeList::brokers(&[1, 2]), joining: broker(3) };
    assert_eq!(harness.look(broker(1), vec![]), NOTHING);
    harness.change(isr(&[1, 2, 3]))
}

/// Source: KIP-903: the controller compares broker epochs, and detects a dead process only by its missing heartbeats.
/// The leader's assumption also holds for an empty log.
#[test]
fn s9_lets_a_replica_that_had_fetched_nothing_join_after_losing_its_disk() {
    assert_eq!(joins_without_a_disk(0), NOTHING);
    assert_eq!(joins_without_a_disk(1), ["S9"]);
}

/// Source: kip-966 TLA+, NoGlobalDataLoss: min.insync.replicas=2 tolerates one lost disk.
#[test]
fn s11_detects_an_acknowledged_record_that_no_replica_has() {
    let mut harness = Harness::new();
    for number in [2, 3] {
        harness.log(number).truncate_to(Offset(1));
    }
    assert_eq!(harness.power_loss(1, 1), ["S11"]);
}

/// Source: KIP-966: the minimum is two, and two disks are lost.
#[test]
fn s11_is_void_when_too_many_replicas_lost_records() {
    let mut harness = Harness::new();
    for number in [1, 2, 3] {
        assert_eq!(harness.power_loss(number, 1), NOTHING);
    }
    let losses: Vec<_> = harness.checker.losses().collect();
    assert!(matches!(losses[..], [(ORDERS, VoidReason::TooManyLosses { .. })]), "{losses:?}");
}

/// Source: KIP-455: the controller does not know yet that the only remaining replica lost its disk.
#[test]
fn s11_is_void_when_a_reassignment_leaves_only_a_replica_that_lost_records() {
    let mut harness = Harness::new();
    assert_eq!(harness.power_loss(3, 1), NOTHING);
    let moved = PartitionChange {
        replicas: Some(NodeList::brokers(&[3])),
        leader: Some(Some(broker(3))),
        ..isr(&[3])
    };
    harness.change(moved);
    let losses: Vec<_> = harness.checker.losses().collect();
    assert!(matches!(losses[..], [(ORDERS, VoidReason::TooManyLosses { .. })]), "{losses:?}");
}

/// Source: KIP-704; a zombie of the old epoch may commit while the new leader makes its followers truncate.
#[test]
fn s15_is_void_after_an_unclean_election() {
    let mut harness = Harness::new();
    assert_eq!(harness.change(alone()), NOTHING);
    let elected = PartitionChange {
        leader: Some(Some(broker(3))),
        recovery: Some(LeaderRecoveryState::Recovering),
        elr: Some(NodeList::EMPTY),
        ..isr(&[3])
    };
    assert_eq!(harness.change(PartitionChange { elr: Some(NodeList::EMPTY), ..isr(&[1]) }), NOTHING);
    assert_eq!(harness.change(elected), NOTHING);
    let offset = harness.append(1, 0);
    harness.copy(1).hw = offset.next();
    assert!(!harness.look(broker(1), vec![]).contains(&"S15"));
}

/// Source: KIP-966, before 3.7.
#[test]
fn s15_is_void_if_the_high_watermark_ignores_min_isr() {
    let harness = Harness::with(|features| features.strict_min_isr = false);
    assert_eq!(
        state(&harness, InvariantId::S15),
        State::NotApplicable { why: VoidReason::MinIsrNotEnforced }
    );
}

/// Source: ReplicationControlManager.changePartitionReassignment: a second reassignment replaces the first and drops
/// the replicas that were still being added.
#[test]
fn s17_lets_a_second_reassignment_drop_replicas_that_were_being_added() {
    let mut harness = Harness::new();
    let set = |brokers: &[u16]| Some(NodeList::brokers(brokers));
    let adding =
        PartitionChange { replicas: set(&[4, 1, 2, 3]), adding: set(&[4]), ..PartitionChange::default() };
    assert_eq!(harness.change(adding), NOTHING);
    let dropped = PartitionChange { replicas: set(&[1, 2]), adding: set(&[]), ..isr(&[1, 2]) };
    assert_eq!(harness.change(dropped), NOTHING);
}

/// Source: KAFKA-15665.
#[test]
fn s17_detects_a_reassignment_that_shrinks_the_isr_below_the_minimum() {
    let mut harness = Harness::new();
    let replicas = Some(NodeList::brokers(&[1, 2]));
    let leader = Some(Some(broker(1)));
    assert_eq!(harness.change(PartitionChange { replicas, leader, ..isr(&[1]) }), ["S17"]);
}

/// Source: KIP-455.
#[test]
fn s17_detects_a_reassignment_that_completes_without_the_added_replicas() {
    let mut harness = Harness::new();
    let adding = |brokers: &[u16]| Some(NodeList::brokers(brokers));
    assert_eq!(harness.change(PartitionChange { adding: adding(&[3]), ..isr(&[1, 2]) }), NOTHING);
    assert_eq!(harness.change(PartitionChange { adding: adding(&[]), ..Default::default() }), ["S17"]);
}

/// A leaderless partition with an empty ISR, these replicas in the ELR, and a minimum ISR size of one.
fn leaderless(eligible: &[u16]) -> Harness {
    let mut genesis = Genesis::default();
    genesis.settings.min_insync_replicas = 1;
    genesis.topics.iter_mut().for_each(|topic| topic.min_insync_replicas = None);
    let mut harness = Harness::of(genesis);
    let gone = PartitionChange { leader: Some(None), elr: Some(NodeList::brokers(eligible)), ..isr(&[]) };
    assert_eq!(harness.change(gone), NOTHING);
    harness
}

fn elected(in_sync: &[u16], eligible: &[u16]) -> PartitionChange {
    let leader = in_sync.first().map(|&leader| broker(leader));
    PartitionChange { leader: Some(leader), elr: Some(NodeList::brokers(eligible)), ..isr(in_sync) }
}

/// Source: `PartitionChangeBuilder.build`: `maybePopulateTargetElr` runs before `tryElection`, which removes only the
/// new leader from the ELR.
#[test]
fn p4_lets_an_election_from_the_elr_keep_the_other_eligible_replicas() {
    assert_eq!(leaderless(&[1, 2, 3]).change(elected(&[1], &[2, 3])), NOTHING);
}

/// Source: as above; the next change finds the ISR large enough and clears the ELR, including dropped replicas.
#[test]
fn p4_detects_an_elr_that_no_election_explains() {
    let mut harness = leaderless(&[1, 2]);
    assert_eq!(harness.change(elected(&[1], &[2])), NOTHING);
    assert!(
        harness.change(PartitionChange { elr: Some(NodeList::brokers(&[3])), ..isr(&[1]) }).contains(&"P4")
    );
    assert!(
        leaderless(&[1, 2]).change(elected(&[1], &[2, 3])).contains(&"P4"),
        "the replica was not eligible"
    );
    assert!(
        leaderless(&[1, 2, 3]).change(elected(&[1, 2], &[3])).contains(&"P4"),
        "the elected replica is not alone in the ISR"
    );
    assert!(leaderless(&[2]).change(elected(&[1], &[2])).contains(&"P4"), "unclean");
    let dropped = PartitionChange { replicas: Some(NodeList::brokers(&[1, 2])), ..elected(&[1, 2], &[3]) };
    assert!(Harness::new().change(dropped).contains(&"P4"), "the ISR is large enough without an election");
}

/// Source: `PartitionChangeBuilder.maybeUpdateRecordElr`, `maybeUpdateLastKnownLeader`.
#[test]
fn p4_keeps_the_last_known_leader_until_a_leader_is_elected() {
    let elr = Some(NodeList::EMPTY);
    let last_known_elr = Some(NodeList::brokers(&[1]));
    let waits = PartitionChange { elr, last_known_elr, ..isr(&[1]) };
    assert_eq!(leaderless(&[1]).change(waits), NOTHING);
    assert!(
        leaderless(&[1]).change(PartitionChange { last_known_elr, ..elected(&[1], &[]) }).contains(&"P4")
    );
}

/// Source: `PartitionChangeBuilder.maybePopulateTargetElr`: dropped replicas stay in the ELR. The controller computes
/// the minimum from the replicas of partition 0, so another partition may keep an ELR even though it has only one
/// replica.
#[test]
fn a_dropped_replica_that_returns_as_eligible_voids_the_guarantee() {
    let partition = TopicPartition { partition: 1, ..ORDERS };
    let brokers = |numbers: &[u16]| Some(NodeList::brokers(numbers));
    let leader = Some(Some(broker(2)));
    let dropped = PartitionChange { replicas: brokers(&[2]), leader, elr: brokers(&[1, 3]), ..isr(&[2]) };
    let mut harness = Harness::new();
    assert_eq!(harness.commit(MetadataRecord::PartitionChange { partition, change: dropped }), NOTHING);
    assert_eq!(harness.checker.void().count(), 0);
    let back = PartitionChange { replicas: brokers(&[2, 1]), adding: brokers(&[1]), ..Default::default() };
    assert_eq!(harness.commit(MetadataRecord::PartitionChange { partition, change: back }), NOTHING);
    let void: Vec<_> = harness.checker.void().collect();
    assert!(matches!(void[..], [(_, VoidReason::DroppedReplicaEligible { .. })]), "{void:?}");
    let mut mended = Harness::with(|features| features.dropped_replicas_stay_in_elr = false);
    assert!(
        mended.commit(MetadataRecord::PartitionChange { partition, change: dropped }).contains(&"P2"),
        "only replicas are eligible"
    );
}

/// Source: a reassignment removes replicas and deletes their logs, while a leader that has not seen it yet still counts
/// their fetch offsets.
#[test]
fn s1_s15_ignore_the_log_of_a_dropped_replica() {
    let mut harness = Harness::new();
    let replicas = Some(NodeList::brokers(&[1, 2]));
    assert_eq!(harness.change(PartitionChange { replicas, ..isr(&[1, 2]) }), NOTHING);
    harness.append(1, 0);
    let offset = harness.append(2, 0);
    harness.broker(3).replicas.disk.replicas.remove(&ORDERS);
    for follower in &mut harness.leader().followers {
        follower.leo = Some(offset.next());
    }
    harness.copy(1).hw = offset.next();
    assert_eq!(harness.look(broker(1), vec![]), NOTHING);
}

/// Source: PartitionReassignmentRevert: no ISR member is left, so the first replica is used.
#[test]
fn an_unclean_reassignment_revert_voids_the_guarantee() {
    let mut harness = Harness::new();
    let set = |brokers: &[u16]| Some(NodeList::brokers(brokers));
    let moving =
        PartitionChange { replicas: set(&[1, 2, 3]), adding: set(&[1]), removing: set(&[2, 3]), ..isr(&[1]) };
    assert_eq!(harness.change(PartitionChange { elr: set(&[]), ..moving }), NOTHING);
    let back = PartitionChange { replicas: set(&[2, 3]), adding: set(&[]), removing: set(&[]), ..isr(&[2]) };
    harness.change(PartitionChange { leader: Some(None), elr: set(&[]), ..back });
    let void: Vec<_> = harness.checker.void().collect();
    assert!(matches!(void[..], [(ORDERS, VoidReason::UncleanElection { .. })]), "{void:?}");
}
