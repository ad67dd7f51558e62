//! Parses and prints the requests of external clients: `call producer-1 request broker-2 fetch ; orders-0 17 1000`.
//!
//! A request is an API name with its fields, followed by one part for each entry of its list. Parts are separated by
//! `;`. Printed requests parse back to the same value. `kraftscope live` records these lines, and
//! `docs/scenario-language.md` lists their forms.
//!
//! Left out: the fields that no external client sets, such as a follower's fields and the wait time of a fetch.

mod fields;
mod group;
mod produce;

use crate::world::words::Names;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use fields::{Entries, Reader, Writer};
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::node::RequestHandle;
use kraftscope_protocol::wire::{
    AddOffsetsToTxnRequest, AddPartitionsToTxnRequest, EndTxnRequest, FetchPartition, FetchRequest, Fetcher,
    InitTransactionsRequest, ListOffsetsRequest, Message, OffsetForLeaderEpochRequest,
    OffsetForLeaderPartition, TransactionMessage,
};

/// Parses the words after `call CLIENT request BROKER`.
pub(super) fn parse(client: NodeId, words: &[&str], names: &Names) -> Result<RequestHandle, String> {
    let parts: Vec<&[&str]> = words.split(|word| *word == ";").collect();
    let (head, parts) = parts.split_first().ok_or("the request is missing")?;
    let mut head = Reader::new(head, names);
    let mut entries = Entries { parts, names };
    let api = head.word("request")?;
    let invalid = |error| format!("request '{api}': {error}");
    let message = parse_message(client, api, &mut head, &mut entries).map_err(invalid)?;
    let handle = message.and_then(RequestHandle::new).ok_or_else(|| {
        format!("'{api}' is not a client request; examples: 'metadata', 'list-offsets orders-0 latest'")
    })?;
    head.finish().map_err(invalid)?;
    if entries.parts.is_empty() { Ok(handle) } else { Err(invalid("it has no list; remove the ';'".into())) }
}

/// Returns `None` if `api` is unknown.
fn parse_message(
    client: NodeId,
    api: &str,
    head: &mut Reader<'_>,
    entries: &mut Entries<'_>,
) -> Result<Option<Message>, String> {
    Ok(Some(match api {
        "metadata" => Message::MetadataRequest,
        "init-producer-id" => Message::InitProducerIdRequest,
        "produce" => Message::ProduceRequest(produce::parse(client, head, entries)?),
        "fetch" => {
            let partitions = entries.read(|entry| {
                let partition = entry.value("partition")?;
                let offset = entry.value("offset")?;
                let position = FetchPartition::of_consumer(partition, offset, entry.value("limit")?);
                Ok(FetchPartition { current_leader_epoch: entry.option("epoch")?, ..position })
            })?;
            let max_bytes = head.option("max-bytes")?.unwrap_or(u32::MAX);
            Message::FetchRequest(FetchRequest {
                max_bytes,
                ..FetchRequest::immediate(head.flag("committed"), partitions)
            })
        }
        "list-offsets" => Message::ListOffsetsRequest(ListOffsetsRequest {
            partition: head.value("partition")?,
            offset: head.value("log position")?,
            current_leader_epoch: head.option("epoch")?,
            fetcher: if head.flag("committed") { Fetcher::ReadCommitted } else { Fetcher::Consumer },
        }),
        "offset-for-leader-epoch" => Message::OffsetForLeaderEpochRequest(OffsetForLeaderEpochRequest {
            fetcher: Fetcher::Consumer,
            partitions: entries.read(|entry| {
                Ok(OffsetForLeaderPartition {
                    partition: entry.value("partition")?,
                    leader_epoch: entry.value("leader epoch")?,
                    current_leader_epoch: entry.option("epoch")?,
                })
            })?,
        }),
        _ => match group::parse(api, head, entries)? {
            Some(message) => message.into(),
            None => return Ok(parse_transaction(api, head)?.map(Message::from)),
        },
    }))
}

