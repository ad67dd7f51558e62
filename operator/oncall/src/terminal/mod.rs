//! The operator's terminal: Kafka's own tools with their real options, and a few commands for machines and applications.
//!
//! Each [`Tool`] declares its options once, for parsing, `--help` and completion. A tool that reads the cluster takes
//! [`LOOK`], one that changes it takes [`ACT`], and a command line that is rejected takes no time.
//!
//! In a cluster with tiered storage, `kafka-get-offsets --time` also takes `earliest-local` (the first offset on the
//! leader's disk) and `latest-tiered` (the last uploaded offset). `kafka-configs` changes `remote.storage.enable`,
//! `local.retention.ms` and `local.retention.bytes`, and the consumers can read records that are only remote. Each
//! upload writes a `Copying` line to the leader's log when it starts, and a `Copied` line when it succeeds.

mod apps;
mod args;
mod cluster;
mod complete;
mod configs;
mod dump;
mod filters;
mod groups;
mod machines;
mod observe;
mod partitions;
mod reassign;
mod records;
mod shell;
mod ssh;
mod topics;
mod transactions;

use crate::shift::Shift;
use args::Args;
use kraftscope_core::id::{NodeId, NodeKind, TopicId, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::node::Command;
use kraftscope_core::time::Span;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::action::Action;
use std::collections::{BTreeMap, BTreeSet};

pub use shell::is_complete;
pub(crate) use shell::run;

/// The time that it takes to look at something.
const LOOK: Span = Span::secs(30);
/// The time that it takes to change something.
const ACT: Span = Span::secs(60);
/// The time that the cluster gets to accept or reject an admin request.
const ROUND_TRIP: Span = Span::secs(2);
/// `default.api.timeout.ms`, after which a tool gives up.
const API_TIMEOUT: Span = Span::secs(60);

/// What a tool prints, or why it failed.
type Printed = Result<String, String>;

/// A command of the terminal.
#[derive(Debug)]
struct Tool {
    name: &'static str,
    about: &'static str,
    /// Each option or subcommand with its argument, and what it does.
    options: &'static [(&'static str, &'static str)],
    run: fn(&mut Shift, &Args) -> Printed,
}

const TOOLS: [&Tool; 27] = [
    &topics::TOPICS,
    &groups::GROUPS,
    &configs::CONFIGS,
    &reassign::REASSIGN,
    &partitions::ELECTION,
    &partitions::LOG_DIRS,
    &partitions::OFFSETS,
    &records::CONSOLE,
    &transactions::TRANSACTIONS,
    &topics::QUORUM,
    &cluster::CLUSTER,
    &cluster::API_VERSIONS,
    &records::DELETE,
    &dump::DUMP,
    &records::KCAT,
    &machines::MACHINE,
    &apps::APP,
    &observe::LOGS,
    &observe::METRICS,
    &observe::CHANGES,
    &observe::STATUS,
    &observe::HINT,
    &observe::WAIT,
    &observe::GIVE_UP,
    &shell::FILES,
    &shell::CAT,
    &shell::HISTORY,
];

/// The state of the operator's own machine.
#[derive(Debug, Default)]
pub(crate) struct Workstation {
    files: BTreeMap<String, String>,
    configs: configs::ConfigStore,
    /// The brokers whose disks have been enlarged, which is possible once.
    grown: BTreeSet<NodeId>,
    /// The number of instances that each application runs when it is started.
    instances: BTreeMap<String, usize>,
    /// The applications and needed jobs that were running at the alert.
    pub(crate) needed: BTreeSet<String>,
    /// The applications and jobs that the player has stopped and not started again.
    pub(crate) stopped: BTreeSet<String>,
    /// The number of changes that the player has made.
    pub(crate) actions: u32,
}

impl Workstation {
    /// Creates `topics.json`, which lists every topic for `kafka-reassign-partitions --generate`, and `move.json` if a
    /// reassignment is in progress.
    pub(crate) fn of(shift: &Shift) -> Workstation {
        let instances = shift.incident.apps.iter().map(|app| {
            let running = app.nodes.iter().filter(|&&node| machines::is_running(shift, node)).count();
            (app.name.clone(), running.max(1))
        });
        let apps = shift.incident.apps.iter();
        let running = apps.filter(|app| app.nodes.iter().any(|&node| machines::is_running(shift, node)));
        let jobs = shift.incident.jobs.iter().zip(&shift.jobs);
        let jobs = jobs.filter(|(job, (_, due))| job.is_needed && due.is_some()).map(|(job, _)| &job.name);
        Workstation {
            needed: running.map(|app| &app.name).chain(jobs).cloned().collect(),
            configs: configs::ConfigStore::of(shift),
            files: reassign::first_files(shift),
            instances: instances.collect(),
            ..Workstation::default()
        }
    }
}

impl Shift {
    /// Records whether the player wants this application or job to be stopped.
    fn set_stopped(&mut self, name: &str, is_stopped: bool) {
        if is_stopped {
            self.workstation.stopped.insert(name.to_owned());
        } else {
            self.workstation.stopped.remove(name);
        }
    }

    /// Spends the time of a look, so that the output is current.
    fn look(&mut self) {
        self.pass(LOOK);
    }

    /// Performs the player's actions.
    fn change(&mut self, actions: impl IntoIterator<Item = Action>) -> Result<(), String> {
        actions.into_iter().try_for_each(|action| {
            self.workstation.actions += 1;
            self.act(action)
        })
    }

    /// Sends admin commands and waits for the responses.
    fn request(&mut self, commands: impl IntoIterator<Item = Command>) -> Result<(), String> {
        self.send(commands.into_iter().map(Action::Ask))?.map_or(Ok(()), |error| {
            Err(format!("Error: the cluster rejected the request with {}", error.name()))
        })
    }

    /// Performs actions that nodes respond to, and returns the first error in their responses.
    fn send(&mut self, actions: impl IntoIterator<Item = Action>) -> Result<Option<ErrorCode>, String> {
        self.refusals.clear();
        self.change(actions)?;
        self.pass(ROUND_TRIP);
        Ok(self.refusals.first().copied())
    }

    /// The brokers that are running and not fenced.
    fn live_brokers(&self) -> Result<Vec<NodeId>, String> {
        let unfenced = self.metadata()?.alive_brokers();
        let is_live = |&id: &NodeId| unfenced.contains(id) && self.sim().world().process(id).is_some();
        Ok(self.history.genesis().broker_ids().filter(is_live).collect())
    }

    /// Times out as the admin client does if a call has to go to a broker that is down.
    fn reach(&mut self, brokers: &[NodeId], call: &str) -> Result<(), String> {
        let live = self.live_brokers()?;
        let Some(down) = brokers.iter().find(|broker| !live.contains(broker)) else { return Ok(()) };
        self.pass(API_TIMEOUT);
        Err(format!(
            "Error: org.apache.kafka.common.errors.TimeoutException: Timed out waiting for a node assignment. Call: \
             {call}\n# The tool sends this request to {down}, which is down."
        ))
    }

    /// The metadata that Kafka's tools see. They need a running broker.
    fn metadata(&self) -> Result<&Image, String> {
        let world = self.sim().world();
        let is_reachable = world.of_kind(NodeKind::Broker).any(|slot| slot.process.is_some());
        let metadata = if is_reachable { world.truth() } else { None };
        metadata.ok_or_else(|| {
            "org.apache.kafka.common.errors.TimeoutException: Timed out waiting for a node assignment."
                .to_owned()
        })
    }

    fn topic(&self, name: &str) -> Result<TopicId, String> {
        self.metadata()?.topic_named(name).ok_or_else(|| format!("Topic '{name}' does not exist as expected"))
    }

    /// The partition named by `--topic` and `--partition`.
    fn partition(&self, args: &Args) -> Result<TopicPartition, String> {
        let topic = self.topic(args.required("--topic")?)?;
        self.existing(TopicPartition { topic, partition: args.number("--partition")? })
    }

    fn existing(&self, id: TopicPartition) -> Result<TopicPartition, String> {
        let exists = self.metadata()?.partitions.contains_key(&id);
        exists.then_some(id).ok_or_else(|| format!("Partition {} does not exist", self.names.show(id)))
    }

    /// The broker named `2`, `broker-2` or `kafka-2`.
    fn broker(&self, name: &str) -> Result<NodeId, String> {
        let number = name.trim_start_matches("broker-").trim_start_matches("kafka-").parse::<u16>().ok();
        let genesis = self.history.genesis();
        genesis.broker_ids().find(|id| Some(id.number()) == number).ok_or_else(|| {
            let known: Vec<String> = genesis.broker_ids().map(|id| id.to_string()).collect();
            format!("There is no broker '{name}'. The brokers are {}.", known.join(", "))
        })
    }
}

/// Aligns rows in columns.
fn table<const N: usize>(header: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let rows: Vec<[String; N]> = [header.map(str::to_owned)].into_iter().chain(rows).collect();
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
    let widths: [usize; N] = std::array::from_fn(width);
    let line = |row: &[String; N]| {
        let cells: String = row.iter().zip(widths).map(|(cell, width)| format!("{cell:width$}  ")).collect();
        format!("{}\n", cells.trim_end())
    };
    rows.iter().map(line).collect()
}

/// A number with a decimal prefix, such as `1.5M`.
fn short(value: f64) -> String {
    let (scale, prefix) =
        [(1e9, "G"), (1e6, "M"), (1e4, "k")].into_iter().find(|(min, _)| value >= *min).unwrap_or((1.0, ""));
    let scaled = value / if prefix == "k" { 1e3 } else { scale };
    format!("{}{prefix}", (scaled * 10.0).round() / 10.0)
}
