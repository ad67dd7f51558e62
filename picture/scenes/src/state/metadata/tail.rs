//! The contents of a controller's metadata log, which the cluster's view leaves out, and their wording.

use crate::{CELLS, Machine, Stage};
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use kraftscope_core::process::Process;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::world::Slot;
use std::ops::Range;

/// How many offsets at the end of a log are searched. Most of them hold no-op records.
const SEARCHED: u64 = 256;

/// The latest records of one metadata log, without the no-op records.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct MetadataTail(Vec<(Offset, MetadataRecord)>);

/// A record in one controller's log, and what it says.
#[derive(Clone, Debug)]
pub(crate) struct NamedRecord {
    pub(crate) node: NodeId,
    pub(crate) offset: Offset,
    pub(crate) text: String,
    /// Whether it is bookkeeping that no lesson on elections explains.
    pub(crate) is_minor: bool,
}

impl MetadataTail {
    /// The tail of a controller's log, whether or not the controller is running.
    pub(crate) fn of(slot: &Slot) -> Option<MetadataTail> {
        if slot.id.kind() != NodeKind::Controller {
            return None;
        }
        let quorum = slot.process.as_ref().and_then(Process::quorum);
        let log = quorum.map_or(&slot.disk.quorum.log, |quorum| quorum.log());
        let offsets = (log.end().0.saturating_sub(SEARCHED)..log.end().0).rev().map(Offset);
        let records = offsets.filter_map(|offset| Some((offset, &log.get(offset)?.body)));
        let changes = records.filter(|(_, record)| !matches!(record, MetadataRecord::NoOp));
        Some(MetadataTail(changes.take(CELLS as usize).map(|(offset, record)| (offset, *record)).collect()))
    }
}

/// The records at these offsets of a controller's log that change something, the oldest first.
pub(crate) fn changes(
    stage: &Stage<'_>,
    machines: &[Machine],
    node: NodeId,
    offsets: Range<Offset>,
) -> impl DoubleEndedIterator<Item = NamedRecord> {
    let machine = machines.iter().find(|machine| machine.node == node);
    let records = machine.into_iter().flat_map(|machine| machine.metadata.0.iter().rev());
    records.filter(move |(offset, _)| offsets.contains(offset)).filter_map(move |(offset, record)| {
        let is_minor = matches!(
            record,
            MetadataRecord::ClearElr { .. }
                | MetadataRecord::ProducerIds { .. }
                | MetadataRecord::Config { .. }
        );
        Some(NamedRecord { node, offset: *offset, text: describe(stage, record)?, is_minor })
    })
}

impl NamedRecord {
    /// `Offset 12: broker 2 fenced`.
    pub(crate) fn sentence(&self, stage: &Stage<'_>) -> String {
        stage.fill("metadata.at", &[("n", self.offset.to_string()), ("label", self.text.clone())])
    }
}

pub(crate) fn describe(stage: &Stage<'_>, record: &MetadataRecord) -> Option<String> {
    let words = &stage.words;
    let about = |key, node| stage.count(key, words.node(node));
    Some(match *record {
        MetadataRecord::LeaderChange { leader, .. } => about("metadata.leader", leader),
        MetadataRecord::Voters { .. } => stage.text("metadata.voters"),
        MetadataRecord::KRaftVersion { level } => format!("kraft.version={level}"),
        MetadataRecord::OfflineLogDirs { broker, .. } => about("metadata.disk", broker),
        MetadataRecord::RegisterBroker { broker, .. } => about("metadata.registered", broker),
        MetadataRecord::UnregisterBroker { broker, .. } => about("metadata.unregistered", broker),
        MetadataRecord::BrokerRegistrationChange { broker, fenced, .. } => match fenced {
            Some(true) => about("metadata.fenced", broker),
            Some(false) => about("metadata.unfenced", broker),
            None => about("metadata.shutdown", broker),
        },
        MetadataRecord::Topic { name, .. } => stage.count("metadata.topic", name),
        MetadataRecord::Partition { partition, .. } => {
            stage.count("metadata.created", words.partition(partition))
        }
        MetadataRecord::PartitionChange { partition, change } => {
            let key = match change.leader {
                Some(Some(leader)) => {
                    let args = [("node", words.node(leader)), ("n", words.partition(partition))];
                    return Some(stage.fill("metadata.partition-leader", &args));
                }
                Some(None) => "metadata.leaderless",
                None if change.isr.is_some() => "metadata.isr",
                None => "metadata.changed",
            };
            stage.count(key, words.partition(partition))
        }
        MetadataRecord::ClearElr { .. } => stage.text("metadata.elr"),
        MetadataRecord::Config { key, .. } => stage.count("metadata.changed", key.names().0),
        MetadataRecord::ProducerIds { broker, .. } => about("metadata.producer-ids", broker),
        MetadataRecord::RemoveTopic { .. } => stage.text("metadata.deleted"),
        MetadataRecord::NoOp | MetadataRecord::SnapshotHeader | MetadataRecord::SnapshotFooter => {
            return None;
        }
    })
}
