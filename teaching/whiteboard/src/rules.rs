//! The rules that prove a drawing impossible.
//!
//! Each holds in every run, including those with unclean elections, power failures, stale leaders and epochs that left
//! no record. A state that is merely hard to reach breaks no rule. As in the paper, Raft's disks lose nothing.
//! A textbook may leave out a leader's no-op. The only assumption is that a drawn Raft leader without a record of its own
//! has not been replaced by another such leader.

use crate::drawing::{Drawing, Epoch, Kind};
use crate::logs::{Logs, before, rank, shared};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Why a drawing cannot happen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The rule that it breaks.
    pub rule: Rule,
    /// The cells to mark. A cell is empty if its record is missing.
    pub cells: Vec<Cell>,
}

/// A place in a drawing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    /// The row, from 0.
    pub row: usize,
    /// The offset, from 0.
    pub offset: usize,
}

/// A broken rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "each variant describes its fields")]
pub enum Rule {
    /// `row` has no record at `offset`, but has a later one.
    Gap { row: usize, offset: usize },
    /// The record of `row` at `offset` has a lower epoch than the record before it.
    EpochDecreases { row: usize, offset: usize },
    /// Both `rows` have `epoch` at `offset`, but differ before it.
    LogMatching { rows: [usize; 2], epoch: Epoch, offset: usize },
    /// `epoch` starts at different offsets in the two `rows`, although it had one leader.
    EpochStart { rows: [usize; 2], epoch: Epoch },
    /// The high watermark is beyond `end`, where the log of the leader, or the most recent log, ends.
    WatermarkBeyondLog { end: usize },
    /// Partition: `row` leads, but is not in the ISR.
    LeaderOutsideIsr { row: usize },
    /// Partition: `row` is in the ISR, but lacks the committed record at `offset`.
    IsrLacksCommitted { row: usize, offset: usize },
    /// Raft: `row` has a record of epoch 0, which has no leader.
    EpochZero { row: usize },
    /// Raft: `row` leads, but cannot have won a majority, because the `refusers` have more recent logs.
    LeaderBehind { row: usize, refusers: Vec<usize> },
    /// Raft: the leader of `epoch` cannot have won, because at least `refusals` replicas had more recent logs.
    NoMajority { epoch: Epoch, refusals: usize },
    /// Raft: the record at `offset` is committed, but no majority has it.
    CommittedOnMinority { offset: usize },
    /// Raft: the record at `offset` is committed, but `rival` has a later epoch without it, and no majority has a record
    /// that is later still (the paper's figure 8).
    OldEpochCommitted { offset: usize, rival: usize },
}

type Check = Result<(), Violation>;

impl Drawing {
    /// The first rule that the drawing breaks. `None` does not prove that it can happen.
    pub fn violation(&self) -> Option<Violation> {
        check(self).err()
    }
}

fn check(drawing: &Drawing) -> Check {
    let logs = Logs::of(drawing);
    check_rows(drawing, &logs)?;
    for second in 0..logs.len() {
        (0..second).try_for_each(|first| check_pair(&logs, [first, second]))?;
    }
    let full = drawing.completed();
    match drawing.kind {
        Kind::Partition => check_isr(&full, &logs),
        Kind::Raft => {
            check_leader(&full, &logs)?;
            full.epochs().into_iter().try_for_each(|epoch| check_election(&logs, epoch))?;
            check_commit(&full, &logs)
        }
    }
}

fn broken(rule: Rule, cells: impl IntoIterator<Item = (usize, usize)>) -> Check {
    Err(Violation { rule, cells: cells.into_iter().map(|(row, offset)| Cell { row, offset }).collect() })
}

fn check_rows(drawing: &Drawing, logs: &Logs) -> Check {
    for (row, log) in logs.iter().enumerate() {
        if log.len() < drawing.rows[row].end() {
            return broken(Rule::Gap { row, offset: log.len() }, [(row, log.len())]);
        }
        if let Some(offset) = (1..log.len()).find(|&offset| log[offset] < log[offset - 1]) {
            return broken(Rule::EpochDecreases { row, offset }, [(row, offset - 1), (row, offset)]);
        }
        if drawing.kind == Kind::Raft && log.first() == Some(&0) {
            return broken(Rule::EpochZero { row }, [(row, 0)]);
        }
    }
    Ok(())
}

/// Two logs have no epoch in common after they diverge.
fn check_pair(logs: &Logs, rows: [usize; 2]) -> Check {
    let [a, b] = rows.map(|row| &logs[row]);
    let fork = shared(a, b);
    if let Some(offset) = (fork..a.len().min(b.len())).find(|&offset| a[offset] == b[offset]) {
        let cells = rows.into_iter().flat_map(|row| [(row, fork), (row, offset)]);
        return broken(Rule::LogMatching { rows, epoch: a[offset], offset }, cells);
    }
    match a[fork..].iter().find(|epoch| b[fork..].contains(epoch)) {
        Some(&epoch) => {
            broken(Rule::EpochStart { rows, epoch }, rows.map(|row| (row, before(&logs[row], epoch).len())))
        }
        None => Ok(()),
    }
}

/// A member that is down may have lost the end of its log in a power failure, but cannot have other records instead.
fn check_isr(drawing: &Drawing, logs: &Logs) -> Check {
    let Some(leader) = drawing.leader else { return Ok(()) };
    if drawing.rows[leader].out {
        return broken(Rule::LeaderOutsideIsr { row: leader }, []);
    }
    let hw = drawing.high_watermark.unwrap_or(0);
    let end = logs[leader].len();
    if end < hw && !drawing.rows[leader].down {
        return broken(Rule::WatermarkBeyondLog { end }, [(leader, end)]);
    }
    for row in drawing.rows_where(|row| !row.out) {
        let offset = shared(&logs[row], &logs[leader]);
        let diverges = offset < logs[row].len().min(end);
        let is_short = offset == logs[row].len() && !drawing.rows[row].down;
        if offset < hw && (diverges || is_short) {
            return broken(Rule::IsrLacksCommitted { row, offset }, [(leader, offset), (row, offset)]);
        }
    }
    Ok(())
}