fn parse_transaction(api: &str, head: &mut Reader<'_>) -> Result<Option<TransactionMessage>, String> {
    const ID: &str = "transactional id";
    Ok(Some(match api {
        "find-txn-coordinator" => TransactionMessage::FindCoordinatorRequest(head.value(ID)?),
        "init-transactions" => TransactionMessage::InitProducerIdRequest(InitTransactionsRequest {
            id: head.value(ID)?,
            timeout: head.value("timeout")?,
            producer: head.option("producer")?,
        }),
        "add-partitions-to-txn" => TransactionMessage::AddPartitionsToTxnRequest(AddPartitionsToTxnRequest {
            id: head.value(ID)?,
            producer: head.value("producer")?,
            partitions: head.value("partition list")?,
            verify_only: false,
        }),
        "add-offsets-to-txn" => TransactionMessage::AddOffsetsToTxnRequest(AddOffsetsToTxnRequest {
            id: head.value(ID)?,
            producer: head.value("producer")?,
            group: head.value("group")?,
        }),
        "commit-txn" | "abort-txn" => TransactionMessage::EndTxnRequest(EndTxnRequest {
            id: head.value(ID)?,
            producer: head.value("producer")?,
            commit: api == "commit-txn",
            same_epoch: head.flag("same-epoch"),
        }),
        _ => return Ok(None),
    }))
}

/// Formats the command that sends this request to `broker`.
pub(super) fn show(broker: NodeId, request: RequestHandle, names: &Names) -> String {
    let mut writer = Writer { text: format!("request {broker}"), names };
    let text = &mut writer;
    match request.message().as_deref() {
        Some(Message::MetadataRequest) => _ = text.word("metadata"),
        Some(Message::InitProducerIdRequest) => _ = text.word("init-producer-id"),
        Some(Message::ProduceRequest(request)) => produce::show(text, request),
        Some(Message::FetchRequest(request)) => {
            text.word("fetch").flag("committed", request.fetcher == Fetcher::ReadCommitted);
            text.option("max-bytes", Some(&request.max_bytes).filter(|bytes| **bytes < u32::MAX));
            for entry in &request.partitions {
                text.entry().value(&entry.partition).value(&entry.fetch_offset).value(&entry.max_records);
                text.option("epoch", entry.current_leader_epoch.as_ref());
            }
        }
        Some(Message::ListOffsetsRequest(request)) => {
            text.word("list-offsets").value(&request.partition).value(&request.offset);
            text.option("epoch", request.current_leader_epoch.as_ref());
            text.flag("committed", request.fetcher == Fetcher::ReadCommitted);
        }
        Some(Message::OffsetForLeaderEpochRequest(request)) => {
            text.word("offset-for-leader-epoch");
            for entry in &request.partitions {
                text.entry().value(&entry.partition).value(&entry.leader_epoch);
                text.option("epoch", entry.current_leader_epoch.as_ref());
            }
        }
        Some(Message::Group(message)) => group::show(text, message),
        Some(Message::Transaction(message)) => show_transaction(text, message),
        // Other messages have no handle.
        Some(_) | None => _ = text.word("(expired)"),
    }
    writer.text
}

fn show_transaction(text: &mut Writer<'_>, message: &TransactionMessage) {
    match message {
        TransactionMessage::FindCoordinatorRequest(id) => text.word("find-txn-coordinator").value(id),
        TransactionMessage::InitProducerIdRequest(InitTransactionsRequest { id, timeout, producer }) => {
            text.word("init-transactions").value(id).value(timeout).option("producer", producer.as_ref())
        }
        TransactionMessage::AddPartitionsToTxnRequest(add) => {
            text.word("add-partitions-to-txn").value(&add.id).value(&add.producer).value(&add.partitions)
        }
        TransactionMessage::AddOffsetsToTxnRequest(AddOffsetsToTxnRequest { id, producer, group }) => {
            text.word("add-offsets-to-txn").value(id).value(producer).value(group)
        }
        TransactionMessage::EndTxnRequest(EndTxnRequest { id, producer, commit, same_epoch }) => {
            text.word(if *commit { "commit-txn" } else { "abort-txn" });
            text.value(id).value(producer).flag("same-epoch", *same_epoch)
        }
        // Other messages have no handle.
        _ => text,
    };
}
