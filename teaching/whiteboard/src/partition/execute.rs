//! Makes a simulated partition follow a plan.

use super::fetches;
use super::plan::{Plan, leader_sequence};
use crate::drawing::Drawing;
use crate::epoch_plan::EpochPlan;
use crate::logs::Logs;
use crate::observe::{ORDERS, broker, log, log_end, node, replica};
use crate::recorder::{ROUND_TRIP, Recorder, Stop};
use crate::step::Change;
use kraftscope_core::node::Timer;
use kraftscope_core::sim::Sim;
use kraftscope_core::sort::Order;

struct Executor<'a, 'p> {
    run: Recorder<'a>,
    goal: &'p Drawing,
    plan: &'p Plan,
    /// The drawn logs and high watermark.
    logs: Logs,
    hw: usize,
    /// The current leader and ISR.
    leader: usize,
    isr: Vec<usize>,
}

pub(crate) fn execute<'a>(goal: &Drawing, plan: &Plan, stop: Stop<'a>) -> Option<Recorder<'a>> {
    let rows = goal.rows.len();
    let leader = plan.epoch_plans.first()?.leader;
    let spare = if plan.needs_spare { " spare 1" } else { "" };
    let mut cluster = format!(
        "brokers {rows}{spare}\ntopic orders partitions 1 replicas {rows} first-broker {}",
        leader + 1
    );
    if goal.effective_min_isr() > 1 && !plan.raises_min_isr {
        cluster += &format!(" min.insync.replicas {}", goal.effective_min_isr());
    }
    let mut run = Recorder::start(&cluster, rows, stop)?;
    if plan.needs_spare {
        run.act(&format!("start {}", node(rows)))?;
        run.until(&|sim| is_unfenced(sim, rows))?;
    }
    // A checkpoint would flush the records that a power failure has to lose.
    for row in (0..rows)
        .filter(|&row| plan.epoch_plans.iter().any(|planned| planned.ends[row] > goal.rows[row].end()))
    {
        run.act(&format!("set-timer {} HwCheckpoint 10m", node(row)))?;
    }
    let mut executor = Executor {
        run,
        goal,
        plan,
        logs: Logs::of(goal),
        hw: goal.high_watermark?,
        leader,
        isr: (0..rows).collect(),
    };
    for planned in &plan.epoch_plans {
        executor.lead(planned)?;
    }
    executor.end()?;
    executor.run.finish()
}

/// The script line that puts one of the `rows` first in the replica list, and the others in their drawn order.
pub(crate) fn prefer(first: usize, rows: usize) -> String {
    let others = (0..rows).filter(|&row| row != first);
    others.fold(format!("reassign orders-0 {}", first + 1), |line, row| format!("{line},{}", row + 1))
}

impl Executor<'_, '_> {
    fn lead(&mut self, planned: &EpochPlan) -> Option<()> {
        let commit = &self.plan.commit;
        let stops_early =
            |&row: &usize| planned.epoch == commit.epoch && planned.ends[row] < planned.inherited().len();
        let limited = commit.laggard.filter(stops_early);
        // A request carries its limit, and the first is sent as soon as the follower learns of the epoch.
        if let Some(row) = limited {
            self.run.act(&format!(
                "set {} replica.fetch.max.bytes {}",
                node(row),
                planned.ends[row] - self.hw
            ))?;
        }
        self.elect(planned)?;
        self.replicate(planned)?;
        limited
            .into_iter()
            .try_for_each(|row| self.run.act(&format!("set {} replica.fetch.max.bytes -", node(row))))
    }

    /// Holds the elections of all epochs up to this one at the same instant.
    fn elect(&mut self, planned: &EpochPlan) -> Option<()> {
        let rows = self.logs.len();
        let count = planned.epoch - self.run.epoch;
        let leader = planned.leader;
        let change = if count == 1 && self.leader == leader {
            Change::Reappointed { leader }
        } else {
            Change::Appointed { leader }
        };
        self.run.begin_epoch(planned.epoch, leader)?;
        for next in leader_sequence(self.leader, leader, count, &self.isr).into_iter().take(count as usize) {
            if next == self.leader {
                self.run.act(&prefer(0, rows + 1))?;
                self.run.act("cancel-reassignment orders-0")?;
            } else {
                self.run.act(&prefer(next, rows))?;
                self.run.act("elect orders-0")?;
            }
            self.leader = next;
        }
        self.run.act(&prefer(0, rows))?;
        self.spread_metadata()?;
        if planned.epoch == 0 && planned.log.is_empty() && self.plan.epoch_plans.len() > 1 {
            return Some(());
        }
        self.run.add_step(change)
    }

    fn spread_metadata(&mut self) -> Option<()> {
        let rows = self.logs.len();
        let latest = self.run.sim.world().registration(ORDERS)?.partition_epoch;
        self.run.until(&|sim| {
            (0..rows).filter_map(|row| replica(sim, row)).all(|replica| replica.partition_epoch >= latest)
        })
    }

