//! `kraftscope zoo`: searches for historical bugs and reports how many seeds each took to find.
//!
//! Each search starts at seed 0 and runs on a single thread, so the results are the same on every machine.

use crate::arguments::bug;
use crate::progress;
use crate::work::{parallel_for, processors};
use cpu_time::ThreadTime;
use kraftscope_search::zoo::{BUGS, Bug, Reach};
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::Mutex;

/// Reproduces historical Kafka bugs by random search
///
/// Reports which invariant was violated and after how many seeds. Bugs that random search cannot reveal are skipped,
/// with the reason. The exit status is 1 if any other bug was not found.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The bugs to search for [default: all]
    #[arg(value_name = "NAME", value_parser = bug())]
    bugs: Vec<&'static Bug>,
    /// Gives up after this many seeds [default: the number recorded for the bug]
    #[arg(long, value_name = "N")]
    seeds: Option<u64>,
    /// Number of bugs to search for in parallel
    #[arg(long, value_name = "N", default_value_t = processors())]
    jobs: usize,
    /// Prints JSON, one line per bug
    #[arg(long)]
    json: bool,
}

/// The result of searching for one bug.
struct BugSearch {
    /// The violated invariant and the number of seeds needed, if the bug was found.
    caught: Option<(&'static str, u64)>,
    /// The number of violations of other invariants during the search.
    other: BTreeMap<&'static str, u64>,
    cpu_seconds: f64,
}

pub(crate) fn command(options: &Options) -> Result<bool, String> {
    if !options.json {
        outln!("{:<5} {:<9} {:>6} {:>7} {:>8}  about", "bug", "invariant", "seeds", "at most", "CPU s");
    }
    let bugs: Vec<&Bug> = if options.bugs.is_empty() { BUGS.iter().collect() } else { options.bugs.clone() };
    let all = Mutex::new(Ok(true));
    parallel_for("searching for bugs", options.jobs, bugs.len() as u64, |place| {
        let bug = bugs[place as usize];
        let outcome = search(bug, options);
        let Ok(mut all) = all.lock() else { return };
        match outcome {
            Ok(outcome) => {
                report(bug, &outcome, options);
                let sought = matches!(bug.reach, Reach::Seeds(_));
                *all = all.clone().map(|good| good && (outcome.caught.is_some() || !sought));
            }
            Err(error) => *all = Err(error),
        }
    });
    all.into_inner().map_err(|_| "a search thread panicked")?
}

fn search(bug: &Bug, options: &Options) -> Result<BugSearch, String> {
    let start = ThreadTime::now();
    let max = options.seeds.unwrap_or(match bug.reach {
        Reach::Seeds(seeds) => seeds,
        Reach::Not(_) => 0,
    });
    let mut caught = None;
    let mut other = BTreeMap::new();
    for seed in 0..max {
        progress::detail(format!("{}, seed {} of at most {max}", bug.name, seed + 1));
        let run = bug.play(seed)?;
        let Some(violation) = run.violation() else { continue };
        if bug.shows_in(&run) {
            caught = Some((violation.rule, seed + 1));
            break;
        }
        *other.entry(violation.rule).or_default() += 1;
    }
    Ok(BugSearch { caught, other, cpu_seconds: start.elapsed().as_secs_f64() })
}

fn report(bug: &Bug, outcome: &BugSearch, options: &Options) {
    let recorded = match bug.reach {
        Reach::Seeds(seeds) => Some(seeds),
        Reach::Not(_) => None,
    };
    let (invariant, seeds) = outcome.caught.unzip();
    if options.json {
        let line = json!({
            "bug": bug.name, "promise": invariant, "seeds_needed": seeds, "recorded": recorded,
            "other": outcome.other, "cpu_seconds": (outcome.cpu_seconds * 1000.0).round() / 1000.0,
        });
        outln!("{line}");
        return;
    }
    let show = |number: Option<u64>| number.map_or_else(|| "-".to_string(), |number| number.to_string());
    let Bug { name, about, .. } = bug;
    let invariant = invariant.unwrap_or("-");
    let cpu = outcome.cpu_seconds;
    outln!("{name:<5} {invariant:<9} {:>6} {:>7} {cpu:>8.2}  {about}", show(seeds), show(recorded));
    if let Reach::Not(reason) = bug.reach {
        outln!("      skipped: {reason}");
    } else if outcome.caught.is_none() && !outcome.other.is_empty() {
        outln!("      not found; other violations: {:?}", outcome.other);
    }
}
