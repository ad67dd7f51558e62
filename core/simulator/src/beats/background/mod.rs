//! What a beat's facts do not say, but its caption needs: the state of a vote, where two logs diverge, whether
//! the sender of a message is still running, whether a leader or a member has been replaced, and what is in the way
//! of writes or reads.

mod election;

pub use election::Tally;

use super::{Beat, Countdown, Fact, Kind, Obstacle, Part, Position, Timeout};
use crate::account;
use crate::history::NoteLog;
use crate::sim::Sim;
use crate::view::{ClusterView, Detail, Health};
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::wire::Api;

/// A caption names at most this many members without a partition.
const MAX_IDLE_MEMBERS: usize = 4;

/// Something that was true at one position of a beat.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Background {
    at: Position,
    circumstance: Circumstance,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Circumstance {
    /// The count of the vote that this ballot belongs to.
    Tally(Fact, Tally),
    /// The candidate has stopped counting the answers when it gets this ballot.
    Late(Fact),
    AllVotes,
    /// This voter stands because its leader has resigned.
    Handover(Fact),
    /// This voter was a candidate already.
    SecondAttempt(Fact),
    Tie,
    /// The offsets of earlier epochs that an activation commits.
    Inherited(Offset, Offset),
    /// A controller that has been replaced makes this decision.
    Doomed(Fact),
    /// The members that have no partition.
    IdleMembers(NodeList),
    SlowFollower,
    MisdirectedHeartbeat,
    /// This ballot is that of a leader which steps down in the beat.
    SteppedDown(Fact),
    /// The epoch that the leader has named, and its end in the leader's log.
    Divergence(TopicPartition, LeaderEpoch, Offset),
    StoppedSender(NodeId),
    Successor(NodeId),
    /// The offsets that are read again.
    Reread(TopicPartition, Offset, Offset),
    /// This commit ends with a Raft leader's empty record.
    NoOp(Fact),
    /// This removal concerns only an earlier membership of a running consumer.
    FormerMember(Fact),
    AwaitedFormerMember,
    /// It is at the beat's end if the obstacle is constant.
    Obstacle(Obstacle),
}

impl Beat {
    /// The count of the vote that `ballot`, one of the beat's parts, belongs to. `None` for a late ballot, and for the
    /// pre-vote of a partition's Raft group, which does not report who says yes.
    pub fn tally(&self, ballot: &Part) -> Option<Tally> {
        self.around(ballot).find_map(|circumstance| match circumstance {
            Circumstance::Tally(fact, tally) if fact == ballot.fact => Some(tally),
            _ => None,
        })
    }

    /// Whether `ballot`, one of the beat's parts, answers a request whose sender has stopped counting the answers.
    pub fn is_late(&self, ballot: &Part) -> bool {
        self.has(ballot, Circumstance::Late)
    }

    /// The epoch that the leader named before `truncation`, one of the beat's parts, and its end in the leader's log.
    /// `None` unless the follower learned of it from a Fetch response.
    pub fn divergence(&self, truncation: &Part) -> Option<(LeaderEpoch, Offset)> {
        self.around(truncation).find_map(|circumstance| match circumstance {
            Circumstance::Divergence(partition, epoch, end) if truncation.partition() == Some(partition) => {
                Some((epoch, end))
            }
            _ => None,
        })
    }

    /// The server that went down while its message in this beat was on its way.
    pub fn stopped_sender(&self) -> Option<NodeId> {
        self.main().flat_map(|main| self.around(main)).find_map(|circumstance| match circumstance {
            Circumstance::StoppedSender(node) => Some(node),
            _ => None,
        })
    }

    /// The leader that has replaced the broker that appends in this beat.
    pub fn successor(&self) -> Option<NodeId> {
        self.around(self.main().next()?).find_map(|circumstance| match circumstance {
            Circumstance::Successor(leader) => Some(leader),
            _ => None,
        })
    }

