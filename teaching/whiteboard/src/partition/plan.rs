//! Decides who leads each epoch of a partition, and when its high watermark is reached.
//!
//! The logs alone are easy. Any ISR member can be elected and a lagging follower stays in the ISR for a while, so each
//! epoch is led by a row that keeps all of its records, and every row copies only what it keeps. No election is unclean.
//! The choice is the epoch in which the leader commits, because the whole ISR must then follow its log.

use crate::drawing::{Drawing, Epoch};
use crate::epoch_plan::{EpochPlan, choose_leaders};
use crate::logs::{Logs, before, rank};
use kraftscope_core::sort::Order;

/// The most plans that are simulated for one high watermark.
const MAX_PLANS: usize = 24;
/// How many epochs without records may follow the first in which the drawn leader can lead.
const MAX_EXTRA_EPOCHS: Epoch = 2;

#[derive(Clone, Debug)]
pub(crate) struct Plan {
    /// The epochs that matter, starting with epoch 0. In the others, leadership only moves on.
    pub(super) epoch_plans: Vec<EpochPlan>,
    pub(super) commit: Commit,
    /// Whether a leader succeeds itself. Kafka raises the epoch for that only when a reassignment removes a replica, so
    /// the cluster needs one more broker.
    pub(super) needs_spare: bool,
    /// Whether `min.insync.replicas` is set only after the commit, because too few rows have the records.
    pub(super) raises_min_isr: bool,
}

/// How the drawn high watermark is reached.
#[derive(Clone, Debug)]
pub(super) struct Commit {
    pub(super) epoch: Epoch,
    /// The ISR from then until the end.
    pub(super) members: Vec<usize>,
    /// A follower that stays at the high watermark until then, so that no more is committed.
    pub(super) laggard: Option<usize>,
}

struct Planner<'a> {
    goal: &'a Drawing,
    /// The logs before any power failure.
    logs: Logs,
    committed: Vec<Epoch>,
    last_leader: usize,
}

/// Plans that may lead to a completed drawing, simplest first. Only a simulation shows whether the last leader learns the
/// high watermark.
pub(crate) fn plans(goal: &Drawing) -> Vec<Plan> {
    let Some(planner) = Planner::new(goal) else { return Vec::new() };
    let newest = goal.epochs().last().copied().unwrap_or(0);
    let earliest = newest + Epoch::from(planner.logs[planner.last_leader] != planner.logs.most_recent());
    let mut plans = Vec::new();
    for last in earliest..=earliest + MAX_EXTRA_EPOCHS {
        let first = planner.committed.last().copied().unwrap_or(0);
        let is_drawn = |epoch| planner.logs.written_in(epoch).is_some();
        let matters =
            |&epoch: &Epoch| epoch == first || epoch >= earliest || is_drawn(epoch) || is_drawn(epoch - 1);
        for epoch in (first..=last).filter(matters) {
            for leader in planner.candidates(epoch, last) {
                plans.extend(
                    planner
                        .commits(epoch, leader)
                        .into_iter()
                        .filter_map(|commit| planner.plan(commit, leader, last)),
                );
            }
        }
        if plans.len() >= MAX_PLANS {
            break;
        }
    }
    plans.order_by(|plan| {
        (plan.raises_min_isr, plan.epoch_plans.last().map(|planned| planned.epoch), plan.needs_spare)
    });
    plans.truncate(MAX_PLANS);
    plans
}

/// The leaders of `count` consecutive epochs after one that `from` led, ending with `to`. A leader succeeds itself only if
/// the `members` leave no choice.
pub(super) fn leader_sequence(from: usize, to: usize, count: Epoch, members: &[usize]) -> Vec<usize> {
    let mut leaders = Vec::new();
    let mut current = from;
    for _ in 1..count {
        current = members.iter().copied().find(|&row| row != current && row != to).unwrap_or(to);
        leaders.push(current);
    }
    leaders.push(to);
    leaders
}

/// Whether a leader succeeds itself in a [`leader_sequence`] among this many members.
const fn repeats(from: usize, to: usize, count: Epoch, members: usize) -> bool {
    match members {
        0 | 1 => true,
        2 => (from == to) == (count % 2 == 1),
        _ => from == to && count == 1,
    }
}

