//! A partition's leader, high watermark and records, as every scene shows them.

use crate::Stage;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{CellView, ClusterView, Health, PartitionView, ReplicaRole, TransactionFate};

/// The high watermark of a partition: the leader's, or the last one that any leader had while there is none.
pub fn high_watermark(row: &PartitionView) -> Offset {
    let leader = row.copies.iter().find(|copy| copy.is_true_leader && copy.role == ReplicaRole::Leader);
    let committed = row.copies.iter().flat_map(|copy| &copy.log.cells).filter(|cell| cell.ever_committed);
    let known =
        row.copies.iter().filter_map(|copy| copy.log.hw).chain(committed.map(|cell| cell.offset.next()));
    leader.and_then(|copy| copy.log.hw).or_else(|| known.max()).unwrap_or_default()
}

/// The same partition in the cluster for which logs are scrolled.
pub(crate) fn framed<'v>(framing: &'v ClusterView, row: &'v PartitionView) -> &'v PartitionView {
    framing.partitions.iter().find(|other| other.partition == row.partition).unwrap_or(row)
}

/// The leader: once it knows of its role, or until it is replaced if it is down.
pub(crate) fn crowned(row: &PartitionView) -> Option<NodeId> {
    let believers = row.copies.iter().filter(|copy| copy.role == ReplicaRole::Leader && copy.is_true_leader);
    believers.map(|copy| copy.broker).next().or_else(|| {
        row.copies
            .iter()
            .find(|copy| copy.is_true_leader && copy.health == Health::Down)
            .map(|copy| copy.broker)
    })
}

/// A record's two lines of text: key and value, or what else the entry is.
pub(crate) fn record_lines(stage: &Stage<'_>, cell: &CellView) -> (String, String) {
    let key = cell.record.map(|record| record.key.to_string()).unwrap_or_default();
    match cell.marker {
        Some(TransactionFate::Committed) => (stage.text("marker.commit"), String::new()),
        Some(_) => (stage.text("marker.abort"), String::new()),
        None if cell.record.is_some_and(|record| record.is_no_op()) => (String::new(), stage.text("no-op")),
        None if cell.tombstone => (key, stage.text("tombstone")),
        None if key.is_empty() => (record_value(stage, cell), String::new()),
        None => (key, record_value(stage, cell)),
    }
}

/// What a record is called where it has one line.
pub(crate) fn record_name(stage: &Stage<'_>, cell: &CellView) -> String {
    let (first, second) = record_lines(stage, cell);
    if second.is_empty() { first } else { second }
}

/// A record's value in the page's language. In a cluster with real clients, values stay as they were sent.
pub(crate) fn record_value(stage: &Stage<'_>, cell: &CellView) -> String {
    if !stage.viewer.replies.is_empty() {
        return cell.value.to_string();
    }
    stage.words.record(cell.value)
}
