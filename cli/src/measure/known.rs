//! `kraftscope measure known`: compares simulated recovery times with the ranges expected from Kafka's defaults.
//!
//! Each fault is injected into a fresh cluster for each seed, at a time that depends on the seed. Heartbeats, pings and
//! ticks are therefore at arbitrary points in their periods, as in a long-running cluster.

use super::cluster::Cluster;
use super::{Output, figure};
use crate::arguments::write;
use crate::compare::show;
use crate::progress;
use kraftscope_core::compare::{Unit, Variant};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::release::Release;
use kraftscope_core::scenario::Scenario;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use serde::Serialize;
use std::path::PathBuf;

/// Measures recovery from a crash, a stalled follower and a controlled shutdown
///
/// Each result is shown next to the range expected from Kafka's defaults.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Number of runs per fault
    #[arg(long, value_name = "N", default_value_t = 40)]
    seeds: u64,
    #[command(flatten)]
    output: Output,
    /// Writes a chart with one dot per run on top of the expected range
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,
}

const CLUSTER: &str = "\
brokers 3
topic orders partitions 12 replicas 3 min.insync.replicas 2
producer topics orders interval 20ms keys 256
checks off
----
";

/// How long to wait for recovery after a fault.
const RECOVERY_TIMEOUT: Span = Span::secs(90);

/// The fault to inject.
#[derive(Clone, Copy)]
enum Fault {
    /// A broker other than the controller crashes. Measures the time until its partitions have new leaders.
    Broker,
    /// The active controller crashes. Measures the time until its successor is active.
    Controller,
    /// A follower's messages to its leader are dropped. Measures the time until it leaves the ISR.
    Follower,
    /// A broker shuts down gracefully. Measures the longest time that any of its partitions has no leader.
    Shutdown,
}

/// An experiment, with its expected range in milliseconds and the reason for that range.
struct Experiment(&'static str, Mode, Option<Release>, Fault, [u64; 2], &'static str);

/// The ranges follow from the defaults (`broker.session.timeout.ms` and so on).
#[rustfmt::skip]
const EXPERIMENTS: [Experiment; 8] = [
    Experiment("broker crash, KRaft", Mode::KRaft, None, Fault::Broker, [7_000, 11_000],
        "the session expires 9 s after the last heartbeat (sent every 2 s) and is checked every 1.1 \
            s; then a commit and its propagation"),
    Experiment("broker crash, ZooKeeper", Mode::ZooKeeper, None, Fault::Broker, [12_000, 22_000],
        "the session expires 18 s after the last ping (sent every 6 s), rounded up to a 3 s tick; \
            then elections take under 1 s"),
    Experiment("broker crash, ZooKeeper, before 2.5", Mode::ZooKeeper, Some(Release::V2_3), Fault::Broker, [4_000, 10_000],
        "a 6 s session, with pings every 2 s and 3 s ticks; then elections take under 1 s"),
    Experiment("controller crash, KRaft", Mode::KRaft, None, Fault::Controller, [1_500, 4_200],
        "the fetch timeout expires 2 s after the last response; a split vote adds an election timeout \
            of 1 to 2 s. Real Kafka 4.2.0, killed 50 times: 1.88 s (1.59 s to 3.56 s), with 6 split \
            votes"),
    Experiment("controller crash, ZooKeeper", Mode::ZooKeeper, None, Fault::Controller, [12_000, 22_000],
        "the session expires as for any broker; then an election and a full metadata reload"),
    Experiment("follower hangs, until it leaves the ISR", Mode::KRaft, None, Fault::Follower, [30_000, 46_000],
        "replica.lag.time.max.ms is 30 s and is checked every 15 s; then a request to the controller"),
    Experiment("controlled shutdown, KRaft: gap", Mode::KRaft, None, Fault::Shutdown, [0, 100],
        "one commit and its propagation to the brokers"),
    Experiment("controlled shutdown, ZooKeeper: gap", Mode::ZooKeeper, None, Fault::Shutdown, [0, 100],
        "LeaderAndIsr reaches the old and the new leader at different times"),
];

/// The result of an experiment. Times are in microseconds.
#[derive(Clone, Debug, Serialize)]
pub(super) struct ExperimentResult {
    pub(super) what: &'static str,
    pub(super) mode: Mode,
    /// The expected range.
    pub(super) from: u64,
    pub(super) to: u64,
    pub(super) why: &'static str,
    /// The time for each seed, in ascending order.
    pub(super) runs: Vec<u64>,
    /// The number of seeds in which the cluster did not recover.
    never: u64,
}

pub(super) fn command(options: &Options) -> Result<(), String> {
    progress::begin_counted("measuring", EXPERIMENTS.len() as u64);
    // `--json` takes precedence over `--markdown`.
    let output = Output { markdown: options.output.markdown && !options.output.json, ..options.output };
    let all =
        output.print(EXPERIMENTS.iter().map(|known| measure(known, options.seeds.max(1))), line, table)?;
    options.svg.as_ref().map_or(Ok(()), |path| write(path, &figure::known(&all)))
}

