//! Views of the sites of a stretched cluster.

use super::ClusterView;
use crate::sim::Sim;
use crate::world::net::Link;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, Text};
use kraftscope_protocol::time::Span;
use serde::Serialize;

/// One site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SiteView {
    /// Its name.
    pub name: Text,
    /// Its servers and clients.
    pub nodes: Vec<NodeId>,
    /// Whether any of its servers has power.
    pub powered: bool,
    /// The number of acknowledged records that exist only on the disks of this site.
    pub only_here: u64,
    /// The one-way latency to each later site that has a distance from this one.
    pub distances: Vec<(Text, Span)>,
    /// The sites to which every link between servers is cut, in at least one direction.
    pub cut_from: Vec<Text>,
}

impl ClusterView {
    /// The site of a node.
    pub fn site_of(&self, node: NodeId) -> Option<&SiteView> {
        self.sites.iter().find(|site| site.nodes.contains(&node))
    }

    /// The name of the rack with this identifier; empty if no broker is in it.
    pub fn rack_name(&self, rack: char) -> Text {
        self.brokers
            .iter()
            .find(|broker| broker.rack == Some(rack))
            .and_then(|broker| broker.rack_name)
            .unwrap_or_default()
    }
}

/// Whether both sites have servers, and every link between those is cut.
fn are_cut(sim: &Sim, one: &SiteView, other: &SiteView) -> bool {
    let is_cut = |from, to| sim.net().links.get(&Link { from, to }).is_some_and(|state| state.cut);
    let mut found = false;
    for &from in one.nodes.iter().filter(|node| !node.is_client()) {
        for &to in other.nodes.iter().filter(|node| !node.is_client()) {
            if !is_cut(from, to) && !is_cut(to, from) {
                return false;
            }
            found = true;
        }
    }
    found
}

pub(super) fn all(sim: &Sim) -> Vec<SiteView> {
    let world = sim.world();
    let sites = &sim.world().genesis.sites;
    let site = |name| {
        let slots = || world.slots.iter().filter(move |slot| world.genesis.site_name(slot.id) == Some(name));
        let mut servers = slots().filter(|slot| !slot.id.is_client() && slot.incarnation.0 > 0).peekable();
        SiteView {
            name,
            nodes: slots().map(|slot| slot.id).collect(),
            powered: servers.peek().is_none() || servers.any(|slot| slot.powered),
            only_here: sim.promises().only_in_site(world, name),
            distances: sites
                .distances()
                .filter(|distance| distance.0 == name)
                .map(|distance| (distance.1, distance.2))
                .collect(),
            cut_from: Vec::new(),
        }
    };
    let mut all: Vec<SiteView> = sites.names().map(site).collect();
    for place in 0..all.len() {
        all[place].cut_from = all
            .iter()
            .filter(|candidate| are_cut(sim, &all[place], candidate))
            .map(|candidate| candidate.name)
            .collect();
    }
    all
}
