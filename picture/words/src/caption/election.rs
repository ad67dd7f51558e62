//! Chooses the text for a step of an election.

use super::{Draft, distinct};
use crate::keys::Key;
use crate::{t, tr};
use kraftscope_core::beats::{Beat, Kind, Part, Tally};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::{Note, VoteRefusal};
use kraftscope_core::wire::Api;

impl Draft<'_> {
    pub(super) fn election(&mut self, note: Note) -> Option<&'static str> {
        let after_pre_vote = self
            .beat
            .main()
            .next()
            .and_then(|part| part.via)
            .is_some_and(|via| !via.request && (via.is(Api::Vote) || via.is(Api::RequestVote)));
        let several = distinct(self.beat.main().filter_map(|part| part.node)).len() > 1;
        let key = match note {
            Note::BecameProspective { .. } | Note::RaftElectionStarted { pre_vote: true, .. } => {
                self.pre_vote()
            }
            Note::BecameCandidate { .. } | Note::RaftElectionStarted { .. } if several => "candidate.several",
            Note::BecameCandidate { .. } | Note::RaftElectionStarted { .. } if after_pre_vote => "candidate",
            Note::BecameCandidate { .. } | Note::RaftElectionStarted { .. }
                if self.beat.is_second_attempt() =>
            {
                "candidate.again"
            }
            Note::BecameCandidate { .. } | Note::RaftElectionStarted { .. } => "candidate.timeout",
            Note::VoteGranted { .. }
            | Note::VoteRefused { .. }
            | Note::RaftVoteGranted { .. }
            | Note::RaftVoteRefused { .. } => return self.ballots(),
            Note::BecameQuorumLeader { .. }
            | Note::RaftLeaderElected { .. }
            | Note::EnsembleLeaderElected { .. } => "elected",
            Note::BecameQuorumFollower { .. } | Note::BecameFollower { leader: Some(_), .. } => {
                return self.follow();
            }
            Note::ControllerActivated { .. } if let Some(offsets) = self.beat.inherited_offsets() => {
                self.args.push(("offsets", self.words.offsets(offsets.start, offsets.end)));
                "activate.inherited"
            }
            Note::ControllerActivated { .. } => "activate",
            Note::ControllerContextLoaded { .. } => "activate.loaded",
            Note::BecameResigned { .. } => "resign",
            Note::RaftLeaderResigned { .. } => "resign.plain",
            Note::ControllerResigned { .. } => "resign.controller",
            _ if self.beat.kind == Kind::Race => self.race(),
            _ => return None,
        };
        self.actors();
        Some(key)
    }

    /// A broker that starts also tries to create `/controller`, long after the race was won.
    fn race(&mut self) -> &'static str {
        let winner = self.find(|node, note| match note {
            Note::ControllerElected { .. } => Some(node),
            Note::ControllerElectionLost { controller } => Some(controller),
            _ => None,
        });
        let Some(winner) = winner else { return "race.open" };
        self.node("winner", winner);
        let is_new = |(_, note)| matches!(note, Note::ControllerElected { .. });
        if self.beat.notes().any(is_new) { "race" } else { "race.lost" }
    }

    /// A voter whose pre-vote fails returns to its last leader, which may be long gone.
    fn follow(&mut self) -> Option<&'static str> {
        let beat = self.beat;
        let gives_up = |part: &Part| {
            let mut notes = beat.parts.iter().filter(|other| other.at == part.at).filter_map(Part::note);
            notes.any(|note| matches!(note, Note::ElectionLost { .. } | Note::ElectionTimedOut { .. }))
        };
        let followed = |part: &Part| match part.note()? {
            Note::BecameQuorumFollower { leader, epoch }
            | Note::BecameFollower { leader: Some(leader), epoch, .. } => Some((leader, epoch)),
            _ => None,
        };
        // When a link heals, a voter can hear from several successive leaders in one beat.
        let first = beat.main().next()?;
        let last = beat.main().filter(|part| part.node == first.node).last()?;
        let (leader, epoch) = followed(last)?;
        let has_given_up = gives_up(last);
        self.node("leader", leader);
        self.set("epoch", &epoch.0);
        let moves_on = |(node, note)| match note {
            Note::BecameUnattached { epoch: later, .. }
            | Note::RaftVoteGranted { epoch: later, .. }
            | Note::RaftVoteRefused { epoch: later, .. } => Some(node) == last.node && later > epoch,
            _ => false,
        };
        if !has_given_up && beat.notes().any(moves_on) {
            self.who(last.node);
            return Some("follow.briefly");
        }
        let alike =
            beat.main().filter(|part| gives_up(part) == has_given_up && followed(part) == followed(last));
        let exits = |node: &NodeId| beat.notes().any(|(other, note)| other == *node && note == Note::Stopped);
        if let Some(node) = alike.clone().filter_map(|part| part.node).find(exits) {
            self.node("node", node);
            return Some("follow.exit");
        }
        self.who(alike.filter_map(|part| part.node));
        let is_announced = last.via.is_some_and(|via| via.request && via.is(Api::BeginQuorumEpoch));
        Some(match (has_given_up, is_announced) {
            (true, _) => "follow.gave-up",
            (false, true) => "follow.announced",
            (false, false) => "follow",
        })
    }

    /// The answers in the beat that are late, or else those that are not. Each comes with the count of its vote.
    fn answers(&self, is_late: bool) -> Vec<(Ballot, Option<Tally>)> {
        let parts =
            self.beat.parts.iter().filter(|part| part.kind.is_some() && self.beat.is_late(part) == is_late);
        parts.filter_map(|part| Some((Ballot::of(part)?, self.beat.tally(part)))).collect()
    }

    /// Describes the pre-vote request, and its outcome if only one voter asks.
    fn pre_vote(&mut self) -> &'static str {
        let asking = distinct(self.beat.main().filter_map(|part| part.node));
        let cause = match () {
            () if self.beat.is_handover() => "beat.cause.successor",
            () if self.beat.is_second_attempt() => "beat.cause.again",
            () => "beat.cause.timeout",
        };
        self.args.push(("cause", t(self.words.lang, cause, &[("n", asking.len().to_string())])));
        let mut answers = self.answers(false);
        answers.retain(|(ballot, _)| asking.contains(&ballot.candidate));
        let is_lost = |(_, tally): &(Ballot, Option<Tally>)| tally.is_some_and(|it| !it.is_won());
        match answers.first() {
            Some(_) if asking.len() > 1 && answers.iter().all(is_lost) => "pre-vote.several",
            Some(&(ballot, Some(tally))) if asking.len() == 1 => match self.count(ballot, tally) {
                _ if tally.is_won() => "pre-vote.won",
                Some(VoteRefusal::LogBehind) => "pre-vote.behind",
                Some(_) => "pre-vote.refused",
                None => "pre-vote.open",
            },
            Some(_) => "pre-vote",
            None => {
                let is_quorum =
                    self.beat.notes().any(|(_, note)| matches!(note, Note::BecameProspective { .. }));
                if is_quorum && asking.len() == 1 { "pre-vote.unanswered" } else { "pre-vote" }
            }
        }
    }

    /// The outcome of the vote that `ballot` belongs to.
    fn outcome(&mut self, ballot: Ballot, tally: Tally) -> &'static str {
        match self.count(ballot, tally) {
            Some(_) if tally.is_won() && self.voters(ballot, None).is_empty() => "tally.outvoted",
            _ if tally.is_won() && ballot.pre_vote => "tally.pre-vote",
            _ if tally.is_won() => "tally.won",
            Some(VoteRefusal::LogBehind) => "tally.behind",
            Some(_) => "tally.refused",
            None => "tally.open",
        }
    }

    /// Sets the state of the vote that `ballot` belongs to, with `yes` and `y` for the voters that agree in this beat.
    /// Returns its [`Self::refusal`].
    fn count(&mut self, ballot: Ballot, tally: Tally) -> Option<VoteRefusal> {
        self.phase(ballot.pre_vote);
        self.node("candidate", ballot.candidate);
        self.set("granted", &tally.granted.len());
        self.set("needed", &tally.needed());
        let yes = self.voters(ballot, None);
        self.args.extend([("yes", self.words.list(&yes)), ("y", yes.len().to_string())]);
        self.named.extend(yes);
        self.refusal(ballot)
    }

    /// Sets `votes` to the word for the answers.
    fn phase(&mut self, is_pre_vote: bool) {
        self.args
            .push(("votes", tr(self.words.lang, if is_pre_vote { "word.pre-votes" } else { "word.votes" })));
    }

    /// The voters that give this answer in the vote that `ballot` belongs to.
    fn voters(&self, ballot: Ballot, refusal: Option<VoteRefusal>) -> Vec<NodeId> {
        let answers = self.answers(false).into_iter().map(|(answer, _)| answer);
        distinct(answers.filter(|it| it.is_in_round_of(&ballot) && it.refusal == refusal).map(|it| it.voter))
    }

    /// The most telling refusal in the vote that `ballot` belongs to. Sets `reason`, and `no` and `m` for its voters.
    fn refusal(&mut self, ballot: Ballot) -> Option<VoteRefusal> {
        let answers = self.answers(false).into_iter().filter(|(answer, _)| answer.is_in_round_of(&ballot));
        let refusal = answers
            .filter_map(|(answer, _)| answer.refusal)
            .min_by_key(|it| *it != VoteRefusal::LogBehind)?;
        let voters = self.voters(ballot, Some(refusal));
        let count = [("m", voters.len().to_string())];
        let reason = t(self.words.lang, &format!("beat.refusal.{}", refusal.key()), &count);
        self.args.extend(count.into_iter().chain([("no", self.words.list(&voters)), ("reason", reason)]));
        self.named.extend(voters);
        Some(refusal)
    }

    /// The text for answers of one phase and one epoch to several candidates. `best` has the most votes.
    fn contest(&mut self, answers: &[(Ballot, Option<Tally>)], best: Ballot, tally: Tally) -> &'static str {
        let others = || answers.iter().filter(|(ballot, _)| ballot.candidate != best.candidate);
        let has_won = |(_, tally): &(Ballot, Option<Tally>)| tally.is_some_and(|it| it.is_won());
        let rivals = distinct(answers.iter().map(|(ballot, _)| ballot.candidate));
        if !tally.is_won() {
            let equals =
                others().filter(|(_, other)| other.is_some_and(|it| it.granted.len() == tally.granted.len()));
            let equals = Vec::from_iter(equals.map(|(ballot, _)| ballot.candidate));
            let is_tie = !best.pre_vote && self.beat.has_all_votes() && !equals.is_empty();
            self.count(best, tally);
            self.who(if is_tie { [equals, vec![best.candidate]].concat() } else { rivals });
            return if is_tie { "ballot.tie" } else { "ballot.open" };
        }
        if best.pre_vote && others().any(has_won) {
            self.who(answers.iter().filter(|answer| has_won(answer)).map(|(ballot, _)| ballot.candidate));
            return "ballot.mutual";
        }
        self.node("candidate", best.candidate);
        self.phase(best.pre_vote);
        match others().find(|(ballot, _)| ballot.refusal.is_some()) {
            Some(&(refused, _)) if best.pre_vote => {
                self.node("rival", refused.candidate);
                self.refusal(refused);
                "ballot.mixed"
            }
            _ => {
                self.who(others().map(|(ballot, _)| ballot.candidate));
                "ballot.beaten"
            }
        }
    }

    fn ballots(&mut self) -> Option<&'static str> {
        let is_late = self.answers(false).is_empty();
        let mut answers = self.answers(is_late);
        let is_binding = answers.iter().any(|(answer, _)| !answer.pre_vote);
        answers.retain(|(answer, _)| answer.pre_vote != is_binding);
        let ballots = || answers.iter().map(|(ballot, _)| ballot);
        if let Some(ballot) =
            ballots().find(|ballot| is_binding && ballot.refusal.is_none() && ballot.deposes_voter(self.beat))
        {
            self.who([ballot.voter]);
            self.node("candidate", ballot.candidate);
            return Some("ballot.deposed");
        }
        if let Some(ballot) = self.beat.deposed_ballots().filter_map(Ballot::of).max_by_key(|it| it.epoch) {
            self.who([ballot.voter]);
            self.set("epoch", &ballot.epoch);
            return Some("ballot.steps-down");
        }
        let &(shown, tally) =
            answers.iter().rev().max_by_key(|(_, tally)| tally.map(|tally| tally.granted.len()))?;
        let rivals = distinct(ballots().map(|ballot| ballot.candidate));
        // A partition's Raft group reports a refused pre-vote like a refused vote, but without a tally.
        let tallies = answers.iter().filter(|(_, tally)| tally.is_some()).count();
        let is_one_round = ballots().all(|ballot| {
            !is_binding || (ballot.epoch == shown.epoch && ballot.refusal != Some(VoteRefusal::OldEpoch))
        });
        let is_one_phase = tallies == 0 || (tallies == answers.len() && is_one_round);
        if rivals.len() > 1 && !is_late && is_one_phase {
            if let Some(tally) = tally {
                return Some(self.contest(&answers, shown, tally));
            }
            if ballots().all(|ballot| ballot.refusal.is_some()) {
                self.who(rivals);
                self.phase(true);
                return Some("ballot.open");
            }
        }
        self.set("epoch", &shown.epoch);
        if let Some(tally) = tally {
            return Some(self.outcome(shown, tally));
        }
        let alike =
            ballots().filter(|ballot| ballot.candidate == shown.candidate && ballot.refusal == shown.refusal);
        self.who(alike.map(|ballot| ballot.voter));
        self.node("candidate", shown.candidate);
        is_late.then_some("ballot.late")
    }
}

