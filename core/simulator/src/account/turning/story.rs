//! Follows a run from beat to beat, to find the turning points of each.

use super::{EventTracker, Stop, Turn, TurningPoint, merge, stops};
use crate::account::{Flow, LedgerTracker, Service, State, TimelineTracker};
use crate::history::{History, Position, Replay};
use crate::sim::Sim;
use alloc::vec::Vec;
use kraftscope_protocol::id::StepId;

/// A story replays at most this many events to catch up with a beat.
const MAX_REPLAYED_EVENTS: u64 = 40_000;
/// If that is not enough, it begins this many events before the beat.
const LEAD_IN_EVENTS: u64 = 10_000;

/// What a part of a run has to tell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Passage {
    /// Its turning points, in order.
    pub points: Vec<TurningPoint>,
    /// The stops that last at its end, whenever they began.
    pub stops: Vec<Stop>,
    /// The clients that are slowed down or not running for at least half of it, each with its state.
    pub hindrances: Vec<(Service, State)>,
    /// The number of partitions of the user's topics.
    pub partitions: usize,
}

impl Passage {
    /// What is known of it at a position inside it.
    #[must_use]
    pub fn until(&self, at: Position) -> Passage {
        let mut passage = Passage { points: Vec::new(), stops: Vec::new(), ..self.clone() };
        let mut stops = Vec::from_iter(&self.stops);
        for point in &self.points {
            let turn = match &point.turn {
                Turn::Stop(stop) => Turn::Stop(stop.as_of(at.time)),
                turn => turn.clone(),
            };
            if let Turn::Stop(stop) | Turn::Resume(stop) = &point.turn
                && !stops.contains(&stop)
            {
                stops.push(stop);
            }
            if point.has_happened(at) {
                passage.points.push(TurningPoint { at: point.at, turn });
            }
        }
        let noticed = stops.into_iter().filter(|stop| stop.noticed().time <= at.time);
        passage.stops.extend(noticed.map(|stop| stop.as_of(at.time)).filter(|stop| stop.is_open));
        passage
    }
}

/// The trackers of an [`Account`](crate::account::Account), kept between beats. It does not borrow the run, so its owner
/// must drop it when events up to [`Story::event`] change.
#[derive(Debug, Default)]
pub struct Story(Option<Trackers>);

#[derive(Debug)]
struct Trackers {
    replay: Replay,
    start: Position,
    /// Whether actions precede the start.
    is_late: bool,
    timeline: TimelineTracker,
    ledger: LedgerTracker,
    events: EventTracker,
}

impl Story {
    /// The last event that it has seen.
    pub fn event(&self) -> StepId {
        self.0.as_ref().map(|trackers| trackers.replay.event()).unwrap_or_default()
    }

    /// Catches up with this event, if it has begun and is just behind. That spreads the work of the next passage.
    pub fn follow(&mut self, history: &History, event: StepId) {
        let is_near = |it: &&mut Trackers| event.0.saturating_sub(it.replay.event().0) <= LEAD_IN_EVENTS;
        if let Some(trackers) = self.0.as_mut().filter(is_near) {
            trackers.advance(history, event);
        }
    }

    /// The passage after `from` and up to `to`, which may be beyond the end of the run. It is empty before the first
    /// action. Asking for passages in order replays each event once.
    pub fn passage(&mut self, history: &History, from: Position, to: Position) -> Passage {
        let Some(first) = history.interventions().first().filter(|first| first.event <= to.event) else {
            return Passage::default();
        };
        let is_near = |event: StepId| from.event.0.saturating_sub(event.0) <= MAX_REPLAYED_EVENTS;
        self.0.take_if(|it| {
            it.replay.event() > to.event || !is_near(it.replay.event()) || (it.is_late && it.start > from)
        });
        let trackers = self.0.get_or_insert_with(|| {
            if is_near(first.event) {
                Trackers::new(history, StepId(first.event.0 - 1), false)
            } else {
                Trackers::new(history, StepId(from.event.0 - LEAD_IN_EVENTS), true)
            }
        });
        trackers.advance(history, to.event);
        trackers.passage(from, to)
    }
}

impl Trackers {
    fn new(history: &History, event: StepId, is_late: bool) -> Trackers {
        let (ledger, replay) = LedgerTracker::until(history, event);
        let sim: &Sim = replay.sim();
        let start = Position { event: sim.event(), time: sim.now() };
        let timeline = TimelineTracker::new(sim, start.time);
        let events = EventTracker::new(sim);
        Trackers { replay, start, is_late, timeline, ledger, events }
    }

    fn advance(&mut self, history: &History, event: StepId) {
        while self.replay.event() < event && self.replay.advance_or_simulate(history) {
            self.timeline.observe(self.replay.sim(), self.replay.step());
            self.ledger.observe(self.replay.sim(), self.replay.step());
            self.events.observe(self.replay.sim(), self.replay.step());
        }
    }

    fn passage(&self, from: Position, to: Position) -> Passage {
        let sim = self.replay.sim();
        let end = to.time.max(sim.now());
        let timeline = self.timeline.clone().finish(sim, end);
        let stops = stops::all(&timeline, end, &|_, first| self.is_late && first.start == self.start);
        let open = stops.iter().filter(|stop| stop.is_open).cloned().collect();
        let mut points =
            merge(stops, &timeline, &self.ledger.finish(sim, self.start), self.events.points(), end);
        points.retain(|point| point.has_happened(to) && !point.has_happened(from));
        let mut hindrances = Vec::new();
        for (&partition, own) in &timeline.partitions {
            for (access, lane) in own.lanes().filter(|(access, _)| access.has_client()) {
                let recent = lane.intervals.iter().rev().take_while(|it| it.end > from.time);
                let hindered = recent.filter(|it| matches!(it.state.flow(), Flow::Absent | Flow::Impaired));
                let total: u64 =
                    hindered.clone().map(|it| it.end.since(it.start.time.max(from.time)).0).sum();
                if let Some(longest) = hindered.max_by_key(|it| it.span())
                    && 2 * total >= end.since(from.time).0
                {
                    hindrances.push((Service { partition, access }, longest.state));
                }
            }
        }
        Passage { points, stops: open, hindrances, partitions: timeline.partitions.len() }
    }
}
