//! The event log of one branch.
//!
//! Events are stored in fixed-size chunks, which are all complete unless [`EventLog::set_retention`] bounds the memory.
//! In that case only recently used chunks are complete, and the others are reduced to what the [`Retention`] keeps.
//! [`EventLog::restore`] reinstates a chunk after it has been replayed.
//!
//! Clones share their common chunks.

use super::Retention;
use super::branch::{Intervention, NoteLog, StepLog};
use super::chunk::{CHUNK_EVENTS, Chunk};
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::time::Time;

/// The number of complete chunks in a bounded log: about 120,000 events.
const MAX_COMPLETE_CHUNKS: usize = 240;

/// The events and notes of a branch.
#[derive(Clone, Debug, Default)]
pub(super) struct EventLog {
    chunks: Vec<Arc<Chunk>>,
    /// The number of events.
    pub(super) events: u64,
    /// The number of notes.
    pub(super) notes: u64,
    /// The complete chunks, least recently used first. Tracked only in a bounded log.
    complete: Option<VecDeque<u32>>,
    retention: Retention,
}

impl EventLog {
    /// Sets what is kept of the chunks that are reduced from now on. `script` has the interventions of the branch.
    pub(super) fn set_retention(&mut self, retention: Retention, script: &[Intervention]) {
        self.retention = retention;
        if retention == Retention::Everything {
            self.complete = None;
        } else if self.complete.is_none() {
            let all = (0..self.chunks.len() as u32).filter(|&at| !self.chunks[at as usize].is_reduced());
            self.complete = Some(all.collect());
            self.shrink(MAX_COMPLETE_CHUNKS, script);
        }
    }

    /// Reduces a bounded log to at most `max` complete chunks. The last chunk is always kept.
    pub(super) fn shrink(&mut self, max: usize, script: &[Intervention]) {
        let last = self.chunks.len() as u32;
        while let Some(complete) = self.complete.as_mut().filter(|complete| complete.len() > max.max(1)) {
            let Some(at) = complete.pop_front() else { return };
            if at + 1 == last {
                complete.push_back(at);
                continue;
            }
            let chunk = &mut self.chunks[at as usize];
            *chunk = Arc::new(chunk.reduced(self.retention, script));
        }
    }

    /// Appends an event.
    pub(super) fn push(
        &mut self,
        step: StepLog,
        notes: impl ExactSizeIterator<Item = NoteLog>,
        script: &[Intervention],
    ) {
        if self.events.is_multiple_of(CHUNK_EVENTS) {
            if let Some(full) = self.chunks.last_mut().and_then(Arc::get_mut) {
                full.shrink_to_fit();
            }
            self.chunks.push(Arc::new(Chunk::new(self.events, self.notes, step.time)));
            if let Some(complete) = &mut self.complete {
                complete.push_back(self.chunks.len() as u32 - 1);
                self.shrink(MAX_COMPLETE_CHUNKS, script);
            }
        }
        self.events += 1;
        self.notes += notes.len() as u64;
        if let Some(chunk) = self.chunks.last_mut() {
            Arc::make_mut(chunk).push(step, notes);
        }
    }

    fn chunk_of(&self, event: StepId) -> Option<&Chunk> {
        self.chunks.get((event.0.checked_sub(1)? / CHUNK_EVENTS) as usize).map(Arc::as_ref)
    }

    /// The range of chunks to replay: from the first reduced one at most `back` chunks before `event`, up to the chunk that
    /// contains `event`.
    pub(super) fn forgotten(&self, event: StepId, back: usize) -> Range<usize> {
        let end = (event.0.div_ceil(CHUNK_EVENTS) as usize).min(self.chunks.len());
        let first = (end.saturating_sub(back + 1)..end).find(|&at| self.chunks[at].is_reduced());
        first.unwrap_or(end)..end
    }

    /// The chunk at this index.
    pub(super) fn chunk(&self, at: usize) -> Option<&Arc<Chunk>> {
        self.chunks.get(at)
    }

