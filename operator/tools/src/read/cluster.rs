//! Combines the servers from all files into one cluster: decides which belong together, their ids and roles, the mode
//! and the release.

use super::readers::MIN_ISR;
use super::server::{Config, SHAPE, Server, ZooKeeper, host, overlay};
use super::settings::{self, is_placeholder};
use super::{Input, installation, merge, mounts};
use crate::evidence::BrokerMinimums;
use crate::known::{Clues, ClusterDescription, Origins};
use crate::remark;
use kraftscope_core::sort::Order;
use std::collections::{BTreeMap, BTreeSet};

/// The first id that a broker generates in ZooKeeper mode (`reserved.broker.max.id` + 1).
const FIRST_GENERATED_ID: u16 = 1001;

pub(super) fn assemble(input: Input) -> (ClusterDescription, Clues) {
    let Input { mut known, mut clues, servers, zookeepers, mut shared, dynamic, declared, targets, .. } =
        input;
    let mut servers = mounts::match_files(servers, &mut known);
    if let [only] = zookeepers.as_slice() {
        servers.iter_mut().for_each(|server| through_the_host(server, only));
    }
    let mut servers = largest_cluster(servers, &targets, &mut known);
    remove_ownerless(&mut shared, !servers.is_empty(), &mut known);
    clues.evidence.minimums = broker_minimums(&servers, &shared, &dynamic, &mut known);
    add_dynamic(&mut servers, &shared, dynamic, &mut known);
    let zookeepers = mode(&mut servers, &zookeepers, &mut known);
    let nodes = number(servers, &mut known);
    roles(&nodes, &mut known);
    // The running quorum outranks the files.
    if let Some(voters) = clues.evidence.quorum.voters() {
        known.quorum.voters.clone_from(voters);
    }
    clues.evidence.names_zookeeper |= nodes.iter().any(|(_, server)| server.names_only_zookeeper());
    release(&nodes, &mut known);
    installation::infer_release(&clues, &mut known);
    let is_unresolved = |(id, server): &(u16, Server)| {
        server.is_broker() && server.has_unresolved_rack() && !known.racks.contains_key(id)
    };
    clues.origins = Origins {
        servers: unique_names(&nodes),
        zookeepers,
        has_unresolved_racks: nodes.iter().any(is_unresolved),
    };
    let mut servers: Vec<Server> = nodes.into_iter().map(|(_, server)| server).collect();
    if servers.is_empty() {
        servers.push(Server { config: shared.clone(), ..Server::default() });
    }
    merge::topic_defaults(&servers, &declared, &mut known);
    merge::server_settings(&servers, &shared, &clues, &mut known);
    (known, clues)
}

/// Reports shared settings that mean nothing without their server, such as a rack that was extracted with `grep`.
fn remove_ownerless(shared: &mut Config, has_servers: bool, known: &mut ClusterDescription) {
    for key in SHAPE {
        let can_be_shared = match key {
            "num.partitions" | "default.replication.factor" => true,
            "node.id" | "broker.id" | "process.roles" | "broker.rack" => false,
            _ => has_servers,
        };
        if !can_be_shared && shared.remove(key).is_some() {
            known.remarks.push(remark::ownerless(key));
        }
    }
}

/// The values that are written out for each broker. Those of `kafka-configs` outrank the files.
fn broker_minimums(
    servers: &[Server],
    shared: &Config,
    dynamic: &BTreeMap<u16, Config>,
    known: &mut ClusterDescription,
) -> BrokerMinimums {
    let minimum = |config: &Config| config.get(MIN_ISR)?.parse::<u32>().ok();
    let mut by_broker = BTreeMap::new();
    let mut others = Vec::from_iter(minimum(shared));
    for server in servers.iter().filter(|server| server.is_broker()) {
        let Some(value) = minimum(&server.config) else { continue };
        match server.id().and_then(|id| known.node(id)) {
            // Two servers may have the same id.
            Some(id) => others.extend(by_broker.insert(id, value)),
            None => others.push(value),
        }
    }
    by_broker.extend(dynamic.iter().filter_map(|(id, config)| Some((*id, minimum(config)?))));
    let highest = by_broker.values().copied().chain(others).max();
    BrokerMinimums { by_broker, highest }
}

