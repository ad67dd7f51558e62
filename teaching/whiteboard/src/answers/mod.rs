//! Answers to an exam's questions about a drawn state. Each comes from continuing the run on a copy of the cluster.

mod outcome;
mod safety;

pub use outcome::{Repair, SettledRun, Watch};
pub use safety::Threat;

use crate::drawing::{Drawing, Epoch, Kind};
use crate::logs::Logs;
use crate::observe::node;
use crate::recorder::Recorder;
use crate::verdict::Solution;
use crate::{partition, raft};
use kraftscope_core::history::History;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use serde::{Deserialize, Serialize};

/// Enough time for a Raft election that has begun and for the followers to catch up, but not for another timeout.
const ELECTION_TIME: Span = Span::millis(300);
/// Enough time for a partition's followers to catch up, even if they fetch before the new leader is ready and back off.
const CATCH_UP_TIME: Span = Span::secs(3);
/// Enough time for a session to expire, and for the failover that follows.
const FAILOVER_TIME: Span = Span::secs(15);

/// What an exam would ask about a state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answers {
    /// Who can succeed the leader, if it fails now or there is none? One entry for each running follower.
    pub candidates: Vec<Candidate>,
    /// What is committed, and what is safe?
    pub commitment: Commitment,
    /// What if the leader crashes now? `None` without a running leader. In Raft, the timers pick one of the winners.
    pub leader_crash: Option<SettledRun>,
    /// What happens if nobody intervenes, and so where does each follower cut?
    pub continuation: SettledRun,
}

/// An election in which one row has the first chance: its Raft timer runs out first, or it is first in the replica list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    /// The candidate.
    pub row: usize,
    /// Whether it becomes the leader.
    pub wins: bool,
    /// The rows that vote for it, including itself. Empty for a partition, whose controller decides.
    pub votes: Vec<usize>,
    /// The election and its consequences.
    pub outcome: SettledRun,
}

/// How much of a log will last, in numbers of records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commitment {
    /// That log: the leader's or, with no leader or a stale Raft leader, the most recent one.
    pub log: Vec<Epoch>,
    /// The records that are known to be committed.
    pub high_watermark: usize,
    /// The records that each row has.
    pub ends: Vec<usize>,
    /// The records that the whole ISR has or, in Raft, a majority.
    pub replicated: usize,
    /// The records that every possible leader has, barring an unclean election or the loss of a disk's contents.
    pub safe: usize,
    /// Whether the ISR is below `min.insync.replicas`, so that the high watermark cannot advance.
    pub is_frozen: bool,
    /// A possible leader that lacks the first record after the safe ones.
    pub threat: Option<Threat>,
}

/// The cluster at the drawn state.
struct Start<'a> {
    sim: &'a Sim,
    state: &'a Drawing,
    logs: Logs,
}

impl Solution {
    /// Simulates the answers, which takes a few times as long as [`solve`](crate::solve). `None` only if the solution was
    /// altered.
    pub fn answers(&self) -> Option<Answers> {
        let history = History::from_text(&format!("checks off\n{}", self.scenario)).ok()?;
        let start = Start { sim: history.sim(), state: &self.state, logs: Logs::of(&self.state) };
        let followers =
            self.state.rows_where(|row| !row.down).into_iter().filter(|&row| Some(row) != self.state.leader);
        let candidates =
            followers.map(|row| start.campaign(start.without_leader()?, row)).collect::<Option<Vec<_>>>()?;
        let leader_crash = match self.state.running_leader() {
            Some(_) => Some(start.outcome(&mut start.without_leader()?, FAILOVER_TIME)?),
            None => None,
        };
        let continuation = start.outcome(&mut start.branch(), FAILOVER_TIME)?;
        Some(Answers { commitment: start.commitment(&candidates)?, candidates, leader_crash, continuation })
    }
}

impl Start<'_> {
    fn branch(&self) -> Recorder<'static> {
        Recorder::resume(self.sim.clone(), self.logs.len(), &|| false)
    }

    fn without_leader(&self) -> Option<Recorder<'static>> {
        let mut run = self.branch();
        if let Some(leader) = self.state.running_leader() {
            run.act(&format!("crash {}", node(leader)))?;
        }
        Some(run)
    }

    fn campaign(&self, mut run: Recorder<'_>, row: usize) -> Option<Candidate> {
        match (self.state.kind, self.state.leader) {
            (Kind::Raft, _) => run.act(&format!("call {} elect orders-0", node(row)))?,
            (Kind::Partition, Some(leader)) => {
                run.act(&partition::prefer(row, self.logs.len()))?;
                for stopped in
                    self.state.rows_where(|row| row.down && !row.out).into_iter().filter(|&row| row != leader)
                {
                    run.act(&format!("fence {}", node(stopped)))?;
                }
                run.act(&format!("fence {}", node(leader)))?;
                run.act(&partition::prefer(0, self.logs.len()))?;
            }
            (Kind::Partition, None) => {}
        }
        let max_time = if self.state.kind == Kind::Raft { ELECTION_TIME } else { CATCH_UP_TIME };
        let outcome = self.outcome(&mut run, max_time)?;
        let votes = if self.state.kind == Kind::Raft { raft::voters(&run, row) } else { Vec::new() };
        Some(Candidate { row, wins: outcome.state.leader == Some(row), votes, outcome })
    }

    fn commitment(&self, candidates: &[Candidate]) -> Option<Commitment> {
        let log = match self.state.kind {
            Kind::Partition => self.logs.of_leader(self.state.leader),
            Kind::Raft => self.logs.most_recent(),
        };
        let ends = self.logs.shared_with(log);
        let high_watermark = self.state.high_watermark?;
        let isr = self.state.rows_where(|row| !row.out);
        let replicated = match self.state.kind {
            Kind::Partition => isr.iter().map(|&row| ends[row]).min().unwrap_or(high_watermark),
            Kind::Raft => self.logs.held_by(self.logs.majority(), log),
        };
        let (safe, threat) = self.safety(log, candidates)?;
        let is_frozen = isr.len() < self.state.effective_min_isr();
        Some(Commitment { log: log.to_vec(), high_watermark, ends, replicated, safe, is_frozen, threat })
    }
}
