//! The playback clock, which maps wall time to virtual time.
//!
//! Kafka's timings span four orders of magnitude: a network hop takes a millisecond, and a session timeout nine
//! seconds. No single playback rate is watchable, and changing the timings would be misleading. The *adaptive* pace
//! gives each message enough time in flight to be followed, and compresses idle gaps logarithmically. The displayed
//! clock always shows the true virtual time. The *constant* pace is real time multiplied by a factor.
//!
//! The clock is pure: given the elapsed wall time and the upcoming events, it returns whether the next event is due.
//! Invariant: its time never passes the next event and never falls behind the last one.

use kraftscope_core::time::{Span, Time};
use serde::{Deserialize, Serialize};

/// The wall milliseconds that a message takes between two nodes, at speed 1.
const FLIGHT: f64 = 600.0;
/// The flight time when only routine traffic is in flight (heartbeats, empty fetches).
const ROUTINE_FLIGHT: f64 = 180.0;
/// The wall milliseconds added to an idle gap each time its virtual length in milliseconds doubles, at speed 1.
const GAP_PER_DOUBLING: f64 = 90.0;
/// The duration of a single step, in wall milliseconds.
const STEP_MS: f64 = 220.0;
/// After this many wall milliseconds without a notable event, playback gradually speeds up.
const SPEEDUP_DELAY_MS: f64 = 6000.0;
/// The wall milliseconds in which the speed then doubles.
const SPEEDUP_DOUBLING_MS: f64 = 3000.0;
/// The maximum speed-up.
const MAX_SPEEDUP: f64 = 16.0;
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
    /// Beat by beat, at this speed. Falls back to the adaptive pace where there are no beats.
    Beats(f64),
    /// Slow flights and short gaps, multiplied by this factor.
    Adaptive(f64),
    /// Real time, multiplied by this factor.
    Constant(f64),
}

impl Pace {
    /// The factors offered for beats and for the adaptive pace.
    pub const ADAPTIVE: [f64; 6] = [0.25, 0.5, 1.0, 2.0, 4.0, 16.0];
    /// The factors offered for the constant pace.
    pub const CONSTANT: [f64; 6] = [0.001, 0.01, 0.1, 1.0, 10.0, 100.0];

    /// The speed factor.
    pub const fn factor(self) -> f64 {
        match self {
            Pace::Beats(factor) | Pace::Adaptive(factor) | Pace::Constant(factor) => factor,
        }
    }

    /// The next faster or slower factor of the same kind.
    #[must_use]
    pub fn shifted(self, faster: bool) -> Pace {
        let next = |all: &[f64], factor: f64| {
            let found = if faster {
                all.iter().find(|f| **f > factor * 1.01)
            } else {
                all.iter().rev().find(|f| **f < factor * 0.99)
            };
            found.copied().unwrap_or(factor)
        };
        match self {
            Pace::Beats(factor) => Pace::Beats(next(&Pace::ADAPTIVE, factor)),
            Pace::Adaptive(factor) => Pace::Adaptive(next(&Pace::ADAPTIVE, factor)),
            Pace::Constant(factor) => Pace::Constant(next(&Pace::CONSTANT, factor)),
        }
    }
}

/// The clock's view of upcoming events.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Outlook {
    /// The time of the last event.
    pub now: Time,
    /// The time of the next event. `None` if nothing is left to happen.
    pub next: Option<Time>,
    /// The shortest flight time among the messages in flight that carry data.
    pub flight: Option<Span>,
    /// The shortest flight time among the routine messages in flight.
    pub routine: Option<Span>,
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
    /// Wall milliseconds since the last notable event.
    quiet: f64,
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
            quiet: 0.0,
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

    /// Resets the speed-up because something notable happened.
    pub(crate) const fn notice(&mut self) {
        self.quiet = 0.0;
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
            self.quiet += wall;
            return None;
        }
        self.at = self.at.max(next);
        self.quiet += needed;
        self.gliding = false;
        Some(wall - needed)
    }

    /// Virtual microseconds per wall millisecond.
    fn rate(&self, ahead: &Outlook) -> f64 {
        let gap = ahead.next.map_or(0.0, |next| next.since(ahead.now).0 as f64).max(1.0);
        if self.gliding {
            return gap / STEP_MS;
        }
        match self.pace {
            Pace::Constant(factor) => 1000.0 * factor,
            Pace::Beats(factor) | Pace::Adaptive(factor) => natural(ahead, gap) * factor * self.hurry(),
        }
    }

    fn hurry(&self) -> f64 {
        ((self.quiet - SPEEDUP_DELAY_MS).max(0.0) / SPEEDUP_DOUBLING_MS).exp2().min(MAX_SPEEDUP)
    }
}

