//! The sites of a stretched cluster: which nodes are in each, and how far apart they are.
//!
//! Kafka knows nothing about sites. It sees only `broker.rack`, which defaults to the site's name here, and the latency.
//! Invariant: if there is a site, every server is in exactly one. A client may be in none.

use super::World;
use super::genesis::Genesis;
use super::net::{Latency, Link};
use super::words;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::ops::RangeInclusive;
use kraftscope_protocol::config::Racks;
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList, Offset, Text};
use kraftscope_protocol::mode::{MetadataPlane, Mode};
use kraftscope_protocol::record::Record;
use kraftscope_protocol::replication::ReplicaLog;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Span;
use serde::Serialize;

/// The maximum number of sites.
pub(crate) const MAX_SITES: usize = 6;
/// The maximum length of a site's name.
const MAX_NAME_BYTES: usize = 32;
/// The longest one-way latency between two sites.
const MAX_DISTANCE: Span = Span::secs(10);

/// The sites of a cluster. Sites are identified by their index, in the order of their lines.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Sites {
    names: Vec<Text>,
    members: ShortMap<NodeId, u8>,
    /// The one-way latency between two sites, the lower index first.
    distances: Vec<(u8, u8, Span)>,
}

/// The server that this one stands for in `mode`, so that one `site` line serves all modes.
fn in_mode(node: NodeId, mode: Mode) -> NodeId {
    match (node.kind(), mode.metadata()) {
        (NodeKind::Controller, MetadataPlane::ZooKeeper) => NodeId::zookeeper(node.number().min(19)),
        (NodeKind::ZooKeeper, MetadataPlane::KRaft) => NodeId::controller(node.number()),
        _ => node,
    }
}

impl Sites {
    /// Whether the cluster has no sites.
    pub const fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    /// The names of the sites.
    pub fn names(&self) -> impl Iterator<Item = Text> + '_ {
        self.names.iter().copied()
    }

    /// The nodes that a `site` line puts in this site.
    pub fn members(&self, site: Text) -> impl Iterator<Item = NodeId> + '_ {
        let there = self.members.iter().filter(move |(_, index)| self.names[usize::from(**index)] == site);
        there.map(|(node, _)| *node)
    }

    /// The pairs of sites that have a distance, with their one-way latency.
    pub fn distances(&self) -> impl Iterator<Item = (Text, Text, Span)> + '_ {
        let name = |index: u8| self.names[usize::from(index)];
        self.distances.iter().map(move |&(one, other, latency)| (name(one), name(other), latency))
    }

    /// The largest number of these brokers that share a site.
    pub fn most_in_one(&self, brokers: &NodeList) -> u32 {
        let beside = |one| brokers.iter().filter(|id| self.members.get(id) == self.members.get(&one)).count();
        brokers.iter().map(beside).max().unwrap_or(0) as u32
    }

    /// Puts a node in a site, which is created if it is new.
    ///
    /// # Errors
    /// The name is invalid, there are too many sites, or the node is in another one.
    pub fn add(&mut self, name: &str, node: NodeId) -> Result<(), String> {
        if !Racks::is_name(name) || name.len() > MAX_NAME_BYTES {
            return Err(format!(
                "site '{name}': use up to {MAX_NAME_BYTES} letters, digits, '.', '_' or '-', as in eu-west-1a"
            ));
        }
        let index = self.index(name).unwrap_or(self.names.len() as u8);
        if usize::from(index) == MAX_SITES {
            return Err(format!("site {name}: a cluster can have at most {MAX_SITES} sites"));
        }
        if let Some(other) = self.members.get(&node).filter(|&&other| other != index) {
            return Err(format!(
                "{node} is in site {} already; list it once",
                self.names[usize::from(*other)]
            ));
        }
        if usize::from(index) == self.names.len() {
            self.names.push(words::short(name)?);
        }
        self.members.insert(node, index);
        Ok(())
    }

    /// Sets the one-way latency between two sites.
    ///
    /// # Errors
    /// A site is unknown, both are the same, or the latency is out of range.
    pub fn set_distance(&mut self, one: &str, other: &str, latency: Span) -> Result<(), String> {
        let one = self.index(one)?;
        let other = self.index(other)?;
        if one == other || latency == Span::ZERO || latency > MAX_DISTANCE {
            return Err(String::from("a distance needs two different sites and a latency from 1us to 10s"));
        }
        let pair = (one.min(other), one.max(other));
        self.distances.retain(|known| (known.0, known.1) != pair);
        let at = self.distances.partition_point(|known| (known.0, known.1) < pair);
        self.distances.insert(at, (pair.0, pair.1, latency));
        Ok(())
    }

    fn index(&self, name: &str) -> Result<u8, String> {
        let found = self.names.iter().position(|known| known.as_str() == name);
        found.map(|index| index as u8).ok_or_else(|| self.unknown(name))
    }

    /// The error for a name that is not a site.
    pub(crate) fn unknown(&self, name: &str) -> String {
        match self.names.iter().map(Text::as_str).collect::<Vec<_>>().join(", ") {
            known if known.is_empty() => {
                format!("there is no site '{name}'; add a line 'site {name} broker-1 …'")
            }
            known => format!("there is no site '{name}'; the sites are: {known}"),
        }
    }

    /// Reads the words after `site` or `distance`.
    pub(crate) fn read(&mut self, verb: &str, words: &[&str], mode: Mode) -> Result<(), String> {
        match (verb, words) {
            ("site", [name, nodes @ ..]) if !nodes.is_empty() => {
                nodes.iter().try_for_each(|node| self.add(name, in_mode(NodeId::parse(node)?, mode)))
            }
            ("site", _) => {
                Err(String::from("expected a name and nodes, as in 'site east broker-1 controller-1'"))
            }
            (_, [one, other, latency]) => self.set_distance(one, other, words::span(latency)?),
            _ => {
                Err(String::from("expected two sites and a one-way latency, as in 'distance east west 6ms'"))
            }
        }
    }

    /// The `site` and `distance` lines.
    pub(crate) fn lines(&self) -> String {
        let mut text = String::new();
        for site in self.names() {
            let nodes: Vec<String> = self.members(site).map(|node| node.to_string()).collect();
            text.push_str(&format!("site {site} {}\n", nodes.join(" ")));
        }
        for (one, other, latency) in self.distances() {
            text.push_str(&format!("distance {one} {other} {}\n", words::show_span(latency)));
        }
        text
    }

    /// Replaces controllers by ZooKeeper servers, or the other way round.
    pub(super) fn move_to(&mut self, mode: Mode) {
        self.members = self.members.iter().map(|(&node, &site)| (in_mode(node, mode), site)).collect();
    }
}

