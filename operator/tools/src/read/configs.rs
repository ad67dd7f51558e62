//! Sequences of `key=value` lines: a properties file, an environment file, the output of `kafka-configs`, or the
//! configuration that a broker or client logs at startup.

use super::files::FENCE;
use super::server::{Config, Server, overlay, zookeeper_remark};
use super::settings::{self, is_broker_only, key_use};
use super::{Input, container, properties, shell};
use crate::known::is_name_char;
use crate::remark;
use std::collections::{BTreeMap, BTreeSet};

/// The entity that the settings belong to.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Owner {
    /// There is no heading, so the owner is inferred from the keys.
    File,
    Broker(String),
    AllBrokers,
    Topic(String),
    /// Users, client ids, groups and other entities that are not simulated.
    Other,
}

type Entries = Vec<(String, String)>;

/// The sections of one text.
#[derive(Debug)]
pub(super) struct Sections<'a> {
    name: &'a str,
    place: &'a str,
    all: Vec<(Owner, Entries)>,
    /// Unsimulated settings that `kafka-configs --all` lists with Kafka's default.
    defaults: usize,
    /// A broker's entries that come from the cluster default, which the controllers read too.
    cluster_wide: Config,
    /// The entity in the last `kafka-configs` command, until its output starts.
    named: Option<Owner>,
}

impl<'a> Sections<'a> {
    pub(super) fn new(name: &'a str, place: &'a str) -> Sections<'a> {
        Sections {
            name,
            place,
            all: vec![(Owner::File, Vec::new())],
            defaults: 0,
            cluster_wide: Config::new(),
            named: None,
        }
    }

    /// A command identifies its output even if `grep` has removed the heading.
    pub(super) fn command(&mut self, words: &[String]) {
        let option = |name| shell::options(words, name).next();
        let entity = |kind, short| match option("--entity-type") == Some(kind) {
            true => option("--entity-name"),
            false => option(short),
        };
        let owner = match (entity("brokers", "--broker"), entity("topics", "--topic")) {
            (Some(id), _) if id.parse::<u32>().is_ok() => Owner::Broker(id.to_owned()),
            (_, Some(name)) if name.chars().all(is_name_char) => Owner::Topic(name.to_owned()),
            _ => Owner::File,
        };
        self.named = words.iter().any(|word| word.contains("kafka-configs")).then_some(owner);
    }

    /// `Dynamic configs for topic orders are:`, `Configs for topic 'orders' are a=1,b=2`, `KafkaConfig values:`.
    pub(super) fn heading(&mut self, line: &str) -> bool {
        let ends_file = line == FENCE
            && self.all.last().is_some_and(|(owner, entries)| *owner == Owner::File || !entries.is_empty());
        if ends_file || line.ends_with("Config values:") {
            self.all.push((Owner::File, Vec::new()));
            return true;
        }
        let Some((entity, inline)) =
            line.split_once("onfigs for ").and_then(|(_, rest)| rest.split_once(" are"))
        else {
            return false;
        };
        let words: Vec<&str> = entity.split([' ', '\'', ':']).filter(|word| !word.is_empty()).collect();
        let owner = match words.as_slice() {
            ["topic" | "topics", name] => Owner::Topic((*name).to_owned()),
            ["broker" | "brokers", id] if id.parse::<u32>().is_ok() => Owner::Broker((*id).to_owned()),
            ["broker" | "brokers", ..] | ["default", "broker" | "brokers", ..] => Owner::AllBrokers,
            _ => Owner::Other,
        };
        self.named = None;
        self.all.push((owner, settings::pairs(inline.trim_start_matches(':'))));
        true
    }

    /// Java treats any line as an entry. Without `=`, the key must look like a setting, so that prose is not mistaken
    /// for one.
    pub(super) fn line(&mut self, line: &str) -> bool {
        let line = line.trim_start();
        let (key, value, has_equals) = properties::entry(line.strip_prefix("export ").unwrap_or(line));
        let is_name = key.chars().all(is_name_char);
        let is_key = || {
            (key.contains('.') && key_use(&key).is_some())
                || (key.starts_with("KAFKA_") || key == "listeners") && !value.is_empty()
        };
        if key.is_empty() || !is_name || !(has_equals || is_key()) {
            return false;
        }
        let (value, source) =
            format!(" {value}").split_once(" sensitive=").map_or((value.clone(), None), |(value, source)| {
                (value.trim().to_owned(), Some(source.to_owned()))
            });
        if source.is_some()
            && let Some(owner) = self.named.take()
        {
            self.all.push((owner, Vec::new()));
        }
        let is_default = source.as_deref().is_some_and(|source| source.contains("synonyms={DEFAULT_CONFIG"));
        if value == "null" && !source.as_deref().is_some_and(|source| source.starts_with("true"))
            || is_default && !settings::matters(&key)
        {
            self.defaults += 1;
        } else if let Some((owner, entries)) = self.all.last_mut() {
            let is_cluster_wide = source
                .as_deref()
                .is_some_and(|source| source.contains("synonyms={DYNAMIC_DEFAULT_BROKER_CONFIG"));
            if is_cluster_wide && matches!(owner, Owner::Broker(_)) {
                self.cluster_wide.insert(key.clone(), value.clone());
            }
            // Properties that follow the tool's output are not part of it.
            if *owner != Owner::File && source.is_none() && is_id(&key) {
                self.all.push((Owner::File, vec![(key, value)]));
            } else {
                entries.push((key, value));
            }
        }
        true
    }

    pub(super) fn end(self, input: &mut Input) {
        if self.defaults > 0 {
            input.known.remarks.push(remark::defaults(self.defaults));
        }
        overlay(&mut input.shared, self.cluster_wide, &mut input.known.remarks);
        for (owner, entries) in self.all {
            if !input.budget.spend_on_settings(entries.len()) {
                return;
            }
            match owner {
                Owner::File => {
                    let files = split(entries);
                    if files.len() > 1 {
                        input.known.remarks.push(remark::several_files(files.len(), self.place));
                    }
                    files.into_iter().for_each(|entries| file(self.name, self.place, entries, input));
                }
                Owner::Broker(id) => {
                    let id = input.known.node(&id).unwrap_or_default();
                    overlay(input.dynamic.entry(id).or_default(), entries, &mut input.known.remarks);
                }
                Owner::AllBrokers => {
                    input.known.has_broker_settings = true;
                    overlay(&mut input.shared, entries, &mut input.known.remarks);
                }
                Owner::Topic(topic) => {
                    let topic = input.known.legal_name(&topic);
                    settings::of_topic(&topic, entries, &mut input.known);
                }
                Owner::Other => input.known.left.unplayed.extend(entries.into_iter().map(|(key, _)| key)),
            }
        }
    }
}

