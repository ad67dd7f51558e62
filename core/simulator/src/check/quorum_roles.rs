//! Invariants for roles in the metadata quorum.
//!
//! K13 RoleTable: roles change only along the transitions of `QuorumState`, and an observer never becomes a candidate.
//! K14 PreVotePure: a pre-vote in the current epoch changes no stored state, and becoming prospective does not bump the
//! epoch. Source: KIP-996.
//!
//! One step may pass through several roles. Each emits a note, so the notes are checked in sequence and the last must
//! match the replica's current role.

use super::findings::Findings;
use super::seen::quorum::{QuorumStep, RoleKind};
use super::table::InvariantId;
use kraftscope_protocol::id::LeaderEpoch;
use kraftscope_protocol::note::Note;

/// Whether a note is about quorum votes or roles.
pub(super) fn concerns(note: &Note) -> bool {
    matches!(note, Note::VoteGranted { .. } | Note::VoteRefused { pre_vote: true, .. })
        || role_of(note).is_some()
}

pub(super) fn check(look: &QuorumStep<'_>, findings: &mut Findings) {
    let changed = look.before.role != look.now.role;
    if !changed && !look.notes.iter().any(concerns) {
        return;
    }
    let began = !look.before.same_incarnation(&look.now);
    let mut role = if began { RoleKind::Down } else { look.before.role };
    let mut epoch = look.before.epoch();
    for note in look.notes {
        let Some((next, next_epoch)) = role_of(note) else { continue };
        let legal = is_legal(role, next, look) && next_epoch >= epoch;
        findings.check(InvariantId::K13, legal, look.subject());
        if next == RoleKind::Prospective {
            findings.check(InvariantId::K14, next_epoch == epoch, look.subject());
        }
        role = next;
        epoch = next_epoch;
    }
    let reported = look.now.role == RoleKind::Down || role == look.now.role;
    // A removed leader continues to lead, without a vote, until its removal is committed.
    let stands = stands(look.now.role) && (look.now.role != RoleKind::Leader || look.became_leader());
    findings.check(InvariantId::K13, reported && (look.votes || !stands), look.subject());
    check_pre_votes(look, findings);
}

fn check_pre_votes(look: &QuorumStep<'_>, findings: &mut Findings) {
    for note in look.notes {
        let (Note::VoteGranted { epoch, pre_vote: true, .. }
        | Note::VoteRefused { epoch, pre_vote: true, .. }) = *note
        else {
            continue;
        };
        if epoch == look.before.epoch() {
            let pure = look.before.election == look.now.election && look.before.role == look.now.role;
            findings.check(InvariantId::K14, pure, look.subject());
        }
    }
}

fn role_of(note: &Note) -> Option<(RoleKind, LeaderEpoch)> {
    match *note {
        Note::BecameUnattached { epoch } => Some((RoleKind::Unattached, epoch)),
        Note::BecameProspective { epoch } => Some((RoleKind::Prospective, epoch)),
        Note::BecameCandidate { epoch } => Some((RoleKind::Candidate, epoch)),
        Note::BecameQuorumLeader { epoch, .. } => Some((RoleKind::Leader, epoch)),
        Note::BecameQuorumFollower { epoch, .. } => Some((RoleKind::Follower, epoch)),
        Note::BecameResigned { epoch, .. } => Some((RoleKind::Resigned, epoch)),
        _ => None,
    }
}

const fn stands(role: RoleKind) -> bool {
    matches!(role, RoleKind::Prospective | RoleKind::Candidate | RoleKind::Leader)
}

/// Whether `QuorumState` allows the transition. Before PreVote (KIP-996), a timeout leads directly to Candidate.
fn is_legal(from: RoleKind, to: RoleKind, look: &QuorumStep<'_>) -> bool {
    use RoleKind::{Candidate, Down, Follower, Leader, Prospective, Resigned, Unattached};
    let v3_9 = !look.pre_vote;
    match (from, to) {
        (_, Down) => true,
        (Down, Unattached | Follower | Resigned | Candidate) => true,
        (Unattached, Unattached | Follower) => true,
        (Unattached | Follower, Prospective) => !v3_9,
        (Unattached | Follower | Candidate, Candidate) => v3_9,
        (Prospective, Unattached | Follower | Candidate) => !v3_9,
        (Prospective, Prospective) | (Candidate, Prospective) => !v3_9,
        (Candidate, Leader | Unattached | Follower) => true,
        (Follower, Follower | Unattached) => true,
        (Leader, Resigned | Unattached | Follower) => true,
        (Resigned, Unattached | Follower) => true,
        // A restarted sole voter needs no other votes.
        (Resigned, Prospective) => look.alone,
        (Resigned, Candidate) => v3_9,
        _ => false,
    }
}