impl ExperimentResult {
    /// The number of runs within the expected range.
    fn inside(&self) -> usize {
        self.runs.iter().filter(|run| (self.from..=self.to).contains(run)).count()
    }

    pub(super) fn median(&self) -> Option<&u64> {
        self.runs.get(self.runs.len() / 2)
    }
}

fn table(all: &[ExperimentResult]) -> String {
    let time = |&value: &u64| if value == 0 { "0".into() } else { show(value, Unit::Time) };
    let maybe = |value: Option<&u64>| value.map_or_else(|| "–".into(), time);
    let row = |measured: &ExperimentResult| {
        let ExperimentResult { what, from, to, runs, why, .. } = measured;
        let min = maybe(runs.first());
        let middle = maybe(measured.median());
        let max = maybe(runs.last());
        let from = time(from);
        let to = time(to);
        let inside = measured.inside();
        format!(
            "\n| {what} | {from} to {to} | {middle} ({min} to {max}) | {inside} of {} | {why} |",
            runs.len()
        )
    };
    let head = String::from("| | expected | simulated | in range | reason |\n|---|---|---|---|---|");
    head + &all.iter().map(row).collect::<String>()
}

fn line(measured: &ExperimentResult) -> String {
    let ExperimentResult { what, from, to, runs, never, .. } = measured;
    let time = |value: Option<&u64>| value.map_or_else(|| "-".into(), |&value| show(value, Unit::Time));
    format!(
        "{what:<40} expected {:>8} to {:>8}   simulated {:>8} ({} .. {}), {} of {} in range{}",
        time(Some(from)),
        time(Some(to)),
        time(measured.median()),
        time(runs.first()),
        time(runs.last()),
        measured.inside(),
        runs.len(),
        if *never > 0 { format!(", no recovery in {never}") } else { String::new() },
    )
}

fn measure(known: &Experiment, seeds: u64) -> Result<ExperimentResult, String> {
    let mut runs = Vec::new();
    for seed in 1..=seeds {
        progress::detail(format!("{}, seed {seed} of {seeds}", known.0));
        runs.extend(take(&mut begin(known, seed)?, known.3)?.map(|span| span.0));
    }
    let never = seeds - runs.len() as u64;
    runs.sort_unstable();
    let &Experiment(what, mode, _, _, range, why) = known;
    let [from, to] = range.map(|millis| Span::millis(millis).0);
    Ok(ExperimentResult { what, mode, from, to, why, runs, never })
}

/// Creates a cluster that has been running for 20 to 40 seconds.
fn begin(&Experiment(what, mode, release, ..): &Experiment, seed: u64) -> Result<Cluster, String> {
    let mut base = Scenario::parse(CLUSTER).map_err(|error| error.to_string())?.genesis;
    base.seed = seed;
    let variant = Variant { mode: Some(mode), release, ..Variant::default() };
    let mut cluster = Cluster::set_up(variant.of(&base)?, 0, what)?;
    let moment = cluster.sim.now() + Span::millis(20_000 + seed.wrapping_mul(12_361) % 20_000);
    while cluster.sim.next_due().is_some_and(|due| due <= moment) && cluster.advance() {}
    Ok(cluster)
}

/// Injects the fault and returns the recovery time, or `None` if the cluster does not recover.
fn take(cluster: &mut Cluster, fault: Fault) -> Result<Option<Span>, String> {
    let brokers: Vec<NodeId> = cluster.sim.world().genesis.broker_ids().collect();
    let other = |than: NodeId| brokers.iter().copied().find(|&id| id != than).unwrap_or(than);
    let victim = other(cluster.controller()?);
    match fault {
        Fault::Broker => {
            cluster.crash(victim)?;
            Ok(cluster.until(RECOVERY_TIMEOUT, |cluster| cluster.missing() == 0))
        }
        Fault::Controller => cluster.lose_controller(RECOVERY_TIMEOUT),
        Fault::Follower => {
            cluster.act(Action::Cut(Link { from: victim, to: other(victim) }))?;
            Ok(cluster.until(RECOVERY_TIMEOUT, |cluster| {
                cluster.step.notes.iter().any(|note| leaves(note, victim))
            }))
        }
        Fault::Shutdown => {
            cluster.act(Action::Call(victim, Command::ShutDown))?;
            cluster.pass(Span::secs(30));
            let longest = cluster.meter().leaders.longest(cluster.sim.now());
            Ok((cluster.missing() == 0).then_some(longest))
        }
    }
}

fn leaves(note: &Note, follower: NodeId) -> bool {
    matches!(note, Note::IsrChanged { old, new, .. } if old.contains(follower) && !new.contains(follower))
}
