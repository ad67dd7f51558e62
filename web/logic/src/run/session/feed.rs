//! Replays the run of a live cluster, up to the last event that the cluster has reported.
//!
//! Invariant: no event is computed before it is known to have happened, because the next event may come from a real
//! client. While the user views the past, new events are buffered here.

use super::Session;
use kraftscope_core::scenario::Line;
use kraftscope_core::time::Time;
use kraftscope_core::world::words::Names;
use serde::Deserialize;
use std::collections::VecDeque;

/// The display's delay in wall milliseconds, which keeps playback smooth between updates.
const DELAY_MS: f64 = 120.0;
/// The duration of a single step, in wall milliseconds.
const STEP_MS: f64 = 220.0;
/// The lag in virtual microseconds beyond which the page speeds up to catch up.
const MAX_LAG_MICROS: u64 = 1_000_000;

/// An update on the live run's progress.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct FeedUpdate {
    /// The number of events so far.
    event: u64,
    /// The current virtual time.
    time: u64,
    /// Virtual seconds per real second.
    pub pace: f64,
    /// Whether the cluster is paused.
    pub held: bool,
    /// The index of the first entry in `lines`.
    first: usize,
    /// The actions, each with its event.
    lines: Vec<(u64, String)>,
}

/// The part of the live run that was received but not replayed yet.
#[derive(Debug, Default)]
pub struct Feed {
    update: FeedUpdate,
    lines: VecDeque<(u64, String)>,
    /// The number of lines received so far.
    lines_received: usize,
    /// Whether the page shows the present.
    pub follows: bool,
    /// The displayed time in virtual microseconds, and its rate per wall millisecond.
    shown_micros: f64,
    speed: f64,
}

impl Feed {
    /// Applies an update. Returns false if an earlier update is missing.
    pub fn hear(&mut self, mut update: FeedUpdate) -> bool {
        if update.first > self.lines_received {
            return false;
        }
        let heard = self.lines_received - update.first;
        self.lines_received = self.lines_received.max(update.first + update.lines.len());
        self.lines.extend(update.lines.drain(..).skip(heard));
        self.speed = (update.time as f64 - self.shown_micros) / if update.held { STEP_MS } else { DELAY_MS };
        self.update = update;
        true
    }

    /// Whether the cluster is paused.
    pub const fn is_held(&self) -> bool {
        self.update.held
    }

    /// Advances by `wall` milliseconds and returns the time to show.
    fn pass(&mut self, wall: f64) -> Time {
        self.shown_micros = (self.shown_micros + self.speed * wall).min(self.update.time as f64);
        Time(self.shown_micros as u64)
    }
}

impl Session {
    /// Makes this session follow a live cluster.
    pub fn listen(&mut self) {
        self.feed = Some(Box::new(Feed { follows: true, ..Feed::default() }));
    }

    /// The source of events, for a live cluster.
    pub fn feed(&mut self) -> Option<&mut Feed> {
        self.feed.as_deref_mut()
    }

    /// Whether this is the run of a live cluster.
    pub const fn is_fed(&self) -> bool {
        self.feed.is_some()
    }

    /// Whether this is the run of a live cluster and the page shows its present.
    pub fn follows(&self) -> bool {
        self.feed.as_ref().is_some_and(|feed| feed.follows)
    }

    /// Detaches from the live cluster, which makes this a private run.
    pub fn part(&mut self) {
        self.feed = None;
    }

    /// Whether the display is far behind the present, as when a page joins late and has to replay everything first.
    pub(crate) fn is_far_behind(&self) -> bool {
        self.feed
            .as_ref()
            .is_some_and(|feed| feed.follows && feed.update.time > self.now().0 + MAX_LAG_MICROS)
    }

    /// Advances by `wall` milliseconds and replays the events up to that time, for as long as `go_on` allows. Returns
    /// the time to show, or `None` if an action that succeeded in the live cluster cannot be replayed.
    pub fn keep_up(&mut self, wall: f64, go_on: impl Fn() -> bool) -> Option<Time> {
        let mut feed = self.feed.take()?;
        let shown_micros = feed.pass(wall);
        self.history.seek(self.history.end());
        let mut is_there = true;
        while self.event().0 < feed.update.event {
            let next = self.event().0 + 1;
            let line = feed.lines.front().filter(|(event, _)| *event == next).map(|(_, line)| line.as_str());
            let due = line.map_or_else(|| self.history.next_due(), moment);
            if due.is_some_and(|due| due > shown_micros) {
                break;
            }
            if !go_on() {
                is_there = false;
                break;
            }
            let played = match line {
                Some(line) => self.history.redo(line).is_ok(),
                None => self.history.step().is_some(),
            };
            if !played {
                return None;
            }
            if line.is_some() {
                feed.lines.pop_front();
            }
        }
        self.feed = Some(feed);
        Some(if is_there { shown_micros.max(self.now()) } else { self.now() })
    }
}

/// The time of a line.
fn moment(line: &str) -> Option<Time> {
    match Line::parse(line, &Names::default()) {
        Ok(Line::At(place, _)) => place.time(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::history::{History, read};

    const CLUSTER: &str = "brokers 3\ntopic orders partitions 1 replicas 3\n";

    /// The update for a page that already has `first` lines of this run.
    fn news(there: &History, first: usize) -> FeedUpdate {
        let lines = there.written_since(first).map(|(event, line)| (event.0, line)).collect();
        FeedUpdate { event: there.event().0, time: there.now().0, pace: 1.0, held: false, first, lines }
    }

    fn act(there: &mut History, line: &str) {
        for action in read(there, line).expect("an action") {
            there.act(there.now(), action).expect("the action is possible");
        }
    }

    fn hear(here: &mut Session, update: FeedUpdate) -> bool {
        here.feed().is_some_and(|feed| feed.hear(update))
    }

    #[test]
    fn the_page_replays_exactly_the_events_of_the_live_cluster() {
        let mut there = History::from_text(&format!("{CLUSTER}----\nuntil ready\n")).expect("a run");
        let mut here = Session::load(CLUSTER).expect("a run");
        here.listen();
        assert!(!here.step(), "no events have been received");
        act(&mut there, "crash broker-1");
        there.seek_time(there.now(), 1000);
        assert!(hear(&mut here, news(&there, 0)));
        assert!(here.is_far_behind() && here.keep_up(1e6, || true).is_some());
        assert_eq!(here.history().digest(), there.digest());
        assert!(!here.step() && !here.step_message(), "the next event may depend on a real client");
        here.seek_time(Time(u64::MAX));
        assert_eq!(here.event(), there.event());

        // After seeking back, the page returns to the present, including the events in between.
        here.seek(kraftscope_core::id::StepId(10));
        act(&mut there, "start broker-1");
        assert!(hear(&mut here, news(&there, 1)));
        assert!(here.keep_up(1e6, || true).is_some());
        assert_eq!(here.history().digest(), there.digest());
        assert!(hear(&mut here, news(&there, 0)), "lines that were already received are skipped");
        assert!(!hear(&mut here, news(&there, 5)), "a gap in the updates is detected");
    }
}
