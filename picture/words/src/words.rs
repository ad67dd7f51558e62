//! Formats Kafka's values as text: nodes, node lists, durations and reasons.

use crate::keys::Key;
use crate::{Lang, has, t, tr};
use kraftscope_core::config::Acks;
use kraftscope_core::id::{
    BrokerEpoch, DirectoryId, LeaderEpoch, NodeId, NodeKind, NodeList, Offset, PartitionEpoch, Text, TopicId,
    TopicPartition,
};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::{ChangeReason, HaltReason, LeaderChoice, ResignReason, VoteRefusal};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::sequence::{ProducerEpoch, ProducerId, Sequence};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::show_path;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::words::Names;
use kraftscope_core::znode::{EventType, Path, SessionId, ZooKeeperError};

/// The formatting context: the language, the mode and the run's topic names.
#[derive(Clone, Copy, Debug)]
pub struct Words<'a> {
    /// The output language.
    pub lang: Lang,
    /// The simulated mode, since some explanations differ by mode.
    pub mode: Mode,
    /// Topic names by id.
    pub topics: &'a Names,
}

impl Words<'_> {
    /// The text under `key` with its placeholders filled in. A mode-specific key, such as `why.TopicCreated.zookeeper`,
    /// takes precedence.
    pub fn tell(&self, key: &str, args: &[(&str, String)]) -> String {
        let own = format!("{key}.{}", self.mode.name());
        t(self.lang, if has(self.lang, &own) { &own } else { key }, args)
    }

    /// `orders`; `topic 3` when the name is not known.
    pub fn topic(&self, topic: TopicId) -> String {
        let name = self.topics.0.get(usize::from(topic.0)).map(Text::to_string);
        name.unwrap_or_else(|| t(self.lang, "word.topic", &[("id", topic.0.to_string())]))
    }

    /// `orders-0`.
    pub fn partition(&self, partition: TopicPartition) -> String {
        format!("{}-{}", self.topic(partition.topic), partition.partition)
    }

    /// The value of a simulated record. Those of the simulator and the lessons, such as `milk`, have translations.
    pub fn record(&self, value: Text) -> String {
        if self.lang == Lang::English {
            return value.to_string();
        }
        crate::template(self.lang, &["word.record.", value.as_str()].concat())
            .unwrap_or(value.as_str())
            .to_owned()
    }

    /// `broker 3`, `controller 1`.
    pub fn node(&self, node: NodeId) -> String {
        let key = match node.kind() {
            NodeKind::Broker => "word.broker",
            NodeKind::Controller => "word.controller",
            NodeKind::ZooKeeper => "word.zookeeper",
            NodeKind::Producer => "word.producer",
            NodeKind::Consumer => "word.consumer",
        };
        t(self.lang, key, &[("n", node.number().to_string())])
    }

    /// `250 µs`, `1.5 ms`, `31.2 s`, `5 min`.
    pub fn span(&self, span: Span) -> String {
        const HOUR: u64 = 3_600_000_000;
        const DAY: u64 = 24 * HOUR;
        match span.0 {
            0 => "0 s".to_owned(),
            1..1_000 => format!("{} µs", span.0),
            us if us >= 2 * DAY && us % DAY == 0 => format!("{} d", us / DAY),
            us if us >= 2 * HOUR && us % HOUR == 0 => format!("{} h", us / HOUR),
            us if us >= 120_000_000 && us % 60_000_000 == 0 => format!("{} min", us / 60_000_000),
            _ => span.to_string(),
        }
    }

    /// An age in its largest whole unit, rounded down: `40 s`, `5 min`, `30 d`.
    pub fn age(&self, age: Span) -> String {
        let secs = age.0 / 1_000_000;
        let unit = [86_400, 3600, 60].into_iter().find(|unit| secs >= 2 * unit).unwrap_or(1);
        self.span(Span::secs(secs / unit * unit))
    }

    /// A size in decimal units: `99 B`, `300 kB`, `1.2 MB`.
    pub fn bytes(&self, bytes: u64) -> String {
        let units = [(1_000_000_000_000, "TB"), (1_000_000_000, "GB"), (1_000_000, "MB"), (1000, "kB")];
        let (unit, name) = units.into_iter().find(|(unit, _)| bytes >= *unit).unwrap_or((1, "B"));
        match (bytes / unit, bytes % unit * 10 / unit) {
            (whole @ ..10, tenths @ 1..) => format!("{whole}.{tenths} {name}"),
            (whole, _) => format!("{whole} {name}"),
        }
    }

    /// `1, 2, 3`, or the word for an empty list.
    pub fn nodes(&self, nodes: &NodeList) -> String {
        if nodes.is_empty() {
            return tr(self.lang, "word.nobody");
        }
        let numbers: Vec<String> = nodes.iter().map(|node| node.number().to_string()).collect();
        numbers.join(", ")
    }

    /// `12.140 s`.
    pub fn time(&self, time: Time) -> String {
        time.to_string()
    }
}

