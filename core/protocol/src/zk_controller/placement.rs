//! Replica placement in ZooKeeper mode.
//!
//! Brokers are listed so that racks alternate. Partition `p` is led by broker `start + p` of that list, and its followers
//! are `shift` places further, where `shift` grows by one with each round over the brokers. A broker is skipped while its
//! rack already has a replica and another rack has none.
//!
//! Source: `AdminUtils.assignReplicasToBrokers`, `getRackAlternatedBrokerList`.
//!
//! If only some brokers have a rack, these functions ignore racks, as in `RackAwareMode.Safe`. Admin requests are
//! refused before they get here.

use crate::config::{Rack, Racks};
use crate::id::{NodeId, NodeList};
use crate::node::Out;
use crate::sort::Order;
use alloc::vec::Vec;
use core::ops::Range;

/// The replica lists of a new topic on brokers without racks (`assignReplicasToBrokersRackUnaware`).
pub fn assign_replicas(
    brokers: &[NodeId],
    partitions: u16,
    replication_factor: u16,
    out: &mut Out,
) -> Vec<NodeList> {
    assign_replicas_by_rack(brokers, &Racks::NONE, partitions, replication_factor, out)
}

/// The replica lists of a new topic (`assignReplicasToBrokersRackAware`). `brokers` are in ascending order.
pub(crate) fn assign_replicas_by_rack(
    brokers: &[NodeId],
    racks: &Racks,
    partitions: u16,
    replication_factor: u16,
    out: &mut Out,
) -> Vec<NodeList> {
    let count = brokers.len() as u32;
    let start = out.pick(count);
    let shift = out.pick(count);
    spread(brokers, racks, 0..partitions, replication_factor, (start, shift))
}

/// The replica lists of these partitions, for a given start index and shift.
pub(super) fn spread(
    brokers: &[NodeId],
    racks: &Racks,
    partitions: Range<u16>,
    replication_factor: u16,
    (start, mut shift): (u32, u32),
) -> Vec<NodeList> {
    let all_have_racks = brokers.iter().all(|id| racks.get(id.number()).is_some());
    let rack_of = |id: NodeId| if all_have_racks { racks.get(id.number()) } else { None };
    let (ring, rack_count) = alternate(brokers, rack_of);
    let count = ring.len() as u32;
    let wanted = u32::from(replication_factor).min(count);
    let mut assignments = Vec::with_capacity(partitions.len());
    for partition in partitions.map(u32::from) {
        if partition > 0 && partition % count == 0 {
            shift += 1;
        }
        let first = (partition + start) % count;
        let mut replicas = NodeList::of(&[ring[first as usize]]);
        let mut step = shift * rack_count;
        while replicas.len() < wanted {
            let broker = ring[((first + 1 + step % (count - 1)) % count) as usize];
            let is_new_rack = replicas.iter().all(|id| rack_of(id) != rack_of(broker));
            if (is_new_rack || replicas.len() >= rack_count) && !replicas.contains(broker) {
                replicas.push(broker);
            }
            step += 1;
        }
        assignments.push(replicas);
    }
    assignments
}

/// The first broker of each rack, then the second of each, and so on; and the number of racks.
fn alternate(brokers: &[NodeId], rack_of: impl Fn(NodeId) -> Option<Rack>) -> (Vec<NodeId>, u32) {
    let ranked = brokers.iter().enumerate().map(|(index, &id)| {
        let rank = brokers[..index].iter().filter(|&&other| rack_of(other) == rack_of(id)).count();
        (rank, rack_of(id), id)
    });
    let mut ranked: Vec<_> = ranked.collect();
    ranked.order();
    let racks = ranked.iter().filter(|(rank, ..)| *rank == 0).count() as u32;
    (ranked.into_iter().map(|(.., id)| id).collect(), racks)
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::{String, ToString};

    fn placed(racks: &str, partitions: u16) -> String {
        let brokers: Vec<NodeId> = (0..6).map(NodeId::broker).collect();
        let racks = Racks::parse(racks).expect("a list of racks").of_numbers(0..6);
        let lists = spread(&brokers, &racks, 0..partitions, 3, (0, 0));
        lists.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
    }

    /// Source: the example in the documentation of `AdminUtils.assignReplicasToBrokers`.
    #[test]
    fn racks_alternate_and_the_second_round_is_shifted() {
        assert_eq!(
            placed("1,3,3,2,2,1", 7),
            "[0, 3, 1] [3, 1, 5] [1, 5, 4] [5, 4, 2] [4, 2, 0] [2, 0, 3] [0, 4, 2]"
        );
    }

    /// Source: `AdminZkClient.getBrokerMetadatas` with `RackAwareMode.Safe`.
    #[test]
    fn racks_are_ignored_unless_every_broker_has_one() {
        assert_eq!(placed("a,a,a,b,b", 7), placed("-", 7));
    }
}
