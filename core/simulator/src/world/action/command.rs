//! Parses and prints node commands: `elect orders-0 unclean`, `min-isr orders 2`, `send orders key-1 5`.
//!
//! Printed commands parse back to the same value. Errors describe the expected syntax.

use super::request;
use crate::world::genesis::MAX_PARTITIONS;
use crate::world::words::{self, Names, show_span, span};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{
    DirectoryId, NODE_LIST_CAPACITY, NodeId, NodeList, Offset, ReplicaKey, Text, TopicId, TopicPartition,
};
use kraftscope_protocol::node::{Command, SendOptions, TransactionCommand};
use kraftscope_protocol::record::TopicConfig;

/// Parses a command for a client.
pub(super) fn client_command(verb: &str, rest: &[&str], names: &Names) -> Result<Command, String> {
    match (verb, rest) {
        ("tombstone", [topic, key]) => {
            let (topic, partition) = destination(topic, names)?;
            Ok(Command::SendTombstone { topic, partition, key: words::short(key)? })
        }
        ("send", [first @ .., option @ ("size" | "dated"), amount]) if first.len() > 1 => {
            with_option(client_command(verb, first, names)?, option, amount)
        }
        // `send orders size 3` sends three records with the key `size`.
        ("send", [_, option @ ("size" | "dated"), amount])
            if !amount.bytes().all(|digit| digit.is_ascii_digit()) =>
        {
            Err(format!(
                "'{option}' follows the key, which is '-' for none, as in 'send producer-1 orders - {option} {amount}'"
            ))
        }
        ("clock", [by]) => words::shift(by).map(Command::SetClockOffset),
        ("send", [topic, key, "value", value]) => {
            let (topic, partition) = destination(topic, names)?;
            let key = words::short(if *key == "-" { "" } else { key })?;
            Ok(Command::SendValue { topic, partition, key, value: words::short(value)? })
        }
        // `send orders value 3` sends three records with the key `value`.
        ("send", [_, _, "value", ..] | [_, "value", _])
            if rest.len() > 3 || rest[2].parse::<u64>().is_err() =>
        {
            Err(String::from(
                "a value must be a single word after the key, as in 'send producer-1 orders ada value tea'",
            ))
        }
        ("send", [topic, key, count]) => {
            let (topic, partition) = destination(topic, names)?;
            let key = if *key == "-" { words::short("")? } else { words::short(key)? };
            Ok(Command::Send { topic, partition, key, count: words::number(count)? })
        }
        ("send", [topic]) => client_command(verb, &[topic, "-", "1"], names),
        ("send", [topic, key]) => client_command(verb, &[topic, key, "1"], names),
        ("interval", [every]) => Ok(Command::SetRate { interval: span(every)? }),
        ("begin", []) => Ok(Command::Transaction(TransactionCommand::Begin)),
        ("commit", []) => Ok(Command::Transaction(TransactionCommand::Commit)),
        ("abort", []) => Ok(Command::Transaction(TransactionCommand::Abort)),
        ("acks", [acks]) => parse_acks(acks).map(Command::SetAcks),
        ("commit-offset", [partition, offset]) => {
            let offset = Offset(words::number::<u32>(offset)?.into());
            Ok(Command::CommitOffset { partition: names.partition(partition)?, offset })
        }
        ("commit-offset", _) => Err(String::from(
            "commit-offset needs a consumer, a partition and an offset, as in 'commit-offset consumer-1 orders-0 5'",
        )),
        ("list-offsets", [partition, which]) => Ok(Command::ListOffsets {
            partition: names.partition(partition)?,
            offset: words::offset_spec(which)?,
        }),
        _ => Err(format!(
            "invalid arguments for '{verb}'; an example of a client command is 'send producer-1 orders key-1 5'"
        )),
    }
}

/// Adds `size 20kB` or `dated +30m` to a send.
fn with_option(send: Command, option: &str, amount: &str) -> Result<Command, String> {
    let none = SendOptions::default();
    let (topic, partition, key, value, count, mut options) = match send {
        Command::Send { topic, partition, key, count } => (topic, partition, key, Text::EMPTY, count, none),
        Command::SendValue { topic, partition, key, value } => (topic, partition, key, value, 1, none),
        Command::SendWith { topic, partition, key, value, count, options } => {
            (topic, partition, key, value, count, options)
        }
        _ => return Err(format!("'{option}' applies only to a send")),
    };
    match option {
        "size" => options.size = Some(words::size(amount)?),
        _ => options.dated = words::shift(amount)?,
    }
    Ok(Command::SendWith { topic, partition, key, value, count, options })
}

