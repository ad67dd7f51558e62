//! Reassignments: the JSON input of `kafka-reassign-partitions`, and the tool's output.

use super::files::FENCE;
use super::topics;
use crate::known::{ClusterDescription, Partition};
use crate::remark;
use serde::Deserialize;

#[derive(Debug, Deserialize)]
struct Plan {
    partitions: Vec<Place>,
}

#[derive(Debug, Deserialize)]
struct Place {
    topic: String,
    partition: u32,
    replicas: Vec<u32>,
    #[serde(flatten)]
    others: serde_json::Map<String, serde_json::Value>,
}

/// Accumulates a JSON plan, which may span many lines.
#[derive(Debug, Default)]
pub(super) struct Plans {
    /// The line where the JSON began, and its text so far.
    open: Option<(usize, String)>,
    /// The number of unclosed brackets.
    depth: isize,
    /// Whether the JSON is the current assignment rather than the target.
    is_current: bool,
}

impl Plans {
    /// Whether the next line is inside JSON.
    pub(super) fn is_open(&self) -> bool {
        self.open.is_some()
    }

    pub(super) fn line(&mut self, number: usize, line: &str, known: &mut ClusterDescription) -> bool {
        self.json(number, line, known)
            || self.heading(line.trim(), known)
            || in_progress(line.trim(), known).is_some()
    }

    /// Reads a line if it starts or continues JSON.
    pub(super) fn json(&mut self, number: usize, line: &str, known: &mut ClusterDescription) -> bool {
        let start = line.trim_start().strip_prefix('{').map(str::trim_start);
        if line == FENCE && self.is_open() {
            self.end(known);
            return true;
        }
        if let Some((_, text)) = &mut self.open {
            text.push('\n');
            text.push_str(line);
        } else if start.is_some_and(|rest| rest.is_empty() || rest.starts_with('"')) {
            self.open = Some((number, line.to_owned()));
        } else {
            return false;
        }
        self.depth += line.matches(['{', '[']).count() as isize - line.matches(['}', ']']).count() as isize;
        if self.depth <= 0 {
            self.end(known);
        }
        true
    }

    fn heading(&mut self, line: &str, known: &mut ClusterDescription) -> bool {
        let is_current = line.starts_with("Current partition replica assignment");
        if is_current || line.starts_with("Proposed partition reassignment") {
            self.is_current = is_current;
            return true;
        }
        if let Some(partition) = line.strip_prefix("Reassignment of partition ") {
            // `orders-0`, or `[orders,0]` before 1.1.
            let name = partition.split(' ').next().unwrap_or_default().trim_matches(['[', ']']);
            let Some((topic, Ok(number))) =
                name.rsplit_once(['-', ',']).map(|(topic, at)| (topic, at.parse()))
            else {
                return false;
            };
            let topic = known.legal_name(topic);
            known.mention(&topic, number);
            if line.contains("in progress") {
                known.unknown_moves.insert((topic, number));
            }
            return true;
        }
        let others =
            ["Status of partition reassignment", "Successfully started", "Save this to use", "Clearing "];
        others.iter().any(|start| line.starts_with(start)) || line == "Current partition reassignments:"
    }

    /// Parses the accumulated JSON, whether or not it is complete.
    pub(super) fn end(&mut self, known: &mut ClusterDescription) {
        let Plans { open, is_current, .. } = std::mem::take(self);
        let Some((number, text)) = open else { return };
        match serde_json::from_str::<Plan>(&text) {
            Ok(plan) => plan.partitions.into_iter().for_each(|place| take(place, is_current, known)),
            Err(error) if error.is_data() && error.to_string().starts_with("missing field `partitions`") => {
                known.left.drop_line(number);
                known.remarks.push(remark::other_json(number));
            }
            Err(error) => {
                known.left.drop_line(number);
                known.remarks.push(remark::no_json(number, error));
            }
        }
    }
}

/// A line of `--list`: `orders-0: replicas: 1,2,3. adding: 1. removing: 3.`
fn in_progress(line: &str, known: &mut ClusterDescription) -> Option<()> {
    let (name, lists) = line.split_once(": replicas: ")?;
    let (topic, number) = name.rsplit_once('-')?;
    let number = number.parse().ok()?;
    let topic = known.legal_name(topic);
    let mut list = |label: &str| {
        known.nodes(lists.split_once(label).and_then(|(_, rest)| rest.split('.').next()).unwrap_or_default())
    };
    let replicas = list("");
    let adding = list("adding:");
    let removing = list("removing:");
    let without =
        |gone: &[u16]| replicas.iter().copied().filter(|broker| !gone.contains(broker)).collect::<Vec<_>>();
    place(&topic, number, without(&adding), true, known);
    place(&topic, number, without(&removing), false, known);
    Some(())
}

fn take(entry: Place, is_current: bool, known: &mut ClusterDescription) {
    known.remarks.extend(entry.others.keys().map(remark::fields));
    let replicas = entry.replicas.iter().filter_map(|id| known.node(&id.to_string())).collect();
    let topic = known.legal_name(&entry.topic);
    place(&topic, entry.partition, replicas, is_current, known);
}

fn place(topic: &str, number: u32, replicas: Vec<u16>, is_current: bool, known: &mut ClusterDescription) {
    known.brokers.extend(&replicas);
    known.mention(topic, number);
    let found = known.topics.entry(topic.to_owned()).or_default();
    found.factor = found.factor.or(u16::try_from(replicas.len()).ok());
    if !is_current {
        known.moves.insert((topic.to_owned(), number), replicas);
    } else if !found.partitions.contains_key(&number) {
        let partition =
            Partition { isr: replicas.clone(), leader: replicas.first().copied(), replicas, elr: None };
        topics::check(topic, number, partition, known);
        known.assumed_in_sync.insert((topic.to_owned(), number));
    }
}
