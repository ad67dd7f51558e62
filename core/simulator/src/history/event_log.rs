//! The event log of one branch.
//!
//! Events are stored in fixed-size leaves. All leaves are complete unless memory is bounded with [`EventLog::stay_small`].
//! In that case only recently used leaves are complete, and the others are reduced to an outline: interventions,
//! leadership and ISR changes, and faults. [`EventLog::restore`] reinstates a leaf after it has been replayed.
//!
//! Clones share their common leaves.

use super::branch::{NoteLog, StepLog};
use super::chunk::{LEAF_EVENTS, Leaf};
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::time::Time;

/// The number of complete leaves in a bounded log: about 120,000 events.
const MAX_COMPLETE_LEAVES: usize = 240;

/// The events and notes of a branch.
#[derive(Clone, Debug, Default)]
pub(super) struct EventLog {
    leaves: Vec<Arc<Leaf>>,
    /// The number of events.
    pub(super) events: u64,
    /// The number of notes.
    pub(super) notes: u64,
    /// The complete leaves, least recently used first. Tracked only in a bounded log.
    whole: Option<VecDeque<u32>>,
}

impl EventLog {
    /// Bounds memory use from now on by keeping only an outline of old events.
    pub(super) fn stay_small(&mut self) {
        if self.whole.is_none() {
            let all = (0..self.leaves.len() as u32).filter(|&at| !self.leaves[at as usize].is_outline());
            self.whole = Some(all.collect());
            self.shrink(MAX_COMPLETE_LEAVES);
        }
    }

    /// Reduces a bounded log to at most `most` complete leaves. The last leaf is always kept.
    pub(super) fn shrink(&mut self, most: usize) {
        let last = self.leaves.len() as u32;
        while let Some(whole) = self.whole.as_mut().filter(|whole| whole.len() > most.max(1)) {
            let Some(at) = whole.pop_front() else { return };
            if at + 1 == last {
                whole.push_back(at);
                continue;
            }
            let leaf = &mut self.leaves[at as usize];
            *leaf = Arc::new(leaf.outline());
        }
    }

    /// Appends an event.
    pub(super) fn push(&mut self, step: StepLog, notes: impl ExactSizeIterator<Item = NoteLog>) {
        if self.events.is_multiple_of(LEAF_EVENTS) {
            self.leaves.push(Arc::new(Leaf::new(self.events, self.notes, step.time)));
            if let Some(whole) = &mut self.whole {
                whole.push_back(self.leaves.len() as u32 - 1);
                self.shrink(MAX_COMPLETE_LEAVES);
            }
        }
        self.events += 1;
        self.notes += notes.len() as u64;
        if let Some(leaf) = self.leaves.last_mut() {
            Arc::make_mut(leaf).push(step, notes);
        }
    }

    fn leaf_of(&self, event: StepId) -> Option<&Leaf> {
        self.leaves.get((event.0.checked_sub(1)? / LEAF_EVENTS) as usize).map(Arc::as_ref)
    }

    /// The range of leaves to replay: from the first outline at most `back` leaves before `event`, up to the leaf that
    /// contains `event`.
    pub(super) fn forgotten(&self, event: StepId, back: usize) -> Range<usize> {
        let end = (event.0.div_ceil(LEAF_EVENTS) as usize).min(self.leaves.len());
        let first = (end.saturating_sub(back + 1)..end).find(|&at| self.leaves[at].is_outline());
        first.unwrap_or(end)..end
    }

    /// An empty copy of the leaf, ready to be refilled.
    pub(super) fn blank(&self, at: usize) -> Option<Leaf> {
        self.leaves.get(at).map(|leaf| leaf.blank())
    }

    /// The number of events before this leaf and the number in it.
    pub(super) fn events_on(&self, at: usize) -> (u64, u64) {
        let first = at as u64 * LEAF_EVENTS;
        (first, (self.events - first.min(self.events)).min(LEAF_EVENTS))
    }

    /// Reinstates a leaf that has been replayed.
    pub(super) fn restore(&mut self, at: usize, leaf: Leaf) {
        if let Some(known) = self.leaves.get_mut(at).filter(|known| known.is_outline()) {
            *known = Arc::new(leaf);
            if let Some(whole) = &mut self.whole {
                whole.push_back(at as u32);
                self.shrink(MAX_COMPLETE_LEAVES);
            }
        }
    }

    /// The log entry for this event, if retained.
    pub(super) fn step(&self, event: StepId) -> Option<&StepLog> {
        self.leaf_of(event)?.step(event)
    }

    /// The time of this event, or the start time of its leaf if the event was not retained.
    pub(super) fn time_of(&self, event: StepId) -> Option<Time> {
        let leaf = self.leaf_of(event)?;
        Some(leaf.step(event).map_or(leaf.time, |step| step.time))
    }

    /// The retained events in this range.
    pub(super) fn steps(
        &self,
        range: Range<StepId>,
    ) -> impl DoubleEndedIterator<Item = (StepId, &StepLog)> + '_ {
        let first = (range.start.0.max(1) - 1) / LEAF_EVENTS;
        let end = (range.end.0.max(1) - 1).div_ceil(LEAF_EVENTS).min(self.leaves.len() as u64);
        let leaves = &self.leaves[first.min(end) as usize..end as usize];
        leaves.iter().flat_map(move |leaf| leaf.steps(range.start, range.end))
    }

    /// The number of the first note of this event, or of the next retained event.
    pub(super) fn first_note(&self, event: StepId) -> u64 {
        let Some(place) = event.0.checked_sub(1) else { return 0 };
        let Some(leaf) = self.leaf_of(event) else { return self.notes };
        let next =
            || self.leaves.get((place / LEAF_EVENTS) as usize + 1).map_or(self.notes, |leaf| leaf.first_note);
        leaf.first_note_from(event).unwrap_or_else(next)
    }

    /// The retained notes in this range, with their numbers.
    pub(super) fn notes(
        &self,
        range: Range<u64>,
    ) -> impl DoubleEndedIterator<Item = (u64, &NoteLog)> + Clone + '_ {
        let end = self.leaves.partition_point(|leaf| leaf.first_note < range.end);
        let first = self.leaves.partition_point(|leaf| leaf.first_note <= range.start).saturating_sub(1);
        self.leaves[first.min(end)..end].iter().flat_map(move |leaf| leaf.notes(range.start, range.end))
    }

    /// The number of events before `time` (inclusive if `at_it`), and whether that number is exact. Within an outline
    /// it is only a lower bound.
    pub(super) fn events_before(&self, time: Time, at_it: bool) -> (u64, bool) {
        let comes = |other: Time| other < time || (at_it && other == time);
        match self.leaves.partition_point(|leaf| comes(leaf.time)).checked_sub(1) {
            Some(at) => self.leaves[at].events_until(comes),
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
        self.leaves.truncate(event.0.div_ceil(LEAF_EVENTS) as usize);
        if let Some(leaf) = self.leaves.last_mut() {
            Arc::make_mut(leaf).truncate(event, self.notes);
        }
        let leaves = self.leaves.len() as u32;
        if let Some(whole) = &mut self.whole {
            whole.retain(|at| *at < leaves);
        }
    }
}
