//! Migrates lessons, challenges and stored work from earlier releases, by choosing their semantics and their timing.
//!
//! A file in format 2 always plays by the current rules. One in format 1 keeps the [`Semantics`] of kraftscope 0.1.
//!
//! In kraftscope 0.1.0, `run` and `seek` stopped at their last event, so every later action happened a little earlier.
//! Up to 0.1.1, a cut link kept only its latest messages. A file in format 1 that does not declare exact timing may be
//! from those releases, and gets an old timing if that repairs it. A recorded attempt is matched with the start that it
//! continues, because it may be older than the file.
//!
//! An old timing can hide a mistake, so `kraftscope lesson` reports a file that needs one. It also lets a `shutdown`
//! directly after `until ready` happen at once, as it did in answers up to 0.1.2.

use crate::challenge::Challenge;
use crate::{FileFormat, Lesson, LessonError};
use kraftscope_core::config::Semantics;
use kraftscope_core::history::{History, ScriptTiming};
use kraftscope_core::scenario::{FORMAT, semantics_line};

/// The timings of earlier releases, in the order in which they are tried.
const OLDER: [ScriptTiming; 3] =
    [ScriptTiming::LastEvent, ScriptTiming::ExactWithOldCuts, ScriptTiming::LastEventWithOldCuts];
/// The most events that are simulated to find out whether a lesson runs.
const MAX_TRIAL_EVENTS: u64 = 100_000;

/// The problems of a lesson or a challenge, or the error that stops it from opening.
type Problems = Result<Vec<String>, String>;

/// The timing of an earlier release, with which a file has fewer problems.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OldTiming {
    /// The timing.
    pub timing: ScriptTiming,
    /// What fails with exact times.
    pub reason: String,
}

impl FileFormat {
    /// The newest semantics that the file's runs can have.
    pub(crate) const fn semantics(self) -> Semantics {
        match self {
            FileFormat::Undeclared | FileFormat::ExactTiming => Semantics::V0_1,
            FileFormat::Current => Semantics::Current,
        }
    }
}

/// The text of a cluster from a file with these semantics, so that it keeps them wherever it is used.
pub(crate) fn with_semantics(cluster: &str, semantics: Semantics) -> String {
    let is_recorded = cluster.starts_with(&format!("format {FORMAT}\n"));
    match semantics_line(semantics) {
        Some(line) if !is_recorded && !cluster.starts_with(line) => format!("{line}\n{cluster}"),
        _ => cluster.to_owned(),
    }
}

impl Lesson {
    /// Like [`Lesson::read`], for a file that may have been written for an earlier release. This runs the lesson,
    /// unless it declares its timing.
    pub fn read_custom(source: &str) -> Result<Lesson, LessonError> {
        let exact = Lesson::read(source)?;
        if Lesson::format_of(source) != FileFormat::Undeclared {
            return Ok(exact);
        }
        let problems = |timing| {
            let old_timing = Some(OldTiming { timing, reason: String::new() });
            Lesson { old_timing, ..exact.clone() }.problems(source)
        };
        let repair = repair(source, exact.problems(source), problems);
        Ok(Lesson { old_timing: repair, ..exact })
    }

    /// The timing with which the lesson plays.
    pub fn timing(&self) -> ScriptTiming {
        self.old_timing.as_ref().map_or(ScriptTiming::Exact, |old| old.timing)
    }

    /// The [opening](Lesson::opening) of a card, with the timing that leads to a stored `run`.
    pub fn history_before(&self, step: usize, run: &History) -> Result<History, String> {
        Ok(start_of(run, self.opening(step)?, |timing| {
            self.after_premise(step, self.history_with(step, timing)?)
        }))
    }

    /// The start of a card's goal, with the timing that leads to a stored `run`.
    pub fn goal_start_before(&self, step: usize, run: &History) -> Result<History, String> {
        Ok(start_of(run, self.goal_start(step)?, |timing| self.goal_start_with(step, timing)))
    }

    /// The cards that miss a named beat or their goal.
    fn problems(&self, source: &str) -> Problems {
        Lesson::rehearse_with(source, MAX_TRIAL_EVENTS, self.timing()).map_err(|error| error.to_string())?;
        let mut found = Vec::new();
        self.for_each_card_run(|card, run| {
            let step = &self.cards[card];
            let missed = step.goal.as_ref().filter(|goal| !goal.is_reached(&run.history));
            let problem = missed.map(|_| "the solution does not reach the goal".to_owned());
            let problem = problem.or_else(|| run.storyboard(step).err());
            found.extend(problem.map(|problem| format!("card {}: {problem}", card + 1)));
        })?;
        Ok(found)
    }
}

impl Challenge {
    /// The timing with which a custom challenge plays. This runs its solutions, unless it declares its timing.
    pub fn timing(&self) -> ScriptTiming {
        self.old_timing().map_or(ScriptTiming::Exact, |old| old.timing)
    }

    /// The timing of an earlier release, if the challenge needs it.
    pub fn old_timing(&self) -> Option<OldTiming> {
        if self.format != FileFormat::Undeclared {
            return None;
        }
        let problems = |timing| self.history_with(timing).map(|start| self.problems(&start));
        repair(&self.text(), problems(ScriptTiming::Exact), problems)
    }

    /// The start of the challenge, with the timing that leads to a stored `run`.
    pub fn history_before(&self, run: &History) -> Result<History, String> {
        Ok(start_of(run, self.history()?, |timing| self.history_with(timing)))
    }
}

/// The old timings that can make a difference to a file.
pub(crate) fn older(source: &str) -> &'static [ScriptTiming] {
    let may_cut = source.split_whitespace().any(|word| matches!(word, "cut" | "isolate"));
    if may_cut { &OLDER } else { &OLDER[..1] }
}

/// The `old` timing with the fewest problems, if it has fewer than `exact` times, and the first of theirs.
fn repair(source: &str, exact: Problems, old: impl Fn(ScriptTiming) -> Problems) -> Option<OldTiming> {
    let count = |problems: &Problems| problems.as_ref().map_or(usize::MAX, Vec::len);
    let first = exact.as_ref().map_or_else(Some, |problems| problems.first())?;
    let counts = older(source).iter().map(|&timing| (timing, count(&old(timing))));
    let (timing, fewest) = counts.min_by_key(|(_, count)| *count)?;
    (fewest < count(&exact)).then(|| OldTiming { timing, reason: first.replace('\n', " ") })
}

/// The `usual` start, unless `run` continues only the one that `play` gives with another timing.
fn start_of(
    run: &History,
    usual: History,
    play: impl Fn(ScriptTiming) -> Result<History, String>,
) -> History {
    let leads_to_run = |start: &History| {
        let own = run.interventions().strip_prefix(start.interventions());
        own.is_some_and(|own| own.first().is_none_or(|first| first.event > start.event()))
    };
    let semantics = run.genesis().settings.semantics;
    if usual.genesis().settings.semantics == semantics && leads_to_run(&usual) {
        return usual;
    }
    let (exact, last_event) = ScriptTiming::with_semantics(semantics);
    let mut starts = [exact].into_iter().chain(last_event).filter_map(|timing| play(timing).ok());
    starts.find(leads_to_run).unwrap_or(usual)
}