    /// The number of events before this chunk and the number in it.
    pub(super) fn events_on(&self, at: usize) -> (u64, u64) {
        let first = at as u64 * CHUNK_EVENTS;
        (first, (self.events - first.min(self.events)).min(CHUNK_EVENTS))
    }

    /// Reinstates a chunk that has been replayed.
    pub(super) fn restore(&mut self, at: usize, chunk: Chunk, script: &[Intervention]) {
        if let Some(known) = self.chunks.get_mut(at).filter(|known| known.is_reduced()) {
            *known = Arc::new(chunk);
            if let Some(complete) = &mut self.complete {
                complete.push_back(at as u32);
                self.shrink(MAX_COMPLETE_CHUNKS, script);
            }
        }
    }

    /// The log entry for this event, if retained.
    pub(super) fn step(&self, event: StepId) -> Option<&StepLog> {
        self.chunk_of(event)?.step(event)
    }

    /// The time of this event, or the start time of its chunk if an outline lacks it.
    pub(super) fn time_of(&self, event: StepId) -> Option<Time> {
        Some(self.chunk_of(event)?.time_of(event))
    }

    /// The retained events in this range.
    pub(super) fn steps(
        &self,
        range: Range<StepId>,
    ) -> impl DoubleEndedIterator<Item = (StepId, &StepLog)> + '_ {
        let first = (range.start.0.max(1) - 1) / CHUNK_EVENTS;
        let end = (range.end.0.max(1) - 1).div_ceil(CHUNK_EVENTS).min(self.chunks.len() as u64);
        let chunks = &self.chunks[first.min(end) as usize..end as usize];
        chunks.iter().flat_map(move |chunk| chunk.steps(range.start, range.end))
    }

    /// The number of the first note of this event, or of the next retained event.
    pub(super) fn first_note(&self, event: StepId) -> u64 {
        let Some(place) = event.0.checked_sub(1) else { return 0 };
        let Some(chunk) = self.chunk_of(event) else { return self.notes };
        let next = || {
            self.chunks.get((place / CHUNK_EVENTS) as usize + 1).map_or(self.notes, |chunk| chunk.first_note)
        };
        chunk.first_note_from(event).unwrap_or_else(next)
    }

    /// The retained notes in this range, with their numbers.
    pub(super) fn notes(
        &self,
        range: Range<u64>,
    ) -> impl DoubleEndedIterator<Item = (u64, &NoteLog)> + Clone + '_ {
        let end = self.chunks.partition_point(|chunk| chunk.first_note < range.end);
        let first = self.chunks.partition_point(|chunk| chunk.first_note <= range.start).saturating_sub(1);
        self.chunks[first.min(end)..end].iter().flat_map(move |chunk| chunk.notes(range.start, range.end))
    }

    /// The number of events before `time` (inclusive if `at_it`), and whether that number is exact. Within an outline
    /// it is only a lower bound.
    pub(super) fn events_before(&self, time: Time, at_it: bool) -> (u64, bool) {
        let comes = |other: Time| other < time || (at_it && other == time);
        match self.chunks.partition_point(|chunk| comes(chunk.time)).checked_sub(1) {
            Some(at) => self.chunks[at].events_until(comes),
            None => (0, true),
        }
    }

    /// Discards everything after this event.
    pub(super) fn truncate(&mut self, event: StepId) {
        if event.0 >= self.events {
            return;
        }
        self.notes = self.first_note(event.next());
        self.events = event.0;
        self.chunks.truncate(event.0.div_ceil(CHUNK_EVENTS) as usize);
        if let Some(chunk) = self.chunks.last_mut() {
            Arc::make_mut(chunk).truncate(event, self.notes);
        }
        let chunks = self.chunks.len() as u32;
        if let Some(complete) = &mut self.complete {
            complete.retain(|at| *at < chunks);
        }
    }
}
