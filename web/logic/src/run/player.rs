//! The pace and the displayed time, which is always the true simulated time.
//!
//! Kafka's timings span four orders of magnitude: a network hop takes a millisecond, and a session timeout nine
//! seconds. No single rate is watchable, and changing the timings would be misleading. So [`flow`](super::flow) and
//! [`reel`](super::reel) vary the rate. The clock here has a constant one, and also moves a step of one event.
//!
//! It is pure: given the elapsed wall time and the next event, it returns whether that event is due.
//! Invariant: its time never passes the next event and never falls behind the last one.

use kraftscope_core::time::Time;
use serde::{Deserialize, Serialize};

/// The duration of a single step, in wall milliseconds.
const STEP_MS: f64 = 220.0;
/// A frame never counts as longer than this many milliseconds, so a suspended tab does not jump ahead.
const MAX_FRAME_MS: f64 = 100.0;

/// The period over which the actual speed is measured, in wall milliseconds.
const MEASURE_PERIOD_MS: f64 = 1000.0;
/// The fraction of the chosen speed that counts as keeping up.
const MIN_SPEED_RATIO: f64 = 0.9;

/// How wall time maps to virtual time.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Pace {
    /// On a clock that slows down for news, at this speed. Where that does not apply, it is [`Pace::Beats`].
    Continuous(f64),
    /// Beat by beat, at this speed.
    Beats(f64),
    /// Real time, multiplied by this factor.
    Constant(f64),
}

impl Pace {
    /// The paces of the menu, each at its usual speed.
    pub const ALL: [Pace; 3] = [Pace::Continuous(1.0), Pace::Beats(1.0), Pace::Constant(10.0)];

    /// The name used in text keys and in the menu.
    pub const fn name(self) -> &'static str {
        match self {
            Pace::Continuous(_) => "continuous",
            Pace::Beats(_) => "beats",
            Pace::Constant(_) => "constant",
        }
    }

    /// The speed factor.
    pub const fn factor(self) -> f64 {
        match self {
            Pace::Continuous(factor) | Pace::Beats(factor) | Pace::Constant(factor) => factor,
        }
    }

    /// The same pace at another speed.
    #[must_use]
    pub const fn at(self, factor: f64) -> Pace {
        match self {
            Pace::Continuous(_) => Pace::Continuous(factor),
            Pace::Beats(_) => Pace::Beats(factor),
            Pace::Constant(_) => Pace::Constant(factor),
        }
    }

    /// Whether prepared steps and the sequence play beat by beat.
    pub const fn has_beats(self) -> bool {
        !matches!(self, Pace::Constant(_))
    }

    /// The speed of a beat.
    pub const fn beat_speed(self) -> f64 {
        if self.has_beats() { self.factor() } else { 1.0 }
    }

    /// The factors that it offers, in ascending order. A live cluster cannot get ahead of its clients.
    pub const fn factors(self, is_live: bool) -> &'static [f64] {
        match self {
            _ if is_live => &[0.001, 0.01, 0.1, 1.0],
            Pace::Constant(_) => &[1.0, 10.0, 100.0],
            Pace::Continuous(_) | Pace::Beats(_) => &[0.25, 0.5, 1.0, 2.0, 4.0],
        }
    }

    /// The next faster or slower speed.
    #[must_use]
    pub fn shifted(self, faster: bool, is_live: bool) -> Pace {
        let mut all = self.factors(is_live).iter().copied();
        let found = if faster {
            all.find(|factor| *factor > self.factor() * 1.01)
        } else {
            all.rfind(|factor| *factor < self.factor() * 0.99)
        };
        found.map_or(self, |factor| self.at(factor))
    }
}

/// The clock's view of upcoming events.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Outlook {
    /// The time of the last event.
    pub now: Time,
    /// The time of the next event. `None` if nothing is left to happen.
    pub next: Option<Time>,
}

/// The playback clock.
#[derive(Clone, Debug, PartialEq)]
pub struct Player {
    /// The playback pace.
    pub pace: Pace,
    /// The time range to loop over.
    pub loop_range: Option<(Time, Time)>,
    /// Whether playback stops in the user's experiments.
    pub has_stops: bool,
    /// Whether the user prefers reduced motion, so that a beat shows its last frame at once.
    pub reduces_motion: bool,
    /// The displayed time in virtual microseconds.
    at: f64,
    /// A single step is being animated.
    gliding: bool,
    /// The measurement of the actual speed, at the constant pace.
    measure: Measure,
}

/// The wall milliseconds and virtual microseconds of the current measurement period, and the result of the previous
/// one.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Measure {
    wall: f64,
    from: f64,
    reached: Option<f64>,
}

impl Default for Player {
    fn default() -> Player {
        Player {
            pace: Pace::Beats(1.0),
            loop_range: None,
            has_stops: true,
            reduces_motion: false,
            at: 0.0,
            gliding: false,
            measure: Measure::default(),
        }
    }
}

impl Player {
    /// The displayed virtual time.
    pub fn time(&self) -> Time {
        Time(self.at as u64)
    }

    /// Whether a single step is on its way to the next event.
    pub(crate) const fn is_gliding(&self) -> bool {
        self.gliding
    }

    /// Jumps to the time of an event, ending any step in progress.
    pub fn jump(&mut self, time: Time) {
        self.at = time.0 as f64;
        self.gliding = false;
    }

