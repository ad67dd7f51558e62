//! `component: partitioner`: how a producer's accumulator chooses the partition for a record.

use super::quorum_transcript::MAX_APPEND_RECORDS;
use super::{Component, Part, setup};
use crate::command::{Command, Verb, at_most, broker, list, number, or_none, small};
use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::client::accumulator::{ProducerRecord, RecordAccumulator};
use kraftscope_protocol::client::metadata::Metadata;
use kraftscope_protocol::client::partitioner::LoadStats;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, Text, TopicId, TopicPartition};
use kraftscope_protocol::node::Out;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::{MetadataResponse, PartitionMetadata};
use kraftscope_simulator::world::words;

pub(super) const COMPONENT: Component = Component {
    name: "partitioner",
    about: "which partition a record goes to (KafkaProducer.partition, BuiltInPartitioner)",
    verbs: &[
        setup::RELEASE,
        setup::SET,
        setup::SWITCH,
        Verb {
            usage: "topic leaders=LIST [seed=N]",
            about: "Creates a topic with empty queues; each entry is the leader of one partition, or `-1` for none.",
        },
        Verb {
            usage: "send [N] [key=KEY] [partition=N]",
            about: "The application sends this many records; prints the partition of each.",
        },
        Verb { usage: "drain BROKER", about: "The sender drains the batches queued for this broker." },
        Verb { usage: "queues", about: "Prints how many batches are queued for each partition." },
        Verb {
            usage: "weights LENGTH... [of=N]",
            about: "Prints the cumulative weights for queues of these lengths (-1: no leader), or nothing if all \
                partitions are equal.",
        },
        Verb {
            usage: "weighed NUMBER...",
            about: "Prints the partition whose weight range contains each number.",
        },
    ],
    new: || Box::new(PartitionerPart { settings: Settings::default(), producer: None, load: None }),
};

const TOPIC: TopicId = TopicId(0);

#[derive(Debug)]
struct PartitionerPart {
    settings: Settings,
    producer: Option<Producer>,
    load: Option<LoadStats>,
}

#[derive(Debug)]
struct Producer {
    metadata: Metadata,
    accumulator: RecordAccumulator,
    out: Out,
    partitions: u16,
}

impl Part for PartitionerPart {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        if setup::run(&mut self.settings, command)? {
            return Ok(String::new());
        }
        match command.verb {
            "topic" => {
                self.producer = Some(topic(&self.settings, command)?);
                return Ok(String::new());
            }
            "weights" => return self.weights(command),
            "weighed" => return self.weighed(command),
            _ => {}
        }
        let missing = || String::from("there is no topic yet: run 'topic leaders=…' first");
        let producer = self.producer.as_mut().ok_or_else(missing)?;
        match command.verb {
            "send" => send(producer, &self.settings, command),
            "drain" => {
                let node = command.read(0, broker)?;
                producer.accumulator.drain_up_to(
                    (node, u32::MAX),
                    &producer.metadata,
                    &BTreeSet::new(),
                    None,
                    Time::ZERO,
                );
                Ok(String::new())
            }
            _ => Ok(queues(producer)),
        }
    }
}

impl PartitionerPart {
    fn weights(&mut self, command: &Command<'_>) -> Result<String, String> {
        let mut queues = Vec::new();
        for (partition, text) in command.positional().iter().enumerate() {
            if let Some(length) = or_none(at_most(MAX_APPEND_RECORDS))(text)? {
                queues.push((partition as u16, length as u32));
            }
        }
        let all = command.or("of", command.positional().len() as u32, small)?;
        self.load = LoadStats::of(queues.into_iter(), all);
        Ok(self.load.as_ref().map_or(String::from("all alike"), |load| {
            format!("partitions={:?} cumulative={:?}", load.partitions, load.cumulative)
        }))
    }

    fn weighed(&self, command: &Command<'_>) -> Result<String, String> {
        let load = self.load.as_ref().ok_or("there are no weights: run 'weights …' first")?;
        let at = |text: &&str| {
            let number = small(text)?;
            Ok(load.partition_at(number).map_or(String::from("none"), |partition| partition.to_string()))
        };
        let found: Result<Vec<String>, String> = command.positional().iter().map(at).collect();
        Ok(found?.join(" "))
    }
}

fn topic(settings: &Settings, command: &Command<'_>) -> Result<Producer, String> {
    let leaders = command.need("leaders", list(or_none(broker)))?;
    if leaders.is_empty() || leaders.len() > 200 {
        return Err(String::from("leaders: expected 1 to 200 entries"));
    }
    let brokers: NodeList = leaders.iter().flatten().fold(NodeList::EMPTY, |list, &id| {
        if list.len() < kraftscope_protocol::id::NODE_LIST_CAPACITY { list.with(id) } else { list }
    });
    let mut metadata = Metadata::new(brokers, Vec::new());
    let partitions = leaders.iter().zip(0..).map(|(&leader, partition)| PartitionMetadata {
        partition: TopicPartition { topic: TOPIC, partition },
        leader,
        leader_epoch: Some(LeaderEpoch(0)),
    });
    let response = MetadataResponse {
        brokers: brokers.into(),
        topics: alloc::vec![(TOPIC, Text::new("t").expect("a short text"))],
        partitions: partitions.collect(),
    };
    let mut out = Out::new(command.or("seed", 1, number)?);
    metadata.update(&response, settings, Time::ZERO, &mut out);
    Ok(Producer {
        metadata,
        accumulator: RecordAccumulator::default(),
        out,
        partitions: leaders.len() as u16,
    })
}

fn send(producer: &mut Producer, settings: &Settings, command: &Command<'_>) -> Result<String, String> {
    let count = command.at(0).map_or(Ok(1), at_most(MAX_APPEND_RECORDS))?;
    let key = command.or("key", Text::default(), words::short)?;
    let partition = command.maybe("partition", at_most(u64::from(producer.partitions) - 1))?;
    let mut went = Vec::new();
    for value in 0..count {
        let record = Record::new(key, NodeId::producer(1), value as u32);
        let what = ProducerRecord { topic: TOPIC, partition: partition.map(|n| n as u16), record };
        let (place, _) = producer.accumulator.try_append(
            (what, 0),
            &producer.metadata,
            settings,
            Time::ZERO,
            &mut producer.out,
        );
        went.push(place.partition.to_string());
    }
    Ok(went.join(" "))
}

fn queues(producer: &Producer) -> String {
    let length = |partition| {
        let id = TopicPartition { topic: TOPIC, partition };
        producer.accumulator.queues.get(&id).map_or(0, |queue| queue.len())
    };
    let lengths: Vec<String> =
        (0..producer.partitions).map(|partition| length(partition).to_string()).collect();
    lengths.join(" ")
}
