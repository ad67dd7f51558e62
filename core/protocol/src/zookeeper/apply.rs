//! Applies committed transactions on a member: updates the database, watches and sessions, and responds to the client.
//!
//! Invariant: watch events are sent before the response to the write that triggered them.
//! Source: `FinalRequestProcessor.processRequest`.

use super::database::{ApplyResult, Database};
use super::server::{ServerState, ZooKeeperServer};
use super::tree::Change;
use crate::id::NodeId;
use crate::node::Out;
use crate::note::Note;
use crate::record::Entry;
use crate::time::Time;
use crate::wire::{Proposal, Txn, ZooKeeperMessage};
use crate::znode::{EventType, Op, Path, SessionId, Zxid};
use alloc::vec::Vec;

impl ZooKeeperServer {
    pub(super) fn apply_committed(&mut self, now: Time, out: &mut Out) {
        while self.applied < self.raft.high_watermark() {
            let Some(entry) = self.disk.log.get(self.applied).cloned() else { return };
            self.applied = self.applied.next();
            self.apply(now, Zxid(self.applied.0), &entry, out);
        }
    }

    fn apply(&mut self, now: Time, zxid: Zxid, entry: &Entry<Txn>, out: &mut Out) {
        let txn = &entry.body;
        let before = self.database.zxid();
        let mut changes = Vec::new();
        let outcome = self.database.apply(zxid, txn.proposal.as_ref(), &mut changes);
        // A leader cannot tell which entries of earlier epochs it is only replaying, so it reports just its own.
        if self.raft.is_leader() && entry.epoch == self.disk.epoch {
            self.database.describe(txn, &outcome, &changes, &mut |note| out.note(note));
        }
        let mut fired = Vec::new();
        changes.iter().for_each(|change| self.watches.fire(change, &mut fired));
        self.notify_watchers(before, fired, out);
        let asker = txn.asked.map(|(member, _)| member);
        self.track(now, &outcome, asker);
        let mine = txn.asked.filter(|(member, _)| *member == self.me);
        let client = mine.and_then(|(_, number)| self.awaiting.remove(&number));
        let ended = if let ApplyResult::Ended(session, _) = outcome { Some(session) } else { None };
        if let Some(client) = client {
            self.answer(client, outcome, out);
        }
        if let Some(session) = ended {
            self.close_session(session, out);
        }
    }

    /// The leader tracks each session from its creation until it ends.
    fn track(&mut self, now: Time, outcome: &ApplyResult, owner: Option<NodeId>) {
        let ServerState::Leading { tracker, .. } = &mut self.state else { return };
        match outcome {
            ApplyResult::Opened(session) => {
                if let Some(is) = self.database.sessions().get(session) {
                    tracker.add(now, *session, is.timeout, owner);
                }
            }
            ApplyResult::Ended(session, _) => tracker.remove(*session),
            ApplyResult::Nothing | ApplyResult::Written(_) | ApplyResult::Moved(_) => {}
        }
    }

    fn answer(&mut self, client: NodeId, outcome: ApplyResult, out: &mut Out) {
        match outcome {
            ApplyResult::Written(written) => self.on_written(client, written, out),
            ApplyResult::Opened(session) => {
                let timeout = self.database.sessions().get(&session).map(|is| is.timeout);
                self.accept(client, session, timeout.unwrap_or_default(), out);
            }
            ApplyResult::Ended(..) => {
                self.send(client, ZooKeeperMessage::SessionClosed, out);
                self.forget_client(client);
            }
            ApplyResult::Moved(_) => self.close_client(client, out),
            ApplyResult::Nothing => {}
        }
    }

    /// Disconnects every client that is using an ended session.
    fn close_session(&mut self, session: SessionId, out: &mut Out) {
        let holders: Vec<NodeId> =
            self.clients().filter(|(_, of)| *of == session).map(|(client, _)| client).collect();
        for client in holders {
            self.close_client(client, out);
        }
    }
}

impl Database {
    /// Emits the notes for the transaction that was applied last.
    pub fn describe(&self, txn: &Txn, outcome: &ApplyResult, changes: &[Change], emit: &mut dyn FnMut(Note)) {
        match (outcome, &txn.proposal) {
            (ApplyResult::Opened(session), Some(Proposal::CreateSession { client, timeout })) => {
                emit(Note::SessionCreated { client: *client, session: *session, timeout: *timeout });
            }
            (ApplyResult::Ended(session, Some(is)), Some(Proposal::CloseSession { expired, .. })) => {
                let client = is.client;
                let session = *session;
                emit(if *expired {
                    Note::SessionExpired { client, session, timeout: is.timeout }
                } else {
                    Note::SessionClosed { client, session }
                });
            }
            (ApplyResult::Written(Err((op, error))), Some(Proposal::Write { session, ops })) => {
                let client = self.sessions().get(session).map(|is| is.client);
                if let (Some(client), Some(path)) = (client, ops.get(*op as usize).map(path_of)) {
                    emit(Note::ZnodeWriteRefused { client, path, error: *error });
                }
            }
            _ => {}
        }
        for &Change { path, event, version, owner } in changes {
            match event {
                EventType::NodeCreated => emit(Note::ZnodeCreated { path, owner }),
                EventType::NodeDataChanged => emit(Note::ZnodeChanged { path, version }),
                EventType::NodeDeleted => emit(Note::ZnodeDeleted { path }),
                EventType::NodeChildrenChanged => {}
            }
        }
    }
}

const fn path_of(op: &Op) -> Path {
    match op {
        Op::Create(path, ..) | Op::Delete(path, _) | Op::SetData(path, ..) | Op::Check(path, _) => *path,
    }
}
