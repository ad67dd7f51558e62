//! The state of a real cluster, in the terms of the scenario language.

use super::config::join;
use super::report::{Acknowledgement, Metadata, Registration, Replica, Report};
use kraftscope_core::id::{NodeId, NodeKind, Text};
use kraftscope_core::time::Time;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::words::Names;
use std::collections::{BTreeMap, BTreeSet};

/// What every process has reported at one moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct State {
    pub(crate) nodes: Vec<NodeId>,
    /// The site of each node that is in one.
    pub(crate) sites: BTreeMap<NodeId, Text>,
    pub(crate) metadata: Metadata,
    pub(crate) running: BTreeMap<NodeId, Report>,
    pub(crate) paused: BTreeSet<NodeId>,
    /// The last reports of processes that have stopped.
    pub(crate) stopped: BTreeMap<NodeId, Report>,
    /// What was acknowledged to producers that have stopped.
    pub(crate) earlier_acknowledgements: Vec<Acknowledgement>,
    pub(crate) admin: Report,
    /// The script's clock.
    pub(crate) time: Time,
    /// The script's topics.
    pub(crate) names: Names,
}

impl State {
    /// The active controller with the highest epoch.
    pub(crate) fn controller(&self) -> Option<NodeId> {
        let controls =
            self.running.iter().filter_map(|(node, report)| Some((report.control.as_ref()?, *node)));
        controls
            .filter(|(control, _)| control.active)
            .max_by_key(|(control, _)| control.epoch)
            .map(|(_, node)| node)
    }

    /// The partitions of the scenario's own topics.
    pub(crate) fn partitions(&self) -> impl Iterator<Item = (&String, &Registration)> {
        self.metadata.partitions.iter().filter(|(name, _)| !name.starts_with("__"))
    }

    pub(crate) fn leader(&self, partition: &str) -> Option<NodeId> {
        self.metadata.partitions.get(partition)?.leader().map(NodeId::broker)
    }

    /// The replica on a running broker.
    pub(crate) fn replica(&self, partition: &str, broker: NodeId) -> Option<&Replica> {
        self.running.get(&broker)?.replicas.get(partition)
    }

    /// The replica on the leader, once that broker knows that it leads.
    pub(crate) fn leading(&self, partition: &str) -> Option<&Replica> {
        self.replica(partition, self.leader(partition)?).filter(|replica| replica.leads)
    }

    /// Whether a broker is starting, or closing its logs.
    pub(crate) fn has_starting_broker(&self) -> bool {
        self.running.iter().any(|(node, report)| node.kind() == NodeKind::Broker && !report.ready)
    }

    /// Whether a broker is still reading the metadata of a partition's remote segments.
    pub(crate) fn is_loading_segments(&self) -> bool {
        let replicas = self.running.values().flat_map(|report| report.replicas.values());
        replicas.filter_map(|replica| replica.tiering.as_ref()).any(|tiering| tiering.segments.is_none())
    }

    pub(super) fn has_all_replicas(&self) -> bool {
        self.partitions().all(|(name, partition)| {
            self.leading(name).is_some()
                && partition.replicas.iter().all(|id| self.replica(name, NodeId::broker(*id)).is_some())
        })
    }

    /// Whether every client has its partitions. A group may have more members than partitions.
    pub(super) fn are_clients_ready(&self, genesis: &Genesis) -> bool {
        let is_ready = |node: &NodeId| self.running.get(node).is_some_and(|report| report.ready);
        let consumers = || genesis.consumer_ids().zip(&genesis.consumers);
        genesis.producer_ids().all(|node| is_ready(&node))
            && consumers().all(|(node, spec)| {
                let topics = genesis.topics.iter().filter(|topic| spec.topics.contains(&topic.name));
                let members = consumers()
                    .filter(|(id, other)| other.group.is_some() && other.group == spec.group && is_ready(id));
                is_ready(&node) || members.count() >= topics.map(|topic| usize::from(topic.partitions)).sum()
            })
    }

    /// The replica on a broker's disk, whether or not the broker is running.
    pub(super) fn on_disk(&self, partition: &str, broker: NodeId) -> Option<&Replica> {
        self.replica(partition, broker).or_else(|| self.stopped.get(&broker)?.replicas.get(partition))
    }

    pub(crate) fn acknowledged(&self) -> impl Iterator<Item = &Acknowledgement> {
        self.running.values().flat_map(|report| &report.acknowledged).chain(&self.earlier_acknowledgements)
    }

    /// Whether only the disks of one site have a record. One that is uploaded or has expired elsewhere does not count.
    pub(super) fn is_in_one_site(&self, record: &Acknowledgement) -> bool {
        let logs = || {
            self.sites.iter().filter_map(|(node, site)| Some((site, self.on_disk(&record.partition, *node)?)))
        };
        let holders = logs().filter(|(_, log)| record.offset < log.end && log.records.contains(&record.id));
        let sites: BTreeSet<&str> = holders.map(|(site, _)| site.as_str()).collect();
        sites.len() == 1
            && logs().all(|(site, log)| {
                record.offset >= log.uploaded()
                    && (sites.contains(site.as_str()) || record.offset >= log.local_start())
            })
    }

