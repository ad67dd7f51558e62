//! Faults of whole sites: a power failure, an isolated site, and a broken link between two sites.

use super::Driver;
use super::nodes::servers;
use crate::fault::Fault;
use crate::script::Act;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::node::Loss;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::net::Link;

impl Driver {
    /// Cuts the power of a random site if `fault` is a blackout, and otherwise its links to one or all other sites.
    pub(super) fn site_fault(&mut self, fault: Fault, sim: &Sim, acts: &mut Vec<Act>) {
        if !self.tolerance.allows_outage(sim) {
            return;
        }
        let genesis = &sim.world().genesis;
        let names: Vec<Text> = genesis.sites.names().collect();
        let site = self.rng.pick(&names);
        let peer = self.rng.pick(&names);
        let (inside, mut outside): (Vec<NodeId>, Vec<NodeId>) =
            servers(sim, None).into_iter().partition(|&node| genesis.site_name(node) == site);
        if fault == Fault::Blackout {
            if self.tolerance.allows_loss(sim, &inside) {
                inside.into_iter().for_each(|node| self.crash(node, Loss::Unflushed, sim, acts));
            }
            return;
        }
        outside.retain(|&node| peer == site || genesis.site_name(node) == peer);
        let pairs = inside.iter().flat_map(|&one| outside.iter().map(move |&other| (one, other)));
        let links: Vec<Link> =
            pairs.flat_map(|(a, b)| [Link { from: a, to: b }, Link { from: b, to: a }]).collect();
        self.cut_links(&links, sim, acts);
    }
}