impl Genesis {
    /// The index of a node's site. The two roles of a combined node share it.
    fn site_index(&self, node: NodeId) -> Option<u8> {
        let members = &self.sites.members;
        members.get(&node).or_else(|| members.get(&self.other_role(node)?)).copied()
    }

    /// The name of a node's site.
    pub fn site_name(&self, node: NodeId) -> Option<Text> {
        self.site_index(node).map(|index| self.sites.names[usize::from(index)])
    }

    /// Adapts the sites after nodes were added or removed. A new server goes to the site with the fewest of its kind,
    /// among those that have any. A site without nodes disappears.
    pub fn fit_sites(&mut self) {
        let servers: Vec<NodeId> =
            self.broker_ids().chain(self.all_controller_ids()).chain(self.zookeeper_ids()).collect();
        let mut sites = Sites::default();
        for site in self.sites.names() {
            let nodes = servers.iter().copied().chain(self.producer_ids()).chain(self.consumer_ids());
            // The name was valid before, and each node has one site.
            nodes
                .filter(|&node| self.site_name(node) == Some(site))
                .for_each(|node| drop(sites.add(site.as_str(), node)));
        }
        for server in servers {
            let count = |site: &Text| sites.members(*site).filter(|id| id.kind() == server.kind()).count();
            let emptiest = sites.names().min_by_key(|site| count(site).wrapping_sub(1));
            // This fails for a server that has a site already.
            drop(emptiest.map(|site| sites.add(site.as_str(), server)));
        }
        for (one, other, latency) in self.sites.distances() {
            drop(sites.set_distance(one.as_str(), other.as_str(), latency));
        }
        self.sites = sites;
    }