    /// The read of this beat that repeats an earlier one of the same consumer or group, and the offsets that they share.
    pub fn reread(&self) -> Option<(&Part, Range<Offset>)> {
        self.main().find_map(|read| {
            self.around(read).find_map(|circumstance| match circumstance {
                Circumstance::Reread(partition, from, to) if read.partition() == Some(partition) => {
                    Some((read, from..to))
                }
                _ => None,
            })
        })
    }

    /// Whether the last record that the beat commits is the empty one with which a Raft leader starts its epoch.
    pub fn commits_no_op(&self) -> bool {
        self.kind == Kind::Commit
            && self.main().last().is_some_and(|commit| self.has(commit, Circumstance::NoOp))
    }

    /// Whether the members that time out in the beat are only earlier memberships of running consumers.
    pub fn removes_former_members(&self) -> bool {
        self.kind == Kind::Leave && self.main().all(|removal| self.has(removal, Circumstance::FormerMember))
    }

    /// Whether the silent member of a wait is only the earlier membership of a running consumer.
    pub fn awaits_former_member(&self) -> bool {
        self.kind == Kind::Wait
            && self.background.iter().any(|it| it.circumstance == Circumstance::AwaitedFormerMember)
    }

    /// Whether the beat's decisions are those of a controller that has been replaced, so that they cannot be committed.
    pub fn is_doomed(&self) -> bool {
        self.main().next().is_some() && self.main().all(|part| self.has(part, Circumstance::Doomed))
    }

    /// The members that have no partition once the beat has assigned them all.
    pub fn idle_members(&self) -> Option<NodeList> {
        self.around(self.main().next()?).find_map(|circumstance| match circumstance {
            Circumstance::IdleMembers(members) => Some(members),
            _ => None,
        })
    }

    /// Whether the follower that a wait is for keeps fetching, but with a delay.
    pub fn awaits_slow_follower(&self) -> bool {
        self.kind == Kind::Wait
            && self.background.iter().any(|it| it.circumstance == Circumstance::SlowFollower)
    }

    /// Whether the broker that a wait is for is healthy, but has sent its heartbeat to a frozen former controller.
    pub fn awaits_misdirected_heartbeat(&self) -> bool {
        self.kind == Kind::Wait
            && self.background.iter().any(|it| it.circumstance == Circumstance::MisdirectedHeartbeat)
    }

    /// The ballots of voters that have led before this beat, and have stepped down.
    pub fn deposed_ballots(&self) -> impl Iterator<Item = &Part> {
        self.main().filter(|part| self.has(part, Circumstance::SteppedDown))
    }

    /// What is in the way of the subject's writes or reads during an idle beat.
    pub fn obstacle(&self) -> Option<Obstacle> {
        match (self.kind, &self.background[..]) {
            (Kind::Idle, &[Background { at, circumstance: Circumstance::Obstacle(obstacle) }]) => {
                Some(Obstacle { is_constant: at >= self.to, ..obstacle })
            }
            _ => None,
        }
    }

    fn has(&self, part: &Part, circumstance: fn(Fact) -> Circumstance) -> bool {
        self.around(part).any(|known| known == circumstance(part.fact))
    }

    fn around(&self, part: &Part) -> impl Iterator<Item = Circumstance> {
        let at = part.at;
        self.background.iter().filter(move |it| it.at == at).map(|it| it.circumstance)
    }
}

/// The background for [`Beat::obstacle`].
pub(super) const fn of_obstacle(obstacle: Obstacle, start: Position, end: Position) -> Background {
    Background {
        at: if obstacle.is_constant { end } else { start },
        circumstance: Circumstance::Obstacle(obstacle),
    }
}

