//! `kraftscope explore`: bounded model checking of the real protocol code.
//!
//! Exit status 0 means that the search was complete, no invariant was violated, and every expected situation was
//! reached.

use crate::arguments::{bug, pair, release, write};
use crate::work::{cut_short, finish};
use clap::{Arg, ArgMatches, Command, value_parser};
use cpu_time::ProcessTime;
use kraftscope_core::config::Settings;
use kraftscope_core::release::Release;
use kraftscope_models::explore::{Cut, Explorer, Limits};
use kraftscope_search::explore::cluster::{self, ClusterWorld};
use kraftscope_search::explore::depths::Depth;
use kraftscope_search::explore::quorum::{self, QuorumWorld};
use kraftscope_search::explore::report::{Breach, Playable, Report};
use kraftscope_search::explore::walk::Walk;
use kraftscope_search::explore::world::MAX_NODES;
use kraftscope_search::zoo::Bug;
use serde_json::{Value, json};
use std::path::PathBuf;

/// Exhaustively explores the states of a small cluster running the real protocol code
///
/// Tries every message order, timeout and crash within the bounds. A violation is replayed in the simulator and printed
/// as a scenario for 'kraftscope run'. The exit status is 0 only if all states were visited, no invariant was violated,
/// and every expected situation was reached.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// What to explore: the voters of the metadata quorum, or brokers and controllers with one partition ('cluster' is
    /// 'partition' with different bounds)
    #[arg(long, value_parser = WORLDS, required_unless_present = "bug")]
    world: Option<String>,
    /// Reproduces a historical bug, using its release and switches, and a world and bounds that expose it
    #[arg(long, value_name = "NAME", value_parser = bug(), hide_possible_values = true)]
    bug: Option<&'static Bug>,
    /// The Kafka release to simulate
    #[arg(long, value_parser = release())]
    release: Option<Release>,
    /// Overrides a behaviour of the release, such as elr=off
    #[arg(long = "switch", value_name = "NAME=VALUE", value_parser = pair)]
    switches: Vec<(String, String)>,
    /// Checks only this invariant, such as S1
    #[arg(long = "promise", value_name = "ID")]
    promises: Vec<String>,
    /// Stops the search after this many states
    #[arg(long, value_name = "N", default_value_t = Limits::default().states)]
    max_states: u64,
    /// Stops the search at this depth
    #[arg(long, value_name = "N")]
    max_depth: Option<u32>,
    /// Continues after the first invariant violation
    #[arg(long)]
    go_on: bool,
    /// Also writes the scenario to this file
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Prints JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    bounds: Bounds,
}

const WORLDS: [&str; 3] = ["quorum", "partition", "cluster"];

