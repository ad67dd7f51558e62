//! ZooKeeper messages, sent between a client and its server and between servers.
//!
//! A client pipelines its requests on one connection (`KafkaZkClient.retryRequestsUntilConnected`). Here, requests that
//! are sent together share one message.
//! Source: `zookeeper/src/zookeeper.jute`.

use super::Api;
use super::raft::RaftMessage;
use crate::id::NodeId;
use crate::time::Span;
use crate::znode::{Data, EventType, Op, Path, SessionId, Stat, ZooKeeperError, Zxid};
use alloc::vec::Vec;
use serde::Serialize;

/// A client request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ZkRequest {
    /// `GetData`, optionally setting a watch.
    GetData(Path, bool),
    /// `GetChildren`, optionally setting a watch.
    GetChildren(Path, bool),
    /// `Exists`, optionally setting a watch.
    Exists(Path, bool),
    /// A single write operation.
    Write(Op),
    /// `Multi`: operations that are applied atomically.
    Multi(Vec<Op>),
}

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ZkReply {
    /// The result of `GetData`.
    Data(Data, Stat),
    /// The result of `GetChildren`, sorted by path.
    Children(Vec<Path>, Stat),
    /// The result of `Exists` or a write: the path (generated, for a sequential create) and the resulting stat.
    Done(Path, Stat),
    /// The result of `Multi`, with one entry per operation. `Check` and `Delete` have an empty stat.
    Multi(Vec<(Path, Stat)>),
    /// A failed `Multi`: the zero-based index of the failed operation and its error (`OpResult.ErrorResult`). Nothing
    /// was applied. A plain `ZooKeeperError` instead means that the multi was never attempted.
    MultiRefused(u32, ZooKeeperError),
}

/// The kind of change that a watch reports (`WatcherType`, `ZKWatchManager`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum WatchKind {
    /// A znode's data changes, or the znode is deleted.
    Data,
    /// A znode is created.
    Exists,
    /// A znode's children change, or the znode is deleted.
    Children,
}

/// A message between a client and a server, or between servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ZooKeeperMessage {
    /// A client requests a new session or resumes an existing one.
    ConnectRequest {
        /// The session to resume; 0 requests a new one.
        session: SessionId,
        /// `zookeeper.session.timeout.ms`, for a new session.
        timeout: Span,
        /// The last transaction that the client has seen. A server that is further behind refuses the connection.
        last_zxid: Zxid,
    },
    /// The response to a connect request.
    ConnectResponse {
        /// The session id; 0 if the requested session has expired.
        session: SessionId,
        /// The negotiated timeout.
        timeout: Span,
    },
    /// A client's keep-alive.
    Ping(SessionId),
    /// The server's response to a ping.
    Pong,
    /// Requests that were sent together, in order.
    Requests(SessionId, Vec<ZkRequest>),
    /// The responses to those requests, and the last transaction that they reflect.
    Responses(Vec<Result<ZkReply, ZooKeeperError>>, Zxid),
    /// Restores a client's watches after a reconnect, with the last transaction that it saw. Watches on znodes that
    /// have changed since then fire immediately.
    SetWatches(Vec<(Path, WatchKind)>, Zxid),
    /// The client closes its session gracefully.
    CloseSession(SessionId),
    /// The session has been closed.
    SessionClosed,
    /// A watch fires. The event arrives before any response that reflects the change.
    WatchEvent(Path, EventType),
    /// One side has closed the connection.
    Closed,
    /// Between servers: elections, proposals and commits.
    Peer(RaftMessage<Txn>),
    /// A server forwards its clients' writes to the leader, each with a server-local request number (`Leader.REQUEST`).
    Forward(Vec<(u64, Proposal)>),
    /// A server tells the leader which sessions it has heard from since its last report (learner pings).
    Touch(Vec<SessionId>),
    /// A server asks the leader whether a reconnecting client's session is still valid (`Leader.REVALIDATE`).
    Revalidate(SessionId),
    /// Whether the session is still valid.
    Revalidated(SessionId, bool),
}

/// An operation that must be ordered with all other writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Proposal {
    /// A client's write; more than one operation is a multi.
    Write {
        /// The client's session.
        session: SessionId,
        /// The operations to apply.
        ops: Vec<Op>,
    },
    /// A client connects with a new session.
    CreateSession {
        /// The connecting client.
        client: NodeId,
        /// The session timeout.
        timeout: Span,
    },
    /// A session is closed by its client or expires.
    CloseSession {
        /// The session to close.
        session: SessionId,
        /// Whether the session expired.
        expired: bool,
    },
    /// A write that the leader rejects because the session has moved to another server. It is still ordered with the
    /// other writes (`ErrorTxn`).
    SessionMoved(SessionId),
}

/// An entry in the ensemble's log: a proposal and the server waiting for its result.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Txn {
    /// The proposal; `None` for a new leader's first entry.
    pub proposal: Option<Proposal>,
    /// The originating server and its local request number, if a server is waiting for the result.
    pub asked: Option<(NodeId, u64)>,
}

impl ZooKeeperMessage {
    /// A display name for the message.
    pub(crate) const fn api(&self) -> &'static str {
        let api = match self {
            ZooKeeperMessage::ConnectRequest { .. } | ZooKeeperMessage::ConnectResponse { .. } => {
                Api::ZkConnect
            }
            ZooKeeperMessage::Ping(_) | ZooKeeperMessage::Pong => Api::ZkPing,
            ZooKeeperMessage::Requests(..) | ZooKeeperMessage::Responses(..) => Api::ZkRequest,
            ZooKeeperMessage::CloseSession(_)
            | ZooKeeperMessage::SessionClosed
            | ZooKeeperMessage::Closed => Api::ZkClose,
            ZooKeeperMessage::SetWatches(..) => Api::ZkSetWatches,
            ZooKeeperMessage::WatchEvent(..) => Api::ZkWatch,
            ZooKeeperMessage::Peer(message) => match message {
                RaftMessage::RequestVote { .. } | RaftMessage::Vote { .. } => Api::ZabVote,
                RaftMessage::Append(_) | RaftMessage::Appended(_) => Api::ZabAppend,
            },
            ZooKeeperMessage::Forward(_) => Api::ZabForward,
            ZooKeeperMessage::Touch(_) => Api::ZabTouch,
            ZooKeeperMessage::Revalidate(_) | ZooKeeperMessage::Revalidated(..) => Api::ZabRevalidate,
        };
        api.name()
    }

    /// Whether it is a request.
    pub(crate) const fn is_request(&self) -> bool {
        if let ZooKeeperMessage::Peer(message) = self {
            return message.is_request();
        }
        !matches!(
            self,
            ZooKeeperMessage::ConnectResponse { .. }
                | ZooKeeperMessage::Pong
                | ZooKeeperMessage::Responses(..)
                | ZooKeeperMessage::SessionClosed
                | ZooKeeperMessage::Closed
                | ZooKeeperMessage::Revalidated(..)
        )
    }
}
