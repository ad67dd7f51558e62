//! Decides who leads each epoch of a Raft group, and who copies what.
//!
//! The search goes backwards from the drawing. Every replica copies as late as possible, because a shorter log refuses
//! fewer candidates. That leaves one choice: whether an epoch that is not drawn had a leader, which spread older records
//! and whose no-op was overwritten. Afterwards, copies move to the earliest epoch that the elections allow, which makes
//! the history natural and lets leaders commit.

use crate::drawing::{Drawing, Epoch};
use crate::epoch_plan::{EpochPlan, choose_leaders};
use crate::logs::{Logs, rank, shared};
use crate::recorder::Stop;

/// The most elections that one search considers.
const MAX_ELECTIONS: usize = 5000;

/// The log of each row at one moment.
type State<'a> = Vec<&'a [Epoch]>;

#[derive(Clone)]
struct Search<'a> {
    logs: &'a Logs,
    epochs: Vec<Epoch>,
    /// The drawn leader and its epoch. It takes no part in later epochs.
    leader: Option<(usize, Epoch)>,
    /// The epochs that are planned so far, oldest first.
    epoch_plans: Vec<EpochPlan>,
    elections: usize,
    stop: Stop<'a>,
}

/// The plans that lead to a completed drawing, the most instructive first.
pub(crate) fn plans(goal: &Drawing, stop: Stop<'_>) -> Option<Vec<Vec<EpochPlan>>> {
    let logs = Logs::of(goal);
    let leader = match goal.leader {
        Some(row) if !logs.is_complete(&logs[row]) => return None,
        Some(row) => Some((row, *logs[row].last()?)),
        None => None,
    };
    let mut search =
        Search { logs: &logs, epochs: goal.epochs(), leader, epoch_plans: Vec::new(), elections: 0, stop };
    let needs: State<'_> = logs.iter().map(Vec::as_slice).collect();
    if !search.explain(&needs) {
        return None;
    }
    let overwriting = search.clone().overwrite_majority();
    Some(overwriting.into_iter().chain(search.finish(None)).collect())
}

