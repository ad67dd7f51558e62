//! What a run configures for single nodes: the limits of their machines, and settings that differ from the cluster's.
//!
//! Every limit is off unless a run sets it. [`super::load`] applies those that make messages wait.

use crate::world::words::{self, show_span};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::config::{Scope, Settings, find};
use kraftscope_protocol::directories::MAX_LOG_DIRS;
use kraftscope_protocol::id::{NodeId, NodeKind, Text};
use kraftscope_protocol::replication::ThrottledPartitions;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Span;
use serde::Serialize;

/// The longest time per record or per request.
const MAX_TIME: Span = Span::secs(3600);
/// The settings that can change while a broker runs.
const DYNAMIC_BROKER_KEYS: [&str; 4] = [
    "leader.replication.throttled.rate",
    "follower.replication.throttled.rate",
    "replica.fetch.max.bytes",
    "kafkaraft.append.max.entries",
];
/// The key of a client's id. Clients with the same id share their quotas.
pub const CLIENT_ID: &str = "client.id";

/// A limit of one node. Sizes are in bytes, speeds in bytes per second and times in microseconds; 0 means none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Limit {
    /// A broker's network speed, in each direction.
    Bandwidth,
    /// The speed of a broker's disks, for writes and reads together.
    DiskSpeed,
    /// The size of each of a broker's log directories.
    DiskSize,
    /// The number of a broker's log directories.
    LogDirs,
    /// The memory in which a broker keeps its most recent writes.
    PageCache,
    /// The speed at which a broker checks its logs after an unclean stop.
    RecoverySpeed,
    /// The time that a broker spends on each produce or fetch request.
    RequestTime,
    /// The time that a consumer's application spends on each record.
    RecordTime,
    /// A client's produce quota on each broker.
    ProducerByteRate,
    /// A client's fetch quota on each broker.
    ConsumerByteRate,
}

/// What a limit measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Unit {
    Size,
    Speed,
    Time,
    Count,
}

const LIMITS: [(Limit, &str, Unit); 10] = [
    (Limit::Bandwidth, "bandwidth", Unit::Speed),
    (Limit::DiskSpeed, "disk-speed", Unit::Speed),
    (Limit::DiskSize, "disk-size", Unit::Size),
    (Limit::LogDirs, "log-dirs", Unit::Count),
    (Limit::PageCache, "page-cache", Unit::Size),
    (Limit::RecoverySpeed, "recovery-speed", Unit::Speed),
    (Limit::RequestTime, "request-time", Unit::Time),
    (Limit::RecordTime, "record-time", Unit::Time),
    (Limit::ProducerByteRate, "producer_byte_rate", Unit::Speed),
    (Limit::ConsumerByteRate, "consumer_byte_rate", Unit::Speed),
];

impl Limit {
    /// All limits.
    pub fn all() -> impl Iterator<Item = Limit> {
        LIMITS.iter().map(|row| row.0)
    }

    /// Its name in scenario files.
    pub const fn name(self) -> &'static str {
        LIMITS[self as usize].1
    }

    /// Whether a node of this kind can have the limit. A producer may also consume.
    pub fn applies_to(self, kind: NodeKind) -> bool {
        match self {
            Limit::RecordTime => kind == NodeKind::Consumer,
            Limit::ProducerByteRate => kind == NodeKind::Producer,
            Limit::ConsumerByteRate => matches!(kind, NodeKind::Consumer | NodeKind::Producer),
            _ => kind == NodeKind::Broker,
        }
    }

    /// Parses pairs such as `disk-size 10GB bandwidth none` for a node of this kind.
    pub(crate) fn parse_pairs(kind: NodeKind, pairs: &[&str]) -> Result<Vec<(Limit, u64)>, String> {
        let possible = || Limit::all().filter(|limit| limit.applies_to(kind));
        let expected = || match possible().map(Limit::name).collect::<Vec<_>>().join(", ") {
            names if names.is_empty() => String::from("only brokers and clients have limits"),
            names => format!("expected one of {names}, followed by a value or 'none'"),
        };
        let pair = |pair: &[&str]| match (possible().find(|limit| limit.name() == pair[0]), pair.get(1)) {
            (Some(limit), Some(value)) => Ok((limit, limit.parse(value)?)),
            _ => Err(format!("'{}' is not a limit of this node; {}", pair.join(" "), expected())),
        };
        if pairs.is_empty() { Err(expected()) } else { pairs.chunks(2).map(pair).collect() }
    }

    /// Parses a value of this limit, or `none`.
    pub fn parse(self, text: &str) -> Result<u64, String> {
        let (value, example) = match LIMITS[self as usize].2 {
            _ if text == "none" => return Ok(0),
            Unit::Size => (words::bytes(text), "a size such as 500MB or 2GiB"),
            Unit::Speed => (words::bytes(text.strip_suffix("/s").unwrap_or(text)), "a speed such as 50MB/s"),
            Unit::Time => (
                words::span(text).ok().filter(|&span| span <= MAX_TIME).map(|span| span.0),
                "a time from 1us to 1h",
            ),
            Unit::Count => {
                (text.parse().ok().filter(|&n| n <= u64::from(MAX_LOG_DIRS)), "a number from 1 to 8")
            }
        };
        value
            .filter(|&value| value > 0)
            .ok_or_else(|| format!("{} '{text}': expected {example}, or 'none'", self.name()))
    }

    /// Formats a value for [`Limit::parse`].
    pub fn show(self, value: u64) -> String {
        match LIMITS[self as usize].2 {
            _ if value == 0 => String::from("none"),
            Unit::Size => words::show_bytes(value),
            Unit::Speed => words::show_bytes(value) + "/s",
            Unit::Time => show_span(Span(value)),
            Unit::Count => format!("{value}"),
        }
    }
}

