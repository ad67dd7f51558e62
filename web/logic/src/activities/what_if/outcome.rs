//! Concludes a what-if by comparing it with the run without it.
//!
//! If it changes a setting, the other run has the same faults and the old setting. Otherwise that run has no faults
//! from the first assumption on.

use super::route::{Route, settle};
use super::variation::Variation;
use crate::i18n::outcome::{self, Outcome, Run, RunReport, Setting, Tone};
use crate::i18n::words::Words;
use crate::run::report::{Report, attributed};
use kraftscope_core::history::History;
use std::rc::Rc;

/// The last step of a what-if.
#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    /// Its last run is the what-if's own.
    pub report: Rc<Report>,
    /// Whether the other run has the old settings, instead of no assumptions.
    has_old_settings: bool,
}

pub(super) fn compare(route: &Route, words: &Words<'_>) -> Comparison {
    let of_settings = with_old_settings(route, words);
    let has_old_settings = of_settings.is_some();
    let is_final = route.is_final && of_settings.as_ref().is_none_or(|(.., is_final)| *is_final);
    let (outcome, names) =
        of_settings.map_or_else(|| without_assumptions(route, words), |(outcome, names, _)| (outcome, names));
    let mut report = Report::of(outcome, &names);
    let either_way = words.tell("outcome.word.both", &[("text", String::new())]);
    if has_old_settings
        && let Some(setting) = new_setting(route, words)
        && !report.verdict.starts_with(&setting)
        && !report.verdict.contains(&either_way)
    {
        report.verdict = attributed(words.lang, &setting, &report.verdict);
    }
    if !has_old_settings && is_uneventful(&report.runs[0].sheet) {
        report.runs.remove(0);
    }
    if !is_final {
        report.remarks.push(words.tell("outcome.early", &[]));
    }
    if !route.run.skipped.is_empty() {
        report.remarks.push(words.tell("what-if.skipped", &[("n", route.run.skipped.len().to_string())]));
    }
    Comparison { report: Rc::new(report), has_old_settings }
}

impl Comparison {
    /// A copy of the run with this index in the report.
    pub(super) fn run(&self, route: &Route, index: usize) -> Option<History> {
        let Route { run, choices, plan, .. } = route;
        let Comparison { report, has_old_settings } = self;
        if index + 1 == report.runs.len() {
            Some(run.history.clone())
        } else if *has_old_settings {
            Some(choices.baseline(plan).ok()?.history)
        } else {
            Some(run.history.fork(report.runs[index].sheet.start.event))
        }
    }
}

/// The only changed setting, if it has a name that can follow "with".
fn new_setting(Route { run, choices, .. }: &Route, words: &Words<'_>) -> Option<String> {
    match choices.variations[..] {
        [Variation::MinIsr(minimum)] => Some(format!("min.insync.replicas={minimum}")),
        [only @ (Variation::Acks(_) | Variation::Controllers(2..) | Variation::Replicas(_))] => {
            only.column(words, run.history.sim(), choices.subject)
        }
        _ => None,
    }
}

/// Whether a run has nothing to show beyond the lead-in of the other one.
fn is_uneventful(sheet: &RunReport) -> bool {
    sheet.harms.is_empty()
        && sheet.lanes.iter().all(
            |lane| matches!(&lane.segments[..], [only] if matches!(only.tone, Tone::Works | Tone::Neutral)),
        )
}

/// The flag says whether the run with the old settings has reached its end.
/// `None` if no setting has changed, or if an assumption needs the new cluster.
fn with_old_settings(route: &Route, words: &Words<'_>) -> Option<(Outcome, [String; 2], bool)> {
    let Route { run, choices, plan, .. } = route;
    let variation = *choices.variations.first()?;
    let mut usual = choices.baseline(plan).ok()?;
    let is_final = settle(&mut usual.history);
    let line = route.first_line.min(run.script.first_assumption().unwrap_or(usize::MAX));
    let is_only = choices.variations.len() == 1;
    let rule = match variation.rule() {
        Some(name) if is_only => Some(words.tell(&format!("what-if.rule.{name}"), &[])),
        _ => None,
    };
    let column = |history: &History, key| match variation.column(words, history.sim(), choices.subject) {
        Some(value) if is_only => value,
        _ => words.tell(key, &[]),
    };
    let columns = [column(&usual.history, "what-if.column.old"), column(&run.history, "what-if.column.new")];
    let from = |line: usize| {
        let [with, without] = [&**run, &usual].map(|run| Run::new(&run.history, run.script.start_of(line)));
        outcome::compare(
            words,
            choices.scene(),
            with,
            without,
            Some(Setting::new(columns[0].clone(), rule.clone())),
        )
    };
    let mut outcome = from(line);
    // The setting holds from the start of the run, so it can have decided a record's fate before the part that plays.
    if !differs_in_harm(&outcome)
        && let Some(fault) = run.history.interventions().iter().find(|done| done.action.is_fault())
        && let Some(earlier) = run.script.lines[..line].iter().position(|it| it.end.event >= fault.event)
    {
        outcome = Some(from(earlier)).filter(differs_in_harm).unwrap_or(outcome);
    }
    Some((outcome, columns, is_final))
}

fn differs_in_harm(outcome: &Outcome) -> bool {
    let harms = |sheet: &RunReport| Vec::from_iter(sheet.harms.iter().map(|harm| harm.kind));
    outcome.sheets.windows(2).any(|pair| harms(&pair[0]) != harms(&pair[1]))
}

fn without_assumptions(
    Route { run, choices, first_line, .. }: &Route,
    words: &Words<'_>,
) -> (Outcome, [String; 2]) {
    let start = run.script.start_of(run.script.first_assumption().unwrap_or(*first_line));
    let outcome = outcome::of_actions(words, choices.scene(), Run::new(&run.history, start));
    (outcome, ["what-if.column.without", "what-if.column.with"].map(|key| words.tell(key, &[])))
}
