//! A member's side of a client connection: the ordered queue of requests that have not been answered yet.
//!
//! Invariants: responses are sent in request order, and a response precedes the event of any watch that its request
//! set. A read waits for earlier writes on the same connection; consecutive writes are pipelined (`CommitProcessor`).

use super::stream::Stream;
use crate::wire::{WatchKind, ZkReply, ZkRequest};
use crate::znode::{Path, SessionId, ZooKeeperError, Zxid};
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use serde::Serialize;

/// The result of a request.
pub(super) type Answer = Result<ZkReply, ZooKeeperError>;

/// One item in a client's queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum Item {
    /// A ping, whose response shows that the member is alive.
    Ping,
    /// Registers the watches that the client had on its previous connection.
    SetWatches(Vec<(Path, WatchKind)>, Zxid),
    /// A batch of requests.
    Requests(Batch),
    /// Closes the session. The flag records whether this has been forwarded to the leader.
    Close(bool),
}

/// Requests that arrived in one message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Batch {
    pub(super) requests: Vec<ZkRequest>,
    /// The number of requests that are answered or in progress.
    pub(super) next: u32,
    /// The number of writes in progress.
    pub(super) writing: u32,
    /// The number of responses already sent.
    pub(super) responses_sent: u32,
    /// The responses that are ready but not yet sent.
    pub(super) answers: Vec<Answer>,
}

impl Batch {
    pub(super) fn new(requests: Vec<ZkRequest>) -> Batch {
        let answers = Vec::with_capacity(requests.len());
        Batch { requests, next: 0, writing: 0, responses_sent: 0, answers }
    }

    fn answered(&self) -> usize {
        self.responses_sent as usize + self.answers.len()
    }

    pub(super) fn is_answered(&self) -> bool {
        self.answered() == self.requests.len()
    }

    /// The next request to be answered.
    pub(super) fn answering(&self) -> Option<&ZkRequest> {
        self.requests.get(self.answered())
    }

    /// Takes the unsent responses so that they can be sent.
    pub(super) fn take_responses(&mut self) -> Option<Vec<Answer>> {
        self.responses_sent += self.answers.len() as u32;
        Some(core::mem::take(&mut self.answers)).filter(|answers| !answers.is_empty())
    }
}

/// The state of one client connection on a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Connection {
    pub(super) stream: Stream,
    /// The session, or 0 until the ensemble has confirmed it.
    pub(super) session: SessionId,
    /// The session that the client asked to resume.
    pub(super) wanted: SessionId,
    pub(super) items: VecDeque<Item>,
}

impl Connection {
    pub(super) const fn new(stream: Stream, wanted: SessionId) -> Connection {
        Connection { stream, session: SessionId(0), wanted, items: VecDeque::new() }
    }
}
