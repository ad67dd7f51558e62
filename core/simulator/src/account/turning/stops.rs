//! Which parts of a timeline count as stops.

use crate::account::timeline::FLEETING;
use crate::account::{Account, Flow, Interval, Lane, PartitionTimeline, Reader, State, Timeline};
use crate::history::Position;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::time::{Span, Time};

/// A shorter stop is the side effect of a change, such as a follower's backoff of 1 s, and the change is the news.
pub const MIN_STOP: Span = Span::millis(1500);
/// A new client, group or partition is ready within this time.
const MAX_STARTUP: Span = Span::secs(7);

/// Whether a lane's first interval continues an obstacle from before the timeline.
pub(super) type IsInherited<'a> = &'a dyn Fn(TopicPartition, &Interval) -> bool;

/// One client's use of one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Service {
    /// The partition.
    pub partition: TopicPartition,
    /// The client.
    pub access: Access,
}

/// Who writes or reads. Without a client, it is what one would meet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Access {
    /// A producer.
    Writes(Option<NodeId>),
    /// A group, or a consumer without one.
    Reads(Option<Reader>),
}

/// A time in which no record gets through, or in which a group has no running member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stop {
    /// What has stopped.
    pub service: Service,
    /// Its obstacles in order. Never empty.
    pub intervals: Vec<Interval>,
    /// Whether it lasts at the end of the measurement.
    pub is_open: bool,
    /// Whether it had begun before the measurement, so that its length is unknown.
    pub is_inherited: bool,
    /// Whether the partition has other producers, or other readers.
    pub has_peers: bool,
    noticed: Time,
    /// Where records got through again.
    resumed: Option<Position>,
}

impl Service {
    /// A producer's writes to a partition.
    pub const fn writes(partition: TopicPartition, producer: NodeId) -> Service {
        Service { partition, access: Access::Writes(Some(producer)) }
    }
}

impl Access {
    /// Whether it belongs to a producer.
    pub const fn is_write(self) -> bool {
        matches!(self, Access::Writes(_))
    }

    /// Whether the run has such a client.
    pub const fn has_client(self) -> bool {
        matches!(self, Access::Writes(Some(_)) | Access::Reads(Some(_)))
    }
}

impl Stop {
    /// Its start.
    pub fn start(&self) -> Time {
        self.intervals[0].start.time
    }

    /// Its latest obstacle.
    pub fn latest(&self) -> &Interval {
        &self.intervals[self.intervals.len() - 1]
    }

    /// Its length so far.
    pub fn span(&self) -> Span {
        self.latest().end.since(self.start())
    }

    /// Whether a record had to wait. A reader without a leader has nothing to wait for, but it does poll.
    pub fn is_felt(&self) -> bool {
        matches!(self.service.access, Access::Reads(Some(_)))
            || self.intervals.iter().any(|it| it.records_since.is_some())
    }

    /// Whether records have got through again. A stop also ends when its client does.
    pub const fn has_resumed(&self) -> bool {
        self.resumed.is_some()
    }

    /// Whether the only obstacle is that no member of the group runs.
    pub fn is_absence(&self) -> bool {
        self.latest().state == State::ClientDown
    }

    /// Whether it lies within a stop of the partition's writes, apart from the time that a reader needs to notice.
    pub fn follows_writes(&self, all: &[Stop]) -> bool {
        let covers = |other: &Stop| {
            other.service.access.is_write()
                && other.service.partition == self.service.partition
                && other.start() <= self.start() + MIN_STOP
                && self.latest().end <= other.latest().end + MIN_STOP
                && (other.is_open || !self.is_open)
        };
        !self.service.access.is_write() && !self.is_absence() && all.iter().any(covers)
    }

    /// The stop as it was known at an earlier time.
    pub(super) fn as_of(&self, time: Time) -> Stop {
        let mut stop = self.clone();
        if self.is_open || self.resumption().map_or(self.latest().end, |at| at.time) > time {
            let begun = self.intervals.iter().filter(|it| it.start.time <= time).count();
            stop.intervals.truncate(begun.max(1));
            stop.is_open = true;
            stop.resumed = None;
        }
        stop
    }

    pub(super) fn noticed(&self) -> Position {
        Position { event: self.intervals[0].start.event, time: self.noticed }
    }

    /// A shorter gap between two obstacles does not end a stop.
    pub(super) fn resumption(&self) -> Option<Position> {
        self.resumed.map(|at| Position { time: at.time + FLEETING, ..at })
    }
}

impl PartitionTimeline {
    /// The lanes of the writes, and then those of the reads.
    pub fn lanes(&self) -> impl Iterator<Item = (Access, &Lane)> + Clone {
        let writes = self.writes.iter().map(|(producer, lane)| (Access::Writes(*producer), lane));
        writes.chain(self.reads.iter().map(|(reader, lane)| (Access::Reads(*reader), lane)))
    }
}