    /// The range of one hop's latency: within 5% of the distance between two sites, and `usual` everywhere else.
    pub(crate) fn latency_range(&self, link: Link, usual: Latency) -> RangeInclusive<Span> {
        if self.sites.distances.is_empty() {
            return usual.range();
        }
        let ends = self.site_index(link.from).zip(self.site_index(link.to));
        let pair = ends.map(|(one, other)| (one.min(other), one.max(other)));
        match self.sites.distances.iter().find(|known| Some((known.0, known.1)) == pair) {
            Some(&(.., latency)) if usual == Latency::Fixed => latency..=latency,
            Some(&(.., Span(micros))) => Span(micros - micros / 20)..=Span(micros + micros / 20),
            None => usual.range(),
        }
    }

    /// `broker.rack`, completed with the sites' names; `None` without sites, or if the names are too long.
    pub(super) fn racks_with_sites(&self) -> Option<Racks> {
        if self.sites.is_empty() {
            return None;
        }
        let rack =
            |(place, broker)| self.settings.broker_rack.name_of(place).or_else(|| self.site_name(broker));
        let names: Vec<Text> = (1..).zip(self.broker_ids()).map(rack).collect::<Option<_>>()?;
        Racks::parse(&names.iter().map(Text::as_str).collect::<Vec<_>>().join(","))
    }

    pub(super) fn validate_sites(&self) -> Result<(), String> {
        let Some(first) = self.sites.names().next() else { return Ok(()) };
        let servers = || self.broker_ids().chain(self.all_controller_ids()).chain(self.zookeeper_ids());
        for (&node, &index) in &self.sites.members {
            let site = self.sites.names[usize::from(index)];
            if !servers().chain(self.producer_ids()).chain(self.consumer_ids()).any(|id| id == node) {
                return Err(format!(
                    "site {site}: there is no {node}; add it to the cluster, or remove it here"
                ));
            }
            if let Some(other) = self.other_role(node).filter(|&other| self.site_index(other) != Some(index))
            {
                return Err(format!("site {site}: {node} and {other} are one process; put them in one site"));
            }
        }
        if let Some(server) = servers().find(|&server| self.site_index(server).is_none()) {
            return Err(format!("{server} is in no site; add it to a line such as 'site {first} {server}'"));
        }
        if self.brokers > 0 && self.racks_with_sites().is_none() {
            return Err(String::from("the names of the sites and racks exceed 280 characters; shorten them"));
        }
        Ok(())
    }
}

/// The end of the records that two replicas have in common.
fn common_end(one: &ReplicaLog, other: &ReplicaLog) -> Offset {
    let shared = one.epochs.entries().iter().rev().find_map(|line| {
        let theirs = other.end_offset_for(line.epoch)?;
        let has_epoch = other.epochs.entries().iter().any(|own| own.epoch == line.epoch);
        if !has_epoch {
            return None;
        }
        one.end_offset_for(line.epoch).map(|mine| mine.end.min(theirs.end))
    });
    // What the other replica has deleted by retention is not at risk.
    shared.unwrap_or_default().max(other.log.start())
}

impl World {
    /// Visits each series of records that is on a disk in this site, but neither in another site nor in the remote tier.
    pub(crate) fn each_record_only_in(&self, site: Text, visit: &mut dyn FnMut(&Record)) {
        let brokers = || self.of_kind(NodeKind::Broker);
        let is_here = |id| self.genesis.site_name(id) == Some(site);
        for slot in brokers().filter(|slot| is_here(slot.id)) {
            // A record that an earlier broker of this site has was visited there.
            let others: Vec<_> = brokers().filter(|other| other.id < slot.id || !is_here(other.id)).collect();
            for (partition, replica) in &slot.logs().replicas {
                let copies = others.iter().filter_map(|other| other.logs().replicas.get(partition));
                let remote = self.remote.iter().flat_map(|tier| tier.segments(*partition));
                let uploaded = remote.rev().find(|segment| segment.is_readable() && segment.matches(replica));
                let ends = copies
                    .map(|copy| common_end(replica, copy))
                    .chain(uploaded.map(|segment| segment.offsets().end));
                for (_, record) in replica.remaining(ends.max().unwrap_or_default(), replica.leo()) {
                    visit(&record);
                }
            }
        }
    }
}
