//! What a stuck cluster tries again and again: elections without a majority, and writes that keep failing.
//!
//! The first attempt after an action is a beat, and the others can be left out.

use super::{Countdown, Kind, Part, Subject, Timeout};
use crate::account;
use crate::history::NoteLog;
use crate::sim::Sim;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeList, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::wire::ErrorCode;

/// The attempts that have been shown.
#[derive(Debug, Default)]
pub(super) struct Repeats {
    /// The voters on a side without a majority, and their Raft group, which is `None` for the controllers.
    minority: Vec<(NodeId, Option<TopicPartition>)>,
    /// Who has refused, retried or recognised a write, and with which error.
    failures: Vec<(NodeId, ErrorCode)>,
}

impl Repeats {
    /// `notes` are those from the latest action up to `sim`. The close-up of an election keeps two rounds.
    pub(super) fn of<'n>(sim: &Sim, subject: Subject, notes: impl Iterator<Item = &'n NoteLog>) -> Repeats {
        let mut repeats = Repeats::default();
        let mut candidates = Vec::new();
        for log in notes {
            let Some(node) = log.node else { continue };
            match log.note {
                Note::BecameProspective { .. } | Note::BecameCandidate { .. } => {
                    candidates.push((node, None))
                }
                Note::RaftElectionStarted { partition, .. } => candidates.push((node, Some(partition))),
                note => repeats.failures.extend(failure(note).map(|error| (node, error))),
            }
        }
        candidates.order();
        if matches!(subject, Subject::Quorum | Subject::Voters(_)) {
            let repeated = candidates.windows(2).filter(|pair| pair[0] == pair[1]);
            candidates = repeated.map(|pair| pair[0]).collect();
        }
        candidates.dedup();
        for (candidate, group) in candidates {
            let voters = voters_of(sim, group);
            let side = account::reached(sim, candidate, voters);
            if side.iter().all(|voter| 2 * account::reached(sim, voter, voters).len() <= voters.len()) {
                repeats.minority.extend(side.iter().map(|voter| (voter, group)));
            }
        }
        repeats
    }

    pub(super) fn has(&self, part: &Part) -> bool {
        let Some((node, note)) = part.node.zip(part.note()) else { return false };
        match part.kind {
            Some(Kind::PreVote | Kind::Candidate | Kind::Ballot | Kind::Follow) => {
                self.minority.contains(&(node, part.partition()))
            }
            _ => failure(note).is_some_and(|error| self.failures.contains(&(node, error))),
        }
    }

    /// Whether a timer only leads to such an attempt.
    pub(super) fn has_timer(&self, timer: &Countdown) -> bool {
        matches!(timer.timeout, Timeout::QuorumFetch | Timeout::Election | Timeout::RaftElection)
            && self.minority.iter().any(|(voter, _)| *voter == timer.node)
    }
}

fn voters_of(sim: &Sim, group: Option<TopicPartition>) -> NodeList {
    match group {
        Some(partition) => sim.world().registration(partition).map(|it| it.replicas).unwrap_or_default(),
        None => account::voters(sim),
    }
}

const fn failure(note: Note) -> Option<ErrorCode> {
    match note {
        Note::ProduceRefused { error, .. } | Note::ProduceRetried { error, .. } => Some(error),
        Note::DuplicateBatch { .. } => Some(ErrorCode::None),
        _ => None,
    }
}
