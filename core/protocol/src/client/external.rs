//! A process that represents an external client. It makes no decisions and only forwards a real program's requests.
//!
//! Its node is a producer, so its records are tracked and checked like any others. Invariants: a response is available
//! after the input that delivered it and is cleared by the next input; when a connection is lost, every request on it
//! is reported as failed. Timeouts and retries are left to the real client.
//! Source: `SocketServer`, for how brokers see the clients of a real cluster.
//!
//! Left out: the opaque data that group members exchange, which the server for real clients stores outside the run.

use super::batch::MAX_BATCH_RECORDS;
use super::producer::BatchState;
use crate::config::Acks;
use crate::group::record::has_room;
use crate::id::{CallId, Correlation, LONGEST_NAME, NodeId, Text, TopicPartition};
use crate::node::{Command, CommandResult, Input, Out};
use crate::note::Note;
use crate::time::Time;
use crate::wire::{Envelope, ErrorCode, GroupMessage, Message, ProduceRequest, TxnOffsetCommitRequest};
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;
use serde::Serialize;

/// The maximum number of records in all batches of one `Produce` request.
pub const MAX_REQUEST_RECORDS: u32 = 1_000_000;

/// A batch in a `Produce` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
struct SentBatch {
    partition: TopicPartition,
    /// The serial number of the first record.
    first: u32,
    count: u32,
}

/// A request that is awaiting its response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct PendingCall {
    call: CallId,
    to: NodeId,
    correlation: Correlation,
    batches: Vec<SentBatch>,
    /// For a `Produce` request, when the leader times out.
    deadline: Time,
}

/// The state of an external client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ExternalClient {
    /// The node id. External clients use producer ids.
    pub id: NodeId,
    /// The external program's `client.id`, if it has sent one.
    pub name: Text,
    /// The responses delivered by the last input, by call. `None` means that the connection was lost or the request
    /// could not be sent.
    pub answers: Vec<(CallId, Option<Message>)>,
    /// The lowest serial number above those of all records sent so far.
    pub next_value: u32,
    /// The number of acknowledged records.
    pub acknowledged: u32,
    /// The number of records sent with acks=0, whose outcome is never known.
    pub unanswered: u32,
    /// The error code of the last `Produce` response; `None` on success.
    pub last_error: ErrorCode,
    next_correlation: Correlation,
    pending: Vec<PendingCall>,
}

impl ExternalClient {
    /// Creates a client that has sent nothing yet.
    pub fn new(id: NodeId) -> ExternalClient {
        ExternalClient { id, ..ExternalClient::default() }
    }

    /// Returns this client as it is after a crash and restart. Its connections are lost, but serial numbers continue so
    /// that every record in a run stays unique.
    #[must_use]
    pub(crate) fn restarted(&self) -> ExternalClient {
        ExternalClient { name: self.name, next_value: self.next_value, ..ExternalClient::new(self.id) }
    }

