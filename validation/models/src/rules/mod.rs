//! The transitions of the partition models, each with a guard and an effect.
//!
//! [`enabled`] evaluates the guard, [`apply`] performs an enabled action, and `every_action` enumerates the
//! candidates. The actions are defined by role in [`controller`], [`leader`] and [`follower`].
//!
//! Source: KafkaReplication.tla for the shared actions, and the module of each [`Spec`] for the rest.

pub mod controller;
pub mod follower;
pub mod leader;

use crate::replicas::{Replica, Replicas};
use crate::spec::{Rule, Spec};

/// The rules in effect: a model, minus any KIP-320 rules that are disabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rules {
    /// The model.
    pub spec: Spec,
    /// Bit `i` is set if rule `i` of [`Rule::ALL`] is disabled. Only KIP-320 has these rules.
    without: u8,
}

impl Rules {
    /// The rules of a model as published.
    pub const fn of(spec: Spec) -> Self {
        Self { spec, without: 0 }
    }

    /// Returns these rules with `rule` disabled.
    pub const fn without(self, rule: Rule) -> Self {
        Self { without: self.without | 1 << rule as u8, ..self }
    }

    /// Whether `rule` is enabled.
    #[inline]
    pub(crate) const fn keep(self, rule: Rule) -> bool {
        self.without & 1 << rule as u8 == 0
    }
}

/// A transition of a partition model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// The controller removes a replica from the ISR, deposing it if it is the leader.
    ControllerShrinkIsr {
        /// The replica to remove.
        replica: Replica,
    },
    /// The controller elects a member of the ISR.
    ControllerElectLeader {
        /// The new leader.
        leader: Replica,
    },
    /// The replica named in the request for `epoch` becomes the leader.
    BecomeLeader {
        /// The epoch of the request.
        epoch: u32,
    },
    /// A presumed leader accepts a record from a producer.
    LeaderWrite {
        /// The presumed leader.
        leader: Replica,
    },
    /// The true leader removes a lagging follower from the ISR.
    LeaderShrinkIsr {
        /// The leader.
        leader: Replica,
        /// The replica to remove.
        replica: Replica,
    },
    /// The true leader adds a follower to the ISR.
    LeaderExpandIsr {
        /// The leader.
        leader: Replica,
        /// The replica to add.
        replica: Replica,
    },
    /// A presumed leader advances its high watermark by one record.
    LeaderIncHighWatermark {
        /// The presumed leader.
        leader: Replica,
    },
    /// A replica handles the request for `epoch`, which names another leader.
    BecomeFollower {
        /// The new follower.
        replica: Replica,
        /// The epoch of the request.
        epoch: u32,
    },
    /// A follower fetches the next record and the leader's high watermark.
    FollowerFetch {
        /// The follower.
        follower: Replica,
        /// The replica it fetches from.
        leader: Replica,
    },
    /// A follower detects that its log has diverged from the leader's and truncates (first draft of KIP-320 only).
    FollowerTruncate {
        /// The follower.
        follower: Replica,
        /// The replica whose log it is compared with.
        leader: Replica,
    },
}

/// Whether the guard of `action` holds.
#[inline]
pub fn enabled(rules: Rules, state: &impl Replicas, action: Action) -> bool {
    match action {
        Action::ControllerShrinkIsr { replica } => controller::can_shrink_isr(state, replica),
        Action::ControllerElectLeader { leader } => controller::can_elect(state, leader),
        Action::BecomeLeader { epoch } => leader::can_become(state, epoch),
        Action::LeaderWrite { leader } => leader::can_write(state, leader),
        Action::LeaderShrinkIsr { leader, replica } => leader::can_shrink_isr(rules, state, leader, replica),
        Action::LeaderExpandIsr { leader, replica } => leader::can_expand_isr(rules, state, leader, replica),
        Action::LeaderIncHighWatermark { leader } => leader::can_inc_high_watermark(rules, state, leader),
        Action::BecomeFollower { replica, epoch } => follower::can_become(rules, state, replica, epoch),
        Action::FollowerFetch { follower, leader } => follower::can_fetch(rules, state, follower, leader),
        Action::FollowerTruncate { follower, leader } => {
            follower::can_truncate(rules, state, follower, leader)
        }
    }
}

/// Performs an enabled action.
#[inline]
pub fn apply(rules: Rules, state: &mut impl Replicas, action: Action) {
    match action {
        Action::ControllerShrinkIsr { replica } => controller::shrink_isr(state, replica),
        Action::ControllerElectLeader { leader } => controller::elect(state, leader),
        Action::BecomeLeader { epoch } => leader::become_leader(state, epoch),
        Action::LeaderWrite { leader } => leader::write(state, leader),
        Action::LeaderShrinkIsr { leader, replica } => leader::shrink_isr(state, leader, replica),
        Action::LeaderExpandIsr { leader, replica } => leader::expand_isr(state, leader, replica),
        Action::LeaderIncHighWatermark { leader } => leader::inc_high_watermark(state, leader),
        Action::BecomeFollower { replica, epoch } => follower::become_follower(rules, state, replica, epoch),
        Action::FollowerFetch { follower, leader } => follower::fetch(state, follower, leader),
        Action::FollowerTruncate { follower, leader } => follower::truncate(state, follower, leader),
    }
}

/// Calls `visit` for every action that exists for the state's replicas and epochs, whether enabled or not.
#[inline]
pub(crate) fn every_action(state: &impl Replicas, mut visit: impl FnMut(Action)) {
    let epochs = state.next_epoch();
    for replica in 0..state.count() {
        visit(Action::ControllerElectLeader { leader: replica });
        visit(Action::ControllerShrinkIsr { replica });
        visit(Action::LeaderWrite { leader: replica });
        visit(Action::LeaderIncHighWatermark { leader: replica });
        (0..epochs).for_each(|epoch| visit(Action::BecomeFollower { replica, epoch }));
        for other in (0..state.count()).filter(|&other| other != replica) {
            visit(Action::LeaderExpandIsr { leader: replica, replica: other });
            visit(Action::LeaderShrinkIsr { leader: replica, replica: other });
            visit(Action::FollowerFetch { follower: replica, leader: other });
            visit(Action::FollowerTruncate { follower: replica, leader: other });
        }
    }
    (0..epochs).for_each(|epoch| visit(Action::BecomeLeader { epoch }));
}
