//! The invariants of the partition models.
//!
//! Source: KafkaReplication.tla, `WeakIsr` and `StrongIsr`.

use crate::replicas::{Replica, ReplicaSet, Replicas, members};

/// The bit index for `weak_isr`.
pub const WEAK: u32 = 0;
/// The bit index for `strong_isr`.
pub const STRONG: u32 = 1;

/// Every replica that considers itself the leader agrees with every member of *its own view* of the ISR on all records
/// below its high watermark.
#[inline]
pub(crate) fn weak_isr(state: &impl Replicas) -> bool {
    leaders(state).all(|leader| agree(state, leader, state.believed(leader).isr))
}

/// Every replica that considers itself the leader agrees with every member of the *controller's* ISR on all records
/// below its high watermark. The next leader therefore has every record that a consumer has seen.
#[inline]
pub(crate) fn strong_isr(state: &impl Replicas) -> bool {
    let isr = state.quorum().isr;
    leaders(state).all(|leader| agree(state, leader, isr))
}

#[inline]
fn leaders(state: &impl Replicas) -> impl Iterator<Item = Replica> {
    (0..state.count()).filter(|&replica| state.presumes_leadership(replica))
}

#[inline]
fn agree(state: &impl Replicas, leader: Replica, isr: ReplicaSet) -> bool {
    (0..state.hw(leader)).all(|offset| {
        let entry = state.entry(leader, offset);
        members(isr).all(|member| entry.is_some() && state.entry(member, offset) == entry)
    })
}
