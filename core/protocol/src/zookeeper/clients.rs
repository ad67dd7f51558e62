//! A member's client handling: accepting connections, executing requests in order, and closing connections.
//!
//! Source: `NIOServerCnxn`, `ZooKeeperServer.processConnectRequest`, `CommitProcessor`, `FinalRequestProcessor`.

use super::connection::{Answer, Batch, Connection, Item};
use super::server::{ServerState, ZooKeeperServer};
use super::sessions::negotiated;
use super::stream::Stream;
use super::tree::WriteResult;
use super::watches::Fired;
use super::work::Work;
use crate::id::{Correlation, NodeId};
use crate::node::Out;
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::{Proposal, WatchKind, ZkReply, ZkRequest, ZooKeeperMessage};
use crate::znode::{Op, SessionId, ZooKeeperError, Zxid};
use alloc::vec::Vec;

/// How many connections of one client a server recognises when their first message arrives again.
const MAX_REMEMBERED_CONNECTIONS: usize = 16;

impl ZooKeeperServer {
    pub(super) fn on_client_message(
        &mut self,
        now: Time,
        client: NodeId,
        correlation: Correlation,
        message: ZooKeeperMessage,
        out: &mut Out,
    ) {
        let of_current = |connection: &Connection| connection.stream.is_of(correlation);
        let is_current = self.clients.get(&client).is_some_and(of_current);
        match message {
            ZooKeeperMessage::Closed if is_current => return self.forget_client(client),
            ZooKeeperMessage::ConnectRequest { .. } if !is_current => {
                return self.on_connect(now, client, correlation, message, out);
            }
            message => {
                if is_current && let Some(connection) = self.clients.get_mut(&client) {
                    connection.stream.arrived(correlation, message);
                }
            }
        }
        while let Some(message) = self.clients.get_mut(&client).and_then(|of| of.stream.take()) {
            self.on_request(now, client, message);
        }
    }

    /// Handles a connect request, which replaces the client's previous connection to this member.
    fn on_connect(
        &mut self,
        now: Time,
        client: NodeId,
        correlation: Correlation,
        message: ZooKeeperMessage,
        out: &mut Out,
    ) {
        let Some(mut stream) = Stream::opened_by(correlation) else { return };
        // As in TCP, a duplicate does not reopen a closed connection. The two ends would disagree about its session.
        if self.opened.get(&client).is_some_and(|opened| opened.contains(&stream.number())) {
            return stream.close(client, out);
        }
        stream.arrived(correlation, message);
        let Some(ZooKeeperMessage::ConnectRequest { session, timeout, last_zxid }) = stream.take() else {
            return;
        };
        self.forget_client(client);
        let behind = last_zxid > self.database.zxid();
        if !self.is_serving() || behind {
            out.note(Note::ClientDeclined { client, behind: self.is_serving() });
            return stream.close(client, out);
        }
        let opened = self.opened.entry(client).or_default();
        if opened.len() == MAX_REMEMBERED_CONNECTIONS {
            opened.remove(0);
        }
        opened.push(stream.number());
        self.clients.insert(client, Connection::new(stream, session));
        if session == SessionId(0) {
            let timeout = negotiated(timeout);
            return self.propose(Some(client), Proposal::CreateSession { client, timeout });
        }
        match &mut self.state {
            ServerState::Leading { tracker, .. } => {
                let lives = tracker.move_to(now, session, self.me);
                self.on_validated(session, lives, out);
            }
            ServerState::Following { leader, link, .. } => {
                link.send(*leader, ZooKeeperMessage::Revalidate(session), out);
            }
            ServerState::Looking => {}
        }
    }

    /// Handles the leader's verdict on whether the session that a client wants to resume is still alive.
    pub(super) fn on_validated(&mut self, session: SessionId, lives: bool, out: &mut Out) {
        let waits = |of: &Connection| of.wanted == session && of.session == SessionId(0);
        let Some((&client, _)) = self.clients.iter().find(|(_, of)| waits(of)) else { return };
        match self.database.sessions().get(&session).map(|known| known.timeout) {
            Some(timeout) if lives => {
                out.note(Note::SessionMoved { client, session });
                self.accept(client, session, timeout, out);
            }
            _ => {
                self.send(
                    client,
                    ZooKeeperMessage::ConnectResponse { session: SessionId(0), timeout: Span::ZERO },
                    out,
                );
                self.forget_client(client);
            }
        }
    }

