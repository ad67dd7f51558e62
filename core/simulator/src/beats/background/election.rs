//! The background of an election: why a voter stands, how its vote is going, and what its first commit includes.

use super::{Background, Circumstance, behind};
use crate::beats::{Beat, Countdown, Kind, Part, Position, Timeout};
use crate::history::NoteLog;
use crate::view::{ClusterView, Health, QuorumRole, RaftRoleView};
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, Offset, TopicPartition};
use kraftscope_protocol::note::Note;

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

impl Beat {
    /// Whether every running voter has given its vote to one of the beat's candidates.
    pub fn has_all_votes(&self) -> bool {
        self.background.iter().any(|it| it.circumstance == Circumstance::AllVotes)
    }

    /// Whether the voters that stand in this beat do so because their leader has resigned, not because of a silence.
    pub fn is_handover(&self) -> bool {
        self.kind == Kind::PreVote && self.main().all(|part| self.has(part, Circumstance::Handover))
    }

    /// Whether the voters that stand in this beat were candidates in a round that has failed.
    pub fn is_second_attempt(&self) -> bool {
        matches!(self.kind, Kind::PreVote | Kind::Candidate)
            && self.main().all(|part| self.has(part, Circumstance::SecondAttempt))
    }

    /// Whether the voters wait for their election timers after an epoch with several candidates.
    pub fn breaks_tie(&self) -> bool {
        self.kind == Kind::Wait && self.background.iter().any(|it| it.circumstance == Circumstance::Tie)
    }

    /// The metadata records of earlier epochs that only the new active controller's first record has committed.
    pub fn inherited_offsets(&self) -> Option<Range<Offset>> {
        self.around(self.main().next()?).find_map(|circumstance| match circumstance {
            Circumstance::Inherited(from, to) => Some(from..to),
            _ => None,
        })
    }
}

/// Whether the voter that casts this ballot is the leader of its group in `view`.
pub(super) fn leads(ballot: &Part, view: &ClusterView) -> bool {
    let Some(partition) = ballot.partition() else {
        return view.controllers.iter().any(|it| Some(it.id) == ballot.node && it.role == QuorumRole::Leader);
    };
    let mut copies =
        view.partitions.iter().filter(|row| row.partition == partition).flat_map(|row| &row.copies);
    copies.any(|it| {
        Some(it.broker) == ballot.node
            && it.raft.as_ref().is_some_and(|raft| raft.role == RaftRoleView::Leader)
    })
}

/// The background of the start of a round. `earlier` has the notes before it, newest first.
pub(super) fn of_candidacy(part: &Part, before: &ClusterView, earlier: &[NoteLog]) -> Option<Background> {
    let round = Round::started_by(part.node?, part.note()?)?;
    if round.current(before).is_some_and(|(earlier, _)| !earlier.pre_vote) {
        return Some(behind(part, Circumstance::SecondAttempt(part.fact)));
    }
    let mut own = earlier.iter().filter(|log| log.node == part.node && log.event <= part.at.event);
    let trigger = own.find(|log| {
        matches!(
            log.note,
            Note::SuccessorChosen { .. } | Note::BecameProspective { .. } | Note::BecameQuorumFollower { .. }
        )
    })?;
    matches!(trigger.note, Note::SuccessorChosen { .. })
        .then_some(behind(part, Circumstance::Handover(part.fact)))
}

/// The background for [`Beat::inherited_offsets`].
pub(super) fn of_activation(part: &Part, earlier: &[NoteLog]) -> Option<Background> {
    let Note::ControllerActivated { epoch, .. } = part.note()? else { return None };
    let start = earlier.iter().find_map(|log| match log.note {
        Note::BecameQuorumLeader { epoch: own, epoch_start, .. } if own == epoch => Some(epoch_start),
        _ => None,
    })?;
    let commits = earlier.iter().filter_map(|log| match log.note {
        Note::MetadataCommitted { epoch: own, to, .. } if own < epoch => Some(to),
        _ => None,
    });
    let committed = commits.max()?;
    (committed < start).then_some(behind(part, Circumstance::Inherited(committed, start)))
}

/// The background for [`Beat::has_all_votes`]. `tallies` is that of the beat's ballots.
pub(super) fn of_turnout(beat: &Beat, before: &ClusterView, tallies: &[Background]) -> Option<Background> {
    let tallies = tallies.iter().filter_map(|it| match it.circumstance {
        Circumstance::Tally(_, tally) => Some(tally),
        _ => None,
    });
    let servers = before.controllers.iter().map(|it| (it.id, it.health));
    let mut servers = servers.chain(before.brokers.iter().map(|it| (it.id, it.health)));
    let voters = tallies.clone().next()?.voters;
    let has_voted = |voter| tallies.clone().any(|tally| tally.granted.contains(voter));
    servers
        .all(|(node, health)| health != Health::Up || !voters.contains(node) || has_voted(node))
        .then_some(Background { at: beat.to, circumstance: Circumstance::AllVotes })
}

/// The background for [`Beat::breaks_tie`]. `partition` is that of a replica's timer.
pub(super) fn of_tie(
    timer: Countdown,
    partition: Option<TopicPartition>,
    before: &ClusterView,
    at: Position,
) -> Option<Background> {
    let partition = match timer.timeout {
        Timeout::Election => None,
        Timeout::RaftElection => Some(partition?),
        _ => return None,
    };
    let own = Round { partition, candidate: timer.node, epoch: LeaderEpoch::default(), pre_vote: false };
    let epoch_of = |candidate| {
        let (round, _) = Round { candidate, ..own }.current(before)?;
        (!round.pre_vote).then_some(round.epoch)
    };
    let epochs = Vec::from_iter(own.voters(before).iter().filter_map(epoch_of));
    let rivals = epochs.iter().filter(|epoch| Some(*epoch) == epochs.iter().max()).count();
    (rivals > 1).then_some(Background { at, circumstance: Circumstance::Tie })
}

/// That the ballot is late, or else the state of its vote.
pub(super) fn of_ballot(
    beat: &Beat,
    ballot: &Part,
    before: &ClusterView,
    earlier: &[NoteLog],
) -> Option<Background> {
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