/// A value that can be formatted as localized text.
pub trait Word {
    /// The key of the text for a missing value.
    const NONE: &str = "word.nobody";

    /// Formats the value for display.
    fn word(&self, words: &Words<'_>) -> String;
}

macro_rules! plain {
    ($($type:ty),*) => {
        $(impl Word for $type {
            const NONE: &str = "word.unknown";

            fn word(&self, _: &Words<'_>) -> String {
                self.to_string()
            }
        })*
    };
}

plain!(u8, u16, u32, u64, Offset, LeaderEpoch, PartitionEpoch, BrokerEpoch, Text);
plain!(ProducerId, ProducerEpoch, Sequence, SessionId);

macro_rules! by_key {
    ($($type:ty: $prefix:literal),* $(,)?) => {
        $(impl Word for $type {
            fn word(&self, words: &Words<'_>) -> String {
                tr(words.lang, &format!(concat!($prefix, ".{}"), self.key()))
            }
        })*
    };
}

by_key!(
    VoteRefusal: "reason.vote",
    HaltReason: "reason.halt",
    TopicConfig: "word.config",
    ResignReason: "reason.resign",
    ChangeReason: "reason.change",
    LeaderChoice: "reason.choice",
    Acks: "word.acks",
    EventType: "word.event",
    ZooKeeperError: "word.zookeeper",
);

/// The disk's number on its machine, starting at 1.
impl Word for DirectoryId {
    fn word(&self, _: &Words<'_>) -> String {
        self.number().to_string()
    }
}

/// A boolean selects a form: `{pre_vote|if false|if true}`.
impl Word for bool {
    fn word(&self, _: &Words<'_>) -> String {
        if *self { "2".to_owned() } else { "1".to_owned() }
    }
}

/// As an administrator would type it.
impl Word for Path {
    fn word(&self, words: &Words<'_>) -> String {
        show_path(*self, words.topics)
    }
}

impl Word for NodeId {
    fn word(&self, words: &Words<'_>) -> String {
        words.node(*self)
    }
}

impl Word for NodeList {
    fn word(&self, words: &Words<'_>) -> String {
        words.nodes(self)
    }
}

impl Word for TopicId {
    fn word(&self, words: &Words<'_>) -> String {
        words.topic(*self)
    }
}

impl Word for TopicPartition {
    fn word(&self, words: &Words<'_>) -> String {
        words.partition(*self)
    }
}

impl Word for Span {
    fn word(&self, words: &Words<'_>) -> String {
        words.span(*self)
    }
}

impl Word for ErrorCode {
    fn word(&self, _: &Words<'_>) -> String {
        self.name().to_owned()
    }
}

impl<T: Word> Word for Option<T> {
    fn word(&self, words: &Words<'_>) -> String {
        self.as_ref().map_or_else(|| tr(words.lang, T::NONE), |value| value.word(words))
    }
}

impl Words<'_> {
    /// Whether a text begins with a partition's name, which is never capitalised.
    pub(crate) fn starts_with_partition(&self, text: &str) -> bool {
        let mut rests = self.topics.0.iter().filter_map(|name| text.strip_prefix(name.as_str()));
        rests.any(|rest| rest.starts_with('-'))
    }

    /// `a`, `a and b`, `a, b and c`.
    pub fn join(&self, items: &[String]) -> String {
        match items {
            [] => String::new(),
            [only] => only.clone(),
            [rest @ .., last] => t(
                self.lang,
                "word.and",
                &[("a", rest.join(&tr(self.lang, "word.comma"))), ("b", last.clone())],
            ),
        }
    }

    /// `broker 2`, `brokers 2 and 3`, `broker 1 and controller 2`.
    pub fn list(&self, nodes: &[NodeId]) -> String {
        let of_kind = |kind: &[NodeId]| {
            let key = match kind[0].kind() {
                _ if kind.len() == 1 => return self.node(kind[0]),
                NodeKind::Broker => "word.brokers",
                NodeKind::Controller => "word.controllers",
                NodeKind::ZooKeeper => "word.zookeepers",
                NodeKind::Producer => "word.producers",
                NodeKind::Consumer => "word.consumers",
            };
            let numbers: Vec<String> = kind.iter().map(|node| node.number().to_string()).collect();
            t(self.lang, key, &[("list", self.join(&numbers))])
        };
        self.join(&nodes.chunk_by(|a, b| a.kind() == b.kind()).map(of_kind).collect::<Vec<_>>())
    }

    /// `offset 5` or `offsets 5–7`, for the range from `from` up to but not including `to`.
    pub fn offsets(&self, from: Offset, to: Offset) -> String {
        let args = [("first", from.to_string()), ("last", to.0.saturating_sub(1).to_string())];
        t(self.lang, if to.0 > from.0.saturating_add(1) { "word.offsets" } else { "word.offset" }, &args)
    }
}