impl Account<'_> {
    /// A lane's outline without the time that a client or a partition needs to start.
    pub fn without_startups(&self, partition: TopicPartition, lane: &Lane) -> Vec<Interval> {
        let counted = counted(&lane.outline(), &|first| self.is_inherited(partition, first));
        counted.into_iter().map(|(interval, _)| interval).collect()
    }

    pub(super) fn is_inherited(&self, partition: TopicPartition, first: &Interval) -> bool {
        let Interval { start, state, .. } = *first;
        if start == self.start {
            let mut earlier =
                self.history.interventions().iter().take_while(|done| done.event <= self.start.event);
            // A cluster that is only starting has neither of these states.
            return matches!(state, State::OpenTransaction | State::ClientFailed)
                || earlier.any(|done| done.action.is_fault());
        }
        // The wait for a workload's next commit is no obstacle, until an action prevents that commit.
        state == State::OpenTransaction
            && start.time == self.start.time
            && self.transaction_age(partition) >= Some(MIN_STOP)
    }
}

/// The stops of every lane. A reader that does not exist has one only if the writes go on.
pub(super) fn all(timeline: &Timeline, end: Time, is_inherited: IsInherited<'_>) -> Vec<Stop> {
    let mut all = Vec::new();
    for (&partition, own) in &timeline.partitions {
        let first = all.len();
        for (access, lane) in own.lanes() {
            let peers =
                own.lanes().filter(|(other, _)| other.is_write() == access.is_write() && other.has_client());
            let service = Service { partition, access };
            let has_peers = peers.count() > 1;
            let is_idle_reader = access == Access::Reads(None);
            if !is_idle_reader || all.len() == first {
                all.extend(of_lane(service, lane, end, has_peers, is_inherited));
            }
        }
    }
    all
}

fn of_lane(
    service: Service,
    lane: &Lane,
    end: Time,
    has_peers: bool,
    is_inherited: IsInherited<'_>,
) -> Vec<Stop> {
    if lane.intervals.iter().all(|interval| interval.state == State::Works) {
        return Vec::new();
    }
    let is_inherited = |first: &Interval| is_inherited(service.partition, first);
    let counted = counted(&lane.outline(), &is_inherited);
    let is_group = matches!(service.access, Access::Reads(Some(Reader::Group(_))));
    let mut stops = Vec::new();
    let mut stretches = counted.chunk_by(|one, next| one.0.state.flow() == next.0.state.flow()).peekable();
    let mut is_first = true;
    while let Some(stretch) = stretches.next() {
        let (first, known) = stretch[0];
        let last = stretch[stretch.len() - 1].0;
        let is_desertion = is_group && first.state == State::ClientDown && !is_first;
        is_first = false;
        if first.state.flow() != Flow::Stopped && !is_desertion {
            continue;
        }
        let is_inherited = is_inherited(&first);
        let noticed = if is_inherited { first.start.time } else { known.max(first.start.time + MIN_STOP) };
        if last.end < noticed {
            continue;
        }
        let next = stretches.peek().map(|next| next[0].0).filter(|next| next.state.flow() != Flow::Absent);
        stops.push(Stop {
            service,
            intervals: stretch.iter().map(|(interval, _)| *interval).collect(),
            is_open: last.end == end && stretches.peek().is_none(),
            is_inherited,
            has_peers,
            noticed,
            resumed: next.map(|next| next.start),
        });
    }
    stops
}

/// The intervals that are not a start-up, each with the time at which that is certain.
fn counted(outline: &[Interval], is_inherited: &dyn Fn(&Interval) -> bool) -> Vec<(Interval, Time)> {
    let is_starting = |it: &&Interval| {
        matches!(
            it.state,
            State::Election(_)
                | State::Registering(_)
                | State::Leaderless(_)
                | State::Discovery
                | State::Coordinator
                | State::Rebalance
        )
    };
    let mut counted: Vec<(Interval, Time)> = Vec::new();
    for life in outline.split_inclusive(|interval| interval.state == State::ClientDown) {
        let (startup, rest) = life.split_at(life.iter().take_while(is_starting).count());
        let limit = life[0].start.time + MAX_STARTUP;
        let (kept, known) = match startup.last() {
            None => (life, Time::ZERO),
            Some(_) if is_inherited(&life[0]) => (life, Time::ZERO),
            Some(last) if last.end < limit => (rest, Time::ZERO),
            Some(_) => (life, limit),
        };
        // If the client comes back to an obstacle, its absence is part of that stop.
        if let (Some((absence, absence_known)), Some(next)) = (counted.last_mut(), kept.first())
            && next.state.flow() == Flow::Stopped
        {
            *absence = Interval {
                start: absence.start,
                end: absence.end,
                records_since: absence.records_since,
                ..*next
            };
            *absence_known = known.max(next.start.time + FLEETING);
        }
        counted.extend(
            kept.iter().enumerate().map(|(index, it)| (*it, if index == 0 { known } else { Time::ZERO })),
        );
    }
    counted
}
