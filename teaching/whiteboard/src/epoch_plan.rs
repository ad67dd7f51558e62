//! One epoch of a planned history, and the choice of leaders.

use crate::drawing::Epoch;
use crate::logs::before;

/// One leader's epoch.
#[derive(Clone, Debug)]
pub(crate) struct EpochPlan {
    pub(crate) epoch: Epoch,
    pub(crate) leader: usize,
    /// The leader's log at the end of the epoch.
    pub(crate) log: Vec<Epoch>,
    /// For each row, the offset up to which it copies that log, unless it has that much already.
    pub(crate) ends: Vec<usize>,
}

impl EpochPlan {
    /// The leader's log at its election.
    pub(crate) fn inherited(&self) -> &[Epoch] {
        before(&self.log, self.epoch)
    }

    pub(crate) fn followers(&self) -> impl Iterator<Item = usize> {
        (0..self.ends.len()).filter(|&row| row != self.leader)
    }
}

/// Gives each epoch one of its `candidates` as the leader, at the lowest total cost, which it returns.
/// `cost(index, from, to)` is the cost of the change of leader that begins the epoch at `index`.
pub(crate) fn choose_leaders(
    epoch_plans: &mut [EpochPlan],
    candidates: &[Vec<usize>],
    cost: &dyn Fn(usize, usize, usize) -> usize,
) -> Option<usize> {
    let mut paths: Vec<(usize, Vec<usize>)> = vec![(0, Vec::new())];
    for (index, rows) in candidates.iter().enumerate() {
        let cheapest_to = |&row: &usize| {
            let extended = paths
                .iter()
                .map(|(total, path)| (total + path.last().map_or(0, |&from| cost(index, from, row)), path));
            extended.min().map(|(total, path)| (total, [path.as_slice(), &[row]].concat()))
        };
        paths = rows.iter().filter_map(cheapest_to).collect();
    }
    let (total, leaders) = paths.into_iter().min()?;
    for (planned, leader) in epoch_plans.iter_mut().zip(leaders) {
        planned.leader = leader;
    }
    Some(total)
}
