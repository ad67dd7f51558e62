//! Samples the states of writes and reads during an idle beat, so that its caption can name what is in their way.

use super::{METADATA_PARTITION, Position, Subject};
use crate::account::{self, Flow, Interval, Lane, NOTICEABLE, Reader, State, TimelineTracker};
use crate::sim::Sim;
use core::cmp::Reverse;
use kraftscope_protocol::id::{NodeList, TopicPartition};
use kraftscope_protocol::time::{Span, Time};

/// The least time between two samples.
const PERIOD: Span = Span::millis(250);
/// In a long beat, the time between two samples is its length so far, divided by this.
const SAMPLES_PER_LENGTH: u64 = 32;
/// A passing obstacle counts if it holds up records for this long, or for a quarter of the beat.
const LONG: Span = Span::secs(2);

/// The main obstacle during an idle beat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Obstacle {
    /// The partition. [`METADATA_PARTITION`] means that no controller can act.
    pub partition: TopicPartition,
    /// Whether it is in the way of writes, or else of reads.
    pub is_of_writes: bool,
    /// The [name](State::name) of the state.
    pub state: &'static str,
    /// Whether it lasts for the whole beat.
    pub is_constant: bool,
}

/// A beat that is shorter than [`PERIOD`] takes no sample.
#[derive(Debug)]
pub(super) struct StateSampler {
    subject: Subject,
    start: Time,
    due: Time,
    tracker: Option<TimelineTracker>,
    had_controller: bool,
    lacked_controller: bool,
}

impl StateSampler {
    pub(super) fn new(subject: Subject, from: Position) -> StateSampler {
        StateSampler {
            subject,
            start: from.time,
            due: from.time + PERIOD,
            tracker: None,
            had_controller: false,
            lacked_controller: false,
        }
    }

    pub(super) fn observe(&mut self, sim: &Sim) {
        let now = sim.now();
        if now < self.due {
            return;
        }
        self.due = now + PERIOD.max(Span(now.since(self.start).0 / SAMPLES_PER_LENGTH));
        if matches!(self.subject, Subject::Quorum | Subject::Metadata) {
            let has_controller = account::working_controller(sim).is_some();
            self.had_controller |= has_controller;
            self.lacked_controller |= !has_controller;
        } else if let Some(tracker) = &mut self.tracker {
            tracker.probe(sim, now);
        } else if !matches!(self.subject, Subject::Voters(_)) {
            self.tracker = Some(TimelineTracker::new(sim, now));
        }
    }

    /// A constant obstacle comes before a passing one, and then one of writes before one of reads.
    pub(super) fn obstacle(&self) -> Option<Obstacle> {
        if self.lacked_controller {
            let state = State::Leaderless(NodeList::EMPTY);
            return Some(Obstacle::new(METADATA_PARTITION, true, state, !self.had_controller));
        }
        let group = if let Subject::Group(group) = self.subject { Some(Reader::Group(group)) } else { None };
        let partitions = self.tracker.as_ref()?.timeline.partitions.iter();
        let shown = partitions.filter(|(id, _)| self.subject.partition().is_none_or(|own| own == **id));
        let all = shown.flat_map(|(&id, lanes)| {
            let writes = if group.is_some() { &[][..] } else { &lanes.writes[..] };
            let reads = lanes.reads.iter().filter(move |(reader, _)| group.is_none() || *reader == group);
            let of_writes = writes.iter().filter_map(move |(_, lane)| Obstacle::longest(id, true, lane));
            of_writes.chain(reads.filter_map(move |(_, lane)| Obstacle::longest(id, false, lane)))
        });
        all.min_by_key(|obstacle| Reverse((obstacle.is_constant, obstacle.is_of_writes)))
    }
}

impl Obstacle {
    fn new(partition: TopicPartition, is_of_writes: bool, state: State, is_constant: bool) -> Obstacle {
        Obstacle { partition, is_of_writes, state: state.name(), is_constant }
    }

    fn longest(partition: TopicPartition, is_of_writes: bool, lane: &Lane) -> Option<Obstacle> {
        let is_in_the_way =
            |it: &&Interval| it.state.flow() == Flow::Stopped || matches!(it.state, State::StaleLeader(_));
        let longest = lane.intervals.iter().filter(is_in_the_way).max_by_key(|it| it.span())?;
        let is_constant = lane.intervals.iter().all(|it| it.state == longest.state);
        let length: u64 = lane.intervals.iter().map(|it| it.span().0).sum();
        let is_notable =
            longest.records_since.is_some() && longest.span() >= Span(length / 4).clamp(NOTICEABLE, LONG);
        (is_constant || is_notable)
            .then(|| Obstacle::new(partition, is_of_writes, longest.state, is_constant))
    }
}
