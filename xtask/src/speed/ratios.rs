//! Runs the benchmarks in turn with raft-rs and with an earlier commit, and prints the ratios.
//!
//! The comparison with raft-rs is approximate. It announces each commit in a round of messages, whereas KRaft does so in
//! the next fetch response. It is built with link-time optimisation, and its benchmark simulates no latency or timers.
use super::{build_cli, commands, program, spread};
use anyhow::{Context, Result};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::Command;
use xtask::shell;

/// The profile that `cargo install` builds.
const PROFILE: &str = "release";
/// Each ratio is the median of this many turns.
const TURNS: usize = 3;
/// The number of seeds that each fuzz preset runs in a turn.
const SEEDS_PER_PRESET: usize = 10;

/// One run of a build's benchmarks. Every figure is a rate per CPU-second.
struct Rates {
    quorum_commits: f64,
    quorum_inputs: f64,
    cluster_inputs: f64,
    fuzz_inputs: f64,
    half_hours: f64,
}

pub(super) fn run(against: Option<&str>) -> Result<()> {
    let target = shell::target_dir()?;
    let ours = build_cli(&shell::root(), &target, PROFILE)?;
    let raft = build_raft(&target.join("speed/raft"))?;
    let earlier = against.map(|commit| build_commit(commit, &target.join("speed"))).transpose()?;
    // Presets differ in speed, so both builds run those of the earlier one.
    let presets = presets(earlier.as_ref().unwrap_or(&ours))?;
    let workloads = commands::prepare(&target.join("speed/inputs"))?;
    let mut turns = Vec::new();
    for _ in 0..TURNS {
        let raft_commits: f64 = shell::output(&mut Command::new(&raft))?.trim().parse()?;
        let now = measure(&ours, &presets)?;
        let mut ratios = vec![
            ("quorum_5 commits, against raft-rs", now.quorum_commits / raft_commits),
            ("cluster_3x12_checked inputs, against quorum_5", now.cluster_inputs / now.quorum_inputs),
        ];
        if let Some(earlier) = &earlier {
            let then = measure(earlier, &presets)?;
            ratios.extend([
                ("quorum_5, against the earlier commit", now.quorum_commits / then.quorum_commits),
                (
                    "cluster_3x12_checked, against the earlier commit",
                    now.cluster_inputs / then.cluster_inputs,
                ),
                ("fuzz, against the earlier commit", now.fuzz_inputs / then.fuzz_inputs),
                ("half_hour_6x60, against the earlier commit", now.half_hours / then.half_hours),
            ]);
            for workload in &workloads {
                ratios.push((workload.name, workload.seconds(earlier)? / workload.seconds(&ours)?));
            }
        }
        turns.push(ratios);
    }
    for (row, (name, _)) in turns[0].iter().enumerate() {
        println!("{name:<56}{}", spread(turns.iter().map(|turn| turn[row].1)));
    }
    Ok(())
}

fn build_raft(target: &Path) -> Result<PathBuf> {
    let mut cargo = shell::cargo();
    cargo.args(["build", "--locked", "--release", "--manifest-path", "xtask/raft-baseline/Cargo.toml"]);
    shell::run(cargo.arg("--target-dir").arg(target))?;
    Ok(program(target, "raft-baseline"))
}

/// Builds the command-line tool of a commit in its own directory under `folder`.
fn build_commit(commit: &str, folder: &Path) -> Result<PathBuf> {
    let mut resolve = shell::command("git");
    resolve.args(["rev-parse", "--verify", "--end-of-options", &format!("{commit}^{{commit}}")]);
    let hash = shell::output(&mut resolve).context("--against needs a commit of this repository")?;
    let tree = folder.join(hash.trim());
    if !tree.exists() {
        shell::run(shell::command("git").args(["clone", "--quiet", "--no-checkout", "."]).arg(&tree))?;
    }
    shell::run(Command::new("git").current_dir(&tree).args([
        "checkout",
        "--quiet",
        "--detach",
        hash.trim(),
    ]))?;
    build_cli(&tree, &tree.join("target"), PROFILE)
}

/// The fuzz presets that a build lists in its help.
fn presets(cli: &Path) -> Result<Vec<String>> {
    let help = shell::output(Command::new(cli).args(["fuzz", "--help"]))?;
    let name = |line: &str| Some(line.trim().strip_prefix("- ")?.split_once(':')?.0.to_owned());
    Ok(help.lines().filter_map(name).collect())
}

fn measure(cli: &Path, presets: &[String]) -> Result<Rates> {
    let bench: Value = serde_json::from_str(&shell::output(Command::new(cli).args(["bench", "--json"]))?)?;
    let mut fuzz = Command::new(cli);
    fuzz.args(["fuzz", "--json", "--jobs", "1", "--seeds", &(presets.len() * SEEDS_PER_PRESET).to_string()]);
    fuzz.args(presets.iter().flat_map(|name| ["--preset", name]));
    let fuzz: Value = serde_json::from_str(&shell::output(&mut fuzz)?)?;
    let number = |report: &Value, path: &str| {
        report
            .pointer(path)
            .and_then(Value::as_f64)
            .with_context(|| format!("{} reports no {path}", cli.display()))
    };
    Ok(Rates {
        quorum_commits: number(&bench, "/quorum_5/commits_per_cpu_s")?,
        quorum_inputs: number(&bench, "/quorum_5/handled_per_cpu_s")?,
        cluster_inputs: number(&bench, "/cluster_3x12_checked/handled_per_cpu_s")?,
        fuzz_inputs: number(&fuzz, "/handled")? / number(&fuzz, "/cpu_seconds")?,
        half_hours: 1.0 / number(&bench, "/half_hour_6x60/cpu_s")?,
    })
}
