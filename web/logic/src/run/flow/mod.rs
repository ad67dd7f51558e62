//! The continuous pace. A copy of the cluster runs ahead and finds the news, the `clock` slows down for it, and the
//! `ticker` keeps the turning points for the caption. The run itself is the same as at any other pace.

mod clock;
pub(crate) mod ticker;

use super::session::Session;
use crate::i18n::caption::Caption;
use clock::{Clock, Silence};
use kraftscope_core::account::Passage;
use kraftscope_core::beats::{Content, Hop, Position, Scout, Subject};
use kraftscope_core::mode::Mode;
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::Transit;
use std::rc::Rc;
use ticker::Ticker;

/// The clock stays this far behind the scout, because a message is found only when it arrives.
const MIN_LEAD: Span = Span::millis(200);
/// The scout examines this many events between two checks of the frame's time.
const EVENTS_PER_CHECK: usize = 8;

/// The state of continuous playback. It lasts through a pause and an action, but not through a seek.
#[derive(Debug)]
pub struct Flow {
    subject: Subject,
    /// The version of the past that the scout knows.
    past: u64,
    scout: Scout,
    /// Whether the scout has found that nothing more will happen.
    is_over: bool,
    pub(crate) clock: Clock,
    pub(crate) ticker: Ticker,
    /// The position up to which turning points have been told, and what was stopped there.
    pub(crate) told: Position,
    pub(crate) standing: Passage,
    /// The first screen's line between turning points. It is renewed with them, so that it never runs ahead.
    pub(crate) steady_line: Option<Caption>,
    /// The milliseconds since turning points were last looked for, and since the page was last drawn.
    pub(crate) untold_ms: f64,
    pub(crate) undrawn_ms: f64,
    /// The milliseconds since the user last did anything.
    pub(crate) unattended_ms: f64,
}

impl Flow {
    /// Starts at the cursor, with the clock at this position. The caption has `room` for that many entries.
    pub(crate) fn new(session: &Session, subject: Subject, at: Position, room: usize) -> Flow {
        Flow {
            subject,
            past: session.past(),
            scout: Scout::new(session.history(), subject),
            is_over: false,
            clock: Clock::new(at.time),
            ticker: Ticker::new(room),
            told: at,
            standing: Passage::default(),
            steady_line: None,
            untold_ms: f64::INFINITY,
            undrawn_ms: 0.0,
            unattended_ms: 0.0,
        }
    }

    /// Whether it can go on from this position.
    pub(crate) fn continues_at(&self, at: Position) -> bool {
        self.clock.time() == at.time && self.told.event <= at.event
    }

    /// Looks ahead for as long as `go_on` allows. Returns the time up to which the clock may run.
    pub(crate) fn look_ahead(
        &mut self,
        session: &Session,
        subject: Subject,
        go_on: &dyn Fn() -> bool,
    ) -> Time {
        if (self.past, self.subject) != (session.past(), subject) {
            let queue = session.history().sim().queue();
            let is_same_scene = subject == self.subject;
            self.clock.forget_future(|hop| is_same_scene && queue.packet(hop.id).is_some());
            self.scout = Scout::new(session.history(), subject);
            self.past = session.past();
            self.subject = subject;
            self.is_over = false;
        }
        self.clock.silence = match subject {
            Subject::Metadata if session.genesis().mode == Mode::ZooKeeper => Silence::Skipped,
            Subject::Log(_) | Subject::Logs => Silence::SkippedAfterNews,
            _ => Silence::Played,
        };
        let mut has_time = true;
        while has_time && !self.is_over && self.scout.position().time < self.clock.foresight() {
            (0..EVENTS_PER_CHECK).for_each(|_| self.examine_event(session));
            has_time = go_on();
        }
        let known = self.scout.position().time;
        if self.is_over { known } else { Time(known.0.saturating_sub(MIN_LEAD.0)) }
    }

    fn examine_event(&mut self, session: &Session) {
        let Some(sighting) = self.scout.advance(session.history()) else {
            self.is_over = true;
            return;
        };
        if sighting.is_change {
            self.clock.expect_change(self.scout.position().time);
        }
        if let Some(hop) = sighting.hop {
            self.clock.expect(hop);
        }
    }
}

/// The news that is in flight at the cursor. It depends only on the run, so a paused picture is the same after a reload.
pub(crate) fn news_in_flight(session: &Session, subject: Subject) -> Vec<Rc<Hop>> {
    let history = session.history();
    let arrivals = history.sim().queue().packets().map(|(due, ..)| due);
    let Some(last) = arrivals.filter(|due| *due <= history.now() + MIN_LEAD).max() else { return Vec::new() };
    let mut scout = Scout::new(history, subject);
    let mut hops = Vec::new();
    while let Some(sighting) = scout.advance(history)
        && scout.position().time <= last
    {
        let is_shown =
            |hop: &Hop| matches!(hop.content, Content::News(..)) && hop.departure.event <= history.event();
        hops.extend(sighting.hop.filter(is_shown).map(Rc::new));
    }
    hops
}

/// These messages at their true places.
pub(crate) fn at_rest(hops: &[Rc<Hop>], time: Time) -> Vec<Transit> {
    hops.iter().map(|hop| Transit { hop: Rc::clone(hop), along: hop.along(time), is_pulse: false }).collect()
}
