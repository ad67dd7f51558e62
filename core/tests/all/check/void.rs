//! Cases in which an invariant does not apply, and what the checker reports instead of a violation.

use super::harness::{Harness, ORDERS, broker};
use crate::cluster::{play, settled};
use kraftscope_core::check::{InvariantId, State, VoidReason};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeList, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::record::{MetadataRecord, PartitionChange, TopicConfig};
use kraftscope_core::replication::IsrState;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::genesis::Genesis;

fn played(genesis: Genesis, lines: &[&str]) -> History {
    let mut history = settled(genesis);
    play(&mut history, lines);
    history
}

/// The final state of an invariant and the number of lost acknowledged records.
fn outcome(history: &History, rule: InvariantId) -> (State, u32) {
    let checker = history.sim().checker().expect("checks are on");
    assert_eq!(checker.broken_count(), 0);
    (checker.state(rule as u32).expect("the invariant is in the table"), checker.lost().count() as u32)
}

/// Source: KIP-966 motivation, "last replica standing".
#[test]
fn a_last_in_sync_replica_that_lost_records_voids_the_guarantee() {
    // The page cache is flushed every five seconds, so three seconds of records are lost.
    let lines = [
        "min-isr orders 1",
        "min-isr payments 1",
        "crash broker-1",
        "crash broker-3",
        "run 23s",
        "crash broker-2 unflushed",
        "run 20s",
        "start broker-2",
        "run 20s",
    ];
    let mut genesis = Genesis::default();
    genesis.settings.features.elr = false;
    let history = played(genesis, &lines);
    let (_, lost) = outcome(&history, InvariantId::S5);
    assert!(lost > 0);
    let checker = history.sim().checker().expect("checks are on");
    let voided =
        |why| matches!(why, VoidReason::LeaderLostRecords { leader, .. } if leader == NodeId::broker(2));
    assert!(checker.void().count() > 0 && checker.void().all(|(_, why)| voided(why)));
}

/// Source: KIP-106, unclean.leader.election.enable.
#[test]
fn an_unclean_election_voids_the_guarantee() {
    let lines = [
        "crash broker-3",
        "run 20s",
        "crash broker-1",
        "crash broker-2",
        "run 20s",
        "unclean orders on",
        "unclean payments on",
        "start broker-3",
        "run 10s",
    ];
    let history = played(Genesis::default(), &lines);
    let (state, lost) = outcome(&history, InvariantId::C1);
    assert!(matches!(
        state,
        State::NotApplicable { why: VoidReason::UncleanElection { leader, .. } } if leader == NodeId::broker(3)
    ));
    assert!(lost > 0);
}

/// Source: `PartitionChangeBuilder.isValidNewLeader`, which elects from the ISR of the same record.
#[test]
fn a_leader_that_joins_the_isr_as_its_reassignment_completes_is_clean() {
    let run = "topic orders replicas 1 first-broker 1\nproducer topics orders interval 100ms\n----\n\
               until acked >= 5\nreassign orders-0 2\nuntil leader orders-0 = broker-2\nrun 2s\n";
    for cluster in ["", "release 3.3\n", "release 3.9\n", "mode zookeeper\n"] {
        let history = History::from_text(&format!("{cluster}{run}")).expect("a run");
        let checker = history.sim().checker().expect("checks are on");
        assert_eq!(checker.void().count(), 0, "{cluster}");
        assert_eq!(checker.broken_count(), 0, "{cluster}");
    }
}

/// Source: the documentation of `acks`.
#[test]
fn with_acks_1_a_lost_record_is_counted_but_violates_no_invariant() {
    let mut genesis = Genesis::default();
    genesis.producers[0].acks = Some(kraftscope_core::config::Acks::One);
    let history = played(
        genesis,
        &[
            "isolate broker-1",
            "rejoin broker-1",
            "pause broker-2",
            "pause broker-3",
            "run 2s",
            "crash broker-1",
            "resume broker-2",
            "resume broker-3",
            "run 20s",
        ],
    );
    let (state, lost) = outcome(&history, InvariantId::C1);
    assert_eq!(state, State::NotApplicable { why: VoidReason::NoAcksAll });
    assert!(lost > 0);
}

