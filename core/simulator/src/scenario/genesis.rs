//! Parses and prints genesis lines: the cluster's topology, settings and clients. Printed lines parse back to the same
//! genesis.

use super::migrate::{semantics_line, semantics_of_line};
use super::{FORMAT, ScenarioError, consumer, producer};
use crate::world::genesis::{Genesis, MAX_BROKERS, MAX_CONTROLLERS, TopicSpec};
use crate::world::limits::{Limit, NodeConfigs, parse_setting};
use crate::world::net::Latency;
use crate::world::sites::Sites;
use crate::world::{action, words};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cmp::Reverse;
use kraftscope_protocol::client::TransactionalSpec;
use kraftscope_protocol::config::{RECORD_BYTES, Semantics, Settings, Value, unit_factor};
use kraftscope_protocol::id::{NodeId, NodeList, Text};
use kraftscope_protocol::log_config::LogOverrides;
use kraftscope_protocol::mode::{MetadataPlane, Mode};
use kraftscope_protocol::record::TopicConfig;
use kraftscope_protocol::release::Release;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::Span;

/// The line that applies production settings. It is printed in expanded form.
const PRODUCTION: &str = "production";
/// The line that shortens the timeouts. It is also printed in expanded form.
const FAST_FAILOVER: &str = "fast-failover";

/// Parses the lines before `----`. The release is applied first wherever it appears, because it determines the
/// defaults.
pub fn parse(lines: &[(u32, &str)]) -> Result<Genesis, ScenarioError> {
    parse_with(lines, Semantics::Current, |_| {})
}

/// Like [`parse`], with at most the `newest` semantics. `adjust` may change the genesis before it is validated.
pub(super) fn parse_with(
    lines: &[(u32, &str)],
    newest: Semantics,
    adjust: impl FnOnce(&mut Genesis),
) -> Result<Genesis, ScenarioError> {
    let folded: Vec<_> = lines.iter().map(|&(number, line)| (number, words::fold_line(line))).collect();
    let lines: Vec<(u32, &str)> = folded.iter().map(|(number, line)| (*number, &**line)).collect();
    let mut genesis = Genesis {
        seed: 1,
        settings: Settings::default(),
        mode: Mode::KRaft,
        controllers: 3,
        spare_controllers: 0,
        spare_brokers: 0,
        node_ids: Vec::new(),
        combined: false,
        voter_lists: ShortMap::new(),
        start_time: Span::ZERO,
        zookeepers: 0,
        brokers: 3,
        topics: Vec::new(),
        producers: Vec::new(),
        consumers: Vec::new(),
        latency: Latency::default(),
        rates: ShortMap::new(),
        checks: true,
        nodes: NodeConfigs::default(),
        sites: Sites::default(),
        import_comments: "".into(),
    };
    let is_release = |line: &str| line.starts_with("release ");
    let is_mode = |line: &str| line.starts_with("mode ");
    for (number, line) in lines.iter().filter(|(_, line)| is_release(line)) {
        let name = line["release ".len()..].trim();
        let release =
            Release::of_version(name).map_err(|message| ScenarioError { line: *number, message })?;
        genesis.settings = Settings::of(release);
    }
    let semantics = lines.iter().filter_map(|(_, line)| semantics_of_line(line)).fold(newest, Ord::min);
    genesis.settings.set_semantics(semantics);
    if !semantics.is_old() && !lines.iter().any(|(_, line)| is_mode(line)) {
        genesis = in_default_mode(genesis, &lines)?;
    }
    for (number, line) in lines.iter().filter(|(_, line)| is_mode(line)) {
        let mode = mode(line["mode ".len()..].trim());
        genesis = genesis.in_mode(mode.map_err(|message| ScenarioError { line: *number, message })?);
    }
    // Explicit settings override the presets regardless of their position.
    if lines.iter().any(|(_, line)| *line == PRODUCTION) {
        genesis = genesis.in_production(true);
    }
    if lines.iter().any(|(_, line)| *line == FAST_FAILOVER) {
        genesis = genesis.with_fast_failover();
    }
    // A later line replaces an earlier one, but milliseconds take precedence over minutes and hours in any order. The
    // record size comes first, because it changes other defaults. Distances and lines for single nodes come last.
    let unit = |line: &str| match line.strip_prefix("set ").and_then(|rest| rest.split_whitespace().next()) {
        Some(RECORD_BYTES) => u64::MAX,
        _ if is_for_nodes(line) || line.starts_with("distance ") => 0,
        key => key.map_or(1, unit_factor),
    };
    let mut others: Vec<_> = lines.iter().filter(|(_, line)| !is_release(line) && !is_mode(line)).collect();
    others.order_by(|(number, line)| (Reverse(unit(line)), *number));
    for (number, line) in others {
        read(&mut genesis, line).map_err(|message| ScenarioError { line: *number, message })?;
    }
    adjust(&mut genesis);
    let fits = genesis.validate_size().and_then(|()| genesis.validate());
    fits.map_err(|error| ScenarioError { line: 0, message: error.0 })?;
    Ok(genesis)
}

