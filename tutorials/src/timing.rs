//! Chooses the timing of a lesson, a challenge or stored work.
//!
//! In kraftscope 0.1.0, `run` and `seek` stopped at their last event, so every later action happened a little earlier.
//! Up to 0.1.1, a cut link kept only its latest messages. A file that declares exact timing always plays by the current
//! rules. Any other file may be from those releases, and gets an old timing if that repairs it. A recorded attempt is
//! matched with the start that it continues, because it may be older than the declaration.

use crate::level::Level;
use crate::{Lesson, LessonError, parse};
use kraftscope_core::history::{History, ScriptTiming};
use kraftscope_core::scenario::words::fold_line;

/// The kind of a lesson's block, and the first word of a challenge's line, that declares the timing.
pub(crate) const KEYWORD: &str = "timing";
/// The only timing that a file can declare.
pub(crate) const EXACT: &str = "exact";
/// The comment that starts [`Level::scenario`] if the challenge declares its timing. A file's own comment cannot be
/// mistaken for it, because [`Level::read`] drops the comments before the scenario.
const DECLARED: &str = "# timing exact\n";
/// The timings of earlier releases, in the order in which they are tried.
const OLDER: [ScriptTiming; 3] =
    [ScriptTiming::LastEvent, ScriptTiming::ExactWithOldCuts, ScriptTiming::LastEventWithOldCuts];
/// The most events that are simulated to find out whether a lesson runs.
const MAX_TRIAL_EVENTS: u64 = 100_000;

/// The problems of a lesson or a challenge, or the error that stops it from opening.
type Problems = Result<Vec<String>, String>;

/// Checks the value of a declaration.
pub(crate) fn check(value: &str) -> Result<(), String> {
    match fold_line(value.trim()).trim() {
        EXACT => Ok(()),
        "" => Err(format!("the timing is missing: write '{EXACT}'")),
        other => Err(format!("unknown timing '{other}': write '{EXACT}'")),
    }
}

impl Lesson {
    /// The block with which a generated lesson declares its timing, before its first card.
    #[doc(hidden)]
    pub const TIMING_BLOCK: &str = "```timing\nexact\n```";

    /// Like [`Lesson::read`], for a file that may have been written for an earlier release. This runs the lesson,
    /// unless it declares its timing.
    #[doc(hidden)]
    pub fn read_custom(source: &str) -> Result<Lesson, LessonError> {
        let exact = Lesson::read(source)?;
        if parse::declares_timing(source) {
            return Ok(exact);
        }
        let old = |timing, reason: &str| Lesson {
            genesis: format!("{}{}{reason}", exact.genesis, comment(timing)),
            ..exact.clone()
        };
        let repair = repair(source, exact.problems(source), |timing| old(timing, "").problems(source));
        Ok(repair.map(|(timing, reason)| old(timing, &reason)).unwrap_or(exact))
    }

    /// What fails with exact times, if the lesson plays with an old timing.
    #[doc(hidden)]
    pub fn old_timing_reason(&self) -> Option<&str> {
        self.old_timing().map(|(_, reason)| reason)
    }

    /// The timing with which the lesson plays.
    #[doc(hidden)]
    pub fn timing(&self) -> ScriptTiming {
        self.old_timing().map_or(ScriptTiming::Exact, |(timing, _)| timing)
    }

    fn old_timing(&self) -> Option<(ScriptTiming, &str)> {
        OLDER.into_iter().find_map(|timing| Some((timing, self.genesis.rsplit_once(&comment(timing))?.1)))
    }

    /// The [opening](Lesson::opening) of a card, with the timing that leads to a stored `run`.
    #[doc(hidden)]
    pub fn history_before(&self, step: usize, run: &History) -> Result<History, String> {
        Ok(start_of(run, self.opening(step)?, |timing| {
            self.after_premise(step, self.history_with(step, timing)?)
        }))
    }

    /// The start of a card's goal, with the timing that leads to a stored `run`.
    #[doc(hidden)]
    pub fn goal_start_before(&self, step: usize, run: &History) -> Result<History, String> {
        Ok(start_of(run, self.goal_start(step)?, |timing| self.goal_start_with(step, timing)))
    }

