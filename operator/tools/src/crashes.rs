//! The orders in which the brokers that are down may have crashed.

use crate::draft::Draft;
use crate::known::Partition;
use std::collections::BTreeSet;

/// The maximum number of orders to try.
const MAX_ORDERS: usize = 24;
/// The maximum number of partitions to simulate, summed over all orders.
const MAX_TRIED_PARTITIONS: usize = 1000;
/// If more brokers are down, they crash together where the order does not matter, which keeps the run short.
const MAX_SINGLE_CRASHES: usize = 4;

/// Groups of brokers that crash together, earliest first.
pub(crate) type CrashOrder = Vec<Vec<u16>>;

impl Draft {
    /// At least one order, starting with the order that the partitions suggest.
    pub(crate) fn crash_orders(&self) -> Vec<CrashOrder> {
        let suggested = self.suggested_order();
        let singly = |order: Vec<u16>| order.into_iter().map(|broker| vec![broker]).collect();
        let mut orders: Vec<CrashOrder> = permutations(&suggested.concat()).into_iter().map(singly).collect();
        if self.dead.len() > MAX_SINGLE_CRASHES {
            orders.insert(0, suggested);
        }
        let partitions: u32 = self.topics.values().filter_map(|topic| topic.count).sum();
        orders.truncate((MAX_TRIED_PARTITIONS / partitions.max(1) as usize).clamp(1, MAX_ORDERS));
        orders
    }

    /// Whether the brokers that are down take the quorum's majority with them. No controller can then record the last
    /// crash, but a node that shuts down gracefully leaves the ISR while it is still a voter.
    pub(crate) fn loses_quorum(&self) -> bool {
        let voters = self.brokers.iter().take(self.voters.len());
        self.is_combined && 2 * voters.filter(|voter| self.dead.contains(voter)).count() >= self.voters.len()
    }

    /// A broker that is still in a partition's ISR or ELR crashed after the replicas that are in neither.
    fn suggested_order(&self) -> CrashOrder {
        let mut precedes = BTreeSet::new();
        for partition in self.topics.values().flat_map(|topic| topic.partitions.values()) {
            let (late, early): (Vec<u16>, Vec<u16>) =
                partition.replicas.iter().partition(|broker| is_electable(partition, **broker));
            for first in early {
                precedes.extend(late.iter().map(|second| (first, *second)));
            }
        }
        let mut remaining = self.dead.clone();
        let mut order = Vec::new();
        while let Some(&lowest) = remaining.first() {
            let is_next = |broker: &u16| remaining.iter().all(|other| !precedes.contains(&(*other, *broker)));
            let mut group: Vec<u16> = remaining.iter().copied().filter(is_next).collect();
            // Partitions can contradict each other, for example if a follower lagged before it crashed.
            if group.is_empty() {
                group.push(lowest);
            }
            remaining.retain(|broker| !group.contains(broker));
            order.push(group);
        }
        order
    }
}

fn is_electable(partition: &Partition, broker: u16) -> bool {
    partition.isr.contains(&broker) || partition.is_eligible(broker)
}

/// Up to [`MAX_ORDERS`] permutations, starting with the given order.
fn permutations(brokers: &[u16]) -> Vec<Vec<u16>> {
    let mut all = vec![Vec::new()];
    for broker in brokers {
        all = all
            .iter()
            .flat_map(|order: &Vec<u16>| {
                (0..=order.len()).rev().map(|at| {
                    let mut next = order.clone();
                    next.insert(at, *broker);
                    next
                })
            })
            .take(MAX_ORDERS)
            .collect();
    }
    all
}