/// The limits and the own settings of the nodes that have any.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct NodeConfigs {
    limits: ShortMap<NodeId, [u64; LIMITS.len()]>,
    settings: Vec<(NodeId, Text, Text)>,
}

impl NodeConfigs {
    /// Whether any node has had a limit.
    pub(crate) fn has_limits(&self) -> bool {
        !self.limits.is_empty()
    }

    /// The value of a node's limit, if it is set.
    pub fn limit(&self, node: NodeId, limit: Limit) -> Option<u64> {
        self.limits.get(&node).map(|all| all[limit as usize]).filter(|&value| value > 0)
    }

    /// The limits that are set for this node.
    pub fn limits_of(&self, node: NodeId) -> impl Iterator<Item = (Limit, u64)> + '_ {
        Limit::all().filter_map(move |limit| Some((limit, self.limit(node, limit)?)))
    }

    /// Sets a limit; 0 lifts it.
    pub fn set_limit(&mut self, node: NodeId, limit: Limit, value: u64) {
        self.limits.entry(node).or_default()[limit as usize] = value;
    }

    /// The keys and values that are set for this node alone.
    pub fn settings_of(&self, node: NodeId) -> impl Iterator<Item = (Text, Text)> + '_ {
        self.settings.iter().filter(move |own| own.0 == node).map(|own| (own.1, own.2))
    }

    /// The value of a key that is set for this node alone.
    pub fn setting(&self, node: NodeId, key: &str) -> Option<Text> {
        self.settings_of(node).find(|own| own.0.as_str() == key).map(|own| own.1)
    }

    /// The partitions that this broker throttles as a leader and as a follower; `None` means all of them.
    pub fn throttled_partitions(&self, broker: NodeId) -> [Option<ThrottledPartitions>; 2] {
        ThrottledPartitions::KEYS.map(|key| ThrottledPartitions::parse(self.setting(broker, key)?))
    }

    /// The other clients that have the same `client.id` as this one.
    pub(super) fn namesakes(&self, client: NodeId) -> impl Iterator<Item = NodeId> + '_ {
        let id = self.setting(client, CLIENT_ID);
        let same = self.settings.iter().filter(move |own| Some(own.2) == id && own.1.as_str() == CLIENT_ID);
        same.map(|own| own.0).filter(move |&other| other != client)
    }

    /// Sets a key for this node alone. The value `-` restores the cluster's.
    pub fn set(&mut self, node: NodeId, key: Text, value: Text) {
        self.settings.retain(|own| (own.0, own.1) != (node, key));
        if value.as_str() != "-" {
            let at = self.settings.partition_point(|own| own.0 <= node);
            self.settings.insert(at, (node, key, value));
        }
    }

    /// The cluster's settings with this node's own. Values that [`parse_setting`] rejects are skipped.
    pub fn applied(&self, node: NodeId, mut settings: Settings) -> Settings {
        for (key, value) in self.settings_of(node).filter(|(key, _)| is_per_node(node.kind(), key.as_str())) {
            let _ = settings.set(key.as_str(), value.as_str());
        }
        settings
    }

    /// The nodes that have limits or settings. A node may appear more than once.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.limits.keys().copied().chain(self.settings.iter().map(|own| own.0))
    }

    /// The `limit` and `set` lines that describe these configs.
    pub fn lines(&self) -> String {
        let limits = self.limits.keys().filter_map(|&node| {
            let pairs =
                self.limits_of(node).map(|(limit, value)| format!(" {} {}", limit.name(), limit.show(value)));
            Some(pairs.collect::<String>())
                .filter(|pairs| !pairs.is_empty())
                .map(|pairs| format!("limit {node}{pairs}\n"))
        });
        limits
            .chain(self.settings.iter().map(|(node, key, value)| format!("set {node} {key} {value}\n")))
            .collect()
    }
}

fn is_per_node(kind: NodeKind, key: &str) -> bool {
    match kind {
        NodeKind::Broker => DYNAMIC_BROKER_KEYS.contains(&key),
        NodeKind::Producer | NodeKind::Consumer => {
            key != "acks" && find(key).is_some_and(|definition| definition.scope == Scope::Client)
        }
        NodeKind::Controller | NodeKind::ZooKeeper => false,
    }
}

/// Checks a key and a value for one node of this kind.
pub fn parse_setting(kind: NodeKind, key: &str, value: &str) -> Result<(Text, Text), String> {
    match kind {
        NodeKind::Broker if ThrottledPartitions::KEYS.contains(&key) => {
            if value != "-" && ThrottledPartitions::parse(words::short(value)?).is_none() {
                return Err(format!(
                    "{key} '{value}': expected 'none' or a list such as orders:0,2,archive:*"
                ));
            }
        }
        NodeKind::Producer | NodeKind::Consumer if key == CLIENT_ID => {}
        _ if !is_per_node(kind, key) => {
            return Err(format!(
                "'{key}' cannot be set for this node alone; a broker accepts {}, and a client accepts its own \
                 settings except acks, such as linger.ms or max.poll.records",
                [DYNAMIC_BROKER_KEYS.as_slice(), &ThrottledPartitions::KEYS].concat().join(", ")
            ));
        }
        _ if value == "-" => {}
        _ => Settings::default().set(key, value).map_err(|error| format!("{error}"))?,
    }
    Ok((words::short(key)?, words::short(value)?))
}
