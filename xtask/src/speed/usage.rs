//! Measures one `kraftscope run` with GNU time.

use anyhow::{Context, Result, bail};
use std::path::Path;
use xtask::shell;

/// What a process has used.
pub(super) struct Usage {
    /// In user and system mode together.
    pub(super) cpu_seconds: f64,
    /// The peak of its resident memory.
    pub(super) megabytes: f64,
}

pub(super) fn of_run(program: &str, options: &[&str], script: &Path) -> Result<Usage> {
    let report = script.with_extension("usage");
    let mut command = shell::command("time");
    command.args(["-f", "%U %S %M", "-o"]).arg(&report).args([program, "run"]).args(options).arg(script);
    shell::output(&mut command).context("this benchmark needs GNU time, and a build of `kraftscope`")?;
    let numbers: Vec<f64> =
        shell::read(&report)?.split_whitespace().map(str::parse).collect::<Result<_, _>>()?;
    let [user, system, kilobytes] = numbers[..] else { bail!("GNU time reported {numbers:?}") };
    Ok(Usage { cpu_seconds: user + system, megabytes: kilobytes / 1000.0 })
}
