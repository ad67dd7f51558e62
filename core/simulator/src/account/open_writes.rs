//! The writes that running producers have neither completed nor given up.

use super::state::{is_up, producer};
use super::waits::open_batches;
use crate::sim::Sim;
use kraftscope_protocol::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_protocol::time::Time;

/// A batch, or a call of `send` that is blocked.
pub(crate) struct OpenWrite {
    pub(crate) producer: NodeId,
    /// `None` while `send` is blocked.
    pub(crate) partition: Option<TopicPartition>,
    pub(crate) since: Time,
}

pub(crate) fn open_writes(sim: &Sim) -> impl Iterator<Item = OpenWrite> {
    let running = sim.world().of_kind(NodeKind::Producer).filter(|slot| is_up(sim, slot.id));
    running.filter_map(|slot| producer(sim, slot.id)).flat_map(|own| {
        let batches = open_batches(own).map(|(partition, _, created)| (Some(partition), created));
        let blocked = own.blocked.iter().map(|send| (None, send.since));
        batches.chain(blocked).map(|(partition, since)| OpenWrite { producer: own.id, partition, since })
    })
}