/// The background of a wait that ends `at` this position. `before` is the cluster at its start, and `partition` is that
/// of a replica's timer.
pub(super) fn of_wait(
    timer: Countdown,
    partition: Option<TopicPartition>,
    before: &ClusterView,
    at: Position,
) -> Option<Background> {
    let circumstance = match timer.timeout {
        Timeout::ReplicaLag => {
            (connection(timer.node, before)? > Span::ZERO).then_some(Circumstance::SlowFollower)
        }
        Timeout::BrokerSession => {
            let has_active = |health| before.controllers.iter().any(|it| it.active && it.health == health);
            let is_misdirected = connection(timer.node, before)? == Span::ZERO
                && has_active(Health::Paused)
                && has_active(Health::Up);
            is_misdirected.then_some(Circumstance::MisdirectedHeartbeat)
        }
        _ => {
            return of_former_member(timer, before, at)
                .or_else(|| election::of_tie(timer, partition, before, at));
        }
    };
    Some(Background { at, circumstance: circumstance? })
}

/// The longest delay of a broker's messages, if it runs and none of its links is cut or lossy.
fn connection(broker: NodeId, view: &ClusterView) -> Option<Span> {
    let own = view.brokers.iter().find(|it| it.id == broker && it.health == Health::Up)?;
    let mut links = view.links.iter().filter(|link| link.from == broker || link.to == broker);
    links.try_fold(own.slowed, |longest, link| (!link.cut && link.loss == 0).then(|| longest.max(link.delay)))
}

/// The background for [`Beat::awaits_former_member`].
fn of_former_member(timer: Countdown, before: &ClusterView, at: Position) -> Option<Background> {
    if !matches!(timer.timeout, Timeout::MemberSession | Timeout::ConsumerSession) {
        return None;
    }
    let consumer = before.consumers.iter().find(|it| it.id == timer.node && it.health == Health::Up)?;
    let current = consumer.membership.as_ref().map(|own| own.member);
    let group = before.groups.iter().find(|it| Some(it.group) == consumer.group)?;
    let has_former =
        group.members.iter().any(|it| it.node() == Some(timer.node) && Some(it.member) != current);
    has_former.then_some(Background { at, circumstance: Circumstance::AwaitedFormerMember })
}

/// The background for [`Beat::stopped_sender`].
pub(super) fn stopped_sender(beat: &Beat, before: &ClusterView) -> Option<Background> {
    let is_metadata = matches!(beat.kind, Kind::LogFetch | Kind::Push | Kind::CacheUpdate);
    if !is_metadata && !matches!(beat.kind, Kind::Read | Kind::Acknowledge | Kind::Commit | Kind::Replicate) {
        return None;
    }
    beat.main().find_map(|part| {
        let node = part.via?.from;
        let is_down = before.brokers.iter().any(|broker| broker.id == node && broker.health == Health::Down)
            || (is_metadata
                && before.controllers.iter().any(|it| it.id == node && it.health == Health::Down));
        is_down.then_some(behind(part, Circumstance::StoppedSender(node)))
    })
}

/// The background of one of a beat's main facts that only the cluster's state reveals.
pub(super) fn of_state(part: &Part, is_first: bool, before: &ClusterView, after: &Sim) -> Option<Background> {
    let is_decision =
        matches!(part.kind, Some(Kind::Fence | Kind::Unfence | Kind::Isr | Kind::Leader | Kind::Leaderless));
    if is_decision && part.node.is_some_and(|node| account::is_deposed(after, node)) {
        return Some(behind(part, Circumstance::Doomed(part.fact)));
    }
    match part.note()? {
        Note::RecordsAppended { .. } => stale_append(part, before),
        _ if part.kind == Some(Kind::Ballot) => {
            let has_stepped_down =
                election::leads(part, before) && !election::leads(part, &after.view_in(Detail::Offsets));
            has_stepped_down.then_some(behind(part, Circumstance::SteppedDown(part.fact)))
        }
        Note::PartitionAssigned { group, .. } if is_first => {
            let groups = after.view_in(Detail::Offsets).groups;
            let own = groups.iter().find(|it| it.group == group && it.state == "Stable")?;
            let idle = own.members.iter().filter(|it| it.assigned.is_empty()).filter_map(|it| it.node());
            let idle: NodeList = idle.take(MAX_IDLE_MEMBERS).collect();
            (!idle.is_empty()).then_some(behind(part, Circumstance::IdleMembers(idle)))
        }
        Note::RaftCommitted { partition, to, .. } => {
            let last = account::log_of(after, part.node?, partition)?.record(Offset(to.0.checked_sub(1)?))?;
            last.body.is_no_op().then_some(behind(part, Circumstance::NoOp(part.fact)))
        }
        Note::GroupMemberExpired { member, .. } => {
            account::former_member(after, member).map(|_| behind(part, Circumstance::FormerMember(part.fact)))
        }
        _ => None,
    }
}