/// All replicas have an uncommitted record. Broker 3 loses it, and the controller, unaware of the loss, elects
/// broker 3. The old leader has not heard of the election and commits the record.
fn commits_with_who_lost_it(harness: &mut Harness) -> (Vec<&'static str>, Vec<VoidReason>) {
    let mut end = Offset(0);
    for number in [1, 2, 3] {
        end = harness.append(number, 0).next();
    }
    for follower in &mut harness.leader().followers {
        follower.leo = Some(end);
    }
    let mut broken: Vec<_> =
        [1, 2, 3].into_iter().flat_map(|number| harness.look(broker(number), vec![])).collect();
    broken.extend(harness.power_loss(3, 1));
    let elr = harness.world.genesis.settings.features.elr.then(|| NodeList::brokers(&[1]));
    let isr = Some(NodeList::brokers(&[3]));
    let leader = Some(Some(broker(3)));
    broken.extend(harness.change(PartitionChange { leader, isr, elr, ..PartitionChange::default() }));
    assert_eq!(harness.checker.void().count(), 0, "no committed record is missing");
    harness.copy(1).hw = end;
    broken.extend(harness.look(broker(1), vec![]));
    (broken, harness.checker.void().map(|(_, why)| why).collect())
}

/// Source: KIP-966: a broker that returns from an unclean shutdown is removed from the ISR, and the ELR has the record.
#[test]
fn with_elr_the_old_leader_may_count_a_replica_whose_loss_is_not_yet_known() {
    assert_eq!(commits_with_who_lost_it(&mut Harness::new()), (vec![], vec![]));
}

/// Source: KIP-966, motivation: before this KIP, nothing checked whether a replica had lost its disk.
#[test]
fn without_elr_electing_a_replica_that_lost_records_voids_the_old_leaders_commits() {
    let (broken, void) = commits_with_who_lost_it(&mut Harness::without_elr());
    assert_eq!(broken, Vec::<&str>::new());
    assert!(
        matches!(void[..], [VoidReason::LeaderLostRecords { leader, .. }] if leader == broker(3)),
        "{void:?}"
    );
}

/// Source: KIP-101: a power loss on one replica loses no data while others are in sync.
#[test]
fn a_power_loss_on_one_leader_does_not_void_the_guarantee() {
    let history =
        played(Genesis::default(), &["crash broker-1 unflushed", "run 3s", "start broker-1", "run 60s"]);
    let (state, lost) = outcome(&history, InvariantId::S5);
    assert!(matches!(state, State::Holds { checked } if checked > 0));
    assert_eq!(lost, 0);
}

/// The leader proposes adding broker 3 to the ISR and is rejected; it may propose the change again and wait. The
/// controller then adds broker 3. Returns the reasons why the invariant is void.
fn accepted_after_refusals(harness: &mut Harness, waits: bool) -> Vec<VoidReason> {
    let change =
        |brokers: &[u16]| PartitionChange { isr: Some(NodeList::brokers(brokers)), ..Default::default() };
    assert!(harness.change(change(&[1, 2])).is_empty());
    let isr = NodeList::brokers(&[1, 2]);
    harness.copy(1).partition_epoch = harness.copy(1).partition_epoch.next();
    harness.leader().isr = IsrState::Committed { isr };
    assert!(harness.look(broker(1), vec![]).is_empty());
    let proposed = IsrState::PendingExpand { isr, joining: broker(3) };
    harness.leader().isr = proposed;
    assert!(harness.look(broker(1), vec![]).is_empty());
    let refused = Note::IsrChangeRejected { partition: ORDERS, error: ErrorCode::IneligibleReplica };
    harness.leader().isr = IsrState::Committed { isr };
    assert!(harness.look(broker(1), vec![refused]).is_empty());
    if waits {
        harness.leader().isr = proposed;
        assert!(harness.look(broker(1), vec![]).is_empty());
    }
    assert!(harness.change(change(&[1, 2, 3])).is_empty());
    harness.checker.void().map(|(_, why)| why).collect()
}

