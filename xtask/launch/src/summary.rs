//! The last lines of `cargo xtask test`: the time and budget of each job, then everything that was flaky or skipped.
//!
//! A job over its budget is marked but does not fail, because its time also depends on the machine's load.
use launch::{FLAKY, SKIPPED};
use std::time::Duration;

/// The results of a run.
#[derive(Debug, Clone, Default)]
pub(crate) struct Summary {
    /// In order of completion.
    pub(crate) jobs: Vec<JobTime>,
    /// Lines that name a flaky case or a skipped check.
    remarks: Vec<String>,
    /// The counts of passed and failed browser cases.
    pub(crate) totals: Vec<String>,
    /// The first failure.
    pub(crate) error: Option<String>,
}

/// When a job ran, measured from the start of the run.
#[derive(Debug, Clone)]
pub(crate) struct JobTime {
    pub(crate) title: &'static str,
    pub(crate) start: Duration,
    pub(crate) end: Duration,
    pub(crate) budget: Duration,
    pub(crate) passed: bool,
}

impl Summary {
    /// Keeps a line of a job's output if it names a flaky case or a skipped check.
    pub(crate) fn scan(&mut self, line: &str) {
        if line.starts_with(FLAKY) || line.starts_with(SKIPPED) {
            self.remarks.push(line.trim_end().into());
        }
    }

    /// `budget` is for the whole run.
    pub(crate) fn text(&self, budget: Duration) -> String {
        let mut lines = vec![format!("{:<28}{:>8}{:>8}{:>8}", "== summary", "start", "time", "budget")];
        for JobTime { title, start, end, budget, passed } in &self.jobs {
            let mark = if *passed { "" } else { "  FAILED" };
            lines.push(format!("{title:<28}{:>8}{}{mark}", clock(*start), against(*end - *start, *budget)));
        }
        let total = self.jobs.iter().map(|job| job.end).max().unwrap_or_default();
        lines.push(format!("{:<36}{}\n", "total", against(total, budget)));
        let mut remarks = self.remarks.clone();
        remarks.sort();
        remarks.dedup();
        lines.extend(remarks);
        lines.extend(self.totals.iter().cloned());
        lines.join("\n").trim_end().into()
    }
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
    fn the_summary_compares_times_with_budgets_and_lists_flaky_and_skipped_checks() {
        let job = |title, start, end, passed| JobTime {
            title,
            start: Duration::from_secs(start),
            end: Duration::from_secs(end),
            budget: Duration::from_secs(600),
            passed,
        };
        let mut summary = Summary {
            jobs: vec![job("clippy", 5, 70, false), job("browser tests", 60, 725, true)],
            totals: vec!["browser: 2 passed, 0 failed, 3 skipped".into()],
            ..Summary::default()
        };
        for line in ["skipped: WebKit: no driver\n", "ok      a skipped: film\n", "flaky: dock::opens\r\n"] {
            summary.scan(line);
        }
        let expected = [
            "== summary                     start    time  budget",
            "clippy                          0:05    1:05   10:00  FAILED",
            "browser tests                   1:00   11:05   10:00  over budget",
            "total                                  12:05   20:00",
            "",
            "flaky: dock::opens",
            "skipped: WebKit: no driver",
            "browser: 2 passed, 0 failed, 3 skipped",
        ];
        assert_eq!(summary.text(Duration::from_secs(1200)), expected.join("\n"));
    }
}
