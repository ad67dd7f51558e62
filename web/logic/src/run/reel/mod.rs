//! The beat player, used by lessons, challenges, record journeys and the sandbox.
//!
//! It finds the next beat ahead of the cursor, moves the cursor through it while the beat's animation runs, and then
//! holds the last frame. The session's cursor is always at a real event, so the user can act at any moment.
//!
//! Invariant: `trail` is contiguous and ends where the current shot starts. Any code that moves the cursor by other
//! means must call [`Reel::clear`].

pub mod playlist;
mod recall;
mod saved;

pub use recall::{Latest, Recall};
pub(crate) use saved::SavedBeat;

use super::deadline::{Deadline, DeadlineSearch};
use super::playback::{Playback, Report};
use super::session::Session;
use kraftscope_core::beats::{Beat, Finder, Kind, Position, Progress, Search, Stretch, Subject};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
pub use kraftscope_scenes::caption;
use kraftscope_scenes::{Snapshot, hold_millis, motion_millis, states_result, time_at};
use playlist::Playlist;
use std::collections::VecDeque;
use std::rc::Rc;
use std::task::Poll;

/// How many earlier beats are remembered.
const MAX_TRAIL_BEATS: usize = 200;
/// A frame never counts as longer than this many milliseconds, so a suspended tab does not skip a beat.
const MAX_FRAME_MS: f64 = 100.0;
/// The number of slices in a frame's event budget. The clock is checked after each slice.
pub(crate) const SLICES: u64 = 16;

/// A beat on the screen.
#[derive(Clone, Debug, PartialEq)]
pub struct Shot {
    /// The beat.
    pub beat: Rc<Beat>,
    /// The cluster before and after it. `None` for a wait, which shows the cluster at the cursor.
    pub ends: Option<Rc<(Snapshot, Snapshot)>>,
    /// The cluster at the start of a folded step, whose `ends` belong to its last beat.
    pub origin: Option<Rc<Snapshot>>,
    /// The progress of the animation, from 0 to 1.
    pub progress: f64,
}

/// The durations of a beat's three phases at normal speed, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Timing {
    /// The caption is shown, and nothing moves yet.
    pub lead: f64,
    /// The animation.
    pub motion: f64,
    /// The last frame stays.
    pub hold: f64,
    /// The caption states a result, so it appears only after the animation.
    pub is_caption_last: bool,
}

impl Timing {
    /// The timing outside lessons.
    pub const fn of(beat: &Beat) -> Timing {
        Timing {
            lead: 0.0,
            motion: motion_millis(beat),
            hold: hold_millis(beat),
            is_caption_last: states_result(beat),
        }
    }
}

/// A wait that is skipped.
#[derive(Clone, Copy, Debug)]
pub struct Skip {
    /// Whether playback continues after the beat that ends it.
    pub resumes: bool,
}

/// The result of requesting the next beat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// The beat is on the screen.
    Started,
    /// The search continues in the next frame.
    Searching,
    /// Playback has stopped before the beat, to prompt the user.
    Stopped,
    /// The stretch has no more beats.
    End,
}

/// The steps towards the next beat. In a large cluster each can take most of a frame.
#[derive(Debug)]
enum Preparation {
    /// The cluster at the cursor has been copied.
    Copied(Box<Sim>),
    Searching(Box<Search>),
    /// The beat and, unless it is a wait, the cluster at its end. The search is yet to be freed.
    Found(Box<Beat>, Option<Box<Sim>>, Option<Box<Search>>),
    /// The cluster at the beat's end has a snapshot, and is yet to be freed.
    Viewed(Box<Beat>, Snapshot, Option<Box<Sim>>),
    /// The beat is a wait, whose deadline is yet to be found.
    Waiting(Box<Beat>, Box<DeadlineSearch>),
}

