//! Counts the records that a run has lost.

use super::finding::NOTICEABLE;
use super::observation::{Observation, notes_after};
use kraftscope_core::check::Acknowledged;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{Offset, StepId, TopicPartition};
use kraftscope_core::note::Note;

/// How many of the latest batches are searched for silent losses.
const MAX_BATCHES: usize = 1_000;

pub(super) struct Losses {
    /// The acknowledged records that their partition's leader lacks.
    pub(super) acknowledged: Vec<(TopicPartition, Acknowledged)>,
    /// The number of records that were lost with `acks=0`.
    pub(super) unnoticed: u32,
}

impl Losses {
    pub(super) fn of(run: &Observation<'_>) -> Option<Losses> {
        Some(Losses { acknowledged: lost_records(run)?, unnoticed: unnoticed_losses(run) })
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.acknowledged.is_empty() && self.unnoticed == 0
    }
}

fn lost_records(run: &Observation<'_>) -> Option<Vec<(TopicPartition, Acknowledged)>> {
    let once_lost = run.sim().checker()?.lost().map(|(partition, lost)| (partition, *lost));
    let is_back = |partition, lost: &Acknowledged| {
        run.leader_log(partition).is_some_and(|log| log.holds(lost.offset, &lost.record))
    };
    Some(once_lost.filter(|(partition, lost)| !is_back(*partition, lost)).collect())
}

/// How many of the records that were sent with `acks=0` the leader lacks. Recent ones may still be on their way.
fn unnoticed_losses(run: &Observation<'_>) -> u32 {
    let settled = notes_after(run.history, StepId(0)).filter(|log| log.time + NOTICEABLE < run.view.now);
    let batches = settled.rev().filter_map(|sent| {
        let Note::BatchSent { partition, first, count, acks: Acks::Zero, .. } = sent.note else {
            return None;
        };
        let log = run.leader_log(partition).filter(|log| log.start() == Offset(0))?;
        let mut series = log.series(log.start(), log.end()).map(|(_, entry)| entry.body);
        let is_stored =
            series.any(|record| Some(record.producer) == sent.node && record.position_of(first).is_some());
        Some(if is_stored { 0 } else { count })
    });
    batches.take(MAX_BATCHES).sum()
}
