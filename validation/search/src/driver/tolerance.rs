//! Limits faults to those that the configuration tolerates, for runs in which no invariant may be violated.
//!
//! A broker may lose its unflushed records in a power loss only while another member of each of its ISRs (or ELRs) is
//! up and has all records. Until the broker's next incarnation registers, no fault may take that other member down.
//! Otherwise the last in-sync replica could be lost, which no configuration survives.
//!
//! Raft groups write to disk before they respond (Raft paper, figure 2), so all members may lose power at any time,
//! even together. Only a replaced disk loses data.

use crate::preset::SafetyRequirement;
use kraftscope_core::id::{BrokerEpoch, NodeId, NodeKind};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::scenario::truth;
use kraftscope_core::sim::Sim;
use kraftscope_core::view::Health;

/// Tracks the brokers that have lost records and have not registered again.
#[derive(Clone, Debug)]
pub(super) struct Tolerance {
    requirement: SafetyRequirement,
    lossy: Vec<(NodeId, BrokerEpoch)>,
}

fn epoch(image: &Image, broker: NodeId) -> BrokerEpoch {
    image.brokers.get(&broker).map_or(BrokerEpoch(0), |registered| registered.broker_epoch)
}

impl Tolerance {
    pub(super) const fn new(requirement: SafetyRequirement) -> Tolerance {
        Tolerance { requirement, lossy: Vec::new() }
    }

    /// Whether a fault may take a server down now.
    pub(super) fn allows_outage(&mut self, sim: &Sim) -> bool {
        if self.requirement == SafetyRequirement::ShowMe || self.lossy.is_empty() {
            return true;
        }
        let Some(image) = truth(sim) else { return false };
        self.lossy.retain(|(broker, before)| epoch(image, *broker) <= *before);
        self.lossy.is_empty()
    }

    /// Whether these machines may lose power. If so, records the loss.
    pub(super) fn allows_loss(&mut self, sim: &Sim, machines: &[NodeId]) -> bool {
        if self.requirement == SafetyRequirement::ShowMe
            || machines.iter().all(|node| node.kind() != NodeKind::Broker)
        {
            return true;
        }
        if !self.allows_outage(sim) {
            return false;
        }
        if sim.world().genesis.mode.replication() == ReplicationPlane::Raft {
            return true;
        }
        let (Some(image), Some(_)) = (truth(sim), sim.world().active_controller()) else { return false };
        let survives = image.partitions.values().all(|partition| {
            let eligible = |id: &NodeId| partition.isr.contains(*id) || partition.elr.contains(*id);
            let mut hit = machines.iter().filter(|id| eligible(id));
            hit.next().is_none()
                || partition
                    .isr
                    .iter()
                    .any(|id| !machines.contains(&id) && sim.world().health(id) == Health::Up)
        });
        if survives {
            let brokers = machines.iter().filter(|node| node.kind() == NodeKind::Broker);
            self.lossy.extend(brokers.map(|&broker| (broker, epoch(image, broker))));
        }
        survives
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::aged;
    use kraftscope_core::mode::Mode;
    use kraftscope_core::time::Span;
    use kraftscope_core::world::genesis::Genesis;

    /// Source: Raft paper, figure 2: state is written to stable storage before responding.
    #[test]
    fn a_whole_raft_group_may_lose_power_but_a_whole_isr_may_not() {
        let all: Vec<NodeId> = (1..=3).map(NodeId::broker).collect();
        let settled = |mode| aged(Genesis::default().in_mode(mode), Span::secs(10));
        let allows = |mode| Tolerance::new(SafetyRequirement::MustBeSafe).allows_loss(&settled(mode), &all);
        assert!(allows(Mode::KafkaRaft));
        assert!(!allows(Mode::KRaft));
    }
}
