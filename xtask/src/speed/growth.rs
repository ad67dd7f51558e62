//! Measures how the cost of `kraftscope run` grows with the number of consumer groups and with the length of a run.

use super::{median, spread, usage};
use anyhow::{Result, ensure};
use std::path::{Path, PathBuf};
use xtask::shell;

/// Each ratio of CPU times is the median of this many turns.
const TURNS: usize = 5;
/// Ten times as many groups may take this many times the CPU time.
const MAX_GROUPS_RATIO: f64 = 15.0;
/// A run that is ten times as long may need this many times the memory.
const MAX_LENGTH_RATIO: f64 = 5.0;
/// The name and the options of each output.
const OUTPUTS: [(&str, &[&str]); 2] = [("run", &[]), ("run --outcome", &["--outcome"])];

pub(super) fn run(program: &str) -> Result<()> {
    let folder = shell::target_dir()?.join("speed");
    let groups = groups(program, &folder)?;
    let length = length(program, &folder)?;
    ensure!(groups <= MAX_GROUPS_RATIO, "100 groups cost more than {MAX_GROUPS_RATIO} times as much as 10");
    ensure!(
        length <= MAX_LENGTH_RATIO,
        "2,000 minutes need more than {MAX_LENGTH_RATIO} times the memory of 200"
    );
    Ok(())
}

/// Prints the CPU time of 100 groups against 10 for each output, and returns the highest ratio.
fn groups(program: &str, folder: &Path) -> Result<f64> {
    let few = write_script(folder, Size { partitions: 100, groups: 10, minutes: 0 })?;
    let many = write_script(folder, Size { partitions: 100, groups: 100, minutes: 0 })?;
    let mut highest: f64 = 0.0;
    for (name, options) in OUTPUTS {
        let seconds = |script: &Path| usage::of_run(program, options, script).map(|usage| usage.cpu_seconds);
        let turns = (0..TURNS).map(|_| Ok((seconds(&few)?, seconds(&many)?))).collect::<Result<Vec<_>>>()?;
        let ratios = || turns.iter().map(|(few, many)| many / few);
        println!(
            "{name:<15}10 groups: {:.2} CPU-seconds, 100 groups: {:.2}, ratio {}",
            median(turns.iter().map(|turn| turn.0)),
            median(turns.iter().map(|turn| turn.1)),
            spread(ratios())
        );
        highest = highest.max(median(ratios()));
    }
    Ok(highest)
}

/// Prints the peak memory of 2,000 minutes against 200 for each output, and returns the highest ratio.
fn length(program: &str, folder: &Path) -> Result<f64> {
    let short = write_script(folder, Size { partitions: 3, groups: 1, minutes: 200 })?;
    let long = write_script(folder, Size { partitions: 3, groups: 1, minutes: 2000 })?;
    let mut highest: f64 = 0.0;
    for (name, options) in OUTPUTS {
        let short = usage::of_run(program, options, &short)?.megabytes;
        let long = usage::of_run(program, options, &long)?.megabytes;
        println!(
            "{name:<15}200 minutes: {short:.0} MB, 2,000 minutes: {long:.0} MB, ratio {:.2}",
            long / short
        );
        highest = highest.max(long / short);
    }
    Ok(highest)
}

/// A steady workload in which a broker crashes.
#[derive(Clone, Copy)]
struct Size {
    partitions: usize,
    /// Each has one consumer.
    groups: usize,
    /// The simulated time after the crash, in steps of ten.
    minutes: usize,
}

fn write_script(folder: &Path, Size { partitions, groups, minutes }: Size) -> Result<PathBuf> {
    let mut text = format!("topic orders partitions {partitions} replicas 3\n");
    text += "producer topics orders interval 500ms keys 1000\n";
    text.extend((0..groups).map(|group| format!("consumer topics orders group group{group}\n")));
    text += "----\nuntil ready\nrun 5s\ncrash broker-1\n";
    text += &"run 10m\n".repeat(minutes / 10);
    let path = folder.join(format!("growth-{groups}-groups-{minutes}-minutes.txt"));
    shell::write(&path, text)?;
    Ok(path)
}
