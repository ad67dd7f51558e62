//! The result of a run in words, always in one form: a verdict, at most one reason, a timeline and a ledger.
//!
//! The facts are the turning points of the run's [`Account`]. The verdict has a fixed order: lost records, refused
//! requests, clients that gave up, other harm, the stops that go on, those that have ended, and then what changed.
//! The verdict on two runs is their first difference in that order.

mod changes;
mod controllers;
mod failures;
mod finding;
mod groups;
mod harms;
mod reasons;
mod report;
mod states;
mod stops;
#[cfg(test)]
mod tests;
mod verdict;

pub use report::{HarmEntry, LabelledLane, LaneKind, Mark, RunReport, Segment, Tone};
pub use states::{state_label, state_reason};

use crate::words::Words;
use finding::Analysis;
use kraftscope_core::account::Account;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;

/// How many more events than the run itself its baseline may need. A healthy cluster is busier than a broken one.
const MAX_EXTRA_EVENTS: u64 = 60_000;

/// A run whose cursor is where it has settled.
#[derive(Clone, Copy, Debug)]
pub struct Run<'a> {
    history: &'a History,
    start: Position,
}

/// The result of a run, or of two variants of it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The verdict.
    pub headline: String,
    /// At most one reason, which belongs to the verdict's harm, state or change.
    pub reasons: Vec<String>,
    /// The timeline and the ledger of each run. Of two, the first is without the change, and both have the same lanes.
    pub sheets: Vec<RunReport>,
    /// The main figures of two runs, for programs that show a table instead of the reports.
    pub rows: Vec<Row>,
    /// Whether two runs differ, or anything has happened in a single one.
    pub differs: bool,
    /// Whether that is at most a detail, such as the number of running processes.
    pub is_minor: bool,
}

/// One value in both runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// What is measured.
    pub label: String,
    /// The value without the change.
    pub without: String,
    /// The value with it.
    pub with: String,
    /// Whether the change does harm in this respect.
    pub is_worse: bool,
}

/// The setting in which two runs differ.
#[derive(Clone, Debug, Default)]
pub struct Setting {
    /// Its value in the run without the change, such as `acks=all`.
    old: Option<String>,
    /// What it does in general.
    rule: Option<String>,
}

impl Outcome {
    fn with(self, mut reports: Vec<RunReport>) -> Outcome {
        for report in &mut reports {
            report.notes.retain(|note| !self.headline.contains(note));
        }
        Outcome { sheets: reports, ..self }
    }
}

impl Setting {
    /// A setting with its old value, and a sentence on what it does.
    pub const fn new(old: String, rule: Option<String>) -> Setting {
        Setting { old: Some(old), rule }
    }
}

impl<'a> Run<'a> {
    /// The part of a run from `start` to its cursor.
    pub const fn new(history: &'a History, start: Position) -> Run<'a> {
        Run { history, start }
    }
}

/// A copy of a run at this event, without its later actions.
#[cfg(test)]
pub(crate) fn fork(original: &History, event: StepId) -> History {
    original.fork(event)
}

/// What has happened in one run.
pub fn of_run(words: &Words<'_>, subject: Subject, run: Run<'_>) -> Outcome {
    let analysis = Analysis::of(words, subject, run);
    verdict::of_run(&analysis).with(report::of(&[&analysis]))
}

/// Compares two runs.
pub fn compare(
    words: &Words<'_>,
    subject: Subject,
    with: Run<'_>,
    without: Run<'_>,
    setting: Option<Setting>,
) -> Outcome {
    let [with, without] = &[with, without].map(|run| Analysis::of(words, subject, run));
    let verdict = verdict::of_difference(with, without, setting.unwrap_or_default());
    verdict.with(report::of(&[without, with]))
}

/// Compares a run with the same cluster, left alone from the start for equally long.
pub fn of_actions(words: &Words<'_>, subject: Subject, run: Run<'_>) -> Outcome {
    compare(words, subject, run, Run::new(&left_alone(run), run.start), None)
}

/// The result of each variant of a comparison. Their reports have the same lanes.
pub fn of_variants(words: &Words<'_>, subject: Subject, runs: &[Run<'_>]) -> Vec<Outcome> {
    let analyses = Vec::from_iter(runs.iter().map(|run| Analysis::of(words, subject, *run)));
    let reports = report::of(&Vec::from_iter(&analyses));
    analyses
        .iter()
        .zip(reports)
        .map(|(analysis, report)| verdict::of_run(analysis).with(vec![report]))
        .collect()
}

/// The first event from `earliest` on at which the scene shows what the run's outcome states.
pub fn evidence(subject: Subject, run: Run<'_>, earliest: StepId) -> StepId {
    let account = Account::new(run.history, run.start);
    let partition = match subject {
        Subject::Quorum | Subject::Group(_) => None,
        _ => finding::main_partition(&account, &run.history.sim().view(0), subject),
    };
    account.evidence(partition, earliest)
}

fn left_alone(Run { history, start }: Run<'_>) -> History {
    let mut usual = history.fork(start.event);
    usual.run_to(history.now(), history.event().0.saturating_sub(start.event.0) + MAX_EXTRA_EVENTS);
    usual
}
