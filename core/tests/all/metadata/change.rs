//! The leader, ISR, ELR and assignment that result from one partition change: `PartitionChangeBuilder`, KIP-966,
//! KIP-455. Most of Kafka's own tests for it are ported as case files in `core/tests/scenarios/partition-change/`.

use super::controller::{describe, list, p};
use expect_test::{Expect, expect};
use kraftscope_core::id::{LeaderEpoch, NodeId, PartitionEpoch};
use kraftscope_core::metadata::change::{Election, PartitionChangeBuilder, PartitionChangeResult};
use kraftscope_core::metadata::reassignment::{Reassignment, Revert};
use kraftscope_core::record::{LeaderRecoveryState, MetadataRecord, PartitionChange, PartitionRegistration};
use kraftscope_core::release::Release;
use kraftscope_core::switches::Features;

type Builder = PartitionChangeBuilder<'static>;

const TODAY: Features = Features::of(Release::V4_4);
const WITHOUT_ELR: Features = Features { elr: false, ..TODAY };
const V4_1: Features = Features::of(Release::V4_1);
const V3_7: Features = Features::of(Release::V3_7);
const V3_1: Features = Features::of(Release::V3_1);

/// Leader epoch 100, partition epoch 200.
fn partition(replicas: &[u16], isr: &[u16], leader: Option<u16>) -> PartitionRegistration {
    let mut registration = PartitionRegistration::new(list(replicas), list(isr));
    registration.leader = leader.map(NodeId::broker);
    registration.leader_epoch = LeaderEpoch(100);
    registration.partition_epoch = PartitionEpoch(200);
    registration
}

fn with_elr(registration: PartitionRegistration, elr: &[u16], last_known: &[u16]) -> PartitionRegistration {
    PartitionRegistration { elr: list(elr), last_known_elr: list(last_known), ..registration }
}

fn builder(registration: PartitionRegistration, acceptable: &[u16], min_isr: u32) -> Builder {
    PartitionChangeBuilder::new(registration, list(acceptable), min_isr, &TODAY)
}

/// Without eligible leader replicas, min.insync.replicas 2.
fn plain(registration: PartitionRegistration, acceptable: &[u16]) -> Builder {
    PartitionChangeBuilder::new(registration, list(acceptable), 2, &WITHOUT_ELR)
}

/// A leaderless partition with replicas [2, 1, 3] and this ISR.
fn lost(isr: &[u16]) -> PartitionRegistration {
    partition(&[2, 1, 3], isr, None)
}

/// BAR: 1 is being replaced by 4; replicas [1, 2, 3, 4], ISR [1, 2, 3], led by 1; 3 is not acceptable.
fn bar() -> PartitionRegistration {
    let registration = partition(&[1, 2, 3, 4], &[1, 2, 3], Some(1));
    PartitionRegistration { removing: list(&[1]), adding: list(&[4]), ..registration }
}

fn set(mut builder: Builder, change: impl FnOnce(&mut Builder)) -> Builder {
    change(&mut builder);
    builder
}

fn isr(builder: Builder, target: &[u16]) -> Builder {
    set(builder, |change| change.target_isr = list(target))
}

fn election(builder: Builder, election: Election) -> Builder {
    set(builder, |change| change.election = election)
}

fn check(builder: Builder, expected: Expect) {
    let line = match builder.build() {
        None => String::from("no record"),
        Some(PartitionChangeResult { change, choice }) => {
            let line = describe(&MetadataRecord::PartitionChange { partition: p(0), change });
            line + &choice.map_or(String::new(), |choice| format!(" ({choice:?})"))
        }
    };
    expected.assert_eq(&line);
}

/// `PartitionChangeBuilder.electPreferredLeader`: the remaining replicas are tried in list order.
#[test]
fn a_leaderless_preferred_election_falls_back_to_assignment_order() {
    let lost = plain(lost(&[2, 1, 3]), &[1, 3]);
    check(election(lost, Election::Preferred), expect!["0-0: leader 1 (InSync)"]);
}

/// `PartitionChangeBuilder.electAnyLeader`: assignment order, not the order of the ISR.
#[test]
fn an_online_election_follows_the_assignment_and_not_the_isr() {
    check(plain(lost(&[3, 1, 2]), &[1, 3]), expect!["0-0: leader 1 (InSync)"]);
}

/// `PartitionRegistration.merge`.
#[test]
fn every_record_bumps_the_partition_epoch_but_only_a_leader_field_bumps_the_leader_epoch() {
    let epochs = |change: PartitionChange| {
        let after = partition(&[2, 1, 3], &[2, 1, 3], Some(1)).merge(&change);
        (after.leader_epoch.0, after.partition_epoch.0)
    };
    let leader = |leader| PartitionChange { leader: Some(leader), ..Default::default() };
    assert_eq!(epochs(PartitionChange { isr: Some(list(&[2, 1])), ..Default::default() }), (100, 201));
    assert_eq!(epochs(leader(Some(NodeId::broker(1)))), (101, 201));
    assert_eq!(epochs(leader(None)), (101, 201));
}

/// `PartitionChangeBuilder.tryElection`: the state is written only when it changes.
#[test]
fn a_second_unclean_election_does_not_repeat_the_recovering_state() {
    let registration = PartitionRegistration { recovery: LeaderRecoveryState::Recovering, ..lost(&[3]) };
    check(election(plain(registration, &[1]), Election::Unclean), expect!["0-0: isr [1] leader 1 (Unclean)"]);
}

/// S-46, OFFLINE with ONLINE: no in-sync replica can lead, so nothing changes.
#[test]
fn an_offline_partition_stays_offline_without_unclean_election() {
    let offline = plain(lost(&[3]), &[1]);
    check(offline, expect!["no record"]);
    check(election(offline, Election::Preferred), expect!["no record"]);
}

