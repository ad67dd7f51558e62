//! The properties of each process. Whatever a scenario does not set keeps Kafka's own default.

use super::disk::log_dir;
use super::links::PORT;
use super::tiers;
use kraftscope_core::config::{self, Group, Kind};
use kraftscope_core::id::{NodeId, NodeKind, Text};
use kraftscope_core::mode::Mode;
use kraftscope_core::world::genesis::{Genesis, TopicSpec};
use kraftscope_core::world::limits::Limit;
use kraftscope_core::world::net::Latency;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::path::Path;

pub(crate) type Properties = BTreeMap<String, String>;

const SELECTOR: &str = "replica.selector.class";
const RECORD_BYTES: &str = "kraftscope.record.bytes";
/// The most processes that the twin starts, each of which is a JVM.
const MAX_PROCESSES: usize = 20;
/// Added to a controller's number, because Kafka's node IDs are unique across roles.
const CONTROLLER_IDS: u32 = 100_000;

/// The reasons why Kafka cannot be set up as this cluster.
pub(crate) fn obstacles(genesis: &Genesis) -> Vec<String> {
    let has_workload = |spec: &kraftscope_core::client::ProducerSpec| {
        let is_bulk = spec.burst.is_some() || spec.compression.is_some() || !spec.spread.is_one();
        is_bulk || spec.reads.is_some() || spec.outside
    };
    let features = [
        (genesis.mode == Mode::KafkaRaft, "`mode kafkaraft` does not exist in Kafka"),
        (genesis.settings.rule.is_some(), "Kafka's rules cannot be replaced"),
        (genesis.combined, "combined nodes are not supported"),
        (genesis.spare_controllers > 0 || !genesis.voter_lists.is_empty(), "the voters must be fixed"),
        (!genesis.rates.is_empty(), "random faults are not supported"),
        (matches!(genesis.latency, Latency::Regions | Latency::Continents), "use `link-delay` for latency"),
        (
            genesis.producers.iter().any(has_workload),
            "`reads`, `burst`, `compression`, `partitions` and `from` are not supported",
        ),
        (nodes(genesis).len() > MAX_PROCESSES, "the twin runs at most 20 processes"),
    ];
    let mut found: Vec<String> =
        features.iter().filter(|(is_used, _)| *is_used).map(|&(_, reason)| reason.to_owned()).collect();
    let own = nodes(genesis).into_iter().flat_map(|node| genesis.nodes.settings_of(node));
    let keys = own.map(|(key, _)| key.to_string());
    let keys = keys.chain(genesis.settings.changed().into_iter().map(|(key, _)| key.to_owned()));
    let keys = keys.chain(genesis.topics.iter().flat_map(|topic| topic_configs(topic).into_keys()));
    found.extend(keys.filter_map(|key| check_key(&key, genesis).err()));
    let limits = nodes(genesis).into_iter().flat_map(|node| genesis.nodes.limits_of(node));
    let limit =
        limits.map(|(limit, _)| limit).find(|limit| ![Limit::RecordTime, Limit::LogDirs].contains(limit));
    found.extend(limit.map(|limit| format!("the limit `{}` is not supported", limit.name())));
    found
}

/// Fails for a setting or a topic config that does not mean the same to Kafka.
pub(crate) fn check_key(key: &str, genesis: &Genesis) -> Result<(), String> {
    match config::find(key) {
        _ if key == RECORD_BYTES => Ok(()),
        _ if key.starts_with("kraftscope.") => Err(format!("`{key}` does not exist in Kafka")),
        _ if record_size(genesis).is_some() || tiers::is_converted(key, genesis) => Ok(()),
        setting if setting.map_or(key.ends_with(".bytes"), |setting| setting.kind == Kind::Records) => {
            Err(format!("`{key}` is a size, which counts records unless you set `{RECORD_BYTES}`"))
        }
        _ => Ok(()),
    }
}

pub(super) fn record_size(genesis: &Genesis) -> Option<String> {
    genesis.settings.changed().into_iter().find(|(key, _)| *key == RECORD_BYTES).map(|(_, value)| value)
}

/// Every process of the cluster, servers first.
pub(crate) fn nodes(genesis: &Genesis) -> Vec<NodeId> {
    let servers = genesis.controller_ids().chain(genesis.zookeeper_ids()).chain(genesis.broker_ids());
    servers.chain(genesis.producer_ids()).chain(genesis.consumer_ids()).collect()
}

pub(crate) fn join<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(",")
}

fn addresses(nodes: impl Iterator<Item = NodeId>) -> String {
    join(nodes.map(|node| format!("{node}:{PORT}")))
}

