//! Starting and cancelling partition reassignments.
//!
//! Source: `ReplicationControlManager.alterPartitionReassignment`, `changePartitionReassignment`,
//! `cancelPartitionReassignment` (KIP-455, KIP-860). Reads the image and adds to a decision. Each request becomes one
//! record, which completes the reassignment immediately if no replica has to catch up. Otherwise a later change to the
//! partition completes it.
//!
//! As in Kafka, a second reassignment that removes no replicas, or adds none, keeps the corresponding list from the
//! first.
//!
//! Left out: throttles, directories, `allowReplicationFactorChange=false`.

use crate::config::Settings;
use crate::id::{NODE_LIST_CAPACITY, NodeId, NodeList, TopicPartition};
use crate::metadata::change::Election;
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::fencing::{BrokerTransition, builder};
use crate::metadata::image::Image;
use crate::metadata::reassignment::{Reassignment, Revert};
use crate::note::ChangeReason;
use crate::wire::ErrorCode;

/// Handles `AlterPartitionReassignments` for one partition. Without a `target`, it cancels the reassignment in
/// progress.
///
/// # Errors
/// `UNKNOWN_TOPIC_OR_PARTITION`; `INVALID_REPLICA_ASSIGNMENT` if the target is empty or has a duplicate or unregistered
/// broker, or if cancelling would need an unclean election that is not allowed; `NO_REASSIGNMENT_IN_PROGRESS`;
/// `UNKNOWN_SERVER_ERROR` if a former replica that is still in the ELR would return as the leader.
pub(crate) fn reassign(
    image: &Image,
    settings: &Settings,
    partition: TopicPartition,
    target: Option<&NodeList>,
    decision: &mut ControllerResult,
) -> Result<(), ErrorCode> {
    let registration = image.partitions.get(&partition).ok_or(ErrorCode::UnknownTopicOrPartition)?;
    let mut builder = builder(image, settings, partition, registration, BrokerTransition::Nobody);
    let ongoing = Reassignment::of(registration);
    if let Some(target) = target {
        validate(image, target)?;
        let members = registration.replicas.iter().filter(|&id| !target.contains(id)).count() as u32;
        if members + target.len() > NODE_LIST_CAPACITY {
            return Err(ErrorCode::InvalidReplicaAssignment);
        }
        let to = Reassignment::between(&ongoing.replicas, target);
        // `LeaderAcceptor` throws when it looks up the directory of a broker that is not a replica yet.
        let would_lead = |id| registration.elr.contains(id) && image.is_active(id);
        if registration.isr.is_empty() && to.adding.iter().any(would_lead) {
            return Err(ErrorCode::UnknownServerError);
        }
        builder.election = Election::Online;
        builder.target_replicas = to.replicas;
        builder.set_directories(to.adding, |id| image.disk_of(id));
        if !to.removing.is_empty() {
            builder.target_removing = to.removing;
        }
        if !to.adding.is_empty() {
            builder.target_adding = to.adding;
        }
    } else {
        if !ongoing.is_in_progress() {
            return Err(ErrorCode::NoReassignmentInProgress);
        }
        let revert = Revert::of(registration).ok_or(ErrorCode::InvalidReplicaAssignment)?;
        if revert.unclean && builder.election != Election::Unclean {
            return Err(ErrorCode::InvalidReplicaAssignment);
        }
        builder.target_isr = revert.isr;
        builder.target_replicas = revert.replicas;
        builder.target_removing = NodeList::EMPTY;
        builder.target_adding = NodeList::EMPTY;
    }
    if let Some(built) = builder.build() {
        decision.change(partition, registration, built, ChangeReason::Reassignment);
    }
    Ok(())
}

/// `validateManualPartitionAssignment`.
pub(super) fn validate(image: &Image, target: &NodeList) -> Result<(), ErrorCode> {
    let named_once = |&id: &NodeId| target.iter().filter(|&other| other == id).count() == 1;
    let good = |id: NodeId| image.brokers.contains_key(&id) && named_once(&id);
    if target.is_empty() || !target.iter().all(good) {
        return Err(ErrorCode::InvalidReplicaAssignment);
    }
    Ok(())
}