/// Parses a topic (`orders`) or a partition (`orders-0`).
fn destination(text: &str, names: &Names) -> Result<(TopicId, Option<u16>), String> {
    match names.partition(text) {
        Ok(TopicPartition { topic, partition }) => Ok((topic, Some(partition))),
        Err(_) => Ok((names.topic(text)?, None)),
    }
}

/// Parses `0`, `1` or `all`.
pub fn parse_acks(text: &str) -> Result<Acks, String> {
    match text {
        "0" => Ok(Acks::Zero),
        "1" => Ok(Acks::One),
        "all" | "-1" => Ok(Acks::All),
        _ => Err(format!("acks '{text}': expected 0, 1 or all")),
    }
}

/// Formats the value for [`parse_acks`].
pub const fn show_acks(acks: Acks) -> &'static str {
    match acks {
        Acks::Zero => "0",
        Acks::One => "1",
        Acks::All => "all",
    }
}

/// The maximum number of metadata records that one line may append.
const MAX_APPEND_RECORDS: u32 = 10_000;

/// Parses a number with an upper limit, so that malicious input cannot exhaust memory.
fn at_most(text: &str, max: u32) -> Result<u32, String> {
    let number = words::number(text)?;
    if number <= max { Ok(number) } else { Err(format!("'{text}' is too large; use at most {max}")) }
}

/// Parses the arguments of `snapshot`.
pub(super) fn snapshot(rest: &[&str]) -> Result<Command, String> {
    match rest {
        [] => Ok(Command::Snapshot { clean: true }),
        ["keep-log"] => Ok(Command::Snapshot { clean: false }),
        _ => Err(format!("snapshot '{}': expected keep-log or no argument", rest.join(" "))),
    }
}

/// Parses `controller-4`, meaning its current disk, or `controller-4 disk 2`.
fn voter(node: &str, disk: &[&str]) -> Result<ReplicaKey, String> {
    let id = NodeId::parse(node)?;
    let directory = match disk {
        [] => DirectoryId(0),
        ["disk", number] => {
            let before = at_most(number, 1000)?.saturating_sub(1);
            (0..before).fold(DirectoryId::first_of(id), |directory, _| directory.of_replacement())
        }
        _ => {
            return Err(format!(
                "'{}': expected 'add-voter {node}' or 'add-voter {node} disk 2'",
                disk.join(" ")
            ));
        }
    };
    Ok(ReplicaKey { id, directory })
}

/// Parses a broker list such as `2,3,4`.
fn brokers(text: &str) -> Result<NodeList, String> {
    let ids: Result<Vec<NodeId>, String> = text.split(',').map(|id| NodeId::parse(id.trim())).collect();
    match ids? {
        ids if ids.len() <= NODE_LIST_CAPACITY as usize => Ok(NodeList::of(&ids)),
        ids => Err(format!("the list has {} brokers; the limit is {NODE_LIST_CAPACITY}", ids.len())),
    }
}

/// Formats a list for [`brokers`].
fn list(nodes: NodeList) -> String {
    let numbers: Vec<String> = nodes.iter().map(|id| id.number().to_string()).collect();
    numbers.join(",")
}

/// Parses the command after `call NODE`.
pub(super) fn command(line: &str, names: &Names) -> Result<Command, String> {
    let parts: Vec<&str> = line.split_whitespace().collect();
    let elect = |partition: &str, unclean| {
        names.partition(partition).map(|partition| Command::ElectLeader { partition, unclean })
    };
    let configure = |topic: &str, key, value| {
        names.topic(topic).map(|topic| Command::ConfigureTopic { topic, key, value })
    };
    match parts.as_slice() {
        ["fail-append", partition] => names.partition(partition).map(Command::FailAppend),
        ["delete-records", partition, offset] => Ok(Command::DeleteRecords {
            partition: names.partition(partition)?,
            offset: if *offset == "-1" { None } else { Some(Offset(words::number(offset)?)) },
        }),
        ["abort-transaction", partition, offset] => Ok(Command::AbortTransaction {
            partition: names.partition(partition)?,
            offset: Offset(words::number(offset)?),
        }),
        ["shutdown"] => Ok(Command::ShutDown),
        ["resign"] => Ok(Command::Resign),
        ["fail"] => Ok(Command::FailController),
        ["snapshot", rest @ ..] => snapshot(rest),
        ["append", count] => Ok(Command::Append(at_most(count, MAX_APPEND_RECORDS)?)),
        ["elect", partition] => elect(partition, false),
        ["elect", partition, "unclean"] => elect(partition, true),
        ["fence", node] => Ok(Command::FenceBroker(NodeId::parse(node)?)),
        ["expire-session", node] => Ok(Command::ExpireSession(NodeId::parse(node)?)),
        ["add-voter", node, disk @ ..] => voter(node, disk).map(Command::AddVoter),
        ["remove-voter", node] => Ok(Command::RemoveVoter(NodeId::parse(node)?)),
        ["reassign", partition, list] => {
            let partition = names.partition(partition)?;
            let target = Some(brokers(list)?);
            Ok(Command::Reassign { partition, target })
        }
        ["cancel-reassignment", partition] => {
            Ok(Command::Reassign { partition: names.partition(partition)?, target: None })
        }
        ["unregister", node] => Ok(Command::UnregisterBroker(NodeId::parse(node)?)),
        ["min-isr", topic, value] => {
            configure(topic, TopicConfig::MinInsyncReplicas, words::number::<u32>(value)?.into())
        }
        ["unclean", topic, state @ ("on" | "off")] => {
            configure(topic, TopicConfig::UncleanLeaderElectionEnable, u64::from(*state == "on"))
        }
        ["create-topic" | "delete-topic" | "add-partitions" | "config", ..] => of_topic(line, &parts, names),
        ["busy", long] => span(long).map(Command::Busy),
        ["client-id", name] => words::short(name).map(Command::SetClientId),
        ["delete-group", group] => Ok(Command::DeleteGroup(words::short(group)?)),
        ["reset-offsets", group, partition, offset] => Ok(Command::ResetOffsets {
            group: words::short(group)?,
            partition: names.partition(partition)?,
            offset: Offset(words::number(offset)?),
        }),
        [
            verb @ ("send" | "tombstone" | "interval" | "acks" | "begin" | "commit" | "abort"
            | "list-offsets" | "commit-offset" | "clock"),
            rest @ ..,
        ] => client_command(verb, rest, names),
        _ => Err(no_command(line)),
    }
}

