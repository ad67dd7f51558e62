//! Views of logs: the last few entries, markers, and the point of divergence from the leader.

use super::records::record_type_in;
use super::{CellView, Health, LogView, PartitionView, ReplicaView, SegmentView};
use crate::sim::Sim;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::epochs::LeaderEpochCache;
use kraftscope_protocol::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_protocol::kraft::QuorumDisk;
use kraftscope_protocol::log::Log;
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::{Entry, Record};
use kraftscope_protocol::replication::ReplicaLog;
use kraftscope_protocol::replication::cleaner::CompactionKey;
use kraftscope_protocol::segments::{Segment, Segments};

impl Sim {
    /// The entry at this offset of a replica's log, as one that is not known to be committed.
    pub(crate) fn cell_view(
        &self,
        partition: TopicPartition,
        broker: NodeId,
        offset: Offset,
    ) -> Option<CellView> {
        let log = disk(self, broker)?.replicas.get(&partition)?;
        let truth = self.world().truth()?;
        replica(self, (truth, partition), log, || None, Offset(0), offset..offset.next()).cells.pop()
    }

    /// A replica's log with only the entry at this offset, for an entry that is too old for [`Sim::view`].
    pub fn log_view_at(&self, row: &PartitionView, copy: &ReplicaView, offset: Offset) -> Option<LogView> {
        let log_of = |broker| disk(self, broker)?.replicas.get(&row.partition);
        let leader = || {
            let leader = row.copies.iter().find(|it| it.is_true_leader && it.health != Health::Down)?;
            log_of(leader.broker)
        };
        let truth = self.world().truth()?;
        Some(replica(
            self,
            (truth, row.partition),
            log_of(copy.broker)?,
            leader,
            copy.log.hw?,
            offset..offset.next(),
        ))
    }
}

/// The offsets of a log's last entries.
pub(super) fn tail<R: Clone>(log: &Log<R>, cells: u32) -> Range<Offset> {
    Offset(log.end().saturating_sub(Offset(u64::from(cells)))).max(log.start())..log.end()
}

