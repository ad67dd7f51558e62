//! Parses and prints the request fragments of older sessions: `call producer-1 pass broker-2 records orders-0 17 3
//! key-1 - ; produce all 30s`.
//!
//! Printed fragments parse back to the same value, so an older session can be saved again.

use crate::world::action::Action;
use crate::world::action::text::{parse_acks, show_acks};
use crate::world::words::{self, Names, show_span, span};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::Strategy;
use kraftscope_protocol::id::{LONGEST_NAME, LeaderEpoch, NodeId, Offset, Text};
use kraftscope_protocol::node::{Command, GuestHeartbeat, GuestRecords, GuestRequest, GuestTransaction};
use kraftscope_protocol::sequence::{ProducerEpoch, ProducerId, ProducerIdAndEpoch, Sequence};
use kraftscope_protocol::wire::{MemberEpoch, OffsetSpec, ServerAssignor};

/// Parses the fragments of a line, which are separated by `;`.
pub(crate) fn parse_all(
    client: NodeId,
    broker: &str,
    line: &[&str],
    names: &Names,
) -> Result<Vec<Action>, String> {
    let action = |fragment| Ok(Action::Call(client, parse(broker, fragment, names)?));
    line.split(|word| *word == ";").map(action).collect()
}

/// Parses one fragment.
pub(crate) fn parse(broker: &str, fragment: &[&str], names: &Names) -> Result<Command, String> {
    Ok(Command::Guest(NodeId::parse(broker)?, request(fragment, names)?))
}

/// The placeholder for a missing key, producer id, member or generation.
const NONE: &str = "-";

fn text(word: &str) -> Result<Text, String> {
    if word.len() > LONGEST_NAME as usize {
        return Err(format!("'{word}' is longer than {LONGEST_NAME} characters"));
    }
    if word == NONE { Ok(Text::EMPTY) } else { words::short(word) }
}

fn show_text(text: Text) -> String {
    if text.is_empty() { NONE.to_string() } else { text.to_string() }
}

/// Parses a producer id, epoch and first sequence number, such as `1000/0/5`.
fn producer(word: &str) -> Result<(ProducerIdAndEpoch, Sequence), String> {
    if word == NONE {
        return Ok((ProducerIdAndEpoch::NONE, Sequence::NONE));
    }
    let wrong = || format!("'{word}': expected a producer id, epoch and sequence number, such as 1000/0/5");
    let (producer, sequence) = word.rsplit_once('/').ok_or_else(wrong)?;
    Ok((id_and_epoch(producer).map_err(|_| wrong())?, Sequence(words::number(sequence)?)))
}

fn generation(word: &str) -> Result<Option<u32>, String> {
    if word == NONE { Ok(None) } else { words::number(word).map(Some) }
}

fn show_generation(generation: Option<u32>) -> String {
    generation.map_or_else(|| NONE.to_string(), |generation| generation.to_string())
}

/// Parses a heartbeat's epoch and optional fields: `rebalance 45s assignor range topics owned`.
fn heartbeat(epoch: &str, mut said: &[&str]) -> Result<GuestHeartbeat, String> {
    let epoch = match epoch {
        "leave" => MemberEpoch::Leave,
        "away" => MemberEpoch::LeaveStatic,
        epoch => MemberEpoch::At(words::number(epoch)?),
    };
    let rebalance_timeout = None;
    let assignor = None;
    let tells_topics = false;
    let tells_owned = false;
    let mut heartbeat = GuestHeartbeat { epoch, rebalance_timeout, assignor, tells_topics, tells_owned };
    while !said.is_empty() {
        said = match said {
            ["rebalance", timeout, rest @ ..] => {
                heartbeat.rebalance_timeout = Some(span(timeout)?);
                rest
            }
            ["assignor", name @ ("uniform" | "range"), rest @ ..] => {
                let range = *name == "range";
                heartbeat.assignor =
                    Some(if range { ServerAssignor::Range } else { ServerAssignor::Uniform });
                rest
            }
            ["topics", rest @ ..] => {
                heartbeat.tells_topics = true;
                rest
            }
            ["owned", rest @ ..] => {
                heartbeat.tells_owned = true;
                rest
            }
            _ => return Err(format!("'{}' is not a valid heartbeat field", said.join(" "))),
        };
    }
    Ok(heartbeat)
}

