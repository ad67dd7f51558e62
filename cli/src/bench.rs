//! `kraftscope bench`: how fast the simulator is on this machine.
//!
//! Rates are per CPU-second of this process. Every figure except the half hour is the median of five rounds.

use crate::progress;
use cpu_time::ProcessTime;
use kraftscope_core::client::{ConsumerSpec, ProducerSpec};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset, StepId, Text};
use kraftscope_core::node::Command;
use kraftscope_core::process::Process;
use kraftscope_core::rng::Rng;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::{Genesis, TopicSpec};
use kraftscope_core::world::net::Latency;
use serde_json::{Value, json};
use std::time::Duration;

const ROUNDS: usize = 5;

/// Six brokers and 60 partitions under 50 MB/s, written in batches of about 1 MB and read by one consumer.
const LARGE_CLUSTER: &str = "\
brokers 6
topic events partitions 60 replicas 3 min.insync.replicas 2
producer topics events interval 20ms burst 1000 keys 600
consumer topics events
set kraftscope.record.bytes 1000
set batch.size 1048576
----
until ready
";

/// A tiered partition that uploads a segment every 1.6 s and never deletes one.
const TIERED_CLUSTER: &str = "\
set remote.log.storage.system.enable true
set remote.log.manager.task.interval.ms 1000
set log.retention.check.interval.ms 1000
topic orders replicas 3 segment.bytes 4 remote.storage.enable true local.retention.bytes 4
producer topics orders interval 400ms
----
until ready
";

/// Benchmarks the simulator on this machine
///
/// Reports messages and commits per CPU-second, the cost of writing 100 MB/s, the cost of snapshots and seeks, and the
/// time to record half an hour of a six-broker cluster at 50 MB/s. The half hour runs once; every other figure is the
/// median of five rounds.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Prints the results as one line of JSON
    #[arg(long)]
    json: bool,
    /// Duration of each round
    #[arg(long, default_value = "1", value_parser = round)]
    seconds: Duration,
    /// Runs a fixed amount of one workload, for a profiler or an instruction counter
    #[arg(long, value_name = "WORKLOAD", conflicts_with = "seconds")]
    once: Option<Workload>,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Workload {
    /// 20,000 commits of five voters
    Quorum,
    /// 100,000 events of three brokers, with checks
    Cluster,
    /// Recording one minute of the six-broker cluster
    History,
    /// Recording ten minutes of a tiered partition, and then ten times as much
    Tiered,
}

/// How long a workload runs.
#[derive(Clone, Copy)]
enum Length {
    /// [`ROUNDS`] rounds of this duration.
    Timed(Duration),
    /// One round of this many batches.
    Fixed(u32),
}

impl Length {
    const fn rounds(self) -> usize {
        match self {
            Length::Timed(_) => ROUNDS,
            Length::Fixed(_) => 1,
        }
    }

    /// Yields once for each batch of a round that began at `start`.
    fn batches(self, start: ProcessTime) -> impl Iterator<Item = u32> {
        (0..).take_while(move |&done| match self {
            Length::Timed(round) => start.elapsed() < round,
            Length::Fixed(batches) => done < batches,
        })
    }
}

fn round(text: &str) -> Result<Duration, &'static str> {
    let seconds = text.parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    seconds.ok_or("expected a number of seconds, such as 0.5")
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    progress::begin("benchmarking");
    let report = match options.once {
        Some(Workload::Quorum) => quorum(Length::Fixed(100), false)?,
        Some(Workload::Cluster) => cluster(Length::Fixed(20), true)?,
        Some(Workload::History) => record(LARGE_CLUSTER, Span::secs(60))?,
        Some(Workload::Tiered) => tiered()?,
        None => all_figures(options.seconds)?,
    };
    if options.json {
        outln!("{report}");
    } else {
        outln!("{}", serde_json::to_string_pretty(&report).map_err(|error| error.to_string())?);
    }
    Ok(())
}

fn all_figures(round: Duration) -> Result<Value, String> {
    let length = Length::Timed(round);
    let (snapshot, seek) = history_figures()?;
    Ok(json!({
        "quorum_5": quorum(length, false)?,
        "quorum_5_checked": quorum(length, true)?,
        "cluster_3x12": cluster(length, false)?,
        "cluster_3x12_checked": cluster(length, true)?,
        "bulk_1000_byte_records": bulk(round, 1000)?,
        "bulk_100_byte_records": bulk(round, 100)?,
        "half_hour_6x60": record(LARGE_CLUSTER, Span::secs(1800))?,
        "snapshot_us": snapshot,
        "seek_us_p99": seek,
    }))
}