    /// The cards that miss a named beat or their goal.
    fn problems(&self, source: &str) -> Problems {
        Lesson::rehearse_with(source, MAX_TRIAL_EVENTS, self.timing()).map_err(|error| error.to_string())?;
        let mut found = Vec::new();
        self.for_each_card_run(|card, run| {
            let step = &self.steps[card];
            let missed = step.goal.as_ref().filter(|goal| !goal.is_reached(&run.history));
            let problem = missed.map(|_| "the solution does not reach the goal".to_owned());
            let problem = problem.or_else(|| run.storyboard(step).err());
            found.extend(problem.map(|problem| format!("card {}: {problem}", card + 1)));
        })?;
        Ok(found)
    }
}

impl Level {
    /// Adds or removes the line `timing exact`.
    #[doc(hidden)]
    pub fn set_declares_timing(&mut self, declares: bool) {
        self.scenario = [if declares { DECLARED } else { "" }, self.setup()].concat();
    }

    pub(crate) fn declares_timing(&self) -> bool {
        self.scenario.starts_with(DECLARED)
    }

    /// The scenario as it is in the file.
    pub(crate) fn setup(&self) -> &str {
        self.scenario.strip_prefix(DECLARED).unwrap_or(&self.scenario)
    }

    /// The timing with which a custom challenge plays. This runs its solutions, unless it declares its timing.
    #[doc(hidden)]
    pub fn timing(&self) -> ScriptTiming {
        self.old_timing().map_or(ScriptTiming::Exact, |(timing, _)| timing)
    }

    /// What fails with exact times, if the challenge plays with the old timing.
    #[doc(hidden)]
    pub fn old_timing_reason(&self) -> Option<String> {
        self.old_timing().map(|(_, reason)| reason)
    }

    fn old_timing(&self) -> Option<(ScriptTiming, String)> {
        if self.declares_timing() {
            return None;
        }
        let problems = |timing| self.history_with(timing).map(|start| self.problems(&start));
        repair(&self.text(), problems(ScriptTiming::Exact), problems)
    }

    /// The start of the challenge, with the timing that leads to a stored `run`.
    #[doc(hidden)]
    pub fn history_before(&self, run: &History) -> Result<History, String> {
        Ok(start_of(run, self.history()?, |timing| self.history_with(timing)))
    }
}

/// The old timings that can make a difference to a file.
pub(crate) fn older(source: &str) -> &'static [ScriptTiming] {
    let may_cut = source.split_whitespace().any(|word| matches!(word, "cut" | "isolate"));
    if may_cut { &OLDER } else { &OLDER[..1] }
}

/// The comment that ends [`Lesson::genesis`] if the lesson needs an old timing. The reason follows it.
fn comment(timing: ScriptTiming) -> String {
    format!("\n# old timing {timing:?}: ")
}

/// The `old` timing with the fewest problems, if it has fewer than `exact` times, and the first of theirs.
fn repair(
    source: &str,
    exact: Problems,
    old: impl Fn(ScriptTiming) -> Problems,
) -> Option<(ScriptTiming, String)> {
    let count = |problems: &Problems| problems.as_ref().map_or(usize::MAX, Vec::len);
    let first = exact.as_ref().map_or_else(Some, |problems| problems.first())?;
    let counts = older(source).iter().map(|&timing| (timing, count(&old(timing))));
    let (timing, fewest) = counts.min_by_key(|(_, count)| *count)?;
    (fewest < count(&exact)).then(|| (timing, first.replace('\n', " ")))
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
    let has_old_cuts = run.genesis().has_old_cut_links();
    if usual.genesis().has_old_cut_links() == has_old_cuts && leads_to_run(&usual) {
        return usual;
    }
    let mut starts = ScriptTiming::with_cuts(has_old_cuts).into_iter().filter_map(|timing| play(timing).ok());
    starts.find(leads_to_run).unwrap_or(usual)
}
