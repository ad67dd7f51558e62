//! Controller actions: shrinking the ISR when a broker fails, and electing leaders. Both start a new epoch.
//!
//! Crashes are not modelled explicitly. A replica that the controller removes may take any action afterwards or none,
//! which covers both dead brokers and zombies.
//!
//! One quirk of the published spec (January 2020 version) is preserved: when there is no leader, the last ISR member
//! can be removed too, after which no leader can ever be elected. The previous version did not allow this.
//!
//! Source: KafkaReplication.tla, `ControllerShrinkIsr`, `ControllerElectLeader`.

use crate::replicas::{Replica, Replicas, contains};

/// The controller can depose the leader or remove any other ISR member at any time.
#[inline]
pub(super) fn can_shrink_isr(state: &impl Replicas, replica: Replica) -> bool {
    let quorum = state.quorum();
    state.has_epoch_left() && (quorum.leader == Some(replica) || contains(quorum.isr, replica))
}

#[inline]
pub(super) fn shrink_isr(state: &mut impl Replicas, replica: Replica) {
    let quorum = state.quorum();
    let leads = quorum.leader == Some(replica);
    let alone = quorum.isr == 1 << replica;
    let leader = if leads { None } else { quorum.leader };
    let isr = if leads && alone { quorum.isr } else { quorum.isr & !(1 << replica) };
    state.begin_epoch(leader, isr);
}

/// Any ISR member other than the current leader can be elected, whether for failover or for load balancing.
#[inline]
pub(super) fn can_elect(state: &impl Replicas, leader: Replica) -> bool {
    let quorum = state.quorum();
    state.has_epoch_left() && contains(quorum.isr, leader) && quorum.leader != Some(leader)
}

#[inline]
pub(super) fn elect(state: &mut impl Replicas, leader: Replica) {
    state.begin_epoch(Some(leader), state.quorum().isr);
}
