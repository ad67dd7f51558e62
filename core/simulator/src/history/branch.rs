//! One branch of a run: its interventions, event log and snapshots.

use super::chunk::{CHUNK_EVENTS, Chunk};
use super::event_log::EventLog;
use super::snapshots::{Distance, MAX_TOTAL_BYTES, MAX_UNCHECKED_BYTES, SnapshotStage, Snapshots};
use crate::scenario::moment::Moment;
use crate::sim::Sim;
use crate::world::action::Action;
use crate::world::message_description::MessageDescription;
use crate::world::step::{Delivered, Step};
use crate::world::words::Names;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, StepId};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;
use serde::Serialize;

/// An action performed from outside the simulation, and its position in the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Intervention {
    /// The resulting event.
    pub event: StepId,
    /// The time of the action.
    pub time: Time,
    /// The number of earlier events at the same instant.
    pub nth: u64,
    /// The action performed.
    pub action: Action,
    /// The message that the action targeted.
    pub message: Option<MessageDescription<'static>>,
}

/// The log entry for an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct StepLog {
    /// The time of the event.
    pub time: Time,
    /// The action performed.
    pub action: Action,
    /// The node that handled the event.
    pub node: Option<NodeId>,
    /// The event that sent the message or armed the timer.
    pub cause: Option<StepId>,
    /// The message that arrived.
    pub delivered: Option<Delivered>,
    /// The index of the event's first note within its chunk.
    pub(super) first_note: u32,
}

/// A note and its position in the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct NoteLog {
    /// The event.
    pub event: StepId,
    /// The time of the event.
    pub time: Time,
    /// The node that handled the event.
    pub node: Option<NodeId>,
    /// The note.
    pub note: Note,
}

/// One branch of a run.
#[derive(Clone, Debug)]
pub(super) struct Branch {
    pub(super) script: Vec<Intervention>,
    /// The topics at the latest intervention. A cursor before it may not have them all.
    pub(super) names: Names,
    pub(super) event_log: EventLog,
    pub(super) snapshots: Snapshots,
    pub(super) forked_at: StepId,
    /// The last event that the checker has seen, if it was stopped there. Every replay stops it at the same event, so
    /// that each event has the same notes.
    pub(super) checked_until: Option<StepId>,
}

/// The number of complete chunks and snapshots that an inactive branch keeps.
const MAX_INACTIVE_ITEMS: usize = 12;

/// The log entry and notes for a step, or `None` if it has no action.
pub(super) fn log(step: &Step) -> Option<(StepLog, impl ExactSizeIterator<Item = NoteLog> + '_)> {
    let Step { event, time, node, cause, delivered, .. } = *step;
    let log = StepLog { time, action: step.action?, node, cause, delivered, first_note: 0 };
    Some((log, step.notes.iter().map(move |&note| NoteLog { event, time, node, note })))
}

impl Branch {
    /// Creates a branch that starts at this state.
    pub(super) fn of(sim: &Sim) -> Branch {
        Branch {
            script: Vec::new(),
            names: Names::default(),
            event_log: EventLog::default(),
            snapshots: Snapshots::of(sim),
            forked_at: StepId(0),
            checked_until: None,
        }
    }

    pub(super) const fn end(&self) -> StepId {
        StepId(self.event_log.events)
    }

    pub(super) fn record(&mut self, step: &Step) {
        if let Some((step, notes)) = log(step) {
            self.event_log.push(step, notes, &self.script);
        }
    }

    const fn max_snapshot_bytes(&self) -> u64 {
        if self.checked_until.is_some() { MAX_UNCHECKED_BYTES } else { MAX_TOTAL_BYTES }
    }

    pub(super) fn is_snapshot_due(&self, sim: &Sim, distance: Distance) -> bool {
        self.snapshots.is_due(sim, self.end(), distance, self.max_snapshot_bytes())
    }

    /// Takes a snapshot of `sim` if one is due.
    pub(super) fn pass(&mut self, sim: &mut Sim, distance: Distance) {
        let mut next = self.is_snapshot_due(sim, distance).then_some(SnapshotStage::ShareRecords);
        while let Some(stage) = next {
            next = self.continue_snapshot(sim, stage);
        }
    }

