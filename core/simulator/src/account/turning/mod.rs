//! The turning points of a run: what its captions and its verdict must not leave out.
//!
//! Invariant: the list is measured forwards. A point is dated when it became certain, so it depends on no later event,
//! and a run that is still playing has the same points as its recording. That is why a stop is dated a little after it
//! began.

mod commits;
mod events;
mod stops;
mod story;

pub use commits::CommitObstacle;
pub(super) use events::EventTracker;
pub use stops::{Access, MIN_STOP, Service, Stop};
pub use story::{Passage, Story};

use super::timeline::FLEETING;
use super::{Account, Harm, HarmCause, HarmKind, Interval, Ledger, Remedy, State, Timeline};
use crate::history::Position;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, NodeList, Offset, Text, TopicPartition};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::ErrorCode;

/// A change that matters to the people who use the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TurningPoint {
    /// The event that brought it about, and the time at which it became certain.
    pub at: Position,
    /// What changed.
    pub turn: Turn,
}

/// The kinds of turning points.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the comment of each kind covers its fields")]
pub enum Turn {
    /// A client's writes or reads stop. The stop is described as far as the run has got.
    Stop(Stop),
    /// They get through again.
    Resume(Stop),
    /// Another obstacle keeps a stop going. `has_peers` is as in a [`Stop`].
    Obstacle { service: Service, state: State, has_peers: bool },
    /// A broker starts to lead in the place of another, or of none.
    Leader { partition: TopicPartition, leader: NodeId },
    /// The controller finds no replica that may lead.
    Leaderless { partition: TopicPartition },
    /// The leader of a Raft group gives up, because it has seen a higher epoch or has no majority.
    StepDown { partition: TopicPartition, leader: NodeId, is_deposed: bool },
    /// Replicas leave or join an ISR.
    Isr { partition: TopicPartition, left: NodeList, joined: NodeList },
    /// A controller becomes active.
    Controller(NodeId),
    /// After a vacancy, the same controller can act again without an election.
    ControllerBack(NodeId),
    /// No controller can act, and the servers that store the metadata may have no majority.
    Vacancy { lacks_majority: bool },
    /// A member of a group gets a partition.
    Owner { group: Text, partition: TopicPartition, owner: NodeId },
    /// A group's consumer finds that another broker coordinates it.
    Coordinator { group: Text, coordinator: NodeId },
    /// A consumer keeps reading but cannot commit its offsets, or it can again.
    Commits { group: Text, consumer: NodeId, obstacle: Option<CommitObstacle> },
    /// A coordinator aborts a transaction that has been open for too long.
    TransactionTimeout { id: Text },
    /// Records are lost, stored again, read again, skipped or reported as failed.
    Harm(Harm),
    /// A replica discards the records in which its log has diverged.
    Truncation { partition: TopicPartition, broker: NodeId, offsets: Range<Offset> },
    /// A request is refused or times out. `command` is the latest one that was made.
    Refusal { command: Option<Command>, error: ErrorCode },
    /// A client gives up for good.
    Exit { client: NodeId, error: ErrorCode },
}

impl TurningPoint {
    /// Whether it was certain by this position.
    pub fn has_happened(&self, by: Position) -> bool {
        self.at.event <= by.event && self.at.time <= by.time
    }
}

impl Turn {
    /// The harm, if it is a loss of records.
    pub const fn loss(&self) -> Option<&Harm> {
        match self {
            Turn::Harm(harm @ Harm { kind: HarmKind::Lost | HarmKind::LostUnacknowledged, .. }) => Some(harm),
            _ => None,
        }
    }

    /// The partition that it is about.
    pub const fn partition(&self) -> Option<TopicPartition> {
        match self {
            Turn::Stop(stop) | Turn::Resume(stop) => Some(stop.service.partition),
            Turn::Obstacle { service, .. } => Some(service.partition),
            Turn::Leader { partition, .. }
            | Turn::Leaderless { partition }
            | Turn::StepDown { partition, .. }
            | Turn::Isr { partition, .. }
            | Turn::Owner { partition, .. }
            | Turn::Truncation { partition, .. } => Some(*partition),
            Turn::Harm(harm) => harm.partition,
            Turn::Controller(_)
            | Turn::ControllerBack(_)
            | Turn::Vacancy { .. }
            | Turn::Coordinator { .. }
            | Turn::Commits { .. }
            | Turn::TransactionTimeout { .. }
            | Turn::Refusal { .. }
            | Turn::Exit { .. } => None,
        }
    }
}

