//! Finds every row that can still become the leader. A record is safe if they all have it by then.

use super::{Candidate, Start, Watch};
use crate::drawing::{Epoch, Kind};
use crate::logs::{before, rank, shared};
use crate::observe::{ORDERS, node, replica};
use crate::recorder::ROUND_TRIP;
use serde::{Deserialize, Serialize};

/// A row that can become the leader, and then removes the records that it lacks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Threat {
    /// The possible leader.
    pub row: usize,
    /// Its election, for which stopped Raft replicas may restart. `None` if something else has to happen first:
    /// in Raft another leader comes and goes, and in a partition the ISR changes or the row restarts.
    pub watch: Option<Watch>,
}

impl Start<'_> {
    /// The number of safe records in `log`, and the threat to the next one. Of equal threats, the simplest is chosen.
    pub(super) fn safety(&self, log: &[Epoch], candidates: &[Candidate]) -> Option<(usize, Option<Threat>)> {
        let mut leaders: Vec<Threat> = candidates.iter().filter_map(winner).collect();
        if self.state.kind == Kind::Raft {
            self.add_later_winners(&mut leaders)?;
        }
        let mut threats: Vec<(usize, Threat)> =
            leaders.into_iter().map(|threat| (shared(&self.logs[threat.row], log), threat)).collect();
        if self.state.kind == Kind::Partition {
            let later = |row| Some((self.end_when_eligible(row)?, Threat { row, watch: None }));
            threats.extend((0..self.logs.len()).filter_map(later));
        }
        let worst = threats.into_iter().filter(|&(end, _)| end < log.len()).min_by_key(|&(end, _)| end);
        Some(worst.map_or((log.len(), None), |(end, threat)| (end, Some(threat))))
    }

    /// The fewest of the leader's records with which a partition's replica can be elected, even if it is stopped now.
    /// `None` if it first has to catch up with another leader.
    ///
    /// Source: `Partition.isFollowerInSync`. A follower rejoins the ISR once it has reached the high watermark and the
    /// start of the leader's epoch.
    fn end_when_eligible(&self, row: usize) -> Option<usize> {
        let log = self.logs.of_leader(self.state.leader);
        let end = shared(&self.logs[row], log).max(self.state.high_watermark?);
        let registration = self.sim.world().registration(ORDERS)?;
        if registration.isr.contains(node(row)) || registration.elr.contains(node(row)) {
            return Some(end);
        }
        let epoch = replica(self.sim, self.state.running_leader()?)?.leader_epoch;
        Some(end.max(before(log, epoch.0).len()))
    }

    /// Adds the Raft replicas that can win after restarts, and then those that can win after another leader.
    fn add_later_winners(&self, leaders: &mut Vec<Threat>) -> Option<()> {
        let rows = 0..self.logs.len();
        for row in rows.clone() {
            if leaders.iter().all(|leader| leader.row != row) {
                leaders.extend(winner(&self.campaign_among_all(row)?));
            }
        }
        let later: Vec<usize> =
            rows.filter(|&row| leaders.iter().any(|first| self.wins_after(row, first.row))).collect();
        leaders.extend(later.into_iter().map(|row| Threat { row, watch: None }));
        Some(())
    }

    /// An election in which the leader and the stopped replicas vote too, after a restart.
    fn campaign_among_all(&self, row: usize) -> Option<Candidate> {
        let mut run = self.without_leader()?;
        let mut stopped = self.state.rows_where(|row| row.down);
        stopped.extend(self.state.leader);
        run.wait(ROUND_TRIP)?;
        run.bring_up(&stopped)?;
        // A stale leader first has to reach the epoch of the others.
        for _ in replica(&run.sim, row)?.leader_epoch.0..run.sim.world().raft_epoch(ORDERS).0 {
            run.act(&format!("call {} elect orders-0", node(row)))?;
        }
        self.campaign(run, row)
    }

    /// Whether `row` can win after `first` has led briefly. Replacing the end of a voter's log with an older record makes
    /// that voter easier to convince.
    fn wins_after(&self, row: usize, first: usize) -> bool {
        let grants = |&voter: &usize| {
            let own = self.logs[voter].as_slice();
            let replaced = self.logs[first].get(..=shared(own, &self.logs[first])).unwrap_or(own);
            voter != first && rank(own).min(rank(replaced)) <= rank(&self.logs[row])
        };
        (0..self.logs.len()).filter(grants).count() >= self.logs.majority()
    }
}

fn winner(candidate: &Candidate) -> Option<Threat> {
    candidate.wins.then(|| Threat { row: candidate.row, watch: Some(candidate.outcome.watch.clone()) })
}