fn no_command(line: &str) -> String {
    format!("'{line}' is not a command; examples: 'elect orders-0', 'min-isr orders 2'")
}

/// Parses a command that applies to a whole topic.
fn of_topic(line: &str, parts: &[&str], names: &Names) -> Result<Command, String> {
    match parts {
        ["create-topic", name, "on", replicas] => {
            Ok(Command::CreateTopicOn { name: words::short(name)?, replicas: brokers(replicas)? })
        }
        ["delete-topic", topic] => names.topic(topic).map(Command::DeleteTopic),
        ["add-partitions", topic, count, on @ ..] => Ok(Command::AddPartitions {
            topic: names.topic(topic)?,
            count: at_most(count, MAX_PARTITIONS)? as u16,
            replicas: match on {
                [] => None,
                ["on", replicas] => Some(brokers(replicas)?),
                _ => {
                    return Err(format!(
                        "'{line}': expected a form like 'add-partitions {topic} {count} on 1,2,3'"
                    ));
                }
            },
        }),
        ["config", topic, key, value] => {
            // These two are set with `min-isr` and `unclean`.
            let mut others =
                [TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable].into_iter();
            let removed = others.find(|other| *value == "-" && other.names().0 == *key);
            let setting = TopicConfig::of_log(key).or(removed).ok_or_else(|| {
                let known = TopicConfig::LOG_SETTINGS.map(|key| key.names().0);
                format!("{}; expected one of {}", words::unsupported_key(key), known.join(", "))
            })?;
            let value = match *value {
                "-" => TopicConfig::UNSET,
                value => words::log_setting(setting, value)?,
            };
            Ok(Command::ConfigureTopic { topic: names.topic(topic)?, key: setting, value })
        }
        ["create-topic", name, partitions, replicas, first @ ..] => Ok(Command::CreateTopic {
            name: words::short(name)?,
            partitions: at_most(partitions, MAX_PARTITIONS)? as u16,
            replication_factor: words::number(replicas)?,
            first_broker: first.first().map(|node| NodeId::parse(node)).transpose()?,
        }),
        _ => Err(no_command(line)),
    }
}

/// Formats a destination for [`destination`].
fn show_destination(topic: TopicId, partition: Option<u16>, names: &Names) -> String {
    match partition {
        Some(partition) => names.show(TopicPartition { topic, partition }),
        None => names.name(topic),
    }
}

fn show_setting(topic: &str, key: TopicConfig, value: u64) -> String {
    match key {
        TopicConfig::MinInsyncReplicas if !key.is_unset(value) => format!("min-isr {topic} {value}"),
        TopicConfig::UncleanLeaderElectionEnable if !key.is_unset(value) => {
            format!("unclean {topic} {}", if value == 0 { "off" } else { "on" })
        }
        _ => format!("config {topic} {} {}", key.names().0, key.show(value)),
    }
}

fn show_key(key: &Text) -> &str {
    if key.is_empty() { "-" } else { key.as_str() }
}

