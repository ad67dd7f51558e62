//! Who can win a Raft election. Votes depend only on the logs, so this needs no history.
//!
//! Source: section 5.4.1 of the Raft paper.

use crate::drawing::{Drawing, Kind};
use crate::logs::{Logs, rank};

/// The result of an election in which one row is the only candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ballot {
    /// The candidate. If it is down, it restarts first.
    pub row: usize,
    /// The rows that vote for it, including itself.
    pub votes: Vec<usize>,
    /// Whether they are a majority of all rows.
    pub wins: bool,
}

impl Drawing {
    /// A ballot for each row but the running leader, which has crashed. Empty for a partition, where nobody votes.
    pub fn ballots(&self) -> Vec<Ballot> {
        if self.kind != Kind::Raft {
            return Vec::new();
        }
        let logs = Logs::of(self);
        let followers = || (0..logs.len()).filter(|&row| Some(row) != self.leader || self.rows[row].down);
        let ballot = |row: usize| {
            let grants = |&voter: &usize| {
                voter == row || (!self.rows[voter].down && rank(&logs[voter]) <= rank(&logs[row]))
            };
            let votes: Vec<usize> = followers().filter(grants).collect();
            Ballot { row, wins: votes.len() >= logs.majority(), votes }
        };
        followers().map(ballot).collect()
    }
}