/// Applies the settings of the whole cluster, and then those of single brokers, which may have no file.
fn add_dynamic(
    servers: &mut Vec<Server>,
    shared: &Config,
    mut dynamic: BTreeMap<u16, Config>,
    known: &mut ClusterDescription,
) {
    for server in servers.iter_mut() {
        let own = server.id().and_then(|id| known.node(id)).and_then(|id| dynamic.remove(&id));
        let entries = shared.clone().into_iter().chain(own.unwrap_or_default());
        overlay(&mut server.config, entries, &mut known.remarks);
    }
    for (id, own) in dynamic {
        let mut config = shared.clone();
        overlay(&mut config, own, &mut known.remarks);
        config.entry("broker.id".into()).or_insert(known.original_id(id).to_string());
        servers.push(Server { name: id.to_string(), config, ..Server::default() });
    }
}

/// The names that identify one server each.
fn unique_names(nodes: &[(u16, Server)]) -> BTreeMap<u16, String> {
    let mut ids: BTreeMap<&str, Vec<u16>> = BTreeMap::new();
    for (id, server) in nodes.iter().filter(|(_, server)| server.name.contains(char::is_alphabetic)) {
        ids.entry(&server.name).or_default().push(*id);
    }
    ids.into_iter().filter(|(_, ids)| ids.len() == 1).map(|(name, ids)| (ids[0], name.to_owned())).collect()
}

/// A container may reach the only ZooKeeper of its file through the address of the Docker host.
fn through_the_host(server: &mut Server, zookeeper: &ZooKeeper) {
    let Some(connect) = server.config.get_mut("zookeeper.connect") else { return };
    let Some((address, rest)) = connect.split_once(':') else { return };
    let is_host = address == "host.docker.internal" || address.parse::<std::net::Ipv4Addr>().is_ok();
    if server.is_deployed && is_host && !rest.contains(',') {
        *connect = format!("{}:{rest}", zookeeper.name);
    }
}

/// The cluster with the most brokers. Servers without a metadata endpoint are assumed to belong to it.
fn largest_cluster(
    servers: Vec<Server>,
    targets: &[(String, String)],
    known: &mut ClusterDescription,
) -> Vec<Server> {
    let (loose, servers): (Vec<_>, Vec<_>) =
        servers.into_iter().partition(|server| server.endpoints().is_empty());
    let mut clusters = clusters(servers);
    clusters.sort_by_cached_key(|servers| {
        std::cmp::Reverse(servers.iter().filter(|server| server.is_broker()).count())
    });
    let mut chosen = if clusters.is_empty() { Vec::new() } else { clusters.remove(0) };
    let chosen_names = names(&chosen);
    known.remarks.extend(clusters.iter().map(|other| remark::other_cluster(names(other), &chosen_names)));
    let own_topics = topics_of(chosen.iter(), targets);
    for topic in topics_of(clusters.iter().flatten(), targets).difference(&own_topics) {
        if known.topics.remove(*topic).is_some() {
            known.remarks.push(remark::other_cluster(topic, &chosen_names));
        }
    }
    chosen.extend(loose);
    chosen
}

/// Groups the servers that share a metadata endpoint, directly or through others, in the order of the input.
fn clusters(servers: Vec<Server>) -> Vec<Vec<Server>> {
    let endpoints: Vec<BTreeSet<String>> = servers.iter().map(Server::endpoints).collect();
    let mut users: BTreeMap<&String, Vec<usize>> = BTreeMap::new();
    for (at, own) in endpoints.iter().enumerate() {
        own.iter().for_each(|endpoint| users.entry(endpoint).or_default().push(at));
    }
    let mut unassigned: BTreeMap<usize, Server> = servers.into_iter().enumerate().collect();
    let mut clusters = Vec::new();
    while let Some(&first) = unassigned.keys().next() {
        let mut members = BTreeMap::new();
        let mut pending = vec![first];
        while let Some(at) = pending.pop() {
            let Some(server) = unassigned.remove(&at) else { continue };
            members.insert(at, server);
            pending.extend(endpoints[at].iter().filter_map(|endpoint| users.remove(endpoint)).flatten());
        }
        clusters.push(members.into_values().collect());
    }
    clusters
}

/// The topics that are created through one of these servers or their ZooKeeper nodes.
fn topics_of<'s, 't>(
    servers: impl Iterator<Item = &'s Server>,
    targets: &'t [(String, String)],
) -> BTreeSet<&'t String> {
    let mut hosts = BTreeSet::new();
    for server in servers {
        hosts.insert(server.name.as_str());
        hosts.extend(server.hosts.iter().map(String::as_str));
        hosts.extend(server.zookeepers().0.into_iter().map(host));
    }
    targets.iter().filter(|(_, target)| hosts.contains(target.as_str())).map(|(topic, _)| topic).collect()
}