    /// Updates the speed measurement after a frame.
    pub(crate) fn measure(&mut self, wall: f64, is_playing: bool) {
        let Pace::Constant(factor) = self.pace else {
            self.measure = Measure::default();
            return;
        };
        if !is_playing || self.measure.wall == 0.0 || self.at < self.measure.from {
            self.measure = Measure { wall: f64::MIN_POSITIVE, from: self.at, reached: self.measure.reached };
            return;
        }
        self.measure.wall += wall;
        if self.measure.wall >= MEASURE_PERIOD_MS {
            let reached = (self.at - self.measure.from) / 1000.0 / self.measure.wall;
            let reached = (reached < factor * MIN_SPEED_RATIO).then_some(reached);
            self.measure = Measure { wall: f64::MIN_POSITIVE, from: self.at, reached };
        }
    }

    /// The speed factor that the machine achieved when the run last played, if it cannot keep up with the chosen one.
    pub fn reached(&self) -> Option<f64> {
        if matches!(self.pace, Pace::Constant(_)) { self.measure.reached } else { None }
    }

    /// Starts a single step. Returns false if one is already in progress, which the caller should then finish
    /// immediately.
    pub(crate) fn glide(&mut self) -> bool {
        let started = !self.gliding;
        self.gliding = true;
        started
    }

    /// Advances by `wall` milliseconds, up to the next event. Returns the unused milliseconds if that event is due, and
    /// `None` otherwise.
    pub(crate) fn advance(&mut self, wall: f64, ahead: &Outlook) -> Option<f64> {
        let wall = wall.clamp(0.0, MAX_FRAME_MS);
        self.at = self.at.max(ahead.now.0 as f64);
        let next = ahead.next?.0 as f64;
        let rate = self.rate(ahead);
        let needed = (next - self.at).max(0.0) / rate;
        let needed = if needed.is_finite() { needed } else { 0.0 };
        if needed > wall {
            self.at += rate * wall;
            return None;
        }
        self.at = self.at.max(next);
        self.gliding = false;
        Some(wall - needed)
    }

    /// Virtual microseconds per wall millisecond.
    fn rate(&self, ahead: &Outlook) -> f64 {
        let gap = ahead.next.map_or(0.0, |next| next.since(ahead.now).0 as f64).max(1.0);
        if self.gliding { gap / STEP_MS } else { 1000.0 * self.pace.factor() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOP: Outlook = Outlook { now: Time(5_000_000), next: Some(Time(5_001_000)) };

    fn playing(pace: Pace) -> Player {
        let mut player = Player { pace, ..Player::default() };
        player.jump(HOP.now);
        player
    }

    /// Wall milliseconds until the next event.
    fn wall_until_due(player: &mut Player, ahead: &Outlook) -> f64 {
        let mut wall = 0.0;
        loop {
            if let Some(left) = player.advance(10.0, ahead) {
                return wall + 10.0 - left;
            }
            wall += 10.0;
        }
    }

    #[test]
    fn a_slow_machine_reports_its_actual_speed() {
        let mut player = playing(Pace::Constant(10.0));
        let mut second = |factor: u64| {
            for _ in 0..=100 {
                player.jump(Time(player.time().0 + factor * 10_000));
                player.measure(10.0, true);
            }
            player.reached()
        };
        assert_eq!(second(10), None);
        assert_eq!(second(3).map(f64::round), Some(3.0));
        assert_eq!(second(10), None);
    }

    #[test]
    fn the_constant_pace_is_real_time_times_the_factor() {
        let second = Outlook { next: Some(Time(6_000_000)), ..HOP };
        assert!((wall_until_due(&mut playing(Pace::Constant(1.0)), &second) - 1000.0).abs() < 1.0);
        assert!((wall_until_due(&mut playing(Pace::Constant(10.0)), &second) - 100.0).abs() < 1.0);
    }

    #[test]
    fn the_clock_never_passes_the_next_event() {
        let mut player = playing(Pace::Constant(1.0));
        assert_eq!(player.advance(50.0, &HOP), Some(49.0));
        assert_eq!(player.time(), Time(5_001_000));
    }

    #[test]
    fn a_step_glides_to_the_next_event() {
        let mut player = Player::default();
        player.jump(HOP.now);
        assert!(player.glide());
        assert!(!player.glide(), "a second step finishes the first at once");
        assert!((wall_until_due(&mut player, &HOP) - 220.0).abs() < 1.0);
        assert!(!player.is_gliding());
    }

    #[test]
    fn the_clock_stops_when_no_events_remain() {
        let mut player = playing(Pace::Constant(1.0));
        assert_eq!(player.advance(16.0, &Outlook { next: None, ..HOP }), None);
        assert_eq!(player.time(), HOP.now);
    }

    #[test]
    fn faster_and_slower_stay_within_the_offered_factors() {
        assert_eq!(Pace::Continuous(1.0).shifted(true, false), Pace::Continuous(2.0));
        assert_eq!(Pace::Beats(0.25).shifted(false, false), Pace::Beats(0.25));
        assert_eq!(Pace::Constant(100.0).shifted(true, false), Pace::Constant(100.0));
        assert_eq!(Pace::Constant(1.0).shifted(false, true), Pace::Constant(0.1));
    }
}
