//! Runs third-party programs installed on this machine and captures their output.
//!
//! `cargo xtask clients` installs them. A test whose program is missing fails in CI and is skipped elsewhere.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, ExitStatus, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};
use test_support::Prerequisite;

/// The directory of the test programs written in other languages.
const PROGRAMS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/programs");

/// kcat, from Debian's package or elsewhere.
pub(crate) fn kcat() -> Option<Command> {
    is_usable(Prerequisite::KCAT).then(|| Command::new("kcat"))
}

/// A Python program with kafka-python available.
pub(crate) fn python(program: &str) -> Option<Command> {
    let folder = fetched("python", Prerequisite::PYTHON)?;
    let mut python = Command::new(test_support::python_in(&folder));
    python.arg(Path::new(PROGRAMS).join(program));
    Some(python)
}

/// A Java program with Kafka's clients and tools on the classpath.
pub(crate) fn java(program: &str) -> Option<Command> {
    let jars = fetched("java", Prerequisite::JAVA)?;
    let mut java = Command::new("java");
    java.args(["-Xmx160m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"]);
    java.arg(jars.join("*")).arg(Path::new(PROGRAMS).join(program));
    Some(java)
}

/// The directory that `cargo xtask clients` installed into. An incomplete installation is ignored.
pub(crate) fn fetched(name: &str, runtime: Prerequisite) -> Option<PathBuf> {
    if !is_usable(runtime) {
        return None;
    }
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("clients").join(name);
    let is_whole = folder.join("filled-for").is_file();
    if !is_whole {
        skip(&format!("{} is missing; `cargo xtask clients` installs it", folder.display()));
    }
    is_whole.then_some(folder)
}

fn is_usable(program: Prerequisite) -> bool {
    program.check().inspect_err(|why| skip(why)).is_ok()
}

/// Fails the test in CI. Elsewhere prints a line that `cargo xtask test` repeats in its summary.
fn skip(reason: &str) {
    assert!(!test_support::is_ci(), "tests cannot be skipped in CI: {reason}");
    // Tests run in parallel, so write the whole line at once, bypassing output capture.
    let line = format!("\nskipped: {}: {reason}\n", std::thread::current().name().unwrap_or("a test"));
    std::io::stderr().write_all(line.as_bytes()).expect("standard error is open");
}

/// A running program.
#[derive(Debug)]
pub(crate) struct Running {
    process: Child,
    input: Option<ChildStdin>,
    lines: Receiver<String>,
    errors: PathBuf,
}

impl Running {
    /// Starts the program and saves its stderr to a file named after `name`.
    pub(crate) fn start(mut command: Command, name: &str) -> Running {
        let errors = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}.err"));
        let file = File::create(&errors).expect("a file for standard error");
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(file);
        let mut process = command.spawn().expect("the cluster starts");
        let input = process.stdin.take();
        let output = process.stdout.take().expect("the stream is piped");
        let (sender, lines) = channel();
        std::thread::spawn(move || {
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                if sender.send(line).is_err() {
                    return;
                }
            }
        });
        Running { process, input, lines, errors }
    }

    /// Writes a line to the program's stdin.
    pub(crate) fn write(&mut self, line: &str) {
        let input = self.input.as_mut().expect("standard input is open");
        writeln!(input, "{line}").and_then(|()| input.flush()).expect("the process reads its input");
    }

    /// Closes the program's stdin.
    pub(crate) fn close(&mut self) {
        self.input = None;
    }

    /// The next line of output, or `None` when the output ends.
    pub(crate) fn line(&self, until: Instant) -> Option<String> {
        self.line_with_context(until, String::new)
    }

    /// Like [`Running::line`], but a timeout also reports the text that `context` returns.
    pub(crate) fn line_with_context(&self, until: Instant, context: impl Fn() -> String) -> Option<String> {
        match self.lines.recv_timeout(until.saturating_duration_since(Instant::now())) {
            Ok(line) => Some(line),
            Err(RecvTimeoutError::Disconnected) => None,
            Err(RecvTimeoutError::Timeout) => {
                panic!("timed out waiting for output\n{}stderr:\n{}", context(), self.errors())
            }
        }
    }

    /// The program's stderr output so far.
    pub(crate) fn errors(&self) -> String {
        let text = std::fs::read(&self.errors).unwrap_or_default();
        String::from_utf8_lossy(&text).into_owned()
    }

    /// Waits for the program to exit.
    pub(crate) fn end(mut self, timeout: Duration) -> ExitStatus {
        let until = Instant::now() + timeout;
        loop {
            if let Some(status) = self.process.try_wait().expect("the child process can be polled") {
                return status;
            }
            assert!(Instant::now() < until, "the process did not exit; stderr:\n{}", self.errors());
            std::thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for Running {
    /// Kills the process so that a failed test does not leave it running.
    fn drop(&mut self) {
        if matches!(self.process.try_wait(), Ok(None)) {
            let _ = self.process.kill();
            let _ = self.process.wait();
        }
    }
}

/// Appends arguments to a command.
pub(crate) fn with<const N: usize>(mut command: Command, words: [&str; N]) -> Command {
    command.args(words.map(OsStr::new));
    command
}
