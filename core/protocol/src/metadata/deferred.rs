//! Replies that wait for their records to commit.
//!
//! Source: `DeferredEventQueue`, `ControllerWriteEvent`. Invariant: replies are sent in the order they were created. A
//! read-only reply also waits while any write is pending, because it may reflect uncommitted records.

use crate::id::{CallId, Correlation, NodeId, Offset};
use crate::node::{CommandResult, Out};
use crate::wire::{
    AllocateProducerIdsResponse, AlterPartitionResponse, BrokerHeartbeatResponse, BrokerRegistrationResponse,
    ErrorCode, Message,
};
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use serde::Serialize;

/// A reply and its recipient.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Reply {
    /// No reply; the controller acted on its own.
    Nobody,
    /// A response to a broker's request.
    Broker {
        /// The requesting broker.
        to: NodeId,
        /// The correlation id of the request.
        correlation: Correlation,
        /// The response.
        message: Message,
    },
    /// The outcome of a user's command.
    Caller(CallId, CommandResult),
}

impl Reply {
    /// Sends the reply.
    pub(crate) fn tell(self, out: &mut Out) {
        match self {
            Reply::Nobody => {}
            Reply::Broker { to, correlation, message } => out.respond(to, correlation, message),
            Reply::Caller(call, outcome) => out.reply(call, outcome),
        }
    }

    /// The reply to send instead after losing leadership, when it is unknown whether the records will survive.
    #[must_use]
    pub(crate) fn not_controller(self) -> Reply {
        match self {
            Reply::Nobody => Reply::Nobody,
            Reply::Caller(call, _) => Reply::Caller(call, CommandResult::Refused(ErrorCode::NotController)),
            Reply::Broker { to, correlation, message } => {
                Reply::Broker { to, correlation, message: error_response(&message, ErrorCode::NotController) }
            }
        }
    }
}

/// A response with only `error` set, matching the type of this request or response.
pub(crate) fn error_response(message: &Message, error: ErrorCode) -> Message {
    match message {
        Message::BrokerRegistrationRequest(_) | Message::BrokerRegistrationResponse(_) => {
            let response = BrokerRegistrationResponse { error, broker_epoch: Default::default() };
            Message::BrokerRegistrationResponse(response)
        }
        Message::AllocateProducerIdsRequest(_) | Message::AllocateProducerIdsResponse(_) => {
            let response = AllocateProducerIdsResponse { error, start: Default::default(), len: 0 };
            Message::AllocateProducerIdsResponse(response)
        }
        Message::AssignReplicasToDirsRequest(_) | Message::AssignReplicasToDirsResponse(_) => {
            Message::AssignReplicasToDirsResponse(error)
        }
        Message::AlterPartitionRequest(_) | Message::AlterPartitionResponse(_) => {
            Message::AlterPartitionResponse(AlterPartitionResponse { error, partitions: Vec::new() })
        }
        _ => Message::BrokerHeartbeatResponse(BrokerHeartbeatResponse {
            error,
            is_caught_up: false,
            is_fenced: true,
            should_shut_down: false,
        }),
    }
}

/// The queue of deferred replies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct DeferredReplies {
    /// Each reply with the last offset it waits for, in non-decreasing order.
    queue: VecDeque<(Offset, Reply)>,
}

impl DeferredReplies {
    /// Sends `reply` once the record at `last` commits.
    pub(crate) fn defer(&mut self, last: Offset, reply: Reply) {
        self.queue.push_back((last, reply));
    }

    /// Sends a read-only `reply` immediately, or after all pending replies.
    pub(crate) fn follow(&mut self, reply: Reply, out: &mut Out) {
        match self.queue.back() {
            Some(&(last, _)) => self.defer(last, reply),
            None => reply.tell(out),
        }
    }

    /// Sends the replies whose records are below `high_watermark`.
    pub(crate) fn complete(&mut self, high_watermark: Offset, out: &mut Out) {
        while self.queue.front().is_some_and(|&(last, _)| last < high_watermark) {
            if let Some((_, reply)) = self.queue.pop_front() {
                reply.tell(out);
            }
        }
    }

    /// Fails everything that is pending with `NOT_CONTROLLER`.
    pub(crate) fn fail(self, out: &mut Out) {
        for (_, reply) in self.queue {
            reply.not_controller().tell(out);
        }
    }
}
