//! `kafka-consumer-groups --describe` with `--offsets`, `--members` or `--state`. Columns differ by release, so they are
//! found by name.

use super::settings;
use crate::known::ClusterDescription;
use crate::remark;
use std::collections::{BTreeMap, BTreeSet};

/// Column names of earlier releases and of `ConsumerOffsetChecker`, and names that contain a space.
const SYNONYMS: [(&str, &str); 7] = [
    ("CURRENT OFFSET", "CURRENT-OFFSET"),
    ("LOG END OFFSET", "LOG-END-OFFSET"),
    ("COORDINATOR (ID)", "COORDINATOR"),
    ("OWNER", "CONSUMER-ID"),
    ("PID", "PARTITION"),
    ("CURRENT-ASSIGNMENT", "ASSIGNMENT"),
    (",", " "),
];

/// The columns that the scenario uses.
const USED: [&str; 8] =
    ["GROUP", "TOPIC", "PARTITION", "LAG", "CONSUMER-ID", "ASSIGNMENT", "ASSIGNMENT-STRATEGY", "#MEMBERS"];

/// Larger than any simulated group, so that exceeding the simulator's limit is still reported.
const MAX_MEMBERS: usize = 10_000;

/// The tables of one text.
#[derive(Debug, Default)]
pub(super) struct Groups {
    /// The header of the current table.
    columns: Vec<String>,
    /// The group of the last command or notice; before 2.3 the tables do not name it.
    named: Option<String>,
    /// For each group in the current table, the members that earlier output listed, with their topics.
    earlier: BTreeMap<String, BTreeMap<String, BTreeSet<String>>>,
}

impl Groups {
    /// A new command ends the table.
    pub(super) fn command(&mut self, group: Option<&str>) {
        self.columns.clear();
        self.named = group.map(str::to_owned);
    }

    /// Ends a table. It lists all members of its groups, so it replaces an earlier list of other members.
    pub(super) fn end(&mut self, known: &mut ClusterDescription) {
        for (group, earlier) in std::mem::take(&mut self.earlier) {
            let members = known.groups.entry(group.clone()).or_default();
            if members.keys().eq(earlier.keys()) {
                members
                    .values_mut()
                    .zip(earlier.into_values())
                    .for_each(|(topics, more)| topics.extend(more));
            } else if !earlier.is_empty() {
                known.group_sizes.remove(&group);
                known.remarks.push(remark::two_member_lists(group));
            }
        }
    }

    /// Whether the line is the header of the offsets table or looks like one of its rows.
    pub(super) fn owns(&self, line: &str) -> bool {
        if self.columns.is_empty() && !line.contains("CURRENT-OFFSET") {
            return false;
        }
        let words: Vec<&str> = line.split_whitespace().collect();
        ["TOPIC", "PARTITION", "CURRENT-OFFSET", "LAG"].iter().all(|name| words.contains(name))
            || (words.len() == self.columns.len()
                && self.cell(&words, "PARTITION").is_some_and(|cell| cell.parse::<u32>().is_ok()))
    }

    /// Whether `next` is the rest of a header or a row that was wrapped.
    pub(super) fn continues(&self, line: &str, next: &str) -> bool {
        if self.columns.is_empty() && !line.contains("CURRENT-OFFSET") {
            return false;
        }
        let words = line.split_whitespace().count();
        let rest = next.split_whitespace().count();
        if line.contains("CURRENT-OFFSET") {
            let names = ["LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"];
            return rest > 0 && next.split_whitespace().all(|word| names.contains(&word));
        }
        let is_row = self
            .cell(&Vec::from_iter(line.split_whitespace()), "PARTITION")
            .is_some_and(|cell| cell.parse::<u32>().is_ok());
        is_row
            && rest > 0
            && words + rest <= self.columns.len()
            && (next.contains('/') || next.starts_with('-'))
    }

