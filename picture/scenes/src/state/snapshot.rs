//! The cluster at one event.

use super::belief::Belief;
use super::metadata::Metadata;
use crate::{CELLS, Machine};
use kraftscope_core::beats::{self, Countdown, Subject, Timeout};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_core::view::{ClusterView, LogView, ReplicaView};
use kraftscope_core::world::limits::CLIENT_ID;
use std::rc::Rc;
use std::sync::Arc;

/// The `client.id` of the producer in a drawing's scenario. It changes no behaviour, and stays in saved runs and links.
pub const DRAWING_CLIENT_ID: &str = "kraftscope-draw";

/// Whether a run was made for a drawing.
pub fn is_drawn(sim: &Sim) -> bool {
    let name = sim.world().machines.configs.setting(NodeId::producer(1), CLIENT_ID);
    name.is_some_and(|name| name.as_str() == DRAWING_CLIENT_ID)
}

/// The offset after the last record of a log that any leader has committed.
fn committed_end(log: &LogView) -> Option<Offset> {
    log.cells.iter().rfind(|cell| cell.ever_committed).map(|cell| cell.offset.next())
}

/// What a scene knows of the cluster at one event.
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// The cluster.
    pub view: Rc<ClusterView>,
    /// The timers that the subject is waiting for.
    pub countdowns: Vec<Countdown>,
    /// The limits of processes, which the view leaves out.
    pub(crate) machines: Vec<Machine>,
    /// The store and the brokers' copies, for the Metadata scene.
    pub(crate) metadata: Option<Arc<Metadata>>,
    /// Set if the scene is drawn from one node's point of view.
    pub(crate) belief: Option<Arc<Belief>>,
    /// Whether the run starts from a drawing.
    pub(crate) is_drawn: bool,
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
            metadata: (subject == Subject::Metadata).then(|| Metadata::of(sim)).flatten().map(Arc::new),
            belief: None,
            is_drawn: is_drawn(sim),
            view,
        }
    }

    /// The same with every leader's high watermark past all that was ever committed, if one lags. A new leader starts
    /// with the watermark that it had as a follower, but on the first screen an order that was safe stays safe.
    pub fn with_lasting_commits(&self) -> Option<Snapshot> {
        let is_lagging = |log: &LogView| log.hw.is_some_and(|hw| Some(hw) < committed_end(log));
        let is_behind = |copy: &ReplicaView| copy.is_true_leader && is_lagging(&copy.log);
        self.view.partitions.iter().flat_map(|row| &row.copies).find(|copy| is_behind(copy))?;
        let mut snapshot = self.clone();
        let copies = Rc::make_mut(&mut snapshot.view).partitions.iter_mut().flat_map(|row| &mut row.copies);
        for copy in copies.filter(|copy| is_behind(copy)) {
            copy.log.hw = committed_end(&copy.log);
            copy.log.cells.iter_mut().for_each(|cell| cell.committed |= cell.ever_committed);
        }
        Some(snapshot)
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