fn names(servers: &[Server]) -> String {
    let mut names: Vec<&str> = servers.iter().map(|server| server.name.as_str()).collect();
    names.dedup();
    remark::shorten(&names)
}

/// The brokers' own configuration decides the mode. ZooKeeper services that they do not use are reported. Returns the
/// names of the others, if there is one for each member of the ensemble.
fn mode(servers: &mut Vec<Server>, zookeepers: &[ZooKeeper], known: &mut ClusterDescription) -> Vec<String> {
    let is_kraft = |server: &Server| {
        !server.is_zookeeper_mode() && (!server.roles().is_empty() || !server.voters().is_empty())
    };
    let is_zookeeper = servers.iter().any(Server::is_zookeeper_mode)
        || (!zookeepers.is_empty() && !servers.is_empty() && !servers.iter().any(is_kraft));
    let mut used: Vec<&ZooKeeper> = Vec::new();
    if is_zookeeper {
        let migrating: Vec<Server> = servers.extract_if(.., |server| is_kraft(server)).collect();
        if !migrating.is_empty() {
            known.remarks.push(remark::mixed_modes(names(&migrating)));
        }
        servers.iter_mut().for_each(|server| server.uses_zookeeper = true);
        let addresses: BTreeSet<&str> = servers.iter().flat_map(|server| server.zookeepers().0).collect();
        let mut hosts: BTreeSet<&str> = addresses.iter().map(|address| host(address)).collect();
        let among = |hosts: &BTreeSet<&str>| -> Vec<&ZooKeeper> {
            zookeepers
                .iter()
                .filter(|server| server.hosts.iter().any(|own| hosts.contains(host(own))))
                .collect()
        };
        hosts.extend(among(&hosts).iter().flat_map(|group| &group.members).map(|member| host(member)));
        used = among(&hosts);
        if used.is_empty() {
            used = zookeepers.iter().collect();
        }
        let listed = used.iter().map(|entry| entry.members.len()).max().unwrap_or(0);
        let connected = servers
            .iter()
            .map(|server| server.zookeepers().0.iter().filter(|value| !is_placeholder(value)).count());
        let deployed: usize = used.iter().map(|entry| entry.replicas).sum();
        known.zookeepers = known.zookeepers.max(listed).max(deployed).max(connected.max().unwrap_or(0));
        known.uses_zookeeper = true;
    } else if servers.iter().any(is_kraft) {
        known.zookeepers = 0;
        known.uses_zookeeper = false;
    }
    used.order_by(|entry| entry.id);
    let names: BTreeSet<&String> = used.iter().map(|entry| &entry.name).collect();
    for unused in zookeepers.iter().filter(|server| !names.contains(&server.name)) {
        known.remarks.push(remark::unused_zookeepers(&unused.name));
    }
    if used.len() == known.zookeepers {
        used.iter().map(|entry| entry.name.clone()).collect()
    } else {
        Vec::new()
    }
}

/// Assigns each server its id. A server without one takes an unused voter id, or the next free number.
fn number(servers: Vec<Server>, known: &mut ClusterDescription) -> Vec<(u16, Server)> {
    let mut nodes = Vec::new();
    let mut unnumbered = Vec::new();
    let mut owners: BTreeMap<u16, String> = BTreeMap::new();
    for server in servers {
        let Some(id) = server.id().and_then(|id| known.node(id)) else {
            unnumbered.push(server);
            continue;
        };
        if let Some(first) = owners.get(&id) {
            known.remarks.push(remark::same_id(known.original_id(id), first, &server.name));
        } else {
            owners.insert(id, server.name.clone());
            nodes.push((id, server));
        }
    }
    unnumbered.order_by(|server| !server.is_controller());
    // Tool output may already have named the brokers.
    let mut described = known.brokers.clone().into_iter();
    let first = if unnumbered.iter().any(Server::is_zookeeper_mode) { FIRST_GENERATED_ID } else { 1 };
    let mut fresh = first..u16::MAX;
    for mut server in unnumbered {
        let is_free = |id: &u16| !owners.contains_key(id);
        if let Some(id) = server.own_voter().filter(|id| known.node(id).is_some_and(|id| is_free(&id))) {
            server.config.insert("node.id".into(), id.to_owned());
        }
        let mut voters = server.voters();
        voters.order_by(|(id, address)| {
            (server.id() != Some(id), !server.hosts.iter().any(|own| own == host(address)))
        });
        let voters: Vec<u16> = voters.iter().filter_map(|(id, _)| known.node(id)).collect();
        let as_voter = if server.is_controller() { voters.iter().copied().find(is_free) } else { None };
        let id = as_voter
            .or_else(|| if server.is_broker() { described.find(is_free) } else { None })
            .or_else(|| fresh.find(|id| is_free(id) && !voters.contains(id)));
        let Some(id) = id else { continue };
        owners.insert(id, server.name.clone());
        let name = if server.name.is_empty() { id.to_string() } else { format!("{}={id}", server.name) };
        known.remarks.push(remark::assumed_ids(name));
        nodes.push((id, server));
    }
    nodes
}

