//! The records of the latest actions, which keep their beats and stay in view.

use super::Session;
use kraftscope_core::beats::{KeyRecords, Subject};
use kraftscope_core::sim::Sim;
use kraftscope_scenes::Snapshot;

/// They are kept, because finding them takes a replay.
#[derive(Debug)]
pub(super) struct Known {
    past: u64,
    /// How many of the run's actions they cover.
    count: usize,
    records: KeyRecords,
}

impl Session {
    /// Finds the records of the actions up to the cursor and of the next one, whose record may be written before it.
    pub(crate) fn find_key_records(&mut self) {
        if self.is_large() || self.is_fed() {
            return;
        }
        let actions = self.shown_interventions();
        let next = actions.iter().find(|done| done.event > self.event());
        let count = actions.partition_point(|done| next.is_none_or(|next| done.time <= next.time));
        if self.key_records.as_ref().is_none_or(|known| known.past != self.past || known.count != count) {
            let records = KeyRecords::of(&self.history, &actions[..count]);
            self.key_records = Some(Known { past: self.past, count, records });
        }
    }

    /// The result of `Session::find_key_records`, unless the run has changed since.
    pub fn key_records(&self) -> Option<KeyRecords> {
        self.key_records.as_ref().filter(|known| known.past == self.past).map(|known| known.records)
    }

    /// The start and the end of the interventions that those records belong to.
    pub fn key_actions(&self) -> Option<(usize, usize)> {
        let known = self.key_records.as_ref().filter(|known| known.past == self.past)?;
        let first = self.interventions().len() - self.shown_interventions().len();
        Some((first, first + known.count))
    }

    /// Follows the records of a rehearsal.
    pub fn set_key_records(&mut self, records: Option<KeyRecords>) {
        self.key_records = records.map(|records| Known { past: self.past, count: 0, records });
    }

    /// What a scene needs of another state of this run.
    pub(crate) fn snapshot_of(&self, sim: &Sim, subject: Subject) -> Snapshot {
        self.with_key_record(sim, Snapshot::of(sim, subject))
    }

    pub(super) fn with_key_record(&self, sim: &Sim, mut snapshot: Snapshot) -> Snapshot {
        if let Some((partition, offset)) = self.key_records().and_then(|records| records.offset(sim)) {
            snapshot.pin(sim, partition, offset);
        }
        snapshot
    }
}
