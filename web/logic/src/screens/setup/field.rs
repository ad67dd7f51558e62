//! The form's text fields and choices.

use super::presets::SiteLayout;
use kraftscope_core::config::{self, Acks, CleanupPolicy};
use kraftscope_core::time::Span;
use kraftscope_core::world::net::Latency;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A key of the table of settings. Serde would try to borrow a plain `&str` from its input.
type SettingKey = &'static str;

/// A field whose text has to be parsed. Topics and producers are identified by their index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Field {
    /// The seed of the run.
    Seed,
    /// The number of brokers, or their ids.
    Brokers,
    /// The number of voting controllers.
    Controllers,
    /// The number of controllers that can be added later.
    SpareControllers,
    /// The number of ZooKeeper servers.
    ZooKeepers,
    /// The number of producers.
    Producers,
    /// The number of consumers.
    Consumers,
    /// The consumers' group, or empty for none.
    Group,
    /// A field of one topic.
    Topic(usize, TopicField),
    /// The milliseconds between a producer's records.
    Interval(usize),
    /// The setting with this Kafka key.
    Setting(#[serde(deserialize_with = "read_key")] SettingKey),
}

/// A text field that each topic has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TopicField {
    /// The topic's name.
    Name,
    /// The number of partitions.
    Partitions,
    /// The replication factor.
    Replicas,
    /// `min.insync.replicas`.
    MinIsr,
}

/// A value chosen from a list or with a button. Topics and producers are identified by their index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Choice {
    /// The number of racks.
    Racks(usize),
    /// The sites that the cluster is stretched over.
    Sites(SiteLayout),
    /// Whether topics use tiered storage.
    Tiers(bool),
    /// Whether brokers and controllers share their processes.
    Combined(bool),
    /// Whether production settings replace the teaching defaults.
    Production(bool),
    /// How long a process takes to start.
    StartTime(Span),
    /// The latency of the network.
    Latency(#[serde(serialize_with = "write_latency", deserialize_with = "read_latency")] Latency),
    /// A topic's `unclean.leader.election.enable`.
    Unclean(usize, bool),
    /// A topic's `cleanup.policy`.
    Cleanup(usize, CleanupPolicy),
    /// A producer's `acks`.
    Acks(usize, Acks),
    /// A producer's records per transaction, if it uses transactions. With 0, the user commits.
    Transactions(usize, Option<u32>),
    /// Let Kafka place the replicas by rack.
    PlaceByRack,
    /// Remove the student's own rule.
    RemoveRule,
}

impl Field {
    /// The `inputmode` of the field's input. A setting can be a word or a negative number.
    pub const fn input_mode(self) -> &'static str {
        match self {
            Field::Group | Field::Topic(_, TopicField::Name) | Field::Setting(_) => "text",
            Field::Seed
            | Field::Brokers
            | Field::Controllers
            | Field::SpareControllers
            | Field::ZooKeepers
            | Field::Producers
            | Field::Consumers
            | Field::Topic(_, TopicField::Partitions | TopicField::Replicas | TopicField::MinIsr)
            | Field::Interval(_) => "numeric",
        }
    }

    /// The `data-testid` of the field's input.
    pub fn test_id(self) -> String {
        let name: &str = match self {
            Field::Seed => "seed",
            Field::Brokers => "brokers",
            Field::Controllers => "controllers",
            Field::SpareControllers => "spare",
            Field::ZooKeepers => "zookeepers",
            Field::Producers => "producers",
            Field::Consumers => "consumers",
            Field::Group => "group",
            Field::Topic(index, TopicField::Name) => &format!("topic-{index}-name"),
            Field::Topic(index, TopicField::Partitions) => &format!("topic-{index}-partitions"),
            Field::Topic(index, TopicField::Replicas) => &format!("topic-{index}-replicas"),
            Field::Topic(index, TopicField::MinIsr) => &format!("topic-{index}-min"),
            Field::Interval(index) => &format!("producer-{index}-interval"),
            Field::Setting(key) => &format!("set-{}", key.replace('.', "-")),
        };
        format!("field-{name}")
    }
}

fn read_key<'de, D: Deserializer<'de>>(input: D) -> Result<SettingKey, D::Error> {
    let key = String::deserialize(input)?;
    let setting = config::settings().iter().find(|setting| setting.key == key);
    setting.map(|setting| setting.key).ok_or_else(|| D::Error::custom("unknown setting"))
}

fn write_latency<S: Serializer>(latency: &Latency, output: S) -> Result<S::Ok, S::Error> {
    output.serialize_str(latency.name())
}

fn read_latency<'de, D: Deserializer<'de>>(input: D) -> Result<Latency, D::Error> {
    let name = String::deserialize(input)?;
    let latency = Latency::ALL.into_iter().find(|latency| latency.name() == name);
    latency.ok_or_else(|| D::Error::custom("unknown latency"))
}