fn show_heartbeat(heartbeat: GuestHeartbeat) -> String {
    let mut text = match heartbeat.epoch {
        MemberEpoch::At(epoch) => format!("consumer-heartbeat {epoch}"),
        MemberEpoch::Leave => String::from("consumer-heartbeat leave"),
        MemberEpoch::LeaveStatic => String::from("consumer-heartbeat away"),
    };
    if let Some(timeout) = heartbeat.rebalance_timeout {
        text.push_str(&format!(" rebalance {}", show_span(timeout)));
    }
    text.push_str(match heartbeat.assignor {
        Some(ServerAssignor::Uniform) => " assignor uniform",
        Some(ServerAssignor::Range) => " assignor range",
        None => "",
    });
    text.push_str(if heartbeat.tells_topics { " topics" } else { "" });
    text.push_str(if heartbeat.tells_owned { " owned" } else { "" });
    text
}

fn strategies(list: &str) -> Result<[Option<Strategy>; 4], String> {
    let mut found = [None; 4];
    let names: Vec<&str> = list.split(',').collect();
    if names.len() > found.len() {
        return Err(format!("'{list}': at most {} strategies are allowed", found.len()));
    }
    for (place, name) in found.iter_mut().zip(names) {
        let known = Strategy::ALL.into_iter().find(|strategy| strategy.name() == name);
        *place =
            Some(known.ok_or_else(|| format!("'{name}' is not an assignment strategy; example: range"))?);
    }
    Ok(found)
}

/// Parses the request after `pass BROKER`.
fn request(line: &[&str], names: &Names) -> Result<GuestRequest, String> {
    Ok(match line {
        ["records", at, first, count, key, by] => {
            let (producer, sequence) = producer(by)?;
            GuestRequest::Records(GuestRecords {
                partition: names.partition(at)?,
                first: words::number(first)?,
                count: words::number(count)?,
                key: text(key)?,
                producer,
                sequence,
            })
        }
        ["produce", acks, timeout] => {
            GuestRequest::Produce { acks: parse_acks(acks)?, timeout: span(timeout)? }
        }
        ["position", at, offset, most, epoch @ ..] => GuestRequest::Position {
            partition: names.partition(at)?,
            offset: Offset(words::number(offset)?),
            epoch: epoch.first().map(|epoch| words::number(epoch).map(LeaderEpoch)).transpose()?,
            most: words::number(most)?,
        },
        ["fetch"] => GuestRequest::Fetch { committed: false },
        ["fetch", "committed"] => GuestRequest::Fetch { committed: true },
        ["metadata"] => GuestRequest::Metadata,
        ["init-producer-id"] => GuestRequest::InitProducerId,
        ["list-offsets", at, end @ ("earliest" | "latest")] => {
            let offset = if *end == "latest" { OffsetSpec::Latest } else { OffsetSpec::Earliest };
            GuestRequest::ListOffsets { partition: names.partition(at)?, offset }
        }
        ["find-coordinator", group] => GuestRequest::FindCoordinator(text(group)?),
        ["member", group, member] => GuestRequest::Member { group: text(group)?, member: text(member)? },
        ["join", session, rebalance, list] => GuestRequest::JoinGroup {
            session_timeout: span(session)?,
            rebalance_timeout: span(rebalance)?,
            strategies: strategies(list)?,
        },
        ["assign", member, at] => {
            GuestRequest::Assign { member: text(member)?, partition: names.partition(at)? }
        }
        ["sync", generation] => GuestRequest::SyncGroup { generation: words::number(generation)? },
        ["heartbeat", generation] => GuestRequest::Heartbeat { generation: words::number(generation)? },
        ["leave"] => GuestRequest::LeaveGroup,
        ["offset", at, offset] => {
            GuestRequest::Offset { partition: names.partition(at)?, offset: Offset(words::number(offset)?) }
        }
        ["commit", at] => GuestRequest::OffsetCommit { generation: generation(at)? },
        ["offset-fetch"] => GuestRequest::OffsetFetch,
        ["offset-fetch", epoch] => GuestRequest::OffsetFetchAt { epoch: words::number(epoch)? },
        ["instance", id] => GuestRequest::Instance(text(id)?),
        ["subscribe", topic] => GuestRequest::Subscribe(names.topic(topic)?),
        ["owns", at] => GuestRequest::Owns(names.partition(at)?),
        ["consumer-heartbeat", epoch, said @ ..] => {
            GuestRequest::ConsumerGroupHeartbeat(heartbeat(epoch, said)?)
        }
        ["epoch-end", at, epoch, current @ ..] => GuestRequest::EpochEnd {
            partition: names.partition(at)?,
            epoch: LeaderEpoch(words::number(epoch)?),
            current: current.first().map(|epoch| words::number(epoch).map(LeaderEpoch)).transpose()?,
        },
        ["client", name] => GuestRequest::Client(text(name)?),
        ["transaction", said @ ..] => GuestRequest::Transactional(transaction(said, names)?),
        _ => {
            return Err(format!(
                "'{}' is not a client request; examples: 'metadata', 'list-offsets orders-0 latest'",
                line.join(" ")
            ));
        }
    })
}