    /// The IDs of the acknowledged records that a leader should have on its disk, but lacks.
    pub(crate) fn missing(&self) -> impl Iterator<Item = &String> {
        let is_missing = |record: &&Acknowledgement| {
            self.leading(&record.partition)
                .is_some_and(|log| record.offset >= log.local_start() && !log.records.contains(&record.id))
        };
        self.acknowledged().filter(is_missing).map(|record| &record.id)
    }

    /// The number of records in the leader's log that repeat an earlier one.
    pub(crate) fn duplicates(&self, partition: &str) -> Option<usize> {
        let records = &self.leading(partition)?.records;
        Some(records.len() - records.iter().collect::<BTreeSet<_>>().len())
    }

    /// The nodes that a selector names, or `None` if the word is not one that the twin supports.
    pub(crate) fn select(&self, word: &str, genesis: &Genesis) -> Option<Vec<NodeId>> {
        let is_up = |node: &NodeId| self.running.contains_key(node) && !self.paused.contains(node);
        let nodes = self.nodes.iter().copied();
        Some(match word.split_once(':').unwrap_or((word, "")) {
            ("controller", "") => self.controller().into_iter().collect(),
            ("brokers" | "producers" | "consumers", "") => genesis.nodes_named(word).ok()?,
            (group @ ("site" | "rack"), name) => {
                let of = if group == "site" { Genesis::site_name } else { Genesis::rack_name };
                nodes.filter(|node| of(genesis, *node).is_some_and(|own| own.as_str() == name)).collect()
            }
            ("down", "") => nodes
                .filter(|node| !self.running.contains_key(node) && self.stopped.contains_key(node))
                .collect(),
            ("leader", partition) if self.metadata.partitions.contains_key(partition) => {
                self.leader(partition).into_iter().collect()
            }
            ("leader", topic) => {
                let leaders = (0..self.metadata.partitions.len())
                    .filter_map(|index| self.leader(&format!("{topic}-{index}")));
                leaders.filter(|node| Some(*node) != self.controller()).take(1).collect()
            }
            ("follower", partition) => {
                let replicas = self
                    .metadata
                    .partitions
                    .get(partition)
                    .into_iter()
                    .flat_map(|registration| &registration.replicas);
                let replicas = replicas.map(|id| NodeId::broker(*id));
                replicas.filter(|node| Some(*node) != self.leader(partition) && is_up(node)).take(1).collect()
            }
            _ => return None,
        })
    }

    /// A consumer's partitions, with its position in each if `has_offsets`.
    pub(crate) fn assignment(&self, consumer: NodeId, has_offsets: bool) -> Option<String> {
        let positions = self.running.get(&consumer)?.positions.iter();
        Some(join(
            positions.map(|(name, at)| if has_offsets { format!("{name}@{at}") } else { name.clone() }),
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Broker 1 is in the east and has all three acknowledged records. Broker 2 is in the west, and has stopped.
    fn with_replicas(east: &str, west: &str) -> State {
        let parse = |json: String| serde_json::from_str::<Report>(&json).expect("a report");
        let replica = |fields: &str| {
            let common = r#""leads": false, "start": 0, "hw": 0, "stable": 0"#;
            parse(format!(r#"{{"replicas": {{"orders-0": {{{common}, {fields}}}}}}}"#))
        };
        let record = |(offset, id): (u64, &str)| Acknowledgement {
            id: id.into(),
            partition: "orders-0".into(),
            offset,
        };
        let site = |broker, name| (NodeId::broker(broker), Text::new(name).expect("a name"));
        State {
            names: Names(vec![Text::new("orders").expect("a name")]),
            sites: [site(1, "east"), site(2, "west")].into(),
            running: [(
                NodeId::broker(1),
                replica(&format!(r#""end": 3, "records": ["a", "b", "c"]{east}"#)),
            )]
            .into(),
            stopped: [(NodeId::broker(2), replica(west))].into(),
            earlier_acknowledgements: (0..).zip(["a", "b", "c"]).map(record).collect(),
            ..State::default()
        }
    }

    #[test]
    fn a_record_is_in_one_site_unless_another_site_or_the_object_store_has_it() {
        assert!(with_replicas("", r#""end": 3, "records": ["a", "b", "c"]"#).holds("in-one-site = 0"));
        assert!(with_replicas("", r#""end": 2, "records": ["a", "x"]"#).holds("in-one-site = 2"));
        // A power failure lowers the end of a stopped broker's log.
        assert!(with_replicas("", r#""end": 0, "records": ["a", "b", "c"]"#).holds("in-one-site = 3"));
        let tiering = r#", "tiering": {"local_start": 0, "uploaded": 2, "epochs": {"0": 0}}"#;
        let tiered = with_replicas(tiering, r#""end": 0, "records": []"#);
        assert!(tiered.holds("in-one-site = 1 and uploaded orders-0 broker-1 = 2"));
        assert!(tiered.holds("local-start orders-0 broker-1 = 0 and uploaded orders-0 broker-2 = 0"));
    }
}
