//! `kafka-topics --describe`, from any release and vendor, with any of its filters.
//!
//! Columns are found by their labels, since terminals turn tabs into spaces and web pages join lines.

use super::lines::{has_ellipsis, unread};
use super::listing::Listing;
use super::readers::MIN_ISR;
use super::settings::{self, excerpt};
use super::shell;
use crate::evidence::{DescribedTopic, Evidence, Minimum};
use crate::known::{Clues, ClusterDescription, Partition, is_name_char};
use crate::remark;

/// The labels and values of one topic or partition. A reader removes the columns that it uses.
#[derive(Debug, Default)]
struct Columns(Vec<(String, String)>);

impl Columns {
    /// One record for each `Topic:` in the line. A label is an alphabetic word followed by a colon.
    fn of(line: &str) -> Vec<Columns> {
        let mut records: Vec<Columns> = Vec::new();
        let mut qualifier = "";
        for word in line.trim_matches(['`', '"']).split_whitespace() {
            if ["Adding", "Removing"].contains(&word) {
                qualifier = word;
                continue;
            }
            let label = word
                .split_once(':')
                .filter(|(label, _)| !label.is_empty() && label.chars().all(char::is_alphabetic));
            if label.is_some_and(|(label, _)| label.eq_ignore_ascii_case("topic")) {
                records.push(Columns::default());
            }
            match (label, records.last_mut()) {
                (Some((label, value)), Some(record)) => {
                    let label = format!("{} {label}", std::mem::take(&mut qualifier));
                    record.0.push((label.trim().to_owned(), value.to_owned()));
                }
                (None, Some(Columns(columns))) => {
                    if let Some((_, value)) = columns.last_mut() {
                        value.extend([if value.is_empty() { "" } else { " " }, word]);
                    }
                }
                (_, None) => {}
            }
        }
        records
    }

    fn has(&self, label: &str) -> bool {
        self.0.iter().any(|(own, _)| own.eq_ignore_ascii_case(label))
    }

    fn take(&mut self, label: &str) -> Option<String> {
        let at = self.0.iter().position(|(own, _)| own.eq_ignore_ascii_case(label))?;
        Some(self.0.remove(at).1)
    }
}

/// Where the description of a topic or partition starts in a line.
pub(super) fn start(line: &str) -> Option<usize> {
    if line.contains("PartitionCount:") || line.contains("Isr:") { line.find("Topic:") } else { None }
}

/// Whether `next` is the rest of a line that a terminal or a mail program has wrapped.
pub(super) fn continues(line: &str, next: &str) -> bool {
    if !line.contains("Topic:") && !line.starts_with("Partition:") {
        return false;
    }
    let labels = [
        "TopicId:",
        "PartitionCount:",
        "ReplicationFactor:",
        "Configs:",
        "Partition:",
        "Leader:",
        "Replicas:",
        "Isr:",
        "Elr:",
        "LastKnownElr:",
    ];
    let line = line.trim_end();
    let first = next.split_whitespace().next().unwrap_or_default();
    let is_value = match line.ends_with("Configs:") || (line.contains("Configs:") && line.ends_with(',')) {
        true => first.contains('='),
        false => {
            line.ends_with([':', ','])
                && !first.is_empty()
                && first.chars().all(|c| c.is_ascii_digit() || c == ',')
        }
    };
    let is_row = first == "Partition:" && line.contains("PartitionCount:");
    !is_row && (is_value || labels.iter().any(|label| first.starts_with(label) && !line.contains(label)))
}

/// The context that earlier lines give to a row.
#[derive(Debug, Default)]
pub(super) struct Topics {
    /// The topic of the last line or command, for shortened output whose rows do not repeat it.
    last: Option<String>,
    /// How many topics without a name have ended.
    unnamed: usize,
    /// Whether the rows are the output of `--under-min-isr-partitions`.
    is_below_min: bool,
    listing: Listing,
    /// The topic whose header was the last line.
    header: Option<String>,
}

impl Topics {
    /// Notes the command whose output follows.
    pub(super) fn command(&mut self, line: &str, evidence: &mut Evidence) {
        self.end(evidence);
        self.listing = Listing::after(&shell::words(line));
        self.is_below_min = line.contains("--under-min-isr-partitions");
        self.last = described_topic(line);
    }

    /// Ends the output of a command.
    pub(super) fn end(&self, evidence: &mut Evidence) {
        evidence.lists_all_topics |= self.listing.is_complete();
    }

    /// Whether the output of the current command has had a topic's header.
    pub(super) const fn has_listing(&self) -> bool {
        self.listing.has_topics()
    }