pub(super) fn window<R: Clone>(
    log: &Log<R>,
    epochs: &LeaderEpochCache,
    hw: Option<Offset>,
    offsets: Range<Offset>,
    cell: impl Fn(Offset, &Entry<R>) -> (Option<Record>, Option<&'static str>, bool),
) -> LogView {
    let entries =
        (offsets.start.0..offsets.end.0).map(Offset).filter_map(|offset| Some((offset, log.get(offset)?)));
    let shown = entries.map(|(offset, entry)| {
        let (record, metadata, acknowledged) = cell(offset, entry);
        let committed = hw.is_some_and(|hw| offset < hw);
        CellView {
            offset,
            epoch: entry.epoch,
            committed,
            ever_committed: false,
            record,
            value: Text::EMPTY,
            metadata,
            acknowledged,
            tombstone: record.is_some_and(|record| record.is_tombstone()),
            stays_until: None,
            removed: false,
            replaced_by: None,
            transaction: None,
            marker: None,
        }
    });
    LogView {
        start: log.start(),
        end: log.end(),
        hw,
        flushed: log.flushed(),
        cells: shown.collect(),
        epochs: epochs.entries().to_vec(),
        diverges_at: None,
        snapshots: Vec::new(),
        segments: Vec::new(),
        clean_until: None,
        last_stable: None,
        tiering: None,
    }
}

/// Adds a replica's segments and the effects of compaction. `of_groups` is true if group coordinators write the log.
fn show_segments(
    view: &mut LogView,
    replica: &ReplicaLog,
    segments: &Segments,
    compacts: bool,
    of_groups: bool,
) {
    let list = segments.list();
    let log_end = replica.leo();
    let segment = |(index, segment): (usize, &Segment)| SegmentView {
        base: segment.base,
        end: segments.end_of(index, log_end),
        active: index + 1 == list.len(),
        records: segments.size(index, log_end),
        largest_timestamp: segment.first_timestamp.map(|_| segment.largest_timestamp),
        bytes: segment.contents.bytes,
        newest: segment.first_timestamp.map(|_| segment.newest()),
    };
    view.segments = list.iter().enumerate().map(segment).collect();
    view.clean_until = compacts.then(|| segments.clean());
    for cell in &mut view.cells {
        cell.stays_until = segments.horizon(cell.offset);
        cell.removed = segments.gaps().contains(cell.offset);
        if cell.removed
            && let Some(record) = cell.record
            && let CompactionKey::By { key, .. } = CompactionKey::of(&record, of_groups)
        {
            let replaces = |record: &Record| match CompactionKey::of(record, of_groups) {
                CompactionKey::By { key: other, replaces: true, .. } => other == key,
                _ => false,
            };
            let mut later = replica.log.series(cell.offset.next(), log_end);
            cell.replaced_by = later.find(|(_, entry)| replaces(&entry.body)).map(|(offset, _)| offset);
        }
    }
}

/// The first visible offset at which `log` differs from `leader` or extends past its end.
pub(super) fn parts_from<R: Clone>(view: &LogView, log: &Log<R>, leader: &Log<R>) -> Option<Offset> {
    let differs = |offset: Offset| {
        let here = log.get(offset).map(|entry| entry.epoch);
        let there = leader.get(offset).map(|entry| entry.epoch);
        offset >= leader.start() && here != there
    };
    view.cells.iter().map(|cell| cell.offset).find(|&offset| differs(offset))
}

/// A controller's replica of the metadata log.
pub(super) fn metadata(sim: &Sim, me: NodeId, disk: &QuorumDisk, hw: Option<Offset>, cells: u32) -> LogView {
    let release = sim.world().genesis.settings.release;
    let mut view = window(&disk.log, &disk.epochs, hw, tail(&disk.log, cells), |_, entry| {
        (None, Some(record_type_in(release, &entry.body)), false)
    });
    if let Some(checker) = sim.checker() {
        for cell in &mut view.cells {
            cell.ever_committed = checker.committed_metadata_epoch(cell.offset) == Some(cell.epoch);
        }
    }
    view.snapshots = disk.snapshots.iter().map(|snapshot| snapshot.id.end).collect();
    let quorums = sim.world().slots.iter().filter_map(|slot| slot.process.as_ref().and_then(Process::quorum));
    let leader = quorums.filter(|quorum| quorum.is_leader()).max_by_key(|quorum| quorum.epoch());
    if let Some(leader) = leader.filter(|leader| leader.me().id != me) {
        view.diverges_at = parts_from(&view, &disk.log, leader.log());
    }
    view
}

/// A replica's log. `leader` is the log of the leader according to the controller, unless this replica is the leader.
pub(super) fn replica<'a>(
    sim: &Sim,
    (truth, partition): (&Image, TopicPartition),
    replica: &ReplicaLog,
    leader: impl FnOnce() -> Option<&'a ReplicaLog>,
    hw: Offset,
    offsets: Range<Offset>,
) -> LogView {
    let mut view = window(&replica.log, &replica.epochs, Some(hw), offsets, |offset, entry| {
        let record = replica.log.record(offset).unwrap_or(*entry).body;
        (Some(record), None, sim.promises().holds(record.producer, record.value))
    });
    let topic = partition.topic;
    let has_cells = !view.cells.is_empty();
    let committed =
        if has_cells { sim.checker().and_then(|checker| checker.committed(partition)) } else { None };
    for cell in &mut view.cells {
        let known = committed.and_then(|log| log.record(cell.offset));
        cell.ever_committed =
            known.is_some_and(|entry| entry.epoch == cell.epoch && Some(entry.body) == cell.record);
        let record = cell.record.filter(|record| !record.is_no_op() && !record.is_tombstone());
        cell.value = record.map_or(Text::EMPTY, |record| {
            if record.payload.is_empty() {
                sim.value_of(record.producer, record.value)
            } else {
                record.payload
            }
        });
    }
    if let Some(segments) = replica.segments.as_deref() {
        let compacts = truth.log_config(topic, &sim.world().genesis.settings).policy.compacts();
        show_segments(&mut view, replica, segments, compacts, CompactionKey::is_of_groups(truth, topic));
    }
    view.tiering = super::remote::tiering(replica);
    super::transactions::show(&mut view, replica, hw);
    if let Some(leader) = has_cells.then(leader).flatten() {
        // Of the records that a leader has only in the remote tier, it still knows the epochs.
        let differs =
            |cell: &&CellView| leader.epochs.epoch_at(cell.offset).is_some_and(|own| own != cell.epoch);
        let mut remote =
            view.cells.iter().filter(|cell| view.tiering.is_some() && cell.offset < leader.log.start());
        let first_remote = remote.find(differs).map(|cell| cell.offset);
        view.diverges_at = first_remote.or_else(|| parts_from(&view, &replica.log, &leader.log));
    }
    view
}

/// Only the offsets of a replica's log.
pub(super) fn offsets(replica: &ReplicaLog, hw: Offset) -> LogView {
    let tiering = super::remote::tiering(replica);
    LogView {
        start: replica.log.start(),
        end: replica.log.end(),
        hw: Some(hw),
        tiering,
        ..LogView::default()
    }
}

/// A broker's replica logs, whether or not it is running.
pub(super) fn disk(sim: &Sim, node: NodeId) -> Option<&kraftscope_protocol::replication::ReplicaDisk> {
    Some(sim.world().slot(node)?.logs())
}

/// An empty log.
pub(super) fn empty() -> LogView {
    LogView { cells: Vec::new(), hw: Some(Offset(0)), ..LogView::default() }
}
