//! Compares the peak memory of `run --outcome` with that of a plain run, for a script with many actions.

use super::usage;
use anyhow::{Result, ensure};
use xtask::shell;

const ACTIONS: usize = 6000;
const MAX_RATIO: f64 = 3.0;

pub(super) fn run(program: &str) -> Result<()> {
    let script = shell::target_dir()?.join("speed/many-actions.txt");
    let sends = "send producer-1 orders\nrun 10ms\n".repeat(ACTIONS);
    shell::write(
        &script,
        format!("topic orders replicas 3\nproducer topics orders\n----\nuntil ready\n{sends}"),
    )?;
    let plain = usage::of_run(program, &["--digest"], &script)?.megabytes;
    let outcome = usage::of_run(program, &["--outcome"], &script)?.megabytes;
    let ratio = outcome / plain;
    println!("{ACTIONS} actions: {plain:.0} MB, and {outcome:.0} MB with --outcome ({ratio:.2} times)");
    ensure!(ratio <= MAX_RATIO, "the outcome needs more than {MAX_RATIO} times the memory of the run");
    Ok(())
}
