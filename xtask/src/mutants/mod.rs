//! `cargo xtask mutants`: removes guards from the core one at a time and checks that a test fails.
//!
//! Each mutant in `patches.txt` is a single source change that removes a rule. All of them are compiled into one copy
//! of the project in the target directory, and switched on one at a time. The scenario files run first, then random
//! runs under the checker, and finally the core's tests, which take longest. A mutant that survives all three must have
//! a documented reason; otherwise it is a gap in the tests.
//!
//! Because mutants are selected at run time, each must change the body of a function. A timeout never counts as
//! detection. A mutant that cannot be detected needs a `survives:` line with the reason. Pass a filter to run fewer,
//! as in `cargo xtask mutants "check 2"`.
//!
//! Left out: automatically generated mutants. A curated list asks the question that matters: is this *rule* covered by
//! a test?
mod checks;
mod copy;
mod instrument;
mod patch;
mod program;

use crate::shell;
use anyhow::{Result, bail, ensure};
use checks::Check;
use copy::WorkingCopy;
use patch::Patch;
use program::TestResult;
use serde_json::json;
use std::time::{Duration, Instant};

/// The percentage of mutants that must be caught.
const TARGET: usize = 95;

/// The check that caught a mutant, if any.
type CaughtBy = Option<&'static str>;

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Try only the mutants whose name contains this
    #[arg(default_value_t)]
    filter: String,
    /// Start no further mutant after this time
    #[arg(long)]
    minutes: Option<u64>,
    /// Use only random runs to catch them
    #[arg(long)]
    fuzz_only: bool,
    /// Print the report as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(Args { filter, minutes, fuzz_only, json }: Args) -> Result<()> {
    let all = patch::all(&shell::root())?;
    let chosen: Vec<_> = all.iter().enumerate().filter(|(_, patch)| patch.name.contains(&filter)).collect();
    ensure!(!chosen.is_empty(), "no mutant name contains `{filter}`; see xtask/src/mutants/patches.txt");
    let copy = WorkingCopy::new(&all)?;
    let mut checks: Vec<Check> =
        Check::all().into_iter().filter(|check| !fuzz_only || check.name == "fuzz").collect();
    let started = Instant::now();
    let mut fates = Vec::new();
    for &(index, patch) in &chosen {
        if minutes.is_some_and(|minutes| started.elapsed() > Duration::from_secs(60 * minutes)) {
            println!("-- out of time: {} of {} mutants tried", fates.len(), chosen.len());
            break;
        }
        println!("[{}/{}] {}", fates.len() + 1, chosen.len(), patch.name);
        fates.push((patch, judge(&copy, &mut checks, index, patch)?));
    }
    report(&fates, json)
}

/// Runs the checks until one fails, and prints the result.
fn judge(copy: &WorkingCopy, checks: &mut [Check], index: usize, patch: &Patch) -> Result<CaughtBy> {
    let began = Instant::now();
    for check in checks {
        // The tests take longest, so skip them for mutants that are known to survive.
        if check.name == "tests" && patch.survives.is_some() {
            continue;
        }
        match check.judge(copy, index)? {
            TestResult::Passed => {}
            TestResult::Unfinished => {
                println!("    {}: timed out or was killed, which does not count", check.name)
            }
            TestResult::Failed(line) => {
                println!("    caught by {} ({}): {line}", check.name, shell::seconds(began));
                return Ok(Some(check.name));
            }
        }
    }
    println!("    SURVIVED ({})", shell::seconds(began));
    Ok(None)
}

fn report(fates: &[(&Patch, CaughtBy)], as_json: bool) -> Result<()> {
    let survivors: Vec<&Patch> =
        fates.iter().filter(|(_, fate)| fate.is_none()).map(|(patch, _)| *patch).collect();
    let by = |watcher| fates.iter().filter(|(_, fate)| *fate == Some(watcher)).count();
    let caught = fates.len() - survivors.len();
    if as_json {
        let survivors: Vec<_> =
            survivors.iter().map(|patch| json!({"name": patch.name, "reason": patch.survives})).collect();
        println!(
            "{}",
            json!({"mutants": fates.len(), "caught": caught, "by_scenarios": by("scenarios"),
                "by_fuzz": by("fuzz"), "by_tests": by("tests"), "survivors": survivors})
        );
    } else {
        for patch in &survivors {
            let reason = patch.survives.as_deref().unwrap_or("no reason given: this is a gap in the tests");
            println!("survivor {}: {reason}", patch.name);
        }
        println!("{caught} of {} mutants caught", fates.len());
    }
    ensure!(caught * 100 >= TARGET * fates.len(), "fewer than {TARGET}% of the mutants were caught");
    if let Some(gap) = survivors.iter().find(|patch| patch.survives.is_none()) {
        bail!("{} survived, and patches.txt gives no reason", gap.name);
    }
    Ok(())
}
