//! The one true clock of the continuous pace: every frame is a real moment of the run.
//!
//! It runs in real time, and slows down while news is on a wire. Routine messages are pulses, which start when they are
//! sent and move at their own speed. Slow motion has a budget, and news beyond it becomes pulses too. A long wait speeds
//! up, and slows down again before it ends.
//!
//! The clock is pure. It is told what lies ahead, and never passes the time up to which that is known.

use kraftscope_core::beats::{Content, Hop, Urgency};
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::Transit;
use std::collections::VecDeque;
use std::rc::Rc;

/// How long a piece of news travels, on average and at least, in milliseconds on the screen.
const HOP_MS: f64 = 450.0;
const MIN_HOP_MS: f64 = 280.0;
/// How long a pulse travels, and how long a change stays in slow motion.
const PULSE_MS: f64 = 700.0;
const LINGER_MS: f64 = 700.0;
/// Simulated microseconds for each millisecond on the screen, in real time and while the clock lingers.
const REAL_TIME: f64 = 1000.0;
const LINGERING: f64 = 1000.0 / HOP_MS;

/// Each simulated millisecond pays for this many on the screen. With the changes, which are always shown, the clock then
/// averages a third of real time or more.
const BUDGET: f64 = 2.6;
/// The most credit that can be saved, and the most that the steps of an election may overdraw, in milliseconds.
const MAX_CREDIT_MS: f64 = 3000.0;
const MAX_DEBT_MS: f64 = 9000.0;
/// Traffic that follows within this time belongs to the same records.
const JOURNEY_GAP: Span = Span::millis(3);
/// The longest slow motion for one journey, in milliseconds.
const MAX_JOURNEY_MS: f64 = 4000.0;

/// A wait speeds up after this time without a change, and then doubles its speed in this many milliseconds.
const PATIENCE: Span = Span::secs(10);
const DOUBLING_MS: f64 = 800.0;
const MAX_HURRY: f64 = 32.0;
/// The end of a wait is at least this many milliseconds away at the current speed, until that is real time.
const BRAKING_MS: f64 = 1200.0;
/// How many times faster the time between two messages passes, in a scene where nothing else moves.
const SKIPPING: f64 = 10.0;
/// How long silence is skipped after slow motion, in a scene that moves only about this often.
const CATCH_UP: Span = Span::secs(1);
/// How far the clock wants to know the future in real time.
const FORESIGHT: Span = Span::secs(3);

/// The clock, with the messages that are on the screen or ahead.
#[derive(Debug)]
pub(crate) struct Clock {
    /// The displayed time, in simulated microseconds.
    at: f64,
    /// The messages that have yet to leave, and the changes that have yet to happen, both in that order.
    upcoming: VecDeque<Rc<Hop>>,
    changes: VecDeque<Time>,
    /// The news that the clock waits for.
    news: Vec<Rc<Hop>>,
    /// The pulses, each with its age in milliseconds.
    pulses: Vec<(Rc<Hop>, f64)>,
    credit_ms: f64,
    linger_ms: f64,
    /// How much longer the current journey of records is followed, in milliseconds.
    journey_ms: f64,
    /// The latest arrival of any traffic that has left.
    traffic_until: Time,
    last_change: Time,
    /// How many times faster than real time a wait runs.
    hurry: f64,
    pub(crate) silence: Silence,
}

/// What happens to the time between two messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Silence {
    /// It plays, because the scene's timers move.
    Played,
    /// It is skipped after slow motion, because the scene moves too rarely.
    SkippedAfterNews,
    /// It is skipped, because the scene draws no timer.
    Skipped,
}

impl Clock {
    pub(crate) fn new(time: Time) -> Clock {
        Clock {
            at: time.0 as f64,
            upcoming: VecDeque::new(),
            changes: VecDeque::new(),
            news: Vec::new(),
            pulses: Vec::new(),
            credit_ms: MAX_CREDIT_MS,
            linger_ms: 0.0,
            journey_ms: 0.0,
            traffic_until: Time::ZERO,
            last_change: time,
            hurry: 1.0,
            silence: Silence::Played,
        }
    }

    pub(crate) fn time(&self) -> Time {
        Time(self.at as u64)
    }

    pub(crate) const fn hurry(&self) -> f64 {
        self.hurry
    }

    /// The time up to which it wants to know the future.
    pub(crate) fn foresight(&self) -> Time {
        self.time() + Span((FORESIGHT.0 as f64 * self.hurry) as u64)
    }

    /// Adds a message that has yet to arrive.
    pub(crate) fn expect(&mut self, hop: Hop) {
        if let Some(known) = self.news.iter_mut().find(|known| known.id == hop.id) {
            // An action can delay it, or turn it into a message that changes nothing.
            *known = Rc::new(Hop { content: known.content.clone(), ..hop });
        } else if self.pulses.iter().all(|(known, _)| known.id != hop.id) {
            let place = self.upcoming.partition_point(|it| it.departure <= hop.departure);
            self.upcoming.insert(place, Rc::new(hop));
        }
    }

    /// Adds a change that is later than all others.
    pub(crate) fn expect_change(&mut self, time: Time) {
        self.changes.push_back(time);
    }

    /// Forgets the future, because the user has acted. News stays on the screen if it `is_in_flight`, and what follows
    /// gets its slow motion.
    pub(crate) fn forget_future(&mut self, is_in_flight: impl Fn(&Hop) -> bool) {
        self.credit_ms = self.credit_ms.max(0.0);
        self.upcoming.clear();
        self.changes.clear();
        self.news.retain(|hop| is_in_flight(hop));
    }

