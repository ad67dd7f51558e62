//! Faults that the input reports and the scenario does not reproduce. The advice cannot tell what a restart would add to
//! such a fault, so it calls none safe.
//!
//! Healthy clusters differ from their simulation too, and these differences are not faults: another leader, controller
//! or epoch, consumer lag, a rebalance, or a reassignment.

use super::Source;
use crate::draft::Draft;
use crate::known::{ClusterDescription, Partition, Symptoms};
use crate::remark::{self, Remark};
use kraftscope_core::id::{NodeId, NodeList};
use kraftscope_core::view::{ClusterView, PartitionView};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The most faults that are recorded. One is enough for the verdict, and the scenario must still fit into a link.
const MAX_FAULTS: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// Some voter is down or far behind.
    Voter,
    /// The quorum has no leader.
    Leaderless,
    /// This node, by its id in the input, is unreachable, fenced or far behind, or has an offline replica.
    Node(u32),
    /// This partition is offline or under-replicated.
    Partition(String),
    /// Kubernetes reports that some servers are not ready.
    Unready,
    /// The line with this number is an error message about the cluster. Its text may contain secrets.
    Error(usize),
}

impl Fault {
    pub(crate) fn remark(&self) -> Remark {
        match self {
            Fault::Voter => remark::lagging_voter(),
            Fault::Leaderless => remark::leaderless_quorum(),
            Fault::Node(id) => remark::faulty_nodes(id),
            Fault::Partition(name) => remark::faulty_partitions(name),
            Fault::Unready => remark::unready_servers(),
            Fault::Error(line) => remark::reported_error(line),
        }
    }

    pub(super) const fn source(&self) -> Source {
        match self {
            Fault::Voter | Fault::Leaderless => Source::QuorumReplication,
            Fault::Node(_) | Fault::Partition(_) | Fault::Unready | Fault::Error(_) => Source::Topics,
        }
    }

    pub(super) fn parse(words: &[&str]) -> Option<Fault> {
        Some(match *words {
            ["lagging", "voter"] => Fault::Voter,
            ["leaderless", "quorum"] => Fault::Leaderless,
            ["node", id] => Fault::Node(id.parse().ok()?),
            ["partition", name] => Fault::Partition(name.into()),
            ["unready", "servers"] => Fault::Unready,
            ["error", "on", "line", line] => Fault::Error(line.parse().ok()?),
            _ => return None,
        })
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Voter => f.write_str("lagging voter"),
            Fault::Leaderless => f.write_str("leaderless quorum"),
            Fault::Node(id) => write!(f, "node {id}"),
            Fault::Partition(name) => write!(f, "partition {name}"),
            Fault::Unready => f.write_str("unready servers"),
            Fault::Error(line) => write!(f, "error on line {line}"),
        }
    }
}

impl Draft {
    /// Records and reports the faults that the scenario will not even try to reproduce.
    pub(crate) fn add_faults(&mut self, known: &ClusterDescription, symptoms: &Symptoms) {
        let quorum = &known.quorum;
        let mut nodes: BTreeSet<u16> = &quorum.silent | &known.unreached;
        nodes.extend(symptoms.troubled.iter().chain(&symptoms.behind));
        if symptoms.lists_running_brokers {
            nodes.extend(known.brokers.difference(&known.reached));
        }
        let names_voter = self.voters.iter().any(|voter| nodes.contains(voter) || self.dead.contains(voter));
        let general = [
            (quorum.has_lagging_voter && !names_voter).then_some(Fault::Voter),
            symptoms.is_leaderless.then_some(Fault::Leaderless),
            symptoms.has_unready_servers.then_some(Fault::Unready),
            symptoms.first_error.map(Fault::Error),
        ];
        let running = nodes.into_iter().filter(|node| !self.stops(*node));
        let running = running.map(|node| Fault::Node(known.original_id(node)));
        self.faults = general.into_iter().flatten().chain(running).take(MAX_FAULTS).collect();
        self.remarks.extend(self.faults.iter().map(Fault::remark));
        self.faults.extend(symptoms.repaired_partitions.iter().cloned().map(Fault::Partition));
    }

    /// Whether the scenario stops this broker or dedicated controller.
    fn stops(&self, node: u16) -> bool {
        match self.brokers.contains(&node) {
            true => self.dead.contains(&node),
            false => self.silent.iter().any(|number| self.voters[number - 1] == node),
        }
    }

    /// All faults that are missing from the scenario that ends in this view.
    pub(super) fn unreproduced_faults(&self, view: &ClusterView) -> Vec<Fault> {
        let simulated: BTreeMap<(&str, u32), &PartitionView> = view
            .partitions
            .iter()
            .map(|view| ((view.topic.as_str(), u32::from(view.partition.partition)), view))
            .collect();
        let mut faults = self.faults.clone();
        for (name, topic) in &self.stated_topics {
            let min_isr = topic.min_isr.unwrap_or(self.default_min_isr());
            for (number, stated) in &topic.partitions {
                // A simulated reassignment ends at once, which can repair the partition.
                let is_moving = self.moves.contains_key(&(name.clone(), *number));
                let is_reproduced = match simulated.get(&(name.as_str(), *number)) {
                    Some(view) if stated.leader.is_none() => is_offline_alike(stated, view),
                    Some(view) if !is_moving => {
                        let isr = numbers(view.isr);
                        stated.out_of_sync().all(|broker| !isr.contains(&broker))
                    }
                    _ => self.only_lacks_dead_brokers(stated, min_isr),
                };
                faults.extend((!is_reproduced).then(|| Fault::Partition(format!("{name}-{number}"))));
            }
        }
        faults.truncate(MAX_FAULTS);
        faults
    }

    /// Whether the partition still works, and has no other fault than the brokers that the scenario stops.
    fn only_lacks_dead_brokers(&self, stated: &Partition, min_isr: u32) -> bool {
        stated.leader.is_some()
            && stated.isr.len() >= stated.replicas.len().min(min_isr as usize)
            && stated.out_of_sync().all(|broker| self.dead.contains(&broker))
    }
}

/// Whether the simulated partition is offline too, and waits for the same replicas.
fn is_offline_alike(stated: &Partition, view: &PartitionView) -> bool {
    let electable: BTreeSet<u16> = stated.isr.iter().chain(stated.elr.iter().flatten()).copied().collect();
    view.leader.is_none() && electable == &numbers(view.isr) | &numbers(view.elr)
}

fn numbers(nodes: NodeList) -> BTreeSet<u16> {
    nodes.iter().map(NodeId::number).collect()
}