/// Whether an epoch between `epoch` and the newest one left no record. Its leader may have spread older records.
fn has_unseen_epoch_after(drawing: &Drawing, epoch: Epoch) -> bool {
    let later: Vec<Epoch> = drawing.epochs().into_iter().filter(|&other| other > epoch).collect();
    later.last().is_some_and(|newest| (newest - epoch) as usize > later.len())
}

/// A leader that did not write its own last record was elected with the log that it has now.
fn check_leader(drawing: &Drawing, logs: &Logs) -> Check {
    let Some(row) = drawing.leader.filter(|&row| !logs.is_complete(&logs[row])) else { return Ok(()) };
    let refusers = logs.rows_where(&|log| rank(log) > rank(&logs[row]));
    let last_epoch = logs[row].last().copied().unwrap_or(0);
    if logs.len() - refusers.len() >= logs.majority() || has_unseen_epoch_after(drawing, last_epoch) {
        return Ok(());
    }
    let cells = refusers.iter().map(|&row| (row, logs[row].len() - 1));
    broken(Rule::LeaderBehind { row, refusers: refusers.clone() }, cells)
}

/// Counts the replicas that must have refused the leader of `epoch`.
///
/// Every older record that still exists was on some replica then, and each branch needs its own replica. Its other
/// holders do not count, because a later leader may have spread it (the paper's figure 8).
fn check_election(logs: &Logs, epoch: Epoch) -> Check {
    let candidate = before(logs.written_in(epoch).unwrap_or_default(), epoch);
    let older = Logs(logs.iter().map(|log| before(log, epoch).to_vec()).collect());
    let mut refusers = older.rows_where(&|log| rank(log) > rank(candidate));
    refusers.retain(|&row| {
        let holders = older.holders(&older[row]);
        holders[0] == row && holders.iter().all(|&other| older[other] == older[row])
    });
    if logs.len() - refusers.len() >= logs.majority() {
        return Ok(());
    }
    let winners = logs.rows_where(&|log| log.contains(&epoch)).into_iter().map(|row| (row, candidate.len()));
    let cells = winners.chain(refusers.iter().map(|&row| (row, older[row].len() - 1)));
    broken(Rule::NoMajority { epoch, refusals: refusers.len() }, cells)
}

fn check_commit(drawing: &Drawing, logs: &Logs) -> Check {
    let log = logs.of_leader(drawing.leader);
    let hw = drawing.high_watermark.unwrap_or(0);
    if hw <= logs.committable(log) {
        return Ok(());
    }
    let Some(committed) = log.get(..hw) else {
        return broken(
            Rule::WatermarkBeyondLog { end: log.len() },
            drawing.leader.map(|row| (row, log.len())),
        );
    };
    let offset = hw - 1;
    let holders = logs.holders(committed);
    let cells = holders.iter().map(|&row| (row, offset));
    match logs.rival(committed) {
        Some(rival) if holders.len() >= logs.majority() => {
            broken(Rule::OldEpochCommitted { offset, rival }, cells.chain([(rival, logs[rival].len() - 1)]))
        }
        _ => broken(Rule::CommittedOnMinority { offset }, cells),
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |row: &usize| format!("broker {}", row + 1);
        let both = |[a, b]: &[usize; 2]| format!("brokers {} and {}", a + 1, b + 1);
        f.write_str(&match self {
            Rule::Gap { row, offset } => {
                format!("{} has a gap at offset {offset}, but a log only grows at its end", name(row))
            }
            Rule::EpochDecreases { row, offset } => {
                format!("epochs never decrease in a log, but they do on {} at offset {offset}", name(row))
            }
            Rule::LogMatching { rows, epoch, offset } => {
                format!(
                    "{} both have epoch {epoch} at offset {offset}, so their logs must agree before it",
                    both(rows)
                )
            }
            Rule::EpochStart { rows, epoch } => {
                format!("epoch {epoch} had one leader, so it must start at the same offset on {}", both(rows))
            }
            Rule::WatermarkBeyondLog { end } => {
                format!("the high watermark is beyond the log, which ends at {end}")
            }
            Rule::LeaderOutsideIsr { row } => format!("{} leads, so it must be in the ISR", name(row)),
            Rule::IsrLacksCommitted { row, offset } => {
                format!(
                    "{} is in the ISR, so it must have the committed record at offset {offset}",
                    name(row)
                )
            }
            Rule::EpochZero { row } => {
                format!("{} has epoch 0, but Raft's first leader has epoch 1", name(row))
            }
            Rule::LeaderBehind { row, refusers } => {
                format!(
                    "{} cannot have won a majority, because {} brokers have more recent logs (assuming that \
                     no later leader, which wrote nothing, gave them those records)",
                    name(row),
                    refusers.len()
                )
            }
            Rule::NoMajority { epoch, refusals } => format!(
                "the leader of epoch {epoch} cannot have won a majority, because {refusals} brokers had \
                 more recent logs"
            ),
            Rule::CommittedOnMinority { offset } => {
                format!("offset {offset} cannot be committed, because no majority has it")
            }
            Rule::OldEpochCommitted { offset, rival } => format!(
                "offset {offset} cannot be committed: {} has a later epoch without it, and a leader counts \
                 replicas only for records of its own epoch",
                name(rival)
            ),
        })
    }
}
