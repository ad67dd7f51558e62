//! Compares the peak memory of `run --outcome` with that of a plain run, for a script with many actions.

use anyhow::{Context, Result, ensure};
use xtask::shell;

const ACTIONS: usize = 6000;
const MAX_RATIO: f64 = 3.0;

pub(super) fn run(program: &str) -> Result<()> {
    let folder = shell::target_dir()?.join("speed");
    let script = folder.join("many-actions.txt");
    let sends = "send producer-1 orders\nrun 10ms\n".repeat(ACTIONS);
    shell::write(
        &script,
        format!("topic orders replicas 3\nproducer topics orders\n----\nuntil ready\n{sends}"),
    )?;
    let megabytes = |option: &str| -> Result<f64> {
        let report = folder.join("memory.txt");
        let mut command = shell::command("time");
        command.args(["-f", "%M", "-o"]).arg(&report).args([program, "run", option]).arg(&script);
        shell::output(&mut command).context("this benchmark needs GNU time, and a build of `kraftscope`")?;
        Ok(std::fs::read_to_string(report)?.trim().parse::<f64>()? / 1000.0)
    };
    let plain = megabytes("--digest")?;
    let outcome = megabytes("--outcome")?;
    let ratio = outcome / plain;
    println!("{ACTIONS} actions: {plain:.0} MB, and {outcome:.0} MB with --outcome ({ratio:.2} times)");
    ensure!(ratio <= MAX_RATIO, "the outcome needs more than {MAX_RATIO} times the memory of the run");
    Ok(())
}
