//! Finds the assumptions of an import, by comparing the simulated cluster with the input.

use super::{Assumption, Unknown};
use crate::draft::Draft;
use crate::known::{Quorum, Topic};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::NodeId;
use kraftscope_core::transaction::TRANSACTIONS_TOPIC;
use kraftscope_core::view::ClusterView;
use std::collections::{BTreeMap, BTreeSet};

/// The most comments on partitions that are not simulated. The scenario must still fit into a link.
const MAX_UNSIMULATED: usize = 1000;

impl Draft {
    /// The assumptions of the scenario that ends in this view.
    pub(crate) fn all_assumptions(&self, quorum: &Quorum, view: &ClusterView) -> Vec<Assumption> {
        let mut all = self.assumptions.clone();
        all.extend(self.unreproduced_faults(view).into_iter().map(Assumption::Unreproduced));
        all.extend(self.placements(view));
        all.extend(self.internal_topics());
        all.extend(self.voter_roles(quorum));
        let unlisted = self.stated_topics.iter().filter_map(|(name, topic)| self.unlisted(name, topic));
        let mut unsimulated: Vec<Assumption> = unlisted.chain(self.unsimulated_isrs(view)).collect();
        if unsimulated.len() > MAX_UNSIMULATED {
            self.keep_representatives(&mut unsimulated);
            all.push(Assumption::Representatives { down: self.dead.clone() });
        }
        if unsimulated.len() > MAX_UNSIMULATED {
            all.push(Assumption::Unknown(Unknown::OmittedPartitions));
        } else {
            all.extend(unsimulated);
        }
        all
    }

    /// This includes the internal topics that the simulator has added.
    fn placements(&self, view: &ClusterView) -> Vec<Assumption> {
        let mut placements = Vec::new();
        for simulated in view.partitions.chunk_by(|one, next| one.topic == next.topic) {
            let topic = simulated[0].topic.to_string();
            let listed = self.topics.get(&topic).map(|topic| &topic.partitions);
            let assumed: Vec<u16> = simulated
                .iter()
                .map(|view| view.partition.partition)
                .filter(|number| listed.is_none_or(|listed| !listed.contains_key(&u32::from(*number))))
                .collect();
            if !assumed.is_empty() {
                let partitions = (assumed.len() < simulated.len()).then_some(assumed);
                placements.push(Assumption::Placement { topic, partitions });
            }
        }
        placements
    }

    /// A deployment configures Kafka's internal topics without declaring them. Tool output lists them if they exist.
    fn internal_topics(&self) -> Vec<Assumption> {
        if self.stated_topics.values().any(|topic| !topic.partitions.is_empty()) {
            return Vec::new();
        }
        let transactions_min_isr = self.number("transaction.state.log.min.isr").unwrap_or(2);
        let topics = [
            (OFFSETS_TOPIC, "offsets.topic.replication.factor", self.default_min_isr()),
            (TRANSACTIONS_TOPIC, "transaction.state.log.replication.factor", transactions_min_isr),
        ];
        let configured = topics.into_iter().filter_map(|(topic, key, min_isr)| {
            Some(Assumption::Unlisted { topic: topic.into(), factor: Some(self.number(key)?), min_isr })
        });
        configured.collect()
    }

    fn voter_roles(&self, quorum: &Quorum) -> Option<Assumption> {
        let (brokers, dedicated): (Vec<u16>, Vec<u16>) =
            self.voters.iter().partition(|voter| self.brokers.contains(voter));
        if brokers.is_empty() || self.is_combined {
            return None;
        }
        let running = dedicated.iter().filter(|voter| !quorum.silent.contains(voter)).count();
        let needed = (self.voters.len() / 2 + 1).saturating_sub(running) as u32;
        Some(Assumption::Voters { brokers, needed })
    }

    /// The partitions that the input does not list, unless the simulation has all of them with the right factor.
    fn unlisted(&self, name: &str, stated: &Topic) -> Option<Assumption> {
        if stated.count.is_some_and(|count| count as usize <= stated.partitions.len()) {
            return None;
        }
        // A reassignment plan gives only the future factor.
        let is_moved = self.moves.keys().any(|(topic, _)| topic == name);
        let factors = stated.partitions.values().map(|partition| partition.replicas.len() as u16);
        let factor = if is_moved { factors.min() } else { factors.chain(stated.factor).min() };
        let is_simulated =
            self.topics.get(name).is_some_and(|topic| topic.count == stated.count && topic.factor == factor);
        (!is_simulated).then(|| Assumption::Unlisted {
            topic: name.into(),
            factor: factor.map(u32::from),
            min_isr: stated.min_isr.unwrap_or(self.default_min_isr()),
        })
    }

    /// Partitions with the same replicas, ISR and minimum fail together, so only the first of them is listed.
    fn unsimulated_isrs(&self, view: &ClusterView) -> Vec<Assumption> {
        let simulated: BTreeMap<(&str, u32), Vec<u16>> = view
            .partitions
            .iter()
            .map(|view| {
                let id = (view.topic.as_str(), u32::from(view.partition.partition));
                (id, sorted(view.isr.iter().map(NodeId::number)))
            })
            .collect();
        let mut seen = BTreeSet::new();
        let mut found = Vec::new();
        for (name, topic) in &self.stated_topics {
            let min_isr = topic.min_isr.unwrap_or(self.default_min_isr());
            for (number, stated) in topic.partitions.iter().filter(|(_, stated)| stated.leader.is_some()) {
                let isr = sorted(stated.isr.iter().copied());
                let replicas = sorted(stated.replicas.iter().copied());
                // Simulated logs are almost empty, so a reassignment ends at once. A real one can take hours.
                let is_moving = self.moves.contains_key(&(name.clone(), *number));
                let is_simulated = !is_moving && simulated.get(&(name.as_str(), *number)) == Some(&isr);
                if !is_simulated && seen.insert((isr.clone(), replicas.clone(), min_isr)) {
                    found.push(Assumption::Isr {
                        partition: format!("{name}-{number}"),
                        isr,
                        replicas,
                        min_isr,
                    });
                }
            }
        }
        found
    }

    /// The effect of stopping one broker depends only on the sizes of a partition's ISR, replica list and minimum.
    fn keep_representatives(&self, unsimulated: &mut Vec<Assumption>) {
        let mut seen = BTreeSet::new();
        unsimulated.retain(|assumption| {
            let Assumption::Isr { isr, replicas, min_isr, .. } = assumption else { return true };
            let running = isr.iter().filter(|broker| !self.dead.contains(broker)).count();
            let count_before = seen.len();
            seen.extend(isr.iter().map(|broker| (*broker, running, replicas.len(), *min_isr)));
            seen.len() > count_before
        });
    }

    pub(super) fn default_min_isr(&self) -> u32 {
        self.number("min.insync.replicas").unwrap_or(1)
    }

    fn number(&self, key: &str) -> Option<u32> {
        self.settings.get(key)?.parse().ok()
    }
}

fn sorted(brokers: impl Iterator<Item = u16>) -> Vec<u16> {
    BTreeSet::from_iter(brokers).into_iter().collect()
}
