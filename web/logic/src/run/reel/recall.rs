//! Finds the beat that led to the cursor, in steps that are short enough for a frame.
//!
//! It plays a copy of the cluster from an earlier event, as the beat player would. Its first beats can have other
//! boundaries than in the real playback, so it starts again further back if it finds too few.
//!
//! Beats are not stored, so this is needed after a reload, a link or a change of scene.

use super::Shot;
use crate::run::session::Session;
use kraftscope_core::beats::{Beat, Finder, Position, Progress, Search, Stretch};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::StepId;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use std::rc::Rc;

/// How many events before the cursor each attempt starts.
const REACHES: [u64; 4] = [500, 2000, 8000, 32_000];
/// After this many beats with facts, the boundaries are those of the real playback.
const MIN_FACT_BEATS: u32 = 3;
/// How many events after the cursor can still change the meaning of a beat.
const MAX_EVENTS_AHEAD: u64 = 2000;

/// A search for the latest beat.
#[derive(Debug)]
pub struct Recall {
    finder: Finder,
    stretch: Stretch,
    /// No beat starts before this.
    floor: Position,
    cursor: Position,
    /// The index of the current reach.
    round: usize,
    attempt: Option<Box<Attempt>>,
    is_done: bool,
}

/// The beat whose caption describes a still picture, such as the one after a seek.
#[derive(Debug, Default)]
pub enum Latest {
    /// It has not been looked for.
    #[default]
    Unknown,
    /// The search continues in the next frame.
    Searching(Recall),
    /// The search is over.
    Found(Option<Rc<Beat>>),
}

impl Latest {
    /// The beat, if one has been found.
    pub(crate) fn beat(&self) -> Option<&Beat> {
        if let Latest::Found(beat) = self { beat.as_deref() } else { None }
    }
}

/// One pass towards the cursor.
#[derive(Debug)]
struct Attempt {
    /// The start of the next beat, and the cluster on its way there.
    from: Position,
    replay: Replay,
    search: Option<Search>,
    /// The last event that the search has examined.
    examined: u64,
    /// Whether the next beat passes the cursor, and so has to be cut off there.
    is_cut: bool,
    fact_beats: u32,
    /// The latest beat, and the cluster before it.
    last: Option<(Beat, Sim)>,
}

impl Recall {
    /// Prepares a search between `floor` and `cursor`. `stretch` is what playback uses.
    pub(crate) const fn new(finder: Finder, stretch: Stretch, floor: Position, cursor: Position) -> Recall {
        Recall { finder, stretch, floor, cursor, round: 0, attempt: None, is_done: false }
    }

    /// How it finds each beat.
    pub(crate) const fn options(&self) -> (Finder, Stretch) {
        (self.finder, self.stretch)
    }

    /// Simulates at most `events` events. Returns whether the search is over.
    pub(crate) fn advance(&mut self, history: &History, events: u64) -> bool {
        if self.is_done {
            return true;
        }
        let event = StepId(self.cursor.event.0.saturating_sub(REACHES[self.round]));
        let start = self.floor.max(Position { event, time: Time::ZERO });
        let mut attempt = self.attempt.take().unwrap_or_else(|| Box::new(Attempt::new(history, start)));
        if self.continue_attempt(&mut attempt, history, events) {
            if attempt.fact_beats < MIN_FACT_BEATS && start > self.floor && self.round + 1 < REACHES.len() {
                self.round += 1;
                return false;
            }
            self.is_done = true;
        }
        self.attempt = Some(attempt);
        self.is_done
    }

    /// The last frame of the beat that was found. It can end shortly before the cursor, and a wait can end after the
    /// cursor's time. `None` if there is no beat, or if the cursor has moved.
    pub(crate) fn into_shot(self, session: &Session) -> Option<Shot> {
        if session.event() != self.cursor.event {
            return None;
        }
        let (mut beat, before) = self.attempt?.last?;
        let mut ends = None;
        if beat.is_lapse() {
            // What remains of a quiet stretch can be too short for a beat of its own.
            beat.to = beat.to.max(self.cursor);
        } else {
            let subject = self.finder.subject();
            ends = Some(Rc::new((session.snapshot_of(&before, subject), session.snapshot(subject))));
        }
        Some(Shot { beat: Rc::new(beat), ends, origin: None, progress: 1.0 })
    }

    /// Returns whether the attempt has reached the cursor.
    fn continue_attempt(&self, attempt: &mut Attempt, history: &History, events: u64) -> bool {
        let from = attempt.from;
        if from.event >= self.cursor.event {
            return true;
        }
        if attempt.replay.event() < from.event {
            let count = events.min(from.event.0 - attempt.replay.event().0);
            return !(0..count).all(|_| attempt.replay.advance(history));
        }
        let Some(mut search) = attempt.search.take() else {
            let until = if attempt.is_cut { Some(self.cursor) } else { self.stretch.until };
            let stretch = Stretch { until, ..self.stretch };
            attempt.search = Some(self.finder.search(attempt.replay.sim().clone(), from.time, stretch));
            attempt.examined = from.event.0;
            return false;
        };
        attempt.examined += events;
        match search.advance(history, events) {
            Progress::Pending if attempt.examined < self.cursor.event.0 + MAX_EVENTS_AHEAD => {
                attempt.search = Some(search);
            }
            Progress::Found(beat, after) if from < beat.to && beat.to.event <= self.cursor.event => {
                let next = after.map_or_else(|| attempt.replay.clone(), |after| Replay::new(*after));
                attempt.from = beat.to;
                attempt.fact_beats += u32::from(!beat.is_lapse());
                attempt.last = Some((*beat, std::mem::replace(&mut attempt.replay, next).into_sim()));
            }
            _ if attempt.is_cut => return true,
            _ => attempt.is_cut = true,
        }
        false
    }
}

impl Attempt {
    fn new(history: &History, from: Position) -> Attempt {
        let replay = Replay::near(history, from.event);
        Attempt { from, replay, search: None, examined: 0, is_cut: false, fact_beats: 0, last: None }
    }
}