    /// Stays in slow motion for a moment, because something has changed.
    pub(crate) fn linger(&mut self) {
        self.linger_ms = LINGER_MS;
        self.last_change = self.time();
        self.hurry = 1.0;
    }

    /// Lets `wall` milliseconds pass, but stops at `limit`. Only a cluster that `is_waiting` for something speeds up.
    pub(crate) fn advance(&mut self, wall: f64, limit: Time, is_waiting: bool) {
        self.pulses.retain_mut(|(_, age)| {
            *age += wall;
            *age < PULSE_MS
        });
        self.update_hurry(wall, limit, is_waiting);
        let mut left = wall;
        self.arrive();
        while left > 0.0 && self.time() < limit {
            let rate = self.rate();
            let stop = self.next_stop().map_or(limit, |stop| stop.min(limit)).0 as f64;
            let needed = (stop - self.at) / rate;
            let used = needed.min(left);
            self.at = if needed <= left { stop } else { self.at + rate * used };
            self.credit_ms = (self.credit_ms + used * (BUDGET * rate / REAL_TIME - 1.0)).min(MAX_CREDIT_MS);
            self.linger_ms -= used;
            self.journey_ms -= used;
            left -= used;
            self.arrive();
        }
    }

    /// The messages on the screen.
    pub(crate) fn transits(&self) -> Vec<Transit> {
        let news = self.news.iter().map(|hop| Transit {
            hop: Rc::clone(hop),
            along: hop.along(self.time()),
            is_pulse: false,
        });
        let pulses = self.pulses.iter().map(|(hop, age)| Transit {
            hop: Rc::clone(hop),
            along: age / PULSE_MS,
            is_pulse: true,
        });
        news.chain(pulses).collect()
    }

    /// The next time at which the rate may change.
    fn next_stop(&self) -> Option<Time> {
        let arrivals = self.news.iter().map(|hop| hop.arrival.time);
        arrivals
            .chain(self.upcoming.front().map(|hop| hop.departure.time))
            .chain(self.changes.front().copied())
            .min()
    }

    /// Handles what is due at the displayed time.
    fn arrive(&mut self) {
        let now = self.time();
        while self.changes.pop_front_if(|time| *time <= now).is_some() {
            self.linger();
        }
        while let Some(hop) = self.upcoming.pop_front_if(|hop| hop.departure.time <= now) {
            if self.admits(&hop) {
                // News can overtake the pulse that has caused it.
                self.pulses.retain(|(cause, _)| cause.arrival.event != hop.departure.event);
                self.news.push(hop);
            } else if self.pulses.iter().all(|(other, _)| !shares_wire(other, &hop)) {
                self.pulses.push((hop, 0.0));
            }
        }
        self.news.retain(|hop| hop.arrival.time > now);
    }

    /// Whether the clock slows down for a message that leaves now. Records are followed from their first hop to their last.
    fn admits(&mut self, hop: &Hop) -> bool {
        match hop.content {
            Content::Routine(_) => false,
            Content::News(Urgency::Change, _) => true,
            Content::News(Urgency::Attempt, _) => self.credit_ms > -MAX_DEBT_MS,
            Content::News(Urgency::Traffic, _) => {
                let is_first = hop.departure.time > self.traffic_until + JOURNEY_GAP;
                self.traffic_until = self.traffic_until.max(hop.arrival.time);
                // Dense traffic may have no gap at all.
                if is_first || (self.credit_ms >= MAX_CREDIT_MS && self.journey_ms <= 0.0) {
                    let is_followed = self.credit_ms >= 0.0 && self.hurry <= 1.0;
                    self.journey_ms = if is_followed { MAX_JOURNEY_MS } else { 0.0 };
                }
                self.journey_ms > 0.0
            }
        }
    }

    /// Simulated microseconds for each millisecond on the screen.
    fn rate(&self) -> f64 {
        let spans = self.news.iter().map(|hop| hop.arrival.time.since(hop.departure.time).0 as f64);
        // A message on a slow link must not speed up the others.
        let shortest = spans.clone().fold(f64::INFINITY, f64::min);
        let mean = spans.sum::<f64>() / self.news.len().max(1) as f64;
        let skips_silence = match self.silence {
            Silence::Played => false,
            Silence::SkippedAfterNews => self.time().since(self.last_change) < CATCH_UP,
            Silence::Skipped => true,
        };
        let rate = if skips_silence && self.news.is_empty() && self.pulses.is_empty() {
            REAL_TIME * self.hurry.max(SKIPPING)
        } else if self.news.is_empty() {
            REAL_TIME * self.hurry
        } else {
            (mean / HOP_MS).min(shortest / MIN_HOP_MS).min(REAL_TIME)
        };
        if self.linger_ms > 0.0 { rate.min(LINGERING) } else { rate }
    }

    fn update_hurry(&mut self, wall: f64, limit: Time, is_waiting: bool) {
        let now = self.time();
        if !is_waiting || now.since(self.last_change) < PATIENCE {
            self.hurry = 1.0;
            return;
        }
        let end = self.changes.front().map_or(limit, |change| limit.min(*change));
        let braking = end.since(now).0 as f64 / REAL_TIME / BRAKING_MS;
        self.hurry = (self.hurry * (wall / DOUBLING_MS).exp2()).min(braking).clamp(1.0, MAX_HURRY);
    }
}

/// A wire carries one pulse at a time. Each partition has its own wires.
fn shares_wire(one: &Hop, other: &Hop) -> bool {
    let partition = |hop: &Hop| match &hop.content {
        Content::Routine(_) => None,
        Content::News(_, signs) => signs.first().and_then(|sign| sign.partition),
    };
    (one.message.from, one.to) == (other.message.from, other.to) && partition(one) == partition(other)
}