/// The beat on the screen, those before it, and the search for the next one.
#[derive(Debug, Default)]
pub struct Reel {
    /// The scene that is shown.
    pub subject: Subject,
    /// The prepared steps of the open activity.
    pub playlist: Option<Playlist>,
    /// The timing of the current beat, if it is not [`Timing::of`].
    pub timing: Option<Timing>,
    /// How long the run has played since the user last did anything, in milliseconds of real time.
    pub unattended: f64,
    /// The beat at the cursor is to be shown when the run has loaded.
    pub is_recall_due: bool,
    /// The running job skips a wait, and the beat of its last event is to be played.
    pub skip: Option<Skip>,
    /// The search for the beat at the cursor.
    pub recall: Option<Recall>,
    /// Whether its result counts only if it ends at the cursor.
    pub is_recall_exact: bool,
    /// The beat that has led to a still picture.
    pub latest: Latest,
    /// Whether the search for a wait also finds its deadline.
    pub finds_deadlines: bool,
    /// The start and the options of the latest search, with which a rehearsal finds its beat again.
    pub last_search: Option<(Position, Finder, Stretch)>,
    deadline: Option<Deadline>,
    shot: Option<Shot>,
    /// The shot before it, for as long as it can be retracted.
    previous: Option<Shot>,
    /// How long the beat's first frame has been shown, in milliseconds.
    led: f64,
    /// How long the beat's last frame has been held, in milliseconds.
    held: f64,
    trail: Vec<Rc<Beat>>,
    /// How the latest beats were found, so that a reload finds the same: the start and the options of each search.
    searches: VecDeque<(Position, Finder, Stretch)>,
    /// The beat that a reload has shown, which has no such search.
    restored: Option<SavedBeat>,
    search: Option<Preparation>,
}

impl Reel {
    /// The beat on the screen.
    pub const fn shot(&self) -> Option<&Shot> {
        self.shot.as_ref()
    }

    /// The deadline of the wait that has just started, if one was found.
    pub(crate) const fn deadline(&self) -> Option<Deadline> {
        self.deadline
    }

    /// Whether the beat on the screen has not finished moving.
    pub fn is_moving(&self) -> bool {
        self.shot.as_ref().is_some_and(|shot| shot.progress < 1.0)
    }

    /// Whether the caption is held back, because it states a result that the picture has yet to reach.
    pub fn is_caption_pending(&self) -> bool {
        let is_last = |shot: &Shot| self.timing.unwrap_or_else(|| Timing::of(&shot.beat)).is_caption_last;
        self.is_moving() && self.shot.as_ref().is_some_and(is_last)
    }

    /// Whether a search for the next beat is in progress.
    pub const fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    /// Discards the beats after the cursor has moved or the run has changed.
    pub fn clear(&mut self, playback: &mut Playback) {
        playback.jump();
        *self = Reel { subject: self.subject, playlist: self.playlist.take(), ..Reel::default() };
    }

    /// Advances the current beat's animation by `wall` milliseconds and returns the time to show. The animation slows
    /// down if `go_on` allows too little time for its events.
    pub(crate) fn advance(
        &mut self,
        session: &mut Session,
        wall: f64,
        go_on: impl Fn() -> bool,
    ) -> Option<Time> {
        let shot = self.shot.as_mut().filter(|shot| shot.progress < 1.0)?;
        self.previous = None;
        let timing = self.timing.unwrap_or_else(|| Timing::of(&shot.beat));
        let lead = wall.min(timing.lead - self.led).max(0.0);
        self.led += lead;
        if lead > 0.0 && lead >= wall {
            return Some(shot.beat.from.time.max(session.now()));
        }
        let progress = (shot.progress + (wall - lead) / timing.motion).min(1.0);
        let time = time_at(&shot.beat, progress);
        if !session.roll_until(shot.beat.to.event, time, go_on) {
            return Some(session.now());
        }
        shot.progress = progress;
        Some(time.max(session.now()))
    }

    /// A frame's effective duration at this speed, in milliseconds.
    pub(crate) fn scaled(wall: f64, speed: f64) -> f64 {
        wall.clamp(0.0, MAX_FRAME_MS) * speed
    }

    /// Holds the last frame for `wall` more milliseconds. Returns whether it is time for the next beat.
    pub fn hold(&mut self, wall: f64) -> bool {
        self.hold_for(None, wall)
    }

    /// The same, for a picture that may have its own duration, in milliseconds.
    pub(crate) fn hold_for(&mut self, duration: Option<f64>, wall: f64) -> bool {
        self.held += wall;
        let usual = self.shot.as_ref().map(|shot| self.timing.unwrap_or_else(|| Timing::of(&shot.beat)).hold);
        duration.or(usual).is_none_or(|duration| self.held >= duration)
    }

    /// Holds the last frame this many milliseconds longer.
    pub(crate) fn prolong(&mut self, wall: f64) {
        self.held -= wall;
    }