    pub(super) fn line(&mut self, line: &str, known: &mut ClusterDescription) -> bool {
        let header =
            SYNONYMS.iter().fold(line.to_ascii_uppercase(), |line, (old, new)| line.replace(old, new));
        let header: Vec<&str> =
            header.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).collect();
        let has = |name: &str| header.contains(&name);
        if (has("TOPIC") && has("PARTITION") && has("LAG") && header.len() > 4 && !line.contains('.'))
            || (has("CONSUMER-ID") && has("#PARTITIONS"))
            || (has("COORDINATOR") && has("#MEMBERS"))
        {
            self.end(known);
            self.columns = header.iter().map(|name| (*name).to_owned()).collect();
            if header[0] == "TOPIC" && has("CONSUMER-ID") {
                known.layout = Some("2.3");
            }
            known.remarks.extend(header.iter().filter(|name| !USED.contains(name)).map(remark::columns));
            return true;
        }
        if let Some((group, notice)) =
            line.split_once("Consumer group '").and_then(|(_, rest)| rest.split_once('\''))
        {
            if !["no active members", "rebalancing"].iter().any(|state| notice.contains(state)) {
                return false;
            }
            self.named = Some(group.to_owned());
            let group = known.legal_name(group);
            if notice.contains("rebalancing") {
                known.remarks.push(remark::rebalancing(&group));
            }
            known.groups.entry(group.clone()).or_default();
            if notice.contains("no active members") {
                self.end(known);
                empty(&group, known);
            }
            return true;
        }
        let words = line.replace(", ", if self.has("LAG") { " " } else { "," });
        let words: Vec<&str> = words.split_whitespace().filter(|word| *word != "|").collect();
        let row = match () {
            () if self.has("LAG") => self.offsets(&words, known),
            () if self.has("#PARTITIONS") => self.member(&words, known),
            () if self.has("#MEMBERS") => self.state(&words, known),
            () => None,
        };
        row.is_some()
    }

    fn has(&self, column: &str) -> bool {
        self.columns.iter().any(|own| own == column)
    }

    fn cell<'a>(&self, words: &[&'a str], column: &str) -> Option<&'a str> {
        words.get(self.columns.iter().position(|own| own == column)?).copied()
    }

    fn group(&mut self, words: &[&str], known: &mut ClusterDescription) -> String {
        let only = if known.groups.len() == 1 { known.groups.keys().next().cloned() } else { None };
        let name = self.cell(words, "GROUP").or(self.named.as_deref()).or(only.as_deref());
        if name.is_none() {
            known.remarks.push(remark::unnamed_group());
        }
        let name = known.legal_name(name.unwrap_or("group"));
        let members = known.groups.entry(name.clone()).or_default();
        if self.has("CONSUMER-ID") {
            self.earlier.entry(name.clone()).or_insert_with(|| std::mem::take(members));
        }
        name
    }

    /// A member without partitions has `-` as its topic, and an unassigned partition has `-` as its member.
    fn offsets(&mut self, words: &[&str], known: &mut ClusterDescription) -> Option<()> {
        let topic = self.cell(words, "TOPIC")?;
        let partition = self.cell(words, "PARTITION")?;
        let lag = self.cell(words, "LAG")?;
        let is_figure = |cell: &str| ["-", "unknown"].contains(&cell) || cell.parse::<i64>().is_ok();
        if !is_figure(partition) || !is_figure(lag) {
            return None;
        }
        let group = self.group(words, known);
        let topic = (topic != "-").then(|| known.legal_name(topic));
        // Older releases print a long member id and the host without a space between them.
        let member = self.cell(words, "CONSUMER-ID").and_then(|member| member.split('/').next());
        if let Some(member) = member.filter(|member| !["-", "none", ""].contains(member)) {
            let member = if self.has("HOST") { member } else { self.cell(words, "CONSUMER-ID")? };
            known.groups.get_mut(&group)?.entry(member.to_owned()).or_default().extend(topic.clone());
        }
        if let Some((topic, number)) = topic.zip(partition.parse::<u32>().ok()) {
            known.mention(&topic, number);
            if let Ok(lag) = lag.parse::<i64>() {
                known.lags.entry((topic, number)).or_default().insert(group, lag.max(0).unsigned_abs());
            }
        }
        Some(())
    }

    /// The assignment is `a(0,1), b(0)`, or `a:0,1;b:0` since 4.0. `GROUP-INSTANCE-ID` may be blank, so the cells are
    /// counted from the host.
    fn member(&mut self, words: &[&str], known: &mut ClusterDescription) -> Option<()> {
        let host = words.iter().position(|word| word.contains('/'))?;
        let count = host + 1 + words[host + 1..].iter().position(|word| word.parse::<u32>().is_ok())?;
        let member = self.cell(words, "CONSUMER-ID")?;
        let group = self.group(words, known);
        let mut topics = BTreeSet::new();
        let assignment = words[count + 1..].iter().find(|word| word.contains(['(', ':']) || **word == "-");
        for part in assignment.copied().unwrap_or_default().split([')', ';']) {
            let Some((topic, partitions)) = part.trim_start_matches(',').split_once(['(', ':']) else {
                continue;
            };
            let topic = known.legal_name(topic);
            partitions
                .split(',')
                .filter_map(|number| number.parse().ok())
                .for_each(|number| known.mention(&topic, number));
            topics.insert(topic);
        }
        topics.retain(|topic| known.topics.contains_key(topic));
        known.groups.get_mut(&group)?.entry(member.to_owned()).or_default().extend(topics);
        Some(())
    }

    /// `billing host:9092 (1) range Stable 4`; an empty group has no strategy.
    fn state(&mut self, words: &[&str], known: &mut ClusterDescription) -> Option<()> {
        let coordinator = words.iter().position(|word| word.ends_with(')'))?;
        let members = words.last()?.parse::<usize>().ok()?;
        let group = self.group(words, known);
        if members == 0 {
            empty(&group, known);
        }
        known.group_sizes.insert(group, members.min(MAX_MEMBERS));
        let has_strategy = words.len() > coordinator + 3 && members > 0;
        let strategy = if has_strategy { words.get(coordinator + 1) } else { None };
        let setting = match strategy.copied() {
            None | Some("-") => return Some(()),
            Some("uniform") => ("group.protocol".to_owned(), "consumer".to_owned()),
            Some(strategy) => ("partition.assignment.strategy".to_owned(), strategy.to_owned()),
        };
        settings::of_clients([setting].into(), known);
        Some(())
    }
}

/// Records that a group has no members, whatever earlier output said.
fn empty(group: &str, known: &mut ClusterDescription) {
    let listed = known.groups.get_mut(group).map_or(0, |members| std::mem::take(members).len());
    if listed + known.group_sizes.remove(group).unwrap_or(0) > 0 {
        known.remarks.push(remark::two_member_lists(group));
    }
}
