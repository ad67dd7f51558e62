//! The actions that depend on a broker's role in a partition.

use super::links::{LONG_DELAY, cuts, delays, is_faulty};
use super::{Item, harm, health, of_partition};
use crate::i18n::words::Words;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::view::{ClusterView, Health};

/// The faults of a running replica's replication, and the election that would make it the leader.
pub(super) fn items(
    partition: TopicPartition,
    broker: NodeId,
    view: &ClusterView,
    words: &Words<'_>,
) -> Vec<Item> {
    let is_up = |node: &NodeId| health(*node, view) == Health::Up;
    if !is_up(&broker) {
        return Vec::new();
    }
    let row = view.partitions.iter().find(|row| row.partition == partition);
    let Some(row) = row else { return Vec::new() };
    let mut items = of_partition(partition, view);
    items.retain(|item| match item.name {
        "elect" => {
            row.replicas.iter().next() == Some(broker)
                && row.leader != Some(broker)
                && row.isr.contains(broker)
        }
        "elect-unclean" => row.leader.is_none(),
        _ => false,
    });
    match row.leader.filter(is_up) {
        Some(leader) if leader == broker => {
            items.push(harm("cut-followers", cuts(leader, row.replicas.without(leader).iter(), view)));
        }
        Some(leader) if !is_faulty(broker, leader, view) => {
            items.push(harm("cut-leader", cuts(broker, [leader], view)));
            items.push(harm("slow-replica", delays(broker, leader)).with("by", words.span(LONG_DELAY)));
        }
        _ => {}
    }
    items.retain(|item| !item.actions.is_empty());
    items.into_iter().map(|item| item.with("node", words.node(broker))).collect()
}