    pub(super) fn accept(&mut self, client: NodeId, session: SessionId, timeout: Span, out: &mut Out) {
        if let Some(connection) = self.clients.get_mut(&client) {
            connection.session = session;
            connection.stream.send(client, ZooKeeperMessage::ConnectResponse { session, timeout }, out);
        }
    }

    fn on_request(&mut self, now: Time, client: NodeId, message: ZooKeeperMessage) {
        let (item, cost) = match message {
            ZooKeeperMessage::Ping(_) => (Item::Ping, Span::ZERO),
            ZooKeeperMessage::SetWatches(watches, seen) => (Item::SetWatches(watches, seen), Span::ZERO),
            ZooKeeperMessage::CloseSession(_) => (Item::Close(false), Span::ZERO),
            ZooKeeperMessage::Requests(_, requests) => {
                let reads = requests.iter().filter(|request| !is_write(request)).count() as u64;
                (Item::Requests(Batch::new(requests)), self.settings.zookeeper_read * reads)
            }
            // Only members send the other messages.
            _ => return,
        };
        let Some(of) = self.clients.get(&client) else { return };
        let session = of.session;
        let connection = of.stream.number();
        self.touch(now, session);
        self.work.push_back(Work::Client { client, connection, item, cost });
    }

    /// Records activity on this session.
    fn touch(&mut self, now: Time, session: SessionId) {
        match &mut self.state {
            ServerState::Leading { tracker, .. } => {
                tracker.touch(now, session);
            }
            ServerState::Following { touched, .. } => {
                touched.insert(session);
            }
            ServerState::Looking => {}
        }
    }

    /// Processes this connection's queue until an item has to wait for a commit.
    pub(super) fn advance(&mut self, client: NodeId, out: &mut Out) {
        while let Some(item) = self.clients.get_mut(&client).and_then(|of| of.items.pop_front()) {
            let unfinished = match item {
                Item::Ping => {
                    self.send(client, ZooKeeperMessage::Pong, out);
                    None
                }
                Item::SetWatches(watches, seen) => {
                    let mut fired = Vec::new();
                    self.watches.set_again(client, watches, seen, self.database.tree(), &mut fired);
                    self.notify_watchers(self.database.zxid(), fired, out);
                    None
                }
                Item::Close(asked) => {
                    let session = self.clients.get(&client).map_or(SessionId(0), |of| of.session);
                    if !asked {
                        self.propose(Some(client), Proposal::CloseSession { session, expired: false });
                    }
                    Some(Item::Close(true))
                }
                Item::Requests(batch) => self.execute(client, batch, out).map(Item::Requests),
            };
            if let Some(item) = unfinished {
                if let Some(connection) = self.clients.get_mut(&client) {
                    connection.items.push_front(item);
                }
                return;
            }
        }
    }

    /// Executes a batch. Returns it if it has to wait for a commit.
    fn execute(&mut self, client: NodeId, mut batch: Batch, out: &mut Out) -> Option<Batch> {
        let session = self.clients.get(&client).map_or(SessionId(0), |of| of.session);
        while let Some(request) = batch.requests.get(batch.next as usize) {
            if let Some(ops) = ops_of(request) {
                self.propose(Some(client), Proposal::Write { session, ops });
                batch.writing += 1;
            } else if batch.writing == 0 {
                let request = request.clone();
                batch.answers.push(self.read(client, &request));
            } else {
                return Some(batch);
            }
            batch.next += 1;
        }
        if !batch.is_answered() {
            return Some(batch);
        }
        if let Some(answers) = batch.take_responses() {
            self.send(client, ZooKeeperMessage::Responses(answers, self.database.zxid()), out);
        }
        None
    }

