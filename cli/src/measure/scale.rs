//! `kraftscope measure scale`: failover times with 10 to 100,000 partitions.
//!
//! Each cluster has replication factor 3 and no clients. Two faults are measured: a crash of the active controller, and
//! a crash of a broker other than the controller.

use super::cluster::Cluster;
use super::{Output, figure};
use crate::arguments::{mode, read, release, write};
use crate::compare::markdown::grouped;
use crate::compare::show;
use crate::progress;
use clap::ArgAction;
use kraftscope_core::compare::{Unit, Variant};
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::{Genesis, TopicSpec};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Measures controller and leader failover times by partition count
///
/// Kills the active controller and, separately, a broker in clusters with replication factor 3. Reports the median over
/// all seeds.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Modes to measure
    #[arg(long, value_name = "LIST", value_delimiter = ',', action = ArgAction::Set, value_parser = mode(),
        default_values = Mode::ALL.map(Mode::name))]
    modes: Vec<Mode>,
    /// The Kafka release [default: the newest that supports the mode]
    #[arg(long, value_parser = release())]
    release: Option<Release>,
    /// Partition counts to measure
    #[arg(long, value_name = "LIST", value_delimiter = ',', action = ArgAction::Set,
        default_value = "10,100,1000,10000,100000")]
    partitions: Vec<u32>,
    /// Number of brokers
    #[arg(long, value_name = "N", default_value_t = 6)]
    brokers: u8,
    /// Number of runs per configuration
    #[arg(long, value_name = "N", default_value_t = 1)]
    seeds: u64,
    /// Reads earlier --json output instead of measuring
    #[arg(long = "read", value_name = "FILE")]
    files: Vec<PathBuf>,
    #[command(flatten)]
    output: Output,
    /// Writes a chart of the results
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,
}

/// The maximum number of partitions per topic: the most that Kafka creates in one operation
/// (`MAX_RECORDS_PER_USER_OP`).
const MAX_TOPIC_PARTITIONS: u32 = 10_000;
/// How long to wait for recovery after a fault.
const RECOVERY_TIMEOUT: Span = Span::secs(300);

/// The results for one mode and partition count. Times are in microseconds.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Point {
    pub(super) mode: Mode,
    pub(super) partitions: u32,
    /// The time from a controller crash until its successor is active.
    pub(super) controller: Option<u64>,
    /// The time from a broker crash until the first of its partitions has a new leader.
    first: Option<u64>,
    /// The time from a broker crash until the last of its partitions has a new leader.
    pub(super) last: Option<u64>,
    /// The number of partitions that the broker led.
    led: u32,
    /// The number of events for one seed: both faults, with the setup counted twice.
    events: u64,
}

pub(super) fn command(options: &Options) -> Result<(), String> {
    let mut earlier = Vec::new();
    for path in &options.files {
        let points: Vec<Point> =
            serde_json::from_str(&read(path)?).map_err(|error| format!("{}: {error}", path.display()))?;
        earlier.extend(points);
    }
    let modes = if options.files.is_empty() { &options.modes[..] } else { &[] };
    let points = earlier.len() + modes.len() * options.partitions.len();
    progress::begin_counted("measuring", points as u64);
    let measured = modes.iter().flat_map(|&mode| {
        let variant = Variant { mode: Some(mode), release: options.release, ..Variant::default() };
        options.partitions.iter().map(move |&partitions| measure(&variant, partitions, options))
    });
    let all = options.output.print(earlier.into_iter().map(Ok).chain(measured), line, table)?;
    options.svg.as_ref().map_or(Ok(()), |path| write(path, &figure::scale(&all)))
}

fn line(point: &Point) -> String {
    let time = |span: Option<u64>| span.map_or_else(|| "-".into(), |span| show(span, Unit::Time));
    format!(
        "{:<10} {:>7} partitions   controller {:>9}   broker: first {:>9}, last of {:>6} {:>9}   {} events",
        point.mode.name(),
        point.partitions,
        time(point.controller),
        time(point.first),
        point.led,
        time(point.last),
        point.events
    )
}