impl Planner<'_> {
    fn new(goal: &Drawing) -> Option<Planner<'_>> {
        let mut logs = Logs::of(goal);
        let hw = goal.high_watermark?;
        let stopped = goal.rows_where(|row| row.down);
        let last_leader = goal.leader.or_else(|| {
            stopped.iter().copied().rev().max_by_key(|&row| (logs[row].len() >= hw, rank(&logs[row])))
        })?;
        let isr = goal.rows_where(|row| !row.out);
        let mut sources =
            [last_leader].into_iter().chain(isr.clone()).chain(logs.holders(&logs[last_leader]));
        let committed = sources.find_map(|row| logs[row].get(..hw))?.to_vec();
        for row in stopped {
            if (row == last_leader || isr.contains(&row)) && committed.starts_with(&logs[row]) {
                logs.0[row].clone_from(&committed);
            }
        }
        Some(Planner { goal, logs, committed, last_leader })
    }

    /// The rows that can lead `epoch` in a history that ends with the epoch `last`.
    fn candidates(&self, epoch: Epoch, last: Epoch) -> Vec<usize> {
        if epoch == last {
            return vec![self.last_leader];
        }
        self.logs.holders(self.logs.written_in(epoch).unwrap_or_default())
    }

    /// The ways in which `leader` can commit exactly the drawn records in `epoch`.
    fn commits(&self, epoch: Epoch, leader: usize) -> Vec<Commit> {
        let hw = self.committed.len();
        let inherited = before(&self.logs[leader], epoch);
        let members = self
            .logs
            .rows_where(&|log| log.starts_with(&self.committed) && inherited.starts_with(before(log, epoch)));
        if !self.goal.rows_where(|row| !row.out).iter().all(|row| members.contains(row)) {
            return Vec::new();
        }
        let commit = |laggard| Commit { epoch, members: members.clone(), laggard };
        let behind = || members.iter().filter(|&&row| before(&self.logs[row], epoch).len() <= hw);
        let mut commits = Vec::from_iter(behind().next().map(|_| commit(None)));
        // A row that is drawn outside the ISR does not hold the high watermark back until the end.
        if behind().all(|&row| row != leader && self.goal.rows[row].out) {
            let ahead = |&&row: &&usize| row != leader && behind().all(|&other| other != row);
            commits.extend(members.iter().filter(ahead).map(|&row| commit(Some(row))));
        }
        commits
    }

    fn plan(&self, commit: Commit, committer: usize, last: Epoch) -> Option<Plan> {
        let hw = self.committed.len();
        let drawn = self.goal.epochs();
        let epochs: Vec<Epoch> = (0..=last)
            .filter(|epoch| [0, commit.epoch, last].contains(epoch) || drawn.contains(epoch))
            .collect();
        let raises_min_isr = commit.members.len() < self.goal.effective_min_isr();
        let isr = self.goal.rows_where(|row| !row.out);
        let can_commit_at_end =
            self.goal.running_leader().is_some() && isr.len() >= self.goal.effective_min_isr().max(2);
        let mut epoch_plans = Vec::new();
        let mut candidates = Vec::new();
        for &epoch in &epochs {
            let mut rows = if epoch == commit.epoch { vec![committer] } else { self.candidates(epoch, last) };
            let log = before(&self.logs[*rows.first()?], epoch + 1);
            let mut ends = self.logs.shared_with(log);
            if epoch < commit.epoch
                && let Some(laggard) = commit.laggard
            {
                ends[laggard] = ends[laggard].min(hw);
            }
            rows.retain(|&row| {
                ends[row] == log.len() && (epoch < commit.epoch || commit.members.contains(&row))
            });
            let start = before(log, epoch).len();
            let awaited = if epoch == last && can_commit_at_end { &isr } else { &commit.members };
            let commits_more = start > hw && awaited.iter().all(|&row| ends[row] > start);
            if epoch > commit.epoch && commits_more && !raises_min_isr {
                return None;
            }
            epoch_plans.push(EpochPlan { epoch, leader: *rows.first()?, log: log.to_vec(), ends });
            candidates.push(rows);
        }
        let repeats = choose_leaders(&mut epoch_plans, &candidates, &|index, from, to| {
            let members = if epochs[index] > commit.epoch { commit.members.len() } else { self.logs.len() };
            usize::from(repeats(from, to, epochs[index] - epochs[index - 1], members))
        })?;
        Some(Plan { epoch_plans, commit, needs_spare: repeats > 0, raises_min_isr })
    }
}
