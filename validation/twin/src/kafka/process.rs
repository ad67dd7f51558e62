//! A JVM that runs one of the programs in `java/`.

use super::report::Report;
use anyhow::{Context, Result, ensure};
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver};

/// The exit status of a program whose own code failed, as opposed to Kafka's.
const BROKEN: i32 = 70;

/// A running program. Dropping it kills it.
#[derive(Debug)]
pub(super) struct Process {
    child: Child,
    lines: Receiver<String>,
    /// Its state as of the last `poll`.
    pub(super) report: Report,
    pub(super) is_paused: bool,
}

impl Process {
    /// Starts a program that appends its log to `log`.
    pub(super) fn spawn(java: &mut Command, log: &Path) -> Result<Process> {
        java.stdin(Stdio::piped()).stdout(Stdio::piped());
        java.stderr(File::options().create(true).append(true).open(log)?);
        let mut child = java.spawn().context("cannot run `java`; install a JDK, 25 or later")?;
        let output = child.stdout.take().context("no output")?;
        let (queue, lines) = mpsc::channel();
        std::thread::spawn(move || {
            BufReader::new(output).lines().map_while(Result::ok).try_for_each(|line| queue.send(line))
        });
        Ok(Process { child, lines, report: Report::default(), is_paused: false })
    }

    /// Reads the latest report, and returns whether the process is still running.
    pub(super) fn poll(&mut self) -> Result<bool> {
        let status = self.child.try_wait()?;
        ensure!(status.and_then(|status| status.code()) != Some(BROKEN), "the twin's own Java code failed");
        // A process that is killed can leave half a line.
        if let Some(line) = self.lines.try_iter().last()
            && status.is_none()
        {
            let was_started = self.report.started;
            self.report =
                serde_json::from_str(&line).with_context(|| format!("unexpected report: {line}"))?;
            self.report.started |= was_started;
        }
        Ok(status.is_none())
    }

    pub(super) fn send_command(&mut self, command: &str) -> Result<()> {
        Ok(writeln!(self.child.stdin.as_ref().context("no input")?, "{command}")?)
    }

    /// Sends a signal, such as `STOP`.
    pub(super) fn signal(&self, name: &str) -> Result<()> {
        let status =
            Command::new("sh").arg("-c").arg(format!("kill -{name} {}", self.child.id())).status()?;
        ensure!(status.success(), "cannot send SIG{name}");
        Ok(())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