    /// Skips to the last frame of the current beat and returns the time to show.
    pub(crate) fn finish(&mut self, session: &mut Session) -> Option<Time> {
        self.advance(session, f64::MAX, || true)
    }

    /// Begins the search for the beat after the cursor, unless it is in progress.
    pub(crate) fn begin_search(&mut self, session: &Session) {
        self.search.get_or_insert_with(|| Preparation::Copied(Box::new(session.history().sim().clone())));
    }

    /// Searches for the beat after the cursor for as long as `go_on` allows, and starts it. `time` is the displayed
    /// time.
    pub(crate) fn next(
        &mut self,
        session: &Session,
        time: Time,
        finder: Finder,
        stretch: Stretch,
        mut go_on: impl FnMut() -> bool,
    ) -> Next {
        let history = session.history();
        let subject = self.subject;
        let events = if session.is_large() { 1 } else { (session.slice_events() / SLICES).max(1) };
        loop {
            self.search = Some(match self.search.take() {
                None => Preparation::Copied(Box::new(history.sim().clone())),
                Some(Preparation::Copied(sim)) => {
                    self.last_search = Some((Position { event: sim.event(), time }, finder, stretch));
                    Preparation::Searching(Box::new(finder.search(*sim, time, stretch)))
                }
                Some(Preparation::Searching(mut search)) => match search.advance(history, events) {
                    Progress::Pending => Preparation::Searching(search),
                    Progress::Found(beat, after) => Preparation::Found(beat, after, Some(search)),
                    Progress::End => return Next::End,
                },
                Some(Preparation::Found(beat, after, Some(_))) => Preparation::Found(beat, after, None),
                Some(Preparation::Found(beat, Some(after), None)) => {
                    Preparation::Viewed(beat, session.snapshot_of(&after, subject), Some(after))
                }
                Some(Preparation::Viewed(beat, after, Some(_))) => Preparation::Viewed(beat, after, None),
                Some(Preparation::Found(beat, None, None))
                    if self.finds_deadlines
                        && let Some(search) = DeadlineSearch::new(history, &beat) =>
                {
                    Preparation::Waiting(beat, Box::new(search))
                }
                Some(Preparation::Waiting(beat, mut search)) => match search.advance(history, events) {
                    Poll::Pending => Preparation::Waiting(beat, search),
                    Poll::Ready(deadline) => {
                        self.start(*beat, None);
                        self.deadline = deadline;
                        return Next::Started;
                    }
                },
                Some(Preparation::Found(beat, None, None)) => {
                    self.start(*beat, None);
                    return Next::Started;
                }
                Some(Preparation::Viewed(beat, after, None)) => {
                    self.start(*beat, Some((session.snapshot(subject), after)));
                    return Next::Started;
                }
            });
            if !go_on() {
                return Next::Searching;
            }
        }
    }

    /// Shows the intervention that was just made as a beat. `before` is the cluster without it.
    pub(crate) fn show_action(&mut self, session: &Session, playback: &mut Playback, before: Sim) {
        let history = session.history();
        let subject = self.subject;
        let ends = Some((session.snapshot_of(&before, subject), session.snapshot(subject)));
        let stretch = Stretch { until: Some(Position::of(history)), workload: false };
        if let Progress::Found(beat, _) =
            Search::new(before, session.now(), subject, stretch).advance(history, u64::MAX)
        {
            self.last_search = Some((beat.from, Finder::new(subject), stretch));
            self.start(*beat, ends);
            playback.insert_step();
            playback.report(Report::BeatStarted);
        }
    }

    /// Continues the beat of a send that [`Reel::show_action`] has started until its records arrive or are held up.
    pub(crate) fn show_delivery(&mut self, session: &Session, before: Sim, finder: Finder, stretch: Stretch) {
        let Some(shot) = self.shot.as_mut().filter(|shot| shot.beat.kind == Kind::Send) else { return };
        let mut search = finder.search(before, session.now(), stretch);
        if let Progress::Found(beat, Some(after)) = search.advance(session.history(), u64::MAX)
            && let Some(ends) = &mut shot.ends
        {
            *ends = Rc::new((ends.0.clone(), session.snapshot_of(&after, self.subject)));
            self.last_search = Some((beat.from, finder, stretch));
            self.searches.extend(self.last_search);
            shot.beat = beat.into();
        }
    }