fn median(mut figures: Vec<f64>) -> f64 {
    figures.sort_by(f64::total_cmp);
    figures[figures.len() / 2]
}

fn rates(rounds: &[(f64, u64, u64)]) -> Value {
    let per_second = |count: fn(&(f64, u64, u64)) -> u64| {
        median(rounds.iter().map(|round| count(round) as f64 / round.0).collect()).round()
    };
    json!({
        "handled_per_cpu_s": per_second(|round| round.1),
        "commits_per_cpu_s": per_second(|round| round.2),
    })
}

fn genesis(controllers: u8, checks: bool) -> Genesis {
    let mut genesis = Genesis {
        controllers,
        brokers: 0,
        topics: Vec::new(),
        producers: Vec::new(),
        consumers: Vec::new(),
        latency: Latency::Fixed,
        checks,
        ..Genesis::default()
    };
    genesis.settings.controller_quorum_append_linger = Span::ZERO;
    genesis
}

fn quorum_leader(sim: &Sim) -> Option<(NodeId, Offset)> {
    sim.world().slots.iter().find_map(|slot| {
        let quorum = slot.process.as_ref().and_then(Process::quorum)?;
        if quorum.is_leader() { Some((slot.id, quorum.high_watermark()?)) } else { None }
    })
}

/// Benchmarks a quorum of five voters. Each record is appended only after the previous one is committed and no other
/// event is due at that instant, so followers fetch one record at a time.
fn quorum(length: Length, checks: bool) -> Result<Value, String> {
    progress::detail("a quorum of five voters".into());
    let mut rounds = Vec::new();
    for _ in 0..length.rounds() {
        let mut sim = Sim::new(genesis(5, checks)).map_err(|error| error.to_string())?;
        let mut step = Step::default();
        while quorum_leader(&sim).is_none() {
            sim.step_into(&mut step);
        }
        let handled = sim.handled();
        let start = ProcessTime::now();
        let mut commits = 0;
        for _ in length.batches(start) {
            for _ in 0..200 {
                let Some((leader, committed)) = quorum_leader(&sim) else {
                    return Err("the quorum lost its leader".into());
                };
                sim.apply_into(Action::Call(leader, Command::Append(1)), &mut step)
                    .map_err(|refusal| refusal.to_string())?;
                let place = sim.world().place(leader);
                while hw_at(&sim, place) <= committed || sim.next_due() == Some(sim.now()) {
                    sim.step_into(&mut step);
                }
                commits += 1;
            }
        }
        rounds.push((start.elapsed().as_secs_f64(), sim.handled() - handled, commits));
    }
    Ok(rates(&rounds))
}

fn hw_at(sim: &Sim, place: usize) -> Offset {
    let quorum = sim.world().slots[place].process.as_ref().and_then(Process::quorum);
    quorum.and_then(|quorum| quorum.high_watermark()).unwrap_or_default()
}

/// Three brokers, twelve partitions, one consumer, and a producer that sends a record every millisecond.
fn busy_cluster(checks: bool) -> Result<Genesis, String> {
    let name = Text::new("events").ok_or("the topic name is too long")?;
    Ok(Genesis {
        controllers: 3,
        brokers: 3,
        topics: vec![TopicSpec {
            name,
            partitions: 12,
            replicas: 3,
            min_insync_replicas: Some(2),
            unclean_leader_election_enable: None,
            first_broker: Some(1),
            logs: Default::default(),
        }],
        producers: vec![ProducerSpec {
            topics: vec![name],
            interval: Span::millis(1),
            keys: 64,
            ..ProducerSpec::default()
        }],
        consumers: vec![ConsumerSpec { topics: vec![name], ..ConsumerSpec::default() }],
        checks,
        ..Genesis::default()
    })
}

fn committed(sim: &Sim) -> u64 {
    let brokers = sim.world().slots.iter().filter_map(|slot| slot.process.as_ref()?.broker());
    let leading = brokers.flat_map(|broker| broker.replicas.partitions().values());
    leading.filter(|partition| partition.is_leader()).map(|partition| partition.hw.0).sum()
}