    /// Does one stage of a snapshot of `sim`, and returns the next.
    pub(super) fn continue_snapshot(&mut self, sim: &mut Sim, stage: SnapshotStage) -> Option<SnapshotStage> {
        match stage {
            SnapshotStage::ShareRecords => {
                sim.share_records();
                Some(SnapshotStage::Copy)
            }
            SnapshotStage::Copy => {
                self.snapshots.keep(sim, sim.weight());
                Some(SnapshotStage::Trim)
            }
            SnapshotStage::Trim => {
                self.snapshots.trim(sim.event(), self.end(), self.max_snapshot_bytes());
                None
            }
        }
    }

    /// The intervention at this event number, if any.
    pub(super) fn scripted(&self, event: StepId) -> Option<&Intervention> {
        let at = self.script.binary_search_by_key(&event, |done| done.event).ok()?;
        self.script.get(at)
    }

    /// Drops the checker of `sim` if its next event is not checked in this branch.
    pub(super) fn limit_checks(&self, sim: &mut Sim) {
        if self.checked_until == Some(sim.event()) {
            sim.stop_checking();
        }
    }

    /// Applies the next event of this branch to `sim`. Returns whether there was one.
    pub(super) fn advance(&self, sim: &mut Sim, step: &mut Step) -> bool {
        self.limit_checks(sim);
        match self.scripted(sim.event().next()) {
            Some(&Intervention { time, action, .. }) => match sim.apply_at(time, action) {
                Ok(done) => {
                    *step = done;
                    true
                }
                Err(_) => false,
            },
            None => sim.step_into(step),
        }
    }

    /// Replays the last few chunks before this event if they were reduced.
    pub(super) fn recall(&mut self, event: StepId, chunks: usize) {
        let forgotten = self.event_log.forgotten(event, chunks);
        if forgotten.is_empty() {
            return;
        }
        let (first, _) = self.event_log.events_on(forgotten.start);
        let mut sim = self.snapshots.nearest(StepId(first)).clone();
        for at in forgotten {
            let Some(chunk) = self.replay_chunk(at, &mut sim) else { return };
            self.event_log.restore(at, chunk, &self.script);
        }
    }

    /// The chunks up to the one with this event. Those that were reduced are replayed, and stay reduced in the log.
    pub(super) fn complete_chunks(&self, last: StepId) -> impl Iterator<Item = Arc<Chunk>> {
        let mut origin = self.snapshots.nearest(StepId(0));
        let mut sim = origin.clone();
        (0..last.0.div_ceil(CHUNK_EVENTS) as usize).map_while(move |at| {
            let chunk = self.event_log.chunk(at)?;
            if !chunk.is_reduced() {
                return Some(Arc::clone(chunk));
            }
            // A snapshot shares its records with the run, whereas a long replay would build its own copies.
            let nearest = self.snapshots.nearest(StepId(self.event_log.events_on(at).0));
            if nearest.event() > origin.event() {
                origin = nearest;
                sim = origin.clone();
            }
            self.replay_chunk(at, &mut sim).map(Arc::new)
        })
    }

    /// Advances `sim`, which must not be past the start of this chunk, to its end, and returns the complete chunk.
    fn replay_chunk(&self, at: usize, sim: &mut Sim) -> Option<Chunk> {
        let mut chunk = self.event_log.chunk(at)?.blank();
        let (before, count) = self.event_log.events_on(at);
        let mut step = Step::default();
        while sim.event().0 < before + count {
            if !self.advance(sim, &mut step) {
                return None;
            }
            if sim.event().0 > before
                && let Some((step, notes)) = log(&step)
            {
                chunk.push(step, notes);
            }
        }
        Some(chunk)
    }

    pub(super) fn truncate(&mut self, event: StepId) {
        self.event_log.truncate(event);
        self.script.retain(|intervention| intervention.event <= event);
        self.snapshots.truncate(event);
        self.checked_until.take_if(|until| event < *until);
    }

    /// Releases memory when another branch becomes current.
    pub(super) fn deactivate(&mut self) {
        self.event_log.shrink(MAX_INACTIVE_ITEMS, &self.script);
        self.snapshots.thin(self.forked_at, MAX_INACTIVE_ITEMS);
    }

    pub(super) fn end_moment(&self) -> Moment {
        let time = self.event_log.time_of(self.end()).unwrap_or_default();
        Moment { time, nth: self.end().0 - self.event_log.events_before(time, false).0 }
    }
}