    /// Moves the cursor to the start of a beat that has been simulated already, and shows it.
    pub fn start_known(&mut self, session: &mut Session, beat: Beat) {
        let after = (!beat.is_lapse()).then(|| {
            session.seek(beat.to.event);
            session.snapshot(self.subject)
        });
        session.seek(beat.from.event);
        self.search = None;
        self.start(beat, after.map(|after| (session.snapshot(self.subject), after)));
    }

    /// Makes the shot a folded step whose last beat starts at `last_start`.
    pub(crate) fn fold(&mut self, session: &mut Session, last_start: Position) {
        let Some(Shot { ends: Some(ends), origin, .. }) = &mut self.shot else { return };
        let cursor = session.event();
        session.seek(last_start.event);
        *origin = Some(Rc::new(ends.0.clone()));
        *ends = Rc::new((session.snapshot(self.subject), ends.1.clone()));
        session.seek(cursor);
    }

    /// Shows a beat that starts at the cursor.
    pub(crate) fn start(&mut self, beat: Beat, ends: Option<(Snapshot, Snapshot)>) {
        self.recall = None;
        if let Some(search) = self.last_search.filter(|(from, ..)| *from == beat.from) {
            self.record_search(search);
        }
        self.previous = self.shot.take();
        match &self.previous {
            Some(last) if last.beat.to == beat.from => self.trail.push(Rc::clone(&last.beat)),
            _ => self.trail.clear(),
        }
        if self.trail.len() > MAX_TRAIL_BEATS {
            self.trail.remove(0);
        }
        self.shot = Some(Shot { beat: Rc::new(beat), ends: ends.map(Rc::new), origin: None, progress: 0.0 });
        self.timing = None;
        self.deadline = None;
        self.led = 0.0;
        self.held = 0.0;
    }

    /// Undoes the start of a beat that has not moved yet, so that the last frame of the previous one stays on the screen.
    pub fn retract(&mut self) {
        self.trail.pop();
        self.shot = self.previous.take();
        self.timing = None;
    }

    /// Shows the last frame of the beat that ends at or before `until`, and returns the time to show. Beats before
    /// `floor` are ignored. If there is no such beat, the cursor moves to `floor`.
    pub(crate) fn show_before(
        &mut self,
        session: &mut Session,
        playback: &mut Playback,
        until: Position,
        floor: Option<Position>,
        finder: Finder,
        workload: bool,
    ) -> Time {
        if self.trail.last().is_none_or(|last| last.to != until) {
            let beats = match floor {
                Some(floor) => finder.between(session.history(), (floor, until), workload),
                None => finder.before(session.history(), until, workload),
            };
            for beat in &beats {
                self.record_search((beat.from, finder, Stretch { until: Some(until), workload }));
            }
            self.trail = beats.into_iter().map(Rc::new).collect();
        }
        let beats = std::mem::take(&mut self.trail);
        self.show_last(session, playback, beats, floor)
    }

    /// Like `Reel::show_before`, for the last of these consecutive beats.
    pub(crate) fn show_last(
        &mut self,
        session: &mut Session,
        playback: &mut Playback,
        beats: Vec<Rc<Beat>>,
        floor: Option<Position>,
    ) -> Time {
        let subject = self.subject;
        self.recall = None;
        self.trail = beats;
        self.search = None;
        playback.jump();
        self.timing = None;
        self.held = 0.0;
        let Some(beat) = self.trail.pop() else {
            self.clear(playback);
            let floor = floor.unwrap_or_default();
            session.seek(floor.event);
            session.wait(floor.time);
            return session.now();
        };
        let before = (!beat.is_lapse()).then(|| {
            session.seek(beat.from.event);
            session.snapshot(subject)
        });
        session.seek(beat.to.event);
        let time = beat.to.time;
        self.shot = Some(Shot {
            beat,
            ends: before.map(|before| Rc::new((before, session.snapshot(subject)))),
            origin: None,
            progress: 1.0,
        });
        time
    }

    /// Shows the last frame of a beat that has led to the cursor, which stays where it is.
    pub(crate) fn show_past(&mut self, playback: &mut Playback, shot: Shot) {
        self.clear(playback);
        self.shot = Some(shot);
    }

    /// Updates the current beat's last frame with the effects of later events that form no beat, after the cursor has
    /// moved past them.
    pub fn extend(&mut self, session: &Session) {
        if let Some(ends) = self.shot.as_mut().and_then(|shot| shot.ends.as_mut()) {
            *ends = Rc::new((ends.0.clone(), session.snapshot(self.subject)));
        }
    }
}