/// A line for each number of partitions, three columns for each mode.
fn table(points: &[Point]) -> String {
    let mut sizes: Vec<u32> = points.iter().map(|point| point.partitions).collect();
    sizes.sort_unstable();
    sizes.dedup();
    let heads = Mode::ALL.map(|mode| format!(" {mode}: controller | {mode}: broker | {mode}: events |"));
    let mut text = format!("| partitions |{}\n|---|{}", heads.concat(), "---|".repeat(3 * Mode::ALL.len()));
    let time = |span: Option<u64>| span.map_or_else(|| "–".into(), |span| show(span, Unit::Time));
    for size in sizes {
        text += &format!("\n| {} |", grouped(u64::from(size)));
        for mode in Mode::ALL {
            let point = points.iter().find(|point| point.mode == mode && point.partitions == size);
            text += &point.map_or_else(
                || String::from(" | | |"),
                |at| format!(" {} | {} | {} |", time(at.controller), time(at.last), grouped(at.events)),
            );
        }
    }
    text
}

fn genesis(variant: &Variant, partitions: u32, brokers: u8, seed: u64) -> Result<Genesis, String> {
    let sizes = (0..partitions).step_by(MAX_TOPIC_PARTITIONS as usize);
    let topic = |(number, first): (usize, u32)| -> Result<TopicSpec, String> {
        Ok(TopicSpec {
            name: Text::new(&format!("topic-{number}")).ok_or("the topic name is too long")?,
            partitions: (partitions - first).min(MAX_TOPIC_PARTITIONS) as u16,
            replicas: 3,
            min_insync_replicas: Some(2),
            unclean_leader_election_enable: None,
            first_broker: None,
            logs: Default::default(),
        })
    };
    let topics = sizes.enumerate().map(topic).collect::<Result<_, _>>()?;
    let producers = Vec::new();
    let consumers = Vec::new();
    variant.of(&Genesis { seed, brokers, topics, producers, consumers, checks: false, ..Genesis::default() })
}

fn measure(variant: &Variant, partitions: u32, options: &Options) -> Result<Point, String> {
    let mut controllers = Vec::new();
    let mut firsts = Vec::new();
    let mut lasts = Vec::new();
    let mut led = 0;
    let mut events = 0;
    let seeds = options.seeds.max(1);
    for seed in 1..=seeds {
        let genesis = genesis(variant, partitions, options.brokers, seed)?;
        progress::detail(format!("{}, {partitions} partitions, seed {seed} of {seeds}", genesis.mode));
        let mut cluster = Cluster::set_up(genesis, partitions, &format!("{partitions} partitions"))?;
        // Vary the phase of pings and heartbeats.
        cluster.pass(Span::millis(20_000 + seed.wrapping_mul(2_361) % 6_000));
        let mut other = cluster.clone();
        controllers.push(cluster.lose_controller(RECOVERY_TIMEOUT)?);
        let (first, last, lost) = kill_broker(&mut other)?;
        firsts.push(first);
        lasts.push(last);
        led = led.max(lost);
        events += cluster.sim.event().0 + other.sim.event().0;
    }
    let [controller, first, last] = [controllers, firsts, lasts].map(median);
    let mode = variant.mode.unwrap_or_default();
    let events = events / seeds;
    Ok(Point { mode, partitions, controller, first, last, led, events })
}

/// The median, or `None` if half of the runs never recovered.
fn median(mut times: Vec<Option<Span>>) -> Option<u64> {
    times.sort_by_key(|time| time.map_or(u64::MAX, |span| span.0));
    times[times.len() / 2].map(|span| span.0)
}

/// The broker that leads the most partitions, excluding the controller.
fn busiest(cluster: &Cluster) -> Result<NodeId, String> {
    let leaders = &cluster.meter().leaders;
    let now = cluster.sim.now();
    let mut led: BTreeMap<NodeId, u32> = BTreeMap::new();
    for leader in leaders.each(now).filter_map(|(partition, _)| leaders.leader(partition)) {
        *led.entry(leader).or_default() += 1;
    }
    led.retain(|&id, _| Some(id) != cluster.sim.world().active_controller());
    let busiest = led.into_iter().max_by_key(|&(id, partitions)| (partitions, Reverse(id)));
    busiest.map(|(id, _)| id).ok_or_else(|| "no broker other than the controller leads a partition".into())
}

/// Kills a broker. Returns the times until the first and the last of its partitions have a new leader, and the number
/// of partitions it led.
fn kill_broker(cluster: &mut Cluster) -> Result<(Option<Span>, Option<Span>, u32), String> {
    cluster.crash(busiest(cluster)?)?;
    let lost = cluster.missing();
    let at = cluster.sim.now();
    let mut first = None;
    let last = cluster.until(RECOVERY_TIMEOUT, |cluster| {
        if cluster.missing() < lost && first.is_none() {
            first = Some(cluster.sim.now().since(at));
        }
        cluster.missing() == 0
    });
    Ok((first, last, lost))
}
