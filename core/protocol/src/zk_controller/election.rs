//! The four partition leader election strategies.
//!
//! These are pure functions from the current contents of a partition's znode to its new contents. Every decision
//! increments the leader epoch, even if the leader stays the same (`LeaderAndIsr.newLeaderAndIsr`).
//! Source: `Election`, `PartitionLeaderElectionAlgorithms`, `LeaderAndIsr`.

use super::context::{ControlledPartition, ControllerContext};
use super::seam;
use crate::decision::check;
use crate::id::{NodeId, NodeList};
use crate::note::LeaderChoice;
use crate::record::LeaderRecoveryState;
use crate::switches::Features;
use crate::znode::PartitionState;
use serde::Serialize;

/// The reason for an election, which determines the candidates (`PartitionLeaderElectionStrategy`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Strategy {
    /// The leader is offline. `allow_unclean` overrides the topic's config.
    OfflinePartition {
        /// Whether an administrator requested an unclean election.
        allow_unclean: bool,
    },
    /// The leader is not among the target replicas of a reassignment.
    ReassignPartition,
    /// Leadership should return to the first replica.
    PreferredReplica,
    /// The leader is shutting down.
    ControlledShutdown,
}

/// The result of an election for one partition (`ElectionResult`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Elected {
    /// The state to write to the znode.
    pub state: PartitionState,
    /// The brokers that receive the `LeaderAndIsr` request.
    pub recipients: NodeList,
    /// The set that the leader was chosen from.
    pub choice: LeaderChoice,
}

/// Elects a leader, or returns `None` if no replica is eligible. `unclean` allows a leader from outside the ISR.
pub fn elect(
    strategy: Strategy,
    context: &ControllerContext,
    features: &Features,
    partition: &ControlledPartition,
    old: &PartitionState,
    unclean: bool,
) -> Option<Elected> {
    let replicas = partition.assignment.replicas;
    let live = context.live_of(&replicas);
    match strategy {
        Strategy::OfflinePartition { .. } => {
            let leader = offline_partition_leader(&replicas, &old.isr, &live, unclean)?;
            let is_clean = old.isr.contains(leader);
            let isr = if is_clean { context.live_of(&old.isr) } else { NodeList::of(&[leader]) };
            let mut state = old.with_leader_and_isr(Some(leader), isr);
            if !is_clean && features.leader_recovery_state {
                state.recovery = LeaderRecoveryState::Recovering;
            }
            let choice = if is_clean { LeaderChoice::InSync } else { LeaderChoice::Unclean };
            Some(Elected { state, recipients: live, choice })
        }
        Strategy::ReassignPartition => {
            let target = partition.assignment.target();
            let leader = first_live_in_sync(&target, &old.isr, &context.live_of(&target))?;
            let state = old.with_leader_and_isr(Some(leader), old.isr);
            Some(Elected { state, recipients: target, choice: LeaderChoice::InSync })
        }
        Strategy::PreferredReplica => {
            let leader = preferred_leader(&replicas, &old.isr, &live)?;
            let state = old.with_leader_and_isr(Some(leader), old.isr);
            Some(Elected { state, recipients: replicas, choice: LeaderChoice::Preferred })
        }
        Strategy::ControlledShutdown => {
            let up: NodeList = replicas.iter().filter(|id| context.live_brokers.contains_key(id)).collect();
            let stays = |id: &NodeId| !context.shutting_down.contains(id);
            let leader = first_live_in_sync(&replicas, &old.isr, &up.iter().filter(stays).collect())?;
            let isr = old.isr.iter().filter(stays).collect();
            let state = old.with_leader_and_isr(Some(leader), isr);
            Some(Elected { state, recipients: up, choice: LeaderChoice::InSync })
        }
    }
}

/// `offlinePartitionLeaderElection`: the first assigned replica that is live and in the ISR. Failing that, the first
/// live replica, if unclean election is allowed.
pub fn offline_partition_leader(
    assignment: &NodeList,
    isr: &NodeList,
    live: &NodeList,
    unclean: bool,
) -> Option<NodeId> {
    let clean = first_live_in_sync(assignment, isr, live);
    if clean.is_some()
        || !check!(UncleanAllowed, unclean, Setting("unclean.leader.election.enable").is(unclean))
    {
        return clean;
    }
    let leader = assignment
        .iter()
        .find(|&id| check!(Available(id), live.contains(id), Liveness.is(live.contains(id)).of(id)))?;
    seam::candidate(leader, isr, live);
    Some(leader)
}

/// `reassignPartitionLeaderElection`: the first of `replicas` that is live and in the ISR.
pub fn first_live_in_sync(replicas: &NodeList, isr: &NodeList, live: &NodeList) -> Option<NodeId> {
    replicas.iter().find(|&id| can_lead(id, isr, live))
}

/// `preferredReplicaPartitionLeaderElection`: the first assigned replica, if it is live and in the ISR.
pub fn preferred_leader(assignment: &NodeList, isr: &NodeList, live: &NodeList) -> Option<NodeId> {
    assignment.first().filter(|&id| can_lead(id, isr, live))
}

fn can_lead(id: NodeId, isr: &NodeList, live: &NodeList) -> bool {
    let is_live = live.contains(id);
    let in_isr = isr.contains(id);
    seam::candidate(id, isr, live);
    check!(CanLead(id), is_live && in_isr, Liveness.is(is_live).of(id), Isr.is(in_isr).of(id))
}

impl PartitionState {
    /// Returns the state with this leader and ISR and the next leader epoch.
    #[must_use]
    pub(crate) const fn with_leader_and_isr(self, leader: Option<NodeId>, isr: NodeList) -> PartitionState {
        PartitionState { leader, isr, leader_epoch: self.leader_epoch.next(), ..self }
    }
}