impl Account<'_> {
    /// The turning points, in the order in which they became certain.
    pub fn turning_points(&self) -> Vec<TurningPoint> {
        let end = self.history.now();
        let stops = stops::all(self.timeline(), end, &|partition, first| self.is_inherited(partition, first));
        merge(stops, self.timeline(), self.ledger(), self.course().events.points(), end)
    }
}

impl Ledger {
    /// The turning points that are harms, for a telling that follows no stops. They are ordered by kind.
    pub fn turning_points(&self) -> impl Iterator<Item = TurningPoint> {
        self.moments().iter().map(harm)
    }
}

/// The points of all sources. `events` are those that notes report.
fn merge(
    stops: Vec<Stop>,
    timeline: &Timeline,
    ledger: &Ledger,
    events: &[TurningPoint],
    end: Time,
) -> Vec<TurningPoint> {
    let is_of_user = |point: &&TurningPoint| {
        point.turn.partition().is_none_or(|own| timeline.partitions.contains_key(&own))
    };
    let mut points = Vec::from_iter(events.iter().filter(is_of_user).cloned());
    points.extend(vacancies(timeline, events, end));
    points.extend(ledger.turning_points());
    for stop in stops {
        points.extend(obstacles(&stop));
        points.extend(stop.resumption().map(|at| TurningPoint { at, turn: Turn::Resume(stop.clone()) }));
        points.push(TurningPoint { at: stop.noticed(), turn: Turn::Stop(stop) });
    }
    points.order_by(|point| (point.at.time, point.at.event));
    points
}

/// The later obstacles of a stop that a record has met, if they last as long as a stop must.
fn obstacles(stop: &Stop) -> Vec<TurningPoint> {
    let Stop { service, has_peers, .. } = *stop;
    if !service.access.has_client() {
        return Vec::new();
    }
    let mut lasting = Vec::from_iter(stop.intervals.iter().filter(|it| it.span() >= MIN_STOP));
    lasting.dedup_by_key(|it| it.state.name());
    let changes = lasting.into_iter().filter(|it| it.start.time > stop.noticed().time);
    let point = |it: &Interval| {
        let met = if service.access.is_write() { it.records_since? } else { it.start.time };
        Some(TurningPoint {
            at: Position { time: met.max(it.start.time + MIN_STOP), ..it.start },
            turn: Turn::Obstacle { service, state: it.state, has_peers },
        })
    };
    changes.filter_map(point).collect()
}

/// A copy that is on its way can still save what a broker has lost with its memory or its disk.
fn harm(harm: &Harm) -> TurningPoint {
    let time = match harm.cause {
        Some(HarmCause::PowerFailure { .. } | HarmCause::EmptyDisk { .. } | HarmCause::BrokenDisk { .. }) => {
            harm.at.time + FLEETING
        }
        _ => harm.at.time,
    };
    TurningPoint { at: Position { time, ..harm.at }, turn: Turn::Harm(harm.clone()) }
}

/// The times without a controller that last as long as a stop must, and their ends. The time before the first
/// controller is not news.
fn vacancies(timeline: &Timeline, events: &[TurningPoint], end: Time) -> Vec<TurningPoint> {
    let mut points = Vec::new();
    for (index, tenure) in timeline.controller.iter().enumerate().skip(1) {
        let next = timeline.controller.get(index + 1);
        let time = tenure.start.time + MIN_STOP;
        if !tenure.nodes.is_empty() || next.map_or(end, |next| next.start.time) < time {
            continue;
        }
        let remedy =
            timeline.vacancy.iter().rfind(|(since, _)| *since <= time).and_then(|(_, remedy)| *remedy);
        let turn = Turn::Vacancy { lacks_majority: remedy == Some(Remedy::Quorum) };
        points.push(TurningPoint { at: Position { time, ..tenure.start }, turn });
        let Some((next, node)) = next.and_then(|next| next.nodes.first().map(|node| (next.start, node)))
        else {
            continue;
        };
        let mut meanwhile = events.iter().filter(|point| (tenure.start..=next).contains(&point.at));
        if !meanwhile.any(|point| point.turn == Turn::Controller(node)) {
            points.push(TurningPoint { at: next, turn: Turn::ControllerBack(node) });
        }
    }
    points
}
