//! The cluster at one event.

use crate::{CELLS, Machine};
use kraftscope_core::beats::{self, Countdown, Subject, Timeout};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_core::view::ClusterView;
use std::rc::Rc;

/// What a scene knows of the cluster at one event.
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// The cluster.
    pub view: Rc<ClusterView>,
    /// The timers that the subject is waiting for.
    pub countdowns: Vec<Countdown>,
    /// The limits and beliefs of processes, which the view leaves out.
    pub machines: Vec<Machine>,
}

impl Snapshot {
    /// The cluster as it is now.
    pub fn of(sim: &Sim, subject: Subject) -> Snapshot {
        Snapshot::with_view(sim, Rc::new(sim.view(CELLS)), subject)
    }

    /// The same, where the view of `sim` has been built already.
    pub fn with_view(sim: &Sim, view: Rc<ClusterView>, subject: Subject) -> Snapshot {
        Snapshot {
            countdowns: beats::countdowns(sim, &view, subject),
            machines: Machine::all(sim, subject),
            view,
        }
    }

    /// The timer that is drawn outside the wait for it: one that has run for a quarter of its time. An election timer
    /// is a ring around its voter already.
    pub(crate) fn overdue(&self, now: Time) -> Option<Countdown> {
        let is_ring = |countdown: &Countdown| {
            matches!(countdown.timeout, Timeout::Election | Timeout::RaftElection | Timeout::QuorumFetch)
        };
        self.countdowns
            .first()
            .copied()
            .filter(|countdown| !is_ring(countdown) && now.since(countdown.since).0 >= countdown.limit.0 / 4)
    }
}
