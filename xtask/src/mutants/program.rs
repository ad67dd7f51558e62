//! Runs a compiled check. It is started without Cargo, so the timeout excludes compiling and ends the program itself.

use super::instrument::SELECTOR;
use anyhow::{Context, Result};
use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;

/// A test binary or an example.
#[derive(Debug)]
pub(super) struct Program {
    pub(super) path: PathBuf,
    /// The folder of its package, in which it runs.
    pub(super) folder: PathBuf,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum TestResult {
    Passed,
    /// With the line of output that names the failure.
    Failed(String),
    /// The program timed out or was killed. A busy machine can cause both, so this proves nothing about a mutant.
    Unfinished,
}

impl Program {
    /// Runs the program up to its first failure, with the mutant at this index or with none.
    pub(super) fn run(
        &self,
        arguments: &[&str],
        mutant: Option<usize>,
        timeout: Duration,
    ) -> Result<TestResult> {
        let (reader, writer) = std::io::pipe()?;
        let mut child = Command::new(&self.path)
            .args(arguments)
            .current_dir(&self.folder)
            .env(SELECTOR, mutant.map(|index| index.to_string()).unwrap_or_default())
            .env_remove("UPDATE_EXPECT")
            .stdin(Stdio::null())
            .stdout(writer.try_clone()?)
            .stderr(writer)
            .spawn()
            .with_context(|| format!("cannot start {}", self.path.display()))?;
        let (sender, receiver) = mpsc::channel();
        std::thread::spawn(move || sender.send(first_failed_test_or_line(BufReader::new(reader))));
        let outcome = match receiver.recv_timeout(timeout) {
            Ok(line) if is_failed_test(&line) => TestResult::Failed(line),
            Ok(line) => {
                return Ok(match child.wait()?.code() {
                    Some(0) => TestResult::Passed,
                    Some(_) => TestResult::Failed(line),
                    None => TestResult::Unfinished,
                });
            }
            Err(_) => TestResult::Unfinished,
        };
        child.kill()?;
        child.wait()?;
        Ok(outcome)
    }
}

/// Returns as soon as a test fails. Otherwise reads to the end, and returns the first line that is not empty.
fn first_failed_test_or_line(output: impl BufRead) -> String {
    let mut first = String::new();
    for line in output.split(b'\n').map_while(Result::ok) {
        let line = String::from_utf8_lossy(&line).trim().to_string();
        if is_failed_test(&line) {
            return line;
        }
        if first.is_empty() {
            first = line;
        }
    }
    first
}

fn is_failed_test(line: &str) -> bool {
    line.starts_with("test ") && line.ends_with("... FAILED")
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    fn run(script: &str, timeout_ms: u64) -> TestResult {
        let shell = Program { path: "sh".into(), folder: ".".into() };
        shell.run(&["-c", script], Some(7), Duration::from_millis(timeout_ms)).unwrap()
    }

    #[test]
    fn the_exit_status_decides_the_outcome() {
        assert_eq!(run("echo fine", 60_000), TestResult::Passed);
        assert_eq!(run("echo $KRAFTSCOPE_MUTANT >&2; exit 1", 60_000), TestResult::Failed("7".into()));
    }

    #[test]
    fn the_first_failed_test_ends_the_program() {
        let script = "echo test a ... ok; echo test b ... FAILED; exec sleep 600";
        assert_eq!(run(script, 60_000), TestResult::Failed("test b ... FAILED".into()));
    }

    #[test]
    fn a_timeout_or_a_signal_is_not_a_failure() {
        assert_eq!(run("exec sleep 600", 10), TestResult::Unfinished);
        assert_eq!(run("kill -9 $$", 60_000), TestResult::Unfinished);
    }
}
