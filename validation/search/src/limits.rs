//! Random limits, so that faults are also tested against queues, slow consumers, quotas and several log directories.

use crate::rng::SearchRng;
use crate::script::Act;
use kraftscope_core::id::NodeId;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::limits::Limit;

/// Each limit with its range. Sizes and speeds count records, which `draw` converts to bytes; times are microseconds.
const RANGES: [(Limit, u32, u32); 8] = [
    (Limit::Bandwidth, 100, 5000),
    (Limit::DiskSpeed, 100, 5000),
    (Limit::PageCache, 5, 200),
    (Limit::RecoverySpeed, 200, 5000),
    (Limit::ProducerByteRate, 20, 500),
    (Limit::ConsumerByteRate, 20, 500),
    (Limit::RequestTime, 100, 5000),
    (Limit::RecordTime, 100, 50_000),
];
/// A generous size for one record with its share of the batch header.
const RECORD_BYTES: u64 = 200;

/// Gives the nodes of one run in eight some limits.
pub(crate) fn draw(genesis: &mut Genesis, rng: &mut SearchRng) {
    if rng.between(1, 8) != 1 {
        return;
    }
    let bytes = if genesis.settings.has_record_sizes() { RECORD_BYTES } else { 1 };
    for node in limited_nodes(genesis) {
        if Limit::LogDirs.applies_to(node.kind()) {
            genesis.nodes.set_limit(node, Limit::LogDirs, u64::from(rng.between(2, 3)));
        }
        for (limit, min, max) in RANGES.into_iter().filter(|(limit, ..)| limit.applies_to(node.kind())) {
            let unit = if matches!(limit, Limit::RequestTime | Limit::RecordTime) { 1 } else { bytes };
            if rng.percent(50) {
                genesis.nodes.set_limit(node, limit, unit * u64::from(rng.between(min, max)));
            }
        }
    }
}

/// Removes the limits and sites of nodes that the cluster no longer has.
pub(crate) fn prune(genesis: &mut Genesis) {
    genesis.fit_sites();
    let before = std::mem::take(&mut genesis.nodes);
    for node in limited_nodes(genesis) {
        before.limits_of(node).for_each(|(limit, value)| genesis.nodes.set_limit(node, limit, value));
        before.settings_of(node).for_each(|(key, value)| genesis.nodes.set(node, key, value));
    }
}

/// The nodes that can have limits.
fn limited_nodes(genesis: &Genesis) -> Vec<NodeId> {
    genesis.broker_ids().chain(genesis.producer_ids()).chain(genesis.consumer_ids()).collect()
}

/// Appends the actions that lift every limit, so that the deadlines for recovery apply. Log directories stay.
pub(crate) fn lift(sim: &Sim, acts: &mut Vec<Act>) {
    let configs = &sim.world().machines.configs;
    for node in sim.world().slots.iter().map(|slot| slot.id) {
        let limits = configs.limits_of(node).filter(|(limit, _)| *limit != Limit::LogDirs);
        acts.extend(limits.map(|(limit, _)| Act::Do(Action::Configure(Change::Limit(node, limit, 0)))));
    }
}
