//! Records, znodes and the brokers' values in plain words. The same value reads the same on both sides of the scene.

use super::entry::{Key, Value};
use super::tail::describe;
use crate::Stage;
use kraftscope_core::id::{NodeId, NodeList, Offset};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::record::{MetadataRecord, PartitionChange, TopicConfig};
use kraftscope_core::view::show_path;
use kraftscope_core::world::words::Names;
use kraftscope_core::znode::{Data, Path};
use kraftscope_words::capital;
use std::ops::Range;

pub(crate) const SEPARATOR: &str = " · ";
/// A longer list of brokers is written as ranges.
const MAX_LISTED: usize = 5;

/// `38`, or `38–39`.
pub(crate) fn offsets(range: &Range<Offset>) -> String {
    if range.end > range.start.next() {
        format!("{}–{}", range.start, last(range.end))
    } else {
        range.start.to_string()
    }
}

/// The offset before `end`, or a dash if there is none.
pub(crate) fn last(end: Offset) -> String {
    end.0.checked_sub(1).map_or_else(|| "–".to_owned(), |last| last.to_string())
}

/// A path that fits on an arrow.
pub(crate) fn short_path(path: Path, names: &Names) -> String {
    match path {
        Path::PartitionState(partition) => format!("…/{}/state", partition.partition),
        Path::Topic(topic) | Path::DeleteTopic(topic) => format!("…/{}", names.name(topic)),
        Path::TopicConfig(topic) => format!("/config/…/{}", names.name(topic)),
        Path::ConfigChange(_) => show_path(Path::ConfigChanges, names),
        Path::IsrChange(_) => show_path(Path::IsrChanges, names),
        Path::LogDirEvent(_) => show_path(Path::LogDirEvents, names),
        _ => show_path(path, names),
    }
}

/// `1, 3`, or `1–4, 6–12`.
pub(crate) fn numbers(nodes: &[NodeId]) -> String {
    let runs = nodes.chunk_by(|a, b| nodes.len() > MAX_LISTED && a.number() + 1 == b.number());
    let texts = runs.map(|run| match run {
        [first, .., last] => format!("{}–{}", first.number(), last.number()),
        _ => run[0].number().to_string(),
    });
    if nodes.is_empty() { "∅".to_owned() } else { texts.collect::<Vec<_>>().join(", ") }
}

fn list(stage: &Stage<'_>, key: &str, nodes: NodeList) -> String {
    stage.count(key, numbers(&nodes.iter().collect::<Vec<_>>()))
}

fn named(stage: &Stage<'_>, name: String, value: String) -> String {
    stage.fill("named", &[("node", name), ("label", value)])
}

fn setting(key: TopicConfig, value: u64) -> String {
    format!("{}={}", key.names().0, key.show(value))
}

/// The fields that are set. kafkaraft uses only the replicas.
fn fields(stage: &Stage<'_>, change: &PartitionChange) -> String {
    let mut texts = Vec::new();
    if stage.words.mode.replication() == ReplicationPlane::Isr {
        texts.extend(change.leader.map(|leader| match leader {
            Some(leader) => stage.count("meta.leader", leader.number()),
            None => stage.text("meta.no-leader"),
        }));
        texts.extend(change.isr.map(|isr| list(stage, "meta.isr", isr.sorted())));
        texts.extend(change.elr.map(|elr| list(stage, "meta.elr", elr.sorted())));
    }
    texts.extend(change.replicas.map(|replicas| list(stage, "meta.replicas", replicas)));
    let other = if change.directories.is_some() { "meta.directories" } else { "meta.other-fields" };
    if texts.is_empty() { stage.text(other) } else { texts.join(SEPARATOR) }
}

const fn state(leader: Option<NodeId>, isr: NodeList, rest: PartitionChange) -> PartitionChange {
    PartitionChange { leader: Some(leader), isr: Some(isr), ..rest }
}

