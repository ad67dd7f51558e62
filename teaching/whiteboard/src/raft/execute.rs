//! Makes a simulated Raft group follow a plan.

use crate::drawing::Drawing;
use crate::epoch_plan::EpochPlan;
use crate::logs::shared;
use crate::observe::{ORDERS, log, node, replica, row_of};
use crate::recorder::{ROUND_TRIP, Recorder, Stop};
use crate::step::Change;
use kraftscope_core::id::LeaderEpoch;
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::wire::Message;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::queue::{InFlight, Parcel};

struct Executor<'a, 'p> {
    run: Recorder<'a>,
    goal: &'p Drawing,
    epoch_plans: &'p [EpochPlan],
    /// The latest leader.
    leader: Option<usize>,
}

pub(crate) fn execute<'a>(goal: &Drawing, epoch_plans: &[EpochPlan], stop: Stop<'a>) -> Option<Recorder<'a>> {
    let rows = goal.rows.len();
    let cluster =
        format!("mode kafkaraft\nbrokers {rows}\ntopic orders partitions 1 replicas {rows} first-broker 1");
    let mut executor =
        Executor { run: Recorder::start(&cluster, rows, stop)?, goal, epoch_plans, leader: None };
    for planned in epoch_plans {
        executor.elect(planned)?;
        executor.replicate(planned)?;
    }
    executor.end()?;
    executor.run.finish()
}

/// The rows that have voted for a candidate in its current epoch, including itself.
pub(crate) fn voters(run: &Recorder<'_>, row: usize) -> Vec<usize> {
    let current = replica(&run.sim, row).map(|replica| replica.leader_epoch);
    let is_vote = |note: &Note| match *note {
        Note::RaftVoteGranted { epoch, candidate, .. } => candidate == node(row) && Some(epoch) == current,
        _ => false,
    };
    let others: Vec<usize> =
        run.notes.iter().filter(|(_, note)| is_vote(note)).map(|&(id, _)| row_of(id)).collect();
    (0..run.filter.goals.len()).filter(|voter| *voter == row || others.contains(voter)).collect()
}

impl Executor<'_, '_> {
    fn elect(&mut self, planned: &EpochPlan) -> Option<()> {
        let EpochPlan { epoch, leader, .. } = *planned;
        let previous = self.run.epoch;
        if let Some(row) = self.goal.leader.filter(|&row| self.goal.rows[row].log().last() == Some(&previous))
        {
            self.run.filter.cut_off = Some(row);
            self.run.add_step(Change::CutOff { row })?;
        }
        let succeeds_itself = self.leader.replace(leader) == Some(leader);
        if succeeds_itself && previous + 1 == epoch {
            self.restart(leader)?;
        }
        self.run.begin_epoch(epoch, leader)?;
        if succeeds_itself && previous + 1 < epoch {
            self.force_step_down(planned)?;
        }
        for _ in replica(&self.run.sim, leader)?.leader_epoch.0..epoch {
            self.time_out(leader)?;
        }
        self.run.until(&|sim| sim.world().raft_leader(ORDERS) == Some((node(leader), LeaderEpoch(epoch))))?;
        self.run.add_step(Change::Elected { leader, votes: voters(&self.run, leader) })
    }

    /// Makes the leader step down for a candidate whose votes are lost.
    fn force_step_down(&mut self, planned: &EpochPlan) -> Option<()> {
        let rival = planned.followers().find(|&row| Some(row) != self.run.filter.cut_off)?;
        self.run.until(&is_quiet)?;
        self.time_out(rival)?;
        self.run.until(&|sim| replica(sim, planned.leader).is_some_and(|replica| !replica.is_leader()))?;
        let votes = self.run.sim.queue().packets().filter(|(_, _, packet)| is_raft(packet));
        let drops: Vec<Action> = votes.map(|(_, id, _)| Action::Drop(id)).collect();
        drops.into_iter().try_for_each(|action| self.run.apply(action))
    }

    fn time_out(&mut self, row: usize) -> Option<()> {
        self.run.act(&format!("call {} elect orders-0", node(row)))
    }

