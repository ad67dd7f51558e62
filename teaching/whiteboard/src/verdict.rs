//! Decides whether a drawing can happen, and verifies each history by replaying its scenario.

use crate::drawing::{Drawing, Epoch, Kind, Limit};
use crate::observe::{ORDERS, observe};
use crate::recorder::Recorder;
use crate::rules::Violation;
use crate::step::Step;
use crate::{partition, raft};
use kraftscope_core::history::History;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Whether a drawing can happen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// This can happen.
    Possible(Solution),
    /// This cannot happen.
    Impossible(Violation),
    /// No history was found. The search is incomplete, so there may be one.
    NotFound(Option<Hint>),
}

/// One possible history of a drawing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Solution {
    /// A scenario that ends at the drawn state, with the action `baseline`. More lines can be appended.
    pub scenario: String,
    /// That state, including the values that the drawing leaves open.
    pub state: Drawing,
    /// The current leader epoch, which may be higher than every record's epoch.
    pub epoch: Epoch,
    /// How the state arises. The last step has [`Solution::state`]; an untouched Raft group has no steps.
    pub steps: Vec<Step>,
}

/// What to try when no history was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "each variant describes its fields")]
pub enum Hint {
    /// The caller stopped the search.
    Stopped,
    /// Raft: a winner here appends a no-op, which textbooks often omit. There is a history if `row` gets one more record,
    /// of `epoch`.
    AddNoOp { row: usize, epoch: Epoch },
    /// There is a history if the high watermark is `value`.
    HighWatermark { value: usize },
}

/// Searches for a history that leads to the drawing.
///
/// The search is finite and deterministic. It calls `stop` between small steps, and gives up once that returns `true`.
///
/// # Errors
/// Fails at once if the drawing exceeds a limit.
pub fn solve(drawing: &Drawing, stop: &dyn Fn() -> bool) -> Result<Verdict, Limit> {
    drawing.check_limits()?;
    if let Some(violation) = drawing.violation() {
        return Ok(Verdict::Impossible(violation));
    }
    Ok(match search(drawing, stop) {
        Some(solution) => Verdict::Possible(solution),
        None if stop() => Verdict::NotFound(Some(Hint::Stopped)),
        None => Verdict::NotFound(suggest_watermark(drawing, stop).or_else(|| suggest_no_op(drawing, stop))),
    })
}

fn search(drawing: &Drawing, stop: &dyn Fn() -> bool) -> Option<Solution> {
    let mut goal = drawing.completed();
    match drawing.kind {
        Kind::Partition => (drawing.high_watermark.unwrap_or(0)..=goal.high_watermark?)
            .rev()
            .take_while(|_| !stop())
            .find_map(|hw| {
                goal.high_watermark = Some(hw);
                partition::plans(&goal)
                    .iter()
                    .find_map(|plan| verify(partition::execute(&goal, plan, stop)?, &goal))
            }),
        Kind::Raft => raft::plans(&goal, stop)?.iter().find_map(|plan| {
            let run = raft::execute(&goal, plan, stop)?;
            // A leader that had to restart has forgotten what was committed.
            let high_watermark = drawing.high_watermark.or(observe(&run.sim, ORDERS)?.high_watermark);
            verify(run, &Drawing { high_watermark, ..goal.clone() })
        }),
    }
}

fn verify(mut run: Recorder<'_>, goal: &Drawing) -> Option<Solution> {
    let mut state = goal.clone();
    state.min_insync_replicas = goal.min_insync_replicas.map(|_| goal.effective_min_isr());
    if observe(&run.sim, ORDERS)? != state {
        return None;
    }
    let mut scenario = String::from("# One possible history of this drawing:\n");
    for line in state.to_string().lines() {
        scenario += &format!("#   {line}\n");
    }
    scenario += run.script();
    let replay = History::from_text(&scenario).ok()?;
    let sim = replay.sim();
    let is_exact = sim.event() == run.sim.event() && observe(sim, ORDERS)? == state;
    let (_, epoch) = sim.world().leader_of(ORDERS)?;
    (is_exact && sim.checker()?.broken_count() == 0).then_some(Solution {
        scenario,
        state,
        epoch: epoch.0,
        steps: run.steps,
    })
}

fn suggest_watermark(drawing: &Drawing, stop: &dyn Fn() -> bool) -> Option<Hint> {
    let mut open = drawing.clone();
    open.high_watermark.take()?;
    Some(Hint::HighWatermark { value: search(&open, stop)?.state.high_watermark? })
}

fn suggest_no_op(drawing: &Drawing, stop: &dyn Fn() -> bool) -> Option<Hint> {
    if drawing.kind != Kind::Raft {
        return None;
    }
    let full = Drawing { high_watermark: drawing.high_watermark, ..drawing.completed() };
    let epoch = full.epochs().last().map_or(1, |newest| newest + 1);
    let followers = (0..full.rows.len()).filter(|&row| Some(row) != full.leader);
    full.leader.into_iter().chain(followers).find_map(|row| {
        let mut amended = full.clone();
        amended.rows[row].cells.push(Some(epoch));
        amended.check_limits().ok()?;
        search(&amended, stop).map(|_| Hint::AddNoOp { row, epoch })
    })
}

impl fmt::Display for Hint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Hint::Stopped => f.write_str("the search ran out of time; try fewer or smaller epochs"),
            Hint::AddNoOp { row, epoch } => write!(
                f,
                "a winner here appends a no-op; there is a history if you add a record of epoch {epoch} to broker {}",
                row + 1
            ),
            Hint::HighWatermark { value } => write!(f, "there is a history with high-watermark {value}"),
        }
    }
}
