//! What a beat's facts do not say, but its caption needs: the state of a vote, where two logs diverge, whether
//! the sender of a message is still running, whether a leader or a member has been replaced, and what is in the way
//! of writes or reads.
//!
//! The background is kept in parts that have neither a kind nor a process, so [`Beat::main`] and [`Beat::notes`] skip
//! it. Only this module writes and reads them.

use super::{Beat, Countdown, Fact, Kind, Obstacle, Part, Position, Timeout};
use crate::account;
use crate::history::NoteLog;
use crate::sim::Sim;
use crate::view::{ClusterView, Health, QuorumRole, RaftRoleView};
use crate::world::step::Delivered;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::wire::{Api, ErrorCode};

/// The state of a vote or a pre-vote once the answers in a beat have arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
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

impl Beat {
    /// The count of the vote that `ballot`, one of the beat's parts, belongs to. `None` for a late ballot, and for the
    /// pre-vote of a partition's Raft group, which does not report who says yes.
    pub fn tally(&self, ballot: &Part) -> Option<Tally> {
        let voters = self.background(ballot).find_map(|part| match part.note()? {
            Note::VotersCommitted { voters, .. } => Some(voters),
            _ => None,
        })?;
        let granted = self.background(ballot).filter_map(|part| Some(part.via?.from)).collect();
        Some(Tally { voters, granted })
    }

    /// Whether `ballot`, one of the beat's parts, answers a request whose sender has stopped counting the answers.
    pub fn is_late(&self, ballot: &Part) -> bool {
        self.is_flagged(ballot)
    }

    /// The epoch that the leader named before `truncation`, one of the beat's parts, and its end in the leader's log.
    /// `None` unless the follower learned of it from a Fetch response.
    pub fn divergence(&self, truncation: &Part) -> Option<(LeaderEpoch, Offset)> {
        self.background(truncation).find_map(|part| match part.note()? {
            Note::LogDiverged { partition, epoch, end, .. } if truncation.partition() == Some(partition) => {
                Some((epoch, end))
            }
            _ => None,
        })
    }

    /// The server that went down while its message in this beat was on its way.
    #[doc(hidden)]
    pub fn stopped_sender(&self) -> Option<NodeId> {
        self.main().find_map(|main| {
            self.background(main).find_map(|part| match part.note()? {
                Note::Crashed { node, .. } => Some(node),
                _ => None,
            })
        })
    }

    /// The leader that has replaced the broker that appends in this beat.
    #[doc(hidden)]
    pub fn successor(&self) -> Option<NodeId> {
        self.background(self.main().next()?).find_map(|part| match part.note()? {
            Note::BecameFollower { leader, .. } => leader,
            _ => None,
        })
    }

    /// The read of this beat that repeats an earlier one of the same consumer or group, and the offsets that they share.
    #[doc(hidden)]
    pub fn reread(&self) -> Option<(&Part, Range<Offset>)> {
        self.main().find_map(|read| {
            self.background(read).find_map(|part| match part.note()? {
                Note::RecordsConsumed { partition, from, to } if read.partition() == Some(partition) => {
                    Some((read, from..to))
                }
                _ => None,
            })
        })
    }

    /// Whether the last record that the beat commits is the empty one with which a Raft leader starts its epoch.
    #[doc(hidden)]
    pub fn commits_no_op(&self) -> bool {
        self.kind == Kind::Commit && self.main().last().is_some_and(|commit| self.is_flagged(commit))
    }

    /// Whether the members that time out in the beat are only earlier memberships of running consumers.
    #[doc(hidden)]
    pub fn removes_former_members(&self) -> bool {
        self.kind == Kind::Leave && self.main().all(|removal| self.is_flagged(removal))
    }

    /// Whether the silent member of a wait is only the earlier membership of a running consumer.
    #[doc(hidden)]
    pub fn awaits_former_member(&self) -> bool {
        self.kind == Kind::Wait && !self.parts.is_empty()
    }

    /// What is in the way of the subject's writes or reads during an idle beat.
    pub fn obstacle(&self) -> Option<Obstacle> {
        let (Kind::Idle, [request]) = (self.kind, &self.parts[..]) else { return None };
        let Delivered { api: state, request: is_of_writes, .. } = request.via?;
        Some(Obstacle {
            partition: request.partition()?,
            is_of_writes,
            state,
            is_constant: request.at >= self.to,
        })
    }

    /// A copy of a fact in its background flags the special case of its kind.
    fn is_flagged(&self, main: &Part) -> bool {
        self.background(main).any(|part| part.fact == main.fact && part.via.is_none())
    }

    fn background(&self, of: &Part) -> impl Iterator<Item = &Part> {
        let at = of.at;
        self.parts.iter().filter(move |part| part.kind.is_none() && part.node.is_none() && part.at == at)
    }
}

/// The background for [`Beat::obstacle`]: a failed request that is named after the state. It is at the beat's end if
/// the obstacle is constant.
pub(super) fn of_obstacle(obstacle: Obstacle, start: Position, end: Position) -> Part {
    let Obstacle { partition, is_of_writes, state, is_constant } = obstacle;
    let failure = Note::ProduceFailed { partition, error: ErrorCode::RequestTimedOut, first: 0, count: 0 };
    Part {
        kind: None,
        at: if is_constant { end } else { start },
        node: None,
        fact: Fact::Note(failure),
        via: Some(Delivered { from: NodeId::default(), api: state, request: is_of_writes }),
    }
}