fn show_send(send: Command, names: &Names) -> String {
    match send {
        Command::SendTombstone { topic, partition, key } => {
            format!("tombstone {} {key}", show_destination(topic, partition, names))
        }
        Command::SendValue { topic, partition, key, value } => {
            format!("send {} {} value {value}", show_destination(topic, partition, names), show_key(&key))
        }
        Command::Send { topic, partition, key, count } => {
            format!("send {} {} {count}", show_destination(topic, partition, names), show_key(&key))
        }
        Command::SendWith { topic, partition, key, value, count, options } => {
            let plain = match value.is_empty() {
                true => Command::Send { topic, partition, key, count },
                false => Command::SendValue { topic, partition, key, value },
            };
            let size = options.size.map(|size| format!(" size {size}")).unwrap_or_default();
            let is_dated = options.dated != 0 || size.is_empty();
            let dated = is_dated.then(|| format!(" dated {}", words::show_shift(options.dated)));
            format!("{}{size}{}", show_send(plain, names), dated.unwrap_or_default())
        }
        _ => String::new(),
    }
}

const fn transaction_verb(call: TransactionCommand) -> &'static str {
    match call {
        TransactionCommand::Begin => "begin",
        TransactionCommand::Commit => "commit",
        TransactionCommand::Abort => "abort",
    }
}

/// Formats a command for [`command`].
pub(super) fn show_command(command: &Command, names: &Names) -> String {
    match *command {
        Command::ShutDown => String::from("shutdown"),
        Command::Resign => String::from("resign"),
        Command::FailController => String::from("fail"),
        Command::Snapshot { clean: true } => String::from("snapshot"),
        Command::Snapshot { clean: false } => String::from("snapshot keep-log"),
        Command::Append(count) => format!("append {count}"),
        Command::CreateTopic { name, partitions, replication_factor, first_broker } => {
            let first = first_broker.map(|node| format!(" {node}")).unwrap_or_default();
            format!("create-topic {name} {partitions} {replication_factor}{first}")
        }
        Command::ConfigureTopic { topic, key, value } => show_setting(&names.name(topic), key, value),
        Command::ElectLeader { partition, unclean } => {
            format!("elect {}{}", names.show(partition), if unclean { " unclean" } else { "" })
        }
        Command::FenceBroker(node) => format!("fence {node}"),
        Command::ExpireSession(node) => format!("expire-session {node}"),
        Command::AddVoter(ReplicaKey { id, directory: DirectoryId(0) }) => format!("add-voter {id}"),
        Command::AddVoter(ReplicaKey { id, directory }) => {
            format!("add-voter {id} disk {}", directory.number())
        }
        Command::RemoveVoter(node) => format!("remove-voter {node}"),
        Command::Reassign { partition, target: Some(target) } => {
            format!("reassign {} {}", names.show(partition), list(target))
        }
        Command::Reassign { partition, target: None } => {
            format!("cancel-reassignment {}", names.show(partition))
        }
        Command::UnregisterBroker(node) => format!("unregister {node}"),
        Command::AbortTransaction { partition, offset } => {
            format!("abort-transaction {} {offset}", names.show(partition))
        }
        Command::FailAppend(partition) => format!("fail-append {}", names.show(partition)),
        Command::DeleteRecords { partition, offset } => {
            let offset = offset.map_or_else(|| "-1".to_string(), |offset| offset.to_string());
            format!("delete-records {} {offset}", names.show(partition))
        }
        Command::Send { .. }
        | Command::SendValue { .. }
        | Command::SendWith { .. }
        | Command::SendTombstone { .. } => show_send(*command, names),
        Command::SetClockOffset(millis) => format!("clock {}", words::show_shift(millis)),
        Command::CreateTopicOn { name, replicas } => format!("create-topic {name} on {}", list(replicas)),
        Command::DeleteTopic(topic) => format!("delete-topic {}", names.name(topic)),
        Command::AddPartitions { topic, count, replicas } => {
            let on = replicas.map(|replicas| format!(" on {}", list(replicas))).unwrap_or_default();
            format!("add-partitions {} {count}{on}", names.name(topic))
        }
        Command::ListOffsets { partition, offset } => {
            format!("list-offsets {} {}", names.show(partition), words::show_offset_spec(offset))
        }
        Command::CommitOffset { partition, offset } => {
            format!("commit-offset {} {offset}", names.show(partition))
        }
        Command::Busy(long) => format!("busy {}", show_span(long)),
        Command::Request(broker, handle) => request::show(broker, handle, names),
        Command::SetClientId(name) => format!("client-id {name}"),
        Command::DeleteGroup(group) => format!("delete-group {group}"),
        Command::ResetOffsets { group, partition, offset } => {
            format!("reset-offsets {group} {} {offset}", names.show(partition))
        }
        Command::SetRate { interval } => format!("interval {}", show_span(interval)),
        Command::SetAcks(acks) => format!("acks {}", show_acks(acks)),
        Command::Transaction(call) => String::from(transaction_verb(call)),
    }
}
