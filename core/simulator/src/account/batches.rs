//! Follows every batch of a partition through a replay: its append, its copies, its commit and its acknowledgement.

use super::records::is_committed;
use super::repeats::original_of;
use super::state::log_of;
use crate::history::NoteLog;
use crate::sim::{Sim, Step};
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, Offset, StepId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::{Entry, Record};

/// A batch in a leader's log.
#[derive(Debug)]
pub struct Batch {
    /// Its offsets.
    pub offsets: Range<Offset>,
    /// Its series of records; never empty.
    pub records: Vec<Record>,
    /// The record by which the batch is recognised in other logs.
    last: Entry<Record>,
    /// `None` if it precedes the replay.
    pub append: Option<NoteLog>,
    /// The copies that were made before the commit.
    pub copies: Vec<StepId>,
    /// The advance of the high watermark past it.
    pub commit: Option<NoteLog>,
    /// When the producer accepted a response with its offset.
    pub acknowledgement: Option<StepId>,
    /// The offset at which the same log already has its first record.
    pub original: Option<Offset>,
}

/// Collects the batches of one partition.
#[derive(Debug)]
pub struct BatchTracker {
    partition: TopicPartition,
    /// The batches so far, in the order of their appends.
    pub batches: Vec<Batch>,
}

impl BatchTracker {
    /// Starts with the leader's last record, if that is not committed.
    pub fn new(sim: &Sim, partition: TopicPartition) -> BatchTracker {
        BatchTracker { partition, batches: Vec::from_iter(Batch::pending(sim, partition)) }
    }

    /// Adds what happens in one event. `sim` is the cluster after it.
    pub fn observe(&mut self, sim: &Sim, step: &Step) {
        let Some(node) = step.node else { return };
        let own = self.partition;
        for &note in &step.notes {
            let log = NoteLog { event: step.event, time: step.time, node: step.node, note };
            match note {
                Note::RecordsAppended { partition, base, count, .. } if partition == own => {
                    let batch = Batch::read(sim, node, own, base..base.plus(count.into()));
                    self.batches.extend(batch.map(|batch| Batch { append: Some(log), ..batch }));
                }
                Note::RecordsReplicated { partition, base, count, .. } if partition == own => {
                    for batch in self.uncommitted(sim, node, base..base.plus(count.into())) {
                        batch.copies.push(step.event);
                    }
                }
                Note::HighWatermarkAdvanced { partition, from, to, .. }
                | Note::RaftCommitted { partition, from, to, .. }
                    if partition == own =>
                {
                    for batch in self.uncommitted(sim, node, from..to) {
                        batch.commit = Some(log);
                    }
                }
                Note::ProduceAcknowledged { partition, base, first, .. } if partition == own => {
                    let answered = self.batches.iter_mut().rfind(|batch| {
                        batch.offsets.start == base
                            && (batch.records[0].producer, batch.records[0].value) == (node, first)
                    });
                    if let Some(batch) = answered {
                        batch.acknowledgement = Some(step.event);
                    }
                }
                _ => {}
            }
        }
    }

    /// The uncommitted batches that end at these offsets of a broker's log. A retry can put the same record at the same
    /// offset, but only in another epoch.
    fn uncommitted(
        &mut self,
        sim: &Sim,
        broker: NodeId,
        offsets: Range<Offset>,
    ) -> impl Iterator<Item = &mut Batch> {
        let log = log_of(sim, broker, self.partition);
        self.batches.iter_mut().filter(move |batch| {
            let last = Offset(batch.offsets.end.0 - 1);
            batch.commit.is_none()
                && offsets.contains(&last)
                && log.and_then(|log| log.record(last)).is_some_and(|entry| entry.epoch == batch.last.epoch)
        })
    }
}

impl Batch {
    fn pending(sim: &Sim, partition: TopicPartition) -> Option<Batch> {
        let leader = sim.world().leader_of(partition)?.0?;
        let end = log_of(sim, leader, partition)?.end();
        let batch = Batch::read(sim, leader, partition, Offset(end.0.checked_sub(1)?)..end)?;
        (!is_committed(sim, partition, batch.offsets.start, &batch.last.body)).then_some(batch)
    }

    fn read(sim: &Sim, leader: NodeId, partition: TopicPartition, offsets: Range<Offset>) -> Option<Batch> {
        if offsets.is_empty() {
            return None;
        }
        let log = log_of(sim, leader, partition)?;
        log.record(offsets.start).filter(|entry| !entry.body.is_no_op() && !entry.body.is_control())?;
        Some(Batch {
            records: log.series(offsets.start, offsets.end).map(|(_, entry)| entry.body).collect(),
            last: log.record(Offset(offsets.end.0 - 1))?,
            original: original_of(log, offsets.start),
            offsets,
            append: None,
            copies: Vec::new(),
            commit: None,
            acknowledgement: None,
        })
    }
}