    fn restart(&mut self, row: usize) -> Option<()> {
        self.run.crash(row)?;
        self.run.wait(ROUND_TRIP)?;
        self.run.bring_up(&[row])?;
        self.run.add_step(Change::Restarted { row })
    }

    /// An AppendEntries carries all that the leader has, so the leader writes only as far as the next follower copies.
    fn replicate(&mut self, planned: &EpochPlan) -> Option<()> {
        let start = planned.inherited().len();
        let is_on_majority = |&end: &usize| {
            2 * planned.ends.iter().filter(|&&other| other >= end).count() > planned.ends.len()
        };
        let on_majority = (0..=planned.log.len()).rfind(is_on_majority)?;
        let hw = match self.run.filter.cut_off {
            Some(_) => on_majority,
            None => on_majority.min(self.goal.high_watermark?.max(start)),
        };
        self.run.filter.max_acknowledged = if hw < on_majority { hw } else { usize::MAX };
        self.heartbeat()?;
        for end in 1..=planned.log.len() {
            let commits = end == hw && hw > start;
            if !commits && !self.ends_batch(planned, end) {
                continue;
            }
            self.run.write(planned.leader, end, "all")?;
            let is_due = |&row: &usize| planned.ends[row] == end || (commits && planned.ends[row] > end);
            self.copy(planned, planned.followers().filter(is_due).collect(), end)?;
            if commits {
                self.heartbeat()?;
                self.run.add_step(Change::Committed { high_watermark: hw })?;
            }
        }
        self.run.until(&is_quiet)
    }

    /// Whether some replica stops copying here, now or in a later epoch. Batches are only copied whole.
    fn ends_batch(&self, planned: &EpochPlan, end: usize) -> bool {
        self.epoch_plans
            .iter()
            .any(|other| other.ends.contains(&end) && shared(&other.log, &planned.log) >= end)
    }

    fn copy(&mut self, planned: &EpochPlan, mut rows: Vec<usize>, end: usize) -> Option<()> {
        let wanted = &planned.log[..end];
        rows.retain(|&row| !log(&self.run.sim, row).starts_with(wanted));
        if rows.is_empty() {
            return Some(());
        }
        let truncated =
            rows.iter().copied().filter(|&row| !wanted.starts_with(&log(&self.run.sim, row))).collect();
        let limit = format!("set {} kafkaraft.append.max.entries", node(planned.leader));
        let omits_no_op = end <= planned.inherited().len();
        self.run.until(&is_quiet)?;
        if omits_no_op {
            self.run.act(&format!("{limit} 1"))?;
        }
        for &row in &rows {
            self.run.filter.goals[row] = end;
        }
        self.run.act(&format!("fire {} Rafts", node(planned.leader)))?;
        self.run.until(&|sim| rows.iter().all(|&row| log(sim, row) == wanted))?;
        self.run.filter.goals.fill(0);
        if omits_no_op {
            self.run.act(&format!("{limit} -"))?;
        }
        self.run.add_step(Change::Copied { rows, end, truncated })
    }

    /// Tells the followers who leads and what is committed, which also resets their election timers.
    fn heartbeat(&mut self) -> Option<()> {
        self.run.until(&is_quiet)?;
        self.run.act(&format!("fire {} Rafts", node(self.leader?)))?;
        self.run.until(&is_quiet)
    }

    fn end(&mut self) -> Option<()> {
        self.run.restart_producer()?;
        if let Some(leader) = self.leader {
            self.heartbeat()?;
            if self.goal.leader != Some(leader) && !self.goal.rows[leader].down {
                self.restart(leader)?;
            }
        }
        self.run.take_down(self.goal.rows_where(|row| row.down))?;
        self.run.until(&|sim| sim.queue().packets().next().is_none())
    }
}

/// Whether no message of the group is in flight.
fn is_quiet(sim: &Sim) -> bool {
    !sim.queue().packets().any(|(_, _, packet)| is_raft(packet))
}

fn is_raft(packet: &InFlight) -> bool {
    matches!(packet.parcel, Parcel::Message(_, Message::PartitionRaft(_)))
}