/// Source: Partition.handleAlterPartitionError: INELIGIBLE_REPLICA means that the request was not applied, and no other
/// controller may apply it. If the network duplicates messages, the same controller can.
#[test]
fn accepting_a_rejected_proposal_voids_the_guarantee_only_if_messages_are_duplicated() {
    assert_eq!(accepted_after_refusals(&mut Harness::new(), false), []);
    let mut harness = Harness::new();
    harness.double_a_message();
    let void = accepted_after_refusals(&mut harness, false);
    assert!(matches!(void[..], [VoidReason::ForgottenProposal { .. }]), "{void:?}");
    let mut harness = Harness::new();
    harness.double_a_message();
    assert_eq!(
        accepted_after_refusals(&mut harness, true),
        [],
        "the proposal was repeated, so the leader waits for it"
    );
}

/// Source: Partition.updateAssignmentAndIsr: a registration with the same partition epoch replaces a pending change
/// while the request is still in flight. The leader has not waited for the replica that joined.
#[test]
fn accepting_a_proposal_that_its_leader_forgot_voids_the_guarantee() {
    let change =
        |brokers: &[u16]| PartitionChange { isr: Some(NodeList::brokers(brokers)), ..Default::default() };
    let mut harness = Harness::new();
    assert!(harness.change(change(&[1, 2])).is_empty());
    let isr = NodeList::brokers(&[1, 2]);
    harness.copy(1).partition_epoch = harness.copy(1).partition_epoch.next();
    harness.leader().isr = IsrState::Committed { isr };
    assert!(harness.look(broker(1), vec![]).is_empty());
    harness.leader().isr = IsrState::PendingExpand { isr, joining: broker(3) };
    assert!(harness.look(broker(1), vec![]).is_empty());
    harness.leader().isr = IsrState::Committed { isr };
    assert!(harness.look(broker(1), vec![]).is_empty());
    assert_eq!(harness.checker.void().count(), 0);
    assert!(harness.change(change(&[1, 2, 3])).is_empty());
    let voided: Vec<_> = harness.checker.void().collect();
    assert!(matches!(voided[..], [(ORDERS, VoidReason::ForgottenProposal { .. })]), "{voided:?}");
}

/// The controller raises the minimum to `minimum` before broker 3 leaves the ISR, then applies the changes in `then`.
/// The leader, which still uses a minimum of 2, commits without broker 3. Returns the violated invariants and the
/// reasons why others are void.
fn commits_below(minimum: u32, then: &[PartitionChange]) -> (Vec<&'static str>, Vec<VoidReason>) {
    let mut harness = Harness::new();
    let topic = Some(ORDERS.topic);
    let key = TopicConfig::MinInsyncReplicas;
    assert!(harness.commit(MetadataRecord::Config { topic, key, value: minimum.into() }).is_empty());
    let isr = NodeList::brokers(&[1, 2]);
    let elr = NodeList::brokers(if minimum > 2 { &[3] } else { &[] });
    let change = PartitionChange { isr: Some(isr), elr: Some(elr), ..Default::default() };
    assert!(harness.change(change).is_empty());
    harness.copy(1).partition_epoch = harness.copy(1).partition_epoch.next();
    let leader = harness.leader();
    leader.isr = IsrState::Committed { isr };
    for follower in leader.followers.iter_mut().filter(|follower| follower.id == broker(3)) {
        follower.last_caught_up = None;
    }
    assert!(harness.look(broker(1), vec![]).is_empty());
    for change in then {
        assert!(harness.change(*change).is_empty());
    }
    assert_eq!(harness.checker.void().count(), 0);
    let offset = harness.append(1, 0);
    let _ = harness.append(2, 0);
    for follower in harness.leader().followers.iter_mut().filter(|follower| follower.id == broker(2)) {
        follower.leo = Some(offset.next());
    }
    harness.copy(1).hw = offset.next();
    let broken = harness.look(broker(1), vec![]);
    (broken, harness.checker.void().map(|(_, why)| why).collect())
}

