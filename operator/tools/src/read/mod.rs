//! Reads tool output, configuration and deployment files into a `ClusterDescription`.
//!
//! Every input item is either used or reported. Each line is consumed by a reader or counted as unread (`lines`), each
//! key passes through one function (`settings`), each service is classified once (`container`), and the YAML readers
//! remove the fields that they use and report the rest (`yaml`). Settings in places where no reader looks are found by
//! searching the text (`ledger`).
//!
//! The text may include shell prompts, Markdown fences, wrapped lines and full-width punctuation.
//! In compose files, StatefulSets, Deployments
//! and Pods, servers are recognized by their environment, command and mounted properties, and topics come from
//! `KAFKA_CREATE_TOPICS`, `kafka-topics --create` and `kafka-configs --add-config`.
//! A `broker.rack` line from `kafka-configs` needs its heading, or
//! the command with `--entity-name`.
//!
//! If a partition, a group or the quorum is described twice, the last description is used, with a remark. Two
//! descriptions of a Kubernetes resource are merged, and later fields win. The tag of an unknown image gives the
//! release if Kafka has that version and the image is named after Kafka or a Confluent image, like `kafka-jmx` or
//! `cp-server-tools`. A subchart with `enabled: false` is not imported.
//!
//! A Kafka setting that reaches no server or topic is reported too: for example, one in an unused anchor, ConfigMap or
//! `.env` line, in a script, or at the wrong indentation. Comments are ignored.
//!
//! Some values are converted, each with a remark:
//!
//! - A size in bytes: Unchanged. Records are assumed to have 100-byte values (`kraftscope.record.bytes`).
//! - A timeout or interval above 2147483647 ms (24.8 days): 2147483647 ms. Retention and other topic configs keep
//!   their values.
//! - A node id above 29999: The lowest free id.
//! - A rack name with characters other than letters, digits, `.`, `_` and `-`, or names that are too long together:
//!   One letter for each rack.
//! - `remote.storage.enable=true` on a topic: Unchanged, and `remote.log.storage.system.enable` is assumed to be
//!   `true` unless the input sets it. If the release, the servers or the topic's other configs rule out tiering, the
//!   topic is imported without it.
//! - A release that the simulator does not have: The simulated release that covers it, or else the previous one (3.8
//!   runs as 3.7).

mod chart;
mod cluster;
mod compose;
mod configs;
mod container;
mod files;
mod groups;
mod helm;
mod image;
mod installation;
mod kcat;
mod kubernetes;
mod ledger;
mod limits;
mod lines;
mod listing;
mod merge;
mod mounts;
mod moves;
mod normalise;
mod properties;
mod quorum;
mod racks;
mod readers;
mod server;
mod settings;
mod shell;
mod strimzi;
mod symptoms;
mod topics;
mod unsupported;
mod variables;
mod yaml;

use crate::known::{Clues, ClusterDescription};
use crate::remark::{self, Remark};
use files::Files;
use kraftscope_core::scenario::decode;
use ledger::Ledger;
pub use limits::MAX_INPUT_BYTES;
use limits::{Budget, MAX_SERVERS};
use server::{Config, Server, ZooKeeper};
use std::collections::{BTreeMap, BTreeSet};
pub(crate) use topics::{list, show};

/// The input read so far. Servers are kept separate until the end, when it is clear which of them form a cluster.
#[derive(Debug, Default)]
struct Input {
    known: ClusterDescription,
    clues: Clues,
    files: Files,
    /// Compose services by name; a later file overrides an earlier one.
    services: serde_json::Map<String, serde_json::Value>,
    /// Kubernetes resources, which refer to each other.
    resources: Vec<serde_json::Value>,
    servers: Vec<Server>,
    zookeepers: Vec<ZooKeeper>,
    /// Settings that apply to all brokers.
    shared: Config,
    /// Per-broker settings from `kafka-configs`, which override the brokers' files.
    dynamic: BTreeMap<u16, Config>,
    /// Topics that use the brokers' defaults for any value that they omit.
    declared: BTreeSet<String>,
    /// Topics that a command creates, each with the host that it is sent to.
    targets: Vec<(String, String)>,
    ledger: Ledger,
    budget: Budget,
}

impl Input {
    /// Returns whether there is room for more servers.
    fn add_server(&mut self, server: Server) -> bool {
        if self.servers.len() == MAX_SERVERS {
            self.budget.exhaust();
        }
        let fits = self.budget.spend_on_config(&server.config);
        if fits {
            self.servers.push(server);
        }
        fits
    }