/// The cluster in the mode of its release, for lines that name no mode.
fn in_default_mode(genesis: Genesis, lines: &[(u32, &str)]) -> Result<Genesis, ScenarioError> {
    let release = genesis.settings.release;
    if release.default_mode() == genesis.mode {
        return Ok(genesis);
    }
    match lines.iter().find(|(_, line)| line.starts_with("controllers ") || line.starts_with("voters ")) {
        Some(&(line, _)) => Err(ScenarioError {
            line,
            message: format!(
                "Kafka {release} runs with ZooKeeper, and has no KRaft controllers; remove this line, or add \
                 'mode kraft' to run that release's replication rules on top of KRaft"
            ),
        }),
        None => Ok(genesis.in_mode(release.default_mode())),
    }
}

/// Whether the line sets limits or a setting for single nodes, which a script can also do.
fn is_for_nodes(line: &str) -> bool {
    matches!(line.split_whitespace().collect::<Vec<_>>()[..], ["limit", ..] | ["set", _, _, _])
}

fn read_for_nodes(genesis: &mut Genesis, verb: &str, who: &str, rest: &[&str]) -> Result<(), String> {
    for node in genesis.nodes_named(who)? {
        if let ("set", [key, value]) = (verb, rest) {
            let (key, value) = parse_setting(node.kind(), key, value)?;
            genesis.nodes.set(node, key, value);
        } else {
            for (limit, value) in Limit::parse_pairs(node.kind(), rest)? {
                genesis.nodes.set_limit(node, limit, value);
            }
        }
    }
    Ok(())
}

/// The hint for a genesis line that appears in a script; `None` for any other line. `latency` and `rate` are valid in both.
pub(super) fn misplaced(line: &str) -> Option<String> {
    if is_for_nodes(line) {
        return None;
    }
    let instead = match line.split_whitespace().next()? {
        "topic" => "; to create a topic in a script, use 'create-topic NAME PARTITIONS REPLICAS'",
        "set" => "; to change a topic in a script, use 'config', 'min-isr' or 'unclean'",
        "distance" => "; to slow a link in a script, use 'link-delay site:east site:west 50ms'",
        "format" | "site" | "release" | "mode" | "seed" | "controllers" | "voters" | "start-time"
        | "zookeepers" | "brokers" | "checks" | "switch" | "rule" | "producer" | "consumer" | PRODUCTION
        | FAST_FAILOVER => "",
        _ if semantics_of_line(line).is_some() => "",
        _ => return None,
    };
    Some(format!("'{line}' configures the cluster: move it above the first '----' line{instead}"))
}

