//! Counts messages and bytes per API, and splits them into record and background traffic.
//!
//! *Record traffic* carries records or responds to a message that did: Produce and its response, a Fetch response with
//! records and the next Fetch, AppendEntries with entries and its response. Everything else is *background traffic*:
//! heartbeats, empty fetches, metadata and elections. Replication of the metadata log or ZooKeeper's log is also
//! background traffic, because no client wrote it.

use super::size::{self, Sessions};
use alloc::collections::BTreeSet;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::wire::{AppendOutcome, Fetched, Message, PartitionRaftBody, RaftMessage};
use serde::Serialize;

/// A message count and total size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Tally {
    /// The number of messages.
    pub messages: u64,
    /// Their total size in bytes; see [`size`].
    pub bytes: u64,
}

impl Tally {
    fn add(&mut self, bytes: u64) {
        self.messages += 1;
        self.bytes += bytes;
    }
}

/// Network traffic counters.
#[derive(Clone, Debug, Default)]
pub struct Traffic {
    apis: ShortMap<&'static str, Tally>,
    background: Tally,
    records: Tally,
    sessions: Sessions,
    /// The pending responses to messages that carried records, by node pair and Raft group.
    pending_responses: BTreeSet<(NodeId, NodeId, Option<TopicPartition>)>,
}

impl Traffic {
    /// Resets the counters but keeps the session state.
    pub(super) fn restart(&mut self) {
        self.apis.clear();
        self.background = Tally::default();
        self.records = Tally::default();
    }

    /// Counts a sent message.
    pub(super) fn sent(&mut self, from: NodeId, to: NodeId, message: &Message) {
        let bytes = size::bytes(from, to, message, &mut self.sessions);
        self.apis.entry(message.api()).or_default().add(bytes);
        let tally =
            if self.is_for_records(from, to, message) { &mut self.records } else { &mut self.background };
        tally.add(bytes);
    }

    fn is_for_records(&mut self, from: NodeId, to: NodeId, message: &Message) -> bool {
        match message {
            Message::ProduceRequest(_) | Message::ProduceResponse(_) => true,
            Message::FetchRequest(_) => self.pending_responses.remove(&(from, to, None)),
            Message::FetchResponse(response) => {
                let carries = response
                    .partitions
                    .iter()
                    .any(|found| matches!(&found.data, Fetched::Records(records) if !records.is_empty()));
                if carries {
                    self.pending_responses.insert((to, from, None));
                }
                carries
            }
            Message::PartitionRaft(inner) => match &inner.body {
                PartitionRaftBody::Raft(RaftMessage::Append(append)) => {
                    let carries = append.entries.iter().any(|entry| !entry.body.is_no_op());
                    if carries {
                        self.pending_responses.insert((to, from, Some(inner.partition)));
                    }
                    carries
                }
                PartitionRaftBody::Raft(RaftMessage::Appended(answer)) => {
                    matches!(answer.outcome, AppendOutcome::Matched(_))
                        && self.pending_responses.remove(&(from, to, Some(inner.partition)))
                }
                _ => false,
            },
            _ => false,
        }
    }

    /// The traffic for each Kafka API.
    pub(crate) fn apis(&self) -> impl Iterator<Item = (&'static str, Tally)> + '_ {
        self.apis.iter().map(|(&api, &tally)| (api, tally))
    }

    /// Traffic that flows even when no records are produced.
    pub(crate) const fn background(&self) -> Tally {
        self.background
    }

    /// Traffic caused by records.
    pub const fn records(&self) -> Tally {
        self.records
    }
}
