//! Chooses the text for a step of an election.

use super::{Draft, distinct};
use crate::keys::Key;
use crate::tr;
use kraftscope_core::beats::{Beat, Kind, Part};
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
            Note::BecameCandidate { .. } | Note::RaftElectionStarted { .. } => "candidate.timeout",
            Note::VoteGranted { .. }
            | Note::VoteRefused { .. }
            | Note::RaftVoteGranted { .. }
            | Note::RaftVoteRefused { .. } => return self.ballots(),
            Note::BecameQuorumLeader { .. }
            | Note::RaftLeaderElected { .. }
            | Note::EnsembleLeaderElected { .. } => "elected",
            Note::BecameQuorumFollower { leader, .. } | Note::BecameFollower { leader: Some(leader), .. } => {
                self.node("leader", leader);
                "follow"
            }
            Note::ControllerActivated { .. } => "activate",
            Note::ControllerContextLoaded { .. } => "activate.loaded",
            Note::BecameResigned { .. } => "resign",
            Note::RaftLeaderResigned { .. } | Note::ControllerResigned { .. } => "resign.plain",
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

    /// Describes the pre-vote request, and the responses if they all went to one voter.
    fn pre_vote(&mut self) -> &'static str {
        let asking = distinct(self.beat.main().filter_map(|part| part.node));
        let answers = self.beat.parts.iter().filter_map(Ballot::of);
        let answers: Vec<Ballot> = answers.filter(|it| asking == [it.candidate]).collect();
        let Some(shown) = answers.iter().min_by_key(|it| it.refusal.is_some()) else {
            // A partition's Raft group does not report a granted pre-vote.
            let is_quorum = self.find(|_, note| matches!(note, Note::BecameProspective { .. }).then_some(()));
            return if is_quorum.is_some() && asking.len() == 1 { "pre-vote.unanswered" } else { "pre-vote" };
        };
        let voters = distinct(answers.iter().filter(|it| it.refusal == shown.refusal).map(|it| it.voter));
        self.args.extend([("voters", self.words.list(&voters)), ("m", voters.len().to_string())]);
        self.named.extend(voters);
        self.reason(shown.refusal);
        if shown.refusal.is_some() { "pre-vote.no" } else { "pre-vote.yes" }
    }

    fn reason(&mut self, refusal: Option<VoteRefusal>) {
        let text = |refusal: VoteRefusal| tr(self.words.lang, &format!("beat.refusal.{}", refusal.key()));
        self.args.extend(refusal.map(|refusal| ("reason", text(refusal))));
    }

    fn ballots(&mut self) -> Option<&'static str> {
        let ballots: Vec<Ballot> = self.beat.main().filter_map(Ballot::of).collect();
        let real = ballots.iter().any(|ballot| !ballot.pre_vote);
        let counted = || ballots.iter().filter(|ballot| ballot.pre_vote != real);
        let rivals = distinct(counted().map(|ballot| ballot.candidate));
        let granted = counted().find(|ballot| ballot.refusal.is_none());
        let shown = *granted.or_else(|| counted().next())?;
        let is_mutual = !real && counted().all(|ballot| ballot.refusal.is_none());
        if rivals.len() > 1 && (granted.is_none() || is_mutual) {
            self.who(rivals);
            return Some(match (real, granted) {
                (true, _) => "ballot.tie",
                (false, Some(_)) => "ballot.mutual",
                (false, None) => "ballot.refused-all",
            });
        }
        let alike = counted().filter(|it| (it.candidate, it.refusal) == (shown.candidate, shown.refusal));
        self.who(alike.map(|ballot| ballot.voter));
        self.node("candidate", shown.candidate);
        self.set("epoch", &shown.epoch);
        self.reason(shown.refusal);
        Some(match (shown.refusal, real) {
            (None, true) if shown.deposes_voter(self.beat) => "ballot.deposed",
            (Some(_), _) => "ballot.no",
            (None, true) => "ballot.yes",
            (None, false) => "ballot.would",
        })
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
