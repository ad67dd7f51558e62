//! The states of each partition's writes and reads over time, and who had which role meanwhile.
//!
//! Invariant: it is measured forwards, so an interval depends on no event after its end.

mod tracker;

pub use tracker::TimelineTracker;

use super::Reader;
use crate::explain::states::{Flow, Remedy, State};
use crate::history::{History, Position, Replay};
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeList, TopicPartition};
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::{Span, Time};

/// A shorter state is only a message on its way.
pub(super) const FLEETING: Span = Span::millis(100);

/// A part of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Timeline {
    /// The partitions of the user's topics.
    pub partitions: BTreeMap<TopicPartition, PartitionTimeline>,
    /// The controller, while it can act.
    pub controller: Vec<Tenure>,
    /// What the cluster lacked to have one, from each time until the next.
    pub vacancy: Vec<(Time, Option<Remedy>)>,
}

/// The lanes of one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartitionTimeline {
    /// One for each producer of its topic. While there is none, a lane without a client shows what one would meet.
    pub writes: Vec<(Option<NodeId>, Lane)>,
    /// The same for each group, and each consumer without a group.
    pub reads: Vec<(Option<Reader>, Lane)>,
    /// The elected leader, which may have stopped.
    pub leader: Vec<Tenure>,
    /// The ISR according to the controller. Empty in a Raft group.
    pub isr: Vec<Tenure>,
    /// The assigned replicas.
    pub replicas: Vec<Tenure>,
}

/// The writes or the reads of one client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lane {
    /// Each starts where the previous one ends. The first has no length if an action changes the state at once.
    pub intervals: Vec<Interval>,
    /// The client's unfinished work, and since when it has not moved for no known reason.
    stall: Option<(u64, Time)>,
}

/// A period with one state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interval {
    /// The obstacle.
    pub state: State,
    /// What the cluster was doing about it.
    pub remedy: Option<Remedy>,
    /// The client; in a group, the member that had the partition.
    pub client: Option<NodeId>,
    /// The event after which the state held.
    pub start: Position,
    /// Its end, or that of the measurement.
    pub end: Time,
    /// The timeout whose own event ended it.
    pub expiry: Option<Expiry>,
    /// When the client first had a record to write or to read meanwhile.
    pub records_since: Option<Time>,
}

/// A timeout that has run out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expiry {
    /// The session of this broker or group member.
    Session(NodeId),
    /// This follower's lag limit.
    Lag(NodeId),
    /// This client's request.
    Request(NodeId),
}

/// The nodes that have a role, until the next tenure starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tenure {
    /// Sorted, and empty if nobody has it.
    pub nodes: NodeList,
    /// The event that gave it to them.
    pub start: Position,
}

impl Timeline {
    /// Replays a part of a run.
    pub fn between(history: &History, start: Position, end: Position) -> Timeline {
        let mut replay = Replay::after(history, start.event);
        let mut tracker = TimelineTracker::new(replay.sim(), start.time);
        while replay.event() < end.event && replay.advance(history) {
            tracker.observe(replay.sim(), replay.step());
        }
        tracker.finish(replay.sim(), end.time)
    }
}

impl Interval {
    /// Its length.
    pub const fn span(&self) -> Span {
        self.end.since(self.start.time)
    }

    /// The remedy, without a timeout that has not ended the interval, and no longer can.
    pub const fn effective_remedy(&self, is_open: bool) -> Option<Remedy> {
        match (self.expiry, self.remedy) {
            (Some(Expiry::Lag(node)), _) => Some(Remedy::Lag(node)),
            (None, Some(Remedy::Session(_) | Remedy::NewSession(_) | Remedy::Lag(_))) if !is_open => None,
            (_, remedy) => remedy,
        }
    }

    /// Whether no controller could act although one was needed.
    pub(crate) fn lacks_controller(&self) -> bool {
        self.remedy.is_some_and(Remedy::lacks_controller)
    }
}

impl Lane {
    /// The intervals for a reader: a fleeting one is part of its predecessor, and the steps of one remedy are joined.
    pub fn outline(&self) -> Vec<Interval> {
        let mut outline: Vec<Interval> = Vec::new();
        for (index, interval) in self.intervals.iter().enumerate() {
            let Some(last) = outline.last_mut() else {
                outline.push(*interval);
                continue;
            };
            let is_same_state = match (last.state, interval.state) {
                (State::Leaderless(old), State::Leaderless(new)) => old.is_empty() == new.is_empty(),
                (old, new) => old == new,
            };
            let is_same = is_same_state
                && last.lacks_controller() == interval.lacks_controller()
                && (last.remedy == Some(Remedy::Quorum)) == (interval.remedy == Some(Remedy::Quorum));
            // Between two fleeting obstacles, records do get through.
            let is_recovery = interval.state == State::Works
                && self
                    .intervals
                    .get(index + 1)
                    .is_none_or(|next| next.span() < FLEETING && interval.span() > next.span() * 2);
            let is_fleeting = interval.span() < FLEETING && !is_recovery;
            if !is_same && !is_fleeting {
                outline.push(*interval);
                continue;
            }
            last.end = interval.end;
            last.records_since = last.records_since.or(interval.records_since);
            if !is_fleeting {
                last.state = interval.state;
                last.remedy = interval.remedy;
                last.expiry = interval.expiry;
            }
        }
        outline
    }

    /// The total time with this flow, without fleeting states.
    pub fn time(&self, flow: Flow) -> Span {
        Span(self.outline().iter().filter(|it| it.state.flow() == flow).map(|it| it.span().0).sum())
    }

    /// The state at this time.
    pub fn at(&self, time: Time) -> Option<&Interval> {
        let count = self.intervals.partition_point(|interval| interval.start.time <= time);
        self.intervals[..count].last().filter(|interval| time <= interval.end)
    }

    /// One lane for several clients, which has the worst of their states at each moment.
    pub fn worst_of(lanes: &[&Lane]) -> Lane {
        let all = || lanes.iter().flat_map(|lane| &lane.intervals);
        let mut starts = Vec::from_iter(all().map(|interval| interval.start));
        starts.order();
        let mut worst = Lane::default();
        for start in starts {
            let current =
                lanes.iter().filter_map(|lane| lane.at(start.time)).filter(|it| it.end > start.time);
            let Some(next) = current.rev().max_by_key(|interval| interval.state.flow()) else {
                continue;
            };
            match worst.intervals.last_mut() {
                Some(last) if last.state.name() == next.state.name() => last.end = next.end,
                last => {
                    if let Some(last) = last {
                        last.end = start.time;
                    }
                    worst.intervals.push(Interval { start, ..*next });
                }
            }
        }
        worst
    }
}