/// A voter's response to a vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ballot {
    /// The voter that responded.
    pub voter: NodeId,
    /// The voter that requested the vote.
    pub candidate: NodeId,
    /// The epoch of the election.
    pub epoch: u32,
    /// Whether the request was a pre-vote.
    pub pre_vote: bool,
    /// Why the vote was rejected; `None` if it was granted.
    pub refusal: Option<VoteRefusal>,
}

impl Ballot {
    /// Whether the voter stops being the active controller in this beat.
    pub fn deposes_voter(&self, beat: &Beat) -> bool {
        beat.notes()
            .any(|(node, note)| node == self.voter && matches!(note, Note::ControllerRenounced { .. }))
    }

    fn is_in_round_of(&self, other: &Ballot) -> bool {
        (self.candidate, self.epoch, self.pre_vote) == (other.candidate, other.epoch, other.pre_vote)
    }

    /// The response that this part of a beat reports.
    pub fn of(part: &Part) -> Option<Ballot> {
        let (candidate, epoch, pre_vote, refusal) = match part.note()? {
            Note::VoteGranted { candidate, epoch, pre_vote } => (candidate, epoch, pre_vote, None),
            Note::VoteRefused { candidate, epoch, pre_vote, reason } => {
                (candidate, epoch, pre_vote, Some(reason))
            }
            Note::RaftVoteGranted { candidate, epoch, .. } => (candidate, epoch, false, None),
            Note::RaftVoteRefused { candidate, epoch, reason, .. } => (candidate, epoch, false, Some(reason)),
            _ => return None,
        };
        Some(Ballot { voter: part.node?, candidate, epoch: epoch.0, pre_vote, refusal })
    }
}