    /// The text of a file that a deployment refers to.
    fn attachment(&mut self, path: &str) -> Option<String> {
        if self.budget.is_exhausted() {
            return None;
        }
        let text = self.files.attachment(path)?;
        self.ledger.scan(&text, &self.budget);
        self.budget.spend(text.len()).then_some(text)
    }
}

/// Reads files that describe one cluster and may refer to each other, such as a compose file and its `.env`. Input
/// that is too large is an error.
pub(crate) fn read_within_limits<'a>(
    files: impl IntoIterator<Item = (&'a str, &'a [u8])>,
    known: &mut ClusterDescription,
) -> Result<Clues, Remark> {
    let files = Vec::from_iter(files);
    limits::check_size(&files)?;
    let mut texts = Vec::new();
    for (name, bytes) in files {
        match decode(bytes).ok().or_else(|| latin1(bytes)) {
            Some(text) => texts.push((name.to_owned(), normalise::fold_text(&clean(&text)))),
            None => known.remarks.push(remark::no_text(name)),
        }
    }
    let files = Files::new(texts);
    let first = pass(files.clone(), known.clone())?;
    // Large ids can be renumbered only once all ids are known.
    let (description, clues) = match first.0.renumbering() {
        Some(large_ids) => pass(files, ClusterDescription { large_ids, ..known.clone() })?,
        None => first,
    };
    *known = description;
    Ok(clues)
}

fn pass(files: Files, known: ClusterDescription) -> Result<(ClusterDescription, Clues), Remark> {
    let mut input = Input { known, files, ..Input::default() };
    // A file that another one refers to is read on its own only if nothing has used it.
    for attachments in [false, true] {
        while let Some((name, text)) = input.files.next(attachments) {
            file(&name, &text, &mut input);
        }
        compose::finish(&mut input);
        kubernetes::finish(&mut input);
    }
    if !input.servers.is_empty() {
        input.known.remarks.retain(|remark| !["no_server", "no_resource"].contains(&remark.key));
    }
    let servers = input.servers.len().max(input.dynamic.len()).max(input.zookeepers.len());
    // Every server gets a copy of the shared settings.
    let can_share = (1..servers).all(|_| input.budget.spend_on_config(&input.shared));
    if servers > MAX_SERVERS || !can_share || input.budget.is_exhausted() {
        return Err(remark::too_complex(MAX_SERVERS));
    }
    for (key, value) in input.servers.iter().flat_map(|server| &server.config).chain(&input.shared) {
        input.ledger.mark_used(key, value);
    }
    input.ledger.report(&mut input.known);
    Ok(cluster::assemble(input))
}

fn file(name: &str, text: &str, input: &mut Input) {
    let place = if name.is_empty() || name == "-" { String::new() } else { format!(" ({name})") };
    let found = |input: &Input| {
        input.services.len() + input.resources.len() + input.servers.len() + input.known.topics.len()
    };
    let found_before = found(input);
    let first_remark = input.known.remarks.len();
    let mut read_whole = |skipped_lines: usize, text: &str| match unsupported::recognize(&place, text) {
        Some(refusal) => {
            input.known.remarks.push(refusal);
            true
        }
        // Blank lines preserve the line numbers.
        None => yaml::is_yaml(text) && yaml::read(name, &place, &("\n".repeat(skipped_lines) + text), input),
    };
    let rest = files::without_blocks(text, &mut read_whole);
    if !read_whole(0, &rest) {
        lines::read(name, &place, &rest, input);
    }
    // A fragment next to a usable description is no reason to reject the file.
    if found(input) > found_before {
        for rejection in
            input.known.remarks[first_remark..].iter_mut().filter(|remark| remark.key == "other_yaml")
        {
            *rejection = remark::skipped_yaml(&place);
        }
    }
}

/// Java reads properties as ISO 8859-1, so a file with such a comment is valid. Binary data is not.
fn latin1(bytes: &[u8]) -> Option<String> {
    let is_text = bytes.iter().all(|byte| *byte >= b' ' || b"\t\n\r".contains(byte));
    is_text.then(|| bytes.iter().map(|byte| char::from(*byte)).collect())
}

/// Removes artifacts of terminals, editors and web pages: color codes, invisible characters and nonstandard line
/// endings.
fn clean(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    plain.extend(
        parts.map(|part| part.split_once(|c: char| c.is_ascii_alphabetic()).map_or("", |(_, rest)| rest)),
    );
    plain
        .replace(['\0', '\u{1a}', '\u{200b}', '\u{feff}'], "")
        .replace(['\u{a0}', '\u{202f}', '\u{3000}'], " ")
        .replace("\r\r\n", "\n")
        .replace("\r\n", "\n")
        .replace('\r', "\n")
}
