//! The last lines of `cargo xtask test`: the time and budget of each job, what was flaky or skipped, and one total.
//!
//! A job over its budget is marked but does not fail, because its time also depends on the machine's load.
use launch::{FLAKY, SKIPPED};
use std::time::Duration;

/// How Rust's test harness and the browser's runner begin their lines of totals.
const TOTALS: [&str; 3] = ["test result: ", "browser: ", "dist: "];

/// The results of a run.
#[derive(Debug, Default)]
pub(crate) struct Summary {
    /// In order of completion.
    pub(crate) jobs: Vec<JobTime>,
    /// Lines that name a flaky case or a skipped check.
    remarks: Vec<String>,
    /// The native tests and the browser cases together.
    passed: usize,
    failed: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum JobResult {
    Passed,
    Failed,
    /// A job that it needs has not passed.
    NotRun,
}

/// When a job ran, measured from the start of the run.
#[derive(Debug, Clone)]
pub(crate) struct JobTime {
    pub(crate) title: &'static str,
    pub(crate) start: Duration,
    pub(crate) end: Duration,
    pub(crate) budget: Duration,
    pub(crate) outcome: JobResult,
}

impl Summary {
    /// Keeps a line of a job's output if it names a flaky case or a skipped check, and adds up the lines with totals.
    pub(crate) fn scan(&mut self, line: &str) {
        if line.starts_with(FLAKY) || line.starts_with(SKIPPED) {
            self.remarks.push(line.trim_end().into());
        } else if TOTALS.iter().any(|start| line.starts_with(start)) {
            self.passed += number_before(" passed", line).unwrap_or(0);
            self.failed += number_before(" failed", line).unwrap_or(0);
        }
    }

    /// `None` until the job has ended.
    pub(crate) fn outcome(&self, title: &str) -> Option<JobResult> {
        self.jobs.iter().find(|job| job.title == title).map(|job| job.outcome)
    }

    pub(crate) fn has_passed(&self) -> bool {
        self.jobs.iter().all(|job| job.outcome == JobResult::Passed)
    }

    /// `budget` is for the whole run.
    pub(crate) fn text(&self, budget: Duration) -> String {
        let mut lines = vec![format!("{:<28}{:>8}{:>8}{:>8}", "== summary", "start", "time", "budget")];
        for JobTime { title, start, end, budget, outcome } in &self.jobs {
            let mark = match outcome {
                JobResult::Passed => "",
                JobResult::Failed => "  FAILED",
                JobResult::NotRun => "  not run",
            };
            lines.push(format!("{title:<28}{:>8}{}{mark}", clock(*start), against(*end - *start, *budget)));
        }
        let total = self.jobs.iter().map(|job| job.end).max().unwrap_or_default();
        lines.push(format!("{:<36}{}\n", "all jobs", against(total, budget)));
        let mut remarks = self.remarks.clone();
        remarks.sort();
        remarks.dedup();
        lines.extend(remarks);
        let verdict = if self.has_passed() { "ok" } else { "FAILED" };
        lines.push(format!("total: {verdict}. {} passed; {} failed", self.passed, self.failed));
        lines.join("\n")
    }
}

fn number_before(word: &str, line: &str) -> Option<usize> {
    line.split_once(word)?.0.rsplit(' ').next()?.parse().ok()
}

/// The columns for a time and its budget.
fn against(time: Duration, budget: Duration) -> String {
    let mark = if time.as_secs() > budget.as_secs() { "  over budget" } else { "" };
    format!("{:>8}{:>8}{mark}", clock(time), clock(budget))
}

/// Minutes and seconds.
fn clock(time: Duration) -> String {
    format!("{}:{:02}", time.as_secs() / 60, time.as_secs() % 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_summary_compares_times_with_budgets_lists_remarks_and_ends_with_one_total() {
        let job = |title, start, end, outcome| JobTime {
            title,
            start: Duration::from_secs(start),
            end: Duration::from_secs(end),
            budget: Duration::from_secs(600),
            outcome,
        };
        let mut summary = Summary {
            jobs: vec![
                job("clippy", 5, 70, JobResult::Failed),
                job("browser tests", 60, 725, JobResult::Passed),
            ],
            ..Summary::default()
        };
        for line in [
            "skipped: WebKit: no driver\n",
            "ok      a skipped: film\n",
            "flaky: dock::opens\r\n",
            "test result: ok. 40 passed; 0 failed; 0 ignored\n",
            "test result: FAILED. 7 passed; 1 failed; 0 ignored\n",
            "browser: 2 passed, 0 failed, 3 skipped\n",
            "a case printed that 9 passed\n",
        ] {
            summary.scan(line);
        }
        let expected = [
            "== summary                     start    time  budget",
            "clippy                          0:05    1:05   10:00  FAILED",
            "browser tests                   1:00   11:05   10:00  over budget",
            "all jobs                               12:05   20:00",
            "",
            "flaky: dock::opens",
            "skipped: WebKit: no driver",
            "total: FAILED. 49 passed; 1 failed",
        ];
        assert_eq!(summary.text(Duration::from_secs(1200)), expected.join("\n"));
    }
}
