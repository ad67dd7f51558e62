//! Puts the servers of an imported cluster into sites. Kafka knows only racks, so this happens only on request.
//!
//! The site of a voter with neither a rack nor a `--site` is guessed. A guess is always reported, and follows the
//! first rule that applies:
//!
//! 1. A server whose name contains a site, such as `controller-east`, is in that site.
//! 2. If all other voters are split evenly between two sites, the remaining voter gets a third site, `tie-breaker`.
//! 3. The server joins the site with the fewest voters.
//!
//! `--site` accepts a server's name in the scenario, its service or file name, or its role and `node.id`
//! (`controller-22`). The scenario numbers controllers from 1, so `controller-2` can be ambiguous. It refers to the
//! scenario, unless you also give a name such as `controller-0` that only the input has. A remark shows how the names
//! were matched.

use crate::assumption::Assumption;
use crate::draft::Draft;
use crate::known::{ClusterDescription, Origins};
use crate::read::list;
use crate::remark::{self, Remark};
use kraftscope_core::config::Racks;
use kraftscope_core::id::{NodeId, NodeKind};
use std::collections::{BTreeMap, BTreeSet};

/// The site of a voter that appears to be in neither of two data sites.
const TIE_BREAKER: &str = "tie-breaker";

/// Where the servers of a stretched cluster are. By default, a server's site is its `broker.rack`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SitePlan(BTreeMap<String, String>);

impl SitePlan {
    /// States the site of some servers: `north=controller-3,broker-5`. A server can be given by its name in the
    /// scenario, by its role and `node.id`, or by the name of its service or file.
    ///
    /// # Errors
    /// If the text has another form, or names a server for the second time.
    pub fn add(&mut self, text: &str) -> Result<(), String> {
        let usage = || format!("'{text}': expected a site and its servers, as in north=controller-3");
        let (site, names) =
            text.split_once('=').filter(|(site, _)| Racks::is_name(site)).ok_or_else(usage)?;
        for name in names.split(',').map(str::trim) {
            if name.is_empty() {
                return Err(usage());
            }
            if NodeId::parse(name).is_ok_and(|node| node.is_client()) {
                return Err(format!("{name} is not a server"));
            }
            if let Some(other) = self.0.insert(name.to_owned(), site.to_owned()) {
                return Err(format!("{name} is in site {other} already; list it once"));
            }
        }
        Ok(())
    }

    /// The stated site of each node. `controller-2` can mean one server in the scenario and another in the input. The
    /// input's names take precedence only if the plan has such a name that the scenario lacks.
    fn resolve(&self, servers: &[Location]) -> Result<BTreeMap<NodeId, String>, Remark> {
        let in_scenario = |name: &str| servers.iter().find(|server| Some(server.node) == scenario_node(name));
        let in_input = |name: &str| {
            let by_id = || {
                servers
                    .iter()
                    .find(|server| server.id.is_some_and(|id| format!("{}-{id}", server.role) == name))
            };
            servers.iter().find(|server| server.name == Some(name)).or_else(by_id)
        };
        let has_role = |name: &str| servers.iter().any(|server| name.starts_with(server.role));
        let prefers_input = self.0.keys().any(|name| has_role(name) && in_scenario(name).is_none());
        let mut sites = BTreeMap::new();
        for (name, site) in &self.0 {
            let server = match prefers_input {
                true => in_input(name).or(in_scenario(name)),
                false => in_scenario(name).or(in_input(name)),
            };
            let Some(server) = server else {
                let labels: Vec<String> = servers.iter().map(Location::label).collect();
                return Err(remark::unknown_server(name, labels.join(", ")));
            };
            if sites.insert(server.node, site.clone()).is_some() {
                return Err(remark::server_twice(server.label()));
            }
        }
        Ok(sites)
    }
}

/// As in a `site` line, `zookeeper-1` and `controller-1` are interchangeable.
fn scenario_node(name: &str) -> Option<NodeId> {
    let node = NodeId::parse(name).ok()?;
    Some(if node.kind() == NodeKind::ZooKeeper { NodeId::controller(node.number()) } else { node })
}

/// A server of the scenario, with what the input says about where it is.
struct Location<'a> {
    node: NodeId,
    role: &'static str,
    /// Its `node.id` in the input.
    id: Option<u32>,
    /// The name of its service or file.
    name: Option<&'a str>,
    rack: Option<String>,
}

impl Location<'_> {
    /// `controller-2 [quorum-b, node.id=22]`, without the parts that add nothing.
    fn label(&self) -> String {
        let own = format!("{}-{}", self.role, self.node.number());
        let name = self.name.filter(|name| *name != own).map(str::to_owned);
        let id = self.id.filter(|id| *id != u32::from(self.node.number())).map(|id| format!("node.id={id}"));
        let aliases: Vec<String> = name.into_iter().chain(id).collect();
        if aliases.is_empty() { own } else { format!("{own} [{}]", aliases.join(", ")) }
    }

    /// The only site that is part of the server's name, as `east` is of `controller-east-1`.
    fn named_site<'s>(&self, sites: &'s BTreeSet<String>) -> Option<&'s String> {
        let words = |text: &str| format!("-{}-", text.to_ascii_lowercase().replace(['_', '.', '/'], "-"));
        let name = words(self.name?);
        // A number in a name counts servers, even if a rack has the same number.
        let mut found =
            sites.iter().filter(|site| site.parse::<u32>().is_err() && name.contains(&words(site)));
        found.next().xor(found.next())
    }
}

