//! The stored metadata: a node's replica of the metadata log, or ZooKeeper's znodes.
//!
//! A [`ClusterView`](super::ClusterView) has only the end of each log and a few znodes, because it is built for every
//! step. These functions read the rest on demand.

mod field;
mod formats;
mod record_fields;
mod znode_fields;

pub use super::ensemble::znode;
pub use field::{Field, json_object};
pub use formats::{has_znode, record_type_in};
pub use record_fields::{record_fields_after, record_type};
pub use znode_fields::{znode_fields, znode_value};

use crate::sim::Sim;
use crate::world::words::Names;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset};
use kraftscope_protocol::kraft::{Quorum, QuorumDisk};
use kraftscope_protocol::mode::MetadataPlane;
use kraftscope_protocol::process::{Broker, Process};
use kraftscope_protocol::record::{Entry, MetadataRecord};

/// One node's replica of the metadata log.
#[derive(Clone, Copy, Debug)]
pub struct MetadataLog<'a> {
    /// The records and snapshots.
    pub disk: &'a QuorumDisk,
    /// The high watermark, if the node is running and knows it.
    pub committed: Option<Offset>,
    /// The first offset that a running broker has not applied.
    pub applied: Option<Offset>,
}

impl<'a> MetadataLog<'a> {
    /// The log of a controller or a broker, whether or not it is running. There is none in ZooKeeper mode.
    pub fn of(sim: &'a Sim, node: NodeId) -> Option<MetadataLog<'a>> {
        if node.is_client() || sim.world().genesis.mode.metadata() == MetadataPlane::ZooKeeper {
            return None;
        }
        let slot = sim.world().slot(node)?;
        let process = slot.process.as_ref();
        let quorum = process.and_then(Process::quorum);
        Some(MetadataLog {
            disk: quorum.map_or(&slot.disk.quorum, |quorum| &quorum.disk),
            committed: quorum.and_then(Quorum::high_watermark),
            applied: process.and_then(Process::broker).map(Broker::applied),
        })
    }

    /// The topics' names according to this log. A topic that was never committed has its name only here, and another
    /// controller may have reused its id.
    pub fn names(self, sim: &Sim) -> Names {
        let Names(mut names) = sim.world().names();
        for (_, entry) in self.changes() {
            if let MetadataRecord::Topic { topic, name } = entry.body {
                let index = usize::from(topic.0);
                names.resize(names.len().max(index + 1), name);
                names[index] = name;
            }
        }
        Names(names)
    }

    /// The fields of the record at this offset, if the log has it. See [`MetadataLog::names`].
    pub fn fields(self, sim: &Sim, names: &Names, offset: Offset) -> Option<Vec<Field>> {
        Some(record_fields_after(sim, names, &self.disk.log.get(offset)?.body, &mut self.before(offset)))
    }

    /// The records before this offset, newest first, and then those of the snapshot that replaced the log's start.
    fn before(self, end: Offset) -> impl Iterator<Item = &'a MetadataRecord> {
        let log = &self.disk.log;
        let entries = (log.start().0..end.0).rev().filter_map(|offset| log.get(Offset(offset)));
        let snapshot = self.disk.snapshots.iter().find(|snapshot| snapshot.id.end >= log.start());
        entries
            .map(|entry| &entry.body)
            .chain(snapshot.into_iter().flat_map(|snapshot| snapshot.records.iter().rev()))
    }

    /// Every record except the no-ops, oldest first.
    pub fn changes(self) -> impl DoubleEndedIterator<Item = (Offset, &'a Entry<MetadataRecord>)> {
        let log = &self.disk.log;
        (log.start().0..log.end().0)
            .filter_map(|offset| Some((Offset(offset), log.get(Offset(offset))?)))
            .filter(|(_, entry)| !matches!(entry.body, MetadataRecord::NoOp))
    }
}

/// The controller with the most up-to-date log: the active one, unless a successor has appended already. There is none
/// in ZooKeeper mode.
pub fn default_log_node(sim: &Sim) -> Option<NodeId> {
    let active = sim.world().active_controller();
    let rank = |node: NodeId| {
        let log = MetadataLog::of(sim, node)?;
        Some((log.disk.last_epoch(), Some(node) == active, log.disk.log.end(), log.committed))
    };
    sim.world().of_kind(NodeKind::Controller).map(|slot| slot.id).max_by_key(|node| rank(*node))
}
