//! The scenes from one node's point of view.
//!
//! A `Witness` is everything that one node has: its process, its timers and its configuration. `view` turns it into the
//! same plain data that the ordinary scenes draw, and has no access to the simulator, so another node's state cannot
//! reach the picture. `inbox` adds when the node last received a message from each peer, and `beat` keeps its own part
//! of a beat. Only `differences` also looks at the real cluster.
//!
//! Left out: sites, resource limits, the remote tier and the state of groups.

mod beat;
mod differences;
mod inbox;
mod logs;
mod partitions;
mod view;

pub use differences::{Aspect, Difference, differences};

use crate::{Machine, Snapshot};
use inbox::Inbox;
use kraftscope_core::beats::Subject;
use kraftscope_core::client;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, NodeKind, StepId, Text};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::process::{Broker, Process};
use kraftscope_core::sim::Sim;
use kraftscope_core::view::Health;
use kraftscope_core::world::Slot;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::queue::Armed;
use std::rc::Rc;
use std::sync::Arc;

/// What a scene needs to know about its point of view, besides the node's view of the cluster.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Belief {
    pub(crate) node: NodeId,
    pub(crate) health: Health,
    /// The process that it takes for the active controller.
    pub(crate) controller: Option<NodeId>,
    /// Whether it keeps the brokers' sessions.
    pub(crate) has_sessions: bool,
    pub(crate) inbox: Inbox,
}

/// One node, without the rest of the cluster.
struct Witness<'w> {
    slot: &'w Slot,
    timers: &'w [Armed],
    genesis: &'w Genesis,
    /// The configured processes, which never change during a run.
    roster: Vec<NodeId>,
    /// The value that is displayed for a producer's record with this serial number. It never changes either.
    value_of: Box<dyn Fn(NodeId, u32) -> Text + 'w>,
}

/// Whether this scene can be drawn from a node's point of view.
pub const fn supports(subject: Subject) -> bool {
    matches!(subject, Subject::Cluster | Subject::Partition(_) | Subject::Quorum | Subject::Voters(_))
}

/// The nodes that have a point of view: brokers, controllers and simulated clients.
pub fn viewpoints(sim: &Sim) -> impl Iterator<Item = NodeId> {
    roster(sim).filter(|node| node.kind() != NodeKind::ZooKeeper)
}

/// All processes but the real clients.
fn roster(sim: &Sim) -> impl Iterator<Item = NodeId> {
    let producers = &sim.world().genesis.producers;
    let is_external = |node: NodeId| {
        let index = usize::from(node.number().saturating_sub(1));
        node.kind() == NodeKind::Producer && producers.get(index).is_none_or(|spec| spec.outside)
    };
    sim.world().slots.iter().map(|slot| slot.id).filter(move |node| !is_external(*node))
}

impl Snapshot {
    /// What `node` knows after `event`, which need not be the cursor. `None` if there is no such node.
    pub fn seen_by(history: &History, event: StepId, node: NodeId, subject: Subject) -> Option<Snapshot> {
        let mut inbox = Inbox::recorded(history, event, node);
        if event == history.event() {
            return Snapshot::of_witness(history.sim(), node, subject, inbox);
        }
        let mut replay = Replay::near(history, event);
        while replay.event() < event && replay.advance_or_simulate(history) {
            let step = replay.step();
            if step.node == Some(node) {
                inbox.receive(step.delivered, step.time, || step.notes.iter());
            }
        }
        Snapshot::of_witness(replay.sim(), node, subject, inbox)
    }

    fn of_witness(sim: &Sim, node: NodeId, subject: Subject, mut inbox: Inbox) -> Option<Snapshot> {
        let witness = Witness::of(sim, node)?;
        inbox.forget_before(witness.slot.started_at);
        let belief = Belief {
            node,
            health: witness.slot.health,
            controller: witness.controller(),
            has_sessions: witness.is_active_controller(),
            inbox,
        };
        Some(Snapshot {
            view: Rc::new(witness.view(subject, sim.event(), sim.now())),
            countdowns: Vec::new(),
            machines: vec![Machine::of_witness(witness.slot, subject)],
            metadata: None,
            belief: Some(Arc::new(belief)),
            is_drawn: super::snapshot::is_drawn(sim),
        })
    }

    /// Its point of view, unless it shows everything.
    pub(crate) fn belief(&self) -> Option<&Arc<Belief>> {
        self.belief.as_ref()
    }
}

impl<'w> Witness<'w> {
    fn of(sim: &'w Sim, node: NodeId) -> Option<Witness<'w>> {
        Some(Witness {
            slot: sim.world().slot(node)?,
            timers: sim.queue().armed(node),
            genesis: &sim.world().genesis,
            roster: roster(sim).collect(),
            value_of: Box::new(|producer, serial| sim.value_of(producer, serial)),
        })
    }

    const fn process(&self) -> Option<&'w Process> {
        self.slot.process.as_ref()
    }

    fn broker(&self) -> Option<&'w Broker> {
        self.process()?.broker()
    }

    /// A server's copy of the cluster metadata.
    fn image(&self) -> Option<&'w Image> {
        match self.process()? {
            Process::Broker(broker) => Some(&broker.image),
            process => Some(process.control()?.image()),
        }
    }

    /// A client's cached metadata.
    fn metadata(&self) -> Option<&'w client::metadata::Metadata> {
        match self.process()? {
            Process::Producer(producer) => Some(&producer.network.metadata),
            Process::Consumer(consumer) => Some(&consumer.network.metadata),
            _ => None,
        }
    }

    fn is_active_controller(&self) -> bool {
        self.process().and_then(Process::control).is_some_and(|control| control.is_active())
    }

    fn controller(&self) -> Option<NodeId> {
        match self.broker().and_then(Broker::zookeeper) {
            Some(plane) => plane.controller.controller(),
            None => {
                let quorum = self.process()?.quorum()?;
                // A leader that has resigned is still the stored leader of its epoch.
                quorum.leader().filter(|leader| *leader != self.slot.id || quorum.is_leader())
            }
        }
    }

    /// The latest controller epoch that a server knows of.
    fn controller_epoch(&self) -> Option<u32> {
        match self.process()?.quorum() {
            Some(quorum) => Some(quorum.epoch().0),
            None => {
                let broker = self.broker()?;
                Some(broker.replicas.controller_epoch().max(broker.zookeeper()?.controller.epoch()))
            }
        }
    }

    /// Whether its metadata lists this broker as alive.
    fn lists(&self, broker: NodeId) -> bool {
        match self.image() {
            Some(image) => image.brokers.get(&broker).is_some_and(|registration| !registration.fenced),
            None => self.metadata().is_some_and(|metadata| metadata.brokers.contains(broker)),
        }
    }

    fn nodes(&self, kind: NodeKind) -> impl Iterator<Item = NodeId> {
        self.roster.iter().copied().filter(move |node| node.kind() == kind)
    }

    /// It cannot see another process fail.
    fn health_of(&self, node: NodeId) -> Health {
        if node == self.slot.id { self.slot.health } else { Health::Up }
    }
}
