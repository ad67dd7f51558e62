//! A leader requests an ISR change: `ReplicationControlManager.alterPartition`.

use super::controller::{
    TestController, b, beat, beat_to_shut_down, broker, list, p, partition, proposal, topic,
};
use expect_test::expect;
use kraftscope_core::id::{BrokerEpoch, LeaderEpoch, PartitionEpoch};
use kraftscope_core::node::Command;
use kraftscope_core::note::{ChangeReason, Note};
use kraftscope_core::record::{LeaderRecoveryState, MetadataRecord, PartitionRegistration};
use kraftscope_core::wire::{AlterPartitionRequest, ErrorCode, IsrAnswer};

/// Brokers 0 to 3; partition 0 on [0, 1, 2], led by 0.
fn harness() -> TestController {
    let brokers = [0, 1, 2, 3].map(|n| broker(n, false));
    let mut seed = brokers.to_vec();
    seed.extend([topic("foo"), partition(0, &[0, 1, 2], &[0, 1, 2])]);
    TestController::new(&seed)
}

/// The error code returned for the first partition of the request.
fn error_of(harness: &mut TestController, request: AlterPartitionRequest) -> ErrorCode {
    let response = harness.alter(request);
    if response.error.is_none() { response.partitions[0].error } else { response.error }
}

fn refusal_of(request: AlterPartitionRequest) -> ErrorCode {
    let mut harness = harness();
    let error = error_of(&mut harness, request);
    assert_eq!(harness.written(), "", "a rejection writes nothing");
    error
}

