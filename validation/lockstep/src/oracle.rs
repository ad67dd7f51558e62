//! The JVM that runs Kafka's classes. `java/common/Oracle.java` describes the protocol.

use crate::step::Step;
use anyhow::{Context, Result, bail};
use kraftscope_core::mode::Mode;
use kraftscope_twin::Kafka;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};

/// The components of case files that can also run on Kafka's classes.
pub const COMPONENTS: [&str; 3] = ["quorum-node", "controller", "partition-leader"];

/// A running JVM with Kafka's classes. It opens no socket, and exits when this is dropped.
#[derive(Debug)]
pub struct Oracle {
    /// Kafka's version.
    pub version: &'static str,
    child: Child,
    output: BufReader<ChildStdout>,
}

impl Oracle {
    /// Compiles the harnesses against this release, if they have changed, and starts them.
    ///
    /// # Errors
    /// Fails if they do not compile, or if `java` cannot be run.
    pub fn start(kafka: &Kafka) -> Result<Oracle> {
        let mut java = Command::new("java");
        java.args([
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Xlog:disable",
        ]);
        java.arg("-Dorg.slf4j.simpleLogger.defaultLogLevel=off");
        java.arg("-cp").arg(kafka.install_tool("lockstep", &sources()?)?).arg("lockstep.Oracle");
        java.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = java.spawn().context("cannot run `java`; install a JDK, 25 or later")?;
        let output = BufReader::new(child.stdout.take().context("no output")?);
        Ok(Oracle { version: kafka.version, child, output })
    }

    /// Installs the release that the twin runs in KRaft mode.
    ///
    /// # Errors
    /// See [`Kafka::install`].
    pub fn install() -> Result<Kafka> {
        if !cfg!(target_os = "linux") {
            bail!("the lockstep comparison needs Linux");
        }
        Kafka::install(Mode::KRaft)
    }

    /// The sequences of a seed: one for each replica of a quorum, and a single one for another component.
    pub(crate) fn generate(&mut self, component: &str, seed: u64) -> Result<Vec<Vec<Step>>> {
        self.ask(&format!("generate\t{component}\t{seed}"))
    }

    /// Kafka's output for these inputs, up to the first that throws an exception.
    pub(crate) fn replay(&mut self, component: &str, inputs: &[String]) -> Result<Vec<Step>> {
        Ok(self.ask(&format!("replay\t{component}\t{}", inputs.join("\t")))?.concat())
    }

    fn ask(&mut self, request: &str) -> Result<Vec<Vec<Step>>> {
        writeln!(self.child.stdin.as_ref().context("no input")?, "{request}")?;
        let mut sequences = Vec::new();
        let mut steps = Vec::new();
        for line in (&mut self.output).lines() {
            let line = line?;
            let mut fields = line.split('\t');
            match fields.next() {
                Some("done") => return Ok(sequences),
                Some("end") => sequences.push(std::mem::take(&mut steps)),
                Some(kind @ ("input" | "other")) => {
                    let input = fields.next().unwrap_or_default().to_owned();
                    steps.push(Step {
                        input,
                        output: fields.map(String::from).collect(),
                        counts: kind == "input",
                    });
                }
                _ => bail!("unexpected output from the JVM: {line}"),
            }
        }
        bail!("the JVM exited; its error is above")
    }
}

impl Drop for Oracle {
    /// Closing its input, unlike killing it, lets the JVM delete its files.
    fn drop(&mut self) {
        drop(self.child.stdin.take());
        let _ = std::io::copy(&mut self.output, &mut std::io::sink());
        let _ = self.child.wait();
    }
}

fn sources() -> Result<Vec<PathBuf>> {
    let mut sources = Vec::new();
    for folder in Path::new(env!("CARGO_MANIFEST_DIR")).join("java").read_dir()? {
        for file in folder?.path().read_dir()? {
            sources.push(file?.path());
        }
    }
    sources.retain(|file| file.extension().is_some_and(|extension| extension == "java"));
    sources.sort();
    Ok(sources)
}