fn is_id(key: &str) -> bool {
    matches!(key, "node.id" | "broker.id" | "KAFKA_NODE_ID" | "KAFKA_BROKER_ID")
}

/// Splits a text that sets several node ids into several files. A new file starts where a key repeats.
fn split(entries: Entries) -> Vec<Entries> {
    let mut last_ids = BTreeMap::new();
    let mut ids = entries.iter().filter(|(key, _)| is_id(key));
    if !ids.any(|(key, id)| last_ids.insert(key, id).is_some_and(|last| last != id)) {
        return vec![entries];
    }
    let mut files: Vec<Entries> = Vec::new();
    let mut keys = BTreeSet::new();
    for entry in entries {
        match files.last_mut() {
            Some(file) if keys.insert(entry.0.clone()) => file.push(entry),
            _ => {
                keys = BTreeSet::from([entry.0.clone()]);
                files.push(vec![entry]);
            }
        }
    }
    files
}

/// Infers what a file configures from its keys.
fn file(name: &str, place: &str, entries: Entries, input: &mut Input) {
    let known = &mut input.known;
    let mut all = Config::new();
    for (key, value) in entries {
        // A logged configuration prints lists in brackets.
        let value =
            value.strip_prefix('[').and_then(|list| list.strip_suffix(']')).unwrap_or(&value).to_owned();
        overlay(&mut all, [(key, value)], &mut known.remarks);
    }
    let (variables, mut config): (Config, Config) =
        all.into_iter().partition(|(key, _)| key.starts_with("KAFKA_"));
    let unquoted =
        variables.into_iter().map(|(key, value)| (key, value.trim_matches(['"', '\'']).to_owned()));
    let (from_variables, others) = container::settings("", unquoted.collect());
    others.iter().for_each(|name| known.remarks.push(remark::variables(name)));
    overlay(&mut config, from_variables, &mut known.remarks);
    let has = |keys: &[&str]| keys.iter().any(|key| config.contains_key(*key));
    let is_server = has(&["process.roles", "broker.id", "node.id", "controller.quorum.voters"]);
    let is_client =
        has(&["bootstrap.servers", "metadata.broker.list", "group.id", "clusters", "kafkastore.topic"]);
    let has_broker_keys = config.keys().any(|key| is_broker_only(key));
    if is_server && !config.contains_key("cluster.id")
        || !is_client && has_broker_keys && has(&["zookeeper.connect", "listeners", "log.dirs"])
    {
        input.add_server(Server { name: name.to_owned(), config, ..Server::default() });
    } else if !is_client && has_broker_keys {
        known.has_broker_settings = true;
        overlay(&mut input.shared, config, &mut known.remarks);
    } else if has(&["clientPort", "tickTime"]) {
        let members = config.keys().filter(|key| key.starts_with("server.")).count();
        known.zookeepers = known.zookeepers.max(members).max(1);
        known.remarks.extend(config.iter().filter_map(|(key, value)| zookeeper_remark(key, value)));
        known.remarks.push(remark::zookeeper_config(place));
    } else if is_client || config.keys().any(|key| key_use(key).is_some_and(|uses| uses.client)) {
        settings::of_clients(config, known);
        known.remarks.push(remark::client_config(place));
    } else if !config.is_empty() {
        settings::of_broker(config, known);
        known.remarks.push(remark::other_properties(place));
    }
}
