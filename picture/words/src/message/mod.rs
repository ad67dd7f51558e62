//! The contents of a message: each field with its name in Kafka, its value and its meaning.
//!
//! Source: the schemas in Kafka's `clients/src/main/resources/common/message`, in their latest version, and the header
//! of a record batch. The meanings are `touch.field.NAME` in the language files.
//!
//! Left out: fields that only address the message or limit its size.

mod control;
mod data;
mod group;
mod quorum;
mod value;
mod zookeeper;

use crate::words::Words;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::sequence::ProducerIdAndEpoch;
use kraftscope_core::wire::{Api, ErrorCode, Message};
use value::Value;

/// The fields about one partition, or those of the message as a whole.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// `None` for the message as a whole.
    pub partition: Option<TopicPartition>,
    /// The fields, the most instructive first.
    pub fields: Vec<Field>,
}

/// One field of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// Its name in the protocol.
    pub name: &'static str,
    /// Its value. A missing number is -1, as on the wire.
    pub value: String,
    /// What the sender means by it.
    pub meaning: String,
}

/// `Fetch request`.
pub fn title(words: &Words<'_>, api: &str, is_request: bool) -> String {
    let key = match Api::from_name(api) {
        Some(Api::Disconnect) => "touch.reset",
        Some(Api::ZkWatch) => "touch.watch",
        _ if is_request => "touch.request",
        _ => "touch.response",
    };
    let name = if api == Api::ZkRequest.name() { "ZooKeeper" } else { api };
    words.tell(key, &[("api", name.replace("zk ", "ZooKeeper ").replace("zab ", "Zab "))])
}

/// What an API is for.
pub fn purpose(words: &Words<'_>, api: &str) -> String {
    words.tell(&format!("api.{api}"), &[])
}

/// The fields of a message. No section is empty.
pub fn sections(words: &Words<'_>, message: &Message) -> Vec<Section> {
    let mut table = Table { words, sections: vec![Section { partition: None, fields: Vec::new() }] };
    match message {
        Message::Group(message) => table.group(message),
        Message::Transaction(message) => table.transaction(message),
        Message::Control(message) => table.control(message),
        Message::ZooKeeper(message) => table.zookeeper(message),
        Message::PartitionRaft(message) => table.partition_raft(message),
        // Each of these ignores the messages of the others.
        _ => {
            table.election(message);
            table.metadata_log(message);
            table.lifecycle(message);
            table.alter_partition(message);
            table.produce(message);
            table.fetch(message);
            table.lookup(message);
        }
    }
    table.sections.retain(|section| !section.fields.is_empty());
    table.sections
}

/// Collects the fields of a message.
struct Table<'a> {
    words: &'a Words<'a>,
    sections: Vec<Section>,
}

impl Table<'_> {
    fn add(&mut self, name: &'static str, meaning_key: &str, value: &dyn Value) {
        let meaning = self.words.tell(&format!("touch.field.{meaning_key}"), &[]);
        if let Some(section) = self.sections.last_mut() {
            section.fields.push(Field { name, value: value.show(self.words), meaning });
        }
    }

    /// Starts the section of a partition.
    fn partition(&mut self, partition: TopicPartition) {
        self.sections.push(Section { partition: Some(partition), fields: Vec::new() });
    }

    fn error(&mut self, error: ErrorCode) {
        self.add("ErrorCode", if error.is_none() { "no-error" } else { "error" }, &error.name());
    }

    fn partition_errors(&mut self, errors: &[(TopicPartition, ErrorCode)]) {
        for &(partition, error) in errors {
            self.partition(partition);
            self.error(error);
        }
    }

    fn producer(&mut self, producer: ProducerIdAndEpoch) {
        self.add("ProducerId", "producer-id", &producer.producer_id);
        self.add("ProducerEpoch", "producer-epoch", &producer.epoch);
    }
}
