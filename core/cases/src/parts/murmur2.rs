//! `component: murmur2`: key hashing and the resulting partition.

use super::{Component, Part};
use crate::command::{Command, Verb};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use kraftscope_protocol::client::murmur2::{murmur2, partition_for_key};
use kraftscope_simulator::world::words;

pub(super) const COMPONENT: Component = Component {
    name: "murmur2",
    about: "key hashing (Utils.murmur2) and the partition of a keyed record",
    verbs: &[
        Verb { usage: "hash KEY...", about: "Prints each key's hash as a signed Java int." },
        Verb {
            usage: "partition KEY... of=N",
            about: "Prints each key's partition for the given partition count (BuiltInPartitioner.partitionForKey).",
        },
    ],
    new: || Box::new(Murmur2),
};

#[derive(Debug)]
struct Murmur2;

impl Part for Murmur2 {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        let mut lines = String::new();
        for key in command.positional() {
            let value = match command.verb {
                "hash" => i64::from(murmur2(key.as_bytes())),
                _ => i64::from(partition_for_key(key.as_bytes(), command.need("of", words::number)?)),
            };
            lines.push_str(&format!("\"{key}\" {value}\n"));
        }
        Ok(lines)
    }
}