    /// A fetch returns all that the leader has, so the leader writes only as far as the next follower copies.
    fn replicate(&mut self, planned: &EpochPlan) -> Option<()> {
        let commit = &self.plan.commit;
        let on_all = planned.ends.iter().copied().fold(self.hw, usize::min);
        let commit_at = if planned.epoch == commit.epoch {
            Some(self.hw)
        } else {
            (planned.epoch < commit.epoch && on_all > planned.inherited().len()).then_some(on_all)
        };
        // A power failure and a limited fetch also end between two batches.
        let drawn_ends = self.logs.shared_with(&planned.log);
        for end in 0..=planned.log.len() {
            let commits = commit_at == Some(end);
            if !commits && !planned.ends.contains(&end) && !drawn_ends.contains(&end) {
                continue;
            }
            let acks = if self.isr.len() < self.goal.effective_min_isr() { "1" } else { "all" };
            self.run.write(self.leader, end, acks)?;
            let is_due = |&row: &usize| planned.ends[row] == end || (commits && planned.ends[row] > end);
            let rows: Vec<usize> =
                planned.followers().filter(is_due).filter(|&row| log_end(&self.run.sim, row) < end).collect();
            if !rows.is_empty() {
                rows.iter().try_for_each(|&row| fetches::copy(&mut self.run, row, end))?;
                self.run.add_step(Change::Copied { rows, end, truncated: Vec::new() })?;
            }
            if commits && end > 0 {
                let members =
                    if planned.epoch == commit.epoch { commit.members.clone() } else { self.isr.clone() };
                self.commit(&members, end)?;
            }
        }
        Some(())
    }

    /// Commits up to `hw`, with only the `members` left in the ISR.
    fn commit(&mut self, members: &[usize], hw: usize) -> Option<()> {
        let leader = self.leader;
        for &row in members.iter().filter(|&&row| row != leader) {
            fetches::report(&mut self.run, row, leader)?;
        }
        let leaving: Vec<usize> = self.isr.iter().copied().filter(|row| !members.contains(row)).collect();
        self.run.take_down(leaving.iter().copied().filter(|&row| self.goal.rows[row].down).collect())?;
        self.fence(leaving, false)?;
        fetches::answer_parked(&mut self.run, leader)?;
        if replica(&self.run.sim, leader)?.hw.0 != hw as u64 {
            return None;
        }
        self.run.add_step(Change::Committed { high_watermark: hw })?;
        let value = self.goal.effective_min_isr();
        if members.len() < value {
            self.run.act(&format!("min-isr orders {value}"))?;
            let known =
                |sim: &Sim| Some(sim.world().genesis.effective_min_isr(&broker(sim, leader)?.image, ORDERS));
            self.run.until(&|sim| known(sim) == Some(value as u32))?;
            self.run.add_step(Change::MinIsrRaised { value })?;
        }
        Some(())
    }

    /// Removes rows from the ISR, and unfences those that are running. If that happens `at_once`, the leader never sees
    /// them fenced, and its high watermark keeps waiting for them.
    fn fence(&mut self, rows: Vec<usize>, at_once: bool) -> Option<()> {
        if rows.is_empty() {
            return Some(());
        }
        let running: Vec<usize> =
            rows.iter().copied().filter(|&row| broker(&self.run.sim, row).is_some()).collect();
        self.run.until(&|sim| running.iter().all(|&row| is_between_heartbeats(sim, row)))?;
        for &row in &running {
            self.run.act(&format!(
                "set-timer {} Heartbeat {}",
                node(row),
                if at_once { "1ms" } else { "100ms" }
            ))?;
        }
        for &row in &rows {
            self.run.act(&format!("fence {}", node(row)))?;
        }
        self.spread_metadata()?;
        self.run.until(&|sim| running.iter().all(|&row| is_unfenced(sim, row)))?;
        self.isr.retain(|row| !rows.contains(row));
        self.run.add_step(Change::LeftIsr { rows })
    }

    fn end(&mut self) -> Option<()> {
        let leader = self.leader;
        self.run.restart_producer()?;
        self.report_ends()?;
        self.stop_brokers()?;
        // The longest logs leave last, so they are the eligible leaders if the ISR becomes too small.
        let ends = self.logs.shared_with(&self.logs[leader]);
        let mut leaving: Vec<usize> =
            self.isr.iter().copied().filter(|&row| self.goal.rows[row].out).collect();
        leaving.order_by(|&row| {
            (row == leader, self.goal.leader.is_none() && self.goal.rows[row].down, ends[row])
        });
        self.fence(leaving, true)?;
        if self.goal.leader.is_none() {
            return self.run.wait(ROUND_TRIP);
        }
        let mut followers = self.goal.rows_where(|row| !row.down);
        followers.retain(|&row| row != leader);
        fetches::renew(&mut self.run, &followers, leader)
    }

    /// Lets the leader learn the drawn log ends of the ISR, unless it would then commit more than is drawn.
    fn report_ends(&mut self) -> Option<()> {
        let leader = self.leader;
        let leader_log = log(&self.run.sim, leader);
        let members = self.goal.rows_where(|row| !row.out);
        let follows = |row: usize| leader_log.starts_with(&self.logs[row]);
        if members.iter().any(|&row| !follows(row) || log_end(&self.run.sim, row) == self.hw) {
            for row in members.into_iter().filter(|&row| row != leader && follows(row)) {
                fetches::report(&mut self.run, row, leader)?;
            }
        }
        fetches::answer_parked(&mut self.run, leader)
    }

    fn stop_brokers(&mut self) -> Option<()> {
        let mut intact = Vec::new();
        for row in self.goal.rows_where(|row| row.down) {
            let end = self.logs[row].len();
            let lost = log_end(&self.run.sim, row).checked_sub(end)?;
            if lost > 0 {
                self.run.act(&format!("crash {} at-most {lost}", node(row)))?;
                self.run.add_step(Change::LostPower { row, end })?;
            } else if broker(&self.run.sim, row).is_some() {
                intact.push(row);
            }
        }
        self.run.take_down(intact)?;
        self.run.wait(ROUND_TRIP)
    }
}

fn is_unfenced(sim: &Sim, row: usize) -> bool {
    sim.world().truth().is_some_and(|image| image.is_active(node(row)))
}

fn is_between_heartbeats(sim: &Sim, row: usize) -> bool {
    sim.queue().armed(node(row)).iter().any(|armed| armed.timer == Timer::Heartbeat)
}
