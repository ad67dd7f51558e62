//! `cargo xtask speed`: measures the simulator in ways that do not depend on the speed or the load of the machine.
//!
//! `--against COMMIT` also compares with an earlier commit. To profile a workload, run it alone, as in
//! `kraftscope bench --once cluster`.
//!
//! The table shows instructions per event, counted by Callgrind in a build with link-time optimisation. The workloads
//! are 25,000 commits, 75,000 events, the first 100 seconds of the half hour, and one seed of each of 19 presets.
//!
//! ```text
//! Part                           Quorum  Cluster  Half hour   Fuzz
//! Brokers and controllers         1,000    5,000      5,700  1,500
//! Clients                             0    2,500      2,500  1,200
//! Checker                             0    3,700      2,900  1,200
//! Scheduler, history and fuzzer   1,200    1,700      3,500  2,200
//! ```
//!
//! An event of a cluster does far more than one of a quorum: a fetch lists every partition that its sender reads from
//! that broker, and the checker compares each record with the other replicas and the committed log. No function
//! accounts for a tenth of any workload. Fetches look each partition up in two `BTreeMap`s, which are public types and
//! cannot be replaced compatibly.
mod commands;
mod instructions;
mod ratios;

use anyhow::Result;
use std::path::{Path, PathBuf};
use xtask::shell;

pub(crate) fn run(mut args: shell::Args) -> Result<()> {
    if args.flag("--instructions") {
        let write = args.flag("--write");
        args.finish()?;
        return instructions::run(write);
    }
    if args.flag("--commands") {
        let programs: Vec<String> = std::iter::from_fn(|| args.word()).collect();
        args.finish()?;
        return commands::run(&programs);
    }
    let against = args.value("--against")?;
    args.finish()?;
    ratios::run(against.as_deref())
}

/// Builds the command-line tool of the source tree in `root` with this profile, and returns its path.
fn build_cli(root: &Path, target: &Path, profile: &str) -> Result<PathBuf> {
    let mut cargo = shell::cargo();
    cargo.current_dir(root).args(["build", "--locked", "--profile", profile, "--package", "kraftscope-cli"]);
    shell::run(cargo.arg("--target-dir").arg(target))?;
    Ok(program(target, "kraftscope"))
}

fn program(target: &Path, name: &str) -> PathBuf {
    target.join("release").join(format!("{name}{}", std::env::consts::EXE_SUFFIX))
}

/// The median of some measurements, and their range.
fn spread(values: impl Iterator<Item = f64>) -> String {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    format!("{:>5.2} ({:.2} to {:.2})", values[values.len() / 2], values[0], values[values.len() - 1])
}
