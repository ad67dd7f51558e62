//! Liveness goals for a partition's healed Raft group: it has a leader, everything is committed, and all logs match.

use super::{Goal, MatchedLogs, UnmetGoal, broker, members};
use crate::heal::Core;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::quorum::majority;
use kraftscope_core::record::PartitionRegistration;
use kraftscope_core::world::World;

/// Whether a majority of the replicas are healed. Otherwise the group can neither elect a leader nor commit.
pub(super) fn has_majority(core: &Core, found: &PartitionRegistration) -> bool {
    members(&found.replicas, core).len() >= majority(found.replicas.len())
}

/// The first goal that this partition has not reached. No goals apply unless a majority of its replicas are in the
/// core.
pub(super) fn partition(
    world: &World,
    core: &Core,
    id: TopicPartition,
    found: &PartitionRegistration,
    matched: &mut MatchedLogs,
) -> Option<UnmetGoal> {
    let lacks = |goal, node| Some(UnmetGoal { goal, partition: Some(id), node });
    if !has_majority(core, found) {
        return None;
    }
    let replicas = members(&found.replicas, core);
    let Some((leader, _)) = world.raft_leader(id).filter(|(leader, _)| core.has(*leader)) else {
        return lacks(Goal::V15, None);
    };
    let copy = |of: NodeId| {
        let replicas = &broker(world, of)?.replicas;
        Some((replicas.partition(id)?.hw, &replicas.disk.replicas.get(&id)?.log))
    };
    let Some((hw, log)) = copy(leader) else { return lacks(Goal::V15, Some(leader)) };
    if hw != log.end() {
        return lacks(Goal::V9, Some(leader));
    }
    let mut same =
        |of: NodeId| copy(of).is_some_and(|(mine, _)| mine == hw) && matched.compare(world, id, leader, of);
    replicas.iter().find(|of| *of != leader && !same(*of)).and_then(|of| lacks(Goal::V12, Some(of)))
}
