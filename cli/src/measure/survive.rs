//! `kraftscope measure survive`: measures how many replica failures a partition tolerates in each mode.
//!
//! All experiments use `acks=all` and a minimum of two in-sync replicas. First, replicas crash one at a time, starting
//! with the leader, to find out when records stop being acknowledged and when the partition loses its leader. Second,
//! disks are destroyed at the worst moment, just after a record is acknowledged, to find out when an acknowledged
//! record is lost. The disks with the most data go first, while a minority of the replicas lags by half a second. They
//! come back empty a minute later.

use super::Output;
use super::cluster::Cluster;
use crate::arguments::mode;
use crate::progress;
use clap::ArgAction;
use kraftscope_core::compare::Summary;
use kraftscope_core::id::{NodeId, Offset, TopicId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::Scenario;
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::{Action, Change};
use serde::Serialize;
use std::cmp::Reverse;

/// Measures how many replica crashes and disk losses a partition tolerates
///
/// Finds the limits for acknowledging writes, keeping a leader, and keeping every acknowledged record. Reports the
/// minimum over all seeds.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Modes to measure
    #[arg(long, value_name = "LIST", value_delimiter = ',', action = ArgAction::Set, value_parser = mode(),
        default_values = Mode::ALL.map(Mode::name))]
    modes: Vec<Mode>,
    /// Replica counts to measure, from 2 to 9
    #[arg(long, value_name = "LIST", value_delimiter = ',', action = ArgAction::Set, default_value = "3,5",
        value_parser = clap::value_parser!(u8).range(2..=9))]
    replicas: Vec<u8>,
    /// Number of runs per configuration
    #[arg(long, value_name = "N", default_value_t = 5)]
    seeds: u64,
    #[command(flatten)]
    output: Output,
}

const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

/// How long to wait for recovery after a crash: longer than any session timeout and than the maximum replica lag.
const RECOVERY_TIMEOUT: Span = Span::secs(90);
/// How long to watch for acknowledgements after that.
const OBSERVATION_TIME: Span = Span::secs(30);
/// The delay of the slow replicas when disks are destroyed. It is less than a Raft group's election timeout.
const SLOW: Span = Span::millis(500);
/// The time after which destroyed disks come back empty.
const DISK_DOWNTIME: Span = Span::secs(60);

/// The number of failures that a partition tolerates.
#[derive(Clone, Copy, Debug, Serialize)]
struct Survival {
    mode: Mode,
    replicas: u8,
    /// The most crashed replicas with which records are still acknowledged.
    writes: u8,
    /// The most crashed replicas with which the partition still has a leader.
    leads: u8,
    /// The most disks that can be destroyed at once without losing an acknowledged record.
    disks: u8,
    /// The most acknowledged records lost when one more disk is destroyed.
    lost: u64,
}

pub(super) fn command(options: &Options) -> Result<(), String> {
    progress::begin_counted("measuring", (options.replicas.len() * options.modes.len()) as u64);
    let kinds = options.replicas.iter().flat_map(|size| options.modes.iter().map(move |mode| (*mode, *size)));
    let results = kinds.map(|(mode, replicas)| survival(mode, replicas, options.seeds.max(1)));
    options.output.print(results, line, table).map(drop)
}

fn line(found: &Survival) -> String {
    format!(
        "{:<10} {} replicas   writable with {} down   has a leader with {} down   no data loss with {} disks destroyed{}",
        found.mode.name(),
        found.replicas,
        found.writes,
        found.leads,
        found.disks,
        if found.lost > 0 {
            format!(", up to {} records lost with one more", found.lost)
        } else {
            String::new()
        }
    )
}

/// Formats three rows per replica count and one column per mode.
fn table(all: &[Survival]) -> String {
    type Answer = fn(&Survival) -> u8;
    const QUESTIONS: [(&str, Answer); 3] = [
        ("crashes tolerated for writes", |found| found.writes),
        ("crashes tolerated with a leader", |found| found.leads),
        ("disks destroyed without data loss", |found| found.disks),
    ];
    let groups = || all.chunk_by(|one, next| one.replicas == next.replicas);
    let modes = groups().next().unwrap_or_default();
    let heads: String = modes.iter().map(|found| format!(" {} |", found.mode)).collect();
    let mut text = format!("| |{heads}\n|---|{}", "---|".repeat(modes.len()));
    for group in groups() {
        for (question, answer) in QUESTIONS {
            let cells: String = group.iter().map(|found| format!(" {} |", answer(found))).collect();
            text += &format!("\n| {} replicas: {question} |{cells}", group[0].replicas);
        }
    }
    text
}