    /// Reads a line; returns whether it described a topic or a partition.
    pub(super) fn line(
        &mut self,
        number: usize,
        line: &str,
        clues: &mut Clues,
        known: &mut ClusterDescription,
    ) -> bool {
        let header = self.header.take();
        let words: Vec<&str> = line.split_whitespace().take(2).collect();
        let whole = match (words.as_slice(), &self.last) {
            ([name, "PartitionCount:" | "TopicId:"], _) if !name.contains(':') => format!("Topic: {line}"),
            (["Partition:", _], Some(topic)) => format!("Topic: {topic} {line}"),
            (["Partition:", index], None) if line.contains("Replicas:") => {
                let Ok(index) = index.trim_end_matches(',').parse() else { return false };
                let topic = self.name_for(index, known);
                clues.is_shortened = true;
                return self.records(number, &format!("Topic: {topic} {line}"), clues, known).is_some();
            }
            _ => line.to_owned(),
        };
        let last = self.records(number, &whole, clues, known);
        let is_read = last.is_some();
        // Anything between a header and its first row is the rest of its configs, wrapped inside a word.
        if !is_read && let Some(topic) = header {
            clues.evidence.topics.entry(topic).or_default().minimums.insert(Minimum::Unreadable);
        }
        clues.is_shortened |= is_read && whole != line;
        self.last = last.or(self.last.take());
        is_read
    }

    /// A name for the topic of a row that has none. A partition number that comes again starts another topic.
    fn name_for(&mut self, index: u32, known: &mut ClusterDescription) -> String {
        loop {
            let name = format!("unnamed{}", self.unnamed + 1);
            if known.topics.get(&name).is_none_or(|topic| !topic.partitions.contains_key(&index)) {
                known.remarks.push(remark::unnamed_topics(&name));
                return name;
            }
            self.unnamed += 1;
        }
    }

    /// Reads the topics and partitions in a line; returns the last topic.
    fn records(
        &mut self,
        number: usize,
        line: &str,
        clues: &mut Clues,
        known: &mut ClusterDescription,
    ) -> Option<String> {
        let mut last = None;
        for mut columns in Columns::of(line) {
            let is_topic = columns.has("PartitionCount");
            let is_partition = columns.has("Partition") && (columns.has("Leader") || columns.0.len() == 2);
            let name = columns.take("Topic").unwrap_or_default();
            if name.is_empty() || !(is_topic || is_partition) {
                known.left.drop_line(number);
                continue;
            }

            let name = known.legal_name(name.trim_end_matches(','));
            // Filtered output has no line for the topic.
            self.is_below_min &= !is_topic;
            self.header = is_topic.then(|| name.clone());
            let is_whole = match is_topic {
                true => topic(&name, line, &mut columns, &mut clues.evidence, known)
                    .map(|()| self.listing.add(&name)),
                false => partition(&name, number, &mut columns, known).map(|(index, described)| {
                    let rows = &mut clues.evidence.topics.entry(name.clone()).or_default().rows;
                    rows.entry(index).or_default().insert(described.replicas.iter().copied().collect());
                    self.note_isr(&name, &described, clues);
                    clues.symptoms.note_partition(&name, index, &described, known);
                    check(&name, index, described, known);
                }),
            };
            match is_whole {
                Some(()) => known.remarks.extend(columns.0.iter().map(|(label, _)| remark::columns(label))),
                None => {
                    clues.symptoms.note_skipped(number, line);
                    known.left.drop_line(number);
                    known.remarks.push(remark::cut_off(number, excerpt(line, 120)));
                }
            }
            last = Some(name);
        }
        last
    }

    fn note_isr(&self, topic: &str, partition: &Partition, clues: &mut Clues) {
        // The filter also lists every partition without a leader.
        if self.is_below_min && partition.leader.is_some() && partition.isr.len() < partition.replicas.len() {
            let largest = clues.isr_below_min.entry(topic.to_owned()).or_default();
            *largest = partition.isr.len().max(*largest);
        }
    }
}

/// The topic that a command describes, unless `--topic` is a pattern or a variable.
fn described_topic(command: &str) -> Option<String> {
    // `shell::words` would split a pattern at its `|`.
    let words: Vec<String> =
        command.split_whitespace().map(|word| word.replace(['"', '\'', '`', ';'], "")).collect();
    let topic = shell::options(&words, "--topic").next()?;
    let is_name = !topic.is_empty() && !topic.starts_with("--") && topic.chars().all(is_name_char);
    (is_name && command.contains("--describe")).then(|| topic.to_owned())
}

fn topic(
    name: &str,
    line: &str,
    columns: &mut Columns,
    evidence: &mut Evidence,
    known: &mut ClusterDescription,
) -> Option<()> {
    let count = columns.take("PartitionCount")?.trim_end_matches(',').parse().ok()?;
    let factor = columns.take("ReplicationFactor")?.trim_end_matches(',').parse().ok()?;
    // The space after a label was added in 2.4, and topic ids in 2.8.
    if !columns.has("TopicId") {
        known.layout = Some(if line.contains("PartitionCount: ") { "2.6" } else { "2.3" });
    }
    let configs = columns.take("Configs");
    let DescribedTopic { counts, minimums, .. } = evidence.topics.entry(name.to_owned()).or_default();
    counts.insert(count);
    minimums.insert(configs.as_deref().map_or(Minimum::Unreadable, minimum));
    settings::of_topic(name, settings::pairs(&configs.unwrap_or_default()), known);
    let topic = known.topics.entry(name.to_owned()).or_default();
    topic.count = Some(count);
    topic.factor = Some(factor);
    Some(())
}

