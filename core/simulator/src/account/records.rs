//! Which records are committed, lost, expired, stored twice or stored only once, as far as one state shows it.
//!
//! These functions are for views that cannot afford a replay. The result of a run uses its [`Ledger`].

use super::Account;
use super::state::{leader, log_of};
use crate::check::Acknowledged;
use crate::sim::Sim;
use crate::sim::acked_records::AckedRecords;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset, TopicId, TopicPartition};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Record;

/// Whether a leader has committed the record, even if the current one does not know that. It needs the checker.
pub(crate) fn is_committed(sim: &Sim, partition: TopicPartition, offset: Offset, record: &Record) -> bool {
    sim.checker()
        .and_then(|checker| checker.committed(partition))
        .is_some_and(|log| log.holds(offset, record))
}

/// The acknowledged records that are gone: a later leader lacks them, or no disk has them. Empty without the checker.
pub fn lost_records(sim: &Sim) -> impl Iterator<Item = (TopicPartition, Acknowledged)> {
    sim.checker().into_iter().flat_map(move |checker| {
        let still_lost = checker.lost_unexpired().filter(move |(partition, lost)| {
            !leader_log(sim, *partition).is_some_and(|log| log.holds(lost.offset, &lost.record))
        });
        still_lost.chain(checker.destroyed(sim.world()))
    })
}

/// The number of [`lost_records`]. Without the checker it scans every log, and is a lower bound once records have
/// been deleted, because a log does not say which records it has dropped.
pub fn lost_count(sim: &Sim) -> u64 {
    if sim.checker().is_some() {
        return lost_records(sim).map(|(_, lost)| u64::from(lost.record.count)).sum();
    }
    let world = sim.world();
    if (0..world.names().0.len()).any(|topic| world.is_topic_deleted(TopicId(topic as u16))) {
        return 0;
    }
    let mut deleted = BTreeMap::new();
    let mut kept = AckedRecords::default();
    let mut kept_or_acknowledged = sim.promises().clone();
    for slot in &sim.world().slots {
        for (&partition, replica) in slot.logs().replicas.iter() {
            if leader(sim, partition).is_some_and(|leader| leader != slot.id) {
                continue;
            }
            let start = deleted.entry(partition).or_insert(u64::MAX);
            *start = replica.log_start().0.min(*start);
            let remote = sim.world().remote.iter().flat_map(|tier| tier.segments(partition));
            let own = remote.filter(|segment| segment.is_readable() && segment.matches(replica));
            for record in own.map(|segment| &segment.files.log).chain([&replica.log]).flat_map(series) {
                insert(&mut kept, &record);
                insert(&mut kept_or_acknowledged, &record);
            }
        }
    }
    (kept_or_acknowledged.count() - kept.count()).saturating_sub(deleted.values().sum())
}

/// The series in the leader's log that repeat earlier records. `None` without a leader.
pub fn duplicates(sim: &Sim, partition: TopicPartition) -> Option<Vec<Record>> {
    let mut seen = AckedRecords::default();
    let written = series(leader_log(sim, partition)?)
        .filter(|record| record.producer.kind() == NodeKind::Producer && !record.is_no_op());
    let repeated = written.filter(|record| {
        let is_repeated = seen.holds(record.producer, record.value);
        insert(&mut seen, record);
        is_repeated
    });
    Some(repeated.collect())
}

/// The leader of a replicated partition, or else the broker with its longest log, and the number of acknowledged
/// records that only this broker has.
pub fn single_copies(sim: &Sim, partition: TopicPartition) -> Option<(NodeId, u32)> {
    let replicas = sim.world().registration(partition)?.replicas;
    if replicas.len() <= 1 {
        return None;
    }
    let longest = || replicas.iter().max_by_key(|node| log_of(sim, *node, partition).map(Log::end));
    let holder = leader(sim, partition).or_else(longest)?;
    let log = log_of(sim, holder, partition)?;
    let others: Vec<_> =
        replicas.without(holder).iter().filter_map(|node| log_of(sim, node, partition)).collect();
    let uncopied = log.series(log.start(), log.end()).filter(|(offset, entry)| {
        others.iter().all(|other| other.start() <= *offset && !other.holds(*offset, &entry.body))
    });
    let acknowledged = uncopied
        .map(|(_, entry)| entry.body)
        .filter(|record| sim.promises().holds(record.producer, record.value));
    Some((holder, acknowledged.map(|record| record.count).sum()))
}

impl Account<'_> {
    /// The offset before which retention has deleted the leader's records, if it has deleted any since the start.
    pub fn retained_from(&self, own: TopicPartition) -> Option<Offset> {
        let leader = leader(self.history.sim(), own)?;
        let deletions =
            self.notes().filter(|log| log.node == Some(leader)).filter_map(|log| match log.note {
                Note::SegmentsExpired { partition, to, .. }
                | Note::SegmentsOverSize { partition, to, .. }
                | Note::RemoteSegmentsDeleted { partition, to, .. } => (partition == own).then_some(to),
                _ => None,
            });
        deletions.max()
    }
}

/// The log of the broker that was last elected, even if that broker has stopped.
fn leader_log(sim: &Sim, partition: TopicPartition) -> Option<&Log<Record>> {
    log_of(sim, sim.world().leader_of(partition)?.0?, partition)
}

fn series(log: &Log<Record>) -> impl Iterator<Item = Record> {
    log.series(log.start(), log.end()).map(|(_, entry)| entry.body)
}

fn insert(records: &mut AckedRecords, series: &Record) {
    records.add(series.producer, series.value, series.value.saturating_add(series.count));
}
