//! Runs jobs in parallel lanes. A failure stops only the jobs that need the failed one, so one run reports every problem.
use crate::screen::Screen;
use crate::summary::{JobResult, JobTime, Summary};
use std::io::{BufRead, BufReader, Write, pipe};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// One command in a lane.
#[derive(Debug)]
pub(crate) struct Job {
    pub(crate) title: &'static str,
    pub(crate) command: Command,
    needs: Vec<&'static str>,
    /// The expected time at most, in a fresh clone on two cores that it shares with the other lanes.
    budget: Duration,
}

impl Job {
    pub(crate) fn new(title: &'static str, budget_seconds: u64, command: Command) -> Self {
        Self { title, command, needs: Vec::new(), budget: Duration::from_secs(budget_seconds) }
    }

    /// Makes this job wait for a job in any lane, and run only if that one has passed.
    pub(crate) fn after(mut self, title: &'static str) -> Self {
        self.needs.push(title);
        self
    }
}

/// State shared by the lanes.
#[derive(Debug)]
struct Run<W> {
    started: Instant,
    summary: Mutex<Summary>,
    job_ended: Condvar,
    screen: Screen<W>,
}

/// Runs the jobs of each lane in order and the lanes in parallel, with their output going to `out`.
pub(crate) fn run(lanes: Vec<Vec<Job>>, out: impl Write + Send) -> Summary {
    let run = Run {
        started: Instant::now(),
        summary: Mutex::default(),
        job_ended: Condvar::new(),
        screen: Screen::new(out),
    };
    std::thread::scope(|scope| {
        for lane in lanes {
            scope.spawn(|| lane.into_iter().for_each(|job| run.job(job)));
        }
    });
    run.summary.into_inner().unwrap_or_else(PoisonError::into_inner)
}

impl<W: Write> Run<W> {
    fn summary(&self) -> MutexGuard<'_, Summary> {
        self.summary.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn job(&self, Job { title, command, needs, budget }: Job) {
        let can_run = needs.iter().all(|title| self.wait_for(title) == Some(JobResult::Passed));
        let start = self.started.elapsed();
        let outcome = if can_run { self.execute(title, command) } else { JobResult::NotRun };
        self.summary().jobs.push(JobTime { title, start, end: self.started.elapsed(), budget, outcome });
        self.job_ended.notify_all();
    }

    fn wait_for(&self, title: &str) -> Option<JobResult> {
        let summary = self.job_ended.wait_while(self.summary(), |summary| summary.outcome(title).is_none());
        summary.unwrap_or_else(PoisonError::into_inner).outcome(title)
    }

    /// The output of a job that fails is shown at once.
    fn execute(&self, title: &str, command: Command) -> JobResult {
        let number = self.screen.begin(title);
        let reason = match self.watch(command, number) {
            Ok(status) if status.success() => {
                self.screen.end(number);
                return JobResult::Passed;
            }
            Ok(status) => status.to_string(),
            Err(error) => error.to_string(),
        };
        self.screen.print(number, format!("{title}: FAILED ({reason})\n").as_bytes());
        self.screen.show_now(number);
        JobResult::Failed
    }

    /// Starts a command and forwards its output until it ends.
    fn watch(&self, mut command: Command, number: usize) -> std::io::Result<ExitStatus> {
        let (reader, writer) = pipe()?;
        let mut process = command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer).spawn()?;
        // The command also holds the write end, so the pipe would never close.
        drop(command);
        let mut reader = BufReader::new(reader);
        let mut line = Vec::new();
        while reader.read_until(b'\n', &mut line)? > 0 {
            self.screen.print(number, &line);
            self.summary().scan(&String::from_utf8_lossy(&line));
            line.clear();
        }
        process.wait()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::sink;

    /// This test program, which lists its tests or fails on an unknown flag.
    fn program(flag: &str) -> Command {
        let mut command = Command::new(std::env::current_exe().unwrap());
        command.arg(flag);
        command
    }

    #[test]
    fn a_job_waits_for_another_lane() {
        let second = Job::new("second", 60, program("--list")).after("first");
        let summary = run(vec![vec![second], vec![Job::new("first", 60, program("--list"))]], sink());
        assert_eq!((summary.jobs[0].title, summary.has_passed()), ("first", true));
        assert!(summary.jobs[0].end <= summary.jobs[1].start, "{summary:?}");
    }

    #[test]
    fn a_failure_stops_only_the_jobs_that_need_the_failed_one() {
        let job = |title| Job::new(title, 60, program("--list"));
        let lanes = vec![
            vec![job("direct").after("wrong"), job("indirect").after("other").after("direct")],
            vec![Job::new("wrong", 60, program("--no-such-flag")), job("other")],
        ];
        let summary = run(lanes, sink());
        assert_eq!(
            ["wrong", "direct", "indirect", "other"].map(|title| summary.outcome(title)),
            [JobResult::Failed, JobResult::NotRun, JobResult::NotRun, JobResult::Passed].map(Some)
        );
        assert!(!summary.has_passed());
    }

    #[cfg(unix)]
    #[test]
    fn skips_and_flaky_cases_on_either_stream_reach_the_summary_even_of_a_failed_run() {
        let job = |title, script| {
            let mut shell = Command::new("sh");
            shell.args(["-c", script]);
            Job::new(title, 60, shell)
        };
        let clients = job("clients", "echo 'skipped: kcat: missing' >&2; echo more");
        let browser = job("browser", "echo 'flaky: dock::opens'; exit 1");
        let text = run(vec![vec![clients, browser]], sink()).text(Duration::MAX);
        assert!(text.contains("\n\nflaky: dock::opens\nskipped: kcat: missing"), "{text}");
    }
}
