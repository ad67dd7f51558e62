//! Invariants for metadata quorum elections.
//!
//! K1 ElectionSafety: an epoch has at most one leader. Source: Raft.
//! K2 BeliefAgreement: no two nodes in the same epoch disagree about the leader. Source: pull-raft.tla.
//! K3 VoteOnce: a voter casts at most one vote per epoch, even across restarts. A voter is identified by its id and its
//! disk. Source: Raft, KIP-595, KIP-853.
//! K17 NoLeadAfterRestart: a restarted leader does not resume leadership in the same epoch. Source: KIP-595 (Resigned).
//! L5 EpochOwner: all entries of an epoch were first written by its leader. Source: raft.tla.
//! L6 StoredEpochMonotone: the stored epoch never decreases. Source: RaftEventSimulationTest.

use super::findings::{Findings, Subject};
use super::logs::LogDelta;
use super::seen::quorum::{QuorumStep, RoleKind};
use super::table::InvariantId;
use alloc::vec::Vec;
use kraftscope_protocol::id::{Incarnation, LeaderEpoch, NodeId, ReplicaKey};
use kraftscope_protocol::note::Note;

/// The leader of an epoch and its incarnation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct EpochLeader {
    epoch: LeaderEpoch,
    leader: ReplicaKey,
    incarnation: Incarnation,
}

/// The last vote of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Vote {
    voter: ReplicaKey,
    epoch: LeaderEpoch,
    candidate: NodeId,
}

/// The outcomes of all elections, ordered by epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections {
    epoch_leaders: Vec<EpochLeader>,
    named: Vec<(LeaderEpoch, NodeId)>,
    votes: Vec<Vote>,
}

impl Elections {
    /// Whether no later epoch has had a leader.
    pub(super) fn is_newest(&self, epoch: LeaderEpoch) -> bool {
        self.epoch_leaders.last().is_none_or(|term| term.epoch <= epoch)
    }

    pub(super) fn check(&mut self, look: &QuorumStep<'_>, findings: &mut Findings) {
        let before = &look.before;
        let now = &look.now;
        if before.election == now.election && before.role == now.role && look.notes.is_empty() {
            return;
        }
        findings.check(InvariantId::L6, now.epoch() >= before.epoch(), look.subject());
        if let Some(leader) = now.election.leader
            && before.election != now.election
        {
            self.name_leader(now.epoch(), leader, look.subject(), findings);
        }
        if look.became_leader() {
            self.record_leader(look, findings);
        }
        self.count_votes(look, findings);
    }

    fn name_leader(&mut self, epoch: LeaderEpoch, leader: NodeId, subject: Subject, findings: &mut Findings) {
        match self.named.binary_search_by_key(&epoch, |&(epoch, _)| epoch) {
            Ok(place) => findings.check(InvariantId::K2, self.named[place].1 == leader, subject),
            Err(place) => self.named.insert(place, (epoch, leader)),
        }
    }

    fn record_leader(&mut self, look: &QuorumStep<'_>, findings: &mut Findings) {
        let term =
            EpochLeader { epoch: look.now.epoch(), leader: look.key, incarnation: look.now.incarnation };
        match self.epoch_leaders.binary_search_by_key(&term.epoch, |term| term.epoch) {
            Ok(place) => {
                let known = self.epoch_leaders[place];
                findings.check(InvariantId::K1, known.leader == term.leader, look.subject());
                let new_life = known.leader == term.leader && known.incarnation != term.incarnation;
                findings.check(InvariantId::K17, !new_life, look.subject());
            }
            Err(place) => {
                self.epoch_leaders.insert(place, term);
                findings.check(InvariantId::K1, true, look.subject());
                findings.check(InvariantId::K17, true, look.subject());
            }
        }
    }

    /// Counts granted votes and a candidate's vote for itself.
    fn count_votes(&mut self, look: &QuorumStep<'_>, findings: &mut Findings) {
        for note in look.notes {
            let (epoch, candidate) = match *note {
                Note::VoteGranted { candidate, epoch, pre_vote: false } => (epoch, candidate),
                Note::BecameCandidate { epoch } => (epoch, look.key.id),
                _ => continue,
            };
            let vote = Vote { voter: look.key, epoch, candidate };
            let Some(last) = self.votes.iter_mut().find(|last| last.voter == look.key) else {
                self.votes.push(vote);
                continue;
            };
            let once = epoch > last.epoch || (epoch == last.epoch && candidate == last.candidate);
            findings.check(InvariantId::K3, once, look.subject());
            *last = vote;
        }
    }

    /// Checks L5 for new entries in the metadata log: a leader writes in its own epoch, and all other replicas copy
    /// entries written by a leader of that epoch.
    pub(super) fn check_owners(&self, look: &QuorumStep<'_>, growth: LogDelta, findings: &mut Findings) {
        let leads = look.now.role == RoleKind::Leader && !growth.cut;
        let mut last = None;
        for (offset, entry) in look.disk.log.iter(growth.from, growth.to) {
            if last == Some(entry.epoch) {
                continue;
            }
            last = Some(entry.epoch);
            let owned = if leads && !look.became_leader() {
                entry.epoch == look.now.epoch()
            } else {
                self.epoch_leaders.binary_search_by_key(&entry.epoch, |term| term.epoch).is_ok()
            };
            findings.check(InvariantId::L5, owned, look.subject().at(offset));
        }
    }
}