fn survival(mode: Mode, replicas: u8, seeds: u64) -> Result<Survival, String> {
    let max = replicas - 1;
    let mut found = Survival { mode, replicas, writes: max, leads: max, disks: max, lost: 0 };
    for seed in 1..=seeds {
        let (writes, leads) = crash_in_sequence(begin(mode, replicas, seed)?)?;
        found.writes = found.writes.min(writes);
        found.leads = found.leads.min(leads);
    }
    for destroyed in 1..=max {
        for seed in 1..=seeds {
            found.lost = found.lost.max(disks(begin(mode, replicas, seed)?, destroyed)?);
        }
        if found.lost > 0 {
            found.disks = destroyed - 1;
            break;
        }
    }
    Ok(found)
}

/// Creates a cluster with one partition and a running producer.
fn begin(mode: Mode, replicas: u8, seed: u64) -> Result<Cluster, String> {
    progress::detail(format!("{mode}, {replicas} replicas, seed {seed}"));
    let text = format!(
        "seed {seed}\nbrokers {replicas}\ntopic orders partitions 1 replicas {replicas} \
         min.insync.replicas 2\nproducer topics orders interval 100ms acks all\nchecks off\n----\n"
    );
    let genesis = Scenario::parse(&text).map_err(|error| error.to_string())?.genesis.in_mode(mode);
    let mut cluster = Cluster::new(genesis)?;
    cluster.pass(DISK_DOWNTIME);
    Ok(cluster)
}

/// The live replicas, leader first.
fn alive(cluster: &Cluster) -> Vec<NodeId> {
    let leader = cluster.meter().leaders.leader(ORDERS);
    let world = cluster.sim.world();
    let up = world.genesis.broker_ids().filter(|&id| world.health(id) == Health::Up);
    let mut alive: Vec<NodeId> = up.collect();
    alive.sort_by_key(|&id| Some(id) != leader);
    alive
}

/// Crashes replicas one at a time. Returns how many can be down with records still acknowledged, and how many with a
/// leader remaining.
fn crash_in_sequence(mut cluster: Cluster) -> Result<(u8, u8), String> {
    let mut writes = None;
    let mut leads = None;
    let mut dead = 0;
    while let [victim, _, ..] = alive(&cluster)[..] {
        cluster.crash(victim)?;
        cluster.pass(RECOVERY_TIMEOUT);
        let before = cluster.meter().answers.acknowledged;
        cluster.pass(OBSERVATION_TIME);
        if cluster.meter().answers.acknowledged == before {
            writes = writes.or(Some(dead));
        }
        if cluster.missing() > 0 {
            leads = leads.or(Some(dead));
        }
        dead += 1;
    }
    Ok((writes.unwrap_or(dead), leads.unwrap_or(dead)))
}

/// The number of acknowledged records lost when `destroyed` disks fail at once.
fn disks(mut cluster: Cluster, destroyed: u8) -> Result<u64, String> {
    let replicas = alive(&cluster);
    for &slow in replicas.iter().rev().take((replicas.len() - 1) / 2) {
        cluster.act(Action::Configure(Change::Slow(slow, SLOW)))?;
    }
    cluster.pass(OBSERVATION_TIME);
    let before = cluster.meter().answers.acknowledged;
    while cluster.meter().answers.acknowledged == before && cluster.advance() {}
    let log_end = |id: NodeId| -> Option<Offset> {
        let broker = cluster.sim.world().process(id)?.broker()?;
        Some(broker.replicas.disk.replicas.get(&ORDERS)?.log.end())
    };
    let mut victims = alive(&cluster);
    victims.sort_by_key(|&id| Reverse(log_end(id)));
    victims.truncate(usize::from(destroyed));
    for &victim in &victims {
        cluster.act(Action::ReplaceDisk(victim))?;
    }
    cluster.pass(DISK_DOWNTIME);
    for victim in victims {
        cluster.act(Action::Start(victim))?;
    }
    cluster.pass(RECOVERY_TIMEOUT);
    Ok(Summary::of(&cluster.sim).ok_or("metering is not enabled")?.lost)
}