pub(super) fn of<const N: usize>(pairs: [(&str, &dyn ToString); N]) -> Properties {
    pairs.into_iter().map(|(key, value)| (key.to_owned(), value.to_string())).collect()
}

/// The text of a properties file. Java reads it as Latin-1, so other characters, such as in a path, are escaped.
pub(super) fn file_text(properties: &Properties) -> String {
    let text: String = properties.iter().map(|(key, value)| format!("{key}={value}\n")).collect();
    let escape = |unit: u16| match u8::try_from(unit) {
        Ok(byte) if byte.is_ascii() => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    text.encode_utf16().map(escape).collect()
}

/// The options of `kafka-storage.sh format`. As in the simulator, a controller's first disk makes it a voter.
pub(super) fn format_options(genesis: &Genesis, node: NodeId, is_first_disk: bool) -> Vec<String> {
    let voter = |id: NodeId| format!("{}@{id}:{PORT}:kraftscopeTwinDisk{:03}A", kafka_id(id), id.number());
    let voters = match node.kind() == NodeKind::Controller && is_first_disk {
        true => format!("--initial-controllers={}", join(genesis.controller_ids().map(voter))),
        false => "--no-initial-controllers".to_owned(),
    };
    vec!["--cluster-id=kraftscopeTwinClusterA".to_owned(), "--ignore-formatted".to_owned(), voters]
}

fn kafka_id(node: NodeId) -> u32 {
    u32::from(node.number()) + if node.kind() == NodeKind::Controller { CONTROLLER_IDS } else { 0 }
}

/// The properties of a process that listens on `address` and keeps its data in `disk`.
pub(super) fn of_node(genesis: &Genesis, node: NodeId, address: Ipv4Addr, disk: &Path) -> Properties {
    let mut properties = match node.kind() {
        NodeKind::ZooKeeper => return zookeeper(genesis, address, disk),
        NodeKind::Broker | NodeKind::Controller => server(genesis, node, address, disk),
        NodeKind::Producer => producer(genesis, node),
        NodeKind::Consumer => consumer(genesis, node),
    };
    let is_client = node.is_client();
    if is_client {
        properties
            .extend(of([("client.id", &node), ("bootstrap.servers", &addresses(genesis.broker_ids()))]));
    }
    let rack = if is_client { "client.rack" } else { "broker.rack" };
    properties.extend(genesis.rack_name(node).map(|name| (rack.to_owned(), name.to_string())));
    let applies = |key: &str| {
        config::find(key).is_some_and(|setting| match setting.group {
            _ if setting.kind == Kind::Racks || key == RECORD_BYTES => false,
            Group::Producer | Group::Consumer => is_client,
            Group::Coordinator => true,
            _ => !is_client,
        })
    };
    for (key, value) in genesis.settings.changed().into_iter().filter(|(key, _)| applies(key)) {
        let (key, value) = tiers::convert(genesis, key, &value);
        properties.entry(key).or_insert(value);
    }
    properties
        .extend(genesis.nodes.settings_of(node).map(|(key, value)| (key.to_string(), value.to_string())));
    if let Some(names) = properties.get_mut("partition.assignment.strategy") {
        *names = join(names.split(',').map(assignor));
    }
    properties.retain(|key, value| key != SELECTOR || value != "none");
    if let Some(class) = properties.get_mut(SELECTOR) {
        class.insert_str(0, "org.apache.kafka.common.replica.");
    }
    properties
}

fn assignor(name: &str) -> String {
    let class = match name {
        "roundrobin" => "RoundRobin",
        "sticky" => "Sticky",
        "cooperative-sticky" => "CooperativeSticky",
        _ => "Range",
    };
    format!("org.apache.kafka.clients.consumer.{class}Assignor")
}

fn server(genesis: &Genesis, node: NodeId, address: Ipv4Addr, disk: &Path) -> Properties {
    let (role, listener) =
        if node.kind() == NodeKind::Broker { ("broker", "PLAINTEXT") } else { ("controller", "CONTROLLER") };
    let dirs = 0..genesis.nodes.limit(node, Limit::LogDirs).unwrap_or(1) as u8;
    let mut properties = of([
        ("listeners", &format!("{listener}://{address}:{PORT}")),
        ("advertised.listeners", &format!("{listener}://{node}:{PORT}")),
        ("log.dirs", &join(dirs.map(|dir| log_dir(disk, dir).display().to_string()))),
        ("log.cleaner.dedupe.buffer.size", &4_194_304),
        // Simulated clients never create a topic.
        ("auto.create.topics.enable", &false),
    ]);
    properties.extend(match genesis.mode {
        Mode::ZooKeeper => {
            of([("broker.id", &kafka_id(node)), ("zookeeper.connect", &addresses(genesis.zookeeper_ids()))])
        }
        _ => of([
            ("node.id", &kafka_id(node)),
            ("process.roles", &role),
            ("controller.listener.names", &"CONTROLLER"),
            ("controller.quorum.bootstrap.servers", &addresses(genesis.controller_ids())),
        ]),
    });
    for topic in genesis.all_topics() {
        let prefix = match topic.name.as_str() {
            "__consumer_offsets" => "offsets.topic",
            "__transaction_state" => "transaction.state.log",
            _ => continue,
        };
        properties.insert(format!("{prefix}.num.partitions"), topic.partitions.to_string());
        properties.insert(format!("{prefix}.replication.factor"), topic.replicas.to_string());
    }
    properties
}

fn zookeeper(genesis: &Genesis, address: Ipv4Addr, disk: &Path) -> Properties {
    let mut properties = of([
        ("dataDir", &disk.display()),
        ("clientPortAddress", &address),
        ("clientPort", &PORT),
        ("maxClientCnxns", &0),
        ("admin.enableServer", &false),
        ("standaloneEnabled", &false),
        ("tickTime", &3000),
        ("initLimit", &10),
        ("syncLimit", &5),
        ("preAllocSize", &1024),
    ]);
    let server = |id: NodeId| (format!("server.{}", id.number()), format!("{id}:{}:{}", PORT + 1, PORT + 2));
    properties.extend(genesis.zookeeper_ids().map(server));
    properties
}

fn producer(genesis: &Genesis, node: NodeId) -> Properties {
    let spec = &genesis.producers[usize::from(node.number()) - 1];
    let mut properties = of([
        ("twin.topics", &join(&spec.topics)),
        ("twin.interval", &spec.interval.0),
        ("twin.keys", &spec.keys),
        (
            "twin.size",
            &spec.size.map(|size| size.to_string()).or(record_size(genesis)).unwrap_or("0".to_owned()),
        ),
    ]);
    properties.extend(tiers::of_producer(genesis));
    let acks = spec.acks.map(kraftscope_core::world::action::show_acks);
    properties.extend(acks.map(|acks| ("acks".to_owned(), acks.to_owned())));
    if let Some(transaction) = spec.transactional {
        properties
            .extend(of([("transactional.id", &transaction.id), ("twin.commit-every", &transaction.records)]));
    }
    properties
}

fn consumer(genesis: &Genesis, node: NodeId) -> Properties {
    let spec = &genesis.consumers[usize::from(node.number()) - 1];
    let text = |text: Option<Text>| text.map(|text| text.to_string());
    let options = [
        ("twin.topics", Some(join(&spec.topics))),
        ("twin.fails-on", text(spec.fails_on)),
        ("twin.record-time", genesis.nodes.limit(node, Limit::RecordTime).map(|time| time.to_string())),
        ("group.id", text(spec.group)),
        ("group.instance.id", text(spec.instance)),
        ("group.remote.assignor", spec.remote_assignor.map(|assignor| assignor.name().to_owned())),
        ("isolation.level", spec.isolation.map(|level| level.name().to_owned())),
        ("partition.assignment.strategy", Some(join(spec.strategies.iter().map(|strategy| strategy.name())))),
    ];
    options
        .into_iter()
        .filter_map(|(key, value)| Some((key.to_owned(), value.filter(|value| !value.is_empty())?)))
        .collect()
}

/// The administrator gives up on a silent broker in time to try another.
pub(super) fn of_admin(genesis: &Genesis) -> Properties {
    let transactions =
        genesis.producers.iter().filter_map(|spec| spec.transactional.map(|transaction| transaction.id));
    of([
        ("bootstrap.servers", &addresses(genesis.broker_ids())),
        ("request.timeout.ms", &10_000),
        ("default.api.timeout.ms", &35_000),
        ("twin.groups", &join(genesis.consumers.iter().filter_map(|spec| spec.group))),
        ("twin.transactions", &join(transactions)),
    ])
}

pub(super) fn topic_configs(topic: &TopicSpec) -> Properties {
    let options = [
        ("min.insync.replicas", topic.min_insync_replicas.map(|count| count.to_string())),
        (
            "unclean.leader.election.enable",
            topic.unclean_leader_election_enable.map(|is_enabled| is_enabled.to_string()),
        ),
    ];
    let logs = topic.logs.iter().map(|(key, value)| (key.names().0, Some(key.show(value))));
    options.into_iter().chain(logs).filter_map(|(key, value)| Some((key.to_owned(), value?))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chinese_path_is_escaped_for_java() {
        let properties = Properties::from([("log.dirs".to_owned(), "/my 项目".to_owned())]);
        assert_eq!(file_text(&properties), "log.dirs=/my \\u9879\\u76ee\n");
    }
}