fn read(genesis: &mut Genesis, line: &str) -> Result<(), String> {
    let parts: Vec<&str> = line.split_whitespace().collect();
    match parts.as_slice() {
        ["format", n] if words::number::<u32>(n)? > FORMAT => {
            return Err(format!(
                "format {n} is too new: this version of kraftscope reads formats up to {FORMAT}; use a newer version"
            ));
        }
        ["format", _] | [PRODUCTION | FAST_FAILOVER] => {}
        _ if semantics_of_line(line).is_some() => {}
        ["seed", n] => genesis.seed = words::number(n)?,
        ["controllers", n] => genesis.controllers = words::number(n)?,
        ["controllers", n, "spare", spare] => {
            genesis.controllers = words::number(n)?;
            genesis.spare_controllers = words::number(spare)?;
        }
        ["controllers", n, "combined"] => {
            genesis.controllers = words::number(n)?;
            genesis.combined = true;
        }
        ["voters", node, list] => {
            let controller = |number: &str| words::number(number).map(NodeId::controller);
            let voters: Result<Vec<NodeId>, String> = list.split(',').map(controller).collect();
            let voters = voters?.into_iter().take(usize::from(MAX_CONTROLLERS)).collect();
            genesis.voter_lists.insert(NodeId::parse(node)?, voters);
            // Only a static quorum uses voter lists.
            genesis.settings.features.kraft_version_1 = false;
        }
        ["start-time", long] => genesis.start_time = words::span(long)?,
        ["zookeepers", n] => genesis.zookeepers = words::number(n)?,
        ["brokers", rest @ ..] => read_brokers(genesis, rest)?,
        ["latency", name] => {
            genesis.latency = Latency::parse(name).ok_or_else(|| {
                let known: Vec<&str> = Latency::ALL.iter().map(|latency| latency.name()).collect();
                format!("'{name}' is not a latency preset; expected one of {}", known.join(", "))
            })?;
        }
        ["rate", name, parts] => {
            genesis.rates.insert(action::rate(name)?, words::number(parts)?);
        }
        ["checks", state @ ("on" | "off")] => genesis.checks = *state == "on",
        ["switch", name, value] => genesis.settings.features.set(name, value)?,
        ["rule", ..] if genesis.settings.rule.is_some() => {
            return Err(String::from("a run can have only one 'rule' line; remove this one or the other"));
        }
        ["rule", rest @ ..] => genesis.settings.rule = Some(rest.join(" ").try_into()?),
        ["set", key, value] => genesis.settings.set(key, value).map_err(|error| error.to_string())?,
        [verb, who, rest @ ..] if is_for_nodes(line) => read_for_nodes(genesis, verb, who, rest)?,
        [verb @ ("site" | "distance"), rest @ ..] => genesis.sites.read(verb, rest, genesis.mode)?,
        ["topic", name, rest @ ..] => genesis.topics.push(topic(name, rest)?),
        ["producer", rest @ ..] => genesis.producers.push(producer::parse(rest)?),
        ["consumer", rest @ ..] => genesis.consumers.push(consumer::parse(rest)?),
        _ => {
            return Err(format!(
                "'{line}' is not a cluster definition; examples: 'brokers 3', 'topic orders partitions 3 \
                    replicas 3', 'set replica.lag.time.max.ms 10000', 'producer topics orders interval 200ms'. \
                    Script lines go after a '----' line"
            ));
        }
    }
    Ok(())
}

/// Parses the arguments of `brokers`: `3`, `3 spare 1` or `1001-1003`.
///
/// # Errors
/// Fails with a description of the expected syntax.
pub fn read_brokers(genesis: &mut Genesis, words: &[&str]) -> Result<(), String> {
    match words {
        [first] => brokers(genesis, first, ""),
        [first, "spare", spare] => brokers(genesis, first, spare),
        _ => Err(format!(
            "'{}': expected a count or ids, such as 3, 3 spare 1, 1001-1003 or 0,1,5",
            words.join(" ")
        )),
    }
}

/// Parses a broker count (`3`) or broker ids (`1001-1003`, `0,1,5`). Spare brokers, which start later, use the same
/// syntax.
fn brokers(genesis: &mut Genesis, first: &str, spare: &str) -> Result<(), String> {
    if ![first, spare].iter().any(|text| text.contains(['-', ','])) {
        let count = |text: &str| if text.is_empty() { Ok(0) } else { words::number(text) };
        let first: u8 = count(first)?;
        let spare: u8 = count(spare)?;
        genesis.brokers = first.saturating_add(spare);
        genesis.spare_brokers = spare;
        genesis.node_ids.clear();
        return Ok(());
    }
    let mut ids = node_ids(first)?;
    let spare = node_ids(spare)?;
    let count = |ids: &[u16]| u8::try_from(ids.len()).unwrap_or(u8::MAX);
    genesis.spare_brokers = count(&spare);
    ids.extend(spare);
    genesis.brokers = count(&ids);
    genesis.node_ids = if ids.iter().copied().eq(1..=ids.len() as u16) { Vec::new() } else { ids };
    Ok(())
}

/// Parses a list of ids such as `1001-1003,1007`.
fn node_ids(text: &str) -> Result<Vec<u16>, String> {
    let mut ids = Vec::new();
    for part in text.split(',').filter(|part| !part.is_empty()) {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        let id = |text: &str| match NodeId::parse(text) {
            Ok(id) if text.starts_with(|c: char| c.is_ascii_digit()) => Ok(id.number()),
            _ => Err(format!(
                "'{text}' is not a broker id; examples: 'brokers 3', 'brokers 1001-1003', 'brokers 0,1,5'"
            )),
        };
        ids.extend((id(first)?..=id(last)?).take(usize::from(MAX_BROKERS) + 1));
    }
    Ok(ids)
}