    fn read(&mut self, client: NodeId, request: &ZkRequest) -> Answer {
        let tree = self.database.tree();
        let (answer, watch) = match *request {
            ZkRequest::GetData(path, watch) => {
                let node = tree.get(path).ok_or(ZooKeeperError::NoNode)?;
                (Ok(ZkReply::Data(node.data.clone(), node.stat)), watch.then_some((path, WatchKind::Data)))
            }
            ZkRequest::GetChildren(path, watch) => {
                let node = tree.get(path).ok_or(ZooKeeperError::NoNode)?;
                let children = tree.children(path).map(|(path, _)| path).collect();
                let kind = WatchKind::Children;
                (Ok(ZkReply::Children(children, node.stat)), watch.then_some((path, kind)))
            }
            ZkRequest::Exists(path, watch) => {
                let node = tree.get(path).ok_or(ZooKeeperError::NoNode);
                let answer = node.map(|node| ZkReply::Done(path, node.stat));
                (answer, watch.then_some((path, WatchKind::Exists)))
            }
            ZkRequest::Write(_) | ZkRequest::Multi(_) => return Err(ZooKeeperError::ConnectionLoss),
        };
        if let Some((path, kind)) = watch {
            self.watches.add(client, path, kind);
        }
        answer
    }

    /// Called when one of this client's writes has been applied.
    pub(super) fn on_written(&mut self, client: NodeId, written: WriteResult, out: &mut Out) {
        let Some(Item::Requests(batch)) = self.clients.get_mut(&client).and_then(|of| of.items.front_mut())
        else {
            return;
        };
        let answer = match (batch.answering(), written) {
            (_, Err((_, ZooKeeperError::SessionExpired))) => Err(ZooKeeperError::SessionExpired),
            (Some(ZkRequest::Multi(_)), Ok(all)) => Ok(ZkReply::Multi(all)),
            (Some(ZkRequest::Multi(_)), Err((op, error))) => Ok(ZkReply::MultiRefused(op, error)),
            (_, Ok(mut all)) => all
                .pop()
                .map_or(Err(ZooKeeperError::ConnectionLoss), |(path, stat)| Ok(ZkReply::Done(path, stat))),
            (_, Err((_, error))) => Err(error),
        };
        batch.answers.push(answer);
        batch.writing = batch.writing.saturating_sub(1);
        self.advance(client, out);
    }

    /// Sends the events of triggered watches. Responses to earlier reads, as of `before`, are sent first.
    pub(super) fn notify_watchers(&mut self, before: Zxid, fired: Vec<Fired>, out: &mut Out) {
        for (client, path, event) in fired {
            if let Some(connection) = self.clients.get_mut(&client) {
                if let Some(Item::Requests(batch)) = connection.items.front_mut()
                    && let Some(answers) = batch.take_responses()
                {
                    let answers = ZooKeeperMessage::Responses(answers, before);
                    connection.stream.send(client, answers, out);
                }
                out.note(Note::WatchFired { client, path, event });
                connection.stream.send(client, ZooKeeperMessage::WatchEvent(path, event), out);
            }
        }
    }

    pub(super) fn send(&mut self, client: NodeId, message: ZooKeeperMessage, out: &mut Out) {
        if let Some(connection) = self.clients.get_mut(&client) {
            connection.stream.send(client, message, out);
        }
    }

    /// Forgets a disconnected client. Its queued work is discarded when it reaches the front of the queue.
    pub(super) fn forget_client(&mut self, client: NodeId) {
        if self.clients.remove(&client).is_some() {
            self.watches.remove(client);
            self.awaiting.retain(|_, whose| *whose != client);
        }
    }

    /// Closes one connection.
    pub(super) fn close_client(&mut self, client: NodeId, out: &mut Out) {
        if let Some(connection) = self.clients.get(&client) {
            connection.stream.close(client, out);
        }
        self.forget_client(client);
    }

    /// Closes all client connections, because there is no leader.
    pub(super) fn drop_clients(&mut self, out: &mut Out) {
        for (client, connection) in core::mem::take(&mut self.clients) {
            connection.stream.close(client, out);
        }
        self.watches.clear();
        self.awaiting.clear();
        self.outbox.clear();
        self.work.clear();
        self.busy = None;
    }
}

const fn is_write(request: &ZkRequest) -> bool {
    matches!(request, ZkRequest::Write(_) | ZkRequest::Multi(_))
}

fn ops_of(request: &ZkRequest) -> Option<Vec<Op>> {
    match request {
        ZkRequest::Write(op) => Some(alloc::vec![op.clone()]),
        ZkRequest::Multi(ops) => Some(ops.clone()),
        ZkRequest::GetData(..) | ZkRequest::GetChildren(..) | ZkRequest::Exists(..) => None,
    }
}
