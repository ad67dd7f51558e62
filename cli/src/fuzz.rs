//! `kraftscope fuzz`: runs random clusters under random faults to find invariant violations.
//!
//! Threads take seeds one at a time. A run depends only on its seed and the swarm, and results are sorted, so the
//! outcome does not depend on the number of threads.

use crate::arguments::{bug, one_of, pair};
use crate::progress;
use crate::work::{parallel_for, processors};
use clap::ArgMatches;
use clap::builder::PossibleValue;
use cpu_time::ProcessTime;
use kraftscope_search::hunt::Found;
use kraftscope_search::preset::{PRESETS, Preset};
use kraftscope_search::refine::Mismatch;
use kraftscope_search::run::Run;
use kraftscope_search::shrink::Shrink;
use kraftscope_search::swarm::{Swarm, owned};
use kraftscope_search::tally::Tally;
use kraftscope_search::violation::Violation;
use kraftscope_search::zoo::Bug;
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

/// Runs random clusters under random faults and checks every invariant after every step
///
/// At the end of each run, a random subset of the nodes is healed and must converge. The exit status is 1 if an
/// invariant was violated.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Number of seeds to run
    #[arg(long, value_name = "N")]
    seeds: Option<u64>,
    /// The first seed [default: 0]
    #[arg(long, value_name = "N")]
    from: Option<u64>,
    /// Runs a single seed; short for --from N --seeds 1
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Number of seeds to run in parallel
    #[arg(long, value_name = "N", default_value_t = processors())]
    jobs: usize,
    /// Presets to generate runs from [default: each in turn]
    #[arg(long = "preset", value_name = "NAME", value_parser = preset())]
    presets: Vec<&'static Preset>,
    /// Searches for a historical bug, using its own search profile unless a preset is given
    #[arg(long, value_name = "NAME", value_parser = bug(), hide_possible_values = true)]
    bug: Option<&'static Bug>,
    /// Overrides a behaviour of the release, such as elr=off
    #[arg(long = "switch", value_name = "NAME=VALUE", value_parser = pair)]
    switches: Vec<(String, String)>,
    /// Stops at the first violation and skips the remaining seeds
    #[arg(long)]
    first: bool,
    /// Prints statistics as JSON, and findings on standard error
    #[arg(long)]
    json: bool,
}

impl Options {
    fn first_seed(&self) -> u64 {
        self.from.unwrap_or_default()
    }
}

fn preset() -> impl clap::builder::TypedValueParser<Value = &'static Preset> {
    one_of(PRESETS, |preset| PossibleValue::new(preset.name).help(preset.about))
}

/// The number of findings that are shrunk and printed as scripts. The rest get only a command to reproduce them.
const SHRUNK: usize = 5;
/// The maximum number of events spent on shrinking one finding.
const SHRINK_EVENTS: u64 = 50_000_000;

