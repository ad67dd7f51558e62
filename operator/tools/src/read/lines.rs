//! Reads text line by line. Several outputs may follow each other in any order, with prompts and warnings in between.

use super::configs::Sections;
use super::groups::Groups;
use super::kcat::Kcat;
use super::limits::MAX_LINE_BYTES;
use super::moves::Plans;
use super::quorum::{NodeList, Replication, Status};
use super::settings::excerpt;
use super::topics::{self, Topics};
use super::{Input, installation, properties, racks, shell};
use crate::known::{ClusterDescription, MAX_NODE_ID, Symptoms, is_name_char};
use crate::remark;

/// The maximum number of pieces that a wrapped line is joined from.
const MAX_WRAPS: usize = 50;
/// Arguments of commands after which the output around them may be out of date.
const CHANGES: [&str; 7] =
    ["--alter", "--create", "--delete", "--execute", "unregister", "add-controller", "remove-controller"];

pub(super) fn read(name: &str, place: &str, text: &str, input: &mut Input) {
    let mut groups = Groups::default();
    let mut status = Status::default();
    let mut replication = Replication::default();
    let mut kcat = Kcat::default();
    let mut plans = Plans::default();
    let mut sections = Sections::new(name, place);
    let mut log = Log::default();
    let mut topics = Topics::default();
    let mut commands = 0;
    input.clues.installations.extend(installation::versions(name));
    let mut lines = (1..).zip(text.lines().map(without_prefix)).peekable();
    while let Some((number, first)) = lines.next() {
        // Output pasted into notes is often commented out.
        let bare = first.trim_start_matches(['#', ' ']);
        let first = if groups.owns(bare) { bare } else { first };
        let is_output = || is_command(first) || first.contains("PartitionCount:") || first.contains("Isr:");
        if first.trim().is_empty() || properties::is_comment(first) && !is_output() {
            if topics.has_listing() && has_ellipsis(first) {
                input.known.left.drop_line(number);
            }
            continue;
        }
        let mut joined = properties::join(first, || lines.next().map(|(_, line)| line));
        if joined.len() > MAX_LINE_BYTES {
            if !plans.json(number, &joined, &mut input.known) {
                input.known.left.drop_line(number);
                input.known.remarks.push(remark::long_line(number, MAX_LINE_BYTES));
            }
            continue;
        }
        let mut list = NodeList::start(&joined);
        while let Some((_, rest)) = lines.next_if(|(_, next)| list.accept(next)) {
            joined.push_str(rest.trim_end());
        }
        if list.is_open() {
            unread(number, &joined, &mut input.known);
        }
        for _ in 0..MAX_WRAPS {
            let continues = |next: &str| {
                joined.len() + next.len() < MAX_LINE_BYTES
                    && (topics::continues(&joined, next) || groups.continues(&joined, next))
            };
            let Some((_, rest)) = lines.next_if(|(_, next)| continues(next)) else { break };
            joined.extend([" ", rest]);
        }
        let mut line = joined.trim_end();
        // A web page may have joined a command and its output.
        let (before, output) = line.split_at(topics::start(line).unwrap_or(line.len()));
        let versions = Vec::from_iter(installation::versions(before));
        let is_path = !versions.is_empty() && !line.contains([' ', '=']);
        input.clues.installations.extend(versions);
        if !plans.is_open() && command(number, before, &mut groups, &mut sections, input) {
            topics.command(before, &mut input.clues.evidence);
            commands += 1;
            line = output;
        } else if !output.is_empty()
            && before.split_whitespace().filter(|word| !is_decoration(word)).count() > 1
        {
            unread(number, before, &mut input.known);
        }
        let known = &mut input.known;
        let is_read = plans.line(number, line, known)
            || is_path
            || sections.heading(line)
            || log.line(number, line, &mut input.clues.symptoms, known)
            || topics.line(number, line, &mut input.clues, known)
            || kcat.line(line, &mut input.clues.symptoms, known)
            || racks::line(line, &mut input.clues.symptoms, known)
            || status.line(line, &mut input.clues, known)
            || replication.line(line, &mut input.clues, known)
            || groups.line(line, known)
            || sections.line(line)
            || is_decoration(line);
        if !is_read {
            input.clues.symptoms.note_skipped(number, line);
            unread(number, line, known);
        }
    }
    groups.end(&mut input.known);
    topics.end(&mut input.clues.evidence);
    replication.end(&mut input.clues, &mut input.known);
    plans.end(&mut input.known);
    sections.end(input);
    log.end(place, &mut input.known);
    if commands > 0 {
        input.known.remarks.push(remark::command_lines(commands, place));
    }
}

/// Counts a line, or part of one, that no reader understood.
pub(super) fn unread(number: usize, line: &str, known: &mut ClusterDescription) {
    if !is_from_terminal(line) {
        known.left.drop_line(number);
    }
    let (count, first) = &mut known.left.lines;
    *count += 1;
    if first.is_empty() {
        *first = format!("{number}: {}", excerpt(line, 60));
    }
}

/// Whether the line is a prompt without a command, or the notice that `kubectl exec` prints.
fn is_from_terminal(line: &str) -> bool {
    let is_prompt = line.ends_with(['$', '#', '%', '>']) && line.split_whitespace().count() <= 3;
    (is_prompt && !has_ellipsis(line)) || line.starts_with("Defaulted container ")
}