/// Formats a request for [`request`].
pub(crate) fn show(request: &GuestRequest, names: &Names) -> String {
    match *request {
        GuestRequest::Records(GuestRecords { partition, first, count, key, producer, sequence }) => {
            let by = if producer.is_some() {
                format!("{}/{}/{sequence}", producer.producer_id, producer.epoch)
            } else {
                NONE.to_string()
            };
            format!("records {} {first} {count} {} {by}", names.show(partition), show_text(key))
        }
        GuestRequest::Produce { acks, timeout } => {
            format!("produce {} {}", show_acks(acks), show_span(timeout))
        }
        GuestRequest::Position { partition, offset, epoch, most } => {
            let epoch = epoch.map(|epoch| format!(" {epoch}")).unwrap_or_default();
            format!("position {} {offset} {most}{epoch}", names.show(partition))
        }
        GuestRequest::Fetch { committed: false } => String::from("fetch"),
        GuestRequest::Fetch { committed: true } => String::from("fetch committed"),
        GuestRequest::Metadata => String::from("metadata"),
        GuestRequest::InitProducerId => String::from("init-producer-id"),
        GuestRequest::ListOffsets { partition, offset } => {
            let end = if offset == OffsetSpec::Latest { "latest" } else { "earliest" };
            format!("list-offsets {} {end}", names.show(partition))
        }
        GuestRequest::FindCoordinator(group) => format!("find-coordinator {}", show_text(group)),
        GuestRequest::Member { group, member } => {
            format!("member {} {}", show_text(group), show_text(member))
        }
        GuestRequest::JoinGroup { session_timeout, rebalance_timeout, strategies } => {
            let list: Vec<&str> = strategies.iter().flatten().map(|strategy| strategy.name()).collect();
            let session = show_span(session_timeout);
            let rebalance = show_span(rebalance_timeout);
            format!("join {session} {rebalance} {}", list.join(","))
        }
        GuestRequest::Assign { member, partition } => {
            format!("assign {} {}", show_text(member), names.show(partition))
        }
        GuestRequest::SyncGroup { generation } => format!("sync {generation}"),
        GuestRequest::Heartbeat { generation } => format!("heartbeat {generation}"),
        GuestRequest::LeaveGroup => String::from("leave"),
        GuestRequest::Offset { partition, offset } => format!("offset {} {offset}", names.show(partition)),
        GuestRequest::OffsetCommit { generation } => format!("commit {}", show_generation(generation)),
        GuestRequest::OffsetFetch => String::from("offset-fetch"),
        GuestRequest::OffsetFetchAt { epoch } => format!("offset-fetch {epoch}"),
        GuestRequest::Instance(id) => format!("instance {}", show_text(id)),
        GuestRequest::Subscribe(topic) => format!("subscribe {}", names.name(topic)),
        GuestRequest::Owns(partition) => format!("owns {}", names.show(partition)),
        GuestRequest::ConsumerGroupHeartbeat(heartbeat) => show_heartbeat(heartbeat),
        GuestRequest::EpochEnd { partition, epoch, current } => {
            let current = current.map(|epoch| format!(" {epoch}")).unwrap_or_default();
            format!("epoch-end {} {epoch}{current}", names.show(partition))
        }
        GuestRequest::Client(name) => format!("client {}", show_text(name)),
        GuestRequest::Transactional(said) => format!("transaction {}", show_transaction(said, names)),
    }
}

