//! Node ids and node kinds.

use alloc::format;
use alloc::string::String;
use core::fmt;
use serde::{Deserialize, Serialize};

/// Identifies a process in the simulated cluster. The id's range determines the kind of node. The first nodes of each
/// kind have small ids, which keeps tables indexed by node short. Further nodes, and brokers with a `node.id` of 100 or
/// more, use separate ranges.
///
/// | | first | further |
/// |---|---|---|
/// | brokers | 0–99 | 10100–39999 |
/// | controllers | 101–139 | 40040–49999 |
/// | ZooKeeper servers | 141–159 | |
/// | producers | 161–199 | 50040–54999 |
/// | consumers | 201–249 | 55050–59999 |
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct NodeId(pub u16);

/// The kind of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum NodeKind {
    /// A data broker (`process.roles=broker`).
    Broker,
    /// A dedicated controller (`process.roles=controller`).
    Controller,
    /// A server in the ZooKeeper ensemble.
    ZooKeeper,
    /// A producer client.
    Producer,
    /// A consumer client.
    Consumer,
}

/// The id ranges of one node kind: the base and size of the low range, and the base of the high range.
struct Range {
    first: u16,
    few: u16,
    further: u16,
    max: u16,
}

impl Range {
    const fn id(&self, number: u16) -> NodeId {
        NodeId(if number <= self.few { self.first + number } else { self.further + number })
    }

    const fn number(&self, id: NodeId) -> u16 {
        if id.0 >= HIGH_RANGE_START { id.0 - self.further } else { id.0 - self.first }
    }
}

/// The start of the high ranges.
const HIGH_RANGE_START: u16 = 10_000;

impl NodeKind {
    const fn range(self) -> Range {
        match self {
            NodeKind::Broker => Range { first: 0, few: 99, further: HIGH_RANGE_START, max: 29_999 },
            NodeKind::Controller => Range { first: 100, few: 39, further: 40_000, max: 9_999 },
            NodeKind::ZooKeeper => Range { first: 140, few: 19, further: 140, max: 19 },
            NodeKind::Producer => Range { first: 160, few: 39, further: 50_000, max: 4_999 },
            NodeKind::Consumer => Range { first: 200, few: 49, further: 55_000, max: 4_999 },
        }
    }
}

impl NodeId {
    /// The broker with this `node.id`.
    pub const fn broker(n: u16) -> NodeId {
        NodeKind::Broker.range().id(n)
    }

    /// Controller number `n`, starting at 1.
    pub const fn controller(n: u16) -> NodeId {
        NodeKind::Controller.range().id(n)
    }

    /// ZooKeeper server number `n`, starting at 1.
    pub const fn zookeeper(n: u16) -> NodeId {
        NodeKind::ZooKeeper.range().id(n)
    }

    /// Producer number `n`, starting at 1.
    pub const fn producer(n: u16) -> NodeId {
        NodeKind::Producer.range().id(n)
    }

    /// Consumer number `n`, starting at 1.
    pub const fn consumer(n: u16) -> NodeId {
        NodeKind::Consumer.range().id(n)
    }

    /// Whether this is a producer or a consumer. Every other node is a server.
    pub const fn is_client(self) -> bool {
        matches!(self.kind(), NodeKind::Producer | NodeKind::Consumer)
    }

    /// What kind of process this is.
    pub const fn kind(self) -> NodeKind {
        match self.0 {
            0..=99 | HIGH_RANGE_START..=39_999 => NodeKind::Broker,
            100..=139 | 40_000..=49_999 => NodeKind::Controller,
            140..=159 => NodeKind::ZooKeeper,
            160..=199 | 50_000..=54_999 => NodeKind::Producer,
            _ => NodeKind::Consumer,
        }
    }

    /// The node's number within its kind. For a broker this is its `node.id`; other kinds start at 1.
    pub const fn number(self) -> u16 {
        self.kind().range().number(self)
    }

    /// Parses `broker-1`, `b1`, `1`, `controller-2`, `c2`, `zookeeper-1`, `z1`, `producer-1`, `p1`, `consumer-1`, `u1`.
    pub fn parse(text: &str) -> Result<NodeId, String> {
        let digits = text.trim_start_matches(|c: char| !c.is_ascii_digit());
        let word = text[..text.len() - digits.len()].trim_end_matches('-');
        let wrong = || {
            format!(
                "'{text}' is not a node name; use a name such as broker-1, controller-1, producer-1 or consumer-1"
            )
        };
        let kind = match word {
            "" | "b" | "broker" => NodeKind::Broker,
            "c" | "controller" => NodeKind::Controller,
            "z" | "zookeeper" => NodeKind::ZooKeeper,
            "p" | "producer" => NodeKind::Producer,
            "u" | "consumer" => NodeKind::Consumer,
            _ => return Err(wrong()),
        };
        let range: Range = kind.range();
        let number: u32 = digits.parse().map_err(|_| wrong())?;
        let first = if kind == NodeKind::Broker { 0 } else { 1 };
        match u16::try_from(number) {
            Ok(number) if (first..=range.max).contains(&number) => Ok(range.id(number)),
            _ => Err(format!("'{text}': the number must be between {first} and {}", range.max)),
        }
    }
}

/// `broker-1`, `controller-2`, `producer-1`, `consumer-3`.
impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = match self.kind() {
            NodeKind::Broker => "broker",
            NodeKind::Controller => "controller",
            NodeKind::ZooKeeper => "zookeeper",
            NodeKind::Producer => "producer",
            NodeKind::Consumer => "consumer",
        };
        write!(f, "{word}-{}", self.number())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    #[test]
    fn every_node_number_round_trips() {
        type Make = fn(u16) -> NodeId;
        let kinds: [(&str, Make); 5] = [
            ("broker", NodeId::broker),
            ("controller", NodeId::controller),
            ("zookeeper", NodeId::zookeeper),
            ("producer", NodeId::producer),
            ("consumer", NodeId::consumer),
        ];
        for (word, node) in kinds {
            for number in [1, 19, 39, 40, 50, 99, 100, 1001, 4999, 29_999] {
                let name = format!("{word}-{number}");
                match NodeId::parse(&name) {
                    Ok(id) => assert_eq!((id, id.number(), id.to_string()), (node(number), number, name)),
                    Err(error) => assert!(error.contains("the number must be between"), "{error}"),
                }
            }
        }
        assert_eq!(NodeId::parse("broker-0"), Ok(NodeId::broker(0)));
        assert!(NodeId::parse("producer-0").is_err() && NodeId::parse("broker-70000").is_err());
    }

    #[test]
    fn brokers_are_ordered_by_number() {
        let ids = [0, 1, 99, 100, 1001, 29_999].map(NodeId::broker);
        assert!(ids.is_sorted() && ids.iter().all(|id| id.kind() == NodeKind::Broker));
    }
}
