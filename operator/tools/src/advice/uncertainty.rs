//! Extends simulated results to every cluster that an import's input allows.
//!
//! A partition whose replicas are not listed can be on any brokers, whatever their racks, because it may have been
//! reassigned. Those placements are too many to simulate, but the effect of stopping a broker depends only on whether it
//! is in the ISR, and on the size of that ISR. The tests compare this with the simulation of each placement.
//!
//! Such a replica is taken to be in sync unless its broker is down, or lags in some other partition. That only shapes
//! the list of possible outages: the partition is also an [`Unknown`] fact, so no restart is called safe.

use super::{Impact, Service};
use crate::assumption::{Assumption, Fault, Source, Unknown};
use crate::remark::{self, Remark};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::sim::Sim;
use kraftscope_core::view::{Health, PartitionView};
use std::collections::{BTreeMap, BTreeSet};

/// The assumptions of a scenario, and the state of its brokers.
#[derive(Clone, Debug, Default)]
pub(super) struct Uncertainty {
    assumptions: Vec<Assumption>,
    /// The topic of each simulated partition whose placement is assumed, by the partition's name.
    assumed: BTreeMap<String, String>,
    /// The ways in which each topic's unlisted partitions may be replicated.
    replications: BTreeMap<String, BTreeSet<Replication>>,
    broker_count: u32,
    /// The brokers that are down, paused or fenced.
    down: BTreeSet<u16>,
    /// The other brokers that are out of sync in some partition.
    lagging: BTreeSet<u16>,
    /// Whether the release caps `min.insync.replicas` at the replication factor.
    caps_min_isr: bool,
    /// Whether partitions need a majority instead of an ISR.
    is_raft: bool,
    uses_zookeeper: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Replication {
    factor: u32,
    min_isr: u32,
}

impl Uncertainty {
    pub(super) fn of(sim: &Sim) -> Result<Uncertainty, String> {
        let genesis = &sim.world().genesis;
        let view = sim.view(0);
        let down = view.brokers.iter().filter(|broker| broker.health != Health::Up || broker.fenced);
        let mut uncertainty = Uncertainty {
            broker_count: view.brokers.len() as u32,
            down: down.map(|broker| broker.id.number()).collect(),
            caps_min_isr: genesis.settings.features.effective_min_isr,
            is_raft: genesis.mode.replication() == ReplicationPlane::Raft,
            uses_zookeeper: genesis.mode.metadata() == MetadataPlane::ZooKeeper,
            ..Uncertainty::default()
        };
        if !uncertainty.is_raft {
            uncertainty.lagging = view.partitions.iter().flat_map(out_of_sync).collect();
        }
        for assumption in Assumption::all(genesis)? {
            uncertainty.add(assumption, &view.partitions);
        }
        uncertainty.lagging = &uncertainty.lagging - &uncertainty.down;
        Ok(uncertainty)
    }

    pub(super) fn caveats(&self) -> Vec<Remark> {
        let shown = self.assumptions.iter().filter(|it| !self.is_superseded(it));
        remark::grouped(shown.map(Assumption::caveat).collect())
    }

    /// Whether another assumption has a stronger caveat on the same subject.
    fn is_superseded(&self, assumption: &Assumption) -> bool {
        let is_unknown = |fact| self.assumptions.contains(&Assumption::Unknown(fact));
        match assumption {
            Assumption::Isr { partition, .. } => self.has_fault_in(partition),
            Assumption::Placement { topic, .. } | Assumption::Unlisted { topic, .. } => {
                is_unknown(Unknown::Topics) || is_unknown(Unknown::Replicas(topic.clone()))
            }
            Assumption::Unknown(Unknown::Progress) => {
                self.assumptions.contains(&Assumption::Unreproduced(Fault::Voter))
            }
            Assumption::Voters { .. }
            | Assumption::Representatives { .. }
            | Assumption::Unknown(_)
            | Assumption::Site(_)
            | Assumption::Unreproduced(_) => false,
        }
    }

    /// The commands whose output would replace the assumptions.
    pub(super) fn sources(&self) -> BTreeSet<Source> {
        let mut sources: BTreeSet<Source> = self.assumptions.iter().filter_map(Assumption::source).collect();
        if self.assumptions.contains(&Assumption::Unknown(Unknown::Unrecorded)) && !self.uses_zookeeper {
            sources.insert(Source::QuorumStatus);
        }
        sources
    }

    /// Whether a fact that bears on this broker is not in the input.
    pub(super) fn has_unknown_facts(&self, broker: u16) -> bool {
        self.assumptions.iter().any(|it| matches!(it, Assumption::Unknown(fact) if fact.concerns(broker)))
    }

    /// Whether the input reports a fault that the simulation does not have.
    pub(super) fn has_unreproduced_fault(&self) -> bool {
        self.assumptions.iter().any(|it| matches!(it, Assumption::Unreproduced(_)))
    }

    /// Whether the simulated replicas of a partition, and their state, are those of the input.
    pub(super) fn is_exact(&self, partition: &str) -> bool {
        !self.assumed.contains_key(partition) && !self.has_fault_in(partition)
    }

    fn has_fault_in(&self, partition: &str) -> bool {
        self.assumptions.contains(&Assumption::Unreproduced(Fault::Partition(partition.into())))
    }

    /// Whether a simulated partition has the same service in every placement.
    pub(super) fn is_service_known(&self, partition: &str) -> bool {
        let Some(topic) = self.assumed.get(partition) else { return true };
        let running = self.broker_count - self.down.len() as u32;
        let services = self.replications[topic].iter().flat_map(|&replication| {
            let fewest = replication.factor.saturating_sub((self.down.len() + self.lagging.len()) as u32);
            [fewest, replication.factor.min(running)].map(|in_sync| self.service(replication, in_sync))
        });
        BTreeSet::from_iter(services).len() == 1
    }

