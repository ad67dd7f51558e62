//! Counts the instructions of fixed workloads with Valgrind, and compares them with the counts in [`COUNTS`].
use super::build_cli;
use anyhow::{Context, Result, ensure};
use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use xtask::shell;

/// The recorded counts, on x86-64 Linux with the project's toolchain.
const COUNTS: &str = "xtask/src/speed/instructions.json";
/// The largest increase that passes, in percent.
const MAX_INCREASE: f64 = 5.0;
/// The arguments of `kraftscope` for each workload.
const WORKLOADS: [&str; 4] =
    ["bench --once quorum", "bench --once cluster", "bench --once history", "fuzz --jobs 1 --seeds 40"];

type Counts = BTreeMap<String, u64>;

pub(super) fn run(write: bool) -> Result<()> {
    let valgrind = shell::find_program("valgrind").context("counting instructions needs Valgrind on PATH")?;
    let target = shell::target_dir()?;
    let file = shell::root().join(COUNTS);
    let cli = build_cli(&shell::root(), &target, "bench")?;
    let mut counts = Counts::new();
    for workload in WORKLOADS {
        counts.insert(workload.to_owned(), count(&valgrind, &cli, workload, &target.join("cachegrind.out"))?);
    }
    if write {
        shell::write(&file, serde_json::to_string_pretty(&counts)? + "\n")?;
    }
    let recorded = serde_json::from_str(&shell::read(&file)?).context(COUNTS)?;
    compare(&recorded, &counts)
}

fn count(valgrind: &Path, cli: &Path, workload: &str, profile: &Path) -> Result<u64> {
    let mut command = Command::new(valgrind);
    command.args([
        "--tool=cachegrind",
        "--cache-sim=no",
        &format!("--cachegrind-out-file={}", profile.display()),
    ]);
    shell::output(command.arg(cli).args(workload.split(' ')))?;
    let total = |line: &str| line.strip_prefix("summary: ")?.split(' ').next()?.parse().ok();
    shell::read(profile)?
        .lines()
        .find_map(total)
        .with_context(|| format!("{} has no total", profile.display()))
}

/// Prints each change, and fails if a workload has become too slow.
fn compare(recorded: &Counts, counts: &Counts) -> Result<()> {
    let mut slower = Vec::new();
    for (workload, &count) in counts {
        let before =
            recorded.get(workload).with_context(|| format!("{COUNTS} lacks `{workload}`; use --write"))?;
        let change = (count as f64 / *before as f64 - 1.0) * 100.0;
        println!("{workload:<28}{count:>14} instructions {change:>+6.1}%");
        if change > MAX_INCREASE {
            slower.push(workload.as_str());
        }
    }
    ensure!(
        slower.is_empty(),
        "more than {MAX_INCREASE}% slower than recorded: {}. Profile it, or use --write if the workload has changed",
        slower.join(", ")
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_increase_above_five_percent_fails() {
        let counts = |quorum, fuzz| Counts::from([("quorum".into(), quorum), ("fuzz".into(), fuzz)]);
        assert!(compare(&counts(1000, 1000), &counts(1049, 500)).is_ok());
        let error = compare(&counts(1000, 1000), &counts(1051, 1000)).unwrap_err().to_string();
        assert!(error.contains("recorded: quorum."), "{error}");
        assert!(compare(&Counts::new(), &counts(1, 1)).is_err());
    }
}
