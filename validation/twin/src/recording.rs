//! What Kafka did, as a sequence of actions, waits and observations.

use crate::kafka::config::join;
use crate::kafka::state::State;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::scenario::{Condition, leader_of, parts};
use kraftscope_core::time::Span;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// A run of a real cluster.
#[derive(Clone, Debug, Default)]
pub struct Recording {
    /// The version of Kafka.
    pub version: &'static str,
    /// The reason why the script was not played to its end, if Kafka did not do what a line needs.
    pub interruption: Option<String>,
    /// The folder with the log of each process.
    pub logs: PathBuf,
    /// The comments at the top of the case file.
    pub(crate) preamble: Vec<String>,
    pub(crate) stages: Vec<Stage>,
}

/// Some lines of the script, and the state that Kafka settled in after them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Stage {
    pub(crate) entries: Vec<Entry>,
    /// The time from the last entry to the observation.
    pub(crate) wait: Span,
    /// The number of the last line.
    pub(crate) line: u32,
    pub(crate) facts: Vec<Fact>,
}

#[derive(Clone, Debug)]
pub(crate) enum Entry {
    Run(Span),
    /// An action, with its selectors resolved, or an `until` line whose time is not compared.
    Act(String),
    /// The line of a condition, the condition, and how long Kafka took to reach it.
    Until(u32, String, Span),
    Comment(String),
}

/// One observation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    /// A condition, and whether it held.
    Holds(String, bool),
    /// The output of `show partitions` for the scenario's own topics.
    Partitions(Vec<String>),
    /// The records in a partition's log that repeat an earlier one.
    Duplicates(String, usize),
    /// The error of a producer's last record, once any has failed.
    Error(NodeId, String),
    /// A consumer's partitions, with its positions if the flag is set.
    Assignment(NodeId, bool, String),
    /// The leader epoch cache of a tiered partition on one broker.
    Epochs(String, NodeId, String),
    /// The lines of `show remote` for a partition's finished segments.
    Remote(String, Vec<String>),
}

/// One way in which the simulator differs from an observation, with what each side showed.
#[derive(Clone, Debug)]
pub(crate) struct Mismatch {
    pub(crate) fact: Fact,
    pub(crate) real: String,
    pub(crate) simulated: String,
}

impl Stage {
    /// Each way in which the simulator's state differs from the one that Kafka settled in.
    pub(crate) fn mismatches(&self, history: &History) -> Vec<Mismatch> {
        let mut mismatches = Vec::new();
        for fact in &self.facts {
            for (real, simulated) in fact.differences(history) {
                mismatches.push(Mismatch { fact: fact.clone(), real, simulated });
            }
        }
        mismatches
    }
}

/// Which offsets and counts are worth comparing.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Detail {
    /// False once a producer has sent at an interval, because its count depends on the clock.
    pub(crate) has_offsets: bool,
    /// Whether nothing has changed for so long that every consumer has committed its position.
    pub(crate) has_commits: bool,
    /// Whether the periodic tasks of tiered storage are so frequent that they have all run in a settled cluster.
    pub(crate) has_tiers: bool,
}