fn minimum(configs: &str) -> Minimum {
    let is_cut_off = configs.ends_with(',') || has_ellipsis(configs);
    match settings::pairs(configs).iter().find(|(key, _)| key == MIN_ISR) {
        Some((_, value)) => value.parse().map_or(Minimum::Unreadable, Minimum::Stated),
        None if is_cut_off => Minimum::Unreadable,
        None => Minimum::Inherited,
    }
}

/// The ids at the start of a column. Text after them, such as a comment, counts as unread.
fn ids(number: usize, value: &str, known: &mut ClusterDescription) -> Vec<u16> {
    let value = value.replace(", ", ",");
    let (list, rest) = value.split_once(' ').unwrap_or((&value, ""));
    let items = list.trim_matches(['[', ']']).split(',').filter(|item| !item.is_empty());
    let ids: Option<Vec<u16>> = items.map(|item| known.node(item)).collect();
    if !rest.is_empty() || (ids.is_none() && !["none", "-1", "N/A"].contains(&list)) {
        unread(number, if ids.is_some() { rest } else { &value }, known);
    }
    ids.unwrap_or_default()
}

fn partition(
    topic: &str,
    line: usize,
    columns: &mut Columns,
    known: &mut ClusterDescription,
) -> Option<(u32, Partition)> {
    let number = columns.take("Partition")?.trim_end_matches(',').parse().ok()?;
    let isr = columns.take("Isr").filter(|isr| !(isr.ends_with(',') && columns.0.len() <= 2))?;
    let isr = ids(line, &isr, known);
    let elr = columns.take("Elr");
    if elr.is_none() {
        // Since 2.4 a missing leader is `none`.
        let is_old = columns.0.iter().any(|(label, value)| label == "Leader" && value == "-1");
        known.layout = if is_old { Some("2.3") } else { known.layout.or(Some("3.7")) };
    }
    if elr.as_deref() == Some("N/A") {
        known.layout = Some("3.9");
    }
    let elr = elr.filter(|elr| elr != "N/A").map(|elr| ids(line, &elr, known));
    let labels = ["Leader", "Replicas", "Adding Replicas", "Removing Replicas", "Offline", "Observers"];
    let [leader, mut replicas, adding, removing, offline, observers] =
        labels.map(|label| ids(line, &columns.take(label).unwrap_or_default(), known));
    if replicas.is_empty() {
        return None;
    }
    known.brokers.extend(&replicas);
    known.unreached.extend(offline);
    // Confluent's observers replicate a partition without joining its ISR.
    if replicas.iter().any(|broker| observers.contains(broker) && !isr.contains(broker)) {
        known.remarks.push(remark::observers(topic));
        replicas.retain(|broker| !observers.contains(broker) || isr.contains(broker));
    }
    known.moves.remove(&(topic.to_owned(), number));
    // During a reassignment the list has both the new and the old replicas.
    if !adding.is_empty() || !removing.is_empty() {
        let target = replicas.iter().copied().filter(|broker| !removing.contains(broker)).collect();
        known.moves.insert((topic.to_owned(), number), target);
        replicas.retain(|broker| !adding.contains(broker) || isr.contains(broker));
    }
    Some((number, Partition { replicas, leader: leader.first().copied(), isr, elr }))
}

/// Records a partition, correcting and reporting any inconsistencies.
pub(super) fn check(topic: &str, number: u32, described: Partition, known: &mut ClusterDescription) {
    let Partition { leader, mut isr, elr, .. } = described;
    let name = format!("{topic}-{number}");
    let mut replicas: Vec<u16> = Vec::new();
    for broker in described.replicas {
        if replicas.contains(&broker) {
            known.remarks.push(remark::replica_twice(&name, broker));
        } else {
            replicas.push(broker);
        }
    }
    for broker in isr.extract_if(.., |broker| !replicas.contains(broker)) {
        known.remarks.push(remark::isr_not_replica(&name, broker));
    }
    if let Some(leader) = leader.filter(|leader| !isr.contains(leader)) {
        known.remarks.push(remark::leader_outside(&name, leader, show(&isr)));
        isr.push(leader);
        if !replicas.contains(&leader) {
            replicas.push(leader);
        }
    }
    if !replicas.is_empty() {
        known.describe(topic, number, Partition { replicas, leader, isr, elr });
    }
}

/// `2,3`, or `-` for an empty list.
pub(crate) fn show(brokers: &[u16]) -> String {
    if brokers.is_empty() { "-".into() } else { list(brokers) }
}

/// `1,2,3`.
pub(crate) fn list(brokers: &[u16]) -> String {
    brokers.iter().map(u16::to_string).collect::<Vec<_>>().join(",")
}
