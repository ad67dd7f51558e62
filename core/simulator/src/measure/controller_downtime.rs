//! Measures how long there is no active controller.
//!
//! The controller is lost when it dies, is paused, resigns or is isolated. Its successor counts once it has loaded its
//! state and become active. Measurement starts with the first controller.

use alloc::vec::Vec;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::time::{Span, Time};

#[allow(deprecated)]
pub use crate::deprecated::measure::Office;

/// Tracks the active controller and failover times.
#[derive(Clone, Debug, Default)]
pub struct ControllerDowntime {
    holder: Option<NodeId>,
    lost: Option<Time>,
    /// Whether the controller died, in which case it counts as missing until a controller becomes active.
    died: bool,
    failovers: Vec<Span>,
}

impl ControllerDowntime {
    /// Records that this node has become the active controller.
    pub(super) fn taken(&mut self, node: NodeId, now: Time) {
        if let Some(lost) = self.lost.take() {
            self.failovers.push(now.since(lost));
        }
        self.holder = Some(node);
        self.died = false;
    }

    /// Records that this node is down, is isolated or has resigned.
    pub(super) fn left(&mut self, node: NodeId, now: Time) {
        if self.holder == Some(node) && self.lost.is_none() {
            self.lost = Some(now);
        }
    }

    /// Records that this node has died.
    pub(super) fn died(&mut self, node: NodeId, now: Time) {
        self.left(node, now);
        self.died |= self.holder == Some(node);
    }

    /// Records that this node is reachable again. It is still the controller unless it died or was replaced.
    pub(super) fn back(&mut self, node: NodeId) {
        if self.holder == Some(node) && !self.died {
            self.lost = None;
        }
    }

    /// The current or most recent controller.
    pub const fn holder(&self) -> Option<NodeId> {
        self.holder
    }

    /// The duration of each failover.
    pub fn failovers(&self) -> &[Span] {
        &self.failovers
    }

    /// The time since which there has been no controller.
    pub const fn lost_since(&self) -> Option<Time> {
        self.lost
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failover_lasts_from_the_loss_of_a_controller_until_the_next_is_active() {
        let (one, two) = (NodeId::controller(1), NodeId::controller(2));
        let mut downtime = ControllerDowntime::default();
        downtime.taken(one, Time(5));
        downtime.left(two, Time(6));
        assert_eq!(downtime.lost_since(), None, "a different controller crashed");
        downtime.left(one, Time(10));
        downtime.left(one, Time(11));
        downtime.taken(two, Time(30));
        assert_eq!((downtime.failovers(), downtime.holder()), (&[Span(20)][..], Some(two)));
    }

    #[test]
    fn a_controller_that_recovers_in_time_causes_no_failover() {
        let mut downtime = ControllerDowntime::default();
        downtime.taken(NodeId::controller(1), Time(5));
        downtime.left(NodeId::controller(1), Time(10));
        downtime.back(NodeId::controller(1));
        assert_eq!((downtime.failovers().len(), downtime.lost_since()), (0, None));
    }

    #[test]
    fn a_crashed_controller_counts_as_missing_until_it_is_active_again() {
        let mut downtime = ControllerDowntime::default();
        downtime.taken(NodeId::controller(1), Time(5));
        downtime.died(NodeId::controller(1), Time(10));
        downtime.back(NodeId::controller(1));
        assert_eq!(downtime.lost_since(), Some(Time(10)));
        downtime.taken(NodeId::controller(1), Time(40));
        assert_eq!((downtime.failovers(), downtime.lost_since()), (&[Span(30)][..], None));
    }
}