/// `PartitionChangeBuilder.build`, last step.
#[test]
fn a_leader_that_reports_recovery_is_recorded_as_recovered() {
    let mut registration = partition(&[2, 1, 3], &[1], Some(1));
    registration.recovery = LeaderRecoveryState::Recovering;
    let says =
        set(plain(registration, &[1]), |change| change.target_recovery = LeaderRecoveryState::Recovered);
    check(says, expect!["0-0: Recovered"]);
}

/// The election kind in the note is "preferred" only if a PREFERRED election chose the first replica.
#[test]
fn an_online_election_of_the_first_replica_is_reported_as_an_isr_election() {
    check(plain(lost(&[2, 1, 3]), &[2]), expect!["0-0: leader 2 (InSync)"]);
}

/// PartitionChangeBuilderTest.testEligibleLeaderReplicas_IsrExpandAboveMinISR.
#[test]
fn the_elr_is_cleared_when_the_isr_is_large_enough_again() {
    let low = with_elr(partition(&[1, 2, 3, 4], &[1, 2], Some(1)), &[3], &[4]);
    let enough = isr(builder(low, &[1, 2, 4], 3), &[1, 2, 3]);
    let without_balance = set(enough, |change| change.use_last_known_leader = false);
    check(without_balance, expect!["0-0: isr [1, 2, 3] elr [] last known elr []"]);
    check(enough, expect!["0-0: isr [1, 2, 3] elr []"]);
}

/// PartitionChangeBuilderTest.testEligibleLeaderReplicas_ElectLastKnownLeader;
/// `PartitionChangeBuilder.canElectLastKnownLeader`.
#[test]
fn the_last_known_leader_leads_again_when_isr_and_elr_are_lost() {
    let lost = with_elr(partition(&[1, 2, 3], &[], None), &[], &[1]);
    check(
        builder(lost, &[1, 2], 2),
        expect!["0-0: isr [1] leader 1 Recovering last known elr [] (LastKnown)"],
    );
    check(
        election(builder(lost, &[1, 2], 2), Election::Preferred),
        expect!["0-0: isr [1] leader 1 Recovering last known elr [] (LastKnown)"],
    );
    check(builder(lost, &[2], 2), expect!["no record"]);
    let eligible = with_elr(partition(&[1, 2, 3], &[], None), &[3], &[1]);
    check(builder(eligible, &[1, 2], 2), expect!["no record"]);
}

/// `PartitionChangeBuilder.electAnyLeader`: the last known leader takes priority over any other replica outside the ISR
/// and ELR.
#[test]
fn an_unclean_election_prefers_the_last_known_leader() {
    let lost = with_elr(partition(&[1, 2, 3], &[], None), &[], &[3]);
    check(
        election(builder(lost, &[1, 2, 3], 2), Election::Unclean),
        expect!["0-0: isr [3] leader 3 Recovering last known elr [] (LastKnown)"],
    );
    check(
        election(builder(lost, &[1, 2], 2), Election::Unclean),
        expect!["0-0: isr [1] leader 1 Recovering last known elr [] (Unclean)"],
    );
}

/// PartitionChangeBuilderTest.testChangeInLeadershipDoesNotChangeRecoveryState, `isLeaderRecoverySupported` false;
/// KIP-704.
#[test]
fn before_kip_704_an_unclean_leader_was_not_marked() {
    let lost = PartitionChangeBuilder::new(partition(&[1, 2, 3], &[2, 3], None), list(&[1]), 2, &V3_1);
    check(election(lost, Election::Unclean), expect!["0-0: isr [1] leader 1 (Unclean)"]);
}

/// `PartitionReassignmentRevert`: callers must reject this case unless unclean election is enabled.
#[test]
fn reverting_a_reassignment_whose_isr_is_all_new_falls_back_to_the_first_replica() {
    let new_only = PartitionRegistration { isr: list(&[4]), leader: Some(NodeId::broker(4)), ..bar() };
    let revert = Revert::of(&new_only).unwrap();
    assert_eq!((revert.isr, revert.unclean), (list(&[1]), true));
}

/// PartitionChangeBuilderTest.testStoppedLeaderIsDemotedAfterReassignmentCompletesEvenIfNoNewEligibleLeaders.
#[test]
fn a_leader_that_a_reassignment_removes_stops_leading() {
    let registration = partition(&[2, 3, 4, 1], &[4, 1], Some(4));
    let moving = PartitionRegistration { removing: list(&[1, 4]), adding: list(&[2, 3]), ..registration };
    check(
        isr(builder(moving, &[], 2), &[4, 1, 2, 3]),
        expect!["0-0: isr [2, 3] leader none replicas [2, 3] removing [] adding [] last known elr [4]"],
    );
}

/// KAFKA-15665 (3.8) and KAFKA-19975 (4.3): replica 3 stays and is out of sync.
#[test]
fn whether_a_reassignment_waits_for_the_retained_replicas_depends_on_the_release() {
    let lagging = PartitionRegistration { isr: list(&[1, 2]), ..bar() };
    let completed = |features| {
        let builder = PartitionChangeBuilder::new(lagging, list(&[1, 2, 4]), 2, features);
        isr(builder, &[1, 2, 4]).build().is_some_and(|built| built.change.replicas.is_some())
    };
    assert_eq!([completed(&V3_7), completed(&V4_1), completed(&TODAY)], [true, false, true]);
    let shrinking = Reassignment::between(&list(&[1, 2, 3, 4]), &list(&[2, 3]));
    let may = |features| shrinking.maybe_complete(&list(&[1, 2, 4]), features).is_some();
    assert_eq!([may(&V3_7), may(&V4_1), may(&TODAY)], [true, false, false]);
}