    /// Splits the simulated impact of losing a broker into what is certain and what is possible. A broker that
    /// `hands_over` gives up its partitions before it stops.
    pub(super) fn split(&self, broker: NodeId, simulated: &Impact, hands_over: bool) -> (Impact, Impact) {
        let mut possible = self.unsimulated_impact(broker.number());
        possible.controller &= !simulated.controller;
        let mut certain = simulated.clone();
        certain.heirs.retain(|(partition, _)| !self.assumed.contains_key(partition));
        for (topic, replications) in &self.replications {
            let is_assumed = |partition: &String| self.assumed.get(partition) == Some(topic);
            let mut effects: BTreeSet<Option<Service>> =
                replications.iter().flat_map(|&it| self.effects(it, broker.number())).collect();
            // Without a controller, a partition goes offline if this broker happens to lead it.
            if simulated.controller && !hands_over {
                effects.insert(Some(Service::None));
            }
            let observed = if simulated.leaders.iter().any(is_assumed) {
                Some(Service::None)
            } else {
                simulated.writes.iter().any(is_assumed).then_some(Service::NoAcksAll)
            };
            effects.insert(observed);
            if effects.len() > 1 {
                certain.leaders.retain(|partition| !is_assumed(partition));
                certain.writes.retain(|partition| !is_assumed(partition));
                possible.add(topic, effects.into_iter().flatten().min());
            }
        }
        (certain, possible)
    }

    fn add(&mut self, assumption: Assumption, simulated: &[PartitionView]) {
        match &assumption {
            Assumption::Representatives { down } => {
                if !self.down.iter().all(|broker| down.contains(broker)) {
                    self.assumptions.push(Assumption::Unknown(Unknown::OmittedPartitions));
                }
                return;
            }
            Assumption::Placement { topic, partitions } => {
                for view in simulated.iter().filter(|view| view.topic.as_str() == topic) {
                    let number = view.partition.partition;
                    if partitions.as_ref().is_none_or(|partitions| partitions.contains(&number)) {
                        self.assumed.insert(format!("{topic}-{number}"), topic.clone());
                        self.allow(topic, view.replicas.len() - view.adding.len(), view.min_isr);
                    }
                }
            }
            Assumption::Unlisted { topic, factor, min_isr } => {
                // The script may have changed the minimum since the import.
                let view = simulated.iter().find(|view| view.topic.as_str() == topic);
                for factor in factor.map_or(1..=self.broker_count, |factor| factor..=factor) {
                    self.allow(topic, factor, view.map_or(*min_isr, |view| view.min_isr));
                }
            }
            Assumption::Isr { isr, replicas, .. } => {
                self.lagging.extend(replicas.iter().filter(|broker| !isr.contains(broker)));
            }
            Assumption::Voters { .. }
            | Assumption::Unknown(_)
            | Assumption::Site(_)
            | Assumption::Unreproduced(_) => {}
        }
        self.assumptions.push(assumption);
    }

    fn allow(&mut self, topic: &str, factor: u32, min_isr: u32) {
        let factor = factor.min(self.broker_count).max(1);
        self.replications.entry(topic.into()).or_default().insert(Replication { factor, min_isr });
    }

    /// The impact on the partitions and voters that the input describes, but the simulation does not reproduce.
    fn unsimulated_impact(&self, broker: u16) -> Impact {
        let running = |brokers: &[u16]| brokers.iter().filter(|id| !self.down.contains(id)).count() as u32;
        let mut impact = Impact::default();
        for assumption in &self.assumptions {
            if let Assumption::Isr { partition, isr, replicas, min_isr } = assumption
                && isr.contains(&broker)
            {
                let replication = Replication { factor: replicas.len() as u32, min_isr: *min_isr };
                impact.add(partition, self.effect(replication, running(isr)));
            }
            if let Assumption::Voters { brokers, needed } = assumption {
                impact.controller |=
                    running(brokers) < needed.saturating_add(brokers.contains(&broker).into());
            }
        }
        impact
    }

    /// The effects that losing this broker has in the placements of one partition.
    fn effects(&self, replication: Replication, broker: u16) -> Vec<Option<Service>> {
        let others_out = self.down.union(&self.lagging).filter(|other| **other != broker).count() as u32;
        let fewest = replication.factor.saturating_sub(others_out).max(1);
        let most = replication.factor.min(self.broker_count - self.down.len() as u32);
        let mut effects: Vec<_> = (fewest..=most).map(|in_sync| self.effect(replication, in_sync)).collect();
        if replication.factor < self.broker_count || self.lagging.contains(&broker) {
            effects.push(None);
        }
        effects
    }

    /// The service that remains if one of the in-sync replicas stops; `None` if it is no worse than before.
    fn effect(&self, replication: Replication, in_sync: u32) -> Option<Service> {
        let after = self.service(replication, in_sync.saturating_sub(1));
        (after < self.service(replication, in_sync)).then_some(after)
    }

    fn service(&self, Replication { factor, min_isr }: Replication, in_sync: u32) -> Service {
        let min_isr = if self.caps_min_isr { min_isr.min(factor) } else { min_isr };
        if in_sync == 0 || (self.is_raft && 2 * in_sync <= factor) {
            Service::None
        } else if !self.is_raft && in_sync < min_isr {
            Service::NoAcksAll
        } else {
            Service::Full
        }
    }
}

/// The replicas outside the ISR, except those that a reassignment is still adding.
fn out_of_sync(view: &PartitionView) -> impl Iterator<Item = u16> {
    let replicas = view.replicas.iter();
    replicas.filter(|&id| !view.isr.contains(id) && !view.adding.contains(id)).map(NodeId::number)
}