/// Everything that the twin compares, except for lost records, which depend on earlier states too.
pub(crate) fn facts(state: &State, Detail { has_offsets, has_commits, has_tiers }: Detail) -> Vec<Fact> {
    let mut facts =
        vec![Fact::Partitions(state.partitions().map(|(name, partition)| partition.show(name)).collect())];
    let mut conditions = vec![format!(
        "controller = {}",
        state.controller().map_or("none".to_owned(), |node| node.to_string())
    )];
    for &node in &state.nodes {
        conditions
            .push(format!("{} {node}", if state.running.contains_key(&node) { "running" } else { "down" }));
        let is_fenced = !state.metadata.unfenced.contains(&node.number());
        let fencing = format!("{} {node}", if is_fenced { "fenced" } else { "unfenced" });
        conditions.extend((node.kind() == NodeKind::Broker).then_some(fencing));
    }
    let mut numbers = Vec::new();
    for (name, registration) in state.partitions() {
        if has_offsets && let Some(count) = state.duplicates(name) {
            facts.push(Fact::Duplicates(name.clone(), count));
        }
        numbers.extend(["hw", "start", "stable"].map(|what| format!("{what} {name}")));
        let brokers = registration.replicas.iter().map(|id| NodeId::broker(*id));
        numbers.extend(
            brokers
                .filter(|broker| state.replica(name, *broker).is_some())
                .map(|broker| format!("leo {name} {broker}")),
        );
    }
    numbers.extend(["acked", "failed", "consumed"].map(String::from));
    // A power failure costs a real broker more records than a simulated one, which flushes after 30 s.
    let is_down = |node: &NodeId| node.kind() == NodeKind::Broker && !state.running.contains_key(node);
    let has_sites = has_offsets && !state.sites.is_empty() && !state.stopped.keys().any(is_down);
    numbers.extend(has_sites.then(|| "in-one-site".to_owned()));
    if has_commits {
        numbers.extend(state.admin.committed.keys().map(|group| format!("lag {group}")));
    }
    let value = |left: &String| Some(format!("{left} = {}", state.number(left)?));
    if has_offsets {
        conditions.extend(numbers.iter().filter_map(value));
        facts.extend(if has_tiers { tiering_facts(state) } else { Vec::new() });
        let transactions = state.admin.transactions.iter();
        conditions.extend(transactions.map(|(id, state)| format!("transaction {id} is {state}")));
    } else {
        conditions.push(if state.holds("failed = 0") { "failed = 0" } else { "failed > 0" }.to_owned());
    }
    for (&node, report) in &state.running {
        facts.extend((report.failed > 0).then(|| Fact::Error(node, report.error.clone())));
        if node.kind() == NodeKind::Consumer
            && let Some(partitions) = state.assignment(node, has_offsets)
        {
            facts.push(Fact::Assignment(node, has_offsets, partitions));
        }
    }
    facts.extend(conditions.into_iter().map(|condition| Fact::Holds(condition, true)));
    facts
}

/// The offsets and epochs of each running replica of a tiered topic, and the remote segments that its leader knows.
fn tiering_facts(state: &State) -> Vec<Fact> {
    let mut offsets = Vec::new();
    let mut others = Vec::new();
    for (name, registration) in state.partitions() {
        for broker in registration.replicas.iter().map(|id| NodeId::broker(*id)) {
            let Some(replica) = state.replica(name, broker) else { continue };
            let Some(tiering) = &replica.tiering else { continue };
            let own = [
                ("start", replica.start),
                ("local-start", tiering.local_start),
                ("uploaded", tiering.uploaded),
            ];
            offsets.extend(own.map(|(what, at)| Fact::Holds(format!("{what} {name} {broker} = {at}"), true)));
            let epochs = tiering.epochs.iter().map(|(epoch, start)| format!("{epoch}@{start}"));
            others.push(Fact::Epochs(name.clone(), broker, join(epochs)));
        }
        let segments = state.leading(name).and_then(|replica| replica.tiering.as_ref()?.segments.as_ref());
        others.extend(
            segments.map(|all| {
                Fact::Remote(name.clone(), all.iter().map(|segment| segment.show(name)).collect())
            }),
        );
    }
    [others, offsets].concat()
}

/// The most records of a log that are searched for duplicates.
const MAX_RECORDS: u32 = 10_000;

impl Fact {
    /// What Kafka showed, in words.
    pub(crate) fn describe(&self) -> String {
        match self {
            Fact::Holds(condition, true) => condition.clone(),
            Fact::Holds(condition, false) => format!("not {condition}"),
            Fact::Partitions(lines) => lines.join("; "),
            Fact::Duplicates(partition, count) => format!("duplicates in {partition}: {count}"),
            Fact::Error(producer, error) => format!("{producer} reported {error}"),
            Fact::Assignment(consumer, _, list) => format!("{consumer} reads [{list}]"),
            Fact::Epochs(partition, broker, list) => format!("epochs of {partition} on {broker}: [{list}]"),
            Fact::Remote(partition, lines) => {
                let segments = lines.iter().map(|line| line.replacen(&format!("{partition} "), "", 1));
                format!("remote segments of {partition}: [{}]", segments.collect::<Vec<_>>().join(", "))
            }
        }
    }

