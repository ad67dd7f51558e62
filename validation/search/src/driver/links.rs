//! Network faults: partitions of various shapes, slow links and nodes, a failing object store, and leaders or followers that are cut off from
//! the controller (F10, F14, F16, F17).

use super::nodes::servers;
use super::{Driver, metadata_node_kind};
use crate::fault::Fault;
use crate::script::Act;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::StoreCondition;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::net::Link;

impl Driver {
    pub(super) fn link_fault(&mut self, fault: Fault, near: Option<NodeId>, sim: &Sim, acts: &mut Vec<Act>) {
        match fault {
            Fault::Slow => self.slow(near, sim, acts),
            Fault::Zombie if self.tolerance.allows_outage(sim) => self.zombie(near, sim, acts),
            Fault::Cut if self.tolerance.allows_outage(sim) => self.cut_shape(near, sim, acts),
            _ => {}
        }
    }

    fn slow(&mut self, near: Option<NodeId>, sim: &Sim, acts: &mut Vec<Act>) {
        let Some(node) = self.choose_server(near, sim) else { return };
        let by = self.rng.span(Span::millis(5), Span::secs(2));
        if self.rng.percent(50) {
            acts.push(Act::Do(Action::Configure(Change::Slow(node, by))));
            self.recover(sim, Act::Do(Action::Configure(Change::Slow(node, Span::ZERO))));
        } else if let Some(to) = self.other(node, sim) {
            let link = Link { from: node, to };
            acts.push(Act::Do(Action::Configure(Change::LinkDelay(link, by))));
            self.recover(sim, Act::Do(Action::Configure(Change::LinkDelay(link, Span::ZERO))));
        }
    }

    pub(super) fn object_store_fault(&mut self, sim: &Sim, acts: &mut Vec<Act>) {
        let slow = StoreCondition::Slow(self.rng.span(Span::millis(1), Span::secs(2)));
        let condition =
            self.rng.pick(&[slow, slow, StoreCondition::Down, StoreCondition::Down, StoreCondition::Hanging]);
        acts.extend(condition.map(|condition| Act::Do(Action::Configure(Change::ObjectStore(condition)))));
        self.recover(sim, Act::Do(Action::Configure(Change::ObjectStore(StoreCondition::Up))));
    }

    fn other(&mut self, node: NodeId, sim: &Sim) -> Option<NodeId> {
        let others: Vec<NodeId> = servers(sim, None).into_iter().filter(|&id| id != node).collect();
        self.rng.pick(&others)
    }

    fn cut_shape(&mut self, near: Option<NodeId>, sim: &Sim, acts: &mut Vec<Act>) {
        let Some(node) = self.choose_server(near, sim) else { return };
        match self.rng.below(8) {
            0..=2 => {
                let Some(to) = self.other(node, sim) else { return };
                let link = Link { from: node, to };
                let back = Link { from: to, to: node };
                let both = self.rng.percent(60);
                self.cut_links(&[link, back][..1 + usize::from(both)], sim, acts);
            }
            3 | 4 => {
                acts.push(Act::Do(Action::Isolate(node)));
                self.recover(sim, Act::Do(Action::Rejoin(node)));
            }
            5 => self.cut_all(node, NodeKind::Broker, sim, acts),
            6 => self.cut_all(node, NodeKind::Controller, sim, acts),
            _ => self.split(sim, acts),
        }
    }

    pub(super) fn cut_links(&mut self, links: &[Link], sim: &Sim, acts: &mut Vec<Act>) {
        for &link in links {
            acts.push(Act::Do(Action::Cut(link)));
        }
        let before = self.rng;
        for &link in links {
            // Usually, all the links heal at the same time.
            if self.rng.percent(70) {
                self.rng = before;
            }
            self.recover(sim, Act::Do(Action::Heal(link)));
        }
    }

    /// Cuts a node off from all nodes of one kind, in one or both directions.
    fn cut_all(&mut self, node: NodeId, kind: NodeKind, sim: &Sim, acts: &mut Vec<Act>) {
        let shape = self.rng.below(3);
        let others = servers(sim, Some(kind)).into_iter().filter(|&id| id != node);
        let links: Vec<Link> = others
            .flat_map(|other| [Link { from: node, to: other }, Link { from: other, to: node }])
            .enumerate()
            .filter(|(i, _)| shape == 2 || i % 2 == shape as usize)
            .map(|(_, link)| link)
            .collect();
        self.cut_links(&links, sim, acts);
    }

    /// Splits the servers into two groups that cannot reach each other.
    fn split(&mut self, sim: &Sim, acts: &mut Vec<Act>) {
        let mut left = Vec::new();
        let mut right = Vec::new();
        for node in servers(sim, None) {
            if self.rng.percent(50) { left.push(node) } else { right.push(node) }
        }
        let pairs = left.iter().flat_map(|&a| right.iter().map(move |&b| (a, b)));
        let links: Vec<Link> =
            pairs.flat_map(|(a, b)| [Link { from: a, to: b }, Link { from: b, to: a }]).collect();
        self.cut_links(&links, sim, acts);
    }

    /// Cuts a broker off from the controllers, but not from other brokers or clients.
    fn zombie(&mut self, near: Option<NodeId>, sim: &Sim, acts: &mut Vec<Act>) {
        let broker = near.filter(|id| id.kind() == NodeKind::Broker);
        let broker = broker.or_else(|| self.choose_leader(sim));
        if let Some(broker) = broker {
            self.cut_all(broker, metadata_node_kind(sim), sim, acts);
        }
    }
}
