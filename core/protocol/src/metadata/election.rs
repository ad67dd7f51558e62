//! Leader elections, both requested and periodic.
//!
//! Source: `ReplicationControlManager.electLeader`, `maybeBalancePartitionLeaders`, `maybeElectUncleanLeaders`. Reads
//! the image and adds to a decision. Invariant: a preferred election never changes the ISR.
//!
//! In KRaft, leadership moves back to the first replica whenever possible. There is no imbalance threshold as in the
//! ZooKeeper-based controller.

use crate::config::Settings;
use crate::id::TopicPartition;
use crate::metadata::change::Election;
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::fencing::{BrokerTransition, builder};
use crate::metadata::image::Image;
use crate::note::ChangeReason;
use crate::wire::ErrorCode;

/// The maximum number of elections in one balancing round. If it is reached, another round follows shortly.
const MAX_ELECTIONS_PER_ROUND: usize = 1000;

/// Handles `ElectLeaders` for one partition.
///
/// # Errors
/// `UNKNOWN_TOPIC_OR_PARTITION`; `ELECTION_NOT_NEEDED` if the preferred replica (or, for an unclean election, any
/// replica) is the leader; `PREFERRED_LEADER_NOT_AVAILABLE` or `ELIGIBLE_LEADERS_NOT_AVAILABLE` if nothing would
/// change.
pub(crate) fn elect_leader(
    image: &Image,
    settings: &Settings,
    partition: TopicPartition,
    unclean: bool,
    decision: &mut ControllerResult,
) -> Result<(), ErrorCode> {
    let registration = image.partitions.get(&partition).ok_or(ErrorCode::UnknownTopicOrPartition)?;
    let preferred_leads =
        registration.leader.is_some() && registration.leader == registration.replicas.first();
    if preferred_leads || (unclean && registration.leader.is_some()) {
        return Err(ErrorCode::ElectionNotNeeded);
    }
    let (election, reason, error) = if unclean {
        (Election::Unclean, ChangeReason::UncleanElection, ErrorCode::EligibleLeadersNotAvailable)
    } else {
        (Election::Preferred, ChangeReason::PreferredElection, ErrorCode::PreferredLeaderNotAvailable)
    };
    let mut builder = builder(image, settings, partition, registration, BrokerTransition::Nobody);
    builder.election = election;
    let built = builder.build_recording(&mut decision.rule_calls).ok_or(error)?;
    decision.change(partition, registration, built, reason);
    Ok(())
}

/// One round of preferred-leader balancing. Returns whether the next one should follow at once.
pub(crate) fn balance_leaders(image: &Image, settings: &Settings, decision: &mut ControllerResult) -> bool {
    for (&partition, registration) in &image.partitions {
        if registration.leader == registration.replicas.first() {
            continue;
        }
        if decision.records.len() >= MAX_ELECTIONS_PER_ROUND {
            return true;
        }
        let mut builder = builder(image, settings, partition, registration, BrokerTransition::Nobody);
        builder.election = Election::Preferred;
        if let Some(built) = builder.build_recording(&mut decision.rule_calls) {
            decision.change(partition, registration, built, ChangeReason::PreferredElection);
        }
    }
    false
}

/// Elects a leader for every partition that has none, where its topic allows an unclean election.
pub(crate) fn elect_unclean_leaders(image: &Image, settings: &Settings, decision: &mut ControllerResult) {
    for (&partition, registration) in image.partitions.iter().filter(|(_, p)| p.leader.is_none()) {
        let builder = builder(image, settings, partition, registration, BrokerTransition::Nobody);
        if builder.election == Election::Unclean
            && let Some(built) = builder.build_recording(&mut decision.rule_calls)
        {
            decision.change(partition, registration, built, ChangeReason::UncleanElection);
        }
    }
}
