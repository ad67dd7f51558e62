//! The preferred read replica that a leader returns to a consumer in another rack (KIP-392).
//!
//! Selection has no side effects. Only replicas that have the offset are candidates, and since 3.3 only ISR members,
//! because any other replica could fall arbitrarily far behind. A consumer may return to the leader at any time.
//! Source: `ReplicaManager.findPreferredReadReplica`, `RackAwareReplicaSelector`, `ReplicaView.comparator`.

use super::leader::LeaderState;
use crate::config::{Rack, ReplicaSelector, Settings};
use crate::id::{NodeId, Offset};
use crate::metadata::image::Image;

/// The preferred replica for a consumer in this rack; `None` means the leader `me`.
pub(super) fn preferred(
    me: NodeId,
    leader: &LeaderState,
    offset: Offset,
    rack: Option<Rack>,
    image: &Image,
    settings: &Settings,
) -> Option<NodeId> {
    let aware =
        settings.features.fetch_from_follower && settings.replica_selector == ReplicaSelector::RackAware;
    if !aware {
        return None;
    }
    let rack = rack?;
    let stands_there = |id: NodeId| settings.broker_rack.get(id.number()) == Some(rack);
    if stands_there(me) {
        return None;
    }
    let isr = leader.isr.committed();
    let is_eligible = |id| isr.contains(id) || !settings.features.read_replica_in_isr;
    let alive = |id| image.brokers.get(&id).is_some_and(|registration| !registration.fenced);
    leader
        .followers
        .iter()
        .filter(|follower| stands_there(follower.id) && is_eligible(follower.id) && alive(follower.id))
        .filter(|follower| follower.leo.is_some_and(|leo| leo >= offset))
        .filter(|follower| follower.log_start.is_none_or(|start| start <= offset))
        .max_by_key(|follower| (follower.leo, follower.last_caught_up, follower.id))
        .map(|follower| follower.id)
}
