//! Validates a leader's ISR proposals and accepts them or returns an error.
//!
//! Source: `ReplicationControlManager.alterPartition`, `validateAlterPartitionData`; KIP-497, 841, 903. Reads the image
//! and adds to a decision. The checks run in Kafka's order. A request that is *ahead* of the image gets
//! `NOT_CONTROLLER`, because this controller must be stale.
//!
//! An accepted change that completes a reassignment and moves leadership away from the sender is written *and* answered
//! with `NEW_LEADER_ELECTED`.
//!
//! Left out: request versions below 3.

use crate::config::Settings;
use crate::decision::{Procedure, check, report};
use crate::id::{BrokerEpoch, LeaderEpoch, NodeId, NodeList, PartitionEpoch};
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::fencing::{BrokerTransition, builder};
use crate::metadata::image::Image;
use crate::note::{ChangeReason, Note};
use crate::record::{LeaderRecoveryState, PartitionRegistration};
use crate::switches::Features;
use crate::wire::{AlterPartitionRequest, ErrorCode, IsrAnswer, IsrProposal};
use alloc::vec::Vec;

/// Processes every proposal in a request whose broker epoch has been validated.
pub(crate) fn alter_partitions(
    image: &Image,
    settings: &Settings,
    request: &AlterPartitionRequest,
    decision: &mut ControllerResult,
) -> Vec<IsrAnswer> {
    let broker = request.broker;
    let mut answers = Vec::with_capacity(request.partitions.len());
    for proposal in &request.partitions {
        let partition = proposal.partition;
        report!(begin(Procedure::AlterPartition, Some(partition)).subject(Some(broker)));
        answers.push(match validate(image, &settings.features, broker, proposal) {
            Ok(registration) => {
                report!(finish(Conclusion::IsrAccepted));
                accept(image, settings, proposal, &registration, decision)
            }
            Err(error) => {
                report!(refuse(Conclusion::IsrRefused, error));
                decision.note(Note::AlterPartitionRefused { partition, broker, error });
                refusal(proposal, error)
            }
        });
    }
    answers
}

/// The response to a proposal that is rejected with `error`.
pub(crate) fn refusal(proposal: &IsrProposal, error: ErrorCode) -> IsrAnswer {
    IsrAnswer {
        partition: proposal.partition,
        error,
        leader: None,
        leader_epoch: LeaderEpoch(0),
        isr: NodeList::EMPTY,
        leader_recovery_state: LeaderRecoveryState::Recovered,
        partition_epoch: PartitionEpoch(0),
    }
}

fn accept(
    image: &Image,
    settings: &Settings,
    proposal: &IsrProposal,
    registration: &PartitionRegistration,
    decision: &mut ControllerResult,
) -> IsrAnswer {
    let partition = proposal.partition;
    let mut builder = builder(image, settings, partition, registration, BrokerTransition::Nobody);
    builder.target_isr = proposal.new_isr.iter().map(|&(id, _)| id).collect();
    builder.target_recovery = proposal.leader_recovery_state;
    let built = builder.build();
    let after = match built {
        Some(built) => decision.change(partition, registration, built, ChangeReason::AlterPartition),
        None => *registration,
    };
    // The change completed a reassignment and the sender is no longer the leader. The record is written, and the sender
    // must learn the new partition state from the metadata.
    if built.is_some_and(|built| built.change.leader.is_some()) && after.leader != registration.leader {
        return refusal(proposal, ErrorCode::NewLeaderElected);
    }
    IsrAnswer {
        partition,
        error: ErrorCode::None,
        leader: after.leader,
        leader_epoch: after.leader_epoch,
        isr: after.isr,
        leader_recovery_state: after.recovery,
        partition_epoch: after.partition_epoch,
    }
}

