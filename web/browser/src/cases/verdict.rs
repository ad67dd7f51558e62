//! The pass criteria for browser cases, and the totals of a run.
//!
//! A case is retried only if its browser crashed, and only once. Any other failure is a fault or a race, which a retry
//! would hide. With `--strict` there is no retry at all.
use crate::webdriver::Crash;
use anyhow::{Error, Result};

#[derive(Debug)]
pub(super) enum Verdict {
    Passed,
    /// The browser crashed with this error, and the retry passed.
    Flaky(Error),
    /// The errors of the first attempt and of the retry, if there was one.
    Failed(Vec<Error>),
}

impl Verdict {
    /// Runs a case as often as the rule requires. `attempt` gets the number of the attempt, from 1.
    pub(super) fn of(strict: bool, mut attempt: impl FnMut(u32) -> Result<()>) -> Self {
        let Err(first) = attempt(1) else { return Self::Passed };
        if strict || !first.is::<Crash>() {
            return Self::Failed(vec![first]);
        }
        match attempt(2) {
            Ok(()) => Self::Flaky(first),
            Err(second) => Self::Failed(vec![first, second]),
        }
    }

    /// The lines for the log.
    pub(super) fn describe(&self, case: &str) -> String {
        let (word, errors) = match self {
            Self::Passed => ("ok", &[][..]),
            Self::Flaky(error) => ("FLAKY", std::slice::from_ref(error)),
            Self::Failed(errors) => ("FAILED", &errors[..]),
        };
        errors.iter().fold(format!("{word:<8}{case}"), |text, error| format!("{text}\n        {error:#}"))
    }
}

/// The results of a run.
#[derive(Debug, Default)]
pub(super) struct Tally {
    /// Includes the flaky cases.
    passed: usize,
    flaky: Vec<String>,
    failed: Vec<String>,
    /// The cases of a browser that is not usable.
    pub(super) skipped: usize,
}

impl Tally {
    pub(super) fn add(&mut self, name: &str, verdict: &Verdict) {
        match verdict {
            Verdict::Passed => self.passed += 1,
            Verdict::Flaky(_) => {
                self.passed += 1;
                self.flaky.push(name.into());
            }
            Verdict::Failed(_) => self.failed.push(name.into()),
        }
    }

    pub(super) fn is_green(&self) -> bool {
        self.failed.is_empty()
    }

    /// Names the flaky and the failed cases; the last line has the totals.
    pub(super) fn report(&self, suite: &str) -> String {
        let flaky = self.flaky.iter().map(|name| format!("{}{name}\n", launch::FLAKY));
        let names: String = flaky.chain(self.failed.iter().map(|name| format!("failed: {name}\n"))).collect();
        let skipped = if self.skipped > 0 { format!(", {} skipped", self.skipped) } else { String::new() };
        format!("{names}{suite}: {} passed, {} failed{skipped}", self.passed, self.failed.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::webdriver::check_error;
    use anyhow::Context;
    use serde_json::json;

    /// Judges a case whose attempts pass (`+`), fail (`-`) or crash (`!`) as listed. It must use every one of them.
    fn judge(strict: bool, attempts: &str) -> Verdict {
        let mut outcomes = attempts.chars();
        let verdict = Verdict::of(strict, |number| {
            let answer = match outcomes.next().expect("no further attempt") {
                '+' => json!({}),
                '-' => json!({ "error": "timeout", "message": "slow" }),
                _ => json!({ "error": "unknown error", "message": "tab crashed" }),
            };
            check_error(&answer).with_context(|| format!("attempt {number}"))
        });
        assert_eq!(outcomes.as_str(), "", "unused attempts of {attempts}");
        verdict
    }

    #[test]
    fn a_case_that_passes_runs_once() {
        assert_eq!(judge(false, "+").describe("a"), "ok      a");
        assert_eq!(judge(true, "+").describe("a"), "ok      a");
    }

    #[test]
    fn a_failed_case_is_not_retried() {
        assert_eq!(judge(false, "-").describe("a"), "FAILED  a\n        attempt 1: timeout: slow");
    }

    #[test]
    fn a_crash_is_retried_once() {
        assert!(matches!(judge(false, "!+"), Verdict::Flaky(_)));
        for attempts in ["!-", "!!"] {
            assert!(matches!(judge(false, attempts), Verdict::Failed(errors) if errors.len() == 2));
        }
    }

    #[test]
    fn strict_allows_no_retry() {
        assert!(matches!(judge(true, "!"), Verdict::Failed(_)));
    }

    #[test]
    fn the_report_names_flaky_and_failed_cases_and_only_the_failed_make_it_red() {
        let mut tally = Tally::default();
        tally.add("steady", &judge(false, "+"));
        tally.add("shaky", &judge(false, "!+"));
        assert!(tally.is_green());
        assert_eq!(tally.report("browser"), "flaky: shaky\nbrowser: 2 passed, 0 failed");
        tally.add("broken", &judge(false, "-"));
        tally.skipped = 3;
        assert!(!tally.is_green());
        assert_eq!(tally.report("dist"), "flaky: shaky\nfailed: broken\ndist: 2 passed, 1 failed, 3 skipped");
    }
}