fn roles(nodes: &[(u16, Server)], known: &mut ClusterDescription) {
    let mut listed = BTreeSet::new();
    for (id, server) in nodes {
        let mut written =
            server.get("process.roles").into_iter().flat_map(|roles| roles.split(',')).map(str::trim);
        if let Some(role) = written.find(|role| !["broker", "controller"].contains(role)) {
            let why = format!(
                "Invalid value {role} for configuration process.roles: String must be one of: broker, controller"
            );
            known.remarks.push(remark::bad_setting(settings::excerpt(&why, 200)));
        }
        if server.is_broker() {
            known.brokers.insert(*id);
        }
        // The rack that a running broker reports outranks its file.
        if let Some(rack) = server.get("broker.rack")
            && known.racks.entry(*id).or_insert(rack.to_owned()) != rack
        {
            known.remarks.push(remark::overridden("broker.rack"));
        }
        if server.is_zookeeper_mode() {
            continue;
        }
        let voters: Vec<u16> = server.voters().iter().filter_map(|(id, _)| known.node(id)).collect();
        if server.is_controller() {
            known.quorum.voters.insert(*id);
            if !voters.is_empty() && !voters.contains(id) {
                known.remarks.push(remark::not_a_voter(known.original_id(*id)));
            }
        }
        listed.extend(voters);
        known.quorum.at_least = known.quorum.at_least.max(server.bootstrap_controllers().len());
    }
    known.lists_all_brokers |= nodes.iter().any(|(_, server)| server.is_deployed && server.is_broker());
    for (id, _) in nodes.iter().filter(|(id, server)| listed.contains(id) && !server.is_controller()) {
        known.remarks.push(remark::voter_without_role(known.original_id(*id)));
    }
    let controllers = || nodes.iter().filter(|(_, server)| server.is_controller());
    known.quorum.dedicated.extend(controllers().filter(|(_, server)| !server.is_broker()).map(|(id, _)| *id));
    known.quorum.voters.extend(&listed);
    // Controllers that are only named or counted are assumed to match those whose configuration is given.
    let mut unseen: Vec<u16> =
        listed.into_iter().filter(|id| nodes.iter().all(|(other, _)| other != id)).collect();
    if let Some(&(first, _)) = controllers().next() {
        let missing = known.quorum.at_least.saturating_sub(known.quorum.voters.len());
        let is_combined = known.quorum.dedicated.is_empty();
        let described = if is_combined { known.brokers.iter().copied().collect() } else { Vec::new() };
        let following = (first.min(known.quorum.voters.first().copied().unwrap_or(first))..u16::MAX)
            .filter(|id| !known.brokers.contains(id));
        let candidates = described.into_iter().chain(following);
        unseen.extend(candidates.filter(|id| !known.quorum.voters.contains(id)).take(missing));
        known.quorum.voters.extend(&unseen);
        if is_combined { &mut known.brokers } else { &mut known.quorum.dedicated }.extend(&unseen);
        if !unseen.is_empty() {
            let roles = if is_combined { "broker,controller" } else { "controller" };
            known.remarks.push(remark::assumed_roles(super::list(&unseen), roles));
        }
    }
}

/// The release of the brokers' images; the oldest, if they differ.
fn release(nodes: &[(u16, Server)], known: &mut ClusterDescription) {
    let mut releases: Vec<&str> = nodes.iter().filter_map(|(_, server)| server.release.as_deref()).collect();
    releases.order_by(|release| (crate::known::version(release), *release));
    releases.dedup();
    if releases.len() > 1 {
        known.remarks.push(remark::mixed_releases(releases.join(", ")));
    }
    if let Some(oldest) = releases.first() {
        known.release = Some((*oldest).to_owned());
    }
}
