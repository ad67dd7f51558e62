//! `cargo xtask speed`: measures the simulator in ways that do not depend on the speed or the load of the machine.
//!
//! `--instructions` needs Valgrind, and fails if a workload takes over 5% more instructions than `instructions.json`
//! records; `--write` records new counts.
//!
//! `--against COMMIT` also compares these workloads, grading and an outcome with an earlier commit. To profile a workload, run it alone, as in
//! `kraftscope bench --once cluster`.
//!
//! An event of a cluster does far more than one of a quorum: a fetch lists every partition that its sender reads from
//! that broker, and the checker compares each record with the other replicas and the committed log. So compare a
//! workload only with itself.
mod commands;
mod instructions;
mod ratios;

use anyhow::Result;
use std::path::{Path, PathBuf};
use xtask::shell;

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Also compare with this commit
    #[arg(long, value_name = "COMMIT", conflicts_with = "instructions")]
    against: Option<String>,
    /// Count instructions with Valgrind
    #[arg(long)]
    instructions: bool,
    /// Record the counts
    #[arg(long, requires = "instructions")]
    write: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    if args.instructions { instructions::run(args.write) } else { ratios::run(args.against.as_deref()) }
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