/// The background for [`Beat::awaits_former_member`]: the expiry that is due. `before` is the cluster at the beat's start.
pub(super) fn of_former_member(timer: Countdown, before: &ClusterView, at: Position) -> Option<Part> {
    if !matches!(timer.timeout, Timeout::MemberSession | Timeout::ConsumerSession) {
        return None;
    }
    let consumer = before.consumers.iter().find(|it| it.id == timer.node && it.health == Health::Up)?;
    let current = consumer.membership.as_ref().map(|own| own.member);
    let group = before.groups.iter().find(|it| Some(it.group) == consumer.group)?;
    let former =
        group.members.iter().find(|it| it.node() == Some(timer.node) && Some(it.member) != current)?;
    let fact = Fact::Note(Note::GroupMemberExpired { group: group.group, member: former.member });
    Some(Part { kind: None, at, node: None, fact, via: None })
}

/// The background for [`Beat::stopped_sender`].
pub(super) fn stopped_sender(beat: &Beat, before: &ClusterView) -> Option<Part> {
    let is_metadata = matches!(beat.kind, Kind::LogFetch | Kind::Push | Kind::CacheUpdate);
    if !is_metadata && !matches!(beat.kind, Kind::Read | Kind::Acknowledge | Kind::Commit | Kind::Replicate) {
        return None;
    }
    beat.main().find_map(|part| {
        let node = part.via?.from;
        let is_down = before.brokers.iter().any(|broker| broker.id == node && broker.health == Health::Down)
            || (is_metadata
                && before.controllers.iter().any(|it| it.id == node && it.health == Health::Down));
        let fact = Fact::Note(Note::Crashed { node, lost: 0 });
        is_down.then_some(Part { kind: None, at: part.at, node: None, fact, via: None })
    })
}

/// The background of one of a beat's main facts that only the cluster's state reveals.
pub(super) fn of_state(part: &Part, before: &ClusterView, after: &Sim) -> Option<Part> {
    let note = part.note()?;
    let is_special = match note {
        Note::RecordsAppended { .. } => return stale_append(part, before),
        Note::RaftCommitted { partition, to, .. } => account::log_of(after, part.node?, partition)?
            .record(Offset(to.0.checked_sub(1)?))?
            .body
            .is_no_op(),
        Note::GroupMemberExpired { member, .. } => account::former_member(after, member).is_some(),
        _ => false,
    };
    is_special.then(|| behind(part, note))
}

/// The background for [`Beat::successor`]: what the broker has yet to learn.
pub(super) fn stale_append(part: &Part, before: &ClusterView) -> Option<Part> {
    let Note::RecordsAppended { partition, epoch, base, .. } = part.note()? else { return None };
    let row = before.partitions.iter().find(|row| row.partition == partition)?;
    let news = Note::BecameFollower { partition, epoch: row.leader_epoch, leader: row.leader, leo: base };
    (row.leader? != part.node? && row.leader_epoch > epoch).then(|| behind(part, news))
}

/// The background for [`Beat::reread`]. `earlier` has the notes before the beat, newest first.
pub(super) fn of_reread<'n>(
    read: &Part,
    view: &ClusterView,
    earlier: impl Iterator<Item = &'n NoteLog>,
) -> Option<Part> {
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
    (from < to).then(|| behind(read, Note::RecordsConsumed { partition, from, to }))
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
pub(super) fn of(beat: &Beat, before: &ClusterView, earlier: &[NoteLog]) -> Vec<Part> {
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

/// A note in the background of `part`.
const fn behind(part: &Part, note: Note) -> Part {
    Part { kind: None, at: part.at, node: None, fact: Fact::Note(note), via: None }
}

fn of_truncation(truncation: &Part, earlier: &[NoteLog]) -> Option<Part> {
    truncation.via.filter(|via| via.is(Api::Fetch))?;
    let own = (truncation.partition()?, truncation.node?);
    let answer = earlier.iter().find(|log| match log.note {
        Note::LogDiverged { partition, follower, .. } => (partition, follower) == own,
        _ => false,
    })?;
    Some(behind(truncation, answer.note))
}

/// A copy of the ballot if it is late. Otherwise the voters, and a response from each one that has said yes.
fn of_ballot(beat: &Beat, ballot: &Part, before: &ClusterView, earlier: &[NoteLog]) -> Vec<Part> {
    let Some(note) = ballot.note() else { return Vec::new() };
    let Some(round) = Round::answered_by(note) else { return Vec::new() };
    let mut started = beat.notes().filter_map(|(node, note)| Round::started_by(node, note));
    let started = started
        .find(|election| election.candidate == round.candidate && election.partition == round.partition);
    let current = started.map(|election| (election, NodeList::EMPTY)).or_else(|| round.current(before));
    let counted = match current {
        Some((current, counted)) if current == round => counted,
        Some(_) if matches!(note, Note::RaftVoteRefused { .. }) => return Vec::new(),
        _ => return Vec::from([behind(ballot, note)]),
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
    let Round { candidate, epoch, pre_vote, .. } = round;
    let voters = round.voters(before);
    let mut found = Vec::from([behind(ballot, Note::VotersCommitted { voters, epoch })]);
    for from in voters.iter() {
        if from == candidate || counted.contains(from) || notes.iter().any(|(voter, _)| *voter == from) {
            let via = Some(Delivered { from, api: Api::Vote.name(), request: false });
            found.push(Part { via, ..behind(ballot, Note::VoteGranted { candidate, epoch, pre_vote }) });
        }
    }
    found
}