/// The bounds given on the command line.
#[derive(Debug)]
struct Bounds(Vec<(&'static str, u32)>);

/// The name and help text of every bound, including its default in each world.
fn rows() -> Vec<(&'static str, String)> {
    let worlds = [
        quorum::Bounds::default().rows(),
        cluster::Bounds::PARTITION.rows(),
        cluster::Bounds::CLUSTER.rows(),
    ];
    let mut rows: Vec<(&'static str, String)> = Vec::new();
    for (world, bounds) in WORLDS.iter().zip(worlds) {
        for (name, about, value) in bounds {
            match rows.iter_mut().find(|row| row.0 == name) {
                Some((_, help)) => *help += &format!(", {world} {value}"),
                None => rows.push((name, format!("{}: {world} {value}", about.trim().trim_end_matches('.')))),
            }
        }
    }
    rows
}

impl clap::Args for Bounds {
    fn augment_args(command: Command) -> Command {
        let bound = |(name, help)| {
            Arg::new(name)
                .long(name)
                .value_name("N")
                .value_parser(value_parser!(u32))
                .help(help)
                .help_heading("Bounds")
        };
        command.args(rows().into_iter().map(bound))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Bounds::augment_args(command)
    }
}

impl clap::FromArgMatches for Bounds {
    fn from_arg_matches(given: &ArgMatches) -> Result<Bounds, clap::Error> {
        let named = rows().into_iter().filter_map(|(name, _)| Some((name, *given.get_one(name)?)));
        Ok(Bounds(named.collect()))
    }

    fn update_from_arg_matches(&mut self, given: &ArgMatches) -> Result<(), clap::Error> {
        *self = Bounds::from_arg_matches(given)?;
        Ok(())
    }
}

/// `given` holds the raw matches, which record the order of the options.
pub(crate) fn command(options: &Options, given: &ArgMatches) -> Result<bool, String> {
    // A `--release` after `--bug` replaces the bug's release but keeps its world and bounds.
    let mut settings = match options.bug {
        Some(bug) if given.index_of("bug") > given.index_of("release") => bug.settings(),
        _ => options.release.map_or_else(Settings::default, Settings::of),
    };
    options.switches.iter().try_for_each(|(name, value)| settings.features.set(name, value))?;
    let depth = options.bug.and_then(|bug| Depth::of(bug.name));
    let world = options.world.as_deref().or(depth.map(|depth| depth.world));
    let world = world.ok_or("no world is known to expose this bug: choose one with --world")?;
    // Apply the bug's bounds if they are for this world, then the bounds from the command line.
    let known = depth.filter(|depth| depth.world == world).map_or(&[][..], |depth| depth.bounds);
    let mut bounds = known.iter().chain(&options.bounds.0);
    if world == "quorum" {
        let mut found = quorum::Bounds::default();
        bounds.try_for_each(|(name, value)| found.set(name, *value))?;
        return run(QuorumWorld::new(found, &settings), options, depth);
    }
    let mut found = if world == "cluster" { cluster::Bounds::CLUSTER } else { cluster::Bounds::PARTITION };
    bounds.try_for_each(|(name, value)| found.set(name, *value))?;
    let nodes = usize::from(found.brokers) + usize::from(found.controllers);
    if nodes > MAX_NODES {
        return Err(format!(
            "{nodes} processes: --brokers and --controllers must add up to at most {MAX_NODES}"
        ));
    }
    run(ClusterWorld::new(found, &settings), options, depth)
}

/// The bit mask of the selected invariants. Defaults to all of them, or to the bug's own invariant if another violation
/// would mask it.
fn promises<W: Playable>(options: &Options, depth: Option<&Depth>) -> Result<u64, String> {
    if options.promises.is_empty() {
        let hidden = depth.filter(|depth| depth.alone);
        return Ok(hidden.map_or(u64::MAX, |depth| 1 << depth.promise as u64));
    }
    let mut bits = 0;
    for name in &options.promises {
        let rule = W::PROMISES.iter().find(|rule| rule.invariant().id == name);
        bits |=
            1 << *rule.ok_or_else(|| format!("--promise {name}: expected one of {}", known::<W>()))? as u64;
    }
    Ok(bits)
}

fn known<W: Playable>() -> String {
    let ids: Vec<&str> = W::PROMISES.iter().map(|rule| rule.invariant().id).collect();
    ids.join(", ")
}

fn run<W: Playable>(world: W, options: &Options, depth: Option<&Depth>) -> Result<bool, String> {
    let walk = Walk::new(world).only(promises::<W>(options, depth)?);
    let started = ProcessTime::now();
    let limits = Limits {
        states: options.max_states.max(1),
        depth: options.max_depth.map_or(u32::MAX, |depth| depth.max(1)),
        stop_when_broken: !options.go_on,
    };
    let mut search = Explorer::new(walk, limits);
    let word = |search: &Explorer<Walk<W>>| {
        format!("{} states, {} queued, depth {}", search.states(), search.waiting(), search.depth())
    };
    finish(&mut search, |search| search.advance(1 << 14), word);
    let seconds = started.elapsed().as_secs_f64();
    let report = Report::of(&search);
    if options.json {
        outln!("{}", as_json(&report, seconds));
    } else {
        outln!("{}", as_text(&report, seconds));
    }
    let scenario = report.breaches.iter().find_map(|breach| breach.played.as_ref());
    if let (Some(file), Some(played)) = (&options.out, scenario) {
        write(file, &played.scenario)?;
    }
    if report.cut.map_or(report.overflowed, |cut| cut != Cut::Broken) {
        errln!("kraftscope: {}", cut_short(report.cut, limits, report.states));
    }
    Ok(report.is_complete() && report.breaches.is_empty() && report.missed.is_empty())
}

fn as_json(report: &Report, seconds: f64) -> Value {
    let breach = |breach: &Breach| {
        let replayed = breach
            .played
            .as_ref()
            .map(|played| played.broken.iter().map(|rule| rule.invariant().id).collect::<Vec<_>>());
        json!({
            "promise": breach.rule.invariant().id,
            "statement": breach.rule.invariant().statement,
            "length": breach.length,
            "path": breach.path,
            "replayed": replayed,
            "excused": breach.played.as_ref().map(|played| played.excused),
            "scenario": breach.played.as_ref().map(|played| played.scenario.as_str()),
        })
    };
    json!({
        "states": report.states,
        "generated": report.generated,
        "depth": report.depth,
        "local_states": report.local_states,
        "complete": report.is_complete(),
        "bounded": report.bounded,
        "violations": report.breaches.iter().map(breach).collect::<Vec<_>>(),
        "seen": report.seen,
        "missed": report.missed,
        "seconds": seconds,
        "states_per_cpu_s": (report.states as f64 / seconds).round(),
    })
}

fn listed(path: &[String]) -> String {
    path.iter().map(|made| format!("  {made}\n")).collect()
}

fn as_text(report: &Report, seconds: f64) -> String {
    let mut text = String::new();
    for breach in &report.breaches {
        let rule = breach.rule.invariant();
        text += &format!(
            "{} {} is violated after {} states: {}\n",
            rule.id, rule.name, breach.length, rule.statement
        );
        match &breach.played {
            Some(played) => {
                let ids: Vec<&str> = played.broken.iter().map(|rule| rule.invariant().id).collect();
                let found =
                    if played.excused { "the checker treats it as expected".into() } else { ids.join(", ") };
                text +=
                    &format!("in the simulator: {found}\n{}\n{}\n", listed(&breach.path), played.scenario);
            }
            None => text += &format!("the simulator cannot replay this path\n{}\n", listed(&breach.path)),
        }
    }
    text += &report.seen.iter().map(|seen| format!("sometimes {seen}\n")).collect::<String>();
    text += &report.missed.iter().map(|missed| format!("NEVER {missed}\n")).collect::<String>();
    if report.bounded {
        text +=
            "BOUNDED: some epochs would have exceeded their maximum; the states beyond were not explored\n";
    }
    let Report { states, depth, generated, local_states, .. } = report;
    let rate = (*states as f64 / seconds).round();
    let verdict = match (report.is_complete(), report.breaches.is_empty()) {
        (true, true) => "complete, no violations",
        (false, true) => "incomplete, no violations so far",
        (_, false) => "violations found",
    };
    text + &format!(
        "{verdict}: {states} states, depth {depth}, {generated} generated, {local_states} node-local \
            states, {seconds:.1} CPU-seconds, {rate} states per CPU-second"
    )
}