impl Draft {
    /// Gives every server a site.
    pub(crate) fn add_sites(
        &mut self,
        plan: &SitePlan,
        known: &ClusterDescription,
        origins: &Origins,
    ) -> Result<(), Remark> {
        let mut servers = self.locations(known, origins);
        let mut sites = plan.resolve(&servers)?;
        // A combined node's controller is in the site of its broker.
        servers.retain(|server| !self.is_combined || server.node.kind() == NodeKind::Broker);
        for server in &servers {
            if let Some(site) = sites.get(&server.node) {
                self.remarks.push(remark::stated_sites(format!("{} ({site})", server.label())));
            } else if let Some(rack) = &server.rack {
                sites.insert(server.node, rack.clone());
            }
        }
        let homeless: Vec<u16> =
            self.brokers.iter().copied().filter(|id| !sites.contains_key(&NodeId::broker(*id))).collect();
        if !homeless.is_empty() {
            return Err(remark::no_site(list(&homeless)));
        }
        if origins.has_unresolved_racks {
            self.add_racks(
                &self.brokers.iter().map(|id| (*id, sites[&NodeId::broker(*id)].clone())).collect(),
            );
        }
        servers.retain(|server| !sites.contains_key(&server.node));
        guess_sites(&servers, &mut sites);
        for server in servers {
            self.assumptions.push(Assumption::Site(format!("{}-{}", server.role, server.node.number())));
            self.remarks.push(remark::assumed_sites(format!("{} ({})", server.label(), sites[&server.node])));
        }
        for (node, site) in sites {
            self.sites.entry(site).or_default().push(node.to_string());
        }
        self.remarks.push(remark::no_distances());
        Ok(())
    }

    /// Reports the racks that only an import with sites can use.
    pub(crate) fn report_unused_racks(&mut self, known: &ClusterDescription, origins: &Origins) {
        if origins.has_unresolved_racks {
            self.remarks.push(remark::unresolved_racks());
        }
        for rack in known.quorum.dedicated.iter().filter_map(|id| known.racks.get(id)) {
            self.remarks.push(remark::other_kind(format!("broker.rack={rack}")));
        }
    }

    fn locations<'a>(&self, known: &ClusterDescription, origins: &'a Origins) -> Vec<Location<'a>> {
        // A rack whose name is not valid for a site goes by the letter that its brokers got.
        let site = |rack: &String| {
            let letter =
                self.racks.iter().find(|(id, _)| !Racks::is_name(rack) && known.racks.get(id) == Some(rack));
            letter.map_or(rack, |(_, letter)| letter).clone()
        };
        let kafka = |node, role, id: &u16| Location {
            node,
            role,
            id: (known.brokers.contains(id) || known.quorum.voters.contains(id))
                .then(|| known.original_id(*id)),
            name: origins.servers.get(id).map(String::as_str),
            rack: known.racks.get(id).map(site),
        };
        let brokers = self.brokers.iter().map(|id| kafka(NodeId::broker(*id), "broker", id));
        let voters = self
            .voters
            .iter()
            .zip(1..)
            .map(|(id, number)| kafka(NodeId::controller(number), "controller", id));
        let zookeepers = (0..self.zookeepers).map(|at| Location {
            node: NodeId::controller(at as u16 + 1),
            role: "zookeeper",
            id: None,
            name: origins.zookeepers.get(at).map(String::as_str),
            rack: None,
        });
        brokers.chain(voters).chain(zookeepers).collect()
    }
}

/// Places voters by their names, and the rest in the sites with the fewest voters. If all but one are known to be split
/// evenly between two sites, the last one is taken to be a tie-breaker in a third.
fn guess_sites(voters: &[Location], sites: &mut BTreeMap<NodeId, String>) {
    let names: BTreeSet<String> = sites.values().cloned().collect();
    sites.extend(voters.iter().filter_map(|voter| Some((voter.node, voter.named_site(&names)?.clone()))));
    let rest: Vec<NodeId> =
        voters.iter().map(|voter| voter.node).filter(|node| !sites.contains_key(node)).collect();
    for node in &rest {
        let voters_in = |site: &String| {
            sites.iter().filter(|(id, own)| id.kind() == NodeKind::Controller && *own == site).count()
        };
        let counts: Vec<usize> = names.iter().map(voters_in).collect();
        let breaks_tie = rest.len() == 1 && matches!(counts[..], [one, other] if one == other && one > 0);
        let site = match sites.values().min_by_key(|site| voters_in(site)) {
            Some(emptiest) if !breaks_tie => emptiest.clone(),
            _ => TIE_BREAKER.to_owned(),
        };
        sites.insert(*node, site);
    }
}