/// The registration to change, or the first error in Kafka's validation order.
fn validate(
    image: &Image,
    features: &Features,
    sender: NodeId,
    proposal: &IsrProposal,
) -> Result<PartitionRegistration, ErrorCode> {
    if !image.topics.contains_key(&proposal.partition.topic) {
        return Err(ErrorCode::UnknownTopicId);
    }
    let registration =
        *image.partitions.get(&proposal.partition).ok_or(ErrorCode::UnknownTopicOrPartition)?;
    let ahead = proposal.leader_epoch > registration.leader_epoch
        || proposal.partition_epoch > registration.partition_epoch;
    if features.not_controller_when_behind && !check!(EpochKnown, !ahead) {
        return Err(ErrorCode::NotController);
    }
    if !has_leader_epoch(proposal, registration.leader_epoch) {
        return Err(ErrorCode::FencedLeaderEpoch);
    }
    if !check!(SenderLeads, registration.leader == Some(sender), Leader.is(registration.leader)) {
        return Err(ErrorCode::InvalidRequest);
    }
    if !has_partition_epoch(proposal, registration.partition_epoch) {
        return Err(ErrorCode::InvalidUpdateVersion);
    }
    let is_valid =
        is_valid_isr(&registration, sender, proposal) && is_valid_recovery(&registration, proposal);
    if !check!(ValidRequest, is_valid) {
        return Err(ErrorCode::InvalidRequest);
    }
    if !proposal
        .new_isr
        .iter()
        .all(|&(id, epoch)| check!(EligibleMember(id), may_join(image, features, id, epoch)))
    {
        return Err(ErrorCode::IneligibleReplica);
    }
    Ok(registration)
}

pub(crate) fn has_leader_epoch(proposal: &IsrProposal, current: LeaderEpoch) -> bool {
    check!(
        SameLeaderEpoch,
        proposal.leader_epoch == current,
        Epoch.is(proposal.leader_epoch).in_field("LeaderEpoch"),
        Epoch.is(current)
    )
}

pub(crate) fn has_partition_epoch(proposal: &IsrProposal, current: PartitionEpoch) -> bool {
    check!(
        SameVersion,
        proposal.partition_epoch == current,
        PartitionEpoch.is(proposal.partition_epoch.0).in_field("PartitionEpoch"),
        PartitionEpoch.is(current.0)
    )
}

/// Reports each proposal of a request that is rejected as a whole.
pub(crate) fn report_refusal(procedure: Procedure, request: &AlterPartitionRequest, error: ErrorCode) {
    for proposal in &request.partitions {
        report!(
            begin(procedure, Some(proposal.partition))
                .subject(Some(request.broker))
                .refuse_broker(Conclusion::IsrRefused, error)
        );
    }
}

/// Whether the broker is unfenced, not shutting down (KIP-841), and has the broker epoch that the leader sent
/// (KIP-903). An epoch of -1 is not compared.
fn may_join(image: &Image, features: &Features, id: NodeId, epoch: Option<BrokerEpoch>) -> bool {
    let registered = image.brokers.get(&id);
    let active = registered.is_some_and(|broker| broker.is_active());
    let same_life = registered.is_none_or(|broker| epoch.is_none_or(|epoch| epoch == broker.broker_epoch));
    (active || !features.ineligible_replicas_refused) && (same_life || !features.broker_epoch_checked)
}

/// Whether the ISR is non-empty, contains only replicas, has no duplicates and includes the leader.
fn is_valid_isr(registration: &PartitionRegistration, leader: NodeId, proposal: &IsrProposal) -> bool {
    let isr = &proposal.new_isr;
    let is_replica_named_once = |&(id, _): &(NodeId, _)| {
        registration.replicas.contains(id) && isr.iter().filter(|&&(other, _)| other == id).count() == 1
    };
    isr.iter().all(is_replica_named_once) && isr.iter().any(|&(id, _)| id == leader)
}

/// A recovering leader must be alone in the ISR, and a recovered partition cannot return to recovering.
fn is_valid_recovery(registration: &PartitionRegistration, proposal: &IsrProposal) -> bool {
    proposal.leader_recovery_state == LeaderRecoveryState::Recovered
        || (proposal.new_isr.len() == 1 && registration.recovery == LeaderRecoveryState::Recovering)
}
