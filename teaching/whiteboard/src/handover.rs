//! Why a history's leader was replaced.

use crate::logs::{Logs, shared};
use crate::step::{Change, Step};
use std::fmt;
use std::ops::Range;

/// The end of a leader's epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handover {
    /// The previous leader.
    pub from: usize,
    /// The new leader. It is the same row if epochs without records lie between.
    pub to: usize,
    /// What the scenario does to end the epoch.
    pub cause: Cause,
    /// Partition: the offsets that the previous leader still has, although the new one lacks them.
    pub kept: Range<usize>,
}

/// What ends a leader's epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Partition: an administrator reorders the replicas, and starts a preferred election.
    PreferredElection,
    /// Raft: the new leader's election timer runs out.
    Timeout,
    /// Raft: the leader steps down for a candidate that then fails.
    FailedElection,
}

impl Handover {
    /// The handover in the last of these steps. `None` if it replaces no leader, or if a step gives the reason itself.
    pub fn at_end_of(steps: &[Step]) -> Option<Handover> {
        let (step, earlier) = steps.split_last()?;
        let to = new_leader(step)?;
        let from = earlier.iter().rev().find_map(new_leader)?;
        let logs = Logs::of(&step.state);
        let (cause, kept) = match (&earlier.last()?.change, &step.change) {
            (Change::Restarted { .. } | Change::CutOff { .. }, _) | (_, Change::Reappointed { .. }) => {
                return None;
            }
            (_, Change::Appointed { .. }) => {
                (Cause::PreferredElection, shared(logs.get(from)?, logs.get(to)?)..logs[from].len())
            }
            _ if from == to => (Cause::FailedElection, 0..0),
            _ => (Cause::Timeout, 0..0),
        };
        Some(Handover { from, to, cause, kept })
    }
}

const fn new_leader(step: &Step) -> Option<usize> {
    match step.change {
        Change::Appointed { leader } | Change::Reappointed { leader } | Change::Elected { leader, .. } => {
            Some(leader)
        }
        _ => None,
    }
}

/// One line for each sentence.
impl fmt::Display for Handover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let from = self.from + 1;
        match self.cause {
            Cause::PreferredElection => {
                writeln!(f, "An administrator's preferred election has ended the epoch of broker-{from}.")
            }
            Cause::Timeout => writeln!(
                f,
                "The election timer of broker-{} ran out before it heard from broker-{from}.",
                self.to + 1
            ),
            Cause::FailedElection => {
                writeln!(f, "A candidate that then failed has ended the epoch of broker-{from}.")
            }
        }?;
        if !self.kept.is_empty() {
            writeln!(
                f,
                "The new leader had not fetched offset {}. broker-{from} keeps it, because its own Fetch is delayed.",
                self.kept.start
            )?;
        }
        Ok(())
    }
}