pub(crate) fn record(stage: &Stage<'_>, record: &MetadataRecord) -> String {
    let words = &stage.words;
    match *record {
        MetadataRecord::Partition { partition, registration } => {
            let replicas =
                PartitionChange { replicas: Some(registration.replicas), ..PartitionChange::default() };
            named(
                stage,
                words.partition(partition),
                fields(stage, &state(registration.leader, registration.isr, replicas)),
            )
        }
        MetadataRecord::PartitionChange { partition, change } => {
            named(stage, words.partition(partition), fields(stage, &change))
        }
        MetadataRecord::Config { topic, key, value } => named(
            stage,
            topic.map_or_else(|| stage.text("meta.all-topics"), |topic| words.topic(topic)),
            setting(key, value),
        ),
        MetadataRecord::RemoveTopic { topic } => stage.count("meta.topic-deleted", words.topic(topic)),
        MetadataRecord::KRaftVersion { .. } => describe(stage, record).unwrap_or_default(),
        _ => capital(&describe(stage, record).unwrap_or_default()),
    }
}

/// The state in a snapshot, in up to three lines: its live brokers, its first partition, and a setting or the number of
/// further partitions.
pub(crate) fn snapshot(stage: &Stage<'_>, records: &[MetadataRecord]) -> String {
    let live = records.iter().filter_map(|record| match *record {
        MetadataRecord::RegisterBroker { broker, fenced: false, .. } => Some(broker),
        _ => None,
    });
    let mut lines = vec![named(stage, stage.text("meta.live"), numbers(&live.collect::<Vec<_>>()))];
    let mut partitions = records.iter().filter(|record| matches!(record, MetadataRecord::Partition { .. }));
    lines.extend(partitions.next().map(|first| record(stage, first)));
    let setting =
        || records.iter().rfind(|record| matches!(record, MetadataRecord::Config { topic: Some(_), .. }));
    lines.extend(match partitions.clone().count() {
        0 | 1 => partitions.next().or_else(setting).map(|next| record(stage, next)),
        more => Some(stage.count("meta.more-partitions", more)),
    });
    lines.join("\n")
}

/// A znode's value, or nothing for one that only has children.
pub(crate) fn data(stage: &Stage<'_>, data: &Data) -> String {
    let words = &stage.words;
    match data {
        Data::Empty | Data::Broker { .. } => String::new(),
        Data::Node(node) | Data::ProducerIds { broker: node, .. } => words.node(*node),
        Data::Epoch(epoch) => epoch.to_string(),
        Data::Topic(topic) => match topic.partitions[..] {
            [only] => list(stage, "meta.replicas", only.replicas),
            _ => stage.count("meta.assignment", topic.partitions.len()),
        },
        Data::State(stored) => fields(stage, &state(stored.leader, stored.isr, PartitionChange::default())),
        Data::Config(settings) if settings.is_empty() => stage.text("meta.default"),
        Data::Config(settings) => settings
            .iter()
            .rev()
            .map(|(key, value)| setting(*key, *value))
            .collect::<Vec<_>>()
            .join(SEPARATOR),
        Data::Partitions(partitions) => stage.count("meta.partitions", partitions.len()),
        Data::Reassignment(targets) => stage.count("meta.partitions", targets.len()),
        Data::ChangedTopic(topic) => words.topic(*topic),
    }
}

pub(crate) fn key(stage: &Stage<'_>, key: Key) -> String {
    match key {
        Key::State(partition) | Key::Replicas(partition) | Key::RaftLeader(partition) => {
            stage.words.partition(partition)
        }
        Key::Setting(topic, _) => stage.words.topic(topic),
        Key::Brokers => stage.text("meta.live"),
        Key::Controller => stage.text("meta.controller"),
    }
}

pub(crate) fn value(stage: &Stage<'_>, value: &Value) -> String {
    match value {
        Value::Unknown => stage.text("meta.unknown"),
        Value::State { leader, isr } => fields(stage, &state(*leader, *isr, PartitionChange::default())),
        Value::Replicas(replicas) => list(stage, "meta.replicas", *replicas),
        Value::Setting(key, Some(value)) => setting(*key, *value),
        Value::Setting(key, None) => named(stage, key.names().0.to_owned(), stage.text("meta.default")),
        Value::Brokers { live, fenced } if fenced.is_empty() => numbers(live),
        Value::Brokers { live, fenced } => {
            [numbers(live), stage.count("meta.fenced", numbers(fenced))].join(SEPARATOR)
        }
        Value::Node(node) => stage.words.node(*node),
    }
}

/// A bold text without as many of its last fields as do not fit. A list that is cut short would be another list.
pub(crate) fn abridged(mut text: String, width: f64, size: f64) -> String {
    while crate::text::bold_width_of(&text, size) > width
        && let Some(end) = text.rfind(SEPARATOR)
    {
        text.truncate(end);
    }
    text
}