fn cluster(length: Length, checks: bool) -> Result<Value, String> {
    progress::detail("a cluster of three brokers".into());
    let mut rounds = Vec::new();
    for _ in 0..length.rounds() {
        let mut sim = Sim::new(busy_cluster(checks)?).map_err(|error| error.to_string())?;
        let mut step = Step::default();
        while committed(&sim) < 100 {
            sim.step_into(&mut step);
        }
        let handled = sim.handled();
        let records = committed(&sim);
        let start = ProcessTime::now();
        for _ in length.batches(start) {
            for _ in 0..5000 {
                sim.step_into(&mut step);
            }
        }
        let seconds = start.elapsed().as_secs_f64();
        rounds.push((seconds, sim.handled() - handled, committed(&sim) - records));
    }
    Ok(rates(&rounds))
}

/// Writes 100 MB/s to the busy cluster, with checks, in batches of about 500 kB.
fn bulk(round: Duration, value_bytes: u32) -> Result<Value, String> {
    const BURST_BYTES: u32 = 500_000;
    progress::detail(format!("100 MB/s in records of {value_bytes} bytes"));
    let mut genesis = busy_cluster(true)?;
    genesis.settings.set_record_bytes(value_bytes);
    genesis.settings.batch_records = 2 * BURST_BYTES;
    for producer in &mut genesis.producers {
        producer.interval = Span::millis(5);
        producer.burst = Some(BURST_BYTES / value_bytes);
    }
    let mut speeds = Vec::new();
    let mut throughputs = Vec::new();
    for _ in 0..ROUNDS {
        let mut sim = Sim::new(genesis.clone()).map_err(|error| error.to_string())?;
        let mut step = Step::default();
        while committed(&sim) == 0 {
            sim.step_into(&mut step);
        }
        let since = sim.now();
        let records = committed(&sim);
        let start = ProcessTime::now();
        while start.elapsed() < round {
            for _ in 0..5000 {
                sim.step_into(&mut step);
            }
        }
        let simulated = sim.now().since(since).0 as f64 / 1e6;
        speeds.push(simulated / start.elapsed().as_secs_f64());
        throughputs.push((committed(&sim) - records) as f64 * f64::from(value_bytes) / 1e6 / simulated);
    }
    Ok(
        json!({ "simulated_s_per_cpu_s": median(speeds).round(), "simulated_mb_per_s": median(throughputs).round() }),
    )
}

/// Shows whether the time of a tiered run grows faster than its length.
fn tiered() -> Result<Value, String> {
    Ok(json!({
        "tiered_10_minutes": record(TIERED_CLUSTER, Span::secs(600))?,
        "tiered_100_minutes": record(TIERED_CLUSTER, Span::secs(6000))?,
    }))
}

/// Records a run as the page does: with checks, in a history of bounded size.
fn record(scenario: &str, length: Span) -> Result<Value, String> {
    progress::detail(format!("recording a run of {length}"));
    let start = ProcessTime::now();
    let mut history = History::from_text(scenario).map_err(|error| error.to_string())?;
    history.stay_small();
    history.seek_time(history.now() + length, u64::MAX);
    let seconds = start.elapsed().as_secs_f64();
    let bytes = committed(history.sim()) * u64::from(history.genesis().settings.record_bytes);
    Ok(json!({
        "cpu_s": (seconds * 1000.0).round() / 1000.0,
        "events": history.event().0,
        "simulated_mb_per_s": (bytes as f64 / length.0 as f64).round(),
    }))
}

/// Returns the time of one snapshot and the 99th percentile of random seeks in 100,000 events, in microseconds.
fn history_figures() -> Result<(f64, f64), String> {
    const EVENTS: u64 = 100_000;
    progress::detail("snapshots and seeks".into());
    let mut history = History::new(Genesis::default()).map_err(|error| error.to_string())?;
    history.seek(StepId(EVENTS));
    let micros = |start: ProcessTime| start.elapsed().as_secs_f64() * 1e6;
    let snapshots = (0..ROUNDS * 20).map(|_| {
        let start = ProcessTime::now();
        std::hint::black_box(history.sim().clone());
        micros(start)
    });
    let snapshot = median(snapshots.collect());
    let mut dice = Rng::new(1);
    let mut seeks: Vec<f64> = (0..200)
        .map(|_| {
            let event = StepId(u64::from(dice.below(EVENTS as u32)));
            let start = ProcessTime::now();
            history.seek(event);
            micros(start)
        })
        .collect();
    seeks.sort_by(f64::total_cmp);
    Ok((snapshot, seeks[seeks.len() * 99 / 100]))
}
