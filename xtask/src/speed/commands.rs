//! Whole commands on large inputs.
use anyhow::Result;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;
use xtask::shell;

const STUDENTS: u32 = 300;

const LARGE_CLUSTER: &str = "\
brokers 6
topic events partitions 900 replicas 3 min.insync.replicas 2
producer topics events interval 10ms keys 5000
consumer topics events
----
until ready
run 5s
crash broker-1
run 30s
start broker-1
run 30s
";

/// A command line, and a text that its output must have.
pub(super) struct Workload {
    pub(super) name: &'static str,
    arguments: Vec<PathBuf>,
    expected: String,
}

impl Workload {
    /// The seconds that this build takes.
    pub(super) fn seconds(&self, cli: &Path) -> Result<f64> {
        let started = Instant::now();
        let output =
            shell::output(Command::new(cli).args(&self.arguments).env("KRAFTSCOPE_PROGRESS", "off"))?;
        anyhow::ensure!(
            output.contains(&self.expected),
            "{}: the output lacks '{}'",
            self.name,
            self.expected
        );
        Ok(started.elapsed().as_secs_f64())
    }
}

/// Writes the inputs into `folder`.
pub(super) fn prepare(folder: &Path) -> Result<[Workload; 2]> {
    let [task, answers, scenario] = ["task.txt", "answers", "large.txt"].map(|name| folder.join(name));
    let mut class = shell::cargo();
    class.args(["run", "--locked", "--package", "kraftscope-grading", "--example", "class", "--"]);
    shell::run(class.arg(folder).arg(STUDENTS.to_string()))?;
    shell::write(&scenario, LARGE_CLUSTER)?;
    Ok([
        Workload {
            name: "grading 300 students, against the earlier commit",
            arguments: vec!["grade".into(), task, answers],
            expected: format!("{STUDENTS} of {STUDENTS} solved"),
        },
        Workload {
            name: "outcome of 900 partitions, against the earlier commit",
            arguments: vec!["run".into(), "--outcome".into(), scenario],
            expected: "Nothing was lost.".to_owned(),
        },
    ])
}
