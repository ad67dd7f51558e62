//! A fixed-size chunk of the event log, either complete or reduced to what a [`Retention`] keeps.

use super::Retention;
use super::branch::{Intervention, NoteLog, StepLog};
use crate::world::action::Action;
use alloc::vec::Vec;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::time::Time;

/// The number of events per chunk.
pub(super) const CHUNK_EVENTS: u64 = 512;

/// A sequence of consecutive events and their notes.
#[derive(Clone, Debug)]
pub(super) struct Chunk {
    /// The number of events before this chunk.
    before: u64,
    /// The time of the first event.
    pub(super) time: Time,
    /// The number of notes before this chunk, which is also the number of its first note.
    pub(super) first_note: u64,
    steps: Vec<StepLog>,
    notes: Vec<NoteLog>,
    kept: Option<KeptIndex>,
}

/// The original indexes of the entries retained in a reduced chunk.
#[derive(Clone, Debug)]
struct KeptIndex {
    steps: Vec<u16>,
    notes: Vec<u32>,
    /// The time of every event, retained or not. `None` in an outline.
    times: Option<Vec<Time>>,
}

impl Chunk {
    pub(super) const fn new(before: u64, first_note: u64, time: Time) -> Chunk {
        Chunk { before, time, first_note, steps: Vec::new(), notes: Vec::new(), kept: None }
    }

    pub(super) const fn is_reduced(&self) -> bool {
        self.kept.is_some()
    }

    /// An empty chunk at the same position.
    pub(super) const fn blank(&self) -> Chunk {
        Chunk::new(self.before, self.first_note, self.time)
    }

    /// Appends an event.
    pub(super) fn push(&mut self, mut step: StepLog, notes: impl Iterator<Item = NoteLog>) {
        // A run that has filled one chunk will probably fill the next.
        if self.steps.is_empty() && self.before > 0 {
            self.steps.reserve_exact(CHUNK_EVENTS as usize);
        }
        step.first_note = self.notes.len() as u32;
        self.steps.push(step);
        self.notes.extend(notes);
    }

    /// Releases the spare capacity of a chunk that has all of its events.
    pub(super) fn shrink_to_fit(&mut self) {
        self.steps.shrink_to_fit();
        self.notes.shrink_to_fit();
    }

    /// A copy of a complete chunk with only what `retention` keeps. `script` has the interventions of its branch.
    pub(super) fn reduced(&self, retention: Retention, script: &[Intervention]) -> Chunk {
        let times =
            (retention != Retention::Outline).then(|| self.steps.iter().map(|step| step.time).collect());
        let mut kept = KeptIndex { steps: Vec::new(), notes: Vec::new(), times };
        let mut reduced = self.blank();
        for (place, (event, step, notes)) in self.events().enumerate() {
            let first_note = reduced.notes.len() as u32;
            for (number, log) in (step.first_note..).zip(notes).filter(|(_, log)| retention.keeps(&log.note))
            {
                reduced.notes.push(*log);
                kept.notes.push(number);
            }
            let by_itself = matches!(step.action, Action::Deliver(_) | Action::Fire(..))
                && script.binary_search_by_key(&event, |done| done.event).is_err();
            if !by_itself || reduced.notes.len() as u32 > first_note {
                reduced.steps.push(StepLog { first_note, ..*step });
                kept.steps.push(place as u16);
            }
        }
        reduced.shrink_to_fit();
        Chunk { kept: Some(kept), ..reduced }
    }

    /// The retained events, each with its retained notes.
    pub(super) fn events(&self) -> impl Iterator<Item = (StepId, &StepLog, &[NoteLog])> {
        self.steps.iter().enumerate().map(|(at, step)| {
            let end = self.steps.get(at + 1).map_or(self.notes.len(), |next| next.first_note as usize);
            (self.event(at), step, &self.notes[step.first_note as usize..end])
        })
    }

    /// The time of this event, or else the start time of the chunk.
    pub(super) fn time_of(&self, event: StepId) -> Time {
        let times = self.kept.as_ref().and_then(|kept| kept.times.as_ref());
        let kept = times.and_then(|times| times.get((event.0 - self.before - 1) as usize).copied());
        kept.or_else(|| Some(self.step(event)?.time)).unwrap_or(self.time)
    }

    /// The number of retained events before `event`.
    fn place(&self, event: StepId) -> usize {
        let place = event.0.saturating_sub(self.before + 1).min(CHUNK_EVENTS);
        match &self.kept {
            None => (place as usize).min(self.steps.len()),
            Some(kept) => kept.steps.partition_point(|&known| u64::from(known) < place),
        }
    }

    /// The retained event at this index.
    fn event(&self, at: usize) -> StepId {
        let place = self.kept.as_ref().map_or(at as u64, |kept| u64::from(kept.steps[at]));
        StepId(self.before + place + 1)
    }

    /// The number of the retained note at this index.
    fn number(&self, at: usize) -> u64 {
        self.first_note + self.kept.as_ref().map_or(at as u64, |kept| u64::from(kept.notes[at]))
    }

    /// The number of retained notes before note `number`.
    fn notes_before(&self, number: u64) -> usize {
        let place = number.saturating_sub(self.first_note);
        match &self.kept {
            None => place.min(self.notes.len() as u64) as usize,
            Some(kept) => kept.notes.partition_point(|&known| u64::from(known) < place),
        }
    }

    pub(super) fn step(&self, event: StepId) -> Option<&StepLog> {
        let at = self.place(event);
        let step = self.steps.get(at)?;
        (self.event(at) == event).then_some(step)
    }

    /// The retained events in `start..end`.
    pub(super) fn steps(
        &self,
        start: StepId,
        end: StepId,
    ) -> impl DoubleEndedIterator<Item = (StepId, &StepLog)> + '_ {
        (self.place(start)..self.place(end)).map(|at| (self.event(at), &self.steps[at]))
    }

    /// The number of the first note at or after this event, or `None` if this chunk retains no such note.
    pub(super) fn first_note_from(&self, event: StepId) -> Option<u64> {
        let at = self.steps.get(self.place(event))?.first_note as usize;
        (at < self.notes.len() || self.kept.is_none()).then(|| self.number(at))
    }

    /// The retained notes in `start..end`.
    pub(super) fn notes(
        &self,
        start: u64,
        end: u64,
    ) -> impl DoubleEndedIterator<Item = (u64, &NoteLog)> + Clone + '_ {
        let end = self.notes_before(end);
        (self.notes_before(start).min(end)..end).map(|at| (self.number(at), &self.notes[at]))
    }

    /// The number of events since the start of the run whose time satisfies `comes`, and whether that number is exact.
    pub(super) fn events_until(&self, comes: impl Fn(Time) -> bool) -> (u64, bool) {
        let count = match &self.kept {
            None => self.steps.partition_point(|step| comes(step.time)),
            Some(KeptIndex { times: Some(times), .. }) => times.partition_point(|time| comes(*time)),
            Some(_) => return (self.before + 1, false),
        };
        (self.before + count as u64, true)
    }

    /// Discards the events after `event` and the notes starting at `number`.
    pub(super) fn truncate(&mut self, event: StepId, number: u64) {
        let steps = self.place(event.next());
        let notes = self.notes_before(number);
        self.steps.truncate(steps);
        self.notes.truncate(notes);
        if let Some(kept) = &mut self.kept {
            kept.steps.truncate(steps);
            kept.notes.truncate(notes);
            if let Some(times) = &mut kept.times {
                times.truncate((event.0 - self.before) as usize);
            }
        }
    }
}