    /// Each way in which the simulator differs: what Kafka showed, and what the simulator shows.
    pub(crate) fn differences(&self, history: &History) -> Vec<(String, String)> {
        let names = history.names();
        let view = |records| history.sim().view(records);
        let own = match self {
            Fact::Holds(text, is_true) => {
                let other = match Condition::parse(text, &names) {
                    Ok(condition) if history.holds(&condition) == *is_true => return Vec::new(),
                    Ok(condition) if *is_true => condition.found(history.sim()),
                    Ok(_) => text.clone(),
                    Err(error) => error,
                };
                return vec![(self.describe(), if other.is_empty() { format!("not {text}") } else { other })];
            }
            Fact::Partitions(lines) => return partition_differences(lines, history),
            Fact::Duplicates(name, _) => {
                let partition = names.partition(name).ok();
                let leader = partition.and_then(|id| leader_of(history.sim(), id)?.0);
                let view = view(MAX_RECORDS);
                let copies = view
                    .partitions
                    .iter()
                    .filter(|shown| Some(shown.partition) == partition)
                    .flat_map(|shown| &shown.copies);
                let cells =
                    copies.filter(|copy| Some(copy.broker) == leader).flat_map(|copy| &copy.log.cells);
                let records = cells
                    .filter(|cell| cell.marker.is_none() && !cell.removed)
                    .filter_map(|cell| cell.record);
                let ids: Vec<_> = records.map(|record| (record.producer, record.value)).collect();
                Fact::Duplicates(name.clone(), ids.len() - ids.iter().collect::<BTreeSet<_>>().len())
            }
            Fact::Epochs(name, broker, _) => {
                let partition = names.partition(name).ok();
                let view = view(0);
                let copies = view
                    .partitions
                    .iter()
                    .filter(|shown| Some(shown.partition) == partition)
                    .flat_map(|shown| &shown.copies);
                let epochs = copies.filter(|copy| copy.broker == *broker).flat_map(|copy| &copy.log.epochs);
                Fact::Epochs(
                    name.clone(),
                    *broker,
                    join(epochs.map(|entry| format!("{}@{}", entry.epoch, entry.start))),
                )
            }
            Fact::Remote(name, _) => {
                let all = simulated_segments(history, name).into_iter();
                Fact::Remote(name.clone(), all.filter(|line| line.contains(" finished")).collect())
            }
            Fact::Error(node, _) => {
                let error = view(0)
                    .producers
                    .iter()
                    .find(|producer| producer.id == *node)
                    .map(|producer| producer.last_error.name());
                Fact::Error(*node, error.unwrap_or_default().to_owned())
            }
            Fact::Assignment(node, has_offsets, _) => {
                let view = view(0);
                let positions = view
                    .consumers
                    .iter()
                    .filter(|consumer| consumer.id == *node)
                    .flat_map(|consumer| &consumer.positions);
                let show = |(partition, at): &(_, _)| match names.show(*partition) {
                    name if *has_offsets => format!("{name}@{at}"),
                    name => name,
                };
                Fact::Assignment(*node, *has_offsets, join(positions.map(show).collect::<BTreeSet<_>>()))
            }
        };
        if own == *self { Vec::new() } else { vec![(self.describe(), own.describe())] }
    }
}

/// The partition that a line of `show partitions` describes.
pub(crate) fn partition_of(line: &str) -> &str {
    line.split(' ').next().unwrap_or_default()
}

/// The lines of `show partitions` for the scenario's own topics.
pub(crate) fn simulated_partitions(history: &History) -> Vec<String> {
    let shown = parts::show(history, "partitions", &mut 0).unwrap_or_default();
    shown.lines().filter(|line| !line.starts_with("__")).map(String::from).collect()
}

/// The lines of `show remote` for one partition.
pub(crate) fn simulated_segments(history: &History, partition: &str) -> Vec<String> {
    let shown = parts::show(history, &format!("remote {partition}"), &mut 0).unwrap_or_default();
    shown.lines().filter(|line| partition_of(line) == partition).map(String::from).collect()
}

fn partition_differences(real: &[String], history: &History) -> Vec<(String, String)> {
    let simulated = simulated_partitions(history);
    let names: BTreeSet<&str> = real.iter().chain(&simulated).map(|line| partition_of(line)).collect();
    let find = |lines: &[String], name: &str| {
        lines
            .iter()
            .find(|line| partition_of(line) == name)
            .cloned()
            .unwrap_or(format!("{name} does not exist"))
    };
    names.into_iter().map(|name| (find(real, name), find(&simulated, name))).filter(|(a, b)| a != b).collect()
}