/// The background for [`Beat::successor`].
pub(super) fn stale_append(part: &Part, before: &ClusterView) -> Option<Background> {
    let Note::RecordsAppended { partition, epoch, .. } = part.note()? else { return None };
    let row = before.partitions.iter().find(|row| row.partition == partition)?;
    let leader = row.leader?;
    (leader != part.node? && row.leader_epoch > epoch)
        .then_some(behind(part, Circumstance::Successor(leader)))
}

/// The background for [`Beat::reread`]. `earlier` has the notes before the beat, newest first.
pub(super) fn of_reread<'n>(
    read: &Part,
    view: &ClusterView,
    earlier: impl Iterator<Item = &'n NoteLog>,
) -> Option<Background> {
    let Note::RecordsConsumed { partition, from, mut to } = read.note()? else { return None };
    let group_of = |node| view.consumers.iter().find(|it| Some(it.id) == node)?.group;
    let is_same_reader =
        |node| node == read.node || group_of(node).is_some_and(|it| Some(it) == group_of(read.node));
    let mut repeated: Option<Range<Offset>> = None;
    for log in earlier {
        match log.note {
            Note::RecordsConsumed { partition: own, from: start, to: end }
                if own == partition && is_same_reader(log.node) =>
            {
                if repeated.as_ref().is_some_and(|later| end < later.start) {
                    break;
                }
                repeated.get_or_insert(start..end).start = start;
                if start <= from {
                    break;
                }
            }
            // A leader that lacks these offsets gives them to other records.
            Note::BecameLeader { partition: own, epoch_start, .. } if own == partition => {
                to = to.min(epoch_start)
            }
            _ => {}
        }
    }
    let repeated = repeated?;
    let from = from.max(repeated.start);
    let to = to.min(repeated.end);
    (from < to).then_some(behind(read, Circumstance::Reread(partition, from, to)))
}

/// The background of a beat. `before` is the cluster at its start, and `earlier` has the latest notes before its first
/// fact, newest first.
pub(super) fn of(beat: &Beat, before: &ClusterView, earlier: &[NoteLog]) -> Vec<Background> {
    let mut found = Vec::new();
    for part in &beat.parts {
        match part.kind {
            Some(Kind::Ballot) => found.extend(election::of_ballot(beat, part, before, earlier)),
            Some(Kind::PreVote | Kind::Candidate) => {
                found.extend(election::of_candidacy(part, before, earlier))
            }
            Some(Kind::Activate) => found.extend(election::of_activation(part, earlier)),
            Some(Kind::Truncate) => found.extend(of_truncation(part, earlier)),
            _ => {}
        }
    }
    found.extend(election::of_turnout(beat, before, &found));
    found
}

const fn behind(part: &Part, circumstance: Circumstance) -> Background {
    Background { at: part.at, circumstance }
}

fn of_truncation(truncation: &Part, earlier: &[NoteLog]) -> Option<Background> {
    truncation.via.filter(|via| via.is(Api::Fetch))?;
    let own = (truncation.partition()?, truncation.node?);
    earlier.iter().find_map(|log| match log.note {
        Note::LogDiverged { partition, follower, epoch, end, .. } if (partition, follower) == own => {
            Some(behind(truncation, Circumstance::Divergence(partition, epoch, end)))
        }
        _ => None,
    })
}