/// The preset and run of each finding, by seed.
type Findings = BTreeMap<u64, (&'static str, Found)>;

/// `given` holds the raw matches, which record the order of the options.
pub(crate) fn command(mut options: Options, given: &ArgMatches) -> Result<bool, String> {
    // If `--seed` conflicts with another option, the last one wins.
    let place = |name: &str| given.index_of(name);
    if place("seed") > place("seeds") {
        options.seeds = Some(1);
    }
    if place("seed") > place("from") {
        options.from = options.seed;
    }
    let seeds = options.seeds.filter(|&seeds| seeds > 0);
    let seeds = seeds.ok_or("missing seed count: use --seeds N, or --seed N for a single seed")?;
    if options.presets.is_empty() && options.bug.is_none() {
        options.presets = PRESETS.iter().collect();
    }
    match options.presets.first() {
        Some(preset) => swarm(&options, preset).check()?,
        // Without a preset, the search uses the bug's own profile.
        None if !options.switches.is_empty() => {
            return Err("using --bug with --switch requires --preset".into());
        }
        None => {}
    }
    let start = ProcessTime::now();
    let (tally, found) = search(&options, seeds)?;
    report(&options, &tally, &found, start.elapsed().as_secs_f64())?;
    Ok(found.is_empty())
}

fn swarm(options: &Options, preset: &Preset) -> Swarm {
    let mut swarm = Swarm::from(preset);
    if let Some(bug) = options.bug {
        swarm.releases = vec![bug.release];
        swarm.switches.extend(owned(bug.switches));
    }
    swarm.switches.extend(options.switches.iter().cloned());
    swarm
}

/// Runs `seeds` seeds, cycling through the presets.
fn search(options: &Options, seeds: u64) -> Result<(Tally, Findings), String> {
    let shared = Mutex::new((Tally::default(), Findings::new(), None::<String>));
    let swarms: Vec<(&'static str, Swarm)> =
        options.presets.iter().map(|&preset| (preset.name, swarm(options, preset))).collect();
    let is_enough = AtomicBool::new(false);
    parallel_for("running seeds", options.jobs, seeds, |number| {
        if is_enough.load(Ordering::Relaxed) {
            return;
        }
        let seed = options.first_seed().wrapping_add(number);
        let place = seed.checked_rem(swarms.len() as u64).unwrap_or_default() as usize;
        let (preset, run) = match (swarms.get(place), options.bug) {
            (Some((preset, swarm)), _) => {
                (*preset, Run::play(swarm.draw(seed)).map_err(|error| error.to_string()))
            }
            (None, Some(bug)) => ("", bug.play(seed)),
            (None, None) => return,
        };
        let outcome = run.map(|run| (run.tally(), Found::of(seed, &run)));
        let Ok(mut all) = shared.lock() else { return };
        match outcome {
            Ok((tally, found)) => {
                all.0.add(&tally);
                if let Some(found) = found {
                    is_enough.store(options.first, Ordering::Relaxed);
                    // A long search reports each finding immediately, and again with its script at the end.
                    if seeds > 1000 {
                        errln!("seed {seed}{}: {}", of_preset(preset), found.violation.rule);
                    }
                    all.1.insert(seed, (preset, found));
                }
                progress::detail(format!("{} violations", all.1.len()));
            }
            Err(error) => all.2 = Some(format!("seed {seed}: {error}")),
        }
    });
    let (tally, found, error) = shared.into_inner().map_err(|_| "a search thread panicked")?;
    error.map_or(Ok((tally, found)), Err)
}

/// The option that selects this preset; empty for a bug's own profile.
fn of_preset(preset: &str) -> String {
    if preset.is_empty() { String::new() } else { format!(" --preset {preset}") }
}

fn report(options: &Options, tally: &Tally, found: &Findings, cpu_seconds: f64) -> Result<(), String> {
    let bug: String = options.bug.map(|bug| format!(" --bug {}", bug.name)).unwrap_or_default();
    let switches: String =
        options.switches.iter().map(|(name, value)| format!(" --switch {name}={value}")).collect();
    for (number, (seed, (preset, found))) in found.iter().enumerate() {
        let headline = format!("seed {seed}: {}", show(&found.violation));
        let again = format!("kraftscope fuzz --seed {seed}{}{bug}{switches}", of_preset(preset));
        if let Some(mismatch) = &found.mismatch {
            let Mismatch { node, did, model, cluster, .. } = mismatch;
            errln!("{node} {did}\n  model   {model}\n  cluster {cluster}");
        }
        if options.json {
            errln!("{headline}\n  {again}");
        } else {
            outln!("# {headline}\n# {again}");
            if number < SHRUNK {
                outln!("{}", shrunk(found));
            }
        }
    }
    let mut value = serde_json::to_value(tally).map_err(|error| error.to_string())?;
    value["cpu_seconds"] = json!((cpu_seconds * 1000.0).round() / 1000.0);
    if let Some(bug) = options.bug {
        // The number of seeds needed to find the bug, or null if it was not found.
        let shows = |(_, found): &&(&str, Found)| bug.promises.contains(&found.violation.rule);
        let first =
            found.values().find(shows).map(|(_, found)| found.seed.wrapping_sub(options.first_seed()) + 1);
        value["seeds_needed"] = json!(first);
    }
    if options.json {
        outln!("{value}");
        return Ok(());
    }
    let rate = tally.handled as f64 / cpu_seconds.max(1e-9);
    outln!(
        "# {} seeds, {} steps, {} handled inputs, {} elections, {} commits, {} crashes, {} cut links: \
         {} violations; {rate:.0} inputs per CPU-second",
        tally.seeds,
        tally.steps,
        tally.handled,
        tally.elections,
        tally.commits,
        tally.crashes,
        tally.partitions,
        tally.violations
    );
    Ok(())
}

fn shrunk(found: &Found) -> String {
    progress::begin(&format!("shrinking seed {}", found.seed));
    let mut shrink = Shrink::new(found);
    let mut events = 0;
    while events < SHRINK_EVENTS && !shrink.advance(1_000_000) {
        events += 1_000_000;
        progress::detail(format!("{events} of at most {SHRINK_EVENTS} events"));
    }
    let finding = shrink.finding();
    errln!("shrunk to {} steps, {} candidates tried", finding.steps, finding.tried);
    finding.scenario_text.clone()
}

/// Formats a violation: `S2 violated at event 123 (4.5 s), topic 0 partition 1, broker-2, offset 7: statement`.
fn show(violation: &Violation) -> String {
    let mut text = format!("{} violated at event {} ({})", violation.rule, violation.event, violation.time);
    if let Some(id) = violation.partition {
        text.push_str(&format!(", topic {} partition {}", id.topic.0, id.partition));
    }
    if let Some(node) = violation.node {
        text.push_str(&format!(", {node}"));
    }
    if let Some(offset) = violation.offset {
        text.push_str(&format!(", offset {offset}"));
    }
    format!("{text}: {}", violation.statement)
}
