//! The stored metadata of the selection, which the cluster's view leaves out.

use super::InspectorContext;
use super::facts::{Fact, Facts, Tone};
use crate::run::select::Selection;
use kraftscope_core::id::{LeaderEpoch, NodeId, Offset};
use kraftscope_core::sim::Sim;
use kraftscope_core::view::records::{self, Field, MetadataLog};
use kraftscope_core::view::{ClusterView, ZnodeView};

/// How many entries of a server's log can be selected.
const LOG_ENTRIES: usize = 8;

/// What the inspector shows of the metadata log, ZooKeeper's log or its tree.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct StoredMetadata {
    /// The offsets and types of the selected server's latest log entries, newest first.
    pub(super) entries: Vec<(Offset, &'static str)>,
    /// The fields of the selected record or znode.
    pub(super) fields: Vec<Field>,
    pub(super) znode: Option<ZnodeView>,
    entry: Option<LogEntry>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct LogEntry {
    offset: Offset,
    kind: &'static str,
    epoch: LeaderEpoch,
    /// `None` if the node does not know the high watermark.
    is_committed: Option<bool>,
    is_flushed: bool,
}

impl StoredMetadata {
    /// Reads what belongs to the selection.
    pub(crate) fn of(sim: &Sim, view: &ClusterView, selected: Option<Selection>) -> StoredMetadata {
        let (node, offset) = match selected {
            Some(Selection::Znode(path)) => {
                let znode = records::znode(sim, path);
                let fields =
                    znode.iter().flat_map(|znode| records::znode_fields(sim, path, &znode.data)).collect();
                return StoredMetadata { fields, znode, ..StoredMetadata::default() };
            }
            Some(Selection::MetadataRecord { controller, offset }) => (controller, Some(offset)),
            Some(Selection::Node(node)) if view.log_of(node).is_some() => (node, None),
            _ => return StoredMetadata::default(),
        };
        match MetadataLog::of(sim, node) {
            Some(log) => StoredMetadata::of_metadata_log(sim, log, offset),
            None => StoredMetadata::of_zookeeper_log(view, node, offset),
        }
    }

    fn of_metadata_log(sim: &Sim, log: MetadataLog<'_>, offset: Option<Offset>) -> StoredMetadata {
        let release = sim.world().genesis.settings.release;
        let latest = log.changes().rev().take(LOG_ENTRIES);
        let selected = offset.and_then(|offset| Some((offset, log.disk.log.get(offset)?)));
        StoredMetadata {
            entries: latest
                .map(|(offset, entry)| (offset, records::record_type_in(release, &entry.body)))
                .collect(),
            fields: offset.and_then(|offset| log.fields(sim, &log.names(sim), offset)).unwrap_or_default(),
            znode: None,
            entry: selected.map(|(offset, entry)| LogEntry {
                offset,
                kind: records::record_type_in(release, &entry.body),
                epoch: entry.epoch,
                is_committed: log.committed.map(|hw| offset < hw),
                is_flushed: offset < log.disk.log.flushed(),
            }),
        }
    }

    fn of_zookeeper_log(view: &ClusterView, node: NodeId, offset: Option<Offset>) -> StoredMetadata {
        let Some(log) = view.log_of(node) else { return StoredMetadata::default() };
        let latest = log.cells.iter().rev().take(LOG_ENTRIES);
        StoredMetadata {
            entries: latest.map(|cell| (cell.offset, cell.metadata.unwrap_or_default())).collect(),
            entry: log.cells.iter().find(|cell| Some(cell.offset) == offset).map(|cell| LogEntry {
                offset: cell.offset,
                kind: cell.metadata.unwrap_or_default(),
                epoch: cell.epoch,
                is_committed: log.hw.map(|_| cell.committed),
                is_flushed: cell.offset < log.flushed,
            }),
            ..StoredMetadata::default()
        }
    }
}

/// Facts about the selected metadata record or ZooKeeper transaction.
pub(super) fn entry(ctx: &InspectorContext<'_>) -> Vec<Fact> {
    let Some(entry) = ctx.stored.entry else { return Vec::new() };
    let mut facts = Facts::new(ctx);
    facts.add("offset", entry.offset).add("record-kind", entry.kind).add("epoch", entry.epoch);
    if let Some(is_committed) = entry.is_committed {
        facts.flag("committed", is_committed, true);
    }
    facts.flag("durable", entry.is_flushed, true);
    facts.done()
}

/// The fields of the selected record or znode, which keep Kafka's names in every language.
pub(super) fn fields(ctx: &InspectorContext<'_>) -> Vec<Fact> {
    let fact =
        |field: &Field| Fact { name: field.name.to_owned(), value: field.value.clone(), tone: Tone::Plain };
    ctx.stored.fields.iter().map(fact).collect()
}