/// The partition loses its leader, and then `leader` is elected from the ELR.
fn nobody_and_then(leader: u16, rest: &[u16]) -> [PartitionChange; 2] {
    let lists = |isr: &[u16], elr: &[u16]| (Some(NodeList::brokers(isr)), Some(NodeList::brokers(elr)));
    let (no_isr, all) = lists(&[], &[1, 2, 3]);
    let (isr, elr) = lists(&[leader], rest);
    [
        PartitionChange { leader: Some(None), isr: no_isr, elr: all, ..Default::default() },
        PartitionChange { leader: Some(Some(broker(leader))), isr, elr, ..Default::default() },
    ]
}

/// Source: KAFKA-16540: all brokers must use the same minimum. The controller considers 2 of 3 too few and keeps broker
/// 3 eligible.
#[test]
fn a_commit_by_a_leader_with_a_stale_min_isr_voids_the_guarantee() {
    let (broken, void) = commits_below(3, &[]);
    assert_eq!(broken, [""; 0]);
    assert!(matches!(void[..], [VoidReason::MinIsrUnheardOf { .. }]), "{void:?}");
}

/// Source: as above; `PartitionChangeBuilder.electLeader`: if the ISR is empty, an eligible replica is elected. The old
/// leader has seen neither the new minimum nor the election.
#[test]
fn a_stale_min_isr_voids_the_guarantee_if_a_successor_was_elected_from_the_elr() {
    for rest in [&[1, 2][..], &[1], &[]] {
        let (broken, void) = commits_below(3, &nobody_and_then(3, rest));
        assert_eq!(broken, [""; 0]);
        assert!(matches!(void[..], [VoidReason::MinIsrUnheardOf { .. }]), "{void:?}");
    }
}

/// Source: as above; `PartitionChangeBuilder.triggerLeaderEpochBumpForReplicaReassignmentIfNeeded`: the leader
/// continues in a new epoch. A late AlterPartition response belongs to the epoch that the leader knows
/// (`Partition.handleAlterPartitionUpdate`), so it commits.
#[test]
fn a_stale_min_isr_voids_the_guarantee_if_the_leader_missed_its_own_epoch_bump() {
    let next = PartitionChange { leader: Some(Some(broker(1))), ..Default::default() };
    let (broken, void) = commits_below(3, &[next]);
    assert_eq!(broken, [""; 0]);
    assert!(matches!(void[..], [VoidReason::MinIsrUnheardOf { .. }]), "{void:?}");
}

/// Source: KIP-966: if all nodes use the same minimum, a replica that is elected without the record should not have
/// been eligible.
#[test]
fn a_leader_with_the_current_min_isr_does_not_void_the_guarantee() {
    assert_eq!(commits_below(2, &[]), (vec![], vec![]));
    let (broken, void) = commits_below(2, &nobody_and_then(3, &[1, 2]));
    assert!(broken.contains(&"S2"), "{broken:?}");
    assert_eq!(void, []);
}

/// Source: BrokerServer.startup: publishers are installed after `initialCatchUpFuture`.
#[test]
fn a_broker_that_is_stopped_before_catching_up_leads_no_partition() {
    let lines = ["crash broker-1", "start broker-1", "run 50ms", "shutdown broker-1", "run 20ms"];
    let history = played(Genesis::default(), &lines);
    let led = history.notes(0..u64::MAX).filter(|log| log.node == Some(broker(1)));
    let led = led.filter(|log| kraftscope_core::explain::key(&log.note) == "BecameLeader").count();
    assert_eq!(led, 1, "only the initial election of orders-0");
}
