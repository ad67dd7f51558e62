//! Chooses the timing of a lesson, a challenge or stored work.
//!
//! In kraftscope 0.1.0, `run` and `seek` stopped at their last event, so every later action happened a little earlier.
//! A file that declares exact timing always plays with exact times. Any other file may be from that release, and gets
//! the old timing if that repairs it. A recorded attempt is matched with the start that it continues, because it may
//! be older than the declaration.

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
/// The comment that ends [`Lesson::genesis`] if the lesson needs the old timing. The reason follows it.
const OLD_TIMING: &str = "\n# timing of kraftscope 0.1.0: ";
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
        let old = |reason: &str| Lesson {
            genesis: format!("{}{OLD_TIMING}{reason}", exact.genesis),
            ..exact.clone()
        };
        let reason = reason_for_old_timing(exact.problems(source), || old("").problems(source));
        Ok(reason.as_deref().map(old).unwrap_or(exact))
    }

    /// What fails with exact times, if the lesson plays with the old timing.
    #[doc(hidden)]
    pub fn old_timing_reason(&self) -> Option<&str> {
        self.genesis.rsplit_once(OLD_TIMING).map(|(_, reason)| reason)
    }

    /// The timing with which the lesson plays.
    #[doc(hidden)]
    pub fn timing(&self) -> ScriptTiming {
        if self.old_timing_reason().is_some() { ScriptTiming::LastEvent } else { ScriptTiming::Exact }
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
        if self.old_timing_reason().is_some() { ScriptTiming::LastEvent } else { ScriptTiming::Exact }
    }

    /// What fails with exact times, if the challenge plays with the old timing.
    #[doc(hidden)]
    pub fn old_timing_reason(&self) -> Option<String> {
        if self.declares_timing() {
            return None;
        }
        let problems = |timing| self.history_with(timing).map(|start| self.problems(&start));
        reason_for_old_timing(problems(ScriptTiming::Exact), || problems(ScriptTiming::LastEvent))
    }

    /// The start of the challenge, with the timing that leads to a stored `run`.
    #[doc(hidden)]
    pub fn history_before(&self, run: &History) -> Result<History, String> {
        Ok(start_of(run, self.history()?, |timing| self.history_with(timing)))
    }
}

/// The first problem with `exact` times, if the `old` timing has fewer.
fn reason_for_old_timing(exact: Problems, old: impl FnOnce() -> Problems) -> Option<String> {
    let count = |problems: &Problems| problems.as_ref().map_or(usize::MAX, Vec::len);
    let first = exact.as_ref().map_or_else(Some, |problems| problems.first())?;
    (count(&old()) < count(&exact)).then(|| first.replace('\n', " "))
}

/// The `usual` start, unless `run` continues only the one that `play` gives with the old timing.
fn start_of(
    run: &History,
    usual: History,
    play: impl FnOnce(ScriptTiming) -> Result<History, String>,
) -> History {
    let leads_to_run = |start: &History| {
        let own = run.interventions().strip_prefix(start.interventions());
        own.is_some_and(|own| own.first().is_none_or(|first| first.event > start.event()))
    };
    if leads_to_run(&usual) {
        return usual;
    }
    play(ScriptTiming::LastEvent).ok().filter(leads_to_run).unwrap_or(usual)
}