    /// The batches that are still awaiting a leader's response.
    pub fn batches(&self) -> impl Iterator<Item = BatchState> + '_ {
        self.pending.iter().flat_map(|pending| {
            pending.batches.iter().map(|&SentBatch { partition, first, count }| BatchState {
                partition,
                first,
                count,
                sent: 1,
                leader: Some(pending.to),
                retry_at: None,
                deadline: pending.deadline,
            })
        })
    }

    /// Handles one input.
    pub fn on(&mut self, now: Time, input: Input, out: &mut Out) {
        self.answers.clear();
        match input {
            // Prevents a response to a previous incarnation from matching a new request.
            Input::Boot => self.next_correlation = Correlation(now.0 as u32),
            Input::Call(call, Command::Request(to, request)) => {
                self.send(now, call, to, request.message().map(Arc::unwrap_or_clone), out);
            }
            Input::Call(call, Command::SetClientId(name)) => {
                self.name = name;
                out.reply(call, CommandResult::Done);
            }
            Input::Call(call, _) => out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest)),
            Input::Deliver(envelope) => self.on_response(envelope, out),
            Input::Disconnected(node) => {
                let (failed, others): (Vec<_>, _) =
                    mem::take(&mut self.pending).into_iter().partition(|message| message.to == node);
                self.pending = others;
                failed.iter().for_each(|request| self.fail(request.call, ErrorCode::NetworkException, out));
            }
            Input::Fire(_) => {}
        }
    }

    /// Sends a request, or fails the call if the request is missing or invalid.
    fn send(&mut self, now: Time, call: CallId, to: NodeId, request: Option<Message>, out: &mut Out) {
        let Some(request) = request.filter(|request| self.is_valid(request)) else {
            return self.fail(call, ErrorCode::InvalidRequest, out);
        };
        let correlation = self.next_correlation;
        self.next_correlation = Correlation(correlation.0.wrapping_add(1));
        let mut pending = PendingCall { call, to, correlation, batches: Vec::new(), deadline: Time::ZERO };
        let mut has_response = true;
        if let Message::ProduceRequest(produce) = &request {
            pending.batches = sent_batches(produce).collect();
            pending.deadline = now + produce.timeout;
            has_response = produce.acks != Acks::Zero;
            for &SentBatch { partition, first, count } in &pending.batches {
                self.next_value = self.next_value.max(first.saturating_add(count));
                out.note(Note::BatchSent {
                    partition,
                    first,
                    count,
                    leader: to,
                    attempt: 1,
                    acks: produce.acks,
                });
            }
        }
        out.send(to, correlation, request);
        if has_response {
            self.pending.push(pending);
        } else {
            let count = pending.batches.iter().map(|batch| batch.count).sum();
            self.unanswered = self.unanswered.saturating_add(count);
            out.reply(call, CommandResult::Done);
        }
    }

    fn fail(&mut self, call: CallId, error: ErrorCode, out: &mut Out) {
        out.reply(call, CommandResult::Refused(error));
        self.answers.push((call, None));
    }

    /// Whether the request meets the assumptions that brokers make about simulated clients.
    fn is_valid(&self, request: &Message) -> bool {
        match request {
            Message::ProduceRequest(produce) => {
                let sizes = sent_batches(produce).filter(|batch| batch.count <= MAX_BATCH_RECORDS);
                let partitions: BTreeSet<TopicPartition> = sizes.map(|batch| batch.partition).collect();
                let mut records = produce.batches.iter().flat_map(|batch| &batch.records);
                !partitions.is_empty()
                    && partitions.len() == produce.batches.len()
                    && records.all(|record| {
                        record.producer == self.id
                            && record.count > 0
                            && record.value.checked_add(record.count).is_some()
                    })
            }
            Message::Group(message) => member_ids(message).is_none_or(|(group, member, instance)| {
                group.as_bytes().len() <= LONGEST_NAME as usize && has_room(group, member, instance)
            }),
            _ => true,
        }
    }

    fn on_response(&mut self, envelope: Envelope, out: &mut Out) {
        let Envelope { from, correlation, message, .. } = envelope;
        let index =
            self.pending.iter().position(|request| (request.to, request.correlation) == (from, correlation));
        let Some(pending) = index.map(|index| self.pending.remove(index)) else { return };
        if let Message::ProduceResponse(response) = &message {
            for result in &response.results {
                self.last_error = result.error;
                let batch = pending.batches.iter().find(|batch| batch.partition == result.partition);
                if let (ErrorCode::None, Some(base), Some(&SentBatch { partition, first, count })) =
                    (result.error, result.base_offset, batch)
                {
                    self.acknowledged = self.acknowledged.saturating_add(count);
                    out.note(Note::ProduceAcknowledged { partition, base, first, count });
                }
            }
        }
        out.reply(pending.call, CommandResult::Done);
        self.answers.push((pending.call, Some(message)));
    }
}

/// The batches of a request that have records.
fn sent_batches(request: &ProduceRequest) -> impl Iterator<Item = SentBatch> + '_ {
    request.batches.iter().filter_map(|batch| {
        let first = batch.records.first()?.value;
        Some(SentBatch {
            partition: batch.partition,
            first,
            count: batch.records.iter().fold(0, |count: u32, record| count.saturating_add(record.count)),
        })
    })
}

/// The group, member and instance ids that a coordinator may have to write to its log for this request.
fn member_ids(message: &GroupMessage) -> Option<(Text, Text, Option<Text>)> {
    Some(match message {
        GroupMessage::JoinGroupRequest(request) => (request.group, request.member, request.instance),
        GroupMessage::SyncGroupRequest(request) => (request.group, request.member, request.instance),
        GroupMessage::HeartbeatRequest(request) => (request.group, request.member, request.instance),
        GroupMessage::LeaveGroupRequest(request) => (request.group, request.member, request.instance),
        GroupMessage::ConsumerGroupHeartbeatRequest(request) => {
            (request.group, request.member, request.instance)
        }
        GroupMessage::OffsetCommitRequest(request)
        | GroupMessage::TxnOffsetCommitRequest(TxnOffsetCommitRequest { commit: request, .. }) => {
            (request.group, request.member, request.instance)
        }
        _ => return None,
    })
}