/// Formats ids for [`node_ids`]. Never prints a plain number, which would be read as a count.
fn show_node_ids(ids: &[u16]) -> String {
    let runs = ids.chunk_by(|one, next| one + 1 == *next);
    let runs = runs.map(|run| match run {
        [one] if ids.len() > 1 => one.to_string(),
        run => format!("{}-{}", run[0], run[run.len() - 1]),
    });
    runs.collect::<Vec<_>>().join(",")
}

fn mode(name: &str) -> Result<Mode, String> {
    Mode::parse(name).ok_or_else(|| {
        format!("'{name}' is not a mode; expected one of {}", Mode::ALL.map(Mode::name).join(", "))
    })
}

/// The value of `key` in a list of key-value pairs.
pub(super) fn field<'a>(parts: &[&'a str], key: &str) -> Option<&'a str> {
    parts.chunks(2).find(|pair| pair[0] == key).and_then(|pair| pair.get(1).copied())
}

pub(super) fn known(parts: &[&str], keys: &[&str]) -> Result<(), String> {
    match parts.chunks(2).find(|pair| pair.len() < 2 || !keys.contains(&pair[0])) {
        Some([key]) if keys.contains(key) => Err(format!("'{key}' needs a value")),
        Some(pair) => Err(format!(
            "{}; expected key-value pairs with the keys {}",
            words::unsupported_key(pair[0]),
            keys.join(", ")
        )),
        None => Ok(()),
    }
}

fn topic(name: &str, rest: &[&str]) -> Result<TopicSpec, String> {
    let mut logs = LogOverrides::default();
    let mut others = Vec::with_capacity(rest.len());
    for pair in rest.chunks(2) {
        match (TopicConfig::of_log(pair[0]), pair.get(1)) {
            (Some(key), Some(text)) => logs.set(key, Some(words::log_setting(key, text)?)),
            _ => others.extend(pair),
        }
    }
    let rest = others.as_slice();
    let own =
        ["partitions", "replicas", "min.insync.replicas", "unclean.leader.election.enable", "first-broker"];
    let keys: Vec<&str> = own.into_iter().chain(TopicConfig::LOG_SETTINGS.map(|key| key.names().0)).collect();
    known(rest, &keys)?;
    let unclean = match field(rest, "unclean.leader.election.enable") {
        None => None,
        Some("true") => Some(true),
        Some("false") => Some(false),
        Some(other) => {
            return Err(format!("unclean.leader.election.enable '{other}': expected true or false"));
        }
    };
    Ok(TopicSpec {
        name: words::short(name)?,
        partitions: field(rest, "partitions").map_or(Ok(1), words::number)?,
        replicas: field(rest, "replicas").map_or(Ok(1), words::number)?,
        min_insync_replicas: field(rest, "min.insync.replicas").map(words::number).transpose()?,
        unclean_leader_election_enable: unclean,
        first_broker: field(rest, "first-broker").map(words::number).transpose()?,
        logs,
    })
}

pub(super) fn topics(list: Option<&str>) -> Result<Vec<Text>, String> {
    list.map_or(Ok(Vec::new()), |list| list.split(',').map(words::short).collect())
}

/// Formats the brokers for [`read_brokers`].
pub fn show_brokers(genesis: &Genesis) -> String {
    let first = usize::from(genesis.brokers - genesis.spare_brokers);
    match (genesis.node_ids.split_at_checked(first), genesis.spare_brokers) {
        (None | Some(([], [])), 0) => format!("{}", genesis.brokers),
        (None | Some(([], [])), spare) => format!("{first} spare {spare}"),
        (Some((ids, [])), _) => show_node_ids(ids),
        (Some((ids, spare)), _) => format!("{} spare {}", show_node_ids(ids), show_node_ids(spare)),
    }
}

