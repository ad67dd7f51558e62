//! Runs a cluster until it has settled, and reports what happened to the logs.

use super::Start;
use crate::drawing::{Drawing, Epoch};
use crate::logs::{Logs, shared};
use crate::observe::{ORDERS, node, observe};
use crate::recorder::{ROUND_TRIP, Recorder};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::world::words::show_span;
use serde::{Deserialize, Serialize};

/// Where a continuation of the drawn state ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettledRun {
    /// The final state, with its leader, if any. A winner's no-op may take it beyond the limits of a drawing.
    pub state: Drawing,
    /// The final leader epoch.
    pub epoch: Epoch,
    /// What each running follower did. Empty without a running leader.
    pub repairs: Vec<Repair>,
    /// The number of records in the drawn leader's log, or the most recent log, that the final leader lacks.
    pub lost: usize,
    /// How many of those were below the drawn high watermark.
    pub lost_committed: usize,
    /// How to watch it.
    pub watch: Watch,
}

/// How a follower came to match its leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repair {
    /// The follower.
    pub row: usize,
    /// The offsets to which it truncated, one for each round. The last is where it diverged.
    pub cuts: Vec<usize>,
    /// The number of records that it then copied.
    pub copied: usize,
}

/// A continuation of [`Solution::scenario`](crate::Solution::scenario).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watch {
    /// Script lines to append to the scenario, each with its line break. They leave the logs as drawn.
    pub setup: String,
    /// How long to play afterwards, in microseconds of virtual time.
    pub duration_micros: u64,
}

impl Watch {
    /// Script lines that run to the end of the continuation.
    pub fn script(&self) -> String {
        format!("{}run {}\n", self.setup, show_span(Span(self.duration_micros)))
    }
}

impl Start<'_> {
    pub(super) fn outcome(&self, run: &mut Recorder<'_>, max_time: Span) -> Option<SettledRun> {
        let setup = run.script().to_owned();
        let began = run.sim.now();
        let mut state = observe(&run.sim, ORDERS)?;
        let mut epoch = run.sim.world().leader_of(ORDERS)?.1;
        // Even a lost election takes a round trip.
        let mut end = began + ROUND_TRIP;
        while run.sim.next_due()? <= if is_settled(&state) { end } else { began + max_time } {
            let seen = run.notes.len();
            run.tick()?;
            if run.notes.len() == seen {
                continue;
            }
            let next = observe(&run.sim, ORDERS)?;
            if next != state {
                state = next;
                epoch = run.sim.world().leader_of(ORDERS)?.1;
                end = end.max(run.sim.now());
            }
        }
        let logs = Logs::of(&state);
        let drawn = self.logs.of_leader(self.state.leader);
        let leader = state.running_leader();
        let kept = leader.map_or(drawn.len(), |leader| shared(drawn, &logs[leader]));
        let followers = state
            .rows_where(|row| !row.down)
            .into_iter()
            .filter(|&row| leader.is_some_and(|leader| leader != row));
        Some(SettledRun {
            epoch: epoch.0,
            repairs: followers.map(|row| self.repair(run, row, &logs[row])).collect(),
            lost: drawn.len() - kept,
            lost_committed: self.state.high_watermark?.min(drawn.len()).saturating_sub(kept),
            watch: Watch { setup, duration_micros: end.since(began).0 },
            state,
        })
    }

    fn repair(&self, run: &Recorder<'_>, row: usize, log: &[Epoch]) -> Repair {
        let cuts = run.notes.iter().filter_map(|(id, note)| match note {
            Note::LogTruncated { to, .. } if *id == node(row) => Some(to.0 as usize),
            _ => None,
        });
        Repair { row, cuts: cuts.collect(), copied: log.len() - shared(log, &self.logs[row]) }
    }
}

/// Whether everything is committed, and every running replica is in sync.
fn is_settled(state: &Drawing) -> bool {
    state.running_leader().map(|leader| &state.rows[leader]).is_some_and(|leader| {
        state.high_watermark == Some(leader.cells.len())
            && state.rows.iter().all(|row| row.down || row == leader)
    })
}
