//! What a beat's facts do not say, but its caption needs: the state of a vote, where two logs diverge, whether
//! the sender of a message is still running, whether a leader or a member has been replaced, and what is in the way
//! of writes or reads.

use super::{Beat, Countdown, Fact, Kind, Obstacle, Part, Position, Timeout};
use crate::account;
use crate::history::NoteLog;
use crate::sim::Sim;
use crate::view::{ClusterView, Health, QuorumRole, RaftRoleView};
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::wire::Api;

/// The state of a vote or a pre-vote once the answers in a beat have arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tally {
    /// All voters.
    pub voters: NodeList,
    /// The voters that have said yes and can reach the candidate, including the candidate itself.
    pub granted: NodeList,
}

impl Tally {
    /// The size of a majority.
    pub fn needed(&self) -> u32 {
        self.voters.len() / 2 + 1
    }

    /// Whether the candidate has a majority.
    pub fn is_won(&self) -> bool {
        self.granted.len() >= self.needed()
    }
}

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

/// The background for [`Beat::awaits_former_member`]. `before` is the cluster at the beat's start.
pub(super) fn of_former_member(timer: Countdown, before: &ClusterView, at: Position) -> Option<Background> {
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
pub(super) fn of_state(part: &Part, before: &ClusterView, after: &Sim) -> Option<Background> {
    match part.note()? {
        Note::RecordsAppended { .. } => stale_append(part, before),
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

/// One attempt by one voter to collect a majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Round {
    /// `None` in the controller quorum.
    partition: Option<TopicPartition>,
    candidate: NodeId,
    epoch: LeaderEpoch,
    pre_vote: bool,
}

impl Round {
    /// The round that a ballot belongs to. A Raft group's refusal does not say whether it is of a pre-vote.
    const fn answered_by(note: Note) -> Option<Round> {
        match note {
            Note::VoteGranted { candidate, epoch, pre_vote }
            | Note::VoteRefused { candidate, epoch, pre_vote, .. } => {
                Some(Round { partition: None, candidate, epoch, pre_vote })
            }
            Note::RaftVoteGranted { partition, candidate, epoch }
            | Note::RaftVoteRefused { partition, candidate, epoch, .. } => {
                Some(Round { partition: Some(partition), candidate, epoch, pre_vote: false })
            }
            _ => None,
        }
    }

    /// The round that this note of `candidate` starts.
    const fn started_by(candidate: NodeId, note: Note) -> Option<Round> {
        match note {
            Note::BecameProspective { epoch } => {
                Some(Round { partition: None, candidate, epoch, pre_vote: true })
            }
            Note::BecameCandidate { epoch } => {
                Some(Round { partition: None, candidate, epoch, pre_vote: false })
            }
            Note::RaftElectionStarted { partition, epoch, pre_vote } => {
                Some(Round { partition: Some(partition), candidate, epoch, pre_vote })
            }
            _ => None,
        }
    }

    /// The round that the same candidate is holding in `view`, and the votes that it has counted.
    fn current(self, view: &ClusterView) -> Option<(Round, NodeList)> {
        let Some(partition) = self.partition else {
            let own = view
                .controllers
                .iter()
                .find(|controller| controller.id == self.candidate && controller.health != Health::Down)?;
            let pre_vote = own.role == QuorumRole::Prospective;
            let is_asking = pre_vote || own.role == QuorumRole::Candidate;
            return is_asking.then_some((Round { epoch: own.epoch, pre_vote, ..self }, own.granted));
        };
        let row = view.partitions.iter().find(|row| row.partition == partition)?;
        let own = row.copies.iter().find(|copy| copy.broker == self.candidate)?.raft.as_ref()?;
        let pre_vote = own.role == RaftRoleView::Prospective;
        let is_asking = pre_vote || own.role == RaftRoleView::Candidate;
        is_asking.then_some((Round { epoch: own.epoch, pre_vote, ..self }, own.votes))
    }

    fn voters(self, view: &ClusterView) -> NodeList {
        match view.partitions.iter().find(|row| Some(row.partition) == self.partition) {
            Some(row) => row.replicas,
            None => view
                .controllers
                .iter()
                .filter(|controller| controller.voter)
                .map(|controller| controller.id)
                .collect(),
        }
    }
}

/// The background of a beat. `before` is the cluster at its start, and `earlier` has the latest notes before its first
/// fact, newest first.
pub(super) fn of(beat: &Beat, before: &ClusterView, earlier: &[NoteLog]) -> Vec<Background> {
    let mut found = Vec::new();
    for part in &beat.parts {
        match part.kind {
            Some(Kind::Ballot) => found.extend(of_ballot(beat, part, before, earlier)),
            Some(Kind::Truncate) => found.extend(of_truncation(part, earlier)),
            _ => {}
        }
    }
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

/// That the ballot is late, or else the state of its vote.
fn of_ballot(beat: &Beat, ballot: &Part, before: &ClusterView, earlier: &[NoteLog]) -> Option<Background> {
    let note = ballot.note()?;
    let round = Round::answered_by(note)?;
    let mut started = beat.notes().filter_map(|(node, note)| Round::started_by(node, note));
    let started = started
        .find(|election| election.candidate == round.candidate && election.partition == round.partition);
    let current = started.map(|election| (election, NodeList::EMPTY)).or_else(|| round.current(before));
    let counted = match current {
        Some((current, counted)) if current == round => counted,
        Some(_) if matches!(note, Note::RaftVoteRefused { .. }) => return None,
        _ => return Some(behind(ballot, Circumstance::Late(ballot.fact))),
    };
    let mut notes: Vec<(NodeId, Note)> = beat.notes().collect();
    if started.is_none() {
        // These answers may still be on their way.
        let all = earlier.iter().filter_map(|log| Some((log.node?, log.note)));
        notes.extend(all.take_while(|&(node, note)| Round::started_by(node, note) != Some(round)));
    }
    notes.retain(|&(voter, note)| {
        let is_yes = matches!(note, Note::VoteGranted { .. } | Note::RaftVoteGranted { .. });
        let is_cut =
            before.links.iter().any(|link| link.cut && link.from == voter && link.to == round.candidate);
        is_yes && !is_cut && Round::answered_by(note) == Some(round)
    });
    let voters = round.voters(before);
    let has_granted = |&voter: &NodeId| {
        voter == round.candidate || counted.contains(voter) || notes.iter().any(|(node, _)| *node == voter)
    };
    let tally = Tally { voters, granted: voters.iter().filter(has_granted).collect() };
    Some(behind(ballot, Circumstance::Tally(ballot.fact, tally)))
}