/// AlterPartitionRequest v3, accepted: the partition epoch is bumped, but the leader epoch is not.
#[test]
fn an_accepted_proposal_is_written_and_answered_with_the_new_registration() {
    let mut harness = harness();
    let response = harness.alter(proposal(0, &[0, 1]));
    assert_eq!(
        response.partitions,
        [IsrAnswer {
            partition: p(0),
            error: ErrorCode::None,
            leader: Some(b(0)),
            leader_epoch: LeaderEpoch(0),
            isr: list(&[0, 1]),
            leader_recovery_state: LeaderRecoveryState::Recovered,
            partition_epoch: PartitionEpoch(1),
        }]
    );
    expect![[r#"
        0-0: isr [0, 1]
    "#]]
    .assert_eq(&harness.written());
    assert_eq!(
        harness.notes(),
        [Note::IsrChanged {
            partition: p(0),
            old: list(&[0, 1, 2]),
            new: list(&[0, 1]),
            partition_epoch: PartitionEpoch(1),
            reason: ChangeReason::AlterPartition,
        }]
    );
}

/// ReplicationControlManager.alterPartition: the request succeeds with the current state and writes no record.
#[test]
fn a_proposal_that_changes_nothing_succeeds_without_a_record() {
    let mut harness = harness();
    let answer = harness.alter(proposal(0, &[0, 1, 2])).partitions[0];
    assert_eq!((answer.error, answer.partition_epoch), (ErrorCode::None, PartitionEpoch(0)));
    assert_eq!((harness.written(), harness.notes()), (String::new(), vec![]));
}

/// S-60: ReplicationControlManagerTest.testInvalidAlterPartitionRequests.
#[test]
fn a_stale_broker_epoch_fails_the_whole_request() {
    let stale = AlterPartitionRequest { broker_epoch: BrokerEpoch(999), ..proposal(0, &[0, 1]) };
    assert_eq!(refusal_of(stale), ErrorCode::StaleBrokerEpoch);
    let mut harness = harness();
    assert_eq!(harness.alter(proposal(9, &[9])).error, ErrorCode::StaleBrokerEpoch);
    assert_eq!(
        harness.notes(),
        [Note::AlterPartitionRefused { partition: p(0), broker: b(9), error: ErrorCode::StaleBrokerEpoch }]
    );
}

/// S-60: ReplicationControlManagerTest.testInvalidAlterPartitionRequests.
#[test]
fn an_isr_must_consist_of_replicas_and_include_the_leader() {
    assert_eq!(refusal_of(proposal(0, &[0, 1, 3])), ErrorCode::InvalidRequest);
    assert_eq!(refusal_of(proposal(0, &[1, 2])), ErrorCode::InvalidRequest);
    assert_eq!(refusal_of(proposal(0, &[])), ErrorCode::InvalidRequest);
    assert_eq!(refusal_of(proposal(0, &[0, 1, 1])), ErrorCode::InvalidRequest);
    assert_eq!(refusal_of(proposal(0, &[0; 40])), ErrorCode::InvalidRequest);
}

/// A partition at leader epoch 1 and partition epoch 1, led by 1.
fn moved() -> TestController {
    let mut harness = harness();
    harness.call(Command::FenceBroker(b(0)));
    harness.heartbeat(beat(0));
    harness.written();
    harness
}

fn at(broker: u16, leader_epoch: u32, partition_epoch: u32) -> AlterPartitionRequest {
    let mut request = proposal(broker, &[1, 2]);
    request.partitions[0].leader_epoch = LeaderEpoch(leader_epoch);
    request.partitions[0].partition_epoch = PartitionEpoch(partition_epoch);
    request
}

/// ReplicationControlManager.validateAlterPartitionData: each check takes precedence over the next.
#[test]
fn the_checks_run_in_kafkas_order() {
    assert_eq!(
        error_of(&mut moved(), at(0, 0, 9)),
        ErrorCode::NotController,
        "an epoch that is ahead is checked before a fenced one"
    );
    assert_eq!(
        error_of(&mut moved(), at(0, 0, 0)),
        ErrorCode::FencedLeaderEpoch,
        "the leader epoch is checked before the sender"
    );
    assert_eq!(
        error_of(&mut moved(), at(0, 1, 0)),
        ErrorCode::InvalidRequest,
        "the sender is checked before the partition epoch"
    );
    assert_eq!(
        error_of(&mut moved(), at(1, 1, 0)),
        ErrorCode::InvalidUpdateVersion,
        "the partition epoch is checked before the ISR"
    );
    let mut bad_isr = at(1, 1, 1);
    bad_isr.partitions[0].new_isr = vec![(b(2), Some(BrokerEpoch(5)))];
    assert_eq!(
        error_of(&mut moved(), bad_isr),
        ErrorCode::InvalidRequest,
        "the ISR is checked before eligibility"
    );
    assert_eq!(error_of(&mut moved(), at(1, 1, 1)), ErrorCode::None);
}

/// ReplicationControlManager.ineligibleReplicasForIsr; KIP-903.
#[test]
fn a_member_that_is_shutting_down_or_has_a_stale_broker_epoch_is_ineligible() {
    let mut seed = [1, 2, 3].map(|n| broker(n, false)).to_vec();
    seed.extend([topic("foo"), partition(0, &[1, 2, 3], &[1]), partition(1, &[2, 1], &[2])]);
    let mut harness = TestController::new(&seed);
    let mut other_life = proposal(1, &[1]);
    other_life.partitions[0].new_isr.push((b(3), Some(BrokerEpoch(1))));
    assert_eq!(error_of(&mut harness, other_life), ErrorCode::IneligibleReplica);
    harness.heartbeat(beat_to_shut_down(2));
    assert_eq!(error_of(&mut harness, proposal(1, &[1, 2])), ErrorCode::IneligibleReplica);
    let mut unchecked = proposal(1, &[1]);
    unchecked.partitions[0].new_isr.push((b(3), None));
    assert_eq!(error_of(&mut harness, unchecked), ErrorCode::None);
}

/// ReplicationControlManager.ineligibleReplicasForIsr.
#[test]
fn a_member_that_is_not_registered_is_not_eligible() {
    let seed = [broker(1, false), topic("foo"), partition(0, &[1, 2], &[1])];
    assert_eq!(error_of(&mut TestController::new(&seed), proposal(1, &[1, 2])), ErrorCode::IneligibleReplica);
}

/// A partition led by broker 1 after an unclean election.
fn recovering() -> TestController {
    let mut registration = PartitionRegistration::new(list(&[1, 2]), list(&[1]));
    registration.recovery = LeaderRecoveryState::Recovering;
    let seed = [
        broker(1, false),
        broker(2, false),
        topic("foo"),
        MetadataRecord::Partition { partition: p(0), registration },
    ];
    TestController::new(&seed)
}

/// KIP-704; ReplicationControlManager.validateAlterPartitionData.
#[test]
fn a_recovering_leader_is_alone_in_the_isr_until_it_reports_recovery() {
    let mut too_many = proposal(1, &[1, 2]);
    too_many.partitions[0].leader_recovery_state = LeaderRecoveryState::Recovering;
    assert_eq!(error_of(&mut recovering(), too_many), ErrorCode::InvalidRequest);
    let mut harness = recovering();
    assert_eq!(error_of(&mut harness, proposal(1, &[1, 2])), ErrorCode::None);
    expect![[r#"
        0-0: isr [1, 2] Recovered
    "#]]
    .assert_eq(&harness.written());
}

/// One request, one batch: ReplicationControlManager.alterPartition answers each partition independently.
#[test]
fn a_rejected_partition_does_not_affect_the_others() {
    let mut seed = [1, 2].map(|n| broker(n, false)).to_vec();
    seed.extend([topic("foo"), partition(0, &[1, 2], &[1, 2]), partition(1, &[1, 2], &[1, 2])]);
    let mut harness = TestController::new(&seed);
    let mut request = proposal(1, &[1]);
    let mut second = request.partitions[0].clone();
    second.partition = p(1);
    request.partitions[0].leader_epoch = LeaderEpoch(3);
    request.partitions.push(second);
    let errors: Vec<ErrorCode> =
        harness.alter(request).partitions.iter().map(|answer| answer.error).collect();
    assert_eq!(errors, [ErrorCode::NotController, ErrorCode::None]);
    expect![[r#"
        0-1: isr [1]
    "#]]
    .assert_eq(&harness.written());
}