impl Search<'_> {
    /// Adds earlier epochs, after which each row has the log that it `needs`. An empty need allows any log.
    fn explain(&mut self, needs: &[&[Epoch]]) -> bool {
        let next = self.epoch_plans.first().map(|planned| planned.epoch);
        let Some(&epoch) = self.epochs.iter().rfind(|&&epoch| next.is_none_or(|next| epoch < next)) else {
            return self.replay().is_some();
        };
        let log = self.logs.written_in(epoch).unwrap_or_default();
        let leader = (0..needs.len()).find(|&row| needs[row] == log && self.may_lead(row, epoch));
        if leader.is_some_and(|leader| self.try_epoch(needs, epoch, leader, log)) {
            return true;
        }
        next.is_some_and(|next| epoch + 1 < next && self.try_unseen_epoch(needs, next - 1))
    }

    /// Tries a leader that spreads one of the needed logs, and is overwritten later.
    fn try_unseen_epoch(&mut self, needs: &[&[Epoch]], epoch: Epoch) -> bool {
        for (row, &need) in needs.iter().enumerate() {
            let served = needs.iter().filter(|other| !other.is_empty() && need.starts_with(other)).count();
            if served < 2 || needs[..row].contains(&need) {
                continue;
            }
            let log = [need, &[epoch]].concat();
            for leader in (0..needs.len()).filter(|&row| needs[row].is_empty()) {
                if !need.starts_with(&self.logs[leader]) && self.try_epoch(needs, epoch, leader, &log) {
                    return true;
                }
            }
        }
        false
    }

    fn try_epoch(&mut self, needs: &[&[Epoch]], epoch: Epoch, leader: usize, log: &[Epoch]) -> bool {
        self.elections += 1;
        if self.elections > MAX_ELECTIONS || (self.stop)() {
            return false;
        }
        let mut planned = EpochPlan { epoch, leader, log: log.to_vec(), ends: vec![0; needs.len()] };
        let mut earlier = needs.to_vec();
        for row in (0..needs.len()).filter(|&row| self.takes_part(row, epoch) && log.starts_with(needs[row]))
        {
            planned.ends[row] = needs[row].len();
            earlier[row] = &[];
        }
        planned.ends[leader] = log.len();
        earlier[leader] = &log[..planned.inherited().len()];
        if !self.wins(&planned, &earlier) {
            return false;
        }
        self.epoch_plans.insert(0, planned);
        let is_explained = self.explain(&earlier);
        if !is_explained {
            self.epoch_plans.remove(0);
        }
        is_explained
    }

    fn takes_part(&self, row: usize, epoch: Epoch) -> bool {
        self.leader.is_none_or(|(leader, last)| row != leader || epoch <= last)
    }

    fn may_lead(&self, row: usize, epoch: Epoch) -> bool {
        self.takes_part(row, epoch) && self.leader.is_none_or(|(leader, last)| row == leader || epoch != last)
    }

    fn wins(&self, planned: &EpochPlan, state: &[&[Epoch]]) -> bool {
        let log = planned.inherited();
        let voters = (0..state.len())
            .filter(|&row| self.takes_part(row, planned.epoch) && rank(state[row]) <= rank(log));
        state[planned.leader] == log && voters.count() >= self.logs.majority()
    }

    /// The state before each epoch, if every election is won and the last epoch ends with the drawn logs.
    fn replay(&self) -> Option<Vec<State<'_>>> {
        let mut state: State<'_> = vec![&[]; self.logs.len()];
        let mut states = Vec::new();
        for planned in &self.epoch_plans {
            if !self.wins(planned, &state) {
                return None;
            }
            states.push(state.clone());
            for (log, &end) in state.iter_mut().zip(&planned.ends) {
                if !log.starts_with(&planned.log[..end]) {
                    *log = &planned.log[..end];
                }
            }
        }
        (self.logs.0 == state).then_some(states)
    }

    /// If the last leader lacks a record that its predecessor inherited, lets that record reach a majority before it is
    /// overwritten. Such logs are drawn to show this (the paper's figure 8), although a shorter history exists.
    fn overwrite_majority(mut self) -> Option<Vec<EpochPlan>> {
        let [.., previous, last] = &mut self.epoch_plans[..] else { return None };
        let end = shared(&previous.log, &last.log) + 1;
        let missing =
            self.logs.majority().checked_sub(previous.ends.iter().filter(|&&other| other >= end).count())?;
        let rows: Vec<usize> =
            last.followers().filter(|&row| last.ends[row] >= end && previous.ends[row] < end).collect();
        if end > previous.inherited().len() {
            return None;
        }
        for &row in rows.get(..missing)? {
            previous.ends[row] = end;
        }
        let contested = previous.log.clone();
        self.replay()?;
        self.finish(Some(&contested))
    }

    /// Makes the plan natural. No record is copied early if it conflicts with the `contested` log.
    fn finish(mut self, contested: Option<&[Epoch]>) -> Option<Vec<EpochPlan>> {
        self.copy_early(contested);
        self.avoid_restarts()?;
        Some(self.epoch_plans)
    }

    fn copy_early(&mut self, contested: Option<&[Epoch]>) {
        for index in 0..self.epoch_plans.len() {
            for row in 0..self.logs.len() {
                let planned = &self.epoch_plans[index];
                if !self.takes_part(row, planned.epoch) {
                    continue;
                }
                let limit = contested.map_or(usize::MAX, |log| shared(log, &planned.log));
                // The range ends with the planned offset, which is known to work.
                for end in (planned.ends[row]..=shared(&self.logs[row], &planned.log).min(limit)).rev() {
                    self.epoch_plans[index].ends[row] = end;
                    if self.replay().is_some() {
                        break;
                    }
                }
            }
        }
    }

    /// Changes leaders for rows with the same logs. To win two epochs in a row, a leader has to restart, and then forgets
    /// its high watermark. That matters most for the drawn leader, and late in the history.
    fn avoid_restarts(&mut self) -> Option<usize> {
        let equals = |(planned, state): (&EpochPlan, State<'_>)| {
            let is_equal =
                |row: usize| state[row] == planned.inherited() && planned.ends[row] == planned.log.len();
            (0..state.len()).filter(|&row| is_equal(row) && self.may_lead(row, planned.epoch)).collect()
        };
        let candidates: Vec<Vec<usize>> = self.epoch_plans.iter().zip(self.replay()?).map(equals).collect();
        let epochs: Vec<Epoch> = self.epoch_plans.iter().map(|planned| planned.epoch).collect();
        let drawn = self.leader.map(|(row, _)| row);
        choose_leaders(&mut self.epoch_plans, &candidates, &|index, from, to| {
            let restarts = from == to && epochs[index - 1] + 1 == epochs[index];
            usize::from(restarts) * if Some(to) == drawn { index * epochs.len() } else { 1 }
        })
    }
}
