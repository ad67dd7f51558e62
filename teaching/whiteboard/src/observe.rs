//! Reads a drawing from a running cluster.

use crate::drawing::{Drawing, Epoch, Kind, Limit, MAX_RECORDS, Row};
use kraftscope_core::id::{NodeId, Offset, TopicId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::process::Broker;
use kraftscope_core::replication::{Partition, ReplicaLog};
use kraftscope_core::sim::Sim;
use serde::{Deserialize, Serialize};

/// `orders-0`, the only partition of a drawing's scenario.
pub(crate) const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

/// Why a moment of a run cannot be drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Misfit {
    /// The partition does not exist, or no running node knows it.
    NoPartition,
    /// Retention, compaction or an administrator has removed records.
    RecordsRemoved,
    /// The partition is too large or too small.
    Limit(Limit),
}

impl Drawing {
    /// The current state of a partition, with its replicas in the order of the replica list.
    pub fn of_run(sim: &Sim, partition: TopicPartition) -> Result<Drawing, Misfit> {
        let registration = sim.world().registration(partition).ok_or(Misfit::NoPartition)?;
        for replica in registration.replicas.iter().filter_map(|id| disk(sim, id, partition)) {
            if replica.leo().0 > MAX_RECORDS as u64 {
                return Err(Misfit::Limit(Limit::Records));
            }
            let is_compacted =
                replica.segments.as_deref().is_some_and(|segments| !segments.gaps().runs().is_empty());
            if replica.log.start() > Offset(0) || is_compacted {
                return Err(Misfit::RecordsRemoved);
            }
        }
        let drawing = observe(sim, partition).ok_or(Misfit::NoPartition)?;
        drawing.check_limits().map_err(Misfit::Limit)?;
        Ok(drawing)
    }
}

/// Like [`Drawing::of_run`], without limits.
pub(crate) fn observe(sim: &Sim, partition: TopicPartition) -> Option<Drawing> {
    let world = sim.world();
    let registration = world.registration(partition)?;
    let kind = if world.genesis.mode == Mode::KafkaRaft { Kind::Raft } else { Kind::Partition };
    let state = |id| world.process(id)?.broker()?.replicas.partition(partition);
    let row = |id| Row {
        out: kind == Kind::Partition && !registration.isr.contains(id),
        down: state(id).is_none(),
        ..Row::new(&disk(sim, id, partition).map(epochs_of).unwrap_or_default())
    };
    let known_hw =
        |id| state(id).map(|state| state.hw).or_else(|| Some(disk(sim, id, partition)?.checkpointed_hw));
    let (leader, _) = world.leader_of(partition)?;
    let hw = leader.map_or_else(|| registration.replicas.iter().filter_map(known_hw).max(), known_hw);
    let min_isr = world.genesis.effective_min_isr(world.truth()?, partition);
    Some(Drawing {
        kind,
        rows: registration.replicas.iter().map(row).collect(),
        leader: registration.replicas.iter().position(|id| Some(id) == leader),
        high_watermark: Some(hw.unwrap_or_default().0 as usize),
        min_insync_replicas: (kind == Kind::Partition).then_some(min_isr as usize),
    })
}

/// The broker of a row in a drawing's scenario.
pub(crate) const fn node(row: usize) -> NodeId {
    NodeId::broker(row as u16 + 1)
}

pub(crate) const fn row_of(broker: NodeId) -> usize {
    broker.number() as usize - 1
}

pub(crate) fn broker(sim: &Sim, row: usize) -> Option<&Broker> {
    sim.world().process(node(row))?.broker()
}

pub(crate) fn replica(sim: &Sim, row: usize) -> Option<&Partition> {
    broker(sim, row)?.replicas.partition(ORDERS)
}

/// Whether the row's broker has finished starting, and knows the partition.
pub(crate) fn is_serving(sim: &Sim, row: usize) -> bool {
    replica(sim, row).is_some() && broker(sim, row).is_some_and(Broker::accepts_connections)
}

pub(crate) fn log(sim: &Sim, row: usize) -> Vec<Epoch> {
    disk(sim, node(row), ORDERS).map(epochs_of).unwrap_or_default()
}

pub(crate) fn log_end(sim: &Sim, row: usize) -> usize {
    disk(sim, node(row), ORDERS).map_or(0, |replica| replica.leo().0 as usize)
}

fn disk(sim: &Sim, broker: NodeId, partition: TopicPartition) -> Option<&ReplicaLog> {
    sim.world().slot(broker)?.logs().replicas.get(&partition)
}

fn epochs_of(replica: &ReplicaLog) -> Vec<Epoch> {
    (0..replica.leo().0).filter_map(|offset| Some(replica.log.get(Offset(offset))?.epoch.0)).collect()
}