/// The adaptive rate at speed 1.
fn natural(ahead: &Outlook, gap: f64) -> f64 {
    let idle = gap / (GAP_PER_DOUBLING * (1.0 + gap / 1000.0).log2()).max(1.0);
    let air = |span: Option<Span>, wall: f64| span.map(|span| (span.0 as f64).max(1.0) / wall);
    air(ahead.flight, FLIGHT).or_else(|| air(ahead.routine, ROUTINE_FLIGHT)).unwrap_or(idle)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOP: Outlook = Outlook {
        now: Time(5_000_000),
        next: Some(Time(5_001_000)),
        flight: Some(Span::millis(1)),
        routine: None,
    };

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
    fn a_message_takes_600_ms_regardless_of_network_latency() {
        assert!((wall_until_due(&mut playing(Pace::Adaptive(1.0)), &HOP) - 600.0).abs() < 1.0);
        let far = Outlook { next: Some(Time(5_090_000)), flight: Some(Span::millis(90)), ..HOP };
        assert!((wall_until_due(&mut playing(Pace::Adaptive(1.0)), &far) - 600.0).abs() < 1.0);
        assert!((wall_until_due(&mut playing(Pace::Adaptive(2.0)), &HOP) - 300.0).abs() < 1.0);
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
    fn an_idle_gap_takes_logarithmic_time() {
        let gap = |millis: u64| {
            let ahead = Outlook { next: Some(HOP.now + Span::millis(millis)), flight: None, ..HOP };
            wall_until_due(&mut playing(Pace::Adaptive(1.0)), &ahead)
        };
        assert!((gap(1) - 90.0).abs() < 1.0);
        assert!((800.0..820.0).contains(&gap(500)), "{}", gap(500));
        assert!((1100.0..1250.0).contains(&gap(9000)), "{}", gap(9000));
    }

    #[test]
    fn routine_traffic_plays_faster_and_never_slows_other_messages() {
        let routine = Outlook { flight: None, routine: Some(Span::millis(1)), ..HOP };
        assert!((wall_until_due(&mut playing(Pace::Adaptive(1.0)), &routine) - 180.0).abs() < 1.0);
        let both = Outlook { routine: Some(Span::millis(1)), ..HOP };
        assert!((wall_until_due(&mut playing(Pace::Adaptive(1.0)), &both) - 600.0).abs() < 1.0);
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
    fn a_long_quiet_period_speeds_up_until_a_notable_event() {
        let mut player = playing(Pace::Adaptive(1.0));
        let slow = Outlook { next: Some(Time(3_600_000_000)), flight: Some(Span::secs(3)), ..HOP };
        let calm = player.rate(&slow);
        (0..300).for_each(|_| {
            player.advance(100.0, &slow);
        });
        assert!((player.rate(&slow) / calm - MAX_SPEEDUP).abs() < 0.01);
        player.notice();
        assert!((player.rate(&slow) - calm).abs() < 0.01);
    }

    #[test]
    fn faster_and_slower_stay_within_the_offered_factors() {
        assert_eq!(Pace::Adaptive(1.0).shifted(true), Pace::Adaptive(2.0));
        assert_eq!(Pace::Adaptive(0.25).shifted(false), Pace::Adaptive(0.25));
        assert_eq!(Pace::Constant(100.0).shifted(true), Pace::Constant(100.0));
    }
}