pub(super) fn has_ellipsis(line: &str) -> bool {
    line.contains("...") || line.contains('…')
}

/// Removes the `kafka-1  | ` prefix of `docker compose logs`, and the `> ` of a quoted message.
fn without_prefix(line: &str) -> &str {
    let line = line.trim_start().trim_start_matches("> ");
    let is_name = |name: &str| name.chars().all(is_name_char);
    match line.split_once(" | ") {
        Some((name, rest)) if is_name(name.trim_end()) && !rest.contains(" | ") => rest,
        _ => line,
    }
}

/// Whether the line runs one of Kafka's tools.
fn is_command(line: &str) -> bool {
    let is_tool = |word: &str| {
        let tool = super::files::base_name(word);
        (tool.starts_with("kafka-") || ["kcat", "kafkacat"].contains(&tool)) && !word.contains('=')
    };
    line.contains(" -") && line.split_whitespace().any(is_tool)
}

/// A command line can supply what its output omits: the group, the owner of configs, a new topic, or the use of ZooKeeper.
fn command(
    number: usize,
    line: &str,
    groups: &mut Groups,
    sections: &mut Sections<'_>,
    input: &mut Input,
) -> bool {
    if !is_command(line) {
        return false;
    }
    let words = shell::words(line);
    if words.iter().any(|word| CHANGES.contains(&word.as_str())) {
        input.known.left.drop_line(number);
    }
    sections.command(&words);
    groups.command(shell::options(&words, "--group").next());
    // A leading `#` is as likely to be a comment as a root prompt.
    if !properties::is_comment(line) {
        let names_zookeeper = shell::options(&words, "--zookeeper").next().is_some();
        input.known.uses_zookeeper |= names_zookeeper;
        input.clues.evidence.names_zookeeper |= names_zookeeper;
        if shell::options(&words, "--topic").all(|topic| !input.known.topics.contains_key(topic)) {
            shell::create_topics("kafka-topics", line, input);
        }
    }
    true
}

/// Whether the line is a bare prompt or a horizontal rule.
fn is_decoration(line: &str) -> bool {
    !line.chars().any(char::is_alphanumeric) && !has_ellipsis(line)
}

/// The log lines in a text.
#[derive(Debug, Default)]
struct Log {
    lines: usize,
    is_from_server: bool,
}

impl Log {
    /// Reads which nodes could not be reached, and why a tool failed. A negative node id is a bootstrap address.
    fn line(
        &mut self,
        number: usize,
        line: &str,
        symptoms: &mut Symptoms,
        known: &mut ClusterDescription,
    ) -> bool {
        let line = line.trim_start();
        let failures = [
            "Error while executing",
            "Error: ",
            "Exception in thread",
            "java.lang.",
            "java.util.",
            "% ERROR",
        ];
        if failures.iter().any(|start| line.starts_with(start)) && !line.contains("Consumer group '") {
            symptoms.note_error(number, line);
            known.remarks.push(remark::tool_failed(number, excerpt(line, 160)));
            return true;
        }
        let levels = ["WARN", "ERROR", "INFO", "DEBUG", "TRACE", "FATAL"];
        let level = line.split([' ', '[', ']']).take(8).find(|word| levels.contains(word));
        let is_trace = ["at ", "Caused by:"].iter().any(|start| line.starts_with(start))
            || (line.starts_with("org.apache.kafka.") && line.contains("Exception"));
        let is_log = level.is_some() && line.starts_with(|c: char| c == '[' || c.is_ascii_digit());
        let unreached = if line.contains("could not be established") {
            line.split_once("Connection to node ")
        } else {
            None
        };
        if !is_log && !is_trace && unreached.is_none() {
            return false;
        }
        self.lines += 1;
        match level {
            Some("ERROR" | "FATAL") => symptoms.note_error(number, line),
            // A frame of a stack trace only names a class.
            _ if line.starts_with("at ") => {}
            Some("WARN") | None => symptoms.note_skipped(number, line),
            Some(_) => {}
        }
        known.has_client |= line.contains("[Producer clientId") || line.contains("[Consumer clientId");
        let servers =
            ["(kafka.", "[Controller", "[RaftManager", "[Broker", "[ReplicaFetcher", "[QuorumController"];
        let is_from_server = servers.iter().any(|mark| line.contains(mark));
        self.is_from_server |= is_from_server && !line.contains("(kafka.admin.");
        if let Some((_, after)) = unreached {
            // A server's log covers a long period, so the node may be running again.
            let node = connected_node(after, known);
            if is_from_server { &mut symptoms.troubled } else { &mut known.unreached }.extend(node);
        }
        true
    }

    fn end(self, place: &str, known: &mut ClusterDescription) {
        if self.is_from_server {
            known.remarks.push(remark::broker_log(place));
        } else if self.lines > 0 {
            known.remarks.push(remark::log_lines(self.lines, place));
        }
    }
}

/// The node whose connection id starts this text. A consumer's connection to its coordinator has the id
/// `Integer.MAX_VALUE - node` (`AbstractCoordinator`).
fn connected_node(text: &str, known: &mut ClusterDescription) -> Option<u16> {
    let id: u32 = text.split(' ').next()?.parse().ok()?;
    let coordinator = (i32::MAX as u32).checked_sub(id).filter(|node| *node <= MAX_NODE_ID.into());
    known.node(&coordinator.unwrap_or(id).to_string())
}
