//! Requested and background elections: `ReplicationControlManager.electLeader` and its tasks.

use super::controller::{
    TestController, b, broker, elect, leaderless, list, ms, p, partition, refused, topic,
};
use expect_test::expect;
use kraftscope_core::id::{LeaderEpoch, PartitionEpoch, TopicId};
use kraftscope_core::node::{Command, CommandResult, Timer};
use kraftscope_core::note::{ChangeReason, LeaderChoice, Note};
use kraftscope_core::record::{MetadataRecord, TopicConfig};
use kraftscope_core::time::Span;
use kraftscope_core::wire::ErrorCode;

const UNCLEAN: TopicConfig = TopicConfig::UncleanLeaderElectionEnable;

fn unclean_topic() -> MetadataRecord {
    MetadataRecord::Config { topic: Some(TopicId(0)), key: UNCLEAN, value: 1 }
}

/// S-57: ReplicationControlManagerTest.testPreferredElectionDoesNotTriggerUncleanElection.
#[test]
fn a_preferred_election_never_elects_outside_the_isr() {
    let mut seed = vec![broker(1, true), broker(2, false), broker(3, true), topic("foo"), unclean_topic()];
    seed.push(leaderless(0, &[1, 2, 3], &[1]));
    let mut harness = TestController::new(&seed);
    assert_eq!(harness.call(elect(0, false)), refused(ErrorCode::PreferredLeaderNotAvailable));
    assert_eq!(harness.written(), "");
    assert_eq!(
        harness.notes(),
        [Note::ElectionRefused { partition: p(0), error: ErrorCode::PreferredLeaderNotAvailable }]
    );
}

/// ReplicationControlManager.electLeader, UNCLEAN.
#[test]
fn an_unclean_election_applies_only_to_leaderless_partitions() {
    let mut seed = vec![broker(1, true), broker(2, false), topic("foo")];
    seed.extend([partition(0, &[2, 1], &[2]), leaderless(1, &[1, 2], &[1]), leaderless(2, &[1, 3], &[1])]);
    let mut harness = TestController::new(&seed);
    assert_eq!(harness.call(elect(0, true)), refused(ErrorCode::ElectionNotNeeded));
    assert_eq!(harness.call(elect(2, true)), refused(ErrorCode::EligibleLeadersNotAvailable));
    assert_eq!(harness.call(elect(1, true)), CommandResult::Done);
    assert_eq!(
        harness.notes(),
        [
            Note::LeaderElected {
                partition: p(1),
                leader: b(2),
                leader_epoch: LeaderEpoch(1),
                replicas: list(&[1, 2]),
                isr: list(&[2]),
                choice: LeaderChoice::Unclean,
                reason: ChangeReason::UncleanElection,
            },
            Note::IsrChanged {
                partition: p(1),
                old: list(&[1]),
                new: list(&[2]),
                partition_epoch: PartitionEpoch(1),
                reason: ChangeReason::UncleanElection,
            },
        ]
    );
    expect![[r#"
        0-1: isr [2] leader 2 Recovering
    "#]]
    .assert_eq(&harness.written());
}

/// ReplicationControlManager.electLeader: an unclean election for a leaderless partition still elects a leader when the
/// preferred replica would qualify.
#[test]
fn an_unclean_election_prefers_an_in_sync_replica() {
    let mut seed = vec![broker(1, false), broker(2, false), topic("foo")];
    seed.push(leaderless(0, &[1, 2], &[2]));
    let mut harness = TestController::new(&seed);
    assert_eq!(harness.call(elect(0, true)), CommandResult::Done);
    expect![[r#"
        0-0: leader 2
    "#]]
    .assert_eq(&harness.written());
}

/// ReplicationControlManager.maybeBalancePartitionLeaders: every partition whose leader is not the preferred one.
#[test]
fn balancing_moves_leadership_back_wherever_it_can() {
    let mut seed = vec![broker(1, false), broker(2, false), broker(3, true), topic("foo")];
    seed.extend([partition(0, &[1, 2], &[2, 1]), partition(1, &[3, 2], &[2]), partition(2, &[1, 2], &[2])]);
    let mut harness = TestController::new(&seed);
    harness.fire(Timer::LeaderBalance);
    expect![[r#"
        0-0: leader 1
    "#]]
    .assert_eq(&harness.written());
    assert_eq!(harness.armed(), [(Timer::LeaderBalance, Span::secs(300))]);
}

/// ReplicationControlManager.maybeBalancePartitionLeaders: at most 1000 elections per run; the next run starts
/// immediately.
#[test]
fn balancing_runs_at_most_a_thousand_elections_per_round() {
    let mut seed = vec![broker(1, false), broker(2, false), topic("foo")];
    seed.extend((0..1001).map(|n| partition(n, &[1, 2], &[2, 1])));
    let mut harness = TestController::new(&seed);
    harness.fire(Timer::LeaderBalance);
    assert_eq!(
        (harness.written().lines().count(), harness.armed()),
        (1000, vec![(Timer::LeaderBalance, ms(10))])
    );
    harness.fire(Timer::LeaderBalance);
    assert_eq!(harness.written().lines().count(), 1);
    assert_eq!(harness.armed(), [(Timer::LeaderBalance, Span::secs(300))]);
}

/// ReplicationControlManager.maybeElectUncleanLeaders, every 5 minutes.
#[test]
fn the_periodic_unclean_election_covers_topics_that_allow_it() {
    let mut seed = vec![broker(1, true), broker(2, false), topic("foo"), leaderless(0, &[1, 2], &[1])];
    let mut harness = TestController::new(&seed);
    harness.fire(Timer::UncleanElection);
    assert_eq!(harness.written(), "");
    seed.push(unclean_topic());
    let mut harness = TestController::new(&seed);
    harness.fire(Timer::UncleanElection);
    expect![[r#"
        0-0: isr [2] leader 2 Recovering
    "#]]
    .assert_eq(&harness.written());
    assert_eq!(harness.armed(), [(Timer::UncleanElection, Span::secs(300))]);
}

/// ReplicationConfigs.UNCLEAN_LEADER_ELECTION_ENABLE_DOC, KAFKA-12670: in KRaft, enabling it triggers no election until
/// the periodic check.
#[test]
fn enabling_unclean_election_takes_effect_at_the_next_periodic_election() {
    let seed = [broker(1, true), broker(2, false), topic("foo"), leaderless(0, &[1, 2], &[1])];
    let mut harness = TestController::new(&seed);
    let command = Command::ConfigureTopic { topic: TopicId(0), key: UNCLEAN, value: 1 };
    assert_eq!(harness.call(command), CommandResult::Done);
    assert_eq!(harness.written(), "config 0 UncleanLeaderElectionEnable 1\n");
    assert_eq!(harness.notes(), [Note::TopicConfigured { topic: TopicId(0), key: UNCLEAN, value: 1 }]);
    harness.fire(Timer::UncleanElection);
    assert_eq!(harness.written(), "0-0: isr [2] leader 2 Recovering\n");
}