/// Prints the lines before `----`.
pub fn print_genesis(genesis: &Genesis) -> String {
    let spare = match genesis.spare_controllers {
        0 if genesis.combined => String::from(" combined"),
        0 => String::new(),
        n => format!(" spare {n}"),
    };
    let plane = match genesis.mode.metadata() {
        MetadataPlane::ZooKeeper => format!("zookeepers {}", genesis.zookeepers),
        MetadataPlane::KRaft => format!("controllers {}{spare}", genesis.controllers),
    };
    let brokers = show_brokers(genesis);
    let is_implied = genesis.mode == Mode::KRaft && genesis.settings.release.default_mode() == Mode::KRaft;
    let mode = if is_implied { String::new() } else { format!("mode {}\n", genesis.mode) };
    let mut text = format!(
        "release {}\n{mode}seed {}\n{plane}\nbrokers {brokers}\nlatency {}\n",
        genesis.settings.release,
        genesis.seed,
        genesis.latency.name()
    );
    text.push_str(&show_voters(genesis));
    if genesis.start_time > Span::ZERO {
        text.push_str(&format!("start-time {}\n", words::show_span(genesis.start_time)));
    }
    push_plan(&mut text, genesis);
    for (key, value) in genesis.settings.changed() {
        text.push_str(&setting_line(key, &value));
    }
    for (name, value) in genesis.settings.features.changed_from(genesis.settings.release) {
        text.push_str(&format!("switch {name} {value}\n"));
    }
    if let Some(rule) = genesis.settings.rule {
        text.push_str(&format!("rule {rule}\n"));
    }
    text.push_str(&genesis.sites.lines());
    text.push_str(&genesis.nodes.lines());
    for (rate, parts) in &genesis.rates {
        text.push_str(&format!("rate {} {parts}\n", rate.name()));
    }
    if let Some(line) = semantics_line(genesis.settings.semantics) {
        text.extend([line, "\n"]);
    }
    if !genesis.checks {
        text.push_str("checks off\n");
    }
    text.push_str(&genesis.import_comments);
    text
}

/// Appends the topic, producer and consumer lines.
fn push_plan(text: &mut String, genesis: &Genesis) {
    for topic in &genesis.topics {
        text.push_str(&format!(
            "topic {} partitions {} replicas {}",
            topic.name, topic.partitions, topic.replicas
        ));
        let mut pair = |key: &str, value: Option<String>| {
            if let Some(value) = value {
                text.push_str(&format!(" {key} {value}"));
            }
        };
        pair("min.insync.replicas", topic.min_insync_replicas.map(|n| n.to_string()));
        pair("unclean.leader.election.enable", topic.unclean_leader_election_enable.map(|on| on.to_string()));
        pair("first-broker", topic.first_broker.map(|n| n.to_string()));
        topic.logs.iter().for_each(|(key, value)| pair(key.names().0, Some(key.show(value))));
        text.push('\n');
    }
    for producer in &genesis.producers {
        text.push_str("producer");
        push_topics(text, &producer.topics);
        text.push_str(&format!(" interval {} keys {}", words::show_span(producer.interval), producer.keys));
        if !producer.spread.is_one() {
            text.push_str(" partitions all");
        }
        text.extend(producer.burst.map(|records| format!(" burst {records}")));
        text.extend(producer.size.map(|bytes| format!(" size {bytes}")));
        text.extend(producer.compression.map(|ratio| format!(" compression {}", Value::Ratio(ratio))));
        if let Some(acks) = producer.acks {
            text.push_str(&format!(" acks {}", action::show_acks(acks)));
        }
        if let Some(TransactionalSpec { id, records }) = producer.transactional {
            text.push_str(&format!(" transactional.id {id} commit-every {records}"));
        }
        if let Some(reads) = producer.reads.as_ref() {
            let names: Vec<&str> = reads.topics.iter().map(Text::as_str).collect();
            text.push_str(&format!(" reads {} group {}", names.join(","), reads.group.unwrap_or_default()));
        }
        if producer.outside {
            text.push_str(" from outside");
        }
        text.push('\n');
    }
    for consumer in &genesis.consumers {
        consumer::print(text, consumer);
    }
}

/// Prints a line such as `voters controller-3 1,2,3` for each node with its own voter list.
fn show_voters(genesis: &Genesis) -> String {
    let numbers = |voters: &NodeList| voters.iter().map(|id| id.number().to_string()).collect::<Vec<_>>();
    let lists = genesis.voter_lists.iter();
    lists.map(|(node, voters)| format!("voters {node} {}\n", numbers(voters).join(","))).collect()
}

pub(super) fn push_topics(text: &mut String, topics: &[Text]) {
    if !topics.is_empty() {
        let names: Vec<&str> = topics.iter().map(Text::as_str).collect();
        text.push_str(&format!(" topics {}", names.join(",")));
    }
}

/// Formats a `set key value` line.
pub(crate) fn setting_line(key: &str, value: &str) -> String {
    format!("set {key} {value}\n")
}
