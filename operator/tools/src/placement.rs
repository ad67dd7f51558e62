//! Places the partitions whose replicas the input does not give. Kafka starts each topic at a random broker, and spreads
//! its replicas over the racks.
//!
//! Source: `StripedReplicaPlacer`, KIP-36.

use crate::draft::Draft;
use crate::known::Topic;
use crate::read::list;
use crate::remark;

impl Draft {
    /// Whether the brokers are in several racks. Brokers without a rack count as one, as in `StripedReplicaPlacer`.
    fn has_racks(&self) -> bool {
        self.brokers.windows(2).any(|pair| self.racks.get(&pair[0]) != self.racks.get(&pair[1]))
    }

    /// Where the topic's round-robin assignment starts, so that its first listed partition begins at the right broker.
    /// `None` if no partition is listed: the simulated controller then places the topic.
    pub(crate) fn first_broker(&self, topic: &Topic) -> Option<u16> {
        let (number, partition) = topic.partitions.first_key_value()?;
        let index = self.brokers.iter().position(|broker| Some(broker) == partition.replicas.first())?;
        let count = self.brokers.len();
        Some(self.brokers[(index + count - *number as usize % count) % count])
    }

    /// The first broker of the topic with this index, if the brokers have sites but no racks. The simulated controller
    /// would take the sites for racks, but Kafka knows nothing about them.
    pub(crate) fn first_broker_ignoring_sites(&self, index: usize) -> Option<u16> {
        (!self.sites.is_empty() && !self.has_racks()).then(|| self.brokers[index % self.brokers.len()])
    }

    /// The round-robin replicas that a partition gets when the topic is created.
    pub(crate) fn ring(&self, topic: &Topic, number: u32) -> Vec<u16> {
        let first = self.first_broker(topic);
        let from =
            self.brokers.iter().position(|broker| Some(*broker) == first).unwrap_or(0) + number as usize;
        let factor = usize::from(topic.factor.unwrap_or(1));
        (from..from + factor).map(|at| self.brokers[at % self.brokers.len()]).collect()
    }

    /// The missing partitions of a partly described topic that must move to span the racks, with their new replicas.
    pub(crate) fn rack_moves(&self, topic: &Topic) -> Vec<(u32, Vec<u16>)> {
        if topic.partitions.is_empty() || !self.has_racks() {
            return Vec::new();
        }
        let missing = (0..topic.count.unwrap_or(1)).filter(|number| !topic.partitions.contains_key(number));
        let moved = |number: u32| {
            let ring = self.ring(topic, number);
            let spread = self.spread(&ring, number as usize);
            (spread != ring).then_some((number, spread))
        };
        missing.filter_map(moved).collect()
    }

    /// Replaces followers so that no rack gets another replica while a rack with a free broker has fewer.
    fn spread(&self, ring: &[u16], rotation: usize) -> Vec<u16> {
        let mut replicas: Vec<u16> = Vec::new();
        for wanted in ring {
            let load = |broker: &u16| {
                replicas.iter().filter(|replica| self.racks.get(replica) == self.racks.get(broker)).count()
            };
            let mut free: Vec<u16> =
                self.brokers.iter().copied().filter(|broker| !replicas.contains(broker)).collect();
            let min = free.iter().map(load).min();
            free.retain(|broker| Some(load(broker)) == min);
            replicas.push(if free.contains(wanted) { *wanted } else { free[rotation % free.len()] });
        }
        replicas
    }

    /// Reports the topics whose placement is a guess.
    pub(crate) fn report_placement(&mut self) {
        let has_racks = self.has_racks();
        let rackless: Vec<u16> =
            self.brokers.iter().copied().filter(|id| !self.racks.contains_key(id)).collect();
        let is_guessed = |topic: &Topic| topic.count > Some(topic.partitions.len() as u32);
        for (name, _) in self.topics.iter().filter(|(_, topic)| is_guessed(topic)) {
            if has_racks {
                self.remarks.push(remark::placed_by_rack(name));
                if !rackless.is_empty() {
                    self.remarks.push(remark::rackless(list(&rackless)));
                }
            } else if self.sites.len() > 1 {
                self.remarks.push(remark::placed_without_racks(name));
            } else if self.brokers.len() > 1 {
                self.remarks.push(remark::assumed_placement(name));
            }
        }
    }
}
