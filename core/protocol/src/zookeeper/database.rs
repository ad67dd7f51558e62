//! The state that all ensemble members agree on: the tree and the sessions as of one transaction.
//!
//! Invariant: the same transactions in the same order produce the same database on every member.
//! Source: `ZKDatabase`, `ZooKeeperServer.processTxn`.
//!
//! Left out: a real ZooKeeper leader computes a transaction's effect before ordering it, and logs the effect. Here each
//! member computes it from the request at commit time, which is equivalent. A zxid is a log position here; in ZooKeeper
//! its upper half is the epoch. A session's id is the id of the transaction that opened it.

use super::tree::{Change, Tree, WriteResult};
use crate::id::NodeId;
use crate::short::ShortMap;
use crate::time::Span;
use crate::wire::Proposal;
use crate::znode::{SessionId, ZooKeeperError, Zxid};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The replicated state of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Session {
    /// The client that owns the session.
    pub client: NodeId,
    /// The negotiated session timeout.
    pub timeout: Span,
}

/// A member's copy of the znode tree and the sessions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Database {
    /// The znodes. Shared between snapshots of a run until one of them changes.
    tree: Arc<Tree>,
    sessions: ShortMap<SessionId, Session>,
    zxid: Zxid,
}

/// The result of applying a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ApplyResult {
    /// A new leader's first transaction, which has no effect.
    Nothing,
    /// A write was applied or rejected.
    Written(WriteResult),
    /// A session was opened.
    Opened(SessionId),
    /// A session ended. Includes its state if it still existed.
    Ended(SessionId, Option<Session>),
    /// A write arrived through a member that no longer owns the session.
    Moved(SessionId),
}

impl Database {
    /// The znodes.
    pub fn tree(&self) -> &Tree {
        &self.tree
    }

    /// The live sessions.
    pub const fn sessions(&self) -> &ShortMap<SessionId, Session> {
        &self.sessions
    }

    /// The id of the last applied transaction.
    pub const fn zxid(&self) -> Zxid {
        self.zxid
    }

    /// Applies transaction `zxid` and appends the resulting tree changes to `changes`.
    pub fn apply(
        &mut self,
        zxid: Zxid,
        proposal: Option<&Proposal>,
        changes: &mut Vec<Change>,
    ) -> ApplyResult {
        self.zxid = zxid;
        match proposal {
            None => ApplyResult::Nothing,
            Some(Proposal::Write { session, ops }) => {
                if !self.sessions.contains_key(session) {
                    return ApplyResult::Written(Err((0, ZooKeeperError::SessionExpired)));
                }
                ApplyResult::Written(Arc::make_mut(&mut self.tree).write(zxid, *session, ops, changes))
            }
            Some(Proposal::CreateSession { client, timeout }) => {
                let session = SessionId(zxid.0);
                self.sessions.insert(session, Session { client: *client, timeout: *timeout });
                ApplyResult::Opened(session)
            }
            Some(Proposal::CloseSession { session, .. }) => {
                let ended = self.sessions.remove(session);
                Arc::make_mut(&mut self.tree).end_session(zxid, *session, changes);
                ApplyResult::Ended(*session, ended)
            }
            Some(Proposal::SessionMoved(session)) => ApplyResult::Moved(*session),
        }
    }
}