/// Parses a producer id and epoch, such as `1000/0`.
fn id_and_epoch(word: &str) -> Result<ProducerIdAndEpoch, String> {
    if word == NONE {
        return Ok(ProducerIdAndEpoch::NONE);
    }
    let wrong = || format!("'{word}': expected a producer id and epoch, such as 1000/0");
    let (id, epoch) = word.split_once('/').ok_or_else(wrong)?;
    let producer_id = ProducerId(words::number(id)?);
    let epoch = ProducerEpoch(words::number(epoch)?);
    Ok(ProducerIdAndEpoch { producer_id, epoch })
}

fn show_producer(producer: ProducerIdAndEpoch) -> String {
    if producer.is_some() { format!("{}/{}", producer.producer_id, producer.epoch) } else { NONE.to_string() }
}

/// Parses the request after `transaction`.
fn transaction(line: &[&str], names: &Names) -> Result<GuestTransaction, String> {
    Ok(match line {
        ["of", id, by] => GuestTransaction::Of { id: text(id)?, producer: id_and_epoch(by)? },
        ["partition", at] => GuestTransaction::Partition(names.partition(at)?),
        ["find", id] => GuestTransaction::FindCoordinator(text(id)?),
        ["init", timeout] => GuestTransaction::InitProducerId { timeout: span(timeout)? },
        ["add"] => GuestTransaction::AddPartitionsToTxn,
        ["add-offsets", group] => GuestTransaction::AddOffsetsToTxn(text(group)?),
        ["commit-offsets", at] => GuestTransaction::TxnOffsetCommit { generation: generation(at)? },
        ["version-2"] => GuestTransaction::Version2,
        ["end", "commit"] => GuestTransaction::EndTxn { commit: true },
        ["end", "abort"] => GuestTransaction::EndTxn { commit: false },
        _ => {
            return Err(format!(
                "'transaction {}' is not a producer request; example: 'transaction end commit'",
                line.join(" ")
            ));
        }
    })
}

/// Formats a request for [`transaction`].
fn show_transaction(request: GuestTransaction, names: &Names) -> String {
    match request {
        GuestTransaction::Of { id, producer } => {
            format!("of {} {}", show_text(id), show_producer(producer))
        }
        GuestTransaction::Partition(partition) => format!("partition {}", names.show(partition)),
        GuestTransaction::FindCoordinator(id) => format!("find {}", show_text(id)),
        GuestTransaction::InitProducerId { timeout } => format!("init {}", show_span(timeout)),
        GuestTransaction::AddPartitionsToTxn => String::from("add"),
        GuestTransaction::AddOffsetsToTxn(group) => format!("add-offsets {}", show_text(group)),
        GuestTransaction::TxnOffsetCommit { generation } => {
            format!("commit-offsets {}", show_generation(generation))
        }
        GuestTransaction::Version2 => String::from("version-2"),
        GuestTransaction::EndTxn { commit: true } => String::from("end commit"),
        GuestTransaction::EndTxn { commit: false } => String::from("end abort"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_requests_round_trip_through_text() {
        let names = Names(Vec::from([Text::new("orders").expect("short")]));
        let lines = [
            "records orders-0 17 3 key-1 1000/0/5",
            "produce all 30s",
            "position orders-0 7 1000 4",
            "fetch committed",
            "join 45s 300s range,cooperative-sticky",
            "commit -",
            "commit 3",
            "offset-fetch",
            "offset-fetch 7",
            "instance shop-1",
            "subscribe orders",
            "owns orders-0",
            "consumer-heartbeat 0 rebalance 45s assignor range topics owned",
            "consumer-heartbeat 7",
            "consumer-heartbeat leave",
            "consumer-heartbeat away",
            "client shop",
            "epoch-end orders-0 3 4",
            "epoch-end orders-0 3",
            "transaction of billing 1000/0",
            "transaction of billing -",
            "transaction find billing",
            "transaction init 60s",
            "transaction partition orders-0",
            "transaction add",
            "transaction add-offsets shop",
            "transaction commit-offsets -",
            "transaction version-2",
            "transaction end commit",
            "transaction end abort",
        ];
        for line in lines {
            let words: Vec<&str> = line.split(' ').collect();
            let read = request(&words, &names).map(|request| show(&request, &names));
            assert_eq!(read.as_deref(), Ok(line));
        }
        let long = "x".repeat(250);
        assert!(request(&["find-coordinator", &long], &names).is_err());
    }
}
